//! A plan in one line: what was asked, and how to get there.

use std::time::Duration;

use crate::assign::Assignor;
use crate::assign::switch::Setup;
use crate::diagnosis::cause::figures::{Cause, WaitCause};
use crate::diagnosis::evidence::{Drain, MemberForecast, NoDrain};
use crate::diagnosis::forecast::SpareCapacity;
use crate::diagnosis::plan::{
    BarQuantity, Caveat, Fit, Mark, Options, PartialRecovery, PlanOption, PlanView, PlannedChange, Question,
};
use crate::diagnosis::rank::Verdict;
use crate::diagnosis::view::GroupView;
use crate::output::look::Look;
use crate::output::wording::figures::{likely_time, plural, round_time};
use crate::output::wording::plan_effect::is_blocked;
use crate::output::wording::{headroom, verdict};

/// The what-if question, such as `sticky, 2 more members`.
pub(crate) fn question(question: &Question) -> String {
    let mut words = vec![question.assignor.to_string()];
    words.extend(members(question));
    if let Some(moves) = question.max_moves {
        words.push(format!("at most {}", plural(moves as usize, "move")));
    }
    words.join(", ")
}

/// Such as `2 more members`.
pub(crate) fn members(question: &Question) -> Option<String> {
    let by = question.members.unsigned_abs() as usize;
    (by > 0).then(|| plural(by, if question.members > 0 { "more member" } else { "fewer member" }))
}

/// When the current assignment drains the lag or, if the group keeps up, how much input it can take.
pub(crate) fn outcome_now(group: &GroupView) -> Option<String> {
    if group.traffic().is_some() {
        let headroom = group.headroom_at_traffic()?;
        return Some(if headroom.factor < 1.0 { "falls behind" } else { "keeps up" }.to_owned());
    }
    match group.spare_capacity {
        Some(SpareCapacity::Measured { headroom, .. }) => {
            return Some(format!("can take {} this input", headroom::times(headroom)));
        }
        Some(SpareCapacity::Unknown { .. }) => return Some("capacity unknown".to_owned()),
        Some(SpareCapacity::NoInput) | None => {}
    }
    let drains = group.drains.filter(|_| !verdict::is_quiet(group))?;
    match drains.group.drain {
        // A group in trouble may still have a lag, such as one without an owner. A stop needs no forecast.
        Drain::Done => None,
        _ if is_blocked(group) => None,
        // The verdict beside it is OK.
        _ if group.is_falling_behind() => Some("its lag grows".to_owned()),
        _ => Some(match advised_wait(group) {
            Some(time) => format!("about {} if the rates hold", round_time(time)),
            None => outcome(drains.group, group.drain_range),
        }),
    }
}

/// The drain time that the Do line promises although the trend is too flat to confirm it. Other panels must not deny it.
pub(crate) fn advised_wait(group: &GroupView) -> Option<Duration> {
    if group.drains?.group.drain != Drain::None(NoDrain::Uncertain) || verdict::is_quiet(group) {
        return None;
    }
    let Drain::In(time) = group.drain_at_present_rates() else { return None };
    let is_advised = group.advice().iter().any(|advice| {
        advice.advised_option() == Some(&PlannedChange::Leave)
            && matches!(advice.found.cause, Cause::Wait(WaitCause::Draining { drain_ms: Some(_), .. }))
    });
    is_advised.then_some(time)
}

/// The moves of the plan that is shown, and when it drains the lag. The second wording is for a narrow panel.
pub(crate) fn outcome_then(group: &GroupView, plan: &PlanView) -> [String; 2] {
    let only = |words: String| [words.clone(), words];
    let moves = plural(plan.moves, "move");
    let partial = if group.would_gain() { group.planned_partial_recovery() } else { None };
    match plan.drains.group.drain {
        _ if plan.moves == 0 => only("no move would help".to_owned()),
        _ if !plan.question.without.is_empty() => only("without a silent member".to_owned()),
        // The forecast takes the members' speeds as they are, and the diagnosis says that those would change.
        _ if group.is_plan_ruled_out() => only(format!("{moves}; would not cure the cause")),
        _ if let Some(effects) = headroom::effect_of(group, plan) => effects.map(|effect| format!("{moves}; {effect}")),
        Drain::Done => only(moves),
        drain => match (partial, drain) {
            (Some(partial), _) => {
                let (share, time) = (cured_share(partial), cure_time(partial));
                [format!("{moves}; {share} catch up in {time}"), format!("{moves}; {share} in {time}")]
            }
            (None, Drain::In(time)) => {
                let time = likely_time(group.planned_drain_range().unwrap_or((time, time)));
                [format!("{moves}; catches up in {time}"), format!("{moves}; {time}")]
            }
            (None, _) => only(format!("{moves}; {}", outcome(plan.drains.group, None))),
        },
    }
}

