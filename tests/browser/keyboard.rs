//! Keyboard-only use: opening a lab, playing a run and acting on a node.

use super::lab_page::{skip_transition, wait_for_focus, wait_until_hatched};
use crate::prelude::*;

checks![
    SampleLabs(lab_is_usable_without_mouse),
    Once(focus_leads_from_task_to_moves_and_from_recap_to_play),
    Once(arrows_move_among_the_drawn_nodes_and_in_their_menu),
    Once(keys_select_and_deselect_nodes),
    Once(nodes_are_two_keys_from_lesson_buttons)
];

/// Upper bound on the Tab presses needed to reach any element.
const MAX_TAB_PRESSES: usize = 150;

/// Presses Tab until the focused element matches `selector`.
fn tab_to(page: &mut Page, selector: &str) {
    for _ in 0..MAX_TAB_PRESSES {
        page.key("Tab");
        if page.eval(&format!("document.activeElement?.matches({selector:?}) ?? false")) == true {
            return;
        }
    }
    panic!("{selector} was not focused after {MAX_TAB_PRESSES} Tab presses")
}

fn lab_is_usable_without_mouse(lab: &'static Lab) {
    let mut page = Page::open("", View::DESKTOP);
    tab_to(&mut page, &format!(".topic-list a[href='#{}']", lab.id));
    page.key("Enter");
    wait_for_lab(&mut page, lab.id);

    page.wait_for("document.querySelector('.app').dataset.playing === 'true'");
    page.key("Space");
    page.wait_for("document.querySelector('.app').dataset.playing === 'false'");

    tab_to(&mut page, "[data-item=n1]");
    let outline = page.eval("getComputedStyle(document.activeElement).outlineStyle");
    assert_ne!(outline, "none", "focus should be visible");
    page.key("Enter");
    page.wait_for("document.querySelector('.sheet.actions')?.contains(document.activeElement)");
    let crash = ".sheet.actions .context-actions button.fault[aria-keyshortcuts=C]";
    tab_to(&mut page, crash);
    page.key("Enter");
    wait_until_hatched(&mut page, "n1".parse().unwrap(), true);
    page.key("Escape");
    page.wait_for("!document.querySelector('.sheet')");
    wait_for_focus(&mut page, "[data-item=n1]");
    page.finish();
}

fn keys_select_and_deselect_nodes() {
    let lab = raft();
    let mut page = Page::open(&format!("#{}", spec_at_step(lab, 40)), View::DESKTOP);
    wait_for_lab(&mut page, lab.id);
    let before = diagram_svg(&mut page);
    page.key("n");
    page.wait_for("document.querySelector('.diagram-list [aria-pressed=true]')?.dataset.item === 'n1'");
    page.key("n");
    page.wait_for("document.querySelector('.diagram-list [aria-pressed=true]')?.dataset.item === 'n2'");
    page.key("b");
    page.wait_for("document.querySelector('.diagram-list [aria-pressed=true]')?.dataset.item === 'n1'");
    page.key("Escape");
    page.wait_for("!document.querySelector('.diagram-list [aria-pressed=true]')");
    assert_eq!(diagram_svg(&mut page), before, "Escape should clear the selection");
    page.finish();
}

fn nodes_are_two_keys_from_lesson_buttons() {
    let lab = raft();
    let mut page = Page::open(&format!("?lesson={}#{}", lab.lessons[0].id, lab.id), View::DESKTOP);
    skip_transition(&mut page);
    page.eval("document.querySelector('.lesson-nav .primary').focus(), true");
    page.key("Tab");
    page.key("Enter");
    wait_for_focus(&mut page, "[data-item=n1]");
    page.finish();
}

fn focus_leads_from_task_to_moves_and_from_recap_to_play() {
    let lesson = Lesson::parse(raft().lessons[0].text).unwrap();
    let link = format!("#{};plesson_{}_{}", lesson.run, lesson.id, lesson.steps.len() - 1);
    let mut page = Page::open(&link, View { reduced_motion: true, ..View::DESKTOP });
    wait_for_lesson_text(&mut page);
    page.click(".lesson-nav .primary");
    wait_for_focus(&mut page, "#task");
    for _ in 0..=page.eval("document.querySelectorAll('#task .term').length").as_u64().unwrap() {
        page.key("Tab");
    }
    wait_for_focus(&mut page, ".move-bar .btn");
    for button in [".lesson-nav .primary", ".lesson-end .open-play"] {
        tab_to(&mut page, button);
        page.key("Enter");
    }
    wait_for_focus(&mut page, ".commentary");
    page.wait_for("document.querySelector('.narrator .narration')");
    for _ in 0..=page.eval("document.querySelectorAll('.commentary .term').length").as_u64().unwrap() {
        page.key("Tab");
    }
    wait_for_focus(&mut page, ".play-panel .direct-controls .btn");
    page.finish();
}

fn arrows_move_among_the_drawn_nodes_and_in_their_menu() {
    let mut page = open_at(raft(), 40, View::DESKTOP);
    tab_to(&mut page, "[data-item=n1]");
    for (key, node) in [("ArrowDown", "n2"), ("ArrowRight", "n3"), ("ArrowUp", "n2")] {
        let before = diagram_svg(&mut page);
        page.key(key);
        wait_for_focus(&mut page, &format!("[data-item={node}]"));
        assert_ne!(diagram_svg(&mut page), before, "the diagram should mark {node}");
    }
    assert_eq!(
        page.eval("document.querySelector('.diagram-list').offsetWidth"),
        1,
        "the list should cover nothing"
    );
    page.key("Enter");
    wait_for_focus(&mut page, ".sheet.actions");
    for (key, item) in [("ArrowDown", 1), ("ArrowDown", 2), ("ArrowUp", 1)] {
        page.key(key);
        wait_for_focus(&mut page, &format!(".sheet.actions li:nth-child({item}) button"));
    }
    assert_eq!(current_step(&mut page), 40);
    page.finish();
}
