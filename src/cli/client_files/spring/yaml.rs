//! Spring Boot's `application.yml`, as the entries of its twin `application.properties`.

use std::collections::HashMap;

use thiserror::Error;
use yaml_rust2::parser::{Event, Parser};
use yaml_rust2::scanner::TScalarStyle;

use crate::cli::client_files::java_properties::Entry;
use crate::cli::client_files::syntax::MAX_FILE_BYTES;

/// Real files are less than ten levels deep.
const MAX_DEPTH: usize = 32;
pub(super) const MAX_DOCUMENTS: usize = 50;
/// The number that Spring's own parser allows.
const MAX_ALIASES: usize = 50;
/// The size of all keys and values, with aliases written out. A few aliases of aliases could fill the memory.
const MAX_FLAT_BYTES: usize = 8 * MAX_FILE_BYTES as usize;

/// YAML forbids `@` at the start of a plain value, where Maven's `@project.version@` stands until the build replaces it.
/// This character, which is for private use, goes before each `@` while the file is parsed.
const SHIELD: char = '\u{e000}';

/// Why a file cannot be read. It never repeats a value, which may be a secret.
#[derive(Debug, Error, PartialEq, Eq)]
pub(in crate::cli::client_files) enum YamlError {
    #[error("line {0}: this is not YAML. Indent with spaces, and put a value with ': ' or ' #' in quotes")]
    Syntax(usize),
    #[error("line {0}: the file is nested more than {MAX_DEPTH} levels deep")]
    Depth(usize),
    #[error("line {0}: the file has more than {MAX_ALIASES} aliases, or one within its own anchor")]
    Aliases(usize),
    #[error("line {0}: written out, its keys and aliases would take more than {mib} MiB", mib = MAX_FLAT_BYTES >> 20)]
    Size(usize),
    #[error("line {0}: the file has more than {MAX_DOCUMENTS} documents")]
    Documents(usize),
}

/// The entries of a node, with keys that continue the node's own: ``, `.name` or `[0]`.
type Flat = Vec<Entry>;

/// Whether a file is Spring's YAML. In a properties file, no line ends at a key that begins so.
pub(super) fn is_yaml(text: &str, has_yaml_name: bool) -> bool {
    let mut keys = text.lines().filter_map(|line| line.split(" #").next()?.trim().split_once(':'));
    keys.any(|(key, value)| {
        let key = key.trim_matches(['"', '\'']);
        (key == "spring" || key == "spring.kafka" || has_yaml_name && key.starts_with("spring."))
            && (has_yaml_name || value.is_empty())
    })
}

/// The entries of each document.
pub(super) fn read(text: &str) -> Result<Vec<Flat>, YamlError> {
    let text = with_plain_spaces(text).replace('@', &format!("{SHIELD}@"));
    let mut reader = Reader { parser: Parser::new_from_str(&text), anchors: HashMap::new(), aliases: 0, bytes: 0 };
    let mut documents = Vec::new();
    loop {
        let entries = match reader.next()? {
            (Event::StreamEnd, _) => return Ok(documents),
            (Event::DocumentStart, line) if documents.len() == MAX_DOCUMENTS => return Err(YamlError::Documents(line)),
            (Event::StreamStart | Event::DocumentStart | Event::DocumentEnd | Event::Nothing, _) => continue,
            event => reader.node(event, 0)?,
        };
        let whole = |Entry { key, value, line }| Entry {
            key: key.trim_start_matches('.').to_owned(),
            value: value.replace(SHIELD, ""),
            line,
        };
        documents.push(entries.into_iter().map(whole).collect());
    }
}

/// A file that was copied from a wiki has no-break spaces in its indentation, or after a colon. To YAML they are text, so
/// that `protocol: SASL_SSL` would become a value of the key above it, and lagtop would connect without TLS.
fn with_plain_spaces(text: &str) -> String {
    let plain = |line: &str| {
        let after_key = line.split_once(':').map_or(line, |(_, value)| value);
        let (layout, value) = line.split_at(line.len() - after_key.trim_start().len());
        layout.replace('\u{a0}', " ") + value
    };
    text.split_inclusive('\n').map(plain).collect()
}

