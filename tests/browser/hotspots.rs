//! Hotspots and switches respond to the mouse, touch and the keyboard.

use super::lab_page::{Point, click_targets};
use crate::prelude::*;

checks![
    Once(mouse_drags_a_message_and_switches_the_variant),
    Once(finger_drags_a_message),
    Once(finger_switches_a_vote_and_drags_coins),
    Once(finger_moves_a_ring_server_and_reads_a_key),
    Once(click_holds_a_message),
    Once(clock_hand_can_be_dragged),
    Once(keyboard_adds_an_event),
];

fn open(view: View) -> Page {
    let mut page = Page::open_run("clocks:vector;r1;s1;automatic=off", view);
    wait_for_lab(&mut page, "clocks");
    set_inspect(&mut page, false);
    page
}

/// Returns the position of the present on the timelines of A and C.
fn timeline_ends(page: &mut Page) -> [Point; 2] {
    let targets = click_targets(page);
    ["A", "C"].map(|name| targets[&format!("hotspot:Add an event to {name} (now)")])
}

fn mouse_drags_a_message_and_switches_the_variant() {
    // In a shorter window, the switch is a menu.
    let mut page = open(View { height: 960, ..View::DESKTOP });
    let [from, to] = timeline_ends(&mut page);
    page.drag(from, to);
    wait_for_url(&mut page, "do.n1.send.n3", true);
    page.click(".option-buttons button");
    wait_for_url(&mut page, "clocks:lamport", true);
    page.finish();
}

fn finger_drags_a_message() {
    let mut page = open(View::PHONE);
    let [from, to] = timeline_ends(&mut page);
    page.swipe(from, to);
    wait_for_url(&mut page, "do.n1.send.n3", true);
    page.finish();
}

fn finger_switches_a_vote_and_drags_coins() {
    let mut page = Page::open_run("commit:2pc;r1;s7;participants=3;clients=1;transfers=0;t7", View::PHONE);
    wait_for_lab(&mut page, "commit");
    let (x, y) = click_targets(&mut page)["hotspot:Make Bank C vote NO next time"];
    page.tap_at(x, y);
    wait_for_url(&mut page, "do.n4.refuse", true);
    let targets = click_targets(&mut page);
    let [from, to] = ["A", "C"].map(|bank| targets[&format!("hotspot:Move coins from Bank {bank}")]);
    page.swipe(from, to);
    wait_for_url(&mut page, "do.c1.transfer.20.n2.n4", true);
    page.finish();
}

fn finger_moves_a_ring_server_and_reads_a_key() {
    let mut page = Page::open("#ring", View::PHONE);
    wait_for_lab(&mut page, "ring");
    open_place(&mut page, "play");
    page.wait_for("document.querySelector('.narrator')?.textContent.includes('clockwise')");
    page.settle();
    let told = |text: &str| format!("document.querySelector('.narrator').textContent.includes('{text}')");
    let targets = click_targets(&mut page);
    // The ring's own target is at position 75. The drag is steep, and must not scroll the page.
    let ring = targets.iter().find(|(name, _)| name.starts_with("hotspot:Add a server")).unwrap().1;
    page.swipe(targets["n2"], *ring);
    page.fast_forward_until(&told("ape and frog moved from cache-1 to cache-2"));
    let (x, y) = click_targets(&mut page)["hotspot:Look up “ape”"];
    page.tap_at(x, y);
    page.fast_forward_until(&told("cache-2 has “ape”"));
    wait_for_url(&mut page, "do.n1.move.n2.0.75", true);
    page.finish();
}

/// Opens a run, and returns the position of the first hotspot whose label starts with `prefix`.
fn open_at_hotspot(lab: &str, rest: &str, prefix: &str) -> (Page, Point) {
    let mut page = Page::open_run(&format!("{lab}:{rest}"), View::DESKTOP);
    wait_for_lab(&mut page, lab);
    let mut targets = click_targets(&mut page).into_iter();
    (page, targets.find(|(name, _)| name.starts_with(&format!("hotspot:{prefix}"))).unwrap().1)
}

fn click_holds_a_message() {
    let run = "causal;r1;s1;automatic=off;disk_us=0-0;@1000do.n1.broadcast;t5";
    let (mut page, (x, y)) = open_at_hotspot("broadcast", run, "Hold");
    page.click_at(x, y);
    wait_for_url(&mut page, "hold.n1", true);
    page.finish();
}

fn clock_hand_can_be_dragged() {
    let (mut page, dial) = open_at_hotspot("clocks", "ntp;r1;s1;polling=off", "Set");
    // A first click shows the drop targets, and a second hides them.
    page.click_at(dial.0, dial.1);
    page.wait_for("[...document.querySelectorAll('.hotspot')].some(it => it.textContent === '300 ms ahead')");
    let target = click_targets(&mut page)["hotspot:300 ms ahead"];
    page.click_at(dial.0, dial.1);
    page.drag(dial, target);
    wait_for_url(&mut page, "do.n2.advance", true);
    page.finish();
}

fn keyboard_adds_an_event() {
    let mut page = open(View::DESKTOP);
    let button =
        "[...document.querySelectorAll('.hotspot')].find(it => it.textContent === 'Add an event to B (now)')";
    page.wait_for(&format!("!!{button}"));
    page.eval(&format!("{button}.focus()"));
    page.key("Enter");
    wait_for_url(&mut page, "do.n2.event", true);
    page.finish();
}
