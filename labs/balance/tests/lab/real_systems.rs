//! Runs whose outcome is known from a real system or a public bug report.

use faultscope_conformance::prelude::*;
use faultscope_conformance::testing::{count_notes, run_for, state_of};
use lab_balance::LAB;

/// A load balancer never ejects its only server, as measured with nginx 1.22.1.
#[test]
fn only_server_is_never_ejected() {
    for (servers, is_ejected) in [(1, false), (2, true)] {
        let spec = format!(
            "balance:round-robin;r1;s1;clients=1;requests=0;server_timeout_us=1000000;checks=passive;\
             eject_on=no-answer;max_fails=1;servers={servers};@1000000do.c1.get.slow"
        );
        assert_eq!(count_notes(&run_for(&LAB, &spec, 5), "ejected") > 0, is_ejected, "{spec}");
    }
}

/// Measured with Traefik 3.7.1, with one of two servers dead and a breaker that stays open for 60 s. Outside the
/// retries it answered 600 of 600 requests. Inside them it answered 35 and then only 503, and with no earlier
/// traffic one failure opened it.
#[test]
fn breaker_inside_retries_shuts_out_the_healthy_server() {
    let run = |position: &str, crash_us: u64| {
        let spec = format!(
            "balance:no-checks;r1;s1;servers=2;clients=1;requests=0;connect_timeout_us=20000;breaker={position};\
             breaker_open_us=60000000;@{crash_us}crash.n3;@1000do.c1.rate.20;@29990000do.c1.rate.0"
        );
        let session = run_for(&LAB, &spec, 31);
        let count =
            |key| state_of(&session, NodeId::client(1))[key].as_u64().expect("a count should be an integer");
        assert_eq!(count("failed"), u64::from(count_notes(&session, "breaker rejected")), "{spec}");
        (count("ok"), count("failed"))
    };
    assert_eq!(run("outside-retries", 1_000_000), (600, 0));
    // The exact count depends on the traffic before the crash and on the breaker's window.
    let (answered, rejected) = run("inside-retries", 1_000_000);
    assert!((30..=40).contains(&answered) && answered + rejected == 600, "{answered} and {rejected}");
    assert_eq!(run("inside-retries", 500), (1, 599));
}

/// Measured with HAProxy 2.6.12: during one crash, a closed-loop client saw 2 failures and open-loop clients saw 337.
#[test]
fn closed_loop_client_sees_few_of_the_failures() {
    let spec = "balance:round-robin;r1;s6;clients=2;requests=0;service_us=100000;workers=100;check_us=2000000;\
                check_timeout_us=10000;retries=0;server_timeout_us=3000000;client_timeout_us=10000000;\
                @100000do.c1.users.1;@100000do.c2.rate.20;@5000000crash.n3";
    let session = run_for(&LAB, spec, 15);
    let [closed_loop, open_loop] =
        [1, 2].map(|client| state_of(&session, NodeId::client(client))["failed"].as_u64());
    assert_eq!(closed_loop, Some(2));
    assert!(open_loop >= Some(31), "{open_loop:?}");
}
