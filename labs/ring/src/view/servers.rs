//! Places servers on or inside a ring, and clients at its centre. A server's place does not depend on those
//! that join after it.

use std::f64::consts::TAU;

use faultscope_lab::prelude::*;
use faultscope_protocol::ring::placement::{Algorithm, Placement, Proxy};

use super::cluster::{Cluster, tint};

/// The diameter of a disc that holds a host name, in pixels.
const NAMED_DIAMETER: f64 = 50.0;
/// The diameter of a disc that holds the only client's name, in pixels.
const NAMED_CLIENT_DIAMETER: f64 = 40.0;
const MIN_DIAMETER: f64 = 22.0;

/// A server's disc.
pub(super) struct ServerDisc {
    pub(super) server: NodeId,
    pub(super) center: Point,
    /// The server's only position on the ring, in turns, if it has no virtual nodes.
    pub(super) turn: Option<f64>,
}

/// The positions of the servers, and the central space left for clients.
pub(super) struct NodePositions {
    pub(super) discs: Vec<ServerDisc>,
    pub(super) diameter: f64,
    /// The radius of the free space around the centre.
    free_radius: f64,
}

impl NodePositions {
    /// Puts each server at its hash, if it has only one. A server that has not joined waits in the nearest corner of
    /// `bounds`. One that would cover another goes just inside the ring.
    pub(super) fn on_ring(cluster: &Cluster<'_>, bounds: Rect, radius: f64) -> Option<Self> {
        let center = bounds.center();
        let params = cluster.params;
        let has_fixed_position = params.algorithm != Algorithm::ByPosition && params.proxy == Proxy::None;
        if !(params.algorithm.has_virtual_nodes() && params.virtual_nodes == 1 && has_fixed_position) {
            return None;
        }
        let diameter = match (cluster.has_few_keys(), params.named_servers && radius >= 68.0) {
            (true, true) => (radius / 3.3).clamp(NAMED_DIAMETER, 62.0),
            (true, false) => (radius / 3.6).clamp(MIN_DIAMETER, 48.0),
            (false, _) => (radius / 6.0).max(MIN_DIAMETER + 4.0),
        };
        let inner_radius = radius - diameter - 2.0;
        let mut places = Self { discs: Vec::new(), diameter, free_radius: radius - diameter / 2.0 };
        for server in cluster.world.servers().map(|node| node.id) {
            let placement = Placement::new(params.scheme(), [params.server_name(server)]);
            let turn = cluster.ownership.turn(placement.points().first()?.position);
            let step = diameter / (TAU * inner_radius) / 2.0;
            let inside =
                [0.0, 1.0, -1.0, 2.0, -2.0, 3.0, -3.0].map(|steps| (inner_radius, turn + steps * step));
            let inside = inside.map(|(distance, angle)| center.polar(distance, angle));
            let has_room = inner_radius - diameter / 2.0 >= MIN_DIAMETER + 4.0;
            let own = center.polar(radius, turn);
            let corners = bounds.inset(diameter / 2.0, diameter / 2.0).corners();
            let corner = corners.into_iter().min_by_key(|corner| corner.distance(own) as u32);
            let has_joined = cluster.view.involves(server) || cluster.has_left(server);
            let waiting = corner.filter(|corner| corner.distance(center) >= radius + diameter);
            let first = if has_joined { Some(own) } else { waiting };
            let mut candidates = first.into_iter().chain(inside.into_iter().filter(|_| has_room));
            let at = candidates
                .find(|&at| places.discs.iter().all(|disc| disc.center.distance(at) >= diameter))?;
            places.free_radius = places.free_radius.min(at.distance(center) - diameter / 2.0);
            places.discs.push(ServerDisc { server, center: at, turn: Some(turn) });
        }
        (places.free_radius >= MIN_DIAMETER + 4.0).then_some(places)
    }

