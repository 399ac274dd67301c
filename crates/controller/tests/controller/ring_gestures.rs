//! Dragging and tapping on the hash ring. At the start, cache-2 owns toad, gull and cod, and cache-1 follows it at 84.

use faultscope_controller::view::panels::context_actions::NodeMenu;
use faultscope_lab::control::Control;
use faultscope_lab::interaction::HotspotKind;
use faultscope_scene::{Layer, Mark, Point, Rect, Shape};

use crate::prelude::*;
use crate::screen::{DESKTOP, PHONE};

const CORNER: Point = Point::new(15.0, 15.0);

fn screens(link: &str) -> [Screen; 2] {
    [DESKTOP, PHONE].map(|size| Screen::open(link, size, Lang::En))
}

fn point_at(screen: &Screen, position: u32) -> Point {
    let ring = screen.surface.hotspots.iter().find(|it| matches!(it.kind, HotspotKind::Band(_))).unwrap();
    let center = ring.bounds.center();
    center.polar(center.distance(ring.target()), f64::from(position) / 100.0)
}

/// Drags a server to a position or, without one, off the ring.
fn drag(screen: &mut Screen, number: u16, position: Option<u32>) {
    let to = position.map_or(CORNER, |position| point_at(screen, position));
    screen.pull(screen.center(NodeId::server(number)), to);
    screen.release(to);
}

fn tap_key(screen: &mut Screen, key: &str) {
    let at = screen.surface.listed_hotspots().find(|it| it.hotspot.label.contains(key)).unwrap().target();
    screen.tap(at);
}

/// Plays until the narrator has finished, and checks what it said.
#[track_caller]
fn assert_told(screen: &mut Screen, expected: &str) {
    screen.page.wait_until(|page| page.controller.state.narrator_view().is_finished);
    screen.paint();
    assert!(screen.page.said().contains(expected), "{}", screen.page.said());
}

#[track_caller]
fn assert_described(screen: &Screen, number: u16, expected: &str) {
    let view = screen.page.controller.text_view(screen.size);
    assert!(view.nodes[&NodeId::server(number)].ends_with(expected), "{view:?}");
}

fn drop_label(screen: &Screen) -> &str {
    &screen.surface.hotspots.iter().find(|it| it.kind == HotspotKind::Drop).unwrap().hotspot.label
}

fn shows(screen: &Screen, content: &str) -> bool {
    screen
        .surface
        .scene
        .marks()
        .any(|mark| matches!(&mark.shape, Shape::Text(text) if text.content == content))
}

#[test]
fn won_race_shows_the_stale_value_and_the_spent_write() {
    let puzzles = faultscope_catalogue::lab("ring").unwrap().puzzles;
    let source = puzzles.iter().find(|source| source.id == "two-owners").unwrap();
    let mut page = Page::open_in("ring", Some(source.id), Environment::default());
    let mut is_spent = false;
    for actions in faultscope_catalogue::open_puzzle(source.text).unwrap().solution() {
        assert_eq!(page.controller.puzzle_view().unwrap().buttons[0].is_disabled, is_spent);
        is_spent |= actions[0].to_string().contains("put");
        page.send(Intent::ActAndPlay(actions.clone()));
    }
    assert!(shows(&Screen::new(page, PHONE), "stale read: 1"));
}

#[test]
fn token_puzzle_is_won_by_taps_alone() {
    for size in [DESKTOP, PHONE] {
        let environment = Environment { is_phone: size == PHONE, ..Environment::default() };
        let mut screen = Screen::new(Page::open_in("ring", Some("dedicated-server"), environment), size);
        for label in ["Move n2", "Move n2 to 13", "Add a server at 14"] {
            assert!(screen.page.controller.puzzle_solution().is_none());
            let at =
                screen.surface.listed_hotspots().find(|it| it.hotspot.label == label).expect(label).target();
            screen.tap(at);
            screen.paint();
        }
        assert!(screen.page.controller.puzzle_solution().is_some());
    }
}

#[test]
fn drag_previews_and_release_moves_the_keys() {
    for mut screen in screens("ring") {
        let to = point_at(&screen, 72);
        screen.pull(screen.center(NodeId::server(2)), to);
        assert!(["2 of 12", "keys would move", "72"].iter().all(|text| shows(&screen, text)));
        assert!(!screen.page.url().contains("move."));
        screen.release(to);
        assert!(screen.center(NodeId::server(2)).distance(to) < 1.0);
        assert_told(&mut screen, "With cache-2 at 72, ape and frog moved from cache-1 to cache-2");
        assert_described(&screen, 1, "at position 84, owns 12% of the ring, stores eagle");
        screen.page.send(Intent::Undo);
        assert_described(&screen, 1, "stores ape, frog and eagle");
    }
}

#[test]
fn drag_says_what_its_release_would_do() {
    for (number, position, expected) in [
        (2, Some(72), "With cache-2 at 72, ape and frog move from cache-1 to cache-2. The other 10 stay."),
        (2, Some(45), "With cache-2 at 45, cod moves from cache-2 to cache-1. The other 11 stay."),
        (3, None, "Without cache-3, 6 keys move from cache-3 to cache-2. The other 6 stay."),
        (1, None, "cache-1 coordinates every change, so it cannot leave."),
    ] {
        for mut screen in screens("ring") {
            let to = position.map_or(CORNER, |position| point_at(&screen, position));
            screen.pull(screen.center(NodeId::server(number)), to);
            assert_eq!(drop_label(&screen), expected);
        }
    }
}

