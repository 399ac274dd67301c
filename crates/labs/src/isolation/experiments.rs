//! `faultscope schedule`: plays a schedule in the simulator, as the page does, and checks the resulting history.

use std::io::{self, Write};

use faultscope_framework::lab::cli_tool::{Arguments, ReadFile, Tool, unknown_name_message};
use faultscope_framework::lab::config_builder::build_config;
use faultscope_framework::lab::i18n::excerpt;
use faultscope_framework::lab::prelude::*;
use faultscope_framework::lab::schema::SettingValue;
use faultscope_framework::lab::text_setting;
use faultscope_protocol::isolation::{
    AbortReason, Key, Note, Operation, Response, Schedule, ScheduleError, Session, TxnId,
};

use super::checker::{Edge, Finding, History, Scope, Status, TransactionId};
use super::query::{checker_id, dirty_writer, engine, session, txn_id};
use super::strings::{anomaly, setting};
use super::{Step, VARIANTS, World};

mod strings {
    use faultscope_protocol::isolation::{Expected, Schedule};

    include!(concat!(env!("OUT_DIR"), "/isolation/experiments.rs"));
}

pub(super) const TOOL: Tool = Tool {
    name: "schedule",
    about: strings::PLAYS_A_SCHEDULE,
    usage: "--level LEVEL [--deadlocks detect|wait-die|wound-wait] [--format text|tsv] SCHEDULE",
    run,
};

const OPTIONS: &[&str] = &["--level", "--deadlocks", "--format"];
/// The simulated time allowed for each operation, which is far more than the default settings need.
const OPERATION_US: u64 = 500_000;

/// Describes where a schedule is malformed, and what was expected there.
pub(super) fn describe_error(error: &ScheduleError, lang: Lang) -> String {
    let expected = strings::expected(&error.expected, lang);
    fill!(strings::MALFORMED, lang, position = error.position, expected)
}

fn run(args: &[String], _: &mut ReadFile<'_>, out: &mut dyn Write) -> Result<(), ToolError> {
    let (arguments, text) = parse_arguments(args)?;
    let variant = find_level(arguments.value("--level"))?;
    let schedule: Schedule =
        text.parse().map_err(|error| ToolError::Input(describe_error(&error, Lang::En)))?;
    let text = text_setting::intern(schedule.to_string());
    let mut spec = format!("isolation:{};r1;s1;schedule={}", variant.info().id, text_setting::encode(text));
    let mut settings = Settings::defaults(&variant.settings());
    settings.set(setting::SCHEDULE.key, SettingValue::FreeText(text));
    if let Some(policy) = arguments.value("--deadlocks") {
        settings.set(setting::DEADLOCKS.key, parse_policy(policy, &settings)?);
        spec += &format!(";deadlocks={policy}");
    }
    let report = Report::simulate(variant, &settings, schedule);
    match arguments.value("--format").unwrap_or("text") {
        "text" => Ok(report.write_text(&spec, out)?),
        "tsv" => Ok(writeln!(out, "{}\t{}", report.results.join(" "), report.rows.join(" "))?),
        other => Err(ToolError::Input(unknown_name_message("format", other, &["text", "tsv"]))),
    }
}

/// Separates the options from the schedule, which may span several arguments.
fn parse_arguments(args: &[String]) -> Result<(Arguments, String), ToolError> {
    let mut is_value = false;
    let (options, words): (Vec<_>, Vec<_>) = args.iter().cloned().partition(|arg| {
        std::mem::replace(&mut is_value, OPTIONS.contains(&arg.as_str())) || arg.starts_with('-')
    });
    let arguments = Arguments::parse(&options, OPTIONS, &[])?;
    if words.is_empty() {
        return Err(ToolError::Input("the schedule is missing; try 'r1(x) w2(x=11) c2 c1'".to_owned()));
    }
    Ok((arguments, words.join(" ")))
}

fn find_level(id: Option<&str>) -> Result<&'static dyn Variant, ToolError> {
    let has_schedule = |variant: &&dyn Variant| {
        variant.settings().iter().any(|offered| offered.key == setting::SCHEDULE.key)
    };
    let mut levels = VARIANTS.iter().copied().filter(has_schedule);
    let known: Vec<&str> = levels.clone().map(|variant| variant.info().id).collect();
    let id = id.ok_or_else(|| ToolError::Input(format!("--level is missing; known: {}", known.join(" "))))?;
    levels
        .find(|variant| variant.info().id == id)
        .ok_or_else(|| ToolError::Input(unknown_name_message("level", id, &known)))
}

fn parse_policy(policy: &str, settings: &Settings) -> Result<SettingValue, ToolError> {
    let schema = setting::DEADLOCKS.schema();
    if settings.get(schema.key).is_none() {
        return Err(ToolError::Input("--deadlocks needs --level two-phase-locking".to_owned()));
    }
    schema.parse(policy).ok_or_else(|| {
        ToolError::Input(format!("--deadlocks {}: expected {}", excerpt(policy), schema.expected(Lang::En)))
    })
}

/// The outcome of a schedule.
struct Report {
    schedule: Schedule,
    /// The result of each operation, in written order.
    results: Vec<String>,
    /// The committed rows, such as `x=10`.
    rows: Vec<String>,
    history: History,
    /// The reader, row and writer of each dirty read.
    dirty_reads: Vec<(TxnId, Key, TxnId)>,
    /// Whether a statement waited or failed.
    was_altered: bool,
}

