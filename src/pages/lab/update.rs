//! The lab page's handlers for intents, shortcuts and gestures. Each returns whether the page should
//! re-render.

use faultscope_framework::lab::appearance::ScreenClass;
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::lab::open_error::OpenError;
use faultscope_framework::run::comparison::ComparisonSpec;
use faultscope_framework::run::lesson_progress::LessonProgress;
use faultscope_framework::run::playback::{CursorTransition, MAX_STEPS_PER_FRAME, Pace, PlaybackTarget};
use faultscope_framework::run::session::{Breakpoint, Session};
use faultscope_scene::HitTarget;
use faultscope_sim::{Action, ScheduledAction};
use gloo::timers::callback::Timeout;
use yew::prelude::*;

use super::{LabPage, Msg, PANEL_REFRESH_DELAY_MS};
use crate::components::diagram::canvas::selection_of;
use crate::components::diagram::{DiagramCanvas, GestureEvent, list};
use crate::components::notice::Notice;
use crate::components::{panels, split_panes};
use crate::platform::focus;
use crate::shortcuts::Shortcut;
use crate::state::highlight::ResolvedHighlight;
use crate::state::intent::{BranchIntent, Intent, LessonIntent, Overlay, Selection, Tab, Tool};
use crate::state::lesson::LessonState;
use crate::state::reopen::ReopenedRun;
use crate::state::session_handle::SessionHandle;
use crate::state::view_mode::ViewMode;
use crate::state::{actions, reopen, speed};
use crate::strings;

