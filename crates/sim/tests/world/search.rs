//! Tests that the search covers all transitions, yields replayable counterexamples and reports incomplete
//! coverage.

use std::sync::Arc;

use faultscope_core::NodeId;
use faultscope_sim::{
    Action, Bounds, Counterexample, DiskModel, Evidence, FnMonitor, IncompleteReason, InterchangeableNodes,
    KeyedRandom, MonitorStatus, Node, Observation, Progress, Property, PropertyId, PropertyKind, Run, Search,
    SearchVerdict, SimConfig, Status, Step, StepKind, StopCondition, Symmetry, SymmetryOffReason,
    TypedFactory, World, count_symmetry_classes,
};

use super::{COUNTS_DELAY, IGNORES_HIGHER_IDS, READS_CLOCK, Toy, ToyCommand, ToyMessage, at, toy_config};

const N1: NodeId = NodeId::server(1);
const N3: NodeId = NodeId::server(3);

type ObserveFn = fn(&mut bool, &World, &Step) -> Observation;

fn witness_if(seen: bool) -> Observation {
    if seen { Observation::Witnessed(Evidence::default()) } else { Observation::NotApplicable }
}

/// Returns a toy run with one reachability property.
fn run_with_target(observe: ObserveFn, actions: &[(u64, &str)]) -> Run {
    let properties = vec![Property::new(
        PropertyId::unchecked("seen"),
        PropertyKind::Sometimes,
        FnMonitor::boxed(false, observe),
    )];
    let config = SimConfig { properties, ..toy_config(1, 3, 1_000..3_000) };
    Run::new(Arc::new(config), actions.iter().map(|&(at_us, action)| at(at_us, action)).collect())
}

fn run_search(run: &Run, step: u64, bounds: Bounds) -> Search {
    let mut search = Search::new(run, step, bounds);
    while !search.step(1_000).is_done {}
    search
}

fn small_bounds() -> Bounds {
    Bounds {
        timers: Some(1),
        commands: Some(1),
        stop_condition: StopCondition::AllTriggered,
        ..Bounds::default()
    }
}

/// Returns the depth of the example found and the run that reproduces it.
fn expect_example(search: &Search) -> (u32, Counterexample) {
    let result = &search.results()[0];
    let SearchVerdict::Triggered { depth, .. } = result.verdict else {
        panic!("{result:?} {:?}", search.limits())
    };
    let run = search.counterexample("seen").expect("a run");
    assert!(run.is_reproduced, "{run:?}");
    (depth, run)
}

fn action_strings(found: &Counterexample) -> Vec<String> {
    found.actions.iter().map(|scheduled| scheduled.action.to_string()).collect()
}

fn is_unreachable(search: &Search) -> bool {
    search.is_exhausted() && search.results()[0].verdict == SearchVerdict::Exhausted
}

#[test]
fn explores_every_machine_choice() {
    let requests_n3: ObserveFn = |_, _, step| {
        let is_request = step
            .body
            .as_ref()
            .and_then(|body| body.get::<ToyMessage>())
            .is_some_and(|message| matches!(message, ToyMessage::Ask { .. }));
        witness_if(is_request && step.kind == StepKind::Deliver && step.node == Some(N3))
    };
    let (depth, run) = expect_example(&run_search(&run_with_target(requests_n3, &[]), 0, small_bounds()));
    assert_eq!(depth, 2);
    assert_eq!(action_strings(&run), ["manual", "pick.c1.2", "load.c1", "deliver.c1-n3.1"]);
}

