//! The table of a group's members: the current assignment on the left and, if it is worth showing, the plan on the right.
//! The bars of both have the same scale. They show loads if the rates are known, and otherwise lags.

use super::Priority::{Essential, Fixed, Name as RowName, Optional};
use super::cell::{or_dash, when};
use super::partitions::backlog;
use super::sorting::SortKey;
use super::{Cell, Column, Context, Medium, Table};
use crate::health::Drain;
use crate::look::bar::{bar, gauge};
use crate::look::theme::Role;
use crate::look::{Charset, text};
use crate::model::GroupKind;
use crate::monitor::plan::MemberLoad;
use crate::monitor::view::{GroupView, MemberChange, MemberView, PlannedMember};
use crate::wording::figures::drain;
use crate::wording::plan_effect::{is_bystander, shown_plan};
use crate::wording::{member, verdict};

/// The greatest and the least width of a bar. It has room for the plan's name.
const BAR: (usize, usize) = (48, "lag-balanced".len());

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Members;

#[derive(Clone, Copy)]
pub struct MemberRow<'a> {
    pub(crate) group: &'a GroupView,
    pub(crate) member: &'a MemberView,
    /// Its index in the group.
    pub(crate) index: usize,
}

impl<'a> MemberRow<'a> {
    pub(crate) fn at(group: &'a GroupView, index: usize) -> Option<Self> {
        Some(Self { group, member: group.members.get(index)?, index })
    }

    /// The members, in the order of their names.
    pub(crate) fn all(group: &'a GroupView) -> Vec<Self> {
        let mut all: Vec<Self> = (0..).map_while(|index| Self::at(group, index)).collect();
        all.sort_by_cached_key(|row| row.member.name());
        all
    }

    /// Why the member has no figures.
    pub(crate) fn remark(self) -> Option<(String, Role)> {
        match member::idle(self.member) {
            _ if !self.group.kind.reads_partitions() => None,
            _ if self.is_new() => Some(("NEW".to_owned(), Role::Accent)),
            Some(reason) => Some((format!("IDLE {reason}"), Role::Accent)),
            None => self.member.partitions.is_none().then(|| (member::unreadable(self.member), Role::Unknown)),
        }
    }

    /// Whether a what-if question added the member.
    fn is_new(self) -> bool {
        self.index >= self.group.members_now()
    }

    /// The least width with room for the verdict's word.
    fn with_word(self) -> usize {
        if shown_plan(self.group).is_some() { 140 } else { 80 }
    }

    fn held(self) -> Option<usize> {
        self.member.partitions.as_ref().map(Vec::len)
    }

    fn lag(self) -> u128 {
        member::lag_now(self.group, self.member, self.index)
    }

    /// Its lag without the records in flight.
    fn backlog(self) -> u128 {
        let partitions = self.member.partitions.iter().flatten().filter_map(|index| self.group.partitions.get(*index));
        let in_flight = partitions.filter(|it| backlog(it) == Some(0)).filter_map(|it| it.lag.records());
        self.lag().saturating_sub(in_flight.map(u128::from).sum())
    }

    /// A cell of the current assignment.
    fn now<T: Into<Cell>>(self, cell: impl FnOnce() -> T) -> Cell {
        when(self.group.kind.reads_partitions(), cell)
    }

    pub(crate) fn planned(self) -> Option<&'a PlannedMember> {
        shown_plan(self.group)?.members.get(self.index)
    }

    /// A cell of the planned assignment.
    fn then<T: Into<Cell>>(self, cell: impl FnOnce(&PlannedMember) -> T) -> Cell {
        self.planned().map_or_else(Cell::default, |planned| match planned.presence {
            MemberChange::Leaves => " ".into(),
            _ => cell(planned).into(),
        })
    }

    fn load(self) -> Option<MemberLoad> {
        self.group.loads().of(self.index)
    }

    fn planned_load(self) -> Option<MemberLoad> {
        self.planned().and(self.group.planned_loads())?.of(self.index)
    }

    /// A bar is never empty, so that its column stays while there is no lag.
    fn bar(self, load: Option<MemberLoad>, lag: u128, role: Role, cx: &Context<'_>) -> Cell {
        let (width, glyphs) = (cx.room as u16, cx.look.glyphs());
        let Some(load) = load else {
            return cx.paint(role, format!("{:1}", bar(lag, member::largest(self.group), width, glyphs)));
        };
        let planned = self.planned().and_then(|_| self.group.planned_loads());
        let highest = [Some(self.group.loads()), planned].into_iter().filter_map(|loads| loads?.highest());
        let (below, above) = gauge(load.ratio, highest.fold(0.0, |most, (_, it)| it.ratio.max(most)), width, glyphs);
        let mark = if cx.look.charset == Charset::Ascii { ":" } else { "¦" };
        cx.paint(role, below).then(cx.muted(mark)).then(cx.paint(Role::Critical, above))
    }
}

