//! A partition of a group in a quarter of the room of its view. Nothing is lost but its topic and its judgement.

use std::time::Duration;

use crate::health::verdict::CommitSigns;
use crate::health::{AgeTrend, Direction, Dormancy, Judgement, PartitionLag, Rate, TimeLag};
use crate::model::{At, Name};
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
    partition: i32,
    commit: i64,
    start: Option<i64>,
    end: i64,
    end_at: At,
    stable: Option<i64>,
    lag: u64,
    control_record: bool,
    time_lag: PackedAge,
    direction: Direction,
    owner: Option<u32>,
    subscribed: Option<bool>,
    leader: i32,
    written: Option<(f64, Millis)>,
    consumed: Option<(f64, Millis)>,
    in_flight: bool,
    two_steps: Option<u64>,
    awaits_commit: bool,
    watched: Duration,
    silent: Millis,
    patience: Duration,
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

#[derive(Debug, Clone, Copy, PartialEq)]
struct Millis(u32);

impl Millis {
    /// `None` if something would be lost.
    fn of(time: Duration) -> Option<Self> {
        let whole = u32::try_from(time.as_secs()).ok()?.checked_mul(1000)?.checked_add(time.subsec_millis())?;
        time.subsec_nanos().is_multiple_of(1_000_000).then_some(Self(whole))
    }

    fn get(self) -> Duration {
        Duration::from_millis(self.0.into())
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

    pub(super) fn unpack(&self, topic: &Name) -> PartitionView {
        match self {
            Self::Plain(row) => row.unpack(topic),
            Self::Whole(row) => PartitionView::clone(row),
        }
    }

    pub(super) fn leader(&self) -> Option<i32> {
        match self {
            Self::Plain(row) => Some(row.leader),
            Self::Whole(row) => row.leader,
        }
    }
}

impl PlainRow {
    /// The patterns name every field, so that a new one cannot be forgotten.
    fn of(row: &PartitionView) -> Option<Self> {
        let PartitionView {
            topic: _,
            judgement: _,
            partition,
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
            owner,
            denied: false,
            subscribed,
            leader: Some(leader),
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
        let rate =
            |rate: Option<Rate>| rate.map_or(Some(None), |it| Some(Some((it.per_second, Millis::of(it.window)?))));
        Some(Self {
            partition,
            commit,
            start,
            end,
            end_at,
            stable,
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
            owner: owner.map(u32::try_from).transpose().ok()?,
            subscribed,
            leader,
            written: rate(written)?,
            consumed: rate(consumed)?,
            in_flight,
            two_steps,
            awaits_commit,
            watched,
            silent: Millis::of(silent)?,
            patience,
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

    fn unpack(&self, topic: &Name) -> PartitionView {
        let Self {
            partition,
            start,
            stable,
            control_record,
            direction,
            subscribed,
            in_flight,
            two_steps,
            awaits_commit,
            watched,
            patience,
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
        let [written, consumed] = [self.written, self.consumed]
            .map(|it| it.map(|(per_second, window)| Rate { per_second, window: window.get() }));
        PartitionView {
            topic: topic.clone(),
            partition,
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
            owner: self.owner.map(|owner| owner as usize),
            subscribed,
            leader: Some(self.leader),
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
