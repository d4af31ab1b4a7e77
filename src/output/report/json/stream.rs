//! Writes the JSON report one group at a time, so that its memory does not grow with the number of groups.

use std::io::{self, BufWriter, Write};

use serde::ser::{Error, Serialize, SerializeSeq, Serializer};

use super::{SCHEMA, Snapshot, brief, document};
use crate::diagnosis::view::View;
use crate::model::Name;
use crate::model::name::safe_json;
use crate::output::report::Outcome;

const BUFFER_BYTES: usize = 64 << 10;

#[derive(Debug, Clone, Copy)]
pub(super) enum Form {
    Full,
    Brief,
}

impl Form {
    fn of(is_full: bool) -> Self {
        if is_full { Self::Full } else { Self::Brief }
    }
}

/// An array whose rows exist only while they are serialized.
#[derive(Debug)]
pub(super) struct Rows<T, Row> {
    pub items: Vec<T>,
    pub view: View,
    pub build: fn(&T, &View) -> Row,
    pub form: Form,
}

impl<T, Row: Serialize> Serialize for Rows<T, Row> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut rows = serializer.serialize_seq(Some(self.items.len()))?;
        for item in &self.items {
            let row = (self.build)(item, &self.view);
            match self.form {
                Form::Full => rows.serialize_element(&row)?,
                Form::Brief => {
                    let mut row = serde_json::to_value(row).map_err(S::Error::custom)?;
                    brief::shorten(&mut row);
                    rows.serialize_element(&row)?;
                }
            }
        }
        rows.end()
    }
}

/// Writes the report. Without `full`, it leaves out what [`brief`] lists.
pub fn write(out: &mut dyn Write, outcome: &Outcome, full: bool) -> io::Result<()> {
    write_value(out, &document(outcome, Form::of(full)))
}

/// Writes the reports of several clusters. Each has its profile, its outcome if it was watched, and what went wrong.
pub(crate) fn write_clusters<'a>(
    out: &mut dyn Write,
    clusters: impl Iterator<Item = (&'a Name, Option<&'a Outcome>, Option<String>)>,
    full: bool,
) -> io::Result<()> {
    #[derive(serde::Serialize)]
    struct Clusters<'a> {
        schema: u32,
        clusters: Vec<Cluster<'a>>,
    }

    #[derive(serde::Serialize)]
    struct Cluster<'a> {
        profile: &'a Name,
        error: Option<String>,
        snapshot: Option<Snapshot>,
    }

    let snapshot = |outcome| document(outcome, Form::of(full));
    let clusters =
        clusters.map(|(profile, outcome, error)| Cluster { profile, error, snapshot: outcome.map(snapshot) });
    write_value(out, &Clusters { schema: SCHEMA, clusters: clusters.collect() })
}

fn write_value(out: &mut dyn Write, value: &impl Serialize) -> io::Result<()> {
    let mut out = BufWriter::with_capacity(BUFFER_BYTES, Escaping(out));
    serde_json::to_writer_pretty(&mut out, value)?;
    out.write_all(b"\n")?;
    out.flush()
}

/// Escapes the characters that JSON allows but a terminal would act on.
struct Escaping<'a>(&'a mut dyn Write);

impl Write for Escaping<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        // serde_json writes whole characters, and a `BufWriter` never splits a write.
        let text = str::from_utf8(bytes).map_err(io::Error::other)?;
        self.0.write_all(safe_json(text).as_bytes())?;
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        self.0.flush()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_row_is_built_only_when_those_before_it_are_written() {
        let build = |item: &usize, _: &View| {
            assert!(*item < 100, "built a row that cannot be written");
            *item
        };
        for form in [Form::Full, Form::Brief] {
            let rows = Rows { items: (0..1000).collect(), view: View::default(), build, form };
            assert!(serde_json::to_writer(&mut [0; 50][..], &rows).unwrap_err().is_io());
        }
    }
}
