//! `faultscope check`: checks all properties over many runs with random faults and prints a counterexample
//! for each violated one.

use std::collections::BTreeMap;
use std::sync::Once;

use faultscope_export::property_kind_name;
use faultscope_framework::analysis::assumptions::{self, AssumptionViolation};
use faultscope_framework::analysis::check::{FaultPlan, Trial, TrialResult};
use faultscope_framework::analysis::shrink::ShrunkRun;
use faultscope_framework::analysis::swarm::SwarmResult;
use faultscope_framework::analysis::verdict::{InconclusiveReason, PropertyResult, PropertyVerdict};
use faultscope_framework::run::link;
use faultscope_framework::run::session::with_export_wording;
use faultscope_lab::Correctness;
use faultscope_lab::open_error::OpenError;
use faultscope_lab::units::format_seconds;
use faultscope_sim::PropertyKind;
use rayon::iter::{IntoParallelIterator, ParallelIterator};
use serde_json::Map;

use crate::arguments::{CheckArgs, FaultsArg};
use crate::extensions::RUN_HOOKS;
use crate::prelude::*;
use crate::{progress, run};

/// The results for one property across all runs.
#[derive(Clone)]
struct PropertySummary {
    kind: PropertyKind,
    is_claimed: bool,
    premise_count: u64,
    violated_runs: u64,
    passed_runs: u64,
    inconclusive_runs: u64,
    limit_exceeded_runs: u64,
    /// The number of runs whose verdict may hide a violation: an obligation was still pending, or the monitor
    /// exceeded its work limit.
    undecided_runs: u64,
    /// The number of swarm runs that violate an assumption which the property needs. No other count includes them.
    excused_runs: u64,
    /// The smallest seed that violated the property.
    first_seed: Option<u64>,
    /// The smallest violating runs, sorted by size and then by seed.
    violations: Vec<ViolatingRun>,
}

impl PropertySummary {
    /// Returns whether no run either confirmed or violated the property.
    fn is_untested(&self) -> bool {
        self.kind != PropertyKind::Sometimes
            && self.passed_runs == 0
            && self.violated_runs == 0
            && self.limit_exceeded_runs == 0
    }
}

/// A run that violated a property.
#[derive(Clone)]
struct ViolatingRun {
    trial: Trial,
    /// The number of actions up to a safety violation, or of times that a liveness property held before it stalled.
    size: u64,
    result: PropertyResult,
    trial_result: TrialResult,
}

/// The maximum number of violating runs to shrink per property.
const MAX_SHRINK_CANDIDATES: usize = 3;

/// The number of actions in a fault and its repair.
const SINGLE_FAULT_ACTIONS: usize = 2;

