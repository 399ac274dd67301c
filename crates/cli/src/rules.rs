//! `faultscope rules`: what each rule of a protocol is for.

use std::io::Write;

use faultscope_labs::need::{self, Need, size};
use faultscope_labs::{Lab, Lang, lab};
use rayon::iter::{IntoParallelIterator, ParallelIterator};
use serde_json::json;

use crate::arguments::RulesWanted;
use crate::failure::{Failure, Verdict};
use crate::{progress, run};

/// Prints a line for each rule that can be left out, in the form of the lab's own file: its id, the property that breaks
/// without it, and the run.
pub(crate) fn print(wanted: &RulesWanted, out: &mut dyn Write) -> Result<Verdict, Failure> {
    let lab = lab(&wanted.lab).ok_or_else(|| run::no_lab(&wanted.lab))?;
    let rows: Vec<(&str, Option<(String, String)>)> = if wanted.search {
        let bar = progress::bar(need::rules(lab).len() as u64, "searching");
        let found = need::rules(lab).into_iter().map(|rule| {
            let found = search(lab, rule, wanted.seeds);
            bar.inc(1);
            (rule, found)
        });
        let found = found.collect();
        bar.finish_and_clear();
        found
    } else {
        let stored = |need: Need| need.found.map(|(property, run)| (property.to_owned(), run.to_owned()));
        need::known(lab).map(|need| (need.rule, stored(need))).collect()
    };
    for (rule, found) in &rows {
        let (property, run) = found.as_ref().map_or(("-", ""), |(property, run)| (property, run));
        if wanted.json {
            let sentence = lab.rule(rule).map(|rule| rule.sentence.get(Lang::En));
            let found = found.as_ref().map(|(property, run)| json!({"property": property, "run": run}));
            writeln!(out, "{}", json!({"rule": rule, "sentence": sentence, "without_it": found}))?;
        } else {
            writeln!(out, "{}", format!("{rule} {property} {run}").trim_end())?;
        }
    }
    if !wanted.json && rows.iter().any(|(_, found)| found.is_none()) {
        eprintln!(
            "faultscope: - means none within these bounds: default settings, and random faults that a variant assumes"
        );
    }
    Ok(Verdict::Good)
}

/// The shortest run among those of the naive variants that lack just this rule, those that random faults bring in the
/// first right variant that breaks without it, and the one that the lab has stored: somebody may have written it, with
/// settings that no search tries.
fn search(lab: &'static Lab, rule: &str, seeds: u64) -> Option<(String, String)> {
    let variants = need::trials(lab, rule, 0).len();
    let by_chance = (0..variants).find_map(|place| {
        let broken = (0..seeds).into_par_iter().filter_map(|seed| {
            let trial = need::trials(lab, rule, seed).into_iter().nth(place)?;
            let judgement = trial.judge();
            let is_broken = judgement.broken().next().is_some();
            is_broken.then_some((trial, judgement))
        });
        need::shortest(broken.collect()).map(|(property, shrunk)| (property, shrunk.run))
    });
    let found = by_chance.into_iter().chain(need::stored_breaks(lab, rule)).chain(need::stored(lab, rule));
    let found = found.min_by_key(|(_, run)| size(run));
    found.map(|(property, run)| (property.to_owned(), run.to_string()))
}
