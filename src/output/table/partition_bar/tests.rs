use super::*;
use crate::output::look::Charset;
use crate::output::look::colour::Depth;
use crate::output::look::theme::Theme;

fn bar(weights: &[f64], moved: &[i32], (length, capacity): (f64, Option<f64>)) -> PartitionBar<'static> {
    let total = weights.iter().sum::<f64>().max(f64::MIN_POSITIVE);
    let segment = |(partition, weight): (i32, &f64)| PartitionSegment {
        topic_letter: "",
        partition,
        fraction_of_bar: weight / total,
        is_moved_by_plan: moved.contains(&partition),
        severity: Severity::Ok,
    };
    let segments = (0..).zip(weights).map(segment).collect();
    PartitionBar { segments, length, capacity, has_brackets: true, row: 0, remark: None }
}

fn text(bar: PartitionBar<'_>, width: usize) -> String {
    bar.draw(width, &Look::plain()).text()
}

fn coloured(depth: Depth) -> Look {
    Look { theme: Theme::load("default", depth).unwrap(), charset: Charset::Unicode, ..Look::plain() }
}

#[test]
fn large_partitions_have_their_share_and_small_ones_follow() {
    assert_eq!(text(bar(&[8.0, 0.0, 6.0, 6.0], &[2], (0.8, None)), 25), "[0=====][2*==][3===] 1   ");
    assert_eq!(text(bar(&[0.0; 3], &[], (0.0, None)), 12), " 0 1 2      ");
    assert_eq!(text(bar(&[1.0; 2], &[], (1.0, Some(0.75))), 24), "[0=========][1====|====]");
}

#[test]
fn numbers_give_way_to_the_length() {
    assert_eq!(text(bar(&[9.0, 0.0, 0.0], &[], (1.0, None)), 20), "[0=================]");
    assert_eq!(text(bar(&[1.0; 3], &[0, 1, 2], (0.1, Some(0.75))), 20), "== 0* 1* 2*    |    ");
    assert_eq!(text(bar(&[9.0, 0.0, 0.0, 0.0], &[], (0.35, Some(0.5))), 20), "[0====] +3|         ");
}

#[test]
fn of_many_partitions_those_that_move_are_named_and_the_rest_is_counted() {
    assert_eq!(text(bar(&[1.0; 50], &[7, 31], (0.7, None)), 24), "=[48 more=======] 7* 31*");
    assert_eq!(text(bar(&[1.0; 50], &[], (1.0, None)), 24), "[50 partitions=========]");
}

#[test]
fn the_mark_splits_no_number() {
    let mut overloaded = bar(&[2.0, 3.0], &[], (1.0, Some(0.5)));
    overloaded.segments[1].partition = 38;
    assert_eq!(text(overloaded, 20), "[0=====][=|38======]");
}

#[test]
fn a_remark_leaves_the_mark_in_its_column() {
    let quiet = PartitionBar { remark: Some("no writes"), ..bar(&[0.0; 2], &[], (0.0, Some(0.5))) };
    assert_eq!(text(quiet, 23), " 0 1       |  no writes");
}

#[test]
fn neighbours_and_rows_alternate_and_a_move_hides_no_trouble() {
    let look = coloured(Depth::True);
    let spans = |row| {
        let mut bar = PartitionBar { has_brackets: false, row, ..bar(&[1.0; 3], &[2], (1.0, None)) };
        bar.segments[2].severity = Severity::Critical;
        bar.draw(12, &look).spans
    };
    let [ok, critical] = [Role::Ok, Role::Critical].map(|role| look.blocks(role).unwrap().shades);
    let expected = [(" 0  ", ok[0]), (" 1  ", ok[1]), (" ", critical[0]), ("2*", critical[0].bold().underlined())];
    assert_eq!(spans(0)[..4], expected.map(|(text, style)| Span::styled(text, style)));
    assert_eq!(spans(1)[0].style, ok[1]);
}

#[test]
fn in_sixteen_colours_a_line_separates_neighbours() {
    let bar = PartitionBar { has_brackets: false, ..bar(&[1.0; 3], &[], (1.0, None)) };
    assert_eq!(bar.draw(9, &coloured(Depth::Ansi16)).text(), " 0 ▏1 ▏2 ");
}

#[test]
fn every_bar_is_to_scale_within_one_cell_and_only_an_overload_covers_the_mark() {
    let (mut random, look) = (fastrand::Rng::with_seed(84), coloured(Depth::True));
    for _ in 0..3000 {
        let weights: Vec<f64> = (0..random.usize(1..40)).map(|_| 100.0 * random.f64().powi(6)).collect();
        let moved: Vec<i32> = (0..40).filter(|_| random.u8(..5) == 0).collect();
        // The scale ends at a load of 300 %.
        let (length, capacity) = (random.f64(), random.bool().then(|| (1.0 + 2.0 * random.f64()).recip()));
        let (width, has_brackets) = (random.usize(..50), random.bool());
        let drawn = PartitionBar { has_brackets, ..bar(&weights, &moved, (length, capacity)) }.draw(width, &look);
        let text = drawn.text();
        assert_eq!(text.chars().count(), width, "{text}");
        let styles: Vec<Style> = drawn.spans.iter().flat_map(|span| span.content.chars().map(|_| span.style)).collect();
        let is_in_bar = |style: &Style| style.bg.is_some() || *style == look.style(Role::Ok);
        let cells = styles.iter().rposition(is_in_bar).map_or(0, |last| last + 1);
        let mark = text.chars().position(|character| character == '┃');
        // Between brackets, the mark has its own style even as the last cell of an overload.
        let cells = cells + usize::from(has_brackets && mark == Some(cells) && Some(length) > capacity);
        assert!((cells as f64 - length * width as f64).abs() <= 1.0, "{length}: {text}");
        assert_eq!(mark, capacity.filter(|_| width > 0).map(|capacity| (capacity * width as f64) as usize), "{text}");
        assert!(mark.is_none_or(|mark| (cells > mark) == (Some(length) > capacity)), "{length}: {text}");
    }
}
