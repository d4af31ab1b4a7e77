//! A Spring Boot application's files, as the properties that its consumer gets.
//!
//! What could change the connection is read as Spring Boot 3.5 reads it, or else named in a warning.

mod binding;
mod documents;
mod environment;
mod error;
mod imports;
mod profiles;
#[cfg(test)]
mod tests;
mod unfollowed;
mod yaml;

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use binding::{Bound, SERVERS, is_connection};
use documents::{Document, Files, Setting, has_spring_name, has_yaml_name, profile_of};
use environment::Environment;
use error::SpringError;
use profiles::MAX_PROFILES;
pub(super) use unfollowed::stand_in;

use super::Overrides;
use super::java_properties::Entry;
use super::names::is_java;
use super::syntax::{self, Dialect, Variables};

const ACTIVE: &str = "spring.profiles.active";

/// What an application's consumer is started with.
#[derive(Default)]
pub(super) struct Application {
    /// Under the Java client's names.
    pub entries: Vec<Entry>,
    /// The file and line, or the variable, of each key.
    pub origins: BTreeMap<String, String>,
    pub warnings: Vec<String>,
    /// The origin of each [`stand_in`], and the error if lagtop needs its value.
    pub stand_ins: BTreeMap<String, String>,
}

pub(super) fn is_spring(path: &Path, bytes: &[u8]) -> bool {
    if has_yaml_name(path) && has_spring_name(path) || yaml::is_yaml(&syntax::text(bytes), has_yaml_name(path)) {
        return true;
    }
    let Ok((entries, _)) = syntax::read(bytes, Dialect::Java) else { return false };
    let has = |is_wanted: fn(&str) -> bool| entries.iter().any(|entry| is_wanted(&entry.key));
    let has_own_connection =
        has(|key| ["bootstrap.servers", "metadata.broker.list", "security.protocol"].contains(&key));
    // The connection may be in a sibling alone.
    !has_own_connection && (has(|key| key.starts_with("spring.")) || has_spring_name(path) && !has(is_connection))
}

/// The keys and values in all files of the application, whichever profile is active. What cannot be read is left out.
pub(super) fn written_settings(path: &Path, bytes: &[u8]) -> Vec<(String, String)> {
    let mut files = Files::new(path, bytes);
    let profiles = Vec::from_iter(files.profiles());
    let of_files = [None].into_iter().chain(profiles.iter().map(|profile| Some(profile.as_str())));
    let own: Vec<Document> = of_files.flat_map(|profile| files.documents(profile).unwrap_or_default()).collect();
    let environment = Environment { documents: own.iter().collect(), variables: &|name| std::env::var(name).ok() };
    let imported = imports::follow(&mut files, &environment, Some(&profiles)).documents;
    own.iter().chain(&imported).flatten().map(|(key, setting)| (key.clone(), setting.value.clone())).collect()
}

