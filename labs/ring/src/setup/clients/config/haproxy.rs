//! Reads HAProxy 2.6's backend with `hash-type consistent`, or its server lines alone.
//!
//! ```text
//! backend cache
//!     mode http
//!     balance uri
//!     hash-type consistent
//!     server a 10.0.1.1:80 weight 2
//! ```
//!
//! The backend gives the servers and what is hashed. The other sections matter too: it inherits from `defaults`, and a
//! frontend may change a request before it is hashed.

mod hashing;
mod keywords;
mod sections;

use faultscope_practice::text;

use self::hashing::{key_part, key_rule, rewrites_key};
pub(super) use self::keywords::SECTIONS;
use self::keywords::{HARMLESS, HARMLESS_FLAGS, HARMLESS_OPTIONS};
use self::sections::{backends, sections};
use crate::setup::clients::key::{KeyRule, Part};
use crate::setup::clients::list::{Line, List, ListError, MAX_HAPROXY_WEIGHT, Server, select_pool};
use crate::setup::strings;

/// Returns whether a line shows that a text is HAProxy's config.
///
/// Its `server` lines have a name and an address, whereas nginx's have an address, options and a semicolon.
pub(super) fn is_own(words: &[&str]) -> bool {
    let is_address =
        |word: &str| !word.contains('=') && !matches!(word, "down" | "backup" | "drain" | "resolve");
    matches!(words, ["server" | "server-template", _, address, ..] if is_address(address))
        && words.iter().all(|word| !word.contains(';'))
}

/// The directives of a backend that decide how keys are hashed. Of each, the last one counts.
#[derive(Default)]
struct Balancing<'a> {
    balance: Option<&'a Line<'a>>,
    hash_type: Option<&'a Line<'a>>,
    mode: Option<&'a str>,
}

/// Adds the servers of a backend to `list`, and returns how the backend chooses among them.
fn read_backend<'a>(list: &mut List, backend: &[&'a Line<'a>]) -> Result<Balancing<'a>, ListError> {
    let mut balancing = Balancing::default();
    let mut defaults = Vec::new();
    for &line in backend {
        if let Some(word) = quoted_word(line) {
            return Err(line.unsupported(word));
        }
        match line.words[..] {
            ["balance", ..] => balancing.balance = Some(line),
            ["hash-type", ..] => balancing.hash_type = Some(line),
            ["mode", name] => balancing.mode = Some(name),
            ["default-server", ref options @ ..] => defaults.push((line, options)),
            ["server", name, _, ref options @ ..] => {
                let mut all_options = defaults.clone();
                all_options.push((line, options));
                list.push(line.number, read_server(name, &all_options)?)?;
            }
            ["server", ..] => {
                return Err(line.error(text!(strings::LIST_EXPECTED, what = "server NAME ADDRESS")));
            }
            ["option", name @ ("transparent" | "http_proxy")] => return Err(line.unsupported(name)),
            ["hash-balance-factor", "0"] => {}
            [name, ..] if HARMLESS.contains(&name) => {}
            _ => return Err(line.unsupported(line.words[0])),
        }
    }
    list.default_weight = read_server("", &defaults)?.weight;
    Ok(balancing)
}

