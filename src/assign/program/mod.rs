//! [`Program`]: what runs a group's consumers, from a bare client library to Kafka Connect or ClickHouse. `table` has one
//! entry for each, and every stage takes its facts from there.
//!
//! No API reports a member's program. Its default client id does, so a custom id gives [`Program::UNKNOWN`].

pub(crate) mod reading;
mod syntax;
mod table;
#[cfg(test)]
mod tests;

use std::str::FromStr;

use super::client::{Client, without_uuid};
use super::{Assignor, Protocol};
use crate::model::Name;
use reading::{PartitionOrder, ReadingModel};
use syntax::{Syntax, ValueKind};
use table::PROGRAMS;

#[derive(Debug, Clone, Copy)]
#[allow(clippy::struct_excessive_bools)] // each is a fact of its own
pub(crate) struct Program {
    /// Its name in flags, rules and saved plans. Several versions may share one, and the first is then meant.
    name: &'static str,
    /// Its name in sentences.
    pub title: &'static str,
    pub library: Client,
    /// Any of these identifies a member. Without one, only the user can name the program.
    clues: &'static [Clue],
    /// How the ids of its groups begin. That identifies a group whose members are gone.
    group_prefix: Option<&'static str>,
    /// Whether its default client id tells the members apart, as the name of a task or a thread does.
    has_telling_client_id: bool,
    pub reading: ReadingModel,
    /// Whether it goes on at the log start by default, where it has no commit or retention has passed its commit.
    pub starts_at_oldest: bool,
    /// Whether it resumes from a position of its own, and only copies that to Kafka.
    pub keeps_own_position: bool,
    pub assignors: Assignors,
    pub settings: SettingNames,
    /// The beginning of a setting's name, and a sentence for all advice that names such a setting. It says what lagtop
    /// cannot see, such as the versions that lack the setting.
    caveats: &'static [(&'static str, &'static str)],
    pub syntax: Syntax,
    /// What comes before a Java consumer's property that the program passes on, such as those of a plan.
    pub property_prefix: &'static str,
    pub scaling: Scaling,
    /// Where to check on its consumers, if it offers more than logs. `NAME` stands for the group id without its prefix.
    status: Option<&'static str>,
    /// Whether its users write the handlers, which may then delay the records of a retry topic on purpose.
    pub runs_user_code: bool,
    /// Whether a member that fails leaves the group as if it were shut down.
    pub failure_looks_like_shutdown: bool,
    /// Whether a member without partitions may keep a standby copy of another member's state.
    pub has_standby_tasks: bool,
    /// Whether it may delay a partition's commit until it has buffered enough records to write a file.
    pub buffers_before_commit: bool,
    /// Whether it ran beside lagtop. The other entries are from the makers' sources and manuals.
    #[cfg_attr(not(test), expect(dead_code, reason = "only the manual's table shows it"))]
    was_run: bool,
}

