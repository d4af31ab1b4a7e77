//! The first line of every output while there is a shared cause.

use std::sync::Arc;

use crate::health::shared_cause::SharedCause;
use crate::model::figures::{capital, plural};

/// The gravest cause and what to do about it, with a full stop.
pub(crate) fn headline(causes: &[Arc<SharedCause>]) -> Option<String> {
    let (first, others) = causes.split_first()?;
    let more =
        if others.is_empty() { String::new() } else { format!(" ({} in e)", plural(others.len(), "more cause")) };
    Some(format!("{}{}. {}{more}.", capital(&first.to_string()), reach(first), first.action()))
}

/// Each cause and what to do about it, the gravest first.
pub(crate) fn lines(causes: &[Arc<SharedCause>]) -> Vec<String> {
    causes.iter().map(|cause| format!("{cause}{}. {}.", reach(cause), cause.action())).collect()
}

/// Above groups in trouble, a fault of the cluster would pass for their cause.
fn reach(cause: &SharedCause) -> &'static str {
    if cause.groups == 0 { ", which explains no group's lag" } else { "" }
}
