//! `faultscope bench`: measures simulation throughput, seek latency and the cost of long runs.
//!
//! Times are CPU time, so other processes do not affect them. Memory use is measured by the allocator in
//! builds with `--features count-bytes`.
//!
//! No single function dominates the profile of a step. Known causes of slowdowns are hashing labels for every
//! random number, a full finaliser for every fingerprint word, frequent snapshots, calling `Arc::make_mut` per
//! effect instead of per step, and monitors that rescan unchanged state.

use std::time::Duration;

use faultscope_catalogue::bench::{PROGRAM_WORKLOAD, WORKLOADS, Workload, seek_positions};
use faultscope_catalogue::{self as catalogue, LABS};
use faultscope_export::format_fingerprint;
use faultscope_framework::examples::benchmark::{datagrams, gossip};
use faultscope_lab::Correctness;
use faultscope_lab::units::format_thousands;
use faultscope_sim::Run;

use crate::arguments::BenchArgs;
use crate::prelude::*;
use crate::progress;

/// The virtual duration of each throughput run, in microseconds.
const THROUGHPUT_DURATION_US: u64 = 600_000_000;
/// The number of repetitions of each throughput run. The median is reported.
const ROUNDS: usize = 7;
const LARGE_CLUSTER_NODES: u16 = 1_000;
/// The virtual duration of the large-cluster run, in microseconds.
const LARGE_CLUSTER_DURATION_US: u64 = 60_000_000;
/// The number of steps per timed batch in the large-cluster run.
const BATCH_STEPS: u64 = 1_000;
/// The default length of a run in the seek benchmark, in steps.
const SEEK_STEPS: u64 = 1_000_000;
/// The default length of a run in the scaling benchmark, in steps.
const SCALING_STEPS: u64 = 400_000;
/// The virtual time for which a JavaScript program is measured, in microseconds.
const PROGRAM_DURATION_US: u64 = 20_000_000;
/// The highest acceptable cost per step of a whole run, as a percentage of that of its first tenth.
const MAX_GROWTH_PERCENT: u64 = 150;
/// The highest acceptable cost per step, as a percentage of that of the first lab's default variant.
const MAX_RELATIVE_COST_PERCENT: u64 = 300;
/// The highest acceptable memory use of one run.
const MAX_RUN_BYTES: u64 = 64 << 20;

/// Runs the selected benchmarks and prints the results.
pub(crate) fn execute(args: &BenchArgs, out: &mut dyn Write) -> Result<CliOutcome, CliError> {
    let mut rows = Vec::new();
    let lab = args.lab.as_deref().map(|id| catalogue::lab_of(&RunSpec::new(id, ""))).transpose()?;
    if args.selects("speed") {
        for workload in WORKLOADS {
            for with_properties in [false, true] {
                rows.push(bench_workload(workload, with_properties)?);
            }
        }
        let description = "five nodes, 16 bytes to each other node each 50 ms, latency U[1,10] ms";
        rows.push(bench_throughput("datagrams", description, THROUGHPUT_DURATION_US, || Ok(datagrams()))?);
        if faultscope_catalogue::CODING_LAB.is_some() {
            let Workload { name, description, .. } = PROGRAM_WORKLOAD;
            rows.push(bench_throughput(name, description, PROGRAM_DURATION_US, || {
                Ok(PROGRAM_WORKLOAD.run(true)?)
            })?);
        }
    }
    if args.selects("large") {
        rows.push(bench_large_cluster());
    }
    if args.selects("seek") {
        for workload in WORKLOADS {
            rows.push(bench_seek(workload, args.steps.unwrap_or(SEEK_STEPS), args.positions)?);
        }
    }
    if args.selects("scaling") {
        rows.extend(bench_scaling(lab, args.steps.unwrap_or(SCALING_STEPS))?);
    }
    if args.json {
        writeln!(out, "{}", Value::Array(rows))?;
    } else {
        for row in &rows {
            write_row(row, out)?;
        }
    }
    Ok(CliOutcome::Passed)
}

fn bench_workload(workload: &Workload, with_properties: bool) -> Result<Value, CliError> {
    let name = if with_properties { "with its properties" } else { "without properties" };
    bench_throughput(
        &format!("{}, {name}", workload.name),
        workload.description,
        THROUGHPUT_DURATION_US,
        || Ok(workload.run(with_properties)?),
    )
}

fn bench_throughput(
    name: &str,
    description: &str,
    duration_us: u64,
    make: impl Fn() -> Result<Run, CliError>,
) -> Result<Value, CliError> {
    let bar = progress::bar(ROUNDS as u64, "speed");
    let mut durations = Vec::new();
    let mut last = None;
    for _ in 0..ROUNDS {
        // Reuse the previous round's memory, as a long-running process would.
        drop(last.take());
        let mut run = make()?;
        let (_, time) = timed(|| run.play_until(duration_us, u64::MAX));
        durations.push(time);
        last = Some(run);
        bar.inc(1);
    }
    bar.finish_and_clear();
    durations.sort_unstable();
    let (Some(run), Some(&median)) = (last, durations.get(ROUNDS / 2)) else {
        unreachable!("at least one round has run")
    };
    let world = &run.head().world;
    Ok(json!({
        "bench": name,
        "description": description,
        "simulated_us": duration_us,
        "messages": world.messages_sent(),
        "steps": world.steps(),
        "fingerprint": format_fingerprint(world.fingerprint()),
        "cpu_us": micros(median),
        "messages_per_cpu_second": per_second(world.messages_sent(), median),
        "messages_per_cpu_second_at_best": per_second(world.messages_sent(), durations[0]),
        "steps_per_cpu_second": per_second(world.steps(), median),
    }))
}

