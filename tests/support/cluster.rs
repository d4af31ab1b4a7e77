//! A cluster of real brokers, and the tool that controls it.

use std::{
    collections::BTreeMap,
    ops::Deref,
    path::{Path, PathBuf},
    process::Stdio,
    sync::{
        Arc, Mutex, OnceLock,
        atomic::{AtomicUsize, Ordering},
    },
    time::{Duration, Instant},
};

use lagtop::internal::kafka::partition_of;
use rustix::process::Signal;
use serde_json::{Value, json};
use xxhash_rust::xxh3::xxh3_64;

use super::{
    broker::{self, Broker, Properties},
    jars::{self, Java},
    permits::Permits,
    ports::Ports,
    security, spare,
    tool::{HEAP_MB, Tool, lock},
    wait::wait_until,
};

/// The default number of partitions of `__consumer_offsets`.
pub(crate) const OFFSETS_PARTITIONS: u32 = 4;

/// The configuration of a cluster.
#[derive(Clone)]
pub(crate) struct ClusterSpec {
    racks: Vec<Option<String>>,
    properties: Properties,
    listeners: Vec<(String, String)>,
    advertised: BTreeMap<String, u16>,
    offsets_partitions: u32,
    offsets_topic: bool,
    version: Option<String>,
    pub(super) certificates: Vec<security::Certificate>,
}

impl ClusterSpec {
    /// One broker without a rack.
    pub(crate) fn one() -> Self {
        Self {
            racks: vec![None],
            properties: Properties::new(),
            listeners: vec![("PLAINTEXT".to_owned(), "PLAINTEXT".to_owned())],
            advertised: BTreeMap::new(),
            offsets_partitions: OFFSETS_PARTITIONS,
            offsets_topic: true,
            version: None,
            certificates: Vec::new(),
        }
    }

    /// Brokers 1, 2, 3 in racks a, b, c.
    pub(crate) fn three() -> Self {
        let racks = ["a", "b", "c"].map(|rack| Some(rack.to_owned())).to_vec();
        Self { racks, ..Self::one() }
    }

    /// Sets a property of every broker. It overrides the defaults.
    #[must_use]
    pub(crate) fn property(mut self, key: &str, value: &str) -> Self {
        self.properties.insert(key.to_owned(), value.to_owned());
        self
    }

    /// Adds a listener on its own port, such as `("MINE", "SASL_SSL")`. There can be three of them, and ten on a single
    /// broker. The listener PLAINTEXT remains: the brokers and the tool use it as `User:ANONYMOUS`.
    #[must_use]
    pub(crate) fn listener(mut self, name: &str, protocol: &str) -> Self {
        self.listeners.push((name.to_owned(), protocol.to_owned()));
        self
    }

    /// Makes a listener of a one-broker cluster advertise this port of 127.0.0.1, which is a proxy's.
    #[must_use]
    pub(crate) fn advertise(mut self, listener: &str, port: u16) -> Self {
        self.advertised.insert(listener.to_owned(), port);
        self
    }

    /// Sets the number of partitions of `__consumer_offsets` (default: 4).
    #[must_use]
    pub(crate) fn offsets_partitions(mut self, count: u32) -> Self {
        self.offsets_partitions = count;
        self
    }

    /// Uses an older version of Kafka, such as `3.7.2`. Versions before 3.0 run with ZooKeeper. The tool stays at the
    /// newest version.
    #[must_use]
    pub(crate) fn version(mut self, version: &str) -> Self {
        self.version = Some(version.to_owned());
        self
    }

    /// Leaves out `__consumer_offsets` until a client asks for a group's coordinator.
    #[must_use]
    pub(crate) fn without_offsets_topic(mut self) -> Self {
        self.offsets_topic = false;
        self
    }
}

/// A running cluster. It dereferences to its [`Tool`], which has the commands.
pub(crate) struct Cluster {
    spec: ClusterSpec,
    id: String,
    brokers: Mutex<BTreeMap<usize, Broker>>,
    processes: AtomicUsize,
    tool: Tool,
    ports: Ports,
    /// The tool removes this directory.
    dir: PathBuf,
    /// Returned after the brokers have ended.
    permits: Option<Permits>,
}

impl Deref for Cluster {
    type Target = Tool;

    fn deref(&self) -> &Tool {
        &self.tool
    }
}

