//! The values that the tracker returns for a partition.
//!
//! # Terms
//!
//! docs/reference/health-rules.md has them in short.
//!
//! - **age, time lag**: the time since the log end passed the commit. It is a lower bound (`≥`) if the record is older
//!   than the history or was written in an outage. Without a commit, records count from when lagtop first saw the
//!   partition, or from the log start if it has no owner. Lag ÷ write rate is no age: "behind by about 9m".
//! - **patience**: when a commit is overdue: six pauses, between 1 and 5 min, and at least two. It is 5 min while no
//!   rhythm is known, 15 s more before the first commit, and 11 min after the first commit of a standalone consumer. It
//!   also covers a long batch, and two of the longest in this backlog up to 11 min, and starts over for the first new
//!   owner.
//! - **long batch**: what waited after the last commit, at the member's throughput: for Java, kafka-python and unknown
//!   clients at most 500 records and 5 min, for kafkajs one partition's records and 11 min.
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

use serde::{Deserialize, Serialize};

use crate::evidence::{Direction, Rate};
use crate::model::figures::count;
use crate::model::{At, Wall};

/// What the commit of a partition shows about its consumer.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[allow(clippy::struct_excessive_bools)] // each is a fact of its own
pub struct CommitSigns {
    /// How long lagtop has watched both the commit and the log end offset.
    pub watched: Duration,
    /// How long the next commit has been due, at most.
    pub silent: Duration,
    /// How long a commit may take before it is overdue.
    pub patience: Duration,
    /// Whether the commit moved within `patience`.
    pub moves: bool,
    /// Whether it was ever seen to move.
    pub has_moved: bool,
    /// Whether the same offset was committed again within `patience`. Only `__consumer_offsets` shows this.
    pub repeats: bool,
    /// Whether the owner moved the commit of any of its partitions within `patience`.
    pub owner_moves: bool,
    /// Whether the commit moved within `patience` while the partition was unassigned. That is a consumer that assigns
    /// itself.
    pub unheld: bool,
    /// The same, at any time since the partition is unassigned.
    pub alone: bool,
    /// Whether this partition waits its turn: its owner advances others, and has not passed it over.
    pub in_turn: bool,
    /// The trend of its backlog, which is mostly that of its owner's total; `None` if it has no backlog.
    pub owner_trend: Option<Direction>,
    /// How the age of its oldest record develops; `None` if it has no backlog.
    pub age_trend: Option<AgeTrend>,
    /// How long the commit has stood still although records wait, under whatever owner. Waiting in turn does not count.
    pub stalled_for: Duration,
    /// How many new owners it has had since its commit last moved.
    pub new_owners: u8,
    /// How many owners in a row left the group at this commit, if they are in a crash loop.
    pub crash_loop: Option<usize>,
    /// The time from run to run, if the group is a job that comes and goes.
    pub run_period: Option<Duration>,
    /// Set if nobody uses the group any more.
    pub dormancy: Option<Dormancy>,
    /// Whether the group was ever seen with a commit, in any partition.
    pub group_committed: bool,
    /// Whether lagtop read at the commit and found a record. Not for the last record of a log, once the group has shown
    /// that its commits are not one too low.
    pub record_found: bool,
    /// The outage within the time lag, if there was one.
    pub away: Option<Away>,
    /// Whether records arrived in the log within [`ARRIVES`](crate::tuning::ARRIVES).
    pub arrives: bool,
    pub rewound: Option<Rewound>,
    /// The last leap of the commit, if it is recent.
    pub skipped: Option<Skip>,
    /// How long until retention reaches the commit.
    pub time_to_loss: Option<Duration>,
}

impl CommitSigns {
    /// Whether the partition has an owner that still commits.
    pub fn is_alive(&self) -> bool {
        self.repeats || self.owner_moves
    }
}

/// How the age of a partition's oldest record develops.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum AgeTrend {
    /// It rose while its owner's backlog grew, which has neither turned nor settled since.
    Growing,
    /// Commits have come this long after their records for a while.
    Steady(Duration),
    /// It is not far beyond this peak, which the group has come back from twice.
    Usual(Duration),
    Unsettled,
}

/// Why a group counts as given up.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Dormancy {
    /// It has had no members or commits for this long.
    Unused(Duration),
    /// Its id was generated for one run.
    Throwaway,
}

/// A commit that leapt over records that no consumer read.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Skip {
    pub records: u64,
    pub cause: SkipCause,
    /// When lagtop saw it.
    pub at: At,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum SkipCause {
    /// The consumer had fallen off the start of the log.
    Retention,
    /// The commit moved while the group had no members.
    Reset,
    /// It moved far faster than its consumer was seen to read. A sudden recovery looks the same.
    Leap,
}

impl SkipCause {
    pub(crate) const ALL: [Self; 3] = [Self::Retention, Self::Reset, Self::Leap];

    /// What happened to this many records.
    pub(crate) fn describe(self, records: u128) -> String {
        let records = if records == 1 { "1 record".to_owned() } else { format!("{} records", count(records)) };
        match self {
            Self::Retention => format!("fell off the log and lost {records}"),
            Self::Reset => format!("an offset reset skipped {records}"),
            Self::Leap => format!("a commit leapt over {records}: skipped, or a sudden recovery"),
        }
    }

    /// The name in JSON and in metrics.
    pub fn name(self) -> &'static str {
        match self {
            Self::Retention => "retention",
            Self::Reset => "reset",
            Self::Leap => "leap",
        }
    }
}

/// The rates of one partition.
#[derive(Debug, Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
pub struct PartitionRates {
    pub written: Option<Rate>,
    pub consumed: Option<Rate>,
    /// The lag is in flight between two commits: there is no backlog.
    pub in_flight: bool,
    /// The records in two mean steps from commit to commit. `None` if no rhythm is known.
    pub two_steps: Option<u64>,
    /// The records of a backlog that the consumer has probably processed since its last commit.
    pub uncommitted: u64,
    /// Its consumer commits rarely, and the next commit is not late.
    pub awaits_commit: bool,
    /// The records that arrived within such a cycle after the last commit. Nothing shows yet whether they were read.
    pub since_commit: u64,
    /// The lowest throughput of its owner during this backlog, and of the owner before, in records per second.
    pub slowest: Option<f32>,
    pub slowest_before: Option<f32>,
}

/// A commit as lagtop saw it.
#[derive(Debug, Clone, Copy)]
pub struct Committed {
    pub offset: i64,
    /// The time of its record, by the coordinator's clock; `None` if only polls saw the commit.
    pub recorded: Option<Wall>,
    /// When lagtop last saw that it was the newest one.
    pub seen: At,
    /// What happened since the last look, if that is known from the past. `None` means that lagtop watched.
    pub since: Option<Between>,
}

/// The commits between two looks into the past.
#[derive(Debug, Clone, Copy, Default)]
pub struct Between {
    pub count: u32,
    /// The longest time that it took to move on.
    pub pause: Duration,
}

/// A commit that moved back, so that the group reads the records in between again.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rewound {
    pub from: i64,
    pub to: i64,
    /// When lagtop saw it.
    pub at: At,
}

/// An outage: a time in which lagtop could not read the group's commits. `since` is how long ago it ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Away {
    pub time: Duration,
    pub since: Duration,
}
