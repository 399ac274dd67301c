//! Handlers for the web worker's one-line text requests. Tests also compare their responses with a native
//! build's.
//!
//! - `fingerprint RUN STEPS` simulates a run and returns `STEPS_PLAYED FINGERPRINT`, the latter in
//!   hexadecimal.
//! - `fingerprints LAB:VARIANT FIRST LAST STEPS faults|quiet` does so for each seed, with or without random
//!   faults from the variant's fault model, and returns one `SEED STEPS_PLAYED FINGERPRINT` line per seed.
//! - `bench WORKLOAD SECONDS with|without` runs a benchmark workload for that many simulated seconds, with or
//!   without property checks, and returns `STEPS_PLAYED MESSAGES_SENT FINGERPRINT`.
//! - `long WORKLOAD STEPS` runs a workload, stores it in place of the previous one, and returns
//!   `STEPS_PLAYED SNAPSHOTS FINGERPRINT`.
//! - `seek STEP` seeks in the stored run and returns `STEP FINGERPRINT`.
//! - `search …`, `experiment …` and `why …` are described in the submodules of the same names.
//!
//! A failed request returns `error` followed by the reason.

mod experiment;
mod search;
mod why;

use std::cell::RefCell;

use faultscope_framework::lab::builder::{build_config, nemesis};
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::run::session::Session;
use faultscope_labs::bench::{WORKLOADS, Workload};
use faultscope_labs::catalogue;
use faultscope_sim::{Run, RunSpec};

/// The maximum total number of steps simulated per request.
const MAX_STEPS: u64 = 50_000_000;
/// The virtual time up to which random faults are injected.
const FAULTS_UNTIL_US: u64 = 10_000_000;

/// The maximum duration of a workload, in simulated seconds.
const MAX_SECONDS: u64 = 3_600;

thread_local! {
    /// The run stored for later seek requests.
    static STORED_RUN: RefCell<Option<Run>> = const { RefCell::new(None) };
}

/// Loads the labs that a request names, then handles it.
pub(crate) async fn load_and_handle(request: String) -> String {
    for word in request.split_whitespace() {
        let id = word.split(':').next().unwrap_or_default();
        if catalogue::load_lab(id).await.is_err() || catalogue::load_lab_for(word).await.is_err() {
            return format!("error failed to load the lab of `{word}`");
        }
    }
    handle_request(&request)
}

/// Handles one request and returns the response.
pub(crate) fn handle_request(request: &str) -> String {
    let args: Vec<&str> = request.split_whitespace().collect();
    let response = match args[..] {
        ["fingerprint", run, steps] => fingerprint(run, steps),
        ["fingerprints", variant_spec, first, last, steps, faults] => {
            SeedRange::parse(first, last, steps, faults).and_then(|seeds| seeds.fingerprints(variant_spec))
        }
        ["bench", workload, seconds, properties] => bench(workload, seconds, properties),
        ["long", workload, steps] => long(workload, steps),
        ["seek", step] => seek(step),
        ["search", ref args @ ..] => search::handle_request(args),
        ["experiment", ref args @ ..] => experiment::handle_request(args),
        ["why", ref args @ ..] => why::handle_request(args),
        [] => Err("empty request".to_owned()),
        [word, ..] => Err(format!("unknown request: `{word}` with {} more words", args.len() - 1)),
    };
    response.unwrap_or_else(|reason| format!("error {reason}"))
}

fn fingerprint(run: &str, steps: &str) -> Result<String, String> {
    let session = open(run)?;
    let steps = parse_number("steps", steps)?;
    check_step_limit(steps)?;
    let run = Run::new(session.run().config().clone(), session.run().actions().to_vec());
    Ok(simulate(run, steps))
}

