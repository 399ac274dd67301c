//! The canvases of the main run and the comparison: painting them, and turning gestures into inputs.

use faultscope_controller::highlight::{Highlight, ResolvedHighlight};
use faultscope_controller::lesson::LessonState;
use faultscope_controller::view::diagram::geometry::selection_of;
use faultscope_controller::view::diagram::surface::SurfaceEvent;
use faultscope_controller::view_mode::ViewMode;
use faultscope_controller::{Controller, Input};
use faultscope_framework::run::pacing::Emphasis;
use faultscope_lab::interaction::Hotspot;
use faultscope_lesson::lesson::progress::LessonProgress;
use faultscope_scene::HitTarget;
use yew::Context;

use super::{LabPage, Msg};
use crate::components::diagram::{self, DiagramCanvas, PaintOptions, PointerListeners, list};
use crate::components::panels::PanelProps;
use crate::prelude::*;

/// A canvas and its pointer listeners, which are added once it is rendered.
#[derive(Default)]
pub(super) struct Diagram {
    pub(super) canvas: Rc<DiagramCanvas>,
    listeners: Option<PointerListeners>,
}

/// The diagrams of the lab page.
#[derive(Default)]
pub(super) struct Diagrams {
    listed_hotspots: RefCell<Vec<Hotspot>>,
    shown_drop_preview: RefCell<Option<String>>,
    pub(super) main: Diagram,
    pub(super) comparison: Option<Diagram>,
}

impl Diagrams {
    /// Adopts the controller's tool, and adds or removes the comparison's diagram.
    pub(super) fn follow(&mut self, controller: &Controller) {
        let comparison = self.comparison.take();
        self.comparison = controller.state.comparison().map(|_| comparison.unwrap_or_default());
        for diagram in [&self.main].into_iter().chain(&self.comparison) {
            let mut surface = diagram.canvas.surface.borrow_mut();
            surface.tool = controller.state.selection().tool;
            surface.accepts_drags = controller.accepts_drags();
        }
    }

    /// Adds pointer listeners to the canvases that have none.
    pub(super) fn listen(&mut self, ctx: &Context<LabPage>) {
        for (diagram, is_main) in [(Some(&mut self.main), true), (self.comparison.as_mut(), false)] {
            let Some(diagram) = diagram.filter(|diagram| diagram.listeners.is_none()) else { continue };
            let on_gesture = ctx.link().callback(move |event| Msg::Pointer(event, is_main));
            let link = ctx.link().clone();
            let repaint = Callback::from(move |()| {
                if let Some(page) = link.get_component() {
                    page.diagrams.paint(&page.controller, page.diagrams.main.canvas.theme());
                }
            });
            diagram.listeners = diagram::listen(&diagram.canvas, &on_gesture, &repaint);
            if !is_main {
                diagram.canvas.fit();
            }
        }
    }

    /// Returns the main diagram's hotspots for the accessible list, and remembers them.
    pub(super) fn list_hotspots(&self) -> Vec<Hotspot> {
        let hotspots = self.main.canvas.hotspots();
        self.listed_hotspots.replace(hotspots.clone());
        hotspots
    }

    /// Returns the sentence on the drag in the main diagram, if any, and remembers it.
    pub(super) fn show_drop_preview(&self) -> Option<String> {
        let preview = self.main.canvas.surface.borrow().drop_preview().map(str::to_owned);
        self.shown_drop_preview.replace(preview.clone());
        preview
    }

    /// Returns whether painting, which follows rendering, has changed the hotspots since they were listed.
    pub(super) fn has_unlisted_hotspots(&self) -> bool {
        let hotspots = self.main.canvas.hotspots();
        self.listed_hotspots.replace(hotspots.clone()) != hotspots
    }

    /// Resizes the canvases to their elements.
    pub(super) fn fit(&self) {
        self.main.canvas.fit();
        if let Some(comparison) = &self.comparison {
            comparison.canvas.fit();
        }
    }