type C = Column<Members>;

impl Table for Members {
    type Row<'a> = MemberRow<'a>;
    const NAME: &'static str = "members";
    const ORDER: &'static str = "lag";
    const COLUMNS: &'static [C] = &[
        C::new("verdict", "VERDICT", Fixed, |it, cx| {
            it.now(|| when(!it.is_new(), || cx.verdict(verdict::shown(&it.member.judgement, true), it.with_word())))
        })
        .titled(|it, cx| cx.verdict_title(it.with_word()))
        .down('v', |it| SortKey::verdict(it.member.judgement.rank()).then(Some(it.backlog()))),
        C::new("member", "MEMBER", RowName, |it, cx| {
            let is_idle = it.is_new() || it.member.idle.is_some();
            cx.paint(if is_idle { Role::Accent } else { Role::Text }, cx.name(&it.member.name()))
        })
        .up('m', |it| SortKey::text(&it.member.name()))
        .shrinks_to(16),
        C::new("host", "HOST", Optional(6), |it, cx| {
            when(!it.is_new() && (cx.is_print || !member::is_named_by_host(it.member)), || {
                cx.name(&member::host(it.member))
            })
        })
        .up('h', |it| SortKey::text(&member::host(it.member)))
        .shrinks_to(15),
        C::new("partitions", "PART", Optional(0), |it, _| it.now(|| or_dash(it.held())))
            .down('p', |it| SortKey::number(it.held()))
            .figures(3),
        C::new("lag", "LAG", Essential(0), |it, cx| {
            // Several members of a share group may read the same partition, so its backlog belongs to none of them.
            let is_known = it.group.kind != GroupKind::Share && it.member.totals.was_behind().is_none();
            it.now(|| cx.lag(&it.member.totals, (is_known && it.held().is_some()).then(|| it.lag())))
        })
        .down('l', by_lag)
        .figures(7),
        C::new("behind", "BEHIND", Optional(5), |it, cx| {
            it.now(|| cx.behind(it.member.time_lag, it.group.kind != GroupKind::Share && it.member.totals.has_known()))
        })
        .down('b', |it| SortKey::time(it.member.time_lag))
        .figures(7),
        C::new("load", "LOAD", Essential(5), |it, cx| load(it.load(), cx))
            .down(' ', |it| SortKey::figure(it.load().map(|load| load.ratio)))
            .figures(5)
            .only(Medium::Screen),
        C::new("bar", "NOW", Essential(4), |it, cx| it.now(|| current_bar(it, cx)))
            .titled(|it, cx| {
                let named = it.group.assignor.iter().map(|assignor| format!("NOW {}", cx.look.full(assignor)));
                text::first_fitting(named.chain(["NOW".to_owned()]), cx.room).into()
            })
            .width(BAR.0)
            .shrinks_to(BAR.1)
            .only(Medium::Screen),
        C::new("divider", "", Essential(1), |it, cx| {
            when(it.planned().is_some(), || cx.paint(Role::Border, cx.look.glyphs().vertical))
        })
        .only(Medium::Screen),
        C::new("planned-bar", "", Essential(3), |it, cx| {
            it.then(|plan| match plan.partitions {
                0 => cx.paint(Role::Accent, "IDLE"),
                _ => it.bar(it.planned_load(), plan.lag, Role::Chart, cx),
            })
        })
        .width(BAR.0)
        .shrinks_to(BAR.1)
        .only(Medium::Screen),
        C::new("planned-load", "LOAD", Essential(6), |it, cx| load(it.planned_load(), cx))
            .down(' ', |it| SortKey::figure(it.planned_load().map(|load| load.ratio)))
            .figures(5)
            .only(Medium::Screen),
        C::new("planned-lag", "LAG", Essential(2), |it, cx| match it.planned() {
            Some(plan) if plan.presence == MemberChange::Leaves => cx.paint(Role::Warn, "LEAVES"),
            _ => it.then(|plan| cx.count(plan.lag)),
        })
        .down('a', |it| SortKey::number(it.planned().map(|plan| plan.lag)))
        .figures(6)
        .only(Medium::Screen),
        C::new("planned-partitions", "PART", Optional(4), |it, _| it.then(|plan| plan.partitions.to_string()))
            .down('t', |it| SortKey::number(it.planned().map(|plan| plan.partitions)))
            .figures(3)
            .only(Medium::Screen),
        C::new("moves", "MOVES", Essential(7), moves)
            .down('o', |it| SortKey::number(it.group.member_gain(it.index)))
            .only(Medium::Screen),
        C::new("drains", "DRAINS", Optional(1), |it, cx| it.then(|plan| drains(it.member, plan, cx)))
            .down('d', |it| it.planned().map_or_else(SortKey::default, |plan| SortKey::drain(plan.drain)))
            .figures(7)
            .shrinks_to(7)
            .only(Medium::Screen),
        C::new("client", "CLIENT ID", Optional(7), |it, cx| {
            when(cx.is_print || !it.group.kind.reads_partitions(), || cx.name(&it.member.client_id))
        })
        .shrinks_to(16),
        C::new("id", "MEMBER ID", Optional(8), |it, cx| cx.name(&it.member.id)).only(Medium::Print),
        C::new("remark", "NOTE", Essential(8), |it, cx| cx.text(&it.remark().map(|it| it.0).unwrap_or_default()))
            .sentences(0)
            .only(Medium::Print),
    ];
}