pub(super) fn read(list: &mut List, lines: &[Line<'_>], pool: Option<&str>) -> Result<(), ListError> {
    // A condition such as `.if` cannot be evaluated here.
    if let Some(conditional) = lines.iter().find(|line| line.words[0].starts_with('.')) {
        return Err(conditional.unsupported(conditional.words[0]));
    }
    let has = |keyword: &str| lines.iter().any(|line| line.words[0] == keyword);
    if !has("server") && !has("server-template") {
        return Err(text!(strings::LIST_EXPECTED, what = "server NAME ADDRESS").into());
    }
    let backend = select_pool(backends(lines)?, pool)?;
    let Balancing { balance, hash_type, mut mode } = read_backend(list, &backend)?;
    // TCP is the default, but an excerpt's mode may be in the part that was left out.
    if mode.is_none() && (has("bind") || has("defaults")) {
        mode = Some("tcp");
    }
    list.notes.push(text!(strings::LIST_HAPROXY_VERSION));
    if !has("defaults") {
        list.notes.push(text!(strings::LIST_NO_DEFAULTS));
    }
    let rule = match (balance, hash_type) {
        (Some(balance), Some(hash_type)) => key_rule(balance, hash_type)?,
        // Only server lines were given, so the scheme's own hash applies.
        (None, None) if backend.len() == lines.len() => {
            list.notes.push(text!(strings::LIST_ASSUMES, what = "hash-type consistent"));
            return Ok(());
        }
        (Some(balance), None) => {
            // An unsupported method is reported first, since adding `hash-type` would not help.
            key_part(balance)?;
            return Err(needs("hash-type consistent"));
        }
        (None, _) => return Err(needs("balance uri|url_param|hdr|source|hash")),
    };
    check_mode(list, mode, &rule)?;
    check_rewrites(lines, backend, &rule)?;
    check_listeners(list, lines, &rule)?;
    list.key = Some(rule);
    Ok(())
}

/// Returns the error for a backend that lacks a directive.
fn needs(what: &str) -> ListError {
    text!(strings::LIST_NEEDS, what).into()
}

/// Checks that HAProxy can see what is hashed. In TCP mode, it knows only the client's address.
fn check_mode(list: &mut List, mode: Option<&str>, rule: &KeyRule) -> Result<(), ListError> {
    match (mode, &rule.part) {
        (Some("http"), _) | (None | Some("tcp"), Part::Address) => {}
        (None, _) => list.notes.push(text!(strings::LIST_NO_MODE)),
        (Some(_), _) => return Err(needs("mode http")),
    }
    Ok(())
}

/// Refuses a directive that changes the hashed value, in the backend or in a section that a request may pass first.
fn check_rewrites<'a>(
    lines: &'a [Line<'a>],
    backend: Vec<&'a Line<'a>>,
    rule: &KeyRule,
) -> Result<(), ListError> {
    let frontends =
        sections(lines).filter(|section| matches!(section[0].words[0], "defaults" | "frontend" | "listen"));
    for line in frontends.flatten().chain(backend) {
        if rewrites_key(line, rule) {
            return Err(line.unsupported(&line.words.join(" ")));
        }
    }
    Ok(())
}

/// Refuses a listener that changes the hashed value for every client, and notes for which clients the answer holds.
fn check_listeners(list: &mut List, lines: &[Line<'_>], rule: &KeyRule) -> Result<(), ListError> {
    let binds: Vec<&Line<'_>> = lines.iter().filter(|line| line.words[0] == "bind").collect();
    if rule.part == Part::Address {
        // A listener for both protocols sees an IPv4 client as `::ffff:1.2.3.4`, and hashes those 16 bytes.
        let is_ipv6 = |address: &str| address.matches(':').count() > 1 || address.starts_with("ipv6@");
        let binds_ipv6 = |line: &Line<'_>| line.words.get(1).map_or("", |it| *it).split(',').any(is_ipv6);
        if let Some(line) = binds.iter().find(|line| binds_ipv6(line) && !line.words.contains(&"v6only")) {
            return Err(line.error(text!(strings::LIST_MAPPED_ADDRESS)));
        }
        if binds.is_empty() {
            list.notes.push(text!(strings::LIST_ONLY_IPV4));
        }
    }
    // Over HTTP/2, the hashed URI includes the scheme and the host. Even a listener without TLS accepts that protocol.
    if rule.source.starts_with("balance uri") && !rule.source.contains("path-only") {
        list.notes.push(text!(strings::LIST_ONLY_HTTP_1));
    }
    Ok(())
}

/// Returns a word whose quotes or escapes would make HAProxy read a key or a server's options differently.
fn quoted_word<'a>(line: &Line<'a>) -> Option<&'a str> {
    line.words.iter().copied().find(|word| match line.words[0] {
        "balance" => word.contains(['"', '\'', '\\']),
        "server" | "default-server" => word.contains('\\') || word.matches(['"', '\'']).count() % 2 == 1,
        _ => false,
    })
}

/// Reads a server from its lines of options, of which later ones override earlier ones.
fn read_server(name: &str, options: &[(&Line<'_>, &[&str])]) -> Result<Server, ListError> {
    let mut server = Server::named(name);
    let mut is_disabled = false;
    let mut is_backup = false;
    for (line, options) in options {
        let mut words = options.iter().copied();
        while let Some(option) = words.next() {
            let mut number =
                |min, max| line.number_within(option, words.next().unwrap_or_default(), min, max);
            match option {
                "weight" => server.weight = number(0, MAX_HAPROXY_WEIGHT)?,
                "id" => server.id = Some(number(1, u32::MAX / 2)?),
                "disabled" | "enabled" => is_disabled = option == "disabled",
                "backup" | "no-backup" => is_backup = option == "backup",
                "init-addr" if words.clone().next() == Some("none") => {
                    return Err(line.unsupported("init-addr none"));
                }
                _ if HARMLESS_OPTIONS.contains(&option) => _ = words.next(),
                _ if HARMLESS_FLAGS.contains(&option) || option.starts_with("no-") => {}
                _ => return Err(line.unsupported(option)),
            }
        }
    }
    server.is_down = is_disabled || is_backup || server.weight == 0;
    Ok(server)
}
