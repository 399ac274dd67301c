//! Compares the checker's verdicts and speed with those of `porcupine-rs`.
//!
//! `cargo bench -p faultscope-history --features compare -- [DIRECTORY]...` checks the histories in the
//! directories, given as absolute paths, or generated ones if there is none. Both checkers get the same
//! operations, without failed ones and unanswered reads, and parsing is not timed. On Linux they are confined to
//! one core, and CPU time is measured. The benchmark fails if a verdict differs or only `porcupine-rs`
//! reaches one.

#[path = "../tests/history/generate.rs"]
#[allow(dead_code, reason = "the tests use more workloads")]
mod generate;

use std::collections::BTreeMap;
use std::error::Error;
use std::fmt::Debug;
use std::fs;
use std::hash::Hash;
use std::marker::PhantomData;
use std::time::Duration;

use fastrand::Rng;
use faultscope_history::{
    Call, Checker, CompletionStatus, DEFAULT_BUDGET, History, Value, Verdict, check, read,
};
use generate::{Shape, Timing, Workload, corrupt, valid};
use porcupine_rs::{CheckResult, Model, Operation};

type Result<T> = std::result::Result<T, Box<dyn Error>>;

const TIMEOUT: Duration = Duration::from_secs(10);
/// Measurements shorter than this are repeated, and the shortest counts.
const REPEAT_BELOW: Duration = Duration::from_millis(500);
const REPETITIONS: usize = 5;

fn main() -> Result<()> {
    #[cfg(target_os = "linux")]
    {
        let mut cores = rustix::thread::CpuSet::new();
        cores.set(rustix::thread::sched_getcpu());
        rustix::thread::sched_setaffinity(None, &cores)?;
    }
    let directories: Vec<String> =
        std::env::args().skip(1).filter(|argument| argument != "--bench").collect();
    let histories = if directories.is_empty() { generated() } else { read_directories(&directories)? };
    println!("{:<44} {:>8} {:>11} {:>11} {:>12}", "history", "verdict", "ms", "explained", "porcupine-rs");
    let (mut totals_ms, mut speedups, mut timeouts, mut undecided) = ([0.0; 3], Vec::new(), 0, 0);
    for (name, history) in &histories {
        let (verdict, decided_ms) = measure(|| decide(history));
        let (_, explained_ms) = measure(|| check(history, DEFAULT_BUDGET));
        let (their_verdict, their_ms) = run_porcupine(history);
        let label = verdict.map_or("unknown", |is_valid| if is_valid { "valid" } else { "invalid" });
        let their_time = format!("{}{their_ms:.3}", if their_verdict.is_none() { ">" } else { "" });
        println!("{name:<44} {label:>8} {decided_ms:>11.3} {explained_ms:>11.3} {their_time:>12}");
        undecided += usize::from(verdict.is_none());
        match their_verdict {
            None => timeouts += 1,
            Some(_) if verdict != their_verdict => {
                return Err(format!("{name}: verdicts differ").into());
            }
            Some(_) => {
                totals_ms
                    .iter_mut()
                    .zip([decided_ms, explained_ms, their_ms])
                    .for_each(|(total, ms)| *total += ms);
                speedups.push(their_ms / decided_ms);
            }
        }
    }
    speedups.sort_by(f64::total_cmp);
    let median = speedups.get(speedups.len() / 2).ok_or("no history was decided by both checkers")?;
    let [decided_ms, explained_ms, their_ms] = totals_ms;
    println!("{} histories: {undecided} undecided, {timeouts} undecided by porcupine-rs", histories.len());
    println!(
        "decided by both: {decided_ms:.1} ms ({explained_ms:.1} ms with explanations) against {their_ms:.1} ms"
    );
    println!(
        "speed-up: {:.1} in total ({:.1} with explanations), median {median:.1}, least {:.2}",
        their_ms / decided_ms,
        their_ms / explained_ms,
        speedups[0]
    );
    Ok(())
}

fn generated() -> Vec<(String, History)> {
    let mut histories = Vec::new();
    for workload in [Workload::Cas(5), Workload::Unique, Workload::Append] {
        for (clients, keys, timeout_percent, timing) in [
            (5, 1, 3, Timing::Anywhere),
            (10, 1, 0, Timing::Anywhere),
            (10, 1, 2, Timing::AtCompletion),
            (20, 1, 0, Timing::Anywhere),
            (50, 10, 1, Timing::Anywhere),
            (50, 1, 0, Timing::AtInvocation),
            (50, 1, 0, Timing::Anywhere),
        ] {
            let shape = Shape {
                workload,
                timing,
                clients,
                operations: 1_000,
                keys,
                timeout_percent,
                reports_mismatches: false,
            };
            let mut rng = Rng::with_seed(histories.len() as u64);
            let mut history = valid(&shape, &mut rng);
            let name = format!("{workload:?} c{clients} k{keys} {timeout_percent}% {timing:?}");
            histories.push((name.clone(), history.clone()));
            (0..3).for_each(|_| corrupt(&mut history, &mut rng));
            histories.push((name + " corrupted", history));
        }
    }
    histories
}

fn read_directories(directories: &[String]) -> Result<Vec<(String, History)>> {
    let mut histories = Vec::new();
    for directory in directories {
        for entry in fs::read_dir(directory)? {
            let entry = entry?;
            let name = entry.file_name().to_string_lossy().into_owned();
            match read(&fs::read_to_string(entry.path())?) {
                Ok(history) => histories.push((name, history)),
                Err(error) => eprintln!("{name} is left out: {error:?}"),
            }
        }
    }
    histories.sort_by(|one, other| one.0.cmp(&other.0));
    Ok(histories)
}