#[test]
fn added_server_does_not_reach_an_isolated_one() {
    for mut screen in screens("ring") {
        let from = vec![NodeId::server(2)];
        screen.page.send(Intent::Act(Action::Partition { from, to: Vec::new(), one_way: false }));
        screen.paint();
        screen.tap(point_at(&screen, 5));
        assert_told(&mut screen, "needs an answer from cache-2");
        let session = screen.page.session();
        let reaches = |number| session.world().is_connected(NodeId::server(4), NodeId::server(number));
        assert_eq!([1, 2, 3].map(reaches), [true, false, true]);
    }
}

#[test]
fn gestures_in_quick_succession_all_take_effect() {
    for mut screen in screens("ring") {
        drag(&mut screen, 2, Some(72));
        drag(&mut screen, 2, Some(45));
        screen.tap(point_at(&screen, 5));
        drag(&mut screen, 4, Some(14));
        assert_told(&mut screen, "With cache-4 at 14, swan moved from cache-3 to cache-4");
        assert_described(&screen, 2, "stores toad and gull");
    }
}

#[test]
fn server_that_is_dragged_off_leaves_or_loses_its_keys() {
    for mut screen in screens("ring") {
        drag(&mut screen, 2, None);
        assert_told(&mut screen, "cache-2 has left. That moved only its 3 keys");
        screen.page.send(Intent::Act(Action::crash(NodeId::server(3))));
        screen.pull(screen.center(NodeId::server(3)), CORNER);
        assert!(shows(&screen, "6 of 12") && shows(&screen, "keys would be lost"));
        assert!(drop_label(&screen).starts_with("Without cache-3, 6 keys would be lost"));
        screen.release(CORNER);
        assert_told(&mut screen, "has no copy of 6 of the 12");
    }
}

#[test]
fn tapped_key_is_read_or_found_unreadable() {
    for mut screen in screens("ring") {
        tap_key(&mut screen, "owl");
        assert_told(&mut screen, "cache-3 has “owl”, and returns it");
        screen.page.send(Intent::Act(Action::crash(NodeId::server(3))));
        tap_key(&mut screen, "fox");
        assert_told(&mut screen, "“fox” cannot be read");
    }
}

#[test]
fn impossible_drag_springs_back_with_its_reason() {
    for (link, number, position, reason) in [
        ("ring", 1, None, "cannot leave"),
        ("ring", 2, Some(84), "cache-1 is already at 84"),
        ("ring:bounded-load", 2, Some(40), "a hash fixes"),
        ("ring:next-points", 2, Some(40), "set Virtual nodes to 1"),
    ] {
        for mut screen in screens(link) {
            let from = screen.center(NodeId::server(number));
            drag(&mut screen, number, position);
            assert!(screen.page.refusal().is_some_and(|text| text.contains(reason)), "{reason}");
            assert_eq!(screen.center(NodeId::server(number)), from);
        }
    }
}

#[test]
fn dragged_key_stays_where_its_hash_puts_it() {
    for mut screen in screens("ring") {
        let key =
            screen.surface.listed_hotspots().find(|it| it.hotspot.label.contains("owl")).unwrap().target();
        let server = screen.center(NodeId::server(2));
        screen.pull(key, server);
        screen.release(server);
        assert!(screen.page.refusal().is_some_and(|text| text.contains("hash")));
        assert!(screen.page.controller.state.selection().in_picture.is_empty());
    }
}

#[test]
fn menu_moves_a_server_either_way_and_removes_it() {
    for (label, expected) in [
        ("Move cache-2 clockwise", "ape moved from cache-1 to cache-2"),
        ("Move cache-2 anticlockwise", "cod moved from cache-2 to cache-1"),
        ("Remove cache-2", "cache-2 has left"),
    ] {
        let mut screen = Screen::open("ring", DESKTOP, Lang::En);
        let menu = NodeMenu::new(&screen.page.session(), NodeId::server(2), None, Lang::En);
        screen.page.send(menu.lab_actions.into_iter().find(|it| it.0 == label).unwrap().1);
        assert_told(&mut screen, expected);
    }
}

#[test]
fn lab_opens_on_a_join() {
    let page = Page::open("ring");
    let session = page.session();
    assert!(session.world().messages_in_flight().any(|message| message.from == NodeId::server(4)));
}

#[test]
fn isolated_server_is_outlined_and_can_be_healed() {
    for mut screen in ["ring", "ring:range"].into_iter().flat_map(screens) {
        let from = vec![NodeId::server(1)];
        screen.page.send(Intent::Act(Action::Partition { from, to: Vec::new(), one_way: false }));
        screen.paint();
        let marks = screen.surface.scene.layer(Layer::Partitions).iter();
        let outline = marks.map(Mark::bounds).reduce(Rect::union).unwrap();
        assert!(outline.width.max(outline.height) < 120.0, "{outline:?}");
        let session = screen.page.session();
        assert!(session.variant().controls(session.world(), session.settings()).iter().any(Control::is_heal));
    }
}
