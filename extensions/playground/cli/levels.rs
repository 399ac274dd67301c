//! Checks a user's program, one fault level at a time.

use std::ops::Range;

use faultscope_framework::analysis::shrink::ShrunkRun;
use faultscope_framework::run::link;
use faultscope_lab::operation_cost::OperationCost;
use faultscope_lab::{code_setting, linearizability};
use faultscope_practice::text::Localize;
use faultscope_program_check::{
    CheckPlan, DEFAULT_DURATION_US, FailureReport, FaultLevel, LevelTotals, Measurement, Remark, Shrinking,
    Situations, Violation, trials,
};
use rayon::iter::{IntoParallelIterator, ParallelIterator};

use super::engine_advice;
use crate::arguments::{CheckArgs, FaultsArg};
use crate::prelude::*;
use crate::progress;

/// The number of seeds that run in parallel before looking for a violation. It is fixed so that the output does not
/// depend on the number of processors.
const BATCH_SEEDS: u64 = 8;
/// The number of steps between two updates of a progress bar.
const PROGRESS_STEPS: u64 = 500;

/// The result of one fault level.
pub(crate) struct LevelReport {
    level: FaultLevel,
    totals: LevelTotals,
    situations: Situations,
    /// The violation of the lowest failing seed, and the shortest known run that shows it.
    failure: Option<(Violation, ShrunkRun)>,
    /// The first violation of each rule that goes beyond the challenge.
    remarks: Vec<Remark>,
}

impl LevelReport {
    /// Runs the seeds until one violates a property.
    pub(crate) fn new(session: &Session, level: FaultLevel, seeds: Range<u64>, until_us: u64) -> Self {
        let trial = trials(session, until_us);
        let mut report = Self {
            level,
            totals: LevelTotals::default(),
            situations: Situations::default(),
            failure: None,
            remarks: Vec::new(),
        };
        let bar = progress::bar(seeds.end - seeds.start, level.id());
        let batches = seeds.clone().step_by(BATCH_SEEDS as usize).flat_map(|first| {
            let batch = first..first.saturating_add(BATCH_SEEDS).min(seeds.end);
            batch.into_par_iter().map(|seed| level.check(trial(level, seed))).collect::<Vec<_>>()
        });
        for run in batches {
            bar.inc(1);
            engine_advice::give_if_slow(session.variant(), &bar);
            report.totals.add(&run);
            report.situations.merge(run.situations);
            for remark in run.remarks {
                if report.remarks.iter().all(|known| known.property_id() != remark.property_id()) {
                    report.remarks.push(remark);
                }
            }
            if let Some(violation) = run.violation {
                let found = violation.unshrunk();
                report.failure = Some((violation, found));
                break;
            }
        }
        bar.finish_and_clear();
        report
    }

    /// Shrinks the failing run, if there is one.
    fn shrink(&mut self, session: &Session, is_thorough: bool) {
        let Some((violation, shrunk)) = &mut self.failure else { return };
        let (mut shrinking, bar) =
            (Shrinking::new(violation, session.settings()), progress::bar(100, "shrinking"));
        if is_thorough {
            shrinking = shrinking.thorough();
        }
        while shrinking.advance() {
            bar.set_message(format!(
                "shrinking, {} actions left (--no-shrink skips this)",
                shrinking.best().run.actions.len()
            ));
            bar.set_position(shrinking.percent());
        }
        bar.finish_and_clear();
        shrunk.clone_from(shrinking.best());
    }

    /// Returns whether every run was decided without a violation, and some operation succeeded.
    pub(crate) fn has_passed(&self) -> bool {
        self.failure.is_none() && self.totals.inconclusive_reason().is_none()
    }

    /// Describes why the program did not pass this level.
    pub(crate) fn reason(&self, session: &Session, lang: Lang) -> String {
        match &self.failure {
            Some((violation, shrunk)) => {
                FailureReport::new(session.lab(), violation.property_id(), shrunk, lang).message
            }
            None => self.totals.inconclusive_reason().unwrap_or_default().localize(lang),
        }
    }

