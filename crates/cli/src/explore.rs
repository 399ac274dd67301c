//! `faultscope explore`: runs a bounded breadth-first search for a shortest counterexample.

use faultscope_framework::analysis::assumptions;
use faultscope_framework::analysis::explore::{ExploredProperty, Explorer, limit_text, seek_scenario_start};
use faultscope_framework::render::export::property_kind_name;
use faultscope_lab::Correctness;
use faultscope_lab::i18n::unknown_name_message;
use faultscope_lab::open_error::OpenError;
use faultscope_lab::search_scenario::SearchScenario;
use faultscope_sim::{
    Bounds, DiskModel, IncompleteReason, Progress, PropertyKind, SearchVerdict, StopCondition, Symmetry,
};
use serde_json::Map;

use crate::arguments::{DisksArg, ExploreArgs, TransitionBudget};
use crate::prelude::*;
use crate::strings;
use crate::{progress, run};

/// The number of states generated between progress updates.
const BATCH_SIZE: u64 = 20_000;

/// Runs the search and prints the results.
pub(crate) fn execute(args: &ExploreArgs, out: &mut dyn Write) -> Result<CliOutcome, CliError> {
    let mut spec = run::resolve_spec(&args.selection)?;
    let scenario = find_scenario(args, &spec);
    if let Some(scenario) = scenario {
        spec = with_scenario(spec, scenario)?;
    }
    if args.at.is_some() {
        (spec.cursor, spec.fingerprint) = (args.at, None);
    }
    let mut session = faultscope_catalogue::open_spec(&spec)?;
    run::print_warnings(&mut session);
    if scenario.is_some() {
        seek_scenario_start(&mut session);
    }
    if let Some(step) = args.at.filter(|&step| step != session.step()) {
        return Err(CliError::Input(format!("--at {step}: the run ends at step {}", session.step())));
    }
    let defaults = scenario.map_or_else(Bounds::default, SearchScenario::bounds);
    let mut explorer = Explorer::new(&session, build_bounds(args, &defaults, &session)?);
    let per_second = search(&mut explorer);
    let results = explorer.results();
    if args.json {
        writeln!(out, "{}", report_json(&session, &explorer, &results, per_second))?;
    } else {
        if scenario.is_some() {
            writeln!(out, "scenario: '{}' {}", start_link(&session), bound_options(explorer.bounds()))?;
        }
        write_report(&session, &explorer, &results, per_second, out)?;
    }
    // An inconclusive, vacuous or truncated search is not a pass.
    let fails = |result: &ExploredProperty| {
        result.is_violated()
            || matches!(result.verdict, SearchVerdict::LimitExceeded | SearchVerdict::Vacuous)
    };
    let has_failed = results.iter().any(|result| result.is_claimed && fails(result));
    let is_truncated = explorer
        .limits()
        .iter()
        .any(|limit| matches!(limit, IncompleteReason::States | IncompleteReason::Memory));
    Ok(if has_failed || is_truncated { CliOutcome::Failed } else { CliOutcome::Passed })
}

/// Returns the variant's scenario, unless the arguments describe a run of their own. Settings alone do so only for a
/// correct variant: a naive one still needs the rest of its scenario to show its flaw.
fn find_scenario(args: &ExploreArgs, spec: &RunSpec) -> Option<&'static SearchScenario> {
    let variant = faultscope_catalogue::lab(&args.selection.lab)?.variant(&spec.variant)?;
    let is_naive = variant.info().correctness != Correctness::Correct;
    variant.search_scenario().filter(|_| args.at.is_none() && (is_naive || spec.settings.is_empty()))
}

/// Returns the run of `scenario`, overridden by the settings of `given`.
fn with_scenario(given: RunSpec, scenario: &SearchScenario) -> Result<RunSpec, CliError> {
    let mut spec = scenario.spec(&given.lab, &given.variant).map_err(OpenError::Syntax)?;
    spec.settings.retain(|(key, _)| given.settings.iter().all(|(other, _)| other != key));
    spec.settings.extend(given.settings);
    Ok(spec)
}

