//! Divides the simulation behind a story or a plan into slices of a bounded number of steps.
//!
//! The work is written as ordinary `async` code that awaits these methods. They suspend it whenever a slice is used up, and
//! each poll runs one more. Nothing else can happen to the work in between, so its result does not depend on the slices.

use std::cell::Cell;
use std::future::poll_fn;
use std::pin::{Pin, pin};
use std::task::{Context, Poll, Waker};

use faultscope_framework::run::session::{CursorPosition, Session};
use faultscope_sim::{Run, SimState, Step};

/// The number of steps in one slice. Those of the slowest lab take a few milliseconds in a browser.
pub const SLICE_STEPS: u64 = 48;

/// The number of steps that take as long as finding the situation in one state.
const SITUATION_STEPS: u64 = 8;

/// The steps that are left in the current slice.
pub(crate) struct Slices {
    size_steps: u64,
    left_steps: Cell<u64>,
}

impl Slices {
    /// Creates the slices for work on the session's run.
    pub(crate) fn of(session: &Session) -> Self {
        Self::new(session.step_budget(SLICE_STEPS))
    }

    /// Creates slices of this many steps, and at least one.
    pub(super) fn new(size_steps: u64) -> Self {
        let size_steps = size_steps.max(1);
        Self { size_steps, left_steps: Cell::new(size_steps) }
    }

    /// Creates one slice without a limit.
    pub(crate) fn unbounded() -> Self {
        Self::new(u64::MAX)
    }

    /// Counts steps against the slice, and waits for the next if it is used up.
    async fn spend(&self, steps: u64) {
        self.left_steps.set(self.left_steps.get().saturating_sub(steps));
        poll_fn(|_| {
            if self.left_steps.get() > 0 {
                return Poll::Ready(());
            }
            self.left_steps.set(self.size_steps);
            Poll::Pending
        })
        .await;
    }

    /// Calls `play` with a number of steps to simulate, until it returns fewer or has simulated `max_steps`.
    pub(super) async fn play(&self, mut max_steps: u64, play: &mut dyn FnMut(u64) -> u64) {
        while max_steps > 0 {
            let steps = max_steps.min(self.left_steps.get());
            let played = play(steps);
            self.spend(played).await;
            max_steps = if played < steps { 0 } else { max_steps - played };
        }
    }

    /// Brings a state of `run` to step `last`, and shows each step to `observer`.
    pub(super) async fn advance(
        &self,
        run: &Run,
        state: &mut SimState,
        last: u64,
        observer: &mut dyn FnMut(&SimState, &Step),
    ) {
        let max_steps = last.min(run.len()).saturating_sub(state.world.steps());
        let mut play = |steps| {
            let end = state.world.steps() + steps;
            run.advance_to(state, end, observer)
        };
        self.play(max_steps, &mut play).await;
    }

    /// Like [`Run::state_after`]. The run then has that state at hand, until a few others have been asked for.
    pub(super) async fn state_after(&self, run: &Run, step: u64) -> SimState {
        if step >= run.len() {
            return run.state_after(step);
        }
        let mut state = run.stored_state_before(step);
        self.advance(run, &mut state, step, &mut |_, _| {}).await;
        run.remember(&state);
        state
    }

    /// Like [`Run::replay`].
    pub(super) async fn replay(
        &self,
        run: &Run,
        first: u64,
        last: u64,
        observer: &mut dyn FnMut(&SimState, &Step),
    ) {
        let mut state = self.state_after(run, first.saturating_sub(1)).await;
        self.advance(run, &mut state, last, observer).await;
    }

    /// Like [`Session::seek_step`].
    pub(super) async fn seek(&self, session: &mut Session, step: u64) {
        if step != session.step() {
            self.state_after(session.run(), step).await;
        }
        session.seek_step(step);
    }

    /// Like [`Session::go_to`].
    pub(super) async fn go_to(&self, session: &mut Session, position: CursorPosition) {
        let missing = position.step.saturating_sub(session.len());
        self.play(missing, &mut |steps| session.play_ahead(u64::MAX, steps)).await;
        self.seek(session, position.step).await;
        session.go_to(position, 0);
    }

    /// Counts the search for one state's situation against the slice.
    pub(super) async fn spend_on_situation(&self) {
        self.spend(SITUATION_STEPS).await;
    }
}

/// Work that its owner continues slice by slice.
pub struct Job<T> {
    work: Pin<Box<dyn Future<Output = T>>>,
    result: Option<T>,
}

impl<T> Job<T> {
    /// Creates a job of which no slice has run.
    pub(crate) fn new(work: impl Future<Output = T> + 'static) -> Self {
        Self { work: Box::pin(work), result: None }
    }

    /// Runs the next slice, if there is one.
    pub fn run_slice(&mut self) {
        if self.result.is_none() {
            self.result = run_slice(self.work.as_mut());
        }
    }

    /// Returns whether the last slice has run.
    pub const fn is_done(&self) -> bool {
        self.result.is_some()
    }

    /// Runs any slices that remain, and returns the result.
    pub fn finish(self) -> T {
        self.result.unwrap_or_else(|| run_to_end(self.work))
    }
}

/// Runs one slice of `work`, and returns its result if that was the last.
fn run_slice<T>(work: Pin<&mut (dyn Future<Output = T> + '_)>) -> Option<T> {
    match work.poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(result) => Some(result),
        Poll::Pending => None,
    }
}

/// Runs all slices of `work`.
pub(crate) fn run_to_end<T>(work: impl Future<Output = T>) -> T {
    let mut work = pin!(work);
    loop {
        if let Some(result) = run_slice(work.as_mut()) {
            return result;
        }
    }
}