/// The partitions that catch up, such as `all but 1`.
pub(crate) fn cured_share(partial: &PartialRecovery) -> String {
    format!("all but {}", partial.partitions_staying_behind.partition_count)
}

/// When they do, rounded.
pub(crate) fn cure_time(partial: &PartialRecovery) -> String {
    match partial.catch_up_time.drain {
        Drain::In(time) => round_time(time),
        other => other.to_string(),
    }
}

fn outcome(forecast: MemberForecast, range: Option<(Duration, Duration)>) -> String {
    match forecast.drain {
        Drain::In(time) => format!("catches up in {}", likely_time(range.unwrap_or((time, time)))),
        Drain::Never if forecast.assumed => "probably never catches up".to_owned(),
        Drain::Never => "never catches up".to_owned(),
        Drain::Done | Drain::None(_) | Drain::Unknown => "no forecast yet".to_owned(),
    }
}

/// Such as `Load now: range`.
pub(crate) fn title_now(group: &GroupView, measure: BarQuantity, look: &Look) -> String {
    let assignor = group.assignor.as_ref().map_or_default(|name| format!(": {}", look.name(name, 24)));
    let when = group.traffic().map_or_else(|| "now".to_owned(), |traffic| format!("at {traffic} the input"));
    format!("{} {when}{assignor}", measure.title())
}

/// Such as `Load if lag-balanced`, or `Lag with 2 more members`.
pub(crate) fn title_then(group: &GroupView, plan: &PlanView, measure: BarQuantity) -> String {
    let (measure, asked) = (measure.title(), question(&plan.question));
    match members(&plan.question) {
        _ if plan.assignor == Assignor::LagBalanced => format!("{measure} if {asked}"),
        Some(members) if group.current_assignor() == Some(plan.assignor) => format!("{measure} with {members}"),
        _ => format!("{measure} with {asked}"),
    }
}

/// Why Do advises `marked` and not the lag-balanced plan, with the longer wording first.
pub(crate) fn recommended_instead(group: &GroupView, marked: &PlanOption) -> [String; 2] {
    let plan = group.plan_options().option_for_change(&PlannedChange::Assignor(Assignor::LagBalanced, 0));
    let (name, reason) = match (&marked.change, plan) {
        (PlannedChange::Leave, _) => ("waiting".to_owned(), "the lag drains without a change"),
        (change, _) if change.targets_slow_member() => (marked.label(), "a slow member is the cause"),
        (_, Some(plan)) if plan.obstacle.is_some() => (marked.label(), "the group cannot use the plan"),
        (PlannedChange::Assignor(assignor, 0), _) if assignor.is_built_in() => {
            (assignor.to_string(), "it needs only a setting")
        }
        (_, Some(plan)) if plan.outcome <= marked.outcome => (marked.label(), "it needs no Java class"),
        _ => (marked.label(), "the plan is not enough"),
    };
    let time = if let Drain::In(time) = marked.drain.drain { format!(", {}", round_time(time)) } else { String::new() };
    let step = format!("{name}{time}, because {reason}.");
    match group.plan_options().mark() {
        Mark::Recommended => [format!("Recommended instead: {step}"), format!("Recommended: {name}; {reason}.")],
        Mark::Provisional => [format!("Provisional: {step}"), format!("Provisional: {name}; {reason}.")],
        Mark::AfterCheck => {
            [format!("If the check finds nothing: {step}"), format!("If the check finds nothing: {name}.")]
        }
    }
}

/// What follows the label of an option in a list, such as ` (provisional)`. It is empty for an option without a mark.
pub(crate) fn mark_suffix(options: &Options, option: &PlanOption) -> String {
    options.mark_of(option).map_or_default(|mark| format!(" ({})", mark.words()))
}

