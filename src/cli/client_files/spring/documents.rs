//! The files of an application, and the documents in them.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::error::SpringError;
use super::yaml::{self, MAX_DOCUMENTS, YamlError};
use crate::cli::client_files::java_properties::{Entry, Malformed};
use crate::cli::client_files::syntax::{self, Dialect, MAX_FILE_BYTES};
use crate::support::text_file::read_bytes;

/// An application has one file, and one for each of a few active profiles.
const MAX_FILES: usize = 16;
/// In Spring's order: a later one wins.
const EXTENSIONS: [&str; 3] = ["yaml", "yml", "properties"];
const APPLICATION: &str = "application";

/// A value with its source. It has no `Debug`, because it may be a secret.
#[derive(Clone)]
pub(super) struct Setting {
    pub value: String,
    /// A file, or a variable.
    pub source: Rc<str>,
    pub line: Option<usize>,
}

impl Setting {
    pub(super) fn origin(&self) -> String {
        self.line.map_or_else(|| self.source.to_string(), |line| format!("{}, line {line}", self.source))
    }

    pub(super) fn malformed(&self, cause: &'static str) -> SpringError {
        SpringError::Malformed { origin: self.origin(), cause }
    }

    pub(super) fn not_followed(&self, what: &'static str) -> SpringError {
        SpringError::NotFollowed { origin: self.origin(), what }
    }

    pub(super) fn items(&self) -> impl Iterator<Item = &str> {
        self.value.split(',').map(str::trim).filter(|item| !item.is_empty())
    }
}

/// Settings by their [`canonical`] names.
pub(super) type Document = BTreeMap<String, Setting>;

/// Spring's relaxed binding: `bootstrap-servers` is `bootstrapServers`, and `a[b.c]` is `a.b.c`.
pub(super) fn canonical(name: &str) -> String {
    name.replace(".[", ".").replace('[', ".").replace([']', '-', '_'], "").to_lowercase()
}

/// The file that the user named, and its siblings.
pub(super) struct Files<'a> {
    named: &'a Path,
    /// Its contents. It may be a pipe, which can be read only once.
    bytes: &'a [u8],
    read: BTreeSet<PathBuf>,
    /// The siblings that could not be read.
    pub doubts: Vec<SpringError>,
}

impl<'a> Files<'a> {
    pub(super) fn new(named: &'a Path, bytes: &'a [u8]) -> Self {
        Self { named, bytes, read: BTreeSet::new(), doubts: Vec::new() }
    }

    pub(super) fn folder(&self) -> &'a Path {
        self.named.parent().unwrap_or(Path::new(""))
    }

    /// Where Spring looks for files. A later one wins.
    fn folders(&self) -> [PathBuf; 2] {
        [self.folder().to_owned(), self.folder().join("config")]
    }

    /// The profiles that have a file.
    pub(super) fn profiles(&self) -> BTreeSet<String> {
        let folders = self.folders().into_iter().filter(|_| has_spring_name(self.named));
        let files = folders.flat_map(|folder| folder.join(".").read_dir()).flatten().flatten();
        files.filter_map(|file| Some(profile_of(&file.path())?.to_owned())).collect()
    }

    /// The documents of Spring Cloud's `bootstrap.yml`.
    pub(super) fn bootstrap(&mut self) -> Result<Vec<Document>, SpringError> {
        let paths = EXTENSIONS.map(|extension| self.folder().join(format!("bootstrap.{extension}")));
        self.read_present(if has_spring_name(self.named) { &paths } else { &[] })
    }

    /// The documents in the files of a profile, or in those for all profiles. A later one wins.
    pub(super) fn documents(&mut self, profile: Option<&str>) -> Result<Vec<Document>, SpringError> {
        let suffix = profile.map_or_default(|profile| format!("-{profile}"));
        let paths: Vec<PathBuf> = if has_spring_name(self.named) {
            // Spring also reads properties in XML. lagtop does not, but must say that it leaves them out.
            let extensions = EXTENSIONS.iter().chain(&["xml"]);
            let names: Vec<String> = extensions.map(|extension| format!("{APPLICATION}{suffix}.{extension}")).collect();
            self.folders().iter().flat_map(|folder| names.iter().map(|name| folder.join(name))).collect()
        } else {
            // As with `spring.config.location`: kafka.yml, then kafka-prod.yml.
            vec![profile.map_or_else(|| self.named.to_owned(), |profile| with_profile(self.named, profile))]
        };
        self.read_present(&paths)
    }

    fn read_present(&mut self, paths: &[PathBuf]) -> Result<Vec<Document>, SpringError> {
        let mut documents = Vec::new();
        for path in paths.iter().filter(|path| !Self::is_absent(path)) {
            match self.read(path) {
                Ok(read) => documents.extend(read),
                Err(error) if path == self.named || matches!(error, SpringError::Limit { .. }) => return Err(error),
                Err(doubt) => self.doubts.push(doubt),
            }
        }
        Ok(documents)
    }

    /// A broken link is a file that cannot be read, and not one that is absent.
    pub(super) fn is_absent(path: &Path) -> bool {
        path.symlink_metadata().is_err()
    }

    pub(super) fn read(&mut self, path: &Path) -> Result<Vec<Document>, SpringError> {
        let file = path.display().to_string();
        if self.read.len() == MAX_FILES && !self.read.contains(path) {
            return Err(SpringError::Limit { origin: file, limit: MAX_FILES, what: "files to merge" });
        }
        self.read.insert(path.to_owned());
        let bytes = if path == self.named { Ok(self.bytes.to_vec()) } else { read_sibling(path) };
        parse(path, &bytes.map_err(|cause| SpringError::Unreadable { file, cause })?)
    }
}

