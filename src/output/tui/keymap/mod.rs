//! The commands, in one table from which the keys, the help, the footer and the palette are made. [`map`] applies the
//! user's own keys, and [`action`] has their own commands.

pub(super) mod action;
pub(super) mod key;
pub(super) mod map;

use crate::assign::Assignor;
use crate::diagnosis::forecast::Traffic;
use crate::diagnosis::view::Breakdown;
use crate::output::tui::keymap::key::Key::{
    self, BackTab, Backspace, Char, Ctrl, Down, End, Enter, Esc, Function, Home, Left, PageDown, PageUp, Right, Tab, Up,
};

/// A command of the user.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Command {
    Up,
    Down,
    PageUp,
    PageDown,
    Top,
    Bottom,
    Open,
    Back,
    NextPane,
    Detail,
    /// Read the keys of a partition, and the record at its commit.
    Sample,
    Metadata,
    /// Type hypothetical changes of topics and brokers.
    WhatIf,
    Groups,
    /// The topics, hosts or brokers.
    By(Breakdown),
    Group,
    Problems,
    Rebalances,
    Events,
    /// What lagtop itself has logged.
    Log,
    Help,
    Filter,
    /// Show only rows in trouble, or all rows again.
    OnlyTrouble,
    Mark,
    /// Show only marked rows, or all rows again.
    OnlyMarked,
    /// Choose a column to sort by.
    Sort,
    Reverse,
    /// Show the columns that do not fit, or the ones before them.
    MoreColumns,
    BackColumns,
    Pause,
    PollNow,
    Faster,
    Slower,
    Copy,
    /// Write what is on screen to a file, or copy it.
    Save(SavedAs),
    /// To the view before the one on screen.
    StepBack,
    StepForward,
    PreviousEvent,
    NextEvent,
    /// Start a recording, or end it.
    Record,
    Repaint,
    /// Hide the captions, or show them and follow them.
    Narration,
    /// The next theme.
    Theme,
    Suspend,
    /// Open the palette, which finds any command by its name.
    Palette,
    Quit,
    /// Change the what-if question about the open group.
    Ask(Change),
    /// Ctrl-C: closes an open prompt, otherwise quits.
    Interrupt,
}

/// The format of a saved screen.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SavedAs {
    Text,
    Picture,
    /// Markdown in the clipboard.
    Clipboard,
}

/// A change to the what-if question about the open group.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Change {
    /// The next assignor.
    Assignor,
    /// This assignor.
    To(Assignor),
    More,
    Fewer,
    /// This multiple of the input.
    Traffic(Traffic),
    /// The lag-balanced plan with a quarter fewer moves. After the fewest that help, it has no limit again.
    Moves,
    /// Reset the question.
    Nothing,
}

/// Where the user is in the dashboard.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Place {
    Groups,
    /// The topics, hosts or brokers.
    Slices,
    Group,
    Problems,
    Rebalances,
    Events,
    /// The page about metadata.
    Metadata,
    /// Another page, such as the help or a detail, covers the screen.
    Page,
}

impl Place {
    pub const ALL: &'static [Self] = &[Groups, Slices, Group, Problems, Rebalances, Events, Metadata, Page];

    /// The heading of the place's keys in the help.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Groups => "All groups",
            Self::Slices => "Topics, hosts and brokers",
            Self::Group => "One group",
            Self::Problems => "Problems",
            Self::Rebalances => "Rebalances",
            Self::Events => "Events",
            Self::Metadata => "Topic hash",
            Self::Page => "Pages",
        }
    }
}

use Place::{Events, Group, Groups, Metadata, Page, Problems, Rebalances, Slices};

/// Every place that has a list.
const LISTS: &[Place] = &[Groups, Slices, Group, Problems, Rebalances, Events];
/// The same, and the page that lists topics.
const ROWS: &[Place] = &[Groups, Slices, Group, Problems, Rebalances, Events, Metadata];

/// The list of groups, and the places that can be a tab of a group's screen.
const TABS: &[Place] = &[Groups, Group, Rebalances, Metadata, Page];
/// The places that show a plan.
const PLANS: &[Place] = &[Groups, Group];

/// A row of the command table.
#[derive(Debug, Clone, Copy)]
pub struct Binding {
    pub command: Command,
    /// The name in the palette and in `[keys]`.
    pub name: &'static str,
    /// The default keys.
    pub keys: &'static [Key],
    /// The description in the help and in the palette.
    pub help: &'static str,
    /// Where the command works.
    pub places: &'static [Place],
    /// One or two words for the footer, and the places whose footer shows them.
    pub hint: (&'static str, &'static [Place]),
}

