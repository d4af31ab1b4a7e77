//! A partition of a group in a fifth of the room of its view. Nothing is lost but its judgement, and what the layout has.

use std::num::NonZero;
use std::time::Duration;

use crate::health::verdict::CommitSigns;
use crate::health::{AgeTrend, Direction, Dormancy, Judgement, PartitionLag, Rate, TimeLag};
use crate::model::At;
use crate::monitor::layout::{PartitionLayout, TopicLayout};
use crate::monitor::view::{PartitionRates, PartitionView};

#[derive(Debug, Clone, PartialEq)]
#[allow(clippy::large_enum_variant, reason = "nearly all rows are plain")]
pub(super) enum PackedRow {
    Plain(PlainRow),
    /// Its lag is not known, or something rare has happened to it.
    Whole(Box<PartitionView>),
}

/// The fields are those of [`PartitionView`], [`CommitSigns`] and [`PartitionRates`].
#[derive(Debug, Clone, PartialEq)]
#[allow(clippy::struct_excessive_bools)] // each is a fact of its own
pub(super) struct PlainRow {
    commit: i64,
    start: Option<Count>,
    end: i64,
    end_at: At,
    stable: Option<Count>,
    lag: u64,
    control_record: bool,
    time_lag: PackedAge,
    direction: Direction,
    /// Written and consumed records per second. A rate without a window is unknown.
    rates: [f64; 2],
    windows: [Option<Millis>; 2],
    in_flight: bool,
    two_steps: Option<Count>,
    awaits_commit: bool,
    watched_ns: u64,
    silent: Millis,
    patience_ns: u64,
    stalled_for: Millis,
    moves: bool,
    has_moved: bool,
    repeats: bool,
    owner_moves: bool,
    unheld: bool,
    alone: bool,
    in_turn: bool,
    new_owners: u8,
    group_committed: bool,
    record_found: bool,
    arrives: bool,
    backlog: Option<Box<Backlog>>,
}

/// The fields that a partition which keeps up lacks.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
struct Backlog {
    doubtful: u64,
    may_wait: bool,
    owner_trend: Option<Direction>,
    age_trend: Option<AgeTrend>,
    dormancy: Option<Dormancy>,
    uncommitted: u64,
    since_commit: u64,
    slowest: Option<f32>,
    slowest_before: Option<f32>,
}

/// An offset or a number of records. It is stored plus one, so that `None` takes no room of its own.
#[derive(Debug, Clone, Copy, PartialEq)]
struct Count(NonZero<u64>);

impl Count {
    fn of(count: impl TryInto<u64>) -> Option<Self> {
        NonZero::<u64>::MIN.checked_add(count.try_into().ok()?).map(Self)
    }

    fn get(self) -> u64 {
        self.0.get() - 1
    }
}

/// Milliseconds, stored in the same way.
#[derive(Debug, Clone, Copy, PartialEq)]
struct Millis(NonZero<u32>);

impl Millis {
    /// `None` if something would be lost.
    fn of(time: Duration) -> Option<Self> {
        let whole = u32::try_from(time.as_secs()).ok()?.checked_mul(1000)?.checked_add(time.subsec_millis())?;
        time.subsec_nanos().is_multiple_of(1_000_000).then_some(Self(NonZero::<u32>::MIN.checked_add(whole)?))
    }

    fn get(self) -> Duration {
        Duration::from_millis(u64::from(self.0.get() - 1))
    }
}

#[derive(Debug, Clone, Copy, PartialEq)]
enum PackedAge {
    None,
    Known { time: Millis, error: Millis },
    MoreThan(Millis),
    Unknown,
}

impl PackedRow {
    pub(super) fn of(row: &PartitionView) -> Self {
        let whole = || Self::Whole(Box::new(PartitionView { judgement: Judgement::default(), ..row.clone() }));
        PlainRow::of(row).map_or_else(whole, Self::Plain)
    }

    pub(super) fn unpack(&self, topic: &TopicLayout, partition: PartitionLayout) -> PartitionView {
        match self {
            Self::Plain(row) => row.unpack(topic, partition),
            Self::Whole(row) => PartitionView::clone(row),
        }
    }
}

