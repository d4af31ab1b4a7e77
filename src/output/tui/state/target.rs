//! What an action or a sample is about: the selected group, member and partition.

use crate::diagnosis::evidence::PartitionView;
use crate::diagnosis::rebalances::MemberIdentity;
use crate::diagnosis::rebalances::member_name::{NameForm, NameParts};
use crate::diagnosis::view::GroupView;
use crate::model::{FoundBy, Name};
use crate::output::tui::keymap::action::{Invocation, Placeholder, Refusal, UserAction};
use crate::output::tui::state::{Focus, Page, Screen, State};

#[derive(Default)]
pub(in crate::output::tui) struct Target<'a> {
    pub group: Option<&'a GroupView>,
    member: Option<MemberIdentity>,
    partition: Option<&'a PartitionView>,
    pub partition_to_sample: Option<&'a PartitionView>,
}

impl<'a> Target<'a> {
    fn culprit_of(group: &'a GroupView) -> Self {
        let culprit = group.culprit();
        let partition = culprit.partition.and_then(|index| group.partitions.get(index));
        Self { group: Some(group), member: culprit.member, partition, partition_to_sample: group.partition_to_sample() }
    }

    fn member_of(group: &'a GroupView, id: &Name) -> Self {
        let member = group.members.iter().find(|member| member.id == *id);
        let partition = member.and_then(|member| group.partitions.get(member.judgement.lead()?.partition?));
        let partition_to_sample = member.and_then(|member| group.partition_to_sample_of(member));
        Self { group: Some(group), member: member.map(MemberIdentity::from), partition, partition_to_sample }
    }

    fn partition_of(group: &'a GroupView, topic: &Name, number: i32) -> Self {
        let partition = group.partitions.iter().find(|row| row.topic == *topic && row.partition == number);
        let member = partition.and_then(|row| group.members.get(row.owner?)).map(MemberIdentity::from);
        Self { group: Some(group), member, partition, partition_to_sample: partition }
    }

    fn value(&self, placeholder: Placeholder, profile: Option<&Name>) -> Option<String> {
        let member = self.member.as_ref();
        let name = match placeholder {
            Placeholder::Profile => profile?.clone(),
            Placeholder::Group => self.group?.id.clone(),
            // Without a lookup, a client id or an instance id is often the name of the pod.
            Placeholder::Member => member.map(|who| {
                let found = who.host_name.as_ref().map(|found| found.name.clone());
                found.unwrap_or_else(|| NameParts::from_identity(who).display_name(NameForm::Plain))
            })?,
            Placeholder::Namespace => member?.host_name.as_ref()?.namespace.clone()?,
            Placeholder::ClientId => member?.client_id.clone(),
            Placeholder::InstanceId => member?.instance_id.clone()?,
            // Java puts a slash before the address, and may put a name before that.
            Placeholder::Host => return member?.host.raw().rsplit('/').next().map(str::to_owned),
            Placeholder::Topic => self.partition?.topic.clone(),
            Placeholder::Partition => return Some(self.partition?.partition.to_string()),
            Placeholder::Offset => return Some(self.partition?.commit?.to_string()),
        };
        Some(name.raw().to_owned())
    }

    /// Says so if the action would reach a gateway, and not the member.
    fn doubt_about(&self, action: &UserAction) -> Option<String> {
        let found = self.member.as_ref()?.host_name.as_ref()?;
        let uses_host = action.uses(Placeholder::Host);
        let uses_name = action.uses(Placeholder::Member) || action.uses(Placeholder::Namespace);
        match found.found_by {
            FoundBy::SharedAddress if uses_host || uses_name => Some("Probably a gateway".to_owned()),
            FoundBy::Id if uses_host => Some(format!("Not the address of {}", found.name)),
            _ => None,
        }
    }
}

impl State {
    pub(in crate::output::tui) fn target(&self) -> Target<'_> {
        let of_selected_row = || match (self.focused(), self.screen()) {
            (Focus::Groups, _) => self.selected_group().map(Target::culprit_of),
            (Focus::Members, _) => Some(Target::member_of(self.open_group()?, &self.members.selected()?.0)),
            (Focus::Partitions, _) => {
                let ((topic, number), _) = self.partitions.selected()?;
                Some(Target::partition_of(self.open_group()?, topic, *number))
            }
            (_, Screen::Rebalances(id)) => self.group(id).map(Target::culprit_of),
            _ => None,
        };
        let target = match &self.page {
            Some(Page::Group(id)) => self.group(id).map(Target::culprit_of),
            Some(Page::Member(id, member)) => self.group(id).map(|group| Target::member_of(group, member)),
            Some(Page::Partition(id, topic, number) | Page::Sample(id, topic, number)) => {
                self.group(id).map(|group| Target::partition_of(group, topic, *number))
            }
            _ => of_selected_row(),
        };
        target.unwrap_or_default()
    }

    pub(in crate::output::tui) fn invocation(&self, action: &UserAction) -> Result<Invocation, Refusal> {
        let (target, profile) = (self.target(), self.profile.as_ref().map(|(name, _)| name));
        match action.invocation(|placeholder| target.value(placeholder, profile)) {
            Ok(invocation) => Ok(Invocation { doubt: target.doubt_about(action), ..invocation }),
            Err(Refusal::NoValue("namespace")) if target.member.is_some() => Err(Refusal::NoNamespace),
            Err(refusal) => Err(refusal),
        }
    }

    /// The actions whose placeholders have values here.
    pub(in crate::output::tui) fn offered_actions(&self) -> impl Iterator<Item = (&UserAction, Invocation)> {
        self.keymap.actions().iter().filter_map(|action| Some((action, self.invocation(action).ok()?)))
    }

    /// Whether the screen shows a real cluster as it is now.
    pub(in crate::output::tui) fn is_live(&self) -> bool {
        let is_current = self.target().group.is_none_or(|group| self.is_fresh_group(group));
        is_current && !(self.replay || self.paused || self.travel.moment.is_some() || self.view.cluster.simulated)
    }
}
