//! Reads HAProxy 2.6's backend with `hash-type consistent`, or its server lines alone.

use faultscope_practice::text;
use faultscope_protocol::ring::placement::{avalanche, crc32};

use crate::setup::clients::key::{KeyRule, Part};
use crate::setup::clients::list::{Line, List, ListError, MAX_HAPROXY_WEIGHT, Server, select_pool};
use crate::setup::strings;

const SECTIONS: &[&str] = &[
    "backend",
    "cache",
    "crt-store",
    "defaults",
    "fcgi-app",
    "frontend",
    "global",
    "http-errors",
    "listen",
    "log-forward",
    "mailers",
    "peers",
    "program",
    "resolvers",
    "ring",
    "userlist",
];
/// The directives that do not affect placement, unless they [rewrite](rewrites_key) a request.
const HARMLESS: &[&str] = &[
    "acl",
    "backlog",
    "bind",
    "capture",
    "compression",
    "default_backend",
    "description",
    "email-alert",
    "enabled",
    "errorfile",
    "errorfiles",
    "errorloc",
    "external-check",
    "fullconn",
    "http-after-response",
    "http-check",
    "http-error",
    "http-request",
    "http-response",
    "http-reuse",
    "http-send-name-header",
    "id",
    "log",
    "log-format",
    "log-tag",
    "maxconn",
    "monitor-uri",
    "no",
    "option",
    "redirect",
    "retries",
    "retry-on",
    "source",
    "stats",
    "stick-table",
    "tcp-check",
    "tcp-request",
    "tcp-response",
    "timeout",
    "unique-id-format",
    "unique-id-header",
];
/// The options of a server that do not affect placement, and take no value.
const HARMLESS_FLAGS: &[&str] = &[
    "allow-0rtt",
    "check",
    "check-send-proxy",
    "check-ssl",
    "send-proxy",
    "send-proxy-v2",
    "ssl",
    "ssl-reuse",
    "tfo",
];
/// The options of a server that do not affect placement, and take one value.
const HARMLESS_OPTIONS: &[&str] = &[
    "addr",
    "alpn",
    "ca-file",
    "check-alpn",
    "check-sni",
    "ciphers",
    "ciphersuites",
    "cookie",
    "crl-file",
    "crt",
    "downinter",
    "error-limit",
    "fall",
    "fastinter",
    "init-addr",
    "inter",
    "max-reuse",
    "maxconn",
    "minconn",
    "observe",
    "on-error",
    "on-marked-down",
    "on-marked-up",
    "pool-low-conn",
    "pool-max-conn",
    "pool-purge-delay",
    "port",
    "proto",
    "resolve-prefer",
    "resolvers",
    "rise",
    "slowstart",
    "sni",
    "source",
    "ssl-max-ver",
    "ssl-min-ver",
    "verify",
    "verifyhost",
];
/// The actions of `http-request` that change the URI.
const URI_REWRITES: &[&str] = &[
    "normalize-uri",
    "replace-path",
    "replace-pathq",
    "replace-uri",
    "set-path",
    "set-pathq",
    "set-query",
    "set-uri",
];

/// The name of a section, and its directives after those that it inherits.
type Section<'a> = (&'a str, Vec<&'a Line<'a>>);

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
    let needs = |what: &str| Err(text!(strings::LIST_NEEDS, what).into());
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
            return needs("hash-type consistent");
        }
        (None, _) => return needs("balance uri|url_param|hdr|source|hash"),
    };
    match (mode, &rule.part) {
        (Some("http"), _) | (None | Some("tcp"), Part::Address) => {}
        (None, _) => list.notes.push(text!(strings::LIST_NO_MODE)),
        (Some(_), _) => return needs("mode http"),
    }
    let frontends =
        sections(lines).filter(|section| matches!(section[0].words[0], "defaults" | "frontend" | "listen"));
    if let Some(line) = frontends.flatten().chain(backend).find(|line| rewrites_key(line, &rule)) {
        return Err(line.unsupported(&line.words.join(" ")));
    }
    check_listeners(list, lines, &rule)?;
    list.key = Some(rule);
    Ok(())
}

