//! The palette: every command by its name, and the values of commands that take one. Each line shows its key, so that
//! users learn it.

use std::collections::BTreeSet;
use std::ffi::OsString;
use std::path::PathBuf;
use std::time::Duration;

use crate::assign::Assignor;
use crate::metadata::edit::{FORMS, edits};
use crate::model::pattern::split;
use crate::model::{At, Name, millis};
use crate::output::look::theme::Theme;
use crate::output::tui::keymap::action::Invocation;
use crate::output::tui::keymap::{Change, Command, Place};
use crate::output::tui::state::State;
use crate::output::tui::state::columns::names_of;
use crate::output::tui::state::travel::moment;
use crate::output::wording::figures::interval;
use crate::session::playback::Speed;

/// The most lines that are listed. Another letter narrows them down.
const LISTED: usize = 50;
/// Poll intervals to choose from, in milliseconds.
pub(crate) const INTERVALS: [u64; 8] = [500, 1000, 2000, 5000, 10_000, 30_000, 60_000, 300_000];

/// The open palette.
#[derive(Debug, Clone, Default)]
pub struct Palette {
    pub text: String,
    /// The lines that match the text, best match first.
    pub found: Vec<Entry>,
    pub selected: usize,
}

/// A line of the palette.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Entry {
    pub words: String,
    pub help: String,
    /// The key for the same command, or an empty string.
    pub key: String,
    pub run: Run,
}

