//! Changes of topics and racks, one sentence each: what changed, how many topics, and which groups rebalanced.
//!
//! The monitor notes a change for each topic. A broker that gets another rack changes all of its topics at once.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use crate::diagnosis::monitor::metadata::{examples, what_if};
use crate::diagnosis::rebalances::{Cause, CauseKind, Rebalance};
use crate::diagnosis::view::{Consequence, GroupView, MetadataChange, MetadataLine, Noticed, Outcome, View};
use crate::metadata::changes::{BrokerChange, Change, Effect, RackCause, TopicChange};
use crate::metadata::edit::Edit;
use crate::metadata::has_hash;
use crate::metadata::what_if::Impact;
use crate::model::{Name, Wall};
use crate::output::look::Look;
use crate::output::wording::figures::{and_more, capital, plural};
use crate::output::wording::metadata::has_rebalanced;

/// The greatest width of a name.
const NAME_WIDTH: usize = 40;
/// Topics are read every few seconds, and not all in the same poll.
const SAME_CAUSE_WITHIN: Duration = Duration::from_secs(60);

#[derive(Debug, Default)]
pub(crate) struct HashChanges {
    /// Newest first.
    pub list: Vec<HashChange>,
    /// The changes that rebalance nothing, in words.
    pub harmless: Option<String>,
}

#[derive(Debug)]
pub(crate) struct HashChange {
    pub time: Option<Wall>,
    pub sentence: String,
    /// The old and the new hash of each topic, with the group's epochs.
    pub hashes: Vec<String>,
}

/// A hash in hexadecimal digits. Kafka gives 0 to a topic that does not exist.
pub(crate) fn hash(hash: i64) -> String {
    if hash == 0 { "none".to_owned() } else { format!("{hash:016x}") }
}

/// The changes that one cause made.
struct Episode<'a> {
    lines: Vec<&'a MetadataLine>,
}

/// The changes that concern a group, or those of all groups.
pub(crate) fn changes(view: &View, group: Option<&GroupView>, look: &Look) -> HashChanges {
    let outcomes = group.map(|group| &group.metadata.changes);
    let mut episodes: Vec<Episode<'_>> = Vec::new();
    let mut harmless: Vec<&MetadataChange> = Vec::new();
    // The feed has the other groups of a change, but may have dropped one that the group still knows.
    let oldest = view.metadata_feed.iter().map(|line| line.change.number).min().unwrap_or(u64::MAX);
    let dropped = group.into_iter().flat_map(|group| {
        group.metadata.changes.iter().filter(|it| it.change.number < oldest).map(|it| MetadataLine {
            change: Arc::clone(&it.change),
            groups: vec![(group.id.clone(), group.kind.clone(), it.consequence)],
            more: 0,
        })
    });
    let dropped: Vec<MetadataLine> = dropped.collect();
    for line in view.metadata_feed.iter().map(Arc::as_ref).chain(&dropped) {
        if !matches!(line.change.effect, Effect::ChangesHash | Effect::Unconfirmed) {
            continue;
        }
        match episodes.iter_mut().find(|episode| episode.has_cause_of(line)) {
            Some(episode) => episode.lines.push(line),
            None => episodes.push(Episode { lines: vec![line] }),
        }
    }
    match outcomes {
        Some(outcomes) => {
            let (matter, rest): (Vec<_>, Vec<_>) = outcomes.iter().partition(|it| it.consequence != Consequence::None);
            let numbers: BTreeSet<u64> = matter.iter().map(|it| it.change.number).collect();
            episodes.retain(|episode| episode.lines.iter().any(|line| numbers.contains(&line.change.number)));
            harmless.extend(rest.iter().map(|it| &*it.change));
        }
        None => {
            harmless
                .extend(view.metadata_feed.iter().map(|it| &*it.change).filter(|it| it.effect == Effect::KeepsHash));
        }
    }
    let watched = episodes.iter().map(|episode| HashChange {
        time: episode.first().wall,
        sentence: episode.sentence(view, group, look),
        hashes: episode.hashes(group, look),
    });
    let groups = view.groups.iter().map(Arc::as_ref).filter(|other| group.is_none_or(|group| group.id == other.id));
    let earlier = groups.flat_map(|other| {
        let name = if group.is_some() { "this group".to_owned() } else { look.name(&other.id, NAME_WIDTH) };
        other.rebalances_caused_by_metadata().map(move |(rebalance, cause)| {
            let sentence = format!("{}, and {name} rebalanced.", super::metadata::of_cause(cause, look));
            HashChange {
                time: Some(rebalance.began),
                sentence,
                hashes: stored_hashes(rebalance, cause, look).into_iter().collect(),
            }
        })
    });
    let deleted = group.into_iter().flat_map(GroupView::inferred_topic_deletions).map(|(time, topic)| HashChange {
        time: Some(time),
        sentence: format!("{} was deleted, and this group's commits went with it.", look.name(topic, NAME_WIDTH)),
        hashes: Vec::new(),
    });
    let mut list: Vec<_> = watched.chain(earlier).chain(deleted).collect();
    list.sort_by_key(|change| std::cmp::Reverse(change.time));
    HashChanges { list, harmless: harmless_words(&harmless) }
}

