//! The points of the clients' rings.

use crc::{CRC_32_ISO_HDLC, Crc};
use faultscope_core::collections::sort_by_key;
use faultscope_protocol::ring::placement::{
    Algorithm, KETAMA_DIGESTS, Placement, PlacementScheme, Proxy, ketama_node_points,
};

use super::list::Server;
use super::rules::{Points, jenkins};

const JENKINS_POINTS: u32 = 100;
const NGINX_POINTS_PER_WEIGHT: usize = 160;

/// Builds a ring of 32-bit positions.
pub(super) fn ring(points: Points, servers: &[Server]) -> Placement {
    let total: u64 = servers.iter().map(|server| u64::from(server.weight)).sum();
    let count = servers.len();
    let positions = |server: &Server| {
        let weight = server.weight;
        let digests = match points {
            Points::Nginx => return nginx_points(&server.identity, weight as usize),
            Points::Jenkins if total == count as u64 => return jenkins_points(server),
            Points::Jenkins | Points::Md5Single | Points::Twemproxy => {
                single_precision_digests(weight, total, count)
            }
            Points::Md5Double => {
                (f64::from(weight) / total as f64 * f64::from(KETAMA_DIGESTS) * count as f64) as u32
            }
            Points::Md5Exact => (u64::from(weight) * u64::from(KETAMA_DIGESTS) * count as u64 / total) as u32,
        };
        ketama_node_points(&server.identity, digests)
    };
    // Points do coincide in long lists. In most clients, the first server listed wins.
    let mut ranked: Vec<_> = (0u32..).zip(servers.iter().map(positions)).collect();
    match points {
        // uhashring overwrites the earlier server's point.
        Points::Md5Exact => ranked.reverse(),
        Points::Twemproxy => sort_by_key(&mut ranked, |(index, _)| {
            let identity = &servers[*index as usize].identity;
            (identity.len(), identity)
        }),
        _ => {}
    }
    let names = servers.iter().map(|server| server.name.clone()).collect();
    Placement::with_ranked_points(PlacementScheme::new(Algorithm::Ketama), names, ranked)
}

/// Returns a server's number of MD5 digests, reproducing the `float` rounding of libmemcached and twemproxy.
fn single_precision_digests(weight: u32, total_weight: u64, servers: usize) -> u32 {
    (weight as f32 / total_weight as f32 * KETAMA_DIGESTS as f32 * servers as f32) as u32
}

fn jenkins_points(server: &Server) -> Vec<u64> {
    (0..JENKINS_POINTS).map(|number| jenkins(&format!("{}-{number}", server.identity)).into()).collect()
}

/// Returns a server's points in nginx. Each is the CRC-32 of its host, its port and the previous point.
fn nginx_points(address: &str, weight: usize) -> Vec<u64> {
    static CRC: Crc<u32> = Crc::<u32>::new(&CRC_32_ISO_HDLC);
    let has_port = |(_, port): &(&str, &str)| port.bytes().all(|byte| byte.is_ascii_digit());
    let (host, port) = match address.strip_prefix("unix:") {
        Some(socket) => (socket, ""),
        None => address.rsplit_once(':').filter(has_port).unwrap_or((address, "")),
    };
    let mut prefix = CRC.digest();
    prefix.update(format!("{host}\0{port}").as_bytes());
    let next = |previous: &u32| {
        let mut digest = prefix.clone();
        digest.update(&previous.to_le_bytes());
        Some(digest.finalize())
    };
    std::iter::successors(Some(0), next)
        .skip(1)
        .take(weight * NGINX_POINTS_PER_WEIGHT)
        .map(u64::from)
        .collect()
}

/// Builds HAProxy's ring. A server without an id gets the first free one from its place in the list on.
pub(super) fn haproxy_ring(servers: &[Server]) -> Placement {
    let mut next = 0;
    let assign = |server: &Server| {
        next += 1;
        while server.id.is_none() && servers.iter().any(|other| other.id == Some(next)) {
            next += 1;
        }
        (server.name.clone(), server.id.unwrap_or(next), if server.is_down { 0 } else { server.weight })
    };
    Placement::haproxy(Proxy::Haproxy, servers.iter().map(assign).collect())
}
