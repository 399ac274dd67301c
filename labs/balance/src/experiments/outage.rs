//! Outages in which nginx has ejected every server although all are healthy.

use faultscope_lab::prelude::*;
use faultscope_protocol::balance::{Note, Status};
use strings::experiment;

use super::products::{NGINX, run_from_preset};
use super::{crash, set_load, strings};
use crate::Step;

/// Measures how long all requests fail while every server is healthy.
pub(crate) static OUTAGE: Experiment = experiment::BALANCE_OUTAGE.build(40, Vec::new, build_series);

fn build_series(_: &Settings) -> Result<Vec<TrialSeries>, LocalizedText> {
    let series = |name: &str, formula_us, worst_us, actions: fn(u64) -> (Vec<ScheduledAction>, u64)| {
        let mut statistics = vec![ReportedStatistic::mean(formula_us, strings::FORMULA)];
        statistics.push(ReportedStatistic::with_reference(Statistic::Max, worst_us, strings::NGINX));
        let trial = Box::new(move |seed| {
            let (actions, healthy_at_us) = actions(seed);
            outage_duration_us(seed, actions, healthy_at_us)
        });
        TrialSeries { name: name.to_owned(), measure: SampleUnit::Time, statistics, trial }
    };
    Ok(vec![
        // The first server returns ten seconds after its ejection, and the last was ejected two seconds after
        // the first.
        series("nginx, 1 slow GET", 8e6, 9e6, slow_request),
        // All three are ejected together, and the last restarts 0.7 s later on average.
        series("nginx, 3 restarts, 1 GET", 9.3e6, 10.9e6, restarts),
    ])
}

/// Schedules one request that exceeds nginx's timeout.
fn slow_request(seed: u64) -> (Vec<ScheduledAction>, u64) {
    let slow_us = 1_000_000 + KeyedRandom::new(seed, "slow", 0, 0).in_range(&(0..1_000_000));
    (
        vec![at(500_000, set_load("rate", 20)), at(slow_us, Action::command(NodeId::client(1), "get.slow"))],
        slow_us,
    )
}

/// Schedules overlapping restarts of all servers within one second, and one request while all are down.
fn restarts(seed: u64) -> (Vec<ScheduledAction>, u64) {
    let request_us = 1_000_000;
    let draw = |index| KeyedRandom::new(seed, "restart", index, 0);
    let mut actions = vec![at(request_us, Action::command(NodeId::client(1), "get.usual"))];
    let mut healthy_at_us = 0;
    for server in 2..=4 {
        let restart_us = request_us + draw(server.into()).in_range(&(100_000..900_000));
        healthy_at_us = healthy_at_us.max(restart_us);
        actions.push(at(request_us - 50_000, crash(server)));
        actions.push(at(restart_us, Action::Restart(NodeId::server(server))));
    }
    actions.push(at(healthy_at_us + 1_000, set_load("rate", 20)));
    (actions, healthy_at_us)
}

/// Returns the time from the first rejection after `healthy_at_us` to the next successful request.
fn outage_duration_us(seed: u64, actions: Vec<ScheduledAction>, healthy_at_us: u64) -> TrialSample {
    let (mut since_us, mut duration_us) = (None, None);
    run_from_preset(NGINX, &[], seed, actions).play_with_observer(20_000_000, u64::MAX, |_, step| {
        for note in Step::from(step).notes() {
            match (note, since_us) {
                (Note::Ended { status: Status::Unavailable, .. }, None) if step.at_us >= healthy_at_us => {
                    since_us = Some(step.at_us);
                }
                (Note::Ended { status: Status::Ok, .. }, Some(since_us)) => {
                    duration_us.get_or_insert(step.at_us - since_us);
                }
                _ => {}
            }
        }
    });
    duration_us.map_or(TrialSample::Value(0.0), |duration_us| TrialSample::Value(duration_us as f64))
}
