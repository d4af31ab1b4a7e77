//! A sample of a partition's records: its commonest keys, what follows from them, and the record at the commit.

use crate::diagnosis::evidence::PartitionView;
use crate::diagnosis::view::GroupView;
use crate::model::figures::{byte_size, capital, duration, plural, rate};
use crate::model::sample::{RecordKey, RecordOutline, Sample, SampledRecords};
use crate::model::{Wall, Zone};

/// A title, a sentence, and pairs of a label and its text.
pub(crate) struct Section {
    pub title: String,
    pub sentence: Option<String>,
    pub pairs: Vec<(String, String)>,
}

/// `group` is the one for which the sample was read.
pub(crate) fn sections(sample: &Sample, group: Option<&GroupView>, now: Option<Wall>, zone: &Zone) -> Vec<Section> {
    let request = &sample.request;
    let title = format!("Keys of {}-{}", request.topic, request.partition);
    let records = match &sample.records {
        Ok(records) => records,
        Err(cause) => return vec![Section { title, sentence: Some(capital(&cause.safe())), pairs: Vec::new() }],
    };
    let row = group.and_then(|group| {
        let mut rows = group.partitions.iter();
        Some((group, rows.find(|row| row.topic == request.topic && row.partition == request.partition)?))
    });
    let conclusion = row.and_then(|(group, row)| conclusion(records, group, row));
    let size = extent(records, now, zone);
    let share = |(key, count): &(RecordKey, usize)| {
        (format!("{:.1} %", 100.0 * *count as f64 / records.count as f64), key_text(key))
    };
    let keys = Section {
        title,
        sentence: Some(match conclusion {
            _ if records.count == 0 => "There is no record to read at the end of the log.".to_owned(),
            Some(conclusion) => format!("{size} {conclusion}"),
            None => size,
        }),
        pairs: records.commonest_keys.iter().map(share).collect(),
    };
    let at_commit = request.commit.map(|commit| Section {
        title: "The record at the commit".to_owned(),
        sentence: records.at_commit.is_none().then(|| format!("There is none at offset {commit} or after it.")),
        pairs: records.at_commit.iter().flat_map(|it| outline(it, commit, records.median_bytes, now, zone)).collect(),
    });
    [keys].into_iter().chain(at_commit).collect()
}

/// Which records were read, and how many keys they have.
fn extent(records: &SampledRecords, now: Option<Wall>, zone: &Zone) -> String {
    let (count, keys) = (plural(records.count, "record"), plural(records.distinct_keys, "key"));
    let have = if records.count == 1 { "has" } else { "have" };
    // An older collector does not say what it has read, and may not have reached the end of the log.
    let Some((first, last)) = records.offsets else { return format!("The sample of {count} has {keys}.") };
    let times =
        records.times.map_or_default(|(from, to)| format!(", {} to {}", zone.time(from, now), zone.time(to, now)));
    format!("The newest {count} (offsets {first} to {last}{times}) {have} {keys}.")
}

/// Whether more partitions can spread the partition's input.
fn conclusion(records: &SampledRecords, group: &GroupView, row: &PartitionView) -> Option<String> {
    let input = row.rates.written.map(|rate| rate.per_second).filter(|input| *input > 0.0)?;
    let keyed = records.commonest_keys.iter().find(|(key, _)| *key != RecordKey::Null);
    let Some((_, count)) = keyed else {
        return Some("No record has a key, so the producers choose the partition.".to_owned());
    };
    let share = *count as f64 / records.count as f64;
    // Two standard errors of a share in a random sample.
    let error = 2.0 * (share * (1.0 - share) / records.count as f64).sqrt();
    let of_key = KeyRate { likely: input * share, error: input * error };
    // A member that hangs shows no capacity.
    let owner = row.owner.and_then(|owner| group.members.get(owner)).filter(|it| !it.is_silent(&group.partitions));
    Some(beside_capacity(of_key, input, owner.and_then(|owner| owner.capacity).filter(|capacity| *capacity > 0.0)))
}

/// Two measurements of a member's speed differ by this share, so a rate that close to it may be on either side.
const SPEED_ERROR: f64 = 0.15;

