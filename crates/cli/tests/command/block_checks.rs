//! The `check` lines of blocks. In this file, `|` separates a block's lines.

use super::{invoke, temp_file, utf8};

/// Asserts that a block passes if `error` is empty, and otherwise fails with it at its last line.
#[track_caller]
fn assert_checked(file: &str, block: &str, error: &str) {
    let page = temp_file(file, format!("```faultscope\n{}\n```\n", block.replace('|', "\n")).as_bytes());
    let output = invoke(&["lesson", &page]);
    let (actual, line) = (utf8(&output.stderr), format!("line {}: ", block.split('|').count() + 1));
    assert_eq!(output.status.success(), error.is_empty(), "{block}: {actual}{}", utf8(&output.stdout));
    assert!(error.is_empty() || (actual.contains(error) && actual.contains(&line)), "{block}: {actual}");
}

#[test]
fn file_of_checks_is_matched_to_the_blocks() {
    let block = "```faultscope|lab commit|control transfer|```";
    let page = format!("{block}|## H {{#h}}|```faultscope|commit/blocked-banks|```|{block}");
    let one = "# A comment|block h 2|check shows $300|";
    for (page, checks, error) in [
        (block, "block opening|check shows $300", ""),
        (block, "block opening||check shows $7", "keyed.checks: line 3: “shows $7” does not hold"),
        (block, one, "keyed.checks: line 2: there is no block “h 2”"),
        (block, "block opening|block opening", "keyed.checks: line 2: “block opening” is repeated"),
        (block, "check shows $300", "keyed.checks: line 1: a “block” line"),
        (block, "chek", "keyed.checks: line 1: expected"),
        (&block.replace("transfer", "transfer|check shows $300"), "", "keyed.md: line 4: move this check"),
        (&page, one, "keyed.md: line 1: add a check under “block opening”"),
        (&page, "block opening|check shows $300", "keyed.md: line 9: add a check under “block h 2”"),
        (&page, "block h|check shows $300", "keyed.checks: line 2: “check” does not apply"),
    ] {
        let write = |name: &str, text: &str| temp_file(name, text.replace('|', "\n").as_bytes());
        let output =
            invoke(&["lesson", &write("keyed.md", page), "--checks", &write("keyed.checks", checks)]);
        let actual = utf8(&output.stderr);
        assert!(output.status.success() == error.is_empty() && actual.contains(error), "{checks}: {actual}");
    }
}

#[test]
fn variant_is_described_only_with_its_own_settings() {
    let block =
        |set| format!("lab balance|variant two-choices|{set}|control increase-load|check says samples two");
    assert_checked("described.md", &block("set seed 1"), "");
    assert_checked("undescribed.md", &block("set algorithm random"), "samples two");
}

#[test]
fn opening_follows_the_authors_rules() {
    for block in [
        "lab clocks|set without persist-clock|control send|check says is off: “A process writes",
        "lab clocks|variant no-maximum|set without none|control send|check says is on: “On receipt",
        "lab clocks|variant no-maximum|control send|check says ignore the timestamps",
        "lab lock|variant ttl|set without expiry|control increment|check says This lock never expires",
    ] {
        assert_checked("rules.md", block, "");
    }
}

#[test]
fn narrator_follows_the_authors_weight() {
    let block = "lab balance|variant weighted|set first_weight 3|control increase-load|control crash n3|\
        check says 3 times the weight; press increase-load; press crash-server-n3; says shared by weight";
    assert_checked("weights.md", block, "");
}

#[test]
fn ring_with_replicas_shows_each_copy() {
    let block = "lab ring|set key_positions 18|set replication_factor 2|control add-server|check shows Stored on each server";
    assert_checked("replicas.md", block, "");
}

#[test]
fn part_that_never_appears_is_reported() {
    for (line, error) in [("show modulo, phases", ""), ("hide headline", ""), ("hide votes", "no “votes”")]
    {
        assert_checked("parts.md", &format!("lab ring|control add-server|{line}"), error);
    }
}