impl Cluster {
    /// Waits until the machine can run more brokers, starts them, and waits until an admin client sees all of them.
    pub(crate) fn start(spec: &ClusterSpec) -> Self {
        let permits = Permits::take(spec.racks.len());
        let mut cluster = Self::start_shared(spec);
        cluster.permits = Some(permits);
        cluster
    }

    /// Starts a cluster without waiting for a turn. This is for a static cluster that several tests share and none of
    /// them ends.
    pub(crate) fn start_shared(spec: &ClusterSpec) -> Self {
        let mut failure = String::new();
        for _ in 0..3 {
            match Self::try_start(spec) {
                Ok(cluster) => return cluster,
                // Another process took a port between the check and the start of the broker.
                Err(e) if e.contains("Address already in use") || e.contains("BindException") => failure = e,
                Err(e) => panic!("{e}"),
            }
        }
        panic!("{failure}");
    }

    fn try_start(spec: &ClusterSpec) -> Result<Self, String> {
        let dir = tempfile::Builder::new().prefix("lagtop-kafka-").tempdir().expect("a temporary directory").keep();
        let ports = Ports::take(&jars::harness_dir().join("ports"));
        // Older versions require an id as long as a UUID in base64.
        let id = format!("lagtop-test-{:010x}", xxh3_64(dir.as_os_str().as_encoded_bytes()) & 0xff_ffff_ffff);
        let addresses: Vec<_> = (0..spec.racks.len()).map(|i| format!("127.0.0.1:{}", ports.port(i, 0))).collect();
        let tool = Tool::spawn(&addresses.join(","), &dir, "tool", HEAP_MB, true);
        let cluster = Self {
            spec: spec.clone(),
            id,
            brokers: Mutex::default(),
            processes: AtomicUsize::new(0),
            tool,
            ports,
            dir,
            permits: None,
        };
        for id in cluster.ids() {
            cluster.spawn_broker(id, &[]);
        }
        cluster.wait_ready(cluster.ids().len())?;
        if spec.offsets_topic {
            cluster.create_offsets_topic();
        }
        Ok(cluster)
    }

    /// What [`Cluster::kept`] needs to know about this cluster.
    pub(super) fn told(&self) -> Value {
        json!({"id": self.id, "ports": self.ports.first(), "dir": self.dir})
    }

    /// A one-broker cluster that belongs to another process. This one cannot stop it.
    pub(super) fn kept(told: &Value) -> Self {
        let spec = ClusterSpec::one();
        let ports = Ports::kept(serde_json::from_value(told["ports"].clone()).expect("a port"));
        let dir = PathBuf::from(told["dir"].as_str().expect("a directory"));
        let tool = Tool::spawn(&format!("127.0.0.1:{}", ports.port(0, 0)), &dir, "tool-of-tests", HEAP_MB, false);
        let id = told["id"].as_str().expect("an id").to_owned();
        Self { spec, id, brokers: Mutex::default(), processes: AtomicUsize::new(0), tool, ports, dir, permits: None }
    }

    /// The brokers' ids: 1, 2, …
    pub(crate) fn ids(&self) -> Vec<usize> {
        (1..=self.spec.racks.len()).collect()
    }

    /// The cluster id.
    pub(crate) fn id(&self) -> &str {
        &self.id
    }

    /// The addresses of all brokers, for a client's `bootstrap.servers`.
    pub(crate) fn bootstrap(&self) -> String {
        self.bootstrap_of("PLAINTEXT")
    }

    /// The addresses of all brokers at another listener.
    pub(crate) fn bootstrap_of(&self, listener: &str) -> String {
        let addresses: Vec<_> = self.ids().into_iter().map(|id| self.address_of(id, listener)).collect();
        addresses.join(",")
    }

    /// The address of one broker at a listener.
    pub(crate) fn address_of(&self, id: usize, listener: &str) -> String {
        let i = self.spec.listeners.iter().position(|(name, _)| name == listener).expect("a listener of the spec");
        format!("127.0.0.1:{}", self.ports.of_listener(id - 1, i))
    }

    /// The cluster's own directory. It is removed at the end.
    pub(crate) fn dir(&self) -> &Path {
        &self.dir
    }

