//! The dashboard. It shows the [`View`] and asks the [`Source`] to poll what is on screen. It computes no figures.
//!
//! | module | what it holds |
//! | --- | --- |
//! | `state` | what the dashboard knows: the view, the lists with their selection, filter and sort order, the what-if |
//! | `update`, `keymap` | the only function that changes the state, and the table of commands and keys |
//! | `pages` | the lines of the details, the help and the topic hash |
//! | `screens`, `layout`, `widgets` | what draws the state, without changing it |
//! | `picture` | a drawn screen as an SVG |
//! | `canvas` | draws text, widgets and the frames of panels, clipped to the screen |
//! | `attention` | the text of the terminal's title, and when its bell rings |
//! | `options` | what the dashboard is started with |
//! | `worker` | the thread that folds frames into views |
//! | `terminal`, `run` | the only part with I/O: environment, guard, signals, keys, output, loop |
//!
//! [`View`]: crate::diagnosis::view::View
//! [`Source`]: crate::input::source::Source

mod attention;
mod canvas;
mod keymap;
mod layout;
mod options;
mod pages;
pub mod picture;
mod run;
mod screens;
mod state;
mod terminal;
#[cfg(test)]
pub(crate) mod tests;
mod update;
mod widgets;
mod worker;

pub use crate::output::look::colour::Depth;
pub use crate::output::look::theme::Theme;
pub(crate) use crate::output::look::theme::{AUTO, Role};
pub use crate::output::look::{Charset, Look};
pub(crate) use keymap::action::UserAction;
pub use keymap::key::Key;
pub use keymap::map::Keymap;
pub(crate) use options::{Exit, Profile};
pub(crate) use options::{Options, Watched};
pub(crate) use run::run;
pub use screens::draw;
pub use state::State;
pub(crate) use state::columns::Columns;
pub(crate) use state::reselection::Reselection;
pub(crate) use terminal::environment::{ColourWish, Environment, check_terminal, depth};
pub use update::{Action, update};
