//! A figure: *Play* with only its author's controls, which moves only while it has something to show.
//!
//! Of two runs side by side, the second is independent and shares only the clock. A button makes its own moves in each,
//! and gestures and settings are repeated in it.

use std::any::Any;
use std::rc::Rc;

use faultscope_framework::run::comparison::ComparisonSpec;
use faultscope_framework::run::move_log::{MoveKind, MoveLog};
use faultscope_framework::run::playback::TickOutcome;
use faultscope_framework::run::session::{CursorPosition, Session};
use faultscope_lab::i18n::Lang;
use faultscope_lab::interaction::Interaction;
use faultscope_lab::open_error::OpenError;
use faultscope_lesson::block::{Figure, ShownControl};
use faultscope_lesson::narrator::{PlannedMove, Story, StoryKey};
use faultscope_sim::{Action, ScheduledAction};

use super::play::Play;
use crate::activity::{Activity, Event, FrameUse, PanelChange};
use crate::comparison::open_counterpart;
use crate::figure::{FigurePress, FigureView};
use crate::handlers::editing::{self, Edit};
use crate::handlers::intents;
use crate::intent::Intent;
use crate::narrator::{Advice, Narrator, Refusal};
use crate::state::SharedState;
use crate::state::embed::MAX_SEEK_STEPS;
use crate::{reopen, strings};

/// The least real time for which playback goes on after the last sentence, in microseconds.
const MIN_FINAL_PLAYBACK_US: u64 = 2_000_000;
/// The most real time for which it then waits for messages in flight and forced writes, in microseconds.
const MAX_FINAL_PLAYBACK_US: u64 = 8_000_000;

/// A figure in use.
pub(crate) struct LiveFigure {
    figure: Rc<Figure>,
    play: Play,
    progress: MoveProgress,
    second: SecondRun,
    view: FigureView,
}

/// The narration of the second run.
#[derive(Default)]
struct SecondRun {
    log: MoveLog,
    /// Its actions after the latest move in the log.
    actions: Vec<ScheduledAction>,
    story: Option<(StoryKey, Story)>,
    /// The latest sentence, and the step, language and [`MoveProgress::keeps_event`] for which it was chosen.
    sentence: Option<((u64, Lang, bool), String)>,
    /// Why the reader's latest move did not apply to it, if so.
    refusal: Option<String>,
    /// The next position of the main run at which the second has a move to make, or more to say.
    stop: Option<CursorPosition>,
}

/// How far the reader's latest move has played.
#[derive(Default)]
struct MoveProgress {
    main: RunProgress,
    second: RunProgress,
    /// The index of the button that was pressed.
    pressed: usize,
    /// The real time since the last sentence, in microseconds.
    silence_us: u64,
    /// The real time for which the current sentences have been shown, in microseconds.
    sentence_us: u64,
    /// Whether the latest event is still shown, since the situation would otherwise replace it unread.
    keeps_event: bool,
    /// Whether the reader has started playback at rest, which then goes on until they pause.
    keeps_playing: bool,
}

/// How far a press has played in one of the runs.
#[derive(Default)]
struct RunProgress {
    /// The moves that it has yet to make.
    plan: Vec<PlannedMove>,
    /// Whether the latest move was a request that the reader did not choose.
    is_automatic: bool,
    /// Whether it has just begun with several moves, of which the narrator would name only the last.
    is_combined: bool,
    /// Whether it makes moves at several times, such as the steps of a load test.
    has_steps: bool,
    /// Whether it gives several commands, which the reader has not given one by one.
    is_series: bool,
    /// Whether the latest moves were such commands, so that the sentence stays until their first event.
    keeps_sentence: bool,
}

impl MoveProgress {
    fn planned_moves(&self) -> impl Iterator<Item = &PlannedMove> {
        self.main.plan.iter().chain(&self.second.plan)
    }
}

impl RunProgress {
    /// Begins a press at the virtual time `now_us`.
    fn new(plan: Vec<PlannedMove>, now_us: u64) -> Self {
        let starts_now = plan.first().is_some_and(|first| first.position.now_us <= now_us);
        let is_series = starts_now && plan.iter().filter(|planned| is_chosen_command(planned)).count() > 1;
        let mut times_us = plan.iter().filter(|it| it.is_chosen).map(|it| it.position.now_us);
        let first_us = times_us.next();
        let has_steps = times_us.any(|time_us| Some(time_us) != first_us);
        Self { plan, has_steps, is_series, ..Self::default() }
    }

