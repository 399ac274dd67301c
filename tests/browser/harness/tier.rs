//! The selection of tests, which `cargo xtask test` passes in `FAULTSCOPE_TIER` and `FAULTSCOPE_MAIN_PATHS`.

use faultscope_testing::Tier;

/// Returns whether to run every check on every lab, in a new browser context, with CSS animations and
/// benchmark repetitions.
pub(crate) fn is_exhaustive() -> bool {
    Tier::current() == Tier::Exhaustive
}

/// Returns whether to run only the checks marked `MainPath`, which `FAULTSCOPE_MAIN_PATHS=1` requests.
pub(super) fn is_main_paths_only() -> bool {
    std::env::var_os("FAULTSCOPE_MAIN_PATHS").is_some_and(|value| value == "1")
}