impl PlainRow {
    /// The patterns name every field, so that a new one cannot be forgotten.
    fn of(row: &PartitionView) -> Option<Self> {
        let PartitionView {
            topic: _,
            judgement: _,
            partition: _,
            commit: Some(commit),
            start,
            end: Some(end),
            end_at: Some(end_at),
            is_unpaired: false,
            stable,
            open_transaction: 0,
            open_for: TimeLag::None,
            lag: PartitionLag::Known(lag),
            doubtful,
            without_records: 0,
            control_record,
            time_lag,
            direction,
            may_wait,
            ref signs,
            unresolved: None,
            share: None,
            owner: _,
            denied: false,
            subscribed: _,
            leader: _,
            ref rates,
        } = *row
        else {
            return None;
        };
        let CommitSigns {
            watched,
            silent,
            patience,
            moves,
            has_moved,
            repeats,
            owner_moves,
            unheld,
            alone,
            in_turn,
            owner_trend,
            age_trend,
            stalled_for,
            new_owners,
            crash_loop: None,
            run_period: None,
            dormancy,
            group_committed,
            record_found,
            away: None,
            arrives,
            rewound: None,
            skipped: None,
            time_to_loss: None,
        } = *signs
        else {
            return None;
        };
        let PartitionRates {
            written,
            consumed,
            in_flight,
            two_steps,
            uncommitted,
            awaits_commit,
            since_commit,
            slowest,
            slowest_before,
        } = *rates;
        let backlog = Backlog {
            doubtful,
            may_wait,
            owner_trend,
            age_trend,
            dormancy,
            uncommitted,
            since_commit,
            slowest,
            slowest_before,
        };
        let (start, stable) = (start.map(Count::of), stable.map(Count::of));
        let (two_steps, windows) =
            (two_steps.map(Count::of), [written, consumed].map(|rate| rate.map(|it| Millis::of(it.window))));
        if [start, stable, two_steps].contains(&Some(None)) || windows.contains(&Some(None)) {
            return None;
        }
        Some(Self {
            commit,
            start: start.flatten(),
            end,
            end_at,
            stable: stable.flatten(),
            lag,
            control_record,
            time_lag: match time_lag {
                TimeLag::None => PackedAge::None,
                TimeLag::Known { time, error } => {
                    PackedAge::Known { time: Millis::of(time)?, error: Millis::of(error)? }
                }
                TimeLag::MoreThan(time) => PackedAge::MoreThan(Millis::of(time)?),
                TimeLag::Unknown => PackedAge::Unknown,
            },
            direction,
            rates: [written, consumed].map(|rate| rate.unwrap_or_default().per_second),
            windows: windows.map(Option::flatten),
            in_flight,
            two_steps: two_steps.flatten(),
            awaits_commit,
            watched_ns: watched.as_nanos().try_into().ok()?,
            silent: Millis::of(silent)?,
            patience_ns: patience.as_nanos().try_into().ok()?,
            stalled_for: Millis::of(stalled_for)?,
            moves,
            has_moved,
            repeats,
            owner_moves,
            unheld,
            alone,
            in_turn,
            new_owners,
            group_committed,
            record_found,
            arrives,
            backlog: (backlog != Backlog::default()).then(|| Box::new(backlog)),
        })
    }

    fn unpack(&self, topic: &TopicLayout, partition: PartitionLayout) -> PartitionView {
        let Self {
            control_record,
            direction,
            in_flight,
            awaits_commit,
            moves,
            has_moved,
            repeats,
            owner_moves,
            unheld,
            alone,
            in_turn,
            new_owners,
            group_committed,
            record_found,
            arrives,
            ..
        } = *self;
        let Backlog {
            doubtful,
            may_wait,
            owner_trend,
            age_trend,
            dormancy,
            uncommitted,
            since_commit,
            slowest,
            slowest_before,
        } = self.backlog.as_deref().copied().unwrap_or_default();
        let [written, consumed] =
            [0, 1].map(|index| Some(Rate { per_second: self.rates[index], window: self.windows[index]?.get() }));
        let [start, stable] = [self.start, self.stable].map(|offset| Some(offset?.get().cast_signed()));
        let [watched, patience] = [self.watched_ns, self.patience_ns].map(Duration::from_nanos);
        let two_steps = self.two_steps.map(Count::get);
        PartitionView {
            topic: topic.name.clone(),
            partition: partition.number,
            commit: Some(self.commit),
            start,
            end: Some(self.end),
            end_at: Some(self.end_at),
            stable,
            open_for: TimeLag::None,
            lag: PartitionLag::Known(self.lag),
            doubtful,
            control_record,
            time_lag: match self.time_lag {
                PackedAge::None => TimeLag::None,
                PackedAge::Known { time, error } => TimeLag::Known { time: time.get(), error: error.get() },
                PackedAge::MoreThan(time) => TimeLag::MoreThan(time.get()),
                PackedAge::Unknown => TimeLag::Unknown,
            },
            direction,
            may_wait,
            signs: CommitSigns {
                watched,
                silent: self.silent.get(),
                patience,
                moves,
                has_moved,
                repeats,
                owner_moves,
                unheld,
                alone,
                in_turn,
                owner_trend,
                age_trend,
                stalled_for: self.stalled_for.get(),
                new_owners,
                dormancy,
                group_committed,
                record_found,
                arrives,
                ..CommitSigns::default()
            },
            owner: partition.owner(),
            subscribed: topic.subscribed,
            leader: partition.leader,
            rates: PartitionRates {
                written,
                consumed,
                in_flight,
                two_steps,
                uncommitted,
                awaits_commit,
                since_commit,
                slowest,
                slowest_before,
            },
            ..PartitionView::default()
        }
    }
}
