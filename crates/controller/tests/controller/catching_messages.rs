//! The aids for catching a message in flight.

use faultscope_controller::view::diagram::geometry::center_of;
use faultscope_controller::view::diagram::surface::{Pointer, SurfaceEvent};
use faultscope_framework::run::session::Breakpoint;
use faultscope_scene::{HitTarget, Point};

use crate::prelude::*;
use crate::screen::DESKTOP;

fn next_event(page: &mut Page) {
    page.send(Intent::RunTo(Breakpoint::Foreground));
    page.settle();
}

/// Goes to the first event of Raft's first election. Returns the id and position of a request for a vote.
fn at_first_request() -> (Screen, u64, Point) {
    let mut screen = Screen::open("raft:basic;r1;s7;clients=0;disk_us=0-0;t5", DESKTOP, Lang::En);
    next_event(&mut screen.page);
    screen.paint();
    let id =
        screen.page.session().world().messages_in_flight().next().expect("a request should be in flight").id;
    let at = center_of(&screen.surface.scene, HitTarget::Message(id)).expect("the request should be drawn");
    (screen, id, at)
}

#[test]
fn next_event_pauses_with_messages_on_their_way_and_skips_heartbeats() {
    let (Screen { mut page, .. }, id, _) = at_first_request();
    let sent_us = page.session().world().message_in_flight(id).unwrap().sent_us;
    assert!(!page.is_playing() && sent_us < page.session().now_us());
    page.send(Intent::SeekStep(200));
    let before = page.session().step();
    next_event(&mut page);
    assert_eq!(page.session().step(), before);
    assert!(page.refusal().unwrap().starts_with("Nothing new"));
}

#[test]
fn dragging_a_message_opens_its_menu_and_cuts_nothing() {
    let (mut screen, id, at) = at_first_request();
    let center = Point::new(DESKTOP.0 / 2.0, DESKTOP.1 / 2.0);
    screen.pull(at, at.towards(center, 150.0));
    screen.release(at.towards(center, 150.0));
    assert!(screen.page.session().world().partitions().is_empty());
    assert_eq!(screen.page.controller.state.selection().item, Selection::Message(id));
}

#[test]
fn playback_slows_only_while_the_pointer_moves_near_a_message() {
    let [near, far] = [true, false].map(|is_near| {
        let (Screen { mut page, mut surface, .. }, _, at) = at_first_request();
        page.send(Intent::Speed(-200));
        page.send(Intent::Play);
        let pointer = Pointer { at: if is_near { at } else { Point::default() }, ..Pointer::default() };
        surface.on_move(pointer);
        if let Some(SurfaceEvent::Input(input)) = surface.on_move(pointer) {
            page.input(input);
        }
        [(); 3].map(|()| {
            let (from_us, until_ms) = (page.session().now_us(), page.now_ms + 600.0);
            page.wait_until(|page| page.now_ms >= until_ms);
            page.session().now_us() - from_us
        })
    });
    assert!(near[0] * 4 < far[0] && near[2] == far[2], "{near:?} {far:?}");
}
