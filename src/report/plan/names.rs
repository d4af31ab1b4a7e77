//! The short names of a plan's members, as the dashboard shows them.

use std::collections::BTreeMap;

use crate::assign::MemberInput;
use crate::assign::client::without_uuid;
use crate::health::member_name::{NameParts, unique_forms};
use crate::model::Name;

/// Names by member id.
#[derive(Debug, Default)]
pub(crate) struct MemberNames(pub BTreeMap<Name, Name>);

impl MemberNames {
    /// The names that follow from the ids alone. A coordinator appends a UUID to the client id.
    pub(crate) fn from_ids(members: &[MemberInput]) -> Self {
        let client_id = |id: &str| Some(without_uuid(id)).filter(|client| *client != id).map(Name::new);
        let clients: Vec<Name> = members.iter().map(|member| client_id(member.id.raw()).unwrap_or_default()).collect();
        let host = Name::default();
        let parts = members.iter().zip(&clients);
        let parts: Vec<_> =
            parts.map(|(it, client)| NameParts::new(&it.id, it.instance_id.as_ref(), client, &host)).collect();
        let names = parts.iter().zip(unique_forms(&parts)).map(|(parts, form)| parts.name(form));
        Self(members.iter().map(|member| member.id.clone()).zip(names).collect())
    }

    /// A member's name, or else its id.
    pub(super) fn name<'a>(&'a self, id: &'a Name) -> &'a Name {
        self.0.get(id).unwrap_or(id)
    }

    /// The member id for an id or a name that the user typed.
    pub(crate) fn id(&self, typed: &str) -> Name {
        let named = self.0.iter().find(|(_, name)| name.raw() == typed).filter(|_| !self.0.contains_key(typed));
        named.map_or_else(|| Name::new(typed), |(id, _)| id.clone())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_follow_from_ids_and_lead_back_to_them() {
        let uuid = "0b5c1e0e-7d52-4c57-9a55-3c1d77ab";
        let ids =
            [format!("fraud-3-{uuid}0000"), format!("rdkafka-{uuid}e451"), format!("rdkafka-{uuid}e452"), "x".into()];
        let members = ids.map(|id| MemberInput { id: id.into(), ..MemberInput::default() });
        let names = MemberNames::from_ids(&members);
        for (member, name) in members.iter().zip(["fraud-3", "rdkafka#e451", "rdkafka#e452", "x"]) {
            assert_eq!(names.name(&member.id).raw(), name);
            assert_eq!([&names.id(name), &names.id(member.id.raw())], [&member.id; 2]);
        }
    }
}
