//! The page that says what hypothetical changes of topics and brokers would do.

use crate::metadata::edit::FORMS;
use crate::metadata::what_if::{Foreseen, Foresight, Impact};
use crate::output::tui::pages::Entry;
use crate::output::tui::state::State;
use crate::output::wording::figures::{count, plural};

pub(super) fn entries(state: &State) -> Vec<Entry> {
    let Some(foreseen) = &state.foreseen else { return Vec::new() };
    let edits: Vec<String> = foreseen.edits.iter().map(ToString::to_string).collect();
    let mut entries = vec![Entry::title(format!("What if {}", edits.join(" ")))];
    match &foreseen.answer {
        Ok(foresight) => entries.extend(answer(foresight)),
        Err(error) => entries.push(Entry::text(format!("No answer: {error}."))),
    }
    entries.push(Entry::title("Other questions"));
    entries.extend(FORMS.iter().map(|(form, meaning)| Entry::new(*form, *meaning)));
    entries
}

fn heading(impact: &Impact) -> &'static str {
    match impact {
        Impact::NewEpoch | Impact::Rejoins | Impact::Later => "Groups that would rebalance",
        Impact::Unsure(_) => "Groups that may rebalance",
        Impact::None(_) => "Groups that would not rebalance",
    }
}

fn answer(foresight: &Foresight) -> Vec<Entry> {
    let mut entries = vec![Entry::text(foresight.summary())];
    let group = |one: &Foreseen| {
        let mut words = vec![one.reader.kind.to_string()];
        words.extend(one.reader.members.map(|members| plural(members, "member")));
        words.extend(one.reader.lag.map(|lag| format!("lag {}", count(lag))));
        Entry::new(one.reader.group.to_string(), format!("{}; {}", words.join(", "), one.impact.why()))
    };
    // They are sorted by what happens to them.
    for groups in foresight.groups.chunk_by(|a, b| heading(&a.impact) == heading(&b.impact)) {
        entries.extend(groups.first().map(|first| Entry::title(heading(&first.impact))));
        entries.extend(groups.iter().map(group));
    }
    if foresight.others > 0 {
        let others = plural(foresight.others, "other group");
        entries.push(Entry::text(format!("{others} read none of these topics.")));
    }
    entries.push(Entry::title("Topics"));
    for change in &foresight.changes {
        entries.push(Entry::new(change.subject().to_string(), change.to_string()));
    }
    if foresight.changes.is_empty() {
        entries.push(Entry::text("No topic would change."));
    }
    entries
}