#[test]
fn figure_must_do_what_its_checks_say() {
    for (check, error) in [
        ("press add-server; says 2 of 12 keys; assert run.servers = 4", ""),
        ("shows 12; assert run.servers = 3", ""),
        ("press add-server; says 2 of 1", "does not hold"),
        ("says has joined", "does not hold"),
        ("shows elephant", "does not hold"),
        ("press add-server; assert run.servers = 3", "does not hold"),
        ("assert not run.serverz = 3", "serverz"),
        ("press remove-server; shows 12", "add-server"),
        ("set virtual_nodes 10; shows 12", "offers nothing"),
        ("set vnodes 10; shows 12", "“vnodes”"),
        ("shows 12; press add-server", "end the check"),
        ("second shows 12", "only one run"),
    ] {
        let block =
            format!("lab ring|set size 100|set positions 10, 40, 75|control add-server|check {check}");
        assert_checked("figure-checks.md", &block, error);
    }
}

#[test]
fn checks_watch_and_touch_the_moving_picture() {
    for (check, error) in [
        ("press transfer; watch PREPARE; watch YES; assert run.committed = 3", ""),
        ("press transfer; watch PREPARE; tap PREPARE; choose Drop; says dropped", ""),
        ("tap Bank B; choose Crash; says Bank B is down", ""),
        ("drag 1% 1% onto 99% 1%; says does not separate", ""),
        ("press transfer; assert once message Prepare; assert never message Abort", ""),
        ("draws no lock; press transfer; watch draws lock n2; draws no lock", ""),
        ("press transfer; reset; width 320; wait 1s; assert run.committed = 0", ""),
        ("press transfer; assert never message Prepare", "does not hold"),
        ("assert once message Prepare", "does not hold"),
        ("assert never message Abrot", "“Abrot”"),
        ("draws red sword", "does not hold"),
        ("draws no box n2", "does not hold"),
        ("draws no lokc", "any of"),
        ("press transfer; watch draws sword", "came to rest"),
        ("width 0; says transfer", "200 to 2000"),
        ("press transfer; watch ABORT", "came to rest"),
        ("press transfer; assert run.committed = 3; watch PREPARE", "came to rest"),
        ("press transfer; tap PREPARE; says dropped", "expected one of"),
        ("choose Crash; says crashed", "offers nothing"),
        ("drag Bank B; says crashed", "onto"),
        ("tap 101% 5%; says crashed", "expected one of"),
    ] {
        assert_checked("gesture-checks.md", &format!("lab commit|control transfer|check {check}"), error);
    }
}

#[test]
fn checks_have_the_moves_and_conditions_of_buttons_and_lessons() {
    for (check, error) in [
        (
            "press transfer; drop Commit to n4; says sends COMMIT again; assert made drop and once lost Commit",
            "",
        ),
        ("press transfer; until arrives Yes; assert run.committed = 0; wait; assert run.committed = 3", ""),
        ("press transfer; until any.state = prepared as P; do crash.$P; assert $P.status = down", ""),
        ("do crash.n2 crash.n3; assert count status = down = 2", ""),
        ("set variant 3pc; press transfer; assert once message PreCommit", ""),
        ("press transfer; until message Abort", "never becomes true"),
        ("press transfer; assert made crash", "does not hold"),
        ("press transfer; assert not message Prepare", "once EVENT"),
        ("press Transfer; shows Bank A", "did you mean “transfer”"),
        ("press transfer; drop Comit; shows Bank A", "“Comit”"),
        ("assert made crash >= 0", "COUNT"),
        ("do crash.n9; shows Bank A", "n9"),
    ] {
        let block = format!("lab commit|control transfer|control variant 2pc, 3pc|check {check}");
        assert_checked("move-checks.md", &block, error);
    }
}

#[test]
fn poll_during_a_failover_is_explained() {
    let check = "check press crash-leader; until any.status = down; press poll; says must poll again";
    assert_checked(
        "poll.md",
        &format!("lab queue|variant acks-all|control crash-leader|control poll|{check}"),
        "",
    );
}

#[test]
fn own_buttons_follow_their_instructions() {
    for (block, error) in [
        (
            "lab commit|control press transfer; drop Commit to n4 as Lose|check press lose; press lose; says sends COMMIT again",
            "",
        ),
        (
            "lab commit|control press transfer; drop Abort as Lose|control do do.n3.refuse as Refuse|check press lose; assert run.committed = 0",
            "",
        ),
        (
            "lab raft|control until any.role = leader as L; do pause.$L as Stop|check press stop; press resume-n1; assert n1.role = follower",
            "",
        ),
        (
            "lab raft|do crash.n1|until any.role = candidate|control heal|check assert count role = leader = 0",
            "",
        ),
        (
            "lab commit|variant 2pc, 3pc|control crash-coordinator|check press crash-coordinator; assert run.aborted = 0; second assert run.aborted = 3",
            "",
        ),
        (
            "lab commit|control until n2.balances.1 = 100; press transfer as Once|check press once; press once; says Every vote is YES; shows $60",
            "",
        ),
        ("lab raft|control do crash.n1", "needs a label"),
        ("lab raft|control do crash.n1; wait as A", "ends with a move"),
        ("lab raft|control do crash.$L as A", "L"),
        ("lab raft|control do crash.n9 as A", "n9"),
        ("lab commit|control press transfer; drop Comit to n4 as A", "“Comit”"),
        ("lab raft|control press nothing as A", "crash-leader"),
    ] {
        assert_checked("own-buttons.md", block, error);
    }
}

