//! What to set so that a running group gets another assignor. A classic member can only join if it shares an assignor with
//! all the others, so a restarted member must still list the current one.

use super::client::Client;
use super::program::Program;
use super::{Assignor, Protocol};

/// A group as it runs now.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Setup {
    pub program: &'static Program,
    /// `None` if lagtop does not know it, as for a paste of `kafka-consumer-groups.sh --describe`.
    pub assignor: Option<Assignor>,
    pub has_static_members: bool,
    pub topics: usize,
}

impl Setup {
    /// The value that selects an assignor once the last member was restarted; `None` if the client lacks it.
    pub(crate) fn value(self, to: Assignor) -> Option<String> {
        let (_, new) = self.program.setting(to)?;
        if !is_classic(to) || self.needs_stop(to) {
            return Some(new.to_owned());
        }
        let listed = self.assignors_before(to).iter().filter(|from| **from != to && is_classic(**from));
        let values = listed.filter_map(|from| self.program.setting(*from));
        Some(values.fold(new.to_owned(), |list, (_, old)| self.program.join_assignors(&list, old)))
    }

    /// What the members offer before a switch to `to`, the group's assignor first. If that is not known, they most likely
    /// have their library's defaults.
    fn assignors_before(&self, to: Assignor) -> &[Assignor] {
        if self.assumes_defaults(to) { self.program.library.default_assignors() } else { self.assignor.as_slice() }
    }

    fn assumes_defaults(self, to: Assignor) -> bool {
        self.assignor.is_none() && is_classic(to)
    }

    /// The setting as a line of the client's code or properties.
    fn statement(self, to: Assignor) -> Option<String> {
        let (name, _) = self.program.setting(to)?;
        Some(self.program.statement(name, &self.value(to)?))
    }

    /// Whether no rolling restart leads to that assignor.
    fn needs_stop(self, to: Assignor) -> bool {
        if !self.program.can_list_assignors() {
            return true;
        }
        let is_cooperative = |it| it == Assignor::CooperativeSticky;
        let Some(&from) = self.assignors_before(to).first() else { return false };
        if is_cooperative(from) == is_cooperative(to) {
            return false;
        }
        match self.program.library {
            // They refuse to start with a list that has both a cooperative and an eager assignor.
            Client::Librdkafka | Client::KafkaPython { .. } => true,
            // A member that is still cooperative keeps partitions that an eager assignor has given to another one.
            Client::FranzGo => is_cooperative(from),
            _ => false,
        }
    }

