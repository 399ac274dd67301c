//! The home page, the glossary, and the teachers' and programmers' pages.

use super::harness::{Language, built_site, dist_dir};
use super::lab_page::final_hash;
use crate::prelude::*;

checks![
    Once(cards_switch_the_figure_and_the_first_lesson),
    Once(address_holds_the_topic_of_the_figure),
    Once(leader_is_crashed_until_no_majority_is_left_and_a_puzzle_follows),
    Once(gallery_has_a_picture_of_each_topic_and_shows_progress),
    Once(glossary_filter_matches_either_language),
    Once(syllabus_lists_core_lessons_and_leads_to_a_ready_assignment, MainPath),
    Once(app_keeps_the_static_title_and_links_to_chapters),
    Once(topic_opens_lab_and_logo_returns_home),
    SampleLabs(run_opens_from_spec_or_link),
    Once(invalid_run_spec_shows_inline_error)
];

fn wait_for_lesson(page: &mut Page, lesson: &str) {
    page.fast_forward_until(&format!(
        "location.hash.endsWith('/{lesson}') && document.querySelector('.lesson-step')"
    ));
}

fn cards_switch_the_figure_and_the_first_lesson() {
    for view in [
        View { width: 1280, height: 720, ..View::DESKTOP },
        View { width: 390, height: 664, ..View::DESKTOP },
    ] {
        let mut page = Page::open("", view);
        assert_eq!(
            page.eval("document.querySelector('.topic-cards').getBoundingClientRect().bottom <= innerHeight"),
            true
        );
        for id in ["raft", "ring", "commit"] {
            page.click(&format!(".topic-cards [data-topic={id}]"));
            page.fast_forward_until(&format!(
                "document.querySelector('#live-figure [data-lab={id}] [data-painted]')"
            ));
            let opening = json!(text_content(&mut page, ".figure-sentence"));
            page.click(".hero-actions:not([hidden]) button");
            page.fast_forward_until(&format!(
                "document.querySelector('.figure-sentence').textContent !== {opening}"
            ));
        }
        let address = final_hash(&mut page);
        assert!(
            address.starts_with("#home:commit&state=commit:") && address.contains("crash.n1"),
            "{address}"
        );
        let scrolls = "document.body.dispatchEvent(new KeyboardEvent('keydown', { key: ' ', bubbles: true, cancelable: true }))";
        assert_eq!(page.eval(scrolls), true, "the figure should leave the page's keys alone");
        page.click(".topic-cards [data-topic=ring]");
        page.click(".hero-actions:not([hidden]) a");
        wait_for_lab(&mut page, "ring");
        wait_for_lesson(&mut page, faultscope_catalogue::lab("ring").unwrap().lessons[0].id);
        assert_eq!(page.eval("document.querySelector('.home')"), Value::Null);
        page.finish();
    }
}

fn address_holds_the_topic_of_the_figure() {
    let shows =
        |id: &str| format!("document.querySelector('.home #live-figure [data-lab={id}] [data-painted]')");
    let mut page = Page::open("#home:commit", View::DESKTOP);
    page.fast_forward_until(&shows("commit"));
    page.click(".hero-actions:not([hidden]) a");
    wait_for_lab(&mut page, "commit");
    page.eval("history.back()");
    page.fast_forward_until(&shows("commit"));
    page.click(".topic-cards [data-topic=raft]");
    page.fast_forward_until(&shows("raft"));
    assert_eq!(final_hash(&mut page), "");
    page.finish();
}

fn leader_is_crashed_until_no_majority_is_left_and_a_puzzle_follows() {
    let mut page = Page::open("", View::DESKTOP);
    let offers_puzzle = "document.querySelector('.hero-actions .next-step').checkVisibility()";
    page.fast_forward_until("document.querySelector('#live-figure [data-painted]')");
    let sentence = "document.querySelector('.figure-sentence').textContent";
    for result in ["of 5 votes", "of 5 votes", "nobody can win"] {
        assert_eq!(page.eval("document.querySelector('.hero-actions button').innerText"), "Crash the leader");
        assert_eq!(page.eval(offers_puzzle), false);
        let previous = page.eval(sentence);
        page.click(".hero-actions button");
        page.fast_forward_until(&format!("{sentence} !== {previous} && {sentence}.includes({result:?})"));
    }
    page.click(".hero-actions .next-step");
    page.wait_for("document.querySelector('#puzzle-title')?.textContent.includes('two leaders')");
    page.finish();
}

