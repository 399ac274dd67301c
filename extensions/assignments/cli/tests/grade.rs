//! Tests the grading of hand-ins, and the results for Gradescope.
#![allow(clippy::unwrap_used, reason = "a panic is a test failure")]

#[path = "grade/links.rs"]
mod links;
#[path = "grade/names.rs"]
mod names;
#[path = "grade/rosters.rs"]
mod rosters;

use std::fs;
use std::path::PathBuf;
use std::process::{Command, Output};

use faultscope_assignment::{Assignment, Item, Name, Scorecard, TaskList, Work};
use faultscope_lab::Correctness;
use faultscope_testing::modules::{self, Behavior};
use serde_json::Value;

const GOAL: &str = "lock:setnx";

/// Returns the link of a run that reaches [`GOAL`], without the site's address.
fn solution(seed: u64) -> String {
    let run = format!("{GOAL};r1;s{seed};@18000crash.c1;@50000restart.c1");
    let output =
        Command::new(env!("CARGO_BIN_EXE_faultscope")).args(["run", &run, "--format", "run"]).output();
    String::from_utf8(output.unwrap().stdout).unwrap().trim().to_owned()
}

/// A working directory whose subdirectory `in` holds the submissions.
struct Folder(PathBuf);

impl Folder {
    fn new(name: &str) -> Self {
        let path = std::env::temp_dir().join(format!("faultscope-grade-{name}-{}", std::process::id()));
        fs::create_dir_all(&path).unwrap();
        Self(path)
    }

    fn submit(&self, file: &str, content: impl AsRef<[u8]>) {
        self.write(&format!("in/{file}"), content);
    }

    fn write(&self, file: &str, content: impl AsRef<[u8]>) {
        let path = self.0.join(file);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, content).unwrap();
    }

    /// Grades runs for [`GOAL`]. Returns each line's name and result, as in `Ada: reached`, and all that was printed.
    fn results(&self, args: &[&str]) -> (Vec<String>, String) {
        let output = self.grade(&[&["--goal", GOAL], args].concat());
        assert!(output.status.success(), "{output:?}");
        let text = String::from_utf8(output.stdout).unwrap();
        let results = text.lines().map(|line| Vec::from_iter(line.split('\t').take(2)).join(": ")).collect();
        (results, text + &String::from_utf8(output.stderr).unwrap())
    }

    fn grade(&self, args: &[&str]) -> Output {
        Command::new(env!("CARGO_BIN_EXE_faultscope"))
            .args(["grade", "in"])
            .args(args)
            .current_dir(&self.0)
            .output()
            .unwrap()
    }

    /// Asserts that `results.json` has this score, in total and over its tests, and contains `part`.
    fn assert_results(&self, args: &[&str], score: f64, part: &str) {
        let output = self.grade(&[args, &["--format", "gradescope"]].concat());
        assert!(output.status.success(), "{output:?}");
        let text = fs::read_to_string(self.0.join("results.json")).unwrap();
        let results: Value = serde_json::from_str(&text).unwrap();
        let sum: f64 =
            results["tests"].as_array().unwrap().iter().map(|test| test["score"].as_f64().unwrap()).sum();
        assert!(results["score"] == score && sum == score && text.contains(part), "{part}: {text}");
        assert_eq!(output.stdout, text.as_bytes());
    }
}

impl Drop for Folder {
    fn drop(&mut self) {
        fs::remove_dir_all(&self.0).unwrap();
    }
}

fn assignment(id: u32) -> Assignment {
    let item = format!("skill.raft.{}.3", faultscope_catalogue::skills("raft")[0].id);
    Assignment::new(id, "Week 1", vec![Item::parse(&item).unwrap()]).unwrap()
}

fn hand_in(id: u32, name: &str, right_answers: usize) -> String {
    let work = Work::new(assignment(id), Name::new(name).unwrap());
    let mut card = Scorecard::new(TaskList::new(assignment(id)), work).unwrap();
    while card.step() {}
    for task in 0..right_answers {
        card.submit(task, card.question(task, 0).unwrap().answer.key().into());
    }
    card.work().to_file()
}

#[test]
fn grades_a_class_despite_bad_files() {
    let (folder, link) = (Folder::new("class"), format!("https://example.org/#{}", assignment(1)));
    folder.submit("a", hand_in(1, "Ada", 3));
    folder.submit("b", hand_in(1, "Bo", 1));
    folder.submit("c", hand_in(1, "Ada", 3).replace("Ada", "Cy"));
    folder.submit("d", hand_in(2, "Di", 3));
    let stdout = |options: &[&str]| {
        String::from_utf8(folder.grade(&[&["--assignment", &link], options].concat()).stdout).unwrap()
    };
    let text = stdout(&[]);
    assert!(text.starts_with("Ada\t3/3\ta\t\nBo\t1/3\tb\t\n-\trefused\tc\t"), "{text}");
    assert!(text.contains("edited") && text.contains("another assignment"), "{text}");
    let score = |line: &str| serde_json::from_str::<Value>(line).unwrap()["score"].as_f64();
    assert!(stdout(&["--json"]).lines().map(score).eq([Some(3.0), Some(1.0), None, None]));
    assert!(stdout(&["--format", "csv"]).contains("Ada"));
}

