//! Experiments that compare measurements of serf, Prometheus and Alertmanager with simulations of their
//! settings.

use faultscope_lab::prelude::*;
use faultscope_protocol::detector::monitor::{
    Alert, AlertKind, Message, MonitoringNode, Note as MonitorNote,
};
use faultscope_protocol::detector::{Member, Note};
use faultscope_sim::Step;

use super::strings::{self, experiment, setting};
use super::{SECOND_US, WARM_UP_US, crash_all, random_fault_time_us, time_until, with_base_settings};
use crate::SWIM;
use crate::monitor::SCRAPE;
use crate::monitor::strings::setting as monitor_setting;
use crate::strings::setting as lab_setting;

/// Default serf: memberlist's LAN config. It does not report restarts.
const SERF: ProductPreset = ProductPreset {
    name: "serf 0.9.4",
    run: "detector:swim;r1;s1;latency_us=1000-1000;interval_us=1000000;ack_us=500000;suspicion_us=4000000;\
          alone_us=24000000;gossip_us=200000;without=new-life;@1000000crash.n5",
    experiment_id: experiment::DETECTOR_ACCIDENT.id,
};
/// serf with 30 members. The suspicion timeout grows with the logarithm of the cluster size.
const SERF_30_MEMBERS: ProductPreset = ProductPreset {
    name: "serf 0.9.4, n = 30",
    run: "detector:swim;r1;s1;latency_us=1000-1000;members=30;interval_us=1000000;ack_us=500000;suspicion_us=5908000;\
          alone_us=35448000;gossip_us=200000;without=new-life;@1000000crash.n5",
    experiment_id: experiment::DETECTOR_ACCIDENT.id,
};
/// Scrapes and rule evaluations every second. The short timeout models a killed target refusing immediately.
const PROMETHEUS: ProductPreset = ProductPreset {
    name: "Prometheus 2.42.0, for: 5s",
    run: "detector:scrape;r1;s1;latency_us=1000-1000;scrape_us=1000000;scrape_timeout_us=10000;rules_us=1000000;\
          hold_us=5000000;group_wait_us=1000000;group_interval_us=1000000;resolve_us=240000000;without=dead-mans-switch;\
          @2000000crash.n6",
    experiment_id: experiment::DETECTOR_ABSENCE.id,
};
/// Scrapes every five seconds. One target crashes and one is removed; then the job is deleted and a third
/// crashes.
const PROMETHEUS_ABSENCE: ProductPreset = ProductPreset {
    name: "Prometheus 2.42.0, scrape_interval: 5s",
    run: "detector:scrape;r1;s1;latency_us=1000-1000;scrape_us=5000000;scrape_timeout_us=10000;lookback_us=300000000;\
          stale_rounds=2;resolve_us=240000000;@6000000crash.n4;@6000000do.n1.remove.n5;@16000000do.n1.delete;@17000000crash.n6",
    experiment_id: experiment::DETECTOR_ABSENCE.id,
};
/// Default Alertmanager, fed by a monitor whose alerts fire immediately.
const ALERTMANAGER: ProductPreset = ProductPreset {
    name: "Alertmanager 0.25",
    run: "detector:scrape;r1;s1;latency_us=1000-1000;scrape_us=1000000;scrape_timeout_us=10000;hold_us=1000;\
          group_wait_us=30000000;group_interval_us=300000000;resolve_us=300000000;without=dead-mans-switch;@1500000crash.n3",
    experiment_id: experiment::DETECTOR_NOTICE.id,
};
/// All product presets of this lab.
pub(crate) const PRODUCTS: &[ProductPreset] =
    &[SERF, SERF_30_MEMBERS, PROMETHEUS, PROMETHEUS_ABSENCE, ALERTMANAGER];

/// Returns a preset's settings with `overrides` applied on top.
fn preset_settings(product: ProductPreset, overrides: &[Preset]) -> Vec<Preset> {
    // User traffic is irrelevant to these measurements.
    let quiet = (product.run.starts_with("detector:scrape"))
        .then_some(monitor_setting::REQUEST_US.preset(10_000_000));
    quiet.into_iter().chain(product.overrides()).chain(overrides.iter().copied()).collect()
}

