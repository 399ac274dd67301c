//! The sheet that configures a lab's experiments, runs them in the web worker and shows the results.

use faultscope_controller::view::panels::experiment_form::ExperimentForm;
use faultscope_controller::worker::request::Request;
use faultscope_lab::experiment::Experiment;
use serde_json::Value;

use super::PanelProps;
use super::settings::Field;
use super::sheet::Sheet;
use crate::components::error_card::{LoadFailure, load_failure_card};
use crate::components::icons::icon;
use crate::prelude::*;
use crate::worker::{run_trials, send_request};

/// The maximum chart width, in pixels.
const MAX_CHART_WIDTH: f64 = 656.0;
/// The total horizontal margin around a chart on narrow screens, in pixels.
const CHART_MARGIN: f64 = 48.0;

/// The progress of an experiment.
#[derive(Clone, Debug, Default, PartialEq)]
enum ExperimentStatus {
    /// Not started.
    #[default]
    Ready,
    Running {
        completed: u64,
        total: u64,
    },
    /// Finished or stopped early.
    Done {
        completed: u64,
        total: u64,
        results: ExperimentResults,
    },
    /// Failed with this message.
    Failed(String),
}

/// A signal from the UI to the task that drives an experiment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum TaskSignal {
    Continue,
    /// Stop and show the partial results.
    Stop,
    /// Stop and discard the results.
    Cancel,
}

/// The table and chart of an experiment.
#[derive(Clone, Debug, Default, PartialEq)]
struct ExperimentResults {
    rows: Vec<Vec<String>>,
    chart: AttrValue,
    /// A caveat about censored trials. Empty if all trials finished.
    remark: AttrValue,
}

/// Properties of [`ExperimentSheet`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct ExperimentSheetProps {
    pub panel: PanelProps,
    /// The index of the initially selected experiment.
    pub initial_index: u8,
}

/// The sheet of the lab's experiments.
#[component]
pub(crate) fn ExperimentSheet(props: &ExperimentSheetProps) -> Html {
    let PanelProps { handle, lang, on_intent, .. } = &props.panel;
    let lang = *lang;
    let initial_index = usize::from(props.initial_index);
    let lab = handle.read().lab();
    let experiments = faultscope_catalogue::experiments_of(lab.id);
    let is_loading = experiments.is_empty() && !lab.experiments.is_empty();
    let failure = use_state(|| None);
    let set_failure = failure.setter();
    use_effect_with((is_loading && failure.is_none()).then_some(lab.id), move |&missing| {
        if let Some(id) = missing {
            spawn_local(async move {
                set_failure
                    .set(faultscope_catalogue::load_experiments(id).await.err().map(|_| LoadFailure::last()));
            });
        }
    });
    if is_loading {
        let Some(reason) = *failure else { return Html::default() };
        let retry = Callback::from(move |()| failure.set(None));
        return load_failure_card(reason, lang, &retry, &on_intent.reform(|()| Intent::Overlay(None)));
    }
    html! {
        <Sheet title={strings::EXPERIMENTS.get(lang)} class="experiments" {lang} on_intent={on_intent.clone()}>
            if experiments.is_empty() {
                <p class="note">{ strings::NO_EXPERIMENTS.get(lang) }</p>
            } else {
                <ExperimentRunner key={initial_index} lab={lab.id} {lang} {experiments} {initial_index} />
            }
        </Sheet>
    }
}

/// Properties of [`ExperimentRunner`].
#[derive(Clone, Properties)]
struct ExperimentRunnerProps {
    lab: &'static str,
    lang: Lang,
    experiments: &'static [&'static Experiment],
    initial_index: usize,
}

impl PartialEq for ExperimentRunnerProps {
    fn eq(&self, other: &Self) -> bool {
        self.lang == other.lang
            && self.initial_index == other.initial_index
            && std::ptr::eq(self.experiments, other.experiments)
    }
}

