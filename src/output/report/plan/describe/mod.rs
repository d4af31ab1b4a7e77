//! The input of a plan from the pasted output of `kafka-consumer-groups.sh --describe` or `rpk group describe`.

mod table;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use thiserror::Error;

use super::input::{MOST_MEMBERS, MOST_PARTITIONS, Saved};
use crate::assign::client::without_uuid;
use crate::assign::program::Program;
use crate::assign::{GroupInput, MemberInput, Protocol, TopicInput, TopicPartition};
use crate::diagnosis::forecast::Basis;
use crate::model::Name;
use crate::model::figures::{and_more, plural};
use table::{Item, MEMBER, Row};

/// Every member subscribes to every topic, so members times topics needs a limit of its own.
const MAX_SUBSCRIPTIONS: usize = 10_000_000;
const REDIRECT: &str = "send the tool's output to a file or a pipe instead";

#[derive(Debug, Error, PartialEq, Eq)]
pub(crate) enum DescribeError {
    #[error(
        "not the JSON of `lagtop plan --format json`, and not the output of `kafka-consumer-groups.sh --describe` or \
         `rpk group describe` with its line TOPIC PARTITION … LAG"
    )]
    NoOffsets,
    #[error(
        "this is the output of --members, which has no lag; paste that of `kafka-consumer-groups.sh --bootstrap-server \
         HOST:PORT --describe --group NAME` instead"
    )]
    OnlyMembers,
    #[error("line {0} does not fit the columns above it; paste the table without wrapped or cut lines")]
    Misaligned(usize),
    #[error("the table is wrapped, and line {0} cannot be joined with certainty; {REDIRECT}")]
    Wrapped(usize),
    #[error("line {0} is cut off within the member id, so members cannot be told apart; {REDIRECT}")]
    Cut(usize),
    #[error("line {line}: {column} is \"{cell}\", which is not a number")]
    NotANumber { line: usize, column: &'static str, cell: Name },
    #[error("more than {MOST_PARTITIONS} partitions, {MOST_MEMBERS} members or {MAX_SUBSCRIPTIONS} subscriptions")]
    TooLarge,
    #[error(
        "the paste shows no members of group {0}; paste the {MEMBER} column while its consumers run, or plan for N \
         members with --members +N"
    )]
    NoMembers(Name),
}

/// What the tables of `--offsets`, `--members` and `--state`, or rpk's summary, say about a group.
#[derive(Debug, Default)]
pub(crate) struct DescribedGroup {
    /// The paste does not name the group.
    pub is_unnamed: bool,
    topics: BTreeMap<Name, BTreeMap<u32, PartitionRow>>,
    /// The instance id of each member.
    members: BTreeMap<Name, Option<Name>>,
    /// Each with the beginning of its member id, which is the instance id of a static member.
    client_ids: BTreeSet<(Name, Name)>,
    /// The number of members, idle ones included.
    member_count: Option<usize>,
    has_member_table: bool,
    /// The paste has the group more than once, and the last time counts.
    is_repeated: bool,
    assignor: Option<Name>,
}

#[derive(Debug)]
struct PartitionRow {
    lag: Option<u64>,
    /// The records in a partition without a commit, and whether the start of its log is known.
    uncommitted: Option<(u64, bool)>,
    owner: Option<Name>,
}

/// The groups in a paste. A table without a GROUP column belongs to the group that the text above it names, in a command
/// or in rpk's summary. Failing that, it is called `table-1`, `table-2` and so on.
pub(crate) fn read(text: &str) -> Result<BTreeMap<Name, DescribedGroup>, DescribeError> {
    // Splitting that many lines into cells would take long, only to refuse them.
    if text.lines().nth(MOST_PARTITIONS + MOST_MEMBERS).is_some() {
        return Err(DescribeError::TooLarge);
    }
    let mut groups: BTreeMap<Name, DescribedGroup> = BTreeMap::new();
    let (mut named, mut tables) = (None, 0);
    for item in table::read(text)? {
        match item {
            Item::OffsetsHeader => tables += 1,
            Item::Row(row) => {
                let id = row.name("GROUP").or_else(|| named.clone());
                let is_unnamed = id.is_none();
                let id = id.unwrap_or_else(|| Name::new(format!("table-{}", tables.max(1))));
                groups.entry(id).or_insert_with(|| DescribedGroup { is_unnamed, ..Default::default() }).add(&row)?;
            }
            Item::Text(text) => {
                named = group_named_in(&text).or(named);
                if let Some((id, line)) = named.clone().zip(text.trim().split_once(char::is_whitespace)) {
                    groups.entry(id).or_default().add_summary(line.0, line.1.trim());
                }
            }
        }
    }
    let has_members = groups.values().any(|group| group.has_member_table);
    groups.retain(|_, group| !group.topics.is_empty());
    if groups.is_empty() {
        return Err(if has_members { DescribeError::OnlyMembers } else { DescribeError::NoOffsets });
    }
    Ok(groups)
}

