//! The frameworks that run consumers, such as Kafka Connect: how lagtop recognizes each, and how its advice differs.

use std::sync::LazyLock;

use regex::RegexSet;

use crate::assign::stack::Runtime;
use crate::diagnosis::cause::Found;
use crate::diagnosis::verdict::rules;
use crate::diagnosis::view::GroupView;
use crate::model::Name;

#[derive(Debug)]
pub(in crate::diagnosis::cause) struct Framework {
    /// A regular expression that recognizes the framework. It is matched against short strings that describe the group:
    /// `group ID`, `client ID`, `assignor NAME`, `topic NAME` (the topic in the worst state), `standalone` (the group
    /// commits without members), and `connect` or `spring TOPIC` if the runtime is known.
    detection_pattern: &'static str,
    /// The framework's setting that controls the number of members, such as `tasks.max`.
    pub member_count_setting: Option<&'static str>,
    /// Pairs of a Kafka consumer setting and the name that this framework uses for it.
    kafka_to_framework_setting_names: &'static [(&'static str, &'static str)],
    /// The prefix of the framework's group ids, and a phrase that says where to check its status. `NAME` in the phrase
    /// stands for the group id without the prefix.
    group_prefix_and_status_hint: Option<(&'static str, &'static str)>,
    /// Why the framework's commits may be late although nothing is wrong.
    pub expected_delay: Option<ExpectedDelay>,
    /// In this framework, a member that fails leaves the group as if it were shut down. All members also share one
    /// configuration, so none can have its own instance id.
    pub failure_looks_like_shutdown: bool,
    /// In this framework, a member without partitions may keep a standby copy of another member's state.
    pub has_standby_tasks: bool,
    /// The framework may delay a partition's commit until it has buffered enough records to write a file.
    pub buffers_before_commit: bool,
}

