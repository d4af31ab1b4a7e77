//! A running workload, and an operator who does what the first piece of advice says. The operator does not know the truth.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Mutex;
use std::time::Duration;

use lagtop::assign::Assignor;
use lagtop::internal::diagnosis::{Advice, Drain, GroupView, Question, what_if};
use lagtop::internal::report::advice_text;
use serde::{Deserialize, Serialize};

use crate::now_ms;
use crate::planned::Printed;
use crate::support::{Cluster, DEADLINE, wait_until};
use crate::worker::{Worker, WorkerSpec};
use crate::workloads::{Truth, Workload};

/// Long enough for a rebalance. A new member may get no partition, so nothing shows when it has joined.
const BETWEEN_RESTARTS: Duration = Duration::from_secs(7);

/// What the operator did.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Treatment {
    pub at_ms: i64,
    pub action: String,
    /// The what-if that describes it: an assignor, and how many more members.
    pub what_if: Option<(String, i32)>,
    /// The plan that was applied, and how long the rolling restart before `at_ms` took.
    pub plan: Option<(Printed, i64)>,
}

impl Treatment {
    /// The drain time in seconds that lagtop predicts for it.
    pub(crate) fn prediction(&self, group: &GroupView) -> Option<f64> {
        if let Some((printed, _)) = &self.plan {
            return printed.forecast_s;
        }
        let (assignor, members) = self.what_if.as_ref()?;
        let question = Question { members: *members, ..Question::of(assignor.parse().ok()?) };
        let Drain::In(time) = what_if(group, &question).ok()?.plan()?.drains.group.drain else { return None };
        Some(time.as_secs_f64())
    }
}

/// What happened to a workload, as its applications and its operator know it.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct Outcome {
    pub treatment: Option<Treatment>,
    /// The Unix seconds in which a member processed a late record.
    pub late_seconds: BTreeSet<i64>,
    /// The same for each member that ran at the end.
    #[serde(default)]
    pub late_by_member: Vec<BTreeSet<i64>>,
}

pub(crate) struct Deployment<'a> {
    kafka: &'a Cluster,
    workload: &'a Workload,
    /// The producer's rates after the onset.
    input: &'a Mutex<Vec<f64>>,
    spec: WorkerSpec,
    workers: Vec<Worker>,
    outcome: Outcome,
}

impl<'a> Deployment<'a> {
    pub(crate) fn start(kafka: &'a Cluster, workload: &'a Workload, input: &'a Mutex<Vec<f64>>, onset_ms: i64) -> Self {
        let mut spec = WorkerSpec { onset_ms, ..workload.worker.clone() };
        spec.config.insert("bootstrap.servers".to_owned(), kafka.bootstrap());
        let slow = workload.slow_member_ms.map(|later_cost_ms| WorkerSpec { later_cost_ms, ..spec.clone() });
        let workers = slow.map(|spec| Worker::start(kafka, spec)).into_iter().collect();
        let mut deployment = Self { kafka, workload, input, spec, workers, outcome: Outcome::default() };
        deployment.scale_to(workload.members);
        deployment
    }

    pub(crate) fn onset(&mut self) {
        let Workload { truth, members, joining, .. } = self.workload;
        self.scale_to(if *truth == Truth::Stopped { 0 } else { members + joining });
        if let Some(quota) = self.workload.fetch_quota {
            self.kafka
                .call("fetch_quota", serde_json::json!({ "client_id": self.workload.name, "bytes_per_second": quota }));
        }
        if let Some(cost) = self.workload.deployed_cost_ms {
            crate::sleep_until(now_ms() + 70_000);
            self.scale_to(0);
            self.spec.later_cost_ms = cost;
            self.scale_to(*members);
        }
    }

    pub(crate) fn finish(mut self) -> Outcome {
        self.outcome.late_by_member = self.workers.iter().map(|worker| worker.state().late_seconds).collect();
        self.scale_to(0);
        self.outcome
    }

    /// Whether a member has processed a late record since this Unix second.
    pub(crate) fn was_late_since(&self, second: i64) -> bool {
        self.workers.iter().any(|worker| worker.state().late_seconds.last() >= Some(&second))
    }

    /// Replaces the member that a workload makes slow.
    pub(crate) fn replace_first_member(&mut self) {
        self.workers.remove(0).stop();
        self.scale_to(self.workload.members);
    }

    pub(crate) fn scale_to(&mut self, members: usize) {
        std::thread::scope(|scope| {
            for worker in self.workers.drain(members.min(self.workers.len())..) {
                self.outcome.late_seconds.extend(worker.state().late_seconds);
                scope.spawn(|| worker.stop());
            }
        });
        for number in self.workers.len()..members {
            self.workers.push(Worker::start(self.kafka, self.spec_of(number)));
        }
    }

    fn spec_of(&self, number: usize) -> WorkerSpec {
        let mut spec = self.spec.clone();
        spec.config.entry("group.instance.id".to_owned()).and_modify(|id| *id = format!("instance-{number}"));
        if let Some(cost) = self.workload.member_costs_ms.get(number) {
            (spec.cost_ms, spec.later_cost_ms) = (*cost, *cost);
            spec.config.insert("client.id".to_owned(), format!("consumer-{}-{number}", self.workload.name));
        }
        spec
    }

