//! Tests of the lab's monitors against an oracle, of its diagram, and of reported incidents.

mod experiments;
mod products;
mod rate_limit;
mod real_systems;
mod skills;

use std::collections::{BTreeMap, BTreeSet};

use faultscope_conformance::testing::{
    DESKTOP, assert_shows, body_of, diagram_at, is_triggered, machine_of, marks_of, node_labels, notes_of,
    observe, open, oracle_seeds, play, product_spec, random_trial, session_at, state_of, step_notes,
    texts_of, violations_of, visit_forwards_and_backwards,
};
use faultscope_core::NodeId;
use faultscope_protocol::balance::{Balance, Message, Note};
use faultscope_scene::{Scene, Segment, Shape};
use faultscope_sim::{Status, StepKind};
use lab_balance::LAB;

faultscope_conformance::tests!(lab_balance::LAB);

/// Only the retry budget stops the overload from sustaining itself.
#[test]
fn retry_budget_ends_overload() {
    let failed = |without: &str| {
        let spec = format!(
            "balance:retry-storm;r1;s1;clients=1;requests=0;without={without};@100000do.c1.rate.42;\
             @3000000crash.n2;@5000000restart.n2"
        );
        let mut session = open(&LAB, &spec);
        let mut failed_at = |at_us: u64| {
            session.play_ahead(at_us, 200_000);
            session.seek_step(session.len());
            let Balance::Client(client) = machine_of(&session, NodeId::client(1)) else {
                panic!("c1 is not a client")
            };
            client.failed
        };
        let before = failed_at(15_000_000);
        failed_at(20_000_000) - before
    };
    assert_eq!(failed("none"), 0);
    assert!(failed("retry-budget") > 180, "nearly all 210 requests should fail");
}

/// An oracle that derives violations from a run's messages and notes. It shares no code with the monitors.
#[derive(Default)]
struct Oracle {
    /// Outstanding client requests.
    outstanding: BTreeSet<(NodeId, u64)>,
    completed: u32,
    /// The servers that each balancer has marked down or ejected.
    unavailable: BTreeMap<NodeId, BTreeSet<NodeId>>,
    /// The send time of each outstanding forwarded request.
    sent_us: BTreeMap<(NodeId, u64), u64>,
    violated: BTreeSet<&'static str>,
}

impl Oracle {
    /// Returns the oracle and the invariants that the monitors report as violated.
    fn from_run_spec(spec: &str) -> (Self, BTreeSet<&'static str>) {
        let mut oracle = Self::default();
        let run = observe(&LAB, spec, 8_000_000, |state, step| {
            let Some(id) = step.node else { return };
            if matches!(step.kind, StepKind::Crash | StepKind::Restart) {
                oracle.outstanding.retain(|(client, _)| *client != id);
                oracle.unavailable.remove(&id);
                oracle.sent_us.retain(|(balancer, _), _| *balancer != id);
            }
            for note in step_notes::<Note>(step) {
                oracle.on_note(id, *note);
            }
            for sent in &step.sent {
                let Some(&Message::Request { number, .. }) = sent.body.get() else { continue };
                if id.is_client() {
                    oracle.outstanding.insert((id, number));
                    continue;
                }
                oracle.sent_us.insert((id, number), step.at_us);
                if oracle.unavailable.get(&id).is_some_and(|unavailable| unavailable.contains(&sent.to)) {
                    oracle.violated.insert("down-gets-none");
                }
            }
            let arrived = body_of(step, StepKind::Deliver);
            if let Some(&Message::Response { number, .. }) = arrived {
                oracle.sent_us.remove(&(id, number));
            }
            // The simplest form of Little's law: the counters always equal the number of outstanding
            // requests.
            let machine = state.world.node(id).filter(|node| node.status == Status::Up);
            if let Some(Balance::Balancer(balancer)) = machine.and_then(|node| node.machine()) {
                let counted: u32 = balancer.backends.iter().map(|backend| backend.open).sum();
                if counted as usize != oracle.sent_us.keys().filter(|(balancer, _)| *balancer == id).count() {
                    oracle.violated.insert("littles-law");
                }
            }
        });
        (oracle, violations_of(&run))
    }

    fn on_note(&mut self, id: NodeId, note: Note) {
        let unavailable = self.unavailable.entry(id).or_default();
        match note {
            Note::MarkedDown { server } | Note::Ejected { server } => drop(unavailable.insert(server)),
            Note::MarkedUp { server } => drop(unavailable.remove(&server)),
            Note::TimedOut { number, .. } => drop(self.sent_us.remove(&(id, number))),
            Note::Ended { number, .. } => {
                self.completed += 1;
                if !self.outstanding.remove(&(id, number)) {
                    self.violated.insert("answered-once");
                }
            }
            _ => {}
        }
    }
}

