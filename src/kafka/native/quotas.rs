//! DescribeClientQuotas.

use kafka_protocol::messages::DescribeClientQuotasResponse;
use kafka_protocol::messages::describe_client_quotas_response::EntryData;

use super::pool::Pool;
use crate::kafka::error::CallError;
use crate::kafka::wire::Request;
use crate::model::{FetchQuota, Name};

/// The most quotas that are kept. Defaults come first.
const MAX_QUOTAS: usize = 1000;

pub(super) async fn describe(pool: &Pool) -> Result<Vec<FetchQuota>, CallError> {
    pool.ask_any(|connection| async move {
        let body: DescribeClientQuotasResponse = connection.send(Request::DescribeClientQuotas).await?.decode()?;
        CallError::check(body.error_code)?;
        let mut quotas: Vec<FetchQuota> = body.entries.iter().flatten().filter_map(fetch_quota).collect();
        quotas.sort_unstable();
        quotas.truncate(MAX_QUOTAS);
        Ok(quotas)
    })
    .await
}

/// No API shows the user of a member, so the quota of a named user is left out.
fn fetch_quota(entry: &EntryData) -> Option<FetchQuota> {
    let named = |kind: &str| entry.entity.iter().find(|it| it.entity_type.as_str() == kind)?.entity_name.as_deref();
    let rate = entry.values.iter().find(|it| it.key.as_str() == "consumer_byte_rate" && named("user").is_none())?;
    Some(FetchQuota { client_id: named("client-id").map(Name::new), bytes_per_second: rate.value as u64 })
}

#[cfg(test)]
#[test]
fn only_fetch_quotas_of_client_ids_and_defaults_count() {
    use kafka_protocol::messages::describe_client_quotas_response::{EntityData, ValueData};

    let quota = |entity: &[(&'static str, Option<&'static str>)], key: &'static str| {
        let entity = entity.iter().map(|(kind, name)| {
            EntityData::default().with_entity_type((*kind).into()).with_entity_name(name.map(Into::into))
        });
        let values = vec![ValueData::default().with_key(key.into()).with_value(2048.0)];
        let found = fetch_quota(&EntryData::default().with_entity(entity.collect()).with_values(values));
        found.map(|it| (it.client_id, it.bytes_per_second))
    };
    assert_eq!(quota(&[("client-id", Some("a"))], "consumer_byte_rate"), Some((Some("a".into()), 2048)));
    assert_eq!(quota(&[("user", None)], "consumer_byte_rate"), Some((None, 2048)));
    assert_eq!(quota(&[("user", Some("u")), ("client-id", Some("a"))], "consumer_byte_rate"), None);
    assert_eq!(quota(&[("client-id", Some("a"))], "producer_byte_rate"), None);
}
