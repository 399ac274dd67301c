//! Diagram interaction: popover placement, partitions by swiping and dragging, and rendering a thousand nodes.

use super::lab_page::{
    Point, click_targets, final_hash, first_server, node_positions, partition_line, select_message,
    step_to_clickable_message,
};
use super::onboarding::FIRST_VISIT_JS;
use crate::prelude::*;

checks![
    EveryLab(popover_does_not_cover_selection),
    Once(popover_follows_moving_message),
    SampleLabs(swipe_creates_partition),
    Once(dragged_node_is_isolated_and_returns_to_its_place),
    Once(only_a_sideways_swipe_partitions_without_a_tool),
    Once(menu_offers_a_timeout_and_unfolds_the_rest),
    Once(animates_1000_nodes_and_2000_messages)
];

fn distance(one: Point, other: Point) -> f64 {
    (one.0 - other.0).hypot(one.1 - other.1)
}

/// Returns the bounds of the popover and the canvas, each as `[left, top, right, bottom]`.
fn popover_and_canvas_bounds(page: &mut Page) -> [[f64; 4]; 2] {
    page.wait_for("getComputedStyle(document.querySelector('.popover')).opacity === '1'");
    page.settle();
    let bounds = page.eval(
        "['.popover', '.diagram-canvas'].map(it => document.querySelector(it).getBoundingClientRect())
            .map(it => [it.left, it.top, it.right, it.bottom])",
    );
    serde_json::from_value(bounds).unwrap()
}

fn distance_to_rect([left, top, right, bottom]: [f64; 4], at: Point) -> f64 {
    distance((at.0.clamp(left, right), at.1.clamp(top, bottom)), at)
}

fn popover_does_not_cover_selection(lab: &'static Lab) {
    for view in [View::DESKTOP, View { width: 1000, height: 800, ..View::DESKTOP }] {
        let mut page = open_at(lab, 20, view);
        for (node, at) in node_positions(&mut page) {
            page.key("Escape");
            page.wait_for("!document.querySelector('.popover')");
            // A plain click on Raft's client sends a write.
            page.right_click_at(at.0, at.1);
            let [popover, canvas] = popover_and_canvas_bounds(&mut page);
            assert!(
                distance_to_rect(popover, at) > 30.0,
                "{} {}: the popover covers {node}",
                lab.id,
                view.width
            );
            let is_inside = popover[0] >= canvas[0]
                && popover[1] >= canvas[1]
                && popover[2] <= canvas[2]
                && popover[3] <= canvas[3];
            assert!(is_inside, "{} {}: {popover:?} extends beyond {canvas:?}", lab.id, view.width);
        }
        page.key("Escape");
        let (number, at) = step_to_clickable_message(&mut page);
        select_message(&mut page, at);
        let [popover, _] = popover_and_canvas_bounds(&mut page);
        assert!(
            distance_to_rect(popover, at) > 12.0,
            "{} {}: the popover covers message {number}",
            lab.id,
            view.width
        );
        page.click(".popover .context-action[aria-keyshortcuts=D]");
        wait_for_url(&mut page, "drop.", true);
        page.wait_for("!document.querySelector('.popover')");
        page.finish();
    }
}

fn popover_follows_moving_message() {
    let mut page = open_at(raft(), 20, View::DESKTOP);
    let (number, at) = step_to_clickable_message(&mut page);
    page.click_at(at.0, at.1);
    let [before, _] = popover_and_canvas_bounds(&mut page);
    page.key("Space");
    page.wait_for("document.querySelector('.app').dataset.playing === 'true'");
    page.fast_forward_until(&format!(
        "!document.querySelector('.popover') || Math.hypot(
            document.querySelector('.popover').getBoundingClientRect().left - {},
            document.querySelector('.popover').getBoundingClientRect().top - {}) > 8",
        before[0], before[1]
    ));
    page.key("Space");
    if let Some(&now) = click_targets(&mut page).get(&format!("message-{number}")) {
        let [popover, _] = popover_and_canvas_bounds(&mut page);
        assert!(distance_to_rect(popover, now) > 12.0, "{popover:?} covers {now:?}");
    }
    page.finish();
}

