//! Experiments on lock handover after a crash and on clock skew, compared with measurements of real products.

use faultscope_lab::prelude::*;
use faultscope_protocol::lock::{Lock, Note};
use strings::experiment;

use super::{Node, Step, TTL, World, ZNODE};

mod strings {
    include!(concat!(env!("OUT_DIR"), "/experiments.rs"));
}

/// ZooKeeper defaults with a 2 s tick: sessions last at least two ticks and expire on a tick. Clients ping
/// three times per session timeout.
const ZOOKEEPER: ProductPreset = ProductPreset {
    name: "ZooKeeper 3.8.0, 1 s",
    run: "lock:znode;r1;s1;clients=2;increments=0;work_us=1000000;session_timeout_us=1000000;session_least_us=4000000;\
          session_tick_us=2000000;ping_us=1333000;\
          @10000fire.n2.0;@1000000do.c1.increment;@1200000do.c2.increment;@1500000crash.c1",
    experiment_id: experiment::LOCK_SESSION.id,
};
/// ZooKeeper with a 10 s session and a leader that crashes before it expires.
const ZOOKEEPER_FAILOVER: ProductPreset = ProductPreset {
    name: "ZooKeeper 3.8.0, 10 s",
    run: "lock:znode;r1;s1;clients=2;increments=0;work_us=1000000;session_timeout_us=10000000;session_least_us=4000000;\
          session_tick_us=2000000;ping_us=3333000;\
          @10000fire.n2.0;@1000000do.c1.increment;@1200000do.c2.increment;@1500000crash.c1;@9500000crash.n2",
    experiment_id: experiment::LOCK_SESSION.id,
};
/// etcd defaults: leases last at least 1.5 election timeouts, in whole seconds, and expiry is checked twice a
/// second.
const ETCD: ProductPreset = ProductPreset {
    name: "etcd 3.4.23, 1 s",
    run: "lock:znode;r1;s1;clients=2;increments=0;work_us=1000000;session_timeout_us=1000000;session_least_us=2000000;\
          session_tick_us=500000;ping_us=666000;\
          @10000fire.n2.0;@1000000do.c1.increment;@1200000do.c2.increment;@1500000crash.c1;@2500000crash.n2",
    experiment_id: experiment::LOCK_SESSION.id,
};
/// A 10 s lock on a master that fails over to a replica whose clock is 20 s ahead.
const REDIS: ProductPreset = ProductPreset {
    name: "Redis 7.0.15, 10 s",
    run: "lock:ttl;r1;s1;clients=2;increments=0;work_us=5000000;ttl_us=10000000;replicas=1;\
          @10000step.n3.20000000;@1000000do.c1.increment;@1500000crash.n2;@2000000do.n3.promote;@2500000do.c2.increment",
    experiment_id: experiment::LOCK_CLOCK.id,
};
/// Presets that model real products.
pub(super) const PRODUCTS: &[ProductPreset] = &[ZOOKEEPER, ZOOKEEPER_FAILOVER, ETCD, REDIS];

const SECOND_US: u64 = 1_000_000;
/// Earliest time at which the first client requests the lock.
const ACQUIRE_US: u64 = 2 * SECOND_US;
/// Delay between the holder's crash and the leader's.
const LEADER_CRASH_DELAY_US: u64 = 8 * SECOND_US;
const TRIAL_TIMEOUT_US: u64 = 60 * SECOND_US;

/// Measures the time for a crashed holder's lock to pass to another client.
pub(super) static SESSION: Experiment = experiment::LOCK_SESSION.build(100, Vec::new, session_series);

