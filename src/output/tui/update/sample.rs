//! The sample of a partition's records.

use crate::model::frame::Order;
use crate::model::sample::Sample;
use crate::output::tui::state::{OrderedSample, Page, State};
use crate::output::tui::update::Effect;
use crate::output::tui::update::go::show;

pub(super) fn order(state: &mut State, effects: &mut Vec<Effect>) {
    if state.replay {
        return state.say("this is a recording: it has no records to read");
    }
    let target = state.target();
    let row = target.partition_to_sample;
    let Some((group, request)) = target.group.zip(row).map(|(group, row)| (group.id.clone(), row.sample_request()))
    else {
        let why = if target.group.is_some() {
            "this row has no partition to read"
        } else {
            "select a group, a member or a partition first"
        };
        return state.say(why);
    };
    show(state, Some(Page::Sample(group, request.topic.clone(), request.partition)));
    effects.push(Effect::Order(Order::Sample(vec![request.clone()])));
    state.sample = Some(OrderedSample { request, at: state.now, answer: None });
}

pub(super) fn take(state: &mut State, sample: Sample) {
    if let Some(ordered) = state.sample.as_mut().filter(|ordered| ordered.request == sample.request) {
        ordered.answer = Some(sample);
    }
}
