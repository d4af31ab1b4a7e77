//! A group with a few busy partitions, from a seed. Each pool of its members is a simulation with a topic of its own.

use fastrand::Rng;
use lagtop::assign::{Assignor, GroupInput, MemberInput, TopicInput, TopicPartition};
use lagtop::internal::model::{GroupKind, Name, Snapshot};
use uuid::Uuid;

use super::{CommitStyle, Simulation};

#[derive(Debug, Clone, Copy)]
#[allow(clippy::struct_excessive_bools)] // each is drawn by itself
pub(crate) struct Shape {
    /// Otherwise its client is librdkafka.
    pub is_java: bool,
    pub is_kip_848: bool,
    /// The busy partitions have a backlog. Otherwise they have more input.
    pub is_backlog: bool,
    /// It has no commits when the trouble begins.
    pub is_new: bool,
    pub pools: usize,
    /// One partition gets more than any member can read.
    pub has_hot_partition: bool,
    /// Every pool but the first gets more than its members can read, evenly.
    pub has_overloaded_pools: bool,
}

#[derive(Clone)]
pub(super) struct SkewedGroup {
    pub shape: Shape,
    pub pools: Vec<Simulation>,
    pub assignor: Assignor,
    rng: Rng,
    seed: u64,
}

pub(super) fn topic(pool: usize) -> Name {
    Name::new(format!("topic{pool}"))
}

impl SkewedGroup {
    /// A group with even input, at 10 to 30 % load.
    pub(super) fn new(seed: u64) -> Self {
        let mut rng = Rng::with_seed(seed);
        let pools = [1, 1, 2, 3][rng.usize(..4)];
        let shape = Shape {
            is_java: rng.bool(),
            is_kip_848: rng.usize(..3) == 0,
            is_backlog: rng.bool(),
            is_new: rng.bool(),
            pools,
            has_hot_partition: rng.usize(..3) == 0,
            has_overloaded_pools: pools > 1 && rng.usize(..3) == 0,
        };
        let pool = |_| {
            let (members, capacity) = (rng.usize(2..=5), [20.0, 60.0, 200.0, 1000.0][rng.usize(..4)]);
            let capacities = (0..members).map(|_| capacity * (0.95 + 0.1 * rng.f64())).collect();
            let (partitions, input) = (rng.usize(2 * members..=4 * members), capacity * (0.1 + 0.2 * rng.f64()));
            let mut pool = Simulation::of(rng.fork(), capacities, partitions, input);
            pool.style = match (shape.is_java, shape.is_kip_848) {
                (true, true) => CommitStyle::Background,
                (true, false) => CommitStyle::Poll,
                (false, _) => CommitStyle::Advanced(5),
            };
            pool.fetch_records = [1000, 10_000][rng.usize(..2)];
            pool
        };
        let pools = (0..shape.pools).map(pool).collect();
        let assignor = if shape.is_kip_848 { Assignor::Uniform } else { Assignor::Range };
        let mut group = Self { shape, pools, assignor, rng, seed };
        group.pools.iter_mut().flat_map(|pool| &mut pool.consumers).for_each(|consumer| consumer.partitions.clear());
        group.assign();
        group
    }

    /// Makes some partitions of one member busy: in the first pool, and sometimes in others. Pools differ in speed by up
    /// to 50 times.
    pub(super) fn skew(&mut self) {
        let rng = &mut self.rng;
        for (index, pool) in self.pools.iter_mut().enumerate() {
            if index > 0 && self.shape.has_overloaded_pools {
                pool.input = pool.consumers[0].capacity * (1.15 + 0.4 * rng.f64());
                continue;
            }
            if index > 0 && rng.usize(..4) > 0 {
                continue;
            }
            let mut member = pool.consumers[rng.usize(..pool.consumers.len())].clone();
            rng.shuffle(&mut member.partitions);
            member.partitions.truncate(rng.usize(2..=3));
            for &partition in &member.partitions {
                if self.shape.is_backlog {
                    pool.logs[partition].end += (member.capacity * (900.0 + 800.0 * rng.f64())) as i64;
                } else {
                    pool.logs[partition].weight = member.capacity * (0.55 + 0.3 * rng.f64()) / pool.input_of(partition);
                }
            }
            if index == 0 && self.shape.has_hot_partition {
                let hot = rng.usize(..pool.logs.len());
                pool.logs[hot].weight *= member.capacity * (1.3 + 0.7 * rng.f64()) / pool.input_of(hot);
            } else if self.shape.is_backlog && rng.bool() {
                pool.input = 0.0;
            }
        }
    }

