//! Tests of server selection, health checking, retries and request completion.

use std::collections::BTreeSet;

use faultscope_core::{DisabledRules, NodeId};

use crate::test_cluster::{Chaos, ChaosStep, Network, TestCluster, TestOracle, TestRng, c, disable, n};
use faultscope_protocol::balance::*;

fn new_cluster(params: Params, clients: u16) -> TestCluster<Balance, CompletedRequests> {
    let registries = u16::from(params.registry().is_some());
    let roles = [(params.balancers, BALANCER), (registries, REGISTRY), (params.servers, SERVER)];
    TestCluster::new(params, &roles, clients)
}

/// An oracle that records completed requests by client and number, and rejects duplicates.
#[derive(Default)]
struct CompletedRequests(BTreeSet<(NodeId, u64)>);

impl TestOracle<Balance> for CompletedRequests {
    fn on_note(&mut self, node: NodeId, note: &Note) {
        if let Note::Ended { number, .. } = *note {
            assert!(self.0.insert((node, number)), "{node} completed request {number} twice");
        }
    }
}

impl TestCluster<Balance, CompletedRequests> {
    fn balancer(&self, number: u16) -> &Balancer {
        let Balance::Balancer(balancer) = self.node(n(number)) else { panic!("n{number} is not a balancer") };
        balancer
    }

    fn get(&mut self, is_slow: bool) -> u64 {
        self.command(c(1), Command::Get { is_slow })
    }
}

/// Returns the indices of `count` successive picks during which no request completes.
fn pick_sequence(algorithm: Algorithm, backends: &mut [Backend], count: usize, rng: u64) -> Vec<usize> {
    let (mut rng, mut last_picked) = (TestRng(rng), usize::MAX);
    let pick = |_| {
        let choose = |count| rng.below(u64::from(count)) as u32;
        let (index, _) = pick(algorithm, backends, last_picked, Backend::is_available, choose)
            .expect("a server should be available");
        backends[index].open += 1;
        last_picked = index;
        index
    };
    (0..count).map(pick).collect()
}

fn backends(weights: &[u32]) -> Vec<Backend> {
    (1..).zip(weights).map(|(number, &weight)| Backend::new(n(number), weight)).collect()
}

/// Weights 5, 1 and 1 give the same order as nginx; equal weights give plain round robin.
#[test]
fn round_robin_is_smooth() {
    let weighted = pick_sequence(Algorithm::RoundRobin, &mut backends(&[5, 1, 1]), 14, 1);
    assert_eq!(weighted, [0, 0, 1, 0, 2, 0, 0].repeat(2));
    assert_eq!(pick_sequence(Algorithm::RoundRobin, &mut backends(&[1, 1, 1]), 6, 1), [0, 1, 2, 0, 1, 2]);
}

#[test]
fn least_connections_respects_load_and_slow_start() {
    let mut servers = backends(&[1, 1, 1]);
    assert_eq!(pick_sequence(Algorithm::LeastConnections, &mut servers, 6, 1), [0, 1, 2, 0, 1, 2]);
    servers[1].open = 0;
    servers[2].is_ejected = true;
    assert_eq!(pick_sequence(Algorithm::LeastConnections, &mut servers, 3, 1), [1, 1, 0]);
    let mut servers = backends(&[3, 1]);
    servers[0].open = 1;
    assert_eq!(
        pick_sequence(Algorithm::LeastConnections, &mut servers, 2, 1),
        [1, 0],
        "an idle server wins regardless of its weight"
    );
    let mut servers = backends(&[1, 1]);
    servers[0].open = 29;
    servers[1].slow_start_tenths = 1;
    let slow_start_picks = pick_sequence(Algorithm::LeastConnections, &mut servers, 10, 1);
    assert_eq!(slow_start_picks.iter().filter(|&&index| index == 1).count(), 3, "{slow_start_picks:?}");
}

#[test]
fn random_picks_follow_weights() {
    let picked = pick_sequence(Algorithm::Random, &mut backends(&[5, 1, 1]), 7_000, 3);
    let heavy = picked.iter().filter(|&&index| index == 0).count();
    assert!((4_800..5_200).contains(&heavy), "got {heavy}, expected about 5,000");
    let mut servers = backends(&[1; 50]);
    pick_sequence(Algorithm::TwoChoices, &mut servers, 5_000, 3);
    assert!(
        servers.iter().all(|server| (96..=104).contains(&server.open)),
        "two choices should spread the load evenly"
    );
}

