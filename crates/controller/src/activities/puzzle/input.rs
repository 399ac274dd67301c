//! What intents and taps mean while time stands still.
//!
//! A tap on a message delivers it. *Undo* and *Redo* go through the list of moves, and whatever would let time pass is ignored or
//! refused.

use faultscope_framework::run::buttons;
use faultscope_lab::interaction::Interaction;
use faultscope_lesson::puzzle::stepping::{self, Refusal};
use faultscope_lesson::puzzle::{Puzzle, move_line};
use faultscope_sim::{Action, InFlightMessage};

use super::Game;
use super::hints::HintState;
use crate::handlers::editing::{self, Edit};
use crate::intent::{Intent, Overlay, Selection, Tool};
use crate::puzzle::PuzzleIntent;
use crate::state::SharedState;
use crate::strings;

impl Game {
    /// Returns whether the intent needs no further handling.
    pub(super) fn handle(&mut self, state: &mut SharedState, intent: &Intent) -> bool {
        let lang = state.environment.lang;
        match intent {
            // A puzzle heals all partitions at once.
            Intent::Act(Action::HealPartition(_)) if self.puzzle.is_some() => {
                self.make_move(state, &[Action::Heal]);
            }
            Intent::Act(action) => self.make_move(state, std::slice::from_ref(action)),
            Intent::ActAndPlay(actions) => self.make_move(state, actions),
            Intent::Press(index) => self.press(state, *index),
            Intent::Undo if self.playout.as_ref().is_some_and(|playout| !playout.is_replay) => {
                let own_moves = self.standing.as_ref().map_or(0, |standing| standing.move_count);
                self.go_to(state, own_moves.saturating_sub(1));
            }
            Intent::Undo if self.abandoned_run.is_some() => {
                self.own_run = self.abandoned_run.take();
                self.show_own_run(state);
            }
            Intent::Undo | Intent::StepBack => self.go_to(state, self.position.saturating_sub(1)),
            Intent::Redo | Intent::StepForward => self.go_to(state, self.position + 1),
            Intent::Restart | Intent::StartOver => self.start_over(state),
            Intent::Puzzle(PuzzleIntent::GoTo(count)) => self.go_to(state, *count),
            Intent::Puzzle(PuzzleIntent::Hint) => self.give_hint(state),
            Intent::Puzzle(PuzzleIntent::Tap(target)) => self.tap(state, *target),
            Intent::Puzzle(PuzzleIntent::Skip) => self.go_to(state, self.made.len()),
            Intent::Puzzle(PuzzleIntent::ToggleReplay) => self.toggle_replay(state),
            Intent::Puzzle(toggle @ (PuzzleIntent::ToggleDrop | PuzzleIntent::ToggleDuplicate)) => {
                let has_messages = state.run.read().world().messages_in_flight().next().is_some();
                let is_pressed = self.toggle == Some(*toggle);
                self.toggle = if has_messages && !is_pressed { Some(*toggle) } else { None };
                self.refusal = None;
            }
            Intent::SwitchActivity(None) if self.puzzle.is_none() => {
                state.switch_activity(None);
                editing::edit(self, state, Edit::ResumeClock(stepping::resume_clock));
                state.play();
            }
            Intent::Tool(Some(Tool::Drop)) => self.toggle = Some(PuzzleIntent::ToggleDrop),
            Intent::Select(item) => state.selection.select(*item, false),
            Intent::Overlay(Some(Overlay::Actions)) => {
                if let item @ Selection::Message(_) = state.selection.item {
                    self.tap(state, item);
                }
            }
            // A step that *Inspect* points at stands for its whole move.
            Intent::SeekStep(step) if state.is_inspecting() => {
                self.go_to(state, self.made.iter().filter(|(made, _)| made.first_step <= *step).count());
            }
            // Only a move lets time pass.
            Intent::TogglePlay
            | Intent::Play
            | Intent::SeekStep(_)
            | Intent::SeekTime(_)
            | Intent::RunTo(_)
            | Intent::RewindTo(_)
            | Intent::Tool(_) => {}
            Intent::Interact { interaction: Interaction::Insert(_), .. }
            | Intent::RunUntil(_)
            | Intent::RandomFaults(_) => {
                self.refusal = Some(strings::GAME_STANDS_STILL.get(lang).to_owned());
            }
            Intent::Interact { interaction: Interaction::Variant(_), .. }
            | Intent::AdjustSetting(..)
            | Intent::ReplaceActions(_)
            | Intent::Branch(_)
            | Intent::Overlay(Some(
                Overlay::Faults | Overlay::Search | Overlay::Compare | Overlay::Branches,
            )) if self.puzzle.is_some() => {
                self.refusal = Some(Refusal::NotAllowed.message(lang));
            }
            _ => return false,
        }
        true
    }