    /// The segments of a partition on a broker, oldest first.
    pub(crate) fn segments(&self, id: usize, topic: &str, partition: i32) -> Vec<PathBuf> {
        let dir = broker::log_dir(self.dir(), id).join(format!("{topic}-{partition}"));
        let entries = std::fs::read_dir(&dir).unwrap_or_else(|e| panic!("{}: {e}", dir.display()));
        let mut files: Vec<_> = entries.map(|entry| entry.expect("a directory entry").path()).collect();
        files.retain(|file| file.extension().is_some_and(|e| e == "log"));
        files.sort();
        files
    }

    /// The warnings and errors that a broker has logged.
    pub(crate) fn broker_log(&self, id: usize) -> String {
        std::fs::read_to_string(self.dir().join(format!("broker-{id}.slf4j.log"))).expect("a broker's log")
    }

    /// A broker's process id.
    pub(crate) fn broker_pid(&self, id: usize) -> u32 {
        self.with_broker(id, Broker::pid)
    }

    /// Kills a broker with SIGKILL.
    pub(crate) fn kill_broker(&self, id: usize) {
        let broker = lock(&self.brokers).remove(&id).expect("a running broker");
        self.tool.call("unwatch", json!({"pid": broker.pid()}));
    }

    /// Stops a broker gracefully and waits until its process has ended.
    pub(crate) fn stop_broker(&self, id: usize) {
        let broker = lock(&self.brokers).remove(&id).expect("a running broker");
        let pid = broker.pid();
        broker.stop();
        self.tool.call("unwatch", json!({"pid": pid}));
    }

    /// The partition of `__consumer_offsets` that has a group's records.
    pub(crate) fn partition_of(&self, group: &str) -> i32 {
        let partitions = i32::try_from(self.spec.offsets_partitions).expect("a few");
        partition_of(group, partitions).expect("a partition")
    }

    /// Freezes a broker with SIGSTOP. Its connections stay open, but it does not answer.
    pub(crate) fn pause_broker(&self, id: usize) {
        self.with_broker(id, |broker| broker.signal(Signal::STOP));
    }

    /// Continues a broker with SIGCONT.
    pub(crate) fn resume_broker(&self, id: usize) {
        self.with_broker(id, |broker| broker.signal(Signal::CONT));
    }

    /// Starts a broker that was stopped or killed, and waits until it is back in the cluster. The changed properties,
    /// such as `broker.rack`, last until its next start.
    pub(crate) fn start_broker(&self, id: usize, changes: &[(&str, &str)]) {
        self.spawn_broker(id, changes);
        let running = lock(&self.brokers).len();
        if let Err(failure) = self.wait_ready(running) {
            panic!("{failure}");
        }
    }

    /// Starts all brokers after all were killed. A single one would wait forever for a majority.
    pub(crate) fn start_brokers(&self) {
        self.ids().into_iter().for_each(|id| self.spawn_broker(id, &[]));
        self.wait_brokers(self.ids().len());
    }

    /// Kills every broker, and starts an empty cluster with another id at the same addresses.
    pub(crate) fn replace(&mut self) {
        for id in self.ids() {
            if lock(&self.brokers).contains_key(&id) {
                self.kill_broker(id);
            }
            std::fs::remove_dir_all(broker::log_dir(self.dir(), id)).expect("a broker's logs");
        }
        self.id.replace_range(..6, "second");
        for id in self.ids() {
            self.spawn_broker(id, &[]);
        }
        self.wait_brokers(self.ids().len());
        if self.spec.offsets_topic {
            self.create_offsets_topic();
        }
    }

    /// Starts another process with its own tool, so that its members can be killed or frozen together.
    pub(crate) fn process(&self) -> Tool {
        self.process_of(HEAP_MB)
    }

    /// Starts another process with this much heap. 500 members take about 2 GB.
    pub(crate) fn process_of(&self, heap_mb: u32) -> Tool {
        let n = self.processes.fetch_add(1, Ordering::Relaxed);
        let tool = Tool::spawn(&self.bootstrap(), self.dir(), &format!("process-{n}"), heap_mb, false);
        self.tool.call("watch", json!({"pid": tool.pid()}));
        tool
    }

    /// Waits until an admin client sees this many brokers.
    pub(crate) fn wait_brokers(&self, count: usize) {
        if let Err(failure) = self.wait_ready(count) {
            panic!("{failure}");
        }
    }