#[test]
fn monitors_agree_with_oracle() {
    let mut seen = BTreeSet::new();
    let disabled_rules = ["none", "skip-down", "count-out"];
    for variant in ["round-robin", "least-connections", "registry", "no-checks"] {
        for (seed, without) in oracle_seeds(9).zip(disabled_rules.into_iter().cycle()) {
            let trial = random_trial(&LAB, variant, &[("without", without)], seed, 8_000_000);
            let spec = trial.spec().to_string();
            let (oracle, violated) = Oracle::from_run_spec(&spec);
            assert!(oracle.completed > 50, "{spec}");
            for id in ["down-gets-none", "answered-once", "littles-law"] {
                assert!(
                    trial.variant.properties(&trial.settings).iter().any(|property| property.id == id),
                    "{id}"
                );
                assert_eq!(oracle.violated.contains(id), violated.contains(id), "{id}: {spec}");
            }
            seen.extend(oracle.violated);
        }
    }
    assert_eq!(seen, BTreeSet::from(["down-gets-none", "littles-law"]));
}

/// A recovered server receives a burst unless slow start is enabled.
#[test]
fn slow_start_prevents_burst() {
    let has_burst = |slow_start: &str| {
        let spec = format!(
            "balance:least-connections;r1;s1;clients=1;requests=0;service_us=2000000;workers=1000;\
             server_timeout_us=3000000;client_timeout_us=10000000;slow_start_us={slow_start};\
             @100000do.c1.rate.50;@3000000crash.n4;@7000000restart.n4"
        );
        is_triggered(&play(&LAB, &spec, 12_000_000), "burst")
    };
    assert!(has_burst("0"));
    assert!(!has_burst("5000000"));
}

#[test]
fn diagram_shows_queues_and_counters() {
    let spec = "balance:retry-storm;r1;s1;clients=1;requests=0;@100000do.c1.rate.50;@500000crash.n2;@2000000restart.n2";
    let mut longest_queue = 0;
    visit_forwards_and_backwards(&LAB, spec, 3_000_000, |session| {
        let state = |id| state_of(session, id);
        let (balancer, client) = (NodeId::server(1), NodeId::client(1));
        assert_shows(session, client, &format!("{} failed", state(client)["failed"]));
        for id in [3, 4].map(NodeId::server) {
            let server = state(id);
            assert_shows(session, id, &format!("{} waiting", server["queue"]));
            assert_shows(session, id, &format!("{} of 1 busy", server["in_progress"]));
            assert_shows(session, balancer, &state(balancer)["open"][id.to_string()].to_string());
            longest_queue = longest_queue.max(server["queue"].as_u64().unwrap_or(0));
        }
    });
    assert!(longest_queue > 5, "{longest_queue}");
}

#[test]
fn shares_show_a_dead_server_in_rotation_and_expire_with_the_traffic() {
    let spec = "balance:no-checks;r1;s1;clients=1;requests=0;retries=0;@100000do.c1.rate.60;@500000crash.n3;\
        @2000000do.c1.rate.0;@4000000do.c1.rate.0";
    let mut session = session_at(&LAB, spec, 4_000_000);
    let share = |session: &_, server| {
        node_labels(session, NodeId::server(server)).into_iter().find(|label| label.contains('%'))
    };
    assert_eq!([2, 3].map(|server| share(&session, server)), [None, None]);
    session.seek_time(1_900_000);
    assert!(share(&session, 3).is_some_and(|label| label.starts_with("Still gets 3")));
}

#[test]
fn servers_show_their_shares_and_errors_at_every_width() {
    let spec = "balance:round-robin;r1;s1;clients=1;requests=0;service_us=100000;workers=20;\
        latency_us=7000-8000;@1000do.n3.answer.errors;@1000do.c1.rate.150";
    let session = session_at(&LAB, spec, 1_500_000);
    let sizes = (320..=720_u32).step_by(2).map(|width| (f64::from(width), 424.0));
    for size in sizes.chain([(344.0, 400.0), DESKTOP]) {
        let scene = diagram_at(&session, size);
        for server in 2..=4 {
            let labels = texts_of(marks_of(&scene, NodeId::server(server))).join(" ");
            let has_share = ["32%", "33%", "34%"].into_iter().any(|share| labels.contains(share));
            assert!(has_share, "{size:?}: {labels}");
            assert_eq!(labels.contains("returns errors"), server == 3, "{size:?}: {labels}");
        }
    }
}

