//! The main constants behind verdicts, rates and drain times, each with its reason. Facts about Kafka and its clients
//! come first. The seeded workloads in docs/reference/accuracy.md show the effect of changing one.

use std::time::Duration;

const fn seconds(seconds: u64) -> Duration {
    Duration::from_secs(seconds)
}

// Kafka and its clients

/// The time after which a commit is overdue if the group's usual commit interval is not known. This is the default of
/// `max.poll.interval.ms`.
pub(crate) const PATIENCE: Duration = seconds(300);
/// The time after which a consumer's first commit is overdue. A start delay or a checkpoint interval of five minutes is
/// common, and the first commit comes shortly after it.
pub(crate) const FIRST_COMMIT_OVERDUE_AFTER: Duration = PATIENCE.saturating_add(COMMIT_GRACE);
/// The longest commit interval that lagtop allows for before it has measured one: a checkpoint every 10 minutes, plus a
/// margin.
pub(crate) const MAX_ASSUMED_COMMIT_INTERVAL: Duration = seconds(660);
/// The default of `auto.commit.interval.ms`.
pub(crate) const DEFAULT_COMMIT_INTERVAL: Duration = seconds(5);
/// How much later than usual a commit may be: three default auto-commit intervals.
pub(crate) const COMMIT_GRACE: Duration = seconds(15);
/// The most records that one poll returns, by the Java client's default for `max.poll.records`.
pub(crate) const DEFAULT_MAX_POLL_RECORDS: f64 = 500.0;
/// A commit interval above this is clearly longer than the default of 5 s, and shows that batches delay the commits.
pub(crate) const MAX_UNBATCHED_COMMIT_INTERVAL: Duration = seconds(7);
/// The shortest `max.poll.interval.ms` that a real consumer is assumed to have.
pub(crate) const MIN_POLL_INTERVAL: Duration = seconds(5);
/// How soon the members of a cooperative group rejoin after they have revoked partitions: three heartbeats.
pub(crate) const MAX_COOPERATIVE_REJOIN_DELAY: Duration = seconds(10);
/// The shortest time for which a job has members. A new group waits 3 s for its members, so polls that are at most this
/// far apart see every run.
pub(crate) const MIN_JOB_RUN_TIME: Duration = seconds(5);
/// How long after an outage consumers may still be reconnecting.
pub(crate) const MAX_RECONNECT_TIME: Duration = seconds(60);
/// How far the log start may trail the commit after a purge, in seconds of consumption. Kafka Streams purges every 30
/// s, and lagtop reads the log start every 30 s.
pub(crate) const PURGE_DELAY_SECONDS: f64 = 75.0;
/// How long a consumer counts as losing records after the log start has passed its moving commit. lagtop reads the log
/// start every 30 s, and two reads fit into this time.
pub(crate) const ONGOING_LOSS_DURATION: Duration = seconds(70);
/// A lag of at most this many records is no backlog: it may be transaction markers, or a commit that is one too low.
pub(crate) const NEGLIGIBLE_LAG: i64 = 2;

// Watching

/// The shortest window that a rate is measured over: two default commit intervals.
pub(crate) const SHORTEST: Duration = seconds(10);
/// How long a partition must be watched before its evidence is complete.
pub(crate) const COMPLETE: Duration = seconds(60);
/// How recent the last record must be for records to count as arriving. Some producers write only every few minutes.
pub(crate) const ARRIVES: Duration = PATIENCE;
/// The window over which a partition's input rate is measured when there are no commits to measure between.
pub(crate) const INPUT_RATE_WINDOW: Duration = seconds(30);
/// A group with at least this many rebalances in an hour counts as rebalancing frequently.
pub(crate) const FREQUENT_REBALANCES_PER_HOUR: usize = 5;
/// How much older a commit's timestamp may be than the last poll that did not see the commit. A larger difference means
/// that the coordinator's clock differs from ours, so the time of the poll is used instead.
pub(crate) const MAX_COMMIT_DELAY: Duration = seconds(3);
/// How far a commit's timestamp may lie after the poll that saw the commit, before lagtop distrusts the timestamp.
pub(crate) const MAX_CLOCK_LEAD: Duration = Duration::from_millis(250);
/// How long a partition's offsets may be stale before the group becomes UNKNOWN. One slow response does not matter.
pub(crate) const MAX_STALE_OFFSETS_TIME: Duration = seconds(30);

