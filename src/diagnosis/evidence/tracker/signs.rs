//! The values that the tracker returns for a partition.
//!
//! # Terms
//!
//! - **age, time lag**: the time since the log end passed the commit. It is a lower bound (`≥`) if the record is older
//!   than the history or was written in an outage. Without a commit, records count from when lagtop first saw the
//!   partition, or from the log start if it has no owner or the group is known to start there.
//!   Lag ÷ write rate is no age: "behind by about 9m".
//! - **patience**: when a commit is overdue: six pauses, between 1 and 5 min, and at least two. It is 5 min while no
//!   rhythm is known, 15 s more before the first commit, and 11 min after the first commit of a standalone consumer. It
//!   also covers a long batch, and two of the longest in this backlog up to 11 min, and starts over for the first new
//!   owner, and for one that takes over from a working owner.
//! - **long batch**: what waited after the last commit, at the member's throughput: for Java, kafka-python and unknown
//!   clients at most 500 records and 5 min, for kafkajs one partition's records and 11 min, and for franz-go all
//!   records and 11 min.
//! - **passed over**: the owner has read records that arrived after the partition stopped, from two fetches. A
//!   rebalance starts that count over, but only for 11 min. This holds until the commit moves.
//! - **rates**: measured per member from commit to commit, so the sawtooth of the lag is not in them. The window is
//!   about 30 s, and up to 3 min with a steady backlog. It starts over after a pause, an outage, a rewind, a leap or a
//!   new assignment, and covers whole periods of recurring bursts.
//! - **trend**: input − throughput, if that exceeds its error. It serves forecasts. A fall ends when the lag has not
//!   fallen in 90 s, a commit takes longer than those that showed it, or the owner gets more partitions. A group has
//!   the trend of the member that is worst off.
//! - **capacity**: the throughput in the latest window that the member spent on a backlog. It expires after 30 min, or
//!   when the member exceeds it. A member that keeps up, or may wait on purpose, has only a lower bound. Commits of
//!   Java's KIP-848 client may be a batch ahead, so lagtop takes their median pace over at least five.
//! - **drain range**: the drain time at both ends of the trend's error: at least 5 %, and 40 % for a capacity that is
//!   not measured now. The time is withheld beyond 50 %, if the trend contradicts it, and while a partition without a
//!   commit waits its turn. The range also allows for input that wanders by a tenth.

use std::time::Duration;

use crate::diagnosis::evidence::{Direction, LossDeadline, Rate};
use crate::model::figures::count;
use crate::model::{At, Wall};

/// Whether a consumer's records will be within the user's limit by the end of `--drain-within`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum CatchUpForecast {
    /// The records will still be late, or there is no forecast.
    #[default]
    No,
    Narrowly,
    Surely,
}