/// Returns the CPU time of all threads so far, which excludes the time given to other programs.
#[cfg(target_os = "linux")]
fn read_clock() -> Duration {
    let time = rustix::time::clock_gettime(rustix::time::ClockId::ProcessCPUTime);
    Duration::try_from(time).expect("CPU time is not negative")
}

/// Returns the wall time since the first call.
#[cfg(not(target_os = "linux"))]
#[expect(clippy::disallowed_methods, reason = "a benchmark reads the clock")]
fn read_clock() -> Duration {
    static START: std::sync::OnceLock<std::time::Instant> = std::sync::OnceLock::new();
    START.get_or_init(std::time::Instant::now).elapsed()
}

/// Returns a function's result and its shortest time, in milliseconds.
fn measure<T>(run: impl Fn() -> T) -> (T, f64) {
    let time = || {
        let start = read_clock();
        (std::hint::black_box(run()), read_clock().saturating_sub(start))
    };
    let (result, first) = time();
    let repetitions = if first < REPEAT_BELOW { 1..REPETITIONS } else { 0..0 };
    (result, repetitions.map(|_| time().1).fold(first, Duration::min).as_secs_f64() * 1e3)
}

/// Returns whether the history is linearizable, without explaining a violation.
fn decide(history: &History) -> Option<bool> {
    let mut checker = Checker::new(history, DEFAULT_BUDGET);
    while !checker.is_refuted() {
        if let Some(verdict) = checker.advance() {
            return (verdict == Verdict::Linearizable).then_some(true);
        }
    }
    Some(false)
}

/// Returns the verdict of `porcupine-rs`, unless it timed out, and its time in milliseconds.
fn run_porcupine(history: &History) -> (Option<bool>, f64) {
    if history.initial != Value::Nil {
        let text = |value: &Value| if let Value::Text(text) = value { text.clone() } else { String::new() };
        return time_porcupine(&to_operations(history, text));
    }
    let mut numbers = BTreeMap::from([(Value::Nil, 0)]);
    time_porcupine(&to_operations(history, |value| {
        let next = numbers.len();
        *numbers.entry(value.clone()).or_insert(next)
    }))
}

fn time_porcupine<S: RegisterValue>(operations: &[Operation<Store<S>>]) -> (Option<bool>, f64) {
    let (result, mut time_ms) = measure(|| porcupine_rs::check_operations_timeout(operations, TIMEOUT));
    if result == CheckResult::Unknown {
        return (None, time_ms);
    }
    // Without a timeout, `porcupine-rs` checks a single key without starting a thread.
    if time_ms < REPEAT_BELOW.as_secs_f64() * 1e3 {
        time_ms = time_ms.min(measure(|| porcupine_rs::check_operations(operations)).1);
    }
    (Some(result == CheckResult::Ok), time_ms)
}

fn to_operations<S: RegisterValue>(
    history: &History,
    mut content: impl FnMut(&Value) -> S,
) -> Vec<Operation<Store<S>>> {
    let mut operations = Vec::new();
    for (key, indices) in history.operations_by_key().into_iter().enumerate() {
        for operation in indices.into_iter().map(|index| &history.operations[index]) {
            let is_ok = operation.outcome == CompletionStatus::Ok;
            let step = match &operation.call {
                _ if operation.outcome == CompletionStatus::Failed => continue,
                Call::Read(_) if !is_ok => continue,
                Call::Read(value) => Step::Read(content(value)),
                Call::Write(value) => Step::Write(content(value)),
                Call::Cas { from, to } => Step::Cas { from: content(from), to: content(to), is_ok },
                Call::Mismatch(value) => Step::Mismatch(content(value)),
                Call::Append(suffix) => Step::Append(suffix.clone()),
            };
            operations.push(Operation {
                client_id: None,
                call_time: operation.invoked.order.into(),
                return_time: operation
                    .completed
                    .filter(|_| is_ok)
                    .map_or(u32::MAX, |event| event.order)
                    .into(),
                op: (key, step),
                metadata: None,
            });
        }
    }
    operations
}

/// The content of a register: the index of an interned value, or a string.
trait RegisterValue: Clone + Debug + Default + Eq + Hash + Send + Sync {
    fn with_suffix(&self, suffix: &str) -> Self;
}

impl RegisterValue for usize {
    fn with_suffix(&self, _: &str) -> Self {
        unreachable!("a history with appends holds strings")
    }
}

impl RegisterValue for String {
    fn with_suffix(&self, suffix: &str) -> Self {
        [self, suffix].concat()
    }
}

#[derive(Clone, Debug)]
enum Step<S> {
    Read(S),
    Mismatch(S),
    Write(S),
    Cas { from: S, to: S, is_ok: bool },
    Append(String),
}

#[derive(Clone)]
struct Store<S>(PhantomData<S>);

impl<S: RegisterValue> Model for Store<S> {
    type State = S;
    type Op = (usize, Step<S>);
    type Metadata = ();

    fn partition_operations(history: &[Operation<Self>]) -> Vec<Vec<Operation<Self>>> {
        history.chunk_by(|one, other| one.op.0 == other.op.0).map(<[_]>::to_vec).collect()
    }

    fn init() -> S {
        S::default()
    }

    fn step(state: &S, (_, step): &Self::Op) -> (bool, S) {
        match step {
            Step::Read(value) => (value == state, state.clone()),
            Step::Mismatch(value) => (value != state, state.clone()),
            Step::Write(value) => (true, value.clone()),
            Step::Cas { from, to, .. } if from == state => (true, to.clone()),
            Step::Cas { is_ok, .. } => (!is_ok, state.clone()),
            Step::Append(suffix) => (true, state.with_suffix(suffix)),
        }
    }
}
