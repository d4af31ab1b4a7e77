//! Pseudonyms: frames without real names. Every name becomes a code that follows from the name and a key. So the same
//! name has the same code everywhere, and nothing leads back from a code without the key.
//!
//! Every field of the facts is listed here, so that a new one cannot be forgotten. Figures and times stay. Topic ids
//! and group hashes become others, too.

mod group_id;
mod text;

use std::cmp::Reverse;
use std::collections::BTreeMap;

use openssl::sha::Sha256;
use uuid::Uuid;

use super::{Frame, Gap, Hello, Note};
use crate::model::{
    Broker, Cluster, Departure, Description, Event, EventMember, FetchQuota, Generation, Group, GroupKind, GroupPast,
    HostName, Member, MemberLog, Missing, Name, PartitionsById, Past, Problem, ReplicaProblem, Scope, Snapshot, Tasks,
    Topic, TopicSet, Unnamed, What,
};

/// The letters of a code, without those that look alike.
const LETTERS: &[u8; 32] = b"abcdefghjkmnpqrstuvwxyz023456789";
/// Assignors and protocols that Kafka ships, and its own topics. They identify no one.
const OF_KAFKA: [&str; 16] = [
    "range",
    "roundrobin",
    "sticky",
    "cooperative-sticky",
    "uniform",
    "simple",
    "stream",
    "streams",
    "consumer",
    "connect",
    "sessioned",
    "compatible",
    "eager",
    "default",
    "sr",
    "__consumer_offsets",
];

/// Replaces names by codes.
pub struct Pseudonyms {
    key: [u8; 32],
    /// The names so far and their codes, to find them in texts.
    known: BTreeMap<String, String>,
    /// Those with a space, the longest first.
    spaced: Vec<(String, String)>,
}

impl Pseudonyms {
    /// The same key gives the same codes.
    pub fn new(key: &[u8]) -> Self {
        Self { key: openssl::sha::sha256(key), known: BTreeMap::new(), spaced: Vec::new() }
    }

    /// Replaces all names in a frame.
    pub fn hide(&mut self, frame: &mut Frame) {
        match frame {
            Frame::Hello(Hello { format: _, version, started: _, cluster, simulated: _, pseudonyms }) => {
                version.retain(|c| c.is_ascii_digit() || c == '.');
                self.name("cluster", cluster);
                *pseudonyms = true;
            }
            Frame::Full(snapshot) | Frame::Partial(snapshot) => self.snapshot(&mut snapshot.body),
            Frame::Event(event) => self.event(&mut event.body),
            Frame::Past(past) => self.past(&mut past.body),
            Frame::Note(note) => self.note(&mut note.body),
            Frame::Interrupted(cause) => self.text(&mut cause.body),
        }
    }

    /// The code of a group.
    pub(crate) fn of_group(&self, name: &Name) -> Name {
        Name::new(self.group_code(name))
    }

    /// The codes of the groups whose names `selected` accepts, among all names so far.
    pub(crate) fn groups(&self, selected: impl Fn(&Name) -> bool) -> Vec<Name> {
        self.known.keys().map(Name::new).filter(selected).map(|name| self.of_group(&name)).collect()
    }

    fn hash(&self, kind: &str, name: &[u8]) -> [u8; 32] {
        let mut hash = Sha256::new();
        for part in [&self.key[..], kind.as_bytes(), &[0], name] {
            hash.update(part);
        }
        hash.finish()
    }

    fn code(&self, kind: &str, name: &str) -> String {
        let hash = self.hash(kind, name.as_bytes());
        let letters = hash.iter().take(10).map(|byte| char::from(LETTERS[usize::from(byte % 32)]));
        format!("{kind}-{}", letters.collect::<String>())
    }

    /// Replaces a name. Names of one kind share their codes.
    fn name(&mut self, kind: &str, name: &mut Name) {
        if name.is_empty() || name.raw() == "__consumer_offsets" {
            return;
        }
        let code = if kind == "group" { self.group_code(name) } else { self.code(kind, name.raw()) };
        // Texts name a host without its slash.
        self.remember(name.raw().trim_start_matches('/'), &code);
        *name = Name::new(code);
    }

