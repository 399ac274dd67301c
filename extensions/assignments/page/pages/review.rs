//! Shows the teacher one student's marks, answers and runs.

use faultscope_assignment::{Answer, AssignmentRoute, Attempt, Gradebook, Row, Scorecard, Status};
use faultscope_practice::{Question, Response, Text};
use faultscope_sim::RunSpec;

use super::lab_frame::LabFrame;
use super::widgets::{alert, back_link, document, link, points, question_page, score, section};
use crate::components::question::QuestionView;
use crate::page_context::PageProps;
use crate::prelude::*;

/// One attempt of one student.
pub(super) enum Review {
    Question(Rc<Question>, Response),
    /// A run and, for a lesson's question, the chosen option.
    Run(Box<RunSpec>, Option<Text>),
}

impl Review {
    /// Replays the attempt that `path` names, if it can be replayed.
    pub(super) fn new(book: &Gradebook, path: &[usize]) -> Option<Self> {
        let &[row, task, attempt] = path else { return None };
        let card = &book.rows.get(row)?.card;
        let response = shown_attempts(card, task).get(attempt)?.answer.response();
        // The response would be shown beside a question that the student never saw.
        if response.is_some() && attempt >= card.counted_attempts(task).len() {
            return None;
        }
        match card.question(task, attempt) {
            Some(question) => Some(Self::Question(question.into(), response?)),
            None => card.submitted_run(task).map(|(run, option)| Self::Run(run.into(), option)),
        }
    }
}

/// Returns the attempts at a task that count and, if the last one cannot be verified, that too.
fn shown_attempts(card: &Scorecard, task: usize) -> Vec<&Attempt> {
    let unverified = card.mark(task).filter(|mark| mark.status == Status::Unverified);
    let last = unverified.and_then(|_| card.work().attempts_at(card.list().tasks[task].id).pop());
    card.counted_attempts(task).iter().chain(last).collect()
}

/// Renders the student or attempt that `path` names, if there is one.
pub(super) fn view(
    page: &PageProps,
    book: &Gradebook,
    path: &[usize],
    review: Option<&Review>,
) -> Option<Html> {
    let lang = page.lang;
    let row = book.rows.get(*path.first()?)?;
    let name = row.card.work().name.clone();
    let (Some(review), &[index, task, attempt]) = (review, path) else {
        return Some(document(page, &name.to_string(), marks(book, row, path, lang)));
    };
    let back = AssignmentRoute::teacher(&book.list.assignment, &[index]);
    let mark = row.card.mark(task);
    let lab = book.list.tasks[task].lab;
    let title = book.list.tasks[task].id.to_string();
    Some(match review {
        Review::Question(question, response) => {
            let header = html! { <span class="label">{ attempt_label(attempt, lang) }</span> };
            let target = back.clone();
            let question = html! {
                <QuestionView {lab} question={question.clone()} {lang} resolved_theme={page.resolved_theme} response={response.clone()}
                    on_check={Callback::noop()} on_next={move |()| route::navigate(&target)} next_label={strings::ASSIGNMENT_BACK}
                    {header} footer={Html::default()} />
            };
            question_page(page, &back, &title, &name, question)
        }
        Review::Run(run, option) => {
            let texts = mark.map(|mark| &mark.reason).into_iter().chain(option);
            let status = texts.fold(title, |status, text| format!("{status} · {}", text.get(lang)));
            html! { <LabFrame key={page.fragment.as_str()} page={page.clone()} run={(**run).clone()} owner={format!("review.{name}")} name={name.clone()} {back} {status} /> }
        }
    })
}

/// Renders a row's file name, and what the teacher should check.
pub(super) fn notes(book: &Gradebook, row: &Row, lang: Lang) -> Html {
    let notes = book.notes(row).into_iter().map(|note| html! { <p class="bad">{ note.get(lang) }</p> });
    html! { <><p class="muted"><bdi>{ &row.file }</bdi></p>{ for notes }</> }
}

fn marks(book: &Gradebook, row: &Row, path: &[usize], lang: Lang) -> Html {
    let items = book.list.items.iter().map(|item| {
        let tasks = item.tasks.clone().map(|task| task_view(&row.card, path[0], task, lang));
        let note = item.unknown_note().map(|note| html! { <li class="bad">{ note.get(lang) }</li> });
        section(item.title.get(lang), html! { <ul class="item-list">{ for tasks }{ note }</ul> })
    });
    html! {
        <>
            <div class="button-row">
                { back_link(&AssignmentRoute::teacher(&book.list.assignment, &[]), lang) }
                <b class="total">{ score(row.card.points(), book.list.max_points(), lang) }</b>
            </div>
            { notes(book, row, lang) }
            { alert((path.len() > 1).then(|| strings::GRADING_NO_REPLAY.get(lang).to_owned())) }
            { for items }
        </>
    }
}

fn task_view(card: &Scorecard, row: usize, task: usize, lang: Lang) -> Html {
    let id = card.list().tasks[task].id;
    let mark = card.mark(task);
    let attempts = shown_attempts(card, task).into_iter().enumerate();
    let links = attempts
        .filter(|(_, attempt)| {
            !matches!(attempt.answer, Answer::SolutionShown | Answer::HintShown | Answer::Missed)
        })
        .map(|(attempt, _)| {
            link(
                "btn",
                &AssignmentRoute::teacher(&card.work().assignment, &[row, task, attempt]),
                &attempt_label(attempt, lang),
            )
        });
    html! {
        <li>
            <span class="muted">{ id.to_string() }</span>
            <div>{ mark.map(|mark| mark.reason.get(lang)) }</div>
            { for links }
            <b>{ points(mark.map(|mark| mark.points)) }</b>
        </li>
    }
}

fn attempt_label(attempt: usize, lang: Lang) -> String {
    fill!(strings::GRADING_ATTEMPT, lang, number = attempt + 1)
}
