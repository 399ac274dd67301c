//! Puzzles: goals that the player reaches [step by step](stepping), often under a changed rule.
//!
//! `docs/reference/puzzles.md` describes the file. A [`Puzzle`] never changes. A game is a [`Session`] that begins with
//! [`Puzzle::start`], and its moves are those before the cursor, so going back is seeking.
//!
//! The rules are in `game`, which plays moves on a bare *position* instead of a session, because a search for a hint
//! tries thousands. The methods here replay a session's moves to get its position, and copy new moves back into the
//! session.

mod changed_rule;
mod conditions;
mod epilogue;
mod game;
pub mod move_line;
pub mod names;
mod parser;
mod pattern;
mod search;
pub mod stepping;
mod trials;

use std::fmt;
use std::str::FromStr;
use std::sync::Arc;

use faultscope_framework::run::move_log::applied_actions;
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::{Lang, LocalizedString, LocalizedText, fill};
use faultscope_sim::{Action, ParseErrorKind, RunSpec, ScheduledAction};

pub use self::changed_rule::{Divergence, RealReplay};
use self::epilogue::Epilogue;
pub use self::game::GameStatus;
use self::game::{Game, Position};
pub use self::parser::run_spec;
use self::pattern::NamedMove;
pub use self::pattern::write_move;
use self::search::{Line, Solver};
use self::stepping::{MadeMove, Move, Refusal, made_moves, split_moves};
pub use self::trials::Prospect;
use crate::exercise::grade::{Grade, Rejection};
use crate::language::placeholders::{self, Placeholder};
use crate::{LessonError, LessonErrorKind, strings};

/// The work allowed for a hint's search from the player's position: about 3,000 moves. If that fails, the position
/// before it is searched with the same allowance, less two thirds of the work just done, and so on.
const HINT_WORK: usize = 240_000;
/// The least work for an earlier position, which is enough to follow a solution.
const MIN_HINT_WORK: usize = 3_000;

/// Returns whether a lesson file is a puzzle, which [`Lesson`](crate::Lesson) does not parse.
pub fn is_puzzle(text: &str) -> bool {
    text.strip_prefix('\u{feff}').unwrap_or(text).lines().any(|line| line.starts_with("puzzle "))
}

/// A puzzle, with its prepared position. The placeholders of its public texts are filled.
pub struct Puzzle {
    /// The id. For a built-in puzzle, it matches the file name.
    pub id: String,
    /// The goal, in a few words.
    pub title: LocalizedString,
    /// What the player needs to know at the start.
    pub introduction: LocalizedString,
    /// The first hint.
    pub idea: LocalizedString,
    /// The rule that has changed, if any.
    pub rule: Option<ChangedRule>,
    /// The moves that are buttons, with their labels.
    pub offers: Vec<(LocalizedString, Action)>,
    progress: Option<LocalizedString>,
    explanation: LocalizedString,
    game: Game,
    /// What a win leads to.
    result: Option<Epilogue>,
    /// What the same moves lead to under the real rule.
    good_ending: Option<Epilogue>,
    solutions: Vec<Line>,
    best: Vec<Move>,
    flaw: Option<LessonError>,
}

/// A rule of the protocol, in words.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ChangedRule {
    /// The real rule.
    pub original: LocalizedString,
    /// The puzzle's version.
    pub changed: LocalizedString,
    /// What that does in a move, as a clause about the node that moves, such as "it forgets its vote".
    pub effect: Option<LocalizedString>,
}

/// What a page shows of a game.
#[derive(Clone)]
pub struct Standing {
    /// Whether the game is won, or why not.
    pub outcome: GameStatus,
    /// The number of moves made.
    pub move_count: usize,
    /// The legal moves, except for commands and partitions that are not offered. Empty once the game is won.
    pub moves: Vec<Move>,
    /// The kinds of move that are allowed a limited number of times.
    pub budgets: Vec<Budget>,
    /// A clause on where the goal stands.
    pub progress: Option<LocalizedString>,
    /// The explanation of a win, or why this is none.
    pub remark: Option<LocalizedString>,
    position: Position,
}

