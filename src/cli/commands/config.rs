//! `lagtop config`: the settings that apply and where they come from, or an example.

use std::process::ExitCode;

use crate::cli::args::Configuration;
use crate::cli::config::EXAMPLE;
use crate::cli::connection::Connection;
use crate::cli::error::UsageError;
use crate::cli::settings::Settings;
use crate::model::name::safe;
use crate::output::report::print_text;

pub(in crate::cli) fn run(args: &Configuration, settings: &Settings) -> anyhow::Result<ExitCode> {
    match args {
        Configuration::Example => print_text(EXAMPLE)?,
        Configuration::Show(_) => print_text(show(settings)?)?,
    }
    Ok(ExitCode::SUCCESS)
}

/// The settings as a configuration file, each with its origin in a comment.
fn show(settings: &Settings) -> Result<String, UsageError> {
    let connection = Connection::without_prompts(&settings.cluster)?;
    let mut lines: Vec<(String, &str)> = Vec::new();
    for (key, value, origin) in connection.masked_properties() {
        let key = if key == "bootstrap.servers" { "bootstrap-server".to_owned() } else { format!("properties.{key}") };
        lines.push((format!("{} = {}", safe(&key), toml::Value::from(value)), origin));
    }
    for (setting, origin) in connection.consumer.iter().flat_map(|consumer| &consumer.lines) {
        lines.push((format!("# its consumer has {}", safe(setting)), origin));
    }
    if !connection.unused.is_empty() {
        lines.push((format!("# lagtop has no use for {}", connection.unused.join(", ")), "from the client's file"));
    }
    for setting in &settings.provenance.settings {
        lines.push((format!("{} = {}", safe(&setting.key), setting.value), &setting.origin));
    }
    let widths = lines.iter().map(|(text, _)| text.chars().count());
    let width = widths.filter(|width| *width <= 60).max().unwrap_or_default();
    let line = |(text, origin): &(String, &str)| format!("{text:width$}  # {}\n", safe(origin));
    Ok(lines.iter().map(line).collect())
}
