//! Downloads that are slow, stall or break midway. Every kind of file shows the same status line, and can be retried.

use super::embed::EmbedFixture;
use crate::prelude::*;

checks![
    Once(stalled_first_load_can_be_retried),
    Once(stalled_chunk_can_be_retried),
    Once(stalled_lessons_can_be_retried),
    Once(stalled_editor_and_interpreter_can_be_retried),
    Once(stalled_download_of_the_worker_can_be_retried),
    Once(broken_connection_is_named),
    Once(chunks_are_verified_outside_a_secure_context),
    Once(embed_shows_a_broken_download_through_its_card),
    Once(embed_whose_page_stalls_offers_a_retry)
];

/// Returns a script after which each response whose URL contains `held` stops after 1,000 bytes. `breakConnection()` ends
/// the latest of them. The harness does not wait for such a body.
fn hold_js(held: &str) -> String {
    format!(
        "{{
            window.held = {held:?};
            const {{ fetch }} = window, {{ arrayBuffer }} = Response.prototype;
            let isHeld = false;
            window.fetch = async (url, options) => {{
                const response = await fetch(url, options);
                if (!window.held || !String(url).includes(window.held)) return response;
                const bytes = await response.bytes();
                isHeld = true;
                return new Response(new ReadableStream({{ start(body) {{
                    body.enqueue(bytes.slice(0, 1000));
                    options.signal.onabort = () => body.error(options.signal.reason);
                    window.breakConnection = () => {{
                        window.breakConnection = null;
                        body.error(new TypeError('network error'));
                    }};
                }} }}));
            }};
            Response.prototype.arrayBuffer = function () {{
                if (!isHeld) return arrayBuffer.call(this);
                isHeld = false;
                return this.bytes().then(it => it.buffer);
            }};
        }}"
    )
}

const STATUS_JS: &str = "document.querySelector('.download-status')?.innerText.replace(/\\s+/g, ' ')";

/// Follows a held download from its progress to the offer of a retry, and accepts that.
fn retry_stalled_download(page: &mut Page) {
    page.fast_forward_until("window.breakConnection");
    // Fast-forwarding would wait for a worker that needs the file.
    page.wait_for(&format!("await harness.advance(500), /^Loading … \\d+ KB$/.test({STATUS_JS})"));
    page.wait_for(&format!(
        "await harness.advance(2000), {STATUS_JS} === 'The download has stalled. Try again'"
    ));
    page.eval("window.held = null");
    page.click(".download-status button");
    page.wait_for("!document.querySelector('.download-status, .error-card')");
}

fn open_raft_holding(held: &str, view: View) -> Page {
    let mut page = Page::open_with_script(&format!("#{}", spec_at_step(raft(), 40)), view, &hold_js(held));
    wait_for_lab(&mut page, "raft");
    page
}

fn stalled_first_load_can_be_retried() {
    let mut page = Page::load_with_script("#play:raft", View::DESKTOP, &hold_js("_bg.wasm"));
    retry_stalled_download(&mut page);
    page.wait_for_app();
    wait_for_lab(&mut page, "raft");
    page.finish();
}

fn stalled_chunk_can_be_retried() {
    let mut page = open_raft_holding("chunks/paxos-", View::DESKTOP);
    page.set_hash("play:paxos");
    page.wait_for("window.breakConnection");
    assert_eq!(page.eval(STATUS_JS), Value::Null, "a download that is not slow should show nothing");
    retry_stalled_download(&mut page);
    wait_for_lab(&mut page, "paxos");
    page.finish();
}

fn stalled_lessons_can_be_retried() {
    let mut page = open_raft_holding("lessons/raft.json", View::DESKTOP);
    open_place(&mut page, "lessons");
    page.click(".lesson-list ol button");
    retry_stalled_download(&mut page);
    page.wait_for("document.querySelector('.lesson .lesson-nav')");
    page.finish();
}

fn stalled_editor_and_interpreter_can_be_retried() {
    for file in ["code-editor.js", "code-editor.css", "quickjs.wasm"] {
        let mut page = Page::load_with_script("#playground:echo", View::DESKTOP, &hold_js(file));
        retry_stalled_download(&mut page);
        page.fast_forward_until("document.querySelector('.CodeMirror')");
        page.finish();
    }
}

