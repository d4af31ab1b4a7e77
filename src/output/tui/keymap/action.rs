//! The user's own commands: `[[action]]` in the configuration file. Their placeholders take names from the cluster, which
//! anyone who can start a consumer chooses. Each program has a syntax of its own: vim runs `+!touch x`, and ssh hands its
//! arguments to a shell. So only a plain name is passed on, and never as a command.

use std::net::IpAddr;

use crate::model::Name;
use crate::model::name::safe;
use crate::model::nearest::did_you_mean;
use crate::output::tui::keymap::key::Key;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Placeholder {
    Profile,
    Group,
    Member,
    Namespace,
    ClientId,
    InstanceId,
    Host,
    Topic,
    Partition,
    Offset,
}

const PLACEHOLDERS: [(&str, Placeholder); 10] = [
    ("profile", Placeholder::Profile),
    ("group", Placeholder::Group),
    ("member", Placeholder::Member),
    ("namespace", Placeholder::Namespace),
    ("client-id", Placeholder::ClientId),
    ("instance-id", Placeholder::InstanceId),
    ("host", Placeholder::Host),
    ("topic", Placeholder::Topic),
    ("partition", Placeholder::Partition),
    ("offset", Placeholder::Offset),
];

#[derive(Debug, Clone, PartialEq, Eq)]
enum Part {
    Text(char),
    Value(&'static str, Placeholder),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct UserAction {
    pub(crate) key: Key,
    pub(crate) name: String,
    program: String,
    arguments: Vec<Vec<Part>>,
}

/// An action with its values, ready to run.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Invocation {
    pub name: String,
    pub program: String,
    pub arguments: Vec<String>,
    /// Why the command may not reach what the user means. lagtop then asks first.
    pub doubt: Option<String>,
}

