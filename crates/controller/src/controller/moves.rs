//! Records the user's moves for the narrator, makes time to read its sentences, and queues the press of a button that cannot act yet.

use std::rc::Rc;

use faultscope_framework::run::buttons;
use faultscope_framework::run::lesson::narrator::OutcomeTiming;
use faultscope_framework::run::move_log::{MoveKind, MoveLog};
use faultscope_framework::run::pacing::FastForward;
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::{LocalizedText, fill};

use super::Controller;
use crate::narrator::PlayState;
use crate::notice::Notice;
use crate::strings;

/// The real time in which playback skips ahead to the step at which a queued press acts, in seconds.
const QUEUE_WAIT_S: u64 = 2;
/// The real time after a move from which playback speeds up towards its outcome, in microseconds.
const SPEEDUP_DELAY_US: u64 = 10_000_000;
/// The factor by which it then plays faster.
const SPEEDUP_FACTOR: u64 = 5;
/// The number of steps before an outcome that always play at the normal speed.
const FINAL_STEPS: u64 = 24;

/// What the user has done to the displayed run.
#[derive(Default)]
pub(super) struct UserMoves {
    /// Replaced whenever the run is edited, which tells the narrator to look again.
    pub(super) log: Rc<MoveLog>,
    /// The log of the next run to open, if that repeats the displayed run's actions.
    next_log: Option<MoveLog>,
    queued: Option<QueuedPress>,
    /// What remains of the times for reading about the latest move.
    timing: Option<OutcomeTiming>,
    /// The real time that has been played since the latest move, in microseconds.
    waited_us: u64,
    /// The notice that stands in for the narrator until it has finished with the latest move.
    refusal: Option<Notice>,
}

/// A press that waits for its button to have actions.
#[derive(Clone, Copy)]
struct QueuedPress {
    /// The button's index among the lab's controls.
    index: usize,
    label: LocalizedText,
    /// The cursor's step when the wait was planned.
    from_step: u64,
    /// The step after which the button acts.
    ready_step: u64,
    /// The speed of playback until then, in virtual microseconds per real second.
    rate: u64,
}

impl UserMoves {
    /// Forgets the moves when another run is displayed.
    pub(super) fn reset(&mut self) {
        *self = Self { log: Rc::new(self.next_log.take().unwrap_or_default()), ..Self::default() };
    }

    /// Keeps the moves for `next`, which is about to be displayed and repeats their actions from the start.
    pub(super) fn carry_over(&mut self, change: Option<MoveKind>, next: &Session) {
        self.next_log = Some(self.log.restarted(change, next));
    }

    /// Starts the times for reading about the latest move. The panel may repeat them, which restarts nothing.
    pub(super) fn set_timing(&mut self, timing: OutcomeTiming) {
        self.timing = self.timing.filter(|known| known.step == timing.step).or(Some(timing));
    }

    /// Accounts for a frame that took `real_us`, and before which the cursor is at `step`.
    pub(super) const fn tick(&mut self, real_us: u64, step: u64) {
        let Some(timing) = &mut self.timing else { return };
        self.waited_us = self.waited_us.saturating_add(real_us);
        if timing.interim_us > 0 {
            timing.interim_us = timing.interim_us.saturating_sub(real_us);
        } else if step >= timing.step {
            timing.hold_us = timing.hold_us.saturating_sub(real_us);
        }
    }

    /// Returns whether the outcome of the latest move has yet to be shown and read.
    fn is_outcome_pending(&self) -> bool {
        self.timing.is_some_and(|timing| timing.hold_us > 0)
    }
}

impl Controller {
    /// Returns what the narrator needs to know, besides the run.
    pub fn play_state(&self) -> PlayState {
        let is_playing = self.player.playback.is_playing();
        let is_sentence_new = is_playing && self.moves.timing.is_some_and(|it| it.interim_us > 0);
        PlayState {
            log: self.moves.log.clone(),
            is_playing,
            is_sentence_new,
            queued_control: self.queued_control(),
        }
    }

    /// Returns the index of the lab's control whose press is waiting, if any.
    pub fn queued_control(&self) -> Option<usize> {
        self.moves.queued.map(|press| press.index)
    }

    /// Returns the speed at which playback skips ahead for a queued press, in virtual microseconds per real second. It
    /// neither skips the effects of the move before nor overrides a speed that the user has chosen.
    pub(super) fn skip_rate(&self) -> Option<u64> {
        let skips = self.player.is_paced() && !self.moves.is_outcome_pending();
        self.moves.queued.filter(|_| skips).map(|press| press.rate)
    }

    /// Returns the timing of the outcome to which playback adapts, if any. A user who has chosen a speed gets exactly that.
    fn paced_outcome(&self) -> Option<OutcomeTiming> {
        let is_automatic = self.player.is_continuous() && self.player.is_paced() && self.shows_play_panel();
        self.moves.timing.filter(|_| is_automatic && self.moves.is_outcome_pending())
    }

    /// Returns whether the picture stands still at the outcome of a move, so that it still shows what the narrator says.
    pub(super) fn holds_outcome(&self) -> bool {
        self.paced_outcome().is_some_and(|timing| self.run.read().step() >= timing.step)
    }

