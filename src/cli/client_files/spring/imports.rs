//! `spring.config.import` of local files. An imported document overrides the one that imports it.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use super::documents::{Document, Files, Setting, with_profile};
use super::environment::Environment;
use super::error::SpringError;
use super::profiles;
use crate::cli::input::locate;

const IMPORT: &str = "spring.config.import";
/// Absent files do not count towards the limit of files, so the search for them needs its own.
const MAX_LOCATIONS: usize = 64;

/// Documents with those that they import. A later one wins.
#[derive(Default)]
pub(super) struct Imported {
    pub documents: Vec<Document>,
    /// The imports that could not be read.
    pub doubts: Vec<SpringError>,
}

/// `active` is `None` while the profiles are not known. Only documents without a condition import anything then.
pub(super) fn follow(files: &mut Files<'_>, own: &Environment<'_>, active: Option<&[String]>) -> Imported {
    let mut importer = Importer { files, own, active, seen: BTreeSet::new(), result: Imported::default() };
    for document in &own.documents {
        importer.add((*document).clone());
    }
    if let Some(variable) = own.variable(IMPORT) {
        importer.import_all(&variable);
    }
    importer.result
}

struct Importer<'a, 'f> {
    files: &'a mut Files<'f>,
    own: &'a Environment<'a>,
    active: Option<&'a [String]>,
    /// Spring imports each file once, which also ends a circle.
    seen: BTreeSet<PathBuf>,
    result: Imported,
}

impl Importer<'_, '_> {
    fn add(&mut self, document: Document) {
        if !profiles::is_for_platform(&document, self.own) {
            return;
        }
        let applies = match self.active {
            Some(active) => profiles::is_for_profiles(&document, active).unwrap_or(false),
            None => profiles::condition(&document).is_none(),
        };
        let imports = document.get(IMPORT).filter(|_| applies).cloned();
        self.result.documents.push(document);
        if let Some(imports) = imports {
            self.import_all(&imports);
        }
    }

    fn import_all(&mut self, imports: &Setting) {
        let resolved = self.own.resolve(imports).ok().filter(|it| locations(it).count() <= MAX_LOCATIONS);
        let Some(imports) = resolved else { return self.result.doubts.push(imports.not_followed(IMPORT)) };
        for location in locations(&imports) {
            if let Err(doubt) = self.import(location, &imports) {
                self.result.doubts.push(doubt);
            }
        }
    }

    fn import(&mut self, location: &str, from: &Setting) -> Result<(), SpringError> {
        let is_optional = location.starts_with("optional:");
        // A file without an extension names its format, as in `.env[.properties]`. Its contents show that, too.
        let location = location.trim_start_matches("optional:").split('[').next().unwrap_or_default();
        let path = match location.split_once(':') {
            _ if location.contains('*') => return Err(from.not_followed(IMPORT)),
            Some(("classpath", resource)) => self.files.folder().join(resource.trim_start_matches('/')),
            Some(("file", path)) => locate(path, self.files.folder()).into(),
            // The address of a server may hold a password, so only the line is named.
            Some(_) => return Err(from.not_followed(IMPORT)),
            None => Path::new(&*from.source).with_file_name(location),
        };
        let variants = self.active.unwrap_or_default().iter().map(|profile| (with_profile(&path, profile), true));
        for (path, is_optional) in std::iter::once((path.clone(), is_optional)).chain(variants) {
            let is_skipped = is_optional && Files::is_absent(&path);
            if !is_skipped && self.seen.insert(path.canonicalize().unwrap_or_else(|_| path.clone())) {
                self.files.read(&path)?.into_iter().for_each(|document| self.add(document));
            }
        }
        Ok(())
    }
}

fn locations(imports: &Setting) -> impl Iterator<Item = &str> {
    imports.items().flat_map(|item| item.split(';'))
}
