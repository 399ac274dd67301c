//! The user's moves in one run, and what the narrator says about the latest. *Play*, figures and the command share it.
//!
//! Like a protocol, a [`NarratedRun`] does no I/O. It is given the session and the real time, and returns the moves that a press
//! has to make. Its owner applies each, and records it like any other move.
//!
//! ```
//! use std::sync::Arc;
//!
//! use faultscope_lab::i18n::Lang;
//! use faultscope_lesson::narrator::{NarratedRun, Presentation, Script};
//!
//! let script = Arc::new(Script::parse("lab ball\nstart s1\n  until note caught at n2").unwrap());
//! let mut session = script.open_start(&lab_ball::LAB, "again", None)?;
//! let mut run = NarratedRun::new(Presentation::Play);
//!
//! let crash_holder = 0;
//! let plan = run.plan_press(&script, &session, crash_holder).finish();
//! run.press(crash_holder, plan, 0);
//! while let Some(planned) = run.due_move(&session, session.cursor_position()) {
//!     session.go_to(planned.position, u64::MAX);
//!     session.apply_actions(&planned.actions).unwrap();
//!     let kind = planned.kind(&session);
//!     run.record(&session, Some(kind.clone()));
//!     run.follow(&session, Some(&kind), 0, Lang::En);
//! }
//!
//! // The move is acknowledged at once. Its effects are forecast in slices.
//! run.update(&script, &session, Lang::En);
//! assert_eq!(run.telling().sentence.as_ref().unwrap().text(), "You crashed n2.");
//! while run.is_forecasting() {
//!     run.forecast_slice();
//! }
//! # Ok::<(), String>(())
//! ```

mod forecaster;
mod link;
mod press;
mod refusal;

use std::sync::Arc;

use faultscope_framework::run::move_log::{Move, MoveKind, MoveLog, applied_actions};
use faultscope_framework::run::session::{CursorPosition, Session};
use faultscope_lab::i18n::Lang;
use faultscope_sim::RunSpec;

use self::forecaster::Forecaster;
use self::press::{Lead, Press};
pub use self::refusal::Refusal;
use self::refusal::RefusedMove;
use super::answer::{Occasion, Presentation};
use super::judge::{Judge, MetChallenges};
use super::remark::{Remark, RemarkKind, Voice};
use super::script::Script;
use super::story::Story;
use super::told_moves::ToldMoves;

/// The real time after a move within which another joins its burst even if the run rests, in microseconds. The first result
/// cannot have been read by then.
const BURST_GAP_US: u64 = 1_200_000;

/// What the narrator says at the cursor.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Telling {
    /// The large sentence: the latest move while it plays and then its result, or why it was refused.
    pub sentence: Option<Remark>,
    /// The history of that move: what the user did, the events so far, and the situation, oldest first.
    pub remarks: Vec<Remark>,
    /// Whether the run has come to rest, so that no further event will be told.
    pub is_finished: bool,
    /// Why the latest attempt was impossible, if it was. Unless that is the sentence, it stands below it.
    pub refusal: Option<String>,
}

impl Telling {
    /// Returns whether the result of the latest move has yet to appear.
    fn is_result_pending(&self) -> bool {
        let kind = self.sentence.as_ref().map(|sentence| sentence.kind);
        !self.is_finished && matches!(kind, Some(RemarkKind::Move | RemarkKind::Refusal))
    }
}

/// The moves of one run, the press that is under way, and the story of the latest move.
#[derive(Clone, Default)]
pub struct NarratedRun {
    /// The user's own moves. After changing it, call [`Self::forget_story`].
    pub log: MoveLog,
    presentation: Presentation,
    /// The latest moves of the link's author, until the user edits the run.
    linked: ToldMoves,
    /// The latest press. Any other edit cancels the moves that it has yet to make.
    press: Press,
    /// Each press whose fault has been made early, with the run just before that. Undoing to that run resumes the press.
    hastened: Vec<(RunSpec, Press)>,
    forecaster: Forecaster,
    refused: Option<RefusedMove>,
    /// The real time of the latest move, in microseconds from an arbitrary start.
    moved_us: Option<u64>,
    /// The real time for which the latest move or press has played, in microseconds.
    played_us: u64,
    /// The part of that time before the press made its fault, and the sentence named it.
    waited_us: u64,
    /// Whether a figure still shows the latest event, since the situation would otherwise replace it unread.
    holds_event: bool,
    telling: Telling,
    /// The step to which `telling` applies, unless anything else has changed since.
    told_step: Option<u64>,
}

impl NarratedRun {
    /// Creates the narration of a run in which the user has made no move.
    pub fn new(presentation: Presentation) -> Self {
        Self { presentation, ..Self::default() }
    }