/// What the commits of a partition show about its consumer.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
#[allow(clippy::struct_excessive_bools)] // each is a fact of its own
pub struct CommitSigns {
    /// How long lagtop has watched both the commit and the log end offset.
    pub watched: Duration,
    /// An upper bound on how long the owner has gone without a commit while it had records to read.
    pub silent: Duration,
    /// How long a commit may take before it is overdue.
    pub patience: Duration,
    /// Whether the committed offset changed recently, meaning within the time after which a commit is overdue.
    pub moves: bool,
    /// Whether lagtop has ever seen the commit move.
    pub has_moved: bool,
    /// Whether the same offset was committed again within the time after which a commit is overdue. Only
    /// `__consumer_offsets` shows this.
    pub repeats: bool,
    /// Whether the partition's owner advanced the commit of any of its partitions within the time after which a commit
    /// is overdue.
    pub owner_moves: bool,
    /// Whether the committed offset changed recently while the partition was unassigned, which reveals a consumer that
    /// assigns partitions itself.
    pub unheld: bool,
    /// Whether a consumer that is not a member has moved the commit at any time since the partition became unassigned.
    pub alone: bool,
    /// Whether this partition is only queued behind its owner's other partitions: the owner commits those, and shows no
    /// sign of skipping this one.
    pub in_turn: bool,
    /// The trend of the partition's backlog, which is usually the trend of its owner's total lag; `None` without a
    /// backlog.
    pub owner_trend: Option<Direction>,
    /// How the age of the partition's oldest unread record develops; `None` without a backlog.
    pub age_trend: Option<AgeTrend>,
    /// How long the committed offset has been unchanged despite unread records, under any owner. Time in which the
    /// owner worked on older records of other partitions is excluded.
    pub stalled_for: Duration,
    /// How many new owners the partition has had since its commit last moved.
    pub new_owners: u8,
    /// How many owners in a row left the group at this commit, if they are in a crash loop.
    pub crash_loop: Option<usize>,
    /// The time from run to run, if the group is a job that comes and goes.
    pub run_period: Option<Duration>,
    pub duty: Duty,
    /// Whether the group was ever seen with a commit, in any partition.
    pub group_committed: bool,
    /// Whether lagtop fetched at the committed offset and found a real record, as opposed to a transaction marker. For
    /// a lag of one record this is false if the group has ever committed a log end offset, which rules out an
    /// off-by-one bug.
    pub record_found: bool,
    /// Whether lagtop is about to fetch at the committed offset. Until then, it is unknown whether any record waits.
    pub awaits_fetch: bool,
    /// The last gap in lagtop's reads of the commit, if that gap falls within the partition's time lag.
    pub away: Option<Away>,
    /// Whether records arrived in the log within [`ARRIVES`](crate::diagnosis::tuning::ARRIVES).
    pub arrives: bool,
    pub rewound: Option<Rewound>,
    /// The records that the partition has lost, if its commit has passed some of them recently.
    pub skipped: Option<Skip>,
    /// When retention begins to delete unread records; `None` without a backlog, and once it has passed the commit.
    pub loss_deadline: Option<LossDeadline<At>>,
}

impl CommitSigns {
    /// How long until the deadline, if it has a time.
    pub(crate) fn time_to_loss(&self, now: At) -> Option<Duration> {
        Some(self.loss_deadline?.time()?.since(now))
    }

    /// Whether the partition has an owner that still commits.
    pub(crate) fn is_alive(&self) -> bool {
        self.repeats || self.owner_moves
    }

    /// The last rewind, if the commit keeps returning to that offset.
    pub(crate) fn repeated_rewind(&self) -> Option<Rewound> {
        self.rewound.filter(|rewind| rewind.is_repeated)
    }
}

/// How the age of a partition's oldest record develops.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AgeTrend {
    /// The age rose while the owner's backlog grew, and has neither fallen nor levelled off since.
    Growing,
    /// For a while, records have been committed at about this age.
    Steady(Duration),
    /// The time lag is at most slightly above this peak, which the group has recovered from twice before.
    Usual(Duration),
    /// The age shows no clear trend yet.
    Unsettled,
}

/// Whether a group is meant to be on time in a partition. `tracker/duty.rs` decides that.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Duty {
    /// The user has named the group, or lagtop has seen it run. Its stop pages.
    #[default]
    InService,
    /// In service, but never seen on time. It is spared while its age is constant, or its backlog drains within a day.
    AlwaysLate {
        is_spared: bool,
    },
    /// In service, but it has dropped this topic, which never pages.
    Unsubscribed,
    /// It stopped within the day before lagtop began, or at an unknown time. Such groups share an alert.
    FoundStopped,
    Dormant(Dormancy),
}

impl Duty {
    pub(crate) fn dormancy(self) -> Option<Dormancy> {
        if let Self::Dormant(dormancy) = self { Some(dormancy) } else { None }
    }

    pub(crate) fn is_dormant(self) -> bool {
        self.dormancy().is_some()
    }
}

