//! The colours that a terminal can show, and the nearest of them for any other colour.

use anstyle::{Ansi256Color, RgbColor};
use anstyle_lossy::palette::Palette;
use ratatui::style::Color;

/// How many colours the terminal can show.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Depth {
    None,
    #[default]
    Ansi16,
    Ansi256,
    True,
}

/// The sixteen ANSI colours as xterm shows them.
const ANSI: [(Color, [u8; 3]); 16] = [
    (Color::Black, [0, 0, 0]),
    (Color::Red, [205, 0, 0]),
    (Color::Green, [0, 205, 0]),
    (Color::Yellow, [205, 205, 0]),
    (Color::Blue, [0, 0, 238]),
    (Color::Magenta, [205, 0, 205]),
    (Color::Cyan, [0, 205, 205]),
    (Color::Gray, [229, 229, 229]),
    (Color::DarkGray, [127, 127, 127]),
    (Color::LightRed, [255, 0, 0]),
    (Color::LightGreen, [0, 255, 0]),
    (Color::LightYellow, [255, 255, 0]),
    (Color::LightBlue, [92, 92, 255]),
    (Color::LightMagenta, [255, 0, 255]),
    (Color::LightCyan, [0, 255, 255]),
    (Color::White, [255, 255, 255]),
];

/// The nearest colour that the terminal can show, or `None` if it shows no colours.
pub(crate) fn fitted(colour: Color, depth: Depth) -> Option<Color> {
    match (depth, colour) {
        (Depth::None, _) => None,
        (Depth::Ansi256, Color::Rgb(r, g, b)) => Some(Color::Indexed(16 + 36 * level(r) + 6 * level(g) + level(b))),
        (Depth::Ansi16, Color::Rgb(r, g, b)) => Some(nearest([r, g, b])),
        (Depth::Ansi16, Color::Indexed(index)) => Some(nearest(rgb_of_index(index))),
        (_, colour) => Some(colour),
    }
}

/// Whether the perceived brightness is in the upper half, with the weights of ITU-R BT.601.
pub(super) fn is_light(colour: [u8; 3]) -> bool {
    let [red, green, blue] = colour.map(u32::from);
    (299 * red + 587 * green + 114 * blue) / 1000 > 127
}

/// The contrast ratio of WCAG 2, from 1 to 21.
#[cfg(test)]
pub(super) fn contrast(one: [u8; 3], other: [u8; 3]) -> f64 {
    let (one, other) = (luminance(one), luminance(other));
    (one.max(other) + 0.05) / (one.min(other) + 0.05)
}

#[cfg(test)]
fn luminance([red, green, blue]: [u8; 3]) -> f64 {
    let linear = |component: u8| {
        let share = f64::from(component) / 255.0;
        if share <= 0.040_45 { share / 12.92 } else { ((share + 0.055) / 1.055).powf(2.4) }
    };
    0.2126 * linear(red) + 0.7152 * linear(green) + 0.0722 * linear(blue)
}

/// The position of a component in the 6 × 6 × 6 colour cube.
fn level(component: u8) -> u8 {
    match component {
        0..48 => 0,
        48..115 => 1,
        _ => (component - 35) / 40,
    }
}

/// One of the 256 indexed colours as xterm shows it.
pub(crate) fn rgb_of_index(index: u8) -> [u8; 3] {
    let palette = Palette(ANSI.map(|(_, [red, green, blue])| RgbColor(red, green, blue)));
    let RgbColor(red, green, blue) = anstyle_lossy::xterm_to_rgb(Ansi256Color(index), palette);
    [red, green, blue]
}

/// `anstyle_lossy` weighs the components differently, and takes the bright green `#5fff5f` for dark grey.
fn nearest(rgb: [u8; 3]) -> Color {
    let distance =
        |other: &[u8; 3]| -> i32 { rgb.iter().zip(other).map(|(a, b)| (i32::from(*a) - i32::from(*b)).pow(2)).sum() };
    ANSI.iter().min_by_key(|(_, other)| distance(other)).map_or(Color::Reset, |(colour, _)| *colour)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn colours_are_fitted() {
        let orange = Color::Rgb(255, 135, 0);
        assert_eq!(fitted(orange, Depth::True), Some(orange));
        assert_eq!(fitted(orange, Depth::Ansi256), Some(Color::Indexed(208)));
        assert_eq!(fitted(Color::Rgb(250, 10, 10), Depth::Ansi16), Some(Color::LightRed));
        assert_eq!(fitted(Color::Indexed(196), Depth::Ansi16), Some(Color::LightRed));
        assert_eq!(fitted(Color::Red, Depth::None), None);
        assert_eq!([4, 208, 237].map(rgb_of_index), [[0, 0, 238], [255, 135, 0], [58, 58, 58]]);
        for index in 0..=255 {
            assert!(fitted(Color::Indexed(index), Depth::Ansi16).is_some());
        }
    }
}
