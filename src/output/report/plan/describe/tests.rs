use super::*;

const WHOLE: &str = include_str!("../../../../../tests/data/pastes/whole.txt");
const RPK: &str = include_str!("../../../../../tests/data/pastes/rpk.txt");
const STREAMS: &str = include_str!("../../../../../tests/data/pastes/streams.txt");

fn saved(text: &str) -> Result<Saved, DescribeError> {
    let mut groups = read(text)?;
    assert_eq!(groups.len(), 1, "{text}");
    let (id, group) = groups.pop_first().unwrap();
    group.into_saved(id, 0)
}

fn input(text: &str) -> Result<GroupInput, DescribeError> {
    Ok(saved(text)?.basis.input)
}

fn each_line(text: &str, change: impl Fn(&str) -> String) -> String {
    text.lines().map(|line| change(line) + "\n").collect()
}

/// The text as a terminal of this width shows it.
fn wrapped(text: &str, width: usize) -> String {
    let pieces = |line: &str| line.as_bytes().chunks(width).map(String::from_utf8_lossy).collect::<Vec<_>>().join("\n");
    each_line(text, pieces)
}

/// The text as a mail program breaks it, between words.
fn filled(text: &str, width: usize) -> String {
    each_line(text, |line| {
        let mut lines = vec![String::new()];
        for word in line.split_inclusive(' ') {
            let last = lines.last_mut().unwrap();
            if word != " " && last.len() + word.trim_end().len() > width {
                lines.push(word.to_owned());
            } else {
                last.push_str(word);
            }
        }
        lines.join("\n")
    })
}

#[test]
fn a_wrapped_table_is_joined() {
    let clean = input(WHOLE).unwrap();
    assert_eq!((clean.members.len(), clean.topics[0].lags[1]), (3, 80_000));
    for width in [80, 100, 120, 132, 160, 200] {
        let text = wrapped(WHOLE, width);
        for text in [each_line(&text, |line| format!("> {line}")), format!("$ describe\n{text}$ exit\n"), text] {
            assert_eq!(input(&text).as_ref(), Ok(&clean), "{text}");
        }
    }
}

#[test]
fn a_wrapped_or_cut_table_is_never_misread() {
    for table in [WHOLE, RPK] {
        let clean = input(table).unwrap();
        for width in 30..230 {
            let cut = each_line(table, |line| line.chars().take(width).collect());
            for text in [wrapped(table, width), filled(table, width), cut] {
                assert!(input(&text).is_err() || input(&text).as_ref() == Ok(&clean), "{width}:\n{text}");
            }
        }
    }
    assert_eq!(input(&each_line(WHOLE, |line| line[..120].to_owned())), Err(DescribeError::Cut(2)));
    assert_eq!(input(&wrapped(WHOLE, 120).replacen("91000 ", "9100  ", 1)), Err(DescribeError::Wrapped(3)));
}

#[test]
fn fences_colours_and_bars_are_no_part_of_the_table() {
    let table = WHOLE.trim_end();
    let markdown = each_line(WHOLE, |line| format!("| {} |", line.split_whitespace().collect::<Vec<_>>().join(" | ")));
    for text in [
        format!("{{noformat}}{table}{{noformat}}"),
        format!("{{code:bash}}{table}{{code}}"),
        format!("```{table}```"),
        format!("<pre><code>{table}</code></pre>"),
        each_line(WHOLE, |line| format!("\x1b[1m{}\x1b[0m", line.replace("orders", "\x1b[01;31m\x1b[Korders\x1b[m"))),
        each_line(WHOLE, |line| format!("    {line}")),
        markdown.replacen('\n', "\n|---|---|\n", 1),
    ] {
        assert_eq!(saved(&text), saved(WHOLE), "{text}");
    }
}

#[test]
fn an_old_tool_has_no_group_column_and_no_blank_before_the_host() {
    let old = each_line(WHOLE, |line| line[25..].replace(" /127", "/127"));
    assert_eq!(input(&old), input(WHOLE));
    assert!(read(&old).unwrap()["table-1"].is_unnamed);
    let with_command = format!("[root@k1 ~]# kafka-consumer-groups.sh --describe --group pay\n\n{old}");
    assert_eq!(saved(&with_command).unwrap().group.raw(), "pay");
    assert_eq!(read(&format!("{old}{old}")).unwrap().len(), 2, "they may be two groups");
}

#[test]
fn a_table_without_members_needs_their_number() {
    let offsets = each_line(WHOLE, |line| line[..99].to_owned());
    assert!(matches!(saved(&offsets), Err(DescribeError::NoMembers(_))));
    let (id, group) = read(&offsets).unwrap().pop_first().unwrap();
    let planned = group.into_saved(id, 2).unwrap().basis.input;
    assert_eq!((planned.members.len(), planned.topics), (2, input(WHOLE).unwrap().topics));
}

#[test]
fn rpk_names_the_group_its_assignor_and_its_idle_members() {
    let text = RPK.replace("MEMBERS      2", "MEMBERS      3")
        + "events  4          -               5                 25              20\n";
    let Saved { group, basis, .. } = saved(&text).unwrap();
    assert_eq!((group.raw(), basis.assignor), ("billing", Some("range".into())));
    let owned: Vec<usize> = basis.input.members.iter().map(|member| member.owned.len()).collect();
    assert_eq!((owned, &basis.input.topics[0].lags), (vec![0, 2, 2], &vec![9000, 8000, 10, 20, 20]));
    assert_eq!(basis.uncommitted, [(TopicPartition { topic: 0, partition: 4 }, 20)]);
    assert_eq!(read(&format!("{RPK}\n{}", RPK.replace("billing", "audit"))).unwrap().len(), 2);
}

#[test]
fn a_streams_application_gets_no_plan() {
    assert!(saved(STREAMS).unwrap().basis.assigns_tasks());
    assert!(!saved(WHOLE).unwrap().basis.assigns_tasks());
}

#[test]
fn of_two_looks_at_a_group_the_last_one_counts() {
    let later = WHOLE.replace("d95bafc8", "00000000");
    assert_eq!(input(&format!("{WHOLE}\n{later}")), input(&later));
}

#[test]
fn too_many_lines_are_refused_unread() {
    assert_eq!(read(&"x\n".repeat(1_100_001)).unwrap_err(), DescribeError::TooLarge);
}

#[test]
fn the_member_id_of_a_static_member_shows_that_its_client_id_is_the_default_of_java() {
    let program = |member: &str| {
        let text = format!(
            "GROUP TOPIC PARTITION CURRENT-OFFSET LOG-END-OFFSET LAG CONSUMER-ID HOST CLIENT-ID\n\
             pay t 0 1 5 4 {member}-0b9e3c52-5f0a-4b53-9d56-0d6f4f2f7a11 /10.0.0.1 consumer-pay-blue\n"
        );
        read(&text).unwrap()["pay"].program()
    };
    assert_eq!([program("blue"), program("consumer-pay-blue")], [Some(Program::JAVA), None]);
}

#[test]
fn a_sorted_table_reads_like_the_table() {
    let (header, rows) = WHOLE.trim().split_once('\n').unwrap();
    let mut rows: Vec<&str> = rows.lines().collect();
    rows.sort_unstable();
    for place in [1, rows.len()] {
        let lines = [&["$ describe | sort"], &rows[..place], &[header, header], &rows[place..]].concat();
        assert_eq!(input(&lines.join("\n")).unwrap(), input(WHOLE).unwrap(), "header at {place}");
    }
}
