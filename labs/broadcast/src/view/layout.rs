//! The positions of the phones, their queues, and the links below them.

use faultscope_lab::prelude::*;

pub(super) struct Layout {
    phones: Rect,
    queues: Rect,
    network: Rect,
    pub(super) footer: Rect,
    count: usize,
    is_wide: bool,
}

impl Layout {
    pub(super) fn new(diagram: &Diagram<'_>, mut area: Rect, count: usize, has_queues: bool) -> Self {
        let height = area.height;
        let footer = area.take_bottom(15.0);
        let network = area.take_bottom((0.15 * height).max(58.0));
        let queues = area.take_bottom(if has_queues { (0.21 * height).clamp(58.0, 116.0) } else { 0.0 });
        if has_queues {
            area.take_bottom(if diagram.is_short() { 8.0 } else { 15.0 });
        }
        Self { phones: area, queues, network, footer, count, is_wide: diagram.is_wide() }
    }

    pub(super) fn queue(&self, index: usize) -> Rect {
        self.queues.column(index, self.count, if self.is_wide { 26.0 } else { 8.0 })
    }

    pub(super) fn phone(&self, index: usize) -> Rect {
        let column = Rect { y: self.phones.y, height: self.phones.height, ..self.queue(index) };
        // The caption of a swap needs a wide gap between the phones, which is left if their screens stay large.
        let narrowed = column.width - 46.0;
        column.centered(if narrowed >= 174.0 { narrowed.min(212.0) } else { 212.0 }, column.height)
    }

    /// Returns the Bézier curve between two queues. A longer link passes below the shorter ones.
    pub(super) fn link(&self, left: usize, right: usize) -> [Point; 4] {
        let span = (right - left) as f64 / (self.count - 1) as f64;
        let inward = 0.2 - 0.35 * span;
        let (start, end) = (self.queue(left).at(0.5 + inward, 1.0), self.queue(right).at(0.5 - inward, 1.0));
        // The curve reaches three quarters of the depth of its control points.
        let depth = Point::new(0.0, span * (self.network.height - 15.0) / 0.75);
        [start, start + depth, end + depth, end]
    }
}
