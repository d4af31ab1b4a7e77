//! The rebalances of a group in words: how long one took, its epochs, how many partitions moved, and how often
//! rebalances happen. Counts that may be too low are marked. The view computes all figures.

use std::fmt::Write as _;
use std::time::Duration;

use crate::health::rebalances::{Rebalance, Took};
use crate::look::Look;
use crate::model::{Evidence, GroupKind, Wall, Zone};
use crate::monitor::view::{GroupView, RebalanceView};
use crate::wording::cause;
use crate::wording::figures::{duration, plural};

/// A lower bound shorter than this is useless.
const SHORTEST: Duration = Duration::from_millis(100);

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

fn storm_word(storm: bool) -> &'static str {
    if storm { " STORM" } else { "" }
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

/// Such as `STORM 9/5m`.
pub(crate) fn storm(group: &GroupView, look: &Look) -> Option<String> {
    let bound = at_least(group.rebalances.lower_bound, look);
    Some(format!("STORM {bound}{}/{}", group.storm_count()?, duration(group.storm.window)))
}

/// How far back the group's history goes, and where it comes from.
pub(crate) fn since(known: &RebalanceView, now: Option<Wall>, zone: &Zone) -> String {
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

/// A figure about the rebalances of a group, in words.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Count {
    pub words: String,
    /// Whether there are enough rebalances for a storm.
    pub storm: bool,
}

/// The figures about a group's rebalances, most important first.
pub(crate) fn counts(known: &RebalanceView, now: Option<Wall>, look: &Look) -> Vec<Count> {
    let frequency = &known.frequency;
    let least = at_least(known.lower_bound, look);
    let storm = frequency.storm.is_some();
    let count = |words: String| Count { words, storm: false };
    let mut counts = vec![
        count(format!("{least}{} in 1h", frequency.per_hour)),
        Count { words: format!("{least}{} in 5min{}", frequency.per_5min, storm_word(storm)), storm },
    ];
    // "At least 0 %" says nothing.
    if let Some(share) = frequency.not_stable_share.filter(|share| *share >= 0.0005 || !frequency.not_stable_at_least) {
        let percent = share * 100.0;
        let percent = if (0.05..1.0).contains(&percent) { format!("{percent:.1}") } else { format!("{percent:.0}") };
        let least = at_least(frequency.not_stable_at_least, look);
        let whole = known.since.zip(now).is_some_and(|(since, now)| now.0.saturating_sub(since.0) >= 3_600_000);
        let span = if whole { "the hour" } else { "that time" };
        counts.push(count(format!("{least}{percent} % of {span} not Stable")));
    }
    if frequency.missed_per_hour > 0 {
        counts.push(count(format!("{} never synced", plural(frequency.missed_per_hour as usize, "round"))));
    }
    let all = format!("{}{} in total", at_least(known.total_lower_bound, look), known.total);
    counts.push(count(match known.total.saturating_sub(known.list.len()) {
        0 => all,
        older => format!("{all}, {older} older not listed"),
    }));
    counts
}

/// The group's rebalances in a sentence, or `None` if there were none in the last hour.
pub(crate) fn sentence(group: &GroupView, now: Option<Wall>, look: &Look) -> Option<String> {
    const LONGEST: usize = 70;
    let known = &group.rebalances;
    let count = known.frequency.per_hour;
    if count == 0 {
        return None;
    }
    let or_more = if known.lower_bound { "At least " } else { "" };
    let mut says = format!("{or_more}{} this hour", plural(count, "rebalance"));
    if let Some(restart) = known.restart {
        let _ = write!(says, ", {} by a rolling restart of {} members", restart.rebalances, restart.members);
    }
    let (when, why) = match (&known.ongoing, known.list.first()) {
        (Some(ongoing), _) => {
            (format!("one ongoing for {}", duration(ongoing.lasting)), cause::of_ongoing(group, ongoing, LONGEST, look))
        }
        (None, Some(last)) => {
            let ago = now.map(|now| u64::try_from(now.0.saturating_sub(last.began.0)).unwrap_or(0));
            let ago =
                ago.map_or_else(String::new, |ago| format!("the last {} ago", duration(Duration::from_millis(ago))));
            (ago, cause::fitted(group, &last.causes, &last.beside, LONGEST, look))
        }
        (None, None) => return Some(format!("{says}.")),
    };
    if !when.is_empty() {
        says.push_str(", ");
        says.push_str(&when);
    }
    if !why.is_empty() {
        says.push_str(": ");
        says.push_str(&why);
    }
    says.push('.');
    Some(says)
}