    /// Removes the moves up to a virtual time from the plan, and returns them.
    fn take_due_moves(&mut self, until_us: u64) -> Vec<PlannedMove> {
        let due: Vec<PlannedMove> =
            self.plan.extract_if(.., |planned| planned.position.now_us <= until_us).collect();
        self.is_combined = false;
        if let Some(last) = due.last() {
            self.is_automatic = !last.is_chosen;
            self.keeps_sentence = self.is_series && due.iter().all(is_chosen_command);
        }
        due
    }
}

impl SecondRun {
    fn record(&mut self, kind: Option<MoveKind>, session: &Session) {
        self.log.record(kind, session);
        *self = Self {
            log: std::mem::take(&mut self.log),
            actions: session.run().actions().to_vec(),
            ..Self::default()
        };
    }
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
                return self.play.refuse_press(state, *index);
            }
            _ => {}
        }
        intents::handle(self, state, intent);
    }

    fn refuse(&mut self, state: &mut SharedState, reason: String) {
        self.play.refuse(state, reason);
    }

    fn on_event(&mut self, state: &mut SharedState, event: Event<'_>) {
        self.play.on_event(state, event);
        match event {
            Event::Edited(_) | Event::RunReplaced => self.progress = MoveProgress::default(),
            Event::Played(real_us, outcome) if outcome != TickOutcome::Idle => self.on_frame(state, real_us),
            _ => {}
        }
    }

    fn begin_frame(&mut self, state: &mut SharedState, _: u64) -> FrameUse {
        self.play.head_for_next_stop(state, self.next_stop());
        FrameUse::Playback
    }

    fn update(&mut self, state: &mut SharedState, is_frame: bool) -> PanelChange {
        let has_new_remark = self.play.update(state, is_frame) != PanelChange::None;
        let is_stale = has_new_remark || !is_frame || state.run.is_edited;
        let has_new_view = self.update_view(state, is_stale);
        PanelChange::text_if(has_new_remark || has_new_view)
    }

    fn panel(&self) -> Option<&dyn Any> {
        Some(&self.view)
    }
}

impl LiveFigure {
    /// Turns an embed into a figure, at rest in its first frame.
    pub(crate) fn new(state: &mut SharedState, figure: Rc<Figure>) -> Self {
        state.is_figure = true;
        state.set_narrator(Narrator::with_script(figure.script.clone()));
        let mut live = Self {
            figure,
            play: Play::default(),
            progress: MoveProgress::default(),
            second: SecondRun::default(),
            view: FigureView::default(),
        };
        live.reset(state);
        live
    }

    fn reset(&mut self, state: &mut SharedState) {
        state.replace_run(self.figure.start.fork());
        self.on_event(state, Event::RunReplaced);
        state.notice = None;
        state.layout.overlay = None;
        if let Err(error) = self.open_second_run(state) {
            self.play.refusal = Some(Refusal::Omission(error.message(state.environment.lang)));
        }
        state.player.is_idle = true;
    }

    fn open_second_run(&mut self, state: &mut SharedState) -> Result<(), OpenError> {
        let Figure { start, script, is_lab_start, .. } = &*self.figure;
        let Some(versus) = start.comparison() else { return Ok(()) };
        let mut second = open_counterpart(start, versus, Some(script))?.session;
        self.second = SecondRun { actions: second.run().actions().to_vec(), ..SecondRun::default() };
        state.run.edit(|main| {
            if *is_lab_start && script.warm_up(&mut second).is_ok() && second.now_us() > main.now_us() {
                main.advance(second.now_us(), MAX_SEEK_STEPS);
            }
            main.set_comparison(Some(ComparisonSpec::Run(Box::new(second.spec_without_cursor()))));
        });
        state.open_comparison();
        Ok(())
    }

