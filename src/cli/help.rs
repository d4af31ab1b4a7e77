//! The short help (`-h`), and hints for what people type out of habit from other tools.

use std::ffi::OsString;
use std::path::Path;

use clap::builder::StyledStr;
use clap::error::{ContextKind, ContextValue, ErrorKind};
use clap::{Arg, ArgAction, Command};

use super::parse::check_servers;

/// The commands that `-h` describes.
const MAIN_COMMANDS: [(&str, &str); 8] = [
    ("demo", "Try the dashboard on a simulated cluster"),
    ("snapshot", "Print the groups once, as a table or JSON"),
    ("doctor", "Find out why a cluster cannot be read"),
    ("plan", "Show a better assignment for one group"),
    ("check", "Exit with 0, 1, 2 or 3, for Nagios or a deployment gate"),
    ("exporter", "Serve metrics to Prometheus"),
    ("record", "Record the groups to a file"),
    ("replay", "Play a recording"),
];

/// The dashboard's flags that `-h` describes, by their ids.
const MAIN_FLAGS: [(&str, &str); 8] = [
    ("bootstrap_server", "Brokers to connect to first"),
    ("command_config", "Client properties file, for TLS and login"),
    ("properties", "A librdkafka property"),
    ("profile", "A profile of the configuration file"),
    ("groups", "Only these groups"),
    ("topics", "Only these topics"),
    ("interval", "Time between two polls"),
    ("time_lag", "Longest healthy time lag"),
];

/// The flags that `--help` only names, because a first look needs none of them.
const RARE_FLAGS: [&str; 20] = [
    "advice",
    "assume-client",
    "assume-reset",
    "bell",
    "color",
    "drain-within",
    "history",
    "isolation",
    "kafka-client",
    "kcat-config",
    "keep",
    "keep-frames",
    "lag",
    "log-file",
    "log-history",
    "max-size",
    "mouse",
    "plan-assignor",
    "profile-color",
    "storm",
];

const EXAMPLES: &str = "Examples:
  lagtop -b broker:9092
  lagtop -c client.properties -g 'billing*'
  lagtop snapshot -b broker:9092 -g billing --partitions";

/// The command line as `-h` shows it: the main commands and flags. It parses as before.
pub(super) fn brief(root: Command) -> Command {
    let shown = root.get_subcommands().filter(|command| !command.is_hide_set());
    let others = shown.map(Command::get_name).filter(|name| find(&MAIN_COMMANDS, name).is_none());
    let others = others.collect::<Vec<_>>().join(", ");
    let shared: Vec<Arg> = root.get_arguments().cloned().collect();
    let flag = |arg: Arg| match find(&MAIN_FLAGS, arg.get_id().as_str()) {
        // A command may give a flag of the same name another meaning.
        _ if !shared.iter().any(|it| it.get_id() == arg.get_id() && it.get_help() == arg.get_help()) => arg,
        Some((place, help)) => arg.help(help).help_heading(None).display_order(place),
        None => arg.hide(true),
    };
    root.about("top for Apache Kafka consumer groups. It opens the dashboard by default.")
        .mut_args(flag)
        .mut_subcommands(|command| {
            let command = match find(&MAIN_COMMANDS, command.get_name()) {
                Some((place, about)) => command.about(about).display_order(place),
                None => command.hide(true),
            };
            command.mut_args(flag)
        })
        .next_line_help(false)
        .after_help(format!("{EXAMPLES}\n\nMore commands: {others}.\n--help lists every command and flag."))
}