/// A paste does not show whether its group will read the records that have no commit. They weigh nothing in the plan, since
/// the end of a log may be far more than it holds. But they may wait, so their member is not known to be done.
pub(crate) fn with_unknown_reset(mut basis: Basis) -> Basis {
    for (TopicPartition { topic, partition }, records) in &basis.uncommitted {
        basis.pace.backlog[*topic as usize][*partition as usize] = *records;
    }
    let records: u128 = basis.uncommitted.iter().map(|(_, records)| u128::from(*records)).sum();
    if records > 0 {
        let doubt =
            format!("up to {records} records have no commit; if the group reads them, add --assume-reset earliest");
        basis.assumptions.insert(0, doubt);
    }
    basis
}

/// The lag of the topics without an owner, which is in no member's total. It names the one with the most.
fn unread_topics<'a>(topics: impl Iterator<Item = (&'a Name, &'a BTreeMap<u32, PartitionRow>)>) -> Option<String> {
    let lag =
        |rows: &BTreeMap<u32, PartitionRow>| rows.values().filter_map(|row| row.lag).map(u128::from).sum::<u128>();
    let lags: Vec<(u128, &Name)> = topics.map(|(topic, rows)| (lag(rows), topic)).collect();
    let (total, (_, largest)) = (lags.iter().map(|(lag, _)| lag).sum::<u128>(), lags.iter().max()?);
    Some(format!(
        "no member owns {largest}{}: a lag of {total} stays under any assignment, unless a member subscribes",
        and_more(lags.len() - 1)
    ))
}

/// The group in `GROUP billing`, `… --group billing` or `rpk group describe billing`.
fn group_named_in(text: &str) -> Option<Name> {
    if let Some(id) = text.trim().strip_prefix("GROUP").filter(|id| id.starts_with(char::is_whitespace)) {
        return Some(Name::new(id.trim()));
    }
    let words = shlex::split(text.trim_start_matches(['#', ' ']).rsplit("# ").next()?)?;
    let after = |before: &[&str]| words.windows(before.len() + 1).find(|run| run[..before.len()] == *before)?.last();
    let id = after(&["--group"]).or_else(|| after(&["group", "describe"]))?;
    (!id.starts_with('-')).then(|| Name::new(id))
}

impl DescribedGroup {
    fn add_summary(&mut self, key: &str, value: &str) {
        match key {
            "BALANCER" => self.assignor = Some(Name::new(value)),
            "MEMBERS" => self.member_count = value.parse().ok(),
            _ => {}
        }
    }

    fn add(&mut self, row: &Row) -> Result<(), DescribeError> {
        self.assignor = row.name("ASSIGNMENT-STRATEGY").or(self.assignor.take());
        self.member_count = row.number("#MEMBERS")?.or(self.member_count);
        self.has_member_table |= row.has("#PARTITIONS");
        let owner = row.name(MEMBER);
        let mut ids = owner.iter().cloned().chain(row.name("CLIENT-ID"));
        if ids.any(|id| id.raw().contains("-StreamThread-")) {
            self.assignor.get_or_insert_with(|| Name::new("stream"));
        }
        if let (Some(topic), Some(partition)) = (row.name("TOPIC"), row.number("PARTITION")?) {
            if self.topics.get(&topic).is_some_and(|rows| rows.contains_key(&partition)) {
                (self.topics, self.members, self.client_ids) = Default::default();
                (self.has_member_table, self.is_repeated) = (false, true);
            }
            // The tool reads commits and log ends at different times, so a lag may be negative.
            let lag = row.number::<i64>("LAG")?.map(|lag| lag.max(0).unsigned_abs());
            let start = row.number::<u64>("LOG-START-OFFSET")?;
            let end = row.number::<u64>("LOG-END-OFFSET")?.filter(|_| !row.has("CURRENT-OFFSET"));
            let uncommitted = end.map(|end| (end.saturating_sub(start.unwrap_or(0)), start.is_some()));
            let rows = self.topics.entry(topic).or_default();
            rows.insert(partition, PartitionRow { lag, uncommitted, owner: owner.clone() });
        }
        if let Some(member) = owner {
            self.client_ids.extend(row.name("CLIENT-ID").map(|id| (id, Name::new(without_uuid(member.raw())))));
            let instance = self.members.entry(member).or_default();
            *instance = row.name("GROUP-INSTANCE-ID").or(instance.take());
        }
        Ok(())
    }

