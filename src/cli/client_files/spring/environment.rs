//! What Spring calls the environment: variables over documents, with placeholders resolved.

use super::documents::{Document, Setting, canonical};
use super::error::SpringError;
use crate::cli::client_files::syntax::{MAX_FILE_BYTES, Variables};

/// The most placeholders for one value. It also limits their nesting, and ends a circle of them.
const MAX_PLACEHOLDERS: usize = 64;

pub(super) struct Environment<'a> {
    /// Those that apply. A later one wins.
    pub documents: Vec<&'a Document>,
    pub variables: Variables<'a>,
}

/// What has happened while one value was resolved.
#[derive(Default)]
struct Expansion {
    placeholders: usize,
    /// The first placeholder that gave its default.
    first_unset: Option<String>,
}

impl Environment<'_> {
    /// A setting as it is written.
    pub(super) fn raw(&self, name: &str) -> Option<Setting> {
        let key = canonical(name);
        self.variable(name).or_else(|| self.documents.iter().rev().find_map(|document| document.get(&key).cloned()))
    }

    /// `a.b-c` is also `A_BC` and `A_B_C`, and as a list `A_BC_0` and so on.
    pub(super) fn variable(&self, name: &str) -> Option<Setting> {
        let upper = name.replace('.', "_").to_uppercase();
        [name.to_owned(), upper.replace('-', ""), upper.replace('-', "_")].into_iter().find_map(|name| {
            let item = |index: u8| ["", "_"].iter().find_map(|end| (self.variables)(&format!("{name}_{index}{end}")));
            let list = || (0..=u8::MAX).map_while(item).reduce(|list, item| format!("{list},{item}"));
            Some(Setting { value: (self.variables)(&name).or_else(list)?, source: name.into(), line: None })
        })
    }

    pub(super) fn get(&self, name: &str) -> Result<Option<Setting>, SpringError> {
        self.raw(name).map(|setting| self.resolve(&setting)).transpose()
    }

    /// The settings in the documents whose canonical names begin so, each with the rest of its name.
    pub(super) fn below(&self, prefix: &str) -> impl Iterator<Item = (&str, &Setting)> {
        self.documents.iter().flat_map(move |document| {
            document
                .range(prefix.to_owned()..)
                .map_while(move |(name, setting)| Some((name.strip_prefix(prefix)?, setting)))
        })
    }

    pub(super) fn resolve(&self, setting: &Setting) -> Result<Setting, SpringError> {
        let value = self.expand(&setting.value, &mut Expansion::default()).map_err(|cause| setting.malformed(cause))?;
        Ok(Setting { value, ..setting.clone() })
    }

    /// The name in a `${NAME:default}` of this setting that is not set.
    pub(super) fn unset_in(&self, setting: &Setting) -> Option<String> {
        let mut expansion = Expansion::default();
        self.expand(&setting.value, &mut expansion).ok().and(expansion.first_unset)
    }

    /// Replaces `${NAME}` and `${NAME:default}`. Both parts may have placeholders of their own.
    fn expand(&self, text: &str, expansion: &mut Expansion) -> Result<String, &'static str> {
        let (mut expanded, mut rest) = (String::new(), text);
        while let Some((before, open)) = rest.split_once("${")
            && let Some((placeholder, after)) = split_outside_braces(open, '}')
        {
            rest = after;
            if let Some(before) = before.strip_suffix('\\') {
                expanded.extend([before, "${", placeholder, "}"]);
                continue;
            }
            expansion.placeholders += 1;
            if expansion.placeholders > MAX_PLACEHOLDERS {
                return Err("it needs more than 64 placeholders, or they refer to each other in a circle");
            }
            let (name, default) = split_outside_braces(placeholder, ':').unzip();
            let found = self.raw(&self.expand(name.unwrap_or(placeholder), expansion)?);
            if let (None, Some(name)) = (&found, name) {
                expansion.first_unset.get_or_insert_with(|| name.to_owned());
            }
            let value = found
                .as_ref()
                .map(|it| &*it.value)
                .or(default)
                .ok_or("a ${…} has no value: set its environment variable")?;
            expanded.extend([before, &self.expand(value, expansion)?]);
            if expanded.len() as u64 > MAX_FILE_BYTES {
                return Err("the value is larger than 1 MiB");
            }
        }
        Ok(expanded + rest)
    }
}

fn split_outside_braces(text: &str, separator: char) -> Option<(&str, &str)> {
    let mut depth = 0;
    text.split_once(|c| {
        let is_outside = depth == 0;
        depth += i32::from(c == '{') - i32::from(c == '}');
        is_outside && c == separator
    })
}
