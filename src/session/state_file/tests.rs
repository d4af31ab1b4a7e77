use std::cell::RefCell;
use std::fs;

use super::format::{FormatError, MAX_GROUP_BYTES, Section, decode, encode};
use super::*;
use crate::diagnosis::evidence::learned::saved::{SavedGroup, SavedLimit, SavedPartition};
use crate::diagnosis::evidence::learned::{LearnedBehavior, RaisedLimit, WaitKind};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::model::Wall;

const VERSION_1: &str = include_str!("../../../tests/data/state-1.json");

thread_local! {
    static WARNINGS: RefCell<Vec<String>> = const { RefCell::new(Vec::new()) };
}

fn warn(text: &str) {
    WARNINGS.with_borrow_mut(|warnings| warnings.push(text.to_owned()));
}

fn state(cluster: &str, groups: &[(&str, i64)]) -> SavedState {
    let group = |seen| SavedGroup::new(&LearnedBehavior::default(), None, Wall(seen));
    SavedState {
        cluster_id: Some(cluster.into()),
        groups: groups.iter().map(|(id, seen)| (Name::new(id), group(*seen))).collect(),
    }
}

fn open(path: &Path) -> Store {
    Store::open(&Location::Named(path.into()), Scope::default(), warn)
}

/// `topics` has a blank between the values of `--topic`.
fn scope(topics: &str, is_live: bool) -> Scope {
    let lists: Vec<String> = topics.split_whitespace().map(str::to_owned).collect();
    Scope { topics: crate::input::collector::matchers(&lists).unwrap(), is_live }
}

fn decode_first(text: &str) -> Result<SavedState, FormatError> {
    let Section { cluster_id, groups, .. } = decode(text)?.remove(0);
    Ok(SavedState { cluster_id, groups })
}

fn read(path: &Path) -> SavedState {
    decode_first(&fs::read_to_string(path).unwrap()).unwrap()
}

fn text(state: &SavedState) -> String {
    let mut bytes = Vec::new();
    let SavedState { cluster_id, groups } = state.clone();
    encode(&mut bytes, &Section { cluster_id, groups, topics: Vec::new() }, &[]).unwrap();
    String::from_utf8(bytes).unwrap()
}

fn default_limit(group: &Name) -> SavedLimit {
    Monitor::default().limit_to_save(group)
}

#[test]
fn version_1_opens_whole() {
    let state = decode_first(VERSION_1).unwrap();
    assert_eq!(text(&state), VERSION_1);
    let incident = state.groups[&Name::new("billing")].incident.unwrap();
    assert_eq!((incident.began, incident.latest), (Wall(1_780_596_060_000), (Severity::Critical, Verdict::Stopped)));
    let job = LearnedBehavior::from(state.groups[&Name::new("hourly")].clone());
    let limit = job
        .usual_wait_length(WaitKind::Absence)
        .map(|peak| RaisedLimit::Usual(WaitKind::Absence, peak).max_time_lag().as_secs());
    assert_eq!(limit, Some(4800));
    assert_eq!(LearnedBehavior::from(state.groups[&Name::new("sink")].clone()).usual_commit_pause().as_secs(), 600);
    assert!(state.groups[&Name::new("expired")].vanished);
}

#[test]
fn the_largest_group_takes_under_a_kilobyte_and_keeps_its_worst_partition() {
    let mut group: serde_json::Value =
        serde_json::to_value(&decode_first(VERSION_1).unwrap().groups[&Name::new("billing")]).unwrap();
    let partition = serde_json::json!({
        "topic": "t".repeat(249), "partition": 99_999, "commit": i64::MAX, "written": [1_780_596_000_000_i64, true],
        "trouble": ["Critical", "Rebalancing"],
    });
    group["partitions"] = vec![partition; 8].into();
    group["waits"] = vec![serde_json::json!(["absence", 604_800, 1_780_596_000_000_i64]); 15].into();
    group["rhythm"] = serde_json::json!([86_400, 1_780_596_000_000_i64]);
    let state = SavedState { cluster_id: None, groups: [("g".into(), serde_json::from_value(group).unwrap())].into() };
    let text = text(&state);
    assert!(text.lines().all(|line| line.len() <= MAX_GROUP_BYTES + 4), "{text}");
    assert_eq!(decode_first(&text).unwrap().groups[&Name::new("g")].partitions.len(), 1);
}