// Rhythm

/// The shortest time after which a commit can be overdue. A session timeout and a rebalance fit into this time.
pub(crate) const MIN_COMMIT_OVERDUE_TIME: Duration = seconds(60);
/// A commit is overdue after this many usual commit intervals. A consumer that commits by size pauses that much longer
/// when its traffic is low.
pub(crate) const COMMIT_PAUSES_UNTIL_OVERDUE: u32 = 6;
/// Kafka Connect commits by a timer, whatever its traffic is, so a sink is overdue after this many missed commits.
pub(crate) const MISSED_TIMER_COMMITS_UNTIL_OVERDUE: u32 = 3;
/// How long lagtop watches a member with an unknown rhythm that has committed no record of the last [`PATIENCE`], before
/// it calls that member stopped. The records show the rest of its silence, and most batches are shorter than this. With
/// the time until the first poll, it makes two minutes.
pub(crate) const OVERDUE_AFTER_OLD_COMMITS: Duration = seconds(110);
/// A commit is on time up to this multiple of the usual pause between commits.
pub(crate) const COMMIT_PAUSE_TOLERANCE_FACTOR: f64 = 1.25;
/// A learned commit pause shrinks by the elapsed time divided by this number. A pause of 10 min is thus forgotten in
/// 200 min, which outlasts a peak of traffic.
pub(crate) const COMMIT_PAUSE_DECAY_DIVISOR: u32 = 20;
/// The pause before a commit, divided by this number, is the time that a checkpoint may take. A commit that leaves only
/// younger records has caught up.
pub(crate) const CHECKPOINT_TIME_DIVISOR: u32 = 8;
/// A consumer whose commits are at least this far apart commits rarely, and is judged only at its commits.
pub(crate) const MIN_RARE_COMMIT_INTERVAL: Duration = seconds(25);
/// The first commit pause that lagtop sees may have been a fault, so the group learns at most this multiple of
/// `--time-lag` from that pause.
pub(crate) const MAX_FIRST_PAUSE_FACTOR: u32 = 2;
/// A consumer has passed over a stalled partition only if it reads records that arrived at least this long after the
/// stall began. The margin is needed because brokers answer at different speeds.
pub(crate) const MIN_OVERTAKING_LEAD: Duration = seconds(30);

// Ages and trends

/// Two record ages that differ by less than this count as equal. This is two default auto-commit intervals.
pub(crate) const AGE_MARGIN: Duration = seconds(10);
/// How long commits must show lower record ages before the tracked age level is lowered.
pub(crate) const AGE_LEVEL_HOLD_TIME: Duration = seconds(60);
/// The shortest time for which a record age must stay level to count as steady. An age that took longer to reach its
/// level must stay there for as long.
pub(crate) const MIN_TIME_TO_STEADY_AGE: Duration = seconds(120);
/// The longest time for which an age must stay level to count as steady, however long it took to reach that level.
pub(crate) const MAX_TIME_TO_STEADY_AGE: Duration = seconds(900);
/// A backlog has changed direction once it has moved by its size divided by this number. One quick batch moves it less.
pub(crate) const BACKLOG_REVERSAL_DIVISOR: u64 = 10;
/// A backlog without a direction so far must rise by its size divided by this number to count as growing.
pub(crate) const FIRST_BACKLOG_RISE_DIVISOR: u64 = 30;
/// A wait is still normal for a group up to this multiple of the group's usual wait.
pub(crate) const USUAL_WAIT_TOLERANCE_FACTOR: f64 = 1.5;
/// The highest record age that a learned wait can excuse while consumers are running. Only the user's own limit can
/// excuse older records.
pub(crate) const MAX_EXCUSED_BACKLOG_AGE: Duration = seconds(1800);
/// How long lagtop remembers a wait or a commit pause that it has learned. Traffic and schedules repeat each week,
/// and it takes two weekends to excuse the third.
pub(crate) const LEARNED_WAIT_RETENTION: Duration = seconds(15 * 24 * 3600);
/// A group that commits on time for this long is a service, and no job that is on time only at the end of its run.
pub(crate) const MIN_SERVICE_TIME: Duration = seconds(900);
/// A consumer will surely meet its own limit in time if it needs less than this share of its throughput. Only then does
/// a page end early: with 3 % to spare, the forecast is mostly noise.
pub(crate) const SAFE_THROUGHPUT_SHARE: f64 = 0.95;
/// An open transaction that blocks a consumer for longer than this is a warning. Producers time out after 1 min by
/// default.
pub(crate) const LONG_TRANSACTION: Duration = seconds(300);
/// An open transaction that blocks a consumer for longer than this is critical. By default, brokers allow no producer
/// a longer timeout (`transaction.max.timeout.ms`), so such a transaction will not end by itself.
pub(crate) const HANGING_TRANSACTION: Duration = seconds(900);
/// lagtop warns if retention will reach a commit within this time, which leaves enough time to react to a page.
pub(crate) const NEAR_LOSS: Duration = seconds(900);

