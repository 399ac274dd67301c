//! The paths of messages through the gutter to the right of the servers. The servers are too close together
//! for a message to be seen travelling straight from one to the next.

use faultscope_lab::prelude::*;
use faultscope_protocol::replication::SERVER;

use crate::World;

/// Routes each server's messages to other servers, and to nodes that are drawn above the servers, through a gutter
/// that is `width` pixels wide.
pub(super) fn route_through_gutter(world: World<'_>, diagram: &mut Diagram<'_>, width: f64) {
    let (mut servers, mut others) = (Vec::new(), Vec::new());
    for node in world.servers().chain(world.clients()) {
        let group = if node.role() == SERVER { &mut servers } else { &mut others };
        group.extend(diagram.placement(node.id).map(|placement| (node.id, placement.bounds)));
    }
    let Some(&(_, first)) = servers.first() else { return };
    others.retain(|(_, bounds)| bounds.bottom() < first.y && bounds.right() > first.at(0.3, 0.0).x);
    for (index, &(id, bounds)) in servers.iter().enumerate() {
        for (skipped, &(other, below)) in servers.iter().skip(index + 1).enumerate() {
            // A path that skips a server encloses those between neighbours.
            let (port, reach) = if skipped == 0 { (0.6, 0.6) } else { (0.4, 0.85) };
            let (start, end) = (bounds.at(1.0, port), below.at(1.0, 1.0 - port));
            let out = Point::new(reach * width, 0.0);
            diagram.route(id, other, [start, start + out, end + out, end]);
        }
        for &(other, above) in &others {
            let (end, x) = (bounds.at(1.0, 0.5), bounds.right() + 0.6 * width);
            let start = Point::new(x.max(above.x + 12.0).min(above.right() - 12.0), above.bottom());
            diagram.route(
                other,
                id,
                [start, Point::new(x - 12.0, start.y + 12.0), Point::new(x + 12.0, end.y), end],
            );
        }
    }
}