/// The records per second of the commonest key.
#[derive(Clone, Copy)]
struct KeyRate {
    likely: f64,
    error: f64,
}

/// `input` is the records per second of the whole partition, and `capacity` what its owner can read.
fn beside_capacity(of_key: KeyRate, input: f64, capacity: Option<f64>) -> String {
    let brings = format!("The commonest brings {} of {}", rate(of_key.likely), rate(input));
    let Some(capacity) = capacity else { return format!("{brings}. What a member can read is not measured.") };
    let (low, high) = (capacity * (1.0 - SPEED_ERROR), capacity * (1.0 + SPEED_ERROR));
    let follows = if of_key.likely - of_key.error > high {
        "More partitions will not help: split that key, or make its records cheaper"
    } else if input < low {
        "One member can read all of this partition"
    } else if of_key.likely + of_key.error >= low {
        "That key alone is at the limit of a member: split it, or make its records cheaper"
    } else if input > high {
        "No key is too much for one member, so more partitions can help"
    } else {
        "This partition is at the limit of a member, and more partitions can spread its keys"
    };
    format!("{brings}, and a member reads {}. {follows}.", rate(capacity))
}

fn outline(
    record: &RecordOutline,
    commit: i64,
    usual_bytes: Option<usize>,
    now: Option<Wall>,
    zone: &Zone,
) -> Vec<(String, String)> {
    let offset = match record.offset {
        offset if offset == commit => offset.to_string(),
        offset => format!("{offset}, the first record after the commit {commit}"),
    };
    let time = record.time.map(|time| match now.filter(|now| *now > time) {
        Some(now) => format!("{}, {} ago", zone.time(time, Some(now)), duration(now.since(time))),
        None => zone.time(time, now),
    });
    let usual = usual_bytes.map_or_default(|bytes| format!("; the usual size is {}", byte_size(bytes as u64)));
    let headers: Vec<String> = record.header_names.iter().map(ToString::to_string).collect();
    let pairs = [
        ("offset", offset),
        ("time", time.unwrap_or_else(|| "unknown".to_owned())),
        ("size", format!("{}{usual}", byte_size(record.bytes as u64))),
        ("key", key_text(&record.key)),
        ("headers", if headers.is_empty() { "none".to_owned() } else { headers.join(", ") }),
    ];
    pairs.into_iter().map(|(label, text)| (label.to_owned(), text)).collect()
}

fn key_text(key: &RecordKey) -> String {
    let rest = key.length_if_cut().map_or_default(|bytes| format!("… ({})", byte_size(bytes as u64)));
    match key {
        RecordKey::Null => "no key".to_owned(),
        RecordKey::Text { excerpt: Some(excerpt), .. } | RecordKey::Binary { excerpt: Some(excerpt), .. } => {
            excerpt.to_string()
        }
        RecordKey::Text { head, .. } => format!("\"{head}\"{rest}"),
        RecordKey::Binary { head, .. } => format!("0x{head}{rest}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn more_partitions_help_only_if_no_key_exceeds_the_capacity() {
        let of_key = KeyRate { likely: 24.0, error: 0.5 };
        let [too_hot, spreadable, enough, unknown] =
            [Some(20.0), Some(30.0), Some(50.0), None].map(|capacity| beside_capacity(of_key, 42.0, capacity));
        let beginning = "The commonest brings 24/s of 42/s, and a member reads 20/s. More partitions will not help";
        assert!(too_hot.starts_with(beginning), "{too_hot}");
        assert!(spreadable.ends_with("more partitions can help."), "{spreadable}");
        assert!(enough.ends_with("can read all of this partition."), "{enough}");
        assert!(unknown.ends_with("is not measured."), "{unknown}");
        assert_eq!([104, 1000, 120_001].map(byte_size), ["104 B", "1 kB", "121 kB"]);
    }

    #[test]
    fn near_the_capacity_neither_answer_is_given() {
        let says = |likely, error, input| beside_capacity(KeyRate { likely, error }, input, Some(20.0));
        for near in [says(19.0, 0.5, 42.0), says(21.0, 0.5, 42.0), says(26.0, 4.0, 42.0), says(2.0, 0.5, 21.0)] {
            assert!(near.contains("at the limit") && !near.contains("help"), "{near}");
        }
    }
}
