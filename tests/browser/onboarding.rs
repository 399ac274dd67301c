//! *Learn* and *Play* as a first-time visitor sees them, the *Inspect* drawer, and presenting a
//! lesson with a remote control.

use super::lab_page::{lab_index, leave_step, node_positions, skip_transition, wait_for_focus};
use crate::prelude::*;

checks![
    EveryLab(first_visit_shows_problem_and_start_button),
    Once(learn_shows_at_most_five_controls),
    Once(question_takes_the_focus_and_keeps_its_answer),
    Once(tabs_stay_in_place),
    Once(play_leaves_the_tools_to_inspect),
    Once(only_quick_presses_form_a_burst),
    Once(disabled_rule_can_be_enabled_without_its_switch),
    Once(note_on_omitted_moves_is_in_view_on_a_phone),
    Once(drawer_is_persisted_and_reversible),
    Once(page_keys_drive_lesson_in_presentation_mode),
    Once(projector_view_omits_challenges_and_hints),
    Once(first_question_fits_smallest_phone),
    Once(first_time_visitor_completes_goal_on_phone, MainPath)
];

/// A script that makes the user a first-time visitor.
pub(crate) const FIRST_VISIT_JS: &str =
    "try { localStorage.removeItem('faultscope.inspect') } catch { /* No storage. */ }";

/// An expression that lists the lessons that are visible without opening *More*.
const VISIBLE_LESSONS_JS: &str = "[...document.querySelectorAll('.lesson-list [data-lesson]')]
    .filter(it => it.checkVisibility()).map(it => it.dataset.lesson)";

/// An expression that is true if the start button is visible without scrolling.
const START_BUTTON_VISIBLE_JS: &str =
    "document.querySelector('.intro .primary').getBoundingClientRect().bottom
    <= document.querySelector('.lesson-pane').getBoundingClientRect().bottom";

fn first_visit_shows_problem_and_start_button(lab: &'static Lab) {
    let phone = View { width: 360, height: 640, ..View::PHONE };
    let view = [View::DESKTOP, phone][lab_index(lab) % 2];
    for (language, lang) in Language::ALL.into_iter().zip(Lang::ALL) {
        let mut page =
            Page::open_with_script(&format!("#{}", lab.id), View { language, ..view }, FIRST_VISIT_JS);
        page.wait_for("document.querySelector('.intro')?.checkVisibility()");
        page.settle();
        assert_eq!(text_content(&mut page, ".intro .narration"), lab.problem.get(lang));
        page.wait_for(
            "['.inspect-handle', '.play'].every(it => document.querySelector(it).checkVisibility())",
        );
        for (width, height) in [(844, 390), (360, 640), (view.width, view.height)] {
            page.set_view(View { width, height, language, ..view });
            page.settle();
            page.wait_for(START_BUTTON_VISIBLE_JS);
        }
        let core: Vec<_> =
            lab.lessons.iter().filter(|lesson| lesson.is_core).map(|lesson| lesson.id).collect();
        assert_eq!(page.eval(VISIBLE_LESSONS_JS), json!(core), "{} {lang:?}", lab.id);
        page.click(".intro .primary");
        page.wait_for("document.querySelector('.lesson .lesson-nav')?.checkVisibility()");
        assert_eq!(page.eval("document.querySelector('.sidebar')?.checkVisibility() ?? false"), false);
        page.finish();
    }
}

/// An expression that names the visible controls, except for the header, the list of lessons, glossary links and those of
/// a question or an exercise.
pub(crate) const CONTROLS_JS: &str = "[...document.querySelectorAll('a[href], button, input, select, textarea, summary, [tabindex=\"0\"]')]
    .filter(it => it.checkVisibility() && !it.closest('.top-bar, .lesson-list, .term, .prompt, .move-bar, .setting:has(#solution-link)'))
    // These appear only while they have the focus.
    .filter(it => !it.closest('.diagram-list, .skip-link'))
    .map(it => it.ariaLabel ?? it.textContent)";