/// What identifies a program's member.
#[derive(Debug, Clone, Copy)]
enum Clue {
    Id(&'static str),
    IdBegins(&'static str),
    IdContains(&'static str),
    /// The text, a name, a hyphen and a number.
    NumberedId(&'static str),
    /// The text, a name, a hyphen and the member's instance id.
    IdWithInstance(&'static str),
    /// The text, and a version such as `2.3.0`.
    IdWithVersion(&'static str),
    IdWithVersionBefore(&'static str, (u8, u8)),
    /// The group's name for its assignor.
    Assignor(&'static str),
    IdWithAssignor(&'static str, &'static str),
}

/// The assignors that a program's users can choose.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Assignors {
    /// The setting's value for each one alone.
    values: &'static [(Assignor, &'static str)],
    /// What stands before and after a list of values; `None` if the setting takes only one. Members then have no assignor
    /// in common during a switch.
    list: Option<(&'static str, &'static str)>,
}

/// A program's names for the consumer settings that advice mentions. `None` if it has no such setting.
#[derive(Debug, Clone, Copy)]
pub(crate) struct SettingNames {
    pub strategy: Option<&'static str>,
    /// The setting that asks the broker for an assignor (KIP-848).
    pub remote_assignor: Option<&'static str>,
    /// The setting that the member sends as its rebalance timeout, or that limits the time between polls.
    pub poll_interval: Option<&'static str>,
    pub batch_size: Option<&'static str>,
    pub session_timeout: Option<&'static str>,
    /// `None` also if all members would get the same value.
    pub instance_id: Option<&'static str>,
    pub offset_reset: &'static str,
    pub auto_commit: Option<&'static str>,
    /// The switch without which members never notice added partitions. Most libraries need none.
    pub watch_partitions: Option<&'static str>,
    /// The setting that limits the wait for any response, if the program does not lengthen it for a join.
    pub read_timeout: Option<&'static str>,
}

/// How a program gets more members.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Scaling {
    Processes,
    Setting(&'static str),
    /// The members only work side by side if the second setting has this value.
    SettingWith(&'static str, (&'static str, &'static str)),
}

/// The error for a name that no program has.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("unknown client; choose one of {}", Program::names().join(", "))]
pub(crate) struct UnknownProgram;

impl Program {
    /// The client ids are custom, or the members use several libraries.
    pub(crate) const UNKNOWN: &'static Self = &table::UNKNOWN;
    pub(crate) const JAVA: &'static Self = &table::JAVA;
    pub(crate) const LIBRDKAFKA: &'static Self = &table::LIBRDKAFKA;
    pub(crate) const SPRING: &'static Self = &table::SPRING;

    pub(crate) fn all() -> impl Iterator<Item = &'static Self> + Clone {
        PROGRAMS.iter()
    }

    /// The names that [`FromStr`] reads.
    pub(crate) fn names() -> Vec<&'static str> {
        let mut names: Vec<&str> = Self::all().map(|program| program.name).collect();
        names.dedup();
        names
    }

    /// `None` for an unknown program.
    pub(crate) fn name(&self) -> Option<&'static str> {
        self.is_known().then_some(self.name)
    }

    pub(crate) fn is_known(&self) -> bool {
        self.library != Client::Unknown
    }

    /// An application that uses this library directly.
    pub(crate) fn of_library(library: Client) -> &'static Self {
        Self::all().find(|program| program.library == library).unwrap_or(Self::UNKNOWN)
    }

    /// The program of a group, from its members' client ids and its name for its assignor. The member ids of a classic
    /// group work too, since they begin with the client id.
    pub(crate) fn of_group<'a>(ids: impl IntoIterator<Item = &'a Name>, assignor: Option<&Name>) -> &'static Self {
        Self::of_members(ids.into_iter().map(|id| (id, None)), assignor)
    }

