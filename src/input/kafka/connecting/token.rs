//! Tokens for OAUTHBEARER: a fixed one, a file's, a command's, an OIDC issuer's, or that of MSK IAM. All clients of a
//! process share the newest.

#[cfg(feature = "msk-iam")]
mod msk;
mod oidc;
mod proxy;

use std::fs::File;
use std::io::{ErrorKind, Read};
use std::process::{Child, ExitStatus, Stdio};
use std::sync::{Arc, Mutex, Weak, mpsc};
use std::time::{Duration, Instant, SystemTime};

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use secrecy::{ExposeSecret, SecretString};
use serde_json::Value;

use super::connect_error::ConnectError;
use super::properties::{Properties, TOKEN, TOKEN_COMMAND, TOKEN_FILE};
use crate::input::kafka::lock;
use crate::model::{Name, Wall};
use crate::support::subprocess::{self, Purpose};
use crate::support::text_file;

/// The lifetime of a token that does not state one.
const DEFAULT_LIFETIME_MS: i64 = 300_000;
/// The shortest time between two runs of the command, and the same after a failure.
const MIN_REFRESH_MS: i64 = 1000;
const RETRY_MS: i64 = 5000;
/// A token in a file may be replaced long before it expires.
const FILE_REFRESH_MS: i64 = 5000;
const COMMAND_TIMEOUT: Duration = Duration::from_secs(30);
/// What means more to a shell than text, quotes and spaces.
const SHELL_SYNTAX: &[char] = &['|', '&', ';', '<', '>', '$', '`', '(', ')', '\n'];
const MAX_OUTPUT_BYTES: u64 = 64 << 10;
const MAX_FILE_BYTES: u64 = 1 << 20;

/// Why there is no token. The text never contains one.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(in crate::input::kafka) enum TokenError {
    #[error("set --token-command, or {TOKEN}: OAUTHBEARER needs a token")]
    NoSource,
    #[error("the token has expired")]
    Expired,
    #[error("this is no token: give the token alone, or JSON with access_token")]
    Malformed,
    #[error("the token file {path} cannot be read: {cause}")]
    Unreadable { path: Name, cause: Name },
    #[error("the token command cannot run: {0}")]
    NotStarted(Name),
    #[error("the token command did not end within {}s", COMMAND_TIMEOUT.as_secs())]
    TimedOut,
    #[error("the token command failed ({status}): {last_line}")]
    Failed { status: ExitStatus, last_line: Name },
    #[error("{endpoint} gives no token: {cause}")]
    Issuer { endpoint: Name, cause: oidc::GrantError },
    #[cfg(feature = "msk-iam")]
    #[error("AWS credentials for MSK IAM: {0}")]
    Aws(Name),
}

impl TokenError {
    pub(in crate::input::kafka) fn remedy(&self) -> &'static str {
        match self {
            Self::Expired => "check --token-command or the token, and this machine's clock",
            Self::Issuer { cause, .. } => cause.remedy(),
            #[cfg(feature = "msk-iam")]
            Self::Aws(_) => "check AWS_PROFILE or awsProfileName, and that `aws sts get-caller-identity` works",
            _ => "check --token-command, or the token",
        }
    }
}

/// The remedy if a broker refuses a token of MSK IAM.
pub(crate) const CHECK_IAM_POLICY: &str =
    "check that the IAM policy allows kafka-cluster:Connect on the cluster, and that the region is right";

#[derive(Debug, Clone)]
pub(in crate::input::kafka) struct Token {
    pub text: SecretString,
    pub principal: String,
    pub expires_at: Wall,
}

impl PartialEq for Token {
    fn eq(&self, other: &Self) -> bool {
        (self.text.expose_secret(), self.expires_at) == (other.text.expose_secret(), other.expires_at)
    }
}

#[derive(PartialEq, Eq)]
enum Source {
    Missing,
    Fixed(String),
    File(String),
    Command(String),
    Issuer(Box<oidc::TokenRequest>),
    #[cfg(feature = "msk-iam")]
    MskIam(msk::MskIam),
}

/// A source of tokens, and its newest result.
pub(in crate::input::kafka) struct Tokens {
    source: Source,
    cached: Mutex<Option<Cached>>,
}

struct Cached {
    token: Result<Token, TokenError>,
    refresh_at: Wall,
}