    fn remember(&mut self, name: &str, code: &str) {
        if self.known.contains_key(name) {
            return;
        }
        self.known.insert(name.to_owned(), code.to_owned());
        if name.contains(' ') {
            self.spaced.push((name.to_owned(), code.to_owned()));
            self.spaced.sort_by_key(|(name, _)| Reverse(name.len()));
        }
    }

    fn names<'a>(&mut self, kind: &str, names: impl IntoIterator<Item = &'a mut Name>) {
        for name in names {
            self.name(kind, name);
        }
    }

    fn host_names<'a>(&mut self, host_names: impl IntoIterator<Item = &'a mut HostName>) {
        for HostName { name, namespace, found_by: _ } in host_names {
            self.name("host", name);
            self.names("namespace", namespace);
        }
    }

    /// Replaces the name of an assignor or a protocol, unless it is one that Kafka ships.
    fn own<'a>(&mut self, kind: &str, names: impl IntoIterator<Item = &'a mut Name>) {
        self.names(kind, names.into_iter().filter(|name| !OF_KAFKA.contains(&name.raw())));
    }

    fn id(&self, id: &mut Uuid) {
        if let Some(bytes) = self.hash("id", id.as_bytes()).first_chunk::<16>().filter(|_| !id.is_nil()) {
            *id = Uuid::from_bytes(*bytes);
        }
    }

    /// A group hash. 0 means that there is none.
    fn group_hash(&self, hash: &mut Option<i64>) {
        if let Some(hash) = hash.as_mut().filter(|hash| **hash != 0)
            && let Some(bytes) = self.hash("hash", &hash.to_le_bytes()).first_chunk::<8>()
        {
            *hash = i64::from_le_bytes(*bytes);
        }
    }

    /// The map with other keys.
    fn keys<T>(&mut self, kind: &str, map: &mut BTreeMap<Name, T>) {
        let renamed = std::mem::take(map).into_iter().map(|(mut name, value)| {
            self.name(kind, &mut name);
            (name, value)
        });
        *map = renamed.collect();
    }

    fn by_id(&self, partitions: &mut PartitionsById) {
        let renamed = std::mem::take(partitions).into_iter().map(|(mut id, numbers)| {
            self.id(&mut id);
            (id, numbers)
        });
        *partitions = renamed.collect();
    }

    fn topics(&mut self, topics: &mut TopicSet) {
        let mut all: Vec<Name> = topics.iter().cloned().collect();
        self.names("topic", &mut all);
        *topics = all.into();
    }

    fn note(&mut self, note: &mut Note) {
        let Note { level: _, text, gap, shows } = note;
        // A screen may be that of a group: `group:billing`.
        if let Some(shows) = shows
            && let Some((screen, group)) = shows.raw().split_once(':')
        {
            let mut group = Name::new(group);
            self.name("group", &mut group);
            *shows = Name::from(format!("{screen}:{}", group.raw()));
        }
        match gap {
            Some(Gap::Dropped { groups, newest: _ }) => self.names("group", groups),
            Some(Gap::Cut { .. } | Gap::Skipped { .. } | Gap::Before { .. }) | None => {}
        }
        self.text(text);
    }

    fn past(&mut self, past: &mut Past) {
        let Past { ends, unknown, groups, coordinators: _, newest_timestamps } = past;
        self.keys("topic", newest_timestamps);
        self.keys("topic", ends);
        self.keys("topic", unknown);
        for GroupPast { commits, held, empty: _ } in groups.values_mut() {
            self.keys("topic", commits);
            self.keys("topic", held);
        }
        self.keys("group", groups);
    }

    fn snapshot(&mut self, snapshot: &mut Snapshot) {
        let Snapshot {
            cluster,
            listing: _,
            progress: _,
            log: _,
            topics,
            offsets,
            groups,
            gone_groups,
            problems,
            member_names,
        } = snapshot;
        for names in member_names.values_mut() {
            let hidden = std::mem::take(names).into_iter().map(|(mut id, mut name)| {
                self.member_id(&mut id);
                self.host_names([&mut name]);
                (id, name)
            });
            *names = hidden.collect();
        }
        self.keys("group", member_names);
        if let Some(Cluster {
            observed_at: _,
            id,
            controller: _,
            brokers,
            group_defaults: _,
            hides_topics: _,
            fetch_quotas,
        }) = cluster
        {
            self.names("cluster", id);
            for FetchQuota { client_id, bytes_per_second: _ } in fetch_quotas {
                self.names("client", client_id);
            }
            for Broker { host, port: _, rack, rack_pending: _ } in brokers.values_mut() {
                self.name("host", host);
                self.names("rack", rack);
            }
        }
        for topic in topics.values_mut() {
            let Topic {
                observed_at: _,
                presence: _,
                id,
                partitions: _,
                compacted: _,
                deletes: _,
                retention_ms: _,
                retention_bytes: _,
                segment_bytes: _,
            } = topic;
            if let Some(id) = id {
                self.id(id);
            }
        }
        self.keys("topic", topics);
        self.keys("topic", offsets);
        for group in groups.values_mut() {
            self.group(group);
        }
        self.keys("group", groups);
        let mut gone: Vec<Name> = std::mem::take(gone_groups).into_iter().collect();
        self.names("group", &mut gone);
        *gone_groups = gone.into_iter().collect();
        // The announcement of another selection has no names, and a reader knows it by its words.
        for problem in problems.iter_mut().flatten().filter(|problem| !problem.is_reselection()) {
            let Problem { scope, missing, cause, remedy, lasting: _, since: _ } = problem;
            match scope {
                Scope::Cluster | Scope::Broker(_) => {}
                Scope::Group(group) => self.name("group", group),
                Scope::Topic(topic) | Scope::Partition(topic, _) => self.name("topic", topic),
            }
            self.text(cause);
            if ReplicaProblem::of(missing).is_none()
                && let Missing::Other(text) = missing
            {
                *text = self.words(text);
            }
            if let Some(remedy) = remedy {
                *remedy = self.words(remedy);
            }
        }
    }

    fn kind(&mut self, kind: &mut GroupKind) {
        if let GroupKind::Other(protocol) = kind {
            self.own("protocol", [protocol]);
        }
    }

    fn group(&mut self, group: &mut Group) {
        let Group {
            kind,
            listed_state: _,
            description,
            described_at: _,
            description_asked_at: _,
            commits,
            commits_at: _,
            commits_took_ms: _,
            share,
            probes,
            no_records,
            configs,
        } = group;
        self.kind(kind);
        if let Some(commits) = commits {
            self.keys("topic", &mut commits.topics);
        }
        if let Some(share) = share {
            self.keys("topic", &mut share.topics);
        }
        if let Some(probes) = probes {
            self.keys("topic", &mut probes.topics);
        }
        if let Some(topics) = no_records {
            self.keys("topic", topics);
        }
        // Values of one word are numbers or choices.
        let is_setting = |name: &Name| name.raw().bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'.');
        if let Some(configs) = configs {
            configs.retain(|key, value| is_setting(key) && is_setting(value));
        }
        let Some(Description {
            evidence: _,
            state: _,
            assignor,
            coordinator: _,
            epoch: _,
            assignment_epoch: _,
            stored_hash,
            topology_epoch: _,
            topology_topics,
            log_gap: _,
            simple: _,
            members,
        }) = description
        else {
            return;
        };
        self.group_hash(stored_hash);
        self.own("assignor", assignor);
        self.names("topic", topology_topics.iter_mut().flatten());
        for member in members.iter_mut() {
            self.member(member);
        }
        TopicSet::share(members.iter_mut().filter_map(|member| member.subscription.as_mut()));
    }

    fn identity(&mut self, id: &mut Name, instance: &mut Option<Name>, client: &mut Name, host: &mut Name) {
        self.member_id(id);
        self.names("instance", instance);
        self.name("client", client);
        self.name("host", host);
    }

    /// What a member sent when it joined.
    fn joined(&mut self, rack: &mut Option<Name>, subscription: &mut Option<TopicSet>) {
        self.names("rack", rack);
        if let Some(topics) = subscription {
            self.topics(topics);
        }
    }

    /// The id of a classic member begins with its client id, and keeps doing so.
    fn member_id(&mut self, id: &mut Name) {
        const UUID: usize = 36;
        let prefix = id.raw().len().checked_sub(UUID + 1).and_then(|at| id.raw().split_at_checked(at));
        let Some((client, uuid)) = prefix.filter(|(client, uuid)| !client.is_empty() && uuid.starts_with('-')) else {
            return self.name("member", id);
        };
        let code = format!("{}-{}", self.code("client", client), self.code("m", uuid));
        self.remember(id.raw(), &code);
        *id = Name::new(code);
    }

    fn member(&mut self, member: &mut Member) {
        let Member {
            id,
            instance_id,
            client_id,
            host,
            host_name,
            rack,
            subscription,
            joined_from: _,
            assignment,
            undecodable: _,
            target,
            log,
            elsewhere: _,
            unnamed,
        } = member;
        self.identity(id, instance_id, client_id, host);
        self.host_names(host_name);
        self.joined(rack, subscription);
        for partitions in assignment.iter_mut().chain(target) {
            self.keys("topic", partitions);
        }
        if let Some(Unnamed { held, target, pending }) = unnamed.as_deref_mut() {
            for partitions in [held, target, pending] {
                self.by_id(partitions);
            }
        }
        if let Some(MemberLog {
            epoch: _,
            pending_revocation,
            waits: _,
            regex,
            assignor,
            rebalance_timeout_ms: _,
            session_timeout_ms: _,
            classic_protocol: _,
            tasks,
        }) = log.as_deref_mut()
        {
            self.keys("topic", pending_revocation);
            self.names("regex", regex);
            self.own("assignor", assignor);
            if let Some(Tasks { active, standby, warmup, process }) = tasks {
                for tasks in [active, standby, warmup] {
                    self.keys("subtopology", tasks);
                }
                self.name("process", process);
            }
        }
    }

    fn event(&mut self, event: &mut Event) {
        let Event { group, wall: _, log: _, what } = event;
        self.name("group", group);
        match what {
            What::Generation(generation) => {
                let Generation { generation: _, protocol_type, protocol, joined_at: _, members, gone } =
                    &mut **generation;
                self.own("protocol", [protocol_type]);
                self.own("assignor", protocol);
                for member in members {
                    self.event_member(member);
                }
                for departure in gone {
                    self.departure(departure);
                }
            }
            What::GroupEpoch { kind, epoch: _, hash } => {
                self.kind(kind);
                self.group_hash(hash);
            }
            What::AssignmentEpoch { epoch: _ } | What::GroupGone | What::Undecodable => {}
            What::Member(member) => self.event_member(member),
            What::MemberEpoch { member, epoch: _, settled: _, held, unnamed } => {
                self.member_id(member);
                self.keys("topic", held);
                self.by_id(unnamed);
            }
            What::MemberGone(departure) => self.departure(departure),
            What::CommitBack { topic, partition: _, from: _, to: _ } => self.name("topic", topic),
            What::WentOn { member } => self.member_id(member),
        }
    }

    fn departure(&mut self, departure: &mut Departure) {
        let Departure { member, last_commit: _, lag_waiting: _ } = departure;
        self.event_member(member);
    }

    fn event_member(&mut self, member: &mut EventMember) {
        let EventMember {
            id,
            instance_id,
            client_id,
            host,
            host_name,
            rack,
            subscription,
            regex,
            assignor,
            rebalance_timeout_ms: _,
            session_timeout_ms: _,
            held,
            undecodable: _,
            unnamed,
        } = member;
        self.identity(id, instance_id, client_id, host);
        self.host_names(host_name);
        self.joined(rack, subscription);
        self.names("regex", regex);
        self.own("assignor", assignor);
        if let Some(partitions) = held {
            self.keys("topic", partitions);
        }
        self.by_id(unnamed);
    }
}
