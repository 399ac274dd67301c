//! The editor of a coding task, with its statement, the *Run* and *Find a bug* buttons, and the current handler.

mod bug_search;
mod draft;
mod failure_steps;

use self::bug_search::BugSearch;
use self::draft::Draft;
pub(crate) use self::draft::set_draft_owner;
use faultscope_controller::intent::{Intent, LessonIntent};
use faultscope_controller::view::icon::Icon;
use faultscope_framework::lab::code_setting;
use faultscope_framework::lab::coding_task::{CodingTask, HandlerCall};
use faultscope_framework::lab::i18n::{Lang, LocalizedText, describe_action_with_node};
use faultscope_framework::lab::schema::SettingValue;
use faultscope_framework::lab::units::format_seconds;
use faultscope_framework::run::session::Session;
use faultscope_sim::RunSpec;
use serde_json::Value;
use wasm_bindgen::prelude::*;
use web_sys::{Element, HtmlSelectElement};
use yew::prelude::*;

use super::PanelProps;
use crate::components::icons::icon;
use crate::{strings, worker};

#[wasm_bindgen]
extern "C" {
    /// A text editor, defined by `static/code-editor.js`.
    type Editor;

    /// Creates an editor in `parent`. `on_input` receives the text after each edit, or `None` when the user
    /// presses the shortcut for *Run*.
    #[wasm_bindgen(js_name = faultscopeEditor)]
    fn create_editor(parent: &Element, on_input: &Closure<dyn Fn(Option<String>)>) -> Editor;

    /// Updates the text and accessible name, and marks a 1-based line, or none if it is 0.
    #[wasm_bindgen(method)]
    fn update(this: &Editor, text: &str, label: &str, is_read_only: bool, line: u32, is_error: bool);
}

/// The maximum number of actions listed. A shrunk run rarely has more.
const MAX_LISTED_ACTIONS: usize = 8;

/// The node API: each signature and its description.
const API: [(&str, LocalizedText); 14] = [
    ("export function init(node)", strings::API_INIT),
    ("export function onMessage(node, msg)", strings::API_ON_MESSAGE),
    ("export function onTimer(node, name)", strings::API_ON_TIMER),
    ("node.id, node.nodeIds", strings::API_IDS),
    ("node.state", strings::API_STATE),
    ("node.send(dest, body)", strings::API_SEND),
    ("node.reply(msg, body)", strings::API_REPLY),
    ("node.setTimer(name, ms), node.clearTimer(name)", strings::API_TIMERS),
    ("node.persist(value)", strings::API_PERSIST),
    ("node.stored", strings::API_STORED),
    ("node.applied(index, value)", strings::API_APPLIED),
    ("node.now(), node.random()", strings::API_CLOCK),
    ("node.log(text)", strings::API_LOG),
    ("node.show({label, color})", strings::API_SHOW),
];

/// A message to the panel.
pub(crate) enum Msg {
    Edited(String),
    /// Replaces the user's program with this one, and runs it.
    Replace(String),
    Run,
    ShowSolution,
    /// Starts or stops the search for a bug.
    ToggleSearch,
    /// The sequence number of a search, and the worker's response to one of its requests.
    Checked(u32, Result<Value, String>),
}

/// The editor panel.
pub(crate) struct CodePanel {
    parent: NodeRef,
    editor: Option<Editor>,
    on_input: Closure<dyn Fn(Option<String>)>,
    /// The latest search, and the variant and text that it checks.
    search: Option<(BugSearch, &'static str, String)>,
    search_number: u32,
    is_too_large: bool,
}

/// The editor's contents for a run.
struct EditorContents {
    task: &'static CodingTask,
    draft: Draft,
    text: String,
    /// The value of the run's code setting, if the program is read-only: the reference solution or someone
    /// else's.
    read_only_code: Option<&'static str>,
    /// Whether the text is the program that is running.
    is_running: bool,
}

impl EditorContents {
    fn new(session: &Session) -> Option<Self> {
        let (task, draft) = (session.variant().coding_task()?, Draft(session.variant().info().id));
        let SettingValue::Code(value) = session.settings().get(code_setting::KEY)? else { return None };
        let (running, own) = (task.source(session.settings()), draft.source());
        let is_own = draft::is_own(value) || own.as_deref() == Some(&running);
        let text = own.filter(|_| is_own).unwrap_or_else(|| running.to_string());
        Some(Self {
            task,
            draft,
            read_only_code: (!is_own).then_some(value),
            is_running: text == running,
            text,
        })
    }
}

/// Returns the program that the editor shows for a run, if it has one, and records it as the user's own.
pub(crate) fn claim_editor_text(session: &Session) -> Option<String> {
    let text = EditorContents::new(session)?.text;
    code_setting::encode(&text).inspect(|value| draft::record_run(value));
    Some(text)
}

impl Component for CodePanel {
    type Message = Msg;
    type Properties = PanelProps;