fn build_bounds(args: &ExploreArgs, defaults: &Bounds, session: &Session) -> Result<Bounds, CliError> {
    let budget = |budget: TransitionBudget| match budget {
        TransitionBudget::Unlimited => None,
        TransitionBudget::AtMost(max) => Some(max),
    };
    let crashes = args.crashes.map_or(defaults.crashes, budget);
    if args.max_down.is_some() && crashes == Some(0) {
        return Err(CliError::Input("--max-down has no effect without crashes; add --crashes 1".to_owned()));
    }
    Ok(Bounds {
        crashes,
        max_down: args.max_down.unwrap_or(defaults.max_down),
        drops: budget(args.drops),
        duplicates: budget(args.duplicates),
        pauses: budget(args.pauses),
        timers: args.timers.map_or(defaults.timers, budget),
        commands: args.commands.map_or(defaults.commands, budget),
        depth: args.max_depth,
        messages: args.max_in_flight,
        states: args.max_states,
        bytes: args.max_memory.saturating_mul(1 << 20),
        disks: match args.disks {
            None => defaults.disks,
            Some(DisksArg::Immediate) => DiskModel::Immediate,
            Some(DisksArg::Pending) => DiskModel::Pending,
        },
        stop_condition: if args.all { StopCondition::AllTriggered } else { StopCondition::FirstViolation },
        properties: resolve_properties(args, session)?,
        symmetry: !args.no_symmetry,
    })
}

fn resolve_properties(args: &ExploreArgs, session: &Session) -> Result<Vec<&'static str>, CliError> {
    let known: Vec<&'static str> = session.properties().iter().map(|property| property.id).collect();
    let find = |word: &String| {
        known.iter().copied().find(|id| id == word).ok_or_else(|| {
            let template = strings::UNKNOWN_PROPERTY;
            CliError::Input(unknown_name_message(template, word, &known, Lang::En))
        })
    };
    args.property.iter().map(find).collect()
}

/// Runs the search to completion and returns the states generated per second.
fn search(explorer: &mut Explorer) -> u64 {
    let bar = progress::bar(explorer.bounds().states, "searching");
    loop {
        let progress = explorer.run(BATCH_SIZE);
        bar.set_position(progress.unique);
        if progress.is_done {
            break;
        }
    }
    let seconds = bar.elapsed().as_secs_f64();
    bar.finish_and_clear();
    (explorer.progress().generated as f64 / seconds.max(1e-6)) as u64
}

/// Returns the link to the state from which the search started.
fn start_link(session: &Session) -> String {
    format!("#{}", RunSpec { cursor: Some(session.step()), ..session.spec_without_cursor() })
}

/// Returns the options that select the bounds for which a variant can have its own defaults.
fn bound_options(bounds: &Bounds) -> String {
    let [crashes, timers, commands] = [bounds.crashes, bounds.timers, bounds.commands]
        .map(|budget| budget.map_or_else(|| "any".to_owned(), |max| max.to_string()));
    let disks = if bounds.disks == DiskModel::Pending { "pending" } else { "immediate" };
    format!("--crashes {crashes} --timers {timers} --commands {commands} --disks {disks}")
}

