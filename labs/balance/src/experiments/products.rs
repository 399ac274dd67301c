//! Presets that model HAProxy and nginx, each with a run that demonstrates the measured behaviour.

use faultscope_lab::prelude::*;

use super::experiment::{
    BALANCE_BAD_SERVER, BALANCE_DETECTION, BALANCE_FAILOVER, BALANCE_NEWCOMER, BALANCE_OUTAGE,
};
use super::with_base_settings;
use crate::{LAB, ROUND_ROBIN};

/// Builds a run spec with HAProxy's defaults: a connect-only check every two seconds and three consecutive
/// failures.
///
/// The host of a dead process refuses immediately. Only connection failures are retried
/// (`retry-on conn-failure`).
macro_rules! haproxy {
    ($variant:literal, $more:literal) => {
        haproxy!($variant, "connection", $more)
    };
    ($variant:literal, $check:literal, $more:literal) => {
        concat!(
            "balance:",
            $variant,
            ";r1;s1;clients=1;requests=0;workers=1000;client_timeout_us=10000000;check_us=2000000;fall=3;\
             retry_on=conn-failure;check_for=",
            $check,
            ";",
            $more
        )
    };
}

/// Builds a run spec with nginx's defaults: no active checks, and one failure ejects a server for ten
/// seconds.
///
/// A read-only request is retried elsewhere unless a response arrived (`proxy_next_upstream error timeout`).
/// `proxy_read_timeout` is one second.
macro_rules! nginx {
    ($variant:literal, $more:literal) => {
        concat!(
            "balance:",
            $variant,
            ";r1;s1;clients=1;requests=0;workers=1000;client_timeout_us=10000000;server_timeout_us=1000000;\
             connect_timeout_us=10000;checks=passive;max_fails=1;eject_us=10000000;eject_on=no-answer;retries=2;\
             failures=scattered;without=retry-budget+ejection-limit;",
            $more
        )
    };
}

