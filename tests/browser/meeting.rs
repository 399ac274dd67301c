//! The first meeting: a lab begins with its problem, a picture and one button; the instrument is one touch away and stays.
//! Before a class, a remote control goes through a story.

use faultscope_labs::{LABS, Lang};

use super::harness::{Language, Page, View};
use super::reader::{node_places, wait_until_told, words};

/// Whoever has never been here.
pub(crate) const NEW: &str =
    "try { localStorage.removeItem('faultscope.whole') } catch { /* No storage. */ }";

/// Buttons and links that are to be seen.
const CONTROLS: &str = "[...document.querySelectorAll('main button, main a, main input, main select')]
    .filter(it => it.checkVisibility() && !it.closest('.stage-list')).length";

/// The one button needs no scrolling.
const BUTTON_IN_VIEW: &str =
    "document.querySelector('.begin .pri').getBoundingClientRect().bottom <= innerHeight";

#[test]
fn a_lab_begins_with_a_problem_and_one_button() {
    for (place, lab) in LABS.iter().enumerate() {
        let phone = View { width: 360, height: 640, ..View::PHONE };
        let view = [View::DESKTOP, phone][place % 2];
        for (language, lang) in Language::ALL.into_iter().zip(Lang::ALL) {
            let mut page = Page::open_where(&format!("#{}", lab.id), View { language, ..view }, NEW);
            page.wait_for("document.querySelector('.begin')?.checkVisibility()");
            page.settle();
            assert_eq!(words(&mut page, ".begin .say"), lab.problem.get(lang));
            let controls = page.eval(CONTROLS).as_u64().unwrap();
            assert!(controls <= 3, "{} {lang:?}: {controls} controls", lab.id);
            for (width, height) in [(844, 390), (360, 640), (view.width, view.height)] {
                page.set_view(View { width, height, language, ..view });
                page.settle();
                page.wait_for(BUTTON_IN_VIEW);
            }
            page.click(".begin .pri");
            page.wait_for("document.querySelector('.tale .steps')?.checkVisibility()");
            assert_eq!(page.eval("document.querySelector('.side')?.checkVisibility() ?? false"), false);
            page.finish();
        }
    }
}

#[test]
fn the_whole_instrument_stays_once_it_was_chosen() {
    let mut page = Page::open_where(&format!("#{}", LABS[0].id), View::DESKTOP, NEW);
    page.wait_for("document.querySelector('.show-all')");
    page.click(".show-all");
    page.wait_for("document.querySelector('.side')?.checkVisibility() && document.querySelector('.faults').checkVisibility()");
    assert_eq!(page.eval("localStorage.getItem('faultscope.whole')"), "yes");
    page.finish();
}

#[test]
fn a_remote_control_goes_through_a_story_on_the_large_screen() {
    let view = View { width: 1280, height: 720, ..View::DESKTOP };
    let mut page = Page::open(&format!("#{}", LABS[0].id), view);
    page.click(".stories [data-story]");
    page.wait_for("document.querySelector('.tale .steps')");
    page.key("w");
    page.wait_for(
        "document.querySelector('main.large') && !document.querySelector('.top').checkVisibility()",
    );
    page.wait_for("document.querySelector('.say')");
    let share = page.eval("(() => { const box = document.querySelector('.stage-canvas').getBoundingClientRect(); return box.width * box.height / innerWidth / innerHeight })()");
    assert!(share.as_f64().unwrap() > 0.45, "{share}");
    let size = page.eval("parseFloat(getComputedStyle(document.querySelector('.say')).fontSize)");
    assert!(size.as_f64().unwrap() >= 24.0, "{size} px");
    page.key("PageDown");
    page.wait_for("document.querySelectorAll('.tale .dots .d').length === 1");
    wait_until_told(&mut page);
    // The answer comes first, wherever the focus is.
    page.eval("document.querySelector('.timeline').focus()");
    page.key("PageDown");
    page.wait_for(
        "document.querySelector('.because') && document.querySelectorAll('.tale .dots .d').length === 1",
    );
    page.key("PageUp");
    page.wait_for("document.querySelectorAll('.tale .dots .d').length === 0");
    // While the run is on its way, a key only stops it.
    wait_until_told(&mut page);
    page.key("Escape");
    page.wait_for("!document.querySelector('main.large')");
    page.finish();
}

#[test]
fn the_first_question_shows_all_its_answers_on_the_smallest_phone() {
    let view = View { width: 360, height: 640, reduced_motion: true, ..View::PHONE };
    let mut page = Page::open_where(&format!("#{}", LABS[0].id), view, NEW);
    page.tap(".begin .pri");
    wait_until_told(&mut page);
    page.tap(".steps .pri");
    page.wait_for("document.querySelector('.opt')");
    let hidden = "[...document.querySelectorAll('.opt span')].filter(answer =>
        answer.getBoundingClientRect().bottom > document.querySelector('.steps').getBoundingClientRect().top).length";
    assert_eq!(page.eval(hidden), 0);
    page.finish();
}

/// From the link of a lesson to its end, by what the page says and shows.
#[test]
fn a_newcomer_is_led_through_a_goal_on_a_phone() {
    let view = View { width: 360, height: 640, ..View::PHONE };
    let mut page = Page::open_where("#raft:basic;r1;s1;clients=1;pstory_first-election_5", view, NEW);
    page.wait_for("document.querySelector('main.first .how')?.textContent.includes('freeze')");
    let freeze_or_wake = |page: &mut Page| {
        page.settle();
        let (_, (x, y)) = node_places(page).into_iter().find(|(node, _)| node.to_string() == "n1").unwrap();
        page.tap_at(x, y);
        page.tap(".sheet.actions .deeds [aria-keyshortcuts=P]");
        page.wait_for("!document.querySelector('.sheet')");
    };
    freeze_or_wake(&mut page);
    page.wait_for("document.querySelector('.judged').textContent.includes('▶')");
    page.tap(".dock .play");
    page.wait_for("document.querySelector('.app').dataset.nowUs > 620000");
    page.tap(".dock .play");
    freeze_or_wake(&mut page);
    page.tap(".dock .play");
    page.wait_for("document.querySelector('.judged.ok')");
    page.tap(".steps .pri");
    page.wait_for(
        "['.ending', '.faults', '.dock'].every(it => document.querySelector(it)?.checkVisibility())",
    );
    page.finish();
}
