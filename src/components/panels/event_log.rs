//! The event log, with one line per step.
//!
//! A run may have a million steps, so the list is virtualised: only visible lines are rendered, between two
//! spacers. Their text comes from replaying those few dozen steps, which is fast anywhere in the run.

use faultscope_controller::highlight::ResolvedHighlight;
use faultscope_controller::panel_facts::PanelFact;
use faultscope_controller::view::panels::event_log::{
    DEFAULT_ROW_HEIGHT_PX, FilterCache, LogChoice, REPLAY_RADIUS_STEPS, Viewport, categories, visible_range,
};
use faultscope_framework::render::eventlog::{EventCategory, Filter, LogLine, lines, search};
use faultscope_framework::run::view::text_to_numbers;
use faultscope_lab::units::format_log_time;
use faultscope_scene::ColorToken;
use faultscope_sim::{IndexEntry, StepKind};
use web_sys::HtmlElement;

use super::PanelProps;
use crate::components::icons::icon;
use crate::prelude::*;

const MAX_SEARCH_RESULTS: usize = 200;
const SEARCH_FIELD_ID: &str = "log-search";

/// The event log pane.
#[component]
pub(crate) fn EventLog(props: &PanelProps) -> Html {
    let viewport = use_state(Viewport::default);
    let cache = use_state(|| Rc::new(RefCell::new(FilterCache::default())));
    let list = use_node_ref();
    let lang = props.lang;
    let highlight = use_context::<ResolvedHighlight>().unwrap_or_default();
    let session = props.handle.read();
    let choice = LogChoice::new(&session);
    let filter = &choice.filter;
    cache.borrow_mut().update(&session, filter, choice.hides_background());
    let matching = cache.borrow();
    let cursor = session.step();
    let index = matching.line_index(cursor);
    use_viewport(&list, &viewport);
    use_follow_cursor(&list, &viewport, index, cursor);
    // Browsers honour `autofocus` only while nothing has the focus.
    use_effect_with(choice.is_search_open, |_| focus::set_by_id(SEARCH_FIELD_ID));

    let is_search = filter.needs_replay();
    let visible = if is_search {
        search_results(&session, filter, lang)
    } else {
        visible_lines(&session, &matching, *viewport, lang)
    };
    let onscroll = callback!([viewport], move |event: Event| {
        if let Some(element) = event.target_dyn_into::<Element>() {
            viewport.set(Viewport { top: f64::from(element.scroll_top()), ..*viewport });
        }
    });
    html! {
        <section class="section events" aria-label={strings::LOG.get(lang)}>
            { filter_header(&session, &choice, props) }
            <div class="log" ref={list} {onscroll} onkeydown={arrow_key_handler(&props.on_intent)}>
                <svg class="gap" width="1" height={format_length(visible.above)} aria-hidden="true" />
                <ol>{ for visible.lines.iter().map(|row| render_line(row, &session, &highlight, props.lang, &props.on_intent)) }</ol>
                <svg class="gap" width="1" height={format_length(visible.below)} aria-hidden="true" />
                if visible.lines.is_empty() { <p class="note" role="status">{ empty_message(&session, filter, choice.hides_background(), lang) }</p> }
            </div>
        </section>
    }
}

/// Returns the message for an empty list, which names the range of steps searched.
fn empty_message(session: &Session, filter: &Filter, hides_background: bool, lang: Lang) -> String {
    let (first, last) = search_range(session);
    let steps = |text: LocalizedText| {
        fill!(
            text,
            lang,
            first = format_thousands(first),
            last = format_thousands(last),
            all = format_thousands(session.len())
        )
    };
    match (filter.is_empty(), filter.needs_replay() || hides_background) {
        (true, _) => strings::LOG_EMPTY.get(lang).to_owned(),
        (_, true) => steps(strings::LOG_NOT_FOUND),
        (_, false) => steps(strings::LOG_NONE),
    }
}

/// The lines to render and the heights of the spacers around them, in pixels.
struct VisibleLines {
    lines: Vec<LogLine>,
    above: f64,
    below: f64,
}

