//! Connections and logins that brokers refuse while lagtop can still read them. Each is a problem of the cluster.

use super::calls::Calls;
use super::state::ClusterState;
use crate::input::collector::causes::Cause;
use crate::input::kafka::Refusals;
use crate::model::figures::and_more;
use crate::model::{Missing, Name, Scope};

pub(super) fn publish(calls: &Calls, state: &mut ClusterState) {
    let Refusals { connections, login } = calls.refusals();
    let of_connections = connections.first().map(|broker| Cause {
        text: Name::from(format!("broker {broker}{} refuses further connections", and_more(connections.len() - 1))),
        remedy: Some("raise max.connections.per.ip for this host, or close its other clients".to_owned()),
        lasting: false,
    });
    // Without any connection, the same refusal is already the cause of that.
    let login = login.filter(|_| !state.problems.any(&Missing::Connection));
    let of_login = login.map(|it| Cause { text: Name::from(it.cause), remedy: Some(it.remedy), lasting: false });
    for (missing, cause) in [(Missing::FurtherConnections, of_connections), (Missing::FurtherLogins, of_login)] {
        match cause {
            Some(cause) => state.problems.set(Scope::Cluster, missing, cause, state.clock.now()),
            None => state.problems.cleared(Scope::Cluster, &missing),
        }
    }
}