#[test]
fn crash_loses_writes_only_in_pending_disk_model() {
    let remembers: ObserveFn = |_, world, step| {
        let count = world.node(N1).and_then(|node| node.machine::<Toy>()).map_or(0, |toy| toy.count);
        witness_if(step.kind == StepKind::Restart && step.node == Some(N1) && count == 1)
    };
    let forgets: ObserveFn = |has_fired, world, step| {
        // Every heartbeat issues a write.
        let is_blank = world.node(N1).is_some_and(|node| node.durable::<u64>().is_none());
        *has_fired |= step.kind == StepKind::Timer && step.node == Some(N1);
        witness_if(step.kind == StepKind::Crash && step.node == Some(N1) && is_blank && *has_fired)
    };
    let with = |disks| Bounds { crashes: Some(1), commands: Some(0), disks, ..small_bounds() };
    let (depth, run) =
        expect_example(&run_search(&run_with_target(remembers, &[]), 0, with(DiskModel::Pending)));
    assert_eq!(depth, 3);
    assert_eq!(action_strings(&run), ["manual", "fire.n1.0", "crash.n1.1", "restart.n1"]);
    let (_, run) =
        expect_example(&run_search(&run_with_target(remembers, &[]), 0, with(DiskModel::Immediate)));
    assert_eq!(action_strings(&run), ["manual", "fire.n1.0", "finish.n1", "crash.n1", "restart.n1"]);
    expect_example(&run_search(&run_with_target(forgets, &[]), 0, with(DiskModel::Pending)));
    assert!(is_unreachable(&run_search(&run_with_target(forgets, &[]), 0, with(DiskModel::Immediate))));
}

#[test]
fn faults_require_a_budget() {
    let loses: ObserveFn = |_, _, step| witness_if(step.kind == StepKind::Lost);
    let pauses: ObserveFn = |_, world, _| witness_if(world.nodes().any(|node| node.status == Status::Paused));
    let duplicates_message: ObserveFn = |_, world, step| {
        witness_if(
            matches!(step.action, Some(Action::Duplicate(_))) && world.messages_in_flight().count() > 1,
        )
    };
    for (observe, bounds) in [
        (loses, Bounds { drops: Some(1), ..small_bounds() }),
        (pauses, Bounds { pauses: Some(1), ..small_bounds() }),
        (duplicates_message, Bounds { duplicates: Some(1), ..small_bounds() }),
    ] {
        assert!(is_unreachable(&run_search(&run_with_target(observe, &[]), 0, small_bounds())));
        expect_example(&run_search(&run_with_target(observe, &[]), 0, bounds));
    }
}

#[test]
fn starts_from_any_step_and_respects_partitions() {
    let n3_receives_from_n1: ObserveFn = |_, world, step| {
        let is_from = step.kind == StepKind::Deliver && step.from == Some(N1) && step.node == Some(N3);
        witness_if(is_from && !world.partitions().is_empty())
    };
    let actions = [(10_000, "oneway.n1.n3"), (90_000, "heal")];
    let mut run = run_with_target(n3_receives_from_n1, &actions);
    run.play_until(40_000, u64::MAX);
    let partition_step = run.steps_until(10_000);
    for step in [partition_step, partition_step + 3, run.len()] {
        assert!(is_unreachable(&run_search(&run, step, small_bounds())), "{step}");
    }
    // Before the partition the message can arrive, but the search never creates a partition itself.
    assert!(is_unreachable(&run_search(&run, partition_step - 1, small_bounds())));
    let received: ObserveFn = |_, _, step| {
        witness_if(step.kind == StepKind::Deliver && step.from == Some(N1) && step.node == Some(N3))
    };
    let mut run = run_with_target(received, &[(10_000, "oneway.n1.n3"), (15_000, "heal")]);
    run.play_until(16_000, u64::MAX);
    let (_, counterexample) = expect_example(&run_search(&run, run.steps_until(15_000), small_bounds()));
    assert_eq!(action_strings(&counterexample)[..2], ["oneway.n1.n3", "heal"]);
    assert_eq!(counterexample.start, run.steps_until(15_000));
}

#[test]
fn incremental_search_matches_full_search() {
    let never: ObserveFn = |_, _, _| Observation::NotApplicable;
    let run = run_with_target(never, &[]);
    let full = run_search(&run, 0, small_bounds());
    let mut incremental = Search::new(&run, 0, small_bounds());
    let mut last = incremental.progress();
    while !last.is_done {
        let next = incremental.step(7);
        assert!(next.generated > last.generated || next.is_done);
        last = next;
    }
    assert_eq!(last, full.progress());
    assert!(last.unique > 100);
}