/// Rejections are not failures: they neither open the circuit breaker nor make users resend at once.
#[test]
fn rate_limited_users_back_off() {
    let (limiter, breaker) = (Some(LimiterKind::TokenBucket), Some(BreakerPosition::OutsideRetries));
    let mut cluster =
        new_cluster(Params { limiter, breaker, limit_per_s: 1, bucket_size: 2, ..Params::default() }, 1);
    cluster.command(c(1), Command::Users { count: 1 });
    cluster.advance_by(900_000);
    assert_eq!(["picked", "breaker opened"].map(|name| cluster.count_notes(name)), [2, 0]);
    assert!((7..=9).contains(&cluster.count_notes("limited")), "{:?}", cluster.note_names());
}

#[test]
fn checks_mark_a_server_down_and_up() {
    let mut cluster = new_cluster(Params::default(), 1);
    cluster.advance_by(500_000);
    cluster.crash(n(3));
    cluster.advance_by(450_000);
    assert!(!cluster.has_note(n(1), Note::MarkedDown { server: n(3) }), "two failed checks are too few");
    cluster.advance_by(250_000);
    assert!(cluster.has_note(n(1), Note::MarkedDown { server: n(3) }));
    for _ in 0..9 {
        cluster.get(false);
        cluster.advance_by(50_000);
    }
    assert_eq!(
        (cluster.oracle.0.len(), cluster.count_notes("retried")),
        (9, 0),
        "no request should go to the dead server"
    );
    cluster.restart(n(3));
    cluster.advance_by(450_000);
    assert!(cluster.has_note(n(1), Note::MarkedUp { server: n(3) }));
}

#[test]
fn timed_out_request_is_retried_on_another_server() {
    let mut cluster = new_cluster(Params { checks: HealthChecking::None, ..Params::default() }, 1);
    cluster.crash(n(2));
    let op = cluster.get(false);
    cluster.advance_by(300_000);
    assert_eq!(cluster.replies.get(&op), Some(&Reply::Ended(Status::Ok)));
    assert_eq!(cluster.count_notes("retried"), 1);
    let without = disable!(Rule::Redispatch);
    let mut cluster = new_cluster(Params { checks: HealthChecking::None, without, ..Params::default() }, 1);
    cluster.crash(n(2));
    let op = cluster.get(false);
    cluster.advance_by(500_000);
    assert_eq!(
        cluster.replies.get(&op),
        Some(&Reply::Ended(Status::Timeout)),
        "the retry should go to the same server"
    );
}

#[test]
fn ejection_limit_keeps_servers_available() {
    let slow = |without| {
        let params = Params {
            checks: HealthChecking::Passive,
            max_fails: 1,
            retries: 2,
            without,
            ..Params::default()
        };
        let mut cluster = new_cluster(params, 1);
        cluster.get(true);
        cluster.advance_by(700_000);
        let op = cluster.get(false);
        cluster.advance_by(100_000);
        (cluster.count_notes("ejected"), cluster.replies.get(&op).copied())
    };
    let refused = Some(Reply::Ended(Status::Unavailable));
    assert_eq!(slow(disable!(Rule::EjectionLimit)), (3, refused));
    assert_eq!(slow(DisabledRules(0)), (1, Some(Reply::Ended(Status::Ok))));
}

#[test]
fn retry_budget_limits_concurrent_retries() {
    let params = Params { checks: HealthChecking::None, ..Params::default() };
    let mut cluster = new_cluster(params, 1);
    (2..=4).for_each(|number| cluster.crash(n(number)));
    for _ in 0..20 {
        cluster.get(false);
    }
    cluster.advance_by(250_000);
    // The budget is the larger of three retries and a fifth of the outstanding requests.
    assert_eq!((cluster.count_notes("retried"), cluster.count_notes("over budget")), (3, 17));
}

