//! The sentences about the cluster, its topics and their producers.

use super::When::{self, Now, Then};
use crate::diagnosis::cause::figures::ExternalCause::{
    self, BrokerTrouble, InputStopped, NoInput, NoLeader, OpenTransaction, Outage, RecreatedTopic, Shared,
};
use crate::model::Tense;
use crate::model::figures::{capital, duration, plural, rate};

pub(super) fn describe(cause: &ExternalCause, when: When<'_>) -> Option<String> {
    Some(match (cause, when) {
        (Shared { fault, .. }, Now) => capital(&fault.describe(Tense::Present)),
        (Shared { fault, .. }, Then(_)) => capital(&fault.describe(Tense::Past)),

        (NoLeader { partitions }, Then(_)) => format!("{} had no leader", plural(*partitions, "partition")),

        (Outage { outage_ms, ago }, Now) => {
            format!("The cluster was unreachable for {}, until {} ago", duration(outage_ms.0), duration(*ago))
        }
        (BrokerTrouble { event, ago, .. }, Now) => format!("{} {} ago", capital(&event.to_string()), duration(*ago)),
        (RecreatedTopic { topic, ago }, Now) => {
            format!("{topic} was deleted {} ago, and created again", duration(*ago))
        }

        (NoInput { silence, is_over_limit: true }, Now) => {
            format!("No input for at least {}, which is over its max-silence", duration(*silence))
        }
        (NoInput { silence, is_over_limit: false }, Now) => format!(
            "No input for at least {}. lagtop cannot tell yet whether that is over its max-silence",
            duration(*silence)
        ),
        (NoInput { .. }, Then(_)) => "No input arrived for longer than its max-silence".to_owned(),

        (InputStopped { topic, before, silence, has_other_topics }, Now) => {
            let in_topic = if *has_other_topics { format!(" in {topic}") } else { String::new() };
            format!("No input{in_topic} for {}; it was {}", duration(*silence), rate(*before))
        }
        (InputStopped { topic, .. }, Then(review)) => format!("The input of {} stopped", review.name(topic)),

        (OpenTransaction { topic, partition, start_offset, age, .. }, Now) => {
            format!("A transaction has been open at offset {start_offset} of {topic}-{partition} {}", age.lasting()?)
        }
        (OpenTransaction { topic, partition, start_offset, .. }, Then(review)) => {
            format!("A transaction stayed open at offset {start_offset} of {}", review.partition(topic, *partition))
        }

        (NoLeader { .. }, Now) | (Outage { .. } | BrokerTrouble { .. } | RecreatedTopic { .. }, Then(_)) => {
            return None;
        }
    })
}
