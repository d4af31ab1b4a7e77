//! The filter of a list. A row must match all terms: `bill` matches anywhere in a row, `topic:pay` only in its topics,
//! `topic=pay` a whole topic, and `billing*` a whole text with a wildcard. `a|b` matches either, and `!` negates a term.
//! A term with `^`, `$` or `.*` is a regular expression, unless it matches a row of the list as a glob. Lower case ignores
//! case (smart case).

use std::borrow::Borrow;
use std::cell::RefCell;
use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use regex::Regex;

use crate::model::pattern::looks_like_regex;

/// What a term can search.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Field {
    Group,
    Topic,
    Broker,
    Host,
    Member,
    Client,
    Assignor,
    Verdict,
    State,
    Type,
    Idle,
    Storm,
    /// Everything else in a row. For a group, that is its owner.
    Words,
}

/// The names of the fields, in the order in which they are suggested.
pub(crate) const FIELDS: [(&str, Field); 13] = [
    ("group", Field::Group),
    ("topic", Field::Topic),
    ("broker", Field::Broker),
    ("host", Field::Host),
    ("member", Field::Member),
    ("client", Field::Client),
    ("assignor", Field::Assignor),
    ("verdict", Field::Verdict),
    ("state", Field::State),
    ("type", Field::Type),
    ("idle", Field::Idle),
    ("storm", Field::Storm),
    ("owner", Field::Words),
];

/// A row that a filter can search.
pub(crate) trait Searched {
    /// Whether `is` accepts one of the row's texts in this field.
    fn has(&self, field: Field, is: &dyn Fn(&str) -> bool) -> bool;

    /// Whether someone has to act on it.
    fn is_in_trouble(&self) -> bool;
}

/// Whether a test accepts one of a row's notes. They belong to no field, so only a plain word finds them.
pub(crate) type Notes<'a> = &'a dyn Fn(&dyn Fn(&str) -> bool) -> bool;

/// The fields that a word without the name of a field searches. The numbers of brokers would match everywhere.
fn anywhere() -> impl Iterator<Item = Field> {
    FIELDS.iter().map(|(_, field)| *field).filter(|field| *field != Field::Broker)
}

/// All texts of a row in lower case, in which a word is found quickly. `None` if one of them is not ASCII.
pub(crate) fn texts(row: &impl Searched) -> Option<Box<str>> {
    let all = RefCell::new(String::new());
    let take = |text: &str| {
        let mut all = all.borrow_mut();
        all.push_str(text);
        // No word has a line end.
        all.push('\n');
        false
    };
    anywhere().for_each(|field| _ = row.has(field, &take));
    let mut all = all.into_inner();
    all.make_ascii_lowercase();
    all.is_ascii().then(|| all.into_boxed_str())
}

/// What the user typed, and whether only rows in trouble or marked rows are shown.
#[derive(Debug, Clone, Default)]
pub struct Filter {
    text: String,
    terms: Vec<Term>,
    pub only_trouble: bool,
    /// Applies only to the list of groups.
    pub only_marked: bool,
}

#[derive(Debug, Clone)]
struct Term {
    /// `None` searches [`anywhere`].
    field: Option<Field>,
    negated: bool,
    /// One of them must match.
    texts: Vec<Alternative>,
}

#[derive(Debug, Clone)]
struct Alternative {
    /// `None` if the text is too long for a pattern.
    pattern: Option<Regex>,
    /// The text in lower case, if it is plain ASCII and ignores case. Searching it is quicker than the pattern.
    plain: Option<String>,
    expression: Option<Expression>,
}

/// The second meaning of a text such as `prod.*`, which is both a glob and a regular expression.
#[derive(Debug, Clone)]
struct Expression {
    regex: Regex,
    /// The glob matches a row of the list, so the glob is meant. Lists only borrow their filter while they search.
    yields_to_glob: Arc<AtomicBool>,
}

impl Filter {
    pub(crate) fn new(text: impl Into<String>) -> Self {
        let text = text.into();
        let terms = text.split_whitespace().filter_map(Term::parse).collect();
        Self { text, terms, only_trouble: false, only_marked: false }
    }

    /// The same filter with another text.
    pub(crate) fn with_text(&self, text: impl Into<String>) -> Self {
        Self { only_trouble: self.only_trouble, only_marked: self.only_marked, ..Self::new(text) }
    }

    pub(crate) fn text(&self) -> &str {
        &self.text
    }

    /// Whether every row is shown.
    pub(crate) fn is_empty(&self) -> bool {
        self.text.is_empty() && !self.only_trouble && !self.only_marked
    }

