//! `faultscope check LAB --swarm` without a variant: checks every correct variant and combines the reports.

use faultscope_lab::{Correctness, Variant};

use crate::arguments::{CheckArgs, parse_settings};
use crate::check;
use crate::extensions::RUN_HOOKS;
use crate::prelude::*;
use crate::settings::setting_of;

/// The keys of a JSON report whose values add up over variants.
const COUNTS: [&str; 8] = [
    "/runs",
    "/runs_outside_assumptions",
    "/steps",
    "/fault_actions",
    "/truncated_runs",
    "/outcomes/ok",
    "/outcomes/fail",
    "/outcomes/info",
];

/// Returns the lab if the arguments ask for all of its correct variants.
pub(crate) fn whole_lab(args: &CheckArgs) -> Option<&'static Lab> {
    let selection = &args.selection;
    let is_selected = RUN_HOOKS.iter().any(|hooks| hooks.selects_variant(selection));
    let names_none = args.swarm && selection.variant.is_none() && !is_selected;
    faultscope_catalogue::lab(&selection.lab).filter(|_| names_none)
}

/// Checks each correct variant that has the settings given with `--set`. Passes only if all of them do.
pub(crate) fn execute(args: &CheckArgs, lab: &Lab, out: &mut dyn Write) -> Result<CliOutcome, CliError> {
    let mut given = parse_settings(&args.selection.set)?;
    // A key that is no variant's setting, such as the seed, selects none. Each run checks it.
    given.retain(|(key, _)| lab.variants.iter().any(|variant| setting_of(*variant, key).is_some()));
    let has_given = |variant: &&dyn Variant| given.iter().all(|(key, _)| setting_of(*variant, key).is_some());
    let correct =
        lab.variants.iter().copied().filter(|variant| variant.info().correctness == Correctness::Correct);
    let (variants, skipped): (Vec<_>, Vec<_>) = correct.partition(has_given);
    if variants.is_empty() {
        // This reports the setting that no correct variant has.
        return check::execute(args, out);
    }
    let (mut reports, mut not_passed) = (Vec::new(), Vec::new());
    for variant in &variants {
        let mut selection = args.selection.clone();
        selection.variant = Some(variant.info().id.to_owned());
        let report = check::Report::new(args, &crate::run::resolve_spec(&selection)?)?;
        if !report.has_passed() {
            not_passed.push(variant.info().id);
        }
        if args.json {
            reports.push(report.to_json(args));
        } else {
            report.write(args, out)?;
            writeln!(out)?;
        }
    }
    let skipped: Vec<&str> = skipped.iter().map(|variant| variant.info().id).collect();
    if args.json {
        writeln!(out, "{}", combine(reports, not_passed.is_empty(), &skipped))?;
    } else {
        if !skipped.is_empty() {
            writeln!(out, "not checked, for lack of a setting given with --set: {}", skipped.join(", "))?;
        }
        let (passed, total) = (variants.len() - not_passed.len(), variants.len());
        let others = if passed == total { String::new() } else { format!("; not {}", not_passed.join(", ")) };
        writeln!(out, "{}: {passed} of {total} correct variants passed{others}", lab.id)?;
    }
    Ok(if not_passed.is_empty() { CliOutcome::Passed } else { CliOutcome::Failed })
}

/// Returns a report with the keys of a single variant's, which holds the totals and the individual `reports`.
fn combine(reports: Vec<Value>, has_passed: bool, skipped: &[&str]) -> Value {
    let mut all = reports.first().cloned().unwrap_or_default();
    for key in COUNTS {
        if let Some(total) = all.pointer_mut(key) {
            *total = reports.iter().filter_map(|report| report.pointer(key)?.as_u64()).sum::<u64>().into();
        }
    }
    for key in ["properties", "assumption_violations"] {
        all[key] = reports.iter().filter_map(|report| report[key].as_array()).flatten().cloned().collect();
    }
    all["variant"] = Value::Null;
    all["passed"] = has_passed.into();
    all["skipped_variants"] = json!(skipped);
    all["variants"] = reports.into();
    all
}
