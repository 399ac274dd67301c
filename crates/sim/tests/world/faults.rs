//! Tests each kind of fault and its repair.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use faultscope_core::NodeId;
use faultscope_sim::{
    Action, ActiveFault, FaultKind, LatencyDistribution, Nemesis, Run, ScheduledAction, SimConfig, Status,
    Step, StepKind,
};

use super::{Toy, at, run, steps, toy_config};

const N1: NodeId = NodeId::server(1);
const N2: NodeId = NodeId::server(2);

/// Applies `actions` at 100 ms and returns the later steps.
fn steps_after(actions: &[&str], until_us: u64) -> Vec<Step> {
    let scheduled = actions.iter().map(|action| at(100_000, action)).collect();
    steps(&run(2, scheduled, until_us)).into_iter().filter(|step| step.at_us > 100_000).collect()
}

/// Returns the latency of each message sent and delivered within `steps`, grouped by link.
fn link_latencies(steps: &[Step]) -> BTreeMap<(NodeId, NodeId), Vec<u64>> {
    let mut sent = BTreeMap::new();
    let mut latencies: BTreeMap<_, Vec<u64>> = BTreeMap::new();
    for step in steps {
        sent.extend(step.sent.iter().map(|message| (message.id, step.at_us)));
        let (Some(id), Some(from), Some(to), StepKind::Deliver) =
            (step.message, step.from, step.node, step.kind)
        else {
            continue;
        };
        if let Some(sent_us) = sent.get(&id) {
            latencies.entry((from, to)).or_default().push(step.at_us - sent_us);
        }
    }
    latencies
}

/// Returns a config with n1 and n2 in one zone, and n3 and c1 in another.
fn zoned_config() -> SimConfig {
    let mut config = toy_config(2, 3, 1_000..3_000);
    config.nodes[2].zone = 1;
    config.nodes[3].zone = 1;
    config
}

fn run_zoned(actions: &[(u64, &str)], until_us: u64) -> Run {
    let scheduled: Vec<ScheduledAction> = actions.iter().map(|&(at_us, action)| at(at_us, action)).collect();
    let mut run = Run::new(Arc::new(zoned_config()), scheduled);
    run.play_until(until_us, u64::MAX);
    run
}

#[test]
fn latency_applies_globally_per_link_and_per_zone() {
    let latencies_with = |actions: &[&str]| link_latencies(&steps_after(actions, 2_000_000));
    let constant = latencies_with(&["latency.4321"]);
    assert!(constant.len() >= 6 && constant.values().flatten().all(|&latency_us| latency_us == 4_321));
    let one = latencies_with(&["latency.n1-n2.50000"]);
    assert!(one[&(N1, N2)].iter().all(|&latency_us| latency_us == 50_000));
    assert!(one[&(N2, N1)].iter().all(|&latency_us| latency_us < 9_000));

    let run = run_zoned(&[(100_000, "latency.z1-z2.50000")], 2_000_000);
    for ((from, to), latencies) in link_latencies(&steps(&run)) {
        let is_across = [N1, N2].contains(&from) && ![N1, N2].contains(&to);
        let slow = latencies.iter().filter(|&&latency_us| latency_us == 50_000).count();
        assert_eq!(is_across, slow > 0, "{from} to {to}");
    }
}

#[test]
fn latency_distributions_have_expected_mean_and_tail() {
    for (distribution, tail_permille) in
        [(LatencyDistribution::Exponential, 11..26), (LatencyDistribution::HeavyTailed, 33..50)]
    {
        let name = distribution.name();
        let latencies = link_latencies(&steps_after(&[&format!("latency.{name}.1000-5000")], 60_000_000));
        let all: Vec<u64> = latencies.into_values().flatten().collect();
        let count = all.len() as u64;
        assert!(count > 5_000);
        let mean = all.iter().sum::<u64>() / count;
        // The heavy tail has infinite variance, so the sample mean is imprecise.
        assert!((4_400..6_200).contains(&mean), "{name}: {mean}");
        assert!(all.iter().all(|&latency_us| latency_us >= 1_000));
        // The expected share of samples beyond four range widths is e^-4 = 1.8 % for the exponential distribution
        // and (1 + 4)^-2 = 4 % for the heavy-tailed one.
        let tail = all.iter().filter(|&&latency_us| latency_us > 17_000).count() as u64 * 1_000 / count;
        assert!(tail_permille.contains(&tail), "{name}: {tail} per mille");
    }
}

