//! The steps that led to a group's severity, with their figures. They say why it is OK as well as why it is critical.

use crate::diagnosis::assessment::{BacklogTrend, FloorFinding, Lateness, PageReason, SeverityReason};
use crate::diagnosis::cause::CauseProvenance;
use crate::diagnosis::evidence::TimeLagLimit;
use crate::diagnosis::tuning::RECOVERS_AFTER;
use crate::diagnosis::view::{GroupView, View};
use crate::model::At;
use crate::output::look::Look;
use crate::output::tui::pages::Entry;
use crate::output::wording::figures::{duration, rate};
use crate::output::wording::verdict;

pub(super) fn of_group(group: &GroupView, view: &View, look: &Look) -> Vec<Entry> {
    let mut steps = vec![
        Entry::title(format!("Assessment: {}", group.judgement.verdict)),
        Entry::new("1 limit", limit(group)),
        Entry::new("2 late", lateness(group, look)),
    ];
    steps.extend(excuses(group, view, look).into_iter().map(|excuse| Entry::new("  accepted", excuse)));
    steps.push(Entry::new("3 severity", format!("{}: {}", group.judgement.severity.name(), ground(group))));
    steps.extend(cause(group).map(|cause| Entry::new("4 cause", cause)));
    steps
}

/// Why a group with late records is no warning, and until when. Or why its drain excuses it no longer.
fn excuses(group: &GroupView, view: &View, look: &Look) -> Vec<String> {
    let time = |at: At| look.zone.time(view.wall(at).unwrap_or_default(), view.wall(view.now));
    let granted = group.lateness_excuses().iter().filter_map(|granted| {
        let place = group.partitions.get(granted.earliest_expiring_partition)?.name();
        let end = match granted.earliest_expiring_excuse.deadline {
            Some(deadline) => format!("at {} at the latest", time(deadline)),
            None => "when a consumer returns".to_owned(),
        };
        Some(format!("{place}: {}. That ends {end}", granted.earliest_expiring_excuse.excuse.describe_evidence()))
    });
    let overdue = group.severity_assessment().missed_drain_deadline.map(time);
    let overdue =
        overdue.map(|due| format!("no longer: it should have caught up by {due}, and the backlog has had no new low"));
    granted.chain(overdue).collect()
}

fn cause(group: &GroupView) -> Option<String> {
    let cause = group.root_cause_advice()?;
    let how = match cause.cause_provenance()? {
        CauseProvenance::Shared => "shared with other groups",
        CauseProvenance::Observed => "observed",
        CauseProvenance::Inferred => "inferred from offsets and speeds",
        CauseProvenance::Unknown => "unknown",
    };
    Some(how.to_owned())
}

fn limit(group: &GroupView) -> String {
    let (limit, thresholds) = (group.severity_assessment().time_lag_limit, group.thresholds);
    let source = match limit {
        TimeLagLimit::General(_) => "the general --time-lag".to_owned(),
        TimeLagLimit::Own(_) => "the group's own, which nothing raises".to_owned(),
        TimeLagLimit::Raised(raised) => format!("raised from {} because {raised}", duration(thresholds.time_lag)),
    };
    let records = thresholds.lag.map_or_default(|lag| format!("; and {lag} records in a partition"));
    format!("{}, {source}{records}", duration(limit.max_time_lag()))
}

