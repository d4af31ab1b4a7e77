//! The main numbers that verdicts, rates and drain times are tuned by, with reasons. Facts about Kafka and its clients
//! come first. The seeded workloads of docs/reference/accuracy.md show what a change does.

use std::time::Duration;

const fn seconds(seconds: u64) -> Duration {
    Duration::from_secs(seconds)
}

// Kafka and its clients

/// When a commit is overdue if the group's rhythm is not known. This is the default of `max.poll.interval.ms`.
pub const PATIENCE: Duration = seconds(300);
/// The same until the first commit. A delay or a checkpoint interval of five minutes is common, and a commit follows it.
pub(crate) const FIRST_PATIENCE: Duration = PATIENCE.saturating_add(COMMIT_GRACE);
/// The longest commit cycle that lagtop allows for before it has seen one: checkpoints every 10 minutes, and a margin.
pub(crate) const LONGEST_CYCLE: Duration = seconds(660);
/// Three default commit intervals. A commit may be this much later than usual.
pub(crate) const COMMIT_GRACE: Duration = seconds(15);
/// Java's default `max.poll.records`.
pub(crate) const POLL_BATCH: f64 = 500.0;
/// A cycle this far above the default commit interval shows that batches delay the commits.
pub(crate) const BATCHED_CYCLE: Duration = seconds(7);
/// No sensible `max.poll.interval.ms` is shorter.
pub(crate) const MIN_POLL_INTERVAL: Duration = seconds(5);
/// How soon the members of a cooperative group rejoin after they have revoked partitions: three heartbeats.
pub(crate) const SECOND_ROUND_WITHIN: Duration = seconds(10);
/// A new group waits 3 s for its members, so polls that are at most this far apart see every run of a job.
pub(crate) const SHORTEST_RUN: Duration = seconds(5);
/// How long after an outage consumers may still be reconnecting.
pub(crate) const RECONNECT: Duration = seconds(60);
/// How many seconds of consumption a purge may trail the commit: Streams purges, and lagtop reads the start, every 30 s.
pub(crate) const PURGE_DELAY_SECONDS: f64 = 75.0;
/// A lag this small may be transaction markers, or a commit that is one too low.
pub(crate) const NEGLIGIBLE_LAG: i64 = 2;

// Watching

/// The shortest window that a rate is measured over: two default commit intervals.
pub const SHORTEST: Duration = seconds(10);
/// How long a partition must be watched before its evidence is complete.
pub const COMPLETE: Duration = seconds(60);
/// How recent the last record must be for records to count as arriving. Some producers write only every few minutes.
pub const ARRIVES: Duration = PATIENCE;
/// The window of the write rate where there are no commits to measure between.
pub(crate) const INPUT_WINDOW: Duration = seconds(30);
/// This many rebalances an hour are frequent.
pub(crate) const FREQUENT_REBALANCES: usize = 5;
/// How far a commit's timestamp may lie before the poll that did not see it yet, or after the one that did. Otherwise
/// the coordinator's clock differs from ours, and the time of the poll counts.
pub(crate) const MAX_COMMIT_DELAY: Duration = seconds(3);
pub(crate) const MAX_CLOCK_LEAD: Duration = Duration::from_millis(250);
/// How long a partition may go unread before that makes a group UNKNOWN. A broker that is slow once does not matter.
pub(crate) const LONG_UNREAD: Duration = seconds(30);

// Rhythm

/// The earliest time at which a commit is overdue: a session timeout and a rebalance fit into it.
pub(crate) const LEAST_PATIENCE: Duration = seconds(60);
/// A consumer that commits by size pauses this many times longer when its traffic is low.
pub(crate) const PAUSE_SPREAD: u32 = 6;
/// A commit is on time up to this multiple of the usual pause.
pub(crate) const RHYTHM_MARGIN: f64 = 1.25;
/// A group forgets a long pause in this many times its length, which outlasts a peak of traffic.
pub(crate) const RHYTHM_MEMORY: u32 = 20;
/// A commit has caught up if the oldest record that it leaves is within this part of the pause before it: the time
/// that a checkpoint takes.
pub(crate) const CHECKPOINT_SHARE: u32 = 8;
/// A consumer that commits this rarely is judged at its commits only.
pub(crate) const LONG_CYCLE: Duration = seconds(25);
/// A first pause may have been a fault. It counts for the whole group up to this many times `--time-lag`.
pub(crate) const FIRST_PAUSE: u32 = 2;
/// An owner passes a partition over only with records that arrived this much after it stopped. Brokers answer at
/// different speeds.
pub(crate) const OVERTAKEN_BY: Duration = seconds(30);

