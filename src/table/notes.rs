//! The notes of a group's row: lost records, the cause of its trouble or its excuse, and the three highlights.

use std::sync::Arc;

use ratatui::style::Style;

use super::groups::GroupRow;
use super::{Cell, Context};
use crate::assessment::{GrantedExcuse, LatenessExcuse};
use crate::cause::remedies::capacity::MORE_MEMBERS;
use crate::cause::{SKEWED_LAG, SupportingFactKind};
use crate::look::text;
use crate::look::theme::Role;
use crate::rank::Severity;
use crate::view::GroupView;
use crate::wording::figures::{count, duration, round_time};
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
    ("await_effect", "settling"),
    ("slow_deployment", "slow deployment?"),
    ("shared_limit", "shared limit?"),
    ("costly_records", "costly records?"),
    ("slow_member", "slow member?"),
    ("hot_partition", "hot partition"),
    ("skewed_lag", "uneven load"),
    ("more_members", "too few members"),
];

const UNEVEN_LAG: &str = "uneven lag";
const TOO_FEW_PARTITIONS: &str = "too few partitions";
const LAG_GROWS: &str = "lag grows";
const NO_INPUT: &str = "no input";

struct Note {
    style: Style,
    full: String,
    short: String,
}

impl Note {
    fn new(style: Style, words: impl Into<String>) -> Self {
        let full = words.into();
        Self { style, short: full.clone(), full }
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
    let (highlight, mut hidden) = (cx.look.theme.highlight(), Vec::new());
    while notes.len() > 1 && width(&notes) > cx.room {
        hidden.extend(notes.pop());
    }
    // A highlight without room leaves its colour in the row, so that the user opens the group.
    let more = format!(" +{}", hidden.len());
    let shows_more = hidden.iter().any(|note| note.style == highlight) && width(&notes) + more.len() <= cx.room;
    let cells = notes.into_iter().map(|note| Cell::from(note.full).styled(note.style));
    let cell = cells.reduce(|all, next| all.then(", ").then(next)).unwrap_or_default();
    if shows_more { cell.then(cx.highlighted(more)) } else { cell }
}

/// The most important first. A narrow column has room for one or two.
fn notes(GroupRow { group, has_metadata_news, .. }: GroupRow<'_>, cx: &Context<'_>) -> Vec<Note> {
    let (plain, highlight) = (cx.look.style(Role::Text), cx.look.theme.highlight());
    let lost = lost(group).filter(|_| !cx.is_print);
    let lost = lost.map(|lost| Note::new(cx.look.style(Role::Critical), format!("lost {}", count(lost))));
    let storm = rebalance::storm(group, cx.look).map(|storm| Note::new(highlight, storm));
    let idle = (group.idle > 0).then(|| Note::new(highlight, format!("{} idle", group.idle)));
    let hash = has_metadata_news.then(|| hash_note(group, cx));
    let cause =
        (is_in_trouble(group) && !cx.is_print).then(|| cause(group)).flatten().map(|words| Note::new(plain, words));
    let grows = (group.is_falling_behind() && !cx.is_print).then(|| Note::new(plain, LAG_GROWS));
    let silence = group.severity_assessment().reported_time_without_new_records().map(|time| Note {
        style: if is_in_trouble(group) { cx.look.style(Role::Warn) } else { plain },
        full: format!("{NO_INPUT} for {}", round_time(time)),
        short: NO_INPUT.to_owned(),
    });
    let excuse = if cx.is_print { None } else { excuse_note(group, plain) };
    [lost, storm, cause, silence, idle, hash, grows, excuse].into_iter().flatten().collect()
}

/// The excuse that a row names. For a drain, the verdict and the drain time say it all.
fn noted_excuse(group: &GroupView) -> Option<&GrantedExcuse> {
    group
        .excuse_for_oldest_unread_record()
        .filter(|granted| granted.earliest_expiring_excuse.excuse != LatenessExcuse::Drain)
}

/// Why late records are accepted. Those that are in no lag get their figures here.
fn excuse_note(group: &GroupView, style: Style) -> Option<Note> {
    let GrantedExcuse { earliest_expiring_excuse: claim, unread_records: waiting, .. } = noted_excuse(group)?;
    let (_, why) = claim.excuse.json_name_and_label();
    if !matches!(claim.excuse, LatenessExcuse::Abandoned(_) | LatenessExcuse::NoCommit) {
        return Some(Note::new(style, why));
    }
    let records = count(waiting.records);
    let lasting = waiting.oldest_record_age.at_least().map(|age| format!(" {}", duration(age))).unwrap_or_default();
    Some(Note { style, full: format!("{why}: {records} wait{lasting}"), short: format!("{why} {records}") })
}

/// Whether a filter accepts the words of one of the notes. It has fields of its own for idle members and storms.
pub(crate) fn any(group: &Arc<GroupView>, accepts: &dyn Fn(&str) -> bool) -> bool {
    // A cause takes plans to find, so most searches must not ask for it.
    let mut causes = CAUSES.iter().map(|(_, words)| *words).chain([UNEVEN_LAG, TOO_FEW_PARTITIONS]);
    (lost(group).is_some() && accepts("lost"))
        || (group.is_falling_behind() && accepts(LAG_GROWS))
        || (group.severity_assessment().reported_time_without_new_records().is_some() && accepts(NO_INPUT))
        || noted_excuse(group)
            .is_some_and(|granted| accepts(granted.earliest_expiring_excuse.excuse.json_name_and_label().1))
        || (group.newest_metadata_change_number().is_some() && accepts(metadata_change(group)))
        || (is_in_trouble(group) && causes.any(accepts) && cause(group.unpacked()).is_some_and(accepts))
}

fn is_in_trouble(group: &GroupView) -> bool {
    group.judgement.severity <= Severity::Warn
}

fn lost(group: &GroupView) -> Option<u128> {
    Some(u128::from(group.lost_records().unwrap_or(0)) + group.totals.lost).filter(|lost| *lost > 1)
}

fn metadata_change(group: &GroupView) -> &'static str {
    if hash_changes::is_hashed(group) { "hash changed" } else { "topic changed" }
}

