//! Each remedy is given in one scene, and not in another one that differs in a single fact.

mod assignment;
mod capacity;
mod departures;
mod frameworks;
mod members;
mod offsets;
mod partitions;
mod rows;

use std::sync::Arc;
use std::time::Duration;

use clap::Parser;

use super::lag_rise::LagRise;
use super::setting::timeout_with_margin;
use super::*;
use crate::assign::Assignor;
use crate::assign::client::Client;
use crate::assign::program::Program;
use crate::diagnosis::cause::catalog::REMEDIES;
use crate::diagnosis::evidence::Retention;
use crate::diagnosis::evidence::{Direction, Drain, LagTotals, MemberProgress, PartitionLag, TimeLag};
use crate::diagnosis::plan::{self, Needed, Options, Outcome, PlanOption, SlowMember};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::rebalances::{
    Change, DepartedMember, DepartureCause, DepartureEvidence, MemberIdentity, Members, Rebalance, RebalanceSummary,
};
use crate::diagnosis::tuning::COMPLETE;
use crate::diagnosis::verdict::{Finding, Judgement, Reason};
use crate::diagnosis::view::GroupView;
use crate::model::{FetchQuota, GroupKind, MemberLog, TopicSet, Wall, millis};
use crate::output::look::Look;
use crate::output::wording::advice::{self, text as advice_text};
use rows::{Member, Partition, Plan};

const NOW: i64 = 100 * 3_600_000;

fn seconds(seconds: u64) -> Duration {
    Duration::from_secs(seconds)
}

/// An option that is in time.
fn row(change: plan::PlannedChange, drain: Duration) -> PlanOption {
    let drain = crate::diagnosis::evidence::MemberForecast { drain: Drain::In(drain), assumed: false };
    PlanOption { change, drain, outcome: Outcome::InTime, is_based_on_rates: true, ..PlanOption::default() }
}

/// A classic group of two members and two partitions, where everything is fine.
struct Scene {
    kind: GroupKind,
    assignor: Option<Name>,
    judgement: Judgement,
    of_partitions: Judgement,
    rebalances: RebalanceSummary,
    members: Vec<Member>,
    partitions: Vec<Partition>,
    drain: Drain,
    plan: Option<Plan>,
    nearest: Option<(&'static str, &'static str, Assignor, u128)>,
    needed: Option<Needed>,
    /// Options besides that of `plan`.
    rows: Vec<PlanOption>,
    slow_member: Option<SlowMember>,
    extras: Extras,
}

const OR_CONCURRENCY: &str = " With Spring, the listener's concurrency adds members too.";

/// The rarer facts of a scene. Lists are in the order of the members or the partitions.
#[derive(Default)]
struct Extras {
    group: Name,
    program: &'static Program,
    identities: Vec<MemberIdentity>,
    subscriptions: Vec<Option<TopicSet>>,
    kept_up_with: Vec<Option<f64>>,
    has_read_one_partition: bool,
    rebalance_timeout: Option<Duration>,
    session_timeout: Option<Duration>,
    backlogs: Vec<Backlog>,
    changes: Vec<Change>,
    lag_rise: Option<LagRise>,
    fetch_quotas: Arc<[FetchQuota]>,
}

#[derive(Clone, Default)]
struct Backlog {
    exists: bool,
    age: Duration,
    may_wait: bool,
    silent: Duration,
    new_owners: u8,
    slowest_before: Option<f32>,
    costly_speed: Option<f64>,
}

