//! The implementation of WASI that all engines share.

mod call;
mod memory;
mod time;

use std::collections::VecDeque;

pub(crate) use call::{Call, WASI_MODULE};
use memory::Guest;
pub(crate) use memory::Memory;

use crate::{MAX_OUTPUT_BYTES, MAX_PAGES, PAGE_BYTES, State};

/// The number of arguments of every [`Call`]: the WASI function's first `i32` parameters, padded with zeros.
pub(crate) const ARGUMENT_COUNT: usize = 4;
/// The number of low bits of a reply that hold the result. The others hold the call's cost in fuel.
pub(crate) const RESULT_BITS: u32 = MAX_PAGES.ilog2() + 1;
const MAX_CALL_FUEL: u32 = i32::MAX as u32 >> RESULT_BITS;
/// The cost of leaving the engine.
const CALL_FUEL: u32 = 16;

const STDIN: u32 = 0;
const STDOUT: u32 = 1;
const STDERR: u32 = 2;
/// The descriptor flag that makes a read fail instead of blocking.
const NONBLOCK: u8 = 1 << 2;
/// The only command-line argument.
const PROGRAM_NAME: &[u8] = b"node\0";

/// Why a call did not succeed.
enum Failure {
    /// The program is given this error number.
    Errno(u32),
    /// The call does not return, at least for now.
    Stop(State),
}

mod errno {
    use super::Failure::{self, Errno};

    pub(super) const AGAIN: Failure = Errno(6);
    pub(super) const BADF: Failure = Errno(8);
    pub(super) const FAULT: Failure = Errno(21);
    pub(super) const INVAL: Failure = Errno(28);
    pub(super) const NOSYS: Failure = Errno(52);
}

/// The state of a program's environment.
#[derive(Clone, Default)]
pub(crate) struct Host {
    is_go: bool,
    /// The size of the memory as the program sees it. The engine's memory may be larger, and is zero beyond this.
    pub(crate) page_count: u32,
    random_state: u64,
    /// The program's time, which is ahead of the caller's by the ticks of recent readings.
    now_ns: u64,
    wall_offset_ns: u64,
    /// How far the wall clock has been set forward, or back if negative.
    pub(crate) wall_shift_ns: i64,
    /// When the blocked `poll_oneoff` was first called. Its timeouts count from then.
    polling_since_ns: Option<u64>,
    /// The flags of each standard stream.
    flags: [u8; 3],
    stdin: VecDeque<u8>,
    pub(crate) stdout: Vec<u8>,
    pub(crate) stderr: Vec<u8>,
    /// The number of calls to `sched_yield` in this run.
    pub(crate) yield_count: u32,
    /// The call that ended this run, and why.
    pub(crate) stop: Option<(Call, State)>,
}

impl Host {
    pub(crate) fn new(seed: u64, page_count: u32, is_go: bool) -> Self {
        let mut host = Self { is_go, page_count, random_state: seed, ..Self::default() };
        host.wall_offset_ns = host.next_random() % time::MAX_WALL_OFFSET_NS;
        host
    }

    /// Advances the clocks, and appends to standard input.
    pub(crate) fn begin_run(&mut self, now_us: u64, stdin: &[u8]) {
        self.now_ns = self.now_ns.max(now_us.saturating_mul(1_000));
        self.stdin.extend(stdin);
        self.yield_count = 0;
    }

    /// Performs the [`Call`] with the given discriminant. Returns the reply, or `None` if the program must stop.
    pub(crate) fn call(
        &mut self,
        memory: &mut dyn Memory,
        call: u32,
        arguments: [u32; ARGUMENT_COUNT],
    ) -> Option<i32> {
        let call = *call::CALLS.get(call as usize)?;
        let mut guest = Guest { memory, size_bytes: self.page_count * PAGE_BYTES, fuel: CALL_FUEL };
        match self.dispatch(&mut guest, call, arguments) {
            Ok(result) | Err(Failure::Errno(result)) => {
                Some((guest.fuel.min(MAX_CALL_FUEL) << RESULT_BITS | result) as i32)
            }
            Err(Failure::Stop(state)) => {
                self.stop = Some((call, state));
                None
            }
        }
    }

