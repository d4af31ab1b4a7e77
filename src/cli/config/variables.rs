//! `${NAME}` in the texts of the configuration file.

use std::ffi::OsString;

use thiserror::Error;

use crate::cli::property::is_conventional_variable;

pub(in crate::cli) type Environment<'a> = &'a dyn Fn(&str) -> Option<OsString>;

#[derive(Debug, Error, PartialEq, Eq)]
pub(super) enum VariableError {
    #[error("the environment variable {0} is not set")]
    Unset(String),
    /// The name may be a part of a password.
    #[error("the value has a ${{NAME}} whose variable is not set; write $${{ for the characters themselves")]
    UnsetInSecret,
    #[error("an environment variable in the value is not UTF-8")]
    NotUnicode,
}

/// Replaces each `${NAME}`. `$${` is a plain `${`. Any other `${` is text.
pub(super) fn expand(text: &str, is_secret: bool, environment: Environment<'_>) -> Result<String, VariableError> {
    let (mut expanded, mut rest) = (String::new(), text);
    while let Some((before, after)) = rest.split_once("${") {
        expanded += before;
        rest = after;
        if before.ends_with('$') {
            expanded.push('{');
            continue;
        }
        let (name, after) = after.split_once('}').unwrap_or_default();
        if let Some(value) = environment(name) {
            expanded += value.to_str().ok_or(VariableError::NotUnicode)?;
            rest = after;
        } else if !is_identifier(name) {
            expanded += "${";
        } else if !is_secret || text == format!("${{{name}}}") && is_conventional_variable(name) {
            return Err(VariableError::Unset(name.to_owned()));
        } else {
            return Err(VariableError::UnsetInSecret);
        }
    }
    Ok(expanded + rest)
}

fn is_identifier(name: &str) -> bool {
    name.starts_with(|c: char| !c.is_ascii_digit()) && name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_well_formed_references_are_replaced() {
        let environment = |name: &str| ["B", "E"].contains(&name).then(|| format!("<{name}>").into());
        let expand = |text, is_secret| expand(text, is_secret, &environment);
        assert_eq!(expand("a${B}c$d${${E}", false).unwrap(), "a<B>c$d${<E>");
        assert_eq!(expand("$${B}$$", false).unwrap(), "${B}$$");
        for text in ["${B", "a${", "${}", "${1a}", "${a b}", "x${#!}y"] {
            assert_eq!(expand(text, true).unwrap(), text);
        }
        assert_eq!(expand("a${none}", false), Err(VariableError::Unset("none".into())));
        assert_eq!(expand("${NONE}", true), Err(VariableError::Unset("NONE".into())));
        for text in ["ab${Xy9secret}cd", "ab${XY}", "${Xy9secret}"] {
            assert_eq!(expand(text, true), Err(VariableError::UnsetInSecret));
        }
    }
}