    /// Notes that the run has been edited, by a move of this kind if any. Unless the user is doing something that has no
    /// narrator, such as a lesson, [`Self::follow`] must come next.
    pub fn record(&mut self, session: &Session, kind: Option<MoveKind>) {
        match kind {
            // The rest of a link's press is its author's move, and so meets no challenge.
            Some(kind) if self.press.is_linked && self.press.taken.is_some() => {
                let is_early = self.joins_burst(None);
                self.linked.continue_press(Move { is_early, ..Move::at_cursor(kind, session) });
            }
            kind => {
                self.log.record(kind, session);
                self.linked = ToldMoves::default();
            }
        }
        self.forget_story();
    }

    /// Starts to tell the edit that has just been [recorded](Self::record). `real_us` is its real time, in microseconds from an
    /// arbitrary start.
    pub fn follow(&mut self, session: &Session, kind: Option<&MoveKind>, real_us: u64, lang: Lang) {
        let taken = self.press.taken.take().filter(|_| kind.is_some());
        let is_linked = taken.is_some() && self.press.is_linked;
        if kind.is_some() && !is_linked && self.joins_burst(Some(real_us)) {
            self.log.mark_early();
        }
        self.moved_us = kind.map(|_| real_us);
        self.carry_refusal_over(session, kind, real_us, lang);
        self.forecaster.is_move_new = true;
        match taken {
            Some(planned) if planned.is_chosen => self.waited_us = self.played_us,
            Some(_) => {}
            None => self.cancel_press(),
        }
        if matches!(kind, Some(MoveKind::Undo(..))) {
            self.resume_hastened_press(session);
        }
    }

    /// Returns whether a move is told together with the one before it. Only the user's own has a real time, in microseconds.
    fn joins_burst(&self, real_us: Option<u64>) -> bool {
        // The moves of a figure's button follow each other closely by its author's design.
        self.presentation == Presentation::Play
            && (self.telling.is_result_pending()
                || real_us.is_some_and(|real_us| self.has_just_moved(real_us)))
    }

    /// Returns whether the latest move was made too shortly before `real_us` for its result to have been read.
    fn has_just_moved(&self, real_us: u64) -> bool {
        self.moved_us.is_some_and(|moved_us| real_us.saturating_sub(moved_us) < BURST_GAP_US)
    }

    /// Makes the narrator look at the run afresh.
    pub fn forget_story(&mut self) {
        self.forecaster.forget();
        self.told_step = None;
    }

    /// Forgets everything but the moves, because the user has turned to something else.
    pub fn close(&mut self) {
        let (log, linked) = (std::mem::take(&mut self.log), std::mem::take(&mut self.linked));
        *self = Self { log, linked, ..Self::new(self.presentation) };
    }

    /// Counts real time for which the run has played, in microseconds.
    pub const fn play(&mut self, real_us: u64) {
        self.played_us += real_us;
    }

    /// Returns the real time for which the latest move or press has played, in microseconds.
    pub const fn played_us(&self) -> u64 {
        self.played_us
    }

    /// Returns the part of that time before the sentence named the user's own move, in microseconds.
    pub const fn waited_us(&self) -> u64 {
        self.waited_us
    }

    /// Sets whether a figure keeps the sentence of its latest event once the run rests.
    pub const fn hold_event(&mut self, holds_event: bool) {
        if self.holds_event != holds_event {
            self.holds_event = holds_event;
            self.told_step = None;
        }
    }

    /// Returns whether [`Self::update`] would change nothing, provided that the language and the nodes' names are the same.
    pub fn is_up_to_date(&self, session: &Session) -> bool {
        self.told_step == Some(session.step())
    }

    /// Brings the [telling](Self::telling) to the session's cursor. If that needs another story, it starts the forecast, and
    /// until that is complete tells only a move that has just been made.
    pub fn update(&mut self, script: &Arc<Script>, session: &Session, lang: Lang) {
        self.update_with(script, session, None, lang);
    }

    /// Like [`Self::update`], and also judges the challenges. `is_met` tells whether the one with an id has been met before.
    pub fn update_and_judge(
        &mut self,
        script: &Arc<Script>,
        session: &Session,
        is_met: &dyn Fn(&str) -> bool,
        lang: Lang,
    ) {
        let met = script.challenges(session).filter(|it| is_met(&it.id)).map(|it| it.id.clone());
        self.update_with(script, session, Some(Box::new(MetChallenges(met.collect()))), lang);
    }

    fn update_with(
        &mut self,
        script: &Arc<Script>,
        session: &Session,
        judge: Option<Box<dyn Judge>>,
        lang: Lang,
    ) {
        self.told_step = Some(session.step());
        let fault = self.press.unfinished_fault(session);
        self.forecaster.follow(script, (&self.log, &self.linked), session, judge, fault);
        self.tell(script, session, lang);
    }

