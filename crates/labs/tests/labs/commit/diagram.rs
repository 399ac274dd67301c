//! Tests that compare the diagram with the nodes' state.

use faultscope_core::NodeId;
use faultscope_framework::run::session::Session;
use faultscope_labs::commit::LAB;
use faultscope_protocol::commit::{Commit, PARTICIPANT, ParticipantTransaction, Stable};
use faultscope_sim::Status;

use crate::testing::{any_contains, node_labels, random_trial};

#[test]
fn diagram_matches_the_banks_under_faults() {
    let (mut locked, mut blocked) = (0, 0);
    for id in ["2pc", "2pc-cooperative", "3pc", "paxos-commit"] {
        let variant = LAB.variant(id).expect("the variant should exist");
        let spec = random_trial(&LAB, variant, 3, 3_000_000).spec();
        let mut session = Session::open(&LAB, &spec).expect("the run should open");
        session.play_ahead(3_000_000, 20_000);
        for sample in (0..60).rev() {
            session.seek_step(session.len() * sample / 60);
            let context = format!("{spec};t{}", session.step());
            let shared = node_labels(&session, None);
            assert!(
                !any_contains(&shared, "should be") && !any_contains(&shared, "Not atomic"),
                "{context}: {shared:?}"
            );
            for node in session.world().servers().filter(|node| node.role() == PARTICIPANT) {
                let shown = node_labels(&session, Some(node.id));
                let account =
                    shown.iter().find_map(|text| text.strip_prefix("account ")?.parse::<u32>().ok());
                let account = account.unwrap_or_else(|| panic!("{context}: {shown:?}"));
                let balance = match node.durable::<Stable>() {
                    Some(Stable::Participant(disk)) => disk.balances.get(&account).copied(),
                    _ => None,
                };
                assert!(shown.contains(&format!("${}", balance.unwrap_or(100))), "{context}: {shown:?}");
                let bank = node.machine::<Commit>().and_then(Commit::as_participant);
                let is_locked = bank.is_some_and(|bank| bank.locks.contains_key(&account));
                assert_eq!(shown.contains(&"locked".to_owned()), is_locked, "{context}: {shown:?}");
                let is_blocked = node.status == Status::Up
                    && bank.is_some_and(|bank| {
                        bank.transactions.values().any(ParticipantTransaction::is_blocked)
                    });
                assert_eq!(any_contains(&shown, "blocked"), is_blocked, "{context}: {shown:?}");
                locked += usize::from(is_locked);
                blocked += usize::from(is_blocked);
            }
        }
    }
    assert!(locked > 0 && blocked > 0, "{locked} locked, {blocked} blocked");
}

#[test]
fn diagram_marks_the_bank_that_violates_atomicity() {
    let spec = "commit:impatient;r1;s1;participants=3;clients=1;transfers=0;latency_us=10000-10000;\
                disk_us=1000-1000;prepare_work_us=0;@10000do.c1.transfer.20.n2.n3.n4;@41500cut.n4";
    let mut session = faultscope_labs::open(spec).expect("the run spec should parse");
    session.advance(400_000, 1_000);
    let shared = node_labels(&session, None);
    assert!(
        any_contains(&shared, "Not atomic")
            && any_contains(&shared, "$60 + $120 + $100 = $280, should be $300"),
        "{shared:?}"
    );
    let is_marked =
        |number| any_contains(&node_labels(&session, Some(NodeId::server(number))), "not applied");
    assert_eq!([2, 3, 4].map(is_marked), [false, false, true]);
}
