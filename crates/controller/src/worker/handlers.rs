//! Handlers for the web worker's requests. Tests also compare their responses with a native build's.

mod experiment;
mod search;
mod why;

use std::cell::RefCell;
use std::pin::Pin;

use faultscope_catalogue as catalogue;
use faultscope_catalogue::bench::{WORKLOADS, Workload};
use faultscope_framework::run::session::Session;
use faultscope_lab::config_builder::{build_config, nemesis};
use faultscope_lab::i18n::Lang;
use faultscope_lesson::puzzle::Puzzle;
use faultscope_lesson::puzzle::names::{self, Names};
use faultscope_sim::{Run, RunSpec};

use super::request::{Request, Response, SeedRange};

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

/// A future that borrows for `'a`.
pub type LocalFuture<'a, T> = Pin<Box<dyn Future<Output = T> + 'a>>;

/// What an extension adds to the worker.
pub trait Service: Sync {
    /// Loads whatever a run needs besides its lab. The error is the reason for failing the request.
    fn prepare_run<'a>(&'a self, link: &'a str) -> LocalFuture<'a, Result<(), String>>;

    /// Starts to handle a request, given as JSON. Returns `None` if it is not one of the extension's.
    fn handle(&self, request: &str) -> Option<LocalFuture<'_, Response>>;
}

/// Loads the lab of a run spec, or the lab with an id.
///
/// # Errors
/// Returns the reason for failing the request.
pub async fn load_lab(link: &str) -> Result<(), String> {
    catalogue::load_for_link(link).await.map_err(|_| format!("failed to load the lab of `{link}`"))
}

/// Parses a request, loads what it needs, and handles it.
pub async fn load_and_handle(text: String, services: &[&dyn Service]) -> Response {
    if let Some(response) = services.iter().find_map(|service| service.handle(&text)) {
        return response.await;
    }
    let request = parse_request(&text)?;
    if let Some(link) = required_lab(&request) {
        load_lab(link).await?;
        for service in services {
            service.prepare_run(link).await?;
        }
    }
    if let Request::OpenExperiment(options) = &request {
        catalogue::load_experiments(&options.lab).await.map_err(|error| error.to_string())?;
    }
    handle_request(request)
}

fn parse_request(text: &str) -> Result<Request, String> {
    serde_json::from_str(text).map_err(|error| format!("invalid request: {error}"))
}

/// Returns the lab id or run spec that a request needs loaded. Workloads are named after their labs.
fn required_lab(request: &Request) -> Option<&str> {
    match request {
        Request::Fingerprint { run, .. } | Request::Hint { run, .. } | Request::OpenAnalysis { run, .. } => {
            Some(run)
        }
        Request::CheckPuzzle { lab, .. } => Some(lab),
        Request::Fingerprints(seeds) => Some(&seeds.variant),
        Request::Bench { workload, .. } | Request::StoreRun { workload, .. } => Some(workload),
        Request::OpenSearch(options) => Some(&options.run),
        _ => None,
    }
}

/// Handles a request whose lab is loaded.
pub fn handle_request(request: Request) -> Response {
    let json = match request {
        Request::Fingerprint { run, steps } => return fingerprint(&run, steps),
        Request::Fingerprints(seeds) => return seeds.fingerprints(),
        Request::Bench { workload, seconds, with_properties } => {
            return bench(&workload, seconds, with_properties);
        }
        Request::StoreRun { workload, steps } => return store_run(&workload, steps),
        Request::Seek { step } => return seek(step),
        Request::Hint { run, puzzle } => return hint(&run, &puzzle),
        Request::CheckPuzzle { puzzle, names, lang, .. } => check_puzzle(&puzzle, &names, lang),
        Request::OpenSearch(options) => search::open(&options),
        Request::RunSearch { id, states } => search::run(id, states),
        Request::StopSearch { id } => search::stop(id),
        Request::SearchResult { id, lang } => search::result(id, lang),
        Request::OpenExperiment(options) => experiment::open(&options),
        Request::RunExperiment { trials } => experiment::run(trials),
        Request::ExperimentResult { width_px, lang } => experiment::result(lang, width_px),
        Request::OpenAnalysis { run, property, until_us } => why::open(&run, &property, until_us),
        Request::RunAnalysis { property, replays, lang } => why::run(&property, replays, lang),
    };
    Ok(json?.to_string())
}