    /// What a switch takes, in a few words.
    pub(crate) fn effort(self, to: Assignor) -> &'static str {
        match to {
            _ if !to.is_built_in() => "a Java class, and a rolling restart",
            // The coordinator uses the assignor that most members ask for. By default, only franz-go asks for one.
            Assignor::ServerRange if self.program.library != Client::FranzGo => "a setting, and one restart",
            _ if self.needs_stop(to) => "a setting, and a stop of all members",
            _ => "a setting, and a rolling restart",
        }
    }

    /// The setting for people to copy; `None` if the client lacks the assignor.
    pub(crate) fn instruction(self, to: Assignor) -> Option<String> {
        let setting = self.statement(to)?.trim_end_matches(',').to_owned();
        Some(match (Self { program: Program::LIBRDKAFKA, ..self }).value(to) {
            _ if self.program.knows_value(to) => setting,
            Some(other) => format!("{setting} (Java) or {other} (librdkafka)"),
            None => format!("{setting} (Java only)"),
        })
    }

    /// The same as lines to paste, with the way back.
    pub(crate) fn settings(self, to: Assignor) -> Vec<String> {
        let Some(statement) = self.statement(to) else { return Vec::new() };
        let comment = |text: &str| self.program.syntax.comment(text);
        let mut lines: Vec<String> = self.cautions(to).map(comment).collect();
        if !self.program.knows_value(to) {
            lines.extend(
                Self { program: Program::LIBRDKAFKA, ..self }
                    .value(to)
                    .map(|other| format!("# For librdkafka, the value is {other}")),
            );
        }
        lines.push(statement);
        let back = self.assignor.and_then(|from| Self { assignor: Some(to), ..self }.value(from));
        lines.extend(back.map(|back| comment(&format!("To go back: {back}"))));
        lines
    }

    /// What the switch needs or breaks, in sentences.
    pub(crate) fn cautions(self, to: Assignor) -> impl Iterator<Item = &'static str> {
        let from = self.assignors_before(to).first().copied();
        let breaks_joins = from.is_some_and(Assignor::is_range) && !to.is_range() && self.topics > 1;
        let may_need_stop = self.program.library == Client::Unknown
            && Program::LIBRDKAFKA.setting(to).is_some()
            && Self { program: Program::LIBRDKAFKA, ..self }.needs_stop(to);
        // The class that follows a plan is cooperative, too.
        let becomes_eager = from == Some(Assignor::CooperativeSticky)
            && !matches!(to, Assignor::CooperativeSticky | Assignor::LagBalanced);
        let stop = match self.program.library {
            _ if !self.program.can_list_assignors() => "Stop all members first: the setting takes only one assignor.",
            Client::FranzGo => "Stop all members first: in a rolling restart, partitions can have two owners.",
            Client::KafkaPython { .. } => "Stop all members first: kafka-python cannot list both assignors.",
            _ => "Stop all members first: librdkafka cannot list both assignors.",
        };
        // A member uses the cooperative protocol only if all assignors in its list do.
        let needs_second_restart =
            to == Assignor::CooperativeSticky && self.value(to).is_some_and(|it| it.contains(','));
        let cautions = [
            (breaks_joins, "Do not switch if the application joins topics by partition number, which needs range."),
            (self.needs_stop(to), stop),
            (
                self.assumes_defaults(to) && !self.needs_stop(to),
                "This assumes the library's default assignor. If the group has another, list that too, or restarted members cannot join.",
            ),
            (becomes_eager, "Rebalances become eager: each one pauses all partitions."),
            // KAFKA-20434
            (
                self.has_static_members && to.protocols() == [Protocol::Consumer],
                "Before Kafka 4.4, a restarted static member keeps the old assignor: keep it down until its session ends.",
            ),
            (
                needs_second_restart,
                "It becomes cooperative only after a second rolling restart, without the old assignor.",
            ),
            (may_need_stop, "With librdkafka, stop all members first."),
            (
                self.assignor == Some(Assignor::LagBalanced) && to == Assignor::LagBalanced,
                "Static members restart without a rebalance: keep the last one down until its session has timed out.",
            ),
        ];
        let of_program = self.program.setting(to).and_then(|(name, _)| self.program.caveat(name));
        cautions.into_iter().filter_map(|(holds, caution)| holds.then_some(caution)).chain(of_program)
    }
}

fn is_classic(assignor: Assignor) -> bool {
    assignor.protocols() == [Protocol::Classic]
}

#[cfg(test)]
mod tests {
    use super::*;

    fn running(program: &str, assignor: Assignor) -> Setup {
        Setup { program: program.parse().unwrap_or_default(), assignor: Some(assignor), topics: 1, ..Setup::default() }
    }

    #[test]
    fn a_restarted_member_still_lists_the_current_assignor() {
        let java = "org.apache.kafka.clients.consumer";
        let cases = [
            ("java", Assignor::RoundRobin, format!("{java}.RoundRobinAssignor,{java}.RangeAssignor")),
            ("java", Assignor::Range, format!("{java}.RangeAssignor")),
            ("java", Assignor::Uniform, "uniform".to_owned()),
            ("librdkafka", Assignor::RoundRobin, "roundrobin,range".to_owned()),
            ("librdkafka", Assignor::CooperativeSticky, "cooperative-sticky".to_owned()),
            ("aiokafka", Assignor::RoundRobin, "[RoundRobinPartitionAssignor,RangePartitionAssignor]".to_owned()),
        ];
        for (client, to, value) in cases {
            let setup = running(client, Assignor::Range);
            assert_eq!(setup.value(to), Some(value));
            assert_eq!(setup.cautions(to).count(), usize::from(to == Assignor::CooperativeSticky));
        }
        let (python, go) = ("kafka-python", "franz-go");
        for (setup, to) in [
            (running(python, Assignor::Range), Assignor::CooperativeSticky),
            (running(go, Assignor::CooperativeSticky), Assignor::RoundRobin),
        ] {
            assert!(!setup.value(to).unwrap().contains(',') && setup.cautions(to).any(|it| it.starts_with("Stop all")));
        }
        for client in ["java", go] {
            let mut cautions = running(client, Assignor::Range).cautions(Assignor::CooperativeSticky);
            assert!(cautions.next().is_some_and(|it| it.contains("second rolling restart")));
        }
        let connect = Setup { topics: 2, ..running("connect", Assignor::Range) };
        assert!(connect.instruction(Assignor::RoundRobin).unwrap().starts_with("consumer.override.partition."));
        assert!(connect.cautions(Assignor::RoundRobin).any(|it| it.contains("joins topics")));
    }

