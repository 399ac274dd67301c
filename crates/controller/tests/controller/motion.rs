//! Tests of when the diagram moves, and when it shows the exact frame.

use faultscope_framework::render::diagram::SETTLING_US;

use crate::prelude::*;

/// Opens a lesson and plays a step to its end.
fn play_step() -> Page {
    let mut page = Page::open(&lesson_link(&lessons_of(raft()).next().unwrap(), 0));
    page.settle();
    while !page.is_playing() {
        page.leave_step();
    }
    page.wait_until(|page| !page.is_playing());
    page
}

#[test]
fn last_change_of_a_step_finishes_moving() {
    let mut page = play_step();
    let (ended_ms, position) = (page.now_ms, page.session().cursor_position());
    page.wait_until(|page| page.controller.state.motion_time_us().is_none());
    assert!((page.now_ms - ended_ms) * 1_000.0 >= SETTLING_US as f64);
    assert_eq!(page.session().cursor_position(), position);
    assert!(!page.frame(), "the page should be at rest");
}

#[test]
fn pausing_and_seeking_show_the_exact_frame() {
    for intent in [Intent::Pause, Intent::TogglePlay, Intent::SeekTime(0)] {
        let mut page = Page::open(&link_at(raft(), 10));
        page.send(Intent::TogglePlay);
        assert!(page.frame() && page.frame() && page.controller.state.motion_time_us().is_some());
        page.send(intent);
        assert_eq!(page.controller.state.motion_time_us(), None);
    }
    let mut page = play_step();
    page.send(Intent::SeekTime(0));
    assert_eq!(page.controller.state.motion_time_us(), None);
}

#[test]
fn reduced_motion_shows_only_exact_frames() {
    let mut page = Page::open_in(&link_at(raft(), 10), None, reduced_motion());
    page.send(Intent::TogglePlay);
    assert!(page.frame() && page.is_playing());
    assert_eq!(page.controller.state.motion_time_us(), None);
}
