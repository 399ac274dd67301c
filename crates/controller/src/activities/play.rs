//! *Play*: starts its quiet run, makes the moves of a press, and keeps the narrator and playback in step.
//!
//! The user makes *moves*, such as crashing a server. After each, the run is simulated ahead to make a *story*: the events that the
//! narrator will tell, up to the result. A *stop* is a position at which it has something new to say. Moves that follow each other
//! too quickly for their results to be read are a *burst*.

mod pacing;
mod press;

use faultscope_catalogue::places::Place;
use faultscope_framework::run::focus::Focus;
use faultscope_framework::run::move_log::MoveKind;
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::Lang;
use faultscope_lab::interaction::Interaction;
use faultscope_lesson::language::sentence::reading_us;
use faultscope_lesson::narrator::RemarkKind;
use faultscope_sim::RunSpec;

use self::pacing::MIN_SHARE_US;
use self::press::Press;
use crate::activity::{Activity, Event, FrameUse, PanelChange};
use crate::effect::Effect;
use crate::handlers::editing::{self, Edit};
use crate::handlers::{intents, playback};
use crate::intent::Intent;
use crate::narrator::{Advice, Narrator, Refusal};
use crate::state::SharedState;
use crate::state::moves::PendingStart;

/// The time after a move within which another joins its burst even if the run rests, in milliseconds. The first result
/// cannot have been read by then.
const BURST_GAP_MS: f64 = 1_200.0;

/// The state of *Play*, besides the narrator and the log of moves.
#[derive(Default)]
pub(super) struct Play {
    /// What the latest press has yet to do. Any other edit cancels it, so see [`Play::hasten_fault`].
    press: Press,
    /// Each press whose fault has been made early, with the run just before that. Undoing to that run resumes the press.
    hastened: Vec<(RunSpec, Press)>,
    /// Whether the link had a press whose fault is still to strike. That is then among the run's own actions.
    is_press_linked: bool,
    /// The latest attempt, if it was impossible.
    pub(super) refusal: Option<Refusal>,
    /// Whether a refused press came before the result of the latest move had appeared.
    hides_result: bool,
    /// The step, and whether playback ran, when the narrator last spoke. Nothing else changes its words within a frame.
    narrated: Option<(u64, bool)>,
    /// The time of the input that made the latest move, in milliseconds.
    moved_ms: Option<f64>,
    /// That of the refusal, if the run did not allow a press or a tap. A drag that misses has none, because the advice on how to
    /// drag is of no use after the next move.
    refused_ms: Option<f64>,
    /// The real time for which the latest move or press has played, in microseconds.
    played_us: u64,
    /// The part of that time before the press made its fault, and the sentence named it.
    waited_us: u64,
    /// The value of `played_us` when the label in the picture last changed.
    labeled_us: u64,
    /// Its value when a gesture was last refused.
    refused_us: u64,
}

impl Activity for Play {
    fn on_intent(&mut self, state: &mut SharedState, intent: Intent) {
        if playback::interrupt(self, state, &intent) {
            return;
        }
        match intent {
            Intent::Press(index) => return self.press(state, index),
            Intent::Restart => return self.start_again(state),
            Intent::SwitchActivity(Some(_)) => self.hasten_fault(state, &[]),
            Intent::RunTo(_) | Intent::RunUntil(_) => self.refusal = None,
            _ => {}
        }
        let is_refused_tap = matches!(intent, Intent::Interact { interaction: Interaction::Refuse(_), .. });
        intents::apply(self, state, intent);
        if is_refused_tap {
            self.refused_ms = Some(state.environment.input_time_ms);
        }
    }

    fn refuse(&mut self, state: &mut SharedState, reason: String) {
        if state.player.is_idle {
            state.play();
        }
        if state.script().is_none() {
            state.notice = Some(reason.into());
            return;
        }
        self.refusal = Some(Refusal::Gesture(reason));
        self.refused_ms = None;
        self.refused_us = self.played_us;
        self.narrated = None;
        state.close_menu();
    }

    fn on_event(&mut self, state: &mut SharedState, event: Event<'_>) {
        match event {
            Event::BeforeMove(actions) => self.hasten_fault(state, actions),
            Event::Acted if !state.is_inspecting() => state.close_menu(),
            Event::Edited(kind) => self.on_edit(state, kind),
            Event::ViewLinked(view) => self.announce_linked_press(state, view),
            Event::RunReplaced => *self = Self::default(),
            Event::Played(real_us, _) => self.played_us += real_us,
            Event::Closed => {
                self.schedule_pending_fault(state);
                end_edit_group(state);
                state.forget_story();
                self.update_label(state);
            }
            _ => {}
        }
    }

