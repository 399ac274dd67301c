//! The places of the nodes and panels, and the paths between them.
//!
//! Any host can run either service, so any two can exchange requests. The two machines therefore face each other
//! across an empty channel, which starts at the balancer. Every stream stays in it, and so never passes behind a box.

use faultscope_lab::prelude::*;
use faultscope_protocol::incident::{BALANCER_ID, MONITOR_ID, hosts, machine_of};

/// The width from which requests flow from left to right rather than downwards, in pixels.
const MIN_LANDSCAPE_WIDTH: f64 = 600.0;
/// The height of a machine's title, in pixels.
const TITLE_HEIGHT: f64 = 17.0;
/// The height of the monitor and the console, in pixels.
const MONITOR_HEIGHT: f64 = 30.0;
/// The height of a host until something fails, in pixels.
const SMALL_HOST_HEIGHT: f64 = 30.0;
/// The number of hosts on each machine.
const SLOTS: usize = 3;

/// The rectangle allotted to each part of the diagram.
pub(super) struct Layout {
    pub(super) is_landscape: bool,
    pub(super) customers: Rect,
    pub(super) console: Rect,
    pub(super) balancer: Rect,
    /// The outline and the title of each machine.
    pub(super) machines: [(Rect, Rect); 2],
    pub(super) hosts: Vec<(NodeId, Rect)>,
    pub(super) monitor: Rect,
    pub(super) replicas: Rect,
    pub(super) chart: Rect,
    channel: Rect,
}

impl Layout {
    pub(super) fn new(area: Rect, has_console: bool) -> Self {
        let console_width = if has_console { (0.22 * area.width).max(76.0) } else { 0.0 };
        if area.width >= MIN_LANDSCAPE_WIDTH {
            Self::landscape(area, console_width)
        } else {
            Self::portrait(area, console_width)
        }
    }

    fn landscape(mut area: Rect, console_width: f64) -> Self {
        let (width, height) = (area.width, area.height);
        let chart = area.take_top((height - 208.0).min(0.48 * height));
        area.take_top(0.03 * height - 2.0);
        let mut front = area.take_left((0.3 * width).max(206.0));
        area.take_left(0.05 * width - 16.0);
        let mut monitor = area.take_bottom(MONITOR_HEIGHT);
        let console = monitor.take_right(console_width).take_right(0.8 * console_width);
        area.take_bottom(0.04 * height - 6.0);
        let host_height = (0.28 * area.height).clamp(50.0, 66.0);
        let channel =
            area.centered(area.width, (area.height - 2.0 * (host_height + TITLE_HEIGHT)).min(110.0));
        let rows = [channel.y - host_height, channel.bottom()]
            .map(|y| Rect { y, height: host_height, ..area }.inset(8.0, 0.0));
        let gap = (0.2 * (area.width - 320.0)).clamp(12.0, 70.0);
        let hosts = place_hosts(&|machine, slot| rows[machine].column(slot, SLOTS, gap));
        let zone_height = host_height + TITLE_HEIGHT + channel.height / 2.0 - 6.0;
        // The titles are on the outside, where no stream crosses them.
        let machines = [
            (rows[0].y - TITLE_HEIGHT, rows[0].y - TITLE_HEIGHT),
            (channel.center().y + 6.0, rows[1].bottom()),
        ]
        .map(|(y, title_y)| {
            (Rect { y, height: zone_height, ..area }, Rect::new(rows[0].x, title_y, 90.0, TITLE_HEIGHT))
        });
        let customers = front.take_left(76.0).take_top(area.height.max(180.0));
        let balancer =
            Rect { x: front.x + 0.18 * front.width, width: 0.82 * front.width, ..area }.centered(140.0, 68.0);
        let replicas =
            front.take_bottom((front.bottom() - balancer.bottom() - 8.0).min(62.0)).inset(4.0, 0.0);
        Self {
            is_landscape: true,
            customers,
            console,
            balancer,
            machines,
            hosts,
            monitor,
            replicas,
            chart,
            channel,
        }
    }

