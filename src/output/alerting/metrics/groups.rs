//! The gauges of groups, their topics and their partitions.

use std::collections::BTreeMap;
use std::fmt;

use super::family::{Families, LabelValue, Labels};
use crate::diagnosis::evidence::{Drain, LossDeadline, PartitionView};
use crate::model::name::safe;
use crate::model::{Evidence, Name};
use crate::output::alerting::reading::{GroupReading, Lag, Reading, has_whole_topics};

/// A name, its help, and its value.
type GroupGauge = (&'static str, &'static str, fn(&GroupReading<'_>) -> Option<f64>);

#[allow(clippy::redundant_closure_for_method_calls, reason = "a method path is not generic over the lifetime")]
const GAUGES: [GroupGauge; 23] = [
    ("lagtop_group_lag_records", "The group's lag.", |group| group.lag.records.exact()),
    (
        "lagtop_group_lag_lower_bound_records",
        "The group's lag, without the partitions whose lag is unknown.",
        |group| group.lag.records.at_least(),
    ),
    ("lagtop_group_time_lag_seconds", "Age of the group's oldest unread record.", |group| group.lag.seconds.exact()),
    ("lagtop_group_time_lag_lower_bound_seconds", "The group's oldest unread record is at least this old.", |group| {
        group.lag.seconds.at_least()
    }),
    ("lagtop_group_time_lag_limit_seconds", "The time lag above which the group is late.", |group| {
        Some(group.view.severity_assessment().time_lag_limit.max_time_lag().as_secs_f64())
    }),
    ("lagtop_group_dormant", "Whether the group stopped over a day before lagtop began, or is a leftover.", |group| {
        Some(group.view.is_dormant().into())
    }),
    (
        "lagtop_group_found_stopped",
        "1 if the group is critical for a stop from before lagtop began. Absent otherwise.",
        |group| group.view.is_found_stopped().then_some(1.0),
    ),
    ("lagtop_group_lag_age_seconds", "Age of the oldest offset reading from which lagtop computed the lag.", |group| {
        group.lag.age.map(|age| age.as_secs_f64())
    }),
    (
        "lagtop_group_lost_records",
        "Unread records that Kafka has deleted. They count until the group commits past them.",
        |group| {
            let lost = group.view.totals.lost + group.view.records_in_deleted_topics();
            (group.is_complete || lost > 0).then_some(lost as f64)
        },
    ),
    (
        "lagtop_group_unsubscribed_lost_records",
        "The part of the lost records that is in topics which the group has dropped. Absent if there are none.",
        |group| Some(group.view.lost_in_dropped_topics).filter(|lost| *lost > 0).map(|lost| lost as f64),
    ),
    (
        "lagtop_group_recently_skipped_records",
        "Records that the group's commits have passed unread in the last 5 min, also while lagtop was away.",
        |group| {
            let records = group.recently_unread.lost();
            (group.is_complete || records > 0).then_some(records as f64)
        },
    ),
    (
        "lagtop_group_possibly_skipped_records",
        "Records that the group may have skipped in the last 5 min, and that Kafka still has.",
        |group| {
            let records = group.recently_unread.possibly_skipped;
            (group.is_complete || records > 0).then_some(records as f64)
        },
    ),
    ("lagtop_group_complete", "Whether lagtop knows the group's current members and its whole lag.", |group| {
        Some(group.is_wholly_known().into())
    }),
    ("lagtop_group_unknown_partitions", "Partitions whose lag is unknown or stale.", |group| {
        Some(group.lag.unknown as f64)
    }),
    ("lagtop_group_uncommitted_partitions", "Partitions without a valid commit.", |group| {
        group.is_complete.then_some(group.lag.uncommitted as f64)
    }),
    ("lagtop_group_members", "Members.", members),
    ("lagtop_group_max_members", "The most members that can get a partition.", |group| {
        group.view.listed_max_useful_members().filter(|_| group.is_complete).map(|most| most as f64)
    }),
    ("lagtop_group_idle_members", "Members without partitions.", |group| group.idle_members()),
    ("lagtop_group_written_records_per_second", "Records written to the group's partitions per second.", |group| {
        group.written
    }),
    ("lagtop_group_consumed_records_per_second", "Records that the group commits per second.", |group| group.consumed),
    ("lagtop_group_drain_seconds", "Time until the backlog is gone, or +Inf if it grows.", |group| {
        match group.view.drains.filter(|_| group.is_complete)?.group.drain {
            Drain::Done => Some(0.0),
            Drain::In(time) => Some(time.as_secs_f64()),
            Drain::Never => Some(f64::INFINITY),
            Drain::None(_) | Drain::Unknown => None,
        }
    }),
    (
        "lagtop_group_time_to_loss_seconds",
        "Time until retention may delete a lagging group's unread records, or +Inf if it will not.",
        |group| match group.view.loss_deadline.filter(|_| group.lag.unknown == 0)? {
            LossDeadline::From(then) => Some(then.since(group.now?).as_secs_f64()),
            LossDeadline::Never => group.is_complete.then_some(f64::INFINITY),
            LossDeadline::FromOrSooner(_) | LossDeadline::Unknown => None,
        },
    ),
    ("lagtop_group_skew_ratio", "Largest member lag divided by the mean.", |group| {
        group.view.skew().filter(|_| group.is_wholly_known())
    }),
];

pub(super) fn members(group: &GroupReading<'_>) -> Option<f64> {
    group.is_described.then_some(group.view.member_summaries().count() as f64)
}

/// A label, its help, and its value. The series of the current value is 1.
type GroupEnum = (&'static str, &'static str, fn(&GroupReading<'_>) -> Option<&'static str>);

const ENUMS: [GroupEnum; 3] = [
    ("verdict", "The current verdict.", |group| Some(group.judgement().1.word())),
    ("severity", "The severity of the verdict.", |group| Some(group.judgement().0.name())),
    ("state", "The group's state in Kafka, such as Stable.", |group| {
        group.is_described.then(|| group.view.state.name())
    }),
];

pub(super) fn write(out: &mut Families<'_>, reading: &Reading, groups: &[GroupReading<'_>]) -> fmt::Result {
    let labelled: Vec<_> = groups.iter().map(|group| (("group", LabelValue::from(&group.view.id)), group)).collect();
    let info = labelled.iter().map(|(id, group)| {
        let evidence = if group.view.rebalances.evidence == Evidence::Log { "log" } else { "polling" };
        (
            [id.clone(), ("type", LabelValue::Text(group.view.kind.to_string().into())), ("evidence", evidence.into())],
            Some(1.0),
        )
    });
    out.gauge("lagtop_group_info", "The type of the group, and how lagtop learns of its rebalances.", info)?;
    for (label, help, value) in ENUMS {
        let samples =
            labelled.iter().filter_map(|(id, group)| Some(([id.clone(), (label, value(group)?.into())], Some(1.0))));
        out.gauge(&format!("lagtop_group_{label}"), help, samples)?;
    }
    for (name, help, value) in GAUGES {
        out.gauge(name, help, labelled.iter().map(|(id, group)| ([id.clone()], value(group))))?;
    }
    let lasting =
        |group: &GroupReading<'_>| group.view.incident().map_or(0.0, |it| reading.now.since(it.began).as_secs_f64());
    let incidents = labelled.iter().map(|(id, group)| ([id.clone()], Some(lasting(group))));
    out.gauge("lagtop_group_incident_seconds", "Age of the open incident, or 0.", incidents)?;
    let topics: Vec<_> = topics(groups, "group").collect();
    let records = topics.iter().map(|(labels, lag)| (labels.clone(), lag.records.exact()));
    out.gauge("lagtop_topic_lag_records", "Lag of a group in a topic.", records)?;
    let seconds = topics.into_iter().map(|(labels, lag)| (labels, lag.seconds.exact()));
    out.gauge("lagtop_topic_time_lag_seconds", "Time lag of a group in a topic.", seconds)
}

pub(super) fn write_partitions(out: &mut Families<'_>, reading: &Reading, groups: &[GroupReading<'_>]) -> fmt::Result {
    let records = partitions(reading, groups, "group").map(|(labels, _, lag)| (labels, lag.records.exact()));
    out.gauge("lagtop_partition_lag_records", "Lag of a group in a partition.", records)?;
    let seconds = partitions(reading, groups, "group").map(|(labels, _, lag)| (labels, lag.seconds.exact()));
    out.gauge("lagtop_partition_time_lag_seconds", "Time lag of a group in a partition.", seconds)
}

/// The member id changes at each restart, so it is no label. Members that share a client id and a host share a series.
pub(super) fn write_members(out: &mut Families<'_>, reading: &Reading, groups: &[GroupReading<'_>]) -> fmt::Result {
    let mut series = Vec::new();
    for GroupReading { view, .. } in groups.iter().filter(|group| group.is_described) {
        let mut by_member: BTreeMap<[&Name; 3], Vec<&PartitionView>> = BTreeMap::new();
        for partition in &view.partitions {
            let Some(owner) = partition.owner.and_then(|owner| view.members.get(owner)) else { continue };
            by_member.entry([&partition.topic, &owner.client_id, &owner.host]).or_default().push(partition);
        }
        series.extend(by_member.into_iter().map(|([topic, client_id, host], partitions)| {
            // Brokers report a host as Java prints it: /10.0.0.7.
            let host = LabelValue::Text(safe(host.raw().trim_start_matches('/')));
            let labels = [
                ("group", (&view.id).into()),
                ("topic", topic.into()),
                ("client_id", client_id.into()),
                ("host", host),
            ];
            (labels, reading.lag(view, partitions, has_whole_topics(view)))
        }));
    }
    let records = series.iter().map(|(labels, lag)| (labels.clone(), lag.records.exact()));
    out.gauge("lagtop_member_lag_records", "Lag of a member in a topic.", records)?;
    let seconds = series.into_iter().map(|(labels, lag)| (labels, lag.seconds.exact()));
    out.gauge("lagtop_member_time_lag_seconds", "Time lag of a member in a topic.", seconds)
}

/// Each topic of each group.
pub(super) fn topics<'a>(
    groups: &'a [GroupReading<'a>],
    group_label: &'static str,
) -> impl Iterator<Item = (Labels<'a, 2>, Lag)> {
    groups.iter().flat_map(move |group| {
        let labels = move |topic: &'a Name| [(group_label, (&group.view.id).into()), ("topic", topic.into())];
        group.topics.iter().map(move |(topic, lag)| (labels(topic), *lag))
    })
}

/// Each partition of each group.
pub(super) fn partitions<'a>(
    reading: &'a Reading,
    groups: &'a [GroupReading<'a>],
    group_label: &'static str,
) -> impl Iterator<Item = (Labels<'a, 3>, &'a PartitionView, Lag)> {
    groups.iter().flat_map(move |group| {
        group.view.partitions.iter().map(move |partition| {
            let [topic, number] = partition_labels(partition);
            (
                [(group_label, (&group.view.id).into()), topic, number],
                partition,
                reading.lag(group.view, [partition], true),
            )
        })
    })
}

fn partition_labels(partition: &PartitionView) -> Labels<'_, 2> {
    [("topic", (&partition.topic).into()), ("partition", LabelValue::Number(partition.partition))]
}