    /// The filter in a few words, for the header.
    pub(crate) fn words(&self) -> String {
        let trouble = if self.only_trouble { "only trouble" } else { "" };
        let marked = if self.only_marked { "only marked" } else { "" };
        [trouble, marked, &self.text].into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join(", ")
    }

    /// Why a list of these things is empty, and what to do.
    pub(crate) fn nothing(&self, thing: &str) -> String {
        let trouble = if self.only_trouble { " in trouble" } else { "" };
        match self.text.is_empty() {
            true if self.only_marked => format!("No marked {thing}{trouble}. Space marks one, Esc shows all."),
            true => format!("No {thing}{trouble}. Esc shows all."),
            false => format!("No {thing}{trouble} matches the filter. Esc clears it."),
        }
    }

    /// Whether a term hides what it matches, as `!test` does.
    pub(crate) fn has_negated_term(&self) -> bool {
        self.terms.iter().any(|term| term.negated)
    }

    /// Whether a term could be a glob or a regular expression.
    pub(crate) fn is_ambiguous(&self) -> bool {
        self.terms.iter().flat_map(|term| &term.texts).any(|text| text.expression.is_some())
    }

    /// Settles that by all rows of a list. Call it before asking about any of them.
    pub(crate) fn resolve<Row: Searched>(&self, rows: &(impl Iterator<Item = impl Borrow<Row>> + Clone)) {
        for term in &self.terms {
            for text in &term.texts {
                let Some(expression) = &text.expression else { continue };
                let is_match = |name: &str| text.pattern.as_ref().is_some_and(|glob| glob.is_match(name));
                let has_match = rows.clone().any(|row| match term.field {
                    Some(field) => row.borrow().has(field, &is_match),
                    None => anywhere().any(|field| row.borrow().has(field, &is_match)),
                });
                expression.yields_to_glob.store(has_match, Ordering::Relaxed);
            }
        }
    }

    /// Whether the filter shows a row.
    pub(crate) fn accepts(&self, row: &impl Searched) -> bool {
        (!self.only_trouble || row.is_in_trouble()) && self.finds(row)
    }

    /// Whether the terms match a row, in trouble or not.
    pub(crate) fn finds(&self, row: &impl Searched) -> bool {
        self.finds_in(row, || None, &|_| false)
    }

    /// The same for a row whose [`texts`] may be known. Only words without a field ask for them.
    pub(crate) fn finds_in<'a>(
        &self,
        row: &impl Searched,
        texts: impl Fn() -> Option<&'a str>,
        notes: Notes<'_>,
    ) -> bool {
        self.terms.iter().all(|term| term.accepts(row, &texts, notes))
    }

    /// Whether this filter can only match rows that a filter with the text `before` matches, because the user has typed
    /// more letters.
    pub(crate) fn narrows(&self, before: &str) -> bool {
        let plain = |text: &str| text.chars().all(|c| c.is_alphanumeric() || "-_.".contains(c));
        let last = before.rsplit(char::is_whitespace).next().unwrap_or_default();
        plain(last) && self.text.strip_prefix(before).is_some_and(plain)
    }

    /// The parts of a text that match the terms of its field, as byte ranges, sorted and without overlaps.
    pub(crate) fn marks(&self, field: Field, text: &str) -> Vec<Range<usize>> {
        let terms = self.terms.iter().filter(|term| !term.negated && term.field.is_none_or(|of| of == field));
        let mut marks: Vec<Range<usize>> = Vec::new();
        let patterns = terms.flat_map(|term| &term.texts).filter_map(Alternative::meant_pattern);
        for found in patterns.flat_map(|pattern| pattern.captures_iter(text)) {
            // A pattern with wildcards has groups for the text between them. Any other pattern marks its whole match.
            let parts = if found.len() == 1 { 0..1 } else { 1..found.len() };
            marks.extend(
                parts.filter_map(|part| found.get(part)).map(|part| part.range()).filter(|part| !part.is_empty()),
            );
        }
        marks.sort_by_key(|mark| (mark.start, mark.end));
        marks.dedup_by(|next, before| {
            let joined = next.start <= before.end;
            if joined {
                before.end = before.end.max(next.end);
            }
            joined
        });
        marks
    }
}

