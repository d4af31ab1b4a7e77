//! The input of a plan as JSON. `lagtop plan` writes it under `input`, and `lagtop plan --input` reads it. It has names
//! instead of indexes, so that people can read and change it.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::slice;
use std::time::Duration;

use clap::ValueEnum;
use serde::{Deserialize, Serialize};
use thiserror::Error;
use uuid::Uuid;

use super::names::MemberNames;
use crate::assign::program::Program;
use crate::assign::{FormerMember, GroupInput, MemberInput, Protocol, TopicInput, TopicPartition};
use crate::diagnosis::evidence::{NoDrain, Reset};
use crate::diagnosis::forecast::{Basis, Pace};
use crate::diagnosis::plan::{CapacityErrorMargins, Caveat, OptionSearchResult, Options};
use crate::diagnosis::tuning::DRAIN_WITHIN;
use crate::metadata::changes::Observation;
use crate::metadata::what_if::Reader;
use crate::model::{Name, millis};
use crate::output::report::hash::Input as Metadata;

/// A group at one moment, with everything that a plan for it needs.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Saved {
    pub group: Name,
    /// The group's type, as in a snapshot: `classic`, `consumer`.
    pub kind: String,
    /// RFC 3339, by the clock of the machine that observed the group.
    pub taken_at: Option<String>,
    pub simulated: bool,
    pub basis: Basis,
    /// Its topics and the brokers, for the group hash. `None` in a file without them.
    pub metadata: Option<(Observation, Reader)>,
}

