//! *Play*: starts its quiet run, records the user's moves, and keeps the narrator and playback in step.

use std::rc::Rc;

use faultscope_catalogue::places::Place;
use faultscope_framework::run::focus::Focus;
use faultscope_framework::run::move_log::{MoveKind, MoveLog, VARIANT_KEY};
use faultscope_framework::run::pacing::{FastForward, TimeLimits};
use faultscope_framework::run::session::{MAX_LINK_CURSOR, Session};
use faultscope_lab::open_error::OpenError;
use faultscope_lab::schema::SettingValue;
use faultscope_lesson::language::sentence::reading_us;
use faultscope_lesson::narrator::{PlannedMove, RemarkKind, Script};
use faultscope_sim::{Action, RunSpec};

use super::figure::{FigureState, MoveProgress};
use super::{Controller, SelectionState};
use crate::effect::Effect;
use crate::intent::{Overlay, Selection};
use crate::narrator::{Advice, Narrator, NarratorView, Refusal};
use crate::reopen::{self, ReopenedRun};

/// The least and the most real time from a move to its first consequence, in microseconds.
const FIRST_STOP_US: (u64, u64) = (800_000, 2_700_000);
/// The least and the most real time from one event to the next, or to the situation, in microseconds.
const LATER_STOP_US: (u64, u64) = (1_500_000, 4_000_000);
/// The real time that the stops from a move in *Play* to its result share, in microseconds.
const RESULT_DUE_US: u64 = 5_700_000;
/// The least share of one stop, which is the time to read a label, in microseconds.
const MIN_SHARE_US: u64 = 750_000;
/// The share that remains for a stop if earlier ones need more, in microseconds.
const MIN_BORROWED_SHARE_US: u64 = 600_000;
/// The time after a move within which another joins its burst even if the run rests, in milliseconds. The first result
/// cannot have been read by then.
const BURST_GAP_MS: f64 = 1_200.0;
/// The number of stops that are expected after the last move of a press, before its story is known.
const EXPECTED_STOPS: usize = 2;

/// What the user has done to the displayed run.
#[derive(Default)]
pub(super) struct UserMoves {
    pub(super) log: MoveLog,
    /// The log of the next run to open, if that repeats the displayed run's actions.
    next_log: Option<MoveLog>,
    /// The key of the setting whose slider or text field the user has used, with no other request since.
    pub(super) adjusted: Option<&'static str>,
    /// The moves that the latest press has yet to make. Any other edit cancels them, so see [`Controller::hasten_fault`].
    plan: Vec<PlannedMove>,
    /// The index of the button whose moves they are.
    pressed: usize,
    /// The run, the plan and the button of each press whose fault another move has hastened. Undoing that move resumes it.
    hastened: Vec<(RunSpec, Vec<PlannedMove>, usize)>,
    /// The run before the input being handled, if that makes several edits which one undo must take back.
    before_input: Option<Box<Session>>,
    /// The latest attempt, if it was impossible.
    pub(super) refusal: Option<Refusal>,
    /// Whether a refused press came before the result of the latest move had appeared.
    hides_result: bool,
    /// How the displayed run gives way to the lab's start, once the narrator's file has arrived.
    pub(super) pending_start: Option<PendingStart>,
    /// The step, and whether playback ran, when the narrator last spoke. Nothing else changes its words within a frame.
    narrated: Option<(u64, bool)>,
    /// The time of the input that made the latest move, in milliseconds.
    moved_ms: Option<f64>,
    /// The real time for which the latest move or press has played, in microseconds.
    pub(super) played_us: u64,
    /// The part of that time before the press made its fault, and the sentence named it.
    waited_us: u64,
    /// The value of `played_us` when the label in the picture last changed.
    labeled_us: u64,
    /// Its value when a gesture was last refused.
    refused_us: u64,
}

/// What becomes of the history entry of a run that is not the user's own.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum PendingStart {
    /// *Back* returns to it.
    Push,
    /// It is replaced, because its link would lead to the start again.
    Replace,
}

/// The narrator, and the id of the lab for which its file was requested.
#[derive(Default)]
pub(super) struct LabNarrator {
    lab: Option<&'static str>,
    narrator: Option<Narrator>,
}

impl UserMoves {
    /// Keeps the moves for `next`, which is about to be displayed and repeats their actions from the start.
    pub(super) fn carry_over(&mut self, change: Option<MoveKind>, next: &Session) {
        self.next_log = Some(self.log.restarted(change, next));
    }
}