impl Tokens {
    /// The one instance for the source in these properties.
    pub(in crate::input::kafka) fn shared(properties: Properties<'_>) -> Result<Arc<Self>, ConnectError> {
        static INSTANCES: Mutex<Vec<Weak<Tokens>>> = Mutex::new(Vec::new());
        let source = match (properties.get(TOKEN), properties.get(TOKEN_COMMAND)) {
            (Some(token), _) => match properties.get(TOKEN_FILE) {
                Some(path) => Source::File(path.to_owned()),
                None => Source::Fixed(token.to_owned()),
            },
            (None, Some(command)) => Source::Command(command.to_owned()),
            (None, None) if properties.uses_msk_iam() => msk_source(properties)?,
            (None, None) => oidc::TokenRequest::of(properties)?.map(Box::new).map_or(Source::Missing, Source::Issuer),
        };
        let mut instances = lock(&INSTANCES);
        instances.retain(|tokens| tokens.strong_count() > 0);
        let known = instances.iter().filter_map(Weak::upgrade).find(|tokens| tokens.source == source);
        Ok(known.unwrap_or_else(|| {
            // The token that a file had at the start stays in use if the file is gone.
            let first = properties.get(TOKEN).map(|text| parse(text, Wall::from(SystemTime::now())));
            let cached = Mutex::new(first.map(|token| Cached { token, refresh_at: Wall(i64::MIN) }));
            let tokens = Arc::new(Self { source, cached });
            instances.push(Arc::downgrade(&tokens));
            tokens
        }))
    }

    /// A valid token. Blocks while it is refreshed, which happens after 80 % of its lifetime.
    pub(in crate::input::kafka) fn get(&self) -> Result<Token, TokenError> {
        self.get_by(|| Wall::from(SystemTime::now()))
    }

    /// The URL of the token endpoint, if the tokens are an OIDC issuer's.
    pub(in crate::input::kafka) fn endpoint(&self) -> Option<Name> {
        if let Source::Issuer(grant) = &self.source { Some(grant.endpoint()) } else { None }
    }

    /// Runs [`Self::get`] on a blocking thread.
    pub(in crate::input::kafka) async fn get_async(self: &Arc<Self>) -> Result<Token, TokenError> {
        let tokens = Arc::clone(self);
        let outcome = tokio::task::spawn_blocking(move || tokens.get()).await;
        outcome.map_err(|error| TokenError::NotStarted(error.to_string().into()))?
    }

    fn get_by(&self, clock: impl Fn() -> Wall) -> Result<Token, TokenError> {
        let mut cached = lock(&self.cached);
        if let Some(cached) = cached.as_ref().filter(|cached| clock() < cached.refresh_at) {
            return cached.token.clone();
        }
        let fetched = self.fetch(clock(), cached.is_none());
        let now = clock();
        let unexpired = |token: Token| if token.expires_at > now { Ok(token) } else { Err(TokenError::Expired) };
        let (pause, token) = match fetched.and_then(unexpired) {
            Ok(token) if matches!(self.source, Source::File(_)) => (FILE_REFRESH_MS, Ok(token)),
            Ok(token) => (((token.expires_at.0 - now.0) / 5 * 4).max(MIN_REFRESH_MS), Ok(token)),
            Err(error) => {
                tracing::warn!("no new OAUTHBEARER token: {error}");
                let previous = cached.take().and_then(|cached| cached.token.and_then(unexpired).ok());
                (RETRY_MS, previous.ok_or(error))
            }
        };
        let due = Wall(now.0.saturating_add(pause));
        let refresh_at = token.as_ref().map_or(due, |token| due.min(token.expires_at));
        cached.insert(Cached { token, refresh_at }).token.clone()
    }

    fn fetch(&self, now: Wall, is_first: bool) -> Result<Token, TokenError> {
        match &self.source {
            Source::Missing => Err(TokenError::NoSource),
            Source::Fixed(text) => parse(text, now),
            Source::File(path) => parse(&read(path)?, now),
            Source::Command(command) => parse(&run(command)?, now),
            Source::Issuer(grant) => {
                // Connections wait meanwhile. After the first token, the old one or the error serves them until the next attempt.
                let response = if is_first { grant.request_with_retries() } else { grant.request() };
                parse(&response.map_err(|cause| TokenError::Issuer { endpoint: grant.endpoint(), cause })?, now)
            }
            #[cfg(feature = "msk-iam")]
            Source::MskIam(iam) => iam.token(),
        }
    }
}

#[cfg(feature = "msk-iam")]
fn msk_source(properties: Properties<'_>) -> Result<Source, ConnectError> {
    msk::MskIam::new(properties).map(Source::MskIam)
}

