//! Bars and sparklines as text.

use std::fmt::Write;

use crate::output::look::Glyphs;

/// A bar of at most `width` cells. `largest` fills all of them. A value above 0 is always visible.
pub(crate) fn bar(value: u128, largest: u128, width: u16, glyphs: &Glyphs) -> String {
    if value == 0 || largest == 0 || width == 0 {
        return String::new();
    }
    let eighths = (value.min(largest) as f64 / largest as f64 * f64::from(width) * 8.0).round();
    let eighths = (eighths as usize).max(1);
    let mut bar = glyphs.bar[7].repeat(eighths / 8);
    if !eighths.is_multiple_of(8) {
        bar.push_str(glyphs.bar[eighths % 8 - 1]);
    }
    if bar.trim().is_empty() { glyphs.bar[7].to_owned() } else { bar }
}

/// A sparkline of the values in at most `width` cells. It starts at 0, so that a change of a few percent does not look
/// like a steep rise. The highest value leaves a gap to the line above. The scale reaches at least `least_top`.
/// An unknown value is a blank.
pub(crate) fn spark(values: &[Option<u64>], least_top: u64, width: usize, glyphs: &Glyphs) -> String {
    let Some(most) = values.iter().flatten().max().map(|most| least_top.max(*most)) else { return String::new() };
    let width = width.min(values.len());
    let mut line = String::with_capacity(3 * width);
    for cell in 0..width {
        // The newest value of each slice, so that the right end is the current value.
        let Some(value) = values[(cell + 1) * values.len() / width - 1] else {
            line.push(' ');
            continue;
        };
        let level = if most == 0 { 0 } else { (value as f64 / most as f64 * 5.0).round() as usize };
        let _ = write!(line, "{}", glyphs.spark[level.min(7)]);
    }
    line
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::Zone;
    use crate::output::look::theme::Theme;
    use crate::output::look::{Charset, Look};

    fn glyphs(charset: Charset) -> &'static Glyphs {
        Look { theme: Theme::mono(), charset, zone: Zone::default() }.glyphs()
    }

    #[test]
    fn bars_share_a_scale() {
        let glyphs = glyphs(Charset::Unicode);
        assert_eq!(bar(100, 100, 4, glyphs), "━━━━");
        assert_eq!(bar(50, 100, 4, glyphs), "━━");
        assert_eq!(bar(53, 100, 4, glyphs), "━━╸");
        assert_eq!(bar(1, 1_000_000, 4, glyphs), "╸");
        assert_eq!(bar(0, 100, 4, glyphs), "");
        assert_eq!(bar(u128::MAX, u128::MAX, 3, glyphs), "━━━");
    }

    #[test]
    fn ascii_bars_are_never_invisible() {
        let glyphs = glyphs(Charset::Ascii);
        assert_eq!(bar(1, 1_000_000, 4, glyphs), "=");
        assert_eq!(bar(50, 100, 4, glyphs), "==");
    }

    #[test]
    fn sparklines_show_the_shape() {
        let glyphs = glyphs(Charset::Unicode);
        assert_eq!(spark(&[0, 1, 2, 3, 4, 5, 6, 7].map(Some), 0, 8, glyphs), "▁▂▂▃▄▅▅▆");
        assert_eq!(spark(&[1000, 1020, 1000, 500].map(Some), 0, 8, glyphs), "▆▆▆▃");
        assert_eq!(spark(&[0, 0, 0].map(Some), 0, 2, glyphs), "▁▁");
        assert_eq!(spark(&[3, 40, 9].map(Some), 1000, 8, glyphs), "▁▁▁");
        assert_eq!(spark(&[Some(7), None, Some(0)], 0, 8, glyphs), "▆ ▁");
        assert_eq!(spark(&[], 0, 8, glyphs), "");
        assert_eq!(spark(&(0..120).map(Some).collect::<Vec<_>>(), 0, 4, glyphs), "▂▃▅▆");
    }
}
