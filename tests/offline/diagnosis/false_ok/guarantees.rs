//! The first three guarantees of docs/reference/health-rules.md, at every poll. The oracle reads only the history's own logs and
//! its story.

use std::collections::BTreeSet;
use std::time::Duration;

use lagtop::internal::diagnosis::{GroupRule, Monitor, Preferences, View};
use lagtop::internal::frame::{Frame, Hello};
use lagtop::internal::model::{At, Wall, rfc3339};
use lagtop::internal::report::{Outcome, table};

use super::history::{DAY, HOUR, History, Story};
use crate::diagnosis::describe;
use crate::diagnosis::invariants::seeds;
use crate::diagnosis::production::is_critical;
use crate::diagnosis::replay::is_calm;
use crate::support::json_report;

/// In minutes, as all times of a history.
const GENERAL_LIMIT: i64 = 1;
const OWN_LIMIT: i64 = 3;
const DRAIN_WITHIN: i64 = 30;
const HOURLY_LIMIT: i64 = 90;

/// The drain that lagtop has accepted since the group was last on time.
#[derive(Default)]
struct Drain {
    due: Option<i64>,
    low: i64,
}

impl Drain {
    /// Takes in a poll. Returns whether a drain can explain that lagtop `accepts` late records in it.
    fn explains(&mut self, history: &History, is_late: bool, accepts: bool) -> bool {
        let backlog = history.backlog();
        if !is_late {
            self.due = None;
        } else if accepts && self.due.is_none_or(|due| history.now > due && backlog < self.low) {
            (self.due, self.low) = (Some(history.now + DRAIN_WITHIN), backlog);
        }
        self.low = self.low.min(backlog);
        matches!(history.story, Story::Bursts { .. }) && self.due.is_some_and(|due| history.now <= due)
    }
}

/// Whether anything but a drain lets records be this late in a group that nobody named.
fn is_by_design(history: &History) -> bool {
    let (now, age) = (history.now, history.age());
    match history.story {
        // The consumer has not committed elsewhere since they became late.
        Story::AddedPartitions { .. } => age <= GENERAL_LIMIT + 2 * history.step,
        // The refunds have a listener of their own, which even a deployment may have lost by mistake.
        Story::QuietSpell { .. } | Story::Bursts { .. } => false,
        Story::NightOutages { evening, morning, .. } => {
            let rest_began = now - (now - evening).rem_euclid(DAY);
            let rest_ends = rest_began + DAY - evening + morning;
            age <= HOURLY_LIMIT || (now - age >= rest_began - HOURLY_LIMIT && now <= rest_ends + HOURLY_LIMIT)
        }
    }
}

fn monitor(own_limit: Option<i64>) -> Monitor {
    let rule = own_limit.map(|minutes| {
        let mut rule = GroupRule::without_settings(globset::Glob::new("shop").expect("a glob"));
        rule.max_time_lag = Some(Duration::from_secs(60 * minutes as u64));
        rule
    });
    let mut monitor = Monitor::with_group_rules(Preferences::default(), Vec::from_iter(rule)).with_packed_groups();
    monitor.fold(Frame::Hello(Hello::default()));
    monitor
}

/// Checks that the reports show the late records of a group that looks fine. Returns the name of their excuse.
fn visible_excuse(view: View, history: &History, context: &str) -> String {
    let outcome = Outcome::of_past(view);
    let text = table::Snapshot::new(&outcome, table::Contents::default()).text(None);
    assert!(!text.contains("caught up") && !text.contains("within its limits"), "{context}\n{text}");

    let report = json_report(&outcome, true);
    let excuse = &report["groups"][0]["excuses"][0];
    let late: i64 =
        history.waits().filter(|(age, _)| *age > GENERAL_LIMIT + history.step).map(|(_, records)| records).sum();
    // lagtop does not count what a partition held when it first saw it without a commit.
    let least = if excuse["excuse"] == "no_commit" { 1 } else { late };
    assert!(
        excuse["records"].as_i64().is_some_and(|records| (least..=history.backlog()).contains(&records)),
        "{context}: {excuse}"
    );
    let age = excuse["time_lag"]["ms"].as_i64().expect("an age") / 60_000;
    assert!((age - history.age()).abs() <= history.step + history.age() / 4, "{context}: {excuse}");
    let now = rfc3339(Wall(0).at(At(60_000 * history.now)));
    assert!(excuse["until"].as_str() >= now.as_deref(), "{context}: {excuse}");
    excuse["excuse"].as_str().expect("a name").to_owned()
}

#[test]
#[ignore = "long: simulates days"]
fn a_limit_is_arithmetic_and_every_excuse_is_visible_and_runs_out() {
    let (mut excuses, mut longest_usual_wait) = (BTreeSet::new(), 0);
    for seed in seeds(8) {
        let mut history = History::new(seed);
        let mut monitors = [monitor(None), monitor(Some(OWN_LIMIT))];
        let (mut drain, mut drain_to_own_limit) = (Drain::default(), Drain::default());
        while history.now < history.length {
            history.advance();
            let [unnamed, limited] = monitors.each_mut().map(|monitor| {
                monitor.fold(history.frame());
                monitor.view().unpacked()
            });
            let age = history.age();
            let context = format!("seed {seed}, {:?}, minute {}, {age} min behind", history.story, history.now);

            // lagtop knows an age only to within a poll.
            let (is_late, pages) = (age > OWN_LIMIT + history.step, is_critical(&limited.groups[0]));
            let drains = drain_to_own_limit.explains(&history, is_late, !pages);
            assert!(!is_late || pages || drains, "{context}, own limit: {}", describe(&limited.groups[0]));

            let (is_late, looks_fine) = (age > GENERAL_LIMIT + history.step, is_calm(&unnamed.groups[0]));
            let drains = drain.explains(&history, is_late, looks_fine);
            if is_late && looks_fine {
                assert!(drains || is_by_design(&history), "{context}: {}", describe(&unnamed.groups[0]));
                let excuse = visible_excuse(unnamed, &history, &context);
                if excuse == "usual_wait" {
                    longest_usual_wait = longest_usual_wait.max(age);
                }
                excuses.insert(excuse);
            }
        }
    }
    // Without any excuse, the guarantees would hold, too.
    assert!(["drain", "usual_wait"].iter().all(|excuse| excuses.contains(*excuse)), "{excuses:?}");
    assert!(longest_usual_wait > 6 * HOUR, "a rest at night excused only {longest_usual_wait} min");
}
