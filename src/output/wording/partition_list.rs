//! A member's partitions in words, such as `0 1 2` or `orders 3, refunds 0 1`. Each partition is either named or counted.

use crate::diagnosis::plan::ListedPartition;
use crate::output::look::{Look, text};
use crate::output::wording::figures::plural;

/// With this many cells, any list has room for its count.
pub(crate) const LEAST_WIDTH: usize = "999 parts".len();
/// Less than this of a topic's name would be a riddle.
const MIN_TOPIC_WIDTH: usize = 7;

/// A run of a list's text.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Words {
    pub text: String,
    /// It names or counts a late partition.
    pub is_late: bool,
}

/// The fullest list that fits into `room` cells: all partitions, the late ones and a count of the rest, or only a count.
pub(crate) fn fitting(partitions: &[ListedPartition<'_>], room: usize, look: &Look) -> Vec<Words> {
    if let Some(all) = all_named(partitions, room, look) {
        return all;
    }
    let late: Vec<ListedPartition<'_>> = partitions.iter().copied().filter(|partition| partition.is_late).collect();
    let rest = Words { text: format!(" and {} more", partitions.len() - late.len()), is_late: false };
    if !late.is_empty()
        && let Some(named) = all_named(&late, room.saturating_sub(rest.text.len()), look)
    {
        return named.into_iter().chain([rest]).collect();
    }
    let counts = [plural(partitions.len(), "partition"), plural(partitions.len(), "part")];
    let text = counts.iter().find(|count| count.len() <= room).unwrap_or(&counts[1]).clone();
    vec![Words { text, is_late: !late.is_empty() }]
}

/// The same without colours.
pub(crate) fn plain(partitions: &[ListedPartition<'_>], room: usize, look: &Look) -> String {
    fitting(partitions, room, look).into_iter().map(|words| words.text).collect()
}

/// `None` if the names need more than `room` cells. The topic of a list that has only one may lose its end.
pub(crate) fn all_named(partitions: &[ListedPartition<'_>], room: usize, look: &Look) -> Option<Vec<Words>> {
    // A member may have thousands, and each takes two cells.
    if 2 * partitions.len() > room.saturating_add(1) {
        return None;
    }
    let mut list = Vec::new();
    for of_topic in partitions.chunk_by(|a, b| a.topic == b.topic) {
        let numbers = of_topic.iter().enumerate().map(|(index, partition)| {
            let prefix = match partitions.len() {
                _ if index > 0 || partition.topic.is_some() => " ",
                // A lone number would read as a count.
                1 => "p",
                _ => "",
            };
            Words { text: format!("{prefix}{}", partition.number), is_late: partition.is_late }
        });
        let numbers: Vec<Words> = numbers.collect();
        if let Some(topic) = of_topic[0].topic {
            let is_alone = of_topic.len() == partitions.len();
            let spare = if is_alone { room.saturating_sub(width(&numbers)).max(MIN_TOPIC_WIDTH) } else { room };
            let name = text::head(&look.full(topic), spare, look.glyphs().ellipsis).into_owned();
            list.push(Words { text: if list.is_empty() { name } else { format!(", {name}") }, is_late: false });
        }
        list.extend(numbers);
    }
    (width(&list) <= room).then_some(list)
}

fn width(list: &[Words]) -> usize {
    list.iter().map(|words| text::width(&words.text)).sum()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::Name;

    #[test]
    fn a_list_says_less_as_its_room_shrinks() {
        let topics = ["refunds", "transactions"].map(Name::new);
        let listed = |topic: usize, number, is_late| ListedPartition { topic: Some(&topics[topic]), number, is_late };
        let partitions = [listed(0, 0, true), listed(0, 1, false), listed(1, 59, false)];
        let lists = [30, 20, 12, 9].map(|room| plain(&partitions, room, &Look::plain()));
        assert_eq!(lists, ["refunds 0 1, transactions 59", "refunds 0 and 2 more", "3 partitions", "3 parts"]);
        assert_eq!(plain(&partitions[2..], 11, &Look::plain()), "transac~ 59");
        assert_eq!(plain(&[ListedPartition { topic: None, number: 9, is_late: false }], 9, &Look::plain()), "p9");
    }

    #[test]
    fn every_partition_is_named_or_counted() {
        let (mut random, topics) =
            (fastrand::Rng::with_seed(128), ["orders", "refunds", "transactions"].map(Name::new));
        for _ in 0..3000 {
            let (count, has_topics, room) = (random.i32(0..14), random.bool(), random.usize(LEAST_WIDTH..60));
            let listed = |number: i32| ListedPartition {
                topic: has_topics.then(|| &topics[(3 * number / count) as usize]),
                number,
                is_late: random.u8(..4) == 0,
            };
            let partitions: Vec<ListedPartition<'_>> = (0..count).map(listed).collect();
            let list = plain(&partitions, room, &Look::plain());
            let words: Vec<&str> = list.split([' ', ',']).chain([""]).collect();
            let stands_for = |pair: &[&str]| {
                let number: i32 = pair[0].trim_start_matches('p').parse().ok()?;
                Some(if pair[1] == "more" || pair[1].starts_with("part") { number } else { 1 })
            };
            assert!(words.windows(2).filter_map(stands_for).sum::<i32>() == count && list.len() <= room, "{list}");
        }
    }
}
