//! How fresh the data on screen is, and the warning above it if something is wrong with all of it.

use std::time::Duration;

use crate::diagnosis::evidence::freshness::freshness_limit_after;
use crate::diagnosis::view::{Feed, GroupView, Switched};
use crate::model::{At, Missing, Name, Problem, Scope, Wall};
use crate::output::tui::state::State;
use crate::output::wording::figures::duration;
use crate::output::wording::shared_cause::headline;

/// Data of a group counts as old only after this time, however short the poll interval is.
const IN_TURN: Duration = Duration::from_secs(30);
/// How long the banner reports that another cluster answers.
const SWITCHED: Duration = Duration::from_secs(600);
/// Without one of these, nothing on screen can be current. Anything else that is missing is an ordinary problem.
const WHOLE: [Missing; 3] = [Missing::Connection, Missing::Metadata, Missing::Groups];

/// How fresh the data on screen is.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Freshness {
    /// No data has arrived yet.
    Connecting,
    Live,
    /// The data is old, for this reason if it is known.
    Stale(Option<Name>),
    /// The recording has ended.
    Ended,
    /// No more data will come, for this reason.
    Failed(Name),
}

impl State {
    /// The name of the cluster.
    pub(crate) fn cluster(&self) -> &Name {
        if self.view.cluster.name.is_empty() { &self.label } else { &self.view.cluster.name }
    }

    /// The age of the newest observation on screen.
    pub(crate) fn age(&self) -> Option<Duration> {
        self.newest.map(|newest| self.since(newest))
    }

    /// The time since a moment in the stream.
    pub(crate) fn since(&self, at: At) -> Duration {
        self.view.now.since(at) + self.passed()
    }

    /// The current wall clock time of the process that wrote the stream.
    pub(crate) fn wall(&self) -> Option<Wall> {
        self.view.wall(self.stream_now())
    }

    pub(in crate::output::tui) fn stream_now(&self) -> At {
        self.view.now.plus(self.passed())
    }

    /// How far the stream's clock has moved on since the view arrived.
    fn passed(&self) -> Duration {
        self.travel.passed(self.now.saturating_sub(self.adopted_at))
    }

    /// How fresh the data on screen is. A paused screen does not become stale.
    pub(crate) fn freshness(&self) -> Freshness {
        match &self.view.feed {
            Feed::Connecting => Freshness::Connecting,
            Feed::Stale { cause, .. } => Freshness::Stale(Some(cause.clone())),
            Feed::Ended => Freshness::Ended,
            Feed::Failed { cause } => Freshness::Failed(cause.clone()),
            Feed::Live => {
                let interval = self.view.progress.interval_ms;
                let fresh = freshness_limit_after(self.view.progress);
                let stale = interval > 0 && !self.paused && self.age().is_none_or(|age| age > fresh);
                if stale { Freshness::Stale(None) } else { Freshness::Live }
            }
        }
    }

    /// Whether verdicts and figures are current. If not, rows are dimmed and verdicts are withdrawn.
    pub(crate) fn is_fresh(&self) -> bool {
        matches!(self.freshness(), Freshness::Live | Freshness::Ended)
    }

    /// Whether one group's data is current. Its coordinator may be loading, or not answering, while other groups are
    /// current.
    pub(crate) fn is_fresh_group(&self, group: &GroupView) -> bool {
        let interval = self.view.progress.interval_ms;
        // Groups that are not on screen are polled in turn.
        let fresh =
            Duration::from_millis(interval.saturating_add(self.view.progress.delay_ms).saturating_mul(3)).max(IN_TURN);
        let read = [self.view.described_at(group), self.view.commits_at(group)];
        let late = |at: &At| self.view.now.since(*at) > fresh;
        let silent = interval > 0 && group.kind.reads_partitions() && read.iter().flatten().any(late);
        self.is_fresh() && !silent
    }

    /// How much of the coordinator log was read, in percent. `None` once it was read to its end.
    pub(crate) fn log_percent(&self) -> Option<u8> {
        let log = self.view.log.as_ref().filter(|log| log.caught_up < log.partitions && log.left > 0)?;
        u8::try_from((log.to_read - log.left.min(log.to_read)) * 100 / log.to_read.max(1)).ok()
    }

    /// The problem that prevents reading the whole cluster.
    pub(crate) fn cluster_problem(&self) -> Option<&Problem> {
        let whole = |problem: &&Problem| problem.scope == Scope::Cluster && WHOLE.contains(&problem.missing);
        self.view.problems.iter().find(whole)
    }

    /// A warning about everything on screen, in words.
    pub(crate) fn banner(&self) -> Option<String> {
        self.outage().or_else(|| self.cluster_news())
    }

    /// Whether the banner is about something that harms the groups on screen, or hides them.
    pub(in crate::output::tui) fn is_banner_critical(&self) -> bool {
        self.outage().is_some() || self.shared_causes.first().is_some_and(|cause| cause.affected_group_count > 0)
    }

    /// Why nothing on screen can be trusted.
    fn outage(&self) -> Option<String> {
        let tried = |age: Option<Duration>| age.map_or_else(String::new, |age| format!(" for {}", duration(age)));
        match self.freshness() {
            Freshness::Failed(cause) => {
                return Some(format!("ERROR {cause}. No more data will arrive."));
            }
            Freshness::Stale(Some(cause)) => {
                let old = tried(self.age());
                return Some(format!("STALE no data{old}: {cause}. Retrying."));
            }
            Freshness::Connecting | Freshness::Live | Freshness::Stale(None) | Freshness::Ended => {}
        }
        if let Some(problem) = self.cluster_problem() {
            let (missing, cause, age) = (problem.missing(), &problem.cause, duration(self.since(problem.since)));
            let remedy = problem.remedy().map_or_else(String::new, |remedy| format!("; {remedy}"));
            return Some(format!("ERROR no {missing} for {age}: {cause}{remedy}. Retrying."));
        }
        if matches!(self.freshness(), Freshness::Stale(None)) {
            return Some(format!("STALE no data{}.", tried(self.age())));
        }
        let switched = self.view.switched.as_ref().filter(|switched| self.since(switched.at) < SWITCHED)?;
        let (age, Switched { from, to, .. }) = (duration(self.since(switched.at)), switched);
        Some(format!("ANOTHER CLUSTER has answered for {age}: {to}, not {from}. Old data was discarded."))
    }

    /// A shared cause, refused connections, a slow broker, and patterns that match no group.
    fn cluster_news(&self) -> Option<String> {
        let slow = self.view.problems.iter().find(|problem| problem.missing == Missing::TimelyAnswers);
        let delayed = slow.map(|slow| format!("DELAYED {}.", slow.cause));
        let is_shared = self.shared_causes.first().is_some_and(|cause| cause.affected_group_count > 0);
        let label = if is_shared { "SHARED CAUSE" } else { "WARNING" };
        let shared = headline(&self.shared_causes).map(|cause| format!("{label} {cause}"));
        let unmatched = self.view.unmatched_group_patterns_problem().map(|problem| format!("NOT WATCHED {problem}"));
        let refused = self.view.problems.iter().filter(|problem| problem.is_refusal());
        let refused = refused.map(|problem| format!("LIMITED {}.", problem.cause)).next_back();
        [shared, refused, delayed, unmatched].into_iter().flatten().reduce(|first, second| format!("{first} {second}"))
    }
}