#[test]
fn loss_and_duplication_match_configured_rates() {
    let percentages = |action: &str| {
        let steps = steps_after(&[action], 30_000_000);
        let sent: usize = steps.iter().map(|step| step.sent.len()).sum();
        let lost = steps.iter().filter(|step| step.kind == StepKind::Lost).count();
        let arrived = steps.iter().filter(|step| step.kind == StepKind::Deliver).count();
        (lost * 100 / sent, (arrived + lost) * 100 / sent)
    };
    assert!((22..28).contains(&percentages("loss.250000").0));
    assert_eq!(percentages("loss.0").0, 0);
    assert!((122..128).contains(&percentages("duplication.250000").1));
    let one = steps_after(&["loss.n1-n2.1000000"], 2_000_000);
    let lost: BTreeSet<_> =
        one.iter().filter(|step| step.kind == StepKind::Lost).map(|step| (step.from, step.node)).collect();
    assert_eq!(lost, BTreeSet::from([(Some(N1), Some(N2))]));
    let twice = steps_after(&["duplication.n1-n2.1000000"], 2_000_000);
    let arrivals = twice
        .iter()
        .filter(|step| step.kind == StepKind::Deliver && step.from == Some(N1) && step.node == Some(N2));
    assert!(arrivals.count() > 90);
}

#[test]
fn reordering_overrides_fifo() {
    let overtaken = |actions: &[&str]| {
        let mut config = toy_config(2, 3, 0..0);
        config.network.fifo = true;
        let mut run = Run::new(Arc::new(config), actions.iter().map(|action| at(0, action)).collect());
        run.play_until(20_000_000, u64::MAX);
        let mut newest: BTreeMap<_, u64> = BTreeMap::new();
        let mut overtaken = 0;
        for step in steps(&run).iter().filter(|step| step.kind == StepKind::Deliver) {
            let newest = newest.entry((step.from, step.node)).or_default();
            overtaken += usize::from(step.message.unwrap_or(0) < *newest);
            *newest = (*newest).max(step.message.unwrap_or(0));
        }
        overtaken
    };
    assert_eq!(overtaken(&["latency.heavy.1000-20000"]), 0);
    assert!(overtaken(&["latency.heavy.1000-20000", "reordering.300000"]) > 20);
}

#[test]
fn message_actions_change_delivery() {
    let fault_free = steps(&run(2, Vec::new(), 300_000));
    let (sent_us, ordinal) = fault_free
        .iter()
        .filter(|step| step.at_us > 100_000)
        .find_map(|step| Some((step.at_us, step.sent.iter().find(|m| (m.from, m.to) == (N1, N2))?.ordinal)))
        .expect("a message");
    let arrivals = |actions: &[(u64, String)]| {
        let scheduled = actions.iter().map(|(at_us, action)| at(*at_us, action)).collect();
        let steps = steps(&run(2, scheduled, 300_000));
        let id =
            steps.iter().flat_map(|step| &step.sent).find(|m| (m.from, m.to, m.ordinal) == (N1, N2, ordinal));
        let id = id.expect("the message").id;
        let arrives = |step: &&Step| step.message == Some(id) && step.kind == StepKind::Deliver;
        steps.iter().filter(arrives).map(|step| step.at_us).collect::<Vec<_>>()
    };
    let name = format!("n1-n2.{ordinal}");
    let soon = sent_us + 1;
    let baseline = arrivals(&[])[0];
    assert_eq!(arrivals(&[(soon, format!("delay.{name}.40000"))]), [baseline + 40_000]);
    assert_eq!(arrivals(&[(soon, format!("hold.{name}"))]), [] as [u64; 0]);
    assert_eq!(arrivals(&[(soon, format!("hold.{name}")), (200_000, format!("release.{name}"))]), [200_000]);
    assert_eq!(arrivals(&[(soon, format!("deliver.{name}"))]), [soon]);
    assert_eq!(arrivals(&[(soon, format!("drop.{name}"))]), [] as [u64; 0]);
    assert_eq!(arrivals(&[(soon, format!("duplicate.{name}"))]).len(), 2);
    let overdue = [(soon, "hold"), (200_000, "release"), (200_000, "duplicate")];
    assert_eq!(arrivals(&overdue.map(|(at_us, verb)| (at_us, format!("{verb}.{name}")))), [200_000; 2]);
}

