//! Tests of the screens, as text and with their most important styles.

mod actions;
pub(crate) mod answers;
mod bars;
mod breakdowns;
mod briefing;
mod captions;
mod clusters;
mod columns;
mod coordinator_log;
mod deadlines;
mod dormant;
mod filter;
pub(crate) mod fixtures;
mod glance;
mod healthy;
mod keys;
mod metadata;
mod mission;
mod night;
mod on_call;
mod packed;
mod plain_words;
mod prepared;
mod real_names;
mod selection;
mod sizes;
mod streaming;
mod tabs;
mod travel;
mod verdicts;

use std::time::Duration;

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Modifier;

use super::Action;
use super::Charset;
use super::Depth;
use super::Key;
use super::Keymap;
use super::Look;
use super::State;
use super::Theme;
use super::draw;
use super::keymap::key::Mouse;
use super::update::Effect;
use crate::diagnosis::view::{Feed, View};
use crate::model::frame::Order;
use crate::model::{At, Name, Problem, Scope, Zone};
use crate::output::look::text;
use crate::output::look::theme::Role;
use crate::output::tui::keymap::BINDINGS;
use crate::output::tui::picture;
use crate::output::tui::state::{Page, Pane, Screen};
use crate::output::tui::tests::fixtures::incident;
use crate::output::tui::update;

const SIZES: [(u16, u16); 4] = [(40, 10), (80, 24), (120, 40), (160, 50)];

struct Bench {
    state: State,
    now: Duration,
}

impl Bench {
    fn new(size: (u16, u16)) -> Self {
        Self::with(incident::view(), size)
    }

    fn with(view: View, size: (u16, u16)) -> Self {
        let look = Look {
            // Snapshots are text, in which only brackets show the bars.
            theme: Theme::load("default", Depth::Ansi16).unwrap(),
            charset: Charset::Unicode,
            zone: Zone::default(),
        };
        let state = State::new(look, Name::new("kafka-1.prod:9092"), incident::INTERVAL, size);
        let mut bench = Self { state, now: Duration::from_millis(400) };
        bench.act(Action::View(Box::new(view)));
        bench.later(400);
        bench
    }

    fn act(&mut self, action: Action) -> Vec<Effect> {
        update(&mut self.state, action, self.now)
    }

    fn later(&mut self, milliseconds: u64) {
        self.now += Duration::from_millis(milliseconds);
        self.act(Action::Tick);
    }

    fn press(&mut self, keys: &str) -> Vec<Effect> {
        keys.chars().flat_map(|c| self.key(Key::Char(c))).collect()
    }

    /// Presses keys, where a line end stands for Enter and a tab for Tab.
    fn go(&mut self, keys: &str) {
        for c in keys.chars() {
            self.key(match c {
                '\n' => Key::Enter,
                '\t' => Key::Tab,
                c => Key::Char(c),
            });
        }
    }

    fn key(&mut self, key: Key) -> Vec<Effect> {
        self.act(Action::Key(key))
    }

    fn open(&mut self, group: &str) -> &mut Self {
        self.state.groups.select_key(&Name::new(group));
        self.key(Key::Enter);
        assert_eq!(*self.state.screen(), Screen::Group(Name::new(group)));
        self
    }

    fn buffer(&self) -> Buffer {
        let (width, height) = self.state.size;
        let mut buffer = Buffer::empty(Rect { x: 0, y: 0, width, height });
        draw(&self.state, &mut buffer);
        buffer
    }

    fn screen(&self) -> Vec<String> {
        picture::plain(&self.buffer()).lines().map(str::to_owned).collect()
    }

    /// The lines without the left margin, and without the outer frames of the panels.
    fn lines(&self) -> Vec<String> {
        let inside = |line: &String| {
            let line = line.strip_prefix('│').map_or(line.as_str(), |line| line.trim_end_matches(['│', '┃']));
            line.trim_end().chars().skip(1).collect()
        };
        self.screen().iter().map(inside).collect()
    }

    fn text(&self) -> String {
        self.screen().join("\n")
    }

