//! The state of the dashboard: the view on screen, and where the user is in it. Only [`update`] changes the state.
//! Screens only read it.
//!
//! [`update`]: crate::output::tui::update::update

pub(super) mod arrange;
pub(super) mod breakdown;
pub(super) mod clusters;
pub(super) mod columns;
pub(super) mod copying;
pub(super) mod cursor;
pub(super) mod event_rows;
mod event_series;
pub(super) mod filter;
pub(super) mod foresight;
pub(super) mod freshness;
pub(super) mod group_index;
mod group_rows;
pub(super) mod hidden;
pub(super) mod lanes;
pub(super) mod list;
pub(super) mod narration;
pub(super) mod palette;
mod ranking;
pub(super) mod reselection;
pub(super) mod searched;
pub(super) mod selected;
mod tab;
mod target;
pub(super) mod travel;
pub(super) mod what_if;
pub(super) mod widths;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use ratatui::style::Color;

use crate::diagnosis::cause::shared_cause::SharedCause;
use crate::diagnosis::view::{Breakdown, GroupHealthCounts, GroupView, LastKnownHealthCounts, Slice, Tally, View};
use crate::input::recording::Status;
use crate::model::sample::{Sample, SampleRequest};
use crate::model::{At, Missing, Name, Scope};
use crate::output::look::Look;
use crate::output::table::events::{Events, Rebalances};
use crate::output::table::groups::Groups;
use crate::output::table::members::Members;
use crate::output::table::partitions::Partitions;
use crate::output::table::problems::Problems;
use crate::output::table::slices::Slices;
use crate::output::table::sorting::{Sort, SortChange};
use crate::output::tui::Profile;
use crate::output::tui::keymap::Place;
use crate::output::tui::keymap::action::Invocation;
use crate::output::tui::keymap::map::Keymap;
use crate::output::tui::state::columns::{Columns, Table};
use crate::output::tui::state::event_rows::{EventKey, EventLineKey};
use crate::output::tui::state::event_series::SeriesByIndex;
use crate::output::tui::state::filter::Filter;
use crate::output::tui::state::foresight::Foreseen;
use crate::output::tui::state::group_index::GroupIndex;
use crate::output::tui::state::group_rows::GroupRows;
use crate::output::tui::state::list::{AnyList, List};
use crate::output::tui::state::narration::Narration;
use crate::output::tui::state::palette::Palette;
use crate::output::tui::state::travel::Travel;
use crate::output::tui::state::what_if::Asked;
use crate::output::tui::state::widths::Widths;
use crate::support::journal::Logged;

pub(crate) use crate::output::tui::state::freshness::Freshness;
pub(crate) use crate::output::tui::state::tab::Tab;

/// A screen. The list of groups is always at the bottom of the stack. Above a breakdown, it shows the groups of a slice.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Screen {
    Groups,
    /// The topics, hosts, brokers or owners, with what all groups do there.
    By(Breakdown),
    Group(Name),
    Problems,
    /// The events of one group.
    Rebalances(Name),
    /// The events of all groups.
    Events,
}

/// The identity of a problem.
pub(crate) type ProblemKey = (Scope, Missing);

/// A page over a screen.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Page {
    /// The main keys and the verdicts, on one screen.
    Help,
    /// All keys, the terms of a filter, and the signs.
    FullHelp,
    /// lagtop's own warnings.
    Log,
    Group(Name),
    /// Group and member id.
    Member(Name, Name),
    /// Group, topic and partition number.
    Partition(Name, Name, i32),
    /// The same for the sample of a partition's records.
    Sample(Name, Name, i32),
    Problem(ProblemKey),
    /// The metadata of a group, or `None` for the changes under all groups.
    Metadata(Option<Name>),
    /// What hypothetical changes of topics and brokers would do.
    WhatIf,
    Event(EventKey),
}

/// The sample that the user has asked for.
#[derive(Debug)]
pub(in crate::output::tui) struct OrderedSample {
    pub request: SampleRequest,
    /// When, by the dashboard's clock.
    pub at: Duration,
    pub answer: Option<Sample>,
}

/// The first two tabs of the group screen.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Pane {
    #[default]
    Members,
    Partitions,
}

/// The list that receives the keys.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Focus {
    Groups,
    Slices,
    Members,
    Partitions,
    Problems,
    Rebalances,
    Events,
}

