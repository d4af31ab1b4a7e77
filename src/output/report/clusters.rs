//! The snapshot of several clusters: one table for people, and one document for each cluster for programs.

use std::io::Write;
use std::process::ExitCode;

use super::document::{Document, Item, Part};
use super::table::{Contents, Snapshot, is_fine, paragraph, part};
use super::{Outcome, Shape, ignore_closed_pipe, json, print_text, progress, terminal_size, verdict};
use crate::diagnosis::view::Feed;
use crate::model::Name;
use crate::model::figures::plural;
use crate::model::name::safe;
use crate::output::look::Look;
use crate::output::table::groups::{GroupRow, Groups};
use crate::output::table::printed::Printed;
use crate::output::table::sorting::Sort;
use crate::output::wording::advice;

/// A profile with what was seen of its cluster, or with why that was not watched.
type Watched = (Name, Result<(Outcome, Contents), String>);

struct Cluster<'a> {
    name: &'a Name,
    /// `None` if the configuration is at fault.
    snapshot: Option<Snapshot<'a>>,
    exit_code: u8,
    /// Why it has no groups to show.
    failure: Option<String>,
}

impl<'a> Cluster<'a> {
    fn of((name, watched): &'a Watched) -> Self {
        let (exit_code, failure) =
            watched.as_ref().map_or_else(|cause| (2, Some(cause.clone())), |(it, _)| verdict(it));
        let watched = watched.as_ref().ok().filter(|(outcome, _)| !matches!(outcome.view.feed, Feed::Failed { .. }));
        Self {
            name,
            snapshot: watched.map(|(outcome, contents)| Snapshot::new(outcome, *contents)),
            exit_code,
            failure,
        }
    }
}

/// Prints the report, and each failure to stderr. The exit code is the highest that a cluster alone would give.
pub(crate) fn print(watched: &[Watched], shape: Shape) -> anyhow::Result<ExitCode> {
    let clusters: Vec<Cluster<'_>> = watched.iter().map(Cluster::of).collect();
    progress::finish();
    match shape {
        Shape::Json { full } => {
            let each =
                clusters.iter().map(|it| (it.name, it.snapshot.as_ref().map(|it| it.outcome), it.failure.clone()));
            ignore_closed_pipe(json::write_clusters(&mut std::io::stdout().lock(), each, full))?;
        }
        Shape::Table => print_text(text(&clusters, terminal_size()))?,
        Shape::Markdown => print_text(document(&clusters).markdown())?,
    }
    for (name, failure) in clusters.iter().filter_map(|it| Some((it.name, it.failure.as_ref()?))) {
        let _ = writeln!(std::io::stderr(), "lagtop: {name}: {}", safe(failure));
    }
    Ok(ExitCode::from(clusters.iter().map(|it| it.exit_code).max().unwrap_or(0)))
}

/// The clusters that could be read.
fn read<'a>(clusters: &'a [Cluster<'a>]) -> impl Iterator<Item = (&'a Name, &'a Snapshot<'a>)> {
    clusters
        .iter()
        .filter_map(|it| Some((it.name, it.snapshot.as_ref().filter(|it| it.outcome.view.listing.is_some())?)))
}

/// The clusters that failed, and then the groups of all, the worst first.
fn table(clusters: &[Cluster<'_>], has_fine_groups: bool) -> Printed {
    let failed = clusters.iter().filter_map(|it| Some((it.name, Err(it.failure.as_deref()?))));
    let groups = read(clusters).flat_map(|(name, snapshot)| {
        let listed = snapshot.groups.iter().filter(move |group| has_fine_groups || !is_fine(group));
        listed.map(move |group| ((name, Ok((GroupRow::of(group), &snapshot.outcome.view))), GroupRow::of(group)))
    });
    Printed::of_clusters::<Groups>(failed.chain(Sort::<Groups>::default().sorted(groups)), &Look::plain())
}

/// What stands above the table.
fn cluster_head_lines(clusters: &[Cluster<'_>]) -> Vec<String> {
    let causes = read(clusters).flat_map(|(name, it)| it.shared_causes().map(move |cause| format!("{name}: {cause}")));
    causes.chain(read(clusters).map(|(name, it)| format!("{name}  {}", it.head_line()))).collect()
}

fn advice(clusters: &[Cluster<'_>]) -> Vec<Item> {
    let of_cluster = |(name, snapshot): (&Name, &Snapshot<'_>)| {
        let item = |(id, text): (&Name, &str)| Item { about: Some(format!("{name}, {id}")), text: text.to_owned() };
        snapshot.advice().map(|(group, advice)| item((&group.id, &*advice::text(advice)))).collect::<Vec<_>>()
    };
    read(clusters).flat_map(of_cluster).collect()
}

fn problems(clusters: &[Cluster<'_>]) -> Vec<Item> {
    let all = read(clusters).flat_map(|(name, it)| it.outcome.view.problems.iter().map(move |problem| (name, problem)));
    all.map(|(name, problem)| Item { about: Some(name.to_string()), text: problem.to_string() }).collect()
}

/// On a terminal, the groups that are fine give way if the trouble would scroll away.
fn text(clusters: &[Cluster<'_>], terminal: Option<(usize, usize)>) -> String {
    let width = terminal.map(|(width, _)| width);
    let head: String = cluster_head_lines(clusters).iter().map(|line| paragraph(line, width)).collect();
    // A line of advice may have a command, which must stay whole.
    let lines = |label: &str, items: Vec<Item>| -> String {
        items
            .iter()
            .map(|it| paragraph(&format!("{label} {}: {}", it.about.as_deref().unwrap_or(""), it.text), None))
            .collect()
    };
    let closing = lines("advice for", advice(clusters)) + &lines("problem in", problems(clusters));
    let whole = format!("{head}{}{closing}", table(clusters, true).text(width));
    let fine = read(clusters).flat_map(|(_, it)| &it.groups).filter(|group| is_fine(group)).count();
    if terminal.is_none_or(|(_, height)| whole.lines().count() < height) || fine < 2 {
        return whole;
    }
    let folded = paragraph(&format!("{fine} groups are OK, empty or dormant. To list them, add | less"), width);
    let dormant: String = read(clusters)
        .flat_map(|(name, snapshot)| {
            snapshot.folded_lines().map(move |line| paragraph(&format!("{name}: {line}"), width))
        })
        .collect();
    format!("{head}{}{folded}{dormant}{closing}", table(clusters, false).text(width))
}

fn document(clusters: &[Cluster<'_>]) -> Document {
    let mut parts = vec![
        Part::List(cluster_head_lines(clusters).into_iter().map(Item::from).collect()),
        part(&table(clusters, true)),
    ];
    for (title, items) in [("Advice", advice(clusters)), ("Problems", problems(clusters))] {
        if !items.is_empty() {
            parts.extend([Part::Heading(2, title.to_owned()), Part::List(items)]);
        }
    }
    Document { title: plural(clusters.len(), "cluster"), parts }
}