    fn to_json(&self, session: &Session) -> Value {
        let OperationCost { operations, successes, messages, max_latency_us, .. } = self.totals.cost;
        let failure = self.failure.as_ref().map(|(violation, shrunk)| {
            let id = violation.property_id();
            let report = FailureReport::new(session.lab(), id, shrunk, Lang::En);
            json!({
                "property": id,
                "message": report.message,
                "steps": report.steps_json(),
                "seed": shrunk.run.seed,
                "actions": shrunk.run.actions.len(),
                "minimal": shrunk.is_minimal,
                "link": format!("#{}", link::encode_link(&shrunk.run)),
            })
        });
        let remarks = self.remarks.iter().map(|remark| {
            let link = format!("#{}", link::encode_link(&remark.run));
            json!({"property": remark.property_id(), "message": remark.describe(Lang::En), "link": link})
        });
        json!({
            "level": self.level.id(),
            "required": plan(session).is_required(self.level),
            "passed": self.has_passed(),
            "runs": self.totals.runs,
            "undecided_runs": self.totals.undecided_runs,
            "operations": operations,
            "successes": successes,
            "server_messages": messages,
            "mean_latency_us": self.totals.cost.mean_latency_us(),
            "max_latency_us": max_latency_us,
            "failure": failure,
            "beyond_challenge": remarks.collect::<Value>(),
        })
    }

    /// Returns the line that says whether the level has passed. Shrinking does not change it.
    fn verdict(&self, session: &Session) -> String {
        let (id, runs) = (plan(session).annotate(self.level.id(), self.level, Lang::En), self.totals.runs);
        if let Some((violation, shrunk)) = &self.failure {
            return format!("{id}: FAILED with seed {}: {}", shrunk.run.seed, violation.property_id());
        }
        match self.totals.cost.describe(Lang::En).filter(|_| self.has_passed()) {
            Some([messages, latency]) => format!("{id}: passed {runs} runs; {messages}; {latency}"),
            None => format!("{id}: inconclusive: {}", self.reason(session, Lang::En)),
        }
    }

    fn write_failure(
        &self,
        session: &Session,
        file: Option<&str>,
        out: &mut dyn Write,
    ) -> std::io::Result<()> {
        let Some((violation, shrunk)) = &self.failure else { return Ok(()) };
        let property = violation.property_id();
        let (run, report) = (&shrunk.run, FailureReport::new(session.lab(), property, shrunk, Lang::En));
        writeln!(out, "  {}", report.message)?;
        for step in &report.steps {
            writeln!(out, "  step {}: {}", step.number, step.label())?;
        }
        if let Some(file) = file {
            let mut short = run.clone();
            short.settings.retain(|(key, _)| key != code_setting::KEY);
            writeln!(out, "  replay: faultscope run '{short}' --node {file}")?;
            if code_setting::binary_of(run).is_some() {
                writeln!(out, "  messages and standard error: add --format events, whose ids count from n1")?;
            }
            if property == linearizability::STRINGS.id {
                writeln!(out, "  explain: faultscope history --run '{short}' --node {file}")?;
            }
        }
        writeln!(out, "  #{}", link::encode_link(run))
    }
}

/// Prints the first violation of each rule that goes beyond the challenge.
fn write_remarks(reports: &[LevelReport], out: &mut dyn Write) -> std::io::Result<()> {
    let mut printed = Vec::new();
    for remark in reports.iter().flat_map(|report| &report.remarks) {
        let (id, link) = (remark.property_id(), link::encode_link(&remark.run));
        if !printed.contains(&id) {
            writeln!(out, "note: {id}\n  {}\n  #{link}", remark.describe(Lang::En))?;
            printed.push(id);
        }
    }
    Ok(())
}

pub(crate) fn plan(session: &Session) -> CheckPlan {
    CheckPlan::new(session.variant(), session.settings())
}

/// Returns the levels that `check` should run, or `None` if it should use its ordinary random faults.
pub(crate) fn requested_levels(
    args: &CheckArgs,
    session: &Session,
) -> Result<Option<Vec<FaultLevel>>, CliError> {
    let nemesis = &args.nemesis;
    let is_customized =
        args.swarm || nemesis.no_heal || nemesis.fault_rate.or(nemesis.fault_budget).is_some();
    Ok(match (session.variant().coding_task(), &args.extensions.playground.level[..]) {
        (None, [_, ..]) => {
            return Err(CliError::Input("--level has no effect outside the playground".to_owned()));
        }
        (None, []) => None,
        (Some(_), _) if is_customized => None,
        (Some(_), _) if args.faults == FaultsArg::None => Some(vec![FaultLevel::None]),
        (Some(_), []) => Some(plan(session).levels.to_vec()),
        (Some(_), levels) => Some(levels.to_vec()),
    })
}

