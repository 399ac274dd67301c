//! Scripted `MapReduce` tests, followed by randomised runs with crashes, message loss and duplication.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use faultscope_core::{DisabledRules, NodeId, Note as _};

use crate::test_cluster::{self, Chaos, ChaosStep, Network, TestOracle, disable, for_each_disabled_rule, n};
use faultscope_protocol::mapreduce::*;

/// A cluster of the master n1 and its workers.
type Cluster = test_cluster::TestCluster<MapReduce, JobOracle>;

/// An oracle that records disk contents and job results.
#[derive(Default)]
struct JobOracle {
    disks: BTreeMap<NodeId, Stable>,
    /// The sorted word counts of each completed job.
    finished: BTreeMap<u32, Vec<String>>,
}

impl TestOracle<MapReduce> for JobOracle {
    fn on_persist(&mut self, node: NodeId, stable: &Stable) {
        self.disks.insert(node, stable.clone());
    }

    fn on_note(&mut self, node: NodeId, note: &Note) {
        let Note::Finished { turn } = *note else { return };
        let outcome = &self.disks[&node].outcome;
        let files = outcome.files.iter().flatten();
        let blocks = files.filter_map(|block| self.disks.values().find_map(|disk| disk.blocks.get(block)));
        let lines = blocks.chain(&outcome.counts).flat_map(|lines| lines.iter().map(ToString::to_string));
        let mut lines: Vec<String> = lines.collect();
        lines.sort();
        self.finished.insert(turn, lines);
    }
}

const COUNTS: [&str; 4] = ["a 3", "b 2", "c 1", "d 1"];

fn params() -> Params {
    let block = |lines: &[&str]| lines.iter().map(|line| Arc::from(*line)).collect::<Lines>();
    let text = Arc::new([block(&["a b a"]), block(&["b c", "d"]), block(&["a"])]);
    Params { text, workers: 4, racks: 1, replicas: 2, reducers: 2, jobs: 0, ..Params::default() }
}

fn new_cluster(params: Params) -> Cluster {
    let workers = params.workers;
    let mut cluster = Cluster::new(params, &[(1, MASTER), (workers, WORKER)], 0);
    cluster.settle();
    cluster
}

fn master(cluster: &Cluster) -> &Master {
    match cluster.node(n(1)) {
        MapReduce::Master(master) => master,
        MapReduce::Worker(_) => panic!("n1 is the master"),
    }
}

/// Fires task timers for enough rounds to finish any job that can progress.
fn run_tasks(cluster: &mut Cluster) {
    for _ in 0..20 {
        for timer in [Timer::Map, Timer::Reduce, Timer::Fetch] {
            cluster.fire_all(&timer);
        }
        cluster.settle();
    }
}

/// A delayed heartbeat may list blocks that the worker has since dropped.
#[test]
fn delayed_heartbeat_does_not_revive_a_dead_worker() {
    let mut cluster = new_cluster(params());
    let WorkerInfo { beat: (life, beat), rack, blocks } = master(&cluster).workers[&n(2)].clone();
    let heartbeat = |beat| Message::Heartbeat {
        life,
        beat,
        rack,
        blocks: blocks.clone(),
        job: 0,
        tasks: Vec::new(),
        waits: false,
    };
    cluster.fire(n(1), Timer::Silence(n(2)));
    cluster.inject_message(n(2), n(1), heartbeat(beat));
    assert!(!master(&cluster).workers.contains_key(&n(2)));
    cluster.inject_message(n(2), n(1), heartbeat(beat + 1));
    assert!(master(&cluster).workers.contains_key(&n(2)));
}

/// Matches Spark's behaviour with `spark.task.maxFailures`.
#[test]
fn job_aborts_after_max_failures() {
    for (max_failures, continues) in [(0, true), (2, true), (1, false)] {
        let mut cluster = new_cluster(Params { max_failures, ..params() });
        cluster.command(n(1), Command::Count);
        cluster.settle();
        let worker = master(&cluster).maps[0].runs[0].worker;
        cluster.crash(worker);
        cluster.restart(worker);
        cluster.settle();
        assert_eq!((master(&cluster).is_running, master(&cluster).has_given_up), (continues, !continues));
    }
}

