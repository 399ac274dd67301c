//! Dispatches intents, and handles those that move the cursor or change the view.

use faultscope_framework::run::playback::PlaybackTarget;
use faultscope_framework::run::session::Session;
use faultscope_lesson::lesson::progress::LessonProgress;

use super::Controller;
use crate::effect::Effect;
use crate::highlight::ResolvedHighlight;
use crate::intent::{Intent, LessonIntent};
use crate::notice::Notice;
use crate::puzzle::PuzzleIntent;
use crate::{reopen, speed, strings};

impl Controller {
    /// Applies an intent to the run or the page.
    pub(super) fn on_intent(&mut self, intent: Intent) {
        let lang = self.environment.lang;
        let is_handled =
            self.figure.as_ref().map(|it| it.on_intent).is_some_and(|handle| handle(self, &intent))
                || self.is_step_by_step() && (self.puzzle_code.on_intent)(self, &intent);
        if is_handled || self.refuses(&intent) || self.interrupt_animation(&intent) {
            return;
        }
        match intent {
            Intent::TogglePlay if self.player.playback.is_playing() => self.pause(),
            Intent::TogglePlay
                if self.lesson.state.active().is_some_and(|lesson| !lesson.has_open_goal()) =>
            {
                (self.lesson_code.on_lesson_intent)(self, LessonIntent::Next);
            }
            Intent::TogglePlay if (self.exercise_code.let_time_pass)(self) => {}
            Intent::TogglePlay => {
                self.rewind_ended_clip();
                self.play();
            }
            Intent::Play if self.lesson.state.active().is_some() => {}
            Intent::Play => self.play(),
            Intent::Pause => self.pause(),
            Intent::StepForward => {
                let has_stepped = self.run.edit(Session::step_forward);
                let notice = (!has_stepped).then(|| Notice::run_ended(lang, &self.run.read()));
                self.on_cursor_moved(notice);
            }
            Intent::StepBack => {
                self.run.edit(Session::step_back);
                self.on_cursor_moved(None);
            }
            Intent::SeekStep(step) => {
                self.run.edit(|session| session.seek_step(step));
                self.on_cursor_moved(None);
            }
            Intent::SeekTime(at_us) => {
                self.player.playback.set_target(PlaybackTarget::Time(at_us));
                self.advance_playback(0);
            }
            Intent::SeekClip(at_us) if self.beat_clip.is_some() => self.seek_beats(at_us, false),
            Intent::SeekClip(at_us) => self.on_intent(Intent::SeekTime(at_us)),
            Intent::RunTo(stop) => self.run_to(stop),
            Intent::RewindTo(stop) => {
                let was_found = self.run.edit(|session| session.run_back(stop));
                self.on_cursor_moved(
                    (!was_found).then(|| strings::NOTHING_BEFORE.get(lang).to_owned().into()),
                );
            }
            Intent::RunUntil(condition) => self.run_until(condition),
            Intent::Speed(speed) => {
                (self.player.speed, self.player.is_speed_chosen) = (speed::clamp(speed), true);
            }
            Intent::AutomaticSpeed => {
                (self.player.speed, self.player.is_speed_chosen) = (speed::DEFAULT_SPEED, false);
            }

            Intent::Act(action) => self.apply_actions(&[action], None),
            Intent::ActAndPlay(actions) => self.act_and_play(&actions, None),
            Intent::Press(index) => self.press(index),
            Intent::RetryWith(action) => (self.lesson_code.retry_with)(self, action),
            Intent::Interact { interaction, keeps_selection } => self.interact(interaction, keeps_selection),
            Intent::PauseAndSelect(selection) => {
                let was_running = self.player.is_continuous() || self.player.is_idle;
                self.on_intent(Intent::Pause);
                (self.player.is_idle, self.player.is_held) = (was_running, true);
                (self.selection.in_picture, self.selection.is_carried) = (selection, true);
            }
            Intent::CancelDrag => {
                self.selection.in_picture.clear();
                self.refuse_gesture(strings::DRAG_MISSED.get(lang).to_owned());
            }
            Intent::ReplaceActions(actions) => self.replace_actions(actions),
            Intent::RandomFaults(actions) => self.inject_random_faults(actions),
            Intent::Branch(intent) => self.on_branch_intent(&intent),
            Intent::Undo => self.undo(),
            Intent::Redo => self.redo(),
            Intent::StartOver => {
                self.replace_actions(Vec::new());
                self.reset_moves();
                self.run.edit(|session| session.seek_step(session.boot_steps()));
                self.on_cursor_moved(None);
            }
            Intent::Restart if self.shows_play_panel() => self.start_again(),
            Intent::Restart => self.restart_embed(),

            Intent::Variant(id) => self.switch_variant(id),
            Intent::Setting(key, value) => {
                let reopened = reopen::with_setting(&self.run.read(), key, &value);
                self.reopen(reopened, Some(key));
            }
            Intent::Seed(seed) => {
                let reopened = reopen::with_seed(&self.run.read(), seed);
                self.reopen(reopened, None);
            }
            Intent::AdjustSetting(key, value) => self.adjust_setting(key, &value),
            Intent::OpenAndPlay(text) => self.open_and_play(&text),
            Intent::ShowRunAt(text, step) => self.show_spec(&text, step),
            Intent::RunProgram(code) => self.run_program(code),
            Intent::Compare(versus) => {
                (self.layout.overlay, self.notice) = (None, None);
                self.run.edit(|session| session.set_comparison(versus));
                self.open_comparison();
            }

            Intent::Lesson(intent) => (self.lesson_code.on_lesson_intent)(self, intent),
            Intent::Record(is_recording) => self.set_recording(is_recording),
            Intent::NodeNames(names) => self.run.edit(|session| session.set_custom_names(names)),
            Intent::PreviewLesson(text) => self.preview_lesson(text),

            Intent::Select(item) => self.selection.select(item, true),
            Intent::SelectWithoutPopover(item) => self.selection.select(item, false),
            Intent::Tool(tool) => self.selection.tool = tool,
            Intent::Highlight(highlight) if highlight == self.selection.highlight => {}
            Intent::Highlight(highlight) => {
                self.selection.highlight = highlight;
                self.effects.push(Effect::HighlightSpacetime(ResolvedHighlight::resolve(
                    highlight,
                    &self.run.read(),
                )));
            }
            Intent::MarkSteps(steps) => {
                self.effects.push(Effect::MarkSteps(steps, Box::new(self.run.read().spec_without_cursor())));
            }

            Intent::SetViewMode(view_mode) => self.set_view_mode(view_mode),
            Intent::ShowMoreControls(is_open) => self.layout.shows_more_controls = is_open,
            Intent::Overlay(overlay) => {
                if overlay.is_some() {
                    // The overlay may have been opened from the notice.
                    self.notice = None;
                }
                self.layout.overlay = overlay;
                self.cover_beats(overlay.is_some());
            }
            Intent::Tab(tab) => self.open_tab(tab),
            Intent::TogglePane(pane) => self.effects.push(Effect::TogglePane(pane)),
            Intent::ViewChanged => self.run.is_edited = true,
            Intent::Puzzle(PuzzleIntent::StepByStep(is_on)) => self.set_step_by_step(is_on),
            Intent::PanelLoaded | Intent::PressInFigure(_) | Intent::Puzzle(_) => {}
            Intent::Notify(text) => self.notice = Some(text.into()),
            Intent::Title(_)
            | Intent::Open(_)
            | Intent::OpenBinary(_)
            | Intent::History(_)
            | Intent::Lang(_)
            | Intent::Theme(_) => {
                self.effects.push(Effect::Forward(intent));
            }
        }
    }

