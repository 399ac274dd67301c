//! Tests of lessons, and of the event, state and history exports.

use std::fs;

use faultscope_framework::render::diagram::render;
use faultscope_lab::LessonSource;
use faultscope_lab::i18n::LocalizedText;
use faultscope_lesson::lesson::review;
use faultscope_lesson::{PlayedBeat, unchecked_numerals};

use super::has_workload;
use super::layout::layout_problems;
use crate::prelude::*;

const UNTIL_US: u64 = 3_000_000;

pub fn authors_names_appear_in_text_and_diagram(lab: &'static Lab) {
    let mut missing = Vec::new();
    for (source, built_in) in lessons(lab).filter(|(source, _)| source.is_core) {
        let name = |node: &str| {
            let step = format!("step\n  until time >= 50ms\n  text: See {{{node}}}.");
            let text = format!("run {}\nname {node} Oslo\n{step}", built_in.run);
            Player::new(lab, &Lesson::parse(&text).expect("the lesson should parse"))
        };
        let error = name("n999").err().expect("n999 should not exist");
        assert_eq!(error.line, 2);
        // In a run with one server, the second node is a client.
        let (mut session, mut player) = name("n2").or_else(|_| name("c1")).expect("n2 or c1 should exist");
        player.next(&mut session).expect("the step should play");
        assert_eq!(player.narration(Lang::En), "See Oslo.");
        for (width, height) in [(700.0, 380.0), (760.0, 520.0)] {
            let options =
                RenderOptions { width, height, now_us: session.now_us(), ..RenderOptions::default() };
            if !faultscope_export::diagram_svg(&session, &options, faultscope_scene::Theme::Light)
                .contains(">Oslo")
            {
                missing.push((source.id, width));
            }
        }
    }
    assert!(missing.is_empty(), "the diagram lacks the name: {missing:?}");
}

pub fn lessons_have_a_recap_and_no_unchecked_numerals(lab: &'static Lab) {
    let mut problems = Vec::new();
    for (source, lesson) in lessons(lab) {
        if lesson.recap.len() != 2 {
            problems.push(format!("{}: the recap should have two lines", source.id));
        }
        let numerals = unchecked_numerals(source.text);
        problems
            .extend(numerals.iter().map(|numeral| format!("{}: {}", source.id, numeral.message(Lang::En))));
    }
    assert!(problems.is_empty(), "{problems:#?}");
}

/// Checks questions, explanations and recaps. [`every_lesson_passes`] checks the beats.
pub fn lessons_have_every_placeholder_filled(lab: &'static Lab) {
    for (source, lesson) in lessons(lab) {
        let (mut session, mut player) = Player::new(lab, &lesson).expect(source.id);
        let mut texts = Vec::new();
        while player.next(&mut session).expect(source.id) {
            if let Some(question) = player.question() {
                let options = question.options.iter().flat_map(|option| [&option.text, &option.explanation]);
                for text in options.chain([&question.text]) {
                    texts.extend(Lang::ALL.map(|lang| player.interpolate(text, lang)));
                }
            }
            if let Some(text) = player.goal().and_then(|goal| goal.explanation.as_ref()) {
                let solved = player.solved_session(&session).expect(source.id);
                texts.extend(Lang::ALL.map(|lang| player.fill(text, lang, &solved, &[])));
            }
        }
        for line in &lesson.recap {
            texts.extend(Lang::ALL.map(|lang| player.interpolate(line, lang)));
        }
        assert_eq!(texts.iter().find(|text| text.contains('{')), None, "{}", source.id);
    }
}

/// [`every_lesson_passes`] checks the number and length of the beats.
pub fn core_lessons_are_written_as_beats(lab: &'static Lab) {
    let mut missing = Vec::new();
    for (source, lesson) in lessons(lab).filter(|(source, _)| source.is_core) {
        let steps = lesson.steps.iter().filter(|step| !step.has_beats);
        missing.extend(steps.map(|step| format!("{}, line {}", source.id, step.line)));
    }
    assert!(missing.is_empty(), "these steps have no beats: {missing:#?}");
}

pub fn every_lesson_passes(lab: &'static Lab) {
    let mut problems = Vec::new();
    for source in lab.lessons {
        let name = format!("{}/{}", lab.id, source.id);
        match Lesson::parse(source.text)
            .and_then(|lesson| verify_lesson(lab, source.id, &lesson, &mut problems))
        {
            Ok(()) => {}
            Err(error) => problems.push(format!("{name}: {error}")),
        }
    }
    assert!(problems.is_empty(), "{problems:#?}");
}

