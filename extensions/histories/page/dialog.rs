//! The modal dialog that checks a history, from a file or a run, and shows the verdict and the picture.
//!
//! The work runs on the main thread in slices of a few milliseconds, and stops when the dialog closes.

use faultscope_controller::intent::ErasedValue;
use faultscope_history::stored::{Judge, StoredRun, Workload};
use faultscope_history::workload::transactions::Model;
use faultscope_history::{Checker, Contents, DEFAULT_BUDGET, ReadError, Reader, Verdict, decompress};
use faultscope_history_view::{Origin, Report, RunHistory, StoredReport, Window, describe_error};
use faultscope_scene::{SvgOptions, svg};
use gloo::events::EventListener;
use gloo::timers::future::TimeoutFuture;
use js_sys::{Date, Function, Reflect, Uint8Array};
use wasm_bindgen_futures::JsFuture;
use web_sys::{File, HtmlInputElement, HtmlSelectElement};

use super::source::HistorySource;
use crate::components::icons::icon;
use crate::hooks::DialogProps;
use crate::prelude::*;

/// The longest time for which one slice of work blocks the page, in milliseconds.
const SLICE_MS: f64 = 12.0;
/// The size of the largest file accepted, in megabytes.
const MAX_FILE_MB: u32 = 64;
/// The maximum number of keys in the drop-down, not counting the one shown initially.
const MAX_LISTED_KEYS: usize = 1_000;

/// The reason why there is no verdict.
enum Failure {
    Malformed(ReadError),
    /// An error message about the file, and the line number or size limit to substitute into it.
    File(LocalizedText, usize),
    Cancelled,
}

/// A history with its verdict.
enum Checked {
    Registers(Rc<Report>),
    Workload(Box<StoredReport>),
}

/// What the user has said about a file.
#[derive(Clone, Default, PartialEq)]
struct Options {
    initial: String,
    choice: Option<Choice>,
}

/// A drop-down that says by which rules a stored run is judged.
#[derive(Clone, PartialEq)]
struct Choice {
    label: LocalizedText,
    /// The ids for [`StoredRun::choose`].
    ids: Vec<&'static str>,
    selected: String,
}

impl Choice {
    /// Returns the choice of a consistency model or a workload, if the run has one.
    fn of(report: &StoredReport) -> Option<Self> {
        let (label, ids, selected) = match report.model() {
            Some(model) => (strings::HISTORY_MODEL, Model::ALL.map(Model::id).to_vec(), model.id()),
            None => {
                let ids = report.run.candidates?.map(Workload::id).to_vec();
                (strings::HISTORY_WORKLOAD, ids, report.run.workload.id())
            }
        };
        Some(Self { label, ids, selected: selected.to_owned() })
    }
}

