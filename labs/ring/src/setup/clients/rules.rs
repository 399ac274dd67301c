//! The table of clients, and their hash functions. Each row reproduces owners that the tests have recorded.
//!
//! A row says how a client names a server, what it does with weights, and by which [`Rule`] it chooses a key's server.

use std::borrow::Cow;

use faultscope_protocol::ring::placement::{Algorithm, PlacementScheme, crc32, fnv1a_64};

/// How a ring's points are computed. The MD5 rings differ in the arithmetic that gives a server's number of digests.
#[derive(Clone, Copy)]
pub(crate) enum Points {
    Md5Single,
    Md5Double,
    Md5Exact,
    /// The Jenkins hash, or `Md5Single` if any weight exceeds 1.
    Jenkins,
    Nginx,
    /// `Md5Single`, with the servers sorted by the length of their names and then alphabetically.
    Twemproxy,
}

/// A library or proxy, in one configuration.
pub(crate) struct Client {
    /// The value of `--client`.
    pub(crate) id: &'static str,
    /// The product, the version that was measured, and any option.
    pub(crate) title: &'static str,
    pub(crate) names: Names,
    pub(crate) weights: Weights,
    pub(super) rule: Rule,
}

impl Client {
    /// Returns the program whose config the client takes, if any.
    pub(crate) const fn program(&self) -> Option<Program> {
        match self.rule {
            Rule::Ring(Points::Twemproxy, _) => Some(Program::Twemproxy),
            Rule::Ring(Points::Nginx, _) => Some(Program::Nginx),
            Rule::Nearest => Some(Program::Haproxy),
            Rule::Slots => Some(Program::Redis),
            Rule::Tokens => Some(Program::Cassandra),
            _ => None,
        }
    }
}

/// A program whose config or output describes its servers.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Program {
    Twemproxy,
    Nginx,
    Haproxy,
    Redis,
    Cassandra,
}

impl Program {
    pub(crate) fn client(self) -> &'static Client {
        CLIENTS.iter().find(|client| client.program() == Some(self)).expect("every program should have a row")
    }
}

/// How a client identifies a server.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Names {
    /// By any text, as written.
    Verbatim,
    /// By `host:port`, or only `host` for the default port.
    Short,
    /// As with `Short`, but the list must state every port.
    WithPort,
    /// By `host:port`, adding the default port if it is missing.
    Full,
    /// By partition number, from 0.
    Partition,
}

/// What a client does with weights.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Weights {
    /// It has no way to state them.
    Refused,
    Ignored,
    /// They divide a fixed number of points or hash values.
    Relative,
    /// Each unit adds points to the ring.
    Absolute,
}

pub(super) type KeyHash = fn(&str) -> u32;

/// How a client chooses a key's server.
#[derive(Clone, Copy)]
pub(super) enum Rule {
    /// The hash modulo the number of servers.
    Modulo(KeyHash),
    /// Fifteen bits of CRC-32 modulo the total weight, in a list that repeats each server by its weight.
    Buckets,
    /// The first point at or after the hash.
    Ring(Points, KeyHash),
    /// The highest MurmurHash3 of the server's name and the key.
    Rendezvous,
    /// Redis Cluster's hash slots.
    Slots,
    /// HAProxy's ring: the nearest point in either direction.
    Nearest,
    /// The first of the given tokens at or after the key's.
    Tokens,
}

