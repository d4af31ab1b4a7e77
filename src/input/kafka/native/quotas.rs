//! DescribeClientQuotas.

use kafka_protocol::messages::DescribeClientQuotasResponse;
use kafka_protocol::messages::describe_client_quotas_response::EntryData;

use super::pool::Pool;
use crate::input::kafka::error::CallError;
use crate::input::kafka::wire::Request;
use crate::model::{FetchQuota, Name};

/// The most quotas that are kept. Defaults come first.
const MAX_QUOTAS: usize = 1000;

pub(super) async fn describe(pool: &Pool) -> Result<Vec<FetchQuota>, CallError> {
    pool.ask_any(|connection| async move {
        let body: DescribeClientQuotasResponse = connection.send(Request::DescribeClientQuotas).await?.decode()?;
        CallError::check(body.error_code)?;
        Ok(in_force(body.entries.as_deref().unwrap_or_default()))
    })
    .await
}

/// The quotas that can apply, by Kafka's precedence: the default user's before those of client ids alone, and within each
/// a named client id before the default. No API shows the user of a member, so the quota of a named user is left out.
fn in_force(entries: &[EntryData]) -> Vec<FetchQuota> {
    let ranked = entries.iter().filter_map(|entry| {
        let entity = |kind: &str| entry.entity.iter().find(|it| it.entity_type.as_str() == kind);
        let (user, client) = (entity("user"), entity("client-id"));
        let rate = entry.values.iter().find(|it| it.key.as_str() == "consumer_byte_rate")?;
        let client_id = client.and_then(|it| it.entity_name.as_deref()).map(Name::new);
        let precedence = (user.is_none(), client.is_none());
        user.is_none_or(|it| it.entity_name.is_none()).then_some((client_id, precedence, rate.value as u64))
    });
    let mut ranked: Vec<_> = ranked.collect();
    ranked.sort_unstable();
    if ranked.first().is_some_and(|(client_id, (is_client_level, _), _)| client_id.is_none() && !is_client_level) {
        ranked.retain(|(_, (is_client_level, _), _)| !is_client_level);
    }
    ranked.dedup_by(|later, first| later.0 == first.0);
    let quotas = ranked.into_iter().map(|(client_id, _, bytes_per_second)| FetchQuota { client_id, bytes_per_second });
    quotas.take(MAX_QUOTAS).collect()
}

#[cfg(test)]
#[test]
fn fetch_quotas_follow_the_precedence_of_kafka() {
    use kafka_protocol::messages::describe_client_quotas_response::{EntityData, ValueData};

    let entry = |entity: &[(&'static str, Option<&'static str>)], key: &'static str, value| {
        let entity = entity.iter().map(|(kind, name)| {
            EntityData::default().with_entity_type((*kind).into()).with_entity_name(name.map(Into::into))
        });
        let values = vec![ValueData::default().with_key(key.into()).with_value(value)];
        EntryData::default().with_entity(entity.collect()).with_values(values)
    };
    let (shop, fetch) = (("client-id", Some("shop")), "consumer_byte_rate");
    let entries = [
        entry(&[("user", Some("u")), shop], fetch, 1.0),
        entry(&[shop], "producer_byte_rate", 2.0),
        entry(&[shop], fetch, 3.0),
        entry(&[("client-id", None)], fetch, 4.0),
        entry(&[("user", None)], fetch, 5.0),
        entry(&[("user", None), shop], fetch, 6.0),
        entry(&[("user", None), ("client-id", None)], fetch, 7.0),
    ];
    let rates = |count| in_force(&entries[..count]).iter().map(|it| it.bytes_per_second).collect::<Vec<_>>();
    assert_eq!([2, 4, 5, 6, 7].map(rates), [vec![], vec![4, 3], vec![5], vec![5, 6], vec![7, 6]]);
}
