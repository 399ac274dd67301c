//! Checks that whatever the hint below the picture names is drawn.

use faultscope_controller::view::panels::context_actions::NodeMenu;
use faultscope_lab::interaction::{HotspotKind, Interaction};
use faultscope_scene::{HitTarget, MarkRole, Shape};
use faultscope_sim::Status;

use crate::driver::narrator_text;
use crate::prelude::*;
use crate::screen::PHONE;

/// The words after which a hint names a thing.
const DETERMINERS: [&str; 5] = ["a", "an", "the", "another", "bank's"];

fn nouns(hint: &str) -> Vec<&str> {
    let words = Vec::from_iter(hint.split(' ').map(|word| word.trim_end_matches([',', '.', '}'])));
    words.windows(2).filter(|pair| DETERMINERS.contains(&pair[0])).map(|pair| pair[1]).collect()
}

/// Returns whether the picture has the thing that a noun names, or `None` if the noun is unknown.
fn is_drawn(noun: &str, screen: &Screen) -> Option<bool> {
    let (scene, session) = (&screen.surface.scene, screen.page.session());
    let (world, mut hotspots) = (session.world(), screen.surface.listed_hotspots());
    let has_role = |role| scene.marks().any(|mark| mark.identity.role == role);
    let has_body = |id: NodeId| scene.body_of(HitTarget::Node(id.code())).is_some();
    Some(match noun {
        "bank" | "bank's" | "node" | "process" | "server" | "service" | "site" => {
            world.servers().any(|node| has_body(node.id))
        }
        "client" => world.clients().any(|node| has_body(node.id)),
        "coins" => has_role(MarkRole::Coin),
        "event" => hotspots.any(|it| matches!(it.hotspot.interaction, Interaction::Select(_))),
        "key" => hotspots.any(|it| it.hotspot.drag_selection.is_some()),
        "ring" => has_role(MarkRole::Extent),
        "switch" => hotspots.any(|it| it.kind == HotspotKind::Gesture && it.hotspot.drag_selection.is_none()),
        // Leaders and crashed servers have none.
        "timer" => {
            scene.marks().any(|mark| matches!(mark.shape, Shape::Arc { .. }))
                || world.servers().all(|it| {
                    it.status == Status::Down
                        || session.variant().state(it).get("role").is_some_and(|role| role == "leader")
                })
        }
        // A tap on any running client must offer one, by the same name.
        "order" | "write" => {
            let is_offered = |id: NodeId| {
                let menu = NodeMenu::unrestricted(&session, id, Lang::En);
                menu.lab_actions.iter().any(|(label, _)| nouns(label).contains(&noun))
            };
            world.clients().any(|node| has_body(node.id))
                && world.clients().all(|node| node.status != Status::Up || is_offered(node.id))
        }
        // One is in flight only after a move.
        "message" => true,
        _ => return None,
    })
}

/// Describes each thing that an English hint names and the picture lacks.
pub(super) fn problems(hint: &str, screen: &Screen) -> Vec<String> {
    let missing = nouns(hint).into_iter().filter(|noun| is_drawn(noun, screen) != Some(true));
    missing.map(|noun| format!("the hint names “{noun}”, which is not drawn\n{hint}")).collect()
}

#[test]
fn every_noun_of_every_hint_is_known() {
    let screen = Screen::open("raft", PHONE, Lang::En);
    for lab in faultscope_catalogue::all_labs() {
        let text = narrator_text(lab.id);
        for (_, hint) in
            text.lines().zip(text.lines().skip(1)).filter(|(line, _)| line.trim().starts_with("hint"))
        {
            assert!(nouns(hint).iter().all(|noun| is_drawn(noun, &screen).is_some()), "{hint}");
        }
    }
}

#[test]
fn coins_are_drawn_on_every_phone_and_missed_if_not() {
    let hint = "Drag a bank's coins to another bank.";
    for size in [PHONE, (400.0, 320.0), (390.0, 270.0)] {
        let mut screen = Screen::open("commit", size, Lang::En);
        assert_eq!(problems(hint, &screen), [""; 0], "{size:?}");
        screen.surface.scene.retain(&|mark| mark.identity.role != MarkRole::Coin);
        assert_eq!(problems(hint, &screen).len(), 1);
    }
}

#[test]
fn an_order_is_missed_unless_a_drawn_client_offers_it() {
    let mut screen = Screen::open("failover", PHONE, Lang::En);
    assert_eq!(["order", "write"].map(|noun| is_drawn(noun, &screen)), [Some(true), Some(false)]);
    screen.surface.scene.retain(&|_| false);
    assert_eq!(is_drawn("order", &screen), Some(false));
}
