//! `faultscope history` on a stored Maelstrom or Jepsen run of a workload other than `lin-kv`.

use faultscope_history::stored::{Anomaly, Obstacle, StoredOperation, StoredRun, logged_model};
use faultscope_history::workload::transactions::Model;
use faultscope_history::{CompletionStatus, Contents};
use faultscope_history_view::StoredReport;
use serde_json::Value as Json;

use super::arguments::HistoryArgs;
use super::{file_in_directory, input_error, read_file, reject_option, value_json};
use crate::prelude::*;

/// Judges the run that was read from `file`, and prints the verdict.
pub(super) fn execute(
    args: &HistoryArgs,
    file: &str,
    mut run: StoredRun,
    out: &mut dyn Write,
) -> Result<CliOutcome, CliError> {
    let has_model = run.workload.has_model();
    reject_option(args.initial.is_some(), "--initial", run.workload.id())?;
    reject_option(args.svg.is_some(), "--svg", run.workload.id())?;
    reject_option(args.consistency_model.is_some() && !has_model, "--consistency-model", run.workload.id())?;
    if let Some(id) = &args.workload {
        reject_option(!run.choose(id), &format!("--workload {id}"), run.workload.id())?;
    }
    if let Some(model) = args.consistency_model {
        run.model = model;
    } else if let Some(log) = file_in_directory(&args.selection.lab, "jepsen.log").filter(|_| has_model) {
        run.model = logged_model(&crate::input::read_file(&log)?).unwrap_or(run.model);
    }
    let judgment = run.judge().map_err(|error| input_error(args, file, &error))?;
    if matches!(judgment.obstacle, Some(Obstacle::OmittedResult(_)))
        && let Some(other) =
            file_in_directory(&args.selection.lab, "history.txt").filter(|other| other != file)
        && let Contents::Workload(run) = read_file(args, &other)?
    {
        return execute(args, &other, run, out);
    }
    let (report, lang) = (StoredReport { run, judgment }, Lang::from(args.lang));
    if args.json {
        writeln!(out, "{}", report_json(&report, file, lang))?;
    } else {
        let source = if file == args.selection.lab { String::new() } else { format!(" ({file})") };
        writeln!(out, "{}{source}\n{}", report.headline().get(lang), report.explanation(lang).join("\n"))?;
        for anomaly in report.anomalies(lang) {
            writeln!(out, "{}\n  {}", anomaly.summary, anomaly.operations.join("\n  "))?;
        }
        writeln!(out, "{}", report.counts(lang))?;
    }
    Ok(match report.judgment.is_valid() {
        Some(true) => CliOutcome::Passed,
        Some(false) => CliOutcome::Failed,
        None => CliOutcome::Undecided,
    })
}

fn report_json(report: &StoredReport, file: &str, lang: Lang) -> Json {
    let StoredReport { run, judgment } = report;
    let anomaly_json = |anomaly: &Anomaly| {
        let operations = anomaly.operations.iter().map(|index| operation_json(&run.operations()[*index]));
        let cycle = anomaly.cycle.iter().map(|edge| match edge {
            Some((dependency, key)) => json!({"type": dependency.abbreviation(), "key": value_json(key)}),
            None => json!({"type": "realtime", "key": null}),
        });
        json!({
            "type": anomaly.kind.id(),
            "details": anomaly.details.iter().map(|(name, value)| (*name, value_json(value))).collect::<Json>(),
            "operations": operations.collect::<Json>(),
            "cycle": cycle.collect::<Json>(),
        })
    };
    let mut words = report.explanation(lang);
    words.extend(report.anomalies(lang).into_iter().map(|anomaly| anomaly.summary));
    json!({
        "verdict": judgment.is_valid().map_or("unknown", |is_valid| if is_valid { "valid" } else { "invalid" }),
        "valid": judgment.is_valid(),
        "file": file,
        "workload": run.workload.id(),
        "consistency_model": report.model().map(Model::id),
        "operations": run.operations().len(),
        "ok": run.count(CompletionStatus::Ok),
        "fail": run.count(CompletionStatus::Failed),
        "info": run.count(CompletionStatus::Unknown),
        "anomalies": judgment.anomalies.iter().map(anomaly_json).collect::<Json>(),
        "warnings": judgment.warnings.iter().map(anomaly_json).collect::<Json>(),
        "obstacle": judgment.obstacle.map(Obstacle::id),
        "assumed_final_line": judgment.assumed_final_line,
        "explanation": words.join(" "),
    })
}

fn operation_json(operation: &StoredOperation) -> Json {
    json!({
        "process": operation.process.to_string(),
        "type": operation.outcome.id(),
        "f": operation.function,
        "value": value_json(&operation.value()),
        "invoke_line": operation.invoked.location,
        "line": operation.completed.map(|event| event.location),
    })
}
