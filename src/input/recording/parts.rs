//! Splits a recording that is read from front to back into its blocks. A block that was cut off has no end, and without
//! this, the next one would be read as a part of it.

use std::io::{self, ErrorKind, Read};

use super::{Head, LONGEST_HEAD, SIGNATURE_BYTES, SKIPPABLE, TAG};

/// How much is read at once.
const CHUNK: usize = 64 << 10;

/// Reads one block after the other: each ends like a file.
pub(super) struct Parts {
    input: Box<dyn Read + Send>,
    /// What was read, but not passed on yet.
    buffer: Vec<u8>,
    /// Whether the last search for a head passed over any bytes.
    pub skipped: bool,
}

impl Parts {
    pub(super) fn new(input: Box<dyn Read + Send>) -> Self {
        Self { input, buffer: Vec::new(), skipped: false }
    }

    /// Goes to the next block and returns its head; `None` at the end.
    pub(super) fn next_head(&mut self) -> io::Result<Option<Head>> {
        self.skipped = false;
        loop {
            let place = block_head_offsets(&self.buffer).next().unwrap_or(self.buffer.len());
            self.skipped |= place > 0;
            self.buffer.drain(..place);
            if let Some((head, length)) = Head::read(&self.buffer) {
                self.buffer.drain(..length);
                return Ok(Some(head));
            }
            let may_be_cut = self.buffer.len() < SIGNATURE_BYTES + LONGEST_HEAD;
            if may_be_cut && self.fill()? {
                continue;
            }
            if self.buffer.is_empty() {
                return Ok(None);
            }
            // It only looks like a head.
            self.buffer.remove(0);
            self.skipped = true;
        }
    }

    /// Reads more. Returns false at the end of the input.
    fn fill(&mut self) -> io::Result<bool> {
        let mut chunk = vec![0; CHUNK];
        let length = loop {
            match self.input.read(&mut chunk) {
                Err(error) if error.kind() == ErrorKind::Interrupted => {}
                read => break read?,
            }
        };
        self.buffer.extend_from_slice(&chunk[..length]);
        Ok(length > 0)
    }
}

impl Read for Parts {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        loop {
            let mut end = block_head_offsets(&self.buffer).next().unwrap_or(self.buffer.len());
            if end == 0 {
                if self.buffer.len() >= SIGNATURE_BYTES {
                    return Ok(0);
                }
                if self.fill()? {
                    continue;
                }
                // The last bytes only look like the beginning of a head.
                end = self.buffer.len();
            }
            let length = end.min(out.len());
            out[..length].copy_from_slice(&self.buffer[..length]);
            self.buffer.drain(..length);
            return Ok(length);
        }
    }
}

/// The places where a head begins, or may begin with the last bytes.
pub(super) fn block_head_offsets(bytes: &[u8]) -> impl DoubleEndedIterator<Item = usize> {
    let magic = SKIPPABLE.to_le_bytes();
    (0..bytes.len()).filter(move |place| {
        let rest = &bytes[*place..];
        rest[0] == magic[0]
            && magic.starts_with(&rest[..rest.len().min(magic.len())])
            && TAG.starts_with(&rest[rest.len().min(8)..rest.len().min(SIGNATURE_BYTES)])
    })
}