/// `kafka-prod.yml` for `kafka.yml`.
pub(super) fn with_profile(path: &Path, profile: &str) -> PathBuf {
    let stem = path.file_stem().unwrap_or_default().display();
    let extension = path.extension().map_or_default(|it| format!(".{}", it.display()));
    path.with_file_name(format!("{stem}-{profile}{extension}"))
}

fn read_sibling(path: &Path) -> std::io::Result<Vec<u8>> {
    // Opening a pipe would wait for ever.
    if !path.metadata()?.is_file() {
        return Err(std::io::Error::other("it is no regular file"));
    }
    read_bytes(File::open(path)?, MAX_FILE_BYTES)
}

fn stem(path: &Path) -> Option<&str> {
    path.extension().filter(|extension| EXTENSIONS.iter().any(|known| extension == known))?;
    path.file_stem()?.to_str()
}

/// `prod` for `application-prod.yml`.
pub(super) fn profile_of(path: &Path) -> Option<&str> {
    stem(path)?.strip_prefix(APPLICATION)?.strip_prefix('-')
}

pub(super) fn has_spring_name(path: &Path) -> bool {
    stem(path) == Some(APPLICATION) || profile_of(path).is_some()
}

pub(super) fn has_yaml_name(path: &Path) -> bool {
    path.extension().is_some_and(|it| it == "yml" || it == "yaml")
}

fn parse(path: &Path, bytes: &[u8]) -> Result<Vec<Document>, SpringError> {
    let (text, source) = (syntax::text(bytes), Rc::<str>::from(path.to_string_lossy()));
    let of_yaml = |cause| SpringError::Yaml { file: source.to_string(), cause };
    // Nearly any text is a valid properties file, so XML would pass for one that has no settings.
    if text.trim_start().starts_with('<') && !has_yaml_name(path) {
        return Err(SpringError::Format { file: source.to_string(), format: "XML" });
    }
    if has_yaml_name(path) || yaml::is_yaml(&text, false) {
        return Ok(yaml::read(&text).map_err(of_yaml)?.iter().map(|entries| document(entries, &source)).collect());
    }
    if text.trim_start().starts_with('{') {
        return Err(SpringError::Format { file: source.to_string(), format: "JSON" });
    }
    let malformed =
        |Malformed { line, cause }| SpringError::Malformed { origin: format!("{source}, line {line}"), cause };
    let (entries, _) = syntax::read(bytes, Dialect::Java).map_err(malformed)?;
    syntax::check_lines(&entries, true).map_err(malformed)?;
    let separators = (1..).zip(text.lines()).filter(|(_, line)| ["#---", "!---"].contains(&line.trim_end()));
    let separators: Vec<usize> = separators.map(|(number, _)| number).collect();
    if let Some(line) = separators.get(MAX_DOCUMENTS - 1) {
        return Err(of_yaml(YamlError::Documents(*line)));
    }
    let documents = entries.chunk_by(|a, b| !separators.iter().any(|line| (a.line..b.line).contains(line)));
    Ok(documents.map(|entries| document(entries, &source)).collect())
}

/// The items of a list, `name[0]` and `name[1]`, become one value with commas: a later document replaces all of them.
fn document(entries: &[Entry], source: &Rc<str>) -> Document {
    let mut document = Document::new();
    for Entry { key, value, line } in entries {
        let indexed = key.strip_suffix(']').and_then(|key| key.rsplit_once('['));
        let list = indexed.filter(|(_, index)| index.parse::<usize>().is_ok()).map(|(list, _)| list);
        let name = canonical(list.unwrap_or(key));
        if let Some(earlier) = document.get_mut(&name).filter(|_| list.is_some()) {
            earlier.value.extend([",", value]);
        } else {
            document.insert(name, Setting { value: value.clone(), source: Rc::clone(source), line: Some(*line) });
        }
    }
    document
}
