//! `faultscope tool schedule`: judges a schedule as written, plays it in the simulator as the page does, and checks
//! the resulting history.

use std::io::{self, Write};

use faultscope_lab::cli_tool::{Host, Tool, ToolArguments, one_of};
use faultscope_lab::config_builder::build_config;
use faultscope_lab::i18n::excerpt;
use faultscope_lab::prelude::*;
use faultscope_lab::schema::SettingValue;
use faultscope_lab::text_setting;
use faultscope_protocol::isolation::{
    AbortReason, Key, Note, Operation, Response, Schedule, Session, Statement, TxnId,
};

use super::checker::{Edge, Finding, History, Scope, Status};
use super::properties::schedule::{Completion, format_order, judge_as_written, record};
use super::query::{checker_id, describe_error, dirty_writer, engine, session, txn_id};
use super::strings::{self, abort_reason, anomaly, setting};
use super::{Step, VARIANTS, World};

pub(super) const TOOL: Tool = Tool::new::<Arguments>("schedule", strings::PLAYS_A_SCHEDULE);

/// The simulated time allowed for each operation, which is far more than the default settings need.
const OPERATION_US: u64 = 500_000;

#[derive(clap::Args)]
struct Arguments {
    /// Also play the schedule at this isolation level.
    #[arg(long, value_parser = one_of(levels(), |variant| variant.info().id))]
    level: Option<&'static dyn Variant>,
    /// How two-phase locking handles deadlocks: detect (the default), wait-die or wound-wait.
    #[arg(long, value_name = "POLICY", requires = "level")]
    deadlocks: Option<String>,
    /// Output format (default: text).
    #[arg(long, value_enum, requires = "level")]
    format: Option<Format>,
    /// Operations in order, such as 'r1(x) w2(x=11) c2 c1'. They may span several arguments.
    #[arg(required = true)]
    schedule: Vec<String>,
}

#[derive(Clone, Copy, clap::ValueEnum)]
enum Format {
    Text,
    Tsv,
}

impl ToolArguments for Arguments {
    fn run(self, _: &mut dyn Host, out: &mut dyn Write) -> Result<(), ToolError> {
        let schedule: Schedule = self
            .schedule
            .join(" ")
            .parse()
            .map_err(|error| ToolError::Input(describe_error(&error, Lang::En)))?;
        let Some(variant) = self.level else {
            let verdict = as_written(&schedule);
            return Ok(writeln!(out, "{verdict}\nAdd --level LEVEL to see what a database does with it.")?);
        };
        let text = text_setting::intern(schedule.to_string());
        let mut spec =
            format!("isolation:{};r1;s1;schedule={}", variant.info().id, text_setting::encode(text));
        let mut settings = Settings::defaults(&variant.settings());
        settings.set(setting::SCHEDULE.key, SettingValue::FreeText(text));
        if let Some(policy) = &self.deadlocks {
            settings.set(setting::DEADLOCKS.key, parse_policy(policy, &settings)?);
            spec += &format!(";deadlocks={policy}");
        }
        let report = Report::simulate(variant, &settings, schedule);
        match self.format.unwrap_or(Format::Text) {
            Format::Text => Ok(report.write_text(&spec, out)?),
            Format::Tsv => Ok(writeln!(out, "{}\t{}", report.results.join(" "), report.rows.join(" "))?),
        }
    }
}

/// Returns the variants that can play a schedule.
fn levels() -> impl Iterator<Item = &'static dyn Variant> {
    let has_schedule = |variant: &&dyn Variant| {
        variant.settings().iter().any(|offered| offered.key == setting::SCHEDULE.key)
    };
    VARIANTS.iter().copied().filter(has_schedule)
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
                writeln!(out, "  {txn} is aborted: {}", abort_reason(&reason, Lang::En.into()))?;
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
