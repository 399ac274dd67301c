//! Judges hand-written histories in the shapes that Maelstrom stores.

use faultscope_history::stored::{Anomaly, StoredRun};
use faultscope_history::workload::counter::{Convergence, CounterChecker};
use faultscope_history::workload::transactions::Model;
use faultscope_history::{Contents, ReadError, ReadErrorKind, Reader};

/// Expands operations such as `0 read nil > ok 3`, separated by semicolons, to two lines of `history.txt` each. The
/// default completion is `ok`, and its default value is that of the invocation.
fn text(operations: &str) -> String {
    let expand = |operation: &str| {
        let (call, completion) = operation.split_once(" > ").unwrap_or((operation, "ok"));
        let [process, function, argument] = call.splitn(3, ' ').collect::<Vec<_>>()[..] else {
            panic!("{call}")
        };
        let (kind, result) = completion.split_once(' ').unwrap_or((completion, argument));
        format!("{process}\t:invoke\t:{function}\t{argument}\n{process}\t:{kind}\t:{function}\t{result}\n")
    };
    operations.split(';').map(str::trim).map(expand).collect()
}

/// Converts `history.txt` to EDN. `fields` gives the other fields of each 1-based line.
fn edn(text: &str, fields: fn(u64) -> &'static str) -> String {
    let convert = |(line, number): (&str, u64)| {
        let [process, kind, function, value] = line.split('\t').collect::<Vec<_>>()[..] else {
            panic!("{line}")
        };
        format!("{{:type {kind}, :process {process}, :f {function}, :value {value}, {}}}\n", fields(number))
    };
    text.lines().zip(1..).map(convert).collect()
}

/// Converts the operations before and after the wait for recovery to `jepsen.log`.
fn log(before: &str, after: &str) -> String {
    let records =
        |part| text(part).lines().map(|line| format!("INFO jepsen.util: {line}\n")).collect::<String>();
    format!(
        "INFO jepsen.core: Running test:\n{{:consistency-models (:serializable)}}\n{}\
         INFO jepsen.generator.interpreter: Waiting for recovery...\n{}INFO jepsen.core: Run complete, writing\n",
        records(before),
        records(after)
    )
}

pub(crate) fn read(text: &str) -> Result<StoredRun, ReadError> {
    let mut reader = Reader::new(text);
    match std::iter::repeat_with(|| reader.advance()).find_map(Result::transpose).unwrap()? {
        Contents::Workload(run) => Ok(run),
        Contents::Registers(_) => panic!("no workload in {text}"),
    }
}

/// Lists the anomalies with their lines, the warnings in parentheses, and the obstacle.
fn summary(run: &StoredRun) -> String {
    let judgment = run.judge().unwrap();
    let describe = |anomaly: &Anomaly| {
        let mut lines: Vec<_> =
            anomaly.operations.iter().map(|index| run.operations()[*index].line()).collect();
        lines.sort_unstable();
        format!("{} {lines:?}", anomaly.kind.id())
    };
    let mut parts: Vec<_> = judgment.anomalies.iter().map(describe).collect();
    parts.extend(judgment.warnings.iter().map(|warning| format!("({})", describe(warning))));
    parts.extend(judgment.obstacle.map(|obstacle| obstacle.id().to_owned()));
    parts.join(" ")
}

/// Checks that a history is valid, and what each replacement in it leads to.
fn assert_mutations(workload: &str, valid: &str, mutations: &[(&str, &str, &str)]) {
    for (from, to, expected) in [("", "", "")].iter().chain(mutations) {
        assert!(valid.contains(from), "{from}");
        let mutated = text(&valid.replace(from, to));
        for run in [read(&mutated).unwrap(), read(&edn(&mutated, |_| "")).unwrap()] {
            assert_eq!((run.workload.id(), &*summary(&run)), (workload, *expected), "{mutated}");
        }
    }
}

