//! Playback: stepping, playing, the timeline, speed and running to the next event.

use faultscope_sim::StepKind;

use crate::prelude::*;

checks![
    SampleLabs(stepping_forward_and_back_restores_diagram),
    SampleLabs(playback_advances_until_paused),
    SampleLabs(playhead_follows_mouse_drag),
    Once(keys_change_speed),
    SampleLabs(runs_to_next_message_and_decision)
];

/// Returns a mid-run step whose successor changes the diagram, by delivering a message after time has passed.
fn step_before_visible_change(lab: &Lab) -> u64 {
    let session = faultscope_catalogue::open(&spec_at_step(lab, 100)).unwrap();
    let next = |step: u64| session.run().index().get(step as usize).unwrap();
    (40..100)
        .find(|&step| next(step).kind == StepKind::Deliver && next(step).at_us > next(step - 1).at_us)
        .unwrap()
}

fn stepping_forward_and_back_restores_diagram(lab: &'static Lab) {
    let cursor = step_before_visible_change(lab);
    let mut page = open_at(lab, cursor, View::DESKTOP);
    let before = diagram_svg(&mut page);
    page.click(".playback .forward");
    wait_for_step(&mut page, cursor + 1);
    assert_ne!(diagram_svg(&mut page), before, "a step should change the diagram");
    page.click(".playback .back");
    wait_for_step(&mut page, cursor);
    assert_eq!(diagram_svg(&mut page), before, "forward and back by buttons");

    page.key("ArrowRight");
    wait_for_step(&mut page, cursor + 1);
    page.key("ArrowLeft");
    wait_for_step(&mut page, cursor);
    assert_eq!(diagram_svg(&mut page), before, "forward and back by keys");

    page.key("Home");
    wait_for_step(&mut page, 0);
    assert_eq!(now_us(&mut page), 0);
    page.key("ArrowLeft");
    page.key("End");
    page.wait_for(&format!("Number(document.querySelector('.app').dataset.step) > {}", cursor + 1));
    let furthest = page.eval("document.querySelector('.timeline').getAttribute('aria-valuemax')");
    assert_eq!(furthest, current_step(&mut page).to_string().as_str(), "End should seek to the last step");

    unfold_controls(&mut page);
    page.click(".run-to-buttons .start");
    wait_for_step(&mut page, 0);
    page.finish();
}

fn playback_advances_until_paused(lab: &'static Lab) {
    let mut page = open_at(lab, 10, View::DESKTOP);
    page.click(".playback .play");
    page.wait_for("document.querySelector('.app').dataset.playing === 'true'");
    page.fast_forward_until("Number(document.querySelector('.app').dataset.step) > 12");
    page.click(".playback .play");
    assert_paused(&mut page);

    // Space would activate the focused button, so blur it to test the global shortcut.
    let before = now_us(&mut page);
    page.eval("document.activeElement.blur()");
    page.key("Space");
    page.fast_forward_until(&format!("Number(document.querySelector('.app').dataset.nowUs) > {before}"));
    page.key("Space");
    assert_paused(&mut page);
    page.finish();
}

/// Asserts that playback has stopped and nothing changes over several frames.
fn assert_paused(page: &mut Page) {
    page.wait_for("document.querySelector('.app').dataset.playing === 'false'");
    let before = (diagram_svg(page), current_step(page), now_us(page));
    page.advance(1_000);
    assert_eq!(
        (diagram_svg(page), current_step(page), now_us(page)),
        before,
        "a paused run should not advance"
    );
}

