//! The item on which a student is working: a generated question, or a run on the lab page.

use faultscope_assignment::{Answer, AssignmentRoute, Points, Scorecard, Status, TaskKind, Visit};
use faultscope_controller::lesson::LessonState;
use faultscope_practice::{Question, Response};
use faultscope_sim::RunSpec;

use super::{Msg, Student};
use crate::components::question::QuestionView;
use crate::extensions::assignments::pages::lab_frame::LabFrame;
use crate::extensions::assignments::pages::widgets::{button, document, item_score, question_page};
use crate::extensions::playground::{claim_editor_text, keep_program};
use crate::pages::lab::LabState;
use crate::platform::embed;
use crate::prelude::*;

/// One attempt at a task of the open item.
pub(super) struct OpenItem {
    item: usize,
    task: usize,
    attempt: usize,
    content: Content,
}

enum Content {
    Question(Rc<Question>),
    Lab(Box<LabContent>),
}

struct LabContent {
    visit: Visit,
    /// The run to open, once its seed is known.
    start: Option<RunSpec>,
    /// The run that the lab page shows.
    shown: Option<SessionHandle>,
    /// The zero-based step of the lesson that the address names.
    step: usize,
}

/// Returns the first task with an attempt left in the item that `path` names.
pub(super) fn next_task(card: &Scorecard, path: &[usize]) -> Option<usize> {
    card.list().items.get(*path.first()?)?.tasks.clone().find(|&task| card.next_attempt(task).is_some())
}

/// Returns the name under which the editor stores a student's programs.
fn owner(card: &Scorecard) -> String {
    format!("{}.{}", card.work().assignment.id(), card.work().name.key())
}

/// Gives the editor a challenge's submitted programs, which may come from a hand-in or from several devices.
fn keep_submitted_programs(card: &Scorecard, task: usize) {
    let task = &card.list().tasks[task];
    let TaskKind::Challenge(variant, _) = task.kind else { return };
    for attempt in card.work().attempts_at(task.id).into_iter().rev() {
        if let Answer::Program(source) = &attempt.answer {
            keep_program(&owner(card), variant.info().id, source);
        }
    }
}

impl OpenItem {
    /// Opens the item that `path` names at its next attempt, or else at its last. Returns `None` until it is graded.
    pub(super) fn new(card: &Scorecard, path: &[usize]) -> Option<Self> {
        let item = *path.first()?;
        let tasks = &card.list().items.get(item)?.tasks;
        if tasks.clone().any(|task| card.mark(task).is_none() && card.next_attempt(task).is_none()) {
            return None;
        }
        let task = next_task(card, path).or(tasks.clone().last())?;
        let attempt = card.next_attempt(task).or(card.counted_attempts(task).len().checked_sub(1))?;
        let content = match card.list().tasks[task].kind {
            TaskKind::Question(_) => Content::Question(card.question(task, attempt)?.into()),
            _ => {
                let step = path.get(1).copied().unwrap_or(0);
                let visit = Visit::new(card, task).at_lesson_step(step);
                Content::Lab(Box::new(LabContent { visit, start: None, shown: None, step }))
            }
        };
        keep_submitted_programs(card, task);
        Some(Self { item, task, attempt, content })
    }

    /// Tries one seed for the run. Returns `false` if nothing was left to do.
    pub(super) fn prepare(&mut self, card: &Scorecard) -> bool {
        let Content::Lab(lab) = &mut self.content else { return false };
        if lab.start.is_some() {
            return false;
        }
        lab.start = lab.visit.step(card);
        if let TaskKind::LessonQuestion(lesson, ..) = &card.list().tasks[self.task].kind
            && lab.step == 0
        {
            embed::request_lesson(&lesson.id);
        }
        true
    }

    /// Returns the submission of a response to the question.
    pub(super) fn check(&self, response: Response) -> (usize, usize, Answer) {
        (self.task, self.attempt, response.into())
    }

    /// Follows the lab page, and returns what to submit, if anything.
    pub(super) fn observe(&mut self, card: &Scorecard, state: &LabState) -> Option<(usize, usize, Answer)> {
        let Content::Lab(lab) = &mut self.content else { return None };
        let session = lab.shown.insert(state.run.clone()).read();
        if let LessonState::Puzzle(source) = &state.lesson {
            return lab.visit.observe_puzzle(
                card,
                source.id,
                &state.puzzle_moves,
                state.is_puzzle_won,
                state.has_used_hint,
            );
        }
        let progress = state.lesson.lesson()?;
        let is_lesson = matches!(card.list().tasks[self.task].kind, TaskKind::LessonQuestion(..));
        if is_lesson && std::mem::replace(&mut lab.step, progress.position()) != lab.step {
            route::replace_fragment(&AssignmentRoute::student(
                &card.work().assignment,
                &[self.item, lab.step],
            ));
        }
        lab.visit.observe(card, progress, state.exercise, &session)
    }

    /// Returns the submission of the program in the editor.
    pub(super) fn program(&self) -> Option<(usize, usize, Answer)> {
        let Content::Lab(lab) = &self.content else { return None };
        Some((self.task, self.attempt, Answer::Program(claim_editor_text(&lab.shown.as_ref()?.read())?)))
    }

