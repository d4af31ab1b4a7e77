//! Prepares Java: finds a JDK, fetches Kafka's jars with Maven, compiles the test programs, and makes an archive of
//! loaded classes.
//!
//! Everything is in `target/kafka-harness`. It is made once, and again when `tests/java` or the JDK changes. Older
//! versions of Kafka are fetched when a test asks for one.

use std::{
    collections::BTreeMap,
    fs::{self, File},
    os::unix::process::CommandExt,
    path::{Path, PathBuf},
    process::{Command, Stdio},
    sync::{Arc, Mutex, OnceLock, PoisonError},
};

use xxhash_rust::xxh3::Xxh3;

use super::{broker, ports::Ports};

const MISSING: &str = "the tests with a real Kafka need JDK 25 and Maven 3.10, or later ones (see docs/install.md)";

/// How to run one of the test programs.
#[derive(Clone)]
pub(super) struct Java {
    program: PathBuf,
    classpath: String,
    archive: PathBuf,
}

impl Java {
    /// The instance of this test binary. The first caller prepares it.
    pub(super) fn get() -> &'static Self {
        static JAVA: OnceLock<Java> = OnceLock::new();
        JAVA.get_or_init(Self::ready)
    }

    /// The same for an older version of Kafka: its broker (`OldBroker`) and its tools (`OldTools`).
    pub(super) fn of(version: &str) -> Arc<Self> {
        static OLD: Mutex<BTreeMap<String, Arc<Java>>> = Mutex::new(BTreeMap::new());
        let mut old = OLD.lock().unwrap_or_else(PoisonError::into_inner);
        Arc::clone(old.entry(version.to_owned()).or_insert_with(|| Arc::new(Self::get().with(version))))
    }

    fn with(&self, version: &str) -> Self {
        let home = harness_dir();
        let _lock = locked(&home);
        let pom = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/java/old.xml");
        let lib = home.join(format!("lib-{version}"));
        let jars_wanted = fetch(&pom, &lib, &[&format!("-Dkafka.version={version}")]);
        // These replace the classes of that version which do not run on this Java.
        let (sources, replacements) = (files(&pom.with_file_name("old")), home.join(format!("classes-{version}")));
        make(&home.join(format!("classes-{version}.stamp")), &hash(&sources, &jars_wanted), || {
            compile(&self.program, &sources, &lib, &replacements);
        });
        let ours = [home.join("harness.jar"), replacements];
        let jars = ours.into_iter().chain(jars(&lib)).map(|jar| jar.display().to_string());
        // The archive was made for other jars.
        Self { classpath: jars.collect::<Vec<_>>().join(":"), archive: PathBuf::from("/nowhere"), ..self.clone() }
    }

    /// A command that runs one of the test programs. It logs to `log`.
    pub(super) fn command(&self, class: &str, heap_mb: u32, log: &Path) -> Command {
        let mut command = self.launcher(heap_mb, log);
        command.arg(format!("lagtop.{class}"));
        command
    }

    /// The same without the class to run.
    pub(super) fn launcher(&self, heap_mb: u32, log: &Path) -> Command {
        let mut command = self.bare(heap_mb, log);
        if self.archive.exists() {
            command.arg(format!("-XX:SharedArchiveFile={}", self.archive.display()));
        }
        command.arg("-cp").arg(&self.classpath);
        command
    }

    /// A command that runs a class of the jars with the JVM's default settings, as a user would.
    pub(super) fn plain_command(&self, class: &str) -> Command {
        let mut command = Command::new(&self.program);
        command.env_remove("JAVA_TOOL_OPTIONS").env_remove("_JAVA_OPTIONS").env_remove("JDK_JAVA_OPTIONS");
        command.arg("-cp").arg(&self.classpath).arg(class);
        command
    }

    /// A command that runs another program of the JDK.
    pub(super) fn jdk_tool(&self, name: &str) -> Command {
        Command::new(self.program.with_file_name(name))
    }

    fn bare(&self, heap_mb: u32, log: &Path) -> Command {
        let mut command = Command::new(&self.program);
        // Ctrl-C must only reach the test. This process ends after the test does, once it has cleaned up.
        command.process_group(0);
        command
            .arg(format!("-Xmx{heap_mb}m"))
            .args(["-Xss512k", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", "-Xshare:auto"])
            .arg("-Xlog:disable")
            .arg("-Xlog:all=error:stderr")
            .arg("-Djava.net.preferIPv4Stack=true")
            .arg(format!("-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=file:{}", key_set_path().display()))
            .arg("-Dorg.slf4j.simpleLogger.defaultLogLevel=warn")
            // Log what a coordinator says about its groups.
            .arg("-Dorg.slf4j.simpleLogger.log.org.apache.kafka.coordinator.group.GroupMetadataManager=info")
            .arg("-Dorg.slf4j.simpleLogger.showDateTime=true")
            .arg("-Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS")
            .arg(format!("-Dorg.slf4j.simpleLogger.logFile={}", log.display()));
        // These variables would add options, and messages at the start.
        command.env_remove("JAVA_TOOL_OPTIONS").env_remove("_JAVA_OPTIONS").env_remove("JDK_JAVA_OPTIONS");
        command
    }

    fn ready() -> Self {
        let (java, version) = find_java();
        let home = harness_dir();
        fs::create_dir_all(&home).expect("target/kafka-harness");
        let _lock = locked(&home);

        let project = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/java");
        let lib = home.join("lib");
        let jars_wanted = fetch(&project.join("pom.xml"), &lib, &[]);
        let jars = jars(&lib);
        let mut sources = files(&project.join("src/lagtop"));
        sources.push(project.join("../../examples/lag-based-assignor/LagBasedAssignor.java"));
        sources.push(project.join("../../examples/planned-assignor/PlannedAssignor.java"));
        let jar = home.join("harness.jar");
        let classes_wanted = hash(&sources, &jars_wanted);
        make(&home.join("classes.stamp"), &classes_wanted, || {
            let classes = home.join("classes");
            compile(&java, &sources, &lib, &classes);
            let mut archiver = Command::new(java.with_file_name("jar"));
            run(archiver.arg("cf").arg(&jar).arg("-C").arg(&classes).arg("."), MISSING);
        });

        let classpath: Vec<_> = std::iter::once(&jar).chain(&jars).map(|path| path.display().to_string()).collect();
        let java = Self { program: java, classpath: classpath.join(":"), archive: home.join("classes.jsa") };
        make(&home.join("archive.stamp"), &format!("{classes_wanted} {version}"), || java.train(&home));
        java
    }

    /// Makes the class archive. It only saves time, and everything works without it.
    fn train(&self, home: &Path) {
        let _ = fs::remove_file(&self.archive);
        let dir = tempfile::tempdir().expect("a temporary directory");
        let ports = Ports::take(&home.join("ports"));
        let listeners = [("PLAINTEXT".to_owned(), "PLAINTEXT".to_owned())];
        let properties = broker::properties(dir.path(), 1, &[1], &ports, &listeners, 1);
        let file = broker::write_properties(dir.path(), 1, &properties);
        let mut command = self.bare(512, &dir.path().join("log"));
        command
            .arg(format!("-XX:ArchiveClassesAtExit={}", self.archive.display()))
            .arg("-cp")
            .arg(&self.classpath)
            .arg("lagtop.Train")
            .args([&file.display().to_string(), "lagtop-class-archive-0", &format!("127.0.0.1:{}", ports.port(0, 0))])
            .arg(dir.path())
            .stdin(Stdio::piped());
        // `output` would close the process's standard input, which must stay open while it runs.
        let Ok(mut child) = command.stdout(Stdio::null()).stderr(Stdio::null()).spawn() else { return };
        let stdin = child.stdin.take();
        let _ = child.wait();
        drop(stdin);
    }
}

/// `target/kafka-harness`, even if `CARGO_TARGET_DIR` is set.
pub(super) fn harness_dir() -> PathBuf {
    if let Some(tmp) = option_env!("CARGO_TARGET_TMPDIR") {
        return Path::new(tmp).with_file_name("kafka-harness");
    }
    // An example is in target/debug/examples.
    let program = std::env::current_exe().expect("this program");
    program.ancestors().nth(3).expect("target").join("kafka-harness")
}

/// The JDK and its version. `JAVA_HOME` has priority over the path.
fn find_java() -> (PathBuf, String) {
    let java = std::env::var_os("JAVA_HOME")
        .map(|home| Path::new(&home).join("bin/java"))
        .filter(|java| java.exists())
        .or_else(|| {
            let path = std::env::var_os("PATH")?;
            let java = std::env::split_paths(&path).map(|dir| dir.join("java")).find(|java| java.exists())?;
            java.canonicalize().ok()
        })
        .unwrap_or_else(|| panic!("no java found: {MISSING}"));
    assert!(java.with_file_name("javac").exists(), "{} is no JDK: {MISSING}", java.display());
    let output = Command::new(&java).arg("-version").output().expect("java -version");
    let version = String::from_utf8_lossy(&output.stderr).into_owned();
    let major: u32 = version
        .split('"')
        .nth(1)
        .and_then(|v| v.split(['.', '-', '+']).next())
        .and_then(|v| v.parse().ok())
        .unwrap_or_else(|| panic!("{} -version says {version:?}: {MISSING}", java.display()));
    assert!(major >= 25, "{} is version {major}: {MISSING}", java.display());
    (java, version)
}

/// Locks the directory, so that only one test binary at a time makes something there.
fn locked(home: &Path) -> File {
    let lock = File::create(home.join("lock")).expect("the lock of target/kafka-harness");
    lock.lock().expect("the lock of target/kafka-harness");
    lock
}

/// Fetches the jars that a pom names into `lib`, unless they are already there. Returns a hash of what was requested.
fn fetch(pom: &Path, lib: &Path, properties: &[&str]) -> String {
    let wanted = hash(&[pom.to_owned()], &properties.concat());
    make(&lib.join("stamp"), &wanted, || {
        let _ = fs::remove_dir_all(lib);
        let mut maven = Command::new("mvn");
        maven.args(["-q", "-B", "-Dmaven.wagon.http.retryHandler.count=3", "-f"]).arg(pom);
        maven.args(properties).args(["dependency:copy-dependencies", "-DincludeScope=runtime"]);
        run(maven.arg(format!("-DoutputDirectory={}", lib.display())), MISSING);
    });
    wanted
}

/// Compiles `sources` against the jars in `lib`. `classes` holds nothing else afterwards.
fn compile(java: &Path, sources: &[PathBuf], lib: &Path, classes: &Path) {
    let _ = fs::remove_dir_all(classes);
    fs::create_dir_all(classes).expect("a folder in target/kafka-harness");
    let mut javac = Command::new(java.with_file_name("javac"));
    javac.args(["--release", "25", "-encoding", "UTF-8", "-cp"]).arg(lib.join("*")).arg("-d").arg(classes);
    run(javac.args(sources), MISSING);
}

fn jars(lib: &Path) -> Vec<PathBuf> {
    let mut jars = files(lib);
    jars.retain(|jar| jar.extension().is_some_and(|e| e == "jar"));
    jars
}

fn files(dir: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(dir).unwrap_or_else(|e| panic!("{}: {e}", dir.display()));
    let mut files: Vec<_> = entries.map(|entry| entry.expect("a directory entry").path()).collect();
    files.sort();
    files
}

fn hash(files: &[PathBuf], more: &str) -> String {
    let mut hash = Xxh3::new();
    hash.update(more.as_bytes());
    for file in files {
        hash.update(&fs::read(file).unwrap_or_else(|e| panic!("{}: {e}", file.display())));
    }
    format!("{:016x}", hash.digest())
}

/// Does `work`, unless the stamp shows that it was already done for `wanted`.
fn make(stamp: &Path, wanted: &str, work: impl FnOnce()) {
    if fs::read_to_string(stamp).is_ok_and(|have| have == wanted) {
        return;
    }
    let _ = fs::remove_file(stamp);
    work();
    fs::write(stamp, wanted).expect("a stamp");
}

fn run(command: &mut Command, missing: &str) {
    let program = command.get_program().to_string_lossy().into_owned();
    let output = match command.stdin(Stdio::null()).output() {
        Ok(output) => output,
        Err(e) => panic!("{program}: {e}: {missing}"),
    };
    assert!(
        output.status.success(),
        "{program} failed ({}):\n{}{}",
        output.status,
        String::from_utf8_lossy(&output.stdout),
        String::from_utf8_lossy(&output.stderr)
    );
}

/// A broker reads keys only from URLs that its JVM was started with, so the path is known before there is an issuer.
pub(super) fn key_set_path() -> PathBuf {
    harness_dir().join(format!("jwks-{}.json", std::process::id()))
}
