//! Kafka's config providers (KIP-297, KIP-632, KIP-887): `${file:PATH:KEY}`, `${dir:PATH:FILE}` and `${env:NAME}`.

use std::collections::BTreeMap;
use std::fs::File;
use std::io;
use std::path::Path;

use thiserror::Error;

use super::java_properties::{self, Entry};
use super::syntax::{MAX_FILE_BYTES, Variables, replace_placeholders};
use crate::support::text_file;

#[derive(Debug, Error)]
pub(super) enum ProviderError {
    #[error("the config provider {0} is Java code: write the value itself, or use -X KEY=@FILE or KEY=env:NAME")]
    Custom(String),
    #[error("{path} cannot be read: {cause}")]
    Unreadable { path: String, cause: io::Error },
    #[error("${{{0}}} has no value")]
    Missing(String),
    #[error("${{{0}}} is outside the provider's allowed.paths or allowlist.pattern")]
    NotAllowed(String),
}

pub(super) struct Providers<'a> {
    /// `config.providers` and the properties below it.
    settings: BTreeMap<String, String>,
    variables: Variables<'a>,
}

impl<'a> Providers<'a> {
    /// Takes the providers' own properties out of `entries`.
    pub(super) fn extract(entries: &mut Vec<Entry>, variables: Variables<'a>) -> Self {
        let own = entries.extract_if(.., |entry| entry.key.starts_with("config.providers"));
        Self { settings: own.map(|entry| (entry.key, entry.value.trim().to_owned())).collect(), variables }
    }

    /// Replaces the references to declared providers. Anything else is text.
    pub(super) fn resolve(&self, text: &str) -> Result<String, ProviderError> {
        replace_placeholders(text, |reference| {
            let mut declared = self.settings.get("config.providers").into_iter().flat_map(|names| names.split(','));
            let parts = reference.split_once(':').filter(|(name, _)| declared.any(|known| known.trim() == *name));
            parts.map(|(provider, location)| self.look_up(provider, location)).transpose()
        })
    }

    fn look_up(&self, provider: &str, location: &str) -> Result<String, ProviderError> {
        let reference = format!("{provider}:{location}");
        let setting = |name: &str| self.settings.get(&format!("config.providers.{provider}.{name}"));
        let (path, key) = location.split_once(':').unwrap_or(("", location));
        let read = |path: &Path| {
            let unreadable = |cause| ProviderError::Unreadable { path: path.display().to_string(), cause };
            let real = path.canonicalize().map_err(unreadable)?;
            let contains =
                |allowed: &str| Path::new(allowed.trim()).canonicalize().is_ok_and(|root| real.starts_with(root));
            if setting("param.allowed.paths").is_some_and(|all| !all.is_empty() && !all.split(',').any(contains)) {
                return Err(ProviderError::NotAllowed(reference.clone()));
            }
            File::open(&real).and_then(|file| text_file::read(file, MAX_FILE_BYTES)).map_err(unreadable)
        };
        let value = match setting("class").and_then(|class| class.rsplit('.').next()) {
            Some("FileConfigProvider") => {
                let entries = java_properties::read_text(&read(Path::new(path))?).unwrap_or_default();
                entries.into_iter().rfind(|entry| entry.key == key).map(|entry| entry.value)
            }
            Some("DirectoryConfigProvider") => Some(read(&Path::new(path).join(key))?),
            Some("EnvVarConfigProvider") => {
                let pattern = setting("param.allowlist.pattern").map_or(".*", String::as_str);
                let allowlist = regex::bytes::Regex::new(&format!("(?-u)^(?:{pattern})$"));
                if !allowlist.is_ok_and(|allowlist| allowlist.is_match(key.as_bytes())) {
                    return Err(ProviderError::NotAllowed(reference));
                }
                (self.variables)(key)
            }
            _ => return Err(ProviderError::Custom(provider.to_owned())),
        };
        value.ok_or(ProviderError::Missing(reference))
    }
}