/// The state of the dashboard.
#[derive(Debug)]
#[allow(clippy::struct_excessive_bools)] // they are independent
pub struct State {
    pub view: View,
    /// The totals of all groups in the view.
    pub tally: Tally,
    pub(in crate::output::tui) counts: GroupHealthCounts,
    pub(in crate::output::tui) fresh_counts: LastKnownHealthCounts,
    /// Those of the last whole view. Groups of the next one arrive ahead of it.
    pub(in crate::output::tui) shared_causes: Vec<Arc<SharedCause>>,
    /// The newest view while the screen is paused.
    pub(in crate::output::tui) waiting: Option<View>,
    pub paused: bool,
    /// The theme, the characters and the time zone.
    pub look: Look,
    /// The name of the cluster until the cluster reports its own.
    pub label: Name,
    /// Columns and rows.
    pub size: (u16, u16),
    /// The dashboard's own monotonic clock.
    pub now: Duration,
    /// When the view on screen arrived.
    pub(in crate::output::tui) adopted_at: Duration,
    /// The time of the newest observation in the view.
    pub(in crate::output::tui) newest: Option<At>,
    pub screens: Vec<Screen>,
    pub page: Option<Page>,
    /// The first line of the page on screen.
    pub page_top: usize,
    /// The number of lines below the screen.
    pub page_below: usize,
    /// The number of lines that the panel of the page has room for.
    pub(in crate::output::tui) page_rows: u16,
    /// The filter from before the open prompt.
    pub prompt: Option<Filter>,
    pub palette: Option<Palette>,
    /// Kept only while its page is open.
    pub(in crate::output::tui) sample: Option<OrderedSample>,
    /// An action that waits for the user's yes.
    pub(in crate::output::tui) unconfirmed: Option<Invocation>,
    /// How many characters of the open prompt or palette are behind the cursor.
    pub(in crate::output::tui) behind_cursor: usize,
    pub keymap: Keymap,
    /// What the palette can switch to.
    pub profiles: Vec<Profile>,
    /// The name of the profile in use, and its colour.
    pub(in crate::output::tui) profile: Option<(Name, Option<Color>)>,
    /// The user selected topics, so groups that read none of them are left out.
    pub(in crate::output::tui) selects_topics: bool,
    pub(in crate::output::tui) hidden: hidden::HiddenGroups,
    /// `None` where the selection cannot be changed, as in a replay.
    pub(in crate::output::tui) reselection: Option<reselection::Reselection>,
    /// The group that gets the cursor as soon as it is listed.
    pub(in crate::output::tui) start_at: Option<Name>,
    /// The groups that the user has marked.
    pub marked: BTreeSet<Name>,
    /// The row of the last click, and its time. A second click soon after opens the row.
    pub(in crate::output::tui) clicked: Option<(u16, Duration)>,
    pub groups: List<Name>,
    /// The positions of the critical groups in that list. Groups of the next view arrive ahead of it, off screen.
    pub(in crate::output::tui) critical_rows: Vec<usize>,
    /// The rows of the open breakdown.
    pub(in crate::output::tui) slices: (Vec<Slice>, List<Name>),
    pub(in crate::output::tui) summing: breakdown::Summing,
    pub members: List<Name>,
    /// The topics of the group on screen, if it has several.
    pub(in crate::output::tui) topics: Vec<Slice>,
    pub(in crate::output::tui) group_rows: GroupRows,
    pub partitions: List<(Name, i32)>,
    pub problems: List<ProblemKey>,
    pub rebalances: List<EventLineKey>,
    pub events: List<EventKey>,
    pub(in crate::output::tui) event_series: SeriesByIndex,
    /// The unfolded events on the rebalances screen.
    pub expanded: BTreeSet<EventKey>,
    /// What is known of each group until it changes.
    pub(in crate::output::tui) index: GroupIndex,
    pub group_sort: Sort<Groups>,
    pub slice_sort: Sort<Slices>,
    pub member_sort: Sort<Members>,
    pub partition_sort: Sort<Partitions>,
    pub problem_sort: Sort<Problems>,
    pub rebalance_sort: Sort<Rebalances>,
    pub event_sort: Sort<Events>,
    /// The columns that the user has chosen, and which of them are on screen.
    pub columns: Columns,
    pub(in crate::output::tui) widths: Widths,
    pub(in crate::output::tui) overview: clusters::Overview,
    pub pane: Pane,
    /// The user has gone from one tab of the open group to another.
    pub(in crate::output::tui) has_switched_tabs: bool,
    /// The what-if question about the open group.
    pub(in crate::output::tui) asked: Option<Asked>,
    /// The what-if question about topics and brokers.
    pub(in crate::output::tui) foreseen: Option<Foreseen>,
    /// Common changes of the topics of the group on screen, each with its effect.
    pub(in crate::output::tui) hash_outlook: Vec<(String, String)>,
    /// Each cause of the open group's rebalances with its count, while their tab is open.
    pub(in crate::output::tui) rebalance_causes: Vec<(usize, String)>,
    /// How many lanes its current and former members have.
    pub(in crate::output::tui) lane_count: usize,
    /// The requested poll interval in milliseconds.
    pub interval_ms: u64,
    /// The source is a recording.
    pub replay: bool,
    /// Where in time the screen is.
    pub travel: Travel,
    pub narration: Narration,
    /// How the recording is doing that the dashboard writes.
    pub recording: Option<Status>,
    /// lagtop's own warnings, oldest first.
    pub logged: Vec<Logged>,
    /// What was last copied, in words.
    pub(in crate::output::tui) last_copied: String,
    /// A message for the footer, and when it disappears.
    pub(in crate::output::tui) message: Option<(String, Duration)>,
    /// The groups that the source was last told to poll as on screen.
    pub(in crate::output::tui) on_screen: Vec<Name>,
    /// A list keeps an outdated order for the moment.
    pub(in crate::output::tui) held: bool,
    /// The group whose members and partitions are listed.
    pub(in crate::output::tui) shown: Option<Name>,
}

