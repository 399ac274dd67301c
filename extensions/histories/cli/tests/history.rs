//! End-to-end tests of `faultscope history`, on files and on the runs of every lab.

use std::io::Write;
use std::process::{Command, Stdio};

use faultscope_catalogue::LABS;
use faultscope_framework::analysis::ablation;
use faultscope_lab::{Correctness, Lab};
use serde_json::{Value, json};

const STALE_READ: &str = "0 :invoke :write 1\n0 :ok :write 1\n0 :invoke :write 2\n0 :ok :write 2
1 :invoke :write 3\n2 :invoke :read nil\n2 :ok :read 1\n";

/// Returns the exit code, stdout and stderr.
fn invoke(args: &[&str], input: &str) -> (Option<i32>, String, String) {
    let mut command = Command::new(env!("CARGO_BIN_EXE_faultscope"));
    command.args(args).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn().expect("the command runs");
    child.stdin.take().expect("a pipe").write_all(input.as_bytes()).expect("the command reads its input");
    let output = child.wait_with_output().expect("the command ends");
    let text = |bytes| String::from_utf8(bytes).expect("text");
    (output.status.code(), text(output.stdout), text(output.stderr))
}

fn report(args: &[&str], input: &str) -> (Option<i32>, Value) {
    let (code, output, error) = invoke(&[&["history", "--json"], args].concat(), input);
    (code, serde_json::from_str(&output).unwrap_or_else(|_| panic!("{args:?}: {error}")))
}

#[test]
fn violation_names_its_operation_and_the_possible_values() {
    let (code, found) = report(&["-"], STALE_READ);
    let operation = json!({"process": "2", "f": "read", "value": 1, "invoke_line": 6, "line": 7});
    let expected = json!({"key": null, "operation": operation, "first": true, "possible_values": [2, 3], "exhaustive": true});
    assert_eq!((code, &found["violation"]), (Some(1), &expected));
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("history.svg");
    let (_, text, _) = invoke(&["history", "-", "--svg", path.to_str().unwrap()], STALE_READ);
    assert!(text.starts_with("Not linearizable\n") && text.contains("(line 7)"), "{text}");
    assert!(std::fs::read_to_string(&path).unwrap().contains("✗ read → 1"));
}

#[test]
fn exit_codes_tell_the_outcomes_apart() {
    let valid = STALE_READ.replace(":read 1", ":read 3");
    assert_eq!(report(&["-"], &valid).0, Some(0));
    let long = "0 :invoke :write 1\n0 :ok :write 1\n".repeat(20_000);
    let (code, undecided) = report(&["-", "--budget", "0"], &long);
    assert_eq!((code, &undecided["verdict"]), (Some(3), &json!("undecided")));
    for (input, message) in [
        (valid.replace("0 :invoke :write 2\n", ""), "line 3: the process completes"),
        (valid.replace(":write 3", ":add 3"), "line 5: “add” operations are not supported"),
        (format!("\n{{:value {}1}}", "#a ".repeat(127)), "line 2: this entry has more than 127 levels"),
        (String::new(), "no client operations"),
    ] {
        let (code, output, error) = invoke(&["history", "-"], &input);
        assert_eq!((code, output.as_str(), error.lines().count()), (Some(2), "", 1));
        assert!(error.contains(message), "{error}");
    }
}

#[test]
fn history_in_which_nothing_succeeded_does_not_pass() {
    for input in ["0 :invoke :write 1\n", "0 :invoke :read nil\n0 :fail :read nil\n"] {
        let (code, found) = report(&["-"], input);
        assert_eq!(
            (code, &found["verdict"], &found["linearizable"]),
            (Some(3), &json!("undecided"), &Value::Null)
        );
    }
}

#[test]
fn violation_names_the_conventions_that_would_remove_it() {
    let from_zero = "0 :invoke :read nil\n0 :ok :read 0\n1 :invoke :cas [0 3]\n1 :ok :cas [0 3]\n";
    let (code, found) = report(&["-"], from_zero);
    assert_eq!((code, &found["linearizable_from"]), (Some(1), &json!([0])));
    assert!(found["explanation"].to_string().contains("start as 0 instead of nil"), "{found}");
    assert_eq!(report(&["-", "--initial", "0"], from_zero).0, Some(0));
    assert_eq!(report(&["-"], &format!("{from_zero}{STALE_READ}")).1["linearizable_from"], json!([]));

    let nil_read = "0 :invoke :write 3\n0 :ok :write 3\n1 :invoke :read nil\n1 :ok :read nil\n";
    for (input, is_valid) in [(nil_read.to_owned(), true), (format!("{nil_read}{STALE_READ}"), false)] {
        let (code, found) = report(&["-"], &input);
        assert_eq!((code, &found["linearizable_without_nil_reads"]), (Some(1), &json!(is_valid)));
        assert!(found["explanation"].to_string().contains("Knossos"), "{found}");
    }
}

