//! The table of groups. On screen, its sort keys and all cells but the plan need nothing of a group's members and partitions.

use std::sync::Arc;
use std::time::Duration;

use super::Priority::{Essential, Fixed, Name as RowName, Optional, Spare};
use super::cell::{or_dash, when};
use super::sorting::SortKey;
use super::{Cell, CellContext, Column, Medium, Table, notes};
use crate::diagnosis::evidence::{Drain, LagTotals, TimeLag};
use crate::diagnosis::forecast::LagSum;
use crate::diagnosis::plan::Question;
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::tuning::FREQUENT_REBALANCES_PER_HOUR;
use crate::diagnosis::view::{GroupView, Urgency};
use crate::model::{GroupState, Name, Probe};
use crate::output::look::bar::spark;
use crate::output::look::theme::Role;
use crate::output::wording::figures::{drain, duration, plural, rate, ratio, round_time};
use crate::output::wording::plan::advised_wait;
use crate::output::wording::plan_effect::{self, PlanEffect, has_lag_to_balance};
use crate::output::wording::verdict::{self, is_quiet};
use crate::output::wording::{group_summary, rebalance};

/// The least width with room for the verdict's word.
pub(crate) const WITH_WORD: usize = 60;
/// The sparkline of a healthy group is full at this many seconds of input, so that records in flight look flat.
const QUIET_SCALE_SECONDS: f64 = 60.0;

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Groups;

#[derive(Clone, Copy)]
pub struct GroupRow<'a> {
    pub(crate) group: &'a GroupView,
    pub(crate) is_marked: bool,
    /// The row leaves out the state, which says little about a stable group.
    pub(crate) omits_state: bool,
    /// All rows leave out the type, so that the column has no gaps.
    pub(crate) omits_type: bool,
    /// It disappeared at most this long ago.
    pub(crate) gone_for: Option<Duration>,
    /// The row shows only this part of the group's lag.
    pub(crate) in_topic: Option<TopicLag>,
}

/// The lag of a group in one of its topics.
#[derive(Clone, Copy)]
pub(crate) struct TopicLag {
    totals: LagTotals,
    time_lag: TimeLag,
}

impl TopicLag {
    /// `None` if the group reads no other topic.
    pub(crate) fn of(group: &GroupView, topic: &Name) -> Option<Self> {
        let all = group.partition_rows();
        let own: Vec<_> = all.iter().filter(|partition| partition.topic == *topic).collect();
        if own.len() == all.len() {
            return None;
        }
        let mut totals = LagTotals::default();
        for partition in &own {
            totals.add(&partition.lag);
            totals.doubt(partition.doubtful);
        }
        let known = own.iter().filter(|partition| partition.lag.records().is_some());
        Some(Self { totals, time_lag: TimeLag::longest(known.map(|partition| partition.time_lag)) })
    }
}

impl<'a> GroupRow<'a> {
    pub(crate) fn of(group: &'a GroupView) -> Self {
        Self { group, is_marked: false, omits_state: false, omits_type: false, gone_for: None, in_topic: None }
    }

    /// A figure of the whole group, which would not agree with its lag in one topic.
    fn of_whole<T: Into<Cell>>(self, cell: impl FnOnce() -> T) -> Cell {
        when(self.in_topic.is_none(), cell)
    }
}

/// The column that needs the plan of each group.
pub(crate) const PLAN_COLUMN: &str = "by-lag";

type C = Column<Groups>;