/// How long a message stays.
const MESSAGE: Duration = Duration::from_secs(3);
const BRIEF: Duration = Duration::from_secs(1);

impl State {
    pub fn new(look: Look, label: Name, interval_ms: u64, size: (u16, u16)) -> Self {
        Self {
            view: View::default(),
            tally: Tally::default(),
            counts: GroupHealthCounts::default(),
            fresh_counts: LastKnownHealthCounts::default(),
            shared_causes: Vec::new(),
            waiting: None,
            paused: false,
            look,
            label,
            size,
            now: Duration::ZERO,
            adopted_at: Duration::ZERO,
            newest: None,
            screens: Vec::new(),
            page: None,
            page_top: 0,
            page_below: 0,
            page_rows: 0,
            prompt: None,
            palette: None,
            sample: None,
            unconfirmed: None,
            behind_cursor: 0,
            keymap: Keymap::default(),
            profiles: Vec::new(),
            profile: None,
            selects_topics: false,
            hidden: hidden::HiddenGroups::default(),
            reselection: None,
            start_at: None,
            marked: BTreeSet::new(),
            clicked: None,
            groups: List::default(),
            critical_rows: Vec::new(),
            slices: (Vec::new(), List::default()),
            summing: breakdown::Summing::Inline,
            members: List::default(),
            topics: Vec::new(),
            group_rows: GroupRows::default(),
            partitions: List::default(),
            problems: List::default(),
            rebalances: List::default(),
            events: List::default(),
            event_series: SeriesByIndex::new(),
            expanded: BTreeSet::new(),
            index: GroupIndex::default(),
            group_sort: Sort::default(),
            slice_sort: Sort::default(),
            member_sort: Sort::default(),
            partition_sort: Sort::default(),
            problem_sort: Sort::default(),
            rebalance_sort: Sort::default(),
            event_sort: Sort::default(),
            columns: Columns::default(),
            widths: Widths::default(),
            pane: Pane::default(),
            asked: None,
            foreseen: None,
            hash_outlook: Vec::new(),
            rebalance_causes: Vec::new(),
            lane_count: 0,
            overview: clusters::Overview::None,
            has_switched_tabs: false,
            interval_ms,
            replay: false,
            travel: Travel::default(),
            narration: Narration::default(),
            recording: None,
            logged: Vec::new(),
            last_copied: String::new(),
            message: None,
            on_screen: Vec::new(),
            held: false,
            shown: None,
        }
    }

    pub(crate) fn screen(&self) -> &Screen {
        self.screens.last().unwrap_or(&Screen::Groups)
    }

    /// The id of the group on the group screen or the rebalances screen.
    pub(crate) fn open_group_id(&self) -> Option<&Name> {
        match self.screen() {
            Screen::Group(id) | Screen::Rebalances(id) => Some(id),
            Screen::Groups | Screen::By(_) | Screen::Problems | Screen::Events => None,
        }
    }

    /// The open group, or `None` if it no longer exists.
    pub(crate) fn open_group(&self) -> Option<&GroupView> {
        self.open_group_id().and_then(|id| self.group(id))
    }

    /// The groups with the highlight "hash changed".
    pub(in crate::output::tui) fn groups_with_metadata_news(&self) -> impl Iterator<Item = &GroupView> {
        self.index.metadata_news().zip(&self.view.groups).filter_map(|(has_news, group)| has_news.then_some(&**group))
    }

