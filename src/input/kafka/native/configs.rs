//! DescribeConfigs.

use kafka_protocol::messages::DescribeConfigsResponse;

use super::batch::{Results, align, in_chunks};
use super::broker::Purpose;
use super::pipeline::Connection;
use super::pool::Pool;
use crate::input::kafka::error::CallError;
use crate::input::kafka::librdkafka::configs::{Resource, ResourceConfigs};
use crate::input::kafka::wire::{Request, resource_key};
use crate::model::Name;

const RESOURCES_PER_REQUEST: usize = 500;

type Wanted<'a> = &'a [(Resource, &'a [&'a str])];

pub(super) async fn describe(pool: &Pool, wanted: Wanted<'_>) -> Result<ResourceConfigs, CallError> {
    // Only a broker itself knows its configuration.
    let broker = wanted.iter().find_map(|(resource, _)| match resource {
        Resource::Broker(id) => Some(*id),
        _ => None,
    });
    match broker {
        Some(broker) => describe_at(pool.connection(broker, Purpose::Background).await?, wanted).await,
        None => pool.ask_any(|connection| describe_at(connection, wanted)).await,
    }
}

async fn describe_at(connection: Connection, wanted: Wanted<'_>) -> Result<ResourceConfigs, CallError> {
    let connection = &connection;
    let results = in_chunks(wanted, RESOURCES_PER_REQUEST, |chunk| async move {
        Ok(values(chunk, connection.send(Request::DescribeConfigs(chunk)).await?.decode()?))
    });
    let results = results.await;
    match results.first() {
        Some(Err(error)) if !error.is_of_broker() && results.iter().all(Result::is_err) => Err(error.clone()),
        _ => Ok(wanted.iter().map(|(resource, _)| resource.clone()).zip(results).collect()),
    }
}

fn values(asked: Wanted<'_>, body: DescribeConfigsResponse) -> Results<std::collections::BTreeMap<String, Name>> {
    let answers = body.results.into_iter().map(|result| {
        let entries = result.configs.iter();
        let values = entries.filter_map(|entry| Some((entry.name.to_string(), Name::new(entry.value.as_deref()?))));
        let values = CallError::check(result.error_code).map(|()| values.collect());
        ((result.resource_type, result.resource_name), values)
    });
    align(asked.iter().map(|(resource, _)| resource_key(resource)), answers)
}