impl LabPage {
    /// Applies an intent to the run or the page.
    pub(super) fn handle_intent(&mut self, ctx: &Context<Self>, intent: Intent) -> bool {
        let lang = ctx.props().lang;
        self.nudged = None;
        match &intent {
            // These do not affect the run, so they must not interrupt an animation.
            Intent::PanelLoaded
            | Intent::Title(_)
            | Intent::MarkSteps(_)
            | Intent::NodeNames(_)
            | Intent::Lang(_)
            | Intent::Theme(_)
            | Intent::Highlight(_)
            | Intent::SetViewMode(_)
            | Intent::Speed(_) => {}
            Intent::TogglePlay
                if self.lesson_state.active().is_some() && self.playback.toggle_transition() =>
            {
                self.request_frame(ctx);
                self.refresh_panels();
                return true;
            }
            // An action applies at the displayed time, not at the animation's target.
            Intent::Act(_) | Intent::ActAndPlay(_) => self.stop_animation(),
            _ => {
                let was_animating = self.skip_animation(ctx);
                let is_handled =
                    matches!(intent, Intent::TogglePlay | Intent::Pause | Intent::Lesson(LessonIntent::Skip));
                if was_animating && is_handled {
                    return true;
                }
            }
        }
        match intent {
            Intent::TogglePlay if self.playback.is_playing() => return self.pause(ctx),
            Intent::TogglePlay => match self.lesson_state.play_intent() {
                Some(request) => return self.handle_lesson_intent(ctx, request),
                None => {
                    self.rewind_ended_clip();
                    self.play(ctx);
                }
            },
            Intent::Pause => return self.pause(ctx),
            Intent::StepForward => {
                let has_stepped = self.handle.write(Session::step_forward);
                let notice = (!has_stepped).then(|| Notice::run_ended(lang, &self.handle.read()));
                return self.on_cursor_moved(ctx, notice);
            }
            Intent::StepBack => {
                self.handle.write(Session::step_back);
                return self.on_cursor_moved(ctx, None);
            }
            Intent::SeekStep(step) => {
                self.handle.write(|session| session.seek_step(step));
                return self.on_cursor_moved(ctx, None);
            }
            Intent::SeekTime(at_us) => return self.scrub(ctx, at_us),
            Intent::RunTo(stop) => self.run_to(ctx, stop),
            Intent::RewindTo(stop) => {
                let was_found = self.handle.write(|session| session.run_back(stop));
                let notice = (!was_found).then(|| strings::NOTHING_BEFORE.get(lang).to_owned().into());
                return self.on_cursor_moved(ctx, notice);
            }
            Intent::RunUntil(condition) => self.run_until(ctx, condition),
            Intent::RandomFaults(faults) => {
                let count = self.handle.write(|session| session.inject_random_faults(&faults));
                self.notice = (count == 0).then(|| strings::NO_FAULTS_GENERATED.get(lang).to_owned().into());
                return self.after_change(ctx);
            }
            Intent::Branch(request) => return self.handle_branch_intent(ctx, &request),
            Intent::Speed(speed) => (self.speed, self.is_speed_chosen) = (speed::clamp(speed), true),
            Intent::Act(action) => return self.apply_actions(ctx, &[action]),
            Intent::ActAndPlay(actions) => self.act_and_play(ctx, &actions),
            Intent::ReplaceActions(actions) => return self.replace_actions(ctx, actions),
            Intent::Undo => {
                let was_undone = self.change_actions(ctx, Session::undo);
                if let Some(comparison) = self.comparison.borrow_mut().as_mut().filter(|_| was_undone) {
                    comparison.undo();
                }
                return was_undone;
            }
            Intent::Redo => return self.change_actions(ctx, Session::redo),
            Intent::Select(selection) => (self.selection, self.shows_popover) = (selection, true),
            Intent::SelectWithoutPopover(selection) => {
                (self.selection, self.shows_popover) = (selection, false);
            }
            Intent::ResetPosition(node) => return self.reset_position(ctx, node),
            Intent::Tool(tool) => self.set_tool(tool),
            Intent::Variant(id) => {
                let reopened = reopen::with_variant(&self.handle.read(), id);
                return self.reopen(ctx, reopened);
            }
            Intent::Setting(key, value) => {
                let reopened = reopen::with_setting(&self.handle.read(), key, &value);
                return self.reopen(ctx, reopened);
            }
            Intent::AdjustSetting(key, value) => self.adjust_setting(ctx, key, &value),
            Intent::Seed(seed) => {
                let reopened = reopen::with_seed(&self.handle.read(), seed);
                return self.reopen(ctx, reopened);
            }
            Intent::StartOver => {
                self.replace_actions(ctx, Vec::new());
                self.handle.write(|session| session.seek_step(session.boot_steps()));
                return self.on_cursor_moved(ctx, None);
            }
            Intent::Restart => return self.restart_embed(ctx),
            Intent::Record(is_recording) => self.set_recording(ctx, is_recording),
            Intent::NodeNames(names) => {
                self.handle.write(|session| session.set_custom_names(names));
                self.refresh_panels();
            }
            Intent::PreviewLesson(text) => {
                self.recorded_run = Some(Box::new(self.handle.read().fork()));
                self.load_user_lesson(ctx, text.into(), None);
            }
            Intent::Title(_) => {
                ctx.props().on_intent.emit(intent);
                return false;
            }
            Intent::Open(_) | Intent::History(_) | Intent::Lang(_) | Intent::Theme(_) => {
                ctx.props().on_intent.emit(intent);
            }
            Intent::ViewChanged => self.sync_panels_to_url(ctx),
            Intent::SetViewMode(view_mode) => self.set_view_mode(ctx, view_mode),
            Intent::Overlay(overlay) => {
                if overlay.is_some() {
                    // The overlay may have been opened from the notice.
                    self.notice = None;
                }
                self.overlay = overlay;
                self.sync_panels_to_url(ctx);
            }
            Intent::Tab(tab) => {
                self.tab = tab;
                self.sync_panels_to_url(ctx);
            }
            Intent::Lesson(request) => return self.handle_lesson_intent(ctx, request),
            Intent::OpenAndPlay(text) => return self.open_and_play(ctx, &text),
            Intent::ShowRun(text) => self.show_spec(ctx, &text),
            Intent::Highlight(highlight) if highlight == self.highlight => return false,
            Intent::Highlight(highlight) => {
                self.highlight = highlight;
                self.spacetime.set_highlight(ResolvedHighlight::resolve(highlight, &self.handle.read()));
            }
            Intent::MarkSteps(steps) => {
                self.spacetime.mark_steps(steps, self.handle.read().spec_without_cursor());
                return false;
            }
            Intent::PanelLoaded => {}
            Intent::TogglePane(pane) => {
                split_panes::toggle(pane);
                self.refresh_panels();
            }
            Intent::Compare(versus) => {
                self.overlay = None;
                self.handle.write(|session| session.set_comparison(versus));
                self.notice = None;
                self.open_comparison(lang);
                self.sync_panels_to_url(ctx);
                self.refresh_panels();
            }
        }
        true
    }

