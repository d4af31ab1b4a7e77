//! The drawings of an incident: the lag and the rates of a group over time, and its verdicts as a band. The style
//! sheet has the colours.

use std::fmt::Write;
use std::time::Duration;

use crate::diagnosis::rank::Severity;
use crate::model::figures::count;
use crate::model::{At, Wall, Zone};
use crate::output::report::document::escape_html;
use crate::session::playback::Span;

/// The time that a drawing shows.
#[derive(Debug, Clone, Copy)]
pub(super) struct Range<'a> {
    pub from: At,
    pub to: At,
    /// The wall clock at time 0.
    pub started: Wall,
    pub zone: &'a Zone,
    /// The times of which nothing is known.
    pub gaps: &'a [(At, At)],
}

/// Something that happened at a moment, with the letter that stands for it.
pub(super) struct Mark {
    pub at: At,
    pub letter: char,
    pub text: String,
}

/// The size of the chart of a lag, without its labels.
const WIDTH: f64 = 940.0;
const HEIGHT: f64 = 150.0;
const RATES_HEIGHT: f64 = 90.0;
/// A curve has whole numbers, so rates are multiplied by this.
pub(super) const RATE_SCALE: u64 = 100;
/// The room for labels to the left and above.
const LEFT: f64 = 56.0;
const TOP: f64 = 32.0;
/// The most letters of a name beside a lane.
pub(super) const LANE_NAME_WIDTH: usize = 28;
/// The height of the band of verdicts.
const BAND: f64 = 15.0;
/// The width of a letter, and the least distance between two marks with letters.
const LETTER: f64 = 7.5;
const APART: f64 = 11.0;

/// The steps between two times on the axis, in seconds.
const STEPS: [u64; 14] = [10, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 10_800, 21_600, 43_200, DAY];
const DAY: u64 = 86_400;

impl Range<'_> {
    /// The place of a time, from 0 to `width`.
    fn x(&self, at: At, width: f64) -> f64 {
        let all = self.to.since(self.from).as_secs_f64().max(0.001);
        (at.since(self.from).as_secs_f64() / all).min(1.0) * width
    }

    fn time(&self, at: At) -> String {
        self.zone.time(self.started.at(at), Some(self.started.at(self.to)))
    }

    /// Whether nothing is known of some time between two moments.
    fn is_gap(&self, from: At, to: At) -> bool {
        self.gaps.iter().any(|(begins, ends)| from <= *begins && *ends <= to)
    }
}

/// The lag over time, with what happened on it, and the verdicts below.
pub(super) fn lag(
    title: &str,
    points: &[(At, Option<u64>)],
    spans: &[Span],
    marks: &[Mark],
    range: Range<'_>,
) -> String {
    let most = round_up(points.iter().filter_map(|(_, lag)| *lag).max().unwrap_or(0));
    let mut out = open(title, TOP, HEIGHT + BAND + 42.0);
    // Writing to a string cannot fail.
    for (from, to) in range.gaps {
        let (x, end) = (range.x(*from, WIDTH), range.x(*to, WIDTH));
        let (width, height) = (end - x, HEIGHT + BAND + 2.0);
        let _ = writeln!(
            out,
            "<rect class=\"gap\" x=\"{x:.1}\" y=\"0\" width=\"{width:.1}\" height=\"{height}\">\
             <title>no data</title></rect>"
        );
    }
    grid(&mut out, most, HEIGHT, count);
    for (first, last, line) in lines(points, most, HEIGHT, range) {
        let _ = writeln!(out, "<path class=\"area\" d=\"M{first:.1} {HEIGHT}L{line}L{last:.1} {HEIGHT}Z\"/>");
        let _ = writeln!(out, "<path class=\"curve\" d=\"M{line}h.5\"/>");
    }
    draw_marks(&mut out, marks, range);
    let _ = writeln!(out, "<g transform=\"translate(0 {})\">{}</g>", HEIGHT + 2.0, bars(spans, range));
    axis(&mut out, HEIGHT + BAND + 17.0, range);
    let legend = "lag in records · R rebalance · M hash changed · below: the verdict";
    let _ = writeln!(out, "<text x=\"0\" y=\"{}\">{legend}</text>\n</g></svg>", HEIGHT + BAND + 36.0);
    out
}

