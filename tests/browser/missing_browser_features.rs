//! Graceful degradation when storage, workers, the clipboard, canvas, WebAssembly or a site file is
//! unavailable. The page must either fall back or show an error in context.

use crate::onboarding::FIRST_VISIT_JS;
use crate::prelude::*;

checks![
    Once(preferences_apply_without_storage),
    Once(missing_worker_falls_back_to_main_thread),
    Once(missing_clipboard_falls_back_to_selection),
    Once(missing_canvas_falls_back_to_list),
    Once(restored_canvas_context_is_repainted),
    Once(canvases_follow_the_pixel_ratio),
    Once(keys_of_an_input_method_are_ignored),
    Once(missing_webassembly_shows_error),
    Once(missing_or_invalid_lesson_shows_inline_error)
];

/// Opens the first lab after running `script`.
fn open_lab_with_script(script: &str, view: View) -> Page {
    let mut page = Page::open_with_script(&format!("#{}", spec_at_step(raft(), 40)), view, script);
    page.wait_for("document.querySelector('.app')?.dataset.lab === 'raft'");
    page
}

fn preferences_apply_without_storage() {
    let script = "for (const name of ['localStorage', 'sessionStorage', 'indexedDB'])
        Object.defineProperty(window, name, { get() { throw new DOMException('denied', 'SecurityError'); } });";
    let mut page = open_lab_with_script(script, View::DESKTOP);
    page.click(".toolbar > .language-switch[lang=zh-CN]");
    page.wait_for("document.documentElement.lang === 'zh-CN'");
    page.key("ArrowRight");
    wait_for_step(&mut page, 41);
    page.finish();
}

/// Scripts that make workers fail on construction and on load, respectively.
const BROKEN_WORKER_SCRIPTS: [&str; 2] = [
    "window.Worker = class { constructor() { throw new DOMException('denied', 'SecurityError'); } };",
    "window.Worker = class extends EventTarget {
        postMessage() { setTimeout(() => this.onerror?.(new Event('error', { cancelable: true }))); }
        terminate() {}
    };",
];

fn missing_worker_falls_back_to_main_thread() {
    for script in BROKEN_WORKER_SCRIPTS {
        let mut page = open_lab_with_script(script, View::DESKTOP);
        let run = spec_at_step(raft(), 0);
        let actual =
            page.eval(&format!("faultscope_request({{ fingerprint: {{ run: '{run}', steps: 100 }} }})"));
        assert!(actual.as_str().is_some_and(|actual| actual.starts_with("100 ")), "{actual}");
        page.key("s");
        page.wait_for("document.querySelector('.sheet .btn-row .btn')");
        // The harness would wait for the whole search to end, so one script starts it, sees its progress and stops it.
        page.eval(
            "new Promise(done => {
                new MutationObserver((_, observer) => {
                    if (!/[1-9]/.test(document.querySelector('.sheet .found')?.textContent ?? '')) return;
                    observer.disconnect();
                    document.querySelector('.sheet .close').click();
                    done(true);
                }).observe(document.body, { subtree: true, childList: true, characterData: true });
                document.querySelector('.sheet .btn-row .btn').click();
            })",
        );
        page.wait_for("!document.querySelector('.sheet')");
        page.finish();
    }
}

fn missing_clipboard_falls_back_to_selection() {
    let script = "document.execCommand = () => false;
        Object.defineProperty(navigator, 'clipboard',
            { value: { writeText: async () => { throw new DOMException('denied', 'NotAllowedError'); } } });";
    for (language, keyword) in [(Language::English, "Ctrl C"), (Language::Chinese, "浏览器不允许复制")]
    {
        let mut page = open_lab_with_script(script, View { language, ..View::DESKTOP });
        choose_from_menu(&mut page, ".share");
        page.wait_for("document.querySelector('.sheet .control .btn')");
        page.click(".sheet .control .btn");
        page.wait_for(&format!("document.querySelector('.sheet').textContent.includes({keyword:?})"));
        let is_selected = page.eval(
            "(() => { const it = document.activeElement; return it.value?.length > 9 && it.selectionEnd === it.value.length; })()",
        );
        assert_eq!(is_selected, true);
        page.finish();
    }
}

