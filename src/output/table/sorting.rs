//! Sorting rows by a column.

use std::cmp::{Ordering, Reverse};
use std::marker::PhantomData;

use super::{Column, Table};
use crate::diagnosis::evidence::{Drain, MemberForecast, Rate, TimeLag};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::view::Urgency;
use crate::model::Name;

/// A column to sort by, and the direction.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Sort<T> {
    /// The index of the column.
    pub by: usize,
    /// Reverses the column's usual direction.
    pub reversed: bool,
    /// The rows have the initial order of the column, and not its exact one.
    is_initial: bool,
    table: PhantomData<T>,
}

/// A change of the order.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SortChange {
    /// By the column with this letter in its title, or in the other direction.
    Letter(char),
    /// By the column with this name, or in the other direction.
    Name(&'static str),
    /// By a column further to the right or to the left.
    Beside(isize),
    Reverse,
}

impl<T: Table> Default for Sort<T> {
    fn default() -> Self {
        let index = T::COLUMNS.iter().position(|column| column.name == T::ORDER).unwrap_or(0);
        Self { by: index, reversed: false, is_initial: T::COLUMNS[index].initial_key.is_some(), table: PhantomData }
    }
}

impl<T: Table> Sort<T> {
    /// Applies a change. Returns false if there is no such column.
    pub(crate) fn change(&mut self, change: SortChange) -> bool {
        let sortable: Vec<usize> = (0..T::COLUMNS.len()).filter(|index| T::COLUMNS[*index].is_sortable()).collect();
        let index = match change {
            SortChange::Letter(letter) => sortable.iter().find(|index| T::COLUMNS[**index].letter == letter),
            SortChange::Name(name) => sortable.iter().find(|index| T::COLUMNS[**index].name == name),
            SortChange::Beside(by) => {
                let now = sortable.partition_point(|index| *index < self.by) as isize;
                sortable.get((now + by).rem_euclid(sortable.len() as isize) as usize)
            }
            SortChange::Reverse => Some(&self.by),
        };
        let Some(&index) = index else { return false };
        // The same column again turns the order around.
        let is_again = change == SortChange::Reverse || self.mark(index).is_some();
        (self.reversed, self.by, self.is_initial) = (is_again && !self.reversed, index, false);
        true
    }

    /// `Some(descending)` if the rows are sorted by this column.
    pub(crate) fn mark(self, column: usize) -> Option<bool> {
        (self.by == column && !self.is_initial).then(|| self.descending())
    }

    pub(crate) fn column(self) -> &'static Column<T> {
        &T::COLUMNS[self.by]
    }

    pub(crate) fn descending(self) -> bool {
        self.column().descends != self.reversed
    }

    pub(crate) fn key(self, row: T::Row<'_>) -> SortKey {
        let key = self.column().initial_key.filter(|_| self.is_initial).or(self.column().key);
        key.map_or_else(SortKey::default, |key| key(row))
    }

    /// The items in the order of their rows. Equal rows keep their order.
    pub(crate) fn sorted<'a, I>(self, rows: impl Iterator<Item = (I, T::Row<'a>)>) -> Vec<I> {
        let (mut items, keys): (Vec<_>, Vec<_>) = rows.map(|(item, row)| (Some(item), self.key(row))).unzip();
        order(&keys, self.descending()).into_iter().filter_map(|index| items[index].take()).collect()
    }
}

/// The indexes of the keys in order. Equal keys keep theirs.
fn order(keys: &[SortKey], descending: bool) -> Vec<usize> {
    let abbreviated = keys.iter().enumerate().map(|(index, key)| Some((key.abbreviated(descending)?, index)));
    if let Some(mut abbreviated) = abbreviated.collect::<Option<Vec<_>>>() {
        abbreviated.sort_by_key(|(key, _)| *key);
        return abbreviated.into_iter().map(|(_, index)| index).collect();
    }
    let mut order: Vec<usize> = (0..keys.len()).collect();
    order.sort_by(|a, b| keys[*a].compare(&keys[*b], descending));
    order
}

/// A value to sort by.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Value {
    Number(i128),
    Text(Name),
}

/// What a row is sorted by: a value, and one that decides between equal rows. Rows without a value come last in either
/// direction.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct SortKey {
    value: Option<Value>,
    then: Option<i128>,
}

impl SortKey {
    pub(crate) fn text(text: &Name) -> Self {
        Self { value: (!text.is_empty()).then(|| Value::Text(text.clone())), then: None }
    }

