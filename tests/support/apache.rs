//! Runs Apache's own command line tools and parses their tables.

use std::{collections::BTreeMap, path::PathBuf};

use serde_json::{Value, json};

use super::tool::Tool;

/// Apache's command that describes every group, as a separate process.
pub(crate) fn consumer_group_command(bootstrap: &str) -> std::process::Command {
    let mut command =
        super::jars::Java::get().plain_command("org.apache.kafka.tools.consumer.group.ConsumerGroupCommand");
    command.args(["--bootstrap-server", bootstrap, "--describe", "--all-groups"]);
    command
}

/// A row of a table, by column names. Cells are as printed, so an empty one is `-`.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Row(pub BTreeMap<String, String>);

impl Row {
    /// A cell; panics if the table has no such column.
    #[track_caller]
    pub(crate) fn text(&self, column: &str) -> &str {
        self.0.get(column).unwrap_or_else(|| panic!("no column {column} in {:?}", self.0))
    }

    /// A number, or `None` for `-`.
    #[track_caller]
    pub(crate) fn number(&self, column: &str) -> Option<i64> {
        match self.text(column) {
            "-" => None,
            text => Some(text.parse().unwrap_or_else(|_| panic!("{column} is {text:?}"))),
        }
    }

    /// Parses `t:0,2;u:1` into partitions, sorted.
    #[track_caller]
    pub(crate) fn partitions(&self, column: &str) -> Vec<(String, i32)> {
        let mut partitions = Vec::new();
        for part in self.text(column).split(';').filter(|part| !matches!(*part, "-" | "")) {
            let (topic, numbers) = part.rsplit_once(':').unwrap_or_else(|| panic!("{column} is {part:?}"));
            partitions.extend(numbers.split(',').map(|n| (topic.to_owned(), n.parse().expect("a partition"))));
        }
        partitions.sort();
        partitions
    }
}

/// The output of a tool.
#[derive(Debug)]
pub(crate) struct Printed {
    /// The rows of all its tables.
    pub rows: Vec<Row>,
    /// Standard output.
    pub out: String,
    /// Standard error.
    pub err: String,
    /// Exit code.
    pub code: i64,
}

/// A record of a coordinator log, as `DumpLogSegments` decodes it.
#[derive(Debug, Clone)]
pub(crate) struct LogRecord {
    pub offset: i64,
    /// Milliseconds.
    pub timestamp: i64,
    /// `{"type": "1", "data": {…}}`.
    pub key: Value,
    /// `{"version": "4", "data": {…}}`, or `None` for a tombstone.
    pub value: Option<Value>,
}

impl Tool {
    /// Runs `kafka-consumer-groups.sh`, for example with `--describe --group g --members --verbose`.
    pub(crate) fn consumer_groups(&self, args: &[&str]) -> Printed {
        self.apache("consumer_groups", args)
    }

    /// Runs `kafka-share-groups.sh`.
    pub(crate) fn share_groups(&self, args: &[&str]) -> Printed {
        self.apache("share_groups", args)
    }

    /// Runs `kafka-streams-groups.sh`.
    pub(crate) fn streams_groups(&self, args: &[&str]) -> Printed {
        self.apache("streams_groups", args)
    }

    /// Runs `kafka-transactions.sh`.
    pub(crate) fn transactions(&self, args: &[&str]) -> Printed {
        self.apache("transactions", args)
    }

    fn apache(&self, command: &str, args: &[&str]) -> Printed {
        let printed = self.call(command, json!({"args": args}));
        let out = printed["out"].as_str().expect("text").to_owned();
        Printed {
            rows: rows(&out),
            out,
            err: printed["err"].as_str().expect("text").to_owned(),
            code: printed["code"].as_i64().expect("a code"),
        }
    }

    /// The records in these segments of `__consumer_offsets` (see `Cluster::segments`). With
    /// `--share-group-state-decoder`, the segments are of `__share_group_state`.
    pub(crate) fn dump_log(&self, decoder: &str, segments: &[PathBuf]) -> Vec<LogRecord> {
        let files: Vec<_> = segments.iter().map(|file| file.display().to_string()).collect();
        let printed = self.call("dump_log", json!({"args": [decoder, "--files", files.join(",")]}));
        let out = printed["out"].as_str().expect("text");
        out.lines().filter(|line| line.starts_with("| offset: ")).filter_map(record).collect()
    }
}

