//! The lab page inside an assignment's page.

use faultscope_assignment::Name;
use faultscope_catalogue as catalogue;
use faultscope_sim::RunSpec;

use super::widgets::{HEADING_ID, alert, back_link, document, student_name};
use crate::extensions::playground::set_draft_owner;
use crate::page_context::PageProps;
use crate::pages::lab::{FullPage, LabPage, LabState, PageKind};
use crate::prelude::*;

/// Properties of [`LabFrame`].
#[derive(PartialEq, Properties)]
pub(super) struct LabFrameProps {
    pub(super) page: PageProps,
    /// The run to open. To open another, change the component's key.
    pub(super) run: RunSpec,
    /// Whose programs the editor shows and stores.
    pub(super) owner: String,
    /// The student whose task it is.
    pub(super) name: Name,
    /// The fragment of the page to return to.
    pub(super) back: String,
    /// The state of the task.
    pub(super) status: String,
    /// The classes by which the style sheet hides the controls that do not suit the task.
    #[prop_or_default]
    pub(super) class: Classes,
    /// The button after the status, if any.
    #[prop_or_default]
    pub(super) action: Html,
    /// Receives the lesson and the run after each change.
    #[prop_or_default]
    pub(super) observer: Callback<LabState>,
}

/// The lab page, with a bar that reports on the task and leads back.
#[component]
pub(super) fn LabFrame(props: &LabFrameProps) -> Html {
    let PageProps { lang, theme, resolved_theme, on_intent, url_writer, error_card, .. } = props.page.clone();
    use_effect_with(props.owner.clone(), |owner| {
        set_draft_owner(Some(owner));
        || set_draft_owner(None)
    });
    // The editor may render before the effect runs.
    set_draft_owner(Some(&props.owner));
    let run = use_state(|| catalogue::open_incrementally(&props.run.to_string()).map(SessionHandle::new));
    let opened = match &*run {
        Ok(opened) => opened.clone(),
        Err(error) => {
            let content = html! { <>{ alert(Some(error.message(lang))) }{ back_link(&props.back, lang) }</> };
            return document(&props.page, strings::CANNOT_OPEN.get(lang), content);
        }
    };
    let error_card = html! {
        <>
            <nav class={classes!("assignment-bar", props.class.clone())} aria-label={strings::ASSIGNMENTS.get(lang)}>
                { back_link(&props.back, lang) }
                <p id={HEADING_ID} role="status" tabindex="-1">{ &props.status }</p>
                { student_name(&props.name) }
                { props.action.clone() }
            </nav>
            { error_card }
        </>
    };
    let on_show_run = Callback::from(move |opened| run.set(Ok(opened)));
    let observer = props.observer.clone();
    html! { <LabPage {opened} kind={&FullPage as &dyn PageKind} {lang} {theme} {resolved_theme} {url_writer} {on_intent} {on_show_run} {error_card} {observer} /> }
}