fn verify_lesson(
    lab: &'static Lab,
    id: &str,
    lesson: &Lesson,
    problems: &mut Vec<String>,
) -> Result<(), faultscope_lesson::LessonError> {
    assert_eq!((lesson.id.as_str(), lesson.run.lab.as_str()), (id, lab.id));
    if lesson.steps.last().is_none_or(|step| step.goal.is_none()) {
        problems.push(format!("{}/{id} does not end with a goal", lab.id));
    }
    // Play to the end, verifying each goal, then step back and check that every state is reproduced.
    let (mut session, mut player) = Player::new(lab, lesson)?;
    let mut positions = vec![(session.step(), session.world().fingerprint())];
    while player.next(&mut session)? {
        player.verify_goal(&session)?;
        let warnings = review::warnings(&player, &session);
        problems
            .extend(warnings.iter().map(|warning| format!("{}/{id}: {}", lab.id, warning.message(Lang::En))));
        let mut shown = session.fork();
        for beat in player.beats() {
            beat.show(&mut shown, beat.end);
            problems.extend(
                beat_problems(beat, &shown)
                    .iter()
                    .map(|it| format!("{}/{id}, line {}, {it}", lab.id, beat.line)),
            );
        }
        positions.push((session.step(), session.world().fingerprint()));
    }
    assert_eq!(positions.len(), lesson.steps.len() + 1);
    while player.back(&mut session)? {
        positions.pop();
        assert_eq!(
            positions.last(),
            Some(&(session.step(), session.world().fingerprint())),
            "{}/{id}",
            lab.id
        );
    }
    assert_eq!(positions.len(), 1);
    Ok(())
}

/// Compares a beat's sentence with its last frame, at which the session must be.
fn beat_problems(beat: &PlayedBeat, session: &Session) -> Vec<String> {
    // Every node must be visible, named and unobscured, since the narration may refer to it.
    let layout = layout_problems(session, session.now_us(), true);
    let mut problems: Vec<String> =
        layout.iter().map(|(frame, problem)| format!("{frame}: {problem}")).collect();
    for lang in Lang::ALL {
        let sentence = beat.text(lang);
        if sentence.is_empty() || sentence.contains(['{', '}']) {
            problems.push(format!("the text is incomplete: {sentence:?}"));
        }
        let is_absent =
            |id: &NodeId| session.world().node(*id).is_none() || beat.focus.hidden_nodes.contains(id);
        problems.extend(
            mentioned_nodes(&sentence).filter(is_absent).map(|id| format!("{id} is absent ({lang:?})")),
        );
        let hidden = mentioned_writes(&sentence).filter(|value| !is_visible_on_phone(session, value));
        problems.extend(hidden.map(|value| format!("a phone does not show {value} ({lang:?})")));
    }
    problems
}

/// Returns the node ids mentioned in a sentence.
fn mentioned_nodes(sentence: &str) -> impl Iterator<Item = NodeId> {
    sentence.split(|ch: char| !ch.is_ascii_alphanumeric()).filter_map(|word| word.parse().ok())
}

/// Returns the writes mentioned in a sentence, such as `x=1`.
fn mentioned_writes(sentence: &str) -> impl Iterator<Item = String> {
    sentence.split(|ch: char| !(ch.is_ascii_alphanumeric() || ch == '=')).filter_map(|word| {
        let (key, value) = word.split_once('=')?;
        let is_key = key.len() <= 2 && key.starts_with(|ch: char| ch.is_ascii_lowercase());
        (is_key && value.parse::<u64>().is_ok()).then(|| word.to_owned())
    })
}

fn is_visible_on_phone(session: &Session, label: &str) -> bool {
    let frame = RenderOptions {
        width: 390.0,
        height: 344.0,
        class: ScreenClass::Phone,
        now_us: session.now_us(),
        is_paused: true,
        ..RenderOptions::default()
    };
    let scene = render(session, &frame);
    scene.marks().any(|mark| matches!(&mark.shape, Shape::Text(text) if text.content == label))
}

/// A predictable position would let learners answer without reading.
pub fn correct_answers_vary_in_position(lab: &'static Lab) {
    let mut positions: BTreeMap<usize, usize> = BTreeMap::new();
    for (_, lesson) in lessons(lab) {
        for question in lesson.steps.iter().filter_map(|step| step.question.as_ref()) {
            let index = question
                .options
                .iter()
                .position(|option| option.is_correct)
                .expect("every question should have a correct option");
            *positions.entry(index).or_default() += 1;
        }
    }
    let (all, max) = (positions.values().sum::<usize>(), positions.values().max().copied().unwrap_or(0));
    assert!(max <= all.div_ceil(2), "{}: correct answers by position: {positions:?}", lab.id);
}