#[test]
fn limited_search_is_not_exhaustive() {
    let never: ObserveFn = |_, _, _| Observation::NotApplicable;
    let run = run_with_target(never, &[]);
    for (bounds, limit) in [
        (Bounds { depth: Some(2), ..small_bounds() }, IncompleteReason::Depth),
        (Bounds { states: 50, ..small_bounds() }, IncompleteReason::States),
        (Bounds { bytes: 60_000, ..small_bounds() }, IncompleteReason::Memory),
        (Bounds { messages: Some(1), ..small_bounds() }, IncompleteReason::Messages),
    ] {
        let search = run_search(&run, 0, bounds);
        assert_eq!((search.is_exhausted(), search.limits()), (false, &[limit][..]));
        assert_eq!(search.results()[0].verdict, SearchVerdict::Incomplete);
    }
    let mut stopped = Search::new(&run, 0, small_bounds());
    stopped.step(10);
    stopped.stop();
    assert!(stopped.progress().is_done && !stopped.is_exhausted());
    assert_eq!(stopped.limits(), [IncompleteReason::Stopped]);
}

#[test]
fn clock_read_makes_search_incomplete() {
    let never: ObserveFn = |_, _, _| Observation::NotApplicable;
    let properties = vec![Property::new(
        PropertyId::unchecked("seen"),
        PropertyKind::Sometimes,
        FnMonitor::boxed(false, never),
    )];
    let factory = TypedFactory::<Toy> {
        params: Arc::new(READS_CLOCK),
        workload: None,
        parse_command: |_| Ok(ToyCommand::Add),
    };
    let config = SimConfig { properties, factory: Arc::new(factory), ..toy_config(1, 3, 1_000..3_000) };
    let search = run_search(&Run::new(Arc::new(config), Vec::new()), 0, small_bounds());
    assert_eq!(search.limits(), [IncompleteReason::Clock]);
    assert!(!search.is_exhausted());
    assert_eq!(search.results()[0].verdict, SearchVerdict::Incomplete);
}

#[test]
fn delay_used_as_a_value_makes_search_incomplete() {
    let limits = |params| run_search(&symmetric_run(params, None), 0, small_bounds()).limits().to_vec();
    assert_eq!(limits(COUNTS_DELAY), [IncompleteReason::Randomness]);
    assert_eq!(limits(0), []);
}

#[test]
fn monitors_that_depend_on_time_are_not_checked() {
    let monitors: [ObserveFn; 7] = [
        |_, world, _| witness_if(world.now_us() == 5),
        |_, world, _| witness_if(world.last_reply_us() == 5),
        |_, _, step| witness_if(step.at_us > 60_000_000),
        |_, _, step| witness_if(step.called_us.is_some_and(|called_us| step.at_us > called_us + 5)),
        |_, _, step| witness_if(step.kind == StepKind::Timer && step.action.is_none()),
        |is_late, _, step| witness_if(std::mem::replace(is_late, step.at_us > 5 && step.node == Some(N3))),
        // Only a late step reads n3, so a result cached for another state of n3 must not be used.
        |_, world, step| {
            let has_counted =
                || world.node(N3).and_then(Node::machine::<Toy>).is_some_and(|toy| toy.count > 0);
            witness_if(step.at_us > 5 && step.kind == StepKind::Command && has_counted())
        },
    ];
    for (index, observe) in monitors.into_iter().enumerate() {
        let search = run_search(&run_with_target(observe, &[]), 0, small_bounds());
        assert_eq!(search.results()[0].verdict, SearchVerdict::TimeDependent, "monitor {index}");
    }
}

#[test]
fn declared_dependence_on_time_needs_no_read() {
    let plain = run_with_target(|_, _, _| witness_if(false), &[]);
    let mut config = SimConfig::clone(plain.config());
    config.properties = config.properties.into_iter().map(Property::time_dependent).collect();
    let declared = Run::new(config.into(), Vec::new());
    for (run, verdict) in [(plain, SearchVerdict::Exhausted), (declared, SearchVerdict::TimeDependent)] {
        assert_eq!(run_search(&run, 0, small_bounds()).results()[0].verdict, verdict);
    }
}

