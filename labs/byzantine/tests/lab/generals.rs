//! Tests of oral and signed messages on chosen runs: message counts, every choice of lies, and recovery.

use faultscope_conformance::testing::{notes_of, observe, session_at, violations_of};
use faultscope_core::NodeId;
use faultscope_framework::analysis::assumptions::{is_excused, violations};
use faultscope_protocol::byzantine::{General, Note, Order, Reply};
use faultscope_sim::TypedStep;
use lab_byzantine::LAB;

const ATTACK: &str = "@10000do.n1.order.attack";

fn manual(variant: &str, changes: &str) -> String {
    format!("byzantine:{variant};r1;s1;automatic=off;{changes}")
}

/// Returns the time in milliseconds and the order of each of n2's decisions.
fn decisions(changes: &str) -> Vec<(u64, Order)> {
    let notes = notes_of(&LAB, &manual("oral", changes), 1_000_000).into_iter();
    let decision = |(at_ms, node, note)| match note {
        Note::Decided { order, .. } if node == NodeId::server(2) => Some((at_ms, order)),
        _ => None,
    };
    notes.filter_map(decision).collect()
}

/// Tries both orders with every choice of what to send on `links`, and counts the runs that the traitors win.
fn wins(variant: &str, settings: &str, links: &[(u16, u16)]) -> usize {
    let is_win = |choice: &usize| {
        let lies = links.iter().zip(0..).map(|((from, to), place)| {
            let tactic = ["attack", "retreat", "nothing"][choice / 2 / 3_usize.pow(place) % 3];
            format!("@1000do.n{from}.tell.n{to}.{tactic};")
        });
        let (lies, order) = (String::from_iter(lies), ["attack", "retreat"][choice % 2]);
        let spec = manual(variant, &format!("{settings};{lies}@10000do.n1.order.{order}"));
        let session = session_at(&LAB, &spec, 100_000);
        let violated = violations_of(session.run());
        assert!(violated.iter().all(|id| is_excused(&violations(&session, u64::MAX), id)), "{spec}");
        !violated.is_empty()
    };
    (0..2 * 3_usize.pow(links.len() as u32)).filter(is_win).count()
}

#[test]
fn oral_messages_number_4_9_and_156() {
    for (variant, generals, depth, expected) in
        [("oral", 3, 1, 4), ("oral", 4, 1, 9), ("oral", 7, 2, 156), ("signed", 7, 2, 36)]
    {
        let mut count = 0;
        let spec = manual(variant, &format!("generals={generals};depth={depth};{ATTACK}"));
        observe(&LAB, &spec, 1_000_000, |_, step| count += step.sent.len());
        assert_eq!(count, expected, "{spec}");
    }
}

#[test]
fn one_traitor_wins_only_as_a_lieutenant_among_three_without_signatures() {
    // It can contradict an order to attack, or withhold it.
    for (variant, expected) in [("oral", 2), ("signed", 0)] {
        assert_eq!(wins(variant, "generals=3;commander=loyal", &[(3, 2)]), expected);
        assert_eq!(wins(variant, "generals=3", &[(1, 2), (1, 3)]), 0);
        assert_eq!(wins(variant, "generals=4;commander=loyal", &[(4, 2), (4, 3)]), 0);
        assert_eq!(wins(variant, "generals=4", &[(1, 2), (1, 3), (1, 4)]), 0);
    }
}

#[test]
fn two_traitors_among_four_lose_only_to_signatures_and_a_third_round() {
    for (variant, depth, can_win) in
        [("oral", 1, true), ("oral", 2, true), ("signed", 1, true), ("signed", 2, false)]
    {
        let count = wins(variant, &format!("traitors=2;depth={depth}"), &[(1, 2), (1, 3), (4, 2), (4, 3)]);
        assert_eq!(count > 0, can_win, "{variant}, m = {depth}");
    }
}

#[test]
fn second_order_waits_for_the_last_round() {
    let changes = format!("{ATTACK};@15000do.n1.order.retreat");
    assert_eq!(decisions(&changes), [(10 + 22, Order::Attack), (32 + 22, Order::Retreat)]);
}

#[test]
fn automatic_orders_stop_after_the_users_order() {
    let mut last_us = 0;
    observe(&LAB, "byzantine:oral;r1;s1;@50000do.n1.order.attack", 1_000_000, |_, step| {
        if !step.notes.is_empty() {
            last_us = step.at_us;
        }
    });
    assert_eq!(last_us, 72_000);
}

#[test]
fn commander_is_obeyed_after_losing_its_disk() {
    let changes = format!(
        "{ATTACK};@50000do.n1.order.attack;@80000crash.n1;@81000wipe.n1;@82000restart.n1;@100000do.n1.order.retreat"
    );
    assert_eq!(decisions(&changes).last(), Some(&(122, Order::Retreat)));
}

#[test]
fn misdirected_commands_are_refused() {
    for (command, expected) in [
        ("n2.order.attack", Reply::NotCommander),
        ("n2.tell.n3.attack", Reply::NotTraitor),
        ("n2.randomize", Reply::NotTraitor),
        ("n4.tell.n1.attack", Reply::NotRecipient),
        ("n4.tell.n4.attack", Reply::NotRecipient),
    ] {
        let mut replies = Vec::new();
        observe(&LAB, &manual("oral", &format!("traitors=2;@1000do.{command}")), 100_000, |_, step| {
            replies.extend(TypedStep::<General>::from(step).reply().copied());
        });
        assert_eq!(replies, [expected], "{command}");
    }
}
