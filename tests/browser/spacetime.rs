//! The space-time diagram: causal cones, seeking, zooming, lanes, the timeline bracket and a million-step
//! run.

use faultscope_catalogue::bench::Workload;
use faultscope_core::NodeId;
use faultscope_framework::render::spacetime::{TimeWindow, cone, nearest_step};
use faultscope_sim::StepKind;

use super::harness::is_exhaustive;
use super::lab_page::Point;
use crate::prelude::*;

checks![
    SampleLabs(hover_and_focus_show_causal_cone),
    Once(key_jumps_from_delivery_to_send),
    Once(dragged_cut_reports_consistency),
    SampleLabs(click_seeks_and_drag_pans),
    Once(wheel_scrolls_and_control_wheel_zooms),
    Once(buttons_and_keys_zoom_and_show_the_whole_run),
    Once(lane_name_selects_its_node),
    Once(tab_survives_reload),
    Once(timeline_bracket_moves_window),
    Once(million_step_run_can_be_panned)
];

const START_STEP: u64 = 60;
const LONG_RUN_STEPS: u64 = 1_000_000;

/// Returns the state that the space-time diagram exposes to tests.
fn spacetime_state(page: &mut Page) -> Value {
    page.settle();
    page.eval("JSON.parse(faultscope_spacetime())")
}

fn visible_window(page: &mut Page) -> TimeWindow {
    let state = spacetime_state(page);
    TimeWindow { from_us: state["from_us"].as_u64().unwrap(), until_us: state["until_us"].as_u64().unwrap() }
}

fn lane_names(page: &mut Page) -> Vec<String> {
    let state = spacetime_state(page);
    state["lanes"].as_array().unwrap().iter().map(|lane| lane[0].as_str().unwrap().to_owned()).collect()
}

/// Returns the viewport position of a virtual time on a lane.
fn lane_position(page: &mut Page, lane: &str, at_us: u64) -> Point {
    let state = spacetime_state(page);
    let corner = page.eval("(() => { const box = document.querySelector('.spacetime-plot').getBoundingClientRect(); return [box.x, box.y]; })()");
    let number = |value: &Value| value.as_f64().unwrap();
    let (from, until) = (number(&state["from_us"]), number(&state["until_us"]));
    let x = number(&corner[0]) + (at_us as f64 - from) / (until - from) * number(&state["width"]);
    let middle = state["lanes"]
        .as_array()
        .unwrap()
        .iter()
        .find(|entry| entry[0] == lane)
        .map(|entry| number(&entry[1]));
    (x, number(&corner[1]) + number(&state["top"]) + middle.unwrap())
}

/// Returns the first delivery from [`START_STEP`] onwards with no other event on the same node within 3 ms.
fn first_isolated_delivery(lab: &Lab) -> u64 {
    const MIN_GAP_US: u64 = 3_000;
    let session = faultscope_catalogue::open(&spec_at_step(lab, START_STEP)).unwrap();
    let steps: Vec<_> = (1..).zip(session.run().index().iter()).collect();
    let is_isolated = |step: u64| {
        let (_, entry) = steps[step as usize - 1];
        let near = |other: u64| {
            other != step && steps[other as usize - 1].1.at_us.abs_diff(entry.at_us) < MIN_GAP_US
        };
        let others = steps.iter().filter(|(_, other)| other.node() == entry.node()).map(|&(other, _)| other);
        entry.kind == StepKind::Deliver && !others.into_iter().any(near)
    };
    (START_STEP..steps.len() as u64).find(|&step| is_isolated(step)).unwrap_or(START_STEP)
}

/// Returns the number, node and time of a delivery near the middle of the window that can be clicked
/// unambiguously. Zooms in if events are too dense.
fn zoom_to_clickable_step(page: &mut Page, session: &Session) -> (u64, NodeId, u64) {
    for _ in 0..6 {
        if let Some(found) = find_clickable_step(page, session) {
            return found;
        }
        page.click(".spacetime-tools [data-key=in]");
    }
    panic!("{}: no clickable step", session.lab().id)
}

