//! Which properties librdkafka has. Asking starts no client.

use rdkafka::config::ClientConfig;
use rdkafka::error::KafkaError;
use rdkafka::types::RDKafkaConfRes;

use crate::input::kafka::connecting::properties::OIDC;

pub(crate) fn is_known_property(name: &str) -> bool {
    let config = ClientConfig::new().set(name, "").create_native_config();
    OIDC.contains(&name)
        || !matches!(
            config,
            Err(KafkaError::ClientConfig(RDKafkaConfRes::RD_KAFKA_CONF_UNKNOWN, ..) | KafkaError::Nul(_))
        )
}
