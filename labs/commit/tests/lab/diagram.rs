//! Tests that compare the diagram with the nodes' state.

use faultscope_conformance::testing::{
    any_contains, assert_shows, diagram_at, marks_of, node_labels, session_at, texts_of, visit_random_run,
};
use faultscope_core::NodeId;
use faultscope_framework::run::focus::Focus;
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::Lang;
use faultscope_protocol::commit::{Commit, PARTICIPANT, ParticipantTransaction, Record as _, Stable};
use faultscope_scene::{ColorToken, HitTarget, MarkRole, Scene, Shape};
use faultscope_sim::{Status, TypedWorld};
use lab_commit::LAB;

/// A running bank is blocked once it has timed out in doubt. After its vote, it is also blocked once another bank has,
/// unless only that one lacks the coordinator, or 3PC lets it decide alone.
fn is_blocked(world: TypedWorld<'_, Commit>, bank: NodeId, is_3pc: bool) -> bool {
    let running = |id| world.node(id).filter(|it| it.status == Status::Up);
    let has_coordinator = |id| running(NodeId::server(1)).is_some_and(|it| world.is_connected(it.id, id));
    let Some(node) = running(bank) else { return false };
    let own = node.machine().and_then(Commit::as_participant).expect("a bank");
    own.transactions.iter().any(|(id, txn)| {
        let has_voted = matches!(node.durable(), Some(Stable::Participant(disk))
            if disk.log.iter().any(|(_, record)| record.transaction() == *id));
        let must_wait = txn.state.is_uncertain() && has_voted && (!is_3pc || txn.termination.recovered);
        let peers = world.servers().filter(|it| has_coordinator(it.id) || !has_coordinator(bank));
        let mut theirs = peers.filter_map(|it| it.machine()?.as_participant()?.transactions.get(id));
        txn.is_blocked() || must_wait && theirs.any(ParticipantTransaction::is_blocked)
    })
}

#[test]
fn diagram_matches_the_banks_under_faults() {
    let (mut locked, mut blocked) = (0, 0);
    for id in ["2pc", "2pc-basic", "2pc-cooperative", "3pc", "paxos-commit"] {
        visit_random_run(&LAB, id, 3_000_000, 60, |session| {
            let context = session.link();
            let shared = node_labels(session, None);
            assert!(
                !any_contains(&shared, "should be") && !any_contains(&shared, "Not atomic"),
                "{context}: {shared:?}"
            );
            for node in session.world().servers().filter(|node| node.role() == PARTICIPANT) {
                let shown = node_labels(session, node.id);
                let balance = |account| match node.durable::<Stable>() {
                    Some(Stable::Participant(disk)) => disk.balances.get(&account).copied().unwrap_or(100),
                    _ => 100,
                };
                let balance = format!("${}", (1..=8).map(balance).sum::<i64>());
                assert!(shown.contains(&balance), "{context}: {shown:?}");
                let has_term = |text: &String| text.starts_with("Total") && text.contains(&balance);
                assert!(
                    shared.iter().any(has_term) || any_contains(&shared, "blocked"),
                    "{context}: {shared:?}"
                );
                let bank = node.machine::<Commit>().and_then(Commit::as_participant);
                let locks = bank.map_or(0, |bank| bank.locks.len());
                let is_locked = locks > 0;
                // A released lock stays in the picture until the decision is on disk.
                let is_releasing = node.pending_writes().any(|write| write.force)
                    && shown.contains(&format!("{} locked", locks + 1));
                assert!(
                    shown.contains(&format!("{locks} locked")) == is_locked || is_releasing,
                    "{context}: {shown:?}"
                );
                let is_blocked = is_blocked(session.world().into(), node.id, id == "3pc");
                assert_eq!(any_contains(&shown, "blocked"), is_blocked, "{context}: {shown:?}");
                locked += usize::from(is_locked);
                blocked += usize::from(is_blocked);
            }
        });
    }
    assert!(locked > 0 && blocked > 0, "{locked} locked, {blocked} blocked");
}

#[test]
fn crashed_bank_has_the_status_of_its_last_record() {
    for (crash_us, expected) in [(25_000, "prepared"), (200_000, "committed")] {
        let spec = format!(
            "commit:2pc;r1;s1;clients=1;transfers=0;latency_us=10000-10000;disk_us=1000-1000;prepare_work_us=0;\
             @1000do.c1.transfer.20.n2.n3;@{crash_us}crash.n2"
        );
        let session = session_at(&LAB, &spec, 400_000);
        let world = session.world();
        let appearance =
            session.variant().appearance(world, world.node(NodeId::server(2)).unwrap(), Lang::En.into());
        assert_eq!(appearance.role, expected, "{spec}");
    }
}