#[track_caller]
fn assert_at_most_five_controls(page: &mut Page) {
    let controls = page.eval(CONTROLS_JS);
    assert!((2..=5).contains(&controls.as_array().unwrap().len()), "{controls}");
    // The header has the five places and five other controls. The list has the core lessons and a button for the rest.
    for (part, max) in [(".top-bar", 10), (".lesson-list", 6)] {
        let count = page.eval(&format!(
            "[...document.querySelectorAll('{part} :is(a[href], button, input, select, summary)')].filter(it => it.checkVisibility()).length"
        ));
        assert!(count.as_u64().unwrap() <= max, "{part} has {count} controls");
    }
}

fn learn_shows_at_most_five_controls() {
    for view in [View::DESKTOP, View::PHONE] {
        let mut page = Page::open_with_script("#raft", View { reduced_motion: true, ..view }, FIRST_VISIT_JS);
        wait_for_lab(&mut page, "raft");
        assert_at_most_five_controls(&mut page);
        page.click(".intro .primary");
        for _ in Lesson::parse(faultscope_catalogue::lab("raft").unwrap().lessons[0].text).unwrap().steps {
            skip_transition(&mut page);
            assert_at_most_five_controls(&mut page);
            leave_step(&mut page);
        }
        page.wait_for("document.querySelector('.lesson-end')");
        assert_at_most_five_controls(&mut page);
        page.finish();
    }
}

fn question_takes_the_focus_and_keeps_its_answer() {
    // The drawer that this visitor has left open does not apply to a lesson's link.
    let mut page = Page::open("?lesson=first-election#raft", View::DESKTOP);
    wait_for_lesson_text(&mut page);
    page.eval("document.querySelector('.view-learn .lesson-nav .primary').focus()");
    page.key("Enter");
    page.fast_forward_until("document.querySelector('.unanswered')");
    wait_for_focus(&mut page, "#question");
    ["Enter", "Space"].into_iter().for_each(|key| page.key(key));
    for control in [".lesson-nav .primary:disabled", ".inspect-handle", ".playback .play"] {
        page.click(control);
    }
    page.advance(500);
    assert_eq!(page.eval("document.querySelectorAll('.unanswered .option:enabled').length > 1"), true);
    page.click(".prompt .reveal");
    page.wait_for("document.querySelector('.explanation') && document.querySelector('.no-prediction')");
    wait_for_focus(&mut page, ".lesson-nav .primary");
    page.finish();
}

fn tabs_stay_in_place() {
    let edges_js = "[...document.querySelectorAll('.places a')].map(it => it.getBoundingClientRect().left)";
    let mut page = Page::open_with_script("#raft", View::DESKTOP, FIRST_VISIT_JS);
    wait_for_lab(&mut page, "raft");
    let edges = page.eval(edges_js);
    for (control, content) in [
        (".intro .primary", ".lesson-nav"),
        ("[data-place=play]", ".play-panel"),
        (".inspect-handle", ".sidebar"),
        ("[data-place=practice]", ".practice-overview"),
    ] {
        page.click(control);
        page.wait_for(&format!("document.querySelector('{content}')"));
        assert_eq!(page.eval(edges_js), edges, "{control}");
    }
    page.finish();
}

fn play_leaves_the_tools_to_inspect() {
    for view in [View::DESKTOP, View::PHONE] {
        let mut page =
            Page::open_with_script(&format!("#{}", spec_at_step(raft(), 200)), view, FIRST_VISIT_JS);
        page.wait_for("document.querySelector('.view-play .play-panel')");
        wait_for_step(&mut page, 200);
        assert_eq!(page.eval("document.querySelector('.faults, .timeline, .time-readout')"), Value::Null);
        page.click(".play-panel .direct-controls .btn");
        wait_for_url(&mut page, "@", true);
        page.click(".quick-controls .undo");
        wait_for_url(&mut page, "@", false);

        unfold_controls(&mut page);
        page.wait_for("['.faults', '.timeline', '.time-readout'].every(it => document.querySelector(it)?.checkVisibility())");
        page.click(".playback .forward");
        let step = current_step(&mut page);
        page.click(".playback .back");
        wait_for_step(&mut page, step - 1);
        page.click(".inspect-handle");
        page.wait_for("!document.querySelector('.time-pane')");
        page.finish();
    }
}

/// Opens *Play* as a first-time visitor, and waits for the narrator.
fn open_play(run: &str, view: View) -> Page {
    let mut page = Page::open_with_script(&format!("#{run}"), view, FIRST_VISIT_JS);
    page.wait_for("document.querySelector('.play-panel :is(.challenges, .challenges-menu)')");
    page
}

