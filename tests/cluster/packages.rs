//! The packages that `.ci/release` builds, and the files of its image, each in a root that has nothing else.

use std::fs;
use std::path::Path;
use std::process::{Command, Stdio};

use rustix::process::{Pid, Signal, kill_process};

use crate::connecting::secured;
use crate::support::{DEADLINE, Running, group, run, wait_until};

#[test]
#[ignore = "needs the packages of .ci/release, and root for chroot"]
fn the_static_binary_runs_the_demo_and_reads_a_tls_broker_by_name() {
    let unpackers = ["tar -xzf lagtop-*.tar.gz --strip-components 1 -C \"$0/usr\"", "dpkg-deb -x lagtop_*.deb \"$0\""];
    for (unpack, units) in unpackers.into_iter().zip(["usr/share/lagtop", "usr/lib/systemd/system"]) {
        let root = tempfile::tempdir().unwrap();
        let script = format!("shasum -c SHA256SUMS-* && mkdir \"$0/usr\" \"$0/etc\" && {unpack}");
        let packages = concat!(env!("CARGO_TARGET_TMPDIR"), "/../packages");
        let unpacked = run(Command::new("sh").args(["-c", &script]).arg(root.path()).current_dir(packages));
        assert_eq!(unpacked.code, Some(0), "{unpacked:?}");
        let read = |path: &str| fs::read_to_string(root.path().join(path)).unwrap();
        assert_eq!(read("usr/share/lagtop/alerts.yml"), include_str!("../../assets/monitoring/alerts.yml"));
        let unit = read(&format!("{units}/lagtop-exporter.service"));
        let program = unit.lines().find_map(|line| line.strip_prefix("ExecStart=")?.split(' ').next()).unwrap();
        // systemd looks for a bare name in /usr/bin, among other folders.
        let program = Path::new("/usr/bin").join(program);
        assert!(root.path().join(program.strip_prefix("/").unwrap()).is_file(), "{unit}");
        assert!(root.path().join("usr/share/man/man1/lagtop-collect.1.gz").is_file(), "a page for every command");
        fs::write(root.path().join("etc/hosts"), "127.0.0.1 localhost\n").unwrap();
        fs::copy(secured().authority(), root.path().join("ca.pem")).unwrap();
        let snapshot = |args: &[&str]| {
            let ran = run(Command::new("chroot")
                .arg(root.path())
                .args(["/usr/bin/lagtop", "snapshot", "--format=json"])
                .args(args));
            assert_eq!((ran.code, ran.err.as_str()), (Some(0), ""));
            ran.json()
        };
        assert!(group(&snapshot(&["--demo"]), "billing")["lag"].is_u64());
        // The empty root has no legacy module, so the ciphers of Java 8 must be built in.
        fs::write(root.path().join("java8.p12"), include_bytes!("../vectors/java8.p12")).unwrap();
        let client = "security.protocol=SSL\nssl.truststore.location=/java8.p12\nssl.truststore.password=changeit";
        fs::write(root.path().join("client"), client).unwrap();
        let shown =
            run(Command::new("chroot").arg(root.path()).args(["/usr/bin/lagtop", "config", "show", "-c/client"]));
        assert_eq!(shown.code, Some(0), "{shown:?}");
        let by_name = secured().bootstrap_of("SSL").replace("127.0.0.1", "localhost");
        let report = snapshot(&[
            "-b",
            &by_name,
            "-Xsecurity.protocol=ssl",
            "-Xssl.ca.location=/ca.pem",
            "--coordinator-log=require",
        ]);
        assert!(report["complete"] == true && group(&report, "secured.g")["lag"] == 0, "{report:#}");
    }
}

#[test]
#[ignore = "needs the image's files from .ci/release, and root for namespaces"]
fn the_image_runs_as_process_1_without_a_home_on_a_read_only_file_system() {
    // The test's authority stands in for the public ones.
    let script = "mount --bind \"$0\" \"$0\" && mount -o remount,bind,ro \"$0\" \
        && mount --bind \"$1\" \"$0/etc/ssl/certs/ca-certificates.crt\" && root=$0 && shift \
        && exec env -i \"$(command -v chroot)\" --userspec 65532:65532 \"$root\" /usr/bin/lagtop \"$@\"";
    let contained = |args: &[&str]| {
        let mut command = Command::new("unshare");
        command.args(["--mount", "--pid", "--kill-child", "sh", "-c", script]);
        command.arg(concat!(env!("CARGO_TARGET_TMPDIR"), "/../image")).arg(secured().authority()).args(args);
        command
    };
    let bootstrap = secured().bootstrap_of("SSL");
    let ran = run(&mut contained(&["snapshot", "--format=json", "-b", &bootstrap, "-Xsecurity.protocol=ssl"]));
    assert!(ran.code == Some(0) && ran.json()["complete"] == true, "{ran:?}");

    // The exporter ends by itself. The other command has no handler, and waits for its input.
    let exporter = ["exporter", "--demo", "--listen=127.0.0.1:0"];
    for (args, code) in [(&exporter[..], 0), (&["plan", "--input", "-"], 143)] {
        let mut running = Running::start(contained(args).stdin(Stdio::piped()));
        let children = format!("/proc/{0}/task/{0}/children", running.id());
        let pid = wait_until("process 1 to catch SIGTERM", DEADLINE, || {
            let pid: i32 = fs::read_to_string(&children).unwrap().trim().parse().map_err(|_| "no child")?;
            let status = fs::read_to_string(format!("/proc/{pid}/status")).unwrap();
            let field = |name| status.lines().find_map(|line| line.strip_prefix(name)).unwrap().trim();
            let catches = u64::from_str_radix(field("SigCgt:"), 16).unwrap() & (1 << (Signal::TERM.as_raw() - 1)) != 0;
            let has_started = code != 0 || field("Threads:").parse::<u32>().unwrap() > 3;
            (field("Name:") == "lagtop" && catches && has_started).then_some(pid).ok_or("it starts")
        });
        kill_process(Pid::from_raw(pid).unwrap(), Signal::TERM).unwrap();
        let status = wait_until("it to end", DEADLINE, || running.try_wait().unwrap().ok_or("it runs"));
        assert_eq!(status.code(), Some(code), "{args:?}");
    }
}
