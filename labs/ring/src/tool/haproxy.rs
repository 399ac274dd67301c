//! Key placement as computed by HAProxy 2.6 for a backend with `hash-type consistent`.

use faultscope_lab::cli_tool::ToolError;
use faultscope_protocol::ring::placement::{Placement, Proxy};

use super::input::{InputLine, input_lines, select_pool};

const MAX_WEIGHT: u32 = 256;
/// The keywords that start a section without servers to balance, apart from `defaults`.
const OTHER_SECTIONS: [&str; 7] = ["global", "frontend", "peers", "resolvers", "ring", "userlist", "mailers"];

/// The words of a line, with its location.
type Directive<'a> = (&'a InputLine<'a>, Vec<&'a str>);

/// A `server` line.
struct Server<'a> {
    name: &'a str,
    id: Option<u32>,
    /// The weight, or 0 if the server takes no traffic.
    weight: u32,
}

/// Returns whether `text` has a backend with servers.
pub(super) fn is_config(text: &str) -> bool {
    let has = |keyword: &str| text.lines().any(|line| line.split_whitespace().next() == Some(keyword));
    (has("backend") || has("listen")) && (has("server") || has("server-template"))
}

/// Reads the backend called `name`, or the only one. Disabled and backup servers own no keys.
pub(super) fn parse(path: &str, text: &str, name: Option<&str>) -> Result<Placement, ToolError> {
    let lines = input_lines(path, text)?;
    let (mut proxy, mut hashes_text, mut defaults) = (None, false, Vec::new());
    let mut servers: Vec<Server<'_>> = Vec::new();
    for (line, words) in select_pool(path, "backend", backends(&lines), name)? {
        match &words[..] {
            ["hash-type", options @ ..] => {
                proxy = match options {
                    ["consistent"] | ["consistent", "sdbm", "avalanche"] => Some(Proxy::Haproxy),
                    ["consistent", "sdbm"] => Some(Proxy::HaproxySdbm),
                    ["consistent", "djb2"] => Some(Proxy::HaproxyDjb2),
                    _ => None,
                };
            }
            ["balance", method, ..] => {
                hashes_text = matches!(*method, "uri" | "url_param" | "hash") || method.starts_with("hdr(");
            }
            ["hash-balance-factor", "0"] => {}
            [keyword @ ("hash-balance-factor" | "server-template"), ..] => {
                return Err(line.error(&format!("“{keyword}” is not supported")));
            }
            ["default-server", options @ ..] => defaults.extend_from_slice(options),
            ["server", name, _, options @ ..] => {
                let server = parse_server(line, name, &[&defaults, options].concat())?;
                if servers
                    .iter()
                    .any(|known| known.name == *name || known.id.is_some() && known.id == server.id)
                {
                    return Err(line.error("another server has the same name or id"));
                }
                servers.push(server);
            }
            ["server", ..] => return Err(line.error("expected a name and an address after “server”")),
            _ => {}
        }
    }
    let reason = match proxy {
        None => "only “hash-type consistent” is supported, optionally with sdbm, sdbm avalanche or djb2",
        Some(_) if !hashes_text => "only “balance uri”, url_param, hdr and hash are supported",
        Some(_) if servers.iter().all(|server| server.weight == 0) => "no usable servers found",
        Some(proxy) => return Ok(Placement::haproxy(proxy, assign_ids(&servers))),
    };
    Err(ToolError::Input(format!("{path}: {reason}")))
}

/// Returns the name and directives of each section that has servers, preceded by the latest `defaults`.
fn backends<'a>(lines: &'a [InputLine<'a>]) -> Vec<(&'a str, Vec<Directive<'a>>)> {
    let directive = |line: &'a InputLine<'a>| (line, line.without_comment().split_whitespace().collect());
    let directives: Vec<Directive<'a>> = lines.iter().map(directive).collect();
    let starts_section =
        |word: &&str| ["defaults", "backend", "listen"].contains(word) || OTHER_SECTIONS.contains(word);
    let is_server = |(_, words): &Directive<'_>| matches!(words[..], ["server" | "server-template", ..]);
    let (mut backends, mut defaults) = (Vec::new(), &directives[..0]);
    for section in directives.chunk_by(|_, (_, words)| !words.first().is_some_and(starts_section)) {
        match section[0].1[..] {
            ["defaults", ..] => defaults = section,
            ["backend" | "listen", name, ..] if section.iter().any(is_server) => {
                backends.push((name, [defaults, section].concat()));
            }
            _ => {}
        }
    }
    backends
}

/// Reads a server's `options`, of which later ones override earlier ones.
fn parse_server<'a>(line: &InputLine<'_>, name: &'a str, options: &[&str]) -> Result<Server<'a>, ToolError> {
    if options.contains(&"hash-key") {
        return Err(line.error("“hash-key” is not supported"));
    }
    let number = |keyword: &str, min: u32, max: u32| {
        let Some(index) = options.iter().rposition(|option| *option == keyword) else { return Ok(None) };
        let value = options.get(index + 1).and_then(|value| value.parse().ok());
        let value = value.filter(|value| (min..=max).contains(value));
        value.map(Some).ok_or_else(|| line.error(&format!("invalid {keyword}; expected {min}..{max}")))
    };
    let is_set = |on: &str, off: &str| options.iter().rfind(|option| [on, off].contains(option)) == Some(&on);
    let weight = number("weight", 0, MAX_WEIGHT)?.unwrap_or(1);
    let is_unused = is_set("disabled", "enabled") || is_set("backup", "no-backup");
    Ok(Server { name, id: number("id", 1, u32::MAX / 2)?, weight: if is_unused { 0 } else { weight } })
}

/// Returns each server's name, ID and weight. A server without an ID gets the first free one from its position on.
fn assign_ids(servers: &[Server<'_>]) -> Vec<(String, u32, u32)> {
    let mut next = 0;
    let assign = |server: &Server<'_>| {
        next += 1;
        while server.id.is_none() && servers.iter().any(|other| other.id == Some(next)) {
            next += 1;
        }
        (server.name.to_owned(), server.id.unwrap_or(next), server.weight)
    };
    servers.iter().map(assign).collect()
}
