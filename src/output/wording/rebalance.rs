//! The rebalances of a group in words: how long one took, its epochs, how many partitions moved, and how often
//! rebalances happen. Counts that may be too low are marked. The view computes all figures.

use std::fmt::Write as _;
use std::sync::Arc;
use std::time::Duration;

use crate::diagnosis::rank::Verdict;
use crate::diagnosis::rebalances::{Rebalance, RebalanceSummary, Took};
use crate::diagnosis::tuning::FREQUENT_REBALANCES_PER_HOUR;
use crate::diagnosis::view::GroupView;
use crate::model::{Evidence, GroupKind, Wall, Zone};
use crate::output::look::Look;
use crate::output::wording::cause;
use crate::output::wording::figures::{duration, plural};

/// A lower bound shorter than this is useless.
const SHORTEST: Duration = Duration::from_millis(100);
/// The members of a deployment come up within this time.
const START: Duration = Duration::from_secs(60);

/// The duration of a rebalance, such as `0.4s`, `≈2.1s` or `≥12s`. `?` if nothing is known.
pub(crate) fn took(took: Took, look: &Look) -> String {
    let glyphs = look.glyphs();
    let known = duration(took.known());
    match took {
        Took::Exact(_) => known,
        Took::About { .. } => format!("{}{known}", glyphs.about),
        Took::AtLeast(least) if least < SHORTEST => "?".to_owned(),
        Took::AtLeast(_) => format!("{}{known}", glyphs.at_least),
    }
}

/// The duration of a rebalance, in words.
pub(crate) fn took_in_words(took: Took) -> String {
    match took {
        Took::Exact(exact) => format!("{}, between two records", duration(exact)),
        Took::About { took, error } => super::figures::approximate(took, error),
        Took::AtLeast(least) if least < SHORTEST => "unknown: its start is not recorded".to_owned(),
        Took::AtLeast(least) => format!("at least {}: its start is not recorded", duration(least)),
    }
}

/// The epochs before and after a rebalance, such as `630→631`. Empty if neither is known.
pub(crate) fn epochs(from: Option<i32>, to: Option<i32>, look: &Look) -> String {
    let known = |epoch: Option<i32>| epoch.map_or_else(|| "?".to_owned(), |epoch| epoch.to_string());
    if from.is_none() && to.is_none() {
        String::new()
    } else {
        format!("{}{}{}", known(from), look.glyphs().to, known(to))
    }
}

/// The column title for [`epochs`].
pub(crate) fn epochs_title(kind: &GroupKind) -> &'static str {
    match kind {
        GroupKind::Consumer | GroupKind::Share | GroupKind::Streams => "EPOCH",
        _ => "GENERATION",
    }
}

/// The number of partitions that changed owners, in a few cells.
pub(crate) fn moved(rebalance: &Rebalance) -> String {
    let Some(changes) = &rebalance.moves else { return "?".to_owned() };
    match (changes.moved, changes.taken, changes.dropped) {
        (0, 0, dropped) if dropped > 0 => format!("{dropped} released"),
        (0, taken, _) if taken > 0 => format!("{taken} assigned"),
        (moved, ..) => format!("{moved} of {}", changes.of),
    }
}

fn at_least(lower_bound: bool, look: &Look) -> &'static str {
    if lower_bound { look.glyphs().at_least } else { "" }
}

/// The number of rebalances in the last hour, such as `14`, `≥3`, `?` or `-`.
pub(crate) fn per_hour(group: &GroupView, look: &Look) -> String {
    let known = &group.rebalances;
    if matches!(group.kind, GroupKind::Unknown) {
        return "-".to_owned();
    }
    if known.since.is_none() {
        return "?".to_owned();
    }
    format!("{}{}", at_least(known.lower_bound, look), known.frequency.per_hour)
}

/// The number of rebalances in a storm, such as `9` or `≥9`, and the time in which they came.
pub(crate) fn storm(group: &GroupView, look: &Look) -> Option<(String, String)> {
    let bound = at_least(group.rebalances.lower_bound, look);
    Some((format!("{bound}{}", group.rebalance_count_in_storm()?), duration(group.storm.window)))
}

