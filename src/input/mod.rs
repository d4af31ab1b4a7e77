//! Where frames come from. In go a cluster's address and a selection of groups, a recording, or the name of a demo
//! scene. Out comes one stream of [frames](crate::model::frame), and no later wing needs to know which it was.
//!
//! [`kafka`] sends single requests, and the [`collector`] schedules them as polls. [`recording`] keeps frames in files.
//! A [`source`] delivers them, from a collector process, a recording or the demo.

pub(crate) mod collector;
pub(crate) mod kafka;
pub(crate) mod recording;
pub(crate) mod source;
