//! A figure: *Play* with only its author's controls, which moves only while it has something to show.
//!
//! After a move, playback runs until the narrator's *story* of it has been told, and a little longer. It then comes to rest. A
//! *stop* is a position at which there is a new sentence or a planned move.
//!
//! Of two runs side by side, the second is independent and shares only the clock. A button makes its own moves in each,
//! and gestures and settings are repeated in it.

mod press;
mod saved_state;
mod second_run;

use std::any::Any;
use std::rc::Rc;

use faultscope_framework::render::diagram::observer_code;
use faultscope_framework::run::move_log::MoveKind;
use faultscope_framework::run::playback::TickOutcome;
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::fill;
use faultscope_lab::interaction::Interaction;
use faultscope_lesson::block::{Figure, ShownControl};
use faultscope_lesson::narrator::{NarratedRun, Refusal, Remark, reopen};

use self::press::PendingPress;
use self::saved_state::FirstFrame;
use self::second_run::SecondRun;
use super::{narration, pacing};
use crate::activity::{Activity, Event, FrameUse, PanelChange};
use crate::figure::{FigurePress, FigureView};
use crate::handlers::editing::{self, Edit};
use crate::handlers::intents;
use crate::input::Input;
use crate::intent::Intent;
use crate::narrator::{FIGURE_NARRATOR, Narrator};
use crate::state::SharedState;
use crate::state::embed::MAX_SEEK_STEPS;
use crate::strings;

/// The least real time for which playback goes on after the last sentence, in microseconds.
const MIN_FINAL_PLAYBACK_US: u64 = 2_000_000;
/// The most real time for which it then waits for messages in flight and forced writes, in microseconds.
const MAX_FINAL_PLAYBACK_US: u64 = 8_000_000;

/// A figure in use.
pub(crate) struct LiveFigure {
    figure: Rc<Figure>,
    progress: MoveProgress,
    second: SecondRun,
    view: FigureView,
    first_frame: Option<FirstFrame>,
    pending: Option<PendingPress>,
}

/// How long the reader's latest move has been shown.
#[derive(Default)]
struct MoveProgress {
    /// The real time since the narrator has had nothing left to say, in microseconds. It decides when playback stops.
    silence_us: u64,
    /// The real time for which the current sentences have been shown, in microseconds. It decides whether they
    /// have been read.
    sentence_us: u64,
    /// Whether the latest event is still shown, since the situation would otherwise replace it unread.
    keeps_event: bool,
    /// Whether the reader has started playback at rest, which then goes on until they pause.
    keeps_playing: bool,
}

impl Activity for LiveFigure {
    fn on_intent(&mut self, state: &mut SharedState, intent: Intent) {
        if let Some(&FigurePress(index)) = intent.activity_request() {
            return self.press(state, index);
        }
        match &intent {
            Intent::Restart => return self.reset(state),
            Intent::AdjustSetting(key, value) => return self.adjust_setting(state, key, value),
            Intent::Interact { interaction: Interaction::Insert(added), .. } => {
                self.edit_second_run(state, &|second| {
                    second.rewrite(second.actions_with(added)).map(|()| Some(MoveKind::Reschedule))
                });
            }
            Intent::Interact { interaction: Interaction::Act(actions), .. } => {
                if let Some(reason) = self.figure.unnamed_join(actions, state.environment.lang) {
                    return self.refuse(state, reason);
                }
            }
            // A press may have made different numbers of moves in two runs.
            Intent::Undo | Intent::Redo if state.comparison.is_some() => return,
            Intent::TogglePlay => self.progress.keeps_playing = self.has_said_all(state),
            Intent::Press(index) if self.figure.script.plain_press(&state.run.read(), *index).is_none() => {
                let real_us = state.input_time_us();
                return state.moves.narrated.refuse_press(*index, real_us);
            }
            _ => {}
        }
        intents::handle(self, state, intent);
    }

    fn on_input(&mut self, state: &mut SharedState, input: &Input) -> bool {
        if matches!(input, Input::ResumePress) {
            self.resume_press(state);
        }
        false
    }

    fn refuse(&mut self, state: &mut SharedState, reason: String) {
        narration::refuse(state, reason);
    }

    fn on_event(&mut self, state: &mut SharedState, event: Event<'_>) {
        narration::on_event(state, event);
        match event {
            Event::Edited(_) => {
                self.progress = MoveProgress::default();
                self.second.narrated.cancel_press();
            }
            Event::ViewLinked(view) => self.resume_saved_press(state, view),
            Event::Played(real_us, outcome) if outcome != TickOutcome::Idle => self.on_frame(state, real_us),
            _ => {}
        }
    }