/// An experiment picker, with the chosen experiment's description, settings and results.
#[component]
fn ExperimentRunner(props: &ExperimentRunnerProps) -> Html {
    let lab = props.lab;
    let lang = props.lang;
    let chosen = use_state(|| props.initial_index.min(props.experiments.len() - 1));
    let experiment = props.experiments[*chosen];
    let form = use_state(|| ExperimentForm::new(experiment));
    let status = use_state(ExperimentStatus::default);
    let control = use_mut_ref(|| Rc::new(Cell::new(TaskSignal::Continue)));
    {
        // Cancel the experiment when the sheet closes.
        let control = control.clone();
        use_effect_with((), move |()| move || control.borrow().set(TaskSignal::Cancel));
    }
    let choose = {
        let chosen = chosen.setter();
        let form = form.setter();
        let status = status.setter();
        let control = control.clone();
        let experiments = props.experiments;
        Callback::from(move |event: Event| {
            control.borrow().set(TaskSignal::Cancel);
            let index = selected_index(&event).min(experiments.len() - 1);
            chosen.set(index);
            form.set(ExperimentForm::new(experiments[index]));
            status.set(ExperimentStatus::Ready);
        })
    };
    let start = callback!([form, status = status.setter(), control], move |_: MouseEvent| {
        let request = match form.open_request(lab, experiment, lang) {
            Ok(request) => request,
            Err(reason) => return status.set(ExperimentStatus::Failed(reason)),
        };
        let stop = Rc::new(Cell::new(TaskSignal::Continue));
        control.replace(stop.clone()).set(TaskSignal::Cancel);
        status.set(ExperimentStatus::Running { completed: 0, total: 1 });
        spawn_local(run_experiment(request, lang, stop, status.clone()));
    });
    let stop = Callback::from(move |_: MouseEvent| control.borrow().set(TaskSignal::Stop));
    let is_running = matches!(*status, ExperimentStatus::Running { .. });
    html! {
        <>
            { experiment_select(props.experiments, *chosen, choose, lang) }
            <p class="note">{ experiment.question.get(lang) }</p>
            <dl class="about">
                <dt>{ strings::METHOD.get(lang) }</dt><dd>{ experiment.method.get(lang) }</dd>
                <dt>{ strings::SOURCE.get(lang) }</dt><dd>{ experiment.source.get(lang) }</dd>
            </dl>
            { fields(experiment, &form, lang) }
            <div class="btn-row">
                if is_running {
                    <button type="button" class="btn" onclick={stop}>{ icon(Icon::Pause) }{ strings::SEARCH_STOP.get(lang) }</button>
                } else {
                    <button type="button" class="btn" onclick={start}>{ icon(Icon::Play) }{ strings::MEASURE.get(lang) }</button>
                }
            </div>
            <div class="found" role="status">{ render_status(&status, lang) }</div>
        </>
    }
}

fn experiment_select(
    experiments: &'static [&'static Experiment],
    chosen: usize,
    onchange: Callback<Event>,
    lang: Lang,
) -> Html {
    let option = |(index, experiment): (usize, &&'static Experiment)| {
        html! { <option selected={index == chosen}>{ experiment.title.get(lang) }</option> }
    };
    html! {
        <div class="bound">
            <label for="experiment">{ strings::EXPERIMENT.get(lang) }</label>
            <select class="field" id="experiment" {onchange}>{ for experiments.iter().enumerate().map(option) }</select>
        </div>
    }
}

fn fields(experiment: &'static Experiment, form: &UseStateHandle<ExperimentForm>, lang: Lang) -> Html {
    let set = callback!([form], move |(key, text): (&'static str, String)| {
        let schema = (experiment.settings)();
        let parsed =
            schema.iter().find(|setting| setting.key == key).and_then(|setting| setting.parse(&text));
        if let Some(value) = parsed {
            let mut changed = (*form).clone();
            changed.settings.set(key, value);
            form.set(changed);
        }
    });
    let field = |setting: faultscope_lab::schema::Setting| {
        let value = form.settings.get(setting.key).unwrap_or_else(|| setting.default_value());
        html! { <Field key={format!("{}-{}", experiment.id, setting.key)} {setting} {value} {lang} on_change={set.clone()} /> }
    };
    html! {
        <>
            <details class="more">
                <summary>{ strings::EXPERIMENT_SETTINGS.get(lang) }</summary>
                { for (experiment.settings)().into_iter().map(field) }
            </details>
            <div class="bounds">
                { number_field("experiment-trials", strings::TRIALS.get(lang), &form.trials, form, |form, text| form.trials = text) }
                { number_field("experiment-seed", strings::SEED.get(lang), &form.seed, form, |form, text| form.seed = text) }
            </div>
        </>
    }
}

fn number_field(
    id: &'static str,
    title: &'static str,
    value: &str,
    form: &UseStateHandle<ExperimentForm>,
    update: fn(&mut ExperimentForm, String),
) -> Html {
    let oninput = callback!([form], move |event: InputEvent| {
        let mut changed = (*form).clone();
        update(&mut changed, field_value(&event));
        form.set(changed);
    });
    html! {
        <div class="bound">
            <label for={id}>{ title }</label>
            <input class="field num" {id} type="text" inputmode="numeric" autocomplete="off" value={value.to_owned()} {oninput} />
        </div>
    }
}

