//! What the shape of a group id shows: that it is a console consumer's, or that each instance of a service gets a new one.

use uuid::Uuid;
use uuid::fmt::Hyphenated;

use super::Name;

pub(crate) const CONSOLE_PREFIX: &str = "console-consumer-";
/// The characters of the random parts in a pod's name. Kubernetes leaves out vowels, so that they form no words.
const POD_ALPHABET: &str = "bcdfghjklmnpqrstvwxz2456789";

/// Whether Kafka's console consumer generated this id, so that no consumer will come back to it.
pub(crate) fn is_console_consumer(group: &Name) -> bool {
    let number = group.raw().strip_prefix(CONSOLE_PREFIX).and_then(|rest| rest.split('-').next());
    number.is_some_and(|number| !number.is_empty() && number.bytes().all(|byte| byte.is_ascii_hexdigit()))
}

/// The parts of a group id before and after what names one instance: a UUID, or the end of a pod's name in a Deployment.
pub(crate) fn around_instance(group: &Name) -> Option<(&str, &str)> {
    around_uuid(group.raw()).or_else(|| around_pod_suffix(group.raw()))
}

fn around_uuid(id: &str) -> Option<(&str, &str)> {
    let is_uuid = |text: &[u8]| text[8] == b'-' && Uuid::try_parse_ascii(text).is_ok();
    let start = id.as_bytes().windows(Hyphenated::LENGTH).position(is_uuid)?;
    Some((&id[..start], &id[start + Hyphenated::LENGTH..]))
}

/// As in `cache-7d9f8b6c5d-x2k4q`: the hash of the pod template, and five characters for the pod.
fn around_pod_suffix(id: &str) -> Option<(&str, &str)> {
    let is_random = |word: &str| word.chars().all(|letter| POD_ALPHABET.contains(letter));
    id.match_indices('-').find_map(|(dash, _)| {
        let (template, rest) = id[dash + 1..].split_once('-')?;
        let (pod, after) = rest.split_at(rest.find(|letter: char| !letter.is_alphanumeric()).unwrap_or(rest.len()));
        ((8..=10).contains(&template.len()) && pod.len() == 5 && is_random(template) && is_random(pod))
            .then_some((&id[..=dash], after))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_random_words_name_an_instance() {
        let stem = |id: &str| around_instance(&Name::new(id)).map(|(before, after)| format!("{before}*{after}"));
        assert_eq!(stem("cache-7d9f8b6c5d-x2k4q").unwrap(), "cache-*");
        assert_eq!(stem("shop-cache-7d9f8b6c-x2k4q.eu").unwrap(), "shop-cache-*.eu");
        assert_eq!(stem(&format!("anonymous.{}", Uuid::max())).unwrap(), "anonymous.*");
        assert_eq!(["billing-eu", "shop-payments-batch", "cache-7d9f8b6c5d-x2k4qq"].map(stem), [None, None, None]);
    }
}
