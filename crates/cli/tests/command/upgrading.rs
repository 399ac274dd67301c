//! Follows the steps under *Upgrading* in the changelog: each old file is refused, and passes after its step.

use tempfile::TempDir;

use super::{command, stored, utf8};

/// Asserts that the command fails on `old` with `error`, and succeeds once `from` is replaced with `to`.
fn assert_upgraded(args: &[&str], old: &str, error: &str, (from, to): (&str, &str)) {
    let folder = TempDir::new().expect("a temporary folder should be available");
    let run = |text: &str| {
        std::fs::write(folder.path().join(args[1]), text).expect("the file should be writable");
        command(args).current_dir(folder.path()).output().expect("the command should run")
    };
    let before = run(old);
    assert!(!before.status.success() && utf8(&before.stderr).contains(error), "{before:?}");
    let after = run(&old.replace(from, to));
    assert!(after.status.success(), "{after:?}");
}

#[test]
fn narrator_files_are_upgraded() {
    let (args, narrator) =
        (["narrator", "old.narrator", "--quiet"], stored::read("authors/incident.narrator"));
    let label = "  label Crash a Shop host\n";
    assert_upgraded(&args, &format!("{narrator}control crash-shop\n{label}"), "“label”", (label, ""));

    let old = narrator.replace("say heal-network", "say start-over");
    assert_upgraded(&args, &old, "“start-over”", ("say start-over", "say another-order"));
}

#[test]
fn queue_lesson_is_upgraded() {
    let old = "run queue:eligible-leader-replicas;r1;s1\nstep\n  beat\n    text: A log.\n    focus n2 belt\n";
    assert_upgraded(&["lesson", "old.lesson"], old, "belt", ("belt", "offsets"));
}

#[test]
fn checks_are_upgraded() {
    let setup = "```faultscope\nlab raft\nset logs 1 2, 1, 1\nsetup\n\
        check says can win; set logs 1, 1 2, 1 2; says cannot win\n```\n";
    assert_upgraded(&["lesson", "old.md"], setup, "says cannot win", ("says cannot", "shows cannot"));

    let figure = "```faultscope
run raft:basic;r1;s1;servers=3;clients=0;latency_us=10000-10000;disk_us=2000-2000;@1000fire.n1.0;@100000do.n1.write.x.1;\
@101000crash.n1.1;@120000restart.n1;@150000fire.n3.0;@250000do.n3.write.x.2;@251000crash.n3.1;@260000fire.n1.0
until time >= 420ms
control do crash.n1; wait 10ms; do restart.n3; wait 10ms; do fire.n3.0; wait 40ms; do fire.n3.0 as Let n3 stand
check press let-n3-stand; says only with a new write
```\n";
    let step = ("says only with a new write", "says discards its entries");
    assert_upgraded(&["lesson", "old.md"], figure, step.0, step);
}
