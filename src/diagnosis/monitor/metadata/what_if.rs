//! Predicts what a change of topics or brokers would do to the groups of a view.

use std::collections::{BTreeMap, BTreeSet};

use crate::diagnosis::view::{GroupView, HashState, View};
use crate::metadata::changes::Observation;
use crate::metadata::edit::{Count, Edit};
use crate::metadata::what_if::{EditError, Foresight, Impact, Reader, foresee};
use crate::model::{GroupKind, Name};

/// Predicts how hypothetical changes of topics or brokers (`edits`) would affect the groups in the view, for example by
/// bumping their epochs.
///
/// # Errors
/// If a change makes no sense for its topics and brokers.
pub(crate) fn what_if(view: &View, edits: &[Edit]) -> Result<Foresight, EditError> {
    foresee(&view.observed, readers(view), edits)
}

/// The view's groups that read topics, each in the form that a prediction of metadata changes takes as input.
pub(crate) fn readers(view: &View) -> impl Iterator<Item = Reader> {
    let groups = view.groups.iter().filter(|group| !matches!(group.kind, GroupKind::Other(_)));
    groups.map(|group| prediction_input_for_group(group))
}

/// Collects what is needed to predict how a metadata change affects one group: the state of the brokers and of the
/// group's topics, and the group's subscription.
pub(crate) fn around(view: &View, group: &GroupView) -> (Observation, Reader) {
    let reader = prediction_input_for_group(group);
    let topics = view.observed.topics.iter().filter(|(name, _)| reader.topics.contains(*name));
    let topics = topics.map(|(name, state)| (name.clone(), state.clone())).collect::<BTreeMap<_, _>>();
    (Observation { topics, brokers: view.observed.brokers.clone() }, reader)
}

/// Typical metadata changes, such as an added partition, each with its predicted impact on this group.
pub(crate) fn examples(view: &View, group: &GroupView) -> Vec<(Edit, Impact)> {
    let (observed, reader) = around(view, group);
    let answer = |edit: Edit| {
        let mut foresight = foresee(&observed, [reader.clone()], std::slice::from_ref(&edit)).ok()?;
        Some((edit, foresight.groups.pop()?.impact))
    };
    example_metadata_edits(&observed).into_iter().filter_map(answer).collect()
}

/// Typical metadata changes for the first topic: one more partition, another leader, a broker in another rack, and an
/// unregistered broker.
fn example_metadata_edits(observed: &Observation) -> Vec<Edit> {
    let Some((topic, state)) = observed.topics.iter().find_map(|(name, state)| Some((name, state.as_ref()?))) else {
        return Vec::new();
    };
    let mut edits = vec![Edit::Partitions { topic: topic.clone(), count: Count::More(1) }];
    let Some(first) = state.partitions.first() else { return edits };
    let follower = first.replicas.iter().copied().find(|id| Some(*id) != first.leader);
    edits.extend(follower.map(|to| Edit::Leader { topic: topic.clone(), partition: 0, to }));
    let Some(broker) = first.leader.or(first.replicas.first().copied()) else { return edits };
    let rack = observed.brokers.iter().find(|(id, _)| *id == broker).and_then(|(_, known)| known.rack.as_ref());
    let other = observed.brokers.racks().find(|other| rack.is_some_and(|rack| rack != *other));
    edits.extend(other.map(|rack| Edit::Rack { broker, rack: Some(rack.clone()) }));
    edits.push(Edit::Unregister { broker });
    edits
}

fn prediction_input_for_group(group: &GroupView) -> Reader {
    let known = match group.kind {
        GroupKind::Streams => !matches!(group.metadata.state, HashState::NotKnown(_)),
        _ => group.member_summaries().all(|member| member.subscription.is_some()),
    };
    let regexes = group.member_summaries().filter_map(|member| member.subscription_regex.cloned());
    let regexes: BTreeSet<Name> = regexes.filter(|regex| !regex.is_empty()).collect();
    Reader {
        group: group.id.clone(),
        kind: group.kind.clone(),
        members: group.described_at.map(|_| group.member_summaries().count()),
        lag: group.shown_lag(),
        topics: group.metadata.topics.iter().map(|topic| topic.name.clone()).collect(),
        assumed: !known,
        patterns: regexes,
        has_racks: group.member_summaries().any(|member| member.rack.is_some_and(|rack| !rack.is_empty())),
    }
}
