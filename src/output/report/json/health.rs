//! Verdicts, time lags and the figures behind them, as JSON. docs/reference/rules.md has the rules.

use std::time::Duration;

use serde::Serialize;
use serde_json::{Map, Value, json};

use crate::diagnosis::assessment::GrantedExcuse;
use crate::diagnosis::evidence::{Direction, PartitionView, Thresholds, TimeLag};
use crate::diagnosis::verdict::{Finding, Incident, Judgement, Reason, u128_to_json};
use crate::diagnosis::view::{GroupView, View};
use crate::model::{At, Name, NoPast, millis, rfc3339};

#[derive(Debug, Serialize)]
pub struct VerdictRow {
    verdict: &'static str,
    severity: &'static str,
    /// How much of the evidence there is: 0 after a single look, 1 for all of it.
    completeness: f64,
    /// The reason that decides comes first.
    reasons: Vec<ReasonRow>,
}

#[derive(Debug, Serialize)]
pub struct ReasonRow {
    rule: &'static str,
    verdict: &'static str,
    severity: &'static str,
    text: String,
    /// How many partitions the reason holds for. `topic` and `partition` are the one that shows it most. All three are
    /// `null` if the reason is about the whole.
    partitions: Option<usize>,
    topic: Option<Name>,
    partition: Option<i32>,
    /// The figures that decided, by name.
    #[serde(flatten)]
    figures: Map<String, Value>,
}

/// Since when a group's verdict holds, and what it is based on.
#[derive(Debug, Serialize)]
pub struct BasisRow {
    since: Option<String>,
    /// It already held when the history begins.
    since_or_earlier: bool,
    /// Oldest first. Only the last one may be open.
    incidents: Vec<IncidentRow>,
    excuses: Vec<ExcuseRow>,
    history: HistoryRow,
    thresholds: ThresholdsRow,
}

/// Why late records are no warning.
#[derive(Debug, Serialize)]
struct ExcuseRow {
    excuse: &'static str,
    text: String,
    records: Value,
    time_lag: TimeLagRow,
    until: Option<String>,
    topic: Option<Name>,
    partition: Option<i32>,
}

fn excuse(granted: &GrantedExcuse, group: &GroupView, view: &View) -> ExcuseRow {
    let shown = group.partitions.get(granted.earliest_expiring_partition);
    ExcuseRow {
        excuse: granted.earliest_expiring_excuse.excuse.json_name_and_label().0,
        text: granted.to_string(),
        records: u128_to_json(granted.unread_records.records),
        time_lag: time_lag(granted.unread_records.oldest_record_age),
        until: granted.earliest_expiring_excuse.deadline.and_then(|deadline| rfc3339(view.wall(deadline)?)),
        topic: shown.map(|partition| partition.topic.clone()),
        partition: shown.map(|partition| partition.partition),
    }
}

#[derive(Debug, Serialize)]
struct IncidentRow {
    began: Option<String>,
    began_or_earlier: bool,
    ended: Option<String>,
    severity: &'static str,
    verdicts: Vec<Value>,
    stuck: Vec<Value>,
}

fn incident(incident: &Incident, view: &View) -> IncidentRow {
    let time = |at: At| rfc3339(view.wall(at)?);
    let verdicts = incident.verdicts.iter();
    let stuck = incident.stuck.iter();
    IncidentRow {
        began: time(incident.began),
        began_or_earlier: incident.or_earlier,
        ended: incident.ended.and_then(time),
        severity: incident.severity.name(),
        verdicts: verdicts
            .map(|it| json!({ "at": time(it.at), "verdict": it.verdict.word(), "severity": it.severity.name() }))
            .collect(),
        stuck: stuck.map(|it| json!({ "topic": it.topic, "partition": it.partition, "offset": it.offset })).collect(),
    }
}

/// What is known from before the start.
#[derive(Debug, Serialize)]
struct HistoryRow {
    /// Since when the past is known from timestamps of records and commits. `null` if it is not.
    since: Option<String>,
    not_used: Vec<NoPastRow>,
}

#[derive(Debug, Serialize)]
struct NoPastRow {
    topic: Name,
    reason: &'static str,
    text: String,
}

#[derive(Debug, Serialize)]
pub struct TimeLagRow {
    /// `none`, `known`, `more_than`, `unknown`.
    state: &'static str,
    ms: Option<u64>,
    /// At most this much of the time lag lies between two looks.
    error_ms: Option<u64>,
}

#[derive(Debug, Serialize)]
pub struct ThresholdsRow {
    lag: Option<u64>,
    time_lag_ms: u64,
    abandoned_after_ms: u64,
    /// This many rebalances within `storm_window_ms` are a storm.
    storm_count: usize,
    storm_window_ms: u64,
}

/// The shortest and the longest likely drain time.
#[derive(Debug, Serialize)]
pub(super) struct DrainRangeRow {
    low_ms: u64,
    high_ms: u64,
}

pub(super) fn drain_range((low, high): (Duration, Duration)) -> DrainRangeRow {
    DrainRangeRow { low_ms: millis(low), high_ms: millis(high) }
}

/// The facts that the rules go by.
#[derive(Debug, Serialize)]
#[allow(clippy::struct_excessive_bools)] // each is a fact of its own
pub struct SignsRow {
    watched_ms: u64,
    silent_ms: u64,
    patience_ms: u64,
    moves: bool,
    alive: bool,
    unheld: bool,
    alone: bool,
    in_turn: bool,
    /// The part of the time lag in which lagtop did not look.
    away_ms: u64,
    arrives: bool,
    /// `null` if some subscriptions are not known.
    subscribed: Option<bool>,
    two_steps: Option<u64>,
    rewound: Option<RewoundRow>,
    to_log_start: Option<u64>,
    time_to_loss_ms: Option<u64>,
}

