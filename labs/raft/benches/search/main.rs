//! Compares Faultscope's search with Stateright, and prints the tables of `docs/comparison.md`.
//!
//! Run `cargo bench -p lab-raft --bench search --profile release` on an idle Linux machine. Each measurement has a
//! process of its own, so that it has its own peak memory.

mod models;

use std::error::Error;
use std::process::{Command, Stdio};
use std::time::Instant;
use std::{env, fs};

use models::{Limits, check_actors, check_lab, check_plain};

type Result<T> = std::result::Result<T, Box<dyn Error>>;
type CheckFn = fn(Limits) -> u64;

const CASES: [(&str, Limits); 2] = [
    ("Depth 9", Limits { timeouts: 9, depth: Some(9), messages: None }),
    ("Three timeouts and seven messages in flight", Limits { timeouts: 3, depth: None, messages: Some(7) }),
];

/// The only checker that may find more states, because its further monitors are part of them.
const ALL_PROPERTIES: &str = "Faultscope, all properties";

const CHECKERS: [(&str, CheckFn); 6] = [
    ("Faultscope", |limits| check_lab(limits, &["election-safety"])),
    ("Stateright, `ActorModel`", |limits| check_actors(limits, 1)),
    ("Stateright, `ActorModel`, two threads", |limits| check_actors(limits, 2)),
    ("Stateright, plain `Model`", |limits| check_plain(limits, 1)),
    ("Stateright, plain `Model`, two threads", |limits| check_plain(limits, 2)),
    (ALL_PROPERTIES, |limits| check_lab(limits, &[])),
];

/// The argument of a child process, which the indices of a case and a checker follow.
const MEASURE: &str = "--measure";

fn main() -> Result<()> {
    match &env::args().collect::<Vec<_>>()[..] {
        [_, flag, case, checker] if flag == MEASURE => {
            let (_, limits) = CASES.get(case.parse::<usize>()?).ok_or("no such case")?;
            let (_, check) = CHECKERS.get(checker.parse::<usize>()?).ok_or("no such checker")?;
            measure(*check, *limits)
        }
        _ => (0..CASES.len()).try_for_each(print_table),
    }
}

fn print_table(case: usize) -> Result<()> {
    println!("\n| {} | States | CPU time | Wall time | Peak memory |\n|---|---|---|---|---|", CASES[case].0);
    let mut expected_states = None;
    for (checker, (name, _)) in CHECKERS.into_iter().enumerate() {
        let arguments = [MEASURE, &case.to_string(), &checker.to_string()];
        let output = Command::new(env::current_exe()?).args(arguments).stderr(Stdio::inherit()).output()?;
        assert!(output.status.success(), "{name}: {}", output.status);
        let cells = String::from_utf8(output.stdout)?;
        println!("| {name} | {} |", cells.trim());
        let states = number_at(&cells, 0)?;
        if name != ALL_PROPERTIES {
            assert_eq!(states, *expected_states.get_or_insert(states), "{name} found other states");
        }
    }
    Ok(())
}

/// Runs one checker, and prints the cells of its row.
#[expect(clippy::disallowed_methods, reason = "benchmarks need the wall clock")]
fn measure(check: CheckFn, limits: Limits) -> Result<()> {
    let start = Instant::now();
    let states = check(limits);
    let wall_s = start.elapsed().as_secs_f64();
    // See proc_pid_stat(5): `utime` and `stime` cover all threads, in hundredths of a second.
    let stat = read_after("/proc/self/stat", ")")?;
    let cpu_s = (number_at(&stat, 11)? + number_at(&stat, 12)?) as f64 / 100.0;
    let peak_mib = number_at(&read_after("/proc/self/status", "VmHWM:")?, 0)? as f64 / 1024.0;
    println!("{states} | {cpu_s:.2} s | {wall_s:.2} s | {peak_mib:.0} MiB");
    Ok(())
}

/// Returns the text of a file that follows the last `marker`.
fn read_after(path: &str, marker: &str) -> Result<String> {
    let text = fs::read_to_string(path).map_err(|error| format!("{path}: {error}; run this on Linux"))?;
    Ok(text.rsplit_once(marker).ok_or_else(|| format!("{path} has no `{marker}`"))?.1.to_owned())
}

/// Parses the word of `text` with this 0-based index.
fn number_at(text: &str, index: usize) -> Result<u64> {
    Ok(text.split_whitespace().nth(index).ok_or_else(|| format!("`{text}` is too short"))?.parse()?)
}
