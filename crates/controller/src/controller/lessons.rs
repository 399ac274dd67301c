//! Loads lessons, plays them in the displayed run and resumes them from links.

use std::rc::Rc;
use std::sync::Arc;

use faultscope_framework::run::focus::Focus;
use faultscope_framework::run::playback::{CursorTransition, PlaybackTarget};
use faultscope_framework::run::session::{CursorPosition, Session, SessionEvent};
use faultscope_lab::LessonSource;
use faultscope_lab::i18n::{LocalizedText, fill, unknown_name_message};
use faultscope_lesson::block::exercise_step;
use faultscope_lesson::lesson::progress::LessonProgress;
use faultscope_lesson::lesson::{counterexample_lessons, progress};
use faultscope_lesson::{Lesson, LessonError, Player, puzzle};
use faultscope_sim::RunSpec;

use super::Controller;
use super::exercises::CurrentExercise;
use crate::effect::Effect;
use crate::intent::{Intent, LessonIntent, Overlay, Selection};
use crate::lesson::LessonState;
use crate::strings;
use crate::url::{self, HistoryEntry};
use crate::view_mode::ViewMode;

/// A placeholder source for a user's lesson while it loads.
static USER_LESSON: LessonSource = LessonSource { id: "", title: strings::LESSON, is_core: false, text: "" };

/// A move to another step of a lesson, which returns the transition to it.
type Navigation = dyn Fn(&mut LessonProgress, &mut Session) -> Result<CursorTransition, LessonError>;

/// The lesson on the page, and where it came from.
#[derive(Default)]
pub(super) struct CurrentLesson {
    pub(super) state: LessonState,
    /// The text of the lesson, unless it is built in.
    pub(super) user_text: Option<Arc<str>>,
    /// The run being recorded, while its lesson is previewed.
    pub(super) recorded_run: Option<Box<Session>>,
    /// The id and text of the lesson that is loading, if it needs no fetching.
    pub(super) available_text: Option<(&'static str, String)>,
    /// The file of a puzzle that waits for its code, and whether the displayed run has its moves.
    pub(super) puzzle_source: Option<(String, bool)>,
    pub(super) exercise: Option<CurrentExercise>,
    /// Whether the lesson that is loading was requested by a link, which already has a history entry.
    is_linked: bool,
    /// Whether the lesson plays its own runs, instead of one from a link, which may have a student's seed.
    has_own_runs: bool,
    /// Whether an overlay has paused the step's beats.
    is_paused_by_overlay: bool,
    /// Whether an embed shows only the current step's exercise.
    pub(super) is_only_exercise: bool,
}

impl Controller {
    /// Opens or navigates a lesson.
    pub(super) fn on_lesson_intent(&mut self, intent: LessonIntent) {
        let state = &mut self.lesson.state;
        match intent {
            LessonIntent::Open(_)
            | LessonIntent::Next
            | LessonIntent::Back
            | LessonIntent::PreviousStep
            | LessonIntent::GoTo(_)
            | LessonIntent::Leave
                if self.lesson.is_only_exercise => {}
            LessonIntent::Open(id) => {
                self.notice = None;
                if let Some(source) = self.find_lesson(id) {
                    self.load_lesson(source, None);
                }
            }
            LessonIntent::Next if state.active().is_some_and(LessonProgress::is_question_open) => {
                self.effects.push(Effect::FocusQuestion);
            }
            LessonIntent::Next if state.lesson().is_some_and(|lesson| !lesson.has_next()) => {
                self.end_lesson();
            }
            LessonIntent::Next => {
                self.navigate_lesson(&LessonProgress::next);
                let told = self.lesson.state.active().map(LessonProgress::told_beats);
                if self.player.playback.told_beats().or(told) == Some(0) {
                    self.announce_position(strings::ANNOUNCE_BEAT);
                }
            }
            LessonIntent::Back => match state.active().and_then(LessonProgress::previous_beat) {
                Some(index) => self.return_to_beat(index),
                None => self.on_intent(Intent::Lesson(LessonIntent::PreviousStep)),
            },
            LessonIntent::Replay => self.replay_step(),
            LessonIntent::GoTo(index) => {
                self.navigate_lesson(&move |lesson, session| lesson.go_to_step(index, session));
            }
            LessonIntent::Solve => self.navigate_lesson(&LessonProgress::solve),
            LessonIntent::Wait => _ = (self.exercise_code.let_time_pass)(self),
            LessonIntent::Retry => self.retry_exercise(),
            LessonIntent::ShowHint => self.show_hint(),
            LessonIntent::PreviousStep if state.lesson().is_some_and(|lesson| lesson.position() == 0) => {
                // An embed has no list of lessons from which to reopen this one.
                if self.clip.is_none() {
                    self.leave_lesson();
                }
            }
            LessonIntent::PreviousStep => self.navigate_lesson(&LessonProgress::back),
            LessonIntent::Leave => self.leave_lesson(),
            LessonIntent::Choose(choice) => {
                state.lesson_mut().into_iter().for_each(|lesson| lesson.choose(choice));
                self.notice = None;
            }
            LessonIntent::RevealAnswers => {
                state.lesson_mut().into_iter().for_each(LessonProgress::reveal);
                self.notice = None;
            }
            LessonIntent::RevealDiagram => {
                state.lesson_mut().into_iter().for_each(LessonProgress::reveal_diagram);
            }
        }
    }

