//! The code of a group keeps the shape of its id. Nobody comes back to a generated id, so such a group is dormant at once.
//! Under a plain code, it would be a service that has stopped.

use uuid::Uuid;

use super::Pseudonyms;
use crate::model::Name;
use crate::model::group_id::{around_uuid, throwaway_prefix};

impl Pseudonyms {
    pub(super) fn group_code(&self, id: &Name) -> String {
        // Every frame names every group, and most need no UUID.
        let uuid = || {
            let hash = self.hash("group", id.raw().as_bytes());
            Uuid::from_bytes(std::array::from_fn(|index| hash[index]))
        };
        match (throwaway_prefix(id), around_uuid(id)) {
            (Some(of_tool), _) => format!("{of_tool}{}", uuid()),
            // Ids that differ only in their UUID succeed each other, so their codes must, too.
            (None, Some((before, after))) => {
                format!("{}-{}", self.code("group", &format!("{before}\0{after}")), uuid())
            }
            (None, None) => self.code("group", id.raw()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::group_id::is_throwaway;

    fn code(id: &str) -> Name {
        Pseudonyms::new(b"key").of_group(&Name::new(id))
    }

    #[test]
    fn a_generated_id_stays_one() {
        for id in ["console-consumer-4711", "anonymous.4711", "_confluent-ksql-secret_transient_ORDERS_4711"] {
            assert!(is_throwaway(&code(id)), "{id}");
            assert!(!["-4711", ".4711", "secret", "ORDERS"].iter().any(|part| code(id).raw().contains(part)), "{id}");
        }
        assert!(!is_throwaway(&code("billing")));
    }

    #[test]
    fn ids_that_differ_only_in_their_uuid_still_do() {
        let [old, new, other] = [("cache", 1), ("cache", 2), ("search", 1)]
            .map(|(service, number)| code(&format!("{service}-{}-eu", Uuid::from_u128(number))));
        assert!(old != new && around_uuid(&old).is_some());
        assert_eq!(around_uuid(&old), around_uuid(&new));
        assert_ne!(around_uuid(&old), around_uuid(&other));
        assert!(!old.raw().contains("cache") && !old.raw().contains("00000000"), "{old}");
    }
}
