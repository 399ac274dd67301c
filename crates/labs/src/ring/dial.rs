//! Draws the ring as a dial of arcs, virtual nodes and keys.
//!
//! Position and labels show ownership, and colour is reserved for migrating keys. Algorithms without a ring
//! are drawn as equal sectors.

use faultscope_core::NodeId;
use faultscope_core::collections::{sort, sort_by};
use faultscope_framework::lab::appearance::{Diagram, ScreenClass};
use faultscope_protocol::ring::placement::Algorithm;
use faultscope_protocol::ring::{Params, Phase, View};
use faultscope_scene::{ColorToken, HitTarget, Layer, Point, Style, TextStyle};

use super::keys::{KeyState, KeyStates};
use super::{World, appearance, items_of, newest_view, panel, read_members, strings};

/// The colour of migrating keys and ranges.
pub(super) const MOVING: ColorToken = ColorToken::Kind(2);
/// Above this count, arcs would be thinner than a pixel and are drawn as one band.
const MAX_ARCS: usize = 400;
/// Above this count, virtual nodes are not marked.
const MAX_PINS: usize = 40;
/// The smallest radius that fits a formula, in pixels.
const MIN_FORMULA_RADIUS: f64 = 80.0;
/// The shortest arc that gets a label, in pixels.
const MIN_LABELED_ARC: f64 = 26.0;

/// Draws the dial and its side panel.
pub(super) fn draw(world: World<'_>, diagram: &mut Diagram<'_>) {
    let params = world.params();
    let (Some(view), Some(params)) = (newest_view(world), params) else { return };
    let keys = KeyStates::new(world, view, params);
    let dial = Dial::new(diagram);
    let arcs = ring_arcs(view);
    dial.draw_band(diagram, view, &arcs);
    let keys_per_dot = dial.draw_keys(diagram, &keys);
    if diagram.options.class == ScreenClass::Miniature {
        return;
    }
    dial.draw_pins(diagram, view);
    draw_remarks(world, diagram);
    dial.draw_names(diagram, view, &arcs);
    dial.draw_formula(diagram, view, params);
    panel::draw(world, diagram, &keys, params, keys_per_dot);
}

/// Labels nodes that rejected a command or hold a manually written value. There is no space for other
/// remarks.
fn draw_remarks(world: World<'_>, diagram: &mut Diagram<'_>) {
    for node in world.servers() {
        let manual = items_of(node).into_iter().flatten().find(|(_, item)| strings::is_manual_write(item));
        let (remark, ink) = match manual {
            _ if appearance::rejected_last_command(node) => {
                (diagram.localize(strings::REFUSED).to_owned(), ColorToken::Danger)
            }
            Some((key, item)) => (format!("{key}: {}", item.value), ColorToken::Ink),
            None => continue,
        };
        let Some(position) = diagram.placement(node.id) else { continue };
        let (x, y) = (position.center.x, position.center.y);
        let (above, below) = (y - position.radius - 8.0, y + position.radius + 17.0);
        let outwards = if y < diagram.center.y { [above, below] } else { [below, above] };
        let candidates = outwards.map(|y| Point::new(x, y));
        let text_style = TextStyle::sans(13.0).bold().middle();
        diagram.try_draw_label(&candidates, &remark, text_style, ink, HitTarget::Node(node.id.code()));
    }
}

/// A ring segment, with its owners before and after the pending change.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Arc {
    /// The start angle, in turns.
    start: f64,
    /// The angular length, in turns.
    sweep: f64,
    before: NodeId,
    after: NodeId,
}

impl Arc {
    fn middle(&self) -> f64 {
        self.start + self.sweep / 2.0
    }
}

/// Returns the arcs in clockwise order, or one sector per node if there is no ring.
fn ring_arcs(view: &View) -> Vec<Arc> {
    let Some(bits) = view.placement().scheme().algorithm.ring_bits() else { return equal_sectors(view) };
    let (before, after) = (view.placement(), view.placement_next());
    let mut ends: Vec<u64> =
        before.points().iter().chain(after.points()).map(|point| point.position).collect();
    sort(&mut ends);
    ends.dedup();
    let turn = |position: u64| position as f64 / 2.0_f64.powi(bits as i32);
    let owner = |position: u64| {
        // An arc belongs to its point's node, even if that node is full and its keys overflow.
        let old =
            before.next_points(position, 1).first().and_then(|&index| view.members().get(index as usize));
        let new =
            after.next_points(position, 1).first().and_then(|&index| view.members_next().get(index as usize));
        old.copied().zip(new.copied())
    };
    let mut arcs: Vec<Arc> = Vec::with_capacity(ends.len());
    let mut start = ends.last().map_or(0.0, |&last| turn(last) - 1.0);
    for &end in &ends {
        let Some((before, after)) = owner(end) else { continue };
        let sweep = turn(end) - start;
        match arcs.last_mut().filter(|last| (last.before, last.after) == (before, after)) {
            Some(last) => last.sweep += sweep,
            None => arcs.push(Arc { start, sweep, before, after }),
        }
        start = turn(end);
    }
    arcs
}

