//! The address at which the site is published.

use std::str::FromStr;

use anyhow::{Context, Result, ensure};
use percent_encoding::{AsciiSet, CONTROLS, utf8_percent_encode};

/// The characters that RFC 3986, section 3.3, does not allow in a path segment. `%` is allowed, so that existing escapes are kept.
const NOT_IN_SEGMENT: &AsciiSet = &CONTROLS
    .add(b' ')
    .add(b'"')
    .add(b'#')
    .add(b'/')
    .add(b'<')
    .add(b'>')
    .add(b'?')
    .add(b'[')
    .add(b'\\')
    .add(b']')
    .add(b'^')
    .add(b'`')
    .add(b'{')
    .add(b'|')
    .add(b'}');

/// The absolute URL of the site's directory. It is ASCII and ends with a slash.
#[derive(Clone, Debug)]
pub struct BaseUrl(String);

impl BaseUrl {
    /// Returns the URL as text.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl FromStr for BaseUrl {
    type Err = anyhow::Error;

    fn from_str(url: &str) -> Result<Self> {
        const EXPECTED: &str = "expected a URL such as https://example.org/faultscope/";
        let (scheme, rest) = url.split_once("://").context(EXPECTED)?;
        let scheme = scheme.to_ascii_lowercase();
        let (authority, path) = rest.split_once('/').unwrap_or((rest, ""));
        ensure!(matches!(&*scheme, "http" | "https") && is_host_and_port(authority), EXPECTED);
        ensure!(!path.contains(['?', '#']), "remove the query or fragment");
        ensure!(!path.ends_with(".html"), "give the site's directory, not a page");
        let mut url = format!("{scheme}://{}/", authority.to_ascii_lowercase());
        for segment in path.split('/').filter(|segment| !segment.is_empty()) {
            ensure!(!matches!(segment, "." | ".."), "remove “{segment}” from the path");
            url.extend(utf8_percent_encode(segment, NOT_IN_SEGMENT));
            url.push('/');
        }
        Ok(Self(url))
    }
}

/// Returns whether `authority` is an ASCII host name or an IP address, optionally followed by a port.
fn is_host_and_port(authority: &str) -> bool {
    let host = authority.rsplit_once(':').filter(|(_, port)| port.parse::<u16>().is_ok());
    let host = host.map_or(authority, |(host, _)| host);
    let is_label = |label: &str| {
        !label.is_empty() && label.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(&byte))
    };
    match host.strip_prefix('[').and_then(|rest| rest.strip_suffix(']')) {
        Some(address) => address.parse::<std::net::Ipv6Addr>().is_ok(),
        None => host.split('.').all(is_label),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn base_url_is_normalized_or_rejected() {
        for (given, expected) in [
            ("https://a.org", "https://a.org/"),
            ("HTTPS://Me.A.org/Sub/v1.0", "https://me.a.org/Sub/v1.0/"),
            ("http://127.0.0.1:8080/~me//", "http://127.0.0.1:8080/~me/"),
            ("http://[::1]/课 \"%20/", "http://[::1]/%E8%AF%BE%20%22%20/"),
        ] {
            assert_eq!(given.parse::<BaseUrl>().unwrap().0, expected);
        }
        let hosts = ["", "a.org", "/b/", "ftp://a.org", "https://", "https://a b", "https://u:p@a.org"];
        let endings = [":x", ":65536", "?b", "/?b", "/#b", "/../b", "/index.html"];
        for url in
            hosts.map(str::to_owned).into_iter().chain(endings.map(|end| format!("https://a.org{end}")))
        {
            assert!(url.parse::<BaseUrl>().is_err(), "{url}");
        }
    }
}
