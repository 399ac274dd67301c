//! Tests of time travel: branches, running until a predicate and link round trips.

use faultscope_framework::run::link;
use faultscope_framework::run::predicate::Predicate;
use faultscope_framework::run::session::{BranchId, Breakpoint, SessionEvent};
use faultscope_sim::{KeyedRandom, Status};

use super::{lab_seed, second_node};
use crate::prelude::*;

const UNTIL_US: u64 = 2_000_000;

pub fn fault_free_sessions(lab: &'static Lab, seed: u64) -> impl Iterator<Item = Session> {
    variants(lab).map(move |variant| {
        let text = RunSpec { seed, ..RunSpec::new(lab.id, variant.info().id) };
        let mut session = Session::open(lab, &text).unwrap_or_else(|error| panic!("{text}: {error:?}"));
        session.play_ahead(UNTIL_US, 50_000);
        session
    })
}

pub fn crash(number: u16) -> Action {
    Action::Crash { node: NodeId::server(number), keep: 0 }
}

/// Asserts that a branch's run spec reopens to the same state and cursor.
fn assert_branch_round_trips(lab: &'static Lab, session: &Session, id: BranchId) {
    let text = session.branch_spec(id).expect("the branch should exist");
    let mut copy = session.clone();
    assert!(copy.switch(id));
    let reopened =
        open_link(lab, &link::encode_link(&text)).unwrap_or_else(|error| panic!("{text}: {error:?}"));
    assert_eq!(reopened.step(), copy.step(), "{text}");
    assert_eq!(reopened.world().fingerprint(), copy.world().fingerprint(), "{text}");
    assert!(!reopened.has_changed_behavior(), "{text}");
    assert_eq!(reopened.spec(), text);
}

pub fn interactive_session_starts_after_boot_unless_cursor_is_set(lab: &'static Lab) {
    for variant in variants(lab) {
        let text = format!("{}:{}", lab.id, variant.info().id);
        let interactive = open_incrementally(lab, &text).expect("the run should open");
        let world = interactive.world();
        assert!(world.nodes().all(|node| node.status == Status::Up), "{text}");
        assert_eq!((interactive.step(), world.now_us()), (world.nodes().count() as u64, 0), "{text}");
        for step in [0, 1, interactive.boot_steps(), 12] {
            let mut copy = interactive.clone();
            copy.seek_step(step);
            let reopened =
                open_incrementally(lab, &link::encode_link(&copy.spec())).expect("the run should open");
            assert_eq!(reopened.step(), step, "{text}");
        }
        assert_eq!(
            open_link(lab, &text).expect("the run should open").step(),
            0,
            "a non-interactive session starts at step 0"
        );
    }
}

pub fn acting_in_the_past_forks_a_branch(lab: &'static Lab) {
    for mut session in fault_free_sessions(lab, 3) {
        let opened = session.current_branch();
        let (len, end) = (session.len(), session.run().head().world.fingerprint());
        session.seek_step(len / 3);
        assert!(session.action_would_fork());
        session.apply_action(crash(1)).expect("the action should be accepted");
        let fork = session.current_branch();
        assert_ne!(fork, opened);
        // Another action right after it extends the new branch.
        session.seek_time(session.now_us() + 50_000);
        session.apply_action(Action::Restart(NodeId::server(1))).expect("the action should be accepted");
        assert_eq!((session.current_branch(), session.branches().len()), (fork, 2));
        let info = session.branch(fork).expect("the branch should exist");
        assert_eq!((info.parent, info.fork_step), (Some(opened), len / 3));
        for lang in Lang::ALL {
            assert!(info.title(lang.into()).contains("n1"), "{}", info.title(lang.into()));
        }
        assert_branch_round_trips(lab, &session, fork);
        assert_branch_round_trips(lab, &session, opened);
        // Acting before both forks again, since it would otherwise alter a recorded action.
        session.seek_step(len / 4);
        session.apply_action(crash(1)).expect("the action should be accepted");
        assert_eq!(session.branches().len(), 3);
        let (actions, second) = (session.run().actions().to_vec(), session.current_branch());
        assert_branch_round_trips(lab, &session, fork);
        // The original branch is unchanged and still seekable.
        assert!(session.switch(opened));
        assert_eq!((session.len(), session.run().head().world.fingerprint()), (len, end));
        session.seek_step(len / 2);
        assert_eq!(session.step(), len / 2);
        // Undo and redo traverse the whole history, whichever branch is current.
        for left in [2, 2, 1] {
            assert!(session.undo());
            assert_eq!(session.branches().len(), left);
        }
        assert!(!session.undo() && session.current_branch() == opened);
        assert_eq!((session.step(), session.run().head().world.fingerprint()), (len / 3, end));
        for _ in 0..3 {
            assert!(session.redo());
        }
        assert!(!session.redo());
        assert_eq!((session.current_branch(), session.run().actions()), (second, &actions[..]));
        assert_branch_round_trips(lab, &session, fork);
    }
}

