//! The header in the app and on the static pages, and the search page to which it leads.

use super::lab_page::wait_for_place;
use crate::prelude::*;

checks![
    Once(places_share_one_header_and_back_retraces_them),
    Once(search_finds_essays_setups_lessons_and_terms, MainPath),
    Once(enter_waits_for_the_results_of_the_latest_query)
];

/// An expression for the header's height, the addresses of its places and pages, its topics, its visible controls, and the
/// elements and classes on which its styles rely.
const HEADER_JS: &str = "(header => [
    header.offsetHeight,
    [...header.querySelectorAll('.places a, .toolbar a:not([hreflang])')].map(it => it.pathname + it.hash),
    [...header.querySelectorAll('.topics a')].map(it => it.textContent),
    [...header.querySelectorAll('a, button, summary')].filter(it => it.checkVisibility()).length,
    [...header.querySelectorAll('div, nav, details, summary, hr, .brand, .logo, .theme-switch')]
        .map(it => `${it.parentElement.className} > ${it.tagName}.${it.classList}`),
    [...header.querySelectorAll('.logo *')].map(it => it.getAttribute('d') ?? it.getAttribute('r')),
])(document.querySelector('.top-bar'))";

fn places_share_one_header_and_back_retraces_them() {
    for (view, controls) in [(View::DESKTOP, 10), (View::PHONE, 4)] {
        let mut page = Page::open("?lesson=first-election#raft", View { reduced_motion: true, ..view });
        wait_for_lesson_text(&mut page);
        let header = page.eval(HEADER_JS);
        assert_eq!((&header[0], &header[3]), (&json!(48), &json!(controls)));
        assert_eq!(header[2].as_array().unwrap().len(), LABS.len());
        for place in ["play", "practice", "case", "read"] {
            open_place(&mut page, place);
            assert_eq!(page.eval(HEADER_JS), header, "{place}");
        }
        for place in ["case", "practice", "play", "lessons"] {
            page.eval("history.back(), true");
            wait_for_place(&mut page, place);
        }
        wait_for_lesson_text(&mut page);
        open_place(&mut page, "play");
        page.click(".topics summary");
        page.click(".topics [href='#play:ring']");
        wait_for_lab(&mut page, "ring");
        assert_eq!(page.eval("document.querySelector('.top-bar [open]')"), Value::Null);
        page.finish();
    }
}

fn search_finds_essays_setups_lessons_and_terms() {
    let mut page = Page::open("", View::DESKTOP);
    page.click(".search-link");
    page.wait_for("document.querySelector('#find:focus')");
    for (query, result) in [
        ("how servers agree", "li:first-child > [href='book/raft.html']"),
        ("What is Dynamo?", "li:first-child > [href^='book/quorum.html']"),
        ("arcs are not equal", "li:first-child > [href='book/ring.html#uneven-load']"),
        ("enter logs", "li:first-child > [href='#setup:raft/logs']"),
        ("xylophone", ".no-results"),
        ("hinted handoff", ".search-result p"),
    ] {
        page.eval("document.querySelector('#find').select()");
        page.type_text(query);
        page.wait_for(&format!("document.querySelector({result:?})"));
    }
    page.click(".search-result[href='#quorum/hinted-handoff']");
    wait_for_lesson(&mut page, "quorum/hinted-handoff");
    page.eval("history.back(), true");
    page.wait_for("document.querySelector('#find')?.value === 'hinted handoff'");
    page.finish();
}

fn enter_waits_for_the_results_of_the_latest_query() {
    let mut page = Page::open("#search:hinted handoff", View::DESKTOP);
    page.wait_for("document.querySelector('#find:focus') && document.querySelector('.search-result')");
    // Every slice ends after one step, and no second one starts until the test lets it.
    page.eval(
        "window.real = { now: Date.now, nextTask: faultscopeHost.nextTask };
        window.held = [];
        Date.now = () => real.now() + 10 * (window.reads = (window.reads ?? 0) + 1);
        faultscopeHost.nextTask = () => new Promise(resolve => held.push(resolve)), true",
    );
    for query in ["what is a vector clock and what is it for", "how servers agree"] {
        page.eval("document.querySelector('#find').select()");
        page.type_text(query);
        page.wait_for("document.querySelector('.search-results[aria-busy=true]')");
    }
    page.key("Enter");
    page.wait_for("held.length === 2 && document.querySelector('#find:focus')");
    page.eval(
        "Date.now = real.now, faultscopeHost.nextTask = real.nextTask, held.forEach(resume => resume())",
    );
    page.wait_for("document.querySelector('.search-results[aria-busy=false] :focus')");
    assert_eq!(page.eval("document.activeElement.getAttribute('href')"), "book/raft.html");
    page.finish();
}
