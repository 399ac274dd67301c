//! Tests the experiments against formulas and against measurements of HAProxy and nginx.

use faultscope_conformance::testing::{
    all_series, is_triggered, machine_of, named_series, notes_of, play, product, reference_value, trial_mean,
    trial_value, trial_values,
};
use faultscope_core::NodeId;
use faultscope_lab::experiment::TrialSample;
use faultscope_protocol::balance::{Balance, Note, Status};
use lab_balance::LAB;

/// The reference values are 1/(1−λ) and those in the paper's table.
#[test]
fn formulas_match_published_values() {
    let reference: Vec<f64> = all_series(&LAB, "balance-sojourn", &[]).iter().map(reference_value).collect();
    assert!((reference[0] - 10.0).abs() < 1e-6 && (reference[1] - 2.614).abs() < 1e-3, "{reference:?}");
    let max = ["n = 1000, random", "n = 1000, two-choices"]
        .map(|name| reference_value(&named_series(&LAB, "balance-max-load", &[], name)));
    assert!((5.3..5.7).contains(&max[0]) && (2.8..3.2).contains(&max[1]), "{max:?}");
}

#[test]
fn max_load_matches_fluid_limit() {
    for servers in ["20", "60", "200"] {
        for series in all_series(&LAB, "balance-max-load", &[("most", servers)]).into_iter().rev().take(2) {
            let (mean, reference) = (trial_mean(&series, 300), reference_value(&series));
            assert!((mean - reference).abs() < 0.15, "{}: {mean} {reference}", series.name);
        }
    }
}

#[test]
fn redispatch_masks_server_crash() {
    let series = |name| named_series(&LAB, "balance-failover", &[("rate", "30")], name);
    let lost = trial_mean(&series("HAProxy"), 6);
    assert!((35.0..65.0).contains(&lost), "lost {lost}, expected about 50");
    assert_eq!(trial_value(&series("nginx"), 1), 0.0);
    // Only requests that the server had accepted are lost: one arrives every 100 ms and takes 10 ms.
    let losses = trial_values(&series("HAProxy, redispatch"), 30);
    assert!((1.0..10.0).contains(&losses.iter().sum::<f64>()), "{losses:?}");
    assert!(losses.iter().all(|&lost| lost < 2.0), "{losses:?}");
    let user_failures = trial_value(&series("HAProxy, 1 user"), 1);
    assert!(
        (1.0..=3.0).contains(&user_failures),
        "{user_failures}: a closed-loop user should see few failures"
    );
}

#[test]
fn one_request_ejects_all_servers() {
    let outage_s = |name| trial_value(&named_series(&LAB, "balance-outage", &[], name), 1) / 1e6;
    let slow = outage_s("nginx, 1 slow GET");
    assert!((7.9..8.1).contains(&slow), "{slow}");
    let restarted = outage_s("nginx, 3 restarts");
    assert!((9.0..10.0).contains(&restarted), "{restarted}");
    // Without a request during the restarts, no server is ejected.
    let has_rejection = |spec: &str| {
        let notes = notes_of(&LAB, spec, 20_000_000);
        notes.iter().any(|(.., note)| matches!(note, Note::Ended { status: Status::Unavailable, .. }))
    };
    let restarts = product(&LAB, "nginx 1.22.1, 3 restarts").run;
    assert!(has_rejection(restarts) && !has_rejection(&restarts.replace("@1300000do.c1.get.usual;", "")));
}

#[test]
fn slow_start_shortens_streak_to_recovered_server() {
    let streak = |name| trial_value(&named_series(&LAB, "balance-newcomer", &[("rate", "50")], name), 1);
    let streaks = ["HAProxy, leastconn", "HAProxy, leastconn, slowstart", "HAProxy, roundrobin"].map(streak);
    assert!(
        (28.0..=36.0).contains(&streaks[0]) && (3.0..15.0).contains(&streaks[1]) && streaks[2] <= 2.0,
        "{streaks:?}"
    );
}

