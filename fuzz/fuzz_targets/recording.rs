//! Reads arbitrary bytes as a recording or a plain stream. The reader may reject them, but must not panic, run for ever or
//! allocate memory without a limit.
//!
//! If the first byte is 0, the reader gets the rest as it is. Otherwise, the rest is compressed into a valid block, so that
//! it also reaches what is behind the compression. The modules are included by path, so that librdkafka and OpenSSL need
//! not be built with the sanitizer.

#![no_main]
#![allow(dead_code, unused_imports)]

#[path = "../../src/model/mod.rs"]
mod model;
#[path = "../../src/input"]
mod input {
    pub mod recording;
}
#[path = "../../src/support"]
mod support {
    pub mod output_file;
    pub mod set_aside;
}

use std::io::Cursor;

use input::recording::{Encoder, Stream};
use libfuzzer_sys::fuzz_target;
use model::frame::{Frame, Stamped};

fuzz_target!(|data: &[u8]| {
    let Some((&kind, rest)) = data.split_first() else { return };
    let bytes = if kind == 0 { rest.to_vec() } else { block(rest) };
    let Ok(mut stream) = Stream::open(Cursor::new(bytes)) else { return };
    while let Ok(Some(_)) = stream.next_frame() {}
});

/// A head, and then these bytes compressed.
fn block(content: &[u8]) -> Vec<u8> {
    let first = Frame::Full(Stamped { at: model::At(0), body: model::Snapshot::default() });
    let pieces = Encoder::default().push(&first).expect("a small frame");
    let mut bytes = pieces.into_iter().next().expect("a head").bytes;
    let mut compressed = Vec::with_capacity(zstd_safe::compress_bound(content.len()));
    zstd_safe::compress(&mut compressed, content, 1).expect("enough room");
    bytes.append(&mut compressed);
    bytes
}
