//! The one line that stands for all dormant groups with unread records. A large cluster has hundreds of them.

use super::figures::{count, plural};
use crate::diagnosis::view::DormantBacklogs;

/// Only its owner can tell a retired group from a service that died long ago.
pub(crate) const DORMANT_STEP: &str = "Start its consumers, or set it aside with --exclude-group if it is retired";

/// Such as `212 dormant groups: 192M unread, 3.1M lost. Set aside with --exclude-group`.
pub(crate) fn dormant_backlogs(dormant: DormantBacklogs) -> String {
    let lost = if dormant.lost > 0 { format!(", {} lost", count(dormant.lost)) } else { String::new() };
    let groups = plural(dormant.groups, "dormant group");
    format!("{groups}: {} unread{lost}. Set aside with --exclude-group", count(dormant.unread))
}
