use std::path::{Component, Path};
use std::process::Command;

use proptest::prelude::*;

use super::*;

fn action(command: &[&str]) -> Result<UserAction, ActionError> {
    UserAction::new(Key::Function(2), "logs", &command.iter().map(|it| (*it).to_owned()).collect::<Vec<_>>())
}

fn arguments(command: &[&str], value: &str) -> Result<Vec<String>, Refusal> {
    action(command).unwrap().invocation(|_| Some(value.to_owned())).map(|it| it.arguments)
}

#[test]
fn names_and_addresses_are_accepted() {
    let names = ["pay-7d4b9-x2k", "_confluent-ksql-x", "prod.ledger:v2", "prüfung", "10.0.0.7", "::1", "fe80::1%eth0"];
    for name in names {
        let expected = [name.to_owned(), format!("--pod={name}"), "{.name}".to_owned()];
        assert_eq!(arguments(&["run", "{member}", "--pod={group}", "{{.name}}"], name).unwrap(), expected);
    }
}

#[test]
fn other_values_are_refused_by_name_and_only_where_they_are_used() {
    let of_kafka_go = "pay@pay-7d4b9 (github.com/segmentio/kafka-go)";
    for value in ["+!touch x;", "-F", "@args", "a b", "a/b", "a..b", ".x", "a=b", "$x", "x\n", "::1%$x", of_kafka_go] {
        let value_of = |placeholder| Some(if placeholder == Placeholder::ClientId { value } else { "pod" }.to_owned());
        let refused = action(&["vim", "-R", "log-{client-id}"]).unwrap().invocation(value_of);
        assert_eq!(refused, Err(Refusal::NotPlain("client-id", Name::new(value))));
        assert!(action(&["ssh", "{host}", "logs", "{member}"]).unwrap().invocation(value_of).is_ok());
    }
    assert_eq!(arguments(&["ssh", "{member}-x"], ""), Err(Refusal::NoValue("member")));
    assert_eq!(arguments(&["kubectl", "--context={profile}"], "eks/prod").unwrap(), ["--context=eks/prod"]);
}

#[test]
fn a_placeholder_is_never_the_command_of_a_shell() {
    let run = |line: &str| arguments(&line.split(',').collect::<Vec<_>>(), "reboot");
    for line in [
        "ssh,{host},{member}",
        "/usr/bin/ssh,-tp,22,-lme,{host},-t,{member} status",
        "ssh,{host},cd /;,bin/{member}",
        "bash,-ec,date | A=b {member}",
    ] {
        assert_eq!(run(line), Err(Refusal::AsCommand("member")), "{line}");
    }
    for line in [
        "ssh,-J,{member},-t,{host},journalctl,-fu,{group}",
        "sh,-c,NS={group} logs {member} 2>&1 | less",
        "sh,-c,logs $0,{member}",
        "sh,script,{member}",
    ] {
        assert!(run(line).is_ok(), "{line}");
    }
}

#[test]
fn slips_are_named() {
    let error = |command: &[&str]| action(command).unwrap_err().to_string();
    assert!(error(&["run", "{membr}"]).contains("did you mean member?"));
    assert!(error(&["run", "{member"]).contains("no partner"));
    assert!(error(&["kubectl logs {member}"]).contains("each argument"));
    assert!(error(&[]).contains("empty"));
}

/// Client ids and group names, of which many are plain, and many are one mark away from that.
fn names() -> impl Strategy<Value = Vec<String>> {
    let plain = prop::sample::select(vec!["pay", "7", "_", "-", ".", ":", "é", "x", "10.0.0.1", "::1"]);
    let piece = prop_oneof![
        6 => plain.prop_map(str::to_owned),
        2 => prop::char::range(' ', '~').prop_map(String::from),
        1 => any::<char>().prop_map(String::from),
    ];
    prop::collection::vec(prop::collection::vec(piece, 1..5).prop_map(|pieces| pieces.concat()), 200)
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(32))]

    #[test]
    fn an_accepted_value_only_names_something(names in names()) {
        let accepted = names.iter().filter_map(|name| arguments(&["run", "{client-id}"], name).ok()?.pop());
        let accepted: Vec<String> = accepted.collect();
        prop_assert!(!accepted.is_empty() && accepted.len() < names.len());
        for name in &accepted {
            // vim and less take `-` for an option and `+` for a command, vim opens URLs, and less expands `%` and `#`.
            prop_assert!(!name.starts_with(['-', '+', '%', '#']) && !name.contains("://"), "{}", name);
            prop_assert_eq!(Path::new(name).components().collect::<Vec<_>>(), [Component::Normal(name.as_ref())]);
        }
        // The file is there for a pattern to match.
        let folder = tempfile::tempdir().unwrap();
        std::fs::write(folder.path().join("pay"), "").unwrap();
        let script = format!("printf '%s\\n' {}", accepted.join(" "));
        let shell = Command::new("sh").args(["-c", &script]).current_dir(&folder).output().unwrap();
        prop_assert_eq!(String::from_utf8_lossy(&shell.stdout), accepted.join("\n") + "\n");
        prop_assert_eq!(folder.path().read_dir().unwrap().count(), 1);
    }
}
