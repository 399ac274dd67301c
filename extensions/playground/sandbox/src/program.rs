//! The kinds of program, and the work that each may do.

use std::sync::Arc;

use crate::runtime::Runtime;

/// A token bucket of fuel.
pub(crate) struct Bucket {
    /// The initial and maximum fuel.
    pub(crate) max: i64,
    /// The fuel that is gained per microsecond of virtual time.
    gain_per_us: u64,
}

impl Bucket {
    /// Returns the level `elapsed_us` after it was `fuel`.
    pub(crate) fn refill(&self, fuel: i64, elapsed_us: u64) -> i64 {
        fuel.saturating_add_unsigned(elapsed_us.saturating_mul(self.gain_per_us)).min(self.max)
    }
}

/// The work that a node of one kind of program may do, in its own unit of fuel.
///
/// A limit per input alone would not stop a loop of messages from freezing the page, and one low limit per second would
/// also stop a program that handles a few large messages. The number of events and their size therefore have a bucket each.
pub(crate) struct FuelBudget {
    /// The limit on the computation for one input, which stops a busy loop.
    pub(crate) max_per_input: i64,
    /// Pays for all computation and output.
    pub(crate) work: Bucket,
    pub(crate) per_output_byte: i64,
    /// Pays for the simulator's own work on inputs and effects, and for up to [`SMALL_INPUT_FUEL`] of each computation.
    pub(crate) events: Bucket,
    pub(crate) per_input: i64,
    pub(crate) per_effect: i64,
}

/// About the fuel that any kind of program needs to handle a small message.
pub(crate) const SMALL_INPUT_FUEL: i64 = 20_000;

/// One unit is about one bytecode instruction.
const SCRIPT_FUEL: FuelBudget = FuelBudget {
    max_per_input: 30_000_000,
    work: Bucket { max: 120_000_000, gain_per_us: 300 },
    per_output_byte: 2,
    events: Bucket { max: 30_000_000, gain_per_us: 20 },
    per_input: 5_000,
    per_effect: 2_000,
};
/// One unit is a loop iteration or a call. Go needs about 700 for a tick, 20,000 for a small message, 200,000 to parse
/// 1,000 numbers, and 700,000 to collect a heap of 40,000 objects.
const BINARY_FUEL: FuelBudget = FuelBudget {
    max_per_input: 20_000_000,
    work: Bucket { max: 80_000_000, gain_per_us: 500 },
    per_output_byte: 1,
    events: Bucket { max: 20_000_000, gain_per_us: 40 },
    per_input: 2_000,
    per_effect: 1_000,
};
/// A program for Node.js may handle and log as many messages as a binary.
const NODEJS_FUEL: FuelBudget =
    FuelBudget { max_per_input: SCRIPT_FUEL.max_per_input, work: SCRIPT_FUEL.work, ..BINARY_FUEL };

/// What a node runs: a JavaScript module that exports its handlers, a Maelstrom program for Node.js, or a binary.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Program {
    /// The source, or a binary's digest.
    pub(crate) text: Arc<str>,
    /// `None` for a binary.
    pub(crate) runtime: Option<Runtime>,
}

impl Default for Program {
    fn default() -> Self {
        Self::new("")
    }
}

impl Program {
    /// Wraps JavaScript source text. A syntax error is reported by [`Program::boot`].
    pub fn new(source: &str) -> Self {
        Self { text: source.into(), runtime: Some(Runtime::of(source)) }
    }

    /// Refers to a [binary](crate::binary) by its digest. Its processes fail unless it is loaded.
    pub fn binary(digest: &str) -> Self {
        Self { text: digest.into(), runtime: None }
    }

    /// Returns whether this is a compiled WASI program.
    pub const fn is_binary(&self) -> bool {
        self.runtime.is_none()
    }

    /// Returns whether the program speaks Maelstrom's protocol on its standard streams, instead of exporting handlers.
    pub const fn uses_stdio(&self) -> bool {
        !matches!(self.runtime, Some(Runtime::Handlers))
    }

    pub(crate) const fn budget(&self) -> &'static FuelBudget {
        match self.runtime {
            None => &BINARY_FUEL,
            Some(Runtime::Handlers) => &SCRIPT_FUEL,
            Some(Runtime::NodeJs) => &NODEJS_FUEL,
        }
    }
}
