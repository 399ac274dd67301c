//! Checks that the terms of a distributed systems syllabus lead to the lessons that teach them.

use std::process::Command;

use faultscope_search::{Index, Kind};

/// One query per line, then a colon and the lessons that may rank first.
const SYLLABUS: &str = include_str!("syllabus.txt");

#[test]
fn syllabus_terms_lead_to_their_lessons() {
    let output = Command::new(env!("CARGO_BIN_EXE_faultscope")).args(["search", "--index"]).output().unwrap();
    let index = Index::from(String::from_utf8(output.stdout).unwrap());
    let cases: Vec<_> = SYLLABUS.lines().map(|line| line.split_once(": ").unwrap()).collect();
    assert!(cases.len() >= 40);
    let mut failures = Vec::new();
    for (query, expected) in cases {
        let best = index.search(query).into_iter().find(|result| result.kind == Kind::Lesson);
        let best = best.map(|result| format!("{}/{}", result.lab, result.lesson)).unwrap_or_default();
        if !expected.split(' ').any(|lesson| lesson == best) {
            failures.push(format!("“{query}” leads to “{best}” instead of {expected}"));
        }
    }
    assert!(failures.is_empty(), "\n{}", failures.join("\n"));
}
