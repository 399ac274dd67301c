//! The verdict on each property over all simulated steps, including those past the cursor.

use faultscope_controller::view::panels::verdicts::{deciding_step, groups, verdict_label};
use faultscope_framework::analysis::verdict::{InconclusiveReason, PropertyResult, PropertyVerdict};
use faultscope_framework::analysis::{assumptions, verdict};
use faultscope_lab::PropertyStrings;
use faultscope_lab::i18n::mode_label;
use faultscope_sim::Property;

use super::PanelProps;
use super::why::CauseAnalysis;
use crate::components::icons::icon;
use crate::extensions;
use crate::hooks::Slot;
use crate::prelude::*;

/// The verdicts pane.
#[component]
pub(crate) fn Verdicts(props: &PanelProps) -> Html {
    let is_open = use_state(|| false);
    let session = props.handle.read();
    let lang = props.lang;
    let checks: u64 = session.properties().iter().map(|property| property.premise_count).sum();
    let checked = fill!(strings::CHECKED, lang, count = format_thousands(checks));
    let toggle = callback!([is_open], move |_: MouseEvent| is_open.set(!*is_open));
    html! {
        <section class="section verdicts" aria-label={strings::VERDICTS.get(lang)}>
            <header>
                <h2 class="muted">{ checked }</h2>
                <button type="button" class="collapse-btn" aria-expanded={is_open.to_string()} onclick={toggle}>{ strings::VERDICT_DETAILS.get(lang) }</button>
            </header>
            { assumption_warning(&session, "", lang) }
            if session.hides_verdicts() {
                <p class="note">{ strings::VERDICTS_HIDDEN.get(lang) }</p>
            } else {
                { for groups(&session).iter().map(|group| group_view(&session, group, *is_open, props)) }
            }
        </section>
    }
}

/// Renders a warning, shown next to verdicts, if the run exceeds its variant's assumptions. `name` is a
/// prefix that identifies the run in a comparison.
pub(crate) fn assumption_warning(session: &Session, name: &str, lang: Lang) -> Html {
    let warning = assumptions::summarize(&assumptions::violations(session, session.end_us()), lang);
    warning
        .map_or_else(Html::default, |warning| html! { <p class="assumption-warning">{ name }{ warning }</p> })
}

fn group_view(session: &Session, group: &[&Property], is_open: bool, props: &PanelProps) -> Html {
    let Some(first) = group.first() else { return html! {} };
    html! {
        <>
            <h3 class="verdict-group">{ mode_label(first.kind).get(props.lang) }</h3>
            <ul class="verdict-list">{ for group.iter().map(|property| verdict_row(session, property, is_open, props)) }</ul>
        </>
    }
}

fn verdict_row(session: &Session, property: &Property, is_open: bool, props: &PanelProps) -> Html {
    let lang = props.lang;
    let result = verdict::evaluate_property(session, property);
    let outcome = &result.verdict;
    let (glyph, class) = icon_and_class(outcome);
    let info = session.lab().property(property.id);
    let title = session.with_custom_names(info.map_or(property.id, |info| info.title.get(lang)), lang);
    let step = deciding_step(outcome).filter(|_| is_open || outcome.is_violated());
    let seek = step.map(|step| props.on_intent.reform(move |_: MouseEvent| Intent::SeekStep(step)));
    let label = verdict_label(outcome, property.kind, session.step(), lang);
    // The offline linearizability checker may still decide a run on which the monitor exceeded its limit.
    let needs_history = outcome.is_violated() || property.is_limit_exceeded();
    let has_history =
        property.history_source().is_some() && (needs_history || (is_open && result.premises > 0));
    html! {
        <li key={property.id} class={class}>
            <div class="line">
                { icon(glyph) }<span class="verdict-title">{ title }</span>
                if let Some(onclick) = seek {
                    <button type="button" class="verdict-status" {onclick}>{ label }</button>
                } else {
                    <span class="verdict-status">{ label }</span>
                }
            </div>
            if is_open {
                <div class="why">{ info.map(|info| verdict_details(session, &result, info, lang)) }</div>
            } else if let Some(violation) = session.describe_violation(property, lang) {
                <div class="why"><p class="found">{ violation }</p></div>
            } else if let Some(cause) = &result.stall_reason {
                <p class="why">{ cause.describe(session.wording(lang)) }</p>
            }
            if has_history { { for extensions::fill(Slot::Verdict(&props.handle, property.id, &props.on_intent), lang) } }
            if outcome.is_violated() {
                <CauseAnalysis handle={props.handle.clone()} {lang} id={property.id} on_intent={props.on_intent.clone()} />
            }
        </li>
    }
}

/// Renders a property's definition, its finding or the reason there is none, and how often it was checked.
fn verdict_details(session: &Session, result: &PropertyResult, info: &PropertyStrings, lang: Lang) -> Html {
    let found = result
        .reportable_evidence()
        .map(|evidence| session.lab().describe_evidence(info.id, evidence, session.wording(lang)));
    let found = found.or_else(|| result.reason(session.wording(lang)));
    let premises = fill!(strings::CHECK_COUNT, lang, count = format_thousands(result.premises));
    html! {
        <>
            if let Some(found) = found { <p class="found">{ found }</p> }
            <p class="description">{ session.with_custom_names(info.description.get(lang), lang) }</p>
            <p class="muted">{ premises }</p>
        </>
    }
}

const fn icon_and_class(outcome: &PropertyVerdict) -> (Icon, &'static str) {
    match outcome {
        PropertyVerdict::Held => (Icon::Check, "ok"),
        PropertyVerdict::Reached { evidence, .. } if evidence.is_empty() => (Icon::Check, "ok"),
        PropertyVerdict::Reached { .. } => (Icon::Seen, "ok"),
        PropertyVerdict::Violated { .. } | PropertyVerdict::Unmet { .. } => (Icon::Cross, "bad"),
        PropertyVerdict::Unseen
        | PropertyVerdict::Inconclusive(InconclusiveReason::Vacuous | InconclusiveReason::NoRequests) => {
            (Icon::NotYet, "open")
        }
        PropertyVerdict::Inconclusive(_) | PropertyVerdict::GaveUp { .. } => (Icon::Pending, "pending"),
    }
}
