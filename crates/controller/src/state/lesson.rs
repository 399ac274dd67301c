//! Which lesson or puzzle is open. The layout and the link depend on that in every activity.
//!
//! A lesson consists of steps, and a step may consist of *beats*: single sentences, each with the event that it describes.

use std::sync::Arc;

use faultscope_framework::run::focus::Focus;
use faultscope_framework::run::perspective::Perspective;
use faultscope_framework::run::session::{CursorPosition, Session, SessionEvent};
use faultscope_framework::run::view::View;
use faultscope_lab::LessonSource;
use faultscope_lab::i18n::unknown_name_message;
use faultscope_lesson::lesson::progress::LessonProgress;
use faultscope_lesson::lesson::{counterexample_lessons, progress};
use faultscope_sim::RunSpec;

use super::SharedState;
use crate::intent::{Overlay, Selection};
use crate::lesson::LessonState;
use crate::view_mode::ViewMode;
use crate::{strings, url};

/// A placeholder source for a user's lesson while it loads.
static USER_LESSON: LessonSource = LessonSource { id: "", title: strings::LESSON, is_core: false, text: "" };

/// The lesson on the page, and where it came from.
#[derive(Default)]
pub(crate) struct CurrentLesson {
    pub(crate) state: LessonState,
    /// The text of the lesson, unless it is built in.
    pub(crate) user_text: Option<Arc<str>>,
    /// The run being recorded, while its lesson is previewed.
    pub(crate) recorded_run: Option<Box<Session>>,
    /// Whether the text of the lesson that is loading has yet to be requested.
    pub(crate) needs_text: bool,
    /// The id and text of the lesson that is loading, if it needs no fetching.
    pub(crate) available_text: Option<(&'static str, String)>,
    /// The file of a puzzle that waits for its code, and whether the displayed run has its moves.
    pub(crate) puzzle_source: Option<(String, bool)>,
    /// Whether the lesson that is loading was requested by a link, which already has a history entry.
    pub(crate) is_linked: bool,
    /// Whether the lesson plays its own runs, instead of one from a link, which may have a student's seed.
    pub(crate) has_own_runs: bool,
    /// Where the attempt at the step's exercise [has stopped](faultscope_lesson::exercise::attempt::Attempt::linked_stop).
    pub(crate) exercise_stop: Option<[u64; 3]>,
    /// Whether an overlay has paused the step's beats.
    is_paused_by_overlay: bool,
    /// Whether the address holds the moment of a step that is playing, because the user may be about to copy it.
    pub(crate) links_playing_step: bool,
    /// Whether an embed shows only the current step's exercise.
    pub(crate) is_only_exercise: bool,
}

impl SharedState {
    /// Returns whether a puzzle is open.
    pub const fn has_puzzle(&self) -> bool {
        matches!(self.lesson.state, LessonState::Puzzle(_))
    }

    /// Returns whether a puzzle waits for its code. The displayed run is then not yet its own.
    pub const fn is_puzzle_loading(&self) -> bool {
        self.has_puzzle() && self.lesson.puzzle_source.is_some()
    }

    /// Returns whether a puzzle is open, or its file is on its way.
    pub fn expects_puzzle(&self) -> bool {
        let LessonState::Loading(source, _) = self.lesson.state else { return self.has_puzzle() };
        self.run.read().lab().puzzle(source.id).is_some()
    }

    /// Starts to load the lab's lesson or puzzle with this id, if there is one.
    pub(crate) fn open_lesson(&mut self, id: &str) {
        self.notice = None;
        if let Some(source) = self.find_lesson(id) {
            self.load_lesson(source, None);
        }
    }

    /// Starts to load a built-in lesson, to open at its start or at the one-based `step`.
    fn load_lesson(&mut self, source: &'static LessonSource, step: Option<usize>) {
        self.lesson.state = LessonState::Loading(source, step);
        self.lesson.user_text = None;
        self.lesson.exercise_stop = None;
        self.lesson.needs_text = true;
        self.leave_play_to_teach();
        if self.layout.overlay == Some(Overlay::About) {
            self.layout.overlay = None;
        }
    }

    /// Returns whether the current step has begun, and is paused part-way.
    pub fn is_step_paused(&self) -> bool {
        let playback = &self.player.playback;
        // An embed waits at its start for the reader.
        let has_begun = playback.elapsed_us() > 0 || !self.environment.is_embedded;
        self.is_step_playing() && !playback.is_playing() && has_begun
    }

    /// Returns whether the current step is playing, or is paused part-way.
    pub(crate) fn is_step_playing(&self) -> bool {
        self.lesson.state.active().is_some_and(LessonProgress::is_in_transition)
    }

