//! A figure: *Play* with only its author's controls, which moves only while it has something to show.
//!
//! Of two runs side by side, the second is independent and shares only the clock. A button makes its own moves in each,
//! and gestures and settings are repeated in it.

use std::rc::Rc;

use faultscope_framework::run::comparison::ComparisonSpec;
use faultscope_framework::run::move_log::{MoveKind, MoveLog};
use faultscope_framework::run::session::{CursorPosition, Session};
use faultscope_lab::appearance::FigurePhase;
use faultscope_lab::i18n::Lang;
use faultscope_lab::interaction::Interaction;
use faultscope_lab::open_error::OpenError;
use faultscope_lesson::block::{Figure, ShownControl};
use faultscope_lesson::narrator::{PlannedMove, Story, StoryKey};
use faultscope_sim::{Action, ScheduledAction};

use super::Controller;
use super::embed::MAX_SEEK_STEPS;
use super::publish::Cause;
use crate::comparison::open_counterpart;
use crate::effect::Effect;
use crate::intent::Intent;
use crate::narrator::{Advice, Narrator, Refusal};
use crate::{reopen, strings};

/// The real time for which playback goes on after the last sentence, in microseconds: the least, and the most for which it
/// waits for messages in flight and forced writes.
const FINAL_PLAYBACK_US: (u64, u64) = (2_000_000, 8_000_000);

/// What a figure shows beside its picture.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FigureView {
    /// The author's controls.
    pub controls: Vec<ShownControl>,
    /// The narrator's latest sentence, or the reason for refusing a move.
    pub sentence: String,
    /// The sentence on the second run, if two are side by side.
    pub other_sentence: Option<String>,
}

/// The state of a figure.
pub(super) struct FigureState {
    figure: Rc<Figure>,
    /// The handlers below, as pointers, so that only a page with a figure downloads them.
    pub(super) on_intent: fn(&mut Controller, &Intent) -> bool,
    pub(super) on_frame: fn(&mut Controller, u64),
    pub(super) update_view: fn(&mut Controller, bool) -> bool,
    pub(super) progress: MoveProgress,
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
pub(super) struct MoveProgress {
    /// The moves that a press has yet to make in the main run, and in the second.
    plans: [Vec<PlannedMove>; 2],
    /// The index of the button whose moves they are.
    pressed: usize,
    /// Whether the latest move in each run was a request that the reader did not choose.
    is_automatic: [bool; 2],
    /// Whether a press has just begun with several moves in each run, of which the narrator would name only the last.
    is_combined: [bool; 2],
    /// Whether the press gives several commands in each run, which the reader has not given one by one.
    is_series: [bool; 2],
    /// Whether the latest moves in each run were such commands, so that the sentence stays until their first event.
    keeps_sentence: [bool; 2],
    /// The real time since the last sentence, in microseconds.
    silence_us: u64,
    /// The real time for which the current sentences have been shown, in microseconds.
    sentence_us: u64,
    /// Whether the latest event is still shown, since the situation would otherwise replace it unread.
    keeps_event: bool,
    /// Whether the reader has started playback at rest, which then goes on until they pause.
    keeps_playing: bool,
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

impl FigureState {
    /// Returns the positions that playback must reach soon, besides those of the main run's story.
    pub(super) fn stops(&self) -> impl Iterator<Item = CursorPosition> {
        self.progress.plans[0].first().map(|next| next.position).into_iter().chain(self.second.stop)
    }
}

impl Controller {
    /// Turns an embed into a figure, at rest in its first frame.
    pub fn show_figure(&mut self, figure: Rc<Figure>) -> Vec<Effect> {
        let before = self.snapshot();
        self.set_narrator(Narrator::with_script(figure.script.clone()));
        self.figure = Some(FigureState {
            figure,
            on_intent: Self::on_figure_intent,
            on_frame: Self::on_figure_frame,
            update_view: Self::update_figure_view,
            progress: MoveProgress::default(),
            second: SecondRun::default(),
            view: FigureView::default(),
        });
        self.reset_figure();
        self.publish(&before, Cause::Load);
        self.take_effects()
    }