fn find_clickable_step(page: &mut Page, session: &Session) -> Option<(u64, NodeId, u64)> {
    let window = visible_window(page);
    let names = lane_names(page);
    let margin_us = window.length_us() / 40;
    let inner = window.from_us + window.length_us() / 4..window.until_us - window.length_us() / 4;
    let mut steps = (1..).zip(session.run().index().iter());
    steps.find_map(|(step, entry)| {
        let node = entry.node().filter(|node| names.contains(&node.to_string()))?;
        let is_candidate = inner.contains(&entry.at_us) && entry.kind == StepKind::Deliver;
        let span_us = (entry.at_us.saturating_sub(margin_us), entry.at_us + margin_us);
        let is_isolated =
            nearest_step(session, &[node], span_us.0, (span_us.0, entry.at_us.saturating_sub(1))).is_none()
                && nearest_step(session, &[node], span_us.1, (entry.at_us + 1, span_us.1)).is_none()
                && nearest_step(session, &[node], entry.at_us, (entry.at_us, entry.at_us)) == Some(step);
        (is_candidate && is_isolated).then_some((step, node, entry.at_us))
    })
}

/// Opens the page's run natively and simulates it to the end of the visible window.
fn native_session_for_window(page: &mut Page) -> Session {
    let mut session = native_session(page);
    let until_us = visible_window(page).until_us;
    session.play_ahead(until_us, 200_000);
    session
}

fn open(lab: &'static Lab) -> (Page, Session) {
    let mut page = open_at(lab, first_isolated_delivery(lab), View::TALL);
    open_tab(&mut page, "spacetime");
    page.wait_for("document.querySelector('.spacetime-plot canvas')?.width > 0");
    wait_for_url(&mut page, lab.id, true);
    let session = native_session_for_window(&mut page);
    (page, session)
}

fn hover_and_focus_show_causal_cone(lab: &'static Lab) {
    let (mut page, session) = open(lab);
    let (step, node, at_us) = zoom_to_clickable_step(&mut page, &session);
    let (x, y) = lane_position(&mut page, &node.to_string(), at_us);
    page.move_to(x, y);
    page.wait_for(&format!("JSON.parse(faultscope_spacetime()).cone_of === {step}"));
    let (state, window) = (spacetime_state(&mut page), visible_window(&mut page));
    let expected = cone(&session, step, window);
    assert_eq!(state["past"], expected.past.len(), "step {step}");
    let caption = text_content(&mut page, ".spacetime-caption");
    assert!(caption.contains(&step.to_string()) && caption.contains("Causal past"), "{caption}");
    page.move_to(x, 300.0);
    page.wait_for("JSON.parse(faultscope_spacetime()).cone_of === null");
    assert!(!text_content(&mut page, ".spacetime-caption").contains(&format!("step {step},")));

    page.eval("document.querySelector('.spacetime-plot').focus()");
    page.key("ArrowRight");
    page.wait_for("JSON.parse(faultscope_spacetime()).cone_of > 0");
    let first = focused_step(&mut page);
    page.key("ArrowRight");
    page.wait_for(&format!("JSON.parse(faultscope_spacetime()).cone_of > {first}"));
    let next = focused_step(&mut page);
    // Clients may share a lane.
    let lane_of =
        |step: u64| session.run().index()[step as usize - 1].node().filter(|node| !node.is_client());
    assert_eq!(lane_of(first), lane_of(next), "focus should stay on the lane");
    page.key("ArrowLeft");
    page.wait_for(&format!("JSON.parse(faultscope_spacetime()).cone_of === {first}"));
    let caption = page.eval("document.querySelector('.spacetime [aria-live]').textContent");
    assert!(caption.as_str().unwrap().contains(&first.to_string()), "{caption}");
    page.key("ArrowDown");
    page.key("ArrowUp");
    page.key("End");
    page.key("Home");
    page.key("Enter");
    let at = focused_step(&mut page);
    wait_for_step(&mut page, at);
    page.key("Escape");
    page.wait_for("JSON.parse(faultscope_spacetime()).cone_of === null");
    page.finish();
}

fn focused_step(page: &mut Page) -> u64 {
    spacetime_state(page)["cone_of"].as_u64().unwrap()
}

fn key_jumps_from_delivery_to_send() {
    let (mut page, session) = open(raft());
    let (received, node, at_us) = zoom_to_clickable_step(&mut page, &session);
    let (x, y) = lane_position(&mut page, &node.to_string(), at_us);
    page.click_at(x, y);
    wait_for_step(&mut page, received);
    page.move_to(x, 300.0);
    page.eval("document.querySelector('.spacetime-plot').focus()");
    page.key("ArrowRight");
    page.key("Shift+ArrowLeft");
    page.wait_for(&format!("JSON.parse(faultscope_spacetime()).cone_of < {received}"));
    let sent = focused_step(&mut page);
    let mut sends = Vec::new();
    session.run().replay(sent, sent, |_, step| sends.extend(step.sent.iter().map(|flight| flight.id)));
    let mut received_message = None;
    session.run().replay(received, received, |_, step| received_message = step.message);
    assert!(
        received_message.is_some_and(|id| sends.contains(&id)),
        "step {sent} should send the message that step {received} receives"
    );
    page.finish();
}

