//! A page in *Play* with its diagram, on which a test taps and drags as a user would.

use faultscope_controller::view::diagram::geometry::center_of;
use faultscope_controller::view_mode::ViewMode;
use faultscope_scene::{HitTarget, Point};

use crate::prelude::*;

/// The sizes of the diagram in *Play* at 1280 × 720 and at 390 × 664.
pub(crate) const DESKTOP: (f64, f64) = (870.0, 588.0);
pub(crate) const PHONE: (f64, f64) = (390.0, 400.0);
/// The size at 360 × 640.
pub(crate) const SHORT_PHONE: (f64, f64) = (360.0, 376.0);

/// What a test does with a screen.
pub(crate) trait ScreenExt {
    /// Opens a link in *Play*.
    fn open(link: &str, size: (f64, f64), lang: Lang) -> Self;
    fn center(&self, node: NodeId) -> Point;
}

impl ScreenExt for Screen {
    fn open(link: &str, size: (f64, f64), lang: Lang) -> Self {
        let environment = Environment { lang, is_phone: size != DESKTOP, ..Environment::default() };
        let mut page = Page::open_in(link, None, environment);
        page.send(Intent::SetViewMode(ViewMode::Play));
        Self::new(page, size)
    }

    fn center(&self, node: NodeId) -> Point {
        center_of(&self.surface.scene, HitTarget::Node(node.code())).expect("the node should be drawn")
    }
}
