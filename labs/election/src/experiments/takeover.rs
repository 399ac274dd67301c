//! An experiment that measures ZooKeeper's failover time when its leader is killed or hangs.

use faultscope_lab::prelude::*;
use faultscope_protocol::coordination;
use faultscope_protocol::election::Note;

use super::strings::{self, experiment};
use crate::strings::setting as lab_setting;
use crate::{Step, ZNODE};

/// Measures the time from the fault until another server is established as leader.
pub(crate) static TAKEOVER: Experiment = experiment::ELECTION_TAKEOVER.build(40, Vec::new, all_series);

/// ZooKeeper's defaults: a 2 s tick, a leader ping every half tick, and a follower timeout (`syncLimit`) of 5
/// ticks, followed by a 0.2 s wait for late votes. The remaining 0.2 s is specific to this lab, whose servers
/// use randomised timeouts where ZooKeeper's compare votes.
const ZOOKEEPER: ProductPreset = ProductPreset {
    name: "ZooKeeper 3.8.0",
    run: "election:znode;r1;s1;participants=2;service_heartbeat_us=1000000;service_election_us=10200000-10400000;\
          session_timeout_us=4000000;ping_us=1333000;@10000fire.n3.0;@3000000pause.n3",
    experiment_id: experiment::ELECTION_TAKEOVER.id,
};
/// The product presets of this lab.
pub(crate) const PRODUCTS: &[ProductPreset] = &[ZOOKEEPER];

/// Killing a process closes its connections, so followers notice immediately. The simulator has no
/// connections and approximates this with frequent heartbeats and a short timeout.
const CLOSED_CONNECTION_SETTINGS: [Preset; 2] = [
    lab_setting::SERVICE_HEARTBEAT_US.preset(10_000),
    lab_setting::SERVICE_ELECTION_US.preset((220_000, 420_000)),
];

const FAULT_AT_US: u64 = 2_000_000;
const TRIAL_TIMEOUT_US: u64 = 60_000_000;

fn all_series(_: &Settings) -> Result<Vec<TrialSeries>, LocalizedText> {
    let series = |name: &str, is_killed, median_s: f64, max_s: f64| {
        let seconds = |statistic, seconds: f64| {
            ReportedStatistic::with_reference(statistic, seconds * 1e6, strings::ZOOKEEPER)
        };
        let statistics = [seconds(Statistic::MEDIAN, median_s), seconds(Statistic::Max, max_s)];
        TrialSeries::new(name, SampleUnit::Time, statistics, move |seed| measure_takeover(seed, is_killed))
    };
    Ok(vec![series("ZooKeeper, killed", true, 0.7, 1.0), series("ZooKeeper, hangs", false, 10.2, 12.2)])
}

fn measure_takeover(seed: u64, is_killed: bool) -> TrialSample {
    // n1 and n2 are candidates, so n3 is the first coordination server.
    let leader = NodeId::server(3);
    // The reference was measured over loopback, and ZooKeeper does not persist votes.
    let host = [engine::LATENCY_US.preset((100, 200)), engine::DISK_US.preset((0, 0))];
    let extra = host.into_iter().chain(CLOSED_CONNECTION_SETTINGS.into_iter().filter(|_| is_killed));
    let overrides: Vec<_> = ZOOKEEPER.overrides().into_iter().chain(extra).collect();
    // Inject the fault at a random point between two heartbeats.
    let fault_us = FAULT_AT_US + KeyedRandom::new(seed, "fault", 0, 0).in_range(&(0..1_000_000));
    let fault = if is_killed { Action::crash(leader) } else { Action::Pause(leader) };
    let actions = vec![at(10_000, Action::Fire { node: leader, index: 0 }), at(fault_us, fault)];
    let mut run = trial_run(&ZNODE, &overrides, seed, actions);
    run.play_until(fault_us, u64::MAX);
    let is_established = |note: &Note| matches!(note, Note::Service(coordination::Note::Established { .. }));
    let waited_us = run.play_until_found(fault_us + TRIAL_TIMEOUT_US, |_, step| {
        Step::from(step).notes().any(is_established).then(|| (step.at_us - fault_us) as f64)
    });
    waited_us.map_or(TrialSample::Censored(TRIAL_TIMEOUT_US as f64), TrialSample::Value)
}