    fn begin_frame(&mut self, state: &mut SharedState, _: u64) -> FrameUse {
        if self.pending.is_some() || (self.has_work(state) && state.player.is_continuous()) {
            return FrameUse::Wait;
        }
        pacing::plan_passage(state, self.second.stop);
        while pacing::skip_empty_passage(state) {
            pacing::plan_passage(state, self.second.stop);
        }
        FrameUse::Playback
    }

    fn pending_press(&self) -> Option<usize> {
        self.pending.as_ref().map(|pending| pending.control.index)
    }

    fn has_work(&self, state: &SharedState) -> bool {
        match &self.pending {
            Some(pending) => !pending.plan.is_done(),
            None => self.narrations(state).any(NarratedRun::is_forecasting),
        }
    }

    fn work(&mut self, state: &mut SharedState) {
        if let Some(pending) = &mut self.pending {
            pending.plan.run_slice();
        } else if state.moves.narrated.is_forecasting() {
            state.moves.narrated.forecast_slice();
        } else {
            self.second.narrated.forecast_slice();
        }
    }

    fn update(&mut self, state: &mut SharedState, is_frame: bool) -> PanelChange {
        state.moves.narrated.hold_event(self.progress.keeps_event);
        let has_new_remark = narration::update(state, is_frame);
        let other_sentence = self.narrate_second_run(state, is_frame);
        // What the observer sees can change without a new remark.
        let is_covered = state.run.read().perspective().seen_by.is_some();
        let has_new_sentence = has_new_remark || is_covered || self.view.other_sentence != other_sentence;
        let is_stale = has_new_sentence || !is_frame || state.run.is_edited;
        let has_new_view = is_stale && self.update_view(state, other_sentence);
        PanelChange::text_if(has_new_remark || has_new_view)
    }

    fn saved_state(&self, state: &SharedState) -> Option<String> {
        self.save(state)
    }

    fn panel(&self) -> Option<&dyn Any> {
        Some(&self.view)
    }
}

impl LiveFigure {
    /// Turns an embed into a figure, at rest in its first frame or as a saved state has it.
    pub(crate) fn new(state: &mut SharedState, figure: Rc<Figure>, saved_state: Option<&str>) -> Self {
        state.is_figure = true;
        state.narrator_code = Some(&FIGURE_NARRATOR);
        state.set_narrator(Narrator::with_script(figure.script.clone()));
        let mut live = Self {
            figure,
            progress: MoveProgress::default(),
            second: SecondRun::default(),
            view: FigureView::default(),
            first_frame: None,
            pending: None,
        };
        live.reset(state);
        if let Some(text) = saved_state {
            live.restore(state, text);
        }
        live
    }

    fn reset(&mut self, state: &mut SharedState) {
        state.replace_run(self.figure.start.fork());
        self.progress = MoveProgress::default();
        state.notice = None;
        state.layout.overlay = None;
        if let Err(error) = self.open_second_run(state) {
            state.moves.narrated.set_refusal(Some(Refusal::Earlier(error.message(state.environment.lang))));
        }
        state.player.is_idle = true;
        self.first_frame = Some(FirstFrame::of(state));
    }

    /// Returns the narration of each run.
    fn narrations<'a>(&'a self, state: &'a SharedState) -> impl Iterator<Item = &'a NarratedRun> {
        [&state.moves.narrated, &self.second.narrated].into_iter()
    }

    fn adjust_setting(&mut self, state: &mut SharedState, key: &'static str, value: &str) {
        editing::edit(self, state, Edit::Setting(key, value));
        // A notice would cover the picture.
        if let Some(rejection) = state.notice.take() {
            return self.refuse(state, rejection.message().to_owned());
        }
        let now_us = state.run.read().now_us();
        self.edit_second_run(state, &|second| {
            second.advance(now_us, MAX_SEEK_STEPS);
            let change = MoveKind::change(key, second);
            let perspective = second.perspective();
            *second = reopen::with_setting(second, key, value)?.retargeted(second)?.session;
            second.set_perspective(perspective);
            second.advance(now_us, MAX_SEEK_STEPS);
            Ok(Some(change))
        });
    }

    fn shown_controls(&self, state: &SharedState) -> Vec<ShownControl> {
        let second = state.comparison.as_ref().map(|comparison| comparison.handle.read());
        let mut controls = self.figure.controls(&state.run.read(), second.as_deref(), state.environment.lang);
        for control in &mut controls {
            control.is_waiting = self.pending_press() == Some(control.index)
                || self.narrations(state).any(|run| run.waiting_button() == Some(control.index));
        }
        controls
    }