    /// Presses a key, and checks that the screen still shows something and that Esc leads back to the groups.
    #[track_caller]
    fn assert_way_back_after(mut self, key: Key) {
        self.key(key);
        assert!(self.screen().iter().filter(|line| !line.trim().is_empty()).count() >= 2, "{key:?}");
        for _ in 0..8 {
            self.key(Key::Esc);
        }
        assert_eq!(*self.state.screen(), Screen::Groups, "{key:?}");
        assert_eq!(self.press("q"), [Effect::Quit], "{key:?}");
    }

    /// The row and column where `needle` starts.
    fn find(&self, needle: &str) -> (u16, u16) {
        for (y, line) in self.screen().iter().enumerate() {
            if let Some(place) = line.find(needle) {
                return (text::width(&line[..place]) as u16, y as u16);
            }
        }
        panic!("no {needle} in\n{}", self.text());
    }
}

#[test]
fn groups_screen() {
    for (width, height) in SIZES {
        insta::assert_snapshot!(format!("groups_{width}x{height}"), Bench::new((width, height)).text());
    }
}

#[test]
fn group_screen() {
    for (width, height) in SIZES {
        let mut bench = Bench::new((width, height));
        bench.open("billing");
        insta::assert_snapshot!(format!("group_{width}x{height}"), bench.text());
        bench.key(Key::Tab);
        if (width, height) == (40, 10) {
            insta::assert_snapshot!("group_partitions_40x10", bench.text());
        }
    }
}

#[test]
fn what_if() {
    for (width, height) in SIZES {
        let mut bench = Bench::new((width, height));
        bench.open("billing");
        bench.press("++a");
        bench.later(4000);
        insta::assert_snapshot!(format!("what_if_{width}x{height}"), bench.text());
    }
    let mut bench = Bench::new((120, 40));
    bench.open("billing");
    bench.press("-x");
    insta::assert_snapshot!("what_if_fewer", bench.text());
    bench.press("0");
    assert!(bench.text().contains("Load if lag-balanced ─"), "{}", bench.text());
    bench.press(&"-".repeat(8));
    assert!(bench.text().contains("cannot remove 8 of"), "{}", bench.text());
    bench.press("++++++++");
    assert!(bench.text().contains("Load with 1 more member ─"), "the group's own: {}", bench.text());
    bench.press("a+");
    assert!(bench.text().contains("Load if lag-balanced, 2 more members"), "a chosen one: {}", bench.text());
    // Leaving the group resets the question.
    bench.key(Key::Esc);
    bench.open("orders-enrich");
    let is_asked = |bench: &Bench| bench.state.open_group().unwrap().is_plan_requested();
    assert!(!is_asked(&bench));
    bench.press("a");
    assert!(is_asked(&bench));
    let round = (2..10).find(|_| {
        bench.press("a");
        !is_asked(&bench)
    });
    assert_eq!(round, Some(5), "four assignors, and a third member: {}", bench.text());
    bench.key(Key::Esc);
    bench.open("reports").press("a+-x0");
    assert!(bench.text().contains("this group has no plan"), "{}", bench.text());
}

#[test]
fn the_plan_has_its_name_at_every_width() {
    for width in 40..=160 {
        let mut bench = Bench::new((width, 24));
        bench.open("billing");
        let titles = &bench.lines()[usize::from(bench.find("MEMBER").1) - 1];
        assert!(titles.contains("lag-balanced"), "{}", bench.text());
    }
}

#[test]
fn fewer_moves_never_means_none() {
    let mut bench = Bench::new((120, 40));
    bench.open("billing").press("x");
    assert!(bench.text().contains("no plan with fewer moves helps"), "{}", bench.text());
    assert!(bench.text().contains("1 move; catches up in"), "{}", bench.text());
}

#[test]
fn on_the_dashboard_another_thread_answers_a_question() {
    let mut bench = Bench::new((120, 40));
    bench.state.summing = crate::output::tui::state::breakdown::Summing::Due;
    bench.open("billing").press("+");
    let outdated = bench.state.begin_answering().unwrap();
    bench.press("+");
    bench.state.take_answer(outdated());
    assert!(!bench.text().contains("more member"), "{}", bench.text());
    let work = bench.state.begin_answering().unwrap();
    bench.state.take_answer(work());
    assert!(bench.text().contains("2 more members") && bench.state.begin_answering().is_none(), "{}", bench.text());
}

