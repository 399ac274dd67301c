//! Tests that the presets reproduce measurements of HAProxy 2.6.12 and nginx 1.22.1.

use faultscope_conformance::testing::{
    is_triggered, machine_of, notes_of, play, product, product_run, random_us, seconds_until_note, step_notes,
};
use faultscope_core::NodeId;
use faultscope_protocol::balance::{Balance, Message, Note, Status};
use faultscope_sim::{KeyedRandom, Run};
use lab_balance::LAB;

const HAPROXY: &str = "HAProxy 2.6.12";
const LEASTCONN: &str = "HAProxy 2.6.12, leastconn, redispatch";
const NGINX: &str = "nginx 1.22.1";
/// The time after which a fault counts as never detected.
const DETECTION_LIMIT_US: u64 = 150_000_000;
/// The time between the checks that a flapping server passes: three intervals, one round trip and two timeouts.
const FLAP_PERIOD_US: u64 = 3 * 2_000_000 + 2_000 + 2 * 10_000;

fn start(preset: &str, seed: u64, fields: &str) -> Run {
    product_run(&LAB, preset, seed, &format!("disk_us=0-0;{fields}"))
}

/// Returns the numbers of requests that have succeeded and failed by `at_us`.
fn request_counts(run: &mut Run, at_us: u64) -> (f64, f64) {
    run.play_until(at_us, u64::MAX);
    match run.head().world.node(NodeId::client(1)).and_then(|node| node.machine()) {
        Some(Balance::Client(client)) => (client.ok as f64, client.failed as f64),
        _ => panic!("c1 should be up"),
    }
}

/// At 200 requests per second, HAProxy lost 337, or 1 with redispatch, and nginx none. A single user lost 2.
#[test]
fn redispatch_masks_server_crash() {
    let failures = |preset: &str, load: &str, seed| {
        // Six seconds cover every phase of the checks and of the round robin.
        let crash_us = 10_000_000 + random_us(seed, "crash", 6_000_000);
        let mut run = start(preset, seed, &format!("@9000000do.c1.{load};@{crash_us}crash.n3"));
        request_counts(&mut run, crash_us + 10_000_000).1
    };
    let lost = (0..6).map(|seed| failures(HAPROXY, "rate.30", seed)).sum::<f64>() / 6.0;
    assert!((35.0..65.0).contains(&lost), "lost {lost}, expected about 50");
    assert_eq!(failures(NGINX, "rate.30", 1), 0.0);
    // Only requests that the server had accepted are lost: one arrives every 100 ms and takes 10 ms.
    let losses = Vec::from_iter((0..30).map(|seed| failures("HAProxy 2.6.12, redispatch", "rate.30", seed)));
    assert!((1.0..10.0).contains(&losses.iter().sum::<f64>()), "{losses:?}");
    assert!(losses.iter().all(|&lost| lost < 2.0), "{losses:?}");
    let user_failures = failures(HAPROXY, "users.1", 1);
    assert!(
        (1.0..=3.0).contains(&user_failures),
        "{user_failures}: a closed-loop user should see few failures"
    );
}

fn is_rejection(note: &Note) -> bool {
    matches!(note, Note::Ended { status: Status::Unavailable, .. })
}

/// Returns the time from nginx's first rejection after `from_us` to its next success.
fn outage_s(actions: &str, from_us: u64) -> f64 {
    let mut run = start(NGINX, 1, actions);
    let is_success = |note: &Note| matches!(note, Note::Ended { status: Status::Ok, .. });
    let start_s = seconds_until_note(&mut run, from_us, 20_000_000, is_rejection).expect("a rejection");
    seconds_until_note(&mut run, from_us, 20_000_000, is_success).expect("a success") - start_s
}

