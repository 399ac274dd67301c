//! Taps, hotspots, dragged nodes and partition lines on the diagram.

use faultscope_core::NodeId;
use faultscope_framework::render::diagram::TextView;
use faultscope_framework::run::move_log::VARIANT_KEY;
use faultscope_framework::run::playback::MAX_STEPS_PER_FRAME;
use faultscope_lab::appearance::{RenderOptions, ScreenClass};
use faultscope_lab::diagram::MAX_SIZE;
use faultscope_lab::interaction::Interaction;
use faultscope_lesson::lesson::progress::LessonProgress;
use faultscope_sim::Action;

use super::Controller;
use crate::intent::{Intent, Overlay, Selection};
use crate::lesson::LessonState;
use crate::puzzle::PuzzleIntent;
use crate::view_mode::ViewMode;
use crate::{actions, strings};

impl Controller {
    pub(super) fn on_tap(&mut self, target: Selection) {
        if self.is_step_by_step() {
            return self.on_intent(Intent::Puzzle(PuzzleIntent::Tap(target)));
        }
        // Looking at something must not cost the reader the rest of the step.
        let keeps_beats = self.are_beats_playing() && self.selection.tool.is_none();
        if self.is_playing_effects() {
            if target != Selection::Nothing {
                self.pause_effects();
            }
        } else if !keeps_beats && self.skip_animation() {
            return;
        }
        let action =
            self.selection.tool.and_then(|tool| actions::tool_action(tool, self.run.read().world(), target));
        if let Some(action) = action {
            return self.apply_tool(action);
        }
        if keeps_beats && self.layout.overlay.is_none() && !self.have_beats_ended() {
            if target == Selection::Nothing {
                self.on_intent(Intent::TogglePlay);
            } else if !self.environment.is_phone {
                self.on_intent(Intent::Pause);
            }
        }
        // On small screens, the selection's card opens below the diagram.
        if self.environment.is_phone && matches!(self.layout.overlay, None | Some(Overlay::Actions)) {
            self.layout.overlay = (target != Selection::Nothing).then_some(Overlay::Actions);
            self.cover_beats(self.layout.overlay.is_some());
        }
        self.selection.select(target, true);
    }

    pub(super) fn interact(&mut self, interaction: Interaction, keeps_selection: bool) {
        self.selection.is_carried = false;
        if !keeps_selection {
            self.selection.in_picture.clear();
        }
        if self.refuses_interaction(&interaction) {
            return;
        }
        match interaction {
            Interaction::Act(actions) if actions.is_empty() => {
                self.refuse_gesture(strings::NOTHING_TO_ACT_ON.get(self.environment.lang).to_owned());
            }
            Interaction::Act(actions) => self.on_intent(Intent::ActAndPlay(actions)),
            Interaction::Insert(added) => {
                self.hasten_fault(&[]);
                let actions = self.run.read().actions_with(&added);
                let now_us = self.run.read().now_us();
                self.on_intent(Intent::ReplaceActions(actions));
                // A rewrite stops at the last step, but the cursor may have been beyond it.
                self.run.edit(|session| session.advance(now_us, MAX_STEPS_PER_FRAME));
            }
            Interaction::Set(key, value) => self.on_intent(Intent::AdjustSetting(key, value)),
            Interaction::Variant(id) => {
                self.hasten_fault(&[]);
                self.skip_animation();
                let reopened = self.with_variant(id);
                self.reopen_at_same_time(reopened, VARIANT_KEY);
            }
            Interaction::Select(selection) => self.selection.in_picture = selection,
            Interaction::SelectMessage(id) => self.on_intent(Intent::Select(Selection::Message(id))),
            Interaction::Refuse(reason) => self.refuse_gesture(reason),
        }
    }

    pub(super) fn on_cut(&mut self, partition: Option<Action>) {
        match partition {
            Some(action) => self.apply_tool(action),
            None => self.refuse_gesture(strings::EMPTY_CUT.get(self.environment.lang).to_owned()),
        }
    }

    /// Says how to draw a vertical line, unless the reader is scrolling past an embed.
    pub(super) fn on_vertical_swipe(&mut self) {
        if self.shows_play_panel() && !self.environment.is_embedded {
            self.refuse_gesture(strings::HOLD_TO_CUT.get(self.environment.lang).to_owned());
        }
    }

    /// Returns whether drags on the diagram act without a tool: a swipe partitions, and a dragged node is isolated. That is so
    /// wherever the user plays freely.
    pub fn accepts_drags(&self) -> bool {
        let is_inspecting =
            self.visible_mode() == ViewMode::Inspect && self.lesson.state == LessonState::About;
        is_inspecting || self.shows_play_panel() || self.board().is_some()
    }

    /// Returns the diagram as text, without what a lesson's question masks. `size` is the canvas's, or zero without one.
    pub fn text_view(&self, size: (f64, f64)) -> TextView {
        let (width, height) = if size.0.min(size.1) > 0.0 { size } else { MAX_SIZE };
        let lesson = self.lesson.state.lesson();
        let options = RenderOptions {
            width,
            height,
            class: ScreenClass::from_size(width, height),
            lang: self.environment.lang,
            selection: self.selection.in_picture.clone(),
            exercise_verbs: lesson.and_then(LessonProgress::exercise_verbs),
            masked_nodes: lesson.map_or_else(Vec::new, LessonProgress::masked_nodes),
            masked_parts: lesson.map_or_else(Vec::new, LessonProgress::masked_parts),
            is_paused: !self.player.playback.is_playing(),
            is_dashboard: self.is_on_call(),
            accepts_gestures: self.accepts_drags(),
            is_step_by_step: self.board().is_some(),
            figure: self.figure_phase(),
            ..RenderOptions::default()
        };
        TextView::new(&self.run.read(), options)
    }

    pub(super) fn on_partition_tap(&mut self, id: u32) {
        if self.accepts_drags() && self.selection.tool.is_none() {
            self.on_intent(Intent::Act(Action::HealPartition(id)));
        } else {
            self.on_tap(Selection::Nothing);
        }
    }

    pub(super) fn on_node_drag(&mut self, node: NodeId, is_far: bool) {
        let (lang, session) = (self.environment.lang, self.run.read());
        let reason = match actions::isolate(session.world(), node) {
            Some(action) if is_far => {
                drop(session);
                return self.on_intent(Intent::Act(action));
            }
            Some(_) => strings::DRAG_FURTHER,
            None => strings::ALREADY_ISOLATED,
        };
        let reason = reason.fill_display(session.wording(lang), &[("node", &node)]);
        drop(session);
        self.refuse_gesture(reason);
    }

    /// Applies the tool's action and deselects it, since a tool applies only once.
    fn apply_tool(&mut self, action: Action) {
        self.selection.tool = None;
        self.on_intent(Intent::Act(action));
    }
}
