//! `snapshot --probe-keys`: a sample of one partition for each group that is behind.

use std::fmt::Write as _;
use std::time::Duration;

use super::Outcome;
use super::document::{Item, Part};
use super::table::paragraph;
use crate::diagnosis::view::{GroupView, View};
use crate::input::source::{Input, Source};
use crate::model::frame::Order;
use crate::model::sample::{Sample, SampleRequest};
use crate::model::{Name, Zone};
use crate::output::wording::sample::{Section, sections};

/// The most groups, the worst first.
const MAX_GROUPS: usize = 10;
const TIMEOUT: Duration = Duration::from_secs(30);

#[derive(Debug)]
pub struct GroupSample {
    pub group: Name,
    pub sample: Sample,
}

/// Orders the samples, and waits for them. The frames that arrive meanwhile are of no use any more.
pub(crate) async fn read(source: &mut Source, view: &View) -> Vec<GroupSample> {
    let mut behind: Vec<&GroupView> = view.groups.iter().map(AsRef::as_ref).collect();
    behind.retain(|group| group.shown_lag() > Some(0) && !group.is_dormant());
    behind.sort_by_key(|group| (group.judgement.rank(), std::cmp::Reverse(group.shown_lag())));
    let request = |group: &GroupView| Some((group.id.clone(), group.partition_to_sample()?.sample_request()));
    let wanted: Vec<(Name, SampleRequest)> = behind.into_iter().take(MAX_GROUPS).filter_map(request).collect();
    let mut answers = Vec::new();
    if !wanted.is_empty() {
        let _ = source.orders.send(Order::Sample(wanted.iter().map(|(_, request)| request.clone()).collect())).await;
    }
    let _ = tokio::time::timeout(TIMEOUT, async {
        while answers.len() < wanted.len() {
            match source.inputs.recv().await {
                Some(Input::Sample(sample)) => answers.push(sample),
                Some(Input::Frame(_)) => {}
                Some(Input::Ended { .. }) | None => break,
            }
        }
    })
    .await;
    let answer = |(group, request): (Name, SampleRequest)| {
        let found = answers.iter().find(|sample| sample.request == request).cloned();
        GroupSample { group, sample: found.unwrap_or(Sample { request, records: Err("no answer in time".into()) }) }
    };
    wanted.into_iter().map(answer).collect()
}

const NOTHING: &str = "No group has unread records, so no keys were read.";

fn all_sections<'a>(outcome: &'a Outcome, zone: &'a Zone) -> impl Iterator<Item = Section> + 'a {
    outcome.samples.iter().flatten().flat_map(|GroupSample { group: id, sample }| {
        let of_sample = sections(sample, outcome.view.group(id).map(AsRef::as_ref), Some(outcome.taken_at), zone);
        of_sample.into_iter().map(move |section| Section { title: format!("{id}: {}", section.title), ..section })
    })
}

pub(super) fn text(outcome: &Outcome, zone: &Zone, width: Option<usize>) -> String {
    if outcome.samples.as_ref().is_some_and(Vec::is_empty) {
        return paragraph(NOTHING, width);
    }
    let mut out = String::new();
    for Section { title, sentence, pairs } in all_sections(outcome, zone) {
        out.extend(["\n".to_owned(), paragraph(&title, width)]);
        out.extend(sentence.map(|sentence| paragraph(&sentence, width)));
        for (label, text) in pairs {
            let _ = writeln!(out, "  {label:<8} {text}");
        }
    }
    out
}

pub(super) fn parts(outcome: &Outcome, zone: &Zone) -> Vec<Part> {
    let mut parts: Vec<Part> =
        outcome.samples.iter().filter(|it| it.is_empty()).map(|_| Part::Text(NOTHING.into())).collect();
    for Section { title, sentence, pairs } in all_sections(outcome, zone) {
        parts.push(Part::Heading(2, title));
        parts.extend(sentence.map(Part::Text));
        let items: Vec<Item> = pairs.into_iter().map(|(label, text)| Item { about: Some(label), text }).collect();
        parts.extend((!items.is_empty()).then_some(Part::List(items)));
    }
    parts
}
