//! Shared causes as JSON.

use serde::Serialize;

use crate::diagnosis::cause::shared_cause::SharedCause;
use crate::diagnosis::view::View;
use crate::model::{Name, rfc3339};

#[derive(Debug, Serialize)]
pub(crate) struct SharedCauseRow {
    cause: &'static str,
    subject: Option<Name>,
    pub text: String,
    pub action: String,
    began: Option<String>,
    /// The selected groups that suffer from it.
    groups: Vec<Name>,
}

pub(crate) fn rows(view: &View) -> Vec<SharedCauseRow> {
    let row = |cause: &SharedCause| {
        let groups =
            view.groups.iter().filter(|group| group.shared_cause().is_some_and(|it| it.is_same_fault_as(cause)));
        SharedCauseRow {
            cause: cause.kind_name(),
            subject: Some(cause.culprit_name()).filter(|subject| !subject.is_empty()),
            text: cause.to_string(),
            action: cause.advised_action(),
            began: cause.began.and_then(|at| rfc3339(view.wall(at)?)),
            groups: groups.map(|group| group.id.clone()).collect(),
        }
    };
    view.shared_causes().iter().map(|cause| row(cause)).collect()
}
