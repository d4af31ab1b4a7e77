//! Advice, what was changed, and why the lag rose, as JSON. docs/reference/advice.md lists the remedies with their figures.

use serde::Serialize;
use serde_json::{Map, Value};

use crate::diagnosis::cause::attempts::AttemptOutcome;
use crate::diagnosis::cause::lag_rise::LagRise;
use crate::diagnosis::cause::what_changed::TimelineEvent;
use crate::diagnosis::cause::{Advice, Setting};
use crate::diagnosis::forecast::rounded;
use crate::diagnosis::rebalances::Change;
use crate::model::calendar::rfc3339;
use crate::model::{Name, millis};
use crate::output::wording::advice;

#[derive(Debug, Serialize)]
pub(super) struct AdviceRow {
    remedy: &'static str,
    /// In words.
    text: String,
    settings: Vec<SettingRow>,
    check_command: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    configuration: Option<String>,
    command: Option<String>,
    source: &'static str,
    /// The figures that it follows from, by name.
    #[serde(flatten)]
    figures: Map<String, Value>,
}

#[derive(Debug, Serialize)]
struct SettingRow {
    setting: &'static str,
    /// `null` if the figures only show the direction.
    value: Option<String>,
    /// A larger value helps, too.
    at_least: bool,
    /// `null` if it is not known.
    now: Option<String>,
    /// Whether any API or record shows its value.
    seen: bool,
}

pub(super) fn row(advice: &Advice) -> AdviceRow {
    AdviceRow {
        remedy: advice.remedy,
        text: advice::text(advice),
        settings: advice.found.settings.iter().map(setting).collect(),
        configuration: advice.suggested_config_lines().map(str::to_owned),
        check_command: advice.check_command().map(str::to_owned),
        command: advice.command().map(str::to_owned),
        source: advice.source,
        figures: advice.figures(),
    }
}

fn setting(setting: &Setting) -> SettingRow {
    let Setting { name, value, at_least, now } = setting;
    SettingRow { setting: name, value: value.clone(), at_least: *at_least, now: now.clone(), seen: setting.is_seen() }
}

/// Rates are records per second.
#[derive(Debug, Serialize)]
pub(super) struct LagRiseRow {
    cause: &'static str,
    text: String,
    began: Option<String>,
    lasted_ms: u64,
    records: u64,
    input_before: Option<f64>,
    output_before: Option<f64>,
    input: f64,
    output: f64,
    event: Option<String>,
    event_at: Option<String>,
}

pub(super) fn lag_rise(rise: &LagRise) -> LagRiseRow {
    let (event_at, event) = rise.coinciding_event.clone().unzip();
    LagRiseRow {
        cause: rise.cause.name(),
        text: rise.describe_with_time_format(|wall| rfc3339(wall).unwrap_or_default()),
        began: rfc3339(rise.began),
        lasted_ms: millis(rise.lasted),
        records: rise.lag_increase_records,
        input_before: rise.rates_before.map(|flow| rounded(flow.produce_rate)),
        output_before: rise.rates_before.map(|flow| rounded(flow.consume_rate)),
        input: rounded(rise.rates_during.produce_rate),
        output: rounded(rise.rates_during.consume_rate),
        event,
        event_at: event_at.and_then(rfc3339),
    }
}

/// Rates are records per second.
#[derive(Debug, Serialize)]
pub(super) struct ChangeRow {
    began: Option<String>,
    ended: Option<String>,
    members_before: usize,
    members: usize,
    replaced: usize,
    assignor: Option<Name>,
    output_before: Option<f64>,
    output: Option<f64>,
}

pub(super) fn change(change: &Change) -> ChangeRow {
    ChangeRow {
        began: rfc3339(change.began),
        ended: rfc3339(change.ended),
        members_before: change.members.0,
        members: change.members.1,
        replaced: change.replaced,
        assignor: change.assignor.clone(),
        output_before: change.before.map(rounded),
        output: change.after.map(rounded),
    }
}

#[derive(Debug, Serialize)]
pub(super) struct ObservationRow {
    at: Option<String>,
    kind: &'static str,
    text: String,
    explains: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    outcome: Option<&'static str>,
}

pub(super) fn observation(
    TimelineEvent { at, kind: what, outcome, .. }: &TimelineEvent,
    explains: bool,
) -> ObservationRow {
    ObservationRow {
        at: rfc3339(*at),
        kind: what.name(),
        text: what.to_string(),
        explains,
        outcome: outcome.as_ref().map(AttemptOutcome::name),
    }
}
