//! The code of a group keeps the shape of its id. Under a plain code, a console consumer or a replaced pod's group would
//! be a service that has stopped.

use uuid::Uuid;

use super::Pseudonyms;
use crate::model::Name;
use crate::model::group_id::{CONSOLE_PREFIX, around_instance, is_console_consumer};

impl Pseudonyms {
    pub(super) fn group_code(&self, id: &Name) -> String {
        // Every frame names every group, and most need no UUID.
        let uuid = || {
            let hash = self.hash("group", id.raw().as_bytes());
            Uuid::from_bytes(std::array::from_fn(|index| hash[index]))
        };
        match around_instance(id) {
            _ if is_console_consumer(id) => format!("{CONSOLE_PREFIX}{}", uuid()),
            // Ids that differ only in their instance succeed each other, so their codes must, too.
            Some((before, after)) => format!("{}-{}", self.code("group", &format!("{before}\0{after}")), uuid()),
            None => self.code("group", id.raw()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn code(id: &str) -> Name {
        Pseudonyms::new(b"key").of_group(&Name::new(id))
    }

    #[test]
    fn a_console_consumer_stays_one() {
        let console = code("console-consumer-4711");
        assert!(is_console_consumer(&console) && !console.raw().ends_with("-4711"), "{console}");
        assert!(!is_console_consumer(&code("billing")));
    }

    #[test]
    fn ids_that_differ_only_in_their_uuid_still_do() {
        let [old, new, other] = [("cache", 1), ("cache", 2), ("search", 1)]
            .map(|(service, number)| code(&format!("{service}-{}-eu", Uuid::from_u128(number))));
        assert!(old != new && around_instance(&old).is_some());
        assert_eq!(around_instance(&old), around_instance(&new));
        assert_ne!(around_instance(&old), around_instance(&other));
        assert!(!old.raw().contains("cache") && !old.raw().contains("00000000"), "{old}");
    }
}
