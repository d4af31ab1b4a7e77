//! The notes of a group's row: lost records, the cause of its trouble, and the three highlights.

use super::groups::GroupRow;
use super::{Cell, Context};
use crate::health::Severity;
use crate::look::text;
use crate::look::theme::Role;
use crate::monitor::advice::capacity::MORE_MEMBERS;
use crate::monitor::advice::{SKEWED_LAG, Subject};
use crate::monitor::view::GroupView;
use crate::wording::figures::{count, round_time};
use crate::wording::{hash_changes, metadata, rebalance};

/// Room for two short notes.
pub(super) const LEAST_WIDTH: usize = 18;

/// The cause that a remedy answers. Those with `?` are inferred from speeds.
const CAUSES: [(&str, &str); 23] = [
    ("shared_cause", "shared cause"),
    ("no_leader", "no leader"),
    ("retention", "retention"),
    ("broker_trouble", "broker trouble"),
    ("slow_poll", "slow polls?"),
    ("blocked_rebalance", "rebalance blocked"),
    ("shared_instance_id", "same instance id?"),
    ("restoring", "restoring?"),
    ("fetch_quota", "fetch quota?"),
    ("stuck_record", "stuck offset"),
    ("left_behind", "stuck offset?"),
    ("open_transaction", "open transaction"),
    ("silent_members", "member hangs"),
    ("no_consumers", "no consumer"),
    ("waits_on_purpose", "constant delay"),
    ("await_effect", "just changed"),
    ("slow_deployment", "slow deployment?"),
    ("shared_limit", "shared limit?"),
    ("costly_records", "costly records?"),
    ("slow_member", "slow member?"),
    ("hot_partition", "hot partition"),
    ("skewed_lag", "uneven load"),
    ("more_members", "too few members"),
];

struct Note {
    role: Role,
    full: String,
    short: String,
}

impl Note {
    fn new(role: Role, words: impl Into<String>) -> Self {
        let full = words.into();
        Self { role, short: full.clone(), full }
    }
}

/// As many whole notes as fit, in their short forms if that saves one.
pub(super) fn cell(row: GroupRow<'_>, cx: &Context<'_>) -> Cell {
    let mut notes = notes(row, cx);
    let width = |notes: &[Note]| notes.iter().map(|note| text::width(&note.full) + 2).sum::<usize>().saturating_sub(2);
    for index in (0..notes.len()).rev() {
        if width(&notes) > cx.room {
            notes[index].full = std::mem::take(&mut notes[index].short);
        }
    }
    while notes.len() > 1 && width(&notes) > cx.room {
        notes.pop();
    }
    let cells = notes.into_iter().map(|note| cx.paint(note.role, note.full));
    cells.reduce(|all, next| all.then(", ").then(next)).unwrap_or_default()
}

/// The most important first. A narrow column has room for one or two.
fn notes(GroupRow { group, has_metadata_news, .. }: GroupRow<'_>, cx: &Context<'_>) -> Vec<Note> {
    let is_in_trouble = group.judgement.severity <= Severity::Warn;
    let lost = u128::from(group.lost_records().unwrap_or(0)) + group.totals.lost;
    let lost = (lost > 1 && !cx.is_print).then(|| Note::new(Role::Critical, format!("lost {}", count(lost))));
    let storm = rebalance::storm(group, cx.look).map(|full| Note { role: Role::Warn, full, short: "storm".to_owned() });
    // Idle members are a warning while partitions wait elsewhere.
    let role = if is_in_trouble { Role::Warn } else { Role::Text };
    let idle = (group.idle > 0).then(|| Note::new(role, format!("{} idle", group.idle)));
    let hash = has_metadata_news.then(|| hash_note(group, cx));
    let cause = (is_in_trouble && !cx.is_print).then(|| cause(group)).flatten().map(|it| Note::new(Role::Text, it));
    let grows = (group.is_falling_behind() && !cx.is_print).then(|| Note::new(Role::Text, "lag grows"));
    let silence = group.assessment().silence().map(|time| Note {
        role,
        full: format!("no input for {}", round_time(time)),
        short: "no input".to_owned(),
    });
    [lost, cause, storm, silence, idle, hash, grows].into_iter().flatten().collect()
}

fn hash_note(group: &GroupView, cx: &Context<'_>) -> Note {
    let (what, short) = if hash_changes::is_hashed(group) { ("hash", "new hash") } else { ("topic", "topics") };
    let time = metadata::last_change_time(group).filter(|_| !cx.is_print);
    let time = time.map(|wall| format!(" {}", cx.look.zone.minute(wall, cx.view.wall(cx.now)))).unwrap_or_default();
    Note { role: Role::Text, full: format!("{what} changed{time}"), short: short.to_owned() }
}

fn cause(group: &GroupView) -> Option<&'static str> {
    let first = group.cause()?;
    if (first.is(&MORE_MEMBERS) || first.is(&SKEWED_LAG)) && first.subject() == Subject::Load {
        // More members may be the only cure that the client has, and still none is missing.
        if group.is_unevenly_assigned() {
            let is_overloaded = group.loads().highest().is_some_and(|(_, load)| load.ratio > 1.0);
            return Some(if is_overloaded { "uneven load" } else { "uneven lag" });
        }
        // No number of members helps. Beside "2 idle", "too few members" would be wrong.
        if first.is(&MORE_MEMBERS) && first.figure("target").is_none() {
            return Some("too few partitions");
        }
    }
    CAUSES.iter().find(|(remedy, _)| *remedy == first.remedy).map(|(_, words)| *words)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::health::advice::REMEDIES;

    #[test]
    fn each_cause_belongs_to_a_remedy_and_fits() {
        for (name, words) in CAUSES {
            assert!(REMEDIES.iter().any(|remedy| remedy.name == name) && words.len() <= LEAST_WIDTH, "{name}");
        }
    }
}
