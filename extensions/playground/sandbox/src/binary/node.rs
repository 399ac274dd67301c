//! A live node that runs a binary.

use faultscope_wasi::{Instance, Module, State};

use super::{Stop, diagnosis};
use crate::effect::FailureKind;
use crate::entry::{Entry, Input, InputResult, LiveNode};
use crate::streams::Streams;
use crate::wake_timer::WakeTimer;

struct BinaryNode {
    instance: Instance,
    streams: Streams,
    timer: WakeTimer,
}

pub(super) fn instantiate(module: &Module) -> Option<Box<dyn LiveNode>> {
    // The boot sets the seed.
    let instance = Instance::new(module, 0).ok()?;
    Some(Box::new(BinaryNode { instance, streams: Streams::default(), timer: WakeTimer::default() }))
}

impl LiveNode for BinaryNode {
    fn execute(&mut self, entry: &Entry) -> InputResult {
        #[cfg(test)]
        super::tests::EXECUTIONS.set(super::tests::EXECUTIONS.get() + 1);
        let mut outcome = InputResult {
            effects: Vec::new(),
            input_bytes: 0,
            output_bytes: 0,
            fuel: entry.fuel_before,
            failure: None,
        };
        outcome.failure = self.run(entry, &mut outcome).err().map(|stop| FailureKind::Binary(stop).into());
        outcome
    }
}

impl BinaryNode {
    /// Passes on the input, and runs the program until it waits.
    fn run(&mut self, entry: &Entry, outcome: &mut InputResult) -> Result<(), Stop> {
        let mut stdin = String::new();
        match &entry.input {
            Input::Boot { .. } => {
                self.instance.restart(entry.start.seed.into()).map_err(|_| Stop::Unavailable)?;
                self.streams = Streams::default();
            }
            Input::Message { src, body } => stdin = self.streams.input_line(src, &entry.start.id, body),
            Input::Timer(_) => {}
        }
        self.instance.shift_wall_clock(entry.clock.wall_us.saturating_sub_unsigned(entry.at_us));
        let output = self.instance.run(entry.at_us, stdin.as_bytes(), entry.fuel_before as u32);
        let stderr = String::from_utf8_lossy(&output.stderr);
        outcome.input_bytes = stdin.len();
        outcome.output_bytes = Streams::read_log(&stderr, &mut outcome.effects);
        let wake_at_us = match output.state {
            State::Blocked { wake_at_us } => wake_at_us,
            State::OutOfFuel => {
                // `Entry::record` tells a loop from an overload, by the fuel that this input had.
                outcome.fuel = -1;
                return Err(Stop::BusyLoop);
            }
            State::Exited(status) => return Err(diagnosis::diagnose(&stderr, Some(status))),
            State::Trapped => return Err(diagnosis::diagnose(&stderr, None)),
            State::Spinning => return Err(Stop::Spinning),
            State::OutOfMemory => return Err(Stop::OutOfMemory),
            State::TooMuchOutput => return Err(Stop::TooMuchOutput),
            State::StackOverflow => return Err(Stop::StackOverflow),
        };
        outcome.fuel -= i64::from(output.fuel);
        outcome.output_bytes += output.stdout.len();
        self.streams.read_messages(
            &output.stdout,
            &entry.start.id,
            &entry.start.node_ids,
            &mut outcome.effects,
        )?;
        outcome.effects.extend(self.timer.update(entry, wake_at_us));
        Ok(())
    }
}
