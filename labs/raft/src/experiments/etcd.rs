//! An experiment that compares measured etcd outages, after a leader failure or a follower's return, with
//! simulated Raft under the same settings.

use faultscope_lab::prelude::*;

use super::strings::{self, experiment};
use crate::{CHECK_QUORUM, CHECK_QUORUM_PREVOTE, query};

/// Measures the time during which no write succeeds.
pub(crate) static OUTAGE: Experiment = experiment::RAFT_ETCD.build(40, Vec::new, all_series);

/// etcd's defaults: a heartbeat every 100 ms and an election timeout of 10 to 19 ticks of 100 ms. The first
/// tick is partial, because ticks are not aligned with heartbeats.
const ETCD: ProductPreset = ProductPreset {
    name: "etcd 3.4.23",
    run: "raft:check-quorum;r1;s1;servers=3;clients=1;election_timeout_us=900000-1900000;heartbeat_us=100000;\
          client_retry_us=100000;newer_term=restarts;think_us=100000-100000;@10000fire.n1.0;@3000000crash.n1",
    experiment_id: experiment::RAFT_ETCD.id,
};
/// etcd's defaults with `--pre-vote`.
const PRE_VOTE: ProductPreset = ProductPreset {
    name: "etcd 3.4.23, pre-vote",
    run: "raft:check-quorum-prevote;r1;s1;servers=3;clients=1;election_timeout_us=900000-1900000;heartbeat_us=100000;\
          client_retry_us=100000;newer_term=restarts;think_us=100000-100000;@10000fire.n1.0;@1000000cut.n3;@6000000heal",
    experiment_id: experiment::RAFT_ETCD.id,
};
/// The product presets of this lab.
pub(crate) const PRODUCTS: &[ProductPreset] = &[ETCD, PRE_VOTE];

const SECOND_US: u64 = 1_000_000;
/// The earliest fault time, by which n1 is leader and serving the client.
const FAULT_AT_US: u64 = SECOND_US;
/// The duration of the follower's partition.
const PARTITION_US: u64 = 30 * SECOND_US;
/// The observation window, which exceeds the longest measured outage.
const OBSERVATION_US: u64 = 10 * SECOND_US;
/// The shortest gap between responses that counts as an outage. No election starts sooner, and shorter gaps
/// arise from the client's think time.
const MIN_OUTAGE_US: u64 = 800_000;

/// The fault injected at leader n1 or follower n3.
#[derive(Clone, Copy)]
enum Fault {
    LeaderKilled,
    LeaderHangs,
    FollowerReturns,
}

fn all_series(_: &Settings) -> Result<Vec<TrialSeries>, LocalizedText> {
    let seconds =
        |statistic, seconds: f64| ReportedStatistic::with_reference(statistic, seconds * 1e6, strings::ETCD);
    let without_leader = || vec![seconds(Statistic::MEDIAN, 1.25), seconds(Statistic::Max, 4.4)];
    let series = |name: &str, statistics, product, fault| {
        TrialSeries::new(name, SampleUnit::Time, statistics, move |seed| {
            measure_outage(seed, product, fault).0
        })
    };
    let terms = TrialSeries {
        name: "etcd, follower returns: terms".to_owned(),
        measure: SampleUnit::Count,
        statistics: vec![
            ReportedStatistic::new(Statistic::MEDIAN),
            ReportedStatistic::with_reference(Statistic::Max, 25.0, strings::ETCD),
        ],
        trial: Box::new(|seed| measure_outage(seed, ETCD, Fault::FollowerReturns).1),
    };
    Ok(vec![
        series("etcd, leader killed", without_leader(), ETCD, Fault::LeaderKilled),
        series("etcd, leader hangs", without_leader(), ETCD, Fault::LeaderHangs),
        series(
            "etcd, follower returns",
            vec![ReportedStatistic::new(Statistic::MEDIAN), seconds(Statistic::Max, 4.8)],
            ETCD,
            Fault::FollowerReturns,
        ),
        series(
            "etcd, follower returns, pre-vote",
            vec![seconds(Statistic::MEDIAN, 0.0)],
            PRE_VOTE,
            Fault::FollowerReturns,
        ),
        terms,
    ])
}

/// Returns the duration of the client-visible outage and the number of terms that the cluster advanced.
fn measure_outage(seed: u64, product: ProductPreset, fault: Fault) -> (TrialSample, TrialSample) {
    let node = |number| NodeId::server(number);
    // Inject the fault at a random point between two heartbeats.
    let fault_us = FAULT_AT_US + KeyedRandom::new(seed, "fault", 0, 0).in_range(&(0..100_000));
    let mut actions = vec![at(10_000, Action::Fire { node: node(1), index: 0 })];
    let from_us = match fault {
        Fault::LeaderKilled => {
            actions.push(at(fault_us, Action::crash(node(1))));
            fault_us
        }
        Fault::LeaderHangs => {
            actions.push(at(fault_us, Action::Pause(node(1))));
            fault_us
        }
        Fault::FollowerReturns => {
            let partition = Action::Partition { from: vec![node(3)], to: Vec::new(), one_way: false };
            actions.extend([at(fault_us, partition), at(fault_us + PARTITION_US, Action::Heal)]);
            fault_us + PARTITION_US
        }
    };
    let uses_pre_vote = product.name == PRE_VOTE.name;
    let variant: &dyn Variant = if uses_pre_vote { &CHECK_QUORUM_PREVOTE } else { &CHECK_QUORUM };
    // The reference was measured over loopback.
    let loopback = engine::LATENCY_US.preset((100, 200));
    let overrides: Vec<_> = product.overrides().into_iter().chain([loopback]).collect();
    let mut run = trial_run(variant, &overrides, seed, actions);
    run.play_until(from_us, u64::MAX);
    let outage = first_outage(&mut run, from_us);
    let terms = query::leader((&run.head().world).into()).map_or(TrialSample::Discarded, |(_, term)| {
        // n1 led term 1.
        TrialSample::Value(term.saturating_sub(1) as f64)
    });
    (outage, terms)
}

/// Returns the duration of the first outage after `from_us`, or 0 if there is none.
fn first_outage(run: &mut Run, from_us: u64) -> TrialSample {
    let (mut last_us, mut outage_us) = (from_us, None);
    let until_us = from_us + OBSERVATION_US;
    while outage_us.is_none() {
        let played = run.play_with_observer(until_us, 64, |_, step| {
            if step.kind == StepKind::Reply && outage_us.is_none() {
                outage_us = Some(step.at_us - last_us).filter(|&gap_us| gap_us >= MIN_OUTAGE_US);
                last_us = step.at_us;
            }
        });
        if played == 0 {
            let gap_us = until_us - last_us;
            return if gap_us < MIN_OUTAGE_US {
                TrialSample::Value(0.0)
            } else {
                TrialSample::Censored(gap_us as f64)
            };
        }
    }
    outage_us.map_or(TrialSample::Discarded, |gap_us| TrialSample::Value(gap_us as f64))
}
