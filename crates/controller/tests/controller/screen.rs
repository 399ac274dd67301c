//! A page in *Play* with its diagram, on which a test taps and drags as a user would.

use faultscope_controller::view::diagram::geometry::center_of;
use faultscope_controller::view::diagram::surface::{Pointer, Surface, SurfaceEvent};
use faultscope_controller::view_mode::ViewMode;
use faultscope_lab::appearance::{RenderOptions, ScreenClass};
use faultscope_scene::{HitTarget, Point};

use crate::prelude::*;

/// The sizes of the diagram in *Play* at 1280 × 720 and at 390 × 844.
pub(crate) const DESKTOP: (f64, f64) = (870.0, 588.0);
pub(crate) const PHONE: (f64, f64) = (390.0, 444.0);
/// The size on that phone if the lab's controls take two rows.
pub(crate) const SHORT_PHONE: (f64, f64) = (390.0, 400.0);

pub(crate) struct Screen {
    pub(crate) page: Page,
    pub(crate) surface: Surface,
    pub(crate) size: (f64, f64),
}

impl Screen {
    /// Opens a link in *Play*. On a phone, the pointer is a finger.
    pub(crate) fn open(link: &str, size: (f64, f64), lang: Lang) -> Self {
        let environment = Environment { lang, is_phone: size != DESKTOP, ..Environment::default() };
        let mut page = Page::open_in(link, None, environment);
        page.send(Intent::SetViewMode(ViewMode::Play));
        let mut screen = Self { page, surface: Surface::default(), size };
        screen.paint();
        screen
    }

    /// Returns the options that draw a session on this screen, without the user's selection.
    pub(crate) fn options(&self, session: &Session) -> RenderOptions {
        let ((width, height), lang) = (self.size, self.page.controller.environment.lang);
        let (class, now_us) = (ScreenClass::from_size(width, height), session.now_us());
        RenderOptions {
            width,
            height,
            class,
            lang,
            now_us,
            accepts_gestures: true,
            ..RenderOptions::default()
        }
    }

    /// Brings the surface's frame to the cursor.
    pub(crate) fn paint(&mut self) {
        let (controller, session) = (&self.page.controller, self.page.session());
        let (selection, is_paused) = (controller.selection().in_picture.clone(), !self.page.is_playing());
        let options = RenderOptions { selection, is_paused, ..self.options(&session) };
        self.surface.accepts_drags = controller.accepts_drags();
        self.surface.render((&*session).into(), options);
    }

    pub(crate) fn center(&self, node: NodeId) -> Point {
        center_of(&self.surface.scene, HitTarget::Node(node.code())).expect("the node should be drawn")
    }

    fn pointer_event(
        &mut self,
        at: Point,
        now_ms: f64,
        handle: fn(&mut Surface, Pointer) -> Option<SurfaceEvent>,
    ) {
        let event = handle(&mut self.surface, Pointer { at, is_touch: self.size != DESKTOP, now_ms });
        if let Some(SurfaceEvent::Input(input)) = &event {
            self.page.input(input.clone());
        }
        if event.is_some() {
            self.paint();
        }
    }

    /// Presses, holds for long enough to draw a line in any direction, and moves without releasing.
    pub(crate) fn pull(&mut self, from: Point, to: Point) {
        self.pointer_event(from, 0.0, Surface::on_press);
        self.pointer_event(to, 400.0, Surface::on_move);
    }

    /// Moves to a point and releases there.
    pub(crate) fn release(&mut self, at: Point) {
        self.pointer_event(at, 400.0, Surface::on_move);
        self.pointer_event(at, 400.0, |surface, pointer| Some(surface.on_release(pointer)));
    }

    pub(crate) fn tap(&mut self, at: Point) {
        self.pointer_event(at, 0.0, Surface::on_press);
        self.release(at);
    }
}
