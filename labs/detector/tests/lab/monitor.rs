//! An oracle that derives from a run's messages which alerts must fire and be paged.

use std::collections::{BTreeMap, BTreeSet};

use faultscope_conformance::testing::{body_of, observe, oracle_seeds, random_trial};
use faultscope_core::NodeId;
use faultscope_lab::schema::{SettingValue, Settings};
use faultscope_protocol::detector::monitor::{Alert, AlertKind, Message, Note};
use faultscope_sim::{Action, Step, StepKind};
use lab_detector::LAB;

const MONITOR: NodeId = NodeId::server(1);
const NOTIFIER: NodeId = NodeId::server(2);

fn duration_us(settings: &Settings, key: &str) -> u64 {
    let Some(SettingValue::Number(us)) = settings.get(key) else { panic!("{key} should be a number") };
    us
}

/// The oracle's state. It shares no code with the protocol or the monitors.
#[derive(Default)]
struct Oracle {
    /// The targets that have not responded in the current scrape round.
    pending: BTreeSet<NodeId>,
    round: u64,
    /// The number of consecutive missed scrapes per target.
    missed_scrapes: BTreeMap<NodeId, u32>,
    /// The targets whose alert must fire before the next round ends.
    due: BTreeSet<NodeId>,
    fired: BTreeSet<NodeId>,
    /// The alerts last received by the notifier, each with its start time and whether it was paged.
    active_alerts: BTreeMap<Alert, (u64, bool)>,
    last_update: u64,
    /// The numbers of alerts that were due and that were paged.
    counts: (u32, u32),
}

impl Oracle {
    fn observe(&mut self, step: &Step, settings: &Settings) {
        if matches!(step.kind, StepKind::Crash | StepKind::Restart) {
            match step.node {
                Some(MONITOR) => {
                    (self.pending, self.missed_scrapes, self.due, self.fired) = Default::default();
                }
                Some(NOTIFIER) => (self.active_alerts, self.last_update) = Default::default(),
                _ => {}
            }
        }
        let delivered = body_of(step, StepKind::Deliver);
        match (step.node, delivered) {
            (Some(MONITOR), Some(Message::Metrics { number, .. })) if *number == self.round => {
                step.from.map(|from| self.pending.remove(&from));
            }
            (Some(NOTIFIER), Some(Message::Alarms { number, firing, .. })) if *number > self.last_update => {
                let since =
                    |alert: &Alert| self.active_alerts.get(alert).copied().unwrap_or((step.at_us, false));
                self.active_alerts = firing.iter().map(|alert| (*alert, since(alert))).collect();
                self.last_update = *number;
            }
            _ => {}
        }
        if step.node == Some(MONITOR) {
            self.check_monitor(step, settings);
        }
        if step.node == Some(NOTIFIER) {
            self.check_notifier(step, settings);
        }
    }

    fn check_monitor(&mut self, step: &Step, settings: &Settings) {
        self.fired.extend(step.notes.iter().filter_map(|note| match note.get() {
            Some(&Note::Fires { cause: AlertKind::Down, target }) => Some(target),
            _ => None,
        }));
        if step.timer == Some("scrape timeout") {
            assert_eq!(self.due, self.fired, "{} µs: due and fired alerts differ", step.at_us);
            self.fired.clear();
            // The hold period starts at the first missed scrape and ends within this many rounds.
            let rounds = duration_us(settings, "hold_us").div_ceil(duration_us(settings, "scrape_us")) as u32;
            for target in (3..=6).map(NodeId::server) {
                let missed = self.missed_scrapes.entry(target).or_default();
                *missed = if self.pending.contains(&target) { *missed + 1 } else { 0 };
            }
            let is_due = |(_, missed): &(&NodeId, &u32)| **missed == rounds;
            self.due = self.missed_scrapes.iter().filter(is_due).map(|(target, _)| *target).collect();
            self.counts.0 += self.due.len() as u32;
        }
        for sent in &step.sent {
            if let Some(&Message::Scrape { number }) = sent.body.get() {
                if number != self.round {
                    self.pending.clear();
                }
                self.round = number;
                self.pending.insert(sent.to);
            }
        }
    }

    fn check_notifier(&mut self, step: &Step, settings: &Settings) {
        for sent in &step.sent {
            if let Some(Message::Page { firing, .. }) = sent.body.get() {
                let paged: BTreeSet<&Alert> = firing.iter().collect();
                assert_eq!(
                    paged,
                    self.active_alerts.keys().collect(),
                    "{} µs: paged and received alerts differ",
                    step.at_us
                );
                self.counts.1 += self.active_alerts.values().filter(|(_, is_paged)| !is_paged).count() as u32;
                self.active_alerts.values_mut().for_each(|(_, is_paged)| *is_paged = true);
            }
        }
        let limit_us = duration_us(settings, "group_wait_us").max(duration_us(settings, "group_interval_us"));
        for (alert, (since_us, is_paged)) in &self.active_alerts {
            assert!(
                *is_paged || step.at_us <= since_us + limit_us,
                "{} µs: {alert:?} was not paged",
                step.at_us
            );
        }
    }
}

/// Returns whether `action` can delay timers, so that counting rounds no longer measures time.
const fn affects_timers(action: &Action) -> bool {
    use Action::{Clock, Pause, Processor, Resume, SetInboxOrder, StepClock};
    matches!(
        action,
        Clock { .. } | SetInboxOrder { .. } | Pause(_) | Processor { .. } | Resume(_) | StepClock { .. }
    )
}

#[test]
fn alerts_and_pages_agree_with_oracle() {
    let mut counts = (0, 0);
    for seed in oracle_seeds(8) {
        let trial = random_trial(&LAB, "scrape", &[], seed, 12_000_000);
        let mut spec = trial.spec();
        spec.actions.retain(|scheduled| !affects_timers(&scheduled.action));
        let mut oracle = Oracle::default();
        observe(&LAB, &spec.to_string(), 20_000_000, |_, step| oracle.observe(step, &trial.settings));
        counts = (counts.0 + oracle.counts.0, counts.1 + oracle.counts.1);
    }
    assert!(counts.0 > 4 && counts.1 > 4, "{counts:?}");
}