    fn portrait(mut area: Rect, console_width: f64) -> Self {
        let (width, height) = (area.width, area.height);
        let chart = area.take_top((height - 204.0).min(0.42 * height));
        area.take_top(2.0);
        let mut top = area.take_top(64.0);
        area.take_top(2.0);
        let mut monitor = area.take_bottom(MONITOR_HEIGHT);
        area.take_bottom(4.0);
        let console = monitor.take_right(console_width).take_right(0.92 * console_width);
        let channel = area.centered((0.17 * width).min(90.0), area.height);
        let machines = [0, 1].map(|machine| {
            let column = area.inset(5.0, 0.0).column(machine, 2, channel.width);
            (area.column(machine, 2, 10.0), Rect { height: 18.0, ..column })
        });
        area.take_top(14.0);
        let hosts = place_hosts(&|machine, slot| {
            area.inset(5.0, 5.0).column(machine, 2, channel.width).row(slot, SLOTS, 6.0)
        });
        let balancer = top.centered((0.3 * width).min(150.0), 58.0);
        let replicas = top.take_right(top.right() - balancer.right() - 10.0);
        let customers = top.take_left(0.6 * (balancer.x - top.x)).take_right(26.0);
        Self {
            is_landscape: false,
            customers,
            console,
            balancer,
            machines,
            hosts,
            monitor,
            replicas,
            chart,
            channel,
        }
    }

    /// Reduces each host to one line. Its base stays in place.
    pub(super) fn shrink_hosts(&mut self) {
        for (_, rect) in &mut self.hosts {
            *rect = rect.take_bottom(SMALL_HOST_HEIGHT.min(rect.height));
        }
    }

    /// Sets the paths from the balancer and the monitor to each host, and between hosts.
    pub(super) fn route(&self, diagram: &mut Diagram<'_>) {
        let middle = self.channel.center();
        // Points are given along and across the channel.
        let point = |along: f64, across: f64| {
            if self.is_landscape { Point::new(along, across) } else { Point::new(across, along) }
        };
        let split = |at: Point| if self.is_landscape { (at.x, at.y) } else { (at.y, at.x) };
        let center = split(middle).1;
        // Returns the point at a fraction of the side of a host that faces the channel.
        let port = |(id, rect): (NodeId, Rect), fraction: f64| {
            let side = point(fraction, if machine_of(id) == 0 { 1.0 } else { 0.0 });
            split(rect.at(side.x, side.y))
        };
        let outlet = point(1.0, 0.5);
        let start = split(self.balancer.at(outlet.x, outlet.y)).0;
        for (index, &(id, rect)) in self.hosts.iter().enumerate() {
            let (along, across) = port((id, rect), 0.35);
            let lane = center + 0.25 * (across - center);
            let path = if self.is_landscape && index % SLOTS == 0 {
                let (from, to) = (point(start, lane), rect.at(0.0, 0.5));
                let x = from.x.midpoint(to.x);
                [from, Point::new(x, from.y), Point::new(x, to.y), to]
            } else {
                [point(start, lane), point(along, lane), point(along, lane), point(along, across)]
            };
            diagram.route(BALANCER_ID, id, path);
            diagram.route(MONITOR_ID, id, self.monitor_path(index, rect));
            for (other_index, &(other, other_rect)) in self.hosts.iter().enumerate().skip(index + 1) {
                let is_next = other_index == index + 1 && machine_of(other) == machine_of(id);
                let path = if is_next && other_rect.x - rect.right() >= 28.0 {
                    let (from, to) = (rect.at(1.0, 0.5), other_rect.at(0.0, 0.5));
                    [from, from.lerp(to, 1.0 / 3.0), from.lerp(to, 2.0 / 3.0), to]
                } else {
                    let (from, to) = (port((id, rect), 0.7), port((other, other_rect), 0.7));
                    [point(from.0, from.1), point(from.0, center), point(to.0, center), point(to.0, to.1)]
                };
                diagram.route(id, other, path);
            }
        }
    }

    /// Returns the path from the monitor to the host with this index.
    fn monitor_path(&self, index: usize, host: Rect) -> [Point; 4] {
        let is_first_machine = index < SLOTS;
        let (x, end) = if !self.is_landscape {
            (self.channel.center().x, host.at(if is_first_machine { 1.0 } else { 0.0 }, 0.5))
        } else if is_first_machine {
            // The path passes between two hosts of the nearer machine.
            let gap = self.hosts[1].1.x - self.hosts[0].1.right();
            if index == 0 {
                (host.right() + gap / 2.0, host.at(0.9, 1.0))
            } else {
                (host.x - gap / 2.0, host.at(0.1, 1.0))
            }
        } else {
            (host.at(0.75, 1.0).x, host.at(0.75, 1.0))
        };
        let start = Point::new(x, self.monitor.y);
        let corner = Point::new(x, end.y);
        [start, start.lerp(corner, 0.6), start.lerp(corner, 0.95), end]
    }
}

/// Returns each host's rectangle, given that of a slot on a machine.
fn place_hosts(rect_of: &dyn Fn(usize, usize) -> Rect) -> Vec<(NodeId, Rect)> {
    hosts().enumerate().map(|(index, id)| (id, rect_of(usize::from(machine_of(id)), index % SLOTS))).collect()
}