/// Parses a record. Control records, and keys that the tool cannot decode, have no JSON and are skipped.
fn record(line: &str) -> Option<LogRecord> {
    let number = |name: &str| line.split_once(name)?.1.split(' ').next()?.parse().ok();
    let (key, value) = line.split_once(" key: ")?.1.split_once(" payload: ")?;
    Some(LogRecord {
        offset: number("| offset: ")?,
        timestamp: number(" CreateTime: ")?,
        key: serde_json::from_str(key).ok()?,
        value: serde_json::from_str(value).ok(),
    })
}

/// The rows of all tables in a text. A table begins with a line whose first word is GROUP, and ends with an empty line.
pub(crate) fn rows(text: &str) -> Vec<Row> {
    let mut rows = Vec::new();
    let mut columns = Vec::new();
    for line in text.lines() {
        let words = words(line);
        if words.first().is_some_and(|&(at, word)| at == 0 && word == "GROUP") {
            columns = words;
            // "COORDINATOR (ID)" is one column.
            columns.retain(|&(_, word)| word != "(ID)");
        } else if words.is_empty() {
            columns.clear();
        } else if !columns.is_empty() {
            let cells = cells(&columns, line, words);
            let names = columns.iter().map(|&(_, name)| name.to_owned());
            rows.push(Row(names.zip(cells.into_iter().map(str::to_owned)).collect()));
        }
    }
    rows
}

/// Splits a line into cells. Cells are aligned with the column titles, but a long one moves the next to the right. The
/// coordinator, the tasks of a streams member, client ids and member ids may contain spaces.
fn cells<'a>(columns: &[(usize, &str)], line: &'a str, words: Vec<(usize, &'a str)>) -> Vec<&'a str> {
    let extra = words.len().checked_sub(columns.len()).unwrap_or_else(|| panic!("cells are missing in {line:?}"));
    if extra == 0 {
        return words.into_iter().map(|(_, word)| word).collect();
    }
    let bytes = line.as_bytes();
    let begins = |at: usize| bytes.get(at).is_some_and(|&b| b != b' ') && (at == 0 || bytes[at - 1] == b' ');
    if line.is_ascii() && columns.iter().all(|&(at, _)| begins(at)) {
        let ends = columns.iter().skip(1).map(|&(at, _)| at).chain([line.len()]);
        return columns.iter().zip(ends).map(|(&(at, _), end)| line[at..end].trim_end()).collect();
    }
    let wide = ["ASSIGNMENTS", "COORDINATOR", "CLIENT-ID"];
    let wide = wide.iter().find_map(|name| columns.iter().position(|&(_, column)| column == *name));
    let wide = wide.unwrap_or_else(|| panic!("too many cells in {line:?}"));
    let (start, _) = words[wide];
    let (last, word) = words[wide + extra];
    let joined = &line[start..last + word.len()];
    let before = words[..wide].iter().map(|&(_, word)| word);
    before.chain([joined]).chain(words[wide + extra + 1..].iter().map(|&(_, word)| word)).collect()
}

/// Words with their positions.
fn words(line: &str) -> Vec<(usize, &str)> {
    let start = line.as_ptr() as usize;
    line.split(' ').filter(|word| !word.is_empty()).map(|word| (word.as_ptr() as usize - start, word)).collect()
}

impl super::Cluster {
    /// Runs a command line that lagtop printed, split into words as a shell would.
    #[track_caller]
    pub(crate) fn as_printed(&self, command: &str) -> Printed {
        let words = shlex::split(command).expect("a command line");
        let words: Vec<&str> = words.iter().map(String::as_str).collect();
        // The tool process puts the same two arguments first.
        assert_eq!(words[1..3], ["--bootstrap-server", &self.bootstrap()]);
        match words[0] {
            "kafka-consumer-groups.sh" => self.consumer_groups(&words[3..]),
            "kafka-transactions.sh" => self.transactions(&words[3..]),
            other => panic!("{other} is not one of Apache's tools"),
        }
    }
}
