//! Themes, which give each role a style. Some are built in. A theme file overrides roles of a built-in one.

use std::fs::File;
use std::path::Path;
use std::str::FromStr;

use ratatui::style::{Color, Modifier, Style};

use crate::model::nearest::did_you_mean;
use crate::output::look::colour::{self, Depth, is_light};

/// What a thing on the screen means. The theme decides how it looks.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Role {
    /// Text without any other role, and the background of the screen.
    Text,
    Ok,
    Warn,
    Critical,
    Unknown,
    Muted,
    Accent,
    Selection,
    Border,
    Chart,
    /// The part of a name that a filter has matched.
    Found,
    /// Idle members, rebalances, hash changes and partitions that move.
    Highlight,
}

const MAX_FILE_BYTES: u64 = 1 << 20;

/// The names of the roles in a theme file, in the order of [`Role`].
const ROLES: [&str; 12] = [
    "text",
    "ok",
    "warn",
    "critical",
    "unknown",
    "muted",
    "accent",
    "selection",
    "border",
    "chart",
    "found",
    "highlight",
];

/// A built-in theme.
struct Embedded {
    name: &'static str,
    what: &'static str,
    source: &'static str,
}

const fn embedded(name: &'static str, what: &'static str, source: &'static str) -> Embedded {
    Embedded { name, what, source }
}

/// The built-in themes, in the order in which the key switches them.
const EMBEDDED: [Embedded; 6] = [
    embedded(
        "default",
        "the terminal's own colours, for a dark background",
        include_str!("../../../themes/default.toml"),
    ),
    embedded("light", "for a light background", include_str!("../../../themes/light.toml")),
    embedded("colour-blind", "blue and orange, no red or green", include_str!("../../../themes/colour-blind.toml")),
    embedded("high-contrast", "bright on black", include_str!("../../../themes/high-contrast.toml")),
    embedded("ansi16", "only the sixteen basic colours", include_str!("../../../themes/ansi16.toml")),
    embedded("mono", "no colours", include_str!("../../../themes/mono.toml")),
];

/// The name that stands for the theme that fits the terminal's background.
pub(crate) const AUTO: &str = "auto";

/// A style for each role.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Theme {
    name: String,
    depth: Depth,
    /// Made for a light background.
    light: bool,
    styles: [Style; ROLES.len()],
}

/// Why a theme cannot be used.
#[derive(Debug, thiserror::Error, PartialEq, Eq)]
pub enum ThemeError {
    #[error("unknown theme `{name}`{near}: the themes are auto, {valid}, or the path of a .toml file")]
    Unknown { name: String, near: String, valid: String },
    #[error("theme {path}: {cause}")]
    File { path: String, cause: String },
}

impl Theme {
    /// The theme with this name. A name that contains a `/` or ends in `.toml` is the path of a theme file. `auto` is
    /// the first built-in theme until the terminal has reported its background.
    pub fn load(name: &str, depth: Depth) -> Result<Self, ThemeError> {
        // People who know `light` guess this name.
        let name = if name == AUTO || name == "dark" { EMBEDDED[0].name } else { name };
        if name.contains('/') || Path::new(name).extension().is_some_and(|extension| extension == "toml") {
            let failed = |cause: String| ThemeError::File { path: name.to_owned(), cause };
            let source = File::open(name).and_then(|file| crate::support::text_file::read(file, MAX_FILE_BYTES));
            let source = source.map_err(|error| failed(error.to_string()))?;
            let theme = Self::parse(&source).map_err(failed)?;
            return Ok(Self { name: name.to_owned(), ..theme }.with_depth(depth));
        }
        Self::embedded(name).map(|theme| theme.with_depth(depth)).ok_or_else(|| ThemeError::Unknown {
            name: name.to_owned(),
            near: did_you_mean(name, Self::names()),
            valid: Self::names().join(", "),
        })
    }