    fn tell(&mut self, script: &Script, session: &Session, lang: Lang) {
        self.add_later_requests(session);
        let Some(story) = self.forecaster.told_story() else { return };
        let is_finished = self.press.plan.is_empty() && story.next_stop(session).is_none();
        let remarks = story.remarks(script, session, lang);
        let occasion = Occasion {
            presentation: self.presentation,
            has_next_move: !self.press.plan.is_empty(),
            is_last_step: self.press.has_steps,
        };
        let interim = match self.presentation {
            Presentation::Play => None,
            Presentation::Figure => self.interim_sentence(story, &remarks, Voice { script, session, lang }),
        };
        let answer = interim.or_else(|| story.answer(&remarks, occasion, Voice { script, session, lang }));
        self.age_refusal(is_finished && !self.telling.is_finished, session, lang);
        let refusal = self.refused.as_ref().and_then(|refused| refused.describe(script, session, lang));
        let is_aside = self.presentation == Presentation::Play
            && self.refused.as_ref().is_some_and(RefusedMove::is_aside);
        let sentence = match &refusal {
            Some(reason) if !is_aside => Some(Remark::refusal(reason)),
            _ => answer,
        };
        self.telling = Telling { sentence, remarks, is_finished, refusal };
    }

    /// Returns what a figure says before its answer: the button, the move, and then each event in turn.
    fn interim_sentence(&self, story: &Story, remarks: &[Remark], voice: Voice<'_>) -> Option<Remark> {
        let Voice { session, lang, .. } = voice;
        let has_next_move = !self.press.plan.is_empty();
        let is_playing = story.next_stop(session).is_some();
        if !story.has_told_event(session) && (has_next_move || is_playing) {
            let lead = match self.press.lead {
                Lead::Button => self.press.name_button(lang),
                Lead::Earlier => {
                    let earlier = self.telling.sentence.clone().or_else(|| event_before_latest_action(voice));
                    earlier.or_else(|| self.press.name_button(lang))
                }
                Lead::Move => None,
            };
            if lead.is_some() {
                return lead;
            }
        }
        if has_next_move || is_playing {
            return story.latest_remark(remarks, |kind| kind != RemarkKind::Situation).cloned();
        }
        let event = story.latest_remark(remarks, |kind| matches!(kind, RemarkKind::Event(_)));
        event.filter(|event| self.holds_event && !event.is_superseded).cloned()
    }

    /// Returns what the narrator said at the last [update](Self::update).
    pub const fn telling(&self) -> &Telling {
        &self.telling
    }

    /// Returns the story of the latest move, once it has been forecast.
    pub fn story(&self) -> Option<&Story> {
        self.forecaster.story()
    }

    /// Returns whether a forecast needs further [slices](Self::forecast_slice).
    pub const fn is_forecasting(&self) -> bool {
        self.forecaster.is_busy()
    }

    /// Continues the forecast for a [bounded number of steps](super::SLICE_STEPS). After the last slice, [update](Self::update) the
    /// telling.
    pub fn forecast_slice(&mut self) {
        self.forecaster.run_slice();
        if !self.is_forecasting() {
            self.told_step = None;
        }
    }

    /// Completes the forecast at once, and tells its story.
    pub(super) fn finish_forecast(&mut self, script: &Script, session: &Session, lang: Lang) {
        while self.is_forecasting() {
            self.forecast_slice();
        }
        self.tell(script, session, lang);
    }

    /// Returns the next position at which there is more to say or a move to make, as far as that is known.
    pub fn next_stop(&self, session: &Session) -> Option<CursorPosition> {
        let next_move = self.press.plan.first().map(|next| next.position);
        let next_sentence = self.story().and_then(|story| story.next_stop(session));
        match self.presentation {
            // *Play* tells nothing between the moves of a press.
            Presentation::Play => next_move.or(next_sentence),
            Presentation::Figure => {
                next_move.into_iter().chain(next_sentence).min_by_key(|stop| (stop.now_us, stop.step))
            }
        }
    }
}

/// Returns the event that a figure was telling when the latest action was made. A page that was opened by a link has not told it.
fn event_before_latest_action(Voice { script, session, lang }: Voice<'_>) -> Option<Remark> {
    let (latest, earlier) = applied_actions(session).split_last()?;
    let mut before = session.fork();
    let step = session.run().common_prefix_len(earlier);
    before.go_to(CursorPosition { step, now_us: latest.time.at_us }, u64::MAX);
    let story = Story::new(script, &MoveLog::default(), &before);
    let remarks = story.remarks(script, &before, lang);
    story.latest_remark(&remarks, |kind| matches!(kind, RemarkKind::Event(_))).cloned()
}