fn measured_median(measured_s: f64, source: LocalizedText) -> ReportedStatistic {
    ReportedStatistic::with_reference(Statistic::MEDIAN, measured_s * SECOND_US as f64, source)
}

fn measured_zero(source: LocalizedText) -> ReportedStatistic {
    ReportedStatistic::mean(0.0, source)
}

/// Measures the time to declare a member faulty by the number of simultaneous crashes, and whether short
/// outages are reported.
pub(crate) static CORRELATED_FAILURE: Experiment =
    experiment::DETECTOR_ACCIDENT.build(60, || vec![setting::HELPERS.schema()], correlated_failure_series);

fn correlated_failure_series(settings: &Settings) -> Result<Vec<TrialSeries>, LocalizedText> {
    let helpers = settings.read(setting::HELPERS);
    let crashes = [(SERF, 5, 1, 5.8), (SERF, 5, 3, 15.1), (SERF, 5, 4, 32.0), (SERF_30_MEMBERS, 30, 1, 7.9)];
    let crashes = crashes.map(|(product, members, dead, measured_s)| {
        let name = format!("serf, {dead} / {members}");
        TrialSeries::new(name, SampleUnit::Time, [measured_median(measured_s, strings::SERF)], move |seed| {
            correlated_failure_trial(seed, product, helpers, dead)
        })
    });
    let outages = [("serf, SIGSTOP 3 s", true), ("serf, SIGKILL 3 s", false)].map(|(name, is_paused)| {
        TrialSeries::new(name, SampleUnit::Fraction, [measured_zero(strings::SERF)], move |seed| {
            is_reported(seed, is_paused, 3 * SECOND_US)
        })
    });
    Ok(crashes.into_iter().chain(outages).collect())
}

fn correlated_failure_trial(seed: u64, product: ProductPreset, helpers: u32, dead: u16) -> TrialSample {
    let from_us = random_fault_time_us(seed);
    let victim = NodeId::server(KeyedRandom::new(seed, "which", 0, 0).below(u32::from(dead)) as u16 + 1);
    let declares_faulty = |step: &Step| {
        TypedStep::<Member>::from(step)
            .notes()
            .any(|note| matches!(note, &Note::Buried { peer } if peer == victim))
    };
    let settings = preset_settings(product, &[lab_setting::HELPERS.preset(helpers)]);
    time_until(&SWIM, &settings, seed, (from_us, crash_all(from_us, 1..=dead)), declares_faulty)
}

/// Returns 1 if a member that is unavailable for `outage_us` is reported as failed or restarted, and 0
/// otherwise.
fn is_reported(seed: u64, is_paused: bool, outage_us: u64) -> TrialSample {
    let (from_us, victim) = (random_fault_time_us(seed), NodeId::server(5));
    let (fault, recovery) = if is_paused {
        (Action::Pause(victim), Action::Resume(victim))
    } else {
        (Action::crash(victim), Action::Restart(victim))
    };
    let actions = vec![at(from_us, fault), at(from_us + outage_us, recovery)];
    let mut run = trial_run(&SWIM, &with_base_settings(&preset_settings(SERF, &[])), seed, actions);
    let mut reported = false;
    // An unconfirmed suspicion lasts 24 s.
    run.play_with_observer(from_us + outage_us + 25 * SECOND_US, u64::MAX, |_, step| {
        reported |= TypedStep::<Member>::from(step)
            .notes()
            .any(|note| matches!(note, Note::Buried { peer } | Note::Restarted { peer } if *peer == victim));
    });
    TrialSample::Value(f64::from(u8::from(reported)))
}

/// The front-end service. While it is down the others get no requests, so no other alert fires.
const TARGET: NodeId = NodeId::server(3);
const SECOND_TARGET: NodeId = NodeId::server(4);
const MONITOR: NodeId = NodeId::server(1);