    pub(super) fn set_view_mode(&mut self, ctx: &Context<Self>, view_mode: ViewMode) {
        view_mode.persist();
        if self.view_mode != ViewMode::Presentation {
            self.view_before_presentation = self.view_mode;
        }
        self.view_mode = view_mode;
        if matches!(view_mode, ViewMode::Learn | ViewMode::Play) {
            // These views have neither tabs nor space for a comparison.
            self.tab = Tab::Lesson;
            self.handle.write(|session| session.set_comparison(None));
            self.open_comparison(ctx.props().lang);
            self.sync_panels_to_url(ctx);
        }
        if view_mode == ViewMode::Play && self.lesson_state != LessonState::About {
            self.handle_intent(ctx, Intent::Lesson(LessonIntent::Leave));
        }
    }

    pub(super) fn pause(&mut self, ctx: &Context<Self>) -> bool {
        let was_playing = self.playback.is_playing();
        self.stop_playback();
        if was_playing {
            self.live_region.announce_summary(&self.handle.read(), ctx.props().lang);
            self.schedule_url_update(ctx);
            self.refresh_panels();
        }
        was_playing
    }

    /// Pauses and announces the current step after the user moved the cursor.
    pub(super) fn on_cursor_moved(&mut self, ctx: &Context<Self>, notice: Option<Notice>) -> bool {
        self.stop_playback();
        self.notice = notice;
        self.announce_step(ctx.props().lang);
        self.schedule_url_update(ctx);
        self.refresh_panels();
        true
    }

    /// Follows a timeline drag, repainting at once and throttling the panels.
    fn scrub(&mut self, ctx: &Context<Self>, at_us: u64) -> bool {
        self.playback.set_target(PlaybackTarget::Time(at_us));
        self.advance_playback(ctx, 0);
        self.schedule_url_update(ctx);
        self.paint(ctx);
        if self.refresh_timer.is_none() {
            let link = ctx.link().clone();
            let timer = Timeout::new(PANEL_REFRESH_DELAY_MS, move || link.send_message(Msg::RefreshPanels));
            self.refresh_timer = Some(timer);
        }
        false
    }

    /// Opens a run and animates it to its cursor, starting where it diverges from the displayed run.
    fn open_and_play(&mut self, ctx: &Context<Self>, text: &str) -> bool {
        let lang = ctx.props().lang;
        match faultscope_labs::open(text) {
            Ok(session) => {
                let shared_steps = self.handle.read().divergence_step(&session).unwrap_or_default();
                let step = shared_steps.max(session.boot_steps()).min(session.step());
                self.overlay = None;
                self.show_run(ctx, session);
                let animation = self.handle.write(|session| {
                    let end = session.cursor_position();
                    session.seek_step(step);
                    CursorTransition::new(session.run(), session.cursor_position(), &[end], Pace::Slow)
                });
                self.play_animation(ctx, animation);
            }
            Err(error) => self.notice = Some(format_error(&error, lang).into()),
        }
        true
    }

