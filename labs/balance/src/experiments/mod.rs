//! Load balancing experiments: maximum load, sojourn time, and the cost of faults under HAProxy and nginx
//! settings.

mod bad_server;
mod detection;
mod new_server;
mod outage;
mod products;

use faultscope_lab::prelude::*;
use faultscope_protocol::balance::{Algorithm, Backend, Balance, HealthChecking, Message, pick};
use strings::{experiment, setting};

use self::products::{HAPROXY, NGINX, REDISPATCH, run_from_preset};
use super::strings::setting as lab_setting;
use super::{Node, ROUND_ROBIN, Step, World};

pub(super) use bad_server::BAD_SERVER;
pub(super) use detection::DETECTION;
pub(super) use new_server::NEWCOMER;
pub(super) use outage::OUTAGE;
pub(super) use products::PRODUCTS;

mod strings {
    use faultscope_protocol::balance::Params;

    include!(concat!(env!("OUT_DIR"), "/experiments.rs"));
}

/// The algorithms compared, each with the number of servers it samples per pick.
const ALGORITHMS: [(&str, Algorithm, u32); 2] =
    [("random", Algorithm::Random, 1), ("two-choices", Algorithm::TwoChoices, 2)];

/// Measures the maximum load when n requests are assigned to n servers and none completes.
pub(super) static MAX_LOAD: Experiment =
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
pub(super) static SOJOURN: Experiment = experiment::BALANCE_SOJOURN.build(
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
    let overrides = with_base_settings(&[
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
    ]);
    let mut run = trial_run(&ROUND_ROBIN, &overrides, seed, vec![at(1_000, set_load("rate", rate))]);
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

fn with_base_settings(overrides: &[Preset]) -> Vec<Preset> {
    let base =
        [lab_setting::REQUESTS.preset(0), lab_setting::CLIENTS.preset(1), engine::DISK_US.preset((0, 0))];
    [&base, overrides].concat()
}

fn crash(server: u16) -> Action {
    Action::crash(NodeId::server(server))
}

/// Returns the command that sets the single client's user count or request rate.
fn set_load(kind: &str, count: u64) -> Action {
    Action::command(NodeId::client(1), &format!("{kind}.{count}"))
}

/// Measures failed requests when one of three servers crashes, under HAProxy and nginx settings.
pub(super) static FAILOVER: Experiment =
    experiment::BALANCE_FAILOVER.build(40, || vec![setting::RATE.schema()], failover_series);

/// HAProxy's mean time to detect a dead server: three checks, the first of them within two seconds.
const MEAN_DETECTION_S: f64 = 5.0;
const CRASH_US: u64 = 10_000_000;

fn failover_series(settings: &Settings) -> Result<Vec<TrialSeries>, LocalizedText> {
    let rate = settings.read(setting::RATE);
    // The products were measured at 200 requests per second.
    let (haproxy, nginx) = if rate == 200 {
        (strings::HAPROXY, strings::NGINX)
    } else {
        (strings::HAPROXY_SCALED, strings::NGINX_SCALED)
    };
    let measured =
        |value: f64, source: LocalizedText| ReferenceValue { value: value * rate as f64 / 200.0, source };
    let series = |name: &str, statistics, product, command, count| {
        TrialSeries::new(name, SampleUnit::Count, statistics, move |seed| {
            count_failed_requests(seed, product, set_load(command, count))
        })
    };
    let median = |reference| ReportedStatistic { statistic: Statistic::MEDIAN, reference: Some(reference) };
    let mut lossy = vec![ReportedStatistic::mean(rate as f64 / 3.0 * MEAN_DETECTION_S, strings::FORMULA)];
    lossy.push(median(measured(337.0, haproxy)));
    let closed_loop = ReferenceValue { value: 2.0, source: strings::HAPROXY };
    Ok(vec![
        series("HAProxy", lossy, HAPROXY, "rate", rate),
        series("HAProxy, 1 user", vec![median(closed_loop)], HAPROXY, "users", 1),
        series("HAProxy, redispatch", vec![median(measured(1.0, haproxy))], REDISPATCH, "rate", rate),
        series("nginx", vec![median(measured(0.0, nginx))], NGINX, "rate", rate),
    ])
}

/// Counts the requests that fail when one of three servers crashes.
fn count_failed_requests(seed: u64, product: ProductPreset, load: Action) -> TrialSample {
    // Requests and checks are periodic, so randomise the phase of the crash. Six seconds cover three checks
    // and a whole number of round-robin cycles at any rate.
    let crash_us = CRASH_US + KeyedRandom::new(seed, "crash", 0, 0).in_range(&(0..6_000_000));
    let actions = vec![at(CRASH_US - 1_000_000, load), at(crash_us, crash(3))];
    let mut run = run_from_preset(product, &[], seed, actions);
    run.play_until(crash_us + 10_000_000, u64::MAX);
    TrialSample::Value(request_counts(&run).failed)
}

/// The numbers of completed and failed requests at the single client.
#[derive(Clone, Copy, Default)]
struct RequestCounts {
    total: f64,
    failed: f64,
}

fn request_counts(run: &Run) -> RequestCounts {
    match World::from(&run.head().world).node(NodeId::client(1)).and_then(Node::machine) {
        Some(Balance::Client(client)) => {
            RequestCounts { total: (client.ok + client.failed) as f64, failed: client.failed as f64 }
        }
        _ => RequestCounts::default(),
    }
}