    fn dispatch(
        &mut self,
        guest: &mut Guest,
        call: Call,
        arguments: [u32; ARGUMENT_COUNT],
    ) -> Result<u32, Failure> {
        let [first, second, ..] = arguments;
        match call {
            Call::Arguments => guest.write_u32(first, second).and(guest.write(second, PROGRAM_NAME))?,
            Call::ArgumentSizes => {
                guest.write_u32(first, 1).and(guest.write_u32(second, PROGRAM_NAME.len() as u32))?;
            }
            Call::ClockResolution => {
                self.origin_ns(first).and_then(|_| guest.write(second, &time::TICK_NS.to_le_bytes()))?;
            }
            Call::ClockTime => guest.write(second, &self.read_clock_ns(first)?.to_le_bytes())?,
            Call::DescriptorStatus => guest.write(second, &descriptor_status(*self.flags(first)?))?,
            Call::Environment => {}
            Call::EnvironmentSizes => guest.write_u32(first, 0).and(guest.write_u32(second, 0))?,
            Call::Exit => return Err(Failure::Stop(State::Exited(first))),
            Call::FileStatus => self.flags(first).and_then(|_| guest.write(second, &[0; 64]))?,
            Call::Grow => return self.grow(guest, first),
            Call::Poll => self.poll(guest, arguments)?,
            Call::Random => self.fill_random(guest, first, second)?,
            Call::Read => self.read(guest, arguments)?,
            Call::SetFlags => *self.flags(first)? = second as u8,
            Call::Write => self.write(guest, arguments)?,
            Call::Yield => self.yield_count += 1,
            Call::Ignored => _ = self.flags(first)?,
            Call::NoDescriptor => return Err(errno::BADF),
            Call::Unsupported => return Err(errno::NOSYS),
        }
        Ok(0)
    }

    fn flags(&mut self, descriptor: u32) -> Result<&mut u8, Failure> {
        self.flags.get_mut(descriptor as usize).ok_or(errno::BADF)
    }

    /// Adds pages to the memory, and returns their previous number.
    fn grow(&mut self, guest: &mut Guest, added: u32) -> Result<u32, Failure> {
        let page_count = self.page_count.saturating_add(added);
        if page_count > MAX_PAGES || guest.memory.reserve(page_count).is_err() {
            return Err(Failure::Stop(State::OutOfMemory));
        }
        Ok(std::mem::replace(&mut self.page_count, page_count))
    }

    fn read(&mut self, guest: &mut Guest, arguments: [u32; ARGUMENT_COUNT]) -> Result<(), Failure> {
        let [STDIN, buffers, count, total_address] = arguments else { return Err(errno::BADF) };
        let buffers = guest.read_buffers(buffers, count)?;
        if self.stdin.is_empty() && buffers.iter().any(|&(_, len)| len > 0) {
            let blocks = *self.flags(STDIN)? & NONBLOCK == 0;
            return Err(if blocks {
                Failure::Stop(State::Blocked { wake_at_us: None })
            } else {
                errno::AGAIN
            });
        }
        let available = self.stdin.len();
        for (address, len) in buffers {
            let len = self.stdin.len().min(len as usize);
            guest.write(address, &self.stdin.make_contiguous()[..len])?;
            self.stdin.drain(..len);
        }
        guest.write_u32(total_address, (available - self.stdin.len()) as u32)
    }

    fn write(&mut self, guest: &mut Guest, arguments: [u32; ARGUMENT_COUNT]) -> Result<(), Failure> {
        let [descriptor @ (STDOUT | STDERR), buffers, count, total_address] = arguments else {
            return Err(errno::BADF);
        };
        let mut total = 0;
        for (address, len) in guest.read_buffers(buffers, count)? {
            let bytes = guest.read(address, len)?;
            if bytes.len() > self.output_space() {
                return Err(Failure::Stop(State::TooMuchOutput));
            }
            let stream = if descriptor == STDOUT { &mut self.stdout } else { &mut self.stderr };
            stream.extend_from_slice(&bytes);
            total += len;
        }
        guest.write_u32(total_address, total)
    }

    /// Returns the number of bytes that the program may still write in this run.
    fn output_space(&self) -> usize {
        MAX_OUTPUT_BYTES - self.stdout.len() - self.stderr.len()
    }

    fn fill_random(&mut self, guest: &mut Guest, address: u32, len: u32) -> Result<(), Failure> {
        guest.check(address, len)?;
        // The reply could not hold the cost of a larger request.
        if guest.fuel > MAX_CALL_FUEL {
            return Err(Failure::Stop(State::OutOfFuel));
        }
        let words: Vec<_> = (0..len.div_ceil(8)).map(|_| self.next_random().to_le_bytes()).collect();
        guest.write(address, &words.as_flattened()[..len as usize])
    }

    /// Returns the next output of SplitMix64 (Steele, Lea and Flood, 2014).
    fn next_random(&mut self) -> u64 {
        self.random_state = self.random_state.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut value = self.random_state;
        value = (value ^ value >> 30).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        value = (value ^ value >> 27).wrapping_mul(0x94d0_49bb_1331_11eb);
        value ^ value >> 31
    }
}

/// Returns the `fdstat` record of a pipe, which has an unknown file type, with every right.
fn descriptor_status(flags: u8) -> [u8; 24] {
    const ALL_RIGHTS: u64 = (1 << 30) - 1;
    let mut status = [0; 24];
    status[2] = flags;
    status[8..16].copy_from_slice(&ALL_RIGHTS.to_le_bytes());
    status
}