impl Invocation {
    /// The command as a shell would take it, for the user to read.
    pub(crate) fn shown(&self) -> String {
        let words = std::iter::once(&self.program).chain(&self.arguments).map(|word| safe(word).into_owned());
        let words: Vec<String> = words.collect();
        shlex::try_join(words.iter().map(String::as_str)).unwrap_or_default()
    }
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(crate) enum ActionError {
    #[error("an action needs a name")]
    NoName,
    #[error("the command is empty: write a program and its arguments, such as [\"kubectl\", \"logs\", \"{{member}}\"]")]
    NoCommand,
    #[error("the program cannot have a placeholder: write each argument as a text of its own")]
    PlaceholderInProgram,
    #[error("unknown placeholder {{{name}}}{near} (write {{{{ and }}}} for a brace)")]
    UnknownPlaceholder { name: String, near: String },
    #[error("a brace has no partner: write {{{{ and }}}} for a brace")]
    LoneBrace,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(crate) enum Refusal {
    #[error("this row has no {{{0}}}")]
    NoValue(&'static str),
    #[error("no {{namespace}} is known for this member: list pods with -A -o wide")]
    NoNamespace,
    #[error("{{{0}}} is not a plain name: {1}")]
    NotPlain(&'static str, Name),
    #[error("{{{0}}} would be run as a command: make it the argument of one")]
    AsCommand(&'static str),
}

/// The options of ssh that take a value.
const SSH_OPTIONS_WITH_VALUE: &str = "BbcDEeFIiJLlmOoPpQRSWw";

/// Whether no program takes this value for more than a name: not for an option, a command, a pattern or another folder.
fn is_plain_name(value: &str) -> bool {
    let is_word = |text: &str| {
        text.starts_with(|c: char| c.is_alphanumeric() || c == '_')
            && text.chars().all(|c| c.is_alphanumeric() || "._-:".contains(c))
            && !text.contains("..")
    };
    match value.split_once('%') {
        Some((address, zone)) => address.parse::<IpAddr>().is_ok() && is_word(zone),
        None => value.parse::<IpAddr>().is_ok() || is_word(value),
    }
}

/// The arguments that `program` hands to a shell: the remote command of ssh, or the script of `sh -c`.
fn shell_script<'a>(program: &str, arguments: &'a [Vec<Part>]) -> &'a [Vec<Part>] {
    let options = |argument: &[Part]| {
        let text = argument.iter().map(|part| if let Part::Text(character) = part { *character } else { '?' });
        text.collect::<String>().strip_prefix('-').map(str::to_owned)
    };
    match program.rsplit('/').next() {
        Some("ssh") => {
            let (mut index, mut has_host) = (0, false);
            while let Some(argument) = arguments.get(index) {
                match options(argument) {
                    Some(letters) => {
                        let value_from = letters.find(|letter| SSH_OPTIONS_WITH_VALUE.contains(letter));
                        index += usize::from(value_from.is_some_and(|at| at + 1 == letters.len()));
                    }
                    None if has_host => return &arguments[index..],
                    None => has_host = true,
                }
                index += 1;
            }
            &[]
        }
        Some("sh" | "bash" | "dash" | "zsh") => {
            let is_c = |letters: String| !letters.starts_with('-') && letters.contains('c');
            let flag = arguments.iter().position(|argument| options(argument).is_some_and(is_c));
            flag.and_then(|flag| arguments.get(flag + 1..=flag + 1)).unwrap_or_default()
        }
        _ => &[],
    }
}

/// The first placeholder that a shell would take for the name of a command. `reboot` is a plain name, too.
fn placeholder_as_command(script: &[Vec<Part>]) -> Option<&'static str> {
    let (mut is_first_word, mut has_begun, mut is_assignment) = (true, false, false);
    for part in script.iter().flat_map(|argument| argument.iter().chain(&[Part::Text(' ')])) {
        match part {
            Part::Value(name, _) if is_first_word && !is_assignment => return Some(name),
            Part::Text(';' | '|' | '&' | '\n') => (is_first_word, has_begun, is_assignment) = (true, false, false),
            Part::Text(' ' | '\t') => {
                is_first_word &= !has_begun || is_assignment;
                (has_begun, is_assignment) = (false, false);
            }
            Part::Text('=') => is_assignment = true,
            _ => has_begun = true,
        }
    }
    None
}

fn parse_argument(mut text: &str) -> Result<Vec<Part>, ActionError> {
    let mut parts = Vec::new();
    while let Some(first) = text.chars().next() {
        let rest = &text[first.len_utf8()..];
        let (part, after) = match first {
            '{' | '}' if rest.starts_with(first) => (Part::Text(first), &rest[1..]),
            '}' => return Err(ActionError::LoneBrace),
            '{' => {
                let (name, after) = rest.split_once('}').ok_or(ActionError::LoneBrace)?;
                let unknown = || ActionError::UnknownPlaceholder {
                    name: safe(name).into_owned(),
                    near: did_you_mean(name, PLACEHOLDERS.iter().map(|(known, _)| *known)),
                };
                let (name, placeholder) = PLACEHOLDERS.iter().find(|(known, _)| *known == name).ok_or_else(unknown)?;
                (Part::Value(name, *placeholder), after)
            }
            _ => (Part::Text(first), rest),
        };
        parts.push(part);
        text = after;
    }
    Ok(parts)
}

impl UserAction {
    pub(crate) fn new(key: Key, name: &str, command: &[String]) -> Result<Self, ActionError> {
        let (program, arguments) =
            command.split_first().filter(|(it, _)| !it.is_empty()).ok_or(ActionError::NoCommand)?;
        if name.trim().is_empty() {
            return Err(ActionError::NoName);
        }
        if program.contains('{') {
            return Err(ActionError::PlaceholderInProgram);
        }
        let arguments = arguments.iter().map(|text| parse_argument(text)).collect::<Result<_, _>>()?;
        Ok(Self { key, name: safe(name.trim()).into_owned(), program: program.clone(), arguments })
    }

    pub(crate) fn uses(&self, wanted: Placeholder) -> bool {
        self.arguments
            .iter()
            .flatten()
            .any(|part| matches!(part, Part::Value(_, placeholder) if *placeholder == wanted))
    }

    /// The command with its placeholders, for the help.
    pub(crate) fn template(&self) -> String {
        let part = |part: &Part| match part {
            Part::Text(character) => character.to_string(),
            Part::Value(name, _) => format!("{{{name}}}"),
        };
        let arguments = self.arguments.iter().map(|parts| parts.iter().map(part).collect::<String>());
        safe(&std::iter::once(self.program.clone()).chain(arguments).collect::<Vec<_>>().join(" ")).into_owned()
    }

    pub(crate) fn invocation(&self, value_of: impl Fn(Placeholder) -> Option<String>) -> Result<Invocation, Refusal> {
        if let Some(name) = placeholder_as_command(shell_script(&self.program, &self.arguments)) {
            return Err(Refusal::AsCommand(name));
        }
        let fill = |parts: &Vec<Part>| {
            let mut argument = String::new();
            for part in parts {
                match *part {
                    Part::Text(character) => argument.push(character),
                    Part::Value(name, placeholder) => {
                        let value = value_of(placeholder).filter(|it| !it.is_empty()).ok_or(Refusal::NoValue(name))?;
                        // The user has chosen the profile's name.
                        if placeholder != Placeholder::Profile && !is_plain_name(&value) {
                            return Err(Refusal::NotPlain(name, Name::new(value)));
                        }
                        argument.push_str(&value);
                    }
                }
            }
            Ok(argument)
        };
        let arguments = self.arguments.iter().map(fill).collect::<Result<_, _>>()?;
        Ok(Invocation { name: self.name.clone(), program: self.program.clone(), arguments, doubt: None })
    }
}

#[cfg(test)]
mod tests;
