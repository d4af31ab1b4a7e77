//! DescribeShareGroupOffsetsResponse, versions 0 and 1. Version 1 adds the lag (KIP-1226).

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
    pub start_offset: Option<i64>,
    pub lag: Option<i64>,
    pub error_code: i16,
}

pub(in crate::input::kafka) fn decode(reader: &mut Reader<'_>, version: i16) -> Result<Vec<Group>> {
    let topic = |reader: &mut Reader<'_>| {
        let (topic, _id) = (name(reader)?, reader.take(16)?);
        Ok((topic, structures(reader, |reader| partition(reader, version))?))
    };
    structure(reader, |reader| {
        let _throttle_time = reader.i32()?;
        structures(reader, |reader| {
            Ok(Group { id: name(reader)?, topics: structures(reader, topic)?, error_code: error_code(reader)? })
        })
    })
}

fn partition(reader: &mut Reader<'_>, version: i16) -> Result<Partition> {
    let (index, start_offset, _leader_epoch) = (reader.i32()?, non_negative(reader)?, reader.i32()?);
    let lag = if version >= 1 { non_negative(reader)? } else { None };
    Ok(Partition { index, start_offset, lag, error_code: error_code(reader)? })
}

fn error_code(reader: &mut Reader<'_>) -> Result<i16> {
    let (code, _message) = (reader.i16()?, reader.nullable_str()?);
    Ok(code)
}
