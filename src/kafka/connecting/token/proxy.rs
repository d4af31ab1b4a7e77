//! The proxy for a request to an issuer or to AWS, by curl's rules. `ureq` has other ones: it prefers `all_proxy`, uses
//! `http_proxy` for HTTPS, and knows no networks in `no_proxy`.

use hyper_util::client::proxy::matcher::Matcher;
use ureq::Proxy;
use ureq::http::Uri;

pub(super) fn for_url(url: &Uri) -> Option<Proxy> {
    choose(url, |name| std::env::var(name).ok())
}

/// Plain HTTP gets none. A proxy only tunnels TLS, but it would read a secret that is not encrypted.
fn choose(url: &Uri, variable: impl Fn(&str) -> Option<String>) -> Option<Proxy> {
    let first = |names: &[&str]| names.iter().find_map(|name| variable(name).filter(|value| !value.is_empty()));
    let proxy = first(&["https_proxy", "HTTPS_PROXY", "all_proxy", "ALL_PROXY"])?;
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
            let proxy = choose(&url.parse().unwrap(), |name| parse(variables).remove(name));
            assert_eq!(proxy.as_ref().map(Proxy::host), expected, "{url} {variables}");
        }
    }
}