/// How far back the group's history goes, and where it comes from.
pub(crate) fn since(known: &RebalanceSummary, now: Option<Wall>, zone: &Zone) -> String {
    let Some(since) = known.since else { return "no history yet".to_owned() };
    let since = zone.time_and_offset(since, now);
    if let Some(missing) = known.missing {
        return format!("since {since}, coordinator log; may miss some: {missing}");
    }
    match known.evidence {
        Evidence::Log => format!("since {since}, coordinator log"),
        Evidence::Admin if !known.total_lower_bound => format!("counted from group epochs since {since}"),
        Evidence::Admin => format!("counted by polling since {since}; may miss some"),
    }
}

/// How often the group rebalances, such as `38 rebalances this hour, 9 in the last 5 min`.
pub(crate) fn frequency(known: &RebalanceSummary) -> String {
    let or_more = if known.lower_bound { "At least " } else { "" };
    match (known.frequency.per_hour, known.frequency.per_5min) {
        (0, _) if known.lower_bound => "No rebalance seen this hour".to_owned(),
        (0, _) => "No rebalance this hour".to_owned(),
        (hour, 0) => format!("{or_more}{} this hour", plural(hour, "rebalance")),
        (hour, recent) => format!("{or_more}{} this hour, {recent} in the last 5 min", plural(hour, "rebalance")),
    }
}

/// The rebalances of the last hour, newest first.
pub(crate) fn of_last_hour(known: &RebalanceSummary) -> &[Arc<Rebalance>] {
    &known.list[..known.frequency.per_hour.min(known.list.len())]
}

/// The same without those in which the group's first members joined. Every group begins with them.
pub(crate) fn since_start(known: &RebalanceSummary) -> &[Arc<Rebalance>] {
    let hour = of_last_hour(known);
    let from_nothing = |first: &&Arc<Rebalance>| first.moves.as_ref().is_some_and(|moves| moves.taken == moves.of);
    let Some(first) = hour.last().filter(|_| hour.len() == known.list.len()).filter(from_nothing) else { return hour };
    let is_start = |it: &&Arc<Rebalance>| it.gone.count == 0 && it.began.since(first.began) <= START;
    &hour[..hour.len() - hour.iter().rev().take_while(is_start).count()]
}

/// The group's rebalances in a sentence, or `None` if there were none in the last hour.
pub(crate) fn sentence(group: &GroupView, now: Option<Wall>, look: &Look) -> Option<String> {
    const LONGEST: usize = 70;
    let known = &group.rebalances;
    let count = known.frequency.per_hour;
    let is_only_start = known.ongoing.is_none() && since_start(known).is_empty();
    if count == 0 || is_only_start {
        return None;
    }
    // The death of a service matters more than how often it rebalanced before.
    if let (Some(last), Some(now), None) = (known.list.first(), now, &known.ongoing)
        && last.emptied
        && group.judgement.verdict == Verdict::Stopped
        && !last.was_unwatched()
        && count < FREQUENT_REBALANCES_PER_HOUR
    {
        let why = cause::of_finished(group, last, LONGEST, look);
        return Some(format!("It has had no members for {}: {why}.", duration(now.since(last.began))));
    }
    let or_more = if known.lower_bound { "At least " } else { "" };
    let mut says = format!("{or_more}{} this hour", plural(count, "rebalance"));
    if let Some(restart) = group.rolling_restart() {
        let _ = write!(says, ", {} by a rolling restart of {} members", restart.rebalances, restart.members);
    }
    let (when, why) = match (&known.ongoing, known.list.first()) {
        (Some(ongoing), _) => (
            format!(", one ongoing for {}", duration(ongoing.lasting)),
            cause::of_ongoing(group, ongoing, LONGEST, look),
        ),
        (None, Some(last)) if last.was_unwatched() => {
            (", the last while it was not watched".to_owned(), cause::of_finished(group, last, LONGEST, look))
        }
        (None, Some(last)) => {
            let ago = now.map_or_default(|now| format!(", the last {} ago", duration(now.since(last.began))));
            (ago, cause::of_finished(group, last, LONGEST, look))
        }
        (None, None) => Default::default(),
    };
    Some(format!("{says}{when}{}{why}.", if why.is_empty() { "" } else { ": " }))
}
