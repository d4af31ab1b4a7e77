//! The ids of simulated topics and members. They come from the simulation's generator, so a seed gives the same ids.

use fastrand::Rng;
use uuid::{Builder, Uuid};

use crate::model::{Name, print_id};

/// A random (version 4) UUID.
pub(super) fn uuid(random: &mut Rng) -> Uuid {
    Builder::from_random_bytes(random.u128(..).to_be_bytes()).into_uuid()
}

/// A UUID as Kafka's `Uuid.toString` writes it (22 characters of URL-safe base64), for the member ids of KIP-848.
pub(super) fn kafka_uuid(random: &mut Rng) -> Name {
    Name::from(print_id(uuid(random)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ids_look_like_kafkas() {
        let mut random = Rng::with_seed(1);
        assert_eq!(uuid(&mut random).get_version_num(), 4);
        let (one, two) = (kafka_uuid(&mut random), kafka_uuid(&mut random));
        assert_eq!(one.raw().len(), 22);
        assert_ne!(one, two);
    }
}
