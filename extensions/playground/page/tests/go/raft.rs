//! `build-raft` on each layout of the course's Raft lab, with a program that only elects.

use super::*;

const PROGRAM: &str = include_str!("raft.go");
const PERSISTER: &str = include_str!("../../../lab/src/adapter/tester1/persister.go");
const API: &str = "type ApplyMsg struct { CommandValid bool; Command interface{}; CommandIndex int }\n";
/// The arguments that select the challenge's first part.
const ELECTIONS: [&str; 5] = ["playground", "--variant", "raft", "--set", "part=elections"];
/// Settings that a student may have saved with `go env -w`. They must not affect a build.
const SAVED_SETTINGS: &str = "GOOS=wasip1\nGOARCH=wasm\nGOFLAGS=-race\n";

/// The layouts until 2020, until 2024 and since.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Layout {
    RelativeImports,
    Module,
    Interface,
}

/// Returns the files of a lab folder. Those that stand for the course's tests do not compile.
fn files(layout: Layout, program: &str) -> Vec<(&'static str, String)> {
    if layout == Layout::Interface {
        return vec![
            ("src/go.mod", "module 6.5840\n\ngo 1.21\n\nrequire example.com/checker v1.0.0\n".to_owned()),
            ("src/raft1/raft.go", program.to_owned()),
            ("src/raft1/server.go", "package raft\n\ntype rfsrv struct{ test *Missing }\n".to_owned()),
            ("src/raftapi/raftapi.go", format!("package raftapi\n{API}")),
        ];
    }
    let program = ["\t\"6.5840/raftapi\"\n", "\ttester \"6.5840/tester1\"\n", "tester.", "raftapi."]
        .iter()
        .fold(program.to_owned(), |text, removed| text.replace(removed, ""));
    let prefix = if layout == Layout::Module { "6.824" } else { ".." };
    let mut files = vec![
        ("src/raft/raft.go", program.replace("6.5840", prefix) + API),
        ("src/raft/persister.go", PERSISTER.replace("package tester", "package raft")),
        ("src/raft/config.go", "package raft\n\nfunc make_config() { labrpc.MakeNetwork() }\n".to_owned()),
        ("src/raft/test_test.go", "package raft\n\nvar _ = missing\n".to_owned()),
    ];
    files.extend((layout == Layout::Module).then(|| ("src/go.mod", "module 6.824\n\ngo 1.15\n".to_owned())));
    files
}

/// Builds a program into the file `name` among the examples. Returns the error, if there is one.
fn build(name: &str, layout: Layout, source: &str) -> Option<String> {
    let (folder, files) = (program(&format!("{name}-lab")), files(layout, source));
    for (path, text) in &files {
        fs::create_dir_all(folder.join(path).parent().unwrap()).unwrap();
        fs::write(folder.join(path), text).unwrap();
    }
    fs::write(folder.join("go.env"), SAVED_SETTINGS).unwrap();
    let mut command = Command::new(env::var_os("FAULTSCOPE_CLI").unwrap());
    command.env("GOENV", folder.join("go.env"));
    let output = command
        .args(["tool", "build-raft"])
        .arg(&folder)
        .arg("--output")
        .arg(program(name))
        .output()
        .unwrap();
    for (path, text) in &files {
        assert_eq!(&fs::read_to_string(folder.join(path)).unwrap(), text, "{path} should be unchanged");
    }
    fs::remove_dir_all(folder).unwrap();
    assert!(matches!(output.status.code(), Some(0 | 2)), "{output:?}");
    (!output.status.success()).then(|| String::from_utf8(output.stderr).unwrap())
}

fn changed(old: &str, new: &str) -> String {
    assert!(PROGRAM.contains(old), "{old}");
    PROGRAM.replace(old, new)
}

fn check(name: &str, options: &[&str]) -> String {
    output(&mut cli(name, &[&["check"], &ELECTIONS[..], options].concat()))
}

pub(super) fn each_layout_builds_and_elects() {
    for layout in [Layout::RelativeImports, Layout::Module, Layout::Interface] {
        let name = format!("raft-{layout:?}");
        assert_eq!(build(&name, layout, PROGRAM), None, "{layout:?}");
        let report = check(&name, &["--seeds", "0..8"]);
        assert!(report.contains("passed 4 of 4 levels"), "{layout:?}: {report}");
    }
}

pub(super) fn mistakes_in_a_lab_are_explained() {
    fs::write(program("raft-other"), b"\0asm of another program").unwrap();
    assert!(build("raft-other", Layout::Interface, PROGRAM).unwrap().contains("not an earlier build"));
    assert_eq!(fs::read(program("raft-other")).unwrap(), b"\0asm of another program");
    for (old, new, parts) in [
        ("me int, persister", "me int, name string, persister", ["raft.go:33: Make takes", "restore"]),
        ("\t\"time\"\n", "\t\"time\"\n\t_ \"example.com/colors\"\n", ["example.com/colors", "go mod"]),
        ("return rf\n", "return missing\n", ["raft1/raft.go:43:9: undefined: missing", "build again"]),
    ] {
        let error = build("raft-mistake", Layout::Interface, &changed(old, new)).unwrap();
        assert!(parts.iter().all(|part| error.contains(part)) && error.lines().count() == 1, "{error}");
    }
    for (old, new, warning) in [
        ("Granted", "granted", "Answer.granted is never sent"),
        ("\t\trf.vote(rf.term+1, me)", "\t\trf.GetState()", "GetState does not return"),
    ] {
        assert_eq!(build("raft-stalled", Layout::Interface, &changed(old, new)), None);
        let report = check("raft-stalled", &["--level", "none"]);
        assert!(report.contains(warning) && report.contains("no server has ever reported"), "{report}");
    }
    assert_eq!(build("raft-busy", Layout::Interface, &changed("time.Sleep(", "_ = (")), None);
    let report = check("raft-busy", &["--level", "none"]);
    assert!(report.contains("busy loop") && report.contains("sleep"), "{report}");
}

/// Follows `docs/raft-lab.md`.
pub(super) fn forgotten_vote_is_found_and_replayed() {
    assert_eq!(
        build("raft-forgetful", Layout::Interface, &changed("persists = true", "persists = false")),
        None
    );
    let report: Value =
        serde_json::from_str(&check("raft-forgetful", &["--level", "crashes", "--json"])).unwrap();
    let failure = &report["levels"][0]["failure"];
    assert_eq!(failure["property"], "election-safety", "{report}");

    let mut page = Page::open("#playground:raft", View::DESKTOP);
    page.wait_for("document.querySelector('.CodeMirror')");
    let download = page.eval("fetch(document.querySelector('.code-compiled a').href).then(it => it.text())");
    assert!(download.as_str().unwrap().contains("func findSolution("));
    drop_program(&mut page, "raft-forgetful");
    page.eval(&format!("location.hash = {}", failure["link"]));
    wait_for_text(&mut page, ".code-report", "Two leaders in term");
    wait_for_text(&mut page, ".code-steps", "becomes the leader of term");
    let summary = run_natively("raft-forgetful", &format!("playground:raft;{FAULTY_RUN}"));
    assert_page_agrees(&mut page, &summary);
    page.finish();
}
