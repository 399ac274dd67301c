//! `faultscope explore`: runs a bounded breadth-first search for a shortest counterexample.

use faultscope_export::property_kind_name;
use faultscope_framework::analysis::assumptions;
use faultscope_framework::analysis::counterexample::{known_violation, run_before_violation};
use faultscope_framework::analysis::explore::{
    Conclusion, ExploredProperty, Explorer, Gap, limit_text, seek_scenario_start,
};
use faultscope_lab::Correctness;
use faultscope_lab::i18n::unknown_name_message;
use faultscope_lab::open_error::OpenError;
use faultscope_lab::search_scenario::SearchScenario;
use faultscope_lesson::lesson::counterexample_lessons::objection;
use faultscope_sim::{
    Bounds, DiskModel, IncompleteReason, Progress, PropertyKind, SearchVerdict, StopCondition, Symmetry,
};
use serde_json::Map;

use crate::arguments::{DisksArg, ExploreArgs, TransitionBudget};
use crate::prelude::*;
use crate::{progress, run, strings};

/// The number of states generated between progress updates.
const BATCH_SIZE: u64 = 20_000;

/// The crashes, drops, timers and commands with which a naive variant without a scenario is searched, in turn.
const TRIAL_BUDGETS: [[u32; 4]; 7] =
    [[0, 0, 2, 1], [0, 0, 0, 2], [0, 0, 2, 2], [1, 0, 0, 2], [0, 0, 4, 3], [1, 1, 2, 2], [1, 0, 6, 1]];
/// The number of states that each of those searches may generate.
const TRIAL_STATES: u64 = 50_000;

/// The state from which a search starts, and its bounds.
struct Start {
    session: Session,
    bounds: Bounds,
    origin: Origin,
}

/// The source of a [`Start`].
#[derive(Clone, Copy)]
enum Origin {
    Arguments,
    Scenario,
    Counterexample,
}

/// A finished search.
struct Report {
    session: Session,
    origin: Origin,
    explorer: Explorer,
    results: Vec<ExploredProperty>,
    conclusion: Conclusion,
    per_second: u64,
}

/// Runs the search and prints the results.
pub(crate) fn execute(args: &ExploreArgs, out: &mut dyn Write) -> Result<CliOutcome, CliError> {
    let Start { session, bounds, origin } = choose_start(args)?;
    let mut explorer = Explorer::new(&session, bounds);
    let per_second = search(&mut explorer);
    let results = explorer.results();
    let conclusion = explorer.conclude(&results);
    let report = Report { session, origin, explorer, results, conclusion, per_second };
    if args.json {
        writeln!(out, "{}", report_json(&report))?;
    } else {
        write_report(&report, out)?;
    }
    Ok(match report.conclusion {
        Conclusion::Passed => CliOutcome::Passed,
        Conclusion::Violated { .. } => CliOutcome::Failed,
        Conclusion::Inconclusive(_) => CliOutcome::Undecided,
    })
}

fn choose_start(args: &ExploreArgs) -> Result<Start, CliError> {
    let mut spec = run::resolve_spec(&args.selection)?;
    let scenario = find_scenario(args, &spec);
    if let Some(scenario) = scenario {
        spec = with_scenario(spec, scenario)?;
    }
    if args.at.is_some() {
        spec.cursor = args.at;
        spec.fingerprint = None;
    }
    let mut session = faultscope_catalogue::open_spec(&spec)?;
    run::print_warnings(&mut session);
    if spec.cursor.is_none() {
        seek_scenario_start(&mut session);
    }
    run::warn_of_ignored_actions(&session, session.step());
    if let Some(step) = args.at.filter(|&step| step != session.step()) {
        return Err(CliError::Input(format!("--at {step}: the run ends at step {}", session.step())));
    }
    let bounds =
        build_bounds(args, &scenario.map_or_else(Bounds::default, SearchScenario::bounds), &session)?;
    if scenario.is_some() {
        return Ok(Start { session, bounds, origin: Origin::Scenario });
    }
    let start = Start { session, bounds, origin: Origin::Arguments };
    let budgets = [args.crashes, args.drops, args.duplicates, args.pauses, args.timers, args.commands];
    let is_default =
        names_only_variant(args, &spec) && spec.settings.is_empty() && budgets.iter().all(Option::is_none);
    if is_default { find_refuting_start(start) } else { Ok(start) }
}

