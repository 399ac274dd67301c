//! Expands checks into one test per lab, and prints the duration of each test.
//!
//! Each module lists its checks in `CHECKS`. The dead-code lint reports a check that is not listed.

use std::process::ExitCode;
use std::time::Instant;

use faultscope_framework::lab::Lab;
use faultscope_labs::catalogue::CODING_LAB;
use libtest_mimic::{Arguments, Trial};

/// The checks that also run for the playground. The others assume built-in protocols, or simulate more steps than an
/// interpreter can; `tests/labs/playground.rs` covers its verdicts.
const CODING_LAB_CHECKS: &[&str] = &[
    "clock_faults::",
    "controls::controls",
    "layout::",
    "legibility::",
    "lessons_and_traces::",
    "narrator::",
    "pacing::lessons",
    "transitions::core_lessons",
    "translations::every",
    "translations::labs",
    "translations::properties",
    "translations::settings",
];

/// A test function with its full path. It fails by panicking.
#[derive(Clone, Copy)]
pub(crate) enum Check {
    PerLab(&'static str, fn(&'static Lab)),
    Once(&'static str, fn()),
}

/// Declares a check that runs for each lab.
macro_rules! per_lab {
    ($check:ident) => {
        Check::PerLab(concat!(module_path!(), "::", stringify!($check)), $check)
    };
}

/// Declares a check that runs once. It may use any lab, so a build of only some labs leaves it out.
macro_rules! once {
    ($check:ident) => {
        Check::Once(concat!(module_path!(), "::", stringify!($check)), $check)
    };
}

pub(crate) use {once, per_lab};

/// Runs the tests that the command line selects.
pub(crate) fn run(modules: &[&[Check]]) -> ExitCode {
    let mut tests = Vec::new();
    for check in modules.concat() {
        match check {
            Check::PerLab(path, check) => {
                let name = path.trim_start_matches("conformance::");
                let is_general = CODING_LAB_CHECKS.iter().any(|prefix| name.starts_with(prefix));
                let includes_coding_lab = is_general && cfg!(lab = "playground");
                let labs =
                    faultscope_labs::all_labs().filter(|lab| includes_coding_lab || lab.id != CODING_LAB.id);
                tests.extend(labs.map(|lab| timed(&format!("{path}::{}", lab.id), move || check(lab))));
            }
            Check::Once(path, check) if cfg!(all_labs) => tests.push(timed(path, check)),
            Check::Once(..) => {}
        }
    }
    libtest_mimic::run(&Arguments::from_args(), tests).exit_code()
}

#[expect(clippy::disallowed_methods, reason = "test durations need the wall clock")]
fn timed(path: &str, test: impl FnOnce() + Send + 'static) -> Trial {
    let name = path.trim_start_matches("conformance::").to_owned();
    Trial::test(name.clone(), move || {
        let start = Instant::now();
        test();
        let line = format!("time {name}: {} ms\n", start.elapsed().as_millis());
        // A single write keeps the line intact when stderr and stdout share a pipe.
        eprint!("{line}");
        Ok(())
    })
}
