//! Tests of the embedded player: clips, the script API, unloading when offscreen, and missing or stale files.

use tempfile::TempDir;

use super::embed::{EmbedFixture, click_card, wait_for_run};
use super::harness::serve;
use super::site_fixtures::site_copy;
use crate::prelude::*;

checks![
    Once(methods_control_a_player_on_another_origin),
    Once(clip_stops_at_its_end_or_loops),
    Once(offscreen_embed_stops_unloads_and_resumes),
    Once(scrolling_text_drives_the_diagram),
    Once(attributes_survive_frameworks_and_modules),
    Once(missing_embed_page_falls_back_or_names_its_url),
    Once(bad_url_gives_one_error),
    Once(fallback_from_another_host_does_not_get_the_page_origin),
    Once(changing_an_attribute_keeps_the_focus),
    Once(stale_page_reloads_once)
];

const CRASH_RUN: &str = "raft:basic;r1;s42;servers=3;@400000crash.n2";

/// Defines the globals `player`, the selected element, and `events`, a log of its events except `timeupdate`.
fn watch(page: &mut Page, selector: &str) {
    page.eval(&format!(
        "window.player = document.querySelector('{selector}'), window.events = [];
         for (const type of ['ready', 'play', 'pause', 'lessonstep', 'violation', 'goal', 'ended', 'error'])
             player.addEventListener(type, () => events.push(type));
         true"
    ));
}

