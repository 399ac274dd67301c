//! Tests of Percolator: the paper's Figure 4, crashes at every point of it, and the monitors against an oracle.

use std::collections::{BTreeMap, BTreeSet};

use faultscope_conformance::testing::{
    assert_shows, counterexample, observe, oracle_seeds, random_trial, rule_counterexample, session_at,
    violated_properties, violations_of,
};
use faultscope_core::NodeId;
use faultscope_protocol::isolation::percolator::{Ending, Note, Percolator, ROWS, Row};
use faultscope_sim::{SimState, Step, TypedWorld};
use lab_isolation::LAB;

/// The whole history of a run, without garbage collection.
#[derive(Default)]
struct Record {
    rows: [Row; 2],
    /// For each row, every balance by start timestamp, and every commit timestamp by start timestamp.
    data: [BTreeMap<u64, u64>; 2],
    commits: [BTreeMap<u64, u64>; 2],
    /// For each row, the transactions whose lock disappeared without a write record.
    rollbacks: [BTreeSet<u64>; 2],
    /// The balances in the clients' memory, by start timestamp.
    snapshots: BTreeMap<u64, [u64; 2]>,
    endings: BTreeMap<u64, Ending>,
    sent: Vec<&'static str>,
    reported: BTreeSet<&'static str>,
}

impl Record {
    fn of(spec: &str, until_us: u64) -> Self {
        let mut record = Self::default();
        for (index, id) in ROWS.into_iter().enumerate() {
            record.add_row(index, &Row::initial(id));
        }
        let run = observe(&LAB, spec, until_us, |state, step| record.add_step(state, step));
        Self { reported: violations_of(&run), ..record }
    }

    fn add_step(&mut self, state: &SimState, step: &Step) {
        self.sent.extend(step.sent.iter().map(|sent| sent.body.name()));
        for note in &step.notes {
            if let Some(&Note::Ended { start_ts, ending }) = note.get() {
                self.endings.insert(start_ts, ending);
            }
        }
        let world = TypedWorld::<Percolator>::from(&state.world);
        let Some(node) = step.node.and_then(|id| world.node(id)) else { return };
        if let Some(Some(Percolator::Row(row))) = node.durable() {
            self.add_row(usize::from(node.id.number() - 1), row);
        } else if let Some(Percolator::Client(client)) = node.machine()
            && let (Some(ts), [Some(bob), Some(joe)]) =
                (client.transaction.start_ts, client.transaction.balances)
        {
            self.snapshots.insert(ts, [bob, joe]);
        }
    }

    fn add_row(&mut self, index: usize, row: &Row) {
        assert!(row.data.len() <= 5 && row.write.len() <= 4, "old versions should be collected");
        self.data[index].extend(row.data.iter());
        self.commits[index].extend(row.write.iter().map(|(commit, start)| (start, commit)));
        let released = self.rows[index].lock.filter(|&lock| row.lock != Some(lock)).map(|lock| lock.start_ts);
        self.rollbacks[index].extend(released.filter(|ts| !self.commits[index].contains_key(ts)));
        // An unchecked commit can reverse a rollback. If the other row commits too, only snapshots are wrong.
        self.rollbacks[index].retain(|ts| !self.commits[index].contains_key(ts));
        self.rows[index] = row.clone();
    }

    fn violations(&self) -> BTreeSet<&'static str> {
        let is_partial =
            |index: usize| self.rollbacks[index].iter().any(|ts| self.commits[1 - index].contains_key(ts));
        let overlaps = |commits: &BTreeMap<u64, u64>| {
            commits.iter().any(|(start, commit)| commits.range(start..commit).count() > 1)
        };
        let verdicts = [
            ("consistent-snapshots", self.snapshots.values().any(|[bob, joe]| bob + joe != 12)),
            ("atomic-commit", is_partial(0) || is_partial(1)),
            ("first-committer-wins", self.commits.iter().any(overlaps)),
        ];
        verdicts.into_iter().filter_map(|(id, is_violated)| is_violated.then_some(id)).collect()
    }

    /// Returns whether every snapshot is that of the last commit before it, and every client was told the truth.
    fn is_exact(&self) -> bool {
        let commits = || self.commits.iter().flatten();
        let reads_latest = self.snapshots.iter().all(|(ts, balances)| {
            let latest = commits().filter(|&(_, commit)| commit < ts).max_by_key(|&(_, commit)| commit);
            latest.is_some_and(|(start, _)| self.data.each_ref().map(|data| data[start]) == *balances)
        });
        reads_latest
            && self.endings.iter().all(|(ts, &ending)| {
                ending == Ending::Unknown
                    || (ending == Ending::Committed) == commits().any(|(start, _)| start == ts)
            })
    }

    /// Returns each row as `data | lock | write`.
    fn table(&self) -> [String; 2] {
        self.rows.each_ref().map(|row| {
            let data: String = row.data.iter().map(|(ts, balance)| format!("{ts}:${balance} ")).collect();
            let lock = row.lock.map(|lock| format!(" {}:{}", lock.start_ts, lock.primary));
            let write: String = row.write.iter().map(|(ts, data_ts)| format!(" {ts}:@{data_ts}")).collect();
            format!("{data}|{} |{write}", lock.unwrap_or_default())
        })
    }
}

/// Returns a run in which the first client starts a stage every 100 ms, and every message takes 10 ms.
fn transfer(stages: u64) -> String {
    let commands: String = (1..=stages).map(|stage| format!(";@{}do.n4.next", stage * 100_000)).collect();
    format!("isolation:percolator;r1;s1;automatic=off;latency_us=10000-10000{commands}")
}

