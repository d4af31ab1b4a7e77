//! The notes of a group's row: lost records and their deadline, the cause of its trouble or its excuse, and the three highlights.

use std::sync::Arc;

use super::groups::GroupRow;
use super::{Cell, CellContext};
use crate::diagnosis::assessment::{GrantedExcuse, LatenessExcuse};
use crate::diagnosis::cause::catalog::{LONG_BATCH, MORE_MEMBERS, SKEWED_LAG};
use crate::diagnosis::cause::figures::{Cause, SpeedCause};
use crate::diagnosis::cause::{Advice, SupportingFactKind};
use crate::diagnosis::evidence::LossDeadline;
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::view::{Fold, GroupView};
use crate::model::Problem;
use crate::output::look::text;
use crate::output::look::theme::Role;
use crate::output::wording::figures::{count, duration, plural, round_time};
use crate::output::wording::folded;
use crate::output::wording::{metadata, rebalance, verdict};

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
const MAYBE_LONG_BATCH: &str = "no commits";
const TOO_FEW_PARTITIONS: &str = "too few partitions";
const CAUSE_UNKNOWN: &str = "cause unknown";
const LAG_GROWS: &str = "lag grows";
const NO_INPUT: &str = "no input";
const LOSS: &str = "loss";
const OLD_DATA: &str = "old data";
const MISSING_ACL: &str = "missing ACL";

/// The words for a rule whose name would be a riddle. Other rules are named as they are, such as `no leader`.
const REASONS: [(&str, &str); 20] = [
    ("usual_peak", "usual wait"),
    ("no_trend", "no trend yet"),
    ("watched_shortly", "too little data"),
    ("unresolved", "no recovery seen"),
    ("silent", "commit overdue"),
    ("no_members", "no consumer"),
    ("commits_nothing", "no commits seen"),
    ("no_commit", "no commit yet"),
    ("not_initialised", "not read yet"),
    ("maybe_lost", "1 offset expired"),
    ("skipped", "skipped a record"),
    ("idle", "idle members"),
    ("storm", "many rebalances"),
    ("nothing_arrives", "some get no input"),
    ("uneven", "uneven partitions"),
    ("problems", "partly unreadable"),
    ("stale", OLD_DATA),
    ("no_offsets", "commits no offsets"),
    ("needs_log", MISSING_ACL),
    ("hidden", MISSING_ACL),
];

/// A note's third wording leaves something out, which pays only if every highlight then has room.
const PLAIN_WORDINGS: usize = 2;
const ALL_WORDINGS: usize = 3;

struct Note {
    role: Role,
    /// The longest first.
    wordings: Vec<String>,
}

impl Note {
    fn new(role: Role, words: impl Into<String>) -> Self {
        Self { role, wordings: vec![words.into()] }
    }
}

/// As many whole notes as fit, in their short forms if that saves one.
pub(crate) fn cell(row: GroupRow<'_>, cx: &CellContext<'_>) -> Cell {
    let notes = notes(row, cx);
    let showing = |count: usize| {
        let (shown, hidden) = notes.split_at(count);
        // A highlight without room leaves its colour in the row, so that the user opens the group.
        if !hidden.iter().any(|note| note.role == Role::Highlight) {
            return within(shown, cx.room, ALL_WORDINGS, cx);
        }
        let ellipsis = cx.look.text("…");
        // Without the noun, the count would seem to continue the note before it, such as a number of rebalances.
        let signs =
            [format!(", {}", plural(hidden.len(), "more note")), format!(", {ellipsis}"), ellipsis.into_owned()];
        signs.into_iter().find_map(|sign| {
            let room = cx.room.checked_sub(text::width(&sign))?;
            Some(within(shown, room, PLAIN_WORDINGS, cx)?.then(cx.highlighted(sign)))
        })
    };
    let first = || notes.first().and_then(|note| Some(cx.paint(note.role, note.wordings.last()?.clone())));
    (1..=notes.len()).rev().find_map(showing).or_else(first).unwrap_or_default()
}

