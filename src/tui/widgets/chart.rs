//! An area chart of a value over time, with a scale on the left, and events and times below.

use ratatui::layout::Rect;

use crate::look::text;
use crate::look::theme::Role;
use crate::tui::canvas::Canvas;
use crate::wording::figures::count;

/// The data of a chart.
pub(crate) struct Chart<'a> {
    /// Values at equal intervals, oldest first; `None` is a gap.
    pub values: &'a [Option<u64>],
    /// Events: their position from 0 (oldest) to 1 (now), and a letter for each.
    pub marks: Vec<(f64, &'static str, Role)>,
    /// The times of the first and the last value.
    pub times: (String, String),
}

/// The width of the scale.
const SCALE: u16 = 6;

impl Chart<'_> {
    pub(crate) fn draw(&self, canvas: &mut Canvas<'_>, area: Rect) {
        if area.height < 4 || area.width < 3 * SCALE || self.values.is_empty() {
            return;
        }
        let look = canvas.look;
        let muted = look.style(Role::Muted);
        let plot = Rect { x: area.x + SCALE, width: area.width - SCALE, height: area.height - 2, ..area };
        let most = self.values.iter().flatten().copied().max().unwrap_or(0);
        canvas.put_right(area.x, area.y, SCALE - 1, &count(most), muted);
        if most > 0 {
            canvas.put_right(area.x, plot.bottom() - 1, SCALE - 1, "0", muted);
        }
        let columns: Vec<u32> = (0..plot.width).map(|cell| self.eighths(cell, plot, most)).collect();
        for row in 0..plot.height {
            // The eighths of a cell below this row.
            let below = u32::from(plot.height - 1 - row) * 8;
            for (x, eighths) in (plot.x..).zip(&columns) {
                let filled = eighths.saturating_sub(below);
                if filled > 0 {
                    let style = look.style(Role::Chart);
                    canvas.put(x, plot.y + row, 1, look.glyphs().spark[filled.min(8) as usize - 1], style);
                }
            }
        }
        let axis = look.glyphs().horizontal.repeat(usize::from(plot.width));
        canvas.put(plot.x, plot.bottom(), plot.width, &axis, look.style(Role::Border));
        // A gap in the axis tells an unknown lag from one of 0.
        for cell in 0..plot.width {
            let place = usize::from(cell) * (self.values.len() - 1) / usize::from(plot.width.max(2) - 1);
            if self.values[place].is_none() {
                canvas.put(plot.x + cell, plot.bottom(), 1, "?", look.style(Role::Unknown));
            }
        }
        for (place, letter, role) in &self.marks {
            let cell = (place.clamp(0.0, 1.0) * f64::from(plot.width - 1)).round() as u16;
            canvas.put(plot.x + cell, plot.bottom(), 1, letter, look.style(*role));
        }
        let (first, last) = &self.times;
        canvas.put(plot.x, plot.bottom() + 1, plot.width, first, muted);
        if text::width(first) + text::width(last) < usize::from(plot.width) {
            canvas.put_right(plot.x, plot.bottom() + 1, plot.width, last, muted);
        }
    }

    /// The height of the area in a column, in eighths of a cell. A value above 0 is always visible.
    fn eighths(&self, cell: u16, plot: Rect, most: u64) -> u32 {
        let place = f64::from(cell) / f64::from(plot.width.max(2) - 1) * (self.values.len() - 1) as f64;
        let at = |place: f64| Some((*self.values.get(place as usize)?)? as f64);
        let Some((before, after)) = at(place.floor()).zip(at(place.ceil())) else { return 0 };
        let value = before + (after - before) * place.fract();
        if value <= 0.0 || most == 0 {
            return 0;
        }
        ((value / most as f64 * f64::from(plot.height) * 8.0).round() as u32).max(1)
    }
}
