//! The lab page's panels and sheets, whose code loads when they are first shown.

use faultscope_catalogue::ChunkLoadError;
use faultscope_controller::activities::{self, LoadedActivities};
use faultscope_controller::activity::Constructor;
use faultscope_controller::comparison::ComparisonSummary;
use faultscope_lab::appearance::ScreenClass;
use faultscope_lesson::language::sentence::Sentence;
use wasm_split_helpers::wasm_split;

use super::LabPage;
use crate::components::binary_card::{BinaryCard, BinaryProps};
use crate::components::diagram::canvas::{SVG_WRITER, SvgWriter};
use crate::components::error_card::{LoadFailure, load_failure_card};
use crate::components::panels::code::CodePanel;
use crate::components::panels::{
    BranchSheet, CompareSheet, ConsolePanel, ExperimentSheet, FaultSheet, LegendSheet, LessonPanel,
    LessonProps, Menus, PanelProps, PlayPanel, PlayProps, Recorder, RunUntilSheet, SearchSheet,
    SettingsSheet, ShareSheet, ShortcutsSheet, VariantsSheet, about_sheet, cost_table, selection_popover,
    selection_sheet,
};
use crate::components::playhead::Playhead;
use crate::components::sentence::SentenceView;
use crate::components::spacetime::SpacetimeCanvas;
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
    /// The editor of a coding task.
    Editor,
    /// An overlay.
    Sheet(Overlay),
}