/// The measured behaviour appears within the first seconds of each run.
#[test]
fn preset_runs_show_measured_behavior() {
    // Each row has the number of available servers, and whether all were out and one got a burst.
    for (name, until_s, expected) in [
        // A flapping server is never marked down.
        ("HAProxy 2.6.12, retries 0", 24, (2, false, false)),
        // A hung server passes TCP checks.
        ("HAProxy 2.6.12, TCP check", 16, (3, false, false)),
        ("HAProxy 2.6.12, HTTP check", 16, (2, false, false)),
        ("HAProxy 2.6.12, leastconn, redispatch", 9, (3, false, true)),
        ("HAProxy 2.6.12, leastconn, redispatch, slowstart 20s", 9, (3, false, false)),
        // The server that fails fast gets nearly all requests.
        ("nginx 1.22.1, least_conn", 3, (3, false, true)),
        ("nginx 1.22.1, proxy_read_timeout 1s", 10, (0, true, false)),
        ("nginx 1.22.1, 3 restarts", 10, (0, true, false)),
    ] {
        let session = play(&LAB, product(&LAB, name).run, until_s * 1_000_000);
        let Balance::Balancer(balancer) = machine_of(&session, NodeId::server(1)) else {
            panic!("n1 should be a balancer")
        };
        let up = balancer.backends.iter().filter(|backend| backend.is_available()).count();
        assert_eq!(
            (up, is_triggered(&session, "all-out"), is_triggered(&session, "burst")),
            expected,
            "{name}"
        );
    }
}

/// The sample of a fault that is never detected.
const UNDETECTED: TrialSample = TrialSample::Censored(150e6);

fn detection(name: &str, fall: &str) -> TrialSample {
    (named_series(&LAB, "balance-detection", &[("fall", fall)], name).trial)(1)
}

/// A hang is detected by an HTTP check, or by a TCP check once the backlog is full.
#[test]
fn hang_detection_depends_on_check_kind() {
    let seconds = |name| detection(name, "3").lower_bound().unwrap() / 1e6;
    assert!((9.9..12.1).contains(&seconds("HAProxy, hang, HTTP check")));
    assert!((22.0..26.0).contains(&seconds("HAProxy, hang, TCP check, 30/s")));
    assert_eq!(detection("HAProxy, hang, TCP check, 0/s", "3"), UNDETECTED);
}

/// Failures must be consecutive, unless the server has never responded.
#[test]
fn fall_threshold_applies_after_first_success() {
    assert!(detection("HAProxy, crash", "3").lower_bound() > Some(3.9e6));
    assert!(detection("HAProxy, crash, just started", "3").lower_bound() < Some(2.1e6));
    assert_eq!(detection("HAProxy, flapping", "3"), UNDETECTED);
    assert!(
        matches!(detection("HAProxy, flapping", "2"), TrialSample::Value(_)),
        "two consecutive checks should fail"
    );
}

fn failure_rate(name: &str) -> f64 {
    trial_mean(&named_series(&LAB, "balance-bad-server", &[], name), 4)
}

/// A server that fails fast has few outstanding requests, so it appears the least loaded.
#[test]
fn least_connections_favors_fast_failing_server() {
    let [least_connections, round_robin] = ["HAProxy, leastconn", "HAProxy, roundrobin"].map(failure_rate);
    assert!((0.8..0.95).contains(&least_connections), "{least_connections}");
    assert!((0.31..0.36).contains(&round_robin), "{round_robin}");
    assert!((failure_rate("nginx, least_conn") - least_connections).abs() < 0.02);
    // Slower errors attract fewer requests.
    let slower =
        trial_value(&named_series(&LAB, "balance-bad-server", &[("way", "7")], "HAProxy, leastconn"), 1);
    assert!((0.68..0.80).contains(&slower), "{slower}");
}

#[test]
fn flapping_server_fails_most_of_its_requests() {
    let lost = failure_rate("HAProxy, 1 of 2 flapping");
    assert!((0.36..0.41).contains(&lost), "{lost}");
}
