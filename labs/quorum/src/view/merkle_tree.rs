//! Draws the Merkle tree of the latest anti-entropy round, as far as the two replicas have compared it.

use faultscope_lab::prelude::*;
use faultscope_protocol::quorum::{MAX_KEYS, Message, Subtree};

use super::history::AntiEntropyRound;
use crate::{World, strings};

const LEVELS: usize = MAX_KEYS.ilog2() as usize + 1;

pub(super) fn draw(
    world: World<'_>,
    comparison: Option<&AntiEntropyRound>,
    diagram: &mut Diagram<'_>,
    mut rect: Rect,
) {
    let wording = diagram.wording();
    let title = diagram.localize(strings::MERKLE_TREE);
    let pair = comparison
        .map(|round| format!("{} ↔ {}", wording.value(&round.pair[0]), wording.value(&round.pair[1])))
        .unwrap_or_default();
    let mut widgets = diagram.widgets(None);
    // The title shares its row with the root, which is narrower than the tree.
    let mut heading = rect.row(0, LEVELS, 0.0).take_left(rect.width * 0.37);
    widgets.titled_line(heading.take_top(18.0), title, (&pair, ColorToken::InkSoft), Anchor::Start);
    rect.take_top(1.0);
    let gap = (rect.height / 12.0 - 2.0).max(2.0);
    let cell = |level: usize, index: usize| {
        rect.row(level, LEVELS, gap).column(index, 1 << level, 3.0).centered(0.22 * rect.width, Chip::HEIGHT)
    };
    let mut row = vec![Subtree::ROOT];
    for level in 0..LEVELS {
        for (index, &branch) in row.iter().enumerate() {
            let bounds = cell(level, index);
            if level > 0 {
                let (parent, style) = (cell(level - 1, index / 2), Style::stroke(ColorToken::Control, 1.0));
                widgets.pen().line(parent.at(0.5, 1.0), bounds.at(0.5, 0.0), style);
            }
            let mut chip = subtree_chip(world, comparison, branch);
            if font::CAPTION.width_of(&chip.label) > bounds.width {
                chip.label = branch.to_string();
            }
            widgets.chip(bounds, &chip);
        }
        row = row.into_iter().flat_map(Subtree::children).collect();
    }
}

/// Returns a subtree's key range, marked as equal, different, repaired, in flight or not compared.
fn subtree_chip(world: World<'_>, comparison: Option<&AntiEntropyRound>, branch: Subtree) -> Chip {
    let plain = Chip::new(branch.to_string(), Tint::Neutral);
    let Some(round) = comparison else { return plain.with_state(ChipState::Absent) };
    let (first, last) = branch.key_range();
    let is_in_flight = world.messages_in_flight().any(|message| {
        matches!(message.body, Message::Hash { branch: sent, .. } if *sent == branch)
            && [message.from, message.to].iter().all(|id| round.pair.contains(id))
    });
    match round.matches.get(&branch) {
        _ if first == last && round.repaired.contains(&first) => {
            Chip::new(format!("{branch} ✓"), Tint::Ok).with_state(ChipState::Emphasized)
        }
        Some(true) => Chip::new(format!("{branch} ="), Tint::Ok),
        Some(false) => Chip::new(format!("{branch} ≠"), Tint::Warn),
        None => plain.with_state(if is_in_flight { ChipState::Emphasized } else { ChipState::Absent }),
    }
}