    /// Shows the task that the value of an `exercise` attribute names, and closes the ways to the lesson's other steps.
    pub(super) fn show_only_exercise(&mut self, value: &str) -> Result<(), String> {
        let lang = self.environment.lang;
        let step = match &self.lesson.state {
            LessonState::Open(progress) => exercise_step(progress.lesson(), value, lang)?,
            LessonState::Failed(reason) => return Err(reason.clone()),
            _ => return Err(strings::EXERCISE_NEEDS_LESSON.get(lang).to_owned()),
        };
        self.on_intent(Intent::Lesson(LessonIntent::GoTo(step - 1)));
        self.skip_animation();
        self.lesson.is_only_exercise = true;
        Ok(())
    }

    /// Plays the current step again. Reduced motion, which skips to a step's end at first, now shows the last frame of
    /// each beat in turn.
    fn replay_step(&mut self) {
        let stills_lang = self.environment.prefers_reduced_motion.then_some(self.environment.lang);
        let Some(animation) = self.move_lesson(&LessonProgress::replay_step) else { return };
        match stills_lang.and_then(|lang| animation.end_frames(lang)) {
            Some(stills) => {
                self.start_playback(PlaybackTarget::Transition(stills));
                self.advance_playback(0);
            }
            None => self.play_animation(animation),
        }
    }

    /// Pauses the current step at the sentence of the beat with this zero-based index.
    fn return_to_beat(&mut self, index: usize) {
        let Some(transition) =
            self.move_lesson(&move |lesson, session| lesson.return_to_beat(index, session))
        else {
            return;
        };
        let transition = self.plan_beats(&transition);
        let at_us = transition.sentence_start_us(index).unwrap_or(0);
        self.enter_beats(transition, at_us, false);
    }

    /// Returns whether the current step has begun, and is paused part-way.
    pub fn is_step_paused(&self) -> bool {
        let playback = &self.player.playback;
        // An embed waits at its start for the reader.
        let has_begun = playback.elapsed_us() > 0 || !self.environment.is_embedded;
        self.is_step_playing() && !playback.is_playing() && has_begun
    }

    /// Returns whether the current step is playing, or is paused part-way.
    pub(super) fn is_step_playing(&self) -> bool {
        self.lesson.state.active().is_some_and(LessonProgress::is_in_transition)
    }

    /// Returns whether beats are playing, in a step or in a clip.
    pub(super) fn are_beats_playing(&self) -> bool {
        self.is_in_beat_clip()
            || (self.is_step_playing() && self.lesson.state.active().is_some_and(LessonProgress::has_beats))
    }

    /// Pauses playing beats when an overlay opens, and resumes them when it closes.
    pub(super) fn cover_beats(&mut self, is_covered: bool) {
        let is_playing = self.player.playback.is_playing();
        let was_paused = std::mem::take(&mut self.lesson.is_paused_by_overlay);
        if self.are_beats_playing() && (is_playing || was_paused) {
            self.lesson.is_paused_by_overlay = is_covered;
            if is_playing == is_covered {
                self.player.playback.toggle_transition();
            }
        }
    }

    /// Skips to the playing step's next event or sentence, or else to its end. Returns whether that shows anything new.
    pub(super) fn hurry_step(&mut self) -> bool {
        self.player.playback.set_lang(self.environment.lang);
        let told = self.player.playback.told_beats();
        if self.player.playback.hurry() {
            self.advance_playback(0);
            if self.player.playback.told_beats() == told {
                self.announce_position(strings::ANNOUNCE_BEAT);
            }
            return true;
        }
        let has_shown_all = self.player.playback.has_shown_all();
        self.skip_animation();
        let Some(lesson) = self.lesson.state.active() else { return !has_shown_all };
        let has_goal = lesson.has_open_goal();
        if !has_shown_all && lesson.has_beats() && !has_goal && !lesson.is_question_open() {
            self.announce_position(strings::ANNOUNCE_STEP_END);
        }
        !has_shown_all || has_goal
    }

