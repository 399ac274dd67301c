//! Tests that the experiments reproduce the measurements of serf, Prometheus and Alertmanager.

use std::collections::BTreeSet;

use faultscope_conformance::testing::{
    all_series, named_series, notes_of, observe, product_spec, trial_median,
};
use faultscope_core::NodeId;
use faultscope_lab::experiment::{TrialSample, TrialSeries};
use faultscope_protocol::detector::Note;
use faultscope_protocol::detector::monitor::{AlertKind, Message};
use lab_detector::LAB;

fn median_s(series: &TrialSeries) -> f64 {
    trial_median(series, 9) / 1e6
}

#[test]
fn detection_slows_with_more_simultaneous_crashes() {
    let median_for = |name| median_s(&named_series(&LAB, "detector-accident", &[], name));
    let medians = ["serf, 1 / 5", "serf, 3 / 5", "serf, 4 / 5"].map(median_for);
    assert!((4.0..8.0).contains(&medians[0]) && medians[1] > 11.0 && medians[2] > 24.0, "{medians:?}");
}

#[test]
fn only_long_outages_are_reported() {
    for (short_outage, long_outage) in [
        ("serf, SIGSTOP 3 s", "@10000000pause.n5;@40000000resume.n5"),
        ("serf, SIGKILL 3 s", "@10000000crash.n5;@40000000restart.n5"),
    ] {
        let series = named_series(&LAB, "detector-accident", &[], short_outage);
        assert_eq!((series.trial)(1), TrialSample::Value(0.0), "{short_outage}");
        let notes = notes_of(&LAB, &product_spec(&LAB, "serf 0.9.4", 1, long_outage), 40_000_000);
        let is_reported =
            notes.iter().any(|(.., note)| matches!(note, Note::Buried { peer } if peer.number() == 5));
        assert!(is_reported, "{long_outage}");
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

#[test]
fn detection_time_depends_on_how_target_disappears() {
    let medians: Vec<f64> = all_series(&LAB, "detector-absence", &[]).iter().map(median_s).collect();
    let [fires, fires_if_hung, silent, removed, deleted] = medians[..] else {
        panic!("expected five series")
    };
    assert!(
        (5.0..7.1).contains(&fires) && (fires + 0.9..fires + 1.1).contains(&fires_if_hung),
        "{medians:?}"
    );
    assert!(silent < 5.1 && (5.5..10.6).contains(&removed) && deleted > 290.0, "{medians:?}");
}

#[test]
fn pages_follow_group_timer() {
    let series = all_series(&LAB, "detector-notice", &[]);
    assert_eq!([0, 1].map(|index| median_s(&series[index]).round()), [30.0, 330.0]);
    assert_eq!((series[2].trial)(1), TrialSample::Value(0.0), "a recovery of 60 s should not be paged");
    assert!((239.0..243.0).contains(&median_s(&series[3])));

    let recovery = "request_us=10000000;@10000000crash.n3;@100000000restart.n3";
    let mut is_paged_as_down = Vec::new();
    observe(&LAB, &product_spec(&LAB, "Alertmanager 0.25", 1, recovery), 350_000_000, |_, step| {
        for sent in &step.sent {
            if let Some(Message::Page { firing, is_watched: true, .. }) = sent.body.get() {
                is_paged_as_down.push(firing.contains(&(AlertKind::Down, NodeId::server(3))));
            }
        }
    });
    is_paged_as_down.dedup();
    assert_eq!(is_paged_as_down, [true, false], "a recovery that lasts until the next flush should be paged");
}