impl Extras {
    fn apply(&self, group: &mut GroupView, context: &mut AdviceContext) {
        (group.id, group.changes, group.lag_rise) = (self.group.clone(), self.changes.clone(), self.lag_rise.clone());
        group.consumers.configured_program =
            Some(self.program).filter(|program| program.is_known() && **program != *Program::JAVA);
        (context.bootstrap_address, context.fetch_quotas) = (Some("b:9092".into()), Arc::clone(&self.fetch_quotas));
        let [rebalance_timeout_ms, session_timeout_ms] =
            [self.rebalance_timeout, self.session_timeout].map(|time| Some(millis(time?) as i32));
        for (index, member) in group.members.iter_mut().enumerate() {
            member.log = Some(Box::new(MemberLog { rebalance_timeout_ms, session_timeout_ms, ..MemberLog::default() }));
            member.subscription = self.subscriptions.get(index).cloned().flatten();
            member.kept_up_with = self.kept_up_with.get(index).copied().flatten();
            if let Some(who) = self.identities.get(index) {
                (member.client_id, member.host) = (who.client_id.clone(), who.host.clone());
            }
        }
        let progress = MemberProgress {
            is_equally_fast_in_its_partitions: !self.has_read_one_partition,
            ..MemberProgress::default()
        };
        group.consumers.member_progress = vec![progress; group.members.len()].into();
        for (row, backlog) in group.partitions.iter_mut().zip(&self.backlogs) {
            row.signs.owner_trend = backlog.exists.then_some(Direction::Unknown);
            (row.time_lag, row.may_delay_records_on_purpose) = (TimeLag::MoreThan(backlog.age), backlog.may_wait);
            (row.signs.silent, row.signs.new_owners) = (backlog.silent, backlog.new_owners);
            row.rates.slowest_before = backlog.slowest_before;
            if let Some(speed) = backlog.costly_speed {
                context.slow_partition_consume_rates = [(row.topic.clone(), row.partition, speed)].into();
            }
        }
    }
}

impl Planner for Scene {
    fn nearest(&self) -> Option<(&'static str, &'static str, Assignor, u128)> {
        self.nearest
    }

    fn needed(&self, _: Duration) -> Option<Needed> {
        self.needed
    }
}

impl Scene {
    fn new() -> Self {
        let partition = |number| Partition {
            topic: "t".into(),
            number,
            lag: PartitionLag::Known(0),
            owner: Some(number as usize),
            commit: Some(1000),
            start: Some(0),
            end: Some(1000),
            written: Some(100.0),
            consumed: Some(100.0),
            ..Partition::default()
        };
        let member = |id: &str| Member { label: id.into(), capacity: Some(500.0), ..Member::default() };
        let fine = Judgement { verdict: Verdict::Ok, severity: Severity::Ok, completeness: 1.0, reasons: Vec::new() };
        Self {
            kind: GroupKind::Classic,
            assignor: Some("range".into()),
            judgement: fine.clone(),
            of_partitions: fine,
            rebalances: RebalanceSummary::default(),
            members: vec![member("a"), member("b")],
            partitions: vec![partition(0), partition(1)],
            drain: Drain::Done,
            plan: None,
            nearest: None,
            needed: None,
            rows: Vec::new(),
            slow_member: None,
            extras: Extras { group: "my group".into(), program: Program::JAVA, ..Extras::default() },
        }
    }

    /// Adds a finding about the partition with this index.
    fn finds(&mut self, verdict: Verdict, severity: Severity, reason: impl Into<Reason>, partition: usize) {
        let finding = Finding { verdict, severity, reason: reason.into(), partition: Some(partition), count: 1 };
        (self.judgement.verdict, self.judgement.severity) = (verdict, severity);
        self.judgement.reasons.push(finding);
    }

    /// Gives each member a second partition like its first, so that it can be told from its records.
    fn double_partitions(&mut self) {
        self.partitions.extend_from_within(..);
        self.partitions.iter_mut().zip(0..).for_each(|(partition, number)| partition.number = number);
    }

    fn in_trouble(&mut self) {
        (self.judgement.verdict, self.judgement.severity) = (Verdict::Lagging, Severity::Critical);
    }

    /// Adds a member that went half an hour ago for this reason, and came back.
    fn went(&mut self, client: &str, verdict: DepartureCause, why: &DepartureEvidence) {
        let (client_id, host) = (Name::new(client), "/10.0.0.1".into());
        let who = Arc::new(MemberIdentity { id: client.into(), client_id, host, ..MemberIdentity::default() });
        let gone = DepartedMember { who, why: DepartureEvidence { verdict, ..why.clone() } };
        let began = Wall(NOW - 1_800_000);
        let rebalance = Rebalance { began, gone: Members { count: 1, list: vec![gone] }, ..Rebalance::default() };
        Arc::make_mut(&mut self.rebalances.list).push(Arc::new(rebalance));
    }