/// Why a text is not a valid input.
#[derive(Debug, Error)]
pub(crate) enum InputError {
    #[error("not the JSON that `lagtop plan --format json` writes: {0}")]
    Json(Name),
    #[error("its schema is {0}, and this lagtop reads schema {SCHEMA}")]
    Schema(u32),
    #[error("{0} appears twice")]
    Twice(String),
    #[error("member {member} names topic {topic}, which is not under `topics`")]
    NoSuchTopic { member: Name, topic: Name },
    #[error("topic {topic}: `{field}` has {has} entries for {partitions} partitions")]
    Length { topic: Name, field: &'static str, has: usize, partitions: usize },
    #[error("{0}")]
    TooLarge(String),
    #[error("`assume_reset` is {0}; write latest, earliest or none")]
    Reset(Name),
    #[error("`metadata`: {0}")]
    Metadata(Name),
}

impl From<serde_json::Error> for InputError {
    /// An error that is safe to print, although its text repeats names from the input.
    fn from(error: serde_json::Error) -> Self {
        Self::Json(Name::new(error.to_string()))
    }
}

const SCHEMA: u32 = 1;
/// More than any cluster has, but few enough to fit into memory.
pub(crate) const MOST_PARTITIONS: usize = 1_000_000;
pub(crate) const MOST_MEMBERS: usize = 100_000;

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Input {
    schema: u32,
    group: Name,
    r#type: String,
    #[serde(default)]
    taken_at: Option<String>,
    #[serde(default)]
    simulated: bool,
    #[serde(default)]
    assignor: Option<Name>,
    /// A name of `--assume-client`. It is left out if the member ids say as much.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    client: Option<String>,
    /// What partitions without a commit count for: `latest`, `earliest` or `none`.
    #[serde(default = "latest")]
    assume_reset: String,
    /// How long a rebalance takes.
    #[serde(default)]
    rebalance_ms: Option<u64>,
    /// The most records per second that one partition is read at, if that is less than a member's capacity.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    partition_speed: Option<f64>,
    /// Why the group has no forecast.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    no_drain: Option<String>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    start_unknown: bool,
    /// Why the best option was not recommended. The figures alone do not show that.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    caveat: Option<String>,
    /// `--drain-within`, unless it had its default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    drain_within_ms: Option<u64>,
    members: Vec<MemberRow>,
    topics: Vec<TopicRow>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    departed: Vec<DepartedRow>,
    #[serde(default)]
    assumptions: Vec<String>,
    /// The same as the `input` of `lagtop hash`, for this group.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    metadata: Option<Metadata>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    held: Option<HeldRow>,
}

/// What lagtop had chosen while it watched the group. It counts only for the same figures, and only while this version
/// can read it.
#[derive(Debug, Serialize, Deserialize)]
struct HeldRow {
    figures: String,
    choice: serde_json::Value,
}

#[derive(Debug, Serialize, Deserialize)]
struct MemberRow {
    member: Name,
    /// Its short name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    name: Option<Name>,
    #[serde(default)]
    instance_id: Option<Name>,
    #[serde(default)]
    rack: Option<Name>,
    subscription: Vec<Name>,
    #[serde(default)]
    owned: BTreeMap<Name, Vec<u32>>,
    /// The generation that the member named when it joined.
    #[serde(default)]
    generation: Option<i32>,
    /// Its highest rate seen while it had a backlog, in records per second.
    #[serde(default)]
    capacity: Option<f64>,
    /// By how much the capacity may be too low, because commits come in steps.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    capacity_error: Option<f64>,
}

/// A topic. Each list has one entry for every partition, in order.
#[derive(Debug, Serialize, Deserialize)]
struct TopicRow {
    topic: Name,
    #[serde(default)]
    id: Option<Uuid>,
    /// `null` if the topic does not exist.
    lag: Option<Vec<u64>>,
    /// The lag without records in flight between two commits. The same as the lag if it is missing.
    #[serde(default)]
    backlog: Option<Vec<u64>>,
    /// Records written per second.
    #[serde(default)]
    written: Option<Vec<Option<f64>>>,
    /// Records consumed per second. They show what the records of each topic cost.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    consumed: Vec<Option<f64>>,
    /// The racks of each partition's replicas.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    racks: Vec<Vec<Name>>,
    /// Partitions without a commit, each with the records in its log. `lag` has what `assume_reset` makes of them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    no_commit: Vec<(u32, u64)>,
    /// Partitions whose lag is unknown. `lag` has 0 for them, because assignors need a number.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    unknown_lag: Vec<u32>,
}

#[derive(Debug, Serialize, Deserialize)]
struct DepartedRow {
    member: Name,
    owned: BTreeMap<Name, Vec<u32>>,
}

fn latest() -> String {
    Reset::Latest.name().to_owned()
}

/// What is known of a saved group's members besides its basis.
#[derive(Debug, Clone)]
pub(crate) struct MemberDetails {
    pub names: MemberNames,
    pub capacity_errors: CapacityErrorMargins,
    /// The plans and the recommendation that a screen shows for the group.
    pub held: Option<OptionSearchResult>,
    /// What answers the diagnosis of a group that was observed in trouble. A file has only speeds to go by.
    pub options: Option<Options>,
    /// What the diagnosis has against the marked option, also where it has no options of its own.
    pub caveat: Option<Caveat>,
    /// What the members run, if more than their ids shows it. Those of KIP-848 and static members have no client id.
    pub program: Option<&'static Program>,
    /// The group has no forecast only because it may or may not read the records of partitions without a commit.
    pub is_start_unknown: bool,
    /// The time by which `held` and `options` were rated.
    pub drain_within: Duration,
}

impl MemberDetails {
    pub(crate) fn from_ids(members: &[MemberInput]) -> Self {
        Self {
            names: MemberNames::from_ids(members),
            capacity_errors: CapacityErrorMargins::new(),
            held: None,
            options: None,
            caveat: None,
            program: None,
            is_start_unknown: false,
            drain_within: DRAIN_WITHIN,
        }
    }
}

impl Input {
    pub(super) fn with_details(mut self, details: &MemberDetails) -> Self {
        for row in &mut self.members {
            row.name = Some(details.names.name(&row.member).clone());
            row.capacity_error = details.capacity_errors.get(&row.member).copied();
        }
        self.drain_within_ms = (details.drain_within != DRAIN_WITHIN).then(|| millis(details.drain_within));
        self.start_unknown = details.is_start_unknown;
        self.caveat = details.caveat.map(|caveat| caveat.json_name().to_owned());
        let by_ids = Program::of_group(self.members.iter().map(|row| &row.member), self.assignor.as_ref());
        self.client = details.program.filter(|program| *program != by_ids).and_then(Program::name).map(str::to_owned);
        let choice = details.held.as_ref().and_then(|held| serde_json::to_value(held).ok());
        self.held = choice.map(|choice| HeldRow { figures: self.digest(), choice });
        self
    }

