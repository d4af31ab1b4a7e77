//! The configuration file: defaults for flags, thresholds for some groups, and profiles that say the same for one
//! cluster. Only the profile in use is read, so a mistake or an unset variable in another one does no harm.

mod document;
mod keys;
mod tables;
mod variables;

use std::collections::BTreeMap;
use std::fs::File;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use toml::de::DeTable;

use super::error::UsageError;
use super::property::{ClientFile, ConnectionLayer, Property, PropertyValue};
use super::secret_variables::SecretVariables;
use crate::model::name::safe;
use crate::model::nearest::did_you_mean;
use crate::support::text_file;
use document::{Document, Value, plain};
use keys::{BOOTSTRAP_SERVER, COMMAND_CONFIG};
use tables::Tables;

pub(super) use document::Arguments;
pub(super) use keys::{KEYS, Key, Kind};
pub(super) use variables::Environment;

/// A file with every key.
pub(super) const EXAMPLE: &str = include_str!("example.toml");

const MAX_FILE_BYTES: u64 = 1 << 20;

/// The file, with the profile in use over the rest.
#[derive(Debug, Default)]
pub(super) struct Config {
    /// By the name of each key of [`KEYS`] that the file has.
    pub arguments: BTreeMap<&'static str, Arguments>,
    /// The profile's connection, then that of the rest.
    pub connections: Vec<ConnectionLayer>,
    pub tables: Tables,
    pub provenance: Provenance,
}

/// Where the settings come from.
#[derive(Debug, Clone, Default)]
pub(super) struct Provenance {
    /// The configuration file, if there is one.
    pub path: Option<String>,
    /// The profile in use.
    pub profile: Option<String>,
    /// Its profiles, each with its servers or its client file, as written.
    pub profiles: BTreeMap<String, String>,
    /// Every setting except the servers and the properties.
    pub settings: Vec<Setting>,
    /// Values that are valid, but probably not what the user meant.
    pub warnings: Vec<String>,
    /// Whether the user left `--timeout` at its default.
    pub is_default_timeout: bool,
    /// Whether `--time-lag` and `--group` were both given as flags or variables.
    pub is_limit_for_groups: bool,
    /// Whether a flag, a variable or the file sets `assume-reset`.
    pub has_reset: bool,
    pub consumer_flags: ConsumerFlags,
    /// Those of the environment and of the whole file, also of the profiles that are not in use.
    pub secret_variables: SecretVariables,
}

/// A setting as it is written, without the values of variables.
#[derive(Debug, Clone)]
pub(super) struct Setting {
    pub key: String,
    pub value: toml::Value,
    pub origin: String,
}

impl Provenance {
    /// The flag, the variable or the line with which the user has set a key.
    pub(super) fn origin_of(&self, key: &str) -> Option<&str> {
        self.settings.iter().find(|it| it.key == key && it.origin != "default").map(|it| it.origin.as_str())
    }

    pub(super) fn set(&mut self, key: &str, value: toml::Value, origin: String) {
        self.settings.retain(|setting| setting.key != key);
        self.settings.push(Setting { key: key.to_owned(), value, origin });
    }
}

impl Config {
    /// Loads the file that the user named or, if there is none, the one in the usual place, which may be missing.
    pub(super) fn load(
        asked: Option<&Path>,
        profile: Option<&str>,
        environment: Environment<'_>,
    ) -> Result<Self, UsageError> {
        let variable = |name| environment(name).filter(|value| !value.is_empty()).map(PathBuf::from);
        let asked = asked.map(Path::to_owned).or_else(|| variable("LAGTOP_CONFIG"));
        let usual = || {
            // The XDG Base Directory Specification says to ignore relative paths here.
            let folder = variable("XDG_CONFIG_HOME").filter(|folder| folder.is_absolute());
            Some(folder.or_else(|| Some(variable("HOME")?.join(".config")))?.join("lagtop/config.toml"))
        };
        let is_optional = asked.is_none();
        let absent = || profile.map_or_else(|| Ok(Self::default()), |name| Err(Self::default().no_profile(name)));
        let Some(path) = asked.or_else(usual) else { return absent() };
        let text = File::open(&path).and_then(|file| text_file::read(file, MAX_FILE_BYTES));
        let path = safe(&path.to_string_lossy()).into_owned();
        match text {
            Ok(text) => Self::read(&Document { text: &text, path, environment }, profile),
            Err(error) if is_optional && matches!(error.kind(), ErrorKind::NotFound | ErrorKind::NotADirectory) => {
                absent()
            }
            Err(error) => Err(UsageError::Other(format!(
                "the configuration file {path} cannot be read: {error} (use /dev/null for no configuration)"
            ))),
        }
    }

