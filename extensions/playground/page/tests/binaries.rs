//! Compiled programs: dropping one, links that name it, its storage, and checking it in a worker.

use faultscope_catalogue as catalogue;
use faultscope_editor::binary;
use faultscope_testing::modules::{self, Behavior};

use super::lab_page::final_hash;
use super::single_file::open_single_file;
use crate::prelude::*;

checks![
    Once(dropped_binary_runs_as_it_does_natively, MainPath),
    Once(link_asks_for_its_file_and_refuses_another),
    Once(search_can_be_stopped_and_a_rebuilt_file_keeps_the_faults),
    Once(storage_keeps_only_recent_files),
    Once(single_file_checks_a_binary),
];

/// Returns a module's run of the echo challenge, which can also be opened natively.
fn run_of(behavior: Behavior) -> String {
    format!("playground:echo;r1;s1;code=wasm+{}", binary::load_blocking(modules::go(behavior), None).unwrap())
}

pub(crate) fn drop_file(page: &mut Page, name: &str, bytes: &[u8]) {
    page.eval(&format!(
        "(dataTransfer => {{
            dataTransfer.items.add(new File([new Uint8Array({bytes:?})], '{name}'));
            return document.body.dispatchEvent(new DragEvent('drop', {{ dataTransfer, bubbles: true, cancelable: true }}));
        }})(new DataTransfer())"
    ));
}

pub(crate) fn wait_for_text(page: &mut Page, selector: &str, text: &str) {
    page.wait_for(&format!("document.querySelector('{selector}')?.textContent.includes('{text}')"));
}

/// Opens the panicking program from a link that is waiting for it.
fn supply_file(page: &mut Page) {
    page.wait_for("document.querySelector('.binary-card .binary-picker')");
    drop_file(page, "panic.wasm", &modules::go(Behavior::Panic));
    page.wait_for("document.querySelector('.app canvas') && !document.querySelector('.binary-card')");
}

fn find_panic(page: &mut Page) {
    wait_for_text(page, ".code-find", "Find a bug");
    page.click(".code-find");
    wait_for_text(page, ".bug-search .found", "nil map");
    page.fast_forward_until("document.querySelector('.code-call').textContent.includes('has stopped')");
    assert_eq!(page.eval("document.querySelectorAll(':is(.code-panel, .diagram-report) .found').length"), 1);
}

fn dropped_binary_runs_as_it_does_natively() {
    let mut page = Page::open("", View::DESKTOP);
    drop_file(&mut page, "main", b"\x7fELF\x02\x01\x01\0");
    wait_for_text(&mut page, ".binary-card[data-state=failed]", "GOOS=wasip1");
    drop_file(&mut page, "main.wasm", &modules::go(Behavior::Ticker));
    wait_for_text(&mut page, ".binary-card", "Which challenge");
    page.click(".binary-card button");
    page.fast_forward_until(
        "document.querySelector('.code-call')?.textContent.includes('handled a request')",
    );

    let run = run_of(Behavior::Ticker) + ";@300000crash.n1;@600000restart.n1";
    assert!(final_hash(&mut page).contains(";f"));
    assert!(!native_session(&mut page).has_changed_behavior());
    let mut session = catalogue::open_at_start(&run).unwrap();
    session.play_ahead(u64::MAX, 200);
    let expected = format!("200 {:016x}", session.run().state_after(200).world.fingerprint());
    let request = json!({"fingerprint": {"run": run, "steps": 200}});
    assert_eq!(page.eval(&format!("faultscope_request({request})")), expected);

    reload(&mut page, "playground");
    wait_for_text(&mut page, ".code-source", "main.wasm");
    page.finish();
}

fn link_asks_for_its_file_and_refuses_another() {
    let (run, no_storage) =
        (run_of(Behavior::Panic), "indexedDB.open = () => { throw new Error('denied'); };");
    for query in ["", "?embed"] {
        let mut page = Page::open_with_script(&format!("{query}#{run}"), View::DESKTOP, no_storage);
        wait_for_text(&mut page, ".binary-card[data-state=missing]", &run[run.len() - 64..]);
        drop_file(&mut page, "other.wasm", &modules::go(Behavior::Echo));
        wait_for_text(&mut page, ".binary-card", "other.wasm is not the file");
        assert_eq!(final_hash(&mut page), format!("#{run}"));
        supply_file(&mut page);
        page.finish();
    }
}

fn search_can_be_stopped_and_a_rebuilt_file_keeps_the_faults() {
    let mut page = Page::open("#playground:echo", View::DESKTOP);
    page.wait_for("document.querySelector('.CodeMirror')");
    page.eval("document.querySelector('.CodeMirror').CodeMirror.setValue('// my draft'), true");
    drop_file(&mut page, "first.wasm", &modules::go(Behavior::Echo));
    wait_for_text(&mut page, ".code-source", "first.wasm");
    page.eval(&format!("location.hash = '{};@900000crash.n1'", run_of(Behavior::Echo)));
    wait_for_text(&mut page, ".code-faults", "n0");
    drop_file(&mut page, "second.wasm", &modules::go(Behavior::Panic));
    wait_for_text(&mut page, ".code-source", "second.wasm");
    assert!(final_hash(&mut page).contains("@900000crash.n1"));
    page.fast_forward_until("document.querySelector('.run-failure .code-steps button')");
    // The worker never receives the file, so its first request cannot end by itself.
    page.eval(
        "window.host = { ...faultscopeHost }, faultscopeHost.readBinary = () => new Promise(() => { window.isHeld = true; }),
        Worker.prototype.terminate = new Proxy(Worker.prototype.terminate, {
            apply: (terminate, worker) => { window.isTerminated = true; terminate.call(worker); },
        }), true",
    );
    page.click(".code-find");
    page.wait_for("window.isHeld");
    page.click(".code-find");
    page.wait_for("window.isTerminated");
    assert!(text_content(&mut page, ".bug-search").contains("Stopped"));
    page.eval("Object.assign(faultscopeHost, host), true");
    find_panic(&mut page);
    page.click(".code-back");
    wait_for_text(&mut page, ".code-panel:not(.has-binary) .CodeMirror", "my draft");
    page.finish();
}

fn storage_keeps_only_recent_files() {
    let mut page = Page::open("#playground:echo", View::DESKTOP);
    page.wait_for("faultscopeHost.keepBinary");
    page.eval(
        "(async () => {
            for (const id of [...Array(16).keys(), 0, 16]) await faultscopeHost.keepBinary(`${id}`, 'a', new ArrayBuffer(1));
            return true;
        })()",
    );
    reload(&mut page, "playground");
    let found = "Promise.all(['0', '1', '2', '16'].map(async (id) => !!await faultscopeHost.findBinary(id)))";
    assert_eq!(page.eval(found), json!([true, false, true, true]));
    page.finish();
}

fn single_file_checks_a_binary() {
    let mut page = open_single_file("#playground:echo");
    page.wait_for("document.querySelector('.CodeMirror')");
    page.eval(&format!("location.hash = '{}'", run_of(Behavior::Panic)));
    supply_file(&mut page);
    find_panic(&mut page);
    page.finish();
}
