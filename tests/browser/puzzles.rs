//! The page of a puzzle and of *Step by step*: its wiring, focus and layout. The controller's tests cover the rules.

use super::axe::{Audit, assert_no_violations};
use super::exports::{CAPTURE_DOWNLOADS_JS, download};
use super::harness::Theme;
use super::lab_page::{click_targets, wait_for_focus};
use super::responsive::obscured;
use crate::prelude::*;

checks![
    Once(puzzle_is_won_by_keyboard_and_copied),
    Once(click_after_a_keyboard_move_reaches_its_button),
    Once(web_build_checks_roles_and_message_fields),
    Once(envelope_opens_on_a_tap),
    Once(every_task_and_hint_is_in_view),
    Once(step_by_step_loads_on_demand_and_takes_taps)
];

const PHONE: View = View { reduced_motion: true, scale: 1, ..View::PHONE };

fn press(page: &mut Page, selector: &str) {
    page.wait_for(&format!("document.querySelector('{selector}')"));
    page.eval(&format!("document.querySelector('{selector}').focus()"));
    page.key("Enter");
}

fn wait_for_move(page: &mut Page, number: usize) {
    page.wait_for(&format!(
        "document.querySelector('.move-lines [aria-current] b')?.textContent === '{number}'"
    ));
}

fn wait_for_title(page: &mut Page, title: &str) {
    page.wait_for(&format!("document.querySelector('#puzzle-title')?.textContent === {}", json!(title)));
}

fn puzzle_is_won_by_keyboard_and_copied() {
    let (puzzles, view) = (raft().puzzles, View { reduced_motion: true, ..View::DESKTOP });
    let index = puzzles.iter().position(|it| it.text.contains("\nrule\n")).unwrap();
    let mut audit = Audit::new(Page::open(&format!("#raft/{}", puzzles[index].id), view), view);
    let (page, mut count) = (&mut audit.page, 0);
    wait_for_focus(page, "#puzzle-title");
    press(page, ".ask-hint");
    while page.eval("!document.querySelector('.puzzle.won')") == true {
        press(page, ".ask-hint");
        press(page, ".legal-moves .lit");
        count += 1;
        wait_for_move(page, count);
        wait_for_focus(page, ":is(.legal-moves button, .won h2)");
    }
    press(page, ".puzzle-copy");
    page.wait_for(&format!("document.querySelector('#puzzle-moves')?.value.split('\\n').length === {count}"));
    page.eval("navigator.clipboard.write = async ([item]) => { window.copied = await item.getType('image/png'); }, true");
    page.click("[data-export=moves]");
    page.wait_for("window.copied?.size > 1000 && document.querySelector('.copy-status').textContent");
    page.eval("delete window.ClipboardItem");
    page.eval(CAPTURE_DOWNLOADS_JS);
    let (_, svg) = download(page, "moves");
    assert!(svg.contains("RequestVote"), "{svg}");
    let link = page.eval("document.querySelector('#puzzle-link').value");
    page.key("Escape");
    audit.check("won");
    let page = &mut audit.page;
    press(page, ".offers .btn");
    page.wait_for("document.querySelector('.real-rule')");
    choose_from_menu(page, ".share");
    page.wait_for(&format!(
        "document.querySelector('#share-puzzle')?.value.endsWith('#raft/{}')",
        puzzles[index].id
    ));
    let replay_link = link.as_str().unwrap().replace("view.waited", "view.replay");
    assert_eq!(page.eval("document.querySelector('#share-link').value"), replay_link);
    page.key("Escape");
    press(page, ".next-puzzle");
    wait_for_title(page, puzzles[index + 1].title.get(Lang::En));
    page.eval(&format!("location.href = {link}"));
    wait_for_move(page, count);
    press(page, ".won [aria-current]");
    ["ArrowUp", "Enter"].into_iter().for_each(|key| page.key(key));
    wait_for_move(page, count - 1);
    assert_no_violations(&audit.finish());
}

fn click_after_a_keyboard_move_reaches_its_button() {
    let view = View { reduced_motion: true, ..View::DESKTOP };
    let mut page = Page::open(&format!("#raft/{}", raft().puzzles[0].id), view);
    press(&mut page, ".legal-moves button");
    wait_for_move(&mut page, 1);
    wait_for_focus(&mut page, ".legal-moves button");
    page.click(".puzzle-buttons .undo");
    page.wait_for("document.querySelector('.puzzle-buttons .undo').ariaDisabled");
    page.finish();
}