fn equal_sectors(view: &View) -> Vec<Arc> {
    let nodes = read_members(view);
    let sweep = 1.0 / nodes.len().max(1) as f64;
    let sector = |(index, &node): (usize, &NodeId)| Arc {
        start: index as f64 * sweep,
        sweep,
        before: node,
        after: node,
    };
    nodes.iter().enumerate().map(sector).collect()
}

/// Returns whether reads still use the placement from before the pending change.
fn reads_old_placement(view: &View) -> bool {
    view.change().is_none_or(|change| change.phase == Phase::Copy)
}

/// The dial's geometry, in pixels.
struct Dial {
    center: Point,
    /// The radius of the band's centre line.
    band_radius: f64,
    band_width: f64,
    /// The radius of the outermost row of keys.
    key_radius: f64,
    dot_radius: f64,
    row_spacing: f64,
    columns: u32,
}

impl Dial {
    fn new(diagram: &Diagram<'_>) -> Self {
        let is_mini = diagram.options.class == ScreenClass::Miniature;
        let (margin, band_width, dot_radius) = if is_mini { (2.0, 2.5, 0.9) } else { (12.0, 6.0, 1.3) };
        let band_radius = (diagram.center_radius - margin).max(6.0);
        let key_radius = (band_radius - band_width / 2.0 - 2.5 * dot_radius - 1.0).max(3.0);
        let row_spacing = 2.0 * dot_radius + 0.8;
        // Use as many columns as fit without dots touching in the fifth row.
        let circumference = std::f64::consts::TAU * (key_radius - 5.0 * row_spacing).max(key_radius / 2.0);
        let columns = ((circumference / (2.0 * dot_radius + 0.6)) as u32).clamp(40, 240);
        Self { center: diagram.center, band_radius, band_width, key_radius, dot_radius, row_spacing, columns }
    }

    fn draw_band(&self, diagram: &mut Diagram<'_>, view: &View, arcs: &[Arc]) {
        let selected = diagram.options.selected;
        let is_mini = diagram.options.class == ScreenClass::Miniature;
        let width = self.band_width as f32;
        let is_switched = !reads_old_placement(view);
        let mut pen = diagram.scene.pen(Layer::Links, HitTarget::None);
        pen.circle(self.center, self.band_radius, Style::stroke(ColorToken::Hair, width));
        let has_arcs = arcs.len() <= MAX_ARCS;
        for (index, arc) in arcs.iter().enumerate() {
            let owner = if is_switched { arc.after } else { arc.before };
            let style = if arc.before != arc.after {
                Style::stroke(MOVING, width).faded(if is_switched { 1.0 } else { 0.45 })
            } else if selected == Some(owner) {
                Style::stroke(ColorToken::Accent, width)
            } else if has_arcs && index % 2 == 0 {
                Style::stroke(ColorToken::Rule, width)
            } else {
                continue;
            };
            pen.target(HitTarget::Node(owner.code()));
            pen.arc(self.center, self.band_radius, arc.start, arc.sweep, style);
        }
        if has_arcs && !is_mini {
            pen.target(HitTarget::None);
            for arc in arcs {
                let (inner, outer) = (
                    self.band_radius - self.band_width / 2.0,
                    self.band_radius + self.band_width / 2.0 + 2.0,
                );
                pen.line(
                    self.center.polar(inner, arc.start),
                    self.center.polar(outer, arc.start),
                    Style::stroke(ColorToken::Control, 1.0),
                );
            }
        }
    }

    /// Marks the virtual nodes of the joining or leaving node.
    fn draw_pins(&self, diagram: &mut Diagram<'_>, view: &View) {
        let Some(change) = view.change() else { return };
        let Some(bits) = view.placement().scheme().algorithm.ring_bits() else { return };
        let (members, placement) = if view.members().contains(&change.node) {
            (view.members(), view.placement())
        } else {
            (view.members_next(), view.placement_next())
        };
        let is_changing_node = |index: u32| members.get(index as usize) == Some(&change.node);
        let points: Vec<u64> = placement
            .points()
            .iter()
            .filter(|point| is_changing_node(point.node))
            .map(|point| point.position)
            .collect();
        if points.len() > MAX_PINS {
            return;
        }
        let mut pen = diagram.scene.pen(Layer::Strips, HitTarget::Node(change.node.code()));
        for position in points {
            let turn = position as f64 / 2.0_f64.powi(bits as i32);
            let (foot, head) =
                (self.band_radius - self.band_width / 2.0, self.band_radius + self.band_width / 2.0 + 6.0);
            pen.line(
                self.center.polar(foot, turn),
                self.center.polar(head, turn),
                Style::stroke(ColorToken::Ink, 1.25),
            );
            pen.circle(self.center.polar(head, turn), 1.8, Style::fill(ColorToken::Ink));
        }
    }