/// The input and output rates, on the time axis of [`lag`]. The values are in units of 1 / [`RATE_SCALE`] per second.
pub(super) fn rates(
    title: &str,
    input: &[(At, Option<u64>)],
    output: &[(At, Option<u64>)],
    range: Range<'_>,
) -> String {
    let most = round_up(input.iter().chain(output).filter_map(|(_, rate)| *rate).max().unwrap_or(0).max(RATE_SCALE));
    let mut out = open(title, 10.0, RATES_HEIGHT + 40.0);
    grid(&mut out, most, RATES_HEIGHT, |rate| match rate % RATE_SCALE {
        0 => format!("{}/s", count(rate / RATE_SCALE)),
        _ => format!("{}/s", rate as f64 / RATE_SCALE as f64),
    });
    let y = RATES_HEIGHT + 34.0;
    for (class, legend, x, points) in
        [("input", "input: records written", 0, input), ("output", "output: records committed", 200, output)]
    {
        for (_, _, line) in lines(points, most, RATES_HEIGHT, range) {
            let _ = writeln!(out, "<path class=\"curve {class}\" d=\"M{line}h.5\"/>");
        }
        let _ = writeln!(out, "<path class=\"curve {class}\" d=\"M{x} {}h24\"/>", y - 4.0);
        let _ = writeln!(out, "<text x=\"{}\" y=\"{y}\">{legend}</text>", x + 30);
    }
    axis(&mut out, RATES_HEIGHT + 15.0, range);
    out + "</g></svg>\n"
}

/// The verdicts of several groups, each in a lane beside its name. `more` counts those that have none.
pub(super) fn lanes(lanes: &[(String, &[Span])], more: &str, range: Range<'_>) -> String {
    let names =
        lanes.iter().map(|(name, _)| crate::output::look::text::width(name)).max().unwrap_or(0) as f64 * LETTER + 12.0;
    let (step, title) = (BAND + 5.0, "The verdicts of the groups in trouble over time");
    let bottom = step * lanes.len() as f64;
    let (wide, high) = (names + WIDTH + 4.0, bottom + 40.0);
    let mut out = format!(
        "<svg viewBox=\"0 0 {wide} {high}\" width=\"{wide}\" height=\"{high}\" role=\"img\" aria-label=\"{title}\">\n\
         <g transform=\"translate({names} 2)\">\n"
    );
    for (index, (name, spans)) in lanes.iter().enumerate() {
        let (y, name, baseline) = (step * index as f64, escape_html(name), BAND - 2.0);
        let _ = write!(
            out,
            "<g transform=\"translate(0 {y})\"><text x=\"-8\" y=\"{baseline}\" text-anchor=\"end\">{name}</text>"
        );
        let _ = writeln!(out, "{}</g>", bars(spans, range));
    }
    axis(&mut out, bottom + 12.0, range);
    if !more.is_empty() {
        let _ = writeln!(out, "<text x=\"0\" y=\"{}\">{more}</text>", bottom + 32.0);
    }
    out + "</g></svg>\n"
}

/// The start of a chart with this much room above and below its origin.
fn open(title: &str, above: f64, below: f64) -> String {
    let (wide, high, title) = (LEFT + WIDTH + 4.0, above + below, escape_html(title));
    format!(
        "<svg viewBox=\"0 0 {wide} {high}\" width=\"{wide}\" height=\"{high}\" role=\"img\" aria-label=\"{title}\">\n\
         <g transform=\"translate({LEFT} {above})\">\n"
    )
}

fn y_of(value: u64, most: u64, height: f64) -> f64 {
    height - value as f64 / most as f64 * height
}

fn grid(out: &mut String, most: u64, height: f64, label: impl Fn(u64) -> String) {
    for value in [0, most / 2, most] {
        let (y, label) = (y_of(value, most, height), label(value));
        let _ = write!(out, "<path class=\"grid\" d=\"M0 {y:.1}H{WIDTH}\"/>");
        let _ = writeln!(out, "<text x=\"-8\" y=\"{:.1}\" text-anchor=\"end\">{label}</text>", y + 4.0);
    }
}

/// The first x, the last x and the path of each line. A line ends where a value is not known or nothing was seen.
fn lines(points: &[(At, Option<u64>)], most: u64, height: f64, range: Range<'_>) -> Vec<(f64, f64, String)> {
    let runs = points.chunk_by(|a, b| a.1.is_some() && b.1.is_some() && !range.is_gap(a.0, b.0));
    let place = |(at, value): &(At, Option<u64>)| Some((range.x(*at, WIDTH), y_of((*value)?, most, height)));
    let lines = runs.filter_map(|run| {
        let places: Vec<(f64, f64)> = run.iter().filter_map(place).collect();
        let path: Vec<String> = places.iter().map(|(x, y)| format!("{x:.1} {y:.1}")).collect();
        Some((places.first()?.0, places.last()?.0, path.join("L")))
    });
    lines.collect()
}