    fn begin_frame(&mut self, state: &mut SharedState, _: u64) -> FrameUse {
        self.head_for_next_stop(state, None);
        FrameUse::Playback
    }

    fn update(&mut self, state: &mut SharedState, is_frame: bool) -> PanelChange {
        state.request_narrator();
        self.open_pending_start(state);
        self.continue_press(state);
        end_edit_group(state);
        self.link_planned_moves(state);
        self.follow_pending_fault(state);
        let has_changed = self.update_narrator(state, is_frame);
        self.update_label(state);
        PanelChange::text_if(has_changed)
    }
}

impl Play {
    /// Replaces a run that is not the user's own by the variant's start, once the narrator's file has arrived.
    fn open_pending_start(&mut self, state: &mut SharedState) {
        let Some(narrator) = &state.narrator.narrator else { return };
        let Some(pending) = state.moves.pending_start.take() else { return };
        let session = state.run.read();
        let lab = session.lab();
        let variant = session.variant().info().id;
        // Without its file, the panel has the error. A compiled program suits only the run for which it was opened.
        if narrator.script.start_spec(variant).is_none() || session.settings().needs_file() {
            return;
        }
        let start = narrator.script.open_start(lab, variant, Some(&session));
        drop(session);
        match start {
            Ok(start) if pending == PendingStart::Push => state.push_run(start),
            Ok(start) => state.replace_run(start),
            Err(message) => return state.notice = Some(message.into()),
        }
        *self = Self::default();
        // The short link leads to one variant, without the user's names or program.
        let start = state.run.read().spec_at_cursor();
        let is_usual = lab.opening.parse::<RunSpec>().is_ok_and(|opening| opening.variant == start.variant);
        if is_usual && start.names.is_empty() && !state.run.read().traits().has_editor {
            state.opening = Some((Place::Play, start));
        }
        state.play_if_motion_is_welcome();
    }

    /// Returns to the variant's start. The user's own setup or compiled program stays, and loses only their moves.
    fn start_again(&mut self, state: &mut SharedState) {
        state.notice = None;
        state.layout.overlay = None;
        let is_own_setup = state.moves.log.is_own_setup;
        if !is_own_setup && !state.run.read().settings().needs_file() {
            state.moves.pending_start = Some(PendingStart::Push);
            return;
        }
        editing::edit(self, state, Edit::UndoAll);
        *self = Self::default();
        state.moves.log.is_own_setup = is_own_setup;
        state.play_if_motion_is_welcome();
    }

    /// Brings the narrator to the cursor, and returns whether its panel has changed.
    fn update_narrator(&mut self, state: &mut SharedState, is_frame: bool) -> bool {
        let has_next_move = self.has_next_move(state);
        let Some(narrator) = &mut state.narrator.narrator else { return false };
        let session = state.run.read();
        if session.is_loading() {
            narrator.forget_story();
            return false;
        }
        let is_playing = state.player.playback.is_playing();
        let now = (session.step(), is_playing);
        let is_unchanged = self.narrated == Some(now);
        self.narrated = Some(now);
        if is_unchanged && is_frame && narrator.story().is_some() {
            return false;
        }
        let has_come_to_rest = is_frame
            && !narrator.view.is_finished
            && narrator.story().is_some_and(|story| story.next_stop(&session).is_none());
        self.age_refusal(has_come_to_rest, state.is_figure, &session, state.environment.lang);
        let met = narrator.met.clone();
        let has_changed = narrator.update(
            &session,
            (&state.moves.log, &state.moves.linked),
            self.refusal.as_ref(),
            is_playing,
            has_next_move,
            state.environment.lang,
        );
        if narrator.met != met && !state.is_figure {
            state.effects.push(Effect::StoreMetChallenges(narrator.met.clone()));
        }
        has_changed
    }

    /// Makes a refusal give way to the result of the move before it.
    fn age_refusal(&mut self, has_come_to_rest: bool, is_figure: bool, session: &Session, lang: Lang) {
        let shown_us = self.played_us.saturating_sub(self.refused_us);
        self.refusal = match self.refusal.take() {
            Some(Refusal::Press { index, .. }) if has_come_to_rest && self.hides_result => {
                Some(Refusal::Press { index, is_aside: true })
            }
            Some(Refusal::Gesture(reason)) if has_come_to_rest => {
                let is_unread = !is_figure && self.refused_ms.is_some() && shown_us < reading_us(&reason);
                if is_unread { Refusal::Gesture(reason).into_earlier(session, lang) } else { None }
            }
            // The reason for refusing a gesture cannot be tested again, and may have passed.
            Some(Refusal::Gesture(reason)) if !is_figure && shown_us > 2 * reading_us(&reason) => None,
            refusal => refusal,
        };
    }

