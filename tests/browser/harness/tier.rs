//! The test tier, which `cargo xtask test` passes in `FAULTSCOPE_TIER`.

use faultscope_testing::Tier;

/// Returns whether to run every check on every lab, in a new browser context, with CSS animations and
/// benchmark repetitions.
pub(crate) fn is_exhaustive() -> bool {
    Tier::current() == Tier::Exhaustive
}