#[test]
fn healing_one_partition_keeps_the_other() {
    let actions = vec![at(100_000, "cut.n1.n2"), at(100_000, "oneway.n1.n3"), at(200_000, "heal.1")];
    let run = run(2, actions, 1_000_000);
    let world = &run.head().world;
    assert_eq!(world.partitions().iter().map(|cut| cut.id).collect::<Vec<_>>(), [2]);
    assert!(!world.is_partitioned(N1, N2) && world.is_partitioned(N1, NodeId::server(3)));
    assert_eq!(world.active_faults(), [ActiveFault::Partition(2)]);
}

#[test]
fn clock_drifts_from_set_time_and_steps() {
    let wall_us = |actions: Vec<ScheduledAction>| {
        let run = run(2, actions, 3_000_000);
        let node = run.head().world.node(N1).expect("n1");
        node.clock.wall_us(3_000_000)
    };
    assert_eq!(wall_us(vec![at(1_000_000, "clock.n1.500.100000")]), 3_000_000 + 500 + 200_000);
    assert_eq!(
        wall_us(vec![at(1_000_000, "clock.n1.500.100000"), at(2_000_000, "step.n1.-7000")]),
        3_193_500
    );
    assert_eq!(wall_us(vec![at(1_000_000, "clock.n1.500.100000"), at(2_000_000, "clock.n1.0")]), 3_000_000);
    assert_eq!(wall_us(vec![at(1_000_000, "step.n1.-86400000000")]), 3_000_000 - 86_400_000_000);
}

#[test]
fn slow_processor_handles_one_input_at_a_time() {
    let actions = vec![at(100_000, "processor.n1.4000-4000"), at(1_000_000, "processor.n1.0-0")];
    let run = run(2, actions, 2_000_000);
    let n1: Vec<Step> = steps(&run).into_iter().filter(|step| step.node == Some(N1)).collect();
    let is_input = |step: &&Step| matches!(step.kind, StepKind::Deliver | StepKind::Timer);
    let busy: Vec<u64> =
        n1.iter().filter(is_input).map(|s| s.at_us).filter(|at| (105_000..1_000_000).contains(at)).collect();
    assert!(busy.len() > 50);
    assert!(busy.windows(2).all(|pair| pair[1] - pair[0] >= 4_000), "at most one input every 4 ms");
    let fault_free = n1.iter().filter(is_input).filter(|step| step.at_us > 1_100_000);
    assert!(
        fault_free
            .map(|step| step.at_us)
            .collect::<Vec<_>>()
            .windows(2)
            .any(|pair| pair[1] - pair[0] < 2_000)
    );
    let halfway = run.state_after(run.steps_until(900_000));
    assert_eq!(halfway.world.active_faults(), [ActiveFault::Processor(N1)]);
    assert!(run.head().world.active_faults().is_empty());
    assert_eq!(run.head().world.messages_lost(), 0);
}

#[test]
fn inbox_survives_pause_but_not_crash() {
    let slow = at(100_000, "processor.n1.20000-20000");
    let paused = run(2, vec![slow.clone(), at(200_000, "pause.n1"), at(260_000, "resume.n1")], 900_000);
    assert_eq!(paused.head().world.messages_lost(), 0);
    let after = steps(&paused);
    assert!(
        after
            .iter()
            .any(|step| step.node == Some(N1) && step.at_us > 280_000 && step.kind == StepKind::Deliver)
    );
    let crashed = run(2, vec![slow, at(200_000, "crash.n1"), at(260_000, "restart.n1")], 900_000);
    assert!(crashed.head().world.messages_lost() > 0);
    let boots = steps(&crashed);
    assert!(
        boots
            .iter()
            .any(|step| step.node == Some(N1) && step.at_us > 280_000 && step.kind == StepKind::Deliver)
    );
}