    /// A rolling restart with new settings. `settle` waits for each new member.
    pub(crate) fn restart_in_turn(
        &mut self,
        settings: impl IntoIterator<Item = (String, String)>,
        settle: impl Fn(&Worker),
    ) {
        self.spec.config.extend(settings);
        for number in 0..self.workers.len() {
            let old = self.workers.remove(number);
            self.outcome.late_seconds.extend(old.state().late_seconds);
            old.stop();
            let new = Worker::start(self.kafka, self.spec_of(number));
            settle(&new);
            self.workers.insert(number, new);
        }
    }

    /// Gives the members the printed plan. Each one restarts when the one before it has partitions again.
    fn apply_plan(&mut self, recording: &Path) -> Treatment {
        // One at a time, so that each plan is fresh when its restart begins.
        static PLANNING: Mutex<()> = Mutex::new(());
        let printed = PLANNING.lock().map(|_turn| Printed::of(recording, self.workload.name)).unwrap();
        let began_ms = now_ms();
        self.restart_in_turn(printed.settings.clone(), |new| {
            wait_until("a restarted member to read", DEADLINE, || {
                Some(()).filter(|()| new.state().last_partition >= 0).ok_or("no record yet".to_owned())
            });
        });
        let (at_ms, action) = (now_ms(), format!("the printed plan, {} moves", printed.moves));
        Treatment { at_ms, action, what_if: None, plan: Some((printed, at_ms - began_ms)) }
    }

    /// Follows the first piece of advice, if there is one that can be followed.
    pub(crate) fn treat(&mut self, group: &GroupView, recording: &Path) {
        let advice = group.advice().first();
        if self.workload.follows_plan()
            || advice.is_some_and(|advice| advice.command().is_some_and(|it| it.contains("--format properties")))
        {
            self.outcome.treatment = Some(self.apply_plan(recording));
            return;
        }
        let Some((action, question)) = advice.and_then(|advice| self.follow(advice, group)) else { return };
        let what_if = question.map(|question| (question.assignor.to_string(), question.members));
        self.outcome.treatment = Some(Treatment { at_ms: now_ms(), action, what_if, plan: None });
    }

    /// Returns what was done, and the what-if question that describes it.
    fn follow(&mut self, advice: &Advice, group: &GroupView) -> Option<(String, Option<Question>)> {
        let figures = advice.figures();
        let count = |name: &str| usize::try_from(figures.get(name)?.as_u64()?).ok();
        let name = |name: &str| figures.get(name)?.as_str();
        let members = self.workers.len();
        let scales_against_skew = advice.remedy == "skewed_lag" && count("target").is_some();
        // The benchmark's slow members have the same records as their peers, so the check leads to their replacement.
        let remedy = if advice.suspect() == Some("slow_member") { "slow_member" } else { advice.remedy };
        Some(match if scales_against_skew { "more_members" } else { remedy } {
            "more_members" | "surplus_members" => {
                let wanted = count("in_time").or(count("to_fall")).or(count("surplus").and(count("most")))?;
                self.scale_to(wanted);
                let own = group.assignor.as_ref().and_then(|name| name.raw().parse().ok());
                let question = own.map(|own| Question { members: wanted as i32 - members as i32, ..Question::of(own) });
                (format!("{wanted} members"), question)
            }
            "slow_member" => {
                let member = group.members.iter().find(|member| Some(member.id.raw()) == name("member"))?;
                let owned: Vec<i32> =
                    member.partitions.iter().flatten().map(|at| group.partitions[*at].partition).collect();
                let named = self.workers.iter().position(|worker| owned.contains(&worker.state().last_partition))?;
                self.workers.swap(named, members - 1);
                self.scale_to(members - 1);
                self.scale_to(members);
                ("replaced the member".to_owned(), None)
            }
            "hot_partition" => {
                let (hot, over) = (count("partition")?, count("spread_over")?);
                let mut input = self.input.lock().unwrap();
                let (share, partitions) = (std::mem::take(&mut input[hot]) / over as f64, input.len());
                (hot..hot + over).for_each(|partition| input[partition % partitions] += share);
                (format!("keys over {over} partitions"), None)
            }
            "stuck_record" => {
                let command = advice.command()?;
                self.scale_to(0);
                let printed = self.kafka.as_printed(command);
                self.scale_to(members);
                (format!("ran the command (exit code {})", printed.code), None)
            }
            _ => {
                let setting = advice.found.settings.first()?;
                let value = setting.value.clone().or((setting.name == "group.instance.id").then(|| "ID".to_owned()))?;
                let action = format!("{}={}", setting.name, value.rsplit('.').next()?);
                if advice_text(advice).contains("Stop all members first") {
                    self.scale_to(0);
                }
                self.restart_in_turn([(setting.name.to_owned(), value)], |_| std::thread::sleep(BETWEEN_RESTARTS));
                self.scale_to(members);
                (action, name("assignor").and_then(|name| name.parse::<Assignor>().ok()).map(Question::of))
            }
        })
    }
}