/// The aggregated results of all runs.
#[derive(Clone, Default)]
struct CheckSummary {
    runs: u64,
    steps: u64,
    actions: u64,
    truncated_runs: u64,
    /// The number of swarm runs that violate an assumption.
    outside_runs: u64,
    outcome_counts: [u64; 3],
    /// Keyed by the property's index in the variant and its id.
    properties: BTreeMap<(usize, &'static str), PropertySummary>,
}

/// Checks the one variant that the arguments select.
pub(crate) fn execute(args: &CheckArgs, out: &mut dyn Write) -> Result<CliOutcome, CliError> {
    let spec = run::resolve_spec(&args.selection)?;
    if !spec.actions.is_empty() {
        return Err(CliError::Input(
            "check generates its own faults; remove the run spec's actions or use `faultscope run`"
                .to_owned(),
        ));
    }
    if spec.manual {
        return Err(CliError::Input(
            "check requires automatic scheduling; remove `manual` from the run spec".to_owned(),
        ));
    }
    if spec.seed != RunSpec::new("", "").seed {
        eprintln!("faultscope: ignoring the run spec's seed {}; see --seeds", spec.seed);
    }
    let session = run::open_without_actions(&spec)?;
    for hooks in RUN_HOOKS {
        if let Some(outcome) = hooks.check(args, &session, out)? {
            return Ok(outcome);
        }
    }
    let report = Report::new(args, &spec)?;
    if args.json {
        writeln!(out, "{}", report.to_json(args))?;
    } else {
        report.write(args, out)?;
    }
    Ok(if report.has_passed() { CliOutcome::Passed } else { CliOutcome::Failed })
}

/// The results for one variant.
pub(crate) struct Report {
    spec: RunSpec,
    session: Session,
    totals: CheckSummary,
    is_swarm: bool,
}

impl Report {
    /// Runs the trials. Their violations are shrunk when the report is written.
    pub(crate) fn new(args: &CheckArgs, spec: &RunSpec) -> Result<Self, CliError> {
        let session = run::open_without_actions(spec)?;
        let base_trial = |seed| Trial {
            lab: session.lab(),
            variant: session.variant(),
            settings: session.settings().clone(),
            seed,
            faults: match args.faults {
                FaultsArg::Random => args.nemesis.faults(seed),
                FaultsArg::None => FaultPlan::None,
            },
            until_us: args.until_us(),
        };
        let fixed_keys: Vec<&str> = spec.settings.iter().map(|(key, _)| key.as_str()).collect();
        let trial = |seed| match args.swarm {
            true => base_trial(seed).swarm(&fixed_keys),
            false => base_trial(seed).with_settling_time(),
        };
        let totals = run_trials(args, &trial)?;
        Ok(Self { spec: spec.clone(), session, totals, is_swarm: args.swarm })
    }

    /// Returns whether the check passed.
    pub(crate) fn has_passed(&self) -> bool {
        self.totals.has_passed(self.is_swarm)
    }

    pub(crate) fn to_json(&self, args: &CheckArgs) -> Value {
        report_json(args, &self.spec, &self.session, &self.totals, &shrink_violations(args, &self.totals))
    }

    pub(crate) fn write(&self, args: &CheckArgs, out: &mut dyn Write) -> std::io::Result<()> {
        write_report(args, &self.spec, &self.session, &self.totals, out)
    }
}

fn run_trials(args: &CheckArgs, trial: &(impl Fn(u64) -> Trial + Sync)) -> Result<CheckSummary, OpenError> {
    let bar = progress::bar(args.seeds().end - args.seeds().start, "checking");
    let first_failure = Once::new();
    let add_trial = |mut totals: CheckSummary, seed| {
        let trial = trial(seed);
        let (lab, variant) = (trial.lab, trial.variant);
        if args.swarm {
            totals.add_swarm(trial.evaluate_swarm()?);
        } else if args.nemesis.no_heal {
            // Faults that never heal leave liveness undecided however long the run is.
            totals.add(&trial, trial.evaluate(), &[]);
        } else {
            let (trial, result) = trial.evaluate_until_decided();
            totals.add(&trial, result, &[]);
        }
        // This goes to stderr, because which thread fails first varies, and the report must not.
        if let Some((id, seed)) = totals.first_violation().filter(|_| args.seeds().nth(1).is_some()) {
            let (name, end) = (format!("{}:{}", lab.id, variant.info().id), seed + 1);
            let advice = format!("counting the other failures, or use --seeds {seed}..{end} for this one");
            first_failure
                .call_once(|| bar.suspend(|| eprintln!("{name}: FAILED with seed {seed}: {id}; {advice}")));
        }
        bar.inc(1);
        for hooks in RUN_HOOKS {
            hooks.on_check_progress(variant, &bar);
        }
        Ok(totals)
    };
    let partial = args.seeds().into_par_iter().try_fold(CheckSummary::default, add_trial);
    let totals = partial.try_reduce(CheckSummary::default, |one, other| Ok(one.merge(other)));
    bar.finish_and_clear();
    totals
}

/// The seed and shrunk run for each violated property.
type Counterexamples = BTreeMap<&'static str, (u64, ShrunkRun)>;

/// Shrinks violating runs of each safety property until one needs only a single fault, and keeps the shortest. Only
/// one run of a liveness property is shrunk.
fn shrink_violations(args: &CheckArgs, totals: &CheckSummary) -> Counterexamples {
    let violated: Vec<&PropertySummary> =
        totals.properties.values().filter(|property| !property.violations.is_empty()).collect();
    let bar = progress::bar(violated.len() as u64, "shrinking");
    let shortest = |property: &PropertySummary| {
        let mut candidates = Vec::new();
        for ViolatingRun { trial, result, trial_result, .. } in &property.violations {
            let shrunk = match args.no_shrink {
                true => ShrunkRun::unshrunk(trial_result, result),
                false => trial.shrink(trial_result, result),
            };
            let is_short = shrunk.run.actions.len() <= SINGLE_FAULT_ACTIONS;
            candidates.push((result.id, (trial.seed, shrunk)));
            // Each replay of a liveness violation lasts the whole settling time.
            if is_short || result.mode == PropertyKind::Eventually {
                break;
            }
        }
        bar.inc(1);
        candidates
            .into_iter()
            .min_by_key(|(_, (_, shrunk))| (shrunk.run.actions.len(), shrunk.run.to_string().len()))
    };
    let counterexamples = violated.into_par_iter().filter_map(shortest).collect();
    bar.finish_and_clear();
    counterexamples
}

impl CheckSummary {
    fn claimed(&self) -> impl Iterator<Item = &PropertySummary> {
        self.properties.values().filter(|property| property.is_claimed)
    }

