//! Screen reader support: the accessibility tree and the live region.
//!
//! Run `lesson_is_announced_in_order` with `--nocapture` to review a transcript of what a screen reader
//! announces.

use std::collections::BTreeMap;

use faultscope_lab::Correctness;
use faultscope_sim::{MonitorStatus, PropertyKind};

use super::lab_page::assert_step_text;
use crate::prelude::*;

checks![
    Once(lesson_is_announced_in_order),
    Once(each_step_is_announced),
    Once(fast_playback_is_summarized_on_pause),
    Once(violation_is_announced_at_its_step),
    Once(page_declares_language_and_landmarks)
];

/// Returns one line per named node in the first accessibility subtree with this role and name.
fn transcript(page: &mut Page, role: &str, name: &str) -> Vec<String> {
    page.call("Accessibility.enable", json!({}));
    let tree = page.call("Accessibility.getFullAXTree", json!({}));
    let nodes: BTreeMap<&str, &Value> = tree["nodes"]
        .as_array()
        .unwrap()
        .iter()
        .map(|node| (node["nodeId"].as_str().unwrap(), node))
        .collect();
    let is_match = |node: &&&Value| node["role"]["value"] == role && node["name"]["value"] == name;
    let root = tree["nodes"].as_array().unwrap().iter().find(|node| is_match(&node));
    let root = root.unwrap_or_else(|| panic!("there is no {role} called {name}"));
    let mut lines = Vec::new();
    collect_transcript(root, &nodes, &mut lines);
    lines
}

fn collect_transcript(node: &Value, nodes: &BTreeMap<&str, &Value>, lines: &mut Vec<String>) {
    let role = node["role"]["value"].as_str().unwrap_or_default();
    let name = node["name"]["value"].as_str().unwrap_or_default().trim();
    let is_ignored = node["ignored"] == true;
    // A control is announced by its name, so its children are not read again.
    let is_leaf =
        matches!(role, "button" | "link" | "heading" | "image" | "StaticText" | "slider" | "textbox");
    if !is_ignored && !name.is_empty() && role != "InlineTextBox" {
        lines.push(if role == "StaticText" { name.to_owned() } else { format!("{role}: {name}") });
    }
    if is_ignored || !is_leaf {
        for child in node["childIds"].as_array().into_iter().flatten() {
            if let Some(child) = nodes.get(child.as_str().unwrap()) {
                collect_transcript(child, nodes, lines);
            }
        }
    }
}

/// Asserts that the phrases occur in order, ignoring whitespace.
#[track_caller]
fn assert_in_order(lines: &[String], expected: &[String]) {
    // Inline references are buttons in the middle of a sentence.
    let normalize = |text: &str| text.replace("button: ", "").replace(char::is_whitespace, "");
    let text = lines.join("\n");
    let all = normalize(&text);
    let mut remaining = all.as_str();
    for phrase in expected {
        let Some((_, after)) = remaining.split_once(&normalize(phrase)) else {
            panic!("{phrase:?} is missing or out of order:\n{text}")
        };
        remaining = after;
    }
}

fn lesson_is_announced_in_order() {
    for (language, lang) in [(Language::English, Lang::En), (Language::Chinese, Lang::Zh)] {
        let lab = LABS.iter().find(|lab| !lab.lessons.is_empty()).unwrap();
        let has_question =
            |text: &str| Lesson::parse(text).unwrap().steps.iter().any(|step| step.question.is_some());
        let source = lab.lessons.iter().find(|source| has_question(source.text)).unwrap();
        let lesson = Lesson::parse(source.text).unwrap();
        let mut page = open_at(lab, 10, View { language, ..View::DESKTOP });
        open_place(&mut page, "lessons");
        page.wait_for("document.querySelector('.lesson-list button')");
        let title = source.title.get(lang);
        page.eval(&format!(
            "[...document.querySelectorAll('.lesson-list button')].find(it => it.textContent.trim() === {title:?}).focus(), true"
));
        page.key("Enter");
        page.wait_for("document.querySelector('.lesson-nav')");
        page.wait_for(&format!("document.title.startsWith({title:?})"));
        page.wait_for("document.activeElement.matches('.lesson h2')");
        let (mut session, mut player) = faultscope_catalogue::start_lesson(&lesson).unwrap();
        let region = if lang == Lang::En { "Lesson" } else { "课程" };
        while player.next(&mut session).unwrap() {
            let sentence = player.narration(lang);
            wait_for_lesson_text(&mut page);
            assert_step_text(&mut page, &sentence);
            let lines = transcript(&mut page, "region", region);
            if std::env::args().any(|arg| arg == "--nocapture") {
                println!("---- {}\n{}", lab.id, lines.join("\n"));
            }
            let mut expected = vec![title.to_owned(), sentence];
            if let Some(question) = player.question() {
                expected.push(player.interpolate(&question.text, lang));
                expected.extend(question.options.iter().map(|option| player.interpolate(&option.text, lang)));
                let all_live = page.eval("[...document.querySelectorAll('.prompt .option')].every(it => it.closest('[aria-live=polite]'))");
                assert_eq!(all_live, true, "a question should be in a live region");
            }
            assert_in_order(&lines, &expected);
            if let Some(question) = player.question() {
                answer_question(&mut page, player.interpolate(&question.options[0].explanation, lang));
            }
            if player.has_next() {
                press_next(&mut page);
            }
        }
        press_next(&mut page);
        page.wait_for("!document.querySelector('.lesson-nav')");
        page.wait_for(&format!("!document.title.startsWith({title:?})"));
        page.finish();
    }
}

