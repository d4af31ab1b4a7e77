//! The backgrounds of solid blocks. They follow from the roles of a theme, so that a theme file need not name them.

use ratatui::style::{Color, Style};

use crate::output::look::colour::{self, Depth};

/// The styles of two blocks that are neighbours.
pub(crate) type Shades = [Style; 2];

/// The shades of the partitions in a bar.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Blocks {
    pub shades: Shades,
    /// The first character of a block that has a neighbour on its left. It is a line where the shades may look alike.
    pub edge: char,
}

/// The two basic colours of each hue, and two of the 256. Many terminals make the basic two look alike.
const HUES: [([Color; 2], [u8; 2]); 6] = [
    ([Color::Red, Color::LightRed], [167, 210]),
    ([Color::Green, Color::LightGreen], [71, 114]),
    ([Color::Yellow, Color::LightYellow], [179, 222]),
    ([Color::Blue, Color::LightBlue], [68, 111]),
    ([Color::Magenta, Color::LightMagenta], [140, 183]),
    ([Color::Cyan, Color::LightCyan], [73, 116]),
];
/// How far the second shade of any other colour lies towards black or white.
const SECOND_SHADE_PERCENT: u16 = 25;

/// The shades of a role's colour. A role without a colour gets greys.
pub(super) fn of(role: Style, depth: Depth, on_light: bool) -> Shades {
    let colour = role.bg.or(role.fg).unwrap_or(Color::Reset);
    let hue = HUES.iter().find(|(basic, _)| basic.contains(&colour));
    let backgrounds = match (hue, colour) {
        // Palettes disagree on whether plain red, blue and magenta are dark or light, so no colour of text is safe on them.
        (Some(([Color::Red | Color::Blue | Color::Magenta, bright], _)), _) if depth == Depth::Ansi16 => [*bright; 2],
        (Some((basic, _)), _) if depth == Depth::Ansi16 => *basic,
        (Some((_, indexes)), _) => indexes.map(Color::Indexed),
        (None, Color::Rgb(..) | Color::Indexed(_)) => [colour, second_shade(colour)],
        // Dark grey may even be the background.
        (None, _) if depth == Depth::Ansi16 => [Color::Gray; 2],
        (None, _) => if on_light { [240, 243] } else { [247, 252] }.map(Color::Indexed),
    };
    backgrounds.map(|background| block(background, depth))
}

fn second_shade(colour: Color) -> Color {
    let rgb = colour::rgb(colour).unwrap_or_default();
    let towards: u16 = if colour::is_light(rgb) { 0 } else { 255 };
    let mix = |part: u8| (u16::from(part) * (100 - SECOND_SHADE_PERCENT) + towards * SECOND_SHADE_PERCENT) / 100;
    let [red, green, blue] = rgb.map(|part| mix(part) as u8);
    Color::Rgb(red, green, blue)
}

/// A background with black or white text, whichever has more contrast.
fn block(background: Color, depth: Depth) -> Style {
    const BLACK: u8 = 16;
    const WHITE: u8 = 231;
    let background = colour::fitted(background, depth);
    let rgb = background.and_then(colour::rgb).unwrap_or_default();
    let text = if colour::contrast(rgb, [0; 3]) >= colour::contrast(rgb, [255; 3]) { BLACK } else { WHITE };
    Style { fg: colour::fitted(Color::Indexed(text), depth), bg: background, ..Style::new() }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::output::look::theme::{Role, Theme};

    #[test]
    fn in_every_theme_neighbours_differ_and_numbers_can_be_read() {
        for name in Theme::names().into_iter().filter(|name| *name != "mono") {
            for depth in [Depth::Ansi256, Depth::True] {
                let theme = Theme::load(name, depth).unwrap();
                for role in [Role::Text, Role::Ok, Role::Warn, Role::Critical] {
                    let Blocks { shades: all, edge } = theme.blocks(role).unwrap();
                    for (index, shade) in all.iter().enumerate() {
                        let [text, background] = [shade.fg, shade.bg].map(|part| colour::rgb(part.unwrap()).unwrap());
                        assert!(colour::contrast(text, background) >= 4.5, "{name} {role:?} {shade:?}");
                        assert!(edge != ' ' || !all[..index].contains(shade), "{name} {role:?} {shade:?}");
                    }
                }
            }
        }
    }

    #[test]
    fn blocks_keep_to_the_colours_that_are_allowed() {
        let blocks = |name, depth| Theme::load(name, depth).unwrap().blocks(Role::Critical);
        for (name, depth) in [("ansi16", Depth::True), ("default", Depth::Ansi16)] {
            let shades = blocks(name, depth).unwrap().shades;
            assert_eq!(shades.map(|shade| shade.bg), [Some(Color::LightRed); 2]);
        }
        assert_eq!([blocks("mono", Depth::True), blocks("default", Depth::None)], [None, None]);
    }

    #[test]
    fn a_theme_file_has_blocks_unless_trouble_would_not_stand_out() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("mine.toml");
        let blocks = |source: &str| {
            std::fs::write(&path, source).unwrap();
            Theme::load(path.to_str().unwrap(), Depth::True).unwrap().blocks(Role::Critical)
        };
        assert_eq!(blocks("critical = '#ff8000'").unwrap().shades[0].bg, Some(Color::Rgb(255, 128, 0)));
        assert_eq!(blocks("critical = 'bold'"), None);
    }
}
