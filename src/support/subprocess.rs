//! The one way to start another program. It gets no environment variable with a secret, and no descriptor besides the
//! standard three. The environment belongs to the whole process, and so does the list of its secrets: the command of one
//! cluster must not get the password of another.

use std::collections::BTreeMap;
use std::ffi::{OsStr, OsString};
use std::path::Path;
use std::process::Command;
use std::sync::{Mutex, PoisonError};

/// These say who and where the user is. A secret may be built from them, as in `username="${USER}"`, but none is one.
const OF_SESSION: [&str; 9] =
    ["HOME", "USER", "LOGNAME", "PATH", "PWD", "KUBECONFIG", "AWS_PROFILE", "AWS_REGION", "AWS_DEFAULT_REGION"];
/// A login to Amazon MSK reads these, although no setting names them.
const OF_AWS_LOGIN: [&str; 3] = ["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN"];
/// A shorter password, such as `kafka`, is a part of many values by chance.
const MIN_BYTES_OF_EMBEDDED_SECRET: usize = 8;

static SECRETS: Mutex<Secrets> = Mutex::new(Secrets(BTreeMap::new()));

/// What a program is started for.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Purpose<'a> {
    /// It takes no part in a login: an action, a lookup of names, or tmux.
    Tool,
    /// A collector, or a command that gets credentials. It keeps the variables that these command lines name.
    Login(&'a [&'a str]),
}

/// Why a variable counts as a secret.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Evidence {
    /// A setting takes a secret from it.
    Named,
    /// Its value has a secret in it. It may be another login's own, as `SSHPASS` is with one password for everything.
    Copy,
}

#[derive(Debug, Default)]
struct Secrets(BTreeMap<OsString, Evidence>);

impl Secrets {
    fn add(&mut self, name: OsString, value: &OsStr, evidence: Evidence) {
        if OF_SESSION.iter().any(|known| name == *known) || is_location(value) {
            return;
        }
        if self.0.get(&name) != Some(&Evidence::Named) {
            self.0.insert(name, evidence);
        }
    }

    fn withheld(&self, purpose: Purpose<'_>) -> impl Iterator<Item = &OsString> {
        let is_kept = move |name: &OsString, evidence: Evidence| {
            let Purpose::Login(commands) = purpose else { return false };
            let words = commands.iter().flat_map(|command| command.split(|c: char| !c.is_alphanumeric() && c != '_'));
            evidence == Evidence::Copy || words.chain(OF_AWS_LOGIN).any(|word| name == word)
        };
        self.0.iter().filter(move |(name, evidence)| !is_kept(name, **evidence)).map(|(name, _)| name)
    }
}

/// Whether a value only says where a secret is: a file or a folder, or a URL without a login and a query.
fn is_location(value: &OsStr) -> bool {
    let is_url = |text: &str| text.starts_with("https://") || text.starts_with("http://");
    let path = Path::new(value);
    (path.is_absolute() && path.exists())
        || value.to_str().is_some_and(|text| is_url(text) && !text.contains(['@', '?']))
}

fn withhold_where(evidence: Evidence, is_secret: impl Fn(&str, &str) -> bool) {
    let mut secrets = SECRETS.lock().unwrap_or_else(PoisonError::into_inner);
    for (name, value) in std::env::vars_os() {
        if is_secret(&name.to_string_lossy(), &value.to_string_lossy()) {
            secrets.add(name, &value, evidence);
        }
    }
}

/// Keeps these variables from every program that is started from now on.
pub(crate) fn withhold_variables(names: &[String]) {
    withhold_where(Evidence::Named, |name, _| names.iter().any(|secret| secret == name));
}

/// The same for the variables that hold this secret, whatever their names are.
pub(crate) fn withhold_copies_of(secret: &str) {
    let may_be_embedded = secret.len() >= MIN_BYTES_OF_EMBEDDED_SECRET;
    withhold_where(Evidence::Copy, |_, value| if may_be_embedded { value.contains(secret) } else { value == secret });
}

/// A command for `program`, which is to be started at once.
pub(crate) fn command(program: impl AsRef<OsStr>, purpose: Purpose<'_>) -> Command {
    // A descriptor from the shell, such as that of `@/dev/fd/3`, would stay open in every child.
    close_fds::set_fds_cloexec_threadsafe(3, &[]);
    let mut command = Command::new(program);
    for name in SECRETS.lock().unwrap_or_else(PoisonError::into_inner).withheld(purpose) {
        command.env_remove(name);
    }
    command
}

#[cfg(test)]
mod tests {
    use std::os::fd::AsRawFd;

    use super::*;

    #[test]
    fn a_login_keeps_only_the_secrets_that_it_uses() {
        let mut secrets = Secrets::default();
        for (name, value, evidence) in [
            ("AWS_SESSION_TOKEN", "t", Evidence::Named),
            ("CLIENT_SECRET", "s", Evidence::Named),
            ("SECRET", "s", Evidence::Named),
            ("SECRET", "s", Evidence::Copy),
            ("SSHPASS", "s", Evidence::Copy),
            ("SIGNED_URL", "https://issuer/token?key=s", Evidence::Named),
            ("ISSUER", "https://issuer/token", Evidence::Named),
            ("KEY_FOLDER", "/dev", Evidence::Named),
            ("USER", "ann", Evidence::Named),
        ] {
            secrets.add(name.into(), value.as_ref(), evidence);
        }
        let withheld = |purpose| secrets.withheld(purpose).map(|name| name.to_str().unwrap()).collect::<Vec<_>>();
        assert_eq!(withheld(Purpose::Tool), ["AWS_SESSION_TOKEN", "CLIENT_SECRET", "SECRET", "SIGNED_URL", "SSHPASS"]);
        assert_eq!(withheld(Purpose::Login(&["curl -d \"s=$CLIENT_SECRET\""])), ["SECRET", "SIGNED_URL"]);
    }

    #[test]
    fn a_program_gets_no_further_descriptor() {
        // Like a descriptor from the shell, the result of `dup` is not closed by `exec`.
        let inherited = rustix::io::dup(tempfile::tempfile().unwrap()).unwrap();
        let script = format!("test -e /dev/fd/{}", inherited.as_raw_fd());
        assert_eq!(command("sh", Purpose::Tool).args(["-c", &script]).status().unwrap().code(), Some(1));
    }
}
