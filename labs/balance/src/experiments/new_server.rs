//! The burst of consecutive requests that a recovered server receives.

use faultscope_lab::prelude::*;
use faultscope_protocol::balance::Note;
use strings::{experiment, setting};

use super::products::{HAPROXY, HAPROXY_LEASTCONN, SLOWSTART, run_from_preset};
use super::{crash, set_load, strings};
use crate::Step;
use crate::strings::setting as lab_setting;

/// Measures the longest streak of requests to a recovered server, with a service time of two seconds.
pub(crate) static NEWCOMER: Experiment =
    experiment::BALANCE_NEWCOMER.build(20, || vec![setting::NEWCOMER_RATE.schema()], build_series);

const SERVICE_S: f64 = 2.0;

fn build_series(settings: &Settings) -> Result<Vec<TrialSeries>, LocalizedText> {
    let rate = settings.read(setting::NEWCOMER_RATE);
    let measured = |value: f64| {
        (rate == 50).then(|| ReportedStatistic::with_reference(Statistic::MEDIAN, value, strings::HAPROXY))
    };
    let series = |name: &str, statistics: Vec<ReportedStatistic>, product| TrialSeries {
        name: name.to_owned(),
        measure: SampleUnit::Count,
        statistics: if statistics.is_empty() {
            vec![ReportedStatistic::new(Statistic::MEDIAN)]
        } else {
            statistics
        },
        trial: Box::new(move |seed| longest_streak(seed, product, rate)),
    };
    // The server receives every request until it has a third of those outstanding.
    let mut without_slow_start =
        vec![ReportedStatistic::mean(rate as f64 * SERVICE_S / 3.0, strings::FORMULA)];
    without_slow_start.extend(measured(31.0));
    Ok(vec![
        series("HAProxy, leastconn", without_slow_start, HAPROXY_LEASTCONN),
        series("HAProxy, leastconn, slowstart", measured(7.0).into_iter().collect(), SLOWSTART),
        series("HAProxy, roundrobin", Vec::new(), HAPROXY),
    ])
}

/// Runs one trial. The server is down from the start, so one check marks it down and two mark it up again.
fn longest_streak(seed: u64, product: ProductPreset, rate: u64) -> TrialSample {
    let recovered = NodeId::server(4);
    let restart_us = 3_000_000 + KeyedRandom::new(seed, "back", 0, 0).in_range(&(0..1_000_000));
    let actions = vec![
        at(1_000, crash(4)),
        at(100_000, set_load("rate", rate)),
        at(restart_us, Action::Restart(recovered)),
    ];
    let overrides =
        [lab_setting::SERVICE_US.preset(2_000_000), lab_setting::SERVER_TIMEOUT_US.preset(10_000_000)];
    let (mut streak, mut longest) = (0_u32, 0);
    run_from_preset(product, &overrides, seed, actions).play_with_observer(
        restart_us + 25_000_000,
        u64::MAX,
        |_, step| {
            for note in Step::from(step).notes() {
                if let Note::Picked { server, .. } = *note {
                    streak = if server == recovered && step.at_us > restart_us { streak + 1 } else { 0 };
                    longest = longest.max(streak);
                }
            }
        },
    );
    TrialSample::Value(longest.into())
}