    /// Returns the controls and sentences of a figure, or `None` for any other page.
    pub fn figure_view(&self) -> Option<&FigureView> {
        self.figure.as_ref().map(|state| &state.view)
    }

    /// Returns what a figure is doing, or `None` for any other page.
    pub fn figure_phase(&self) -> Option<FigurePhase> {
        self.figure
            .as_ref()
            .map(|_| if self.player.is_idle { FigurePhase::AtRest } else { FigurePhase::Active })
    }

    fn reset_figure(&mut self) {
        let Some(figure) = self.figure.as_ref().map(|state| state.figure.clone()) else { return };
        self.replace_run(figure.start.fork());
        (self.notice, self.layout.overlay) = (None, None);
        if let Err(error) = self.open_second_run(&figure) {
            self.moves.refusal = Some(Refusal::Omission(error.message(self.environment.lang)));
        }
        self.player.is_idle = true;
    }

    fn open_second_run(&mut self, figure: &Figure) -> Result<(), OpenError> {
        let Figure { start, script, .. } = figure;
        let Some((state, versus)) = self.figure.as_mut().zip(start.comparison()) else { return Ok(()) };
        let mut second = open_counterpart(start, versus, Some(script))?.session;
        state.second = SecondRun { actions: second.run().actions().to_vec(), ..SecondRun::default() };
        self.run.edit(|main| {
            if figure.is_lab_start && script.warm_up(&mut second).is_ok() && second.now_us() > main.now_us() {
                main.advance(second.now_us(), MAX_SEEK_STEPS);
            }
            main.set_comparison(Some(ComparisonSpec::Run(Box::new(second.spec_without_cursor()))));
        });
        self.open_comparison();
        Ok(())
    }

    /// Makes a move in the second run, if there is one.
    fn edit_second_run(&mut self, edit: &dyn Fn(&mut Session) -> Result<Option<MoveKind>, OpenError>) {
        let Some((state, comparison)) = self.figure.as_mut().zip(self.comparison.as_ref()) else { return };
        match comparison.handle.write(edit) {
            Ok(kind) => state.second.record(kind, &comparison.handle.read()),
            Err(error) => state.second.refusal = Some(error.message(self.environment.lang)),
        }
        self.run.edit(|main| main.set_comparison(Some(comparison.versus())));
    }

    /// Returns whether the intent needs no further handling.
    fn on_figure_intent(&mut self, intent: &Intent) -> bool {
        let has_said_all = self.has_said_all();
        match (intent, &mut self.figure) {
            (Intent::Restart, _) => self.reset_figure(),
            (Intent::PressInFigure(index), _) => self.press_in_figure(*index),
            (Intent::AdjustSetting(key, value), _) => self.adjust_in_figure(key, value),
            (Intent::Interact { interaction: Interaction::Insert(added), .. }, _) => {
                self.edit_second_run(&|second| {
                    second.rewrite(second.actions_with(added)).map(|()| Some(MoveKind::Reschedule))
                });
                return false;
            }
            (Intent::Interact { interaction: Interaction::Act(actions), .. }, Some(state)) => {
                let Some(reason) = state.figure.unnamed_join(actions, self.environment.lang) else {
                    return false;
                };
                self.refuse_gesture(reason);
            }
            // A press may have made different numbers of moves in two runs.
            (Intent::Undo | Intent::Redo, _) => return self.comparison.is_some(),
            (Intent::TogglePlay, Some(state)) => {
                state.progress.keeps_playing = has_said_all;
                return false;
            }
            _ => return false,
        }
        true
    }

    fn adjust_in_figure(&mut self, key: &'static str, value: &str) {
        self.adjust_setting(key, value);
        // A notice would cover the picture.
        if let Some(rejection) = self.notice.take() {
            return self.refuse_gesture(rejection.message().to_string());
        }
        let now_us = self.run.read().now_us();
        self.edit_second_run(&|second| {
            second.advance(now_us, MAX_SEEK_STEPS);
            let change = MoveKind::change(key, second);
            *second = reopen::with_setting(second, key, value)?.retargeted(second)?.session;
            second.advance(now_us, MAX_SEEK_STEPS);
            Ok(Some(change))
        });
    }