/// Every quoted name in a lesson matches a title in the UI.
pub fn quoted_names_match_ui_titles(lab: &'static Lab) {
    let mut unknown = BTreeSet::new();
    for (source, lesson) in lessons(lab) {
        for lang in Lang::ALL {
            assert_eq!(lesson.title.get(lang), source.title.get(lang), "{}/{}", lab.id, source.id);
            let names = ui_titles(lab, lang);
            for sentence in sentences(&lesson, lang) {
                let quoted = sentence.split('“').skip(1).filter_map(|rest| rest.split('”').next());
                unknown.extend(
                    quoted
                        .filter(|name| !names.contains(*name))
                        .map(|name| format!("{}/{}: {name}", lab.id, source.id)),
                );
            }
        }
    }
    assert!(unknown.is_empty(), "quoted names must be UI titles: {unknown:#?}");
}

fn lessons(lab: &'static Lab) -> impl Iterator<Item = (&'static LessonSource, Lesson)> {
    lab.lessons.iter().map(|source| (source, Lesson::parse(source.text).expect("the lesson should parse")))
}

/// Returns all prose of a lesson.
fn sentences(lesson: &Lesson, lang: Lang) -> Vec<&str> {
    let mut all = Vec::new();
    for step in &lesson.steps {
        all.push(&step.narration);
        if let Some(question) = &step.question {
            all.push(&question.text);
            all.extend(question.options.iter().flat_map(|option| [&option.text, &option.explanation]));
        }
        all.extend(step.goal.as_ref().and_then(|goal| goal.explanation.as_ref()));
    }
    all.into_iter().map(|text| text.get(lang)).collect()
}

/// Returns the titles of a lab's lessons, variants, settings and setting options.
fn ui_titles(lab: &Lab, lang: Lang) -> BTreeSet<&'static str> {
    let mut names: Vec<LocalizedText> = lab.lessons.iter().map(|lesson| lesson.title).collect();
    for variant in lab.variants {
        names.push(variant.info().title);
        names.extend(variant.commands().iter().map(|command| command.title));
        for setting in variant.settings() {
            names.push(setting.title);
            if let SettingKind::Choice { options } = setting.kind {
                names.extend(options.iter().map(|(_, title)| *title));
            }
        }
    }
    names.into_iter().map(|name| name.get(lang)).collect()
}

/// An unlisted lesson file would go untested, and a misnamed one could not be found.
pub fn lesson_files_and_lists_agree(lab: &'static Lab) {
    let folder = lab_dir(lab).join("lessons");
    let entries = fs::read_dir(&folder).expect("the lab should have a folder of lessons");
    let names = entries.map(|entry| entry.expect("the directory entry should be readable").file_name());
    let mut files: BTreeSet<String> = names.map(|name| name.to_string_lossy().into_owned()).collect();
    let others = ["gallery.txt", &format!("{}.narrator", lab.id)];
    files.retain(|name| !others.contains(&name.as_str()));
    let sources = lab.lessons.iter().chain(lab.retired.lessons);
    let listed: BTreeSet<String> = sources.map(|lesson| format!("{}.lesson", lesson.id)).collect();
    assert_eq!(files, listed, "{}", folder.display());
}

fn capture_json_lines(write: impl FnOnce(&mut Vec<u8>) -> std::io::Result<()>) -> Vec<Value> {
    let mut out = Vec::new();
    write(&mut out).expect("writing to memory cannot fail");
    let text = String::from_utf8(out).expect("the export should be UTF-8");
    text.lines()
        .map(|line| serde_json::from_str(line).unwrap_or_else(|error| panic!("{error}: {line}")))
        .collect()
}

fn play(lab: &'static Lab, spec: &RunSpec) -> Session {
    let mut session = Session::open(lab, spec).unwrap_or_else(|error| panic!("{spec}: {error:?}"));
    session.play_ahead(UNTIL_US, 50_000);
    session
}