    /// Makes the move of the button at `index` among the lab's controls, or says why it has none.
    fn press(&mut self, state: &mut SharedState, index: usize) {
        let lang = state.environment.lang;
        let session = state.run.read();
        let actions = buttons::actions(&session, session.state(), index);
        self.refusal = state
            .script()
            .and_then(|script| script.refusal(&session, index, lang))
            .map(|reason| reason.text());
        drop(session);
        if !actions.is_empty() {
            self.make_move(state, &actions);
        }
    }

    /// Returns to the start. A puzzle keeps the abandoned run, so that *Undo* can restore it.
    fn start_over(&mut self, state: &mut SharedState) {
        if self.puzzle.is_some() && self.position > 0 {
            self.abandoned_run = Some(self.own_run.as_ref().unwrap_or(&state.run.read()).fork());
        }
        self.go_to(state, 0);
        self.own_run = self.puzzle.as_ref().map(Puzzle::start);
        self.show_own_run(state);
    }

    /// Delivers, drops or duplicates a tapped message, or selects a tapped node.
    fn tap(&mut self, state: &mut SharedState, target: Selection) {
        let toggle = self.toggle.take();
        let was_selected = state.selection.item == target;
        self.refusal = None;
        state.selection.select(Selection::Nothing, false);
        match target {
            Selection::Message(id) => {
                let id = state.run.read().world().message_in_flight(id).map(InFlightMessage::message_id);
                let action = id.map(match toggle {
                    None => Action::Deliver,
                    Some(PuzzleIntent::ToggleDrop) => Action::Drop,
                    Some(_) => Action::Duplicate,
                });
                self.make_move(state, action.as_slice());
                // Messages are often dropped in a row, and a second tap must not deliver one by surprise.
                let has_more = state.run.read().world().messages_in_flight().next().is_some();
                self.toggle = toggle.filter(|it| has_more && *it == PuzzleIntent::ToggleDrop);
            }
            Selection::Node(node) if !was_selected && !self.is_won() => {
                state.selection.item = target;
                // A node without moves says why it cannot crash.
                if !self.legal.iter().any(|it| it.last().and_then(Action::node) == Some(node))
                    && let Some((puzzle, standing)) = self.puzzle.as_ref().zip(self.standing.as_ref())
                    && let Err(refusal) = puzzle.permits(standing, &[Action::crash(node)])
                {
                    self.refusal = Some(refusal.message(state.environment.lang));
                }
            }
            _ => {}
        }
    }

    /// Returns whether the puzzle's solution moves an existing server.
    fn moves_servers(&self, state: &SharedState) -> bool {
        let mut moves = self.puzzle.iter().flat_map(Puzzle::solution);
        moves.any(|actions| move_line::reconfigured_server(&state.run.read(), &actions[0]).is_some())
    }

    fn make_move(&mut self, state: &mut SharedState, actions: &[Action]) {
        editing::edit(self, state, Edit::Act(actions, None));
    }

    /// Applies a move if the rules allow it, and returns whether they do.
    pub(super) fn try_move(&mut self, state: &mut SharedState, actions: &[Action]) -> bool {
        if self.is_won() || actions.is_empty() {
            return false;
        }
        let result = state.run.edit(|session| match &self.puzzle {
            Some(puzzle) => puzzle.make_move(session, actions),
            None => stepping::make_move(session, actions),
        });
        self.refusal = result.err().map(|refusal| match (refusal, actions) {
            // A tap on a free position adds a server unless one is selected.
            (Refusal::NotAllowed | Refusal::BudgetSpent, [Action::Join(_), _])
                if self.moves_servers(state) =>
            {
                strings::GAME_SELECT_FIRST.get(state.environment.lang).to_owned()
            }
            _ => refusal.message(state.environment.lang),
        });
        if result.is_ok() {
            self.abandoned_run = None;
            self.hint = HintState::Hidden;
            self.toggle = None;
            state.notice = None;
            self.has_moved = true;
            state.selection.select(Selection::Nothing, false);
        }
        result.is_ok()
    }
}