struct Reader<'a> {
    parser: Parser<std::str::Chars<'a>>,
    anchors: HashMap<usize, Flat>,
    aliases: usize,
    bytes: usize,
}

impl Reader<'_> {
    /// The next event, with its line.
    fn next(&mut self) -> Result<(Event, usize), YamlError> {
        let next = self.parser.next_token().map_err(|error| YamlError::Syntax(error.marker().line()))?;
        Ok((next.0, next.1.line()))
    }

    /// Reads the node that begins with this event.
    fn node(&mut self, (event, line): (Event, usize), depth: usize) -> Result<Flat, YamlError> {
        let (anchor, flat) = match event {
            _ if depth > MAX_DEPTH => return Err(YamlError::Depth(line)),
            Event::Alias(anchor) => {
                self.aliases += 1;
                let known = self.anchors.get(&anchor).filter(|_| self.aliases <= MAX_ALIASES);
                (0, known.ok_or(YamlError::Aliases(line))?.clone())
            }
            Event::Scalar(value, style, anchor, _) => {
                let is_null = style == TScalarStyle::Plain && ["~", "null", "Null", "NULL"].contains(&&*value);
                (anchor, vec![Entry { key: String::new(), value: if is_null { String::new() } else { value }, line }])
            }
            Event::SequenceStart(anchor, _) => (anchor, self.sequence(depth)?),
            Event::MappingStart(anchor, _) => (anchor, self.mapping(depth)?),
            _ => return Err(YamlError::Syntax(line)),
        };
        self.count(flat.iter().map(|entry| entry.key.len() + entry.value.len() + 1).sum(), line)?;
        if anchor > 0 {
            self.anchors.insert(anchor, flat.clone());
        }
        Ok(flat)
    }

    fn count(&mut self, bytes: usize, line: usize) -> Result<(), YamlError> {
        self.bytes = self.bytes.saturating_add(bytes);
        if self.bytes > MAX_FLAT_BYTES { Err(YamlError::Size(line)) } else { Ok(()) }
    }

    /// A list of texts is one value with commas, as Spring binds `bootstrap-servers` from either.
    fn sequence(&mut self, depth: usize) -> Result<Flat, YamlError> {
        let mut items = Vec::new();
        loop {
            match self.next()? {
                (Event::SequenceEnd, _) => break,
                event => items.push(self.node(event, depth + 1)?),
            }
        }
        if items.iter().flatten().all(|entry| entry.key.is_empty()) {
            let value = items.iter().flatten().map(|entry| entry.value.as_str()).collect::<Vec<_>>().join(",");
            return Ok(items
                .iter()
                .flatten()
                .next()
                .map(|first| Entry { value, ..first.clone() })
                .into_iter()
                .collect());
        }
        Ok(items.into_iter().enumerate().flat_map(|(index, item)| below(format!("[{index}]"), item)).collect())
    }

    fn mapping(&mut self, depth: usize) -> Result<Flat, YamlError> {
        let (mut merged, mut own) = (Flat::new(), Flat::new());
        loop {
            let (key, line) = match self.next()? {
                (Event::MappingEnd, _) => break,
                (Event::Scalar(key, ..), line) => (key, line),
                (_, line) => return Err(YamlError::Syntax(line)),
            };
            let event = self.next()?;
            let value = self.node(event, depth + 1)?;
            self.count(value.len().saturating_mul(key.len()), line)?;
            match key.as_str() {
                // Of several maps to merge, the first wins.
                "<<" => merged.extend(value.into_iter().rev().map(|entry| {
                    let key = entry
                        .key
                        .strip_prefix('[')
                        .and_then(|rest| rest.split_once(']'))
                        .filter(|(index, _)| index.parse::<usize>().is_ok());
                    Entry { key: key.map_or(&*entry.key, |(_, rest)| rest).to_owned(), ..entry.clone() }
                })),
                _ if key.starts_with('[') => own.extend(below(key, value)),
                _ => own.extend(below(format!(".{key}"), value)),
            }
        }
        // A later entry wins.
        Ok([merged, own].concat())
    }
}

fn below(key: String, node: Flat) -> impl Iterator<Item = Entry> {
    node.into_iter().map(move |entry| Entry { key: format!("{key}{}", entry.key), ..entry })
}
