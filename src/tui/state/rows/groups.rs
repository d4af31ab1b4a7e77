//! The groups. What the list needs to know of a group is computed once for each [`GroupView`]: with thousands of groups,
//! only those that have changed are looked at again.

use std::cell::OnceCell;
use std::cmp::Ordering;
use std::collections::BTreeSet;
use std::sync::Arc;

use super::{by_drain, by_judgement};
use crate::model::{At, Name};
use crate::monitor::view::{GroupView, Tally, TallyPart};
use crate::tui::state::columns::{Spec, TableColumn};
use crate::tui::state::filter::{self, Filter};
use crate::tui::state::sorting::{Sort, SortKey};
use crate::wording::verdict::is_quiet;

/// The columns, in screen order.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum GroupColumn {
    /// The worst severity, then the verdict, then the lag.
    #[default]
    Verdict,
    Since,
    Group,
    Type,
    State,
    Lag,
    Trend,
    Behind,
    /// The partitions that the lag leaves out.
    NotInLag,
    Drains,
    In,
    Out,
    Members,
    Idle,
    Rebalances,
    Skew,
    Assignor,
    /// What the plan would change.
    Plan,
}

impl TableColumn for GroupColumn {
    const ALL: &'static [Self] = &[
        Self::Verdict,
        Self::Since,
        Self::Group,
        Self::Type,
        Self::State,
        Self::Lag,
        Self::Trend,
        Self::Behind,
        Self::NotInLag,
        Self::Drains,
        Self::In,
        Self::Out,
        Self::Members,
        Self::Idle,
        Self::Rebalances,
        Self::Skew,
        Self::Assignor,
        Self::Plan,
    ];

    fn spec(self) -> Spec {
        match self {
            Self::Verdict => Spec::down("verdict", "VERDICT", 'v'),
            Self::Since => Spec::down("since", "SINCE", 'c'),
            Self::Group => Spec::up("group", "GROUP", 'g'),
            Self::Type => Spec::up("type", "TYPE", 'p'),
            Self::State => Spec::up("state", "STATE", 't'),
            Self::Lag => Spec::down("lag", "LAG", 'l'),
            Self::Trend => Spec::down("trend", "10 MIN", 'm'),
            Self::Behind => Spec::down("behind", "BEHIND", 'b'),
            Self::NotInLag => Spec::down("not-in-lag", "NOT IN LAG", 'n'),
            Self::Drains => Spec::down("drains", "DRAINS", 'd'),
            Self::In => Spec::down("in", "IN/s", 'i'),
            Self::Out => Spec::down("out", "OUT/s", 'o'),
            Self::Members => Spec::down("members", "MEMBERS", 'e'),
            Self::Idle => Spec::down("idle", "IDLE", ' '),
            Self::Rebalances => Spec::down("rebalances", "REBAL/h", 'r'),
            Self::Skew => Spec::down("skew", "SKEW", 'k'),
            Self::Assignor => Spec::up("assignor", "ASSIGNOR", 'a'),
            Self::Plan => Spec::down("by-lag", "BY LAG", 'y'),
        }
    }
}

fn key(group: &GroupView, column: GroupColumn) -> SortKey {
    let lag = group.shown_lag();
    match column {
        GroupColumn::Verdict if group.is_dormant() => SortKey::number(Some(i32::MIN)).then(lag),
        // Healthy groups keep the order of their names, whatever is in flight.
        GroupColumn::Verdict if is_quiet(group) => by_judgement(&group.judgement).then(Some(0)),
        GroupColumn::Verdict => by_judgement(&group.judgement).then(lag),
        // The oldest has held the longest.
        GroupColumn::Since => SortKey::number(group.standing.since().map(|(at, _)| -i128::from(at.0))),
        // Groups are sorted by name before they are sorted by anything else.
        GroupColumn::Group => SortKey::default(),
        GroupColumn::Type => SortKey::text(&Name::new(group.kind.to_string())),
        GroupColumn::State => SortKey::text(&Name::new(group.state.name())),
        GroupColumn::Lag => SortKey::number(lag),
        GroupColumn::Trend => {
            let ends = group.trend.first().zip(group.trend.last());
            SortKey::number(ends.map(|(first, last)| i128::from(*last) - i128::from(*first)))
        }
        GroupColumn::Behind => SortKey::number(group.time_lag.at_least().map(|time| time.as_millis())),
        GroupColumn::NotInLag => {
            SortKey::number(Some(group.totals.exceptions().iter().map(|(_, count)| *count).sum::<usize>()))
        }
        GroupColumn::Drains => group.drains.map_or_else(SortKey::default, |drains| by_drain(drains.group)),
        GroupColumn::In => SortKey::figure(group.rates.written.map(|rate| rate.per_second)),
        GroupColumn::Out => SortKey::figure(group.rates.consumed.map(|rate| rate.per_second)),
        GroupColumn::Members => SortKey::number(Some(group.member_summaries().count())),
        GroupColumn::Idle => SortKey::number(Some(group.idle)),
        GroupColumn::Rebalances => {
            let known = &group.rebalances;
            SortKey::number(known.since.map(|_| known.frequency.per_hour))
        }
        GroupColumn::Skew => SortKey::figure(group.skew()),
        GroupColumn::Assignor => group.assignor.as_ref().map_or_else(SortKey::default, SortKey::text),
        GroupColumn::Plan => SortKey::number(group.gain()),
    }
}

/// What is known of a group until it changes.
#[derive(Debug, Clone, Default)]
struct Known {
    key: SortKey,
    /// The terms of the filter accept it.
    found: bool,
    /// What a filter searches, once one has asked for it.
    texts: OnceCell<Option<Box<str>>>,
    tally: TallyPart,
    observed_at: Option<At>,
}

