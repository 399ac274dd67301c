//! The editor of a coding task, with its statement, the *Run* and *Find a bug* buttons, and the current handler.

mod binary;
mod check;
mod current_step;
mod draft;
mod failure_steps;
mod task;

use faultscope_editor::bug_search::BugSearch;
use faultscope_editor::check_plan;
use faultscope_editor::efficiency::EfficiencyCheck;
use faultscope_lab::code_setting;
use faultscope_lab::coding_task::{CodingTask, HandlerCall};
use faultscope_lab::i18n::describe_action_with_node;
use faultscope_lab::schema::SettingValue;
use faultscope_lab::units::format_duration;
use faultscope_sim::RunSpec;
use gloo::events::EventListener;
use wasm_bindgen::prelude::*;

use self::check::{Check, Progress};
use self::draft::Draft;
pub(crate) use self::draft::{OWN_RUNS, PROGRAM, keep_program, set_draft_owner};
use crate::components::earlier_versions::earlier_versions;
use crate::components::icons::icon;
use crate::page_context::PanelProps;
use crate::prelude::*;
use crate::state::work;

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
/// The selector of the place for the report, in the layouts in which it would otherwise shrink the editor.
const REPORT_HOST: &str = ".compact:not(.small) .diagram-report";

/// A message to the panel.
pub(crate) enum Msg {
    Edited(String),
    /// Replaces the user's program with this one, and runs it.
    Replace(String),
    Run,
    ShowSolution,
    /// Returns from a binary to the user's JavaScript program.
    LeaveBinary,
    /// Stops the running check, or else starts the search for a bug.
    ToggleSearch,
    /// Continues a search that has passed, with more seeds.
    SearchLonger,
    /// Starts measuring the program's efficiency.
    Measure,
    /// The latest check has made progress, or has ended.
    Checked,
    /// The layout has changed, and the report belongs in this element, or else in the panel.
    MoveReport(Option<Element>),
    /// Another tab or an import may have changed the program.
    WorkChanged,
}

/// The editor panel.
pub(crate) struct CodePanel {
    parent: NodeRef,
    editor: Option<Editor>,
    on_input: Closure<dyn Fn(Option<String>)>,
    /// The text in the editor, to which the next edit applies.
    shown: String,
    _work_listeners: [EventListener; 2],
    is_too_large: bool,
    /// Whether a check has just started or ended. On a phone, its report is below the visible part of the panel.
    reveals_report: bool,
    /// The element below the diagram that holds the report, if the layout has room there.
    report_host: Option<Element>,
}

/// The editor's contents for a run.
struct EditorContents {
    task: &'static CodingTask,
    draft: Draft,
    /// The program's source, or the digest of a binary.
    text: String,
    is_binary: bool,
    /// The value of the run's code setting, if the program is read-only: the reference solution or someone
    /// else's.
    read_only_code: Option<&'static str>,
    /// Whether the text is the program that is running.
    is_running: bool,
}

impl EditorContents {
    fn new(session: &Session) -> Option<Self> {
        let task = session.variant().coding_task()?;
        let draft = Draft(session.variant().info().id);
        let SettingValue::Code(value) = session.settings().get(code_setting::KEY)? else { return None };
        if let Some(text) = code_setting::binary_digest(value).map(str::to_owned) {
            return Some(Self {
                task,
                draft,
                text,
                is_binary: true,
                read_only_code: Some(value),
                is_running: true,
            });
        }
        let running = task.source(session.settings());
        let own = draft.source();
        let is_own = draft::is_own(value) || own.as_deref() == Some(&running);
        let text = own.filter(|_| is_own).unwrap_or_else(|| running.to_string());
        Some(Self {
            task,
            draft,
            is_binary: false,
            read_only_code: (!is_own).then_some(value),
            is_running: text == running,
            text,
        })
    }

    /// Returns the latest check, if it is of this program.
    fn check(&self) -> Option<Rc<Check>> {
        Check::of(self.draft.0, &self.text)
    }
}

