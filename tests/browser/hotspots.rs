//! Hotspots and switches respond to the mouse, touch and the keyboard.

use super::harness::{Page, View, checks};
use super::lab_page::{Point, click_targets, wait_for_lab, wait_for_url};

checks![
    Once(mouse_drags_a_message_and_switches_the_variant),
    Once(finger_drags_a_message),
    Once(keyboard_adds_an_event),
];

fn open(view: View) -> Page {
    let mut page = Page::open_run("clocks:vector;r1;s1;automatic=off", view);
    wait_for_lab(&mut page, "clocks");
    page
}

/// Returns the position of the present on the timelines of A and C.
fn timeline_ends(page: &mut Page) -> [Point; 2] {
    let targets = click_targets(page);
    ["A", "C"].map(|name| targets[&format!("hotspot:Add an event to {name} (now)")])
}

fn mouse_drags_a_message_and_switches_the_variant() {
    let mut page = open(View::DESKTOP);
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
