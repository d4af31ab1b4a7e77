//! Deserializers that drop a value which only a newer writer knows, and keep what is around it.

use std::collections::BTreeMap;

use serde::de::IgnoredAny;
use serde::{Deserialize, Deserializer};

use super::Name;

#[derive(Deserialize)]
#[serde(untagged)]
enum Value<T> {
    Known(T),
    Unknown(IgnoredAny),
}

impl<T> Value<T> {
    fn known(self) -> Option<T> {
        match self {
            Self::Known(value) => Some(value),
            Self::Unknown(_) => None,
        }
    }
}

pub(crate) fn option<'de, D: Deserializer<'de>, T: Deserialize<'de>>(from: D) -> Result<Option<T>, D::Error> {
    Value::deserialize(from).map(Value::known)
}

pub(super) fn by_partition<'de, D: Deserializer<'de>, T: Deserialize<'de>>(
    from: D,
) -> Result<BTreeMap<Name, BTreeMap<i32, T>>, D::Error> {
    let known = |(partition, value): (i32, Value<T>)| Some((partition, value.known()?));
    let topics = BTreeMap::<Name, BTreeMap<i32, Value<T>>>::deserialize(from)?;
    Ok(topics.into_iter().map(|(topic, values)| (topic, values.into_iter().filter_map(known).collect())).collect())
}