    /// Spaces the servers evenly within `radius`, leaving a gap for one more. Further servers go between those
    /// positions.
    pub(super) fn inside(cluster: &Cluster<'_>, center: Point, radius: f64) -> Self {
        let slots = (cluster.params.members as usize + 1).max(4);
        let count = cluster.world.servers().len();
        let divisions = slots * count.div_ceil(slots).next_power_of_two();
        let sine = (TAU / 2.0 / divisions as f64).sin();
        let largest = match cluster.params.named_servers && radius >= 115.0 {
            true => NAMED_DIAMETER,
            false => (radius / 2.1).clamp(MIN_DIAMETER, 44.0),
        };
        let diameter = (1.9 * radius * sine / (1.0 + sine)).min(largest);
        let distance = radius - diameter / 2.0;
        let place = |(index, server): (usize, NodeId)| {
            let offset = [1.0, 0.5, 0.25].get(index / slots).copied().unwrap_or(0.75);
            let turn = ((index % slots) as f64 + offset) / slots as f64;
            ServerDisc { server, center: center.polar(distance, turn), turn: None }
        };
        let discs = cluster.world.servers().map(|node| node.id).enumerate().map(place).collect();
        Self { discs, diameter, free_radius: radius - diameter }
    }

    pub(super) fn center_of(&self, server: NodeId) -> Option<Point> {
        self.discs.iter().find(|disc| disc.server == server).map(|disc| disc.center)
    }

    /// Draws every node.
    pub(super) fn draw(&self, cluster: &Cluster<'_>, diagram: &mut Diagram<'_>, center: Point) {
        for disc in &self.discs {
            let style = server_style(cluster, diagram, disc.server, NodeShape::Disc);
            let bounds = Rect::from_center(disc.center, self.diameter, self.diameter);
            diagram.part("servers", |diagram| diagram.node(disc.server, bounds, &style));
        }
        let count = cluster.world.clients().len() as f64;
        let width = (1.6 * self.free_radius).min(76.0 * count).max(MIN_DIAMETER * count + 2.0);
        let height = (1.1 * self.free_radius).min(74.0);
        // If a status line does not fit, shrink the discs to leave more space for messages.
        let height = if height < 46.0 && self.free_radius >= 30.0 && count < 2.0 {
            NAMED_CLIENT_DIAMETER
        } else if self.free_radius < 100.0 {
            height.min(if height < 46.0 { 28.0 } else { 50.0 })
        } else {
            height
        };
        let mut row = Rect::from_center(center, width, height.max(MIN_DIAMETER));
        if height >= 64.0 {
            // Centre the discs rather than the discs with their captions.
            row.y += 14.0;
        }
        for (index, client) in cluster.world.clients().enumerate() {
            let style = client_style(cluster, diagram, client.id);
            diagram.captioned_disc(client.id, row.column(index, count as usize, 2.0), &style);
        }
    }
}

/// Returns a client's style, which is red after a missed read.
pub(super) fn client_style(cluster: &Cluster<'_>, diagram: &Diagram<'_>, client: NodeId) -> NodeStyle {
    let style = diagram.node_style(client, NodeShape::Disc);
    let tint = if style.status_tint == Tint::Danger { Tint::Danger } else { Tint::Neutral };
    // One of several clients is known by its ID.
    let icon = style.icon.filter(|_| cluster.world.clients().len() == 1);
    NodeStyle { tint, icon, subtitle: String::new(), ..style }
}

/// Returns a server's style. Only members and joining servers have a colour.
pub(super) fn server_style(
    cluster: &Cluster<'_>,
    diagram: &Diagram<'_>,
    server: NodeId,
    shape: NodeShape,
) -> NodeStyle {
    let style = diagram.node_style(server, shape);
    let is_involved = cluster.view.involves(server);
    let name = if cluster.params.named_servers { cluster.params.server_name(server) } else { String::new() };
    NodeStyle {
        tint: if is_involved { tint(server) } else { Tint::Neutral },
        outline: if is_involved && style.outline != Outline::Tentative {
            Outline::Plain
        } else {
            Outline::Tentative
        },
        name,
        subtitle: String::new(),
        status: String::new(),
        reserves_timer_arc: false,
        ..style
    }
}