    fn shown_controls(&self) -> Vec<ShownControl> {
        let Some(state) = &self.figure else { return Vec::new() };
        let second = self.comparison.as_ref().map(|it| it.handle.read());
        let mut controls = state.figure.controls(&self.run.read(), second.as_deref(), self.environment.lang);
        if let Some(pressed) = controls.iter_mut().find(|it| it.index == state.progress.pressed) {
            pressed.is_waiting = state.progress.plans.iter().flatten().any(|it| it.is_chosen);
        }
        controls
    }

    /// Presses the figure's button at `index`. A fault may first start a request, and wait for its moment.
    fn press_in_figure(&mut self, index: usize) {
        let Some(state) = &self.figure else { return };
        let was_repair = state.view.controls.iter().any(|it| it.index == index && it.is_repair);
        // An impatient reader still gets what they asked for before.
        let chosen = state.progress.plans.iter().flatten().filter(|it| it.is_chosen);
        if let Some(due_us) = chosen.map(|it| it.position.now_us).max() {
            self.make_planned_moves(due_us);
            self.play();
        }
        // If that was this button's fault, they have not yet seen it turn into the repair.
        let shown =
            self.shown_controls().into_iter().find(|it| it.index == index && it.is_repair == was_repair);
        if self
            .figure
            .as_ref()
            .zip(shown.as_ref())
            .is_some_and(|(state, it)| state.figure.needs_reset(it, &self.run.read()))
        {
            self.reset_figure();
        }
        let Some((state, shown)) = self.figure.as_mut().zip(shown) else { return };
        let (figure, lang, main) = (&state.figure, self.environment.lang, self.run.read());
        let plan = |session: &Session| {
            let moves = figure.plan(&shown, session);
            if let Some(reason) = moves.iter().find_map(|it| figure.unnamed_join(&it.actions, lang)) {
                return (Vec::new(), Some(reason));
            }
            let refusal = (moves.is_empty() && !shown.is_repair).then(|| {
                figure
                    .refusal(index, session, lang)
                    .unwrap_or_else(|| strings::NOTHING_TO_ACT_ON.get(lang).to_owned())
            });
            (moves, refusal)
        };
        let ((own, refusal), now_us) = (plan(&main), main.now_us());
        let (other, other_refusal) =
            self.comparison.as_ref().map(|it| plan(&it.handle.read())).unwrap_or_default();
        drop(main);
        (self.moves.refusal, state.second.refusal) = (refusal.map(Refusal::Gesture), other_refusal);
        if !own.is_empty() || !other.is_empty() {
            let is_combined =
                [&own, &other].map(|plan| plan.get(1).is_some_and(|it| it.position.now_us <= now_us));
            let is_series = [&own, &other].map(|plan| {
                plan.first().is_some_and(|it| it.position.now_us <= now_us)
                    && plan.iter().filter(|it| is_chosen_command(it)).count() > 1
            });
            state.progress =
                MoveProgress { plans: [own, other], pressed: index, is_series, ..MoveProgress::default() };
            self.close_menu();
            self.make_planned_moves(now_us);
            if let Some(FigureState { progress, .. }) = &mut self.figure {
                progress.is_combined = [0, 1].map(|side| is_combined[side] || progress.keeps_sentence[side]);
            }
            self.play();
        }
    }

