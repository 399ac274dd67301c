//! `faultscope history`: checks a history, from a file or a run, for linearizability.

use std::fs;
use std::io::Write;

use faultscope_framework::lab::i18n::Lang;
use faultscope_history::{Call, History, Operation, Outcome, ReadErrorKind, Value, Verdict, check, read};
use faultscope_history_view::{Origin, Report, RunHistory, describe_error};
use faultscope_scene::{SvgOptions, svg};
use serde_json::{Value as Json, json};

use crate::arguments::HistoryArgs;
use crate::error::{CliError, CliOutcome};
use crate::run;

/// The width of the picture, in pixels.
const PICTURE_WIDTH: f64 = 1104.0;

/// Checks the history and prints the verdict.
pub(crate) fn execute(args: &HistoryArgs, out: &mut dyn Write) -> Result<CliOutcome, CliError> {
    let (history, origin) =
        if args.run { (simulate(args)?, Origin::Run) } else { (read_file(args)?, Origin::File) };
    let verdict = check(&history, args.budget.saturating_mul(1_000_000));
    let (report, lang) = (Report::new(history, verdict, origin), Lang::from(args.lang));
    if let Some(path) = &args.svg {
        let options = SvgOptions { language: lang.tag(), ..SvgOptions::default() };
        fs::write(path, svg(&report.captioned_scene(PICTURE_WIDTH, lang), args.theme.into(), &options))
            .map_err(|error| CliError::Input(format!("{path}: {error}")))?;
    }
    if args.json {
        writeln!(out, "{}", report_json(&report, origin, lang))?;
    } else {
        writeln!(
            out,
            "{}\n{}\n{}",
            report.headline().get(lang),
            report.explanation(lang).join("\n"),
            report.counts(lang)
        )?;
    }
    Ok(match report.verdict() {
        Verdict::Linearizable => CliOutcome::Passed,
        Verdict::NotLinearizable(_) => CliOutcome::Failed,
        Verdict::Undecided(_) => CliOutcome::Undecided,
    })
}

fn read_file(args: &HistoryArgs) -> Result<History, CliError> {
    let name = &args.selection.lab;
    read(&run::read_file(name)?).map_err(|error| {
        let separator = if error.kind == ReadErrorKind::Empty { ':' } else { ',' };
        CliError::Input(format!("{name}{separator} {}", describe_error(&error, Lang::En)))
    })
}

/// Simulates the run and returns the history that its linearizability property checks.
fn simulate(args: &HistoryArgs) -> Result<History, CliError> {
    let mut spec = run::resolve_spec(&args.selection)?;
    spec.seed = args.seed.unwrap_or(spec.seed);
    let mut session = faultscope_labs::open_spec(&spec)?;
    run::print_warnings(&mut session);
    run::play(&mut session, run::end_time_us(&spec, args.until)?);
    let recovery = session.properties().iter().find_map(|property| RunHistory::new(&session, property.id));
    let mut recovery = recovery.ok_or_else(|| {
        let name = format!("{}:{}", spec.lab, spec.variant);
        CliError::Input(format!(
            "{name} has no linearizability property; `faultscope run` shows those it has"
        ))
    })?;
    loop {
        match recovery.advance(&session) {
            Some(history) if history.operations.is_empty() => {
                return Err(CliError::Input("the run has no reads or writes; raise --until".to_owned()));
            }
            Some(history) => return Ok(history),
            None => {}
        }
    }
}

fn report_json(report: &Report, origin: Origin, lang: Lang) -> Json {
    let history = report.history();
    let (name, is_linearizable, violation, undecided) = match report.verdict() {
        Verdict::Linearizable => ("linearizable", Some(true), None, &[][..]),
        Verdict::NotLinearizable(violation) => ("not_linearizable", Some(false), Some(violation), &[][..]),
        Verdict::Undecided(keys) => ("undecided", None, None, &keys[..]),
    };
    let violation = violation.map(|violation| {
        json!({
            "key": value_json(&violation.key),
            "operation": violation.operation.map(|index| operation_json(&history.operations[index], origin)),
            "first": violation.is_first,
            "possible_values": violation.possible_values.iter().map(value_json).collect::<Json>(),
            "exhaustive": violation.is_exhaustive,
        })
    });
    json!({
        "verdict": name,
        "linearizable": is_linearizable,
        "operations": history.operations.len(),
        "ok": history.count(Outcome::Ok),
        "fail": history.count(Outcome::Failed),
        "info": history.count(Outcome::Unknown),
        "keys": report.keys().len(),
        "violation": violation,
        "undecided_keys": undecided.iter().map(value_json).collect::<Json>(),
        "words": report.explanation(lang).join(" "),
    })
}

fn operation_json(operation: &Operation, origin: Origin) -> Json {
    let (function, value) = match &operation.call {
        Call::Read(value) => ("read", value_json(value)),
        Call::Write(value) => ("write", value_json(value)),
        Call::Cas { from, to } => ("cas", json!([value_json(from), value_json(to)])),
        Call::Mismatch(value) => ("mismatch", value_json(value)),
        Call::Append(suffix) => ("append", json!(suffix)),
    };
    let (start, end) = if origin == Origin::File { ("invoke_line", "line") } else { ("invoke_step", "step") };
    json!({
        "process": operation.process,
        "f": function,
        "value": value,
        start: operation.invoked.location,
        end: operation.completed.map(|event| event.location),
    })
}

fn value_json(value: &Value) -> Json {
    match value {
        Value::Nil => Json::Null,
        Value::Integer(number) => json!(number),
        Value::Text(text) | Value::Other(text) => json!(text),
        Value::List(items) => items.iter().map(value_json).collect(),
    }
}
