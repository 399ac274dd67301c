//! Tests `faultscope quiz`. Its exports are compared with its JSON.
#![allow(clippy::unwrap_used, reason = "a panic is a test failure")]

use std::process::{Command, Output};

use data_encoding::BASE64;
use faultscope_catalogue::LABS;
use faultscope_catalogue::skills;
use roxmltree::{Document, Node};
use serde_json::Value;

fn invoke(args: &[&str]) -> Output {
    Command::new(env!("CARGO_BIN_EXE_faultscope")).arg("quiz").args(args).output().unwrap()
}

fn quiz(lab: &str, options: &[&str]) -> String {
    let output = invoke(&[&[lab, "--seeds", "3..7"], options].concat());
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).unwrap()
}

fn questions(lab: &str) -> Vec<Value> {
    serde_json::from_str(&quiz(lab, &["--json"])).unwrap()
}

fn strings(array: &Value) -> impl Iterator<Item = &str> {
    array.as_array().unwrap().iter().map(|line| line.as_str().unwrap())
}

fn text_of<'a>(node: Node<'a, '_>, tag: &str) -> &'a str {
    node.descendants().find(|child| child.has_tag_name(tag)).unwrap().text().unwrap()
}

#[test]
fn prints_one_whole_question_per_skill_and_seed() {
    let lab = "raft";
    let (questions, text, solved) = (questions(lab), quiz(lab, &[]), quiz(lab, &["--answers"]));
    let origins =
        Vec::from_iter(skills(lab).iter().flat_map(|skill| (3..7).map(move |seed| (skill.id, seed))));
    assert_eq!(questions.len(), origins.len());
    for (json, (skill, seed)) in questions.iter().zip(origins) {
        assert!(json["skill"] == skill && json["seed"] == seed, "{json}");
        assert_eq!(json["link"], format!("#practice:{lab}/{skill}/{seed}"));
        let question = json["question"].as_str().unwrap();
        assert!(text.contains(question) && strings(&json["figure"]).all(|line| question.contains(line)));
        assert!(strings(&json["explanations"]).all(|line| solved.contains(line) && !text.contains(line)));
    }
    assert_eq!(quiz(lab, &["--skill", skills(lab)[1].id, "--lang", "zh"]).matches("（种子 ").count(), 4);
}

#[test]
fn only_the_key_has_answers_and_links() {
    let lab = "raft";
    let [worksheet, key] = ["worksheet", "key"].map(|format| quiz(lab, &["--format", format]));
    let counts = |html: &str| ["<svg", "The answer:", "#practice:"].map(|part| html.matches(part).count());
    let count = 4 * skills(lab).len();
    assert_eq!((counts(&worksheet), counts(&key)), ([count, 0, 0], [count; 3]));
}

#[test]
fn moodle_gives_the_whole_mark_only_to_the_answer() {
    for lab in LABS {
        let (xml, expected) = (quiz(lab.id, &["--format", "moodle"]), questions(lab.id));
        let document = Document::parse(&xml).unwrap();
        let nodes = document.descendants().filter(|node| node.has_tag_name("question"));
        let (categories, nodes): (Vec<_>, Vec<_>) =
            nodes.partition(|node| node.attribute("type") == Some("category"));
        assert_eq!((categories.len(), nodes.len()), (skills(lab.id).len(), expected.len()));
        nodes.into_iter().zip(&expected).for_each(|(node, json)| check_moodle_question(node, json));
    }
}

fn check_moodle_question(node: Node<'_, '_>, json: &Value) {
    let picture = String::from_utf8(BASE64.decode(text_of(node, "file").as_bytes()).unwrap()).unwrap();
    assert!(Document::parse(&picture).unwrap().root_element().has_tag_name("svg"));
    let answers = Vec::from_iter(node.children().filter(|child| child.has_tag_name("answer")));
    let grades = Vec::<f64>::from_iter(
        answers.iter().map(|answer| answer.attribute("fraction").unwrap().parse().unwrap()),
    );
    assert!((grades.iter().filter(|grade| **grade > 0.0).sum::<f64>() - 100.0).abs() < 1e-4, "{json}");
    if json["kind"] == "number" {
        return assert!(json["answer"] == text_of(answers[0], "text") && grades[0] > 0.0, "{json}");
    }
    let mut key =
        Vec::from_iter(json["choices"].as_array().unwrap().iter().map(|choice| choice["correct"] == true));
    assert_eq!(text_of(node, "single") == "true", json["kind"] != "many");
    if json["kind"] != "one" {
        key.push(!key.contains(&true));
    }
    if json["kind"] == "many" {
        // Moodle counts less than a millionth of the mark as wrong.
        assert!(grades.iter().sum::<f64>() < 1e-4, "ticking everything earns marks: {json}");
    }
    assert!(grades.iter().map(|grade| *grade > 0.0).eq(key), "{json}");
}

#[test]
fn rejects_bad_input_in_one_line() {
    let lab = "raft";
    for (args, part) in [
        (&["nonsense"] as &[_], "nonsense"),
        (&["playground"], "has no skills"),
        (&[lab, "--skill", "nonsense"], skills(lab)[0].id),
        (&[lab, "--seeds", "0..99999999999"], "at most"),
        (&[lab, "--format", "moodle", "--json"], "--json has no effect"),
        (&[lab, "--format", "worksheet", "--answers"], "--format key"),
    ] {
        let Output { status, stdout, stderr } = invoke(args);
        let error = String::from_utf8(stderr).unwrap();
        assert_eq!((status.code(), stdout.len(), error.lines().count()), (Some(2), 0, 1), "{error}");
        assert!(error.contains(part), "{error}");
    }
}
