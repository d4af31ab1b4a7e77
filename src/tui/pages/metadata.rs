//! The metadata page (KIP-1101). For one group it shows the computed hash next to the stored one, the topics behind the
//! hash, and what changed. For all groups it shows the changes only.

use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};
use ratatui::text::{Line, Span};

use crate::look::text;
use crate::look::theme::Role;
use crate::model::{Name, Presence, Wall, print_id};
use crate::monitor::metadata::{Edit, Impact, examples};
use crate::monitor::view::{
    Consequence, Effect, Explanation, GroupMetadata, GroupView, HashState, MetadataChange, Noticed, TopicMetadata,
};
use crate::tui::canvas::Canvas;
use crate::tui::state::State;
use crate::wording::figures::{duration, plural};
use crate::wording::metadata::last_change;

/// The least width at which ids and hashes are shown in full.
const WIDE: usize = 110;
/// The least width of a time, the width of the effect, and the greatest width of a subject.
const TIME: usize = 8;
const EFFECT: usize = 11;
const SUBJECT: usize = 24;

pub(crate) fn draw(canvas: &mut Canvas<'_>, area: Rect, state: &State, group: Option<&Name>) {
    let lines = lines(state, group, usize::from(area.width));
    for (row, line) in lines.iter().skip(state.page_top).take(usize::from(area.height)).enumerate() {
        canvas.line(area.x, area.y + row as u16, area.width, line);
    }
}

/// All lines of the page at a width. The user scrolls through them.
pub(crate) fn lines(state: &State, group: Option<&Name>, width: usize) -> Vec<Line<'static>> {
    let mut out = Lines { state, width, rows: Vec::new() };
    match group.map(|id| (id, state.view.group(id))) {
        Some((id, None)) => out.wrapped(&format!("The group {id} is no longer listed."), Style::new(), 0),
        Some((_, Some(group))) => out.group(group),
        None => out.all(),
    }
    out.rows
}

struct Lines<'a> {
    state: &'a State,
    width: usize,
    rows: Vec<Line<'static>>,
}

