//! Detail pages of events, with full names.

use crate::diagnosis::rebalances::{Cause, MemberIdentity, Rebalance};
use crate::diagnosis::view::GroupView;
use crate::model::{Evidence, Zone};
use crate::output::look::Look;
use crate::output::tui::pages::Entry;
use crate::output::tui::state::State;
use crate::output::wording::event::{self, Event, EventLine};
use crate::output::wording::figures::duration;
use crate::output::wording::{member, rebalance};

/// The entries of an event's page.
pub(super) fn entries(state: &State, event: &Event<'_>) -> Vec<Entry> {
    let zone = &state.look.zone;
    let mut entries = match event {
        Event::Ongoing(group, ongoing) => {
            let least = if ongoing.at_least { "at least " } else { "" };
            let mut entries = vec![
                Entry::title("Ongoing rebalance"),
                Entry::new("group", group.to_string()),
                Entry::new("for", format!("{least}{}", duration(ongoing.lasting))),
            ];
            if let Some(began) = ongoing.began {
                entries.push(Entry::new("began", zone.moment(began)));
            }
            entries.push(Entry::new(
                "from and to",
                or_not_known(rebalance::epochs(ongoing.from, ongoing.to, &state.look)),
            ));
            entries.extend(causes(&ongoing.causes, &ongoing.beside, zone));
            entries
        }
        Event::Rebalance(group, rebalance) => {
            let mut entries = vec![Entry::title("Rebalance"), Entry::new("group", group.to_string())];
            entries.extend(of_rebalance(rebalance, &state.look));
            entries
        }
        Event::Other(happening) => vec![
            Entry::title("Event"),
            Entry::new("group", happening.group.to_string()),
            Entry::new("time", zone.moment(happening.wall)),
            Entry::new("what", event::what(event)),
            Entry::new("known from", known_from(happening.log)),
        ],
    };
    let (details, group) = (event.details(), state.view.group(event.group()).cloned().unwrap_or_default());
    if !details.is_empty() {
        entries.push(Entry::title("What changed"));
        entries.extend(details.iter().filter_map(|detail| entry(&group, detail)));
    }
    if let Some(ahead) = group.rebalances.clock_ahead {
        entries.push(Entry::new("clock", format!("its coordinator's clock is {} ahead of ours", duration(ahead))));
    }
    entries
}

fn of_rebalance(rebalance: &Rebalance, look: &Look) -> Vec<Entry> {
    let zone = &look.zone;
    let mut entries = vec![
        Entry::new("began", zone.moment(rebalance.began)),
        Entry::new("ended", zone.moment(rebalance.ended)),
        Entry::new("took", rebalance::took_in_words(rebalance.took)),
        Entry::new("from and to", or_not_known(rebalance::epochs(rebalance.from, rebalance.to, look))),
        Entry::new("known from", known_from(rebalance.log)),
    ];
    entries.extend(causes(&rebalance.causes, &rebalance.beside, zone));
    if rebalance.evidence() == Evidence::Admin {
        entries.push(Entry::new("", "seen by polling; may miss short rebalances"));
    }
    entries
}

fn causes(causes: &[Cause], beside: &[Cause], zone: &Zone) -> impl Iterator<Item = Entry> {
    let entry = |label: &'static str| {
        move |cause: &Cause| Entry::new(label, format!("{cause}, at {}", zone.moment(cause.wall)))
    };
    causes.iter().map(entry("cause")).chain(beside.iter().map(entry("also")))
}

fn or_not_known(epochs: String) -> String {
    if epochs.is_empty() { "unknown".to_owned() } else { epochs }
}

fn known_from(log: Option<(i32, i64)>) -> String {
    match log {
        Some((partition, offset)) => format!("the coordinator log, partition {partition}, offset {offset}"),
        None => "polls".to_owned(),
    }
}

fn entry(group: &GroupView, detail: &EventLine<'_>) -> Option<Entry> {
    let entry = match detail {
        // Already on the page, with their times.
        EventLine::Cause(_) | EventLine::Beside(_) => return None,
        EventLine::Waits(waiting) => {
            Entry::new("waits for", format!("{}; id {}", event::waiting(waiting, &waiting.who), waiting.who.id))
        }
        EventLine::Joined(who) => Entry::new("joined", full(who)),
        EventLine::Left(gone) => {
            let mut text = format!("{}; {}", full(&gone.who), gone.why);
            if let Some(after) = gone.why.back_after {
                text.push_str("; a member with the same client id and host joined ");
                text.push_str(&duration(after));
                text.push_str(" later");
            }
            Entry::new("left", text)
        }
        EventLine::Moved(moved) => {
            let [from, to] = member::owners(group, moved).map(|name| name.unwrap_or_else(|| "unassigned".into()));
            Entry::new(format!("{}-{}", moved.topic, moved.partition), format!("{from} -> {to}"))
        }
        EventLine::Note(note) => Entry::new("", note.clone()),
    };
    Some(entry)
}

fn full(who: &MemberIdentity) -> String {
    format!("{who}; id {}", who.id)
}
