//! A screen outside the terminal: as a picture, as plain text, or as Markdown for a chat.

mod svg;

use std::fmt::Write;
use std::str::FromStr;
use std::sync::Arc;
use std::time::Duration;

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

use crate::diagnosis::evidence::limits::rule_book::Ownership;
use crate::diagnosis::rank::Severity;
use crate::diagnosis::view::View;
use crate::model::Name;
use crate::output::look::{Look, text};
use crate::output::tui::keymap::key::Key;
use crate::output::tui::screens;
use crate::output::tui::state::narration::Narration;
use crate::output::tui::state::travel::Travel;
use crate::output::tui::state::{Pane, State};
use crate::output::tui::update::{Action, update};
use crate::output::wording::group_summary::summary;
use crate::output::wording::{briefing, shared_cause, verdict};
use crate::session::playback::{Answer, Moment, Speed, Timeline};
pub use svg::svg;

/// A screen to draw, and how to draw it.
#[derive(Debug, Clone)]
pub struct Shot {
    /// `None`: the screen that the captions of the recording are about, or else the first one.
    pub screen: Option<ShotScreen>,
    /// The timeline of the recording; `None` if the view is live.
    pub timeline: Option<Arc<Timeline>>,
    /// Columns and rows.
    pub size: (u16, u16),
    pub look: Look,
}

/// A screen by its name, with the group that it shows: `groups`, `group:billing`, `rebalances:billing`.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ShotScreen {
    key: Option<char>,
    /// No key leads to this tab alone.
    shows_partitions: bool,
    group: Option<String>,
}

/// The names of the screens, and the keys that open them.
const SCREENS: [(&str, Option<char>); 13] = [
    ("groups", None),
    ("group", Some('2')),
    ("partitions", Some('2')),
    ("rebalances", Some('e')),
    ("hash", Some('m')),
    ("metadata", Some('m')),
    ("details", Some('d')),
    ("events", Some('E')),
    ("problems", Some('3')),
    ("topics", Some('t')),
    ("hosts", Some('H')),
    ("brokers", Some('b')),
    ("help", Some('?')),
];

impl ShotScreen {
    /// The same screen for a view in which the group has another name.
    #[must_use]
    pub(crate) fn renamed(self, rename: impl FnOnce(&Name) -> Name) -> Self {
        Self { group: self.group.map(|group| rename(&Name::new(group)).raw().to_owned()), ..self }
    }
}

impl FromStr for ShotScreen {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (name, group) = text.split_once(':').map_or((text, None), |(name, group)| (name, Some(group.to_owned())));
        let screen = SCREENS.iter().find(|(known, _)| *known == name);
        let names = || SCREENS.map(|(name, _)| name).join(", ");
        let (_, key) = screen.ok_or_else(|| format!("the screens are {}; group:NAME opens that group", names()))?;
        Ok(Self { key: *key, shows_partitions: name == "partitions", group })
    }
}

/// Draws a screen as an SVG. Several views make a picture that moves. Fails if the group is not in a view.
pub fn shoot(views: Vec<View>, shot: &Shot) -> Result<String, String> {
    let title = views.first().map_or_else(String::new, |view| format!("lagtop: {}", view.cluster.name));
    let stills = views.into_iter().map(|view| still(view, shot)).collect::<Result<Vec<Buffer>, String>>()?;
    Ok(svg(&stills, &shot.look.theme, &title))
}

fn still(view: View, shot: &Shot) -> Result<Buffer, String> {
    let (width, height) = shot.size;
    let (name, replay) = (view.cluster.name.clone(), shot.timeline.is_some());
    let mut state = State {
        replay,
        travel: Travel::new(replay, false),
        narration: if replay && shot.screen.is_none() { Narration::Followed } else { Narration::Hidden },
        ..State::new(shot.look.clone(), name, view.progress.interval_ms, shot.size)
    };
    // A picture knows its background, so the selected row gets its tint.
    if !state.look.theme.is_light() {
        state.look.theme = state.look.theme.on_background([0; 3]);
    }
    let screen = shot.screen.clone().unwrap_or_default();
    if let Some(group) = &screen.group
        && view.group(&Name::new(group)).is_none()
    {
        return Err(format!("no group {}", Name::new(group)));
    }
    if let Some(timeline) = &shot.timeline {
        let last = timeline.range.is_none_or(|(_, last)| last <= view.now);
        let moment = Moment { view, last, whole: true, playing: true, speed: Speed::default() };
        update(&mut state, Action::Past(Answer::Timeline(Arc::clone(timeline))), Duration::ZERO);
        update(&mut state, Action::Past(Answer::Moment(Box::new(moment))), Duration::ZERO);
    } else {
        update(&mut state, Action::View(Box::new(view)), Duration::ZERO);
    }
    if let Some(group) = screen.group {
        state.groups.select_key(&Name::new(group));
    }
    if let Some(key) = screen.key {
        update(&mut state, Action::Key(Key::Char(key)), Duration::ZERO);
    }
    if screen.shows_partitions {
        state.pane = Pane::Partitions;
    }
    update(&mut state, Action::Tick, Duration::ZERO);
    let mut buffer = Buffer::empty(Rect { x: 0, y: 0, width, height });
    screens::draw(&state, &mut buffer);
    Ok(buffer)
}

