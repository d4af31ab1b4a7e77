//! Reads the samples that the parent process orders, beside the polls. Each order takes a client of its own, so they take
//! turns.

use tokio::task::JoinSet;

use super::causes::explain;
use super::permissions::{Authorizer, Permission};
use crate::input::kafka::{CallError, Sampler};
use crate::model::frame::Settings;
use crate::model::frame::order::Isolation;
use crate::model::sample::{Sample, SampleRequest};
use crate::model::{Name, Scope};

#[derive(Default)]
pub(super) struct Sampling {
    running: JoinSet<Vec<Sample>>,
    /// The newest order that waits. Whoever gave an earlier one no longer looks at its answer.
    next: Option<Vec<SampleRequest>>,
}

impl Sampling {
    pub(super) fn order(&mut self, requests: Vec<SampleRequest>) {
        self.next = Some(requests);
    }

    /// The answers to the next order; `None` at once if there is no order. This is cancel safe.
    pub(super) async fn answers(&mut self, settings: &Settings) -> Option<Vec<Sample>> {
        if let Some(requests) = self.next.take_if(|_| self.running.is_empty()) {
            let settings = settings.clone();
            self.running.spawn_blocking(move || read(requests, &settings));
        }
        self.running.join_next().await?.ok()
    }
}

fn read(requests: Vec<SampleRequest>, settings: &Settings) -> Vec<Sample> {
    let sampler = Sampler::connect(&settings.properties, settings.isolation == Isolation::ReadCommitted);
    let authorizer = Authorizer::of(&settings.properties);
    let answer = |request: SampleRequest| {
        let records = match &sampler {
            Ok(sampler) => sampler.sample(&request).map_err(|error| failure(&request.topic, &error, authorizer)),
            Err(error) => Err(error.to_string().into()),
        };
        Sample { request, records }
    };
    requests.into_iter().map(answer).collect()
}

fn failure(topic: &Name, error: &CallError, authorizer: Authorizer) -> Name {
    if error.is_denied() {
        let remedy = authorizer.remedy(Permission::ReadTopic, &format!("topic {topic}"));
        return format!("not authorized to read the topic; {remedy}").into();
    }
    let cause = explain(&Scope::Topic(topic.clone()), error, authorizer);
    cause.remedy.map_or(cause.text.clone(), |remedy| format!("{}; {remedy}", cause.text).into())
}