#[test]
fn full_server_rejects_requests() {
    let mut cluster =
        new_cluster(Params { servers: 1, workers: 1, queue: 2, retries: 0, ..Params::default() }, 1);
    let ops: Vec<u64> = (0..5).map(|_| cluster.get(false)).collect();
    cluster.advance_by(100_000);
    let statuses: Vec<Reply> = ops.iter().map(|op| cluster.replies[op]).collect();
    let (ok, refused) = (Reply::Ended(Status::Ok), Reply::Ended(Status::Unavailable));
    assert_eq!(statuses, [ok, ok, ok, refused, refused]);
}

/// The host of a hung server accepts connections until its backlog is full.
#[test]
fn connect_only_check_misses_hang_until_backlog_fills() {
    let hung = |connect_only_checks, requests| {
        let mut cluster =
            new_cluster(Params { connect_only_checks, queue: 3, retries: 0, ..Params::default() }, 1);
        cluster.advance_by(400_000);
        cluster.command(n(3), Command::Hang);
        for _ in 0..requests {
            cluster.get(false);
        }
        cluster.advance_by(1_000_000);
        cluster
    };
    let is_marked_down = |cluster: &TestCluster<Balance, CompletedRequests>| {
        cluster.has_note(n(1), Note::MarkedDown { server: n(3) })
    };
    assert!(is_marked_down(&hung(false, 0)));
    assert!(!is_marked_down(&hung(true, 6)));
    let mut cluster = hung(true, 12);
    assert!(is_marked_down(&cluster));
    // A resumed server drains its queue.
    cluster.command(n(3), Command::Answer { errors: false });
    cluster.advance_by(400_000);
    let Balance::Server(server) = cluster.node(n(3)) else { panic!("n3 is not a server") };
    assert!(server.working.is_empty() && server.queue.is_empty(), "{server:?}");
    assert!(cluster.has_note(n(1), Note::MarkedUp { server: n(3) }));
}

/// A dead server costs only the connect timeout, while a live one may take longer to respond.
#[test]
fn connect_timeout_applies_only_until_accepted() {
    let params =
        Params { checks: HealthChecking::None, connect_us: 10_000, service_us: 50_000, ..Params::default() };
    let mut cluster = new_cluster(params, 1);
    cluster.crash(n(2));
    let ops: Vec<u64> = (0..3).map(|_| cluster.get(false)).collect();
    cluster.advance_by(100_000);
    assert!(ops.iter().all(|op| cluster.replies.get(op) == Some(&Reply::Ended(Status::Ok))));
    assert_eq!(cluster.count_notes("retried"), 1);
}

#[test]
fn expired_lease_marks_server_down() {
    let mut cluster = new_cluster(Params { checks: HealthChecking::Registry, ..Params::default() }, 1);
    cluster.advance_by(1_000_000);
    cluster.crash(n(4));
    cluster.advance_by(1_000_000);
    assert!(cluster.has_note(n(1), Note::MarkedDown { server: n(4) }));
    // A restarted registry does not respond until its list is complete.
    cluster.restart(n(2));
    cluster.advance_by(2_000_000);
    assert_eq!(cluster.count_notes("marked down"), 1);
}

#[test]
fn standby_takes_over_address() {
    let mut cluster = new_cluster(Params { balancers: 2, ..Params::default() }, 1);
    cluster.advance_by(500_000);
    assert!(cluster.balancer(1).is_active && !cluster.balancer(2).is_active);
    cluster.crash(n(1));
    cluster.advance_by(400_000);
    let op = cluster.get(false);
    cluster.advance_by(100_000);
    assert_eq!(cluster.replies.get(&op), Some(&Reply::Ended(Status::Ok)));
    cluster.restart(n(1));
    cluster.advance_by(500_000);
    assert!(
        !cluster.balancer(1).is_active && cluster.balancer(2).is_active,
        "the restarted balancer should not preempt"
    );
}

const CHAOS: Chaos = Chaos {
    steps: 3_000,
    weights: &[
        (60, ChaosStep::NextEvent),
        (4, ChaosStep::FireTimer),
        (1, ChaosStep::Crash),
        (2, ChaosStep::Restart),
        (1, ChaosStep::Partition),
        (1, ChaosStep::Pause),
        (6, ChaosStep::SubmitCommand),
    ],
    network: Network { latency_us: 5_000, tail_latency_us: 400_000, loss_percent: 5, duplicate_percent: 5 },
    disk_us: 0,
};

