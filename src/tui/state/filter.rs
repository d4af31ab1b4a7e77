//! The filter of a list. A row must match all terms: `bill` matches anywhere in a row, `topic:pay` only in its topics,
//! `topic=pay` a whole topic, and `billing*` a whole text with a wildcard. `a|b` matches either, and `!` negates a term.
//! A term with `^`, `$` or `.*` is a regular expression. Lower case ignores case (smart case).

use std::cell::RefCell;
use std::ops::Range;

use regex::Regex;

use crate::model::pattern::looks_like_regex;

/// What a term can search.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Field {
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
pub trait Searched {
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
}

impl Filter {
    pub fn new(text: impl Into<String>) -> Self {
        let text = text.into();
        let terms = text.split_whitespace().filter_map(Term::parse).collect();
        Self { text, terms, only_trouble: false, only_marked: false }
    }

    /// The same filter with another text.
    pub fn with_text(&self, text: impl Into<String>) -> Self {
        Self { only_trouble: self.only_trouble, only_marked: self.only_marked, ..Self::new(text) }
    }

    pub fn text(&self) -> &str {
        &self.text
    }

    /// Whether every row is shown.
    pub fn is_empty(&self) -> bool {
        self.text.is_empty() && !self.only_trouble && !self.only_marked
    }

    /// The filter in a few words, for the header.
    pub fn words(&self) -> String {
        let trouble = if self.only_trouble { "only trouble" } else { "" };
        let marked = if self.only_marked { "only marked" } else { "" };
        [trouble, marked, &self.text].into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join(", ")
    }

    /// Why a list of these things is empty, and what to do.
    pub fn nothing(&self, thing: &str) -> String {
        let trouble = if self.only_trouble { " in trouble" } else { "" };
        match self.text.is_empty() {
            true if self.only_marked => format!("No marked {thing}{trouble}. Space marks one, Esc shows all."),
            true => format!("No {thing}{trouble}. Esc shows all."),
            false => format!("No {thing}{trouble} matches the filter. Esc clears it."),
        }
    }

    /// Whether the filter shows a row.
    pub fn accepts(&self, row: &impl Searched) -> bool {
        (!self.only_trouble || row.is_in_trouble()) && self.finds(row)
    }

    /// Whether the terms match a row, in trouble or not.
    pub fn finds(&self, row: &impl Searched) -> bool {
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
    pub fn narrows(&self, before: &str) -> bool {
        let plain = |text: &str| text.chars().all(|c| c.is_alphanumeric() || "-_.".contains(c));
        let last = before.rsplit(char::is_whitespace).next().unwrap_or_default();
        plain(last) && self.text.strip_prefix(before).is_some_and(plain)
    }

    /// The parts of a text that match the terms of its field, as byte ranges, sorted and without overlaps.
    pub fn marks(&self, field: Field, text: &str) -> Vec<Range<usize>> {
        let terms = self.terms.iter().filter(|term| !term.negated && term.field.is_none_or(|of| of == field));
        let mut marks: Vec<Range<usize>> = Vec::new();
        let patterns = terms.flat_map(|term| &term.texts).filter_map(|text| text.pattern.as_ref());
        for found in patterns.flat_map(|pattern| pattern.captures_iter(text)) {
            // A pattern with wildcards has groups for the text between them. Any other pattern marks its whole match.
            let parts = if found.len() == 1 { 0..1 } else { 1..found.len() };
            marks.extend(
                parts.filter_map(|part| found.get(part)).map(|part| part.range()).filter(|part| !part.is_empty()),
            );
        }
        marks.sort_unstable_by_key(|mark| (mark.start, mark.end));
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
        // What is no valid expression, such as `*.*`, is still a glob.
        if !whole
            && looks_like_regex(value)
            && let Ok(pattern) = Regex::new(&format!("{}{}", flags(value), value.trim_end_matches('|')))
        {
            return vec![Self { pattern: Some(pattern), plain: None }];
        }
        let parse = |text| Self { pattern: pattern(text, whole), plain: plain(text).filter(|_| !whole) };
        let texts: Vec<Self> = value.split('|').filter(|text| !text.is_empty()).map(parse).collect();
        if texts.is_empty() { vec![parse(value)] } else { texts }
    }

    fn is_in<'a>(
        &self,
        row: &impl Searched,
        field: Option<Field>,
        texts: &impl Fn() -> Option<&'a str>,
        notes: Notes<'_>,
    ) -> bool {
        let is = |text: &str| match &self.plain {
            Some(plain) if text.is_ascii() => contains(text.as_bytes(), plain.as_bytes()),
            _ => self.pattern.as_ref().is_some_and(|pattern| pattern.is_match(text)),
        };
        let everywhere = || match self.plain.as_deref().and_then(|plain| Some((plain, texts()?))) {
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
mod tests {
    use proptest::prelude::*;

    use super::*;

    struct Row(&'static [(Field, &'static str)]);

    impl Searched for Row {
        fn has(&self, field: Field, is: &dyn Fn(&str) -> bool) -> bool {
            self.0.iter().any(|(of, text)| *of == field && is(text))
        }

        fn is_in_trouble(&self) -> bool {
            self.has(Field::Verdict, &|verdict| verdict == "LAGGING")
        }
    }

    /// A row with a single text.
    struct Text<'a>(&'a str);