    /// The output of the consumer group command of the cluster's own version, run once for each of `runs`.
    #[track_caller]
    pub(crate) fn own_consumer_groups(&self, runs: &[&[&str]]) -> String {
        let java = self.spec.version.as_deref().map_or_else(|| Arc::new(Java::get().clone()), Java::of);
        let bootstrap = self.bootstrap();
        // On a busy machine, the tools give up before the broker answers.
        wait_until("the cluster's own tools", Duration::from_secs(60), || {
            let mut command = java.command("OldTools", 256, &self.dir().join("own-tools.slf4j.log"));
            for (place, run) in runs.iter().enumerate() {
                command.args((place > 0).then_some("--")).args(["--bootstrap-server", &bootstrap]).args(*run);
            }
            let output = command.stdin(Stdio::null()).output().expect("the cluster's own tools");
            let out = String::from_utf8_lossy(&output.stdout).into_owned();
            if output.status.success() && !out.contains("Error: ") {
                return Ok(out);
            }
            Err(format!("{out}{}", String::from_utf8_lossy(&output.stderr)))
        })
    }

    fn with_broker<T>(&self, id: usize, f: impl FnOnce(&Broker) -> T) -> T {
        f(lock(&self.brokers).get(&id).expect("a running broker"))
    }

    fn spawn_broker(&self, id: usize, changes: &[(&str, &str)]) {
        let spec = &self.spec;
        let mut properties =
            broker::properties(self.dir(), id, &self.ids(), &self.ports, &spec.listeners, spec.offsets_partitions);
        properties.extend(spec.racks[id - 1].iter().map(|rack| ("broker.rack".to_owned(), rack.clone())));
        properties.extend(security::tls_properties(self.dir(), &spec.certificates));
        if let Some(advertised) = properties.get_mut("advertised.listeners") {
            let renamed = advertised.split(',').map(|address| match address.split_once("://") {
                Some((name, _)) if spec.advertised.contains_key(name) => {
                    format!("{name}://127.0.0.1:{}", spec.advertised[name])
                }
                _ => address.to_owned(),
            });
            *advertised = renamed.collect::<Vec<_>>().join(",");
        }
        if spec.version.as_ref().is_some_and(|version| version.starts_with("2.")) {
            broker::with_zookeeper(&mut properties);
        }
        properties.extend(spec.properties.clone());
        properties.extend(changes.iter().map(|&(key, value)| (key.to_owned(), value.to_owned())));
        let broker = Broker::spawn(self.dir(), &self.id, id, &properties, spec.version.as_deref());
        self.tool.post("watch", &json!({"pid": broker.pid()}));
        let before = lock(&self.brokers).insert(id, broker);
        assert!(before.is_none(), "broker {id} runs already");
    }

    fn wait_ready(&self, count: usize) -> Result<(), String> {
        let begun = Instant::now();
        loop {
            let failures: Vec<_> = lock(&self.brokers).values_mut().filter_map(Broker::failure).collect();
            if let Some(failure) = failures.into_iter().next() {
                return Err(failure);
            }
            let seen = match self.tool.try_call("cluster", json!({"timeout": 2000})) {
                Ok(cluster) if cluster["brokers"].as_array().is_some_and(|b| b.len() == count) => return Ok(()),
                Ok(cluster) => cluster.to_string(),
                Err(error) => error,
            };
            if begun.elapsed() > super::wait::scaled(Duration::from_secs(120)) {
                return Err(format!("waited for {count} brokers; last seen: {seen}"));
            }
            std::thread::sleep(Duration::from_millis(50));
        }
    }

    fn create_offsets_topic(&self) {
        wait_until("__consumer_offsets", Duration::from_secs(60), || {
            self.tool.try_call("find_coordinator", json!({"group": "lagtop-harness"}))
        });
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        lock(&self.brokers).clear();
        // The tool removes the directory and kills any processes that are left.
        self.tool.finish();
    }
}

/// The one-broker cluster that tests share. Use names in it that no other test uses. Another process may have it ready.
pub(crate) fn shared() -> &'static Cluster {
    static SHARED: OnceLock<Cluster> = OnceLock::new();
    SHARED.get_or_init(|| spare::taken().unwrap_or_else(|| Cluster::start_shared(&ClusterSpec::one())))
}