impl Known {
    fn new(group: &GroupView, sorted_by: GroupColumn, filter: &Filter) -> Self {
        Self {
            key: key(group, sorted_by),
            found: filter.finds(group),
            texts: OnceCell::new(),
            tally: TallyPart::of(group),
            observed_at: group.observed_at(),
        }
    }

    /// See [`filter::texts`].
    fn texts(&self, group: &GroupView) -> Option<&str> {
        self.texts.get_or_init(|| filter::texts(group)).as_deref()
    }
}

/// What is known of each group of the view, and the order of all of them.
#[derive(Debug, Default)]
pub(crate) struct GroupIndex {
    /// In the order of the view.
    known: Vec<Known>,
    /// The indexes of all groups, sorted.
    order: Vec<usize>,
    sort: Sort<GroupColumn>,
    /// The text of the filter that `found` is about.
    filter: String,
    /// The rows on screen are not those of this index.
    stale: bool,
    /// Groups were replaced since the last view.
    unsorted: bool,
}

impl GroupIndex {
    /// The places of all groups in the view, in the order of the groups screen.
    pub(crate) fn order(&self) -> &[usize] {
        &self.order
    }

    /// Takes in the groups of a new view. `before` are those of the last one. Both are sorted by id.
    pub(crate) fn adopt(&mut self, before: &[Arc<GroupView>], groups: &[Arc<GroupView>], filter: &Filter) {
        let same = |(old, new): (&Arc<GroupView>, &Arc<GroupView>)| Arc::ptr_eq(old, new);
        if !std::mem::take(&mut self.unsorted)
            && before.len() == groups.len()
            && self.known.len() == groups.len()
            && before.iter().zip(groups).all(same)
        {
            return;
        }
        let old = std::mem::take(&mut self.known);
        let mut old = before.iter().zip(old).peekable();
        self.known.reserve(groups.len());
        for group in groups {
            while old.next_if(|(before, _)| !Arc::ptr_eq(before, group) && before.id < group.id).is_some() {}
            let unchanged = old.next_if(|(before, _)| Arc::ptr_eq(before, group));
            let known = unchanged.map(|(_, known)| known);
            self.known.push(known.unwrap_or_else(|| Known::new(group, self.sort.by, filter)));
        }
        if self.order.len() != groups.len() {
            self.order = (0..groups.len()).collect();
        }
        self.arrange();
    }

    /// Takes in one group ahead of its view.
    pub(crate) fn replace(&mut self, index: usize, group: &GroupView, filter: &Filter) {
        if let Some(known) = self.known.get_mut(index) {
            (*known, self.unsorted) = (Known::new(group, self.sort.by, filter), true);
        }
    }

    /// Sorts by another column, or in another direction.
    pub(crate) fn sort(&mut self, groups: &[Arc<GroupView>], sort: Sort<GroupColumn>) {
        if sort.by != self.sort.by {
            for (known, group) in self.known.iter_mut().zip(groups) {
                known.key = key(group, sort.by);
            }
        }
        if sort != self.sort {
            self.sort = sort;
            self.arrange();
        }
    }

    /// Gathers what a filter searches, so that the first letter is answered as quickly as the next ones.
    pub(crate) fn prepare_filter(&self, groups: &[Arc<GroupView>]) {
        for (known, group) in self.known.iter().zip(groups) {
            known.texts(group);
        }
    }

    /// Looks for the groups that another filter finds.
    pub(crate) fn filter(&mut self, groups: &[Arc<GroupView>], filter: &Filter) {
        if filter.text() == self.filter {
            return;
        }
        // A longer word finds fewer groups.
        let narrows = filter.narrows(&self.filter);
        for (known, group) in self.known.iter_mut().zip(groups) {
            known.found = (known.found || !narrows) && filter.finds_in(&**group, || known.texts(group));
        }
        filter.text().clone_into(&mut self.filter);
        self.stale = true;
    }

    fn arrange(&mut self) {
        let (known, descending) = (&self.known, self.sort.descending());
        // Sorting by name has no keys: the groups are in that order already.
        let by_name = |a: &usize, b: &usize| match self.sort.by {
            GroupColumn::Group if descending => b.cmp(a),
            _ => a.cmp(b),
        };
        // The order from before is nearly right, which makes sorting cheap.
        self.order.sort_by(|a, b| {
            let by_key = match (known.get(*a), known.get(*b)) {
                (Some(a), Some(b)) => a.key.compare(&b.key, descending),
                _ => Ordering::Equal,
            };
            by_key.then_with(|| by_name(a, b))
        });
        self.stale = true;
    }

    /// The rows that the filter shows, sorted.
    pub(crate) fn rows(
        &mut self,
        groups: &[Arc<GroupView>],
        filter: &Filter,
        marked: &BTreeSet<Name>,
    ) -> Vec<(Name, usize)> {
        self.stale = false;
        let shown = |place: usize| {
            let (known, group) = self.known.get(place).zip(groups.get(place))?;
            let accepted = known.found
                && (!filter.only_trouble || known.tally.in_trouble())
                && (!filter.only_marked || marked.contains(&group.id));
            accepted.then(|| (group.id.clone(), place))
        };
        self.order.iter().filter_map(|place| shown(*place)).collect()
    }

    /// Whether the rows may have changed since they were last asked for.
    pub(crate) fn is_stale(&self) -> bool {
        self.stale
    }

    pub(crate) fn tally(&self) -> Tally {
        self.known.iter().map(|known| &known.tally).collect()
    }

    /// When any group was last read.
    pub(crate) fn observed_at(&self) -> Option<At> {
        self.known.iter().filter_map(|known| known.observed_at).max()
    }
}
