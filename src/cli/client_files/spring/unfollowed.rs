//! Settings that may change the connection, and that lagtop does not follow. Only one that surely changes it is refused:
//! most applications that have such a setting connect as their file says.

use super::binding::{Bound, SERVERS};
use super::documents::{Document, Setting};
use super::environment::Environment;
use super::error::SpringError;
use crate::cli::client_files::Overrides;
use crate::cli::property::is_secret;

const PROTOCOL: &str = "security.protocol";
const LOGIN: &str = "sasl.jaas.config";
const STREAM: &str = "spring.cloud.stream.";
const BINDER: &str = "the binder of spring.cloud.stream";

/// Settings that bring in others.
const OTHER_SOURCES: [&str; 5] = [
    "spring.application.json",
    "spring.cloud.config.uri",
    "spring.config.additional-location",
    "spring.config.location",
    "spring.config.name",
];
const SSL_BUNDLES: [&str; 3] =
    ["spring.kafka.consumer.ssl.bundle", "spring.kafka.ssl.bundle", "spring.kafka.streams.ssl.bundle"];

/// Fails if the application's certificates, login or protocol are surely not those that were `bound`.
pub(super) fn check(environment: &Environment<'_>, bound: &Bound) -> Result<(), SpringError> {
    // The Java client prefers its own property to the JVM's login module.
    let jaas = (!bound.contains_key(LOGIN)).then_some("spring.kafka.jaas.enabled");
    let by_name = SSL_BUNDLES.into_iter().chain(jaas).find_map(|name| if_enabled(name, environment));
    let protocol = environment.raw("spring.cloud.stream.kafka.binder.configuration.security.protocol");
    let of_binder = protocol.filter(|it| !bound.contains_key(PROTOCOL) && !repeats(it, PROTOCOL, environment, bound));
    by_name.or(of_binder.map(|setting| setting.not_followed(BINDER))).map_or(Ok(()), Err)
}

/// The settings that might change the connection.
pub(super) fn doubts(environment: &Environment<'_>, bound: &Bound, overrides: Overrides<'_>) -> Vec<SpringError> {
    let of_jvm = ["JAVA_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS"].into_iter().find_map(|name| {
        let connects = |options: &Setting| {
            ["kafka", "profiles", "config", "cloud"].iter().any(|it| options.value.contains(&format!("-Dspring.{it}")))
        };
        Some(environment.variable(name).filter(connects)?.not_followed("-Dspring.*"))
    });
    let by_name = OTHER_SOURCES.into_iter().filter_map(|name| if_enabled(name, environment));
    by_name.chain(other_binder(environment, bound, overrides)).chain(of_jvm).collect()
}

/// Spring Cloud reads `bootstrap.yml` first, and may then fetch the connection from a server.
pub(super) fn of_bootstrap(document: &Document) -> Option<SpringError> {
    let has_no_server = document.get("spring.cloud.config.enabled").is_some_and(is_off);
    let may_connect = |(name, setting): &(&String, &Setting)| {
        let is_unused = is_off(setting) || has_no_server && name.starts_with("spring.cloud.config.");
        !is_unused && ["cloud", "kafka", "profiles"].iter().any(|word| name.contains(word))
    };
    document.iter().find(may_connect).map(|(_, setting)| setting.not_followed("a bootstrap file"))
}

/// What kind of value this is, if a build or a library replaces it before the client sees it.
pub(in crate::cli::client_files) fn stand_in(key: &str, value: &str) -> Option<&'static str> {
    if ["{cipher}", "ENC("].iter().any(|mark| value.contains(mark)) {
        return Some("an encrypted value");
    }
    // A password may well begin with `@`, so a login must have a whole token such as `@kafka.password@`.
    let is_token = |part: &str| part.starts_with('@') && part.ends_with('@') && part.contains('.');
    let is_of_maven = match key {
        LOGIN | "sasl.password" => value.split(['"', '\'']).any(is_token),
        _ => !is_secret(key) && value.starts_with('@'),
    };
    is_of_maven.then_some("Maven's @…@")
}

fn is_off(setting: &Setting) -> bool {
    ["", "false"].contains(&&*setting.value.trim().to_lowercase())
}

fn if_enabled(name: &'static str, environment: &Environment<'_>) -> Option<SpringError> {
    let setting = environment.raw(name)?;
    (!environment.resolve(&setting).is_ok_and(|it| is_off(&it))).then(|| setting.not_followed(name))
}

/// The names of a Kafka binder's settings in the application's files, without [`STREAM`].
pub(super) fn binder_names<'a>(environment: &'a Environment<'_>) -> impl Iterator<Item = &'a str> {
    environment.below(STREAM).map(|(name, _)| name).filter(|name| name.contains("kafka."))
}

/// The first setting of a Kafka binder that does more than repeat `spring.kafka`, and that `-b` does not replace.
fn other_binder(environment: &Environment<'_>, bound: &Bound, overrides: Overrides<'_>) -> Option<SpringError> {
    let mut names = binder_names(environment).chain(["kafka.binder.brokers", "kafka.streams.binder.brokers"]);
    names.find_map(|name| {
        let key = if name.ends_with("brokers") || name.contains("bootstrap") {
            (!overrides.servers).then_some(SERVERS)?
        } else {
            &name[["security.", "sasl.", "ssl.", "jaas."].iter().find_map(|start| name.find(start))?..]
        };
        let setting = environment.raw(&format!("{STREAM}{name}"))?;
        (!repeats(&setting, key, environment, bound)).then(|| setting.not_followed(BINDER))
    })
}

/// Whether a setting has the value that the consumer has for this key anyway.
fn repeats(setting: &Setting, key: &str, environment: &Environment<'_>, bound: &Bound) -> bool {
    let Ok(setting) = environment.resolve(setting) else { return false };
    match bound.get(key) {
        Some(own) => environment.resolve(own).is_ok_and(|own| own.items().eq(setting.items())),
        None => is_off(&setting) || key == PROTOCOL && setting.value.trim().eq_ignore_ascii_case("PLAINTEXT"),
    }
}
