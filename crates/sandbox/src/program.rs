//! The two kinds of program, and the work that each may do.

use std::sync::Arc;

/// The work that one kind of program may do, in its own unit of fuel.
pub(crate) struct FuelBudget {
    /// A node's initial and maximum fuel.
    pub(crate) max: i64,
    /// The fuel that a node gains per microsecond of virtual time. A limit per input alone would not stop a storm of
    /// messages from freezing the page.
    pub(crate) gain_per_us: u64,
    /// The charge per input, which accounts for the simulator's own work, as do the next two.
    pub(crate) per_input: i64,
    pub(crate) per_effect: i64,
    pub(crate) per_output_byte: i64,
}

/// One unit is about one bytecode instruction.
const SCRIPT_FUEL: FuelBudget =
    FuelBudget { max: 30_000_000, gain_per_us: 20, per_input: 5_000, per_effect: 2_000, per_output_byte: 2 };
/// One unit is a loop iteration or a call. Go needs about 700 for a tick, 20,000 for a small message, 200,000 to parse
/// 1,000 numbers, and 700,000 to collect a heap of 40,000 objects.
const BINARY_FUEL: FuelBudget =
    FuelBudget { max: 20_000_000, gain_per_us: 40, per_input: 2_000, per_effect: 1_000, per_output_byte: 1 };

/// What a node runs: a JavaScript module that exports its handlers, or a binary.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Program {
    /// The source, or a binary's digest.
    pub(crate) text: Arc<str>,
    is_binary: bool,
}

impl Program {
    /// Wraps JavaScript source text. A syntax error is reported by [`Program::boot`].
    pub fn new(source: &str) -> Self {
        Self { text: source.into(), is_binary: false }
    }

    /// Refers to a [binary](crate::binary) by its digest. Its processes fail unless it is loaded.
    pub fn binary(digest: &str) -> Self {
        Self { text: digest.into(), is_binary: true }
    }

    /// Returns whether this is a compiled WASI program.
    pub const fn is_binary(&self) -> bool {
        self.is_binary
    }

    pub(crate) const fn budget(&self) -> &'static FuelBudget {
        if self.is_binary { &BINARY_FUEL } else { &SCRIPT_FUEL }
    }
}
