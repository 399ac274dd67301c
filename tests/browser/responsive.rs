//! Responsive layout: at every size the diagram stays large and uncovered, no toolbar is clipped, and a
//! lesson's text and Next button are visible together with the diagram.

use faultscope_lab::LessonSource;
use faultscope_lab::diagram::MIN_DASHBOARD_SIZE;

use super::harness::is_exhaustive;
use super::lab_page::{first_server, horizontal_overflow, leave_step};
use super::onboarding::FIRST_VISIT_JS;
use crate::prelude::*;

checks![
    Once(diagram_stays_large_and_nothing_is_clipped),
    Once(every_view_gives_the_diagram_its_size),
    Once(fast_forward_badge_covers_no_control),
    Once(drawer_handle_covers_no_control),
    Once(dashboard_is_full_size_on_phones),
    Once(lesson_steps_are_visible_with_diagram),
    Once(play_is_in_view),
    Once(advice_stays_off_the_controls_of_inspect),
    Once(quoted_number_shows_its_setting),
    Once(sheets_of_play_leave_the_result_in_view),
    Once(questions_and_setups_start_with_their_controls),
    Once(every_answer_and_move_is_in_view),
    EveryLab(all_lesson_text_fits_smallest_phone),
    EveryLab(goal_controls_are_visible)
];

/// Width, height, touch input, and the minimum percentage of the viewport that the diagram must fill.
const VIEWPORTS: [(u32, u32, bool, u32); 6] = [
    (360, 640, true, 36),
    (390, 664, true, 34),
    (390, 844, true, 34),
    (844, 390, true, 38),
    (960, 540, false, 44),
    (1280, 720, false, 28),
];

/// An expression that returns overlap and clipping errors, and the diagram's percentage of the viewport.
const CHECK_LAYOUT_JS: &str = "(() => {
    const faults = [], box = element => element.getBoundingClientRect();
    const shown = selector => [...document.querySelectorAll(selector)].filter(it => it.checkVisibility() && box(it).width > 1);
    const [canvas] = shown('.diagram-canvas'), diagram = box(canvas);
    const hits = (one, other) => one.left < other.right - 1 && other.left < one.right - 1
        && one.top < other.bottom - 1 && other.top < one.bottom - 1;
    for (const part of shown('.faults, .direct-controls, .violations, .playback, .timeline, .run-controls, .tabs, .lesson-pane, .sidebar, .top-bar, .quick-controls, .compact > .inspect-handle, .view-play .fast-forward'))
        if (hits(box(part), diagram)) faults.push(part.className + ' lies over the diagram');
    for (const overlay of shown('.fast-forward, .inspect-handle'))
        for (const control of shown(':is(.diagram > :not(.diagram-list), .time-pane, .tabs, .quick-controls, .lesson-nav) :is(button, input)'))
            if (hits(box(overlay), box(control))) faults.push(overlay.className + ' covers ' + (control.textContent || control.type));
    for (const bar of shown('.faults, .direct-controls, .tabs, .playback'))
        for (const button of bar.querySelectorAll('button'))
            if (button.checkVisibility() && (box(button).right > box(bar).right + 1 || box(button).bottom > box(bar).bottom + 1
                || box(button).left < box(bar).left - 1))
                faults.push(bar.className + ' cuts off ' + (button.ariaLabel ?? button.textContent));
    return { faults, share: 100 * diagram.width * diagram.height / (innerWidth * innerHeight) };
})()";

/// An expression that lists which of the lesson text, the Next button and the diagram are off screen or
/// covered.
const OBSCURED_LESSON_ELEMENTS_JS: &str = "['.lesson .narration', '.lesson .lesson-nav .primary', '.diagram-canvas'].filter(selector => {
    const element = document.querySelector(selector), { left, top, right, bottom } = element.getBoundingClientRect();
    const isIn = left >= 0 && top >= 0 && right <= innerWidth + 1 && bottom <= innerHeight + 1;
    // Controls may lie over the diagram's corners.
    const inset = selector === '.diagram-canvas' ? 48 : 4;
    const at = [[left + inset, top + inset], [right - inset, bottom - inset], [(left + right) / 2, (top + bottom) / 2]];
    const isFree = at.every(([x, y]) => {
        const found = document.elementFromPoint(x, y);
        return found && (element.contains(found) || found.contains(element));
    });
    return !(isIn && isFree);
})";

fn viewports() -> impl Iterator<Item = (View, u32)> {
    VIEWPORTS.into_iter().flat_map(|(width, height, touch, percent)| {
        Language::ALL.map(|language| (View { width, height, touch, language, ..View::DESKTOP }, percent))
    })
}

