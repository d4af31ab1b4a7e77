//! The rows of the tables in a paste. A table is read by its header, whichever tool or version printed it.

use std::collections::BTreeMap;

use super::DescribeError;
use crate::assign::client::without_uuid;
use crate::model::Name;

/// The titles that a table can begin with.
const FIRST_TITLES: [&str; 4] = ["GROUP", "TOPIC", MEMBER, "COORDINATOR"];
/// Each kind of table has one of these columns, with a number in each row: offsets, members, state.
const KEY_TITLES: [&str; 3] = ["PARTITION", "#PARTITIONS", "#MEMBERS"];
pub(super) const MEMBER: &str = "CONSUMER-ID";
/// What chats, tickets and web pages put around a table.
const FENCES: [&str; 7] = ["{noformat}", "{code}", "<pre>", "<code>", "</code>", "</pre>", "~~~"];

/// A line of the paste, without what copying added to it.
pub(super) struct Line {
    number: usize,
    text: String,
}

/// A part of a paste.
pub(super) enum Item {
    /// The header of a table with a row for each partition.
    OffsetsHeader,
    Row(Row),
    /// A line that is no row: a prompt, a warning, or a line of rpk's summary.
    Text(String),
}

/// The cells of a line by title, without those that are empty or `-`.
pub(super) struct Row {
    line: usize,
    cells: BTreeMap<String, String>,
}

impl Row {
    pub(super) fn has(&self, column: &str) -> bool {
        self.cells.contains_key(column)
    }

    pub(super) fn name(&self, column: &str) -> Option<Name> {
        self.cells.get(column).map(Name::new)
    }

    pub(super) fn number<T: std::str::FromStr>(&self, column: &'static str) -> Result<Option<T>, DescribeError> {
        let error = |cell: &String| DescribeError::NotANumber { line: self.line, column, cell: Name::new(cell) };
        self.cells.get(column).map(|cell| cell.parse().map_err(|_| error(cell))).transpose()
    }
}

/// The headers, rows and other lines of a paste, in order.
pub(super) fn read(text: &str) -> Result<Vec<Item>, DescribeError> {
    let lines = (1..).zip(text.lines().flat_map(|line| line.split('\r')));
    let lines = lines.map(|(number, text)| Line { number, text: cleaned(text) });
    let mut lines: Vec<Line> = lines.filter(|line| !line.text.is_empty()).collect();
    remove_inner_bars(&mut lines);
    restore_sorted_header(&mut lines);
    let mut items = Vec::new();
    for block in lines.chunk_by(|before, line| !begins_header(&line.text) || is_titles(&before.text)) {
        match Table::of(block)? {
            Some(table) => table.read(&mut items)?,
            None => items.extend(block.iter().map(|line| Item::Text(line.text.clone()))),
        }
    }
    Ok(items)
}

/// The line without colours, quote marks, fences and the bars of a Markdown table. Its indentation stays.
fn cleaned(line: &str) -> String {
    let plain = anstream::adapter::strip_str(line).to_string();
    let mut text = plain.as_str();
    while let Some(quoted) = text.trim_start().strip_prefix('>') {
        text = quoted.strip_prefix(' ').unwrap_or(quoted);
    }
    for fence in FENCES {
        text = text.trim_end().trim_start_matches(fence).trim_end_matches(fence);
    }
    // Jira's fence may name a language: `{code:java}`.
    let text = text.strip_prefix("{code:").and_then(|rest| rest.split_once('}')).map_or(text, |(_, rest)| rest);
    let text = text.trim_matches('`');
    if text.starts_with('|') { text.replace('|', " ").trim_end().to_owned() } else { text.trim_end().to_owned() }
}

/// Removes the bars of Markdown tables that have no outer ones. A name may contain bars too, so the header decides.
fn remove_inner_bars(lines: &mut [Line]) {
    let mut is_markdown = false;
    for line in lines {
        let without_bars = line.text.replace('|', " ");
        if begins_header(&without_bars) {
            is_markdown = line.text.contains('|');
        }
        if is_markdown {
            line.text = without_bars;
        }
    }
}

/// Puts a header that `sort` moved back above its rows. With several groups, `sort` also gathers their headers.
fn restore_sorted_header(lines: &mut Vec<Line>) {
    lines.dedup_by(|a, b| begins_header(&a.text) && a.text.split_whitespace().eq(b.text.split_whitespace()));
    let Some(header) = lines.iter().position(|line| begins_header(&line.text)) else { return };
    // Only rows that name their group are sure to belong to a header below them.
    let table = Table::of(&lines[header..=header]).ok().flatten().filter(|table| table.column("GROUP").is_some());
    let first_row = table.and_then(|table| lines[..header].iter().position(|line| table.cells(&line.text).is_some()));
    if let Some(first_row) = first_row {
        lines[first_row..=header].rotate_right(1);
    }
}