    /// Makes the moves that are planned up to a virtual time, and brings both runs to that time.
    fn make_planned_moves(&mut self, until_us: u64) {
        let is_due = |planned: &PlannedMove| planned.position.now_us <= until_us;
        let Some(state) = self.figure.as_mut().filter(|it| it.progress.plans.iter().flatten().any(is_due))
        else {
            return;
        };
        let MoveProgress { pressed, mut is_automatic, is_series, mut keeps_sentence, .. } = state.progress;
        for (side, plan) in state.progress.plans.iter().enumerate() {
            if plan.iter().any(is_due) {
                keeps_sentence[side] =
                    is_series[side] && plan.iter().all(|it| !is_due(it) || is_chosen_command(it));
            }
        }
        // Any other move cancels the plans, and is repeated in the second run.
        let ([mut own, mut other], comparison) =
            (std::mem::take(&mut state.progress.plans), self.comparison.take());
        // A menu that the reader has opened since the press stays open.
        let menu = (self.selection.shows_popover, self.layout.overlay);
        for planned in own.extract_if(.., |it| is_due(it)) {
            self.make_planned_move(&planned, false);
            is_automatic[0] = !planned.is_chosen;
        }
        (self.selection.shows_popover, self.layout.overlay) = menu;
        self.comparison = comparison;
        for planned in other.extract_if(.., |it| is_due(it)) {
            is_automatic[1] = !planned.is_chosen;
            self.edit_second_run(&|second| {
                second.go_to(planned.position, u64::MAX);
                second.apply_actions(&planned.actions)?;
                Ok(Some(planned.kind(second)))
            });
        }
        for run in self.comparison.iter().map(|it| &it.handle).chain([&self.run.handle]) {
            run.write(|session| session.now_us() < until_us && session.advance(until_us, MAX_SEEK_STEPS));
        }
        if let Some(state) = &mut self.figure {
            state.progress = MoveProgress {
                plans: [own, other],
                pressed,
                is_automatic,
                is_series,
                keeps_sentence,
                keeps_event: true,
                ..MoveProgress::default()
            };
        }
    }

    fn has_said_all(&self) -> bool {
        self.narrator_view().is_finished && self.figure.iter().flat_map(FigureState::stops).next().is_none()
    }

    /// Makes the moves that are due after a frame of `real_us`, or else brings the figure to rest.
    fn on_figure_frame(&mut self, real_us: u64) {
        let (has_said_all, now_us) = (self.has_said_all(), self.run.read().now_us());
        let has_traffic = self.narrator_view().traffic.as_ref().is_some_and(|it| it.is_on);
        self.make_planned_moves(now_us);
        let Some(FigureState { progress, .. }) = &mut self.figure else { return };
        progress.silence_us = if has_said_all { progress.silence_us + real_us } else { 0 };
        progress.sentence_us += real_us;
        let is_unread = progress.sentence_us.max(progress.silence_us) < FINAL_PLAYBACK_US.0;
        let keeps_event = !has_said_all || (progress.keeps_event && is_unread);
        self.run.is_edited |= std::mem::replace(&mut progress.keeps_event, keeps_event) != keeps_event;
        // A forced write holds back its node's messages, which are not yet in flight.
        let is_empty = |run: &Session| {
            run.world().messages_in_flight().next().is_none()
                && run.world().nodes().all(|node| node.pending_writes().all(|write| !write.force))
        };
        let is_quiet = !has_traffic
            && is_empty(&self.run.read())
            && self.comparison.iter().all(|it| is_empty(&it.handle.read()));
        let final_us = if is_quiet { FINAL_PLAYBACK_US.0 } else { FINAL_PLAYBACK_US.1 };
        // The outcome may come after the narrator's last sentence.
        self.run.is_edited |= self.player.is_idle;
        if progress.silence_us < final_us {
            // The main run may have no events left.
            if self.player.is_idle && (keeps_event || !is_quiet) {
                self.play();
            }
        } else if !progress.keeps_playing && self.player.is_continuous() {
            self.player.stop();
            (self.player.is_idle, self.run.is_edited) = (true, true);
        }
    }