fn swipe_creates_partition(lab: &'static Lab) {
    let mut page = open_at(lab, 60, View::PHONE);
    unfold_controls(&mut page);
    let (from, to, _) = partition_line(&mut page);
    page.tap(".faults [data-key=X]");
    page.wait_for("document.querySelector('.tool-hint')?.checkVisibility()");
    page.wait_for("document.querySelector('.diagram').dataset.tool === 'cut'");
    page.swipe(from, to);
    wait_for_url(&mut page, "cut.", true);
    page.finish();
}

/// Opens Raft in *Play*, paused.
fn open_play(view: View) -> Page {
    // The unchanged opening scenario belongs to *Lessons*.
    let mut page =
        Page::open_with_script(&format!("#{};loss_ppm=1;t300", raft().opening), view, FIRST_VISIT_JS);
    page.wait_for("document.querySelector('.narrator .narration')");
    page.settle();
    page
}

fn dragged_node_is_isolated_and_returns_to_its_place() {
    for view in [View::DESKTOP, View::PHONE] {
        let mut page = open_play(view);
        let (node, from) = first_server(&mut page);
        let to = (from.0 + 20.0, from.1 + 90.0);
        if view.width == View::PHONE.width {
            page.swipe(from, to);
        } else {
            page.drag(from, to);
        }
        page.wait_for(&format!(
            "document.querySelector('.narrator').textContent.startsWith('You cut off {node}.')"
        ));
        assert!(distance(first_server(&mut page).1, from) < 1.0);
        page.finish();
    }
}

fn only_a_sideways_swipe_partitions_without_a_tool() {
    let mut page = open_play(View::PHONE);
    let heights = Vec::from_iter(node_positions(&mut page).into_iter().map(|(_, at)| at.1));
    let (top, bottom) =
        heights.iter().fold((f64::MAX, 0.0_f64), |(top, bottom), y| (top.min(*y), bottom.max(*y)));
    let middle = top.midpoint(bottom);
    page.swipe((4.0, middle + 60.0), (60.0, middle - 60.0));
    assert!(!final_hash(&mut page).contains("cut."), "a steep swipe should be left to scrolling");
    page.swipe((4.0, middle), (300.0, middle + 4.0));
    wait_for_url(&mut page, "cut.", true);
    page.finish();
}

fn menu_offers_a_timeout_and_unfolds_the_rest() {
    const SHOWN_JS: &str = "[...document.querySelectorAll('button.context-action')].filter(it => it.checkVisibility()).map(it => it.textContent).join()";
    for view in [View::DESKTOP, View::PHONE] {
        let mut page = open_play(view);
        let (_, at) = first_server(&mut page);
        page.click_at(at.0, at.1);
        page.wait_for(&format!("{SHOWN_JS}.includes('Fire ') && !{SHOWN_JS}.includes('Clock')"));
        page.click(".more-actions summary");
        page.wait_for(&format!("{SHOWN_JS}.includes('Clock')"));
        page.finish();
    }
}

/// Prints the frame times of the largest diagram. They depend on the machine, so they are not asserted.
fn animates_1000_nodes_and_2000_messages() {
    let mut page = Page::open("#bench:diagram", View::WITH_PIXELS);
    page.fast_forward_until("document.querySelector('.bench output')?.textContent.includes('median')");
    let read_report = |page: &mut Page| page.eval("document.querySelector('.bench output').textContent");
    let first = read_report(&mut page).as_str().unwrap().to_owned();
    let number =
        |index: usize| first.split(' ').nth(index).and_then(|text| text.parse::<u32>().ok()).unwrap();
    assert_eq!(number(1), 1_000, "{first}");
    assert!(number(3) >= 1_900, "{first}");
    page.eval(
        "(() => { const request = requestAnimationFrame;
            window.frameCount = 0;
            window.requestAnimationFrame = callback => request(time => { callback(time); frameCount++; }); })()",
    );
    page.fast_forward_until(&format!("document.querySelector('.bench output').textContent !== {first:?}"));
    let frames = page.eval("frameCount").as_u64().unwrap();
    assert!(frames > 20, "only {frames} frames were rendered");
    println!("{}", read_report(&mut page).as_str().unwrap());
    let image = page.eval(
        "(() => { const canvas = document.querySelector('canvas');
            const data = canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height).data;
            return data.filter((value, index) => index % 4 === 3 && value > 0).length / (canvas.width * canvas.height); })()",
    );
    let painted_fraction = image.as_f64().unwrap();
    assert!((0.05..0.95).contains(&painted_fraction), "{painted_fraction} of the diagram is painted");
    page.finish();
}
