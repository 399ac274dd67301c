//! Checks that the terms of a distributed systems syllabus lead to the labs and lessons that teach them.

use std::process::Command;
use std::sync::LazyLock;

use faultscope_search::{Index, Kind};

/// One query per line, then a colon and the lessons that may rank first.
const SYLLABUS: &str = include_str!("syllabus.txt");

/// On each line some labs, a colon, and queries that must find one of them. `-` stands for no result.
const QUERIES: &str = include_str!("queries.txt");

/// The index that the site ships.
static INDEX: LazyLock<Index> = LazyLock::new(|| Index::from(search("--index")));

fn search(argument: &str) -> String {
    let output = Command::new(env!("CARGO_BIN_EXE_faultscope")).args(["search", argument]).output();
    String::from_utf8(output.expect("the CLI runs").stdout).expect("UTF-8")
}

#[test]
fn queries_find_their_lab_among_the_first_three_results() {
    let mut failures = Vec::new();
    for (expected, queries) in QUERIES.lines().map(|line| line.split_once(": ").unwrap()) {
        for query in queries.split("; ") {
            let found: Vec<_> = INDEX.search(query).iter().take(3).map(|result| result.lab).collect();
            let is_found = expected.split(' ').any(|lab| found.contains(&lab));
            if !(is_found || (expected == "-" && found.is_empty())) {
                failures.push(format!("“{query}” finds {found:?} instead of {expected}"));
            }
        }
    }
    assert!(failures.is_empty(), "\n{}", failures.join("\n"));
}

#[test]
fn question_or_another_spelling_names_a_term() {
    let named = |query| {
        let term = INDEX.search(query).into_iter().find(|hit| hit.kind == Kind::Term && hit.is_named);
        term.map(|term| term.title[0].to_lowercase())
    };
    for query in ["split brain", "split-brain", "what is split brain?", "Split Brains", "什么是脑裂？"]
    {
        assert_eq!(named(query).as_deref(), Some("split brain"), "{query}");
    }
    assert_eq!(named("what is a quorum").as_deref(), Some("quorum"));
    for query in ["split", "split brain in raft", "quorum vs split brain"] {
        assert_eq!(named(query), None, "{query}");
    }
}

#[test]
fn command_prints_the_results_of_the_page_with_the_best_lab_first() {
    let (printed, results) = (search("Dynamo"), INDEX.search("Dynamo"));
    assert!(printed.starts_with("lab quorum: "), "{printed}");
    assert_eq!(printed.lines().count(), results.len(), "{printed}");
    for (line, result) in printed.lines().zip(results) {
        assert!(line.starts_with(result.kind.name()) && line.contains(result.title[0]), "{line}");
    }
}

#[test]
fn essays_open_at_the_section_about_the_query() {
    for (query, lab, anchor) in [
        ("split brain", "raft", "partition"),
        ("split brain", "replication", "split-brain"),
        ("split brain", "failover", "failover-without-witness"),
        ("脑裂", "raft", "partition"),
        ("raft split vote", "raft", "split-vote"),
        ("virtual nodes", "ring", "virtual-nodes"),
        ("raft", "raft", ""),
        ("consistent hashing", "ring", ""),
    ] {
        let hit = INDEX.search(query).into_iter().find(|hit| hit.kind == Kind::Lab && hit.lab == lab);
        assert_eq!(hit.map(|hit| hit.lesson), Some(anchor), "{query}");
    }
}

#[test]
fn syllabus_terms_lead_to_their_lessons() {
    let cases: Vec<_> = SYLLABUS.lines().map(|line| line.split_once(": ").unwrap()).collect();
    assert!(cases.len() >= 40);
    let mut failures = Vec::new();
    for (query, expected) in cases {
        let best = INDEX.search(query).into_iter().find(|result| result.kind == Kind::Lesson);
        let best = best.map(|result| format!("{}/{}", result.lab, result.lesson)).unwrap_or_default();
        if !expected.split(' ').any(|lesson| lesson == best) {
            failures.push(format!("“{query}” leads to “{best}” instead of {expected}"));
        }
    }
    assert!(failures.is_empty(), "\n{}", failures.join("\n"));
}

#[test]
fn every_topic_is_found_by_its_title_and_by_that_of_its_essay() {
    for lab in faultscope_catalogue::LABS {
        let find = |query: &str| {
            let mut best = INDEX.search(query).into_iter().take(3);
            best.find(|hit| hit.kind == Kind::Lab && hit.lab == lab.id)
        };
        let topic = find(lab.id).expect(lab.id);
        for query in topic.title.into_iter().chain(topic.definition) {
            assert!(find(query).is_some(), "{}: {query}", lab.id);
        }
    }
    for (query, lab) in [("how servers agree", "raft"), ("raft essay", "raft"), ("read about 2PC", "commit")]
    {
        assert_eq!(INDEX.search(query).first().map(|hit| hit.lab), Some(lab), "{query}");
    }
}

#[test]
fn requests_to_enter_a_case_lead_to_its_editor() {
    for (query, editor) in [
        ("enter logs", "raft/logs"),
        ("enter these logs", "raft/logs"),
        ("输入日志", "raft/logs"),
        ("my own server list", "ring/servers"),
        ("crash points", "commit/crash"),
    ] {
        let best = INDEX.search(query).into_iter().find(|hit| hit.kind == Kind::Setup);
        assert_eq!(best.map(|hit| hit.lesson), Some(editor), "{query}");
    }
}

#[test]
fn quiz_leads_to_practice() {
    for query in ["quiz", "practice", "测验", "练习题", "raft quiz"] {
        let results = INDEX.search(query);
        assert!(
            results.iter().any(|hit| hit.kind == Kind::Practice && hit.lab == "raft"),
            "{query}: {results:?}"
        );
    }
    assert!(INDEX.search("raft").iter().all(|hit| hit.kind != Kind::Practice));
}

#[test]
fn figures_of_the_raft_paper_lead_to_their_setups() {
    let (seven, eight) = ("logs=1.1.1.4.4.5.5.6.6.6_", "logs=1.2.4_");
    for (query, logs, count) in [
        ("Figure 7", seven, 1),
        ("raft figure 7", seven, 1),
        ("图 7", seven, 1),
        ("图7", seven, 1),
        ("Figure 8", eight, 2),
        ("图 8", eight, 2),
    ] {
        let setups =
            Vec::from_iter(INDEX.search(query).into_iter().filter(|result| result.kind == Kind::Setup));
        assert!(
            setups.len() == count && setups.iter().all(|setup| setup.lesson.contains(logs)),
            "{query}: {setups:?}"
        );
    }
}

#[test]
fn puzzles_are_found_by_their_topic_and_goal() {
    for query in ["raft puzzles", "raft 谜题", "elect two leaders in one term"] {
        let results = INDEX.search(query);
        assert!(
            results.iter().any(|hit| hit.kind == Kind::Puzzle && hit.lesson == "two-leaders"),
            "{query}: {results:?}"
        );
    }
}