/// The hashes that the coordinator stored before and after a rebalance.
fn stored_hashes(rebalance: &Rebalance, cause: &Cause, look: &Look) -> Option<String> {
    let CauseKind::Metadata { from: Some(before), to: Some(after) } = cause.kind else { return None };
    Some(format!("its hash: {}", old_to_new((before, after), rebalance.from.zip(rebalance.to), look)))
}

fn old_to_new((before, after): (i64, i64), epochs: Option<(i32, i32)>, look: &Look) -> String {
    let arrow = look.glyphs().to;
    let epochs = epochs.map_or_default(|(from, to)| format!(", epoch {from} {arrow} {to}"));
    format!("{} {arrow} {}{epochs}", hash(before), hash(after))
}

impl Episode<'_> {
    fn first(&self) -> &MetadataChange {
        &self.lines[0].change
    }

    fn has_cause_of(&self, line: &MetadataLine) -> bool {
        let (own, other) = (self.first(), &line.change);
        let apart = own.at.since(other.at).max(other.at.since(own.at));
        rack_causes(own).is_some() && rack_causes(own) == rack_causes(other) && apart <= SAME_CAUSE_WITHIN
    }

    fn sentence(&self, view: &View, group: Option<&GroupView>, look: &Look) -> String {
        let cause = self.cause(view, look);
        let mut effects = Vec::new();
        if self.first().effect == Effect::Unconfirmed {
            return format!("{cause}. That may have changed the hash: the rack of a broker is unknown.");
        }
        if self.lines.len() > 1 {
            effects.push(format!("changed {} topics", self.lines.len()));
        }
        effects.push(self.rebalances(view, group, look));
        format!("{cause}. That {}.", effects.join(", and "))
    }

    /// Such as `orders: 1f03… → 9ac2…, epoch 7 → 8`, for each of the group's own topics.
    fn hashes(&self, group: Option<&GroupView>, look: &Look) -> Vec<String> {
        let outcomes = group.filter(|group| is_hashed(group)).into_iter().flat_map(|group| &group.metadata.changes);
        let own = outcomes.filter(|outcome| self.lines.iter().any(|line| line.change.number == outcome.change.number));
        let line = |outcome: &Outcome| {
            let epochs =
                if let Consequence::Bumped { from, to, .. } = outcome.consequence { Some((from, to)) } else { None };
            let topic = look.name(&outcome.change.what.subject(), NAME_WIDTH);
            Some(format!("{topic}: {}", old_to_new(outcome.change.hash?, epochs, look)))
        };
        own.filter_map(line).collect()
    }

    fn cause(&self, view: &View, look: &Look) -> String {
        let change = self.first();
        let subject = look.name(&change.what.subject(), NAME_WIDTH);
        match (rack_causes(change).and_then(|causes| causes.last()), &change.what) {
            (Some(RackCause::BrokerRack { broker }), _) => new_rack(view, change, *broker, look),
            (Some(RackCause::Reassigned), _) if self.lines.len() == 1 => {
                format!("Replicas of {subject} moved to other racks")
            }
            (Some(RackCause::Reassigned), _) => "Replicas moved to other racks".to_owned(),
            (Some(cause), _) => capital(&cause.to_string()),
            (None, Noticed::Metadata(Change::Topic { change, .. })) => match change {
                TopicChange::Partitions { from, to } => format!("{subject} grew from {from} to {to} partitions"),
                TopicChange::Recreated { .. } => format!("{subject} was deleted and created again"),
                TopicChange::Created { .. } => format!("{subject} was created"),
                other => format!("{subject} was {other}"),
            },
            (None, other) => format!("{subject}: {other}"),
        }
    }

    /// Such as `rebalanced this group and 2 others`.
    fn rebalances(&self, view: &View, group: Option<&GroupView>, look: &Look) -> String {
        let all = self.lines.iter().flat_map(|line| line.groups.iter().map(move |entry| (line, entry)));
        let affected =
            all.filter(|(_, (.., consequence))| !matches!(consequence, Consequence::None | Consequence::Undone));
        let (mut rebalanced, mut awaited) = (BTreeSet::new(), BTreeSet::new());
        for (line, (id, _, consequence)) in affected {
            let known = view.groups.binary_search_by(|it| it.id.cmp(id)).ok().map(|index| &view.groups[index]);
            // A classic client notices a change at its next metadata refresh, up to five minutes later.
            match known.map(|known| has_rebalanced(known, &line.change, *consequence)) {
                Some(true) => _ = rebalanced.insert(id),
                Some(false) => _ = awaited.insert(id),
                None => {}
            }
        }
        awaited.retain(|id| !rebalanced.contains(id));
        // The feed names only the first groups of a topic.
        let at_least = if self.lines.iter().any(|line| line.more > 0) { "at least " } else { "" };
        let named = |names: &BTreeSet<&Name>| match group {
            Some(group) if !names.contains(&group.id) => format!("{at_least}{}", plural(names.len(), "other group")),
            Some(_) if names.len() == 1 => "this group".to_owned(),
            Some(_) => format!("this group and {at_least}{}", plural(names.len() - 1, "other")),
            None => {
                let listed: Vec<String> = names.iter().take(3).map(|name| look.name(name, NAME_WIDTH)).collect();
                format!("{at_least}{}{}", listed.join(", "), and_more(names.len() - listed.len()))
            }
        };
        match (rebalanced.is_empty(), awaited.is_empty()) {
            (true, true) => "rebalanced no group".to_owned(),
            (false, true) => format!("rebalanced {}", named(&rebalanced)),
            (true, false) => format!("will rebalance {}", named(&awaited)),
            (false, false) => format!("rebalanced {}, but not yet {}", named(&rebalanced), named(&awaited)),
        }
    }
}

