//! A shell that has the scripts of one release of Apache Kafka on its path, for commands that lagtop prints.

use std::{
    fs::{self, File},
    os::unix::{fs::PermissionsExt, process::CommandExt},
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
};

use rustix::process::{Pid, Signal, kill_process_group};
use tempfile::TempDir;

use super::{
    jars::Java,
    wait::{DEADLINE, wait_until},
};

/// The scripts in `bin/` of Kafka 2.8, with the classes that they run.
const SCRIPTS_OF_2_8: &[(&str, &str)] = &[
    ("kafka-configs.sh", "kafka.admin.ConfigCommand"),
    ("kafka-console-consumer.sh", "kafka.tools.ConsoleConsumer"),
    ("kafka-consumer-groups.sh", "kafka.admin.ConsumerGroupCommand"),
    ("kafka-topics.sh", "kafka.admin.TopicCommand"),
];

/// The same for the release in `tests/java/pom.xml`.
const NEWEST_SCRIPTS: &[(&str, &str)] = &[
    ("kafka-configs.sh", "org.apache.kafka.tools.ConfigCommand"),
    ("kafka-console-consumer.sh", "org.apache.kafka.tools.consumer.ConsoleConsumer"),
    ("kafka-consumer-groups.sh", "org.apache.kafka.tools.consumer.group.ConsumerGroupCommand"),
    ("kafka-share-groups.sh", "org.apache.kafka.tools.consumer.group.ShareGroupCommand"),
    ("kafka-streams-groups.sh", "org.apache.kafka.tools.streams.StreamsGroupCommand"),
    ("kafka-topics.sh", "org.apache.kafka.tools.TopicCommand"),
    ("kafka-transactions.sh", "org.apache.kafka.tools.TransactionsCommand"),
];

/// The oldest release that the tests run.
pub(crate) const OLDEST_KAFKA: &str = "2.8.2";

/// Its folder holds the scripts, and is the working directory of its commands.
pub(crate) struct Shell(TempDir);

/// A running command line. If a test fails meanwhile, all its processes end.
struct Job(Child);

impl Drop for Job {
    fn drop(&mut self) {
        if matches!(self.0.try_wait(), Ok(None)) {
            let _ = kill_process_group(Pid::from_child(&self.0), Signal::KILL);
            let _ = self.0.wait();
        }
    }
}

impl Shell {
    pub(crate) fn with_oldest_tools() -> Self {
        Self::with(&Java::of(OLDEST_KAFKA), SCRIPTS_OF_2_8)
    }

    pub(crate) fn with_newest_tools() -> Self {
        Self::with(Java::get(), NEWEST_SCRIPTS)
    }

    fn with(java: &Java, scripts: &[(&str, &str)]) -> Self {
        let shell = Self(tempfile::tempdir().expect("a temporary directory"));
        let launcher = java.launcher(256, &shell.file("log"));
        let words = std::iter::once(launcher.get_program()).chain(launcher.get_args());
        let launcher = shlex::try_join(words.map(|word| word.to_str().expect("UTF-8"))).expect("no NUL");
        for (script, class) in scripts {
            fs::write(shell.file(script), format!("#!/bin/sh\nexec {launcher} {class} \"$@\"\n")).expect("a script");
            fs::set_permissions(shell.file(script), fs::Permissions::from_mode(0o755)).expect("a script");
        }
        shell
    }

    fn dir(&self) -> &Path {
        self.0.path()
    }

    fn file(&self, name: &str) -> PathBuf {
        self.dir().join(name)
    }

    /// Runs a command line, which must succeed, and returns its standard output.
    #[track_caller]
    pub(crate) fn run(&self, line: &str) -> String {
        let path = format!("{}:{}", self.dir().display(), std::env::var("PATH").expect("a path"));
        let output = |name| File::create(self.file(name)).expect("a file for the output");
        let mut sh = Command::new("sh");
        sh.args(["-ec", line]).env("PATH", path).current_dir(self.dir()).process_group(0);
        let mut job = Job(sh.stdin(Stdio::null()).stdout(output("out")).stderr(output("err")).spawn().expect("sh"));
        let read = |name| fs::read_to_string(self.file(name)).unwrap_or_default();
        let said = || format!("{}{}{}", read("out"), read("err"), read("log"));
        let status = wait_until(line, DEADLINE, || job.0.try_wait().expect("its status").ok_or_else(said));
        // Several tools print their error, and then exit with 0.
        assert!(status.success() && !read("out").contains("Error"), "{line}\n{status}\n{}", said());
        read("out")
    }
}
