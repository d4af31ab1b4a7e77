//! What an assessed group's forecast has found about its consumers.

use super::AssessedGroup;
use crate::assign::Assignor;
use crate::assign::program::Program;
use crate::assign::switch::Setup;
use crate::diagnosis::evidence::MemberProgress;
use crate::diagnosis::evidence::progress::SpeedMeasurement;
use crate::diagnosis::forecast::partition_limits::PartitionSpeedLimit;

impl AssessedGroup {
    /// The assignor that the group uses, if lagtop implements that assignor.
    pub(crate) fn current_assignor(&self) -> Option<Assignor> {
        self.basis.as_ref()?.current_assignor()
    }

    /// The program of the group's members, or of its last members while the group is empty.
    pub(crate) fn program(&self) -> &'static Program {
        // A what-if question may have added members.
        let members = self.members.get(..self.members_now()).unwrap_or(&self.members);
        self.consumers.program_of(self, members)
    }

    /// The partitions that no member can read faster than a certain rate, sorted.
    pub(crate) fn partition_speed_limits(&self) -> &[PartitionSpeedLimit] {
        self.consumers.speed_limits()
    }

    pub(crate) fn speed_measurement(&self, member: usize) -> SpeedMeasurement {
        self.member_progress(member).speed
    }

    pub(crate) fn member_progress(&self, member: usize) -> MemberProgress {
        self.consumers.member_progress.get(member).copied().unwrap_or_default()
    }

    /// The group's client library, assignor and kind of membership, which decide the instructions for switching
    /// assignors.
    pub(crate) fn consumer_setup(&self) -> Setup {
        let program = self.program();
        self.basis.as_ref().map_or(Setup { program, ..Setup::default() }, |basis| basis.consumer_setup(program))
    }
}
