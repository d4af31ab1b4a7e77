//! Which profiles are active, and which documents apply with them.

use super::documents::{Document, Setting, canonical};
use super::environment::Environment;
use super::error::SpringError;

/// Real applications have a handful. It also limits how deep groups and expressions nest.
pub(super) const MAX_PROFILES: usize = 64;
const OPERATORS: [char; 5] = ['!', '&', '|', '(', ')'];
const ON_PLATFORM: &str = "spring.config.activate.oncloudplatform";

/// The profiles that a document is for: by the key since Spring Boot 2.4, or by the one before.
pub(super) fn condition(document: &Document) -> Option<&Setting> {
    ["spring.config.activate.onprofile", "spring.profiles"]
        .iter()
        .find_map(|key| document.get(*key))
        .filter(|it| !it.value.is_empty())
}

/// The profiles that the condition of a document mentions.
pub(super) fn named_by(document: &Document) -> impl Iterator<Item = &str> {
    condition(document).into_iter().flat_map(Setting::items).flat_map(tokens).filter(|it| !it.starts_with(OPERATORS))
}

/// The included profiles and the `chosen` ones, or else the default. The members of its group follow each.
pub(super) fn active(chosen: &[&str], base: &Environment<'_>, file: &str) -> Result<Vec<String>, SpringError> {
    let list = |name: &str| -> Result<Vec<String>, SpringError> {
        Ok(base.get(name)?.iter().flat_map(Setting::items).map(str::to_owned).collect())
    };
    let mut pending = Vec::new();
    // Unlike other lists, those of all sources add up.
    let of_documents = base.documents.iter().rev().filter_map(|it| it.get("spring.profiles.include"));
    for included in base.variable("spring.profiles.include").iter().chain(of_documents) {
        pending.extend(base.resolve(included)?.items().map(str::to_owned));
    }
    pending.extend(chosen.iter().copied().map(str::to_owned));
    if pending.is_empty() {
        pending = Some(list("spring.profiles.default")?)
            .filter(|it| !it.is_empty())
            .unwrap_or_else(|| vec!["default".to_owned()]);
    }
    pending.reverse();
    let mut active = Vec::new();
    while let Some(profile) = pending.pop() {
        // The name becomes a part of a path.
        if !profile.chars().all(|c| c.is_alphanumeric() || "-_.+@".contains(c)) {
            return Err(SpringError::Malformed {
                origin: file.to_owned(),
                cause: "an active profile's name may only have letters, digits and -_.+@",
            });
        }
        if !active.contains(&profile) {
            pending.extend(list(&format!("spring.profiles.group.{profile}"))?.into_iter().rev());
            active.push(profile);
        }
        if active.len() + pending.len() > MAX_PROFILES {
            return Err(SpringError::Limit { origin: file.to_owned(), limit: MAX_PROFILES, what: "active profiles" });
        }
    }
    Ok(active)
}

/// Whether a document is for the platform that lagtop runs on, which Spring tells by a variable.
pub(super) fn is_for_platform(document: &Document, base: &Environment<'_>) -> bool {
    const SIGNS: [(&str, &str); 5] = [
        ("cloudfoundry", "VCAP_APPLICATION"),
        ("heroku", "DYNO"),
        ("nomad", "NOMAD_ALLOC_ID"),
        ("kubernetes", "KUBERNETES_SERVICE_HOST"),
        ("azureappservice", "WEBSITE_SITE_NAME"),
    ];
    document.get(ON_PLATFORM).is_none_or(|wanted| {
        let detected =
            SIGNS.iter().find(|(_, variable)| (base.variables)(variable).is_some()).map_or("none", |(name, _)| name);
        let forced = base.raw("spring.main.cloud-platform");
        canonical(&wanted.value) == canonical(forced.as_ref().map_or(detected, |it| &it.value))
    })
}

/// Whether a document applies: its condition is a list of expressions such as `prod & !(eu | us)`.
pub(super) fn is_for_profiles(document: &Document, active: &[String]) -> Result<bool, SpringError> {
    let Some(condition) = condition(document) else { return Ok(true) };
    condition.items().try_fold(false, |any, item| {
        let tokens: Vec<&str> = tokens(item).collect();
        match (tokens.len() <= MAX_PROFILES && !item.contains("${")).then(|| expression(&tokens, active)).flatten() {
            Some((matches, [])) => Ok(any || matches),
            _ => Err(condition.malformed("write on-profile as prod & !(eu | us), with at most 64 names and signs")),
        }
    })
}

fn tokens(expression: &str) -> impl Iterator<Item = &str> {
    let parts =
        expression.split_inclusive(OPERATORS).map(|part| part.split_at(part.find(OPERATORS).unwrap_or(part.len())));
    parts.flat_map(|(name, operator)| [name.trim(), operator]).filter(|token| !token.is_empty())
}

/// A value, and the tokens after it.
type Parsed<'a> = Option<(bool, &'a [&'a str])>;

/// Operands that one kind of operator joins. Spring has no precedence between `&` and `|`.
fn expression<'a>(tokens: &'a [&'a str], active: &[String]) -> Parsed<'a> {
    let (mut value, mut rest) = operand(tokens, active)?;
    let first = rest.first();
    while let [operator @ ("&" | "|"), after @ ..] = rest
        && Some(operator) == first
    {
        let (next, after) = operand(after, active)?;
        (value, rest) = (if *operator == "&" { value && next } else { value || next }, after);
    }
    Some((value, rest))
}

fn operand<'a>(tokens: &'a [&'a str], active: &[String]) -> Parsed<'a> {
    match tokens {
        ["!", rest @ ..] => operand(rest, active).map(|(value, rest)| (!value, rest)),
        ["(", rest @ ..] => {
            expression(rest, active).and_then(|(value, rest)| Some((value, rest.strip_prefix(&[")"])?)))
        }
        [name, rest @ ..] if !name.starts_with(OPERATORS) => Some((active.iter().any(|it| it == name), rest)),
        _ => None,
    }
}
