//! Remedies for records that a group will not read by itself any more. They count separately what is gone, and what an
//! offset reset can still bring back.

use super::retention::may_delete_more;
use crate::cause::case::shell_quoted_command;
use crate::cause::{AddressedRules, Case, Found, MANAGING_GROUPS_DOC_TITLE, Remedy, RequiredData, Setting};
use crate::evidence::{SkipCause, SkippedRange};
use crate::model::figures::{and_more, count};
use crate::rank::Severity;
use crate::verdict::{Position, Reason, rules};
use crate::view::PartitionView;

/// The file from which Apache's tool takes a different offset for each partition.
const OFFSETS_FILE: &str = "lagtop-reset.csv";
const TELL_OWNERS: &str = "Tell the owners of the data: only its producers can send it again";

pub(crate) const SKIPPED_RECORDS: Remedy = Remedy {
    name: "skipped_records",
    source: MANAGING_GROUPS_DOC_TITLE,
    required_data: RequiredData::Facts,
    // The reset needs a stopped group, and its command must stay on screen then.
    addressed_rules: AddressedRules::Only(&[&rules::SKIPPED, &rules::NO_MEMBERS]),
    #[cfg(test)]
    docs: "A commit has jumped over records in the last 5 min. To read the skipped records that are still in the log, \
           stop the group and run the given reset, which also repeats all later records. Figures: `topic`, \
           `partition`, `records`, and how many of those are `gone` and `readable`. Settings: `retention.ms`, \
           `auto.offset.reset`.",
};

/// The skipped records of a partition that are still in its log.
struct ReadableSkip<'a> {
    partition: &'a PartitionView,
    first_offset: i64,
    records: u64,
}

fn readable_skips<'a>(case: &'a Case<'_>) -> Vec<ReadableSkip<'a>> {
    let skips =
        case.context.skipped_offsets.iter().filter_map(|SkippedRange { topic, partition: number, offsets, .. }| {
            let index =
                case.partitions.binary_search_by(|row| (&row.topic, row.partition).cmp(&(topic, *number))).ok()?;
            let partition = &case.partitions[index];
            let first_offset = partition.start.map_or(offsets.start, |start| start.max(offsets.start));
            // The offsets of several skips include what was read between them.
            let records = offsets.end.abs_diff(first_offset).min(partition.signs.skipped?.records);
            (first_offset < offsets.end).then_some(ReadableSkip { partition, first_offset, records })
        });
    skips.collect()
}

pub(in crate::cause) fn skipped_records(case: &Case<'_>) -> Option<Found> {
    let (finding, partition) =
        case.finding_and_worst_partition(&rules::SKIPPED).filter(|(finding, _)| finding.severity <= Severity::Warn)?;
    let Reason::Position(Position::Skipped { records, cause, .. }) = finding.reason else { return None };
    let skips = readable_skips(case);
    let readable = skips.iter().map(|skip| u128::from(skip.records)).sum::<u128>().min(records.count);
    let gone = records.count - readable;
    let why = match (gone, readable) {
        (_, 0) => format!("The {} skipped records are gone from the log", count(gone)),
        (0, _) => format!("The {} skipped records are still in the log", count(readable)),
        _ => format!("{} skipped records are still in the log, and {} are gone", count(readable), count(gone)),
    };
    let offset_reset = case.consumer_client_library.dialect().offset_reset;
    let has_started_at_end =
        cause == SkipCause::Leap && case.context.skipped_offsets.iter().any(|skip| skip.is_start_at_end);
    let step = match cause {
        SkipCause::Leap if has_started_at_end => {
            format!("Check {offset_reset}: the members began at the end of partitions without a commit")
        }
        SkipCause::Retention if readable == 0 => TELL_OWNERS.to_owned(),
        SkipCause::Retention => "Stop the group, and reset its offsets to read those that are left".to_owned(),
        SkipCause::Reset => "Find out who skipped these records".to_owned(),
        SkipCause::Leap => {
            format!("Check {} for a seek, an offset reset or dropped records", case.where_to_check_status_or("its log"))
        }
    };
    let mut found = Found::from_cause_and_action(why, step);
    if readable > 0 {
        found = found.with_command(rewind_command(case, &skips)).with_appended_sentence(match cause {
            // A consumer that read the whole log before its first commit leaves the same offsets.
            SkipCause::Retention => {
                "That repeats all later records, and is needless if the consumers began at earliest."
            }
            _ => "If they matter, stop the group and reset its offsets to before them. That repeats all later records.",
        });
    }
    if cause == SkipCause::Retention || has_started_at_end {
        found = found.with_setting(Setting::without_value(offset_reset));
    }
    if cause == SkipCause::Retention {
        if case.resumes_at_oldest() && case.given_offset_reset().is_none() {
            found = found.with_appended_sentence(
                "By default, its program then reads on from the log start. If it starts at the end, it has skipped the \
                 rest of the log too: pass --assume-reset latest.",
            );
        }
        if may_delete_more(case, partition) {
            found = found
                .with_appended_sentence("Raise retention.ms first.")
                .with_setting(Setting::without_value("retention.ms"));
        }
    }
    // After a deliberate reset, or with nothing to bring back, a stopped group's next step is to start.
    let awaits_reset = cause == SkipCause::Retention && readable > 0;
    found.is_secondary = !awaits_reset && case.rule_behind_verdict() == Some(&rules::NO_MEMBERS);
    let found = found.with_figure("topic", &partition.topic).with_figure("partition", partition.partition);
    Some(found.with_figure("records", records.count).with_figure("gone", gone).with_figure("readable", readable))
}

