//! Finds a setting inside the value of another one. That happens when two lines are joined, and the second one often
//! has the password. So no value is printed or passed on before it has been checked here.

use super::{SECRET_NAMES, is_secret};

/// The error for such a value. It repeats no part of it.
pub(in crate::cli) const JOINED: &str = "the value runs into another setting: put each on a line of its own \
                                         (look for a missing line end, a \\n, or a backslash at the end of the line)";

/// A word in a value, and the separator of a properties file that follows it: `=`, `:` or a blank.
pub(in crate::cli) fn inner_names(value: &str) -> impl Iterator<Item = (&str, char)> {
    let is_in_name = |c: char| c.is_ascii_alphanumeric() || "._-[]".contains(c);
    value.match_indices(['=', ':', ' ', '\t']).filter_map(move |(end, _)| {
        let before = value[..end].trim_end_matches(is_in_name);
        // `${NAME:default}` is a placeholder.
        let name = Some(&value[before.len()..end]).filter(|name| !name.is_empty() && !before.ends_with("${"))?;
        let separator = value[end..].trim_start_matches([' ', '\t']).chars().next()?;
        Some((name, if matches!(separator, '=' | ':') { separator } else { ' ' }))
    })
}

/// Whether a value that may be printed has a second line, or sets a secret.
pub(in crate::cli) fn may_hide_secret(key: &str, value: &str) -> bool {
    let sets_secret = |(name, separator): (&str, char)| {
        let name = name.to_ascii_lowercase();
        match separator {
            '=' => name.ends_with("password") || name.contains('.') && is_secret(&name),
            _ => name.contains('.') && SECRET_NAMES.iter().any(|secret| name.ends_with(secret)),
        }
    };
    let has_lines = !is_pem(key) && value.trim().contains(['\n', '\r']);
    !is_secret(key) && (has_lines || inner_names(without_query(key, value)).any(sets_secret))
}

/// The same for a client's file, where any name with a point counts: other tools have secrets under other names.
pub(in crate::cli) fn may_hide_line(key: &str, value: &str) -> bool {
    let sets_property = |(name, separator): (&str, char)| separator == '=' && name.contains('.');
    let is_plain = !is_secret(key) && !is_pem(key);
    may_hide_secret(key, value) || is_plain && inner_names(without_query(key, value)).any(sets_property)
}

/// Whether a name goes on after a word such as `password`. Then the separator was lost, and the rest is the secret.
pub(in crate::cli) fn runs_into_secret(key: &str) -> bool {
    let mut rests = SECRET_NAMES.iter().filter_map(|secret| Some(key.split_once(secret)?.1));
    rests.any(|rest| !rest.is_empty() && !rest.starts_with('.'))
}

fn is_pem(key: &str) -> bool {
    matches!(key.rsplit('.').next(), Some("pem" | "certificates" | "chain"))
}

/// A URL's query has settings of its own, and is never printed.
fn without_query<'a>(key: &str, value: &'a str) -> &'a str {
    value.split_once('?').filter(|_| key.rsplit('.').next() == Some("url")).map_or(value, |(address, _)| address)
}