#[test]
fn setup_must_answer_as_its_checks_say() {
    for (block, error) in [
        (
            "lab raft|set logs 1 2, 1, 1|setup|check says n1 can win; set logs 1, 1 2, 1 2; says n2 can win; shows cannot win",
            "",
        ),
        ("lab raft|set logs 1 2, 1, 1|setup|check says cannot win", "does not hold"),
        ("lab raft|setup|check set logs elephant; shows 1", "elephant"),
        ("lab raft|setup|check set terms 5; shows 1", "expected one of: logs"),
        ("lab raft|setup none|check set logs 1; shows 1", "offers nothing"),
        ("lab commit|setup crash|check choose Bank A; says Bank A", ""),
        ("lab commit|setup|check tap Nothing; shows Bank A", "expected one of"),
        ("run https://example.org/#setup:commit:3pc;r1;s1|setup", ""),
        ("lab ring|set size 100|set positions 75, 10, 40|setup|check shows 75", ""),
        ("lab raft|setup log", "logs"),
        ("lab commit|set latency 40ms|setup", "ignores “latency_us”"),
        ("lab raft|setup|control write", "has no “control” line"),
        ("lab saga|setup", "raft"),
    ] {
        assert_checked("setup-checks.md", block, error);
    }
}

#[test]
fn experiment_must_measure_what_its_checks_say() {
    for (line, error) in [
        ("check assert deviation of v = 1 > 60%; press measure-again; assert deviation of v = 200 < 10%", ""),
        ("check says The deviation ranges from; shows v = 40", ""),
        ("check assert deviation of v = 1 < 60%", "does not hold"),
        ("check assert deviation of v = 200 > 10%", "does not hold"),
        ("check assert deviation of v = 3 < 10%", "deviation of v = 2 |"),
        ("check assert deviation of v = 1 < 10ms", "expected a value"),
        ("set nodes 1", "2 to 100"),
        ("set trials 20", "appears twice"),
        ("set keys 5", "nodes, trials, seed"),
        ("variant ring", "does not apply"),
    ] {
        assert_checked(
            "chart-checks.md",
            &format!("lab ring|experiment ring-balance|set trials 10|{line}"),
            error,
        );
    }
    assert_checked("chart-checks.md", "lab ring|experiment ring-balance|set trials 1", "2 to");
    assert_checked("chart-checks.md", "lab ring|experiment balance", "ring-balance");
}

#[test]
fn lessons_and_exercises_are_checked_at_their_end() {
    for (block, error) in [
        ("raft/first-election|check assert count role = leader < 9", ""),
        ("lesson raft/first-election|clip 1|check says elephant", "does not hold"),
        ("lab raft|lesson first-election|exercise|check solve; assert time >= 1ms", ""),
        ("lab raft|lesson first-election|exercise 99", "has no exercise. Choose from"),
        ("lab raft|lesson first-election|clip|exercise", "remove “clip”"),
        ("lab raft|exercise", "needs a lesson"),
        ("raft/first-elektion", "did you mean “first-election”"),
    ] {
        assert_checked("lesson-checks.md", block, error);
    }
}

#[test]
fn every_kind_of_block_has_a_still() {
    for (block, label) in [
        ("lab raft|set logs 1 2, 1, 1|setup", "can win"),
        ("lab ring|experiment ring-balance|set trials 2", "v = 200"),
        ("raft/first-election|exercise", "Leader"),
    ] {
        let page =
            temp_file("stills.md", format!("```faultscope\n{}\n```\n", block.replace('|', "\n")).as_bytes());
        assert!(utf8(&invoke(&["lesson", &page, "--format", "svg"]).stdout).contains(label), "{block}");
    }
}
