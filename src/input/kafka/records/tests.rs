//! Properties of the record decoders. The Java test vectors run in tests/offline/oracle.

use proptest::prelude::*;

use super::*;

/// Results of `Utils.abs(group.hashCode()) % n` on a JVM. Two of the hashes are `Integer.MIN_VALUE`.
#[test]
fn partitions_are_those_of_java() {
    let of_java = [
        ("", 0, 0),
        ("my-group", 12, 1),
        ("grüppe", 12, 3),
        ("组🦀", 24, 3),
        ("polygenelubricants", 0, 0),
        ("DESIGNING WORKHOUSES", 0, 0),
        ("connect-sink-42", 17, 5),
    ];
    for (group, of_50, of_7) in of_java {
        assert_eq!((partition_of(group, 50), partition_of(group, 7)), (Some(of_50), Some(of_7)), "{group}");
    }
    assert_eq!(partition_of("any", 0), None);
}

#[test]
fn unknown_types_and_versions_are_not_errors() {
    assert_eq!(Key::decode(&[0, 9, 1, 2]), Ok(Key::Unknown { record_type: 9 }));
    let key = Key::decode(&[0, 3, 0, 1, b'g']).unwrap();
    assert_eq!(key.group_id(), Some(&Name::new("g")));
    assert_eq!(peek_group(&[0, 3, 0, 1, b'g']).as_deref(), Ok("g"));
    for (version, bytes) in [(1, [0, 1]), (-1, [0xff, 0xff])] {
        let unknown = Value::Unknown { record_type: 3, version };
        assert_eq!(Value::decode(&key, Some(&bytes)), Ok(Some(Decoded { value: unknown, unknown_tags: 0 })));
    }
    assert_eq!(Value::decode(&key, None), Ok(None));
    assert!(Value::decode(&key, Some(&[])).is_err());
}

/// A group record in version 3 with two members, each after `prefix`.
fn classic_group(prefix: &[u8]) -> Result<Value, DecodeError> {
    let string = |text: &str| [&(text.len() as i16).to_be_bytes(), text.as_bytes()].concat();
    let head = [vec![0, 3], string("consumer"), vec![0, 0, 0, 9], string("range"), string("pay-1"), vec![0; 8]];
    let member = |id: &str| {
        let timeouts = [300_000_i32, 45_000].map(i32::to_be_bytes).concat();
        let protocol = vec![0, 0, 0, 1, 7, 0, 0, 0, 2, 8, 9];
        [prefix.to_vec(), string(id), vec![255, 255], string("pay"), string("10.0.0.7"), timeouts, protocol].concat()
    };
    let value = [head.concat(), vec![0, 0, 0, 2], member("pay-1"), member("pay-2")].concat();
    let key = Key::GroupMetadata(GroupKey { group: "g".into() });
    Ok(Value::decode(&key, Some(&value))?.unwrap().value)
}

#[test]
fn redpandas_group_record_has_the_same_members_as_kafkas() {
    let Ok(Value::GroupMetadata(group)) = classic_group(&[0, 3]) else { panic!("not decoded") };
    let members: Vec<_> = group.members.iter().map(|member| (member.member_id.raw(), member.session_timeout)).collect();
    assert_eq!(members, [("pay-1", 45_000), ("pay-2", 45_000)]);
    assert_eq!(classic_group(&[]), Ok(Value::GroupMetadata(group)));
    assert!(classic_group(&[0, 4]).is_err(), "a later version of a member may have other fields");
}

#[test]
fn names_keep_their_raw_text_and_print_escaped() {
    let key = Key::decode(b"\0\x02\0\x05a\x1b[2J").unwrap();
    let group = key.group_id().unwrap();
    assert_eq!(group.raw(), "a\x1b[2J");
    assert_eq!(group.to_string(), "a\\x1b[2J");
    let key = Key::decode(b"\0\x02\0\x02a\xff").unwrap();
    assert_eq!(key.group_id().unwrap().raw(), "a\u{fffd}");
}

