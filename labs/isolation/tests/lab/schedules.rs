//! Tests of `faultscope tool schedule`, including every schedule recorded on PostgreSQL and MySQL.

use faultscope_conformance::testing::{session_at, tool_output, violated_invariants};
use faultscope_protocol::isolation::{Schedule, Statement};
use faultscope_sim::stable_hash;
use lab_isolation::LAB;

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
    let path = format!("{}/tests/data/recordings/{name}.tsv", env!("CARGO_MANIFEST_DIR"));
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
        ("repeatable-read", "r1(y) r2(x) w1(x=1) w2(y=2) c1", "ones try to commit: not serializable"),
        ("serializable", WRITE_SKEW, "serializable, in the order T1\n"),
        ("serializable", "w1(x=11) r2(x) c1 c2", "serializable, in the order T2, T1\n"),
    ] {
        let output = play(level, schedule);
        assert!(output.contains(expected), "{level}:\n{output}");
    }
}

#[test]
fn blocked_and_unplayed_statements_count() {
    let lost_update = "r1(x) r2(x) w1(x=11) w2(x=12)";
    for (level, schedule, expected) in [
        ("read-committed", lost_update, "not serializable: lost update"),
        ("repeatable-read", lost_update, "serializable, in the order T1\n  T2 is aborted: concurrent update"),
        ("no-deadlock-handling", lost_update, "none has committed\n  T1 waits for ever"),
        ("serializable", "r1(A) r2(B) w1(B) w2(A)", "serializable, in the order T1\n  T2 is aborted"),
        ("read-committed", "r2(B) w1(A) w1(B) w2(A) c2", "not serializable: read skew"),
    ] {
        let output = play(level, schedule);
        assert!(output.contains(&format!("try to commit: {expected}")), "{level}:\n{output}");
    }
}

#[test]
fn a_schedule_is_judged_as_written() {
    for (schedule, expected) in [
        (
            "R2(B) W2(B) R1(B) W1(B) R1(A) W1(A) R2(A) W2(A)",
            ": not conflict-serializable, because of a cycle\n  T2 → T1  w2(B=22) precedes r1(B)\n  \
             T1 → T2  w1(A=11) precedes r2(A)\n",
        ),
        ("r2(B) w2(B) r1(B) w1(B) r2(A) w2(A) r1(A) w1(A)", ": conflict-serializable, in the order T2, T1\n"),
        // Every write conflicts, not only a transaction's last.
        ("w1(A) w2(A) w1(A)", ": not conflict-serializable"),
        ("w1(A) w2(A) w1(A) a2", ", without those that abort: conflict-serializable, in the order T1\n"),
    ] {
        for options in ["", "--level read-uncommitted", "--level two-phase-locking"] {
            let output = tool(options, schedule).expect(schedule);
            assert!(output.contains(&format!("As written{expected}")), "{options}:\n{output}");
        }
    }
}

#[test]
fn textbook_notations_are_equivalent() {
    let parse = |text: &str| text.parse::<Schedule>().expect(text).to_string();
    for text in [
        "R1(B)W2(A)W1(b)C1A2",
        "S1: r1(B); w2(A); w1(B); c1; a2;",
        "H = r1[B=20]...w2[A=12] → w1[B] -> c1, a2.",
        "r₁(B), w₂(A, 12), w₁(B), c₁, a₂",
        "r_1(B) w_{2}(A) w_1(B)_c_1_a_2",
        "T1: R(B), T2: W(A), T1: W(B), T1: Commit, T2: Abort",
        "read1(B) write2(A) write1(B) commit1 abort2",
    ] {
        assert_eq!(parse(text), "r1(B) w2(A=12) w1(B=21) c1 a2", "{text}");
    }
    assert_eq!(parse("R1(Z) W2(Y)"), "r1(z) w2(y=22)");
    let output = play("serializable --format tsv", "r1(stock,余额) w1(D) w1(c) w1(x) c1");
    assert_eq!(output, "30,50 ok ok ok ok\tc=11 D=21 stock=30 x=41 余额=50\n");
}

#[test]
fn an_old_link_without_commits_replays_identically() {
    let spec = "isolation:read-committed;r1;s1;schedule=r1_0028_x_0029_+r2_0028_x_0029_+w1_0028_x_003d_11_0029_\
        +w2_0028_x_003d_12_0029_+r3_0028_z_002c_y_0029_";
    assert_eq!(session_at(&LAB, spec, 3_000_000).world().fingerprint(), 0x34d9_b6eb_5483_4d28);
}

