//! The search for the past of one log. A broker finds records by their timestamps, and each answer shows where the log
//! ended at that time. This file decides which times to ask for, and what the answers mean. It makes no calls.

use std::collections::BTreeMap;
use std::time::Duration;

use super::COMMITS;
use crate::input::kafka::{Timed, TimedRecord};
use crate::model::input_rise::InputRise;
use crate::model::{NoPast, Wall};

const fn minutes(count: u64) -> Duration {
    Duration::from_secs(60 * count)
}

/// How many times in a row the age of a commit is narrowed down, at most.
pub(super) const ROUNDS: usize = 8;
/// How long ago each log's end is asked for.
const AGES: [Duration; 5] = [minutes(1), minutes(2), minutes(5), minutes(15), minutes(60)];
/// The same for a log whose readers may keep up. Their records wait for one or two default commit intervals.
const RECENT_AGES: [Duration; 3] = [Duration::from_secs(4), Duration::from_secs(8), Duration::from_secs(12)];
/// The day counts from the first poll, and a search may wait in a queue after that.
const OVER_A_DAY: Duration = minutes(24 * 60 + 5);
/// The first record of a log is the first since this time. Negative timestamps ask a broker for other things.
const BEGINNING: Wall = Wall(0);
/// The age of a record is known well enough if the error is no longer than this, or than the age divided by
/// [`AGE_TOLERANCE_DIVISOR`].
const AGE_TOLERANCE: Duration = Duration::from_secs(2);
const AGE_TOLERANCE_DIVISOR: u32 = 20;
/// Splitting an interval of times takes this as the age at which steps in seconds become steps in percent.
const EVEN: f64 = 40.0;

/// A thorough search splits no gap that is this short.
const RISE_PRECISION: Duration = Duration::from_secs(7);
/// Ahead of a commit, it leaves no gap longer than the commit's age divided by this.
const GAPS_PER_AGE: u32 = 10;
/// It splits at most so many gaps of one log at a time, the oldest first.
const MAX_GAPS_PER_ROUND: usize = 4;
/// How many such gaps a first search dates ahead of a commit if answers are slow. A consumer crosses them in about half
/// a minute, and a thorough search at a second for each answer takes as long.
const GAPS_AHEAD: u32 = 4;
/// Those gaps are no shorter than this, which is within a tenth of the default limit.
const MIN_GAP_AHEAD: Duration = Duration::from_secs(5);

/// A timestamp that is further ahead of our clock shows that the producer's clock cannot be trusted.
const AHEAD: Duration = Duration::from_secs(10);
/// A record that was just written has a timestamp no older than this, or its topic is a copy of old records.
const LATE: Duration = Duration::from_secs(60);
/// Timestamps are out of order if so many records follow the one with the newest timestamp, and at least a tenth of
/// those that the last hour brought. Producers that write at the same time cause far smaller steps back.
const DISORDER: i64 = 10_000;

/// How the interval is narrowed in which the record at a commit was written.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Narrowing {
    /// Halves it. The samples that this leaves also date the earlier and the later commits.
    FewLookups,
    /// Asks just before and after the time that an even input suggests, which usually ends the search. It also splits
    /// the interval in three, in case the input was not even, and dates the records that the commit will pass next.
    FewRounds,
}

/// What is known of one log's past.
#[derive(Debug, Clone)]
pub(super) struct Search {
    /// When the search began, by our clock.
    now: Wall,
    /// The log start and end offsets, read shortly before.
    start: i64,
    end: i64,
    /// The committed offsets whose records are searched for. All are below the end.
    commits: Vec<i64>,
    /// Whether the log has all its records. Compaction removes some.
    whole: bool,
    /// The answers, by the time that was asked for.
    found: BTreeMap<Wall, Option<TimedRecord>>,
    /// The record with the newest timestamp, and whether the broker answered which one that is.
    newest: Option<TimedRecord>,
    knows_newest: bool,
    /// Set if only the seconds before this time are searched.
    just_before: Option<Wall>,
    /// Set for a thorough search, which also dates the records between the commits and this time.
    dates_until: Option<Wall>,
}

impl Search {
    /// `bounds` are the log start and end offsets. `whole` is true if the log is not compacted.
    pub(super) fn new(now: Wall, bounds: (i64, i64), commits: Vec<i64>, whole: bool) -> Self {
        let (start, end) = bounds;
        Self {
            now,
            start,
            end,
            commits,
            whole,
            found: BTreeMap::new(),
            newest: None,
            knows_newest: false,
            just_before: None,
            dates_until: None,
        }
    }

