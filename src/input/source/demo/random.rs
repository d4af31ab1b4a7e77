//! The simulation's generator of pseudo-random numbers (SplitMix64). The same seed gives the same incident.

use uuid::{Builder, Uuid};

use crate::model::{Name, print_id};

#[derive(Debug, Clone)]
pub(super) struct Random(u64);

impl Random {
    pub(super) fn new(seed: u64) -> Self {
        Self(seed)
    }

    pub(super) fn next(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mixed = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        mixed ^ (mixed >> 31)
    }

    /// A number below `limit`, or 0 if `limit` is 0. Some numbers are slightly more likely, which does not matter here.
    pub(super) fn below(&mut self, limit: u64) -> u64 {
        self.next().checked_rem(limit).unwrap_or(0)
    }

    /// A random (version 4) UUID.
    pub(super) fn uuid(&mut self) -> Uuid {
        let bits = (u128::from(self.next()) << 64) | u128::from(self.next());
        Builder::from_random_bytes(bits.to_be_bytes()).into_uuid()
    }

    /// A UUID as Kafka's `Uuid.toString` writes it (22 characters of URL-safe base64), for the member ids of KIP-848.
    pub(super) fn kafka_uuid(&mut self) -> Name {
        Name::from(print_id(self.uuid()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_are_those_of_splitmix64() {
        let mut random = Random::new(1_234_567);
        assert_eq!([random.next(), random.next()], [6_457_827_717_110_365_317, 3_203_168_211_198_807_973]);
        assert_eq!(random.below(0), 0);
    }

    #[test]
    fn ids_look_like_kafkas() {
        let mut random = Random::new(1);
        assert_eq!(random.uuid().get_version_num(), 4);
        let (one, two) = (random.kafka_uuid(), random.kafka_uuid());
        assert_eq!(one.raw().len(), 22);
        assert_ne!(one, two);
    }
}
