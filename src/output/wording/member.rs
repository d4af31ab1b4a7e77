//! Names and figures of members.

use crate::diagnosis::forecast::MemberView;
use crate::diagnosis::rebalances::Move;
use crate::diagnosis::rebalances::member_name::{MIN_ID_SUFFIX_CHARS, NameForm, NameParts, host_without_leading_slash};
use crate::diagnosis::verdict::Unread;
use crate::diagnosis::view::GroupView;
use crate::model::Name;

/// The old and the new owner of a partition. If both have the same name, the old one gets a suffix.
pub(crate) fn owners(group: &GroupView, moved: &Move) -> [Option<Name>; 2] {
    let [from, to] = [&moved.from, &moved.to].map(|who| who.as_ref().map(|who| group.short_member_name(who)));
    let namesake = moved.from.as_ref().filter(|_| from == to);
    [
        namesake
            .map(|who| NameParts::from_identity(who).display_name(NameForm::WithSuffix(MIN_ID_SUFFIX_CHARS)))
            .or(from),
        to,
    ]
}

/// The name or the address of the member's host, without the slash that Java puts before an address.
pub(crate) fn host(member: &MemberView) -> Name {
    host_without_leading_slash(&member.host_label()).unwrap_or_default()
}

/// Whether the member's name already says where it runs.
pub(crate) fn is_named_by_host(member: &MemberView) -> bool {
    member.name().raw().split(['@', '#']).any(|part| part == host(member).raw())
}

/// The name of the member with this index.
pub(crate) fn label_at(group: &GroupView, place: Option<usize>) -> Option<Name> {
    place.and_then(|place| group.members.get(place)).map(MemberView::name)
}

/// Why a member has no partitions, and whether that is based on assumed subscriptions.
pub(crate) fn idle(member: &MemberView) -> Option<String> {
    let assumed = if member.idle_assumed { " (subscriptions assumed)" } else { "" };
    member.idle.map(|reason| format!("{reason}{assumed}"))
}

/// Why the partitions of a member are unknown.
pub(crate) fn unreadable(member: &MemberView) -> String {
    let not_decodable = |bytes| Unread::NotDecodable { bytes }.to_string();
    member.undecodable.map_or_else(|| "cannot read its assignment".to_owned(), not_decodable)
}