/// Times each step of a large cluster. The slowest step and batch reveal stalls.
fn bench_large_cluster() -> Value {
    let mut run = gossip(LARGE_CLUSTER_NODES);
    let (mut worst_step, mut worst_batch) = (Duration::ZERO, Duration::ZERO);
    let mut total = Duration::ZERO;
    loop {
        let start = cpu_time();
        let mut before = start;
        let mut played = 0;
        while played < BATCH_STEPS && run.play_until(LARGE_CLUSTER_DURATION_US, 1) == 1 {
            let now = cpu_time();
            worst_step = worst_step.max(now.saturating_sub(before));
            before = now;
            played += 1;
        }
        let batch = before.saturating_sub(start);
        total += batch;
        worst_batch = worst_batch.max(batch);
        if played < BATCH_STEPS {
            break;
        }
    }
    let steps = run.len();
    json!({
        "bench": format!("{LARGE_CLUSTER_NODES} nodes"),
        "description": "each node sends a datagram to one other node each 100 ms",
        "simulated_us": LARGE_CLUSTER_DURATION_US,
        "messages": run.head().world.messages_sent(),
        "steps": steps,
        "fingerprint": format_fingerprint(run.head().world.fingerprint()),
        "cpu_us": micros(total),
        "steps_per_cpu_second": per_second(steps, total),
        "worst_step_us": micros(worst_step),
        "worst_1000_steps_us": micros(worst_batch),
    })
}

/// Times independent seeks to scattered steps of a long run.
fn bench_seek(workload: &Workload, steps: u64, count: u64) -> Result<Value, CliError> {
    let before = bytes_in_use();
    let mut run = workload.run(true)?;
    let (_, play_time) = timed(|| run.play_until(u64::MAX, steps));
    let retained_bytes = bytes_in_use().zip(before).map(|(now, before)| now.saturating_sub(before));
    let bar = progress::bar(count, "seek");
    let mut durations: Vec<Duration> = seek_positions(run.len(), count)
        .map(|step| {
            bar.inc(1);
            timed(|| drop(run.state_after(step))).1
        })
        .collect();
    bar.finish_and_clear();
    durations.sort_unstable();
    let quantile_us =
        |permille: usize| durations.get(durations.len() * permille / 1000).map_or(0, |&time| micros(time));
    Ok(json!({
        "bench": format!("seek, {}", workload.name),
        "description": workload.description,
        "steps": run.len(),
        "simulated_us": run.head().world.now_us(),
        "play_cpu_us": micros(play_time),
        "positions": durations.len(),
        "p50_us": quantile_us(500),
        "p90_us": quantile_us(900),
        "p99_us": quantile_us(990),
        "max_us": durations.last().map_or(0, |&time| micros(time)),
        "snapshots": run.snapshot_usage().0,
        "snapshot_bytes": run.snapshot_usage().1,
        "retained_bytes": retained_bytes,
    }))
}

/// Measures every correct variant of `only`, or of all labs, and appends a row listing those that miss a target.
fn bench_scaling(only: Option<&Lab>, steps: u64) -> Result<Vec<Value>, CliError> {
    let mut specs = Vec::new();
    for lab in LABS.iter().filter(|lab| only.is_none_or(|only| only.id == lab.id)) {
        let infos = lab.variants.iter().map(|variant| variant.info());
        let correct = infos.filter(|info| info.correctness == Correctness::Correct);
        specs.extend(correct.map(|info| RunSpec::new(lab.id, info.id)));
    }
    let reference = LongRun::measure(&RunSpec::new(LABS[0].id, LABS[0].variants[0].info().id), steps)?;
    let bar = progress::bar(specs.len() as u64, "scaling");
    let (mut rows, mut off_target) = (Vec::new(), Vec::new());
    for spec in &specs {
        let (name, run) = (format!("{}:{}", spec.lab, spec.variant), LongRun::measure(spec, steps)?);
        let missed = run.missed_targets(steps, reference.step_ns);
        rows.push(json!({
            "bench": format!("scaling, {name}"),
            "steps": run.steps,
            "first_tenth_step_ns": run.first_tenth_step_ns,
            "step_ns": run.step_ns,
            "snapshot_bytes": run.snapshot_bytes,
            "retained_bytes": run.kept_bytes,
            "missed_targets": missed,
        }));
        off_target.extend((!missed.is_empty()).then_some(name));
        bar.inc(1);
    }
    bar.finish_and_clear();
    rows.push(json!({
        "bench": "scaling",
        "reference_step_ns": reference.step_ns,
        "variants": specs.len(),
        "off_target": off_target,
    }));
    Ok(rows)
}

