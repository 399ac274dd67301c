//! How a backend hashes a request: `balance` chooses the part of it, and `hash-type` the function.
//!
//! For example, `balance uri depth 1` with `hash-type consistent djb2` hashes `/img` of `/img/a.png` with DJB2.

use faultscope_protocol::ring::placement::{avalanche, crc32};

use super::keywords::URI_REWRITES;
use crate::setup::clients::key::{KeyRule, Part};
use crate::setup::clients::list::{Line, ListError};

/// Returns the part of a request that a `balance` directive hashes.
pub(super) fn key_part(balance: &Line<'_>) -> Result<Part, ListError> {
    let is_header = |word: &str| word.trim_start_matches("req.").starts_with("hdr(") && !word.contains(',');
    Ok(match balance.words[1..] {
        ["source"] | ["hash", "src"] => Part::Address,
        ["hash", "path"] => Part::uri(false),
        ["url_param", name] => Part::Parameter { name: name.to_owned(), is_nginx: false },
        [header] | ["hash", header] if is_header(header) => Part::Header,
        ["uri", ref options @ ..] => uri_part(balance, options)?,
        _ => return Err(balance.other_method("balance uri|url_param|hdr|source")),
    })
}

/// Reads the options of `balance uri`, such as `len 20 whole`.
fn uri_part(balance: &Line<'_>, options: &[&str]) -> Result<Part, ListError> {
    let mut len = usize::MAX;
    let mut depth = usize::MAX;
    let mut words = options.iter().copied();
    while let Some(option) = words.next() {
        let mut number = || balance.number_within(option, words.next().unwrap_or_default(), 1, u32::MAX / 2);
        match option {
            "len" => len = number()? as usize,
            "depth" => depth = number()? as usize,
            // Keys are paths already.
            "whole" | "path-only" => {}
            _ => return Err(balance.unsupported(option)),
        }
    }
    Ok(Part::Uri { keeps_query: options.contains(&"whole"), len, depth })
}

/// Returns the rule that a backend's `balance` and `hash-type` directives give together.
pub(super) fn key_rule(balance: &Line<'_>, hash_type: &Line<'_>) -> Result<KeyRule, ListError> {
    let (function, uses_avalanche) = match hash_type.words[1..] {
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
        let value = if uses_avalanche { avalanche(hash(bytes)) } else { hash(bytes) };
        // HAProxy's 32-bit hashes are the upper half of the ring's positions.
        u64::from(value) << 32
    }))
}

/// Computes `hash = hash * factor + byte` over the bytes, modulo 2³².
fn polynomial(bytes: &[u8], start: u32, factor: u32) -> u32 {
    bytes.iter().fold(start, |hash, &byte| hash.wrapping_mul(factor).wrapping_add(byte.into()))
}

/// Returns whether a directive can change what `rule` hashes.
pub(super) fn rewrites_key(line: &Line<'_>, rule: &KeyRule) -> bool {
    let is_hashed = |header: &str| {
        // The name in a rule such as `balance hdr(Host)`.
        let hashed_header = rule.source.split(['(', ')']).nth(1);
        hashed_header.is_some_and(|it| it.eq_ignore_ascii_case(header.trim_matches(['"', '\''])))
    };
    // These options add a header, whose name may also be given.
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
        // These delete headers by a pattern, which may match the hashed one.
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
