//! Verdicts as the screens show them: a word, and a colour or a mark. The screens use no other words for a verdict.

use crate::diagnosis::evidence::{LagTotals, PartitionLag, PartitionView, TimeLag};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::verdict::Judgement;
use crate::diagnosis::view::GroupView;
use crate::model::figures::plural;
use crate::model::{At, GroupKind};
use crate::output::look::Look;
use crate::output::look::theme::Role;
use crate::output::wording::figures::{count, duration};

/// The verdict that a row shows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct ShownVerdict {
    pub severity: Severity,
    pub verdict: Verdict,
}

/// The width of the longest verdict.
pub(crate) const WORD: u16 = 11;

/// The verdict to show. It is unknown if the figures are old.
pub(crate) fn shown(judgement: &Judgement, fresh: bool) -> ShownVerdict {
    if fresh {
        ShownVerdict { severity: judgement.severity, verdict: judgement.verdict }
    } else {
        ShownVerdict::UNKNOWN
    }
}

impl ShownVerdict {
    /// What is shown for old data.
    pub(crate) const UNKNOWN: Self = Self { severity: Severity::Unknown, verdict: Verdict::Unknown };

    pub(crate) fn glyph(self) -> &'static str {
        match self.severity {
            Severity::Critical => "x",
            Severity::Warn => "!",
            Severity::Unknown => "?",
            Severity::Note | Severity::Ok => " ",
        }
    }

    /// OK is always green. Any other verdict with a note needs no action, so it has no colour.
    pub(crate) fn role(self) -> Role {
        match self.severity {
            Severity::Critical => Role::Critical,
            Severity::Warn => Role::Warn,
            Severity::Note if self.verdict != Verdict::Ok => Role::Text,
            Severity::Unknown => Role::Unknown,
            Severity::Note | Severity::Ok => Role::Ok,
        }
    }

    /// A word for the verdict. Without colours, a mark before it shows the severity.
    pub(crate) fn marked(self, word: &str, look: &Look) -> String {
        if look.has_colours() { word.to_owned() } else { format!("{} {word}", self.glyph()) }
    }
}

/// Whether the lag of a group needs nobody's attention.
pub(crate) fn is_quiet(group: &GroupView) -> bool {
    (group.is_dormant() && !group.has_dormant_backlog())
        || (matches!(group.judgement.verdict, Verdict::Ok | Verdict::Empty)
            && group.judgement.severity > Severity::Warn
            && !group.is_falling_behind())
}

/// Such as `1 of 3 members on KIP-848`, while a group changes its protocol.
pub(crate) fn migration(group: &GroupView) -> Option<String> {
    let (migrated, all) = group.kip848_migration()?;
    Some(format!("{migrated} of {} on KIP-848", plural(all, "member")))
}

/// The colour of a group's charts and bars.
pub(crate) fn shape_role(group: &GroupView) -> Role {
    match group.judgement.severity {
        Severity::Critical => Role::Critical,
        Severity::Warn => Role::Warn,
        _ => Role::Chart,
    }
}

/// The missing right that hides the details of a group of this kind.
pub(crate) fn needs(kind: &GroupKind) -> Option<&'static str> {
    match kind {
        GroupKind::ShareOrStreams => Some("needs READ on __consumer_offsets"),
        _ => None,
    }
}

/// The number of partitions that the total leaves out, such as `+2 no commit +1 expired`.
pub(crate) fn besides(totals: &LagTotals) -> String {
    let parts = totals.exceptions().into_iter().map(|(state, count)| format!("+{count} {state}"));
    parts.collect::<Vec<_>>().join(" ")
}

/// The sign for a sum of lags: `≤` if some of the lag may not exist, `≥` if some lag is unknown, `~` if both.
pub(crate) fn bound(totals: &LagTotals, look: &Look) -> &'static str {
    bound_sign(totals.at_most(), totals.at_least(), look)
}

/// The sign of [`bound`] for a sum over several groups, which has no [`LagTotals`].
pub(crate) fn bound_sign(at_most: bool, at_least: bool, look: &Look) -> &'static str {
    match (at_most, at_least) {
        (true, true) => "~",
        (true, false) => look.glyphs().at_most,
        (false, true) => look.glyphs().at_least,
        (false, false) => "",
    }
}

