//! The phone layout: tabs, touch input, the action sheet and horizontal overflow.

use super::lab_page::{first_server, horizontal_overflow, wait_until_hatched};
use crate::prelude::*;

checks![
    EveryLab(every_tab_opens_its_panel_and_fits),
    Once(touch_steps_plays_and_scrubs),
    EveryLab(tapping_node_opens_its_actions),
    Once(every_sheet_fits_a_phone),
    Once(command_form_lists_only_eligible_nodes)
];

fn every_tab_opens_its_panel_and_fits(lab: &'static Lab) {
    let mut page = open_at(lab, 60, View::PHONE);
    let tabs = page.eval("[...document.querySelectorAll('.tabs [role=tab]')].map(tab => tab.id)");
    let tabs: Vec<String> = serde_json::from_value(tabs).unwrap();
    assert!(tabs.len() > 3, "{tabs:?}");
    for tab in &tabs {
        page.tap(&format!("#{tab}"));
        page.wait_for(&format!("document.querySelector('#{tab}').getAttribute('aria-selected') === 'true'"));
        page.wait_for(&format!(
            "document.querySelector('#panel').getAttribute('aria-labelledby') === '{tab}'"
        ));
        assert!(!text_content(&mut page, "#panel").is_empty(), "{tab} is empty");
        assert!(horizontal_overflow(&mut page) <= 0, "{tab} is wider than the phone");
    }
    page.finish();
}

fn touch_steps_plays_and_scrubs() {
    let lab = raft();
    let mut page = open_at(lab, 60, View::PHONE);
    page.tap(".playback .forward");
    wait_for_step(&mut page, 61);
    page.tap(".playback .back");
    wait_for_step(&mut page, 60);
    page.tap(".playback .play");
    page.fast_forward_until("Number(document.querySelector('.app').dataset.step) > 60");
    page.tap(".playback .play");
    page.wait_for("document.querySelector('.app').dataset.playing === 'false'");

    let before = now_us(&mut page);
    let timeline = page.eval(
        "(() => { const box = document.querySelector('.timeline').getBoundingClientRect();
            return [box.x + box.width * 0.1, box.x + box.width * 0.6, box.y + box.height / 2]; })()",
    );
    let at = |index: usize| timeline[index].as_f64().unwrap();
    page.swipe((at(0), at(2)), (at(1), at(2)));
    page.fast_forward_until(&format!("Number(document.querySelector('.app').dataset.nowUs) > {before}"));
    page.finish();
}

fn tapping_node_opens_its_actions(lab: &'static Lab) {
    let mut page = open_at(lab, 60, View::PHONE);
    let (node, at) = first_server(&mut page);
    let at = beside_hotspots(&mut page, at);
    open_actions(&mut page, node, at);
    assert!(horizontal_overflow(&mut page) <= 0, "the actions are wider than the phone");
    let title = text_content(&mut page, ".sheet.actions h2");
    let name = faultscope_catalogue::open(&spec_at_step(lab, 60)).unwrap().node_name(node, Lang::En);
    assert!(title.contains(&name), "{title} should contain {name}");
    page.tap(".sheet.actions .context-actions button.fault[aria-keyshortcuts=C]");
    wait_until_hatched(&mut page, node, true);
    wait_for_url(&mut page, &format!("crash.{node}"), true);
    page.tap(".sheet.actions .close");
    page.wait_for("!document.querySelector('.sheet')");
    assert_eq!(app_data(&mut page, "playing"), "false");
    page.finish();
}

/// Returns a node's centre, or a point just beside it if a control within the node is in a finger's reach there.
fn beside_hotspots(page: &mut Page, (x, y): (f64, f64)) -> (f64, f64) {
    let free_x = page.eval(&format!(
        "[{x}, {x} + 8, {x} - 8].find(clientX => {{
            const canvas = document.querySelector('.diagram-canvas');
            canvas.dispatchEvent(new PointerEvent('pointermove', {{ clientX, clientY: {y}, isPrimary: true, pointerType: 'touch' }}));
            return canvas.dataset.over === 'node';
        }})"
    ));
    (free_x.as_f64().expect("the node should be free near its centre"), y)
}

/// Taps a node and asserts that its action sheet opens without covering it.
fn open_actions(page: &mut Page, node: faultscope_core::NodeId, at: (f64, f64)) {
    page.tap_at(at.0, at.1);
    page.wait_for(&format!(
        "document.querySelector('[data-item={node}]').getAttribute('aria-pressed') === 'true'"
    ));
    page.wait_for("document.querySelector('.sheet.actions')");
    page.settle();
    let top = page.eval("document.querySelector('.sheet.actions').getBoundingClientRect().top");
    assert!(top.as_f64().unwrap() > at.1 + 20.0, "{node} is covered by its action sheet");
}

fn every_sheet_fits_a_phone() {
    let lab = raft();
    let mut page = open_at(lab, 60, View::PHONE);
    let at = current_step(&mut page);
    for (buttons, sheet) in [
        (&[".inspect-handle", ".more-controls .menu-trigger", ".variant-chip"][..], ".variants-sheet"),
        (&[".toolbar-menu .menu-trigger", ".share"][..], ".sheet"),
        (&[".toolbar-menu .menu-trigger", ".settings-btn"][..], ".sheet.settings"),
        (&[".toolbar-menu .menu-trigger", ".toolbar-menu .list [aria-keyshortcuts='?']"][..], ".sheet"),
    ] {
        for button in buttons {
            page.tap(button);
        }
        page.wait_for(&format!("document.querySelector({sheet:?})"));
        assert!(
            horizontal_overflow(&mut page) <= 0,
            "{sheet}, opened by {buttons:?}, is wider than the phone"
        );
        page.tap(".sheet .close");
        page.wait_for("!document.querySelector('.sheet')");
    }
    assert_eq!(current_step(&mut page), at);
    page.finish();
}

/// Paxos has a command that can be sent either to a client or directly to a proposer.
fn command_form_lists_only_eligible_nodes() {
    let mut page = Page::open("#paxos:single", View::PHONE);
    open_tab(&mut page, "node");
    page.wait_for("document.querySelector('.commands > select')?.checkVisibility()");
    let recipients_js =
        "[...document.querySelectorAll('.command .at :is(option, b)')].map(it => it.textContent).join()";
    page.wait_for(&format!("/^(Client c\\d,?)+$/.test({recipients_js})"));
    page.eval("document.querySelector('.commands > select').focus()");
    page.eval(
        "document.activeElement.selectedIndex = 1, document.activeElement.dispatchEvent(new Event('change'))",
    );
    page.wait_for(&format!("/^(Proposer n\\d,?)+$/.test({recipients_js})"));
    page.finish();
}