    /// Pauses, stops or skips the current animation, as the intent requires. Returns whether that is all that
    /// the intent does.
    fn interrupt_animation(&mut self, intent: &Intent) -> bool {
        match intent {
            // These lead to other intents, which decide.
            Intent::Interact { .. } | Intent::PauseAndSelect(_) | Intent::SeekClip(_) => false,
            // These do not affect the run.
            Intent::PanelLoaded
            | Intent::Notify(_)
            | Intent::Title(_)
            | Intent::MarkSteps(_)
            | Intent::NodeNames(_)
            | Intent::Lang(_)
            | Intent::Theme(_)
            | Intent::Highlight(_)
            | Intent::SetViewMode(_)
            | Intent::ShowMoreControls(_)
            | Intent::AutomaticSpeed
            | Intent::Lesson(LessonIntent::ShowHint)
            | Intent::Speed(_) => false,
            Intent::TogglePlay if self.have_beats_ended() => {
                self.seek_beats(0, true);
                true
            }
            Intent::TogglePlay if self.is_in_beat_clip() => self.player.playback.toggle_transition(),
            _ if self.is_playing_effects() => self.interrupt_effects(intent),
            Intent::Lesson(LessonIntent::Next) if self.is_step_playing() => self.hurry_step(),
            // Looking at something must not cost the reader the rest of the step.
            Intent::Select(_)
            | Intent::SelectWithoutPopover(_)
            | Intent::Tool(_)
            | Intent::Overlay(_)
            | Intent::Tab(_)
            | Intent::TogglePane(_)
            | Intent::ViewChanged
            | Intent::Lesson(LessonIntent::Back)
                if self.are_beats_playing() =>
            {
                false
            }
            Intent::Pause if self.are_beats_playing() => {
                if self.player.playback.is_playing() {
                    self.player.playback.toggle_transition();
                }
                true
            }
            Intent::TogglePlay
                if self.lesson.state.active().is_some() && self.player.playback.toggle_transition() =>
            {
                true
            }
            // An action applies at the displayed time, unless that is before the start of an exercise.
            Intent::Act(_) | Intent::ActAndPlay(_) | Intent::Press(_)
                if !self.lesson.state.active().is_some_and(LessonProgress::has_open_goal) =>
            {
                self.stop_animation();
                false
            }
            _ => self.skip_animation() && matches!(intent, Intent::TogglePlay | Intent::Pause),
        }
    }
}
