//! Tests the simulator with a toy protocol in which each server persists a counter and then broadcasts it.

#[path = "world/faults.rs"]
mod faults;
#[path = "world/inbox.rs"]
mod inbox;
#[path = "world/search.rs"]
mod search;

use std::collections::BTreeSet;
use std::sync::Arc;

use faultscope_core::{Command, Effects, Input, Message, NodeId, Note, Protocol, Reply, Timer};
use faultscope_sim::{
    Action, ActionTime, ClientWorkload, DiskConfig, Evidence, FaultKind, FnMonitor, Latency, Nemesis,
    NetworkConfig, NodeSpec, Observation, ParseCommandError, Property, PropertyId, PropertyKind, Run,
    ScheduledAction, SimConfig, Status, Step, StepKind, TypedFactory, World,
};
use serde::Serialize;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
struct Toy {
    count: u64,
    waiting: Vec<(u64, u64)>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Message)]
enum ToyMessage {
    Count {
        value: u64,
    },
    Ask {
        op: u64,
    },
    #[message(reply)]
    Done {
        op: u64,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Timer)]
enum ToyTimer {
    Beat,
    Retry(u64),
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Command)]
enum ToyCommand {
    Add,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Reply)]
#[reply(ok)]
struct ToyReply;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Note)]
enum ToyNote {
    Counted,
    Overdue,
}

/// Makes the toy read its clock on every heartbeat.
const READS_CLOCK: u64 = 1;
/// Makes the toy ignore higher-numbered servers, which breaks symmetry.
const IGNORES_HIGHER_IDS: u64 = 2;
/// Makes the toy emit a note when it receives a count while its heartbeat is overdue.
const NOTES_OVERDUE: u64 = 3;
/// Makes the toy add a random delay to its count on every heartbeat.
const COUNTS_DELAY: u64 = 4;

impl Protocol for Toy {
    type Message = ToyMessage;
    type Timer = ToyTimer;
    type Command = ToyCommand;
    type Reply = ToyReply;
    type Note = ToyNote;
    type Params = u64;
    type Stable = u64;

    fn boot(stable: u64, fx: &mut Effects<'_, Self>) -> Self {
        if !fx.id().is_client() {
            let after_us = fx.delay_us("beat", 20_000..30_000);
            fx.set_timer(ToyTimer::Beat, after_us);
        }
        Self { count: stable, waiting: Vec::new() }
    }

    fn handle(&mut self, input: Input<Self>, fx: &mut Effects<'_, Self>) {
        match input {
            Input::Timer(ToyTimer::Beat) => {
                if *fx.params() == READS_CLOCK {
                    fx.now_us();
                }
                self.count += if *fx.params() == COUNTS_DELAY { fx.delay_us("step", 1..9) } else { 1 };
                fx.persist_forced(self.count);
                for peer in fx.node_config().peers() {
                    fx.send(peer, ToyMessage::Count { value: self.count });
                }
                fx.note(ToyNote::Counted);
                let after_us = fx.delay_us("beat", 20_000..30_000);
                fx.set_timer(ToyTimer::Beat, after_us);
            }
            Input::Timer(ToyTimer::Retry(op)) => self.send_request(op, fx),
            Input::Message { from, body: ToyMessage::Count { .. } }
                if *fx.params() == IGNORES_HIGHER_IDS && from > fx.id() => {}
            Input::Message { body: ToyMessage::Count { value }, .. } => {
                if *fx.params() == NOTES_OVERDUE && fx.is_overdue(&ToyTimer::Beat) {
                    fx.note(ToyNote::Overdue);
                }
                self.count = self.count.max(value);
            }
            Input::Message { from, body: ToyMessage::Ask { op } } => fx.send(from, ToyMessage::Done { op }),
            Input::Message { body: ToyMessage::Done { op }, .. } => {
                if self.waiting.iter().any(|&(pending, _)| pending == op) {
                    self.waiting.retain(|&(pending, _)| pending != op);
                    fx.cancel_timer(ToyTimer::Retry(op));
                    fx.reply(op, ToyReply);
                }
            }
            Input::Command { op, body: ToyCommand::Add } => {
                self.waiting.push((op, 0));
                self.send_request(op, fx);
            }
        }
    }
}

impl Toy {
    fn send_request(&mut self, op: u64, fx: &mut Effects<'_, Self>) {
        let servers = &fx.node_config().servers;
        let index = fx.choose("server", servers.len() as u32);
        fx.send(servers[index as usize], ToyMessage::Ask { op });
        fx.set_timer(ToyTimer::Retry(op), 80_000);
    }
}

