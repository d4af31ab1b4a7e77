//! The proxy for a request to an issuer or to AWS, by curl's rules. `ureq` has other ones: it prefers `all_proxy`, and
//! knows no networks in `no_proxy`. Unlike curl, lagtop also tries `http_proxy` for HTTPS.

use std::time::Duration;

use hyper_util::client::proxy::matcher::Matcher;
use ureq::config::ConfigBuilder;
use ureq::http::Uri;
use ureq::tls::{RootCerts, TlsConfig, TlsProvider};
use ureq::typestate::AgentScope;
use ureq::{Agent, Error, Proxy, Timeout};

const VARIABLES: &[&str] = &["https_proxy", "HTTPS_PROXY", "all_proxy", "ALL_PROXY"];
/// curl does not use these for HTTPS. So they may be a machine's only way out, or be meant for other requests.
const OPTIONAL_VARIABLES: &[&str] = &["HTTP_PROXY", "http_proxy"];
/// An optional proxy that hangs must leave time for a direct request within a short `check --timeout`.
const OPTIONAL_CONNECT_TIMEOUT: Duration = Duration::from_secs(2);

/// The way that one attempt takes.
pub(super) struct Route {
    proxy: Option<Proxy>,
    /// Replaces the caller's own timeout.
    connect_timeout: Option<Duration>,
}

impl Route {
    const DIRECT: Self = Self { proxy: None, connect_timeout: None };

    fn through(proxy: Proxy) -> Self {
        Self { proxy: Some(proxy), connect_timeout: None }
    }

    /// An agent that takes this route and no other: a redirect could take a secret to another host. The body of a
    /// refusal has its reason, so no status is an error.
    pub(super) fn agent(self, roots: RootCerts, connect_timeout: Duration) -> ConfigBuilder<AgentScope> {
        let tls = TlsConfig::builder().provider(TlsProvider::NativeTls).root_certs(roots).build();
        let config = Agent::config_builder().tls_config(tls).http_status_as_error(false).max_redirects(0);
        config.proxy(self.proxy).timeout_connect(Some(self.connect_timeout.unwrap_or(connect_timeout)))
    }
}

/// The way to a URL in words, without the proxy's password. `None` if no proxy is involved.
pub(super) fn describe(url: &Uri) -> Option<String> {
    let through = |names| {
        let proxy = choose(url, names, |name| std::env::var(name).ok())?;
        Some(format!("through the proxy {}:{}", proxy.host(), proxy.port()))
    };
    through(VARIABLES).or_else(|| Some(format!("{}, or else directly", through(OPTIONAL_VARIABLES)?)))
}

/// Makes a request through the proxy for its URL. If that is `http_proxy` and it fails, the host is tried directly.
pub(super) fn send<T>(url: &Uri, request: impl Fn(Route) -> Result<T, Error>) -> Result<T, Error> {
    send_in_environment(url, |name| std::env::var(name).ok(), request)
}

fn send_in_environment<T>(
    url: &Uri,
    variable: impl Fn(&str) -> Option<String>,
    request: impl Fn(Route) -> Result<T, Error>,
) -> Result<T, Error> {
    if let Some(proxy) = choose(url, VARIABLES, &variable) {
        return request(Route::through(proxy));
    }
    let Some(proxy) = choose(url, OPTIONAL_VARIABLES, &variable) else { return request(Route::DIRECT) };
    let proxy_error =
        match request(Route { proxy: Some(proxy.clone()), connect_timeout: Some(OPTIONAL_CONNECT_TIMEOUT) }) {
            Ok(response) => return Ok(response),
            Err(error) => error,
        };
    match request(Route::DIRECT) {
        Err(Error::Io(_) | Error::Timeout(_) | Error::HostNotFound | Error::ConnectionFailed) => {}
        // The host was reached, so its answer or its certificate says more than the proxy's failure.
        outcome => return outcome,
    }
    // The proxy is the only way out. It may just have been slow.
    if matches!(proxy_error, Error::Timeout(Timeout::Connect)) {
        request(Route::through(proxy))
    } else {
        Err(proxy_error)
    }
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
    use std::cell::RefCell;

    use super::*;
    use crate::input::kafka::connecting::properties::parse;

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

    /// Each route that is tried, and the outcome. A proxy behaves as its host name says.
    fn attempts(url: &str, variables: &str, direct: fn() -> Result<(), Error>) -> String {
        let tried = RefCell::new(Vec::new());
        let request = |route: Route| {
            let host = route.proxy.as_ref().map_or("direct", Proxy::host);
            tried.borrow_mut().push(host.to_owned());
            match host {
                "direct" => direct(),
                "refuses" => Err(Error::ConnectProxyFailed("403".to_owned())),
                "slow" if route.connect_timeout.is_some() => Err(Error::Timeout(Timeout::Connect)),
                _ => Ok(()),
            }
        };
        let outcome = send_in_environment(&url.parse().unwrap(), |name| parse(variables).remove(name), request);
        format!("{}: {outcome:?}", tried.into_inner().join(" "))
    }

    #[test]
    fn http_proxy_comes_first_and_a_direct_request_second() {
        let (reachable, unreachable): (fn() -> _, fn() -> _) = (|| Ok(()), || Err(Error::HostNotFound));
        for (variables, direct, expected) in [
            ("http_proxy=works:1", reachable, "works: Ok(())"),
            ("HTTP_PROXY=works:1", unreachable, "works: Ok(())"),
            ("http_proxy=refuses:1", reachable, "refuses direct: Ok(())"),
            ("http_proxy=refuses:1", unreachable, r#"refuses direct: Err(ConnectProxyFailed("403"))"#),
            ("http_proxy=refuses:1", || Err(Error::Tls("untrusted")), r#"refuses direct: Err(Tls("untrusted"))"#),
            ("http_proxy=slow:1", reachable, "slow direct: Ok(())"),
            ("http_proxy=slow:1", unreachable, "slow direct slow: Ok(())"),
            ("http_proxy=works:1;https_proxy=refuses:1", reachable, r#"refuses: Err(ConnectProxyFailed("403"))"#),
            ("http_proxy=works:1;no_proxy=example", unreachable, "direct: Err(HostNotFound)"),
        ] {
            assert_eq!(attempts("https://sso.example", variables, direct), expected, "{variables}");
        }
        assert_eq!(attempts("http://sso.example", "http_proxy=works:1", unreachable), "direct: Err(HostNotFound)");
    }
}
