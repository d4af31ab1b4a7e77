//! A Spring Boot application's files, as the properties that its consumer gets.
//!
//! What could change the connection is read as Spring Boot 3.5 reads it, or refused by its name.

mod binding;
mod documents;
mod environment;
mod error;
mod profiles;
#[cfg(test)]
mod tests;
mod yaml;

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use binding::is_connection;
use documents::{Document, Files, Setting, has_spring_name, has_yaml_name, profile_of};
use environment::Environment;
use error::SpringError;
use profiles::MAX_PROFILES;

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

/// Reads the file at `path`, whose contents are `bytes`, with its siblings.
pub(super) fn read(path: &Path, bytes: &[u8], variables: Variables<'_>) -> Result<Application, SpringError> {
    let (file, mut files) = (path.display().to_string(), Files::new(path, bytes));
    files.check_bootstrap()?;
    let general = files.documents(None)?;
    let all = Environment { documents: general.iter().collect(), variables };
    let is_here = |document: &&Document| profiles::is_for_platform(document, &all);
    let general: Vec<&Document> = general.iter().filter(is_here).collect();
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
    let active = profiles::active(&chosen, &base, &file)?;
    let specific = active.iter().map(|profile| files.documents(Some(profile))).collect::<Result<Vec<_>, _>>()?;
    let environment =
        with_profiles(general.iter().copied().chain(specific.iter().flatten().filter(is_here)), &active, variables)?;
    check_late_profiles(&environment, &base)?;
    binding::check(&environment)?;

    let mut application = Application::default();
    for (key, setting) in binding::bind(&environment) {
        let setting = match binding::resolve(&key, &setting, &environment, files.folder()) {
            // A group id such as `${random.uuid}` must not keep lagtop from connecting.
            Err(_) if !is_connection(&key) => continue,
            resolved => resolved?,
        };
        application.origins.insert(key.clone(), setting.origin());
        application.entries.push(Entry { key, value: setting.value, line: setting.line.unwrap_or(0) });
    }

    let mut known = files.profiles();
    known.extend(general.iter().copied().flat_map(profiles::named_by).take(MAX_PROFILES).map(str::to_owned));
    let size = |of: &Environment<'_>| of.documents.iter().map(|document| document.len()).sum::<usize>();
    let has_effect = active.iter().any(|profile| known.contains(profile)) && size(&environment) > size(&base);
    let misses_all = !known.is_empty() && !has_effect;
    let profiles = Vec::from_iter(known).join(", ");
    if !application.entries.iter().any(|entry| is_connection(&entry.key)) {
        return Err(if misses_all {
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
    Ok(application)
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
fn check_late_profiles(environment: &Environment<'_>, base: &Environment<'_>) -> Result<(), SpringError> {
    let mut specific =
        environment.documents.iter().filter(|it| !base.documents.iter().any(|of_base| std::ptr::eq(**it, *of_base)));
    specific.find_map(|document| document.get("spring.profiles.include")).map_or(Ok(()), |setting| {
        Err(SpringError::Refused { origin: setting.origin(), what: "spring.profiles.include within a profile" })
    })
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
