//! The texts that a filter searches in each kind of row.

use std::borrow::Cow;

use crate::diagnosis::rank::Severity;
use crate::diagnosis::rebalances::{DepartedMember, MemberIdentity};
use crate::diagnosis::view::{Breakdown, GroupView, Slice};
use crate::model::{GroupKind, HostName, Name, Problem, Scope};
use crate::output::table::members::MemberRow;
use crate::output::table::partitions::PartitionRow;
use crate::output::tui::state::filter::{Field, Searched};
use crate::output::wording::event::{self, Event};
use crate::output::wording::member;

/// The texts that `idle:` and `storm:` search.
const IDLE: &str = "idle";
const STORM: &str = "storm";

/// The field that has the names of a breakdown's rows.
pub(crate) fn field_of(breakdown: Breakdown) -> Field {
    match breakdown {
        Breakdown::Topics => Field::Topic,
        Breakdown::Hosts => Field::Host,
        Breakdown::Brokers => Field::Broker,
        Breakdown::Owners => Field::Words,
    }
}

impl Searched for GroupView {
    fn has(&self, field: Field, is: &dyn Fn(&str) -> bool) -> bool {
        match field {
            Field::Group => is(&self.id.safe()),
            Field::Topic => self.topic_summaries().iter().any(|topic| is(&topic.name.safe())),
            Field::Broker => {
                self.coordinator.iter().chain(&self.distinct_leader_broker_ids()).any(|id| is(&id.to_string()))
            }
            Field::Host => {
                self.member_summaries().any(|member| is_host(member.host, is) || is_host_name(member.host_name, is))
            }
            Field::Client => self.member_summaries().any(|member| is_name(member.client_id, is)),
            Field::Member => self
                .member_summaries()
                .any(|member| is_name(member.id, is) || member.instance_id.is_some_and(|id| is_name(id, is))),
            Field::Assignor => self.assignor.as_ref().is_some_and(|assignor| is_name(assignor, is)),
            Field::Verdict => is(self.judgement.verdict.word()),
            Field::State => is(self.state.name()),
            Field::Type => is(&kind(&self.kind)),
            Field::Idle => self.idle > 0 && is(IDLE),
            Field::Storm => self.rebalances.frequency.storm.is_some() && is(STORM),
            Field::Words => self.owning_team().is_some_and(|owner| is_name(owner, is)),
        }
    }

    fn is_in_trouble(&self) -> bool {
        self.judgement.severity <= Severity::Warn
    }
}

impl Searched for MemberRow<'_> {
    fn has(&self, field: Field, is: &dyn Fn(&str) -> bool) -> bool {
        let Self { group, member, .. } = self;
        match field {
            Field::Member => is(&member.name().safe()) || is_name(&member.id, is),
            Field::Host => is_host(&member.host, is) || is_host_name(member.host_name.as_ref(), is),
            Field::Client => is_name(&member.client_id, is),
            Field::Topic => {
                let held = member.partitions.iter().flatten().filter_map(|place| group.partitions.get(*place));
                held.into_iter().any(|partition| is(&partition.topic.safe()))
            }
            Field::Verdict => is(member.judgement.verdict.word()),
            Field::Idle => member.idle.is_some() && (is(IDLE) || member::idle(member).is_some_and(|why| is(&why))),
            _ => false,
        }
    }

    fn is_in_trouble(&self) -> bool {
        self.member.judgement.severity <= Severity::Warn
    }
}

impl Searched for PartitionRow<'_> {
    fn has(&self, field: Field, is: &dyn Fn(&str) -> bool) -> bool {
        let Self { group, partition, .. } = self;
        let owner = partition.owner.and_then(|owner| MemberRow::at(group, owner));
        match field {
            Field::Topic => is(&partition.topic.safe()),
            Field::Words => is(&format!("{}-{}", partition.topic, partition.partition)),
            Field::Verdict => is(self.judgement.verdict.word()),
            Field::State => is(partition.lag.name()),
            Field::Broker => partition.leader.is_some_and(|id| is(&id.to_string())),
            _ => owner.is_some_and(|owner| owner.has(field, is)),
        }
    }

    fn is_in_trouble(&self) -> bool {
        self.judgement.severity <= Severity::Warn
    }
}

impl Searched for (Breakdown, &Slice) {
    fn has(&self, field: Field, is: &dyn Fn(&str) -> bool) -> bool {
        let (breakdown, slice) = self;
        match field {
            Field::Verdict => is(slice.worst.1.word()),
            // A word looks for the number of a broker, too.
            Field::Words => matches!(breakdown, Breakdown::Brokers | Breakdown::Owners) && is(&slice.name.safe()),
            field => field == field_of(*breakdown) && is(&slice.name.safe()),
        }
    }

    fn is_in_trouble(&self) -> bool {
        self.1.in_trouble > 0
    }
}

impl Searched for Problem {
    fn has(&self, field: Field, is: &dyn Fn(&str) -> bool) -> bool {
        match (field, &self.scope) {
            (Field::Group, Scope::Group(name)) | (Field::Topic, Scope::Topic(name) | Scope::Partition(name, _)) => {
                is(&name.safe())
            }
            (Field::Words, _) => is(&self.to_string()),
            (Field::Type, _) => is(if self.is_access_gap() { "access" } else { "failure" }),
            _ => false,
        }
    }

    fn is_in_trouble(&self) -> bool {
        true
    }
}

impl Searched for Event<'_> {
    fn has(&self, field: Field, is: &dyn Fn(&str) -> bool) -> bool {
        let who = |name: &dyn Fn(&MemberIdentity) -> Option<&Name>| {
            let Event::Rebalance(_, rebalance) = self else { return false };
            let joined = rebalance.joined.list.iter().map(|who| &**who);
            let gone = rebalance.gone.list.iter().map(|DepartedMember { who, .. }| &**who);
            joined.chain(gone).filter_map(name).any(|name| is_name(name, is))
        };
        match field {
            Field::Group => is(&self.group().safe()),
            Field::Member => who(&|who| Some(&who.id)) || who(&|who| who.instance_id.as_ref()),
            Field::Client => who(&|who| Some(&who.client_id)),
            Field::Host => who(&|who| Some(&who.host)) || who(&|who| Some(&who.host_name.as_ref()?.name)),
            Field::Type => is(event::kind_of(self)),
            Field::Words => is(&event::what(self)),
            _ => false,
        }
    }

    fn is_in_trouble(&self) -> bool {
        true
    }
}

/// The type of a group, as the screen shows it.
fn kind(kind: &GroupKind) -> Cow<'_, str> {
    match kind {
        GroupKind::Classic => "classic".into(),
        GroupKind::Consumer => "consumer".into(),
        other => other.to_string().into(),
    }
}

/// Java puts a slash before the address of a host. The screen does not show it.
fn is_host(host: &Name, is: &dyn Fn(&str) -> bool) -> bool {
    let shown = host.safe();
    !host.is_empty() && is(shown.strip_prefix('/').unwrap_or(&shown))
}

fn is_host_name(host_name: Option<&HostName>, is: &dyn Fn(&str) -> bool) -> bool {
    host_name.is_some_and(|found| is_name(&found.name, is) || is_name(&found.label(), is))
}

/// A name that is empty never matches.
fn is_name(name: &Name, is: &dyn Fn(&str) -> bool) -> bool {
    !name.is_empty() && is(&name.safe())
}