#[test]
fn groups_of_every_kind() {
    for (name, group) in [
        ("strange", "clicks 组组组"),
        ("connect", "connect-sink"),
        ("share", "mirror"),
        ("empty", "reports"),
        ("reconciling", "orders-enrich"),
        ("denied", "secret-sauce"),
    ] {
        let mut bench = Bench::new((100, 24));
        bench.open(group);
        insta::assert_snapshot!(format!("group_{name}"), bench.text());
    }
}

#[test]
fn pages() {
    let mut bench = Bench::new((100, 40));
    bench.press("?");
    insta::assert_snapshot!("help", bench.text());
    bench.key(Key::Esc);
    bench.press("3");
    insta::assert_snapshot!("problems", bench.text());
    bench.key(Key::Enter);
    insta::assert_snapshot!("problem_detail", bench.text());
    bench.press("1");
    bench.open("billing");
    bench.key(Key::Enter);
    insta::assert_snapshot!("member_detail", bench.text());
    bench.key(Key::Esc);
    bench.key(Key::Tab);
    bench.key(Key::Enter);
    insta::assert_snapshot!("partition_detail", bench.text());
    bench.press("1d");
    insta::assert_snapshot!("group_detail", bench.text());
}

#[test]
fn before_anything_is_known() {
    let bench = Bench::with(View::default(), (80, 24));
    assert!(bench.text().contains("Connecting to kafka-1.prod:9092 ..."), "{}", bench.text());
    assert!(bench.lines()[0].contains("CONNECTING"));
    let refused = Problem {
        scope: Scope::Cluster,
        missing: "connection".into(),
        cause: Name::new("kafka-1.prod:9092: Connect to ipv4#10.0.0.1:9092 failed: Connection refused"),
        remedy: Some("nothing listens there: check host and port".to_owned()),
        lasting: false,
        since: At(1000),
    };
    let view = View { now: At(13_000), problems: vec![refused].into(), ..View::default() };
    insta::assert_snapshot!("refused", Bench::with(view, (80, 24)).text());
}

#[test]
fn what_is_missing_of_the_cluster_alone_is_no_error_of_all() {
    let missing = |missing: &str| {
        let cause = Name::new("no answer within the deadline");
        let scope = Scope::Cluster;
        let problem = Problem { scope, missing: missing.into(), cause, remedy: None, lasting: false, since: At(0) };
        let view = View { problems: vec![problem].into(), ..incident::view() };
        Bench::with(view, (120, 40)).lines()[..2].join("\n")
    };
    assert!(missing("list of groups").contains("ERROR"), "{}", missing("list of groups"));
    let racks = missing("racks");
    assert!(!racks.contains("ERROR") && racks.contains("1 problem (press 3)"), "{racks}");
    assert!(missing("timely answers").contains("DELAYED "), "a slow broker has a banner");
}

#[test]
fn a_failure_does_not_take_missing_acls_out_of_the_count() {
    let problem = |missing: &str, remedy: Option<&str>| Problem {
        scope: Scope::Cluster,
        missing: missing.into(),
        cause: Name::new("no answer"),
        remedy: remedy.map(str::to_owned),
        lasting: false,
        since: At(0),
    };
    let header = |problems: Vec<Problem>| {
        Bench::with(View { problems: problems.into(), ..incident::view() }, (120, 40)).lines()[..2].join("\n")
    };
    let denied = problem("configs", Some("needs DESCRIBE_CONFIGS on the cluster"));
    let alone = header(vec![denied.clone()]);
    assert!(alone.contains("1 missing ACL (press 3)"), "{alone}");
    let beside_a_failure = header(vec![denied, problem("racks", None)]);
    assert!(beside_a_failure.contains("2 problems (press 3)"), "{beside_a_failure}");
}