/// The share of a member's capacity that one partition should use, once keys are spread over more partitions. It is below
/// 1 because keys never spread quite evenly.
pub(crate) const TARGET_UTILIZATION: f64 = 0.85;

// Skipped records

/// A commit that passes deleted offsets has jumped if its step is this many times the consumer's usual one.
pub(crate) const MAX_STEP_VARIATION: f64 = 1.25;
/// A consumer without a valid offset has started at the end if it advances this many times further than it can read.
pub(crate) const MIN_SKIP_STEP_FACTOR: f64 = 3.0;
/// The records per second that a consumer of unknown capacity may read.
pub(crate) const MAX_PLAUSIBLE_READ_RATE: f64 = 100_000.0;
/// A commit may have leapt over unread records if it advances this many times faster than before.
pub(crate) const MIN_LEAP_SPEED_FACTOR: f64 = 20.0;
/// The fewest records that a member must pass, in all its partitions, to count as a leap over unread records.
pub(crate) const MIN_LEAP_RECORDS: u64 = 1000;
/// How long skipped records are a warning: long enough for an alert to fire.
pub(crate) const SKIP_WARNING_DURATION: Duration = seconds(300);
/// How long the advice tells of records that are gone: longer than their alert fires.
pub(crate) const LOSS_NOTE_DURATION: Duration = seconds(900);
/// How long it offers a reset for skipped records that are still in the log.
pub(crate) const UNREAD_RANGE_RETENTION: Duration = seconds(24 * 3600);
/// How often an operator may reset a stopped group forward. Further commits come from a consumer that assigns itself.
pub(crate) const MAX_RESETS_IN_A_ROW: u8 = 6;
/// If a stopped group has started in a gap of at most this length, and its backlog was deleted too, the deletion came first.
pub(crate) const MAX_GAP_WITH_KNOWN_ORDER: Duration = seconds(120);
/// The longest transaction that can pass between two reads of the last stable offset.
pub(crate) const MAX_UNSEEN_TRANSACTION_TIME: Duration = seconds(30);
/// How many times its usual input a truncated log may have received before lagtop saw it.
pub(crate) const MAX_INPUT_RISE_AFTER_TRUNCATION: f64 = 1.5;

// Members

/// A group that had stopped this long before lagtop began is dormant, unless the user has named it.
pub(crate) const DORMANT_AFTER: Duration = seconds(24 * 3600);
/// The shortest time without members that counts as the gap between two runs of a job. A shorter gap is a restart.
pub(crate) const MIN_ABSENCE: Duration = seconds(30);
/// How many successive owners must stop at the same offset to make a crash loop. Two may be just a deployment.
pub(crate) const MIN_CRASH_LOOP_OWNERS: usize = 3;
/// How long a commit must be stalled before its changing owners count as a crash loop.
pub(crate) const MIN_CRASH_LOOP_STALL: Duration = seconds(30);
/// A rebalance that takes at least this long is reported. A shorter rebalance is routine.
pub(crate) const LONG_REBALANCE: Duration = seconds(30);
/// How many times the members may be replaced before that counts as a rebalance storm: a deployment, and its rollback.
pub(crate) const MAX_DEPLOYMENTS: usize = 2;

