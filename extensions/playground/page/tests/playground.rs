//! The playground: editing and running a program, finding its bugs, drafts, limits, and equality with native runs.

use faultscope_lab::code_setting;

use super::binaries::{drop_file, wait_for_text};
use super::lab_page::final_hash;
use super::onboarding::FIRST_VISIT_JS;
use super::single_file::open_single_file;
use crate::prelude::*;

checks![
    Once(bug_is_found_and_the_solution_passes),
    Once(failure_beyond_the_challenge_opens_on_request),
    Once(report_is_scrolled_into_view_on_a_phone),
    Once(search_runs_the_edited_program_at_once),
    Once(draft_survives_reloads_and_links),
    Once(errors_and_limits_are_shown_with_their_line, MainPath),
    Once(programs_have_native_fingerprints),
    Once(nodejs_program_runs_as_it_does_natively),
    Once(other_labs_load_neither_interpreter_nor_editor),
    Once(single_file_finds_a_bug),
    Once(history_is_drawn_beside_a_failure),
    Once(search_continues_and_keeps_its_result_in_another_view),
];

const LAB: &str = "playground";
const EDITOR_JS: &str = "document.querySelector('.CodeMirror').CodeMirror";

pub(crate) fn wait_for_editor(page: &mut Page) {
    wait_for_lab(page, LAB);
    page.wait_for("document.querySelector('.CodeMirror')");
}

fn open(challenge: &str) -> Page {
    let mut page = Page::open(&format!("#{LAB}:{challenge}"), View::DESKTOP);
    wait_for_editor(&mut page);
    page
}

pub(crate) fn type_program(page: &mut Page, source: &str) {
    page.eval(&format!("{EDITOR_JS}.focus(), {EDITOR_JS}.execCommand('selectAll'), true"));
    page.type_text(source);
    wait_for_program(page, source);
}

pub(crate) fn wait_for_program(page: &mut Page, source: &str) {
    page.wait_for(&format!(
        "document.querySelector('.CodeMirror') && {EDITOR_JS}.getValue() === {}",
        json!(source)
    ));
}

pub(crate) fn spec_with(challenge: &str, source: &str) -> String {
    format!("{LAB}:{challenge};r1;s1;code={}", code_setting::encode(source).unwrap())
}

fn find_bug(page: &mut Page) -> String {
    page.click(".code-find");
    page.wait_for("document.querySelector('.bug-search .found')");
    let widths =
        page.eval("['.diagram canvas', '.diagram'].map(it => document.querySelector(it).offsetWidth)");
    assert_eq!(widths[0], widths[1], "the report must leave the picture its width");
    text_content(page, ".bug-search .found")
}

fn bug_is_found_and_the_solution_passes() {
    let mut page = open("unique-ids;r1;s1;clients=2;think_us=200000-400000");
    assert!(find_bug(&mut page).contains("Duplicate id"));
    assert_eq!(page.eval("document.querySelectorAll('.bug-search .pass').length"), 3);
    page.fast_forward_until("document.querySelector('.violations li')");
    wait_for_url(&mut page, "crash", true);
    assert!(native_session(&mut page).properties().iter().any(faultscope_sim::Property::is_violated));

    page.click(".code-solution");
    page.click(".code-find");
    page.wait_for("document.querySelectorAll('.bug-search .pass').length === 4");
    assert!(text_content(&mut page, ".bug-search").contains("messages per operation"));
    assert!(text_content(&mut page, ".bug-search").contains("Not tried: duplicated messages"));
    page.click(".code-longer");
    page.wait_for("document.querySelector('.bug-search .current')?.textContent.includes('/160') || document.querySelector('.bug-search').textContent.includes('800 runs')");
    page.finish();
}

fn search_runs_the_edited_program_at_once() {
    let mut page = open("echo");
    type_program(&mut page, "export function onMessage() {}");
    wait_for_text(&mut page, ".code-source", "changed since");
    // The search never ends, because its worker gets no request.
    page.eval("Worker.prototype.postMessage = () => {}, true");
    page.click(".code-find");
    page.wait_for("!document.querySelector('.code-source').textContent.includes('changed since')");
    wait_for_text(&mut page, ".code-find", "Stop");
    page.finish();
}