/// Returns the program that the editor shows for a run, if it has one, and records it as the user's own.
pub(crate) fn claim_editor_text(session: &Session) -> Option<String> {
    let text = EditorContents::new(session).filter(|contents| !contents.is_binary)?.text;
    code_setting::encode(&text).inspect(|value| draft::record_run(value));
    Some(text)
}

impl Component for CodePanel {
    type Message = Msg;
    type Properties = PanelProps;

    fn create(ctx: &Context<Self>) -> Self {
        check::observe(ctx.link().callback(|()| Msg::Checked));
        let link = ctx.link().clone();
        let on_input =
            Closure::new(move |text: Option<String>| link.send_message(text.map_or(Msg::Run, Msg::Edited)));
        Self {
            parent: NodeRef::default(),
            editor: None,
            on_input,
            shown: String::new(),
            _work_listeners: work::listen(&ctx.link().callback(|()| Msg::WorkChanged)),
            is_too_large: false,
            reveals_report: false,
            report_host: None,
        }
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        let PanelProps { handle, on_intent, .. } = ctx.props();
        let Some(contents) = EditorContents::new(&handle.read()) else { return false };
        let run = |code: Option<String>| {
            if let Some(code) = code {
                on_intent.emit(Intent::RunProgram(code));
            }
        };
        match msg {
            Msg::Edited(text) => contents.draft.save(&std::mem::replace(&mut self.shown, text.clone()), text),
            Msg::WorkChanged => {}
            Msg::Replace(text) => {
                run(self.encode_own_program(&text));
                contents.draft.replace(text, contents.task.starter);
            }
            Msg::Run => run(self.code_of(&contents)),
            Msg::ShowSolution => run(Some(code_setting::SOLUTION.to_owned())),
            Msg::LeaveBinary => {
                let own = contents.draft.source().and_then(|text| code_setting::encode(&text));
                let own = own.inspect(|value| draft::record_run(value));
                on_intent.emit(Intent::Setting(
                    code_setting::KEY,
                    own.unwrap_or_else(|| code_setting::STARTER.to_owned()),
                ));
            }
            Msg::ToggleSearch => match contents.check().filter(|check| check.is_running()) {
                Some(check) => {
                    check.stop();
                    if check.failure().is_some() {
                        ctx.link().send_message(Msg::Checked);
                    }
                }
                None => {
                    self.start_check(ctx, contents, &|run| {
                        Progress::Bugs(Box::new(BugSearch::new(
                            run.to_string(),
                            check_plan(&handle.read(), run),
                        )))
                    });
                }
            },
            Msg::SearchLonger => {
                if let Some(longer) = contents.check().and_then(|check| check.longer()) {
                    Check::start((contents.draft.0, contents.text), longer, ctx.props().lang);
                }
            }
            Msg::Measure => {
                self.start_check(ctx, contents, &|run| {
                    Progress::Efficiency(EfficiencyCheck::new(run.to_string()))
                });
            }
            Msg::MoveReport(host) => self.report_host = host,
            Msg::Checked => {
                let Some(check) = contents.check().filter(|check| !check.is_running()) else { return true };
                self.reveals_report = true;
                // A failure beyond the challenge opens only on request, or a pass would look like a failure.
                if let Some(failure) = check.failure().filter(|_| !check.has_passed_challenge()) {
                    on_intent.emit(Intent::ShowRunAt(failure.run.to_string(), None));
                }
            }
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let PanelProps { handle, lang, on_intent, .. } = ctx.props();
        let session = handle.read();
        let lang = *lang;
        let Some(contents) = EditorContents::new(&session) else { return Html::default() };
        let check = contents.check();
        let check = check.as_deref();
        let search_label =
            if check.is_some_and(Check::is_running) { strings::CODE_STOP } else { strings::CODE_FIND_BUG };
        let action_count = session.run().actions().len().to_string();
        let failure = match check.and_then(Check::failure) {
            Some(failure) => failure_steps::view(&failure, &session, ctx.props()),
            None => html! { <failure_steps::RunFailure ..ctx.props().clone() /> },
        };
        let clear = on_intent.reform(|_: MouseEvent| Intent::StartOver);
        let on_longer = ctx.link().callback(|_: MouseEvent| Msg::SearchLonger);
        let mut report = html! {
            <>
                <div class="code-report">{ check.map(|check| check.view(lang, on_longer)).unwrap_or_default() }{ failure }</div>
                { action_list(&session, ctx.props()) }
            </>
        };
        if let Some(host) = &self.report_host {
            report = create_portal(report, host.clone());
        }
        html! {
            <section class={classes!("code-panel", contents.is_binary.then_some("has-binary"))} aria-label={strings::CODE_EDITOR.get(lang)}>
                { task::view(&session, contents.task, ctx.props()) }
                <div class="code-source">{ source_bar(ctx, &contents) }</div>
                <div class="code-editor" ref={self.parent.clone()} />
                <div class="code-actions">
                    <button type="button" class="btn primary code-run" onclick={ctx.link().callback(|_| Msg::Run)}
                        aria-keyshortcuts="Control+Enter" title="Ctrl+Enter">{ icon(Icon::Play) }{ strings::CODE_RUN.get(lang) }</button>
                    <button type="button" class="btn code-find" onclick={ctx.link().callback(|_| Msg::ToggleSearch)}>{ search_label.get(lang) }</button>
                    if contents.task.efficiency.is_some() {
                        <button type="button" class="btn code-measure" onclick={ctx.link().callback(|_| Msg::Measure)}>{ strings::CODE_MEASURE.get(lang) }</button>
                    }
                    if !session.run().actions().is_empty() {
                        <button type="button" class="text-btn" onclick={clear}>{ fill!(strings::CODE_CLEAR_ACTIONS, lang, count = action_count) }</button>
                    }
                </div>
                if self.is_too_large {
                    <p class="found" role="alert">{ fill!(strings::CODE_TOO_LARGE, lang, max = code_setting::MAX_SOURCE_BYTES) }</p>
                }
                { report }
                { current_step::view(&session, check.and_then(Check::failure).as_deref(), lang) }
                if contents.is_binary { { binary::details(contents.task, &contents.text, lang) } }
            </section>
        }
    }

    fn rendered(&mut self, ctx: &Context<Self>, _: bool) {
        // A binary has no editor, and so leaves room in the panel.
        let has_editor = ctx.props().handle.read().settings().binary_digest().is_none();
        let host = gloo::utils::document().query_selector(REPORT_HOST).ok().flatten().filter(|_| has_editor);
        if host != self.report_host {
            ctx.link().send_message(Msg::MoveReport(host));
        }
        if std::mem::take(&mut self.reveals_report) {
            focus::scroll_into_view(&gloo::utils::document_element(), ".code-report");
        }
        let session = ctx.props().handle.read();
        let (Some(contents), Some(parent)) = (EditorContents::new(&session), self.parent.cast::<Element>())
        else {
            return;
        };
        if contents.is_binary {
            return;
        }
        let call = current_step::latest_call(&session, ctx.props().lang)
            .filter(|_| contents.is_running)
            .map(|(_, call)| call);
        let is_error = call.as_ref().is_some_and(|call| call.error.is_some());
        let line = call.and_then(|HandlerCall { handler, error, .. }| {
            let declares = |(_, line): &(u32, &str)| line.contains("export") && line.contains(handler);
            error
                .and_then(|(_, line)| line)
                .or_else(|| Some((1..).zip(contents.text.lines()).find(declares)?.0))
        });
        // The run's program may be editable only because it equals the draft, which the next edit would end.
        if let Some(SettingValue::Code(value)) = session.settings().get(code_setting::KEY)
            && contents.read_only_code.is_none()
            && !draft::is_own(value)
        {
            draft::record_run(value);
        }
        drop(session);
        let editor = self.editor.get_or_insert_with(|| create_editor(&parent, &self.on_input));
        let label = strings::CODE_EDITOR_HELP.get(ctx.props().lang);
        editor.update(&contents.text, label, contents.read_only_code.is_some(), line.unwrap_or(0), is_error);
        self.shown = contents.text;
    }
}

impl CodePanel {
    /// Returns the code setting's value for the user's program. If that is too large, shows an error instead.
    fn encode_own_program(&mut self, text: &str) -> Option<String> {
        let value = code_setting::encode(text).inspect(|value| draft::record_run(value));
        self.is_too_large = value.is_none();
        value
    }

