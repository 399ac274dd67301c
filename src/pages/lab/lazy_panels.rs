//! The lab page's panels and sheets, whose code loads when they are first shown.

use faultscope_catalogue::ChunkLoadError;
use faultscope_controller::activities::{LoadedActivities, PLAY};
use faultscope_controller::comparison::ComparisonSummary;
use faultscope_framework::render::diagram::install_observer_code;
use faultscope_lab::appearance::ScreenClass;
use faultscope_lesson::language::sentence::Sentence;
use wasm_split_helpers::wasm_split;

use super::LabPage;
use crate::components::chunk_loader::ChunkLoader;
use crate::components::diagram::canvas::SVG_WRITER;
use crate::components::panels::{
    BranchSheet, CompareSheet, ConsolePanel, ExperimentSheet, FaultSheet, FigureMenus, LabMenus, LegendSheet,
    LessonPanel, LessonProps, PanelProps, PlayPanel, PlayProps, Recorder, RunUntilSheet, SearchSheet,
    SettingsSheet, ShareSheet, ShortcutsSheet, VariantsSheet, about_sheet, cost_table, selection_popover,
    selection_sheet,
};
use crate::components::sentence::SentenceView;
use crate::extensions;
use crate::platform::lazy_code::{LazyCode, Load};
use crate::platform::styles;
use crate::prelude::*;

/// A lazily loaded view. Its chunk builds its properties, so that the first download has no code for them.
#[derive(Clone, Copy)]
pub(super) enum LazyView<'a> {
    /// The lesson, or the lab's introduction.
    Lesson,
    /// The side panel of *Play*.
    Play,
    /// The side panel of a puzzle, or of *Step by step*.
    Puzzle,
    /// The current sentence of a clip.
    Caption(&'a Sentence),
    /// The timeline and the tabs.
    Inspect,
    /// The on-call console, shown below the dashboard.
    Console,
    /// The actions for the selection. The diagram positions the referenced element.
    Popover(&'a NodeRef),
    /// The cost table of a comparison with this run. It loads with the sheet that starts one.
    Costs(&'a Session, &'a ComparisonSummary),
    /// The lesson recorder.
    Recorder,
    /// An overlay.
    Sheet(Overlay),
}

/// A chunk of [`LazyView`]s.
pub(super) trait Views: Sync {
    /// Renders one of its views.
    fn render(&self, page: &LabPage, ctx: &Context<LabPage>, view: LazyView<'_>, panel: PanelProps) -> Html;

    /// Updates what follows the cursor between two renders.
    fn follow_cursor(&self, _page: &LabPage, _session: &Session) {}
}

type LazyViews = LazyCode<&'static dyn Views>;

/// The side panels of *Play* and of lessons, *Inspect*, and the selection's menu.
pub(super) static PANELS: LazyViews = LazyCode::new(|| Box::pin(load_panels_chunk()));
static PUZZLE: LazyViews = LazyCode::new(|| Box::pin(load_puzzle_chunk()));
static SHEETS: LazyViews = LazyCode::new(|| Box::pin(load_sheets_chunk()));
/// A figure's menu of actions.
static MENU: LazyViews = LazyCode::new(|| Box::pin(load_menu_chunk()));
/// The picture of what one node can know.
static OBSERVER: LazyCode<()> = LazyCode::new(|| Box::pin(load_observer_chunk()));

thread_local! {
    /// The activities whose chunks have loaded.
    pub(super) static ACTIVITIES: RefCell<LoadedActivities> = RefCell::default();
}

#[wasm_split(panels, fallible)]
fn load_panels_chunk() -> Result<&'static dyn Views, ChunkLoadError> {
    styles::adopt("projector", include_str!("../../../static/css/projector.css"));
    ACTIVITIES.with_borrow_mut(LoadedActivities::add_exercises);
    ACTIVITIES.with_borrow_mut(LoadedActivities::add_narrator);
    SVG_WRITER.set(Some(faultscope_scene::svg));
    Ok(&Panels)
}

#[wasm_split(puzzle, fallible)]
fn load_puzzle_chunk() -> Result<&'static dyn Views, ChunkLoadError> {
    ACTIVITIES.with_borrow_mut(LoadedActivities::add_puzzles);
    SVG_WRITER.set(Some(faultscope_scene::svg));
    Ok(&Puzzle)
}

#[wasm_split(menu, fallible)]
fn load_menu_chunk() -> Result<&'static dyn Views, ChunkLoadError> {
    Ok(&FigureMenu)
}

#[wasm_split(observer, fallible)]
fn load_observer_chunk() -> Result<(), ChunkLoadError> {
    install_observer_code();
    Ok(())
}

#[wasm_split(sheets, fallible)]
fn load_sheets_chunk() -> Result<&'static dyn Views, ChunkLoadError> {
    styles::adopt("sheets", include_str!("../../../static/css/sheets.css"));
    Ok(&Sheets)
}

impl LabPage {
    /// Renders a view, or starts to load its chunk.
    pub(super) fn view_lazy(
        &self,
        ctx: &Context<Self>,
        view: LazyView<'_>,
        on_intent: &Callback<Intent>,
    ) -> Html {
        let views = match view {
            LazyView::Popover(_) | LazyView::Sheet(Overlay::Actions) => {
                if ctx.props().figure.is_some() {
                    &MENU
                } else {
                    &PANELS
                }
            }
            LazyView::Sheet(_) | LazyView::Recorder | LazyView::Costs(..) => &SHEETS,
            LazyView::Puzzle => &PUZZLE,
            _ => &PANELS,
        };
        let lang = ctx.props().lang;
        match views.get() {
            Some(views) => views.render(self, ctx, view, self.panel_props(lang, on_intent)),
            None => html! { <ChunkLoader code={views as &dyn Load} {lang} on_intent={on_intent.clone()} /> },
        }
    }

