//! Flags may come before their command: `lagtop --theme mono demo` means `lagtop demo --theme mono`.

use std::ffi::{OsStr, OsString};

use clap::{Arg, Command};

/// The words, with the command moved to the front.
pub(super) fn command_first(command: &Command, words: impl IntoIterator<Item = OsString>) -> Vec<OsString> {
    let mut words: Vec<OsString> = words.into_iter().collect();
    // `config show` is a command in a command.
    let (mut parent, mut front, mut place) = (command, 1, 1);
    while let Some(word) = words.get(place) {
        if word == "--" {
            break;
        }
        if let Some(found) = parent.find_subcommand(word) {
            words[front..=place].rotate_right(1);
            (parent, front, place) = (found, front + 1, place + 1);
            continue;
        }
        let Some(flag) = flag(command, word) else { break };
        place += if flag == Value::Next { 2 } else { 1 };
    }
    words
}

/// Where the value of a flag is.
#[derive(PartialEq, Eq)]
enum Value {
    Next,
    /// The flag has no value, or its value is in the same word.
    Here,
}

/// Where the value of the flag `word` is; `None` if `word` is not a flag.
fn flag(command: &Command, word: &OsStr) -> Option<Value> {
    let word = word.to_str()?;
    let takes_next = |arg: &Arg| arg.get_action().takes_values() && !arg.is_require_equals_set();
    if let Some(long) = word.strip_prefix("--") {
        let arg = all(command).find(|arg| arg.get_long() == Some(long));
        return Some(if arg.is_some_and(takes_next) { Value::Next } else { Value::Here });
    }
    let mut letters = word.strip_prefix('-')?.chars();
    let (letter, alone) = (letters.next()?, letters.next().is_none());
    let arg = all(command).find(|arg| arg.get_short() == Some(letter));
    Some(if alone && arg.is_some_and(takes_next) { Value::Next } else { Value::Here })
}

/// The arguments of lagtop itself and of all commands, since the flag may belong to a command that comes later.
fn all(command: &Command) -> impl Iterator<Item = &Arg> {
    std::iter::once(command).chain(command.get_subcommands()).flat_map(Command::get_arguments)
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory;

    use super::*;
    use crate::cli::Args;

    #[test]
    fn the_command_comes_first_and_values_stay_with_their_flags() {
        for (typed, meant) in [
            ("--theme mono demo", "demo --theme mono"),
            ("--theme=mono --utc demo -i 1s", "demo --theme=mono --utc -i 1s"),
            ("-b a:1 -gx --config f snapshot --format json", "snapshot -b a:1 -gx --config f --format json"),
            ("--format json snapshot --demo", "snapshot --format json --demo"),
            ("-c f config --utc show -i 1s", "config show -c f --utc -i 1s"),
            ("-g demo", "-g demo"),
            ("-g demo snapshot", "snapshot -g demo"),
            ("--mouse demo", "demo --mouse"),
            ("demo --theme mono", "demo --theme mono"),
            ("nonsense demo", "nonsense demo"),
            ("-- demo", "-- demo"),
            ("--no-such demo", "demo --no-such"),
            ("-b", "-b"),
            ("", ""),
        ] {
            let words =
                |text: &str| std::iter::once("lagtop").chain(text.split_whitespace()).map(OsString::from).collect();
            let typed: Vec<OsString> = words(typed);
            let meant: Vec<OsString> = words(meant);
            assert_eq!(command_first(&Args::command(), typed), meant);
        }
    }
}
