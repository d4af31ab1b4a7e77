//! The `lagtop` binary: hides secrets from other processes, hardens the process, parses the arguments, runs the command
//! and returns its exit code.

use std::io::{self, Write};
use std::process::ExitCode;
use std::thread;
use std::time::Duration;

use lagtop::cli::{Args, harden, run};

/// Each poll replaces the views of all groups. glibc's allocator takes a third of that time.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// How often freed pages go back to the system.
const PURGE_INTERVAL: Duration = Duration::from_secs(1);
/// How many pages the allocator compares to find the fullest. With its default of 4, half-empty pages add up.
const PAGE_CANDIDATES: std::ffi::c_long = 16;

/// mimalloc returns pages only while it allocates, so a process that sleeps between polls would keep those of the last.
fn keep_heap_small() {
    mimalloc::option_set(mimalloc::sys::mi_option_page_full_retain, 0);
    mimalloc::option_set(mimalloc::sys::mi_option_page_max_candidates, PAGE_CANDIDATES);
    // Without the thread, lagtop only takes more memory.
    let _ = thread::Builder::new().name("purge".into()).spawn(|| {
        loop {
            thread::sleep(PURGE_INTERVAL);
            mimalloc::collect(true);
        }
    });
}

fn main() -> ExitCode {
    let words: Vec<_> = std::env::args_os().collect();
    #[cfg(target_os = "linux")]
    if let Err(error) = lagtop::cli::hide_secrets() {
        let text = "a secret on the command line stays visible to every user (ps); use KEY=prompt";
        let _ = writeln!(io::stderr(), "lagtop: {text}: {error}");
    }
    if let Err(error) = harden() {
        let _ = writeln!(io::stderr(), "lagtop: core dumps, which may hold secrets, cannot be switched off: {error}");
    }
    keep_heap_small();
    Args::read(words.clone()).map_err(Into::into).and_then(run::run).unwrap_or_else(|error| run::fail(&words, &error))
}
