//! `lagtop hash`: the hashes of a cluster, or of a file without any cluster.

use std::collections::BTreeSet;
use std::future::pending;
use std::io::{self, Write};
use std::path::Path;
use std::process::ExitCode;

use crate::cli::args::Hash;
use crate::cli::error::UsageError;
use crate::cli::input::read_input;
use crate::cli::named;
use crate::cli::settings::Settings;
use crate::cli::sources::{self, Polling};
use crate::diagnosis::view::Feed;
use crate::model::Name;
use crate::model::name::safe;
use crate::output::report::{self, hash::Report};

pub(in crate::cli) fn run(args: &Hash, settings: &Settings) -> anyhow::Result<ExitCode> {
    if let Some(file) = &args.input {
        return of_file(args, file);
    }
    // A question without groups is about all of them.
    let all = args.groups.is_empty() && (args.cost || !args.what_if.is_empty());
    let named: Vec<Name> = args.topics.iter().map(Name::new).collect();
    let start = sources::prepare(settings, Polling { named_topics: named.clone(), ..Polling::default() })?;
    let mut monitor = settings.blank_monitor();
    let mut outcome = sources::block_on(async {
        report::observe(
            start(),
            &mut monitor,
            settings.timeout(args.timeout),
            report::Stay::default(),
            |_| true,
            pending(),
        )
        .await
    })?;
    let view = &mut outcome.view;
    let meant = args.groups.iter().flat_map(|name| named::find(view, name)).map(|group| group.id.clone());
    let meant: BTreeSet<Name> = meant.collect();
    view.groups.retain(|group| all || meant.contains(&group.id));
    let mut found = Report::of_cluster(&outcome, &named);
    if outcome.view.listing.is_none() || matches!(outcome.view.feed, Feed::Failed { .. }) || found.is_empty() {
        // The reason why there is nothing is the same as for any other report.
        return report::print(&outcome, report::Shape::Table);
    }
    ask(&mut found, args)?;
    report::print_text(&found.print(args.format)?)?;
    for problem in outcome.view.problems.iter() {
        let _ = writeln!(io::stderr(), "problem: {problem}");
    }
    Ok(ExitCode::SUCCESS)
}

fn of_file(args: &Hash, file: &Path) -> anyhow::Result<ExitCode> {
    let (text, shown) = read_input(file)?;
    // The error repeats names from the file.
    let refused = |error: anyhow::Error| UsageError::Other(format!("--input {shown}: {}", safe(&format!("{error:#}"))));
    let mut report = Report::of_file(&text).map_err(refused)?;
    ask(&mut report, args)?;
    report::print_text(&report.print(args.format)?)?;
    Ok(ExitCode::SUCCESS)
}

/// Adds the answers to the questions in the arguments.
fn ask(report: &mut Report, args: &Hash) -> Result<(), UsageError> {
    if !args.what_if.is_empty() {
        report.ask(&args.what_if).map_err(|error| UsageError::Other(format!("--what-if: {error}")))?;
    }
    if args.cost {
        report.add_cost();
    }
    Ok(())
}