#[cfg(not(feature = "msk-iam"))]
fn msk_source(_: Properties<'_>) -> Result<Source, ConnectError> {
    Err(ConnectError::client(
        "this lagtop has no MSK IAM login: build it with `--features msk-iam`, or use --token-command (docs/connect.md)",
    ))
}

/// Reads a token, or JSON with one in it, as token endpoints answer.
fn parse(text: &str, now: Wall) -> Result<Token, TokenError> {
    let text = text.trim();
    let json: Option<Value> = serde_json::from_str(text).ok().filter(Value::is_object);
    let field = |names: &[&str]| names.iter().find_map(|name| json.as_ref()?.get(name));
    let of_json = field(&["access_token", "accessToken", "token"]).and_then(Value::as_str);
    let token = if json.is_some() { of_json.unwrap_or_default() } else { text };
    if token.is_empty() || token.contains(|c: char| c.is_whitespace() || c.is_control()) {
        return Err(TokenError::Malformed);
    }
    let claims = token.split('.').nth(1).and_then(|part| URL_SAFE_NO_PAD.decode(part.trim_end_matches('=')).ok());
    let claims: Value = claims.and_then(|claims| serde_json::from_slice(&claims).ok()).unwrap_or_default();
    let millis = |seconds: &Value| seconds.as_f64().map(|seconds| (seconds * 1000.0) as i64);
    let lifetime = field(&["expires_in", "expiresIn"]).and_then(millis).unwrap_or(DEFAULT_LIFETIME_MS);
    Ok(Token {
        text: token.into(),
        principal: claims["sub"].as_str().unwrap_or("lagtop").to_owned(),
        expires_at: Wall(millis(&claims["exp"]).unwrap_or(now.0.saturating_add(lifetime))),
    })
}

fn read(path: &str) -> Result<String, TokenError> {
    let text = File::open(path).and_then(|file| text_file::read(file, MAX_FILE_BYTES));
    text.map_err(|cause| TokenError::Unreadable { path: path.into(), cause: cause.to_string().into() })
}

/// Starts the command in a shell. The container image has none, and there a program with plain arguments runs by itself.
fn spawn(command: &str, shell: &str) -> Result<Child, TokenError> {
    let start = |program: &str, arguments: &[String]| {
        let mut process = subprocess::command(program, Purpose::Login(&[command]));
        process.args(arguments).stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn()
    };
    let not_started = |cause: String| TokenError::NotStarted(cause.into());
    match start(shell, &["-c".to_owned(), command.to_owned()]) {
        Err(error) if error.kind() == ErrorKind::NotFound => {
            let words = shlex::split(command).filter(|_| !command.contains(SHELL_SYNTAX)).unwrap_or_default();
            let Some((program, arguments)) = words.split_first() else {
                return Err(not_started(format!("it needs a shell, and there is no {shell}. Name one program")));
            };
            start(program, arguments).map_err(|error| not_started(format!("its program: {error}")))
        }
        started => started.map_err(|error| not_started(error.to_string())),
    }
}

/// What the command prints.
fn run(command: &str) -> Result<String, TokenError> {
    let mut child = spawn(command, "sh")?;
    let (out, err) = (drain(child.stdout.take()), drain(child.stderr.take()));
    let started = Instant::now();
    let time_left = || COMMAND_TIMEOUT.saturating_sub(started.elapsed());
    let status = loop {
        match child.try_wait() {
            Ok(Some(status)) => break status,
            Ok(None) if !time_left().is_zero() => std::thread::sleep(Duration::from_millis(20)),
            _ => {
                let _ = child.kill();
                let _ = child.wait();
                return Err(TokenError::TimedOut);
            }
        }
    };
    // A process that the command left behind may keep the pipes open.
    if status.success() {
        return out.recv_timeout(time_left()).map_err(|_| TokenError::TimedOut);
    }
    let stderr = err.recv_timeout(time_left()).unwrap_or_default();
    let last_line = stderr.lines().map(str::trim).rfind(|line| !line.is_empty()).unwrap_or("no message").into();
    Err(TokenError::Failed { status, last_line })
}

/// Reads a pipe to its end on another thread.
fn drain(pipe: Option<impl Read + Send + 'static>) -> mpsc::Receiver<String> {
    let (sender, receiver) = mpsc::channel();
    std::thread::spawn(move || {
        let mut text = Vec::new();
        let _ = pipe.map(|pipe| pipe.take(MAX_OUTPUT_BYTES).read_to_end(&mut text));
        let _ = sender.send(String::from_utf8_lossy(&text).into_owned());
    });
    receiver
}

