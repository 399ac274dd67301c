//! The service worker: the site works offline after the first visit, and never mixes files from two versions.

use std::path::Path;

use super::harness::{Server, dist_dir, serve};
use super::site_fixtures::site_copy;
use crate::prelude::*;

checks![
    Once(home_lab_and_lesson_work_offline),
    Once(chapter_is_cached_on_first_use),
    Once(page_that_is_not_cached_explains_itself),
    Once(home_has_its_pictures_although_it_was_never_visited),
    Once(playground_of_a_first_visit_works_offline),
    Once(playground_opens_although_storage_is_full),
    Once(optional_file_of_a_newer_version_advises_a_reload),
    Once(update_applies_atomically_after_old_tabs_close),
    Once(site_is_cached_although_the_host_adds_to_its_pages),
    Once(root_does_not_answer_for_the_folder_of_a_release),
    Once(partially_deployed_site_is_not_cached)
];

/// Waits until the service worker has cached the site and is active.
fn wait_until_cached(page: &mut Page) {
    page.wait_for("navigator.serviceWorker.getRegistration().then(it => it?.active?.state === 'activated' && !it.installing)");
}

fn reload(page: &mut Page) {
    page.eval("window.isBefore = true, setTimeout(() => location.reload()), true");
    page.wait_for("window.isBefore === undefined");
    page.wait_for_app();
}

/// An addition to the updated service worker, which runs in real time. It records in the cache `checks` each time
/// that it has counted the open tabs, and reports their number on request.
const OBSERVE_UPDATE_JS: &str = "
    const listTabs = clients.matchAll.bind(clients);
    clients.matchAll = async (options) => {
        const tabs = await listTabs(options);
        await (await caches.open('checks')).put(crypto.randomUUID(), new Response());
        return tabs;
    };
    addEventListener('message', ({ ports: [port] }) => {
        if (port) listTabs({ includeUncontrolled: true }).then(tabs => port.postMessage(tabs.length));
    });";

/// Waits until the pending update has counted the open tabs `count` times, which it does shortly after a page
/// starts. A tab that is reloading or closing at that moment would not be counted.
fn wait_for_activation_checks(page: &mut Page, count: u32) {
    page.wait_for(&format!("caches.open('checks').then(it => it.keys()).then(it => it.length >= {count})"));
}

fn home_lab_and_lesson_work_offline() {
    let lab = LABS.iter().find(|lab| !lab.lessons.is_empty()).unwrap();
    let folder = site_copy();
    let site = serve(folder.path().to_owned());
    let mut page = Page::open_with_service_worker(&site, "", View::DESKTOP);
    wait_until_cached(&mut page);
    let url = site.url();
    drop(site);
    page.wait_for("fetch('./icon.svg', { cache: 'reload' }).then(() => true, () => true)");

    reload(&mut page);
    page.wait_for("document.querySelector('.first-frame svg')");
    super::lab_page::load_home_figure(&mut page);
    assert!(page.eval("navigator.serviceWorker.controller !== null").as_bool().unwrap());
    page.navigate(&format!("{url}?again#{}:{}", lab.id, lab.variants[0].info().id));
    page.wait_for_app();
    wait_for_lab(&mut page, lab.id);
    open_place(&mut page, "lessons");
    page.click(".lesson-list button");
    page.wait_for("document.querySelector('.lesson .lesson-nav')");
    let response = page.eval(&format!(
        "faultscope_request({{ fingerprint: {{ run: '{}:{}', steps: 50 }} }})",
        lab.id,
        lab.variants[0].info().id
    ));
    assert!(
        response.as_str().is_some_and(|response| response.starts_with("50 ")),
        "the worker should start offline: {response}"
    );
    drop(page.close()); // Network errors are expected while offline.
}

