//! Chooses servers whose hashes are far enough apart to draw. Angles are whole degrees from the top.

use faultscope_practice::figure;
use faultscope_practice::prelude::*;
use faultscope_protocol::ring::{Params, Ring, key_name};

use super::cluster::{self, tint};
use super::strings;

/// The least angle between two servers at which their discs fit on the circle.
const SERVER_GAP_DEGREES: u16 = 20;
/// The least angle between a key and a server.
const KEY_GAP_DEGREES: u16 = 15;
/// The number of servers that a run may contain besides those on the ring. Names are consecutive, so other positions
/// can only be reached by leaving some servers out.
const MAX_UNUSED: u16 = 3;

/// Servers and their hash positions.
pub(super) struct Layout {
    params: Params,
    /// The servers in ascending order. The first is the coordinator, which cannot join or leave.
    pub(super) servers: Vec<NodeId>,
    /// Their positions, clockwise.
    pub(super) points: Vec<(u16, NodeId)>,
}

impl Layout {
    /// Draws `count` servers, with two positions each if `has_virtual_nodes`.
    pub(super) fn draw(
        generator: &mut Generator,
        count: u64,
        has_virtual_nodes: bool,
    ) -> Result<Self, Rejection> {
        let (virtual_nodes, gap) =
            if has_virtual_nodes { (2, figure::Ring::MIN_GAP_DEGREES) } else { (1, SERVER_GAP_DEGREES) };
        // Twice as many host names would not fit on a phone.
        let named_servers = !has_virtual_nodes && !generator.one_in(3);
        let params = Params { virtual_nodes, named_servers, ..Params::default() };
        let mut servers = Vec::from_iter((1..=count as u16 + MAX_UNUSED).map(NodeId::server));
        generator.shuffle(&mut servers[1..]);
        servers.truncate(count as usize);
        sort(&mut servers);
        let placement = params.placement(&servers);
        let points = Vec::from_iter(
            placement.points().iter().map(|point| (degrees(point.position), servers[point.node as usize])),
        );
        require(arcs(&points).all(|(start, end, _)| sweep(start, end) >= gap))?;
        Ok(Self { params, servers, points })
    }

    /// Boots a cluster whose members are the servers other than `standby`.
    pub(super) fn boot(
        &self,
        generator: &mut Generator,
        replicas: usize,
        standby: Option<NodeId>,
    ) -> Result<Simulation<Ring>, Rejection> {
        let is_member = |server: NodeId| self.servers.contains(&server) && Some(server) != standby;
        let last = self.servers.last().map_or(0, |server| server.number());
        // A cluster cannot start with fewer members, so those that are not wanted leave later.
        let least = replicas.max(2) as u16;
        let initial = (least + 1..=last)
            .take_while(|&number| is_member(NodeId::server(number)))
            .last()
            .unwrap_or(least);
        let names = if self.params.named_servers { "hosts" } else { "ids" };
        let spec = format!(
            "ring;nodes={initial};server_names={names};virtual_nodes={};replication_factor={replicas};\
             keys=12;key_names=words",
            self.params.virtual_nodes
        );
        let mut simulation = cluster::boot(generator, &spec)?;
        for server in (initial + 1..=last).map(NodeId::server) {
            simulation.act(format_args!("join.{server}"))?;
            if is_member(server) {
                cluster::execute(&mut simulation, server, "join")?;
            }
        }
        for server in (2..=least).map(NodeId::server).filter(|&server| !is_member(server)) {
            cluster::execute(&mut simulation, server, "leave")?;
        }
        Ok(simulation)
    }

    pub(super) fn name(&self, server: NodeId) -> String {
        self.params.server_name(server)
    }

    pub(super) fn node(&self, server: NodeId) -> Item {
        Item::node(self.name(server), tint(server))
    }

    pub(super) fn has_virtual_nodes(&self) -> bool {
        self.params.virtual_nodes > 1
    }

    /// Returns the angle of a key, unless it is too close to a server.
    pub(super) fn key_angle(&self, key: u32) -> Option<u16> {
        let angle = degrees(self.params.scheme().position(&key_name(key), 0));
        let gap = if self.params.named_servers { KEY_GAP_DEGREES } else { KEY_GAP_DEGREES * 3 / 4 };
        self.points.iter().all(|&(at, _)| (gap..=360 - gap).contains(&sweep(angle, at))).then_some(angle)
    }

    /// Returns every position, clockwise from `angle`.
    pub(super) fn clockwise_from(&self, angle: u16) -> Vec<(u16, NodeId)> {
        let (before, after) = self.points.split_at(self.points.partition_point(|&(at, _)| at < angle));
        [after, before].concat()
    }

    /// Describes the ring, followed by a skill's own assumptions.
    pub(super) fn assumptions(&self, details: Text) -> Text {
        text!(if self.has_virtual_nodes() { strings::VIRTUAL_RING } else { strings::PLAIN_RING }, details)
    }
}

/// Returns the start and end of the arc that leads to each position, and that position's server.
pub(super) fn arcs(points: &[(u16, NodeId)]) -> impl Iterator<Item = (u16, u16, NodeId)> {
    points.iter().zip(points.iter().cycle().skip(1)).map(|(&(start, _), &(end, server))| (start, end, server))
}

/// Returns the words in the centre of a solved ring.
pub(super) fn solution(headline: &Text, remark: &Text) -> Text {
    Text::from_fn(&|lang| format!("{}\n{}", headline.get(lang), remark.get(lang)))
}

fn degrees(position: u64) -> u16 {
    (((position >> 32) * 360) >> 32) as u16
}

fn sweep(start: u16, end: u16) -> u16 {
    (end + 360 - start) % 360
}
