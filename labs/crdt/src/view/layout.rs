//! The positions of the devices and their links: side by side, or stacked on a narrow screen.

use faultscope_lab::prelude::*;

/// The parts of the picture. One for which there is no room has no height.
pub(super) struct Layout {
    pub(super) header: Rect,
    devices: Rect,
    stored: Rect,
    pub(super) key: Rect,
    pub(super) preview: Rect,
    pub(super) is_stacked: bool,
}

impl Layout {
    pub(super) fn new(diagram: &Diagram<'_>) -> Self {
        let mut area = diagram.area().inflated(4.0).centered(1_000.0, 600.0);
        let (height, is_stacked) = (area.height, !diagram.is_wide());
        let given = |min_height, length| if !is_stacked && height >= min_height { length } else { 0.0 };
        let header = area.take_top(26.0 + given(0.0, 4.0));
        let preview = area.take_bottom(if diagram.is_hidden("preview") { 0.0 } else { given(350.0, 76.0) });
        let key = area.take_bottom(given(0.0, 28.0));
        // The line of a partition extends beyond the devices.
        area.take_bottom(given(0.0, 10.0));
        let stored = area.take_bottom(given(500.0, 0.29 * height));
        area.take_bottom(given(500.0, 11.0));
        // The links need a lane beside or above the devices.
        area.take_right(if is_stacked { 0.1 * area.width } else { 0.0 });
        area.take_top(4.0 + given(0.0, 26.0));
        Self { header, devices: area, stored, key, preview, is_stacked }
    }

    pub(super) fn device(&self, index: usize) -> Rect {
        if self.is_stacked {
            self.devices.row(index, 3, self.devices.height / 28.0)
        } else {
            // The first device is a phone, which is narrow unless it must also show its tags.
            let rect = column(self.devices, index);
            if index == 0 && self.stored.height > 0.0 { rect.centered(168.0, rect.height) } else { rect }
        }
    }

    /// Returns the panel below a device. Without one, the device shows its stored state on its screen.
    pub(super) fn stored(&self, index: usize) -> Option<Rect> {
        (self.stored.height > 0.0).then(|| column(self.stored, index))
    }

    /// Returns the Bézier curve from one device to a later one.
    pub(super) fn link(&self, first: usize, second: usize) -> [Point; 4] {
        let (from, to) = (self.device(first), self.device(second));
        let (start, end, bend) = match (self.is_stacked, second - first) {
            (true, 1) => (from.at(1.0, 0.6), to.at(1.0, 0.4), Point::new(20.0, 0.0)),
            (true, _) => (from.at(1.0, 0.3), to.at(1.0, 0.7), Point::new(0.12 * from.width, 0.0)),
            (false, 1) => {
                // The laptop's screen is narrower than its base.
                let inset = |index| Point::new(if index == 1 { 8.0 } else { 0.0 }, 0.0);
                let (start, end) = (from.at(1.0, 0.4) - inset(first), to.at(0.0, 0.4) + inset(second));
                return [start, start.lerp(end, 1.0 / 3.0), start.lerp(end, 2.0 / 3.0), end];
            }
            (false, _) => (from.at(0.7, 0.0), to.at(0.3, 0.0), Point::new(0.0, -24.0)),
        };
        [start, start + bend, end + bend, end]
    }
}

fn column(rect: Rect, index: usize) -> Rect {
    rect.column(index, 3, 0.24 * rect.width - 116.0)
}
