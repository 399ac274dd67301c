//! The gestures, sentences and text views of the Raft and commit labs in *Play*.

use faultscope_controller::view::panels::context_actions::NodeMenu;
use faultscope_scene::{Point, Shape};

use crate::prelude::*;
use crate::screen::{DESKTOP, PHONE};

const CLIENT: NodeId = NodeId::client(1);
const COORDINATOR: NodeId = NodeId::server(1);
const BANKS: [NodeId; 3] = [NodeId::server(2), NodeId::server(3), NodeId::server(4)];

fn target(screen: &Screen, label: &str) -> Point {
    let found = screen.surface.listed_hotspots().find(|it| it.hotspot.label == label);
    found.unwrap_or_else(|| panic!("no hotspot is labelled “{label}”")).target()
}

/// Plays until the narrator has finished, and checks that it has said each of `phrases`.
fn hear(screen: &mut Screen, phrases: &[&str]) {
    screen.page.wait_until(|page| page.controller.state.narrator_view().is_finished);
    screen.paint();
    let said = screen.page.said();
    assert!(phrases.iter().all(|phrase| said.contains(phrase)), "{said}");
}

fn act(screen: &mut Screen, action: Action) {
    screen.page.send(Intent::ActAndPlay(vec![action]));
    screen.paint();
}

fn drag_coins(screen: &mut Screen, payee: NodeId) {
    let to = screen.center(payee);
    screen.pull(target(screen, "Move coins from Bank A"), to);
    screen.release(to);
}

fn assert_listed(screen: &Screen, node: NodeId, phrases: &[&str]) {
    let view = screen.page.controller.text_view(screen.size);
    let line = view.nodes.get(&node).unwrap();
    assert!(phrases.iter().all(|phrase| line.contains(phrase)), "{line}");
}

#[test]
fn tapped_timer_fires_unless_its_server_is_frozen() {
    for size in [DESKTOP, PHONE] {
        let mut screen = Screen::open("raft", size, Lang::En);
        act(&mut screen, Action::Pause(NodeId::server(4)));
        screen.tap(target(&screen, "Make n4 time out now"));
        assert!(screen.page.refusal().unwrap().starts_with("n4 is frozen"));
        screen.tap(target(&screen, "Make n3 time out now"));
        hear(&mut screen, &["You made n3 time out early.", "n3 times out, and wins term 2"]);
        assert!(screen.page.url().contains("fire.n3.0"));
    }
}

#[test]
fn tapped_client_writes_and_the_text_view_has_the_log() {
    for size in [DESKTOP, PHONE] {
        let (mut screen, leader) = (Screen::open("raft", size, Lang::En), NodeId::server(1));
        screen.tap(screen.center(CLIENT));
        screen.page.wait_until(|page| page.said().contains("appends entry 2"));
        let entries =
            ["entry 1 is x=1 from term 1 (committed)", "entry 2 is x=2 from term 1 (not known to be"];
        assert_listed(&screen, leader, &["term 1, Leader", entries[0], entries[1]]);
        for value in 2..10 {
            hear(&mut screen, &[&format!("write x = {value}."), "commits it"]);
            screen.tap(screen.center(CLIENT));
        }
        assert_listed(&screen, leader, &["entries before", "entry 9 is x=9 from term 1 (committed)"]);
    }
}

#[test]
fn fault_on_one_raft_message_is_followed_to_its_delivery() {
    for (is_dropped, phrase) in [(true, "makes up for the missing one"), (false, "the same message")] {
        let mut screen = Screen::open("raft", DESKTOP, Lang::En);
        let id = screen.page.session().world().messages_in_flight().next().unwrap().message_id();
        act(&mut screen, if is_dropped { Action::Drop(id) } else { Action::Duplicate(id) });
        hear(&mut screen, &[phrase]);
    }
}

#[test]
fn middle_of_a_server_or_bank_opens_its_menu() {
    for (lab, size) in [("raft", DESKTOP), ("raft", PHONE), ("commit", DESKTOP), ("commit", PHONE)] {
        let mut screen = Screen::open(lab, size, Lang::En);
        for node in (1..=4).map(NodeId::server) {
            screen.tap(screen.center(node));
            assert_eq!(screen.page.controller.state.selection().item, Selection::Node(node), "{lab}");
        }
    }
}

