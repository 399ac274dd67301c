//! A running program, and snapshots of it.

use std::mem;
use std::sync::Arc;

use crate::engine::{FUEL, Machine, STACK, START};
use crate::host::Host;
use crate::image::Image;
use crate::{EngineError, Module, State};

/// The number of calls to `sched_yield` in one run from which a program counts as spinning.
const SPINNING_YIELDS: u32 = 100;

/// The result of [`Instance::run`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Output {
    /// What the program wrote to standard output. It may end within a line.
    pub stdout: Vec<u8>,
    /// What the program wrote to standard error.
    pub stderr: Vec<u8>,
    /// The fuel that the program used.
    pub fuel: u32,
    /// Why the run ended.
    pub state: State,
}

/// Where a program is between runs.
#[derive(Clone, Copy)]
enum Position {
    /// It continues from this argument of [`Machine::run`].
    Entry(i32),
    Ended(State),
}

/// The complete state of a Go program between runs. It does not depend on the engine.
pub(crate) struct Snapshot {
    image: Arc<Image>,
    globals: Vec<i64>,
    host: Host,
    position: Position,
}

/// A program with its own memory and environment.
///
/// Chromium allows only about 120 memories at a time, so prefer [`restart`](Self::restart) to creating instances.
pub struct Instance {
    module: Module,
    machine: Box<dyn Machine>,
    /// Whether the module's machine code existed when `machine` was created.
    pub(crate) was_compiled: bool,
    initial_globals: Vec<i64>,
    host: Host,
    position: Position,
}

impl Instance {
    /// Creates a program that has not started. `seed` determines its random numbers.
    ///
    /// # Errors
    /// Fails if the engine cannot allocate the instance.
    pub fn new(module: &Module, seed: u64) -> Result<Self, EngineError> {
        let was_compiled = module.code.is_compiled();
        let mut machine = module.code.instantiate(module.global_count)?;
        module.image.copy_to(&mut *machine.memory(), 0);
        Ok(Self {
            module: module.clone(),
            initial_globals: (0..module.global_count).map(|index| machine.global(index)).collect(),
            machine,
            was_compiled,
            host: Host::new(seed, module.image.page_count(), module.is_go()),
            position: Position::Entry(START),
        })
    }

    /// Makes the instance equal to a new one.
    ///
    /// # Errors
    /// Fails if the engine cannot allocate memory. The instance is then unchanged.
    pub fn restart(&mut self, seed: u64) -> Result<(), EngineError> {
        if !self.module.is_go() {
            return Self::new(&self.module, seed).map(|new| *self = new);
        }
        self.restore(&Snapshot {
            image: Arc::clone(&self.module.image),
            globals: self.initial_globals.clone(),
            host: Host::new(seed, self.module.image.page_count(), true),
            position: Position::Entry(START),
        })
    }

    /// Sets the wall clock `shift_us` ahead of the time given to [`Self::run`], or behind it if negative, until the next
    /// call or restart. The monotonic clock is not affected. WASI has no time before 1970.
    pub fn shift_wall_clock(&mut self, shift_us: i64) {
        self.host.wall_shift_ns = shift_us.saturating_mul(1_000);
    }

    /// Advances the clocks to `now_us`, appends to standard input, and runs the program until it blocks or ends.
    ///
    /// One unit of `fuel`, of which at most 2³¹ − 1 are used, pays for a loop iteration, a call, or 64 bytes of a bulk
    /// operation. A program that has ended does nothing, and reports its final state again.
    pub fn run(&mut self, now_us: u64, stdin: &[u8], fuel: u32) -> Output {
        let entry = match self.position {
            Position::Entry(entry) => entry,
            Position::Ended(state) => {
                return Output { stdout: Vec::new(), stderr: Vec::new(), fuel: 0, state };
            }
        };
        self.move_to_compiled_code();
        let fuel = i64::from(fuel).min(i32::MAX.into());
        self.machine.set_global(FUEL, fuel);
        self.host.begin_run(now_us, stdin);
        let outcome = self.machine.run(&mut self.host, entry);
        let remaining = self.machine.global(FUEL);
        let state = match self.host.stop {
            Some((_, state)) => state,
            None if remaining < 0 && self.host.yield_count >= SPINNING_YIELDS => State::Spinning,
            None if remaining < 0 => State::OutOfFuel,
            None if self.machine.global(STACK) < 0 => State::StackOverflow,
            None => outcome,
        };
        self.position = match self.host.stop.take() {
            Some((call, State::Blocked { .. })) => Position::Entry(call as i32),
            _ => Position::Ended(state),
        };
        let (stdout, stderr) = (mem::take(&mut self.host.stdout), mem::take(&mut self.host.stderr));
        Output { stdout, stderr, fuel: (fuel - remaining.max(0)) as u32, state }
    }

    /// Copies the program's state. Returns `None` unless [`Module::is_go`].
    pub(crate) fn snapshot(&mut self) -> Option<Snapshot> {
        if !self.module.is_go() {
            return None;
        }
        let image = Image::capture(&*self.machine.memory(), self.host.page_count, &self.module.image);
        let globals = (0..self.module.global_count).map(|index| self.machine.global(index)).collect();
        Some(Snapshot { image: Arc::new(image), globals, host: self.host.clone(), position: self.position })
    }

    /// Returns to a snapshot, which must be of an instance of the same module.
    ///
    /// # Errors
    /// Fails if the engine cannot allocate memory. The instance is then unchanged.
    pub(crate) fn restore(&mut self, snapshot: &Snapshot) -> Result<(), EngineError> {
        self.machine.memory().reserve(snapshot.image.page_count())?;
        snapshot.image.copy_to(&mut *self.machine.memory(), self.host.page_count);
        for (index, &value) in snapshot.globals.iter().enumerate() {
            self.machine.set_global(index, value);
        }
        self.host = snapshot.host.clone();
        self.position = snapshot.position;
        Ok(())
    }

    /// Leaves the interpreter once the module has been compiled. If that fails, the program is only slower.
    fn move_to_compiled_code(&mut self) {
        if self.module.code.is_compiled()
            && !mem::replace(&mut self.was_compiled, true)
            && let Some(snapshot) = self.snapshot()
            && let Ok(mut compiled) = Self::new(&self.module, 0)
            && compiled.restore(&snapshot).is_ok()
        {
            *self = compiled;
        }
    }
}
