//! Checks what `lagtop snapshot --format json` prints against its documentation.

use crate::support::{assert_documented, lagtop as command, run};

#[test]
fn every_field_is_documented() {
    let args = ["snapshot", "--demo", "--observe", "12s", "--format", "json", "--full"];
    assert_documented(&run(&mut command(&args)).json());
}

#[test]
fn a_partition_takes_at_most_a_kilobyte() {
    let report = run(&mut command(&["snapshot", "--demo", "--format", "json", "--brief"])).json();
    let partitions =
        report["groups"].as_array().into_iter().flatten().filter_map(|group| group["partitions"].as_array());
    let sizes: Vec<usize> = partitions.flatten().map(|partition| partition.to_string().len()).collect();
    assert!(sizes.len() > 20 && sizes.iter().all(|size| *size <= 1024), "{sizes:?}");
}