/// Plays until the large sentence has its result, and returns it.
fn result_sentence(page: &mut Page) -> String {
    page.advance(100);
    page.fast_forward_until("document.querySelector('.narrator .narration:not(.unfinished)')");
    text_content(page, ".narrator .narration")
}

fn only_quick_presses_form_a_burst() {
    for (pause_ms, is_burst) in [(200, true), (20_000, false)] {
        let mut page = open_play("play:ring", View::DESKTOP);
        // One script makes both presses, so that hardly any real time passes between them.
        page.eval(&format!(
            "(async () => {{
                const press = () => document.querySelector('.play-panel .direct-controls .btn').click();
                press();
                await harness.advance({pause_ms});
                press();
            }})()"
        ));
        let sentence = result_sentence(&mut page);
        assert_eq!(sentence.contains("twice"), is_burst, "{sentence}");
        page.finish();
    }
}

fn disabled_rule_can_be_enabled_without_its_switch() {
    let mut page = open_play("clocks:hybrid;r1;s1;without=maximum", View::DESKTOP);
    page.click(".play-panel .disabled-rules");
    wait_for_url(&mut page, "without=", false);
    page.wait_for("!document.querySelector('.disabled-rules')");
    page.finish();
}

fn note_on_omitted_moves_is_in_view_on_a_phone() {
    // Mod N violates a property, whose line then has no room for the note.
    for variant in ["Jump", "Hash mod N"] {
        let moves = "@1000do.n1.move.n2.0.50;@200000join.n4;@200000do.n1.add.n4.1;@900000do.n1.move.n3.0.20";
        let view = View { width: 390, height: 664, ..View::PHONE };
        let mut page = open_play(&format!("ring:ring;r1;s1;{moves};t200"), view);
        page.eval("document.querySelector('.more-controls .menu-trigger').click()");
        page.click(".play-panel .variant-chip");
        page.wait_for("document.querySelector('.choice')");
        page.eval(&format!(
            "[...document.querySelectorAll('.choice b')].find(it => it.textContent.startsWith('{variant}')).click()"
        ));
        result_sentence(&mut page);
        page.advance(10_000);
        page.wait_for(
            "(() => {
                const note = document.querySelector('.commentary .refusal');
                const panel = note.parentElement;
                return note.scrollHeight <= note.clientHeight + 1 && panel.scrollHeight <= panel.clientHeight + 1;
            })()",
        );
        page.finish();
    }
}

fn drawer_is_persisted_and_reversible() {
    let mut page = Page::open_with_script("#raft", View::DESKTOP, FIRST_VISIT_JS);
    open_place(&mut page, "play");
    page.click(".inspect-handle");
    page.wait_for("document.querySelector('.sidebar')?.checkVisibility() && document.querySelector('.timeline').checkVisibility()");
    assert_eq!(page.eval("localStorage.getItem('faultscope.inspect')"), "yes");
    assert_eq!(page.eval("document.querySelector('.places [aria-current]').dataset.place"), "play");
    // The handle keeps the focus.
    page.key("Enter");
    page.wait_for("!document.querySelector('.sidebar') && document.querySelector('.play-panel')");
    assert_eq!(page.eval("localStorage.getItem('faultscope.inspect')"), "no");
    open_place(&mut page, "lessons");
    page.wait_for("document.querySelector('.intro')?.checkVisibility()");
    page.finish();
}

fn projector_view_omits_challenges_and_hints() {
    const VISIBLE: &str = "['.challenges', '.click-hint', '.copy-link']
        .filter(it => document.querySelector(it)?.checkVisibility()).length";
    let mut page = Page::open("#play:raft", View { width: 1280, height: 720, ..View::DESKTOP });
    page.wait_for(&format!("{VISIBLE} === 3"));
    page.key("w");
    page.wait_for("document.querySelector('main.view-presentation .direct-controls')");
    assert_eq!(page.eval(VISIBLE), 0);
    page.finish();
}