/// Checks the session's program at each level, and prints the results.
pub(crate) fn check(
    args: &CheckArgs,
    session: &Session,
    levels: &[FaultLevel],
    out: &mut dyn Write,
) -> Result<CliOutcome, CliError> {
    let plan = plan(session);
    let (seeds, until_us) =
        (args.seeds.clone().unwrap_or(0..plan.seeds), args.until.unwrap_or(DEFAULT_DURATION_US));
    let (lab, variant) = (session.lab().id, session.variant().info().id);
    let mut reports = Vec::new();
    for &level in levels {
        let mut report = LevelReport::new(session, level, seeds.clone(), until_us);
        if !args.json {
            writeln!(out, "{}", report.verdict(session))?;
            out.flush()?;
        } else if report.failure.is_some() && !args.no_shrink {
            // The JSON is one object, which has to wait for the shrunk run.
            eprintln!("faultscope: {}", report.verdict(session));
        }
        if !args.no_shrink {
            // A harder level usually fails for the same reason.
            report.shrink(session, reports.iter().all(LevelReport::has_passed));
        }
        if !args.json {
            report.write_failure(session, args.selection.extensions.playground.node.as_deref(), out)?;
            out.flush()?;
        }
        reports.push(report);
    }
    let passed: Vec<FaultLevel> = reports.iter().filter(|it| it.has_passed()).map(|it| it.level).collect();
    // A level beyond the challenge counts only if it was asked for.
    let counts =
        |level: &&FaultLevel| plan.is_required(**level) || args.extensions.playground.level.contains(level);
    let has_passed = levels.iter().filter(counts).all(|level| passed.contains(level));
    let (mut runs, mut situations) = (0, Situations::default());
    for report in reports.iter().filter(|it| it.has_passed()) {
        runs += report.totals.runs;
        situations.merge(report.situations);
    }
    let coverage = has_passed.then(|| plan.describe_coverage(&passed, runs, situations, Lang::En));
    let longer = has_passed.then(|| plan.seeds_after(&seeds));
    if args.json {
        let levels: Vec<Value> = reports.iter().map(|report| report.to_json(session)).collect();
        let json = json!({
            "lab": lab,
            "variant": variant,
            "seeds": [seeds.start, seeds.end],
            "passed": has_passed,
            "levels": levels,
            "coverage": coverage,
            "missing_situations": has_passed.then(|| situations.missing().into_iter().map(|(id, _)| id).collect::<Value>()),
            "next_seeds": longer.map(|seeds| [seeds.start, seeds.end]),
        });
        writeln!(out, "{json}")?;
    } else {
        write_remarks(&reports, out)?;
        writeln!(out, "{lab}:{variant}: passed {} of {} levels", passed.len(), reports.len())?;
        let is_solved = plan.levels_through(plan.last_required).iter().all(|level| passed.contains(level));
        let verdict = plan.describe_pass(Lang::En).filter(|_| is_solved);
        for sentence in verdict.iter().chain(coverage.iter().flatten()) {
            writeln!(out, "{sentence}")?;
        }
        if let Some(Range { start, end }) = longer {
            writeln!(out, "To search for longer, use --seeds {start}..{end}.")?;
        }
        if is_solved && session.variant().coding_task().is_some_and(|task| task.efficiency.is_some()) {
            writeln!(out, "Add --efficiency to compare messages per operation and latency with the goals.")?;
        }
    }
    Ok(if has_passed { CliOutcome::Passed } else { CliOutcome::Failed })
}

/// Measures the efficiency of the session's program, and prints it beside the goals.
pub(crate) fn measure(
    args: &CheckArgs,
    session: &Session,
    out: &mut dyn Write,
) -> Result<CliOutcome, CliError> {
    let no_goals =
        || CliError::Input("--efficiency applies only to playground --variant broadcast".to_owned());
    let mut measurement = Measurement::new(session).ok_or_else(no_goals)?;
    let settings = session.spec_without_cursor().settings;
    if let Some((key, _)) = settings.iter().find(|(key, _)| key != code_setting::KEY) {
        return Err(CliError::Input(format!(
            "--efficiency sets the conditions of the goals itself; remove the setting {key}"
        )));
    }
    let bar = progress::bar(100, "efficiency");
    while !measurement.advance(PROGRESS_STEPS) {
        bar.set_position(measurement.percent());
        engine_advice::give_if_slow(session.variant(), &bar);
    }
    bar.finish_and_clear();
    let report = measurement.report();
    let link = format!("#{}", link::encode_link(&report.run));
    if args.json {
        let mut json = report.to_json();
        json["link"] = link.into();
        writeln!(out, "{json}")?;
    } else {
        writeln!(out, "{}\n{link}", report.describe(Lang::En).join("\n"))?;
    }
    Ok(if report.has_passed() { CliOutcome::Passed } else { CliOutcome::Failed })
}