    /// A hash of everything that a plan follows from.
    fn digest(&self) -> String {
        let figures = (&self.r#type, &self.assignor, self.rebalance_ms, &self.members, &self.topics, &self.departed);
        format!("{:016x}", xxhash_rust::xxh3::xxh3_64(&serde_json::to_vec(&figures).unwrap_or_default()))
    }

    pub(crate) fn of(saved: &Saved) -> Self {
        let Saved { group, kind, taken_at, simulated, basis, metadata } = saved;
        let Basis { input, pace, .. } = basis;
        let owned = |owned: &[TopicPartition]| {
            let mut by_topic: BTreeMap<Name, Vec<u32>> = BTreeMap::new();
            for tp in owned {
                by_topic.entry(input.topics[tp.topic as usize].name.clone()).or_default().push(tp.partition);
            }
            by_topic
        };
        let rack = |place: &u32| input.racks.get(*place as usize).cloned();
        let member = |member: &MemberInput| MemberRow {
            member: member.id.clone(),
            name: None,
            instance_id: member.instance_id.clone(),
            rack: member.rack.as_ref().and_then(rack),
            subscription: member.topics.iter().map(|topic| input.topics[*topic as usize].name.clone()).collect(),
            owned: owned(&member.owned),
            generation: member.generation,
            capacity: pace.capacity.get(&member.id).copied(),
            capacity_error: None,
        };
        let uncommitted = |place: usize| {
            let here = basis.uncommitted.iter().filter(|(tp, _)| tp.topic as usize == place);
            here.map(|(tp, held)| (tp.partition, *held)).collect()
        };
        let topic = |(place, topic): (usize, &TopicInput)| TopicRow {
            topic: topic.name.clone(),
            id: topic.id,
            lag: topic.partitions.map(|_| topic.lags.clone()),
            backlog: topic.partitions.and_then(|_| pace.backlog.get(place).cloned()),
            written: topic.partitions.and_then(|_| pace.written.get(place).cloned()),
            consumed: pace.consumed.get(place).cloned().unwrap_or_default(),
            racks: topic.racks.iter().map(|racks| racks.iter().filter_map(rack).collect()).collect(),
            no_commit: uncommitted(place),
            unknown_lag: pace
                .unknown_lags
                .iter()
                .filter(|tp| tp.topic as usize == place)
                .map(|tp| tp.partition)
                .collect(),
        };
        let departed =
            input.departed.iter().map(|gone| DepartedRow { member: gone.id.clone(), owned: owned(&gone.owned) });
        Self {
            schema: SCHEMA,
            group: group.clone(),
            r#type: kind.clone(),
            taken_at: taken_at.clone(),
            simulated: *simulated,
            assignor: basis.assignor.clone(),
            client: None,
            assume_reset: basis.reset.name().to_owned(),
            rebalance_ms: pace.rebalance.map(millis),
            partition_speed: pace.partition_speed,
            no_drain: pace.none.map(|reason| reason.name().to_owned()),
            start_unknown: false,
            caveat: None,
            drain_within_ms: None,
            members: input.members.iter().map(member).collect(),
            topics: input.topics.iter().enumerate().map(topic).collect(),
            departed: departed.collect(),
            assumptions: basis.assumptions.clone(),
            metadata: metadata.as_ref().map(|(observation, reader)| Metadata::of(observation, slice::from_ref(reader))),
            held: None,
        }
    }
}

impl Saved {
    /// Reads an input, or a whole report that has one under `input`.
    ///
    /// # Errors
    /// If the text is not an input, or contradicts itself.
    pub(crate) fn read(text: &str) -> Result<(Self, MemberDetails), InputError> {
        let input: Input = crate::output::report::saved(text)?;
        let rows = input.members.iter();
        let names: Option<_> = rows.clone().map(|row| Some((row.member.clone(), row.name.clone()?))).collect();
        let capacity_errors =
            rows.filter_map(|row| Some((row.member.clone(), row.capacity_error?))).collect::<BTreeMap<_, _>>();
        let held = input.held.as_ref().filter(|held| held.figures == input.digest());
        let held = held.and_then(|held| OptionSearchResult::deserialize(&held.choice).ok());
        let is_start_unknown = input.start_unknown;
        let drain_within = input.drain_within_ms.map_or(DRAIN_WITHIN, Duration::from_millis);
        let caveat = input.caveat.as_deref().map(Caveat::from_json_name);
        // A later release may know more clients.
        let program = input.client.as_ref().and_then(|name| name.parse().ok());
        let saved = Self::from_input(input)?;
        let held = held.filter(|held| held.is_valid_for(&saved.basis));
        let names = names.map_or_else(|| MemberNames::from_ids(&saved.basis.input.members), MemberNames);
        Ok((
            saved,
            MemberDetails {
                names,
                capacity_errors,
                held,
                options: None,
                caveat,
                program,
                is_start_unknown,
                drain_within,
            },
        ))
    }

