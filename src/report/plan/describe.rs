//! The input of a plan from the pasted output of `kafka-consumer-groups.sh --describe`.

use std::collections::BTreeMap;

use thiserror::Error;

use super::input::{MOST_MEMBERS, MOST_PARTITIONS, Saved};
use crate::assign::{GroupInput, MemberInput, Protocol, TopicInput, TopicPartition};
use crate::model::Name;
use crate::model::figures::plural;
use crate::monitor::plan::Basis;

/// Every member subscribes to every topic, so members times topics needs a limit of its own.
const MAX_SUBSCRIPTIONS: usize = 10_000_000;

#[derive(Debug, Error, PartialEq, Eq)]
pub(crate) enum DescribeError {
    #[error(
        "not the JSON of `lagtop plan --format json`, and not the output of `kafka-consumer-groups.sh --describe` \
         with its line GROUP TOPIC PARTITION …"
    )]
    NoOffsets,
    #[error("line {0} does not fit the columns above it; paste the table without wrapped or cut lines")]
    Misaligned(usize),
    #[error("line {line}: {column} is \"{cell}\", which is not a number")]
    NotANumber { line: usize, column: &'static str, cell: Name },
    #[error("more than {MOST_PARTITIONS} partitions, {MOST_MEMBERS} members or {MAX_SUBSCRIPTIONS} subscriptions")]
    TooLarge,
    #[error("group {0} has no members; describe it while its consumers run")]
    NoMembers(Name),
}

/// What the tables of `--offsets`, `--members` and `--state` say about a group.
#[derive(Debug, Default)]
pub(crate) struct DescribedGroup {
    topics: BTreeMap<Name, BTreeMap<u32, PartitionRow>>,
    /// The instance id of each member.
    members: BTreeMap<Name, Option<Name>>,
    has_member_table: bool,
    assignor: Option<Name>,
}

#[derive(Debug)]
struct PartitionRow {
    lag: Option<u64>,
    /// The log end offset of a partition without a commit.
    uncommitted: Option<u64>,
    owner: Option<Name>,
}

/// The cells of a line by column, without those that are `-`.
struct Row<'a> {
    line: usize,
    cells: BTreeMap<&'a str, String>,
}

impl Row<'_> {
    fn name(&self, column: &str) -> Option<Name> {
        self.cells.get(column).map(Name::new)
    }

    fn number<T: std::str::FromStr>(&self, column: &'static str) -> Result<Option<T>, DescribeError> {
        let error = |cell: &String| DescribeError::NotANumber { line: self.line, column, cell: Name::new(cell) };
        self.cells.get(column).map(|cell| cell.parse().map_err(|_| error(cell))).transpose()
    }
}

/// The groups in a paste. Prompts, warnings and other lines around the tables are skipped.
pub(crate) fn read(text: &str) -> Result<BTreeMap<Name, DescribedGroup>, DescribeError> {
    let mut groups: BTreeMap<Name, DescribedGroup> = BTreeMap::new();
    let (mut header, mut columns) = ("", Vec::new());
    for (line, text) in (1..).zip(text.lines().flat_map(|line| line.split('\r'))) {
        // Mail and chat quote with `>`.
        let text = text.trim_start_matches(|c: char| c.is_whitespace() || c == '>');
        let words: Vec<&str> = text.split_whitespace().collect();
        if words.first() == Some(&"GROUP") && words.iter().any(|word| ["CONSUMER-ID", "STATE"].contains(word)) {
            (header, columns) = (text, words);
            continue;
        }
        let cells = if words.len() == columns.len() {
            words.iter().map(ToString::to_string).collect()
        } else {
            by_position(header, text)
        };
        let is_figure = |word: &str| word == "-" || word.parse::<i64>().is_ok();
        let key_column = columns.iter().position(|column| ["PARTITION", "#PARTITIONS", "#MEMBERS"].contains(column));
        if !key_column.and_then(|index| cells.get(index)).is_some_and(|cell| is_figure(cell)) {
            if columns.contains(&"LAG") && words.windows(3).any(|three| three.iter().all(|word| is_figure(word))) {
                return Err(DescribeError::Misaligned(line));
            }
            continue;
        }
        if columns.contains(&"LAG") && cells.iter().rev().skip(1).any(String::is_empty) {
            return Err(DescribeError::Misaligned(line));
        }
        let cells = columns.iter().copied().zip(cells).filter(|(_, cell)| !["", "-"].contains(&cell.as_str()));
        let row = Row { line, cells: cells.collect() };
        groups.entry(row.name("GROUP").unwrap_or_default()).or_default().add(&row)?;
    }
    groups.retain(|_, group| !group.topics.is_empty());
    if groups.is_empty() { Err(DescribeError::NoOffsets) } else { Ok(groups) }
}

