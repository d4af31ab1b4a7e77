//! The proxy for a request to an issuer or to AWS, by curl's rules. `ureq` has other ones: it prefers `all_proxy`, and
//! knows no networks in `no_proxy`. Unlike curl, lagtop uses `http_proxy` for HTTPS if no other proxy is set.

use std::time::Duration;

use hyper_util::client::proxy::matcher::Matcher;
use ureq::config::ConfigBuilder;
use ureq::http::Uri;
use ureq::tls::{RootCerts, TlsConfig, TlsProvider};
use ureq::typestate::AgentScope;
use ureq::{Agent, Proxy};

/// The first of these that is set names the proxy.
const VARIABLES: &[&str] = &["https_proxy", "HTTPS_PROXY", "all_proxy", "ALL_PROXY", "HTTP_PROXY", "http_proxy"];

/// An agent for this URL and no other: a redirect could take a secret to another host. The body of a refusal has its
/// reason, so no status is an error.
pub(super) fn agent(url: &Uri, roots: RootCerts, connect_timeout: Duration) -> ConfigBuilder<AgentScope> {
    let tls = TlsConfig::builder().provider(TlsProvider::NativeTls).root_certs(roots).build();
    let config = Agent::config_builder().tls_config(tls).http_status_as_error(false).max_redirects(0);
    config.proxy(choose(url, |name| std::env::var(name).ok())).timeout_connect(Some(connect_timeout))
}

/// The way to a URL in words, without the proxy's password. `None` if no proxy is involved.
pub(super) fn describe(url: &Uri) -> Option<String> {
    let proxy = choose(url, |name| std::env::var(name).ok())?;
    Some(format!("through the proxy {}:{}", proxy.host(), proxy.port()))
}

/// Plain HTTP gets none. A proxy only tunnels TLS, but it would read a secret that is not encrypted.
fn choose(url: &Uri, variable: impl Fn(&str) -> Option<String>) -> Option<Proxy> {
    let first = |names: &[&str]| names.iter().find_map(|name| variable(name).filter(|value| !value.is_empty()));
    let proxy = first(VARIABLES)?;
    let exceptions = first(&["no_proxy", "NO_PROXY"]).unwrap_or_default();
    // The matcher applies `*` to names, but not to addresses.
    let is_used =
        exceptions != "*" && Matcher::builder().https(&proxy).no(exceptions).build_lossy().intercept(url).is_some();
    Proxy::new(&proxy).ok().filter(|_| is_used)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::input::kafka::connecting::properties::parse;

    #[test]
    fn the_variables_mean_what_they_mean_to_curl() {
        for (url, variables, expected) in [
            ("https://sso.example", "ALL_PROXY=a:1;HTTPS_PROXY=b:1;https_proxy=http://u:p@c:1", Some("c")),
            ("https://sso.example", "all_proxy=socks5h://a:1;https_proxy=", Some("a")),
            ("https://sso.example", "https_proxy=a:1;no_proxy=other, example", None),
            ("https://sso.example", "https_proxy=a:1;no_proxy=ample", Some("a")),
            ("https://10.1.2.3", "https_proxy=a:1;NO_PROXY=10.0.0.0/8", None),
            ("https://10.1.2.3", "https_proxy=a:1;no_proxy=*", None),
            ("http://sso.example", "all_proxy=a:1", None),
        ] {
            let proxy = choose(&url.parse().unwrap(), |name| parse(variables).remove(name));
            assert_eq!(proxy.as_ref().map(Proxy::host), expected, "{url} {variables}");
        }
    }

    #[test]
    fn http_proxy_counts_if_no_other_proxy_is_set() {
        for (url, variables, expected) in [
            ("https://sso.example", "http_proxy=a:1", Some("a")),
            ("https://sso.example", "HTTP_PROXY=a:1", Some("a")),
            ("https://sso.example", "http_proxy=a:1;ALL_PROXY=b:1", Some("b")),
            ("https://sso.example", "http_proxy=a:1;no_proxy=example", None),
            ("http://sso.example", "http_proxy=a:1", None),
        ] {
            let proxy = choose(&url.parse().unwrap(), |name| parse(variables).remove(name));
            assert_eq!(proxy.as_ref().map(Proxy::host), expected, "{url} {variables}");
        }
    }
}
