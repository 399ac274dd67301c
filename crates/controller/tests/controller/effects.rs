//! The effects that the controller derives: URL updates, panel refreshes, frame requests and announcements.

use faultscope_controller::Effect;
use faultscope_controller::intent::Overlay;
use faultscope_framework::run::comparison::ComparisonSpec;
use faultscope_framework::run::session::Breakpoint;
use faultscope_lab::Correctness;
use faultscope_sim::{MonitorStatus, PropertyKind};

use faultscope_controller::view_mode::ViewMode;

use crate::prelude::*;

fn open() -> Page {
    Page::open(&link_at(raft(), 60))
}

fn assert_url_has_cursor(page: &mut Page) {
    let step = page.session().step();
    assert!(page.url().contains(&format!(";t{step};")), "step {step}: {}", page.url());
}

#[test]
fn looking_at_a_run_leaves_the_url_alone_and_needs_no_frames() {
    let mut page = open();
    page.send(Intent::Select(Selection::Node(NodeId::server(1))));
    page.key("]");
    page.input(Input::RefreshPanels);
    assert!(!page.frame());
    assert_eq!(page.url(), link_at(raft(), 60));
}

#[test]
fn url_follows_the_cursor_once_it_rests() {
    let mut page = open();
    page.key(" ");
    page.wait_until(|page| page.session().step() > 62);
    assert_eq!(page.url(), link_at(raft(), 60));
    for key in [" ", "ArrowLeft", ".", ","] {
        page.key(key);
        assert_url_has_cursor(&mut page);
    }
    page.send(Intent::RunUntil("time >= 1500ms".to_owned()));
    page.settle();
    assert!(page.session().now_us() >= 1_500_000);
    assert_url_has_cursor(&mut page);
    page.send(Intent::RewindTo(Breakpoint::MessageTo(NodeId::server(1))));
    assert_url_has_cursor(&mut page);
}

#[test]
fn url_records_open_sheet() {
    let mut page = open();
    page.key("g");
    assert!(page.url().contains("pbranches"), "{}", page.url());
    page.reload();
    assert_eq!(page.controller.state.layout().overlay, Some(Overlay::Branches));
}

#[test]
fn playback_paints_every_frame_but_renders_only_a_few_times_a_second() {
    for (mode, expected) in [(ViewMode::Inspect, 8..=10), (ViewMode::Play, 3..=4)] {
        let mut page = open();
        page.send(Intent::SetViewMode(mode));
        page.send(Intent::Play);
        let effects: Vec<_> =
            (0..50).flat_map(|frame| page.controller.handle(Input::Frame(f64::from(frame) * 20.0))).collect();
        assert_eq!(effects.iter().filter(|effect| matches!(effect, Effect::Paint)).count(), 50);
        let renders = effects.iter().filter(|effect| matches!(effect, Effect::Render)).count();
        assert!(expected.contains(&renders), "{renders} renders in {mode:?}");
    }
}

#[test]
fn scrubbing_paints_at_once_and_delays_the_panels() {
    let mut page = open();
    // The narrator does not wait, because its sentence must hold in every frame.
    page.send(Intent::SetViewMode(ViewMode::Learn));
    let effects = page.controller.handle(Input::Intent(Intent::SeekTime(100_000)));
    assert!(matches!(effects[..], [Effect::ScheduleUrlUpdate, Effect::Paint, Effect::ScheduleRefresh]));
}

#[test]
fn hidden_page_suspends_playback() {
    let mut page = open();
    page.key(" ");
    for is_hidden in [true, false] {
        page.controller.state.environment.is_hidden = is_hidden;
        page.input(Input::VisibilityChanged);
        assert_eq!((page.frame(), page.is_playing()), (!is_hidden, true));
    }
}

#[test]
fn comparison_follows_the_cursor_and_the_actions() {
    let (mut page, other) = (open(), raft().variants[1].info().id);
    page.send(Intent::Compare(Some(ComparisonSpec::Variant(other.to_owned()))));
    for key in ["n", "c", "End"] {
        page.key(key);
    }
    page.settle();
    assert!(page.url().contains(&format!("&vs={other}")), "{}", page.url());
    let second = page.controller.state.comparison().unwrap().handle.read();
    assert_eq!((second.now_us(), second.run().actions().len()), (page.session().now_us(), 1));
}

#[test]
fn independent_comparison_follows_undo_and_redo() {
    let mut page = open();
    let other = Box::new(page.session().spec_without_cursor());
    page.send(Intent::Compare(Some(ComparisonSpec::Run(other))));
    let action_count =
        |page: &Page| page.controller.state.comparison().unwrap().handle.read().run().actions().len();
    for key in ["n", "c"] {
        page.key(key);
    }
    assert_eq!(action_count(&page), 1);
    for (intent, expected) in [(Intent::Undo, 0), (Intent::Redo, 1), (Intent::Undo, 0)] {
        page.send(intent);
        assert_eq!(action_count(&page), expected);
    }
}

#[test]
fn violation_is_announced_in_a_sentence_of_its_own() {
    let counterexample = raft().variants.iter().find_map(|variant| match variant.info().correctness {
        Correctness::Naive { broken_by, .. } => Some(broken_by),
        _ => None,
    });
    let run = counterexample.unwrap();
    let mut session = faultscope_catalogue::open(run).unwrap();
    session.play_ahead(10_000_000, 50_000);
    let step = session.properties().iter().find_map(|property| match property.status {
        MonitorStatus::Triggered { step, .. } if property.kind == PropertyKind::Always => Some(step),
        _ => None,
    });
    let mut page = Page::open(&format!("{run};t{}", step.unwrap() - 1));
    page.key("ArrowRight");
    page.settle();
    let text = page.controller.state.live_region().text();
    assert!(text.contains(". Violation: "), "{text}");
}