/// Refuses a listener that changes the hashed value for every client, and notes for which clients the answer holds.
fn check_listeners(list: &mut List, lines: &[Line<'_>], rule: &KeyRule) -> Result<(), ListError> {
    let binds: Vec<&Line<'_>> = lines.iter().filter(|line| line.words[0] == "bind").collect();
    if rule.part == Part::Address {
        let is_ipv6 = |address: &str| address.matches(':').count() > 1 || address.starts_with("ipv6@");
        let binds_ipv6 = |line: &Line<'_>| line.words.get(1).map_or("", |it| *it).split(',').any(is_ipv6);
        if let Some(line) = binds.iter().find(|line| binds_ipv6(line) && !line.words.contains(&"v6only")) {
            return Err(line.error(text!(strings::LIST_MAPPED_ADDRESS)));
        }
        if binds.is_empty() {
            list.notes.push(text!(strings::LIST_ONLY_IPV4));
        }
    }
    // Even a plain listener accepts HTTP/2 from a client that knows of it.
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

fn sections<'a>(lines: &'a [Line<'a>]) -> impl Iterator<Item = &'a [Line<'a>]> {
    lines.chunk_by(|_, next| !SECTIONS.contains(&next.words[0]))
}

/// Returns the sections that have servers. Lines before the first heading form one without a name.
fn backends<'a>(lines: &'a [Line<'a>]) -> Result<Vec<Section<'a>>, ListError> {
    let mut backends = Vec::new();
    let mut defaults = Vec::<Section<'a>>::new();
    for section in sections(lines) {
        let heading = &section[0];
        let kind = heading.words[0];
        let server = section.iter().find(|line| matches!(line.words[0], "server" | "server-template"));
        if let Some(line) = server
            && matches!(kind, "defaults" | "frontend" | "global")
        {
            return Err(line.error(text!(strings::LIST_OUTSIDE, what = "server", section = "backend")));
        }
        if !SECTIONS.contains(&kind) {
            if server.is_none() && section.len() < lines.len() {
                return Err(
                    heading.error(text!(strings::LIST_EXPECTED, what = "global|defaults|frontend|backend"))
                );
            }
            backends.push(("", section.iter().collect()));
        } else if matches!(kind, "defaults" | "backend" | "listen") {
            let mut directives = inherited_directives(heading, &defaults)?;
            directives.extend(&section[1..]);
            let name = heading.words.get(1).copied().unwrap_or_default();
            if kind == "defaults" {
                defaults.push((name, directives));
            } else if server.is_some() {
                backends.push((name, directives));
            }
        }
    }
    Ok(backends)
}

/// Returns the directives that a section inherits: from the `defaults` section that it names, or else the latest one.
fn inherited_directives<'a>(
    heading: &Line<'_>,
    defaults: &[Section<'a>],
) -> Result<Vec<&'a Line<'a>>, ListError> {
    let parent = match heading.words[..] {
        [.., "from", name] => {
            let missing = || heading.error(text!(strings::LIST_MISSING, what = format!("defaults {name}")));
            Some(defaults.iter().rfind(|(known, _)| *known == name).ok_or_else(missing)?)
        }
        ["defaults", ..] => None,
        _ => defaults.last(),
    };
    Ok(parent.map_or_else(Vec::new, |(_, directives)| directives.clone()))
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

fn key_part(balance: &Line<'_>) -> Result<Part, ListError> {
    let is_header = |word: &str| word.trim_start_matches("req.").starts_with("hdr(") && !word.contains(',');
    Ok(match balance.words[1..] {
        ["source"] | ["hash", "src"] => Part::Address,
        ["hash", "path"] => Part::uri(false),
        ["url_param", name] => Part::Parameter { name: name.to_owned(), is_nginx: false },
        [header] | ["hash", header] if is_header(header) => Part::Header,
        ["uri", ref options @ ..] => {
            let mut len = usize::MAX;
            let mut depth = usize::MAX;
            let mut words = options.iter().copied();
            while let Some(option) = words.next() {
                let mut number =
                    || balance.number_within(option, words.next().unwrap_or_default(), 1, u32::MAX / 2);
                match option {
                    "len" => len = number()? as usize,
                    "depth" => depth = number()? as usize,
                    // Keys are paths already.
                    "whole" | "path-only" => {}
                    _ => return Err(balance.unsupported(option)),
                }
            }
            Part::Uri { keeps_query: options.contains(&"whole"), len, depth }
        }
        _ => return Err(balance.other_method("balance uri|url_param|hdr|source")),
    })
}

fn key_rule(balance: &Line<'_>, hash_type: &Line<'_>) -> Result<KeyRule, ListError> {
    let (function, mixes) = match hash_type.words[1..] {
        ["consistent"] => ("sdbm", true),
        ["consistent", function] => (function, false),
        ["consistent", function, "avalanche"] => (function, true),
        _ => return Err(hash_type.other_method("hash-type consistent")),
    };
    let hash: fn(&[u8]) -> u32 = match function {
        // The address is its own hash.
        _ if balance.words[1..] == ["source"] => |bytes| polynomial(bytes, 0, 256),
        "sdbm" => |bytes| polynomial(bytes, 0, 65_599),
        "djb2" => |bytes| polynomial(bytes, 5381, 33),
        "crc32" => crc32,
        _ => return Err(hash_type.unsupported(function)),
    };
    Ok(KeyRule::over_bytes(key_part(balance)?, &balance.words.join(" "), move |bytes| {
        u64::from(if mixes { avalanche(hash(bytes)) } else { hash(bytes) }) << 32
    }))
}

fn polynomial(bytes: &[u8], start: u32, factor: u32) -> u32 {
    bytes.iter().fold(start, |hash, &byte| hash.wrapping_mul(factor).wrapping_add(byte.into()))
}

/// Returns whether a directive can change what `rule` hashes.
fn rewrites_key(line: &Line<'_>, rule: &KeyRule) -> bool {
    let is_hashed = |header: &str| {
        // The name in a rule such as `balance hdr(Host)`.
        let hashed_header = rule.source.split(['(', ')']).nth(1);
        hashed_header.is_some_and(|it| it.eq_ignore_ascii_case(header.trim_matches(['"', '\''])))
    };
    if let ["option", option @ ("forwardfor" | "originalto"), ref rest @ ..] = line.words[..] {
        let header = if option == "forwardfor" { "X-Forwarded-For" } else { "X-Original-To" };
        return is_hashed(header) || rest.iter().copied().any(is_hashed);
    }
    let affects = |word: &&str| match rule.part {
        _ if word.starts_with("lua.") => true,
        Part::Address => *word == "set-src",
        Part::Header => is_hashed(word) || is_hashed("Host") && matches!(*word, "replace-uri" | "set-uri"),
        _ => URI_REWRITES.contains(word),
    };
    match line.words[..] {
        ["http-request", "del-header", _, "-m", ..] | ["option", "http-restrict-req-hdr-names", "delete"] => {
            rule.part == Part::Header
        }
        ["http-request" | "tcp-request" | "filter" | "unique-id-header", ..] => {
            line.words.iter().take(3).any(affects)
        }
        // Before version 2.1, `reqrep` and similar directives rewrote requests.
        _ => line.words[0].starts_with("req"),
    }
}
