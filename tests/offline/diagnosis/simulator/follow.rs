//! An engineer who is paged, follows the advice, waits, and follows the next.

use lagtop::internal::diagnosis::{Advice, GroupView, Severity};

use super::Observer;
use super::workload::{Fault, LENGTH, Workload};

/// How long trouble lasts before the engineer looks, and how long they wait for the effect of a step, in seconds.
const PAGED_AFTER: i64 = 120;
const WAIT: i64 = 300;

/// How one fault went.
#[derive(Debug, Clone)]
#[allow(clippy::struct_excessive_bools)] // each is a score of its own
pub(crate) struct Followed {
    pub seed: u64,
    pub fault: Fault,
    /// The remedies that were followed, up to the first that was right.
    pub steps: Vec<&'static str>,
    /// The number of steps until one named the true cause, alone or as one of two.
    pub named_by: Option<usize>,
    /// The first step named the true cause first.
    pub is_first_right: bool,
    /// It said that the cause is unknown.
    pub is_first_unknown: bool,
    /// It offered to skip or delete although nothing was stuck, or to stop members that were needed.
    pub is_harmful: bool,
    /// A step that had failed was advised again.
    pub is_repeated: bool,
}

fn count(advice: &Advice, name: &str) -> Option<usize> {
    advice.figures().get(name)?.as_u64()?.try_into().ok()
}

fn name(advice: &Advice, name: &str) -> Option<String> {
    advice.figures().get(name)?.as_str().map(str::to_owned)
}

/// The remedies that name the cause of a fault.
pub(super) fn true_causes(workload: &Workload, fault: Fault) -> &'static [&'static str] {
    let slowest = workload.simulation.consumers.iter().map(|it| it.capacity).fold(f64::MAX, f64::min);
    let is_hot = (0..workload.simulation.logs.len()).any(|partition| workload.load(partition) > slowest);
    match fault {
        Fault::StuckRecord | Fault::CrashLoop => &["stuck_record"],
        Fault::HangingMember => &["silent_members"],
        Fault::AllMembersDie | Fault::Unassigned => &["no_consumers"],
        Fault::Overload if is_hot => &["more_members", "skewed_lag", "hot_partition"],
        Fault::Overload => &["more_members", "skewed_lag"],
        Fault::SlowMember => &["slow_member"],
        Fault::HotPartition => &["hot_partition"],
        Fault::ExpensivePartition => &["costly_records"],
        Fault::SharedLimit => &["shared_limit"],
        Fault::SlowDeployment => &["slow_deployment"],
    }
}

/// Does what wrong advice says, as far as that changes anything. Returns whether it did.
fn act(workload: &mut Workload, advice: &Advice, group: &GroupView) -> bool {
    let members = workload.simulation.consumers.len();
    let goal = match advice.remedy {
        "more_members" => count(advice, "target"),
        "waits_on_purpose" => Some(members + 1),
        "skewed_lag" => count(advice, "more_members").map(|more| members + more).or(count(advice, "target")),
        _ => None,
    };
    (members..goal.unwrap_or(0)).for_each(|_| workload.add_member());
    let replaced = group.members.iter().position(|member| Some(member.id.raw()) == name(advice, "member").as_deref());
    if let Some(member) = replaced.filter(|member| *member < members) {
        workload.simulation.leave(member);
        workload.add_member();
    }
    goal.is_some_and(|goal| goal > members) || replaced.is_some()
}

/// The first remedy in each poll of a pinned workload with one fault, with its second, while nobody acts.
pub(crate) fn first_remedies(seed: u64) -> Vec<(i64, &'static str)> {
    let mut workload = Workload::pinned(seed, || Workload::with_one_fault(seed));
    let (mut observer, mut remedies) = (Observer::default(), Vec::new());
    while workload.simulation.seconds() < workload.faults[0].from + 2 * WAIT {
        workload.run(workload.simulation.poll_seconds);
        let group = observer.poll(&workload.simulation, true);
        remedies.extend(group.advice().first().map(|advice| (workload.simulation.seconds(), advice.remedy)));
    }
    remedies
}

impl Followed {
    /// Follows up to two pieces of advice on a workload with one lasting fault. `None` if that never pages anybody.
    pub(crate) fn of(seed: u64) -> Option<Self> {
        Self::of_workload(Workload::with_one_fault(seed), seed)
    }

    /// The same for a regression test.
    pub(crate) fn pinned(seed: u64) -> Option<Self> {
        Self::of_workload(Workload::pinned(seed, || Workload::with_one_fault(seed)), seed)
    }

    fn of_workload(mut workload: Workload, seed: u64) -> Option<Self> {
        let mut observer = Observer::default();
        let (fault, from) = (workload.faults[0].fault, workload.faults[0].from);
        let mut followed = Self {
            seed,
            fault,
            steps: Vec::new(),
            named_by: None,
            is_first_right: false,
            is_first_unknown: false,
            is_harmful: false,
            is_repeated: false,
        };
        let (mut next_look, mut failed) = (0, None);
        while workload.simulation.seconds() < LENGTH && followed.steps.len() < 2 && followed.named_by.is_none() {
            workload.run(workload.simulation.poll_seconds);
            let (group, now) =
                (observer.poll(&workload.simulation, workload.simulation.reads_log), workload.simulation.seconds());
            // A consumer that waits on purpose is a warning before its fault, too.
            let paging = if workload.simulation.delay_seconds > 0 { Severity::Critical } else { Severity::Warn };
            if now < from || group.judgement.severity > paging {
                next_look = next_look.max(now + PAGED_AFTER);
            }
            let advice = (now >= next_look).then(|| group.advice().first()).flatten();
            let Some(advice) = advice.filter(|advice| advice.remedy != "await_effect") else { continue };
            followed.steps.push(advice.remedy);
            let causes = true_causes(&workload, fault);
            let (cause, alternative) = (name(advice, "cause"), name(advice, "alternative"));
            let named = [cause.as_deref().or(Some(advice.remedy)), alternative.as_deref()];
            if named.into_iter().flatten().any(|it| causes.contains(&it)) {
                followed.named_by = Some(followed.steps.len());
            }
            let step = named[0].unwrap_or(advice.remedy).to_owned();
            if followed.steps.len() == 1 {
                followed.is_first_unknown = advice.is_cause_unknown();
                followed.is_first_right = !followed.is_first_unknown && causes.contains(&step.as_str());
            }
            let changes_offsets = advice.command().is_some_and(|command| command.starts_with("kafka-"));
            followed.is_harmful |=
                (changes_offsets && !causes.contains(&advice.remedy)) || advice.remedy == "surplus_members";
            followed.is_repeated |= failed.as_ref() == Some(&step);
            if followed.named_by.is_none() {
                failed = act(&mut workload, advice, &group).then_some(step);
            }
            next_look = now + WAIT;
        }
        // A first step may cure the trouble without naming its cause.
        (!followed.steps.is_empty()).then_some(followed)
    }
}
