//! The table of rules. Each is declared beside its check, and other code names it by its constant here.

pub(super) mod distance;
pub(super) mod position;
pub(super) mod readers;
pub(super) mod rebalancing;
pub(super) mod remarks;
pub(super) mod silence;
pub(super) mod uncommitted;
pub(super) mod unread;
pub(super) mod unreadable;
pub(super) mod unresolved;
pub(super) mod unused;

pub(crate) use distance::declared::*;
pub(crate) use position::declared::*;
pub(crate) use readers::declared::*;
pub(crate) use rebalancing::declared::*;
pub(crate) use remarks::declared::*;
pub(crate) use silence::declared::*;
pub(crate) use uncommitted::declared::*;
pub(crate) use unread::declared::*;
pub(crate) use unreadable::declared::*;
pub(crate) use unresolved::declared::*;
pub(crate) use unused::declared::*;

/// A rule and its documentation.
#[derive(Debug)]
pub(crate) struct Rule {
    /// The rule's name in JSON, such as `in_flight`. Scripts rely on it, so a name keeps its meaning.
    pub name: &'static str,
    /// Three Markdown cells for the manual: the rule's verdict, its worst severity, and its meaning.
    #[cfg(test)]
    pub docs: [&'static str; 3],
}

impl PartialEq for Rule {
    fn eq(&self, other: &Self) -> bool {
        std::ptr::eq(self, other)
    }
}

/// Declares a family of rules. Each rule has a constant, a name for JSON, and three cells for the manual's table.
/// Thresholds that no user can set belong in a comment above the rule.
macro_rules! declare {
    ($($constant:ident = $name:literal, $verdict:literal, $severity:literal, $meaning:literal;)*) => {
        pub(super) mod declared {
            use crate::diagnosis::verdict::rules::Rule;
            $(pub(crate) static $constant: Rule = Rule { name: $name, #[cfg(test)] docs: [$verdict, $severity, $meaning] };)*
        }

        #[cfg(test)]
        pub(super) static RULES: &[&crate::diagnosis::verdict::rules::Rule] = &[$(&declared::$constant),*];
    };
}
pub(super) use declare;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_manual_has_the_table() {
        let families = [
            ("The age of the oldest record", [distance::RULES, unresolved::RULES].concat()),
            ("Nothing to read", [unreadable::RULES, unused::RULES].concat()),
            ("Consumption has stopped", [silence::RULES, readers::RULES, uncommitted::RULES].concat()),
            ("Lost records and misplaced offsets", position::RULES.to_vec()),
            ("Rebalances and remarks", [rebalancing::RULES, remarks::RULES].concat()),
            ("Missing data", unread::RULES.to_vec()),
        ];
        let tables = families.map(|(title, rules)| {
            let rows = rules.iter().map(|Rule { name, docs }| format!("| `{name}` | {} |\n", docs.join(" | ")));
            format!(
                "### {title}\n\n| rule | verdict | worst severity | meaning |\n| --- | --- | --- | --- |\n{}",
                rows.collect::<String>()
            )
        });
        // A rule links to the section that explains it, which is on another page than the tables.
        let tables = tables.join("\n").replace("](#", "](health-rules.md#");
        crate::support::generated_docs::assert_generated("rules.md", &tables);
    }
}