    /// Opens a run at its cursor, or plays it from the start if it has none.
    fn show_spec(&mut self, ctx: &Context<Self>, text: &str) {
        self.notice = None;
        match faultscope_labs::open(text) {
            Ok(session) => {
                let is_at_start = session.step() <= session.boot_steps();
                self.show_run(ctx, session);
                self.after_change(ctx);
                if is_at_start {
                    self.speed = if self.is_speed_chosen { self.speed } else { speed::PROGRAM_SPEED };
                    self.play(ctx);
                }
            }
            Err(error) => self.notice = Some(format_error(&error, ctx.props().lang).into()),
        }
    }

    fn handle_branch_intent(&mut self, ctx: &Context<Self>, request: &BranchIntent) -> bool {
        self.handle.write(|session| match request {
            BranchIntent::Switch(id) => session.switch(*id),
            BranchIntent::Rename(id, name) => session.rename(*id, name),
            BranchIntent::Delete(id) => session.delete(*id),
        });
        self.stop_playback();
        self.after_change(ctx)
    }

    /// Applies actions at the cursor as one edit, without pausing playback. In an exercise, also starts playback.
    fn apply_actions(&mut self, ctx: &Context<Self>, actions: &[Action]) -> bool {
        let lang = ctx.props().lang;
        self.highlighted_nodes.clear();
        let result = self.handle.write(|session| session.apply_actions(actions));
        match result {
            Ok(()) => {
                let notifications =
                    self.mirror_actions(actions, lang).or_else(|| self.take_notifications(lang));
                self.notice = notifications.map(Notice::from);
                self.on_exercise_action(ctx);
            }
            Err(error) => self.notice = Some(format_error(&error, lang).into()),
        }
        self.after_change(ctx)
    }

    /// Applies a direct control's actions and starts playback, unless one was rejected.
    fn act_and_play(&mut self, ctx: &Context<Self>, actions: &[Action]) {
        // An exercise starts and stops playback itself.
        let is_exercise = self.lesson_state.active().is_some_and(LessonProgress::has_open_goal);
        let before = self.handle.read().spec_without_cursor();
        self.apply_actions(ctx, actions);
        if !is_exercise && self.handle.read().spec_without_cursor() != before {
            self.shows_popover = false;
            self.play(ctx);
        }
    }

    /// Changes a setting of the displayed run and returns to the same time. A slider does this many times a
    /// second, so it adds no history entry.
    fn adjust_setting(&mut self, ctx: &Context<Self>, key: &str, value: &str) {
        let lang = ctx.props().lang;
        let now_us = match self.playback.target() {
            PlaybackTarget::Time(at_us) => *at_us,
            _ => self.handle.read().now_us(),
        };
        let reopened = reopen::with_setting(&self.handle.read(), key, value);
        let Some(mut session) = self.adopt_reopened(reopened, lang) else { return };
        if !session.advance(now_us, MAX_STEPS_PER_FRAME) {
            self.playback.set_target(PlaybackTarget::Time(now_us));
            self.request_frame(ctx);
        }
        self.handle.write(|current| *current = session);
        self.live_region.reset();
        self.open_comparison(lang);
        self.store_panels();
        self.after_change(ctx);
    }

    /// Replaces the run's actions. The old branch is kept if it is the opened one or has a name.
    fn replace_actions(&mut self, ctx: &Context<Self>, actions: Vec<ScheduledAction>) -> bool {
        let lang = ctx.props().lang;
        let result = self.handle.write(|session| session.rewrite(actions));
        let message =
            result.map_or_else(|error| Some(format_error(&error, lang)), |()| self.take_notifications(lang));
        self.notice = message.map(Notice::from);
        self.after_change(ctx)
    }