/// The width at which the row shows its highlights and its critical notes, and the notes before them.
pub(crate) fn width_for_highlights(row: GroupRow<'_>, cx: &CellContext<'_>) -> usize {
    // Each draw asks this several times for every row, and most rows have no such note.
    if !(row.group.is_highlighted() || row.group.loses_records_soon || lost(row.group).is_some()) {
        return 0;
    }
    let notes = notes(row, cx);
    let needs_room = |note: &Note| matches!(note.role, Role::Highlight | Role::Critical);
    let shown = notes.iter().rposition(needs_room).map_or(0, |last| last + 1);
    joined_width(notes[..shown].iter().filter_map(|note| note.wordings.last()))
}

/// The width of these notes with commas between them.
fn joined_width<'a>(wordings: impl Iterator<Item = &'a String>) -> usize {
    wordings.map(|words| text::width(words) + ", ".len()).sum::<usize>().saturating_sub(", ".len())
}

/// All of these notes in at most `room` cells, each in one of its first `wordings`. The last notes are shortened first.
fn within(notes: &[Note], room: usize, wordings: usize, cx: &CellContext<'_>) -> Option<Cell> {
    let mut chosen: Vec<&String> = notes.iter().map(|note| &note.wordings[0]).collect();
    let width = |chosen: &[&String]| joined_width(chosen.iter().copied());
    for brevity in 1..wordings {
        for (index, note) in notes.iter().enumerate().rev() {
            if width(&chosen) > room {
                chosen[index] = note.wordings.get(brevity).unwrap_or(chosen[index]);
            }
        }
    }
    if width(&chosen) > room {
        return None;
    }
    let cells = notes.iter().zip(chosen).map(|(note, words)| cx.paint(note.role, words.clone()));
    cells.reduce(|all, next| all.then(", ").then(next))
}

/// The most important first. A narrow column has room for one or two.
fn notes(GroupRow { group, .. }: GroupRow<'_>, cx: &CellContext<'_>) -> Vec<Note> {
    let lost = lost(group).filter(|_| !cx.is_print);
    let lost = lost.map(|lost| Note::new(Role::Critical, format!("lost {}", count(lost))));
    let storm = rebalance::storm(group, cx.look).map(|(count, time)| {
        let mut wordings = vec![format!("{count} rebalances in {time}"), format!("{count} rebalances/{time}")];
        // Only another highlight is worth more than the period.
        if group.idle > 0 || group.has_metadata_news() {
            wordings.push(format!("{count} rebalances"));
        }
        Note { role: Role::Highlight, wordings }
    });
    let idle = (group.idle > 0).then(|| Note::new(Role::Highlight, format!("{} idle", group.idle)));
    let hash = group.has_metadata_news().then(|| hash_note(group, cx));
    let cause = (!cx.is_print).then(|| cause(group)).flatten().map(|words| Note {
        role: Role::Text,
        wordings: vec![words.to_owned(), words.replace("slow deployment", "deployment")],
    });
    let is_unexplained = cause.is_none() && !cx.is_print && says_cause_unknown(group);
    let unknown = is_unexplained.then(|| Note::new(Role::Text, CAUSE_UNKNOWN));
    let grows = (group.is_falling_behind() && !cx.is_print).then(|| Note::new(Role::Text, LAG_GROWS));
    let silence = group.severity_assessment().reported_time_without_new_records().map(|time| Note {
        role: if group.is_in_live_trouble() { Role::Warn } else { Role::Text },
        wordings: vec![format!("{NO_INPUT} for {}", round_time(time)), NO_INPUT.to_owned()],
    });
    let excuse = if cx.is_print { None } else { excuse_note(group) };
    // In print, the column WHY has the reason.
    let reason =
        if cx.is_print || cause.is_some() { None } else { reason(group).map(|words| Note::new(Role::Text, words)) };
    // The verdict of a row with old data is UNKNOWN, whatever it was.
    let old = (!cx.is_fresh).then(|| Note::new(Role::Text, OLD_DATA));
    let reason = if old.is_some() { None } else { reason };
    let deadline = if lost.is_some() || old.is_some() { None } else { deadline_note(group, cx) };
    let found_stopped = group.is_found_stopped().then(|| Note::new(Role::Text, folded::label(Fold::FoundStopped)));
    let migration = verdict::migration(group).map(|words| {
        let short = words.replace(" members", "");
        Note { role: Role::Text, wordings: vec![words, short] }
    });
    // The column makes room for all notes up to the last highlight, or up to a deadline in a critical row.
    let is_critical = group.judgement.severity == Severity::Critical && old.is_none();
    let news = if is_critical {
        [found_stopped, cause, storm, idle, hash, deadline]
    } else {
        [storm, idle, hash, deadline, found_stopped, cause]
    };
    let rest = [silence, reason, grows, excuse, migration, unknown];
    [old, lost].into_iter().chain(news).chain(rest).flatten().collect()
}