/// What to do before the marked option, for an output that lists options without the advice.
pub(crate) fn check_before_options(options: &Options) -> Option<&'static str> {
    options.caveat().map(|caveat| match caveat {
        Caveat::NoCauseYet => {
            "No cause is known yet, so this may be the wrong step. First plan again with --observe 5m, or a later --at."
        }
        Caveat::NeedsCheckFirst => {
            "The members may have slowed down. First check the database, deployments and lost members."
        }
    })
}

/// Why the group cannot have this plan, or may get another one than lagtop predicts.
pub(crate) fn caveat(group: &GroupView, plan: &PlanView) -> Option<&'static str> {
    match group.program().setting(plan.assignor) {
        _ if plan.fit == Fit::NotThisProtocol => Some("this group cannot use it"),
        None if !plan.assignor.is_built_in() => Some("Java clients only"),
        None => Some("its client lacks it"),
        Some(_) => plan.approximate.then_some("approximate"),
    }
}

/// A change and its effect.
pub(crate) fn option(option: &PlanOption) -> String {
    match option.change {
        PlannedChange::Without(_) => format!("stop the slow member ({})", option.describe_effect()),
        PlannedChange::Replace(_) => format!("replace the slow member ({})", option.describe_effect()),
        PlannedChange::Assignor(assignor, 0) => format!("{assignor} ({})", option.describe_effect()),
        PlannedChange::Leave | PlannedChange::Assignor(..) | PlannedChange::Members(_) => {
            format!("{} ({})", option.label(), option.describe_effect())
        }
    }
}

/// What a row of the list of options takes, or why the group cannot use it.
pub(crate) fn effort(option: &PlanOption, setup: Setup) -> String {
    if let Some(obstacle) = option.obstacle {
        return obstacle.to_string();
    }
    let members = plural(option.added_members, "more member");
    let effort = match option.change {
        PlannedChange::Leave => "nothing".to_owned(),
        PlannedChange::Assignor(assignor, 0) => setup.effort(assignor).to_owned(),
        PlannedChange::Assignor(assignor, _) => format!("{members}, {}", setup.effort(assignor)),
        PlannedChange::Members(_) => members,
        PlannedChange::Without(_) => "one member fewer".to_owned(),
        PlannedChange::Replace(_) => "one new member".to_owned(),
    };
    match option.partitions_moved_out_of_rack {
        0 => effort,
        partitions => format!("{effort}; {} out of the reader's rack", plural(partitions, "move")),
    }
}

/// What the option that Do names costs in the long run, in sentences.
pub(crate) fn drawbacks(group: &GroupView) -> Vec<String> {
    if group.is_plan_requested_or_advised() {
        return group.plan_drawbacks();
    }
    match group.highlighted_option() {
        Some(option) if option.partitions_moved_out_of_rack > 0 => {
            vec![format!(
                "that change moves {} out of the reader's rack",
                plural(option.partitions_moved_out_of_rack, "partition")
            )]
        }
        _ => Vec::new(),
    }
}

/// Why no plan is drawn.
pub(crate) fn why_not(group: &GroupView) -> Option<String> {
    if !matches!(group.judgement.verdict, Verdict::Lagging | Verdict::CatchingUp) {
        let words =
            if group.spare_capacity? == SpareCapacity::NoInput { "no move would help" } else { headroom::BALANCED };
        return (group.members.len() > 1 && group.plan().is_some()).then(|| words.to_owned());
    }
    let plan = group.plan()?;
    if group.is_plan_ruled_out() {
        return Some("no assignment would cure the cause".to_owned());
    }
    if matches!(plan.drains.group.drain, Drain::Unknown | Drain::None(_)) {
        let missing = if group.backlog_if_reset_is_earliest().is_some() { "the whole lag is" } else { "the rates are" };
        return Some(format!("no plan until {missing} known"));
    }
    let options = group.plan_options();
    match options.best_assignor_switch() {
        Some(better) => Some(format!("the {} would help", better.label())),
        None if options.all_rows().is_empty() => None,
        None if group.current_member_loads().has_upper_bound() => {
            Some("the others' spare capacity is unknown".to_owned())
        }
        None => Some("no other assignment would help".to_owned()),
    }
}