impl Table for Groups {
    type Row<'a> = GroupRow<'a>;
    const NAME: &'static str = "groups";
    const ORDER: &'static str = "verdict";
    const COLUMNS: &'static [C] = &[
        C::new("verdict", "VERDICT", Fixed, |it, cx| cx.verdict(verdict::shown(&it.group.judgement, true), WITH_WORD))
            .titled(|_, cx| cx.verdict_title(WITH_WORD))
            .down('v', |it| by_verdict(it.group)),
        C::new("since", "SINCE", Spare(0), since)
            .down('c', |it| SortKey::number(it.group.standing.since().map(|(at, _)| -i128::from(at.0))))
            .width(6)
            .only(Medium::Screen),
        C::new("group", "GROUP", RowName, name).up('g', |it| SortKey::text(&it.group.id)).shrinks_to(19),
        C::new("owner", "OWNER", Optional(1), |it, cx| it.group.owning_team().map_or_default(|owner| cx.name(owner)))
            .up('w', |it| it.group.owning_team().map_or_else(SortKey::default, SortKey::text))
            .shrinks_to(10),
        C::new("type", "TYPE", Spare(2), |it, cx| when(!it.omits_type, || cx.text(&it.group.kind.to_string())))
            .up('p', |it| SortKey::text(&Name::new(it.group.kind.to_string())))
            .shrinks_to(9),
        C::new("state", "STATE", Spare(1), |it, cx| when(!it.omits_state, || state(it, cx)))
            .up('t', |it| SortKey::text(&Name::new(it.group.state.name()))),
        C::new("lag", "LAG", Essential(0), lag).down('l', |it| SortKey::number(it.group.shown_lag())).figures(6),
        C::new("behind", "BEHIND", Essential(1), behind).down('b', |it| SortKey::time(it.group.time_lag)).figures(7),
        C::new("trend", "10 MIN", Essential(3), |it, cx| it.of_whole(|| trend(it, cx)))
            .down('m', |it| {
                let ends = it.group.trend.first().zip(it.group.trend.last());
                SortKey::number(ends.map(|(first, last)| i128::from(*last) - i128::from(*first)))
            })
            .width(12)
            .shrinks_to(6)
            .only(Medium::Screen),
        C::new("not-in-lag", "NOT IN LAG", Optional(8), not_in_lag)
            .down('n', |it| SortKey::count(it.group.totals.exceptions().iter().map(|(_, count)| *count).sum()))
            .shrinks_to(12),
        C::new("drains", "DRAINS", Optional(2), |it, cx| it.of_whole(|| drains(it, cx)))
            .down('d', |it| it.group.drains.map_or_else(SortKey::default, |drains| SortKey::drain(drains.group)))
            .figures(6)
            .only(Medium::Screen),
        C::new("in", "IN/s", Optional(6), |it, _| it.of_whole(|| rate(it.group.rates.written)))
            .down('i', |it| SortKey::rate(it.group.rates.written))
            .figures(5)
            .only(Medium::Screen),
        C::new("out", "OUT/s", Optional(7), |it, _| it.of_whole(|| rate(it.group.rates.consumed)))
            .down('o', |it| SortKey::rate(it.group.rates.consumed))
            .figures(5)
            .only(Medium::Screen),
        C::new("members", "MEMBERS", Optional(1), members)
            .down('e', |it| SortKey::count(it.group.member_summaries().count()))
            .figures(3),
        C::new("idle", "IDLE", Spare(6), |it, _| it.group.idle.to_string().into())
            .down(' ', |it| SortKey::count(it.group.idle))
            .figures(3)
            .only(Medium::OnRequest),
        C::new("rebalances", "REBAL/h", Optional(5), rebalances)
            .down('r', |it| SortKey::number(it.group.rebalances.since.map(|_| it.group.rebalances.frequency.per_hour)))
            .figures(3)
            .only(Medium::Screen),
        C::new("largest", "LARGEST", Spare(5), largest).figures(0).only(Medium::Print),
        C::new("skew", "SKEW", Spare(3), |it, _| ratio(it.group.skew()).into())
            .down('k', |it| SortKey::figure(it.group.skew()))
            .figures(4),
        C::new("assignor", "ASSIGNOR", Spare(4), |it, cx| {
            it.group.assignor.as_ref().map_or_else(|| cx.muted("-"), |assignor| cx.name(assignor))
        })
        .up('a', |it| it.group.assignor.as_ref().map_or_else(SortKey::default, SortKey::text))
        .shrinks_to(10),
        C::new(PLAN_COLUMN, "BALANCE BY LAG", Optional(0), plan)
            .titled(|_, cx| plan_title(cx).into())
            .down('y', |it| SortKey::number(it.group.listed_gain())),
        C::new("notes", "NOTES", Essential(2), notes::cell)
            .down(' ', |it| {
                SortKey::count(usize::from(it.group.rebalances.frequency.storm.is_some())).then(Some(it.group.idle))
            })
            .shrinks_to(notes::LEAST_WIDTH)
            .with_highlights(notes::width_for_highlights),
        C::new("why", "WHY", Essential(4), why).sentences(0).only(Medium::Print),
    ];
}

/// By [`Urgency`], and then by the lag. A highlight lifts a group above those that are plainly OK.
fn by_verdict(group: &GroupView) -> SortKey {
    let (urgency, is_highlighted) = (group.urgency(), group.is_highlighted());
    let shown = |severity| Urgency { severity, ..urgency };
    match urgency.severity {
        // Below all live trouble and the highlights, and above the groups that are fine.
        _ if group.has_dormant_backlog() => SortKey::urgency(shown(Severity::Unknown), group.shown_lag()),
        _ if group.is_dormant() => SortKey::number(Some(i32::MIN)).then(group.shown_lag()),
        severity => SortKey::urgency(
            shown(if is_highlighted && severity == Severity::Ok { Severity::Note } else { severity }),
            // Healthy groups keep the order of their names, whatever is in flight.
            if is_quiet(group) { Some(u128::from(is_highlighted)) } else { group.shown_lag() },
        ),
    }
}

