//! Topics that many members subscribe to.

use std::fmt;
use std::ops::Deref;
use std::sync::Arc;

use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::Name;

/// A sorted list of topics without duplicates. The members of a group mostly subscribe to the same topics, and then they
/// share one list: 500 members with 100 topics each are 100 names, not 50,000.
#[derive(Clone, Eq, Default)]
pub struct TopicSet(Arc<[Name]>);

impl TopicSet {
    /// Whether both are the same list in memory. Two lists that are not may still be equal.
    pub(crate) fn is_shared_with(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0)
    }

    /// Makes equal lists that follow each other share their memory.
    pub(crate) fn share<'a>(all: impl Iterator<Item = &'a mut Self>) {
        let mut last: Option<Self> = None;
        for topics in all {
            match &last {
                Some(last) if last == topics => topics.clone_from(last),
                _ => last = Some(topics.clone()),
            }
        }
    }

    /// Leaves out those that share their memory with the one before.
    pub(crate) fn distinct<'a>(all: impl Iterator<Item = &'a Self>) -> impl Iterator<Item = &'a Self> {
        let mut last: Option<&Self> = None;
        all.filter(move |topics| {
            let is_new = last.is_none_or(|last| !last.is_shared_with(topics));
            last = Some(topics);
            is_new
        })
    }
}

impl Deref for TopicSet {
    type Target = [Name];

    fn deref(&self) -> &[Name] {
        &self.0
    }
}

impl PartialEq for TopicSet {
    fn eq(&self, other: &Self) -> bool {
        self.is_shared_with(other) || self.0 == other.0
    }
}

impl From<Vec<Name>> for TopicSet {
    fn from(mut topics: Vec<Name>) -> Self {
        topics.sort_unstable();
        topics.dedup();
        Self(topics.into())
    }
}

impl FromIterator<Name> for TopicSet {
    fn from_iter<I: IntoIterator<Item = Name>>(topics: I) -> Self {
        topics.into_iter().collect::<Vec<_>>().into()
    }
}

impl<'a> IntoIterator for &'a TopicSet {
    type Item = &'a Name;
    type IntoIter = std::slice::Iter<'a, Name>;

    fn into_iter(self) -> Self::IntoIter {
        self.0.iter()
    }
}

impl fmt::Debug for TopicSet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl Serialize for TopicSet {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.0.serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for TopicSet {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Vec::<Name>::deserialize(deserializer).map(Self::from)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn equal_lists_share_their_memory() {
        let of = |topics: &[&str]| topics.iter().map(Name::new).collect::<TopicSet>();
        let mut all = [of(&["b", "a", "b"]), of(&["a", "b"]), of(&["c"]), of(&["a", "b"])];
        assert_eq!(all[0].to_vec(), ["a".into(), "b".into()] as [Name; 2]);
        assert!(all[0] == all[1] && !all[0].is_shared_with(&all[1]));
        TopicSet::share(all.iter_mut());
        assert!(all[0].is_shared_with(&all[1]));
        assert_eq!(TopicSet::distinct(all.iter()).count(), 3);
    }
}
