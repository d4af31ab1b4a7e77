//! `--format properties`: the consumer settings that give a group a better assignment. Only classic Java consumers can
//! follow a plan. Other groups get the setting for a built-in assignor.

use super::PlanReport;
use crate::assign::{Assignor, Protocol, TopicPartition};
use crate::diagnosis::plan::PlannedChange;
use crate::model::Name;
use crate::output::wording::plan::check_before_options;
use crate::output::wording::plan_properties::{Planned, comment, comment_for, properties};

const DOWNGRADE: [&str; 4] = [
    "Java consumers can follow the lag-balanced plan only on the classic protocol. lagtop does not recommend that downgrade.",
    "It takes one rolling restart, and records that were not committed are read again.",
    "Remove group.remote.assignor for it. To return, also set group.protocol=consumer and remove the strategy.",
    "To downgrade all the same, remove the # before each setting below.",
];

impl PlanReport<'_> {
    fn may_be_java(&self) -> bool {
        self.setup.program.setting(Assignor::LagBalanced).is_some()
    }

    /// Why the group cannot use the Java assignor that follows a plan, and the best that it can do instead.
    pub(super) fn obstacle(&self) -> Option<String> {
        let why = match self.saved.basis.protocol {
            Some(Protocol::Classic) if self.may_be_java() => return None,
            Some(Protocol::Classic) => {
                format!("only Java consumers can follow a plan, and this group uses {}", self.setup.program.title)
            }
            _ => "only classic groups can follow a plan; the broker assigns this one".to_owned(),
        };
        Some(match self.options.helpful_options_best_first().next() {
            Some(best) => {
                let check = check_before_options(&self.options).map_or_default(|check| format!(" {check}"));
                format!("{why}.{check} The best that it can do: {}", self.option(best))
            }
            None if self.options.all_rows().is_empty() => why,
            None => format!("{why}. No other change is known to help"),
        })
    }

    pub(crate) fn why_no_properties(&self) -> Option<String> {
        // Client ids only suggest a library. Where the member ids leave Java possible, the plan is printed with a warning.
        let basis = &self.saved.basis;
        let may_follow_plan =
            basis.protocol == Some(Protocol::Classic) && basis.program().setting(Assignor::LagBalanced).is_some();
        if may_follow_plan || self.has_other_settings() { None } else { self.obstacle() }
    }

    fn has_other_settings(&self) -> bool {
        self.built_in().is_some() || self.can_downgrade()
    }

    /// The built-in assignor that was asked for, or else the best one that helps with the members that were asked for.
    fn built_in(&self) -> Option<Assignor> {
        let (question, protocol) = (&self.plan().question, self.saved.basis.protocol?);
        // Kafka calls both of them range.
        let is_server_range = protocol == Protocol::Consumer && question.assignor == Assignor::Range;
        let asked = if is_server_range { Assignor::ServerRange } else { question.assignor };
        if asked.is_built_in() {
            return (asked.protocols().contains(&protocol) && self.setup.value(asked).is_some()).then_some(asked);
        }
        self.options.helpful_options_best_first().find_map(|option| match option.change {
            PlannedChange::Assignor(assignor, more) if usize::try_from(question.members) == Ok(more) => Some(assignor),
            _ => None,
        })
    }

    fn can_downgrade(&self) -> bool {
        let plan = self.plan();
        let has_plan = plan.assignor == Assignor::LagBalanced && plan.moves > 0;
        self.saved.basis.protocol == Some(Protocol::Consumer) && self.may_be_java() && has_plan
    }

    /// Whether all settings are commented out, because they would move a KIP-848 group to the classic protocol.
    pub(crate) fn has_only_downgrade(&self) -> bool {
        self.can_downgrade() && self.built_in().is_none()
    }

    pub(super) fn properties(&self) -> String {
        let Some(obstacle) = self.obstacle() else { return self.own_class() + &self.planned_properties() };
        if !self.has_other_settings() {
            return format!("{}\n{}", comment(&format!("Warning: {obstacle}.")), self.planned_properties());
        }
        let remark = |text: &str| comment_for(self.setup.program, text);
        let mut lines: Vec<String> = check_before_options(&self.options).map(remark).into_iter().collect();
        if let Some(best) = self.options.marked() {
            lines.push(remark(&format!(
                "The best option for {}: {} ({}).",
                self.saved.group,
                self.label(best),
                best.describe_effect()
            )));
        }
        if let Some(assignor) = self.built_in() {
            lines.push(remark(&format!("The {assignor} assignor takes {}.", self.setup.effort(assignor))));
            lines.extend(self.setup.settings(assignor));
        }
        if self.can_downgrade() {
            lines.push(String::new());
            lines.extend(DOWNGRADE.map(comment));
            let downgrade =
                format!("{}{}group.protocol=classic", self.planned_properties(), self.setup.program.property_prefix);
            // The output often goes straight into a file, and a downgrade repeats records. The plan's settings cannot be
            // active without it either: a KIP-848 client refuses to start with a `partition.assignment.strategy`.
            let sign = |line: &str| if line.starts_with('#') { "" } else { "#" };
            lines.extend(downgrade.lines().map(|line| format!("{}{line}", sign(line))));
        }
        lines.join("\n") + "\n"
    }

    /// Comments with the setting for a built-in assignor that was asked for. Most people want that, and not its result pinned.
    fn own_class(&self) -> String {
        let asked = self.plan().assignor;
        if !asked.is_built_in() || self.built_in().is_none() {
            return String::new();
        }
        let Some(setting) = self.setup.instruction(asked) else { return String::new() };
        let mut lines = vec![format!("To use Kafka's own {asked} assignor, set {setting}")];
        lines.extend(self.setup.cautions(asked).map(str::to_owned));
        lines.push("The settings below pin its present result instead.".to_owned());
        lines.iter().map(|line| comment(line) + "\n").collect()
    }

    fn planned_properties(&self) -> String {
        let basis = &*self.basis;
        let of_topic = |topic: usize| {
            (0..self.answer.partitions(topic)).filter_map(move |number| {
                let partition = TopicPartition { topic: topic as u32, partition: number as u32 };
                Some((partition, self.answer.owner(topic, number as i32)?))
            })
        };
        let owners = (0..basis.input.topics.len()).flat_map(of_topic).collect();
        let name_of = |id: &Name| self.members.names.name(id).clone();
        properties(&Planned {
            group: &self.saved.group,
            basis,
            setup: self.setup,
            plan: self.plan(),
            drain_range: self.answer.drain_range(),
            owners,
            partial: self.answer.partial_recovery.as_ref(),
            drawbacks: self.answer.drawbacks.sentences(&name_of),
            name_of: &name_of,
        })
    }
}
