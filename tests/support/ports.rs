//! Loopback ports for brokers and other servers. Other tests do not take them, even while a server is down.
//!
//! They are below the range that the system uses for outgoing connections. A locked file for each block keeps the test
//! binaries of a target directory apart. Ports that other programs use are found by trying to listen on them.

use std::{
    fs::File,
    net::{Ipv4Addr, SocketAddr, TcpListener},
    ops::Range,
    path::Path,
    sync::Mutex,
    time::{SystemTime, UNIX_EPOCH},
};

use super::jars;

/// The ports in a block: three brokers with five listeners each.
const BLOCK: u16 = 15;
/// The port of a broker's controller among its ports.
pub(super) const CONTROLLER: usize = 4;
const FIRST: u16 = 20_000;
const BLOCKS: u16 = 800;

/// An address that is the caller's alone until the process ends: for a server that must be told its port, or for a port
/// on which nothing listens.
///
/// Binding port 0 and closing the listener would not do. The system may then give the same port to the next test.
pub(crate) fn reserved_address() -> SocketAddr {
    static UNUSED: Mutex<Range<u16>> = Mutex::new(0..0);
    let mut unused = UNUSED.lock().expect("the unused ports");
    if unused.is_empty() {
        let block = Ports::take(&jars::harness_dir().join("ports"));
        *unused = block.first..block.first + BLOCK;
        // Its file stays locked until the process ends.
        std::mem::forget(block);
    }
    (Ipv4Addr::LOCALHOST, unused.next().expect("a port")).into()
}

/// A block of free ports, reserved until it is dropped.
pub(super) struct Ports {
    first: u16,
    _lock: Option<File>,
}

impl Ports {
    /// Reserves a block. `dir` is the directory for the lock files.
    pub(super) fn take(dir: &Path) -> Self {
        std::fs::create_dir_all(dir).expect("the directory for port locks");
        let now = SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |d| d.subsec_nanos());
        let start = (now / 1000) ^ std::process::id();
        for i in 0..u32::from(BLOCKS) {
            let block = u16::try_from((start.wrapping_add(i)) % u32::from(BLOCKS)).expect("fits");
            let lock = File::create(dir.join(block.to_string())).expect("a port lock file");
            if lock.try_lock().is_err() {
                continue;
            }
            let first = FIRST + block * BLOCK;
            if (first..first + BLOCK).all(|port| TcpListener::bind(("127.0.0.1", port)).is_ok()) {
                return Self { first, _lock: Some(lock) };
            }
        }
        panic!("no block of {BLOCK} free ports between {FIRST} and {}", FIRST + BLOCK * BLOCKS);
    }

    /// A block that another process has reserved.
    pub(super) fn kept(first: u16) -> Self {
        Self { first, _lock: None }
    }

    /// The first port of the block.
    pub(super) fn first(&self) -> u16 {
        self.first
    }

    /// A port (0 to 4) of a broker (0 to 2).
    pub(super) fn port(&self, broker: usize, port: usize) -> u16 {
        let place = u16::try_from(broker * 5 + port).expect("fits");
        assert!(place < BLOCK, "three brokers with five ports each, or one with fifteen");
        self.first + place
    }

    /// The port of a listener for clients. A single broker may have more than four: it takes the others' ports.
    pub(super) fn of_listener(&self, broker: usize, listener: usize) -> u16 {
        self.port(broker, if listener < CONTROLLER { listener } else { listener + 1 })
    }
}
