//! The introduction to a lab and its variant: summary, flaw, assumptions and experiments.

use faultscope_controller::intent::LessonIntent;
use faultscope_framework::analysis::assumptions;
use faultscope_lab::experiment::ExperimentStrings;
use faultscope_lab::i18n::fault_kind_label;
use faultscope_lab::{CodeLine, Correctness, LessonSource};
use faultscope_lesson::lesson::counterexample_lessons;

use super::PanelProps;
use super::sheet::Sheet;
use super::variants::correctness_icon;
use crate::components::icons::icon;
use crate::prelude::*;

/// Renders the sheet that describes the current lab and variant.
pub(crate) fn about_sheet(panel: &PanelProps) -> Html {
    let session = panel.handle.read();
    let lang = panel.lang;
    let lab = session.lab();
    let variant = session.variant();
    let info = variant.info();
    let disabled_rules = assumptions::extra_disabled_rules(&session);
    html! {
        <Sheet title={lab.title.get(lang)} class="about-sheet" {lang} on_intent={panel.on_intent.clone()}>
            <p class="narration">{ lab.description.get(lang) }</p>
            <div class="variant-about">
                <h3>{ correctness_icon(info.correctness == Correctness::Correct && disabled_rules.is_empty()) }{ info.title.get(lang) }</h3>
                <p>{ info.description.get(lang) }</p>
                if !disabled_rules.is_empty() {
                    <p class="flaw">{ fill!(strings::WITHOUT_RULES, lang, rules = disabled_rules.join(", ")) }</p>
                }
                if let Correctness::Naive { flaw, .. } = info.correctness {
                    <p class="flaw">{ flaw.get(lang) }</p>
                }
                { pseudocode(&session, lang) }
            </div>
            { challenge_buttons(counterexample_lessons::sources(variant), panel) }
            { experiment_list(lab, panel) }
            { assumptions(&session, lang) }
            { model_fidelity(lab, panel) }
            { violated_assumptions(&session, lang) }
        </Sheet>
    }
}

/// Renders the variant's pseudocode, highlighting the lines that the current step executes.
pub(super) fn pseudocode(session: &Session, lang: Lang) -> Html {
    let code = session.variant().info().code;
    if code.is_empty() {
        return html! {};
    }
    let mut active = vec![false; code.len()];
    session.run().replay(session.step(), session.step(), |_, step| {
        active.iter_mut().zip(code).for_each(|(active, line)| *active |= line.is_executed_by(step));
    });
    let row = |(line, is_active): (&CodeLine, bool)| {
        let class = classes!(
            format!("indent-{}", line.depth),
            is_active.then_some("active"),
            line.is_wrong.then_some("wrong")
        );
        html! { <li {class} aria-current={is_active.then_some("step")}>{ line.text }</li> }
    };
    html! {
        <figure class="code">
            <figcaption class="label">{ strings::PSEUDOCODE.get(lang) }</figcaption>
            <ol>{ for code.iter().zip(active).map(row) }</ol>
        </figure>
    }
}

/// Renders the variant's fault model and other assumptions.
fn assumptions(session: &Session, lang: Lang) -> Html {
    let assumes = session.variant().info().assumptions;
    let servers = session.world().config().servers.len();
    let max_down = assumptions::max_tolerated_down(session);
    let down = (max_down > 0).then(|| {
        let text = if max_down < servers { strings::MAX_DOWN } else { strings::ALL_DOWN };
        fill!(text, lang, down = max_down, servers)
    });
    let faults = assumes.faults.iter().map(|kind| fault_kind_label(*kind).get(lang).to_owned());
    let rules = session.variant().setting_constraints().iter().map(|rule| &rule.description);
    let conditions = assumes.other.iter().chain(rules).map(|text| text.get(lang).to_owned());
    let items: Vec<String> = faults.chain(down).chain(conditions).collect();
    html! {
        <details class="more">
            <summary>{ strings::FAULT_MODEL.get(lang) }</summary>
            <ul>
                if items.is_empty() { <li>{ strings::NO_FAULTS.get(lang) }</li> }
                { for items.into_iter().map(|text| html! { <li>{ text }</li> }) }
            </ul>
        </details>
    }
}