    /// Starts to load the picture of what one node can know, if the run is shown that way.
    pub(super) fn view_observer_loader(&self, lang: Lang, on_intent: &Callback<Intent>) -> Html {
        let has_observer = self.controller.state.session().read().perspective().seen_by.is_some();
        html! {
            if has_observer && OBSERVER.get().is_none() {
                <ChunkLoader code={&OBSERVER as &dyn Load} {lang} on_intent={on_intent.clone()} />
            }
        }
    }

    /// Renders the editor of a coding task, or starts to load it.
    pub(super) fn view_editor(&self, lang: Lang, on_intent: &Callback<Intent>) -> Html {
        let Some(&editor) = extensions::EDITORS.first() else { return Html::default() };
        match editor.get() {
            Some(render) => render(self.panel_props(lang, on_intent)),
            None => html! { <ChunkLoader code={editor as &dyn Load} {lang} on_intent={on_intent.clone()} /> },
        }
    }

    fn lesson_props(&self, panel: PanelProps) -> LessonProps {
        let origin = self.controller.state.lesson_origin();
        let exercise = self.controller.exercise_view();
        let lesson_state = self.controller.state.lesson_state().clone();
        let is_playing = self.controller.state.playback().is_playing();
        let tool = self.controller.state.selection().tool;
        LessonProps {
            panel,
            lesson_state,
            origin,
            exercise,
            tool,
            is_playing,
            has_controls: self.has_controls_in_lesson(),
            has_met_challenges: self.controller.activity_id() == PLAY
                && self.controller.state.narrator_view().has_met_challenges(),
        }
    }
}

struct Puzzle;

impl Views for Puzzle {
    fn render(&self, page: &LabPage, ctx: &Context<LabPage>, _: LazyView<'_>, panel: PanelProps) -> Html {
        page.view_puzzle(ctx, panel)
    }
}

struct FigureMenu;

impl Views for FigureMenu {
    fn render(&self, _: &LabPage, _: &Context<LabPage>, view: LazyView<'_>, panel: PanelProps) -> Html {
        match view {
            LazyView::Popover(node) => selection_popover(&panel, node.clone(), &FigureMenus),
            _ => selection_sheet(&panel, &FigureMenus),
        }
    }
}

struct Panels;

impl Views for Panels {
    fn follow_cursor(&self, page: &LabPage, session: &Session) {
        page.timeline.playhead.update(session);
        page.timeline.spacetime.update_cursor(session);
    }

    fn render(&self, page: &LabPage, ctx: &Context<LabPage>, view: LazyView<'_>, panel: PanelProps) -> Html {
        match view {
            LazyView::Lesson => html! { <LessonPanel ..page.lesson_props(panel) /> },
            LazyView::Play => {
                let props = PlayProps {
                    panel,
                    view: page.controller.state.narrator_view(),
                    switches: page.activity_switches(),
                    drop_preview: page.diagrams.show_drop_preview(),
                    pending_press: page.controller.pending_press(),
                    is_small: page.screen_class == ScreenClass::Phone,
                    is_inspecting: page.controller.state.is_inspecting(),
                };
                html! { <PlayPanel ..props /> }
            }
            LazyView::Caption(sentence) => {
                let PanelProps { handle, lang, on_intent, .. } = panel;
                html! { <SentenceView sentence={sentence.clone()} {handle} {lang} {on_intent} /> }
            }
            LazyView::Inspect => page.view_inspect(ctx, &panel),
            LazyView::Console => html! { <ConsolePanel ..panel /> },
            LazyView::Popover(node) => selection_popover(&panel, node.clone(), &LabMenus),
            LazyView::Sheet(Overlay::Actions) => selection_sheet(&panel, &LabMenus),
            _ => Html::default(),
        }
    }
}

struct Sheets;

impl Views for Sheets {
    fn render(&self, page: &LabPage, _: &Context<LabPage>, view: LazyView<'_>, panel: PanelProps) -> Html {
        let overlay = match view {
            LazyView::Sheet(overlay) => overlay,
            LazyView::Recorder => return html! { <Recorder ..panel /> },
            LazyView::Costs(other, summary) => {
                return cost_table(&panel.handle.read(), other, summary, panel.lang, &panel.on_intent);
            }
            _ => return Html::default(),
        };
        match overlay {
            Overlay::Settings => html! { <SettingsSheet ..panel /> },
            Overlay::Faults => html! { <FaultSheet ..panel /> },
            Overlay::Search => html! { <SearchSheet ..panel /> },
            Overlay::Experiments(initial_index) => html! { <ExperimentSheet {panel} {initial_index} /> },
            Overlay::Compare => html! { <CompareSheet ..panel /> },
            Overlay::Branches => html! { <BranchSheet ..panel /> },
            Overlay::RunUntil => html! { <RunUntilSheet ..panel /> },
            Overlay::Shortcuts => html! { <ShortcutsSheet ..panel /> },
            Overlay::Legend => html! { <LegendSheet ..panel /> },
            Overlay::About => about_sheet(&panel),
            Overlay::Share => html! { <ShareSheet ..page.lesson_props(panel) /> },
            Overlay::Variants => html! { <VariantsSheet ..panel /> },
            // It loads with the popover.
            Overlay::Actions => Html::default(),
        }
    }
}
