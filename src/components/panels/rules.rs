//! The protocol's rules and their sources, highlighting those applied by the current step.
//!
//! The user can seek to a rule's next or previous use, disable it, go on step by step without it, or open a counterexample that shows why it
//! is needed.

use faultscope_controller::panes::Pane;
use faultscope_controller::view::panels::rules::{step_by_step_link, toggled_rules};
use faultscope_framework::analysis::ablation;
use faultscope_framework::analysis::counterexample::link_at_violation;
use faultscope_framework::run::session::Breakpoint;
use faultscope_lab::Rule;
use faultscope_lab::schema::{DISABLED_RULES_KEY, Setting};
use faultscope_sim::Payload;
use web_sys::HtmlElement;

use super::PanelProps;
use crate::components::icons::icon;
use crate::components::panes;
use crate::prelude::*;

/// The time for which auto-scrolling is suspended after the user scrolls.
const AUTOSCROLL_PAUSE_MS: f64 = 4_000.0;

thread_local! {
    static LAST_SCROLL_MS: Cell<f64> = const { Cell::new(f64::NEG_INFINITY) };
}

/// The rules pane. Renders nothing if the lab has no rules.
#[component]
pub(crate) fn Rules(props: &PanelProps) -> Html {
    let list = use_node_ref();
    let session = props.handle.read();
    let lang = props.lang;
    let rules = session.lab().rules;
    let active = if panes::is_collapsed(Pane::Rules) { Vec::new() } else { applied_rules(&session) };
    {
        let list = list.clone();
        use_effect_with((session.step(), active.first().copied()), move |_| scroll_to_active(&list));
    }
    let results = use_state(|| Err::<String, _>(strings::LOADING));
    let set_results = results.setter();
    let is_shown = !rules.is_empty() && !panes::is_collapsed(Pane::Rules);
    use_effect_with(is_shown.then_some(session.lab().id), move |lab| {
        let Some(path) = lab.map(|lab| format!("lessons/{lab}-rules.txt")) else { return };
        spawn_local(async move {
            let text = host::fetch_text(&path).await.ok().and_then(|text| text.as_string());
            set_results.set(text.ok_or(strings::RULES_NOT_FETCHED));
        });
    });
    let row = |rule: &'static Rule| {
        let purpose = rule_purpose(rule, &results, session.lab(), props);
        rule_row(rule, active.contains(&rule.id), purpose, props)
    };
    if rules.is_empty() {
        return html! {};
    }
    html! {
        <section class={panes::class(Pane::Rules)} aria-label={strings::RULES.get(lang)}>
            <header>
                { panes::heading(Pane::Rules, strings::RULES.get(lang), &props.on_intent) }
                <span class="muted">{ strings::RULES_NOTE.get(lang) }</span>
            </header>
            if !panes::is_collapsed(Pane::Rules) {
                <ol class="scroll" ref={list} onwheel={|_: WheelEvent| record_user_scroll()} ontouchmove={|_: TouchEvent| record_user_scroll()}>
                    { for rules.iter().map(row) }
                </ol>
            }
        </section>
    }
}

fn rule_row(rule: &'static Rule, is_active: bool, purpose: Html, panel: &PanelProps) -> Html {
    let session = panel.handle.read();
    let lang = panel.lang;
    let on_intent = &panel.on_intent;
    let is_disabled = session.settings().disabled_rules().any(|id| id == rule.id);
    let emit = |intent: Intent| on_intent.reform(move |_: MouseEvent| intent.clone());
    let next = Intent::RunTo(Breakpoint::Rule(rule.id));
    let back = Intent::RewindTo(Breakpoint::Rule(rule.id));
    let sentence = rule.description.get(lang);
    let label = |text: LocalizedText| fill!(text, lang, rule = sentence);
    let ontoggle = |event: Event| {
        focus::scroll_into_view(&event.target_unchecked_into::<Element>(), "[open] > :last-child");
    };
    html! {
        <li class={classes!(is_active.then_some("active"), is_disabled.then_some("rule-disabled"))} aria-current={is_active.then_some("step")}
            data-rule={rule.id}>
            <details {ontoggle}>
                <summary class="rule">
                    if is_disabled { <b>{ strings::RULE_DISABLED.get(lang) }</b> }
                    { sentence }<cite>{ rule.source }</cite>
                </summary>
                { rule_controls(rule, is_disabled, purpose, panel) }
            </details>
            <span class="btn-group">
                <button type="button" class="inline-btn" title={strings::PREVIOUS_USE.get(lang)} aria-label={label(strings::PREVIOUS_USE_LABEL)}
                    onclick={emit(back)}>{ panes::arrow(false) }</button>
                <button type="button" class="inline-btn" title={strings::NEXT_USE.get(lang)} aria-label={label(strings::NEXT_USE_LABEL)}
                    onclick={emit(next)}>{ panes::arrow(true) }</button>
            </span>
        </li>
    }
}