fn session_series(_: &Settings) -> Result<Vec<TrialSeries>, LocalizedText> {
    let seconds =
        |statistic, seconds: f64, source| ReportedStatistic::with_reference(statistic, seconds * 1e6, source);
    let series = |name: &str, reported, product, leader_crashes| {
        TrialSeries::new(name, SampleUnit::Time, reported, move |seed| {
            handover_time(seed, product, leader_crashes)
        })
    };
    let source = strings::ZOOKEEPER;
    Ok(vec![
        series(
            "ZooKeeper, 1 s",
            vec![seconds(Statistic::MEDIAN, 5.0, source), seconds(Statistic::Max, 6.0, source)],
            ZOOKEEPER,
            false,
        ),
        series(
            "ZooKeeper, 10 s, leader killed after 8 s",
            vec![ReportedStatistic::new(Statistic::MEDIAN), seconds(Statistic::Max, 20.3, source)],
            ZOOKEEPER_FAILOVER,
            true,
        ),
        series("etcd, 1 s", vec![seconds(Statistic::MEDIAN, 2.0, strings::ETCD_GRANTED)], ETCD, false),
    ])
}

/// Returns the time from the holder's crash until the next client acquires the lock.
fn handover_time(seed: u64, product: ProductPreset, leader_crashes: bool) -> TrialSample {
    let [holder, next] = [1, 2].map(NodeId::client);
    // n1 is the resource, so the ensemble starts at n2.
    let leader = NodeId::server(2);
    // Randomise the phase relative to the session tick.
    let acquire_us = ACQUIRE_US + KeyedRandom::new(seed, "lock taken", 0, 0).in_range(&(0..2 * SECOND_US));
    // Crash just after acquiring, while the session is freshly renewed.
    let crash_us = acquire_us + 50_000;
    let mut actions = vec![
        at(10_000, Action::Fire { node: leader, index: 0 }),
        at(acquire_us, Action::command(holder, "increment")),
        at(crash_us, Action::crash(holder)),
        at(crash_us, Action::command(next, "increment")),
    ];
    if leader_crashes {
        actions.push(at(crash_us + LEADER_CRASH_DELAY_US, Action::crash(leader)));
    }
    let mut run = trial_run(&ZNODE, &product.overrides(), seed, actions);
    let is_handover = |note: &Note| matches!(note, Note::Acquired { owner, .. } if owner.client == next);
    let waited_us = run.play_until_found(crash_us + TRIAL_TIMEOUT_US, |_, step| {
        Step::from(step).notes().any(is_handover).then(|| (step.at_us - crash_us) as f64)
    });
    waited_us.map_or(TrialSample::Censored(TRIAL_TIMEOUT_US as f64), TrialSample::Value)
}

/// Measures the number of simultaneous holders after a failover, with and without clock skew.
pub(super) static CLOCK: Experiment = experiment::LOCK_CLOCK.build(20, Vec::new, clock_series);

fn clock_series(_: &Settings) -> Result<Vec<TrialSeries>, LocalizedText> {
    let series = |name: &str, reported, ahead_us| {
        TrialSeries::new(name, SampleUnit::Count, [reported], move |seed| {
            holders_after_failover(seed, ahead_us)
        })
    };
    Ok(vec![
        series("Redis, clocks agree", ReportedStatistic::new(Statistic::Mean), 0),
        series(
            "Redis, replica 20 s ahead",
            ReportedStatistic::mean(2.0, strings::REDIS),
            20 * SECOND_US as i64,
        ),
    ])
}

/// Counts the clients that believe they hold the lock two seconds after a failover.
fn holders_after_failover(seed: u64, ahead_us: i64) -> TrialSample {
    let [master, replica] = [2, 3].map(NodeId::server);
    let [first, second] = [1, 2].map(NodeId::client);
    let actions = vec![
        at(10_000, Action::StepClock { node: replica, by_us: ahead_us }),
        at(SECOND_US, Action::command(first, "increment")),
        at(2 * SECOND_US, Action::crash(master)),
        at(2 * SECOND_US, Action::command(replica, "promote")),
        at(2 * SECOND_US, Action::command(second, "increment")),
    ];
    let mut run = trial_run(&TTL, &REDIS.overrides(), seed, actions);
    run.play_until(4 * SECOND_US, u64::MAX);
    let clients = World::from(&run.head().world).clients().filter_map(Node::machine);
    let holds = |machine: &&Lock| matches!(machine, Lock::Client(client) if client.holding.is_some());
    TrialSample::Value(clients.filter(holds).count() as f64)
}
