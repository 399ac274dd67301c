//! An experiment on availability by number of replicas.

use faultscope_lab::prelude::*;
use faultscope_protocol::incident::{Params, Reply, Rule, Service};
use faultscope_sim::NodeAction;
use strings::{experiment, setting};

use super::strings::setting as lab_setting;
use super::{COMPLETE, Step};

pub(super) mod strings {
    include!(concat!(env!("OUT_DIR"), "/experiments.rs"));
}

/// The lab's experiments, in the order of `experiments.i18n`.
pub static EXPERIMENTS: &[&Experiment] = &[&AVAILABILITY];

const SECOND_US: u64 = 1_000_000;

/// Measures the fraction of successful requests while hosts fail and recover, independently or together.
static AVAILABILITY: Experiment = experiment::INCIDENT_AVAILABILITY.build(
    150,
    || vec![setting::UP.schema()],
    |settings: &Settings| {
        let uptime_percent = settings.read(setting::UP);
        let down = 1.0 - uptime_percent as f64 / 100.0;
        let series = |name: String, replicas: u32, is_correlated: bool| {
            let statistics = [ReportedStatistic::mean(1.0 - down.powi(replicas as i32), strings::FORMULA)];
            TrialSeries::new(name, SampleUnit::Fraction, statistics, move |seed| {
                availability_trial(seed, replicas, uptime_percent, is_correlated)
            })
        };
        let independent = (1..=3).map(|replicas| series(format!("n = {replicas}"), replicas, false));
        Ok(independent.chain([series("n = 3, z1".to_owned(), 3, true)]).collect())
    },
);

/// The mean length of one cycle of uptime and repair.
const CYCLE_US: u64 = 20 * SECOND_US;
const TRIAL_US: u64 = 600 * SECOND_US;
const PROBE_INTERVAL_US: u64 = SECOND_US;

fn availability_trial(seed: u64, replicas: u32, uptime_percent: u64, is_correlated: bool) -> TrialSample {
    // Disable automatic remediation so that hosts recover only on schedule, and make start-up negligible.
    let overrides = [
        lab_setting::REDUNDANCY.preset(replicas),
        lab_setting::STOCKS.preset(1),
        lab_setting::REQUESTS.preset(0),
        engine::LATENCY_US.preset((100, 100)),
        engine::DISK_US.preset((0, 0)),
        lab_setting::CALL_US.preset(10_000),
        lab_setting::START_US.preset(1_000),
        lab_setting::CHECK_US.preset(10 * SECOND_US),
        lab_setting::HEALER.preset(lab_setting::Healer::Person),
        if is_correlated { without![Rule::Spread] } else { without![] },
    ];
    let failure_domains: Vec<(Action, Action)> = if is_correlated {
        vec![(
            Action::Zone { zone: 0, node_action: NodeAction::Restart },
            Action::Zone { zone: 0, node_action: NodeAction::Crash },
        )]
    } else {
        let placement = Params { shops: replicas, stocks: 1, ..Params::default() }.initial_placement();
        let shops = placement.iter().filter(|(_, job)| job.service == Service::Shop).map(|(host, _)| *host);
        shops.map(|node| (Action::Restart(node), Action::crash(node))).collect()
    };
    let mut actions = Vec::new();
    for (domain, (restart, crash)) in failure_domains.into_iter().enumerate() {
        let mut draws = (0..).map(|count| KeyedRandom::new(seed, "repair", domain as u64, count));
        let (mut now_us, mut is_up) = (SECOND_US, true);
        while now_us < TRIAL_US {
            let percent = if is_up { uptime_percent } else { 100 - uptime_percent };
            // Durations are uniformly distributed around the mean.
            let mean_us = CYCLE_US * percent / 100;
            now_us += draws.next().map_or(mean_us, |draw| draw.in_range(&(1..2 * mean_us)));
            is_up = !is_up;
            actions.push(at(now_us, if is_up { restart.clone() } else { crash.clone() }));
        }
    }
    let buy = Action::command(NodeId::client(1), "buy");
    // Skip the first cycles, which are biased by the initial state.
    actions.extend(
        (3 * CYCLE_US / PROBE_INTERVAL_US..TRIAL_US / PROBE_INTERVAL_US)
            .map(|probe| at(probe * PROBE_INTERVAL_US, buy.clone())),
    );
    actions.sort_by_key(|scheduled| scheduled.time);
    let mut run = trial_run(&COMPLETE, &overrides, seed, actions);
    let (mut ok, mut total) = (0_u32, 0_u32);
    run.play_with_observer(TRIAL_US, u64::MAX, |_, step| {
        let reply = Step::from(step).reply();
        if let Some(reply) = reply {
            total += 1;
            ok += u32::from(*reply == Reply::Bought);
        }
    });
    if total == 0 { TrialSample::Discarded } else { TrialSample::Value(f64::from(ok) / f64::from(total)) }
}
