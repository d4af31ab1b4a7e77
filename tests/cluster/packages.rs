//! The packages that `.ci/release` builds, each unpacked in a root that has nothing else.

use std::fs;
use std::path::Path;
use std::process::Command;

use crate::connecting::secured;
use crate::support::{group, run};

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