fn find(list: &[(&str, &'static str)], name: &str) -> Option<(usize, &'static str)> {
    list.iter().position(|(known, _)| *known == name).map(|place| (place, list[place].1))
}

/// Completes a command line whose meaning is plain: `FILE.lagtop`, `--demo`, and `demo storm`.
pub(super) fn spelled_out(mut words: Vec<OsString>) -> Vec<OsString> {
    if words.get(1).is_some_and(|word| word == "--demo") {
        words[1] = "demo".into();
    }
    let text = |index: usize| words.get(index).and_then(|word| word.to_str()).filter(|word| !word.starts_with('-'));
    match (text(1), text(2)) {
        (Some("demo"), Some(_)) => words.insert(2, "--scenario".into()),
        (Some(file), _) if Path::new(file).extension().is_some_and(|it| it == "lagtop") => {
            words.insert(1, "replay".into());
        }
        _ => {}
    }
    words
}

/// The command line as `--help` shows it: each common flag beside its text. clap's long form takes three lines for each.
pub(super) fn compact(command: Command) -> Command {
    let help = Arg::new("help").short('h').long("help").action(ArgAction::HelpShort).global(true);
    let about = "A read-only top for Apache Kafka consumer groups. Run it without a command for the dashboard.";
    let rare = RARE_FLAGS.map(|flag| format!("--{flag}")).join(" ");
    command
        .about(about)
        .mut_args(
            |arg| if arg.get_long().is_some_and(|flag| RARE_FLAGS.contains(&flag)) { arg.hide(true) } else { arg },
        )
        .after_help(format!("{EXAMPLES}\n\n`lagtop man` explains the variables, and these flags: {rare}"))
        .disable_help_flag(true)
        .arg(help.help("Print help").help_heading(None))
}

/// Whether a word is a list of brokers with their ports.
pub(super) fn is_address(word: &str) -> bool {
    word.contains(':') && check_servers(word).is_ok()
}

/// Replaces clap's guess by spelling, where the meaning of a wrong word is known.
pub(super) fn with_hint(mut error: clap::Error) -> clap::Error {
    let word = error.get(ContextKind::InvalidArg).or_else(|| error.get(ContextKind::InvalidSubcommand));
    let hint = match word.map_or_default(ToString::to_string).as_str() {
        _ if matches!(error.kind(), ErrorKind::InvalidValue | ErrorKind::ValueValidation) => return error,
        "--brokers" | "--broker" | "--broker-list" | "--bootstrap-servers" | "--bootstrap" => {
            "name the brokers with -b HOST:PORT".to_owned()
        }
        "--json" => "for JSON, write --format json, as in: lagtop snapshot --format json".to_owned(),
        "-o" | "--output" => {
            "choose the format with --format, as in --format json, and the file with > FILE".to_owned()
        }
        "--all-groups" => "leave it out: without -g, lagtop shows all groups".to_owned(),
        "groups" | "list" | "--list" => "to list the groups, write: lagtop snapshot".to_owned(),
        "describe" | "--describe" => "for one group, write: lagtop snapshot -g NAME --partitions".to_owned(),
        "--demo" => "for the dashboard on a simulated cluster, write: lagtop demo".to_owned(),
        word if is_address(word) => format!("to connect to a broker, write -b {word}"),
        _ => return error,
    };
    error.remove(ContextKind::SuggestedArg);
    error.remove(ContextKind::SuggestedSubcommand);
    error.insert(ContextKind::Suggested, ContextValue::StyledStrs(vec![StyledStr::from(hint)]));
    error
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory;

    use super::*;
    use crate::cli::Args;

    #[test]
    fn plain_meanings_are_spelled_out() {
        let spelled = |line: &str| spelled_out(line.split(' ').map(OsString::from).collect()).join(" ".as_ref());
        for (typed, meant) in [
            ("lagtop night.lagtop --at 03:00", "lagtop replay night.lagtop --at 03:00"),
            ("lagtop --demo storm", "lagtop demo --scenario storm"),
            ("lagtop demo --list", "lagtop demo --list"),
            ("lagtop --record night.lagtop", "lagtop --record night.lagtop"),
        ] {
            assert_eq!(spelled(typed), meant);
        }
    }

    #[test]
    fn the_whole_help_leaves_out_plumbing() {
        let help = compact(Args::command()).term_width(100).render_help().to_string();
        assert!(help.lines().count() <= 100 && help.contains("--broker-map") && !help.contains("  collect "), "{help}");
    }

    #[test]
    fn the_short_help_fits_into_fifty_lines_of_a_narrow_terminal() {
        let help = brief(Args::command()).term_width(80).render_help().to_string();
        assert!(help.lines().count() <= 50, "{help}");
        let words = help.split_whitespace().collect::<Vec<_>>().join(" ");
        for (_, text) in MAIN_COMMANDS.iter().chain(&MAIN_FLAGS) {
            assert!(words.contains(text), "{text}: {help}");
        }
        assert!(
            Args::command().get_subcommands().all(|command| command.is_hide_set() || help.contains(command.get_name())),
            "{help}"
        );
    }
}
