//! Details of a verdict: every finding, how complete the evidence is, and the figures behind the verdict.

use crate::diagnosis::evidence::{LossDeadline, PartitionView, Rewound, TimeLag};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::tuning::{ARRIVES, COMPLETE};
use crate::diagnosis::verdict::{Finding, Incident, Judgement};
use crate::diagnosis::view::GroupView;
use crate::model::{At, Name, NoPast};
use crate::output::look::Look;
use crate::output::tui::pages::Entry;
use crate::output::wording::figures::{and_more, approximate, duration, plural};
use crate::output::wording::group_summary;

/// The verdict, its findings, and how complete the evidence is.
pub(super) fn of_judgement(group: &GroupView, judgement: &Judgement, fresh: bool, look: &Look) -> Vec<Entry> {
    let verdict = if fresh {
        rated(judgement.verdict, judgement.severity)
    } else {
        format!("{}: old data; was {}", Verdict::Unknown, judgement.verdict)
    };
    let mut entries = vec![Entry::title("Verdict"), Entry::new("verdict", verdict)];
    entries.extend(judgement.reasons.iter().map(|finding| of_finding(group, finding, look)));
    entries.push(of_evidence(judgement));
    entries
}

/// The findings of a group that are not OK, and whether evidence is missing.
pub(super) fn of_concerns(group: &GroupView, look: &Look) -> Vec<Entry> {
    let concerns = group.judgement.reasons.iter().filter(|finding| finding.severity != Severity::Ok);
    let mut entries: Vec<Entry> = concerns.map(|finding| of_finding(group, finding, look)).collect();
    if group.judgement.completeness < 1.0 {
        entries.push(of_evidence(&group.judgement));
    }
    entries
}

fn of_evidence(judgement: &Judgement) -> Entry {
    if judgement.completeness >= 1.0 {
        return Entry::new("evidence", "complete");
    }
    let percent = (judgement.completeness * 100.0).floor();
    Entry::new("evidence", format!("{percent:.0} %, complete after {} of data", duration(COMPLETE)))
}

/// A finding in words: `STALLED (critical), payments-3 and 4 more: no commit for 6m although there is a backlog`.
fn of_finding(group: &GroupView, finding: &Finding, look: &Look) -> Entry {
    let more = and_more(finding.count.saturating_sub(1));
    let place =
        group_summary::partition(group, finding, look).map_or_else(String::new, |place| format!(", {place}{more}"));
    let reason =
        group_summary::reason_with_member(group, &finding.reason, look).unwrap_or_else(|| finding.reason.to_string());
    Entry::new("  finding", format!("{}{place}: {reason}", rated(finding.verdict, finding.severity)))
}

/// A verdict, with its severity unless that says the same.
fn rated(verdict: Verdict, severity: Severity) -> String {
    match severity {
        Severity::Ok | Severity::Unknown => verdict.to_string(),
        _ => format!("{verdict} ({})", severity.name()),
    }
}

/// The number of rebalances that count as a storm, for a group that has one.
pub(super) fn of_storm(group: &GroupView) -> Option<Entry> {
    group.rebalance_count_in_storm()?;
    let rebalances = plural(group.storm.count, "rebalance");
    Some(Entry::new("a storm is", format!("{rebalances} within {}", duration(group.storm.window))))
}

/// The thresholds beyond which the group is lagging.
pub(super) fn of_thresholds(group: &GroupView) -> Entry {
    let thresholds = group.thresholds;
    let mut words = vec![format!("behind for more than {}", duration(thresholds.time_lag))];
    words.extend(thresholds.lag.map(|lag| format!("or by more than {lag} records")));
    words.push(format!(
        "a topic is abandoned after {} without an owner or a commit",
        duration(thresholds.abandoned_after)
    ));
    Entry::new("thresholds", words.join("; "))
}

/// Its incidents, the newest first.
pub(super) fn of_incidents(group: &GroupView, now: At) -> Vec<Entry> {
    let entry = |incident: &Incident| {
        let least = if incident.or_earlier { "at least " } else { "" };
        let lasted = duration(incident.ended.unwrap_or(now).since(incident.began));
        let state =
            incident.ended.map_or_else(|| "open".to_owned(), |at| format!("ended {} ago", duration(now.since(at))));
        let stuck = incident.stuck.first().map_or_else(String::new, |it| {
            format!(
                "; stuck at offset {} of {}-{}{}",
                it.offset,
                it.topic,
                it.partition,
                and_more(incident.stuck.len() - 1)
            )
        });
        // An incident often begins as a warning, so its length is not that of its worst severity.
        let ends = incident.verdicts.iter().skip(1).map(|next| next.at).chain([incident.ended.unwrap_or(now)]);
        let worst = incident.verdicts.iter().zip(ends).filter(|(span, _)| span.severity == incident.severity);
        let (severity, at_worst) =
            (incident.severity.name(), duration(worst.map(|(span, end)| end.since(span.at)).sum()));
        let in_all = if at_worst == lasted { String::new() } else { format!(" of {least}{lasted}") };
        let least = if in_all.is_empty() { least } else { "" };
        Entry::new("incident", format!("{severity} for {least}{at_worst}{in_all}, {state}{stuck}"))
    };
    group.incidents().iter().rev().map(entry).collect()
}