/// Reads the lines of the chart with this title. A point is the fraction of the time axis and the value.
fn chart_lines(scene: &Scene, title: &str) -> Vec<Vec<(f64, f64)>> {
    let is_text =
        |shape: &Shape, content: &str| matches!(shape, Shape::Text(text) if *text.content == *content);
    let shapes: Vec<&Shape> =
        scene.marks().map(|mark| &mark.shape).skip_while(|shape| !is_text(shape, title)).collect();
    // The scale is followed by the grid lines at its two ends, and then by the data.
    let zero = shapes.iter().position(|shape| is_text(shape, "0")).expect("the chart should have a scale");
    let [
        Shape::Text(max),
        _,
        Shape::Line { from: top, .. },
        Shape::Line { from: left, to: right },
        ref rest @ ..,
    ] = shapes[zero - 1..]
    else {
        panic!("{title}: unexpected marks {shapes:?}");
    };
    let max: f64 = max.content.parse().expect("the scale should be a number");
    let read = |segment: &Segment| match segment {
        Segment::Move(at) | Segment::Line(at) => {
            ((at.x - left.x) / (right.x - left.x), max * (left.y - at.y) / (left.y - top.y))
        }
        other => panic!("{title}: unexpected {other:?}"),
    };
    let line = |shape: &&Shape| {
        if let Shape::Path(path) = shape { Some(path.iter().map(read).collect()) } else { None }
    };
    rest.iter().map_while(line).collect()
}

#[test]
fn charts_measure_load_successes_and_latency() {
    let spec = "balance:no-checks;r1;s1;clients=1;requests=0;retries=0;latency_us=2000-2000;\
        @100000do.c1.rate.60;@2000000crash.n3";
    let session = session_at(&LAB, spec, 4_000_000);
    let scene = diagram_at(&session, DESKTOP);
    let at = |line: &[(f64, f64)], at_s: f64| {
        line.iter().find(|(fraction, _)| (fraction * 4.0 - at_s).abs() < 0.01).map(|(_, value)| value.round())
    };
    let [load, _, successes] = &chart_lines(&scene, "Requests per second")[..] else {
        panic!("expected three lines")
    };
    // Four hops of 2 ms and 10 ms of service; after the crash, every third request fails.
    assert_eq!(at(&chart_lines(&scene, "Latency (ms)")[0], 1.5), Some(18.0));
    assert_eq!([1.5, 3.5].map(|at_s| at(load, at_s)), [Some(60.0); 2]);
    assert_eq!([1.5, 3.5].map(|at_s| at(successes, at_s)), [Some(60.0), Some(40.0)]);
    // The crashed n3 still gets its third, so n2 gets no more than that.
    let labels = node_labels(&session, NodeId::server(2));
    let share = labels.iter().find_map(|label| label.split_once('%')?.0.parse::<u32>().ok());
    assert_eq!(share.map(|share| share / 10), Some(3), "{labels:?}");
}

/// nginx 1.22.1 ejects a server after three failures two seconds apart (nginx/nginx#599).
#[test]
fn nginx_counts_scattered_failures() {
    let faults = "@1000000do.c1.rate.10;@2000000cut.n2;@2200000heal;@4000000cut.n2;@4200000heal;\
                  @6000000cut.n2;@6200000heal";
    let nginx = product_spec(&LAB, "nginx 1.22.1", 1, faults);
    let nginx = nginx.replace("max_fails=1", "max_fails=3;servers=2");
    let ejections = |spec: &str| -> Vec<u64> {
        let notes = notes_of::<Note>(&LAB, spec, 8_000_000).into_iter();
        notes.filter(|(.., note)| matches!(note, Note::Ejected { .. })).map(|(ms, ..)| ms / 1_000).collect()
    };
    assert_eq!(ejections(&nginx), [6]);
    assert_eq!(ejections(&nginx.replace("scattered", "consecutive")), [0; 0]);
    assert_eq!(ejections(&nginx.replace("eject_us=10000000", "eject_us=1500000")), [0; 0]);
}

#[test]
fn two_active_balancers_are_reported_until_one_gives_way() {
    let is_reported = |spec: &str| is_triggered(&session_at(&LAB, spec, 5_000_000), "two-active");
    let split = "balance:round-robin;r1;s1;balancers=2;@1000000cut.n1.n2;@3000000heal";
    assert!(is_reported(split) && !is_reported("balance:round-robin;r1;s1;balancers=2;@1000000crash.n1"));
    let mut returns = notes_of::<Note>(&LAB, split, 5_000_000);
    returns.retain(|(.., note)| *note == Note::GaveBack { peer: NodeId::server(1) });
    assert!(matches!(returns[..], [(3_000..3_200, ..)]), "{returns:?}");
}

/// A restarted HAProxy 2.6.12 marks a server down after one failed check instead of three (haproxy/haproxy#918).
#[test]
fn restarted_haproxy_needs_one_failed_check() {
    let faults = "@2000000crash.n3;@12000000crash.n1;@12001000restart.n1";
    let mut marks = notes_of::<Note>(&LAB, &product_spec(&LAB, "HAProxy 2.6.12", 1, faults), 20_000_000);
    marks.retain(|(.., note)| *note == Note::MarkedDown { server: NodeId::server(3) });
    assert!(matches!(marks[..], [(6_000..8_100, ..), (12_000..14_100, ..)]), "{marks:?}");
}
