//! The panel beside the dial, showing migration progress and per-node load.

use faultscope_core::NodeId;
use faultscope_core::collections::VecMap;
use faultscope_framework::lab::appearance::Diagram;
use faultscope_framework::lab::i18n::LocalizedText;
use faultscope_protocol::ring::{ChangeKind, Params};
use faultscope_scene::{ColorToken, HitTarget, Layer, Point, Rect, Style, TextStyle};
use faultscope_sim::Status;

use super::dial::{MOVING, dot_style};
use super::keys::{KeyState, KeyStates, ideal_moves, modulo_moves};
use super::strings::{self, format_thousands};
use super::{World, items_of, read_members};

/// Draws the panel, or a one-line summary if the diagram is narrow.
pub(super) fn draw(
    world: World<'_>,
    diagram: &mut Diagram<'_>,
    keys: &KeyStates<'_>,
    params: &Params,
    per_dot: u32,
) {
    let Some(area) = diagram.side_area else { return draw_summary(diagram, keys, params) };
    let mut panel = Panel { area, y: area.y };
    panel.draw_migration(diagram, keys, params);
    panel.draw_legend(diagram, keys, per_dot);
    panel.draw_loads(diagram, world, keys, params);
}

/// Returns the long and short captions for the unit counted: keys or copies.
fn unit_captions(params: &Params) -> [LocalizedText; 2] {
    if params.replication_factor > 1 {
        [strings::COPIES_MOVE, strings::COPIES]
    } else {
        [strings::KEYS_MOVE, strings::KEYS_IN_ALL]
    }
}

/// Returns the total number of key copies in a cluster of `nodes` nodes.
fn total_copies(params: &Params, nodes: usize) -> u64 {
    u64::from(params.key_count()) * u64::from(params.replication_factor.max(1)).min(nodes as u64)
}

fn draw_summary(diagram: &mut Diagram<'_>, keys: &KeyStates<'_>, params: &Params) {
    let lang = diagram.options.lang;
    let label = if keys.view.change().is_some() {
        let (arrived, total) = (format_thousands(keys.copies.arrived), format_thousands(keys.copies.total));
        let text = if params.replication_factor > 1 { strings::COPIES_MOVED } else { strings::KEYS_MOVED };
        text.fill(lang, &[("arrived", &arrived), ("total", &total)])
    } else {
        let count = format_thousands(u64::from(keys.count));
        strings::NONE_MOVES_OF.fill(lang, &[("count", &count)])
    };
    let candidates = [Point::new(8.0, 18.0), Point::new(8.0, diagram.options.height - 8.0)];
    diagram.try_draw_label(&candidates, &label, TextStyle::sans(12.0), ColorToken::InkSoft, HitTarget::None);
}

struct Panel {
    area: Rect,
    /// The vertical position of the current line.
    y: f64,
}

impl Panel {
    fn write(&self, diagram: &mut Diagram<'_>, x: f64, label: &str, text_style: TextStyle, ink: ColorToken) {
        diagram.draw_label(Point::new(self.area.x + x, self.y), label, text_style, ink, HitTarget::None);
    }

    /// Draws the number of migrating copies, reference values and a progress bar.
    fn draw_migration(&mut self, diagram: &mut Diagram<'_>, keys: &KeyStates<'_>, params: &Params) {
        let lang = diagram.options.lang;
        let small = TextStyle::sans(12.0);
        let Some(pending) = keys.view.change() else { return self.draw_idle(diagram, keys, params) };
        let all = format_thousands(total_copies(params, keys.view.members_next().len()));
        let captions = unit_captions(params).map(|text| text.fill(lang, &[("all", &all)]));
        self.draw_headline(diagram, keys.copies.total, &captions);
        self.y += 18.0;
        let change_label = format!("{} {}", pending.node, strings::change_kind(&pending.kind, lang));
        self.write(diagram, 0.0, &change_label, small.bold(), ColorToken::Ink);
        self.y += 17.0;
        let phase_label = strings::phase(&pending.phase, lang);
        self.write(diagram, 0.0, &phase_label, small, ColorToken::InkSoft);
        self.y += 17.0;
        if let Some(compared) = self.format_comparison(diagram, keys, params, small) {
            self.write(diagram, 0.0, &compared, small, ColorToken::Quiet);
        }
        self.y += 9.0;
        self.draw_progress_bar(diagram, keys);
    }

