//! Pseudonyms in free text, such as the cause of a problem.

use std::ops::Range;

use super::{OF_KAFKA, Pseudonyms};
use crate::model::Name;

/// What surrounds text that comes from a certificate, a server or the user, where plain words can be names, too. The
/// wordings of older releases stay, since their recordings have them.
const FOREIGN_TEXT: [(&str, Option<&str>); 7] = [
    ("\"", Some("\"")),
    ("unknown authority: ", None),
    ("put the certificate of ", Some(" into a PEM file")),
    ("for another name: ", None),
    ("authentication failed: ", None),
    ("gives no token: ", None),
    ("CN=", None),
];

/// The byte ranges of foreign text. Each goes to the last delimiter, since the text may contain one itself.
fn foreign_ranges(text: &str) -> Vec<Range<usize>> {
    let range = |(open, close): &(&str, Option<&str>)| {
        let start = text.find(open)? + open.len();
        Some(start..close.and_then(|close| text[start..].rfind(close)).map_or(text.len(), |end| start + end))
    };
    FOREIGN_TEXT.iter().filter_map(range).collect()
}

impl Pseudonyms {
    /// Replaces the names in a text.
    pub(crate) fn text(&self, text: &mut Name) {
        *text = Name::new(self.words(text.raw()));
    }

    /// The text with codes for names. Of the rest, only lagtop's own plain words and numbers stay.
    pub(super) fn words(&self, text: &str) -> String {
        let mut text = text.to_owned();
        for (name, code) in &self.spaced {
            text = text.replace(name, code);
        }
        let foreign = foreign_ranges(&text);
        let (mut words, mut start) = (Vec::new(), 0);
        for word in text.split(' ') {
            let end = start + word.len();
            words.push(self.word(word, foreign.iter().any(|range| range.start < end && start < range.end)));
            start = end + 1;
        }
        words.dedup_by(|next, word| next == "..." && word == "...");
        words.join(" ")
    }

    fn word(&self, word: &str, is_foreign: bool) -> String {
        let bare = word.trim_matches(|c: char| !c.is_alphanumeric() && c != '_');
        let is_number = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit());
        // A partition ends in its number, and an address in its port.
        let numbered = bare.rsplit_once(['-', ':']).filter(|(_, number)| is_number(number)).map(|(name, _)| name);
        let known = [Some(bare), numbered].into_iter().flatten().find_map(|name| Some((name, self.known.get(name)?)));
        let is_plain = bare.bytes().all(|byte| byte.is_ascii_alphabetic()) || is_number(bare);
        let is_code = self.spaced.iter().any(|(_, code)| code == bare);
        match known {
            Some((name, code)) => word.replacen(name, code, 1),
            None if (is_plain && !is_foreign) || is_code || OF_KAFKA.contains(&bare) => word.to_owned(),
            None => "...".to_owned(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn plain_words_from_outside_are_dropped() {
        let mut pseudonyms = Pseudonyms::new(b"key");
        pseudonyms.remember("billing", "group-x");
        for (text, expected) in [
            ("is signed by an unknown authority: Acme Bank Root", "is signed by an unknown authority: ..."),
            ("put the certificate of Acme Bank into a PEM file", "put the certificate of ... into a PEM file"),
            ("is for another name: acme, not vault", "is for another name: ..."),
            ("the user \"Jo \"Q\" Doe\" is unknown", "the user ... is unknown"),
            ("group \"billing\" is empty", "group \"group-x\" is empty"),
        ] {
            assert_eq!(pseudonyms.words(text), expected);
        }
    }
}
