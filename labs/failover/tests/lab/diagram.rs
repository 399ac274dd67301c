//! Tests that the diagram agrees with the nodes' state under faults, also after seeking backwards.

use faultscope_conformance::testing::{
    Page, any_contains, assert_shows, counterexample, diagram_at, marks_of, node_labels, session_at,
    texts_at, visit_forwards_and_backwards,
};
use faultscope_core::NodeId;
use faultscope_framework::run::focus::Focus;
use faultscope_framework::run::session::Session;
use faultscope_lab::appearance::FigurePhase;
use faultscope_protocol::failover::{Failover, SITES, WITNESS_ID};
use faultscope_sim::TypedWorld;
use lab_failover::LAB;

fn assert_matches_state(session: &Session) {
    let world: TypedWorld<'_, Failover> = session.world().into();
    let site_of = |id| match world.node(id)?.machine()? {
        Failover::Site(site) => Some(site),
        Failover::Witness(_) | Failover::Client(_) => None,
    };
    let log_of = |id| site_of(id).map(|site| &site.log).or_else(|| Some(&world.node(id)?.durable()?.log));
    let logs = SITES.map(|id| (id, log_of(id)));
    let end = logs.iter().filter_map(|(_, log)| Some((*log)?.end())).max().unwrap_or(0);
    for (id, log) in logs {
        for write in (end.saturating_sub(3)..=end).filter_map(|lsn| log?.get(lsn)?.write) {
            let letter = if write.client == NodeId::client(1) { "" } else { "B" };
            assert_shows(session, id, &format!("#{letter}{}", write.serial));
        }
    }
    for id in SITES {
        let Some(site) = site_of(id).filter(|site| site.leading.is_none()) else { continue };
        assert_shows(session, id, "standby");
        let is_marked = node_labels(session, id).contains(&"out of date".to_owned());
        assert_eq!(is_marked, site.synced != site.view.epoch, "{}", session.link());
    }
}

#[test]
fn labels_match_node_state() {
    for variant in ["witness", "active-passive-async", "two-sites"] {
        let spec = format!("failover:{variant};r1;s1;@400000cut.n1_c1;@1900000heal;@2400000crash.z2");
        visit_forwards_and_backwards(&LAB, &spec, 3_000_000, assert_matches_state);
    }
}

#[test]
fn lost_write_is_marked_on_both_sites_only_after_the_takeover() {
    let mut session = session_at(&LAB, counterexample(&LAB, "active-passive-async"), 2_000_000);
    assert_shows(&session, SITES[0], "acknowledged, but lost");
    assert_shows(&session, SITES[1], "#1 missing");
    session.seek_time(390_000);
    assert_shows(&session, SITES[0], "not yet replicated");
}

#[test]
fn lost_writes_stay_in_view_while_the_new_active_site_moves_on() {
    let spec = "failover:active-passive-async;r1;s1;clients=1;@300000cut.n1.n2;@400000crash.z1";
    let session = session_at(&LAB, spec, 4_000_000);
    assert_shows(&session, SITES[0], "#7");
    assert_shows(&session, SITES[0], "acknowledged, but lost");
    assert_shows(&session, SITES[1], "#7 missing");
}

/// Returns the line that lists the phases of the outage with their durations.
fn phases_of(labels: &[String]) -> Option<&String> {
    labels.iter().find(|label| label.starts_with("Detect "))
}

#[test]
fn measured_spans_are_compared_with_the_objectives() {
    let labels = |spec: &str| node_labels(&session_at(&LAB, spec, 5_000_000), None);
    let slow_dns = labels("failover:witness;r1;s1;ttl_us=3000000;@500000crash.z1");
    for text in ["Site 1 fails", "No order lost", "RPO met", "RTO limit 2 s", "RTO missed"] {
        assert!(any_contains(&slow_dns, text), "{text}: {slow_dns:?}");
    }
    let lagging = labels(
        "failover:active-passive-async;r1;s1;ttl_us=200000;@100000latency.n1-n2.300000-300000;\
        @900000cut.n1;@900000crash.z1",
    );
    for text in ["orders lost", "RPO limit 0.1 s", "RPO missed", "RTO met"] {
        assert!(any_contains(&lagging, text), "{text}: {lagging:?}");
    }
    assert!(!any_contains(&labels("failover:witness;r1;s1"), "RPO"), "there is nothing to measure yet");
}