#[test]
fn diagram_marks_the_bank_that_violates_atomicity() {
    let spec = "commit:impatient;r1;s1;participants=3;clients=1;transfers=0;latency_us=10000-10000;\
                disk_us=1000-1000;prepare_work_us=0;@10000do.c1.transfer.20.n2.n3.n4;@41500cut.n4";
    let session = session_at(&LAB, spec, 400_000);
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

/// Counts the coins of a bank.
fn coins(scene: &Scene, number: u16) -> usize {
    marks_of(scene, NodeId::server(number)).filter(|mark| matches!(mark.shape, Shape::Path(_))).count()
}

#[test]
fn overdraft_is_named_and_leaves_equal_balances_with_equal_stacks() {
    let session = session_at(&LAB, "commit:2pc;r1;s1;participants=8;clients=3", 184_000);
    let shared = node_labels(&session, None).join(" ");
    assert!(shared.contains("H tries to pay $4M, more than it has"), "{shared}");
    let scene = diagram_at(&session, (1_000.0, 520.0));
    let coins = [2, 3, 4, 5, 6, 7, 8, 9].map(|number| coins(&scene, number));
    assert!(coins[0] >= 8 && coins.iter().all(|&count| count == coins[0]), "{coins:?}");
}

#[test]
fn phase_that_never_ran_is_drawn_as_skipped() {
    let run =
        "r1;s1;participants=2;clients=1;transfers=0;latency_us=10000-10000;@10000do.c1.transfer.20.n2.n3";
    for (variant, fault, skipped) in [
        ("3pc", "", None),
        ("3pc", ";@35000crash.n1", Some("pre-commit (skipped)")),
        ("3pc", ";@11000do.n3.refuse", Some("pre-commit (skipped)")),
        ("paxos-commit", "", None),
        ("paxos-commit", ";@15000crash.n1;@16000restart.n1", Some("prepare (skipped)")),
        ("2pc", ";@11000do.n3.refuse", None),
        ("impatient", ";@35000crash.n1", Some("Decide (skipped)")),
    ] {
        let shared = node_labels(&session_at(&LAB, &format!("commit:{variant};{run}{fault}"), 900_000), None);
        let is_shown = any_contains(&shared, skipped.unwrap_or("skipped"));
        assert_eq!(is_shown, skipped.is_some(), "{variant}{fault}: {shared:?}");
    }
}

#[test]
fn crash_loses_only_votes_that_had_arrived() {
    let run = "commit:2pc;r1;s1;participants=2;clients=1;transfers=0;latency_us=10000-10000;disk_us=5000-5000;\
               prepare_work_us=0;@10000do.c1.transfer.20.n2.n3";
    for (crash_us, caption) in [(40_000, "no votes"), (47_000, "votes lost in the crash")] {
        let shown =
            node_labels(&session_at(&LAB, &format!("{run};@{crash_us}crash.n1"), 60_000), NodeId::server(1));
        assert!(any_contains(&shown, caption), "{crash_us}: {shown:?}");
    }
}

const TWO_BANKS: &str =
    "r1;s1;participants=2;clients=1;transfers=0;accounts=1;latency_us=10000-10000;prepare_work_us=0";

#[test]
fn bank_that_aborts_when_asked_is_not_said_to_have_voted() {
    let spec = format!(
        "commit:2pc-cooperative;{TWO_BANKS};@5000cut.n1.n3;@10000do.c1.transfer.20.n2.n3;@35000crash.n1"
    );
    let shown = node_labels(&session_at(&LAB, &spec, 400_000), NodeId::server(3));
    assert!(any_contains(&shown, "aborted when asked"), "{shown:?}");
}

#[test]
fn phases_announce_an_abort_only_once_it_is_decided() {
    let spec = format!("commit:2pc;{TWO_BANKS};disk_us=0-0;@5000do.n3.refuse;@10000do.c1.transfer.20.n2.n3");
    let is_announced = |at_us| any_contains(&node_labels(&session_at(&LAB, &spec, at_us), None), "2: abort");
    assert_eq!([35_000, 45_000].map(is_announced), [false, true]);
}

#[test]
fn coins_follow_the_balance_and_not_the_height() {
    let coins = |at_us, height| {
        let session =
            session_at(&LAB, &format!("commit:2pc;{TWO_BANKS};@10000do.c1.transfer.60.n2.n3"), at_us);
        coins(&diagram_at(&session, (760.0, height)), 3)
    };
    assert!(coins(500_000, 520.0) > coins(5_000, 520.0));
    assert_eq!(coins(5_000, 400.0), coins(5_000, 520.0));
}

#[test]
fn acceptor_shows_its_votes_and_decision_on_a_phone() {
    let run = format!("commit:paxos-commit;{TWO_BANKS};@10000do.c1.transfer.20.n2.n3;@38000crash.n1");
    for (width, height) in [(360.0, 330.0), (374.0, 314.0), (390.0, 354.0)] {
        for (now_us, label) in [(60_000, "B"), (400_000, "COMMIT")] {
            let scene = diagram_at(&session_at(&LAB, &run, now_us), (width, height));
            let is_shown = texts_of(marks_of(&scene, NodeId::server(4))).contains(&label.to_owned());
            assert!(is_shown, "{width} × {height} lacks {label}");
        }
    }
}

#[test]
fn acceptors_name_each_phase_of_a_takeover() {
    let run = format!("commit:paxos-commit;{TWO_BANKS};@10000do.c1.transfer.20.n2.n3;@38000crash.n1");
    let mut session = session_at(&LAB, &run, 900_000);
    let mut shown = Vec::new();
    for step in 0..session.len() {
        session.seek_step(step);
        shown.extend([4, 5].into_iter().flat_map(|number| node_labels(&session, NodeId::server(number))));
    }
    let position = |label| shown.iter().position(|text| text == label);
    let order = ["2 YES on disk", "asks for promises", "promised", "proposes the votes"].map(position);
    assert!(order[0].is_some() && order.is_sorted(), "{order:?}");
}

/// A transfer whose banks write from 30 ms to 35 ms, and whose coordinator writes from 45 ms to 50 ms.
fn timed_transfer_at(at_us: u64) -> Session {
    session_at(
        &LAB,
        &format!("commit:2pc;{TWO_BANKS};disk_us=5000-5000;@10000do.c1.transfer.20.n2.n3"),
        at_us,
    )
}

#[test]
fn bank_shows_only_its_own_log_record() {
    let record = |at_us| {
        let shown = node_labels(&timed_transfer_at(at_us), NodeId::server(2));
        ["PREPARED", "COMMIT"].into_iter().find(|label| any_contains(&shown, label))
    };
    let expected = [None, Some("PREPARED"), Some("PREPARED"), Some("COMMIT")];
    assert_eq!([25_000, 32_000, 55_000, 62_000].map(record), expected);
}

#[test]
fn commit_point_is_named_once_the_record_is_on_disk() {
    let is_named = |at_us| {
        let mut session = timed_transfer_at(at_us);
        session.set_focus(Focus { lit_parts: vec!["commit-point".to_owned()], ..Focus::default() });
        any_contains(&node_labels(&session, None), "Commit point")
    };
    assert_eq!([49_000, 51_000].map(is_named), [false, true]);
}

#[test]
fn diagram_follows_the_users_transfer_while_the_workload_starts_another() {
    let spec = "commit:2pc;r1;s7;participants=3;clients=1;accounts=1;think_us=60000-80000;\
                @120000pause.n4;@120000do.c1.transfer.33.n2.n3.n4";
    let open_count = |session: &Session| session.world().live_commands().count();
    let overlapping: Vec<Session> = (13..25)
        .map(|tick| session_at(&LAB, spec, tick * 10_000))
        .filter(|session| open_count(session) == 2)
        .collect();
    assert!(!overlapping.is_empty());
    for session in overlapping {
        let shared = node_labels(&session, None);
        assert!(any_contains(&shared, "$33"), "{} µs: {shared:?}", session.now_us());
    }
}

#[test]
fn diagram_turns_to_the_transfer_that_the_user_made_a_bank_refuse() {
    // The workload starts its transfer while the user's waits for a frozen bank.
    let spec = "commit:2pc;r1;s7;participants=3;clients=1;accounts=1;think_us=60000-80000;\
                @120000pause.n4;@120000do.c1.transfer.33.n2.n3.n4;@150000do.n2.refuse;@150000do.n3.refuse";
    let shows_refusal = |tick: u64| {
        let session = session_at(&LAB, spec, tick * 2_000);
        let has_voted_no = |number| any_contains(&node_labels(&session, NodeId::server(number)), "voted NO");
        session.world().live_commands().count() == 2 && (has_voted_no(2) || has_voted_no(3))
    };
    assert!((75..125).any(shows_refusal));
}

#[test]
fn nodes_that_are_down_do_not_follow_later_transfers() {
    let labels = |actions: &str, number, at_us| {
        let settings = TWO_BANKS.replace("participants=2", "participants=3");
        let spec = format!("commit:2pc;{settings};disk_us=5000-5000;@10000do.c1.transfer.20.n2.n3;{actions}");
        node_labels(&session_at(&LAB, &spec, at_us), NodeId::server(number))
    };
    let bank = labels("@38000crash.n2;@300000do.c1.transfer.7.n2.n3", 2, 330_000);
    assert!(any_contains(&bank, "PREPARED") && any_contains(&bank, "$20"), "{bank:?}");
    let coordinator = labels("@200000crash.n1;@300000do.c1.transfer.7.n2.n3", 1, 330_000);
    assert!(any_contains(&coordinator, "needs all 3"), "{coordinator:?}");
}

/// Three banks, of which the first pays $20 to the second after 10 ms.
const PAYMENT: &str = "r1;s7;participants=3;clients=1;accounts=1;transfers=0;@10000do.c1.transfer.20.n2.n3";

#[test]
fn wiped_bank_keeps_its_balance_until_it_crashes() {
    let slow_write = ";@510000disk.n2.200000-200001;@520000do.c1.transfer.20.n2.n3";
    for (actions, balance) in [("", "$80"), (slow_write, "$80"), (";@510000crash.n2", "$100")] {
        let session = session_at(&LAB, &format!("commit:2pc;{PAYMENT};@500000wipe.n2{actions}"), 650_000);
        assert_shows(&session, NodeId::server(2), balance);
    }
}

#[test]
fn crashed_coordinator_has_no_record_of_its_abort() {
    let session = session_at(&LAB, &format!("commit:2pc;{PAYMENT};@10001pause.n3;@600000crash.n1"), 650_000);
    assert_shows(&session, NodeId::server(1), "no record");
}

#[test]
fn coordinator_says_when_it_is_committing_an_earlier_transfer() {
    // Bank B crashes after voting YES, so the first transfer never gets its ACK. The second ends without it.
    let spec = "commit:2pc;r1;s1;participants=3;clients=1;transfers=0;latency_us=10000-10000;disk_us=1000-1000;\
        prepare_work_us=0;@10000do.c1.transfer.20.n2.n3;@45000crash.n3;@200000do.c1.transfer.7.n2.n4";
    let role_at = |at_us| {
        let session = session_at(&LAB, spec, at_us);
        let coordinator = session.world().node(NodeId::server(1)).unwrap();
        session.variant().appearance(session.world(), coordinator, Lang::En.into()).role
    };
    assert_eq!(role_at(190_000), "committing");
    assert_eq!(role_at(400_000), "committing an earlier transfer");
}

#[test]
fn last_phase_of_a_stale_request_is_an_abort() {
    let spec =
        "commit:2pc;r1;s1;clients=1;transfers=1;think_us=100000-100000;@20000crash.n1;@21000restart.n1";
    let labels = node_labels(&session_at(&LAB, spec, 500_000), None);
    assert!(any_contains(&labels, "Phase 2: abort"), "{labels:?}");
}

#[test]
fn last_phase_follows_the_coordinator_when_a_backup_aborts() {
    let spec = "commit:3pc;r1;s7;participants=3;clients=1;transfers=0;latency_us=10000-10000;disk_us=1000-1000;\
        prepare_work_us=0;inquiry_us=400000;@10000do.c1.transfer.20.n2.n3.n4;@45000cut.n4";
    for at_us in (50_000..1_500_000).step_by(5_000) {
        let session = session_at(&LAB, spec, at_us);
        let has_committed = any_contains(&node_labels(&session, NodeId::server(1)), "COMMIT");
        assert!(
            !has_committed || any_contains(&node_labels(&session, None), "Phase 3: commit"),
            "{at_us} µs"
        );
    }
    let session = session_at(&LAB, spec, 1_500_000);
    assert_shows(&session, NodeId::server(1), "COMMIT");
    assert_shows(&session, NodeId::server(4), "backup: aborted");
}

#[test]
fn pending_amount_stays_locked_while_the_decision_is_written() {
    let spec = "commit:2pc;r1;s7;participants=3;clients=1;transfers=0;@10000do.c1.transfer.20.n2.n3.n4";
    let (mut session, mut pending) = (session_at(&LAB, spec, 0), 0);
    for now_us in (10_000..150_000).step_by(500) {
        session.advance(now_us, 1_000);
        let labels = node_labels(&session, NodeId::server(2));
        if any_contains(&labels, "pending") {
            assert!(any_contains(&labels, "locked"), "{labels:?} at {now_us} µs");
            pending += 1;
        }
    }
    assert!(pending > 0);
}

/// Returns the numbers of coins on each bank's stack and in its tray, and the number of red ones.
fn coin_places(variant: &str, actions: &str, at_us: u64) -> (Vec<[usize; 2]>, usize) {
    let spec = format!(
        "commit:{variant};r1;s1;participants=2;clients=1;transfers=0;latency_us=10000-10000;disk_us=1000-1000;\
         @10000do.c1.transfer.20.n2.n3;{actions}"
    );
    let scene = diagram_at(&session_at(&LAB, spec.trim_end_matches(';'), at_us), (870.0, 511.0));
    let coins = |bank| marks_of(&scene, bank).filter(|mark| mark.identity.role == MarkRole::Coin);
    let places = |bank: NodeId| {
        let floor = scene.body_of(HitTarget::Node(bank.code())).expect("the bank should be drawn").bottom();
        [false, true].map(|is_below| coins(bank).filter(|coin| (coin.bounds().y > floor) == is_below).count())
    };
    let banks = [2, 3].map(NodeId::server);
    let red = banks.into_iter().flat_map(coins).filter(|coin| coin.style.stroke == Some(ColorToken::Danger));
    (banks.map(places).to_vec(), red.count())
}

/// A coin is $10, and A pays $20 to B. Both have voted after 35 ms, and COMMIT leaves at 46 ms.
#[test]
fn coins_are_where_the_two_decisions_put_them() {
    for (variant, actions, at_us, places, red) in [
        ("2pc", "", 25_000, [[10, 0], [10, 0]], 0),
        ("2pc", "", 45_000, [[8, 2], [10, 0]], 0),
        ("2pc", "", 100_000, [[8, 0], [12, 0]], 0),
        ("2pc", "@35000crash.n1", 900_000, [[8, 2], [10, 0]], 0),
        ("2pc", "@11000do.n3.refuse", 35_000, [[8, 2], [10, 0]], 0),
        ("2pc", "@11000do.n3.refuse", 100_000, [[10, 0], [10, 0]], 0),
        ("2pc", "@43000cut.n3", 100_000, [[8, 0], [10, 2]], 0),
        ("2pc", "@43000cut.n2", 100_000, [[8, 0], [12, 0]], 0),
        ("impatient", "@43000cut.n3", 900_000, [[8, 0], [10, 2]], 2),
        ("impatient", "@43000cut.n2", 900_000, [[10, 0], [12, 0]], 2),
    ] {
        assert_eq!(
            coin_places(variant, actions, at_us),
            (places.to_vec(), red),
            "{variant} {actions} at {at_us} µs"
        );
    }
}

#[test]
fn overdue_timer_says_what_it_will_do() {
    for (variant, actions, at_us, node, text) in [
        ("2pc", "@35000crash.n1", 50_000, 2, None),
        ("2pc", "@35000crash.n1", 100_000, 2, Some("will ask")),
        ("2pc", "@35000crash.n1", 900_000, 2, Some("will ask again")),
        ("impatient", "@35000crash.n1", 100_000, 2, Some("will abort")),
        ("2pc", "@15000crash.n3", 70_000, 1, Some("will abort")),
        ("silence-is-consent", "@15000crash.n3", 70_000, 1, Some("will commit anyway")),
    ] {
        for look in ["banks", "services"] {
            let spec = format!(
                "commit:{variant};r1;s1;look={look};participants=2;clients=1;transfers=0;latency_us=10000-10000;\
                 disk_us=1000-1000;inquiry_us=400000;@10000do.c1.transfer.20.n2.n3;{actions}"
            );
            let labels = node_labels(&session_at(&LAB, &spec, at_us), NodeId::server(node));
            let shown = labels.iter().map(String::as_str).find(|label| label.starts_with("will "));
            assert_eq!(shown, text, "{spec} at {at_us} µs");
        }
    }
}

#[test]
fn last_phase_begins_after_the_moment_of_the_decision() {
    let spec = "commit:2pc;r1;s1;participants=2;clients=1;transfers=0;latency_us=10000-10000;disk_us=1000-1000;\
                @10000do.c1.transfer.20.n2.n3";
    for (at_us, expected) in [(46_000, "Decide"), (46_001, "Phase 2: commit")] {
        let scene = diagram_at(&session_at(&LAB, spec, at_us), (870.0, 511.0));
        let current = texts_of(scene.marks().filter(|mark| mark.style.fill == Some(ColorToken::Accent)));
        assert_eq!(current, [expected], "at {at_us} µs");
    }
}
