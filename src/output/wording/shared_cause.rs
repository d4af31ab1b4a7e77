//! The first line of every output while there is a shared cause.

use std::sync::Arc;

use crate::diagnosis::cause::shared_cause::SharedCause;
use crate::model::figures::{capital, plural};

/// The gravest cause and what to do about it, with a full stop.
pub(crate) fn headline(causes: &[Arc<SharedCause>]) -> Option<String> {
    let (first, others) = causes.split_first()?;
    let more =
        if others.is_empty() { String::new() } else { format!(" ({} in e)", plural(others.len(), "more cause")) };
    Some(format!("{}. {}{more}.", capital(&first.to_string()), first.advised_action()))
}

/// Each cause and what to do about it, the gravest first.
pub(crate) fn lines(causes: &[Arc<SharedCause>]) -> Vec<String> {
    causes.iter().map(|cause| format!("{cause}. {}.", cause.advised_action())).collect()
}
