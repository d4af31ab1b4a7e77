//! What `reqsign` needs from this machine: files, commands, HTTP and hashes. Files and HTTP block the calling thread.

use std::fmt::Display;
use std::process::Stdio;
use std::time::Duration;

use bytes::Bytes;
use openssl::hash::MessageDigest;
use openssl::pkey::PKey;
use openssl::sign::Signer;
use reqsign_core::crypto::CryptoProvider;
use reqsign_core::{CommandExecute, CommandOutput, Context, Env, Error, FileRead, HttpSend, Result};
use ureq::http::{Request, Response};
use ureq::tls::RootCerts;

use crate::input::kafka::connecting::token::{COMMAND_TIMEOUT, proxy};
use crate::support::subprocess::{self, Purpose};

const SERVICE_TIMEOUT: Duration = Duration::from_secs(15);
/// The credential endpoints of an instance or a container answer at once, or are not there.
const LOCAL_TIMEOUT: Duration = Duration::from_secs(2);

#[derive(Debug)]
pub(super) struct Host;

impl Host {
    pub(super) fn context(environment: impl Env) -> Context {
        let context = Context::new().with_env(environment).with_crypto(Self);
        context.with_file_read(Self).with_command_execute(Self).with_http_send(Self)
    }
}

fn failed(error: impl Display) -> Error {
    Error::unexpected(error.to_string())
}

impl FileRead for Host {
    async fn file_read(&self, path: &str) -> Result<Vec<u8>> {
        std::fs::read(path).map_err(|error| failed(format!("{path}: {error}")).with_source(error))
    }
}

impl CommandExecute for Host {
    async fn command_execute(&self, program: &str, args: &[&str]) -> Result<CommandOutput> {
        let mut command = tokio::process::Command::from(subprocess::command(program, Purpose::Login(args)));
        // The collector's own input carries its orders.
        let output = command.args(args).stdin(Stdio::null()).kill_on_drop(true).output();
        let output = tokio::time::timeout(COMMAND_TIMEOUT, output).await.map_err(failed)?.map_err(failed)?;
        Ok(CommandOutput { status: output.status.code().unwrap_or(-1), stdout: output.stdout, stderr: output.stderr })
    }
}

impl HttpSend for Host {
    async fn http_send(&self, request: Request<Bytes>) -> Result<Response<Bytes>> {
        let timeout = if request.uri().scheme_str() == Some("https") { SERVICE_TIMEOUT } else { LOCAL_TIMEOUT };
        let config = proxy::agent(request.uri(), RootCerts::PlatformVerifier, timeout);
        let agent = config.timeout_global(Some(timeout)).build().new_agent();
        let response =
            if request.method() == "GET" { agent.run(request.map(drop)) } else { agent.run(request.map(Vec::from)) };
        let (head, mut body) = response.map_err(failed)?.into_parts();
        Ok(Response::from_parts(head, body.read_to_vec().map_err(failed)?.into()))
    }
}

impl CryptoProvider for Host {
    fn sha1(&self, input: &[u8]) -> Result<[u8; 20]> {
        Ok(openssl::sha::sha1(input))
    }

    fn sha256(&self, input: &[u8]) -> Result<[u8; 32]> {
        Ok(openssl::sha::sha256(input))
    }

    fn hmac_sha1(&self, key: &[u8], input: &[u8]) -> Result<[u8; 20]> {
        hmac(MessageDigest::sha1(), key, input)
    }

    fn hmac_sha256(&self, key: &[u8], input: &[u8]) -> Result<[u8; 32]> {
        hmac(MessageDigest::sha256(), key, input)
    }
}

fn hmac<const N: usize>(digest: MessageDigest, key: &[u8], input: &[u8]) -> Result<[u8; N]> {
    let mut code = [0; N];
    PKey::hmac(key).and_then(|key| Signer::new(digest, &key)?.sign_oneshot(&mut code, input)).map_err(failed)?;
    Ok(code)
}

#[cfg(test)]
mod tests {
    use std::io::{BufRead, BufReader, Write};

    use super::*;

    #[tokio::test]
    async fn an_http_error_reaches_the_caller_with_its_body() {
        for method in ["GET", "PUT"] {
            let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
            let request = Request::builder().method(method).uri(format!("http://{}/x", listener.local_addr().unwrap()));
            let server = std::thread::spawn(move || {
                let (mut client, _) = listener.accept().unwrap();
                let lines = BufReader::new(&client).lines().map_while(std::result::Result::ok);
                let head: Vec<String> = lines.take_while(|line| !line.is_empty()).collect();
                client.write_all(b"HTTP/1.1 403 Forbidden\r\ncontent-length: 2\r\n\r\nno").unwrap();
                head
            });
            let response = Host.http_send(request.body(Bytes::new()).unwrap()).await.unwrap();
            assert_eq!((response.status().as_u16(), &response.body()[..]), (403, &b"no"[..]));
            assert_eq!(server.join().unwrap()[0], format!("{method} /x HTTP/1.1"));
        }
    }
}