fn playhead_follows_mouse_drag(lab: &'static Lab) {
    let mut page = open_at(lab, 10, View::DESKTOP);
    page.key("End");
    page.wait_for("Number(document.querySelector('.app').dataset.step) > 10");
    page.settle();
    let (end_us, (end_x, y)) = (now_us(&mut page), playhead_position(&mut page));
    page.key("Home");
    wait_for_step(&mut page, 0);
    let (start_x, _) = playhead_position(&mut page);
    assert!(end_x - start_x > 100.0, "the timeline spans only {start_x} to {end_x}");

    let mut last_us = 0;
    for fraction in [0.25, 0.75] {
        let from = playhead_position(&mut page);
        let to = start_x + (end_x - start_x) * fraction;
        page.drag((from.0, y), (to, y));
        let expected_us = end_us as f64 * fraction;
        let tolerance_us = end_us as f64 * 0.02;
        page.fast_forward_until(&format!(
            "Math.abs(Number(document.querySelector('.app').dataset.nowUs) - {expected_us}) < {tolerance_us}"
        ));
        assert!(now_us(&mut page) > last_us);
        last_us = now_us(&mut page);
        let (x, _) = playhead_position(&mut page);
        assert!((x - to).abs() < 2.0, "the playhead is at {x}, the mouse at {to}");
    }
    let run = {
        let step = current_step(&mut page);
        wait_for_url(&mut page, &format!(";t{step}"), true);
        native_session(&mut page)
    };
    assert_eq!(run.step(), current_step(&mut page));

    page.eval("document.querySelector('.timeline').focus()");
    let before = current_step(&mut page);
    page.key("ArrowRight");
    wait_for_step(&mut page, before + 1);
    page.key("Home");
    wait_for_step(&mut page, 0);
    page.finish();
}

/// Returns the centre of the timeline's playhead.
pub(crate) fn playhead_position(page: &mut Page) -> (f64, f64) {
    page.settle();
    let center = page.eval(
        "(() => { const box = document.querySelector('.timeline .playhead').getBoundingClientRect();
            return [box.x + box.width / 2, box.y + box.height / 2]; })()",
    );
    (center[0].as_f64().unwrap(), center[1].as_f64().unwrap())
}

fn keys_change_speed() {
    let lab = raft();
    let mut page = open_at(lab, 10, View::DESKTOP);
    unfold_controls(&mut page);
    let speed_label =
        |page: &mut Page| page.eval("document.querySelector('#speed').getAttribute('aria-valuetext')");
    let initial = speed_label(&mut page);
    page.eval("document.querySelector('#speed').focus()");
    for _ in 0..4 {
        page.key("ArrowRight");
    }
    let changed = format!("document.querySelector('#speed').getAttribute('aria-valuetext') !== {initial}");
    page.wait_for(&changed);
    assert_eq!(current_step(&mut page), 10, "arrow keys on the slider should not step the run");
    page.key("Home");
    page.wait_for("document.querySelector('#speed').value === document.querySelector('#speed').min");
    let slowest = speed_label(&mut page);
    page.eval("document.activeElement.blur()");
    page.key("]");
    page.wait_for(&format!("document.querySelector('#speed').getAttribute('aria-valuetext') !== {slowest}"));
    page.key("[");
    page.wait_for(&format!("document.querySelector('#speed').getAttribute('aria-valuetext') === {slowest}"));
    page.finish();
}

fn runs_to_next_message_and_decision(lab: &'static Lab) {
    let mut page = open_at(lab, 1, View::DESKTOP);
    run_to(&mut page, lab, "message");
    page.finish();
    // Start again, because a decision may precede the first delivery.
    let mut page = open_at(lab, 1, View::DESKTOP);
    run_to(&mut page, lab, "decision");
    let cursor = current_step(&mut page);
    let run = native_session(&mut page);
    assert!(run.run().index()[cursor as usize - 1].has_decision(), "step {cursor} has no decision");
    let stars = page.eval("document.querySelectorAll('.timeline .symbol.decision').length");
    assert!(stars.as_u64() > Some(0), "the timeline has no star");
    page.finish();
}

/// Runs to the next event of kind `stop` and asserts that the event log highlights it.
fn run_to(page: &mut Page, lab: &Lab, stop: &str) {
    unfold_controls(page);
    open_tab(page, "events");
    let before = current_step(page);
    page.click(&format!("[data-stop={stop}]"));
    // The move is animated, so wait for it to finish.
    page.fast_forward_until(&format!(
        "(({{ step, playing }}) => Number(step) > {before} && playing === 'false')(document.querySelector('.app').dataset)"
    ));
    let cursor = current_step(page);
    wait_for_url(page, &format!(";t{cursor}"), true);
    page.wait_for("document.querySelector('.log li.now button[aria-current=step]')");
    let line = page.eval("document.querySelector('.log li.now .log-text').innerText");
    let run = native_session(page);
    let row = run.rows(cursor, cursor, Lang::En).pop().unwrap();
    assert_eq!(line.as_str().map(str::trim), Some(row.description.as_str()), "{}: run to {stop}", lab.id);
    assert_eq!(app_data(page, "playing"), "false");
}
