//! The *Why?* button of a violated or unmet property, which runs a search for its necessary causes in the
//! worker.
//!
//! Each cause links to its step and has the same number in the space-time diagram. Changing the run discards
//! the result.

use faultscope_controller::Explanation;
use faultscope_controller::worker::request::Request;
use faultscope_framework::run::session::set_node_names;
use faultscope_lab::failure_trace::TracedStep;
use serde_json::Value;

use crate::components::notice;
use crate::prelude::*;
use crate::worker::send_request;

/// The number of replays per worker request. Cancellation is checked between requests.
const BATCH_REPLAYS: u32 = 4;

/// Properties of [`CauseAnalysis`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct CauseAnalysisProps {
    pub(crate) handle: SessionHandle,
    pub(crate) lang: Lang,
    /// The id of the property to explain.
    pub(crate) id: &'static str,
    /// Receives the user's intents.
    pub(crate) on_intent: Callback<Intent>,
}

/// The state of the analysis.
#[derive(Clone, Debug, Default, PartialEq)]
enum Status {
    /// Not started.
    #[default]
    Ready,
    /// In progress, with the number of replays so far.
    Running(u64),
    /// Finished.
    Done {
        /// The steps that led to the failure, if it is that of a user's program.
        steps: Vec<TracedStep>,
        /// Each cause's step and description.
        causes: Vec<(u64, String)>,
        /// A summary of the evidence.
        summary: String,
    },
    /// Failed with this message.
    Failed(String),
}