type Renderer = fn(&LabPage, &Context<LabPage>, LazyView<'_>, PanelProps) -> Html;
type BinaryRenderer = fn(BinaryProps) -> Html;

/// A chunk of views.
#[derive(Clone, Copy, PartialEq)]
enum Chunk {
    Panels,
    Sheets,
    Editor,
    Puzzle,
    /// A figure's menu of actions.
    Menu,
}

/// What the page calls in the panels' chunk. A direct call would add the code to the first download.
#[derive(Clone, Copy)]
pub(super) struct PanelsCode {
    render: Renderer,
    write_svg: SvgWriter,
    pub(super) update_playhead: fn(&Playhead, &Session),
    pub(super) update_spacetime: fn(&SpacetimeCanvas, &Session),
    exercises: Constructor,
}

thread_local! {
    /// The activities that have loaded, each with its panel.
    pub(super) static ACTIVITIES: Cell<LoadedActivities> = Cell::default();
    /// The panels' code, once it has loaded.
    pub(super) static PANELS: Cell<Option<PanelsCode>> = const { Cell::new(None) };
    static BINARY_CARD: Cell<Option<BinaryRenderer>> = const { Cell::new(None) };
    /// The renderer of each [`Chunk`] that has loaded.
    static RENDERERS: [Cell<Option<Renderer>>; 5] = const { [const { Cell::new(None) }; 5] };
}

#[wasm_split(panels, fallible)]
fn load_panels_chunk() -> Result<PanelsCode, ChunkLoadError> {
    Ok(PanelsCode {
        render: render_panel,
        write_svg: faultscope_scene::svg,
        update_playhead: Playhead::update,
        update_spacetime: SpacetimeCanvas::update_cursor,
        exercises: activities::exercises,
    })
}

#[wasm_split(puzzle, fallible)]
fn load_puzzle_chunk() -> Result<(Renderer, Constructor, SvgWriter), ChunkLoadError> {
    let render: Renderer = |page, ctx, _, panel| page.view_puzzle(ctx, panel);
    Ok((render, activities::puzzles, faultscope_scene::svg))
}

#[wasm_split(menu, fallible)]
fn load_menu_chunk() -> Result<Renderer, ChunkLoadError> {
    let render: Renderer = |_, _, view, panel| match view {
        LazyView::Popover(node) => selection_popover(&panel, node.clone(), Menus::FIGURE),
        _ => selection_sheet(&panel, Menus::FIGURE),
    };
    Ok(render)
}

#[wasm_split(sheets, fallible)]
fn load_sheets_chunk() -> Result<Renderer, ChunkLoadError> {
    styles::adopt("sheets", include_str!("../../../static/css/sheets.css"));
    Ok(render_sheet)
}

#[wasm_split(editor, fallible)]
fn load_editor_chunk() -> Result<(Renderer, BinaryRenderer), ChunkLoadError> {
    let editor: Renderer = |_, _, _, panel| html! { <CodePanel ..panel /> };
    let card: BinaryRenderer = |props| html! { <BinaryCard ..props /> };
    Ok((editor, card))
}

impl Chunk {
    /// Returns the chunk's renderer, if it has loaded.
    fn renderer(self) -> Option<Renderer> {
        RENDERERS.with(|renderers| renderers[self as usize].get())
    }
}

impl LabPage {
    /// Renders a view, or starts to load its chunk.
    pub(super) fn view_lazy(
        &self,
        ctx: &Context<Self>,
        view: LazyView<'_>,
        on_intent: &Callback<Intent>,
    ) -> Html {
        let chunk = match view {
            LazyView::Popover(_) | LazyView::Sheet(Overlay::Actions) => {
                if ctx.props().figure.is_some() {
                    Chunk::Menu
                } else {
                    Chunk::Panels
                }
            }
            LazyView::Sheet(_) | LazyView::Recorder | LazyView::Costs(..) => Chunk::Sheets,
            LazyView::Editor => Chunk::Editor,
            LazyView::Puzzle => Chunk::Puzzle,
            _ => Chunk::Panels,
        };
        let lang = ctx.props().lang;
        match chunk.renderer() {
            Some(render) => render(self, ctx, view, self.panel_props(lang, on_intent)),
            None => html! { <ChunkLoader {chunk} {lang} on_intent={on_intent.clone()} /> },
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
        }
    }
}

/// Renders the card that loads a compiled program, on any page.
pub(crate) fn binary_card(props: BinaryProps) -> Html {
    let lang = props.lang;
    let on_intent = props.on_intent.clone();
    let content = Some(Callback::from(move |()| BINARY_CARD.get().map(|render| render(props.clone()))));
    html! { <ChunkLoader chunk={Chunk::Editor} {lang} {on_intent} {content} /> }
}

async fn load_renderer(chunk: Chunk) -> Result<(), ChunkLoadError> {
    let renderer = match chunk {
        Chunk::Panels => {
            let code = load_panels_chunk().await?;
            PANELS.set(Some(code));
            ACTIVITIES.set(LoadedActivities { exercises: Some(code.exercises), ..ACTIVITIES.get() });
            SVG_WRITER.set(Some(code.write_svg));
            code.render
        }
        Chunk::Puzzle => {
            let (render, puzzles, write_svg) = load_puzzle_chunk().await?;
            SVG_WRITER.set(Some(write_svg));
            ACTIVITIES.set(LoadedActivities { puzzles: Some(puzzles), ..ACTIVITIES.get() });
            render
        }
        Chunk::Menu => load_menu_chunk().await?,
        Chunk::Sheets => load_sheets_chunk().await?,
        Chunk::Editor => {
            host::load_editor().await.map_err(|_| ChunkLoadError)?;
            let (editor, card) = load_editor_chunk().await?;
            BINARY_CARD.set(Some(card));
            editor
        }
    };
    RENDERERS.with(|renderers| renderers[chunk as usize].set(Some(renderer)));
    Ok(())
}

/// Properties of [`ChunkLoader`].
#[derive(PartialEq, Properties)]
struct ChunkLoaderProps {
    chunk: Chunk,
    lang: Lang,
    on_intent: Callback<Intent>,
    /// Renders what has loaded, for a parent that ignores [`Intent::PanelLoaded`].
    #[prop_or_default]
    content: Option<Callback<(), Option<Html>>>,
}

/// Loads a chunk and sends [`Intent::PanelLoaded`], or shows an error card with a retry button.
#[component]
fn ChunkLoader(props: &ChunkLoaderProps) -> Html {
    let load_error = use_state(|| None::<LoadFailure>);
    let refresh = use_force_update();
    let chunk = props.chunk;
    let lang = props.lang;
    let on_intent = &props.on_intent;
    let load = callback!([load_error = load_error.setter(), on_intent], move |()| {
        let load_error = load_error.clone();
        let refresh = refresh.clone();
        let on_intent = on_intent.clone();
        spawn_local(async move {
            match load_renderer(chunk).await {
                Ok(()) => {
                    refresh.force_update();
                    on_intent.emit(Intent::PanelLoaded);
                }
                Err(_) => load_error.set(Some(LoadFailure::last())),
            }
        });
    });
    let start = load.clone();
    use_effect_with(chunk, move |_| start.emit(()));
    match (props.content.as_ref().and_then(|content| content.emit(())), *load_error) {
        (Some(content), _) => content,
        (None, None) => Html::default(),
        (None, Some(failure)) => {
            let dismiss = callback!([load_error = load_error.setter()], move |()| load_error.set(None));
            let refresh = load.reform(|()| ());
            load_failure_card(failure, lang, &refresh, &dismiss)
        }
    }
}

fn render_panel(page: &LabPage, ctx: &Context<LabPage>, view: LazyView<'_>, panel: PanelProps) -> Html {
    match view {
        LazyView::Lesson => html! { <LessonPanel ..page.lesson_props(panel) /> },
        LazyView::Play => {
            let props = PlayProps {
                panel,
                view: page.controller.state.narrator_view(),
                drop_preview: page.diagrams.show_drop_preview(),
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
        LazyView::Popover(node) => selection_popover(&panel, node.clone(), Menus::LAB),
        LazyView::Sheet(Overlay::Actions) => selection_sheet(&panel, Menus::LAB),
        _ => Html::default(),
    }
}

fn render_sheet(page: &LabPage, _: &Context<LabPage>, view: LazyView<'_>, panel: PanelProps) -> Html {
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
