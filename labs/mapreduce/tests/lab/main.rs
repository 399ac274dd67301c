//! Tests of the lab's monitors, command-line tool and experiments.

mod diagram;
mod products;
mod skills;

use std::collections::{BTreeMap, BTreeSet};

use faultscope_conformance::open_link;
use faultscope_conformance::testing::{
    all_series, body_of, observe, oracle_seeds, play, random_trial, reference_value, sent_messages,
    tool_output, trial_mean, trial_values, violated_properties, violations_of,
};
use faultscope_protocol::mapreduce::{BlockId, Message, Params, Stable};
use faultscope_sim::{Step, StepKind, World};
use lab_mapreduce::{EXPERIMENTS, LAB};

faultscope_conformance::tests!(lab_mapreduce::LAB);

/// Returns the properties that a run violates within `seconds`.
fn violations(spec: &str, seconds: u64) -> BTreeSet<&'static str> {
    violated_properties(&LAB, spec, seconds).into_iter().collect()
}

#[test]
fn liveness_holds_vacuously_without_jobs() {
    assert_eq!(violations("mapreduce:mapreduce;r1;s1;jobs=0", 10), BTreeSet::new());
}

/// Heartbeats delayed by a second arrive from a worker that has since been presumed dead. Trusting them would
/// delete needed replicas.
#[test]
fn stale_heartbeats_from_dead_workers_are_ignored() {
    for text in [
        "mapreduce:lineage;r1;s4608;@2500000oneway.n3_n4_n5_n7.n1_n2_n6;@3000000heal;@3300000latency.n6-n1.1060090;\
         @3640000latency.n6-n1.2000-5000;@4100000oneway.z2;@4400000crash.n2;@4500000heal",
        "mapreduce:mapreduce;r1;s5916;@1050000pause.n7;@1100000cut.n1_n3_n6_n7.n2_n4_n5;@1270000latency.n6-n1.1032560;\
         @1500000heal;@1550000resume.n7;@1860000latency.n6-n1.2000-5000;@2450000cut.z1;@2500000pause.n4;@3027000heal",
    ] {
        assert!(!violations(text, 10).contains("racks"), "{text}");
    }
}

#[test]
fn counts_are_correct_for_edge_case_texts() {
    for text in ["-", "a", "床前明月光，疑是地上霜。", &"the cat ".repeat(100)] {
        for blocks in [1, 3, 8] {
            let encoded =
                faultscope_lab::text_setting::encode(&faultscope_lab::text_setting::normalize(text));
            let run = format!("mapreduce:mapreduce;r1;s1;text={encoded};blocks={blocks}");
            let session = play(&LAB, &run, 3_000_000);
            let held = session.properties().iter().filter(|it| it.premise_count > 0 && !it.is_violated());
            let held: BTreeSet<&str> = held.map(|it| it.id).collect();
            assert!(held.is_superset(&["sequential", "counted-once", "finishes"].into()), "{run}: {held:?}");
        }
    }
    let long = format!("mapreduce:mapreduce;r1;s1;text={}", ["a"; 201].join("+"));
    let rejection = open_link(&LAB, &long).err().map(|error| error.message(faultscope_lab::i18n::Lang::En));
    assert!(
        rejection.is_some_and(|output| output.contains("0..200 words, not 201")),
        "the error should state the word limit"
    );
}

fn run_tool(args: &[&str], file: Result<&str, &str>) -> Result<String, String> {
    tool_output(&LAB, args, |_| file.map(str::to_owned).map_err(str::to_owned))
}

#[test]
fn tool_counts_a_file_despite_crashes() {
    let text = "The sea, the sea!\n看海 the shore\n".repeat(40);
    let output = run_tool(&["--text", "sea.txt", "--faults", "5"], Ok(&text)).expect("counts");
    assert!(output.starts_with("    120  the\n     80  sea\n"), "{output}");
    assert!(output.contains("320 words, 5 distinct; matches a sequential count"), "{output}");
    assert!(!output.contains("\n0 crashes"), "{output}");
    assert!(run_tool(&["--text", "empty"], Ok("")).expect("none").starts_with("0 words, 0 distinct"));
    let hindi = run_tool(&["--text", "hi.txt"], Ok("नमस्ते दुनिया हिन्दी\n")).expect("counts");
    assert!(hindi.contains("3 words, 3 distinct; matches a sequential count"), "{hindi}");
    let long = "a ".repeat(500_001);
    for (file, reason) in [(Err("x: invalid UTF-8"), "UTF-8"), (Ok(long.as_str()), "at most 1000000")] {
        assert!(run_tool(&["--text", "x"], file).expect_err("refused").contains(reason));
    }
}

