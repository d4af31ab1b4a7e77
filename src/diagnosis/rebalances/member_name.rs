//! The shortest name that is unique in a group: the instance id or client id, then with the host, and only then with
//! the end of the member id. The host replaces a default client id.

use super::MemberIdentity;
use crate::assign::program::Program;
use crate::model::{HostName, Name};

/// The fewest characters of the member id that are appended to a member's name to make it unique.
pub(crate) const MIN_ID_SUFFIX_CHARS: usize = 4;

/// Which parts a member's display name needs in order to be unique in its group.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum NameForm {
    /// The instance id or client id alone, such as `fraud-3`.
    #[default]
    Plain,
    /// The name with the member's host, such as `fraud@10.0.2.17`.
    WithHost,
    /// The name with this many final characters of the member id, such as `10.0.2.17#e451`.
    WithSuffix(usize),
}

/// The strings from which a member's display name is built.
#[derive(Debug, Clone, Copy)]
pub(crate) struct NameParts<'a> {
    /// The instance id or client id, or the host if the client id is its library's default.
    base_name: &'a str,
    host: &'a str,
    member_id: &'a str,
}

impl<'a> NameParts<'a> {
    pub(crate) fn new(
        id: &'a Name,
        instance_id: Option<&'a Name>,
        client_id: &'a Name,
        address: &'a Name,
        host_name: Option<&'a HostName>,
    ) -> Self {
        let base = instance_id.into_iter().chain([client_id]).find(|name| !name.is_empty()).unwrap_or(id).raw();
        // Kafka Streams puts a UUID before the name of the thread, which no column has room for.
        let thread = base.rfind("-StreamThread-").and_then(|start| base[start + 1..].strip_suffix("-consumer"));
        let base = thread.unwrap_or(base);
        // Neither the name nor the address of a gateway says which member this is.
        let host = host_name.map_or(Some(address), HostName::own).map_or("", |host| host.raw().trim_start_matches('/'));
        Self {
            base_name: if Program::is_default_id(base) && !host.is_empty() { host } else { base },
            host,
            member_id: id.raw(),
        }
    }

    pub(crate) fn from_identity(who: &'a MemberIdentity) -> Self {
        Self::new(&who.id, who.instance_id.as_ref(), &who.client_id, &who.host, who.host_name.as_ref())
    }

    pub(crate) fn display_name(self, form: NameForm) -> Name {
        match form {
            NameForm::Plain => Name::new(self.base_name),
            NameForm::WithHost if self.host.is_empty() => self.display_name(NameForm::WithSuffix(MIN_ID_SUFFIX_CHARS)),
            NameForm::WithHost => Name::new(format!("{}@{}", self.base_name, self.host)),
            NameForm::WithSuffix(length) => {
                let start = self.member_id.char_indices().rev().take(length).last().map_or(0, |(start, _)| start);
                Name::new(format!("{}#{}", self.base_name, &self.member_id[start..]))
            }
        }
    }

    /// The display name of a current or former member that is unique among `members`. A member that came back under a
    /// new id keeps its name.
    pub(crate) fn unique_name_among(self, members: impl Iterator<Item = Self>) -> Name {
        let mut namesakes: Vec<Self> = members.filter(|other| other.base_name == self.base_name).collect();
        let same_host: Vec<usize> = (0..namesakes.len()).filter(|index| namesakes[*index].host == self.host).collect();
        let successor = if let [only] = same_host[..] { Some(only) } else { None };
        let index =
            namesakes.iter().position(|other| other.member_id == self.member_id).or(successor).unwrap_or_else(|| {
                namesakes.push(self);
                namesakes.len() - 1
            });
        self.display_name(shortest_unique_name_forms(&namesakes)[index])
    }

    fn reversed_id(self) -> impl Iterator<Item = char> {
        self.member_id.chars().rev()
    }
}