#[test]
fn step_numbers_and_times_in_evidence_are_not_a_dependence_on_time() {
    let observe: ObserveFn = |is_odd, _, step| {
        *is_odd = step.number % 2 == 1;
        let evidence = Evidence::unchecked(&[("time", &step.at_us)]);
        if step.kind == StepKind::Crash {
            Observation::Witnessed(evidence)
        } else {
            Observation::NotApplicable
        }
    };
    assert!(is_unreachable(&run_search(&run_with_target(observe, &[]), 0, small_bounds())));
}

#[test]
fn ignored_messages_are_delivered_if_a_monitor_reads_those_in_flight() {
    // Two servers send the same count, so every server ignores at least one message.
    let drains: ObserveFn = |_, world, _| {
        let senders = world.servers().filter(|node| node.durable::<u64>() == Some(&1)).count();
        witness_if(senders == 2 && world.messages_in_flight().next().is_none())
    };
    let bounds = Bounds { timers: Some(2), commands: Some(0), ..small_bounds() };
    expect_example(&run_search(&run_with_target(drains, &[]), 0, bounds.clone()));
    // Messages that a partition blocks leave the network without a budget for drops.
    let loses: ObserveFn =
        |has_lost, _, step| witness_if(step.kind == StepKind::Lost && std::mem::replace(has_lost, true));
    for observe in [drains, loses] {
        let mut run = run_with_target(observe, &[(1, "cut.n1")]);
        run.play_until(1, u64::MAX);
        expect_example(&run_search(&run, run.len(), bounds.clone()));
    }
}

#[test]
fn search_can_continue_after_a_violation() {
    let observe: ObserveFn = |_, _, step| match step.kind {
        StepKind::Timer => Observation::Violated(Evidence::default()),
        _ => Observation::Held,
    };
    let property =
        Property::new(PropertyId::unchecked("idle"), PropertyKind::Always, FnMonitor::boxed(false, observe));
    let run =
        Run::new(Arc::new(SimConfig { properties: vec![property], ..toy_config(1, 3, 0..0) }), Vec::new());
    let mut search = Search::new(&run, 0, Bounds { timers: Some(1), ..Bounds::default() });
    search.continue_after("idle");
    search.step(u64::MAX);
    assert!(search.is_exhausted() && search.counterexample("idle").is_some());
}

#[test]
fn skips_liveness_and_reports_earlier_triggers() {
    let met: ObserveFn = |_, _, _| Observation::Held;
    let booted: ObserveFn = |_, _, step| witness_if(step.kind == StepKind::Boot);
    let properties = vec![
        Property::new(PropertyId::unchecked("met"), PropertyKind::Eventually, FnMonitor::boxed(false, met)),
        Property::new(
            PropertyId::unchecked("booted"),
            PropertyKind::Sometimes,
            FnMonitor::boxed(false, booted),
        ),
    ];
    let config = SimConfig { properties, ..toy_config(1, 3, 0..0) };
    let run = Run::new(Arc::new(config), Vec::new());
    let search = run_search(&run, 0, small_bounds());
    let result: Vec<SearchVerdict> = search.results().into_iter().map(|result| result.verdict).collect();
    assert_eq!(result, [SearchVerdict::NotChecked, SearchVerdict::AlreadyTriggered(Evidence::default())]);
    assert!(search.counterexample("booted").is_none());
}

#[test]
fn counterexample_ends_at_triggering_step() {
    let replies: ObserveFn = |_, _, step| witness_if(step.kind == StepKind::Reply);
    let run = run_with_target(replies, &[]);
    let (_, found) = expect_example(&run_search(&run, 0, small_bounds()));
    let mut replay = Run::new(run.config().clone(), found.actions.clone());
    replay.play_until(u64::MAX, 1_000);
    assert_eq!(replay.len(), found.step);
    assert!(
        matches!(replay.head().properties[0].status, MonitorStatus::Triggered { step, .. } if step == found.step)
    );
}