/// A cut shows the total across all nodes and, if it is inconsistent, the reason.
fn dragged_cut_reports_consistency() {
    let mut page = Page::open("#recovery:independent;r1;s1;t60", View::TALL);
    open_tab(&mut page, "spacetime");
    page.wait_for("document.querySelector('.spacetime-tools')");
    page.settle();
    page.click(".spacetime-tools [data-key=across]");
    let read_caption = |page: &mut Page| {
        page.settle();
        text_content(page, ".spacetime-caption")
    };
    assert!(read_caption(&mut page).contains("= 300. Consistent"), "a vertical cut should be consistent");
    let now_us = now_us(&mut page);
    let (from, to) = (lane_position(&mut page, "n1", now_us), lane_position(&mut page, "n1", now_us / 2));
    page.drag(from, to);
    let caption = read_caption(&mut page);
    assert!(
        caption.contains("= 320. Not consistent") && caption.contains("but Branch A has not sent it yet"),
        "{caption}"
    );
    page.click(".spacetime-tools [data-key=across]");
    assert!(!read_caption(&mut page).contains("onsistent"));
    page.finish();
}

fn click_seeks_and_drag_pans(lab: &'static Lab) {
    let (mut page, session) = open(lab);
    let (expected, node, at_us) = zoom_to_clickable_step(&mut page, &session);
    let (x, y) = lane_position(&mut page, &node.to_string(), at_us);
    page.click_at(x, y);
    wait_for_step(&mut page, expected);
    page.wait_for(&format!("document.querySelector('.lane-names [data-lane={node}].selected')"));
    let before = visible_window(&mut page);
    page.drag((x, y), (x - 200.0, y));
    let after = visible_window(&mut page);
    let moved = after.from_us as f64 - before.from_us as f64;
    assert_eq!(after.length_us(), before.length_us());
    let expected_us =
        200.0 / spacetime_state(&mut page)["width"].as_f64().unwrap() * before.length_us() as f64;
    assert!((moved - expected_us).abs() < expected_us * 0.05, "{moved} us, not {expected_us}");
    assert_eq!(current_step(&mut page), expected, "dragging should not seek");
    page.finish();
}

fn wheel_scrolls_and_control_wheel_zooms() {
    let mut page = open_at(raft(), START_STEP, View::PHONE);
    page.tap("#tab-spacetime");
    page.wait_for("document.querySelector('.spacetime-plot canvas')?.width > 0");
    let before = visible_window(&mut page);
    let lane = lane_names(&mut page)[0].clone();
    let (x, y) = lane_position(&mut page, &lane, before.from_us + before.length_us() / 2);
    page.wheel((x, y), 60.0);
    page.wait_for("document.querySelector('#panel').scrollTop > 0");
    assert_eq!(visible_window(&mut page), before, "the wheel should only scroll the panel");
    let dispatch_wheel = |page: &mut Page, control: bool, delta_y: f64| {
        let code = format!(
            "(() => {{ const plot = document.querySelector('.spacetime-plot'), box = plot.getBoundingClientRect();
                const wheel = new WheelEvent('wheel', {{ bubbles: true, cancelable: true, ctrlKey: {control},
                    deltaY: {delta_y}, clientX: box.x + box.width / 2, clientY: box.y + 30 }});
                plot.dispatchEvent(wheel); return wheel.defaultPrevented; }})()"
        );
        page.eval(&code)
    };
    assert_eq!(dispatch_wheel(&mut page, false, 200.0), json!(false));
    assert_eq!(visible_window(&mut page), before);
    assert_eq!(dispatch_wheel(&mut page, true, -200.0), json!(true));
    let zoomed = visible_window(&mut page);
    assert!(zoomed.length_us() < before.length_us(), "{zoomed:?} {before:?}");
    dispatch_wheel(&mut page, true, 200.0);
    assert!(visible_window(&mut page).length_us() > zoomed.length_us());
    page.finish();
}