fn fingerprint(run: &str, steps: u64) -> Result<String, String> {
    let session = open(run)?;
    check_step_limit(steps)?;
    let run = Run::new(session.run().config().clone(), session.run().actions().to_vec());
    Ok(simulate(run, steps))
}

fn hint(run: &str, source: &str) -> Result<String, String> {
    let opened = open(run)?;
    let puzzle = Puzzle::open(opened.lab(), source).map_err(|error| error.message(Lang::En))?;
    let session =
        puzzle.restore(&opened.spec_without_cursor()).map_err(|_| "the run is not a game of this puzzle")?;
    Ok(puzzle.hint(&session).to_string())
}

fn check_puzzle(source: &str, file: &str, lang: Lang) -> Result<serde_json::Value, String> {
    let puzzle = catalogue::open_puzzle(source).map_err(|error| error.message(lang))?;
    let start = puzzle.start();
    let names = Names::read(file, start.variant().info().id)
        .ok_or_else(|| format!("failed to load {}", names::path(start.lab())))?;
    names.check(&puzzle, source).map_err(|error| error.message(lang))?;
    Ok(serde_json::Value::Null)
}

fn bench(name: &str, seconds: u64, with_properties: bool) -> Result<String, String> {
    if seconds > MAX_SECONDS {
        return Err(format!("{seconds} seconds are more than {MAX_SECONDS}"));
    }
    let mut run = workload_run(name, with_properties)?;
    let played = run.play_until(seconds * 1_000_000, MAX_STEPS);
    let world = &run.head().world;
    Ok(format!("{played} {} {:016x}", world.messages_sent(), world.fingerprint()))
}

fn store_run(name: &str, steps: u64) -> Result<String, String> {
    check_step_limit(steps)?;
    let mut run = workload_run(name, true)?;
    let played = run.play_until(u64::MAX, steps);
    let response = format!("{played} {} {:016x}", run.snapshot_usage().0, run.head().world.fingerprint());
    STORED_RUN.set(Some(run));
    Ok(response)
}