/// Reads the file at `path`, whose contents are `bytes`, with its siblings.
pub(super) fn read(
    path: &Path,
    bytes: &[u8],
    overrides: Overrides<'_>,
    variables: Variables<'_>,
) -> Result<Application, SpringError> {
    let (file, mut files) = (path.display().to_string(), Files::new(path, bytes));
    let mut doubts = Vec::from_iter(files.bootstrap()?.iter().find_map(unfollowed::of_bootstrap));
    let own = files.documents(None)?;
    // An import may choose the profiles, and the profiles choose further imports. So imports are followed twice.
    let early = imports::follow(&mut files, &Environment { documents: own.iter().collect(), variables }, None);
    let general: Vec<&Document> = early.documents.iter().collect();
    let unconditional = general.iter().copied().filter(|document| profiles::condition(document).is_none());
    let base = Environment { documents: unconditional.collect(), variables };

    // A file often leaves its profile to Maven or to a variable, and then says nothing itself.
    let declared =
        base.get(ACTIVE).ok().flatten().filter(|it| it.items().next().is_some() && !it.value.starts_with('@'));
    // Who names application-prod.yml does not mean the profile of a developer's laptop.
    let declared = declared.filter(|it| it.line.is_none() || profile_of(path).is_none());
    let mut chosen: Vec<&str> = declared.iter().flat_map(Setting::items).chain(profile_of(path)).collect();
    let is_users_choice = declared.as_ref().map_or(!chosen.is_empty(), |it| it.line.is_none());
    if chosen.is_empty()
        && ["spring.profiles.default", "spring.profiles.include"].iter().all(|it| base.raw(it).is_none())
    {
        chosen.extend(agreed_profile(&general, &base, &file)?);
    }
    let active = match profiles::active(&chosen, &base, &file) {
        Err(doubt @ SpringError::Malformed { .. }) => {
            doubts.push(doubt);
            vec![profile_of(path).unwrap_or("default").to_owned()]
        }
        active => active?,
    };
    let specific = active.iter().map(|profile| files.documents(Some(profile))).collect::<Result<Vec<_>, _>>()?;
    let applying = with_profiles(own.iter().chain(specific.iter().flatten()), &active, variables)?;
    let imported = imports::follow(&mut files, &applying, Some(&active));
    let environment = with_profiles(imported.documents.iter(), &active, variables)?;
    let bound = binding::bind(&environment);
    unfollowed::check(&environment, &bound)?;
    doubts.extend(files.doubts.drain(..).chain(imported.doubts).chain(late_profiles(&environment, &base)));
    doubts.extend(unfollowed::doubts(&environment, &bound, overrides));
    let mut application = Application::of(&bound, &environment, files.folder())?;

    let mut known = files.profiles();
    known.extend(general.iter().copied().flat_map(profiles::named_by).take(MAX_PROFILES).map(str::to_owned));
    let size = |of: &Environment<'_>| of.documents.iter().map(|document| document.len()).sum::<usize>();
    let has_effect = active.iter().any(|profile| known.contains(profile)) && size(&environment) > size(&base);
    let misses_all = !known.is_empty() && !has_effect;
    let profiles = Vec::from_iter(known).join(", ");
    // Many applications get their brokers from the environment, and `-b` stands in for that. But a file that says
    // nothing about Kafka is the wrong one, and a part that lagtop did not follow may have the TLS settings.
    let uses_kafka = !application.entries.is_empty() || unfollowed::binder_names(&environment).next().is_some();
    let is_completed = overrides.servers && uses_kafka && doubts.is_empty() && !misses_all;
    if !is_completed && !application.entries.iter().any(|entry| is_connection(&entry.key)) {
        return Err(if let Some(doubt) = doubts.into_iter().next() {
            doubt
        } else if misses_all {
            SpringError::NoProfile { file, profiles }
        } else {
            SpringError::NoConnection { file }
        });
    }
    // The default is mostly a laptop's, and a misspelt profile or an empty file leads there, too.
    if !profiles.is_empty() && (!is_users_choice || misses_all && active != ["default"]) {
        let active = active.join(", ") + if is_users_choice { ", which has no settings" } else { "" };
        application.warnings.push(format!(
            "{file} is read with the profile {active}. SPRING_PROFILES_ACTIVE chooses among: {profiles}"
        ));
    }
    application.warnings.extend(overrides_of(path, &bound, &environment));
    application.warnings.extend(doubts.iter().map(SpringError::as_warning));
    application.warnings.dedup();
    Ok(application)
}

impl Application {
    fn of(bound: &Bound, environment: &Environment<'_>, folder: &Path) -> Result<Self, SpringError> {
        let mut application = Self::default();
        for (key, written) in bound {
            let setting = match binding::resolve(key, written, environment, folder) {
                // A group id such as `${random.uuid}` must not keep lagtop from connecting.
                Err(_) if !is_connection(key) => continue,
                resolved => resolved?,
            };
            let origin = setting.origin();
            match stand_in(key, setting.value.trim()) {
                Some(_) if !is_connection(key) => continue,
                Some(what) => _ = application.stand_ins.insert(origin.clone(), setting.not_followed(what).to_string()),
                None => {}
            }
            // The default is mostly the broker on a developer's laptop.
            if let Some(name) = environment.unset_in(written).filter(|_| key == SERVERS) {
                application
                    .warnings
                    .push(format!("{origin}: {name} is not set, so the file gives its default address"));
            }
            application.origins.insert(key.clone(), origin);
            application.entries.push(Entry { key: key.clone(), value: setting.value, line: setting.line.unwrap_or(0) });
        }
        Ok(application)
    }
}