    fn advice(&self) -> Vec<Advice> {
        let lags: Vec<PartitionLag> = self.partitions.iter().map(|partition| partition.lag).collect();
        let mut group = GroupView::default();
        (group.kind, group.assignor) = (self.kind.clone(), self.assignor.clone());
        (group.judgement, group.rebalances) = (self.judgement.clone(), self.rebalances.clone());
        group.totals = lags.iter().collect::<LagTotals>();
        group.members = self.members.iter().map(Member::to_view).collect();
        group.partitions = self.partitions.iter().map(Partition::to_view).collect();
        group.partition_judgements = vec![self.of_partitions.clone(); self.partitions.len()];
        let limited = self.partitions.iter().filter(|partition| partition.retention != Retention::default());
        let mut context = AdviceContext {
            now: Wall(NOW),
            target_drain_time: seconds(1800),
            retention_by_topic: limited.map(|partition| (partition.topic.clone(), partition.retention)).collect(),
            ..AdviceContext::default()
        };
        self.extras.apply(&mut group, &mut context);
        group.advice_context = Some(context.clone());
        let options = Options::from_rated_options(
            [rows::options(self.drain, self.plan.as_ref()), self.rows.clone()].concat(),
            context.target_drain_time,
        );
        let forecast = LagForecast { drain_time: self.drain, plan_options: &options, slow_member: self.slow_member };
        let all = Case::new(&group, &context, self.extras.program, forecast, self).advise();
        for action in all.iter().map(advice::step) {
            assert!(!action.contains(". ") && action.len() <= 2 * 74, "not one sentence of two lines: {action}");
        }
        all.iter().for_each(assert_parses);
        all.iter().for_each(assert_has_words);
        all
    }

    fn remedies(&self) -> Vec<&'static str> {
        self.advice().iter().map(|advice| advice.remedy).collect()
    }

    /// The text of this remedy, if it is given. Its figures and settings must be in its documentation.
    #[track_caller]
    fn says(&self, remedy: &str) -> Option<String> {
        let given = self.advice().into_iter().find(|advice| advice.remedy == remedy)?;
        let row = REMEDIES.iter().find(|known| known.name == remedy)?.docs;
        let settings = if self.extras.program == Program::JAVA { &given.found.settings[..] } else { &[] };
        let named = settings.iter().map(|setting| setting.name);
        let figures = given.figures();
        for name in figures.keys().map(String::as_str).filter(|name| *name != "alternative").chain(named) {
            assert!(row.contains(&format!("`{name}`")), "{name} is not in the row of {remedy}: {row}");
        }
        Some(advice_text(&given))
    }

    /// The value for a setting.
    fn value(&self, setting: &str) -> Option<String> {
        let all = self.advice().into_iter().flat_map(|advice| advice.found.settings);
        all.into_iter().find(|known| known.name == setting)?.value
    }
}

/// Not every cause has a sentence in the present, so a detector must not leave a place for one that has none.
fn assert_has_words(advice: &Advice) {
    assert_eq!(advice::why(advice, &Look::plain()).is_some(), advice.has_own_why(), "{advice:?}");
    for passage in &advice.found.full_text {
        let Passage::Cause(_) = passage else { continue };
        let alone = Advice { found: Found { full_text: vec![passage.clone()], ..Found::default() }, ..advice.clone() };
        assert_ne!(advice_text(&alone), "", "{passage:?}");
    }
}

/// lagtop accepts the commands and the configuration that it prints.
fn assert_parses(advice: &Advice) {
    let text = advice_text(advice);
    let quoted = text.split('`').skip(1).step_by(2);
    let commands = quoted.chain(advice.command()).chain(advice.check_command());
    for command in commands.filter(|command| command.starts_with("lagtop ")) {
        let parsed = crate::cli::args::Args::try_parse_from(shlex::split(command).unwrap());
        assert!(parsed.is_ok(), "{command}: {parsed:?}");
    }
    advice.suggested_config_lines().into_iter().for_each(crate::cli::assert_is_configuration);
}