fn hash_note(group: &GroupView, cx: &Context<'_>) -> Note {
    let what = metadata_change(group);
    let time = metadata::last_change_time(group).filter(|_| !cx.is_print);
    let time = time.map(|wall| format!(" {}", cx.look.zone.minute(wall, cx.view.wall(cx.now)))).unwrap_or_default();
    Note { style: cx.look.theme.highlight(), full: format!("{what}{time}"), short: what.to_owned() }
}

fn cause(group: &GroupView) -> Option<&'static str> {
    let first = group.root_cause_advice()?;
    if (first.is_from_remedy(&MORE_MEMBERS) || first.is_from_remedy(&SKEWED_LAG))
        && first.supporting_fact_kind() == SupportingFactKind::Load
    {
        // More members may be the only cure that the client has, and still none is missing.
        if group.is_unevenly_assigned() {
            let is_overloaded = group
                .current_member_loads()
                .most_loaded_member()
                .is_some_and(|(_, load)| load.produce_rate_over_capacity > 1.0);
            return Some(if is_overloaded { "uneven load" } else { UNEVEN_LAG });
        }
        // No number of members helps. Beside "2 idle", "too few members" would be wrong.
        if first.is_from_remedy(&MORE_MEMBERS) && first.figure("target").is_none() {
            return Some(TOO_FEW_PARTITIONS);
        }
    }
    CAUSES.iter().find(|(remedy, _)| *remedy == first.remedy).map(|(_, words)| *words)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::released::advice::REMEDIES;

    #[test]
    fn each_cause_belongs_to_a_remedy_and_fits() {
        for (name, words) in CAUSES {
            assert!(REMEDIES.iter().any(|remedy| remedy.name == name) && words.len() <= LEAST_WIDTH, "{name}");
        }
    }
}
