//! Experiments on block loss, the cost of a straggler without backup tasks, and the failures that Spark
//! reports.

use faultscope_lab::prelude::*;
use faultscope_protocol::mapreduce::{BlockId, Params, Rule, Stable};
use strings::experiment;

use super::properties::sequential_counts;
use super::query::{master, output_lines, parse_counts};
use super::strings::setting as lab_setting;
use super::{LINEAGE, MAPREDUCE, World};

mod strings {
    include!(concat!(env!("OUT_DIR"), "/experiments.rs"));
}

const WORKERS: u64 = 6;
const REPLICAS: u64 = 3;

/// The probability of losing every replica of a block, by number of disks wiped.
pub(super) static LOST_BLOCK: Experiment =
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
pub(super) static STRAGGLER: Experiment =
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

/// Spark's local mode, which tolerates no task failure regardless of `spark.task.maxFailures`.
const LOCAL: ProductPreset = ProductPreset {
    name: "Spark 4.3.0, local[2]",
    run: "mapreduce:lineage;r1;s1;zones=1;workers=2;replicas=2;max_failures=1;jobs=0;without=backup;\
          @1000000do.n1.count;@1030000crash.n2;@1100000restart.n2",
    experiment_id: experiment::SPARK_FAILURES.id,
};
/// Spark's cluster defaults: a task may fail three times, and backup tasks (`spark.speculation`) are off.
const CLUSTER: ProductPreset = ProductPreset {
    name: "Spark 4.3.0, cluster",
    run: "mapreduce:lineage;r1;s1;max_failures=4;jobs=0;without=backup;\
          @1000000do.n1.count;@1030000crash.n2;@1100000restart.n2",
    experiment_id: experiment::SPARK_FAILURES.id,
};
/// A program without the pairing step, run on a text of two-letter words.
const MISSING_PAIRS: ProductPreset = ProductPreset {
    name: "PySpark 4.3.0, reduceByKey(words)",
    run: "mapreduce:lineage;r1;s1;text=to+be+or+so+-+if+we+do+it+-+we+go+on+-+to+be+us;max_failures=4;jobs=0;\
          without=backup+pairs;@1000000do.n1.count",
    experiment_id: experiment::SPARK_FAILURES.id,
};
/// The presets that model real products.
pub(super) const PRODUCTS: &[ProductPreset] = &[LOCAL, CLUSTER, MISSING_PAIRS];

/// The conditions under which a Spark job fails or silently returns wrong counts.
pub(super) static FAILURES: Experiment = experiment::SPARK_FAILURES.build(20, Vec::new, |_| {
    let line = |name: &str, product, kills, count: fn(JobOutcome) -> bool, share| {
        let statistics = [ReportedStatistic::mean(share, strings::SPARK)];
        TrialSeries::new(name, SampleUnit::Fraction, statistics, move |seed| {
            match run_with_kills(product, kills, seed) {
                Some(outcome) => TrialSample::Value(f64::from(u8::from(count(outcome)))),
                None => TrialSample::Discarded,
            }
        })
    };
    let fails = |outcome: JobOutcome| outcome == JobOutcome::Failed;
    Ok(vec![
        line("Spark local[2], 1 kill: fails", LOCAL, 1, fails, 1.0),
        line("Spark cluster, 3 kills: fails", CLUSTER, 3, fails, 0.0),
        line("Spark cluster, 4 kills: fails", CLUSTER, 4, fails, 1.0),
        line("PySpark, 2 letters: fails", MISSING_PAIRS, 0, fails, 0.0),
        line("PySpark, 2 letters: wrong", MISSING_PAIRS, 0, |outcome| outcome == JobOutcome::Wrong, 1.0),
        line(
            "PySpark, other words: fails",
            ProductPreset { run: OTHER_WORDS, ..MISSING_PAIRS },
            0,
            fails,
            1.0,
        ),
    ])
});

/// The program without the pairing step, run on the default text.
const OTHER_WORDS: &str = "mapreduce:lineage;r1;s1;max_failures=4;jobs=0;without=backup+pairs";

#[derive(Clone, Copy, PartialEq, Eq)]
enum JobOutcome {
    Failed,
    Wrong,
    Correct,
}

/// Runs a job, crashing the worker of its first map task `kills` times.
fn run_with_kills(product: ProductPreset, kills: u32, seed: u64) -> Option<JobOutcome> {
    const BEGIN_US: u64 = 500_000;
    let count = Action::command(NodeId::server(1), "count");
    let mut run = trial_run(&LINEAGE, &product.overrides(), seed, vec![at(BEGIN_US, count)]);
    let (mut killed, mut seen_attempts) = (0, 0);
    for round in 1..1_000 {
        let now_us = BEGIN_US + round * 5_000;
        run.play_until(now_us, u64::MAX);
        let world = World::from(&run.head().world);
        let master = master(world)?;
        if master.has_given_up {
            return Some(JobOutcome::Failed);
        }
        if master.outcome.job > 0 {
            let params: &Params = world.params()?;
            let is_correct = parse_counts(output_lines(world, &master.outcome))
                .iter()
                .eq(sequential_counts(params).iter());
            return Some(if is_correct { JobOutcome::Correct } else { JobOutcome::Wrong });
        }
        let task = master.maps.first()?;
        if let [attempt] = task.runs[..]
            && killed < kills
            && task.attempts > seen_attempts
        {
            (killed, seen_attempts) = (killed + 1, task.attempts);
            run.schedule_actions(vec![
                at(now_us, Action::crash(attempt.worker)),
                at(now_us + 1_000, Action::Restart(attempt.worker)),
            ]);
        }
    }
    None
}