fn name(row: GroupRow<'_>, cx: &CellContext<'_>) -> Cell {
    let name = cx.name(&row.group.id);
    if row.is_marked { cx.paint(Role::Accent, Cell::from("+").then(name)) } else { name }
}

/// The time since which the verdict holds, such as `03:04`, with `≤` if it may have held for longer.
fn since(row: GroupRow<'_>, cx: &CellContext<'_>) -> Cell {
    let since = row.group.standing.since().and_then(|(at, or_earlier)| Some((cx.view.wall(at)?, or_earlier)));
    since.map_or_else(Cell::default, |(wall, or_earlier)| {
        let bound = if or_earlier { cx.look.glyphs().at_most } else { "" };
        cx.muted(format!("{bound}{}", cx.look.zone.minute(wall, cx.view.wall(cx.now))))
    })
}

/// Kafka's name of the state. The two long ones lose their `Rebalance`.
fn state(row: GroupRow<'_>, cx: &CellContext<'_>) -> Cell {
    match row.group.state {
        _ if row.gone_for.is_some() => "gone".into(),
        GroupState::Stable => "Stable".into(),
        GroupState::Unknown => cx.muted("?"),
        state @ (GroupState::Empty | GroupState::Dead) => cx.muted(state.name()),
        state => cx.paint(Role::Warn, state.name().trim_end_matches("Rebalance")),
    }
}

fn lag(GroupRow { group, in_topic, .. }: GroupRow<'_>, cx: &CellContext<'_>) -> Cell {
    if let Some(TopicLag { totals, .. }) = in_topic {
        return cx.lag(&totals, totals.behind());
    }
    let is_unread = group.shown_lag().is_none() && !group.progress_read && group.commits_at.is_none();
    if is_unread && group.kind.reads_partitions() {
        return cx.muted(if cx.is_print { "?" } else { "? " });
    }
    cx.lag(&group.totals, group.totals.behind())
}

fn trend(GroupRow { group, .. }: GroupRow<'_>, cx: &CellContext<'_>) -> Cell {
    let (glyphs, lags) = (cx.look.glyphs(), group.lag_chart_points().collect::<Vec<_>>());
    let line = |top| spark(&lags, top, cx.room, glyphs);
    if is_quiet(group) {
        return cx.muted(line(quiet_scale(group)));
    }
    cx.paint(verdict::shape_role(group), line(0))
}

/// The least lag that fills the chart of a healthy group.
pub(crate) fn quiet_scale(group: &GroupView) -> u64 {
    // Until the input is measured, the lag and its age tell about as much.
    let by_age = || Some(group.shown_lag()? as f64 / group.time_lag.at_least()?.as_secs_f64().max(1.0));
    (group.rates.written.map(|rate| rate.per_second).or_else(by_age).unwrap_or(0.0) * QUIET_SCALE_SECONDS) as u64
}

/// How long the group is behind. This is exact if lagtop read the records at the commits.
fn behind(GroupRow { group, in_topic, .. }: GroupRow<'_>, cx: &CellContext<'_>) -> Cell {
    if let Some(TopicLag { totals, time_lag }) = in_topic {
        return cx.behind(time_lag, totals.behind().is_some());
    }
    let Some(probes) = group.probes.as_ref().filter(|_| cx.is_print) else {
        return cx.behind(group.time_lag, group.totals.behind().is_some());
    };
    let mut all = probes.topics.values().flat_map(|topic| topic.values());
    or_dash(probes.oldest().map(|oldest| match duration(oldest.age) {
        _ if all.all(|probe| *probe == Probe::NothingToRead) => "nothing to read".to_owned(),
        _ if oldest.clock_skew => "0s, clock skew".to_owned(),
        // Retention deleted the oldest records that the group had not read, so it is behind by more than this.
        age if group.totals.expired > 0 => format!("{}{age}", cx.look.glyphs().at_least),
        age => format!("{age} exactly"),
    }))
}

fn not_in_lag(GroupRow { group, in_topic, .. }: GroupRow<'_>, cx: &CellContext<'_>) -> Cell {
    let totals = in_topic.map_or(group.totals, |in_topic| in_topic.totals);
    let lost = (totals.lost > 0).then(|| format!("{} records lost", cx.count(totals.lost)));
    let parts = totals.exceptions().into_iter().map(|(state, count)| format!("{count} {state}"));
    cx.paint(
        if totals.lost > 0 { Role::Critical } else { Role::Text },
        parts.chain(lost).collect::<Vec<_>>().join(", "),
    )
}

