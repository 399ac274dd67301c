//! The home page: featured runs, search, opening labs, the course and importing a run.

use super::harness::{built_site, dist_dir};
use super::lab_page::final_hash;
use crate::prelude::*;

checks![
    Once(featured_runs_fill_first_screen_and_open_first_lessons),
    Once(main_buttons_lead_to_play_and_a_lesson_and_headings_appear_once),
    Once(each_family_fills_one_row_and_cards_leave_no_holes),
    Once(glossary_filter_matches_either_language),
    Once(course_and_lessons_link_to_each_other, MainPath),
    Once(course_starts_the_book_on_its_first_screen),
    Once(app_keeps_the_static_title_and_links_to_chapters),
    Once(card_opens_lab_and_logo_returns_home),
    SampleLabs(run_opens_from_spec_or_link),
    Once(invalid_run_spec_shows_inline_error)
];

fn wait_for_lesson(page: &mut Page, lesson: &str) {
    page.fast_forward_until(&format!("location.hash.includes('lesson_{lesson}_')"));
}

fn featured_runs_fill_first_screen_and_open_first_lessons() {
    for id in ["raft", "ring", "commit"] {
        let mut page = Page::open("", View { width: 1280, height: 720, ..View::DESKTOP });
        let link = format!(".featured-run[data-lab={id}]");
        let is_visible =
            format!("document.querySelector({link:?}).getBoundingClientRect().bottom <= innerHeight");
        assert_eq!(page.eval(&is_visible), true, "{id}");
        page.click(&link);
        wait_for_lab(&mut page, id);
        wait_for_lesson(&mut page, faultscope_catalogue::lab(id).unwrap().lessons[0].id);
        page.finish();
    }
}

fn main_buttons_lead_to_play_and_a_lesson_and_headings_appear_once() {
    let mut page = Page::open("", View::DESKTOP);
    let headings = "[...document.querySelectorAll('.lab-cell > header .label')].map(it => it.textContent)";
    assert_eq!(page.eval(&format!("new Set({headings}).size")), page.eval(&format!("{headings}.length")));
    page.click(".site-links .open-play");
    page.wait_for("document.querySelector('.narrator .narration')");
    page.eval("history.back(), true");
    page.wait_for("document.querySelector('.site-links .primary')");
    page.click(".site-links .primary");
    wait_for_lab(&mut page, "raft");
    wait_for_lesson(&mut page, faultscope_catalogue::lab("raft").unwrap().lessons[0].id);
    page.finish();
}

fn each_family_fills_one_row_and_cards_leave_no_holes() {
    // The number of rows that the tallest family occupies, and of rows before the last that end short of the margin.
    const LAYOUT_JS: &str = "(() => {
        const boxes = parent => [...parent.querySelectorAll('.lab-cell')].map(it => it.getBoundingClientRect());
        const grid = document.querySelector('.lab-grid'), margin = grid.getBoundingClientRect().right;
        const rows = [...grid.children].map(family => new Set(boxes(family).map(box => box.top)).size);
        const ends = new Map(boxes(grid).map(box => [box.top, box.right]));
        return [Math.max(...rows), [...ends.values()].slice(0, -1).filter(end => end < margin - 1).length];
    })()";
    let largest = LABS.iter().map(|lab| LABS.iter().filter(|other| other.family == lab.family).count()).max();
    let mut page = Page::open("", View::DESKTOP);
    page.wait_for(&format!("document.querySelectorAll('a.lab-card').length === {}", LABS.len()));
    for (width, rows) in [(1280, 1), (1101, 1), (1000, 2), (390, largest.unwrap())] {
        page.set_view(View { width, ..View::DESKTOP });
        page.wait_for(&format!("innerWidth === {width}"));
        assert_eq!(page.eval(LAYOUT_JS), json!([rows, 0]), "{width} px");
    }
    page.finish();
}

fn glossary_filter_matches_either_language() {
    let visible = |page: &mut Page, selector: &str| {
        page.eval(&format!(
            "[...document.querySelectorAll({selector:?})].filter(it => it.checkVisibility()).map(it => it.innerText)"
        ))
    };
    let filter = |page: &mut Page, text: &str| {
        page.eval("document.querySelector('#term-filter').select()");
        page.type_text(text);
        page.wait_for(&format!("document.querySelector('#term-filter').value === {text:?}"));
    };
    let site = built_site();
    let url = format!("{}glossary.html", site.url());
    let mut page = Page::open_url(&site.origin(), &url, View::DESKTOP);
    let all_terms = visible(&mut page, "dt");
    page.eval("document.querySelector('.toolbar-menu summary').focus()");
    page.key("Tab");
    page.wait_for("document.activeElement.labels?.[0]?.innerText === 'Filter terms'");
    for text in ["two phase COMMIT", "两阶段提交", "２pc"] {
        filter(&mut page, text);
        assert_eq!(visible(&mut page, "dt"), json!(["Two-phase commit"]), "{text}");
        assert_eq!(visible(&mut page, ".initials a, main h2"), json!(["T", "T"]), "{text}");
        assert_eq!(visible(&mut page, "[role=status]"), json!(["Matching terms: 1"]), "{text}");
    }
    filter(&mut page, "xylophone");
    assert_eq!(visible(&mut page, ".initials a, main h2, dt"), json!([]));
    page.wait_for("document.querySelector('[role=status]').innerText.startsWith('No term matches')");

    page.call("Emulation.setEmulatedMedia", json!({ "media": "print" }));
    assert_eq!(visible(&mut page, ".term-filter"), json!([]));
    assert_eq!(visible(&mut page, "dt"), all_terms);
    page.call("Emulation.setEmulatedMedia", json!({ "media": "screen" }));
    filter(&mut page, " ");
    assert_eq!(visible(&mut page, "dt"), all_terms);

    // A parsed document runs no scripts.
    let is_hidden_without_scripts = format!(
        "fetch({url:?}).then(response => response.text())
            .then(html => new DOMParser().parseFromString(html, 'text/html').querySelector('.term-filter').hidden)"
    );
    assert_eq!(page.eval(&is_hidden_without_scripts), true);
    page.finish();
}