#[test]
fn file_that_is_graded_with_another_is_not_called_refused() {
    let (folder, link) = (Folder::new("combined"), assignment(1).to_string());
    let begun = Work::from_file(hand_in(1, "Ada", 1).as_bytes()).unwrap();
    for (file, task) in [("home", 1), ("school", 2)] {
        let mut card = Scorecard::new(TaskList::new(assignment(1)), begun.clone()).unwrap();
        while card.step() {}
        card.submit(task, card.question(task, 0).unwrap().answer.key().into());
        folder.submit(file, card.work().to_file());
    }
    let output = folder.grade(&["--assignment", &link]);
    let (text, summary) =
        (String::from_utf8(output.stdout).unwrap(), String::from_utf8(output.stderr).unwrap());
    assert!(text.starts_with("Ada\t3/3\t") && text.contains("-\tcombined\t"), "{text}");
    assert!(summary.contains("1 graded, 0 refused"), "{summary}");
}

#[test]
fn gradescope_counts_only_the_students_own_hand_in() {
    let (folder, link) = (Folder::new("hand-in"), assignment(1).to_string());
    let args = ["--assignment", &link];
    folder.assert_results(&args, 0.0, "no hand-in");
    folder.submit("photo", [0xff, 0xd8]);
    folder.assert_results(&args, 0.0, "photo: ");
    folder.submit("a", hand_in(1, "Ada", 2));
    folder.assert_results(&["--assignment", &link, "--student", "ADA"], 2.0, "not answered");
    folder.assert_results(&["--assignment", &link, "--student", "Bo"], 0.0, "submitted by");
    folder.submit("b", hand_in(1, "Bo", 3));
    folder.assert_results(&args, 0.0, "several");
}

#[test]
fn gradescope_grades_runs() {
    let (folder, goal) = (Folder::new("run"), "lock:setnx");
    folder.assert_results(&["--goal", goal], 0.0, "no submission");
    folder.submit("photo", [0xff, 0xd8]);
    folder.assert_results(&["--goal", goal], 0.0, "unreadable");
    let variant = faultscope_catalogue::lab("lock").unwrap().variant("setnx").unwrap();
    let Correctness::Naive { broken_by, .. } = variant.info().correctness else {
        panic!("{goal} should be naive")
    };
    let run =
        Command::new(env!("CARGO_BIN_EXE_faultscope")).args(["run", broken_by, "--format", "run"]).output();
    folder.submit("run", run.unwrap().stdout);
    folder.assert_results(&["--goal", goal], 1.0, "reached");
    let seed = broken_by.parse::<faultscope_sim::RunSpec>().unwrap().seed;
    fs::write(folder.0.join("roster"), format!("Ada\t{seed}\nBo\t{}", seed + 1)).unwrap();
    for (student, score, part) in [("Ada", 1.0, "reached"), ("Bo", 0.0, "refused"), ("Cy", 0.0, "not in the")]
    {
        folder.assert_results(&["--goal", goal, "--seeds", "roster", "--student", student], score, part);
    }
}

#[test]
fn gradescope_grades_programs() {
    let (folder, args) = (Folder::new("program"), ["--goal", "playground:echo", "--level", "none"]);
    folder.assert_results(&args, 0.0, "no submission");
    folder.submit("echo.js", [0xff, 0xd8]);
    folder.assert_results(&args, 0.0, "unreadable");
    let variant = faultscope_catalogue::lab("playground").unwrap().variant("echo").unwrap();
    folder.submit("echo.js", variant.coding_task().unwrap().solution);
    folder.assert_results(&args, 1.0, "passed every level");
}

#[test]
fn a_teachers_mistake_gives_an_error_and_no_score() {
    let (folder, link) = (Folder::new("mistake"), assignment(1).to_string());
    for (args, part) in [
        (&[] as &[_], "--assignment"),
        (&["--assignment", &link[..link.len() - 1]], "incomplete"),
        (&["--assignment", &link, "--json"], "--json has no effect"),
        (&["--goal", "lock:setnx", "--seeds", "roster"], "--student"),
    ] {
        let output = folder.grade(&[args, &["--format", "gradescope"]].concat());
        assert!(
            output.status.code() == Some(2) && String::from_utf8_lossy(&output.stderr).contains(part),
            "{output:?}"
        );
        assert!(!folder.0.join("results.json").exists());
    }
}

#[test]
fn binaries_are_graded_and_links_to_them_are_refused() {
    let folder = Folder::new("binaries");
    let digest = faultscope_editor::binary::load_blocking(modules::go(Behavior::Echo), None).unwrap();
    folder.submit("a.wasm", modules::go(Behavior::Echo));
    folder.submit("b.txt", format!("playground:echo;r1;s1;code=wasm+{digest}"));
    folder.submit("c.wasm", modules::plain(Behavior::Exit));
    folder.submit("d.go", "package main\n");
    let output =
        String::from_utf8(folder.grade(&["--goal", "playground:echo", "--level", "none"]).stdout).unwrap();
    let results = Vec::from_iter(output.lines().filter_map(|line| line.split('\t').nth(1)));
    assert_eq!(results, ["reached", "refused", "missed", "unreadable"], "{output}");
    folder.assert_results(&["--assignment", &assignment(1).to_string()], 0.0, "assignments take JavaScript");
}

#[test]
fn grades_a_puzzle_from_a_file() {
    let (folder, text) = (Folder::new("puzzle"), faultscope_catalogue::lab("ring").unwrap().puzzles[0].text);
    fs::write(folder.0.join("own.lesson"), text).unwrap();
    let puzzle = faultscope_catalogue::open_puzzle(text).unwrap();
    for (run, score, reason) in [
        (puzzle.spec(&puzzle.play(puzzle.solution()).unwrap()).to_string(), 1.0, "moves solve"),
        (puzzle.spec(&puzzle.start()).to_string(), 0.0, "moves do not solve"),
        ("ring:ring;r1;s1".to_owned(), 0.0, "does not start from"),
    ] {
        folder.submit("ada.txt", run);
        folder.assert_results(&["--goal", "own.lesson"], score, reason);
    }
}
