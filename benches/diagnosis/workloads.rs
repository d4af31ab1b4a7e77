//! The workloads, each with the truth about it. Every one has its own group and topics. Unless it says otherwise, a
//! member can process 50 records a second, and has its client's default settings and `auto.offset.reset=earliest`.

use crate::worker::Library::{self, Java, Librdkafka, Streams, StreamsRepartition};
use crate::worker::WorkerSpec;

/// What is really the matter.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Truth {
    #[default]
    Healthy,
    /// A fault with this first remedy.
    Needs(&'static str),
    /// A fault that may only show once the first remedy was tried. One of these remedies names it.
    Reveals(&'static [&'static str]),
    /// All members stop at the onset.
    Stopped,
}

#[derive(Debug, Clone, Default)]
pub(crate) struct Workload {
    pub name: &'static str,
    pub truth: Truth,
    /// Why its lag rises, as `lag_rise.cause` should say.
    pub rise: Option<&'static str>,
    /// Only `__consumer_offsets` has the evidence.
    pub needs_log: bool,
    pub members: usize,
    pub worker: WorkerSpec,
    /// Records per second for each partition of each topic, before the onset and after it.
    pub input: Vec<f64>,
    pub later_input: Vec<f64>,
    /// Records for each partition at the onset.
    pub burst: Vec<u32>,
    pub record_bytes: usize,
    /// How old the records' timestamps are when they are written.
    pub event_age_ms: i64,
    /// The first member's time for a record after the onset.
    pub slow_member_ms: Option<i64>,
    /// The fetch quota of its client id from the onset on, in bytes per second.
    pub fetch_quota: Option<u64>,
    /// 70 s after the onset, all members are replaced by ones with this time for a record.
    pub deployed_cost_ms: Option<i64>,
    /// Members that join at the onset.
    pub joining: usize,
    /// Each member's time for a record, in a group that follows the printed plan whatever the advice. The rates of such a
    /// group are those of its first topic, followed by those of its second.
    pub member_costs_ms: Vec<i64>,
}

pub(crate) fn group(name: &'static str, library: Library, members: usize, input: &[f64]) -> Workload {
    let topics = vec![name.to_owned()];
    let worker = WorkerSpec { library, topics, cost_ms: 20, later_cost_ms: 20, late_ms: 3000, ..WorkerSpec::default() };
    let (input, later_input) = (input.to_vec(), input.to_vec());
    Workload { name, members, worker, input, later_input, record_bytes: 200, ..Workload::default() }
        .set("group.id", name)
        .set("auto.offset.reset", "earliest")
}

impl Workload {
    fn with(mut self, change: impl FnOnce(&mut Self)) -> Self {
        change(&mut self);
        self
    }

    pub(crate) fn set(self, key: &str, value: &str) -> Self {
        self.with(|w| drop(w.worker.config.insert(key.to_owned(), value.to_owned())))
    }

    pub(crate) fn kip848(self) -> Self {
        self.set("group.protocol", "consumer")
    }

    pub(crate) fn batch_commits(self) -> Self {
        self.set("enable.auto.commit", "false").with(|w| w.worker.commit_batches = true)
    }

    fn burst(self, records: u32) -> Self {
        Self { burst: vec![records; self.input.len()], rise: Some("burst"), ..self }
    }

    fn needs(self, remedy: &'static str) -> Self {
        Self { truth: Truth::Needs(remedy), ..self }
    }

