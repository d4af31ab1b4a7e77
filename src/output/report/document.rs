//! A document for people: one page of HTML that needs nothing else, Markdown for a ticket, or plain text for a terminal.
//! All text is escaped here.

use std::fmt::Write;

use comfy_table::{CellAlignment, presets};

use crate::diagnosis::rank::Severity;
use crate::model::name::safe;

#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Document {
    /// May be empty, except in HTML.
    pub title: String,
    pub parts: Vec<Part>,
}

#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Part {
    /// A heading of this level. Only a document without a title has one of level 1.
    Heading(usize, String),
    /// A heading of level 2 that each [`Cell::Link`] with this number leads to.
    Section(usize, String),
    Text(String),
    /// A paragraph whose lines plain text keeps apart.
    Lines(Vec<String>),
    List(Vec<Item>),
    Table(Table),
    Figure(Figure),
    /// Parts that are folded until the reader wants them, and what they are.
    Folded(String, Vec<Part>),
}

/// An item of a list. What it is about stands out.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Item {
    pub about: Option<String>,
    pub text: String,
}

#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Table {
    pub head: Vec<Title>,
    pub rows: Vec<Vec<Cell>>,
}

/// The title of a column. Figures are aligned to the right.
#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Title {
    Text(String),
    Figures(String),
}

#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Cell {
    Text(String),
    /// A verdict or a similar word, in the colour of its severity.
    Word(String, Severity),
    /// Leads to a [`Part::Section`].
    Link(String, usize),
}

/// A drawing as SVG whose text is escaped, and the same in words for Markdown.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Figure {
    pub svg: String,
    pub words: String,
}

impl From<String> for Item {
    fn from(text: String) -> Self {
        Self { about: None, text }
    }
}

impl Item {
    const RUNBOOK: &str = "Runbook:";

    pub(crate) fn runbook(address: &str) -> Self {
        Self { about: Some(Self::RUNBOOK.to_owned()), text: address.to_owned() }
    }

    /// Only a runbook on the web is a link. Another scheme may run a script, and all other texts come from strangers.
    fn is_link(&self) -> bool {
        let is_web = |scheme: &str| ["http", "https"].iter().any(|web| scheme.eq_ignore_ascii_case(web));
        self.about.as_deref() == Some(Self::RUNBOOK)
            && self.text.split_once("://").is_some_and(|(scheme, _)| is_web(scheme))
            && !self.text.contains(|c: char| c.is_whitespace() || "<>\"`".contains(c))
            && safe(&self.text) == self.text
    }
}

impl From<String> for Cell {
    fn from(text: String) -> Self {
        Self::Text(text)
    }
}

impl Part {
    pub(crate) fn list(items: impl IntoIterator<Item = String>) -> Self {
        Self::List(items.into_iter().map(Item::from).collect())
    }

    pub(crate) fn table<R: IntoIterator<Item = String>>(
        head: impl IntoIterator<Item = Title>,
        rows: impl IntoIterator<Item = R>,
    ) -> Self {
        let rows = rows.into_iter().map(|row| row.into_iter().map(Cell::from).collect()).collect();
        Self::Table(Table { head: head.into_iter().collect(), rows })
    }
}

impl Cell {
    fn text(&self) -> &str {
        let (Self::Text(text) | Self::Word(text, _) | Self::Link(text, _)) = self;
        text
    }
}

impl Title {
    pub(crate) fn text(words: &str) -> Self {
        Self::Text(words.to_owned())
    }

    pub(crate) fn figures(words: &str) -> Self {
        Self::Figures(words.to_owned())
    }

    fn words(&self) -> &str {
        let (Self::Text(words) | Self::Figures(words)) = self;
        words
    }
}

/// The text without control characters and without any character that means something to HTML or XML.
pub(crate) fn escape_html(text: &str) -> String {
    let text = safe(text);
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;").replace('\'', "&#39;")
}

