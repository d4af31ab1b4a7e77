//! Dashboards that have watched the same groups for different times. They must say the same.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::mpsc::{self, Receiver, RecvTimeoutError, Sender};
use std::time::Duration;

use lagtop::internal::diagnosis::{Severity, Verdict, View};
use lagtop::internal::frame::Settings;
use lagtop::internal::model::Name;

use super::{WRITTEN, now_ms};
use crate::support::{Cluster, ClusterSpec, Frames, Proxy};

const TOPIC: &str = "p.fleet";
/// Seconds from the first record to the first look.
const BEFORE: i64 = 3600;
/// Seconds from one commit to the next.
const EVERY: i64 = 5;

/// A group that reads [`TOPIC`].
struct Reader {
    id: &'static str,
    /// Whether it has a member. Otherwise its consumer assigns itself.
    joins: bool,
    /// What it commits so many seconds after the first record, if anything.
    commits: fn(i64) -> Option<i64>,
    verdict: Verdict,
}

/// Where the log ended so many seconds after the first record.
const fn end(second: i64) -> i64 {
    WRITTEN * second
}

/// Where a consumer was that kept up until `since`, and has read this many records in four seconds since then.
const fn from(since: i64, second: i64, in_four: i64) -> i64 {
    if second < since { end(second) } else { end(since) + (second - since) * in_four / 4 }
}

const FLEET: [Reader; 8] = [
    Reader { id: "p.f.fine", joins: true, commits: |second| Some(end(second)), verdict: Verdict::Ok },
    Reader { id: "p.f.behind", joins: true, commits: |second| Some(from(2700, second, 2)), verdict: Verdict::Lagging },
    Reader {
        id: "p.f.catching-up",
        joins: true,
        commits: |second| match second {
            ..1200 => Some(end(second)),
            1200..2400 => None,
            2400.. => Some(end(1200) + (second - 2400) * 7 / 2),
        },
        verdict: Verdict::CatchingUp,
    },
    // It commits the same offset again and again.
    Reader { id: "p.f.stalled", joins: true, commits: |second| Some(from(2700, second, 0)), verdict: Verdict::Stalled },
    Reader { id: "p.f.stopped", joins: true, commits: |second| until(2700, second), verdict: Verdict::Stopped },
    // A commit is overdue after a minute, while one of the dashboards cannot look.
    Reader { id: "p.f.stops", joins: true, commits: |second| until(BEFORE - 20, second), verdict: Verdict::Stopped },
    Reader { id: "p.f.left", joins: false, commits: |second| until(2700, second), verdict: Verdict::Stopped },
    Reader { id: "p.f.alone", joins: false, commits: |second| Some(from(2700, second, 2)), verdict: Verdict::Lagging },
];

/// What a consumer commits that kept up until it stopped.
fn until(stops: i64, second: i64) -> Option<i64> {
    (second <= stops).then_some(end(second))
}

/// Writes the records and the commits of these seconds, with their times.
fn write_seconds(kafka: &Cluster, begin: i64, seconds: Range<i64>) {
    super::write(kafka, (TOPIC, 0), begin, end(seconds.start)..end(seconds.end));
    for Reader { id, commits, .. } in &FLEET {
        let at = |second: i64| Some((TOPIC, 0, commits(second)?, begin + second * 1000));
        let commits: Vec<_> = seconds.clone().step_by(EVERY as usize).filter_map(at).collect();
        kafka.commit_at(id, kafka.partition_of(id), &commits);
    }
}

/// Writes the hour before the first look, and the time that this takes. Returns the second at which the past ends.
fn write_past(kafka: &Cluster, begin: i64) -> i64 {
    kafka.create_topic(TOPIC, 1);
    for Reader { id, .. } in FLEET.iter().filter(|reader| reader.joins) {
        kafka.member_at(id, kafka.partition_of(id), TOPIC, begin);
    }
    write_seconds(kafka, begin, 0..BEFORE);
    // The coordinator reads what was written.
    kafka.stop_broker(1);
    kafka.start_broker(1, &[]);
    kafka.wait_topic(TOPIC);
    // The first transaction is slow, because it creates the log of transactions.
    kafka.commit_as_members(&[]);
    // On a slow machine, all this takes long enough to be a pause of every consumer. That would end a verdict for an early
    // look, but not for a later one, which knows the past in longer steps.
    let now = (now_ms() - begin) / 1000;
    write_seconds(kafka, begin, BEFORE..now);
    now
}

