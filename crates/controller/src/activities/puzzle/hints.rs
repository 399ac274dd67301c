//! A puzzle's hints. The first request shows the puzzle's idea in words, and each later one points at a move.
//!
//! That move comes from the *winning line*, a list of moves that win from the start. At first this is the author's solution. If the
//! user has left it, the web worker searches for another that keeps some or all of their moves. If it cannot keep all, the panel
//! offers to go back to the last that it keeps.

use faultscope_lab::i18n::{Lang, fill};
use faultscope_lesson::puzzle::Hint;

use super::Game;
use crate::intent::Selection;
use crate::state::SharedState;
use crate::strings;
use crate::worker::request::{Request, Response};

/// How much of a hint is shown at the current position.
#[derive(Default, PartialEq, Eq)]
pub(super) enum HintState {
    #[default]
    Hidden,
    /// The idea, with the request that tests the position, until that is answered.
    Idea(Option<String>),
    /// The worker has yet to answer this request.
    Searching(String),
    /// The next move of the winning line, or the way back to that line.
    Shown,
}

impl Game {
    pub(super) fn give_hint(&mut self, state: &mut SharedState) {
        let Some(puzzle) = &self.puzzle else { return };
        if self.is_won() {
            return;
        }
        self.refusal = None;
        self.toggle = None;
        // An open envelope could cover what the hint lights.
        state.selection.select(Selection::Nothing, false);
        let has_left_line = self.followed_moves() < self.position;
        let request = if has_left_line && !self.should_go_back() {
            let run = puzzle.spec(&state.run.read()).to_string();
            let request = Request::Hint { run, puzzle: self.source.clone() };
            Some(serde_json::to_string(&request).expect("two strings should serialise"))
        } else {
            None
        };
        self.hint = if self.has_seen_idea {
            request.map_or(HintState::Shown, HintState::Searching)
        } else {
            HintState::Idea(request)
        };
        self.has_seen_idea = true;
    }

    /// Takes the worker's answer, unless the user has moved on.
    pub(super) fn on_hint(&mut self, answer: &Response, lang: Lang) {
        let next = match self.hint {
            HintState::Idea(Some(_)) => HintState::Idea(None),
            HintState::Searching(_) => HintState::Shown,
            _ => return,
        };
        self.lang = None;
        match parse_hint(answer) {
            Ok(hint) => {
                let kept = self.made.iter().take(hint.kept_moves).map(|(made, _)| made.actions.clone());
                self.winning_line = kept.chain(hint.moves).collect();
                self.hint = next;
            }
            Err(reason) => {
                self.hint = HintState::Hidden;
                self.refusal = Some(fill!(strings::GAME_HINT_FAILED, lang, reason));
            }
        }
    }

    /// Returns whether a hint has found a win only from an earlier position.
    pub(super) fn should_go_back(&self) -> bool {
        matches!(self.hint, HintState::Idea(None) | HintState::Shown) && self.followed_moves() < self.position
    }

    /// Returns the number of the user's moves that follow the winning line.
    pub(super) fn followed_moves(&self) -> usize {
        let pairs = self.made.iter().take(self.position).zip(&self.winning_line);
        pairs.take_while(|((made, _), winning)| made.actions == **winning).count()
    }
}

/// Returns the hint in the worker's answer. The error is the worker's reason, or else the text that is not a hint.
fn parse_hint(answer: &Response) -> Result<Hint, &str> {
    match answer {
        Ok(text) => text.parse().map_err(|_| text.as_str()),
        Err(reason) => Err(reason),
    }
}