    /// The names of the built-in themes.
    pub(crate) fn names() -> Vec<&'static str> {
        EMBEDDED.iter().map(|theme| theme.name).collect()
    }

    /// The description of a built-in theme. Empty for a theme file.
    pub(crate) fn what(name: &str) -> &'static str {
        EMBEDDED.iter().find(|theme| theme.name == name).map_or("", |theme| theme.what)
    }

    pub(crate) fn name(&self) -> &str {
        &self.name
    }

    /// Whether it is made for a light background.
    pub(crate) fn is_light(&self) -> bool {
        self.light
    }

    /// The built-in theme with this name, for the same terminal. An unknown name changes nothing.
    #[must_use]
    pub(crate) fn switched(&self, name: &str) -> Self {
        Self::embedded(name).map_or_else(|| self.clone(), |theme| theme.with_depth(self.depth))
    }

    /// The theme that fits the terminal's background, unless the user has chosen one.
    #[must_use]
    pub(crate) fn on_background(&self, background: [u8; 3]) -> Self {
        let mut theme = self.clone();
        if self.name != EMBEDDED[0].name {
            return theme;
        }
        if is_light(background) {
            return self.switched("light");
        }
        if matches!(self.depth, Depth::Ansi256 | Depth::True) {
            theme.styles[Role::Selection as usize] = Style::new().bg(Color::Indexed(237));
        }
        theme
    }

    /// The next built-in theme.
    #[must_use]
    pub(crate) fn next(&self) -> Self {
        let place = EMBEDDED.iter().position(|theme| theme.name == self.name).map_or(0, |place| place + 1);
        self.switched(EMBEDDED[place % EMBEDDED.len()].name)
    }

    /// The theme without colours.
    pub fn mono() -> Self {
        Self::embedded("mono").unwrap_or_else(Self::plain)
    }

    pub(crate) fn style(&self, role: Role) -> Style {
        self.styles[role as usize]
    }

    /// Text in the nearest colour that the terminal can show.
    pub(crate) fn coloured(&self, colour: Color) -> Style {
        Style { fg: colour::fitted(colour, self.depth), ..Style::new() }
    }

    fn plain() -> Self {
        Self { name: "mono".to_owned(), depth: Depth::True, light: false, styles: [Style::new(); ROLES.len()] }
    }

    fn embedded(name: &str) -> Option<Self> {
        let theme = EMBEDDED.iter().find(|theme| theme.name == name)?;
        Self { name: name.to_owned(), ..Self::plain() }.overridden(theme.source).ok()
    }

    /// Parses a theme file. Its roles override those of its base theme.
    fn parse(source: &str) -> Result<Self, String> {
        let table: toml::Table = source.parse().map_err(|error: toml::de::Error| error.message().to_owned())?;
        let base = match table.get("base") {
            None => "default",
            Some(base) => base.as_str().ok_or("base must be the name of a theme")?,
        };
        let theme = Self::embedded(base).ok_or_else(|| format!("base must be one of {}", Self::names().join(", ")))?;
        theme.overridden(source)
    }

    fn overridden(mut self, source: &str) -> Result<Self, String> {
        let table: toml::Table = source.parse().map_err(|error: toml::de::Error| error.message().to_owned())?;
        if let Some(background) = table.get("background") {
            let colour = background.as_str().and_then(|colour| Color::from_str(colour).ok());
            let Some(Color::Rgb(red, green, blue)) = colour else {
                return Err("background must be a colour such as \"#eeeeee\"".to_owned());
            };
            self.light = is_light([red, green, blue]);
        }
        for (key, value) in table.iter().filter(|(key, _)| !["base", "background"].contains(&key.as_str())) {
            let role = ROLES.iter().position(|role| role == key);
            let role = role.ok_or_else(|| {
                let near = did_you_mean(key, ROLES);
                format!("unknown role `{key}`{near}: the roles are {}", ROLES.join(", "))
            })?;
            let words = value.as_str().ok_or_else(|| format!("{key} must be text such as \"bold red\""))?;
            self.styles[role] =
                style(words).map_err(|word| format!("{key}: `{word}` is neither a colour nor an attribute"))?;
        }
        Ok(self)
    }

    fn with_depth(mut self, depth: Depth) -> Self {
        self.depth = depth;
        // None of the sixteen colours is a soft background, so the selected name is reversed instead.
        let selection = &mut self.styles[Role::Selection as usize];
        if matches!((depth, selection.bg), (Depth::None | Depth::Ansi16, Some(Color::Rgb(..) | Color::Indexed(_)))) {
            *selection = Style::new().add_modifier(Modifier::REVERSED);
        }
        for style in &mut self.styles {
            style.fg = style.fg.and_then(|colour| colour::fitted(colour, depth));
            style.bg = style.bg.and_then(|colour| colour::fitted(colour, depth));
        }
        self
    }
}

