//! The sentences of a game's panel: what can be tapped, hints, and remarks on a win or a replay.

use faultscope_lab::i18n::{Lang, fill};
use faultscope_lesson::puzzle::move_line;
use faultscope_lesson::puzzle::stepping;
use faultscope_lesson::puzzle::{Divergence, Puzzle};
use faultscope_sim::Action;

use super::Presenter;
use crate::activities::puzzle::hints::HintState;
use crate::puzzle::PuzzleIntent;
use crate::strings;
use crate::view::violations;

impl Presenter<'_> {
    pub(super) fn instruction(&self) -> String {
        let targets = [
            (strings::GAME_TAP_MESSAGE, self.allows(|it| matches!(it, Action::Deliver(_)))),
            (strings::GAME_TAP_TIMER, self.allows(|it| matches!(it, Action::Fire { .. }))),
            (
                strings::GAME_TAP_NODE,
                self.allows(|it| matches!(it, Action::Crash { .. } | Action::Restart(_))),
            ),
        ];
        let targets = targets.iter().filter(|(_, is_allowed)| *is_allowed).map(|(text, _)| self.text(*text));
        match targets.reduce(|first, second| fill!(strings::GAME_OR, self.lang, first, second)) {
            _ if !self.session.world().is_manual() => self.text(strings::GAME_CLOCK_RESUMED),
            _ if self.game.is_won() => String::new(),
            _ if self.game.toggle.is_some() => self.text(strings::GAME_STANDS_STILL),
            Some(targets) => fill!(strings::GAME_INSTRUCTION, self.lang, targets),
            None => self.text(strings::GAME_STANDS_STILL),
        }
    }

    pub(super) fn note(&self) -> Option<String> {
        let Self { game, lang, .. } = *self;
        if let Some(toggle) = game.toggle {
            let is_drop = toggle == PuzzleIntent::ToggleDrop;
            return Some(self.text(if is_drop {
                strings::GAME_TAP_TO_DROP
            } else {
                strings::GAME_TAP_TO_DUPLICATE
            }));
        }
        let Some(puzzle) = &game.puzzle else {
            return violations::lines(self.session, None, false, lang).pop().map(|line| line.text);
        };
        Some(match (&game.hint, self.lit) {
            _ if game.is_replay() => self.replay_note(puzzle)?,
            _ if game.is_won() && !self.is_at_end() => return None,
            (_, Some(lit)) => {
                let number = game.position + 1;
                let total = game.winning_line.len();
                let what = self.labels(lit).long;
                if total - game.position > puzzle.solution().len() {
                    fill!(strings::GAME_TRY_DETOUR, lang, what, total)
                } else {
                    fill!(strings::GAME_TRY, lang, what, number, total)
                }
            }
            (HintState::Shown, _) => self.text(strings::GAME_NO_KNOWN_WIN),
            (HintState::Searching(_), _) => self.text(strings::GAME_SEARCHING),
            (HintState::Idea(_), _) if game.should_go_back() => {
                fill!(strings::GAME_IDEA_EARLIER, lang, idea = puzzle.idea.get(lang))
            }
            (HintState::Idea(_), _) => puzzle.idea.get(lang).to_owned(),
            (HintState::Hidden, _) => game.standing.as_ref()?.remark.as_ref()?.get(lang).to_owned(),
        })
    }

    /// Returns whether no move of a playout is left to show.
    fn is_at_end(&self) -> bool {
        self.game.playout.as_ref().is_none_or(|playout| self.game.position == playout.total_moves)
    }

    /// Says what a win has led to, once that is in the picture.
    pub(super) fn result(&self) -> Option<String> {
        let playout = self.game.playout.as_ref().filter(|it| !it.is_replay && self.is_at_end())?;
        Some(playout.result.as_ref()?.get(self.lang).to_owned())
    }

    /// Says where the replay with the real rule parts from the user's run or, at its end, how it has ended.
    fn replay_note(&self, puzzle: &Puzzle) -> Option<String> {
        let Self { game, lang, .. } = *self;
        let own = game.own_run.as_ref()?;
        let playout = game.playout.as_ref()?;
        if self.is_at_end()
            && let Some(result) = &playout.result
        {
            return Some(result.get(lang).to_owned());
        }
        if playout.parting_position() != Some(game.position) {
            return self.is_at_end().then(|| self.text(strings::GAME_SAME));
        }
        let own_moves = stepping::made_moves(own, puzzle.start_step());
        let own_line = |index: usize| Some(move_line::describe(own, own_moves.get(index)?, lang));
        Some(match playout.divergence? {
            Divergence::Differs(index) => {
                let (own, (_, line)) = (own_line(index)?, game.made.get(index)?);
                if own == *line {
                    self.text(strings::GAME_DIFFERS_INSIDE)
                } else {
                    fill!(strings::GAME_DIFFERS, lang, own = without_shared_ending(&own, line, lang))
                }
            }
            Divergence::Impossible(index) => fill!(strings::GAME_IMPOSSIBLE, lang, line = own_line(index)?),
        })
    }
}

/// Removes the last sentence of `line` if `other` has it too, since it would hide their difference.
fn without_shared_ending<'a>(line: &'a str, other: &str, lang: Lang) -> &'a str {
    match line.rsplit_once(if lang == Lang::Zh { "。" } else { ". " }) {
        Some((start, ending)) if other.ends_with(ending) => start,
        _ => line,
    }
}
