//! The simplified view for first-time visitors, switching to the full interface, and presenting a lesson with
//! a remote control.

use super::lab_page::{lab_index, node_positions};
use crate::prelude::*;

checks![
    EveryLab(first_visit_shows_problem_and_start_button),
    Once(view_choice_is_persisted_and_reversible),
    Once(page_keys_drive_lesson_in_presentation_mode),
    Once(first_question_fits_smallest_phone),
    Once(first_time_visitor_completes_goal_on_phone, MainPath)
];

/// A script that makes the user a first-time visitor.
pub(crate) const FIRST_VISIT_JS: &str =
    "try { localStorage.removeItem('faultscope.whole') } catch { /* No storage. */ }";

/// An expression that lists the lessons that are visible without opening *More*.
const VISIBLE_LESSONS_JS: &str = "[...document.querySelectorAll('.lesson-list [data-lesson]')]
    .filter(it => it.checkVisibility()).map(it => it.dataset.lesson)";

/// An expression that is true if the start button is visible without scrolling.
const START_BUTTON_VISIBLE_JS: &str =
    "document.querySelector('.intro .primary').getBoundingClientRect().bottom <= innerHeight";

fn first_visit_shows_problem_and_start_button(lab: &'static Lab) {
    let phone = View { width: 360, height: 640, ..View::PHONE };
    let view = [View::DESKTOP, phone][lab_index(lab) % 2];
    for (language, lang) in Language::ALL.into_iter().zip(Lang::ALL) {
        let mut page =
            Page::open_with_script(&format!("#{}", lab.id), View { language, ..view }, FIRST_VISIT_JS);
        page.wait_for("document.querySelector('.intro')?.checkVisibility()");
        page.settle();
        assert_eq!(text_content(&mut page, ".intro .narration"), lab.problem.get(lang));
        let core: Vec<_> =
            lab.lessons.iter().filter(|lesson| lesson.is_core).map(|lesson| lesson.id).collect();
        assert_eq!(page.eval(VISIBLE_LESSONS_JS), json!(core), "{} {lang:?}", lab.id);
        page.wait_for(
            "['.direct-controls', '.play'].every(it => document.querySelector(it).checkVisibility())",
        );
        for (width, height) in [(844, 390), (360, 640), (view.width, view.height)] {
            page.set_view(View { width, height, language, ..view });
            page.settle();
            page.wait_for(START_BUTTON_VISIBLE_JS);
        }
        page.click(".intro .primary");
        page.wait_for("document.querySelector('.lesson .lesson-nav')?.checkVisibility()");
        assert_eq!(page.eval("document.querySelector('.sidebar')?.checkVisibility() ?? false"), false);
        page.finish();
    }
}

fn view_choice_is_persisted_and_reversible() {
    let mut page = Page::open_with_script(&format!("#{}", LABS[0].id), View::DESKTOP, FIRST_VISIT_JS);
    page.wait_for("document.querySelector('.toolbar > .view-switch [data-view=inspect]')");
    page.click(".toolbar > .view-switch [data-view=inspect]");
    page.wait_for("document.querySelector('.sidebar')?.checkVisibility() && document.querySelector('.faults').checkVisibility()");
    assert_eq!(page.eval("localStorage.getItem('faultscope.whole')"), "yes");
    page.click(".toolbar > .view-switch [data-view=play]");
    page.wait_for("!document.querySelector('.sidebar, .lesson-pane')");
    for selector in [".status-line", ".faults", ".playback"] {
        page.wait_for(&format!("document.querySelector('{selector}').checkVisibility()"));
    }
    page.click(".toolbar > .view-switch [data-view=learn]");
    page.wait_for("document.querySelector('.intro')?.checkVisibility()");
    assert_eq!(page.eval("localStorage.getItem('faultscope.whole')"), "no");
    page.finish();
}

