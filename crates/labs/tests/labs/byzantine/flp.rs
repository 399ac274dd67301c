//! Tests what the FLP lesson claims: delays alone keep loyal PBFT replicas bivalent, view after view.

use faultscope_core::NodeId;
use faultscope_framework::run::session::Session;
use faultscope_protocol::byzantine::pbft::{PbftNode, Replica};
use faultscope_sim::Action;

use crate::testing::session_at;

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
    let mut session = session_at(RUN, 1_005_000);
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
