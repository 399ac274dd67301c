//! Reads a pool of twemproxy 0.5 (nutcracker) with `distribution: ketama`, or its server lines alone.

mod yaml;

use faultscope_lab::i18n::unknown_name_message;
use faultscope_practice::{Text, text};
use faultscope_protocol::ring::placement::{crc32_short, fnv1a_64};

use super::Options;
use crate::setup::clients::key::{KeyRule, Part};
use crate::setup::clients::list::{Line, List, ListError, Server, lines, parse_list, select_pool};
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

pub(super) fn is_own(words: &[&str]) -> bool {
    words.contains(&"servers:")
        || matches!(words, ["-", entry, ..] if Server::parse_twemproxy(entry).is_some())
}

pub(super) fn read(list: &mut List, text: &str, options: Options<'_>) -> Result<(), ListError> {
    let chosen_hash = options.hash.or(list.client.id.strip_prefix("twemproxy-"));
    if !lines(text).iter().any(|line| line.words.contains(&"servers:")) {
        // Server lines alone form one pool without a name, so choosing a pool is an error.
        select_pool(vec![("", ())], options.pool)?;
        set_hash(list, chosen_hash, options.tag)?;
        if options.tag.is_none() {
            list.notes.push(text!(strings::LIST_ASSUMES, what = "distribution: ketama"));
        }
        return parse_list(list, text);
    }
    let values = yaml::values(text)?;
    let mut settings = Vec::new();
    for (number, path) in &values {
        let mut words: Vec<&str> = path.iter().map(String::as_str).collect();
        // A full path is a pool, a setting and a value, but a pool may have been copied without its name.
        if words.len() < 3 {
            words.insert(0, "");
        }
        settings.push(Line { number: *number, words });
    }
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
    if chosen_hash.is_some() && chosen_hash != hash || options.tag.is_some() {
        return Err(text!(strings::LIST_OWN_HASH).into());
    }
    Ok(set_hash(list, hash, tag)?)
}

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
