//! The former names of items that were renamed.

use crate::diagnosis::monitor::metadata::MetadataWatch;
use crate::diagnosis::rebalances::{DepartedMember, DepartureEvidence, GroupEvent, MemberIdentity, ReadAt};
use crate::input::kafka::{ErrorKind, OldListRow, ResourceConfigs};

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
#[deprecated(note = "use `ResourceConfigs`")]
pub type Configs = ResourceConfigs;

#[doc(hidden)]
#[deprecated(note = "use `GroupKind`")]
pub type Protocol = crate::model::GroupKind;

#[doc(hidden)]
#[deprecated(note = "use `OldListRow`")]
pub type TypedName = OldListRow;

#[doc(hidden)]
#[deprecated(note = "use `ErrorKind::is_login`")]
pub fn is_login(code: i32) -> bool {
    ErrorKind::of(code).is_login()
}

#[doc(hidden)]
#[deprecated(note = "use `MetadataWatch`")]
pub type Watch = MetadataWatch;