    fn create(ctx: &Context<Self>) -> Self {
        let link = ctx.link().clone();
        let on_input =
            Closure::new(move |text: Option<String>| link.send_message(text.map_or(Msg::Run, Msg::Edited)));
        Self {
            parent: NodeRef::default(),
            editor: None,
            on_input,
            search: None,
            search_number: 0,
            is_too_large: false,
        }
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        let PanelProps { handle, lang, on_intent, .. } = ctx.props();
        let Some(contents) = EditorContents::new(&handle.read()) else { return false };
        let mut spec = handle.read().spec_without_cursor();
        let show = |spec: &RunSpec| on_intent.emit(Intent::ShowRun(spec.to_string()));
        match msg {
            Msg::Edited(text) => contents.draft.save(text),
            Msg::Replace(text) => {
                if self.set_own_program(&mut spec, &text) {
                    show(&spec);
                }
                contents.draft.replace(text, contents.task.starter);
            }
            Msg::Run
                if contents.read_only_code.is_some() || self.set_own_program(&mut spec, &contents.text) =>
            {
                show(&spec);
            }
            Msg::Run => {}
            Msg::ShowSolution => {
                code_setting::set(&mut spec, code_setting::SOLUTION.to_owned());
                show(&spec);
            }
            Msg::ToggleSearch => {
                self.search_number += 1;
                let is_shown = self.shown_search(&contents).is_some_and(BugSearch::is_running);
                if let Some((search, ..)) = self.search.as_mut().filter(|_| is_shown) {
                    search.stop();
                } else if contents.read_only_code.is_some() || self.set_own_program(&mut spec, &contents.text)
                {
                    let run = RunSpec { actions: Vec::new(), manual: false, ..spec }.to_string();
                    self.search = Some((BugSearch::new(run), contents.draft.0, contents.text));
                    self.continue_search(ctx);
                }
            }
            Msg::Checked(number, _) if number != self.search_number => return false,
            // The result would be about a program that is no longer shown.
            Msg::Checked(..) if self.shown_search(&contents).is_none() => self.search = None,
            Msg::Checked(_, response) => {
                if let Some(run) =
                    self.search.as_mut().and_then(|(search, ..)| search.record(response, *lang))
                {
                    on_intent.emit(Intent::ShowRun(run));
                } else if !contents.is_running
                    && self.search.as_ref().is_some_and(|(search, ..)| !search.is_running())
                    && self.set_own_program(&mut spec, &contents.text)
                {
                    // Replace the failure of the previous program with a run of this one, under the same faults.
                    show(&spec);
                }
                self.continue_search(ctx);
            }
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let PanelProps { handle, lang, on_intent, .. } = ctx.props();
        let (session, lang) = (handle.read(), *lang);
        let Some(contents) = EditorContents::new(&session) else { return Html::default() };
        let search = self.shown_search(&contents);
        let search_label = if search.is_some_and(BugSearch::is_running) {
            strings::CODE_STOP
        } else {
            strings::CODE_FIND_BUG
        };
        let action_count = session.run().actions().len().to_string();
        let clear = on_intent.reform(|_: MouseEvent| Intent::StartOver);
        html! {
            <section class="code-panel" aria-label={strings::CODE_EDITOR.get(lang)}>
                { task_view(&session, contents.task, ctx.props()) }
                <div class="code-source">{ source_bar(ctx, &contents) }</div>
                <div class="code-editor" ref={self.parent.clone()} />
                <div class="code-actions">
                    <button type="button" class="btn primary code-run" onclick={ctx.link().callback(|_| Msg::Run)}
                        aria-keyshortcuts="Control+Enter" title="Ctrl+Enter">{ icon(Icon::Play) }{ strings::CODE_RUN.get(lang) }</button>
                    <button type="button" class="btn code-find" onclick={ctx.link().callback(|_| Msg::ToggleSearch)}>{ search_label.get(lang) }</button>
                    if !session.run().actions().is_empty() {
                        <button type="button" class="text-btn" onclick={clear}>{ strings::CODE_CLEAR_ACTIONS.fill(lang, &[("count", &action_count)]) }</button>
                    }
                </div>
                if self.is_too_large {
                    <p class="found" role="alert">{ strings::CODE_TOO_LARGE.fill(lang, &[("max", &code_setting::MAX_SOURCE_BYTES.to_string())]) }</p>
                }
                // Children are matched by position, so their number must not change, or the editor would move.
                { search.map(|search| search.view(lang)).unwrap_or_default() }
                { search.and_then(BugSearch::failure).map(|failure| failure_steps::view(failure, &session, ctx.props())).unwrap_or_default() }
                { action_list(&session, ctx.props()) }
                { call_view(current_call(&session, contents.task), session.step(), lang) }
            </section>
        }
    }

    fn rendered(&mut self, ctx: &Context<Self>, _: bool) {
        let session = ctx.props().handle.read();
        let (Some(contents), Some(parent)) = (EditorContents::new(&session), self.parent.cast::<Element>())
        else {
            return;
        };
        let call = current_call(&session, contents.task).filter(|_| contents.is_running);
        let is_error = call.as_ref().is_some_and(|call| call.error.is_some());
        let line = call.and_then(|HandlerCall { handler, error, .. }| {
            let declares = |(_, line): &(u32, &str)| line.contains("export") && line.contains(handler);
            error
                .and_then(|(_, line)| line)
                .or_else(|| Some((1..).zip(contents.text.lines()).find(declares)?.0))
        });
        drop(session);
        let editor = self.editor.get_or_insert_with(|| create_editor(&parent, &self.on_input));
        let label = strings::CODE_EDITOR_HELP.get(ctx.props().lang);
        editor.update(&contents.text, label, contents.read_only_code.is_some(), line.unwrap_or(0), is_error);
    }
}

impl CodePanel {
    /// Stores the user's program in a run spec. If it is too large, shows an error and returns `false`.
    fn set_own_program(&mut self, spec: &mut RunSpec, text: &str) -> bool {
        let value = code_setting::encode(text).inspect(|value| draft::record_run(value));
        self.is_too_large = value.is_none();
        value.map(|value| code_setting::set(spec, value)).is_some()
    }

