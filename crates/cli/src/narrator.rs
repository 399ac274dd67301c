//! `faultscope narrator`: checks a lab's narrator file, and prints what it says about many moves.

use faultscope_framework::run::lesson::narrator::Script;
use faultscope_framework::run::lesson::narrator::check::{self, Report};
use faultscope_lab::cli_tool::unknown_name_message;

use crate::arguments::NarratorArgs;
use crate::input::read_file;
use crate::prelude::*;

/// Checks the file in each chosen variant, and continues after a problem.
pub(crate) fn execute(args: &NarratorArgs, out: &mut dyn Write) -> Result<CliOutcome, CliError> {
    let to_error = |message: String| CliError::Input(format!("{}: {message}", args.file));
    let script = Script::parse(&read_file(&args.file)?).map_err(|error| to_error(error.to_string()))?;
    let labs: Vec<&str> = faultscope_catalogue::all_labs().map(|lab| lab.id).collect();
    let lab = faultscope_catalogue::lab(&script.lab)
        .ok_or_else(|| to_error(unknown_name_message("lab", &script.lab, &labs)))?;
    let known: Vec<&str> = lab.variants.iter().map(|variant| variant.info().id).collect();
    if let Some(unknown) = args.variant.iter().find(|id| !known.contains(&id.as_str())) {
        return Err(CliError::Input(unknown_name_message("variant", unknown, &known)));
    }
    let (mut problems, mut reports) = (check::text_problems(lab, &script), Vec::new());
    for variant in
        known.into_iter().filter(|id| args.variant.is_empty() || args.variant.iter().any(|it| it == id))
    {
        if args.moves.is_none() {
            let found = check::variant_problems(lab, &script, variant);
            problems.extend(found.iter().map(|problem| format!("{variant}: {problem}")));
        }
        if args.quiet {
            continue;
        }
        let found = match &args.moves {
            Some(moves) => check::try_moves(lab, &script, variant, moves, args.lang.into()),
            None => check::survey(lab, &script, variant, args.lang.into()),
        };
        writeln!(out, "{}:{variant}", lab.id)?;
        for report in found.map_err(|message| to_error(format!("{variant}: {message}")))? {
            if args.moves.is_some() || !reports.iter().any(|earlier| is_repetition(&report, earlier)) {
                print_report(&report, out)?;
            }
            reports.push(report);
        }
    }
    let unused: Vec<String> =
        check::unused_lines(&script, &reports).iter().map(ToString::to_string).collect();
    if !unused.is_empty() && !args.quiet && args.moves.is_none() {
        writeln!(out, "lines that never applied: {}", unused.join(" "))?;
    }
    out.flush()?;
    for problem in &problems {
        eprintln!("faultscope: {}: {problem}", args.file);
    }
    Ok(if problems.is_empty() { CliOutcome::Passed } else { CliOutcome::Failed })
}

/// Returns whether a report tells the author nothing new.
fn is_repetition(report: &Report, earlier: &Report) -> bool {
    let last_move = |report: &Report| report.moves.rsplit("; ").next().map(str::to_owned);
    report.sentence == earlier.sentence
        && report.met == earlier.met
        && last_move(report) == last_move(earlier)
}

fn print_report(report: &Report, out: &mut dyn Write) -> std::io::Result<()> {
    writeln!(out, "  {}", if report.moves.is_empty() { "(opening)" } else { report.moves.as_str() })?;
    if let Some((sentence, steps)) = &report.interim {
        writeln!(out, "    for {steps} steps: {sentence}")?;
    }
    writeln!(out, "    {}{}", if report.is_general { "general: " } else { "" }, report.sentence)?;
    if !report.met.is_empty() {
        writeln!(out, "    meets: {}", report.met.join(" "))?;
    }
    Ok(())
}