/// Default HAProxy, which retries on the same server at one-second intervals.
pub(super) const HAPROXY: ProductPreset = ProductPreset {
    name: "HAProxy 2.6.12",
    run: haproxy!(
        "round-robin",
        "server_timeout_us=1000000;check_timeout_us=10000;retries=3;without=redispatch+retry-budget;\
         @1000000do.c1.rate.30;@3000000crash.n3"
    ),
    experiment_id: BALANCE_FAILOVER.id,
};
/// HAProxy with `option redispatch`.
pub(super) const REDISPATCH: ProductPreset = ProductPreset {
    name: "HAProxy 2.6.12, redispatch",
    run: haproxy!(
        "round-robin",
        "server_timeout_us=1000000;check_timeout_us=10000;retries=3;without=retry-budget;\
         @1000000do.c1.rate.30;@3000000crash.n3"
    ),
    experiment_id: BALANCE_FAILOVER.id,
};
/// One of two servers repeatedly passes one check and misses the next two.
pub(super) const FLAPPING: ProductPreset = ProductPreset {
    name: "HAProxy 2.6.12, retries 0",
    run: haproxy!(
        "round-robin",
        "servers=2;server_timeout_us=1000000;connect_timeout_us=10000;check_timeout_us=10000;retries=0;\
         latency_us=1000-1000;@500000do.c1.rate.30;@1150000crash.n3;@5785000restart.n3;@7172000crash.n3;\
         @11807000restart.n3;@13194000crash.n3;@17829000restart.n3;@19216000crash.n3;@23851000restart.n3"
    ),
    experiment_id: BALANCE_BAD_SERVER.id,
};
/// A server hangs while its host passes the TCP checks.
pub(super) const TCP_CHECK: ProductPreset = ProductPreset {
    name: "HAProxy 2.6.12, TCP check",
    run: haproxy!(
        "round-robin",
        "server_timeout_us=1000000;check_timeout_us=2000000;queue=128;retries=3;\
         without=redispatch+retry-budget;@1000000do.c1.rate.30;@3000000do.n3.answer.never"
    ),
    experiment_id: BALANCE_DETECTION.id,
};
/// A server hangs under `option httpchk`.
pub(super) const HTTP_CHECK: ProductPreset = ProductPreset {
    name: "HAProxy 2.6.12, HTTP check",
    run: haproxy!(
        "round-robin",
        "answer",
        "server_timeout_us=1000000;check_timeout_us=2000000;queue=128;retries=3;\
         without=redispatch+retry-budget;@1000000do.c1.rate.30;@3000000do.n3.answer.never"
    ),
    experiment_id: BALANCE_DETECTION.id,
};
/// A server recovers while each request takes two seconds.
pub(super) const HAPROXY_LEASTCONN: ProductPreset = ProductPreset {
    name: "HAProxy 2.6.12, leastconn, redispatch",
    run: haproxy!(
        "least-connections",
        "server_timeout_us=10000000;connect_timeout_us=10000;check_timeout_us=10000;retries=3;without=retry-budget;\
         service_us=2000000;@1000crash.n4;@100000do.c1.rate.50;@3000000restart.n4"
    ),
    experiment_id: BALANCE_NEWCOMER.id,
};
/// `HAPROXY_LEASTCONN` with `slowstart 20s`.
pub(super) const SLOWSTART: ProductPreset = ProductPreset {
    name: "HAProxy 2.6.12, leastconn, redispatch, slowstart 20s",
    run: haproxy!(
        "least-connections",
        "server_timeout_us=10000000;connect_timeout_us=10000;check_timeout_us=10000;retries=3;without=retry-budget;\
         slow_start_us=20000000;service_us=2000000;@1000crash.n4;@100000do.c1.rate.50;@3000000restart.n4"
    ),
    experiment_id: BALANCE_NEWCOMER.id,
};
/// One of three servers crashes.
pub(super) const NGINX: ProductPreset = ProductPreset {
    name: "nginx 1.22.1",
    run: nginx!("round-robin", "@1000000do.c1.rate.30;@3000000crash.n3"),
    experiment_id: BALANCE_FAILOVER.id,
};
/// One of three servers fails every request immediately.
pub(super) const NGINX_LEAST_CONN: ProductPreset = ProductPreset {
    name: "nginx 1.22.1, least_conn",
    run: nginx!("least-connections", "service_us=100000;@500000do.n3.answer.errors;@1000000do.c1.users.30"),
    experiment_id: BALANCE_BAD_SERVER.id,
};
/// One request exceeds the server timeout.
const SLOW_REQUEST: ProductPreset = ProductPreset {
    name: "nginx 1.22.1, proxy_read_timeout 1s",
    run: nginx!("round-robin", "@1000000do.c1.rate.30;@2000000do.c1.get.slow"),
    experiment_id: BALANCE_OUTAGE.id,
};
/// All servers restart together, and one request arrives while they are down.
const RESTART: ProductPreset = ProductPreset {
    name: "nginx 1.22.1, 3 restarts",
    run: nginx!(
        "round-robin",
        "@1000000crash.n2;@1000000crash.n3;@1000000crash.n4;@1300000do.c1.get.usual;@1700000restart.n2;\
         @1800000restart.n3;@1900000restart.n4;@2000000do.c1.rate.30"
    ),
    experiment_id: BALANCE_OUTAGE.id,
};
/// All product presets of this lab.
pub(crate) const PRODUCTS: &[ProductPreset] = &[
    HAPROXY,
    REDISPATCH,
    FLAPPING,
    TCP_CHECK,
    HTTP_CHECK,
    HAPROXY_LEASTCONN,
    SLOWSTART,
    NGINX,
    NGINX_LEAST_CONN,
    SLOW_REQUEST,
    RESTART,
];

/// Builds a run from a preset's settings, applying `overrides` and replacing the preset's actions.
pub(super) fn run_from_preset(
    product: ProductPreset,
    overrides: &[Preset],
    seed: u64,
    actions: Vec<ScheduledAction>,
) -> Run {
    let variant = product.run.split([':', ';']).nth(1).and_then(|id| LAB.variant(id)).unwrap_or(&ROUND_ROBIN);
    let settings = with_base_settings(&[&product.overrides(), overrides].concat());
    trial_run(variant, &settings, seed, actions)
}