    /// Like [`Self::encode_own_program`], for whichever program the editor shows.
    fn code_of(&mut self, contents: &EditorContents) -> Option<String> {
        contents.read_only_code.map(str::to_owned).or_else(|| self.encode_own_program(&contents.text))
    }

    /// Starts a check of the program in the editor, given the function that creates it from a run spec.
    fn start_check(
        &mut self,
        ctx: &Context<Self>,
        contents: EditorContents,
        new: &dyn Fn(&RunSpec) -> Progress,
    ) {
        let mut spec =
            RunSpec { actions: Vec::new(), manual: false, ..ctx.props().handle.read().spec_without_cursor() };
        if let Some(code) = self.code_of(&contents) {
            // The previous program's failure must not play on beside the results of this one.
            if !contents.is_running {
                ctx.props().on_intent.emit(Intent::RunProgram(code.clone()));
            }
            code_setting::set(&mut spec, code);
            self.reveals_report = true;
            Check::start((contents.draft.0, contents.text), new(&spec), ctx.props().lang);
        }
    }
}

/// Renders a label with the origin of the program in the editor, and the buttons that switch to another.
fn source_bar(ctx: &Context<CodePanel>, contents: &EditorContents) -> Html {
    if contents.is_binary {
        return binary::summary(&contents.text, ctx.props(), ctx.link().callback(|_| Msg::LeaveBinary));
    }
    let lang = ctx.props().lang;
    let task = contents.task;
    let replace = |class: &'static str, label: LocalizedText, text: String| {
        let onclick = ctx.link().callback(move |_| Msg::Replace(text.clone()));
        html! { <button type="button" class={classes!("text-btn", class)} {onclick}>{ label.get(lang) }</button> }
    };
    let Some(value) = contents.read_only_code else {
        let title = match contents.is_running {
            true if contents.text == task.starter => strings::CODE_STARTER,
            true => strings::CODE_OWN,
            false => strings::CODE_CHANGED,
        };
        return html! {
            <>
                <b>{ title.get(lang) }</b>
                { earlier_versions(&contents.draft.earlier(), lang, &ctx.link().callback(Msg::Replace)) }
                if contents.text != task.starter { { replace("code-reset", strings::CODE_RESET, task.starter.to_owned()) } }
                <button type="button" class="text-btn code-solution" onclick={ctx.link().callback(|_| Msg::ShowSolution)}>{ strings::CODE_SHOW_SOLUTION.get(lang) }</button>
            </>
        };
    };
    html! {
        <>
            <b>{ if value == code_setting::SOLUTION { strings::CODE_SOLUTION } else { strings::CODE_IMPORTED }.get(lang) }</b>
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
        let action = describe_action_with_node(&scheduled.action, session.wording(props.lang));
        let label = format!("{} {action}", format_duration(at_us));
        html! { <button type="button" class="text-btn" {onclick}>{ label }</button> }
    });
    // The report above may be of another run.
    let label = session.run().actions().first().map(|_| strings::CODE_DISPLAYED_RUN.get(props.lang));
    let omitted = session.run().actions().len().saturating_sub(MAX_LISTED_ACTIONS);
    let rest = (omitted > 0).then(|| format!("… (+{omitted})"));
    html! { <div class="code-actions code-faults">{ label }{ for items }{ rest }</div> }
}