// Ages and trends

/// Ages that differ by less are the same: two default commit intervals.
pub(crate) const AGE_MARGIN: Duration = seconds(10);
/// How long a level of the age may go unconfirmed.
pub(crate) const AGE_WINDOW: Duration = seconds(60);
/// An age is steady if it stays the same for as long as it took to get there, within these limits.
pub(crate) const STEADY_AFTER: (Duration, Duration) = (seconds(120), seconds(900));
/// A backlog has turned when it has moved by one part in so many. A quick batch is less.
pub(crate) const TURN: u64 = 10;
/// The same for a fall that low input explains, and for the rise of a backlog that has not turned before.
pub(crate) const TURN_IN_LULL: u64 = 4;
pub(crate) const FIRST_RISE: u64 = 30;
/// The next wait may be this many times as long as the usual one.
pub(crate) const PEAK_SPREAD: f64 = 1.5;
/// No learned wait excuses a backlog under running consumers for longer. Only the user's own limit can.
pub(crate) const LONGEST_EXCUSED_BACKLOG: Duration = seconds(1800);
/// How long a wait counts towards the usual one. Traffic and schedules repeat each week.
pub(crate) const USUAL_FOR: Duration = seconds(7 * 24 * 3600);
/// A backlog that has drained counts as draining for this much longer: one window of the rates.
pub(crate) const DRAINS_FOR: Duration = seconds(30);
/// A page for a group's own limit ends early only if this share of its throughput would do. With 3 % to spare, the forecast
/// is mostly noise.
pub(crate) const SURE_THROUGHPUT: f64 = 0.95;
/// A transaction that holds a reader for longer is a warning. Producers time out after 1 min by default.
pub(crate) const LONG_TRANSACTION: Duration = seconds(300);
/// How soon retention must reach the commit for a warning: the time to react to a page.
pub(crate) const NEAR_LOSS: Duration = seconds(900);

// Skipped records

/// A commit that leaves deleted records behind has leapt if its step is this many times the usual one.
pub(crate) const EXPIRED_LEAP: f64 = 3.0;
/// Any other commit has leapt if it is this many times faster than before, and passes at least so many records.
pub(crate) const LEAP: (f64, u64) = (20.0, 1000);
/// How long skipped records are a warning: long enough for an alert to fire.
pub(crate) const SKIP_SHOWN: Duration = seconds(300);

// Members

/// A group without members or commits for this long is dormant, unless lagtop saw it alive or the user named it.
pub(crate) const DORMANT_AFTER: Duration = seconds(24 * 3600);
/// A shorter absence is a restart, not the time between two runs.
pub(crate) const MIN_ABSENCE: Duration = seconds(30);
/// How many owners must stop at one offset, and for how long, to make a crash loop. Two may be a deployment.
pub(crate) const CRASH_LOOP_OWNERS: usize = 3;
pub(crate) const CRASH_LOOP_TIME: Duration = seconds(30);
/// A shorter rebalance is routine.
pub(crate) const LONG_REBALANCE: Duration = seconds(30);
/// How often members may be replaced within the window of a storm: a deployment, and its rollback.
pub(crate) const MAX_DEPLOYMENTS: usize = 2;

// Incidents

/// The `for` and the `keep_firing_for` of the shipped alert. An incident is what would be one page.
pub(crate) const PAGES_AFTER: Duration = seconds(120);
pub(crate) const REOPENS_WITHIN: Duration = seconds(300);
/// How long a group that was late must stay on time to have recovered, unless it catches up. The age falls with each commit
/// of a batch, and most batches take less.
pub(crate) const RECOVERS_AFTER: Duration = seconds(60);
/// How long a group that vanished while it was critical is reported: until someone has come to work.
pub(crate) const VANISHED_FOR: Duration = seconds(24 * 3600);
/// How long a new verdict must hold before it is an event.
pub(crate) const EVENT_AFTER: Duration = seconds(5);

// Changes and advice