    /// Tells a screen reader where *Next* has led, when it changed only the picture.
    fn announce_position(&mut self, template: LocalizedText) {
        let Some(lesson) = self.lesson.state.active() else { return };
        let ((beat, count), lang) = (lesson.beat_position(), self.environment.lang);
        let beat = self.player.playback.beat().unwrap_or(beat);
        self.live_region.announce(fill!(
            template,
            lang,
            step = lesson.position() + 1,
            beat = beat + 1,
            count
        ));
    }

    /// Brings the lesson's sentences and the diagram's focus up to date with playback. Returns whether a beat has
    /// begun or a sentence has appeared.
    pub(super) fn follow_beats(&mut self) -> bool {
        let Some(lesson) = self.lesson.state.active() else { return false };
        self.run.handle.write(|session| lesson.update_focus(session));
        let (playback, shown) = (&self.player.playback, (lesson.beat_position().0, lesson.played_beats()));
        let new_beat = playback.beat().zip(playback.told_beats()).filter(|&now| now != shown);
        if let Some((beat, told)) = new_beat {
            self.lesson.state.lesson_mut().into_iter().for_each(|lesson| lesson.set_beat(beat, told));
        }
        new_beat.is_some()
    }

    /// Takes the cursor back if it has moved on from `previous` past a question that awaits its answer, since what
    /// happens next may be that answer. Returns whether it had.
    pub(super) fn stop_at_question(&mut self, previous: CursorPosition) -> bool {
        let limit =
            self.lesson.state.active().and_then(|lesson| lesson.overshoot(&self.run.read(), previous));
        if let Some(limit) = limit {
            self.run.edit(|session| session.go_to(limit, 0));
            self.on_cursor_moved(Some(strings::ANSWER_FIRST.get(self.environment.lang).to_owned().into()));
        }
        limit.is_some()
    }

    /// Looks up one of the lab's lessons, or a walkthrough of the variant's counterexample.
    fn find_lesson(&self, id: &str) -> Option<&'static LessonSource> {
        let session = self.run.read();
        let mut walkthroughs = counterexample_lessons::sources(session.variant()).iter().copied();
        session.lab().lesson(id).or_else(|| walkthroughs.find(|source| source.id == id))
    }

    /// Opens the lesson that the link carries or names, or else the one that is `requested` as `ID` or `ID/STEP`.
    pub(super) fn open_requested_lesson(&mut self, requested: Option<&str>) {
        let lang = self.environment.lang;
        let panels = self.run.read().panels().to_vec();
        let user_lesson = self.run.read().user_lesson().cloned();
        if let Some(text) = user_lesson {
            return self.load_user_lesson(text, progress::requested_lesson(&panels).map(|(_, step)| step));
        }
        if let Some((id, step)) = progress::requested_lesson(&panels)
            && let Some(source) = self.find_lesson(id)
        {
            return self.load_lesson(source, Some(step));
        }
        if let Some(param) = progress::find_link_token(&panels) {
            self.notice = Some(SessionEvent::FieldsDropped(vec![param.clone()]).message(lang).into());
        }
        let Some((id, step)) = requested.map(url::split_lesson_step) else { return };
        let run = self.run.read().spec_without_cursor();
        let Some(source) = self.find_lesson(id) else {
            let known: Vec<&str> = self.run.read().lab().lessons.iter().map(|source| source.id).collect();
            self.lesson.state =
                LessonState::Failed(unknown_name_message(strings::UNKNOWN_LESSON, id, &known, lang));
            return;
        };
        if self.clip.is_some() && !self.environment.is_lab_link && run != RunSpec::new(&run.lab, &run.variant)
        {
            self.notice = Some(strings::LESSON_HAS_OWN_RUN.fill(lang, &[("run", &run.to_string())]).into());
        }
        self.lesson.is_linked = true;
        self.load_lesson(source, step);
    }