fn bench(name: &str, seconds: &str, properties: &str) -> Result<String, String> {
    let with_properties = match properties {
        "with" => true,
        "without" => false,
        other => return Err(format!("`{other}` is neither with nor without")),
    };
    let seconds = parse_number("seconds", seconds)?;
    if seconds > MAX_SECONDS {
        return Err(format!("{seconds} seconds are more than {MAX_SECONDS}"));
    }
    let mut run = workload_run(name, with_properties)?;
    let played = run.play_until(seconds * 1_000_000, MAX_STEPS);
    let world = &run.head().world;
    Ok(format!("{played} {} {:016x}", world.messages_sent(), world.fingerprint()))
}

fn long(name: &str, steps: &str) -> Result<String, String> {
    let steps = parse_number("steps", steps)?;
    check_step_limit(steps)?;
    let mut run = workload_run(name, true)?;
    let played = run.play_until(u64::MAX, steps);
    let response = format!("{played} {} {:016x}", run.snapshot_usage().0, run.head().world.fingerprint());
    STORED_RUN.set(Some(run));
    Ok(response)
}

fn seek(step: &str) -> Result<String, String> {
    let step = parse_number("step", step)?;
    STORED_RUN.with_borrow(|stored| match stored {
        None => Err("no run is stored: send a long request first".to_owned()),
        Some(run) if step > run.len() => Err(format!("the run has {} steps only", run.len())),
        Some(run) => Ok(format!("{step} {:016x}", run.state_after(step).world.fingerprint())),
    })
}

fn workload_run(name: &str, with_properties: bool) -> Result<Run, String> {
    let known = || WORKLOADS.iter().map(|known| known.name).collect::<Vec<_>>().join(", ");
    let workload = Workload::by_name(name)
        .ok_or_else(|| format!("no workload is called `{name}`, known: {}", known()))?;
    workload.run(with_properties).map_err(|error| error.message(Lang::En))
}

/// Opens a run spec. Errors are in English because they are meant for developers.
fn open(run: &str) -> Result<Session, String> {
    faultscope_labs::open(run).map_err(|error| error.message(Lang::En))
}

/// Simulates a run from the start and formats the step count and final fingerprint.
fn simulate(mut run: Run, steps: u64) -> String {
    let played = run.play_until(u64::MAX, steps);
    format!("{played} {:016x}", run.head().world.fingerprint())
}

/// A range of seeds to simulate for one variant.
struct SeedRange {
    first: u64,
    last: u64,
    steps: u64,
    with_faults: bool,
}

impl SeedRange {
    fn parse(first: &str, last: &str, steps: &str, faults: &str) -> Result<Self, String> {
        let with_faults = match faults {
            "faults" => true,
            "quiet" => false,
            other => return Err(format!("`{other}` is neither faults nor quiet")),
        };
        let seeds = Self {
            first: parse_number("first seed", first)?,
            last: parse_number("last seed", last)?,
            steps: parse_number("steps", steps)?,
            with_faults,
        };
        let runs = (seeds.last.checked_sub(seeds.first))
            .map(|more| more.saturating_add(1))
            .ok_or("the last seed comes before the first")?;
        check_step_limit(runs.saturating_mul(seeds.steps.max(1)))?;
        Ok(seeds)
    }

    fn fingerprints(&self, variant_spec: &str) -> Result<String, String> {
        let text: RunSpec =
            variant_spec.parse().map_err(|_| format!("`{variant_spec}` is not LAB:VARIANT"))?;
        // Opening a session simulates its first steps, so open just one and reuse its settings for all seeds.
        let session = faultscope_labs::open_spec(&text).map_err(|error| error.message(Lang::En))?;
        let line = |seed| format!("{seed} {}", simulate(self.build_run(&session, seed), self.steps));
        Ok((self.first..=self.last).map(line).collect::<Vec<_>>().join("\n"))
    }

    fn build_run(&self, session: &Session, seed: u64) -> Run {
        let (variant, settings) = (session.variant(), session.settings());
        let plan = build_config(variant, settings, seed, false);
        let actions = if self.with_faults {
            nemesis(variant, settings, &plan, seed, FAULTS_UNTIL_US).actions(&plan)
        } else {
            Vec::new()
        };
        Run::new(plan.into(), actions)
    }
}

