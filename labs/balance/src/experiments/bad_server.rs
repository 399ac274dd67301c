//! The cost of a faulty server that passes health checks because it fails fast or flaps.

use faultscope_lab::prelude::*;
use faultscope_protocol::balance::Message;
use strings::{experiment, setting};

use super::products::{FLAPPING, HAPROXY, HAPROXY_LEASTCONN, NGINX_LEAST_CONN, run_from_preset};
use super::{crash, request_counts, set_load, strings};
use crate::Step;
use crate::strings::setting as lab_setting;

/// Measures the fraction of requests that fail because of one server.
pub(crate) static BAD_SERVER: Experiment =
    experiment::BALANCE_BAD_SERVER.build(20, || vec![setting::WAY.schema()], build_series);

/// The service time of a successful request.
const SERVICE_MS: u64 = 100;
const FAILURE_MS: u64 = 1;
/// The fraction of time that a server which misses two of every three checks is up.
const UPTIME_FRACTION: f64 = 0.23;

fn build_series(settings: &Settings) -> Result<Vec<TrialSeries>, LocalizedText> {
    let latency_ms = settings.read(setting::WAY);
    let series =
        |name: &str, formula, measured, source, trial: Box<dyn Fn(u64) -> TrialSample + Send + Sync>| {
            let mut statistics = vec![ReportedStatistic::mean(formula, strings::FORMULA)];
            statistics.push(ReportedStatistic::with_reference(Statistic::MEDIAN, measured, source));
            TrialSeries { name: name.to_owned(), measure: SampleUnit::Fraction, statistics, trial }
        };
    // Each server has about a third of the closed-loop users. A request takes four network hops from client
    // to server and back.
    let (error_ms, success_ms) = (4 * latency_ms + FAILURE_MS, 4 * latency_ms + SERVICE_MS);
    let failing_share = 1.0 / (1.0 + 2.0 * error_ms as f64 / success_ms as f64);
    let fast = |product| Box::new(move |seed| fail_fast_trial(seed, product, latency_ms));
    Ok(vec![
        series("HAProxy, leastconn", failing_share, 0.68, strings::HAPROXY, fast(HAPROXY_LEASTCONN)),
        series("HAProxy, roundrobin", 1.0 / 3.0, 0.33, strings::HAPROXY, fast(HAPROXY)),
        series("nginx, least_conn", failing_share, 0.75, strings::NGINX, fast(NGINX_LEAST_CONN)),
        series(
            "HAProxy, 1 of 2 flapping",
            (1.0 - UPTIME_FRACTION) / 2.0,
            0.39,
            strings::HAPROXY,
            Box::new(flapping_trial),
        ),
    ])
}

/// Returns the fraction of requests that fail between `from_us` and `until_us`.
fn failure_rate(run: &mut Run, from_us: u64, until_us: u64) -> TrialSample {
    run.play_until(from_us, u64::MAX);
    let before = request_counts(run);
    run.play_until(until_us, u64::MAX);
    let after = request_counts(run);
    if after.total > before.total {
        TrialSample::Value((after.failed - before.failed) / (after.total - before.total))
    } else {
        TrialSample::Discarded
    }
}

/// Runs 30 closed-loop users against three servers: one fails immediately, the others take 100 ms.
fn fail_fast_trial(seed: u64, product: ProductPreset, latency_ms: u64) -> TrialSample {
    let latency_us = (latency_ms * 500, latency_ms * 1_500);
    // Use generous timeouts so that high latency is not mistaken for a fault.
    let overrides = [
        lab_setting::SERVICE_US.preset(100_000),
        engine::LATENCY_US.preset(latency_us),
        lab_setting::CHECK_TIMEOUT_US.preset(1_000_000),
        lab_setting::CONNECT_TIMEOUT_US.preset(1_000_000),
        lab_setting::SERVER_TIMEOUT_US.preset(1_000_000),
    ];
    let actions = vec![
        at(50_000, Action::command(NodeId::server(3), "answer.errors")),
        at(100_000, set_load("users", 30)),
    ];
    failure_rate(&mut run_from_preset(product, &overrides, seed, actions), 500_000, 1_300_000)
}

/// The one-way latency in the flapping scenario, whose time scale is seconds.
const LATENCY_US: u64 = 1_000;
/// The time from a successful check to the next check: the interval plus a round trip.
const PASSED_CHECK_US: u64 = 2_000_000 + 2 * LATENCY_US;
const MISSED_CHECK_US: u64 = 2_000_000 + 10_000;
/// The time between successful checks of the flapping server.
const FLAP_PERIOD_US: u64 = PASSED_CHECK_US + 2 * MISSED_CHECK_US;

/// Returns a run in which a server repeatedly passes one check and misses two, and the time of its first
/// crash.
pub(super) fn flapping_run(seed: u64, fall: u64, until_us: u64) -> (Run, u64) {
    let flapper = NodeId::server(3);
    let new_run =
        |actions| run_from_preset(FLAPPING, &[lab_setting::FALL.preset(fall as u32)], seed, actions);
    let is_check = |body: &Message| matches!(body, Message::Check { .. });
    let first_us = new_run(Vec::new()).play_until_found(PASSED_CHECK_US, |_, step| {
        Step::from(step).sent().any(|sent| sent.to == flapper && is_check(sent.body)).then_some(step.at_us)
    });
    // The server is up for a window around each successful check, at a random offset.
    let up_us = (FLAP_PERIOD_US as f64 * UPTIME_FRACTION) as u64;
    let before_us = KeyedRandom::new(seed, "up", 0, 0).in_range(&(100_000..up_us - 100_000));
    let first_crash_us = first_us.unwrap_or_default() + up_us - before_us;
    let mut actions = vec![at(1_000, set_load("rate", 10))];
    for crash_us in (first_crash_us..until_us).step_by(FLAP_PERIOD_US as usize) {
        actions.push(at(crash_us, crash(3)));
        actions.push(at(crash_us + FLAP_PERIOD_US - up_us, Action::Restart(flapper)));
    }
    (new_run(actions), first_crash_us)
}

fn flapping_trial(seed: u64) -> TrialSample {
    const PERIODS: u64 = 10;
    let (mut run, since_us) = flapping_run(seed, 3, (PERIODS + 1) * FLAP_PERIOD_US);
    failure_rate(&mut run, since_us, since_us + PERIODS * FLAP_PERIOD_US)
}
