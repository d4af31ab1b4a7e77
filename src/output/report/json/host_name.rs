//! What `--member-names` adds to a member.

use serde::Serialize;

use crate::model::{HostName, Name};

#[derive(Debug, Default, Serialize)]
pub(super) struct HostNameRow {
    #[serde(skip_serializing_if = "Option::is_none")]
    host_name: Option<Name>,
    #[serde(skip_serializing_if = "Option::is_none")]
    host_namespace: Option<Name>,
    #[serde(skip_serializing_if = "Option::is_none")]
    via: Option<Name>,
}

impl From<&HostName> for HostNameRow {
    fn from(found: &HostName) -> Self {
        let host_namespace = found.own().and(found.namespace.clone());
        Self { host_name: found.own().cloned(), host_namespace, via: found.gateway().cloned() }
    }
}
