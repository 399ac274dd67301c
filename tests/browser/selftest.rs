//! Tests of the harness itself: error detection, input events and device emulation.

use std::path::PathBuf;
use std::sync::atomic::{AtomicU32, Ordering};

use super::harness::{Server, Theme, serve};
use crate::prelude::*;

checks![
    Once(clean_page_has_no_errors),
    Once(console_errors_are_detected, MainPath),
    Once(failed_requests_are_detected),
    Once(cross_origin_requests_are_detected),
    Once(worker_errors_are_detected),
    Once(terminated_worker_does_not_block_the_harness),
    Once(dropping_unfinished_page_panics),
    Once(mouse_and_key_events_are_delivered),
    Once(clicking_covered_element_panics),
    Once(touch_events_are_delivered),
    Once(move_and_wheel_events_are_delivered),
    Once(view_settings_are_emulated),
    Once(only_rasterized_canvases_can_be_read),
    Once(screenshots_use_device_pixels),
    Once(concurrent_pages_all_render),
    Once(pages_do_not_share_storage),
    Once(reused_tabs_start_clean),
    Once(clock_advances_only_on_request, MainPath),
    Once(scripts_wait_for_downloads_and_deferred_work),
    Once(fast_forward_runs_timers_and_frames_early),
    Once(errors_while_fast_forwarding_are_detected)
];

/// A temporary HTML page and its server, removed on drop.
struct Fixture {
    site: Server,
    folder: PathBuf,
}

impl Fixture {
    fn new(body: &str) -> Self {
        static COUNT: AtomicU32 = AtomicU32::new(0);
        let name =
            format!("faultscope-sample-{}-{}", std::process::id(), COUNT.fetch_add(1, Ordering::Relaxed));
        let folder = std::env::temp_dir().join(name);
        fs::create_dir_all(&folder).unwrap();
        let head = "<!doctype html><link rel='icon' href='data:,'><style>body{margin:0}</style>";
        fs::write(folder.join("index.html"), format!("{head}{body}")).unwrap();
        Self { site: serve(folder.clone()), folder }
    }

    fn open(&self, view: View) -> Page {
        Page::open_url(&self.site.origin(), &self.site.url(), view)
    }
}

impl Drop for Fixture {
    fn drop(&mut self) {
        fs::remove_dir_all(&self.folder).unwrap();
    }
}

/// Opens a page with this body, waits for `condition` and returns the recorded errors.
fn page_errors(body: &str, condition: &str) -> Vec<String> {
    let fixture = Fixture::new(body);
    let mut page = fixture.open(View::DESKTOP);
    page.wait_for(condition);
    page.close()
}

#[track_caller]
fn assert_any_contains(errors: &[String], needle: &str) {
    assert!(errors.iter().any(|error| error.contains(needle)), "{needle} is not in {errors:#?}");
}

fn clean_page_has_no_errors() {
    assert_eq!(page_errors("<p>hello<script>console.log('hello')</script>", "true"), [""; 0]);
}

fn console_errors_are_detected() {
    assert_any_contains(
        &page_errors("<script>console.error('broken', 7)</script>", "true"),
        "console error: broken 7",
    );
    assert_any_contains(
        &page_errors("<script>throw new Error('thrown')</script>", "true"),
        "exception: Error: thrown",
    );
    assert_any_contains(
        &page_errors("<script>Promise.reject(new Error('lost'))</script>", "true"),
        "Error: lost",
    );
}

fn failed_requests_are_detected() {
    assert_any_contains(&page_errors("<img src='missing.png'>", "true"), "request answered with 404");
    let absolute = page_errors("<img src='/index.html'>", "true");
    assert_any_contains(&absolute, "request answered with 404");
}

fn cross_origin_requests_are_detected() {
    let script = "<script>fetch('http://127.0.0.1:9/').catch(() => { window.over = true })</script>";
    assert_any_contains(&page_errors(script, "window.over"), "request to another host: http://127.0.0.1:9/");
}

