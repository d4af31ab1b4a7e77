//! Widgets that several screens use.

pub(super) mod table;