/// A modal dialog that checks a history.
#[component]
pub(crate) fn HistoryDialog(props: &DialogProps) -> Html {
    let lang = props.lang;
    let dialog = use_node_ref();
    let result = use_state(|| None::<Result<Checked, Failure>>);
    use_effect_with(dialog.clone(), |dialog| call_method(dialog, "showModal"));
    let set_result = result.setter();
    // The options that the user has entered, and the file to which they apply.
    let entered = use_state(|| (props.input.clone(), Options::default()));
    let options = if entered.0 == props.input { entered.1.clone() } else { Options::default() };
    use_effect_with((props.input.clone(), options.clone()), move |(input, options)| {
        let is_cancelled = Rc::new(Cell::new(false));
        let input = input.clone();
        let options = options.clone();
        let flag = is_cancelled.clone();
        set_result.set(None);
        spawn_local(async move {
            let result = check(input, &options, &flag).await;
            if !flag.get() {
                set_result.set(Some(result));
            }
        });
        move || is_cancelled.set(true)
    });
    let bars = html! {
        if let Some(Ok(Checked::Registers(report))) = &*result { <Bars report={SharedReport(report.clone())} {lang} is_inline={props.is_inline} /> }
    };
    if props.is_inline {
        return bars;
    }
    let (class, headline, sentences) = match &*result {
        None | Some(Err(Failure::Cancelled)) => ("pending", strings::HISTORY_CHECKING, Vec::new()),
        Some(Err(Failure::Malformed(error))) => {
            ("error", strings::HISTORY_CANNOT_CHECK, vec![describe_error(error, lang)])
        }
        Some(Err(Failure::File(text, number))) => {
            let number = number.to_string();
            (
                "error",
                strings::HISTORY_CANNOT_CHECK,
                vec![fill!(text, lang, line = number, megabytes = number)],
            )
        }
        Some(Ok(Checked::Workload(report))) => {
            let class =
                report.judgment.is_valid().map_or("open", |is_valid| if is_valid { "ok" } else { "bad" });
            (class, report.headline(), report.explanation(lang))
        }
        Some(Ok(Checked::Registers(report))) => {
            let class = match report.verdict() {
                Verdict::Linearizable => "ok",
                Verdict::NotLinearizable(_) => "bad",
                Verdict::Undecided(_) => "open",
            };
            (class, report.headline(), report.explanation(lang))
        }
    };
    let source = props.input.0.downcast_ref::<HistorySource>();
    let title = match source {
        Some(HistorySource::File(file)) => file.name(),
        _ => strings::HISTORY_TITLE.get(lang).to_owned(),
    };
    // The browser restores the focus when it closes the dialog, as it does on Escape.
    let onclose = props.on_intent.reform(|_: Event| Intent::Dialog(None));
    let close = callback!([dialog], move |_: MouseEvent| call_method(&dialog, "close"));
    // Stop key presses from triggering the shortcuts of the lab behind the dialog.
    let onkeydown = Callback::from(|event: KeyboardEvent| event.stop_propagation());
    let stored: Option<&StoredReport> = match &*result {
        Some(Ok(Checked::Workload(report))) => Some(report),
        _ => None,
    };
    // The drop-down stays, and so keeps the focus, while the file is checked again.
    let choice = options.choice.or_else(|| Choice::of(stored?));
    let onchange = callback!([input = props.input.clone(), choice], move |event: Event| {
        if let Some(field) = event.target_dyn_into::<HtmlInputElement>() {
            entered.set((input.clone(), Options { initial: field.value(), choice: None }));
        } else if let Some(select) = event.target_dyn_into::<HtmlSelectElement>() {
            let choice = choice.clone().map(|choice| Choice { selected: select.value(), ..choice });
            entered.set((input.clone(), Options { initial: String::new(), choice }));
        }
    });
    let control = match choice {
        Some(choice) => choice_control(&choice, lang, onchange),
        None if stored.is_none() && matches!(source, Some(HistorySource::File(_))) => {
            initial_control(options.initial, lang, onchange)
        }
        None => Html::default(),
    };
    let anomalies = stored.map(|report| anomaly_list(report, lang)).unwrap_or_default();
    html! {
        <dialog ref={dialog} class="history" tabindex="-1" aria-labelledby="history-title" {onclose} {onkeydown}>
            <div class="head">
                <h2 id="history-title">{ title }</h2>
                <button type="button" class="close" onclick={close} aria-label={strings::CLOSE.get(lang)}>{ icon(Icon::Close) }</button>
            </div>
            <div {class} role="status">
                <h3>{ headline.get(lang) }</h3>
                <p>{ sentences.join(if lang == Lang::En { " " } else { "" }) }</p>
            </div>
            { control }
            { anomalies }
            { bars }
            if matches!(*result, Some(Ok(_))) { <p class="help">{ strings::RESULT_NOT_IN_ADDRESS.get(lang) }</p> }
        </dialog>
    }
}

fn initial_control(initial: String, lang: Lang, onchange: Callback<Event>) -> Html {
    html! {
        <div class="control initial">
            <label for="history-initial">{ strings::HISTORY_INITIAL.get(lang) }</label>
            <input id="history-initial" class="field" placeholder="nil" value={initial} {onchange}
                autocomplete="off" autocapitalize="off" spellcheck="false" />
        </div>
    }
}

fn choice_control(choice: &Choice, lang: Lang, onchange: Callback<Event>) -> Html {
    let options = choice.ids.iter().map(|&id| {
        html! { <option value={id} selected={id == choice.selected}>{ id }</option> }
    });
    html! {
        <div class="control">
            <label for="history-rules">{ choice.label.get(lang) }</label>
            <select id="history-rules" class="field" {onchange}>{ for options }</select>
        </div>
    }
}

