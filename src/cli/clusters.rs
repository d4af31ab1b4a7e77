//! Several clusters in one command: those of several profiles, or simulated ones. Each has settings of its own.

use std::collections::BTreeMap;
use std::path::PathBuf;

use super::args::{Args, Simulation};
use super::error::{UsageError, first_paragraph};
use super::settings::Settings;
use crate::model::Name;

/// One of several clusters, by the name of its profile, and what a command has of it. An error only concerns this one.
pub(super) type Each<T> = (Name, Result<T, String>);

/// The clusters that a command line selects. Empty if it means one cluster, which `settings` describes.
pub(super) fn several(args: &mut Args, settings: &Settings) -> Result<Vec<Each<Settings>>, UsageError> {
    let of_profile = |(name, args): (String, Result<Args, String>)| {
        (Name::new(name), args.and_then(|mut args| Settings::of(&mut args).map_err(|error| error.to_string())))
    };
    let simulated = settings.simulation.iter().flat_map(|&Simulation { scenario, seed }| {
        (0..).zip(scenario.clusters()).map(move |(number, (name, scenario))| {
            let simulation = Some(Simulation { scenario, seed: seed.wrapping_add(number) });
            (Name::new(name), Ok(Settings { simulation, ..settings.clone() }))
        })
    });
    let clusters: Vec<_> = std::mem::take(&mut args.by_profile).into_iter().map(of_profile).chain(simulated).collect();
    check_own_files(&clusters, "state", |settings| settings.state.as_ref())?;
    check_own_files(&clusters, "record", |settings| settings.recording.record.as_ref())?;
    Ok(clusters)
}

/// Fails if two clusters would write to one file.
fn check_own_files(
    clusters: &[Each<Settings>],
    key: &str,
    file: fn(&Settings) -> Option<&PathBuf>,
) -> Result<(), UsageError> {
    let mut writers = BTreeMap::new();
    for (name, settings) in clusters {
        let Some(path) = settings.as_ref().ok().and_then(file) else { continue };
        if let Some(other) = writers.insert(path, name) {
            let remedy =
                if key == "state" { "set state in each profile instead" } else { "R records the open cluster" };
            return Err(UsageError::Other(format!("{other} and {name} have the same file for --{key}: {remedy}")));
        }
    }
    Ok(())
}

/// Prepares the clusters in turn, so that prompts for passwords do not mix.
pub(super) fn prepare<'a, T>(
    clusters: &'a [Each<Settings>],
    prepare: impl Fn(&'a Settings) -> anyhow::Result<T>,
) -> Vec<Each<T>> {
    let prepared = |settings| prepare(settings).map_err(|error| summary(&error));
    clusters.iter().map(|(name, it)| (name.clone(), it.as_ref().map_err(Clone::clone).and_then(prepared))).collect()
}

/// Does a task for all clusters at once.
pub(super) fn in_parallel<T: Send, R: Send>(
    clusters: Vec<Each<T>>,
    task: impl Fn(T) -> anyhow::Result<R> + Sync,
) -> Vec<Each<R>> {
    std::thread::scope(|scope| {
        let task = &task;
        let task = move |it: Result<T, String>| task(it?).map_err(|error| summary(&error));
        let threads: Vec<_> = clusters.into_iter().map(|(name, it)| (name, scope.spawn(move || task(it)))).collect();
        let failed = |_| Err("part of the program panicked".to_owned());
        threads.into_iter().map(|(name, thread)| (name, thread.join().unwrap_or_else(failed))).collect()
    })
}

fn summary(error: &anyhow::Error) -> String {
    first_paragraph(&format!("{error:#}"))
}
