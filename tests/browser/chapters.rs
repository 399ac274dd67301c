//! The chapters of the book: their links, their embeds and stills, and their layout on a phone.

use std::collections::BTreeSet;

use super::axe::{Audit, assert_no_violations};
use super::harness::{Theme, built_site, dist_dir};
use crate::prelude::*;

checks![
    Once(chapters_have_every_lesson_and_no_broken_link),
    Once(lesson_anchors_lead_to_a_heading_or_the_closing_list),
    Once(figure_works_in_place),
    Once(names_follow_their_figure_and_point_into_it),
    Once(term_is_defined_in_place),
    Once(every_block_replaces_its_still_without_moving_the_text),
    Once(leaving_while_figures_load_is_no_error),
    Once(blocks_are_stills_without_javascript),
    Once(unread_chapter_prints_every_still),
    Once(chapters_fit_a_phone),
    Once(chapter_follows_the_theme_and_switches_language)
];

const PHONE: View = View { width: 390, height: 760, ..View::PHONE };
const MAX_PHONE_SCREENS: f64 = 25.0;

/// Whether each figure shows only its result, in one width, which has loaded and is described.
const HAS_STILLS_JS: &str = "document.images.length > 0 && [...document.querySelectorAll('figure')].every(figure => {
    const shown = [...figure.querySelectorAll('img')].filter(it => it.checkVisibility({ visibilityProperty: true }));
    return shown.length === figure.querySelectorAll('.result .wide').length
        && shown.every(it => it.src.endsWith('.svg') && it.naturalWidth > 0 && it.alt.length > 30);
})";

pub(crate) fn open_chapter(path: &str, view: View) -> Page {
    let site = built_site();
    Page::open_url(&site.origin(), &format!("{}book/{path}", site.url()), view)
}

/// Returns the values of an attribute in a page.
pub(crate) fn attributes<'a>(html: &'a str, name: &str) -> Vec<&'a str> {
    html.split(&format!(" {name}=\"")).skip(1).map(|rest| rest.split('"').next().unwrap()).collect()
}

fn chapters_have_every_lesson_and_no_broken_link() {
    let labs = LABS.iter().filter(|lab| !lab.variants[0].info().traits.has_editor);
    for (lab, folder) in labs.flat_map(|lab| [(lab, "book"), (lab, "book/zh")]) {
        let path = dist_dir().join(folder).join(format!("{}.html", lab.id));
        let html = fs::read_to_string(&path).unwrap();
        let body = html.split_once("<body>").unwrap().1;
        let ids = attributes(body, "id");
        assert_eq!(ids.iter().collect::<BTreeSet<_>>().len(), ids.len(), "{} repeats an id", path.display());
        for source in lab.lessons {
            let is_linked = body.contains(&format!("?lesson={}#", source.id));
            assert!(is_linked && ids.contains(&source.id), "{}: {}", path.display(), source.id);
        }
        let urls = [attributes(body, "href"), attributes(body, "src")].concat();
        for url in urls.into_iter().filter(|url| !url.starts_with("https://")) {
            let (file, fragment) = url.split_once('#').unwrap_or((url, ""));
            let target = path.with_file_name(file.split('?').next().unwrap());
            assert!(file.is_empty() || target.exists(), "{}: {url}", path.display());
            // The fragment of the app's URL is a run, and a still with one frame ignores its own.
            if !fragment.is_empty() && (file.is_empty() || file.ends_with(".html")) {
                let page = if file.is_empty() { html.clone() } else { fs::read_to_string(target).unwrap() };
                assert!(page.contains(&format!(" id=\"{fragment}\"")), "{}: {url}", path.display());
            }
        }
    }
}

fn lesson_anchors_lead_to_a_heading_or_the_closing_list() {
    let mut page = open_chapter("raft.html#first-election", PHONE);
    let is_in_view = "(({ top }) => top >= 0 && top < innerHeight)(document.querySelector(':target').getBoundingClientRect())";
    page.wait_for(is_in_view);
    for lesson in raft().lessons {
        let id = lesson.id;
        page.eval(&format!("location.hash = '{id}'"));
        page.wait_for(&format!(
            "document.querySelector(':target').closest(`h2#{id}, h3#{id}, li:has([href*='={id}#'])`) && {is_in_view}"
        ));
    }
    page.finish();
}

