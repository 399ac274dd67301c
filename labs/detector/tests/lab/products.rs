//! Tests that the presets reproduce measurements of serf 0.9.4, Prometheus 2.42.0 and Alertmanager 0.25.

use std::collections::BTreeSet;

use faultscope_conformance::testing::{
    body_of, median_over_seeds, notes_of, product_run, random_us, seconds_until_note, sent_messages,
};
use faultscope_core::NodeId;
use faultscope_protocol::detector::Note;
use faultscope_protocol::detector::monitor::{Alert, AlertKind, Message, Note as MonitorNote};
use faultscope_sim::{KeyedRandom, Run, Step, StepKind};
use lab_detector::LAB;

const SERF: &str = "serf 0.9.4";
const PROMETHEUS: &str = "Prometheus 2.42.0, for: 5s";
const SECOND_US: u64 = 1_000_000;
/// The time by which every member has received a message from every other.
const WARM_UP_US: u64 = 10 * SECOND_US;
/// The longest wait for a fault to be noticed.
const LIMIT_US: u64 = 400 * SECOND_US;

fn fault_time_us(seed: u64) -> u64 {
    WARM_UP_US + random_us(seed, "moment", SECOND_US)
}

/// serf took about 5.8, 15.1 and 32 s for one, three and four of five members, and 7.9 s for one of thirty.
#[test]
fn detection_slows_with_more_simultaneous_crashes() {
    let median_s = |preset: &str, dead: u32| {
        median_over_seeds(9, |seed| {
            let from_us = fault_time_us(seed);
            let victim = NodeId::server(KeyedRandom::new(seed, "which", 0, 0).below(dead) as u16 + 1);
            let crashes = Vec::from_iter((1..=dead).map(|number| format!("@{from_us}crash.n{number}")));
            let mut run = product_run(&LAB, preset, seed, &format!("disk_us=0-0;{}", crashes.join(";")));
            let declares_faulty = |note: &Note| matches!(note, &Note::Buried { peer } if peer == victim);
            seconds_until_note(&mut run, from_us, LIMIT_US, declares_faulty).expect("detection")
        })
    };
    let medians = [1, 3, 4].map(|dead| median_s(SERF, dead));
    assert!((4.0..8.0).contains(&medians[0]) && medians[1] > 11.0 && medians[2] > 24.0, "{medians:?}");
    let among_thirty = median_s("serf 0.9.4, n = 30", 1);
    assert!((6.0..10.0).contains(&among_thirty), "{among_thirty}");
}

#[test]
fn only_long_outages_are_reported() {
    let from_us = fault_time_us(1);
    let is_report =
        |note: &Note| matches!(note, Note::Buried { peer } | Note::Restarted { peer } if peer.number() == 5);
    for (fault, recovery) in [("pause", "resume"), ("crash", "restart")] {
        let is_reported = |outage_us: u64| {
            let fields = format!("disk_us=0-0;@{from_us}{fault}.n5;@{}{recovery}.n5", from_us + outage_us);
            // An unconfirmed suspicion lasts 24 s.
            seconds_until_note(&mut product_run(&LAB, SERF, 1, &fields), from_us, 28 * SECOND_US, is_report)
                .is_some()
        };
        assert!(!is_reported(3 * SECOND_US) && is_reported(30 * SECOND_US), "{fault}");
    }
}

/// Three members of memberlist 0.2.2 stayed split after a partition of 12 s or more.
#[test]
fn swim_heals_after_a_long_partition_only_by_probing_faulty_members() {
    for (partition_s, seed) in [(12, 1), (12, 2), (120, 1), (120, 2)] {
        let heal_us = (1 + partition_s) * 1_000_000;
        // Returns the number of pairs in which one member holds the other to be faulty.
        let faulty_pairs = |without: &str, at_us: u64| {
            let spec = format!(
                "detector:swim;r1;s{seed};members=3;latency_us=1000-1000;interval_us=1000000;ack_us=500000;\
                 suspicion_us=4000000;{without}@1000000cut.n1;@{heal_us}heal"
            );
            let mut pairs = BTreeSet::new();
            for (_, node, note) in notes_of(&LAB, &spec, at_us) {
                match note {
                    Note::Buried { peer } => pairs.insert((node, peer)),
                    Note::Trusts { peer, .. } => pairs.remove(&(node, peer)),
                    _ => false,
                };
            }
            pairs.len()
        };
        let context = format!("{partition_s} s, seed {seed}");
        assert_eq!(faulty_pairs("", heal_us), 4, "{context}");
        assert_eq!(faulty_pairs("", heal_us + 5_000_000), 0, "{context}");
        assert_eq!(faulty_pairs("without=ask-the-dead;", heal_us + 60_000_000), 4, "{context}");
    }
}

/// Starts a monitoring run with little user traffic, which is irrelevant to these measurements.
fn monitoring_run(preset: &str, seed: u64, fields: &str) -> Run {
    product_run(&LAB, preset, seed, &format!("disk_us=0-0;request_us=10000000;{fields}"))
}

