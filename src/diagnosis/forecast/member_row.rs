//! The row of one member. The forecast makes it, and the assessment adds the verdict and the trend.

use std::time::Duration;

use crate::diagnosis::evidence::{Direction, LagTotals, MemberForecast, PartitionView, Rates, TimeLag};
use crate::diagnosis::rebalances::member_name::{NameForm, NameParts};
use crate::diagnosis::rebalances::{IdleReason, MemberIdentity};
use crate::diagnosis::verdict::{Judgement, Reason, Remark};
use crate::model::{HostName, MemberLog, Name, TopicSet, Unnamed};

#[derive(Debug, Clone, Default, PartialEq)]
pub struct MemberView {
    pub id: Name,
    pub instance_id: Option<Name>,
    pub client_id: Name,
    pub host: Name,
    /// The name that a lookup has found for `host`.
    pub host_name: Option<HostName>,
    /// Which parts of the member's identity make up its short name. See [`Self::name`].
    pub name_form: NameForm,
    pub rack: Option<Name>,
    /// The subscribed topics; `None` if they are not known.
    pub subscription: Option<TopicSet>,
    /// The member's assigned partitions, as indexes into the group's partitions; `None` if the assignment is
    /// unknown.
    pub partitions: Option<Vec<usize>>,
    /// The size of the member's assignment in bytes. Set only if lagtop cannot decode the assignment.
    pub undecodable: Option<usize>,
    /// The number of the member's assigned partitions in topics that the user did not select.
    pub elsewhere: usize,
    /// The member's assigned partitions in topics of which lagtop knows only the topic id.
    pub unnamed: Option<Box<Unnamed>>,
    pub totals: LagTotals,
    /// Why the member has no partitions; `None` unless the member is idle.
    pub idle: Option<IdleReason>,
    /// Whether the explanation of why the member is idle rests on an assumption, because subscriptions are unknown:
    /// that every member subscribes to all of the group's assigned topics.
    pub idle_assumed: bool,
    /// Whether the member's current assignment differs from its target assignment (KIP-848).
    pub reconciling: bool,
    /// The partitions in the member's target assignment that the member does not own yet, as indexes into
    /// the group's partitions; `None` if no target is known.
    pub awaits: Option<Vec<usize>>,
    /// The age of the oldest unread record in the member's partitions.
    pub time_lag: TimeLag,
    pub judgement: Judgement,
    /// The write and consume rates, summed over the member's partitions.
    pub rates: Rates,
    /// The member's recent throughput while it had a backlog, in records per second.
    pub capacity: Option<f64>,
    /// A lower bound for the member's capacity: its throughput in records per second. Set only if `capacity` is `None`.
    pub capacity_at_least: Option<f64>,
    /// The highest write rate that the member has kept up with, in records per second. A lower capacity shows that the
    /// member has become slower.
    pub kept_up_with: Option<f64>,
    /// Whether the member's total lag is rising or falling.
    pub direction: Direction,
    /// The relative error of the rate at which the member's backlog shrinks; `None` if that rate is not measured now.
    pub drain_error: Option<f64>,
    /// The shortest and the longest likely time until the member's backlog is gone; `None` without a forecast.
    pub drain_range: Option<(Duration, Duration)>,
    /// The forecast of when the member's backlog is gone, under the current assignment.
    pub drain: MemberForecast,
    /// Details of the member that only the coordinator log (`__consumer_offsets`) provides.
    pub log: Option<Box<MemberLog>>,
}

impl From<&MemberView> for MemberIdentity {
    fn from(member: &MemberView) -> Self {
        Self {
            id: member.id.clone(),
            instance_id: member.instance_id.clone(),
            client_id: member.client_id.clone(),
            host: member.host.clone(),
            host_name: member.host_name.clone(),
        }
    }
}

impl MemberView {
    /// The name of its own host if a lookup has found one, and else the address.
    pub(crate) fn named_host(&self) -> &Name {
        self.host_name.as_ref().and_then(HostName::own).unwrap_or(&self.host)
    }

    /// The same for a column of hosts, which also has a gateway's name.
    pub(crate) fn host_label(&self) -> Name {
        self.host_name.as_ref().map_or_else(|| self.host.clone(), HostName::label)
    }

    /// The shortest name for the member that is unique in its group.
    pub(crate) fn name(&self) -> Name {
        self.name_parts().display_name(self.name_form)
    }

    pub(crate) fn name_parts(&self) -> NameParts<'_> {
        NameParts::new(&self.id, self.instance_id.as_ref(), &self.client_id, &self.host, self.host_name.as_ref())
    }

    /// Whether the member is known to have no partitions. A streams member with an active task is not idle, even if
    /// lagtop lacks the topology that names the task's partitions.
    pub(crate) fn is_idle(&self) -> bool {
        self.others() == 0 && self.partitions.as_ref().is_some_and(Vec::is_empty) && self.active_tasks() == 0
    }

    /// The number of the member's assigned partitions that have no row, because their topic is not selected or is known
    /// only by id.
    pub(crate) fn others(&self) -> usize {
        self.elsewhere + self.unnamed.as_ref().map_or(0, |unnamed| unnamed.count())
    }

    /// The number of active tasks of a streams member.
    pub(crate) fn active_tasks(&self) -> usize {
        let tasks = self.log.iter().filter_map(|log| log.tasks.as_ref());
        tasks.flat_map(|tasks| tasks.active.values()).map(Vec::len).sum()
    }

    /// Whether the member has a backlog, and its commits are overdue in all of its partitions. It may hang or have
    /// crashed, so the speed that it once had predicts nothing. `partitions` are those of the group.
    pub(crate) fn is_silent(&self, partitions: &[PartitionView]) -> bool {
        let mut rows = self.partitions.iter().flatten().filter_map(|index| partitions.get(*index));
        rows.clone().all(|row| row.rates.consumed.is_some_and(|rate| rate.per_second == 0.0))
            && rows.any(|row| row.signs.owner_trend.is_some())
    }

    /// Whether the member's partitions receive no records, while other partitions of the group do.
    pub(crate) fn is_quiet(&self) -> bool {
        self.judgement
            .reasons
            .iter()
            .any(|finding| matches!(finding.reason, Reason::Remark(Remark::NothingArrives { .. })))
    }
}

/// The short name of a current or former member, which differs from those of all other `members`.
pub(crate) fn short_name_among(members: &[MemberView], who: &MemberIdentity) -> Name {
    // The name of its host may have been found since.
    let present = members.iter().find(|member| member.id == who.id && member.host_name != who.host_name);
    present
        .map_or(NameParts::from_identity(who), MemberView::name_parts)
        .unique_name_among(members.iter().map(MemberView::name_parts))
}
