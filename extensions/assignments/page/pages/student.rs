//! A student's page. It owns the work: every answer is saved here before its feedback is shown.

mod item;
mod overview;

use faultscope_assignment::{Answer, Assignment, AssignmentRoute, Name, Scorecard, Work};
use faultscope_practice::Response;
use gloo::events::EventListener;

use self::item::OpenItem;
use super::{AssignmentProps, files, scorm, store, widgets};
use crate::components::progress_transfer::{self, Transfer};
use crate::pages::lab::LabState;
use crate::platform::{slices, storage};
use crate::prelude::*;
use crate::state::work;

/// A message to [`Student`].
pub(super) enum Msg {
    /// The form was sent. The student number may be empty.
    SignIn {
        name: String,
        number: String,
    },
    /// Continues the work that this device has under a name.
    Resume(Name),
    SignOut,
    /// Files were imported or refused.
    Imported(Transfer),
    /// Another tab or an import has changed the stored work.
    WorkChanged,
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
pub(super) struct Student {
    /// The work, once a name has been entered.
    card: Option<Scorecard>,
    item: Option<OpenItem>,
    error: Option<String>,
    imported: Option<Transfer>,
    /// Whether a [`Msg::Continue`] is on its way.
    is_scheduled: bool,
    _work_listeners: [EventListener; 2],
}

impl Component for Student {
    type Message = Msg;
    type Properties = AssignmentProps;

    fn create(ctx: &Context<Self>) -> Self {
        let _work_listeners = work::listen(&ctx.link().callback(|()| Msg::WorkChanged));
        let mut student = Self {
            card: None,
            item: None,
            error: None,
            imported: None,
            is_scheduled: false,
            _work_listeners,
        };
        student.resume(ctx);
        student.advance(ctx);
        student
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        let lang = ctx.props().page.lang;
        match msg {
            Msg::SignIn { name, number } => {
                let work = new_work(&ctx.props().list.assignment, &name, &number, lang);
                self.sign_in(ctx, work);
            }
            Msg::Resume(name) => self.sign_in(ctx, Ok(Work::new(ctx.props().list.assignment.clone(), name))),
            Msg::SignOut => {
                store::set_student(&ctx.props().list.assignment, None);
                (self.card, self.item, self.error, self.imported) = (None, None, None, None);
            }
            Msg::Imported(result) => self.imported = Some(result),
            Msg::WorkChanged => self.reload(),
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
            Msg::Continue => self.is_scheduled = false,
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
            &progress_transfer::importer(ctx.props().page.lang, &ctx.link().callback(Msg::Imported)),
            content,
        )
    }

    fn rendered(&mut self, _: &Context<Self>, _: bool) {
        if !self.is_scheduled && focus::is_lost() {
            focus::set_by_id(widgets::HEADING_ID);
        }
    }
}

/// Returns empty work for a name that was typed. If the device has answers under it, they may be a namesake's, so the student
/// must choose to continue them.
fn new_work(assignment: &Assignment, name: &str, number: &str, lang: Lang) -> Result<Work, String> {
    let numbered = |name: Name| match number.trim() {
        "" => Ok(name),
        number => Name::new(&format!("{name} ({number})")),
    };
    let name = Name::new(name).and_then(numbered).map_err(|error| error.message(lang))?;
    let work = Work::new(assignment.clone(), name);
    match store::load().find(&work).filter(|stored| !stored.attempts.is_empty()) {
        Some(stored) => Err(fill!(strings::STUDENT_NAME_IN_USE, lang, name = stored.name)),
        None => Ok(work),
    }
}

impl Student {
    /// Continues the work of a learning platform's student, or else of the one who has signed in in this tab, if any.
    fn resume(&mut self, ctx: &Context<Self>) {
        let assignment = &ctx.props().list.assignment;
        let own = || store::student(assignment).map(|name| Ok(Work::new(assignment.clone(), name)));
        if let Some(work) = scorm::resume(assignment).or_else(own) {
            self.sign_in(ctx, work.map_err(|error| error.message(ctx.props().page.lang)));
        }
    }

    /// Continues `work`, merged with what this device has under the same name.
    fn sign_in(&mut self, ctx: &Context<Self>, work: Result<Work, String>) {
        let card = work.and_then(|work| {
            let merged = store::edit(|saved| saved.add(&work));
            Scorecard::new(ctx.props().list.clone(), merged)
                .map_err(|error| error.message(ctx.props().page.lang))
        });
        match card {
            Ok(card) => {
                store::set_student(&card.work().assignment, Some(&card.work().name));
                storage::request_persistence();
                (self.card, self.item, self.error) = (Some(card), None, None);
            }
            Err(message) => self.error = Some(message),
        }
    }

    /// Adds the answers that were given in another tab, or imported.
    fn reload(&mut self) {
        if let Some(card) = &mut self.card
            && let Some(stored) = store::load().find(card.work())
        {
            card.merge(&stored);
        }
    }

    /// Records the task, attempt and answer that `read` finds in the open item. Returns whether it found any.
    fn submit(
        &mut self,
        read: impl FnOnce(&mut OpenItem, &Scorecard) -> Option<(usize, usize, Answer)>,
    ) -> bool {
        let (Some(item), Some(card)) = (&mut self.item, &mut self.card) else { return false };
        let Some((task, attempt, answer)) = read(item, card) else { return false };
        // Another tab may have used this attempt, and its event may not have arrived yet.
        if let Some(stored) = store::load().find(card.work()) {
            card.merge(&stored);
        }
        card.set_time((work::now_ms() / 1_000) as u32);
        // A question's solution has been shown in that tab. A hint or a miss there only makes this the next attempt.
        let is_current = !answer.ends_round() || card.next_attempt(task) == Some(attempt);
        if is_current && card.submit(task, answer) {
            store::edit(|saved| saved.add(card.work()));
            scorm::report(card);
        }
        true
    }

    /// Does a slice of grading and of preparing the item that the URL names, and schedules the next.
    fn advance(&mut self, ctx: &Context<Self>) {
        let Self { card: Some(card), item, .. } = self else { return };
        let has_more = slices::run_one(&mut || {
            if item.is_none() {
                *item = OpenItem::new(card, &ctx.props().path);
            }
            item.as_mut().is_some_and(|item| item.prepare(card)) || card.step()
        });
        if !has_more {
            scorm::report(card);
        } else if !self.is_scheduled {
            self.is_scheduled = true;
            let link = ctx.link().clone();
            slices::schedule(move || link.send_message(Msg::Continue));
        }
    }
}
