//! Widgets that several screens use: tables and charts.

pub(super) mod chart;
pub(super) mod table;
