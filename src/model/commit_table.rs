//! A group's committed offsets in flat arrays.

use crate::model::{Commit, Commits, Name};

/// Commits, sorted by topic and partition.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct CommitTable(Vec<(Name, Vec<(i32, Commit)>)>);

impl CommitTable {
    /// Takes topics and partitions that are sorted.
    pub(crate) fn from_sorted(topics: Vec<(Name, Vec<(i32, Commit)>)>) -> Self {
        Self(topics)
    }

    /// Takes all of `commits` instead of its own, in place if they are of the same partitions. Returns whether they were.
    pub(crate) fn replace(&mut self, commits: &Commits) -> bool {
        let mut is_same = self.0.iter().map(|(topic, _)| topic).eq(commits.topics.keys());
        if !is_same {
            self.0 = Vec::with_capacity(commits.topics.len());
            self.0.extend(commits.topics.keys().map(|topic| (topic.clone(), Vec::new())));
        }
        for ((_, rows), commits) in self.0.iter_mut().zip(commits.topics.values()) {
            is_same &= rows.iter().map(|(partition, _)| partition).eq(commits.keys());
            rows.clear();
            rows.reserve_exact(commits.len());
            rows.extend(commits.iter().map(|(partition, commit)| (*partition, commit.clone())));
        }
        is_same
    }

    /// The form that frames use.
    pub(crate) fn to_model(&self) -> Commits {
        Commits { topics: self.topics().map(|(topic, rows)| (topic.clone(), rows.iter().cloned().collect())).collect() }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.iter().all(|(_, rows)| rows.is_empty())
    }

    pub(crate) fn topics(&self) -> impl Iterator<Item = (&Name, &[(i32, Commit)])> {
        self.0.iter().map(|(topic, rows)| (topic, rows.as_slice()))
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = (&Name, i32, &Commit)> {
        self.topics().flat_map(|(topic, rows)| rows.iter().map(move |(partition, commit)| (topic, *partition, commit)))
    }

    pub(crate) fn retain_topics(&mut self, keep: impl Fn(&Name) -> bool) {
        self.0.retain(|(topic, _)| keep(topic));
    }

    /// The commits in one topic, by partition.
    pub(crate) fn of_topic(&self, topic: &Name) -> &[(i32, Commit)] {
        self.topic_index(topic).map_or(&[], |index| &self.0[index].1)
    }

    pub(crate) fn get(&self, topic: &Name, partition: i32) -> Option<&Commit> {
        let rows = self.of_topic(topic);
        Some(&rows[row_index(rows, partition).ok()?].1)
    }

    /// Sets a partition's commit and returns the previous one.
    pub(crate) fn insert(&mut self, topic: &Name, partition: i32, commit: Commit) -> Option<Commit> {
        let rows = self.rows_mut(topic);
        match row_index(rows, partition) {
            Ok(row) => Some(std::mem::replace(&mut rows[row].1, commit)),
            Err(row) => {
                rows.insert(row, (partition, commit));
                None
            }
        }
    }

    /// Takes the commits of `other` that have a time and that `replace` the one here, if there is any.
    pub(crate) fn overlay_timed(&mut self, other: &Self, replace: impl Fn(&Commit, &Commit) -> bool) {
        for (topic, commits) in other.topics() {
            let mut timed = commits.iter().filter(|(_, commit)| commit.committed_at.is_some()).peekable();
            if timed.peek().is_none() {
                continue;
            }
            let rows = self.rows_mut(topic);
            for (partition, commit) in timed {
                match row_index(rows, *partition) {
                    Ok(row) if replace(commit, &rows[row].1) => rows[row].1 = commit.clone(),
                    Ok(_) => {}
                    Err(row) => rows.insert(row, (*partition, commit.clone())),
                }
            }
        }
    }

    /// The rows of a topic. The caller must not leave them empty.
    fn rows_mut(&mut self, topic: &Name) -> &mut Vec<(i32, Commit)> {
        let index = self.topic_index(topic).unwrap_or_else(|index| {
            // Most groups read one topic.
            self.0.reserve_exact(1);
            self.0.insert(index, (topic.clone(), Vec::new()));
            index
        });
        &mut self.0[index].1
    }

    pub(crate) fn remove(&mut self, topic: &Name, partition: i32) {
        let Ok(index) = self.topic_index(topic) else { return };
        self.0[index].1.retain(|(number, _)| *number != partition);
        if self.0[index].1.is_empty() {
            self.0.remove(index);
        }
    }

    fn topic_index(&self, topic: &Name) -> Result<usize, usize> {
        self.0.binary_search_by(|(name, _)| name.cmp(topic))
    }
}

fn row_index(rows: &[(i32, Commit)], partition: i32) -> Result<usize, usize> {
    // Most groups commit in every partition, so that the partition number is the index.
    let dense = usize::try_from(partition).ok().filter(|index| rows.get(*index).is_some_and(|row| row.0 == partition));
    dense.map_or_else(|| rows.binary_search_by_key(&partition, |row| row.0), Ok)
}