    /// Returns the link `LAB/LESSON` or `LAB/LESSON/STEP`, if that leads to everything that the page shows.
    pub(super) fn short_lesson_link(&self) -> Option<String> {
        let session = self.run.read();
        let (id, step) = match &self.lesson.state {
            LessonState::Loading(source, Some(step)) if self.lesson.is_linked => (source.id, Some(*step)),
            LessonState::Open(lesson) if self.lesson.has_own_runs && lesson.is_as_scripted(&session) => {
                // Without a step, the lesson starts afresh.
                let is_fresh = lesson.position() == 0 && lesson.choices().is_empty() && !lesson.has_ended();
                (session.lab().lesson(&lesson.lesson().id)?.id, (!is_fresh).then_some(lesson.position() + 1))
            }
            _ => return None,
        };
        // One of the panels is the lesson.
        let has_more = session.panels().len() > 1
            || session.comparison().is_some()
            || !session.saved_branches().is_empty();
        if has_more || self.lesson.user_text.is_some() || self.environment.is_embedded {
            return None;
        }
        let link = format!("{}/{id}", session.lab().id);
        Some(match step {
            Some(step) => format!("{link}/{step}"),
            None => link,
        })
    }

    /// Plays a recorded lesson. Leaving it returns to the displayed run.
    pub(super) fn preview_lesson(&mut self, text: String) {
        self.lesson.recorded_run = Some(Box::new(self.run.read().fork()));
        self.load_user_lesson(text.into(), None);
    }

    /// Opens a lesson that is not built in, at its start or at the one-based `step`.
    fn load_user_lesson(&mut self, text: Arc<str>, step: Option<usize>) {
        self.lesson.state = LessonState::Loading(&USER_LESSON, step);
        self.lesson.available_text = Some((USER_LESSON.id, text.to_string()));
        self.lesson.user_text = Some(text);
    }

    /// Opens or closes the recorder, which takes the place of the lesson panel.
    pub(super) fn set_recording(&mut self, is_recording: bool) {
        if self.lesson.state != LessonState::About {
            self.leave_lesson();
        }
        self.run.edit(|session| session.set_custom_names(Vec::new()));
        (self.layout.is_recording, self.layout.overlay) = (is_recording, None);
        if is_recording && (self.layout.view_mode == ViewMode::Play || self.comparison.is_some()) {
            self.set_view_mode(ViewMode::Learn);
        }
    }

    /// Loads a lesson's source, which may be generated, compiled in or fetched from the site.
    fn load_lesson(&mut self, source: &'static LessonSource, step: Option<usize>) {
        (self.lesson.state, self.lesson.user_text) = (LessonState::Loading(source, step), None);
        self.leave_play_to_teach();
        self.layout.overlay.take_if(|it| *it == Overlay::About);
        let session = self.run.read();
        let generated = counterexample_lessons::lesson_text(session.lab(), session.variant(), source);
        match generated.or_else(|| Some(source.text.to_owned()).filter(|text| !text.is_empty())) {
            Some(text) => self.lesson.available_text = Some((source.id, text)),
            None => self.effects.push(Effect::FetchLesson(session.lab().id, source.id)),
        }
    }

    /// Starts or resumes a lesson once its source has loaded. An error carries the path that failed.
    pub(super) fn on_lesson_loaded(&mut self, id: &str, text: Result<String, String>) {
        let lang = self.environment.lang;
        // The user may have navigated away in the meantime.
        let (source, step) = match &self.lesson.state {
            LessonState::Loading(source, step) if source.id == id => (*source, *step),
            _ => return,
        };
        let result = match (text, step) {
            (Err(path), _) => Err(strings::LESSON_NOT_FETCHED.fill(lang, &[("path", &path)])),
            (Ok(text), _) if puzzle::is_puzzle(&text) => {
                self.player.stop();
                self.lesson.state = LessonState::Puzzle(source);
                let is_linked = std::mem::take(&mut self.lesson.is_linked);
                self.lesson.puzzle_source = Some((text, step.is_some() && !is_linked));
                Ok(())
            }
            (Ok(text), Some(step)) => self.resume_lesson(&text, step).map_err(|error| error.message(lang)),
            (Ok(text), None) => self.begin_lesson(&text).map_err(|error| error.message(lang)),
        };
        if let Err(message) = result {
            self.lesson.state = LessonState::Failed(message);
        }
    }

    fn begin_lesson(&mut self, text: &str) -> Result<(), LessonError> {
        let (session, lesson, animation) = LessonProgress::begin(self.run.read().lab(), text)?;
        if self.lesson.user_text.is_some() {
            // The current history entry carries the lesson, so going back to it would start it again.
            self.replace_run(session);
        } else if std::mem::take(&mut self.lesson.is_linked) {
            self.replace_run(session);
            self.effects.push(Effect::ReplaceUrl(HistoryEntry::new(&self.run.read())));
        } else {
            self.push_run(session);
        }
        self.lesson.has_own_runs = true;
        self.open_progress(lesson);
        self.play_animation(animation);
        Ok(())
    }