fn is_titles(text: &str) -> bool {
    text.chars().all(|c| c.is_ascii_uppercase() || c.is_whitespace() || "-#()".contains(c))
        && text.chars().any(|c| c.is_ascii_uppercase() || c == ')')
}

fn begins_header(text: &str) -> bool {
    is_titles(text) && text.split_whitespace().next().is_some_and(|first| FIRST_TITLES.contains(&first))
}

fn is_figure(word: &str) -> bool {
    word == "-" || word.parse::<i64>().is_ok()
}

/// Whether this is the id of a KIP-848 member: a UUID alone. A classic coordinator puts a name before it.
pub(super) fn is_uuid(id: &str) -> bool {
    let is_base64 = id.len() == 22 && id.chars().all(|c| c.is_ascii_alphanumeric() || "-_".contains(c));
    // A name that is cut to this length seldom has capitals.
    (is_base64 && id.chars().any(|c| c.is_ascii_uppercase())) || uuid::Uuid::try_parse(id).is_ok()
}

fn is_whole_id(id: &str) -> bool {
    without_uuid(id) != id || is_uuid(id)
}

/// A header, and the lines up to the next one.
struct Table<'a> {
    header: String,
    titles: Vec<String>,
    /// The index of the column with one of [`KEY_TITLES`].
    key: usize,
    /// rpk leaves a cell empty where Apache's tool writes `-`.
    has_empty_cells: bool,
    indent: usize,
    /// The width at which a terminal or an editor wrapped the table, if it did.
    wrap: Option<usize>,
    lines: &'a [Line],
}

impl<'a> Table<'a> {
    /// `None` if the block does not begin with the header of a table that says anything about a group.
    fn of(block: &'a [Line]) -> Result<Option<Self>, DescribeError> {
        let Some(first) = block.first().filter(|line| begins_header(&line.text)) else { return Ok(None) };
        let (pieces, lines) = block.split_at(block.iter().take_while(|line| is_titles(&line.text)).count());
        let indent = first.text.chars().take_while(|c| c.is_whitespace()).count();
        let widths = block.iter().take(4 * pieces.len()).map(|line| line.text.chars().count().saturating_sub(indent));
        let wrap = widths.max().filter(|_| pieces.len() > 1);
        let mut table =
            Self { header: String::new(), titles: Vec::new(), key: 0, has_empty_cells: false, indent, wrap, lines };
        table.header = table.joined(pieces);
        let title = |title| match title {
            "MEMBER-ID" => MEMBER,
            "INSTANCE-ID" => "GROUP-INSTANCE-ID",
            title => title,
        };
        table.titles = table.header.split_whitespace().map(|word| title(word).to_owned()).collect();
        table.has_empty_cells = table.header.contains("MEMBER-ID");
        let key = table.titles.iter().position(|title| KEY_TITLES.contains(&title.as_str()));
        match key.filter(|key| table.titles[*key] != "PARTITION" || table.column("LAG").is_some()) {
            Some(key) => Ok(Some(Self { key, ..table })),
            None if wrap.is_some() => Err(DescribeError::Wrapped(first.number)),
            None => Ok(None),
        }
    }

    fn column(&self, title: &str) -> Option<usize> {
        self.titles.iter().position(|it| it == title)
    }

    /// Pieces of one line as that line. A piece that is shorter than the wrap has lost the blanks at its end.
    fn joined(&self, pieces: &[Line]) -> String {
        let mut text = String::new();
        for piece in pieces {
            let indent = piece.text.chars().take(self.indent).take_while(|c| c.is_whitespace()).count();
            let width = piece.text.chars().count() - indent;
            text.extend(piece.text.chars().skip(indent));
            text.extend(std::iter::repeat_n(' ', self.wrap.unwrap_or(0).saturating_sub(width)));
        }
        text
    }

    /// How many of these lines make up the row that begins with the first one.
    fn pieces(&self, lines: &[Line]) -> usize {
        let Some(wrap) = self.wrap else { return 1 };
        let is_full = |line: &Line| line.text.chars().count() == wrap + self.indent;
        let mut counts = 1..=lines.len().min(2 * self.titles.len());
        let found = counts.find(|count| self.words(&self.joined(&lines[..*count])).len() >= self.titles.len());
        let Some(mut count) = found else { return 1 };
        // The rest of the last cell.
        while is_full(&lines[count - 1]) && lines.get(count).is_some_and(|next| !next.text.trim().contains(' ')) {
            count += 1;
        }
        count
    }