fn monotone(seen: &mut Vec<u64>, world: &World, step: &Step) -> Observation {
    let Some(node) = step.node.filter(|id| !id.is_client()).and_then(|id| world.node(id)) else {
        return Observation::NotApplicable;
    };
    let index = usize::from(node.id.number());
    seen.resize(seen.len().max(index + 1), 0);
    match node.machine::<Toy>() {
        Some(toy) if toy.count < seen[index] => {
            Observation::Violated(Evidence::unchecked(&[("node", &node.id)]))
        }
        Some(toy) => {
            seen[index] = toy.count;
            Observation::Held
        }
        None => Observation::NotApplicable,
    }
}

fn toy_config(seed: u64, servers: u16, disk_us: std::ops::Range<u64>) -> SimConfig {
    let servers: Arc<[NodeId]> = (1..=servers).map(NodeId::server).collect();
    let clients: Arc<[NodeId]> = [NodeId::client(1)].into();
    SimConfig {
        seed,
        nodes: servers.iter().chain(clients.iter()).map(|&id| NodeSpec { id, role: 0, zone: 0 }).collect(),
        servers,
        clients,
        max_servers: 9,
        factory: Arc::new(TypedFactory::<Toy> {
            params: Arc::new(0),
            workload: Some(ClientWorkload {
                gate: None,
                is_colocated: false,
                start_us: 0..1_000,
                think_us: 5_000..9_000,
                count: u64::MAX,
                make: Box::new(|_, _, _, _| ToyCommand::Add),
            }),
            parse_command: |tokens| match tokens {
                ["add"] => Ok(ToyCommand::Add),
                _ => Err(ParseCommandError::Unknown { word: tokens.concat(), known: vec!["add"] }),
            },
        }),
        network: NetworkConfig {
            latency: Latency::uniform(2_000..9_000),
            loss_ppm: 0,
            duplicate_ppm: 0,
            reorder_ppm: 0,
            fifo: false,
        },
        disk: DiskConfig { force_us: disk_us, lazy_us: 50_000 },
        has_durable_notes: false,
        manual: false,
        properties: vec![Property::new(
            PropertyId::unchecked("monotone"),
            PropertyKind::Always,
            FnMonitor::boxed(Vec::new(), monotone),
        )],
        symmetry: None,
    }
}

fn at(at_us: u64, action: &str) -> ScheduledAction {
    ScheduledAction {
        time: ActionTime { at_us, after_steps: 0 },
        action: Action::parse(action).expect(action),
    }
}

fn run(seed: u64, actions: Vec<ScheduledAction>, until_us: u64) -> Run {
    let mut run = Run::new(Arc::new(toy_config(seed, 3, 1_000..3_000)), actions);
    run.play_until(until_us, u64::MAX);
    run
}

fn steps(run: &Run) -> Vec<Step> {
    let mut steps = Vec::new();
    run.replay(1, run.len(), |_, step| steps.push(step.clone()));
    steps
}

#[test]
fn runs_and_seeks_are_deterministic() {
    for seed in 0..20 {
        let config = toy_config(seed, 3, 1_000..3_000);
        let nemesis = Nemesis {
            gap_us: 20_000..150_000,
            duration_us: 50_000..400_000,
            ..Nemesis::new(seed, FaultKind::ALL.to_vec(), 100_000..4_000_000, 3)
        };
        let actions = nemesis.actions(&config);
        assert!(actions.len() > 20);
        let first = run(seed, actions.clone(), 5_000_000);
        let second = run(seed, actions, 5_000_000);
        assert_eq!(first.head().world.fingerprint(), second.head().world.fingerprint());
        assert!(first.len() > 2_000);
        let mut fingerprints = Vec::new();
        first.replay(1, first.len(), |sim_state, _| fingerprints.push(sim_state.world.fingerprint()));
        for index in (0..fingerprints.len()).step_by(97) {
            assert_eq!(first.state_after(index as u64 + 1).world.fingerprint(), fingerprints[index]);
        }
    }
}

#[test]
fn forced_write_delays_later_sends() {
    let run = run(1, Vec::new(), 1_000_000);
    let mut is_writing = [false; 4];
    let mut released = 0;
    for step in steps(&run) {
        let Some(node) = step.node.filter(|id| !id.is_client()) else { continue };
        let writing = &mut is_writing[usize::from(node.number())];
        match step.kind {
            StepKind::Durable => {
                released += step.sent.len();
                *writing = false;
            }
            _ => {
                assert!(step.sent.is_empty() || !(*writing || step.writes > 0), "{step:?}");
                *writing |= step.writes > 0;
            }
        }
    }
    assert!(released > 100);
}