    /// Returns a violated claim, and the smallest seed that violates it.
    fn first_violation(&self) -> Option<(&'static str, u64)> {
        self.properties.iter().find_map(|(&(_, id), it)| Some((id, it.first_seed.filter(|_| it.is_claimed)?)))
    }

    fn has_violation(&self) -> bool {
        self.first_violation().is_some()
    }

    /// Returns whether every claim was exercised, decided in every run and never violated. A swarm draws some
    /// settings under which no run can finish, so it only needs most runs to.
    fn has_passed(&self, is_swarm: bool) -> bool {
        let is_open = |property: &PropertySummary| property.undecided_runs > 0 || property.is_untested();
        let is_complete =
            if is_swarm { 2 * self.truncated_runs < self.runs } else { self.truncated_runs == 0 };
        self.runs > 0 && is_complete && !self.has_violation() && !self.claimed().any(is_open)
    }

    fn add_swarm(&mut self, SwarmResult { trial, mut result, violated }: SwarmResult) {
        if result.hit_step_limit {
            // The run is reported as cut short, and counts only for what it decided.
            for property in result.properties.iter_mut().filter(|property| property.verdict.is_undecided()) {
                property.verdict = PropertyVerdict::Inconclusive(InconclusiveReason::Vacuous);
            }
        }
        self.add(&trial, result, &violated);
    }

    /// Adds a run, without its verdicts on the claims that `violated` excuses.
    fn add(&mut self, trial: &Trial, trial_result: TrialResult, violated: &[AssumptionViolation]) {
        self.outside_runs += u64::from(!violated.is_empty());
        self.runs += 1;
        self.steps += trial_result.steps;
        self.actions += trial_result.actions;
        self.truncated_runs += u64::from(trial_result.hit_step_limit);
        for (totals, count) in self.outcome_counts.iter_mut().zip(trial_result.replies) {
            *totals += count;
        }
        for (index, result) in trial_result.properties.iter().enumerate() {
            let is_excused = result.is_claimed && assumptions::is_excused(violated, result.id);
            let count = |condition: bool| u64::from(condition && !is_excused);
            let is_violated = result.is_violated() && !is_excused;
            let violation = is_violated.then(|| ViolatingRun::new(trial, result, &trial_result));
            let partial = PropertySummary {
                kind: result.mode,
                is_claimed: result.is_claimed,
                premise_count: if is_excused { 0 } else { result.premises },
                violated_runs: u64::from(is_violated),
                passed_runs: count(result.verdict.is_satisfied()),
                inconclusive_runs: count(matches!(result.verdict, PropertyVerdict::Inconclusive(_))),
                limit_exceeded_runs: count(matches!(result.verdict, PropertyVerdict::GaveUp { .. })),
                undecided_runs: count(result.verdict.is_undecided()),
                excused_runs: u64::from(is_excused),
                first_seed: is_violated.then_some(trial.seed),
                violations: violation.into_iter().collect(),
            };
            self.add_property((index, result.id), partial);
        }
    }