    /// Makes a move in the second run, if there is one.
    fn edit_second_run(
        &mut self,
        state: &mut SharedState,
        edit: &dyn Fn(&mut Session) -> Result<Option<MoveKind>, OpenError>,
    ) {
        let Some(comparison) = &state.comparison else { return };
        match comparison.handle.write(edit) {
            Ok(kind) => self.second.record(kind, &comparison.handle.read()),
            Err(error) => self.second.refusal = Some(error.message(state.environment.lang)),
        }
        state.run.edit(|main| main.set_comparison(Some(comparison.versus())));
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
            *second = reopen::with_setting(second, key, value)?.retargeted(second)?.session;
            second.advance(now_us, MAX_SEEK_STEPS);
            Ok(Some(change))
        });
    }

    fn shown_controls(&self, state: &SharedState) -> Vec<ShownControl> {
        let second = state.comparison.as_ref().map(|comparison| comparison.handle.read());
        let mut controls = self.figure.controls(&state.run.read(), second.as_deref(), state.environment.lang);
        if let Some(pressed) = controls.iter_mut().find(|control| control.index == self.progress.pressed) {
            pressed.is_waiting = self.progress.planned_moves().any(|planned| planned.is_chosen);
        }
        controls
    }

    /// Presses the figure's button at `index`. A fault may first start a request, and wait for its moment.
    fn press(&mut self, state: &mut SharedState, index: usize) {
        let was_repair = self.view.controls.iter().any(|control| control.index == index && control.is_repair);
        // An impatient reader still gets what they asked for before.
        let chosen = self.progress.planned_moves().filter(|planned| planned.is_chosen);
        if let Some(due_us) = chosen.map(|planned| planned.position.now_us).max() {
            self.make_planned_moves(state, due_us);
            state.play();
        }
        // If that was this button's fault, they have not yet seen it turn into the repair.
        let mut controls = self.shown_controls(state).into_iter();
        let Some(control) = controls.find(|it| it.index == index && it.is_repair == was_repair) else {
            return;
        };
        if self.figure.needs_reset(&control, &state.run.read()) {
            self.reset(state);
        }
        let lang = state.environment.lang;
        let main = self.plan_press(&control, &state.run.read(), lang);
        let second = match &state.comparison {
            Some(comparison) => self.plan_press(&control, &comparison.handle.read(), lang),
            None => Ok(Vec::new()),
        };
        self.play.refusal = main.as_ref().err().cloned().map(Refusal::Gesture);
        self.second.refusal = second.as_ref().err().cloned();
        self.start_press(state, index, main.unwrap_or_default(), second.unwrap_or_default());
    }

    /// Returns the moves of a press in one run, or why there are none. A repair may have nothing to repair in one of two.
    fn plan_press(
        &self,
        control: &ShownControl,
        session: &Session,
        lang: Lang,
    ) -> Result<Vec<PlannedMove>, String> {
        let moves = self.figure.plan(control, session);
        if let Some(reason) =
            moves.iter().find_map(|planned| self.figure.unnamed_join(&planned.actions, lang))
        {
            return Err(reason);
        }
        if moves.is_empty() && !control.is_repair {
            let reason = self.figure.refusal(control.index, session, lang);
            return Err(reason.unwrap_or_else(|| strings::NOTHING_TO_ACT_ON.get(lang).to_owned()));
        }
        Ok(moves)
    }

    /// Makes the first moves of a press of the button at `index`, given its plan in each run.
    fn start_press(
        &mut self,
        state: &mut SharedState,
        index: usize,
        main: Vec<PlannedMove>,
        second: Vec<PlannedMove>,
    ) {
        if main.is_empty() && second.is_empty() {
            return;
        }
        let now_us = state.run.read().now_us();
        let has_two_at_once =
            |plan: &[PlannedMove]| plan.get(1).is_some_and(|next| next.position.now_us <= now_us);
        let is_main_combined = has_two_at_once(&main);
        let is_second_combined = has_two_at_once(&second);
        self.progress = MoveProgress {
            main: RunProgress::new(main, now_us),
            second: RunProgress::new(second, now_us),
            pressed: index,
            ..MoveProgress::default()
        };
        state.close_menu();
        self.make_planned_moves(state, now_us);
        self.progress.main.is_combined = is_main_combined || self.progress.main.keeps_sentence;
        self.progress.second.is_combined = is_second_combined || self.progress.second.keeps_sentence;
        state.play();
    }

    /// Makes the moves that are planned up to a virtual time, and brings both runs to that time.
    fn make_planned_moves(&mut self, state: &mut SharedState, until_us: u64) {
        if self.progress.planned_moves().all(|planned| planned.position.now_us > until_us) {
            return;
        }
        // An edit of the main run would cancel the press, be repeated in the second run, and close any menu that the reader has
        // opened since. All three are set aside meanwhile.
        let MoveProgress { mut main, mut second, pressed, .. } = std::mem::take(&mut self.progress);
        let comparison = state.comparison.take();
        let shows_popover = state.selection.shows_popover;
        let overlay = state.layout.overlay;
        for planned in main.take_due_moves(until_us) {
            editing::make_planned_move(self, state, &planned);
        }
        state.selection.shows_popover = shows_popover;
        state.layout.overlay = overlay;
        state.comparison = comparison;
        for planned in second.take_due_moves(until_us) {
            self.edit_second_run(state, &|session| {
                session.go_to(planned.position, u64::MAX);
                session.apply_actions(&planned.actions)?;
                Ok(Some(planned.kind(session)))
            });
        }
        for run in state.comparison.iter().map(|comparison| &comparison.handle).chain([&state.run.handle]) {
            if run.read().now_us() < until_us {
                run.write(|session| session.advance(until_us, MAX_SEEK_STEPS));
            }
        }
        self.progress = MoveProgress { main, second, pressed, keeps_event: true, ..MoveProgress::default() };
    }

    /// Returns the next position that playback must reach soon, besides those of the main run's story.
    fn next_stop(&self) -> Option<CursorPosition> {
        let next_move = self.progress.main.plan.first().map(|next| next.position);
        next_move.into_iter().chain(self.second.stop).min_by_key(|stop| (stop.now_us, stop.step))
    }

    fn has_said_all(&self, state: &SharedState) -> bool {
        state.narrator_view().is_finished && self.next_stop().is_none()
    }

    /// Makes the moves that are due after a frame of `real_us`, or else brings the figure to rest.
    fn on_frame(&mut self, state: &mut SharedState, real_us: u64) {
        let has_said_all = self.has_said_all(state);
        let has_traffic = state.narrator_view().traffic.as_ref().is_some_and(|traffic| traffic.is_on);
        let now_us = state.run.read().now_us();
        self.make_planned_moves(state, now_us);
        let progress = &mut self.progress;
        progress.silence_us = if has_said_all { progress.silence_us + real_us } else { 0 };
        progress.sentence_us += real_us;
        let is_unread = progress.sentence_us.max(progress.silence_us) < MIN_FINAL_PLAYBACK_US;
        let keeps_event = !has_said_all || (progress.keeps_event && is_unread);
        // The sentence depends on that, and at rest on an outcome that may come after the narrator's last.
        if keeps_event != progress.keeps_event || state.player.is_idle {
            state.run.is_edited = true;
        }
        progress.keeps_event = keeps_event;
        let is_quiet = !has_traffic
            && has_nothing_to_send(&state.run.read())
            && state.comparison.iter().all(|comparison| has_nothing_to_send(&comparison.handle.read()));
        let final_us = if is_quiet { MIN_FINAL_PLAYBACK_US } else { MAX_FINAL_PLAYBACK_US };
        if progress.silence_us < final_us {
            // The main run may have no events left.
            if state.player.is_idle && (keeps_event || !is_quiet) {
                state.play();
            }
        } else if !progress.keeps_playing && state.player.is_continuous() {
            state.player.stop();
            state.player.is_idle = true;
            state.run.is_edited = true;
        }
    }

    /// Brings the view to the cursor, and returns whether it has changed. `is_stale` tells whether more than time has passed.
    fn update_view(&mut self, state: &mut SharedState, is_stale: bool) -> bool {
        let other_sentence = self.narrate_second_run(state);
        if !is_stale && self.view.other_sentence == other_sentence {
            return false;
        }
        // A new setting or variant replaces the session, and with it the focus.
        for run in state.comparison.iter().map(|comparison| &comparison.handle).chain([&state.run.handle]) {
            let focus = self.figure.focus(&run.read());
            if focus != *run.read().focus() {
                run.write(|session| session.set_focus(focus));
            }
        }
        let sentence = match (&state.narrator_view().advice, state.narrator().and_then(Narrator::story)) {
            (Some(Advice::Refusal(reason)), _) => reason.clone(),
            (_, Some(story)) => {
                let captioner = Captioner {
                    figure: &self.figure,
                    progress: &self.progress,
                    lang: state.environment.lang,
                };
                captioner.caption(story, &state.run.read(), &self.progress.main, &self.view.sentence)
            }
            _ => String::new(),
        };
        let view = FigureView { controls: self.shown_controls(state), sentence, other_sentence };
        if view.sentence != self.view.sentence || view.other_sentence != self.view.other_sentence {
            self.progress.sentence_us = 0;
        }
        let has_changed = view != self.view;
        self.view = view;
        has_changed
    }

    /// Returns the sentence on the second run, if there is one, and notes when playback must next stop for it.
    fn narrate_second_run(&mut self, state: &mut SharedState) -> Option<String> {
        let Self { figure, second, progress, view, .. } = self;
        let comparison = state.comparison.as_mut()?;
        comparison.follow(&state.run.read(), false);
        let session = comparison.handle.read();
        if let Some(gesture) = MoveKind::edit(&second.actions, &session) {
            second.record(Some(gesture), &session);
        }
        let key = StoryKey::new(&second.log, &session);
        second.story.take_if(|(known, _)| *known != key);
        let (_, story) = second
            .story
            .get_or_insert_with(|| (key, Story::new(&figure.script, &second.log, &session, &|_| true)));
        let next_move = progress.second.plan.first().map(|next| next.position);
        let stop_us = story.next_stop(&session).into_iter().chain(next_move).map(|stop| stop.now_us).min();
        second.stop = stop_us.map(|now_us| {
            state.run.handle.write(|main| {
                main.play_ahead(now_us, MAX_SEEK_STEPS);
                CursorPosition { step: main.run().steps_until(now_us), now_us }
            })
        });
        let lang = state.environment.lang;
        let now = (session.step(), lang, progress.keeps_event);
        second.sentence.take_if(|(chosen_for, _)| *chosen_for != now);
        let (_, sentence) = second.sentence.get_or_insert_with(|| {
            let shown = view.other_sentence.as_deref().unwrap_or_default();
            (now, Captioner { figure, progress, lang }.caption(story, &session, &progress.second, shown))
        });
        Some(second.refusal.as_ref().unwrap_or(sentence).clone())
    }
}

