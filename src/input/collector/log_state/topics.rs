//! Topic ids and names: records of KIP-848, share and streams groups name topics by id.

use std::collections::BTreeMap;

use uuid::Uuid;

use crate::model::{Event, Name, PartitionsById, TopicPartitions, What};

/// A topic as a record names it.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum TopicRef {
    Id(Uuid),
    Named(Name),
}

/// Partitions by topic, as records name them.
pub(super) type Held = BTreeMap<TopicRef, Vec<i32>>;

/// Names of topic ids, from Metadata, commit records and share records. An id is never used for another topic, so
/// the names stay true after a topic was deleted.
#[derive(Debug, Default)]
pub(crate) struct TopicNames(BTreeMap<Uuid, Name>);

impl TopicNames {
    /// Returns whether the id is new.
    pub(crate) fn learn(&mut self, id: Uuid, name: &Name) -> bool {
        // Every commit record repeats its topic's id.
        !id.is_nil() && self.0.get(&id) != Some(name) && self.0.insert(id, name.clone()).is_none()
    }

    /// The name of an id. It is unknown if the topic was just created, or is deleted or hidden.
    pub(crate) fn name(&self, id: Uuid) -> Option<&Name> {
        self.0.get(&id)
    }

    /// Whether every topic has a name.
    pub(crate) fn knows(&self, held: &Held) -> bool {
        held.keys().all(|topic| match topic {
            TopicRef::Named(_) => true,
            TopicRef::Id(id) => self.0.contains_key(id),
        })
    }

    /// The same partitions by topic name, and those whose topic id has no known name.
    pub(crate) fn named(&self, held: &Held) -> (TopicPartitions, PartitionsById) {
        let (mut out, mut unnamed) = (TopicPartitions::new(), PartitionsById::new());
        for (topic, partitions) in held.iter().filter(|(_, partitions)| !partitions.is_empty()) {
            let known = match topic {
                TopicRef::Named(name) => out.entry(name.clone()).or_default(),
                TopicRef::Id(id) => match self.0.get(id) {
                    Some(name) => out.entry(name.clone()).or_default(),
                    None => unnamed.entry(*id).or_default(),
                },
            };
            known.extend(partitions);
            known.sort_unstable();
            known.dedup();
        }
        (out, unnamed)
    }

    /// The event with the topic names that have become known since.
    pub(crate) fn name_topics(&self, mut event: Event, held: Option<&Held>) -> Event {
        let Some(held) = held else { return event };
        match &mut event.what {
            What::MemberEpoch { held: told, unnamed, .. } => (*told, *unnamed) = self.named(held),
            What::MemberGone(gone) => {
                let (held, unnamed) = self.named(held);
                (gone.member.held, gone.member.unnamed) = (Some(held), unnamed);
            }
            _ => {}
        }
        event
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_id_without_a_name_is_no_name() {
        let id = Uuid::from_u64_pair(0x1a2b_3c4d_0000_0000, 1);
        let mut names = TopicNames::default();
        let held = Held::from([(TopicRef::Id(id), vec![2, 0])]);
        assert_eq!(names.named(&held), (TopicPartitions::new(), PartitionsById::from([(id, vec![0, 2])])));
        assert!(
            names.learn(id, &"t".into()) && !names.learn(id, &"t".into()) && !names.learn(Uuid::nil(), &"u".into())
        );
        let held = Held::from([
            (TopicRef::Id(id), vec![2, 0]),
            (TopicRef::Named("t".into()), vec![1]),
            (TopicRef::Named("none".into()), vec![]),
        ]);
        let by_name = TopicPartitions::from([("t".into(), vec![0, 1, 2])]);
        assert_eq!(names.named(&held), (by_name, PartitionsById::new()));
    }
}