/// A limit on one kind of move.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Budget {
    /// The kind, such as "Crashes".
    pub label: LocalizedString,
    /// The number of such moves that remain.
    pub left: u32,
    /// Their number at the start.
    pub total: u32,
}

/// A sequence of moves that wins. Keep it while the player follows it: a new search after each move might choose
/// another sequence each time, and never reach the goal.
///
/// As text, it is the number and the moves, separated by semicolons: `2;crash.n2 restart.n2;deliver.n3-n2.1`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Hint {
    /// The number of the player's moves after which it starts. If there are more, no win was found after them, which
    /// does not prove that there is none.
    pub kept_moves: usize,
    /// The moves from there.
    pub moves: Vec<Move>,
}

impl fmt::Display for Hint {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{};{}", self.kept_moves, format_moves(&self.moves))
    }
}

impl FromStr for Hint {
    type Err = ParseErrorKind;

    fn from_str(text: &str) -> Result<Self, ParseErrorKind> {
        let (count, moves) = text.split_once(';').unwrap_or((text, ""));
        let kept_moves = count.parse().map_err(|_| ParseErrorKind::BadNumber(count.to_owned()))?;
        Ok(Self { kept_moves, moves: parse_moves(moves)? })
    }
}

/// Writes moves without their times and follow-ups: `crash.n2 restart.n2;deliver.n3-n2.1`.
pub fn format_moves(moves: &[Move]) -> String {
    let moves: Vec<String> = moves.iter().map(|actions| format_move(actions)).collect();
    moves.join(";")
}

fn format_move(actions: &[Action]) -> String {
    let words: Vec<String> = actions.iter().map(Action::to_string).collect();
    words.join(" ")
}

/// Reads the text of [`format_moves`].
///
/// # Errors
/// Fails if an action is malformed.
pub fn parse_moves(text: &str) -> Result<Vec<Move>, ParseErrorKind> {
    text.split_terminator(';')
        .map(|part| part.split(' ').map(Action::parse).collect::<Result<Move, _>>())
        .collect()
}

impl Puzzle {
    /// Checks that the start is not won, that each solution wins with its last move, and that the best leads to each `result`.
    ///
    /// # Errors
    /// Returns the line at which that fails.
    pub fn verify(&self) -> Result<(), LessonError> {
        if let Some(flaw) = &self.flaw {
            return Err(flaw.clone());
        }
        let Ok(mut won) = self.play(&self.best) else { return Ok(()) };
        let unreached = |epilogue: &Epilogue| {
            LessonError::new(epilogue.line, LessonErrorKind::WrongSolution(strings::RESULT_NOT_REACHED))
        };
        if let Some(epilogue) = &self.good_ending
            && self.replay_with_real_rule(&won).is_some_and(|replay| replay.result.is_none())
        {
            return Err(unreached(epilogue));
        }
        if let Some(epilogue) = &self.result
            && epilogue.play(&mut won).is_none()
        {
            return Err(unreached(epilogue));
        }
        Ok(())
    }

    /// Returns a new game.
    pub fn start(&self) -> Session {
        self.game.session.fork()
    }

    /// Returns the step of the prepared position.
    pub fn start_step(&self) -> u64 {
        self.game.session.step()
    }

    /// Returns the best known solution, which need not be the shortest.
    pub fn solution(&self) -> &[Move] {
        &self.best
    }

    /// Returns the virtual time for which the goal must last once the clock resumes, in microseconds, if it must.
    pub fn clock_us(&self) -> Option<u64> {
        self.game.goal.afterwards.as_ref().map(|_| self.game.goal.within_us)
    }

