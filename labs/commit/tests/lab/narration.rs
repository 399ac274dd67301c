//! Compares the narrator's sentences with the diagram, in games with several transfers and stacked faults.

use faultscope_conformance::testing::node_labels;
use faultscope_core::NodeId;
use faultscope_framework::run::move_log::{MoveKind, MoveLog, VARIANT_KEY};
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::Lang;
use faultscope_lesson::narrator::{RemarkKind, Script, Story, check, retargeted_spec};
use faultscope_sim::{Action, KeyedRandom};
use lab_commit::LAB;

pub(super) const SCRIPT: &str = include_str!("../../lessons/commit.narrator");
const CORRECT: &[&str] = &["2pc", "3pc", "2pc-cooperative", "paxos-commit"];
const FLAWED: &[&str] =
    &["impatient", "forgetful-coordinator", "silence-is-consent", "one-phase", "rollback-on-error"];
pub(super) const MAX_STEPS: u64 = 20_000;

/// Makes a random move, or returns `None` if it is impossible. `choose` draws an index below a count.
pub(super) fn make_move(
    script: &Script,
    variants: &[&str],
    session: &mut Session,
    choose: &dyn Fn(&'static str, usize) -> usize,
) -> Option<MoveKind> {
    let (node, client) = (NodeId::server([1, 2, 3, 4][choose("node", 4)]), NodeId::client(1));
    let messages = Vec::from_iter(session.world().messages_in_flight());
    let message = messages.get(choose("message", messages.len().max(1))).map(|it| it.message_id());
    let cut = |from| Action::Partition { from, to: Vec::new(), one_way: false };
    let actions = match choose("kind", 16) {
        0..=3 => vec![Action::command(client, "transfer.10.n2.n3.n4")],
        4 => vec![Action::command(client, "transfer.20.n3.n4")],
        5 => vec![Action::command(NodeId::server(4), "refuse")],
        6 => vec![Action::Drop(message?)],
        7 => vec![Action::Duplicate(message?)],
        8 => vec![cut(vec![node])],
        9 => vec![cut(vec![NodeId::server(1), client])],
        10 => vec![Action::crash(node)],
        11 => vec![Action::Pause(node)],
        12 => vec![session.world().repair_actions().pop()?],
        13 => session.world().repair_actions(),
        _ => {
            let spec = script.with_variant(
                &LAB,
                session.spec_without_cursor(),
                variants[choose("variant", variants.len())],
            );
            let spec = retargeted_spec(session, &Session::open(&LAB, &spec).ok()?);
            let mut switched = Session::open(&LAB, &spec).ok()?;
            switched.advance(session.now_us(), MAX_STEPS);
            return Some(MoveKind::change(VARIANT_KEY, &std::mem::replace(session, switched)));
        }
    };
    session.apply_actions(&actions).ok()?;
    (!actions.is_empty()).then(|| MoveKind::latest_actions(actions.len(), None, session))
}

/// Returns whether a sentence states the opposite of the coordinator's drawn decision, and names no other transfer.
fn contradicts(sentence: &str, drawn: &[String]) -> bool {
    let says = |words: &[&str]| words.iter().any(|word| sentence.contains(word));
    let shows = |decision| drawn.iter().any(|label| label == decision);
    let commits = says(&["COMMIT", "committed", "commits the", "commit the"])
        && !says(&["o COMMIT", "no unfinished", "without a COMMIT", "whether", "not committed"]);
    let aborts = says(&["ABORT", "aborted", "it aborts", "the transfer aborts", "rolls back whatever"]);
    !says(&[
        "earlier transfer",
        "earlier request",
        "before the latest",
        "later transfer",
        "overlapping",
        "of another transfer",
    ]) && (commits && shows("ABORT") && !shows("was COMMIT") || aborts && shows("COMMIT"))
}

/// Plays one game, and returns the sentences that contradict the diagram when they are said, or later while not yet grey.
fn contradictions(script: &Script, variants: &[&str], seed: u64) -> Vec<String> {
    let mut session = script
        .open_start(&LAB, variants[seed as usize % variants.len()], None)
        .expect("the start should open");
    let (mut log, mut found) = (MoveLog::default(), Vec::new());
    for index in 0..13 {
        let choose = |purpose: &'static str, count: usize| {
            KeyedRandom::new(seed, purpose, 0, index).bits() as usize % count
        };
        let Some(kind) = make_move(script, variants, &mut session, &choose) else { continue };
        log.record(Some(kind), &session);
        let (story, mut shown) = (Story::new(script, &log, &session), session.fork());
        loop {
            let drawn = node_labels(&shown, NodeId::server(1));
            // After a violation, nodes really do contradict the coordinator.
            if shown.state().properties.iter().any(|it| it.id == "ac1" && it.is_violated()) {
                return found;
            }
            for remark in story.remarks(script, &shown, Lang::En) {
                if remark.kind != RemarkKind::Move
                    && !remark.is_superseded
                    && contradicts(&remark.text(), &drawn)
                {
                    found.push(format!("{} {drawn:?} {}", remark.text(), shown.link()));
                }
            }
            let Some(stop) = story.next_stop(&shown) else { break };
            shown.play_ahead(u64::MAX, stop.step.saturating_sub(shown.len()));
            shown.seek_step(stop.step);
        }
        let pause_us = choose("pause", [60_000, 150_000, 2_000_000][choose("pace", 3)]);
        session.advance(session.now_us() + pause_us as u64, MAX_STEPS);
    }
    found
}

