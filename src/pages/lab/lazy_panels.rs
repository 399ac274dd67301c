//! The lab page's panels and sheets, whose code loads when they are first shown.

use faultscope_catalogue::ChunkLoadError;
use faultscope_controller::ExerciseCode;
use faultscope_controller::comparison::ComparisonSummary;
use faultscope_lesson::sentence::Sentence;
use wasm_split_helpers::wasm_split;

use super::LabPage;
use crate::components::binary_card::{BinaryCard, BinaryProps};
use crate::components::diagram::canvas::{SVG_WRITER, SvgWriter};
use crate::components::error_card::{LoadFailure, load_failure_card};
use crate::components::panels::code::CodePanel;
use crate::components::panels::{
    BranchSheet, CompareSheet, ConsolePanel, ExperimentSheet, FaultSheet, LegendSheet, LessonPanel,
    LessonProps, PanelProps, PlayPanel, PlayProps, Recorder, RunUntilSheet, SearchSheet, SettingsSheet,
    ShareSheet, ShortcutsSheet, VariantsSheet, about_sheet, cost_table, selection_popover, selection_sheet,
};
use crate::components::sentence::SentenceView;
use crate::prelude::*;

/// A lazily loaded view, with its properties.
#[derive(Clone, PartialEq)]
pub(crate) enum LazyView {
    /// The lesson, or the lab's introduction.
    Lesson(LessonProps),
    /// The side panel of *Play*.
    Play(PlayProps),
    /// The current sentence of a clip.
    Caption(PanelProps, Sentence),
    /// Nothing. It stands in for *Inspect* until the panels have loaded.
    Placeholder(PanelProps),
    /// The on-call console, shown below the dashboard.
    Console(PanelProps),
    /// The actions for the selection. The diagram positions the referenced element.
    Popover(PanelProps, NodeRef),
    /// The cost table of a comparison. It loads with the sheet that starts one.
    Costs(SessionHandle, ComparisonSummary, PanelProps),
    /// The lesson recorder.
    Recorder(PanelProps),
    /// The editor of a coding task.
    Editor(PanelProps),
    /// The card that loads a compiled program, on any page.
    Binary(BinaryProps),
    /// The share sheet.
    Share(LessonProps),
    /// Any other overlay.
    Sheet(Overlay, PanelProps),
}

type Renderer = fn(LazyView) -> Html;

/// A chunk of views.
#[derive(Clone, Copy, PartialEq)]
enum Chunk {
    Panels,
    Sheets,
    Editor,
}

/// What the page calls in the panels' chunk. A direct call would add the code to the first download.
#[derive(Clone, Copy)]
pub(super) struct PanelsCode {
    render: Renderer,
    write_svg: SvgWriter,
    pub(super) view_inspect: fn(&LabPage, &Context<LabPage>, &PanelProps) -> Html,
    exercises: ExerciseCode,
}

thread_local! {
    /// The panels' code, once it has loaded.
    pub(super) static PANELS: Cell<Option<PanelsCode>> = const { Cell::new(None) };
    /// The renderer of each [`Chunk`] that has loaded.
    static RENDERERS: [Cell<Option<Renderer>>; 3] = const { [const { Cell::new(None) }; 3] };
}

#[wasm_split(panels, fallible)]
fn load_panels_chunk() -> Result<PanelsCode, ChunkLoadError> {
    Ok(PanelsCode {
        render: render_panel,
        write_svg: faultscope_scene::svg,
        view_inspect: LabPage::view_inspect,
        exercises: ExerciseCode::default(),
    })
}

/// Returns the exercises' code, which loads with the panel that shows them.
pub(super) fn exercise_code() -> ExerciseCode {
    PANELS.get().map_or(ExerciseCode::NOT_LOADED, |code| code.exercises)
}

#[wasm_split(sheets, fallible)]
fn load_sheets_chunk() -> Result<Renderer, ChunkLoadError> {
    Ok(render_sheet)
}

#[wasm_split(editor, fallible)]
fn load_editor_chunk() -> Result<Renderer, ChunkLoadError> {
    Ok(|view| match view {
        LazyView::Editor(panel) => html! { <CodePanel ..panel /> },
        LazyView::Binary(props) => html! { <BinaryCard ..props /> },
        _ => Html::default(),
    })
}

impl LazyView {
    fn chunk(&self) -> Chunk {
        match self {
            Self::Sheet(..) | Self::Share(_) | Self::Recorder(_) | Self::Costs(..) => Chunk::Sheets,
            Self::Editor(_) | Self::Binary(_) => Chunk::Editor,
            _ => Chunk::Panels,
        }
    }

