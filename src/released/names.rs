//! The former names of items that were renamed.

use crate::diagnosis::monitor::metadata::MetadataWatch;
use crate::diagnosis::rebalances::{DepartedMember, DepartureEvidence, GroupEvent, MemberIdentity, ReadAt};

#[doc(hidden)]
#[deprecated(note = "use `DepartedMember`")]
pub type Gone = DepartedMember;

#[doc(hidden)]
#[deprecated(note = "use `GroupEvent`")]
pub type Happening = GroupEvent;

#[doc(hidden)]
#[deprecated(note = "use `ReadAt`")]
pub type Seen = ReadAt;

#[doc(hidden)]
#[deprecated(note = "use `MemberIdentity`")]
pub type Who = MemberIdentity;

#[doc(hidden)]
#[deprecated(note = "use `DepartureEvidence`")]
pub type Why = DepartureEvidence;

#[doc(hidden)]
#[deprecated(note = "use `MetadataWatch`")]
pub type Watch = MetadataWatch;