    /// What the column CLIENT-ID reveals, if anything.
    pub(crate) fn program(&self) -> Option<&'static Program> {
        let ids = self.client_ids.iter().map(|(client, instance)| (client, Some(instance)));
        Some(Program::of_members(ids, self.assignor.as_ref())).filter(|program| *program != Program::UNKNOWN)
    }

    pub(crate) fn has_owners(&self) -> bool {
        self.topics.values().flat_map(BTreeMap::values).any(|row| row.owner.is_some())
    }

    /// The group as the input of a plan. If the paste shows no owners, it gets `new_members` members that own nothing.
    pub(crate) fn into_saved(mut self, group: Name, new_members: usize) -> Result<Saved, DescribeError> {
        let has_owners = self.has_owners();
        // A classic coordinator makes ids of a name and a UUID. A KIP-848 member's id is a UUID alone.
        let (kind, protocol) = if self.members.keys().any(|id| table::is_uuid(id.raw())) {
            ("consumer", Protocol::Consumer)
        } else {
            ("classic", Protocol::Classic)
        };
        let (prefix, unlisted) = if has_owners {
            ("idle", self.member_count.unwrap_or(0).saturating_sub(self.members.len()))
        } else if new_members > 0 {
            self.members.clear();
            ("new", new_members)
        } else {
            return Err(DescribeError::NoMembers(group));
        };
        self.members.extend((1..=unlisted.min(MOST_MEMBERS + 1)).map(|n| (Name::new(format!("{prefix}-{n}")), None)));
        let count = |rows: &BTreeMap<u32, PartitionRow>| rows.keys().next_back().map_or(0, |last| *last as usize + 1);
        let (partitions, members): (usize, _) = (self.topics.values().map(count).sum(), self.members.len());
        if partitions > MOST_PARTITIONS || members > MOST_MEMBERS || members * self.topics.len() > MAX_SUBSCRIPTIONS {
            return Err(DescribeError::TooLarge);
        }
        // A topic that nobody owns has only old commits, so no member is taken to subscribe to it.
        let is_read = |rows: &BTreeMap<u32, PartitionRow>| !has_owners || rows.values().any(|row| row.owner.is_some());
        let subscription: Vec<u32> =
            (0..).zip(self.topics.values()).filter(|(_, rows)| is_read(rows)).map(|(topic, _)| topic).collect();
        let unread = unread_topics(self.topics.iter().filter(|(_, rows)| !is_read(rows)));
        let member = |(id, instance_id): (&Name, &Option<Name>)| MemberInput {
            id: id.clone(),
            instance_id: instance_id.clone(),
            topics: subscription.clone(),
            ..MemberInput::default()
        };
        let input = GroupInput { members: self.members.iter().map(member).collect(), ..GroupInput::default() };
        let mut basis = Basis { input, protocol: Some(protocol), assignor: self.assignor, ..Basis::default() };
        for (topic, (name, rows)) in (0..).zip(&self.topics) {
            let mut lags = vec![0; count(rows)];
            for (&partition, row) in rows {
                lags[partition as usize] = row.lag.unwrap_or(0);
                let partition = TopicPartition { topic, partition };
                basis.uncommitted.extend(row.uncommitted.map(|(records, _)| (partition, records)));
                let members = &mut basis.input.members;
                if let Some(owner) =
                    row.owner.as_ref().and_then(|id| members.binary_search_by(|member| member.id.cmp(id)).ok())
                {
                    members[owner].owned.push(partition);
                }
            }
            if is_read(rows) {
                let has_figure = |row: &PartitionRow| row.lag.is_some() || row.uncommitted.is_some();
                let unknown = (0..lags.len() as u32).filter(|number| !rows.get(number).is_some_and(has_figure));
                basis.pace.unknown_lags.extend(unknown.map(|partition| TopicPartition { topic, partition }));
            }
            basis.pace.written.push(vec![None; lags.len()]);
            basis.pace.backlog.push(lags.clone());
            let partitions = Some(lags.len() as u32);
            basis.input.topics.push(TopicInput { name: name.clone(), partitions, lags, ..TopicInput::default() });
        }
        let mut uncommitted = self.topics.values().flat_map(BTreeMap::values).filter_map(|row| row.uncommitted);
        let unknown = basis.pace.unknown_lags.len();
        let knows_idle = self.has_member_table || self.member_count.is_some() || !has_owners;
        let assumptions = [
            (
                true,
                format!(
                    "from a paste: no rates, all members subscribe to all owned topics, type {kind} by the member ids"
                ),
            ),
            (self.is_repeated, "the paste shows the group more than once; the last table counts".to_owned()),
            (!has_owners, "the paste shows no owners, so moves cannot be counted".to_owned()),
            (!knows_idle, "idle members may be missing; add the output of --describe --members".to_owned()),
            (
                uncommitted.any(|(_, has_start)| !has_start),
                "a log without a commit is assumed to start at offset 0".to_owned(),
            ),
            (unknown > 0, format!("unknown lag counts 0: {}", plural(unknown, "partition"))),
        ];
        let assumptions = assumptions.into_iter().filter_map(|(holds, text)| holds.then_some(text));
        basis.assumptions = unread.into_iter().chain(assumptions).collect();
        Ok(Saved { group, kind: kind.to_owned(), basis, ..Saved::default() })
    }
}
