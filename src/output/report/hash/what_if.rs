//! What hypothetical changes would do to the groups: `lagtop hash --what-if`.

use serde::Serialize;

use crate::metadata::edit::Edit;
use crate::metadata::what_if::{Foreseen, Foresight};
use crate::model::Name;
use crate::model::figures::count;
use crate::output::report::document::{Part, Title};
use crate::output::report::json::kind;
use crate::output::report::json::metadata::effect;

/// The answer to a what-if question, as JSON.
#[derive(Debug, Serialize)]
pub(super) struct WhatIf {
    question: Vec<String>,
    summary: String,
    changes: Vec<Changed>,
    groups: Vec<GroupRow>,
    /// How many groups read none of the changed topics.
    others: usize,
    /// How many of those may subscribe to a created topic, by a regex that is not recorded.
    by_regex: usize,
}

#[derive(Debug, Serialize)]
struct Changed {
    topic: Name,
    text: Name,
    effect: &'static str,
}

/// What the changes would do to a group.
#[derive(Debug, Serialize)]
pub(in crate::output::report) struct GroupRow {
    group: Name,
    r#type: String,
    members: Option<usize>,
    lag: Option<u128>,
    topics: Vec<Name>,
    /// `new_epoch`, `rejoins`, `later`, `unsure`, `none`.
    impact: &'static str,
    text: Name,
    hash_before: Option<String>,
    hash_after: Option<String>,
}

impl GroupRow {
    pub(in crate::output::report) fn of(one: &Foreseen) -> Self {
        Self {
            group: one.reader.group.clone(),
            r#type: kind(&one.reader.kind),
            members: one.reader.members,
            lag: one.reader.lag,
            topics: one.topics.clone(),
            impact: one.impact.name(),
            text: Name::from(one.impact.to_string()),
            hash_before: one.hash.0.map(|hash| hash.to_string()),
            hash_after: one.hash.1.map(|hash| hash.to_string()),
        }
    }
}

impl WhatIf {
    pub(super) fn of(edits: &[Edit], foresight: &Foresight) -> Self {
        let changes = foresight.changes.iter().map(|change| Changed {
            topic: change.subject(),
            text: Name::from(change.to_string()),
            effect: effect(change.effect()),
        });
        Self {
            question: edits.iter().map(ToString::to_string).collect(),
            summary: foresight.summary(),
            changes: changes.collect(),
            groups: foresight.groups.iter().map(GroupRow::of).collect(),
            others: foresight.others,
            by_regex: foresight.by_regex,
        }
    }

    #[cfg(test)]
    pub(super) fn hash_after(&self, group: usize) -> Option<&str> {
        self.groups[group].hash_after.as_deref()
    }

    pub(super) fn parts(&self) -> Vec<Part> {
        let changes = self.changes.iter().map(|Changed { topic, text, .. }| format!("{topic}: {text}"));
        let none = self.changes.is_empty().then(|| "No topic would change.".to_owned());
        let mut parts = vec![Part::Text(self.summary.clone()), Part::list(changes.chain(none))];
        let head = [
            Title::text("GROUP"),
            Title::text("TYPE"),
            Title::figures("MEMBERS"),
            Title::figures("LAG"),
            Title::text("TOPICS"),
            Title::text("WHAT HAPPENS"),
        ];
        let mut rows = Vec::new();
        for group in &self.groups {
            let topics: Vec<String> = group.topics.iter().map(Name::to_string).collect();
            rows.push([
                group.group.to_string(),
                Name::new(&group.r#type).to_string(),
                group.members.map_or_else(|| "-".to_owned(), |members| members.to_string()),
                group.lag.map_or_else(|| "-".to_owned(), count),
                topics.join(" "),
                group.text.to_string(),
            ]);
        }
        parts.extend((!rows.is_empty()).then(|| Part::table(head, rows)));
        parts
    }
}
