//! Stacks of coins.

use faultscope_scene::{ColorToken, MarkRole, Rect, Style};

use super::gauge::cylinder;
use super::{Tint, WidgetPainter};

const MAX_COINS: f64 = 15.0;
const MIN_THICKNESS: f64 = 2.5;
const MAX_THICKNESS: f64 = 5.0;
/// The gap below coins that are lifted off their stack, in pixels.
const LIFT: f64 = 6.0;

/// The places and the value of the coins of one stack.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct CoinStack {
    rect: Rect,
    /// Half the height of the ellipse at each end of a coin, in pixels.
    depth: f64,
    thickness: f64,
    capacity: usize,
    /// The amount that one coin stands for.
    value: u64,
}

/// The look of a coin.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CoinState {
    /// It is there.
    Present,
    /// Only its outline is there, because it has yet to come, or has gone and may return.
    Absent,
    /// It should not be there, or not be missing elsewhere.
    Wrong,
}

impl CoinStack {
    /// Lays out a stack in which the amount `full` fits the height of `rect`. Returns `None` if no coin fits.
    pub fn new(rect: Rect, full: u64) -> Option<Self> {
        let depth = (rect.width / 6.0).min(7.0);
        // A lower stack has thinner coins rather than fewer, so that resizing does not look like a payment.
        let height = rect.height - 2.0 * depth - LIFT;
        let thickness = (height / MAX_COINS).clamp(MIN_THICKNESS, MAX_THICKNESS);
        let capacity = (height / thickness + 1e-6).floor();
        if capacity < 1.0 || rect.width < 8.0 {
            return None;
        }
        // With a round value per coin, as many coins leave one stack as reach the others.
        let smallest = full.div_ceil(capacity.min(MAX_COINS) as u64).max(1);
        let power = 10_u64.pow(smallest.ilog10());
        let round = [1, 2, 5].into_iter().find(|factor| factor * power >= smallest).unwrap_or(10) * power;
        // A low stack needs all its coins to tell amounts apart.
        let value = if capacity >= 8.0 { round } else { smallest };
        Some(Self { rect, depth, thickness, capacity: capacity as usize, value })
    }

    /// Returns the number of coins that the stack can hold.
    pub const fn capacity(&self) -> usize {
        self.capacity
    }

    /// Returns the number of coins that stand for `amount`: at least one unless it is 0, and at most the capacity.
    pub fn count(&self, amount: u64) -> usize {
        let coins = (amount as f64 / self.value as f64).round() as usize;
        if amount == 0 { 0 } else { coins.max(1).min(self.capacity) }
    }

    /// Returns the stack with its coins lifted a little, so that they are seen to be apart from those below.
    #[must_use]
    pub fn lifted(self) -> Self {
        Self { rect: Rect { y: self.rect.y - LIFT, ..self.rect }, ..self }
    }

    /// Returns a stack of the same coins at the bottom of `rect`. They are flatter, so that `count` can be told apart.
    #[must_use]
    pub fn moved_to(self, rect: Rect, count: usize) -> Self {
        let depth = self.depth / 2.0;
        let thickness = MAX_THICKNESS.min((rect.height - 2.0 * depth) / count.max(1) as f64);
        Self { rect: rect.centered(self.rect.width, rect.height), depth, thickness, ..self }
    }

    /// Returns the bounds of the coin at a zero-based level.
    fn coin(&self, level: usize) -> Rect {
        let height = 2.0 * self.depth + self.thickness;
        Rect { y: self.rect.bottom() - height - level as f64 * self.thickness, height, ..self.rect }
    }
}

impl WidgetPainter<'_> {
    /// Draws the coin at a zero-based `level` of a stack. Draw the lower ones first.
    ///
    /// A `serial` other than 0 says which coin it is. During playback, that coin travels from wherever it last was.
    pub fn coin(&mut self, stack: &CoinStack, level: usize, state: CoinState, serial: u32) {
        let gold = Style::fill(Tint::MONEY.fill()).with_stroke(Tint::MONEY.stroke(), 1.0);
        // An outline is not a coin, so the coin that replaces it drops in.
        let (style, role) = match state {
            CoinState::Present => (gold, MarkRole::Coin),
            CoinState::Absent => (gold.with_fill(ColorToken::Sheet).dashed(3.0, 2.0), MarkRole::Plain),
            CoinState::Wrong => (gold.with_stroke(ColorToken::Danger, 1.75), MarkRole::Coin),
        };
        self.part(level as u32, serial, role).pen().path(cylinder(stack.coin(level), stack.depth), style);
    }

    /// Draws `amount` as a stack of coins, where `full` fits the height. A positive `pending` amount is
    /// outlined above the stack; a negative one is lifted off it. Amounts are rounded to whole coins.
    pub fn coins(&mut self, rect: Rect, amount: u64, pending: i64, full: u64) {
        let Some(stack) = CoinStack::new(rect, full) else { return };
        let (stored, moving) = (stack.count(amount), stack.count(pending.unsigned_abs()));
        let solid = if pending < 0 { stored.saturating_sub(moving) } else { stored };
        for level in 0..(solid + moving).min(stack.capacity) {
            if level < solid {
                self.coin(&stack, level, CoinState::Present, 0);
            } else if pending < 0 {
                self.coin(&stack.lifted(), level, CoinState::Present, 0);
            } else {
                self.coin(&stack, level, CoinState::Absent, 0);
            }
        }
    }
}