    /// Labels the longest arcs, skipping labels that do not fit.
    fn draw_names(&self, diagram: &mut Diagram<'_>, view: &View, arcs: &[Arc]) {
        // Numbered sectors show their index beside the node name.
        let algorithm = view.placement().scheme().algorithm;
        let has_names = algorithm.ring_bits().is_some() || algorithm == Algorithm::Rendezvous;
        let is_before = reads_old_placement(view);
        let owner = |arc: &Arc| if is_before { arc.before } else { arc.after };
        let mut longest: Vec<(usize, &Arc)> = arcs
            .iter()
            .enumerate()
            .filter(|(_, arc)| arc.sweep * std::f64::consts::TAU * self.band_radius >= MIN_LABELED_ARC)
            .collect();
        sort_by(&mut longest, |(_, one), (_, other)| other.sweep.total_cmp(&one.sweep));
        let text_style = TextStyle::sans(11.0).middle();
        for (index, arc) in longest.into_iter().take(16) {
            let name = if has_names { owner(arc).to_string() } else { format!("{index}: {}", owner(arc)) };
            let at = self.center.polar(self.band_radius + 12.0, arc.middle());
            // Slide the label along the arc if a node or another label is in the way.
            let slide = |offset: f64| {
                let at = self.center.polar(self.band_radius + 12.0, arc.middle() + offset * arc.sweep);
                Point::new(at.x, at.y + 4.0)
            };
            let candidates = [Point::new(at.x, at.y + 4.0), slide(-0.25), slide(0.25)];
            diagram.try_draw_label(
                &candidates,
                &name,
                text_style,
                ColorToken::Quiet,
                HitTarget::Node(owner(arc).code()),
            );
        }
    }

    /// Draws the placement formula of an algorithm that is not a hash ring.
    fn draw_formula(&self, diagram: &mut Diagram<'_>, view: &View, params: &Params) {
        let count = read_members(view).len();
        let lines = match params.algorithm {
            Algorithm::Slots => ["CRC16(k) mod".to_owned(), "16384 slots".to_owned()],
            Algorithm::Ring
            | Algorithm::Ketama
            | Algorithm::BoundedLoad
            | Algorithm::ByPosition
            | Algorithm::Unmixed => return,
            Algorithm::Jump => ["jump(SHA-1(k),".to_owned(), format!("{count} buckets)")],
            Algorithm::Rendezvous => ["greatest of".to_owned(), "hash(k, node)".to_owned()],
            Algorithm::ModN if params.hashed_keys => [String::new(), format!("SHA-1(k) mod {count}")],
            Algorithm::ModN => [String::new(), format!("k mod {count}")],
            Algorithm::Mod360 => [String::new(), format!("i mod {count}")],
            Algorithm::OffByRing => ["(SHA-1 mod 128000".to_owned(), format!("+ 1) mod {count}")],
        };
        // Keys fill a small dial, so move the formula to the corner and drop its blank line.
        let (text_style, at, lines) = match self.key_radius < MIN_FORMULA_RADIUS {
            true => {
                let empty = lines.iter().take_while(|text| text.is_empty()).count();
                (TextStyle::mono(11.0), Point::new(8.0, 34.0), &lines[empty..])
            }
            false => {
                let at = Point::new(self.center.x, self.center.y - 12.0);
                (TextStyle::mono(12.0).middle(), at, &lines[..])
            }
        };
        for (line, text) in (0..).zip(lines).filter(|(_, text)| !text.is_empty()) {
            let at = Point::new(at.x, at.y + 16.0 * f64::from(line));
            diagram.draw_label(at, text, text_style, ColorToken::InkSoft, HitTarget::None);
        }
    }

    /// Draws the keys in columns that grow inwards. Returns the number of keys per dot.
    fn draw_keys(&self, diagram: &mut Diagram<'_>, keys: &KeyStates<'_>) -> u32 {
        let columns = keys.columns(self.columns);
        let rows = ((self.key_radius * 0.6 / self.row_spacing) as usize).max(2);
        let max_column = columns.iter().map(Vec::len).max().unwrap_or(0);
        let even = (keys.count
            / (self.columns * if diagram.options.class == ScreenClass::Miniature { 3 } else { 5 }))
        .max(1);
        let per_dot = even.max(u32::try_from(max_column.div_ceil(rows)).unwrap_or(1));
        let size = per_dot as usize;
        let mut pen = diagram.scene.pen(Layer::Links, HitTarget::None);
        for (index, column) in columns.iter().enumerate() {
            let turn = (index as f64 + 0.5) / f64::from(self.columns);
            let direction = Point::default().polar(1.0, turn);
            // Each dot shows the state of the middle key in its group.
            let dots = (column.len() + size / 2) / size;
            for dot in 0..dots {
                let Some(&state) = column.get((dot * size + size / 2).min(column.len() - 1)) else {
                    continue;
                };
                let at = self.center + direction * (self.key_radius - dot as f64 * self.row_spacing);
                pen.circle(at, self.dot_radius, dot_style(state));
            }
        }
        per_dot
    }
}

pub(super) fn dot_style(state: KeyState) -> Style {
    match state {
        KeyState::Stationary => Style::fill(ColorToken::Control).faded(0.75),
        KeyState::Arrived => Style::fill(MOVING),
        KeyState::InFlight => Style::fill(ColorToken::Sheet).with_stroke(MOVING, 1.6),
        KeyState::Waiting => Style::fill(ColorToken::Sheet).with_stroke(MOVING, 0.8),
    }
}
