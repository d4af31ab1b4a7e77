//! Broker addresses, and the map from advertised addresses to reachable ones (`--broker-map`).

use std::collections::BTreeMap;
use std::fmt;
use std::str::FromStr;

use crate::model::Name;

/// `HOST:PORT` of a bootstrap server. The port is 9092 if none is given.
pub(crate) fn server_address(server: &str) -> String {
    let server = server.trim();
    let server = server.rsplit_once("://").map_or(server, |(_, address)| address);
    let has_port = server.rsplit_once(':').is_some_and(|(host, _)| !host.contains(':') || host.ends_with(']'));
    if has_port { server.to_owned() } else { format!("{server}:9092") }
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(crate) enum AddressError {
    #[error("{0} is not HOST:PORT")]
    NotHostAndPort(Name),
    #[error("{0} is not ADVERTISED=REACHABLE, such as kafka-0.internal:9092=localhost:19092")]
    NotAPair(Name),
    #[error("{0} is mapped to two addresses")]
    MappedTwice(Address),
}

/// A host, in lower case and without the brackets of IPv6, and a port.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Address {
    pub host: Name,
    pub port: u16,
}

impl Address {
    pub(crate) fn new(host: &str, port: u16) -> Self {
        // Kafka clients read an empty host as this machine.
        let host = if host.is_empty() { "localhost" } else { host.trim_matches(['[', ']']) };
        Self { host: Name::from(host.to_ascii_lowercase()), port }
    }
}

impl FromStr for Address {
    type Err = AddressError;

    fn from_str(text: &str) -> Result<Self, AddressError> {
        let parts = text.trim().rsplit_once(':').filter(|(host, _)| !host.contains(['/', '=', ' ']));
        let address = parts.and_then(|(host, port)| Some(Self::new(host, port.parse().ok()?)));
        address.ok_or_else(|| AddressError::NotHostAndPort(Name::new(text)))
    }
}

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { host, port } = self;
        if host.raw().contains(':') { write!(f, "[{host}]:{port}") } else { write!(f, "{host}:{port}") }
    }
}

/// Where to open the socket for an advertised address. TLS still verifies the advertised name.
#[derive(Debug, Clone, Default)]
pub(crate) struct BrokerMap(BTreeMap<Address, Address>);

impl BrokerMap {
    pub(in crate::input::kafka) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(in crate::input::kafka) fn reachable<'a>(&'a self, advertised: &'a Address) -> &'a Address {
        self.0.get(advertised).unwrap_or(advertised)
    }

    /// The advertised address of a bootstrap server that was given as the near end of its tunnel.
    pub(in crate::input::kafka) fn advertised(&self, given: Address) -> Address {
        if self.0.contains_key(&given) {
            return given;
        }
        self.0.iter().find(|(_, reachable)| **reachable == given).map_or(given, |(advertised, _)| advertised.clone())
    }

    /// What to do about a broker that cannot be reached at the address that it advertises.
    pub(crate) fn remedy(&self, broker: i32, advertised: &Address) -> String {
        match self.0.get(advertised) {
            Some(reachable) => format!("check broker {broker} and the tunnel of --broker-map {advertised}={reachable}"),
            None => format!(
                "if broker {broker} is up, add --broker-map {advertised}=HOST:PORT with an address that works from \
                 here, or change its advertised.listeners"
            ),
        }
    }
}

/// Reads `ADVERTISED=REACHABLE,...`.
impl FromStr for BrokerMap {
    type Err = AddressError;

    fn from_str(text: &str) -> Result<Self, AddressError> {
        let mut map = BTreeMap::new();
        for pair in text.split(',').filter(|pair| !pair.trim().is_empty()) {
            let (from, to) = pair.split_once('=').ok_or_else(|| AddressError::NotAPair(Name::new(pair)))?;
            let (from, to): (Address, Address) = (from.parse()?, to.parse()?);
            if *map.entry(from.clone()).or_insert_with(|| to.clone()) != to {
                return Err(AddressError::MappedTwice(from));
            }
        }
        Ok(Self(map))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_map_works_in_both_directions() {
        let map: BrokerMap = "Kafka-0:9092=[::1]:1, kafka-1:9092=localhost:2".parse().unwrap();
        let address = |text: &str| text.parse::<Address>().unwrap();
        assert_eq!(map.reachable(&address("KAFKA-0:9092")).to_string(), "[::1]:1");
        assert_eq!(map.reachable(&address("kafka-0:9093")).to_string(), "kafka-0:9093");
        assert_eq!(map.advertised(address("localhost:2")).to_string(), "kafka-1:9092");
        assert_eq!(map.advertised(address("localhost:3")).to_string(), "localhost:3");
    }

    #[test]
    fn a_bad_map_names_its_fault() {
        let error = |text: &str| text.parse::<BrokerMap>().unwrap_err().to_string();
        assert!(error("a:1").starts_with("a:1 is not ADVERTISED=REACHABLE"));
        assert_eq!(error("a=b:1"), "a is not HOST:PORT");
        assert_eq!(error("a:1=b:70000"), "b:70000 is not HOST:PORT");
        assert_eq!(error("a:1=b:1,a:1=b:2"), "a:1 is mapped to two addresses");
    }
}
