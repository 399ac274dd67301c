//! Random broadcasts by three processes, some of which reach a fourth in a random order.

use faultscope_practice::prelude::*;
use faultscope_protocol::broadcast::{BroadcastId, Dependency, HoldBackQueue, Message, Process, Stamp};
use faultscope_sim::MessageId;

/// The process that only receives.
const DAVE: NodeId = NodeId::server(4);
/// The number of messages that the network delays.
const DELAYED: usize = 8;
/// The number of those that then arrive.
const ARRIVALS: usize = 6;
/// The latency of other messages. The run must end before the first retransmission.
const LATENCY_US: u64 = 10_000;

pub(super) struct Situation {
    /// Dave's vector of delivered messages before the first arrival.
    pub(super) before: Vec<u32>,
    pub(super) arrivals: Vec<Arrival>,
    pub(super) replay: Replay,
}

pub(super) struct Arrival {
    pub(super) id: BroadcastId,
    /// The causal dependencies. It is empty under FIFO order.
    pub(super) vector: Vec<u32>,
    pub(super) is_delivered: bool,
    /// The message on whose arrival this one was delivered, or else a dependency that has not arrived.
    pub(super) cause: BroadcastId,
}

/// Runs `variant`, and records what Dave does with each arrival.
pub(super) fn generate(generator: &mut Generator, variant: &str) -> Result<Situation, Rejection> {
    let spec = format!("{variant};processes=4;automatic=off;relay=off;latency_us={LATENCY_US}-{LATENCY_US}");
    let mut run = generator.simulate(&spec)?;
    for _ in 0..generator.in_range(2..6) {
        broadcast(generator, &mut run)?;
    }
    let mut delayed = Vec::new();
    for _ in 0..DELAYED {
        // Broadcasts are concurrent if they are less than the latency apart.
        run.run_for(generator.in_range(1..8) * 1_000)?;
        let (message, arrival) = broadcast(generator, &mut run)?;
        run.act(Action::Hold(message))?;
        delayed.push((message, arrival));
    }
    run.run_for(2 * LATENCY_US)?;
    generator.shuffle(&mut delayed);
    let (start, before) = (run.position(), queue(&run)?.delivered.clone());
    let mut arrivals = Vec::new();
    for (message, arrival) in delayed.into_iter().take(ARRIVALS) {
        run.act(Action::Release(message))?;
        run.run_for(2 * LATENCY_US)?;
        let (queue, latest) = (queue(&run)?, arrival.id);
        arrivals.push(arrival);
        for waiting in arrivals.iter_mut().filter(|arrival| !arrival.is_delivered) {
            waiting.is_delivered = queue.has_delivered(waiting.id);
            waiting.cause = if waiting.is_delivered { latest } else { missing_dependency(queue, waiting.id) };
        }
    }
    Ok(Situation { before, arrivals, replay: run.replay(start) })
}

/// Makes a random sender broadcast, and returns the copy that is in flight to Dave.
fn broadcast(
    generator: &mut Generator,
    run: &mut Simulation<Process>,
) -> Result<(MessageId, Arrival), Rejection> {
    run.act(format!("do.n{}.broadcast", generator.in_range(1..4)))?;
    run.run_for(0)?;
    let to_dave = run.world().messages_in_flight().filter(|message| message.to == DAVE);
    let message = to_dave.max_by_key(|message| message.id).or_reject()?;
    let vector = match message.body {
        Message::Data { stamp: Stamp::Vector(vector), .. } => vector.clone(),
        _ => Vec::new(),
    };
    let id = message.body.id();
    Ok((message.message_id(), Arrival { id, vector, is_delivered: false, cause: id }))
}

fn queue(run: &Simulation<Process>) -> Result<&HoldBackQueue, Rejection> {
    Ok(&run.world().node(DAVE).or_reject()?.machine().or_reject()?.queue)
}

/// Follows the dependencies from `id` to a message that is not in the queue.
fn missing_dependency(queue: &HoldBackQueue, id: BroadcastId) -> BroadcastId {
    match queue.held_back().find(|&(held, ..)| held == id) {
        Some((.., Dependency::Message(earlier))) => missing_dependency(queue, earlier),
        _ => id,
    }
}
