//! The sheet for switching, renaming, deleting, linking and comparing branches.

use faultscope_controller::intent::BranchIntent;
use faultscope_controller::url;
use faultscope_framework::run::link;
use faultscope_framework::run::session::{BranchComparison, BranchId, BranchInfo, ComparedBranch};
use faultscope_sim::{MonitorStatus, PropertyKind};

use super::PanelProps;
use super::sheet::Sheet;
use crate::components::draft::{Draft, with_draft};
use crate::components::icons::icon;
use crate::prelude::*;

/// The list of the run's branches.
#[component]
pub(crate) fn BranchSheet(props: &PanelProps) -> Html {
    let lang = props.lang;
    let session = props.handle.read();
    let compared = use_state(|| None::<BranchId>);
    let branches = session.branches();
    let comparison = compared.and_then(|other| session.compare(session.current_branch(), other));
    let rows =
        branches.iter().map(|branch| branch_row(&session, branch, branches.len() > 1, &compared, props));
    html! {
        <Sheet title={strings::BRANCHES.get(lang)} class="branches" {lang} on_intent={props.on_intent.clone()}>
            <p class="note">{ strings::BRANCHES_NOTE.get(lang) }</p>
            <ul class="branch-list">{ for rows }</ul>
            { comparison.map(|comparison| comparison_table(&session, &comparison, lang, &props.on_intent)) }
        </Sheet>
    }
}

fn branch_row(
    session: &Session,
    branch: &BranchInfo,
    has_others: bool,
    compared: &UseStateHandle<Option<BranchId>>,
    props: &PanelProps,
) -> Html {
    let lang = props.lang;
    let id = branch.id;
    let emit =
        |intent: BranchIntent| props.on_intent.reform(move |_: MouseEvent| Intent::Branch(intent.clone()));
    let compare =
        callback!([compared], move |_: MouseEvent| compared.set((*compared != Some(id)).then_some(id)));
    let url =
        session.branch_spec(id).map(|text| url::fragment(&link::encode_link(&text))).unwrap_or_default();
    let range_label =
        if branch.parent.is_none() { strings::BRANCH_LENGTH } else { strings::BRANCH_FORK_POINT };
    let range_label = fill!(
        range_label,
        lang,
        step = format_thousands(branch.fork_step),
        steps = format_thousands(branch.end_step),
        end = format_time(branch.end_us)
    );
    html! {
        <li key={id.0} class={branch.is_current.then_some("current")} aria-current={branch.is_current.then_some("true")}>
            <RenameField id={id} title={branch.title(session.wording(lang))} name={branch.name.clone().unwrap_or_default()} {lang} on_intent={props.on_intent.clone()} />
            <p class="muted">{ range_label }</p>
            <div class="btn-row">
                if branch.is_current {
                    <span class="muted">{ strings::CURRENT_BRANCH.get(lang) }</span>
                } else {
                    <button type="button" class="btn" onclick={emit(BranchIntent::Switch(id))}>{ icon(Icon::Play) }{ strings::SWITCH.get(lang) }</button>
                    <button type="button" class="btn" onclick={compare} aria-pressed={(**compared == Some(id)).to_string()}>{ strings::COMPARE_BRANCH.get(lang) }</button>
                }
                <a class="btn" href={url}>{ icon(Icon::Share) }{ strings::BRANCH_LINK.get(lang) }</a>
                if has_others {
                    <button type="button" class="btn" onclick={emit(BranchIntent::Delete(id))}>{ strings::DELETE.get(lang) }</button>
                }
            </div>
        </li>
    }
}

#[derive(Clone, PartialEq, Properties)]
struct RenameFieldProps {
    id: BranchId,
    title: String,
    name: String,
    lang: Lang,
    on_intent: Callback<Intent>,
}

/// An editable branch name, with the default title as its placeholder.
#[component]
fn RenameField(props: &RenameFieldProps) -> Html {
    let id = props.id;
    let on_intent = props.on_intent.clone();
    let onchange = Callback::from(move |event: Event| {
        let name = field_value(&event);
        on_intent.emit(Intent::Branch(BranchIntent::Rename(id, name)));
    });
    let (label, title) = (strings::BRANCH_NAME.get(props.lang), props.title.clone());
    with_draft(props.name.clone(), onchange, move |Draft { text, oninput, onchange }| {
        html! {
            <input class="field name" type="text" autocomplete="off" maxlength="60" aria-label={label}
                placeholder={title.clone()} value={text} {oninput} {onchange} />
        }
    })
}