/// Returns whether a run is a variant's default or the lab's opening scenario, apart from the user's program.
pub(super) fn is_stock_run(session: &Session) -> bool {
    let mut spec = session.spec_without_cursor();
    spec.settings.retain(|(key, _)| !matches!(session.settings().get(key), Some(SettingValue::Code(_))));
    let is_within = |stock: RunSpec| {
        spec.seed == stock.seed
            && spec.settings.iter().all(|setting| stock.settings.contains(setting))
            && spec.actions.iter().all(|action| stock.actions.contains(action))
    };
    is_within(RunSpec::new(&spec.lab, &spec.variant)) || session.lab().opening.parse().is_ok_and(is_within)
}

impl Controller {
    /// Returns the content of the panel in *Play*, which is empty until the lab's narrator has loaded.
    pub fn narrator_view(&self) -> Rc<NarratorView> {
        self.narrator().map(|narrator| narrator.view.clone()).unwrap_or_default()
    }

    pub(super) fn narrator(&self) -> Option<&Narrator> {
        self.narrator.narrator.as_ref().filter(|_| self.narrator.lab == Some(self.run.read().lab().id))
    }

    /// Returns the lab's script while *Play* shows its sentences.
    pub(super) fn script(&self) -> Option<&Script> {
        Some(&self.narrator().filter(|_| self.shows_play_panel())?.script)
    }

    /// Forgets the moves when another run is displayed.
    pub(super) fn reset_moves(&mut self) {
        self.moves =
            UserMoves { log: self.moves.next_log.take().unwrap_or_default(), ..UserMoves::default() };
        self.forget_story();
    }

    pub(super) fn forget_story(&mut self) {
        self.narrator.narrator.iter_mut().for_each(Narrator::forget_story);
        self.figure.iter_mut().for_each(|figure| figure.progress = MoveProgress::default());
    }

    pub(super) fn set_narrator(&mut self, narrator: Narrator) {
        self.narrator = LabNarrator { lab: Some(self.run.read().lab().id), narrator: Some(narrator) };
    }

    pub(super) fn on_narrator_loaded(&mut self, lab: &'static str, text: Option<&str>) {
        if self.narrator.lab == Some(lab) {
            self.narrator.narrator = Some(Narrator::new(text, self.environment.met_challenges.clone()));
        }
    }

    /// Requests the lab's narrator, unless that has been done.
    pub(super) fn request_narrator(&mut self) {
        let lab = self.run.read().lab().id;
        if self.narrator.lab != Some(lab) {
            self.narrator = LabNarrator { lab: Some(lab), narrator: None };
            self.effects.push(Effect::FetchNarrator(lab));
        }
    }

    /// Requests the lab's narrator when *Play* first shows, and then replaces a run that is not the user's own by the start.
    pub(super) fn prepare_play(&mut self) {
        if !self.shows_play_panel() {
            self.moves.pending_start = None;
            self.moves.plan.clear();
            return;
        }
        let lab = self.run.read().lab();
        self.request_narrator();
        let (Some(narrator), Some(pending)) = (&self.narrator.narrator, self.moves.pending_start) else {
            return;
        };
        self.moves.pending_start = None;
        let session = self.run.read();
        let variant = session.variant().info().id;
        // Without its file, the panel has the error. A compiled program suits only the run for which it was opened.
        if narrator.script.start_spec(variant).is_none() || session.settings().needs_file() {
            return;
        }
        let start = narrator.script.open_start(lab, variant, Some(&session));
        drop(session);
        match start {
            Ok(start) if pending == PendingStart::Push => self.push_run(start),
            Ok(start) => self.replace_run(start),
            Err(message) => return self.notice = Some(message.into()),
        }
        // The short link leads to one variant, without the user's names or program.
        let start = self.run.read().spec_without_cursor();
        let is_usual = lab.opening.parse::<RunSpec>().is_ok_and(|opening| opening.variant == start.variant);
        if is_usual && start.names.is_empty() && !self.run.read().traits().has_editor {
            self.opening = Some((Place::Play, start));
        }
        self.play_start();
    }

    /// Returns to the variant's start. The user's own setup or compiled program stays, and loses only their moves.
    pub(super) fn start_again(&mut self) {
        (self.notice, self.layout.overlay) = (None, None);
        let is_own_setup = self.moves.log.is_own_setup;
        if is_own_setup || self.run.read().settings().needs_file() {
            self.run.edit(|session| {
                while session.undo() {}
                session.seek_step(session.boot_steps());
            });
            self.reset_for_run();
            self.moves.log.is_own_setup = is_own_setup;
            self.play_start();
        } else {
            self.moves.pending_start = Some(PendingStart::Push);
        }
    }