    /// Draws the key count while no change is pending.
    fn draw_idle(&mut self, diagram: &mut Diagram<'_>, keys: &KeyStates<'_>, params: &Params) {
        let lang = diagram.options.lang;
        let copies = u64::from(params.replication_factor.max(1)).min(keys.view.members().len() as u64);
        let text = if copies > 1 { strings::COPIES_EACH } else { strings::ONE_COPY_EACH };
        let short = strings::KEYS_ALONE.get(lang).to_owned();
        self.draw_headline(
            diagram,
            u64::from(keys.count),
            &[text.fill(lang, &[("copies", &copies.to_string())]), short],
        );
        self.y += 18.0;
        let label = diagram.localize(strings::NONE_MOVES);
        self.write(diagram, 0.0, label, TextStyle::sans(12.0).bold(), ColorToken::Ink);
        self.y += 4.0;
    }

    /// Draws a large number with the longer of two captions that fits.
    fn draw_headline(&mut self, diagram: &mut Diagram<'_>, number: u64, captions: &[String; 2]) {
        let (large, small) = (TextStyle::sans(24.0), TextStyle::sans(12.0));
        let number = format_thousands(number);
        self.y += 22.0;
        self.write(diagram, 0.0, &number, large, ColorToken::Ink);
        let x = large.width_of(&number) + 8.0;
        let [full, short] = captions;
        let label = if x + small.width_of(full) <= self.area.width { full } else { short };
        self.write(diagram, x, label, small, ColorToken::InkSoft);
    }

    /// Formats the ideal number of moves, and the mod-n number if it fits.
    fn format_comparison(
        &self,
        diagram: &Diagram<'_>,
        keys: &KeyStates<'_>,
        params: &Params,
        text_style: TextStyle,
    ) -> Option<String> {
        let lang = diagram.options.lang;
        let ideal = format_thousands(ideal_moves(keys.view, keys.count, params.replication_factor)?);
        let modulo = format_thousands(modulo_moves(keys.view, keys.count, params.replication_factor)?);
        let whole = strings::COMPARED.fill(lang, &[("ideal", &ideal), ("modulo", &modulo)]);
        if text_style.width_of(&whole) <= self.area.width {
            return Some(whole);
        }
        Some(strings::EVEN_SHARE.fill(lang, &[("ideal", &ideal)]))
    }

    fn draw_progress_bar(&mut self, diagram: &mut Diagram<'_>, keys: &KeyStates<'_>) {
        let copies = keys.copies;
        let track = Rect::new(self.area.x, self.y, self.area.width, 8.0);
        let mut pen = diagram.scene.pen(Layer::Strips, HitTarget::None);
        pen.rect(track, 0.0, Style::fill(ColorToken::Sunk).with_stroke(ColorToken::Rule, 1.0));
        let width_for = |count: u64| track.width * count as f64 / copies.total.max(1) as f64;
        let arrived = Rect::new(track.x, track.y, width_for(copies.arrived), track.height);
        let in_flight = Rect::new(arrived.right(), track.y, width_for(copies.in_flight), track.height);
        if copies.in_flight > 0 {
            pen.rect(in_flight, 0.0, Style::fill(ColorToken::Sheet).with_stroke(MOVING, 1.5));
        }
        if copies.arrived > 0 {
            pen.rect(arrived, 0.0, Style::fill(MOVING));
        }
        self.y += 8.0;
    }

    /// Draws the legend of the key dots, with counts during a migration.
    fn draw_legend(&mut self, diagram: &mut Diagram<'_>, keys: &KeyStates<'_>, per_dot: u32) {
        let lang = diagram.options.lang;
        let copies = keys.copies;
        let mut rows = Vec::new();
        if keys.view.change().is_some() {
            rows.extend([
                (KeyState::Arrived, strings::ARRIVED, copies.arrived),
                (KeyState::InFlight, strings::ON_THE_WAY, copies.in_flight),
                (KeyState::Waiting, strings::WAIT, copies.waiting()),
            ]);
        }
        let dot = if per_dot == 1 { strings::ONE_DOT } else { strings::DOTS };
        rows.push((KeyState::Stationary, dot, u64::from(per_dot)));
        let text_style = TextStyle::sans(12.0);
        for (state, text, count) in rows {
            self.y += 17.0;
            let at = Point::new(self.area.x + 5.0, self.y - 4.0);
            diagram.scene.pen(Layer::Strips, HitTarget::None).circle(at, 3.5, dot_style(state));
            let label = text.fill(lang, &[("count", &format_thousands(count))]);
            self.write(diagram, 16.0, &label, text_style, ColorToken::InkSoft);
        }
        self.y += 12.0;
    }

