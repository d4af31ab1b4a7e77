//! The summary of a group at the width of its panel. The layout asks how many rows it needs, so that none of it is cut.

use ratatui::layout::Rect;

use crate::diagnosis::view::GroupView;
use crate::output::look::{Look, text};
use crate::output::tui::canvas::Frames;
use crate::output::tui::keymap::Command;
use crate::output::tui::state::{State, Tab};
use crate::output::wording::group_summary::{Summary, summary};
use crate::output::wording::{advice, metadata};

/// The width of the labels.
pub(in crate::output::tui) const INDENT: u16 = 6;
/// A name in the title is not shortened to less than this.
const SHORTEST_NAME: usize = 24;

pub(in crate::output::tui) struct FittedSummary {
    pub summary: Summary,
    /// `None` if What does not fit there, and needs a field.
    pub title: Option<String>,
    /// The key of the details, unless they are open.
    details_key: Option<String>,
    has_steps: bool,
}

impl FittedSummary {
    pub(in crate::output::tui) fn of(state: &State, group: &GroupView, panel: Rect) -> Self {
        let (look, is_fresh) = (&state.look, state.is_fresh_group(group));
        let mut summary = summary(group, is_fresh, state.wall(), look);
        if group.has_metadata_news() && !matches!(state.tab(), Some((Tab::TopicHash, _))) {
            summary.also.splice(0..0, metadata::last_change(group, state.wall(), look));
        }
        if state.travel.moment.is_some_and(|moment| !moment.whole) {
            summary = Summary {
                what: "No verdict yet".to_owned(),
                why: Some("lagtop is reading what came before this moment".to_owned()),
                ..Summary::default()
            };
        }
        let is_on_details = matches!(state.tab(), Some((Tab::Details, _)));
        // That page lists all further facts.
        if is_on_details {
            summary.also.clear();
        }
        Self {
            title: title(look, Frames::at(state.size).label_room(panel), group, &summary.what),
            has_steps: is_fresh && summary.is_actionable && advice::has_commands(group),
            summary,
            details_key: (!is_on_details).then(|| state.keymap.key(Command::Detail)),
        }
    }

    /// What unless the title has it, Why and Do.
    pub(in crate::output::tui) fn main_fields(&self) -> impl Iterator<Item = (&'static str, &str)> {
        self.summary.fields().skip(usize::from(self.title.is_some())).take_while(|(label, _)| *label != "Also")
    }

    /// What follows the text of a field. Advice that is cut may have a caveat, so it points to the details.
    pub(in crate::output::tui) fn hint(&self, label: &str, is_cut: bool) -> String {
        match (label, &self.details_key) {
            ("Do", Some(key)) if self.has_steps => format!(" ({key} has the steps)"),
            ("Do", Some(key)) if is_cut || self.summary.more_advice > 0 => format!(" ({key} has more)"),
            _ => String::new(),
        }
    }
}

/// Whether the screen is too small to give What, Why and Do all the rows that they need.
pub(in crate::output::tui) fn may_be_cut(state: &State) -> bool {
    state.size.0 < 80 || state.size.1 < 24
}

/// The rows that What, Why and Do take in a panel of this width.
pub(in crate::output::tui) fn needed_rows(state: &State, group: &GroupView, panel: Rect) -> usize {
    let fitted = FittedSummary::of(state, group, panel);
    let width = usize::from(Frames::at(state.size).inner(panel).width.saturating_sub(INDENT));
    let rows =
        |(label, words)| text::wrap(&format!("{}{}", state.look.text(words), fitted.hint(label, false)), width).len();
    fitted.main_fields().map(rows).sum()
}

/// `billing: 3m44s behind, and growing`, if that fits.
fn title(look: &Look, room: usize, group: &GroupView, what: &str) -> Option<String> {
    // A sentence may begin with a name, which keeps its case.
    let is_word = what.split(' ').next().is_some_and(|word| word.chars().skip(1).all(|it| it.is_ascii_lowercase()));
    let what = look.text(what);
    let what = if is_word { what[..1].to_ascii_lowercase() + &what[1..] } else { what.into_owned() };
    // The tables below name the partitions too, so that aside goes before the group's name is shortened.
    let brief = what.rfind(" (").filter(|_| what.ends_with(')')).map_or(what.as_str(), |end| &what[..end]);
    let name = text::width(&look.full(&group.id));
    let what = if name + 2 + text::width(&what) <= room { &what } else { brief };
    let name_room = room.checked_sub(text::width(what) + 2)?;
    (name_room >= name.min(SHORTEST_NAME)).then(|| format!("{}: {what}", look.names([&group.id], name_room).concat()))
}
