//! Opens the files in `tests/stored` that a release wrote or accepted, and expects the results that it gave.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Output;

use serde_json::{Value, json};
use walkdir::WalkDir;

use super::{as_str, command, json_lines, utf8};

/// The tests of the files that only the page opens.
const BROWSER_TESTS: &str = include_str!("../../../../tests/browser/stored.rs");

fn corpus_dir() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/stored/0.1.0")
}

pub(super) fn read(path: &str) -> String {
    fs::read_to_string(corpus_dir().join(path)).unwrap_or_else(|error| panic!("{path}: {error}"))
}

fn run(command_line: &str) -> Output {
    let args = Vec::from_iter(command_line.split(' '));
    command(&args).current_dir(corpus_dir()).output().expect("the command should run")
}

fn commands() -> Vec<Value> {
    serde_json::from_str(&read("commands.json")).expect("the commands should be a JSON array")
}

/// Returns the path of each assignment's folder.
fn assignments() -> Vec<String> {
    let entries = fs::read_dir(corpus_dir().join("assignments")).expect("the folder should be readable");
    entries.flatten().map(|entry| format!("assignments/{}", entry.file_name().display())).collect()
}

/// Returns `actual` without the keys that `expected` lacks, since a later version may add keys.
fn with_keys_of(expected: &Value, actual: &Value) -> Value {
    match (expected, actual) {
        (Value::Object(fields), Value::Object(_)) => {
            fields.iter().map(|(key, value)| (key.clone(), with_keys_of(value, &actual[key]))).collect()
        }
        (Value::Array(expected), Value::Array(actual)) if expected.len() == actual.len() => {
            expected.iter().zip(actual).map(|(expected, actual)| with_keys_of(expected, actual)).collect()
        }
        _ => actual.clone(),
    }
}

#[test]
fn commands_give_the_stored_results() {
    for case in commands() {
        let command_line = as_str(&case["command"]);
        let output = run(command_line);
        let (stdout, stderr) = (utf8(&output.stdout), utf8(&output.stderr));
        assert_eq!(json!(output.status.code()), case["exit_code"], "{command_line}: {stderr}");
        if let Some(expected) = case.get("json") {
            assert_eq!(&with_keys_of(expected, &json_lines(&stdout).into()), expected, "{command_line}");
        }
        for part in case["contains"].as_array().into_iter().flatten() {
            assert!(stdout.contains(as_str(part)), "{command_line}: {part} is not in {stdout}");
        }
    }
}

#[test]
fn hand_ins_keep_the_score_of_every_task() {
    for folder in assignments() {
        let output = run(&format!("grade {folder}/hand-ins --assignment {folder}/link.txt --json"));
        let rows = json_lines(&utf8(&output.stdout));
        let expected = json_lines(&read(&format!("{folder}/scores.jsonl")));
        assert_eq!(rows.len(), expected.len(), "{folder}: {}", utf8(&output.stderr));
        for (row, expected) in rows.iter().zip(&expected) {
            let tasks = row["tasks"].as_array().unwrap_or_else(|| panic!("{folder}: {row}"));
            for (index, task) in tasks.iter().enumerate() {
                let score = expected["tasks"][index].as_f64();
                assert_eq!(task["score"].as_f64(), score, "{folder}, {}: {task}", row["name"]);
            }
            assert_eq!(row["name"], expected["name"], "{folder}");
            for key in ["score", "max_score"] {
                assert_eq!(row[key].as_f64(), expected[key].as_f64(), "{folder}: {key}");
            }
        }
    }
}

#[test]
fn every_stored_file_is_opened_by_a_test() {
    let mut opened = vec!["commands.json".to_owned()];
    for case in commands() {
        opened.extend(as_str(&case["command"]).split(' ').map(str::to_owned));
    }
    for folder in assignments() {
        opened.extend(["hand-ins", "link.txt", "scores.jsonl"].map(|name| format!("{folder}/{name}")));
    }
    let calls = BROWSER_TESTS.split("stored(\"").skip(1);
    opened.extend(calls.filter_map(|call| Some(call.split_once('"')?.0.to_owned())));

    let root = corpus_dir();
    let mut unopened = Vec::new();
    for entry in WalkDir::new(root.join("..")) {
        let entry = entry.unwrap();
        let path = entry.path().canonicalize().unwrap();
        let is_opened =
            opened.iter().any(|name| root.join(name).canonicalize().is_ok_and(|it| path.starts_with(it)));
        if entry.file_type().is_file() && entry.file_name() != "README.md" && !is_opened {
            unopened.push(path);
        }
    }
    assert!(unopened.is_empty(), "no test opens {unopened:?}");
}
