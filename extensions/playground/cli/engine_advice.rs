//! Tells the user of a build without Wasmtime that a long check of a program could be faster.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use faultscope_lab::Variant;
use faultscope_wasi::engines::Choice;
use indicatif::ProgressBar;

/// The time after which one stage of a check, such as a fault level, counts as long.
const LONG_STAGE: Duration = Duration::from_secs(5);

const ADVICE: &str = "this build interprets programs; JavaScript and Go run faster after \
                      `cargo install --locked --path crates/cli --features wasmtime`";

static IS_GIVEN: AtomicBool = AtomicBool::new(false);

/// Prints the advice on stderr, at most once per process, if the stage that `bar` measures has become long.
pub(crate) fn give_if_slow(variant: &dyn Variant, bar: &ProgressBar) {
    let could_be_faster = !cfg!(feature = "wasmtime")
        && variant.coding_task().is_some()
        && Choice::from_environment() == Ok(Choice::Automatic);
    if could_be_faster && is_due(bar.elapsed(), &IS_GIVEN) {
        bar.suspend(|| eprintln!("faultscope: {ADVICE}"));
    }
}

/// Returns whether to give the advice now, and if so records that it is given.
fn is_due(elapsed: Duration, is_given: &AtomicBool) -> bool {
    elapsed >= LONG_STAGE && !is_given.swap(true, Ordering::Relaxed)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn advice_is_due_once_and_only_in_a_long_check() {
        let is_given = AtomicBool::new(false);
        let due = [0, 4, 5, 6, 60].map(|seconds| is_due(Duration::from_secs(seconds), &is_given));
        assert_eq!(due, [false, false, true, false, false]);
    }
}