fn diagram_stays_large_and_nothing_is_clipped() {
    // Active faults add a counter badge, which widens the toolbar.
    let run = "#raft:basic;r1;s1;@300000crash.n1;@310000cut.n2;t90";
    for (view, min_percent) in viewports() {
        let mut page = Page::open(run, view);
        wait_for_lab(&mut page, "raft");
        let name = format!("{} x {} {}", view.width, view.height, view.language.tag());
        let layout = page.eval(CHECK_LAYOUT_JS);
        assert_eq!(layout["faults"], json!([]), "{name}");
        let percent = layout["share"].as_f64().unwrap();
        assert!(percent >= f64::from(min_percent), "{name}: the diagram fills only {percent:.0}%");
        assert!(horizontal_overflow(&mut page) <= 0, "{name}: wider than the window");
        let tabs = page.eval("[...document.querySelectorAll('.tabs [role=tab]')].map(tab => tab.id)");
        for tab in serde_json::from_value::<Vec<String>>(tabs).unwrap() {
            page.eval(&format!("document.getElementById('{tab}').click()"));
            page.wait_for(&format!("document.querySelector('#panel[aria-labelledby={tab}]')"));
            page.settle();
            assert_eq!(page.eval(CHECK_LAYOUT_JS)["faults"], json!([]), "{name}, {tab}");
        }
        unfold_controls(&mut page);
        assert_eq!(page.eval(CHECK_LAYOUT_JS)["faults"], json!([]), "{name}, unfolded");
        page.finish();
    }
}

fn every_view_gives_the_diagram_its_size() {
    let laptop = View { height: 720, ..View::DESKTOP };
    let tall_phone = View { height: 844, ..View::PHONE };
    let landscape = View { width: 844, height: 390, ..View::PHONE };
    let mut page = Page::open_with_script("#raft", laptop, FIRST_VISIT_JS);
    let (learn, play) = ("[data-place=lessons]", "[data-place=play]");
    let cases = [
        (laptop, vec![(learn, (860, 590)), (play, (860, 580))]),
        (View::DESKTOP, vec![(".inspect-handle", (640, 480))]),
        (tall_phone, vec![(learn, (390, 400)), (play, (390, 400)), (".inspect-handle", (390, 360))]),
        (View::PHONE, vec![(learn, (390, 320)), (play, (390, 400)), (".inspect-handle", (390, 280))]),
        (landscape, vec![(learn, (344, 320)), (play, (344, 320)), (".inspect-handle", (344, 320))]),
    ];
    for (view, modes) in cases {
        page.set_view(view);
        for (button, (width, height)) in modes {
            page.eval(&format!("document.querySelector('{button}').click()"));
            // The previous view's canvas may be large enough too.
            page.settle();
            page.wait_for(&format!(
                "(it => it.clientWidth >= {width} && it.clientHeight >= {height})(document.querySelector('.diagram-canvas'))"
            ));
            page.settle();
            assert_eq!(page.eval(CHECK_LAYOUT_JS)["faults"], json!([]), "{view:?} {button}");
        }
        // *Play* resumes as it was left, with its drawer.
        set_inspect(&mut page, false);
    }
    page.finish();
}

fn fast_forward_badge_covers_no_control() {
    let mut page = Page::open("#playground:broadcast;r1;s1;conventions=maelstrom", View::DESKTOP);
    page.wait_for("document.querySelector('.CodeMirror')");
    page.click(".code-run");
    for (width, height, touch, _) in VIEWPORTS {
        page.set_view(View { width, height, touch, ..View::DESKTOP });
        page.settle();
        page.fast_forward_until("document.querySelector('.fast-forward')");
        assert_eq!(page.eval(CHECK_LAYOUT_JS)["faults"], json!([]), "{width} x {height}");
    }
    page.finish();
}

fn drawer_handle_covers_no_control() {
    let mut page = Page::open("", View { width: 1024, height: 720, ..View::DESKTOP });
    for lab in LABS {
        page.eval(&format!("location.hash = '{}'", lab.opening));
        wait_for_lab(&mut page, lab.id);
        set_inspect(&mut page, true);
        page.wait_for(
            "document.querySelector('.direct-controls') && document.querySelector('.inspect-handle')",
        );
        assert_eq!(page.eval(CHECK_LAYOUT_JS)["faults"], json!([]), "{}", lab.id);
    }
    page.finish();
}