    /// The group if it starts at earliest and at latest, for one whose start is unknown.
    pub(crate) fn by_start(&self) -> [Self; 2] {
        [Reset::Earliest, Reset::Latest]
            .map(|reset| Self { basis: self.basis.clone().with_known_offset_reset(reset), ..self.clone() })
    }

    fn from_input(input: Input) -> Result<Self, InputError> {
        if input.schema != SCHEMA {
            return Err(InputError::Schema(input.schema));
        }
        let reset = Reset::from_str(&input.assume_reset, false)
            .map_err(|_| InputError::Reset(Name::new(&input.assume_reset)))?;
        let mut uncommitted = Vec::new();
        let mut group = GroupInput::default();
        let none = input.no_drain.as_deref().map(NoDrain::from_json_name);
        let rebalance = input.rebalance_ms.map(Duration::from_millis);
        let partition_speed = input.partition_speed.filter(|speed| *speed > 0.0);
        let mut pace = Pace { partition_speed, rebalance, none, ..Pace::default() };
        let mut places: HashMap<Name, u32> = HashMap::new();
        let partitions: usize = input.topics.iter().filter_map(|topic| topic.lag.as_ref()).map(Vec::len).sum();
        if partitions > MOST_PARTITIONS || input.members.len() > MOST_MEMBERS {
            let most = format!("more than {MOST_PARTITIONS} partitions or {MOST_MEMBERS} members");
            return Err(InputError::TooLarge(most));
        }
        for row in input.topics {
            if places.insert(row.topic.clone(), group.topics.len() as u32).is_some() {
                return Err(InputError::Twice(format!("topic {}", row.topic)));
            }
            let topic = group.topics.len() as u32;
            uncommitted
                .extend(row.no_commit.iter().map(|&(partition, held)| (TopicPartition { topic, partition }, held)));
            take_topic(row, &mut group, &mut pace)?;
        }
        let known = TopicPlaces(places);
        let mut ids = HashSet::new();
        for row in input.members {
            if !ids.insert(row.member.clone()) {
                return Err(InputError::Twice(format!("member {}", row.member)));
            }
            let mut topics = Vec::with_capacity(row.subscription.len());
            let mut seen = HashSet::new();
            for topic in &row.subscription {
                if !seen.insert(topic) {
                    return Err(InputError::Twice(format!("topic {topic} in the subscription of {}", row.member)));
                }
                topics.push(known.topic(&row.member, topic)?);
            }
            pace.capacity.extend(row.capacity.map(|capacity| (row.member.clone(), capacity)));
            let rack = row.rack.map(|rack| group.rack(rack.raw()));
            let owned = known.owned(&row.member, &row.owned)?;
            let (id, instance_id, generation) = (row.member, row.instance_id, row.generation);
            group.members.push(MemberInput {
                id,
                instance_id,
                rack,
                topics,
                owned,
                generation,
                ..MemberInput::default()
            });
        }
        for row in input.departed {
            let owned = known.owned(&row.member, &row.owned)?;
            group.departed.push(FormerMember { id: row.member, owned });
        }
        let kind = input.r#type.trim().to_lowercase();
        let protocol = match kind.as_str() {
            "classic" => Some(Protocol::Classic),
            "consumer" => Some(Protocol::Consumer),
            "share" => Some(Protocol::Share),
            _ => None,
        };
        let (assignor, assumptions) = (input.assignor, input.assumptions);
        let metadata = input.metadata.map(Metadata::facts).transpose();
        let metadata = metadata.map_err(|error| InputError::Metadata(Name::from(error.to_string())))?;
        let metadata = metadata.and_then(|(observation, readers)| Some((observation, readers.into_iter().next()?)));
        Ok(Self {
            group: input.group,
            kind,
            taken_at: input.taken_at,
            simulated: input.simulated,
            basis: Basis { protocol, assignor, input: group, pace, uncommitted, reset, assumptions },
            metadata,
        })
    }
}

/// The keys of a valid input that lagtop ignores, such as `members.0.onwed`.
pub(crate) fn unknown_keys(text: &str) -> Vec<String> {
    struct UnknownKeys(Vec<String>);

    impl<'de> Deserialize<'de> for UnknownKeys {
        fn deserialize<D: serde::Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
            let mut keys = Vec::new();
            let _: Input = serde_ignored::deserialize(from, |path| keys.push(Name::new(path.to_string()).to_string()))?;
            Ok(Self(keys))
        }
    }