/// For each member, the shortest form of its name that no other member shares.
pub(crate) fn shortest_unique_name_forms(members: &[NameParts<'_>]) -> Vec<NameForm> {
    let mut forms = vec![NameForm::Plain; members.len()];
    let mut order: Vec<usize> = (0..members.len()).collect();
    order.sort_unstable_by_key(|index| (members[*index].base_name, members[*index].host));
    for namesakes in
        order.chunk_by_mut(|a, b| members[*a].base_name == members[*b].base_name).filter(|same| same.len() > 1)
    {
        let form = if namesakes.windows(2).all(|pair| members[pair[0]].host != members[pair[1]].host) {
            NameForm::WithHost
        } else {
            // Ids with the longest common end are neighbours in this order.
            let id = |index: usize| members[index].reversed_id();
            namesakes.sort_unstable_by(|a, b| id(*a).cmp(id(*b)));
            let needed = |pair: &[usize]| id(pair[0]).zip(id(pair[1])).take_while(|(a, b)| a == b).count() + 1;
            NameForm::WithSuffix(namesakes.windows(2).map(needed).fold(MIN_ID_SUFFIX_CHARS, usize::max))
        };
        for index in namesakes {
            forms[*index] = form;
        }
    }
    forms
}

/// A member's host without the leading slash that Kafka reports; `None` if the host is empty.
pub(crate) fn host_without_leading_slash(raw: &Name) -> Option<Name> {
    (!raw.is_empty()).then(|| raw.raw().strip_prefix('/').map_or_else(|| raw.clone(), Name::new))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn member(id: &str, client_id: &str, host: &str) -> MemberIdentity {
        MemberIdentity { id: id.into(), client_id: client_id.into(), host: host.into(), ..MemberIdentity::default() }
    }

    #[test]
    fn a_name_is_as_short_as_it_can_be() {
        let cases = [
            (member("fraud-3-9be451", "fraud-3", "/h1"), "fraud-3"),
            (MemberIdentity { instance_id: Some("pod-0".into()), ..member("x", "fraud-3", "/h1") }, "pod-0"),
            (member("pay-1", "pay", "/h1"), "pay@h1"),
            (member("pay-2", "pay", "/h2"), "pay@h2"),
            (member("cart-9be451", "cart", "/h1"), "cart#e451"),
            (member("cart-77a0组2", "cart", "/h1"), "cart#a0组2"),
            (member("go-a0000", "go", "/h1"), "go#a0000"),
            (member("go-b0000", "go", "/h1"), "go#b0000"),
            (member("a", "app-2bc463c1-StreamThread-1-consumer", "/h1"), "StreamThread-1@h1"),
            (member("b", "app-90ff17aa-StreamThread-1-consumer", "/h2"), "StreamThread-1@h2"),
            (member("c-1", "consumer-prod.ledger.v2-1", "/h4"), "h4"),
            (member("c-7846", "consumer-prod.ledger.v2-1", "/h5"), "h5#7846"),
            (member("r-90ab", "rdkafka", "/h5"), "h5#90ab"),
            (member("t", "connector-consumer-sink-3", "/h5"), "connector-consumer-sink-3"),
            (member("Zk9", "", ""), "Zk9"),
        ];
        let all: Vec<NameParts<'_>> = cases.iter().map(|(who, _)| NameParts::from_identity(who)).collect();
        let among = |who: &MemberIdentity| NameParts::from_identity(who).unique_name_among(all.iter().copied());
        for ((who, expected), form) in cases.iter().zip(shortest_unique_name_forms(&all)) {
            assert_eq!(
                (NameParts::from_identity(who).display_name(form).raw(), among(who).raw()),
                (*expected, *expected)
            );
        }
        assert_eq!(among(&member("fraud-3-former", "fraud-3", "/h1")).raw(), "fraud-3");
        assert_eq!(among(&member("pay-0", "pay", "/h3")).raw(), "pay@h3");
        assert_eq!(among(&member("cart-00ffee", "cart", "/h1")).raw(), "cart#ffee");
    }
}