    /// Returns the factor by which playback speeds up towards an outcome that is slow to come, or else 1.
    pub(super) fn speedup_factor(&self) -> u64 {
        let is_far = |timing: OutcomeTiming| self.run.read().step() + FINAL_STEPS < timing.step;
        let is_slow = self.moves.waited_us > SPEEDUP_DELAY_US && self.paced_outcome().is_some_and(is_far);
        if is_slow { SPEEDUP_FACTOR } else { 1 }
    }

    /// Returns the passage that is playing faster than messages can be followed, if any.
    pub fn fast_forward(&self) -> Option<FastForward> {
        let is_skipping = self.player.is_continuous() && self.skip_rate().is_some();
        if is_skipping || self.speedup_factor() > 1 {
            return Some(FastForward::Idle);
        }
        self.player.playback.fast_forward(&self.run.read()).filter(|_| !self.holds_outcome())
    }

    /// Notes an edit of the run, with the move that made it, if any. A queued press then waits in the edited run.
    pub(super) fn record_move(&mut self, kind: Option<MoveKind>) {
        let mut log = MoveLog::clone(&self.moves.log);
        (self.moves.timing, self.moves.waited_us) = (None, 0);
        log.record(kind, &self.run.read());
        self.moves.log = Rc::new(log);
        self.moves.queued = self.moves.queued.and_then(|press| self.plan_press(press.index, press.label));
    }

    fn plan_press(&self, index: usize, label: LocalizedText) -> Option<QueuedPress> {
        let session = self.run.read();
        let ready = buttons::ready_position(&session, index)?;
        let rate = ready.now_us.saturating_sub(session.now_us()).div_ceil(QUEUE_WAIT_S);
        Some(QueuedPress { index, label, from_step: session.step(), ready_step: ready.step, rate })
    }

    /// Presses the button at `index` among the lab's controls. It acts at once, or else as soon as it can.
    pub(super) fn press(&mut self, index: usize) {
        let session = self.run.read();
        let controls = session.variant().controls(session.world(), session.settings());
        drop(session);
        let Some(label) = controls.get(index).map(|control| control.label) else { return };
        self.moves.queued.take_if(|press| press.index == index);
        match self.plan_press(index, label) {
            Some(press) if press.ready_step == press.from_step => self.apply_press(press),
            Some(press) => {
                self.moves.queued = None;
                // The narrator first finishes with the move before.
                if !self.moves.is_outcome_pending() {
                    self.record_move(Some(MoveKind::Queued(label)));
                }
                self.moves.queued = Some(press);
                self.play();
            }
            // A second click must not cost the user the outcome of the first.
            None if self.shows_play_panel() && !self.moves.is_outcome_pending() => {
                self.record_move(Some(MoveKind::Unavailable(label)));
            }
            None => {
                let lang = self.environment.lang;
                self.notice = Some(fill!(strings::BUTTON_UNAVAILABLE, lang, label = label.get(lang)).into());
                self.moves.refusal = self.notice.clone().filter(|_| self.shows_play_panel());
            }
        }
    }

    fn apply_press(&mut self, press: QueuedPress) {
        let session = self.run.read();
        let actions = buttons::actions(&session, session.state(), press.index);
        drop(session);
        self.act_and_play(&actions, Some(press.label));
    }

    /// Withdraws the queued press. Returns whether there was one.
    pub(super) fn cancel_press(&mut self) -> bool {
        let was_queued = self.moves.queued.take().is_some();
        if was_queued {
            self.record_move(None);
        }
        was_queued
    }

    /// Follows the cursor after an input: the queued press acts once playback reaches its step, and is withdrawn if the
    /// user has moved elsewhere. Returns whether it acted.
    pub(super) fn update_moves(&mut self, is_frame: bool) -> bool {
        let step = self.run.read().step();
        // A user who has paused has had time to read.
        if let Some(timing) = self.moves.timing.as_mut().filter(|_| !self.player.playback.is_playing()) {
            timing.interim_us = 0;
            timing.hold_us = if step >= timing.step { 0 } else { timing.hold_us };
        }
        // On a phone, the notice covers the buttons.
        if !self.moves.is_outcome_pending()
            && let Some(refusal) = self.moves.refusal.take()
        {
            self.notice.take_if(|notice| *notice == refusal);
        }
        let Some(press) = self.moves.queued.filter(|it| !(it.from_step..it.ready_step).contains(&step))
        else {
            return false;
        };
        if self.holds_outcome() {
            return false;
        }
        let has_passed = is_frame && self.player.is_continuous() && step > press.ready_step;
        if step != press.ready_step && !has_passed {
            self.cancel_press();
            return false;
        }
        self.moves.queued = None;
        if press.ready_step > press.from_step {
            // A frame ends at an arbitrary time, which must not affect the run.
            self.run.edit(|session| session.seek_step(press.ready_step));
        }
        // The user may have opened a node's menu while the press was waiting.
        let menu = (self.selection.shows_popover, self.layout.overlay);
        self.apply_press(press);
        (self.selection.shows_popover, self.layout.overlay) = menu;
        true
    }
}