#[derive(Debug, Serialize)]
struct RewoundRow {
    from: i64,
    to: i64,
    age_ms: u64,
}

/// A verdict on a group, or on a member or partition of it.
pub fn verdict(judgement: &Judgement, group: &GroupView) -> VerdictRow {
    VerdictRow {
        verdict: judgement.verdict.word(),
        severity: judgement.severity.name(),
        completeness: (judgement.completeness * 1000.0).round() / 1000.0,
        reasons: judgement.reasons.iter().map(|finding| reason(finding, group)).collect(),
    }
}

pub fn basis(group: &GroupView, view: &View) -> BasisRow {
    let time = |at: At| rfc3339(view.wall(at)?);
    let (since, or_earlier) = group.standing.since().unzip();
    let row = |(topic, why): &(Name, NoPast)| {
        let (reason, text) = (why.name(), why.to_string());
        NoPastRow { topic: topic.clone(), reason, text }
    };
    let not_used = group.no_past.iter().map(row).collect();
    BasisRow {
        since: since.and_then(time),
        since_or_earlier: or_earlier.unwrap_or(false),
        incidents: group.incidents().iter().map(|it| incident(it, view)).collect(),
        excuses: group.lateness_excuses().iter().map(|granted| excuse(granted, group, view)).collect(),
        history: HistoryRow { since: group.lived_since.and_then(time), not_used },
        thresholds: thresholds(group),
    }
}

fn reason(finding: &Finding, group: &GroupView) -> ReasonRow {
    let shown = finding.partition.and_then(|place| group.partitions.get(place));
    ReasonRow {
        rule: finding.reason.rule(),
        verdict: finding.verdict.word(),
        severity: finding.severity.name(),
        text: finding.reason.to_string(),
        partitions: shown.map(|_| finding.count),
        topic: shown.map(|partition| partition.topic.clone()),
        partition: shown.map(|partition| partition.partition),
        figures: figures(&finding.reason, group),
    }
}

/// The figures that decided.
fn figures(reason: &Reason, group: &GroupView) -> Map<String, Value> {
    let Value::Object(mut figures) = reason.figures() else { return Map::new() };
    if let Reason::Remark(remark) = reason
        && let Some(index) = remark.member_index()
    {
        figures.insert("member".to_owned(), json!(group.members.get(index).map(|member| &member.id)));
    }
    figures
}

/// How long something is behind.
pub fn time_lag(lag: TimeLag) -> TimeLagRow {
    let (state, ms, error_ms) = lag.state_millis_and_error();
    TimeLagRow { state, ms, error_ms }
}

pub fn thresholds(group: &GroupView) -> ThresholdsRow {
    let Thresholds { lag, time_lag, abandoned_after } = group.thresholds;
    ThresholdsRow {
        lag,
        time_lag_ms: millis(time_lag),
        abandoned_after_ms: millis(abandoned_after),
        storm_count: group.storm.count,
        storm_window_ms: millis(group.storm.window),
    }
}

pub fn direction(direction: Direction) -> &'static str {
    match direction {
        Direction::Rising => "rising",
        Direction::Falling => "falling",
        Direction::Flat => "flat",
        Direction::Unknown => "unknown",
    }
}

pub fn signs(partition: &PartitionView, now: At) -> SignsRow {
    let signs = &partition.signs;
    SignsRow {
        watched_ms: millis(signs.watched),
        silent_ms: millis(signs.silent),
        patience_ms: millis(signs.patience),
        moves: signs.moves,
        alive: signs.is_alive(),
        unheld: signs.unheld,
        alone: signs.alone,
        in_turn: signs.in_turn,
        away_ms: signs.away.map_or(0, |away| millis(away.time)),
        arrives: signs.arrives,
        subscribed: partition.subscribed,
        two_steps: partition.rates.two_steps,
        rewound: signs.rewound.map(|rewound| RewoundRow {
            from: rewound.from,
            to: rewound.to,
            age_ms: millis(now.since(rewound.at)),
        }),
        to_log_start: partition.to_log_start(),
        time_to_loss_ms: signs.time_to_loss(now).map(millis),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::diagnosis::evidence::{CommitSigns, PartitionEvidence, PartitionRates};
    use crate::diagnosis::rebalances::Storm;

    #[test]
    fn what_the_rules_go_by_is_told() {
        let signs = |in_turn, arrives, subscribed, two_steps| {
            let commit = CommitSigns { in_turn, arrives, ..CommitSigns::default() };
            let rates = PartitionRates { two_steps, ..PartitionRates::default() };
            let told = json!(super::signs(
                &PartitionView {
                    subscribed,
                    evidence: PartitionEvidence { signs: commit, rates, ..PartitionEvidence::default() },
                    ..PartitionView::default()
                },
                At(0)
            ));
            ["in_turn", "arrives", "subscribed", "two_steps"].map(|name| told[name].clone())
        };
        assert_eq!(signs(true, false, Some(false), Some(7)), [json!(true), json!(false), json!(false), json!(7)]);
        assert_eq!(signs(false, true, None, None), [json!(false), json!(true), Value::Null, Value::Null]);
        let storm = Storm { count: 3, window: Duration::from_secs(60) };
        let told = json!(thresholds(&{
            let mut group = GroupView::named("g");
            group.storm = storm;
            group
        }));
        assert_eq!((&told["storm_count"], &told["storm_window_ms"]), (&json!(3), &json!(60_000)));
    }
}
