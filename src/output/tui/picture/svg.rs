//! Drawn screens as an SVG with selectable text. Bars and lines are shapes, so that they join up in any font.

use std::collections::BTreeMap;
use std::fmt::Write;

use ratatui::buffer::{Buffer, Cell};
use ratatui::style::{Color, Modifier};

use crate::output::look::colour::rgb_of_index;
use crate::output::look::text;
use crate::output::look::theme::Theme;

/// The width and height of a cell, and the font size, in SVG units.
const CELL: (f32, f32) = (8.4, 18.0);
const LETTERS: u16 = 14;
/// The distance from the top of a cell to the baseline of its text.
const BASELINE: f32 = 13.5;
const MARGIN: f32 = 12.0;
/// How long a picture that moves shows each screen, in seconds.
const EACH: usize = 6;

/// The terminal's default colours and its sixteen named colours.
#[derive(Debug, Clone, Copy)]
struct Paper {
    background: &'static str,
    foreground: &'static str,
    named: [&'static str; 16],
}

/// A terminal with a dark background.
const DARK: Paper = Paper {
    background: "#14171c",
    foreground: "#d8dde5",
    named: [
        "#2b303b", "#e8636f", "#7fc27a", "#e0b454", "#5c9de6", "#c58be0", "#53bcc4", "#c3cad6", "#6b7484", "#ff7b86",
        "#9ad795", "#f2cb73", "#7fb5f5", "#daa6f2", "#74d6dd", "#f2f5f9",
    ],
};

/// A terminal with a light background.
const LIGHT: Paper = Paper {
    background: "#fbfbf9",
    foreground: "#24292f",
    named: [
        "#24292f", "#b3202e", "#1f7a34", "#8a5a00", "#1f5fb8", "#8031a7", "#0b6f78", "#6e7781", "#57606a", "#cf222e",
        "#2da44e", "#9a6700", "#2f72d6", "#9a4fc4", "#1b8a94", "#8c959f",
    ],
};

/// Adjacent cells that look the same.
struct Run<'a> {
    x: u16,
    y: u16,
    cells: u16,
    text: String,
    style: &'a Cell,
}

/// Screens of the same size as an SVG, on a background that fits the theme. If there are several, it shows one after the
/// other. Where pictures do not move, it shows the first.
pub fn svg(stills: &[Buffer], theme: &Theme, title: &str) -> String {
    let paper = if theme.is_light() { &LIGHT } else { &DARK };
    let (width, height) = stills.first().map_or((0, 0), |first| (first.area.width, first.area.height));
    let (wide, high) = (f32::from(width) * CELL.0 + 2.0 * MARGIN, f32::from(height) * CELL.1 + 2.0 * MARGIN);
    let mut out = String::with_capacity(64 * 1024);
    let title = escaped(title);
    let _ = write!(
        out,
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {wide:.0} {high:.0}\" width=\"{wide:.0}\" \
         height=\"{high:.0}\" role=\"img\" aria-label=\"{title}\">\n<title>{title}</title>\n\
         <rect width=\"100%\" height=\"100%\" rx=\"8\" fill=\"{}\"/>\n\
         <g font-family=\"ui-monospace, 'DejaVu Sans Mono', Menlo, Consolas, monospace\" font-size=\"{LETTERS}\" \
         xml:space=\"preserve\" transform=\"translate({MARGIN} {MARGIN})\">\n",
        paper.background
    );
    let mut styles = BTreeMap::new();
    for y in 0..height {
        let lines: Vec<String> = stills.iter().map(|buffer| line(buffer, y, paper)).collect();
        let mut from = 0;
        // A line that stays the same is there only once.
        for same in lines.chunk_by(|a, b| a == b) {
            let to = from + same.len();
            if same.len() == stills.len() {
                out.push_str(&same[0]);
            } else if !same[0].is_empty() {
                let _ = write!(out, "<g class=\"s{from}-{to}\">\n{}</g>\n", same[0]);
                styles.entry((from, to)).or_insert_with(|| style(from, to, stills.len()));
            }
            from = to;
        }
    }
    out.push_str("</g>\n");
    if !styles.is_empty() {
        let _ = writeln!(out, "<style>\n{}</style>", styles.into_values().collect::<String>());
    }
    out.push_str("</svg>\n");
    out
}

/// Shows something only from one screen to another, of `all` screens.
fn style(from: usize, to: usize, all: usize) -> String {
    let name = format!("s{from}-{to}");
    let at = |screen: usize, is: &str| format!("{:.2}%{{visibility:{is}}}", 100.0 * screen as f64 / all as f64);
    let before = if from > 0 { at(0, "hidden") } else { String::new() };
    let after = if to < all { at(to, "hidden") } else { String::new() };
    let still = if from > 0 { format!(".{name}{{visibility:hidden}}\n") } else { String::new() };
    format!(
        "{still}@keyframes {name}{{{before}{}{after}}}\n\
         @media (prefers-reduced-motion:no-preference){{.{name}{{animation:{name} {}s step-end infinite}}}}\n",
        at(from, "visible"),
        all * EACH
    )
}

