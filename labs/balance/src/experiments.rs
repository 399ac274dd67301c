//! Load balancing experiments: maximum load and sojourn time.

use faultscope_lab::prelude::*;
use faultscope_protocol::balance::{Algorithm, Backend, HealthChecking, Message, pick};
use strings::{experiment, setting};

use super::strings::setting as lab_setting;
use super::{ROUND_ROBIN, Step};

pub(super) mod strings {
    include!(concat!(env!("OUT_DIR"), "/experiments.rs"));
}

/// The lab's experiments, in the order of `experiments.i18n`.
pub static EXPERIMENTS: &[&Experiment] = &[&MAX_LOAD, &SOJOURN];

/// The algorithms compared, each with the number of servers it samples per pick.
const ALGORITHMS: [(&str, Algorithm, u32); 2] =
    [("random", Algorithm::Random, 1), ("two-choices", Algorithm::TwoChoices, 2)];

/// Measures the maximum load when n requests are assigned to n servers and none completes.
static MAX_LOAD: Experiment =
    experiment::BALANCE_MAX_LOAD.build(100, || vec![setting::MOST.schema()], max_load_series);

fn max_load_series(settings: &Settings) -> Result<Vec<TrialSeries>, LocalizedText> {
    let max = settings.read(setting::MOST);
    let sizes = [10, 100].into_iter().filter(|&servers| servers < max).chain([max]);
    let series = |servers: u64, (name, algorithm, choices): (&str, Algorithm, u32)| {
        let statistics = [ReportedStatistic::mean(expected_max_load(servers, choices), strings::FLUID_LIMIT)];
        TrialSeries::new(format!("n = {servers}, {name}"), SampleUnit::Count, statistics, move |seed| {
            max_load(seed, servers, algorithm)
        })
    };
    Ok(sizes.flat_map(|servers| ALGORITHMS.map(|choice| series(servers, choice))).collect())
}

fn max_load(seed: u64, servers: u64, algorithm: Algorithm) -> TrialSample {
    let mut backends: Vec<Backend> =
        (1..=servers).map(|number| Backend::new(NodeId::server(number as u16), 1)).collect();
    let mut draw_count = 0;
    for _ in 0..servers {
        let choose = |count| {
            draw_count += 1;
            KeyedRandom::new(seed, "server", 0, draw_count).below(count)
        };
        let Some((index, _)) = pick(algorithm, &mut backends, 0, Backend::is_available, choose) else {
            return TrialSample::Discarded;
        };
        backends[index].open += 1;
    }
    backends
        .iter()
        .map(|backend| backend.open)
        .max()
        .map_or(TrialSample::Discarded, |max| TrialSample::Value(max.into()))
}

/// Returns the expected maximum load in the fluid limit.
///
/// The fraction of servers with at least i requests grows by the probability that all sampled servers have at
/// least i − 1, but not all have at least i.
fn expected_max_load(servers: u64, choices: u32) -> f64 {
    const INTEGRATION_STEPS: u32 = 4_000;
    let mut shares = [0.0_f64; 20];
    for _ in 0..INTEGRATION_STEPS {
        let mut below = 1.0;
        for share in &mut shares {
            let power = |share: f64| (0..choices).fold(1.0, |power, _| power * share);
            let growth = (power(below) - power(*share)) / f64::from(INTEGRATION_STEPS);
            below = *share;
            *share += growth;
        }
    }
    // The probability that at least one server reaches this load.
    let any_reaches = |share: &f64| 1.0 - (0..servers).fold(1.0, |none, _| none * (1.0 - share));
    shares.iter().map(any_reaches).sum()
}

/// Measures a request's time in the system, in multiples of the service time.
static SOJOURN: Experiment = experiment::BALANCE_SOJOURN.build(
    20,
    || vec![setting::LOAD.schema(), setting::SERVERS.schema()],
    sojourn_series,
);

const SERVICE_US: u64 = 100_000;
/// The time allowed for the queues to reach steady state.
const WARM_UP_US: u64 = 100_000_000;

fn sojourn_series(settings: &Settings) -> Result<Vec<TrialSeries>, LocalizedText> {
    let (load, servers) = (settings.read(setting::LOAD), settings.read(setting::SERVERS));
    let utilization = load as f64 / 100.0;
    // Sum λ to the powers 0, 1, 2, … for one choice, and 0, 2, 6, 14, … for two.
    let expected_sojourn = |choices: u32| {
        let exponents = (0..1_000).scan(0.0, |exponent, _| {
            let now = *exponent;
            *exponent = *exponent * f64::from(choices) + f64::from(choices);
            Some(now)
        });
        exponents.map(|exponent: f64| utilization.powf(exponent)).sum::<f64>()
    };
    let series = |(name, algorithm, choices): (&'static str, Algorithm, u32)| TrialSeries {
        name: format!("λ = {utilization}, {name}"),
        measure: SampleUnit::Count,
        statistics: vec![ReportedStatistic::mean(expected_sojourn(choices), strings::SUPERMARKET)],
        // Each server processes ten requests per second.
        trial: Box::new(move |seed| sojourn(seed, algorithm, load * servers / 10, servers)),
    };
    Ok(ALGORITHMS.map(series).into())
}

fn sojourn(seed: u64, algorithm: Algorithm, rate: u64, servers: u64) -> TrialSample {
    let overrides = [
        lab_setting::REQUESTS.preset(0),
        lab_setting::CLIENTS.preset(1),
        lab_setting::ALGORITHM.preset(algorithm),
        lab_setting::CHECKS.preset(HealthChecking::None),
        lab_setting::SERVERS.preset(servers as u16),
        lab_setting::WORKERS.preset(1),
        lab_setting::QUEUE.preset(10_000),
        lab_setting::SERVICE_US.preset(SERVICE_US),
        lab_setting::IS_EXPONENTIAL.preset(true),
        lab_setting::RETRIES.preset(0),
        lab_setting::SERVER_TIMEOUT_US.preset(10_000_000),
        lab_setting::CLIENT_TIMEOUT_US.preset(10_000_000),
        engine::LATENCY_US.preset((0, 0)),
        engine::DISK_US.preset((0, 0)),
    ];
    let load = Action::command(NodeId::client(1), &format!("rate.{rate}"));
    let mut run = trial_run(&ROUND_ROBIN, &overrides, seed, vec![at(1_000, load)]);
    let (mut open, mut total_sojourn_us, mut count) = (VecMap::new(), 0_u64, 0_u32);
    run.play_with_observer(2 * WARM_UP_US, u64::MAX, |_, step| {
        let Some(client) = step.node.filter(|node| node.is_client()) else { return };
        for sent in Step::from(step).sent().filter(|sent| sent.from == client && step.at_us >= WARM_UP_US) {
            if let &Message::Request { number, .. } = sent.body {
                open.insert(number, step.at_us);
            }
        }
        let delivered = Step::from(step).delivered();
        if let Some(Message::Response { number, .. }) = delivered
            && let Some(sent_us) = open.remove(number)
        {
            total_sojourn_us += step.at_us - sent_us;
            count += 1;
        }
    });
    TrialSample::Value(total_sojourn_us as f64 / f64::from(count) / SERVICE_US as f64)
}