/// Renders what a rule is for, and the button that opens its counterexample. `results` is the lab's file, or why that is missing.
fn rule_purpose(
    rule: &Rule,
    results: &Result<String, LocalizedText>,
    lab: &'static Lab,
    panel: &PanelProps,
) -> Html {
    let lang = panel.lang;
    let result =
        results.as_ref().ok().and_then(|text| ablation::parse_results(text).find(|it| it.rule == rule.id));
    let (text, run) =
        match (results, result.and_then(|it| it.counterexample), result.and_then(|it| it.purpose)) {
            (Err(reason), ..) => (reason.get(lang).to_owned(), None),
            (_, Some((property, run)), _) => {
                let title = lab.property(property).map_or(property, |info| info.title.get(lang));
                (fill!(strings::RULE_VIOLATION, lang, property = title), Some(run.to_owned()))
            }
            (.., Some(purpose)) => {
                (fill!(strings::RULE_NO_COUNTEREXAMPLE, lang, purpose = purpose[lang as usize]), None)
            }
            _ => return Html::default(),
        };
    let purpose = result.filter(|it| it.counterexample.is_some()).and_then(|it| it.purpose);
    html! {
        <>
            <p>{ text }</p>
            if let Some(purpose) = purpose { <p>{ purpose[lang as usize].to_owned() }</p> }
            if let Some(onclick) = run.map(|run| panel.on_intent.reform(move |_: MouseEvent| Intent::Open(link_at_violation(lab, &run)))) {
                <button type="button" class="btn" {onclick}>{ icon(Icon::Play) }{ strings::SHOW_RULE_COUNTEREXAMPLE.get(lang) }</button>
            }
        </>
    }
}

/// Renders a rule's `purpose`, and the buttons that disable it.
fn rule_controls(rule: &'static Rule, is_disabled: bool, purpose: Html, panel: &PanelProps) -> Html {
    let session = panel.handle.read();
    let lang = panel.lang;
    let on_intent = &panel.on_intent;
    let controls_rule = |setting: &&Setting| setting.kind.rules().contains(&rule.id);
    if !session.schema().iter().any(|setting| controls_rule(&setting)) {
        return html! { <p class="muted">{ strings::RULE_NOT_SWITCHABLE.get(lang) }</p> };
    }
    let value = toggled_rules(&session, rule.id, !is_disabled);
    let toggle = on_intent.reform(move |_: MouseEvent| Intent::Setting(DISABLED_RULES_KEY, value.clone()));
    let handle = panel.handle.clone();
    let step =
        on_intent.reform(move |_: MouseEvent| Intent::Open(step_by_step_link(&handle.read(), rule.id)));
    html! {
        <div class="rule-purpose">
            { purpose }
            <button type="button" class="btn" aria-pressed={is_disabled.to_string()} onclick={toggle}>
                { if is_disabled { strings::ENABLE_RULE } else { strings::DISABLE_RULE }.get(lang) }
            </button>
            <button type="button" class="btn rule-steps" onclick={step}>{ strings::STEP_WITHOUT_RULE.get(lang) }</button>
        </div>
    }
}

/// Returns the rules applied by the step at the cursor.
fn applied_rules(session: &Session) -> Vec<&'static str> {
    let mut rules = Vec::new();
    session.run().replay(session.step(), session.step(), |_, step| {
        rules.extend(step.notes.iter().flat_map(Payload::rules));
    });
    rules
}

fn record_user_scroll() {
    LAST_SCROLL_MS.set(js_sys::Date::now());
}

/// Scrolls the list, but not its ancestors, to the highlighted rule, unless the user has just scrolled.
fn scroll_to_active(list: &NodeRef) {
    let Some(list) = list.cast::<Element>() else { return };
    let recently_scrolled = js_sys::Date::now() - LAST_SCROLL_MS.get() < AUTOSCROLL_PAUSE_MS;
    let active = list
        .query_selector(".active")
        .ok()
        .flatten()
        .and_then(|active| active.dyn_into::<HtmlElement>().ok());
    let Some(active) = active.filter(|_| !recently_scrolled) else { return };
    let list_box = list.get_bounding_client_rect();
    let active_box = active.get_bounding_client_rect();
    let top = f64::from(list.scroll_top()) + active_box.top() - list_box.top();
    let slack = list_box.height() - active_box.height();
    let is_visible = active_box.top() >= list_box.top() && active_box.bottom() <= list_box.bottom();
    if !is_visible {
        list.set_scroll_top((top - slack / 2.0) as i32);
    }
}
