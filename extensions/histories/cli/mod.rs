//! `faultscope history`: checks a history, from a file or a run, for linearizability or by the rules of its
//! Maelstrom workload.

mod arguments;
mod stored;

use faultscope_history::{
    Assumption, Call, Checker, CompletionStatus, Contents, History, Operation, ReadError, ReadErrorKind,
    Reader, Value, Verdict, check,
};
use faultscope_history_view::{Origin, Report, RunHistory, describe_error};
use faultscope_scene::{SvgOptions, svg};
use serde_json::Value as Json;

pub(super) use self::arguments::HistoryArgs;
use crate::hooks::{ExtensionCommand, Rule};
use crate::prelude::*;
use crate::{input, output, run};

/// The width of the picture, in pixels.
const PICTURE_WIDTH: f64 = 1104.0;
/// The files of a Jepsen test's directory that hold its history, the best first.
const HISTORY_FILES: [&str; 5] =
    ["history.edn", "history.txt", "history.json", "history.jsonl", "jepsen.log"];

impl ExtensionCommand for HistoryArgs {
    fn execute(&self, out: &mut dyn Write) -> Result<CliOutcome, CliError> {
        execute(self, out)
    }

    fn option_rules(&self) -> Vec<Rule> {
        vec![
            (&["variant", "set", "seed", "until"], self.run, "without --run".to_owned()),
            #[cfg(feature = "playground")]
            (&["node"], self.run, "without --run".to_owned()),
            (&["theme"], self.svg.is_some(), "without --svg".to_owned()),
        ]
    }
}

/// Checks the history and prints the verdict.
fn execute(args: &HistoryArgs, out: &mut dyn Write) -> Result<CliOutcome, CliError> {
    if args.run {
        return check_registers(args, simulate(args)?, Origin::Run, out);
    }
    let file = find_file(&args.selection.lab)?;
    match read_file(args, &file)? {
        Contents::Registers(history) => check_registers(args, history, Origin::File, out),
        Contents::Workload(run) => stored::execute(args, &file, run, out),
    }
}

/// Fails if the user gave an option that means nothing for the workload.
fn reject_option(is_given: bool, option: &str, workload: &str) -> Result<(), CliError> {
    if is_given {
        return Err(CliError::Input(format!(
            "{option} does not apply to a history of {workload}; leave it out"
        )));
    }
    Ok(())
}

fn check_registers(
    args: &HistoryArgs,
    history: History,
    origin: Origin,
    out: &mut dyn Write,
) -> Result<CliOutcome, CliError> {
    reject_option(args.consistency_model.is_some(), "--consistency-model", "registers")?;
    reject_option(args.workload.is_some(), "--workload", "registers")?;
    let budget = args.budget.saturating_mul(1_000_000);
    let verdict = check(&history, budget);
    let (mut report, lang) = (Report::new(history, verdict, origin), Lang::from(args.lang));
    let candidates = report.candidate_alternatives();
    let share = budget / candidates.len().max(1) as u64;
    for assumption in candidates {
        let history = assumption.apply(report.history());
        let mut checker = Checker::new(&history, share);
        if std::iter::repeat_with(|| checker.advance_decision()).flatten().next() == Some(true) {
            report.add_alternative(assumption);
        }
    }
    if let Some(path) = &args.svg {
        let options = SvgOptions { language: lang.tag(), ..SvgOptions::default() };
        let picture = svg(&report.captioned_scene(PICTURE_WIDTH, lang), args.theme.into(), &options);
        output::write_file(path, picture.as_bytes())?;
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

fn read_file(args: &HistoryArgs, file: &str) -> Result<Contents, CliError> {
    let text = input::read_file(file)?;
    let mut reader = Reader::new(&text).with_initial(args.initial.as_deref().unwrap_or_default());
    loop {
        if let Some(contents) = reader.advance().map_err(|error| input_error(args, file, &error))? {
            return Ok(contents);
        }
    }
}

fn input_error(args: &HistoryArgs, file: &str, error: &ReadError) -> CliError {
    let has_line =
        !matches!(error.kind, ReadErrorKind::Empty | ReadErrorKind::Results | ReadErrorKind::Initial(_));
    let separator = if has_line { ',' } else { ':' };
    CliError::Input(format!("{file}{separator} {}", describe_error(error, args.lang.into())))
}

/// Returns `name`, or the history in it if it is a directory.
fn find_file(name: &str) -> Result<String, CliError> {
    if name == "-" || !Path::new(name).is_dir() {
        return Ok(name.to_owned());
    }
    HISTORY_FILES.iter().find_map(|file| file_in_directory(name, file)).ok_or_else(|| {
        CliError::Input(format!(
            "{name}: the directory has none of {}; name the directory of one test, such as store/latest",
            HISTORY_FILES.join(", ")
        ))
    })
}

/// Returns the path of the file `name`, or of its compressed form, if `directory` has it.
fn file_in_directory(directory: &str, name: &str) -> Option<String> {
    let paths = [name.to_owned(), format!("{name}.gz")].map(|name| Path::new(directory).join(name));
    paths.iter().find(|path| path.is_file()).map(|path| path.display().to_string())
}

/// Simulates the run and returns the history that its linearizability property checks.
fn simulate(args: &HistoryArgs) -> Result<History, CliError> {
    let mut spec = run::resolve_spec(&args.selection)?;
    spec.seed = args.seed.unwrap_or(spec.seed);
    let mut session = faultscope_catalogue::open_spec(&spec)?;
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
    let other_initial_values = report.alternatives().iter().filter_map(|assumption| match assumption {
        Assumption::Initial(value) => Some(value_json(value)),
        Assumption::NilMatchesAnything => None,
    });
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
        "ok": history.count(CompletionStatus::Ok),
        "fail": history.count(CompletionStatus::Failed),
        "info": history.count(CompletionStatus::Unknown),
        "keys": report.keys().len(),
        "initial": value_json(&history.initial),
        "violation": violation,
        "linearizable_from": other_initial_values.collect::<Json>(),
        "linearizable_without_nil_reads": report.alternatives().contains(&Assumption::NilMatchesAnything),
        "undecided_keys": undecided.iter().map(value_json).collect::<Json>(),
        "explanation": report.explanation(lang).join(" "),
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
        Value::Map(_) | Value::Set(_) => json!(value.to_string()),
        Value::List(items) => items.iter().map(value_json).collect(),
    }
}