#[test]
fn recovery_time_grows_until_a_client_is_served() {
    // Returns the duration shown for each phase so far, and whether the outage is over.
    let recovery_at = |variant: &str, site: &str, at_us: u64| {
        let session = session_at(&LAB, &format!("failover:{variant};r1;s1;@500000crash.{site}"), at_us);
        let labels = node_labels(&session, None);
        let phases: Vec<String> = phases_of(&labels)?.split(" · ").map(str::to_owned).collect();
        Some((phases, !any_contains(&labels, "and counting")))
    };
    assert_eq!(recovery_at("witness", "z1", 400_000), None);
    assert!(matches!(recovery_at("witness", "z1", 800_000), Some((phases, false)) if phases.len() == 1));
    let (phases, is_complete) = recovery_at("witness", "z1", 3_000_000).expect("there should be an outage");
    // The timeout runs from the last message, which may arrive shortly before the crash.
    assert!(is_complete && phases[0] == "Detect 0.46 s" && phases[2] == "Start up 0.3 s", "{phases:?}");
    assert_eq!(recovery_at("active-passive-async", "z2", 3_000_000), None, "no client had to wait");
}

#[test]
fn recovery_time_stays_when_the_former_active_site_rejoins() {
    let spec = "failover:two-sites;r1;s1;clients=2;operations=0;latency_us=5000-5000;disk_us=2000-2000;\
        @300000do.c1.write;@340000cut.n1_c1;@1130000do.c1.write;@1130000do.c2.write;@1160000heal";
    let durations = |at_us| phases_of(&node_labels(&session_at(&LAB, spec, at_us), None)).cloned();
    assert_eq!(durations(1_159_000).map(|line| line.split(" · ").count()), Some(4));
    assert_eq!(durations(2_000_000), durations(1_159_000));
    for at_us in [1_159_000, 2_000_000] {
        let labels = node_labels(&session_at(&LAB, spec, at_us), None);
        assert!(labels.iter().any(|label| label == "0.81 s of outage"), "{at_us} µs: {labels:?}");
    }
}

#[test]
fn outage_ends_without_an_order_if_no_client_waits() {
    let spec = "failover:witness;r1;s1;operations=0;@1000000crash.n1;@9000000do.c1.write";
    let outages = [8_000_000, 12_000_000].map(|at_us| {
        node_labels(&session_at(&LAB, spec, at_us), None)
            .into_iter()
            .find(|label| label.ends_with("of outage"))
    });
    assert!(outages[0].is_some() && outages[0] == outages[1], "{outages:?}");
}

#[test]
fn outage_that_a_repair_ends_stays_on_the_axis() {
    let spec = "failover:witness;r1;s1;operations=0;@500000crash.n3;@1000000pause.n2;@4000000resume.n2";
    let [early, late] = [5_000_000, 9_000_000].map(|at_us| node_labels(&session_at(&LAB, spec, at_us), None));
    for text in ["Site 2 fails", "s of outage", "RTO missed"] {
        assert!(any_contains(&late, text), "{text}: {late:?}");
    }
    assert_eq!(phases_of(&early), phases_of(&late));
}

#[test]
fn partition_that_stops_no_order_is_no_outage() {
    let spec = "failover:active-passive-async;r1;s1;operations=0;@500000crash.n3;@1000000cut.n2";
    assert!(!any_contains(&node_labels(&session_at(&LAB, spec, 5_000_000), None), "RTO"));
}

#[test]
fn unanswered_request_to_switch_is_no_outage() {
    let spec = "failover:witness;r1;s1;operations=0;@500000crash.n3;@1000000do.n2.activate";
    assert!(!any_contains(&node_labels(&session_at(&LAB, spec, 8_000_000), None), "RTO"));
}

#[test]
fn idle_client_is_not_called_expired() {
    let session = session_at(&LAB, "failover:witness;r1;s1;operations=0;@1000do.c1.write", 8_000_000);
    assert_shows(&session, NodeId::client(1), "last used: Site 1");
}

#[test]
fn undetected_fault_does_not_revive_an_earlier_outage() {
    let spec =
        "failover:witness;r1;s1;operations=0;@1000000do.n2.activate;@8000000pause.n1;@8050000resume.n1";
    assert!(!any_contains(&node_labels(&session_at(&LAB, spec, 9_000_000), None), "RTO missed"));
}

