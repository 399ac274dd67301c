//! The coins of a bank, and those of a transfer that is under way.
//!
//! A payee's share of the payer's coins waits in the payer's tray from the vote until one of the two decides. It is then
//! wherever their decisions put it: back on the payer's stack, in the payee's tray or on the payee's stack. If they decide
//! differently, it is on both stacks or on neither.

use faultscope_lab::diagram::{CoinStack, CoinState};
use faultscope_lab::prelude::*;
use faultscope_scene::digest;

use super::participant::{Progress, Stage};
use crate::World;

/// The height of the row of trays below the banks, in pixels.
pub(super) const TRAY_HEIGHT: f64 = 24.0;

/// Returns the bounds of the tray below a `bank` with this `stack`. In a narrow bank it moves left, away from the switch.
pub(super) fn tray(bank: Rect, stack: Rect) -> Rect {
    let x = (stack.x - 3.0).min(bank.x + 0.05 * bank.width - 3.0);
    Rect::new(x, bank.bottom() + 2.0, stack.width + 6.0, TRAY_HEIGHT + 1.0)
}

/// One coin: its look, and its serial if it belongs to the transfer.
type Coin = (CoinState, u32);

/// A bank's coins, from the bottom up.
#[derive(Default)]
struct Holdings {
    /// The coins of the transfer that are counted in the balance, and on top of the stack.
    on_stack: Vec<Coin>,
    /// The number of coins that are counted in the balance, but have left the stack.
    taken: usize,
    /// The number of coins that will arrive if the transfer commits.
    expected: usize,
    in_tray: Vec<Coin>,
}

impl Holdings {
    fn new(world: World<'_>, progress: Progress<'_>, stack: &CoinStack) -> Self {
        let mut holdings = Self::default();
        let Some(transfer) =
            progress.transfer.filter(|transfer| !transfer.is_overdraft || transfer.all_voted_yes())
        else {
            return holdings;
        };
        let Some(payer) = transfer.parts.iter().find(|part| part.amount < 0) else { return holdings };
        let stage_of = |bank| match world.node(bank) {
            Some(node) if node.id != progress.node.id => Progress::in_transfer(node, transfer).stage(),
            _ => progress.stage(),
        };
        for payee in transfer.parts.iter().filter(|part| part.amount > 0) {
            let stages = (stage_of(payer.participant), stage_of(payee.participant));
            for index in 0..stack.count(payee.amount.unsigned_abs()) {
                let serial = digest((transfer.id, payee.participant, index));
                if payer.participant == progress.node.id {
                    holdings.add_at_payer(stages, serial);
                } else if payee.participant == progress.node.id {
                    holdings.add_at_payee(stages, serial);
                }
            }
        }
        holdings
    }

    fn add_at_payer(&mut self, (payer, payee): (Stage, Stage), serial: u32) {
        match payer {
            Stage::Unchanged | Stage::Missed => self.on_stack.push((CoinState::Present, serial)),
            Stage::Pending => {
                self.taken += 1;
                let has_left = payee == Stage::Committed;
                self.in_tray.push(if has_left {
                    (CoinState::Absent, 0)
                } else {
                    (CoinState::Present, serial)
                });
            }
            Stage::Committed => {}
        }
    }

    fn add_at_payee(&mut self, stages: (Stage, Stage), serial: u32) {
        match stages {
            (Stage::Pending | Stage::Committed, Stage::Committed) => {
                self.on_stack.push((CoinState::Present, serial));
            }
            (Stage::Unchanged, Stage::Committed) => self.on_stack.push((CoinState::Present, 0)),
            (Stage::Missed, Stage::Committed) => self.on_stack.push((CoinState::Wrong, 0)),
            (Stage::Committed, Stage::Missed) => self.in_tray.push((CoinState::Wrong, serial)),
            (Stage::Committed, _) => self.in_tray.push((CoinState::Present, serial)),
            _ => {}
        }
        self.expected += usize::from(stages.1 == Stage::Pending);
    }
}

/// Draws the coins of a bank that has `balance` dollars. Without room for a `tray`, its coins hover above the stack.
pub(super) fn draw(
    diagram: &mut Diagram<'_>,
    world: World<'_>,
    progress: Progress<'_>,
    (stack, tray): (CoinStack, Option<Rect>),
    balance: u64,
) {
    let Holdings { on_stack, taken, expected, mut in_tray } = Holdings::new(world, progress, &stack);
    let plain = stack.count(balance).saturating_sub(taken + on_stack.len());
    let mut coins = vec![(CoinState::Present, 0); plain];
    coins.extend(on_stack);
    // The outlines say what a decision may still add to the stack.
    let outlines = if tray.is_some() { taken + expected } else { expected.saturating_sub(in_tray.len()) };
    coins.extend(vec![(CoinState::Absent, 0); outlines]);
    coins.truncate(stack.capacity());
    // Outlines are on top, so that they cover no coin.
    sort_by_key(&mut in_tray, |(state, _)| *state == CoinState::Absent);

    let mut widgets = diagram.widgets(progress.node.id);
    for (level, &(state, serial)) in coins.iter().enumerate() {
        widgets.coin(&stack, level, state, serial);
    }
    let (pile, first_level) = match tray {
        Some(tray) => (stack.moved_to(tray.inset(0.0, 2.0), in_tray.len()), 0),
        None => (stack.lifted(), coins.len().min(stack.capacity().saturating_sub(in_tray.len()))),
    };
    for (level, &(state, serial)) in (first_level..).zip(in_tray.iter().take(stack.capacity())) {
        widgets.nested("tray").coin(&pile, level, state, serial);
    }
    let Some(tray) = tray.filter(|_| !in_tray.is_empty()) else { return };
    widgets.reserve(tray);
    if in_tray.iter().any(|(state, _)| *state == CoinState::Wrong) {
        widgets.nested("lost").icon(tray, Icon::Cross, ColorToken::Danger);
    } else {
        let outline = [(0.0, 0.25), (0.0, 1.0), (1.0, 1.0), (1.0, 0.25)].map(|(x, y)| tray.at(x, y));
        widgets.nested("rim").pen().polyline(
            &outline,
            false,
            Style::stroke(ColorToken::InkSoft, 1.75).rounded(),
        );
    }
}
