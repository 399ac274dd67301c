//! Label placement. A label that would overlap another is omitted.

use faultscope_scene::{ColorToken, HitTarget, Layer, Point, Rect, Scene, Style, TextStyle};

/// The areas occupied by labels and markers.
pub(super) struct Labels {
    occupied: Vec<Rect>,
    view: Rect,
}

impl Labels {
    pub(super) fn new(view: Rect) -> Self {
        Self { occupied: Vec::new(), view }
    }

    /// Marks `rect` as occupied.
    pub(super) fn reserve(&mut self, rect: Rect) {
        self.occupied.push(rect);
    }

    /// Draws a label at the first visible, free baseline position in `candidates`. Returns whether there was
    /// one.
    pub(super) fn try_draw(
        &mut self,
        scene: &mut Scene,
        candidates: &[Point],
        text: &str,
        font: TextStyle,
        color: ColorToken,
        target: HitTarget,
    ) -> bool {
        let free = candidates.iter().copied().find(|&at| {
            let rect = font.bounds_of(at, text);
            self.view.contains_rect(rect)
                && !self.occupied.iter().any(|occupied| occupied.intersects(rect.inflated(1.0)))
        });
        let Some(at) = free else { return false };
        self.occupied.push(font.bounds_of(at, text));
        let style = Style::fill(color).with_halo(ColorToken::Sheet);
        scene.pen(Layer::Labels, target).text(at, text.to_owned(), font, style);
        true
    }
}
