//! A client with its servers: which server gets a key, each server's share, and how many keys a change moves.
//!
//! A lookup hashes the key to a *position*, and finds that position's server by the client's [`Rule`]. Where shares or
//! movement cannot be computed exactly, they are estimated by looking up evenly spaced positions.

use faultscope_lab::i18n::excerpt;
use faultscope_practice::{Text, text};
use faultscope_protocol::ring::placement::{Algorithm, Placement, PlacementScheme, SLOTS, crc32_short};

use super::list::{List, Server};
use super::points::{haproxy_ring, ring};
use super::rebalance::rebalance;
use super::rules::{Rule, Weights, low_bytes, rendezvous_score};
use crate::setup::strings;

/// The number of hash values from which movement is estimated. They cover all buckets and slots equally.
const SAMPLES: u32 = 1 << 15;
/// A prime just below 2³² / [`SAMPLES`]. Its multiples cover all remainders evenly, and go round a ring in order,
/// which is faster than random lookups.
const SAMPLE_STEP: u64 = 131_071;
/// The number of points that nginx tries before it falls back to round robin.
const NGINX_TRIES: usize = 21;

/// The servers of one client.
pub(crate) struct Pool {
    pub(crate) list: List,
    /// The servers' names, and their points if the client has a ring or slots.
    pub(crate) placement: Placement,
    /// The running totals of the weights.
    bucket_ends: Vec<u64>,
}

impl Pool {
    pub(crate) fn new(list: List) -> Self {
        let servers = &list.servers;
        let names = servers.iter().map(|server| server.name.clone());
        let with_positions = |algorithm| {
            let positions = servers.iter().map(|server| server.positions.clone()).collect();
            Placement::with_points(PlacementScheme::new(algorithm), names.clone().collect(), positions)
        };
        let placement = match list.client.rule {
            Rule::Ring(points, _) => ring(points, servers),
            Rule::Nearest => haproxy_ring(servers),
            Rule::Tokens => with_positions(Algorithm::Ring),
            Rule::Slots if servers.iter().any(|it| !it.positions.is_empty()) => {
                with_positions(Algorithm::Slots)
            }
            Rule::Slots => Placement::new(PlacementScheme::new(Algorithm::Slots), names),
            Rule::Modulo(_) | Rule::Buckets | Rule::Rendezvous => {
                Placement::new(PlacementScheme::new(Algorithm::ModN), names)
            }
        };
        let mut bucket_ends = Vec::new();
        let mut total_weight = 0;
        for server in servers {
            total_weight += u64::from(server.weight);
            bucket_ends.push(total_weight);
        }
        Self { list, placement, bucket_ends }
    }

    /// Returns the pool that results from changing to the servers of `later`. Only slots depend on history.
    pub(crate) fn change_to(&self, later: Self) -> Self {
        match self.list.client.rule {
            Rule::Slots => Self { placement: rebalance(&self.placement, later.placement), ..later },
            _ => later,
        }
    }

    /// Returns whether the list has weights that have no effect.
    pub(crate) fn ignores_weights(&self) -> bool {
        self.list.client.weights == Weights::Ignored
            && self.list.servers.iter().any(|server| server.weight > 1)
    }

    /// Returns the server of a key, or `None` if its requests go to the servers in turn. Fails if the key does not have the
    /// form that the config hashes.
    pub(crate) fn owner(&self, key: &str) -> Result<Option<&Server>, Text> {
        let servers = &self.list.servers;
        let position = match (&self.list.key, self.list.client.rule) {
            (Some(rule), _) => rule.part.of(key)?.map(&*rule.position),
            (None, Rule::Modulo(hash) | Rule::Ring(_, hash)) => Some(hash(key).into()),
            (None, Rule::Buckets) => Some(crc32_short(key).into()),
            (None, Rule::Slots | Rule::Nearest | Rule::Tokens) => {
                Some(self.placement.scheme().position(key, 0))
            }
            (None, Rule::Rendezvous) => return Ok(self.highest_scorer(key)),
        };
        let index = match position {
            Some(position) => self.index_at(position),
            // The key lacks the part that is hashed, so the proxy uses round robin.
            None => self.only_server(),
        };
        Ok(index.map(|index| &servers[index]))
    }

    /// Returns the server that rendezvous hashing chooses. The greater name wins a tie.
    fn highest_scorer(&self, key: &str) -> Option<&Server> {
        let key = low_bytes(key);
        self.list.servers.iter().max_by_key(|&server| {
            let score = rendezvous_score(&low_bytes(&server.identity), &key);
            (score, &server.identity)
        })
    }