/// The text without control characters, escaped so that Markdown sees no markup, HTML or links in it.
pub(crate) fn escape_markdown(text: &str) -> String {
    let ends_word = |c: char| c.is_whitespace() || "\\`[]<>|".contains(c);
    let mut escaped = String::with_capacity(text.len());
    for piece in safe(text).split_inclusive(ends_word) {
        let word = piece.trim_end_matches(ends_word);
        // Renderers make links of addresses and mentions even with backslashes in them, but not in code.
        let is_link = word.contains("://") || word.contains('@') || word.to_ascii_lowercase().contains("www.");
        if is_link {
            let _ = write!(escaped, "`{word}`");
        }
        for c in piece[if is_link { word.len() } else { 0 }..].chars() {
            if "\\`*_[]<>|#&~".contains(c) {
                escaped.push('\\');
            }
            escaped.push(c);
        }
    }
    escaped
}

/// How many words a reader sees in these parts, in either format and with everything unfolded.
pub(crate) fn words(parts: &[Part]) -> usize {
    // Markdown has a sign before each heading, item and cell.
    let count = |text: &str| text.split_whitespace().count() + 1;
    let of_figure = |figure: &Figure| {
        let labels = figure.svg.split("<text").skip(1).filter_map(|label| label.split(['>', '<']).nth(1));
        labels.map(|label| count(label) - 1).sum::<usize>().max(count(&figure.words))
    };
    let of_cell = |cell: &Cell| count(cell.text());
    let of_part = |part: &Part| match part {
        Part::Heading(_, text) | Part::Section(_, text) | Part::Text(text) => count(text),
        Part::Lines(lines) => count(&lines.join(" ")),
        Part::List(items) => items.iter().map(|item| item.about.as_deref().map_or(0, count) + count(&item.text)).sum(),
        Part::Table(Table { head, rows }) => {
            let head = head.iter().map(|title| count(title.words()) + 2);
            head.chain(rows.iter().flatten().map(of_cell)).sum::<usize>() + rows.len()
        }
        Part::Figure(figure) => of_figure(figure),
        Part::Folded(what, parts) => count(what) + words(parts),
    };
    parts.iter().map(of_part).sum()
}

impl Document {
    /// A page without scripts. It loads nothing, and follows the reader's choice of light or dark.
    pub(crate) fn html(&self) -> String {
        let (title, style) = (escape_html(&self.title), include_str!("document.css"));
        let policy = "default-src 'none'; style-src 'unsafe-inline'";
        let mut out = format!(
            "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n\
             <meta http-equiv=\"Content-Security-Policy\" content=\"{policy}\">\n\
             <meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n\
             <title>{title}</title>\n<style>\n{style}</style>\n</head>\n<body>\n<main>\n<h1>{title}</h1>\n"
        );
        self.parts.iter().for_each(|part| html(&mut out, part));
        out.push_str("</main>\n</body>\n</html>\n");
        out
    }

    /// The same for a ticket or a chat.
    pub(crate) fn markdown(&self) -> String {
        let mut out =
            if self.title.is_empty() { String::new() } else { format!("# {}\n\n", escape_markdown(&self.title)) };
        self.parts.iter().for_each(|part| markdown(&mut out, part));
        out
    }

    /// The same for a terminal.
    pub(crate) fn plain(&self) -> String {
        let title = (!self.title.is_empty()).then(|| Part::Heading(1, self.title.clone()));
        plain_lines(title.iter().chain(&self.parts)).iter().flat_map(|line| [line.trim_end(), "\n"]).collect()
    }
}