/// Looks for budgets that refute a naive variant, first from `boot` and then from shortly before the violation in its
/// stored counterexample. Returns `boot` if there are none.
fn find_refuting_start(boot: Start) -> Result<Start, CliError> {
    let Some(stored) = run_before_violation(boot.session.lab(), boot.session.variant()) else {
        return Ok(boot);
    };
    if let Some(bounds) = refuting_bounds(&boot.session, &boot.bounds)? {
        return Ok(Start { bounds, ..boot });
    }
    let session = faultscope_catalogue::open_spec(&stored)?;
    let bounds = refuting_bounds(&session, &boot.bounds)?;
    Ok(bounds.map_or(boot, |bounds| Start { session, bounds, origin: Origin::Counterexample }))
}

fn refuting_bounds(session: &Session, given: &Bounds) -> Result<Option<Bounds>, CliError> {
    for budgets in TRIAL_BUDGETS {
        let [crashes, drops, timers, commands] = budgets.map(Some);
        let bounds = Bounds { crashes, drops, timers, commands, ..given.clone() };
        let mut explorer = Explorer::new(session, bounds.clone());
        explorer.run(TRIAL_STATES);
        for result in
            explorer.results().iter().filter(|result| explorer.is_required(result) && result.is_refuted())
        {
            let Some(run) = &result.run else {
                // The start itself is the counterexample.
                return Ok(Some(Bounds { depth: given.depth.or(Some(1)), ..bounds }));
            };
            // A timer that fires early can break a correct variant too, which says nothing about the flaw.
            let replay = faultscope_catalogue::open_spec(&run.spec)?;
            if objection(&replay, result.id, replay.now_us()).is_none() {
                return Ok(Some(bounds));
            }
        }
    }
    Ok(None)
}

/// Returns whether the arguments give `LAB` or `LAB:VARIANT`, rather than a step of a particular run.
fn names_only_variant(args: &ExploreArgs, spec: &RunSpec) -> bool {
    let given = &args.selection.lab;
    args.at.is_none() && (*given == spec.lab || *given == format!("{}:{}", spec.lab, spec.variant))
}

/// Returns the variant's scenario, unless the arguments describe a run of their own. Settings alone do so only for a
/// correct variant: a naive one still needs the rest of its scenario to show its flaw.
fn find_scenario(args: &ExploreArgs, spec: &RunSpec) -> Option<&'static SearchScenario> {
    let variant = faultscope_catalogue::lab(&spec.lab)?.variant(&spec.variant)?;
    let is_naive = variant.info().correctness != Correctness::Correct;
    variant
        .search_scenario()
        .filter(|_| names_only_variant(args, spec) && (is_naive || spec.settings.is_empty()))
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
    // No number of states would show a flaw in liveness, so that answer should not have to wait for them.
    let is_futile = args.property.is_empty()
        && known_violation(session.lab(), session.variant()).is_some_and(|flaw| flaw.is_liveness);
    Ok(Bounds {
        crashes,
        max_down: args.max_down.unwrap_or(defaults.max_down),
        drops: args.drops.map_or(defaults.drops, budget),
        duplicates: args.duplicates.map_or(defaults.duplicates, budget),
        pauses: args.pauses.map_or(defaults.pauses, budget),
        timers: args.timers.map_or(defaults.timers, budget),
        commands: args.commands.map_or(defaults.commands, budget),
        depth: args.max_depth,
        messages: args.max_in_flight,
        states: args.max_states.unwrap_or(if is_futile { TRIAL_STATES } else { Bounds::default().states }),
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

/// Returns the options that select these bounds.
fn bound_options(bounds: &Bounds) -> String {
    let budget = |budget: Option<u32>| Some(budget.map_or_else(|| "any".to_owned(), |max| max.to_string()));
    let disks = if bounds.disks == DiskModel::Pending { "pending" } else { "immediate" };
    let options = [
        ("crashes", budget(bounds.crashes)),
        ("max-down", (bounds.crashes != Some(0)).then(|| bounds.max_down.to_string())),
        ("drops", budget(bounds.drops)),
        ("duplicates", budget(bounds.duplicates)),
        ("pauses", budget(bounds.pauses)),
        ("timers", budget(bounds.timers)),
        ("commands", budget(bounds.commands)),
        ("disks", Some(disks.to_owned())),
        ("max-depth", bounds.depth.map(|max| max.to_string())),
        ("max-in-flight", bounds.messages.map(|max| max.to_string())),
    ];
    let given = options.into_iter().filter_map(|(name, value)| Some(format!("--{name} {}", value?)));
    given.collect::<Vec<_>>().join(" ")
}

/// Describes each reason for being inconclusive, with what to do about it.
fn describe_gaps(report: &Report) -> Vec<String> {
    let bounds = report.explorer.bounds();
    let advice = |gap: &Gap| match gap {
        Gap::MissedFlaw(flaw) => {
            format!("see `faultscope run '{}' --until {}s`", flaw.run, flaw.at_us / 1_000_000 + 1)
        }
        Gap::Limit(IncompleteReason::States) => {
            format!("lower a bound or raise --max-states above {}", bounds.states)
        }
        Gap::Limit(IncompleteReason::Memory) => {
            format!("lower a bound or raise --max-memory above {}", bounds.bytes >> 20)
        }
        Gap::Vacuous(_) => "raise a bound or select other properties with --property".to_owned(),
        Gap::NotChecked(_) | Gap::Undecided(_) => {
            "use `faultscope check`, or select other properties with --property".to_owned()
        }
        Gap::Limit(_) | Gap::NothingToCheck => "use `faultscope check`".to_owned(),
    };
    let describe = |gap: &Gap| format!("{}; {}", gap.describe(&|ids| ids.join(", "), Lang::En), advice(gap));
    report.conclusion.gaps().iter().map(describe).collect()
}

fn write_report(report: &Report, out: &mut dyn Write) -> std::io::Result<()> {
    let Report { session, origin, explorer, results, conclusion, per_second } = report;
    let origin = match origin {
        Origin::Arguments => "",
        Origin::Scenario => " (the variant's scenario)",
        Origin::Counterexample => {
            " (just before the known violation, since short searches from boot missed the flaw)"
        }
    };
    writeln!(out, "start: '{}'{origin}", start_link(session))?;
    writeln!(out, "bounds: {}", bound_options(explorer.bounds()))?;
    writeln!(out, "{}", explorer.describe_omissions(Lang::En))?;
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
    writeln!(out, "{}", conclusion.title().get(Lang::En))?;
    describe_gaps(report).iter().try_for_each(|gap| writeln!(out, "  {gap}"))
}

fn report_json(report: &Report) -> Value {
    let Report { session, origin, explorer, results, conclusion, per_second } = report;
    let origin = match origin {
        Origin::Arguments => "arguments",
        Origin::Scenario => "scenario",
        Origin::Counterexample => "counterexample",
    };
    let conclusion = match conclusion {
        Conclusion::Passed => "passed",
        Conclusion::Violated { .. } => "failed",
        Conclusion::Inconclusive(_) => "inconclusive",
    };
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
        "origin": origin,
        "omissions": explorer.describe_omissions(Lang::En),
        "conclusion": conclusion,
        "reasons": describe_gaps(report),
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
        "permutations": permutations,
        "assumption_violations": assumptions::violations(session, session.now_us()).iter().map(|violated_assumption| violated_assumption.describe(Lang::En)).collect::<Vec<_>>(),
        "properties": results.iter().map(|result| property_json(explorer, result)).collect::<Vec<_>>(),
    })
}