fn visible_lines(session: &Session, cache: &FilterCache, viewport: Viewport, lang: Lang) -> VisibleLines {
    let (first, last) = visible_range(viewport, cache.line_count());
    let lines = lines(session, &cache.steps(first, last), lang);
    VisibleLines {
        lines,
        above: first as f64 * viewport.row_height,
        below: (cache.line_count() - last) as f64 * viewport.row_height,
    }
}

/// Returns the inclusive range of steps that a text search covers.
fn search_range(session: &Session) -> (u64, u64) {
    let cursor = session.step();
    (cursor.saturating_sub(REPLAY_RADIUS_STEPS).max(1), (cursor + REPLAY_RADIUS_STEPS).min(session.len()))
}

/// Returns the lines around the cursor that match a text search.
fn search_results(session: &Session, filter: &Filter, lang: Lang) -> VisibleLines {
    let (first, last) = search_range(session);
    let lines = search(session, filter, first..=last, session.step(), MAX_SEARCH_RESULTS, lang);
    VisibleLines { lines, above: 0.0, below: 0.0 }
}

fn filter_header(session: &Session, choice: &LogChoice, props: &PanelProps) -> Html {
    let lang = props.lang;
    let LogChoice { filter, kind_index, is_search_open } = choice;
    let toggled = (!is_search_open).then(Vec::new);
    let toggle = props
        .on_intent
        .reform(move |_: MouseEvent| Intent::SetPanelFact(PanelFact::LogText, toggled.clone()));
    let pick_node = props.on_intent.reform(|event: Event| {
        let node = field_value(&event).parse::<NodeId>().ok();
        Intent::SetPanelFact(PanelFact::LogNode, node.map(|node| vec![node.code().into()]))
    });
    let pick_category = props.on_intent.reform(|event: Event| {
        let index = selected_index(&event) as u64;
        Intent::SetPanelFact(PanelFact::LogKind, (index > 0).then(|| vec![index]))
    });
    let on_query_input = props.on_intent.reform(|event: InputEvent| {
        Intent::SetPanelFact(PanelFact::LogText, Some(text_to_numbers(&field_value(&event))))
    });
    let node_option = |id: NodeId| {
        let is_selected = filter.node == Some(id);
        html! { <option value={id.to_string()} selected={is_selected}>{ session.node_name(id, lang) }</option> }
    };
    let category_option = |category: EventCategory| {
        let is_selected = filter.category == Some(category);
        html! { <option selected={is_selected}>{ category.label(lang) }</option> }
    };
    html! {
        <>
            <header>
                <h2 class="visually-hidden">{ strings::LOG.get(lang) }</h2>
                <select class="borderless log-kind" onchange={pick_category} aria-label={strings::LOG_KIND_FILTER.get(lang)}>
                    <option selected={*kind_index == 0}>{ strings::MAIN_EVENTS.get(lang) }</option>
                    <option selected={*kind_index == 1}>{ strings::ALL_KINDS.get(lang) }</option>
                    { for categories(session).map(category_option) }
                </select>
                <select class="borderless" onchange={pick_node} aria-label={strings::LOG_NODE_FILTER.get(lang)}>
                    <option value="" selected={filter.node.is_none()}>{ strings::ALL_NODES.get(lang) }</option>
                    { for session.world().nodes().map(|node| node_option(node.id)) }
                </select>
                <button type="button" class="borderless" onclick={toggle} aria-expanded={is_search_open.to_string()}
                    aria-label={strings::LOG_SEARCH.get(lang)}>{ icon(Icon::Search) }</button>
            </header>
            if *is_search_open {
                <input class="field" type="search" value={filter.text.clone()} oninput={on_query_input} id={SEARCH_FIELD_ID}
                    aria-label={strings::LOG_SEARCH.get(lang)} placeholder={strings::LOG_SEARCH.get(lang)} />
            }
        </>
    }
}

