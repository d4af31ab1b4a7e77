//! What remedies know besides the [`Situation`]: the client, the members' current settings, and the names that a
//! command needs.

use std::ops::Deref;
use std::time::Duration;

use super::Situation;
use super::absences::Absence;
use crate::assign::client::Client;
use crate::health::Drain;
use crate::health::rebalances::MemberIdentity;
use crate::model::Name;

/// Without a context, advice has neutral words and no commands.
#[derive(Debug, Clone, Default)]
pub(crate) struct Context {
    pub group: Name,
    /// The value for `--bootstrap-server`.
    pub bootstrap: Option<Name>,
    pub client: Client,
    /// In the order of [`Situation::members`].
    pub identities: Vec<MemberIdentity>,
    /// The shortest timeouts of the current members, where known.
    pub rebalance_timeout: Option<Duration>,
    pub session_timeout: Option<Duration>,
    /// The client may not assign as [`Situation::plan`] predicts.
    pub plan_is_approximate: bool,
    /// How many more members that plan needs.
    pub plan_adds: usize,
    /// The best change that needs no Java class, with its effect.
    pub without_java: Option<String>,
    pub slow_member: Option<SlowMember>,
    /// The drain time if the slow member stopped.
    pub drain_without_slow: Drain,
}

/// A member that is much slower than those that read the same topics. Rates are records per second.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub(crate) struct SlowMember {
    /// Its index among the members.
    pub member: usize,
    pub capacity: f64,
    /// The median peer's capacity if `peer_measured`, or else a lower bound of it.
    pub peer_rate: f64,
    pub peer_measured: bool,
    /// How many other members are slow, too.
    pub also_slow: usize,
    /// Whether all normal peers can handle their input.
    pub peers_keep_up: bool,
}

/// The input of a remedy.
pub(super) struct Case<'a> {
    pub situation: &'a Situation<'a>,
    pub context: &'a Context,
    /// Oldest first.
    pub absences: Vec<Absence<'a>>,
}

impl<'a> Deref for Case<'a> {
    type Target = Situation<'a>;

    fn deref(&self) -> &Self::Target {
        self.situation
    }
}

impl Case<'_> {
    /// A command line for one of Apache's tools, quoted for a POSIX shell. `None` without a broker's address, and if a
    /// name has characters that cannot be printed as they are.
    pub(super) fn command(&self, tool: &str, arguments: &[&str]) -> Option<String> {
        let head = [tool, "--bootstrap-server", self.context.bootstrap.as_ref()?.raw()];
        let line = shlex::try_join(head.iter().chain(arguments).copied()).ok()?;
        (crate::model::name::safe(&line) == line).then_some(line)
    }

    /// A `kafka-consumer-groups.sh` command for this group.
    pub(super) fn group_command(&self, arguments: &[&str]) -> Option<String> {
        let arguments = [&["--group", self.context.group.raw()], arguments].concat();
        self.command("kafka-consumer-groups.sh", &arguments).filter(|_| self.kind.is_consumer())
    }
}
