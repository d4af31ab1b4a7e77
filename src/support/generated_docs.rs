//! What the tests of the generated pages share.

/// Compares the generated part of a page under docs/ with `text`. With `UPDATE_DOCS=1`, this rewrites that part.
pub(crate) fn assert_generated(page: &str, text: &str) {
    let path = format!("{}/docs/reference/{page}", env!("CARGO_MANIFEST_DIR"));
    let (begin, end) = ("<!-- generated: UPDATE_DOCS=1 cargo test --lib the_manual -->\n", "<!-- end -->");
    let old = std::fs::read_to_string(&path).unwrap();
    let (before, after) = (old.split_once(begin).unwrap().0, old.split_once(end).unwrap().1);
    let new = format!("{before}{begin}{text}{end}{after}");
    if std::env::var_os("UPDATE_DOCS").is_some() {
        std::fs::write(path, new).unwrap();
    } else {
        assert!(old == new, "docs/reference/{page} is out of date: run {begin}");
    }
}