    fn read(&self, items: &mut Vec<Item>) -> Result<(), DescribeError> {
        let is_offsets = self.titles[self.key] == "PARTITION";
        items.extend(is_offsets.then_some(Item::OffsetsHeader));
        let mut rest = self.lines;
        while let Some(first) = rest.first() {
            let count = self.pieces(rest);
            let text = self.joined(&rest[..count]);
            let error = if self.wrap.is_some() { DescribeError::Wrapped } else { DescribeError::Misaligned };
            if let Some(cells) = self.cells(&text) {
                let cells = self.titles.iter().cloned().zip(cells);
                let cells = cells.filter(|(_, cell)| !["", "-"].contains(&cell.as_str()));
                let row = Row { line: first.number, cells: cells.collect() };
                if self.wrap.is_some() && !adds_up(&row) {
                    return Err(error(first.number));
                }
                items.push(Item::Row(row));
                rest = &rest[count..];
                continue;
            }
            let words: Vec<&str> = first.text.split_whitespace().collect();
            let figures = if self.wrap.is_some() { 1 } else { 3 };
            let is_summary = words.len() == 2 && is_titles(words[0]);
            if is_offsets && !is_summary && words.windows(figures).any(|run| run.iter().all(|word| is_figure(word))) {
                return Err(error(first.number));
            }
            items.push(Item::Text(first.text.clone()));
            rest = &rest[1..];
        }
        self.check_not_cut()
    }

    /// A pager or a narrow window cuts all lines at one width. If that is within the ids, members would merge.
    fn check_not_cut(&self) -> Result<(), DescribeError> {
        let Some(member) = self.column(MEMBER).filter(|member| member + 1 == self.titles.len()) else { return Ok(()) };
        let owned = self.lines.iter().filter_map(|line| {
            let id = self.cells(&self.joined(std::slice::from_ref(line)))?.into_iter().nth(member)?;
            (id.len() >= "MEMBER-ID".len()).then(|| (line, is_whole_id(&id)))
        });
        let owned: Vec<(&Line, bool)> = owned.collect();
        let widest = owned.iter().map(|(line, _)| line.text.chars().count()).max();
        let cut = owned.iter().find(|(line, is_whole)| !is_whole && Some(line.text.chars().count()) == widest);
        cut.map_or(Ok(()), |(line, _)| Err(DescribeError::Cut(line.number)))
    }

    /// The words of a line. Old versions of Apache's tool leave no blank between a long member id and its host.
    fn words<'t>(&self, text: &'t str) -> Vec<&'t str> {
        let mut words: Vec<&str> = text.split_whitespace().collect();
        if let Some(member) = self.column(MEMBER)
            && let Some((id, host)) = words.get(member).and_then(|word| Some(word.split_at(word.rfind('/')?)))
            && is_whole_id(id)
        {
            words.splice(member..=member, [id, host]);
        }
        words
    }

    /// The cells of a line, if it is a row of this table with everything that a plan needs.
    fn cells(&self, text: &str) -> Option<Vec<String>> {
        let words: Vec<String> = self.words(text).into_iter().map(ToString::to_string).collect();
        if words.len() == self.titles.len() {
            return Some(words).filter(|words| is_figure(&words[self.key]));
        }
        let is_row = |cells: &Vec<String>| {
            let is_filled = |index: usize| cells.get(index).is_some_and(|cell| !cell.is_empty());
            let has_owner = self.column(MEMBER).is_none_or(|member| match cells.get(member) {
                Some(id) if !id.is_empty() => id == "-" || is_whole_id(id) || (member + 1..cells.len()).any(is_filled),
                _ => self.has_empty_cells,
            });
            let has_figures = self.column("LAG").is_none_or(|lag| (0..=lag).all(is_filled) && is_figure(&cells[lag]));
            cells.get(self.key).is_some_and(|cell| is_figure(cell)) && has_figures && has_owner
        };
        let short = Some(words).filter(|words| words.len() < self.titles.len() && self.column("LAG").is_some());
        by_position(&self.header, text).filter(is_row).or_else(|| short.filter(is_row))
    }
}

/// Whether the lag is the difference of the offsets, as it is in a row that was joined correctly.
fn adds_up(row: &Row) -> bool {
    match ["CURRENT-OFFSET", "LOG-END-OFFSET", "LAG"].map(|column| row.number::<i64>(column)) {
        [Ok(Some(commit)), Ok(Some(end)), Ok(Some(lag))] => end.saturating_sub(commit).max(0) == lag.max(0),
        numbers => numbers.iter().all(Result::is_ok),
    }
}

/// The cells under the header's titles, for names with blanks. `None` if a word crosses into the next column.
fn by_position(header: &str, line: &str) -> Option<Vec<String>> {
    let (mut cells, mut before) = (Vec::<String>::new(), (' ', ' '));
    let mut line = line.chars();
    for title in header.trim_end().chars() {
        if before.0.is_whitespace() && !title.is_whitespace() {
            if !before.1.is_whitespace() {
                return None;
            }
            cells.push(String::new());
        }
        before = (title, line.next().unwrap_or(' '));
        cells.last_mut()?.push(before.1);
    }
    cells.last_mut()?.extend(line);
    Some(cells.iter().map(|cell| cell.trim().to_owned()).collect())
}
