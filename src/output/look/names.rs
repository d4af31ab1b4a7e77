//! Shortens the names of a column together: they lose what they share, and no two look alike.

use std::collections::{BTreeMap, BTreeSet};

use crate::output::look::text::{shorten, width};

/// What ends a segment of a name such as `prod.payments.ledger-writer`.
const SEPARATORS: [char; 6] = ['.', '-', '_', '/', ':', '@'];
/// How often names that look alike are shortened anew, before they get numbers.
const ROUNDS: usize = 3;

/// Each name in at most `room` cells. Equal names stay equal, and different names stay different.
pub(crate) fn abbreviate(names: &[&str], room: usize, ellipsis: &str) -> Vec<String> {
    let distinct: Vec<&str> = names.iter().copied().collect::<BTreeSet<_>>().into_iter().collect();
    let prefix = shared_prefix(&distinct, room.saturating_sub(width(ellipsis)), room);
    let suffix = shared_suffix(&distinct);
    // The name from the byte `start` on. Its first letters stay if they are what tells it from another.
    let from = |name: &str, start: usize, keeps_start: bool| {
        let lead = if start > 0 { ellipsis } else { "" };
        let whole = format!("{lead}{}", &name[start..]);
        let without_suffix = whole.strip_suffix(suffix).filter(|it| !suffix.is_empty() && *it != lead);
        let tails = name[start..].match_indices(SEPARATORS).map(|(end, _)| &name[start + end + 1..]);
        let tails = tails
            .filter(|tail| !keeps_start && 2 * width(tail) >= room)
            .map(|tail| format!("{ellipsis}{}", widened(name, tail, room)));
        let mut forms =
            [whole.clone()].into_iter().chain(without_suffix.map(|kept| format!("{kept}{ellipsis}"))).chain(tails);
        let cut = || shorten(if keeps_start { &whole } else { name }, room, ellipsis).into_owned();
        forms.find(|form| width(form) <= room).unwrap_or_else(cut)
    };
    let mut starts: Vec<usize> =
        distinct.iter().map(|it| if it.starts_with(prefix) { prefix.len() } else { 0 }).collect();
    let mut short: Vec<String> = distinct.iter().zip(&starts).map(|(name, start)| from(name, *start, false)).collect();
    for _ in 0..ROUNDS {
        for alike in alike(&short) {
            // The names are sorted, so the first and the last differ earliest.
            let shared = common_start(distinct[alike[0]], distinct[alike[alike.len() - 1]]);
            let segment = shared.rfind(SEPARATORS).map_or(0, |end| end + 1);
            let start = if starts[alike[0]] == segment { shared.len() } else { segment };
            for index in alike {
                (starts[index], short[index]) = (start, from(distinct[index], start, true));
            }
        }
    }
    number(&mut short, room, ellipsis);
    let of =
        |name: &&str| distinct.binary_search(name).map(|index| shorten(&short[index], room, ellipsis).into_owned());
    names.iter().map(|name| of(name).unwrap_or_default()).collect()
}

/// A short `tail` of a dotted name that splits a compound word takes the letters before it, too. `service.v3` would not
/// tell which service `prod.orders.fulfilment-service.v3` is. One of the `room` cells is left for the ellipsis.
fn widened<'a>(name: &'a str, tail: &'a str, room: usize) -> &'a str {
    let before = &name[..name.len() - tail.len()];
    let word = before.rfind('.').map_or(before.len(), |dot| dot + 1);
    if 3 * width(tail) >= 2 * room {
        return tail;
    }
    let mut longer = before[word..].char_indices().map(|(start, _)| &name[word + start..]);
    longer.find(|longer| width(longer) < room).unwrap_or(tail)
}

/// The first segments that most names share, as few as make those names fit into `rest` cells.
fn shared_prefix<'a>(names: &[&'a str], rest: usize, room: usize) -> &'a str {
    let longest =
        |prefix: &str| names.iter().filter_map(|name| name.strip_prefix(prefix)).map(width).max().unwrap_or(0);
    let mut prefix = "";
    while longest(prefix) > if prefix.is_empty() { room } else { rest } {
        // In a sorted list, what most names share is also in the middle one.
        let middle = names[names.len() / 2];
        let Some(end) = middle[prefix.len()..].find(SEPARATORS) else { break };
        let longer = &middle[..=prefix.len() + end];
        let is_shared = 2 * names.iter().filter(|name| name.starts_with(longer)).count() > names.len();
        if !is_shared || 2 * longest(longer) < rest {
            break;
        }
        prefix = longer;
    }
    prefix
}