/// nginx rejected everything for 8 to 9 s after one slow request, and for 8.6 to 10.9 s after three restarts.
#[test]
fn one_request_ejects_all_servers() {
    let slow_us = 1_000_000 + random_us(1, "slow", 1_000_000);
    let slow = outage_s(&format!("@500000do.c1.rate.20;@{slow_us}do.c1.get.slow"), slow_us);
    assert!((7.9..8.1).contains(&slow), "{slow}");
    let actions = "@950000crash.n2;@950000crash.n3;@950000crash.n4;@1000000do.c1.get.usual;@1300000restart.n2;\
        @1500000restart.n3;@1700000restart.n4;@1701000do.c1.rate.20";
    let restarted = outage_s(actions, 1_700_000);
    assert!((9.0..10.0).contains(&restarted), "{restarted}");
    // Without a request during the restarts, no server is ejected.
    let has_rejection =
        |spec: &str| notes_of(&LAB, spec, 20_000_000).iter().any(|(.., note)| is_rejection(note));
    let restarts = product(&LAB, "nginx 1.22.1, 3 restarts").run;
    assert!(has_rejection(restarts) && !has_rejection(&restarts.replace("@1300000do.c1.get.usual;", "")));
}

/// Returns the most consecutive requests that a recovered server receives, at 50 per second that take 2 s each.
fn longest_streak(preset: &str) -> u32 {
    let restart_us = 3_000_000 + random_us(1, "back", 1_000_000);
    let fields = format!(
        "service_us=2000000;server_timeout_us=10000000;@1000crash.n4;@100000do.c1.rate.50;@{restart_us}restart.n4"
    );
    let (mut streak, mut longest) = (0, 0);
    start(preset, 1, &fields).play_with_observer(restart_us + 25_000_000, u64::MAX, |_, step| {
        for note in step_notes(step) {
            if let &Note::Picked { server, .. } = note {
                streak = if server == NodeId::server(4) && step.at_us > restart_us { streak + 1 } else { 0 };
                longest = longest.max(streak);
            }
        }
    });
    longest
}

