//! Decoders for the responses that `kafka-protocol` lacks or is slow at. They check every length, and `fuzz/` runs them.

pub(in crate::input::kafka) mod offset_fetch;
pub(in crate::input::kafka) mod share_offsets;
pub(in crate::input::kafka) mod streams_group;

use crate::input::kafka::records::{DecodeError, Reader};
use crate::model::Name;

type Result<T> = std::result::Result<T, DecodeError>;

fn name(reader: &mut Reader<'_>) -> Result<Name> {
    reader.str().map(Name::from_bytes)
}

fn nullable_name(reader: &mut Reader<'_>) -> Result<Option<Name>> {
    Ok(reader.nullable_str()?.map(Name::from_bytes))
}

fn non_negative(reader: &mut Reader<'_>) -> Result<Option<i64>> {
    Ok(reader.take(8)?.first_chunk().map(|bytes| i64::from_be_bytes(*bytes)).filter(|value| *value >= 0))
}

/// A struct: its fields, then tagged fields, which are skipped.
fn structure<'a, T>(reader: &mut Reader<'a>, fields: impl FnOnce(&mut Reader<'a>) -> Result<T>) -> Result<T> {
    let value = fields(reader)?;
    reader.tags(|_, _| Ok(false))?;
    Ok(value)
}

/// An array of structs, or no structs for null. It grows with what was read, not with the count that it claims.
fn structures<'a, T>(reader: &mut Reader<'a>, fields: impl Fn(&mut Reader<'a>) -> Result<T>) -> Result<Vec<T>> {
    (1..reader.varint()?).map(|_| structure(reader, &fields)).collect()
}
