//! Resource use: memory stays bounded over long runs, and hidden content is not animated.

use super::lab_page::load_at;
use crate::prelude::*;

checks![
    Once(memory_stays_bounded_in_long_run),
    Once(repeated_navigation_does_not_leak),
    Once(hidden_or_paused_page_does_not_render),
    Once(home_figure_plays_only_while_in_view)
];

const ROUNDS: usize = 24;
/// Virtual time simulated in each round.
const ROUND_MS: u64 = 150_000;
/// Memory budget for snapshots and the page, excluding the run's index.
const BASE_BUDGET_BYTES: f64 = 64.0 * 1024.0 * 1024.0;
/// Budget for the run's index, with slack because memory grows in increments.
const BUDGET_BYTES_PER_STEP: f64 = 33.0;

fn wasm_bytes(page: &mut Page) -> f64 {
    page.eval("faultscope_memory()").as_f64().unwrap()
}

/// Advances the run by `ROUND_MS`, about 90,000 steps.
fn play_round(page: &mut Page) {
    let before = current_step(page);
    let until_ms = app_data(page, "nowUs").parse::<u64>().unwrap() / 1_000 + ROUND_MS;
    page.key("r");
    page.wait_for("document.querySelector('.until-sheet input')");
    page.click(".until-sheet input");
    page.type_text(&format!("time >= {until_ms}ms"));
    // Enter is ignored while the submit button is disabled.
    page.wait_for("!document.querySelector('.until-sheet button[type=submit]').disabled");
    page.key("Enter");
    page.fast_forward_until(&format!(
        "(it => it.step >= {before} + 90000 && it.playing === 'false')(document.querySelector('.app').dataset)"
    ));
    page.key("Escape");
    page.wait_for("!document.querySelector('.until-sheet')");
}

fn memory_stays_bounded_in_long_run() {
    let mut page = load_at(raft(), 60, View::DESKTOP);
    let mut sample_after = |rounds: usize| {
        for _ in 0..rounds {
            play_round(&mut page);
        }
        let steps = current_step(&mut page) as f64;
        let metrics = [
            wasm_bytes(&mut page),
            page.metric("JSHeapUsedSize"),
            page.metric("JSEventListeners"),
            page.metric("Nodes"),
        ];
        println!("wasm bytes, JS heap bytes, listeners and DOM nodes after {steps} steps: {metrics:?}");
        (steps, metrics)
    };
    let (first, last) = (sample_after(1), sample_after(ROUNDS - 1));
    let steps = last.0 - first.0;
    assert!(steps > 2_000_000.0, "{steps} steps");
    let wasm = last.1[0];
    assert!(
        wasm < BASE_BUDGET_BYTES + BUDGET_BYTES_PER_STEP * last.0,
        "wasm uses {wasm} bytes for {} steps",
        last.0
    );
    for (index, name, max_growth) in [(1, "JS heap", 1.3), (2, "listeners", 1.05), (3, "nodes", 1.2)] {
        let (before, after) = (first.1[index], last.1[index]);
        assert!(after <= before * max_growth + 20.0, "{name} grew from {before} to {after}");
    }
    page.finish();
}

fn repeated_navigation_does_not_leak() {
    let mut page = load_at(raft(), 60, View::DESKTOP);
    let mut samples = Vec::new();
    for _ in 0..8 {
        for hash in ["", paxos().preview_spec, raft().preview_spec] {
            page.set_hash(hash);
            let selector = if hash.is_empty() { ".home" } else { ".diagram-canvas" };
            page.wait_for(&format!("document.querySelector('{selector}')"));
            page.settle();
        }
        page.key("Space");
        page.wait_for("document.querySelector('.app').dataset.playing === 'true'");
        page.advance(500);
        page.key("Space");
        page.wait_for("document.querySelector('.app').dataset.playing === 'false'");
        samples.push([
            page.metric("JSEventListeners"),
            page.metric("Nodes"),
            page.metric("JSHeapUsedSize") / 1e6,
            wasm_bytes(&mut page) / 1e6,
        ]);
    }
    println!("listeners, DOM nodes, JS heap MB, wasm MB after each round: {samples:?}");
    let (early, late) = (samples[2], samples[7]);
    for (index, name) in ["listeners", "DOM nodes", "JS heap", "wasm"].into_iter().enumerate() {
        assert!(
            late[index] <= early[index] * 1.15 + 2.0,
            "{name} grew from {} to {}",
            early[index],
            late[index]
        );
    }
    page.finish();
}

/// A script that counts repaints per canvas and animation frame requests.
const COUNT_FRAMES_JS: &str = "(() => {
    window.painted = new Map();
    window.frameRequests = 0;
    const clear = CanvasRenderingContext2D.prototype.clearRect;
    CanvasRenderingContext2D.prototype.clearRect = function (...all) {
        painted.set(this.canvas, (painted.get(this.canvas) ?? 0) + 1);
        return clear.apply(this, all);
    };
    const request = window.requestAnimationFrame;
    window.requestAnimationFrame = (...all) => { window.frameRequests += 1; return request.apply(window, all); };
})()";

/// Simulates hiding or showing the browser tab.
fn set_tab_hidden(page: &mut Page, is_hidden: bool) {
    page.eval(&format!(
        "(() => {{ Object.defineProperty(document, 'hidden', {{ configurable: true, get: () => {is_hidden} }});
            document.dispatchEvent(new Event('visibilitychange')); }})()"
    ));
}

/// The time for which the tests watch the page, on its own clock.
const WATCH_MS: u32 = 600;

fn hidden_or_paused_page_does_not_render() {
    let mut page = load_at(raft(), 60, View::DESKTOP);
    page.eval(COUNT_FRAMES_JS);
    page.key("Space");
    page.fast_forward_until("window.frameRequests > 5");
    set_tab_hidden(&mut page, true);
    page.advance(WATCH_MS);
    page.eval("(window.frameRequests = 0, painted.clear())");
    page.advance(WATCH_MS);
    assert_eq!(page.eval("[window.frameRequests, painted.size]"), json!([0, 0]));
    set_tab_hidden(&mut page, false);
    page.fast_forward_until("window.frameRequests > 5 && painted.size > 0");
    page.key("Space");
    page.wait_for("document.querySelector('.app').dataset.playing === 'false'");
    page.advance(WATCH_MS);
    page.eval("(window.frameRequests = 0, painted.clear())");
    page.advance(WATCH_MS);
    assert_eq!(
        page.eval("[window.frameRequests, painted.size]"),
        json!([0, 0]),
        "nothing should render while paused"
    );
    page.finish();
}

fn home_figure_plays_only_while_in_view() {
    let mut page = Page::open("", View { height: 420, ..View::DESKTOP });
    page.eval(COUNT_FRAMES_JS);
    super::lab_page::load_home_figure(&mut page);
    page.fast_forward_until("[...painted.values()].some(count => count > 10)");
    page.eval("scrollTo(0, 1000), true");
    page.wait_for("document.documentElement.hasAttribute('data-offscreen')");
    page.advance(WATCH_MS);
    page.eval("painted.clear()");
    page.advance(WATCH_MS);
    assert_eq!(page.eval("painted.size"), 0);
    page.finish();
}