#[test]
fn directory_of_a_test_is_opened() {
    let directory = std::env::temp_dir().join(format!("faultscope-store-{}", std::process::id()));
    std::fs::create_dir_all(&directory).unwrap();
    let (code, _, error) = invoke(&["history", directory.to_str().unwrap()], "");
    assert!(code == Some(2) && error.contains("history.edn"), "{error}");
    std::fs::write(directory.join("history.txt"), STALE_READ).unwrap();
    assert_eq!(report(&[directory.to_str().unwrap()], "").0, Some(1));
    std::fs::remove_dir_all(directory).unwrap();
}

#[test]
fn compressed_history_is_read() {
    // A set's only read, on line 4, lacks its only element.
    let file = data_encoding::BASE64
        .decode(b"H4sIAAAAAAACAzNQsMrMK8vPTlWwSkxJUTDmMlCwys9G4sBki1ITUxTyMnNgCsB85epaLgDwvN49QgAAAA==")
        .unwrap();
    let directory = std::env::temp_dir().join(format!("faultscope-gzip-{}", std::process::id()));
    std::fs::create_dir_all(&directory).unwrap();
    for (length, expected, message) in [(file.len(), 1, "line 4"), (file.len() - 1, 2, "damaged gzip data")] {
        std::fs::write(directory.join("history.txt.gz"), &file[..length]).unwrap();
        let (code, output, error) = invoke(&["history", directory.to_str().unwrap()], "");
        assert!(code == Some(expected) && format!("{output}{error}").contains(message), "{output}{error}");
    }
    std::fs::remove_dir_all(directory).unwrap();
}

#[test]
fn stale_transaction_is_invalid_only_in_real_time() {
    let stale =
        "0 :invoke :txn [[:w 1 1]]\n0 :ok :txn [[:w 1 1]]\n0 :invoke :txn [[:w 1 2]]\n0 :ok :txn [[:w 1 2]]
1 :invoke :txn [[:r 1 nil]]\n1 :ok :txn [[:r 1 1]]\n";
    for (model, expected, sentence) in [
        ("serializable", 0, "Real-time order was not checked"),
        ("strict-serializable", 1, "Line 6 read a value of key 1 that line 4 overwrote."),
    ] {
        let (code, output, _) = invoke(&["history", "-", "--consistency-model", model], stale);
        assert!(code == Some(expected) && output.contains(sentence), "{output}");
    }
}

#[test]
fn stored_run_names_its_anomaly_in_both_languages() {
    let lost = "0 :invoke :broadcast 7\n0 :ok :broadcast 7\n0 :invoke :read nil\n0 :ok :read []\n";
    let (code, found) = report(&["-"], lost);
    assert_eq!((code, &found["anomalies"][0]["details"]), (Some(1), &json!({"value": 7, "count": 1})));
    for (lang, quoted) in [("en", "line 4: 0 :ok :read []"), ("zh", "第 4 行：0 :ok :read []")] {
        let (_, text, _) = invoke(&["history", "-", "--lang", lang], lost);
        assert!(text.contains(quoted) && !text.contains('{'), "{text}");
    }
    assert_eq!(report(&["-"], &lost.replace("[]", "[7]")).0, Some(0));
    assert_eq!(report(&["-"], &lost.replace("0 :ok :read []\n", "")).0, Some(3));
    assert_eq!(invoke(&["history", "-", "--consistency-model", "serializable"], lost).0, Some(2));
}

#[test]
fn counter_without_keys_is_judged_by_the_chosen_rules() {
    let stale = "0 :invoke :add 1\n0 :ok :add 1\n1 :invoke :read nil\n1 :ok :read 0
2 :invoke :add 1\n2 :ok :add 1\n1 :invoke :read nil\n1 :ok :read 2\n";
    let (code, text, _) = invoke(&["history", "-"], stale);
    assert!(code == Some(3) && text.contains("--workload counter"), "{text}");
    let code = |workload, history: &str| invoke(&["history", "-", "--workload", workload], history).0;
    assert_eq!(code("counter", stale), Some(1));
    assert_eq!(code("counter", &stale.replace(":read 0", ":read 1")), Some(0));
    assert_eq!(code("set", stale), Some(2));
    assert_eq!(report(&["-"], &stale.replace(":read 0", ":read nil")).1["workload"], "counter");
}

