//! The worker requests that check a user's program.

use std::cell::RefCell;

use faultscope_catalogue as catalogue;
use faultscope_framework::analysis::program::{
    DEFAULT_DURATION_US, FailureReport, FaultLevel, Measurement, trials,
};
use faultscope_lab::i18n::Lang;
use faultscope_lab::operation_cost::OperationCost;
use serde_json::{Value, json};

thread_local! {
    static MEASUREMENT: RefCell<Option<Measurement>> = const { RefCell::new(None) };
}

pub(super) fn check(run: &str, level: usize, seed: u64, shrinks: bool, lang: Lang) -> Result<Value, String> {
    let session = catalogue::open_at_start(run).map_err(|error| error.message(lang))?;
    let level = FaultLevel::ALL.get(level).ok_or("unknown fault level")?;
    let run = level.check(trials(&session, DEFAULT_DURATION_US)(*level, seed));
    let failure = run.violation.as_ref().filter(|_| shrinks).map(|violation| {
        let shrunk = violation.shrink();
        let report = FailureReport::new(session.lab(), violation.property_id(), &shrunk, lang);
        let (run, steps) = (shrunk.run.to_string(), report.steps_json());
        json!({"run": run, "property": violation.property_id(), "message": report.message, "steps": steps})
    });
    let OperationCost { operations, successes, messages, total_latency_us, max_latency_us } = run.cost;
    let cost = [operations, successes, messages, total_latency_us, max_latency_us];
    let remarks: Value = run.remarks.iter().map(|it| json!([it.property_id(), it.describe(lang)])).collect();
    Ok(json!({
        "cost": cost,
        "undecided": run.is_undecided,
        "violated": run.violation.is_some(),
        "failure": failure,
        "remarks": remarks,
    }))
}

pub(super) fn open_measurement(run: &str) -> Result<Value, String> {
    let session = catalogue::open_at_start(run).map_err(|error| error.message(Lang::En))?;
    MEASUREMENT.set(Some(Measurement::new(&session).ok_or("this challenge has no efficiency goals")?));
    Ok(json!({"percent": 0}))
}

pub(super) fn run_measurement(steps: u64, lang: Lang) -> Result<Value, String> {
    let mut measurement = MEASUREMENT.take().ok_or("no measurement is open")?;
    if measurement.advance(steps) {
        return Ok(json!({"percent": 100, "report": measurement.report().describe(lang)}));
    }
    let percent = measurement.percent();
    MEASUREMENT.set(Some(measurement));
    Ok(json!({"percent": percent}))
}