fn lateness(group: &GroupView, look: &Look) -> String {
    let assessment = group.severity_assessment();
    let Some(row) = assessment.most_late_partition.and_then(|index| group.partitions.get(index)) else {
        return "not known: no partition is known".to_owned();
    };
    let place = row.name();
    let age = match row.time_lag.at_least() {
        Some(_) => format!("{place} is {} behind", verdict::behind(row.time_lag, true, look)),
        None => format!("the records of {place} have no known age"),
    };
    let answer = match assessment.lateness {
        Lateness::NothingWaits => "no: no readable record is known to wait".to_owned(),
        Lateness::OnTime => format!("no: {age}"),
        Lateness::Unknown => format!("not known: {age}"),
        Lateness::Estimated => format!("probably: {age}, and its lag took longer than the limit to arrive"),
        Lateness::Late(BacklogTrend::Draining) => format!("yes: {age}, and the backlog drains"),
        Lateness::Late(BacklogTrend::Steady) => format!("yes: {age}, and that age is steady"),
        Lateness::Late(BacklogTrend::Undecided) => format!("yes: {age}, with no clear trend"),
        Lateness::Late(BacklogTrend::Growing) => format!("yes: {age}, and the backlog has grown"),
        Lateness::Late(BacklogTrend::Stopped) => format!("yes: {age}, and its commit does not move"),
    };
    match (group.rates.consumed, group.rates.written) {
        (read @ Some(_), input @ Some(_)) => {
            format!("{answer}. The group reads {}/s; {}/s arrive", rate(read), rate(input))
        }
        _ => answer,
    }
}

fn ground(group: &GroupView) -> String {
    match group.severity_assessment().severity_reason {
        SeverityReason::Finding => {
            // A remark does not lead, but it makes a note of a group that is OK.
            let judgement = &group.judgement;
            let gravest = judgement.reasons.iter().find(|finding| finding.severity == judgement.severity);
            gravest
                .or(judgement.lead())
                .map_or_else(|| "nothing was found".to_owned(), |finding| finding.reason.to_string())
        }
        SeverityReason::OpenIncident(lasting) => {
            format!("it cannot be judged now, and its incident has been open for {}", duration(lasting))
        }
        SeverityReason::Silence(silence) => {
            let at_least = if silence.is_lower_bound { "at least " } else { "" };
            format!(
                "no input for {at_least}{}; its max-silence is {}",
                duration(silence.duration),
                duration(silence.max_silence)
            )
        }
        SeverityReason::OwnLimit => {
            "it is beyond its own limit, and not known to be on time within --drain-within".to_owned()
        }
        SeverityReason::Page(PageReason::Floor(FloorFinding::GetsWorse)) => {
            "its oldest record is older, and its backlog no smaller, than 5 and 10 minutes ago".to_owned()
        }
        SeverityReason::Page(PageReason::Floor(FloorFinding::NoBetter)) => {
            "it is over 5 minutes behind, and not clearly better than 5 or 10 minutes ago".to_owned()
        }
        SeverityReason::Page(PageReason::FailedRecovery) => {
            "a recovery failed, and it has not regained the lost ground".to_owned()
        }
        SeverityReason::Page(PageReason::NotOnTimeSoon) => {
            "it has been critical or has always been late, and is not known to be on time within --drain-within"
                .to_owned()
        }
        SeverityReason::NoTrend => "nothing shows yet that the backlog drains".to_owned(),
        SeverityReason::SlowDrain(within) => {
            format!("it catches up, but is not known to be done within {}", duration(within))
        }
        SeverityReason::UnprovenDrain(index) => {
            let partition =
                group.partitions.get(index).map_or_else(|| "a partition".to_owned(), |row| row.name().to_string());
            format!("it catches up, but the backlog of {partition} has not yet fallen clearly for a minute")
        }
        SeverityReason::Unexcused(_) => "records are late, and no harmless reason for that is known".to_owned(),
        SeverityReason::Unrecovered(_) => format!(
            "it was late a moment ago, and must stay on time for {} or get below half its limit",
            duration(RECOVERS_AFTER)
        ),
        SeverityReason::Uncommitted => "it has no members, and a partition without a commit has records".to_owned(),
        SeverityReason::MemberWithoutCommit(_) => {
            "a member has never committed; --assume-reset says if it should have".to_owned()
        }
        SeverityReason::Starved => "a topic is under min.insync.replicas, so its lag says nothing".to_owned(),
        SeverityReason::InputStopped(lasting) => format!("a busy topic has had no input for {}", duration(lasting)),
        SeverityReason::FallingBehind => "it receives more than it can read, so it will be late".to_owned(),
    }
}