fn page_keys_drive_lesson_in_presentation_mode() {
    let view = View { width: 1280, height: 720, ..View::DESKTOP };
    let mut page = Page::open("#raft", view);
    page.click(".lesson-list [data-lesson]");
    page.wait_for("document.querySelector('.lesson .lesson-nav')");
    set_inspect(&mut page, true);
    page.key("w");
    page.wait_for(
        "document.querySelector('main.view-presentation') && !document.querySelector('.top-bar').checkVisibility()",
    );
    wait_for_lesson_text(&mut page);
    let area_fraction = page.eval("(() => { const box = document.querySelector('.diagram-canvas').getBoundingClientRect(); return box.width * box.height / innerWidth / innerHeight })()");
    assert!(area_fraction.as_f64().unwrap() > 0.45, "{area_fraction}");
    let size = page.eval("parseFloat(getComputedStyle(document.querySelector('.narration')).fontSize)");
    assert!(size.as_f64().unwrap() >= 24.0, "{size} px");
    // The lesson opens with an exercise. The key plays its solution, skips to the end of that, and moves on.
    page.key("PageDown");
    page.wait_for("document.querySelector('.goal-status.shown')");
    // The title stays whole while the text scrolls.
    let (scroll_px, title_px): (f64, f64) = serde_json::from_value(page.eval(
        "(() => {
            const pane = document.querySelector('.lesson-pane');
            pane.style.height = '300px';
            pane.scrollTop = 20;
            const top = pane.getBoundingClientRect().top + pane.clientTop;
            const found = [pane.scrollTop, pane.querySelector('.step-header h2').getBoundingClientRect().top - top];
            pane.style.height = '';
            return found;
        })()",
    ))
    .unwrap();
    assert!(scroll_px > 0.0 && title_px >= 0.0, "{scroll_px} px scrolled, title at {title_px} px");
    page.key("PageDown");
    page.key("PageDown");
    page.wait_for("document.querySelectorAll('.lesson .step-dots .visited').length === 1");
    wait_for_lesson_text(&mut page);
    // Page Down shows the answer before it moves on.
    page.key("PageDown");
    page.advance(500);
    page.wait_for(
        "!document.querySelector('.unanswered') && document.querySelectorAll('.lesson .step-dots .visited').length === 1",
    );
    // The keys work regardless of focus.
    page.wait_for("document.querySelector('.timeline')");
    page.eval("document.querySelector('.timeline').focus()");
    // Each press goes back one beat, and the question counts as one.
    for _ in 0..page.eval("document.querySelectorAll('.current-step b').length").as_u64().unwrap() {
        page.key("PageUp");
    }
    page.wait_for("document.querySelectorAll('.lesson .step-dots .visited').length === 0");
    // During a transition, a key press would only end the transition.
    wait_for_lesson_text(&mut page);
    page.key("Escape");
    page.wait_for("!document.querySelector('main.view-presentation')");
    page.finish();
}

fn first_question_fits_smallest_phone() {
    let view = View { width: 360, height: 640, reduced_motion: true, ..View::PHONE };
    let mut page = Page::open_with_script("#raft", view, FIRST_VISIT_JS);
    page.tap(".intro .primary");
    wait_for_lesson_text(&mut page);
    page.tap(".lesson-nav .primary");
    page.fast_forward_until("document.querySelector('.option')");
    page.settle();
    let hidden = "[...document.querySelectorAll('.option span')].filter(answer =>
        answer.getBoundingClientRect().bottom > document.querySelector('.lesson-nav').getBoundingClientRect().top).length";
    assert_eq!(page.eval(hidden), 0);
    page.finish();
}

/// Follows the on-screen hints from a lesson's link to its end.
fn first_time_visitor_completes_goal_on_phone() {
    let view = View { width: 360, height: 640, ..View::PHONE };
    let mut page =
        Page::open_with_script("#raft:basic;r1;s1;clients=0;plesson_first-election_7", view, FIRST_VISIT_JS);
    page.wait_for("document.querySelector('main.view-learn .move-bar')?.textContent.includes('Freeze')");
    let toggle_pause = |page: &mut Page| {
        page.settle();
        let (_, (x, y)) =
            node_positions(page).into_iter().find(|(node, _)| node.to_string() == "n2").unwrap();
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
        "['.lesson-end', '.inspect-handle'].every(it => document.querySelector(it)?.checkVisibility())",
    );
    open_place(&mut page, "lessons");
    page.wait_for(
        "document.querySelector('.lesson-list [data-lesson=first-election] .pass')?.checkVisibility()",
    );
    page.finish();
}
