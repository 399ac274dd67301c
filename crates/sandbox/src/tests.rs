//! Tests of the node API, the limits and time travel.

use crate::{BootParams, Effect, Event, Failure, FailureKind, Process, Program};

const MESSAGE: Event<'_> = Event::Message { src: "c1", body: r#"{"type":"ping","msg_id":7}"# };

fn boot_with(source: &str, stored: Option<&str>, seed: u32) -> Process {
    let node_ids = ["n1".to_owned(), "n2".to_owned()];
    Program::new(source).boot(1_500, &BootParams { id: "n1", node_ids: &node_ids, stored, seed })
}

/// Starts a program whose `onMessage` has this body, beginning on line 2.
fn with_handler(body: &str) -> Process {
    boot_with(
        &format!("export function onMessage(node, msg) {{\n{body}\n}}\nexport function onTimer() {{}}"),
        None,
        1,
    )
}

fn failure_of(body: &str) -> Failure {
    with_handler(body).handle(2_000, &MESSAGE).failure().expect("the handler should fail").clone()
}

fn logs(process: &Process) -> Vec<&str> {
    assert_eq!(process.failure(), None);
    let logs = process.effects().iter().filter_map(|effect| match effect {
        Effect::Log(line) => Some(&**line),
        _ => None,
    });
    logs.collect()
}