/// Not beside a loss, where the words would seem to be about that loss.
fn says_cause_unknown(group: &GroupView) -> bool {
    group.judgement.severity == Severity::Critical
        && group.is_in_live_trouble()
        && lost(group).is_none()
        && group.root_cause_advice().is_some_and(Advice::is_cause_unknown)
}

/// When a group in trouble begins to lose records, if that is within the hour.
fn deadline_note(group: &GroupView, cx: &CellContext<'_>) -> Option<Note> {
    let deadline = group.loss_deadline.filter(|_| group.loses_records_soon)?;
    let left = deadline.time()?.since(cx.view.wall(cx.now)?);
    let when = match deadline {
        _ if left.as_secs() == 0 => "now".to_owned(),
        LossDeadline::FromOrSooner(_) => format!("within {}", duration(left)),
        _ => format!("in {}", duration(left)),
    };
    let wordings = vec![format!("may lose records {when}"), format!("{LOSS} {when}")];
    let role = if group.judgement.severity == Severity::Critical { Role::Critical } else { Role::Warn };
    Some(Note { role, wordings })
}

/// Why a group is UNKNOWN, or OK with a remark, unless another note says that.
fn reason(group: &GroupView) -> Option<String> {
    let judgement = &group.judgement;
    let is_explained =
        group.severity_assessment().reported_time_without_new_records().is_some() || noted_excuse(group).is_some();
    let has_other_note = group.idle > 0 || group.rebalance_count_in_storm().is_some() || group.is_falling_behind();
    let finding = match judgement.verdict {
        _ if is_explained => None,
        Verdict::Unknown => judgement.lead(),
        _ if group.has_dormant_backlog() => judgement.lead(),
        Verdict::Ok if judgement.severity != Severity::Ok && !has_other_note => {
            judgement.reasons.iter().find(|finding| finding.severity == judgement.severity).or(judgement.lead())
        }
        _ => None,
    };
    let rule = finding?.reason.rule();
    if matches!(rule, "not_read" | "problems") && group.problems.iter().any(Problem::is_access_gap) {
        return Some(MISSING_ACL.to_owned());
    }
    let words = REASONS.iter().find(|(name, _)| *name == rule);
    Some(words.map_or_else(|| rule.replace('_', " "), |(_, words)| (*words).to_owned()))
}

/// The excuse that a row names. For a drain, the verdict and the drain time say it all.
fn noted_excuse(group: &GroupView) -> Option<&GrantedExcuse> {
    group
        .excuse_for_oldest_unread_record()
        .filter(|granted| granted.earliest_expiring_excuse.excuse != LatenessExcuse::Drain)
}

/// Why late records are accepted. Those that are in no lag get their figures here.
fn excuse_note(group: &GroupView) -> Option<Note> {
    let GrantedExcuse { earliest_expiring_excuse: claim, unread_records: waiting, .. } = noted_excuse(group)?;
    let (_, why) = claim.excuse.json_name_and_label();
    if !matches!(claim.excuse, LatenessExcuse::Abandoned(_) | LatenessExcuse::NoCommit) {
        return Some(Note::new(Role::Text, why));
    }
    let records = count(waiting.records);
    let age = waiting.oldest_record_age;
    let lasting = age.at_least().map_or_default(|_| format!(" {age}"));
    Some(Note {
        role: Role::Text,
        wordings: vec![format!("{why}: {records} wait{lasting}"), format!("{why} {records}")],
    })
}

