//! The table of a group's members: the current assignment on the left and, if it is worth showing, the plan on the right.

use ratatui::style::Style;
use ratatui::text::Span;

use super::Priority::{Essential, Fixed, Name as RowName, Optional};
use super::cell::{or_dash, when};
use super::groups::{WITH_WORD, quiet_scale};
use super::partitions::{PartitionRow, backlog};
use super::sorting::SortKey;
use super::{Cell, CellContext, Column, Medium, Table};
use crate::diagnosis::forecast::{MIN_SHOWN_LOAD, MemberLoad, MemberView};
use crate::diagnosis::plan::{
    AssignmentBarChart, AssignmentSide, BarQuantity, Holding, MemberChange, MemberOutlook, PlanView, PlannedMember,
};
use crate::diagnosis::rank::Severity;
use crate::diagnosis::view::GroupView;
use crate::model::GroupKind;
use crate::output::look::Look;
use crate::output::look::meter::Meter;
use crate::output::look::theme::Role;
use crate::output::wording::plan_effect::{is_bystander, shown_plan};
use crate::output::wording::verdict::ShownVerdict;
use crate::output::wording::{member, partition_list, verdict};

/// The greatest and the least width of a meter.
const BAR: (usize, usize) = (32, 8);
/// What a meter gets beyond its least width, before any optional column is shown.
const BAR_RESERVED: usize = 12;
/// A list of partitions takes at most this part of the screen's width, and no more than [`MAX_LIST_WIDTH`].
const LIST_WIDTH_DIVISOR: usize = 6;
const MAX_LIST_WIDTH: usize = 30;
/// The column between the current assignment and the plan.
pub(crate) const DIVIDER: &str = "divider";

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Members;

#[derive(Clone, Copy)]
pub struct MemberRow<'a> {
    pub(crate) group: &'a GroupView,
    pub(crate) member: &'a MemberView,
    /// Its index in the group.
    pub(crate) index: usize,
    /// The plan on the right.
    pub(crate) plan: Option<&'a PlanView>,
    /// How many unchanged members the row stands for, of which this is the busiest. It is 0 in a member's own row.
    pub(crate) folded: usize,
}

impl<'a> MemberRow<'a> {
    pub(crate) fn at(group: &'a GroupView, index: usize) -> Option<Self> {
        Some(Self { group, member: group.members.get(index)?, index, plan: shown_plan(group), folded: 0 })
    }

    /// The members, in the order of their names.
    pub(crate) fn all(group: &'a GroupView) -> Vec<Self> {
        let mut all: Vec<Self> = (0..).map_while(|index| Self::at(group, index)).collect();
        all.sort_by_cached_key(|row| row.member.name());
        all
    }

    /// Why the member has no figures.
    pub(crate) fn remark(self, look: &Look) -> Option<(String, Style)> {
        match member::idle(self.member) {
            _ if !self.group.kind.reads_partitions() || self.folded > 0 => None,
            _ if self.is_new() => Some(("NEW".to_owned(), Style::new())),
            Some(reason) => Some((format!("IDLE {reason}"), look.style(Role::Highlight))),
            None => {
                self.member.partitions.is_none().then(|| (member::unreadable(self.member), look.style(Role::Unknown)))
            }
        }
    }

    /// Whether a what-if question added the member.
    fn is_new(self) -> bool {
        self.index >= self.group.members_now()
    }

    fn held(self) -> Option<usize> {
        self.member.partitions.as_ref().map(Vec::len)
    }

    fn lag(self) -> u128 {
        self.group.member_lag(self.index).records
    }

    /// Its lag without the records in flight.
    fn backlog(self) -> u128 {
        let partitions =
            self.member.partitions.iter().flatten().filter_map(|index| PartitionRow::at(self.group, *index));
        let in_flight = partitions.filter(|it| backlog(*it) == Some(0)).filter_map(|it| it.partition.lag.records());
        self.lag().saturating_sub(in_flight.map(u128::from).sum())
    }

