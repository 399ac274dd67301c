//! A run is a short text, and everything follows from it: twice the same, any moment again, and from the text.

use std::collections::BTreeMap;

use faultscope_labs::recipe::plan_of;
use faultscope_labs::sim::{Kind, Run, RunText};
use faultscope_labs::{Lab, Session, Settings, Standing, Variant};

use super::words::examples_of;
use super::{name_of, trial, variants};

const UNTIL_US: u64 = 4_000_000;

fn session_of(text: &RunText) -> Session {
    let mut session = faultscope_labs::open_text(text).unwrap_or_else(|error| panic!("{text}: {error:?}"));
    session.play_ahead(UNTIL_US, 100_000);
    session
}

#[test]
fn the_same_run_twice() {
    for (lab, variant) in variants() {
        for seed in [1, 2] {
            let first = trial(lab, variant, seed, UNTIL_US).judge();
            let second = trial(lab, variant, seed, UNTIL_US).judge();
            assert!(first.steps > 100, "{} does something", first.run);
            assert_eq!(first, second);
        }
        let other = trial(lab, variant, 3, UNTIL_US).judge();
        let first = trial(lab, variant, 1, UNTIL_US).judge();
        assert_ne!(first.fingerprint, other.fingerprint, "{}: the seed matters", name_of(lab, variant));
    }
}

/// A gist that leaves out something that a monitor reads would hide a break, or tell of it late.
#[test]
fn a_gist_changes_no_verdict() {
    for (lab, variant) in variants() {
        let properties = variant.properties(&Settings::defaults(&variant.settings()));
        if properties.iter().all(|property| property.gist.is_none()) {
            continue;
        }
        let mut texts: Vec<String> =
            (1..=4).map(|seed| trial(lab, variant, seed, UNTIL_US).text().to_string()).collect();
        if let Standing::Naive { broken_by, .. } = variant.about().standing {
            texts.push(broken_by.to_owned());
        }
        let own = format!("{};", name_of(lab, variant));
        texts.extend(lab.needs.split_whitespace().filter(|word| word.starts_with(&own)).map(str::to_owned));
        for text in texts {
            let session = faultscope_labs::open(&text).unwrap_or_else(|error| panic!("{text}: {error:?}"));
            let verdicts = |has_gist: bool| {
                let mut plan =
                    plan_of(variant, session.settings(), session.seed(), session.run().plan().manual);
                plan.properties
                    .iter_mut()
                    .for_each(|property| property.gist = property.gist.filter(|_| has_gist));
                let mut run = Run::new(plan.into(), session.run().actions().to_vec());
                run.play_until(5 * UNTIL_US, 20_000);
                let properties = run.head().properties.iter();
                properties.map(|it| (it.id, it.verdict.clone(), it.premises > 0)).collect::<Vec<_>>()
            };
            assert_eq!(verdicts(true), verdicts(false), "{text}");
        }
    }
}

#[test]
fn any_moment_again() {
    for (lab, variant) in variants() {
        let text = trial(lab, variant, 5, UNTIL_US).text();
        let mut session = session_of(&text);
        let last = session.len();
        let mut prints = vec![session.run().moment(0).world.fingerprint()];
        session.run().replay(1, last, |moment, _| prints.push(moment.world.fingerprint()));
        assert_eq!(prints.len() as u64, last + 1);
        // Scattered steps, near ones and far ones, back and forth.
        let scattered = (0..40_u64).map(|turn| turn * 7_919 % (last + 1));
        for step in scattered.chain([last, 0, last]) {
            session.seek_step(step);
            assert_eq!(session.step(), step);
            assert_eq!(session.world().fingerprint(), prints[step as usize], "{text} at step {step}");
        }
        assert!(session.step_back());
        assert_eq!(session.world().fingerprint(), prints[last as usize - 1]);
        assert!(session.step_forward());
        assert_eq!(session.world().fingerprint(), prints[last as usize]);
    }
}