fn dashboard_is_full_size_on_phones() {
    let (min_width, min_height) = MIN_DASHBOARD_SIZE;
    for (width, height) in [(360, 640), (844, 390)] {
        let view = View { width, height, reduced_motion: true, ..View::PHONE };
        let mut page = Page::open("?lesson=oncall-monday#incident", view);
        wait_for_lesson_text(&mut page);
        leave_step(&mut page);
        page.wait_for(
            "document.querySelector('.on-call .console li') && document.querySelector('.move-bar .btn')",
        );
        page.settle();
        let is_large = format!(
            "(it => it.clientWidth >= {min_width} && it.clientHeight >= {min_height})(document.querySelector('.diagram-canvas'))"
        );
        assert_eq!(page.eval(&is_large), true, "{width} x {height}");
        page.finish();
    }
}

fn lesson_steps_are_visible_with_diagram() {
    for (view, _) in viewports() {
        // Only the layout after each transition is checked.
        let view = View { reduced_motion: !is_exhaustive(), ..view };
        let mut page = Page::open("?lesson=first-election#raft", view);
        page.wait_for("document.querySelector('.lesson .lesson-nav')");
        let count = page.eval("document.querySelectorAll('.lesson .step-dots i').length").as_u64().unwrap();
        for step in 1..=count {
            wait_for_lesson_text(&mut page);
            page.settle();
            let hidden = page.eval(OBSCURED_LESSON_ELEMENTS_JS);
            let name = format!("{} x {} {}, step {step}", view.width, view.height, view.language.tag());
            assert_eq!(hidden, json!([]), "{name}");
            // Scroll to the bottom first, as a user would.
            page.eval("document.querySelector('.lesson').parentElement.scrollTop = 1e6");
            leave_step(&mut page);
            page.wait_for(&format!("document.querySelectorAll('.lesson .step-dots .visited').length === {step} || !document.querySelector('.lesson .step-dots')"));
        }
        page.finish();
    }
}

/// Leaves the open lesson, if any, and opens `lesson` from the list.
fn open_from_list(page: &mut Page, lesson: &LessonSource) {
    if page.eval("document.querySelector('.lesson-nav') !== null") == true {
        choose_from_menu(page, ".leave-lesson");
    }
    let button = format!("document.querySelector('[data-lesson={:?}]')", lesson.id);
    page.wait_for(&button);
    page.eval(&format!("{button}.click()"));
}

/// Checks only English, the longer of the two languages.
fn all_lesson_text_fits_smallest_phone(lab: &'static Lab) {
    let view = View { width: 360, height: 640, touch: true, reduced_motion: true, ..View::DESKTOP };
    let mut clipped = Vec::new();

    let mut page = Page::open_with_script(&format!("#{}", lab.id), view, FIRST_VISIT_JS);
    wait_for_lab(&mut page, lab.id);
    for lesson in lab.lessons {
        let title = Value::from(lesson.title.get(Lang::En));
        open_from_list(&mut page, lesson);
        page.wait_for(&format!(
            "document.querySelector('.lesson h2')?.textContent === {title} && document.querySelector('.step-dots')"
        ));
        let count = page.eval("document.querySelectorAll('.step-dots i').length").as_u64().unwrap();
        for step in 1..=count {
            wait_for_lesson_text(&mut page);
            let edges = "['.narration', '.lesson-nav'].map(it => document.querySelector(`.lesson ${it}`).getBoundingClientRect())";
            let overflow = page.eval(&format!("(([text, nav]) => text.bottom - nav.top)({edges})"));
            if overflow.as_f64().unwrap() > 1.0 {
                clipped.push(format!("{}/{}, step {step}: {overflow} px", lab.id, lesson.id));
            }
            if step < count {
                leave_step(&mut page);
                page.wait_for(&format!("document.querySelectorAll('.step-dots .visited').length === {step}"));
            }
        }
    }
    page.finish();
    assert!(clipped.is_empty(), "{clipped:#?}");
}

/// An expression that lists the goal controls that are off screen or covered.
const OBSCURED_GOAL_CONTROLS_JS: &str =
    "[...document.querySelectorAll('.move-bar button, .inspect-handle, .lesson-nav button')].filter(button => {
    if (!button.checkVisibility()) return false;
    const { left, top, width, height } = button.getBoundingClientRect();
    return !button.contains(document.elementFromPoint(left + width / 2, top + height / 2));
}).map(button => button.ariaLabel ?? button.textContent)";

