//! Positions the selection's popover so that it covers as little as possible and avoids the selected item.

use faultscope_controller::view::diagram::geometry::{center_of, subject_of};
use faultscope_controller::view::diagram::popover::{PopoverSide, best_side, clearance_around, corner, fits};
use faultscope_scene::{HitTarget, Point, Scene};
use web_sys::HtmlElement;
use yew::NodeRef;

use crate::prelude::*;

/// The popover element and its last placement.
#[derive(Default)]
pub(crate) struct Popover {
    pub(crate) node: NodeRef,
    last_side: Cell<Option<(HitTarget, PopoverSide)>>,
    last_position: RefCell<Option<(HtmlElement, (f64, f64))>>,
}

impl Popover {
    /// Positions the popover beside the selection. Called after every paint.
    pub(super) fn follow(&self, scene: &Scene, selection: Selection, zoom: f64) {
        let Some(card) = self.node.cast::<HtmlElement>() else { return };
        let found = subject_of(selection).and_then(|subject| Some((subject, center_of(scene, subject)?)));
        let Some((subject, at)) = found else { return };
        let size = (f64::from(card.offset_width()) / zoom, f64::from(card.offset_height()) / zoom);
        let clearance = clearance_around(scene, subject);
        // Keep the same side while it fits, so that the popover does not jump.
        let previous_side =
            self.last_side.get().filter(|(previous, _)| *previous == subject).map(|(_, side)| side);
        let side = previous_side
            .filter(|side| fits(*side, at, clearance, size, scene))
            .unwrap_or_else(|| best_side(scene, subject, at, clearance, size));
        self.last_side.set(Some((subject, side)));
        let corner = corner(side, at, clearance, size, scene);
        let offset = canvas_offset(&card);
        self.move_to(card, (corner.x * zoom + offset.x, corner.y * zoom + offset.y));
    }

    fn move_to(&self, card: HtmlElement, corner: (f64, f64)) {
        // Skip redundant style updates.
        if self
            .last_position
            .borrow()
            .as_ref()
            .is_some_and(|(previous, position)| *previous == card && *position == corner)
        {
            return;
        }
        let position = format!("translate({}px,{}px)", format_length(corner.0), format_length(corner.1));
        let style = card.style();
        for (name, value) in [("transform", position.as_str()), ("opacity", "1")] {
            if style.set_property(name, value).is_err() {
                web_sys::console::warn_2(&"failed to set popover style".into(), &name.into());
            }
        }
        *self.last_position.borrow_mut() = Some((card, corner));
    }
}

/// Returns the canvas's offset within the parent that it shares with the popover.
fn canvas_offset(card: &HtmlElement) -> Point {
    let canvas = card.parent_element().and_then(|parent| parent.query_selector("canvas").ok().flatten());
    let canvas = canvas.and_then(|canvas| canvas.dyn_into::<HtmlElement>().ok());
    canvas.map_or_else(Point::default, |canvas| {
        Point::new(f64::from(canvas.offset_left()), f64::from(canvas.offset_top()))
    })
}