    /// Puts the label of the narrator's latest event into the picture. A figure tells its events in sentences instead.
    fn update_label(&mut self, state: &SharedState) {
        let has_labels = !state.is_figure && !self.has_next_move(state);
        let story = if has_labels { state.narrator().and_then(Narrator::story) } else { None };
        let session = state.run.read();
        let label = story.and_then(|story| story.label(&session));
        let shown = session.focus().note.as_ref().filter(|note| note.is_label);
        // Events follow each other closely while messages are in flight, and their labels must not flicker.
        let shown_us = self.played_us.checked_sub(self.labeled_us);
        let is_unread = shown.is_some() && shown_us.is_some_and(|shown_us| shown_us < MIN_SHARE_US);
        let is_under_way = self.played_us > 0
            && state.player.is_continuous()
            && !state.player.playback.is_at_decision()
            && story.is_some_and(|story| story.next_stop(&session).is_some());
        if label != shown && !(is_unread && is_under_way) {
            let focus = Focus { note: label.cloned(), ..session.focus().clone() };
            drop(session);
            state.run.handle.write(|session| session.set_focus(focus));
            self.labeled_us = self.played_us;
        }
    }

    fn on_edit(&mut self, state: &mut SharedState, kind: Option<&MoveKind>) {
        self.begin_story(state, kind);
        match kind {
            Some(MoveKind::Undo(..)) => self.resume_press(state),
            // A notice about the moves that the change has left out would cover the picture.
            Some(MoveKind::Change(..)) if state.script().is_some() => {
                self.refusal =
                    state.notice.take().map(|notice| Refusal::Earlier(notice.message().to_owned()));
            }
            _ => {}
        }
    }

    /// Starts to follow the edit that has just been recorded. A move's effects play unless the user has paused.
    fn begin_story(&mut self, state: &mut SharedState, kind: Option<&MoveKind>) {
        if kind.is_some() && state.player.is_idle {
            state.play();
        }
        if let Some(narrator) = &mut state.narrator.narrator
            && matches!(kind, Some(MoveKind::Actions(..) | MoveKind::Automatic { .. }))
            && narrator.view.is_finished
            && matches!(narrator.view.advice, Some(Advice::Suggestion(_)))
        {
            narrator.ignored_suggestions = narrator.ignored_suggestions.saturating_add(1);
        }
        // The moves of a figure's button follow each other closely by its author's design, and are no burst.
        if kind.is_some() && !state.is_figure && (is_result_pending(state) || self.has_just_moved(state)) {
            state.moves.log.mark_early();
        }
        self.moved_ms = kind.map(|_| state.environment.input_time_ms);
        self.played_us = 0;
        self.waited_us = 0;
        self.press.plan.clear();
        self.is_press_linked = false;
        // The user may not have noticed that an attempt just before this move was refused, and would look for its result.
        let is_move = matches!(kind, Some(MoveKind::Actions(..) | MoveKind::Automatic { .. }));
        let is_unread = self
            .refused_ms
            .is_some_and(|refused_ms| state.environment.input_time_ms - refused_ms < BURST_GAP_MS);
        self.refusal = match self.refusal.take() {
            Some(refusal) if is_move && is_unread && !state.is_figure => {
                refusal.into_earlier(&state.run.read(), state.environment.lang)
            }
            _ => None,
        };
    }

    /// Returns whether the input being handled follows the latest move too closely for its result to have been read.
    fn has_just_moved(&self, state: &SharedState) -> bool {
        self.moved_ms.is_some_and(|moved_ms| state.environment.input_time_ms - moved_ms < BURST_GAP_MS)
    }
}

/// Ends the input's group of edits, unless *Step by step* has yet to stop the clock as its last.
fn end_edit_group(state: &mut SharedState) {
    if !state.is_step_by_step() {
        state.end_edit_group();
    }
}

/// Returns whether the result of the latest move has yet to appear.
fn is_result_pending(state: &SharedState) -> bool {
    let view = state.narrator_view();
    match view.sentence.as_ref().map(|sentence| sentence.kind) {
        Some(RemarkKind::Refusal) => !view.is_finished,
        _ => view.awaits_result(),
    }
}