fn render_status(status: &ExperimentStatus, lang: Lang) -> Html {
    match status {
        ExperimentStatus::Ready => Html::default(),
        ExperimentStatus::Running { completed, total } => html! {
            <>
                <progress aria-label={strings::MEASURING.get(lang)} value={completed.to_string()} max={total.to_string()} />
                <p>{ progress_label(*completed, *total, lang) }</p>
            </>
        },
        ExperimentStatus::Failed(reason) => html! { <p class="error-text" role="alert">{ reason }</p> },
        ExperimentStatus::Done { completed, total, results } => html! {
            <>
                <p>{ progress_label(*completed, *total, lang) }</p>
                <figure class="chart">{ Html::from_html_unchecked(results.chart.clone()) }</figure>
                if !results.remark.is_empty() {
                    <p class="note">{ &results.remark }</p>
                }
                <details class="more" open=true>
                    <summary>{ strings::NUMBERS.get(lang) }</summary>
                    <div class="wide">{ table(&results.rows) }</div>
                </details>
                <p class="help">{ strings::RESULT_NOT_IN_ADDRESS.get(lang) }</p>
            </>
        },
    }
}

fn progress_label(completed: u64, total: u64, lang: Lang) -> String {
    fill!(strings::MEASURED, lang, played = format_thousands(completed), total = format_thousands(total))
}

fn table(rows: &[Vec<String>]) -> Html {
    let Some((headers, rows)) = rows.split_first() else { return Html::default() };
    let row = |row: &Vec<String>| {
        html! { <tr>{ for row.iter().map(|cell| html! { <td>{ cell }</td> }) }</tr> }
    };
    html! {
        <table>
            <thead><tr>{ for headers.iter().map(|header| html! { <th scope="col">{ header }</th> }) }</tr></thead>
            <tbody>{ for rows.iter().map(row) }</tbody>
        </table>
    }
}

/// Drives an experiment in the worker until it finishes or is stopped, reporting progress.
async fn run_experiment(
    request: Request,
    lang: Lang,
    control: Rc<Cell<TaskSignal>>,
    status: UseStateSetter<ExperimentStatus>,
) {
    let result = run_batches(&request, lang, &control, &status).await;
    if control.get() != TaskSignal::Cancel {
        status.set(result.unwrap_or_else(ExperimentStatus::Failed));
    }
}

async fn run_batches(
    request: &Request,
    lang: Lang,
    control: &Cell<TaskSignal>,
    status: &UseStateSetter<ExperimentStatus>,
) -> Result<ExperimentStatus, String> {
    let mut response = send_request(request).await?;
    let mut batch_size = 1_u64;
    while response["completed"] != response["total"] && control.get() == TaskSignal::Continue {
        response = run_trials(&mut batch_size).await?;
        if control.get() == TaskSignal::Continue {
            let (completed, total) = parse_progress(&response);
            status.set(ExperimentStatus::Running { completed, total });
        }
    }
    let (completed, total) = parse_progress(&response);
    let results = send_request(&Request::ExperimentResult { lang, width_px: chart_width() }).await?;
    Ok(ExperimentStatus::Done { completed, total, results: parse_results(&results) })
}

fn parse_progress(response: &Value) -> (u64, u64) {
    (response["completed"].as_u64().unwrap_or_default(), response["total"].as_u64().unwrap_or_default())
}

fn parse_results(results: &Value) -> ExperimentResults {
    let row = |row: &Value| -> Vec<String> {
        let cells = row.as_array().map(Vec::as_slice).unwrap_or_default();
        cells.iter().map(|cell| cell.as_str().unwrap_or_default().to_owned()).collect()
    };
    ExperimentResults {
        rows: results["rows"].as_array().map(|rows| rows.iter().map(row).collect()).unwrap_or_default(),
        chart: results["chart"].as_str().unwrap_or_default().to_owned().into(),
        remark: results["censoring_note"].as_str().unwrap_or_default().to_owned().into(),
    }
}

/// Returns the chart width that fits the sheet, in pixels.
fn chart_width() -> u64 {
    let window =
        web_sys::window().and_then(|window| window.inner_width().ok()).and_then(|width| width.as_f64());
    (window.unwrap_or(MAX_CHART_WIDTH) - CHART_MARGIN).clamp(240.0, MAX_CHART_WIDTH) as u64
}
