//! Determinism tests: a run spec fully determines a run, however it is repeated, reopened or navigated.

use faultscope_lab::config_builder::build_config;
use faultscope_sim::Run;

use super::translations::example_values;
use crate::prelude::*;

const UNTIL_US: u64 = 4_000_000;

fn play(lab: &'static Lab, spec: &RunSpec) -> Session {
    let mut session = Session::open(lab, spec).unwrap_or_else(|error| panic!("{spec}: {error:?}"));
    session.play_ahead(UNTIL_US, 100_000);
    session
}

pub fn same_seed_gives_same_run(lab: &'static Lab) {
    for variant in variants(lab) {
        let [first, _] = [1, 2].map(|seed| {
            let first = trial(lab, variant, seed, UNTIL_US).evaluate();
            let second = trial(lab, variant, seed, UNTIL_US).evaluate();
            assert!(first.steps > 100, "{} has too few steps", first.run);
            assert_eq!(first, second);
            first
        });
        let other = trial(lab, variant, 3, UNTIL_US).evaluate();
        assert_ne!(
            first.fingerprint,
            other.fingerprint,
            "{}: different seeds should give different runs",
            qualified_name(lab, variant)
        );
    }
}

/// A node digest that omits something a monitor reads would hide or delay a violation.
pub fn node_digest_does_not_change_verdicts(lab: &'static Lab) {
    for variant in variants(lab) {
        let properties = variant.properties(&Settings::defaults(&variant.settings()));
        if properties.iter().all(|property| property.digest_fn.is_none()) {
            continue;
        }
        let mut specs: Vec<String> =
            (1..=by_tier(4, 40)).map(|seed| trial(lab, variant, seed, UNTIL_US).spec().to_string()).collect();
        if let Correctness::Naive { broken_by, .. } = variant.info().correctness {
            specs.push(broken_by.to_owned());
        }
        let prefix = format!("{};", qualified_name(lab, variant));
        specs.extend(
            lab.rule_counterexamples
                .split_whitespace()
                .filter(|word| word.starts_with(&prefix))
                .map(str::to_owned),
        );
        for spec in specs {
            let session = open_at_start(lab, &spec).unwrap_or_else(|error| panic!("{spec}: {error:?}"));
            let verdicts = |use_digest: bool| {
                let mut config =
                    build_config(variant, session.settings(), session.seed(), session.run().config().manual);
                config
                    .properties
                    .iter_mut()
                    .for_each(|property| property.digest_fn = property.digest_fn.filter(|_| use_digest));
                let mut run = Run::new(config.into(), session.run().actions().to_vec());
                run.play_until(5 * UNTIL_US, 20_000);
                let properties = run.head().properties.iter();
                properties
                    .map(|property| (property.id, property.status.clone(), property.premise_count > 0))
                    .collect::<Vec<_>>()
            };
            assert_eq!(verdicts(true), verdicts(false), "{spec}");
        }
    }
}

pub fn seeking_reproduces_every_state(lab: &'static Lab) {
    for variant in variants(lab) {
        let spec = trial(lab, variant, 5, UNTIL_US).spec();
        let mut session = play(lab, &spec);
        let last = session.len();
        let mut fingerprints = vec![session.run().state_after(0).world.fingerprint()];
        session.run().replay(1, last, |state, _| fingerprints.push(state.world.fingerprint()));
        assert_eq!(fingerprints.len() as u64, last + 1);
        // Seek near and far, in both directions.
        let scattered = (0..40_u64).map(|index| index * 7_919 % (last + 1));
        for step in scattered.chain([last, 0, last]) {
            session.seek_step(step);
            assert_eq!(session.step(), step);
            assert_eq!(session.world().fingerprint(), fingerprints[step as usize], "{spec} at step {step}");
        }
        assert!(session.step_back());
        assert_eq!(session.world().fingerprint(), fingerprints[last as usize - 1]);
        assert!(session.step_forward());
        assert_eq!(session.world().fingerprint(), fingerprints[last as usize]);
    }
}

