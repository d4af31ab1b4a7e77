//! No two statements about a group disagree: its verdict, What, Why, Do, its drain time, its chart and the options of its
//! plan. No cause in a review is in the present tense, or later than its incident. This is checked in every recording of tests/data and in every scene of the demo.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::path::Path;
use std::time::Duration;

use crate::diagnosis::evidence::Drain;
use crate::diagnosis::monitor::Monitor;
use crate::diagnosis::plan::{Caveat, PlanOption, PlannedChange};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::view::GroupView;
use crate::input::recording::Stream;
use crate::input::source::demo::{Frames, Options, Scenario};
use crate::model::figures::duration;
use crate::model::frame::Frame;
use crate::model::{Wall, Zone};
use crate::output::look::theme::Theme;
use crate::output::look::{Charset, Look};
use crate::output::report::document::{Cell, Part};
use crate::output::report::incident::{self, Scope};
use crate::output::tui::tests::answers;
use crate::output::wording::figures::rate;
use crate::output::wording::group_summary::{NO_CAUSE, Summary, summary};

/// Advice takes several plans, so not every poll is looked at.
const SAMPLE_EVERY: Duration = Duration::from_secs(45);
/// One in so many of those views is also drawn.
const DRAW_EVERY: usize = 4;

/// How the costly steps begin.
const COSTLY: [&str; 7] = ["Add", "Move", "Reset", "Restart", "Roll", "Scale", "Switch"];

/// Words that only fit the moment at which they are read.
const PRESENT: [&str; 23] = [
    "ago", "are", "arrive", "can", "does", "fail", "get", "gets", "growing", "hangs", "has", "have", "is", "keeps",
    "now", "reads", "receives", "stop", "stops", "wait", "waits", "yet", "catching",
];

fn has_present_tense(text: &str) -> bool {
    // What follows "At 03:10:00:" is an event, which has its own time.
    let sentence = text.split(". At ").next().unwrap_or_default();
    let words: Vec<&str> = sentence.split([' ', ',', ':', ';', '.']).collect();
    // "May have" is about the past, and so is "did not get".
    words.windows(2).any(|pair| PRESENT.contains(&pair[1]) && !["may", "not"].contains(&pair[0]))
}

/// What is wrong with a row of a review's table, whose cells are its start and its cause.
fn fault_of_cause(start: &str, cause: &str) -> Option<&'static str> {
    let is_clock = |word: &&str| word.len() == 8 && word.matches(':').count() == 2;
    let time = cause.split(' ').map(|word| word.trim_end_matches([',', ':', '.'])).find(is_clock);
    if has_present_tense(cause) {
        Some("a review tells a cause in the present tense")
    } else if time > Some(start.trim_start_matches('≤')) && !cause.starts_with(NO_CAUSE) {
        Some("a cause is later than its incident")
    } else {
        None
    }
}

