//! A student's page. It owns the work: every answer is saved here before its feedback is shown.

mod item;
mod overview;

use faultscope_assignment::{Answer, AssignmentRoute, Error, Name, Progress, Scorecard, Work};
use faultscope_practice::Response;
use gloo::timers::callback::Timeout;

use self::item::OpenItem;
use super::{AssignmentProps, files, scorm, slice, store, widgets};
use crate::pages::lab::LabState;
use crate::prelude::*;

/// A message to [`Student`].
pub(super) enum Msg {
    SignIn(String),
    SignOut,
    /// A file was imported or refused.
    Imported(Result<Progress, String>),
    Download,
    /// The open question was answered.
    Check(Response),
    /// The lab page's lesson or run changed.
    LabChanged(LabState),
    SubmitProgram,
    /// Moves on to the open item's next question or run.
    Next,
    /// Continues grading, or preparing the open item.
    Continue,
}

/// The page `#assignment:…`.
#[derive(Default)]
pub(super) struct Student {
    /// The work, once a name has been entered.
    card: Option<Scorecard>,
    item: Option<OpenItem>,
    error: Option<String>,
    imported: Option<Result<Progress, String>>,
    timer: Option<Timeout>,
}

impl Component for Student {
    type Message = Msg;
    type Properties = AssignmentProps;

    fn create(ctx: &Context<Self>) -> Self {
        let mut student = Self::default();
        student.resume(ctx);
        student.advance(ctx);
        student
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        let lang = ctx.props().page.lang;
        match msg {
            Msg::SignIn(name) => {
                let work = Name::new(&name).map(|name| Work::new(ctx.props().list.assignment.clone(), name));
                self.sign_in(ctx, work);
            }
            Msg::SignOut => *self = Self::default(),
            Msg::Imported(result) => self.imported = Some(result.and_then(|it| self.import(ctx, it))),
            Msg::Download => {
                self.reload();
                let Some(work) = self.card.as_ref().map(Scorecard::work) else { return false };
                self.error = files::download(&work.file_name(), "application/json", &work.to_file(), lang);
            }
            Msg::Check(response) => _ = self.submit(|item, _| Some(item.check(response))),
            Msg::SubmitProgram => _ = self.submit(|item, _| item.program()),
            Msg::LabChanged(state) => {
                if !self.submit(|item, card| item.observe(card, &state)) {
                    return false;
                }
                // A puzzle's hint ends the first attempt, and the moves so far begin the second.
                self.submit(|item, card| item.observe(card, &state));
            }
            Msg::Next => {
                self.item = None;
                if self.card.as_ref().is_some_and(|card| item::next_task(card, &ctx.props().path).is_none()) {
                    route::navigate(&AssignmentRoute::student(&ctx.props().list.assignment, &[]));
                    return false;
                }
            }
            Msg::Continue => {}
        }
        self.advance(ctx);
        true
    }

    fn changed(&mut self, ctx: &Context<Self>, old: &AssignmentProps) -> bool {
        if ctx.props().path != old.path {
            self.item = None;
            self.reload();
            self.advance(ctx);
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let content = match (&self.card, &self.item) {
            (Some(card), Some(item)) => item.view(ctx, card),
            _ => self.overview(ctx),
        };
        files::drop_target(
            &files::importer(ctx.props().page.lang, ctx.link().callback(Msg::Imported)),
            content,
        )
    }

    fn rendered(&mut self, _: &Context<Self>, _: bool) {
        if self.timer.is_none() && focus::is_lost() {
            focus::set_by_id(widgets::HEADING_ID);
        }
    }
}

impl Student {
    /// Continues the work of a learning platform's student, or else the work that was stored last, if there is any.
    fn resume(&mut self, ctx: &Context<Self>) {
        let assignment = &ctx.props().list.assignment;
        let latest = || store::load().works().find(|work| work.assignment == *assignment).map(Ok);
        if let Some(work) = scorm::resume(assignment).or_else(latest) {
            self.sign_in(ctx, work);
        }
    }

    /// Continues a file's work on this assignment. In a learning platform, it must be the student's own.
    fn import(&mut self, ctx: &Context<Self>, progress: Progress) -> Result<Progress, String> {
        let assignment = &ctx.props().list.assignment;
        let work = match scorm::launch(assignment).and(self.card.as_ref()).map(Scorecard::work) {
            Some(own) => Some(progress.assignments.find(own).ok_or_else(|| {
                fill!(strings::SCORM_OTHER_STUDENT, ctx.props().page.lang, name = own.name)
            })?),
            None => progress.assignments.works().find(|work| work.assignment == *assignment),
        };
        if let Some(work) = work {
            self.sign_in(ctx, Ok(work));
        }
        Ok(progress)
    }

    /// Continues `work`, merged with what this device has under the same name.
    fn sign_in(&mut self, ctx: &Context<Self>, work: Result<Work, Error>) {
        let merged = work.map(|work| store::edit(|saved| saved.merge(&work)));
        match merged.and_then(|work| Scorecard::new(ctx.props().list.clone(), work)) {
            Ok(card) => {
                self.card = Some(card);
                self.item = None;
                self.error = None;
            }
            Err(error) => self.error = Some(error.message(ctx.props().page.lang)),
        }
    }

    /// Takes over the answers that were given in another tab.
    fn reload(&mut self) {
        if let Some(card) = &mut self.card
            && let Some(stored) = store::load().find(card.work())
        {
            card.update(stored);
        }
    }

    fn save(&self) {
        if let Some(card) = &self.card {
            store::edit(|saved| saved.store(card.work()));
            scorm::report(card);
        }
    }

    /// Records the task, attempt and answer that `read` finds in the open item. Returns whether it found any.
    fn submit(
        &mut self,
        read: impl FnOnce(&mut OpenItem, &Scorecard) -> Option<(usize, usize, Answer)>,
    ) -> bool {
        let open = self.item.as_mut().zip(self.card.as_ref());
        let Some((task, attempt, answer)) = open.and_then(|(item, card)| read(item, card)) else {
            return false;
        };
        self.reload();
        // Another tab may have used this attempt, and shown its solution.
        if self
            .card
            .as_mut()
            .is_some_and(|card| card.next_attempt(task) == Some(attempt) && card.submit(task, answer))
        {
            self.save();
        }
        true
    }

    /// Does a slice of grading and of preparing the item that the URL names, and schedules the next.
    fn advance(&mut self, ctx: &Context<Self>) {
        let Self { card: Some(card), item, .. } = self else { return };
        let has_more = slice::run(&mut || {
            if item.is_none() {
                *item = OpenItem::new(card, &ctx.props().path);
            }
            item.as_mut().is_some_and(|item| item.prepare(card)) || card.step()
        });
        if !has_more {
            scorm::report(card);
        }
        let link = ctx.link().clone();
        self.timer = has_more.then(|| Timeout::new(0, move || link.send_message(Msg::Continue)));
    }
}
