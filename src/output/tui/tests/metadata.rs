//! Tests of the metadata page.

use super::*;

#[test]
fn metadata_of_a_group() {
    let metadata = |size, keys: &str| {
        let mut bench = Bench::with(incident::metadata_view(), size);
        bench.state.groups.select_key(&Name::new("orders-enrich"));
        bench.press(keys);
        bench
    };
    for (width, height) in SIZES {
        let size = (width, height);
        insta::assert_snapshot!(format!("metadata_{width}x{height}"), metadata(size, "m").text());
    }
    insta::assert_snapshot!("metadata_feed_80x24", metadata((80, 24), "mm").text());
    insta::assert_snapshot!("metadata_feed_120x40", metadata((120, 40), "mm").text());
    insta::assert_snapshot!("metadata_marks_120x40", metadata((120, 40), "").text());
    let bench = metadata((120, 40), "mmm");
    assert_eq!(bench.state.page, None);
}

#[test]
fn a_change_is_tried_before_it_is_made() {
    for (width, height) in [(80, 24), (120, 40)] {
        let mut bench = Bench::with(incident::metadata_view(), (width, height));
        bench.press("mi");
        bench.go("partitions:payments=+2 rack:1=eu-1c\n");
        insta::assert_snapshot!(format!("metadata_what_if_{width}x{height}"), bench.text());
    }
    let mut bench = Bench::with(incident::metadata_view(), (120, 40));
    bench.press("i");
    assert!(bench.text().contains("what-if unregister:BROKER"), "{}", bench.text());
    bench.go("unreg\n");
    assert!(bench.text().contains(":what-if unregister:"), "a form was chosen: {}", bench.text());
    bench.key(Key::Esc);
    bench.go("ipaym\t");
    assert!(bench.text().contains(":what-if partitions:payments=+1"), "a real topic: {}", bench.text());
    bench.key(Key::Esc);
    bench.go("ipartitions:none=+1\n");
    assert!(bench.text().contains("no topic none"), "{}", bench.text());
    bench.go("irack:x=1\n");
    assert!(bench.text().contains("write rack:BROKER=RACK"), "{}", bench.text());
    assert_eq!(bench.state.page, None);
}

#[test]
fn enter_lists_the_groups_of_a_topic() {
    let mut bench = Bench::with(incident::metadata_view(), (120, 40));
    bench.state.groups.select_key(&Name::new("orders-enrich"));
    bench.go("m\n");
    assert_eq!((bench.state.page.as_ref(), bench.state.filter().text()), (None, "topic=orders"));
    // With several topics, the palette asks which.
    bench.go("mm\n");
    assert!(bench.text().contains("topic payments"), "{}", bench.text());
    bench.go("pay\n");
    assert_eq!(bench.state.filter().text(), "topic=payments");
}

#[test]
fn looking_at_a_change_does_not_erase_its_highlight() {
    let mut bench = Bench::with(incident::metadata_view(), (120, 40));
    let marks = |bench: &Bench| bench.lines().iter().filter(|line| line.contains("hash changed 22:")).count();
    let before = marks(&bench);
    assert!(before > 1, "{}", bench.text());
    bench.state.groups.select_key(&Name::new("orders-enrich"));
    bench.press("m");
    bench.key(Key::Esc);
    assert_eq!(marks(&bench), before);
    bench.press("mm");
    bench.key(Key::Esc);
    assert_eq!(marks(&bench), before);
}

#[test]
fn the_stored_hashes_of_the_fixture_are_those_of_its_topics() {
    let view = incident::metadata_view();
    let metadata = &view.group(&Name::new("orders-enrich")).unwrap().metadata;
    let hashes: Vec<_> = metadata.changes.iter().rev().filter_map(|outcome| outcome.change.hash).collect();
    let group = |hash: i64| {
        let topic = Name::new("orders");
        crate::metadata::group_hash([(&topic, hash)])
    };
    assert_eq!((group(hashes[0].0), group(hashes[0].1)), (incident::OLD_HASH, incident::NEW_HASH));
}