    /// Draws each node's load against the mean.
    fn draw_loads(
        &mut self,
        diagram: &mut Diagram<'_>,
        world: World<'_>,
        keys: &KeyStates<'_>,
        params: &Params,
    ) {
        let loads = NodeLoad::all(world, keys);
        let available_height = self.area.bottom() - self.y - 26.0;
        let pitch = (available_height / loads.len().max(1) as f64).min(22.0);
        if pitch < 14.0 {
            return;
        }
        self.y += 20.0;
        let heading = strings::HEADING;
        self.write(
            diagram,
            0.0,
            diagram.localize(heading),
            TextStyle::sans(12.0).bold(),
            ColorToken::InkSoft,
        );
        let count = read_members(keys.view).len().max(1);
        let ideal = total_copies(params, count) as f64 / count as f64;
        let max_load = loads.iter().map(|load| load.held + load.incoming).max().unwrap_or(0) as f64;
        let scale = Scale {
            left: self.area.x + 30.0,
            pixels_per_key: (self.area.width - 30.0 - 52.0).max(20.0) / max_load.max(ideal * 1.25).max(1.0),
            ideal,
        };
        let top = self.y + 6.0;
        for load in &loads {
            self.y += pitch;
            self.draw_load(diagram, load, &scale, pitch);
        }
        let x = scale.left + ideal * scale.pixels_per_key;
        diagram.scene.pen(Layer::Strips, HitTarget::None).line(
            Point::new(x, top),
            Point::new(x, self.y + 5.0),
            Style::stroke(ColorToken::Ink, 1.0),
        );
    }

    fn draw_load(&self, diagram: &mut Diagram<'_>, load: &NodeLoad, scale: &Scale, pitch: f64) {
        let height = (pitch - 8.0).clamp(6.0, 12.0);
        let top = self.y - 4.0 - height / 2.0;
        let subject = HitTarget::Node(load.node.code());
        let mut pen = diagram.scene.pen(Layer::Strips, subject);
        let length = |count: u64| count as f64 * scale.pixels_per_key;
        let held = Rect::new(scale.left, top, length(load.held - load.outgoing), height);
        let style = if load.is_down {
            Style::down()
        } else if load.is_joining {
            Style::fill(MOVING)
        } else {
            Style::fill(ColorToken::Control)
        };
        pen.rect(held, 0.0, style);
        let migrating = Rect::new(held.right(), top, length(load.outgoing + load.incoming), height);
        if load.outgoing + load.incoming > 0 {
            let ink = if load.incoming > 0 { MOVING } else { ColorToken::Control };
            pen.rect(migrating, 0.0, Style::stroke(ink, 1.0).dashed(3.0, 2.0));
        }
        let name = TextStyle::sans(12.0);
        self.write(diagram, 0.0, &load.node.to_string(), name, ColorToken::Ink);
        let deviation = ((load.held as f64 / scale.ideal.max(1.0) - 1.0) * 100.0).round() as i64;
        let percent = if deviation < 0 { format!("−{} %", -deviation) } else { format!("+{deviation} %") };
        let at = Point::new(self.area.right(), self.y);
        let text_style = if deviation >= 20 { name.bold().end() } else { name.end() };
        diagram.draw_label(
            at,
            &percent,
            text_style,
            if deviation >= 20 { ColorToken::Ink } else { ColorToken::InkSoft },
            HitTarget::None,
        );
    }
}

struct Scale {
    left: f64,
    pixels_per_key: f64,
    ideal: f64,
}

/// A node's current, incoming and outgoing key counts.
struct NodeLoad {
    node: NodeId,
    held: u64,
    incoming: u64,
    outgoing: u64,
    is_down: bool,
    is_joining: bool,
}

impl NodeLoad {
    /// Returns the load of every member or joining node, in ID order.
    fn all(world: World<'_>, keys: &KeyStates<'_>) -> Vec<Self> {
        let (mut incoming, mut outgoing) = (VecMap::<NodeId, u64>::new(), VecMap::<NodeId, u64>::new());
        let pending = keys.view.change();
        for moved in keys.view.all_transfers().iter().filter(|_| pending.is_some()) {
            let has_key = |node| {
                world.node(node).and_then(items_of).is_some_and(|items| items.contains_key(&moved.key))
            };
            *incoming.entry(moved.to).or_default() += u64::from(!has_key(moved.to));
            // The sender drops its copy, unless it is replacing a dead node's.
            let drops_copy = pending.is_some_and(|change| change.kind != ChangeKind::Remove);
            *outgoing.entry(moved.from).or_default() += u64::from(drops_copy && has_key(moved.from));
        }
        let load = |node: NodeId| {
            let found = world.node(node)?;
            let held = items_of(found).map_or(0, |items| items.len() as u64);
            let outgoing = outgoing.get(&node).copied().unwrap_or(0).min(held);
            Some(Self {
                node,
                held,
                incoming: incoming.get(&node).copied().unwrap_or(0),
                outgoing,
                is_down: found.status == Status::Down,
                is_joining: pending
                    .is_some_and(|change| (change.kind, change.node) == (ChangeKind::Join, node)),
            })
        };
        let servers = world.servers().map(|node| node.id);
        servers.filter(|&node| keys.view.involves(node)).filter_map(load).collect()
    }
}