/// The cells under the header's titles, for names with blanks. Empty if a word crosses into the next column.
fn by_position(header: &str, line: &str) -> Vec<String> {
    let (mut cells, mut before) = (Vec::<String>::new(), (' ', ' '));
    let mut line = line.chars();
    for title in header.trim_end().chars() {
        if before.0.is_whitespace() && !title.is_whitespace() {
            if !before.1.is_whitespace() {
                return Vec::new();
            }
            cells.push(String::new());
        }
        before = (title, line.next().unwrap_or(' '));
        if let Some(cell) = cells.last_mut() {
            cell.push(before.1);
        }
    }
    if let Some(cell) = cells.last_mut() {
        cell.extend(line);
    }
    cells.iter().map(|cell| cell.trim().to_owned()).collect()
}

impl DescribedGroup {
    fn add(&mut self, row: &Row<'_>) -> Result<(), DescribeError> {
        self.assignor = row.name("ASSIGNMENT-STRATEGY").or(self.assignor.take());
        self.has_member_table |= row.cells.contains_key("#PARTITIONS");
        let owner = row.name("CONSUMER-ID");
        if let Some(member) = &owner {
            let instance = self.members.entry(member.clone()).or_default();
            *instance = row.name("GROUP-INSTANCE-ID").or(instance.take());
        }
        if let (Some(topic), Some(partition)) = (row.name("TOPIC"), row.number("PARTITION")?) {
            // The tool reads commits and log ends at different times, so a lag may be negative.
            let lag = row.number::<i64>("LAG")?.map(|lag| lag.max(0).unsigned_abs());
            let uncommitted = row.number("LOG-END-OFFSET")?.filter(|_| !row.cells.contains_key("CURRENT-OFFSET"));
            self.topics.entry(topic).or_default().insert(partition, PartitionRow { lag, uncommitted, owner });
        }
        Ok(())
    }

    pub(crate) fn into_saved(mut self, group: Name) -> Result<Saved, DescribeError> {
        // A topic that nobody owns has only old commits.
        let all_topics = self.topics.len();
        self.topics.retain(|_, rows| rows.values().any(|row| row.owner.is_some()));
        if self.topics.is_empty() {
            return Err(DescribeError::NoMembers(group));
        }
        let count = |rows: &BTreeMap<u32, PartitionRow>| rows.keys().next_back().map_or(0, |last| *last as usize + 1);
        let (partitions, members): (usize, _) = (self.topics.values().map(count).sum(), self.members.len());
        if partitions > MOST_PARTITIONS || members > MOST_MEMBERS || members * self.topics.len() > MAX_SUBSCRIPTIONS {
            return Err(DescribeError::TooLarge);
        }
        let member = |(id, instance_id): (&Name, &Option<Name>)| MemberInput {
            id: id.clone(),
            instance_id: instance_id.clone(),
            topics: (0..self.topics.len() as u32).collect(),
            ..MemberInput::default()
        };
        let input = GroupInput { members: self.members.iter().map(member).collect(), ..GroupInput::default() };
        // A classic coordinator makes ids of a name and a UUID. A KIP-848 member's id is a UUID alone.
        let is_uuid = |id: &Name| id.raw().len() == 22 || id.raw().parse::<uuid::Uuid>().is_ok();
        let (kind, protocol) = if self.members.keys().any(is_uuid) {
            ("consumer", Protocol::Consumer)
        } else {
            ("classic", Protocol::Classic)
        };
        let mut basis = Basis { input, protocol: Some(protocol), assignor: self.assignor, ..Basis::default() };
        let mut unknown = partitions;
        for (topic, (name, rows)) in (0..).zip(&self.topics) {
            let mut lags = vec![0; count(rows)];
            for (&partition, row) in rows {
                lags[partition as usize] = row.lag.unwrap_or(0);
                unknown -= usize::from(row.lag.or(row.uncommitted).is_some());
                let partition = TopicPartition { topic, partition };
                basis.uncommitted.extend(row.uncommitted.map(|records| (partition, records)));
                let members = &mut basis.input.members;
                if let Some(owner) =
                    row.owner.as_ref().and_then(|id| members.binary_search_by(|member| member.id.cmp(id)).ok())
                {
                    members[owner].owned.push(partition);
                }
            }
            basis.pace.written.push(vec![None; lags.len()]);
            basis.pace.backlog.push(lags.clone());
            let partitions = Some(lags.len() as u32);
            basis.input.topics.push(TopicInput { name: name.clone(), partitions, lags, ..TopicInput::default() });
        }
        let unowned = all_topics - self.topics.len();
        let assumptions = [
            (
                true,
                format!(
                    "from a paste: no rates, all members subscribe to all owned topics, type {kind} by the member ids"
                ),
            ),
            (!self.has_member_table, "idle members may be missing; add the output of --describe --members".to_owned()),
            (!basis.uncommitted.is_empty(), "a log without a commit is assumed to start at offset 0".to_owned()),
            (unknown > 0, format!("unknown lag counts 0: {}", plural(unknown, "partition"))),
            (unowned > 0, format!("left out: {} without an owner", plural(unowned, "topic"))),
        ];
        basis.assumptions = assumptions.into_iter().filter_map(|(holds, text)| holds.then_some(text)).collect();
        Ok(Saved { group, kind: kind.to_owned(), basis, ..Saved::default() })
    }
}