    /// Mirrors actions to the comparison run. Returns an error message if they do not apply there.
    fn mirror_actions(&self, actions: &[Action], lang: Lang) -> Option<String> {
        let mut comparison = self.comparison.borrow_mut();
        let comparison = comparison.as_mut()?;
        let failure = comparison.mirror_actions(actions).err().map(|error| error.message(lang));
        self.handle.write(|session| session.set_comparison(Some(comparison.versus())));
        let name = comparison.summary(&self.handle.read(), lang).names[1].clone();
        failure.map(|description| {
            strings::NOT_APPLICABLE.fill(lang, &[("second", &name), ("what", &description)])
        })
    }

    fn change_actions(&mut self, ctx: &Context<Self>, change: impl FnOnce(&mut Session) -> bool) -> bool {
        if !self.handle.write(change) {
            return false;
        }
        self.notice = None;
        self.after_change(ctx)
    }

    fn after_change(&mut self, ctx: &Context<Self>) -> bool {
        if self.is_searching() {
            self.stop_playback();
        }
        self.playback.reset_end_detection();
        if !self.playback.is_playing() {
            self.announce_step(ctx.props().lang);
        }
        self.schedule_url_update(ctx);
        self.refresh_panels();
        true
    }

    fn set_tool(&mut self, tool: Option<Tool>) {
        self.tool = tool;
        self.shared_tool.set(tool);
    }

    /// Displays a reopened run, or a notice if reopening failed.
    fn reopen(&mut self, ctx: &Context<Self>, reopened: Result<ReopenedRun, OpenError>) -> bool {
        if let Some(session) = self.adopt_reopened(reopened, ctx.props().lang) {
            ctx.props().on_show_run.emit(SessionHandle::new(session));
        }
        true
    }

    /// Gives a reopened run the displayed run's branches and comparison, and reports errors and omissions.
    fn adopt_reopened(&mut self, reopened: Result<ReopenedRun, OpenError>, lang: Lang) -> Option<Session> {
        let reopened = reopened.inspect_err(|error| self.notice = Some(format_error(error, lang).into()));
        let ReopenedRun { mut session, mut omitted } = reopened.ok()?;
        omitted.extend(session.restore_branches(self.handle.read().saved_branches()));
        // Keep the comparison unless the run would be compared with itself.
        let versus = self.handle.read().comparison().cloned();
        let own = ComparisonSpec::Variant(session.variant().info().id.to_owned());
        session.set_comparison(versus.filter(|versus| *versus != own));
        self.notice = (!omitted.is_empty())
            .then(|| strings::OMITTED.fill(lang, &[("what", &omitted.join(" "))]).into());
        Some(session)
    }

