//! Several profiles, owners and runbooks, and how many members a group can use.
#![allow(clippy::unwrap_used)]

use crate::demo::words;
use crate::support::{Ran, assert_matches_schema, group, lagtop, run};

const INCIDENT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/assets/incident.lagtop");
const RUNBOOK: &str = "https://wiki.example.com/bill?a=1&b=2";

const OWNERS: &str = r#"
[[thresholds.group]]
match = "*"
owner = "platform"
runbook = "javascript:alert(1)"

[[thresholds.group]]
match = "billing"
owner = "payments"

[[thresholds.group]]
match = "bill*"
runbook = "https://wiki.example.com/bill?a=1&b=2"
"#;

/// Nothing listens on these ports.
const PROFILES: &str = r#"
[profile.prod-eu]
bootstrap-server = "127.0.0.1:1"

[profile.prod-us]
bootstrap-server = "127.0.0.1:2"
intervall = "5s"

[profile."test*"]
bootstrap-server = "127.0.0.1:3"

[profile.test-2]
bootstrap-server = "127.0.0.1:4"
"#;

fn with(config: &str, line: &str) -> Ran {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, config).unwrap();
    let words = line.split(' ').map(|word| if word == "FILE" { INCIDENT } else { word });
    run(lagtop(&[]).args(words).arg("--config").arg(file.path()))
}