    fn read(document: &Document<'_>, profile: Option<&str>) -> Result<Self, UsageError> {
        let root = document.parse()?;
        let mut config = Self::default();
        config.provenance.path = Some(document.path.clone());
        config.provenance.profile = profile.map(str::to_owned);
        config.add_section(document, &root)?;
        document.add_secret_variables(&root, &mut config.provenance.secret_variables);
        let no_table = |value| document.error(value, "profile: write a table: [profile.NAME]");
        let profiles =
            root.get("profile").map(|all| all.get_ref().as_table().ok_or_else(|| no_table(all))).transpose()?;
        for (name, value) in profiles.into_iter().flatten() {
            let section = value.get_ref().as_table().ok_or_else(|| no_table(value))?;
            document.add_secret_variables(section, &mut config.provenance.secret_variables);
            let places = [(section, BOOTSTRAP_SERVER), (section, COMMAND_CONFIG), (&root, BOOTSTRAP_SERVER)];
            let cluster = places.iter().find_map(|(table, key)| table.get(key.name)?.get_ref().as_str());
            config.provenance.profiles.insert(name.get_ref().to_string(), cluster.unwrap_or_default().to_owned());
            if profile == Some(name.get_ref()) {
                if let Some(nested) = section.get("profile") {
                    return Err(document.error(nested, "a profile cannot have profiles in it"));
                }
                config.add_section(document, section)?;
            }
        }
        match profile {
            Some(name) if !config.provenance.profiles.contains_key(name) => Err(config.no_profile(name)),
            _ => Ok(config),
        }
    }

    pub(super) fn no_profile(&self, name: &str) -> UsageError {
        let near = did_you_mean(name, self.provenance.profiles.keys().map(String::as_str));
        let path = self.provenance.path.as_deref().unwrap_or("the configuration file");
        UsageError::Other(format!(
            "there is no profile \"{}\" in {path}{near} (lagtop profiles lists them)",
            safe(name)
        ))
    }

    /// Adds the top of the file or a profile, over what was added before.
    fn add_section(&mut self, document: &Document<'_>, section: &DeTable<'_>) -> Result<(), UsageError> {
        for (key, value) in section {
            let name = key.get_ref().as_ref();
            if !top_level_keys().any(|known| known == name) {
                let known = top_level_keys().collect::<Vec<_>>().join("`, `");
                return Err(document.error(key, format!("unknown key `{name}`, expected one of `{known}`")));
            }
            if !["properties", "profile", BOOTSTRAP_SERVER.name].contains(&name) {
                self.add_value(document, name, value)?;
            }
        }
        self.tables = document.tables(section)?.over(std::mem::take(&mut self.tables));
        self.connections.insert(0, connection(document, section)?);
        Ok(())
    }

    fn add_value(&mut self, document: &Document<'_>, name: &str, value: &Value<'_>) -> Result<(), UsageError> {
        if let Some(key) = KEYS.iter().find(|key| key.name == name) {
            self.arguments.insert(key.name, document.arguments(key, value)?);
        } else if let Some(table) = value.get_ref().as_table() {
            return table
                .iter()
                .try_for_each(|(key, value)| self.add_value(document, &format!("{name}.{}", key.get_ref()), value));
        }
        self.provenance.set(name, plain(value), document.origin(value.span().start));
        Ok(())
    }
}

fn top_level_keys() -> impl Iterator<Item = &'static str> {
    let of_flags = KEYS.iter().map(|key| key.name).filter(|name| !name.contains('.'));
    [BOOTSTRAP_SERVER.name, COMMAND_CONFIG.name, "properties"]
        .into_iter()
        .chain(of_flags)
        .chain(Tables::NAMES)
        .chain(["profile"])
}

