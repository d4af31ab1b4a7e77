//! A meter: one length in one colour, with nothing written on it. A load lies on a dotted track that ends at 100 %, as in
//! `■■■■··|`, and an overload goes on beyond that mark. An arrow ends a meter that is cut off.

use ratatui::style::Style;
use ratatui::text::Span;

use crate::output::look::Look;
use crate::output::look::theme::Role;

/// On a shorter track, the loads below 100 % would all look alike.
const MIN_TRACK_CELLS: f64 = 8.0;
/// Any meter has room for this load.
const MIN_SCALE: f64 = 1.4;

#[derive(Debug, Clone, Copy)]
pub(crate) struct Meter {
    /// The value as a share of the scale.
    pub length: f64,
    /// Where a load of 100 % is on that scale. A lag has no track.
    pub capacity: Option<f64>,
}

impl Meter {
    /// The highest load that a meter of this width shows whole.
    pub(crate) fn highest_load_within(width: usize) -> f64 {
        (width.saturating_sub(1) as f64 / MIN_TRACK_CELLS).max(MIN_SCALE)
    }

    /// The index of the cell with the mark of 100 %. A cell after it stays free, so that any overload can show.
    pub(crate) fn mark(self, width: usize) -> Option<usize> {
        let cells = width.checked_sub(1).filter(|cells| *cells > 0)?;
        Some(((self.capacity? * cells as f64).round() as usize).min(cells - 1))
    }

    /// How many cells are filled. A value above 0 always shows.
    fn filled(self, width: usize) -> usize {
        let mark = self.mark(width);
        let cells = width - usize::from(mark.is_some());
        let filled = (self.length.clamp(0.0, 1.0) * cells as f64).round() as usize;
        let filled = filled.max(usize::from(self.length > 0.0)).min(cells);
        // Rounding must not decide on which side of the mark a meter ends.
        match mark.zip(self.capacity) {
            Some((mark, capacity)) if self.length > capacity => filled.max(mark + 1),
            Some((mark, _)) => filled.min(mark),
            None => filled,
        }
    }

    /// The meter in exactly `width` cells.
    pub(crate) fn draw(self, width: usize, style: Style, look: &Look) -> Vec<Span<'static>> {
        // The square leaves a gap between rows.
        let solid = |cells: usize| Span::styled(look.sign("■", "=").repeat(cells), style);
        let filled = self.filled(width);
        let Some(mark) = self.mark(width) else { return vec![solid(filled), Span::raw(" ".repeat(width - filled))] };
        let track = look.sign("·", ".").repeat(mark.saturating_sub(filled)) + "|";
        let is_cut = self.length * (width - 1) as f64 >= width as f64;
        vec![
            solid(filled.min(mark)),
            Span::styled(track, look.style(Role::Muted)),
            solid(filled.saturating_sub(mark + usize::from(is_cut))),
            Span::styled(if is_cut { look.sign("▶", ">") } else { "" }, style),
            Span::raw(" ".repeat(width - 1 - filled.max(mark))),
        ]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn text(meter: Meter, width: usize) -> String {
        meter.draw(width, Style::new(), &Look::plain()).iter().map(|span| &*span.content).collect()
    }

    #[test]
    fn a_load_has_a_track_and_a_lag_has_none() {
        assert_eq!(text(Meter { length: 0.3, capacity: Some(0.6) }, 11), "===...|    ");
        assert_eq!(text(Meter { length: 1.0, capacity: Some(0.6) }, 11), "======|====");
        assert_eq!(text(Meter { length: 1.5, capacity: Some(0.6) }, 11), "======|===>");
        assert_eq!(text(Meter { length: 0.3, capacity: None }, 10), "===       ");
    }

    #[test]
    fn a_meter_is_true_to_scale_and_passes_the_mark_only_if_overloaded() {
        let mut random = fastrand::Rng::with_seed(128);
        for _ in 0..5000 {
            let (length, capacity, width) = (random.f64(), 1.0 / (1.0 + 2.0 * random.f64()), random.usize(8..50));
            let drawn = text(Meter { length, capacity: Some(capacity) }, width);
            let error = drawn.matches('=').count() as f64 - length * (width - 1) as f64;
            assert!(
                drawn.len() == width
                    && error.abs() <= 1.0 + f64::from(drawn.ends_with("|=") || drawn.contains("|= ")) / 2.0,
                "{length} {drawn}"
            );
            assert_eq!(drawn.contains("|="), length > capacity, "{length} of {capacity}: {drawn}");
        }
    }
}