/// A search can start partway through an earlier counterexample.
#[test]
fn starts_from_manual_run() {
    let replies: ObserveFn = |_, _, step| witness_if(step.kind == StepKind::Reply);
    let run = run_with_target(replies, &[]);
    let (depth, first) = expect_example(&run_search(&run, 0, small_bounds()));
    let mut again = Run::new(run.config().clone(), first.actions[..first.actions.len() - 1].to_vec());
    again.play_until(u64::MAX, 1_000);
    let (rest, second) = expect_example(&run_search(&again, again.len(), small_bounds()));
    assert_eq!((depth, rest), (3, 1));
    assert_eq!(action_strings(&second).iter().filter(|word| *word == "manual").count(), 1);
}

/// If spacing the actions out would hide the result, they are all replayed at one instant.
#[test]
fn time_dependent_example_replays_at_one_instant() {
    let early: ObserveFn = |_, _, step| witness_if(step.kind == StepKind::Reply && step.at_us < 1_000);
    let (_, run) = expect_example(&run_search(&run_with_target(early, &[]), 0, small_bounds()));
    assert!(run.actions.iter().all(|scheduled| scheduled.time.at_us == 0));
    let late: ObserveFn = |_, _, step| witness_if(step.kind == StepKind::Reply);
    let (_, run) = expect_example(&run_search(&run_with_target(late, &[]), 0, small_bounds()));
    assert!(run.actions.last().is_some_and(|scheduled| scheduled.time.at_us > 2_000));
}

/// Asserts that a search finds the same with and without its caches.
#[track_caller]
fn assert_cache_is_exact(run: &Run, step: u64, bounds: &Bounds) {
    let searches =
        [Search::new(run, step, bounds.clone()), Search::new(run, step, bounds.clone()).without_cache()];
    let [cached, uncached] = searches.map(|mut search| {
        let progress = Progress { bytes: 0, ..search.step(u64::MAX) };
        (progress, search.results(), search.counterexample("seen"))
    });
    assert_eq!(cached, uncached);
    assert!(cached.0.unique > 500, "{cached:?}");
}

fn faulty_bounds() -> Bounds {
    let one = Some(1);
    Bounds {
        crashes: one,
        drops: one,
        duplicates: one,
        pauses: one,
        timers: Some(2),
        states: 3_000,
        ..small_bounds()
    }
}

/// Each monitor stores something that the step's own node does not determine.
#[test]
fn cached_monitors_may_read_anything() {
    // Skip most steps, or else the last value and the step would determine a counter's next value.
    fn store(state: &mut u64, step: &Step, value: u64) -> Observation {
        if step.kind == StepKind::Timer || step.kind == StepKind::Deliver && step.node == Some(N1) {
            *state = value;
        }
        Observation::NotApplicable
    }
    fn count(node: Option<&Node>) -> u64 {
        node.and_then(Node::machine::<Toy>).map_or(0, |toy| toy.count)
    }
    let monitors: [fn(&mut u64, &World, &Step) -> Observation; 12] = [
        |state, world, step| store(state, step, count(world.node(N3))),
        |state, world, step| store(state, step, count(world.servers().find(|node| count(Some(node)) > 0))),
        |state, world, step| {
            store(state, step, world.clients().map(|node| node.timers().len() as u64).sum::<u64>())
        },
        |state, world, step| store(state, step, world.active_faults().len() as u64),
        |state, world, step| store(state, step, world.live_commands().count() as u64),
        |state, world, step| store(state, step, world.messages_in_flight().count() as u64),
        |state, world, step| store(state, step, world.messages_sent()),
        |state, world, step| store(state, step, world.messages_lost()),
        |state, world, step| store(state, step, world.steps()),
        |state, _, step| store(state, step, step.number),
        |state, _, step| store(state, step, step.message.unwrap_or(0)),
        |state, _, step| store(state, step, step.sent.first().map_or(*state, |sent| sent.id)),
    ];
    for (index, observe) in monitors.into_iter().enumerate() {
        println!("monitor {index}");
        let monitor = FnMonitor::boxed(0, observe);
        let properties = vec![Property::new(PropertyId::unchecked("seen"), PropertyKind::Sometimes, monitor)];
        let run = Run::new(Arc::new(SimConfig { properties, ..toy_config(1, 3, 0..0) }), Vec::new());
        assert_cache_is_exact(&run, 0, &faulty_bounds());
    }
}

