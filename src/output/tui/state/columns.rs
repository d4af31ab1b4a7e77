//! The columns that the user has chosen.

use std::collections::{BTreeMap, BTreeSet};

use crate::model::name::safe;
use crate::model::nearest::did_you_mean;
use crate::output::table::{events, groups, names, partitions, problems, slices};

/// A table whose columns the user can choose. The table of members has fixed columns, because its two halves mirror
/// each other.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Table {
    Groups,
    Partitions,
    Topics,
    Hosts,
    Brokers,
    Rebalances,
    Events,
    Problems,
}

/// The tables, by their names in `[columns]`.
const TABLES: [(&str, Table); 8] = [
    ("groups", Table::Groups),
    ("partitions", Table::Partitions),
    ("topics", Table::Topics),
    ("hosts", Table::Hosts),
    ("brokers", Table::Brokers),
    ("rebalances", Table::Rebalances),
    ("events", Table::Events),
    ("problems", Table::Problems),
];

/// The columns that the user has chosen for some of the tables, and which of them are on screen.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Columns {
    /// In the order of the user.
    chosen: BTreeMap<Table, Vec<&'static str>>,
    /// Columns that the user has hidden from the usual ones.
    hidden: BTreeSet<(Table, &'static str)>,
    /// How many times the user has gone on to the columns that do not fit.
    pub page: usize,
    /// The user is choosing a column to sort by: the titles show their letters.
    pub choosing: bool,
}

impl Columns {
    /// The columns from the configuration file, by the names of tables. Fails on a name that no table or column has.
    pub(crate) fn with(own: &BTreeMap<String, Vec<String>>) -> Result<Self, String> {
        let mut columns = Self::default();
        for (table, names) in own {
            let known = TABLES.iter().find(|(name, _)| name == table);
            let (_, known) = known.ok_or_else(|| {
                let near = did_you_mean(table, TABLES.map(|(name, _)| name));
                format!("unknown table \"{}\"{near}", safe(table))
            })?;
            columns.choose(*known, names)?;
        }
        Ok(columns)
    }

    /// Chooses the columns of a table. Without names, it has its usual columns again.
    pub(crate) fn choose<S: AsRef<str>>(&mut self, table: Table, names: &[S]) -> Result<(), String> {
        let mut chosen: Vec<&'static str> = Vec::new();
        let known = names_of(table);
        for name in names.iter().map(AsRef::as_ref) {
            let found = known.iter().find(|known| **known == name).ok_or_else(|| {
                let near = did_you_mean(name, known.iter().copied());
                format!("unknown column \"{}\"{near}: the columns are {}", safe(name), known.join(", "))
            })?;
            if !chosen.contains(found) {
                chosen.push(found);
            }
        }
        // Lists from before there was a column for notes expect them in these two columns.
        let had_notes = table == Table::Groups && (chosen.contains(&"members") || chosen.contains(&"rebalances"));
        if had_notes && !chosen.contains(&"notes") {
            chosen.push("notes");
        }
        self.hidden.retain(|(of, _)| *of != table);
        if chosen.is_empty() {
            self.chosen.remove(&table);
        } else {
            self.chosen.insert(table, chosen);
        }
        Ok(())
    }

    /// Hides a column.
    pub(crate) fn hide(&mut self, table: Table, name: &'static str) {
        match self.chosen.get_mut(&table) {
            Some(chosen) if chosen.len() > 1 => chosen.retain(|chosen| *chosen != name),
            Some(_) => {}
            None => drop(self.hidden.insert((table, name))),
        }
    }

    pub(crate) fn hides(&self, table: Table, name: &'static str) -> bool {
        self.hidden.contains(&(table, name))
    }

    /// The chosen columns of a table, or `None` if it has its usual ones.
    pub(crate) fn of(&self, table: Table) -> Option<&[&'static str]> {
        self.chosen.get(&table).map(Vec::as_slice)
    }
}

/// The names of all columns of a table, in screen order.
pub(crate) fn names_of(table: Table) -> Vec<&'static str> {
    match table {
        Table::Groups => names::<groups::Groups>(),
        Table::Partitions => names::<partitions::Partitions>(),
        Table::Topics | Table::Hosts | Table::Brokers => names::<slices::Slices>(),
        Table::Rebalances => names::<events::Rebalances>(),
        Table::Events => names::<events::Events>(),
        Table::Problems => names::<problems::Problems>(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn columns_are_chosen_by_name() {
        let own = |table: &str, names: &[&str]| {
            let names = names.iter().map(|name| (*name).to_owned()).collect();
            Columns::with(&BTreeMap::from([(table.to_owned(), names)]))
        };
        let columns = own("groups", &["group", "lag", "verdict", "lag"]).unwrap();
        assert_eq!(columns.of(Table::Groups), Some(["group", "lag", "verdict"].as_slice()));
        assert_eq!(own("groups", &["members"]).unwrap().of(Table::Groups), Some(["members", "notes"].as_slice()));
        assert_eq!(columns.of(Table::Events), None);
        assert!(own("group", &["lag"]).unwrap_err().contains("did you mean groups?"));
        let error = own("groups", &["lags"]).unwrap_err();
        assert!(error.contains("did you mean lag?") && error.contains("behind"), "{error}");
        assert_eq!(own("groups", &[]), Ok(Columns::default()));
        let mut columns = columns;
        columns.hide(Table::Groups, "lag");
        columns.hide(Table::Events, "what");
        assert_eq!(columns.of(Table::Groups), Some(["group", "verdict"].as_slice()));
        assert!(columns.hides(Table::Events, "what") && !columns.hides(Table::Events, "time"));
    }
}