#[test]
fn the_topics_of_an_incident_push_nothing_out_of_its_entry() {
    let mut group = decode_first(VERSION_1).unwrap().groups[&Name::new("billing")].clone();
    let worst = group.partitions[0].clone();
    group.partitions =
        (0..40).map(|number| SavedPartition { topic: format!("t{number}").into(), ..worst.clone() }).collect();
    let state = SavedState { cluster_id: None, groups: [("g".into(), group)].into() };
    assert_eq!(decode_first(&text(&state)).unwrap(), state);
}

#[test]
fn groups_that_a_run_does_not_watch_keep_their_entries_for_15_days() {
    let folder = tempfile::tempdir().unwrap();
    let (path, expiry) = (folder.path().join("state"), 15 * 86_400_000);
    assert!(open(&path).save(&state("c", &[("a", 0), ("b", 10), ("gone", 10)])));
    let mut store = open(&path);
    assert_eq!(store.entries.selected(|id| id.raw() == "b", default_limit)[0], state("c", &[("b", 10)]));
    assert!(store.save(&state("c", &[("gone", 20)])) && store.save(&state("c", &[("new", expiry + 5)])));
    assert_eq!(read(&path), state("c", &[("b", 10), ("new", expiry + 5)]));
    assert_eq!(WARNINGS.take(), [""; 0]);
}

#[test]
fn runs_take_turns_with_the_default_file() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("lagtop/state");
    let [mut first, mut second] = [0, 1].map(|_| Store::open(&Location::Default(path.clone()), Scope::default(), warn));
    assert!(first.save(&state("c", &[("a", 1)])) && second.save(&state("c", &[("b", 2)])));
    assert!(first.save(&state("c", &[("a", 3)])));
    assert_eq!(read(&path), state("c", &[("a", 3), ("b", 2)]));
}

#[test]
fn a_second_process_only_reads_until_the_first_has_ended() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("state");
    let mut first = open(&path);
    first.save(&state("c", &[("a", 1)]));
    let mut second = open(&path);
    assert_eq!(second.entries.selected(|_| true, default_limit)[0], state("c", &[("a", 1)]));
    assert!(!second.save(&state("c", &[("b", 2)])) && !second.save(&state("c", &[("b", 3)])));
    assert!(matches!(&WARNINGS.take()[..], [only] if only.contains("another process holds its lock")));
    first.save(&state("c", &[("a", 4)]));
    drop(first);
    assert!(second.save(&state("c", &[("b", 5)])));
    assert_eq!(read(&path), state("c", &[("a", 4), ("b", 5)]));
}

#[test]
fn what_cannot_be_used_is_set_aside_and_never_overwritten() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("state");
    let cases: [(&[u8], &str, &str); 3] = [
        (&VERSION_1.as_bytes()[..200], "state.old", "damaged"),
        (br#"{"lagtop_state": 2, "groups": []}"#, "state.old2", "a newer lagtop"),
        (&[0; 900], "state.old3", "zero"),
    ];
    for (content, name, cause) in cases {
        fs::write(&path, content).unwrap();
        assert!(open(&path).save(&state("c", &[("a", 1)])));
        assert_eq!(
            (read(&path), fs::read(folder.path().join(name)).unwrap()),
            (state("c", &[("a", 1)]), content.to_vec())
        );
        assert!(open(&path).lost_until().is_some(), "the next process knows of the loss");
        let warnings = WARNINGS.take();
        assert!(matches!(&warnings[..], [only] if only.contains(name) && only.contains(cause)), "{warnings:?}");
    }
}

#[test]
fn a_backup_is_no_loss() {
    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("state.old"), VERSION_1).unwrap();
    assert_eq!(open(&folder.path().join("state")).lost_until(), None);
}

#[test]
fn an_incident_ends_for_all_selections_when_one_sees_its_partitions_recover() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("state");
    fs::write(&path, VERSION_1).unwrap();
    for (topics, stays_open) in [("other", true), ("pay*", false)] {
        Store::open(&Location::Named(path.clone()), scope(topics, true), warn).save(&state("week", &[("billing", 1)]));
        let billing = &open(&path).entries.selected(|_| true, default_limit)[0].groups[&Name::new("billing")];
        assert_eq!(billing.incident.is_some(), stays_open, "{topics}");
    }
}