/// Renders the anomalies of a stored run, each above the operations that show it.
fn anomaly_list(report: &StoredReport, lang: Lang) -> Html {
    let anomalies = report.anomalies(lang).into_iter().map(|anomaly| {
        let summary = anomaly.summary;
        let operations = anomaly.operations.join("\n");
        html! { <div class="anomaly"><p>{ summary }</p><pre>{ operations }</pre></div> }
    });
    html! { <>{ for anomalies }<p class="help">{ report.counts(lang) }</p></> }
}

/// Calls a method of the dialog element. A browser without modal dialogs shows the element in place.
fn call_method(dialog: &NodeRef, name: &str) {
    let Some(dialog) = dialog.cast::<Element>() else { return };
    let method = Reflect::get(&dialog, &name.into()).and_then(JsCast::dyn_into::<Function>);
    if let Err(error) = method.and_then(|method| method.call0(&dialog)) {
        web_sys::console::warn_1(&error);
    }
}

/// Repeats `advance` until it has a result, yielding to the browser between slices.
async fn in_slices<T>(
    is_cancelled: &Cell<bool>,
    mut advance: impl FnMut() -> Option<T>,
) -> Result<T, Failure> {
    loop {
        TimeoutFuture::new(0).await;
        if is_cancelled.get() {
            return Err(Failure::Cancelled);
        }
        let deadline_ms = Date::now() + SLICE_MS;
        while Date::now() < deadline_ms {
            if let Some(result) = advance() {
                return Ok(result);
            }
        }
    }
}

async fn check(input: ErasedValue, options: &Options, is_cancelled: &Cell<bool>) -> Result<Checked, Failure> {
    // This should not fail: only this extension opens its dialog.
    let source = input.0.downcast_ref().ok_or(Failure::Cancelled)?;
    let (history, origin) = match source {
        HistorySource::File(file) => match read_file(file, &options.initial, is_cancelled).await? {
            Contents::Registers(history) => (history, Origin::File),
            Contents::Workload(run) => return judge(run, options.choice.as_ref(), is_cancelled).await,
        },
        HistorySource::Run(handle, id) => {
            // Nor should this: only a property that has a history offers the dialog.
            let mut run_history = RunHistory::new(&handle.read(), id).ok_or(Failure::Cancelled)?;
            (in_slices(is_cancelled, || run_history.advance(&handle.read())).await?, Origin::Run)
        }
    };
    let mut checker = Checker::new(&history, DEFAULT_BUDGET);
    let verdict = in_slices(is_cancelled, || checker.advance()).await?;
    drop(checker);
    let mut report = Report::new(history, verdict, origin);
    let candidates = report.candidate_alternatives();
    let share = DEFAULT_BUDGET / candidates.len().max(1) as u64;
    for assumption in candidates {
        let history = assumption.apply(report.history());
        let mut checker = Checker::new(&history, share);
        if in_slices(is_cancelled, || checker.advance_decision()).await? {
            report.add_alternative(assumption);
        }
    }
    Ok(Checked::Registers(Rc::new(report)))
}

async fn judge(
    mut run: StoredRun,
    choice: Option<&Choice>,
    is_cancelled: &Cell<bool>,
) -> Result<Checked, Failure> {
    if let Some(choice) = choice {
        run.choose(&choice.selected);
    }
    let mut judge = Judge::new(&run);
    let judgment =
        in_slices(is_cancelled, move || judge.advance().transpose()).await?.map_err(Failure::Malformed)?;
    Ok(Checked::Workload(Box::new(StoredReport { run, judgment })))
}

