//! The sheet that starts a comparison, and the table that shows its results.

use faultscope_controller::comparison::ComparisonSummary;
use faultscope_controller::view::panels::verdicts::verdict_label;
use faultscope_framework::analysis::statistics::Statistics;
use faultscope_framework::analysis::verdict;
use faultscope_framework::run::comparison::ComparisonSpec;
use faultscope_framework::run::session::BranchId;
use faultscope_lesson::narrator::reopen;

use super::sheet::Sheet;
use super::variants::correctness_icon;
use super::{PanelProps, statistics, verdicts};
use crate::components::icons::icon;
use crate::prelude::*;

/// Renders both runs' costs up to the cursor, and the verdicts that differ.
pub(crate) fn cost_table(
    first: &Session,
    second: &Session,
    summary: &ComparisonSummary,
    lang: Lang,
    on_intent: &Callback<Intent>,
) -> Html {
    let end = on_intent.reform(|_: MouseEvent| Intent::Compare(None));
    html! {
        <section class="section comparison" aria-label={strings::COMPARE.get(lang)}>
            <h2 class="title">{ summary.title(lang) }</h2>
            { divergence_note(first, summary, lang, on_intent) }
            if !summary.omitted.is_empty() {
                <p class="note bad" role="alert">
                    { fill!(strings::NOT_APPLICABLE, lang, second = &summary.names[1], what = summary.omitted.join(" ")) }
                </p>
            }
            <table class="compare">
                <caption class="label">{ fill!(strings::COSTS, lang, time = format_time(first.now_us())) }</caption>
                <thead><tr><td></td>{ for summary.names.iter().map(|name| html! { <th scope="col">{ name }</th> }) }</tr></thead>
                <tbody>{ cost_rows(&first.statistics(), &second.statistics(), lang) }</tbody>
                { verdict_rows(first, second, lang) }
            </table>
            { for [first, second].into_iter().zip(&summary.names).map(|(session, name)| {
                verdicts::assumption_warning(session, &format!("{name}: "), lang)
            }) }
            <button type="button" class="btn" onclick={end}>{ icon(Icon::Close) }{ strings::END_COMPARISON.get(lang) }</button>
        </section>
    }
}

fn divergence_note(
    first: &Session,
    summary: &ComparisonSummary,
    lang: Lang,
    on_intent: &Callback<Intent>,
) -> Html {
    let Some(step) = summary.last_shared_step else {
        return html! { <p class="note">{ strings::NOT_DIVERGED.get(lang) }</p> };
    };
    let at_us = first.run().index().get(step as usize).map_or_else(|| first.end_us(), |entry| entry.at_us);
    let label = fill!(strings::DIVERGED, lang, step = format_thousands(step), time = format_time(at_us));
    let seek = on_intent.reform(move |_: MouseEvent| Intent::SeekStep(step));
    html! {
        <p class="note">{ label }{ " " }<button type="button" class="link" onclick={seek}>{ strings::GO_TO_DIVERGENCE.get(lang) }</button></p>
    }
}

fn cost_rows(first: &Statistics, second: &Statistics, lang: Lang) -> Html {
    let messages = |statistics: &Statistics| {
        [
            (strings::MESSAGES_SENT, format_thousands(statistics.sum(|kind| kind.stats.sent))),
            (strings::MESSAGES_ARRIVED, format_thousands(statistics.sum(|kind| kind.stats.delivered))),
            (strings::MESSAGES_LOST, format_thousands(statistics.sum(|kind| kind.stats.lost))),
            (strings::MESSAGES_IN_FLIGHT, format_thousands(statistics.sum(|kind| kind.in_flight))),
        ]
    };
    let metrics = |statistics: &Statistics| {
        messages(statistics).into_iter().chain(statistics::summary_rows(statistics, lang))
    };
    let rows = metrics(first).zip(metrics(second));
    rows.map(|((name, first), (_, second))| row(name.get(lang), &first, &second)).collect()
}

fn row(name: &str, first: &str, second: &str) -> Html {
    let class = (first != second).then_some("differs");
    html! { <tr {class}><th scope="row">{ name }</th><td>{ first }</td><td>{ second }</td></tr> }
}

fn verdict_rows(first: &Session, second: &Session, lang: Lang) -> Html {
    let verdict_text = |session: &Session, id: &str| {
        let property = session.properties().iter().find(|property| property.id == id);
        property.map_or_else(
            || strings::NOT_CHECKED.get(lang).to_owned(),
            |property| {
                verdict_label(&verdict::for_session(session, property), property.kind, session.step(), lang)
            },
        )
    };
    let mut ids: Vec<&'static str> = first.properties().iter().map(|property| property.id).collect();
    ids.extend(
        second
            .properties()
            .iter()
            .map(|property| property.id)
            .filter(|id| !ids.contains(id))
            .collect::<Vec<_>>(),
    );
    let rows: Vec<Html> = ids
        .into_iter()
        .map(|id| (id, verdict_text(first, id), verdict_text(second, id)))
        .filter(|(_, first, second)| first != second)
        .map(|(id, ours, theirs)| {
            let info = first.lab().property(id).or_else(|| second.lab().property(id));
            row(info.map_or(id, |info| info.title.get(lang)), &ours, &theirs)
        })
        .collect();
    let title = if rows.is_empty() { strings::SAME_VERDICTS } else { strings::VERDICTS_DIFFER };
    html! { <tbody><tr><th class="label" colspan="3" scope="colgroup">{ title.get(lang) }</th></tr>{ for rows }</tbody> }
}