fn plain_lines<'a>(parts: impl Iterator<Item = &'a Part>) -> Vec<String> {
    let (mut lines, mut previous) = (Vec::new(), None);
    let line = |text: &str| safe(text).into_owned();
    for part in parts {
        // What a heading or a sentence introduces follows it without an empty line.
        let is_introduced = match (previous.replace(part), part) {
            (None, _) | (Some(Part::Text(_)), Part::List(_)) => true,
            (Some(Part::Heading(2.., _)), next) => !matches!(next, Part::Heading(..)),
            _ => false,
        };
        lines.extend((!is_introduced).then(String::new));
        match part {
            Part::Heading(1, text) => lines.push(format!("=== {} ===", safe(text))),
            Part::Heading(_, text)
            | Part::Section(_, text)
            | Part::Text(text)
            | Part::Figure(Figure { words: text, .. }) => {
                lines.push(line(text));
            }
            Part::Lines(texts) => lines.extend(texts.iter().map(|text| line(text))),
            Part::List(items) => lines.extend(items.iter().map(|Item { about, text }| {
                line(&format!("  {}{text}", about.as_ref().map_or_default(|about| format!("{about} "))))
            })),
            Part::Folded(what, parts) => lines.extend([line(what)].into_iter().chain(plain_lines(parts.iter()))),
            Part::Table(Table { head, rows }) => {
                let mut table = comfy_table::Table::new();
                table.load_style(presets::NOTHING);
                table.set_header(head.iter().map(|title| line(title.words())));
                for (column, title) in table.column_iter_mut().zip(head) {
                    if let Title::Figures(_) = title {
                        column.set_cell_alignment(CellAlignment::Right);
                    }
                }
                table.add_rows(rows.iter().map(|cells| cells.iter().map(|cell| line(cell.text()))));
                lines.extend(table.lines());
            }
        }
    }
    lines
}

fn html(out: &mut String, part: &Part) {
    // Writing to a string cannot fail.
    let _ = match part {
        Part::Heading(level, text) => writeln!(out, "<h{level}>{}</h{level}>", escape_html(text)),
        Part::Section(number, text) => writeln!(out, "<h2 id=\"s{number}\">{}</h2>", escape_html(text)),
        Part::Text(text) => writeln!(out, "<p>{}</p>", escape_html(text)),
        Part::Lines(lines) => writeln!(out, "<p>{}</p>", escape_html(&lines.join(" "))),
        Part::List(items) => {
            let about = |item: &Item| item.about.as_deref().map(|about| format!("<b>{}</b> ", escape_html(about)));
            let item = |item: &Item| {
                let text = escape_html(&item.text);
                let text =
                    if item.is_link() { format!("<a href=\"{text}\" rel=\"noreferrer\">{text}</a>") } else { text };
                format!("<li>{}{text}</li>\n", about(item).unwrap_or_default())
            };
            writeln!(out, "<ul>\n{}</ul>", items.iter().map(item).collect::<String>())
        }
        Part::Figure(figure) => writeln!(out, "<figure>\n{}</figure>", figure.svg),
        Part::Folded(what, parts) => {
            let _ = writeln!(out, "<details>\n<summary>{}</summary>", escape_html(what));
            for part in parts {
                html(out, part);
            }
            writeln!(out, "</details>")
        }
        Part::Table(table) => {
            let row = |tag: &str, cells: &mut dyn Iterator<Item = String>| {
                let class = |place| match table.head.get(place) {
                    Some(Title::Figures(_)) => " class=\"figures\"",
                    _ => "",
                };
                let cells = cells.enumerate().map(|(place, cell)| format!("<{tag}{}>{cell}</{tag}>", class(place)));
                format!("<tr>{}</tr>\n", cells.collect::<String>())
            };
            let head = row("th", &mut table.head.iter().map(|title| escape_html(title.words())));
            let rows = table.rows.iter().map(|cells| row("td", &mut cells.iter().map(html_cell)));
            writeln!(out, "<div class=\"table\"><table>\n{head}{}</table></div>", rows.collect::<String>())
        }
    };
}

fn html_cell(cell: &Cell) -> String {
    match cell {
        Cell::Text(text) => escape_html(text),
        Cell::Word(text, severity) => format!("<b class=\"word {}\">{}</b>", severity.name(), escape_html(text)),
        Cell::Link(text, to) => format!("<a href=\"#s{to}\">{}</a>", escape_html(text)),
    }
}