fn worker_errors_are_detected() {
    let script = "<script>
        const code = new Blob([\"console.error('from the worker'); postMessage('said')\"]);
        new Worker(URL.createObjectURL(code)).onmessage = () => { window.over = true };
    </script>";
    let fixture = Fixture::new(script);
    let mut page = fixture.open(View::DESKTOP);
    page.wait_for("window.over");
    assert_any_contains(&page.close(), "console error: from the worker");
}

/// A busy worker stays attached for a while after it is terminated, but no longer answers.
fn terminated_worker_does_not_block_the_harness() {
    let script = "<script>
        const worker = new Worker(URL.createObjectURL(new Blob(['postMessage(0); for (;;);'])));
        worker.onmessage = () => { worker.terminate(); window.over = true };
    </script>";
    let fixture = Fixture::new(script);
    let mut page = fixture.open(View::DESKTOP);
    page.wait_for("window.over");
    page.finish();
}

fn dropping_unfinished_page_panics() {
    let fixture = Fixture::new("<p>hello");
    let page = fixture.open(View::DESKTOP);
    let result = std::panic::catch_unwind(std::panic::AssertUnwindSafe(|| drop(page)));
    let message = result.unwrap_err();
    let message = message.downcast_ref::<&str>().copied().unwrap_or_default();
    assert!(message.contains("must call Page::finish"), "{message}");
}

fn mouse_and_key_events_are_delivered() {
    let fixture = Fixture::new(
        "<button style='margin-top:2000px'>far below</button><input>
        <script>
            window.seen = [];
            const note = event => seen.push([event.type, event.key ?? Math.round(event.clientX)].join(' '));
            document.querySelector('button').onclick = () => seen.push('button');
            for (const type of ['keydown', 'pointerdown', 'pointerup']) addEventListener(type, note);
        </script>",
    );
    let mut page = fixture.open(View::DESKTOP);
    page.click("button");
    page.eval("seen.splice(0, seen.length, seen.includes('button'))");
    page.drag((10.0, 10.0), (110.0, 10.0));
    page.click("input");
    page.type_text("中文");
    page.key("a");
    assert_eq!(page.eval("document.querySelector('input').value"), json!("中文a"));
    page.key("Control+z");
    assert_eq!(
        page.eval("document.querySelector('input').value"),
        json!("中文"),
        "Control+z should undo, not type"
    );
    page.key("Shift+Tab");
    let seen = page.eval("seen");
    assert_eq!(seen[0], json!(true), "the button should be clicked: {seen}");
    let events: Vec<&str> = seen.as_array().unwrap().iter().filter_map(|line| line.as_str()).collect();
    for expected in ["pointerdown 10", "pointerup 110", "keydown a", "keydown Tab", "keydown z"] {
        assert!(events.contains(&expected), "{expected} is not in {events:?}");
    }
    page.finish();
}

fn clicking_covered_element_panics() {
    let fixture = Fixture::new(
        "<button>below</button><div style='position:fixed;inset:0'></div>
        <script>addEventListener('click', () => { window.clicked = true })</script>",
    );
    let mut page = fixture.open(View::DESKTOP);
    let result = std::panic::catch_unwind(std::panic::AssertUnwindSafe(|| page.click("button")));
    let message = result.unwrap_err();
    let message = message.downcast_ref::<String>().cloned().unwrap_or_default();
    assert!(message.starts_with("button: its centre is covered by"), "{message}");
    assert_eq!(page.eval("window.clicked ?? false"), json!(false));
    page.finish();
}

fn touch_events_are_delivered() {
    let fixture = Fixture::new(
        "<button style='touch-action:none'>tap</button>
        <script>
            window.seen = [];
            for (const type of ['pointerdown', 'pointerup', 'click'])
                document.querySelector('button').addEventListener(type, event => seen.push(type + ' ' + event.pointerType));
        </script>",
    );
    let mut page = fixture.open(View::PHONE);
    page.tap("button");
    page.wait_for("seen.includes('click touch')");
    page.eval("seen.length = 0");
    page.swipe((10.0, 10.0), (200.0, 400.0));
    assert_eq!(page.eval("seen"), json!(["pointerdown touch", "pointerup touch"]));
    // A fling left by the swipe would suppress this click.
    page.tap("button");
    page.wait_for("seen.includes('click touch')");
    page.finish();
}

fn move_and_wheel_events_are_delivered() {
    let fixture = Fixture::new(
        "<div style='height:3000px'>tall</div>
        <script>addEventListener('pointermove', event => console.log('at', event.clientX, event.clientY))</script>",
    );
    let mut page = fixture.open(View::DESKTOP);
    page.move_to(30.0, 40.0);
    page.wheel((30.0, 40.0), 500.0);
    page.wait_for("scrollY === 500");
    assert_eq!(page.console(), ["log: at 30 40"]);
    page.finish();
}

fn view_settings_are_emulated() {
    let fixture = Fixture::new("<p>hello");
    let view = View { theme: Theme::Dark, language: Language::Chinese, reduced_motion: true, ..View::PHONE };
    let mut page = fixture.open(view);
    let seen = page.eval(
        "[innerWidth, innerHeight, devicePixelRatio, navigator.language, navigator.maxTouchPoints > 0,
          matchMedia('(prefers-color-scheme: dark)').matches, matchMedia('(prefers-reduced-motion: reduce)').matches,
          matchMedia('(pointer: coarse)').matches]",
    );
    // Without a viewport tag a phone lays out 980 pixels wide; the harness must not hide that.
    assert_eq!(seen, json!([980, 1669, 2, "zh-CN", true, true, true, true]));
    page.set_view(View::DESKTOP);
    let seen = page.eval(
        "[innerWidth, devicePixelRatio, navigator.language, matchMedia('(prefers-color-scheme: dark)').matches]",
    );
    assert_eq!(seen, json!([1280, 1, "en-US", false]));
    page.finish();
}

fn only_rasterized_canvases_can_be_read() {
    let fixture = Fixture::new("<p>hello");
    let mut page = fixture.open(View::WITH_PIXELS);
    let alpha_js = "try {
        const context = document.body.appendChild(document.createElement('canvas')).getContext('2d');
        context.save();
        context.fillRect(0, 0, 1, 1);
        context.getImageData(0, 0, 1, 1).data[3];
    } catch (error) { error.message }";
    assert_eq!(page.eval(alpha_js), 255);
    page.eval("harness.hasPixels = false");
    assert_eq!(page.eval(alpha_js), "reading a canvas needs a view with `has_pixels`");
    page.finish();
}