    fn lang_and_callback(&self) -> (Lang, &Callback<Intent>) {
        match self {
            Self::Lesson(LessonProps { panel, .. })
            | Self::Share(LessonProps { panel, .. })
            | Self::Recorder(panel)
            | Self::Editor(panel)
            | Self::Play(PlayProps { panel, .. })
            | Self::Caption(panel, _)
            | Self::Placeholder(panel)
            | Self::Console(panel)
            | Self::Popover(panel, _)
            | Self::Costs(_, _, panel)
            | Self::Sheet(_, panel) => (panel.lang, &panel.on_intent),
            Self::Binary(props) => (props.lang, &props.on_intent),
        }
    }

    /// Returns the view's renderer, if its chunk has loaded.
    fn renderer(&self) -> Option<Renderer> {
        RENDERERS.with(|renderers| renderers[self.chunk() as usize].get())
    }
}

async fn load_renderer(chunk: Chunk) -> Result<(), ChunkLoadError> {
    let renderer = match chunk {
        Chunk::Panels => {
            let code = load_panels_chunk().await?;
            PANELS.set(Some(code));
            SVG_WRITER.set(Some(code.write_svg));
            code.render
        }
        Chunk::Sheets => load_sheets_chunk().await?,
        Chunk::Editor => {
            host::load_editor().await.map_err(|_| ChunkLoadError)?;
            load_editor_chunk().await?
        }
    };
    RENDERERS.with(|renderers| renderers[chunk as usize].set(Some(renderer)));
    Ok(())
}

/// Properties of [`LazyPanel`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct LazyPanelProps {
    pub view: LazyView,
}

/// Renders a view once its chunk has loaded, or an error card with a retry button if loading fails.
#[component]
pub(crate) fn LazyPanel(props: &LazyPanelProps) -> Html {
    let view = &props.view;
    let load_error = use_state(|| None::<LoadFailure>);
    let refresh = use_force_update();
    let (lang, on_intent) = view.lang_and_callback();
    let chunk = view.chunk();
    let load = callback!([load_error = load_error.setter(), on_intent], move |()| {
        let (load_error, refresh, on_intent) = (load_error.clone(), refresh.clone(), on_intent.clone());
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
    let render = view.renderer();
    {
        let load = load.clone();
        use_effect_with((chunk, render.is_some()), move |&(_, is_loaded)| {
            if !is_loaded {
                load.emit(());
            }
        });
    }
    match (render, *load_error) {
        (Some(render), _) => render(view.clone()),
        (None, None) => Html::default(),
        (None, Some(failure)) => {
            let dismiss = callback!([load_error = load_error.setter()], move |()| load_error.set(None));
            let refresh = load.reform(|()| ());
            load_failure_card(failure, lang, &refresh, &dismiss)
        }
    }
}

fn render_panel(view: LazyView) -> Html {
    match view {
        LazyView::Lesson(props) => html! { <LessonPanel ..props /> },
        LazyView::Play(props) => html! { <PlayPanel ..props /> },
        LazyView::Caption(PanelProps { handle, lang, on_intent, .. }, sentence) => {
            html! { <SentenceView {sentence} {handle} {lang} {on_intent} /> }
        }
        LazyView::Console(panel) => html! { <ConsolePanel ..panel /> },
        LazyView::Popover(panel, node) => selection_popover(&panel, node),
        LazyView::Placeholder(_)
        | LazyView::Sheet(..)
        | LazyView::Share(_)
        | LazyView::Costs(..)
        | LazyView::Editor(_)
        | LazyView::Binary(_)
        | LazyView::Recorder(_) => Html::default(),
    }
}

fn render_sheet(view: LazyView) -> Html {
    let (overlay, panel) = match view {
        LazyView::Sheet(overlay, panel) => (overlay, panel),
        LazyView::Share(props) => return html! { <ShareSheet ..props /> },
        LazyView::Recorder(panel) => return html! { <Recorder ..panel /> },
        LazyView::Costs(comparison, summary, PanelProps { handle, lang, on_intent, .. }) => {
            return cost_table(&handle.read(), &comparison.read(), &summary, lang, &on_intent);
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
        Overlay::Share => Html::default(),
        Overlay::Variants => html! { <VariantsSheet ..panel /> },
        Overlay::Actions => selection_sheet(&panel),
    }
}
