//! The sheet that configures a counterexample search, runs it in the web worker and shows the results.

use faultscope_controller::notice::counterexample_actions;
use faultscope_controller::view::panels::search_form::{
    BOUNDS, Bound, BoundInputs, default_inputs, open_request, widened,
};
use faultscope_controller::worker::request::Request;
use faultscope_framework::analysis::counterexample;
use faultscope_lab::Correctness;
use faultscope_sim::DiskModel;
use serde_json::Value;

use super::sheet::Sheet;
use super::{PanelProps, verdicts};
use crate::components::icons::icon;
use crate::components::notice;
use crate::prelude::*;
use crate::worker::{now_ms, send_request};

/// The number of states explored per worker request. Cancellation is checked between requests.
const BATCH_STATES: u64 = 20_000;

/// The state of the search.
#[derive(Clone, Debug, Default, PartialEq)]
enum Status {
    /// Not started.
    #[default]
    Ready,
    Running(Progress),
    /// Finished, with the result for each property, the conclusion, and notes on its reasons and bounds.
    Done(Progress, Vec<PropertyResult>, String, Vec<String>),
    /// Failed with this message.
    Failed(String),
}

/// Progress statistics reported by the worker.
#[derive(Clone, Debug, Default, PartialEq)]
struct Progress {
    unique: u64,
    queued: u64,
    depth: u64,
    megabytes: u64,
    per_second: u64,
}

/// The search result for one property.
#[derive(Clone, Debug, PartialEq)]
struct PropertyResult {
    title: String,
    summary: String,
    detail: Option<String>,
    run: Option<String>,
    is_violated: bool,
    is_found: bool,
    holds: bool,
    is_claimed: bool,
}

/// The counterexample search sheet.
#[component]
pub(crate) fn SearchSheet(props: &PanelProps) -> Html {
    let lang = props.lang;
    let session = props.handle.read();
    let lab = session.lab();
    let variant = session.variant();
    let scenario = variant.search_scenario();
    let has_preset = *use_memo(variant.info().id, |_| {
        scenario.is_some() || counterexample::run_before_violation(lab, variant).is_some()
    });
    // If a naive variant's run has no actions yet, start where its flaw can be found.
    let is_naive = variant.info().correctness != Correctness::Correct;
    let from_preset = use_state(|| has_preset && is_naive && session.run().actions().is_empty());
    let selected = scenario.filter(|_| *from_preset);
    let has_pending_writes = selected.is_some_and(|scenario| scenario.disks == DiskModel::Pending);
    let inputs = use_state(|| default_inputs(selected));
    let pending_writes = use_state(|| has_pending_writes);
    {
        // A scenario has its own bounds.
        let inputs = inputs.setter();
        let pending_writes = pending_writes.setter();
        use_effect_with(selected, move |selected| {
            inputs.set(default_inputs(*selected));
            pending_writes.set(has_pending_writes);
        });
    }
    let status = use_state(Status::default);
    let cancel_flag = use_mut_ref(|| Rc::new(Cell::new(false)));
    {
        // Cancel the search when the sheet closes.
        let cancel_flag = cancel_flag.clone();
        use_effect_with((), move |()| move || cancel_flag.borrow().set(true));
    }
    let start = {
        let setter = inputs.setter();
        let pending_writes = pending_writes.clone();
        let from_preset = from_preset.clone();
        let status = status.setter();
        let cancel_flag = cancel_flag.clone();
        callback!([handle = props.handle.clone()], move |inputs: BoundInputs| {
            let request =
                open_request(&handle.read().spec().to_string(), &inputs, *pending_writes, *from_preset);
            setter.set(inputs);
            let stop = Rc::new(Cell::new(false));
            cancel_flag.replace(stop.clone()).set(true);
            status.set(Status::Running(Progress::default()));
            spawn_local(run_search(request, lang, stop, status.clone()));
        })
    };
    let begin = {
        let inputs = inputs.clone();
        start.reform(move |_: MouseEvent| (*inputs).clone())
    };
    let wider = {
        let inputs = inputs.clone();
        start.reform(move |_: MouseEvent| widened(&inputs))
    };
    let stop = Callback::from(move |_: MouseEvent| cancel_flag.borrow().set(true));
    let is_running = matches!(*status, Status::Running(_));
    let step = format_thousands(props.handle.read().step());
    let preset_label = if scenario.is_some() { strings::FROM_SCENARIO } else { strings::FROM_VIOLATION };
    let start_labels = [fill!(strings::FROM_STEP, lang, step), preset_label.get(lang).to_owned()];
    let position = &start_labels[usize::from(*from_preset)];
    html! {
        <Sheet title={strings::SEARCH.get(lang)} class="search" {lang} on_intent={props.on_intent.clone()}>
            <p class="note">{ fill!(strings::SEARCH_NOTE, lang, position) }</p>
            <div class="bounds">{ for BOUNDS.iter().enumerate().map(|(position, bound)| bound_field(position, bound, &inputs, lang)) }</div>
            { binary_select("disks", strings::SEARCH_DISKS, [strings::DISKS_IMMEDIATE.get(lang), strings::DISKS_PENDING.get(lang)], &pending_writes, lang) }
            if has_preset {
                { binary_select("begin", strings::SEARCH_FROM, [&start_labels[0], &start_labels[1]], &from_preset, lang) }
            }
            <div class="btn-row">
                if is_running {
                    <button type="button" class="btn" onclick={stop}>{ icon(Icon::Pause) }{ strings::SEARCH_STOP.get(lang) }</button>
                } else {
                    <button type="button" class="btn" onclick={begin}>{ icon(Icon::Search) }{ strings::SEARCH_BEGIN.get(lang) }</button>
                }
            </div>
            { verdicts::assumption_warning(&props.handle.read(), "", lang) }
            <div class="found" role="status">{ render_status(&status, lang, &props.on_intent) }</div>
            if let Status::Done(_, findings, ..) = &*status
                && !findings.iter().any(|finding| finding.is_claimed && finding.is_violated) {
                // No violation was found, so suggest what to try next.
                <div class="btn-row">
                    <button type="button" class="btn" onclick={wider}>{ strings::SEARCH_WIDER.get(lang) }</button>
                    { notice::action_buttons(&counterexample_actions(&props.handle.read()), "btn", lang, &props.on_intent) }
                </div>
            }
        </Sheet>
    }
}

