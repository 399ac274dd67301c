//! Checks that the playground's programs run identically on Wasmtime and Wasmi. `cargo xtask test wasmtime` runs this.

use std::fs;
use std::path::Path;
use std::process::Command;

/// Runs the CLI on both engines, asserts that the outputs are equal and have a fingerprint, and returns one.
fn compare(args: &[&str]) -> String {
    let [compiled, interpreted] = ["wasmtime", "wasmi"].map(|engine| {
        let mut command = Command::new(env!("CARGO_BIN_EXE_faultscope"));
        let output =
            command.env("FAULTSCOPE_ENGINE", engine).args(args).output().expect("the command should run");
        String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned()
    });
    assert_eq!(compiled, interpreted, "{args:?}");
    assert!(compiled.contains("fingerprint: "), "{args:?}: {compiled}");
    compiled
}

/// Compares a run of a program whose `init` has this body. It runs again whenever a timer expires.
fn compare_program(name: &str, body: &str) -> String {
    let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("wasmtime-{name}.js"));
    let source = format!(
        "export function onMessage() {{}}
        export function onTimer(node) {{ init(node); }}
        export function init(node) {{
            if (node.id !== 'n1') return;
            {body}
        }}"
    );
    fs::write(&path, source).expect("the program should be written");
    compare(&["run", "playground:echo;r1;s1", "--until", "500ms", "--node", &path.to_string_lossy()])
}

#[test]
fn solutions_agree_under_faults() {
    for variant in [
        "echo",
        "unique-ids",
        "broadcast",
        "g-counter",
        "kafka",
        "txn-rw-register",
        "leader-election",
        "lin-kv",
        "raft",
    ] {
        let spec = format!("playground:{variant};r1;s1;code=solution;@700000crash.n1;@900000restart.n1");
        assert!(compare(&["run", &spec, "--until", "2s"]).contains("no-errors: held"), "{variant}");
    }
}

#[test]
fn work_limit_is_reached_at_the_same_point() {
    for (name, body, error) in [
        ("loop", "for (let i = 0; ; i++) if (i % 50000 === 0) node.log(i);", "did not finish"),
        ("built-in", "const a = new Uint8Array(1e6); for (;;) a.reverse();", "did not finish"),
        ("storm", "for (let i = 0; i < 1000; i++); node.setTimer('t', 0.01);", "too many messages"),
        ("work", "for (let i = 0; i < 20000; i++); node.setTimer('t', 0.01);", "too much work"),
    ] {
        assert!(compare_program(name, body).contains(error), "{name}");
    }
}

#[test]
fn memory_limit_is_reached_at_the_same_point() {
    // Each allocation is a step, so the fingerprint covers their number.
    let body = "(node.state.all ??= []).push(new ArrayBuffer(20000)); node.setTimer('t', 0.5);";
    assert!(compare_program("memory", body).contains("out of memory"));
}

/// Each kind of recursion has its own ratio between the machine's stack and the one that QuickJS measures.
#[test]
fn stack_limit_is_reached_at_the_same_point() {
    for (name, recurse) in [
        ("call", "const f = () => { depth++; f(); }; f();"),
        ("callback", "const f = () => { depth++; [1].map(f); }; f();"),
        ("getter", "const o = { get a() { depth++; return this.a; } }; o.a;"),
    ] {
        let body = format!(
            "let depth = 0; try {{ {recurse} }} catch (error) {{ throw `${{error.message}} at depth ${{depth}}`; }}"
        );
        let output = compare_program(name, &body);
        assert!(output.contains("stack") && output.contains("at depth"), "{name}: {output}");
    }
    let nested = "let a = []; for (let i = 0; i < 2100; i++) a = [a]; JSON.stringify(a);";
    assert!(compare_program("nested", nested).contains("the interpreter stopped"));
    let text = "JSON.parse('['.repeat(2100) + ']'.repeat(2100));";
    assert!(compare_program("text", text).contains("the interpreter stopped"));
}
