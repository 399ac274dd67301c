//! Tests the commands that take a compiled WASI program.

use faultscope_testing::modules::{self, Behavior};

use super::{as_str, assert_rejected, invoke, json_lines, stdout_of, temp_file};

/// Returns the output of a command that finds a violation.
fn failure_of(args: &[&str]) -> String {
    let output = invoke(args);
    assert_eq!(output.status.code(), Some(1), "{output:?}");
    String::from_utf8_lossy(&output.stdout).into_owned()
}

#[test]
fn an_echo_server_passes() {
    for module in [modules::go(Behavior::Ticker), modules::plain(Behavior::Echo)] {
        let file = temp_file("passes.wasm", &module);
        let report = stdout_of(&["check", "playground", "--node", &file, "--seeds", "0..2", "--json"]);
        assert_eq!(json_lines(&report)[0]["passed"], true);
    }
}

#[test]
fn building_a_raft_lab_names_what_is_missing() {
    let folder =
        std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("lab-{}", std::process::id()));
    std::fs::create_dir_all(folder.join("src/raft")).unwrap();
    let path = folder.to_str().unwrap();
    assert_rejected(&["tool", "build-raft"], &["not provided: <DIR>"]);
    assert_rejected(&["tool", "build-raft", "--output", "raft.wasm", path], &[path, "no raft.go"]);
    assert_rejected(
        &["tool", "build-raft", path, "--outptu", "raft.wasm"],
        &["a similar argument exists: '--output'"],
    );
    std::fs::write(folder.join("src/raft/raft.go"), "package raft\n").unwrap();
    let mut command = std::process::Command::new(env!("CARGO_BIN_EXE_faultscope"));
    let output = command.args(["tool", "build-raft", path]).env("PATH", path).output().unwrap();
    std::fs::remove_dir_all(&folder).unwrap();
    assert_eq!(output.status.code(), Some(2));
    assert!(
        String::from_utf8_lossy(&output.stderr).contains("go is not in PATH; install Go 1.21"),
        "{output:?}"
    );
    let source = stdout_of(&["tool", "build-raft", "--print-source"]);
    assert!(
        source.contains("func main()") && source.contains(r#"adapter["server/server.go"] = `// Package"#)
    );
}

#[test]
fn a_run_reaches_the_final_reads_by_default() {
    let spec = "playground:broadcast;conventions=maelstrom";
    assert!(stdout_of(&["run", spec]).contains("\ndelivered: held"));
    let partitioned = format!("{spec};@100000cut.n1.n2_n3_n4_n5;@9000000heal");
    assert!(failure_of(&["run", &partitioned]).contains("has not returned message"));
}

#[test]
fn why_lists_the_lost_message_but_not_what_only_postpones_the_final_reads() {
    let spec = "playground:broadcast;conventions=maelstrom;servers=2;clients=1;update_window=4;@1000cut.n1.n2;@900000heal";
    assert!(stdout_of(&["why", spec]).contains("is lost"));
    let report = &json_lines(&stdout_of(&["why", spec, "--json"]))[0];
    assert!(report["steps"].to_string().contains("is lost"), "{report}");
    let causes = report["causes"].to_string();
    assert!(
        causes.contains("partition") && causes.contains("“broadcast_ok”") && !causes.contains("“read"),
        "{causes}"
    );
}

#[test]
fn the_go_librarys_log_of_messages_is_not_among_the_events() {
    let file = temp_file("logs.wasm", &modules::go(Behavior::LibraryLog));
    let export = |format| stdout_of(&["run", "playground", "--node", &file, "--format", format]);
    let events = export("events");
    assert!(events.contains("Sent 3 values") && !events.contains("Sent {") && !events.contains("Received {"));
    assert!(export("states").contains("Received {"));
}

#[test]
fn a_link_needs_the_same_file() {
    let file = temp_file("linked.wasm", &modules::go(Behavior::Echo));
    let other = temp_file("other.wasm", &modules::go(Behavior::Ticker));
    let link = stdout_of(&["run", "playground", "--node", &file, "--format", "link"]);
    let link = link.trim();
    assert_eq!(stdout_of(&["run", link, "--node", &file, "--format", "link"]).trim(), link);
    for command in [&["run"][..], &["check"], &["why"], &["explore"], &["history", "--run"]] {
        assert_rejected(&[command, &[link]].concat(), &["SHA-256", "--node FILE"]);
        assert_rejected(
            &[command, &[link, "--node", &other]].concat(),
            &["different file", "--set code=starter"],
        );
    }
    assert_ne!(
        stdout_of(&["run", link, "--node", &other, "--set", "code=starter", "--format", "link"]).trim(),
        link
    );
}

#[test]
fn overrides_never_move_a_fault_to_another_kind_of_node() {
    let file = temp_file("roles.wasm", &modules::go(Behavior::Echo));
    let run = |spec, options: &[&'static str]| {
        [&["run", spec, "--node", &file, "--format", "link"], options].concat()
    };
    let (server, service) = ("playground:broadcast;@900crash.n4", "playground:g-counter;@900crash.n4");
    for spec in [server, service] {
        assert!(stdout_of(&run(spec, &[])).contains("crash.n4"));
    }
    assert_rejected(&run(server, &["--variant", "g-counter"]), &["crash.n4", "but seq-kv with"]);
    assert_rejected(&run(service, &["--set", "servers=5"]), &["n4 is seq-kv", "but not a service"]);
    assert_rejected(&run(service, &["--set", "servers=2"]), &["n4 is seq-kv", "but lin-kv with"]);
    assert_rejected(&run(service, &["--set", "servers=many"]), &["servers", "many"]);
    // The binary of this link is not available.
    let link = format!("playground:g-counter;code=wasm+{};@900crash.n4", "a".repeat(64));
    assert_rejected(&["run", &link, "--set", "code=solution", "--set", "servers=4"], &["n4 is seq-kv"]);
    assert!(stdout_of(&run(&link, &["--set", "code=starter"])).contains("crash.n4"));
}