#[test]
fn wiped_disk_is_empty_after_restart() {
    let count = |wipe: &str| {
        let actions = vec![at(500_000, wipe), at(500_000, "crash.n1"), at(500_001, "restart.n1")];
        let run = run(2, actions, 500_001);
        run.head().world.node(N1).and_then(|node| node.machine::<Toy>()).map(|toy| toy.count)
    };
    assert_eq!(count("wipe.n1"), Some(0));
    assert!(count("wipe.n2") > Some(5));
}

#[test]
fn zone_action_takes_one_step_per_node() {
    let run = run_zoned(
        &[(100_000, "crash.z1"), (200_000, "restart.z1"), (300_000, "cut.z2"), (400_000, "pause.z2")],
        500_000,
    );
    let affected = |kind: StepKind| -> Vec<NodeId> {
        steps(&run).iter().filter(|step| step.kind == kind).filter_map(|step| step.node).collect()
    };
    assert_eq!(affected(StepKind::Crash), [N1, N2]);
    assert_eq!(affected(StepKind::Restart), [N1, N2]);
    assert_eq!(affected(StepKind::Pause), [NodeId::server(3), NodeId::client(1)]);
    let world = &run.head().world;
    assert!(world.is_partitioned(N1, NodeId::server(3)) && !world.is_partitioned(N1, N2));
    assert_eq!(world.active_faults().len(), 3);
}

#[test]
fn action_during_zone_crash_replays_identically() {
    let mut run = run_zoned(&[(100_000, "crash.z1")], 400_000);
    let middle =
        run.index().iter().position(|entry| entry.kind == StepKind::Crash).expect("a crash") as u64 + 1;
    run.truncate(middle);
    run.apply_action(100_000, Action::Pause(NodeId::server(3)));
    run.play_until(400_000, u64::MAX);
    let mut replayed = Run::new(run.config().clone(), run.actions().to_vec());
    replayed.play_until(400_000, u64::MAX);
    assert_eq!(replayed.head().world.fingerprint(), run.head().world.fingerprint());
    let down = |run: &Run| run.head().world.nodes().filter(|node| node.status == Status::Down).count();
    assert_eq!((down(&run), down(&replayed)), (2, 2));
}

#[test]
fn repair_all_clears_every_fault() {
    let all = "crash.n1 pause.n2 cut.n3 oneway.c1 latency.9000-9999 latency.n3-n2.5 loss.500 duplication.7 \
        reordering.n1-n2.7 disk.n3.1-5 clock.n3.5.7 processor.c1.1-5";
    let mut actions: Vec<ScheduledAction> =
        all.split_whitespace().map(|action| at(300_000, action)).collect();
    let before = run(2, actions.clone(), 300_000);
    assert_eq!(before.head().world.active_faults().len(), 10);
    let held = before.head().world.messages_in_flight().next().expect("a message").message_id();
    actions.push(at(300_001, &format!("hold.{held}")));
    let before = run(2, actions.clone(), 300_001);
    assert_eq!(before.head().world.active_faults().len(), 11);
    actions.push(at(400_000, "mend"));
    let repaired = run(2, actions, 900_000);
    assert!(repaired.head().world.active_faults().is_empty(), "{:?}", repaired.head().world.active_faults());
    let booted = steps(&repaired).into_iter().find(|step| step.kind == StepKind::Restart).expect("a restart");
    assert_eq!(booted.at_us, 400_000);
    let idle = run(2, vec![at(300_000, "mend")], 300_000);
    let last = steps(&idle).pop().expect("a step");
    assert_eq!((last.kind, last.node), (StepKind::Fault, None));
}