/// The solution still wins with each of these lines, so only a check of its names can reject it.
fn web_build_checks_roles_and_message_fields() {
    let source = faultscope_catalogue::lab("commit").unwrap().puzzles[0].text;
    let mut page = Page::open("", View::DESKTOP);
    for (line, error) in [
        ("reach once message Prepare from n2", "this node's role"),
        ("auto drop Yes from n1", "“Yes” is not possible"),
        ("allow drop Prepare and body.colour = 1 0", "unknown field “colour”"),
    ] {
        let puzzle = source.replace("  goal\n", &format!("  goal\n    {line}\n"));
        page.set_hash(&faultscope_lesson::import::link_for_lesson(&puzzle).unwrap());
        page.wait_for(&format!("document.querySelector('main')?.textContent.includes({})", json!(error)));
    }
    page.finish();
}

fn every_task_and_hint_is_in_view() {
    let mut faults = Vec::new();
    for (language, lang) in [(Language::English, Lang::En), (Language::Chinese, Lang::Zh)] {
        let mut page = Page::open("", View { language, ..PHONE });
        for (lab, puzzle) in LABS.iter().flat_map(|lab| lab.puzzles.iter().map(move |it| (lab, it))) {
            page.set_hash(&format!("{}/{}", lab.id, puzzle.id));
            wait_for_title(&mut page, puzzle.title.get(lang));
            let task = obscured(&mut page, ".puzzle-task > *");
            let edge = |of: &str, side: &str| {
                format!("document.querySelector('{of}').getBoundingClientRect().{side}")
            };
            let is_below =
                format!("{} >= {}", edge(".puzzle-task", "top"), edge(".diagram-canvas", "bottom"));
            assert_eq!(page.eval(&is_below), true, "the task of {} covers the position", puzzle.id);
            page.eval("['.close-task', '.ask-hint'].forEach(it => document.querySelector(it).click())");
            page.wait_for("document.querySelector('.puzzle:not(.shows-task) .puzzle-note[tabindex]')");
            let rest =
                obscured(&mut page, ".diagram-canvas, .puzzle-note p, .puzzle-count, .puzzle-buttons .btn");
            if task != json!([]) || rest != json!([]) {
                faults.push(format!("{}/{}: {task} {rest}", lab.id, puzzle.id));
            }
            assert_eq!(page.eval("document.querySelector('.diagram-canvas').clientHeight"), 380);
        }
        page.finish();
    }
    assert!(faults.is_empty(), "{faults:#?}");
}

fn step_by_step_loads_on_demand_and_takes_taps() {
    let view = View { theme: Theme::Dark, language: Language::Chinese, ..PHONE };
    let mut audit = Audit::new(Page::open("#play:commit", view), view);
    let page = &mut audit.page;
    let has_code = |page: &mut Page| page.requests().iter().any(|url| url.contains("/chunks/puzzle-"));
    page.tap(".more-controls .menu-trigger");
    assert!(!has_code(page));
    page.tap(".activity-switch");
    page.tap(".puzzle .tools .btn:not([aria-pressed])");
    wait_for_move(page, 1);
    assert!(has_code(page));
    assert_eq!(obscured(page, ".puzzle-buttons button, .inspect-handle"), json!([]));
    let (_, (x, y)) = click_targets(page).into_iter().find(|(name, _)| name.starts_with("message-")).unwrap();
    page.tap_at(x, y);
    wait_for_move(page, 2);
    page.tap(".inspect-handle");
    page.wait_for("document.querySelector('.stepping .verdicts')");
    page.tap(".inspect-handle");
    page.tap(".puzzle .undo");
    wait_for_move(page, 1);
    audit.check("step by step");
    audit.page.tap(".offers .btn");
    audit.page.wait_for("document.querySelector('.play-panel')");
    assert_no_violations(&audit.finish());
}

fn envelope_opens_on_a_tap() {
    let mut page = Page::open("#raft:basic;r1;s1;servers=3;clients=0;manual;t3", PHONE);
    page.wait_for("document.querySelector('.legal-moves button')");
    for prefix in ["hotspot:n1: election"; 6].into_iter().chain(["hotspot:Open the envelope", "message-1"]) {
        let (_, (x, y)) =
            click_targets(&mut page).into_iter().find(|(name, _)| name.starts_with(prefix)).unwrap();
        page.tap_at(x, y);
    }
    wait_for_move(&mut page, 7);
    page.wait_for("document.querySelector('.move-lines [aria-current]').textContent.includes('term 1')");
    page.finish();
}
