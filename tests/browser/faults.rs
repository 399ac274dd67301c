//! Manual fault injection in the diagram: crash, restart, partition, heal, drop and undo. Each fault must
//! appear in the diagram and be reproducible from the URL.

use faultscope_core::NodeId;

use super::lab_page::{
    Point, click_targets, first_server, partition_line, select_message, step_to_clickable_message,
    wait_until_hatched,
};
use crate::prelude::*;

checks![
    SampleLabs(crash_and_restart_are_recorded_in_url),
    Once(undo_restores_diagram_and_url),
    Once(fault_tool_applies_to_next_click),
    SampleLabs(dragged_line_partitions_until_healed),
    Once(line_that_separates_no_nodes_is_refused),
    SampleLabs(in_flight_message_can_be_inspected_and_dropped)
];

/// Selector of the inspector's crash button.
const CRASH_BUTTON: &str = ".inspector .context-actions button.fault[aria-keyshortcuts=C]";
const RESTART_BUTTON: &str = ".inspector .context-actions button:not(.fault)[aria-keyshortcuts=C]";

/// Clicks a node and waits until the inspector shows it.
fn select_node(page: &mut Page, (node, at): (NodeId, Point)) {
    page.click_at(at.0, at.1);
    open_tab(page, "node");
    page.wait_for(&format!(
        "document.querySelector('[data-item={node}]').getAttribute('aria-pressed') === 'true'
            && document.querySelector('.inspector .selection-header b')?.innerText.match(/\\b{node}\\b/)"
    ));
}

fn crash_and_restart_are_recorded_in_url(lab: &'static Lab) {
    let mut page = open_at(lab, 60, View::DESKTOP);
    let initial = diagram_svg(&mut page);
    let server = first_server(&mut page);
    select_node(&mut page, server);
    let node = server.0;
    page.click(CRASH_BUTTON);
    wait_until_hatched(&mut page, node, true);
    wait_for_url(&mut page, &format!("crash.{node}"), true);

    page.key("Escape");
    page.wait_for("!document.querySelector('.diagram-list [aria-pressed=true]')");
    wait_for_url(&mut page, ".node_", false);
    let crashed = diagram_svg(&mut page);
    let at = current_step(&mut page);
    reload(&mut page, lab.id);
    assert_eq!(current_step(&mut page), at);
    assert_eq!(diagram_svg(&mut page), crashed, "the URL should reproduce the diagram");
    assert_eq!(native_session(&mut page).step(), at);

    select_node(&mut page, server);
    page.click(RESTART_BUTTON);
    wait_until_hatched(&mut page, node, false);
    wait_for_url(&mut page, &format!("restart.{node}"), true);
    page.key("c");
    wait_until_hatched(&mut page, node, true);
    unfold_controls(&mut page);
    page.click(".faults [aria-keyshortcuts=U]");
    wait_until_hatched(&mut page, node, false);
    page.key("u");
    wait_until_hatched(&mut page, node, true);
    wait_for_url(&mut page, "restart.", false);
    page.key("Shift+U");
    wait_until_hatched(&mut page, node, false);
    assert_ne!(diagram_svg(&mut page), initial);
    page.finish();
}

fn undo_restores_diagram_and_url() {
    let mut page = open_at(raft(), 60, View::DESKTOP);
    let before = diagram_svg(&mut page);
    let server = first_server(&mut page);
    select_node(&mut page, server);
    page.key("c");
    wait_until_hatched(&mut page, server.0, true);
    page.key("Control+z");
    wait_until_hatched(&mut page, server.0, false);
    wait_for_url(&mut page, "crash.", false);
    page.key("Escape");
    page.wait_for("!document.querySelector('.diagram-list [aria-pressed=true]')");
    assert_eq!(current_step(&mut page), 60);
    assert_eq!(diagram_svg(&mut page), before);
    page.finish();
}