#[test]
fn a_write_that_fails_warns_once_and_leaves_the_old_state() {
    let folder = tempfile::tempdir().unwrap();
    let (path, blocked) = (folder.path().join("state"), folder.path().join("state.new"));
    let mut store = open(&path);
    store.save(&state("c", &[("a", 1)]));
    fs::create_dir(&blocked).unwrap();
    assert!(!store.save(&state("c", &[("a", 2)])) && !store.save(&state("c", &[("a", 3)])));
    assert_eq!((read(&path), WARNINGS.take().len()), (state("c", &[("a", 1)]), 1));
    fs::remove_dir(&blocked).unwrap();
    assert!(store.save(&state("c", &[("a", 4)])));

    assert!(!open(folder.path()).save(&state("c", &[])) && folder.path().is_dir());
    assert!(WARNINGS.take().iter().all(|warning| warning.contains("no regular file")));
}

#[test]
fn a_link_stays_a_link() {
    let folder = tempfile::tempdir().unwrap();
    let (path, link) = (folder.path().join("state"), folder.path().join("link"));
    fs::write(&path, "").unwrap();
    std::os::unix::fs::symlink(&path, &link).unwrap();
    assert!(open(&link).save(&state("c", &[("a", 1)])));
    assert!(link.is_symlink() && read(&path).groups.len() == 1);
}

#[test]
fn a_link_to_a_file_that_does_not_exist_yet_stays_a_link() {
    let folder = tempfile::tempdir().unwrap();
    let (path, link) = (folder.path().join("state"), folder.path().join("link"));
    std::os::unix::fs::symlink("state", &link).unwrap();
    assert!(open(&link).save(&state("c", &[("a", 1)])));
    assert!(link.is_symlink() && read(&path).groups.len() == 1);
}

#[test]
fn only_an_unfinished_state_is_removed_from_the_temporary_name() {
    let folder = tempfile::tempdir().unwrap();
    let (path, temporary) = (folder.path().join("state"), folder.path().join("state.new"));
    for leftover in [&VERSION_1.as_bytes()[..200], &[0; 900], &[]] {
        fs::write(&temporary, leftover).unwrap();
        assert!(open(&path).save(&state("c", &[("a", 1)])) && !temporary.exists());
    }
    fs::write(&temporary, "my thesis").unwrap();
    assert!(!open(&path).save(&state("c", &[("a", 2)])));
    assert_eq!(fs::read(&temporary).unwrap(), b"my thesis");
    assert!(matches!(&WARNINGS.take()[..], [only] if only.contains("state.new") && only.contains("move it away")));
}

#[test]
fn a_file_of_another_kind_stays_as_it_is() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("state");
    for content in [&b"\xff\x00"[..], b"my thesis", b"{}"] {
        fs::write(&path, content).unwrap();
        assert!(!open(&path).save(&state("c", &[("a", 1)])));
        assert_eq!((fs::read(&path).unwrap(), fs::read_dir(&folder).unwrap().count()), (content.to_vec(), 1));
    }
}

#[test]
fn the_file_is_private_when_new_and_keeps_its_mode() {
    use std::os::unix::fs::PermissionsExt;
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("state");
    for mode in [0o600, 0o640] {
        open(&path).save(&state("c", &[("a", 1)]));
        assert_eq!(path.metadata().unwrap().permissions().mode() & 0o777, mode);
        fs::set_permissions(&path, fs::Permissions::from_mode(0o640)).unwrap();
    }
}

#[test]
fn the_line_of_any_group_can_be_deleted() {
    let all = decode_first(VERSION_1).unwrap().groups.len();
    for line in 1..=all {
        let mut lines: Vec<&str> = VERSION_1.lines().collect();
        lines.remove(line);
        assert_eq!(decode_first(&lines.join("\r\n")).unwrap().groups.len(), all - 1);
    }
}

mod sequences;