    fn play_start(&mut self) {
        if !self.environment.prefers_reduced_motion {
            self.play();
        }
    }

    /// Reopens the run with another variant. In *Play*, the settings of its start become those of the other's.
    pub(super) fn with_variant(&self, id: &str) -> Result<ReopenedRun, OpenError> {
        reopen::with_variant(&self.run.read(), id, self.script())
    }

    /// Displays another variant. In *Play*, that keeps the user's moves and the time, or else is at its start.
    pub(super) fn switch_variant(&mut self, id: &str) {
        if self.run.read().variant().info().id == id {
            self.layout.overlay = None;
            return;
        }
        self.hasten_fault(&[]);
        let reopened = self.with_variant(id);
        let is_untouched = |script: &Script| {
            let session = self.run.read();
            script.start_actions(&session) == session.run().actions().len()
        };
        let is_untouched = self.script().map(is_untouched);
        if is_untouched.is_none() {
            self.reopen(reopened, Some(VARIANT_KEY));
        } else if is_untouched == Some(false) {
            (self.layout.overlay, self.selection) = (None, SelectionState::default());
            self.reopen_at_same_time(reopened, VARIANT_KEY);
        } else if let Some(mut session) = self.adopt_reopened(reopened) {
            // Under the user's own settings the warm-up may never end, and the run then plays from its beginning.
            let _ = self.script().map(|script| script.warm_up(&mut session));
            self.layout.overlay = None;
            self.push_run(session);
            self.play_start();
        }
    }

    /// Brings the narrator to the cursor, and returns whether its panel has changed.
    pub(super) fn update_narrator(&mut self, is_frame: bool) -> bool {
        let is_shown = self.shows_play_panel() && self.narrator().is_some() && !self.is_step_by_step();
        let Some(narrator) = &mut self.narrator.narrator else { return false };
        let session = self.run.read();
        if !is_shown || session.is_loading() {
            narrator.forget_story();
            return false;
        }
        let (moves, is_playing) = (&mut self.moves, self.player.playback.is_playing());
        let now = (session.step(), is_playing);
        if moves.narrated.replace(now) == Some(now) && is_frame && narrator.story().is_some() {
            return false;
        }
        let has_come_to_rest = is_frame
            && !narrator.view.is_finished
            && narrator.story().is_some_and(|it| it.next_stop(&session).is_none());
        let shown_us = moves.played_us.saturating_sub(moves.refused_us);
        moves.refusal = match moves.refusal.take() {
            // A refusal must not hide the result of the move before it.
            Some(Refusal::Press(index)) if has_come_to_rest && moves.hides_result => {
                Some(Refusal::EarlyPress(index))
            }
            Some(Refusal::Gesture(_)) if has_come_to_rest => None,
            // The reason for refusing a gesture cannot be tested again, and may have passed.
            Some(Refusal::Gesture(reason)) if self.figure.is_none() && shown_us > 2 * reading_us(&reason) => {
                None
            }
            refusal => refusal,
        };
        let met = narrator.met.clone();
        let has_changed = narrator.update(
            &session,
            &moves.log,
            moves.refusal.as_ref(),
            is_playing,
            !moves.plan.is_empty(),
            self.environment.lang,
        );
        if narrator.met != met && self.figure.is_none() {
            self.effects.push(Effect::StoreMetChallenges(narrator.met.clone()));
        }
        has_changed
    }

    /// Puts the label of the narrator's latest event into the picture. A figure tells its events in sentences instead.
    pub(super) fn update_label(&mut self) {
        let story = self
            .narrator()
            .and_then(Narrator::story)
            .filter(|_| self.figure.is_none() && self.moves.plan.is_empty());
        let session = self.run.read();
        let label = story.and_then(|it| it.label(&session));
        let shown = session.focus().note.as_ref().filter(|it| it.is_label);
        // Events follow each other closely while messages are in flight, and their labels must not flicker.
        let shown_us = self.moves.played_us.checked_sub(self.moves.labeled_us);
        let is_unread = shown.is_some() && shown_us.is_some_and(|shown_us| shown_us < MIN_SHARE_US);
        let is_under_way = self.moves.played_us > 0
            && self.player.is_continuous()
            && !self.player.playback.is_at_decision()
            && story.is_some_and(|it| it.next_stop(&session).is_some());
        if label != shown && !(is_unread && is_under_way) {
            let focus = Focus { note: label.cloned(), ..session.focus().clone() };
            drop(session);
            self.run.handle.write(|session| session.set_focus(focus));
            self.moves.labeled_us = self.moves.played_us;
        }
    }

