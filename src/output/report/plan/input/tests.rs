use super::*;

fn saved() -> Saved {
    let tp = |topic, partition| TopicPartition { topic, partition };
    let mut input = GroupInput::default();
    let (a, b) = (input.rack("a"), input.rack("b"));
    input.topics = vec![
        TopicInput {
            name: "t".into(),
            id: Some(Uuid::from_u128(7)),
            partitions: Some(2),
            racks: vec![vec![a], vec![a, b]],
            lags: vec![5, 70],
        },
        TopicInput { name: "gone".into(), ..TopicInput::default() },
    ];
    let member = |id: &str, owned| MemberInput { id: id.into(), topics: vec![1, 0], owned, ..MemberInput::default() };
    input.members = vec![member("\x1bm", vec![tp(0, 0), tp(0, 1)]), member("n", Vec::new())];
    input.members[0].instance_id = Some("i".into());
    input.members[1].rack = Some(b);
    input.members[1].generation = Some(4);
    input.departed = vec![FormerMember { id: "d".into(), owned: vec![tp(0, 1)] }];
    let pace = Pace {
        partition_speed: Some(12.5),
        written: vec![vec![Some(0.125), None], Vec::new()],
        consumed: vec![vec![None, Some(2.5)]],
        backlog: vec![vec![0, 70], Vec::new()],
        unknown_lags: vec![tp(0, 1)],
        capacity: BTreeMap::from([("n".into(), 12.345)]),
        rebalance: Some(Duration::from_millis(1500)),
        none: None,
    };
    let basis = Basis {
        protocol: Some(Protocol::Classic),
        assignor: Some("range".into()),
        input,
        pace,
        uncommitted: vec![(tp(0, 0), 500)],
        reset: Reset::Earliest,
        assumptions: vec!["something".into()],
    };
    let (group, kind, taken_at) = ("g".into(), "classic".into(), Some("now".into()));
    Saved { group, kind, taken_at, simulated: true, basis, metadata: None }
}

#[test]
fn what_is_written_is_read_again() {
    let saved = saved();
    let text = serde_json::to_string(&Input::of(&saved)).unwrap();
    assert_eq!(Saved::read(&text).unwrap().0, saved);
    assert_eq!(Saved::read(&format!("{{\"more\": 1, \"input\": {text}}}")).unwrap().0, saved);
}

#[test]
fn what_contradicts_itself_is_named() {
    let text = serde_json::to_string(&Input::of(&saved())).unwrap();
    let said = |from: &str, to: &str| {
        let changed = text.replace(from, to);
        assert_ne!(changed, text, "{from}");
        Saved::read(&changed).unwrap_err().to_string()
    };
    assert!(said("\"schema\":1", "\"schema\":2").contains("schema is 2"));
    assert!(said("\"lag\":[5,70]", "\"lag\":[5]").contains("`backlog` has 2 entries for 1 partitions"));
    assert!(said("\"topic\":\"gone\"", "\"topic\":\"t\"").contains("topic t appears twice"));
    assert!(said("[\"gone\",\"t\"]", "[\"other\"]").contains("names topic other"));
    assert!(said("[\"gone\",\"t\"]", "[\"t\",\"t\"]").contains("appears twice"));
    assert!(said("\"member\":\"n\"", "\"member\":\"\\u001bm\"").contains("member \\x1bm appears twice"));
    assert!(Saved::read("[]").is_err() && Saved::read("").is_err() && Saved::read("{}").is_err());
}

/// Puts `evil` in front of every text in a file, except for ids and the keys that serde knows.
fn spoil(value: &mut serde_json::Value, evil: &str) {
    use serde_json::Value;
    match value {
        Value::String(text) if Uuid::parse_str(text).is_err() => text.insert_str(0, evil),
        Value::Array(list) => list.iter_mut().for_each(|element| spoil(element, evil)),
        Value::Object(fields) => {
            // A word from a list, so another one is refused.
            for (key, field) in fields.iter_mut().filter(|(key, _)| *key != "assume_reset") {
                match field {
                    Value::Object(owned) if key == "owned" => {
                        *owned = std::mem::take(owned).into_iter().map(|(k, v)| (format!("{evil}{k}"), v)).collect();
                    }
                    other => spoil(other, evil),
                }
            }
        }
        _ => {}
    }
}

proptest::proptest! {
    #[test]
    fn no_text_of_a_file_is_printed_raw(evil in "[\\x00-\\x1f\\x7f-\\u{9f}\\u{200b}\\u{202a}-\\u{202e}\\u{2066}-\\u{2069}a<\\[`|]{1,8}") {
        use crate::output::report::plan::{PlanFormat, PlanReport};
        let mut value = serde_json::to_value(Input::of(&saved())).unwrap();
        spoil(&mut value, &evil);
        let (saved, members) = Saved::read(&value.to_string()).unwrap();
        let question = crate::diagnosis::plan::Question::of(crate::assign::Assignor::LagBalanced);
        let report = PlanReport::of(&saved, members, &question).unwrap();
        for format in [PlanFormat::Table, PlanFormat::Markdown, PlanFormat::Json, PlanFormat::Properties] {
            let text = report.print(format).unwrap();
            for line in text.lines() {
                proptest::prop_assert_eq!(line, crate::model::name::safe(line));
            }
        }
        let markdown = report.print(PlanFormat::Markdown).unwrap();
        let unescaped = markdown.replace("\\<", "").replace("\\[", "");
        proptest::prop_assert!(!unescaped.contains('<') && !unescaped.contains('['), "{}", markdown);
    }
}

#[test]
fn an_error_that_repeats_the_file_is_safe() {
    let text = serde_json::to_string(&Input::of(&saved())).unwrap();
    let text = text.replace("\"simulated\":true", "\"simulated\":\"\\u001b[2J\"");
    let said = Saved::read(&text).unwrap_err().to_string();
    assert!(said.contains("[2J") && !said.contains('\x1b'), "{said}");
}
