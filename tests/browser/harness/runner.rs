//! Expands checks into tests named `module::check` or `module::check::lab`, runs them and prints durations.

use std::cell::RefCell;
use std::panic::{self, AssertUnwindSafe};
use std::process::ExitCode;
use std::sync::Mutex;
use std::time::{Duration, Instant};
use std::{env, thread};

use faultscope_catalogue::LABS;
use faultscope_lab::Lab;
use faultscope_testing::SAMPLE_LABS;
use libtest_mimic::{Arguments, Trial};

use super::browser::{Browser, SUPERVISOR_ARG, supervise};
use super::tier::{is_exhaustive, is_main_paths_only};

static DURATIONS: Mutex<Vec<(Duration, String)>> = Mutex::new(Vec::new());

thread_local! {
    /// The running test's panics and the state of its pages, which are shown only if it fails.
    static REPORT: RefCell<Option<Vec<String>>> = const { RefCell::new(None) };
}

/// A named test function. Declare these with [`checks`].
pub(crate) struct Check {
    /// The function's path, including the crate name.
    pub(crate) path: &'static str,
    pub(crate) scope: Scope,
    /// Whether the check also runs on the development site.
    pub(crate) is_main_path: bool,
}

/// A test function and the labs that it runs on.
#[derive(Clone, Copy)]
pub(crate) enum Scope {
    /// A check that takes no lab.
    Once(fn()),
    /// A check whose outcome depends on the lab.
    EveryLab(fn(&'static Lab)),
    /// A check of an interaction that all labs share. It runs on [`SAMPLE_LABS`], or on all in the exhaustive tier.
    /// A native test must check for every lab whatever in it depends on the lab.
    SampleLabs(fn(&'static Lab)),
}

/// Defines a module's `CHECKS` from a list of `Scope(function)`. An unlisted function is reported as dead code.
///
/// `Scope(function, MainPath)` must also pass on the development site, which has no chunks, service worker or
/// single-file build.
macro_rules! checks {
    (@is_main_path) => { false };
    (@is_main_path MainPath) => { true };
    ($($scope:ident($function:ident $(, $mark:ident)?)),+ $(,)?) => {
        pub(crate) const CHECKS: &[$crate::harness::Check] = &[$($crate::harness::Check {
            path: concat!(module_path!(), "::", stringify!($function)),
            scope: $crate::harness::Scope::$scope($function),
            is_main_path: $crate::harness::checks!(@is_main_path $($mark)?),
        }),+];
    };
}
pub(crate) use checks;

/// Runs the tests that the command line selects, starting them in the order given.
pub(crate) fn run(modules: &[&[Check]]) -> ExitCode {
    if env::args().any(|arg| arg == SUPERVISOR_ARG) {
        supervise();
        return ExitCode::SUCCESS;
    }
    let mut args = Arguments::from_args();
    // An extra thread uses the time that tests spend waiting for frames.
    args.test_threads
        .get_or_insert(thread::available_parallelism().map_or(2, |cores| cores.get().min(7) + 1));
    if !args.nocapture {
        capture_panics();
    }
    let checks =
        modules.iter().copied().flatten().filter(|check| check.is_main_path || !is_main_paths_only());
    let conclusion = libtest_mimic::run(&args, checks.flat_map(trials).collect());
    Browser::shut_down();
    let mut durations = DURATIONS.lock().unwrap();
    durations.sort();
    // The failures should be the last thing printed.
    if !conclusion.has_failed() {
        for (duration, name) in durations.iter() {
            println!("time {name}: {} ms", duration.as_millis());
        }
    }
    conclusion.exit_code()
}

fn capture_panics() {
    let default_hook = panic::take_hook();
    panic::set_hook(Box::new(move |info| {
        REPORT.with_borrow_mut(|report| match report {
            Some(report) => report.push(info.to_string()),
            None => default_hook(info),
        });
    }));
}

/// Adds text to what is shown if the running test fails.
pub(super) fn add_to_report(text: String) {
    REPORT.with_borrow_mut(|report| report.get_or_insert_default().push(text));
}

fn trials(check: &Check) -> Vec<Trial> {
    let (_, name) = check.path.split_once("::").unwrap();
    let (function, labs) = match check.scope {
        Scope::Once(function) => return vec![timed_trial(name.to_owned(), function)],
        Scope::SampleLabs(function) if !is_exhaustive() => {
            (function, SAMPLE_LABS.map(|id| faultscope_catalogue::lab(id).unwrap()).to_vec())
        }
        Scope::SampleLabs(function) | Scope::EveryLab(function) => (function, LABS.to_vec()),
    };
    labs.into_iter().map(|lab| timed_trial(format!("{name}::{}", lab.id), move || function(lab))).collect()
}

#[expect(clippy::disallowed_methods, reason = "measures wall-clock time")]
fn timed_trial(name: String, test: impl FnOnce() + Send + 'static) -> Trial {
    Trial::test(name.clone(), move || {
        let start = Instant::now();
        REPORT.set(Some(Vec::new()));
        let result = panic::catch_unwind(AssertUnwindSafe(test));
        let report = REPORT.take().unwrap_or_default().join("\n");
        if result.is_err() {
            // The runner repeats this, but only after the last test. `cargo xtask test` shows marked lines at once.
            eprintln!("\n! {name} failed: {}\n", report.replace('\n', "\n! "));
        }
        DURATIONS.lock().unwrap().push((start.elapsed(), name));
        result.map_err(|_| report.into())
    })
}