    /// A cell of the current assignment.
    fn now<T: Into<Cell>>(self, cell: impl FnOnce() -> T) -> Cell {
        when(self.group.kind.reads_partitions() && self.folded == 0, cell)
    }

    pub(crate) fn planned(self) -> Option<&'a PlannedMember> {
        self.plan?.members.get(self.index)
    }

    /// A cell of the planned assignment.
    fn then<T: Into<Cell>>(self, cell: impl FnOnce(&PlannedMember) -> T) -> Cell {
        self.planned().map_or_else(Cell::default, |planned| match planned.presence {
            _ if self.folded > 0 => Cell::default(),
            MemberChange::Leaves => "-".into(),
            _ => cell(planned).into(),
        })
    }

    /// On a narrow screen, the bars leave their room to the figures of the plan.
    fn has_bars(self, cx: &CellContext<'_>) -> bool {
        cx.width >= WITH_WORD || self.planned().is_none()
    }

    fn bars(self) -> AssignmentBarChart<'a> {
        self.group.bar_chart(self.plan.is_some())
    }

    fn load(self, side: AssignmentSide) -> Option<MemberLoad> {
        self.bars().member_loads(side)?.load_of_member(self.index)
    }

    /// Its share of the input stands in for its load while no capacity is known.
    fn input_share(self, side: AssignmentSide) -> Option<f64> {
        let is_drawn = side == AssignmentSide::Current || self.planned().is_some();
        let shows_input = self.bars().bar_quantity() == BarQuantity::Input;
        if is_drawn && shows_input { self.bars().input_share(self.index, side) } else { None }
    }

    fn load_or_share(self, side: AssignmentSide) -> Option<f64> {
        self.input_share(side).or_else(|| Some(self.load(side)?.produce_rate_over_capacity))
    }

    fn load_title(self) -> &'static str {
        if self.bars().bar_quantity() == BarQuantity::Input { "SHARE" } else { "LOAD" }
    }

    /// Whether the plan leaves the member as it is, and nothing else calls for a row of its own.
    pub(crate) fn is_foldable(self) -> bool {
        let is_unchanged =
            |planned: &PlannedMember| planned.gained + planned.lost == 0 && planned.presence == MemberChange::Stays;
        self.planned().is_some_and(is_unchanged)
            && is_bystander(self.group, self.index)
            && self.member.idle.is_none()
            && self.member.partitions.is_some()
            && matches!(self.member.judgement.severity, Severity::Note | Severity::Ok)
    }

    /// Whether the column GETS names all that the member gets, on a screen of this width.
    pub(crate) fn names_its_gains(self, screen_width: usize, look: &Look) -> bool {
        let gains = self.bars().partitions(self.index, Holding::Gets);
        partition_list::all_named(&gains, list_width(screen_width), look).is_some()
    }

    /// What its current meter shows.
    pub(crate) fn meter_value(self) -> f64 {
        self.bars().meter_value(self.index, AssignmentSide::Current)
    }

    fn meter(self, side: AssignmentSide, width: usize) -> Meter {
        let bars = self.bars();
        let scale = match bars.bar_quantity() {
            BarQuantity::Lag => bars.value_at_full_width().max(self.quiet_scale() as f64),
            BarQuantity::Input => bars.value_at_full_width(),
            BarQuantity::Load => bars.value_at_full_width().min(Meter::highest_load_within(width)),
        };
        Meter {
            length: bars.meter_value(self.index, side) / scale,
            capacity: (bars.bar_quantity() == BarQuantity::Load).then(|| 1.0 / scale),
        }
    }

    fn bar(self, side: AssignmentSide, cx: &CellContext<'_>) -> Cell {
        let style = cx.look.style(match self.bars().outlook(self.index, side) {
            MemberOutlook::KeepsUp => Role::Ok,
            MemberOutlook::FallsBehind => Role::Critical,
            MemberOutlook::Unknown => Role::Unknown,
        });
        Cell { spans: self.meter(side, cx.room).draw(cx.room, style, cx.look), name: None }
    }

    /// The title of a meter labels the end of its track.
    fn bar_title(self, cx: &CellContext<'_>) -> String {
        let width = cx.room.min(BAR.0);
        let mark = self.meter(AssignmentSide::Current, width).mark(width);
        mark.map_or_else(String::new, |mark| format!("{:>1$}", "100%", mark + 1))
    }

    fn partitions(self, holding: Holding, cx: &CellContext<'_>) -> Cell {
        let partitions = self.bars().partitions(self.index, holding);
        // Without a plan, one list has the room of both halves.
        let most = list_width(if self.plan.is_some() { cx.width } else { 2 * cx.width });
        let list = partition_list::fitting(&partitions, cx.room.min(most), cx.look);
        let usual = if holding == Holding::Gets { Style::new().bold() } else { Style::new() };
        let span = |words: partition_list::Words| {
            Span::styled(words.text, if words.is_late { cx.look.style(Role::Critical) } else { usual })
        };
        Cell { spans: list.into_iter().map(span).collect(), name: None }
    }

    /// It ends with a space, or its numbers and those of GETS would read as one list.
    fn keeps(self, cx: &CellContext<'_>) -> Cell {
        self.partitions(Holding::Keeps, &cx.with_room(cx.room.saturating_sub(1))).then(" ")
    }

    fn owns(self, cx: &CellContext<'_>) -> Cell {
        const NO_WRITES: &str = " (no writes)";
        if self.folded > 0 {
            return cx.muted("unchanged");
        }
        let list = self.now(|| self.partitions(Holding::Owns, cx));
        // A member whose partitions receive nothing is as good as idle.
        if self.member.is_quiet() && list.width() + NO_WRITES.len() <= cx.room {
            list.then(cx.muted(NO_WRITES))
        } else {
            list
        }
    }

    /// Records in flight must not fill the bars of a healthy group.
    fn quiet_scale(self) -> u128 {
        let of_group = if verdict::is_quiet(self.group) { quiet_scale(self.group) } else { 0 };
        u128::from(of_group) / self.group.members.len().max(1) as u128
    }
}