#[test]
fn counters_by_key_quote_the_file_and_point_to_an_unread_key() {
    let history = "0 :invoke :add [1 2]\n0 :ok :add [1 2]\n0 :invoke :add [2 3]\n0 :ok :add [2 3]
1 :invoke :read [1 nil]\n1 :ok :read [1 nil]\n";
    let (_, text, _) = invoke(&["history", "-"], history);
    assert!(
        text.contains("line 6: 1 :ok :read [1 nil]") && text.contains("the addition on line 4"),
        "{text}"
    );
}

#[test]
fn directory_supplies_the_model_and_the_final_polls() {
    let directory = std::env::temp_dir().join(format!("faultscope-maelstrom-{}", std::process::id()));
    std::fs::create_dir_all(&directory).unwrap();
    let write = |file, text: &str| std::fs::write(directory.join(file), text).unwrap();
    let code = |options: &[&str]| report(&[&[directory.to_str().unwrap()], options].concat(), "").0;
    write(
        "history.edn",
        "0 :invoke :txn [[:w 1 1]]\n0 :ok :txn [[:w 1 1]]\n1 :invoke :txn [[:r 1 nil]]\n1 :ok :txn [[:r 1 nil]]",
    );
    assert_eq!(code(&[]), Some(0));
    write("jepsen.log", " :consistency-models [:strict-serializable]\n");
    assert_eq!((code(&[]), code(&["--consistency-model", "serializable"])), (Some(1), Some(0)));

    let kafka = "0 :invoke :send [[:send 9 1]]\n0 :ok :send [[:send 9 [0 1]]]
1 :invoke :assign [9]\n1 :ok :assign [9]\n1 :invoke :poll [[:poll]]\n1 :ok :poll [[:poll RESULT]]";
    write("history.edn", &kafka.replace("RESULT", ""));
    assert_eq!(code(&[]), Some(3));
    write("history.txt", &kafka.replace("RESULT", "{9 [[0 1]]}"));
    assert_eq!(code(&[]), Some(0));
    std::fs::remove_dir_all(directory).unwrap();
}

/// Returns a run of each variant, and the counterexample for each rule.
fn runs(lab: &Lab) -> Vec<String> {
    let variants = lab.variants.iter().map(|variant| match variant.info().correctness {
        Correctness::Naive { broken_by, .. } => broken_by.to_owned(),
        _ => format!("{}:{}", lab.id, variant.info().id),
    });
    let rules = ablation::stored_results(lab).filter_map(|result| Some(result.counterexample?.1.to_owned()));
    variants.chain(rules).collect()
}

/// The monitors and the checker of complete histories share no code, so each is an oracle for the other.
#[test]
#[ignore = "slow"]
fn verdicts_agree_with_the_monitors_of_every_lab() {
    let (mut violated, mut held) = (0, 0);
    for spec in LABS.iter().flat_map(|lab| runs(lab)) {
        let mut session = faultscope_catalogue::open(&spec).unwrap();
        let Some(index) =
            session.properties().iter().position(|property| property.history_source().is_some())
        else {
            continue;
        };
        let until_us = session.run().actions().last().map_or(0, |action| action.time.at_us) + 2_000_000;
        session.play_ahead(until_us, u64::MAX);
        let (property, until) = (&session.properties()[index], format!("{until_us}us"));
        if property.premise_count == 0 {
            continue;
        }
        let (code, found) = report(&["--run", &spec, "--until", &until], "");
        assert_eq!(code, Some(property.is_violated().into()), "{spec}: {found}");
        if property.is_violated() {
            let step = found["violation"]["operation"]["step"].as_u64();
            assert!(
                step.is_some() && step <= property.status.step_and_time().map(|(step, _)| step),
                "{spec}"
            );
            assert_ne!(found["violation"]["possible_values"], json!([]), "{spec}");
            violated += 1;
        } else {
            held += 1;
        }
        if property.id == faultscope_lab::linearizability::STRINGS.id {
            let (_, exported, _) = invoke(&["run", &spec, "--until", &until, "--format", "history"], "");
            assert_eq!(report(&["-"], &exported).0, code, "{spec}");
        }
    }
    assert!(violated > 3 && held > 1, "{violated} violated, {held} held");
}