#[test]
fn dragged_coins_follow_the_pointer_and_transfer_in_every_variant() {
    let variants = faultscope_catalogue::lab("commit").unwrap().variants;
    for (variant, size) in variants.iter().flat_map(|it| [(it, DESKTOP), (it, PHONE)]) {
        let mut screen = Screen::open(&format!("commit:{}", variant.info().id), size, Lang::En);
        let above = screen.center(BANKS[1]) - Point::new(0.0, 90.0);
        screen.pull(target(&screen, "Move coins from Bank A"), above);
        let is_carried = |shape: &Shape| matches!(shape, Shape::Text(it) if it.content == "$20" && it.at.distance(above) < 10.0);
        assert!(screen.surface.scene.marks().any(|mark| is_carried(&mark.shape)));
        screen.release(target(&screen, "Pay $20 from Bank A to Bank C"));
        hear(&mut screen, &["You asked to move $20 from Bank A to Bank C.", "committed at 2 banks"]);
        for (bank, balance) in BANKS.into_iter().zip(["$40", "$120", "$140"]) {
            assert_listed(&screen, bank, &[balance]);
        }
    }
}

#[test]
fn two_taps_or_the_menu_stand_in_for_the_drag() {
    let [mut tapped, mut chosen] = [PHONE, DESKTOP].map(|size| Screen::open("commit", size, Lang::En));
    tapped.tap(target(&tapped, "Move coins from Bank A"));
    tapped.tap(tapped.center(BANKS[1]));
    let mut menu = NodeMenu::new(&chosen.page.session(), BANKS[0], None, Lang::En);
    assert_eq!(menu.lab_actions[2].0, "Make Bank A vote NO next time");
    chosen.page.send(menu.lab_actions.remove(0).1);
    for mut screen in [tapped, chosen] {
        assert!(screen.page.url().contains("do.c1.transfer.20.n2.n3"));
    }
}

#[test]
fn impossible_moves_at_a_bank_are_refused_with_their_reason() {
    let mut screen = Screen::open("commit", DESKTOP, Lang::En);
    (0..2).for_each(|_| drag_coins(&mut screen, BANKS[1]));
    assert!(screen.page.refusal().unwrap().contains("one transfer at a time"));
    act(&mut screen, Action::crash(CLIENT));
    drag_coins(&mut screen, BANKS[1]);
    assert!(screen.page.refusal().unwrap().contains("running client"));
    act(&mut screen, Action::crash(BANKS[2]));
    screen.tap(target(&screen, "Make Bank C vote NO next time"));
    assert!(screen.page.refusal().unwrap().starts_with("Bank C is not running"));
}

#[test]
fn switch_makes_a_bank_vote_no_until_it_is_turned_off() {
    for size in [DESKTOP, PHONE] {
        let mut screen = Screen::open("commit", size, Lang::En);
        for label in
            ["Make Bank B vote NO next time", "Make Bank C vote NO next time", "Let Bank B vote as usual"]
        {
            screen.tap(target(&screen, label));
            hear(&mut screen, &["will vote NO next time"]);
        }
        drag_coins(&mut screen, BANKS[1]);
        hear(&mut screen, &["logs COMMIT"]);
        assert_listed(&screen, BANKS[2], &["will vote NO", "is on"]);
        drag_coins(&mut screen, BANKS[2]);
        hear(&mut screen, &["Bank C votes NO, as you asked."]);
        assert_listed(&screen, COORDINATOR, &["Bank C: NO"]);
    }
}

#[test]
fn text_view_and_menu_header_of_a_bank_agree_with_its_picture() {
    for size in [DESKTOP, PHONE] {
        let mut screen = Screen::open("commit", size, Lang::En);
        drag_coins(&mut screen, BANKS[1]);
        screen.page.wait_until(|page| page.said().contains("logs COMMIT"));
        assert_listed(&screen, BANKS[1], &["prepared", "$120", "locked", "log: PREPARED (on disk)"]);
        assert_listed(&screen, COORDINATOR, &["Bank A: YES", "Bank B: YES"]);
        hear(&mut screen, &[]);
        drag_coins(&mut screen, BANKS[2]);
        hear(&mut screen, &["committed at 2 banks"]);
        assert_listed(&screen, BANKS[1], &["idle", "$140"]);
        let session = screen.page.session();
        let role = |id| {
            session
                .variant()
                .appearance(session.world(), session.world().node(id).unwrap(), Lang::En.into())
                .role
        };
        assert_eq!(BANKS.map(role), ["committed", "", "committed"]);
    }
}

#[test]
fn crash_during_the_first_write_loses_no_disk() {
    let (mut page, bank) = (Screen::open("commit", DESKTOP, Lang::En).page, NodeId::server(2));
    // The start's transfer has the first write.
    page.send(Intent::SeekTime(10_000));
    while page.session().world().node(bank).unwrap().pending_writes().len() == 0 {
        page.send(Intent::StepForward);
    }
    page.send(Intent::Act(Action::crash(bank)));
    assert!(!page.session().world().node(bank).unwrap().has_lost_disk());
}
