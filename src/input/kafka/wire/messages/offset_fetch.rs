//! OffsetFetchResponse, versions 8 and 9. It is the bulk of a poll, so its groups are handed out one by one, and the
//! metadata of their commits is skipped.

use super::{Result, name, non_negative, structure, structures};
use crate::input::kafka::records::Reader;
use crate::model::Name;

pub(in crate::input::kafka) struct Group {
    pub id: Name,
    pub topics: Vec<(Name, Vec<Partition>)>,
    pub error_code: i16,
}

pub(in crate::input::kafka) struct Partition {
    pub index: i32,
    pub offset: Option<i64>,
    pub leader_epoch: i32,
    pub error_code: i16,
}

/// The bytes of a partition without metadata.
const MIN_PARTITION_BYTES: usize = 20;

pub(in crate::input::kafka) fn decode<T>(reader: &mut Reader<'_>, convert: impl Fn(Group) -> T) -> Result<Vec<T>> {
    let topic = |reader: &mut Reader<'_>| {
        Ok((name(reader)?, reader.array_of(MIN_PARTITION_BYTES, |reader| structure(reader, partition))?))
    };
    structure(reader, |reader| {
        let _throttle_time = reader.i32()?;
        structures(reader, |reader| {
            Ok(convert(Group { id: name(reader)?, topics: structures(reader, topic)?, error_code: reader.i16()? }))
        })
    })
}

fn partition(reader: &mut Reader<'_>) -> Result<Partition> {
    let (index, offset, leader_epoch) = (reader.i32()?, non_negative(reader)?, reader.i32()?);
    let _metadata = reader.nullable_str()?;
    Ok(Partition { index, offset, leader_epoch, error_code: reader.i16()? })
}

#[cfg(test)]
mod tests {
    use kafka_protocol::messages::OffsetFetchResponse;
    use kafka_protocol::protocol::Decodable;

    use super::*;

    #[test]
    fn it_reads_what_the_generated_decoder_reads_and_refuses_every_prefix() {
        let row = |index: i32, offset: i64, epoch: i32, rest: &[u8]| {
            [&index.to_be_bytes()[..], &offset.to_be_bytes(), &epoch.to_be_bytes(), rest].concat()
        };
        // Metadata and an unknown tag; null metadata and an error. The second group was denied.
        let rows = [row(1, 1 << 40, 7, b"\x03md\0\0\x01\x09\x01x"), row(0, -1, -1, b"\0\0\x1d\0")].concat();
        let bytes = [&b"\0\0\0\0\x03\x02g\x02\x02t\x03"[..], &rows, b"\0\0\0\0\x02h\x01\0\x1e\0\0"].concat();
        let read = |bytes| {
            let mut reader = Reader::new(bytes);
            reader.set_flexible(true);
            decode(&mut reader, |group| group)
        };
        let groups = read(&bytes).unwrap();
        let ours: Vec<_> = groups[0].topics[0]
            .1
            .iter()
            .map(|it| (it.index, it.offset.unwrap_or(-1), it.leader_epoch, it.error_code))
            .collect();
        for version in [8, 9] {
            let generated =
                OffsetFetchResponse::decode(&mut bytes::Bytes::from(bytes.clone()), version).unwrap().groups;
            let rows = generated[0].topics[0].partitions.iter();
            let rows =
                rows.map(|it| (it.partition_index, it.committed_offset, it.committed_leader_epoch, it.error_code));
            assert_eq!(ours, rows.collect::<Vec<_>>());
        }
        assert_eq!(groups.iter().map(|it| (it.id.raw(), it.error_code)).collect::<Vec<_>>(), [("g", 0), ("h", 30)]);
        assert!((0..bytes.len()).all(|length| read(&bytes[..length]).is_err()));
    }
}
