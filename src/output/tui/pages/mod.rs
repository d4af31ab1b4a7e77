//! The lines of a page, laid out in two columns. The help is a page, too.

mod detail;
mod detail_advice;
mod detail_assessment;
mod detail_deadlines;
mod detail_event;
mod detail_group;
pub(super) mod detail_log;
mod detail_metadata;
mod detail_plan;
mod detail_verdict;
mod sample;
pub(super) mod summary;
mod topic_hash;
mod what_if;

use crate::output::look::Look;
use crate::output::look::names::abbreviate;
use crate::output::look::text;
use crate::support::journal::Logged;

use crate::output::tui::keymap::key::Key;
use crate::output::tui::keymap::{Binding, Command, Place, SavedAs};
use crate::output::tui::state::{Page, State};

/// A title, a sentence, or a key with its value.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Entry {
    Title(String),
    Text(String),
    Pair(String, String),
}

impl Entry {
    pub(super) fn new(key: impl Into<String>, value: impl Into<String>) -> Self {
        Self::Pair(key.into(), value.into())
    }

    pub(super) fn title(title: impl Into<String>) -> Self {
        Self::Title(title.into())
    }

    pub(super) fn text(text: impl Into<String>) -> Self {
        Self::Text(text.into())
    }

    /// Entries below a title, or nothing if there are none.
    pub(super) fn section(title: &str, entries: Vec<Self>) -> Vec<Self> {
        if entries.is_empty() { entries } else { [vec![Self::title(title)], entries].concat() }
    }
}

/// A line on the screen.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Line {
    Title(String),
    Text(String),
    /// The value starts at `indent`. A long one continues on the next line, without a key.
    Pair {
        key: String,
        value: String,
        indent: usize,
    },
}

/// What the help offers on every screen, after the keys of the focused panel.
const MAIN_KEYS: [(Command, &str); 3] = [
    (Command::Save(SavedAs::Clipboard), "copy a summary for the incident channel"),
    (Command::Palette, "find any command by its name"),
    (Command::Quit, "one step back; on the list of groups, quit"),
];
/// With more, the verdicts would not fit on the first screen at 80x24.
const PANEL_KEYS: usize = 4;

const VERDICTS: &[(&str, &str)] = &[
    ("OK", "not late; green if there is nothing to note"),
    ("CATCHING UP", "behind, and the lag shrinks"),
    ("LAGGING", "behind, and not known to catch up"),
    ("STALLED", "a live consumer is stuck at one offset"),
    ("STOPPED", "a backlog, and no consumer or one that hangs"),
    ("REWOUND", "the committed offset moved back"),
    ("REBALANCING", "partitions are changing owners"),
    ("EMPTY", "no members and nothing to read"),
    ("UNKNOWN", "unread, unreadable or too old; d says which"),
];

/// The signs and words of the tables.
const LEGEND: &[(&str, &str)] = &[
    ("red, yellow", "critical: act now; warning: look"),
    ("x ! ?", "without colours: critical, warning, unknown"),
    ("LAG", "records between the commit and the end of the log"),
    ("≤12k  ≥12k", "at most: some records may not exist; at least: some partitions are unknown"),
    ("12k?", "the last known lag; the current one is unknown"),
    ("12k*", "backlog of a share group: records not acknowledged yet; not part of any sum"),
    ("BEHIND", "age of the oldest unread record"),
    ("IN/s OUT/s", "records written, and committed by the group, per second; - until 10 s and 3 commits are known"),
    ("DRAINS", "about how long until the lag is gone; never: more arrives than it can consume"),
    ("REBAL/h", "rebalances in the last hour"),
    ("SKEW", "largest member lag divided by the mean; 1.0 is even"),
    (
        "LOAD",
        "a member's input divided by its capacity; above the mark of 100 %, its lag grows; ~ assumes the capacity",
    ),
    ("OWNS", "a member's partitions, with the late ones in red; KEEPS and GETS: the same under the plan"),
    ("tight", "an option that leaves a member less than 5 % of its capacity to spare"),
    ("idle", "members without partitions"),
    ("9 rebalances", "too many in a short time (--storm)"),
    ("hash changed", "the hash of a topic changed (KIP-1101), which rebalances the group; m says why"),
    ("slow member?", "a cause with ? is inferred from speeds"),
];

/// The terms of a filter.
const FILTER: &[(&str, &str)] = &[
    ("pay", "anywhere in the row: names, topics, members, hosts, verdict, state, notes; smart case"),
    ("topic:pay", "only in topics; also group: owner: host: member: client: broker: assignor: verdict: state: type:"),
    ("billing*", "a whole name; * is any text, ? any character"),
    ("^bill  bill.*eu", "a regular expression, if it has ^, $ or .* and matches no name as a glob"),
    ("topic=pay", "exactly this name"),
    ("idle: storm:", "groups with idle members; groups that rebalance too often"),
    ("pay|fraud", "either of them"),
    ("!test", "everything that does not match"),
    ("pay !host:10.0", "both terms must hold"),
];

