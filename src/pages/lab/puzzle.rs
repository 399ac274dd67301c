//! Connects the panel of a puzzle and of *Step by step* to the lab page. It loads with the puzzles' chunk.

use faultscope_controller::Input;
use faultscope_controller::lesson::LessonState;
use faultscope_controller::view::diagram::surface::{FocusedItem, SurfaceEvent};
use faultscope_lab::appearance::ScreenClass;

use super::{LabPage, Msg};
use crate::components::panels::{PanelProps, PuzzlePanel, PuzzleProps};
use crate::prelude::*;

impl LabPage {
    /// Renders the panel. A direct call would add its code to the first download.
    pub(super) fn view_puzzle(&self, ctx: &Context<Self>, panel: PanelProps) -> Html {
        let Some(view) = self.controller.puzzle_view() else { return Html::default() };
        let id = if let LessonState::Puzzle(source) = self.controller.state.lesson_state() {
            source.id
        } else {
            ""
        };
        let index = panel.handle.read().lab().puzzles.iter().position(|it| it.id == id);
        let canvas = self.diagrams.main.canvas.clone();
        let shown = view.clone();
        let handle = panel.handle.clone();
        let on_focus = ctx.link().callback(move |index: Option<usize>| {
            let subject = index.and_then(|index| shown.moves.get(index)?.subject(&handle.read()));
            canvas.surface.borrow_mut().focused = subject.map(FocusedItem::Subject);
            Msg::Pointer(SurfaceEvent::Repaint, true)
        });
        let props = PuzzleProps {
            panel,
            view,
            index,
            theme: ctx.props().resolved_theme,
            is_small: self.screen_class == ScreenClass::Phone,
            is_inspecting: self.controller.state.is_inspecting(),
            drop_preview: self.diagrams.show_drop_preview(),
            on_focus,
            on_invalid: ctx.link().callback(|reason| Msg::Input(Input::LessonFailed(reason))),
            on_hint: ctx.link().callback(|answer| Msg::Input(Input::HintFound(answer))),
        };
        html! { <PuzzlePanel key={id} ..props /> }
    }
}
