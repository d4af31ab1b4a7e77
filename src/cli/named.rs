//! The groups that a user names for a report. An exact name wins over a glob.

use std::sync::Arc;

use super::args::Watch;
use crate::diagnosis::view::{GroupView, View};
use crate::input::collector::Selection;
use crate::model::Name;

/// The glob to watch for a name. A name that is not a valid glob is escaped.
pub(super) fn pattern(name: &str) -> String {
    if selection(name).is_some() { name.to_owned() } else { globset::escape(name) }
}

/// The groups that a name means: the group with exactly that name or, if there is none, all that match it as a glob.
pub(super) fn find<'a>(view: &'a View, name: &str) -> Vec<&'a Arc<GroupView>> {
    if let Some(group) = view.group(&Name::new(name)) {
        return vec![group];
    }
    let selection = selection(name);
    let matches = |group: &&Arc<GroupView>| selection.as_ref().is_some_and(|selection| selection.group(group.id.raw()));
    view.groups.iter().filter(matches).collect()
}

fn selection(name: &str) -> Option<Selection> {
    Watch { groups: vec![name.to_owned()], ..Watch::default() }.selection().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_exact_name_comes_before_the_glob() {
        let group = |id: &str| Arc::new(GroupView::named(id));
        let mut groups: Vec<_> = ["", "a*", "ab", "ac", "b[", "c"].map(group).into();
        groups.sort_by(|a, b| a.id.cmp(&b.id));
        let view = View { groups, ..View::default() };
        let found = |name: &str| find(&view, name).iter().map(|group| group.id.raw().to_owned()).collect::<Vec<_>>();
        assert_eq!(found("a*"), ["a*"]);
        assert_eq!(found("a?"), ["a*", "ab", "ac"]);
        assert_eq!(found("b["), ["b["]);
        assert_eq!(found(""), [""]);
        assert_eq!(found("d*"), [""; 0]);
        assert_eq!((pattern("a*"), pattern("b[")), ("a*".to_owned(), "b[[]".to_owned()));
    }
}
