//! How the users of a program write a setting, so that advice can be pasted.

/// The language of a program's settings.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Syntax {
    Properties,
    /// Keyword arguments.
    Python,
    /// Assignments to the fields of a `config`.
    GoAssignment,
    /// Calls that return an option.
    GoOption,
    GoField,
    JavaScriptField,
    /// Times have a unit, as Go reads them.
    YamlWithUnits,
    Yaml,
    Toml,
    Logstash,
    Xml,
}

/// What a setting's value means.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum ValueKind {
    Milliseconds,
    Other,
}

impl Syntax {
    pub(super) fn statement(self, name: &str, value: &str, kind: ValueKind) -> String {
        let is_time = kind == ValueKind::Milliseconds;
        // A bare number would compile, and mean nanoseconds.
        let go_value = if is_time { format!("{value} * time.Millisecond") } else { value.to_owned() };
        match self {
            Self::Python if value == "true" => format!("{name}=True"),
            Self::Properties | Self::Python => format!("{name}={value}"),
            Self::GoAssignment => format!("config.{name} = {go_value}"),
            Self::GoOption => format!("{name}({go_value}),"),
            Self::GoField => format!("{name}: {go_value},"),
            Self::JavaScriptField => format!("{name}: {value},"),
            Self::YamlWithUnits if is_time => format!("{name}: {value}ms"),
            Self::YamlWithUnits | Self::Yaml => match name.split_once(".\"") {
                // A quoted key is in a map that is passed on to the library, which takes only strings.
                Some((map, rest_of_key)) => format!("{map}: {{\"{rest_of_key}: \"{value}\"}}"),
                None => format!("{name}: {value}"),
            },
            Self::Toml if is_time => format!("{name} = {value}"),
            Self::Toml => format!("{name} = \"{value}\""),
            Self::Logstash => format!("{name} => \"{value}\""),
            Self::Xml => format!("<{name}>{value}</{name}>"),
        }
    }

    pub(crate) fn comment(self, text: &str) -> String {
        match self {
            Self::GoAssignment | Self::GoOption | Self::GoField | Self::JavaScriptField => format!("// {text}"),
            // Two hyphens would end the comment, or make the file invalid.
            Self::Xml => format!("<!-- {} -->", text.replace("--", "- -").replace("--", "- -")),
            _ => format!("# {text}"),
        }
    }
}