/// Scrolls to the block with a zero-based index, defines it as `embed`, and waits until its still has gone.
pub(crate) fn load_block(page: &mut Page, index: u64) {
    page.eval(&format!(
        "window.embed = document.querySelectorAll('fault-scope')[{index}], embed.scrollIntoView(), true"
    ));
    page.wait_for("embed.ready && getComputedStyle(embed.nextElementSibling).visibility === 'hidden'");
}

fn figure_works_in_place() {
    for (path, view) in
        [("raft.html", View::DESKTOP), ("zh/commit.html", View { theme: Theme::Dark, ..PHONE })]
    {
        let mut page = open_chapter(path, view);
        load_block(&mut page, 0);
        page.eval(
            "window.frame = embed.shadowRoot.querySelector('iframe'), window.before = embed.currentRun",
        );
        assert_eq!(
            page.eval("frame.contentDocument.documentElement.lang"),
            page.eval("document.documentElement.lang")
        );
        let center = page.eval(
            "{ const [outer, button] = [frame, frame.contentDocument.querySelector('.direct-controls .btn')]
                   .map(it => it.getBoundingClientRect());
               [outer.x + button.x + button.width / 2, outer.y + button.y + button.height / 2] }",
        );
        page.click_at(center[0].as_f64().unwrap(), center[1].as_f64().unwrap());
        page.wait_for("embed.currentRun !== before");
        page.finish();
    }
}

fn names_follow_their_figure_and_point_into_it() {
    let mut page = open_chapter("commit.html", View::WITH_PIXELS);
    let index = page.eval("(window.chip = document.querySelector('.node-name')).dataset.figure - 1");
    let fill = "getComputedStyle(chip).backgroundColor";
    let first_fill = page.eval(fill);
    load_block(&mut page, index.as_u64().unwrap());
    assert_eq!(page.eval(fill), first_fill);
    // The frame answers only after it has applied the page's colours.
    page.eval("embed.highlight().then(() => true)");
    let picture =
        "embed.shadowRoot.querySelector('iframe').contentDocument.querySelector('canvas').toDataURL()";
    for target in ["chip", "document.body"] {
        page.eval(&format!(
            "window.before = {picture}, {target}.dispatchEvent(new Event('mousemove', {{ bubbles: true }}))"
        ));
        page.wait_for(&format!("{picture} !== before"));
    }
    page.eval("embed.act(`crash.${chip.dataset.node}`).then(() => embed.pause()).then(() => true)");
    page.wait_for(&format!("{fill} !== {first_fill}"));
    page.finish();
}

fn term_is_defined_in_place() {
    let mut page = open_chapter("zh/raft.html", PHONE);
    page.eval(
        "window.term = document.querySelector('p > [href*=glossary]'), term.focus(), term.click(), true",
    );
    page.wait_for("definition.matches(':popover-open:focus') && term.title && definition.textContent.includes(term.title)");
    let is_in_view = "(it => it.x > 0 && it.y > 0 && it.right < innerWidth && it.bottom < innerHeight + 1)";
    assert_eq!(page.eval(&format!("{is_in_view}(definition.getBoundingClientRect())")), true);
    assert_eq!(page.eval("definition.hidePopover(), document.activeElement === term"), true);
    page.eval("term.click(), definition.querySelector('a').focus(), true");
    page.key("Tab");
    page.wait_for("!definition.matches(':popover-open')");
    page.finish();
}

fn every_block_replaces_its_still_without_moving_the_text() {
    let heights = "[...document.querySelectorAll('figure')].map(it => it.offsetHeight)";
    for (path, view) in [("raft.html", PHONE), ("ring.html", View::DESKTOP), ("zh/commit.html", PHONE)] {
        let mut page = open_chapter(path, view);
        let before = page.eval(heights);
        let last_still =
            "[...document.images].findLast(it => it.checkVisibility({ visibilityProperty: true }))";
        assert_eq!(page.eval(&format!("{last_still}.matches('figure:last-of-type [src$=first]')")), true);
        // A block may report its height just after it is ready, so the heights are compared last.
        for index in 0..page.eval(&format!("{heights}.length")).as_u64().unwrap() {
            load_block(&mut page, index);
        }
        assert_eq!(page.eval(heights), before, "{path}");
        page.finish();
    }
}