    crate::output::report::saved::<UnknownKeys>(text).map_or_default(|keys| keys.0)
}

/// The index of each topic.
struct TopicPlaces(HashMap<Name, u32>);

impl TopicPlaces {
    fn topic(&self, member: &Name, topic: &Name) -> Result<u32, InputError> {
        let place = self.0.get(topic).copied();
        place.ok_or_else(|| InputError::NoSuchTopic { member: member.clone(), topic: topic.clone() })
    }

    fn owned(&self, member: &Name, owned: &BTreeMap<Name, Vec<u32>>) -> Result<Vec<TopicPartition>, InputError> {
        let mut all = Vec::new();
        for (topic, numbers) in owned {
            let topic = self.topic(member, topic)?;
            all.extend(numbers.iter().map(|partition| TopicPartition { topic, partition: *partition }));
        }
        Ok(all)
    }
}

fn take_topic(row: TopicRow, group: &mut GroupInput, pace: &mut Pace) -> Result<(), InputError> {
    let partitions = row.lag.as_ref().map(|lags| lags.len() as u32);
    let lags = row.lag.unwrap_or_default();
    let check = |field, has: usize| {
        let same = has == lags.len();
        let topic = row.topic.clone();
        same.then_some(()).ok_or(InputError::Length { topic, field, has, partitions: lags.len() })
    };
    let backlog = row.backlog.unwrap_or_else(|| lags.clone());
    let written = row.written.unwrap_or_else(|| vec![None; lags.len()]);
    check("backlog", backlog.len())?;
    check("written", written.len())?;
    if !row.consumed.is_empty() {
        check("consumed", row.consumed.len())?;
        pace.consumed.resize(group.topics.len(), Vec::new());
        pace.consumed.push(row.consumed);
    }
    if !row.racks.is_empty() {
        check("racks", row.racks.len())?;
    }
    let topic = group.topics.len() as u32;
    let unknown: BTreeSet<u32> = row.unknown_lag.into_iter().filter(|number| Some(*number) < partitions).collect();
    pace.unknown_lags.extend(unknown.into_iter().map(|partition| TopicPartition { topic, partition }));
    let racks = row.racks.iter().map(|racks| racks.iter().map(|rack| group.rack(rack.raw())).collect());
    let racks: Vec<Vec<u32>> = racks.collect();
    group.topics.push(TopicInput { name: row.topic, id: row.id, partitions, racks, lags });
    pace.backlog.push(backlog);
    pace.written.push(written);
    Ok(())
}

#[cfg(test)]
mod tests;