    #[test]
    fn without_a_known_assignor_a_restarted_member_lists_the_defaults_of_its_library() {
        let unknown = |client| Setup { assignor: None, ..running(client, Assignor::Range) };
        let java = "org.apache.kafka.clients.consumer";
        let of_java = format!("{java}.RoundRobinAssignor,{java}.RangeAssignor,{java}.CooperativeStickyAssignor");
        for (client, to, value) in [
            ("java", Assignor::RoundRobin, of_java.as_str()),
            ("unknown", Assignor::RoundRobin, &of_java),
            ("librdkafka", Assignor::RoundRobin, "roundrobin,range"),
            ("aiokafka", Assignor::Range, "[RangePartitionAssignor,RoundRobinPartitionAssignor]"),
        ] {
            assert_eq!(unknown(client).value(to).as_deref(), Some(value));
            assert!(unknown(client).cautions(to).any(|caution| caution.contains("default assignor")), "{client}");
        }
        for (client, to) in [("librdkafka", Assignor::CooperativeSticky), ("franz-go", Assignor::RoundRobin)] {
            assert!(!unknown(client).value(to).unwrap().contains(','), "{client}");
            assert_eq!(unknown(client).effort(to), "a setting, and a stop of all members");
        }
        assert_eq!(unknown("java").settings(Assignor::ServerRange), ["group.remote.assignor=range"]);
    }

    #[test]
    fn settings_have_the_way_back_and_the_price_of_leaving_a_cooperative_assignor() {
        let setup = |from| running("librdkafka", from);
        assert_eq!(
            setup(Assignor::Range).settings(Assignor::RoundRobin),
            ["partition.assignment.strategy=roundrobin,range", "# To go back: range,roundrobin"]
        );
        assert!(setup(Assignor::CooperativeSticky).settings(Assignor::RoundRobin)[1].contains("become eager"));
    }

    #[test]
    fn a_setting_is_written_in_the_language_of_its_client() {
        let cases = [
            (
                "sarama",
                "config.Consumer.Group.Rebalance.GroupStrategies = \
                 []sarama.BalanceStrategy{sarama.NewBalanceStrategyRoundRobin(),sarama.NewBalanceStrategyRange()}",
            ),
            ("franz-go", "kgo.Balancers(kgo.RoundRobinBalancer(),kgo.RangeBalancer()),"),
            (
                "kafka-go",
                "GroupBalancers: []kafka.GroupBalancer{kafka.RoundRobinGroupBalancer{},kafka.RangeGroupBalancer{}},",
            ),
        ];
        for (client, statement) in cases {
            let lines = running(client, Assignor::Range).settings(Assignor::RoundRobin);
            assert_eq!(lines[0], statement);
            assert!(lines[1].starts_with("// To go back"), "{lines:?}");
        }
        let on_broker = running("franz-go", Assignor::Uniform);
        assert_eq!(on_broker.instruction(Assignor::ServerRange).unwrap(), "kgo.Balancers(kgo.RangeBalancer())");
        assert_eq!(on_broker.effort(Assignor::ServerRange), "a setting, and a rolling restart");
        let spring = running("spring", Assignor::Uniform);
        assert_eq!(
            spring.instruction(Assignor::ServerRange).unwrap(),
            "spring.kafka.consumer.properties.group.remote.assignor=range"
        );
    }

    #[test]
    fn a_caution_is_given_only_where_it_holds() {
        for client in ["java", "unknown"] {
            let cooperative = running(client, Assignor::CooperativeSticky);
            assert_eq!(cooperative.cautions(Assignor::LagBalanced).count(), 0);
        }
        for has_static_members in [false, true] {
            let setup = Setup { assignor: Some(Assignor::Uniform), has_static_members, ..Setup::default() };
            let mut cautions = setup.cautions(Assignor::ServerRange);
            assert_eq!(cautions.any(|caution| caution.contains("until its session ends")), has_static_members);
        }
    }
}
