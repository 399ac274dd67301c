//! Conformance tests: lab-independent checks that every lab and variant in the catalogue must pass.
//!
//! `FAULTSCOPE_SEEDS` sets the number of random fault seeds per correct variant (default 40).
//! `FAULTSCOPE_LABS=raft,commit` restricts the tests to those labs. A failure prints its run spec, which
//! opens in the web app and the CLI.

mod determinism;
mod experiments;
mod explain;
mod exports;
mod faults;
mod golden;
mod layout;
mod lessons_and_traces;
mod properties;
mod request_liveness;
mod rules;
mod sources;
mod statistics;
mod time_travel;
mod translations;

use std::io::Write;
use std::time::{Duration, Instant};

use faultscope_framework::analysis::check::{Faults, Trial};
use faultscope_framework::lab::schema::Settings;
use faultscope_framework::lab::{Lab, Variant};
use faultscope_labs::LABS;

/// Returns every variant of the selected labs. Panics if there is none, as the tests would pass vacuously.
fn variants() -> TimedVariants {
    let all: Vec<_> = (labs().into_iter())
        .flat_map(|lab| lab.variants.iter().map(move |variant| (lab, *variant)))
        .collect();
    assert!(!all.is_empty(), "no lab is selected");
    TimedVariants { remaining: all.into_iter(), under_test: None }
}

/// An iterator over variants. If `FAULTSCOPE_COSTS` is set, it prints the time spent on each, as
/// `lab raft: 12 ms`.
struct TimedVariants {
    remaining: std::vec::IntoIter<(&'static Lab, &'static dyn Variant)>,
    under_test: Option<(&'static Lab, Instant)>,
}

impl Iterator for TimedVariants {
    type Item = (&'static Lab, &'static dyn Variant);

    #[expect(clippy::disallowed_methods, reason = "test durations need the wall clock")]
    fn next(&mut self) -> Option<Self::Item> {
        self.report_elapsed();
        let next = self.remaining.next()?;
        self.under_test = Some((next.0, Instant::now()));
        Some(next)
    }
}

impl TimedVariants {
    fn report_elapsed(&mut self) {
        let Some((lab, since)) = self.under_test.take() else { return };
        let elapsed = since.elapsed();
        if std::env::var_os("FAULTSCOPE_COSTS").is_some() && elapsed >= Duration::from_millis(1) {
            // Bypass the test harness's output capture, and ignore a closed stderr.
            let _ = writeln!(std::io::stderr(), "lab {}: {} ms", lab.id, elapsed.as_millis());
        }
    }
}

impl Drop for TimedVariants {
    fn drop(&mut self) {
        self.report_elapsed();
    }
}

/// Returns the labs selected by `FAULTSCOPE_LABS`, or all of them.
fn labs() -> Vec<&'static Lab> {
    let Ok(selection) = std::env::var("FAULTSCOPE_LABS") else { return LABS.to_vec() };
    let find = |id| {
        faultscope_labs::catalogue::lab(id)
            .unwrap_or_else(|| panic!("FAULTSCOPE_LABS: there is no lab {id:?}"))
    };
    selection.split(',').map(find).collect()
}

/// Returns a trial with default settings that uses `seed` for both the run and its faults.
fn trial(lab: &'static Lab, variant: &'static dyn Variant, seed: u64, until_us: u64) -> Trial {
    let settings = Settings::defaults(&variant.settings());
    Trial { lab, variant, settings, seed, faults: Faults::Random(seed), until_us }
}

/// Returns the number of random fault seeds to run.
fn seed_count() -> u64 {
    match std::env::var("FAULTSCOPE_SEEDS") {
        Ok(text) => text.parse().expect("FAULTSCOPE_SEEDS should be a number"),
        Err(_) => 40,
    }
}

/// Returns `lab:variant`, for use in messages.
fn qualified_name(lab: &Lab, variant: &dyn Variant) -> String {
    format!("{}:{}", lab.id, variant.info().id)
}

/// Returns whether a variant's clients generate a workload.
fn has_workload(variant: &dyn Variant) -> bool {
    let cluster = variant.cluster_spec(&Settings::defaults(&variant.settings()));
    cluster.factory.workload_delay_us(0).is_some()
}
