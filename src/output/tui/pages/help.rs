//! The two pages of the help: one screen for who was just woken, and everything for who looks something up.

use crate::output::tui::keymap::key::Key;
use crate::output::tui::keymap::{Binding, Command, Place, SavedAs};
use crate::output::tui::pages::Entry;
use crate::output::tui::state::State;

/// What the help offers on every screen, after the keys of the focused panel.
const MAIN_KEYS: [(Command, &str); 2] = [
    (Command::Save(SavedAs::Clipboard), "copy a summary for the incident channel"),
    (Command::Quit, "one step back; on the list of groups, quit"),
];
/// With more, the verdicts would not fit on one screen at 80x24, above the timeline of a replay.
const PANEL_KEYS: usize = 4;
/// How many of those may be the user's own actions.
const PANEL_ACTIONS: usize = 2;

const VERDICTS: &[(&str, &str)] = &[
    ("OK", "on time, or late for a known and harmless reason"),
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

/// The main keys of the focused panel, and the verdicts.
pub(super) fn brief(state: &State) -> Vec<Entry> {
    let here = state.place_below();
    let own = actions(state).take(PANEL_ACTIONS);
    let built_in = keys(state, |binding| !works_everywhere(binding) && binding.hint.1.contains(&here));
    let mut entries = vec![Entry::title(here.name())];
    entries.extend(own.chain(built_in).take(PANEL_KEYS));
    let palette = state.keymap.key(Command::Palette);
    entries.push(Entry::new(
        &palette,
        format!("find any command; {palette}at 03:12 or {palette}at -20m goes back in time"),
    ));
    entries.extend(MAIN_KEYS.map(|(command, help)| Entry::new(state.keymap.key(command), help)));
    entries.extend(Entry::section("Verdicts", pairs(VERDICTS)));
    entries
}

pub(super) fn full(state: &State) -> Vec<Entry> {
    let here = state.place_below();
    let only_here = keys(state, |binding| !works_everywhere(binding) && binding.places.contains(&here));
    let read_only = Entry::text("lagtop only reads: it joins no group, commits nothing, changes nothing.");
    let sections = [
        ("Your actions", actions(state).collect()),
        (here.name(), only_here),
        ("Everywhere", keys(state, works_everywhere)),
        ("On other screens", keys(state, |binding| !binding.places.contains(&here))),
        ("Filter", pairs(FILTER)),
        ("Signs", pairs(LEGEND)),
        ("Read-only", vec![read_only]),
    ];
    sections.into_iter().flat_map(|(title, entries)| Entry::section(title, entries)).collect()
}

fn works_everywhere(binding: &Binding) -> bool {
    binding.places.len() == Place::ALL.len()
}

fn keys(state: &State, is_listed: impl Fn(&Binding) -> bool) -> Vec<Entry> {
    let entry = |(keys, binding): (&[Key], &Binding)| {
        Entry::new(keys.iter().map(ToString::to_string).collect::<Vec<_>>().join("  "), binding.help)
    };
    state.keymap.all().filter(|(keys, binding)| !keys.is_empty() && is_listed(binding)).map(entry).collect()
}

fn actions(state: &State) -> impl Iterator<Item = Entry> {
    state.keymap.actions().iter().map(|it| Entry::new(it.key.to_string(), format!("{}: {}", it.name, it.template())))
}

fn pairs(meanings: &[(&str, &str)]) -> Vec<Entry> {
    meanings.iter().map(|(term, meaning)| Entry::new(*term, *meaning)).collect()
}
