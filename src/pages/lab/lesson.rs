//! Fetches lessons, plays them in the displayed run and resumes them from URLs.

use std::rc::Rc;
use std::sync::Arc;

use faultscope_framework::analysis::counterexample_lessons;
use faultscope_framework::lab::LessonSource;
use faultscope_framework::lab::i18n::unknown_name_message;
use faultscope_framework::run::lesson::LessonError;
use faultscope_framework::run::lesson_progress;
use faultscope_framework::run::lesson_progress::LessonProgress;
use faultscope_framework::run::playback::CursorTransition;
use faultscope_framework::run::session::{Session, SessionEvent};
use faultscope_sim::RunSpec;
use wasm_bindgen_futures::spawn_local;
use yew::Context;

use super::{LabPage, Msg};
use crate::platform::{embed, host, route};
use crate::state::intent::{LessonIntent, Overlay, Selection, Tab};
use crate::state::lesson::LessonState;
use crate::state::view_mode::ViewMode;
use crate::state::{progress, speed};
use crate::strings;

/// A placeholder source for a user's lesson while it loads.
static USER_LESSON: LessonSource = LessonSource { id: "", title: strings::LESSON, is_core: false, text: "" };

impl LabPage {
    /// Opens or navigates a lesson.
    pub(super) fn handle_lesson_intent(&mut self, ctx: &Context<Self>, intent: LessonIntent) -> bool {
        match intent {
            LessonIntent::Open(id) => {
                self.notice = None;
                if let Some(source) = self.find_lesson(id) {
                    self.load_lesson(ctx, source, None);
                }
            }
            LessonIntent::Next if self.lesson_state.lesson().is_some_and(|lesson| !lesson.has_next()) => {
                self.end_lesson();
            }
            LessonIntent::Next => self.navigate_lesson(ctx, LessonProgress::next),
            LessonIntent::Replay => self.navigate_lesson(ctx, LessonProgress::replay_step),
            LessonIntent::GoTo(index) => {
                self.navigate_lesson(ctx, |lesson, session| lesson.go_to_step(index, session));
            }
            LessonIntent::Solve => self.navigate_lesson(ctx, LessonProgress::solve),
            LessonIntent::Back if self.lesson_state.lesson().is_some_and(|lesson| lesson.position() == 0) => {
                // An embed has no list of lessons from which to reopen this one.
                if !host::is_embedded() {
                    self.leave_lesson();
                }
            }
            LessonIntent::Back => self.navigate_lesson(ctx, LessonProgress::back),
            LessonIntent::Leave => self.leave_lesson(),
            LessonIntent::Choose(choice) => {
                self.lesson_state.lesson_mut().into_iter().for_each(|lesson| lesson.choose(choice));
            }
            LessonIntent::RevealAnswers => {
                self.lesson_state.lesson_mut().into_iter().for_each(LessonProgress::reveal);
            }
            LessonIntent::RevealDiagram => {
                self.lesson_state.lesson_mut().into_iter().for_each(LessonProgress::reveal_diagram);
            }
            // The caller has already skipped the animation.
            LessonIntent::Skip => {}
        }
        self.sync_panels_to_url(ctx);
        self.refresh_panels();
        true
    }