    /// The list that has the focus.
    pub(crate) fn focused(&self) -> Focus {
        match (self.screen(), self.pane) {
            (Screen::Groups, _) => Focus::Groups,
            (Screen::By(_), _) => Focus::Slices,
            (Screen::Group(_), Pane::Members) => Focus::Members,
            (Screen::Group(_), Pane::Partitions) => Focus::Partitions,
            (Screen::Problems, _) => Focus::Problems,
            (Screen::Rebalances(_), _) => Focus::Rebalances,
            (Screen::Events, _) => Focus::Events,
        }
    }

    pub(crate) fn focused_list(&self) -> &dyn AnyList {
        match self.focused() {
            Focus::Groups => &self.groups,
            Focus::Slices => &self.slices.1,
            Focus::Members => &self.members,
            Focus::Partitions => &self.partitions,
            Focus::Problems => &self.problems,
            Focus::Rebalances => &self.rebalances,
            Focus::Events => &self.events,
        }
    }

    pub(in crate::output::tui) fn focused_list_mut(&mut self) -> &mut dyn AnyList {
        match self.focused() {
            Focus::Groups => &mut self.groups,
            Focus::Slices => &mut self.slices.1,
            Focus::Members => &mut self.members,
            Focus::Partitions => &mut self.partitions,
            Focus::Problems => &mut self.problems,
            Focus::Rebalances => &mut self.rebalances,
            Focus::Events => &mut self.events,
        }
    }

    /// The table that has the focus, if its columns can be chosen.
    pub(crate) fn table(&self) -> Option<Table> {
        match (self.focused(), self.screen()) {
            (Focus::Groups, _) => Some(Table::Groups),
            (Focus::Slices, Screen::By(breakdown)) => Some(match breakdown {
                Breakdown::Topics => Table::Topics,
                Breakdown::Hosts | Breakdown::Owners => Table::Hosts,
                Breakdown::Brokers => Table::Brokers,
            }),
            (Focus::Slices | Focus::Members, _) => None,
            (Focus::Partitions, _) => Some(Table::Partitions),
            (Focus::Problems, _) => Some(Table::Problems),
            (Focus::Rebalances, _) => Some(Table::Rebalances),
            (Focus::Events, _) => Some(Table::Events),
        }
    }

    /// Changes the order of the list that has the focus. Returns false if it has no such column.
    pub(in crate::output::tui) fn sort(&mut self, change: SortChange) -> bool {
        match self.focused() {
            Focus::Groups => self.group_sort.change(change),
            Focus::Slices => self.slice_sort.change(change),
            Focus::Members => self.member_sort.change(change),
            Focus::Partitions => self.partition_sort.change(change),
            Focus::Problems => self.problem_sort.change(change),
            Focus::Rebalances => self.rebalance_sort.change(change),
            Focus::Events => self.event_sort.change(change),
        }
    }

    /// The filter of the list that has the focus.
    pub(crate) fn filter(&self) -> &Filter {
        self.focused_list().filter()
    }

    pub(in crate::output::tui) fn filter_mut(&mut self) -> &mut Filter {
        self.focused_list_mut().filter_mut()
    }

    /// The current message.
    pub(crate) fn message(&self) -> Option<&str> {
        let (text, until) = self.message.as_ref()?;
        (self.now < *until).then_some(text.as_str())
    }

    pub(in crate::output::tui) fn say(&mut self, text: impl Into<String>) {
        self.message = Some((text.into(), self.now + MESSAGE));
    }

    /// Shows a message until the next key.
    pub(in crate::output::tui) fn say_until_key(&mut self, text: impl Into<String>) {
        self.message = Some((text.into(), Duration::MAX));
    }

    /// Shows a message for one second, such as that a key does nothing.
    pub(in crate::output::tui) fn say_briefly(&mut self, text: impl Into<String>) {
        self.message = Some((text.into(), self.now + BRIEF));
    }

    /// The place whose keys work now.
    pub(crate) fn place(&self) -> Place {
        match &self.page {
            Some(Page::Metadata(_) | Page::WhatIf) => Place::Metadata,
            Some(_) => Place::Page,
            None => self.place_below(),
        }
    }

    /// The place under the page, if a page is open.
    pub(crate) fn place_below(&self) -> Place {
        match self.screen() {
            Screen::Groups => Place::Groups,
            Screen::By(_) => Place::Slices,
            Screen::Group(_) => Place::Group,
            Screen::Problems => Place::Problems,
            Screen::Rebalances(_) => Place::Rebalances,
            Screen::Events => Place::Events,
        }
    }
}
