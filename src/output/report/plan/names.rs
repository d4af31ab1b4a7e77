//! The short names of a plan's members, as the dashboard shows them.

use std::collections::BTreeMap;

use crate::assign::MemberInput;
use crate::assign::client::without_uuid;
use crate::diagnosis::rebalances::member_name::{NameParts, shortest_unique_name_forms};
use crate::model::Name;

/// Names by member id.
#[derive(Debug, Clone, Default)]
pub(crate) struct MemberNames(pub BTreeMap<Name, Name>);

impl MemberNames {
    /// The names that follow from the ids alone. A coordinator appends a UUID to the client id.
    pub(crate) fn from_ids(members: &[MemberInput]) -> Self {
        let client_id = |id: &str| Some(without_uuid(id)).filter(|client| *client != id).map(Name::new);
        let clients: Vec<Name> = members.iter().map(|member| client_id(member.id.raw()).unwrap_or_default()).collect();
        let host = Name::default();
        let parts = members.iter().zip(&clients);
        let parts: Vec<_> =
            parts.map(|(it, client)| NameParts::new(&it.id, it.instance_id.as_ref(), client, &host, None)).collect();
        let names = parts.iter().zip(shortest_unique_name_forms(&parts)).map(|(parts, form)| parts.display_name(form));
        Self(members.iter().map(|member| member.id.clone()).zip(names).collect())
    }

    /// A member's name, or else its id.
    pub(super) fn name<'a>(&'a self, id: &'a Name) -> &'a Name {
        self.0.get(id).unwrap_or(id)
    }

    /// The member id for an id or a name that the user typed.
    pub(crate) fn id(&self, typed: &str) -> Name {
        let named = self.0.iter().find(|(_, name)| name.raw() == typed).filter(|_| !self.0.contains_key(typed));
        named.map(|(id, _)| id).or_else(|| self.by_client_id(typed)).map_or_else(|| Name::new(typed), Name::clone)
    }

    /// The only member for `CLIENT`, `CLIENT@HOST` or `CLIENT#END`, even if its name has the host for the client id.
    fn by_client_id(&self, typed: &str) -> Option<&Name> {
        let is_meant = |(id, name): &(&Name, &Name)| {
            typed.strip_prefix(without_uuid(id.raw())).is_some_and(|rest| {
                let is_on = |host| name.raw().split('#').next() == Some(host);
                let has_end = |end| id.raw().ends_with(end);
                rest.is_empty()
                    || rest.strip_prefix('@').is_some_and(is_on)
                    || rest.strip_prefix('#').is_some_and(has_end)
            })
        };
        let mut meant = self.0.iter().filter(is_meant).map(|(id, _)| id);
        meant.next().filter(|_| meant.next().is_none() && !self.0.contains_key(typed))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_member_that_is_called_by_its_host_is_found_by_its_client_id() {
        let id = |client: &str, end: &str| Name::new(format!("{client}-0b5c1e0e-7d52-4c57-9a55-3c1d77ab{end}"));
        let ids = [id("consumer-g-1", "0000"), id("rdkafka", "e451"), id("rdkafka", "e452")];
        let names = MemberNames(ids.iter().cloned().zip(["h1#0000", "h1#e451", "h2"].map(Name::new)).collect());
        assert_eq!(["consumer-g-1", "rdkafka#e451", "rdkafka@h2"].map(|typed| names.id(typed)), ids);
        assert_eq!(names.id("rdkafka").raw(), "rdkafka", "two members have it");
    }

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
