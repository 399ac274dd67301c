//! A live node that runs a binary.

use faultscope_wasi::{Instance, Module, State};

use super::streams::Streams;
use super::{Stop, WAKE_TIMER, diagnosis};
use crate::effect::{Effect, FailureKind};
use crate::entry::{Entry, Input, LiveNode, Outcome};
use crate::limits::MAX_DELAY_US;

struct BinaryNode {
    instance: Instance,
    streams: Streams,
    /// The deadline for which the timer is set.
    wake_at_us: Option<u64>,
}

pub(super) fn instantiate(module: &Module) -> Option<Box<dyn LiveNode>> {
    // The boot sets the seed.
    let instance = Instance::new(module, 0).ok()?;
    Some(Box::new(BinaryNode { instance, streams: Streams::default(), wake_at_us: None }))
}

impl LiveNode for BinaryNode {
    fn execute(&mut self, entry: &Entry) -> Outcome {
        #[cfg(test)]
        super::tests::EXECUTIONS.set(super::tests::EXECUTIONS.get() + 1);
        let mut outcome = Outcome {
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
    fn run(&mut self, entry: &Entry, outcome: &mut Outcome) -> Result<(), Stop> {
        let mut stdin = String::new();
        match &entry.input {
            Input::Boot { .. } => {
                self.instance.restart(entry.start.seed.into()).map_err(|_| Stop::Unavailable)?;
                (self.streams, self.wake_at_us) = (Streams::default(), None);
            }
            Input::Message { src, body } => stdin = self.streams.input_line(src, &entry.start.id, body),
            Input::Timer(_) => self.wake_at_us = None,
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
        if std::mem::replace(&mut self.wake_at_us, wake_at_us) != wake_at_us {
            // A program that is woken early only waits again.
            outcome.effects.push(match wake_at_us {
                Some(at_us) => {
                    Effect::SetTimer(WAKE_TIMER.into(), at_us.saturating_sub(entry.at_us).min(MAX_DELAY_US))
                }
                None => Effect::ClearTimer(WAKE_TIMER.into()),
            });
        }
        Ok(())
    }
}