    pub(crate) fn number(number: Option<impl TryInto<i128>>) -> Self {
        Self { value: number.map(|number| Value::Number(whole(number))), then: None }
    }

    /// A figure with three decimals.
    pub(crate) fn figure(figure: Option<f64>) -> Self {
        Self::number(figure.map(|figure| (figure * 1000.0) as i128))
    }

    pub(crate) fn count(count: usize) -> Self {
        Self::number(Some(count))
    }

    pub(crate) fn rate(rate: Option<Rate>) -> Self {
        Self::figure(rate.map(|rate| rate.per_second))
    }

    pub(crate) fn time(time: TimeLag) -> Self {
        Self::number(time.at_least().map(|time| time.as_millis()))
    }

    /// By severity, then by verdict. The worst counts as the largest.
    pub(crate) fn verdict((severity, verdict): (Severity, Verdict)) -> Self {
        Self::number(Some(-(severity as i128 * 100 + verdict as i128)))
    }

    /// The most urgent counts as the largest, and of equal ones that with the most `lag`.
    pub(crate) fn urgency(urgency: Urgency, lag: Option<u128>) -> Self {
        let Urgency { severity, fold, loses_records_soon: Reverse(loses_soon), verdict, stopped_by } = urgency;
        let digits = [severity as i128, fold.map_or(0, |fold| 1 + fold as i128), (!loses_soon).into(), verdict as i128];
        let rank = digits.into_iter().fold(0, |rank, digit| 100 * rank + digit);
        // A stop in seconds takes the upper half. It may be long before the start, and must still count above none.
        let stop = stopped_by.0.map_or(0, |at| i128::from(at.0 / 1000) + (1 << 56));
        let lag = lag.map_or(0, |lag| u64::try_from(lag).unwrap_or(u64::MAX).saturating_add(1));
        Self::number(Some(-rank)).then(Some((stop << 64) + i128::from(lag)))
    }

    /// By the time until the lag is gone. `never` counts as the longest.
    pub(crate) fn drain(forecast: MemberForecast) -> Self {
        Self::number(match forecast.drain {
            Drain::Done => Some(0),
            Drain::In(time) => Some(time.as_millis()),
            Drain::Never => Some(u128::MAX),
            Drain::Unknown | Drain::None(_) => None,
        })
    }

    /// Of equal rows, the one with the larger number comes first.
    pub(crate) fn then(self, then: Option<impl TryInto<i128>>) -> Self {
        Self { then: then.map(whole), ..self }
    }

    /// A word that ascends as [`Self::compare`] does, if the key fits into one. Words are cheaper to sort.
    fn abbreviated(&self, descending: bool) -> Option<i64> {
        match (&self.value, self.then) {
            (None, None) => Some(i64::MAX),
            (Some(Value::Number(number)), None) => {
                i64::try_from(if descending { !number } else { *number }).ok().filter(|word| *word < i64::MAX)
            }
            _ => None,
        }
    }

    pub(crate) fn compare(&self, other: &Self, descending: bool) -> Ordering {
        known_first(self.value.as_ref(), other.value.as_ref(), descending)
            .then_with(|| known_first(self.then, other.then, descending))
    }
}

fn whole(number: impl TryInto<i128>) -> i128 {
    number.try_into().unwrap_or(i128::MAX)
}

fn known_first<T: Ord>(a: Option<T>, b: Option<T>, descending: bool) -> Ordering {
    match (a, b) {
        (Some(a), Some(b)) if descending => b.cmp(&a),
        (Some(a), Some(b)) => a.cmp(&b),
        (a, b) => b.is_some().cmp(&a.is_some()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn abbreviated_keys_give_the_same_order() {
        let numbers = [0, 1, -1, 7, i64::MAX.into(), i64::MIN.into(), i128::MAX];
        let mut random = fastrand::Rng::with_seed(1);
        for _ in 0..2000 {
            let mut number = |choices| numbers.get(random.usize(..choices)).copied();
            let keys: Vec<SortKey> = (0..4).map(|_| SortKey::number(number(9)).then(number(60))).collect();
            for descending in [false, true] {
                let mut expected = vec![0, 1, 2, 3];
                expected.sort_by(|a: &usize, b| keys[*a].compare(&keys[*b], descending));
                assert_eq!(order(&keys, descending), expected, "{keys:?}");
            }
        }
    }
}