impl Report {
    fn simulate(variant: &dyn Variant, settings: &Settings, schedule: Schedule) -> Self {
        let mut config = build_config(variant, settings, 1, false);
        // An anomaly must not end the run.
        config.properties.clear();
        let mut run = Run::new(config.into(), Vec::new());
        let (mut history, mut position) = (History::default(), 0);
        let (mut dirty_reads, mut was_altered) = (Vec::new(), false);
        run.play_with_observer(schedule.operations.len() as u64 * OPERATION_US, u64::MAX, |_, step| {
            for note in Step::from(step).notes() {
                position += 1;
                record(&mut history, note, position);
                was_altered |= match note {
                    Note::Aborted { reason, .. } => *reason != AbortReason::Rollback,
                    _ => matches!(note, Note::Waiting { .. }),
                };
                if let Note::Read { txn, versions } = note {
                    dirty_reads.extend(
                        versions
                            .iter()
                            .filter_map(|version| Some((*txn, version.key, dirty_writer(*txn, version)?))),
                    );
                }
            }
        });
        let world = World::from(&run.head().world);
        let row = |key| Some(format!("{key}={}", engine(world)?.committed(key).value));
        let results = schedule.operations.iter().map(|operation| result(world, operation)).collect();
        Self {
            schedule,
            results,
            rows: Key::ALL.into_iter().filter_map(row).collect(),
            history,
            dirty_reads,
            was_altered,
        }
    }

    fn write_text(&self, spec: &str, out: &mut dyn Write) -> io::Result<()> {
        for (operation, result) in self.schedule.operations.iter().zip(&self.results) {
            writeln!(out, "{:<11} {result}", operation.statement.notation(operation.session))?;
        }
        writeln!(out, "\nFinal state: {}", self.rows.join(" "))?;
        if self.was_altered {
            writeln!(
                out,
                "The database delayed or aborted a transaction. The verdict is on what it executed."
            )?;
        }
        for (reader, key, writer) in &self.dirty_reads {
            writeln!(out, "Dirty read: {reader} read {key} while {writer}'s update was uncommitted")?;
        }
        writeln!(out, "Committed transactions: {}", self.verdict(Scope::Committed))?;
        if self.history.transactions.iter().any(|transaction| transaction.status == Status::Active) {
            writeln!(out, "If the unfinished ones commit: {}", self.verdict(Scope::Tentative))?;
        }
        writeln!(out, "Replay: faultscope run '{spec}'")
    }

    fn verdict(&self, scope: Scope) -> String {
        let name = |&id: &TransactionId| txn_id(id).to_string();
        let line = |edge: &Edge| {
            let (kind, key) = (edge.kind.abbreviation(), Key::ALL[usize::from(edge.key)]);
            format!("\n  {} → {}  {kind} on {key}", name(&edge.from), name(&edge.to))
        };
        let status = |txn| self.history.get(checker_id(txn)).map(|transaction| transaction.status);
        let is_undecided = self.dirty_reads.iter().any(|&(reader, _, writer)| {
            (status(reader), status(writer)) == (Some(Status::Committed), Some(Status::Active))
        });
        match self.history.graph(scope).verdict() {
            Ok(_) if scope == Scope::Committed && is_undecided => {
                "undecided, as one read a value that may still be rolled back".to_owned()
            }
            Ok(order) if order.is_empty() => "none, which is serializable".to_owned(),
            Ok(order) => {
                format!("serializable, in the order {}", Vec::from_iter(order.iter().map(name)).join(", "))
            }
            Err(Finding { anomaly: found, edges }) => {
                let lines: String = edges.iter().map(line).collect();
                format!("not serializable: {} ({}){lines}", anomaly(&found, Lang::En), found.phenomenon())
            }
        }
    }
}

fn record(history: &mut History, note: &Note, position: u64) {
    match *note {
        Note::Read { txn, ref versions } => {
            for version in versions {
                history.read(checker_id(txn), version.key as u8, version.writer.map(checker_id), position);
            }
        }
        Note::Wrote { txn, version } => history.write(checker_id(txn), version.key as u8, position),
        Note::Committed { txn, .. } => history.commit(checker_id(txn)),
        Note::Aborted { txn, .. } => history.abort(checker_id(txn)),
        _ => {}
    }
}

/// Returns what the operation's session was told, in the notation of `docs/reference/cli.md`.
fn result(world: World<'_>, operation: &Operation) -> String {
    let session = world.node(TxnId::first(operation.session).node()).and_then(session);
    let Some(step) = session.and_then(|session| session.steps.get(usize::from(operation.index))) else {
        return if session.is_some_and(Session::has_ended) { "skip" } else { "unplayed" }.to_owned();
    };
    let outcome = match &step.response {
        None | Some(Response::Waiting) => "blocked",
        Some(Response::Rows(values)) => &Vec::from_iter(values.iter().map(i32::to_string)).join(","),
        Some(Response::Updated | Response::Committed(_)) => "ok",
        Some(Response::Aborted(reason)) => match reason {
            AbortReason::Rollback => "ok",
            AbortReason::ConcurrentUpdate => "fail-ww",
            AbortReason::Dependencies => "fail-rw",
            AbortReason::Deadlock => "deadlock",
            AbortReason::WaitDie => "died",
            AbortReason::WoundWait => "wounded",
            AbortReason::Disconnected | AbortReason::Crash => "disconnected",
        },
    };
    format!("{}{outcome}", if step.has_waited { "wait:" } else { "" })
}