// Incidents

/// How long a group must be critical before it pages. This is the `for` of the shipped alert rule.
pub(crate) const PAGES_AFTER: Duration = seconds(120);
/// A group that is critical again within this time continues its last incident. This is the `keep_firing_for` of the
/// shipped alert rule.
pub(crate) const INCIDENT_REOPEN_WINDOW: Duration = seconds(300);
/// How long a group that was late must stay on time to have recovered, unless it catches up. The age falls with each
/// commit of a batch, and most batches take less.
pub(crate) const RECOVERS_AFTER: Duration = seconds(60);
/// How long lagtop keeps reporting a group that vanished while it was critical: long enough for someone to come to
/// work.
pub(crate) const VANISHED_GROUP_RETENTION: Duration = seconds(24 * 3600);
/// How long a new verdict must last before lagtop emits an event for it.
pub(crate) const EVENT_DEBOUNCE_TIME: Duration = seconds(5);

// Changes and advice

/// Rebalances that follow each other this closely are one change. A rollout waits for each pod to be ready.
pub(crate) const MAX_GAP_WITHIN_ROLLOUT: Duration = seconds(90);
/// The time within which a lag should be gone, by default.
pub const DRAIN_WITHIN: Duration = Duration::from_mins(30);
/// How long before an incident a change may have happened and still count as a possible cause.
pub(crate) const MAX_CHANGE_TO_INCIDENT_DELAY: Duration = seconds(900);
/// The longest time over which the throughput before a change is measured.
pub(crate) const MAX_WINDOW_BEFORE_CHANGE: Duration = seconds(600);
/// The smallest lag, in records, from which lagtop draws conclusions about a group's capacity.
pub(crate) const MIN_BACKLOG_FOR_CAPACITY: u128 = 50;
/// The smallest relative growth of the member count whose effect on the throughput stands out from noise.
pub(crate) const MIN_MEASURABLE_MEMBER_GROWTH: f64 = 1.0 / 3.0;
/// A group scales if its throughput grows by at least this share of the relative growth of its member count.
pub(crate) const MIN_SCALING_EFFICIENCY: f64 = 1.0 / 3.0;
/// A throughput below this share of its earlier value has fallen by more than noise can explain.
pub(crate) const THROUGHPUT_DROP_RATIO: f64 = 0.81;
/// An input rate or a throughput has risen if it exceeds this multiple of its earlier value.
pub(crate) const RATE_RISE_FACTOR: f64 = 1.1;
/// A member is slow if its speed is below this share of its peers' speed, or of its own earlier speed.
pub(crate) const SLOW_MEMBER_SPEED_RATIO: f64 = 0.65;
/// A partition is hot if it receives more than this multiple of the mean input of the group's other partitions.
pub(crate) const HOT_PARTITION_INPUT_FACTOR: f64 = 1.5;
/// The smallest share of the group's lag that a partition must have to be reported as hot.
pub(crate) const HOT_LAG_SHARE: f64 = 0.2;
/// A member counts as stopped, not just slow, if it has not committed for this share of its backlog's age.
pub(crate) const STOPPED_MEMBER_SILENCE_SHARE: f64 = 0.8;

// The model of progress

