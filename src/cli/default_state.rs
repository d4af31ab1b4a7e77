//! Where lagtop remembers a cluster if the user names no state file.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};

use xxhash_rust::xxh3::xxh3_64;

use super::config::Environment;
use crate::model::name::safe;
use crate::session::state_file::trouble_with_default_file;

/// The properties that say who logs in. Two logins may see different groups. None of these is a secret.
const LOGIN: [&str; 10] = [
    "security.protocol",
    "sasl.mechanism",
    "sasl.username",
    "sasl.kerberos.principal",
    "sasl.oauthbearer.client.id",
    "sasl.oauthbearer.token.command",
    "lagtop.token.file",
    "ssl.certificate.location",
    "ssl.certificate.pem",
    "ssl.keystore.location",
];

#[derive(Debug, Clone)]
pub(super) struct DefaultState {
    /// `None` without a home.
    folder: Option<PathBuf>,
    /// It is set only when lagtop connects, because a client's file may be a pipe.
    file_name: Arc<OnceLock<String>>,
}

impl DefaultState {
    pub(super) fn of(environment: Environment<'_>) -> Self {
        // The XDG Base Directory Specification says to ignore relative paths.
        let folder = |variable| environment(variable).map(PathBuf::from).filter(|folder| folder.is_absolute());
        let in_home = || Some(folder("HOME").filter(|home| home.is_dir())?.join(".local/state"));
        Self {
            folder: folder("XDG_STATE_HOME").or_else(in_home).map(|it| it.join("lagtop")),
            file_name: Arc::default(),
        }
    }

    /// Names the file. Cluster ids can repeat, so the addresses stand for the cluster, as seen from the `collector`.
    pub(super) fn name_after(&self, properties: &BTreeMap<String, String>, collector: Option<&str>) {
        let property = |key| properties.get(key).map_or("", |value| value.trim());
        let mut parts: Vec<&str> = property("bootstrap.servers").split(',').map(str::trim).collect();
        parts.sort_unstable();
        parts.extend(LOGIN.map(property).into_iter().chain(collector));
        self.file_name.get_or_init(|| format!("{:016x}.json", xxh3_64(parts.join("\0").as_bytes())));
    }

    pub(super) fn path(&self) -> Option<PathBuf> {
        Some(self.folder.as_deref()?.join(self.file_name.get()?))
    }

    /// The line of `doctor`.
    pub(super) fn describe(&self) -> String {
        let of_file = |path: &Path| {
            let trouble = trouble_with_default_file(path).map_or_default(|trouble| format!(": {trouble}"));
            safe(&format!("{}{trouble}", path.display())).into_owned()
        };
        let without_home = || "none, because there is no home: set XDG_STATE_HOME, or pass --state FILE".to_owned();
        self.path().as_deref().map_or_else(without_home, of_file)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn path(variables: &[(&str, &str)], properties: &[(&str, &str)]) -> Option<PathBuf> {
        let state = DefaultState::of(&|name| variables.iter().find(|it| it.0 == name).map(|it| it.1.into()));
        state.name_after(&properties.iter().map(|(key, value)| ((*key).into(), (*value).into())).collect(), None);
        state.path()
    }

    #[test]
    fn the_folder_follows_the_xdg_specification_and_no_home_is_created() {
        let folder = |variables: &[(&str, &str)]| Some(path(variables, &[])?.parent()?.to_str()?.to_owned());
        assert_eq!(folder(&[("XDG_STATE_HOME", "/state"), ("HOME", "/")]).unwrap(), "/state/lagtop");
        assert_eq!(folder(&[("XDG_STATE_HOME", "relative"), ("HOME", "/")]).unwrap(), "/.local/state/lagtop");
        assert_eq!([folder(&[("HOME", "/nowhere")]), folder(&[])], [None, None]);
    }

    #[test]
    fn the_name_depends_on_the_servers_and_the_user_but_not_on_the_password() {
        let of = |servers, user, password| {
            let properties = [("bootstrap.servers", servers), ("sasl.username", user), ("sasl.password", password)];
            path(&[("HOME", "/")], &properties).unwrap()
        };
        assert_eq!(of("a:1,b:1", "ops", "old"), of("b:1, a:1", "ops", "new"));
        assert_ne!(of("a:1", "ops", ""), of("a:1", "dev", ""));
        assert_ne!(of("a:1", "ops", ""), of("a:2", "ops", ""));
    }
}
