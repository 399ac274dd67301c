//! `faultscope schedule`: judges a schedule as written, plays it in the simulator as the page does, and checks the
//! resulting history.

use std::io::{self, Write};

use faultscope_lab::cli_tool::{Arguments, Host, Tool, unknown_name_message};
use faultscope_lab::config_builder::build_config;
use faultscope_lab::i18n::excerpt;
use faultscope_lab::prelude::*;
use faultscope_lab::schema::SettingValue;
use faultscope_lab::text_setting;
use faultscope_protocol::isolation::{
    AbortReason, Key, Note, Operation, Response, Schedule, ScheduleError, Session, Statement, TxnId,
};

use super::checker::{Edge, Finding, History, Scope, Status};
use super::properties::schedule::{Completion, format_order, judge_as_written, record};
use super::query::{checker_id, dirty_writer, engine, session, txn_id};
use super::strings::{abort_reason, anomaly, setting};
use super::{Step, VARIANTS, World};

mod strings {
    use faultscope_protocol::isolation::{Expected, Key, Schedule};

    include!(concat!(env!("OUT_DIR"), "/experiments.rs"));
}

pub(super) const TOOL: Tool = Tool {
    name: "schedule",
    about: strings::PLAYS_A_SCHEDULE,
    usage: "[--level LEVEL] [--deadlocks detect|wait-die|wound-wait] [--format text|tsv] SCHEDULE",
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

fn run(args: &[String], _: &mut dyn Host, out: &mut dyn Write) -> Result<(), ToolError> {
    let (arguments, text) = parse_arguments(args)?;
    let schedule: Schedule =
        text.parse().map_err(|error| ToolError::Input(describe_error(&error, Lang::En)))?;
    if OPTIONS.iter().all(|option| arguments.value(option).is_none()) {
        return Ok(writeln!(
            out,
            "{}\nAdd --level LEVEL to see what a database does with it.",
            as_written(&schedule)
        )?);
    }
    let variant = find_level(arguments.value("--level"))?;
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

/// Says whether the schedule is conflict-serializable as written, with a serial order or the conflicts of a cycle.
fn as_written(schedule: &Schedule) -> String {
    let operation = |step: u64| {
        let Operation { session, statement, .. } = &schedule.operations[step as usize - 1];
        statement.notation(*session)
    };
    let line = |edge: &Edge| {
        let (from, to) = (txn_id(edge.from), txn_id(edge.to));
        format!("\n  {from} → {to}  {} precedes {}", operation(edge.from_step), operation(edge.to_step))
    };
    let verdict = match judge_as_written(schedule) {
        Ok(order) if order.is_empty() => "conflict-serializable, as every transaction aborts".to_owned(),
        Ok(order) => format!("conflict-serializable, in the order {}", format_order(&order)),
        Err(cycle) => format!(
            "not conflict-serializable, because of a cycle{}",
            String::from_iter(cycle.iter().map(line))
        ),
    };
    let has_abort = schedule.operations.iter().any(|operation| operation.statement == Statement::Abort);
    format!("As written{}: {verdict}", if has_abort { ", without those that abort" } else { "" })
}

/// The outcome of a schedule.
struct Report {
    schedule: Schedule,
    /// The result of each operation, in written order.
    results: Vec<String>,
    /// The committed rows, such as `x=10`.
    rows: Vec<String>,
    history: History,
    /// The number of steps in `history`.
    steps: u64,
    completion: Option<Completion>,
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
        let (mut history, mut steps) = (History::default(), 0);
        let (mut dirty_reads, mut was_altered) = (Vec::new(), false);
        run.play_with_observer(schedule.operations.len() as u64 * OPERATION_US, u64::MAX, |_, step| {
            for note in Step::from(step).notes() {
                record(&mut history, note, &mut steps);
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
        let rows = schedule.keys().iter().copied().filter_map(row).collect();
        Self {
            schedule,
            results,
            rows,
            history,
            steps,
            completion: Completion::new(world),
            dirty_reads,
            was_altered,
        }
    }

    fn write_text(&self, spec: &str, out: &mut dyn Write) -> io::Result<()> {
        for (operation, result) in self.schedule.operations.iter().zip(&self.results) {
            writeln!(out, "{:<11} {result}", operation.statement.notation(operation.session))?;
        }
        writeln!(out, "\n{}", as_written(&self.schedule))?;
        writeln!(out, "\nFinal state: {}", self.rows.join(" "))?;
        if self.was_altered {
            writeln!(
                out,
                "The database delayed or aborted a transaction. The verdict below is on what it executed."
            )?;
        }
        for (reader, key, writer) in &self.dirty_reads {
            writeln!(out, "Dirty read: {reader} read {key} while {writer}'s update was uncommitted")?;
        }
        writeln!(out, "Committed transactions: {}", self.verdict(&self.history))?;
        if let Some(completion) = &self.completion {
            let mut history = self.history.clone();
            completion.extend_history(&mut history, self.steps);
            writeln!(out, "If the unfinished ones try to commit: {}", self.verdict(&history))?;
            for (txn, reason) in completion.failures() {
                writeln!(out, "  {txn} is aborted: {}", abort_reason(&reason, Lang::En))?;
            }
            for txn in &completion.blocked {
                writeln!(out, "  {txn} waits for ever because of a deadlock")?;
            }
        }
        writeln!(out, "Replay: faultscope run '{spec}'")
    }

    /// Judges the committed transactions of `history`.
    fn verdict(&self, history: &History) -> String {
        let line = |edge: &Edge| {
            let (kind, key) = (edge.kind.abbreviation(), self.schedule.keys()[usize::from(edge.key)]);
            format!("\n  {} → {}  {kind} on {key}", txn_id(edge.from), txn_id(edge.to))
        };
        let status = |txn| history.get(checker_id(txn)).map(|transaction| transaction.status);
        let is_undecided = self.dirty_reads.iter().any(|&(reader, _, writer)| {
            (status(reader), status(writer)) == (Some(Status::Committed), Some(Status::Active))
        });
        match history.graph(Scope::Committed).verdict() {
            Ok(_) if is_undecided => {
                "undecided, as one read a value that may still be rolled back".to_owned()
            }
            Ok(order) if order.is_empty() => "none has committed".to_owned(),
            Ok(order) => format!("serializable, in the order {}", format_order(&order)),
            Err(Finding { anomaly: found, edges }) => {
                let lines: String = edges.iter().map(line).collect();
                format!("not serializable: {} ({}){lines}", anomaly(&found, Lang::En), found.phenomenon())
            }
        }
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