/// Activates the Next button with the keyboard.
fn press_next(page: &mut Page) {
    page.eval("document.querySelector('.lesson-nav .primary').focus(), true");
    page.key("Enter");
}

/// Selects the first option and checks the explanation and focus.
fn answer_question(page: &mut Page, explanation: String) {
    page.click(".prompt .option");
    page.wait_for("document.querySelector('.prompt .option[aria-pressed=true]')");
    page.wait_for("document.querySelector('.explanation')");
    assert_eq!(text_content(page, ".option.on + .explanation"), explanation);
    let is_on_next = page.eval("document.activeElement.matches('.lesson-nav .primary')");
    assert_eq!(is_on_next, true, "focus should move to Next when the options become disabled");
}

fn announcement(page: &mut Page) -> String {
    page.settle();
    text_content(page, "#live-region")
}

fn each_step_is_announced() {
    let mut page = open_at(raft(), 60, View::DESKTOP);
    unfold_controls(&mut page);
    for (key, step) in [("ArrowRight", 61), ("ArrowRight", 62), ("ArrowLeft", 61), ("Home", 0)] {
        page.key(key);
        wait_for_step(&mut page, step);
        let announced = announcement(&mut page);
        let start = if step == 0 { "Start of the run".to_owned() } else { format!("Step {step}, ") };
        assert!(announced.starts_with(&start), "{announced}");
    }
    page.click("[data-stop=message]");
    page.fast_forward_until("document.querySelector('#live-region').textContent.includes('Step ')");
    page.eval("document.querySelector('[data-item=n1]').click(), true");
    page.key("c");
    page.wait_for("/crash/.test(document.querySelector('#live-region').textContent)");
    page.key("Escape");
    page.key("u");
    page.wait_for("!/crash/.test(document.querySelector('#live-region').textContent)");
    page.finish();
}

fn fast_playback_is_summarized_on_pause() {
    let mut page = open_at(raft(), 10, View::DESKTOP);
    for _ in 0..20 {
        page.key("]");
    }
    page.key("Space");
    page.fast_forward_until("Number(document.querySelector('.app').dataset.step) > 400");
    let announced = text_content(&mut page, "#live-region");
    page.key("Space");
    page.wait_for("document.querySelector('.app').dataset.playing === 'false'");
    assert_eq!(announced, "", "steps should not be announced during fast playback");
    let announced = announcement(&mut page);
    assert!(
        announced.starts_with("Played ")
            && announced.contains(" messages delivered")
            && announced.contains("Step "),
        "{announced}"
    );
    page.finish();
}

fn violation_is_announced_at_its_step() {
    let (lab, run) = LABS
        .iter()
        .find_map(|lab| {
            lab.variants.iter().find_map(|variant| match variant.info().correctness {
                Correctness::Naive { broken_by: run, .. } => Some((*lab, run)),
                _ => None,
            })
        })
        .unwrap();
    let mut session = faultscope_catalogue::open(run).unwrap();
    session.play_ahead(10_000_000, 50_000);
    let find_violation = |session: &Session| {
        session.properties().iter().find_map(|property| match property.status {
            MonitorStatus::Triggered { step, .. } if property.kind == PropertyKind::Always => {
                Some((step, session.describe_violation(property, Lang::En)?))
            }
            _ => None,
        })
    };
    let (step, sentence) = find_violation(&session).unwrap();
    let mut page = Page::open(&format!("#{run};t{}", step - 1), View::DESKTOP);
    wait_for_lab(&mut page, lab.id);
    wait_for_step(&mut page, step - 1);
    page.key("ArrowRight");
    wait_for_step(&mut page, step);
    let announced = announcement(&mut page);
    assert!(announced.contains(&format!("Violation: {sentence}")), "{announced}");
    page.finish();
}

fn page_declares_language_and_landmarks() {
    for (language, code) in [(Language::English, "en"), (Language::Chinese, "zh-CN")] {
        let mut page = open_at(raft(), 40, View { language, ..View::DESKTOP });
        assert_eq!(page.eval("document.documentElement.lang"), code);
        let landmarks =
            page.eval("['header', 'main', 'h1'].map(it => document.querySelectorAll(it).length >= 1)");
        assert_eq!(landmarks, json!([true, true, true]));
        assert_eq!(page.eval("document.querySelectorAll('h1').length"), 1);
        page.finish();
    }
}