/// Prometheus fired 6.4 s after a crash and 7.4 s after a hang. It kept the last sample of a deleted target for 12 s,
/// and that of a deleted job for 297 s.
#[test]
fn detection_time_depends_on_how_target_disappears() {
    const SLOW: &str = "Prometheus 2.42.0, scrape_interval: 5s";
    let median_s = |preset: &str, settings: &str, action: &str, is_noticed: fn(&MonitorNote) -> bool| {
        median_over_seeds(9, |seed| {
            // This time is independent of the phase of the scrapes.
            let from_us = WARM_UP_US + random_us(seed, "moment", 5 * SECOND_US);
            let mut run = monitoring_run(preset, seed, &format!("{settings}@{from_us}{action}"));
            seconds_until_note(&mut run, from_us, LIMIT_US, is_noticed).expect(action)
        })
    };
    let fires = |note: &MonitorNote| matches!(note, MonitorNote::Fires { cause: AlertKind::Down, .. });
    let crashed = median_s(PROMETHEUS, "", "crash.n3", fires);
    // A scrape of a hung target waits for the full timeout.
    let hung = median_s(PROMETHEUS, "scrape_timeout_us=1000000;", "pause.n3", fires);
    assert!((5.0..7.1).contains(&crashed) && (0.9..1.1).contains(&(hung - crashed)), "{crashed} {hung}");

    let expires =
        |note: &MonitorNote| matches!(note, MonitorNote::WentStale { .. } | MonitorNote::Forgotten { .. });
    let silent = median_s(SLOW, "", "crash.n3", |note| matches!(note, MonitorNote::Silent { .. }));
    let removed = median_s(SLOW, "", "do.n1.remove.n3", expires);
    let deleted = median_s(SLOW, "", "do.n1.delete", expires);
    assert!(
        silent < 5.1 && (5.5..10.6).contains(&removed) && deleted > 290.0,
        "{silent} {removed} {deleted}"
    );
}

/// Returns the alerts of each page sent in `step`, except those of the dead man's switch.
fn pages_in(step: &Step) -> impl Iterator<Item = &Vec<Alert>> {
    sent_messages(step).filter_map(|message| match message {
        Message::Page { firing, is_watched: true, .. } => Some(firing),
        _ => None,
    })
}

/// Crashes n3, which is the front end, so that no other alert fires. For each page until the second flush, returns the
/// seconds since the first alert, and whether it reports `server` as down.
fn pages_about(server: u16, seed: u64, later_actions: &str) -> Vec<(f64, bool)> {
    let from_us = fault_time_us(seed);
    let mut run = monitoring_run("Alertmanager 0.25", seed, &format!("@{from_us}crash.n3{later_actions}"));
    let (mut first_alert_us, mut pages) = (None, Vec::new());
    run.play_with_observer(from_us + 340 * SECOND_US, u64::MAX, |_, step| {
        if matches!(body_of(step, StepKind::Deliver), Some(Message::Alarms { firing, .. }) if !firing.is_empty()) {
            first_alert_us.get_or_insert(step.at_us);
        }
        for firing in pages_in(step) {
            let delay_us = step.at_us - first_alert_us.expect("an alert should precede a page");
            pages.push((delay_us as f64 / 1e6, firing.contains(&(AlertKind::Down, NodeId::server(server)))));
        }
    });
    pages
}

/// Alertmanager paged after 30 s, and for a second alert after 330 s. Those of a killed Prometheus expired after 240 s.
#[test]
fn pages_follow_group_timer() {
    let delay_s = |pages: Vec<(f64, bool)>| pages.iter().find(|(_, is_down)| *is_down).expect("a page").0;
    let first = median_over_seeds(9, |seed| delay_s(pages_about(3, seed, "")));
    let second = median_over_seeds(9, |seed| {
        delay_s(pages_about(4, seed, &format!(";@{}crash.n4", fault_time_us(seed) + 40 * SECOND_US)))
    });
    assert_eq!([first.round(), second.round()], [30.0, 330.0]);

    let paged_as_down = |actions: &str| {
        let mut states = Vec::from_iter(pages_about(3, 1, actions).into_iter().map(|(_, is_down)| is_down));
        states.dedup();
        states
    };
    assert_eq!(paged_as_down(";@100000000restart.n3;@160000000crash.n3"), [true], "a recovery of 60 s");
    assert_eq!(paged_as_down(";@100000000restart.n3"), [true, false], "a recovery until the next flush");

    let false_all_clear_s = median_over_seeds(9, |seed| {
        let from_us = fault_time_us(seed) + 10 * SECOND_US;
        let mut run = monitoring_run(PROMETHEUS, seed, &format!("@{WARM_UP_US}crash.n3;@{from_us}crash.n1"));
        run.play_until(from_us, u64::MAX);
        let resolved_us = run.play_until_found(from_us + LIMIT_US, |_, step| {
            pages_in(step).any(Vec::is_empty).then_some(step.at_us)
        });
        (resolved_us.expect("the alert should expire") - from_us) as f64 / 1e6
    });
    assert!((239.0..243.0).contains(&false_all_clear_s), "{false_all_clear_s}");
}