    /// Translates a shortcut into an intent and handles it.
    pub(super) fn on_shortcut(&mut self, ctx: &Context<Self>, shortcut: Shortcut) -> bool {
        // During an animation, all shortcuts but these only skip to its end.
        if !matches!(
            shortcut,
            Shortcut::Presentation
                | Shortcut::Help
                | Shortcut::Slower
                | Shortcut::Faster
                | Shortcut::TogglePlay
        ) && self.skip_animation(ctx)
        {
            return true;
        }
        if self.is_on_call() && !shortcut.is_available_on_call() {
            return false;
        }
        let intent = match shortcut {
            Shortcut::TogglePlay => Intent::TogglePlay,
            Shortcut::StepBack => Intent::StepBack,
            Shortcut::StepForward => Intent::StepForward,
            Shortcut::Start => Intent::SeekStep(0),
            Shortcut::End => Intent::SeekStep(self.handle.read().len()),
            Shortcut::Slower => Intent::Speed(self.speed - speed::SPEED_STEP),
            Shortcut::Faster => Intent::Speed(self.speed + speed::SPEED_STEP),
            Shortcut::Crash => self.apply_or_toggle_tool(Tool::Crash),
            Shortcut::PauseNode => self.apply_or_toggle_tool(Tool::Pause),
            Shortcut::Drop => self.apply_or_toggle_tool(Tool::Drop),
            Shortcut::Cut => self.toggle_tool(Tool::Cut),
            Shortcut::Select => Intent::Tool(None),
            Shortcut::Heal => Intent::Act(Action::Heal),
            Shortcut::Faults => self.toggle_overlay(Overlay::Faults),
            Shortcut::Branches => self.toggle_overlay(Overlay::Branches),
            Shortcut::RunUntil => self.toggle_overlay(Overlay::RunUntil),
            Shortcut::Search => self.toggle_overlay(Overlay::Search),
            Shortcut::Compare => self.toggle_overlay(Overlay::Compare),
            Shortcut::NodeStepBack => self.seek_node_step(Intent::RewindTo),
            Shortcut::NodeStepForward => self.seek_node_step(Intent::RunTo),
            Shortcut::Experiments => self.toggle_overlay(Overlay::Experiments(0)),
            Shortcut::Undo => Intent::Undo,
            Shortcut::Redo => Intent::Redo,
            Shortcut::NextNode => self.select_adjacent_node(true),
            Shortcut::PreviousNode => self.select_adjacent_node(false),
            Shortcut::NextMessage => self.select_adjacent_message(true),
            Shortcut::PreviousMessage => self.select_adjacent_message(false),
            Shortcut::Actions if self.selection == Selection::Nothing => return false,
            Shortcut::Actions => self.toggle_overlay(Overlay::Actions),
            Shortcut::Move(right, down) => return self.nudge(ctx, right, down),
            Shortcut::ResetPosition => Intent::ResetPosition(self.selected_node()),
            Shortcut::ResetAllPositions => Intent::ResetPosition(None),
            Shortcut::Presentation => Intent::SetViewMode(if self.view_mode == ViewMode::Presentation {
                self.view_before_presentation
            } else {
                ViewMode::Presentation
            }),
            Shortcut::LessonBack => return focus::click(".lesson .lesson-nav .btn:not(.primary, .replay)"),
            // Reveal the answer before advancing, so that an audience sees it.
            Shortcut::LessonNext
                if self.lesson_state.active().is_some_and(LessonProgress::is_question_open) =>
            {
                Intent::Lesson(LessonIntent::RevealAnswers)
            }
            Shortcut::LessonNext => {
                return focus::click(".lesson .lesson-nav .primary")
                    || focus::click(".lesson .intro .primary");
            }
            Shortcut::Help => self.toggle_overlay(Overlay::Shortcuts),
            Shortcut::Escape => self.escape_intent(),
        };
        self.handle_intent(ctx, intent)
    }

    /// Returns the intent that applies `tool` to the selection, or toggles the tool if it does not apply.
    fn apply_or_toggle_tool(&self, tool: Tool) -> Intent {
        match actions::tool_action(tool, self.handle.read().world(), self.selection) {
            Some(action) => Intent::Act(action),
            None => self.toggle_tool(tool),
        }
    }

    /// Returns the intent that seeks to the inspected node's previous or next step.
    fn seek_node_step(&self, seek: impl FnOnce(Breakpoint) -> Intent) -> Intent {
        let node = panels::inspected_node(&self.handle.read(), self.selection);
        node.map_or(Intent::Pause, |node| seek(Breakpoint::StepAt(node)))
    }

    fn toggle_tool(&self, tool: Tool) -> Intent {
        Intent::Tool(Some(tool).filter(|_| self.tool != Some(tool)))
    }

    fn select_adjacent_node(&self, forward: bool) -> Intent {
        let node = actions::adjacent_node(&self.handle.read(), self.selection, forward);
        Intent::Select(node.map_or(Selection::Nothing, Selection::Node))
    }

    fn select_adjacent_message(&self, forward: bool) -> Intent {
        let message = actions::adjacent_message(self.handle.read().world(), self.selection, forward);
        Intent::Select(message.map_or(Selection::Nothing, Selection::Message))
    }

