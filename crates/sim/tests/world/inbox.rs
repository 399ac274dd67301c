//! Tests the inbox of paused and slow nodes: the handling order and the detection of overdue timers.

use std::sync::Arc;

use faultscope_core::NodeId;
use faultscope_sim::{
    Bounds, Evidence, FnMonitor, Observation, Property, PropertyId, PropertyKind, Run, Search, SimConfig,
    Step, StepKind, StopCondition, TypedFactory, World,
};

use super::{NOTES_OVERDUE, Toy, ToyCommand, ToyNote, at, run, steps, toy_config};

const N1: NodeId = NodeId::server(1);
const RESUME_US: u64 = 300_000;

/// Returns a run in which n1 is paused at 100 ms and `actions` are applied at 300 ms.
fn paused_run(params: u64, actions: &[&str], until_us: u64) -> Run {
    let factory = TypedFactory::<Toy> {
        params: Arc::new(params),
        workload: None,
        parse_command: |_| Ok(ToyCommand::Add),
    };
    let properties = vec![
        Property::new(
            PropertyId::unchecked("speaks-first"),
            PropertyKind::Sometimes,
            FnMonitor::boxed(false, timer_first),
        ),
        Property::new(
            PropertyId::unchecked("hears-first"),
            PropertyKind::Sometimes,
            FnMonitor::boxed(false, message_first),
        ),
    ];
    let config = SimConfig { factory: Arc::new(factory), properties, ..toy_config(2, 3, 0..0) };
    let on_resume = actions.iter().map(|action| at(RESUME_US, action));
    let mut run =
        Run::new(Arc::new(config), [at(100_000, "pause.n1")].into_iter().chain(on_resume).collect());
    run.play_until(until_us, u64::MAX);
    run
}

/// Triggers if the first input that n1 handles after resuming is of this kind.
fn first_input_is(kind: StepKind, just_resumed: &mut bool, step: &Step) -> Observation {
    if step.node != Some(N1) || !matches!(step.kind, StepKind::Resume | StepKind::Timer | StepKind::Deliver) {
        return Observation::NotApplicable;
    }
    let is_first = std::mem::replace(just_resumed, step.kind == StepKind::Resume);
    if is_first && step.kind == kind {
        Observation::Witnessed(Evidence::default())
    } else {
        Observation::NotApplicable
    }
}

fn timer_first(just_resumed: &mut bool, _: &World, step: &Step) -> Observation {
    first_input_is(StepKind::Timer, just_resumed, step)
}

fn message_first(just_resumed: &mut bool, _: &World, step: &Step) -> Observation {
    first_input_is(StepKind::Deliver, just_resumed, step)
}

/// Returns, for each input that n1 handled on resuming, whether it was a timer and whether the heartbeat was
/// noted as overdue.
fn inputs_on_resume(run: &Run) -> Vec<(bool, bool)> {
    let is_input = |step: &&Step| {
        step.node == Some(N1)
            && step.at_us == RESUME_US
            && matches!(step.kind, StepKind::Timer | StepKind::Deliver)
    };
    let noted_overdue = |step: &Step| step.notes.iter().any(|note| note.get() == Some(&ToyNote::Overdue));
    steps(run)
        .iter()
        .filter(is_input)
        .map(|step| (step.kind == StepKind::Timer, noted_overdue(step)))
        .collect()
}

/// Shared links that specify no inbox order must keep their behaviour.
#[test]
fn default_order_matches_golden_fingerprints() {
    let fingerprint = |seed| {
        let actions = [
            at(100_000, "pause.n1"),
            at(150_000, "pause.c1"),
            at(300_000, "resume.n1"),
            at(410_000, "resume.c1"),
            at(500_000, "processor.n2.9000-30000"),
            at(600_000, "pause.n2"),
            at(800_000, "resume.n2"),
            at(1_500_000, "processor.n2.0-0"),
        ];
        run(seed, actions.to_vec(), 2_000_000).head().world.fingerprint()
    };
    assert_eq!(
        [1, 2, 3].map(fingerprint),
        [3_265_056_647_336_080_052, 12_393_239_040_078_669_022, 15_146_993_348_676_276_938]
    );
}

#[test]
fn resumed_node_detects_overdue_timer() {
    let inputs = inputs_on_resume(&paused_run(NOTES_OVERDUE, &["resume.n1"], RESUME_US));
    let beat = inputs.iter().position(|&(is_timer, _)| is_timer).expect("a beat");
    assert!((1..inputs.len() - 1).contains(&beat), "{inputs:?}");
    for (index, (_, noted_overdue)) in inputs.iter().enumerate() {
        assert_eq!(*noted_overdue, index < beat, "input {index} of {inputs:?}");
    }
}

#[test]
fn resumed_node_follows_inbox_order() {
    let oldest = inputs_on_resume(&paused_run(NOTES_OVERDUE, &["resume.n1"], RESUME_US));
    let on_resume = |order: &str| {
        let run = paused_run(NOTES_OVERDUE, &[&format!("first.n1.{order}"), "resume.n1"], RESUME_US);
        inputs_on_resume(&run)
    };
    assert_eq!(on_resume("oldest"), oldest);
    let others = oldest.len() - 1;
    assert!(others > 2, "{oldest:?}");
    // A timer that was handled is not overdue any more.
    assert_eq!(on_resume("timers"), [vec![(true, false)], vec![(false, false); others]].concat());
    assert_eq!(on_resume("messages"), [vec![(false, true); others], vec![(true, false)]].concat());
}

/// Inputs reach n1 faster than it can process them.
#[test]
fn inbox_order_decides_starvation_under_overload() {
    let beats = |order: &str| {
        let actions = [at(0, &format!("first.n1.{order}")), at(100_000, "processor.n1.20000-20000")];
        let run = run(3, actions.to_vec(), 2_000_000);
        steps(&run).iter().filter(|step| step.node == Some(N1) && step.kind == StepKind::Timer).count()
    };
    let [timers, oldest, messages] = ["timers", "oldest", "messages"].map(beats);
    assert!(timers > oldest && oldest > messages, "{timers}, {oldest}, {messages} beats");
}

/// A run exercises one order, whereas a search from the paused state covers both.
#[test]
fn search_covers_all_inbox_orders() {
    let triggered = |run: &Run| -> Vec<&str> {
        let properties = run.head().properties.iter();
        properties
            .filter(|property| property.status.step_and_time().is_some())
            .map(|property| property.id)
            .collect()
    };
    let played = |order: &str| paused_run(0, &[&format!("first.n1.{order}"), "resume.n1"], RESUME_US);
    assert_eq!(triggered(&played("timers")), ["speaks-first"]);
    assert_eq!(triggered(&played("messages")), ["hears-first"]);
    let paused = paused_run(0, &[], RESUME_US);
    assert_eq!(triggered(&paused), [""; 0]);
    let bounds = Bounds {
        timers: Some(1),
        commands: Some(0),
        stop_condition: StopCondition::AllTriggered,
        ..Bounds::default()
    };
    let mut search = Search::new(&paused, paused.len(), bounds);
    for _ in 0..100 {
        search.step(100);
    }
    for id in ["speaks-first", "hears-first"] {
        assert!(search.counterexample(id).is_some_and(|found| found.is_reproduced), "{id}");
    }
}