/// Renders the input for one bound.
fn bound_field(
    index: usize,
    &(key, title, ..): &Bound,
    inputs: &UseStateHandle<BoundInputs>,
    lang: Lang,
) -> Html {
    let state = inputs.clone();
    let current = inputs[index].clone();
    let oninput = Callback::from(move |event: InputEvent| {
        let mut changed = (*state).clone();
        changed[index] = field_value(&event);
        state.set(changed);
    });
    let id = format!("search-{key}");
    html! {
        <div class="bound">
            <label for={id.clone()}>{ title.get(lang) }</label>
            <input class="field num" {id} type="text" autocomplete="off" value={current} {oninput} />
        </div>
    }
}

/// Renders a two-option drop-down bound to a flag.
fn binary_select(
    name: &str,
    title: LocalizedText,
    options: [&str; 2],
    is_second: &UseStateHandle<bool>,
    lang: Lang,
) -> Html {
    let setter = is_second.setter();
    let current = **is_second;
    let id = format!("search-{name}");
    let onchange = Callback::from(move |event: Event| setter.set(selected_index(&event) == 1));
    html! {
        <div class="bound">
            <label for={id.clone()}>{ title.get(lang) }</label>
            <select class="field" {id} {onchange}>
                <option selected={!current}>{ options[0].to_owned() }</option>
                <option selected={current}>{ options[1].to_owned() }</option>
            </select>
        </div>
    }
}

fn render_status(status: &Status, lang: Lang, on_intent: &Callback<Intent>) -> Html {
    match status {
        Status::Ready => Html::default(),
        Status::Running(progress) => html! {
            <><progress aria-label={strings::SEARCHING.get(lang)} /><p>{ format_progress(progress, lang) }</p></>
        },
        Status::Failed(reason) => html! { <p class="error-text" role="alert">{ reason }</p> },
        Status::Done(progress, findings, summary, notes) => html! {
            <>
                <p>{ format_progress(progress, lang) }</p>
                <p><b>{ summary }</b></p>
                { for notes.iter().map(|note| html! { <p class="muted">{ note }</p> }) }
                <ul class="findings">{ for findings.iter().map(|finding| render_result(finding, lang, on_intent)) }</ul>
                <p class="help">{ strings::RESULT_NOT_IN_ADDRESS.get(lang) }</p>
            </>
        },
    }
}