fn screenshots_use_device_pixels() {
    let fixture = Fixture::new(
        "<meta name=viewport content='width=device-width'><div style='height:2000px'>tall</div>",
    );
    let mut page = fixture.open(View { has_pixels: true, ..View::PHONE });
    assert_eq!(png_size(&page.viewport_png()), (780, 1328));
    assert_eq!(png_size(&page.full_page_png()), (780, 4000));
    let file = fixture.folder.join("pictures").join("window.png");
    page.save_screenshot(&file);
    assert_eq!(png_size(&fs::read(&file).unwrap()), (780, 1328));
    page.finish();
}

fn concurrent_pages_all_render() {
    let fixture = Fixture::new(
        "<script>let n = 0; const f = () => { window.frames_painted = ++n; requestAnimationFrame(f) }; f()</script>",
    );
    let mut pages: Vec<Page> = (0..3).map(|_| fixture.open(View::DESKTOP)).collect();
    for page in &mut pages {
        page.wait_for("frames_painted > 10");
        page.settle();
        assert_eq!(page.eval("document.visibilityState"), json!("visible"));
    }
    pages.into_iter().for_each(Page::finish);
}

fn pages_do_not_share_storage() {
    let fixture = Fixture::new("<p>hello");
    let mut first = fixture.open(View::DESKTOP);
    first.eval("localStorage.setItem('theme', 'dark')");
    let mut second = fixture.open(View::DESKTOP);
    assert_eq!(second.eval("localStorage.getItem('theme')"), json!(null));
    first.finish();
    second.finish();
}

fn reused_tabs_start_clean() {
    let fixture = Fixture::new("<p>hello");
    for _ in 0..3 {
        let mut page = fixture.open(View::DESKTOP);
        let leftovers =
            page.eval("[localStorage.left, sessionStorage.left, window.left, history.length > 2]");
        assert_eq!(leftovers, json!([null, null, null, false]));
        page.eval("localStorage.left = sessionStorage.left = window.left = location.hash = 'over', console.error('once')");
        assert_eq!(page.close(), ["console error: once"]);
    }
}

fn clock_advances_only_on_request() {
    let fixture = Fixture::new(
        "<script>
            window.fired = [], window.times = new Set();
            setTimeout(() => fired.push('second'), 2);
            setTimeout(() => fired.push('first'), 1);
            const frame = time => { times.add(time); window.count = (window.count ?? 0) + 1; requestAnimationFrame(frame); };
            requestAnimationFrame(frame);
        </script>",
    );
    let mut page = fixture.open(View::DESKTOP);
    page.wait_for("count > 5");
    page.settle();
    assert_eq!(page.eval("[fired, [...times]]"), json!([[], [0]]));
    page.advance(100);
    assert_eq!(page.eval("[fired, [...times]]"), json!([["first", "second"], [0, 50, 100]]));
    page.finish();
}

fn scripts_wait_for_downloads_and_deferred_work() {
    let fixture = Fixture::new("<p>hello");
    let mut page = fixture.open(View::DESKTOP);
    page.eval(
        "(async () => {
            for (window.rounds = 0; rounds < 10; rounds++) {
                await (await fetch('index.html')).text();
                await new Promise(resolve => setTimeout(resolve));
            }
        })(), true",
    );
    assert_eq!(page.eval("rounds"), 10);
    page.finish();
}

fn fast_forward_runs_timers_and_frames_early() {
    let fixture = Fixture::new(
        "<script>
            window.fired = [];
            setTimeout(() => fired.push('timer'), 40000);
            clearTimeout(setTimeout(() => fired.push('cancelled'), 1000));
            const frame = time => time > 50000 ? fired.push('frame') : requestAnimationFrame(frame);
            requestAnimationFrame(frame);
        </script>",
    );
    let mut page = fixture.open(View::DESKTOP);
    page.fast_forward_until("fired.includes('frame')");
    assert_eq!(page.eval("fired"), json!(["timer", "frame"]));
    page.finish();
}

fn errors_while_fast_forwarding_are_detected() {
    let fixture = Fixture::new(
        "<script>setTimeout(() => { window.over = true; throw new Error('late') }, 9000)</script>",
    );
    let mut page = fixture.open(View::DESKTOP);
    page.fast_forward_until("window.over");
    assert_any_contains(&page.close(), "Error: late");
}

/// Reads the width and height from a PNG header.
fn png_size(png: &[u8]) -> (u32, u32) {
    let read_u32 = |offset: usize| u32::from_be_bytes(png[offset..offset + 4].try_into().unwrap());
    (read_u32(16), read_u32(20))
}