    fn client_id(&self) -> &'static str {
        if self.shape.is_java { "consumer-g-1" } else { "rdkafka" }
    }

    /// Ids are random, so lagtop cannot know where a new member comes in an assignor's order.
    fn member_id(&self, pool: usize, consumer: u32) -> Name {
        let uuid = Uuid::from_u128(xxhash_rust::xxh3::xxh3_128(format!("{} {pool} {consumer}", self.seed).as_bytes()));
        Name::new(if self.shape.is_kip_848 { uuid.to_string() } else { format!("{}-{uuid}", self.client_id()) })
    }

    /// The index of a member in its pool.
    pub(super) fn position(&self, pool: usize, id: &Name) -> Option<usize> {
        self.pools[pool].consumers.iter().position(|consumer| self.member_id(pool, consumer.id) == *id)
    }

    /// Runs the group's assignor. The library's assignors are tested against Kafka's own.
    pub(super) fn assign(&mut self) {
        let mut input = GroupInput::default();
        for (index, pool) in self.pools.iter().enumerate() {
            let (partitions, id) = (Some(pool.logs.len() as u32), Some(topic_id(index)));
            input.topics.push(TopicInput { name: topic(index), id, partitions, ..TopicInput::default() });
            let tp = |partition: &usize| TopicPartition { topic: index as u32, partition: *partition as u32 };
            input.members.extend(pool.consumers.iter().map(|consumer| MemberInput {
                id: self.member_id(index, consumer.id),
                topics: vec![index as u32],
                owned: consumer.partitions.iter().map(tp).collect(),
                ..MemberInput::default()
            }));
        }
        let assigned = self.assignor.assign(&input).expect("an assignment").members;
        let mut sets = assigned.iter().map(|set| set.iter().map(|tp| tp.partition as usize).collect());
        for pool in &mut self.pools {
            pool.reassign(sets.by_ref().take(pool.consumers.len()).collect());
        }
    }

    /// Members join one by one, and a sticky assignor's result depends on that.
    pub(super) fn add_member(&mut self, pool: usize) {
        let pool = &mut self.pools[pool];
        let sets = pool.consumers.iter().map(|consumer| consumer.partitions.clone()).chain([Vec::new()]).collect();
        pool.join(pool.consumers[self.rng.usize(..pool.consumers.len())].capacity);
        pool.reassign(sets);
        self.assign();
    }

    /// The polls of all pools as one group.
    pub(super) fn snapshot(&self, polls: u64) -> Snapshot {
        let reads_log = self.pools[0].reads_log;
        let mut whole = self.pools[0].snapshot(reads_log, polls);
        (whole.topics, whole.offsets) = Default::default();
        let group = whole.groups.values_mut().next().expect("a group");
        group.kind = if self.shape.is_kip_848 { GroupKind::Consumer } else { GroupKind::Classic };
        let (description, commits) = group.description.as_mut().zip(group.commits.as_mut()).expect("a whole group");
        description.assignor = Some(self.assignor.kafka_name().into());
        (description.members, commits.topics) = Default::default();
        for (index, pool) in self.pools.iter().enumerate() {
            let (mut part, name) = (pool.snapshot(reads_log, polls), topic(index));
            for mut metadata in part.topics.into_values() {
                metadata.id = Some(topic_id(index));
                whole.topics.insert(name.clone(), metadata);
            }
            whole.offsets.extend(part.offsets.into_values().map(|offsets| (name.clone(), offsets)));
            let (_, own) = part.groups.pop_first().expect("a group");
            for mut offsets in own.commits.expect("commits").topics.into_values() {
                // Every simulated log begins with a commit that no consumer has made.
                offsets.retain(|partition, _| !self.shape.is_new || pool.logs[*partition as usize].commits.len() > 1);
                commits.topics.insert(name.clone(), offsets);
            }
            for (mut member, consumer) in own.description.expect("members").members.into_iter().zip(&pool.consumers) {
                (member.id, member.client_id) = (self.member_id(index, consumer.id), self.client_id().into());
                member.subscription = Some([name.clone()].into_iter().collect());
                let partitions = consumer.partitions.iter().map(|partition| *partition as i32).collect();
                member.assignment = Some([(name.clone(), partitions)].into());
                description.members.push(member);
            }
        }
        description.members.sort_by(|a, b| a.id.cmp(&b.id));
        whole
    }
}

fn topic_id(pool: usize) -> Uuid {
    Uuid::from_u128(100 + pool as u128)
}

impl Simulation {
    /// Records per second.
    pub(super) fn input_of(&self, partition: usize) -> f64 {
        self.input * self.shares as f64 / self.logs.len() as f64 * self.logs[partition].weight
    }

    /// Whether no member can keep up with it.
    pub(super) fn is_hot(&self, partition: usize) -> bool {
        self.consumers.iter().all(|consumer| consumer.capacity < self.input_of(partition))
    }

    /// Gives each consumer one of these sets of partitions.
    pub(super) fn reassign(&mut self, sets: Vec<Vec<usize>>) {
        for (consumer, mut set) in self.consumers.iter_mut().zip(sets) {
            consumer.give_up(&mut self.logs, self.now_ms);
            set.sort_unstable();
            consumer.partitions = set;
        }
    }
}