    fn reveals(self, remedies: &'static [&'static str]) -> Self {
        Self { truth: Truth::Reveals(remedies), ..self }
    }

    fn input_rises(self, to: &[f64], remedy: &'static str) -> Self {
        Self { later_input: to.to_vec(), rise: Some("input_up"), ..self }.needs(remedy)
    }

    fn output_falls(self, remedy: &'static str) -> Self {
        Self { rise: Some("output_down"), ..self }.needs(remedy)
    }

    fn slow_member(self, cost_ms: i64) -> Self {
        Self { slow_member_ms: Some(cost_ms), ..self }.output_falls("slow_member")
    }

    fn poison(self, exit: bool) -> Self {
        let poisoned = self.output_falls("stuck_record").with(|w| w.worker.exit_on_poison = exit);
        // By default, librdkafka commits a record that was delivered and not processed.
        if poisoned.worker.library == Librdkafka { poisoned.set("enable.auto.offset.store", "false") } else { poisoned }
    }

    /// A full batch of 500 takes 15 s, and the limit is 10 s.
    fn slow_batches(self) -> Self {
        let slow = self.burst(1000).set("max.poll.interval.ms", "10000").needs("slow_poll");
        slow.with(|w| (w.worker.later_cost_ms, w.rise) = (30, None))
    }

    fn two_topics(self) -> Self {
        self.with(|w| w.worker.topics.push(format!("{}.b", w.name))).needs("small_topics")
    }

    pub(crate) fn follows_plan(&self) -> bool {
        !self.member_costs_ms.is_empty()
    }

    /// The partitions of each topic.
    pub(crate) fn partitions(&self) -> usize {
        self.input.len() / if self.follows_plan() { self.worker.topics.len() } else { 1 }
    }

    pub(crate) fn has_poison(&self) -> bool {
        self.truth == Truth::Needs("stuck_record")
    }
}