/// An oracle that checks job output from messages and disk contents alone, sharing no code with the monitors.
#[derive(Default)]
struct DiskOracle {
    /// The output blocks first reported for each job and partition.
    files: BTreeMap<(u32, u16), Vec<BlockId>>,
    /// The newest job with assigned tasks. Output of earlier jobs is never read.
    latest_job: u32,
    checked_jobs: BTreeSet<u32>,
    is_wrong: bool,
}

impl DiskOracle {
    fn observe(&mut self, world: &World, step: &Step) {
        for request in sent_messages::<Message>(step) {
            if let Message::Map { job, .. } | Message::Reduce { job, .. } = request {
                self.latest_job = self.latest_job.max(*job);
            }
        }
        let Some(Message::ReduceDone { job, part, blocks, .. }) = body_of(step, StepKind::Deliver) else {
            return;
        };
        if step.node.is_none_or(|node| node.number() != 1) {
            return;
        }
        self.files.entry((*job, *part)).or_insert_with(|| blocks.clone());
        let params = world
            .servers()
            .next()
            .and_then(|node| node.params::<Params>())
            .expect("the node should have params");
        let files: Vec<&Vec<BlockId>> = self
            .files
            .iter()
            .filter(|((file_job, _), _)| file_job == job)
            .map(|(_, blocks)| blocks)
            .collect();
        if *job != self.latest_job
            || files.len() < usize::from(params.reducers)
            || !self.checked_jobs.insert(*job)
        {
            return;
        }
        let mut found: Vec<String> = Vec::new();
        for block in files.into_iter().flatten() {
            let disk = world.servers().find_map(|node| node.durable::<Stable>()?.blocks.get(block).cloned());
            for line in disk.iter().flat_map(|lines| lines.iter()) {
                let (word, count) = line.rsplit_once(' ').expect("a line should hold a word and its count");
                found.extend(vec![word.to_owned(); count.parse().expect("the count should be a number")]);
            }
        }
        found.sort_unstable();
        let text: Vec<&str> = params.text.iter().flat_map(|block| block.iter()).map(AsRef::as_ref).collect();
        let joined = text.join(" ");
        let mut words: Vec<&str> = joined.split(' ').collect();
        words.sort_unstable();
        self.is_wrong |= found != words;
    }
}

#[test]
fn verdicts_match_disk_oracle() {
    for id in ["mapreduce", "keep-dead-maps", "one-rack", "lines-not-words"] {
        let mut jobs = 0;
        for seed in oracle_seeds(8) {
            let trial = random_trial(&LAB, id, &[], seed, 8_000_000);
            let text = trial.spec().to_string();
            let mut oracle = DiskOracle::default();
            let run = observe(&LAB, &text, 8_000_000, |state, step| oracle.observe(&state.world, step));
            assert!(run.head().properties.iter().any(|property| property.id == "sequential"));
            assert_eq!(violations_of(&run).contains("sequential"), oracle.is_wrong, "{text}");
            jobs += oracle.checked_jobs.len();
        }
        assert!(jobs > 20, "{id}: {jobs} jobs");
    }
}

/// The block loss rate matches the formula, and a straggler slows the job.
#[test]
fn experiments_match_predictions() {
    let [lost, slow] = LAB.experiments else { panic!("expected two experiments") };
    for line in all_series(EXPERIMENTS, lost.id, &[]) {
        let (mean, expected) = (trial_mean(&line, 60), reference_value(&line));
        assert!((mean - expected).abs() < 0.15, "{}: {mean}, not {expected}", line.name);
    }
    let slowest = all_series(EXPERIMENTS, slow.id, &[]).pop().expect("the experiment should have a series");
    let costs = trial_values(&slowest, 6);
    assert!(costs.iter().any(|cost| *cost > 0.2), "{costs:?}");
}
