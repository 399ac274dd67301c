//! An experiment comparing the client latency of the coordination styles.

use faultscope_lab::config_builder::after_boots;
use faultscope_lab::prelude::*;
use strings::{experiment, setting};

use super::VARIANTS;
use super::strings::setting as lab_setting;

mod strings {
    use faultscope_protocol::saga::Params;

    include!(concat!(env!("OUT_DIR"), "/experiments.rs"));
}

const DELAY_US: u64 = 10_000;

/// Measures the time from command to reply in a fault-free run.
pub(super) static LATENCY: Experiment = experiment::SAGA_LATENCY.build(
    2,
    || vec![setting::SELLERS.schema()],
    |settings| {
        let sellers = u64::from(settings.read(setting::SELLERS));
        let services = sellers + 1;
        let variants =
            [("orchestrated", 2 * services + 2), ("choreographed", services + 3), ("tcc", 6), ("outbox", 4)];
        Ok(variants.into_iter().map(|(id, delays)| latency_series(sellers, id, delays)).collect())
    },
);

fn latency_series(sellers: u64, id: &'static str, delays: u64) -> TrialSeries {
    let reference = ReferenceValue { value: (delays * DELAY_US) as f64, source: strings::BY_HAND };
    let statistics = [ReportedStatistic { statistic: Statistic::Mean, reference: Some(reference) }];
    TrialSeries::new(format!("n = {}, {id}", sellers + 1), SampleUnit::Time, statistics, move |seed| {
        let variant = VARIANTS.iter().find(|variant| variant.info().id == id);
        let Some(&variant) = variant else { return TrialSample::Discarded };
        let overrides = [
            lab_setting::SELLERS.preset(sellers as u16),
            lab_setting::CLIENTS.preset(1),
            lab_setting::ORDERS.preset(0),
            engine::LATENCY_US.preset((DELAY_US, DELAY_US)),
            engine::DISK_US.preset((0, 0)),
        ];
        let book = Action::command(NodeId::client(1), "book");
        let mut run = trial_run(variant, &overrides, seed, vec![after_boots(sellers + 3, 0, book)]);
        let replied_us =
            run.play_until_found(1_000_000, |_, step| (step.kind == StepKind::Reply).then_some(step.at_us));
        replied_us.map_or(TrialSample::Discarded, |at_us| TrialSample::Value(at_us as f64))
    })
}