    pub(super) fn view(&self, ctx: &Context<Student>, card: &Scorecard) -> Html {
        let page = &ctx.props().page;
        let item = &card.list().items[self.item];
        let back = AssignmentRoute::student(&card.work().assignment, &[]);
        let title = item.title.get(page.lang);
        match &self.content {
            Content::Question(question) => question_page(
                page,
                &back,
                title,
                &card.work().name,
                self.question_view(ctx, card, question.clone()),
            ),
            Content::Lab(lab) if let Some(run) = lab.start.clone() => {
                let (class, status, action) = self.lab_bar(ctx, card, &lab.visit);
                let observer = ctx.link().callback(Msg::LabChanged);
                let (owner, name) = (owner(card), card.work().name.clone());
                let key = format!("{}.{}", self.task, self.attempt);
                let class = classes!("for-student", class);
                html! { <LabFrame {key} page={page.clone()} {run} {owner} {name} {back} {status} {class} {action} {observer} /> }
            }
            Content::Lab(_) => document(
                page,
                title,
                html! { <p role="status">{ strings::ASSIGNMENT_LOADING.get(page.lang) }</p> },
            ),
        }
    }

    fn question_view(&self, ctx: &Context<Student>, card: &Scorecard, question: Rc<Question>) -> Html {
        let page = &ctx.props().page;
        let item = &card.list().items[self.item];
        let lang = page.lang;
        let next = next_task(card, &[self.item]);
        let [number, count] =
            [self.task - item.tasks.start + 1, item.tasks.len()].map(|number| number.to_string());
        // The feedback is to the recorded response, which another tab may have given first.
        let recorded = card.counted_attempts(self.task).get(self.attempt);
        let is_checked = card.next_attempt(self.task) != Some(self.attempt);
        let response = recorded.filter(|_| is_checked).and_then(|attempt| attempt.answer.response());
        let worth = Points::for_attempt(self.attempt).to_string();
        let label = fill!(strings::STUDENT_QUESTION, lang, number, count, points = worth);
        let header = html! { <><span class="label">{ label }</span><span class="item-score">{ item_score(card, item, lang) }</span></> };
        let next_label = match next {
            Some(task) if task == self.task => strings::STUDENT_SECOND_ATTEMPT,
            Some(_) => strings::STUDENT_NEXT_QUESTION,
            None => strings::STUDENT_TO_OVERVIEW,
        };
        let on_check = ctx.link().callback(Msg::Check);
        let on_next = ctx.link().callback(|()| Msg::Next);
        html! {
            <QuestionView lab={card.list().tasks[self.task].lab} {question} {lang} resolved_theme={page.resolved_theme} {response} {on_check} {on_next}
                {next_label} {header} footer={Html::default()} />
        }
    }

    /// Returns the class, status and button of the bar above the lab page.
    fn lab_bar(
        &self,
        ctx: &Context<Student>,
        card: &Scorecard,
        visit: &Visit,
    ) -> (&'static str, String, Html) {
        let lang = ctx.props().page.lang;
        let link = ctx.link();
        let mark = card.mark(self.task);
        let score = item_score(card, &card.list().items[self.item], lang);
        let result = mark.map_or(strings::STUDENT_CHECKING.get(lang), |mark| mark.reason.get(lang));
        let status = mark.map(|mark| mark.status);
        let bar = |class, text: &str, action| (class, format!("{score} · {text}"), action);
        match card.list().tasks[self.task].kind {
            TaskKind::Challenge(_, level) => {
                let task = fill!(strings::STUDENT_CHALLENGE, lang, level = level.title().get(lang));
                let label = strings::STUDENT_SUBMIT.get(lang);
                let submit = link.callback(|_| Msg::SubmitProgram);
                let text = if status == Some(Status::Unanswered) { &task } else { result };
                bar("for-challenge", text, button("btn primary submit-program", label, submit))
            }
            TaskKind::Puzzle(..)
                if status != Some(Status::Unverified) && card.next_attempt(self.task) == Some(0) =>
            {
                bar("for-exercise", strings::STUDENT_PUZZLE.get(lang), html! {})
            }
            TaskKind::Exercise(_) | TaskKind::Puzzle(..) => match card.next_attempt(self.task) {
                _ if status == Some(Status::Unverified) => bar("for-exercise", result, html! {}),
                Some(_) if visit.is_replaced(card) => {
                    let label = strings::STUDENT_SECOND_ATTEMPT.get(lang);
                    let next = button("btn primary new-run", label, link.callback(|_| Msg::Next));
                    bar("for-exercise", strings::STUDENT_RUN_REPLACED.get(lang), next)
                }
                Some(0) => bar("for-exercise", strings::STUDENT_EXERCISE.get(lang), html! {}),
                Some(_) => bar("for-exercise", strings::STUDENT_EXERCISE_AGAIN.get(lang), html! {}),
                None => bar("for-exercise", result, html! {}),
            },
            _ => match next_task(card, &[self.item]) {
                Some(_) => bar("for-lesson", strings::STUDENT_LESSON.get(lang), html! {}),
                None => bar("for-lesson", strings::STUDENT_LESSON_DONE.get(lang), html! {}),
            },
        }
    }
}