fn markdown(out: &mut String, part: &Part) {
    let _ = match part {
        Part::Heading(level, text) => writeln!(out, "{} {}\n", "#".repeat(*level), escape_markdown(text)),
        Part::Section(_, text) => writeln!(out, "## {}\n", escape_markdown(text)),
        Part::Text(text) => writeln!(out, "{}\n", escape_markdown(text)),
        Part::Lines(lines) => writeln!(out, "{}\n", escape_markdown(&lines.join(" "))),
        Part::List(items) => {
            let about = |item: &Item| item.about.as_deref().map(|about| format!("**{}** ", escape_markdown(about)));
            let item = |item: &Item| {
                let text = if item.is_link() { format!("<{}>", item.text) } else { escape_markdown(&item.text) };
                format!("- {}{text}\n", about(item).unwrap_or_default())
            };
            writeln!(out, "{}", items.iter().map(item).collect::<String>())
        }
        Part::Figure(figure) => writeln!(out, "{}\n", escape_markdown(&figure.words)),
        Part::Folded(what, parts) => {
            // Markdown has no folding, but its readers know this HTML.
            let what = escape_html(what).replace('[', "&#91;");
            let _ = writeln!(out, "<details><summary>{what}</summary>\n");
            for part in parts {
                markdown(out, part);
            }
            writeln!(out, "</details>\n")
        }
        Part::Table(table) => {
            let row = |cells: Vec<String>| format!("| {} |\n", cells.join(" | "));
            let line = |title: &Title| match title {
                Title::Figures(_) => "---:".to_owned(),
                Title::Text(_) => "---".to_owned(),
            };
            let head = row(table.head.iter().map(|title| escape_markdown(title.words())).collect());
            let line = row(table.head.iter().map(line).collect());
            let rows =
                table.rows.iter().map(|cells| row(cells.iter().map(|cell| escape_markdown(cell.text())).collect()));
            writeln!(out, "{head}{line}{}", rows.collect::<String>())
        }
    };
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_is_no_link_and_no_character_breaks_xml() {
        let escaped = escape_markdown("a_b https://x.example/a_b|WWW.x.example <me@x.example>");
        assert_eq!(escaped, "a\\_b `https://x.example/a_b`\\|`WWW.x.example` \\<`me@x.example`\\>");
        assert_eq!(escape_html("a\u{ffff}\u{fffe}"), "a\\u{ffff}\\u{fffe}");
    }

    #[test]
    fn no_text_is_markup() {
        let evil = || "<b>[x](javascript:y)</b> | 'a' & `b`\n\x1b[2J".to_owned();
        let table = Table {
            head: vec![Title::Text(evil()), Title::Figures("B".to_owned())],
            rows: vec![vec![evil().into(), Cell::Word(evil(), Severity::Ok)], vec![Cell::Link(evil(), 1)]],
        };
        let items = vec![evil().into(), Item { about: Some(evil()), text: evil() }];
        let parts = vec![
            Part::Heading(2, evil()),
            Part::Section(1, evil()),
            Part::Text(evil()),
            Part::Folded(evil(), vec![Part::List(items), Part::Table(table)]),
        ];
        let document = Document { title: evil(), parts };
        let page = document.html();
        assert!(page.contains("&lt;b&gt;[x](javascript:y)") && page.contains("<a href=\"#s1\">"), "{page}");
        let text = document.markdown();
        assert!(!text.contains("[x]") && text.contains("| ---: |\n| \\<b\\>"), "{text}");
        assert!(!document.plain().contains('\x1b'));
        for out in [page, text] {
            assert!(!out.contains("<b>[") && !out.contains("<b><") && !out.contains('\x1b'), "{out}");
            assert!(!out.contains("<script") && !out.contains("src=") && !out.contains("://"), "{out}");
        }
    }
}