/// The sheet for choosing a setting, branch or variant to compare with.
#[component]
pub(crate) fn CompareSheet(props: &PanelProps) -> Html {
    let lang = props.lang;
    let session = props.handle.read();
    let versus = |versus: ComparisonSpec| {
        props.on_intent.reform(move |_: MouseEvent| Intent::Compare(Some(versus.clone())))
    };
    let current_id = session.variant().info().id;
    let others = session.menu_variants().filter(|variant| variant.info().id != current_id);
    let branches = session.branches();
    let branches: Vec<_> = branches.iter().filter(|branch| !branch.is_current).collect();
    html! {
        <Sheet title={strings::COMPARE_WITH.get(lang)} class="compare-sheet" {lang} on_intent={props.on_intent.clone()}>
            <p class="note">{ strings::COMPARE_NOTE.get(lang) }</p>
            <h3 class="label">{ strings::OTHER_SETTING.get(lang) }</h3>
            <SettingField panel={props.clone()} />
            <h3 class="label">{ strings::OTHER_BRANCH.get(lang) }</h3>
            if branches.is_empty() { <p class="help">{ strings::NO_BRANCHES.get(lang) }</p> }
            <ul class="choices">
                { for branches.into_iter().map(|branch| html! {
                    <li><button type="button" class="choice" onclick={branch_comparison(&session, branch.id).map(versus)}>
                        { icon(Icon::Branch) }<b>{ branch.title(session.wording(lang)) }</b><span>{ format_time(branch.end_us) }</span>
                    </button></li>
                }) }
            </ul>
            <h3 class="label">{ strings::OTHER_VARIANT.get(lang) }</h3>
            <ul class="choices">
                { for others.map(|variant| {
                    let info = variant.info();
                    let is_correct = info.correctness == faultscope_lab::Correctness::Correct;
                    html! {
                        <li><button type="button" class="choice" data-comparison={info.id} onclick={versus(ComparisonSpec::Variant(info.id.to_owned()))}>
                            { correctness_icon(is_correct) }<b>{ info.title.get(lang) }</b><span>{ info.description.get(lang) }</span>
                        </button></li>
                    }
                }) }
            </ul>
        </Sheet>
    }
}

fn branch_comparison(session: &Session, id: BranchId) -> Option<ComparisonSpec> {
    let spec = session.branch_spec(id)?;
    let spec = faultscope_sim::RunSpec { cursor: None, panels: Vec::new(), fingerprint: None, ..spec };
    Some(ComparisonSpec::Run(Box::new(spec)))
}

#[derive(Clone, PartialEq, Properties)]
struct SettingFieldProps {
    panel: PanelProps,
}

/// A form for choosing a setting and its value in the second run.
#[component]
fn SettingField(props: &SettingFieldProps) -> Html {
    let panel = &props.panel;
    let lang = panel.lang;
    let session = panel.handle.read();
    let chosen = use_state(|| 0_usize);
    let draft = use_state(String::new);
    let error_text = use_state(|| None::<String>);
    let schema = Vec::from_iter(session.menu_settings());
    let Some(setting) = schema.get(*chosen).or_else(|| schema.first()) else { return html! {} };
    let choose = callback!([chosen, draft, error_text], move |event: Event| {
        chosen.set(selected_index(&event));
        draft.set(String::new());
        error_text.set(None);
    });
    let oninput = callback!([draft], move |event: InputEvent| draft.set(field_value(&event)));
    let onsubmit = callback!([panel, key = setting.key, draft, error_text], move |event: SubmitEvent| {
        event.prevent_default();
        let value = draft.trim().to_owned();
        let result = reopen::with_setting(&panel.handle.read(), key, &value).map(|_| ());
        match result {
            Ok(()) => {
                panel.on_intent.emit(Intent::Compare(Some(ComparisonSpec::Setting(key.to_owned(), value))));
            }
            Err(error) => error_text.set(Some(error.message(panel.lang))),
        }
    });
    let value = session.settings().get(setting.key).map(|value| value.to_string()).unwrap_or_default();
    let is_invalid = error_text.is_some();
    html! {
        <form class={classes!("setting", is_invalid.then_some("wrong"))} {onsubmit}>
            <div class="control">
                <select class="field" aria-label={strings::SETTING.get(lang)} onchange={choose}>
                    { for schema.iter().enumerate().map(|(index, setting)| html! {
                        <option value={setting.key} selected={index == *chosen}>{ setting.title.get(lang) }</option>
                    }) }
                </select>
                <input class="field code" type="text" autocomplete="off" spellcheck="false" aria-label={strings::VALUE.get(lang)}
                    placeholder={value} value={(*draft).clone()} {oninput} aria-invalid={is_invalid.then_some("true")} />
                <button type="submit" class="btn" disabled={draft.trim().is_empty()}>{ strings::START_COMPARISON.get(lang) }</button>
            </div>
            <p class="help" role={is_invalid.then_some("alert")}>
                { (*error_text).clone().unwrap_or_else(|| format!("{} ({})", setting.help.get(lang), setting.expected(lang))) }
            </p>
        </form>
    }
}