/// The time until the lag is gone at the current rates.
fn drains(GroupRow { group, .. }: GroupRow<'_>, cx: &CellContext<'_>) -> Cell {
    let Some(drains) = group.drains else {
        return if group.judgement.verdict == Verdict::Stopped {
            cx.paint(verdict::shape_role(group), "stopped")
        } else {
            cx.muted("-")
        };
    };
    if let Some(time) = advised_wait(group) {
        return format!("~{}", round_time(time)).into();
    }
    let role = match drains.group.drain {
        Drain::Never if group.is_falling_behind() => return "grows".into(),
        Drain::Never if is_quiet(group) => return cx.muted("-"),
        Drain::Done => return cx.muted("-"),
        Drain::Unknown | Drain::None(_) if is_quiet(group) => return cx.muted("?"),
        Drain::In(time) => return round_time(time).into(),
        Drain::Unknown | Drain::None(_) => Role::Unknown,
        Drain::Never => verdict::shown(&group.judgement, true).role(),
    };
    cx.paint(role, drain(drains.group))
}

fn members(GroupRow { group, .. }: GroupRow<'_>, cx: &CellContext<'_>) -> Cell {
    let is_known = group.described_at.is_some() && verdict::needs(&group.kind).is_none();
    if is_known { group.member_summaries().count().to_string().into() } else { cx.muted("?") }
}

fn rebalances(GroupRow { group, .. }: GroupRow<'_>, cx: &CellContext<'_>) -> Cell {
    let count = rebalance::per_hour(group, cx.look);
    match group.rebalances.frequency.per_hour {
        0 => cx.muted(count),
        // Every start and each deployment brings some.
        few if few < FREQUENT_REBALANCES_PER_HOUR && group.rebalance_count_in_storm().is_none() => count.into(),
        _ => cx.highlighted(count),
    }
}

fn largest(GroupRow { group, .. }: GroupRow<'_>, cx: &CellContext<'_>) -> Cell {
    let bound = verdict::bound(&group.totals, cx.look);
    or_dash(group.largest_member_lag().and_then(LagSum::figure).map(|lag| format!("{bound}{}", cx.count(lag))))
}

/// As much of a group as its row on screen needs.
pub(crate) fn listed(group: &Arc<GroupView>) -> &GroupView {
    if has_lag_to_balance(group) { group.unpacked() } else { group }
}

/// On screen, the title of lagtop's own assignor says what it does.
fn plan_title(cx: &CellContext<'_>) -> &'static str {
    let assignor = cx.view.assignor;
    if cx.is_print || assignor != Question::default().assignor { assignor.column() } else { "BALANCE BY LAG" }
}

/// The effect of the group's plan.
fn plan(GroupRow { group, .. }: GroupRow<'_>, cx: &CellContext<'_>) -> Cell {
    if !has_lag_to_balance(group) {
        return cx.muted("-");
    }
    let Some(effect) = plan_effect::plan_effect(group, cx.look) else {
        let why = verdict::needs(&group.kind).or_else(|| group.no_plan());
        return cx.muted(why.filter(|_| cx.is_print).unwrap_or("-"));
    };
    if !cx.is_fresh {
        return cx.muted("?");
    }
    if !cx.is_print {
        // The panel below has the drain time.
        return match effect {
            // Without the space, the words would run into those of the notes.
            PlanEffect::Gain { moves, .. } => format!("helps: {} ", plural(moves, "move")).into(),
            PlanEffect::Nothing => cx.muted("no gain"),
            PlanEffect::Unknown => cx.muted("?"),
        };
    }
    let if_used = group.plan().filter(|plan| plan.if_used && group.would_gain());
    let condition = if_used.map_or_default(|plan| format!("if it used {}: ", plan.assignor));
    (condition + &effect.words(cx.look)).into()
}

fn why(row: GroupRow<'_>, cx: &CellContext<'_>) -> Cell {
    let gone = row.gone_for.map(|time| format!("gone for up to {}; before that: ", duration(time)));
    let reason = group_summary::reason(row.group, cx.look).map(|symptom| match notes::cause(row.group) {
        Some(cause) if symptom.contains(cause) => symptom,
        Some(cause) if cause.ends_with('?') => format!("{cause} {symptom}"),
        Some(cause) => format!("{cause}; {symptom}"),
        None => symptom,
    });
    when(gone.is_some() || reason.is_some(), || cx.text(&(gone.unwrap_or_default() + reason.as_deref().unwrap_or("-"))))
}