/// The first pair of statements that disagree.
fn contradiction(group: &GroupView, said: &Summary) -> Option<&'static str> {
    let (severity, verdict) = group.judgement.rank();
    let drain = group.drains.unwrap_or_default().group.drain;
    let (why, action) = (said.why.as_deref().unwrap_or_default(), said.action.as_deref().unwrap_or_default());
    let primary = || group.advice().iter().filter(|advice| !advice.is_secondary());
    let count = |remedies: &[&str]| primary().filter(|advice| remedies.contains(&advice.remedy)).count();
    let rules_out_plans = count(&["shared_limit", "costly_records", "slow_deployment"]);
    let cures =
        rules_out_plans + count(&["hot_partition", "slow_member"]) + count(&["more_members", "skewed_lag"]).min(1);
    let waits = count(&["draining", "await_effect", "handover", "waits_on_purpose"]);
    let first_option = group.plan_options().helpful_options_best_first().next().map(|option| &option.change);
    let has_forecast = group.plan_options().helpful_options_best_first().any(|option| option.is_based_on_rates);
    let (marked, recommended) = (group.highlighted_option(), group.plan_options().marked());
    let grows = said.what.contains("grow") || said.what.contains("further behind");
    let drains_soon = matches!(drain, Drain::In(time) if time <= crate::diagnosis::tuning::DRAIN_WITHIN);
    // A steady level is rounded, and is no age of this moment.
    let told_age = said
        .what
        .split_once(" behind")
        .and_then(|(before, _)| before.rsplit(' ').next())
        .filter(|word| word.starts_with(|first: char| first.is_ascii_digit()) && !said.what.contains("teadily"));
    let explaining = group
        .incident_timeline()
        .into_iter()
        .flat_map(|changed| &changed.events)
        .filter(|seen| group.is_explained_by(seen));
    // The step may be to wait for a rollout, while the cause is still the one before it.
    let is_caused_by = |remedies: &[&str]| {
        count(remedies) > 0 || group.root_cause_advice().is_some_and(|cause| remedies.contains(&cause.remedy))
    };
    let is_answered = |kind| {
        is_caused_by(match kind {
            "burst" | "input_up" => {
                &["draining", "more_members", "skewed_lag", "hot_partition", "slow_poll", "shared_cause"]
            }
            "members" => &["draining", "more_members", "no_consumers"],
            "recurrence" => &["draining", "crash_loop", "autoscaler"],
            "rebalancing" => &["draining", "blocked_rebalance"],
            _ => &["draining", "broker_trouble"],
        })
    };
    let checks_member_first = primary().any(|advice| advice.suspect() == Some("slow_member"))
        && group.plan_options().caveat() == Some(Caveat::NeedsCheckFirst);
    let on_chart = format!("It reads {}/s; {}/s arrive", rate(group.rates.consumed), rate(group.rates.written));
    let rules = [
        (why.contains("It reads") && !why.contains(&on_chart), "Why and the chart have different rates"),
        (
            said.fields().any(|(_, text)| text.contains(": lag +") && has_present_tense(text)),
            "the rates of a rise are told as those of now",
        ),
        (
            told_age.is_some_and(|age| age != duration(group.time_lag.at_least().unwrap_or_default())),
            "its title and its row have different ages",
        ),
        (
            explaining.clone().count() > 1 || !explaining.map(|seen| seen.kind.name()).all(is_answered),
            "another change explains it",
        ),
        (severity == Severity::Ok && grows, "it looks fine, and grows"),
        (severity <= Severity::Warn && ["Nothing", "No advice"].contains(&action), "trouble without a step"),
        (verdict == Verdict::CatchingUp && (grows || drain == Drain::Never), "it catches up, and grows"),
        (grows && matches!(drain, Drain::In(_)), "it grows, and has a drain time"),
        (count(&["draining"]) > 0 && (grows || drain == Drain::Never), "it is told to wait, and grows"),
        (verdict == Verdict::CatchingUp && drains_soon && cures > 0, "it drains in time, and gets a cure"),
        (cures + waits > 1, "two causes"),
        (
            why.starts_with(NO_CAUSE) && COSTLY.iter().any(|step| action.starts_with(step)),
            "a costly step for an unknown cause",
        ),
        (waits > 0 && count(&["small_topics"]) > 0, "it is told to wait, and to switch"),
        (rules_out_plans > 0 && (group.would_gain() || first_option.is_some()), "a plan for what no plan cures"),
        (
            why.starts_with("Uneven load")
                && severity <= Severity::Warn
                && !is_caused_by(&["skewed_lag", "more_members", "small_topics"]),
            "Do ignores Why",
        ),
        (
            first_option.is_some_and(PlannedChange::targets_slow_member)
                && count(&["slow_member"]) == 0
                && !checks_member_first,
            "only the plan blames a member",
        ),
        (
            // A group that cannot use the balanced assignment cures its skew with more members.
            primary().filter(|advice| advice.remedy == "skewed_lag").any(|advice| {
                match advice.found.step.scale_out.target {
                    Some(_) => !matches!(first_option, Some(PlannedChange::Members(_))),
                    None => !matches!(first_option, Some(PlannedChange::Assignor(..))),
                }
            }),
            "the plan has another first option",
        ),
        (
            action.starts_with("Scale") && has_forecast && !matches!(first_option, Some(PlannedChange::Members(_))),
            "members are not the first option",
        ),
        (
            ["Move", "Scale"].iter().any(|step| action.starts_with(step)) && has_forecast && marked.is_none(),
            "Do is no row",
        ),
        (has_forecast && marked.is_some_and(PlanOption::helps) && marked != recommended, "Do is another row"),
        (action.contains("no number of members") && has_forecast, "nothing helps, and an option does"),
    ];
    rules.into_iter().find_map(|(holds, name)| holds.then_some(name))
}

#[derive(Default)]
struct Findings {
    views: usize,
    screens: usize,
    in_trouble: usize,
    without_cause: usize,
    reviewed_incidents: usize,
    /// One example for each source, group and kind.
    contradictions: BTreeMap<String, String>,
}

