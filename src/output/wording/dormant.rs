//! The one line that stands for all dormant groups with unread records. A large cluster has hundreds of them.

use super::figures::{count, plural};
use super::verdict::bound_sign;
use crate::diagnosis::view::DormantBacklogs;
use crate::output::look::Look;

/// Only its owner can tell a retired group from a service that died long ago.
pub(crate) const DORMANT_STEP: &str = "Start its consumers, or set it aside with --exclude-group if it is retired";

/// Such as `212 dormant groups: 192M unread, 3.1M lost. Set aside with --exclude-group`.
pub(crate) fn dormant_backlogs(dormant: DormantBacklogs, look: &Look) -> String {
    let lost = if dormant.lost > 0 { format!(", {} lost", count(dormant.lost)) } else { String::new() };
    let groups = plural(dormant.groups, "dormant group");
    let bound = bound_sign(dormant.is_upper_bound(), dormant.is_lower_bound, look);
    format!("{groups}: {bound}{} unread{lost}. Set aside with --exclude-group", count(dormant.unread))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_unknown_lag_makes_the_sum_a_lower_bound() {
        let of_group = |is_lower_bound| {
            let mut group = DormantBacklogs::default();
            (group.groups, group.unread, group.is_lower_bound) = (1, 400, is_lower_bound);
            group
        };
        let look = Look::plain();
        for (is_lower_bound, sign) in [(false, ""), (true, look.glyphs().at_least)] {
            let line = dormant_backlogs(of_group(false).plus(of_group(is_lower_bound)), &look);
            assert!(line.starts_with(&format!("2 dormant groups: {sign}800 unread")), "{line}");
        }
    }
}