    /// Brings the view to the cursor, and returns whether it has changed. `is_stale` tells whether more than time has passed.
    fn update_figure_view(&mut self, is_stale: bool) -> bool {
        let (narrator, other_sentence) = (self.narrator_view(), self.narrate_second_run());
        if !is_stale && self.figure_view().is_none_or(|view| view.other_sentence == other_sentence) {
            return false;
        }
        let Some(FigureState { figure, progress, view: shown, .. }) = &self.figure else { return false };
        // A new setting or variant replaces the session, and with it the focus.
        for run in self.comparison.iter().map(|it| &it.handle).chain([&self.run.handle]) {
            let focus = figure.focus(&run.read());
            if focus != *run.read().focus() {
                run.write(|session| session.set_focus(focus));
            }
        }
        let sentence = match (&narrator.advice, self.narrator().and_then(Narrator::story)) {
            (Some(Advice::Refusal(reason)), _) => reason.clone(),
            (_, Some(story)) => caption(
                story,
                figure,
                &self.run.read(),
                (progress, 0),
                &shown.sentence,
                self.environment.lang,
            ),
            _ => String::new(),
        };
        let view = FigureView { controls: self.shown_controls(), sentence, other_sentence };
        let Some(state) = &mut self.figure else { return false };
        if view.sentence != state.view.sentence || view.other_sentence != state.view.other_sentence {
            state.progress.sentence_us = 0;
        }
        std::mem::replace(&mut state.view, view) != state.view
    }

    /// Returns the sentence on the second run, if there is one, and notes when playback must next stop for it.
    fn narrate_second_run(&mut self) -> Option<String> {
        let (FigureState { figure, second, progress, view, .. }, comparison) =
            self.figure.as_mut().zip(self.comparison.as_mut())?;
        comparison.follow(&self.run.read(), false);
        let (session, script) = (comparison.handle.read(), &figure.script);
        if let Some(gesture) = MoveKind::edit(&second.actions, &session) {
            second.record(Some(gesture), &session);
        }
        let key = StoryKey::new(&second.log, &session);
        second.story.take_if(|(known, _)| *known != key);
        let (_, story) =
            second.story.get_or_insert_with(|| (key, Story::new(script, &second.log, &session, &|_| true)));
        let stops =
            story.next_stop(&session).into_iter().chain(progress.plans[1].first().map(|next| next.position));
        second.stop = stops.map(|stop| stop.now_us).min().map(|now_us| {
            self.run.handle.write(|main| {
                main.play_ahead(now_us, MAX_SEEK_STEPS);
                CursorPosition { step: main.run().steps_until(now_us), now_us }
            })
        });
        let now = (session.step(), self.environment.lang, progress.keeps_event);
        second.sentence.take_if(|(chosen_for, _)| *chosen_for != now);
        let (_, sentence) = second.sentence.get_or_insert_with(|| {
            let shown = view.other_sentence.as_deref().unwrap_or_default();
            (now, caption(story, figure, &session, (progress, 1), shown, self.environment.lang))
        });
        Some(second.refusal.as_ref().unwrap_or(sentence).clone())
    }
}

fn is_chosen_command(planned: &PlannedMove) -> bool {
    planned.is_chosen && planned.actions.iter().all(|it| matches!(it, Action::Command { .. }))
}

/// Returns the sentence on the run at index `side`, given the one that is `shown` now.
fn caption(
    story: &Story,
    figure: &Figure,
    session: &Session,
    (progress, side): (&MoveProgress, usize),
    shown: &str,
    lang: Lang,
) -> String {
    let (script, has_next_move) = (&figure.script, !progress.plans[side].is_empty());
    let awaits_event =
        !story.has_told_event(session) && (has_next_move || story.next_stop(session).is_some());
    if progress.is_combined[side]
        && awaits_event
        && let Some(press) = figure.describe_press(progress.pressed, lang)
    {
        return press;
    }
    if progress.keeps_sentence[side] && awaits_event {
        return shown.to_owned();
    }
    if has_next_move
        && !progress.is_automatic[side]
        && let Some(latest) = story.interim_caption(script, session, lang)
    {
        return latest;
    }
    let event = progress.keeps_event.then(|| story.latest_event(script, session, lang)).flatten();
    event.unwrap_or_else(|| story.caption(script, session, lang))
}