    fn add_property(&mut self, key: (usize, &'static str), partial: PropertySummary) {
        // A swarm's settings add and remove properties, so a property's index varies between runs.
        let known = self.properties.keys().copied().find(|known| known.1 == key.1);
        let Some((known, mut totals)) = known.and_then(|known| self.properties.remove_entry(&known)) else {
            self.properties.insert(key, partial);
            return;
        };
        totals.premise_count += partial.premise_count;
        totals.violated_runs += partial.violated_runs;
        totals.passed_runs += partial.passed_runs;
        totals.inconclusive_runs += partial.inconclusive_runs;
        totals.limit_exceeded_runs += partial.limit_exceeded_runs;
        totals.undecided_runs += partial.undecided_runs;
        totals.excused_runs += partial.excused_runs;
        totals.first_seed = totals.first_seed.into_iter().chain(partial.first_seed).min();
        totals.violations.extend(partial.violations);
        totals.violations.sort_by_key(|violation| (violation.size, violation.trial.seed));
        totals.violations.truncate(MAX_SHRINK_CANDIDATES);
        self.properties.insert(known.min(key), totals);
    }

    fn merge(mut self, other: Self) -> Self {
        self.runs += other.runs;
        self.steps += other.steps;
        self.actions += other.actions;
        self.truncated_runs += other.truncated_runs;
        self.outside_runs += other.outside_runs;
        for (totals, count) in self.outcome_counts.iter_mut().zip(other.outcome_counts) {
            *totals += count;
        }
        for (key, partial) in other.properties {
            self.add_property(key, partial);
        }
        self
    }
}

impl ViolatingRun {
    fn new(trial: &Trial, result: &PropertyResult, trial_result: &TrialResult) -> Self {
        let size = match result.mode {
            PropertyKind::Eventually => result.premises,
            _ => trial_result.counterexample(result).actions.len() as u64,
        };
        Self { trial: trial.clone(), size, result: result.clone(), trial_result: trial_result.clone() }
    }
}

/// Returns the verdict's JSON value and its label in the text report.
fn verdict_names(property: &PropertySummary) -> (&'static str, &'static str) {
    if property.violated_runs == 0 && property.limit_exceeded_runs > 0 {
        return ("gave_up", "inconclusive");
    }
    if property.is_untested() || property.violated_runs == 0 && property.undecided_runs > 0 {
        return ("inconclusive", "inconclusive");
    }
    match (property.kind, property.violated_runs, property.passed_runs) {
        (PropertyKind::Eventually, 1.., _) => ("unmet", "not satisfied"),
        (_, 1.., _) => ("violated", "violated"),
        (PropertyKind::Always, ..) => ("held", "held"),
        (PropertyKind::Eventually, ..) => ("met", "satisfied"),
        (PropertyKind::Sometimes, _, 1..) => ("seen", "observed"),
        (PropertyKind::Sometimes, ..) => ("unseen", "not observed"),
    }
}

fn report_json(
    args: &CheckArgs,
    spec: &RunSpec,
    session: &Session,
    totals: &CheckSummary,
    counterexamples: &Counterexamples,
) -> Value {
    let lab = session.lab();
    let beyond = assumptions::violations(session, u64::MAX);
    let properties: Vec<Value> = totals
        .properties
        .iter()
        .map(|((_, id), property)| {
            let mut fields = Map::new();
            fields.insert("property".into(), (*id).into());
            fields.insert("mode".into(), property_kind_name(property.kind).into());
            fields.insert("claimed".into(), property.is_claimed.into());
            fields.insert("verdict".into(), verdict_names(property).0.into());
            fields.insert("premises".into(), property.premise_count.into());
            fields.insert("violated_runs".into(), property.violated_runs.into());
            fields.insert("passed_runs".into(), property.passed_runs.into());
            fields.insert("inconclusive_runs".into(), property.inconclusive_runs.into());
            fields.insert("limit_exceeded_runs".into(), property.limit_exceeded_runs.into());
            fields.insert("undecided_runs".into(), property.undecided_runs.into());
            fields.insert("excused_runs".into(), property.excused_runs.into());
            fields.insert(
                "excused".into(),
                (property.is_claimed && assumptions::is_excused(&beyond, id)).into(),
            );
            if let Some(seed) = property.first_seed {
                fields.insert("first_seed".into(), seed.into());
            }
            if let Some((seed, shrunk)) = counterexamples.get(id) {
                fields.insert("counterexample".into(), counterexample_json(lab, *seed, id, shrunk));
            }
            Value::Object(fields)
        })
        .collect();
    json!({
        "lab": spec.lab,
        "variant": spec.variant,
        "seeds": [args.seeds().start, args.seeds().end],
        "faults": faults_name(args.faults),
        "fault_rate_per_thousand_s": args.nemesis.fault_rate,
        "fault_budget": args.nemesis.fault_budget,
        "heals": !args.nemesis.no_heal,
        "until_us": args.until_us(),
        "swarm": args.swarm,
        "passed": totals.has_passed(args.swarm),
        "runs": totals.runs,
        "runs_outside_assumptions": totals.outside_runs,
        "steps": totals.steps,
        "fault_actions": totals.actions,
        "truncated_runs": totals.truncated_runs,
        "outcomes": {"ok": totals.outcome_counts[0], "fail": totals.outcome_counts[1], "info": totals.outcome_counts[2]},
        "assumption_violations": beyond.iter().map(|violated_assumption| violated_assumption.describe(Lang::En)).collect::<Vec<_>>(),
        "properties": properties,
    })
}

fn counterexample_json(lab: &'static Lab, seed: u64, id: &str, shrunk: &ShrunkRun) -> Value {
    let mut fields = Map::new();
    fields.insert("seed".into(), seed.into());
    if let Some(step) = shrunk.run.cursor {
        fields.insert("step".into(), step.into());
    }
    if let PropertyVerdict::Violated { evidence, at_us, .. } = &shrunk.verdict {
        fields.insert("at_us".into(), (*at_us).into());
        let text =
            with_export_wording(lab, &shrunk.run, Lang::En, |it| lab.describe_evidence(id, evidence, it));
        fields.insert("evidence".into(), text.into());
    }
    if let Some(reason) = with_export_wording(lab, &shrunk.run, Lang::En, |it| shrunk.reason(it)) {
        fields.insert("reason".into(), reason.into());
    }
    fields.insert("actions".into(), shrunk.run.actions.len().into());
    fields.insert("replays".into(), shrunk.replays.into());
    fields.insert("minimal".into(), shrunk.is_minimal.into());
    fields.insert("link".into(), format!("#{}", link::encode_link(&shrunk.run)).into());
    Value::Object(fields)
}

const fn faults_name(faults: FaultsArg) -> &'static str {
    match faults {
        FaultsArg::Random => "random",
        FaultsArg::None => "none",
    }
}

fn write_report(
    args: &CheckArgs,
    spec: &RunSpec,
    session: &Session,
    totals: &CheckSummary,
    out: &mut dyn Write,
) -> std::io::Result<()> {
    let lab = session.lab();
    let faults = faults_name(args.faults);
    let until = format_seconds(args.until_us());
    let result = match totals.has_violation() {
        true => "FAILED",
        false if totals.has_passed(args.swarm) => "PASSED",
        false => "INCONCLUSIVE",
    };
    let (id, runs) = (&spec.variant, totals.runs);
    writeln!(out, "{}:{id}: {result}: {runs} runs of at least {until}, faults: {faults}", spec.lab)?;
    if args.swarm {
        writeln!(
            out,
            "swarm: {} runs violated an assumption, which excused only the properties that need it",
            totals.outside_runs
        )?;
    }
    let [ok, fail, info] = totals.outcome_counts;
    writeln!(
        out,
        "{} steps, {} fault actions, command outcomes: {ok} ok, {fail} fail, {info} info",
        totals.steps, totals.actions
    )?;
    if totals.truncated_runs > 0 && args.swarm {
        writeln!(
            out,
            "{} runs were cut short at the step limit, and count only for what they decided",
            totals.truncated_runs
        )?;
    } else if totals.truncated_runs > 0 {
        writeln!(
            out,
            "{} runs reached the step limit, so their results are incomplete; lower --until",
            totals.truncated_runs
        )?;
    }
    let beyond = assumptions::violations(session, u64::MAX);
    if let Some(violated_assumption) = assumptions::summarize(&beyond, Lang::En) {
        writeln!(out, "{violated_assumption}")?;
    }
    out.flush()?;
    let counterexamples = shrink_violations(args, totals);
    for ((_, id), property) in &totals.properties {
        let note = match property.excused_runs {
            _ if !property.is_claimed => " [not claimed]".to_owned(),
            0 if assumptions::is_excused(&beyond, id) => " [needs the violated assumption]".to_owned(),
            0 => String::new(),
            runs => format!(" [excused in {runs} runs]"),
        };
        let verdict = verdict_names(property).1;
        match (property.first_seed, counterexamples.get(id)) {
            (Some(first), Some((seed, shrunk))) => {
                writeln!(
                    out,
                    "{id}: {verdict} in {} runs, first with seed {first}{note}",
                    property.violated_runs
                )?;
                write_counterexample(lab, *seed, id, shrunk, out)?;
            }
            _ => writeln!(out, "{id}: {verdict} (premise held {} times){note}", property.premise_count)?,
        }
        if property.limit_exceeded_runs > 0 {
            writeln!(
                out,
                "  inconclusive in {} runs: the checker exceeded its work limit",
                property.limit_exceeded_runs
            )?;
        }
        let pending_runs = property.undecided_runs - property.limit_exceeded_runs;
        if pending_runs > 0 {
            writeln!(out, "  inconclusive in {pending_runs} runs: still pending while a fault was active")?;
        }
    }
    if let Correctness::Naive { broken_by, .. } = session.variant().info().correctness
        && !totals.has_violation()
    {
        writeln!(
            out,
            "this variant is known to be flawed, although these runs missed the flaw:\n  #{broken_by}"
        )?;
    }
    let claimed = totals.properties.iter().filter(|(_, property)| {
        property.is_claimed && property.is_untested() && property.excused_runs < runs
    });
    let untested: Vec<&str> = claimed.map(|((_, id), _)| *id).collect();
    if !untested.is_empty() {
        writeln!(out, "no run exercised {}; raise --until or check more --seeds", untested.join(", "))?;
    }
    Ok(())
}

fn write_counterexample(
    lab: &'static Lab,
    seed: u64,
    id: &str,
    shrunk: &ShrunkRun,
    out: &mut dyn Write,
) -> std::io::Result<()> {
    let message = with_export_wording(lab, &shrunk.run, Lang::En, |wording| match &shrunk.verdict {
        PropertyVerdict::Violated { evidence, .. } => Some(lab.describe_evidence(id, evidence, wording)),
        _ => shrunk.reason(wording),
    });
    if let Some(message) = message {
        writeln!(out, "  {message}")?;
    }
    let minimal = if shrunk.is_minimal { "all necessary" } else { "possibly not minimal" };
    let (actions, replays) = (shrunk.run.actions.len(), shrunk.replays);
    writeln!(out, "  seed {seed}, {actions} actions, {minimal} ({replays} replays):")?;
    writeln!(out, "  #{}", shrunk.run)
}