/// Measures how long the monitor takes to notice a target that crashed, hung or was removed.
pub(crate) static MISSING_TARGET: Experiment =
    experiment::DETECTOR_ABSENCE.build(60, Vec::new, |_| Ok(missing_target_series()));

fn missing_target_series() -> Vec<TrialSeries> {
    let fires = |note: &MonitorNote| matches!(note, MonitorNote::Fires { cause: AlertKind::Down, .. });
    let is_silent = |note: &MonitorNote| matches!(note, MonitorNote::Silent { .. });
    let is_expired =
        |note: &MonitorNote| matches!(note, MonitorNote::WentStale { .. } | MonitorNote::Forgotten { .. });
    let make_series = |name: &str,
                       statistic,
                       settings: Vec<Preset>,
                       action: Action,
                       predicate: fn(&MonitorNote) -> bool| {
        TrialSeries::new(name, SampleUnit::Time, [statistic], move |seed| {
            // Choose a time that is independent of the scrape phase.
            let from_us = WARM_UP_US + KeyedRandom::new(seed, "moment", 0, 0).in_range(&(0..5 * SECOND_US));
            let predicate = |step: &Step| TypedStep::<MonitoringNode>::from(step).notes().any(predicate);
            time_until(&SCRAPE, &settings, seed, (from_us, vec![at(from_us, action.clone())]), predicate)
        })
    };
    let measured = |measured_s| measured_median(measured_s, strings::PROMETHEUS);
    // A scrape of a hung target waits for the full timeout.
    let hang = preset_settings(PROMETHEUS, &[monitor_setting::SCRAPE_TIMEOUT_US.preset(1_000_000)]);
    let slow = || preset_settings(PROMETHEUS_ABSENCE, &[]);
    let next_scrape = ReportedStatistic::mean(2.5 * SECOND_US as f64, strings::FORMULA);
    let remove = Action::command(MONITOR, &format!("remove.{TARGET}"));
    vec![
        make_series(
            "Prometheus, for: 5s, crash",
            measured(6.4),
            preset_settings(PROMETHEUS, &[]),
            Action::crash(TARGET),
            fires,
        ),
        make_series("Prometheus, for: 5s, hang", measured(7.4), hang, Action::Pause(TARGET), fires),
        make_series("Prometheus, 5 s, crash", next_scrape, slow(), Action::crash(TARGET), is_silent),
        make_series("Prometheus, 5 s, target deleted", measured(12.0), slow(), remove, is_expired),
        make_series(
            "Prometheus, 5 s, job deleted",
            measured(297.0),
            slow(),
            Action::command(MONITOR, "delete"),
            is_expired,
        ),
    ]
}

/// Measures which pages the on-call engineer receives, and when.
pub(crate) static PAGE_DELAY: Experiment =
    experiment::DETECTOR_NOTICE.build(30, Vec::new, |_| Ok(page_delay_series()));

fn page_delay_series() -> Vec<TrialSeries> {
    let make_series = |name: &str, measure, statistic, trial: fn(u64) -> TrialSample| {
        TrialSeries::new(name, measure, [statistic], trial)
    };
    let measured = |measured_s| measured_median(measured_s, strings::ALERTMANAGER);
    vec![
        make_series("Alertmanager, alert 1", SampleUnit::Time, measured(30.0), |seed| {
            OnCallPages::record(seed, Vec::new())
                .delay_until(|firing| firing.contains(&(AlertKind::Down, TARGET)))
        }),
        make_series("Alertmanager, alert 2, + 40 s", SampleUnit::Time, measured(330.0), |seed| {
            let second_crash =
                vec![at(random_fault_time_us(seed) + 40 * SECOND_US, Action::crash(SECOND_TARGET))];
            OnCallPages::record(seed, second_crash)
                .delay_until(|firing| firing.contains(&(AlertKind::Down, SECOND_TARGET)))
        }),
        make_series(
            "Alertmanager, back for 60 s",
            SampleUnit::Fraction,
            measured_zero(strings::ALERTMANAGER),
            |seed| all_clear(seed, Some(60 * SECOND_US)),
        ),
        make_series(
            "Prometheus, SIGKILL",
            SampleUnit::Time,
            measured_median(240.0, strings::PROMETHEUS),
            false_all_clear,
        ),
    ]
}