/// Why a framework's commits are late although nothing is wrong.
#[derive(Debug, Clone, Copy)]
pub(in crate::diagnosis::cause) enum ExpectedDelay {
    /// The consumer delays records on purpose. The string explains that to the user.
    ByDesign(&'static str),
    /// The consumer stores its real position elsewhere, and only copies it to Kafka from time to time.
    CommitsTrail,
}

macro_rules! prefixed {
    ($prefix:literal) => {
        prefixed!($prefix: "max.poll.interval.ms", "max.poll.records", "session.timeout.ms", "group.instance.id",
            "partition.assignment.strategy", "group.remote.assignor", "auto.offset.reset", "enable.auto.commit")
    };
    ($prefix:literal: $($name:literal),*) => { &[$(($name, concat!($prefix, $name))),*] };
}

const RETRY_TOPIC_DELAY: Option<ExpectedDelay> = Some(ExpectedDelay::ByDesign("A retry topic waits on purpose"));

const NO_FRAMEWORK: Framework = Framework {
    detection_pattern: "",
    member_count_setting: None,
    kafka_to_framework_setting_names: &[],
    group_prefix_and_status_hint: None,
    expected_delay: None,
    failure_looks_like_shutdown: false,
    has_standby_tasks: false,
    buffers_before_commit: false,
};

const SPRING: Framework = Framework {
    detection_pattern: "^spring ",
    kafka_to_framework_setting_names: prefixed!("spring.kafka.consumer.properties."),
    ..NO_FRAMEWORK
};

/// The known frameworks. If several match a group, the first in this list wins.
static FRAMEWORKS: &[Framework] = &[
    // A sink of Kafka Connect
    Framework {
        detection_pattern: "^client connector-consumer-|^group connect-|^connect$",
        member_count_setting: Some("tasks.max"),
        kafka_to_framework_setting_names: prefixed!("consumer.override."),
        group_prefix_and_status_hint: Some(("connect-", "the connector's status (GET /connectors/NAME/status)")),
        failure_looks_like_shutdown: true,
        buffers_before_commit: true,
        ..NO_FRAMEWORK
    },
    // Kafka Streams
    Framework {
        detection_pattern: "^assignor stream$|^client .*-StreamThread-",
        member_count_setting: Some("num.stream.threads"),
        has_standby_tasks: true,
        ..NO_FRAMEWORK
    },
    // Spring for Apache Kafka
    Framework { detection_pattern: "^spring .*-retry(-[0-9]+)?$", expected_delay: RETRY_TOPIC_DELAY, ..SPRING },
    SPRING,
    // Other applications name their retry topics in the same way, so the name does not call for Spring's settings.
    Framework { detection_pattern: "^topic .*-retry(-[0-9]+)?$", expected_delay: RETRY_TOPIC_DELAY, ..NO_FRAMEWORK },
    // A target group of MirrorMaker 2, or a job of Flink or Spark
    Framework { detection_pattern: "^standalone$", expected_delay: Some(ExpectedDelay::CommitsTrail), ..NO_FRAMEWORK },
];

/// Detects the framework that runs a group's consumers.
pub(in crate::diagnosis::cause) fn detect_framework(group: &GroupView) -> &'static Framework {
    #[expect(clippy::expect_used, reason = "the patterns are constants, and every test of advice compiles them")]
    static PATTERNS: LazyLock<RegexSet> = LazyLock::new(|| {
        RegexSet::new(FRAMEWORKS.iter().map(|framework| framework.detection_pattern)).expect("valid patterns")
    });
    let reasons = &group.judgement.reasons;
    let worst = reasons.iter().find_map(|finding| group.partitions.get(finding.partition?));
    // The client ids of members say more than a name that anybody may choose.
    let client = group.members.first().map(|member| &member.client_id).filter(|id| !id.is_empty());
    let id = client.map_or(("group", &group.id), |id| ("client", id));
    let names = [
        Some(id),
        group.assignor.as_ref().map(|assignor| ("assignor", assignor)),
        worst.map(|partition| ("topic", &partition.topic)),
    ];
    let clues = names.into_iter().flatten().map(|(kind, name)| format!("{kind} {}", name.raw()));
    let is_standalone = reasons.iter().any(|finding| *finding.reason.rule_definition() == rules::STANDALONE);
    // Commits that trail the work do not explain a partition that has never had one.
    let may_trail = is_standalone && worst.is_none_or(|partition| partition.commit.is_some());
    let runtime = match group.library_and_framework().runtime {
        Runtime::Plain => None,
        Runtime::Connect => Some("connect".to_owned()),
        Runtime::Spring => Some(format!("spring {}", worst.map_or("", |partition| partition.topic.raw()))),
    };
    let clues = clues.chain(may_trail.then(|| "standalone".to_owned())).chain(runtime);
    clues
        .filter_map(|clue| PATTERNS.matches(&clue).iter().next())
        .min()
        .map_or(&NO_FRAMEWORK, |index| &FRAMEWORKS[index])
}

impl Framework {
    /// A phrase that says where to check the status of the group's consumers, if the framework offers more than logs.
    pub(in crate::diagnosis::cause) fn where_to_check_status(&self, group: &Name) -> Option<String> {
        let ((prefix, location), group) = (self.group_prefix_and_status_hint?, group.safe());
        Some(location.replace("NAME", group.strip_prefix(prefix).unwrap_or("NAME")))
    }

    /// Replaces Kafka's setting names in the advice with the names that this framework uses.
    pub(in crate::diagnosis::cause) fn rename_settings(&self, mut found: Found) -> Found {
        for setting in &mut found.settings {
            let Some((usual, own)) =
                self.kafka_to_framework_setting_names.iter().find(|(usual, _)| *usual == setting.name)
            else {
                continue;
            };
            setting.name = own;
            for text in [&mut found.next_step, &mut found.full_text] {
                *text = text.replace(usual, own);
            }
        }
        found
    }
}