fn property_json(explorer: &Explorer, result: &ExploredProperty) -> Value {
    let mut fields = Map::new();
    fields.insert("property".into(), result.id.into());
    fields.insert("mode".into(), property_kind_name(result.mode).into());
    fields.insert("claimed".into(), result.is_claimed.into());
    fields.insert("verdict".into(), verdict_name(result).into());
    fields.insert("summary".into(), explorer.describe_verdict(result, Lang::En).into());
    if let SearchVerdict::Triggered { depth, .. } = result.verdict {
        fields.insert("depth".into(), depth.into());
    }
    if let Some(description) = explorer.describe_evidence(result, Lang::En) {
        fields.insert("evidence".into(), description.into());
    }
    if let Some(counterexample) = &result.run {
        fields.insert("reproduced".into(), counterexample.is_reproduced.into());
        fields.insert("link".into(), format!("#{}", counterexample.spec).into());
    }
    Value::Object(fields)
}

/// Returns the verdict name as in the check subcommand, with "inconclusive" for an incomplete search.
fn verdict_name(result: &ExploredProperty) -> &'static str {
    match (&result.verdict, result.mode) {
        (SearchVerdict::Triggered { .. } | SearchVerdict::AlreadyTriggered(_), PropertyKind::Sometimes) => {
            "seen"
        }
        (SearchVerdict::Triggered { .. } | SearchVerdict::AlreadyTriggered(_), _) => "violated",
        (SearchVerdict::Exhausted, PropertyKind::Sometimes) => "unseen",
        (SearchVerdict::Exhausted, _) => "held",
        (SearchVerdict::LimitExceeded, _) => "gave_up",
        (SearchVerdict::Incomplete | SearchVerdict::Vacuous, _) => "inconclusive",
        (SearchVerdict::NotChecked | SearchVerdict::TimeDependent, _) => "not_checked",
    }
}