/// Matches `PySpark`: without the pairing step it concatenates the second letters of two-letter words, and
/// fails on other words.
#[test]
fn reduce_without_pairs_concatenates_letters() {
    for (word, counts) in [("me", Some(vec!["b e", "m e", "t oo"])), ("she", None)] {
        let words: Lines = Arc::new([Arc::from("to be to"), Arc::from(word)]);
        let text = Arc::new([words]);
        let mut cluster =
            new_cluster(Params { without: disable!(Rule::Pairs), max_failures: 1, text, ..params() });
        cluster.command(n(1), Command::Count);
        cluster.settle();
        run_tasks(&mut cluster);
        let found = cluster.oracle.finished.get(&1).map(|lines| lines.iter().map(String::as_str).collect());
        assert_eq!((found, master(&cluster).has_given_up), (counts, word == "she"));
    }
}

#[test]
fn replicates_input_and_counts_words() {
    for output in [OutputDestination::Files, OutputDestination::Memory] {
        let mut cluster = new_cluster(Params { output, ..params() });
        assert!(master(&cluster).is_placed);
        assert!(master(&cluster).maps.is_empty(), "no task should run before a job is requested");
        let op = cluster.command(n(1), Command::Count);
        cluster.settle();
        run_tasks(&mut cluster);
        assert_eq!(cluster.replies[&op], Reply::Counted { turn: 1 });
        assert_eq!(cluster.oracle.finished[&1], COUNTS);
    }
}

#[test]
fn lost_map_output_is_recomputed() {
    for (without, is_correct) in [(DisabledRules(0), true), (disable!(Rule::MapAgain), false)] {
        let mut cluster = new_cluster(Params { without, ..params() });
        cluster.command(n(1), Command::Count);
        cluster.settle();
        for _ in 0..2 {
            cluster.fire_all(&Timer::Map);
            cluster.settle_dropping(|envelope| matches!(envelope.body, Message::Fetch { .. }));
        }
        let dead = master(&cluster).maps[0].completed_by.expect("the map task should be complete");
        cluster.crash(dead);
        cluster.fire(n(1), Timer::Silence(dead));
        cluster.settle();
        run_tasks(&mut cluster);
        assert_eq!(cluster.oracle.finished.contains_key(&1), is_correct);
        if is_correct {
            assert_eq!(cluster.oracle.finished[&1], COUNTS);
            assert!(cluster.has_note(n(1), Note::LostMap { split: 0, worker: dead }));
        }
    }
}

#[test]
fn in_memory_job_recomputes_only_lost_partitions() {
    let mut cluster = new_cluster(Params { output: OutputDestination::Memory, ..params() });
    let started = |cluster: &Cluster| {
        let states = master(cluster).maps.iter().chain(&master(cluster).reduces);
        states.map(|work| work.attempts).collect::<Vec<_>>()
    };
    let count = |cluster: &mut Cluster| {
        cluster.command(n(1), Command::Count);
        cluster.settle();
        run_tasks(cluster);
    };
    count(&mut cluster);
    let first = started(&cluster);
    count(&mut cluster);
    assert_eq!(started(&cluster)[..3], first[..3], "no map task should run while all counts are cached");
    let cached_on = master(&cluster).reduces[0].cached_on.expect("a worker should cache the counts");
    cluster.crash(cached_on);
    cluster.fire(n(1), Timer::Silence(cached_on));
    let before = started(&cluster);
    cluster.settle();
    assert_eq!(started(&cluster), before, "recomputation should be lazy");
    count(&mut cluster);
    assert_eq!(cluster.oracle.finished[&3], COUNTS);
}

#[test]
fn backup_double_counts_without_atomic_rename() {
    for (without, is_correct) in [(DisabledRules(0), true), (disable!(Rule::AtomicRename), false)] {
        let mut cluster = new_cluster(Params { without, reducers: 1, ..params() });
        cluster.command(n(1), Command::Count);
        cluster.settle();
        for _ in 0..2 {
            cluster.fire_all(&Timer::Map);
            cluster.settle();
        }
        cluster.fire(n(1), Timer::Backup);
        cluster.settle();
        assert_eq!(master(&cluster).reduces[0].runs.len(), 2);
        run_tasks(&mut cluster);
        assert_eq!(cluster.oracle.finished[&1] == COUNTS, is_correct, "{:?}", cluster.oracle.finished);
    }
}