fn seek(step: u64) -> Result<String, String> {
    STORED_RUN.with_borrow(|stored| match stored {
        None => Err("no run is stored: send `store_run` first".to_owned()),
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
    faultscope_catalogue::open(run).map_err(|error| error.message(Lang::En))
}

/// Simulates a run from the start and formats the step count and final fingerprint.
fn simulate(mut run: Run, steps: u64) -> String {
    let played = run.play_until(u64::MAX, steps);
    format!("{played} {:016x}", run.head().world.fingerprint())
}

impl SeedRange {
    fn fingerprints(&self) -> Result<String, String> {
        let span = self.last.checked_sub(self.first).ok_or("the last seed comes before the first")?;
        check_step_limit(span.saturating_add(1).saturating_mul(self.steps.max(1)))?;
        let variant_spec = &self.variant;
        let text: RunSpec =
            variant_spec.parse().map_err(|_| format!("`{variant_spec}` is not LAB:VARIANT"))?;
        // Opening a session simulates its first steps, so open just one and reuse its settings for all seeds.
        let session = faultscope_catalogue::open_spec(&text).map_err(|error| error.message(Lang::En))?;
        let line = |seed| format!("{seed} {}", simulate(self.build_run(&session, seed), self.steps));
        Ok((self.first..=self.last).map(line).collect::<Vec<_>>().join("\n"))
    }

    fn build_run(&self, session: &Session, seed: u64) -> Run {
        let variant = session.variant();
        let settings = session.settings();
        let config = build_config(variant, settings, seed, false);
        let actions = if self.with_faults {
            nemesis(variant, settings, &config, seed, FAULTS_UNTIL_US).actions(&config)
        } else {
            Vec::new()
        };
        Run::new(config.into(), actions)
    }
}

fn check_step_limit(steps: u64) -> Result<(), String> {
    if steps > MAX_STEPS { Err(format!("{steps} steps are more than {MAX_STEPS}")) } else { Ok(()) }
}

#[cfg(test)]
mod tests {
    use faultscope_catalogue::LABS;

    use serde_json::{Value, json};

    use super::*;

    fn send(request: &Value) -> Result<String, String> {
        parse_request(&request.to_string()).and_then(handle_request)
    }

    fn seeds(variant: &str, first: u64, last: u64, steps: u64, with_faults: bool) -> Value {
        json!(Request::Fingerprints(SeedRange {
            variant: variant.to_owned(),
            first,
            last,
            steps,
            with_faults
        }))
    }

    #[test]
    fn invalid_requests_report_reason() {
        assert!(parse_request("").is_err());
        for (request, expected) in [
            (json!("dance"), "`dance`"),
            (json!({"fingerprint": {"run": "a"}}), "`steps`"),
            (json!({"fingerprint": {"run": "nowhere:x", "steps": 10}}), "nowhere"),
            (seeds("nowhere:x", 1, 2, 10, false), "nowhere"),
            (seeds(":", 1, 2, 10, false), "LAB:VARIANT"),
            (seeds("nowhere:x", 2, 1, 10, false), "before the first"),
            (seeds("nowhere:x", 1, 1_000_000, 1_000_000, false), "more than"),
            (seeds("nowhere:x", 0, u64::MAX, 1, false), "more than"),
            (json!({"fingerprints": {"with_faults": "loud"}}), "loud"),
            (
                json!({"bench": {"workload": "x", "seconds": 10, "with_properties": true}}),
                "no workload is called `x`",
            ),
            (json!({"bench": {"with_properties": "perhaps"}}), "perhaps"),
            (json!({"bench": {"workload": "x", "seconds": 3601, "with_properties": true}}), "more than"),
            (json!({"store_run": {"workload": "x", "steps": u64::MAX}}), "more than"),
            (json!({"seek": {"step": "x"}}), "expected u64"),
            (json!({"open_experiment": {"trials": "x"}}), "expected u64"),
            (json!({"experiment_result": {"lang": "xx"}}), "`xx`"),
            (json!({"open_search": {"bounds": [["crashes"]]}}), "invalid length"),
        ] {
            let error = send(&request).unwrap_err();
            assert!(error.contains(expected), "{request}: {error}");
        }
    }

    #[test]
    fn property_checks_do_not_affect_run() {
        for workload in WORKLOADS {
            assert_eq!(bench(workload.name, 20, true).unwrap(), bench(workload.name, 20, false).unwrap());
        }
    }

    #[test]
    fn stored_run_supports_seeking() {
        assert!(seek(1).unwrap_err().contains("no run is stored"));
        for workload in WORKLOADS {
            let response = store_run(workload.name, 5_000).unwrap();
            let fields: Vec<&str> = response.split(' ').collect();
            assert_eq!(fields[0], "5000", "{response}");
            assert_eq!(seek(5_000).unwrap(), format!("5000 {}", fields[2]));
            assert_ne!(seek(4_999).unwrap(), format!("4999 {}", fields[2]));
            assert!(seek(5_001).unwrap_err().contains("5000 steps only"));
        }
    }

    #[test]
    fn batch_and_single_fingerprints_match() {
        for lab in LABS {
            let variant_spec = format!("{}:{}", lab.id, lab.variants[0].info().id);
            let batch = send(&seeds(&variant_spec, 1, 3, 500, false)).unwrap();
            let lines: Vec<&str> = batch.lines().collect();
            assert_eq!(lines.len(), 3, "{batch}");
            for (seed, line) in (1..).zip(&lines) {
                let spec = RunSpec { seed, ..variant_spec.parse().unwrap() };
                let single = fingerprint(&spec.to_string(), 500).unwrap();
                assert_eq!(*line, format!("{seed} {single}"));
                assert!(single.starts_with("500 "), "{single}");
            }
            assert_ne!(lines[0].split_once(' ').unwrap().1, lines[1].split_once(' ').unwrap().1);
        }
    }

    #[test]
    #[ignore = "slow"]
    fn random_faults_are_deterministic() {
        for lab in LABS {
            for variant in lab.variants {
                let request = seeds(&format!("{}:{}", lab.id, variant.info().id), 1, 2, 2_000, true);
                assert_eq!(send(&request).unwrap(), send(&request).unwrap(), "{request}");
            }
        }
    }
}