fn page_keys_drive_lesson_in_presentation_mode() {
    let view = View { width: 1280, height: 720, ..View::DESKTOP };
    let mut page = Page::open(&format!("#{}", LABS[0].id), view);
    page.click(".lesson-list [data-lesson]");
    page.wait_for("document.querySelector('.lesson .lesson-nav')");
    page.key("w");
    page.wait_for(
        "document.querySelector('main.view-presentation') && !document.querySelector('.top-bar').checkVisibility()",
    );
    wait_for_lesson_text(&mut page);
    let area_fraction = page.eval("(() => { const box = document.querySelector('.diagram-canvas').getBoundingClientRect(); return box.width * box.height / innerWidth / innerHeight })()");
    assert!(area_fraction.as_f64().unwrap() > 0.45, "{area_fraction}");
    let size = page.eval("parseFloat(getComputedStyle(document.querySelector('.narration')).fontSize)");
    assert!(size.as_f64().unwrap() >= 24.0, "{size} px");
    page.key("PageDown");
    page.wait_for("document.querySelectorAll('.lesson .step-dots .visited').length === 1");
    wait_for_lesson_text(&mut page);
    // Page Down reveals the answer before advancing, regardless of focus.
    page.eval("document.querySelector('.timeline').focus()");
    page.key("PageDown");
    page.wait_for(
        "document.querySelector('.explanation') && document.querySelectorAll('.lesson .step-dots .visited').length === 1",
    );
    page.key("PageUp");
    page.wait_for("document.querySelectorAll('.lesson .step-dots .visited').length === 0");
    // During a transition, a key press would only end the transition.
    wait_for_lesson_text(&mut page);
    page.key("Escape");
    page.wait_for("!document.querySelector('main.view-presentation')");
    page.finish();
}

fn first_question_fits_smallest_phone() {
    let view = View { width: 360, height: 640, reduced_motion: true, ..View::PHONE };
    let mut page = Page::open_with_script(&format!("#{}", LABS[0].id), view, FIRST_VISIT_JS);
    page.tap(".intro .primary");
    wait_for_lesson_text(&mut page);
    page.tap(".lesson-nav .primary");
    page.wait_for("document.querySelector('.option')");
    let hidden = "[...document.querySelectorAll('.option span')].filter(answer =>
        answer.getBoundingClientRect().bottom > document.querySelector('.lesson-nav').getBoundingClientRect().top).length";
    assert_eq!(page.eval(hidden), 0);
    page.finish();
}

/// Follows the on-screen hints from a lesson's link to its end.
fn first_time_visitor_completes_goal_on_phone() {
    let view = View { width: 360, height: 640, ..View::PHONE };
    let mut page = Page::open_with_script(
        "#raft:basic;r1;s1;clients=1;commands=0;pstory_first-election_5",
        view,
        FIRST_VISIT_JS,
    );
    page.wait_for("document.querySelector('main.view-learn .move-bar')?.textContent.includes('Freeze')");
    let toggle_pause = |page: &mut Page| {
        page.settle();
        let (_, (x, y)) =
            node_positions(page).into_iter().find(|(node, _)| node.to_string() == "n1").unwrap();
        page.tap_at(x, y);
        page.tap(".sheet.actions .context-actions [aria-keyshortcuts=P]");
        page.wait_for("!document.querySelector('.sheet')");
    };
    toggle_pause(&mut page);
    page.wait_for("document.querySelector('.app').dataset.playing === 'true'");
    page.fast_forward_until("document.querySelector('.goal-status.pending')");
    toggle_pause(&mut page);
    page.fast_forward_until("document.querySelector('.goal-status.ok')");
    page.tap(".lesson-nav .primary");
    page.wait_for(
        "['.lesson-end', '.faults', '.playback-bar'].every(it => document.querySelector(it)?.checkVisibility())",
    );
    page.tap(".lesson-end .btn:not(.primary)");
    page.wait_for("document.querySelector('.lesson-list [data-lesson=first-election] .pass')");
    page.finish();
}
