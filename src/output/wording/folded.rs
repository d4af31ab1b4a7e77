//! The lines that stand for all groups that were found stopped, and for all dormant ones with unread records.

use super::figures::{count, plural};
use super::verdict::bound_sign;
use crate::diagnosis::view::{Fold, FoldedBacklogs};
use crate::output::look::Look;

/// Only its owner can tell a retired group from a service that died long ago.
pub(crate) const DORMANT_STEP: &str =
    "Start its consumers and name it with -g, or set it aside with --exclude-group if it is retired";

/// The note of such a group, by which a filter finds it.
pub(crate) fn label(fold: Fold) -> &'static str {
    match fold {
        Fold::FoundStopped => "found stopped",
        Fold::Dormant => "dormant",
    }
}

/// Such as `212 dormant groups, retired or dead: 192M unread, 3.1M lost`.
pub(crate) fn backlogs(fold: Fold, folded: FoldedBacklogs, look: &Look) -> String {
    let lost = if folded.lost > 0 { format!(", {} lost", count(folded.lost)) } else { String::new() };
    let groups = match fold {
        Fold::FoundStopped => format!("{} found stopped at the start", plural(folded.groups, "group")),
        Fold::Dormant => format!("{}, retired or dead", plural(folded.groups, "dormant group")),
    };
    let bound = bound_sign(folded.is_upper_bound(), folded.is_lower_bound, look);
    format!("{groups}: {bound}{} unread{lost}", count(folded.unread))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_unknown_lag_makes_the_sum_a_lower_bound() {
        let of_group = |is_lower_bound| {
            let mut group = FoldedBacklogs::default();
            (group.groups, group.unread, group.is_lower_bound) = (1, 400, is_lower_bound);
            group
        };
        let look = Look::plain();
        for (is_lower_bound, sign) in [(false, ""), (true, look.glyphs().at_least)] {
            let line = backlogs(Fold::Dormant, of_group(false).plus(of_group(is_lower_bound)), &look);
            assert!(line.starts_with(&format!("2 dormant groups, retired or dead: {sign}800 unread")), "{line}");
        }
    }
}