#[test]
fn the_text_replays_the_run() {
    for (lab, variant) in variants() {
        let mut session = session_of(&trial(lab, variant, 7, UNTIL_US).text());
        session.seek_step(session.len() * 2 / 3);
        let text = session.text().to_string();
        let again = faultscope_labs::open(&text).unwrap_or_else(|error| panic!("{text}: {error:?}"));
        assert_eq!(again.step(), session.step(), "{text}");
        assert_eq!(again.world().fingerprint(), session.world().fingerprint(), "{text}");
        assert_eq!(again.text().to_string(), text);
    }
}

/// An action in the past takes the future away, undoing it brings it back, doing it again is the same again.
#[test]
fn acting_in_the_past_can_be_undone() {
    for (lab, variant) in variants() {
        let still = RunText { actions: Vec::new(), ..trial(lab, variant, 9, UNTIL_US).text() };
        let mut session = session_of(&still);
        let end = session.len();
        let before = session.run().head().world.fingerprint();
        session.seek_step(end / 2);
        let here = session.world().fingerprint();
        let node = session.run().plan().servers[0];
        session.act(faultscope_labs::sim::Action::Crash { node, keep: 0 }).expect("an action");
        session.seek_step(session.len());
        let (acted, acted_step) = (session.world().fingerprint(), session.step());
        session.seek_step(end / 2);
        assert_eq!(session.world().fingerprint(), here, "what lies before the action stands");
        assert!(session.undo());
        session.play_ahead(UNTIL_US, 100_000);
        session.seek_step(end);
        assert_eq!(session.world().fingerprint(), before, "{still}");
        assert!(session.redo());
        session.seek_step(acted_step);
        assert_eq!(session.world().fingerprint(), acted, "{still}");
    }
}

/// Nobody answers twice, nor what it was asked before it crashed. Each command that clients take is given to every
/// server; all crash a moment later, with what they have on their disks by then, and start again.
#[test]
fn an_answer_belongs_to_its_command() {
    for (lab, variant) in variants() {
        for command in variant.commands().iter().filter(|command| command.taker.is_client()) {
            let arguments = command.arguments.iter().map(|argument| examples_of(argument.kind)[0].clone());
            let words: Vec<String> = std::iter::once(command.name.to_owned()).chain(arguments).collect();
            for seed in 1..=2 {
                answers_once(&asked_before_a_crash(lab, variant, &words.join("."), seed));
            }
        }
    }
}

fn asked_before_a_crash(lab: &Lab, variant: &dyn Variant, command: &str, seed: u64) -> String {
    let seats = variant.blueprint(&Settings::defaults(&variant.settings())).seats;
    let servers: Vec<_> = seats.iter().map(|seat| seat.id).filter(|id| !id.is_client()).collect();
    let mut text = format!("{};r1;s{seed}", name_of(lab, variant));
    let mut all = |at_us: u64, verb: &str, rest: &str| {
        for id in &servers {
            text.push_str(&format!(";@{at_us}{verb}.{id}{rest}"));
        }
    };
    all(1_000_000, "do", &format!(".{command}"));
    all(1_003_000, "crash", "");
    all(1_010_000, "restart", "");
    text
}

fn answers_once(text: &str) {
    let mut session = faultscope_labs::open(text).unwrap_or_else(|error| panic!("{text}: {error:?}"));
    session.play_ahead(2_500_000, 100_000);
    // The node that has each open command, and when it crashed: what it said at that very instant still counts.
    let mut open = BTreeMap::new();
    session.run().replay(1, session.len(), |_, step| match (step.kind, step.op, step.node) {
        (Kind::Command, Some(op), Some(node)) => drop(open.insert(op, (node, None))),
        (Kind::Crash, _, Some(node)) => {
            for (_, crashed_us) in open.values_mut().filter(|(asked, _)| *asked == node) {
                crashed_us.get_or_insert(step.at_us);
            }
        }
        (Kind::Reply, Some(op), _) => {
            let asked = open.remove(&op).unwrap_or_else(|| panic!("{text}: {op} is answered twice"));
            let crashed_us = asked.1.unwrap_or(step.at_us);
            assert_eq!(crashed_us, step.at_us, "{text}: {} answers from before its crash", asked.0);
        }
        _ => {}
    });
}
