//! The header: the cluster, how fresh the data is, and how much is shown. The banner: what is wrong with all of it.

use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};

use crate::input::recording::Status;
use crate::output::look::text;
use crate::output::look::theme::Role;
use crate::output::table::sorting::Sort;
use crate::output::tui::canvas::Canvas;
use crate::output::tui::layout;
use crate::output::tui::screens::{highlights, timeline};
use crate::output::tui::state::{Freshness, Screen, State};
use crate::output::wording::figures::{byte_size, duration, interval, plural};

/// The columns that the header keeps for the state of the data, such as `REPLAY 20:54:49 paused`, and for gaps.
const STATE_WIDTH: usize = 25;

/// A part of the header. If there is no room, the last part with the highest rank is dropped first.
struct Part {
    rank: u8,
    text: String,
    style: Style,
    /// Whether the part is aligned to the right edge.
    right: bool,
}

pub(super) fn draw(canvas: &mut Canvas<'_>, area: Rect, state: &State) {
    let mut parts = parts(canvas, state);
    let width = |parts: &[Part]| parts.iter().map(|part| text::width(&part.text) + 2).sum::<usize>();
    while width(&parts) > usize::from(area.width) + 2 {
        let droppable = (0..parts.len()).filter(|index| parts[*index].rank > 0);
        let Some(index) = droppable.max_by_key(|index| parts[*index].rank) else { break };
        parts.remove(index);
    }
    let (right, left): (Vec<Part>, Vec<Part>) = parts.into_iter().partition(|part| part.right);
    let mut x = area.x;
    for part in left {
        x = canvas.put(x, area.y, area.right().saturating_sub(x), &part.text, part.style) + 2;
    }
    let mut x = (area.right() + 2).saturating_sub(width(&right) as u16).max(x);
    for part in right {
        x = canvas.put(x, area.y, area.right().saturating_sub(x), &part.text, part.style) + 2;
    }
}

fn parts(canvas: &Canvas<'_>, state: &State) -> Vec<Part> {
    let look = canvas.look;
    let plain = Style::new();
    let muted = look.style(Role::Muted);
    let bold = plain.add_modifier(Modifier::BOLD);
    let warn = look.style(Role::Warn).add_modifier(Modifier::BOLD);
    let critical = look.style(Role::Critical);
    let mut parts = Vec::new();
    let mut part = |rank, text: String, style| parts.push(Part { rank, text, style, right: false });
    let view = &state.view;
    part(7, "lagtop".to_owned(), bold);
    let counts: Vec<String> =
        if layout::has_tally(state) { Vec::new() } else { highlights::counts(state, true).collect() };
    // A long name of the cluster is shortened before it could displace a highlight.
    let (width, counts_width) =
        (usize::from(state.size.0), counts.iter().map(|words| text::width(words) + 2).sum::<usize>());
    let room = (width / 3).min(width.saturating_sub(counts_width + STATE_WIDTH)).clamp(16, 60);
    if let Some((name, colour)) = &state.profile {
        let style = colour.map_or_else(|| look.style(Role::Accent), |colour| look.theme.coloured(colour));
        part(0, format!(" {} ", look.name(name, room)), style.add_modifier(Modifier::BOLD | Modifier::REVERSED));
    }
    // On a narrow screen, the profile's name is enough.
    part(if state.profile.is_some() { 3 } else { 0 }, look.name(state.cluster(), room), bold);
    if let Some(brokers) = view.cluster.brokers() {
        part(8, plural(brokers, "broker"), plain);
    }
    part(3, "read-only".to_owned(), muted);
    if view.cluster.simulated {
        part(0, "SIMULATED".to_owned(), bold.add_modifier(Modifier::REVERSED));
    }
    let is_live = !state.replay && state.travel.moment.is_none();
    if !is_live {
        let style = if state.replay { bold } else { warn };
        part(0, timeline::words(state), style.add_modifier(Modifier::REVERSED));
        if state.travel.moment.is_some_and(|moment| !moment.whole) {
            part(2, "reading the history".to_owned(), warn);
        }
        if let Some(wall) = state.wall().filter(|_| state.replay) {
            part(6, state.look.zone.date(wall), muted);
        }
    }
    if state.paused {
        part(0, "PAUSED".to_owned(), warn);
    }
    match &state.recording {
        Some(Status { failure: Some(cause), .. }) => part(0, format!("NOT RECORDED: {}", look.text(cause)), critical),
        Some(status) => part(4, format!("REC {}", byte_size(status.written)), warn),
        None => {}
    }
    let error = state.cluster_problem().is_some();
    match state.freshness() {
        Freshness::Ended => part(0, "ENDED".to_owned(), warn),
        Freshness::Stale(_) => part(0, "STALE".to_owned(), critical),
        Freshness::Failed(_) => part(0, "ERROR".to_owned(), critical),
        Freshness::Live | Freshness::Connecting if error => part(0, "ERROR".to_owned(), critical),
        Freshness::Connecting => part(0, "CONNECTING".to_owned(), warn),
        Freshness::Live => {}
    }
    if !state.filter().is_empty() && state.prompt.is_none() {
        let shown = state.focused_list().shown();
        part(1, format!("filter: {} ({shown} shown)", look.text(&state.filter().words())), look.style(Role::Accent));
    }
    let is_filtered = *state.screen() == Screen::Groups && state.groups.filter.has_negated_term();
    let hidden =
        state.hidden.count() + if is_filtered { view.groups.len().saturating_sub(state.groups.len()) } else { 0 };
    if hidden > 0 {
        part(1, format!("{hidden} hidden"), look.style(Role::Accent));
    }
    for words in counts {
        part(2, words, if state.is_fresh() { look.style(Role::Highlight) } else { muted });
    }
    if *state.screen() == Screen::Groups && state.group_sort != Sort::default() {
        let sort = state.group_sort;
        let glyphs = look.glyphs();
        let mark = if sort.descending() { glyphs.descending } else { glyphs.ascending };
        part(5, format!("by {} {mark}", sort.column().name), plain);
    }
    let mut part = |rank, text: String, style| parts.push(Part { rank, text, style, right: true });
    if is_live {
        if let Some(wall) = state.wall() {
            part(9, state.look.zone.time_and_offset(wall, Some(wall)), muted);
        }
        if state.interval_ms > 0 {
            part(6, format!("every {}", interval(state.interval_ms)), muted);
        }
    }
    if let Some(age) = state.age().filter(|_| is_live && state.freshness() != Freshness::Ended) {
        let style = if state.is_fresh() { look.style(Role::Ok) } else { critical };
        // The age has a fixed width, so that what is before it does not move.
        part(0, format!("{} {:<4}", look.glyphs().live, duration(age)), style);
    }
    parts
}

pub(super) fn banner(canvas: &mut Canvas<'_>, area: Rect, state: &State) {
    if let Some(banner) = state.banner() {
        let role = if state.is_banner_critical() { Role::Critical } else { Role::Warn };
        canvas.paragraph(area, &banner, canvas.look.style(role));
    }
}
