//! `faultscope lesson --moves`: prints the feedback that a lesson's exercises give to right and wrong moves.

use faultscope_lab::units::format_scaled;
use faultscope_lesson::exercise::attempt::AttemptState;
use faultscope_lesson::exercise::trials::{TrialResult, Trials};

use crate::prelude::*;

/// Prints the trials of one exercise of the lesson `name`, and fails if the exercise has a flaw.
pub(crate) fn print_trials(
    name: &str,
    trials: &Trials,
    lang: Lang,
    out: &mut dyn Write,
) -> std::io::Result<CliOutcome> {
    let mut results: Vec<TrialResult> = Vec::new();
    for trial in [trials.solution()].into_iter().chain(trials.mistakes()) {
        let result = trials.play(&trial, lang);
        // Trials can differ only in moves that the exercise refuses.
        let is_new = results.iter().all(|other| other.played != result.played);
        if results.is_empty() || (is_new && !result.played.0.is_empty()) {
            print_result(&result, results.is_empty(), out)?;
            if let Some(doubt) = results.first().and_then(|solution| trials.doubt(&result, solution)) {
                writeln!(out, "   check the goal: {doubt}")?;
            }
            results.push(result);
        }
    }
    out.flush()?;
    let mut flaws = trials.flaws();
    flaws.extend(results.into_iter().filter_map(|result| result.flaw));
    for flaw in &flaws {
        eprintln!("faultscope: {name}: {flaw}");
    }
    Ok(if flaws.is_empty() { CliOutcome::Passed } else { CliOutcome::Failed })
}

fn print_result(result: &TrialResult, is_solution: bool, out: &mut dyn Write) -> std::io::Result<()> {
    let TrialResult { played, state, report, delay_us, is_undecided, .. } = result;
    let verdict = match state {
        AttemptState::Solved => "solved",
        AttemptState::Missed => "missed",
        _ if *is_undecided => "undecided",
        _ => "open",
    };
    let (prefix, seconds) =
        (if is_solution { "solution: " } else { "" }, format_scaled(delay_us / 100_000, 1));
    writeln!(out, "\n{prefix}{played} => {verdict} after {seconds} s")?;
    for action in &result.idle_commands {
        writeln!(out, "   check the offer: {action} changes nothing")?;
    }
    let lines = [&report.headline, &report.progress, &report.summary, &report.reason];
    lines.into_iter().filter(|line| !line.is_empty()).try_for_each(|line| writeln!(out, "   {line}"))
}
