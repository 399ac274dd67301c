//! An `experiment` block: a chart that fills as the worker runs its trials.

use std::pin::Pin;

use faultscope_catalogue::{ChunkLoadError, experiments_of, load_experiments};
use faultscope_controller::url::experiment_link;
use faultscope_controller::worker::request::{ExperimentOptions, Request};
use faultscope_lesson::block::{Block, BlockError, ExperimentPlan};
use gloo::events::EventListener;
use serde_json::Value;
use wasm_split_helpers::wasm_split;

use crate::components::block_view::{BlockView, mistake_card};
use crate::prelude::*;
use crate::worker::{run_trials, send_request};

/// The number of trials before the first picture, which gives every series a mark.
const FIRST_BATCH: u64 = 32;
/// The least width at which the chart is drawn, in pixels.
const MIN_WIDTH_PX: u64 = 320;

/// Renders an open block in a language.
pub(super) type Renderer = Rc<dyn Fn(Lang) -> Html>;
type Opener = fn(&Block<'_>, &'static Lab) -> Result<Renderer, BlockError>;
type Loading = Pin<Box<dyn Future<Output = Result<Opener, ChunkLoadError>>>>;

#[wasm_split(chart, fallible)]
fn load_chart_chunk(lab: &'static Lab) -> Result<Loading, ChunkLoadError> {
    Ok(Box::pin(async move { load_experiments(lab.id).await.map(|()| open as Opener) }))
}

/// Loads the chart's code and the lab's experiments.
pub(super) async fn load(lab: &'static Lab) -> Result<Opener, ChunkLoadError> {
    load_chart_chunk(lab).await?.await
}

fn open(block: &Block<'_>, lab: &'static Lab) -> Result<Renderer, BlockError> {
    let plan = block.experiment_plan(experiments_of(lab.id))?;
    Ok(Rc::new(move |lang| html! { <Chart {lab} plan={plan.clone()} {lang} /> }))
}

#[derive(Properties)]
struct ChartProps {
    lab: &'static Lab,
    plan: ExperimentPlan,
    lang: Lang,
}

impl PartialEq for ChartProps {
    /// Compares the language, since a page has only one block.
    fn eq(&self, other: &Self) -> bool {
        self.lang == other.lang
    }
}

/// The worker's responses after a batch of trials.
struct Measurement {
    progress: Value,
    result: Value,
}

#[component]
fn Chart(props: &ChartProps) -> Html {
    let lab = props.lab;
    let lang = props.lang;
    let plan = use_state(|| props.plan.clone());
    let width_px = use_window_width_px();
    let shown = use_state(|| None);
    let open_seed = use_mut_ref(|| None);
    let ExperimentPlan { experiment, settings, trials, seed } = (*plan).clone();
    let show = shown.setter();
    use_effect_with((seed, lang, width_px), move |_| {
        // Another width or language needs no new trials.
        let options = ExperimentOptions {
            lab: lab.id.to_owned(),
            id: experiment.id.to_owned(),
            trials,
            seed,
            settings,
            lang,
        };
        let options = (open_seed.replace(Some(seed)) != Some(seed)).then_some(options);
        let is_stale = Rc::new(Cell::new(false));
        let stop = is_stale.clone();
        spawn_local(async move {
            let on_batch = |measurement| show.set(Some(Ok(measurement)));
            if let Err(reason) =
                measure(options, &Request::ExperimentResult { lang, width_px }, &is_stale, on_batch).await
            {
                show.set(Some(Err(reason)));
            }
        });
        move || stop.set(true)
    });
    let Measurement { progress, result } = match &*shown {
        None => return Html::default(),
        Some(Err(reason)) => return mistake_card(reason, lang),
        Some(Ok(measurement)) => measurement,
    };
    let [played, total] =
        ["completed", "total"].map(|key| format_thousands(progress[key].as_u64().unwrap_or_default()));
    let [chart, summary] =
        ["chart", "summary"].map(|key| result[key].as_str().unwrap_or_default().to_owned());
    let is_busy = (played != total).to_string();
    let label = experiment.title.get(lang);
    html! {
        <BlockView class="block-chart" {label} link={experiment_link(lab, experiment.id)} {lang}>
            <figure><figcaption>{ label }</figcaption>{ Html::from_html_unchecked(chart.into()) }</figure>
            <p class="block-sentence" aria-live="polite" aria-busy={is_busy}>{ summary }</p>
            <div class="block-controls">
                <button type="button" class="btn" onclick={move |_| plan.set(plan.with_next_seed())}>{ strings::MEASURE_AGAIN.get(lang) }</button>
                <div>{ fill!(strings::MEASURED, lang, played, total) }</div>
            </div>
        </BlockView>
    }
}

#[hook]
fn use_window_width_px() -> u64 {
    let read = || u64::from(gloo::utils::document_element().client_width().unsigned_abs()).max(MIN_WIDTH_PX);
    let width_px = use_state_eq(read);
    let setter = width_px.setter();
    use_memo((), move |()| EventListener::new(&gloo::utils::window(), "resize", move |_| setter.set(read())));
    *width_px
}

/// Opens an experiment, or continues the open one, and draws it after each batch of trials.
async fn measure(
    options: Option<ExperimentOptions>,
    draw: &Request,
    is_stale: &Cell<bool>,
    on_batch: impl Fn(Measurement),
) -> Result<(), String> {
    if let Some(options) = options {
        send_request(&Request::OpenExperiment(options)).await?;
    }
    let mut batch_size = FIRST_BATCH;
    let mut is_done = false;
    while !is_done {
        let progress = run_trials(&mut batch_size).await?;
        let result = send_request(draw).await?;
        if is_stale.get() {
            break;
        }
        is_done = progress["completed"] == progress["total"];
        on_batch(Measurement { progress, result });
    }
    Ok(())
}