    fn has_said_all(&self, state: &SharedState) -> bool {
        state.moves.narrated.telling().is_finished && self.second.stop.is_none() && !self.has_work(state)
    }

    /// Makes the moves that are due after a frame of `real_us`, or else brings the figure to rest.
    fn on_frame(&mut self, state: &mut SharedState, real_us: u64) {
        let has_said_all = self.has_said_all(state);
        let has_traffic = state.narrator_view().traffic.as_ref().is_some_and(|traffic| traffic.is_on);
        let now_us = state.run.read().now_us();
        self.make_planned_moves(state, now_us);
        self.age_sentence(state, real_us, has_said_all);
        self.rest_or_play_on(state, has_traffic);
    }

    /// Counts the time for which the sentence has been shown, and decides whether it must stay.
    fn age_sentence(&mut self, state: &mut SharedState, real_us: u64, has_said_all: bool) {
        let progress = &mut self.progress;
        progress.silence_us = if has_said_all { progress.silence_us + real_us } else { 0 };
        progress.sentence_us += real_us;
        let is_unread = progress.sentence_us.max(progress.silence_us) < MIN_FINAL_PLAYBACK_US;
        let keeps_event = !has_said_all || (progress.keeps_event && is_unread);
        // This makes the view update. Even at rest, an outcome may come after the narrator's last sentence.
        if keeps_event != progress.keeps_event || state.player.is_idle {
            state.run.is_edited = true;
        }
        progress.keeps_event = keeps_event;
    }

    /// Stops playback some time after the last sentence. That takes longer while messages are still being sent.
    fn rest_or_play_on(&self, state: &mut SharedState, has_traffic: bool) {
        let progress = &self.progress;
        let is_quiet = !has_traffic
            && has_nothing_to_send(&state.run.read())
            && state.comparison.iter().all(|comparison| has_nothing_to_send(&comparison.handle.read()));
        let final_us = if is_quiet { MIN_FINAL_PLAYBACK_US } else { MAX_FINAL_PLAYBACK_US };
        if progress.silence_us < final_us {
            // The main run may have no events left.
            if state.player.is_idle && (progress.keeps_event || !is_quiet) {
                state.play();
            }
        } else if !progress.keeps_playing && state.player.is_continuous() {
            state.player.stop();
            state.player.is_idle = true;
            state.run.is_edited = true;
        }
    }

    /// Brings the view to the cursor, and returns whether it has changed.
    fn update_view(&mut self, state: &SharedState, other_sentence: Option<String>) -> bool {
        // A new setting or variant replaces the session, and with it the focus.
        for run in state.comparison.iter().map(|comparison| &comparison.handle).chain([&state.run.handle]) {
            let focus = self.figure.focus(&run.read());
            if focus != *run.read().focus() {
                run.write(|session| session.set_focus(focus));
            }
        }
        let (sentence, other_sentence) = match covered_sentence(state) {
            Some(sentence) => (sentence, other_sentence.map(|_| String::new())),
            None => (sentence_of(&state.moves.narrated), other_sentence),
        };
        let view = FigureView { controls: self.shown_controls(state), sentence, other_sentence };
        if view.sentence != self.view.sentence || view.other_sentence != self.view.other_sentence {
            self.progress.sentence_us = 0;
        }
        let has_changed = view != self.view;
        self.view = view;
        has_changed
    }
}

fn sentence_of(narrated: &NarratedRun) -> String {
    narrated.telling().sentence.as_ref().map(Remark::text).unwrap_or_default()
}

/// Returns the sentence while only one node's knowledge is shown. Two runs are compared only while they stand still, because that
/// replays both.
fn covered_sentence(state: &SharedState) -> Option<String> {
    let session = state.run.read();
    let node = session.perspective().seen_by?;
    let second = state.comparison.as_ref().filter(|_| !state.player.is_continuous());
    let text = match second.zip(observer_code()) {
        Some((second, code))
            if (code.first_differing_input_us)(&session, &second.handle.read(), node).is_some() =>
        {
            strings::SEEN_BY_DIFFERENT
        }
        Some(_) => strings::SEEN_BY_SAME,
        None => strings::SEEN_BY_SENTENCE,
    };
    Some(fill!(text, session.wording(state.environment.lang), node))
}

/// Returns whether no message is in flight, or held back by a forced write.
fn has_nothing_to_send(session: &Session) -> bool {
    let world = session.world();
    world.messages_in_flight().next().is_none()
        && world.nodes().all(|node| node.pending_writes().all(|write| !write.force))
}