/// What is known about the time before lagtop started.
pub(super) fn of_history(group: &GroupView, now: At) -> Vec<Entry> {
    let known = group.lived_since.map(|since| {
        let known = duration(now.since(since));
        Entry::new("history", format!("{known}, in part from the timestamps of records and commits"))
    });
    let unused = |(topic, why): &(Name, NoPast)| Entry::new("no history", format!("of {topic}: {why}"));
    known.into_iter().chain(group.no_past.iter().map(unused)).collect()
}

/// The time lag, and how exactly it is known.
pub(super) fn of_time_lag(time: TimeLag) -> Entry {
    let words = match time {
        TimeLag::None => "0s: no lag".to_owned(),
        TimeLag::Known { time, error } => approximate(time, error),
        TimeLag::MoreThan(time) => {
            format!("more than {}: written before lagtop watched, or during a gap", duration(time))
        }
        TimeLag::Unknown => "unknown".to_owned(),
    };
    Entry::new("behind for", words)
}

/// The signs that a partition's verdict is based on: how its commit advances, and how close retention and open
/// transactions are.
pub(super) fn of_signs(partition: &PartitionView, now: At) -> Vec<Entry> {
    let signs = &partition.signs;
    let mut entries = vec![Entry::new("watched", duration(signs.watched))];
    if partition.commit.is_some() {
        let moved = if signs.moves { "it moved within that time" } else { "it did not move within that time" };
        entries.push(Entry::new("last commit", format!("at most {} ago", duration(signs.silent))));
        entries.push(Entry::new(
            "rhythm",
            format!("commits up to {} apart are normal here; {moved}", duration(signs.patience)),
        ));
        let alive = if signs.is_alive() {
            "alive: it committed within that time, here or elsewhere"
        } else {
            "silent: no commit within that time, here or elsewhere"
        };
        entries.push(Entry::new("owner", alive));
    }
    if signs.in_turn {
        let turn = "its owner is working through another partition";
        entries.push(Entry::new("in turn", turn));
    }
    let arrives = if signs.arrives { "some" } else { "none" };
    entries.push(Entry::new("new records", format!("{arrives} within the last {}", duration(ARRIVES))));
    if let Some(most) = partition.rates.two_steps {
        let most = plural_records(most);
        entries.push(Entry::new("in flight", format!("at most {most}: two mean steps between commits")));
    }
    if partition.subscribed == Some(false) {
        entries.push(Entry::new("subscribed", "by no member"));
    }
    if let Some(Rewound { from, to, at, .. }) = signs.rewound {
        entries.push(Entry::new("rewound", format!("from {from} to {to}, {} ago", duration(now.since(at)))));
    }
    if let Some(distance) = partition.to_log_start() {
        let loss = match signs.loss_deadline {
            None => String::new(),
            Some(LossDeadline::From(at)) => {
                format!("; retention reaches the commit in about {}", duration(at.since(now)))
            }
            Some(LossDeadline::FromOrSooner(at)) => {
                format!("; retention reaches the commit in about {}, or sooner", duration(at.since(now)))
            }
            Some(LossDeadline::Never) => "; retention will not reach the commit at the present rates".to_owned(),
            Some(LossDeadline::Unknown) => "; it is unknown when retention reaches the commit".to_owned(),
        };
        entries.push(Entry::new("to log start", format!("{}{loss}", plural_records(distance))));
    }
    if let Some(stable) = partition.stable {
        let open = partition.records_behind_open_transaction;
        let open_for =
            partition.open_transaction_age.lasting().map_or_else(String::new, |lasting| format!(", {lasting}"));
        let held = if open > 0 {
            format!("{stable}: an open transaction holds {}{open_for}", plural_records(open))
        } else {
            format!("{stable}: no open transaction")
        };
        entries.push(Entry::new("last stable", held));
    }
    if partition.doubtful > 0 {
        let why = "transaction markers, aborted transactions, compaction, a slow broker";
        entries
            .push(Entry::new("uncertain", format!("{} records of the lag may not exist: {why}", partition.doubtful)));
    }
    entries
}

fn plural_records(count: u64) -> String {
    plural(usize::try_from(count).unwrap_or(usize::MAX), "record")
}