pub fn acting_at_the_end_extends_the_branch(lab: &'static Lab) {
    for mut session in fault_free_sessions(lab, 4) {
        session.seek_step(session.len());
        assert!(!session.action_would_fork());
        session.apply_action(crash(1)).expect("the action should be accepted");
        assert_eq!(session.branches().len(), 1);
        assert!(session.undo() && session.run().actions().is_empty() && session.branches().len() == 1);
    }
}

pub fn comparison_finds_divergence_point(lab: &'static Lab) {
    for mut session in fault_free_sessions(lab, 7) {
        let opened = session.current_branch();
        session.seek_step(session.len() / 3);
        session.apply_action(crash(1)).expect("the action should be accepted");
        let fork = session.current_branch();
        let compared = session.compare(opened, fork).expect("branches");
        let other = {
            let mut other = session.clone();
            other.switch(opened);
            other
        };
        let fingerprints = |session: &Session| {
            let mut fingerprints = Vec::new();
            session.run().replay(1, session.len(), |state, _| fingerprints.push(state.world.fingerprint()));
            fingerprints
        };
        let (left, right) = (fingerprints(&other), fingerprints(&session));
        let shared = left.iter().zip(&right).take_while(|(left, right)| left == right).count() as u64;
        assert_eq!(compared.fork_step, shared, "{}", session.spec());
        assert_eq!(compared.sides[1].first_step, Some(shared + 1));
        let count = |session: &Session, kind| {
            let last = session.run().steps_until(compared.until_us) as usize;
            session.run().index().range(0..last).iter().filter(|entry| entry.kind == kind).count() as u64
        };
        assert_eq!(compared.sides[0].messages, count(&other, StepKind::Deliver));
        assert_eq!(compared.sides[1].replies, count(&session, StepKind::Reply));
        assert_eq!(compared.sides[0].verdicts.len(), session.properties().len());
        let same = session.compare(fork, fork).expect("the branch should exist");
        assert_eq!((same.sides[0].first_step, same.fork_step), (None, session.len()));
    }
}

/// Compares each stop condition and predicate with a linear scan of the steps.
pub fn run_until_stops_at_first_match(lab: &'static Lab) {
    const MAX_STEPS: u64 = 2_000;
    let (n1, n2) = (NodeId::server(1), NodeId::server(2));
    for mut session in fault_free_sessions(lab, 8) {
        let mut full_run = session.clone();
        full_run.play_ahead(u64::MAX, 4_000);
        let start = session.len() - session.len() / 4;
        session.seek_step(start);
        let predicates = ["event timer at n1", "any.status = down", "time >= 1900ms", "all.status = up"];
        let stops = [
            Breakpoint::Message,
            Breakpoint::MessageTo(n1),
            Breakpoint::MessageFrom(n2),
            Breakpoint::StepAt(n2),
            Breakpoint::Note,
            Breakpoint::Decision,
        ];
        let rules = session.lab().rules.iter().map(|rule| Breakpoint::Rule(rule.id));
        // Each breakpoint with its first match after `start` and its last match before it.
        let mut expected: Vec<_> =
            stops.into_iter().chain(rules.take(3)).map(|stop| (stop, None, None)).collect();
        full_run.run().replay(1, start + MAX_STEPS, |_, step| {
            for (stop, first, before) in &mut expected {
                let is_message = matches!(step.kind, StepKind::Deliver | StepKind::Lost);
                let is_match = match *stop {
                    Breakpoint::Message => is_message,
                    Breakpoint::MessageTo(node) => is_message && step.node == Some(node),
                    Breakpoint::MessageFrom(node) => is_message && step.from == Some(node),
                    Breakpoint::StepAt(node) => step.node == Some(node),
                    Breakpoint::Note => !step.notes.is_empty(),
                    Breakpoint::Decision => step.notes.iter().any(faultscope_sim::Payload::is_decision),
                    Breakpoint::Foreground | Breakpoint::Violation => false,
                    Breakpoint::Rule(id) => step.notes.iter().any(|note| note.rules().contains(&id)),
                };
                if is_match && step.number < start {
                    *before = Some(step.number);
                } else if is_match && step.number > start {
                    first.get_or_insert(step.number);
                }
            }
        });
        for (stop, first, before) in expected {
            let mut runner = session.clone();
            assert_eq!(runner.run_to(stop, MAX_STEPS), first.is_some(), "{stop:?} in {}", session.spec());
            assert_eq!(runner.step(), first.unwrap_or(start), "{stop:?} in {}", session.spec());
            assert_eq!(
                runner.len(),
                session.len().max(runner.step()),
                "the run should not extend beyond the match"
            );
            runner.seek_step(start);
            assert_eq!(runner.run_back(stop), before.is_some());
            assert_eq!(runner.step(), before.unwrap_or(start));
        }
        for text in predicates {
            let predicate = session.parse_predicate(text).unwrap_or_else(|error| panic!("{text}: {error:?}"));
            let mut runner = session.clone();
            let mut held = predicate.holds(&runner, &runner.run().state_after(start), None).is_some();
            let mut first = None;
            full_run.run().replay(start + 1, start + MAX_STEPS, |state, step| {
                let holds = predicate.holds(&full_run, state, Some(step)).is_some();
                if holds && !held && first.is_none() {
                    first = Some(step.number);
                }
                held &= holds;
            });
            let found = runner.run_until(&predicate, MAX_STEPS);
            if predicate.time_us().is_some() {
                let is_ahead = session.run().state_after(start).world.now_us() < 1_900_000;
                assert!(!found || runner.now_us() == 1_900_000, "{}", runner.now_us());
                assert!(is_ahead || !found);
            } else {
                assert_eq!(
                    (found, runner.step()),
                    (first.is_some(), first.unwrap_or(start)),
                    "{text} in {}",
                    session.spec()
                );
            }
        }
    }
}