pub(crate) fn all() -> Vec<Workload> {
    let skewed = [30.0, 30.0, 30.0, 1.0, 1.0, 1.0, 1.0, 1.0, 1.0];
    vec![
        group("steady-java", Java, 2, &[5.0; 4]),
        group("steady-rd", Librdkafka, 2, &[5.0; 4]),
        group("steady-java-848", Java, 1, &[5.0; 2]).kip848(),
        group("steady-rd-848", Librdkafka, 1, &[5.0; 2]).kip848(),
        group("steady-streams-repartition", StreamsRepartition, 1, &[5.0; 2]),
        group("busy-java", Java, 1, &[14.0; 3]).batch_commits(),
        group("commit-1m-java", Java, 1, &[5.0; 2]).set("auto.commit.interval.ms", "60000"),
        group("commit-2m-rd", Librdkafka, 1, &[5.0; 2]).set("auto.commit.interval.ms", "120000"),
        group("trickle-rd", Librdkafka, 1, &[0.1, 0.012]),
        group("input-ends-java", Java, 1, &[5.0; 2]).with(|w| w.later_input.fill(0.0)),
        group("event-time-rd", Librdkafka, 1, &[5.0; 2]).with(|w| w.event_age_ms = 2 * 86_400_000),
        group("scale-out-rd", Librdkafka, 1, &[3.0; 4])
            .set("partition.assignment.strategy", "cooperative-sticky")
            .with(|w| w.joining = 1),
        group("burst-java", Java, 2, &[10.0; 4]).burst(4000),
        group("burst-java-848", Java, 1, &[5.0; 3]).kip848().burst(3500),
        group("burst-java-batches", Java, 1, &[5.0; 3]).batch_commits().burst(3000),
        // A full batch takes 100 s.
        group("burst-java-long-batches", Java, 1, &[0.5; 2])
            .burst(700)
            .with(|w| (w.worker.cost_ms, w.worker.later_cost_ms) = (200, 200)),
        group("burst-rd", Librdkafka, 2, &[10.0; 4]).burst(4000),
        group("burst-rd-1kb", Librdkafka, 1, &[1.0; 4]).burst(3500).with(|w| w.record_bytes = 1000),
        group("burst-streams", Streams, 1, &[5.0; 2]).burst(6000),
        group("overload-java", Java, 1, &[5.0; 3]).input_rises(&[30.0; 3], "more_members"),
        group("overload-rd", Librdkafka, 2, &[5.0; 6]).input_rises(&[28.0; 6], "more_members"),
        group("overload-java-848", Java, 1, &[5.0; 3]).kip848().input_rises(&[30.0; 3], "more_members"),
        group("overload-streams", Streams, 1, &[5.0; 3]).input_rises(&[30.0; 3], "more_members"),
        group("slowdown-rd", Librdkafka, 1, &[10.0; 4])
            .output_falls("more_members")
            .with(|w| w.worker.later_cost_ms = 50),
        group("slow-member-java", Java, 3, &[12.0; 6]).slow_member(100),
        group("slow-member-rd", Librdkafka, 3, &[12.0; 6]).slow_member(100),
        group("slow-member-rd-848", Librdkafka, 2, &[15.0; 4]).kip848().slow_member(60),
        group("limit-shared", Librdkafka, 2, &[5.0; 8])
            .reveals(&["shared_limit"])
            .with(|w| (w.worker.later_cost_ms, w.worker.shared_until_ms) = (50, Some(std::sync::Arc::default()))),
        group("limit-quota", Librdkafka, 2, &[5.0; 8])
            .set("client.id", "limit-quota")
            .reveals(&["fetch_quota", "shared_limit"])
            .with(|w| w.fetch_quota = Some(3000)),
        group("limit-costly", Librdkafka, 3, &[12.0; 3])
            .reveals(&["costly_records"])
            .with(|w| (w.worker.later_cost_ms, w.worker.costly_partition) = (250, Some(0))),
        group("limit-deployment", Librdkafka, 2, &[10.0; 4])
            .reveals(&["slow_deployment"])
            .with(|w| w.deployed_cost_ms = Some(200)),
        group("hot-java", Java, 3, &[2.0; 3]).input_rises(&[90.0, 2.0, 2.0], "hot_partition"),
        group("hot-rd", Librdkafka, 3, &[2.0; 3]).input_rises(&[90.0, 2.0, 2.0], "hot_partition"),
        group("skew-java", Java, 3, &[1.0; 9]).input_rises(&skewed, "skewed_lag"),
        group("skew-rd", Librdkafka, 3, &[1.0; 9]).input_rises(&skewed, "skewed_lag"),
        // Range and roundrobin both give partitions 0 and 2 to the same member.
        group("skew-java-planned", Java, 2, &[1.0; 6])
            .input_rises(&[30.0, 1.0, 30.0, 1.0, 1.0, 1.0], "skewed_lag")
            .with(|w| (w.burst, w.rise) = (vec![2000, 0, 2000], Some("burst"))),
        group("poison-retry-java", Java, 2, &[5.0; 4]).poison(false),
        group("poison-pause-rd", Librdkafka, 2, &[5.0; 4]).poison(false),
        group("poison-exit-java", Java, 2, &[5.0; 4]).poison(true),
        group("poison-exit-rd", Librdkafka, 2, &[5.0; 4]).poison(true),
        group("slow-poll-java", Java, 2, &[3.0; 4]).slow_batches(),
        group("slow-poll-java-848", Java, 2, &[3.0; 4]).kip848().slow_batches(),
        // It makes progress between its stalls, so only its timeouts tell them from restarts.
        group("slow-poll-rd", Librdkafka, 1, &[3.0; 2])
            .set("session.timeout.ms", "15000")
            .set("max.poll.interval.ms", "20000")
            .needs("slow_poll")
            .with(|w| (w.worker.stall_ms, w.needs_log) = (Some((30_000, 55_000)), true)),
        group("restarts-java", Java, 1, &[3.0; 2]).needs("restarts").with(|w| w.worker.lifetime_ms = 60_000),
        group("small-topics-java", Java, 2, &[2.0]).two_topics(),
        group("small-topics-rd", Librdkafka, 3, &[2.0; 2]).two_topics(),
        group("surplus-rd", Librdkafka, 3, &[2.0; 2]).needs("surplus_members"),
        group("no-commits-rd", Librdkafka, 1, &[2.0; 2]).set("enable.auto.commit", "false").needs("commits_nothing"),
        group("stopped-java", Java, 1, &[5.0; 2]).with(|w| (w.truth, w.rise) = (Truth::Stopped, Some("output_down"))),
    ]
}