fn is_chosen_command(planned: &PlannedMove) -> bool {
    planned.is_chosen && planned.actions.iter().all(|it| matches!(it, Action::Command { .. }))
}

/// Returns whether no message is in flight, or held back by a forced write.
fn has_nothing_to_send(session: &Session) -> bool {
    let world = session.world();
    world.messages_in_flight().next().is_none()
        && world.nodes().all(|node| node.pending_writes().all(|write| !write.force))
}

/// Chooses the sentence on either run.
struct Captioner<'a> {
    figure: &'a Figure,
    progress: &'a MoveProgress,
    lang: Lang,
}

impl Captioner<'_> {
    /// Returns the sentence on a run, given the one that is `shown` now.
    fn caption(&self, story: &Story, session: &Session, run: &RunProgress, shown: &str) -> String {
        let script = &self.figure.script;
        let has_next_move = !run.plan.is_empty();
        let awaits_event =
            !story.has_told_event(session) && (has_next_move || story.next_stop(session).is_some());
        if run.is_combined
            && awaits_event
            && let Some(press) = self.figure.describe_press(self.progress.pressed, self.lang)
        {
            return press;
        }
        if run.keeps_sentence && awaits_event {
            return shown.to_owned();
        }
        if has_next_move
            && !run.is_automatic
            && let Some(latest) = story.interim_caption(script, session, self.lang)
        {
            return latest;
        }
        if self.progress.keeps_event
            && let Some(event) = story.latest_event(script, session, self.lang)
        {
            return event;
        }
        // "You set the load to 0" would name only the last step of a load test, which the reader did not choose by itself.
        if run.has_steps
            && let Some(situation) = story.silent_change(script, session, self.lang)
        {
            return situation;
        }
        story.caption(script, session, self.lang)
    }
}
