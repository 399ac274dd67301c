//! Reads a pool of twemproxy 0.5 (nutcracker) with `distribution: ketama`, or its server lines alone.
//!
//! ```text
//! alpha:
//!   hash: fnv1a_64
//!   distribution: ketama
//!   servers:
//!     - 10.0.1.1:11211:1
//! ```
//!
//! Each value becomes a [`Line`] of three words: the pool, the setting and the value, such as `alpha hash fnv1a_64`.

mod yaml;

use faultscope_lab::i18n::unknown_name_message;
use faultscope_practice::{Text, text};
use faultscope_protocol::ring::placement::{crc32_short, fnv1a_64};

use super::Options;
use crate::setup::clients::key::{KeyRule, Part};
use crate::setup::clients::list::{Line, List, ListError, Server, lines, select_pool};
use crate::setup::clients::plain::parse_list;
use crate::setup::clients::rules::{KeyHash, crc, jenkins, md5};
use crate::setup::strings;

/// The settings that do not affect placement while every server answers.
const HARMLESS: &[&str] = &[
    "auto_eject_hosts",
    "backlog",
    "client_connections",
    "listen",
    "preconnect",
    "redis",
    "redis_auth",
    "redis_db",
    "server_connections",
    "server_failure_limit",
    "server_retry_timeout",
    "tcpkeepalive",
    "timeout",
];

/// The constants of an FNV hash.
#[derive(Clone, Copy)]
struct Fnv {
    offset_basis: u32,
    prime: u32,
}

const FNV_32: Fnv = Fnv { offset_basis: 0x811c_9dc5, prime: 0x0100_0193 };
/// 64-bit FNV, truncated to the 32 bits that twemproxy keeps.
const FNV_64: Fnv = Fnv { offset_basis: 0x8422_2325, prime: 0x1b3 };

/// The supported hashes by their config names, default first.
const HASHES: [(&str, KeyHash); 9] = [
    ("fnv1a_64", fnv1a_64),
    ("fnv1_64", |key| fnv1(key, FNV_64)),
    ("fnv1a_32", |key| fnv1a(key, FNV_32)),
    ("fnv1_32", |key| fnv1(key, FNV_32)),
    ("md5", md5),
    ("crc32", crc32_short),
    ("crc32a", crc),
    ("one_at_a_time", jenkins),
    ("murmur", |key| murmur2::murmur2(key.as_bytes(), 0xdead_beef_u32.wrapping_mul(key.len() as u32))),
];

/// Returns the bytes of a key as twemproxy hashes them. The `fnv` crate does not extend their sign.
fn sign_extended_bytes(key: &str) -> impl Iterator<Item = u32> {
    key.bytes().map(|byte| i32::from(byte.cast_signed()).cast_unsigned())
}

fn fnv1(key: &str, Fnv { offset_basis, prime }: Fnv) -> u32 {
    sign_extended_bytes(key).fold(offset_basis, |hash, byte| hash.wrapping_mul(prime) ^ byte)
}

fn fnv1a(key: &str, Fnv { offset_basis, prime }: Fnv) -> u32 {
    sign_extended_bytes(key).fold(offset_basis, |hash, byte| (hash ^ byte).wrapping_mul(prime))
}

/// Returns whether a line shows that a text is twemproxy's config.
pub(super) fn is_own(words: &[&str]) -> bool {
    words.contains(&"servers:")
        || matches!(words, ["-", entry, ..] if Server::parse_twemproxy(entry).is_some())
}

pub(super) fn read(list: &mut List, text: &str, options: Options<'_>) -> Result<(), ListError> {
    // A client such as `twemproxy-md5` also chooses the hash.
    let chosen_hash = options.hash.or(list.client.id.strip_prefix("twemproxy-"));
    let options = Options { hash: chosen_hash, ..options };
    let is_config = lines(text).iter().any(|line| line.words.contains(&"servers:"));
    if is_config { read_config(list, text, options) } else { read_server_lines(list, text, options) }
}

/// Reads servers without their pool, whose hash and tag come from `options`.
fn read_server_lines(list: &mut List, text: &str, options: Options<'_>) -> Result<(), ListError> {
    // Server lines alone form one pool without a name, so choosing a pool is an error.
    select_pool(vec![("", ())], options.pool)?;
    set_hash(list, options.hash, options.tag)?;
    if options.tag.is_none() {
        list.notes.push(text!(strings::LIST_ASSUMES, what = "distribution: ketama"));
    }
    parse_list(list, text)
}

/// Returns the pool, the setting and the value.
fn setting_line(value: &yaml::Value) -> Line<'_> {
    let mut words: Vec<&str> = value.path.iter().map(String::as_str).collect();
    // A pool may have been copied without its name.
    if words.len() < 3 {
        words.insert(0, "");
    }
    Line { number: value.line, words }
}

/// Reads one pool of a config. It states its own hash and tag, which `options` cannot override.
fn read_config(list: &mut List, text: &str, options: Options<'_>) -> Result<(), ListError> {
    let values = yaml::values(text)?;
    let settings: Vec<Line<'_>> = values.iter().map(setting_line).collect();
    let pools =
        settings.chunk_by(|one, next| one.words[0] == next.words[0]).map(|pool| (pool[0].words[0], pool));
    let mut hash = None;
    let mut tag = None;
    for line in select_pool(pools.collect(), options.pool)? {
        match line.words[1..] {
            ["servers", entry] => {
                let malformed =
                    || line.error(text!(strings::LIST_EXPECTED, what = "- HOST:PORT:WEIGHT [NAME]"));
                list.push(line.number, Server::parse_twemproxy(entry).ok_or_else(malformed)?)?;
            }
            ["hash", name] => hash = Some(name),
            ["hash_tag", characters] => tag = Some(characters),
            ["distribution", "ketama"] => {}
            [name, _] if HARMLESS.contains(&name) => {}
            _ => return Err(line.unsupported(&line.words[1..].join(": "))),
        }
    }
    if options.hash.is_some() && options.hash != hash || options.tag.is_some() {
        return Err(text!(strings::LIST_OWN_HASH).into());
    }
    Ok(set_hash(list, hash, tag)?)
}

/// Sets how keys are hashed, from the values of `hash` and `hash_tag`.
fn set_hash(list: &mut List, name: Option<&str>, tag: Option<&str>) -> Result<(), Text> {
    let known = HASHES.map(|(name, _)| name);
    let name = name.unwrap_or(known[0]);
    let unknown =
        || Text::from_fn(&|lang| unknown_name_message(strings::LIST_UNKNOWN_HASH, name, &known, lang));
    let (_, hash) = HASHES.into_iter().find(|(known, _)| *known == name).ok_or_else(unknown)?;
    let part = match tag.map(str::as_bytes) {
        None => Part::Whole,
        Some(&[open, close]) if open.is_ascii() => Part::Tag(open.into(), close.into()),
        Some(_) => return Err(text!(strings::LIST_BAD_TAG)),
    };
    list.key = Some(KeyRule::new(part, name, move |key| hash(key).into()));
    list.has_short_hash = name == "crc32";
    if list.has_short_hash {
        list.notes.push(text!(strings::LIST_SHORT_HASH));
    }
    Ok(())
}
