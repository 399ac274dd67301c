//! Diagram interaction: moving nodes by mouse, touch and keyboard, popover placement, partitioning by touch,
//! and rendering a thousand nodes.

use faultscope_core::NodeId;

use super::lab_page::{
    Point, click_targets, final_hash, first_server, horizontal_overflow, node_positions, partition_line,
    select_message, step_to_clickable_message,
};
use crate::prelude::*;

checks![
    SampleLabs(mouse_drag_moves_node_and_survives_reload),
    SampleLabs(touch_drag_moves_node_but_tap_does_not),
    Once(keys_move_and_reset_node),
    EveryLab(popover_does_not_cover_selection),
    Once(popover_follows_moving_message),
    SampleLabs(swipe_creates_partition),
    Once(animates_1000_nodes_and_2000_messages)
];

fn node_position(page: &mut Page, node: NodeId) -> Point {
    node_positions(page).into_iter().find(|(other, _)| *other == node).unwrap().1
}

fn distance(one: Point, other: Point) -> f64 {
    (one.0 - other.0).hypot(one.1 - other.1)
}

fn mouse_drag_moves_node_and_survives_reload(lab: &'static Lab) {
    let mut page = open_at(lab, 60, View::DESKTOP);
    let before = diagram_svg(&mut page);
    let (node, from) = first_server(&mut page);
    // Drag towards the centre, which is free of nodes.
    let to = (from.0 + 60.0, from.1 + 40.0);
    page.drag(from, to);
    wait_for_url(&mut page, &format!("l{node}."), true);
    let position = node_position(&mut page, node);
    assert!(distance(position, from) > 30.0, "{node} did not move from {from:?}");
    assert!(distance(position, to) < 90.0, "{node} went to {position:?}, not {to:?}");

    let dragged = diagram_svg(&mut page);
    reload(&mut page, lab.id);
    assert_eq!(diagram_svg(&mut page), dragged, "the URL should reproduce the diagram");

    page.drag(position, (position.0 + 50.0, position.1));
    page.wait_for("!document.querySelector('.faults [data-key=U]').disabled");
    page.key("Control+z");
    page.wait_for("document.querySelector('.faults [data-key=U]').disabled");
    assert_eq!(diagram_svg(&mut page), dragged, "one undo should revert one drag");
    page.key("Shift+L");
    wait_for_url(&mut page, &format!("l{node}."), false);
    assert_eq!(diagram_svg(&mut page), before, "the layout should be reset");
    page.finish();
}

fn touch_drag_moves_node_but_tap_does_not(lab: &'static Lab) {
    let mut page = open_at(lab, 60, View::PHONE);
    let (node, from) = first_server(&mut page);
    page.tap_at(from.0, from.1);
    page.wait_for(&format!(
        "document.querySelector('[data-item={node}]').getAttribute('aria-pressed') === 'true'"
    ));
    assert!(!final_hash(&mut page).contains(";l"), "a tap should not move a node");
    let corner = page.eval(
        "(() => { const { left, top } = document.querySelector('.diagram-canvas').getBoundingClientRect();
            return [left + 44, top + 44]; })()",
    );
    page.swipe(from, (corner[0].as_f64().unwrap(), corner[1].as_f64().unwrap()));
    wait_for_url(&mut page, &format!("l{node}."), true);
    // A phone has little free space, so the node may be drawn elsewhere. The link holds the requested position.
    let requested = native_session(&mut page).node_positions().to_vec();
    assert!(matches!(requested[..], [(moved, 90..=135, 90..=160)] if moved == node), "{requested:?}");
    assert_eq!(page.eval("scrollY"), 0, "a drag should not scroll");
    assert!(horizontal_overflow(&mut page) <= 0);
    page.finish();
}

fn keys_move_and_reset_node() {
    let mut page = open_at(raft(), 60, View::DESKTOP);
    page.key("Shift+ArrowRight");
    assert!(!final_hash(&mut page).contains(";l"), "nothing should move without a selection");
    page.key("n");
    page.wait_for("document.querySelector('.diagram-list [aria-pressed=true]')");
    let name = page.eval("document.querySelector('.diagram-list [aria-pressed=true]').dataset.item");
    let node: NodeId = name.as_str().unwrap().parse().unwrap();
    let from = node_position(&mut page, node);
    // Stay clear of other nodes' data, which a node never covers.
    page.key("Shift+ArrowDown");
    page.key("Shift+ArrowRight");
    wait_for_url(&mut page, &format!("l{node}."), true);
    let moved = node_position(&mut page, node);
    assert!(
        (moved.0 - from.0 - 16.0).abs() < 2.0 && (moved.1 - from.1 - 16.0).abs() < 3.0,
        "{from:?}, {moved:?}"
    );
    page.key("u");
    wait_for_url(&mut page, &format!("l{node}."), false);
    assert!(distance(node_position(&mut page, node), from) < 1.0, "one undo should revert all key moves");
    page.key("Shift+U");
    wait_for_url(&mut page, &format!("l{node}."), true);
    page.key("l");
    wait_for_url(&mut page, &format!("l{node}."), false);
    page.finish();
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
            page.click_at(at.0, at.1);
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
    let (from, to, _) = partition_line(&mut page);
    page.tap(".faults [data-key=X]");
    page.wait_for("document.querySelector('.tool-hint')?.checkVisibility()");
    page.wait_for("document.querySelector('.diagram').dataset.tool === 'cut'");
    page.swipe(from, to);
    wait_for_url(&mut page, "cut.", true);
    page.finish();
}

/// Prints the frame times of the largest diagram. They depend on the machine, so they are not asserted.
fn animates_1000_nodes_and_2000_messages() {
    let mut page = Page::open("#bench:diagram", View::DESKTOP);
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