fn render_result(finding: &PropertyResult, lang: Lang, on_intent: &Callback<Intent>) -> Html {
    let (class, glyph) = match (finding.is_violated, finding.is_found, finding.holds) {
        (true, ..) => ("fail", Icon::Cross),
        (false, true, _) => ("seen", Icon::Seen),
        (false, false, true) => ("pass", Icon::Check),
        (false, false, false) => ("open", Icon::NotYet),
    };
    let play = finding.run.clone().map(|run| {
        let onclick = on_intent.reform(move |_: MouseEvent| Intent::OpenAndPlay(run.clone()));
        html! { <button type="button" class="btn" {onclick}>{ icon(Icon::Play) }{ strings::SEARCH_PLAY.get(lang) }</button> }
    });
    html! {
        <li class={class}>
            { icon(glyph) }
            <div>
                <b>{ &finding.title }</b>
                if !finding.is_claimed { <small>{ strings::NOT_CLAIMED.get(lang) }</small> }
                <p>{ &finding.summary }</p>
                if let Some(detail) = &finding.detail { <p class="muted">{ detail }</p> }
                { play }
            </div>
        </li>
    }
}

fn format_progress(progress: &Progress, lang: Lang) -> String {
    let args = [
        ("unique", format_thousands(progress.unique)),
        ("waiting", format_thousands(progress.queued)),
        ("depth", progress.depth.to_string()),
        ("rate", format_thousands(progress.per_second)),
        ("memory", progress.megabytes.to_string()),
    ];
    let args: Vec<(&str, &str)> = args.iter().map(|(name, value)| (*name, value.as_str())).collect();
    strings::SEARCH_PROGRESS.fill(lang, &args)
}

/// Drives a search in the worker until it finishes or is stopped, reporting progress.
async fn run_search(request: Request, lang: Lang, stop: Rc<Cell<bool>>, status: UseStateSetter<Status>) {
    let result = run_batches(&request, lang, &stop, &status).await;
    match result {
        Ok(done) => status.set(done),
        Err(reason) => status.set(Status::Failed(reason)),
    }
}

async fn run_batches(
    request: &Request,
    lang: Lang,
    stop: &Cell<bool>,
    status: &UseStateSetter<Status>,
) -> Result<Status, String> {
    let start_ms = now_ms();
    let mut response = send_request(request).await?;
    let id = response["id"].as_u64().ok_or("the worker returned no search id")?;
    let mut progress = Progress::default();
    while response["done"] != true {
        if stop.get() {
            response = send_request(&Request::StopSearch { id }).await?;
            progress = parse_progress(&response, start_ms);
            break;
        }
        response = send_request(&Request::RunSearch { id, states: BATCH_STATES }).await?;
        progress = parse_progress(&response, start_ms);
        status.set(Status::Running(progress.clone()));
    }
    let result = send_request(&Request::SearchResult { id, lang }).await?;
    let findings =
        result["properties"].as_array().map(|all| all.iter().map(parse_result).collect()).unwrap_or_default();
    let notes = result["notes"].as_array().into_iter().flatten().map(json_string).collect();
    Ok(Status::Done(progress, findings, json_string(&result["summary"]), notes))
}

fn parse_progress(response: &Value, start_ms: f64) -> Progress {
    let number = |key: &str| response[key].as_u64().unwrap_or_default();
    let seconds = (now_ms() - start_ms).max(1.0) / 1_000.0;
    Progress {
        unique: number("unique"),
        queued: number("queued"),
        depth: number("depth"),
        megabytes: number("bytes") >> 20,
        per_second: (number("unique") as f64 / seconds) as u64,
    }
}

fn parse_result(response: &Value) -> PropertyResult {
    PropertyResult {
        title: json_string(&response["title"]),
        summary: json_string(&response["summary"]),
        detail: response["evidence"].as_str().map(str::to_owned),
        run: response["run"].as_str().filter(|_| response["reproduced"] == true).map(str::to_owned),
        is_violated: response["violated"] == true,
        is_found: response["found"] == true,
        holds: response["holds"] == true,
        is_claimed: response["claimed"] == true,
    }
}

fn json_string(value: &Value) -> String {
    value.as_str().unwrap_or_default().to_owned()
}
