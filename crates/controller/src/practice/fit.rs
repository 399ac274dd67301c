//! Chooses the width at which a figure is laid out, and the zoom at which it is shown.
//!
//! A figure arranges itself differently at each layout width, so its shape varies. Several widths are tried, and the one that
//! can be zoomed the most within the available area wins.

use faultscope_lab::i18n::Lang;
use faultscope_practice::{Figure, Picture};

/// The layout widths to try first, in pixels.
const REGULAR_WIDTHS: [f64; 3] = [900.0, 760.0, 640.0];
const MAX_REGULAR_ZOOM: f64 = 1.7;
/// The layout widths for a small area, at which a picture has smaller text.
const COMPACT_WIDTHS: [f64; 3] = [540.0, 440.0, 340.0];
const MAX_COMPACT_ZOOM: f64 = 1.0;
/// The zoom below which text is hard to read, so that the picture scrolls instead.
const MIN_ZOOM: f64 = 0.85;

/// A picture that fills an area.
pub struct FittedPicture {
    /// The picture.
    pub picture: Picture,
    /// The number of CSS pixels per scene unit.
    pub zoom: f64,
}

impl FittedPicture {
    /// Draws a figure as large as an area allows. Its size is in CSS pixels, and its height may be infinite.
    pub fn new(figure: &Figure, lang: Lang, (width, height): (f64, f64), shows_solution: bool) -> Self {
        let fit = |layout_width: f64, max_zoom: f64| {
            let picture = Picture::new(figure, lang, layout_width, shows_solution);
            let zoom = (width / picture.scene.width).min(height / picture.scene.height).min(max_zoom);
            Self { picture, zoom }
        };
        let regular =
            Self::most_zoomed(REGULAR_WIDTHS.map(|layout_width| fit(layout_width, MAX_REGULAR_ZOOM)));
        if regular.zoom >= MIN_ZOOM {
            return regular;
        }
        let compact = Self::most_zoomed(
            COMPACT_WIDTHS.map(|layout_width| fit(layout_width.min(width), MAX_COMPACT_ZOOM)),
        );
        Self { zoom: compact.zoom.max(MIN_ZOOM), ..compact }
    }

    /// Returns the first of the candidates with the greatest zoom.
    fn most_zoomed(candidates: [Self; 3]) -> Self {
        let [mut best, others @ ..] = candidates;
        for other in others {
            if other.zoom > best.zoom {
                best = other;
            }
        }
        best
    }
}
