//! Translates keyboard shortcuts into intents.

use faultscope_framework::run::session::Breakpoint;
use faultscope_sim::Action;

use super::Controller;
use crate::intent::{Intent, LessonIntent, Overlay, Selection, Tool};
use crate::lesson::LessonState;
use crate::shortcuts::Shortcut;
use crate::view_mode::ViewMode;
use crate::{actions, speed};

impl Controller {
    pub(super) fn on_shortcut(&mut self, shortcut: Shortcut) {
        if self.environment.is_embedded && shortcut.needs_full_page() {
            return;
        }
        // During an animation, all shortcuts but these only skip to its end.
        let keeps_animation = match shortcut {
            Shortcut::Presentation
            | Shortcut::Help
            | Shortcut::Slower
            | Shortcut::Faster
            | Shortcut::TogglePlay => true,
            _ if self.is_in_beat_clip() => true,
            Shortcut::LessonNext => self.is_step_playing(),
            Shortcut::LessonBack
            | Shortcut::NextNode
            | Shortcut::PreviousNode
            | Shortcut::NextMessage
            | Shortcut::PreviousMessage
                if self.are_beats_playing() =>
            {
                true
            }
            Shortcut::Escape if self.are_beats_playing() => {
                let has_popover = self.selection.shows_popover && self.selection.item != Selection::Nothing;
                has_popover || self.layout.overlay.is_some()
            }
            _ => self.is_playing_effects(),
        };
        if (!keeps_animation && self.skip_animation())
            || (self.is_on_call() && !shortcut.is_available_on_call())
        {
            return;
        }
        if let Some(intent) = self.intent_of(shortcut) {
            self.on_intent(intent);
        }
    }

    /// Returns a shortcut's intent in the current state, if it has one.
    fn intent_of(&self, shortcut: Shortcut) -> Option<Intent> {
        Some(match shortcut {
            Shortcut::TogglePlay => Intent::TogglePlay,
            Shortcut::StepBack => Intent::StepBack,
            Shortcut::StepForward => Intent::StepForward,
            Shortcut::Start => Intent::SeekStep(0),
            Shortcut::End => Intent::SeekStep(self.run.read().len()),
            Shortcut::Slower => Intent::Speed(self.player.speed - speed::SPEED_STEP),
            Shortcut::Faster => Intent::Speed(self.player.speed + speed::SPEED_STEP),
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
            Shortcut::NodeStepBack => self.inspected_step().map_or(Intent::Pause, Intent::RewindTo),
            Shortcut::NodeStepForward => self.inspected_step().map_or(Intent::Pause, Intent::RunTo),
            Shortcut::Experiments => self.toggle_overlay(Overlay::Experiments(0)),
            Shortcut::Undo => Intent::Undo,
            Shortcut::Redo => Intent::Redo,
            Shortcut::NextNode => self.select_adjacent_node(true),
            Shortcut::PreviousNode => self.select_adjacent_node(false),
            Shortcut::NextMessage => self.select_adjacent_message(true),
            Shortcut::PreviousMessage => self.select_adjacent_message(false),
            Shortcut::Actions if self.selection.item == Selection::Nothing => return None,
            Shortcut::Actions => self.toggle_overlay(Overlay::Actions),
            Shortcut::Presentation => Intent::SetViewMode(match self.layout.view_mode {
                ViewMode::Presentation => self.layout.view_before_presentation,
                _ => ViewMode::Presentation,
            }),
            Shortcut::LessonBack if self.lesson.state.active().is_some() && self.shows_lesson_panel() => {
                Intent::Lesson(LessonIntent::Back)
            }
            Shortcut::LessonBack => {
                let ended = self.lesson.state.lesson().filter(|_| self.shows_lesson_panel())?;
                Intent::Lesson(LessonIntent::GoTo(ended.position()))
            }
            Shortcut::LessonNext => Intent::Lesson(self.next_lesson_intent()?),
            Shortcut::Help => self.toggle_overlay(Overlay::Shortcuts),
            Shortcut::Escape => self.escape_intent(),
        })
    }

    /// Returns the intent that continues the open lesson, or starts the one that the introduction offers.
    fn next_lesson_intent(&self) -> Option<LessonIntent> {
        let session = self.run.read();
        // A presenter's remote has no key that could answer a question or make a move. An embed may be on a slide.
        let has_remote = self.layout.view_mode == ViewMode::Presentation
            || (self.environment.is_embedded && !self.lesson.is_only_exercise);
        match self.lesson.state.active() {
            _ if !self.shows_lesson_panel() => None,
            Some(lesson) if has_remote && lesson.is_awaiting_answer() => Some(LessonIntent::RevealAnswers),
            Some(lesson)
                if has_remote
                    && lesson.has_open_goal()
                    && !lesson.is_in_transition()
                    && !lesson.is_solution_shown() =>
            {
                Some(LessonIntent::Solve)
            }
            Some(_) => (!self.is_playing_effects()).then_some(LessonIntent::Next),
            None => {
                let shows_introduction = self.lesson.state == LessonState::About
                    && !self.layout.is_recording
                    && !session.traits().has_editor;
                let suggestion = self.environment.completed_lessons.suggestion(session.lab());
                suggestion.filter(|_| shows_introduction).map(|source| LessonIntent::Open(source.id))
            }
        }
    }

    fn shows_lesson_panel(&self) -> bool {
        if self.clip.is_some() {
            return self.lesson.state != LessonState::About;
        }
        self.comparison.is_none() && !self.shows_play_panel()
    }

    /// Returns the intent that applies `tool` to the selection, or toggles the tool if it does not apply.
    fn apply_or_toggle_tool(&self, tool: Tool) -> Intent {
        match actions::tool_action(tool, self.run.read().world(), self.selection.item) {
            Some(action) => Intent::Act(action),
            None => self.toggle_tool(tool),
        }
    }

    /// Returns the breakpoint at any step of the inspected node.
    fn inspected_step(&self) -> Option<Breakpoint> {
        actions::inspected_node(&self.run.read(), self.selection.item).map(Breakpoint::StepAt)
    }

    fn toggle_tool(&self, tool: Tool) -> Intent {
        Intent::Tool(Some(tool).filter(|_| self.selection.tool != Some(tool)))
    }

    fn select_adjacent_node(&self, forward: bool) -> Intent {
        let node = actions::adjacent_node(&self.run.read(), self.selection.item, forward);
        Intent::Select(node.map_or(Selection::Nothing, Selection::Node))
    }

    fn select_adjacent_message(&self, forward: bool) -> Intent {
        let message = actions::adjacent_message(self.run.read().world(), self.selection.item, forward);
        Intent::Select(message.map_or(Selection::Nothing, Selection::Message))
    }

    fn toggle_overlay(&self, overlay: Overlay) -> Intent {
        Intent::Overlay(Some(overlay).filter(|_| self.layout.overlay != Some(overlay)))
    }

    /// Returns the intent for Escape, which dismisses the overlay, the tool, presentation mode or the
    /// selection, in that order.
    fn escape_intent(&self) -> Intent {
        match (self.layout.overlay, self.selection.tool) {
            (Some(_), _) => Intent::Overlay(None),
            (None, Some(_)) => Intent::Tool(None),
            (None, None) if self.layout.view_mode == ViewMode::Presentation => {
                Intent::SetViewMode(self.layout.view_before_presentation)
            }
            (None, None) => Intent::Select(Selection::Nothing),
        }
    }
}
