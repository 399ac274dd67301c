//! `faultscope tool mapreduce`: counts the words of a file on simulated workers, optionally injecting faults.

use std::io::Write;

use faultscope_lab::cli_tool::{Host, Tool, ToolArguments};
use faultscope_lab::config_builder::{build_config, nemesis};
use faultscope_lab::prelude::*;
use faultscope_lab::schema::SettingValue;
use faultscope_lab::text_setting;

use crate::properties::sequential_counts;
use crate::query::{master, output_lines, parse_counts};
use crate::strings::{self, setting};
use crate::{MAPREDUCE, World};

pub(super) const TOOL: Tool = Tool::new::<Arguments>("mapreduce", strings::COUNTS_WORDS);

const MAX_FILE_BYTES: usize = 1_000_000;
/// The limit on simulated time.
const TIME_LIMIT_US: u64 = 3_600_000_000;
/// The simulated time at which fault injection stops.
const FAULTS_END_US: u64 = 4_000_000;

#[derive(clap::Args)]
struct Arguments {
    /// File whose words to count.
    #[arg(long, value_name = "FILE")]
    text: String,
    /// Inject random faults, drawn from this seed.
    #[arg(long, value_name = "SEED", allow_negative_numbers = true)]
    faults: Option<u64>,
    /// Print only the N most frequent words.
    #[arg(long, value_name = "N", allow_negative_numbers = true)]
    top: Option<usize>,
    /// Output JSON.
    #[arg(long)]
    json: bool,
}

impl ToolArguments for Arguments {
    fn run(self, host: &mut dyn Host, out: &mut dyn Write) -> Result<(), ToolError> {
        let path = &self.text;
        let text = host.read(path)?;
        if text.len() > MAX_FILE_BYTES {
            let bytes = text.len();
            return Err(ToolError::Input(format!(
                "{path}: file too large ({bytes} bytes); expected at most {MAX_FILE_BYTES}"
            )));
        }
        let report = simulate_count(&text, self.faults).ok_or_else(|| {
            ToolError::Input(format!("{path}: the job did not finish within the time limit"))
        })?;
        if self.json {
            let counts: Map<_, _> = report.counts.into_iter().map(|(word, n)| (word, n.into())).collect();
            serde_json::to_writer(
                &mut *out,
                &json!({ "counts": counts, "sequential": report.matches_sequential }),
            )
            .map_err(std::io::Error::from)?;
            return Ok(writeln!(out)?);
        }
        for (word, count) in report.counts.iter().take(self.top.unwrap_or(usize::MAX)) {
            writeln!(out, "{count:>7}  {word}")?;
        }
        let total: u64 = report.counts.iter().map(|(_, count)| count).sum();
        let comparison = if report.matches_sequential { "matches" } else { "DOES NOT match" };
        writeln!(out, "{total} words, {} distinct; {comparison} a sequential count", report.counts.len())?;
        Ok(writeln!(out, "{} crashes, {} steps", report.crashes, report.steps)?)
    }
}

/// The result of a simulated word count.
struct CountReport {
    /// The counts, most frequent first.
    counts: Vec<(String, u64)>,
    matches_sequential: bool,
    crashes: u32,
    steps: u64,
}

/// Runs until all faults have healed and a job has completed. Returns `None` on reaching the time limit.
fn simulate_count(text: &str, faults: Option<u64>) -> Option<CountReport> {
    let mut settings = Settings::defaults(&MAPREDUCE.settings());
    settings
        .set(setting::TEXT.key, SettingValue::FreeText(text_setting::intern(text_setting::normalize(text))));
    settings.set(setting::MAP_US.key, SettingValue::Number(1_000));
    let mut config = build_config(&MAPREDUCE, &settings, faults.unwrap_or(1), false);
    let actions = faults.map_or(Vec::new(), |seed| {
        nemesis(&MAPREDUCE, &settings, &config, seed, FAULTS_END_US).actions(&config)
    });
    config.properties.clear();
    let healed_us = actions.last().map_or(0, |scheduled| scheduled.time.at_us);
    let mut run = Run::new(config.into(), actions);
    let mut until_us = healed_us;
    while until_us < TIME_LIMIT_US {
        until_us += 1_000_000;
        run.play_with_observer(until_us, u64::MAX, |_, _| {});
        let world = World::from(&run.head().world);
        let params = world.params()?;
        let Some(master) = master(world).filter(|master| master.outcome.job > 0) else { continue };
        let found = parse_counts(output_lines(world, &master.outcome));
        let matches_sequential = found.iter().eq(sequential_counts(params).iter());
        let mut counts: Vec<(String, u64)> =
            found.iter().map(|(word, count)| ((*word).to_owned(), *count)).collect();
        sort_by_key(&mut counts, |(_, count)| std::cmp::Reverse(*count));
        let crashes = world.servers().map(|node| node.crash_count()).sum();
        return Some(CountReport { counts, matches_sequential, crashes, steps: world.steps() });
    }
    None
}