/// The shortest time between two samples of a consumer's offsets, except for the newest sample. This is just under two
/// default auto-commit intervals.
pub(crate) const MIN_SAMPLE_INTERVAL: Duration = Duration::from_millis(9500);
/// The most samples that are kept for a consumer with a backlog. They cover ten minutes.
pub(crate) const MAX_SAMPLES_WITH_BACKLOG: usize = 64;
/// The most samples that are kept for a consumer without a backlog: one rate window, and a spare.
pub(crate) const MAX_SAMPLES_CAUGHT_UP: usize = 6;
/// The number of commit intervals whose median is a consumer's usual interval. Two outliers among them have no effect.
pub(crate) const COMMIT_INTERVAL_SAMPLES: usize = 5;
/// A consumer that keeps up may be this many seconds behind the log end when it commits.
pub(crate) const MAX_CAUGHT_UP_LATENCY_SECONDS: f64 = 2.0;
/// The next batch may be this many times as large, or take this many times as long, as the batches before it.
pub(crate) const BATCH_GROWTH_FACTOR: f64 = 1.25;
/// A consumer that commits rarely is behind once it reads less than this share of its input.
pub(crate) const MIN_SHARE_OF_INPUT_READ: f64 = 0.7;
/// A late commit does not count as a pause if the consumer kept this share of its earlier throughput. The batch was
/// just larger.
pub(crate) const MIN_UNPAUSED_THROUGHPUT_SHARE: f64 = 0.6;
/// A consumer was busy between two samples if at least this share of the records that it read were already waiting.
pub(crate) const MIN_BACKLOG_SHARE_WHEN_BUSY: f64 = 0.9;
/// Two rates that differ by less than this share count as equal, because a short window cannot measure more exactly.
pub(crate) const RELATIVE_RATE_NOISE: f64 = 0.1;
/// The largest share of a lag that counts as processed but not committed, so that some backlog always remains.
pub(crate) const MAX_UNCOMMITTED_LAG_SHARE: f64 = 0.9;
/// The length of the rate window after the rates have changed: about six default auto-commit intervals.
pub(crate) const RECENT_RATE_WINDOW: Duration = seconds(28);
/// The length at which a rate window stops growing, even if the rates are steady.
pub(crate) const MAX_RATE_WINDOW: Duration = seconds(180);
/// A lag counts as falling only if it is lower now than it was this long ago.
pub(crate) const FALLING_LAG_LOOKBACK: Duration = seconds(90);
/// The fewest commits in a window that is shorter than [`RECENT_RATE_WINDOW`].
pub(crate) const MIN_COMMITS_IN_SHORT_WINDOW: u32 = 3;
/// A rate window stops growing at a step whose rate differs from the window's rate by more than this share.
pub(crate) const MAX_ABRUPT_RATE_CHANGE: f64 = 0.15;
/// A rate window also stops growing where its overall rate differs from its recent rate by more than this share.
pub(crate) const MAX_GRADUAL_RATE_CHANGE: f64 = 0.03;
/// The number of standard deviations within which a count of arriving records is put down to chance.
pub(crate) const NOISE_STANDARD_DEVIATIONS: f64 = 3.0;
/// A step between two samples is a burst if its input rate exceeds this multiple of the rates in the window after it.
pub(crate) const BURST_STEP_INPUT_FACTOR: f64 = 3.0;
/// The input is in a lull while its rate is below this multiple of its mean.
pub(crate) const MAX_LULL_INPUT_FACTOR: f64 = 0.7;
/// After a lull, a burst begins where the input rate exceeds this multiple of its mean.
pub(crate) const MIN_BURST_INPUT_FACTOR: f64 = 1.4;
/// How many bursts of input lagtop must see before it expects them to recur.
pub(crate) const MIN_RECURRING_BURSTS: usize = 2;
/// How many pauses of a consumer lagtop must see before it expects them to recur.
pub(crate) const MIN_RECURRING_PAUSES: usize = 3;
/// How many recent samples are searched for commits that ran a batch ahead and then fell back.
pub(crate) const COMMIT_JITTER_SAMPLES: usize = 16;
/// The safety factor on the measured commit jitter, since the next swing may be larger than those that were seen.
pub(crate) const COMMIT_JITTER_FACTOR: f64 = 1.5;
/// The smallest relative error that is assumed for any measured throughput.
pub(crate) const MIN_RATE_ERROR: f64 = 0.01;
/// The lowest and the highest speed that a plan assumes for an unmeasured member, as shares of the median speed.
/// Between these bounds, the plan uses the speed of the slowest measured member.
pub(crate) const UNMEASURED_SPEED_SHARE_BOUNDS: (f64, f64) = (0.75, 0.9);
/// How many batches lagtop needs to measure a capacity if commits may be one batch ahead of the work. The error is then
/// at most a fifth.
pub(crate) const MIN_BATCHES_FOR_CAPACITY: f64 = 5.0;
/// How long a measured capacity stays valid after the backlog during which it was measured.
pub(crate) const CAPACITY_LIFETIME: Duration = seconds(1800);