    fn solver(&self) -> Solver<'_> {
        Solver::new(&self.game, &self.solutions)
    }

    fn made_moves(&self, session: &Session) -> Vec<MadeMove> {
        let mut moves = made_moves(session, self.start_step());
        moves.retain(|made| made.last_step <= session.step());
        moves
    }

    /// Returns the actions of each move before the cursor.
    fn made_actions(&self, session: &Session) -> Vec<Move> {
        self.made_moves(session).into_iter().map(|made| made.actions).collect()
    }

    fn position(&self, session: &Session) -> Position {
        self.position_after(self.game.start(), &self.made_actions(session))
    }

    fn position_after(&self, mut position: Position, moves: &[Move]) -> Position {
        for actions in moves {
            self.game.play(&mut position, actions);
        }
        position
    }

    /// Judges a game at its cursor, by replaying its moves.
    pub fn standing(&self, session: &Session) -> Standing {
        let position = self.position(session);
        let outcome = self.game.outcome(&position);
        let to_owned = |text: LocalizedText| LocalizedString::from_fn(&|lang| text.get(lang).to_owned());
        let remark = match (outcome, self.game.miss(&position)) {
            (GameStatus::Won, _) => Some(filled(&self.explanation, session)),
            (GameStatus::RealRuleToo, _) => Some(to_owned(strings::OUTCOME_REAL_RULE_TOO)),
            (_, Some(miss)) => Some(filled(miss, session)),
            (GameStatus::Recovers, None) => Some(to_owned(strings::OUTCOME_RECOVERS)),
            (GameStatus::Open, None) => None,
        };
        Standing {
            outcome,
            move_count: position.line.len(),
            moves: if outcome == GameStatus::Won {
                Vec::new()
            } else {
                self.game.legal_moves(&position, &[])
            },
            budgets: self.budgets(&position),
            progress: self.progress.as_ref().map(|text| filled(text, session)),
            remark,
            position,
        }
    }

    fn budgets(&self, position: &Position) -> Vec<Budget> {
        let mut budgets = Vec::new();
        for (allowance, &left) in self.game.goal.allowances.iter().zip(&position.left) {
            if let (Some(total), Some(left)) = (allowance.limit, left)
                && total > 0
            {
                budgets.push(Budget { label: allowance.label.clone(), left, total });
            }
        }
        budgets
    }

    /// Checks a move without making it.
    ///
    /// # Errors
    /// Returns why it is not legal.
    pub fn permits(&self, standing: &Standing, actions: &[Action]) -> Result<(), Refusal> {
        self.game.permits(&standing.position, actions)
    }

    /// Makes a move at the cursor, in place of any later ones. It creates no branch and no undo entry.
    ///
    /// # Errors
    /// Returns why it is not legal. The game is then unchanged.
    pub fn make_move(&self, session: &mut Session, actions: &[Action]) -> Result<(), Refusal> {
        let mut position = self.position(session);
        self.game.permits(&position, actions)?;
        let step = position.state.world.steps();
        let played = self.game.try_play(&mut position, actions)?;
        session.seek_step(step);
        extend(session, &played);
        Ok(())
    }

    /// Returns a new game after these moves.
    ///
    /// # Errors
    /// Returns why one of them is not legal.
    pub fn play(&self, moves: &[Move]) -> Result<Session, Refusal> {
        let mut session = self.start();
        let mut position = self.game.bare_start();
        let mut played = Vec::new();
        for actions in moves {
            self.game.permits(&position, actions)?;
            played.extend(self.game.try_play(&mut position, actions)?);
        }
        extend(&mut session, &played);
        Ok(session)
    }

    /// Returns the run spec of a game's moves, with its cursor after the last.
    pub fn spec(&self, session: &Session) -> RunSpec {
        let step = self.made_moves(session).last().map_or(self.start_step(), |made| made.last_step);
        let mut spec = RunSpec { cursor: Some(step), ..session.spec_without_cursor() };
        spec.actions.retain(|scheduled| scheduled.time.at_us <= session.position_after(step).now_us);
        spec
    }

    /// Returns the game that a run spec records, after its last move. What follows a resumed clock is left out.
    ///
    /// # Errors
    /// Fails if the run has another start, an illegal move, or other follow-ups.
    pub fn restore(&self, run: &RunSpec) -> Result<Session, Rejection> {
        let mut session = self.start();
        let mut position = self.game.bare_start();
        let given = Session::at_start(session.lab(), run).map_err(Rejection::Run)?;
        let own_setup = spec_without_actions(&session);
        if own_setup != spec_without_actions(&given) || own_setup.lab != run.lab {
            return Err(Rejection::AlteredStart);
        }
        let moves = run.actions.strip_prefix(session.run().actions()).ok_or(Rejection::AlteredStart)?;
        let mut played = Vec::new();
        for (actions, instant) in split_moves(moves) {
            if self.game.permits(&position, &actions).is_err()
                || self.game.try_play(&mut position, &actions).as_deref() != Ok(instant)
            {
                return Err(Rejection::NotOffered(instant[0].action.clone()));
            }
            played.extend_from_slice(instant);
        }
        extend(&mut session, &played);
        Ok(session)
    }

    /// Replays a submitted game, and grades its last position.
    pub fn grade(&self, run: &RunSpec) -> Grade {
        match self.restore(run) {
            Ok(session) if self.game.is_won(&self.position(&session)) => Grade::Reached(session.now_us()),
            Ok(_) => Grade::Missed,
            Err(rejection) => Grade::Rejected(rejection),
        }
    }

    /// Plays a won game on to its result, and returns that in words. Returns `None`, and leaves the game as it is, if the puzzle
    /// has no `result` or this win does not lead to it.
    pub fn play_to_result(&self, session: &mut Session) -> Option<LocalizedString> {
        self.result.as_ref()?.play(session)
    }

    /// Tells each move of a game, including those after its cursor, and says where the changed rule acts.
    pub fn describe_moves(&self, session: &Session, lang: Lang) -> Vec<String> {
        let moves = made_moves(session, self.start_step());
        let mut lines = Vec::new();
        for (made, rule_acts) in moves.iter().zip(self.changed_rule_acts(session)) {
            let line = move_line::describe(session, made, lang);
            lines.push(match &self.rule {
                Some(rule) if rule_acts => match &rule.effect {
                    Some(effect) => fill!(strings::LINE_RULE_EFFECT, lang, line, effect = effect.get(lang)),
                    None => fill!(strings::LINE_RULE_ACTS, lang, line),
                },
                _ => line,
            });
        }
        lines
    }

    /// Returns a winning line from the cursor or, if a bounded search finds none, from the latest earlier position for
    /// which it does. The puzzle must be [verified](Self::verify).
    pub fn hint(&self, session: &Session) -> Hint {
        let mut position = self.game.bare_start();
        let mut positions = Vec::new();
        for made in self.made_moves(session) {
            self.game.play(&mut position, &made.actions);
            positions.push(position.clone());
        }
        if self.game.is_won(&position) {
            return Hint { kept_moves: positions.len(), moves: Vec::new() };
        }
        let solver = self.solver();
        let mut work = HINT_WORK;
        for start in positions.iter().rev() {
            match solver.solve(start, work) {
                Ok(won) => {
                    return Hint {
                        kept_moves: start.line.len(),
                        moves: moves_of(&won.line[start.line.len()..]),
                    };
                }
                Err(failure) => work = (work - failure.work * 2 / 3).max(MIN_HINT_WORK),
            }
        }
        Hint { kept_moves: 0, moves: self.best.clone() }
    }
}

fn spec_without_actions(session: &Session) -> RunSpec {
    RunSpec { actions: Vec::new(), ..session.spec_without_cursor() }
}

fn moves_of(line: &[Arc<NamedMove>]) -> Vec<Move> {
    line.iter().map(|named| named.actions.clone()).collect()
}

/// Fills a text's placeholders from the state at the cursor.
fn filled(text: &LocalizedString, session: &Session) -> LocalizedString {
    LocalizedString::from_fn(&|lang| {
        placeholders::fill(text.get(lang), &|key| {
            Placeholder::evaluate(key, session, &[], lang).into_text(lang)
        })
    })
}

/// Replaces the actions after the cursor of a run whose clock has stopped, and moves the cursor to the end.
fn extend(session: &mut Session, played: &[ScheduledAction]) {
    let actions = [applied_actions(session), played].concat();
    session.switch_to_actions(&actions, false);
    session.play_ahead(u64::MAX, u64::MAX);
    session.seek_step(session.len());
}