/// The sum of the known lags, with the sign from [`bound`]. A sum of old figures ends in `?`, and `-` means that
/// nothing is known.
pub(crate) fn total(totals: &LagTotals, look: &Look) -> String {
    let bound = bound(totals, look);
    let old = || totals.was_behind().map_or_else(|| "-".to_owned(), |last| format!("{}?", count(last)));
    totals.behind().map_or_else(old, |behind| format!("{bound}{}", count(behind)))
}

/// A partition's lag in full, with `≤` if some of it may not exist. `None` if the partition has no known lag.
pub(crate) fn lag(partition: &PartitionView, look: &Look) -> Option<String> {
    let at_most = if partition.doubtful > 0 { look.glyphs().at_most } else { "" };
    partition.lag.records().map(|lag| format!("{at_most}{lag}"))
}

/// How far behind something is in time, such as `12m`, `≥4.0s` or `?`. `-` if its lag is not known.
pub(crate) fn behind(time: TimeLag, lag_known: bool, look: &Look) -> String {
    match time {
        _ if !lag_known => "-".to_owned(),
        TimeLag::MoreThan(time) => format!("{}{}", look.glyphs().at_least, duration(time)),
        known => known.to_string(),
    }
}

/// The state of a partition and the figure that goes with it.
pub(crate) fn lag_words(partition: &PartitionView, now: At) -> String {
    match &partition.lag {
        PartitionLag::NoCommit { held: Some(held) } => format!("no commit, {held} in log"),
        PartitionLag::NotInitialised { held: Some(held) } => format!("not initialised, {held} in log"),
        PartitionLag::PastEnd { by } => format!("past end by {by}"),
        PartitionLag::Expired { lost, .. } => format!("expired, {lost} lost"),
        PartitionLag::Stale { since, .. } => format!("stale for {}", duration(now.since(*since))),
        PartitionLag::Known(_) if partition.records_behind_open_transaction > 0 => {
            format!("open txn {} to end", partition.records_behind_open_transaction)
        }
        PartitionLag::Known(_) | PartitionLag::Backlog(_) if partition.doubtful > 0 => "at most".to_owned(),
        other => other.name().to_owned(),
    }
}

/// The same, but empty for a partition whose lag is simply known.
pub(crate) fn unusual_state(partition: &PartitionView, now: At) -> String {
    let is_usual =
        lag_role(&partition.lag).is_none() && partition.records_behind_open_transaction == 0 && partition.doubtful == 0;
    if is_usual { String::new() } else { lag_words(partition, now) }
}