    /// Makes playback reach the narrator's next sentence soon. A user who has chosen a speed gets exactly that.
    pub(super) fn plan_next_stop(&mut self) {
        if self.player.playback.is_at_decision() {
            return;
        }
        let session = self.run.read();
        // The story ignores the later actions of a link.
        let is_current = session.state().actions_applied() == session.run().actions().len();
        let is_automatic = self.player.is_continuous() && self.player.is_paced();
        let story =
            self.narrator.narrator.as_ref().and_then(Narrator::story).filter(|_| is_automatic && is_current);
        let planned = self.moves.plan.first().map(|next| next.position);
        let stops = self
            .figure
            .iter()
            .flat_map(FigureState::stops)
            .chain(planned)
            .chain(story.and_then(|it| it.next_stop(&session)).filter(|_| planned.is_none()));
        let Some((story, stop)) = story.zip(stops.min_by_key(|stop| (stop.now_us, stop.step))) else {
            return;
        };
        if self.player.playback.passage_end(&session) != Some(stop) {
            let limits_us = if story.has_told_event(&session) { LATER_STOP_US } else { FIRST_STOP_US };
            let limits = self.shared_limits(limits_us, story.stops_to_result(&session));
            self.player.playback.head_for(&session, stop, &limits);
        }
    }

    /// Narrows the least and the most real time to the next stop in *Play*, so that a result that is `story_stops` stops away
    /// comes soon, but not before the move has been read.
    fn shared_limits(&self, (min_us, max_us): (u64, u64), story_stops: usize) -> TimeLimits {
        let UserMoves { plan, played_us, waited_us, .. } = &self.moves;
        let (stops, replaces_sentence) = match plan.first() {
            Some(next) => (plan.len() + EXPECTED_STOPS, next.is_chosen),
            None => (story_stops, story_stops == 1),
        };
        if self.figure.is_some() {
            // Each stop has a sentence, which must be read.
            return TimeLimits::required(min_us..=max_us);
        }
        if stops == 0 {
            return TimeLimits { usual_us: min_us..=max_us, ..TimeLimits::required(0..=max_us) };
        }
        let view = self.narrator_view();
        let replaced = view.sentence.as_ref().filter(|_| replaces_sentence);
        let unread_us =
            replaced.map_or(0, |it| (waited_us + reading_us(&it.text())).saturating_sub(*played_us));
        let share_us = RESULT_DUE_US.saturating_sub(*played_us) / stops as u64;
        let usual_max_us = max_us.min(share_us.max(MIN_SHARE_US).max(unread_us));
        // A passage may borrow from the later ones rather than hurry its messages.
        let reserved_us = (stops as u64 - 1) * MIN_BORROWED_SHARE_US;
        let available_us = RESULT_DUE_US.saturating_sub(played_us + reserved_us);
        TimeLimits {
            usual_us: min_us.max(unread_us).min(usual_max_us)..=usual_max_us,
            hurried_us: available_us.clamp(usual_max_us, max_us),
            with_stop_us: (stops > 1).then_some(available_us),
            required_us: unread_us.min(max_us)..=max_us,
        }
    }

    /// Returns whether playback waits because the menu of a message is open in *Play*.
    pub fn waits_for_menu(&self) -> bool {
        let Selection::Message(id) = self.selection.item else { return false };
        let is_open = self.selection.shows_popover || self.layout.overlay == Some(Overlay::Actions);
        is_open
            && self.player.is_continuous()
            && self.shows_play_panel()
            && !self.is_inspecting()
            && self.run.read().world().message_in_flight(id).is_some()
    }

    /// Returns the passage that is playing faster than messages can be followed, if any.
    pub fn fast_forward(&self) -> Option<FastForward> {
        self.player.playback.fast_forward(&self.run.read()).filter(|_| !self.waits_for_menu())
    }