async fn read_file(file: &File, initial: &str, is_cancelled: &Cell<bool>) -> Result<Contents, Failure> {
    let max_bytes = MAX_FILE_MB << 20;
    let too_large = Failure::File(strings::HISTORY_ERROR_TOO_LARGE, MAX_FILE_MB as usize);
    if file.size() > f64::from(max_bytes) {
        return Err(too_large);
    }
    let buffer = JsFuture::from(file.array_buffer()).await;
    let bytes =
        Uint8Array::new(&buffer.map_err(|_| Failure::File(strings::HISTORY_ERROR_UNREADABLE, 0))?).to_vec();
    let bytes =
        decompress(bytes, max_bytes.into()).map_err(|_| Failure::File(strings::HISTORY_ERROR_GZIP, 0))?;
    if bytes.len() > max_bytes as usize {
        return Err(too_large);
    }
    let text = std::str::from_utf8(&bytes).map_err(|error| {
        let line = bytes[..error.valid_up_to()].split(|&byte| byte == b'\n').count();
        Failure::File(strings::HISTORY_ERROR_NOT_TEXT, line)
    })?;
    let mut reader = Reader::new(text).with_initial(initial);
    in_slices(is_cancelled, || reader.advance().transpose()).await?.map_err(Failure::Malformed)
}

/// A report, compared by identity.
#[derive(Clone)]
struct SharedReport(Rc<Report>);

impl PartialEq for SharedReport {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

/// Properties of [`Bars`].
#[derive(Clone, PartialEq, Properties)]
struct BarsProps {
    report: SharedReport,
    lang: Lang,
    /// Whether to omit the controls.
    is_inline: bool,
}

/// The picture of a history, with controls that select the key and the window.
#[component]
fn Bars(props: &BarsProps) -> Html {
    let report = &props.report.0;
    let lang = props.lang;
    let figure = use_node_ref();
    let view = use_state(|| (report.first_window(), 0));
    let (window, width) = *view;
    let picture = report.picture(window, f64::from(width), lang);
    {
        let figure = figure.clone();
        let set_view = view.setter();
        let focus = picture.focus.map(|bar| (bar.right() as i32, bar.center().y as i32));
        use_effect_with((window, width), move |_| {
            let element = figure.cast::<Element>();
            if let (Some(element), Some((right, middle))) = (&element, focus) {
                element.set_scroll_left(right + 24 - element.client_width());
                element.set_scroll_top(middle - element.client_height() / 2);
            }
            let measure = move || {
                let measured = element.as_ref().map_or(width, Element::client_width);
                if measured != width {
                    set_view.set((window, measured));
                }
            };
            measure();
            let listener = EventListener::new(&gloo::utils::window(), "resize", move |_| measure());
            move || drop(listener)
        });
    }
    let page_button = |text: LocalizedText, target: Option<Window>| {
        let onclick = callback!([set_view = view.setter()], move |_: MouseEvent| {
            set_view.set((target.unwrap_or(window), width));
        });
        // Use `aria-disabled`, since a disabled button would lose the focus.
        html! { <button type="button" class="btn" aria-disabled={target.is_none().to_string()} {onclick}>{ text.get(lang) }</button> }
    };
    let onchange = callback!([report, set_view = view.setter()], move |event: Event| {
        if let Ok(key) = field_value(&event).parse() {
            set_view.set((report.window(key), width));
        }
    });
    let first_key = report.first_window().key;
    let keys = report.keys().enumerate().filter(|(index, _)| *index < MAX_LISTED_KEYS || *index == first_key);
    let options = keys.map(|(index, key)| {
        html! { <option value={index.to_string()} selected={index == window.key}>{ key.to_string() }</option> }
    });
    let id_prefix = if props.is_inline { "inline-history-" } else { "history-" };
    let svg_options =
        SvgOptions { background: None, use_css_variables: true, id_prefix, language: lang.tag() };
    html! {
        <>
            <div ref={figure} class="bars" role="group" tabindex="0" aria-label={strings::HISTORY_TITLE.get(lang)}>
                { Html::from_html_unchecked(svg(&picture.scene, Theme::Light, &svg_options).into()) }
            </div>
            if !props.is_inline {
                <div class="control">
                    { page_button(strings::HISTORY_EARLIER, picture.earlier) }
                    { page_button(strings::HISTORY_LATER, picture.later) }
                    if report.keys().len() > 1 {
                        <label for="history-key">{ strings::HISTORY_KEY.get(lang) }</label>
                        <select id="history-key" class="field" {onchange}>{ for options }</select>
                    }
                </div>
                <p class="help">{ picture.legend.join(" ") }</p>
                <p class="help">{ report.counts(lang) }</p>
            }
        </>
    }
}
