use super::*;
use crate::look::Charset;
use crate::look::colour::Depth;
use crate::look::theme::Theme;

fn bar(weights: &[f64], moved: &[i32], (length, capacity): (f64, Option<f64>)) -> PartitionBar<'static> {
    let total = weights.iter().sum::<f64>().max(f64::MIN_POSITIVE);
    let segment = |(partition, weight): (i32, &f64)| PartitionSegment {
        topic_letter: "",
        partition,
        fraction_of_bar: weight / total,
        is_moved_by_plan: moved.contains(&partition),
    };
    let segments = (0..).zip(weights).map(segment).collect();
    PartitionBar { segments, length, capacity, style: Style::new(), blocks: None, row: 0, remark: None }
}

fn text(bar: PartitionBar<'_>, width: usize) -> String {
    bar.draw(width, &Look::plain()).text()
}

fn coloured() -> (Look, Blocks) {
    let look = Look { theme: Theme::load("default", Depth::True).unwrap(), charset: Charset::Unicode, ..Look::plain() };
    let blocks = look.blocks(Role::Ok).unwrap();
    (look, blocks)
}

#[test]
fn large_partitions_have_their_share_and_small_ones_follow() {
    assert_eq!(text(bar(&[8.0, 0.0, 6.0, 6.0], &[2], (0.8, None)), 25), "[0=====][2*==][3===] 1   ");
    assert_eq!(text(bar(&[9.0, 0.0, 0.0], &[], (1.0, None)), 20), "[0=============] 1 2");
    assert_eq!(text(bar(&[0.0; 3], &[], (0.0, None)), 12), " 0 1 2      ");
    assert_eq!(text(bar(&[1.0; 2], &[], (1.0, Some(0.75))), 25), "[0=========][1====|=====]");
}

#[test]
fn of_many_partitions_those_that_move_are_named_and_the_rest_is_counted() {
    assert_eq!(text(bar(&[1.0; 50], &[7, 31], (1.0, None)), 24), "[7*][31*][48 more======]");
    assert_eq!(text(bar(&[1.0; 50], &[], (1.0, None)), 24), "[50 partitions=========]");
}

#[test]
fn no_empty_partition_lies_beyond_the_mark() {
    assert_eq!(text(bar(&[9.0, 0.0], &[], (1.0, Some(0.5))), 21), "[1][0=====|=========]");
    assert_eq!(text(bar(&[9.0, 0.0, 0.0, 0.0], &[], (0.35, Some(0.5))), 21), "[0==] 1 +2|          ");
}

#[test]
fn the_mark_splits_no_number() {
    let mut overloaded = bar(&[2.0, 3.0], &[], (1.0, Some(0.5)));
    overloaded.segments[1].partition = 38;
    assert_eq!(text(overloaded, 21), "[0=====][=|38=======]");
}

#[test]
fn a_remark_leaves_the_mark_in_its_column() {
    let quiet = PartitionBar { remark: Some("no writes"), ..bar(&[0.0; 2], &[], (0.0, Some(0.5))) };
    assert_eq!(text(quiet, 23), " 0 1       |  no writes");
}

#[test]
fn in_colour_neighbours_and_rows_alternate_and_the_highlight_replaces_the_star() {
    let (look, blocks) = coloured();
    let spans = |row| {
        let bar = PartitionBar { blocks: Some(blocks), row, ..bar(&[1.0, 1.0, 1.0, 0.0], &[2], (0.75, None)) };
        bar.draw(16, &look).spans
    };
    let Blocks { staying, moving, faint } = blocks;
    let expected = [(" 0  ", staying[0]), (" 1  ", staying[1]), (" 2  ", moving[0]), (" 3", faint.unwrap()[1])];
    assert_eq!(spans(0)[..4], expected.map(|(text, style)| Span::styled(text, style)));
    assert_eq!(spans(1)[0].style, staying[1]);
}

#[test]
fn every_partition_is_named_or_counted_and_only_an_overload_crosses_the_mark() {
    let (mut random, (look, blocks)) = (fastrand::Rng::with_seed(84), coloured());
    for _ in 0..3000 {
        let weights: Vec<f64> = (0..random.usize(1..40)).map(|_| 100.0 * random.f64().powi(6)).collect();
        let moved: Vec<i32> = (0..40).filter(|_| random.u8(..5) == 0).collect();
        // The scale ends at a load of 300 %.
        let (length, capacity) = (random.f64(), random.bool().then(|| (1.0 + 2.0 * random.f64()).recip()));
        let (width, blocks) = (random.usize(..50), random.bool().then_some(blocks));
        let drawn = PartitionBar { blocks, ..bar(&weights, &moved, (length, capacity)) }.draw(width, &look);
        let text = drawn.text();
        assert_eq!(text.chars().count(), width, "{text}");
        if width < 20 {
            continue;
        }
        let counts = text.replace(" partitions", "+").replace(" more", "+");
        let labels = counts.split(['━', ' ', '┃', '[', ']', '*']).filter(|label| !label.is_empty());
        let count = |label: &str| if label.contains('+') { label.trim_matches('+').parse().unwrap() } else { 1 };
        assert_eq!(labels.map(count).sum::<usize>(), weights.len(), "{text}");
        let Some(capacity) = capacity else { continue };
        let mark = text.chars().position(|character| character == '┃').unwrap();
        assert_eq!(mark, ((capacity * (width - 1) as f64).round() as usize).min(width - 2), "{text}");
        let cells = drawn.spans.iter().flat_map(|span| span.content.chars().map(|character| (character, span.style)));
        let crosses = cells.skip(mark + 1).any(|(character, style)| character != ' ' || style.bg.is_some());
        assert_eq!(crosses, length > capacity, "{text}");
    }
}
