//! Plays a tape once from front to back, for a report.

use std::time::Duration;

use super::cursor::Cursor;
use super::leap;
use crate::diagnosis::monitor::Monitor;
use crate::input::recording::Tape;
use crate::model::At;

/// Shows a monitor after every snapshot of a tape, until `look` fails. Returns it at the end.
pub(crate) fn play_every_poll<E>(
    tape: &Tape,
    monitor: Monitor,
    mut look: impl FnMut(&Monitor) -> Result<(), E>,
) -> Result<Monitor, E> {
    Cursor::reading_ahead(tape, monitor, |mut cursor| {
        while cursor.step(tape) {
            look(&cursor.monitor)?;
        }
        Ok(cursor.monitor)
    })
}

/// Shows a monitor after each snapshot between two times, oldest first, beginning with the one that held at the first of
/// them. On a long tape, some polls are left out. `look` also gets the longest time between two views then, or else zero.
///
/// `monitor` has seen no frame yet. Returns it at the end.
pub(crate) fn play_between(
    tape: &Tape,
    monitor: Monitor,
    (from, to): (At, At),
    mut look: impl FnMut(&Monitor, Duration),
) -> Monitor {
    Cursor::reading_ahead(tape, monitor, |mut cursor| {
        let mut step = Duration::ZERO;
        while let Some(next) = cursor.next_at(tape)
            && (next <= to || !cursor.seen)
        {
            let is_first = !cursor.seen;
            if step.is_zero() {
                cursor.step(tape);
            } else {
                let end = if cursor.at() < from { from } else { to };
                cursor.leap(tape, cursor.at().plus(step).min(end).max(next));
            }
            if is_first {
                step = leap(tape, &cursor.monitor.view());
            }
            if cursor.next_at(tape).is_none_or(|next| next > from) {
                look(&cursor.monitor, step);
            }
        }
        cursor.monitor
    })
}
