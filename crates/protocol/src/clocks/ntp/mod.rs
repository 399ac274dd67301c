//! Clock drift and NTP's exchange of four timestamps (RFC 5905; Kleppmann, *Distributed Systems*, section 3.2).
//!
//! Two clients poll one server and act on every sample. There is no clock filter or frequency correction.

mod clock;
mod message;

use faultscope_core::collections::VecMap;
use faultscope_core::{Effects, Input, NodeId, Protocol, params};

pub use self::clock::{Clock, SLEW_PPM, Sample};
pub use self::message::{Command, Correction, Measurement, Message, Note, Reply, Rule, Timer};

/// The time server, whose clock is the reference.
pub const SERVER: NodeId = NodeId::server(1);
/// The client whose clock is slow.
pub const LAPTOP: NodeId = NodeId::server(2);
/// The client whose clock is fast.
pub const PHONE: NodeId = NodeId::server(3);

params! {
    /// The parameters of a run.
    pub struct Params for Rule {
        /// How far the laptop is behind at the start.
        behind_us: u64 = 100_000,
        /// How far the phone is ahead at the start.
        ahead_us: u64 = 150_000,
        /// The rate at which the laptop loses time and the phone gains it; well below a million.
        drift_ppm: u32 = 50,
        /// The interval between a client's requests, if it sends them automatically.
        poll_us: Option<u64> = None,
        /// The time that the server takes to reply.
        processing_us: u64 = 1_000,
        /// The smallest offset that is stepped rather than slewed.
        step_threshold_us: u64 = 125_000,
    }
}

/// The smallest offset that a client refuses to correct: 1,000 s, which is `PANICT` in RFC 5905.
const PANIC_THRESHOLD_US: u64 = 1_000_000_000;

impl Params {
    /// Returns a node's clock before any adjustment.
    pub fn initial_clock(&self, id: NodeId) -> Clock {
        match id {
            LAPTOP => Clock::new(-(self.behind_us as i64), -i64::from(self.drift_ppm)),
            PHONE => Clock::new(self.ahead_us as i64, self.drift_ppm.into()),
            _ => Clock::default(),
        }
    }
}

/// The time server or a client.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct NtpNode {
    /// The node's clocks.
    pub clock: Clock,
    /// The open exchange with each peer: its origin and this node's first timestamp. The origin is the client's
    /// time without its own corrections, which make wall-clock times repeat.
    pub exchanges: VecMap<NodeId, (i64, i64)>,
    /// A client's monotonic time at its latest request, in microseconds.
    pub requested_us: i64,
    /// A client's latest result.
    pub latest: Option<Measurement>,
}

impl Protocol for NtpNode {
    type Message = Message;
    type Timer = Timer;
    type Command = Command;
    type Reply = Reply;
    type Note = Note;
    type Params = Params;
    type Stable = Option<Clock>;

    fn boot(stable: Option<Clock>, fx: &mut Effects<'_, Self>) -> Self {
        if let Some(poll_us) = fx.params().poll_us.filter(|_| fx.id() != SERVER) {
            // The clients poll half an interval apart.
            fx.set_timer(Timer::Poll, poll_us / 4 * if fx.id() == LAPTOP { 1 } else { 3 });
        }
        let clock = stable.unwrap_or_else(|| fx.params().initial_clock(fx.id()));
        Self { clock, exchanges: VecMap::default(), requested_us: 0, latest: None }
    }

    fn handle(&mut self, input: Input<Self>, fx: &mut Effects<'_, Self>) {
        let wall_us = self.clock.wall_us(fx.now_us());
        match input {
            Input::Timer(Timer::Poll) => self.request(fx),
            Input::Message { from, body: Message::TimeRequest { origin } } => {
                self.exchanges.insert(from, (origin, wall_us));
                fx.set_timer(Timer::Processing(from), fx.params().processing_us);
            }
            Input::Timer(Timer::Processing(client)) => {
                if let Some((origin, t2_us)) = self.exchanges.remove(&client) {
                    fx.send(client, Message::TimeReply { origin, t2_us, t3_us: wall_us });
                }
            }
            Input::Message { from, body: Message::TimeReply { origin, t2_us, t3_us } } => {
                match self.exchanges.get(&from) {
                    Some(&(expected, t1_us))
                        if expected == origin || !fx.params().is_enabled(Rule::MatchReply) =>
                    {
                        self.correct(Sample { t1_us, t2_us, t3_us, t4_us: wall_us }, fx);
                    }
                    _ => fx.note(Note::Discarded),
                }
            }
            Input::Command { op, .. } if fx.id() == SERVER => fx.reply(op, Reply::WrongRole),
            Input::Command { op, body } => {
                match body {
                    Command::Sync => self.request(fx),
                    Command::Adjust { by_us } => self.adjust(by_us, 0, fx),
                }
                fx.reply(op, Reply::Accepted);
            }
        }
    }
}

impl NtpNode {
    /// Reads the monotonic clock, which neither a correction nor a fault sets.
    fn monotonic_us(&self, fx: &mut Effects<'_, Self>) -> i64 {
        self.clock.monotonic_us(fx.now_us() - fx.clock_offset_us())
    }

    fn request(&mut self, fx: &mut Effects<'_, Self>) {
        self.requested_us = self.monotonic_us(fx);
        let origin = self.clock.monotonic_us(fx.now_us());
        self.exchanges.insert(SERVER, (origin, self.clock.wall_us(fx.now_us())));
        fx.send(SERVER, Message::TimeRequest { origin });
        if let Some(poll_us) = fx.params().poll_us {
            fx.set_timer(Timer::Poll, poll_us);
        }
    }

    fn correct(&mut self, sample: Sample, fx: &mut Effects<'_, Self>) {
        let params = fx.params();
        let offset_us = sample.offset_us(params.is_enabled(Rule::CompensateDelay));
        let (correction, step_us, slew_us) = match offset_us.unsigned_abs() {
            size_us if size_us >= PANIC_THRESHOLD_US => (Correction::Refuse, 0, 0),
            size_us if size_us >= params.step_threshold_us => (Correction::Step, offset_us, 0),
            _ => (Correction::Slew, 0, offset_us),
        };
        self.adjust(step_us, slew_us, fx);
        let duration_us = if params.is_enabled(Rule::MonotonicDuration) {
            self.monotonic_us(fx) - self.requested_us
        } else {
            self.clock.wall_us(fx.now_us()) - sample.t1_us
        };
        let measurement = Measurement { sample, offset_us, correction, duration_us };
        self.latest = Some(measurement);
        fx.note(Note::Measured(measurement));
    }

    /// Adjusts the clock and ends the open exchange, whose t1 is no longer comparable with the clock.
    fn adjust(&mut self, step_us: i64, slew_us: i64, fx: &mut Effects<'_, Self>) {
        self.clock.adjust(fx.now_us(), step_us, slew_us);
        self.exchanges.remove(&SERVER);
        fx.persist_lazily(Some(self.clock));
    }
}