    /// Limits the search to the seconds before `time`.
    pub(super) fn only_just_before(self, time: Wall) -> Self {
        Self { just_before: Some(time), ..self }
    }

    /// Also dates the records that the commits have yet to pass, up to the time `watched_since`, and narrows down when
    /// the input rose.
    pub(super) fn thorough(self, watched_since: Wall) -> Self {
        Self { dates_until: Some(watched_since), ..self }
    }

    /// What to ask for first. All questions go out at once, since most groups keep up and would need each of them.
    pub(super) fn first(&self) -> Vec<Timed> {
        let (ages, time) = self.just_before.map_or((&AGES[..], self.now), |time| (&RECENT_AGES[..], time));
        ages.iter().map(|age| Timed::Since(time.minus(*age))).chain([Timed::Newest]).collect()
    }

    pub(super) fn take(&mut self, asked: Timed, record: Option<TimedRecord>) {
        match asked {
            Timed::Since(wall) => _ = self.found.insert(wall, record),
            Timed::Newest => (self.newest, self.knows_newest) = (record, true),
        }
    }

    /// The first questions about the log's end that got no answer. Without them, the past would seem to begin later.
    fn unanswered(&self) -> impl Iterator<Item = Timed> {
        self.first().into_iter().filter(|timed| matches!(timed, Timed::Since(wall) if !self.found.contains_key(wall)))
    }

    pub(super) fn is_answered(&self) -> bool {
        self.unanswered().next().is_none()
    }

    /// What to ask for next, to find out when the records at the commits were written. Nothing is left if that is known
    /// well enough.
    pub(super) fn next(&self, narrowing: Narrowing) -> Vec<Timed> {
        if !self.is_answered() {
            return self.unanswered().chain((!self.knows_newest).then_some(Timed::Newest)).collect();
        }
        if let Some(newest) = self.last_in_order().filter(|newest| !self.found.contains_key(&after(*newest))) {
            return vec![Timed::Since(after(newest))];
        }
        if self.flaw().is_some() || self.just_before.is_some() {
            return Vec::new();
        }
        let mut times: Vec<Wall> = self.commits.iter().flat_map(|commit| self.narrow(*commit, narrowing)).collect();
        if let Some(until) = self.dates_until {
            let ends = self.ends();
            times.extend(self.around_input_rise(&ends).into_iter().chain(self.ahead_of_commits(&ends, until)));
            times.retain(|time| !self.found.contains_key(time));
        }
        times.sort_unstable();
        times.dedup();
        times.into_iter().map(Timed::Since).collect()
    }

    /// The middles of the two gaps in which the input may have risen, unless those are short.
    fn around_input_rise(&self, ends: &[(Wall, i64)]) -> Vec<Wall> {
        let Some(InputRise { at, between, .. }) = InputRise::find(&[ends, &[(self.now, self.end)]].concat()) else {
            return Vec::new();
        };
        [(between.0, at), (at, between.1)]
            .into_iter()
            .filter_map(|(from, to)| middle_if_longer(from, to, RISE_PRECISION))
            .collect()
    }

    /// The middles of the gaps that a commit has yet to cross, where they are too long for its age.
    fn ahead_of_commits(&self, ends: &[(Wall, i64)], until: Wall) -> Vec<Wall> {
        let with_present = [ends, &[(self.now, self.end)]].concat();
        let of_gap = |pair: &[(Wall, i64)]| {
            let ((from, first), (to, last)) = (pair[0], pair[1]);
            if from >= until || first == last {
                return None;
            }
            // The nearest commit has the lowest age when it gets there.
            let commit = self.commits.iter().filter(|commit| **commit < last).max()?;
            let (passed_by, _) = with_present.iter().find(|(_, end)| end > commit)?;
            middle_if_longer(from, to, RISE_PRECISION.max(self.now.since(*passed_by) / GAPS_PER_AGE))
        };
        with_present.windows(2).filter_map(of_gap).take(MAX_GAPS_PER_ROUND).collect()
    }