const FIGURE_4: [[&str; 2]; 5] = [
    ["5:$10 | | 6:@5", "5:$2 | | 6:@5"],
    ["5:$10 7:$3 | 7:n1 | 6:@5", "5:$2 | | 6:@5"],
    ["5:$10 7:$3 | 7:n1 | 6:@5", "5:$2 7:$9 | 7:n1 | 6:@5"],
    ["5:$10 7:$3 | | 6:@5 8:@7", "5:$2 7:$9 | 7:n1 | 6:@5"],
    ["5:$10 7:$3 | | 6:@5 8:@7", "5:$2 7:$9 | | 6:@5 8:@7"],
];

#[test]
fn transfer_matches_figure_4_with_two_timestamps_and_four_row_updates() {
    for (stages, expected) in (1..).zip(FIGURE_4) {
        assert_eq!(Record::of(&transfer(stages), 1_000_000).table(), expected);
    }
    let sent = Record::of(&transfer(5), 1_000_000).sent;
    let requests: Vec<_> = sent.into_iter().step_by(2).collect();
    assert_eq!(
        requests,
        ["GetTimestamp", "Get", "Get", "Prewrite", "Prewrite", "GetTimestamp", "Commit", "Commit"]
    );
}

#[test]
fn crash_after_each_message_rolls_back_before_the_commit_point_and_forward_after_it() {
    for crash_us in (105_000..530_000).step_by(10_000) {
        let spec = format!("{};@{crash_us}crash.n4;@600000do.n5.read", transfer(crash_us / 100_000));
        let record = Record::of(&spec, 2_000_000);
        // The client requests timestamp 8 at 400 ms, and sends the primary's commit at 420 ms.
        let (read_ts, is_committed) = (if crash_us > 400_000 { 9 } else { 8 }, crash_us > 420_000);
        assert_eq!(record.snapshots[&read_ts], if is_committed { [3, 9] } else { [10, 2] }, "{spec}");
        assert_eq!(record.table() == FIGURE_4[4], is_committed, "{spec}");
        assert!(record.rows.iter().all(|row| row.lock.is_none()) && record.reported.is_empty(), "{spec}");
    }
}

#[test]
fn flawed_variants_read_half_of_the_transfer() {
    for (flawed, property, balances) in [
        (rule_counterexample(&LAB, "wait-for-locks"), "consistent-snapshots", [3, 2]),
        (counterexample(&LAB, "secondary-first"), "atomic-commit", [10, 9]),
        (rule_counterexample(&LAB, "check-primary-lock"), "atomic-commit", [3, 2]),
    ] {
        let spec = format!("{flawed};@1000000do.n5.read");
        assert!(violated_properties(&LAB, &spec, 2).contains(&property), "{spec}");
        let (_, actions) = spec.split_once('@').expect("the run should have actions");
        let correct = format!("isolation:percolator;r1;s1;automatic=off;@{actions}");
        assert_eq!(violated_properties(&LAB, &correct, 2), [""; 0], "{correct}");
        let record = Record::of(&spec, 2_000_000);
        assert_eq!(record.snapshots[&10], balances, "{spec}");
        assert!(!record.is_exact(), "{spec}");
    }
}

#[test]
fn retries_do_not_overload_a_slow_disk() {
    let record = Record::of("isolation:percolator;r1;s1;@1disk.n3.1000000-1000000", 20_000_000);
    assert!(record.endings.len() > 100, "{:?}", record.endings);
}

#[test]
fn diagram_shows_the_columns_at_the_commit_point() {
    let session = session_at(&LAB, &transfer(4), 500_000);
    for (number, label) in [(1, "$3"), (1, "data @ 7"), (2, "$9"), (2, "primary @ Bob"), (4, "commit 8")] {
        assert_shows(&session, NodeId::server(number), label);
    }
}

#[test]
fn monitors_agree_with_the_whole_history_under_random_faults() {
    let mut violated = BTreeSet::new();
    for rule in [
        None,
        Some("wait-for-locks"),
        Some("primary-first"),
        Some("check-primary-lock"),
        Some("prewrite-conflict"),
    ] {
        for seed in oracle_seeds(40) {
            let timeout = ("lock_timeout_us", if seed % 2 == 0 { "1000" } else { "80000" });
            let values =
                [timeout, ("latency_us", "1000-20000")].into_iter().chain(rule.map(|id| ("without", id)));
            let trial = random_trial(&LAB, "percolator", &Vec::from_iter(values), seed, 15_000_000);
            let spec = trial.spec().to_string();
            let record = Record::of(&spec, trial.until_us);
            assert!(record.snapshots.len() > 10, "{spec}");
            assert_eq!(record.violations(), record.reported, "{spec}");
            assert!(rule.is_some() || (record.reported.is_empty() && record.is_exact()), "{spec}");
            violated.extend(record.reported);
        }
    }
    assert_eq!(violated.len(), 3, "{violated:?}");
}

#[test]
fn termination_is_decided_on_a_slow_network() {
    let trial = random_trial(&LAB, "percolator", &[], 1675, 20_000_000);
    let result = trial.swarm(&[]).evaluate_swarm().expect("the trial should be valid");
    assert!(result.trial.settings.round_trip_us() > 100_000);
    assert!(result.required().all(|result| !result.verdict.is_undecided() && !result.is_violated()));
}