pub fn invalid_predicate_is_rejected(lab: &'static Lab) {
    for session in fault_free_sessions(lab, 1) {
        for text in ["n1.no-such-field = 3", "n99.status = up", "broken no-such-property", "n1 is up", ""] {
            let error = session.parse_predicate(text).expect_err(text);
            assert!(Lang::ALL.iter().all(|&lang| !error.message(lang).is_empty()), "{text}");
        }
        assert!(session.parse_predicate("n1.status = up and not any.status = down").is_ok());
        assert!(Predicate::parse("time >= 5ms").is_ok());
    }
}

/// A run with random actions round-trips through its spec, including cursor, panels and fingerprint.
pub fn run_spec_round_trips_with_random_actions(lab: &'static Lab) {
    for (number, variant) in (lab_seed(lab)..).zip(variants(lab)) {
        let nodes = [NodeId::server(1), second_node(variant)];
        for round in 0..by_tier(3, 30_u64) {
            let seed = round * 1_000 + number;
            let draw = |purpose: &str, below: u32| KeyedRandom::new(seed, purpose, 0, 0).below(below);
            let mut session = Session::open(lab, &trial(lab, variant, seed, 1_000_000).spec())
                .expect("the run spec should open");
            for act in 0..draw("acts", 6) {
                let step = KeyedRandom::new(seed, "step", 0, u64::from(act)).below(session.len() as u32 + 1);
                session.seek_step(u64::from(step));
                let node = nodes[KeyedRandom::new(seed, "node", 0, u64::from(act)).below(2) as usize];
                let actions = [
                    Action::Crash { node, keep: act },
                    Action::Restart(node),
                    Action::Heal,
                    Action::Pause(node),
                    Action::Resume(node),
                    Action::Partition { from: vec![node], to: Vec::new(), one_way: act % 2 == 0 },
                ];
                session
                    .apply_action(
                        actions[KeyedRandom::new(seed, "verb", 0, u64::from(act)).below(6) as usize].clone(),
                    )
                    .expect("the action should be accepted");
            }
            session.seek_step(u64::from(draw("cursor", session.len() as u32 + 1)));
            session.set_panels(["log", "Not a word", "lanes"].map(str::to_owned));
            let text = session.spec();
            assert_eq!(text.panels, ["log", "lanes"]);
            assert_eq!(text.to_string().parse::<RunSpec>().as_ref(), Ok(&text));
            assert_eq!(link::decode_link(&session.link()).as_ref(), Ok(&text));
            let reopened =
                open_link(lab, &session.link()).unwrap_or_else(|error| panic!("{text}: {error:?}"));
            assert_eq!(reopened.spec(), text);
            assert_eq!(reopened.world().fingerprint(), session.world().fingerprint(), "{text}");
            assert!(!reopened.has_changed_behavior());
        }
    }
}

pub fn fingerprint_mismatch_is_reported(lab: &'static Lab) {
    for session in fault_free_sessions(lab, 2) {
        let text = session.spec();
        let other = RunSpec { fingerprint: text.fingerprint.map(|value| value ^ 1), ..text };
        let mut opened = Session::open(lab, &other).expect("the run spec should open");
        assert!(opened.has_changed_behavior());
        assert_eq!(opened.drain_events(), [SessionEvent::BehaviorChanged]);
    }
}

/// A run with five actions fits in a link of 200 characters.
pub fn five_actions_make_a_short_link(lab: &'static Lab) {
    for mut session in fault_free_sessions(lab, 42) {
        let actions = [
            crash(1),
            Action::Restart(NodeId::server(1)),
            Action::Pause(second_node(session.variant())),
            Action::Resume(second_node(session.variant())),
            Action::Heal,
        ];
        for (index, action) in actions.into_iter().enumerate() {
            session.seek_time(153_211 * (index as u64 + 1));
            session.apply_action(action).expect("the action should be accepted");
        }
        let link = session.link();
        assert_eq!(session.run().actions().len(), 5);
        assert!(link.len() <= 200, "{} characters: {link}", link.len());
    }
}