fn course_and_lessons_link_to_each_other() {
    let mut page = Page::open("", View::DESKTOP);
    page.click(".site-links a[href$='course.html']");
    page.wait_for("document.querySelector('#grading')");
    let assigned = page
        .eval("[...document.querySelectorAll('[data-lesson]:not(.further *)')].map(it => it.dataset.lesson)");
    let assigned: Vec<String> = serde_json::from_value(assigned).unwrap();
    for lab in LABS {
        for lesson in lab.lessons.iter().filter(|lesson| lesson.is_core) {
            assert!(assigned.contains(&format!("{}/{}", lab.id, lesson.id)), "{}/{}", lab.id, lesson.id);
        }
    }
    page.click("#commit .course-lab summary");
    page.click("#commit [data-lesson] a");
    page.wait_for("document.querySelector('.lesson-nav')");
    choose_from_menu(&mut page, ".unit-link");
    page.wait_for("document.querySelector('#commit:target [data-lesson]')?.checkVisibility()");
    page.finish();
}

fn course_starts_the_book_on_its_first_screen() {
    let site = built_site();
    let phone = View { language: Language::Chinese, ..View::PHONE };
    for (view, folder) in [(View { width: 1280, height: 720, ..View::DESKTOP }, "book"), (phone, "book/zh")] {
        let mut page = Page::open_url(&site.origin(), &format!("{}course.html", site.url()), view);
        page.wait_for("[...document.querySelectorAll('.cover img')].some(it => it.checkVisibility() && it.naturalWidth)");
        assert_eq!(
            page.eval("document.querySelector('.cover').getBoundingClientRect().bottom <= innerHeight"),
            true
        );
        let links = page.eval(
            "[...document.querySelectorAll('.cover a, .chapter-title')].filter(it => it.checkVisibility())
            .map(it => it.getAttribute('href'))",
        );
        let links: Vec<String> = serde_json::from_value(links).unwrap();
        assert_eq!((links.len(), &links[0]), (LABS.len() + 1, &links[1]));
        for lab in LABS {
            assert!(links.contains(&format!("./{folder}/{}.html", lab.id)), "{}: {links:?}", lab.id);
        }
        page.finish();
    }
}

fn app_keeps_the_static_title_and_links_to_chapters() {
    let source = fs::read_to_string(dist_dir().join("index.html")).unwrap();
    assert!(source.contains("href=\"./course.html\"><i"), "crawlers need a static link to the course");
    let mut page = Page::open("", View::DESKTOP);
    let title = page.eval("document.title");
    assert!(source.contains(&format!("<title>{}</title>", title.as_str().unwrap())), "{title}");
    page.finish();
    let mut page = Page::open("#ring", View { language: Language::Chinese, ..View::DESKTOP });
    page.wait_for("document.querySelector('.chapter-link')?.getAttribute('href') === './book/zh/ring.html'");
    page.finish();
}

fn card_opens_lab_and_logo_returns_home() {
    let mut page = Page::open("", View::DESKTOP);
    for lab in LABS {
        page.click(&format!("a.lab-card[href='#{}']", lab.id));
        wait_for_lab(&mut page, lab.id);
        let opening = faultscope_catalogue::open(lab.opening).unwrap().spec();
        assert_eq!(app_data(&mut page, "variant"), opening.variant.as_str());
        assert_eq!(app_data(&mut page, "playing"), "true");
        assert_eq!(final_hash(&mut page), format!("#{}", lab.id));
        page.key("Space");
        for (key, value) in &opening.settings {
            page.fast_forward_until(&format!("decodeURIComponent(location.hash).includes(';{key}={value}')"));
        }
        assert_eq!(text_content(&mut page, ".top-bar h1"), lab.title.get(Lang::En));
        page.click(".brand");
        page.wait_for("document.querySelector('.app.home-page a.lab-card')");
    }
    page.eval("history.back(), true");
    wait_for_lab(&mut page, LABS[LABS.len() - 1].id);
    page.finish();
}

fn run_opens_from_spec_or_link(lab: &'static Lab) {
    let text = spec_at_step(lab, 33);
    for input in [text.clone(), format!("https://example.org/course/#{text}")] {
        let mut page = Page::open("", View::DESKTOP);
        page.click("#open-run");
        page.type_text(&input);
        page.click(".open-run button[type=submit]");
        wait_for_lab(&mut page, lab.id);
        assert_eq!(current_step(&mut page), 33, "{input}");
        page.finish();
    }
}

fn invalid_run_spec_shows_inline_error() {
    let mut page = Page::open("", View::DESKTOP);
    page.click("#open-run");
    page.key("Enter");
    page.wait_for("document.querySelector('#open-run-error').innerText.trim() !== ''");
    page.type_text("nowhere:x");
    page.wait_for("document.querySelector('#open-run-error').innerText.trim() === ''");
    page.key("Enter");
    page.wait_for("document.querySelector('#open-run-error').innerText.includes('nowhere')");
    assert_eq!(page.eval("location.hash"), "");
    page.wait_for("document.querySelector('#open-run').getAttribute('aria-invalid') === 'true'");
    page.finish();
}