fn stalled_download_of_the_worker_can_be_retried() {
    let mut page = open_raft_holding("chunks/worker-", View::DESKTOP);
    page.eval("faultscope_request({ fingerprint: { run: 'raft:basic', steps: 50 } }).then(it => window.answer = it), true");
    retry_stalled_download(&mut page);
    page.wait_for("window.answer?.startsWith('50 ')");
    page.finish();
}

fn broken_connection_is_named() {
    for (language, expected) in [
        (Language::English, "The connection broke during a download. Try again"),
        (Language::Chinese, "下载过程中连接中断。 重试"),
    ] {
        let mut page = open_raft_holding("chunks/paxos-", View { language, ..View::DESKTOP });
        page.set_hash("play:paxos");
        // The second attempt is automatic.
        for _ in 0..2 {
            page.wait_for("window.breakConnection");
            assert_eq!(page.eval(STATUS_JS), Value::Null);
            page.eval("breakConnection()");
        }
        page.fast_forward_until(STATUS_JS);
        assert_eq!(page.eval(STATUS_JS), expected);
        assert_eq!(page.eval("document.querySelector('.error-card')"), Value::Null);
        page.eval("window.held = null, dispatchEvent(new Event('online'))");
        wait_for_lab(&mut page, "paxos");
        assert_eq!(page.eval(STATUS_JS), Value::Null);
        page.finish();
    }
}

fn chunks_are_verified_outside_a_secure_context() {
    let mut page = Page::open_with_script("#play:raft", View::DESKTOP, "delete Crypto.prototype.subtle;");
    wait_for_lab(&mut page, "raft");
    let wrong_digest = format!("sha256-{}=", "A".repeat(43));
    let cause =
        page.eval(&format!("faultscopeHost.download('icon.svg', '{wrong_digest}').catch(it => it.cause)"));
    assert_eq!(cause, "version-mismatch");
    drop(page.close()); // The wrong digest causes an expected console error.
}

/// Opens a page with an embed, and plays that with `script` running in its frame.
fn play_embed(fixture: &EmbedFixture, script: &str) -> Page {
    let mut page = fixture.open_cards("<fault-scope id=embed lab=raft></fault-scope>", View::DESKTOP);
    page.call("Page.addScriptToEvaluateOnNewDocument", json!({ "source": script }));
    page.eval("embed.play().catch(() => {}), true");
    page
}

fn embed_shows_a_broken_download_through_its_card() {
    let fixture = EmbedFixture::new();
    let mut page = play_embed(&fixture, &hold_js("_bg.wasm"));
    for _ in 0..2 {
        page.wait_for("inside('#embed').defaultView.breakConnection");
        page.eval("inside('#embed').defaultView.breakConnection()");
    }
    page.wait_for("embed.matches('[data-downloading]') && inside('#embed').querySelector('.download-status button:not([hidden])')");
    let center = page.eval(
        "(() => {
            inside('#embed').defaultView.held = null;
            const [frame, button] = [frameOf('#embed'), inside('#embed').querySelector('.download-status button')]
                .map(it => it.getBoundingClientRect());
            return [frame.x + button.x + button.width / 2, frame.y + button.y + button.height / 2];
        })()",
    );
    assert_eq!(page.eval("cardOf('#embed') !== null"), true, "the first picture should stay");
    page.click_at(center[0].as_f64().unwrap(), center[1].as_f64().unwrap());
    page.wait_for(
        "inside('#embed').querySelector('canvas[data-painted]') && !embed.matches('[data-downloading]')",
    );
    page.finish();
}

fn embed_whose_page_stalls_offers_a_retry() {
    let fixture = EmbedFixture::new();
    let mut page = fixture.open_cards("<fault-scope id=embed lab=raft></fault-scope>", View::DESKTOP);
    page.call("Fetch.enable", json!({ "patterns": [{ "urlPattern": "*/embed.js*" }] }));
    page.eval("window.deadline = new AbortController(), AbortSignal.timeout = () => deadline.signal, true");
    page.eval("embed.play().catch(() => {}), true");
    page.wait_for("frameOf('#embed')");
    page.eval("deadline.abort()");
    assert_eq!(page.eval("cardOf('#embed').textContent"), "The download has stalled.Try again");
    page.call("Fetch.disable", json!({}));
    page.eval("cardOf('#embed').querySelector('button').click()");
    page.wait_for("inside('#embed')?.querySelector('canvas[data-painted]')");
    drop(page.close()); // The element also reports its error in the console.
}