/// Requests may fail under random faults, but each completes once and the load counters return to zero.
#[test]
#[ignore = "slow"]
fn requests_complete_once_under_random_faults() {
    let checks =
        [HealthChecking::Active, HealthChecking::Passive, HealthChecking::Both, HealthChecking::Registry];
    for (seed, checks) in (0..60).zip(checks.into_iter().cycle()) {
        let mut cluster = new_cluster(Params { checks, balancers: 2, ..Params::default() }, 2);
        cluster.run_chaos(&CHAOS, seed, |cluster, _| {
            if cluster.is_up(c(1)) {
                let is_slow = cluster.rng.one_in(10);
                cluster.get(is_slow);
            }
        });
        cluster.clear_faults();
        cluster.advance_by(5_000_000);
        assert!(cluster.oracle.0.len() > 50, "{seed}: {}", cluster.oracle.0.len());
        let op = cluster.get(false);
        cluster.advance_by(1_000_000);
        assert_eq!(cluster.replies.get(&op), Some(&Reply::Ended(Status::Ok)), "{seed}");
        let open: u32 = (1..=2).flat_map(|it| &cluster.balancer(it).backends).map(|it| it.open).sum();
        assert_eq!(open, 0, "{seed}: a load counter leaked");
    }
}

#[test]
fn exponential_samples_have_expected_mean_and_tail() {
    let mut cluster =
        new_cluster(Params { is_exponential: true, service_us: 10_000, ..Params::default() }, 1);
    let service_time_us = |number| {
        let work = Timer::Work(n(1), number);
        cluster.inject_message(n(1), n(2), Message::Request { number, is_slow: false });
        let time_us = cluster.nodes[&n(2)].timers[&work] - cluster.now_us;
        cluster.fire(n(2), work);
        time_us
    };
    let times: Vec<u64> = (0..20_000).map(service_time_us).collect();
    let mean_us = times.iter().sum::<u64>() / 20_000;
    assert!((9_700..10_300).contains(&mean_us), "{mean_us}");
    let tail_count = times.iter().filter(|&&time_us| time_us > 20_000).count();
    assert!((2_500..2_900).contains(&tail_count), "got {tail_count}, expected about 2,707");
}

#[test]
fn opens_only_above_the_threshold_within_the_window() {
    const WINDOW: u32 = 20;
    let boot = || {
        let breaker = Some(BreakerPosition::OutsideRetries);
        new_cluster(Params { breaker, retries: 0, checks: HealthChecking::Active, ..Params::default() }, 1)
    };
    // Ends one forwarded request, and returns whether that opened the breaker.
    let complete = |cluster: &mut TestCluster<Balance, CompletedRequests>, has_failed: bool| {
        let (&number, call) = cluster.balancer(1).calls.iter().next().expect("a request should be pending");
        let status = if has_failed { Status::Unavailable } else { Status::Ok };
        cluster.inject_message(call.servers[0], n(1), Message::Response { number, status });
        cluster.notes.drain(..).any(|(_, note)| matches!(note, Note::BreakerOpened { .. }))
    };
    let forward = |cluster: &mut TestCluster<Balance, CompletedRequests>, count: u32| {
        for number in 0..u64::from(count) {
            cluster.inject_message(c(1), n(1), Message::Request { number, is_slow: false });
        }
    };

    let mut cluster = boot();
    forward(&mut cluster, 1);
    assert!(complete(&mut cluster, true), "there should be no minimum number of samples");

    let mut cluster = boot();
    forward(&mut cluster, 3 * WINDOW + 15);
    for _ in 0..3 {
        assert!(!(0..WINDOW).any(|index| complete(&mut cluster, index >= 14)), "30% should not open it");
    }
    assert!(!(0..13).any(|_| complete(&mut cluster, false)));
    assert!(complete(&mut cluster, true) && !complete(&mut cluster, true));
    let breaker = cluster.balancer(1).breaker;
    assert_eq!((breaker.is_open, breaker.failures(), breaker.samples), (true, 7, WINDOW));
}
