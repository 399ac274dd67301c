//! Plays a puzzle at random and by search, to show its author how hard it is and how else it can be won.

use faultscope_framework::run::session::Session;
use faultscope_sim::{Action, KeyedRandom};

use super::game::Position;
use super::stepping::Move;
use super::{Puzzle, moves_of};

/// The length of a random game, as a multiple of the solution's.
const GAME_LENGTH_FACTOR: usize = 3;
/// The largest number of random moves in a detour.
const MAX_DETOUR_MOVES: usize = 3;
/// The work of each search here: about 40,000 moves, which is ten times a hint's.
const SEARCH_WORK: usize = 2_500_000;

/// The verbs of the moves that a game lists without an offer.
const LISTED_VERBS: [&str; 9] =
    ["deliver", "drop", "duplicate", "fire", "finish", "crash", "restart", "resume", "heal"];

/// Whether a game can still be won.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Prospect {
    /// These further moves win.
    Winnable(Vec<Move>),
    /// A `never` of the goal has happened, or a complete search has found no win.
    Lost,
    /// The search has found no win, but was not complete.
    Undecided,
}

impl Puzzle {
    /// Searches on from a game that is not won, with twenty times the work of a hint. This takes seconds.
    pub fn prospect(&self, session: &Session) -> Prospect {
        let made = self.made_actions(session);
        let solver = self.solver();
        let start = self.position_after(self.game.bare_start(), &made);
        // A failed search proves nothing if the puzzle allows moves that the search does not try, such as any command.
        let knows_all_moves = self.game.goal.allowances.iter().all(|allowance| {
            let verb = allowance.pattern.prefix.split('.').next().unwrap_or_default();
            LISTED_VERBS.contains(&verb)
                || self.offers.iter().any(|(_, action)| allowance.pattern.matches(action, &start.state.world))
        });
        let found = match solver.solve_blindly(&start, SEARCH_WORK) {
            Err(failure) if !failure.is_complete => solver.solve(&start, SEARCH_WORK),
            Err(_) if knows_all_moves || self.game.is_refuted(&start) => return Prospect::Lost,
            found => found,
        };
        found.map_or(Prospect::Undecided, |won| Prospect::Winnable(moves_of(&won.line[made.len()..])))
    }

    /// Returns every stored solution, as far as it is legal.
    pub fn solutions(&self) -> Vec<Vec<Move>> {
        self.solutions.iter().map(|line| moves_of(line)).collect()
    }

    /// Returns the first solution that a bounded breadth-first search finds, if any.
    pub fn search_solution(&self) -> Option<Vec<Move>> {
        let won = self.solver().solve_blindly(&self.game.bare_start(), SEARCH_WORK).ok()?;
        Some(moves_of(&won.line))
    }

    /// Plays at random for three times the solution's length, and returns the moves if they win. No move is wasted on
    /// dropping a message that may as well wait.
    pub fn random_win(&self, seed: u64) -> Option<Vec<Move>> {
        let solver = self.solver();
        let mut position = self.game.bare_start();
        for _ in 0..GAME_LENGTH_FACTOR * self.best.len() {
            self.play_at_random(&mut position, seed, &|actions| solver.is_useful(actions))?;
            if self.game.is_won(&position) {
                return Some(moves_of(&position.line));
            }
            if self.game.is_refuted(&position) {
                break;
            }
        }
        None
    }

    /// Returns a winning line without the moves that it does not need.
    pub fn shorten(&self, moves: &[Move]) -> Vec<Move> {
        let won = self.position_after(self.game.bare_start(), moves);
        moves_of(&self.solver().shorten(&self.game.bare_start(), won).line)
    }

    /// Returns lines that leave the best solution before each of its moves, by one, two and three random moves, and
    /// have not won.
    pub fn detours(&self, seed: u64) -> Vec<Vec<Move>> {
        let mut detours = Vec::new();
        for count in 0..self.best.len() {
            let mut position = self.position_after(self.game.bare_start(), &self.best[..count]);
            for _ in 0..MAX_DETOUR_MOVES {
                if self.play_at_random(&mut position, seed, &|_| true).is_none()
                    || self.game.is_won(&position)
                {
                    break;
                }
                detours.push(moves_of(&position.line));
            }
        }
        detours
    }

    /// Makes one of the legal moves that `is_wanted`, or returns `None` if there is none or the game refuses it.
    fn play_at_random(
        &self,
        position: &mut Position,
        seed: u64,
        is_wanted: &dyn Fn(&[Action]) -> bool,
    ) -> Option<()> {
        let stream = position.state.world.fingerprint();
        let random = |count: usize| KeyedRandom::new(seed, "puzzle", stream, count as u64);
        let mut known = self.solver().known_moves;
        randomize_numbers(&mut known, &random);
        let mut moves = self.game.legal_moves(position, &known);
        moves.retain(|actions| is_wanted(actions));
        let index = random(0).below(moves.len().max(1) as u32) as usize;
        let actions = moves.get(index)?;
        self.game.try_play(position, actions).ok().map(drop)
    }
}

/// Replaces the number that ends each command by a random one, up to the largest of them. A player has to find such a
/// number, for example a position on a ring, so a random game must not copy it from the solution.
fn randomize_numbers(moves: &mut [Move], random: &dyn Fn(usize) -> KeyedRandom) {
    let mut numbers = Vec::new();
    for action in moves.iter_mut().flatten() {
        if let Action::Command { tokens, .. } = action
            && let Some(last) = tokens.last_mut()
            && last.parse::<u16>().is_ok()
        {
            numbers.push(last);
        }
    }
    let largest = numbers.iter().filter_map(|it| it.parse::<u32>().ok()).max().unwrap_or(0);
    for (index, number) in numbers.into_iter().enumerate() {
        *number = random(index + 1).below(largest + 1).to_string();
    }
}