/// The command that moves each partition's commit back to its first skipped record that is still in the log.
fn rewind_command(case: &Case<'_>, skips: &[ReadableSkip<'_>]) -> Option<String> {
    if skips.iter().all(|skip| Some(skip.first_offset) == skip.partition.start) {
        return reset_to_earliest_command(case, &skips.iter().map(|skip| skip.partition).collect::<Vec<_>>());
    }
    let line = |skip: &ReadableSkip<'_>| {
        format!("{},{},{}", skip.partition.topic.raw(), skip.partition.partition, skip.first_offset)
    };
    let lines: Vec<String> = skips.iter().map(line).collect();
    let lines = shell_quoted_command(&lines.iter().map(String::as_str).collect::<Vec<_>>())?;
    let reset = case.consumer_groups_command(&["--reset-offsets", "--from-file", OFFSETS_FILE, "--execute"])?;
    Some(format!("printf '%s\\n' {lines} > {OFFSETS_FILE} && {reset}"))
}

/// The command that moves the commits of these partitions to their log starts. It names each partition, because the
/// others would read their whole logs again.
pub(super) fn reset_to_earliest_command(case: &Case<'_>, partitions: &[&PartitionView]) -> Option<String> {
    let topics = partitions.chunk_by(|a, b| a.topic == b.topic).map(|rows| {
        let numbers: Vec<String> = rows.iter().map(|row| row.partition.to_string()).collect();
        format!("{}:{}", rows[0].topic.raw(), numbers.join(","))
    });
    let topics: Vec<String> = topics.collect();
    let mut arguments = vec!["--reset-offsets"];
    arguments.extend(topics.iter().flat_map(|topic| ["--topic", topic]));
    arguments.extend(["--to-earliest", "--execute"]);
    case.consumer_groups_command(&arguments)
}

pub(crate) const VANISHED_BACKLOG: Remedy = Remedy {
    name: "vanished_backlog",
    source: MANAGING_GROUPS_DOC_TITLE,
    required_data: RequiredData::Facts,
    addressed_rules: AddressedRules::Any,
    #[cfg(test)]
    docs: "A topic or its offsets were deleted during an incident, so the group [never read its \
           backlog](health-rules.md#incidents). Find out whether those records must be sent again. Figures: `topic`, \
           `records`.",
};

pub(in crate::cause) fn vanished_backlog(case: &Case<'_>) -> Option<Found> {
    let all = &case.severity_assessment().vanished_backlogs;
    let worst = all.iter().max_by_key(|backlog| (backlog.is_topic_deleted, backlog.records))?;
    let alike = || all.iter().filter(|backlog| backlog.is_topic_deleted == worst.is_topic_deleted);
    let records: Option<u128> = alike().map(|backlog| backlog.records.map(u128::from)).sum();
    let unread =
        records.map_or_else(|| "unread records".to_owned(), |records| format!("{} unread records", count(records)));
    let topics = format!("{}{}", worst.topic, and_more(alike().count() - 1));
    let found = if worst.is_topic_deleted {
        Found::from_cause_and_action(format!("Someone deleted the topic {topics}, with {unread}"), TELL_OWNERS)
    } else {
        Found::from_cause_and_action(
            format!("Its offsets in {topics} vanished, with {unread}"),
            "Check whether the topic still exists; if so, set the offsets before a consumer starts",
        )
    };
    let found = found.with_appended_sentence("If the group is retired, pass --exclude-group.");
    Some(
        found
            .with_names_to_shorten([&worst.topic])
            .with_figure("topic", &worst.topic)
            .with_known_figures([("records", records)]),
    )
}
