//! The side panel of a puzzle and of *Step by step*: the task, the numbered moves, and the buttons.

use faultscope_catalogue::places::Place;
use faultscope_controller::puzzle::{Button, PuzzleIntent, PuzzleView};
use faultscope_controller::url;
use faultscope_controller::view::panels::downloads::{ExportOptions, spacetime_svg};
use faultscope_controller::worker::request::{Request, Response};
use faultscope_framework::analysis::assumptions::extra_disabled_rules;
use faultscope_lab::Correctness;
use faultscope_lesson::puzzle::names;
use web_sys::HtmlElement;

use super::PanelProps;
use super::copy_field::CopyField;
use super::downloads::site_url;
use super::menu::Menu;
use super::sheet::Sheet;
use crate::components::icons::icon;
use crate::components::sentence::unbroken;
use crate::platform::{canvas_reads, files, styles};
use crate::prelude::*;
use crate::worker;

/// The number of buttons in a small screen's row of tools.
const MAX_TOOLS: usize = 4;

/// Properties of [`PuzzlePanel`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct PuzzleProps {
    pub panel: PanelProps,
    pub view: Rc<PuzzleView>,
    /// The puzzle's index among those of its lab, unless it is the user's own.
    pub index: Option<usize>,
    pub theme: Theme,
    pub is_small: bool,
    pub is_inspecting: bool,
    /// What releasing the dragged item would do.
    pub drop_preview: Option<String>,
    /// Receives the worker's answer to the latest request for a hint.
    pub on_hint: Callback<Response>,
    /// Receives the mistake that the worker has found in the puzzle's file.
    pub(crate) on_invalid: Callback<String>,
    /// Receives the index of the legal move that has the focus, if any.
    pub on_focus: Callback<Option<usize>>,
}

/// The panel, and the instruction below the diagram. A small screen has the task in a sheet, which the title opens.
#[component]
pub(crate) fn PuzzlePanel(props: &PuzzleProps) -> Html {
    styles::adopt("puzzle", include_str!("../../../static/css/puzzle.css"));
    let PuzzleProps { panel, view, .. } = props;
    let lang = panel.lang;
    let container = use_node_ref();
    let is_at_start = view.is_puzzle && view.lines.is_empty();
    let shows_task = use_state_eq(|| is_at_start);
    let shows_copy = use_state_eq(|| false);
    let set_task = shows_task.setter();
    let on_intent = panel.on_intent.clone();
    use_effect_with(view.position, move |&position| {
        if position > 0 {
            set_task.set(false);
        }
    });
    use_effect_with(view.title.clone(), move |title| {
        on_intent.emit(Intent::Title(Some(title.clone())));
        move || on_intent.emit(Intent::Title(None))
    });
    use_worker(props);
    use_visible_move(&container, props, *shows_task);
    let toggle_task = callback!([shows_task], move |_: MouseEvent| shows_task.set(!*shows_task));
    let copy_status = use_state(|| None::<String>);
    let show_copy = callback!([shows_copy, copy_status], move |is_shown: bool| {
        shows_copy.set(is_shown);
        copy_status.set(None);
    });
    let buttons = |buttons: &[Button]| buttons.iter().map(|it| button(it, None, panel)).collect::<Html>();
    // A puzzle folds no button, since a hint may light any.
    let is_folded = props.is_small && !view.is_puzzle && view.buttons.len() > MAX_TOOLS;
    let mut row = view.buttons.clone();
    let mut rest = Vec::new();
    if is_folded {
        // The lab's first two actions are needed more often than *Duplicate*, the second tool.
        rest = row.split_off(MAX_TOOLS);
        rest.push(row.remove(1));
    }
    let class = classes!(
        "lesson-pane",
        "puzzle",
        shows_task.then_some("shows-task"),
        view.is_won.then_some("won"),
        view.is_replay.then_some("real-rule"),
        view.is_playing.then_some("playing")
    );
    html! {
        <>
            <section {class} ref={container} aria-labelledby="puzzle-title" onmousedown={keep_buttons_in_place}>
                <div class="puzzle-task">{ task(props, *shows_task, &toggle_task) }</div>
                { legal_moves(props) }
                { lines(view, panel) }
                <div class="puzzle-note" tabindex={view.note.as_ref().map(|_| "0")}>
                    if let Some(note) = props.drop_preview.as_ref().or(view.note.as_ref()) {
                        <p>
                            if view.is_won && !view.is_replay {
                                <b>{ view.result.as_deref().unwrap_or(strings::PUZZLE_SOLVED.get(lang)) }</b>
                            }
                            { unbroken(note) }
                        </p>
                    } else if view.is_puzzle && !view.is_won && view.moves.is_empty() {
                        // The moves are the lab's own gestures, which only the introduction explains.
                        <p class="first-instruction">{ &view.intro }</p>
                    } else if !view.is_won && view.lines.len() <= 1 {
                        // The first move often brings the first message.
                        <p class="first-instruction">{ &view.instruction }</p>
                    }
                </div>
                <p class="puzzle-count">{ for view.budget.iter().chain([&view.count]).map(|it| html! { <span>{ it }</span> }) }</p>
                <div class="puzzle-buttons">
                    <div class="offers">{ buttons(&view.offers) }</div>
                    <div class="tools">
                        { buttons(&row) }
                        if !rest.is_empty() {
                            <Menu class="more-controls" trigger={icon(Icon::More)} name={strings::PUZZLE_MORE.get(lang)}>{ buttons(&rest) }</Menu>
                        }
                    </div>
                    { bar(props, show_copy.reform(|_| true)) }
                </div>
            </section>
            <p class="puzzle-instruction">{ &view.instruction }</p>
            if *shows_copy { { copy_sheet(props, &copy_status, show_copy.reform(|_| false)) } }
        </>
    }
}