#[test]
fn automatic_action_resumes_scheduling() {
    let actions = [at(300_000, "manual"), at(400_000, "load.c1"), at(900_000, "automatic")];
    let run = run(2, actions.to_vec(), 9_000_000);
    let all = steps(&run);
    assert!(!run.head().world.is_manual() && all.is_sorted_by_key(|step| step.at_us));
    let after: Vec<&Step> =
        all.iter().filter(|step| step.at_us >= 900_000 && step.action.is_none()).collect();
    let undisturbed = steps(&self::run(2, Vec::new(), 8_000_000));
    assert!(after.len() * 10 > undisturbed.len() * 8, "{} of {}", after.len(), undisturbed.len());
    for kind in [StepKind::Deliver, StepKind::Timer, StepKind::Reply] {
        assert!(after.iter().any(|step| step.kind == kind), "{kind:?}");
    }
}

#[test]
fn manual_action_suspends_all_but_replies() {
    let run = run(2, vec![at(300_000, "manual"), at(400_000, "load.c1"), at(500_000, "load.c1")], 9_000_000);
    let after: Vec<Step> = steps(&run).into_iter().filter(|step| step.at_us > 300_000).collect();
    // The client is waiting for a reply, so it issues no further command.
    assert!(after.len() <= 2 && after.iter().all(|step| step.action.is_some()));
    assert!(run.head().world.is_manual());
    let mut actions = run.actions().to_vec();
    let message = run
        .head()
        .world
        .messages_in_flight()
        .filter(|flight| flight.to.is_client())
        .map(faultscope_sim::InFlightMessage::message_id)
        .min();
    actions.push(at(600_000, &format!("deliver.{}", message.expect("a response should be in flight"))));
    let answered = self::run(2, actions, 9_000_000);
    let replies =
        steps(&answered).iter().filter(|step| step.kind == StepKind::Reply && step.at_us == 600_000).count();
    assert_eq!(replies, 1);
}

#[test]
fn nemesis_respects_budget_rate_and_healing() {
    let config = toy_config(1, 3, 0..0);
    let nemesis = |seed| Nemesis::new(seed, FaultKind::ALL.to_vec(), 0..20_000_000, 2);
    let faults = |nemesis: &Nemesis| {
        nemesis.actions(&config).iter().filter(|scheduled| scheduled.action.fault_kind().is_some()).count()
    };
    for seed in 0..20 {
        let few = Nemesis { max_faults: 3, ..nemesis(seed) };
        let actions: Vec<ScheduledAction> = few.actions(&config);
        assert!((3..=9).contains(&actions.len()), "{actions:?}");
        let mut healed = Run::new(Arc::new(toy_config(seed, 3, 0..0)), nemesis(seed).actions(&config));
        healed.play_until(25_000_000, u64::MAX);
        assert!(healed.head().world.active_faults().is_empty(), "{:?}", healed.head().world.active_faults());
    }
    let (slow, fast) = (faults(&nemesis(1).with_rate(500)), faults(&nemesis(1).with_rate(4_000)));
    assert!(slow > 3 && fast > slow * 3, "{slow} at one in two seconds, {fast} at four a second");
    let has_active_fault = (0..20).any(|seed| {
        let lasting = Nemesis { heals: false, duration_us: 5_000_000..9_000_000, ..nemesis(seed) };
        let mut run = Run::new(Arc::new(toy_config(seed, 3, 0..0)), lasting.actions(&config));
        run.play_until(25_000_000, u64::MAX);
        !run.head().world.active_faults().is_empty()
    });
    assert!(has_active_fault);
}

#[test]
fn nemesis_targets_whole_zones() {
    let config = zoned_config();
    let generated: Vec<String> = (0..40)
        .flat_map(|seed| Nemesis::new(seed, FaultKind::ALL.to_vec(), 0..20_000_000, 2).actions(&config))
        .map(|scheduled| scheduled.action.to_string())
        .collect();
    for expected in ["crash.z1", "crash.z2", "cut.z1", "oneway.z2"] {
        assert!(generated.iter().any(|action| action == expected), "{expected}");
    }
}
