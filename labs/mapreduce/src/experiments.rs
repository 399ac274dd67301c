//! Experiments on block loss, and on the cost of a straggler without backup tasks.

use faultscope_lab::prelude::*;
use faultscope_protocol::mapreduce::{BlockId, Rule, Stable};
use strings::experiment;

use super::query::master;
use super::strings::setting as lab_setting;
use super::{MAPREDUCE, World};

pub(super) mod strings {
    include!(concat!(env!("OUT_DIR"), "/experiments.rs"));
}

/// The lab's experiments, in the order of `experiments.i18n`.
pub static EXPERIMENTS: &[&Experiment] = &[&LOST_BLOCK, &STRAGGLER];

const WORKERS: u64 = 6;
const REPLICAS: u64 = 3;

/// The probability of losing every replica of a block, by number of disks wiped.
static LOST_BLOCK: Experiment =
    experiment::LOST_BLOCK.build(200, Vec::new, |_| Ok((REPLICAS..WORKERS).map(block_loss_series).collect()));

/// Returns the number of ways to choose `chosen` items out of `total`.
fn binomial(total: u64, chosen: u64) -> f64 {
    (0..chosen).map(|index| (total - index) as f64 / (index + 1) as f64).product()
}

fn block_loss_series(wiped: u64) -> TrialSeries {
    let probability = binomial(WORKERS - REPLICAS, wiped - REPLICAS) / binomial(WORKERS, wiped);
    let statistics = [ReportedStatistic::mean(probability, strings::FORMULA)];
    TrialSeries::new(format!("{wiped} / {WORKERS}"), SampleUnit::Fraction, statistics, move |seed| {
        const WIPE_AT_US: u64 = 150_000;
        let mut workers: Vec<NodeId> = (2..=WORKERS as u16 + 1).map(NodeId::server).collect();
        let mut actions = Vec::new();
        for round in 0..wiped {
            let index = KeyedRandom::new(seed, "burnt", 0, round).below(workers.len() as u32);
            let node = workers.remove(index as usize);
            actions.push(at(WIPE_AT_US, Action::crash(node)));
            actions.push(at(WIPE_AT_US, Action::Wipe(node)));
        }
        let mut run = trial_run(
            &MAPREDUCE,
            &[lab_setting::JOBS.preset(0), lab_setting::BLOCKS.preset(1)],
            seed,
            actions,
        );
        run.play_with_observer(WIPE_AT_US + 1, u64::MAX, |_, _| {});
        let world = World::from(&run.head().world);
        if !master(world).is_some_and(|master| master.is_placed) {
            return TrialSample::Discarded;
        }
        let has_block = |disk: &Stable| disk.blocks.contains_key(&BlockId::Text(0));
        let is_lost = !world.servers().any(|node| node.durable().is_some_and(has_block));
        TrialSample::Value(f64::from(u8::from(is_lost)))
    })
}

/// The slowdown that a straggler causes when backup tasks are disabled.
static STRAGGLER: Experiment =
    experiment::STRAGGLER.build(20, Vec::new, |_| Ok([20, 50, 100].map(straggler_series).into()));

fn straggler_series(slow_ms: u64) -> TrialSeries {
    TrialSeries {
        name: format!("{slow_ms} ms"),
        measure: SampleUnit::Fraction,
        // The paper measured a different cluster, so its figure is only quoted in the description.
        statistics: vec![ReportedStatistic::new(Statistic::Mean)],
        trial: Box::new(move |seed| {
            let [with, without] = [without![], without![Rule::Backup]]
                .map(|rules| job_duration_us(rules, slow_ms * 1_000, seed));
            match with.zip(without) {
                Some((with, without)) => TrialSample::Value(without as f64 / with as f64 - 1.0),
                None => TrialSample::Discarded,
            }
        }),
    }
}

/// Returns the duration of a job with one slow worker.
fn job_duration_us(disabled_rules: Preset, slow_us: u64, seed: u64) -> Option<u64> {
    const BEGIN_US: u64 = 200_000;
    let node = NodeId::server(2 + KeyedRandom::new(seed, "slow", 0, 0).below(WORKERS as u32) as u16);
    let slow = at(BEGIN_US, Action::Processor { node, low_us: slow_us, high_us: slow_us });
    // The long timeout keeps the slow worker from being presumed dead.
    let set = [lab_setting::JOBS.preset(1), disabled_rules, lab_setting::DEAD_US.preset(10_000_000)];
    let mut run: Run = trial_run(&MAPREDUCE, &set, seed, vec![slow]);
    let mut ended_us = None;
    run.play_with_observer(60_000_000, 200_000, |state, step| {
        if ended_us.is_none() && master((&state.world).into()).is_some_and(|master| master.outcome.job > 0) {
            ended_us = Some(step.at_us);
        }
    });
    ended_us.map(|ended_us: u64| ended_us - BEGIN_US)
}