/// A sentence for each other file that replaces a part of the connection in the `named` one.
fn overrides_of(named: &Path, bound: &Bound, environment: &Environment<'_>) -> Vec<String> {
    let is_named = |setting: &Setting| Path::new(&*setting.source) == named;
    let documents = environment.documents.iter().copied().filter(|document| document.values().all(is_named));
    let own = binding::bind(&Environment { documents: documents.collect(), variables: &|_| None });
    let mut keys_by_file: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for (key, setting) in bound.iter().filter(|(key, _)| is_connection(key) && is_java(key)) {
        if setting.line.is_some() && !is_named(setting) && own.get(key).is_some_and(|own| own.value != setting.value) {
            keys_by_file.entry(&setting.source).or_default().push(key);
        }
    }
    keys_by_file
        .iter()
        .map(|(file, keys)| format!("{file} overrides {} of {}", keys.join(", "), named.display()))
        .collect()
}

fn with_profiles<'a>(
    all: impl Iterator<Item = &'a Document>,
    active: &[String],
    variables: Variables<'a>,
) -> Result<Environment<'a>, SpringError> {
    let mut documents = Vec::new();
    for document in all {
        documents.extend(profiles::is_for_profiles(document, active)?.then_some(document));
    }
    Ok(Environment { documents, variables })
}

/// Before Spring Boot 2.4, a profile could include others. Since then, such an application does not start.
fn late_profiles(environment: &Environment<'_>, base: &Environment<'_>) -> Option<SpringError> {
    const INCLUDE: &str = "spring.profiles.include";
    let is_late = |setting: &&Setting| base.below(INCLUDE).all(|(_, early)| early.origin() != setting.origin());
    let late = environment.below(INCLUDE).map(|(_, setting)| setting).find(is_late)?;
    Some(late.not_followed("spring.profiles.include within a profile"))
}

/// If nothing chooses among the profiles of a file, those that have a connection must agree. Returns one of them.
fn agreed_profile<'a>(
    documents: &[&'a Document],
    base: &Environment<'_>,
    file: &str,
) -> Result<Option<&'a str>, SpringError> {
    let names: BTreeSet<&str> =
        documents.iter().copied().flat_map(profiles::named_by).filter(|it| *it != "default").collect();
    if names.len() > MAX_PROFILES {
        return Err(SpringError::Limit { origin: file.to_owned(), limit: MAX_PROFILES, what: "profiles" });
    }
    let names: Vec<&str> = ["default"].into_iter().chain(names).collect();
    let mut agreed: Option<(usize, BTreeMap<String, String>)> = None;
    for (index, name) in names.iter().enumerate() {
        let environment = with_profiles(documents.iter().copied(), &[(*name).to_owned()], base.variables)?;
        let bound = binding::bind(&environment).into_iter().filter(|(key, _)| is_connection(key) && is_java(key));
        // The variables of another profile need not be set.
        let connection: BTreeMap<_, _> =
            bound.map(|(key, it)| (key, environment.resolve(&it).unwrap_or(it).value)).collect();
        if connection.is_empty() {
            continue;
        }
        let (first, other) = &*agreed.get_or_insert_with(|| (index, connection.clone()));
        if let Some(key) = connection.keys().chain(other.keys()).find(|key| connection.get(*key) != other.get(*key)) {
            return Err(SpringError::Ambiguous {
                file: file.to_owned(),
                key: key.clone(),
                profiles: names[*first..].join(", "),
            });
        }
    }
    Ok(agreed.map(|(first, _)| names[first]))
}