    /// Paints both runs at the cursor.
    pub(super) fn paint(&self, controller: &Controller, theme: Theme) {
        // A lesson that opens at its start replaces the link's run, so do not show that run first.
        if (matches!(controller.state.lesson_state(), LessonState::Loading(_, None))
            || controller.state.is_puzzle_loading())
            && !self.main.canvas.has_painted()
        {
            return;
        }
        let session = controller.state.session().read();
        let selection = controller.state.selection();
        let lesson = controller.state.lesson_state().lesson();
        let is_dashboard = controller.state.is_on_call();
        // A node that the lesson selected for the inspector is already outlined, so omit the selection marker.
        let is_outlined = !selection.shows_popover
            && matches!(selection.item, Selection::Node(node) if selection.lesson_nodes.contains(&node));
        // In *Play*, the marker goes with the menu. A board draws its own menus and open envelopes.
        let is_unmarked = is_outlined
            || (!selection.shows_popover
                && controller.board().is_none()
                && controller.state.shows_play_panel()
                && !controller.state.is_inspecting());
        let options = PaintOptions {
            lang: controller.state.environment.lang,
            theme,
            is_presentation: controller.state.layout().view_mode == ViewMode::Presentation,
            is_dashboard,
            is_playing: controller.state.playback().is_playing(),
            figure: controller.state.figure_phase(),
            reduce_motion: controller.state.environment.prefers_reduced_motion,
            motion_time_us: controller.state.motion_time_us(),
            emphasis: controller.state.playback().emphasis(&session),
            masked_parts: lesson.map_or_else(Vec::new, LessonProgress::masked_parts),
            exercise_verbs: lesson.and_then(LessonProgress::exercise_verbs),
            masked_nodes: lesson.map_or_else(Vec::new, LessonProgress::masked_nodes),
            selection: if is_unmarked { Selection::Nothing } else { selection.item },
            board: controller.board().cloned(),
            picture_selection: selection.in_picture.clone(),
            highlight: match selection.highlight {
                _ if is_dashboard => ResolvedHighlight::default(),
                Highlight::Nothing => {
                    ResolvedHighlight::of_step(&selection.lesson_nodes, controller.move_targets())
                }
                highlight => ResolvedHighlight::resolve(highlight, &session),
            },
        };
        self.main.canvas.paint(&session, &options);
        if let Some((diagram, comparison)) = self.comparison.as_ref().zip(controller.state.comparison()) {
            // Time stops for both runs, but the deciding event is the first one's.
            let other = comparison.handle.read();
            let emphasis = Emphasis { lit_node: None, ..controller.state.playback().emphasis(&other) };
            diagram.canvas.paint(&other, &PaintOptions { emphasis, ..options });
        }
    }
}

impl LabPage {
    /// Handles a gesture on either diagram. Returns whether the page should re-render.
    pub(super) fn on_gesture(&mut self, ctx: &Context<Self>, event: SurfaceEvent, is_main: bool) -> bool {
        let diagram = if is_main { Some(&self.diagrams.main) } else { self.diagrams.comparison.as_ref() };
        let Some(Diagram { canvas, .. }) = diagram else { return false };
        match event {
            // The runs share nodes, but the ids of their messages and partitions may differ.
            SurfaceEvent::Input(Input::Tap(Selection::Message(_)) | Input::TapPartition(_)) if !is_main => {}
            SurfaceEvent::Input(input) => return self.send(ctx, input),
            SurfaceEvent::Hover(subject) => show_tooltip(canvas, subject, &self.controller),
            SurfaceEvent::Repaint => {}
        }
        self.paint(ctx);
        self.diagrams.shown_drop_preview.take() != self.diagrams.show_drop_preview()
    }

    /// Renders the text view. The item whose button has the focus is marked in the diagram.
    pub(super) fn text_view(&self, ctx: &Context<Self>, panel: &PanelProps) -> Html {
        let canvas = self.diagrams.main.canvas.clone();
        let view = self.controller.text_view(canvas.size());
        let on_focus = ctx.link().callback(move |item| {
            canvas.surface.borrow_mut().focused = item;
            Msg::Pointer(SurfaceEvent::Repaint, true)
        });
        list::accessible_list(
            panel,
            &view,
            &self.diagrams.list_hotspots(),
            |it| self.controller.lists_hotspot(&it.interaction),
            &on_focus,
        )
    }
}

/// Sets the canvas tooltip to a description of the hovered item.
fn show_tooltip(canvas: &DiagramCanvas, subject: HitTarget, controller: &Controller) {
    let session = &*controller.state.session().read();
    let lang = controller.state.environment.lang;
    let world = session.world();
    let tooltip = match selection_of(subject) {
        // A gesture's own label would compete with it.
        Some(Selection::Node(node))
            if !controller.state.shows_play_panel() || controller.state.is_inspecting() =>
        {
            controller.text_view(canvas.size()).nodes.remove(&node)
        }
        // A waiting message has no time of arrival.
        Some(Selection::Message(id)) if !controller.state.is_step_by_step() => {
            world.message_in_flight(id).map(|flight| list::describe_message(session, flight, lang))
        }
        _ => None,
    };
    if let Some(element) = canvas.node.cast::<web_sys::HtmlElement>() {
        element.set_title(&tooltip.unwrap_or_default());
    }
}