/// Renders two branches side by side.
fn comparison_table(
    session: &Session,
    comparison: &BranchComparison,
    lang: Lang,
    on_intent: &Callback<Intent>,
) -> Html {
    let [ours, theirs] = &comparison.sides;
    let step = comparison.fork_step;
    let seek = on_intent.reform(move |_: MouseEvent| Intent::SeekStep(step));
    let title = |side: &ComparedBranch| {
        session.branch(side.branch).map(|branch| branch.title(session.wording(lang))).unwrap_or_default()
    };
    let count_row = |name: &'static str, ours: u64, theirs: u64| {
        html! { <tr><th scope="row">{ name }</th><td>{ format_thousands(ours) }</td><td>{ format_thousands(theirs) }</td></tr> }
    };
    let first_difference = |side: &ComparedBranch| {
        let row = side.first_step.and_then(|step| session.branch_row(side.branch, step, lang));
        row.map(|row| {
            format!(
                "{} {}",
                row.node.map(|node| session.node_name(node, lang)).unwrap_or_default(),
                row.description
            )
        })
        .unwrap_or_default()
    };
    let verdicts = ours.verdicts.iter().zip(&theirs.verdicts).filter(|(ours, theirs)| ours.2 != theirs.2);
    html! {
        <>
            <h3 class="label">{ fill!(strings::COMPARED, lang, step = format_thousands(step), time = format_time(comparison.fork_us), until = format_time(comparison.until_us)) }</h3>
            <button type="button" class="btn" onclick={seek}>{ strings::GO_TO_BRANCH_DIVERGENCE.get(lang) }</button>
            <table class="compare">
                <thead><tr><td></td><th scope="col">{ title(ours) }</th><th scope="col">{ title(theirs) }</th></tr></thead>
                <tbody>
                    <tr><th scope="row">{ strings::FIRST_DIFFERENCE.get(lang) }</th><td>{ first_difference(ours) }</td><td>{ first_difference(theirs) }</td></tr>
                    { count_row(strings::MESSAGES_ARRIVED.get(lang), ours.messages, theirs.messages) }
                    { count_row(strings::MESSAGES_LOST.get(lang), ours.lost, theirs.lost) }
                    { count_row(strings::BRANCH_COMMANDS_ANSWERED.get(lang), ours.replies, theirs.replies) }
                    { for verdicts.map(|(ours, theirs)| verdict_row(session, ours, theirs, lang)) }
                </tbody>
            </table>
        </>
    }
}

type PropertyVerdict = (&'static str, PropertyKind, MonitorStatus);

fn verdict_row(session: &Session, ours: &PropertyVerdict, theirs: &PropertyVerdict, lang: Lang) -> Html {
    let title = session.lab().property(ours.0).map_or(ours.0, |info| info.title.get(lang));
    let label = |(_, mode, verdict): &PropertyVerdict| verdict_label(*mode, verdict, lang);
    html! { <tr><th scope="row">{ title }</th><td>{ label(ours) }</td><td>{ label(theirs) }</td></tr> }
}

fn verdict_label(mode: PropertyKind, verdict: &MonitorStatus, lang: Lang) -> String {
    let at = |text: LocalizedText, step: u64| fill!(text, lang, step = format_thousands(step));
    match (mode, verdict) {
        (PropertyKind::Always, MonitorStatus::Undecided | MonitorStatus::Satisfied { .. }) => {
            strings::HELD.get(lang).to_owned()
        }
        (PropertyKind::Eventually, MonitorStatus::Undecided) => strings::PENDING.get(lang).to_owned(),
        (PropertyKind::Sometimes, MonitorStatus::Undecided | MonitorStatus::Satisfied { .. }) => {
            strings::NOT_YET.get(lang).to_owned()
        }
        (PropertyKind::Eventually, MonitorStatus::Satisfied { step, .. }) => at(strings::MET_AT, *step),
        (PropertyKind::Sometimes, MonitorStatus::Triggered { step, .. }) => at(strings::SEEN_AT, *step),
        (_, MonitorStatus::Triggered { step, .. }) => at(strings::VIOLATED_AT, *step),
        (_, MonitorStatus::LimitExceeded { step, .. }) => at(strings::GAVE_UP_AT, *step),
    }
}