impl Lines<'_> {
    fn style(&self, role: Role) -> Style {
        self.state.look.style(role)
    }

    /// Adds a title within a horizontal line, as other screens have them.
    fn title(&mut self, title: &str) {
        let look = &self.state.look;
        let (line, border) = (look.glyphs().horizontal, look.style(Role::Border));
        let title = text::head(&look.text(title), self.width.saturating_sub(5), look.glyphs().ellipsis).into_owned();
        let rest = self.width.saturating_sub(text::width(&title) + 4);
        self.rows.push(Line::from(vec![
            Span::styled(line.repeat(2), border),
            Span::styled(format!(" {title} "), Style::new().add_modifier(Modifier::BOLD)),
            Span::styled(line.repeat(rest), border),
        ]));
    }

    fn wrapped(&mut self, words: &str, style: Style, indent: usize) {
        let words = self.state.look.text(words).into_owned();
        for line in text::wrap(&words, self.width.saturating_sub(indent)) {
            self.rows.push(Line::styled(format!("{:indent$}{line}", ""), style));
        }
    }

    fn group(&mut self, group: &GroupView) {
        let metadata = &*group.metadata;
        let look = &self.state.look;
        let (words, role) = verdict(self.state, group);
        let name = look.name(&group.id, self.width.saturating_sub(12).max(20));
        self.title(&format!("{name}  {}  (m: all groups)", group.kind));
        let last = last_change(group, self.state.wall(), look);
        let last = last.unwrap_or_else(|| "No change of a topic is known to have rebalanced this group".to_owned());
        self.wrapped(&format!("{last}."), Style::new().add_modifier(Modifier::BOLD), 0);
        self.wrapped(&words, self.style(role), 0);
        if !metadata.topics.is_empty() {
            self.topics(metadata);
        }
        for topic in &metadata.topics {
            self.racks(topic);
        }
        for far in &metadata.far {
            let words = format!(
                "{} is in rack {}, and {} of its {} have no replica there",
                self.state.look.name(&far.member, 40),
                self.state.look.name(&far.rack, 20),
                far.far,
                plural(far.held, "partition"),
            );
            self.wrapped(&words, self.style(Role::Warn), 1);
        }
        let offset = self.state.look.zone.offset(self.state.wall().unwrap_or_default());
        self.title(&format!("Changes ({offset})"));
        let widths = self.widths(metadata.changes.iter().map(|outcome| &*outcome.change));
        for outcome in &metadata.changes {
            let became = became(self.state, outcome.consequence, &outcome.change);
            self.change(&outcome.change, widths, &became);
        }
        self.earlier(std::iter::once(group), metadata.changes.is_empty());
        self.examples(group);
    }

    /// The changes that only the rebalances of these groups show, or that there are none at all.
    fn earlier<'a>(&mut self, groups: impl Iterator<Item = &'a GroupView>, is_all: bool) {
        let mut changes: Vec<_> = groups
            .flat_map(|group| group.unwatched_metadata_changes().map(|(it, cause)| (it.began, &group.id, cause)))
            .collect();
        changes.sort_by_key(|(began, ..)| std::cmp::Reverse(*began));
        for (began, group, cause) in changes.iter().take(GroupMetadata::KEPT) {
            self.wrapped(&format!("{} {cause}; {group} rebalanced", self.time(*began)), Style::new(), 1);
        }
        if changes.is_empty() && is_all {
            self.wrapped("none since start", self.style(Role::Muted), 1);
        }
    }

    /// What common changes would do to the group, as the what-if question takes them.
    fn examples(&mut self, group: &GroupView) {
        let examples = examples(&self.state.view, group);
        if examples.is_empty() {
            return;
        }
        self.title("What would make it rebalance (i: ask about any change)");
        let name = |edit: &Edit| self.state.look.name(&Name::from(edit.to_string()), self.width / 2);
        let names: Vec<String> = examples.iter().map(|(edit, _)| name(edit)).collect();
        let widest = names.iter().map(|name| text::width(name)).max().unwrap_or(0);
        for (name, (_, impact)) in names.iter().zip(&examples) {
            let role = match impact {
                Impact::NewEpoch | Impact::Rejoins | Impact::Later => Role::Warn,
                Impact::Unsure(_) => Role::Accent,
                Impact::None(_) => Role::Muted,
            };
            let words = self.state.look.text(&impact.to_string()).into_owned();
            let mut start = format!(" {} ", padded(name, widest));
            for line in text::wrap(&words, self.width.saturating_sub(widest + 2)) {
                let blank = " ".repeat(widest + 2);
                let start = std::mem::replace(&mut start, blank);
                self.rows.push(Line::from(vec![Span::raw(start), Span::styled(line, self.style(role))]));
            }
        }
    }

    /// A row for each topic.
    fn topics(&mut self, metadata: &GroupMetadata) {
        let look = &self.state.look;
        let wide = self.width >= WIDE;
        let longest = metadata.topics.iter().map(|topic| text::width(&topic.name.safe())).max().unwrap_or(0);
        let name = longest.clamp(5, (self.width * 2 / 5).max(22));
        // The racks get what the other columns leave.
        let fixed = name + 1 + 5 + 1 + if wide { 23 + 17 } else { 11 + 10 } + 8;
        let racks = self.width.saturating_sub(fixed + 2).max(8);
        let (id, hash) = if wide { (22, 16) } else { (10, 9) };
        let head = format!(
            " {:name$} {:>5} {:racks$} {:id$} {:hash$} {:>7}",
            "TOPIC", "PART", "RACKS", "ID", "HASH", "CHANGED"
        );
        let muted = self.style(Role::Muted);
        let ellipsis = look.glyphs().ellipsis;
        let mut rows = vec![Line::styled(head, muted)];
        let names = look.names(metadata.topics.iter().map(|topic| &topic.name), name);
        for (topic, shown_name) in metadata.topics.iter().zip(names) {
            let changed = topic.changed.as_ref().map(|change| duration(self.state.since(change.at)));
            let (shown_id, shown_hash) = (
                topic.id.map_or_else(|| "-".to_owned(), print_id),
                topic.hash.map_or_else(|| "-".to_owned(), |hash| if wide { full(hash) } else { short(hash) }),
            );
            let row = format!(
                " {} {:>5} {} {} {shown_hash:hash$} {:>7}",
                padded(&shown_name, name),
                topic.partitions,
                padded(&text::head(&where_it_is(self.state, topic), racks, ellipsis), racks),
                padded(&text::head(&shown_id, id, ellipsis), id),
                changed.as_deref().unwrap_or("-"),
            );
            let style = if topic.hash.is_none() { muted } else { Style::new() };
            rows.push(Line::styled(row, style));
        }
        self.rows.extend(rows);
    }

    /// Warnings about a topic's racks: replicas that share one rack, and brokers whose rack is uncertain.
    fn racks(&mut self, topic: &TopicMetadata) {
        let name = self.state.look.full(&topic.name);
        let list = |numbers: &mut dyn Iterator<Item = i32>| {
            let mut named: Vec<String> = numbers.take(9).map(|number| number.to_string()).collect();
            if named.len() == 9 {
                "...".clone_into(&mut named[8]);
            }
            named.join(", ")
        };
        if !topic.one_rack.is_empty() {
            let which = list(&mut topic.one_rack.iter().copied());
            let all = plural(topic.one_rack.len(), "partition");
            self.wrapped(&format!("{name}: all replicas of {all} share one rack: {which}"), self.style(Role::Warn), 1);
        }
        for (brokers, words) in [
            (&topic.last_seen, "is not visible now; showing its last known rack"),
            (&topic.unknown, "was never seen; its rack is unknown, so the hash is unconfirmed"),
            (&topic.inferred, "was never seen; its rack was derived from the stored hash"),
        ] {
            if !brokers.is_empty() {
                let which = list(&mut brokers.iter().copied());
                self.wrapped(&format!("{name}: broker {which} {words}"), self.style(Role::Accent), 1);
            }
        }
    }

    /// Lists the changes under all groups.
    fn all(&mut self) {
        self.title("Changes of topics, racks and subscriptions, all groups (m: back)");
        let feed = &self.state.view.metadata_feed;
        let widths = self.widths(feed.iter().map(|line| &*line.change));
        for line in feed.iter() {
            let mut parts: Vec<String> = Vec::new();
            for (group, _, consequence) in line.groups.iter().take(6) {
                let name = self.state.look.full(group).into_owned();
                match consequence {
                    Consequence::None => parts.push(name),
                    // The subject is already the group.
                    _ if matches!(line.change.what, Noticed::Subscription { .. } | Noticed::Passing { .. }) => {
                        parts.push(became(self.state, *consequence, &line.change));
                    }
                    _ => parts.push(format!("{name} {}", became(self.state, *consequence, &line.change))),
                }
            }
            let more = line.groups.len().saturating_sub(6) + line.more;
            if more > 0 {
                parts.push(format!("{more} more"));
            }
            let readers = if parts.is_empty() { "no subscribers".to_owned() } else { parts.join("; ") };
            self.change(&line.change, widths, &readers);
        }
        self.earlier(self.state.view.groups.iter().map(AsRef::as_ref), feed.is_empty());
    }

    /// The widths of the columns for times and subjects.
    fn widths<'a>(&self, changes: impl Iterator<Item = &'a MetadataChange>) -> (usize, usize) {
        let (mut time, mut subject) = (TIME, 6);
        for change in changes {
            time = time.max(change.wall.map_or(0, |wall| self.time(wall).len()));
            subject = subject.max(text::width(&change.what.subject().safe()));
        }
        (time, subject.min(SUBJECT).min(self.width / 3).max(6))
    }

    fn time(&self, wall: Wall) -> String {
        self.state.look.zone.time(wall, self.state.wall())
    }

    /// Adds a change: its time, its subject, its effect on the hash, what changed, the hash before and after, and what
    /// the groups made of it.
    fn change(&mut self, change: &MetadataChange, (at, subject): (usize, usize), became: &str) {
        let look = &self.state.look;
        let time = change.wall.map_or_else(|| duration(self.state.since(change.at)), |wall| self.time(wall));
        let role = match change.effect {
            Effect::ChangesHash => Role::Warn,
            Effect::Unconfirmed => Role::Accent,
            Effect::KeepsHash | Effect::ByTopic => Role::Muted,
        };
        let to = look.glyphs().to;
        let hash = change.hash.map(|(before, after)| match (before, after) {
            (0, after) => format!("hash none {to} {}", short(after)),
            (before, 0) => format!("hash {} {to} none", short(before)),
            (before, after) => format!("hash {} {to} {}", short(before), short(after)),
        });
        let more: Vec<String> = hash.into_iter().chain((!became.is_empty()).then(|| became.to_owned())).collect();
        let more = more.join("  ");
        let start = 1 + at + 1 + subject + 1 + EFFECT + 1;
        let room = self.width.saturating_sub(start).max(16);
        // Without room beside the first columns, the text goes below them.
        let start = start.min(self.width.saturating_sub(room));
        let mut words = text::wrap(&look.text(&change.what.to_string()), room);
        let last = words.last().map_or(0, |last| text::width(last));
        let more = look.text(&more).into_owned();
        if !more.is_empty() {
            match words.last_mut() {
                Some(line) if last + 2 + text::width(&more) <= room => *line = format!("{line}  {more}"),
                _ => words.extend(text::wrap(&more, room)),
            }
        }
        let kept = matches!(change.effect, Effect::KeepsHash | Effect::ByTopic);
        let plain = if kept { look.style(Role::Muted) } else { Style::new() };
        let name = look.name(&change.what.subject(), subject);
        let mut spans = vec![
            Span::styled(format!(" {time:>at$} "), look.style(Role::Muted)),
            Span::styled(format!("{} ", padded(&name, subject)), plain),
            Span::styled(format!("{:EFFECT$} ", change.effect.word()), look.style(role)),
        ];
        let mut rows = Vec::new();
        for (row, words) in words.into_iter().enumerate() {
            if row == 0 && 1 + at + 1 + subject + 1 + EFFECT < start {
                spans.push(Span::styled(words, plain));
            } else {
                if !spans.is_empty() {
                    rows.push(Line::from(std::mem::take(&mut spans)));
                }
                spans.push(Span::styled(format!("{:start$}{words}", ""), plain));
            }
        }
        rows.push(Line::from(spans));
        self.rows.extend(rows);
    }
}