fn methods_control_a_player_on_another_origin() {
    let (fixture, folder) = (EmbedFixture::new(), site_copy());
    let other = serve(folder.path().to_owned());
    let src = other.url().trim_end_matches('/').to_owned();
    let html = format!(
        "<fault-scope src='{src}' run='raft:basic;r1;s42;servers=3'></fault-scope><iframe id=thirdParty></iframe>"
    );
    let mut page = fixture.open_cards(&html, View::DESKTOP);
    watch(&mut page, "fault-scope");
    let state = "[player.ready, player.paused, player.currentTime, player.currentRun]";
    assert_eq!(page.eval(state), json!([false, true, 0, null]));
    page.eval("player.seek({ time: 0.4 }).then(() => player.act('crash.n2')).then(() => player.seek({ time: '0.9s' }))");
    assert_eq!(page.eval(state), json!([true, true, 0.9, CRASH_RUN]));
    let mut expected = faultscope_catalogue::open(CRASH_RUN).unwrap();
    expected.advance(900_000, u64::MAX);
    assert_eq!(page.eval("player.currentStep"), expected.step());
    assert_eq!(page.eval("player.next().then(() => player.currentStep)"), expected.step() + 1);
    assert_eq!(page.eval("player.seek({ step: 7 }).then(() => player.currentStep)"), 7);
    assert_eq!(
        page.eval("player.verdicts.length > 2 && player.verdicts.every(it => it.violated === false)"),
        true
    );
    for (call, part) in
        [("act('crush.n2')", "“crash”"), ("act('crash.n9')", "n9"), ("seek({ time: 'x' })", "invalid time")]
    {
        let message = page.eval(&format!("player.{call}.then(() => 'accepted', error => error.message)"));
        assert!(message.as_str().unwrap().contains(part), "{call}: {message}");
    }
    // Both the host and the frame ignore messages from a third window.
    page.eval(
        "thirdParty.contentWindow.eval(`parent.postMessage({ faultscope: 'error', message: 'forged' }, '*');
            parent.frameOf('fault-scope').contentWindow.postMessage({ faultscope: 'command', command: 'step 9' }, '*')`), true",
    );
    assert_eq!(page.eval("player.pause().then(() => player.pause()).then(() => player.currentStep)"), 7);
    page.eval("player.play().then(() => player.pause()).then(() => player.reset())");
    assert_eq!(page.eval(state), json!([true, true, 0, "raft:basic;r1;s42;servers=3"]));
    assert_eq!(page.eval("events"), json!(["ready", "play", "pause"]));

    let lesson = "run raft:basic;r1;s42;servers=3\\nstep\\n  until time >= 1ms\\n  text: A\\nstep\\n  until time >= 2ms\\n  text: B";
    page.eval(&format!("player.source = '{lesson}', player.seek({{ lessonStep: 2 }})"));
    assert_eq!(page.eval("player.previous().then(() => player.lessonStep)"), 1);
    assert_eq!(page.eval("events.filter(it => it === 'lessonstep').length"), 3);
    let errors = page.close();
    assert!(errors.iter().all(|error| error.contains(&other.origin())), "{errors:?}");
}

fn clip_stops_at_its_end_or_loops() {
    let fixture = EmbedFixture::new();
    let html = format!(
        "<fault-scope run='{CRASH_RUN};t110' start=350ms end=0.45s speed=0.2>The leader crashes.</fault-scope>"
    );
    let mut page = fixture.open_html(&html, View::DESKTOP);
    watch(&mut page, "fault-scope");
    assert_eq!(page.eval("player.innerText.trim()"), "The leader crashes.");
    assert_eq!(page.eval("player.pause().then(() => player.currentTime)"), 0.35);
    for count in [1, 2] {
        page.eval("player.play()");
        page.wait_for(&format!("events.filter(it => it === 'ended').length === {count}"));
        assert_eq!(page.eval("[player.currentTime, player.paused]"), json!([0.45, true]));
    }
    page.eval(
        "window.times = [], player.addEventListener('timeupdate', () => times.push(player.currentTime)),
         player.setAttribute('loop', ''), true",
    );
    page.wait_for("times.filter((time, index) => time < times[index - 1]).length >= 2");
    assert_eq!(page.eval("times.every(time => time >= 0.35 && time <= 0.45)"), true);
    page.finish();
}

fn offscreen_embed_stops_unloads_and_resumes() {
    let fixture = EmbedFixture::new();
    let html = format!("<fault-scope run='{CRASH_RUN}'></fault-scope><p style='height:3000px'>");
    let mut page = fixture.open_html(&html, View::DESKTOP);
    watch(&mut page, "fault-scope");
    page.eval("player.seek({ time: 0.5 }).then(() => player.act('pause.n1')).then(() => player.play())");
    page.eval("scrollTo(0, 2000), true");
    page.wait_for("inside('fault-scope').documentElement.hasAttribute('data-offscreen')");
    let state = "[player.currentRun, player.currentTime, player.paused]";
    let before = page.eval(&format!("player.play().then(() => {state})"));
    page.fast_forward_until("cardOf('fault-scope')?.querySelector('img').naturalWidth > 0");
    assert_eq!(page.eval(state), before, "the run should not advance out of view");
    // A command loads the frame again, and it stays stopped while out of view.
    assert_eq!(page.eval(&format!("player.play().then(() => {state})")), before);
    page.eval("scrollTo(0, 0), true");
    page.wait_for(&format!("player.currentTime > {}", before[1]));
    assert_eq!(page.eval("events"), json!(["ready", "play"]));
    page.finish();
}

fn scrolling_text_drives_the_diagram() {
    let fixture = EmbedFixture::new();
    let mut page = fixture.open("scrolling/index.html", View::DESKTOP);
    watch(&mut page, "fault-scope");
    page.wait_for("player.currentTime === 0.1");
    page.eval("scrollTo(0, 10000), true");
    page.wait_for("player.currentTime === 0.9");
    page.finish();
}

fn attributes_survive_frameworks_and_modules() {
    let fixture = EmbedFixture::new();
    // React and Vue assign a property if the element has one of that name.
    let html = "<!doctype html><link rel=icon href=data:,><script type=module src='../faultscope/fault-scope.js'></script>
        <body><script type=module>const element = document.createElement('fault-scope');
        for (const [name, value] of Object.entries({ lab: 'raft', load: 'view', title: 'Raft' }))
            name in element ? element[name] = value : element.setAttribute(name, value);
        document.body.append(element)</script>";
    fs::write(fixture.folder.path().join("plain/module.html"), html).unwrap();
    let mut page = fixture.open("plain/module.html", View::DESKTOP);
    wait_for_run(&mut page, "fault-scope");
    let shadowed = "(it => it.observedAttributes.filter(name => typeof Object.getOwnPropertyDescriptor(it.prototype, name)?.value === 'function'))";
    assert_eq!(page.eval(&format!("{shadowed}(customElements.get('fault-scope'))")), json!([]));
    page.finish();
}

fn missing_embed_page_falls_back_or_names_its_url() {
    let fixture = EmbedFixture::new();
    fs::remove_file(fixture.folder.path().join("faultscope/embed.html")).unwrap();
    let html = "<fault-scope id=here lab=raft></fault-scope><fault-scope id=gone lab=raft src=nowhere></fault-scope>";
    let mut page = fixture.open_cards(html, View::DESKTOP);
    click_card(&mut page, "#here");
    page.fast_forward_until("frameOf('#here').src.startsWith('blob:')");
    page.wait_for("here.ready");
    page.eval("gone.play().catch(error => { window.failure = error.message; }), true");
    page.fast_forward_until("window.failure");
    let message = page.eval("failure");
    assert!(
        message.as_str().unwrap().contains(&format!("{}nowhere/embed.html", fixture.site.url())),
        "{message}"
    );
    assert_eq!(page.eval("cardOf('#gone').querySelector('[role=alert]').textContent"), message);
    let errors = page.close();
    assert!(errors.iter().all(|error| error.contains("404")), "{errors:?}");
}

fn bad_url_gives_one_error() {
    let fixture = EmbedFixture::new();
    let mut page = fixture.open_cards("<fault-scope lab=saga></fault-scope>", View::DESKTOP);
    // Returns whether `play` failed with the message shown, the number of errors, and that of frames and images.
    page.eval(
        "window.attempt = async (attributes, name) => {
             const element = document.createElement('fault-scope');
             let errors = 0;
             element.addEventListener('error', () => errors++);
             for (const entry of Object.entries({ lab: 'saga', ...attributes })) element.setAttribute(...entry);
             document.body.append(element);
             element.setAttribute('theme', 'dark');
             const message = await element.play().then(() => 'played', error => error.message);
             const shown = element.shadowRoot.querySelector('[role=alert]')?.textContent;
             const loaded = element.shadowRoot.querySelectorAll('iframe, img').length;
             element.remove();
             return [message === shown && message.startsWith(`Invalid “${name}”`), errors, loaded];
         }, true",
    );
    let mut expect_error = |attributes: Value, name: &str| {
        assert_eq!(
            page.eval(&format!("attempt({attributes}, '{name}')")),
            json!([true, 1, 0]),
            "{attributes}"
        );
    };
    for url in ["https://", "javascript:", " JavaScript:", "data:,", "about:blank", "file:///missing/"] {
        for name in ["src", "single", "lesson-src", "poster", "poster-dark"] {
            expect_error(json!({ name: url }), name);
        }
        for name in ["lesson-src", "poster", "poster-dark"] {
            expect_error(json!({ "source": format!("{name} {url}") }), name);
        }
    }
    // A blob is not a directory.
    expect_error(json!({ "src": "blob:missing" }), "src");
    page.eval("customElements.get('fault-scope').baseUrl = 'data:,', true");
    assert_eq!(page.eval("attempt({}, 'baseUrl')"), json!([true, 1, 0]));

    // A running embed stops at a bad URL, and recovers when it is corrected.
    watch(&mut page, "fault-scope");
    page.eval("player.setAttribute('src', 'faultscope'), player.pause()");
    page.eval("player.setAttribute('poster', 'https://'), player.setAttribute('lang', 'zh'), true");
    assert_eq!(page.eval("cardOf('fault-scope').textContent.includes('无效')"), true);
    page.eval("player.removeAttribute('poster'), player.pause()");
    assert_eq!(
        page.eval("events.filter(it => it === 'ready' || it === 'error')"),
        json!(["ready", "error", "ready"])
    );
    let errors = page.close();
    assert!(errors.iter().all(|error| error.contains("fault-scope: ")), "{errors:?}");
}

fn fallback_from_another_host_does_not_get_the_page_origin() {
    let (fixture, empty) = (EmbedFixture::new(), TempDir::new().unwrap());
    let other = serve(empty.path().to_owned());
    let html = format!("<fault-scope src='{}' lab=saga></fault-scope>", other.url());
    let mut page = fixture.open_cards(&html, View::DESKTOP);
    watch(&mut page, "fault-scope");
    // The test server sends no CORS headers, so this stands in for a CDN's copy of the single-file build.
    page.eval("fetch('faultscope/faultscope.html').then(response => { window.fetch = async () => response; return true; })");
    click_card(&mut page, "fault-scope");
    page.fast_forward_until("frameOf('fault-scope').src.startsWith('blob:')");
    page.wait_for("player.ready");
    assert_eq!(page.eval("inside('fault-scope') === null"), true);
    drop(page.close()); // The missing page causes expected console errors.
}

fn changing_an_attribute_keeps_the_focus() {
    let fixture = EmbedFixture::new();
    let mut page = fixture.open_cards("<fault-scope lab=saga></fault-scope><input id=field>", View::DESKTOP);
    watch(&mut page, "fault-scope");
    page.eval("window.card = cardOf('fault-scope'), card.focus(), true");
    for (name, value) in [("theme", "dark"), ("title", "Sagas"), ("height", "400"), ("lab", "raft")] {
        page.eval(&format!("player.setAttribute('{name}', '{value}'), true"));
        assert_eq!(page.eval("player.shadowRoot.activeElement === card"), true, "{name}");
    }
    assert_eq!(
        page.eval("[card.dataset.theme, card.querySelector('b').textContent]"),
        json!(["dark", "Sagas"])
    );
    // The focus passes from the card to a frame, and on to the frame that replaces it.
    let focused =
        "player.pause().then(() => player.shadowRoot.activeElement?.localName ?? document.activeElement.id)";
    assert_eq!(page.eval(focused), "iframe");
    assert_eq!(page.eval(&format!("player.setAttribute('lab', 'saga'), {focused}")), "iframe");
    assert_eq!(page.eval(&format!("field.focus(), player.setAttribute('lab', 'raft'), {focused}")), "field");
    page.finish();
}

fn stale_page_reloads_once() {
    let fixture = EmbedFixture::new();
    let chunks = fs::read_dir(fixture.folder.path().join("faultscope/chunks")).unwrap();
    let mut paths = chunks.map(|entry| entry.unwrap().path());
    fs::remove_file(paths.find(|path| path.to_string_lossy().contains("saga-")).unwrap()).unwrap();
    let mut page = fixture.open_html("<fault-scope lab=saga loading=lazy></fault-scope>", View::DESKTOP);
    page.wait_for(
        "inside('fault-scope')?.querySelector('.error-card')
            && frameOf('fault-scope').contentWindow.performance.getEntriesByType('navigation')[0].type === 'reload'",
    );
    page.settle();
    assert_eq!(page.requests().iter().filter(|url| url.contains("embed.html")).count(), 2);
    drop(page.close()); // The missing chunk causes expected console errors.
}