/// Returns a click handler that opens the experiment or lesson with this id.
fn open_evidence(lab: &'static Lab, id: &'static str, panel: &PanelProps) -> Callback<MouseEvent> {
    let index = lab.experiments.iter().position(|experiment| experiment.id == id);
    let intent = index.and_then(|index| u8::try_from(index).ok()).map_or_else(
        || Intent::Lesson(LessonIntent::Open(id)),
        |index| Intent::Overlay(Some(Overlay::Experiments(index))),
    );
    panel.on_intent.reform(move |_: MouseEvent| intent.clone())
}

/// Renders the model's scope and omissions, and the source and evidence for each claim.
fn model_fidelity(lab: &'static Lab, panel: &PanelProps) -> Html {
    let Some(scope) = &lab.scope else { return html! {} };
    let lang = panel.lang;
    let items = [(strings::MODELED, scope.modeled), (strings::NOT_MODELED, scope.omitted)];
    let measured = lab
        .experiments
        .iter()
        .map(|experiment| (experiment.id, experiment.title, experiment.source.get(lang)));
    let claims =
        lab.claims.iter().map(|claim| (claim.shown_by, claim.statement, claim.source)).chain(measured);
    let claim = |(evidence_id, statement, source): (&'static str, LocalizedText, &'static str)| {
        let onclick = open_evidence(lab, evidence_id, panel);
        html! { <li><button type="button" {onclick}>{ statement.get(lang) }</button><small>{ source }</small></li> }
    };
    html! {
        <details class="more fidelity">
            <summary>{ strings::MODEL_FIDELITY.get(lang) }</summary>
            { for items.iter().map(|(title, text)| html! { <p><b>{ title.get(lang) }</b>{ " " }{ text.get(lang) }</p> }) }
            <ul>{ for claims.map(claim) }</ul>
        </details>
    }
}

/// Renders the assumptions that the run has violated by the cursor.
fn violated_assumptions(session: &Session, lang: Lang) -> Html {
    let violated = assumptions::violations(session, session.now_us());
    if violated.is_empty() {
        return html! {};
    }
    html! {
        <div class="assumption-warning" role="status">
            <p class="label">{ strings::ASSUMPTIONS_VIOLATED.get(lang) }</p>
            <ul>{ for violated.into_iter().map(|assumption| html! { <li>{ assumption.describe(lang) }</li> }) }</ul>
        </div>
    }
}

/// Renders buttons to watch or reproduce a flawed variant's counterexample.
fn challenge_buttons(lessons: &[&'static LessonSource], panel: &PanelProps) -> Html {
    if lessons.is_empty() {
        return html! {};
    }
    let button = |(index, lesson): (usize, &&'static LessonSource)| {
        let id = lesson.id;
        let onclick = panel.on_intent.reform(move |_: MouseEvent| Intent::Lesson(LessonIntent::Open(id)));
        let class = classes!("btn", (index == 0).then_some("primary"));
        html! { <button type="button" {class} data-lesson={lesson.id} {onclick}>{ lesson.title.get(panel.lang) }</button> }
    };
    html! { <div class="btn-row">{ for lessons.iter().enumerate().map(button) }</div> }
}

/// Renders the list of the lab's experiments, if any.
fn experiment_list(lab: &'static Lab, panel: &PanelProps) -> Html {
    if lab.experiments.is_empty() {
        return html! {};
    }
    let line = |(index, experiment): (u8, &ExperimentStrings)| {
        let onclick =
            panel.on_intent.reform(move |_: MouseEvent| Intent::Overlay(Some(Overlay::Experiments(index))));
        html! {
            <li>
                <button type="button" {onclick} aria-haspopup="dialog">
                    { icon(Icon::Chart) }<span>{ experiment.title.get(panel.lang) }</span>
                </button>
            </li>
        }
    };
    html! {
        <div class="lesson-list experiment-list">
            <h3 class="label">{ strings::EXPERIMENTS.get(panel.lang) }</h3>
            <ul>{ for (0..).zip(lab.experiments).map(line) }</ul>
        </div>
    }
}