    /// Returns the latest search if it is about the program in the editor.
    fn shown_search(&self, contents: &EditorContents) -> Option<&BugSearch> {
        let (search, variant, text) = self.search.as_ref()?;
        (*variant == contents.draft.0 && *text == contents.text).then_some(search)
    }

    fn continue_search(&self, ctx: &Context<Self>) {
        let (number, lang) = (self.search_number, ctx.props().lang);
        if let Some(request) = self.search.as_ref().and_then(|(search, ..)| search.next_request(lang)) {
            ctx.link().send_future(async move { Msg::Checked(number, worker::send_request(&request).await) });
        }
    }
}

fn current_call(session: &Session, task: &CodingTask) -> Option<HandlerCall> {
    let mut call = None;
    session
        .run()
        .replay(session.step(), session.step(), |state, step| call = (task.handler_call)(&state.world, step));
    call
}

/// Renders text in which backticks enclose code.
fn with_code(text: &'static str) -> Html {
    let part = |(index, part): (usize, &'static str)| {
        if index % 2 == 0 {
            part.into()
        } else {
            html! { <code>{ part }</code> }
        }
    };
    text.split('`').enumerate().map(part).collect()
}

/// Renders the choice of task, its statement and the API reference.
fn task_view(session: &Session, task: &CodingTask, props: &PanelProps) -> Html {
    let (lab, current, lang) = (session.lab(), session.variant().info().id, props.lang);
    let on_intent = props.on_intent.clone();
    let onchange = Callback::from(move |event: Event| {
        let select = event.target_dyn_into::<HtmlSelectElement>();
        if let Some(variant) = select.and_then(|select| lab.variant(&select.value())) {
            on_intent.emit(Intent::Variant(variant.info().id));
        }
    });
    let options = (1..).zip(lab.variants).map(|(number, variant): (u32, _)| {
        let info = variant.info();
        html! { <option value={info.id} selected={info.id == current}>{ format!("{number}. {}", info.title.get(lang)) }</option> }
    });
    let lessons = lab.lessons.iter().map(|lesson| {
        let onclick = props.on_intent.reform(|_: MouseEvent| Intent::Lesson(LessonIntent::Open(lesson.id)));
        html! { <button type="button" class="text-btn" {onclick} title={lesson.title.get(lang)}>{ strings::CODE_LESSON.get(lang) }</button> }
    });
    let api = API.iter().map(|(signature, text)| html! { <><dt><code>{ *signature }</code></dt><dd>{ with_code(text.get(lang)) }</dd></> });
    html! {
        <div class="code-task">
            <div class="code-actions">
                <select key={current} class="field" {onchange} aria-label={strings::CODE_CHALLENGE.get(lang)}>{ for options }</select>
                <>{ for lessons }</>
            </div>
            <details open=true>
                <summary>{ strings::CODE_TASK.get(lang) }</summary>
                <p>{ with_code(task.statement.get(lang)) }</p>
                <pre>{ task.messages }</pre>
            </details>
            <details class="code-api">
                <summary>{ "API" }</summary>
                <dl>{ for api }</dl>
                <p>{ with_code(strings::API_NOTES.get(lang)) }</p>
                <p>{ lab.scope.map(|scope| scope.omitted.get(lang)) }</p>
            </details>
        </div>
    }
}

/// Renders a label with the origin of the program in the editor, and the buttons that switch to another.
fn source_bar(ctx: &Context<CodePanel>, contents: &EditorContents) -> Html {
    let (lang, task) = (ctx.props().lang, contents.task);
    let replace = |class: &'static str, label: LocalizedText, text: String| {
        let onclick = ctx.link().callback(move |_| Msg::Replace(text.clone()));
        html! { <button type="button" class={classes!("text-btn", class)} {onclick}>{ label.get(lang) }</button> }
    };
    let Some(value) = contents.read_only_code else {
        let previous = contents.draft.previous().filter(|previous| *previous != contents.text);
        let title = match contents.is_running {
            true if contents.text == task.starter => strings::CODE_STARTER,
            true => strings::CODE_OWN,
            false => strings::CODE_CHANGED,
        };
        return html! {
            <>
                <b>{ title.get(lang) }</b>
                { previous.map(|text| replace("code-restore", strings::CODE_RESTORE, text)).unwrap_or_default() }
                if contents.text != task.starter { { replace("code-reset", strings::CODE_RESET, task.starter.to_owned()) } }
                <button type="button" class="text-btn code-solution" onclick={ctx.link().callback(|_| Msg::ShowSolution)}>{ strings::CODE_SHOW_SOLUTION.get(lang) }</button>
            </>
        };
    };
    html! {
        <>
            <b>{ if value == code_setting::SOLUTION { strings::CODE_SOLUTION } else { strings::CODE_FROM_LINK }.get(lang) }</b>
            { replace("code-copy", strings::CODE_COPY, contents.text.clone()) }
            { replace("code-back", strings::CODE_BACK, contents.draft.source().unwrap_or_else(|| task.starter.to_owned())) }
        </>
    }
}

/// Renders the run's first faults and repairs, each of which moves the cursor to its time.
fn action_list(session: &Session, props: &PanelProps) -> Html {
    let items = session.run().actions().iter().take(MAX_LISTED_ACTIONS).map(|scheduled| {
        let at_us = scheduled.time.at_us;
        let onclick = props.on_intent.reform(move |_: MouseEvent| Intent::SeekTime(at_us));
        let label =
            format!("{} {}", format_seconds(at_us), describe_action_with_node(&scheduled.action, props.lang));
        html! { <button type="button" class="text-btn" {onclick}>{ label }</button> }
    });
    html! { <div class="code-actions code-faults">{ for items }</div> }
}

/// Renders the handler that ran at the cursor, with its log and error.
fn call_view(call: Option<HandlerCall>, step: u64, lang: Lang) -> Html {
    let step = step.to_string();
    let content = call.map(|HandlerCall { node, handler, argument, log, error }| {
        let error = error.map(|(message, line)| match line {
            Some(line) => strings::CODE_ERROR_AT.fill(lang, &[("line", &line.to_string()), ("message", &message)]),
            None => message,
        });
        let title = if error.is_some() { strings::CODE_STOPPED } else { strings::CODE_RAN };
        html! {
            <>
                <p><b>{ title.fill(lang, &[("step", &step), ("node", &node.to_string()), ("handler", handler)]) }</b>{ " " }<code>{ argument }</code></p>
                { error.map(|error| html! { <p class="found">{ error }</p> }) }
                { for log.into_iter().map(|line| html! { <samp>{ line }</samp> }) }
            </>
        }
    });
    let idle = || html! { <p class="muted">{ strings::CODE_NO_HANDLER.fill(lang, &[("step", &step)]) }</p> };
    html! { <div class="code-call" tabindex="0" role="group" aria-label={strings::CODE_HANDLER.get(lang)}>{ content.unwrap_or_else(idle) }</div> }
}