/// The key of an analysis: the run spec without its cursor, the property id and the language.
type Query = (String, &'static str, Lang);

thread_local! {
    /// Results for the displayed run. They survive unmounting the panel, as when switching tabs on a phone.
    static CACHE: RefCell<Vec<(Query, Status)>> = const { RefCell::new(Vec::new()) };
}

/// Returns the run spec with a lesson's names too, because the worker writes the sentences.
fn named_spec(session: &Session, lang: Lang) -> String {
    let names = session.custom_names().iter().map(|it| (it.node, it.name.get(lang).to_owned()));
    let mut spec = session.spec_without_cursor();
    set_node_names(&mut spec, &Vec::from_iter(names));
    spec.to_string()
}

fn cached_status(query: &Query) -> Status {
    CACHE.with_borrow_mut(|cache| {
        cache.retain(|((run, ..), _)| *run == query.0);
        cache.iter().find(|(cached, _)| cached == query).map(|(_, status)| status.clone()).unwrap_or_default()
    })
}

/// A button that starts the analysis, and its results.
#[component]
pub(crate) fn CauseAnalysis(props: &CauseAnalysisProps) -> Html {
    let CauseAnalysisProps { handle, lang, id, on_intent } = props.clone();
    let status = use_state(Status::default);
    let query: Query = (named_spec(&handle.read(), lang), id, lang);
    // The cancellation flag of the running analysis.
    let stop = use_mut_ref(|| Rc::new(Cell::new(false)));
    let is_linked = Explanation::is_linked(&handle.read(), id);
    let start = callback!([status = status.setter(), stop, on_intent, query], move |()| {
        let until_us = handle.read().end_us();
        status.set(Status::Running(0));
        let cancel_flag = Rc::new(Cell::new(false));
        stop.replace(cancel_flag.clone()).set(true);
        on_intent.emit(Intent::Explain(Some(id)));
        spawn_local(run_analysis(query.clone(), until_us, cancel_flag, status.clone(), on_intent.clone()));
    });
    {
        let (status, stop, start) = (status.setter(), stop.clone(), start.clone());
        use_effect_with(query, move |query| {
            match cached_status(query) {
                Status::Ready if is_linked => start.emit(()),
                cached => status.set(cached),
            }
            move || stop.borrow().set(true)
        });
    }
    let start = start.reform(|_: MouseEvent| ());
    let cancel = callback!([status = status.setter(), on_intent], move |_: MouseEvent| {
        stop.borrow().set(true);
        status.set(Status::Ready);
        on_intent.emit(Intent::Explain(None));
    });
    html! {
        <div class="why causes">
            if let Status::Done { steps, .. } = &*status { { traced_steps(steps, lang, &on_intent) } }
            { match &*status {
                Status::Ready => html! {
                    <button type="button" class="context-action" onclick={start}>{ strings::WHY.get(lang) }</button>
                },
                Status::Running(_) => html! {
                    <button type="button" class="context-action" onclick={cancel}>{ strings::WHY_STOP.get(lang) }</button>
                },
                // If no change to this run prevents the violation, another variant might.
                Status::Done { causes, .. } if causes.is_empty() => {
                    let compare = (strings::COMPARE_VARIANTS, Intent::Overlay(Some(Overlay::Compare)));
                    notice::action_buttons(&[compare], "context-action", lang, &on_intent)
                }
                Status::Done { causes, .. } => html! {
                    <ol>{ for causes.iter().map(|(step, description)| cause_item(*step, description, causes, &on_intent)) }</ol>
                },
                Status::Failed(_) => Html::default(),
            } }
            <p class="description" role="status">{ status_text(&status, lang) }</p>
        </div>
    }
}

/// Renders the steps that led to a program's failure, each of which moves the cursor there.
fn traced_steps(steps: &[TracedStep], lang: Lang, on_intent: &Callback<Intent>) -> Html {
    let item = |step: &TracedStep| {
        let number = step.number;
        let onclick = on_intent.reform(move |_: MouseEvent| Intent::SeekStep(number));
        html! { <li><button type="button" {onclick}>{ step.label() }</button></li> }
    };
    html! {
        if !steps.is_empty() {
            <ul aria-label={strings::CODE_FAILURE_STEPS.get(lang)}>{ for steps.iter().map(item) }</ul>
        }
    }
}

/// Renders a cause as a button that seeks to its step and marks all causes in the space-time diagram.
fn cause_item(step: u64, description: &str, causes: &[(u64, String)], on_intent: &Callback<Intent>) -> Html {
    let on_intent = on_intent.clone();
    let steps = cause_steps(causes);
    let onclick = Callback::from(move |_: MouseEvent| {
        on_intent.emit(Intent::MarkSteps(steps.clone()));
        on_intent.emit(Intent::SeekStep(step));
    });
    html! { <li><button type="button" {onclick}>{ description }</button></li> }
}

fn cause_steps(causes: &[(u64, String)]) -> Vec<u64> {
    causes.iter().map(|(step, _)| *step).collect()
}

fn status_text(status: &Status, lang: Lang) -> String {
    match status {
        Status::Ready => String::new(),
        Status::Running(count) => fill!(strings::WHY_PROGRESS, lang, count),
        Status::Done { summary, .. } => summary.clone(),
        Status::Failed(reason) => reason.clone(),
    }
}

/// Drives the analysis in the worker until it finishes or is cancelled.
async fn run_analysis(
    query: Query,
    until_us: u64,
    stop: Rc<Cell<bool>>,
    status: UseStateSetter<Status>,
    on_intent: Callback<Intent>,
) {
    let (run, id, lang) = &query;
    let mut response =
        send_request(&Request::OpenAnalysis { run: run.clone(), property: (*id).to_owned(), until_us }).await;
    while !stop.get() {
        match response {
            Err(reason) => return status.set(Status::Failed(reason)),
            Ok(response) if response["causes"].is_array() => {
                let causes = parse_causes(&response);
                on_intent.emit(Intent::MarkSteps(cause_steps(&causes)));
                let steps =
                    response["steps"].as_array().into_iter().flatten().filter_map(TracedStep::from_json);
                let summary = response["verification"].as_str().unwrap_or_default().to_owned();
                let done = Status::Done { steps: steps.collect(), causes, summary };
                CACHE.with_borrow_mut(|cache| cache.push((query.clone(), done.clone())));
                return status.set(done);
            }
            Ok(response) => status.set(Status::Running(response["replays"].as_u64().unwrap_or_default())),
        }
        response = send_request(&Request::RunAnalysis {
            property: (*id).to_owned(),
            replays: BATCH_REPLAYS,
            lang: *lang,
        })
        .await;
    }
}

fn parse_causes(response: &Value) -> Vec<(u64, String)> {
    let cause = |cause: &Value| Some((cause["step"].as_u64()?, cause["description"].as_str()?.to_owned()));
    response["causes"].as_array().into_iter().flatten().filter_map(cause).collect()
}
