//! The allocator of the binary, which also replaces librdkafka's `malloc`. Only `main.rs` includes this file, so that a program
//! that uses the library keeps its own.
//!
//! Each poll replaces the views of all groups, and other threads free them. The allocators of glibc and musl are slow at
//! that, and keep more memory.

use std::ffi::{CStr, c_char};

#[global_allocator]
static ALLOCATOR: tikv_jemallocator::Jemalloc = tikv_jemallocator::Jemalloc;

/// Threads take turns in a poll, so they share one arena and have small caches. Huge pages would round every part of the
/// heap up to 2 MB.
///
/// Free pages are kept for jemalloc's usual 10 s, because the next poll needs them again. Returning them between two
/// polls saves 4 MB, but the kernel then clears them anew, which is a sixth of the CPU time for one large group.
const OPTIONS: &CStr = c"narenas:1,tcache_max:4096,thp:never";

/// jemalloc reads this before `main`. Settings in `.cargo/config.toml` would not reach `cargo install --git`.
#[allow(unsafe_code)]
#[used]
#[unsafe(export_name = "malloc_conf")]
// SAFETY: jemalloc declares the symbol as a weak `const char *`. `OPTIONS` ends in a zero, and lives as long as the program.
static MALLOC_CONF: &c_char = unsafe { &*OPTIONS.as_ptr() };