/// The screen in `buffer` as plain text.
pub fn plain(buffer: &Buffer) -> String {
    let mut out = String::new();
    for y in 0..buffer.area.height {
        let mut x = 0;
        let start = out.len();
        while x < buffer.area.width {
            let symbol = buffer[(x, y)].symbol();
            out.push_str(symbol);
            // A wide character covers the cells after it.
            x += text::width(symbol).max(1) as u16;
        }
        out.truncate(start + out[start..].trim_end().len());
        out.push('\n');
    }
    out
}

/// The screen in `buffer` as Markdown: a block in which the columns stay aligned.
pub fn markdown(buffer: &Buffer) -> String {
    fenced(&plain(buffer))
}

/// The same for an incident channel. It begins with three lines for a manager. Shared causes, the time, the cluster, and
/// the summary of the group on screen follow.
pub(super) fn for_channel(state: &State, buffer: &Buffer) -> String {
    let (look, mut head) = (&state.look, for_manager(state));
    for cause in shared_cause::lines(&state.shared_causes).iter().filter(|_| state.is_fresh()) {
        let _ = writeln!(head, "shared cause: {}", look.text(cause));
    }
    let time = state.wall().map(|wall| look.zone.moment(wall));
    let profile = state.profile.as_ref().map(|(name, _)| name.to_string());
    let place =
        [time, profile, Some(state.cluster().to_string()), state.view.cluster.simulated.then(|| "SIMULATED".into())];
    let _ = writeln!(head, "{}", place.into_iter().flatten().collect::<Vec<_>>().join("  "));
    if let Some(group) = state.shown_group() {
        let is_fresh = state.is_fresh_group(group);
        let shown = verdict::shown(&group.judgement, is_fresh);
        // Text has no colours.
        let severity =
            if shown.severity <= Severity::Warn { format!(" ({})", shown.severity.name()) } else { String::new() };
        let owner = group.ownership().map_or_default(Ownership::owner_and_runbook_suffix);
        let _ = writeln!(head, "{}  {}{severity}{owner}", group.id, shown.verdict);
        for (label, text) in summary(group, is_fresh, state.wall(), look).fields().filter(|(label, _)| *label != "Also")
        {
            let _ = writeln!(head, "{label:<5} {}", look.text(text));
        }
    }
    fenced(&format!("{head}\n{}", plain(buffer)))
}

/// The impact and the outlook of the group on screen, or else of the worst one, and how many groups are in trouble.
fn for_manager(state: &State) -> String {
    let scope = briefing::scope(state.current_counts(), state.lacks_groups());
    let Some(group) = state.shown_group().or_else(|| state.worst_group()) else {
        return format!("Scope    {scope}\n\n");
    };
    let is_fresh = state.is_fresh_group(group);
    let impact = briefing::impact(group, is_fresh);
    let outlook = briefing::outlook(group, is_fresh, state.view.wall(state.view.now), &state.look.zone);
    format!("Impact   {impact}\nOutlook  {outlook}\nScope    {scope}\n\n")
}

fn fenced(text: &str) -> String {
    // A name with backticks must not end the block.
    let longest = text.split(|c| c != '`').map(str::len).max().unwrap_or(0);
    let fence = "`".repeat(longest.max(2) + 1);
    format!("{fence}text\n{text}{fence}\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_name_ends_a_block() {
        let buffer = Buffer::with_lines(["GROUP  LAG", "a```b    7"]);
        assert_eq!(markdown(&buffer), "````text\nGROUP  LAG\na```b    7\n````\n");
    }
}