    impl Searched for Text<'_> {
        fn has(&self, field: Field, is: &dyn Fn(&str) -> bool) -> bool {
            field == Field::Group && is(self.0)
        }

        fn is_in_trouble(&self) -> bool {
            false
        }
    }

    fn finds(filter: &str, text: &str) -> bool {
        Filter::new(filter).accepts(&Text(text))
    }

    #[test]
    fn smart_case_gaps_and_negation() {
        let cases = [
            ("bill", "Billing", true),
            ("Bill", "billing", false),
            ("Bill", "Billing", true),
            ("!bill", "Billing", false),
            ("!bill", "audit", true),
            ("", "x", true),
            ("!", "x", true),
            ("组", "a组b", true),
            ("é", "CAFÉ", true),
            ("longer", "lon", false),
            ("bill*", "billing-eu", true),
            ("bill*", "old-billing", false),
            ("*-eu", "billing-eu", true),
            ("b?lling", "billing", true),
            ("a.c", "abc", false),
            ("^order", "order-app", true),
            ("^order", "reorder", false),
            ("order.*", "order-app", true),
            ("^(a|b)-app$", "b-app", true),
            ("*.*", "prod.billing", true),
            ("group=prod.*", "production", false),
            ("ledger|fraud", "fraud-check", true),
            ("ledger|fraud", "billing", false),
            ("!ledger|fraud", "fraud-check", false),
            ("ledger|", "billing", false),
            ("group=bill|audit", "billing", false),
            ("group=billing|audit", "billing", true),
            ("bill eu", "billing-eu", true),
            ("bill us", "billing-eu", false),
            ("bill !eu", "billing-eu", false),
            ("group:bill", "billing", true),
            ("GROUP:bill", "billing", true),
            ("group=bill", "billing", false),
            ("group=billing", "billing", true),
            ("group=", "billing", true),
            ("topic:bill", "billing", false),
            ("!topic:bill", "billing", true),
            ("data:forward", "data:forwarder", true),
        ];
        for (filter, text, shown) in cases {
            assert_eq!(finds(filter, text), shown, "{filter:?} on {text}");
        }
    }

    #[test]
    fn more_letters_narrow_a_filter() {
        for (before, text, narrows) in [
            ("", "b", true),
            ("b", "bi", true),
            ("bill ", "bill e", true),
            ("bill", "bil", false),
            ("storm", "storm:", false),
            ("!b", "!bi", false),
            ("idle:n", "idle:no", false),
            ("a*", "a*b", false),
            ("!a b", "!a bc", true),
        ] {
            assert_eq!(Filter::new(text).narrows(before), narrows, "{before:?} then {text:?}");
        }
    }

    #[test]
    fn a_term_looks_in_its_field_and_a_word_everywhere() {
        let row = Row(&[
            (Field::Group, "billing"),
            (Field::Topic, "payments"),
            (Field::Topic, "refunds"),
            (Field::Host, "10.0.3.17"),
            (Field::Verdict, "LAGGING"),
            (Field::Idle, "idle"),
        ]);
        for shown in [
            "pay",
            "topic:pay",
            "topic:pay host:10.0.3",
            "verdict:lag",
            "lagging",
            "idle:",
            "idle:yes",
            "!storm:",
            "storm:no",
            "!idle:no",
            "topic=refunds",
            "!topic=refund",
        ] {
            assert!(Filter::new(shown).accepts(&row), "{shown}");
        }
        for hidden in ["topic:bill", "storm:", "idle:no", "!idle:", "!topic:", "topic:pay host:10.1", "client:pay"] {
            assert!(!Filter::new(hidden).accepts(&row), "{hidden}");
        }
        let all = texts(&row).unwrap();
        for word in ["pay", "LAGGING", "lagging", "10.0.3", "bill pay", "!pay", "s\nr", "pays"] {
            let filter = Filter::new(word);
            assert_eq!(filter.finds_in(&row, || Some(&all), &|_| false), filter.finds(&row), "{word:?}");
        }
        assert_eq!(texts(&Text("组")), None);
        let trouble = Filter { only_trouble: true, ..Filter::new("pay") };
        assert!(trouble.accepts(&row) && !trouble.accepts(&Text("pay")));
        assert_eq!(
            (trouble.words().as_str(), trouble.with_text("").words().as_str()),
            ("only trouble, pay", "only trouble")
        );
    }

    #[test]
    fn what_was_found_is_marked() {
        let marked = |filter: &str, text: &str| -> Vec<String> {
            let marks = Filter::new(filter).marks(Field::Group, text);
            marks.into_iter().map(|mark| text[mark].to_owned()).collect()
        };
        assert_eq!(marked("l", "Billing"), ["ll"]);
        assert_eq!(marked("bill*eu", "billing-eu"), ["bill", "eu"]);
        assert_eq!(marked("ing lin", "billing"), ["ling"]);
        assert_eq!(marked("topic:bill !x group:g", "billing"), ["g"]);
        assert!(marked("", "billing").is_empty());
    }

    #[test]
    fn a_text_that_is_too_long_finds_nothing() {
        assert!(!finds(&"é".repeat(1 << 20), "é"));
    }

    proptest! {
        #[test]
        fn a_word_is_a_part_whatever_it_is(text in "\\PC{0,12}", word in "[a-z.+(\\[组]{1,3}") {
            prop_assert_eq!(finds(&word, &text), text.to_lowercase().contains(&word));
            prop_assert_eq!(finds(&format!("!{word}"), &text), !finds(&word, &text));
            let longer = text + &word;
            prop_assert!(finds(&word, &longer));
        }

        #[test]
        fn terms_are_anded(text in "[abc]{0,6}", one in "[abc]{1,2}", other in "!?[abc]{1,2}") {
            prop_assert_eq!(finds(&format!("{one} {other}"), &text), finds(&one, &text) && finds(&other, &text));
        }

        #[test]
        fn gaps_are_those_of_globs(text in "[abc/]{0,6}", glob in "[abc*?]{0,3}[*?][abc*?]{0,3}") {
            let built = globset::GlobBuilder::new(&glob).build().unwrap().compile_matcher();
            prop_assert_eq!(finds(&glob, &text), built.is_match(&text), "{}", glob);
        }

        #[test]
        fn marks_are_in_order_and_within_the_text(filter in "\\PC{0,12}", text in "\\PC{0,12}") {
            let mut end = 0;
            for mark in Filter::new(filter).marks(Field::Group, &text) {
                prop_assert!(mark.start >= end && !text[mark.clone()].is_empty());
                end = mark.end;
            }
        }
    }
}