fn connection(document: &Document<'_>, section: &DeTable<'_>) -> Result<ConnectionLayer, UsageError> {
    let mut layer = ConnectionLayer::default();
    if let Some(written) = section.get(BOOTSTRAP_SERVER.name) {
        let value = match document.arguments(&BOOTSTRAP_SERVER, written)? {
            Arguments::Ready(servers) => PropertyValue::Literal(servers.concat().into()),
            Arguments::Unavailable(cause) => PropertyValue::Unavailable(cause),
        };
        let origin = document.origin(written.span().start);
        layer.servers = Some(Property { key: "bootstrap.servers".to_owned(), value, origin });
    }
    if let Some(written) = section.get(COMMAND_CONFIG.name) {
        match document.arguments(&COMMAND_CONFIG, written)? {
            Arguments::Ready(path) => layer.file = Some(ClientFile::Any(path.concat().into())),
            Arguments::Unavailable(cause) => layer.file_error = Some(cause),
        }
    }
    if let Some(properties) = section.get("properties") {
        document.add_properties("", properties, &mut layer)?;
    }
    Ok(layer)
}

#[cfg(test)]
pub(crate) fn assert_is_configuration(text: &str) {
    let read = Config::read(&Document { text, path: String::new(), environment: &|_| None }, None);
    assert!(read.is_ok(), "{text}: {:?}", read.err());
}

/// Which settings of consumers were given as flags or variables. Those override a consumer's own file.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct ConsumerFlags {
    pub reset: bool,
    pub isolation: bool,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_example_of_the_documentation_is_one_and_names_every_key() {
        let page = include_str!("../../../docs/reference/configuration.md");
        let example = page.split_once("```toml\n").unwrap().1.split_once("```").unwrap().0;
        assert_eq!(example, EXAMPLE);
        // Any value of this key turns its inference off, so a copy of the example must not set it.
        let example = &example.replace("# assume-reset", "assume-reset");
        let config = Config::read(&Document { text: example, path: "x".into(), environment: &|_| None }, Some("test"));
        assert_eq!(config.unwrap().arguments.len(), KEYS.len());
        for key in top_level_keys() {
            let heads = [format!("{key} = "), format!("[{key}]"), format!("[[{key}]]"), format!("[{key}.")];
            let named = |line: &str| heads.iter().any(|head| line.starts_with(head));
            assert!(example.lines().any(named), "the example lacks {key}");
        }
    }

    #[test]
    fn the_usual_place() {
        let folder = tempfile::tempdir().unwrap();
        let home = folder.path().to_owned();
        let keep = |variables: Vec<(&str, PathBuf)>| {
            let set = |name: &str| Some(variables.iter().find(|(known, _)| *known == name)?.1.clone().into());
            let seconds = |keep: &Setting| humantime::parse_duration(keep.value.as_str().unwrap()).unwrap().as_secs();
            Config::load(None, None, &set).map(|config| config.provenance.settings.first().map(seconds))
        };
        let write = |path: &str, text: &str| {
            let path = home.join(path);
            std::fs::create_dir_all(path.parent().unwrap()).unwrap();
            std::fs::write(path, text).unwrap();
        };
        assert_eq!(keep(vec![]).unwrap(), None);
        assert_eq!(keep(vec![("HOME", home.clone())]).unwrap(), None);
        write(".config/lagtop/config.toml", "keep = \"1m\"");
        write("xdg/lagtop/config.toml", "keep = \"2m\"");
        write("own.toml", "keep = \"3m\"");
        assert_eq!(keep(vec![("HOME", home.clone())]).unwrap(), Some(60));
        let xdg = |folder: PathBuf| vec![("HOME", home.clone()), ("XDG_CONFIG_HOME", folder)];
        assert_eq!(keep(xdg(home.join("xdg"))).unwrap(), Some(120));
        assert_eq!(keep(xdg(PathBuf::new())).unwrap(), Some(60));
        assert_eq!(keep(xdg("relative".into())).unwrap(), Some(60));
        assert_eq!(keep(xdg(home.join("own.toml"))).unwrap(), None, "a file is no folder");
        let named = |file: &str| [xdg(home.join("xdg")), vec![("LAGTOP_CONFIG", home.join(file))]].concat();
        assert_eq!(keep(named("own.toml")).unwrap(), Some(180));
        assert!(keep(named("none.toml")).unwrap_err().to_string().contains("none.toml"));
        write("xdg/lagtop/config.toml", "nonsense");
        assert!(keep(xdg(home.join("xdg"))).unwrap_err().to_string().contains("config.toml, line 1"));
    }
}