/// A line of a screen.
fn line(buffer: &Buffer, y: u16, paper: &Paper) -> String {
    let mut out = String::new();
    let runs = runs(buffer, y);
    // A rectangle for each word would leave thin seams in a block of colour.
    for same in runs.chunk_by(|a, b| colours(a.style, paper).1 == colours(b.style, paper).1) {
        let Some(background) = colours(same[0].style, paper).1 else { continue };
        let (x, y) = (f32::from(same[0].x) * CELL.0, f32::from(y) * CELL.1);
        let (width, height) = (f32::from(same.iter().map(|run| run.cells).sum::<u16>()) * CELL.0, CELL.1);
        let _ = writeln!(
            out,
            "<rect x=\"{x:.1}\" y=\"{y:.1}\" width=\"{width:.1}\" height=\"{height}\" fill=\"{background}\"/>"
        );
    }
    for run in &runs {
        draw(&mut out, run, paper);
    }
    out
}

/// The runs of a line. Each word is a run of its own, so that a font with other widths cannot shift it far.
fn runs(buffer: &Buffer, y: u16) -> Vec<Run<'_>> {
    let mut runs: Vec<Run<'_>> = Vec::new();
    let mut x = 0;
    while x < buffer.area.width {
        let cell = &buffer[(x, y)];
        let symbol = cell.symbol();
        let cells = text::width(symbol).max(1) as u16;
        let same = |run: &Run<'_>| {
            let shape = |symbol: &str| (!shapes(symbol).is_empty(), symbol.trim().is_empty());
            let like = run.style.fg == cell.fg && run.style.bg == cell.bg && run.style.modifier == cell.modifier;
            like && shape(run.style.symbol()) == shape(symbol) && (!shape(symbol).0 || run.text.ends_with(symbol))
        };
        match runs.last_mut().filter(|run| same(run)) {
            Some(run) => {
                run.text.push_str(symbol);
                run.cells += cells;
            }
            None => runs.push(Run { x, y, cells, text: symbol.to_owned(), style: cell }),
        }
        x += cells;
    }
    runs
}

/// The colour of a cell's text, and its background unless that is the paper's.
fn colours(cell: &Cell, paper: &Paper) -> (String, Option<String>) {
    let text = colour(cell.fg, paper).unwrap_or_else(|| paper.foreground.to_owned());
    let background = colour(cell.bg, paper);
    if cell.modifier.contains(Modifier::REVERSED) {
        return (background.unwrap_or_else(|| paper.background.to_owned()), Some(text));
    }
    (text, background)
}

fn draw(out: &mut String, run: &Run<'_>, paper: &Paper) {
    if run.text.trim().is_empty() {
        return;
    }
    let (x, y, width) = (f32::from(run.x) * CELL.0, f32::from(run.y) * CELL.1, f32::from(run.cells) * CELL.0);
    let (fill, _) = colours(run.style, paper);
    let dim = if run.style.modifier.contains(Modifier::DIM) { " fill-opacity=\"0.62\"" } else { "" };
    let shapes = shapes(run.style.symbol());
    if !shapes.is_empty() {
        let mut path = String::new();
        for (left, top, wide, high) in shapes {
            // Full-width shapes merge into one rectangle. Others need one for each cell.
            let (count, wide) = if wide >= 1.0 { (1, f32::from(run.cells)) } else { (run.cells, wide) };
            for cell in 0..count {
                let (x, y) = (x + (f32::from(cell) + left) * CELL.0, y + top * CELL.1);
                // A shape that reaches the bottom overlaps the next line a little, so that no gap shows.
                let (wide, high) = (wide * CELL.0, high * CELL.1 + if top + high >= 1.0 { 0.4 } else { 0.0 });
                let _ = write!(path, "M{x:.1} {y:.1}h{wide:.1}v{high:.1}h-{wide:.1}z");
            }
        }
        let _ = writeln!(out, "<path d=\"{path}\" fill=\"{fill}\"{dim}/>");
        return;
    }
    let mut more = String::new();
    for (modifier, attribute) in [
        (Modifier::BOLD, " font-weight=\"bold\""),
        (Modifier::ITALIC, " font-style=\"italic\""),
        (Modifier::UNDERLINED, " text-decoration=\"underline\""),
    ] {
        if run.style.modifier.contains(modifier) {
            more.push_str(attribute);
        }
    }
    let y = y + BASELINE;
    let text = escaped(&run.text);
    let _ = writeln!(
        out,
        "<text x=\"{x:.1}\" y=\"{y:.1}\" textLength=\"{width:.1}\" fill=\"{fill}\"{dim}{more}>{text}</text>"
    );
}