    /// Looks up one of the lab's lessons, following redirects, or a walkthrough of the variant's counterexample.
    fn find_lesson(&self, id: &str) -> Option<&'static LessonSource> {
        let session = self.handle.read();
        let mut walkthroughs = counterexample_lessons::sources(session.variant()).iter().copied();
        session.lab().lesson(id).or_else(|| walkthroughs.find(|source| source.id == id))
    }

    /// Opens the lesson that the link carries or names.
    pub(super) fn open_requested_lesson(&mut self, ctx: &Context<Self>) {
        let panels = self.handle.read().panels().to_vec();
        let user_lesson = self.handle.read().user_lesson().cloned();
        if let Some(text) = user_lesson {
            return self.load_user_lesson(
                ctx,
                text,
                lesson_progress::requested_lesson(&panels).map(|(_, step)| step),
            );
        }
        if let Some((id, step)) = lesson_progress::requested_lesson(&panels)
            && let Some(source) = self.find_lesson(id)
        {
            // If the lesson was merged into another, the link's run and step do not apply, so start from the
            // beginning.
            let is_same_lesson = source.id == self.handle.read().lab().current_lesson_id(id);
            return self.load_lesson(ctx, source, is_same_lesson.then_some(step));
        }
        if let Some(param) = lesson_progress::find_link_token(&panels) {
            self.notice =
                Some(SessionEvent::FieldsDropped(vec![param.clone()]).message(ctx.props().lang).into());
        }
        let Some(id) = embed::take_requested_lesson() else { return };
        let (lang, run) = (ctx.props().lang, self.handle.read().spec_without_cursor());
        let Some(source) = self.find_lesson(&id) else {
            let known: Vec<&str> = self.handle.read().lab().lessons.iter().map(|source| source.id).collect();
            self.lesson_state =
                LessonState::Failed(unknown_name_message(strings::UNKNOWN_LESSON, &id, &known, lang));
            return;
        };
        if host::is_embedded() && run != RunSpec::new(&run.lab, &run.variant) {
            self.notice = Some(strings::LESSON_HAS_OWN_RUN.fill(lang, &[("run", &run.to_string())]).into());
        }
        self.load_lesson(ctx, source, None);
    }

    /// Opens a lesson that is not built in, at its start or at the one-based `step`.
    pub(super) fn load_user_lesson(&mut self, ctx: &Context<Self>, text: Arc<str>, step: Option<usize>) {
        self.lesson_state = LessonState::Loading(&USER_LESSON, step);
        ctx.link().send_message(Msg::LessonLoaded(USER_LESSON.id, Ok(text.to_string())));
        self.user_lesson = Some(text);
    }

    /// Opens or closes the recorder, which takes the place of the lesson panel.
    pub(super) fn set_recording(&mut self, ctx: &Context<Self>, is_recording: bool) {
        if self.lesson_state != LessonState::About {
            self.leave_lesson();
        }
        self.handle.write(|session| session.set_custom_names(Vec::new()));
        (self.is_recording, self.overlay, self.tab) = (is_recording, None, Tab::Lesson);
        if is_recording && (self.view_mode == ViewMode::Play || self.comparison.borrow().is_some()) {
            self.set_view_mode(ctx, ViewMode::Learn);
        }
        self.sync_panels_to_url(ctx);
        self.refresh_panels();
    }

    /// Loads a lesson's source, which may be generated, compiled in or fetched from the site.
    fn load_lesson(&mut self, ctx: &Context<Self>, source: &'static LessonSource, step: Option<usize>) {
        (self.lesson_state, self.user_lesson) = (LessonState::Loading(source, step), None);
        if self.view_mode == ViewMode::Play {
            self.view_mode = ViewMode::Learn;
        }
        let (link, lab) = (ctx.link().clone(), self.handle.read().lab().id);
        let generated = {
            let session = self.handle.read();
            counterexample_lessons::lesson_text(session.lab(), session.variant(), source)
        };
        if let Some(text) = generated.or_else(|| Some(source.text.to_owned()).filter(|text| !text.is_empty()))
        {
            return link.send_message(Msg::LessonLoaded(source.id, Ok(text)));
        }
        spawn_local(async move {
            let path = format!("lessons/{lab}.json");
            let text = fetch_lesson_source(&path, source.id).await.ok_or(path);
            link.send_message(Msg::LessonLoaded(source.id, text));
        });
    }

    /// Starts or resumes a lesson once its source has loaded. An error carries the path that failed.
    pub(super) fn on_lesson_loaded(
        &mut self,
        ctx: &Context<Self>,
        id: &str,
        text: Result<String, String>,
    ) -> bool {
        let (lang, lab) = (ctx.props().lang, self.handle.read().lab());
        // The user may have navigated away in the meantime.
        let step = match &self.lesson_state {
            LessonState::Loading(source, step) if source.id == id => *step,
            _ => return false,
        };
        let result = match (&text, step) {
            (Err(path), _) => {
                self.lesson_state =
                    LessonState::Failed(strings::LESSON_NOT_FETCHED.fill(lang, &[("path", path)]));
                return true;
            }
            (Ok(text), Some(step)) => {
                self.handle.write(|current| LessonProgress::resume(text, step, current)).map(|lesson| {
                    self.lesson_state = LessonState::Open(Rc::new(lesson));
                    self.hide_future();
                    self.highlight_step_nodes();
                    self.adapt_speed();
                })
            }
            (Ok(text), None) => LessonProgress::begin(lab, text).map(|(session, lesson, animation)| {
                let kept = (self.user_lesson.take(), self.recorded_run.take());
                if kept.0.is_some() {
                    // The current history entry carries the lesson, so going back to it would start it again.
                    self.replace_run(session);
                } else {
                    self.show_run(ctx, session);
                }
                (self.user_lesson, self.recorded_run) = kept;
                self.lesson_state = LessonState::Open(Rc::new(lesson));
                self.play_animation(ctx, animation);
            }),
        };
        if let Err(error) = result {
            self.lesson_state = LessonState::Failed(error.message(lang));
        }
        self.sync_panels_to_url(ctx);
        self.refresh_panels();
        true
    }

    /// Displays another run and pushes a history entry for it.
    pub(super) fn show_run(&mut self, ctx: &Context<Self>, session: Session) {
        ctx.props().url_writer.flush(&self.handle.read());
        self.replace_run(session);
        route::push(&self.handle.read());
    }

    fn replace_run(&mut self, session: Session) {
        self.handle.write(|current| *current = session);
        self.reset_view_state();
        self.comparison = std::cell::RefCell::default();
        self.store_panels();
    }

    fn navigate_lesson(
        &mut self,
        ctx: &Context<Self>,
        navigate: impl FnOnce(&mut LessonProgress, &mut Session) -> Result<CursorTransition, LessonError>,
    ) {
        let Some(lesson) = self.lesson_state.lesson_mut() else { return };
        match self.handle.write(|session| navigate(lesson, session)) {
            Ok(animation) => {
                self.notice = None;
                self.play_animation(ctx, animation);
            }
            Err(error) => self.lesson_state = LessonState::Failed(error.message(ctx.props().lang)),
        }
    }

    /// Ends the lesson and, if it is one of the lab's own and no task was skipped, records it as completed.
    fn end_lesson(&mut self) {
        if self.recorded_run.is_some() {
            return self.leave_lesson();
        }
        if let Some(lesson) = self.lesson_state.lesson_mut() {
            lesson.end();
            let lab = self.handle.read().lab();
            let belongs_to_lab = lab.lessons.iter().any(|source| source.id == lesson.lesson().id);
            if belongs_to_lab && self.user_lesson.is_none() && lesson.is_solved() {
                progress::mark_completed(lab, &lesson.lesson().id);
            }
            self.highlighted_nodes.clear();
            self.handle.write(Session::play_initial_span);
        }
    }

    /// Closes the action menu and starts playback after the user acts in an exercise, so that the effect is
    /// seen.
    pub(super) fn on_exercise_action(&mut self, ctx: &Context<Self>) {
        if !self.lesson_state.active().is_some_and(LessonProgress::has_open_goal) {
            return;
        }
        self.shows_popover = false;
        self.overlay = self.overlay.filter(|overlay| !matches!(overlay, Overlay::Actions | Overlay::Faults));
        self.sync_panels_to_url(ctx);
        self.stop_animation();
        self.lesson_state.sync(&self.handle);
        if self.lesson_state.is_attempting_goal() {
            self.play(ctx);
        } else {
            self.pause(ctx);
        }
    }

    fn leave_lesson(&mut self) {
        if let Some(recorded) = self.recorded_run.take() {
            return self.replace_run(*recorded);
        }
        (self.lesson_state, self.user_lesson) = (LessonState::About, None);
        self.highlighted_nodes.clear();
        self.handle.write(Session::play_initial_span);
    }

    /// Shows a lesson step's task and highlighted nodes once the run has reached it.
    pub(super) fn on_lesson_step_reached(&mut self) {
        if let Some(lesson) = self.lesson_state.lesson_mut().filter(|lesson| lesson.is_in_transition()) {
            lesson.finish_transition();
            self.highlight_step_nodes();
            self.adapt_speed();
        }
    }

    /// Outlines the step's nodes and selects the first without opening its popover.
    pub(super) fn highlight_step_nodes(&mut self) {
        if !self.shows_popover {
            self.selection = Selection::Nothing;
        }
        self.highlighted_nodes =
            self.lesson_state.lesson().map(LessonProgress::highlighted_nodes).unwrap_or_default();
        if let Some(&node) = self.highlighted_nodes.first() {
            (self.selection, self.shows_popover) = (Selection::Node(node), false);
        }
    }

    /// Picks a speed that suits the lesson's goal, unless the user has chosen one. At the default speed, five
    /// virtual seconds would take 100 real seconds.
    fn adapt_speed(&mut self) {
        if self.is_speed_chosen {
            return;
        }
        self.speed = if self.is_on_call() {
            speed::ON_CALL_SPEED
        } else {
            let solution_us =
                self.lesson_state.lesson().and_then(|lesson| lesson.solution_us(&self.handle.read()));
            solution_us.map_or(speed::DEFAULT_SPEED, speed::speed_for)
        };
    }

    /// Discards the steps simulated past the cursor on opening, so that they do not spoil the lesson.
    pub(super) fn hide_future(&self) {
        let is_in_lesson = matches!(self.lesson_state, LessonState::Loading(..) | LessonState::Open(_));
        if is_in_lesson && !self.handle.read().is_loading() {
            self.handle.write(Session::discard_future);
        }
    }
}

/// Fetches one lesson's source from the JSON file that holds all lessons of a lab.
async fn fetch_lesson_source(path: &str, id: &str) -> Option<String> {
    let lessons = host::fetch_text(path).await.ok()?.as_string()?;
    let lessons: serde_json::Value = serde_json::from_str(&lessons).ok()?;
    Some(lessons.get(id)?.as_str()?.to_owned())
}
