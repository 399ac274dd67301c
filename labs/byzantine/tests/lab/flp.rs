//! Tests what the FLP lesson claims: delays alone keep loyal PBFT replicas bivalent, view after view. The
//! colours of its tree must agree with what then happens.

use faultscope_conformance::testing::{LAPTOP_SCREEN, Page, session_at};
use faultscope_core::NodeId;
use faultscope_framework::run::session::Session;
use faultscope_protocol::byzantine::pbft::{PbftNode, Replica};
use faultscope_sim::Action;
use lab_byzantine::LAB;

/// After a second, every replica gets both requests. n2 and n4 get that of c2 first.
const RUN: &str = "byzantine:pbft;r1;s1;traitors=0;automatic=off;retransmit_us=1000000;view_timeout_us=280000;\
    latency_us=10000-10000;@1latency.c1-n2.11000-11000;@1latency.c1-n4.11000-11000;@1do.c1.buy;@1do.c2.buy;\
    @1000delay.c1-n1.1.1000000;@1000delay.c2-n1.1.1000000";

fn replicas(session: &Session) -> impl Iterator<Item = &Replica> {
    session
        .world()
        .servers()
        .map(|node| node.machine().and_then(PbftNode::replica).expect("nobody should crash"))
}

/// Releases the held messages of `sender` if `is_held`, and otherwise holds the rest.
fn toggle_held(session: &mut Session, sender: NodeId, is_held: bool) {
    let action = if is_held { Action::Release } else { Action::Hold };
    let messages = session.world().messages_in_flight().filter(|it| it.from == sender && it.held == is_held);
    for action in messages.map(|message| action(message.message_id())).collect::<Vec<_>>() {
        session.apply_actions(&[action]).expect("the message should be in flight");
    }
}

/// Returns the client that gets the first ticket if nothing more is delayed.
fn winner(session: &Session) -> Option<NodeId> {
    let mut fork = session.fork();
    fork.advance(fork.now_us() + 90_000, 10_000);
    let has_won = |node: &PbftNode| node.client().is_some_and(|client| client.ticket == Some(1));
    fork.world().clients().find(|node| node.machine().is_some_and(has_won)).map(|node| node.id)
}

#[test]
fn delaying_each_primary_keeps_both_outcomes_reachable() {
    let mut session = session_at(&LAB, RUN, 1_005_000);
    for view in 0..12_u16 {
        let primary = NodeId::server(view % 4 + 1);
        while !replicas(&session).any(|replica| {
            replica.view == u64::from(view) && !replica.slots.is_empty() && !replica.is_changing_view
        }) {
            assert!(session.step_forward(), "view {view} should start");
        }
        assert_eq!(winner(&session), Some(NodeId::client(view % 2 + 1)), "view {view}");
        while replicas(&session).any(|replica| replica.view <= u64::from(view)) {
            toggle_held(&mut session, primary, false);
            assert!(session.step_forward(), "view {view} should time out");
        }
        toggle_held(&mut session, primary, true);
        assert!(replicas(&session).all(|replica| replica.service.executed == 0), "view {view}");
    }
    assert_eq!(session.world().messages_lost(), 0);
    assert!(session.world().messages_in_flight().all(|message| !message.held));
    assert!(session.properties().iter().all(|property| !property.is_violated()));
}

/// The same requests under manual scheduling, with the primary's proposals on their way.
const MANUAL_RUN: &str = "byzantine:pbft;r1;s1;traitors=0;automatic=off;manual;@1do.c1.buy;@1do.c2.buy;@1fire.c1.0;\
    @1fire.c2.0;@1deliver.c1-n1.1;@1deliver.c2-n1.1;@1deliver.c1-n3.1;@1deliver.c2-n2.1;@1deliver.c2-n4.1";

const BIVALENT: &str = "Stay on two colours.";
const TIME_OUT: &str = "Let the timers fire";

/// Uses the tree's buttons to reach a view whose prepares are in flight.
fn tree_at(view: usize) -> Page {
    let mut page = Page::open(&LAB, MANUAL_RUN, 1, LAPTOP_SCREEN);
    page.tap("Deliver everything", 0);
    (0..view).for_each(|_| page.tap(TIME_OUT, 0));
    page
}

#[test]
fn tree_keeps_two_colours_until_the_prepares_arrive() {
    for (view, name) in ["Ann", "Ben", "Ann", "Ben", "Ann"].into_iter().enumerate() {
        let mut page = tree_at(view);
        assert!(
            page.shows(BIVALENT) && page.shows(&format!("view {view}, and proposes {name}")),
            "view {view}"
        );
        page.tap("Deliver Prepares", 0);
        // The next primary would prefer the other client.
        for label in [TIME_OUT, "Deliver Prepares", "Deliver Commits"] {
            assert!(page.shows(&format!("Only {name} can win now.")), "view {view}: {:?}", page.texts());
            page.tap(label, 0);
        }
        assert!(page.shows(&format!("Ticket 1 is sold once, to {name}")) && page.hotspots().is_empty());
        assert_eq!(page.session.world().messages_lost(), 0);
    }
}

/// The lesson's exercise relies on this. In view 2, n3 is the primary and needs two prepares.
#[test]
fn second_prepared_replica_settles_the_ticket() {
    for (receivers, is_bivalent) in [
        (["n3", "n3", "n3"], true),
        (["n1", "n1", "n3"], true),
        (["n2", "n2", "n3"], true),
        (["n4", "n4", "n3"], true),
        (["n3", "n3", "n4"], false),
        (["n1", "n2", "n2"], false),
    ] {
        let mut page = tree_at(2);
        page.options.exercise_verbs = Some(vec!["deliver".into()]);
        for node in receivers {
            page.tap(&format!("One Prepare to {node}"), 0);
        }
        assert_eq!((page.shows(BIVALENT), page.shows("Only Ann can win now.")), (is_bivalent, !is_bivalent));
    }
}

/// A duplicate has the id of its original, which is all that a delivery names.
#[test]
fn tree_is_drawn_with_a_duplicate_for_a_paused_replica() {
    for second_request in ["", "@1do.c2.buy;"] {
        let run = format!(
            "byzantine:pbft;r1;s1;traitors=0;automatic=off;manual;@1do.c1.buy;{second_request}\
             @1duplicate.c1-n1.1;@1pause.n1"
        );
        assert!(Page::open(&LAB, &run, 1, LAPTOP_SCREEN).shows(TIME_OUT), "{run}");
    }
}

#[test]
fn tree_names_no_winner_until_both_clients_have_asked() {
    let run = "byzantine:pbft;r1;s1;traitors=0;automatic=off;manual;@1do.c1.buy";
    let page = Page::open(&LAB, run, 1, LAPTOP_SCREEN);
    assert!(page.shows(TIME_OUT) && !page.shows("Only Ann can win now."), "{:?}", page.texts());
}