    /// Times between the last at which the log had not passed `commit` and the first at which it had.
    fn narrow(&self, commit: i64, narrowing: Narrowing) -> Vec<Wall> {
        let (mut before, mut after) = (None, (self.now, self.end));
        for (asked, record) in &self.found {
            match record {
                Some(record) if record.offset == commit => return Vec::new(),
                Some(record) if record.offset < commit => before = before.max(Some((record.time, record.offset))),
                _ => after = after.min((*asked, record.map_or(self.end, |record| record.offset))),
            }
        }
        // The record is over an hour old, as that of a nightly job. The first record of the log shows how far to go back.
        let Some((low, low_offset)) = before else {
            // Where commits were left out, this still shows which of their groups stopped over a day ago.
            let yesterday = (self.commits.len() >= COMMITS).then(|| self.now.minus(OVER_A_DAY));
            let unasked = [Some(BEGINNING), yesterday].into_iter().flatten();
            return unasked.filter(|time| !self.found.contains_key(time)).collect();
        };
        let (high, high_offset) = after;
        let (younger, older) = (self.now.since(high), self.now.since(low));
        if older <= younger + age_tolerance(younger) {
            return Vec::new();
        }
        let split = |share: f64| {
            let [younger, older] = [younger, older].map(|age| age.as_secs_f64() + EVEN);
            Duration::from_secs_f64((younger * (older / younger).powf(share) - EVEN).max(0.0))
        };
        let inside = |ages: &[Duration]| -> Vec<Wall> {
            ages.iter().map(|age| self.now.minus(*age)).filter(|time| *time > low && *time < high).collect()
        };
        if narrowing == Narrowing::FewLookups {
            return inside(&[split(0.5)]);
        }
        let records = high_offset.saturating_sub(low_offset).max(1);
        let share_unread = (high_offset.saturating_sub(commit) as f64 / records as f64).clamp(0.0, 1.0);
        let likely = younger + older.saturating_sub(younger).mul_f64(share_unread);
        // A little less than half, since the tolerance is that of the younger one.
        let margin = age_tolerance(likely).mul_f64(0.48);
        let mut times = inside(&[likely.saturating_sub(margin), likely + margin, split(1.0 / 3.0), split(2.0 / 3.0)]);
        if self.dates_until.is_none() {
            times.extend(self.just_after(likely));
        }
        times
    }

    /// The times after a record of this age that have no sample nearby. A commit moves on while slow answers are awaited.
    /// Without these, it would be in a wide gap again by the time that its earlier place is dated.
    fn just_after(&self, age: Duration) -> impl Iterator<Item = Wall> {
        let step = MIN_GAP_AHEAD.max(age / (GAPS_PER_AGE + GAPS_AHEAD));
        let has_sample_nearby =
            move |time: &Wall| self.found.range(time.minus(step / 4)..=time.plus(step / 4)).next().is_some();
        let ages = (1..=GAPS_AHEAD).filter_map(move |steps| age.checked_sub(steps * step));
        ages.map(|age| self.now.minus(age)).filter(move |time| !has_sample_nearby(time))
    }

    /// The record with the newest timestamp, if so many follow it that timestamps may be out of order. Old brokers
    /// return the first record instead, so it is one only if the log has no newer record.
    fn last_in_order(&self) -> Option<TimedRecord> {
        let newest = self.newest?;
        let last_hour = self.found.range(self.now.minus(AGES[AGES.len() - 1])..).next();
        let since = last_hour.and_then(|(_, record)| record.map(|record| record.offset));
        let follow = self.end - 1 - newest.offset;
        let many = follow >= DISORDER && follow >= (self.end - since.unwrap_or(self.start)) / 10;
        let is_newest = self.found.values().flatten().all(|record| record.time <= newest.time);
        (many && is_newest).then_some(newest)
    }

    /// Why the timestamps say nothing about the past, or `None` if they do.
    pub(super) fn flaw(&self) -> Option<NoPast> {
        let ahead = |record: &TimedRecord| record.time > self.now.plus(AHEAD);
        if self.found.values().flatten().chain(&self.newest).any(ahead) {
            return Some(NoPast::Future);
        }
        if self.knows_newest && self.newest.is_none() && self.found.values().all(Option::is_none) {
            return Some(NoPast::Untimed);
        }
        // The record was written after the end was read.
        if self.newest.is_some_and(|newest| newest.offset >= self.end && newest.time < self.now.minus(LATE)) {
            return Some(NoPast::Older);
        }
        let last = self.last_in_order()?;
        (self.found.get(&after(last)) == Some(&None)).then_some(NoPast::Disordered)
    }

