//! The user's own commands: `[[action]]` in the configuration file. Their placeholders take names from the cluster, which
//! anyone who can start a consumer chooses. So no shell sees them, and none can become an option or the program.

use crate::model::name::safe;
use crate::model::nearest::did_you_mean;
use crate::output::tui::keymap::key::Key;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Placeholder {
    Profile,
    Group,
    Member,
    ClientId,
    InstanceId,
    Host,
    Topic,
    Partition,
    Offset,
}

const PLACEHOLDERS: [(&str, Placeholder); 9] = [
    ("profile", Placeholder::Profile),
    ("group", Placeholder::Group),
    ("member", Placeholder::Member),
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

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub(crate) enum Refusal {
    #[error("this row has no {{{0}}}")]
    NoValue(&'static str),
    #[error("its {{{0}}} begins with -, and would be read as an option")]
    LooksLikeOption(&'static str),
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
        let fill = |parts: &Vec<Part>| {
            let mut argument = String::new();
            for part in parts {
                match *part {
                    Part::Text(character) => argument.push(character),
                    Part::Value(name, placeholder) => {
                        let value = value_of(placeholder).filter(|it| !it.is_empty()).ok_or(Refusal::NoValue(name))?;
                        if argument.is_empty() && value.starts_with('-') {
                            return Err(Refusal::LooksLikeOption(name));
                        }
                        argument.push_str(&value);
                    }
                }
            }
            Ok(argument)
        };
        let arguments = self.arguments.iter().map(fill).collect::<Result<_, _>>()?;
        Ok(Invocation { name: self.name.clone(), program: self.program.clone(), arguments })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn action(command: &[&str]) -> Result<UserAction, ActionError> {
        UserAction::new(Key::Function(2), "logs", &command.iter().map(|it| (*it).to_owned()).collect::<Vec<_>>())
    }

    fn arguments(command: &[&str], member: &str) -> Result<Vec<String>, Refusal> {
        let value_of = |placeholder| (placeholder == Placeholder::Member).then(|| member.to_owned());
        action(command).unwrap().invocation(value_of).map(|it| it.arguments)
    }

    #[test]
    fn a_value_stays_inside_its_argument() {
        for hostile in ["a b", "$(id); `id` | x", "{group}", "'\"\\", "x\n--all", "\x1b]0;x\x07", "*"] {
            let expected = [hostile.to_owned(), format!("--pod={hostile}"), "{.name}".to_owned()];
            assert_eq!(arguments(&["run", "{member}", "--pod={member}", "{{.name}}"], hostile).unwrap(), expected);
        }
    }

    #[test]
    fn a_value_never_becomes_an_option() {
        assert_eq!(arguments(&["ssh", "{member}"], "-oProxyCommand=id"), Err(Refusal::LooksLikeOption("member")));
        assert_eq!(arguments(&["ssh", "{member}.x"], "-F"), Err(Refusal::LooksLikeOption("member")));
        assert_eq!(arguments(&["ssh", "{member}-x"], ""), Err(Refusal::NoValue("member")));
        assert_eq!(arguments(&["ssh", "me@{member}"], "-F").unwrap(), ["me@-F"]);
    }

    #[test]
    fn slips_are_named() {
        let error = |command: &[&str]| action(command).unwrap_err().to_string();
        assert!(error(&["run", "{membr}"]).contains("did you mean member?"));
        assert!(error(&["run", "{member"]).contains("no partner"));
        assert!(error(&["kubectl logs {member}"]).contains("each argument"));
        assert!(error(&[]).contains("empty"));
    }
}
