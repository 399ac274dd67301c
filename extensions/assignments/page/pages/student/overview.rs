//! A student's list of items, and the form that asks for a name.

use faultscope_assignment::{AssignmentRoute, ItemKind, LoadedItem, Scorecard, Status, Work};
use web_sys::HtmlInputElement;

use super::{Msg, Student};
use crate::extensions::assignments::pages::widgets::{
    alert, button, document, filter_map, item_score, item_topic, link, rules, score, section, student_name,
};
use crate::extensions::assignments::pages::{AssignmentProps, files, scorm, store};
use crate::prelude::*;

impl Student {
    pub(super) fn overview(&self, ctx: &Context<Self>) -> Html {
        let (AssignmentProps { page, list, .. }, lang) = (ctx.props(), ctx.props().page.lang);
        let content = html! {
            <>
                { self.card.as_ref().map_or_else(|| name_form(ctx), |card| work_view(ctx, card)) }
                { alert(self.error.clone()) }
                { rules(list.assignment.items(), lang) }
                { files::progress_section(lang, self.imported.as_ref(), &ctx.link().callback(Msg::Imported)) }
                if scorm::launch(&list.assignment).is_none() {
                    <p>{ link("teacher-link", &AssignmentRoute::teacher(&list.assignment, &[]), strings::STUDENT_TO_GRADING.get(lang)) }</p>
                }
            </>
        };
        document(page, list.assignment.title(), content)
    }
}

fn name_form(ctx: &Context<Student>) -> Html {
    let lang = ctx.props().page.lang;
    let mut works = store::load().works();
    works.retain(|work| work.assignment == ctx.props().list.assignment);
    let known = works.into_iter().map(|Work { name, .. }| {
        let label = fill!(strings::STUDENT_CONTINUE_AS, lang, name);
        button("btn known-name", &label, ctx.link().callback(move |_| Msg::Resume(name.clone())))
    });
    let [name, number] = [NodeRef::default(), NodeRef::default()];
    let field = |id: &'static str, label: LocalizedText, node: &NodeRef| {
        html! {
            <div>
                <label for={id}>{ label.get(lang) }</label>
                <input {id} ref={node.clone()} class="field" type="text" dir="auto" autocomplete="off" />
            </div>
        }
    };
    let onsubmit = filter_map(&ctx.link().callback(|message| message), {
        let fields = [name.clone(), number.clone()];
        move |event: SubmitEvent| {
            event.prevent_default();
            let [name, number] = fields.each_ref().map(|it| it.cast().as_ref().map(HtmlInputElement::value));
            Some(Msg::SignIn { name: name?, number: number? })
        }
    });
    html! {
        <>
            <form class="button-row name-form" {onsubmit}>
                { field("student-name", strings::STUDENT_NAME, &name) }
                { field("student-number", strings::STUDENT_NUMBER, &number) }
                <button class="btn primary">{ strings::STUDENT_START.get(lang) }</button>
            </form>
            <p class="note">{ strings::STUDENT_NAME_HELP.get(lang) }</p>
            <div class="button-row">{ for known }</div>
        </>
    }
}

fn work_view(ctx: &Context<Student>, card: &Scorecard) -> Html {
    let lang = ctx.props().page.lang;
    let list = card.list();
    let finished = (0..list.tasks.len()).filter(|&task| card.is_task_finished(task)).count().to_string();
    let has_platform = scorm::launch(&list.assignment).is_some();
    let help = if has_platform { strings::SCORM_HAND_IN_HELP } else { strings::STUDENT_HAND_IN_HELP };
    let hand_in = html! {
        <>
            <p>{ fill!(help, lang, finished, count = list.tasks.len()) }</p>
            { button("btn primary download-hand-in", strings::STUDENT_DOWNLOAD.get(lang), ctx.link().callback(|_| Msg::Download)) }
        </>
    };
    html! {
        <>
            <div class="button-row">
                { student_name(&card.work().name) }
                if !has_platform {
                    { button("btn sign-out", strings::STUDENT_CHANGE_NAME.get(lang), ctx.link().callback(|_| Msg::SignOut)) }
                }
                <b class="total" role="status">{ score(card.points(), list.max_points(), lang) }</b>
            </div>
            <ol class="item-list">{ for list.items.iter().enumerate().map(|(index, item)| item_view(card, index, item, lang)) }</ol>
            { section(strings::STUDENT_HAND_IN.get(lang), hand_in) }
        </>
    }
}

fn item_view(card: &Scorecard, index: usize, item: &LoadedItem, lang: Lang) -> Html {
    let statuses = Vec::from_iter(item.tasks.clone().filter_map(|task| Some(card.mark(task)?.status)));
    let (class, label) = if item.tasks.clone().all(|task| card.is_task_finished(task)) {
        // A lesson usually makes its point after its last question.
        let is_lesson = card.work().assignment.items()[index].kind == ItemKind::Lesson;
        ("btn done", if is_lesson { strings::STUDENT_ANSWERED } else { strings::STUDENT_FINISHED })
    } else if statuses.iter().all(|status| *status == Status::Unanswered) {
        ("btn primary", strings::STUDENT_START)
    } else {
        ("btn primary", strings::STUDENT_CONTINUE)
    };
    let conflict = match card.work().assignment.items()[index].kind {
        ItemKind::Challenge(_) => statuses.contains(&Status::Wrong).then_some(strings::STUDENT_TWO_PROGRAMS),
        _ => Some(strings::STUDENT_TWO_ANSWERS),
    };
    let conflict = conflict.filter(|_| item.tasks.clone().any(|task| card.has_conflict(task)));
    html! {
        <li>
            <div>
                { item_topic(item, lang) }
                <p>{ item.title.get(lang) }</p>
                if statuses.contains(&Status::Unverified) { <p class="bad">{ strings::STUDENT_CHANGED.get(lang) }</p> }
                if let Some(conflict) = conflict { <p class="note conflict">{ conflict.get(lang) }</p> }
            </div>
            <span>{ item_score(card, item, lang) }</span>
            if !item.tasks.is_empty() { { link(class, &AssignmentRoute::student(&card.work().assignment, &[index]), label.get(lang)) } }
        </li>
    }
}