#[test]
fn outage_keeps_its_start_when_a_site_restarts() {
    let spec = "failover:witness;r1;s1;operations=0;@300000crash.n3;@400000crash.n2;@2000000crash.n1;\
        @3000000restart.n2";
    let texts = texts_at(&session_at(&LAB, spec, 4_000_000), (760.0, 520.0));
    assert!(any_contains(&texts, "Site 2 fails"), "{texts:?}");
}

#[test]
fn frozen_site_is_not_said_to_take_orders() {
    let spec = "failover:two-sites;r1;s1;operations=0;@300000cut.n1.n2;@3000000pause.n1";
    let texts = texts_at(&session_at(&LAB, spec, 4_000_000), (870.0, 588.0));
    assert!(any_contains(&texts, "Down for") && !any_contains(&texts, "Both data centres take"), "{texts:?}");
}

#[test]
fn suspicion_is_not_called_an_outage() {
    let spec = "failover:witness;r1;s1;operations=0;@300000processor.n1.900000-900000";
    let frames = (3..30).map(|tenths| texts_at(&session_at(&LAB, spec, tenths * 100_000), (870.0, 588.0)));
    let mut changed = frames.filter(|texts| !any_contains(texts, "data centres"));
    let texts = changed.next().unwrap();
    assert!(any_contains(&texts, "No heartbeat for"), "{texts:?}");
}

#[test]
fn headline_follows_an_order_from_risk_to_loss() {
    let lossy = counterexample(&LAB, "active-passive-async");
    for (spec, at_us, headline) in [
        ("failover:witness;r1;s1;operations=2", 900_000, "4 orders safe in both data centres"),
        (lossy, 390_000, "1 order in only one data centre"),
        (lossy, 3_000_000, "Lost: 1 order. Down for"),
        (counterexample(&LAB, "two-sites"), 3_000_000, "Both data centres take orders"),
    ] {
        for size in [(870.0, 588.0), (360.0, 340.0)] {
            let texts = texts_at(&session_at(&LAB, spec, at_us), size);
            assert!(any_contains(&texts, headline), "{headline}: {texts:?}");
        }
    }
}

#[test]
fn losses_are_not_called_orders_with_the_look_of_writes() {
    let spec = counterexample(&LAB, "active-passive-async").replace("clients=1", "clients=2;look=writes");
    let texts = texts_at(&session_at(&LAB, &spec, 3_000_000), (870.0, 588.0));
    assert!(any_contains(&texts, "1 write lost") && !any_contains(&texts, "order"), "{texts:?}");
}

#[test]
fn narrow_figure_leaves_room_around_the_witness() {
    let mut page = Page::open(&LAB, "failover:witness;r1;s1;clients=2", 300_000, (360.0, 408.0));
    let hidden_parts = vec!["timeline".to_owned(), "ttl".to_owned()];
    page.session.set_focus(Focus { hidden_parts, ..Focus::default() });
    page.options.figure = Some(FigurePhase::AtRest);
    let scene = page.scene();
    let [left, witness, right, site] =
        [NodeId::client(1), WITNESS_ID, NodeId::client(2), SITES[0]].map(|id| {
            let mark = marks_of(&scene, id).next().expect("the node should be drawn");
            scene.body_of(mark.hit_target).expect("the node should have a body")
        });
    let gaps = [witness.x - left.right(), right.x - witness.right(), site.y - witness.bottom()];
    assert!(gaps.iter().all(|&gap| gap >= 40.0), "{gaps:?}");
}

#[test]
fn play_on_a_phone_leaves_room_beside_the_witness() {
    let session = session_at(&LAB, "failover:witness;r1;s1;clients=2", 300_000);
    let size = (390.0, 400.0);
    let scene = diagram_at(&session, size);
    let [left, witness, right] = [NodeId::client(1), WITNESS_ID, NodeId::client(2)].map(|id| {
        let mark = marks_of(&scene, id).next().expect("the node should be drawn");
        scene.body_of(mark.hit_target).expect("the node should have a body")
    });
    let gaps = [witness.x - left.right(), right.x - witness.right()];
    assert!(gaps.iter().all(|&gap| gap >= 40.0), "{gaps:?}");
    let texts = texts_at(&session, size);
    assert!(any_contains(&texts, "cached: Site 1") && any_contains(&texts, "TTL"), "{texts:?}");
}