fn failure_beyond_the_challenge_opens_on_request() {
    let mut page = open("unique-ids;r1;s1;conventions=maelstrom;@900cut.n1;t20");
    assert!(find_bug(&mut page).starts_with("Beyond the challenge"));
    let hash = final_hash(&mut page);
    assert!(hash.contains("@900cut") && !hash.contains("crash"), "{hash}");
    page.click(".code-show-failure");
    page.fast_forward_until(
        "document.querySelector('.violations li') && !document.querySelector('.code-show-failure')",
    );
    wait_for_url(&mut page, "crash", true);
    page.finish();
}

fn report_is_scrolled_into_view_on_a_phone() {
    for view in [View::PHONE, View { width: 844, height: 390, ..View::PHONE }] {
        let mut page = Page::open(&format!("#{LAB}:broadcast"), view);
        wait_for_editor(&mut page);
        set_inspect(&mut page, false);
        page.eval("document.querySelector('.code-find').click(), true");
        page.wait_for("document.querySelector('.bug-search .found')");
        page.settle();
        let is_visible = "(found => {
            const { left, bottom } = found.getBoundingClientRect();
            return document.elementFromPoint(left + 4, bottom - 4) === found;
        })(document.querySelector('.bug-search .found'))";
        assert_eq!(page.eval(is_visible), true, "{view:?}");
        page.finish();
    }
}

fn draft_survives_reloads_and_links() {
    let (own, other) = ("export function onMessage() {} // mine", "export function onMessage() {} // theirs");
    let mut page = open("echo");
    type_program(&mut page, own);
    reload(&mut page, LAB);
    wait_for_program(&mut page, own);

    page.eval(&format!("location.hash = {}", json!(spec_with("echo", other))));
    wait_for_program(&mut page, other);
    assert_eq!(page.eval(&format!("{EDITOR_JS}.isReadOnly()")), true);
    reload(&mut page, LAB);
    wait_for_program(&mut page, other);
    page.click(".code-copy");
    page.click(".restore-version");
    wait_for_program(&mut page, own);
    page.finish();
}

fn errors_and_limits_are_shown_with_their_line() {
    let mut page = open("echo");
    for (source, expected) in [
        ("\nlet = ;", "Line 2: SyntaxError"),
        ("\n\nexport function init() { for (;;) {} } export function onMessage() {}", "Line 3: LimitError"),
        ("export function onMessage(node) { node.log('reached'); node.missing(); }", "Line 1: TypeError"),
    ] {
        type_program(&mut page, source);
        page.click(".code-run");
        page.fast_forward_until(&format!(
            "document.querySelector('.code-call').textContent.includes('{expected}')"
        ));
        page.wait_for("document.querySelector('.CodeMirror .error-line')");
    }
    assert!(text_content(&mut page, ".code-call samp").contains("reached"));
    page.finish();
}

fn programs_have_native_fingerprints() {
    let mut page = open("echo");
    let lab = faultscope_catalogue::lab(LAB).unwrap();
    let faults = "@300000crash.n1;@600000restart.n1";
    let mut runs: Vec<String> = lab
        .variants
        .iter()
        .map(|variant| format!("{LAB}:{};r1;s3;code=solution;{faults}", variant.info().id))
        .collect();
    // These depend on floating-point functions, on the depth of the stack, and on the point at which a limit is hit.
    for body in [
        "node.log(Math.sin(Math.random() * 1e6), Math.pow(node.now(), 0.3), new Date().toString());",
        "let depth = 0; const f = () => { depth++; f(); }; try { f(); } catch { node.log(depth); }",
        // These use the most of the browser's stack for each byte of the interpreter's.
        "let depth = 0; const f = async () => { depth++; await f(); }; f().catch(() => node.log(depth));",
        "let depth = 0; const o = { [Symbol.iterator]() { depth++; for (const x of o); } }; try { [...o]; } catch { node.log(depth); }",
        "let list = []; for (let i = 0; i < 1500; i++) list = [list]; try { node.log(`${list}`); } catch { node.log('deep'); }",
        "for (const id of node.nodeIds) node.send(id, { type: 'storm' });",
    ] {
        runs.push(spec_with("echo", &format!("export function onMessage(node) {{ {body} }}")));
    }
    for run in runs {
        let steps = if run.contains("storm") { 12_000 } else { 300 };
        let mut session = faultscope_catalogue::open_at_start(&run).unwrap();
        session.play_ahead(u64::MAX, steps);
        let expected = format!("{steps} {:016x}", session.run().state_after(steps).world.fingerprint());
        let request = json!({"fingerprint": {"run": run, "steps": steps}});
        assert_eq!(page.eval(&format!("faultscope_request({request})")), expected, "{run}");
    }
    page.finish();
}