fn parse_number(name: &str, text: &str) -> Result<u64, String> {
    text.parse().map_err(|_| format!("{name}: `{text}` is not a number"))
}

fn check_step_limit(steps: u64) -> Result<(), String> {
    if steps > MAX_STEPS { Err(format!("{steps} steps are more than {MAX_STEPS}")) } else { Ok(()) }
}

#[cfg(test)]
mod tests {
    use faultscope_labs::LABS;

    use super::*;

    #[track_caller]
    fn assert_rejected(request: &str, expected: &str) {
        let response = handle_request(request);
        assert!(response.starts_with("error ") && response.contains(expected), "{request:?}: {response}");
    }

    #[test]
    fn invalid_requests_report_reason() {
        assert_rejected("", "empty");
        assert_rejected("dance", "`dance` with 0 more words");
        assert_rejected("fingerprint a", "`fingerprint` with 1 more words");
        assert_rejected("fingerprint nowhere:x 10", "nowhere");
        assert_rejected("fingerprints nowhere:x 1 2 10 quiet", "nowhere");
        assert_rejected("fingerprints : 1 2 10 quiet", "LAB:VARIANT");
        assert_rejected("fingerprints nowhere:x 2 1 10 quiet", "before the first");
        assert_rejected("fingerprints nowhere:x 1 2 10 loud", "`loud`");
        assert_rejected("fingerprints nowhere:x 1 1000000 1000000 quiet", "more than");
        assert_rejected("fingerprints nowhere:x 0 18446744073709551615 1 quiet", "more than");
        assert_rejected("bench nowhere 10 with", "no workload is called `nowhere`");
        assert_rejected("bench nowhere 10 perhaps", "`perhaps`");
        assert_rejected("bench nowhere 3601 with", "more than");
        assert_rejected("long nowhere 99999999999", "more than");
        assert_rejected("seek x", "`x` is not a number");
    }

    #[test]
    fn property_checks_do_not_affect_run() {
        for workload in WORKLOADS {
            let unchecked = handle_request(&format!("bench {} 20 without", workload.name));
            assert_eq!(handle_request(&format!("bench {} 20 with", workload.name)), unchecked);
            assert!(!unchecked.starts_with("error"), "{unchecked}");
        }
    }

    #[test]
    fn stored_run_supports_seeking() {
        assert_rejected("seek 1", "no run is stored");
        for workload in WORKLOADS {
            let response = handle_request(&format!("long {} 5000", workload.name));
            let args: Vec<&str> = response.split(' ').collect();
            assert_eq!(args[0], "5000", "{response}");
            assert_eq!(handle_request("seek 5000"), format!("5000 {}", args[2]));
            assert_ne!(handle_request("seek 4999"), format!("4999 {}", args[2]));
            assert_rejected("seek 5001", "5000 steps only");
        }
    }

    #[test]
    fn batch_and_single_fingerprints_match() {
        for lab in LABS {
            let variant_spec = format!("{}:{}", lab.id, lab.variants[0].info().id);
            let batch = handle_request(&format!("fingerprints {variant_spec} 1 3 500 quiet"));
            let lines: Vec<&str> = batch.lines().collect();
            assert_eq!(lines.len(), 3, "{batch}");
            for (seed, line) in (1..).zip(&lines) {
                let text = RunSpec { seed, ..variant_spec.parse().unwrap() };
                let single = handle_request(&format!("fingerprint {text} 500"));
                assert_eq!(*line, format!("{seed} {single}"));
                assert!(single.starts_with("500 "), "{single}");
            }
            assert_ne!(lines[0].split_once(' ').unwrap().1, lines[1].split_once(' ').unwrap().1);
        }
    }

    #[test]
    fn random_faults_are_deterministic() {
        for lab in LABS {
            for variant in lab.variants {
                let request = format!("fingerprints {}:{} 1 2 2000 faults", lab.id, variant.info().id);
                let response = handle_request(&request);
                assert_eq!(response, handle_request(&request));
                assert!(!response.starts_with("error"), "{request}: {response}");
            }
        }
    }
}
