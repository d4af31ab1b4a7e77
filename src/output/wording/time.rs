//! The title of a column of times. [`Zone`](crate::model::Zone) formats the times themselves.

use crate::model::Wall;
use crate::output::look::Look;

/// The title with the current UTC offset, such as `TIME +02` or `TIME UTC`.
pub(crate) fn title(look: &Look, now: Option<Wall>) -> String {
    format!("TIME {}", look.zone.offset(now.unwrap_or_default()))
}
