//! `faultscope rules`: shows what fails when each protocol rule is disabled.

use faultscope_framework::analysis::ablation;
use faultscope_framework::analysis::ablation::{RuleAblation, size};
use rayon::iter::{IntoParallelIterator, ParallelIterator};

use crate::arguments::RulesArgs;
use crate::prelude::*;
use crate::{progress, run};

/// Prints one line per switchable rule, in the format that labs store: the rule id, the violated property and
/// the run spec.
pub(crate) fn execute(args: &RulesArgs, out: &mut dyn Write) -> Result<CliOutcome, CliError> {
    let lab = faultscope_catalogue::lab(&args.lab).ok_or_else(|| run::unknown_lab_error(&args.lab))?;
    let rows: Vec<(&str, Option<(String, String)>)> = if args.search {
        let bar = progress::bar(ablation::switchable_rules(lab).len() as u64, "searching");
        let found = ablation::switchable_rules(lab).into_iter().map(|rule| {
            let found = find_counterexample(lab, rule, args.seeds);
            bar.inc(1);
            (rule, found)
        });
        let found = found.collect();
        bar.finish_and_clear();
        found
    } else {
        let stored = |ablation: RuleAblation| {
            ablation.counterexample.map(|(property, run)| (property.to_owned(), run.to_owned()))
        };
        ablation::stored_results(lab).map(|ablation| (ablation.rule, stored(ablation))).collect()
    };
    for (rule, found) in &rows {
        let (property, run) = found.as_ref().map_or(("-", ""), |(property, run)| (property, run));
        if args.json {
            let description = lab.rule(rule).map(|rule| rule.description.get(Lang::En));
            let found = found.as_ref().map(|(property, run)| json!({"property": property, "run": run}));
            writeln!(out, "{}", json!({"rule": rule, "description": description, "counterexample": found}))?;
        } else {
            writeln!(out, "{}", format!("{rule} {property} {run}").trim_end())?;
        }
    }
    if !args.json && rows.iter().any(|(_, found)| found.is_none()) {
        eprintln!(
            "faultscope: “-” means that no counterexample was found with default settings and random faults \
             from the variant's fault model"
        );
    }
    Ok(CliOutcome::Passed)
}

/// Returns the smallest counterexample from three sources: random faults in the first correct variant that
/// fails without the rule, naive variants that lack only this rule, and the lab's stored run, which may use
/// hand-picked settings that the search never tries.
fn find_counterexample(lab: &'static Lab, rule: &str, seeds: u64) -> Option<(String, String)> {
    let variants = ablation::trials(lab, rule, 0).len();
    let from_random_faults = (0..variants).find_map(|index| {
        let failing = (0..seeds).into_par_iter().filter_map(|seed| {
            let trial = ablation::trials(lab, rule, seed).into_iter().nth(index)?;
            let result = trial.evaluate();
            let has_violation = result.violations().next().is_some();
            has_violation.then_some((trial, result))
        });
        ablation::shortest(failing.collect()).map(|(property, shrunk)| (property, shrunk.run))
    });
    let found = from_random_faults
        .into_iter()
        .chain(ablation::naive_counterexamples(lab, rule))
        .chain(ablation::verified_counterexample(lab, rule));
    let found = found.min_by_key(|(_, run)| size(run));
    found.map(|(property, run)| (property.to_owned(), run.to_string()))
}