/// The theme role for a partition's state.
pub(crate) fn lag_role(lag: &PartitionLag) -> Option<Role> {
    match lag {
        PartitionLag::Known(_) | PartitionLag::Backlog(_) => None,
        PartitionLag::Expired { .. } | PartitionLag::NoLeader => Some(Role::Critical),
        PartitionLag::PastEnd { .. } => Some(Role::Warn),
        PartitionLag::NoCommit { .. }
        | PartitionLag::NotInitialised { .. }
        | PartitionLag::TopicGone
        | PartitionLag::PartitionGone
        | PartitionLag::Abandoned { .. } => Some(Role::Text),
        PartitionLag::Stale { .. } | PartitionLag::Unknown => Some(Role::Unknown),
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;
    use crate::diagnosis::evidence::PartitionEvidence;
    use crate::model::Zone;
    use crate::output::look::Charset;
    use crate::output::look::colour::Depth;
    use crate::output::look::theme::Theme;

    const VERDICTS: [Verdict; 9] = [
        Verdict::Ok,
        Verdict::CatchingUp,
        Verdict::Lagging,
        Verdict::Stalled,
        Verdict::Stopped,
        Verdict::Rewound,
        Verdict::Rebalancing,
        Verdict::Empty,
        Verdict::Unknown,
    ];
    const SEVERITIES: [Severity; 5] =
        [Severity::Critical, Severity::Warn, Severity::Note, Severity::Unknown, Severity::Ok];

    #[test]
    fn only_a_verdict_without_colour_has_a_mark() {
        let look = |theme| Look { theme, charset: Charset::Unicode, zone: Zone::default() };
        let (mono, coloured) = (look(Theme::mono()), look(Theme::load("default", Depth::Ansi16).unwrap()));
        for (severity, glyph) in SEVERITIES.into_iter().zip(["x", "!", " ", "?", " "]) {
            for verdict in VERDICTS {
                let judgement = Judgement { verdict, severity, ..Judgement::default() };
                let (fresh, word) = (shown(&judgement, true), verdict.word());
                assert_eq!(
                    [&mono, &coloured].map(|look| fresh.marked(word, look)),
                    [format!("{glyph} {word}"), word.into()]
                );
                assert!(word.len() <= usize::from(WORD));
                assert_eq!(shown(&judgement, false), ShownVerdict::UNKNOWN);
            }
        }
    }

    #[test]
    fn a_partition_says_its_state_with_its_figure() {
        let cases = [
            (PartitionLag::Known(5), "known"),
            (PartitionLag::NoCommit { held: Some(44) }, "no commit, 44 in log"),
            (PartitionLag::NoCommit { held: None }, "no commit"),
            (PartitionLag::NotInitialised { held: Some(11) }, "not initialised, 11 in log"),
            (PartitionLag::PastEnd { by: 8220 }, "past end by 8220"),
            (PartitionLag::Expired { lost: 500, readable: 9 }, "expired, 500 lost"),
            (PartitionLag::NoLeader, "no leader"),
            (PartitionLag::TopicGone, "topic gone"),
            (PartitionLag::PartitionGone, "partition gone"),
            (PartitionLag::Abandoned { behind: Some(3) }, "abandoned"),
            (PartitionLag::Stale { last: 3, since: At(1000) }, "stale for 12s"),
            (PartitionLag::Unknown, "unknown"),
        ];
        for (lag, words) in cases {
            assert_eq!(
                lag_words(
                    &PartitionView {
                        evidence: PartitionEvidence { lag, ..PartitionEvidence::default() },
                        ..PartitionView::default()
                    },
                    At(13_000)
                ),
                words
            );
        }
        let known = PartitionView {
            evidence: PartitionEvidence { lag: PartitionLag::Known(1), ..PartitionEvidence::default() },
            ..PartitionView::default()
        };
        let open = PartitionView {
            end: Some(1663),
            stable: Some(200),
            evidence: PartitionEvidence { records_behind_open_transaction: 1463, ..known.evidence },
            ..known.clone()
        };
        assert_eq!(lag_words(&open, At(0)), "open txn 1463 to end");
        let doubtful = PartitionView { doubtful: 1, ..known };
        assert_eq!(lag_words(&doubtful, At(0)), "at most");
        let look = |charset| Look { theme: Theme::mono(), charset, zone: Zone::default() };
        assert_eq!(lag(&doubtful, &look(Charset::Unicode)), Some("≤1".to_owned()));
        assert_eq!(lag(&doubtful, &look(Charset::Ascii)), Some("<=1".to_owned()));
    }

    #[test]
    fn a_total_that_is_old_says_so() {
        let mut totals = LagTotals::default();
        totals.add(&PartitionLag::Stale { last: 440, since: At(0) });
        totals.add(&PartitionLag::Stale { last: 20, since: At(0) });
        let look = Look { theme: Theme::mono(), charset: Charset::Unicode, zone: Zone::default() };
        assert_eq!(total(&totals, &look), "460?");
        // Known lag replaces the old sum.
        totals.add(&PartitionLag::Known(7));
        assert_eq!(total(&totals, &look), "≥7");
        totals.doubt(7);
        assert_eq!(total(&totals, &look), "~7");
    }

    #[test]
    fn a_total_that_is_an_upper_bound_says_so() {
        let look = Look { theme: Theme::mono(), charset: Charset::Unicode, zone: Zone::default() };
        let known = LagTotals { lag: 12_000, known: 1, abandoned: 2, ..LagTotals::default() };
        assert_eq!((total(&known, &look).as_str(), besides(&known).as_str()), ("12k", "+2 abandoned"));
        assert_eq!(total(&LagTotals { doubtful: 12_000, ..known }, &look), "≤12k");
        assert_eq!(total(&LagTotals::default(), &look), "-");
        assert_eq!(behind(TimeLag::Unknown, true, &look), "?");
        assert_eq!(behind(TimeLag::MoreThan(Duration::from_secs(12)), true, &look), "≥12s");
        assert_eq!(behind(TimeLag::Unknown, false, &look), "-");
    }
}
