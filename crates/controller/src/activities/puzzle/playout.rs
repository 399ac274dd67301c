//! The moves that the page makes by itself after a win: on to the result, or all over again under the real rule.
//!
//! A puzzle may change one rule of the protocol, so that it can be broken. The *replay* repeats the player's moves with the real
//! rule, and *parts* from their run at the first move that goes otherwise.

use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::LocalizedString;
use faultscope_lesson::language::sentence::reading_us;
use faultscope_lesson::puzzle::stepping;
use faultscope_lesson::puzzle::{Divergence, Puzzle};

/// The real time for which a move is shown that the player has already seen, in microseconds.
const QUICK_US: u64 = 500_000;
/// The least real time for which a new move is shown, in microseconds. It stays while its line is read.
const MIN_READING_US: u64 = 1_500_000;
/// The most real time for which a new move is shown, in microseconds.
const MAX_READING_US: u64 = 4_000_000;
/// The real time for the last move before a replay differs from the player's run, in microseconds.
const PAUSE_US: u64 = 2_000_000;
/// The real time for the winning move, and for the move at which a replay first differs, in microseconds.
const SLOW_US: u64 = 5_000_000;

/// A run with further moves, which are shown one at a time.
pub(super) struct Playout {
    /// Whether the run has the real rule.
    pub(super) is_replay: bool,
    /// The step of its prepared position.
    pub(super) start_step: u64,
    /// The number of its moves that are the player's, or repeat them.
    pub(super) own_moves: usize,
    /// The number of all its moves.
    pub(super) total_moves: usize,
    /// Where a replay parts from the player's run.
    pub(super) divergence: Option<Divergence>,
    /// What the last move has led to, in words.
    pub(super) result: Option<LocalizedString>,
    /// When the next move is due on the motion clock, in microseconds, or `None` while no move is being shown.
    pub(super) next_move_us: Option<u64>,
}

impl Playout {
    /// Continues a won game to its result. Returns the longer run with its cursor at the end.
    pub(super) fn to_result(puzzle: &Puzzle, won: &Session) -> (Self, Session) {
        let start_step = puzzle.start_step();
        let made = stepping::made_moves(won, start_step);
        let own_moves = made.iter().filter(|made| made.last_step <= won.step()).count();
        let mut session = won.fork();
        let result = puzzle.play_to_result(&mut session);
        let total_moves = stepping::made_moves(&session, start_step).len();
        let playout = Self {
            is_replay: false,
            start_step,
            own_moves,
            total_moves,
            divergence: None,
            result,
            next_move_us: None,
        };
        (playout, session)
    }

    /// Repeats a won game under the real rule, unless none has changed. Returns that run with its cursor at the end.
    pub(super) fn with_real_rule(puzzle: &Puzzle, won: &Session) -> Option<(Self, Session)> {
        let replay = puzzle.replay_with_real_rule(won)?;
        let playout = Self {
            is_replay: true,
            start_step: replay.start_step,
            own_moves: replay.repeated_moves,
            total_moves: stepping::made_moves(&replay.session, replay.start_step).len(),
            divergence: replay.divergence,
            result: replay.result,
            next_move_us: None,
        };
        Some((playout, replay.session))
    }

    /// Returns the number of moves after which a replay first shows something else than the player's run.
    pub(super) fn parting_position(&self) -> Option<usize> {
        self.divergence.map(|divergence| match divergence {
            Divergence::Differs(index) => index + 1,
            Divergence::Impossible(index) => index,
        })
    }

    /// Sets when the position after `position` moves, which is shown from `now_us` with its `line`, gives way to the next.
    pub(super) fn schedule(&mut self, position: usize, line: &str, now_us: u64) {
        let line_us = reading_us(line).clamp(MIN_READING_US, MAX_READING_US);
        let parting = self.parting_position().unwrap_or(self.own_moves);
        let shown_us = if !self.is_replay {
            if position == self.own_moves { SLOW_US } else { line_us }
        } else if position == parting && self.divergence.is_some() {
            SLOW_US
        } else if position + 1 == parting {
            PAUSE_US
        } else if position < parting {
            QUICK_US
        } else {
            line_us
        };
        self.next_move_us = (position < self.total_moves).then_some(now_us + shown_us);
    }
}