fn goal_controls_are_visible(lab: &'static Lab) {
    let view = View { height: 720, reduced_motion: true, ..View::DESKTOP };
    let mut hidden = Vec::new();

    let allows_commands = |source: &&LessonSource| {
        let lesson = Lesson::parse(source.text).unwrap();
        lesson.steps.last().and_then(|step| step.goal.as_ref()).is_some_and(|goal| goal.allows("do"))
    };
    if !lab.lessons.iter().any(|source| allows_commands(&source)) {
        return;
    }
    // First-time visitors see the fewest panels.
    let mut page = Page::open_with_script(&format!("#{}", lab.id), view, FIRST_VISIT_JS);
    for lesson in lab.lessons.iter().filter(allows_commands) {
        open_from_list(&mut page, lesson);
        let title = Value::from(lesson.title.get(Lang::En));
        page.wait_for(&format!("document.querySelector('.lesson h2')?.textContent === {title}"));
        wait_for_lesson_text(&mut page);
        while page.eval("document.querySelector('.step-dots i:last-child').className") != "current-step" {
            leave_step(&mut page);
            wait_for_lesson_text(&mut page);
        }
        page.wait_for("document.querySelector('.move-bar .btn')");
        page.settle();
        let obscured = page.eval(OBSCURED_GOAL_CONTROLS_JS);
        if obscured != json!([]) {
            hidden.push(format!("{}/{}: {obscured}", lab.id, lesson.id));
        }
    }
    page.finish();
    assert!(hidden.is_empty(), "{hidden:#?}");
}

/// Returns the texts of the displayed elements that match `selector`, and are cut short, off screen or covered.
pub(super) fn obscured(page: &mut Page, selector: &str) -> Value {
    page.eval(&format!(
        "[...document.querySelectorAll({selector:?})].filter(it => {{
            const {{ left, top, width, height }} = it.getBoundingClientRect();
            const isCovered = y => !(it.closest('label') ?? it).contains(document.elementFromPoint(left + width / 2, y));
            return it.checkVisibility() && (it.scrollWidth > it.clientWidth + 1 || [top + 3, top + height - 3].some(isCovered));
        }}).map(it => it.textContent)"
    ))
}

/// An expression for whether a sentence of 30 words fits, and moves neither a button nor the canvas.
const HAS_ROOM_FOR_SENTENCE_JS: &str = "(() => {
    const boxes = () => JSON.stringify([...document.querySelectorAll('main :is(button, canvas)')].map(it => it.getBoundingClientRect()));
    const [before, real, room] = [boxes(), document.querySelector('.narration'), document.querySelector('.commentary')];
    const long = Object.assign(document.createElement('p'), { className: 'narration long', textContent: 'every server waits '.repeat(10) });
    real.replaceWith(long);
    const fits = boxes() === before && room.scrollHeight <= room.clientHeight;
    long.replaceWith(real);
    return fits;
})()";

fn play_is_in_view() {
    let (mut page, mut faults) = (Page::open("", View::DESKTOP), Vec::new());
    let phones = [(390, 664), (320, 664), (664, 390)].map(|(width, height)| View {
        width,
        height,
        scale: 1,
        ..View::PHONE
    });
    for lab in LABS {
        page.eval(&format!("location.hash = 'play:{}'", lab.id));
        page.wait_for(&format!("document.querySelector('[data-lab={}] .narrator .narration')", lab.id));
        for view in phones.into_iter().chain([View { height: 720, ..View::DESKTOP }]) {
            page.set_view(view);
            page.wait_for(&format!("!!document.querySelector('.play-panel.folded') === {}", view.touch));
            page.settle();
            let hidden = obscured(
                &mut page,
                ".play-panel :is(button, label, i, li, .narration), .quick-controls button, .click-hint",
            );
            let is_large =
                page.eval("document.querySelector('.diagram-canvas').clientHeight >= 0.6 * innerHeight");
            let has_room = page.eval(HAS_ROOM_FOR_SENTENCE_JS);
            if hidden != json!([]) || is_large != true || has_room != true {
                faults.push(format!(
                    "{}, {} px: hidden {hidden}, large {is_large}, room {has_room}",
                    lab.id, view.width
                ));
            }
        }
    }
    page.finish();
    assert!(faults.is_empty(), "{faults:#?}");
}

fn quoted_number_shows_its_setting() {
    let mut page = Page::open("#play:quorum", View::PHONE);
    page.wait_for("document.querySelector('.narrator .term')");
    page.settle();
    page.tap(".narrator .term");
    page.wait_for("document.querySelector('.definition')?.textContent.includes('“Replicas (N)” is 5.')");
    assert_eq!(obscured(&mut page, ".definition"), json!([]));
    page.finish();
}