/// Every client. The first is the editor's default.
#[rustfmt::skip]
pub(crate) static CLIENTS: [Client; 20] = {
    use Names::{Full, Partition, Short, Verbatim, WithPort};
    use Points::{Jenkins, Md5Double, Md5Exact, Md5Single, Nginx, Twemproxy};
    use Rule::{Buckets, Modulo, Nearest, Rendezvous, Ring, Slots, Tokens};
    use Weights::{Absolute, Ignored, Refused, Relative};
    [
        row("pylibmc-ketama-weighted", "pylibmc 1.6.3 (ketama_weighted)", Short, Relative, Ring(Md5Single, md5)),
        row("pylibmc-ketama", "pylibmc 1.6.3 (ketama)", Short, Relative, Ring(Jenkins, jenkins)),
        row("pylibmc", "pylibmc 1.6.3", Short, Ignored, Modulo(jenkins)),
        row("pymemcache", "pymemcache 4.0.0", Full, Refused, Rendezvous),
        row("python-memcached", "python-memcached 1.62", Full, Relative, Buckets),
        row("npm-memjs", "memjs 1.3.2", Full, Refused, Modulo(times_31)),
        row("npm-memcached", "npm memcached 2.2.2", Short, Relative, Ring(Md5Double, md5)),
        row("npm-hashring", "npm hashring 3.2.0", Verbatim, Relative, Ring(Md5Double, md5)),
        row("uhashring-ketama", "uhashring 2.5 (ketama)", Verbatim, Relative, Ring(Md5Exact, after_md5)),
        row("twemproxy", "twemproxy 0.5.0", WithPort, Relative, Ring(Twemproxy, fnv1a_64)),
        row("twemproxy-md5", "twemproxy 0.5.0 (md5)", WithPort, Relative, Ring(Twemproxy, md5)),
        row("nginx-consistent", "nginx 1.22.1 (hash consistent)", Verbatim, Absolute, Ring(Nginx, crc)),
        row("redis-cluster", "Redis Cluster 8.8.0", Verbatim, Refused, Slots),
        row("haproxy", "HAProxy 2.6.12", Verbatim, Relative, Nearest),
        row("cassandra", "Cassandra (nodetool ring)", Verbatim, Refused, Tokens),
        row("kafka-python", "kafka-python 3.0.12", Partition, Refused, Modulo(murmur2_positive)),
        row("aiokafka", "aiokafka 0.14.0", Partition, Refused, Modulo(murmur2_positive)),
        row("kafkajs", "kafkajs 2.2.4", Partition, Refused, Modulo(murmur2_positive)),
        row("platformatic-kafka", "@platformatic/kafka 2.12.1", Partition, Refused, Modulo(murmur2)),
        row("confluent-kafka", "confluent-kafka 2.16.1", Partition, Refused, Modulo(crc)),
    ]
};

const fn row(id: &'static str, title: &'static str, names: Names, weights: Weights, rule: Rule) -> Client {
    Client { id, title, names, weights, rule }
}

pub(super) fn md5(key: &str) -> u32 {
    PlacementScheme::new(Algorithm::Ketama).position(key, 0) as u32
}

/// uhashring takes the first point strictly after the hash.
fn after_md5(key: &str) -> u32 {
    md5(key).wrapping_add(1)
}

pub(super) fn crc(key: &str) -> u32 {
    crc32(key.as_bytes())
}

fn murmur2(key: &str) -> u32 {
    murmur2::murmur2(key.as_bytes(), murmur2::KAFKA_SEED)
}

fn murmur2_positive(key: &str) -> u32 {
    murmur2(key) & 0x7fff_ffff
}

/// Computes pymemcache's score from the [`low_bytes`] of a server and a key.
pub(super) fn rendezvous_score(server: &[u8], key: &[u8]) -> u32 {
    murmur3::murmur3_32_of_slice(&[server, key].join(&b'-'), 0)
}

/// Returns the low byte of each code point, which is all that pymemcache hashes.
pub(super) fn low_bytes(text: &str) -> Cow<'_, [u8]> {
    if text.is_ascii() { Cow::Borrowed(text.as_bytes()) } else { text.chars().map(|ch| ch as u8).collect() }
}

/// Computes Jenkins's one-at-a-time hash. libmemcached sign-extends each byte, so a library's version would
/// misplace keys that are not ASCII.
pub(super) fn jenkins(key: &str) -> u32 {
    let hash = key.bytes().fold(0, |hash: u32, byte| {
        let hash = hash.wrapping_add_signed(byte.cast_signed().into());
        let hash = hash.wrapping_add(hash << 10);
        hash ^ (hash >> 6)
    });
    let hash = hash.wrapping_add(hash << 3);
    let hash = hash ^ (hash >> 11);
    hash.wrapping_add(hash << 15)
}

/// Computes the absolute value of Java's `String.hashCode`. memjs hashes UTF-16 units, whereas hash libraries
/// take bytes.
fn times_31(key: &str) -> u32 {
    key.encode_utf16()
        .fold(0, |hash: i32, unit| hash.wrapping_mul(31).wrapping_add(unit.into()))
        .unsigned_abs()
}