/// The action of a line.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Run {
    Command(Command),
    /// A command of the user, with the values that it had when the line was listed.
    Action(Invocation),
    OpenGroup(Name),
    /// Milliseconds.
    Interval(u64),
    /// A change to the open group's what-if question.
    Ask(Change),
    Theme(&'static str),
    /// What hypothetical changes of topics and brokers would do.
    WhatIf(String),
    Filter(String),
    /// Sort the focused list by the column with this name.
    Sort(&'static str),
    /// Hide this column of the focused table.
    Hide(&'static str),
    /// Show these columns of the focused table, or the usual ones if there are none.
    Columns(Vec<String>),
    /// Go to another time.
    At(At),
    /// How fast the past plays.
    Speed(Speed),
    /// Record to this file.
    Record(PathBuf),
    /// Watch only the groups that match this list of globs, and hide those of the globs that begin with `!`.
    Watch(String),
    /// Start again with these arguments.
    Again(Vec<OsString>),
}

impl Palette {
    /// An empty palette, which lists the commands of the current screen.
    pub(crate) fn open(state: &State) -> Self {
        Self::with_text(state, String::new())
    }

    /// The palette with this text in it.
    pub(crate) fn with_text(state: &State, text: String) -> Self {
        let found = find(state, &text);
        Self { selected: 0, text, found }
    }

    /// A choice of topics, to list the groups that read one of them.
    pub(crate) fn of_topics(topics: &[Name]) -> Self {
        Self { text: "topic ".to_owned(), found: topics.iter().map(of_topic).collect(), selected: 0 }
    }

    /// Moves the selection by lines.
    pub(crate) fn step(&mut self, by: isize) {
        self.selected = self.selected.saturating_add_signed(by).min(self.found.len().saturating_sub(1));
    }
}

/// The lines that match the text, best match first.
fn find(state: &State, text: &str) -> Vec<Entry> {
    let wanted: Vec<String> = text.split_whitespace().map(str::to_lowercase).collect();
    let place = state.place();
    let moves = [Command::Up, Command::Down, Command::PageUp, Command::PageDown, Command::Top, Command::Bottom];
    let commands = state.keymap.all().filter(|(_, binding)| {
        let offered = binding.places.contains(&place) && !moves.contains(&binding.command);
        offered && !matches!(binding.command, Command::Palette | Command::Interrupt)
    });
    let mut found: Vec<(u32, Entry)> = Vec::new();
    for (action, invocation) in state.offered_actions() {
        let (words, help, key) = (action.name.clone(), invocation.shown(), action.key.to_string());
        let fits = fits(&words, &help, &wanted);
        found.extend(fits.map(|fits| (fits, Entry { words, help, key, run: Run::Action(invocation) })));
    }
    for (keys, binding) in commands {
        let words = binding.name.replace('-', " ");
        if let Some(fits) = fits(&words, binding.help, &wanted) {
            let key = keys.first().map_or_else(String::new, ToString::to_string);
            found.push((fits, Entry { words, help: binding.help.to_owned(), key, run: Run::Command(binding.command) }));
        }
    }
    // An example, so that the command can be found. Tab takes it into the line.
    let example = typed(state, "at -20m").filter(|_| typed(state, text).is_none());
    found.extend(example.and_then(|entry| Some((fits(&entry.words, "go back to a time ago", &wanted)?, entry))));
    let example = typed(state, "traffic 3x").filter(|_| place == Place::Group && typed(state, text).is_none());
    found.extend(example.and_then(|entry| Some((fits(&entry.words, "more input headroom", &wanted)?, entry))));
    // There are many values, so they are listed only once the user has typed something.
    if !wanted.is_empty() {
        found.extend(with_values(state, place, &wanted));
        found.extend(typed(state, text).map(|entry| (u32::MAX, entry)));
        found.extend(asked(text));
    }
    found.extend(other_groups(state, text, &wanted));
    found.sort_by_key(|(fits, _)| std::cmp::Reverse(*fits));
    found.truncate(LISTED);
    found.into_iter().map(|(_, entry)| entry).collect()
}

/// Commands with each of their possible values.
fn with_values(state: &State, place: Place, wanted: &[String]) -> Vec<(u32, Entry)> {
    let mut found = Vec::new();
    let mut offer = |words: String, help: &dyn Fn() -> String, run: &dyn Fn() -> Run| {
        if let Some(fits) = fits(&words, "", wanted) {
            found.push((fits, Entry { words, help: help(), key: String::new(), run: run() }));
        }
    };
    for time in INTERVALS {
        offer(format!("interval {}", interval(time)), &|| "time between two polls".to_owned(), &|| Run::Interval(time));
    }
    for profile in &state.profiles {
        let help = || "start again with this profile of the configuration file".to_owned();
        offer(format!("profile {}", profile.name), &help, &|| Run::Again(profile.arguments.clone()));
    }
    for theme in Theme::names() {
        offer(format!("theme {theme}"), &|| Theme::what(theme).to_owned(), &|| Run::Theme(theme));
    }
    let names = state.table().map_or_default(names_of);
    for name in &names {
        offer(format!("sort {name}"), &|| "sort by this column".to_owned(), &|| Run::Sort(name));
    }
    for name in &names {
        offer(format!("hide {name}"), &|| "hide this column".to_owned(), &|| Run::Hide(name));
    }
    if !names.is_empty() {
        let help = || "the usual columns again; or name those that you want, in order".to_owned();
        offer("columns".to_owned(), &help, &|| Run::Columns(Vec::new()));
    }
    if place == Place::Group {
        for assignor in Assignor::ALL {
            let help = || "what if: this assignor".to_owned();
            offer(format!("assignor {assignor}"), &help, &|| Run::Ask(Change::To(assignor)));
        }
    }
    for group in &state.view.groups {
        let help = || group.judgement.verdict.to_string();
        offer(format!("group {}", group.id), &help, &|| Run::OpenGroup(group.id.clone()));
    }
    for topic in state.view.topics.keys() {
        let entry = of_topic(topic);
        offer(entry.words, &|| entry.help.clone(), &|| entry.run.clone());
    }
    if wanted.first().is_some_and(|word| word == "what-if") {
        // Until the user types a part of a name, the forms must stay in the list.
        let of_group =
            state.shown_group().into_iter().flat_map(|group| group.metadata.topics.iter().map(|topic| &topic.name));
        let mut listed = BTreeSet::new();
        let topics = of_group.chain(state.view.topics.keys()).filter(|topic| listed.insert(*topic));
        for topic in topics.take(if wanted.len() > 1 { usize::MAX } else { 1 }) {
            let edit = format!("partitions:{topic}=+1");
            offer(format!("what-if {edit}"), &|| "which groups would rebalance".to_owned(), &|| {
                Run::WhatIf(edit.clone())
            });
        }
        for (form, help) in FORMS {
            offer(format!("what-if {form}"), &|| help.to_owned(), &|| Run::WhatIf(form.to_owned()));
        }
    }
    found
}

fn of_topic(topic: &Name) -> Entry {
    let run = Run::Filter(format!("topic={}", term(topic)));
    Entry { words: format!("topic {topic}"), help: "the groups that read it".to_owned(), key: String::new(), run }
}

/// The question about hypothetical changes that the user typed. If it is not one yet, it comes last, with the reason.
fn asked(text: &str) -> Option<(u32, Entry)> {
    let changes = text.trim().strip_prefix("what-if ")?;
    let (fits, help) = match edits(changes) {
        Ok(_) => (u32::MAX, "which groups would rebalance".to_owned()),
        Err(error) => (0, error),
    };
    let run = Run::WhatIf(changes.to_owned());
    Some((fits, Entry { words: text.trim().to_owned(), help, key: String::new(), run }))
}

/// `watch GLOBS` replaces the selection. `group NAME` offers to add a group, below the watched ones that match.
fn other_groups(state: &State, text: &str, wanted: &[String]) -> Option<(u32, Entry)> {
    let entry = |words: &str, help: &str, run| Entry {
        words: words.to_owned(),
        help: help.to_owned(),
        key: String::new(),
        run,
    };
    let text = text.trim();
    let typed = text.split_once(' ').map(|(command, value)| (command, value.trim()));
    // Hiding needs nothing of the source, so it also works in a replay.
    match typed {
        Some(("watch", patterns)) if patterns.len() > 1 && split(patterns).iter().all(|glob| glob.starts_with('!')) => {
            return Some((
                u32::MAX,
                entry(
                    text,
                    "hide these groups from the list, the counts and the bell",
                    Run::Watch(patterns.to_owned()),
                ),
            ));
        }
        Some(("watch", "*")) if state.reselection.is_none() && state.hidden.count() > 0 => {
            return Some((u32::MAX, entry(text, "show the hidden groups again", Run::Watch("*".to_owned()))));
        }
        Some(("group", id)) if state.hidden.contains(&Name::new(id)) => {
            return Some((u32::MAX, entry(text, "hidden: show it again", Run::OpenGroup(Name::new(id)))));
        }
        _ => {}
    }
    let selection = state.reselection.as_ref()?;
    match typed {
        Some(("watch" | "group", patterns)) if !(selection.is_valid)(patterns) => None,
        Some(("watch", patterns)) => {
            Some((u32::MAX, entry(text, "watch only these groups", Run::Watch(patterns.to_owned()))))
        }
        Some(("group", id)) if state.view.group(&Name::new(id)).is_none() => {
            selection.adding(id)?;
            Some((0, entry(text, "not watched: add it to the selection", Run::OpenGroup(Name::new(id)))))
        }
        _ => {
            let help = "watch all groups or those that you name; !name hides one";
            Some((fits("watch *", help, wanted)?, entry("watch *", help, Run::Watch("*".to_owned()))))
        }
    }
}

/// A command whose value is any text that the user typed.
fn typed(state: &State, text: &str) -> Option<Entry> {
    let (command, value) = text.trim().split_once(' ')?;
    let value = value.trim();
    let entry =
        |help: &str, run| Entry { words: text.trim().to_owned(), help: help.to_owned(), key: String::new(), run };
    match command {
        "filter" => Some(entry("show only what matches", Run::Filter(value.to_owned()))),
        "columns" => {
            let names = value.split([' ', ',']).filter(|name| !name.is_empty()).map(str::to_owned).collect();
            Some(entry("show these columns, in this order", Run::Columns(names)))
        }
        "at" if state.travel.possible => {
            moment(value, state).map(|at| entry("go to this time: 03:12, or -5m for 5 minutes earlier", Run::At(at)))
        }
        "speed" if state.travel.moment.is_some() => {
            let speed = value.trim_start_matches('x').parse().ok().and_then(Speed::of)?;
            Some(entry("how fast time passes: 0.25 to 64", Run::Speed(speed)))
        }
        "traffic" if state.shown_group().is_some() => {
            Some(entry("what if: this multiple of the input", Run::Ask(Change::Traffic(value.parse().ok()?))))
        }
        "record" if !state.replay => Some(entry("record to this file", Run::Record(value.into()))),
        "interval" => {
            let time = humantime::parse_duration(value).ok().map(millis)?;
            let sane = (INTERVALS[0]..=millis(Duration::from_hours(24))).contains(&time);
            (sane && !INTERVALS.contains(&time)).then(|| entry("time between two polls", Run::Interval(time)))
        }
        _ => None,
    }
}

/// The filter term for a name. A space, a `*` or a `|` in it becomes `?`, which matches any character.
pub(crate) fn term(name: &Name) -> String {
    name.safe().chars().map(|c| if c.is_whitespace() || c == '*' || c == '|' { '?' } else { c }).collect()
}

/// How well a line matches all typed words, or `None` if it does not. The start of a word counts most, then the middle
/// of one, then the same letters in the same order. A match in the help counts least.
fn fits(line: &str, help: &str, wanted: &[String]) -> Option<u32> {
    let line = line.to_lowercase();
    let starts = |text: &str, word: &str| text.split([' ', '-']).any(|part| part.starts_with(word));
    let mut sum = 0;
    for word in wanted {
        let mut letters = line.chars();
        sum += if line.starts_with(word) {
            9
        } else if starts(&line, word) {
            8
        } else if line.contains(word) {
            4
        } else if word.chars().all(|letter| letters.any(|other| other == letter)) {
            2
        } else if starts(&help.to_lowercase(), word) {
            1
        } else {
            return None;
        };
    }
    Some(sum)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::Zone;
    use crate::output::look::{Charset, Look};

    #[test]
    fn the_beginning_of_a_word_fits_best() {
        let fits = |line: &str, typed: &str| {
            fits(line, "freeze the screen", &typed.split_whitespace().map(str::to_owned).collect::<Vec<_>>())
        };
        assert!(fits("only trouble", "only") > fits("only trouble", "troub"));
        assert!(fits("only trouble", "troub") > fits("only trouble", "roub"));
        assert!(fits("only trouble", "roub") > fits("only trouble", "otr"));
        assert!(fits("only trouble", "otr") > fits("only trouble", "free"));
        assert_eq!((fits("only trouble", "xyz"), fits("only trouble", "only xyz")), (None, None));
        assert_eq!(fits("interval 5s", ""), Some(0));
    }

    #[test]
    fn a_value_may_be_one_that_is_not_listed() {
        let look = Look { theme: Theme::mono(), charset: Charset::Ascii, zone: Zone::default() };
        let state = State::new(look, Name::new("c"), 2000, (80, 24));
        let typed = |text: &str| typed(&state, text);
        assert_eq!(typed("interval 7s").map(|entry| entry.run), Some(Run::Interval(7000)));
        assert_eq!(typed("filter topic:pay !x").map(|entry| entry.run), Some(Run::Filter("topic:pay !x".to_owned())));
        for none in ["interval", "interval 5s", "interval 1ms", "interval soon", "nonsense 1"] {
            assert_eq!(typed(none), None, "{none}");
        }
        assert_eq!(term(&Name::new("a b*\x1b")), "a?b?\\x1b");
    }
}
