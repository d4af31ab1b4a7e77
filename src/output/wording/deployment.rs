//! A deployment as a row, for the Rebalances tab and the review.

use crate::diagnosis::cause::deployments::{Deployment, Standstill};
use crate::model::Wall;
use crate::model::figures::{count, duration, rate};
use crate::output::look::Look;

/// All but the first and the last are figures.
pub(crate) const TITLES: [&str; 7] = ["TIME", "TOOK", "MEMBERS", "REBALANCES", "STANDSTILL", "PEAK LAG", "SPEED"];

pub(crate) const STANDSTILL: &str = "standstill: how long a partition was not read, on average";

pub(crate) fn cells(deployment: &Deployment, now: Option<Wall>, look: &Look) -> [String; 7] {
    let unknown = || "?".to_owned();
    let standstill = deployment.standstill.map_or_else(unknown, |Standstill { time, is_lower_bound }| {
        format!("{}{}", if is_lower_bound { look.glyphs().at_least } else { look.glyphs().about }, duration(time))
    });
    let speeds = deployment.speed_before.zip(deployment.speed_after);
    let speeds = speeds.map(|(before, after)| format!("{} {} {}", rate(before), look.glyphs().to, rate(after)));
    let assignor = deployment.assignor.as_ref().map(|name| format!("(to {})", look.name(name, 24)));
    [
        look.zone.time(deployment.began, now),
        duration(deployment.ended.since(deployment.began)),
        deployment.members.to_string(),
        deployment.rebalances.to_string(),
        standstill,
        deployment.peak_lag.map_or_else(unknown, count),
        [speeds.unwrap_or_else(unknown)].into_iter().chain(assignor).collect::<Vec<_>>().join(" "),
    ]
}