fn leaving_while_figures_load_is_no_error() {
    let mut page = open_chapter("../teachers.html", View { height: 3000, ..View::DESKTOP });
    // Nothing resumes these requests, so they are pending when the reader leaves.
    page.call("Fetch.enable", json!({ "patterns": [{ "urlPattern": "*_bg.wasm*" }] }));
    page.navigate(&format!("{}book/ring.html", built_site().url()));
    page.wait_for("[...window.faultscopeModules?.keys() ?? []].some(key => key.includes('_bg.wasm'))");
    page.navigate(&format!("{}teachers.html", built_site().url()));
    page.wait_for("!document.querySelector('fault-scope')");
    page.finish();
}

fn blocks_are_stills_without_javascript() {
    // The harness needs scripts, so the chapter is in a frame that forbids them.
    let site = built_site();
    let mut page = Page::open_url(&site.origin(), &format!("{}tutorials.html", site.url()), View::DESKTOP);
    for width in [390, 1000] {
        page.eval(&format!(
            "new Promise(onload => {{
                const properties = {{ sandbox: 'allow-same-origin', src: 'book/ring.html', width: {width}, onload }};
                document.body.replaceChildren(Object.assign(document.createElement('iframe'), properties));
            }}).then(() => true)"
        ));
        page.wait_for(&format!("(document => {HAS_STILLS_JS})(frames[0].document)"));
        let is_legible = "[...frames[0].document.images].every(it => !it.offsetWidth || it.offsetWidth > 0.9 * it.naturalWidth)";
        assert_eq!(page.eval(is_legible), true, "at {width} px");
        assert_eq!(page.eval("frames[0].document.querySelectorAll('fault-scope:defined').length"), 0);
    }
    let errors = page.close();
    assert!(errors.iter().all(|error| error.contains("Blocked script execution")), "{errors:?}");
}

fn unread_chapter_prints_every_still() {
    let mut page = open_chapter("ring.html", View { theme: Theme::Dark, ..PHONE });
    load_block(&mut page, 0);
    page.eval("document.documentElement.dataset.theme = 'dark'");
    let features = json!([{ "name": "prefers-color-scheme", "value": "dark" }]);
    page.call("Emulation.setEmulatedMedia", json!({ "media": "print", "features": features }));
    assert_eq!(page.eval(HAS_STILLS_JS), true);
    let has_controls =
        "[...document.querySelectorAll('fault-scope, header, nav')].some(it => it.checkVisibility())";
    assert_eq!(page.eval(has_controls), false);
    assert_eq!(page.eval("getComputedStyle(document.body).color"), "rgb(0, 0, 0)");
    assert_eq!(page.eval("getComputedStyle(document.images[0]).colorScheme"), "light");
    page.finish();
}

fn chapters_fit_a_phone() {
    let mut faults = Vec::new();
    for path in LABS.iter().flat_map(|lab| ["", "zh/"].map(|folder| format!("{folder}{}.html", lab.id))) {
        let mut page = open_chapter(&path, PHONE);
        let screens = page.eval("document.documentElement.scrollHeight / innerHeight").as_f64().unwrap();
        faults.extend((screens > MAX_PHONE_SCREENS).then(|| format!("{path} takes {screens:.1} screens")));
        for condition in [
            "document.querySelector('figure')?.getBoundingClientRect().top < innerHeight",
            "[...document.querySelectorAll('html, .table, pre')].every(it => it.scrollWidth <= it.clientWidth)",
        ] {
            faults.extend((page.eval(condition) != true).then(|| format!("{path} fails {condition}")));
        }
        page.finish();
    }
    assert!(faults.is_empty(), "\n{}", faults.join("\n"));
}

fn chapter_follows_the_theme_and_switches_language() {
    let mut page = open_chapter("raft.html#first-election", View::DESKTOP);
    page.eval("localStorage.setItem('faultscope.theme', 'dark'), scrollTo(0, 0), true");
    page.click(".language-switch");
    page.wait_for(
        "location.href.endsWith('/zh/raft.html#first-election') && document.readyState === 'complete'",
    );
    assert_eq!(page.eval("localStorage.getItem('faultscope.language')"), "zh");
    load_block(&mut page, 0);
    page.wait_for(
        "embed.shadowRoot.querySelector('iframe').contentDocument.documentElement.dataset.theme === 'dark'",
    );
    let mut audit = Audit::new(page, View::DESKTOP).without_frames();
    audit.check("chapter");
    assert_no_violations(&audit.finish());
}