/// The pages that the notifier sends after a target crashes.
struct OnCallPages {
    /// The time at which the notifier received the first alert.
    first_alert_us: Option<u64>,
    /// The time and alerts of each page.
    pages: Vec<(u64, Vec<Alert>)>,
}

impl OnCallPages {
    /// Crashes the target, applies `actions` and records pages until the second group flush.
    fn record(seed: u64, mut actions: Vec<ScheduledAction>) -> Self {
        let from_us = random_fault_time_us(seed);
        actions.insert(0, at(from_us, Action::crash(TARGET)));
        let mut run =
            trial_run(&SCRAPE, &with_base_settings(&preset_settings(ALERTMANAGER, &[])), seed, actions);
        let mut log = Self { first_alert_us: None, pages: Vec::new() };
        run.play_with_observer(from_us + 340 * SECOND_US, u64::MAX, |_, step| {
            let delivered = TypedStep::<MonitoringNode>::from(step).delivered();
            if matches!(delivered, Some(Message::Alarms { firing, .. }) if !firing.is_empty()) {
                log.first_alert_us.get_or_insert(step.at_us);
            }
            log.pages.extend(pages(step).map(|firing| (step.at_us, firing.clone())));
        });
        log
    }

    /// Returns the time from the first alert to the first page that satisfies `predicate`.
    fn delay_until(&self, predicate: impl Fn(&[Alert]) -> bool) -> TrialSample {
        let paged_us = self.pages.iter().find(|(_, firing)| predicate(firing)).map(|(at_us, _)| *at_us);
        let after = paged_us.zip(self.first_alert_us);
        after.map_or(TrialSample::Discarded, |(paged_us, first_alert_us)| {
            TrialSample::Value((paged_us - first_alert_us) as f64)
        })
    }
}

/// Returns the alerts of each page sent in `step`, excluding dead man's switch pages.
fn pages(step: &Step) -> impl Iterator<Item = &Vec<Alert>> {
    TypedStep::<MonitoringNode>::from(step).sent().filter_map(|sent| match sent.body {
        Message::Page { firing, is_watched: true, .. } => Some(firing),
        _ => None,
    })
}

/// Returns 1 if a resolution is paged when the target recovers for `uptime_us`, or permanently if that is
/// `None`.
fn all_clear(seed: u64, uptime_us: Option<u64>) -> TrialSample {
    let restart_us = random_fault_time_us(seed)
        + KeyedRandom::new(seed, "back", 0, 0).in_range(&(60 * SECOND_US..200 * SECOND_US));
    let mut actions = vec![at(restart_us, Action::Restart(TARGET))];
    actions.extend(uptime_us.map(|uptime_us| at(restart_us + uptime_us, Action::crash(TARGET))));
    let log = OnCallPages::record(seed, actions);
    let is_resolved = log.pages.iter().any(|(_, firing)| !firing.contains(&(AlertKind::Down, TARGET)));
    if log.pages.is_empty() {
        TrialSample::Discarded
    } else {
        TrialSample::Value(f64::from(u8::from(is_resolved)))
    }
}

/// Returns the time until a false all-clear when the monitor crashes while an alert is firing.
fn false_all_clear(seed: u64) -> TrialSample {
    let from_us = random_fault_time_us(seed) + 10 * SECOND_US;
    let actions = vec![at(WARM_UP_US, Action::crash(TARGET)), at(from_us, Action::crash(MONITOR))];
    let is_resolved = |step: &Step| pages(step).any(Vec::is_empty);
    time_until(&SCRAPE, &preset_settings(PROMETHEUS, &[]), seed, (from_us, actions), is_resolved)
}
