//! How far the reader's latest move has played in a figure: the moves still to make, and what the choice of sentence depends on.
//!
//! One press of an author's button can make several moves, but the narrator describes only the latest. The flags of
//! [`RunProgress`] say when its words would mislead, and what the figure shows instead:
//!
//! | The press | Flag | The figure |
//! |---|---|---|
//! | Crashes a server and sends a read at once | `is_combined` | Names the button until the first event |
//! | Sends three writes, one after another | `is_series`, and `keeps_sentence` after each write | Keeps its sentence until that write's first event |
//! | Runs a load test, and stops the load at its end | `has_steps` | Ends on the situation, without "You stopped the load" |
//! | Starts a transfer, so that it can crash the coordinator | `is_automatic` | Does not keep the transfer's sentence as if the reader had chosen it |

use faultscope_lesson::narrator::PlannedMove;
use faultscope_sim::Action;

/// How far the reader's latest move has played.
#[derive(Default)]
pub(super) struct MoveProgress {
    pub(super) main: RunProgress,
    pub(super) second: RunProgress,
    /// The index of the button that was pressed.
    pub(super) pressed: usize,
    /// The real time since the narrator has had nothing left to say, in microseconds. It decides when playback stops.
    pub(super) silence_us: u64,
    /// The real time for which the current sentences have been shown, in microseconds. It decides whether they
    /// have been read.
    pub(super) sentence_us: u64,
    /// Whether the latest event is still shown, since the situation would otherwise replace it unread.
    pub(super) keeps_event: bool,
    /// Whether the reader has started playback at rest, which then goes on until they pause.
    pub(super) keeps_playing: bool,
}

/// How far a press has played in one of the runs.
#[derive(Default)]
pub(super) struct RunProgress {
    /// The moves that it has yet to make.
    pub(super) plan: Vec<PlannedMove>,
    /// Whether the latest move was a request that the reader did not choose.
    pub(super) is_automatic: bool,
    /// Whether it has just begun, either with several moves at once or with the first command of a series.
    pub(super) is_combined: bool,
    /// Whether it makes moves at several times, such as the steps of a load test.
    pub(super) has_steps: bool,
    /// Whether it gives several commands, which the reader has not given one by one.
    pub(super) is_series: bool,
    /// Whether the latest moves were such commands, so that the sentence stays until their first event.
    pub(super) keeps_sentence: bool,
}

impl MoveProgress {
    pub(super) fn planned_moves(&self) -> impl Iterator<Item = &PlannedMove> {
        self.main.plan.iter().chain(&self.second.plan)
    }
}

impl RunProgress {
    /// Begins a press at the virtual time `now_us`.
    pub(super) fn new(plan: Vec<PlannedMove>, now_us: u64) -> Self {
        let starts_now = plan.first().is_some_and(|first| first.position.now_us <= now_us);
        let is_series = starts_now && plan.iter().filter(|planned| is_chosen_command(planned)).count() > 1;
        let mut times_us = plan.iter().filter(|it| it.is_chosen).map(|it| it.position.now_us);
        let first_us = times_us.next();
        let has_steps = times_us.any(|time_us| Some(time_us) != first_us);
        Self { plan, has_steps, is_series, ..Self::default() }
    }

    /// Removes the moves up to a virtual time from the plan, and returns them.
    pub(super) fn take_due_moves(&mut self, until_us: u64) -> Vec<PlannedMove> {
        let due: Vec<PlannedMove> =
            self.plan.extract_if(.., |planned| planned.position.now_us <= until_us).collect();
        self.is_combined = false;
        if let Some(last) = due.last() {
            self.is_automatic = !last.is_chosen;
            self.keeps_sentence = self.is_series && due.iter().all(is_chosen_command);
        }
        due
    }
}

fn is_chosen_command(planned: &PlannedMove) -> bool {
    planned.is_chosen && planned.actions.iter().all(|it| matches!(it, Action::Command { .. }))
}