fn draw_marks(out: &mut String, marks: &[Mark], range: Range<'_>) {
    // Each kind has a row of its own, so that one does not hide the other.
    for (letter, y) in [('R', -5), ('M', -18)] {
        let mut last = f64::MIN;
        for mark in marks.iter().filter(|mark| mark.letter == letter) {
            let (x, text) = (range.x(mark.at, WIDTH), escape_html(&mark.text));
            let _ = write!(out, "<g><title>{} {text}</title>", range.time(mark.at));
            let _ = write!(out, "<path class=\"event\" d=\"M{x:.1} 0V{HEIGHT}\"/>");
            if x - last >= APART {
                let _ =
                    write!(out, "<text class=\"mark\" x=\"{x:.1}\" y=\"{y}\" text-anchor=\"middle\">{letter}</text>");
                last = x;
            }
            out.push_str("</g>\n");
        }
    }
}

fn bars(spans: &[Span], range: Range<'_>) -> String {
    let (width, height) = (WIDTH, BAND);
    let mut out = String::new();
    for (place, span) in spans.iter().enumerate() {
        let until = spans.get(place + 1).map_or(range.to, |next| next.at);
        let (x, end) = (range.x(span.at, width), range.x(until, width));
        let wide = (end - x).max(0.5);
        // The worse, the higher, for those who do not see the colour.
        let high = match span.severity {
            Severity::Critical => height,
            Severity::Warn => height * 0.8,
            Severity::Note | Severity::Unknown | Severity::Ok => height * 0.3,
        };
        let (class, word, top) = (span.severity.name(), span.verdict.word(), height - high);
        let _ = write!(
            out,
            "<rect class=\"{class}\" x=\"{x:.1}\" y=\"{top:.1}\" width=\"{wide:.1}\" height=\"{high:.1}\">\
             <title>{} {word}</title></rect>",
            range.time(span.at)
        );
        let fits = span.severity <= Severity::Warn && wide > LETTER * word.len() as f64 + 6.0;
        if fits {
            let _ = write!(out, "<text class=\"verdict\" x=\"{:.1}\" y=\"{:.1}\">{word}</text>", x + 4.0, height - 2.6);
        }
    }
    out
}

/// Round times of the wall clock.
fn axis(out: &mut String, y: f64, range: Range<'_>) {
    let seconds = range.to.since(range.from).as_secs();
    let step = STEPS.into_iter().find(|step| seconds / step <= 8).unwrap_or((seconds / DAY / 8 + 1) * DAY);
    let is_date = step >= DAY;
    let step = step * 1000;
    let begins = range.started.at(range.from).0.unsigned_abs();
    let mut at = range.from.plus(Duration::from_millis((step - begins % step) % step));
    while at <= range.to {
        let (x, wall) = (range.x(at, WIDTH), range.started.at(at));
        let time = match step {
            // Any other day makes it a date.
            _ if is_date => range.zone.minute(wall, Some(Wall::default())),
            0..60_000 => range.zone.time(wall, None),
            _ => range.zone.minute(wall, None),
        };
        let anchor = if x < 20.0 {
            "start"
        } else if x > WIDTH - 20.0 {
            "end"
        } else {
            "middle"
        };
        let _ = writeln!(out, "<text x=\"{x:.1}\" y=\"{y}\" text-anchor=\"{anchor}\">{time}</text>");
        at = at.plus(Duration::from_millis(step));
    }
}

/// The next number that is 1, 2 or 5 with zeros, and at least 2, so that half of it is on the axis, too.
fn round_up(value: u64) -> u64 {
    let mut step = 1u64;
    loop {
        let steps = [1, 2, 5].map(|factor| step.saturating_mul(factor));
        if let Some(round) = steps.into_iter().find(|round| *round >= value.max(2)) {
            return round;
        }
        step = step.saturating_mul(10);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn scales_end_at_round_numbers() {
        let values = [0, 1, 3, 11, 50, 51, 1_290_000, u64::MAX];
        assert_eq!(values.map(round_up), [2, 2, 5, 20, 50, 100, 2_000_000, u64::MAX]);
    }

    #[test]
    fn what_is_not_known_is_not_drawn() {
        let points = [(0, Some(5)), (10, Some(7)), (20, None), (30, Some(2)), (90, Some(3)), (100, Some(3))];
        let points = points.map(|(at, lag)| (At(at * 1000), lag));
        let gaps = [(At(30_000), At(90_000))];
        let zone = Zone::default();
        let range = Range { from: At(0), to: At(100_000), started: Wall(0), zone: &zone, gaps: &gaps };
        let svg = lag("lag of g", &points, &[], &[], range);
        assert_eq!((svg.matches("class=\"curve\"").count(), svg.matches("no data").count()), (3, 1), "{svg}");
        assert!(svg.contains(">00:01:00<") && svg.contains(">10<"), "{svg}");
    }
}
