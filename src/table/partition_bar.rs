//! A member's bar, made of its numbered partitions: `0━━━━━1*━━━2━━ 3 4`. The line has the member's true length. A
//! partition that is too small for its number follows the others, beyond the end of the line if need be.

use ratatui::style::Style;
use ratatui::text::Span;

use super::Cell;
use crate::look::Look;
use crate::look::theme::Role;
use crate::plan::PartitionSegment;

/// More small partitions than this are only counted, since a row of numbers would look like a long bar.
const MAX_SMALL_PARTITIONS: usize = 4;

pub(super) struct PartitionBar<'a> {
    pub segments: Vec<PartitionSegment<'a>>,
    /// Its length as a share of the scale.
    pub length: f64,
    /// Where a load of 100 % is on that scale.
    pub capacity: Option<f64>,
    pub style: Style,
}

/// The cells of a bar so far.
struct Track {
    cells: Vec<(char, Style)>,
    line: char,
    /// The line covers this many cells.
    length: usize,
    /// The mark of 100 % goes before this cell.
    mark: Option<usize>,
}

impl Track {
    fn extend_to(&mut self, end: usize, style: Style) {
        for index in self.cells.len()..end {
            self.cells.push((if index < self.length { self.line } else { ' ' }, style));
        }
    }

    /// Where the next label would begin. The mark must not split a number.
    fn start_of(&self, label: &str) -> usize {
        let next = self.cells.len();
        self.mark.filter(|mark| (next..next + label.len()).contains(mark)).unwrap_or(next)
    }

    fn push_label(&mut self, label: &str, style: Style) {
        self.extend_to(self.start_of(label), self.cells.last().map_or(style, |(_, before)| *before));
        self.cells.extend(label.chars().map(|character| (character, style)));
    }
}

impl PartitionBar<'_> {
    /// The bar in exactly `width` cells.
    pub(super) fn draw(mut self, width: usize, look: &Look) -> Cell {
        let room = width.saturating_sub(usize::from(self.capacity.is_some()));
        // The longest bar leaves some room, so that a small partition which moves is still seen.
        let full = (room - room / 6) as f64;
        let length = self.length.clamp(0.0, 1.0) * full;
        let mut track = Track {
            cells: Vec::with_capacity(width),
            line: look.glyphs().bar[7].chars().next().unwrap_or('='),
            length: length.round() as usize,
            mark: self.capacity.map(|capacity| (capacity * full).round() as usize),
        };
        // Within each kind, partitions keep their order, so that noise in the rates moves no number.
        let is_small =
            |segment: &PartitionSegment<'_>| segment.fraction_of_bar * length < (segment.topic_letter.len() + 2) as f64;
        self.segments.sort_by_key(|segment| (is_small(segment), is_small(segment) && !segment.is_moved_by_plan));
        let minor = self.segments.iter().filter(|segment| is_small(segment) && !segment.is_moved_by_plan).count();
        let wanted = self.segments.len() - if minor > MAX_SMALL_PARTITIONS { minor } else { 0 };

        let muted = look.style(Role::Muted);
        let style_at = |track: &Track, moves: bool| match track.cells.len() {
            _ if moves => look.theme.highlight(),
            next if next < track.length => self.style,
            _ => muted,
        };
        let rest_after = |drawn: usize| match self.segments.len() - drawn {
            0 => String::new(),
            rest => format!("+{rest}"),
        };
        let (mut drawn, mut share) = (0, 0.0);
        for segment in &self.segments[..wanted] {
            let (label, rest) = (segment.label(), rest_after(drawn + 1));
            let label_end = track.start_of(&label) + label.len();
            if label_end + rest.len() + usize::from(!rest.is_empty()) > room {
                break;
            }
            let style = style_at(&track, segment.is_moved_by_plan);
            track.push_label(&label, style);
            (drawn, share) = (drawn + 1, share + segment.fraction_of_bar);
            track.extend_to(((share * length).round() as usize).min(room - rest.len()).max(label_end + 1), style);
        }
        let rest = rest_after(drawn);
        let style = style_at(&track, self.segments[drawn..].iter().any(|segment| segment.is_moved_by_plan));
        if track.start_of(&rest) + rest.len() <= room {
            track.push_label(&rest, style);
        }
        track.extend_to(room, self.style);
        track.cells.truncate(room);
        if let Some(mark) = track.mark.filter(|mark| *mark < width) {
            track.cells.splice(mark..mark, look.sign("┃", "|").chars().map(|sign| (sign, muted)));
        }
        let runs = track.cells.chunk_by(|a, b| a.1 == b.1);
        let spans =
            runs.map(|run| Span::styled(run.iter().map(|(character, _)| character).collect::<String>(), run[0].1));
        Cell { spans: spans.collect(), name: None }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn drawn(weights: &[f64], moved: &[i32], (length, capacity): (f64, Option<f64>), width: usize) -> String {
        let total = weights.iter().sum::<f64>().max(1.0);
        let segment = |(partition, weight): (i32, &f64)| PartitionSegment {
            topic_letter: "",
            partition,
            fraction_of_bar: weight / total,
            is_moved_by_plan: moved.contains(&partition),
        };
        let segments = (0..).zip(weights).map(segment).collect();
        PartitionBar { segments, length, capacity, style: Style::new() }.draw(width, &Look::plain()).text()
    }

    #[test]
    fn large_partitions_have_their_share_and_small_ones_follow() {
        assert_eq!(drawn(&[8.0, 0.0, 6.0, 6.0], &[2], (1.0, None), 24), "0=======2*====3=====1   ");
        assert_eq!(drawn(&[0.0; 3], &[], (0.0, None), 12), "0 1 2       ");
        assert_eq!(drawn(&[1.0; 2], &[], (1.0, Some(0.75)), 25), "0=========1====|=====    ");
    }

    #[test]
    fn of_many_partitions_those_that_move_are_named_and_the_rest_is_counted() {
        assert_eq!(drawn(&[1.0; 50], &[7, 31], (1.0, None), 24), "7*=31*=+48==========    ");
    }

    #[test]
    fn every_partition_is_named_or_counted_in_exactly_the_width() {
        let mut random = fastrand::Rng::with_seed(84);
        for _ in 0..3000 {
            let weights: Vec<f64> = (0..random.usize(1..40)).map(|_| 100.0 * random.f64().powi(6)).collect();
            let moved: Vec<i32> = (0..40).filter(|_| random.u8(..5) == 0).collect();
            let (scale, width) = ((random.f64(), random.bool().then(|| random.f64())), random.usize(..50));
            let bar = drawn(&weights, &moved, scale, width);
            assert_eq!(bar.len(), width, "{bar}");
            let labels = bar.split(['=', ' ', '|']).filter(|label| !label.is_empty());
            let counted: usize =
                labels.map(|label| label.strip_prefix('+').map_or(1, |rest| rest.parse().unwrap())).sum();
            assert!(counted == weights.len() || width < 20, "{} partitions: {bar}", weights.len());
        }
    }
}