/// Returns three to nine operations by three transactions on four rows. One transaction may then end.
fn random_schedule(seed: u64) -> String {
    let draw = |index: u64, purpose: &str, count: u64| stable_hash(&(seed, index, purpose)) % count;
    let access = |index| {
        let (kind, row) = (["r", "w"][draw(index, "kind", 2) as usize], draw(index, "row", 6) as usize);
        format!("{kind}{}({}) ", 1 + draw(index, "session", 3), &"AABBCD"[row..=row])
    };
    String::from_iter((0..3 + draw(0, "length", 7)).map(access))
        + ["", "", "a1", "c2"][draw(0, "end", 4) as usize]
}

/// Returns the first line of `output` that contains `label`, from the end of the label.
fn line_after<'a>(output: &'a str, label: &str) -> Option<&'a str> {
    output.split_once(label)?.1.lines().next()
}

#[test]
fn the_verdict_as_written_agrees_with_brute_force() {
    let mut cycles = 0;
    for seed in 0..1_000 {
        let text = random_schedule(seed);
        let mut operations = text.parse::<Schedule>().expect(&text).operations;
        operations.retain(|operation| operation.session != 1 || !text.ends_with("a1"));
        let is_equivalent = |order: &str| {
            let position = |session: u16| order.find(&session.to_string());
            operations.iter().enumerate().all(|(index, first)| {
                position(first.session).is_some()
                    && operations[index..].iter().all(|second| {
                        let has_write =
                            [first, second].iter().any(|it| matches!(it.statement, Statement::Write(..)));
                        let conflicts = has_write && first.statement.keys() == second.statement.keys();
                        !conflicts || position(first.session) <= position(second.session)
                    })
            })
        };
        let output = tool("", &text).expect(&text);
        let has_cycle = output.contains("not conflict-serializable");
        assert_eq!(
            has_cycle,
            !["123", "132", "213", "231", "312", "321"].into_iter().any(is_equivalent),
            "{text}"
        );
        assert!(
            has_cycle || is_equivalent(line_after(&output, "in the order").unwrap_or("")),
            "{text}: {output}"
        );
        cycles += u32::from(has_cycle);
    }
    assert!((50..500).contains(&cycles), "{cycles}");
}

#[test]
fn omitted_commits_give_the_verdict_of_appended_ones() {
    let levels =
        ["read-uncommitted", "read-committed", "repeatable-read", "serializable", "two-phase-locking"];
    for seed in 0..100 {
        let text = random_schedule(seed);
        let schedule: Schedule = text.parse().expect(&text);
        let is_open =
            |&session: &u16| schedule.statements(session).last().is_some_and(|last| !last.ends_transaction());
        let commits = String::from_iter((1..=3).filter(is_open).map(|session| format!(" c{session}")));
        for level in levels {
            let (open, ended) = (play(level, &text), play(level, &format!("{text}{commits}")));
            let verdict =
                line_after(&open, "try to commit:").or(line_after(&open, "Committed transactions:"));
            assert_eq!(verdict, line_after(&ended, "Committed transactions:"), "{level}: {text}");
        }
    }
}

#[test]
fn the_printed_run_spec_replays_the_schedule() {
    for (schedule, expected) in [(WRITE_SKEW, &["serializable"][..]), (LOST_UPDATE, &[])] {
        let output = play("write-skew", schedule);
        let spec = output.split('\'').nth(1).expect("the run spec should be quoted");
        assert_eq!(violated_invariants(&LAB, spec, 2), expected);
    }
}

#[test]
fn a_malformed_schedule_gets_its_position_and_what_was_expected() {
    for (schedule, position, expected) in [
        ("", 1, "r, w, c or a"),
        ("r1(x)\u{3000}é", 7, "r, w, c or a"),
        ("r10(x)", 2, "1 to 9"),
        ("r1(7)", 4, "name of a row"),
        ("r1(a_very_long_row_name)", 4, "15 bytes"),
        (&format!("r1({}ab)", String::from_iter(('a'..='z').flat_map(|name| [name, ',']))), 56, "26"),
        ("r1(x,X)", 6, "only once"),
        ("r1(x", 5, ")"),
        ("w1(x,y)", 6, "integer"),
        ("sl1(x)", 1, "r, w, c or a"),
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
        ("--format tsv", "not provided: --level <LEVEL>"),
        ("--level", "'c1' for '--level <LEVEL>' [possible values: repeatable-read"),
        ("--level two-phase-locking --deadlocks", "not provided: <SCHEDULE>"),
        ("--level serialisable", "a similar value exists: 'serializable'"),
        ("--level percolator", "invalid value 'percolator'"),
        ("--level serializable --format xml", "[possible values: text, tsv]"),
        ("--level serializable --deadlocks detect", "two-phase-locking"),
        ("--level two-phase-locking --deadlocks never", "wound-wait"),
    ] {
        let error = tool(options, "c1").expect_err(options);
        assert!(error.contains(expected), "{options}: {error}");
    }
}