/// A key of any type, and bytes for its value, mostly with a known version.
fn record() -> impl Strategy<Value = (Vec<u8>, Vec<u8>)> {
    // Three out of four bytes are small or -1, so that lengths and counts are often plausible.
    let byte = |b: u8| [b, b % 4, b % 12, (b % 3).wrapping_sub(1)][usize::from(b / 64)];
    let rest = move || prop::collection::vec(any::<u8>().prop_map(byte), 0..120);
    (0u8..26, rest(), 0u8..6, rest())
        .prop_map(|(kind, key, version, value)| ([&[0, kind], &key[..]].concat(), [&[0, version], &value[..]].concat()))
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(512))]

    #[test]
    fn random_bytes_never_panic((key, value) in record()) {
        let _ = peek_group(&key);
        if let Ok(key) = Key::decode(&key) {
            let _ = Value::decode(&key, Some(&value));
        }
        if let Ok(key) = share_state::Key::decode(&key) {
            let _ = share_state::Value::decode(&key, Some(&value));
        }
        let _ = consumer_protocol::Subscription::decode(&value);
        let _ = consumer_protocol::Assignment::decode(&value);
        let _ = consumer_protocol::cooperative_sticky_generation(&value);
    }

    #[test]
    fn what_is_read_whole_is_an_error_when_cut((key, value) in record()) {
        let Ok(key) = Key::decode(&key) else { return Ok(()) };
        let Ok(Some(whole)) = Value::decode(&key, Some(&value)) else { return Ok(()) };
        // Trailing bytes are allowed, so look for the end: if a cut is an error, every shorter cut is one, too.
        let mut broken = false;
        for end in (0..value.len()).rev() {
            match Value::decode(&key, Some(&value[..end])) {
                Ok(read) => prop_assert!(!broken && read.as_ref() == Some(&whole)),
                Err(_) => broken = true,
            }
        }
        prop_assert!(broken);
    }
}

/// Test vectors from the Java classes. See tests/vectors/share_state/README.md.
#[test]
fn share_state_reads_what_java_wrote() {
    let mut records = 0;
    for line in include_str!("../../../../tests/vectors/share_state/share_state.jsonl").lines() {
        let case: serde_json::Value = serde_json::from_str(line).unwrap();
        let bytes = |field: &str| case[field].as_str().map(unhex);
        let key_bytes = bytes("key_hex").unwrap();
        let key = share_state::Key::decode(&key_bytes).unwrap();
        let (share_state::Key::ShareSnapshot(id) | share_state::Key::ShareUpdate(id)) = &key else { panic!("{line}") };
        assert_eq!(format!("{key:?}").split('(').next(), case["type"].as_str(), "{line}");
        assert_eq!(id.group.raw(), case["key"]["groupId"], "{line}");
        assert_eq!(id.topic_id.to_string(), case["topic_id"], "{line}");
        assert_eq!(id.partition, case["key"]["partition"], "{line}");
        let value_bytes = bytes("value_hex");
        let read = share_state::Value::decode(&key, value_bytes.as_deref()).unwrap();
        if let Some(read) = &read {
            let mut expected = case["value"].clone();
            // Kafka's -1, whether written or left out, is our null.
            for field in ["startOffset", "deliveryCompleteCount"] {
                if expected[field] == -1 || expected[field].is_null() {
                    expected[field] = serde_json::Value::Null;
                }
            }
            assert_eq!(serde_json::to_value(&read.value).unwrap(), expected, "{line}");
            assert_eq!(read.unknown_tags, case["unknown_tags"].as_u64().map_or(0, |n| n as usize), "{line}");
        } else {
            assert!(case["value"].is_null(), "{line}");
        }
        for end in 0..key_bytes.len() {
            assert!(share_state::Key::decode(&key_bytes[..end]).is_err(), "{line}");
        }
        let value_bytes = value_bytes.unwrap_or_default();
        for end in 0..value_bytes.len() {
            assert!(share_state::Value::decode(&key, Some(&value_bytes[..end])).is_err(), "{line}");
        }
        records += 1;
    }
    assert!(records >= 200, "only {records} vectors");
}

fn unhex(hex: &str) -> Vec<u8> {
    hex.as_bytes().chunks(2).map(|pair| u8::from_str_radix(str::from_utf8(pair).unwrap(), 16).unwrap()).collect()
}