impl Term {
    /// Parses a term. `None` while it is only a `!`.
    fn parse(word: &str) -> Option<Self> {
        let (negated, word) = word.strip_prefix('!').map_or((false, word), |rest| (true, rest));
        if word.is_empty() {
            return None;
        }
        // Names may contain colons, so only the name of a field makes the part before a colon a field.
        let named = word.find([':', '=']).and_then(|end| {
            let field = FIELDS.iter().find(|(name, _)| name.eq_ignore_ascii_case(&word[..end]))?.1;
            Some((field, word[end..].starts_with('='), &word[end + 1..]))
        });
        let Some((field, whole, value)) = named else {
            return Some(Self { field: None, negated, texts: Alternative::all(word, false) });
        };
        let (negated, value) = match (field, value) {
            (Field::Idle | Field::Storm, "no") => (!negated, ""),
            (Field::Idle | Field::Storm, "yes") => (negated, ""),
            _ => (negated, value),
        };
        // Without a value, any text matches: `storm:`, `!member:`.
        Some(Self { field: Some(field), negated, texts: Alternative::all(value, whole && !value.is_empty()) })
    }

    fn accepts<'a>(&self, row: &impl Searched, texts: &impl Fn() -> Option<&'a str>, notes: Notes<'_>) -> bool {
        self.texts.iter().any(|text| text.is_in(row, self.field, texts, notes)) != self.negated
    }
}

impl Alternative {
    /// The texts between bars. An empty one does not count: the user is still typing.
    fn all(value: &str, whole: bool) -> Vec<Self> {
        let expression = |text: &str| {
            if whole || !looks_like_regex(value) {
                return None;
            }
            // What is no valid expression, such as `*.*`, is only a glob.
            let regex = Regex::new(&format!("{}{}", flags(value), text.trim_end_matches('|'))).ok()?;
            Some(Expression { regex, yields_to_glob: Arc::default() })
        };
        let parse = |text| Self {
            pattern: pattern(text, whole),
            plain: if whole { None } else { plain(text) },
            expression: expression(text),
        };
        // The bar in `^(a|b)-app$` belongs to the expression.
        if value.contains(['(', '[', '\\']) && expression(value).is_some() {
            return vec![parse(value)];
        }
        let texts: Vec<Self> = value.split('|').filter(|text| !text.is_empty()).map(parse).collect();
        if texts.is_empty() { vec![parse(value)] } else { texts }
    }

    fn meant_expression(&self) -> Option<&Regex> {
        let expression = self.expression.as_ref()?;
        (!expression.yields_to_glob.load(Ordering::Relaxed)).then_some(&expression.regex)
    }

    fn meant_pattern(&self) -> Option<&Regex> {
        self.meant_expression().or(self.pattern.as_ref())
    }

    fn is_in<'a>(
        &self,
        row: &impl Searched,
        field: Option<Field>,
        texts: &impl Fn() -> Option<&'a str>,
        notes: Notes<'_>,
    ) -> bool {
        let plain = if self.meant_expression().is_some() { None } else { self.plain.as_deref() };
        let is = |text: &str| match plain {
            Some(plain) if text.is_ascii() => contains(text.as_bytes(), plain.as_bytes()),
            _ => self.meant_pattern().is_some_and(|pattern| pattern.is_match(text)),
        };
        let everywhere = || match plain.and_then(|plain| Some((plain, texts()?))) {
            Some((plain, texts)) => texts.contains(plain),
            None => anywhere().any(|field| row.has(field, &is)),
        };
        field.map_or_else(|| everywhere() || notes(&is), |field| row.has(field, &is))
    }
}

/// `text`, if it ignores case and has no wildcards and only ASCII characters.
fn plain(text: &str) -> Option<String> {
    let simple = text.bytes().all(|byte| byte.is_ascii() && !byte.is_ascii_uppercase() && !b"*?".contains(&byte));
    simple.then(|| text.to_owned())
}

/// Whether `text` contains the lower-case `word` in any case.
fn contains(text: &[u8], word: &[u8]) -> bool {
    word.is_empty() || text.windows(word.len()).any(|part| part.eq_ignore_ascii_case(word))
}

fn flags(text: &str) -> &'static str {
    if text.chars().any(char::is_uppercase) { "(?s)" } else { "(?si)" }
}

/// The pattern that finds `text`. It matches a part of a text, unless `whole` is set or `text` has wildcards (`*` for
/// any text, `?` for any character). The text between wildcards is captured in groups.
fn pattern(text: &str, whole: bool) -> Option<Regex> {
    let case = flags(text);
    if !whole && !text.contains(['*', '?']) {
        return Regex::new(&format!("{case}{}", regex::escape(text))).ok();
    }
    let mut source = format!("{case}^");
    for part in text.split_inclusive(['*', '?']) {
        let fixed = part.trim_end_matches(['*', '?']);
        if !fixed.is_empty() {
            source.extend(["(", &regex::escape(fixed), ")"]);
        }
        source.push_str(match part.as_bytes().last() {
            Some(b'*') => ".*",
            Some(b'?') => ".",
            _ => "",
        });
    }
    Regex::new(&(source + "$")).ok()
}

#[cfg(test)]
mod tests;