    /// Returns whether beats are playing, in a step or in a clip.
    pub(crate) fn are_beats_playing(&self) -> bool {
        self.is_in_beat_clip()
            || (self.is_step_playing() && self.lesson.state.active().is_some_and(LessonProgress::has_beats))
    }

    /// Pauses playing beats when an overlay opens, and resumes them when it closes.
    pub(crate) fn cover_beats(&mut self, is_covered: bool) {
        let is_playing = self.player.playback.is_playing();
        let was_paused = std::mem::take(&mut self.lesson.is_paused_by_overlay);
        if self.are_beats_playing() && (is_playing || was_paused) {
            self.lesson.is_paused_by_overlay = is_covered;
            if is_playing == is_covered {
                self.player.playback.toggle_transition();
            }
        }
    }

    /// Takes the cursor back if it has moved on from `previous` past a question that awaits its answer, since what
    /// happens next may be that answer. Returns whether it had.
    pub(crate) fn stop_at_question(&mut self, previous: CursorPosition) -> bool {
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

    /// Implements [`Self::open_requested_lesson`].
    pub(super) fn load_requested_lesson(&mut self, requested: Option<&str>) {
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
        let Some((id, step, view)) = requested.map(url::split_lesson_step) else { return };
        let run = self.run.read().spec_without_cursor();
        let Some(source) = self.find_lesson(id) else {
            let lab = self.run.read().lab();
            let known: Vec<&str> = lab.lessons.iter().chain(lab.puzzles).map(|source| source.id).collect();
            self.lesson.state =
                LessonState::Failed(unknown_name_message(strings::UNKNOWN_LESSON, id, &known, lang));
            return;
        };
        if self.clip.is_some() && !self.environment.is_lab_link && run != RunSpec::new(&run.lab, &run.variant)
        {
            self.notice = Some(strings::LESSON_HAS_OWN_RUN.fill(lang, &[("run", &run.to_string())]).into());
        }
        self.lesson.is_linked = true;
        self.linked_view = Some(view);
        self.load_lesson(source, step);
    }

    /// Returns the link `LAB/LESSON`, `LAB/LESSON/STEP` or `LAB/LESSON/STEP/VIEW`, if that leads to everything that the page
    /// shows.
    pub(crate) fn short_lesson_link(&self, view: &View) -> Option<String> {
        let session = self.run.read();
        let (id, step) = match &self.lesson.state {
            LessonState::Loading(source, step) if self.lesson.is_linked => (source.id, *step),
            // Until the puzzle's code has loaded, the displayed run is not its own.
            LessonState::Puzzle(source) if matches!(self.lesson.puzzle_source, Some((_, false))) => {
                (source.id, None)
            }
            LessonState::Open(lesson) if self.lesson.has_own_runs && lesson.is_as_scripted(&session) => {
                // Without a step, the lesson starts afresh.
                let is_playing = self.player.playback.transition().is_some();
                let is_fresh = lesson.position() == 0 && view.is_empty() && is_playing;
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
            Some(step) if view.is_empty() => format!("{link}/{step}"),
            Some(step) => format!("{link}/{step}/{}", view.words().join(".")),
            None => link,
        })
    }

    /// Plays a recorded lesson. Leaving it returns to the displayed run.
    pub(crate) fn preview_lesson(&mut self, text: String) {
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
    pub(crate) fn set_recording(&mut self, is_recording: bool) {
        if self.lesson.state != LessonState::About {
            self.leave_lesson();
        }
        self.run.edit(|session| session.set_custom_names(Vec::new()));
        self.layout.is_recording = is_recording;
        self.layout.overlay = None;
        if is_recording && (self.layout.view_mode == ViewMode::Play || self.comparison.is_some()) {
            self.set_view_mode(ViewMode::Learn);
        }
    }

    /// Closes the lesson or puzzle, and keeps its run unless it was the preview of a recording.
    pub(crate) fn leave_lesson(&mut self) {
        self.run.edit(|session| session.set_focus(Focus::default()));
        self.set_perspective(Perspective::default());
        match std::mem::take(&mut self.lesson).recorded_run {
            Some(recorded) => self.replace_run(*recorded),
            None => {
                self.selection.lesson_nodes.clear();
                self.run.edit(Session::play_initial_span);
            }
        }
    }

    /// Outlines the step's nodes and selects the first without opening its popover.
    pub(crate) fn highlight_step_nodes(&mut self) {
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
    pub(crate) fn hide_future(&self) {
        let is_in_lesson = matches!(self.lesson.state, LessonState::Loading(..) | LessonState::Open(_));
        if is_in_lesson && !self.run.read().is_loading() {
            self.run.handle.write(Session::discard_future);
        }
    }
}