fn chapter_is_cached_on_first_use() {
    let site = serve(dist_dir());
    let mut page = Page::open_with_service_worker(&site, "", View::PHONE);
    wait_until_cached(&mut page);
    let url = site.url();
    let is_cached = |path: &str| format!("caches.match('{url}book/{path}').then(Boolean)");
    assert_eq!(page.eval(&is_cached("raft.html")), false);
    page.navigate(&format!("{url}book/raft.html#first-election"));
    page.wait_for(&is_cached("raft.html"));
    page.wait_for("document.images.length && Promise.all([...document.images].map(it => caches.match(it.src))).then(it => it.every(Boolean))");
    drop(site);

    page.eval("window.isBefore = true, setTimeout(() => location.reload()), true");
    page.wait_for("window.isBefore === undefined && document.readyState === 'complete'");
    page.wait_for("[...document.querySelectorAll('.result .wide')].every(it => it.naturalWidth > 0)");
    page.eval("document.querySelector('fault-scope').scrollIntoView(), true");
    page.wait_for("document.querySelector('fault-scope').ready");
    drop(page.close()); // Network errors are expected while offline.
}

fn page_that_is_not_cached_explains_itself() {
    let site = serve(dist_dir());
    let mut page = Page::open_with_service_worker(&site, "", View::DESKTOP);
    wait_until_cached(&mut page);
    let url = site.url();
    drop(site);
    for path in ["book/ring.html#keys", "book/zh/raft.html", "faultscope.html", "v1.0.0/#play:raft"] {
        page.navigate(&format!("{url}{path}"));
        page.wait_for(&format!("location.href === '{url}{path}' && document.readyState === 'complete'"));
        assert_eq!(
            page.eval("document.querySelector('h1').innerText"),
            "This page needs a connection",
            "{path}"
        );
        let links = page.eval("[...document.querySelectorAll('main a')].map(it => it.href)");
        assert_eq!(links, json!([format!("{url}{}", path.split('#').next().unwrap()), url]));
    }
    page.click("main a:last-child");
    page.wait_for_app();
    page.navigate(&format!("{url}glossary.html?from=course"));
    page.wait_for("document.querySelector('.term-filter')");
    drop(page.close()); // Network errors are expected while offline.
}

fn home_has_its_pictures_although_it_was_never_visited() {
    let site = serve(dist_dir());
    let mut page = Page::open_with_service_worker(&site, "#play:raft", View::DESKTOP);
    wait_until_cached(&mut page);
    let url = site.url();
    drop(site);
    page.navigate(&format!("{url}?again"));
    page.wait_for("location.search && document.querySelector('.thumbnail img')");
    let shown = page.eval(
        "Promise.all([...document.querySelectorAll('.thumbnail img')]
            .map(it => Object.assign(it, { loading: 'eager' }).decode().then(() => true, () => it.src)))",
    );
    assert!(shown.as_array().unwrap().iter().all(|it| it == true), "{shown}");
    drop(page.close()); // Network errors are expected while offline.
}

/// Opens the home page under the control of the service worker.
fn open_controlled(site: &Server) -> Page {
    let mut page = Page::open_with_service_worker(site, "", View::DESKTOP);
    wait_until_cached(&mut page);
    reload(&mut page);
    page
}

const IS_EDITOR_CACHED_JS: &str =
    "caches.match(document.querySelector('meta[name=faultscope-editor-style]').content).then(Boolean)";

fn playground_of_a_first_visit_works_offline() {
    let site = serve(dist_dir());
    let mut page = Page::open_with_service_worker(&site, "#playground:echo", View::DESKTOP);
    page.fast_forward_until("document.querySelector('.CodeMirror')");
    page.wait_for(
        "Promise.all(performance.getEntriesByType('resource').filter(it => /\\.(wasm|js|css)/.test(it.name))
            .map(it => caches.match(it.name, { ignoreVary: true }))).then(copies => copies.every(Boolean))",
    );
    drop(site);
    reload(&mut page);
    page.fast_forward_until("document.querySelector('.CodeMirror')");
    page.finish();
}

fn playground_opens_although_storage_is_full() {
    let site = serve(dist_dir());
    for is_full in [true, false] {
        let mut page = open_controlled(&site);
        if is_full {
            page.call("Storage.overrideQuotaForOrigin", json!({ "origin": site.origin(), "quotaSize": 1 }));
        }
        page.set_hash("playground:broadcast");
        page.fast_forward_until("document.querySelector('.CodeMirror')");
        page.wait_for(&format!("(await {IS_EDITOR_CACHED_JS}) !== {is_full}"));
        page.finish();
    }
}

