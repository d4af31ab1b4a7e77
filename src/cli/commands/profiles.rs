//! `lagtop profiles`: the profiles of the configuration file, with their clusters.

use std::process::ExitCode;

use crate::cli::config::Provenance;
use crate::cli::settings::Settings;
use crate::model::name::safe;
use crate::output::report::print_text;

pub(in crate::cli) fn run(settings: &Settings) -> anyhow::Result<ExitCode> {
    let Provenance { path, profiles, .. } = &settings.provenance;
    let width = profiles.keys().map(|name| safe(name).chars().count()).max().unwrap_or_default();
    let line = |(name, cluster): (&String, &String)| format!("{:width$}  {}\n", safe(name), safe(cluster));
    print_text(match path {
        None => "There is no configuration file. `lagtop config example` prints one.\n".to_owned(),
        Some(path) if profiles.is_empty() => format!("{path} has no profiles. A profile begins with [profile.NAME].\n"),
        Some(_) => profiles.iter().map(line).collect(),
    })?;
    Ok(ExitCode::SUCCESS)
}