/// Leaves the focus in the list of moves when a button is pressed. The list would otherwise close, and move the button from under the
/// pointer before the click.
fn keep_buttons_in_place(event: MouseEvent) {
    let button = event.target_dyn_into::<Element>().and_then(|target| target.closest("button").ok()?);
    if button.is_some() && focus::is_within(".legal-moves") {
        event.prevent_default();
    }
}

/// Sends the worker each new request for a hint, or else a teacher's file to check. Drops the answer to an older one.
#[hook]
fn use_worker(props: &PuzzleProps) {
    let on_hint = props.on_hint.clone();
    let on_invalid = props.on_invalid.clone();
    let lab = props.panel.handle.read().lab();
    let lang = props.panel.lang;
    use_effect_with((props.view.hint_request.clone(), props.view.user_text.clone()), move |subject| {
        let is_wanted = Rc::new(Cell::new(true));
        let subject = subject.clone();
        let is_current = is_wanted.clone();
        spawn_local(async move {
            match subject {
                (Some(request), _) => {
                    let answer = worker::send_text(&request).await;
                    if is_current.get() {
                        on_hint.emit(answer);
                    }
                }
                (None, Some(text)) => {
                    // The worker reports a missing file.
                    let names = host::fetch_text(&names::path(lab))
                        .await
                        .ok()
                        .and_then(|it| it.as_string())
                        .unwrap_or_default();
                    let request = Request::CheckPuzzle {
                        lab: lab.id.to_owned(),
                        puzzle: String::from(&*text),
                        names,
                        lang,
                    };
                    if let Err(reason) = worker::send(&request).await
                        && is_current.get()
                    {
                        on_invalid.emit(reason);
                    }
                }
                (None, None) => {}
            }
        });
        move || is_wanted.set(false)
    });
}

/// Scrolls to the current line, and restores the focus if a change has removed its button.
#[hook]
fn use_visible_move(container: &NodeRef, props: &PuzzleProps, shows_task: bool) {
    let container = container.clone();
    let was_choosing = focus::is_within(".legal-moves");
    use_effect_with((props.view.clone(), shows_task, props.is_inspecting), move |_| {
        let Some(container) = container.cast::<Element>() else { return };
        let find = |selector| container.query_selector(selector).ok()??.dyn_into::<HtmlElement>().ok();
        // Unlike `scrollIntoView`, this never scrolls an embedding page.
        if let Some((list, line)) = find(".move-lines").zip(find(".move-lines [aria-current]")) {
            list.set_scroll_top(line.offset_top() - (list.client_height() - line.offset_height()).max(0));
        }
        if focus::is_lost() || focus::is_within(".puzzle:not(.shows-task) .close-task") {
            focus::set(find(".legal-moves button").filter(|_| was_choosing).or_else(|| find("h2")));
        }
    });
}

