//! `lagtop themes`: each theme in its own colours.

use std::io::{self, IsTerminal};
use std::process::ExitCode;

use ratatui::backend::IntoCrossterm;
use ratatui::crossterm::style::{ContentStyle, force_color_output};

use crate::cli::args::Themes;
use crate::output::report::print_text;
use crate::output::tui::{ColourWish, Depth, Environment, Role, Theme, depth};

/// The words that show each theme, as they look on the screen.
const SAMPLE: [(&str, Role); 9] = [
    ("x LAGGING", Role::Critical),
    ("! STALLED", Role::Warn),
    ("~ STOPPED", Role::Accent),
    ("? UNKNOWN", Role::Unknown),
    (". OK", Role::Ok),
    ("plain", Role::Text),
    ("muted", Role::Muted),
    ("selected", Role::Selection),
    ("2 idle", Role::Highlight),
];

const CHOOSE: &str = "
Choose a theme with --theme NAME, or press T while lagtop runs. For a theme of your own, write what you change into a
file and use --theme FILE.toml:
  base = \"light\"
  critical = \"bold red on #ffffff\"
";

/// Prints the themes.
pub(in crate::cli) fn run(args: &Themes) -> anyhow::Result<ExitCode> {
    let wish = args.color;
    let coloured = io::stdout().is_terminal() || wish == ColourWish::Always;
    let depth = if coloured { depth(&Environment::read(false), wish) } else { Depth::None };
    // The depth is already decided. Without this, crossterm would check NO_COLOR again.
    force_color_output(true);
    print_text(listed(coloured, depth))?;
    Ok(ExitCode::SUCCESS)
}

fn listed(coloured: bool, depth: Depth) -> String {
    let theme = |name: &str| {
        let line = format!("{name:14}{}\n", Theme::what(name));
        // Without colours, all themes look the same.
        let Some(theme) = Theme::load(name, depth).ok().filter(|_| coloured) else { return line };
        let words = SAMPLE.into_iter().map(|(word, role)| {
            let style: ContentStyle = theme.style(Role::Text).patch(theme.style(role)).into_crossterm();
            style.apply(format!(" {word} ")).to_string()
        });
        format!("{line}{:13}{}\n\n", "", words.collect::<String>())
    };
    let themes: String = Theme::names().into_iter().map(theme).collect();
    themes + CHOOSE
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pipe_gets_no_colours() {
        let plain = listed(false, Depth::None);
        assert!(plain.contains("colour-blind") && !plain.contains('\x1b'), "{plain}");
        force_color_output(true);
        assert!(listed(true, Depth::Ansi256).contains("\x1b["));
    }
}