#[cfg(test)]
mod tests {
    use super::*;

    fn of_command(command: &str) -> Arc<Tokens> {
        Tokens::shared(Properties(&[(TOKEN_COMMAND.to_owned(), command.to_owned())].into())).unwrap()
    }

    #[test]
    fn without_a_shell_a_simple_command_runs_and_another_says_what_is_missing() {
        let start = |command: &str| spawn(command, "no-such-shell");
        assert_eq!(start("echo 'a  b'").unwrap().wait_with_output().unwrap().stdout, b"a  b\n");
        assert!(start("echo $TOKEN | cut -c1").unwrap_err().to_string().contains("it needs a shell"));
        assert!(start("no-such-program").unwrap_err().to_string().contains("its program: No such file"));
    }

    #[test]
    fn tokens_are_read_in_each_form() {
        let claims = URL_SAFE_NO_PAD.encode(r#"{"sub":"ann","exp":1700000000}"#);
        let jwt = format!("e30.{claims}.x");
        let read = |text: &str| {
            let token = parse(text, Wall(1000))?;
            Ok((token.text.expose_secret().to_owned(), token.principal, token.expires_at.0))
        };
        assert_eq!(read(&format!("{jwt}\n")), Ok((jwt.clone(), "ann".to_owned(), 1_700_000_000_000)));
        let opaque = |until| Ok(("abc".to_owned(), "lagtop".to_owned(), until));
        assert_eq!(read("abc"), opaque(301_000));
        assert_eq!(read(r#"{"access_token":"abc","expires_in":60}"#), opaque(61_000));
        for bad in ["", "two words", r#"{"error":"hunter2"}"#] {
            assert_eq!(read(bad), Err(TokenError::Malformed), "{bad}");
        }
    }

    #[test]
    fn a_file_is_read_again() {
        let file = tempfile::NamedTempFile::new().unwrap();
        let properties = [(TOKEN, "a"), (TOKEN_FILE, file.path().to_str().unwrap())];
        let start = Wall::from(SystemTime::now());
        let tokens = Tokens::shared(Properties(&properties.map(|(key, value)| (key.into(), value.into())).into()));
        let tokens = tokens.unwrap();
        let get = |seconds: i64| {
            tokens.get_by(|| Wall(start.0 + seconds * 1000)).map(|token| token.text.expose_secret().to_owned())
        };
        assert_eq!(get(0).unwrap(), "a", "the file is empty while it is written");
        std::fs::write(&file, "\u{feff}b\r\n").unwrap();
        assert_eq!(get(5).unwrap(), "b");
        std::fs::write(&file, "c").unwrap();
        assert_eq!(get(10).unwrap(), "c");
        drop(file);
        assert_eq!(get(15).unwrap(), "c");
        assert!(matches!(get(310), Err(TokenError::Unreadable { .. })));
    }

    #[test]
    fn a_failed_command_gives_its_last_words() {
        let error = of_command("echo first >&2; echo 'no credentials' >&2; exit 3").get().unwrap_err().to_string();
        assert!(error.contains("exit status: 3") && error.ends_with("no credentials"), "{error}");
        assert_eq!(of_command("").get().unwrap_err(), TokenError::NoSource);
    }

    #[test]
    fn all_clients_share_one_refresh_at_four_fifths_of_the_lifetime() {
        let file = tempfile::NamedTempFile::new().unwrap();
        let command = format!("cat {}", file.path().display());
        let (one, other) = (of_command(&command), of_command(&command));
        let get = |tokens: &Tokens, printed: &str, seconds: i64| {
            std::fs::write(&file, printed).unwrap();
            tokens.get_by(|| Wall(seconds * 1000)).map(|token| token.text.expose_secret().to_owned())
        };
        assert_eq!(get(&one, "a", 0).unwrap(), "a");
        assert_eq!(get(&other, "b", 239).unwrap(), "a");
        assert_eq!(get(&other, "b", 240).unwrap(), "b");
        assert_eq!(get(&one, "c", 241).unwrap(), "b");
        assert_eq!(get(&one, "", 539).unwrap(), "b", "a failed refresh keeps a valid token");
        assert_eq!(get(&one, "", 540), Err(TokenError::Malformed));
        assert_eq!(get(&one, "d", 545).unwrap(), "d");
    }
}