/// Renders the title, the changed rule and the introduction.
fn task(props: &PuzzleProps, is_open: bool, toggle: &Callback<MouseEvent>) -> Html {
    let view = &props.view;
    let lang = props.panel.lang;
    let lab = props.panel.handle.read().lab();
    let rule = view.rule.as_ref().map(|(original, changed)| {
        let (label, old, new) = if view.is_replay {
            (strings::PUZZLE_REAL_RULE, changed, original)
        } else {
            (strings::PUZZLE_CHANGED_RULE, original, changed)
        };
        html! { <p class="changed-rule"><span>{ label.get(lang) }</span><del>{ old }</del><ins>{ new }</ins></p> }
    });
    let session = props.panel.handle.read();
    let variant = session.variant().info();
    let disabled = extra_disabled_rules(&session).into_iter().filter_map(|id| lab.rule(id));
    let close = if view.lines.is_empty() { strings::STUDENT_START } else { strings::CLOSE };
    html! {
        <>
            if let Some(index) = props.index.filter(|_| !host::is_embedded()) {
                <a class="puzzle-nav all-puzzles" href={Place::Practice.url(lab.id, lang)}>{ fill!(strings::PUZZLE_NUMBER, lang, number = index + 1, count = lab.puzzles.len()) }</a>
            }
            <header>
                <h2 id="puzzle-title" tabindex="-1">if view.is_won && !view.is_replay { { icon(Icon::Check) } }{ &view.title }</h2>
                if view.is_puzzle {
                    <button type="button" class="open-task" aria-expanded={is_open.to_string()} onclick={toggle.clone()}>
                        { strings::PUZZLE_TASK.get(lang) }{ icon(Icon::ChevronDown) }
                    </button>
                }
            </header>
            if view.is_puzzle {
                if props.index.is_none() { <p class="user-content">{ strings::USER_CONTENT.get(lang) }</p> }
                { rule }
                <p class="puzzle-intro">{ unbroken(&view.intro) }</p>
                <button type="button" class="btn primary close-task" onclick={toggle.clone()}>{ close.get(lang) }</button>
            } else {
                if matches!(variant.correctness, Correctness::Naive { .. }) {
                    <p class="changed-rule"><span>{ variant.title.get(lang) }</span><ins>{ variant.description.get(lang) }</ins></p>
                }
                for rule in disabled {
                    <p class="changed-rule"><span>{ strings::RULE_DISABLED.get(lang) }</span><del>{ rule.description.get(lang) }</del></p>
                }
            }
        </>
    }
}

/// Renders the numbered moves. Each leads back to its position. Tab reaches one, and the arrow keys the others.
fn lines(view: &PuzzleView, panel: &PanelProps) -> Html {
    let line = |(number, text): (usize, &String)| {
        let onclick = panel.on_intent.reform(move |_: MouseEvent| Intent::Puzzle(PuzzleIntent::GoTo(number)));
        let class = classes!(
            (number > view.position).then_some("undone"),
            (view.is_won && number == view.own_moves + 1).then_some("first-added"),
            (view.parting_line == Some(number)).then_some("parting")
        );
        html! {
            <li {class}>
                <button type="button" aria-current={(number == view.position).then_some("step")}
                    tabindex={(number != view.position.max(1)).then_some("-1")} {onclick}>
                    <b>{ number.to_string() }</b><span>{ unbroken(text) }</span>
                </button>
            </li>
        }
    };
    html! { <ol class="move-lines" aria-label={strings::PUZZLE_MOVES.get(panel.lang)}>{ for (1..).zip(&view.lines).map(line) }</ol> }
}

/// Renders every legal move, for keyboards and screen readers.
fn legal_moves(PuzzleProps { panel, view, on_focus, .. }: &PuzzleProps) -> Html {
    let row = |(index, it): (usize, &Button)| {
        let onfocusin = on_focus.reform(move |_: FocusEvent| Some(index));
        // After Enter, the focused button stands for another move.
        let onkeyup = on_focus.reform(move |_: KeyboardEvent| Some(index));
        html! { <div {onfocusin} {onkeyup}>{ button(it, Some(index), panel) }</div> }
    };
    let onfocusout = on_focus.reform(|_: FocusEvent| None);
    html! {
        <div class="legal-moves" role="group" aria-label={strings::YOUR_MOVES.get(panel.lang)} {onfocusout}>
            <p class="help">{ strings::PUZZLE_KEYS.get(panel.lang) }</p>
            { for view.moves.iter().enumerate().map(row) }
        </div>
    }
}

/// Renders a button. If it has an `index` in a list, Tab reaches only the first.
fn button(button: &Button, index: Option<usize>, panel: &PanelProps) -> Html {
    let intent = button.intent.clone();
    // These two take turns in one place, so the second click of a double click would undo the first.
    let takes_turns = matches!(intent, Intent::Puzzle(PuzzleIntent::Skip | PuzzleIntent::ToggleReplay));
    let on_intent = panel.on_intent.clone();
    let onclick = Callback::from(move |event: MouseEvent| {
        let is_repeat = takes_turns && event.detail() > 1;
        if !is_repeat {
            on_intent.emit(intent.clone());
        }
    });
    html! {
        <button type="button" class={classes!("btn", button.is_lit.then_some("lit"))} tabindex={(index > Some(0)).then_some("-1")}
            aria-disabled={button.is_disabled.then_some("true")}
            aria-pressed={button.is_pressed.map(|it| it.to_string())} {onclick}>{ &button.label }</button>
    }
}

