//! What the dashboard is started with, and how it ends.

use std::ffi::OsString;
use std::time::Duration;

use ratatui::style::Color;

use crate::diagnosis::monitor::Monitor;
use crate::input::source::Source;
use crate::model::{Name, Zone};
use crate::output::look::Charset;
use crate::output::look::theme::Theme;
use crate::output::tui::keymap::map::Keymap;
use crate::output::tui::state::columns::Columns;
use crate::session::playback::Deck;
use crate::session::state_file::StateFile;
use crate::support::journal::Journal;

/// How the dashboard looks and behaves.
pub(crate) struct Options {
    pub theme: Theme,
    /// How long to wait for the terminal's background colour, to switch to a light theme if it is light. Later answers
    /// are ignored: colours must not change for no visible reason.
    pub ask_background: Option<Duration>,
    pub charset: Charset,
    /// The time zone of all times on screen.
    pub zone: Zone,
    /// Captures the mouse: clicks select, the wheel moves the selection.
    pub mouse: bool,
    /// The key bindings.
    pub keymap: Keymap,
    /// The columns that the user has chosen.
    pub columns: Columns,
    /// lagtop's own warnings.
    pub journal: Journal,
    /// What the palette can switch to.
    pub profiles: Vec<Profile>,
    /// The source is a recording.
    pub replay: bool,
    /// Stdin carries frames, so keys come from /dev/tty.
    pub keys_from_tty: bool,
    /// What to say at the start.
    pub note: Option<String>,
}

/// Settings for another cluster.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Profile {
    pub name: Name,
    /// The arguments with which lagtop opens the dashboard on that cluster.
    pub arguments: Vec<OsString>,
}

/// How the dashboard ended.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Exit {
    /// The user chose another profile: lagtop starts again with these arguments.
    Again(Vec<OsString>),
    /// The user quit.
    Quit,
    Signal(i32),
    /// The terminal went away.
    Gone,
    /// The source failed before there was anything to show.
    Failed,
}

impl Exit {
    /// The exit code of the process.
    pub(crate) fn code(&self) -> u8 {
        match self {
            Self::Quit | Self::Again(_) => 0,
            Self::Signal(signal) => u8::try_from(128 + signal).unwrap_or(u8::MAX),
            Self::Gone => 129,
            Self::Failed => 2,
        }
    }
}

/// A cluster to watch.
pub(crate) struct Watched {
    pub source: Source,
    /// It plays a recording, or keeps the past of a live source.
    pub deck: Deck,
    pub monitor: Monitor,
    pub state_file: StateFile,
    /// The name of the cluster until the cluster reports its own.
    pub label: Name,
    /// The name of the profile in use, and its colour.
    pub profile: Option<(Name, Option<Color>)>,
    /// The poll interval in milliseconds, until the source reports another.
    pub interval_ms: u64,
    /// Leaves out the groups that read none of the selected topics.
    pub selects_topics: bool,
    pub reselection: Option<super::Reselection>,
    /// Whether the bell rings when one of its groups becomes critical.
    pub has_bell: bool,
}