const fn bind(command: Command, name: &'static str, keys: &'static [Key], help: &'static str) -> Binding {
    Binding { command, name, keys, help, places: Place::ALL, hint: ("", &[]) }
}

impl Binding {
    const fn only(self, places: &'static [Place]) -> Self {
        Self { places, ..self }
    }

    const fn hint(self, words: &'static str, places: &'static [Place]) -> Self {
        Self { hint: (words, places), ..self }
    }
}

/// The help and the footer list the commands in this order.
pub(super) static BINDINGS: &[Binding] = &[
    bind(Command::Open, "open", &[Enter, Right, Char('l')], "open the selected row; an event opens at its time")
        .only(ROWS)
        .hint("open", &[Groups, Slices, Problems, Rebalances, Events]),
    bind(Command::NextPane, "next-pane", &[Tab, BackTab], "the next highlighted group, or tab; Shift goes back")
        .only(TABS)
        .hint("next tab", TABS),
    bind(Command::Filter, "filter", &[Char('/')], "filter as you type; Enter keeps it, Esc clears it")
        .only(LISTS)
        .hint("filter", &[Groups, Slices, Problems, Rebalances, Events]),
    bind(
        Command::Ask(Change::Assignor),
        "next-assignor",
        &[Char('a')],
        "what if: each option, and each other assignor",
    )
    .only(PLANS)
    .hint("options", PLANS),
    bind(
        Command::Ask(Change::More),
        "more-members",
        &[Char('+'), Char('=')],
        "what if: one more member, with the same assignor",
    )
    .only(PLANS)
    .hint("try one more", PLANS),
    bind(Command::Copy, "copy", &[Char('y')], "copy the plan or the step, or else the name")
        .only(&[Groups, Slices, Group, Problems, Rebalances, Events, Page])
        .hint("copy name", &[Groups, Group, Page]),
    bind(
        Command::WhatIf,
        "what-if",
        &[Char('i')],
        "what if: which groups a change of topics or brokers would rebalance",
    )
    .hint("try a change", &[Metadata]),
    bind(Command::Back, "back", &[Esc, Backspace, Left, Char('h')], "one step back, or clear the filter; never quits")
        .hint("back", &[Slices, Group, Problems, Rebalances, Events, Metadata, Page]),
    bind(Command::Help, "help", &[Char('?'), Function(1)], "the main keys and the verdicts; again: all keys and signs")
        .hint("help", ROWS),
    bind(Command::Detail, "detail", &[Char('d')], "details of the group, event or problem: full names and figures")
        .only(ROWS)
        .hint("details", &[Groups, Group, Rebalances, Events]),
    bind(Command::Sample, "keys", &[Char('K')], "read a partition's commonest keys, and the record at its commit")
        .only(&[Groups, Group, Page])
        .hint("keys", &[Group]),
    bind(Command::OnlyTrouble, "only-trouble", &[Char('!')], "show only rows in trouble; again: show all")
        .only(&[Groups, Slices, Group])
        .hint("trouble only", &[Groups, Slices]),
    bind(Command::Ask(Change::Fewer), "fewer-members", &[Char('-')], "what if: remove the least loaded member")
        .only(PLANS),
    bind(Command::Ask(Change::Moves), "fewer-moves", &[Char('x')], "what if: lag-balanced with fewer moves")
        .only(PLANS)
        .hint("fewer moves", &[Group]),
    bind(Command::Ask(Change::Nothing), "reset-what-if", &[Char('0')], "reset the what-if").only(PLANS),
    bind(Command::Rebalances, "rebalances", &[Char('e'), Char('4')], "the group's rebalances: when, why, what moved")
        .hint("rebalances", &[Groups, Events]),
    bind(Command::Metadata, "metadata", &[Char('m')], "the group's topic hash, and what changed it; again: all groups")
        .hint("topic hash", &[Groups]),
    bind(Command::Palette, "palette", &[Char(':')], "find any command by its name").hint("command", LISTS),
    bind(Command::Save(SavedAs::Clipboard), "copy-screen", &[Char('Y')], "copy the summary and the screen, for a chat"),
    bind(
        Command::Save(SavedAs::Text),
        "save",
        &[Char('w')],
        "save the screen as a text file, and a plan on it as properties",
    ),
    bind(Command::Save(SavedAs::Picture), "save-picture", &[], "save the screen as an SVG file"),
    bind(Command::Sort, "sort", &[Char('s')], "sort: then press the letter that is marked in a column's title")
        .only(LISTS)
        .hint("sort", LISTS),
    bind(Command::Reverse, "reverse", &[Char('S')], "reverse the order").only(LISTS),
    bind(Command::MoreColumns, "more-columns", &[Char('.')], "show the columns that do not fit").only(LISTS),
    bind(Command::BackColumns, "back-columns", &[Char(',')], "show the columns before them again").only(LISTS),
    bind(Command::Events, "events", &[Char('E'), Char('5')], "events of all groups: rebalances, rewinds, deletions")
        .hint("events", &[Groups, Rebalances]),
    bind(Command::By(Breakdown::Topics), "topics", &[Char('t'), Char('6')], "all topics, and who reads them")
        .hint("topics", &[Groups]),
    bind(
        Command::By(Breakdown::Hosts),
        "hosts",
        &[Char('H'), Char('7')],
        "all hosts, and the members on them; again: the owners of the groups",
    )
    .hint("hosts", &[Groups]),
    bind(
        Command::By(Breakdown::Brokers),
        "brokers",
        &[Char('b'), Char('8')],
        "all brokers: the groups they coordinate, the partitions they lead",
    )
    .hint("brokers", &[Groups]),
    bind(Command::Mark, "mark", &[Char('v')], "mark or unmark the selected group").only(&[Groups]),
    bind(Command::OnlyMarked, "only-marked", &[Char('M')], "show only marked groups; again: show all").only(&[Groups]),
    bind(Command::Pause, "pause", &[Char('p'), Char(' ')], "freeze or resume the screen; in the past: play or stop")
        .hint("pause", &[Groups, Group]),
    bind(Command::StepBack, "step-back", &[Char('[')], "go back in time, poll by poll; Esc returns to now"),
    bind(Command::StepForward, "step-forward", &[Char(']')], "go forward in time, poll by poll"),
    bind(Command::PreviousEvent, "previous-event", &[Char('{')], "go back to the last event (of the open group)"),
    bind(Command::NextEvent, "next-event", &[Char('}')], "go forward to the next event (of the open group)"),
    bind(Command::Record, "record", &[Char('R')], "record to a file, with the past that is kept; again: stop"),
    bind(Command::PollNow, "poll-now", &[Char('r')], "poll now"),
    bind(Command::Faster, "faster", &[Char('<')], "poll more often; in the past: play slower"),
    bind(Command::Slower, "slower", &[Char('>')], "poll less often; in the past: play faster"),
    bind(Command::Groups, "groups", &[Char('1')], "all groups"),
    bind(Command::Group, "group", &[Char('2')], "the selected group: its members now and under the plan"),
    bind(Command::Problems, "problems", &[Char('3')], "what could not be read, why, and what would help"),
    bind(Command::Log, "log", &[Char('L')], "lagtop's own warnings"),
    bind(Command::Up, "up", &[Up, Char('k')], "one row up"),
    bind(Command::Down, "down", &[Down, Char('j')], "one row down"),
    bind(Command::PageUp, "page-up", &[PageUp, Ctrl('b')], "one page up"),
    bind(Command::PageDown, "page-down", &[PageDown, Ctrl('f')], "one page down"),
    bind(Command::Top, "top", &[Home, Char('g')], "to the first row"),
    bind(Command::Bottom, "bottom", &[End, Char('G')], "to the last row"),
    bind(
        Command::Narration,
        "captions",
        &[Char('N')],
        "demo: hide the captions; again: show them, and what they are about",
    ),
    bind(Command::Theme, "theme", &[Char('T')], "switch to the next theme"),
    bind(Command::Repaint, "redraw", &[Ctrl('l')], "redraw the screen"),
    bind(Command::Suspend, "suspend", &[Ctrl('z')], "suspend; fg in the shell resumes"),
    bind(Command::Quit, "quit", &[Char('q')], "one step back; on the list of groups, quit")
        .hint("quit", &[Groups, Problems]),
    bind(Command::Interrupt, "interrupt", &[Ctrl('c')], "quit, or close an open prompt"),
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_main_action_needs_no_chord_and_no_function_key() {
        for binding in BINDINGS.iter().filter(|binding| !binding.hint.0.is_empty()) {
            assert!(!matches!(binding.keys[0], Key::Ctrl(_) | Key::Function(_)), "{}", binding.name);
            let (word, hinted) = binding.hint;
            assert!(!word.is_empty() && hinted.iter().all(|place| binding.places.contains(place)), "{}", binding.name);
        }
    }

    #[test]
    fn names_are_words_with_hyphens_and_one_each() {
        for (place, binding) in BINDINGS.iter().enumerate() {
            assert!(binding.name.chars().all(|c| c.is_ascii_lowercase() || c == '-'), "{}", binding.name);
            assert!(
                BINDINGS[..place].iter().all(|other| other.name != binding.name && other.command != binding.command)
            );
        }
    }
}
