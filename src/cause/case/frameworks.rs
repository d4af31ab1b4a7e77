//! The frameworks that run consumers, as data: the ids that reveal each, and how its advice differs.

use std::sync::LazyLock;

use regex::RegexSet;

use crate::assign::stack::Runtime;
use crate::cause::Found;
use crate::model::Name;
use crate::verdict::rules;
use crate::view::GroupView;

#[derive(Debug)]
pub(in crate::cause) struct Framework {
    /// A regular expression for any of `group ID`, `client ID`, `assignor NAME`, `topic NAME` (the one that decides the
    /// verdict), and `standalone` (commits without members). If the runtime is known, `connect` or `spring TOPIC` is
    /// tried, too.
    pattern: &'static str,
    /// The setting for the number of members.
    pub member_count: Option<&'static str>,
    /// Consumer settings with their names in this framework.
    settings: &'static [(&'static str, &'static str)],
    /// The prefix of its group ids, and where its state shows. `NAME` is the rest of the id.
    status: Option<(&'static str, &'static str)>,
    pub waits: Option<Delay>,
    /// A member that fails leaves the group as if it were shut down. All members share one configuration, so none can
    /// have an instance id.
    pub hides_failures: bool,
    /// A member without partitions may keep a standby of another's state. Only the streams protocol shows that.
    pub has_standbys: bool,
    /// It may hold back the commit of each partition until that has filled a file.
    pub buffers: bool,
}

/// Why a framework's commits are late without a fault.
#[derive(Debug, Clone, Copy)]
pub(in crate::cause) enum Delay {
    /// With the reason in a sentence.
    ByDesign(&'static str),
    /// Its commits only copy a position that it keeps elsewhere.
    CommitsTrail,
}

macro_rules! prefixed {
    ($prefix:literal) => {
        prefixed!($prefix: "max.poll.interval.ms", "max.poll.records", "session.timeout.ms", "group.instance.id",
            "partition.assignment.strategy", "group.remote.assignor", "auto.offset.reset", "enable.auto.commit")
    };
    ($prefix:literal: $($name:literal),*) => { &[$(($name, concat!($prefix, $name))),*] };
}

const RETRY_DELAY: Option<Delay> = Some(Delay::ByDesign("A retry topic waits on purpose"));

const PLAIN: Framework = Framework {
    pattern: "",
    member_count: None,
    settings: &[],
    status: None,
    waits: None,
    hides_failures: false,
    has_standbys: false,
    buffers: false,
};

const SPRING: Framework =
    Framework { pattern: "^spring ", settings: prefixed!("spring.kafka.consumer.properties."), ..PLAIN };

/// The first one that matches counts.
static FRAMEWORKS: &[Framework] = &[
    // A sink of Kafka Connect
    Framework {
        pattern: "^client connector-consumer-|^group connect-|^connect$",
        member_count: Some("tasks.max"),
        settings: prefixed!("consumer.override."),
        status: Some(("connect-", "the connector's status (GET /connectors/NAME/status)")),
        hides_failures: true,
        buffers: true,
        ..PLAIN
    },
    // Kafka Streams
    Framework {
        pattern: "^assignor stream$|^client .*-StreamThread-",
        member_count: Some("num.stream.threads"),
        has_standbys: true,
        ..PLAIN
    },
    // Spring for Apache Kafka
    Framework { pattern: "^spring .*-retry(-[0-9]+)?$", waits: RETRY_DELAY, ..SPRING },
    SPRING,
    // Other applications name their retry topics in the same way, so the name does not call for Spring's settings.
    Framework { pattern: "^topic .*-retry(-[0-9]+)?$", waits: RETRY_DELAY, ..PLAIN },
    // A target group of MirrorMaker 2, or a job of Flink or Spark
    Framework { pattern: "^standalone$", waits: Some(Delay::CommitsTrail), ..PLAIN },
];

/// The framework that runs a group.
pub(in crate::cause) fn of(group: &GroupView) -> &'static Framework {
    #[expect(clippy::expect_used, reason = "the patterns are constants, and every test of advice compiles them")]
    static PATTERNS: LazyLock<RegexSet> =
        LazyLock::new(|| RegexSet::new(FRAMEWORKS.iter().map(|it| it.pattern)).expect("valid patterns"));
    let reasons = &group.judgement.reasons;
    let worst = reasons.iter().find_map(|finding| group.partitions.get(finding.partition?));
    // The client ids of members say more than a name that anybody may choose.
    let client = group.members.first().map(|member| &member.client_id).filter(|id| !id.is_empty());
    let id = client.map_or(("group", &group.id), |id| ("client", id));
    let names = [Some(id), group.assignor.as_ref().map(|it| ("assignor", it)), worst.map(|it| ("topic", &it.topic))];
    let signs = names.into_iter().flatten().map(|(kind, name)| format!("{kind} {}", name.raw()));
    let is_standalone = reasons.iter().any(|finding| *finding.reason.declaration() == rules::STANDALONE);
    // Commits that trail the work do not explain a partition that has never had one.
    let may_trail = is_standalone && worst.is_none_or(|row| row.commit.is_some());
    let runtime = match group.stack().runtime {
        Runtime::Plain => None,
        Runtime::Connect => Some("connect".to_owned()),
        Runtime::Spring => Some(format!("spring {}", worst.map_or("", |row| row.topic.raw()))),
    };
    let signs = signs.chain(may_trail.then(|| "standalone".to_owned())).chain(runtime);
    signs.filter_map(|sign| PATTERNS.matches(&sign).iter().next()).min().map_or(&PLAIN, |index| &FRAMEWORKS[index])
}

impl Framework {
    /// Where the state of a group's consumers shows, if not in their logs.
    pub(in crate::cause) fn status(&self, group: &Name) -> Option<String> {
        let ((prefix, place), group) = (self.status?, group.safe());
        Some(place.replace("NAME", group.strip_prefix(prefix).unwrap_or("NAME")))
    }

    /// The advice with this framework's names for settings.
    pub(in crate::cause) fn renaming(&self, mut found: Found) -> Found {
        for setting in &mut found.settings {
            let Some((usual, own)) = self.settings.iter().find(|(usual, _)| *usual == setting.name) else { continue };
            setting.name = own;
            for text in [&mut found.action, &mut found.text] {
                *text = text.replace(usual, own);
            }
        }
        found
    }
}