fn fault_tool_applies_to_next_click() {
    let lab = raft();
    let mut page = open_at(lab, 60, View::DESKTOP);
    unfold_controls(&mut page);
    let (node, at) = first_server(&mut page);
    page.click(".faults [data-key=P]");
    page.wait_for("document.querySelector('.diagram').dataset.tool === 'freeze'");
    page.click_at(at.0, at.1);
    wait_for_url(&mut page, &format!("pause.{node}"), true);
    page.wait_for("!document.querySelector('.diagram').dataset.tool");
    page.key("d");
    page.wait_for("document.querySelector('.diagram').dataset.tool === 'drop'");
    page.key("Escape");
    page.wait_for("!document.querySelector('.diagram').dataset.tool");
    page.finish();
}

fn dragged_line_partitions_until_healed(lab: &'static Lab) {
    let mut page = open_at(lab, 60, View::DESKTOP);
    unfold_controls(&mut page);
    let (from, to, left) = partition_line(&mut page);
    page.key("x");
    page.wait_for("document.querySelector('.diagram').dataset.tool === 'cut'");
    page.drag(from, to);
    wait_for_url(&mut page, "cut.", true);
    page.wait_for("!document.querySelector('.diagram').dataset.tool");
    let partitioned = native_session(&mut page);
    let all: Vec<NodeId> = partitioned.world().nodes().map(|node| node.id).collect();
    for &a in &all {
        for &b in &all {
            let expected = left.contains(&a) != left.contains(&b);
            assert_eq!(
                partitioned.world().is_partitioned(a, b),
                expected,
                "link {a} to {b}, left side {left:?}"
            );
        }
    }
    page.click(".faults [aria-keyshortcuts=H]");
    wait_for_url(&mut page, "heal", true);
    page.wait_for("document.querySelector('.faults [aria-keyshortcuts=H]').disabled");
    assert!(native_session(&mut page).world().partitions().is_empty());
    page.finish();
}

fn line_that_separates_no_nodes_is_refused() {
    let mut page = open_at(raft(), 60, View::DESKTOP);
    page.key("x");
    page.wait_for("document.querySelector('.diagram').dataset.tool === 'cut'");
    let corner = page.eval(
        "(() => { const box = document.querySelector('.diagram-canvas').getBoundingClientRect();
            return [box.x, box.y + box.height / 2]; })()",
    );
    let (x, y) = (corner[0].as_f64().unwrap(), corner[1].as_f64().unwrap());
    page.drag((x + 4.0, y - 60.0), (x + 4.0, y + 60.0));
    page.wait_for(
        "document.querySelector('.commentary').textContent.includes('does not separate any nodes')",
    );
    page.finish();
}

fn in_flight_message_can_be_inspected_and_dropped(lab: &'static Lab) {
    let mut page = open_at(lab, 20, View::DESKTOP);
    open_tab(&mut page, "node");
    let (message_id, at) = step_to_clickable_message(&mut page);
    select_message(&mut page, at);
    page.wait_for(&format!(
        "document.querySelector('[data-item=message-{message_id}]').getAttribute('aria-pressed') === 'true'"
    ));
    assert!(
        text_content(&mut page, ".inspector .selection-header span").contains(" → "),
        "sender and receiver missing"
    );
    assert!(!text_content(&mut page, ".inspector .selection-header b").is_empty(), "message name missing");

    page.click(".inspector .context-actions button.fault[aria-keyshortcuts=D]");
    wait_for_url(&mut page, "drop.", true);
    open_tab(&mut page, "events");
    page.wait_for("document.querySelector('.log li.faulty.now')");
    let run = native_session(&mut page);
    let row = run.rows(run.step(), run.step(), Lang::En).pop().unwrap();
    assert_eq!(text_content(&mut page, ".log li.faulty.now .log-text"), row.description);
    assert!(
        !click_targets(&mut page).contains_key(&format!("message-{message_id}")),
        "the message should be gone"
    );

    page.key("u");
    wait_for_url(&mut page, "drop.", false);
    assert!(
        click_targets(&mut page).contains_key(&format!("message-{message_id}")),
        "undo should restore the message"
    );
    page.finish();
}