    /// Notes an edit of the run, with the move that made it, if any. In *Play*, a move's effects play unless the user has
    /// paused.
    pub(super) fn record_move(&mut self, kind: Option<MoveKind>) {
        if kind.is_some() && self.player.is_idle && self.shows_play_panel() {
            self.play();
        }
        if std::mem::take(&mut self.selection.is_carried) {
            self.selection.in_picture.clear();
        }
        if let Some(narrator) = &mut self.narrator.narrator
            && matches!(kind, Some(MoveKind::Actions(..) | MoveKind::Automatic { .. }))
            && narrator.view.is_finished
            && matches!(narrator.view.advice, Some(Advice::Suggestion(_)))
        {
            narrator.ignored_suggestions = narrator.ignored_suggestions.saturating_add(1);
        }
        (self.moves.played_us, self.moves.waited_us) = (0, 0);
        self.moves.plan.clear();
        // The moves of a figure's button follow each other closely by its author's design.
        let is_unread = self.is_result_pending() || self.has_just_moved();
        let is_early = kind.is_some() && self.figure.is_none() && is_unread;
        self.moves.moved_ms = kind.is_some().then_some(self.environment.input_time_ms);
        self.moves.log.record(kind, &self.run.read());
        if is_early {
            self.moves.log.mark_early();
        }
        (self.moves.refusal, self.moves.pending_start) = (None, None);
        self.forget_story();
    }

    /// Returns whether the result of the latest move has yet to appear.
    fn is_result_pending(&self) -> bool {
        let view = self.narrator_view();
        match view.sentence.as_ref().map(|sentence| sentence.kind) {
            Some(RemarkKind::Refusal) => !view.is_finished,
            _ => view.awaits_result(),
        }
    }

    /// Returns whether the input being handled follows the latest move too closely for its result to have been read.
    fn has_just_moved(&self) -> bool {
        self.moves.moved_ms.is_some_and(|moved_ms| self.environment.input_time_ms - moved_ms < BURST_GAP_MS)
    }

    /// Presses the button at `index` among the lab's controls. If it cannot act yet but soon can, the cursor skips to that
    /// moment. In *Play*, a fault also makes the requests that it needs.
    pub(super) fn press(&mut self, index: usize) {
        let is_repeated = self.has_pending_fault() && self.moves.pressed == index;
        self.hasten_fault(&[]);
        if is_repeated {
            // The passage that has been skipped counts as played, so that the rest comes sooner.
            self.moves.played_us = self.moves.played_us.max(FIRST_STOP_US.1);
            return self.play();
        }
        let omission = self.start_missing_traffic(index);
        let (general, session) = (Script::default(), self.run.read());
        let script = self.script().unwrap_or(&general);
        let mut plan = match self.figure {
            Some(_) => Vec::from_iter(script.plain_press(&session, index)),
            None => script.plan_press(&session, index, self.narrator_view().is_finished),
        };
        if plan.is_empty() {
            let reason = script.refusal(&session, index, self.environment.lang);
            drop(session);
            return match self.script() {
                Some(_) => self.refuse_press(index),
                None => self.notice = reason.map(|reason| reason.text().into()),
            };
        }
        drop(session);
        self.make_planned_move(&plan.remove(0), false);
        (self.moves.plan, self.moves.pressed, self.moves.refusal) = (plan, index, omission);
        if let Some(narrator) =
            self.narrator.narrator.as_mut().filter(|it| it.view.suggested_control == Some(index))
        {
            narrator.ignored_suggestions = 0;
        }
    }

    /// Says that the button at `index` cannot act, without hiding a result that has only just appeared.
    fn refuse_press(&mut self, index: usize) {
        self.moves.hides_result = self.is_result_pending();
        let has_unread_result = !self.moves.hides_result && self.has_just_moved();
        self.moves.refusal =
            Some(if has_unread_result { Refusal::EarlyPress(index) } else { Refusal::Press(index) });
    }

    /// Turns the traffic on if the button at `index` needs it. Returns the earlier moves that this has left out, if any.
    fn start_missing_traffic(&mut self, index: usize) -> Option<Refusal> {
        let traffic = self.script()?.missing_traffic(&self.run.read(), index)?;
        let now_us = self.run.read().now_us();
        self.begin_edit_group();
        self.adjust_setting(traffic.key, &traffic.other_value);
        // A long run would otherwise reach the time of the press only in later frames. Without latency, it may never do so.
        self.run.edit(|session| session.advance(now_us, MAX_LINK_CURSOR));
        self.moves.refusal.take()
    }

    /// Makes the moves of the latest press that the cursor has reached. One undo takes back the whole press.
    pub(super) fn continue_press(&mut self) {
        while let Some(due) = self.moves.plan.first().map(|next| next.position) {
            let now = self.run.read().cursor_position();
            // Playback may run out of events just before the move's time.
            let has_run_out = self.player.is_idle && !self.player.is_held;
            if now.step < due.step || (now.now_us < due.now_us && !has_run_out) {
                return;
            }
            self.make_next_move();
        }
    }