/// Why nobody is expected to start a group again.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Dormancy {
    /// It had stopped over a day before lagtop began, and has been stopped for at least this long.
    StoppedFor(Duration),
    /// It ran once and briefly, or the group of a newer instance has taken over.
    Leftover,
    /// A console consumer generated its id.
    Console,
}

/// A commit that leapt over records that no consumer read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Skip {
    pub records: u64,
    pub cause: SkipCause,
    /// When lagtop saw the commit skip the records.
    pub at: At,
}

/// Why a commit skipped records.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum SkipCause {
    /// Retention deleted the records before the consumer read them.
    Retention,
    /// The commit moved while the group had no members, or a consumer without a commit started at the end.
    Reset,
    /// The commit moved far faster than its consumer can read.
    Leap,
    /// The log was truncated or replaced: its end went unread, or an old commit passed new records.
    Truncation,
}

impl SkipCause {
    pub(crate) const ALL: [Self; 4] = [Self::Retention, Self::Reset, Self::Leap, Self::Truncation];

    /// A phrase that says how this many records were skipped.
    pub(crate) fn describe(self, records: u128) -> String {
        let records = if records == 1 { "1 record".to_owned() } else { format!("{} records", count(records)) };
        match self {
            Self::Retention => format!("fell off the log and skipped {records}"),
            Self::Reset => format!("an offset reset skipped {records}"),
            Self::Leap => format!("a commit leapt over {records}"),
            Self::Truncation => format!("a truncated log cost it {records}"),
        }
    }

    /// The name in JSON and in metrics.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Retention => "retention",
            Self::Reset => "reset",
            Self::Leap => "leap",
            Self::Truncation => "truncation",
        }
    }
}

/// The rates of one partition.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub struct PartitionRates {
    pub written: Option<Rate>,
    pub consumed: Option<Rate>,
    /// Whether the lag consists only of records that wait for the next regular commit, and so is no backlog.
    pub in_flight: bool,
    /// The number of records in two commits of average size; `None` if there are too few commits.
    pub two_steps: Option<u64>,
    /// The records of a backlog that the consumer has probably processed since its last commit.
    pub uncommitted: u64,
    /// Whether the partition's consumer commits rarely, and its next commit is not late yet.
    pub awaits_commit: bool,
    /// For a consumer that commits rarely, the records that arrived within one commit interval after its last commit.
    /// Nothing shows yet whether they were read.
    pub since_commit: u64,
    /// The lowest throughput of the partition's owner during this backlog, in records per second.
    pub slowest: Option<f32>,
    /// The lowest throughput of the previous owner during this backlog, in records per second.
    pub slowest_before: Option<f32>,
}

impl PartitionRates {
    /// How many of the partition's `unread` records its consumer still has to process. The others only await a commit.
    pub(crate) fn backlog_among(&self, unread: u64) -> u64 {
        if self.in_flight { 0 } else { unread.saturating_sub(self.uncommitted) }
    }
}

/// A commit as lagtop saw it.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Committed {
    pub offset: i64,
    /// The timestamp of the commit's record, by the coordinator's clock; `None` if only polls saw the commit.
    pub recorded: Option<Wall>,
    /// When lagtop last confirmed that this was the newest commit.
    pub seen: At,
    /// In a replay of the past, the commits since the previous replayed moment; `None` in a live poll.
    pub since: Option<Between>,
}

/// A summary of a partition's commits between two replayed moments of the past.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Between {
    pub count: u32,
    /// The longest time that the commit took to advance.
    pub pause: Duration,
}

/// A commit that moved back, so that the group reads the records in between again.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Rewound {
    pub from: i64,
    pub to: i64,
    /// When lagtop saw the commit move back.
    pub at: At,
    /// Whether the rewind before it led to the same offset. The commit's advances then show no recovery.
    pub is_repeated: bool,
}

/// An outage: a time in which lagtop could not read the group's commits. `since` is how long ago it ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Away {
    pub time: Duration,
    pub since: Duration,
}
