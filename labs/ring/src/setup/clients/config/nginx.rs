//! Reads nginx 1.22's `upstream` block with `hash KEY consistent`, or its lines alone.
//!
//! ```text
//! upstream cache {
//!     hash $request_uri consistent;
//!     server 10.0.1.1:80 weight=2;
//!     server 10.0.1.2:80 down;
//! }
//! ```
//!
//! The rest of the config is only searched for directives, such as `rewrite`, that change the key before it is hashed.

mod syntax;

use faultscope_practice::text;
use faultscope_protocol::ring::placement::crc32;

pub(super) use self::syntax::directives;
use crate::setup::clients::key::{KeyRule, Part};
use crate::setup::clients::list::{Line, List, ListError, Server, select_pool};
use crate::setup::strings;

/// The directives of an `upstream` block that do not affect placement.
const HARMLESS: &[&str] = &[
    "zone",
    "keepalive",
    "keepalive_requests",
    "keepalive_time",
    "keepalive_timeout",
    "resolver",
    "resolver_timeout",
];
/// The files that come with nginx, and change no request.
const STOCK_FILES: &[&str] =
    &["fastcgi.conf", "fastcgi_params", "mime.types", "proxy_params", "scgi_params", "uwsgi_params"];

/// Returns whether a line shows that a text is nginx's config.
pub(super) fn is_own(words: &[&str]) -> bool {
    match words {
        // In a plain list, a number is the weight of a server with that name.
        ["server" | "upstream", next, ..] => next.parse::<u32>().is_err(),
        [first, _, ..] if first.starts_with("keepalive") => HARMLESS.contains(first),
        _ => words.contains(&"upstream") && words.contains(&"{"),
    }
}

pub(super) fn read(list: &mut List, text: &str, pool: Option<&str>) -> Result<(), ListError> {
    let directives = directives(text)?;
    let mut blocks = upstream_blocks(&directives)?;
    let is_bare = blocks.is_empty();
    if is_bare {
        blocks.push(("", &directives[..]));
    }
    let is_argument = |word: &&str| word.contains(|ch: char| ch.is_ascii_digit() || matches!(ch, '.' | '='));
    for line in select_pool(blocks, pool)? {
        match line.words[..] {
            ["hash", expression, "consistent"] => {
                list.key = Some(key_rule(line, expression, &directives)?);
            }
            ["hash" | "ip_hash" | "least_conn" | "least_time" | "random", ..] => {
                return Err(line.other_method("hash KEY consistent"));
            }
            ["server", address, ref options @ ..] if address != "{" => {
                list.push(line.number, read_server(line, address, options)?)?;
            }
            // In `keepalive 8 ip_hash`, a semicolon is missing, and the next directive must not be skipped with this one.
            [name, _, ref rest @ ..] if HARMLESS.contains(&name) && rest.iter().all(is_argument) => {}
            _ => return Err(line.unsupported(&line.words.join(" "))),
        }
    }
    if list.key.is_none() {
        if !is_bare {
            return Err(text!(strings::LIST_NEEDS, what = "hash KEY consistent").into());
        }
        list.notes.push(text!(strings::LIST_ASSUMES, what = "hash KEY consistent"));
    }
    if let Some(file) = directives.iter().find_map(unread_file) {
        list.notes.push(text!(strings::LIST_NOT_READ, file));
    }
    Ok(())
}

/// Returns the name and the directives of each `upstream` block. If there is one, no server may be outside.
fn upstream_blocks<'a>(directives: &'a [Line<'a>]) -> Result<Vec<(&'a str, &'a [Line<'a>])>, ListError> {
    let mut blocks = Vec::new();
    let mut block_end = 0;
    let mut first_stray = None;
    for (index, line) in directives.iter().enumerate() {
        let needs_block = matches!(line.words[0], "server" | "hash") && !line.words.contains(&"{");
        if let ["upstream", name, "{"] = line.words[..] {
            let rest = &directives[index + 1..];
            let end = rest.iter().position(|it| it.words.last() == Some(&"}"));
            let end = end.ok_or_else(|| line.error(text!(strings::LIST_MISSING, what = "}")))?;
            blocks.push((name, &rest[..end]));
            block_end = index + 1 + end;
        } else if needs_block && index >= block_end && first_stray.is_none() {
            first_stray = Some(line);
        }
    }
    if let Some(line) = first_stray
        && !blocks.is_empty()
    {
        return Err(line.error(text!(strings::LIST_OUTSIDE, what = line.words[0], section = "upstream")));
    }
    Ok(blocks)
}