#[test]
fn the_manual_has_a_section_for_each_remedy() {
    let (mut sections, mut table) = (Vec::new(), vec!["| remedy | further fields |\n| --- | --- |\n".to_owned()]);
    for Remedy { name, docs, .. } in REMEDIES {
        // The advice itself names its settings and its source.
        let (meaning, figures) = docs.split(" Settings: ").next().unwrap().split_once(" Figures: ").unwrap();
        sections.push(format!("### `{name}`\n\n{meaning}\n"));
        table.push(format!("| `{name}` | {} |\n", figures.trim_end_matches('.')));
    }
    crate::support::generated_docs::assert_generated("advice.md", &sections.join("\n"));
    crate::support::generated_docs::assert_generated("snapshot-json.md", &table.concat());
}

#[test]
fn some_settings_cannot_be_seen() {
    let unseen = ["auto.offset.reset", "enable.auto.commit", "max.poll.records"];
    assert!(unseen.into_iter().all(|setting| !Setting::without_value(setting).is_seen()));
}

#[test]
fn a_healthy_group_needs_no_advice() {
    assert_eq!(Scene::new().advice(), []);
}

#[test]
fn what_follows_from_rates_waits_until_they_are_known() {
    let mut scene = Scene::new();
    scene.in_trouble();
    scene.partitions[0].lag = PartitionLag::Known(1000);
    scene.plan = Some(Plan { moves: 1, largest: (1000, 500), gains: true, ..Plan::default() });
    assert!(scene.says("skewed_lag").is_some());
    scene.of_partitions.completeness = 0.9;
    assert_eq!(scene.advice(), [], "less than {COMPLETE:?} of data");
}

#[test]
fn values_are_longer_than_what_was_observed_and_round() {
    let cases = [(0, 0), (41, 50), (52, 90), (372, 450), (600, 720), (25_200, 32_400)];
    assert_eq!(
        cases.map(|(observed, _)| timeout_with_margin(seconds(observed)).as_secs()),
        cases.map(|(_, value)| value)
    );
}

#[test]
fn screens_may_shorten_names() {
    let name = Name::new("payments-of-the-whole-world");
    let advice =
        Advice { remedy: "", source: "", found: Found::new(format!("{name}-3 is hot")).with_names_to_shorten([&name]) };
    assert_eq!(
        advice::shortened(&advice, advice_text(&advice), |name| name.raw()[..8].to_owned()),
        "payments-3 is hot"
    );
}

#[test]
fn a_measured_skew_keeps_its_options_while_its_coordinator_is_away() {
    use super::what_changed::{
        BrokerRole, BrokerState, BrokerTrouble, IncidentTimeline, TimelineEvent, TimelineEventKind,
    };
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/recordings/assignment/skew-after-restart.lagtop");
    let mut stream = crate::input::recording::Stream::open(std::fs::File::open(path).unwrap()).unwrap();
    let mut monitor = crate::diagnosis::monitor::Monitor::default();
    std::iter::from_fn(|| stream.next_frame().ok().flatten()).for_each(|frame| monitor.fold(frame));
    let view = monitor.view();
    let (mut group, now) = (GroupView::clone(&view.groups[0]), view.wall(view.now).unwrap());
    let began = now.minus(seconds(10));
    let trouble =
        BrokerTrouble { broker: 1, state: BrokerState::Lost, began, last_seen: now, observed_duration: seconds(10) };
    let what = TimelineEventKind::Broker { trouble, role: Some(BrokerRole::Coordinator) };
    group.incident_timeline = Some(Arc::new(IncidentTimeline {
        events: vec![TimelineEvent { at: began, kind: what, could_explain_trouble: true, outcome: None }],
    }));
    assert_eq!(group.advice()[0].remedy, "broker_trouble");
    assert!(
        group.plan_options().helpful_options_best_first().count() > 0
            && group.highlighted_option().is_none()
            && group.would_gain()
    );
}