#[test]
fn missing_block_is_reported() {
    let mut cluster = new_cluster(params());
    let holders: Vec<NodeId> = (2..=5).map(n).collect();
    for worker in &holders {
        cluster.crash(*worker);
        cluster.fire(n(1), Timer::Silence(*worker));
    }
    cluster.command(n(1), Command::Count);
    assert!(cluster.has_note(n(1), Note::Missing { split: 0 }));
    holders.into_iter().for_each(|worker| cluster.restart(worker));
    cluster.settle();
    run_tasks(&mut cluster);
    assert_eq!(cluster.oracle.finished[&1], COUNTS);
}

#[test]
fn every_rule_has_a_note() {
    let (worker, task, block) = (n(2), Task::Map(0), BlockId::Text(0));
    let notes = [
        Note::Placed,
        Note::SafeMode,
        Note::Began { turn: 1 },
        Note::Dead { worker },
        Note::LostMap { split: 0, worker },
        Note::Copying { block, to: worker },
        Note::Missing { split: 0 },
        Note::Backup { task, worker },
        Note::Late { task, worker },
        Note::Renamed { part: 0 },
        Note::Raised { split: 0 },
        Note::GivenUp { turn: 1, task },
    ];
    let named: BTreeSet<&str> = notes.iter().flat_map(|note| note.rules().ids()).copied().collect();
    assert_eq!(named, Rule::ALL.iter().copied().collect());
}

fn restart_with_empty_disk(cluster: &mut Cluster, id: NodeId) {
    cluster.crash(id);
    cluster.nodes.get_mut(&id).expect("the node should exist").disk = Stable::default();
    cluster.restart(id);
    cluster.settle();
}

#[test]
fn worker_with_an_empty_disk_rejoins_at_once() {
    let mut cluster = new_cluster(params());
    for life in [2, 3] {
        for _ in 0..10 {
            cluster.fire(n(2), Timer::Beat);
        }
        cluster.settle();
        cluster.fire(n(1), Timer::Silence(n(2)));
        restart_with_empty_disk(&mut cluster, n(2));
        assert_eq!(master(&cluster).workers.get(&n(2)).map(|info| info.beat.0), Some(life));
    }
}

#[test]
fn master_with_an_empty_disk_completes_a_job() {
    let mut cluster = new_cluster(params());
    for _ in 0..2 {
        cluster.command(n(1), Command::Count);
        run_tasks(&mut cluster);
    }
    restart_with_empty_disk(&mut cluster, n(1));
    let op = cluster.command(n(1), Command::Count);
    cluster.fire_all(&Timer::Beat);
    run_tasks(&mut cluster);
    assert_eq!(cluster.replies.get(&op), Some(&Reply::Counted { turn: 3 }));
}

const CHAOS: Chaos = Chaos {
    steps: 2_000,
    weights: &[
        (200, ChaosStep::NextEvent),
        (4, ChaosStep::FireTimer),
        (1, ChaosStep::Crash),
        (4, ChaosStep::Restart),
        (1, ChaosStep::Pause),
    ],
    network: Network { latency_us: 5_000, tail_latency_us: 200_000, loss_percent: 10, duplicate_percent: 5 },
    disk_us: 1_000,
};

/// Runs with reordering, loss, duplication, crashes during writes and arbitrary timer firings, then heals all
/// faults.
fn random_run(params: Params, seed: u64) -> Cluster {
    let mut cluster = new_cluster(params);
    cluster.run_chaos(&CHAOS, seed, |_, _| {});
    cluster.clear_faults();
    cluster.advance_by(5_000_000);
    cluster
}

#[test]
#[ignore = "slow"]
fn random_runs_terminate_with_correct_counts() {
    for output in [OutputDestination::Files, OutputDestination::Memory] {
        let params = Params { jobs: 1_000, output, ..params() };
        let mut jobs = 0;
        for seed in 0..60 {
            let cluster = random_run(params.clone(), seed);
            let finished = &cluster.oracle.finished;
            let wrong = finished.iter().find(|(_, counts)| **counts != COUNTS);
            assert_eq!(wrong, None, "{output:?}, seed {seed}");
            let master = master(&cluster);
            assert!(master.outcome.job + 1 >= master.jobs_started && finished.len() > 5, "seed {seed} hangs");
            jobs += finished.len();
        }
        assert!(jobs > 600, "{jobs}");
    }
}

#[test]
#[ignore = "slow"]
fn disabling_a_rule_never_panics() {
    for_each_disabled_rule(Rule::SWITCHABLE, 5, |without, seed| {
        for output in [OutputDestination::Files, OutputDestination::Memory] {
            let params = Params { without, jobs: 1_000, output, ..params() };
            random_run(params, seed);
        }
    });
}