#[test]
fn a_lost_source_dims_the_rows_and_takes_verdicts_back() {
    let mut view = incident::view();
    view.feed = Feed::Stale { since: view.now, cause: Name::new("the collector was killed by signal 9") };
    let mut bench = Bench::with(view, (80, 24));
    bench.later(12_000);
    insta::assert_snapshot!("stale", bench.text());
    let (x, y) = bench.find("billing");
    assert!(bench.buffer()[(x, y + 1)].modifier.contains(Modifier::DIM));
    assert!(bench.lines()[usize::from(y)].starts_with("UNKNOWN") && !bench.text().contains("│ LAGGING"));
}

#[test]
fn silence_is_told_too() {
    let mut bench = Bench::new((120, 24));
    bench.later(20_000);
    assert!(bench.text().contains("STALE") && bench.text().contains("● 20s"), "{}", bench.text());
}

#[test]
fn severity_is_a_colour_or_else_a_mark() {
    let (bench, mut mono) = (Bench::new((120, 40)), Bench::new((120, 40)));
    mono.state.look.theme = Theme::mono();
    mono.act(Action::Resize(120, 41));
    let buffer = bench.buffer();
    for (group, mark, word, role) in [
        ("clicks", "x", "LAGGING", Role::Critical),
        ("orders-enrich", "!", "REBALANCING", Role::Warn),
        ("reports", "!", "STOPPED", Role::Warn),
        ("audit", " ", "OK", Role::Ok),
        ("mirror", "?", "UNKNOWN", Role::Unknown),
    ] {
        let (_, y) = bench.find(group);
        assert!(bench.lines()[usize::from(y)].starts_with(word), "{}", bench.text());
        assert!(mono.lines()[usize::from(y)].starts_with(&format!("{mark} {word}")), "{}", mono.text());
        let (style, cell) = (bench.state.look.style(role), &buffer[(2, y)]);
        assert_eq!(Some(cell.fg), style.fg.or(Some(ratatui::style::Color::Reset)), "{group}");
        assert!(cell.modifier.contains(style.add_modifier));
    }
}

#[test]
fn the_selection_keeps_the_data_in_every_theme() {
    for theme in Theme::names() {
        let mut bench = Bench::new((80, 24));
        bench.state.look.theme = Theme::load(theme, Depth::Ansi16).unwrap();
        bench.key(Key::Down);
        let buffer = bench.buffer();
        let marked: Vec<u16> = (3..13).filter(|y| buffer[(1, *y)].symbol() == "▌").collect();
        assert_eq!(marked, [5]);
        assert!(bench.lines()[5].contains("LAGGING"), "{}", bench.text());
        let (name, _) = bench.find("GROUP");
        let (name, verdict) = (&buffer[(name, 5)], &buffer[(2, 5)]);
        assert!(name.modifier.contains(Modifier::REVERSED) || name.bg != ratatui::style::Color::Reset, "{theme}");
        assert!(!verdict.modifier.contains(Modifier::REVERSED), "{theme}");
    }
}

#[test]
fn ascii_is_ascii() {
    for keys in ["", "\n", "\n\t", "?", "3", "d", "\n\n"] {
        let mut bench = Bench::new((120, 40));
        bench.state.look.charset = Charset::Ascii;
        bench.go(keys);
        assert!(bench.text().is_ascii(), "{}", bench.text());
    }
}

#[test]
fn wide_names_keep_columns_aligned() {
    let bench = Bench::new((120, 30));
    let (x, _) = bench.find("BEHIND");
    let x = x + "BEHIND".len() as u16 - 1;
    for group in ["billing", "clicks", "reports"] {
        let (_, y) = bench.find(group);
        assert_eq!(bench.buffer()[(x + 1, y)].symbol(), " ", "{group}");
        assert_ne!(bench.buffer()[(x, y)].symbol(), " ", "{group}");
    }
}

#[test]
fn tails_of_long_names_differ() {
    let bench = Bench::new((40, 24));
    let lines = bench.lines();
    assert!(lines.iter().any(|line| line.contains("-blue")) && lines.iter().any(|line| line.contains("green")));
}

#[test]
fn too_small_says_so_and_q_works() {
    let mut bench = Bench::new((19, 4));
    assert_eq!(bench.screen()[0], "too small (19x4)");
    assert_eq!(bench.press("q"), [Effect::Quit]);
}