/// The comparison of the computed hash with the stored one, in words.
fn verdict(state: &State, group: &GroupView) -> (String, Role) {
    let metadata = &*group.metadata;
    let computed = metadata.computed.map_or_else(|| "-".to_owned(), full);
    let stored = metadata.stored.map_or_else(|| "-".to_owned(), full);
    let epoch = metadata.epoch.map_or_else(String::new, |epoch| format!("epoch {epoch}  "));
    match &metadata.state {
        HashState::NotUsed => {
            ("no hash in this protocol; clients rejoin when they see a new partition count".to_owned(), Role::Muted)
        }
        HashState::Equal => (format!("{epoch}stored hash {stored} = computed"), Role::Ok),
        HashState::Pending { since } => (
            format!(
                "{epoch}PENDING for {}: stored hash {stored}, computed {computed}; epoch not bumped yet",
                duration(state.since(*since))
            ),
            Role::Warn,
        ),
        HashState::Behind { since } => (
            format!(
                "{epoch}stored hash {stored} is new, {} ago; computed {computed}; reading topics and racks again",
                duration(state.since(*since))
            ),
            Role::Accent,
        ),
        HashState::Different { since, reason } => {
            let why = match reason {
                Explanation::None => "nothing visible to clients explains it".to_owned(),
                Explanation::Without(topic) => format!("the stored one leaves out topic {topic}"),
                Explanation::Before(topic) => format!("the stored one is from before the last change of {topic}"),
            };
            let since = duration(state.since(*since));
            (format!("{epoch}DIFFERENT for {since}: stored hash {stored}, computed {computed}; {why}"), Role::Warn)
        }
        HashState::Unconfirmed { brokers } => {
            let brokers: Vec<String> = brokers.iter().map(i32::to_string).collect();
            let brokers = brokers.join(", ");
            (
                format!("{epoch}UNCONFIRMED: computed {computed}, stored {stored}; rack of broker {brokers} unknown"),
                Role::Accent,
            )
        }
        HashState::NotStored => (
            format!("{epoch}computed {computed}, none stored: the broker is older than 4.1, or there were no topics"),
            Role::Muted,
        ),
        HashState::NoLog => {
            (format!("computed {computed}; stored hash unknown, needs READ on __consumer_offsets"), Role::Muted)
        }
        HashState::NotKnown(why) => (format!("{epoch}hash unknown: {why}"), Role::Unknown),
    }
}