    fn resume_lesson(&mut self, text: &str, step: usize) -> Result<(), LessonError> {
        let state = self.run.read().page_state.clone();
        self.lesson.has_own_runs = std::mem::take(&mut self.lesson.is_linked);
        if self.lesson.has_own_runs {
            let (start, _) = Player::new(self.run.read().lab(), &Lesson::parse(text)?)?;
            self.replace_run(start);
        }
        let lesson = self.run.edit(|session| LessonProgress::resume(text, step, session))?;
        self.open_progress(lesson);
        self.hide_future();
        self.highlight_step_nodes();
        self.restore_answers(&state)
    }

    fn open_progress(&mut self, progress: LessonProgress) {
        self.lesson.state = LessonState::Open(Rc::new(progress));
    }

    fn navigate_lesson(&mut self, navigate: &Navigation) {
        if let Some(animation) = self.move_lesson(navigate) {
            self.play_animation(animation);
        }
    }

    /// Moves the open lesson and returns the transition to play. If that fails, the panel shows why.
    fn move_lesson(&mut self, navigate: &Navigation) -> Option<CursorTransition> {
        let lesson = self.lesson.state.lesson_mut()?;
        let run_start = |lesson: &LessonProgress| lesson.lesson().run_start(lesson.position());
        let before = run_start(lesson);
        let result = self.run.edit(|session| navigate(lesson, session));
        if run_start(lesson) != before {
            self.reset_for_run();
        }
        match &result {
            Ok(_) => self.notice = None,
            Err(error) => self.lesson.state = LessonState::Failed(error.message(self.environment.lang)),
        }
        result.ok()
    }

    /// Ends the lesson and, if no task was skipped, records it as completed.
    fn end_lesson(&mut self) {
        if self.lesson.recorded_run.is_some() {
            return self.leave_lesson();
        }
        if self.lesson.state.lesson().is_some_and(LessonProgress::is_solved) {
            self.record_completion();
        }
        self.show_recap();
    }

    pub(super) fn show_recap(&mut self) {
        let Some(lesson) = self.lesson.state.lesson_mut() else { return };
        lesson.end();
        self.run.edit(|session| session.set_focus(Focus::default()));
        self.selection.lesson_nodes.clear();
        self.run.edit(Session::play_initial_span);
    }

    /// Records the open lesson as completed, if it is one of the lab's own.
    pub(super) fn record_completion(&mut self) {
        let Some(lesson) = self.lesson.state.lesson().filter(|_| self.lesson.user_text.is_none()) else {
            return;
        };
        let lab = self.run.read().lab();
        let source = lab.lessons.iter().find(|source| source.id == lesson.lesson().id);
        self.effects.extend(source.map(|source| Effect::StoreCompletedLesson(lab, source.id)));
    }

    fn leave_lesson(&mut self) {
        self.run.edit(|session| session.set_focus(Focus::default()));
        match std::mem::take(&mut self.lesson).recorded_run {
            Some(recorded) => self.replace_run(*recorded),
            None => {
                self.selection.lesson_nodes.clear();
                self.run.edit(Session::play_initial_span);
            }
        }
    }

    /// Shows a lesson step's task and highlighted nodes once the run has reached it.
    pub(super) fn on_lesson_step_reached(&mut self) {
        if let Some(lesson) = self.lesson.state.lesson_mut().filter(|lesson| lesson.is_in_transition()) {
            lesson.finish_transition();
            self.highlight_step_nodes();
        }
    }

    /// Outlines the step's nodes and selects the first without opening its popover.
    pub(super) fn highlight_step_nodes(&mut self) {
        let selection = &mut self.selection;
        selection.in_picture.clear();
        if !selection.shows_popover {
            selection.item = Selection::Nothing;
        }
        selection.lesson_nodes =
            self.lesson.state.lesson().map(LessonProgress::highlighted_nodes).unwrap_or_default();
        if let Some(&node) = selection.lesson_nodes.first() {
            selection.select(Selection::Node(node), false);
        }
    }

    /// Discards the steps simulated past the cursor on opening, so that they do not spoil the lesson.
    pub(super) fn hide_future(&self) {
        let is_in_lesson = matches!(self.lesson.state, LessonState::Loading(..) | LessonState::Open(_));
        if is_in_lesson && !self.run.read().is_loading() {
            self.run.handle.write(Session::discard_future);
        }
    }
}