    /// Says what is hashed for a valid key, unless that is all of it, by the client's own function.
    pub(crate) fn describe_key(&self, key: &str) -> Option<Text> {
        Some(self.list.key.as_ref()?.describe(key))
    }

    /// Says what is hashed for a server, if anything.
    pub(crate) fn describe_servers(&self) -> Option<Text> {
        let name = excerpt(&self.list.servers.first()?.identity);
        match self.list.client.rule {
            Rule::Ring(..) | Rule::Rendezvous => Some(text!(strings::HASHED_SERVER, name)),
            Rule::Nearest => Some(text!(strings::HASHED_ID)),
            _ => None,
        }
    }

    /// Returns the index of the server that the client takes to be `server`.
    pub(crate) fn index_of(&self, server: &Server) -> Option<usize> {
        self.list.servers.iter().position(|known| known.identity == server.identity)
    }

    /// Returns each server's expected fraction of keys whose hashes are uniform.
    pub(crate) fn shares(&self) -> Vec<f64> {
        let count = self.list.servers.len();
        let has_down = self.list.servers.iter().any(|server| server.is_down);
        if !self.has_short_hash() && !has_down {
            return match self.placement.shares_ppb() {
                Some(shares) => {
                    shares.into_iter().map(|parts_per_billion| parts_per_billion as f64 / 1e9).collect()
                }
                // Without a ring, the servers are equally likely.
                None => vec![1.0 / count as f64; count],
            };
        }
        let mut shares = vec![0.0; count];
        for index in self.samples().filter_map(|position| self.index_at(position)) {
            shares[index] += 1.0 / f64::from(SAMPLES);
        }
        shares
    }

    /// Estimates the fraction of keys that have another server in `later`.
    pub(crate) fn moved_share(&self, later: &Self) -> f64 {
        let new_indices: Vec<_> = self.list.servers.iter().map(|server| later.index_of(server)).collect();
        if matches!(self.list.client.rule, Rule::Rendezvous) {
            // A key stays exactly if the highest scorer of the two lists together is in both.
            let common = new_indices.iter().flatten().count();
            let total = self.list.servers.len() + later.list.servers.len() - common;
            return 1.0 - common as f64 / total as f64;
        }
        // A key without a fixed server counts as moving only if it gets one.
        let stays = |position: u64| match (self.index_at(position), later.index_at(position)) {
            (Some(old), Some(new)) => new_indices[old] == Some(new),
            (None, None) => true,
            _ => false,
        };
        let moved = self.samples().filter(|&position| !stays(position)).count();
        moved as f64 / f64::from(SAMPLES)
    }

    /// Returns whether positions have only 15 bits, so that the samples can be all of them.
    const fn has_short_hash(&self) -> bool {
        self.list.has_short_hash || matches!(self.list.client.rule, Rule::Buckets)
    }

    /// Returns [`SAMPLES`] positions, spread evenly over those that keys can have.
    fn samples(&self) -> impl Iterator<Item = u64> {
        (0..u64::from(SAMPLES)).map(move |number| match self.list.client.rule {
            _ if self.has_short_hash() => number,
            Rule::Slots => number % SLOTS,
            // These rings have 64-bit positions, and the others 32-bit ones.
            Rule::Nearest | Rule::Tokens => (number * SAMPLE_STEP) << 32,
            _ => number * SAMPLE_STEP,
        })
    }

    /// Returns the index of the server for a key's position, unless it has no fixed one.
    fn index_at(&self, position: u64) -> Option<usize> {
        match self.list.client.rule {
            Rule::Buckets => {
                let bucket = position % self.bucket_ends.last()?;
                Some(self.bucket_ends.partition_point(|&end| end <= bucket))
            }
            // The first running server clockwise. Among these rings, only nginx's can have a server that is down.
            Rule::Ring(..) => {
                let (before, after) = self.placement.points().split_at(self.placement.successor(position));
                let mut tried = after.iter().chain(before).take(NGINX_TRIES).map(|point| point.node as usize);
                tried.find(|&index| !self.list.servers[index].is_down).or_else(|| self.only_server())
            }
            _ => self.placement.owner(position).map(|index| index as usize),
        }
    }

    /// Returns the index of the server that round robin chooses, if only one is in service.
    fn only_server(&self) -> Option<usize> {
        let mut running = (0..self.list.servers.len()).filter(|&index| !self.list.servers[index].is_down);
        match (running.next(), running.next()) {
            (Some(only), None) => Some(only),
            _ => None,
        }
    }
}
