//! Computes where the clients put their servers on a ring.
//!
//! A server has many *points*, which are hashes of its name and a counter. In the ketama scheme, a server of average
//! weight has 40 MD5 digests, and each digest gives four points. The clients compute that number with different
//! precision, so one may get 39 where another gets 40. Each formula is reproduced exactly, since keys depend on it.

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
    let total_weight: u64 = servers.iter().map(|server| u64::from(server.weight)).sum();
    // Points do coincide in long lists. The server that is earlier here wins, which in most clients is the first listed.
    let mut ranked = Vec::new();
    for (index, server) in (0u32..).zip(servers) {
        ranked.push((index, server_points(points, server, total_weight, servers.len())));
    }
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

/// Returns the points of one of `server_count` servers.
fn server_points(points: Points, server: &Server, total_weight: u64, server_count: usize) -> Vec<u64> {
    let weight = server.weight;
    let is_unweighted = total_weight == server_count as u64;
    let digests = match points {
        Points::Nginx => return nginx_points(&server.identity, weight as usize),
        Points::Jenkins if is_unweighted => return jenkins_points(server),
        Points::Jenkins | Points::Md5Single | Points::Twemproxy => {
            single_precision_digests(weight, total_weight, server_count)
        }
        Points::Md5Double => {
            (f64::from(weight) / total_weight as f64 * f64::from(KETAMA_DIGESTS) * server_count as f64) as u32
        }
        Points::Md5Exact => {
            (u64::from(weight) * u64::from(KETAMA_DIGESTS) * server_count as u64 / total_weight) as u32
        }
    };
    ketama_node_points(&server.identity, digests)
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
    let mut points = Vec::new();
    let mut point: u32 = 0;
    for _ in 0..weight * NGINX_POINTS_PER_WEIGHT {
        let mut digest = prefix.clone();
        digest.update(&point.to_le_bytes());
        point = digest.finalize();
        points.push(u64::from(point));
    }
    points
}

/// Builds HAProxy's ring. A server without an id gets the first free one from its place in the list on.
pub(super) fn haproxy_ring(servers: &[Server]) -> Placement {
    let mut entries = Vec::new();
    let mut next_id = 0;
    for server in servers {
        next_id += 1;
        while server.id.is_none() && servers.iter().any(|other| other.id == Some(next_id)) {
            next_id += 1;
        }
        let weight = if server.is_down { 0 } else { server.weight };
        entries.push((server.name.clone(), server.id.unwrap_or(next_id), weight));
    }
    Placement::haproxy(Proxy::Haproxy, entries)
}