#[test]
#[ignore = "long: simulates several clusters"]
fn owner_and_runbook_are_in_every_output() {
    let snapshot = with(OWNERS, "snapshot FILE --format json").json();
    assert_eq!([&group(&snapshot, "billing")["owner"], &group(&snapshot, "billing")["runbook"]], ["payments", RUNBOOK]);
    assert_matches_schema("snapshot", &[snapshot]);
    let suffix = format!("; owner payments; runbook {RUNBOOK}");
    for (line, expected) in [
        ("check FILE -g billing", suffix.clone()),
        ("events FILE", suffix),
        ("events FILE --format json", format!(r#""group":"billing","owner":"payments","runbook":"{RUNBOOK}""#)),
        (
            "snapshot FILE --format prometheus",
            format!(r#"_info{{group="billing",owner="payments",runbook="{RUNBOOK}"}} 1"#),
        ),
        ("snapshot FILE --format svg --screen details:billing --size 120x60", "wiki.example.com/bill".to_owned()),
        ("snapshot FILE --format svg --screen group:billing", "owner payments".to_owned()),
        ("report FILE", r#"<a href="https://wiki.example.com/bill?a=1&amp;b=2""#.to_owned()),
        ("report FILE --format markdown", format!("- **Owner:** payments\n- **Runbook:** <{RUNBOOK}>")),
    ] {
        let ran = with(OWNERS, line);
        assert!(ran.out.contains(&expected) || words(&ran.out).contains(&expected), "{line}: {ran:?}");
    }
}

#[test]
fn only_a_runbook_on_the_web_is_a_link_and_pseudonyms_hide_it() {
    let script = OWNERS.split_once("\n\n").unwrap().0;
    let page = with(script, "report FILE").out;
    assert!(page.contains("javascript:alert(1)") && !page.contains("href=\"javascript"), "{page}");
    for line in ["report FILE --anonymize", "snapshot FILE --anonymize --format json"] {
        let ran = with(OWNERS, line);
        assert!(ran.code == Some(0) && !ran.out.contains("platform") && !ran.out.contains("javascript"), "{ran:?}");
    }
}

#[test]
#[ignore = "long: simulates several clusters"]
fn an_owner_selects_the_groups_that_it_has_after_all_rules() {
    let ids = |owner: &str| {
        let snapshot = with(OWNERS, &format!("snapshot --demo --format json --owner {owner}")).json();
        snapshot["groups"]
            .as_array()
            .unwrap()
            .iter()
            .map(|it| it["group"].as_str().unwrap().to_owned())
            .collect::<Vec<_>>()
    };
    assert_eq!(ids("pay*"), ["billing"]);
    assert!(ids("platform").len() > 10 && !ids("platform").contains(&"billing".to_owned()));
}

#[test]
fn what_cannot_be_meant_is_refused_with_the_remedy() {
    let shared_state = format!("state = '/no/state.json'\n{PROFILES}");
    for (config, line, said) in [
        (OWNERS, "snapshot --demo --owner paymnets", "did you mean payments?"),
        (OWNERS, "plan --demo -g billing --owner payments", "--owner has no use with lagtop plan"),
        (OWNERS, "snapshot FILE --owner payments --anonymize", "hides the owners"),
        ("[[thresholds.group]]\nmatch = 'a'\nowner = ' '", "snapshot --demo", "it is empty"),
        (
            PROFILES,
            "exporter -P prod-*",
            "lagtop exporter needs one cluster, and -P selects 2 profiles: write -P prod-eu",
        ),
        (PROFILES, "snapshot -P prod-* -b 127.0.0.1:1", "--bootstrap-server is one cluster"),
        (PROFILES, "snapshot -P prod-* FILE", "a recording is one cluster"),
        (PROFILES, "snapshot -P prod-* --format svg", "needs one cluster"),
        (PROFILES, "snapshot -P prod-eu -P prod-uss", "did you mean prod-us?"),
        (PROFILES, "snapshot -P stage-*", "there is no profile \"stage-*\""),
        (&shared_state, "snapshot -P prod-eu -P test-2", "prod-eu and test-2 have the same file for --state"),
        ("", "record --demo --scenario clusters -o -", "needs one cluster"),
    ] {
        let ran = with(config, line);
        assert!(ran.code == Some(2) && ran.err.contains(said), "{line}: {ran:?}");
    }
}

#[test]
fn a_cluster_that_cannot_be_read_is_a_row_and_never_fine() {
    let table = with(PROFILES, "snapshot -P prod-* --timeout 1s");
    let rows: Vec<Vec<&str>> = table.out.lines().map(|line| line.split_whitespace().collect()).collect();
    assert!(
        table.code == Some(2) && rows[1][..2] == ["UNKNOWN", "prod-eu"] && rows[2][..2] == ["UNKNOWN", "prod-us"],
        "{table:?}"
    );
    assert!(table.out.contains("Connection refused") && table.out.contains("unknown key `intervall`"), "{table:?}");
    let check = with(PROFILES, "check -P prod-* --timeout 1s");
    assert!(check.code == Some(3) && check.out.contains("0 of 2 clusters ok, prod-us unknown"), "{check:?}");
    assert!(with(PROFILES, "config show -P test*").out.contains("127.0.0.1:3"), "a whole name means only itself");
}

#[test]
#[ignore = "long: simulates several clusters"]
fn the_worst_group_of_all_clusters_comes_first() {
    let table = with("", "snapshot --demo --scenario clusters").out;
    let first = table.lines().skip_while(|line| !line.starts_with("VERDICT")).nth(1).unwrap();
    assert_eq!(first.split_whitespace().take(3).collect::<Vec<_>>(), ["LAGGING", "prod-eu", "billing"], "{table}");
    let check = with("", "check --demo --scenario clusters --exclude-group payroll");
    assert!(check.code == Some(2) && check.out.starts_with("LAGTOP CRITICAL - prod-eu: billing: LAGGING"), "{check:?}");
}

#[test]
#[ignore = "long: simulates several clusters"]
fn the_most_members_are_those_that_get_a_partition_and_the_needed_ones_drain_the_lag() {
    let value = |scenario: &str, series: &str| -> usize {
        let metrics = with("", &format!("snapshot --demo --scenario {scenario}@end --format prometheus")).out;
        metrics
            .lines()
            .find_map(|line| line.strip_prefix(series))
            .unwrap_or_else(|| panic!("{metrics}"))
            .trim()
            .parse()
            .unwrap()
    };
    assert_eq!(value("idle", r#"lagtop_group_max_members{group="checkout"}"#), 6);
    let more = value("skew", r#"lagtop_group_members_needed{group="billing"}"#) - 4;
    let plan = format!("plan --demo --scenario skew@end -g billing --assignor range --members +{more} --format json");
    assert!(with("", &plan).json()["plan"]["drains"]["ms"].as_u64().unwrap() <= 30 * 60_000);
}