fn optional_file_of_a_newer_version_advises_a_reload() {
    let folder = site_copy();
    let site = serve(folder.path().to_owned());
    let mut page = open_controlled(&site);
    fs::write(folder.path().join("code-editor.css"), ".newer {}").unwrap();
    page.set_hash("playground:broadcast");
    page.fast_forward_until("document.querySelector('.error-card [data-recovery=reload]')");
    assert!(text_content(&mut page, ".error-card p").contains("the site was updated"));
    assert_eq!(page.eval(IS_EDITOR_CACHED_JS), false, "versions should not be mixed");
    drop(page.close()); // The rejected file causes an expected console error.
}

/// Simulates a new release: edits a lesson and the home page, and updates the cache manifest. Returns the new
/// lesson file.
fn publish_update(folder: &Path, page: &mut Page) -> String {
    let lesson = "lessons/raft.json";
    let text = fs::read_to_string(folder.join(lesson)).unwrap().replacen("  en: ", "  en: Newer. ", 1);
    fs::write(folder.join(lesson), &text).unwrap();
    let index = fs::read_to_string(folder.join("index.html")).unwrap();
    let index = index.replace(
        "<meta name=\"description\"",
        "<meta name=\"newer\" content=\"yes\">\n<meta name=\"description\"",
    );
    let stated = format!("<meta name=\"faultscope-digest\" content=\"{}\"></head>", digest(page, &index));
    fs::write(folder.join("index.html"), index.replace("</head>", &stated)).unwrap();
    let mut manifest = fs::read_to_string(folder.join("offline.js")).unwrap();
    for (name, text) in [(format!("./{lesson}"), &text), ("./".to_owned(), &index)] {
        let digest = digest(page, text);
        let start = manifest.find(&format!("[\"{name}\",\"")).unwrap() + name.len() + 5;
        let end = start + manifest[start..].find('"').unwrap();
        manifest.replace_range(start..end, &digest);
    }
    let start = manifest.find("\"version\":\"").unwrap() + "\"version\":\"".len();
    manifest.replace_range(start..start + 16, "AnotherVersion..");
    fs::write(folder.join("offline.js"), manifest + OBSERVE_UPDATE_JS).unwrap();
    text
}

fn digest(page: &mut Page, text: &str) -> String {
    let quoted = Value::from(text);
    let digest = page.eval(&format!(
        "crypto.subtle.digest('SHA-256', new TextEncoder().encode({quoted}))
            .then(it => btoa(String.fromCharCode(...new Uint8Array(it).slice(0, 12))))"
    ));
    digest.as_str().unwrap().to_owned()
}

/// Returns whether the page and a fetched lesson, respectively, come from the new version.
fn is_updated(page: &mut Page) -> (bool, bool) {
    let newer = page.eval("Boolean(document.querySelector('meta[name=newer]'))").as_bool().unwrap();
    let lesson = page.eval("fetch('lessons/raft.json').then(it => it.text())");
    (newer, lesson.as_str().unwrap().contains("Newer. "))
}