pub fn run_spec_reproduces_run(lab: &'static Lab) {
    for variant in variants(lab) {
        let mut session = play(lab, &trial(lab, variant, 7, UNTIL_US).spec());
        session.seek_step(session.len() * 2 / 3);
        let spec = session.spec().to_string();
        let reopened = open_link(lab, &spec).unwrap_or_else(|error| panic!("{spec}: {error:?}"));
        assert_eq!(reopened.step(), session.step(), "{spec}");
        assert_eq!(reopened.world().fingerprint(), session.world().fingerprint(), "{spec}");
        assert_eq!(reopened.spec().to_string(), spec);
    }
}

/// An action in the past replaces the future, undo restores it, and redo reproduces the replacement.
pub fn acting_in_the_past_can_be_undone(lab: &'static Lab) {
    for variant in variants(lab) {
        let fault_free = RunSpec { actions: Vec::new(), ..trial(lab, variant, 9, UNTIL_US).spec() };
        let mut session = play(lab, &fault_free);
        let end = session.len();
        let before = session.run().head().world.fingerprint();
        session.seek_step(end / 2);
        let midpoint = session.world().fingerprint();
        let node = session.run().config().servers[0];
        session.apply_action(Action::Crash { node, keep: 0 }).expect("the action should be accepted");
        session.seek_step(session.len());
        let (acted, acted_step) = (session.world().fingerprint(), session.step());
        session.seek_step(end / 2);
        assert_eq!(session.world().fingerprint(), midpoint, "steps before the action should be unchanged");
        assert!(session.undo());
        session.play_ahead(UNTIL_US, 100_000);
        session.seek_step(end);
        assert_eq!(session.world().fingerprint(), before, "{fault_free}");
        assert!(session.redo());
        session.seek_step(acted_step);
        assert_eq!(session.world().fingerprint(), acted, "{fault_free}");
    }
}

/// No command is answered twice, or after its node has crashed. Each client command is given to every server,
/// and all servers then crash and restart.
pub fn commands_get_no_duplicate_or_post_crash_reply(lab: &'static Lab) {
    for variant in variants(lab) {
        for command in variant.commands().iter().filter(|command| command.target.is_client()) {
            let arguments = command.arguments.iter().map(|argument| example_values(argument.kind)[0].clone());
            let tokens: Vec<String> = std::iter::once(command.name.to_owned()).chain(arguments).collect();
            for seed in 1..=2 {
                assert_replies_are_valid(
                    lab,
                    &command_then_crash_spec(lab, variant, &tokens.join("."), seed),
                );
            }
        }
    }
}

fn command_then_crash_spec(lab: &Lab, variant: &dyn Variant, command: &str, seed: u64) -> String {
    let nodes = variant.cluster_spec(&Settings::defaults(&variant.settings())).nodes;
    let servers: Vec<_> = nodes.iter().map(|node| node.id).filter(|id| !id.is_client()).collect();
    let mut spec = format!("{};r1;s{seed}", qualified_name(lab, variant));
    let mut push_for_all = |at_us: u64, verb: &str, rest: &str| {
        for id in &servers {
            spec.push_str(&format!(";@{at_us}{verb}.{id}{rest}"));
        }
    };
    push_for_all(1_000_000, "do", &format!(".{command}"));
    push_for_all(1_003_000, "crash", "");
    push_for_all(1_010_000, "restart", "");
    spec
}

fn assert_replies_are_valid(lab: &'static Lab, spec: &str) {
    let mut session = open_link(lab, spec).unwrap_or_else(|error| panic!("{spec}: {error:?}"));
    session.play_ahead(2_500_000, 100_000);
    // The node and crash time of each pending command. A reply at the instant of the crash is allowed.
    let mut pending = BTreeMap::new();
    session.run().replay_world(session.len(), |_, step| match (step.kind, step.op, step.node) {
        (StepKind::Command, Some(op), Some(node)) => drop(pending.insert(op, (node, None))),
        (StepKind::Crash, _, Some(node)) => {
            for (_, crashed_us) in pending.values_mut().filter(|(recipient, _)| *recipient == node) {
                crashed_us.get_or_insert(step.at_us);
            }
        }
        (StepKind::Reply, Some(op), _) => {
            let recipient = pending.remove(&op).unwrap_or_else(|| panic!("{spec}: {op} is answered twice"));
            let crashed_us = recipient.1.unwrap_or(step.at_us);
            assert_eq!(
                crashed_us, step.at_us,
                "{spec}: {} answered a command from before its crash",
                recipient.0
            );
        }
        _ => {}
    });
}