    /// Returns whether the latest press in *Play* has started its request, but has yet to make its fault.
    fn has_pending_fault(&self) -> bool {
        self.moves.plan.iter().any(|it| it.is_chosen)
    }

    /// Makes a pending fault before the user's next move, which has `actions`, could cancel it. The cursor skips to the fault's
    /// moment, unless the move is on a message or timer, which might be gone by then.
    pub(super) fn hasten_fault(&mut self, actions: &[Action]) {
        use Action::{Delay, Deliver, Drop, Duplicate, Fire, Hold};
        let stays =
            matches!(actions, [Drop(_) | Hold(_) | Deliver(_) | Duplicate(_) | Delay { .. } | Fire { .. }]);
        // A user who has gone back in time is choosing another future.
        let is_current = self.run.read().state().actions_applied() == self.run.read().run().actions().len();
        if !is_current || !self.has_pending_fault() {
            return;
        }
        self.begin_edit_group();
        self.moves.hastened.push((
            self.run.read().spec_at_cursor(),
            self.moves.plan.clone(),
            self.moves.pressed,
        ));
        while self.has_pending_fault() {
            if stays {
                self.moves.plan[0].position = self.run.read().cursor_position();
            }
            self.make_next_move();
        }
    }

    /// Makes a hastened fault pending again, if an undo has returned to the moment before that.
    pub(super) fn resume_press(&mut self) {
        let now = self.run.read().spec_at_cursor();
        if let Some((_, plan, pressed)) = self.moves.hastened.iter().rfind(|it| it.0 == now).cloned() {
            // The sentence must not say that the fault was taken back.
            self.record_move(Some(MoveKind::Undo(Vec::new(), None)));
            (self.moves.plan, self.moves.pressed) = (plan, pressed);
        }
    }

    /// Lets one undo take back all that the input being handled does from now on.
    fn begin_edit_group(&mut self) {
        self.moves.before_input.get_or_insert_with(|| Box::new(self.run.read().fork()));
    }

    pub(super) fn end_edit_group(&mut self) {
        // A comparison has its own undo history, which would fall out of step.
        if let Some(before) = self.moves.before_input.take().filter(|_| self.comparison.is_none()) {
            self.run.edit(|session| session.inherit_undo(&before, false));
        }
    }

    /// Makes the first move of the plan, which must have one.
    fn make_next_move(&mut self) {
        let mut plan = std::mem::take(&mut self.moves.plan);
        let (next, UserMoves { played_us, waited_us, .. }) = (plan.remove(0), &self.moves);
        let times_us = (*played_us, if next.is_chosen { *played_us } else { *waited_us });
        self.make_planned_move(&next, true);
        (self.moves.plan, (self.moves.played_us, self.moves.waited_us)) = (plan, times_us);
    }

    /// Goes to the position of a move and makes it, as an edit of its own unless it `extends_edit`.
    pub(super) fn make_planned_move(&mut self, planned: &PlannedMove, extends_edit: bool) {
        self.run.edit(|session| session.go_to(planned.position, u64::MAX));
        if !extends_edit {
            return self.act_and_play(&planned.actions, Some(planned));
        }
        match self.run.edit(|session| session.extend_edit(&planned.actions).map(|()| planned.kind(session))) {
            Ok(kind) => self.after_edit(Some(kind)),
            Err(error) => self.report_rejection(&error),
        }
    }

    /// Closes the selection's menu. Its popover would cover a move's effects, and a phone's sheet the narrator.
    pub(super) fn close_menu(&mut self) {
        self.selection.shows_popover = false;
        self.layout.overlay.take_if(|it| *it == Overlay::Actions);
    }

    /// Says why a gesture was impossible: in the narrator's panel if that is shown, and otherwise in a notice.
    pub(super) fn refuse_gesture(&mut self, reason: String) {
        if self.is_step_by_step() {
            self.stepping.refusal = Some(reason);
            return;
        }
        if self.player.is_idle && self.shows_play_panel() {
            self.play();
        }
        match self.script() {
            Some(_) => {
                self.moves.refusal = Some(Refusal::Gesture(reason));
                self.moves.refused_us = self.moves.played_us;
                self.moves.narrated = None;
                self.close_menu();
            }
            None => self.notice = Some(reason.into()),
        }
    }
}