fn advice_stays_off_the_controls_of_inspect() {
    let mut page = Page::open("#play:quorum", View::PHONE);
    page.wait_for("document.querySelector('.commentary .advice')?.textContent");
    page.tap(".more-controls .menu-trigger");
    page.tap(".open-inspect");
    page.wait_for("document.querySelector('.time-pane')");
    let is_above = "document.querySelector('.commentary .advice').getBoundingClientRect().bottom
        <= document.querySelector('.tabs').getBoundingClientRect().top";
    assert_eq!(page.eval(is_above), true);
    page.finish();
}

fn sheets_of_play_leave_the_result_in_view() {
    let mut page = Page::open("#play:raft", View { reduced_motion: true, ..View::PHONE });
    page.wait_for("document.querySelector('.narrator .narration')");
    page.settle();
    let (_, (x, y)) = first_server(&mut page);
    page.tap_at(x, y);
    page.wait_for("document.querySelector('.sheet.actions')");
    assert_eq!(obscured(&mut page, ".diagram-canvas"), json!([]));
    page.tap(".sheet.actions [aria-keyshortcuts=C]");
    wait_for_url(&mut page, "crash.", true);
    assert_eq!(obscured(&mut page, ".narration"), json!([]));
    page.tap(".more-controls .menu-trigger");
    page.wait_for("document.querySelector('.move-history')?.textContent.startsWith('You crashed')");
    page.tap(".more-controls .direct-controls .btn");
    wait_for_url(&mut page, "cut.", true);
    assert_eq!(obscured(&mut page, ".diagram-canvas, .narration"), json!([]));
    page.tap(".quick-controls .restart");
    wait_for_url(&mut page, "crash.", false);
    page.tap(".more-controls .menu-trigger");
    page.tap(".open-inspect");
    page.wait_for("document.querySelector('.inspecting .commentary:focus')");
    page.finish();
}

fn questions_and_setups_start_with_their_controls() {
    let (mut page, mut hidden) = (Page::open("", View::PHONE), Vec::new());
    let questions = LABS.iter().flat_map(|lab| {
        faultscope_catalogue::skills(lab.id)
            .iter()
            .map(|skill| format!("practice:{}/{}/11", lab.id, skill.id))
    });
    let setups =
        ["raft", "ring", "commit", "election", "ring/servers"].map(|editor| format!("setup:{editor}"));
    let text_js = "document.querySelector('.question-panel:has(.figure-picture)')?.textContent";
    for link in questions.chain(setups) {
        page.eval(&format!("window.previous = {text_js}, location.hash = '{link}'"));
        page.wait_for(&format!("![undefined, previous].includes({text_js})"));
        let texts = obscured(
            &mut page,
            "#question-prompt, .question-option, .question-number, .setup-fields label, .question-actions .btn",
        );
        hidden.extend((texts != json!([])).then(|| format!("{link}: {texts}")));
    }
    page.finish();
    assert!(hidden.is_empty(), "{hidden:#?}");
}

/// Opening all labs' questions takes minutes, so only the exhaustive tier does. The rest open the wordiest lessons.
fn every_answer_and_move_is_in_view() {
    let long_lessons = ["partial-partition", "semi-sync", "cross-topic-transaction"];
    let mut hidden = Vec::new();
    for view in [View { height: 720, ..View::DESKTOP }, View::PHONE] {
        let mut page = Page::open_with_script("#raft", view, FIRST_VISIT_JS);
        let sources = LABS.iter().flat_map(|lab| {
            lab.lessons
                .iter()
                .filter(move |it| is_exhaustive() || lab.id == "cache" || long_lessons.contains(&it.id))
        });
        for lesson in sources.map(|source| Lesson::parse(source.text).unwrap()) {
            for (index, step) in lesson.steps.iter().enumerate() {
                // Pressing the button tells this step's panel from that of the next.
                let (untouched, choices, button) = match (&step.question, &step.goal) {
                    (Some(_), _) => (".unanswered", "#question, .option", ".reveal"),
                    (_, Some(_)) => {
                        (".exercise:not(:has(.hint-card))", "#task, .move-bar .btn", ".show-hint")
                    }
                    _ => continue,
                };
                page.eval(&format!(
                    "location.hash = '{};plesson_{}_{}'",
                    lesson.run_at(index),
                    lesson.id,
                    index + 1
                ));
                page.fast_forward_until(&format!("document.querySelector('{untouched}')"));
                page.settle();
                let texts = obscured(&mut page, choices);
                if texts != json!([]) {
                    hidden.push(format!("{}, step {}, {} px: {texts}", lesson.id, index + 1, view.width));
                }
                page.eval(&format!("document.querySelector('{button}').click()"));
                page.wait_for(&format!("!document.querySelector('{untouched}')"));
            }
        }
        page.finish();
    }
    assert!(hidden.is_empty(), "{hidden:#?}");
}
