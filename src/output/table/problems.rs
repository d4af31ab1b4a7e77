//! The table of problems: what could not be read, why, and what would help.

use super::Priority::{Essential, Name as RowName, Optional};
use super::sorting::SortKey;
use super::{Column, Table};
use crate::model::{Name, Problem, Scope};
use crate::output::look::theme::Role;
use crate::output::wording::figures::duration;

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Problems;

type C = Column<Problems>;

impl Table for Problems {
    type Row<'a> = &'a Problem;
    const NAME: &'static str = "problems";
    const ORDER: &'static str = "kind";
    const COLUMNS: &'static [C] = &[
        C::new("kind", "KIND", Essential(0), |it, cx| {
            if it.is_access_gap() { cx.paint(Role::Accent, "access") } else { cx.paint(Role::Warn, "failure") }
        })
        .up('k', by_kind)
        .width(7),
        C::new("for", "FOR", Optional(2), |it, cx| cx.muted(duration(cx.now.since(it.since))))
            .down('f', |it| SortKey::number(Some(-i128::from(it.since.0))))
            .width(6),
        C::new("where", "WHERE", RowName, |it, cx| cx.name(&Name::new(it.scope.to_string())))
            .up('w', |it| SortKey::text(&Name::new(it.scope.to_string()))),
        C::new("missing", "MISSING", Optional(1), |it, cx| cx.text(&it.missing()))
            .up('m', |it| SortKey::text(&Name::new(it.missing.text())))
            .width(14),
        C::new("cause", "CAUSE", Essential(1), |it, cx| cx.text(&it.cause.safe()))
            .up('c', |it| SortKey::text(&it.cause))
            .sentences(16),
        C::new("remedy", "REMEDY", Optional(0), |it, cx| cx.text(it.remedy().as_deref().unwrap_or("-")))
            .up('r', |it| SortKey::text(&Name::new(it.remedy.as_deref().unwrap_or_default())))
            .sentences(16),
    ];
}

/// Failures come before missing ACLs, problems of the whole cluster before others, and then the oldest first.
fn by_kind(problem: &Problem) -> SortKey {
    let rank = match &problem.scope {
        Scope::Cluster => 0,
        Scope::Broker(_) => 1,
        Scope::Group(_) | Scope::Topic(_) | Scope::Partition(..) => 2,
    };
    SortKey::count(rank + if problem.is_access_gap() { 3 } else { 0 }).then(Some(problem.since.0))
}
