//! Reduces a config to what decides placement, so that a link to it holds no password, token or comment.
//!
//! Only the directives listed here keep their values. Every line keeps its number, because errors name it.

use super::haproxy::SECTIONS;
use super::{Program, detect, nginx};

const NGINX_DIRECTIVES: &[&str] = &["hash", "include", "keepalive", "listen", "server", "upstream", "zone"];
const HAPROXY_DIRECTIVES: &[&str] = &[
    "balance",
    "bind",
    "default-server",
    "hash-balance-factor",
    "hash-type",
    "mode",
    "server",
    "server-template",
];
const TWEMPROXY_SETTINGS: &[&str] = &["-", "distribution:", "hash:", "hash_tag:", "servers:"];

/// Returns the part of a config that a link may hold. A plain list is returned as it is. Reducing twice changes nothing more.
pub(crate) fn excerpt(text: &str) -> String {
    let by_line = |reduce: fn(&str) -> String| Vec::from_iter(text.split('\n').map(reduce)).join("\n");
    match detect(text) {
        Some(Program::Nginx) => nginx_excerpt(text),
        Some(Program::Haproxy) => by_line(haproxy_line),
        Some(Program::Twemproxy) if text.contains("servers:") => by_line(twemproxy_line),
        _ => by_line(without_command),
    }
}

fn nginx_excerpt(text: &str) -> String {
    let Ok(directives) = nginx::directives(text) else { return String::new() };
    let mut lines = vec![String::new(); text.split('\n').count()];
    let mut is_reduced = text.contains('#');
    for directive in directives {
        let mut words = directive.words.clone();
        if !NGINX_DIRECTIVES.contains(&words[0]) {
            words.truncate(1);
            words.extend(directive.words[1..].last().filter(|last| **last == "{"));
            is_reduced |= words != directive.words;
        }
        let end = if matches!(words.last(), Some(&("{" | "}"))) { " " } else { "; " };
        if let Some(line) = lines.get_mut(directive.number - 1) {
            *line += &(words.join(" ") + end);
        }
    }
    if is_reduced {
        Vec::from_iter(lines.iter().map(|line| line.trim_end())).join("\n")
    } else {
        text.to_owned()
    }
}

fn haproxy_line(line: &str) -> String {
    let line = line.split('#').next().unwrap_or_default();
    match Vec::from_iter(line.split_whitespace())[..] {
        [name, ..] if HAPROXY_DIRECTIVES.contains(&name) || SECTIONS.contains(&name) => line.to_owned(),
        ["option", name, ..] => format!("{}option {name}", indentation(line)),
        [name, ..] => format!("{}{name}", indentation(line)),
        [] => String::new(),
    }
}

fn twemproxy_line(line: &str) -> String {
    let line = line.split(" #").next().unwrap_or_default();
    match Vec::from_iter(line.split_whitespace())[..] {
        [name, ..] if TWEMPROXY_SETTINGS.contains(&name) => line.to_owned(),
        [name, ..] if name.starts_with('#') || !name.ends_with(':') => String::new(),
        [_pool] => line.to_owned(),
        [name, ..] => format!("{}{name} omitted", indentation(line)),
        [] => String::new(),
    }
}

/// Drops a command that was copied with its output. It may have a password among its options.
fn without_command(line: &str) -> String {
    let is_command =
        |word: &str| ["redis-cli", "valkey-cli", "nodetool"].iter().any(|name| word.ends_with(name));
    let mut words = line.split_whitespace().skip_while(|word| !is_command(word));
    if words.nth(1).is_some() { String::new() } else { line.to_owned() }
}

fn indentation(line: &str) -> &str {
    &line[..line.len() - line.trim_start().len()]
}