#[test]
fn echoes_must_match_and_ids_must_differ() {
    let mutations = [
        (":echo 2", ":echo 1", "wrong-echo [4]"),
        (":echo 2", "", "wrong-echo [4]"),
        ("ok {:echo 2}", "info", "unavailable [4]"),
    ];
    assert_mutations(
        "echo",
        r#"0 echo "a" > ok {:type "echo_ok", :echo "a"}; 0 echo 2 > ok {:echo 2}"#,
        &mutations,
    );
    let mutations = [
        ("ok 7", "ok {:b 2, :a 1}", "duplicate-id [2, 6]"),
        ("ok 7", "info", "(unavailable [6])"),
        ("ok", "fail", "(unavailable [2]) no-success"),
    ];
    assert_mutations(
        "unique-ids",
        r#"0 generate nil > ok {:a 1, :b 2}; 1 generate nil > ok "7"; 0 generate nil > ok 7"#,
        &mutations,
    );
}

#[test]
fn every_final_read_has_every_acknowledged_element() {
    let valid = "0 broadcast 1; 1 broadcast 2 > info; 3 read nil; 0 read nil > ok [2 1]; 3 read nil > ok [1]";
    let mutations = [
        ("[2 1]", "[2]", "lost-element [2, 8]"),
        ("[1]", "nil", "lost-element [2, 10]"),
        ("[1]", "[1 1]", "(duplicate-element [10])"),
        ("[1]", "[1 \"1\"]", "(unexpected-element [10])"),
        ("ok [1]", "fail", "failed-final-read"),
        (" 0 read nil > ok [2 1];", "", "no-final-reads"),
        (" 1;", " 1 > fail;", "(failed-element [2, 8]) no-success"),
    ];
    assert_mutations("broadcast", valid, &mutations);
    assert_mutations("g-set", &valid.replace("broadcast", "add"), &mutations);
}

#[test]
fn final_reads_of_a_counter_are_possible_sums() {
    let valid =
        "0 add 2; 1 read nil > ok 0; 1 add 4 > info; 0 add 1 > fail; 0 read nil > ok 6; 3 read nil > ok 6";
    let mutations = [
        ("ok 6", "ok 2", ""),
        ("ok 6", "ok 3", "impossible-sum [10]"),
        ("ok 6", "ok 4", "impossible-sum [10]"),
        ("ok 6;", "ok 2;", "(diverged [10, 12])"),
        ("ok 0", "ok 3", "(out-of-bounds [4])"),
        ("add 2", "add 9223372036854775807", "impossible-sum [10]"),
    ];
    assert_mutations("g-counter", valid, &mutations);
    assert_mutations(
        "pn-counter",
        "0 add 2; 0 add -5; 0 read nil > ok -5; 0 read nil > ok -3",
        &[("-3", "2", "impossible-sum [8]")],
    );
}

#[test]
fn possible_sums_agree_with_an_enumeration_until_there_are_too_many() {
    let check = |deltas: &[i64], value: i64| {
        let mut counter = CounterChecker::default();
        (0..).zip(deltas).for_each(|(id, delta)| counter.invoke(id, *delta));
        counter.check_final_reads(&[value.into()])
    };
    let mut rng = fastrand::Rng::with_seed(1);
    for _ in 0..1_000 {
        let (deltas, value) = ([(); 5].map(|()| rng.i64(-9..10)), rng.i64(-20..20));
        let is_sum =
            (0..32).any(|set| (0..5).map(|bit| (set >> bit & 1) * deltas[bit]).sum::<i64>() == value);
        assert_eq!(check(&deltas, value) == Convergence::Converged, is_sum, "{deltas:?} {value}");
    }
    assert_eq!(check(&(1..40).map(|bit| 1 << bit).collect::<Vec<_>>(), 1), Convergence::Undecided);
}