/// The last segments that all names share, if there are several names.
fn shared_suffix<'a>(names: &[&'a str]) -> &'a str {
    let [first, _, ..] = names else { return "" };
    let mut suffixes = first.match_indices(SEPARATORS).map(|(start, _)| &first[start..]);
    suffixes.find(|suffix| names.iter().all(|name| name.ends_with(suffix))).unwrap_or_default()
}

fn common_start<'a>(one: &'a str, other: &str) -> &'a str {
    &one[..one.chars().zip(other.chars()).take_while(|(a, b)| a == b).map(|(c, _)| c.len_utf8()).sum()]
}

/// The indexes of each set of equal texts.
fn alike(texts: &[String]) -> Vec<Vec<usize>> {
    let mut sets: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
    texts.iter().enumerate().for_each(|(index, text)| sets.entry(text).or_default().push(index));
    sets.into_values().filter(|set| set.len() > 1).collect()
}

/// Numbers the texts that are still equal.
fn number(texts: &mut [String], room: usize, ellipsis: &str) {
    let taken: BTreeSet<String> = texts.iter().cloned().collect();
    let mut tags = (1..).map(|number: usize| format!("({number})"));
    for index in alike(texts).into_iter().flatten() {
        let tagged = |tag: String| format!("{}{tag}", shorten(&texts[index], room.saturating_sub(tag.len()), ellipsis));
        let free = tags.by_ref().map(tagged).find(|text| !taken.contains(text));
        texts[index] = free.unwrap_or_default();
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn names_lose_what_they_share() {
        let short = |names: &[&str], room| abbreviate(names, room, "…");
        let senders = ["prod.notifications.email-sender.v1", "prod.notifications.sms-sender.v2", "billing"];
        assert_eq!(short(&senders, 34), senders);
        assert_eq!(short(&senders, 30), ["…notifications.email-sender.v1", "…notifications.sms-sender.v2", "billing"]);
        assert_eq!(short(&senders, 22), ["…email-sender.v1", "…sms-sender.v2", "billing"]);
        assert_eq!(short(&["orders-consumer-group", "refunds-consumer-group"], 12), ["orders…", "refunds…"]);
        assert_eq!(short(&["prod.payments.transactions.v1"; 2], 18), ["…transactions.v1"; 2]);
    }

    #[test]
    fn names_that_would_look_alike_begin_where_they_differ() {
        let names = ["prod.notifications.email-sender.v1", "prod.notifications.sms-sender.v1", "a", "b", "c"];
        assert_eq!(abbreviate(&names, 19, "…")[..2], ["…email-sender.v1", "…sms-sender.v1"]);
    }

    #[test]
    fn a_compound_word_keeps_as_much_as_fits() {
        let names = ["prod.orders.fulfilment-service.v3", "prod.search.indexer.v4"];
        assert_eq!(abbreviate(&names, 20, "…"), ["…lfilment-service.v3", "…search.indexer.v4"]);
    }

    #[test]
    fn a_name_is_cut_once() {
        let names =
            ["prod.notifications.email-sender.v1", "prod.payments.ledger-writer.v2", "withoutanyseparatorwhatsoever"];
        assert_eq!(abbreviate(&names, 20, "…"), ["…email-sender.v1", "…ledger-writer.v2", "withoutan…whatsoever"]);
    }

    proptest! {
        #[test]
        fn no_two_names_look_alike(
            names in prop::collection::vec("(prod\\.|aaaaaaaa|[ab]|-|组){0,9}", 0..30),
            room in 0usize..30,
        ) {
            let names: Vec<&str> = names.iter().map(String::as_str).collect();
            let short = abbreviate(&names, room, "…");
            prop_assert!(short.iter().all(|name| width(name) <= room), "{:?}", short);
            let pairs: BTreeSet<_> = names.iter().zip(&short).collect();
            prop_assert_eq!(pairs.len(), names.iter().collect::<BTreeSet<_>>().len());
            prop_assert!(room < 6 || pairs.len() == short.iter().collect::<BTreeSet<_>>().len(), "{:?}", pairs);
        }
    }
}