#[test]
fn api_calls_become_effects_in_order() {
    let body = "node.persist({ a: 1 }); node.reply(msg, { type: 'pong' }); node.send('n2', {});
        node.setTimer('t', 1.5); node.clearTimer('t'); node.show({ label: 'up', color: 'green' });
        node.log(node.stored, node.id, node.nodeIds, msg.dest, new Set([1]));";
    let send = |dest: &str, kind: &str, is_reply, body: &str| Effect::Send {
        dest: dest.to_owned(),
        kind: kind.to_owned(),
        is_reply,
        body: body.into(),
    };
    let expected = [
        Effect::Persist(r#"{"a":1}"#.into()),
        send("c1", "pong", true, r#"{"type":"pong","in_reply_to":7}"#),
        send("n2", "", false, "{}"),
        Effect::SetTimer("\"t\"".into(), 1_500),
        Effect::ClearTimer("\"t\"".into()),
        Effect::Show("up".into(), 3),
        Effect::Log(r#"{"a":1} n1 ["n1","n2"] n1 [1]"#.into()),
    ];
    assert_eq!(with_handler(body).handle(2_000, &MESSAGE).effects(), expected);
}

#[test]
fn clock_and_randomness_are_virtual() {
    let source = "const start = Date.now(), draw = Math.random();
        export function onMessage(node) { node.log(start, +new Date(), node.now(), performance.now(), node.stored); node.log(draw); }";
    let run = |seed| boot_with(source, Some("[5]"), seed).handle(42_250, &MESSAGE);
    assert_eq!(logs(&run(1))[0], "1 42 42.25 42.25 [5]");
    assert_eq!(logs(&run(1)), logs(&run(1)));
    assert_ne!(logs(&run(1)), logs(&run(2)));
}

#[test]
fn host_is_unreachable() {
    let names = "['fetch', 'document', 'process', 'std', 'os', 'WebAssembly', 'XMLHttpRequest']";
    let process = with_handler(&format!("node.log({names}.filter((name) => name in globalThis));"));
    assert_eq!(logs(&process.handle(2_000, &MESSAGE)), ["[]"]);
    assert!(boot_with("import fs from 'fs'; export function onMessage() {}", None, 1).failure().is_some());
}

#[test]
fn state_outside_node_state_survives_time_travel() {
    let source = "const next = (() => { let count = 0; return () => ++count; })();
        let resume; export async function init(node) { node.log(await new Promise((it) => { resume = it; })); }
        export function onMessage(node) { const count = next(); node.state.seen = new Set([count]); node.log(count); if (count === 3) resume('done'); }";
    let mut history = vec![boot_with(source, None, 1)];
    for step in 0..4 {
        history.push(history[step].handle(2_000, &MESSAGE));
    }
    // These evict every cached interpreter.
    let others: Vec<Process> = (0..50).map(|seed| boot_with(source, None, seed)).collect();
    assert_eq!(logs(&others[0].handle(2_000, &MESSAGE)), ["1"]);
    assert_eq!(logs(&history[2].handle(3_000, &MESSAGE)), ["3", "done"]);
    assert_eq!(logs(&history[4].handle(3_000, &MESSAGE)), ["5"]);
    assert_eq!(history[3].state_json(), Some(r#"{"seen":[3]}"#));
    assert_eq!(history[1].state_json(), Some(r#"{"seen":[1]}"#));
}

#[test]
fn errors_name_their_line() {
    for (body, message, line) in [
        ("let a;\na.b;", "TypeError: cannot read property 'b' of undefined", 3),
        ("node.send('n9', {});", "TypeError: cannot send to \"n9\"", 2),
        ("node.send('n2', { seen: new Set() });", "TypeError: a Set is not JSON data", 2),
        ("node.setTimer('t', NaN);", "RangeError: a timer's delay", 2),
        ("setTimeout(() => {}, 1);", "TypeError: setTimeout is not available", 2),
        ("(async () => {\nawait 1;\nthrow new Error('late');\n})();", "Error: late", 4),
        ("const f = () => f() + 1; f();", "RangeError: Maximum call stack size exceeded", 2),
        ("for (;;) node.send('n2', { text: 'x'.repeat(1000) });", "RangeError: one handler may send", 2),
        ("for (;;) node.log(1);", "RangeError: one handler may log", 2),
    ] {
        let failure = failure_of(body);
        assert!(failure.kind.to_string().starts_with(message), "{body}: {failure:?}");
        assert_eq!(failure.line, Some(line), "{body}");
    }
    let syntax_error = with_handler("\nlet = = 1;").failure().cloned().unwrap();
    assert!(syntax_error.kind.to_string().starts_with("SyntaxError") && syntax_error.line == Some(3));
    assert_eq!(boot_with("\nmissing();", None, 1).failure().unwrap().line, Some(2));
    assert!(boot_with("", None, 1).failure().unwrap().kind.to_string().contains("onMessage"));
}

#[test]
fn handled_rejection_is_not_an_error() {
    let process = with_handler("Promise.reject(1).catch((reason) => node.log(reason));");
    assert_eq!(logs(&process.handle(2_000, &MESSAGE).handle(3_000, &MESSAGE)), ["1"]);
}

#[test]
fn failed_handler_keeps_only_its_log() {
    let process = with_handler("node.log('before'); node.send('n2', {}); throw 1;").handle(2_000, &MESSAGE);
    assert_eq!(process.effects(), [Effect::Log("before".into())]);
}

#[test]
fn limits_stop_a_handler_and_cannot_be_caught() {
    let failure = failure_of("try { while (true) {} } catch {}");
    assert_eq!(failure.kind, FailureKind::TooSlow);
    assert!(failure.line.is_some());
    // The time is spent in a built-in function.
    assert_eq!(failure_of("const a = new Uint8Array(1e6); for (;;) a.reverse();").kind, FailureKind::TooSlow);
    let leak = "const all = []; try { for (;;) all.push(new ArrayBuffer(1e6)); } catch {}";
    assert_eq!(failure_of(leak).kind, FailureKind::OutOfMemory);
    // The interpreters that failed are reused.
    for _ in 0..30 {
        assert_eq!(logs(&with_handler("node.log(1);").handle(2_000, &MESSAGE)), ["1"]);
    }
}

#[test]
fn budget_is_refilled_by_virtual_time() {
    let count_until_failure = |interval_us: u64| {
        let mut process = with_handler("node.send('n2', {});");
        (1..6_000).find(|step| {
            process = process.handle(2_000 + step * interval_us, &MESSAGE);
            process.failure().is_some_and(|failure| failure.kind == FailureKind::Overloaded)
        })
    };
    assert!(count_until_failure(1).is_some());
    assert_eq!(count_until_failure(1_000), None);
}