#[test]
fn truncated_run_is_neither_valid_nor_invalid() {
    // The first reads are stale, and the next ones would pass as final reads.
    let reads = "0 read nil > ok 1; 1 read nil > ok 1";
    let before = format!("0 add 1; 0 read nil > ok 0; 1 read nil > ok 0; {reads}");
    let whole = text(&format!("{before}; {reads}"));
    let marked = edn(&whole, |line| if line > 10 { ":time 0, :final? true" } else { ":time 0" });
    let timed = edn(&whole, |line| if line > 10 { ":time 10000000000" } else { ":time 0" });
    for file in [marked, timed, log(&before, reads)] {
        for (end, _) in file.match_indices('\n').skip(2) {
            let judgment = read(&file[..=end]).unwrap().judge().unwrap();
            assert_eq!(judgment.is_valid(), (end + 1 == file.len()).then_some(true), "{}", &file[..end]);
        }
    }
    assert_eq!(read(&whole).unwrap().judge().unwrap().assumed_final_line, Some(11));
    assert_eq!(
        summary(&read(&(text("0 generate nil > ok 1") + "0 :invoke :generate nil")).unwrap()),
        "truncated"
    );
}

#[test]
fn crash_in_a_log_completes_its_operation() {
    let whole = log("0 add 1; 0 add 2 > info", "1 read nil > ok 3");
    for (process, expected) in [(0, ""), (7, "truncated")] {
        let crash =
            format!("WARN jepsen.generator.interpreter: Process {process} crashed\n\tat clojure.lang");
        assert_eq!(
            summary(&read(&whole.replace("INFO jepsen.util: 0\t:info\t:add\t2", &crash)).unwrap()),
            expected
        );
    }
}