#[test]
fn crash_keeps_the_requested_pending_writes() {
    let fault_free = run(3, Vec::new(), 200_000);
    let writing = steps(&fault_free).into_iter().find(|step| step.writes > 0).expect("a write");
    let (node, at_us) = (writing.node.expect("a node"), writing.at_us);
    for (keep, expected) in [(0, 0), (1, 1)] {
        let crash = ScheduledAction {
            time: ActionTime { at_us, after_steps: 9 },
            action: Action::Crash { node, keep },
        };
        let run = run(3, vec![crash, at(at_us + 1, &format!("restart.{node}"))], at_us + 1);
        let found = run.head().world.node(node).and_then(|node| node.machine::<Toy>()).map(|toy| toy.count);
        assert_eq!(found, Some(expected));
        let lost_sends =
            steps(&run).iter().filter(|step| step.node == Some(node)).all(|step| step.sent.is_empty());
        assert!(lost_sends, "sends waiting for the write should be lost either way");
    }
}

#[test]
fn violation_is_detected_and_reproduced_by_seeking() {
    // The toy does not persist counts received from peers, so a crash rolls its counter back.
    let slow = at(1_000, "disk.n1.90000000-90000001");
    let actions = vec![slow, at(400_000, "crash.n1"), at(410_000, "restart.n1")];
    let run = run(5, actions, 600_000);
    let is_violated = run.head().properties[0].is_violated();
    assert!(is_violated);
    let step = run
        .index()
        .iter()
        .position(faultscope_sim::IndexEntry::has_violation)
        .expect("the index should flag the violation") as u64
        + 1;
    assert!(!run.state_after(step - 1).properties[0].is_violated());
    assert!(run.state_after(step).properties[0].is_violated());
}

#[test]
fn partition_drops_messages_at_midpoint_unless_healed() {
    let partitioned = run(2, vec![at(100_000, "cut.n1")], 600_000);
    let crossing = |step: &Step| step.node == Some(NodeId::server(1)) || step.from == Some(NodeId::server(1));
    let late = steps(&partitioned);
    assert!(late.iter().any(|step| step.kind == StepKind::Lost && crossing(step)));
    assert!(
        !late.iter().any(|step| step.at_us > 110_000 && step.kind == StepKind::Deliver && crossing(step))
    );
    let healed = run(2, vec![at(100_000, "cut.n1"), at(100_001, "heal")], 600_000);
    assert!(!steps(&healed).iter().any(|step| step.kind == StepKind::Lost && step.at_us > 105_000));
    let one_way = run(2, vec![at(100_000, "oneway.n1")], 600_000);
    let one_way_steps = steps(&one_way);
    assert!(
        one_way_steps
            .iter()
            .any(|s| s.at_us > 110_000 && s.kind == StepKind::Deliver && s.node == Some(NodeId::server(1)))
    );
    assert!(
        !one_way_steps
            .iter()
            .any(|s| s.at_us > 110_000 && s.kind == StepKind::Deliver && s.from == Some(NodeId::server(1)))
    );
}

#[test]
fn paused_node_handles_inputs_on_resume() {
    let paused = run(2, vec![at(100_000, "pause.n1"), at(300_000, "resume.n1")], 600_000);
    let n1 = Some(NodeId::server(1));
    let during: Vec<Step> = steps(&paused)
        .into_iter()
        .filter(|step| step.node == n1 && (100_001..300_000).contains(&step.at_us))
        .collect();
    assert!(during.is_empty(), "{during:?}");
    let at_once = steps(&paused).iter().filter(|step| step.node == n1 && step.at_us == 300_000).count();
    assert!(at_once > 5);
    assert_eq!(paused.head().world.messages_lost(), 0);
    let mut halfway = Run::new(paused.config().clone(), paused.actions().to_vec());
    halfway.play_until(250_000, u64::MAX);
    let node = halfway.head().world.node(NodeId::server(1)).expect("n1");
    assert_eq!(node.status, Status::Paused);
    assert!(node.waiting_inputs() > 5);
}

#[test]
fn action_after_truncation_replays_identically() {
    let mut run = run(7, Vec::new(), 500_000);
    let before = run.state_after(100);
    run.truncate(100);
    assert_eq!(run.head().world.fingerprint(), before.world.fingerprint());
    run.apply_action(before.world.now_us(), Action::Crash { node: NodeId::server(2), keep: 0 });
    run.play_until(500_000, u64::MAX);
    let replayed = self::run(7, run.actions().to_vec(), 500_000);
    assert_eq!(replayed.head().world.fingerprint(), run.head().world.fingerprint());
    assert_eq!(replayed.head().world.node(NodeId::server(2)).map(|node| node.status), Some(Status::Down));
}