/// The style that words such as `bold red on black` describe. Fails with the first unknown word.
fn style(words: &str) -> Result<Style, String> {
    let mut style = Style::new();
    let mut words = words.split_whitespace().peekable();
    let mut background = false;
    while let Some(word) = words.next() {
        let modifier = match word {
            "bold" => Modifier::BOLD,
            "dim" => Modifier::DIM,
            "italic" => Modifier::ITALIC,
            "underlined" => Modifier::UNDERLINED,
            "reversed" => Modifier::REVERSED,
            "on" => {
                background = true;
                continue;
            }
            _ => {
                let two = words.peek().and_then(|next| Color::from_str(&format!("{word} {next}")).ok());
                let colour = two.map_or_else(|| Color::from_str(word), Ok).map_err(|_| word.to_owned())?;
                if two.is_some() {
                    words.next();
                }
                style = if background { style.bg(colour) } else { style.fg(colour) };
                continue;
            }
        };
        style = style.add_modifier(modifier);
    }
    Ok(style)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn embedded_themes_name_every_role() {
        for Embedded { name, source, .. } in EMBEDDED {
            let table: toml::Table = source.parse().unwrap();
            for role in ROLES {
                assert!(table.contains_key(role), "{name} lacks {role}");
            }
            assert!(Theme::load(name, Depth::Ansi16).is_ok() && !Theme::what(name).is_empty());
        }
    }

    fn rgb(colour: Option<Color>) -> Option<[u8; 3]> {
        match colour? {
            Color::Rgb(red, green, blue) => Some([red, green, blue]),
            _ => None,
        }
    }

    #[test]
    fn what_is_read_stands_out_from_its_background() {
        let mut measured = 0;
        for Embedded { name, source, .. } in EMBEDDED {
            let theme = Theme::load(name, Depth::True).unwrap();
            let table: toml::Table = source.parse().unwrap();
            let made_for = table.get("background").map(|colour| Color::from_str(colour.as_str().unwrap()).unwrap());
            let Some(background) = rgb(theme.style(Role::Text).bg.or(made_for)) else {
                assert!(theme.styles.iter().all(|style| rgb(style.fg).is_none()), "{name} says no background");
                continue;
            };
            for (role, style) in ROLES.iter().zip(&theme.styles).filter(|(role, _)| **role != "border") {
                let text = rgb(theme.style(Role::Text).fg).unwrap_or([if is_light(background) { 0 } else { 255 }; 3]);
                let contrast = colour::contrast(rgb(style.fg).unwrap_or(text), rgb(style.bg).unwrap_or(background));
                assert!(contrast >= 4.5, "{name}: {role} has a contrast of {contrast:.1}");
                assert!(
                    !style.add_modifier.contains(Modifier::DIM),
                    "{name}: {role} is dimmed by as much as a terminal likes"
                );
                measured += 1;
            }
        }
        assert!(measured >= 30);
    }

    #[test]
    fn one_theme_follows_another() {
        let mut theme = Theme::load("default", Depth::Ansi256).unwrap();
        let names: Vec<String> = (0..=EMBEDDED.len())
            .map(|_| {
                let name = theme.name().to_owned();
                theme = theme.next();
                name
            })
            .collect();
        assert_eq!(names[..EMBEDDED.len()], Theme::names());
        assert_eq!(names[EMBEDDED.len()], "default");
        let theme = Theme::load("default", Depth::Ansi256).unwrap();
        assert_eq!(theme.on_background([250, 250, 240]).name(), "light");
        assert_eq!(theme.on_background([30, 30, 60]).name(), "default");
        assert_eq!(theme.switched("mono").on_background([255; 3]).name(), "mono");
        let colours = theme.switched("light").styles.into_iter().filter_map(|style| style.fg);
        assert!(colours.into_iter().all(|colour| rgb(Some(colour)).is_none()), "this terminal has 256");
    }

    #[test]
    fn an_unknown_theme_lists_the_valid_ones() {
        let error = Theme::load("solar", Depth::Ansi16).unwrap_err().to_string();
        assert!(error.starts_with("unknown theme `solar`: the themes are auto, default, light, "), "{error}");
        let error = Theme::load("ligth", Depth::Ansi16).unwrap_err().to_string();
        assert!(error.starts_with("unknown theme `ligth`; did you mean light?"), "{error}");
    }

    #[test]
    fn a_file_overrides_some_roles() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("mine.toml");
        let load = |source: &str| {
            std::fs::write(&path, source).unwrap();
            Theme::load(path.to_str().unwrap(), Depth::True)
        };
        let theme = load("critical = \"bold light red on #102030\"").unwrap();
        let expected = Style::new().fg(Color::LightRed).bg(Color::Rgb(16, 32, 48)).add_modifier(Modifier::BOLD);
        assert_eq!(theme.style(Role::Critical), expected);
        assert_eq!(theme.style(Role::Ok), Style::new().fg(Color::Green));
        let utf16: Vec<u8> = "\u{feff}base = 'mono'\r\n".encode_utf16().flat_map(u16::to_le_bytes).collect();
        std::fs::write(&path, utf16).unwrap();
        assert_eq!(Theme::load(path.to_str().unwrap(), Depth::True).unwrap().styles, Theme::mono().styles);
        assert!(load(&"#".repeat(2 << 20)).unwrap_err().to_string().contains("larger than 1 MiB"));
        assert_eq!(load("base = \"mono\"").unwrap().styles, Theme::mono().styles);
        for (source, cause) in [
            ("okay = \"green\"", "unknown role `okay`"),
            ("ok = \"grin\"", "ok: `grin` is neither a colour"),
            ("ok = 1", "ok must be text"),
            ("base = \"x\"", "base must be one of default, light"),
            ("ok =", "theme "),
        ] {
            let error = load(source).unwrap_err().to_string();
            assert!(error.contains(cause), "{error}");
        }
        assert!(Theme::load("/nowhere/x.toml", Depth::True).unwrap_err().to_string().contains("No such file"));
    }

    #[test]
    fn without_colour_there_is_none() {
        let theme = Theme::load("default", Depth::None).unwrap();
        for role in [Role::Ok, Role::Critical, Role::Chart] {
            assert_eq!((theme.style(role).fg, theme.style(role).bg), (None, None));
        }
        assert!(theme.style(Role::Critical).add_modifier.contains(Modifier::BOLD));
    }
}
