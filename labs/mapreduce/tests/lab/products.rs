//! Tests that the presets reproduce measurements of Spark 4.3.0.

use faultscope_conformance::testing::{observe, product_spec, violations_of};
use faultscope_core::NodeId;
use faultscope_lab::config_builder::at;
use faultscope_protocol::mapreduce::MapReduce;
use faultscope_sim::Action;
use lab_mapreduce::LAB;

#[derive(Debug, PartialEq)]
enum JobOutcome {
    Failed,
    Wrong,
    Correct,
}

/// Plays a run with one job, and crashes the worker of its first map task `kills` times.
fn run_job(spec: &str, kills: u32) -> JobOutcome {
    let mut run = observe(&LAB, spec, 500_000, |_, _| {});
    let (mut killed, mut seen_attempts) = (0, 0);
    for now_us in (505_000..5_500_000).step_by(5_000) {
        run.play_until(now_us, u64::MAX);
        let Some(MapReduce::Master(master)) =
            run.head().world.node(NodeId::server(1)).and_then(|node| node.machine())
        else {
            panic!("n1 should be the master")
        };
        if master.has_given_up {
            return JobOutcome::Failed;
        }
        if master.outcome.job > 0 {
            // The monitor checks the counts once the master has written the outcome to disk.
            run.play_until(now_us + 100_000, u64::MAX);
            let is_wrong = violations_of(&run).contains("sequential");
            return if is_wrong { JobOutcome::Wrong } else { JobOutcome::Correct };
        }
        let task = &master.maps[0];
        if let [attempt] = task.runs[..]
            && killed < kills
            && task.attempts > seen_attempts
        {
            killed += 1;
            seen_attempts = task.attempts;
            run.schedule_actions(vec![
                at(now_us, Action::crash(attempt.worker)),
                at(now_us + 1_000, Action::Restart(attempt.worker)),
            ]);
        }
    }
    panic!("the job should end: {spec}")
}

#[test]
fn spark_presets_match_measurements() {
    for seed in 0..3 {
        let spec = |preset: &str| product_spec(&LAB, preset, seed, "@500000do.n1.count");
        assert_eq!(run_job(&spec("Spark 4.3.0, local[2]"), 1), JobOutcome::Failed);
        assert_eq!(run_job(&spec("Spark 4.3.0, cluster"), 3), JobOutcome::Correct);
        assert_eq!(run_job(&spec("Spark 4.3.0, cluster"), 4), JobOutcome::Failed);
        // Without the step that makes pairs, Python unpacks a two-letter word as a pair, and rejects any other word.
        assert_eq!(run_job(&spec("PySpark 4.3.0, reduceByKey(words)"), 0), JobOutcome::Wrong);
        let other_words = spec("Spark 4.3.0, cluster").replace("without=backup", "without=backup+pairs");
        assert_eq!(run_job(&other_words, 0), JobOutcome::Failed);
    }
}