/// Goes on from the second `since` until the sender of `over` is dropped. Reports each round of commits.
fn go_on(kafka: &Cluster, begin: i64, since: i64, over: &Receiver<()>, rounds: &Sender<()>) {
    let (mut written, mut committed) = (end(since), since - EVERY);
    while over.recv_timeout(Duration::from_millis(200)) == Err(RecvTimeoutError::Timeout) {
        let second = (now_ms() - begin) / 1000;
        super::write(kafka, (TOPIC, 0), begin, written..end(second));
        written = written.max(end(second));
        if second >= committed + EVERY {
            committed = second;
            let commits = |joins: bool| {
                let readers = FLEET.iter().filter(move |reader| reader.joins == joins);
                readers.filter_map(move |reader| Some((reader.id, (reader.commits)(second)?)))
            };
            commits(false).for_each(|(id, offset)| kafka.alter_offsets(id, &[(TOPIC, 0, offset)]));
            let of_members = commits(true).map(|(id, offset)| (id, TOPIC, offset));
            kafka.commit_as_members(&of_members.collect::<Vec<_>>());
            rounds.send(()).expect("a receiver");
        }
    }
}

/// The verdict on each group, and since how many seconds it holds, if it did not hold already at the beginning.
type Verdicts = BTreeMap<&'static str, (Verdict, Severity, Option<i64>)>;

fn verdicts(view: &View) -> Result<Verdicts, String> {
    let of = |reader: &Reader| {
        let group = view.group(&Name::new(reader.id)).ok_or_else(|| format!("no group {}", reader.id))?;
        let since = group.standing.since().filter(|(_, or_earlier)| !or_earlier);
        let since = since.map(|(at, _)| view.now.since(at).as_secs() as i64);
        Ok((reader.id, (group.judgement.verdict, group.judgement.severity, since)))
    };
    FLEET.iter().map(of).collect()
}

/// Whether both say the same. The past is known to about a minute and a quarter of its age.
fn is_same(ours: &Verdicts, theirs: &Verdicts) -> Result<(), String> {
    for (id, (verdict, severity, since)) in theirs {
        let (our_verdict, our_severity, our_since) = ours[id];
        let error = our_since.zip(*since).map(|(ours, theirs)| (ours.abs_diff(theirs), 60 + theirs.unsigned_abs() / 4));
        if (our_verdict, our_severity) != (*verdict, *severity) || error.is_some_and(|(error, most)| error > most) {
            return Err(format!("{id}: {:?}, not {:?}", ours[id], theirs[id]));
        }
    }
    Ok(())
}

fn as_planned(view: &View) -> Result<(), String> {
    let told = verdicts(view)?;
    let other = FLEET.iter().find(|reader| told[reader.id].0 != reader.verdict);
    other.and_then(|reader| view.group(&Name::new(reader.id))).map_or(Ok(()), |group| Err(format!("{group:?}")))
}

#[test]
#[ignore = "long: waits for real brokers and clients"]
fn whoever_looks_sees_the_same() {
    let (proxy, kafka) = Proxy::before(ClusterSpec::one());
    let begin = now_ms() - BEFORE * 1000;
    let since = write_past(&kafka, begin);
    let (alive, over) = mpsc::channel::<()>();
    let (rounds, committed) = mpsc::channel();
    std::thread::scope(|scope| {
        // Dropped at the end, also if something here fails.
        let _alive = alive;
        let cluster = &kafka;
        scope.spawn(move || go_on(cluster, begin, since, &over, &rounds));
        // The coordinator finds the end of the past at its first commit, and loads its groups again.
        committed.recv().expect("a round of commits");
        let watched = Frames::collect(&kafka.bootstrap(), &["-g", "p.f.*"]);
        let killed = Frames::live(&kafka, "p.f.*");
        let properties = [("bootstrap.servers".to_owned(), proxy.address())].into();
        let cut_off = Frames::live_with(&kafka, "p.f.*", Settings { properties, ..Settings::default() });
        for frames in [&watched, killed.frames(), cut_off.frames()] {
            frames.until_shown("all groups", |view| {
                verdicts(view).and_then(|told| match told["p.f.behind"].0 {
                    Verdict::Lagging if view.progress.all_seen => Ok(()),
                    _ => Err(format!("{told:?}")),
                })
            });
        }
        killed.hold();
        proxy.cut();
        watched.until_shown("the plan", as_planned);
        killed.release();
        proxy.mend();
        let late = Frames::collect(&kafka.bootstrap(), &["-g", "p.f.*"]);
        for (who, frames) in [("killed", killed.frames()), ("cut off", cut_off.frames()), ("late", &late)] {
            let same = |view: &View| {
                as_planned(view)?;
                is_same(&verdicts(view)?, &verdicts(&watched.view())?)
            };
            frames.until_shown(&format!("what the one shows that has watched, by the one that was {who}"), same);
        }
    });
}