/// The rectangles that a character is drawn as: left, top, width and height, in fractions of a cell.
fn shapes(symbol: &str) -> Vec<(f32, f32, f32, f32)> {
    const LEFT: (f32, f32, f32, f32) = (0.0, 0.47, 0.57, 0.06);
    const RIGHT: (f32, f32, f32, f32) = (0.45, 0.47, 0.55, 0.06);
    const UP: (f32, f32, f32, f32) = (0.45, 0.0, 0.12, 0.5);
    const DOWN: (f32, f32, f32, f32) = (0.45, 0.5, 0.12, 0.5);
    /// The column and the row of each bit of a Braille pattern.
    const DOTS: [(u8, u8); 8] = [(0, 0), (0, 1), (0, 2), (1, 0), (1, 1), (1, 2), (0, 3), (1, 3)];
    let Some(character) = symbol.chars().next() else { return Vec::new() };
    let eighths = |from: char| (character as u32 - from as u32) as f32 / 8.0;
    match character {
        '▁'..='█' => vec![(0.0, 1.0 - eighths('▀'), 1.0, eighths('▀'))],
        '▉'..='▏' => vec![(0.0, 0.0, 1.0 - eighths('█'), 1.0)],
        '─' => vec![(0.0, 0.47, 1.0, 0.06)],
        '│' => vec![(0.45, 0.0, 0.12, 1.0)],
        '━' => vec![(0.0, 0.38, 1.0, 0.24)],
        '■' => vec![(0.0, 0.28, 1.0, 0.48)],
        '╸' => vec![(0.0, 0.38, 0.5, 0.24)],
        '┃' => vec![(0.35, 0.0, 0.3, 1.0)],
        '╭' => vec![RIGHT, DOWN],
        '╮' => vec![LEFT, DOWN],
        '╰' => vec![RIGHT, UP],
        '╯' => vec![LEFT, UP],
        '⠁'..='⣿' => {
            let dots = DOTS.iter().enumerate().filter(|(bit, _)| character as u32 & 1 << bit != 0);
            dots.map(|(_, (x, y))| (0.1 + 0.5 * f32::from(*x), 0.05 + 0.25 * f32::from(*y), 0.32, 0.15)).collect()
        }
        _ => Vec::new(),
    }
}

/// The SVG colour, or `None` for the terminal's default.
fn colour(colour: Color, paper: &Paper) -> Option<String> {
    let named = |place: usize| Some(paper.named[place].to_owned());
    let hex = |[red, green, blue]: [u8; 3]| Some(format!("#{red:02x}{green:02x}{blue:02x}"));
    match colour {
        Color::Reset => None,
        Color::Black => named(0),
        Color::Red => named(1),
        Color::Green => named(2),
        Color::Yellow => named(3),
        Color::Blue => named(4),
        Color::Magenta => named(5),
        Color::Cyan => named(6),
        Color::Gray => named(7),
        Color::DarkGray => named(8),
        Color::LightRed => named(9),
        Color::LightGreen => named(10),
        Color::LightYellow => named(11),
        Color::LightBlue => named(12),
        Color::LightMagenta => named(13),
        Color::LightCyan => named(14),
        Color::White => named(15),
        Color::Rgb(red, green, blue) => hex([red, green, blue]),
        Color::Indexed(index @ 0..16) => named(usize::from(index)),
        Color::Indexed(index) => hex(rgb_of_index(index)),
    }
}

fn escaped(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::output::look::colour::Depth;

    #[test]
    fn a_theme_for_a_light_background_gets_one() {
        let is_light = |theme: &str| {
            let theme = Theme::load(theme, Depth::True).unwrap();
            svg(&[Buffer::with_lines(["x"])], &theme, "t").contains(LIGHT.background)
        };
        assert_eq!(["light", "default", "mono"].map(is_light), [true, false, false]);
    }

    #[test]
    fn lines_that_stay_the_same_are_drawn_once() {
        let still = |second: &str| Buffer::with_lines(["GROUP", second]);
        let moving = svg(&[still("one"), still("two"), still("two")], &Theme::mono(), "t");
        assert_eq!(["GROUP", ">one<", ">two<"].map(|text| moving.matches(text).count()), [1, 1, 1], "{moving}");
        assert!(moving.contains("@keyframes s1-3{0.00%{visibility:hidden}33.33%{visibility:visible}}"), "{moving}");
        assert!(moving.contains("@keyframes s0-1{0.00%{visibility:visible}33.33%{visibility:hidden}}"), "{moving}");
        // Without motion, only the first one shows.
        assert!(
            moving.contains(".s1-3{visibility:hidden}\n") && !moving.contains(".s0-1{visibility:hidden}\n"),
            "{moving}"
        );
        assert!(!svg(&[still("one")], &Theme::mono(), "t").contains("<style>"));
    }
}
