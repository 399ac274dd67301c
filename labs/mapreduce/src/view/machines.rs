//! The master and the workers, in their racks.

use faultscope_lab::prelude::*;
use faultscope_protocol::mapreduce::BlockId;

use super::appearance::brief_status;
use super::tasks::Job;
use crate::query::{MASTER, as_worker, held_blocks, running_tasks};
use crate::{Node, strings};

/// The width of the master's box relative to a worker's.
const MASTER_WEIGHT: f64 = 1.5;
/// The height of the control points of the route from the master to its neighbour, in pixels.
const ARC_HEIGHT: f64 = 26.0;
/// The narrowest chip that shows a block's number, with its gap, in pixels.
const MIN_BLOCK_WIDTH: f64 = 13.0;

pub(super) fn draw(job: &Job<'_>, diagram: &mut Diagram<'_>, mut area: Rect) {
    let nodes: Vec<Node<'_>> = job.world.servers().collect();
    let weight = |node: &Node<'_>| if node.id == MASTER { MASTER_WEIGHT } else { 1.0 };
    let unit = area.width / nodes.iter().map(weight).sum::<f64>();
    let gap = (unit / 14.0).min(6.0);
    // Boxes differ slightly in width between racks, but must be labelled alike.
    let is_narrow = unit < 99.0;
    let mut master_top = None;
    for rack in nodes.chunk_by(|one, other| one.zone == other.zone) {
        let total = rack.iter().map(weight).sum::<f64>();
        let mut bounds = area.take_left(unit * total).inset(gap / 2.0, 0.0);
        let number = rack.first().map_or(0, |node| node.zone) + 1;
        let title = fill!(strings::RACK, diagram.lang(), number);
        diagram.part("racks", |diagram| {
            let mut widgets = diagram.widgets(None);
            widgets.zone(bounds, "", Tint::Neutral);
            widgets.first_fitting(
                bounds.take_bottom(17.0).inset(8.0, 0.0),
                &[&title],
                font::CAPTION.bold(),
                ColorToken::InkSoft,
            );
        });
        bounds.take_top(gap);
        let width = bounds.width / total;
        for node in rack {
            let rect = bounds.take_left(width * weight(node)).inset(gap / 2.0, 0.0);
            draw_machine(job, diagram, rect, *node, is_narrow);
            // A straight route to the master's neighbour would leave a message no room to travel.
            if node.id == MASTER {
                master_top = Some(rect.at(0.3, 0.0));
            } else if let Some(start) = master_top.take() {
                let (end, lift) = (rect.at(0.6, 0.0), Point::new(0.0, -ARC_HEIGHT));
                diagram.route(MASTER, node.id, [start, start + lift, end + lift, end]);
            }
        }
    }
}

fn draw_machine(job: &Job<'_>, diagram: &mut Diagram<'_>, rect: Rect, node: Node<'_>, is_narrow: bool) {
    let style = diagram.node_style(node.id, NodeShape::Box);
    let (status, color) = (style.status.clone(), style.status_tint.text());
    if node.id == MASTER {
        let inside = diagram.node(node.id, rect, &NodeStyle { status: String::new(), ..style });
        let brief = job.master.and_then(|master| brief_status(master, diagram.lang()));
        let brief = brief.filter(|_| font::CAPTION.width_of(&status) > inside.width);
        diagram.widgets(node.id).text(inside, &brief.unwrap_or(status), font::CAPTION, color);
        return;
    }
    let is_busy = as_worker(node).is_some_and(|worker| running_tasks(worker).next().is_some());
    let short = if is_busy { diagram.localize(strings::BUSY) } else { "" };
    // The role would displace the ID from a narrow header, or from one that reports a fault.
    let name = if !is_narrow && node.status == Status::Up { style.name.clone() } else { String::new() };
    let mut inside = diagram.node(node.id, rect, &NodeStyle { name, status: String::new(), ..style });
    let is_presumed_dead = job
        .master
        .is_some_and(|master| master.beats.contains_key(&node.id) && !master.workers.contains_key(&node.id));
    // The master may be wrong, so only a crashed worker is plainly called dead.
    let brief = if node.status == Status::Down { strings::DEAD } else { strings::SILENT };
    let verdicts = [strings::PRESUMED_DEAD, strings::TIMED_OUT, brief].map(|text| diagram.localize(text));
    let (label, label_color) = match is_presumed_dead {
        true => (verdicts[2], ColorToken::Danger),
        false => (diagram.localize(strings::BLOCKS), ColorToken::Quiet),
    };
    let blocks: Vec<u16> = held_blocks(node)
        .filter_map(|(block, _)| match block {
            BlockId::Text(index) => Some(index + 1),
            BlockId::Output { .. } => None,
        })
        .collect();
    let has_label = inside.width >= font::CAPTION.width_of(label) + 17.0 * blocks.len() as f64;
    let mut widgets = diagram.widgets(node.id);
    if is_presumed_dead && (blocks.is_empty() || !has_label) {
        widgets.first_fitting(inside, &verdicts, font::CAPTION, ColorToken::Danger);
        return;
    }
    if !is_presumed_dead && (is_busy || blocks.is_empty() || node.slow_processor_us().is_some()) {
        let (font, color) =
            if is_busy { (font::CAPTION.bold(), ColorToken::Accent) } else { (font::CAPTION, color) };
        widgets.first_fitting(inside, &[&status, short], font, color);
        return;
    }
    if inside.width < MIN_BLOCK_WIDTH * blocks.len() as f64 {
        let choices = shortened_lists(&blocks);
        let choices: Vec<&str> = choices.iter().map(String::as_str).collect();
        widgets.first_fitting(inside, &choices, font::CAPTION, ColorToken::Ink);
        return;
    }
    if has_label {
        let used = widgets.text(inside, label, font::CAPTION, label_color);
        inside.take_left(used);
    }
    let chips: Vec<Chip> =
        blocks.into_iter().map(|block| Chip::new(block.to_string(), Tint::Neutral)).collect();
    let row =
        Rect { width: inside.width.min(19.0 * chips.len() as f64), ..inside.centered(inside.width, 17.0) };
    for (index, chip) in chips.iter().enumerate() {
        widgets.chip(row.column(index, chips.len(), 2.0), chip);
    }
}

/// Returns ways to write ascending numbers of blocks, best first: "1 2 3", "1–3" if there is no gap, "1 2…" and "1…".
fn shortened_lists(blocks: &[u16]) -> Vec<String> {
    let numbers: Vec<String> = blocks.iter().map(u16::to_string).collect();
    let mut lists = vec![numbers.join(" ")];
    if let [first, .., last] = blocks
        && usize::from(last - first) + 1 == blocks.len()
    {
        lists.push(format!("{first}–{last}"));
    }
    for count in (1..numbers.len()).rev() {
        lists.push(format!("{}…", numbers[..count].join(" ")));
    }
    lists
}
