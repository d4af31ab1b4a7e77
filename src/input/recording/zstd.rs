//! zstd for streams. It uses the safe binding directly: the crate `zstd` would have librdkafka's copy of the library built
//! with other features.

use std::io::{self, ErrorKind, Read};

use zstd_safe::zstd_sys::ZSTD_EndDirective::{self, ZSTD_e_continue, ZSTD_e_end, ZSTD_e_flush};
use zstd_safe::{CCtx, CParameter, DCtx, InBuffer, OutBuffer, get_error_name};

/// How much is read and written at once.
const CHUNK: usize = 64 << 10;

/// Compresses into memory.
pub(super) struct Compressor {
    context: CCtx<'static>,
    out: Vec<u8>,
}

impl Compressor {
    pub(super) fn new(level: i32) -> io::Result<Self> {
        let mut context = CCtx::create();
        context.set_parameter(CParameter::CompressionLevel(level)).map_err(failure)?;
        Ok(Self { context, out: Vec::new() })
    }

    pub(super) fn write(&mut self, bytes: &[u8]) -> io::Result<()> {
        self.push(bytes, ZSTD_e_continue)
    }

    /// Ends the current block of zstd, so that everything up to here can be read, and the next one has its own statistics.
    pub(super) fn flush(&mut self) -> io::Result<()> {
        self.push(&[], ZSTD_e_flush)
    }

    /// Ends the stream.
    pub(super) fn finish(&mut self) -> io::Result<()> {
        self.push(&[], ZSTD_e_end)
    }

    /// What was compressed since the last call.
    pub(super) fn take(&mut self) -> Vec<u8> {
        std::mem::take(&mut self.out)
    }

    fn push(&mut self, bytes: &[u8], directive: ZSTD_EndDirective) -> io::Result<()> {
        let mut input = InBuffer::around(bytes);
        loop {
            self.out.reserve(CHUNK.min(bytes.len() + 1024));
            let from = self.out.len();
            let mut output = OutBuffer::around_pos(&mut self.out, from);
            let left = self.context.compress_stream2(&mut output, &mut input, directive).map_err(failure)?;
            if input.pos() == bytes.len() && (left == 0 || directive == ZSTD_e_continue) {
                return Ok(());
            }
        }
    }
}

/// Reads what is compressed in another reader, one zstd frame after the other.
pub(super) struct Decompressor<R> {
    context: DCtx<'static>,
    input: R,
    buffer: Vec<u8>,
    /// The number of bytes in the buffer that were used.
    used: usize,
    /// Whether a frame has begun and not ended.
    within: bool,
}

impl<R: Read> Decompressor<R> {
    pub(super) fn new(input: R) -> Self {
        Self { context: DCtx::create(), input, buffer: Vec::new(), used: 0, within: false }
    }

    /// Forgets what it was reading, and returns the input, for what comes next there.
    pub(super) fn restart(&mut self) -> &mut R {
        (self.context, self.used, self.within) = (DCtx::create(), self.buffer.len(), false);
        &mut self.input
    }
}

impl<R: Read> Read for Decompressor<R> {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        if out.is_empty() {
            return Ok(0);
        }
        loop {
            if self.used == self.buffer.len() {
                self.buffer = vec![0; CHUNK];
                let length = self.input.read(&mut self.buffer);
                self.buffer.truncate(*length.as_ref().unwrap_or(&0));
                self.used = 0;
                if length? == 0 && !self.within {
                    return Ok(0);
                }
            }
            let mut input = InBuffer::around(&self.buffer[self.used..]);
            let mut output = OutBuffer::around(&mut *out);
            let wanted = self.context.decompress_stream(&mut output, &mut input).map_err(failure)?;
            self.used += input.pos();
            self.within = wanted != 0;
            match output.pos() {
                0 if self.buffer.is_empty() => return Err(ErrorKind::UnexpectedEof.into()),
                0 => {}
                length => return Ok(length),
            }
        }
    }
}

fn failure(code: usize) -> io::Error {
    io::Error::new(ErrorKind::InvalidData, get_error_name(code))
}
