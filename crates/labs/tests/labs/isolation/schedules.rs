//! Tests of `faultscope schedule`, including every schedule recorded on PostgreSQL and MySQL.

use faultscope_labs::isolation::LAB;

use crate::testing::{tool_output, violated_invariants};

const WRITE_SKEW: &str = "r1(x,y) r2(x,y) w1(x=11) w2(y=21) c1 c2";
const LOST_UPDATE: &str = "r1(x) r2(x) w1(x=11) w2(x=11) c1 c2";

fn tool(options: &str, schedule: &str) -> Result<String, String> {
    let args: Vec<&str> = options.split_whitespace().chain([schedule]).collect();
    tool_output(&LAB, &args, |path| panic!("the tool should not read {path}"))
}

fn play(level_and_options: &str, schedule: &str) -> String {
    tool(&format!("--level {level_and_options}"), schedule).expect("the input should be valid")
}

fn recording(name: &str) -> String {
    let path = format!("{}/tests/recordings/{name}.tsv", env!("CARGO_MANIFEST_DIR"));
    std::fs::read_to_string(path).expect("the recording should exist")
}

/// Returns the rows of a recording that the lab does not reproduce, each followed by the lab's output.
fn mismatches(table: &str) -> String {
    assert!(table.lines().count() > 20);
    let check = |row: &str| {
        let [level, schedule, expected] = row.splitn(3, '\t').collect::<Vec<_>>()[..] else {
            panic!("malformed row: {row}")
        };
        let actual = play(&format!("{level} --format tsv"), schedule);
        (actual != format!("{expected}\n")).then(|| format!("{row}\n{actual}"))
    };
    table.lines().skip(1).filter_map(check).collect()
}

#[test]
fn every_postgres_row_matches() {
    let rows = ["postgres", "postgres-random", "postgres-edge-cases"]
        .map(|name| mismatches(&recording(name)))
        .concat();
    assert!(rows.is_empty(), "{rows}");
}

#[test]
fn every_mysql_row_matches() {
    let rows = mismatches(&recording("mysql"));
    assert!(rows.is_empty(), "{rows}");
}

#[test]
fn mysql_rows_do_not_match_snapshot_isolation() {
    assert!(mismatches(&recording("mysql").replace("mysql-", "")).contains("fail-ww"));
}

#[test]
fn locking_waits_and_aborts_as_derived_by_hand() {
    for (policy, schedule, expected) in [
        ("detect", LOST_UPDATE, "10 10 wait:ok deadlock ok skip"),
        ("detect", WRITE_SKEW, "10,20 10,20 wait:ok deadlock ok skip"),
        ("wait-die", LOST_UPDATE, "10 10 wait:ok died ok skip"),
        ("wound-wait", LOST_UPDATE, "10 10 ok wounded ok skip"),
        ("wait-die", "w1(x=-1) r2(x) c1 c2", "ok died ok skip"),
        ("wound-wait", "w1(x=-1) r2(x) c1 c2", "ok wait:-1 ok ok"),
        // A reader queues behind a waiting writer, but an upgrade does not.
        ("detect", "r1(x) w2(x=2) r3(x) w1(x=1) c3 c2 c1", "10 wait:ok wait:2 ok ok ok ok"),
        // The cycle passes through the queue, because T3's request is compatible with T1's lock.
        ("detect", "r1(x) w3(y=3) w2(x=2) r3(x) r1(y) c2 c3", "10 ok wait:ok wait:2 deadlock ok ok"),
        ("detect", " W9( x = 1 ); r4(x),c4 ", "ok wait:blocked unplayed"),
    ] {
        let output = play(&format!("two-phase-locking --deadlocks {policy} --format=tsv"), schedule);
        assert_eq!(output.split('\t').next(), Some(expected), "{policy}: {schedule}");
    }
}

#[test]
fn the_verdict_names_the_anomaly_or_a_serial_order() {
    for (level, schedule, expected) in [
        ("read-uncommitted", "w1(x=11) r2(x) a1 c2", "dirty read (G1a)"),
        ("read-uncommitted", "w1(x=11) r2(x) c1 c2", "Dirty read: T2 read x"),
        ("read-uncommitted", "w1(x=11) r2(x) c2", "Committed transactions: undecided"),
        ("two-phase-locking", LOST_UPDATE, "delayed or aborted"),
        ("read-committed", "r1[x]，w2（x＝11）；c2 r1(x) w1(x=12) c1", "non-repeatable read"),
        ("read-committed", LOST_UPDATE, "lost update"),
        ("mysql-repeatable-read", LOST_UPDATE, "lost update"),
        ("read-committed", "r1(x) w2(x=11) c2 r1(x) c1", "non-repeatable read"),
        ("read-committed", "r1(x) w2(x=12) w2(y=18) c2 r1(y) c1", "read skew (G-single)"),
        ("repeatable-read", WRITE_SKEW, "not serializable: write skew (G2-item)"),
        ("repeatable-read", "r1(x,y) w2(y=25) c2 r3(x,y) c3 w1(x=0) c1", "read-only anomaly"),
        ("repeatable-read", "r1(y) r2(x) w1(x=1) w2(y=2) c1", "unfinished ones commit: not serializable"),
        ("serializable", WRITE_SKEW, "serializable, in the order T1\n"),
        ("serializable", "w1(x=11) r2(x) c1 c2", "serializable, in the order T2, T1\n"),
    ] {
        let output = play(level, schedule);
        assert!(output.contains(expected), "{level}:\n{output}");
    }
}

#[test]
fn the_printed_run_spec_replays_the_schedule() {
    for (schedule, expected) in [(WRITE_SKEW, &["serializable"][..]), (LOST_UPDATE, &[])] {
        let output = play("write-skew", schedule);
        let spec = output.split('\'').nth(1).expect("the run spec should be quoted");
        assert_eq!(violated_invariants(spec, 2), expected);
    }
}

#[test]
fn a_malformed_schedule_gets_its_position_and_what_was_expected() {
    for (schedule, position, expected) in [
        ("", 1, "r, w, c or a"),
        ("r1(x)\u{3000}é", 7, "r, w, c or a"),
        ("r10(x)", 2, "1 to 9"),
        ("r1(q)", 4, "x, y or z"),
        ("r1(x,x)", 6, "x, y or z"),
        ("r1(x", 5, ")"),
        ("w1(x)", 5, "="),
        ("w1(x=2147483648)", 6, "integer"),
        ("c1 r1(x)", 5, "transaction"),
        (&"r1(x) ".repeat(65), 385, "64"),
    ] {
        let error = tool("--level serializable", schedule).expect_err(schedule);
        assert!(error.contains(&format!(" {position}:")) && error.contains(expected), "{schedule}: {error}");
    }
}

#[test]
fn invalid_options_are_rejected() {
    for (options, expected) in [
        ("", "--level is missing; known: repeatable-read"),
        ("--level", "the schedule is missing"),
        ("--level serialisable", "did you mean “serializable”"),
        ("--level percolator", "unknown level"),
        ("--level serializable --format xml", "unknown format"),
        ("--level serializable --deadlocks detect", "two-phase-locking"),
        ("--level two-phase-locking --deadlocks never", "wound-wait"),
    ] {
        let error = tool(options, "c1").expect_err(options);
        assert!(error.contains(expected), "{options}: {error}");
    }
}