fn write_report(
    session: &Session,
    explorer: &Explorer,
    results: &[ExploredProperty],
    per_second: u64,
    out: &mut dyn Write,
) -> std::io::Result<()> {
    let Progress { generated, unique, depth, .. } = explorer.progress();
    let spec = session.spec_without_cursor();
    let (variant, step) = (format!("{}:{}", spec.lab, spec.variant), session.step());
    writeln!(
        out,
        "{variant} from step {step}: {generated} states, {unique} unique, depth {depth}, {per_second} states per second"
    )?;
    writeln!(out, "{}", explorer.describe_completeness(Lang::En))?;
    writeln!(out, "{}", explorer.describe_symmetry(Lang::En))?;
    if let Some(violated_assumption) =
        assumptions::summarize(&assumptions::violations(session, session.now_us()), Lang::En)
    {
        writeln!(out, "{violated_assumption}")?;
    }
    for result in results {
        let note =
            if result.is_claimed || result.mode == PropertyKind::Sometimes { "" } else { " [not claimed]" };
        writeln!(out, "{}: {}{note}", result.id, explorer.describe_verdict(result, Lang::En))?;
        if let Some(description) = explorer.describe_evidence(result, Lang::En) {
            writeln!(out, "  {description}")?;
        }
        if let Some(counterexample) = &result.run {
            let caveat = if counterexample.is_reproduced {
                ""
            } else {
                " (timing-dependent: replaying this run does not reproduce it)"
            };
            writeln!(out, "  #{}{caveat}", counterexample.spec)?;
        }
    }
    let vacuous =
        results.iter().filter(|result| result.is_claimed && result.verdict == SearchVerdict::Vacuous);
    let vacuous: Vec<&str> = vacuous.map(|result| result.id).collect();
    if !vacuous.is_empty() {
        writeln!(
            out,
            "no state exercised {}; raise a bound or select other properties with --property",
            vacuous.join(", ")
        )?;
    }
    Ok(())
}

fn report_json(
    session: &Session,
    explorer: &Explorer,
    results: &[ExploredProperty],
    per_second: u64,
) -> Value {
    let Progress { generated, unique, expanded, depth, bytes, .. } = explorer.progress();
    let spec = session.spec_without_cursor();
    let limits: Vec<&str> = explorer.limits().iter().map(|limit| limit_text(*limit).get(Lang::En)).collect();
    let permutations = match explorer.symmetry() {
        Symmetry::On { permutations } => permutations,
        Symmetry::Off(_) => 1,
    };
    json!({
        "lab": spec.lab,
        "variant": spec.variant,
        "start": start_link(session),
        "bounds": bound_options(explorer.bounds()),
        "from_step": session.step(),
        "states": generated,
        "unique": unique,
        "expanded": expanded,
        "depth": depth,
        "bytes": bytes,
        "states_per_second": per_second,
        "exhausted": explorer.is_exhausted(),
        "limits": limits,
        "symmetry": explorer.describe_symmetry(Lang::En),
        "renamings": permutations,
        "beyond": assumptions::violations(session, session.now_us()).iter().map(|violated_assumption| violated_assumption.describe(Lang::En)).collect::<Vec<_>>(),
        "properties": results.iter().map(|result| property_json(explorer, result)).collect::<Vec<_>>(),
    })
}

fn property_json(explorer: &Explorer, result: &ExploredProperty) -> Value {
    let mut fields = Map::new();
    fields.insert("property".into(), result.id.into());
    fields.insert("mode".into(), property_kind_name(result.mode).into());
    fields.insert("claimed".into(), result.is_claimed.into());
    fields.insert("verdict".into(), verdict_name(result).into());
    if let SearchVerdict::Triggered { depth, .. } = result.verdict {
        fields.insert("depth".into(), depth.into());
    }
    if let Some(description) = explorer.describe_evidence(result, Lang::En) {
        fields.insert("finding".into(), description.into());
    }
    if let Some(counterexample) = &result.run {
        fields.insert("replayed".into(), counterexample.is_reproduced.into());
        fields.insert("link".into(), format!("#{}", counterexample.spec).into());
    }
    Value::Object(fields)
}

/// Returns the verdict name as in the check subcommand, with "open" for an incomplete search.
fn verdict_name(result: &ExploredProperty) -> &'static str {
    match (&result.verdict, result.mode) {
        (SearchVerdict::Triggered { .. } | SearchVerdict::AlreadyTriggered(_), PropertyKind::Sometimes) => {
            "seen"
        }
        (SearchVerdict::Triggered { .. } | SearchVerdict::AlreadyTriggered(_), _) => "broken",
        (SearchVerdict::Exhausted, PropertyKind::Sometimes) => "unseen",
        (SearchVerdict::Exhausted, _) => "held",
        (SearchVerdict::LimitExceeded, _) => "gave_up",
        (SearchVerdict::Incomplete | SearchVerdict::Vacuous, _) => "open",
        (SearchVerdict::NotChecked, _) => "not judged",
    }
}
