//! The time to detect a faulty server, by kind of fault and kind of health check.

use faultscope_lab::prelude::*;
use faultscope_protocol::balance::Note;
use strings::{experiment, setting};

use super::bad_server::flapping_run;
use super::products::{HAPROXY, HTTP_CHECK, TCP_CHECK, run_from_preset};
use super::{crash, set_load, strings};
use crate::Step;
use crate::strings::setting as lab_setting;

/// Measures the time until a faulty server is marked down.
pub(crate) static DETECTION: Experiment =
    experiment::BALANCE_DETECTION.build(40, || vec![setting::FALL.schema()], build_series);

const SECOND_US: f64 = 1e6;
/// The interval between health checks, which is also their timeout.
const CHECK_INTERVAL_S: f64 = 2.0;
/// The time after which a fault counts as never detected.
const OBSERVATION_LIMIT_US: u64 = 150_000_000;
/// The number of connections that the host of a hung server accepts.
const BACKLOG: f64 = 128.0;

fn build_series(settings: &Settings) -> Result<Vec<TrialSeries>, LocalizedText> {
    let fall = u64::from(settings.read(setting::FALL));
    let series = |name: &str,
                  formula_s: Option<f64>,
                  measured_s: Option<f64>,
                  trial: Box<dyn Fn(u64) -> TrialSample + Send + Sync>| {
        let mut statistics = formula_s.map_or_else(Vec::new, |formula_s| {
            vec![ReportedStatistic::mean(formula_s * SECOND_US, strings::FORMULA)]
        });
        if let Some(measured_s) = measured_s.filter(|_| fall == 3) {
            statistics.push(ReportedStatistic::with_reference(
                Statistic::MEDIAN,
                measured_s * SECOND_US,
                strings::HAPROXY,
            ));
        } else if statistics.is_empty() {
            statistics.push(ReportedStatistic::new(Statistic::MEDIAN));
        }
        TrialSeries { name: name.to_owned(), measure: SampleUnit::Time, statistics, trial }
    };
    // A crashed server refuses immediately; each check of a hung server also waits for the timeout.
    let refused_s = (fall as f64 - 0.5) * CHECK_INTERVAL_S;
    let silent_s = refused_s + fall as f64 * CHECK_INTERVAL_S;
    let hang = |product, rate| Box::new(move |seed| hang_trial(seed, product, fall, rate));
    // The server's third of the requests must fill the backlog first.
    let full_s = |rate: f64| BACKLOG / (rate / 3.0) + silent_s;
    Ok(vec![
        series("HAProxy, crash", Some(refused_s), Some(5.0), Box::new(move |seed| crash_trial(seed, fall))),
        series(
            "HAProxy, crash, just started",
            Some(CHECK_INTERVAL_S / 2.0),
            Some(0.8),
            Box::new(move |seed| never_seen_trial(seed, fall)),
        ),
        series("HAProxy, hang, HTTP check", Some(silent_s), Some(11.7), hang(HTTP_CHECK, 0)),
        series("HAProxy, hang, TCP check, 30/s", Some(full_s(30.0)), Some(24.0), hang(TCP_CHECK, 30)),
        series("HAProxy, hang, TCP check, 6/s", Some(full_s(6.0)), Some(78.0), hang(TCP_CHECK, 6)),
        series(
            "HAProxy, hang, TCP check, 0/s",
            None,
            Some(OBSERVATION_LIMIT_US as f64 / SECOND_US),
            hang(TCP_CHECK, 0),
        ),
        series("HAProxy, flapping", None, None, Box::new(move |seed| flapping_trial(seed, fall))),
    ])
}

/// The earliest fault time, by which every server has been checked.
const FAULT_US: u64 = 3_000_000;

/// Returns the time from the fault until n3 is marked down.
fn detection_time(mut run: Run, fault_us: u64) -> TrialSample {
    let server = NodeId::server(3);
    let is_marked_down = |note: &Note| matches!(note, Note::MarkedDown { server: down } if *down == server);
    let waited_us = run.play_until_found(fault_us + OBSERVATION_LIMIT_US, |_, step| {
        Step::from(step).notes().any(is_marked_down).then(|| step.at_us.saturating_sub(fault_us) as f64)
    });
    waited_us.map_or(TrialSample::Censored(OBSERVATION_LIMIT_US as f64), TrialSample::Value)
}

fn trial(
    seed: u64,
    product: ProductPreset,
    fall: u64,
    fault: Action,
    extra_actions: Vec<ScheduledAction>,
) -> TrialSample {
    let fault_us = FAULT_US + KeyedRandom::new(seed, "fault", 0, 0).in_range(&(0..2_000_000));
    let actions = extra_actions.into_iter().chain([at(fault_us, fault)]).collect();
    detection_time(
        run_from_preset(product, &[lab_setting::FALL.preset(fall as u32)], seed, actions),
        fault_us,
    )
}

fn crash_trial(seed: u64, fall: u64) -> TrialSample {
    trial(seed, HAPROXY, fall, crash(3), Vec::new())
}

/// Measures detection of a server that crashed before its first check.
fn never_seen_trial(seed: u64, fall: u64) -> TrialSample {
    detection_time(
        run_from_preset(HAPROXY, &[lab_setting::FALL.preset(fall as u32)], seed, vec![at(1_000, crash(3))]),
        0,
    )
}

/// Measures detection of a hung process on a live host.
fn hang_trial(seed: u64, product: ProductPreset, fall: u64, rate: u64) -> TrialSample {
    let hang = Action::command(NodeId::server(3), "answer.never");
    trial(seed, product, fall, hang, vec![at(1_000_000, set_load("rate", rate))])
}

fn flapping_trial(seed: u64, fall: u64) -> TrialSample {
    let (run, since_us) = flapping_run(seed, fall, OBSERVATION_LIMIT_US);
    detection_time(run, since_us)
}