fn list_width(screen_width: usize) -> usize {
    (screen_width / LIST_WIDTH_DIVISOR).clamp(partition_list::LEAST_WIDTH, MAX_LIST_WIDTH)
}

type C = Column<Members>;

impl Table for Members {
    type Row<'a> = MemberRow<'a>;
    const NAME: &'static str = "members";
    const ORDER: &'static str = "lag";
    const COLUMNS: &'static [C] = &[
        C::new("verdict", "VERDICT", Fixed, state)
            .titled(|_, cx| cx.verdict_title(WITH_WORD))
            .down('v', |it| SortKey::verdict(it.member.judgement.rank()).then(Some(it.backlog()))),
        C::new("member", "MEMBER", RowName, name).up('m', |it| SortKey::text(&it.member.name())).shrinks_to(16),
        C::new("host", "HOST", Optional(6), |it, cx| {
            when(!it.is_new() && it.folded == 0 && (cx.is_print || !member::is_named_by_host(it.member)), || {
                cx.name(&member::host(it.member))
            })
        })
        .up('h', |it| SortKey::text(&member::host(it.member)))
        .shrinks_to(15),
        C::new("bar", "", Essential(2), |it, cx| {
            when(it.has_bars(cx) && it.group.kind.reads_partitions(), || it.bar(AssignmentSide::Current, cx))
        })
        .titled(|it, cx| it.bar_title(cx).into())
        .width(BAR.0)
        .shrinks_to(BAR.1)
        .reserving(BAR_RESERVED)
        .only(Medium::Screen),
        C::new("load", "LOAD", Essential(4), |it, cx| load(it, AssignmentSide::Current, cx))
            .titled(|it, _| it.load_title().into())
            .down(' ', |it| SortKey::figure(it.load_or_share(AssignmentSide::Current)))
            .figures(5)
            .only(Medium::Screen),
        C::new("partitions", "PARTITIONS", Optional(9), |it, _| it.now(|| or_dash(it.held())))
            .titled(|_, cx| if cx.is_print { "PART" } else { "PARTITIONS" }.into())
            .down('p', |it| SortKey::number(it.held()))
            .figures(3),
        C::new("lag", "LAG", Essential(0), |it, cx| {
            // Several members of a share group may read the same partition, so its backlog belongs to none of them.
            let is_known = it.group.kind != GroupKind::Share && it.member.totals.was_behind().is_none();
            // On screen, a sum that leaves out partitions is a lower bound, and a bound of 0 says nothing.
            let is_empty_bound = it.group.member_lag(it.index).figure().is_none()
                || (!cx.is_print && it.lag() == 0 && !it.member.totals.exceptions().is_empty());
            if is_known && it.group.shown_lag().is_some() && is_empty_bound {
                return it.now(|| cx.muted(if cx.is_print { "?" } else { "? " }));
            }
            // It is compared with the plan's, so it has the records that plans assume. Those are no measured bound.
            if is_known && it.lag() > it.member.totals.lag && it.group.backlog_assumed_without_commit().is_some() {
                return it.now(|| format!("~{}{}", cx.count(it.lag()), if cx.is_print { "" } else { " " }));
            }
            it.now(|| {
                cx.lag(
                    &it.member.totals,
                    (is_known && it.held().is_some() && it.group.shown_lag().is_some()).then(|| it.lag()),
                )
            })
        })
        .down('l', |it| SortKey::number(Some(it.lag())))
        .initially(by_relevance)
        .figures(7),
        C::new("behind", "BEHIND", Optional(3), |it, cx| {
            it.now(|| cx.behind(it.member.time_lag, it.group.kind != GroupKind::Share && it.member.totals.has_known()))
        })
        .down('b', |it| SortKey::time(it.member.time_lag))
        .figures(7),
        C::new("owns", "OWNS", Essential(8), |it, cx| when(it.has_bars(cx), || it.owns(cx)))
            .shrinks_to(partition_list::LEAST_WIDTH)
            .only(Medium::Screen),
        // The room for the frames of both halves.
        C::new(DIVIDER, "", Essential(1), |it, _| when(it.planned().is_some(), || "  ")).only(Medium::Screen),
        C::new("planned-member", "MEMBER", Optional(2), |it, cx| when(it.planned().is_some(), || name(it, cx)))
            .only(Medium::Screen),
        C::new("planned-bar", "", Essential(3), |it, cx| match it.planned() {
            Some(plan) if it.has_bars(cx) => match plan.presence {
                MemberChange::Leaves => "leaves".into(),
                _ if plan.partitions == 0 => cx.highlighted("IDLE"),
                _ => it.bar(AssignmentSide::Planned, cx),
            },
            _ => Cell::default(),
        })
        .titled(|it, cx| it.bar_title(cx).into())
        .width(BAR.0)
        .shrinks_to(BAR.1)
        .reserving(BAR_RESERVED)
        .only(Medium::Screen),
        C::new("planned-load", "LOAD", Essential(5), |it, cx| load(it, AssignmentSide::Planned, cx))
            .titled(|it, _| it.load_title().into())
            .down(' ', |it| SortKey::figure(it.load_or_share(AssignmentSide::Planned)))
            .figures(5)
            .only(Medium::Screen),
        C::new("planned-partitions", "PARTITIONS", Optional(5), |it, _| it.then(|plan| plan.partitions.to_string()))
            .down('t', |it| SortKey::number(it.planned().map(|plan| plan.partitions)))
            .figures(3)
            .only(Medium::OnRequest),
        C::new("planned-lag", "LAG", Essential(6), |it, cx| {
            it.then(|plan| plan.lag_sum().cell(cx.look.glyphs().at_least, |lag| cx.count(lag)))
        })
        .down('a', |it| SortKey::number(it.planned().map(|plan| plan.lag)))
        .figures(6)
        .only(Medium::Screen),
        C::new("keeps", "KEEPS ", Essential(9), |it, cx| when(it.has_bars(cx), || it.then(|_| it.keeps(cx))))
            .shrinks_to(partition_list::LEAST_WIDTH + 1)
            .only(Medium::Screen),
        // It never shrinks, because the layout relies on it to name the moves.
        C::new("gets", "GETS", Essential(7), |it, cx| it.then(|_| it.partitions(Holding::Gets, cx)))
            .only(Medium::Screen),
        C::new("moves", "MOVES", Optional(3), moves)
            .down('o', |it| SortKey::number(it.planned().map(|plan| plan.gained + plan.lost)))
            .only(Medium::OnRequest),
        C::new("client", "CLIENT ID", Optional(7), |it, cx| {
            when(cx.is_print || !it.group.kind.reads_partitions(), || cx.name(&it.member.client_id))
        })
        .shrinks_to(16),
        C::new("id", "MEMBER ID", Optional(8), |it, cx| cx.name(&it.member.id)).only(Medium::Print),
        C::new("remark", "NOTE", Essential(8), |it, cx| cx.text(&it.remark(cx.look).map_or_default(|it| it.0)))
            .sentences(0)
            .only(Medium::Print),
    ];
}