    fn toggle_overlay(&self, overlay: Overlay) -> Intent {
        Intent::Overlay(Some(overlay).filter(|_| self.overlay != Some(overlay)))
    }

    /// Returns the intent for Escape, which dismisses the overlay, the tool, presentation mode or the
    /// selection, in that order.
    fn escape_intent(&self) -> Intent {
        match (self.overlay, self.tool) {
            (Some(_), _) => Intent::Overlay(None),
            (None, None) if self.view_mode == ViewMode::Presentation => {
                Intent::SetViewMode(self.view_before_presentation)
            }
            (None, Some(_)) => Intent::Tool(None),
            (None, None) => Intent::Select(Selection::Nothing),
        }
    }

    /// Handles a gesture on the main diagram.
    pub(super) fn on_pointer(&mut self, ctx: &Context<Self>, outcome: GestureEvent) -> bool {
        let canvas = self.canvas.clone();
        self.on_gesture(ctx, outcome, &canvas, true)
    }

    /// Handles a gesture on either diagram. Messages can be selected only on the main one.
    pub(super) fn on_gesture(
        &mut self,
        ctx: &Context<Self>,
        outcome: GestureEvent,
        canvas: &DiagramCanvas,
        is_main: bool,
    ) -> bool {
        match outcome {
            GestureEvent::Nothing => false,
            GestureEvent::LineChanged | GestureEvent::Move(..) => {
                self.paint(ctx);
                false
            }
            GestureEvent::Hover(subject) => {
                self.show_tooltip(subject, canvas, ctx.props().lang);
                false
            }
            GestureEvent::Dropped => self.on_drag_end(ctx, canvas),
            GestureEvent::Tap(subject) => {
                let target = selection_of(subject).unwrap_or_default();
                let is_selectable = is_main || !matches!(target, Selection::Message(_));
                is_selectable && self.on_tap(ctx, target)
            }
            GestureEvent::Cut(from, to) => match actions::partition_along(from, to, &canvas.node_positions())
            {
                Some(action) => {
                    self.set_tool(None);
                    self.apply_actions(ctx, &[action])
                }
                None => {
                    self.notice = Some(strings::EMPTY_CUT.get(ctx.props().lang).to_owned().into());
                    true
                }
            },
        }
    }

    /// Sets the canvas tooltip to a description of the hovered item.
    fn show_tooltip(&self, subject: HitTarget, canvas: &DiagramCanvas, lang: Lang) {
        let session = self.handle.read();
        let tooltip = match selection_of(subject) {
            Some(Selection::Node(node)) => {
                session.world().node(node).map(|node| list::describe_node(&session, node, lang))
            }
            Some(Selection::Message(id)) => session
                .world()
                .message_in_flight(id)
                .map(|flight| list::describe_message(&session, flight, lang)),
            _ => None,
        };
        if let Some(element) = canvas.node.cast::<web_sys::HtmlElement>() {
            element.set_title(&tooltip.unwrap_or_default());
        }
    }

    fn on_tap(&mut self, ctx: &Context<Self>, target: Selection) -> bool {
        if self.skip_animation(ctx) {
            return true;
        }
        let action =
            self.tool.and_then(|tool| actions::tool_action(tool, self.handle.read().world(), target));
        if let Some(action) = action {
            // A tool applies only once.
            self.set_tool(None);
            return self.apply_actions(ctx, &[action]);
        }
        // On small screens, the selection's card opens below the diagram.
        if self.screen_class == ScreenClass::Phone && matches!(self.overlay, None | Some(Overlay::Actions)) {
            self.overlay = (target != Selection::Nothing).then_some(Overlay::Actions);
        }
        (self.selection, self.shows_popover) = (target, true);
        true
    }
}

fn format_error(error: &OpenError, lang: Lang) -> String {
    format!("{}: {}", strings::ACTION_REJECTED.get(lang), error.message(lang))
}