    /// Where the log ended at times of the past, oldest first.
    pub(super) fn ends(&self) -> Vec<(Wall, i64)> {
        let mut ends = BTreeMap::new();
        for (asked, record) in &self.found {
            let Some(TimedRecord { offset, time }) = *record else {
                ends.insert(*asked, self.end);
                continue;
            };
            // Before the first record that is left, and between two that compaction left, there may have been others.
            if self.whole && (offset > self.start || offset == 0) && *asked != BEGINNING {
                ends.insert(*asked, offset);
            }
            // The record was the first one since the time that was asked for, so the log ended there until then.
            // A record of this very moment, or from a clock that is ahead, still shows that no record came before it.
            ends.insert(time.min(Wall(self.now.0.saturating_sub(1))), offset);
            if self.commits.contains(&offset) {
                ends.insert(Wall(time.0.saturating_add(1)), offset + 1);
            }
        }
        let mut rising: Vec<(Wall, i64)> = Vec::with_capacity(ends.len());
        for (at, end) in ends {
            if at < self.now && rising.last().is_none_or(|(_, before)| *before <= end) {
                rising.push((at, end));
            }
        }
        rising
    }
}

fn age_tolerance(age: Duration) -> Duration {
    AGE_TOLERANCE.max(age / AGE_TOLERANCE_DIVISOR)
}

fn middle_if_longer(from: Wall, to: Wall, longest: Duration) -> Option<Wall> {
    (to.since(from) > longest).then(|| from.plus(to.since(from) / 2))
}

/// The time right after a record.
fn after(record: TimedRecord) -> Wall {
    Wall(record.time.0.saturating_add(1))
}

#[cfg(test)]
mod tests {
    use super::Narrowing::{FewLookups, FewRounds};
    use super::*;
    use proptest::prelude::*;

    const NOW: Wall = Wall(1_000_000_000_000);

    /// A log by the ages of its records in milliseconds.
    struct Log(Vec<i64>);

    impl Log {
        fn record(&self, offset: usize) -> TimedRecord {
            TimedRecord { offset: offset as i64, time: Wall(NOW.0 - self.0[offset]) }
        }

        fn find(&self, timed: Timed) -> Option<TimedRecord> {
            match timed {
                Timed::Since(wall) => {
                    self.0.iter().position(|age| NOW.0 - age >= wall.0).map(|offset| self.record(offset))
                }
                Timed::Newest => {
                    let newest = self.0.iter().min()?;
                    self.0.iter().position(|age| age == newest).map(|offset| self.record(offset))
                }
            }
        }

        fn search(&self, commits: &[i64]) -> (Search, usize) {
            self.run(Search::new(NOW, (0, self.0.len() as i64), commits.to_vec(), true))
        }

        fn run(&self, search: Search) -> (Search, usize) {
            self.run_by(FewLookups, search)
        }

        fn run_by(&self, narrowing: Narrowing, mut search: Search) -> (Search, usize) {
            search.first().into_iter().for_each(|timed| search.take(timed, self.find(timed)));
            let mut rounds = 0;
            while rounds < ROUNDS {
                let next = search.next(narrowing);
                if next.is_empty() {
                    break;
                }
                for timed in next {
                    search.take(timed, self.find(timed));
                }
                rounds += 1;
            }
            (search, rounds)
        }
    }

    /// When the log passed `commit`: between these two ages in milliseconds.
    fn passed(search: &Search, commit: i64) -> (i64, i64) {
        let ends = search.ends();
        let age = |at: &(Wall, i64)| NOW.0 - at.0.0;
        let before = ends.iter().rev().find(|(_, end)| *end <= commit).map_or(i64::MAX, age);
        (ends.iter().find(|(_, end)| *end > commit).map_or(0, age), before)
    }

    #[test]
    fn a_burst_is_found_where_it_was() {
        // 1000 records 40 minutes ago, and 1000 more 10 seconds ago.
        let ages = [2_400_000; 1000].into_iter().chain([10_000; 1000]).collect();
        let (search, rounds) = Log(ages).search(&[1000]);
        assert_eq!((search.flaw(), rounds), (None, 0), "the first answers name the record itself");
        assert_eq!(passed(&search, 1000), (9_999, 10_000));
        let ends = search.ends();
        assert!(
            ends.contains(&(NOW.minus(minutes(15)), 1000)) && ends.contains(&(NOW.minus(minutes(60)), 0)),
            "{ends:?}"
        );
    }