impl Findings {
    fn check(&mut self, source: &str, frames: impl Iterator<Item = Frame>) {
        let look = Look { theme: Theme::mono(), charset: Charset::Unicode, zone: Zone::default() };
        let scope = Scope { from: None, has_selection: false, look: look.clone() };
        let review = incident::review(|show| self.check_screens(source, frames, &look, show), scope);
        let parts = review.document(Vec::new()).parts;
        let table = parts.iter().find_map(|part| if let Part::Table(table) = part { Some(table) } else { None });
        for row in table.iter().flat_map(|table| &table.rows) {
            let [_, Cell::Text(start), _, _, Cell::Text(cause), ..] = &row[..] else { panic!("{row:?}") };
            self.reviewed_incidents += 1;
            if let Some(kind) = fault_of_cause(start, cause) {
                self.contradictions.insert(format!("{kind}: {source}"), format!("from {start}: {cause}"));
            }
        }
    }

    /// `show` gets the monitor after each poll.
    fn check_screens(
        &mut self,
        source: &str,
        frames: impl Iterator<Item = Frame>,
        look: &Look,
        show: &mut dyn FnMut(&Monitor, Duration),
    ) {
        let (mut monitor, mut due) = (Monitor::default(), None);
        for frame in frames {
            let (Frame::Full(poll) | Frame::Partial(poll)) = &frame else {
                monitor.fold(frame);
                continue;
            };
            let at = poll.at;
            monitor.fold(frame);
            show(&monitor, Duration::ZERO);
            if Some(at) < due {
                continue;
            }
            due = Some(at.plus(SAMPLE_EVERY));
            let view = monitor.view();
            self.views += 1;
            if let Some((kind, screen)) = self.views.is_multiple_of(DRAW_EVERY).then(|| answers::fault(&view)).flatten()
            {
                println!("{screen}");
                self.contradictions.insert(format!("{kind}: {source}"), format!("at {:?}", view.now));
            }
            for group in &view.groups {
                let said = summary(group, true, view.wall(view.now), look);
                self.screens += 1;
                if group.judgement.severity <= Severity::Warn && group.judgement.verdict == Verdict::Lagging {
                    self.in_trouble += 1;
                    self.without_cause += usize::from(said.why.as_ref().is_none_or(|why| why.starts_with(NO_CAUSE)));
                }
                if let Some(kind) = contradiction(group, &said) {
                    let example = format!("at {:?}: {:?} {said:?}", view.now, group.judgement.rank());
                    self.contradictions.entry(format!("{kind}: {source}/{}", group.id)).or_insert(example);
                }
            }
        }
    }

    fn assert_none(self, least_screens: usize) {
        println!("{} lists were drawn at three sizes", self.views / DRAW_EVERY);
        println!("{} screens; {} of {} lagging ones name no cause", self.screens, self.without_cause, self.in_trouble);
        println!("{} incidents were reviewed", self.reviewed_incidents);
        assert!(self.screens >= least_screens && self.reviewed_incidents > 0, "{}", self.screens);
        assert!(self.contradictions.is_empty(), "{:#?}", self.contradictions);
    }
}

#[test]
#[ignore = "long: replays every recording"]
fn in_recordings() {
    let data = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/recordings");
    let entries = |folder| fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let mut findings = Findings::default();
    for path in entries(data.clone()).flat_map(entries) {
        let mut stream = Stream::open(File::open(&path).unwrap()).unwrap();
        // Some recorders were killed, so their last block has no end.
        let frames = std::iter::from_fn(|| stream.next_frame().ok().flatten());
        findings.check(&path.strip_prefix(&data).unwrap().display().to_string(), frames);
    }
    findings.assert_none(3000);
}

#[test]
#[ignore = "long: plays every scene"]
fn in_scenes() {
    let (started, mut findings) = (Wall(1_700_000_000_000), Findings::default());
    for (name, lasts, _) in Scenario::all() {
        let mut cluster = Frames::new(Options { scenario: name.parse().unwrap(), started, ..Options::default() });
        let mut frames = vec![Frames::hello(started)];
        frames.extend(cluster.history().flatten());
        frames.extend((0..lasts.as_secs()).step_by(3).flat_map(|second| cluster.look(Duration::from_secs(second))));
        findings.check(name, frames.into_iter());
    }
    findings.assert_none(500);
}