fn buttons_and_keys_zoom_and_show_the_whole_run() {
    let (mut page, _) = open(raft());
    let before = visible_window(&mut page);
    page.click(".spacetime-btn[data-key=in]");
    assert_eq!(visible_window(&mut page).length_us(), before.length_us() / 2);
    page.click(".spacetime-btn[data-key=out]");
    assert_eq!(visible_window(&mut page).length_us(), before.length_us());
    page.eval("document.querySelector('.spacetime-plot').focus()");
    page.key("+");
    assert_eq!(visible_window(&mut page).length_us(), before.length_us() / 2);
    page.key("PageDown");
    assert!(visible_window(&mut page).from_us > before.from_us);
    page.click(".spacetime-btn[data-key=whole]");
    assert_eq!(visible_window(&mut page).from_us, 0);
    page.finish();
}

fn lane_name_selects_its_node() {
    let (mut page, _) = open(raft());
    page.click(".lane-names [data-lane=n2]");
    page.wait_for("document.querySelector('.lane-names [data-lane=n2].selected')");
    page.finish();
}

fn tab_survives_reload() {
    let lab = raft();
    let (mut page, _) = open(lab);
    wait_for_url(&mut page, "pspacetime", true);
    reload(&mut page, lab.id);
    page.wait_for("document.querySelector('.spacetime-plot canvas')?.width > 0");
    page.finish();
}

fn timeline_bracket_moves_window() {
    let (mut page, _) = open(raft());
    let grip = |page: &mut Page, name: &str| {
        let position = page.eval(&format!(
            "(() => {{ const box = document.querySelector('.bracket [data-grip={name}]').getBoundingClientRect();
                return [box.x + box.width / 2, box.y + box.height / 2]; }})()"
        ));
        (position[0].as_f64().unwrap(), position[1].as_f64().unwrap())
    };
    page.settle();
    let (before, at) = (visible_window(&mut page), current_step(&mut page));
    let (x, y) = grip(&mut page, "whole");
    page.drag((x, y), (x + 120.0, y));
    let moved = visible_window(&mut page);
    assert!(
        moved.from_us > before.from_us && moved.length_us() == before.length_us(),
        "{before:?} {moved:?}"
    );
    let (x, y) = grip(&mut page, "until");
    page.drag((x, y), (x + 80.0, y));
    let wider = visible_window(&mut page);
    assert!(wider.from_us == moved.from_us && wider.until_us > moved.until_us, "{moved:?} {wider:?}");
    assert_eq!(current_step(&mut page), at, "the bracket should not move the cursor");
    page.finish();
}

fn million_step_run_can_be_panned() {
    let spec = Workload::by_name("raft").unwrap().spec;
    let mut page = Page::open(&format!("#{spec};t{LONG_RUN_STEPS}"), View::TALL);
    page.fast_forward_until(&format!("document.querySelector('.app')?.dataset.step === '{LONG_RUN_STEPS}'"));
    open_tab(&mut page, "spacetime");
    let near = spacetime_state(&mut page);
    assert_eq!(near["is_single"], true, "individual steps should be drawn near the cursor");
    benchmark_panning(&mut page, "single steps");
    page.click(".spacetime-btn[data-key=whole]");
    let overview = spacetime_state(&mut page);
    assert_eq!(overview["is_single"], false);
    assert!(
        text_content(&mut page, ".spacetime-caption").contains("zoom in"),
        "the zoom hint should be shown"
    );
    for _ in 0..3 {
        page.click(".spacetime-btn[data-key=in]");
    }
    benchmark_panning(&mut page, "an eighth of the run");
    page.finish();
}

/// Pans back and forth, and prints the render times.
fn benchmark_panning(page: &mut Page, label: &str) {
    let window = visible_window(page);
    let lane = lane_names(page)[0].clone();
    let (x, y) = lane_position(page, &lane, window.until_us - window.length_us() / 2);
    let mut durations_ms = Vec::new();
    let rounds = if is_exhaustive() { 20 } else { 4 };
    for round in 0..rounds {
        let delta_x = if round % 4 < 2 { 37.0 } else { -37.0 };
        page.drag((x, y), (x + delta_x * 4.0, y));
        durations_ms.push(spacetime_state(page)["paint_ms"].as_f64().unwrap());
    }
    durations_ms.sort_by(f64::total_cmp);
    println!(
        "{label}: p50 {:.1} ms, max {:.1} ms per render",
        durations_ms[rounds / 2],
        durations_ms[rounds - 1]
    );
}