fn render_line(
    line: &LogLine,
    session: &Session,
    highlight: &ResolvedHighlight,
    lang: Lang,
    on_intent: &Callback<Intent>,
) -> Html {
    let row = &line.row;
    let step = row.step;
    let cursor = session.step();
    let onclick = on_intent.reform(move |_: MouseEvent| Intent::SeekStep(step));
    let is_current = step == cursor;
    let has_violation = !session.hides_verdicts()
        && session.run().index().get(step as usize - 1).is_some_and(IndexEntry::has_violation);
    let is_fault = matches!(row.kind, StepKind::Crash | StepKind::Lost);
    let is_highlighted = highlight.has_line(row.node, line.message.map(|(color, _)| color));
    let class = classes!(
        is_current.then_some("now"),
        (step > cursor).then_some("future"),
        is_fault.then_some("faulty"),
        (!is_highlighted).then_some("dim")
    );
    html! {
        <li key={step} {class}>
            <button type="button" {onclick} title={row.description.clone()} tabindex={if is_current { "0" } else { "-1" }}
                aria-current={is_current.then_some("step")}>
                <span class="log-time">{ format_log_time(row.at_us) }</span>
                <span class={classes!("log-node", epoch_class(line.epoch))}>{ row.node.map(|node| session.node_name(node, lang)) }</span>
                { message_marker(line.message) }
                <span class="log-text">if has_violation { { icon(Icon::Cross) } }{ &row.description }</span>
            </button>
        </li>
    }
}

/// Renders a marker in the message's colour and shape.
fn message_marker(message: Option<(u8, bool)>) -> Html {
    let Some((color, is_reply)) = message else { return html! { <i></i> } };
    let shape = if ColorToken::kind_is_diamond(color) { "diamond" } else { "dot" };
    html! { <i class={classes!(format!("kind-{color}"), shape, is_reply.then_some("reply"))}></i> }
}

fn epoch_class(epoch: u64) -> Option<String> {
    epoch.checked_sub(1).map(|before| format!("epoch-{}", before % 8 + 1))
}

/// Returns a key handler that steps through the run with the up and down arrows.
fn arrow_key_handler(on_intent: &Callback<Intent>) -> Callback<KeyboardEvent> {
    callback!([on_intent], move |event: KeyboardEvent| {
        let intent = match event.key().as_str() {
            "ArrowUp" => Intent::StepBack,
            "ArrowDown" => Intent::StepForward,
            _ => return,
        };
        event.prevent_default();
        on_intent.emit(intent);
    })
}

/// Measures the heights of the list and its rows after each render.
#[hook]
fn use_viewport(list: &NodeRef, viewport: &UseStateHandle<Viewport>) {
    let list = list.clone();
    let viewport = viewport.clone();
    use_effect(move || {
        let Some(element) = list.cast::<Element>() else { return };
        let row =
            element.query_selector("li").ok().flatten().map(|row| row.get_bounding_client_rect().height());
        let row_height = row.filter(|&height| height > 1.0).unwrap_or(viewport.row_height);
        let measured = Viewport {
            top: f64::from(element.scroll_top()),
            height: f64::from(element.client_height()),
            row_height,
        };
        if measured != *viewport && measured.height > 0.0 {
            viewport.set(measured);
        }
    });
}

/// Keeps the cursor's line visible, and focused if the focus is in the list.
#[hook]
fn use_follow_cursor(list: &NodeRef, viewport: &UseStateHandle<Viewport>, index: u64, cursor: u64) {
    let list = Rc::new(list.clone());
    // Rows are taller on touch screens, which is known only after the first render.
    use_effect_with((cursor, index, viewport.row_height), move |&(_, index, row)| {
        let Some(element) = list.cast::<Element>() else { return };
        let height = f64::from(element.client_height());
        let line_top = index as f64 * row;
        let top = f64::from(element.scroll_top());
        if line_top < top + row || line_top + 3.0 * row > top + height {
            // Align to a whole row. On a phone the list may extend below the screen, so keep the line near
            // the top.
            let fraction = if row > 1.5 * DEFAULT_ROW_HEIGHT_PX { 0.2 } else { 0.6 };
            let lines_above = ((line_top - height * fraction) / row).max(0.0).floor();
            element.set_scroll_top((lines_above * row) as i32);
        }
        follow_focus(&element);
    });
}

fn follow_focus(list: &Element) {
    let focused =
        web_sys::window().and_then(|window| window.document()).and_then(|document| document.active_element());
    if focused.is_some_and(|focused| list.contains(Some(&focused)))
        && let Some(current) = list.query_selector("[aria-current]").ok().flatten()
        && let Ok(current) = current.dyn_into::<HtmlElement>()
    {
        // If this fails, the focus stays where it was.
        let _ = current.focus();
    }
}
