//! Tests that the diagram agrees with the nodes' state under faults, also after seeking backwards.

use faultscope_framework::run::session::Session;
use faultscope_protocol::failover::SITES;

use super::recovery::recovery;
use crate::failover::{LOST_WRITE_RUN, World, query};
use crate::testing::{assert_shows, node_labels, session_at, visit_forwards_and_backwards};

fn assert_matches_state(session: &Session) {
    let world: World<'_> = session.world().into();
    let logs = SITES.map(|id| (id, world.node(id).and_then(query::log_of)));
    let end = logs.iter().filter_map(|(_, log)| Some((*log)?.end())).max().unwrap_or(0);
    for (id, log) in logs {
        for write in (end.saturating_sub(3)..=end).filter_map(|lsn| log?.get(lsn)?.write) {
            assert_shows(session, id, &write.to_string());
        }
    }
    for (id, site) in query::sites(world).filter(|(_, site)| site.leading.is_none()) {
        assert_shows(session, id, "standby");
        let is_marked = node_labels(session, id).contains(&"out of date".to_owned());
        assert_eq!(is_marked, site.synced != site.view.epoch, "{}", session.link());
    }
}

#[test]
fn labels_match_node_state() {
    for variant in ["witness", "active-passive-async", "two-sites"] {
        let spec = format!("failover:{variant};r1;s1;@400000cut.n1_c1;@1900000heal;@2400000crash.z2");
        visit_forwards_and_backwards(&spec, 3_000_000, assert_matches_state);
    }
}

#[test]
fn lost_write_is_marked_on_both_sites_only_after_the_takeover() {
    let mut session = session_at(LOST_WRITE_RUN, 2_000_000);
    assert_shows(&session, SITES[0], "acknowledged, but lost");
    assert_shows(&session, SITES[1], "a1 missing");
    session.seek_time(390_000);
    assert_shows(&session, SITES[0], "not yet replicated");
}

#[test]
fn recovery_time_grows_until_a_client_is_served() {
    let recovery_at = |variant: &str, site: &str, at_us: u64| {
        let session = session_at(&format!("failover:{variant};r1;s1;@500000crash.{site}"), at_us);
        recovery(session.world().into(), at_us).map(|recovery| (recovery.phases_us, recovery.is_complete))
    };
    assert_eq!(recovery_at("witness", "z1", 400_000), None);
    assert!(
        matches!(recovery_at("witness", "z1", 800_000), Some((phases_us, false)) if phases_us.len() == 1)
    );
    let (phases_us, is_complete) =
        recovery_at("witness", "z1", 3_000_000).expect("there should be an outage");
    assert!(is_complete && phases_us[0] == 500_000 && phases_us[2] == 300_000, "{phases_us:?}");
    assert_eq!(recovery_at("active-passive-async", "z2", 3_000_000), None, "no client had to wait");
}