#[test]
fn truncation_discards_cached_states() {
    let mut run = run(7, Vec::new(), 500_000);
    let discarded = run.state_after(200).world.fingerprint();
    run.truncate(100);
    run.apply_action(0, Action::Crash { node: NodeId::server(2), keep: 0 });
    run.play_until(2_000_000, u64::MAX);
    let expected = self::run(7, run.actions().to_vec(), 2_000_000).state_after(200).world.fingerprint();
    assert!(run.len() > 200 && expected != discarded);
    assert_eq!(run.state_after(200).world.fingerprint(), expected);
}

/// Changing the actions keeps the common prefix and gives the same result as a fresh run.
#[test]
fn with_actions_matches_fresh_run() {
    let mut prefix_lens = BTreeSet::new();
    for seed in 0..60 {
        let config = toy_config(seed, 3, 0..3_000);
        let nemesis = Nemesis {
            seed,
            kinds: FaultKind::ALL.to_vec(),
            window_us: 10_000..900_000,
            gap_us: 10_000..150_000,
            duration_us: 50_000..400_000,
            max_down: 3,
            ..Nemesis::new(seed, Vec::new(), 0..1, 3)
        };
        let actions = nemesis.actions(&config);
        let played = run(seed, actions.clone(), 1_000_000);
        let mut others = actions.clone();
        let index = seed as usize % actions.len();
        match seed % 3 {
            0 => drop(others.remove(index)),
            1 => others[index].time.at_us += 7_000,
            _ => others.truncate(index),
        }
        others.sort_by_key(|scheduled| scheduled.time);
        let mut forked = played.with_actions(others.clone());
        assert_eq!(forked.len(), played.common_prefix_len(&others));
        prefix_lens.insert(forked.len());
        forked.play_until(1_000_000, u64::MAX);
        let replayed = run(seed, others, 1_000_000);
        assert_eq!(forked.head().world.fingerprint(), replayed.head().world.fingerprint(), "seed {seed}");
        assert!(forked.index().iter().eq(replayed.index().iter()), "seed {seed}");
    }
    assert!(prefix_lens.len() > 20, "{prefix_lens:?}");
}

/// Resuming a node at an earlier time must not deliver inputs that only reached its inbox later.
#[test]
fn earlier_resume_replays_identically() {
    let n1 = NodeId::server(1);
    let mut extended_runs = 0;
    for at_us in (90_001..140_000).step_by(300) {
        // Pause all nodes, so that the last step is well before the time that the run looked ahead to.
        let all = ["pause.n1", "pause.n2", "pause.n3", "pause.c1"];
        let mut run = run(3, all.map(|action| at(90_000, action)).to_vec(), 500_000);
        let last = run.len();
        run.truncate(run.steps_until(at_us));
        run.apply_action(at_us, Action::Resume(n1));
        run.play_until(600_000, u64::MAX);
        let replayed = self::run(3, run.actions().to_vec(), 600_000);
        assert_eq!(replayed.head().world.fingerprint(), run.head().world.fingerprint(), "at {at_us} µs");
        extended_runs += u64::from(run.len() > last);
    }
    assert!(extended_runs > 100, "{extended_runs}");
}

#[test]
fn manual_schedule_runs_only_actions() {
    let mut config = toy_config(1, 3, 0..0);
    config.manual = true;
    let actions = vec![at(5_000, "fire.n1.0"), at(5_001, "deliver.n1-n2.1"), at(5_002, "drop.n1-n3.1")];
    let mut run = Run::new(Arc::new(config), actions);
    run.play_until(10_000_000, u64::MAX);
    let kinds: Vec<StepKind> = run.index().iter().map(|entry| entry.kind).collect();
    use StepKind::{Boot, Deliver, Lost, Timer};
    assert_eq!(kinds, [Boot, Boot, Boot, Boot, Timer, Deliver, Lost]);
    let count =
        |id| run.head().world.node(NodeId::server(id)).and_then(|n| n.machine::<Toy>()).map(|toy| toy.count);
    assert_eq!([count(1), count(2), count(3)], [Some(1), Some(1), Some(0)]);
}

#[test]
fn fault_free_run_replies_once_per_command() {
    let run = run(9, Vec::new(), 2_000_000);
    let mut open = Vec::new();
    let mut answered = 0;
    for step in steps(&run) {
        match step.kind {
            StepKind::Command => open.push(step.op),
            StepKind::Reply => {
                assert!(open.contains(&step.op));
                open.retain(|op| *op != step.op);
                answered += 1;
            }
            _ => {}
        }
    }
    assert!(answered > 50);
    assert!(open.len() <= 1);
}

#[test]
fn join_requires_next_server_number() {
    let run = run(4, vec![at(10_000, "join.n9"), at(20_000, "join.n4")], 100_000);
    let world = &run.head().world;
    assert_eq!(world.servers().len(), 4);
    assert_eq!(world.node(NodeId::server(4)).map(|node| node.status), Some(Status::Up));
}