fn nodejs_program_runs_as_it_does_natively() {
    let source = include_str!("../../lab/tests/lab/nodejs/broadcast.cjs");
    let mut page = open("broadcast");
    type_program(&mut page, "require('./node');");
    assert!(find_bug(&mut page).contains("npx esbuild"));
    wait_for_text(&mut page, ".bug-search", "beyond the challenge");

    drop_file(&mut page, "main.js", source.as_bytes());
    wait_for_program(&mut page, source);
    // The recursion must reach the limit of QuickJS before that of the browser.
    let recursive = "try { (function recurse() { recurse(); })(); } catch {}
        require('readline').createInterface(process.stdin).on('line', (line) => {
            const { src, dest, body } = JSON.parse(line);
            const reply = { type: body.type + '_ok', in_reply_to: body.msg_id, echo: body.echo };
            console.log(JSON.stringify({ src: dest, dest: src, body: reply }));
        });";
    let with_restart = spec_with("broadcast", source) + ";@300000crash.n1;@600000restart.n1";
    for (run, steps) in [(with_restart, 300), (spec_with("echo", recursive), 100)] {
        let mut session = faultscope_catalogue::open_at_start(&run).unwrap();
        session.play_ahead(u64::MAX, steps);
        assert!(!session.properties().iter().any(faultscope_sim::Property::is_violated));
        let expected = format!("{steps} {:016x}", session.run().state_after(steps).world.fingerprint());
        let request = json!({"fingerprint": {"run": run, "steps": steps}});
        assert_eq!(page.eval(&format!("faultscope_request({request})")), expected);
    }
    page.finish();
}

fn other_labs_load_neither_interpreter_nor_editor() {
    let is_extra = |url: &&String| url.contains("quickjs") || url.contains("editor");
    let mut page = Page::open("#raft", View::DESKTOP);
    page.wait_for("document.querySelector('.lesson')");
    assert_eq!(page.requests().iter().find(is_extra), None);
    page.eval(&format!("location.hash = '{LAB}'"));
    wait_for_editor(&mut page);
    assert!(page.requests().iter().filter(is_extra).count() >= 3);
    assert_eq!(page.requests().iter().find(|url| url.contains("binary")), None);
    page.finish();
}

fn single_file_finds_a_bug() {
    let mut page = open_single_file(&format!("#{LAB}:broadcast"));
    wait_for_editor(&mut page);
    assert!(find_bug(&mut page).contains("has not returned message"));
    page.click(".code-steps button");
    page.wait_for(
        "document.querySelector('.code-steps [aria-current]')?.textContent.includes('acknowledges')",
    );
    page.finish();
}

fn search_continues_and_keeps_its_result_in_another_view() {
    let mut page = open("broadcast");
    // The search cannot end before the panel is gone.
    page.eval(
        "Worker.prototype.postMessage = new Proxy(Worker.prototype.postMessage, {
            apply: (post, worker, args) => { (window.held ??= Promise.withResolvers()).promise.then(() => post.apply(worker, args)); },
        }), true",
    );
    page.click(".code-find");
    for is_held in [true, false] {
        open_place(&mut page, "play");
        page.wait_for("!document.querySelector('.code-panel')");
        if is_held {
            page.eval("held.resolve(), true");
        }
        page.click(".inspect-handle");
        assert!(text_content(&mut page, ".bug-search .found").contains("has not returned message"));
        assert_eq!(page.eval("document.querySelectorAll('.bug-search .pass').length"), 1);
    }
    page.finish();
}

fn history_is_drawn_beside_a_failure() {
    let mut page = Page::open_with_script(&format!("#{LAB}:lin-kv"), View::DESKTOP, FIRST_VISIT_JS);
    wait_for_editor(&mut page);
    assert!(find_bug(&mut page).contains("Not linearizable"));
    // In the panel, the report would shrink the editor.
    page.wait_for("document.querySelector('.diagram .bug-search')?.checkVisibility()");
    page.wait_for(
        "document.querySelector('.code-steps .bars svg') && !document.querySelector('dialog.history')",
    );
    page.click(".code-history");
    page.wait_for("document.querySelector('dialog.history .bars svg')");
    page.finish();
}