/// The lines of a page at a width.
pub(super) fn lines(state: &State, page: &Page, width: usize) -> Vec<Line> {
    let entries = match page {
        Page::Help => help(state),
        Page::Log => log(state),
        Page::Sample(group, ..) => sample::entries(state, group),
        Page::WhatIf => what_if::entries(state),
        Page::Metadata(id) => topic_hash::entries(state, id.as_ref()),
        page => detail::entries(state, page),
    };
    laid_out(&entries, width, &state.look)
}

/// lagtop's own warnings, newest first.
fn log(state: &State) -> Vec<Entry> {
    let entry = |logged: &Logged| {
        let times = if logged.times > 1 { format!(" ({} times)", logged.times) } else { String::new() };
        Entry::new(state.look.zone.time(logged.wall, state.wall()), format!("{}{times}", logged.text))
    };
    let mut entries = vec![Entry::title("Warnings of lagtop itself")];
    entries.extend(state.logged.iter().rev().map(entry));
    if state.logged.is_empty() {
        entries.push(Entry::text("None since start."));
    }
    entries.push(Entry::title("Log file"));
    entries.push(Entry::text("--log-file FILE keeps a log with more details."));
    entries
}

/// The help: the main keys of the focused panel and the verdicts, then all keys.
fn help(state: &State) -> Vec<Entry> {
    let here = state.place_below();
    let everywhere = |binding: &Binding| binding.places.len() == Place::ALL.len();
    let keys = |title: &str, shown: &dyn Fn(&Binding) -> bool| {
        let shown = state.keymap.all().filter(|(keys, binding)| !keys.is_empty() && shown(binding));
        let line = |(keys, binding): (&[Key], &Binding)| {
            Entry::new(keys.iter().map(ToString::to_string).collect::<Vec<_>>().join("  "), binding.help)
        };
        Entry::section(title, shown.map(line).collect())
    };
    let mut entries = keys(here.name(), &|binding| !everywhere(binding) && binding.hint.1.contains(&here));
    entries.truncate(1 + PANEL_KEYS);
    entries.push(Entry::new(
        format!("{}at 03:12", state.keymap.key(Command::Palette)),
        "go to a time; -20m is 20 minutes earlier",
    ));
    entries.extend(MAIN_KEYS.map(|(command, help)| Entry::new(state.keymap.key(command), help)));
    let actions = state.keymap.actions().iter();
    let actions = actions.map(|it| Entry::new(it.key.to_string(), format!("{}: {}", it.name, it.template())));
    entries.extend(Entry::section("Your actions", actions.collect()));
    entries.push(Entry::title("Verdicts"));
    entries.extend(VERDICTS.iter().map(|(verdict, meaning)| Entry::new(*verdict, *meaning)));
    entries.extend(keys("All keys here", &|binding| !everywhere(binding) && binding.places.contains(&here)));
    entries.extend(keys("Everywhere", &everywhere));
    entries.extend(keys("On other screens", &|binding| !binding.places.contains(&here)));
    entries.push(Entry::title("Filter"));
    entries.extend(FILTER.iter().map(|(term, meaning)| Entry::new(*term, *meaning)));
    entries.push(Entry::title("Signs"));
    entries.extend(LEGEND.iter().map(|(sign, meaning)| Entry::new(*sign, *meaning)));
    entries.push(Entry::title("Read-only"));
    entries.push(Entry::text("lagtop only reads: it joins no group, commits nothing, changes nothing."));
    entries
}

fn laid_out(entries: &[Entry], width: usize, look: &Look) -> Vec<Line> {
    let keys = entries.iter().filter_map(|entry| match entry {
        Entry::Title(_) | Entry::Text(_) => None,
        Entry::Pair(key, _) => Some(look.text(key)),
    });
    let keys: Vec<_> = keys.collect();
    let indent = keys.iter().map(|key| text::width(key)).max().unwrap_or(0).min(width / 3).min(60) + 2;
    let keys: Vec<&str> = keys.iter().map(AsRef::as_ref).collect();
    let mut keys = abbreviate(&keys, indent - 2, look.glyphs().ellipsis).into_iter();
    let mut lines = Vec::new();
    for entry in entries {
        match entry {
            Entry::Title(title) => {
                lines.extend((!lines.is_empty()).then(|| Line::Text(String::new())));
                lines.push(Line::Title(title.clone()));
            }
            Entry::Text(text) => lines.extend(text::wrap(&look.text(text), width).into_iter().map(Line::Text)),
            Entry::Pair(_, value) => {
                let key = keys.next().unwrap_or_default();
                let mut values = text::wrap(&look.text(value), width.saturating_sub(indent)).into_iter();
                lines.push(Line::Pair { key, value: values.next().unwrap_or_default(), indent });
                lines.extend(values.map(|value| Line::Pair { key: String::new(), value, indent }));
            }
        }
    }
    lines
}