fn update_applies_atomically_after_old_tabs_close() {
    let folder = site_copy();
    let site = serve(folder.path().to_owned());
    let mut page = Page::open_with_service_worker(&site, "", View::DESKTOP);
    // A service worker with DevTools attached stays busy and cannot be replaced.
    page.call("Target.setAutoAttach", json!({ "autoAttach": false, "waitForDebuggerOnStart": false }));
    wait_until_cached(&mut page);
    reload(&mut page);
    assert_eq!(is_updated(&mut page), (false, false));

    let release_cache = json!(format!("faultscope {}v1.0.0/ version", site.url()));
    page.eval(&format!("caches.open({release_cache}).then(() => true)"));
    publish_update(folder.path(), &mut page);
    assert_eq!(
        is_updated(&mut page),
        (false, false),
        "the open page should not see the server's newer lesson"
    );
    page.eval("navigator.serviceWorker.getRegistration().then(it => it.update()).then(() => true)");
    page.wait_for("navigator.serviceWorker.getRegistration().then(it => it.waiting)");
    assert_eq!(is_updated(&mut page), (false, false), "the update should wait in the background");

    // While another tab uses the old version, every tab stays on it.
    page.eval("window.other = open('./', 'other'), true");
    page.wait_for("other.document.querySelector('.home-top:not(.shell)')");
    wait_for_activation_checks(&mut page, 1);
    reload(&mut page);
    wait_for_activation_checks(&mut page, 2);
    page.eval("window.other = open('', 'other'), true");
    assert_eq!(is_updated(&mut page), (false, false), "both tabs should stay on the old version");
    page.eval("window.other.close(), true");
    // A closed tab counts as a client for a while.
    page.wait_for(
        "navigator.serviceWorker.getRegistration().then(({ waiting }) => new Promise(resolve => {
            const { port1, port2 } = new MessageChannel();
            port1.onmessage = ({ data }) => resolve(data === 1);
            waiting.postMessage('count tabs', [port2]);
        }))",
    );

    reload(&mut page);
    page.wait_for("navigator.serviceWorker.getRegistration().then(it => !it.waiting)");
    page.wait_for("document.querySelector('meta[name=newer]')");
    page.wait_for_app();
    assert_eq!(is_updated(&mut page), (true, true), "all files should come from the new version");
    assert_eq!(
        page.eval(&format!("caches.delete({release_cache})")),
        true,
        "a release should keep its cache"
    );
    let cache_count =
        page.eval("caches.delete('checks').then(() => caches.keys()).then(names => names.length)");
    assert_eq!(cache_count, 1, "the old cache should be deleted");
    // Chromium reports the old service worker's termination as a crash.
    let errors = page.close();
    assert!(errors.iter().all(|error| error == "the page crashed"), "{errors:?}");
}

fn site_is_cached_although_the_host_adds_to_its_pages() {
    let folder = site_copy();
    for name in ["index.html", "embed.html", "teachers.html"] {
        let path = folder.path().join(name);
        fs::write(&path, fs::read_to_string(&path).unwrap().replace("</body>", "<!-- added --></body>"))
            .unwrap();
    }
    let site = serve(folder.path().to_owned());
    let mut page = Page::open_with_service_worker(&site, "", View::DESKTOP);
    wait_until_cached(&mut page);
    page.finish();
}

fn root_does_not_answer_for_the_folder_of_a_release() {
    let folder = site_copy();
    for name in ["v1.0.0", "videos"] {
        fs::create_dir(folder.path().join(name)).unwrap();
        fs::write(folder.path().join(name).join("a.txt"), "server").unwrap();
    }
    let site = serve(folder.path().to_owned());
    let mut page = Page::open_with_service_worker(&site, "", View::DESKTOP);
    wait_until_cached(&mut page);
    reload(&mut page);
    let sources = page.eval(
        "Promise.all(['v1.0.0/a.txt', 'videos/a.txt'].map(async path => {
            await (await caches.open((await caches.keys())[0])).put(path, new Response('worker'));
            return (await fetch(path)).text();
        }))",
    );
    assert_eq!(sources, json!(["server", "worker"]));
    page.finish();
}

fn partially_deployed_site_is_not_cached() {
    ["lessons/raft.json", "teachers.html"].into_iter().for_each(check_mismatch_prevents_caching);
}

/// Asserts that nothing is cached if the file `name` does not match its digest in the manifest.
fn check_mismatch_prevents_caching(name: &str) {
    let folder = site_copy();
    let site = serve(folder.path().to_owned());
    fs::write(folder.path().join(name), "another").unwrap();
    let mut page = Page::open_with_service_worker(&site, "", View::DESKTOP);
    let final_state = page.eval(
        "navigator.serviceWorker.register('./offline.js').then(it => new Promise(resolve => {
            const worker = it.installing ?? it.waiting ?? it.active;
            if (!worker) return resolve('redundant');
            const check = () => ['redundant', 'activated'].includes(worker.state) && resolve(worker.state);
            worker.addEventListener('statechange', check);
            check();
        }))",
    );
    assert_eq!(final_state, "redundant", "installation should fail");
    assert_eq!(page.eval("caches.keys().then(names => names.length)"), 0);
    drop(page.close()); // The failed installation causes an expected console error.
}