#[test]
fn each_failure_names_the_node_the_step_and_a_remedy() {
    for (behavior, cause, remedy) in [
        (Behavior::Panic, "nil map (main.go:42)", "build again"),
        (Behavior::Exit, "status 1, after logging “no handler”", "keep reading"),
        (Behavior::Return, "status 0", "main must not return"),
        (Behavior::UnhandledReply, "without a msg_id", "RPC instead of Send"),
        (Behavior::NotJson, "“hello”", "standard error"),
        (Behavior::BusyLoop, "busy loop", "sleep"),
        (Behavior::Deadlock, "deadlocked", "mutex"),
        (Behavior::Thread, "threads are out of scope", "use Go"),
        (Behavior::OpenFile, "open node.log", "in memory"),
        (Behavior::HomeDirectory, "$HOME", "environment variables"),
        (Behavior::OutOfMemory, "out of memory", "Look for"),
    ] {
        let file = temp_file("faulty.wasm", &modules::go(behavior));
        let summary =
            failure_of(&["run", "playground", "--node", &file, "--set", "servers=1", "--until", "2s"]);
        let is_complete = |line: &&str| {
            ["n0 stopped in “echo” at step", cause, remedy].iter().all(|part| line.contains(part))
        };
        assert_eq!(summary.lines().filter(is_complete).count(), 1, "{summary}");
    }
}

#[test]
fn a_failure_is_shrunk_replayed_and_explained() {
    let file = temp_file("panics.wasm", &modules::go(Behavior::Panic));
    let check = ["check", "playground", "--node", &file, "--level", "none"];
    assert!(failure_of(&check).contains(&format!("' --node {file}")));
    let report = json_lines(&failure_of(&[&check[..], &["--json"]].concat()));
    let link = as_str(&report[0]["levels"][0]["failure"]["link"]);
    assert!(failure_of(&["run", link, "--node", &file, "--lang", "zh"]).contains("请修复后重新构建"));
    let why = invoke(&["why", link, "no-errors", "--node", &file]);
    assert!(String::from_utf8_lossy(&why.stdout).contains("main.go:42"), "{why:?}");
}

#[test]
fn other_files_are_refused_with_advice() {
    for (name, bytes, part) in [
        ("main.go", &b"package main\n"[..], "GOOS=wasip1"),
        ("node.py", b"import sys\n", "Python is out of scope"),
        ("native", b"\x7fELF\x02\x01\x01\0\0\0", "native executable for Linux"),
        ("empty.wasm", b"", "not a WebAssembly module"),
        ("truncated.wasm", &modules::go(Behavior::Echo)[..100], "truncated or invalid"),
    ] {
        assert_rejected(&["run", "playground", "--node", &temp_file(name, bytes)], &[name, part]);
    }
}

#[test]
#[ignore = "slow"]
fn a_level_beyond_the_challenge_counts_only_if_asked_for() {
    let check = [
        "check",
        "playground",
        "--variant",
        "unique-ids",
        "--set",
        "conventions=maelstrom",
        "--seeds",
        "0..1",
    ];
    let text = stdout_of(&check);
    assert!(
        text.contains("\ncrashes (beyond the challenge): FAILED") && text.contains("passes every level"),
        "{text}"
    );
    let report = json_lines(&failure_of(&[&check[..], &["--level", "crashes", "--json"]].concat()));
    assert_eq!([&report[0]["passed"], &report[0]["levels"][0]["required"]], [false; 2]);
}

#[test]
fn a_rule_beyond_the_challenge_is_reported_once_and_fails_nothing() {
    let source = "export function onMessage(node, msg) {
        node.reply(msg, { type: 'txn_ok', txn: msg.body.txn.map(([f, key, value]) => [f, key, value ?? 0]) }); }";
    let file = temp_file("zero.js", source.as_bytes());
    let run = "playground:txn-rw-register;r1;s1;servers=1;update_window=3;conventions=maelstrom";
    let check = ["check", run, "--node", &file, "--seeds", "0..2"];
    let text = stdout_of(&check);
    assert_eq!(text.matches("note: valid-reads\n  Beyond the challenge").count(), 1, "{text}");
    let report = json_lines(&stdout_of(&[&check[..], &["--level", "none", "--json"]].concat()));
    assert_eq!(report[0]["levels"][0]["beyond_challenge"][0]["property"], "valid-reads");
}

#[test]
fn efficiency_is_measured_only_under_the_conditions_of_the_goals() {
    assert_rejected(&["check", "playground", "--efficiency"], &["broadcast"]);
    let check = ["check", "playground", "--variant", "broadcast", "--efficiency"];
    assert_rejected(&[&check[..], &["--set", "servers=2"]].concat(), &["remove the setting servers"]);
    let file = temp_file("inefficient.wasm", &modules::go(Behavior::Panic));
    let text = failure_of(&[&check[..], &["--node", &file]].concat());
    assert!(text.contains("n0 stopped") && text.contains("Goal 3e not met"), "{text}");
}
