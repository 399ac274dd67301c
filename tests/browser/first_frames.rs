//! The pre-rendered frames that the shell shows until the app paints.

use crate::prelude::*;

checks![
    EveryLab(frame_is_first_live_frame_of_its_link),
    Once(frame_follows_language_screen_and_reduced_motion),
    Once(home_page_shows_a_still_and_keeps_an_early_press),
    Once(lesson_frame_stays_while_lesson_loads),
    Once(links_to_other_runs_show_no_frame)
];

/// A viewport in which the diagram has the size of the frames, so that both abbreviate the same labels.
const LAPTOP: View = View { height: 720, ..View::DESKTOP };

/// A script that holds back the WebAssembly module and lessons until `release(NAME)`. It records the fetched
/// URLs and each canvas's first texts, and makes the user a first-time visitor.
const PROBE_JS: &str = "{
    const gates = {};
    const gate = (name) => (gates[name] ??= Promise.withResolvers());
    window.release = (...names) => names.forEach((name) => gate(name).resolve());
    const { fetch } = window, { fillText } = CanvasRenderingContext2D.prototype;
    window.fetched = [];
    window.fetch = async (url, options) => {
        fetched.push(String(url));
        if (String(url).includes('_bg.wasm')) await gate('module').promise;
        if (String(url).includes('.json')) await gate('lessons').promise;
        return fetch(url, options);
    };
    CanvasRenderingContext2D.prototype.fillText = function (text, ...at) {
        if (!this.canvas.hasAttribute('data-painted')) (this.canvas.firstTexts ??= []).push(text);
        fillText.call(this, text, ...at);
    };
    Storage.prototype.getItem = () => null;
    window.pictures = () => [...document.querySelectorAll('.first-frame svg')].filter((it) => it.checkVisibility());
}";

const FRAME_TEXTS_JS: &str =
    "pictures().map(it => [...it.querySelectorAll('text')].map(it => it.textContent))";
const LIVE_TEXTS_JS: &str = "[...document.querySelectorAll('.diagram canvas')].map(it => it.firstTexts)";

fn lesson_link(lab: &Lab) -> String {
    format!("?lesson={}#{}", lab.lessons[0].id, lab.id)
}

/// Opens a link without starting the app, and waits for its pictures.
fn open_shell(link: &str, view: View, picture_count: usize) -> Page {
    let mut page = Page::load_with_script(link, view, PROBE_JS);
    page.wait_for(&format!("pictures().length === {picture_count}"));
    page
}

/// Returns the left, top, right and bottom edges of an element.
fn edges(page: &mut Page, element_js: &str) -> Vec<f64> {
    let edges = page.eval(&format!(
        "(it => [it.left, it.top, it.right, it.bottom])({element_js}.getBoundingClientRect())"
    ));
    edges.as_array().unwrap().iter().filter_map(Value::as_f64).collect()
}

/// Checks that the live diagram replaces the link's frame with the same texts, in about the same place.
fn assert_frame_matches_diagram(lab: &Lab, link: &str, view: View) {
    let mut page = open_shell(link, view, 1);
    let (texts, frame_edges) = (page.eval(FRAME_TEXTS_JS), edges(&mut page, "pictures()[0]"));
    let label = page.eval("pictures()[0].querySelector('title').textContent");
    let lang = if view.language == Language::Chinese { Lang::Zh } else { Lang::En };
    assert!(label.as_str().unwrap().contains(lab.title.get(lang)), "{link}: {label}");
    page.eval("release('module', 'lessons')");
    page.fast_forward_until(
        "document.querySelector('canvas[data-painted]') && !document.querySelector('.first-frame')",
    );
    assert_eq!(page.eval(LIVE_TEXTS_JS), texts, "{link}");
    let live_edges = edges(&mut page, "document.querySelector('.diagram-canvas')");
    // The height of the lesson's text and of the lab's controls is not known in advance.
    let is_near = frame_edges.iter().zip(&live_edges).all(|(frame, live)| (frame - live).abs() < 80.0);
    assert!(is_near, "{link}: {frame_edges:?} and {live_edges:?}");
    page.finish();
}

fn frame_is_first_live_frame_of_its_link(lab: &'static Lab) {
    for link in [format!("#{}", lab.id), lesson_link(lab)] {
        assert_frame_matches_diagram(lab, &link, LAPTOP);
    }
}

fn frame_follows_language_screen_and_reduced_motion() {
    let lab = raft();
    let chinese_phone = View { language: Language::Chinese, ..View::PHONE };
    assert_frame_matches_diagram(lab, &format!("#{}:{}", lab.id, lab.variants[0].info().id), chinese_phone);
    assert_frame_matches_diagram(lab, &format!("#{}", lab.id), View { reduced_motion: true, ..LAPTOP });
    assert_frame_matches_diagram(lab, &lesson_link(lab), View { reduced_motion: true, ..LAPTOP });
}

fn home_page_shows_a_still_and_keeps_an_early_press() {
    let mut page = open_shell("", View { width: 1280, ..LAPTOP }, 1);
    page.click(".topic-cards [data-topic=ring]");
    page.wait_for("pictures()[0]?.textContent.includes('cache-3')");
    page.click(".hero-actions:not([hidden]) button");
    page.eval("release('module')");
    page.fast_forward_until("document.querySelector('.figure-sentence')?.innerText.includes('cache-4')");
    assert_eq!(
        page.eval("[pictures().length, document.activeElement.matches('.hero-actions button')]"),
        json!([0, true])
    );
    page.finish();
}

fn lesson_frame_stays_while_lesson_loads() {
    let mut page = open_shell(&lesson_link(raft()), LAPTOP, 1);
    let texts = page.eval(FRAME_TEXTS_JS);
    page.eval("release('module')");
    page.wait_for_app();
    assert_eq!(page.eval(FRAME_TEXTS_JS), texts);
    assert_eq!(page.eval(LIVE_TEXTS_JS), json!([null]), "the lab's opening scenario should not be painted");
    page.finish();
}

fn links_to_other_runs_show_no_frame() {
    let Lab { id, opening, variants, lessons, .. } = raft();
    let (default, other, lesson) = (variants[0].info().id, variants[1].info().id, lessons[0].id);
    let links = [
        format!("#{id}:{default};r1;s7"),
        format!("#{id}:{other}"),
        format!("#{opening}"),
        format!("#{id}:{default}&vs={other}"),
        format!("#{id}&lesson=abc"),
        format!("?lesson=unknown#{id}"),
        format!("?lesson={lesson}#{id}:{default};r1;s7;plesson_{lesson}_2"),
        format!("?embed#{id}"),
        "#unknown".to_owned(),
    ];
    for link in links {
        let mut page = Page::load_with_script(&link, View::DESKTOP, PROBE_JS);
        assert_eq!(page.eval("fetched.filter(url => url.includes('frames/'))"), json!([]), "{link}");
        page.finish();
    }

    let mut page = open_shell(&format!("#{id}"), View::DESKTOP, 1);
    page.eval(&format!("location.hash = '{id}:{other}'"));
    page.wait_for("!document.querySelector('.first-frame')");
    page.finish();
}