/// Beside a plan, the members that it changes come first, and those without a backlog last.
fn by_relevance(row: MemberRow<'_>) -> SortKey {
    let rank = match row.planned() {
        Some(planned) if planned.moves_backlog => 3,
        Some(planned) if planned.gained + planned.lost > 0 => 2,
        Some(_) => u128::from(!row.is_foldable()),
        None => 0,
    };
    SortKey::number(Some((rank << 100) + row.backlog())).then(row.held())
}

/// Beside a plan, the bars show who is in trouble, and the room is theirs.
fn state(row: MemberRow<'_>, cx: &CellContext<'_>) -> Cell {
    let shown = verdict::shown(&row.member.judgement, true);
    row.now(|| match row.member.idle {
        _ if row.is_new() || (row.planned().is_some() && !cx.is_print) => Cell::default(),
        Some(_) => cx.highlighted(cx.state(ShownVerdict { severity: Severity::Note, ..shown }, "IDLE", WITH_WORD)),
        None => cx.verdict(shown, WITH_WORD),
    })
}

fn name(row: MemberRow<'_>, cx: &CellContext<'_>) -> Cell {
    if row.folded > 0 { format!("{} others", row.folded).into() } else { cx.name(&row.member.name()) }
}

fn load(row: MemberRow<'_>, side: AssignmentSide, cx: &CellContext<'_>) -> Cell {
    if let Some(share) = row.input_share(side) {
        return format!("{:.0}%", 100.0 * share).into();
    }
    if row.bars().highest_load() < MIN_SHOWN_LOAD {
        return Cell::default();
    }
    row.load(side).map_or_else(Cell::default, |load| {
        cx.paint(if load.produce_rate_over_capacity > 1.0 { Role::Critical } else { Role::Text }, load.to_string())
    })
}

/// The number of partitions that the plan takes from a member and gives to it.
fn moves(row: MemberRow<'_>, _: &CellContext<'_>) -> Cell {
    row.planned().map_or_else(Cell::default, |PlannedMember { gained, lost, presence, .. }| {
        if *presence == MemberChange::Leaves {
            return "leaves".into();
        }
        Cell::words([
            (*lost > 0).then(|| format!("-{lost}").into()),
            (*gained > 0).then(|| format!("+{gained}").into()),
        ])
    })
}