/// Reads the `expression` of a `hash` directive. Refuses it if any of `directives` can change its value.
fn key_rule(line: &Line<'_>, expression: &str, directives: &[Line<'_>]) -> Result<KeyRule, ListError> {
    let part = key_part(expression).ok_or_else(|| line.unsupported(expression))?;
    if let Some(rewrite) = directives.iter().find(|it| rewrites_key(it, &part)) {
        return Err(match unread_file(rewrite) {
            Some(file) => rewrite.unsupported(&format!("include {file}")),
            None => rewrite.unsupported(rewrite.words[0]),
        });
    }
    let is_dual_stack = |it: &&Line<'_>| it.words[0] == "listen" && it.words.contains(&"ipv6only=off");
    if let Some(listen) = directives.iter().find(is_dual_stack)
        && expression.to_ascii_lowercase().contains("remote_addr")
    {
        return Err(listen.error(text!(strings::LIST_MAPPED_ADDRESS)));
    }
    Ok(KeyRule::over_bytes(part, expression, |bytes| crc32(bytes).into()))
}

/// Returns the file that a directive includes, unless its content is known.
fn unread_file<'a>(line: &Line<'a>) -> Option<&'a str> {
    let ["include", path, ..] = line.words[..] else { return None };
    let file_name = path.rsplit('/').next()?;
    if STOCK_FILES.contains(&file_name) { None } else { Some(path) }
}

/// Returns whether a directive can change `part` of a request before it is hashed.
fn rewrites_key(line: &Line<'_>, part: &Part) -> bool {
    let rewriting: &[&str] = match part {
        Part::NormalizedPath | Part::Parameter { .. } => {
            &["error_page", "index", "random_index", "rewrite", "try_files"]
        }
        Part::Address => &["set_real_ip_from"],
        // `$request_uri` is read-only, and any other key is the expression's final value.
        _ => return false,
    };
    match line.words[..] {
        ["set" | "auth_request_set", variable, ..] | ["map" | "geo" | "split_clients", .., variable, "{"] => {
            matches!(part, Part::Parameter { .. })
                && (variable.eq_ignore_ascii_case("$args") || key_part(variable).as_ref() == Some(part))
        }
        _ => {
            let is_script = line.words[0].split('_').any(|word| matches!(word, "js" | "lua" | "perl"));
            is_script || rewriting.contains(&line.words[0]) || unread_file(line).is_some()
        }
    }
}

/// Reads the address and the options of a `server` directive.
fn read_server(line: &Line<'_>, address: &str, options: &[&str]) -> Result<Server, ListError> {
    // The address is hashed as written, so a template's placeholder would give other owners.
    if address.contains(['$', '<', '%', '\\', '=', ','])
        || address.contains('/') && !address.starts_with("unix:")
    {
        return Err(line.error(text!(strings::LIST_EXPECTED, what = "server HOST:PORT")));
    }
    let mut server = Server::named(address);
    for &option in options {
        match option.split_once('=') {
            Some(("weight", value)) => server.weight = line.number_within("weight", value, 1, 100_000)?,
            Some(("max_fails" | "fail_timeout", _) | ("max_conns", "0")) => {}
            None if matches!(option, "weight" | "max_fails" | "fail_timeout") => {
                return Err(line.error(text!(strings::LIST_NO_SPACES, option)));
            }
            None if option == "down" => server.is_down = true,
            None if option == "backup" => return Err(line.error(text!(strings::LIST_BACKUP))),
            None if option == "server" => return Err(line.error(text!(strings::LIST_MISSING, what = ";"))),
            _ => return Err(line.unsupported(option)),
        }
    }
    Ok(server)
}

/// Returns what a key stands for, unless the expression's value is constant or cannot be typed.
fn key_part(expression: &str) -> Option<Part> {
    let lowercase = expression.to_ascii_lowercase();
    let variable = lowercase.strip_prefix('$').unwrap_or_default().trim_matches(['{', '}']);
    let is_name = |name: &&str| name.chars().all(|ch| ch.is_ascii_alphanumeric() || ch == '_');
    Some(match (variable, variable.strip_prefix("arg_").filter(is_name)) {
        (_, Some(name)) => Part::Parameter { name: name.to_owned(), is_nginx: true },
        ("request_uri", _) => Part::uri(true),
        ("uri" | "document_uri", _) => Part::NormalizedPath,
        ("binary_remote_addr", _) => Part::Address,
        _ if lowercase.contains("binary_remote_addr") || !expression.contains('$') => return None,
        _ => Part::Value(expression.to_owned()),
    })
}