#[test]
fn the_open_incidents_of_release_0_5_0_are_read_from_its_file_and_its_recording() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/released");
    let blocks =
        crate::input::recording::blocks(fs::File::open(folder.join("8f09a03b.lagtop")).unwrap()).unwrap().unwrap();
    let recorded =
        blocks.iter().rev().find_map(|block| block.attachment(crate::model::frame::Attachment::Learned)).unwrap();
    for state in [read(&folder.join("8f09a03b.state.json")), recorded] {
        assert_eq!(state.groups.keys().map(Name::raw).collect::<Vec<_>>(), ["billing", "mailer"]);
        assert!(text(&state).contains(r#""incident":{"began":1798675948441,"#), "{}", text(&state));
    }
}

/// Decodes the file of a release, and checks that encoding it again gives the same text.
#[track_caller]
fn decode_without_loss(released: &str) -> Vec<Section> {
    let (sections, mut written) = (decode(released).unwrap(), Vec::new());
    encode(&mut written, &sections[0], &sections[1..]).unwrap();
    assert_eq!(String::from_utf8(written).unwrap(), released);
    sections
}

#[test]
fn each_section_of_release_0_6_0_is_read() {
    let sections = decode_without_loss(include_str!("../../../tests/data/released/c1e4d6b9.state.json"));
    assert_eq!(sections.iter().map(|section| section.topics.join(" ")).collect::<Vec<_>>(), ["payments", ""]);
    assert!(sections.iter().all(|section| section.groups[&Name::new("billing")].incident.is_some()));
}

#[test]
fn the_incidents_and_sections_of_release_0_7_0_are_read() {
    let sections = decode_without_loss(include_str!("../../../tests/data/released/42db74e0.state.json"));
    assert_eq!(sections.iter().map(|section| section.topics.join(" ")).collect::<Vec<_>>(), ["", "tickets"]);
    let in_trouble = sections[0].groups.iter().filter(|(_, group)| group.incident.is_some());
    assert_eq!(in_trouble.map(|(id, _)| id.raw()).collect::<Vec<_>>(), ["billing", "tickets"]);
}

#[test]
fn the_incidents_and_waits_of_release_0_8_0_are_read() {
    let sections = decode_without_loss(include_str!("../../../tests/data/released/14cac0ca.state.json"));
    let in_trouble = sections[0].groups.iter().filter(|(_, group)| group.incident.is_some());
    assert_eq!(in_trouble.map(|(id, _)| id.raw()).collect::<Vec<_>>(), ["ledger", "skewed"]);
}

#[test]
fn the_incidents_and_speeds_of_release_0_9_0_are_read() {
    let sections = decode_without_loss(include_str!("../../../tests/data/released/2c60c8a8.state.json"));
    let critical = sections[0].groups.iter().filter(|(_, group)| group.was_critical());
    assert_eq!(critical.map(|(id, _)| id.raw()).collect::<Vec<_>>(), ["ledger-dead", "mail-send"]);
}

#[test]
fn the_open_waits_of_release_0_6_0_are_read() {
    let sections = decode_without_loss(include_str!("../../../tests/data/released/c1e4d6b9-2.state.json"));
    assert_eq!(sections.iter().map(|section| section.groups.len()).collect::<Vec<_>>(), [4, 4]);
}

#[test]
fn the_ledgers_and_backlog_histories_of_release_0_11_0_are_read() {
    let sections = decode_without_loss(include_str!("../../../tests/data/released/65be96d1.state.json"));
    let groups = &sections[0].groups;
    let critical = groups.iter().filter(|(_, group)| group.was_critical() && group.recent_backlog.is_some());
    assert_eq!(critical.map(|(id, _)| id.raw()).collect::<Vec<_>>(), ["checkout-payments", "loyalty-points"]);
    assert_eq!(groups[&Name::new("search-indexer")].ledger.len(), 1);
}

#[test]
fn the_incidents_and_skipped_records_of_96762d89_are_read() {
    let sections = decode_without_loss(include_str!("../../../tests/data/released/96762d89.state.json"));
    let in_trouble = sections[0].groups.iter().filter(|(_, group)| group.incident.is_some());
    assert_eq!(in_trouble.map(|(id, _)| id.raw()).collect::<Vec<_>>(), ["billing", "mail-send", "scan-index"]);
    assert_eq!(sections[0].groups[&Name::new("mail-send")].ledger.len(), 1);
}

#[test]
fn the_capacities_and_limits_of_release_0_12_0_are_read() {
    let sections = decode_without_loss(include_str!("../../../tests/data/released/d4495af4.state.json"));
    let audit = &sections[0].groups[&Name::new("audit")];
    assert!(audit.was_critical() && audit.capacity.is_some() && audit.limit.is_some());
}

#[test]
fn the_repeated_rewinds_of_release_0_11_0_are_read() {
    let released = include_str!("../../../tests/data/released/7929b029.state.json");
    decode_without_loss(released);
    assert!(released.contains("repeated_rewinds"));
}

#[test]
fn the_incidents_and_promises_of_release_0_10_0_are_read() {
    let sections = decode_without_loss(include_str!("../../../tests/data/released/86d01158.state.json"));
    let in_trouble = sections[0].groups.iter().filter(|(_, group)| group.incident.is_some());
    assert_eq!(in_trouble.map(|(id, _)| id.raw()).collect::<Vec<_>>(), ["batch-cure", "ledger-dead", "mail-send"]);
}