/// Rebalances that follow each other this closely are one change. A rollout waits for each pod to be ready.
pub(crate) const MAX_GAP_WITHIN_ROLLOUT: Duration = seconds(90);
/// The time within which a lag should be gone, by default.
pub const DRAIN_WITHIN: Duration = Duration::from_secs(1800);
/// How long before an incident a change may have caused it.
pub(crate) const CHANGE_LEAD: Duration = seconds(900);
/// The longest time over which the throughput before a change is measured.
pub(crate) const BEFORE_CHANGE: Duration = seconds(600);
/// A lag of fewer records says too little about capacity.
pub(crate) const SMALLEST_BACKLOG: u128 = 50;
/// The smallest growth of the members whose effect stands out from the noise of the rates, and the share of that growth
/// that the throughput must follow.
pub(crate) const MEASURABLE_GROWTH: f64 = 1.0 / 3.0;
pub(crate) const SCALES: f64 = 1.0 / 3.0;
/// Output has fallen beyond the noise of its rate if it is below this share of what it was.
pub(crate) const OUTPUT_FELL_CLEARLY: f64 = 0.81;
/// A group's input or output has risen if it is this many times what it was.
pub(crate) const RATE_ROSE: f64 = 1.1;
/// A member is slow below this share of its peers' speed, or of its own before.
pub(crate) const SLOWER: f64 = 0.65;
/// A hot partition receives this many times the mean of the group's other partitions.
pub(crate) const HOT: f64 = 1.5;
/// It also has at least this share of the lag.
pub(crate) const HOT_LAG_SHARE: f64 = 0.2;
/// A member seems to have stopped, not slowed down, if it has been silent for this share of its backlog's age.
pub(crate) const MOSTLY_SILENT: f64 = 0.8;

// The model of progress

/// The least time between two samples, except for the newest. It is just under two default commit intervals.
pub(crate) const SAMPLE_SPACING: Duration = Duration::from_millis(9500);
/// The most samples of a consumer with a backlog (ten minutes), and of one without (one window and a spare).
pub(crate) const MAX_SAMPLES: usize = 64;
pub(crate) const MAX_SAMPLES_CAUGHT_UP: usize = 6;
/// The number of samples whose median gives the commit cycle, so that two odd ones do not count.
pub(crate) const CYCLE_SAMPLES: usize = 5;
/// A consumer that keeps up may be this many seconds behind the log end when it commits.
pub(crate) const LATENCY_SECONDS: f64 = 2.0;
/// A batch may be this many times as large, or take as many times as long, as the ones before.
pub(crate) const BATCH_MARGIN: f64 = 1.25;
/// A consumer that commits rarely is behind once it reads less than this share of its input.
pub(crate) const FALLS_BEHIND: f64 = 0.7;
/// A late commit follows no pause if it has this share of the pace before it: its batch was larger.
pub(crate) const KEPT_PACE: f64 = 0.6;
/// A consumer was busy if this share of what it read had been waiting.
pub(crate) const BUSY_SHARE: f64 = 0.9;
/// Two rates that differ by less than this share are the same to a short window.
pub(crate) const RATE_NOISE: f64 = 0.1;
/// The largest share of a lag that counts as processed but not committed, so that some backlog always remains.
pub(crate) const MAX_UNCOMMITTED: f64 = 0.9;
/// The length of a window after a change (six default commits), and the length at which it stops growing.
pub(crate) const RECENT_WINDOW: Duration = seconds(28);
pub(crate) const LONGEST_WINDOW: Duration = seconds(180);
/// A lag that is said to fall must be lower than it was this long ago.
pub(crate) const FALLS_WITHIN: Duration = seconds(90);
/// The fewest commits in a window that is shorter than [`RECENT_WINDOW`].
pub(crate) const MIN_COMMITS: u32 = 3;
/// A window stops at a step whose rate differs by the first share, or where its whole differs from its recent part by
/// the second.
pub(crate) const CHANGE_OF_PACE: (f64, f64) = (0.15, 0.03);
/// Random arrivals stay within this many standard deviations.
pub(crate) const CHANCE: f64 = 3.0;
/// A step with this many times the input of the window after it is a burst.
pub(crate) const BURST: f64 = 3.0;
/// A burst begins where the input goes from below the first share of its mean to above the second.
pub(crate) const BURST_EDGE: (f64, f64) = (0.7, 1.4);
/// How many bursts of input, or pauses of the consumer, make a pattern.
pub(crate) const MIN_BURSTS: usize = 2;
pub(crate) const MIN_PAUSES: usize = 3;
/// How many samples back a swing of the commits counts, and the margin on it.
pub(crate) const JITTER: (usize, f64) = (16, 1.5);
/// No throughput is known more exactly than this share.
pub(crate) const MIN_RATE_ERROR: f64 = 0.01;
/// A plan counts on an unmeasured member to be as fast as the slowest measured one, within these shares of the median.
pub(crate) const UNMEASURED: (f64, f64) = (0.75, 0.9);
/// Commits that may be a batch ahead show a capacity only over this many batches. The error is then at most a fifth.
pub(crate) const BATCHES_FOR_CAPACITY: f64 = 5.0;
/// How long a capacity counts after the backlog that showed it.
pub(crate) const CAPACITY_LIFETIME: Duration = seconds(1800);