/// The effect of a change on a group, in words.
pub(crate) fn became(state: &State, consequence: Consequence, change: &MetadataChange) -> String {
    let arrow = state.look.glyphs().to;
    match consequence {
        Consequence::None => String::new(),
        Consequence::WouldBump => "would get a new epoch".to_owned(),
        Consequence::Pending => format!("epoch not bumped yet after {}", duration(state.since(change.at))),
        Consequence::Bumped { from, to, after: Some(after) } => {
            format!("epoch {from} {arrow} {to} after {}", duration(after))
        }
        Consequence::Bumped { from, to, after: None } => format!("epoch {from} {arrow} {to}, seen before the change"),
        Consequence::Undone => "undone before the epoch changed".to_owned(),
        Consequence::Rejoins => "clients rejoin when they see it".to_owned(),
        Consequence::Unconfirmed => "depends on an unknown rack".to_owned(),
    }
}

/// The newest change under a group that the user has not looked at yet, in words.
pub(crate) fn news(state: &State, group: &GroupView) -> Option<String> {
    let change = state.has_metadata_news(group).then(|| last_change(group, state.wall(), &state.look))??;
    Some(format!("{change} (m)"))
}

/// The replicas by rack, or why they are unknown.
fn where_it_is(state: &State, topic: &TopicMetadata) -> String {
    match topic.presence {
        Presence::Gone => return "no such topic".to_owned(),
        Presence::Unknown | Presence::Denied => return "not read".to_owned(),
        Presence::Present => {}
    }
    let rack = |(rack, replicas): &(Option<Name>, usize)| match rack {
        Some(rack) => format!("{}:{replicas}", state.look.name(rack, 16)),
        None => format!("no rack:{replicas}"),
    };
    topic.racks.iter().map(rack).collect::<Vec<_>>().join(" ")
}

fn padded(text: &str, width: usize) -> String {
    format!("{text}{}", " ".repeat(width.saturating_sub(text::width(text))))
}

/// The hash in hexadecimal digits.
fn full(hash: i64) -> String {
    format!("{hash:016x}")
}

fn short(hash: i64) -> String {
    format!("{:.7}..", full(hash))
}
