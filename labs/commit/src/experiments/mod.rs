//! An experiment comparing the simulated cost of a commit with the published formulas.

pub(super) mod costs;

use faultscope_lab::prelude::*;
use strings::{experiment, setting};

use self::costs::{CostLine, costs};

pub(super) mod strings {
    include!(concat!(env!("OUT_DIR"), "/experiments.rs"));
}

/// The lab's experiments, in the order of `experiments.i18n`.
pub static EXPERIMENTS: &[&Experiment] = &[&COMMIT_COSTS];

/// Reproduces the cost tables of Gray and Lamport and of textbooks.
static COMMIT_COSTS: Experiment = experiment::COMMIT_COSTS.build(
    2,
    || vec![setting::PARTICIPANTS.schema(), setting::FAULTS.schema()],
    build_series,
);

fn build_series(settings: &Settings) -> Result<Vec<TrialSeries>, LocalizedText> {
    let (participants, faults) = (settings.read(setting::PARTICIPANTS), settings.read(setting::FAULTS));
    let out_of_range = strings::DO_NOT_FIT;
    let table = costs(participants, faults).map_err(|_| out_of_range)?;
    let series = |(index, cost): (usize, CostLine)| TrialSeries {
        name: format!("{}, {}: {}", cost.protocol, cost.accounting, cost.measure),
        measure: SampleUnit::Count,
        statistics: vec![ReportedStatistic::mean(
            cost.formula as f64,
            LocalizedText::new(cost.formula_text, cost.formula_text),
        )],
        trial: Box::new(move |_| {
            let counted = costs(participants, faults).ok().and_then(|lines| Some(lines.get(index)?.counted));
            counted.map_or(TrialSample::Discarded, |counted| TrialSample::Value(counted as f64))
        }),
    };
    Ok(table.into_iter().enumerate().map(series).collect())
}