    /// The same from each member's client id and instance id.
    pub(crate) fn of_members<'a>(
        members: impl IntoIterator<Item = (&'a Name, Option<&'a Name>)>,
        assignor: Option<&Name>,
    ) -> &'static Self {
        let assignor = assignor.map_or("", Name::raw);
        let common = |first: &'static Self, next: &'static Self| match (first == next, first.library == next.library) {
            (true, _) => first,
            (false, true) => Self::of_library(first.library),
            (false, false) => Self::UNKNOWN,
        };
        let mut members = members.into_iter().map(|(id, instance)| {
            let before_instance =
                instance.and_then(|instance| id.raw().strip_suffix(instance.raw())?.strip_suffix('-'));
            Self::of_member(without_uuid(id.raw()), before_instance, assignor)
        });
        let first = members.next().unwrap_or_else(|| Self::of_member("", None, assignor));
        if first.is_known() { members.fold(first, common) } else { first }
    }

    /// A program comes after its library in the table, and has the more specific clues. `before_instance` is the rest
    /// of a client id that ends in the member's instance id.
    fn of_member(client_id: &str, before_instance: Option<&str>, assignor: &str) -> &'static Self {
        let fits = |program: &&Self| program.clues.iter().any(|clue| clue.fits(client_id, before_instance, assignor));
        PROGRAMS.iter().rev().find(fits).unwrap_or(Self::UNKNOWN)
    }

    /// The program that gives its groups such ids. Anybody may choose one, so the ids of members say more.
    pub(crate) fn of_group_id(id: &Name) -> Option<&'static Self> {
        Self::all().find(|program| program.group_prefix.is_some_and(|prefix| id.raw().starts_with(prefix)))
    }

    /// Whether a program made up this client id, and it says nothing but the group's name.
    pub(crate) fn is_default_id(id: &str) -> bool {
        let program = Self::of_member(id, None, "");
        program.is_known() && !program.has_telling_client_id
    }

    /// Whether a program that ignores the setting of the assignor would look like this one.
    pub(crate) fn may_hide_fixed_assignor(&self) -> bool {
        let is_hidden = |other: &Self| other.clues.is_empty() && !other.keeps_own_position;
        let mut fixed = Self::all().filter(|other| is_hidden(other) && other.assignors.values.is_empty());
        !self.is_known() || fixed.any(|other| Self::of_library(other.library) == self)
    }

    pub(crate) fn reads_partitions_in_parallel(&self) -> bool {
        self.reading.order == PartitionOrder::Parallel
    }

    /// The setting that selects an assignor, and the program's value for it alone; `None` if the program lacks it. An
    /// unknown program gets Java's value: see [`Self::knows_value`].
    pub(crate) fn setting(&self, assignor: Assignor) -> Option<(&'static str, &'static str)> {
        let is_on_broker = assignor.protocols() == [Protocol::Consumer];
        let name = if is_on_broker { self.settings.remote_assignor } else { self.settings.strategy };
        let (_, value) = self.assignors.values.iter().find(|(known, _)| *known == assignor)?;
        Some((name?, value))
    }

    pub(crate) fn can_list_assignors(&self) -> bool {
        self.assignors.list.is_some()
    }

    /// One list of assignors from two values of [`Self::setting`].
    pub(crate) fn join_assignors(&self, first: &str, second: &str) -> String {
        let (open, close) = self.assignors.list.unwrap_or_default();
        format!("{},{}", first.strip_suffix(close).unwrap_or(first), second.strip_prefix(open).unwrap_or(second))
    }

    /// Whether the value of [`Self::setting`] is sure to be accepted. Libraries spell client-side assignors differently.
    pub(crate) fn knows_value(&self, assignor: Assignor) -> bool {
        self.is_known() || assignor.protocols() != [Protocol::Classic]
    }

    /// A setting as the program's users write it. A time is given in milliseconds. The settings of brokers and topics are
    /// properties, whatever the program.
    pub(crate) fn statement(&self, name: &str, value: &str) -> String {
        let SettingNames { strategy, poll_interval, session_timeout, auto_commit, watch_partitions, .. } =
            self.settings;
        if [poll_interval, session_timeout, self.settings.read_timeout].contains(&Some(name)) {
            self.syntax.statement(name, value, ValueKind::Milliseconds)
        } else if [strategy, auto_commit, watch_partitions].contains(&Some(name)) {
            self.syntax.statement(name, value, ValueKind::Other)
        } else {
            format!("{name}={value}")
        }
    }

    /// What the program's users must know before they change this setting.
    pub(crate) fn caveat(&self, setting: &str) -> Option<&'static str> {
        self.caveats.iter().find(|(beginning, _)| setting.starts_with(beginning)).map(|(_, caveat)| *caveat)
    }

    /// A phrase that says where to check on the consumers of this group, if the program offers more than logs.
    pub(crate) fn where_to_check_status(&self, group: &Name) -> Option<String> {
        let group = group.safe();
        let name = self.group_prefix.and_then(|prefix| group.strip_prefix(prefix));
        Some(self.status?.replace("NAME", name.unwrap_or("NAME")))
    }
}

impl Scaling {
    /// The setting that controls the number of members, such as `tasks.max`.
    pub(crate) fn setting(self) -> Option<&'static str> {
        match self {
            Self::Processes => None,
            Self::Setting(name) | Self::SettingWith(name, _) => Some(name),
        }
    }
}

impl Clue {
    fn fits(self, client_id: &str, before_instance: Option<&str>, assignor: &str) -> bool {
        let version_after = |prefix: &str| {
            let mut numbers = client_id.strip_prefix(prefix)?.split('.').map(|number| number.parse::<u8>().ok());
            Some((numbers.next()??, numbers.next()??))
        };
        match self {
            Self::Id(id) => client_id == id,
            Self::IdBegins(prefix) => client_id.starts_with(prefix),
            Self::IdContains(part) => client_id.contains(part),
            Self::NumberedId(prefix) => {
                let parts = client_id.strip_prefix(prefix).and_then(|rest| rest.rsplit_once('-'));
                parts.is_some_and(|(_, number)| number.parse::<u32>().is_ok())
            }
            Self::IdWithInstance(prefix) => before_instance.is_some_and(|rest| rest.starts_with(prefix)),
            Self::IdWithVersion(prefix) => version_after(prefix).is_some(),
            Self::IdWithVersionBefore(prefix, end) => version_after(prefix).is_some_and(|version| version < end),
            Self::Assignor(name) => assignor == name,
            Self::IdWithAssignor(id, name) => client_id == id && assignor == name,
        }
    }
}

impl PartialEq for Program {
    fn eq(&self, other: &Self) -> bool {
        self.library == other.library && self.name == other.name
    }
}

impl Eq for Program {}

impl Default for &'static Program {
    fn default() -> Self {
        Program::UNKNOWN
    }
}

impl FromStr for &'static Program {
    type Err = UnknownProgram;

    fn from_str(word: &str) -> Result<Self, Self::Err> {
        Program::all().find(|program| program.name.eq_ignore_ascii_case(word)).ok_or(UnknownProgram)
    }
}