/// A monitor without state stops running after its first example. One with state still tells states apart.
#[test]
fn examples_do_not_change_the_states_visited() {
    let stateless = FnMonitor::boxed((), |_, _, step| witness_if(step.kind == StepKind::Crash));
    let stateful = FnMonitor::boxed(None, |last_node, _, step| {
        *last_node = step.node;
        witness_if(step.kind == StepKind::Crash)
    });
    for monitor in [stateless, stateful] {
        let properties = vec![Property::new(PropertyId::unchecked("seen"), PropertyKind::Sometimes, monitor)];
        let run = Run::new(Arc::new(SimConfig { properties, ..toy_config(1, 3, 0..0) }), Vec::new());
        assert_cache_is_exact(
            &run,
            0,
            &Bounds { stop_condition: StopCondition::FirstViolation, ..faulty_bounds() },
        );
    }
}

#[test]
fn per_server_monitors_match_one_with_a_value_for_each_server() {
    fn crashes_at_most_once(has_crashed: &mut bool, _: &World, step: &Step) -> Observation {
        if step.kind == StepKind::Crash && std::mem::replace(has_crashed, true) {
            return Observation::Violated(Evidence::default());
        }
        Observation::Held
    }
    let combined = FnMonitor::boxed([false; 3], |flags, world, step| match step.node {
        Some(id) if !id.is_client() => {
            crashes_at_most_once(&mut flags[usize::from(id.number()) - 1], world, step)
        }
        _ => Observation::NotApplicable,
    });
    let always = |monitor| Property::new(PropertyId::unchecked("seen"), PropertyKind::Always, monitor);
    let properties = [always(combined), always(FnMonitor::boxed(false, crashes_at_most_once)).per_server()];
    // The search must also remember what happened before it began.
    for (actions, depth) in [(Vec::new(), 3), (vec![at(1, "crash.n2")], 2)] {
        let [combined, split] = properties.clone().map(|property| {
            let config = SimConfig { properties: vec![property], ..toy_config(1, 3, 0..0) };
            let mut run = Run::new(Arc::new(config), actions.clone());
            run.play_until(1, u64::MAX);
            let search =
                run_search(&run, run.len(), Bounds { crashes: None, max_down: 3, ..faulty_bounds() });
            (expect_example(&search), Progress { bytes: 0, ..search.progress() })
        });
        assert_eq!(split, combined);
        assert_eq!(split.0.0, depth);
    }
}

#[test]
fn cached_transitions_match_executed_ones() {
    let starts: [&[(u64, &str)]; 4] = [
        &[],
        &[(10_000, "oneway.n1.n3")],
        // Messages wait in an inbox, which a crash empties.
        &[(10_000, "pause.n2")],
        // Only one copy of a message is held.
        &[(1, "manual"), (2, "fire.n1.0"), (3, "finish.n1"), (4, "duplicate.n1-n2.1"), (5, "hold.n1-n2.1")],
    ];
    for (actions, fifo) in starts.into_iter().flat_map(|actions| [(actions, false), (actions, true)]) {
        let mut config = SimConfig { properties: Vec::new(), ..toy_config(1, 3, 1_000..3_000) };
        config.network.fifo = fifo;
        let mut run =
            Run::new(Arc::new(config), actions.iter().map(|&(at_us, action)| at(at_us, action)).collect());
        run.play_until(40_000, u64::MAX);
        for disks in [DiskModel::Immediate, DiskModel::Pending] {
            assert_cache_is_exact(&run, run.len(), &Bounds { disks, ..faulty_bounds() });
        }
    }
}

