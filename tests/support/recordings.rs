//! Finds the recordings of tests/data/recordings. Their names are unique, so a test need not know their folders.

use std::path::{Path, PathBuf};

pub(crate) fn all() -> Vec<PathBuf> {
    let entries = |folder: PathBuf| folder.read_dir().expect("a folder").map(|entry| entry.expect("an entry").path());
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/recordings");
    let mut files: Vec<PathBuf> = entries(root).flat_map(entries).collect();
    files.sort();
    files
}

/// The file of the recording with this name.
#[track_caller]
pub(crate) fn path(name: &str) -> String {
    let mut files = all();
    files.retain(|file| file.file_stem().is_some_and(|stem| stem == name));
    assert_eq!(files.len(), 1, "exactly one recording must be called {name}: {files:?}");
    files[0].display().to_string()
}