pub fn event_export_is_complete_and_causal(lab: &'static Lab) {
    const KINDS: [&str; 12] = [
        "boot", "deliver", "timer", "command", "reply", "durable", "lost", "crash", "restart", "pause",
        "resume", "fault",
    ];
    for variant in variants(lab) {
        let text = trial(lab, variant, 6, UNTIL_US).spec();
        let session = play(lab, &text);
        let last = session.run().steps_until(UNTIL_US);
        let lines = capture_json_lines(|out| faultscope_export::events(&session, last, out));
        let header = &lines[0];
        assert_eq!(header["run"], text.to_string());
        let fingerprint = session.run().state_after(last).world.fingerprint();
        assert_eq!(header["fingerprint"], faultscope_export::format_fingerprint(fingerprint));
        assert_eq!(header["steps"], last);
        assert_eq!(lines.len() as u64, last + 1, "{text}");
        let clock_of = |line: &Value| -> BTreeMap<String, u64> {
            let clock = line["clock"].as_object().expect("clock should be an object");
            clock
                .iter()
                .map(|(node, count)| {
                    (node.clone(), count.as_u64().expect("a clock entry should be an integer"))
                })
                .collect()
        };
        let mut sent_with: BTreeMap<u64, BTreeMap<String, u64>> = BTreeMap::new();
        let mut local_counts: BTreeMap<String, u64> = BTreeMap::new();
        let (mut at_us, mut delivered) = (0, 0);
        for (index, line) in lines[1..].iter().enumerate() {
            assert_eq!(line["step"], index as u64 + 1);
            let kind = line["kind"].as_str().expect("kind should be a string");
            assert!(KINDS.contains(&kind), "{line}");
            assert!(line["at_us"].as_u64().expect("at_us should be an integer") >= at_us);
            at_us = line["at_us"].as_u64().expect("at_us should be an integer");
            let clock = clock_of(line);
            if let (Some(node), true) = (line["node"].as_str(), kind != "lost") {
                let count = local_counts.entry(node.to_owned()).or_default();
                *count += 1;
                assert_eq!(clock.get(node), Some(&*count), "{text}: {line}");
            }
            if kind == "deliver" {
                let carried = &sent_with[&line["message"].as_u64().expect("message should be an integer")];
                assert!(carried.iter().all(|(node, count)| clock.get(node) >= Some(count)), "{text}: {line}");
                assert!(line["body"].is_object() || !line["body"].is_null(), "{line}");
                delivered += 1;
            }
            for sent in line["sent"].as_array().expect("sent should be an array") {
                sent_with.insert(sent["id"].as_u64().expect("id should be an integer"), clock.clone());
            }
        }
        assert!(delivered > 10, "{text}");
    }
}

/// Predicates read fields through `partial_state`, and traces show `state`.
pub fn partial_state_agrees_with_state(lab: &'static Lab) {
    const SAMPLE_INTERVAL: u64 = 97;
    let variant = lab.variants[0];
    let session = play(lab, &trial(lab, variant, 8, UNTIL_US).spec());
    session.run().replay(1, session.len(), |state, step| {
        for node in state.world.nodes().filter(|_| step.number % SAMPLE_INTERVAL == 0) {
            let whole = variant.state(node);
            for key in whole.keys().map(String::as_str).chain(["role", "log", "no-such-field"]) {
                let part = variant.partial_state(node, key);
                let is_subset = part.iter().all(|(key, value)| whole.get(key) == Some(value));
                assert!(is_subset && part.get(key) == whole.get(key), "{key} of {}: {part:?}", node.id);
            }
        }
    });
}

pub fn state_and_history_exports_are_consistent(lab: &'static Lab) {
    for variant in variants(lab) {
        let text = trial(lab, variant, 8, UNTIL_US).spec();
        let session = play(lab, &text);
        let last = session.len();
        let mut known: BTreeMap<String, Value> = BTreeMap::new();
        for line in capture_json_lines(|out| faultscope_export::states(&session, last, out)) {
            let node = line["node"].as_str().expect("node should be a string").to_owned();
            assert!(
                ["up", "paused", "down"]
                    .contains(&line["status"].as_str().expect("status should be a string")),
                "{line}"
            );
            let mut state = line.as_object().expect("each line should be an object").clone();
            state.retain(|key, _| !["step", "at_us", "event"].contains(&key.as_str()));
            let state = Value::from(state);
            assert_ne!(known.insert(node, state.clone()), Some(state), "{text}: nothing changed in {line}");
        }
        let ids: BTreeSet<String> = session.world().nodes().map(|node| node.id.to_string()).collect();
        assert_eq!(known.into_keys().collect::<BTreeSet<_>>(), ids, "{text}");
        let mut answered = 0;
        for line in capture_json_lines(|out| faultscope_export::history(&session, last, out)) {
            let call_us = line["call_us"].as_u64().expect("call_us should be an integer");
            let status = line["status"].as_str().expect("status should be a string");
            match line["return_us"].as_u64() {
                Some(return_us) => {
                    answered += 1;
                    assert!(return_us >= call_us, "{line}");
                }
                None => assert!(
                    status == "info" && line["return_us"].is_null() && line["result"].is_null(),
                    "{line}"
                ),
            }
            assert!(["ok", "fail", "info"].contains(&status) && line["op"].is_string(), "{line}");
        }
        let summed: u64 = faultscope_export::summary(&session, last).replies.values().sum();
        assert_eq!(answered, summed, "{text}");
        assert!(answered > 0 || !has_workload(session.variant()), "{text}");
    }
}