    #[test]
    fn a_record_that_was_just_written_after_a_long_pause_is_not_taken_for_an_old_one() {
        for age in [0, -3_000] {
            assert_eq!(passed(&Log(vec![600_000, age]).search(&[1]).0, 1), (0, 1), "{age}");
        }
    }

    #[test]
    fn a_thorough_search_finds_the_rise_and_dates_every_later_commit() {
        // 5 records a second for two hours, and 20 in the last 426 s.
        let ages: Vec<i64> = (0..426_000).step_by(50).chain((426_000..7_200_000).step_by(200)).collect();
        let log = Log(ages.into_iter().rev().collect());
        let end = log.0.len() as i64;
        let (search, _) = log.run(Search::new(NOW, (0, end), vec![end - 4000], true).thorough(NOW));
        let (from, to) = InputRise::find(&search.ends()).unwrap().between;
        assert!((from..=to).contains(&Wall(NOW.0 - 426_000)) && to.since(from).as_secs() <= 14, "{from:?}..{to:?}");
        let widest =
            (end - 4000..end).map(|commit| passed(&search, commit)).map(|(younger, older)| older - younger).max();
        assert!(widest <= Some(20_000) && search.found.len() <= 40, "{widest:?} ms, {} lookups", search.found.len());
    }

    #[test]
    fn under_even_input_one_more_round_dates_a_commit() {
        let log = Log((0..72_000).rev().map(|record| 100 * record).collect());
        for seconds in [7, 90, 253, 700, 3000] {
            let (commit, truth) = (71_999 - 10 * seconds, 1000 * seconds);
            let (search, rounds) = log.run_by(FewRounds, Search::new(NOW, (0, 72_000), vec![commit], true));
            let (younger, older) = passed(&search, commit);
            assert_eq!(rounds, 1, "{seconds} s");
            assert!((younger..=older).contains(&truth) && older - younger <= 2000.max(truth / 20), "{seconds} s");
        }
    }

    #[test]
    fn with_slow_answers_a_commit_that_moves_meanwhile_is_still_dated() {
        let log = Log((0..72_000).rev().map(|record| 100 * record).collect());
        for seconds in [70, 90, 253, 700] {
            let commit = 71_999 - 10 * seconds;
            let (search, _) = log.run_by(FewRounds, Search::new(NOW, (0, 72_000), vec![commit], true));
            for seconds_read in 0..20 {
                let (younger, older) = passed(&search, commit + 10 * seconds_read);
                assert!(older - younger <= 100 * seconds, "{seconds} s, then {seconds_read} s: {younger}..{older}");
            }
        }
    }

    #[test]
    fn a_record_of_last_week_is_dated() {
        // A record each minute, for 30 days.
        let log = Log((0..43_200).rev().map(|minute| 60_000 * minute).collect());
        for days in [1, 7, 29] {
            let commit = 43_199 - 1440 * days;
            let (younger, older) = passed(&log.search(&[commit]).0, commit);
            assert!(
                (younger..=older).contains(&(days * 86_400_000)) && older - younger <= older / 18,
                "{younger}..{older}"
            );
        }
    }

    #[test]
    fn one_round_shows_whether_readers_keep_up() {
        let log = Log((0..100).rev().map(|second| 1000 * second).collect());
        for commit in [80, 95] {
            let mut search = Search::new(NOW, (0, 100), vec![10, commit], true).only_just_before(NOW);
            search.first().into_iter().for_each(|timed| search.take(timed, log.find(timed)));
            assert_eq!((search.is_answered(), search.next(FewLookups)), (true, vec![]), "{commit}");
        }
    }

    #[test]
    fn timestamps_that_say_nothing_are_named() {
        let flaw = |ages: Vec<i64>| Log(ages).search(&[10]).0.flaw();
        let steady = |from: i64, to: i64| (0..20_000).map(|record| from + (to - from) * record / 20_000).collect();
        assert_eq!(flaw(steady(3_600_000, 0)), None);
        assert_eq!(flaw(steady(0, 3_600_000)), Some(NoPast::Disordered), "they run backwards");
        assert_eq!(flaw(steady(3_600_000, -60_000)), Some(NoPast::Future));
        // A clock that is a little ahead, and producers that write at the same time.
        assert_eq!(flaw(steady(3_600_000, -5_000)), None);
        assert_eq!(flaw((0..20_000).map(|record| 3_600_000 - 180 * (record ^ 63)).collect()), None);
        let mut search = Search::new(NOW, (0, 20), vec![10], true);
        search.first().into_iter().for_each(|timed| search.take(timed, None));
        assert_eq!(search.flaw(), Some(NoPast::Untimed));
        // The record was written after the end was read, and says that it is an hour old.
        search.take(Timed::Newest, Some(TimedRecord { offset: 25, time: NOW.minus(minutes(60)) }));
        assert_eq!(search.flaw(), Some(NoPast::Older));
    }

