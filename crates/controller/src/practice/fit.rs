//! Chooses the width at which a figure is laid out, and the zoom at which it is shown.

use faultscope_lab::i18n::Lang;
use faultscope_practice::{Figure, Picture};

/// The layout widths to try first, in pixels, and their greatest zoom.
const REGULAR: ([f64; 3], f64) = ([900.0, 760.0, 640.0], 1.7);
/// The layout widths for a small area, at which a picture has smaller text, and their greatest zoom.
const COMPACT: ([f64; 3], f64) = ([540.0, 440.0, 340.0], 1.0);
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
        let largest = |(widths, max_zoom): ([f64; 3], f64)| {
            let [first, others @ ..] = widths.map(|layout_width| {
                let picture = Picture::new(figure, lang, layout_width, shows_solution);
                let zoom = (width / picture.scene.width).min(height / picture.scene.height).min(max_zoom);
                Self { picture, zoom }
            });
            others.into_iter().fold(first, |best, other| if other.zoom > best.zoom { other } else { best })
        };
        let regular = largest(REGULAR);
        if regular.zoom >= MIN_ZOOM {
            return regular;
        }
        let compact = largest((COMPACT.0.map(|layout_width| layout_width.min(width)), COMPACT.1));
        Self { zoom: compact.zoom.max(MIN_ZOOM), ..compact }
    }
}
