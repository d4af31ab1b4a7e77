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
    let size = format!("The newest {} have {}.", plural(records.count, "record"), plural(records.distinct_keys, "key"));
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

/// Whether more partitions can spread the partition's input.
fn conclusion(records: &SampledRecords, group: &GroupView, row: &PartitionView) -> Option<String> {
    let input = row.rates.written.map(|rate| rate.per_second).filter(|input| *input > 0.0)?;
    let keyed = records.commonest_keys.iter().find(|(key, _)| *key != RecordKey::Null);
    let Some((_, count)) = keyed else {
        return Some("No record has a key, so the producers choose the partition.".to_owned());
    };
    let of_key = input * *count as f64 / records.count as f64;
    // A member that hangs shows no capacity.
    let owner = row.owner.and_then(|owner| group.members.get(owner)).filter(|it| !it.is_silent(&group.partitions));
    Some(beside_capacity(of_key, input, owner.and_then(|owner| owner.capacity).filter(|capacity| *capacity > 0.0)))
}

/// All three are records per second: of the commonest key, of the whole partition, and what its owner can read.
fn beside_capacity(of_key: f64, input: f64, capacity: Option<f64>) -> String {
    let brings = format!("The commonest brings {} of {}", rate(of_key), rate(input));
    let Some(capacity) = capacity else { return format!("{brings}. What a member can read is not measured.") };
    let follows = if of_key > capacity {
        "More partitions will not help: split that key, or make its records cheaper"
    } else if input > capacity {
        "No key is too much for one member, so more partitions can help"
    } else {
        "One member can read all of this partition"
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
        RecordKey::Text { head, .. } => format!("\"{head}\"{rest}"),
        RecordKey::Binary { head, .. } => format!("0x{head}{rest}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn more_partitions_help_only_if_no_key_exceeds_the_capacity() {
        let [too_hot, spreadable, enough, unknown] =
            [Some(20.0), Some(30.0), Some(50.0), None].map(|capacity| beside_capacity(24.0, 42.0, capacity));
        let beginning = "The commonest brings 24/s of 42/s, and a member reads 20/s. More partitions will not help";
        assert!(too_hot.starts_with(beginning), "{too_hot}");
        assert!(spreadable.ends_with("more partitions can help."), "{spreadable}");
        assert!(enough.ends_with("can read all of this partition."), "{enough}");
        assert!(unknown.ends_with("is not measured."), "{unknown}");
        assert_eq!([104, 1000, 120_001].map(byte_size), ["104 B", "1 kB", "121 kB"]);
    }
}
