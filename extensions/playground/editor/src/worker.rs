//! The worker requests that check a user's program.

use std::cell::RefCell;

use faultscope_catalogue as catalogue;
use faultscope_controller::worker::handlers::{LocalFuture, Service, load_lab};
use faultscope_controller::worker::request::Response;
use faultscope_lab::i18n::Lang;
use faultscope_lab::operation_cost::OperationCost;
use faultscope_program_check::{DEFAULT_DURATION_US, FaultLevel, Measurement, Shrinking, trials};
use faultscope_sim::stable_hash;
use serde_json::{Value, json};

use crate::binary;
use crate::request::Request;

/// The progress of shrinking in one request, in percent. Describing each shorter run takes further replays.
const SHRINK_PERCENT: u64 = 5;

thread_local! {
    /// The latest failure, with the hash of its run, level and seed.
    static SHRINKING: RefCell<Option<(u64, Shrinking)>> = const { RefCell::new(None) };
    static MEASUREMENT: RefCell<Option<Measurement>> = const { RefCell::new(None) };
}

/// The playground's part of the worker.
pub struct ProgramService {
    /// Returns the contents of the user's file with a digest, if the page has it.
    pub read_binary: fn(String) -> LocalFuture<'static, Option<Vec<u8>>>,
}

impl Service for ProgramService {
    fn prepare_run<'a>(&'a self, link: &'a str) -> LocalFuture<'a, Result<(), String>> {
        Box::pin(async move {
            while let Some(digest) = binary::missing(link) {
                let Some(bytes) = (self.read_binary)(digest.clone()).await else {
                    return Err(format!("the page has no binary with the digest {digest}"));
                };
                binary::load(bytes, Some(&digest)).await.map_err(|error| error.message(Lang::En))?;
            }
            Ok(())
        })
    }

    fn handle(&self, request: &str) -> Option<LocalFuture<'_, Response>> {
        let request: Request = serde_json::from_str(request).ok()?;
        Some(Box::pin(async move {
            if let Request::CheckProgram { run, .. } | Request::OpenMeasurement { run } = &request {
                load_lab(run).await?;
                self.prepare_run(run).await?;
            }
            handle_request(request)
        }))
    }
}

/// Handles a request whose lab and binary are loaded.
pub fn handle_request(request: Request) -> Response {
    let json = match request {
        Request::CheckProgram { run, level, seed, lang } => check(&run, level, seed, lang),
        Request::ShrinkFailure { run, level, seed, lang } => shrink(&run, level, seed, lang),
        Request::OpenMeasurement { run } => open_measurement(&run),
        Request::RunMeasurement { steps, lang } => run_measurement(steps, lang),
    };
    Ok(json?.to_string())
}

fn check(run: &str, level: usize, seed: u64, lang: Lang) -> Result<Value, String> {
    let key = stable_hash(&(run, level, seed));
    let session = catalogue::open_at_start(run).map_err(|error| error.message(lang))?;
    let level = FaultLevel::ALL.get(level).ok_or("unknown fault level")?;
    let run = level.check(trials(&session, DEFAULT_DURATION_US)(*level, seed));
    let shrinking =
        run.violation.as_ref().map(|violation| Shrinking::new(violation, session.settings()).thorough());
    let failure = shrinking.as_ref().map(|shrinking| failure_json(shrinking, lang));
    SHRINKING.set(shrinking.map(|it| (key, it)));
    let OperationCost { operations, successes, messages, total_latency_us, max_latency_us } = run.cost;
    let cost = [operations, successes, messages, total_latency_us, max_latency_us];
    let remarks: Value = run.remarks.iter().map(|it| json!([it.property_id(), it.describe(lang)])).collect();
    Ok(json!({
        "cost": cost,
        "undecided": run.is_undecided,
        "situations": [run.situations.relevant, run.situations.seen],
        "failure": failure,
        "remarks": remarks,
    }))
}

fn shrink(run: &str, level: usize, seed: u64, lang: Lang) -> Result<Value, String> {
    let key = stable_hash(&(run, level, seed));
    if SHRINKING.with_borrow(|latest| latest.as_ref().is_none_or(|(own, _)| *own != key)) {
        check(run, level, seed, lang)?;
    }
    let (_, mut shrinking) = SHRINKING.take().ok_or("the run has no failure to shrink")?;
    let before = shrinking.best().run.clone();
    let goal = shrinking.percent() + SHRINK_PERCENT;
    let mut is_over = false;
    while !is_over && shrinking.percent() < goal {
        is_over = !shrinking.advance();
    }
    let failure = (shrinking.best().run != before).then(|| failure_json(&shrinking, lang));
    let percent = if is_over { 100 } else { shrinking.percent() };
    SHRINKING.set((!is_over).then_some((key, shrinking)));
    Ok(json!({"percent": percent, "failure": failure}))
}

fn failure_json(shrinking: &Shrinking, lang: Lang) -> Value {
    let run = shrinking.best().run.to_string();
    let report = shrinking.report(lang);
    json!({"run": run, "property": shrinking.property_id, "message": report.message, "steps": report.steps_json()})
}

fn open_measurement(run: &str) -> Result<Value, String> {
    let session = catalogue::open_at_start(run).map_err(|error| error.message(Lang::En))?;
    MEASUREMENT.set(Some(Measurement::new(&session).ok_or("this challenge has no efficiency goals")?));
    Ok(json!({"percent": 0}))
}

fn run_measurement(steps: u64, lang: Lang) -> Result<Value, String> {
    let mut measurement = MEASUREMENT.take().ok_or("no measurement is open")?;
    if measurement.advance(steps) {
        return Ok(json!({"percent": 100, "report": measurement.report().describe(lang)}));
    }
    let percent = measurement.percent();
    MEASUREMENT.set(Some(measurement));
    Ok(json!({"percent": percent}))
}