fn gallery_has_a_picture_of_each_topic_and_shows_progress() {
    for language in [Language::English, Language::Chinese] {
        let mut page = Page::open("", View { language, ..View::PHONE });
        page.eval(
            "localStorage.setItem('faultscope.lessons', 'raft/two-leaders raft/figure-8 raft/other queue/redelivery queue/other'), true",
        );
        page.set_hash("#programmers");
        page.wait_for("!document.querySelector('.home')");
        page.click(".brand");
        page.wait_for("/2 (of|\\/) 8/.test(document.querySelector('.topic-list small')?.innerText)");
        page.wait_for("document.querySelector('[data-topic=queue]').dataset.done?.startsWith('✓ 1 /')");
        let shown = "[...document.querySelectorAll('.topic-list img')].filter(it => it.checkVisibility())";
        page.wait_for(&format!("{shown}.length === {}", LABS.len()));
        page.eval(&format!("{shown}.forEach(it => it.loading = 'eager'), true"));
        page.wait_for(&format!("{shown}.every(it => it.naturalWidth > 0)"));
        assert_eq!(page.eval("document.documentElement.scrollWidth <= innerWidth"), true);
        page.finish();
    }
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
    page.fast_forward_until("new URLSearchParams(location.search).get('filter') === '２pc'");
    let address = page.eval("location.href");
    page.navigate_to_blank();
    page.navigate(address.as_str().unwrap());
    page.wait_for("document.querySelector('[role=status]')?.innerText === 'Matching terms: 1'");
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

fn syllabus_lists_core_lessons_and_leads_to_a_ready_assignment() {
    let mut page = Page::open("", View::DESKTOP);
    page.click(".home-links a");
    page.wait_for("document.querySelector('#on-call')");
    let assigned = page
        .eval("[...document.querySelectorAll('[data-lesson]:not(.further *)')].map(it => it.dataset.lesson)");
    let assigned: Vec<String> = serde_json::from_value(assigned).unwrap();
    for lab in LABS {
        for lesson in lab.lessons.iter().filter(|lesson| lesson.is_core) {
            assert!(assigned.contains(&format!("{}/{}", lab.id, lesson.id)), "{}/{}", lab.id, lesson.id);
        }
    }
    page.click("#commit summary");
    page.click("#commit h4 .btn");
    page.wait_for("document.querySelector('#app')");
    page.wait_for_app();
    page.click(".use-ready");
    page.wait_for(
        "document.querySelector('#assignment-link')?.value.includes('exercise.commit.two-phase-commit')",
    );
    page.finish();
}

fn app_keeps_the_static_title_and_links_to_chapters() {
    let source = fs::read_to_string(dist_dir().join("index.html")).unwrap();
    for path in LABS.iter().flat_map(|lab| ["", "zh/"].map(|folder| format!("book/{folder}{}.html", lab.id)))
    {
        assert!(source.contains(&path), "crawlers need a static link to {path}");
    }
    let mut page = Page::open("", View::DESKTOP);
    let title = page.eval("document.title");
    assert!(source.contains(&format!("<title>{}</title>", title.as_str().unwrap())), "{title}");
    page.finish();
}

fn topic_opens_lab_and_logo_returns_home() {
    let mut page = Page::open("", View::DESKTOP);
    for lab in LABS {
        page.click(&format!(".topic-list a[href='#{}']", lab.id));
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
        page.wait_for("document.querySelector('.topic-list')");
    }
    page.eval("history.back(), true");
    wait_for_lab(&mut page, LABS[LABS.len() - 1].id);
    page.finish();
}

fn run_opens_from_spec_or_link(lab: &'static Lab) {
    let text = spec_at_step(lab, 33);
    for input in [text.clone(), format!("https://example.org/course/#{text}")] {
        let mut page = Page::open("#programmers", View::DESKTOP);
        page.click("#open-run");
        page.type_text(&input);
        page.click(".open-run button[type=submit]");
        wait_for_lab(&mut page, lab.id);
        assert_eq!(current_step(&mut page), 33, "{input}");
        page.finish();
    }
}

fn invalid_run_spec_shows_inline_error() {
    let mut page = Page::open("#programmers", View::DESKTOP);
    page.click("#open-run");
    page.key("Enter");
    page.wait_for("document.querySelector('#open-run-error').innerText.trim() !== ''");
    page.type_text("nowhere:x");
    page.wait_for("document.querySelector('#open-run-error').innerText.trim() === ''");
    page.key("Enter");
    page.wait_for("document.querySelector('#open-run-error').innerText.includes('nowhere')");
    assert_eq!(page.eval("location.hash"), "#programmers");
    page.wait_for("document.querySelector('#open-run').getAttribute('aria-invalid') === 'true'");
    page.finish();
}
