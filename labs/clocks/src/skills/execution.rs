//! Random executions of three processes, with Lamport and vector timestamps.

use faultscope_practice::prelude::*;
use faultscope_protocol::clocks::logical::{Note, Process, Timestamp, Vector, process_index};

/// The names of the processes, in the order of a vector's entries.
pub(super) const PROCESSES: [char; 3] = ['A', 'B', 'C'];

pub(super) struct Event {
    /// An index into [`PROCESSES`].
    pub(super) process: usize,
    pub(super) lamport: u64,
    pub(super) vector: Vector,
    /// For a receipt, the index of the send event.
    pub(super) send: Option<usize>,
}

impl Event {
    /// Returns the 1-based position among the events of its process.
    pub(super) fn number(&self) -> u64 {
        self.vector.entries()[self.process]
    }

    /// Returns the name that the lab gives the event, such as `B2`.
    pub(super) fn name(&self) -> String {
        format!("{}{}", PROCESSES[self.process], self.number())
    }
}

/// Performs `commands` local events or sends, and delivers every message. Returns the events in order of time.
pub(super) fn generate(generator: &mut Generator, commands: u32) -> Result<(Vec<Event>, Replay), Rejection> {
    let mut run: Simulation<Process> = generator.simulate("vector;automatic=off;latency_us=2000-25000")?;
    let start = run.position();
    for _ in 0..commands {
        run.run_for(10_000)?;
        let [from, to] = [(); 2].map(|()| generator.in_range(1..4));
        run.act(if from == to { format!("do.n{from}.event") } else { format!("do.n{from}.send.n{to}") })?;
    }
    run.run_for(25_000)?;
    let mut events: Vec<Event> = Vec::new();
    run.steps_since(start, |_, step| {
        for note in step.notes() {
            if let Some(node) = step.node
                && let Note::Event { kind, timestamp: Timestamp::Vector { lamport, vector } } = *note
            {
                let sent = kind.received().and_then(|timestamp| timestamp.vector());
                let send = events.iter().position(|event| Some(event.vector) == sent);
                events.push(Event { process: process_index(node), lamport, vector, send });
            }
        }
    });
    Ok((events, run.replay(start)))
}