/// HAProxy's streak was 31, or 7 to 8 with slow start. Round robin caused none.
#[test]
fn slow_start_shortens_streak_to_recovered_server() {
    let streaks =
        [LEASTCONN, "HAProxy 2.6.12, leastconn, redispatch, slowstart 20s", HAPROXY].map(longest_streak);
    assert!(
        (28..=36).contains(&streaks[0]) && (3..15).contains(&streaks[1]) && streaks[2] <= 2,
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

/// Returns the time from `fault_us` until n3 is marked down, if it ever is.
fn detection_s(mut run: Run, fault_us: u64) -> Option<f64> {
    let is_marked_down = |note: &Note| matches!(note, Note::MarkedDown { server } if server.number() == 3);
    seconds_until_note(&mut run, fault_us, DETECTION_LIMIT_US, is_marked_down)
}

/// HAProxy's HTTP check took 11.7 s. Its TCP check fails only once the backlog is full, which took about 24 s at 30
/// requests per second, and about 75 s at 6.
#[test]
fn hang_detection_depends_on_check_kind() {
    let hang_us = 3_000_000 + random_us(1, "fault", 2_000_000);
    let seconds = |check: &str, rate: u32| {
        let actions = format!("@1000000do.c1.rate.{rate};@{hang_us}do.n3.answer.never");
        detection_s(start(&format!("HAProxy 2.6.12, {check} check"), 1, &actions), hang_us)
    };
    for (check, rate, expected) in [("HTTP", 0, 9.9..12.1), ("TCP", 30, 22.0..26.0), ("TCP", 6, 72.0..78.0)] {
        let actual = seconds(check, rate).expect("the hang should be detected");
        assert!(expected.contains(&actual), "{check}, {rate}: {actual}");
    }
    assert_eq!(seconds("TCP", 0), None);
}

/// Returns a run in which n3 repeatedly passes one check and misses two, and the time of its first crash.
fn flapping_run(seed: u64, fall: u32, until_us: u64) -> (Run, u64) {
    const PRESET: &str = "HAProxy 2.6.12, retries 0";
    const UP_US: u64 = FLAP_PERIOD_US * 23 / 100;
    let mut fields = format!("fall={fall}");
    let first_check_us = start(PRESET, seed, &fields).play_until_found(FLAP_PERIOD_US, |_, step| {
        let mut sent = step.sent.iter().filter(|sent| sent.to == NodeId::server(3));
        sent.any(|sent| matches!(sent.body.get(), Some(Message::Check { .. }))).then_some(step.at_us)
    });
    // The server is up for a window around each check that it passes, at a random offset.
    let before_us = KeyedRandom::new(seed, "up", 0, 0).in_range(&(100_000..UP_US - 100_000));
    let first_crash_us = first_check_us.expect("n3 should be checked") + UP_US - before_us;
    fields += ";@1000do.c1.rate.10";
    for crash_us in (first_crash_us..until_us).step_by(FLAP_PERIOD_US as usize) {
        fields += &format!(";@{crash_us}crash.n3;@{}restart.n3", crash_us + FLAP_PERIOD_US - UP_US);
    }
    (start(PRESET, seed, &fields), first_crash_us)
}

/// Failures must be consecutive, unless the server has never responded. HAProxy took 5.0 s and 0.8 s.
#[test]
fn fall_threshold_applies_after_first_success() {
    let crash =
        |at_us| detection_s(start(HAPROXY, 1, &format!("@{at_us}crash.n3")), at_us).expect("detection");
    assert!(crash(3_000_000 + random_us(1, "fault", 2_000_000)) > 3.9);
    assert!(crash(1_000) < 2.1);
    let flapping = |fall| {
        let (run, since_us) = flapping_run(1, fall, DETECTION_LIMIT_US);
        detection_s(run, since_us)
    };
    assert_eq!(flapping(3), None);
    assert!(flapping(2).is_some(), "two consecutive checks should fail");
}

/// Returns the fraction of requests that fail between `from_us` and `until_us`.
fn failure_rate(mut run: Run, from_us: u64, until_us: u64) -> f64 {
    let [before, after] = [from_us, until_us].map(|at_us| request_counts(&mut run, at_us));
    let (succeeded, failed) = (after.0 - before.0, after.1 - before.1);
    failed / (succeeded + failed)
}

/// A server that fails fast has few outstanding requests, so it appears the least loaded. With errors that took 20 to
/// 30 ms, it failed 68% of HAProxy's requests and 75% of nginx's, against 33% under round robin.
#[test]
fn least_connections_favors_fast_failing_server() {
    let rate = |preset: &str, latency_us: &str, seed| {
        // The timeouts are long, so that high latency is not mistaken for a fault.
        let fields = format!(
            "service_us=100000;latency_us={latency_us};check_timeout_us=1000000;connect_timeout_us=1000000;\
             server_timeout_us=1000000;@50000do.n3.answer.errors;@100000do.c1.users.30"
        );
        failure_rate(start(preset, seed, &fields), 500_000, 1_300_000)
    };
    let mean = |preset| (0..4).map(|seed| rate(preset, "1000-3000", seed)).sum::<f64>() / 4.0;
    let [least_connections, round_robin, nginx] = [LEASTCONN, HAPROXY, "nginx 1.22.1, least_conn"].map(mean);
    assert!((0.8..0.95).contains(&least_connections), "{least_connections}");
    assert!((0.31..0.36).contains(&round_robin), "{round_robin}");
    assert!((nginx - least_connections).abs() < 0.02, "{nginx}");
    // Slower errors attract fewer requests.
    let slower = rate(LEASTCONN, "3500-10500", 1);
    assert!((0.68..0.80).contains(&slower), "{slower}");
}

/// With one of two servers flapping, HAProxy failed 39% of all requests.
#[test]
fn flapping_server_fails_most_of_its_requests() {
    let rate = |seed| {
        let (run, since_us) = flapping_run(seed, 3, 11 * FLAP_PERIOD_US);
        failure_rate(run, since_us, since_us + 10 * FLAP_PERIOD_US)
    };
    let lost = (0..4).map(rate).sum::<f64>() / 4.0;
    assert!((0.36..0.41).contains(&lost), "{lost}");
}
