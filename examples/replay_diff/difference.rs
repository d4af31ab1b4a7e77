//! What differs between two JSON snapshots of the same poll.

use std::collections::BTreeSet;

use serde_json::Value;

/// The most figures that a line names.
const NAMED: usize = 3;

/// One line for each group that differs, and one for the rest of the snapshot. A field that only the new one has is no
/// difference.
pub(crate) fn between(old: &Value, new: &Value) -> Vec<String> {
    let groups = |snapshot: &Value| snapshot["groups"].as_array().cloned().unwrap_or_default();
    let (old_groups, new_groups) = (groups(old), groups(new));
    let ids: BTreeSet<&str> = old_groups.iter().chain(&new_groups).filter_map(|it| it["group"].as_str()).collect();
    let of_groups = ids.into_iter().filter_map(|id| {
        let [old, new] = [&old_groups, &new_groups].map(|all| all.iter().find(|it| it["group"] == id));
        describe(id, old.unwrap_or(&Value::Null), new.unwrap_or(&Value::Null), &["verdict", "severity", "advice"])
    });
    of_groups.chain(describe("(cluster)", old, new, &["groups", "lagtop"])).collect()
}

/// The verdict, severity and remedies if they differ, and the first figures outside the fields `apart`.
fn describe(subject: &str, old: &Value, new: &Value, apart: &[&str]) -> Option<String> {
    let mut parts = Vec::new();
    for field in ["verdict", "severity"] {
        changes(field, &old[field], &new[field], &mut parts);
    }
    let [before, after] = [old, new].map(|group| {
        let advice = group["advice"].as_array().into_iter().flatten();
        advice.filter_map(|advice| advice["remedy"].as_str()).collect::<Vec<_>>().join(",")
    });
    let mut figures = Vec::new();
    if before == after {
        changes("advice", &old["advice"], &new["advice"], &mut figures);
    } else {
        parts.push(format!("advice [{before}] -> [{after}]"));
    }
    for (field, value) in old.as_object().into_iter().flatten().filter(|(field, _)| !apart.contains(&field.as_str())) {
        changes(field, value, &new[field], &mut figures);
    }
    let more = figures.len().saturating_sub(NAMED);
    parts.extend(figures.into_iter().take(NAMED).chain((more > 0).then(|| format!("{more} more"))));
    (!parts.is_empty()).then(|| format!("{subject}: {}", parts.join("; ")))
}

fn changes(path: &str, old: &Value, new: &Value, out: &mut Vec<String>) {
    match (old, new) {
        _ if old == new => {}
        (Value::Object(fields), Value::Object(_)) => {
            fields.iter().for_each(|(field, value)| changes(&format!("{path}.{field}"), value, &new[field], out));
        }
        (Value::Array(old), Value::Array(new)) if old.len() == new.len() => {
            for (index, (old, new)) in old.iter().zip(new).enumerate() {
                changes(&format!("{path}[{index}]"), old, new, out);
            }
        }
        (Value::Array(old), Value::Array(new)) => out.push(format!("{path} has {} -> {}", old.len(), new.len())),
        _ => out.push(format!("{path} {old} -> {new}")),
    }
}

#[test]
fn a_changed_value_is_listed_and_a_new_field_is_not() {
    use serde_json::json;

    let snapshot = |group: Value| json!({ "complete": true, "groups": [group] });
    let old = snapshot(json!({ "group": "g", "verdict": "OK", "advice": [], "members": [{ "lag": 1 }] }));
    let extended = json!({ "group": "g", "verdict": "OK", "advice": [], "members": [{ "lag": 1, "new": 2 }] });
    assert_eq!(between(&old, &snapshot(extended)), [""; 0]);
    let changed =
        json!({ "group": "g", "verdict": "LAGGING", "advice": [{ "remedy": "r" }], "members": [{ "lag": 2 }] });
    let expected = r#"g: verdict "OK" -> "LAGGING"; advice [] -> [r]; members[0].lag 1 -> 2"#;
    assert_eq!(between(&old, &snapshot(changed)), [expected]);
    assert_eq!(between(&old, &json!({ "complete": false, "groups": [] })).len(), 2, "the group, and the cluster");
}