/// Renders the last row of buttons. After a win, it leads on to the next puzzle.
fn bar(PuzzleProps { panel, view, index, .. }: &PuzzleProps, on_copy: Callback<MouseEvent>) -> Html {
    let lang = panel.lang;
    let lab = panel.handle.read().lab();
    let send = |intent: Intent| panel.on_intent.reform(move |_: MouseEvent| intent.clone());
    // A button can disable itself, and with `disabled` it would lose the focus.
    let button = |class: &'static str, label: LocalizedText, onclick: Option<Callback<MouseEvent>>| {
        let is_disabled = onclick.is_none().then_some("true");
        html! { <button type="button" {class} aria-disabled={is_disabled} {onclick}>{ label.get(lang) }</button> }
    };
    let has_moved = view.position > 0;
    let is_over = view.is_won || view.is_replay;
    let next = index.filter(|_| is_over && !host::is_embedded()).map(|index| {
        let (href, label) = match lab.puzzles.get(index + 1) {
            Some(next) => (format!("#{}/{}", lab.id, next.id), strings::PUZZLE_NEXT),
            None => (Place::Practice.url(lab.id, lang), strings::PUZZLE_ALL),
        };
        html! { <a class="btn puzzle-nav next-puzzle" {href}>{ label.get(lang) }</a> }
    });
    html! {
        <div class="bar">
            if !is_over { { button("btn undo", strings::UNDO, view.can_undo.then(|| send(Intent::Undo))) } }
            { button("btn restart", strings::RESTART_EMBED, has_moved.then(|| send(Intent::Restart))) }
            if is_over || !view.is_puzzle {
                { button("btn puzzle-copy", strings::COPY, (has_moved && !view.is_replay).then_some(on_copy)) }
            } else {
                { button("btn ask-hint", strings::PUZZLE_HINT, view.can_hint.then(|| send(Intent::Puzzle(PuzzleIntent::Hint)))) }
            }
            { next }
        </div>
    }
}

/// Renders the sheet with the numbered moves, their link and their space-time diagram.
fn copy_sheet(
    props: &PuzzleProps,
    status: &UseStateHandle<Option<String>>,
    on_close: Callback<Intent>,
) -> Html {
    let view = &props.view;
    let lang = props.panel.lang;
    let lines = (1..=view.own_moves).zip(&view.lines).map(|(number, line)| format!("{number}. {line}"));
    let text = Vec::from_iter(lines).join("\n");
    let link = route::base_url() + &url::fragment(&view.link);
    let options = ExportOptions { window: view.window, lang, theme: props.theme };
    let onclick = callback!(
        [handle = props.panel.handle.clone(), set_status = status.setter()],
        move |_: MouseEvent| {
            let name = format!("{}-moves.svg", handle.read().lab().id);
            let set_status = set_status.clone();
            let svg = spacetime_svg(&handle.read(), options, site_url().as_deref());
            spawn_local(async move {
                let status = match svg {
                    Ok(svg) => copy_picture(&name, &svg).await.get(lang).to_owned(),
                    Err(reason) => reason,
                };
                set_status.set(Some(status));
            });
        }
    );
    html! {
        <Sheet title={strings::COPY.get(lang)} class="sharing" {lang} on_intent={on_close}>
            <CopyField id="puzzle-moves" title={strings::PUZZLE_MOVES} help={strings::PUZZLE_MOVES_HELP} {text} {lang} />
            <CopyField id="puzzle-link" title={strings::LINK} help={strings::PUZZLE_LINK_HELP} text={link} {lang} />
            <button type="button" class="btn" data-export="moves" {onclick}>{ icon(Icon::Copy) }{ strings::PUZZLE_COPY_DIAGRAM.get(lang) }</button>
            <p class="help copy-status" role="status">{ status.as_deref().unwrap_or_default() }</p>
        </Sheet>
    }
}

/// Copies a picture or, failing that, downloads it as `name`. Returns what to tell the user.
async fn copy_picture(name: &str, svg: &str) -> LocalizedText {
    if canvas_reads::are_faithful() && host::copy_as_png(svg).await.is_ok() {
        return strings::PUZZLE_DIAGRAM_COPIED;
    }
    files::download_text(name, "image/svg+xml", svg)
        .map_or(strings::DOWNLOAD_BLOCKED, |()| strings::PUZZLE_DIAGRAM_SAVED)
}
