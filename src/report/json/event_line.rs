//! An event as one line of `lagtop events --format json`.

use serde::Serialize;
use serde_json::{Map, Value};

use super::{SCHEMA, rebalances};
use crate::health::rebalances::{GroupEvent, GroupEventKind};
use crate::model::name::safe_json;
use crate::model::{Name, rfc3339};

#[derive(Serialize)]
struct Line<'a> {
    schema: u32,
    at: Option<String>,
    group: &'a Name,
    event: &'static str,
    text: String,
    #[serde(flatten)]
    figures: Map<String, Value>,
    #[serde(skip_serializing_if = "Option::is_none")]
    rebalance: Option<rebalances::RebalanceRow>,
}

pub(crate) fn text(event: &GroupEvent) -> serde_json::Result<String> {
    let GroupEvent { group, wall, what, .. } = event;
    let line = Line {
        schema: SCHEMA,
        at: rfc3339(*wall),
        group,
        event: what.name(),
        text: what.to_string(),
        figures: rebalances::figures(what),
        rebalance: if let GroupEventKind::Rebalance(rebalance) = what {
            Some(rebalances::row(rebalance))
        } else {
            None
        },
    };
    Ok(safe_json(&serde_json::to_string(&line)?).into_owned())
}