/// The cursor can be between a `pick` and the action whose choice it fixes.
#[test]
fn choice_fixed_before_the_search_is_not_branched_on() {
    let asks: ObserveFn = |_, _, step| witness_if(step.kind == StepKind::Reply);
    let mut run = run_with_target(asks, &[(1, "manual"), (2, "pick.c1.1")]);
    run.play_until(2, u64::MAX);
    let (_, found) = expect_example(&run_search(&run, run.len(), small_bounds()));
    assert_eq!(action_strings(&found)[1..4], ["pick.c1.1", "load.c1", "deliver.c1-n2.1"]);
}

/// Returns a toy run that declares its servers interchangeable.
fn symmetric_run(params: u64, observe: Option<ObserveFn>) -> Run {
    let factory = TypedFactory::<Toy> {
        params: Arc::new(params),
        workload: None,
        parse_command: |_| Ok(ToyCommand::Add),
    };
    let properties = observe.map(|observe| {
        Property::new(
            PropertyId::unchecked("seen"),
            PropertyKind::Sometimes,
            FnMonitor::boxed(false, observe),
        )
    });
    let symmetry = Some(InterchangeableNodes::new::<Toy>(vec![(1..=3).map(NodeId::server).collect()]));
    let (properties, factory) = (properties.into_iter().collect(), Arc::new(factory));
    Run::new(Arc::new(SimConfig { properties, factory, symmetry, ..toy_config(1, 3, 0..0) }), Vec::new())
}

/// Counts the random walks whose final hash changes when n1 and n3 are swapped.
fn count_asymmetric_walks(params: u64) -> usize {
    let search = Search::new(
        &symmetric_run(params, None),
        0,
        Bounds { crashes: None, timers: None, ..small_bounds() },
    );
    assert_eq!(search.symmetry(), Symmetry::On { permutations: 6 });
    let asymmetric = (0..50).filter(|&seed| {
        let mut counter = 0;
        let choose = |alternatives: u32| {
            counter += 1;
            KeyedRandom::new(seed, "path", 0, counter).below(alternatives)
        };
        let path = search.random_walk(choose, 20);
        let exchange = |action: &Action| {
            let text = action.to_string().replace("n1", "other").replace("n3", "n1").replace("other", "n3");
            Action::parse(&text).expect("an action")
        };
        let exchanged: Vec<Action> = path.iter().map(exchange).collect();
        search.hash_after(&path) != search.hash_after(&exchanged)
    });
    asymmetric.count()
}

#[test]
fn false_symmetry_is_detected() {
    assert_eq!(count_asymmetric_walks(0), 0);
    assert!(count_asymmetric_walks(IGNORES_HIGHER_IDS) > 0);
    let bounds = Bounds { timers: Some(3), crashes: Some(1), depth: Some(7), ..small_bounds() };
    let count = |params: u64| {
        let run = symmetric_run(params, None);
        let found = count_symmetry_classes(&run, 0, &bounds).expect("symmetry");
        assert_eq!(found.identity_hashes, found.states);
        assert!(found.classes < found.states);
        (run_search(&run, 0, bounds.clone()).progress().unique, found.classes)
    };
    let (visited, all) = count(0);
    assert_eq!(visited, all);
    let (visited, all) = count(IGNORES_HIGHER_IDS);
    println!("falsely declared: {visited} visited of {all} classes");
    assert_ne!(visited, all);
}

#[test]
fn unserializable_monitor_disables_symmetry() {
    let search =
        Search::new(&symmetric_run(0, Some(|_, _, _| Observation::NotApplicable)), 0, small_bounds());
    assert_eq!(search.symmetry(), Symmetry::Off(SymmetryOffReason::Property("seen")));
}

/// Exceeding the limit on one path makes the verdict inconclusive, even if every state was visited.
#[test]
fn monitor_limit_makes_verdict_inconclusive() {
    let exceeds_limit: ObserveFn = |_, _, step| {
        if step.kind == StepKind::Reply { Observation::LimitExceeded(7) } else { Observation::NotApplicable }
    };
    let search = run_search(&run_with_target(exceeds_limit, &[]), 0, small_bounds());
    assert!(search.is_exhausted());
    assert_eq!(search.results()[0].verdict, SearchVerdict::LimitExceeded);
}