    #[test]
    fn what_was_not_answered_is_asked_again() {
        let log = Log((0..3_600).rev().map(|second| 1000 * second).collect());
        let mut search = Search::new(NOW, (0, 3_600), vec![3_000], true);
        let hour = Timed::Since(NOW.minus(minutes(60)));
        search.first().into_iter().filter(|timed| *timed != hour).for_each(|timed| search.take(timed, log.find(timed)));
        assert_eq!((search.is_answered(), search.next(FewLookups)), (false, vec![hour]));
        search.take(hour, log.find(hour));
        assert!(search.is_answered() && !search.next(FewLookups).contains(&hour));
    }

    #[test]
    fn an_old_broker_that_returns_the_first_record_proves_nothing() {
        // Nothing was written for two hours, so no answer shows a newer record.
        let log = Log((0..20_000).map(|record| 10_000_000 - record).collect());
        let mut search = Search::new(NOW, (0, 20_000), vec![10], true);
        for timed in search.first() {
            let record = if timed == Timed::Newest { Some(log.record(0)) } else { log.find(timed) };
            search.take(timed, record);
        }
        let [asked] = search.next(FewLookups)[..] else { panic!("{search:?}") };
        search.take(asked, log.find(asked));
        assert!(search.flaw().is_none() && !search.next(FewLookups).contains(&asked), "{search:?}");
    }

    #[test]
    fn what_retention_deleted_is_not_taken_for_an_empty_log() {
        // The first record that is left was written 3 minutes ago.
        let mut search = Search::new(NOW, (500, 900), vec![700], true);
        for timed in search.first() {
            let time = NOW.minus(minutes(3));
            let record = match timed {
                Timed::Since(wall) if wall > time => TimedRecord { offset: 800, time: wall },
                Timed::Since(_) => TimedRecord { offset: 500, time },
                Timed::Newest => TimedRecord { offset: 899, time: NOW },
            };
            search.take(timed, Some(record));
        }
        assert_eq!(search.ends().first(), Some(&(NOW.minus(minutes(3)), 500)));
    }

    #[test]
    fn a_compacted_log_may_have_grown_where_no_record_is_left() {
        // Offsets 0 to 499 were written in the last hour, but compaction left only what came in the last two minutes.
        let left = |whole| {
            let mut search = Search::new(NOW, (0, 900), vec![700], whole);
            for timed in search.first() {
                let time = NOW.minus(minutes(2));
                search.take(timed, Some(TimedRecord { offset: 500, time }));
            }
            search.ends().first().copied()
        };
        assert_eq!(left(true), Some((NOW.minus(minutes(60)), 500)));
        assert_eq!(left(false), Some((NOW.minus(minutes(2)), 500)));
    }

    proptest! {
        /// Whatever the pace of the producers, the age of the record at a commit is known within 5 % or 2 s.
        #[test]
        fn the_age_of_a_commit_is_found(
            gaps in proptest::collection::vec(prop_oneof![5 => 0i64..2_000, 1 => 0i64..900_000], 1..400),
            place in 0.0f64..1.0,
            narrowing in proptest::sample::select(&[FewLookups, FewRounds][..]),
        ) {
            let mut age = 0;
            let mut ages: Vec<i64> = gaps.iter().map(|gap| { age += gap; age }).collect();
            ages.reverse();
            let commit = (place * ages.len() as f64) as i64;
            let search = Search::new(NOW, (0, ages.len() as i64), vec![commit], true);
            let (search, _) = Log(ages.clone()).run_by(narrowing, search);
            let truth = ages[commit as usize];
            let (younger, older) = passed(&search, commit);
            prop_assert!(younger <= truth && truth <= older, "{} in {}..{}", truth, younger, older);
            prop_assert!(older - younger <= 2_050.max(older / 18), "{} in {}..{}", truth, younger, older);
        }
    }
}
