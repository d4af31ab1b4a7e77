//! Two things that Cargo does not tell the code by itself.
#![allow(clippy::print_stdout)]

use std::env;
use std::path::Path;

fn main() {
    name_profile();
    notice_stale_openssl();
}

/// Sets `cfg(optimized)`. Other builds have no jemalloc: see `.cargo/configure-jemalloc`.
fn name_profile() {
    println!("cargo::rustc-check-cfg=cfg(optimized)");
    if env::var_os("PROFILE").is_some_and(|profile| profile == "release") {
        println!("cargo::rustc-cfg=optimized");
    }
}

/// `.cargo/configure-openssl` reads `LAGTOP_OPENSSL` within the build of `openssl-sys`, which Cargo does not repeat for a
/// change of it. The binary would keep the system's OpenSSL without a word.
fn notice_stale_openssl() {
    println!("cargo::rerun-if-env-changed=LAGTOP_OPENSSL");
    let wants_built_in = env::var_os("LAGTOP_OPENSSL").is_some_and(|value| value == "built-in");
    let is_of_system = env::var_os("DEP_OPENSSL_INCLUDE").is_some_and(|it| Path::new(&it).join("of-system").exists());
    if wants_built_in && is_of_system {
        println!("cargo::error=LAGTOP_OPENSSL is built-in, but an earlier build took the system's: run `cargo clean`");
    }
}