#[test]
fn sentences_agree_with_the_drawn_decision() {
    let script = Script::parse(SCRIPT).unwrap();
    for variants in [CORRECT, FLAWED] {
        let found = Vec::from_iter(
            (0..15 * variants.len() as u64).flat_map(|seed| contradictions(&script, variants, seed)),
        );
        assert!(found.is_empty(), "{}", found.join("\n"));
    }
}

#[test]
fn events_without_their_scope_contradict_the_diagram() {
    let script = Script::parse(&SCRIPT.replace("run.subject = earlier", "run.subject = never")).unwrap();
    assert!((0..40).any(|seed| !contradictions(&script, CORRECT, seed).is_empty()));
}

#[test]
fn a_lost_request_does_not_make_the_shown_transfer_an_earlier_one() {
    let script = Script::parse(SCRIPT).unwrap();
    let (mut session, mut log) = (script.open_start(&LAB, "2pc", None).unwrap(), MoveLog::default());
    let transfer = || Action::command(NodeId::client(1), "transfer.10.n2.n3.n4");
    let crash = |number| Action::crash(NodeId::server(number));
    for (action, pause_us) in
        [(transfer(), 30_000), (crash(1), 9_000_000), (crash(3), 0), (transfer(), 9_000_000)]
    {
        session.apply_actions(&[action]).unwrap();
        session.advance(session.now_us() + pause_us, MAX_STEPS);
    }
    session.apply_actions(&[Action::Restart(NodeId::server(1))]).unwrap();
    log.record(Some(MoveKind::latest_actions(1, None, &session)), &session);
    let story = Story::new(&script, &log, &session);
    session.advance(session.now_us() + 3_000_000, MAX_STEPS);
    let remarks = story.remarks(&script, &session, Lang::En);
    assert!(remarks.iter().any(|it| it.text().starts_with("Asked about a transfer")), "{remarks:?}");
}

#[test]
fn disabled_rule_is_not_told_as_if_it_applied() {
    for (rule, claim) in [("force-commit", "logs COMMIT"), ("release-locks", "release their locks")] {
        let told = ["none", rule].map(|without| {
            let script =
                Script::parse(&SCRIPT.replace("start s7;", &format!("start s7;without={without};"))).unwrap();
            let reports = check::try_moves(&LAB, &script, "2pc", "press transfer", Lang::En).unwrap();
            reports.into_iter().flat_map(|it| it.remarks).any(|it| it.text().contains(claim))
        });
        assert_eq!(told, [true, false], "{rule}");
    }
}