fn missing_canvas_falls_back_to_list() {
    for (language, keyword) in [(Language::English, "cannot draw"), (Language::Chinese, "无法绘制")] {
        let script = "HTMLCanvasElement.prototype.getContext = () => null;";
        let mut page = open_lab_with_script(script, View { language, ..View::DESKTOP });
        page.wait_for("document.querySelector('.diagram.no-canvas')");
        assert!(text_content(&mut page, ".no-canvas-note").contains(keyword));
        let height = page.eval("document.querySelector('.diagram-list').getBoundingClientRect().height");
        assert!(height.as_f64().unwrap() > 200.0, "the list should fill the diagram's area: {height}");
        page.click("[data-item=n1]");
        page.wait_for("document.querySelector('.sheet.actions')");
        page.key("Escape");
        page.eval("document.activeElement.blur()");
        page.key("ArrowRight");
        page.wait_for("document.querySelector('.app').dataset.step === '41'");
        page.finish();
    }
}

fn restored_canvas_context_is_repainted() {
    let mut page = open_lab_with_script("", View::WITH_PIXELS);
    wait_for_lab(&mut page, "raft");
    let is_painted_js = "(() => {
        const canvas = document.querySelector('.diagram-canvas');
        return canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height).data.some(it => it > 0);
    })()";
    assert_eq!(page.eval(is_painted_js), true);
    page.eval("document.querySelector('.diagram-canvas').getContext('2d').reset(), true");
    assert_eq!(page.eval(is_painted_js), false, "the reset canvas should be blank");
    page.eval("document.querySelector('.diagram-canvas').dispatchEvent(new Event('contextrestored')), true");
    page.wait_for(is_painted_js);
    page.finish();
}

fn canvases_follow_the_pixel_ratio() {
    let mut page = open_lab_with_script("", View::DESKTOP);
    open_tab(&mut page, "spacetime");
    page.wait_for("document.querySelector('.diagram-canvas') && document.querySelector('.spacetime canvas')");
    for scale in [2, 3, 1] {
        page.set_view(View { scale, ..View::DESKTOP });
        page.wait_for(&format!(
            "[...document.querySelectorAll('canvas')].every(it => it.width === {scale} * it.clientWidth)"
        ));
    }
    page.finish();
}

fn keys_of_an_input_method_are_ignored() {
    let mut page = open_lab_with_script("", View::DESKTOP);
    choose_from_menu(&mut page, ".share");
    page.wait_for("document.querySelector('#span-from')");
    // Safari marks the key only by its code.
    for (mark, stays_open) in [("isComposing: true", true), ("keyCode: 229", true), ("keyCode: 27", false)] {
        page.eval(&format!(
            "document.querySelector('#span-from')
                .dispatchEvent(new KeyboardEvent('keydown', {{ key: 'Escape', bubbles: true, {mark} }}))"
        ));
        page.settle();
        assert_eq!(page.eval("document.querySelector('.sheet') !== null"), stays_open, "{mark}");
    }
    page.finish();
}

fn missing_webassembly_shows_error() {
    let mut page = Page::load_with_script("", View::DESKTOP, "delete window.WebAssembly;");
    page.wait_for("/Faultscope 无法启动/.test(document.body.textContent)");
    let actual = page.eval("document.body.innerText");
    assert!(actual.as_str().unwrap().contains("Faultscope cannot start"), "{actual}");
    // The browser's own error report is expected.
    assert!(!page.close().is_empty());
}

fn missing_or_invalid_lesson_shows_inline_error() {
    let mock_fetch = |response: &str| {
        format!(
            "const real = window.fetch;
            window.fetch = (input, ...rest) => String(input.url ?? input).includes('lessons/') ? {response} : real(input, ...rest);"
        )
    };
    for (response, keyword) in [
        ("Promise.reject(new TypeError('offline'))", ".json"),
        ("Promise.resolve(new Response('gone', { status: 404 }))", ".json"),
        ("Promise.resolve(new Response('no lessons at all'))", ".json"),
        ("Promise.resolve(new Response('{}'))", ".json"),
        ("Promise.resolve(new Response(JSON.stringify({ 'first-election': 'no lesson at all' })))", "1"),
    ] {
        let script = mock_fetch(response) + FIRST_VISIT_JS;
        let mut page = Page::open_with_script(&format!("#{};t40", raft().opening), View::DESKTOP, &script);
        page.click(".lesson-list ol button");
        let actual = text_content(&mut page, ".lesson [role=alert]");
        assert!(actual.contains(keyword), "{actual}");
        page.click(".lesson .btn");
        page.wait_for("document.querySelector('.lesson .lesson-list')");
        assert_eq!(app_data(&mut page, "step"), "40", "the run should be unchanged");
        page.finish();
    }
}