/// Whether a filter accepts the words of one of the notes. It has fields of its own for idle members and storms.
pub(crate) fn any(group: &Arc<GroupView>, accepts: &dyn Fn(&str) -> bool) -> bool {
    // A cause takes plans to find, so most searches must not ask for it.
    let mut causes = CAUSES.iter().map(|(_, words)| *words).chain([UNEVEN_LAG, TOO_FEW_PARTITIONS, MAYBE_LONG_BATCH]);
    (lost(group).is_some() && accepts("lost"))
        || (group.loses_records_soon && accepts(LOSS))
        || group.fold().is_some_and(|fold| accepts(folded::label(fold)))
        || (group.is_falling_behind() && accepts(LAG_GROWS))
        || (group.severity_assessment().reported_time_without_new_records().is_some() && accepts(NO_INPUT))
        || noted_excuse(group)
            .is_some_and(|granted| accepts(granted.earliest_expiring_excuse.excuse.json_name_and_label().1))
        || reason(group).is_some_and(|words| accepts(&words))
        || verdict::migration(group).is_some_and(|words| accepts(&words))
        || (group.has_metadata_news() && accepts(metadata::HASH_CHANGED))
        || (group.is_in_live_trouble() && causes.any(accepts) && cause(group.unpacked()).is_some_and(accepts))
        || (accepts(CAUSE_UNKNOWN) && group.is_in_live_trouble() && says_cause_unknown(group.unpacked()))
}

/// A single offset does not count, because it may be a transaction marker.
fn lost(group: &GroupView) -> Option<u64> {
    Some(group.unread_counts().lost()).filter(|lost| *lost > 1)
}

fn hash_note(group: &GroupView, cx: &CellContext<'_>) -> Note {
    let what = metadata::HASH_CHANGED;
    let time = metadata::last_change_time(group).filter(|_| !cx.is_print);
    let time = time.map_or_default(|wall| format!(" {}", cx.look.zone.minute(wall, cx.view.wall(cx.now))));
    Note { role: Role::Highlight, wordings: vec![format!("{what}{time}"), what.to_owned()] }
}

/// The cause of a group's trouble, in a word or two.
pub(super) fn cause(group: &GroupView) -> Option<&'static str> {
    if !group.is_in_live_trouble() {
        return None;
    }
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
        if first.is_from_remedy(&MORE_MEMBERS) && first.found.step.scale_out.target.is_none() {
            return Some(TOO_FEW_PARTITIONS);
        }
    }
    if first.remedy == "silent_members" && first.found.alternative == Some(LONG_BATCH.name) {
        return Some(MAYBE_LONG_BATCH);
    }
    // Of a cause that is unknown, only a suspect that a measurement sets apart is worth the room.
    let remedy = match first.suspect() {
        Some("silent_members") if group.judgement.verdict == Verdict::Stopped => return Some(MAYBE_LONG_BATCH),
        Some(suspect @ "slow_member") if matches!(first.found.cause, Cause::Speed(SpeedCause::SlowMember { .. })) => {
            suspect
        }
        Some(suspect @ "fetch_quota") => suspect,
        _ => first.remedy,
    };
    CAUSES.iter().find(|(known, _)| *known == remedy).map(|(_, words)| *words)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::diagnosis::cause::catalog::REMEDIES;

    #[test]
    fn each_reason_belongs_to_a_rule_and_fits() {
        let manual = include_str!("../../../docs/reference/rules.md");
        for (rule, words) in REASONS {
            assert!(manual.contains(&format!("| `{rule}` |")) && words.len() <= LEAST_WIDTH, "{rule}");
        }
    }

    #[test]
    fn each_cause_belongs_to_a_remedy_and_fits() {
        for (name, words) in CAUSES {
            assert!(REMEDIES.iter().any(|remedy| remedy.name == name) && words.len() <= LEAST_WIDTH, "{name}");
        }
    }
}
