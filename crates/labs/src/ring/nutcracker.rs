//! Key placement as computed by nutcracker (twemproxy) with `distribution: ketama`.
//!
//! It differs from libketama in what it hashes. A server's points derive from its name, or else from its
//! address, omitting port 11211. Keys use the configured hash (`fnv1a_64` by default), truncated to 32 bits.

use faultscope_protocol::ring::placement::{
    Algorithm, FNV_64, KETAMA_DIGESTS, Placement, Scheme, crc32, crc32_short, fnv,
};

pub(super) type KeyHash = fn(&str) -> u32;

/// The offset basis and prime of 32-bit FNV.
const FNV_32: (u32, u32) = (0x811c_9dc5, 0x0100_0193);

/// The supported hashes by their config names, default first.
pub(super) const HASHES: [(&str, KeyHash); 7] = [
    ("fnv1a_64", |key| fnv(key, FNV_64, true)),
    ("fnv1_64", |key| fnv(key, FNV_64, false)),
    ("fnv1a_32", |key| fnv(key, FNV_32, true)),
    ("fnv1_32", |key| fnv(key, FNV_32, false)),
    ("md5", |key| Scheme::new(Algorithm::Ketama).position(key, 0) as u32),
    ("crc32", crc32_short),
    ("crc32a", crc32),
];

/// A server entry in nutcracker's config.
pub(super) struct Server {
    /// The name shown in the output.
    pub(super) name: String,
    /// The string hashed to produce the server's points.
    hashed: String,
    weight: u32,
}

/// Parses an entry of `servers:`, such as `- 10.0.1.1:11211:1 first`.
pub(super) fn parse_server(line: &str) -> Option<Server> {
    let mut tokens = line.strip_prefix("- ").unwrap_or(line).split_whitespace();
    let (address, weight) = tokens.next()?.rsplit_once(':')?;
    let (host, port) = address.rsplit_once(':')?;
    let port: u16 = port.parse().ok()?;
    let weight = weight.parse().ok().filter(|&weight| weight > 0)?;
    let named = tokens.next();
    let hashed = named.unwrap_or(if port == 11211 { host } else { address }).to_owned();
    let name = named.unwrap_or(address).to_owned();
    tokens.next().is_none().then_some(Server { name, hashed, weight })
}

/// Builds the ring, reproducing nutcracker's `float` rounding.
pub(super) fn placement(servers: Vec<Server>) -> Placement {
    let total: u64 = servers.iter().map(|server| u64::from(server.weight)).sum();
    let count = servers.len() as f32;
    let digests = |weight: u32| {
        let share = weight as f32 / total as f32 * KETAMA_DIGESTS as f32 * count;
        (f64::from(share) + 1e-10) as f32 as u32
    };
    let hashed = servers.iter().map(|server| (server.hashed.clone(), digests(server.weight))).collect();
    Placement::ketama(hashed).with_names(servers.into_iter().map(|server| server.name).collect())
}
