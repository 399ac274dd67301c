//! Plays the `solve` lines of a puzzle. An `or` line separates one solution from the next.
//!
//! A malformed line is an error. A solution that merely fails to win is a flaw, which only verifying the puzzle reports.

use faultscope_i18n::Entry;
use faultscope_lab::i18n::LocalizedText;

use super::Block;
use crate::language::syntax::EntryExt;
use crate::puzzle::game::{Game, GameStatus, Position};
use crate::puzzle::pattern::read_move;
use crate::puzzle::search::Line;
use crate::puzzle::stepping::Refusal;
use crate::{LessonError, LessonErrorKind, strings};

/// Plays each solution as far as it is legal. Also returns the first claim of the goal that fails, if any.
pub(super) fn play_solutions(
    goal: Block<'_>,
    game: &Game,
) -> Result<(Vec<Line>, Option<LessonError>), LessonError> {
    let mut flaws = Vec::new();
    if game.is_won(&game.bare_start()) {
        flaws.push(LessonError::new(goal.line, LessonErrorKind::TrivialGoal));
    }
    if let Some(entry) = goal.entries.iter().find(|it| it.keyword == "or" && !it.text().is_empty()) {
        return Err(entry.error(LessonErrorKind::Syntax("or")));
    }
    let mut solutions = Vec::new();
    for entries in goal.entries.split(|entry| entry.keyword == "or") {
        let lines: Vec<&Entry<'_>> = entries.iter().filter(|it| it.keyword == "solve").collect();
        let last = lines.last().ok_or_else(|| goal.missing("solve"))?;
        let mut position = game.bare_start();
        for entry in &lines {
            if let Some(reason) = play_solve_line(entry, game, &mut position)? {
                flaws.push(entry.error(LessonErrorKind::WrongSolution(reason)));
                break;
            }
        }
        if let Some(reason) = why_not_won(game.outcome(&position)) {
            flaws.push(last.error(LessonErrorKind::WrongSolution(reason)));
        }
        solutions.push(position.line);
    }
    Ok((solutions, flaws.into_iter().next()))
}

/// Makes the move of a `solve` line. If the line is well-formed but its move cannot be made, returns the reason.
fn play_solve_line(
    entry: &Entry<'_>,
    game: &Game,
    position: &mut Position,
) -> Result<Option<LocalizedText>, LessonError> {
    let text = entry.expect_argument("solve MOVE")?;
    let actions = read_move(text, &game.session, &position.state.world).map_err(|kind| entry.error(kind))?;
    if game.is_won(position) {
        return Ok(Some(strings::SOLVE_AFTER_WIN));
    }
    let Some(actions) = actions else { return Ok(Some(strings::SOLVE_NO_TARGET)) };
    match game.permits(position, &actions) {
        Err(Refusal::NotAllowed | Refusal::BudgetSpent) => return Ok(Some(strings::SOLVE_NOT_ALLOWED)),
        Err(refusal) => return Ok(Some(refusal.text())),
        Ok(()) => {}
    }
    let played = game.play(position, &actions);
    match game.endless_line(position, &played) {
        Some(line) => Err(LessonError::new(line, LessonErrorKind::EndlessAuto)),
        None => Ok(None),
    }
}

const fn why_not_won(outcome: GameStatus) -> Option<LocalizedText> {
    match outcome {
        GameStatus::Open => Some(strings::SOLVE_STOPS_SHORT),
        GameStatus::Recovers => Some(strings::OUTCOME_RECOVERS),
        GameStatus::RealRuleToo => Some(strings::OUTCOME_REAL_RULE_TOO),
        GameStatus::Won => None,
    }
}
