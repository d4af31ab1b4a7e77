//! The proxy for a request to an issuer or to AWS, by curl's rules. `ureq` has other ones: it prefers `all_proxy`, uses
//! `http_proxy` for HTTPS, and knows no networks in `no_proxy`.

use hyper_util::client::proxy::matcher::Matcher;
use ureq::config::ConfigBuilder;
use ureq::http::Uri;
use ureq::tls::{RootCerts, TlsConfig, TlsProvider};
use ureq::typestate::AgentScope;
use ureq::{Agent, Error, Proxy};

const VARIABLES: &[&str] = &["https_proxy", "HTTPS_PROXY", "all_proxy", "ALL_PROXY"];
/// curl does not use these for HTTPS. A released lagtop does, so a machine may have no other way out.
const FALLBACK_VARIABLES: &[&str] = &["HTTP_PROXY", "http_proxy"];

pub(super) fn for_url(url: &Uri) -> Option<Proxy> {
    choose(url, VARIABLES, |name| std::env::var(name).ok())
}

/// An agent that goes through this proxy and nowhere else: a redirect could take a secret to another host. The body of
/// a refusal has its reason, so no status is an error.
pub(super) fn agent(proxy: Option<Proxy>, roots: RootCerts) -> ConfigBuilder<AgentScope> {
    let tls = TlsConfig::builder().provider(TlsProvider::NativeTls).root_certs(roots).build();
    Agent::config_builder().tls_config(tls).http_status_as_error(false).max_redirects(0).proxy(proxy)
}

/// Makes a request with the proxy for its URL. If it has none and its host cannot be reached, `http_proxy` is tried.
pub(super) fn send<T>(url: &Uri, request: impl Fn(Option<Proxy>) -> Result<T, Error>) -> Result<T, Error> {
    send_in_environment(url, |name| std::env::var(name).ok(), request)
}

fn send_in_environment<T>(
    url: &Uri,
    variable: impl Fn(&str) -> Option<String>,
    request: impl Fn(Option<Proxy>) -> Result<T, Error>,
) -> Result<T, Error> {
    if let Some(proxy) = choose(url, VARIABLES, &variable) {
        return request(Some(proxy));
    }
    request(None).or_else(|error| {
        let is_unreachable =
            matches!(error, Error::Io(_) | Error::Timeout(_) | Error::HostNotFound | Error::ConnectionFailed);
        let fallback = choose(url, FALLBACK_VARIABLES, &variable).filter(|_| is_unreachable);
        // The first error is the one to report: it is about the route that `doctor` names.
        fallback.and_then(|proxy| request(Some(proxy)).ok()).ok_or(error)
    })
}

/// Plain HTTP gets none. A proxy only tunnels TLS, but it would read a secret that is not encrypted.
fn choose(url: &Uri, names: &[&str], variable: impl Fn(&str) -> Option<String>) -> Option<Proxy> {
    let first = |names: &[&str]| names.iter().find_map(|name| variable(name).filter(|value| !value.is_empty()));
    let proxy = first(names)?;
    let exceptions = first(&["no_proxy", "NO_PROXY"]).unwrap_or_default();
    // The matcher applies `*` to names, but not to addresses.
    let is_used = exceptions != "*" && Matcher::builder().https(&proxy).no(exceptions).build().intercept(url).is_some();
    Proxy::new(&proxy).ok().filter(|_| is_used)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kafka::connecting::properties::parse;

    #[test]
    fn the_variables_mean_what_they_mean_to_curl() {
        for (url, variables, expected) in [
            ("https://sso.example", "ALL_PROXY=a:1;HTTPS_PROXY=b:1;https_proxy=http://u:p@c:1", Some("c")),
            ("https://sso.example", "all_proxy=socks5h://a:1;https_proxy=", Some("a")),
            ("https://sso.example", "http_proxy=a:1", None),
            ("https://sso.example", "https_proxy=a:1;no_proxy=other, example", None),
            ("https://sso.example", "https_proxy=a:1;no_proxy=ample", Some("a")),
            ("https://10.1.2.3", "https_proxy=a:1;NO_PROXY=10.0.0.0/8", None),
            ("https://10.1.2.3", "https_proxy=a:1;no_proxy=*", None),
            ("http://sso.example", "all_proxy=a:1", None),
        ] {
            let proxy = choose(&url.parse().unwrap(), VARIABLES, |name| parse(variables).remove(name));
            assert_eq!(proxy.as_ref().map(Proxy::host), expected, "{url} {variables}");
        }
    }

    #[test]
    fn http_proxy_is_used_only_for_an_https_host_that_cannot_be_reached() {
        for (url, variables, is_reachable, expected) in [
            ("https://sso.example", "http_proxy=a:1", true, Some("direct")),
            ("https://sso.example", "http_proxy=a:1", false, Some("a")),
            ("https://sso.example", "http_proxy=a:1;https_proxy=b:1", false, Some("b")),
            ("https://sso.example", "http_proxy=a:1;no_proxy=example", false, None),
            ("http://sso.example", "http_proxy=a:1", false, None),
        ] {
            let request = |proxy: Option<Proxy>| match proxy {
                Some(proxy) => Ok(proxy.host().to_owned()),
                None if is_reachable => Ok("direct".to_owned()),
                None => Err(Error::HostNotFound),
            };
            let route = send_in_environment(&url.parse().unwrap(), |name| parse(variables).remove(name), request);
            assert_eq!(route.ok().as_deref(), expected, "{url} {variables}");
        }
    }
}
