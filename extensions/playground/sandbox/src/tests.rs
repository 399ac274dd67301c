//! Tests of the node API, the limits and time travel.

use crate::{BootParams, Effect, Event, Failure, FailureKind, Process, Program};

const MESSAGE: Event<'_> = Event::Message { src: "c1", body: r#"{"type":"ping","msg_id":7}"# };

fn boot_with(source: &str, stored: Option<&str>, seed: u32) -> Process {
    let node_ids = ["n1".to_owned(), "n2".to_owned()];
    Program::new(source)
        .boot(1_500, &BootParams { id: "n1", node_ids: &node_ids, stored, seed, retained_bytes: 0 })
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
        src: None,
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
fn only_the_wall_clock_is_set() {
    let mut process = with_handler("node.log(new Date().toISOString(), node.now(), performance.now());");
    let mut read = |now_us: i64, offset_us: i64| {
        process = process.handle(crate::ClockReading { wall_us: now_us + offset_us, offset_us }, &MESSAGE);
        logs(&process)[0].to_string()
    };
    assert_eq!(read(2_000, -86_400_000_000), "1969-12-31T00:00:00.002Z -86399998 2");
    assert_eq!(read(3_000, 0), "1970-01-01T00:00:00.003Z 3 3");
    assert_eq!(read(4_000, 60_000_000), "1970-01-01T00:01:00.004Z 60004 4");
    assert_eq!(read(5_000, 0), "1970-01-01T00:00:00.005Z 5 5");
}

#[test]
fn ordinary_recursion_fits_the_stack() {
    let process = with_handler(
        "const sum = (n) => (n ? n + sum(n - 1) : 0);
        const nest = (n) => (n ? [n].map(() => nest(n - 1) + 1)[0] : 0);
        const wait = async (n) => (n ? (await wait(n - 1)) + 1 : 0);
        wait(200).then((waits) => node.log(sum(400), nest(100), waits));",
    );
    assert_eq!(logs(&process.handle(2_000, &MESSAGE)), ["80200 100 200"]);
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
    assert_eq!(history[3].state_json().as_deref(), Some(r#"{"seen":[3]}"#));
    assert_eq!(history[1].state_json().as_deref(), Some(r#"{"seen":[1]}"#));
}

#[test]
fn replay_from_the_boot_reuses_its_results() {
    let (source, node_ids) =
        ("export function onMessage(node) { node.log(node.stored); }", &["n1".to_owned()]);
    let run = |program: &Program, stored| {
        let boot = BootParams { id: "n1", node_ids, stored: Some(stored), seed: 1, retained_bytes: 0 };
        program.boot(0, &boot).handle(2_000, &MESSAGE)
    };
    let program = Program::new(source);
    let first = run(&program, "1");
    assert!(std::ptr::eq(run(&program, "1").effects(), first.effects()));
    assert!(!std::ptr::eq(run(&Program::new(source), "1").effects(), first.effects()));
    assert_eq!(logs(&run(&program, "2")), ["2"]);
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
fn reported_rejection_is_an_unhandled_one() {
    let reject = "const [a, b, c] = ['a', 'b', 'c'].map((name) => Promise.reject(new Error(name)));";
    for (handled, expected) in [("b, c", "a"), ("a, c", "b"), ("b, a", "c"), ("c", "b")] {
        let failure = failure_of(&format!("{reject} for (const it of [{handled}]) it.catch(() => {{}});"));
        assert_eq!(failure.kind.to_string(), format!("Error: {expected}"));
    }
    // The second promise may get the address of the first, which has been freed.
    let body = "Promise.reject(new Error('lost')); Promise.reject(new Error('caught')).catch(() => {});";
    assert_eq!(failure_of(body).kind.to_string(), "Error: lost");
    let process = with_handler(&format!("{reject} Promise.allSettled([b, a, c]);"));
    assert_eq!(process.handle(2_000, &MESSAGE).handle(3_000, &MESSAGE).failure(), None);
}

/// Makes the runtime think that every set is empty and contains everything.
const REPLACE_SET: &str =
    "Object.defineProperty(Set.prototype, 'size', { get: () => 0 }); Set.prototype.has = () => true;";

#[test]
fn limits_hold_when_built_ins_are_replaced() {
    let keep_text = "String.prototype.slice = function () { return `${this}`; };";
    for (setup, body, limit) in [
        (REPLACE_SET, "for (let i = 0; i < 1001; i++) node.setTimer(i, 1);", "1000 timers"),
        (REPLACE_SET, "node.send('n9', {});", "node.nodeIds"),
        (REPLACE_SET, r#"node.send('n2\t""\tfalse\t{\nsend\tn2', {});"#, "invalid effect"),
        (REPLACE_SET, r#"node.send('n2\t""\tfalse\t{}\npersist\t[\nsend\tn2', {});"#, "invalid effect"),
        (REPLACE_SET, r#"node.send('n2\t""\tfalse\t{}\nset\t"1,2"\t1\nsend\tn2', {});"#, "invalid effect"),
        (
            REPLACE_SET,
            r#"node.send(`n2\t""\tfalse\t{}\n${'log\t""\n'.repeat(101)}send\tn2`, {});"#,
            "100 lines",
        ),
        ("RegExp.prototype.test = () => true;", "node.send('c12345', {});", "node.nodeIds"),
        ("Math.round = () => 1e15;", "node.setTimer('t', 1);", "delay"),
        ("Math.round = () => -1;", "node.setTimer('t', 1);", "invalid effect"),
        ("Array.prototype.indexOf = () => 10;", "node.show({ color: 'red' });", "palette"),
        (keep_text, "node.log('x'.repeat(501));", "500 characters"),
        (keep_text, "node.show({ label: 'x'.repeat(101) });", "100 characters"),
        (keep_text, "node.send('n2', { type: 'x'.repeat(101) });", "100 characters"),
        ("", "node.persist('字'.repeat(90000));", "256 KiB"),
    ] {
        let kind = failure_of(&format!("{setup} {body}")).kind;
        assert!(matches!(kind, FailureKind::Limit(text) if text.contains(limit)), "{body}: {kind}");
    }
    let thrown = failure_of(&format!("{keep_text} throw new Error('x'.repeat(9999));"));
    assert_eq!(thrown.kind.to_string().len(), 500);
    // A failed handler keeps only the log lines that are within the limits.
    let failed = with_handler(&format!("{keep_text} node.log('x'.repeat(501)); throw 1;"));
    assert_eq!(failed.handle(2_000, &MESSAGE).effects(), []);
}

#[test]
fn values_at_the_limits_are_accepted() {
    let body = "node.log('😀'.repeat(400)); node.show({ label: '字'.repeat(200), color: 'red' });
        node.setTimer('x'.repeat(98), 86400000); node.setTimer(NaN, 0); node.setTimer('\\ud800', 0);
        let deep = ['\\ud800']; for (let i = 0; i < 150; i++) deep = [deep]; node.send('c9999', { deep });
        for (let i = 0; i < 99; i++) node.log(i);";
    assert_eq!(with_handler(body).handle(2_000, &MESSAGE).failure(), None);
}

#[test]
fn timers_are_counted_across_handlers_and_replays() {
    let source = format!(
        "{REPLACE_SET} let next = 0;
        export function init(node) {{ while (next < 1000) node.setTimer(next++, 1); node.setTimer(0, 2); }}
        export function onMessage(node) {{ node.setTimer(next++, 1); }}
        export function onTimer(node, name) {{ if (name === 1) node.clearTimer(2); }}"
    );
    let full = boot_with(&source, None, 1);
    let spare_timers = |start: Process| {
        let processes = std::iter::successors(Some(start), |process| Some(process.handle(2_000, &MESSAGE)));
        processes.take(5).take_while(|process| process.failure().is_none()).count() - 1
    };
    assert_eq!(spare_timers(full.handle(2_000, &Event::Timer("0"))), 1);
    assert_eq!(spare_timers(full.handle(2_000, &Event::Timer("1"))), 2);
    assert_eq!(spare_timers(full), 0);
}

#[test]
#[ignore = "slow"]
fn retained_inputs_and_effects_are_limited() {
    // Padding is the cheapest input to parse.
    let body = format!("{{}}{}", " ".repeat(200_000));
    let mut process = with_handler("node.persist(1);");
    let count = (1..1_000).find(|step| {
        process = process.handle(step * 1_000_000, &Event::Message { src: "n2", body: &body });
        process.failure().is_some()
    });
    assert_eq!((count, process.failure()), (Some(336), Some(&FailureKind::TooMuchRetained.into())));
}

#[test]
fn failed_handler_keeps_only_its_log() {
    let process = with_handler("node.log('before'); node.send('n2', {}); throw 1;").handle(2_000, &MESSAGE);
    assert_eq!(process.effects(), [Effect::Log("before".into())]);
}

#[test]
#[ignore = "slow"]
fn limits_stop_a_handler_and_cannot_be_caught() {
    let failure = failure_of("try { while (true) {} } catch {}");
    assert_eq!(failure.kind, FailureKind::TooSlow);
    assert!(failure.line.is_some());
    // The time is spent in a built-in function.
    assert_eq!(failure_of("const a = new Uint8Array(1e6); for (;;) a.reverse();").kind, FailureKind::TooSlow);
    let leak = "const all = []; try { for (;;) all.push(new ArrayBuffer(1e6)); } catch {}";
    assert_eq!(failure_of(leak).kind, FailureKind::OutOfMemory);
    let nested = "let a = []; for (let i = 0; i < 2100; i++) a = [a]; try { JSON.stringify(a); } catch {}";
    assert_eq!(failure_of(nested).kind, FailureKind::Internal);
    // The interpreters that failed are reused.
    for _ in 0..30 {
        assert_eq!(logs(&with_handler("node.log(1);").handle(2_000, &MESSAGE)), ["1"]);
    }
}

#[test]
#[ignore = "slow"]
fn budget_is_refilled_by_virtual_time() {
    let count_until_failure = |interval_us: u64| {
        let mut process = with_handler("node.send('n2', {});");
        (1..6_000).find(|step| {
            process = process.handle(2_000 + step * interval_us, &MESSAGE);
            process.failure().is_some_and(|failure| failure.kind == FailureKind::TooManyEvents)
        })
    };
    assert!(count_until_failure(1).is_some());
    assert_eq!(count_until_failure(1_000), None);
}
