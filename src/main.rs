//! The `lagtop` binary: hides secrets from other processes, hardens the process, parses the arguments, runs the command
//! and returns its exit code.

use std::io::{self, Write};
use std::process::ExitCode;

use lagtop::internal::cli::{Args, harden, run};

#[cfg(all(target_os = "linux", feature = "jemalloc"))]
#[path = "input/kafka/librdkafka/allocator.rs"]
mod allocator;

fn main() -> ExitCode {
    let words: Vec<_> = std::env::args_os().collect();
    #[cfg(target_os = "linux")]
    if let Err(error) = lagtop::internal::cli::hide_secrets() {
        let text = "a secret on the command line stays visible to every user (ps); use KEY=prompt";
        let _ = writeln!(io::stderr(), "lagtop: {text}: {error}");
    }
    if let Err(error) = harden() {
        let _ = writeln!(io::stderr(), "lagtop: core dumps, which may hold secrets, cannot be switched off: {error}");
    }
    Args::read(words.clone()).map_err(Into::into).and_then(run::run).unwrap_or_else(|error| run::fail(&words, &error))
}
