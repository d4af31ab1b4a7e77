//! An event as one line of `lagtop events --format json`.

use serde::Serialize;
use serde_json::{Map, Value};

use super::{SCHEMA, rebalances};
use crate::diagnosis::evidence::limits::rule_book::Ownership;
use crate::diagnosis::rebalances::{GroupEvent, GroupEventKind};
use crate::model::name::safe_json;
use crate::model::{Name, rfc3339};

#[derive(Serialize)]
struct Line<'a> {
    schema: u32,
    at: Option<String>,
    group: &'a Name,
    #[serde(skip_serializing_if = "Option::is_none")]
    owner: Option<&'a Name>,
    #[serde(skip_serializing_if = "Option::is_none")]
    runbook: Option<&'a Name>,
    event: &'static str,
    text: String,
    #[serde(flatten)]
    figures: Map<String, Value>,
    #[serde(skip_serializing_if = "Option::is_none")]
    rebalance: Option<rebalances::RebalanceRow>,
}

pub(crate) fn text(event: &GroupEvent, words: String, ownership: &Ownership) -> serde_json::Result<String> {
    let GroupEvent { group, wall, what, .. } = event;
    let line = Line {
        schema: SCHEMA,
        at: rfc3339(*wall),
        group,
        owner: ownership.owner.as_ref(),
        runbook: ownership.runbook.as_ref(),
        event: what.name(),
        text: words,
        figures: rebalances::figures(what),
        rebalance: if let GroupEventKind::Rebalance(rebalance) = what {
            Some(rebalances::row(rebalance))
        } else {
            None
        },
    };
    Ok(safe_json(&serde_json::to_string(&line)?).into_owned())
}