/// The cost of one long run, including its monitors and the diagram's history.
struct LongRun {
    steps: u64,
    first_tenth_step_ns: u64,
    step_ns: u64,
    snapshot_bytes: usize,
    kept_bytes: Option<u64>,
}

impl LongRun {
    fn measure(spec: &RunSpec, steps: u64) -> Result<Self, CliError> {
        let before = bytes_in_use();
        let mut run = faultscope_catalogue::open_spec(spec)?.run().fork(0);
        let (early_steps, early_time) = timed(|| run.play_until(u64::MAX, steps / 10));
        let (_, late_time) = timed(|| run.play_until(u64::MAX, steps - early_steps));
        let step_ns = |time: Duration, steps: u64| (time.as_nanos() / u128::from(steps.max(1))) as u64;
        Ok(Self {
            steps: run.len(),
            first_tenth_step_ns: step_ns(early_time, early_steps),
            step_ns: step_ns(early_time + late_time, run.len()),
            snapshot_bytes: run.snapshot_usage().1,
            kept_bytes: bytes_in_use().zip(before).map(|(now, before)| now.saturating_sub(before)),
        })
    }

    /// Returns the names of the performance targets that the run misses. Memory counts only if it was measured.
    fn missed_targets(&self, expected_steps: u64, reference_step_ns: u64) -> Vec<&'static str> {
        let targets = [
            // A finite workload may end early, but growth needs steps beyond the first tenth.
            ("length", self.steps <= expected_steps / 10),
            ("growth", self.step_ns * 100 > self.first_tenth_step_ns * MAX_GROWTH_PERCENT),
            ("cost", self.step_ns * 100 > reference_step_ns * MAX_RELATIVE_COST_PERCENT),
            ("memory", self.kept_bytes.is_some_and(|bytes| bytes > MAX_RUN_BYTES)),
        ];
        targets.into_iter().filter_map(|(name, is_missed)| is_missed.then_some(name)).collect()
    }
}

fn write_row(row: &Value, out: &mut dyn Write) -> Result<(), CliError> {
    let Some(fields) = row.as_object() else { return Ok(()) };
    writeln!(out, "{}", fields["bench"].as_str().unwrap_or_default())?;
    for (name, value) in fields.iter().skip(1) {
        let value = match value {
            Value::Null => "not measured; build with --features count-bytes".to_owned(),
            Value::String(text) => text.clone(),
            Value::Array(names) if names.is_empty() => "none".to_owned(),
            Value::Array(names) => names.iter().filter_map(Value::as_str).collect::<Vec<_>>().join(", "),
            number => number.as_u64().map_or_else(|| number.to_string(), format_thousands),
        };
        writeln!(out, "  {name:24} {value}")?;
    }
    Ok(())
}

fn micros(time: Duration) -> u64 {
    u64::try_from(time.as_micros()).unwrap_or(u64::MAX)
}

fn per_second(count: u64, time: Duration) -> u64 {
    (u128::from(count) * 1_000_000_000 / time.as_nanos().max(1)) as u64
}

/// Returns the result of `work` and the CPU time it took.
fn timed<T>(work: impl FnOnce() -> T) -> (T, Duration) {
    let start = cpu_time();
    let result = work();
    (result, cpu_time().saturating_sub(start))
}

/// Returns the CPU time used by this thread.
#[cfg(unix)]
pub(crate) fn cpu_time() -> Duration {
    let time = rustix::time::clock_gettime(rustix::time::ClockId::ThreadCPUTime);
    Duration::try_from(time).unwrap_or_default()
}

/// Falls back to wall-clock time where CPU time is unavailable.
#[cfg(not(unix))]
#[expect(clippy::disallowed_methods, reason = "benchmarks need the real clock")]
pub(crate) fn cpu_time() -> Duration {
    use std::sync::OnceLock;
    use std::time::Instant;
    static START: OnceLock<Instant> = OnceLock::new();
    START.get_or_init(Instant::now).elapsed()
}

#[cfg(feature = "count-bytes")]
#[global_allocator]
static ALLOCATOR: cap::Cap<std::alloc::System> = cap::Cap::new(std::alloc::System, usize::MAX);

/// Returns the number of bytes currently allocated.
#[cfg(feature = "count-bytes")]
fn bytes_in_use() -> Option<u64> {
    Some(ALLOCATOR.allocated() as u64)
}

#[cfg(not(feature = "count-bytes"))]
fn bytes_in_use() -> Option<u64> {
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_scaling_target_can_be_missed() {
        let run = |steps, step_ns, kept_bytes| LongRun {
            steps,
            first_tenth_step_ns: 200,
            step_ns,
            snapshot_bytes: 0,
            kept_bytes,
        };
        assert!(run(10, 300, Some(MAX_RUN_BYTES)).missed_targets(10, 100).is_empty());
        assert_eq!(
            run(1, 301, Some(MAX_RUN_BYTES + 1)).missed_targets(10, 100),
            ["length", "growth", "cost", "memory"]
        );
    }
}
