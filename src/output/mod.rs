//! What people and programs get to see. In goes a [`View`](crate::diagnosis::view::View). Out come the dashboard
//! ([`tui`]), tables, JSON and reviews ([`report`]), and checks, metrics and events ([`alerting`]).
//!
//! They share their columns ([`table`]), their sentences ([`wording`]) and their themes ([`look`]). Nothing here decides
//! a verdict.

pub(crate) mod alerting;
pub(crate) mod look;
pub(crate) mod report;
pub(crate) mod table;
pub(crate) mod tui;
pub(crate) mod wording;
