//! The members, partitions and topics of the group on screen. They take a pass over every partition, so they are kept
//! until the group, an order or a filter changes.

use std::sync::{Arc, Weak};

use crate::diagnosis::view::GroupView;
use crate::model::Name;
use crate::output::table::members::{MemberRow, Members};
use crate::output::table::partitions::{PartitionRow, Partitions};
use crate::output::table::slices::topics_of;
use crate::output::table::sorting::Sort;
use crate::output::tui::state::State;
use crate::output::wording::plan_effect::shown_plan;

/// Sorted rows, and what they were made from.
#[derive(Debug, Default)]
pub(in crate::output::tui) struct GroupRows {
    /// Empty for the answer to a what-if question, which changes without the group.
    group: Weak<GroupView>,
    query: Query,
    members: Vec<(Name, usize)>,
    partitions: Vec<((Name, i32), usize)>,
}

#[derive(Debug, Default, PartialEq)]
struct Query {
    /// Beside a plan, the members that it changes come first.
    has_plan: bool,
    sorts: (Sort<Members>, Sort<Partitions>),
    /// The text of each filter, and whether it shows only trouble.
    filters: [(String, bool); 2],
}

/// Fewer unchanged members than this say more in rows of their own.
const MIN_FOLDED_MEMBERS: usize = 3;

impl State {
    /// The members in the order of their rows, beside the plan that is drawn.
    pub(in crate::output::tui) fn member_rows<'a>(
        &self,
        group: &'a GroupView,
    ) -> impl DoubleEndedIterator<Item = MemberRow<'a>> {
        let plan = shown_plan(group);
        self.members.indexes().filter_map(move |index| Some(MemberRow { plan, ..MemberRow::at(group, index)? }))
    }

    /// How many members at the end of the list fold into one row. A user who filters or sorts wants to see them all.
    pub(in crate::output::tui) fn folded_members(&self, group: &GroupView) -> usize {
        let is_usual_list = self.members.len() == group.members.len() && self.member_sort == Sort::default();
        let unchanged = self.member_rows(group).rev().take_while(|row| is_usual_list && row.is_foldable()).count();
        if unchanged >= MIN_FOLDED_MEMBERS && unchanged < self.members.len() { unchanged } else { 0 }
    }

    /// Updates the lists of the group on screen.
    pub(super) fn arrange_shown(&mut self, hold_members: bool, hold_partitions: bool) {
        let shown = self.shown_group();
        let polled = shown.and_then(|group| self.view.group(&group.id));
        let group = polled.filter(|_| self.asked.is_none()).map(Arc::downgrade);
        let plan = shown.and_then(shown_plan);
        let query = Query {
            has_plan: plan.is_some(),
            sorts: (self.member_sort, self.partition_sort),
            filters: [&self.members.filter, &self.partitions.filter].map(|it| (it.text().to_owned(), it.only_trouble)),
        };
        if query != self.group_rows.query || group.as_ref().is_none_or(|group| !group.ptr_eq(&self.group_rows.group)) {
            let members = shown.map_or_default(MemberRow::all);
            self.members.filter.resolve::<MemberRow<'_>>(&members.iter());
            let members = members.into_iter().map(|row| MemberRow { plan, ..row });
            let members = members.filter(|row| self.members.filter.accepts(row));
            let members = self.member_sort.sorted(members.map(|row| ((row.member.id.clone(), row.index), row)));
            let rows = shown.into_iter().flat_map(PartitionRow::all);
            self.partitions.filter.resolve::<PartitionRow<'_>>(&rows);
            let rows = rows.filter(|row| self.partitions.filter.accepts(row));
            let rows = rows.map(|row| (((row.partition.topic.clone(), row.partition.partition), row.index), row));
            let partitions = self.partition_sort.sorted(rows);
            self.topics = polled.map_or_default(topics_of);
            self.group_rows = GroupRows { group: group.unwrap_or_default(), query, members, partitions };
        }
        self.members.replace(self.group_rows.members.clone(), hold_members);
        self.partitions.replace(self.group_rows.partitions.clone(), hold_partitions);
    }
}