#[test]
fn logs_are_polled_in_order_and_in_full() {
    let valid = r#"0 assign ["9"]; 1 send [[:send "9" 1]] > ok [[:send "9" [10 1]]];
        1 send [[:send "9" 2]] > ok [[:send "9" [20 2]]]; 1 send [[:send "9" 3]] > ok [[:send "9" [30 3]]];
        0 poll [[:poll]] > ok [[:poll {"9" [[10 1]], "8" nil}]]; 0 assign ["9" "8"]; 0 poll [[:poll]] > ok [[:poll {}]];
        0 crash nil > info; 2 assign [9]; 2 poll [[:poll]] > ok [[:poll {"9" [[10 1] [20 2] [30 3]]}]]"#;
    let mutations = [
        ("{}", r#"{"9" [[20 2]]}"#, ""),
        ("{}", r#"{"9" [[30 3]]}"#, "poll-skip [6, 14]"),
        ("{}", r#"{"9" [[10 1]]}"#, "nonmonotonic-poll [14]"),
        (r#"["9" "8"]"#, r#"["8"]; 0 assign ["9"]; 0 poll [[:poll]] > ok [[:poll {"9" [[10 1]]}]]"#, ""),
        ("{}", r#"{"9" [[15 2]]}"#, "duplicate [6, 14]"),
        ("{}", r#"{"9" [[15 7]]}"#, "garbage-read [14]"),
        ("[30", "[20", "inconsistent-offsets [6, 8]"),
        ("[30", "[15", "nonmonotonic-send [6, 8]"),
        (r#"ok [[:send "9" [30 3]]]"#, "fail", "G1a [8, 20]"),
        (r#"ok [[:send "9" [30 3]]]"#, "info", ""),
        ("[10 1] [20 2] ", "", "lost-write [6, 20]"),
        ("] [30 3]", "]", "unseen [8]"),
        (r#" {"9" [[10 1] [20 2] [30 3]]}"#, "", "omitted-result"),
        ("2 poll [[:poll]] > ok", "2 poll [[:poll]] > info", "no-final-reads"),
    ];
    assert_mutations("kafka", valid, &mutations);
}

#[test]
fn transactions_are_judged_by_the_chosen_model() {
    let valid = "0 txn [[:w 1 5] [:w 1 6]]; 0 txn [[:w 1 7]] > fail; 1 txn [[:r 1 nil]] > ok [[:r 1 6]]";
    for (result, weakest, anomaly) in [
        ("[:r 2 6]", Model::ReadUncommitted, "altered-transaction [6] "),
        ("[:r 1 7]", Model::ReadCommitted, "G1a [4, 6] "),
        ("[:r 1 5]", Model::ReadCommitted, "G1b [2, 6] "),
        ("[:r 1 nil]", Model::StrictSerializable, "realtime [2, 6] "),
    ] {
        let mut run = read(&text(&valid.replace("[:r 1 6]", result))).unwrap();
        for model in Model::ALL {
            run.model = model;
            assert_eq!(
                summary(&run),
                format!("{}(unavailable [4])", if model >= weakest { anomaly } else { "" })
            );
        }
    }
    assert_mutations(
        "txn-rw-register",
        &valid.replace(" > fail", ""),
        &[(":r 1 6", ":r 1 0", "(garbage-read [6])")],
    );
    assert_eq!(read(&log(valid, "0 txn []")).unwrap().model, Model::Serializable);
}

#[test]
fn invented_value_is_invalid_from_snapshot_isolation_up() {
    for operations in [
        "[[:w 4 10]]; 1 txn [[:r 4 nil]] > ok [[:r 4 99]]",
        "[[:append 4 10]]; 1 txn [[:r 4 nil]] > ok [[:r 4 [99 10]]]",
    ] {
        let mut run = read(&text(&format!("0 txn {operations}"))).unwrap();
        for model in Model::ALL {
            run.model = model;
            let expected =
                if model >= Model::SnapshotIsolation { "garbage-read [4]" } else { "(garbage-read [4])" };
            assert_eq!(summary(&run), expected, "{operations}");
        }
    }
}

#[test]
fn lists_show_the_order_of_their_appends() {
    let valid = "0 txn [[:append 1 1] [:append 1 2] [:append 2 1]]; 1 txn [[:append 1 3] [:append 2 2]];
        2 txn [[:r 1 nil] [:r 2 nil]] > ok [[:r 1 [1 2 3]] [:r 2 [1 2]]]; 2 txn [[:r 1 nil]] > ok [[:r 1 []]]";
    let mutations = [
        ("[]", "[3]", "incompatible-order [6, 8]"),
        ("[]", "[1]", "G1b [2, 8]"),
        ("[1 2 3]", "[1 2 3 3]", "duplicate-element [6]"),
        ("[1 2 3]", "[2 3]", "misplaced-append [2, 6]"),
        ("[1 2 3]", "[1 3 2]", "G0 [2, 4]"),
        ("[1 2]", "[2 1]", "G0 [2, 4]"),
        ("[1 2]", "[2]", "G0 [2, 4]"),
        ("1]]; 1", "1]] > fail; 1", "G1a [2, 6] (unavailable [2])"),
    ];
    assert_mutations("txn-list-append", valid, &mutations);
    let without_functions = edn(&text(valid), |_| "").replace(":f :txn,", "");
    assert_eq!(summary(&read(&without_functions).unwrap()), "");
}

#[test]
fn jepsens_sets_need_one_final_read_for_each_key() {
    let mutations = [
        ("#{3 4}", "[3 4]", ""),
        ("#{3 4}", "#{3}", "lost-element [4, 6]"),
        ("#{3 4}", "[3]", "lost-element [4, 6]"),
        ("#{3 4}", "#{3 4 5}", "unexpected-element [6]"),
        ("add 4", "add 4 > fail", "(failed-element [4, 6])"),
        ("add 4", "add 4 > fail; 1 add 4 > info", ""),
        ("#{3 4}", "#{3 4}; 0 add 5", "no-final-reads"),
    ];
    assert_mutations("set", "0 add 3; 1 add 4; 0 read nil > ok #{3 4}", &mutations);
    let valid =
        "0 add [7 1]; 0 read [7 nil] > ok [7 #{}]; 1 add [8 2]; 0 add [7 3]; 0 read [7 nil] > ok [7 #{1 3}];
        1 read [8 nil] > ok [8 [2]]";
    let mutations = [
        ("[8 [2]]", "[8 [1]]", "lost-element [6, 12] unexpected-element [12]"),
        ("ok [8 [2]]", "fail :timeout", "no-final-reads"),
    ];
    assert_mutations("set", valid, &mutations);
    assert_mutations("g-set", "0 add [7 1]; 0 add [8 1]; 0 read nil > ok [[7 1] [8 1]]", &[]);
}

#[test]
fn jepsens_counters_allow_no_stale_read() {
    let valid = "0 add [0 5]; 1 add [1 2]; 0 read [0 nil] > ok [0 5]; 0 add [0 3]; 2 add [1 -4] > info;
        0 read [0 nil] > ok [0 8]; 1 read [1 nil] > ok [1 2]";
    let mutations = [
        ("ok [1 2]", "ok [1 -2]", ""),
        ("ok [1 2]", "ok [1 0]", "impossible-sum [14]"),
        ("0 add [0 5];", "0 read [0 nil]; 0 add [0 5];", ""),
        ("ok [0 5]", "ok [0 0]", "out-of-bounds [6]"),
        ("ok [0 5]", "ok [0 8]", "out-of-bounds [6]"),
        ("ok [0 8]", "ok [0 11]", "out-of-bounds [12] impossible-sum [12]"),
        ("ok [1 2]", "fail", "no-final-reads"),
    ];
    assert_mutations("counter", valid, &mutations);
    assert_mutations(
        "counter",
        "0 add 1; 1 add 2; 0 read nil > ok 3",
        &[("ok 3", "ok 2", "out-of-bounds [6] impossible-sum [6]")],
    );
}

#[test]
fn other_workloads_and_damage_are_refused_with_their_line() {
    let value = |text: &str| ReadErrorKind::WorkloadValue(text.to_owned());
    for (input, line, kind) in [
        (text("0 txn [[:append 1 2]]; 0 txn [[:w 1 3]]"), 3, ReadErrorKind::Transaction),
        (text("0 txn [[:w 1 2]]; 0 txn [[:w 1 2]]"), 3, value("[[:w 1 2]]")),
        (text("0 txn [7 [[:w 1 2]]]"), 1, ReadErrorKind::Transaction),
        (text("0 txn [[:append 1 2]]; 0 txn [[:r 1 nil]] > ok [[:r 1 #{2}]]"), 4, value("[[:r 1 #{2}]]")),
        (text("0 broadcast [7 1]; 0 read [7 nil] > ok [7 [1]]"), 1, ReadErrorKind::IndependentKeys),
        (text("0 add [7 1]; 0 read [7 nil] > ok [8 1]"), 4, ReadErrorKind::Mismatch(3)),
        (text("0 add [7 1]; 0 read [7 nil] > ok [7 1 2]"), 4, ReadErrorKind::Value("[7 1 2]".into())),
        (text("0 add [7 1]; 0 read nil > ok [7 1]"), 3, ReadErrorKind::Value("nil".into())),
        (text("0 add 1; 0 read #a.Tuple{:k 7}"), 3, ReadErrorKind::Value("#a.Tuple {:k 7}".into())),
        (text("0 enqueue 1"), 1, ReadErrorKind::Unsupported("enqueue".into())),
        (text("0 add 1; 0 remove 1"), 3, ReadErrorKind::Unsupported("remove".into())),
        (text("0 add 1 > ok 2"), 2, ReadErrorKind::Mismatch(1)),
        (text("0 add 1; 0 read nil > ok 1.5"), 4, value("1.5")),
        (text("0 send [[:send 1 2]]"), 2, value("[[:send 1 2]]")),
        ("0 :ok :generate 1".into(), 1, ReadErrorKind::NotInvoked),
        ("0 :invoke :generate nil\n".repeat(2), 2, ReadErrorKind::StillOpen(1)),
    ] {
        assert_eq!(read(&input).and_then(|run| run.judge()), Err(ReadError { line, kind }), "{input}");
    }
}