/// Beside a plan, those that give or receive a backlog come first, and those without any last.
fn by_lag(row: MemberRow<'_>) -> SortKey {
    let rank = match row.planned() {
        Some(planned) if planned.moves_backlog => 2,
        Some(_) => u128::from(!is_bystander(row.group, row.index)),
        None => 0,
    };
    SortKey::number(Some((rank << 100) + row.backlog())).then(row.held())
}

fn current_bar(row: MemberRow<'_>, cx: &Context<'_>) -> Cell {
    if row.member.is_quiet() {
        return cx.paint(Role::Accent, text::first_fitting(["no writes".to_owned()], cx.room));
    }
    row.bar(row.load(), row.lag(), if verdict::is_quiet(row.group) { Role::Muted } else { Role::Chart }, cx)
}

fn load(load: Option<MemberLoad>, cx: &Context<'_>) -> Cell {
    load.map_or_else(Cell::default, |load| {
        cx.paint(if load.ratio > 1.0 { Role::Warn } else { Role::Text }, load.to_string())
    })
}

/// The number of partitions that the plan gives to a member and takes from it.
fn moves(row: MemberRow<'_>, cx: &Context<'_>) -> Cell {
    row.planned().map_or_else(Cell::default, |PlannedMember { gained, lost, .. }| {
        let gained = (*gained > 0).then(|| cx.paint(Role::Accent, format!("+{gained}")));
        Cell::words([gained, (*lost > 0).then(|| cx.paint(Role::Warn, format!("-{lost}")))])
    })
}

fn drains(member: &MemberView, planned: &PlannedMember, cx: &Context<'_>) -> Cell {
    let (now, then) = (drain(member.drain), drain(planned.drain));
    let changes = planned.presence == MemberChange::Stays && now != then;
    let both = changes.then(|| format!("{now} {} {then}", cx.look.glyphs().to));
    let role = match planned.drain.drain {
        Drain::Never => Role::Critical,
        Drain::Unknown | Drain::None(_) => Role::Unknown,
        Drain::Done | Drain::In(_) => Role::Text,
    };
    cx.paint(role, both.filter(|both| text::width(both) <= cx.room).unwrap_or(then))
}