fn rack_causes(change: &MetadataChange) -> Option<&BTreeSet<RackCause>> {
    match &change.what {
        Noticed::Metadata(Change::Topic { change: TopicChange::Racks { causes, .. }, .. }) => Some(causes),
        _ => None,
    }
}

/// The change of a topic has only the racks of its replicas. The broker's own change has its old and its new rack.
fn new_rack(view: &View, of_topic: &MetadataChange, broker: i32, look: &Look) -> String {
    let rack =
        |rack: &Option<Name>| rack.as_ref().map_or("no rack".to_owned(), |it| format!("rack {}", look.name(it, 20)));
    let earlier = view.metadata_feed.iter().filter(|line| line.change.at <= of_topic.at);
    let moves = earlier.filter_map(|line| match &line.change.what {
        Noticed::Metadata(Change::Broker { id, change: BrokerChange::Rack { from, to } }) if *id == broker => {
            Some((line.change.number, format!("Broker {broker} moved from {} to {}", rack(from), rack(to))))
        }
        _ => None,
    });
    moves.max().map_or_else(|| format!("Broker {broker} moved to another rack"), |(_, words)| words)
}

fn harmless_words(changes: &[&MetadataChange]) -> Option<String> {
    let kind = |change: &&MetadataChange| match &change.what {
        Noticed::Metadata(Change::Topic { change: TopicChange::Leader { .. }, .. }) => "leaders",
        Noticed::Metadata(Change::Topic { change: TopicChange::InSync { .. }, .. }) => "in-sync replicas",
        Noticed::Metadata(Change::Topic { change: TopicChange::Racks { .. }, .. }) => "racks",
        Noticed::Metadata(Change::Topic { .. }) => "replicas",
        Noticed::Metadata(Change::Broker { .. }) => "brokers",
        Noticed::Subscription { .. } | Noticed::Passing { .. } => "subscriptions",
    };
    let kinds: Vec<&str> = changes.iter().map(kind).collect::<BTreeSet<_>>().into_iter().collect();
    (!kinds.is_empty())
        .then(|| format!("{} caused no rebalance: {}", plural(changes.len(), "change"), kinds.join(", ")))
}

/// Common changes, and which groups each would rebalance. It takes a pass over all groups for each.
pub(crate) fn outlook(view: &View, group: &GroupView, look: &Look) -> Vec<(String, String)> {
    let answer = |(edit, impact): (Edit, Impact)| {
        let rebalances = |impact: &Impact| matches!(impact, Impact::NewEpoch | Impact::Rejoins | Impact::Later);
        let foresight = what_if(view, std::slice::from_ref(&edit)).ok()?;
        let others = foresight.groups.iter().filter(|it| it.reader.group != group.id && rebalances(&it.impact)).count();
        let and_others = if others > 0 { format!(" and {}", plural(others, "other")) } else { String::new() };
        let effect = match impact {
            Impact::NewEpoch | Impact::Rejoins => format!("rebalances this group{and_others}"),
            Impact::Later => format!("rebalances this group{and_others} later"),
            Impact::Unsure(why) => format!("may rebalance this group: {why}"),
            Impact::None(_) if others > 0 => format!("rebalances {}, not this one", plural(others, "group")),
            Impact::None(_) => "rebalances no group".to_owned(),
        };
        let change = match &edit {
            Edit::Partitions { topic, .. } => format!("More partitions for {}", look.name(topic, NAME_WIDTH)),
            Edit::Leader { .. } => "A new leader for a partition".to_owned(),
            Edit::Rack { broker, .. } => format!("A new rack for broker {broker}"),
            Edit::Unregister { broker } => format!("Unregistering broker {broker}"),
            other => other.to_string(),
        };
        Some((change, effect))
    };
    examples(view, group).into_iter().filter_map(answer).collect()
}

/// Whether the coordinator keeps a hash for the group. Classic clients watch the number of partitions themselves.
pub(crate) fn is_hashed(group: &GroupView) -> bool {
    has_hash(&group.kind) != Some(false)
}
