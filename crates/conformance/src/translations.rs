//! Tests that all user-visible text exists in every language, and that settings, commands and references are
//! valid.

use faultscope_lab::i18n::LocalizedText;
use faultscope_lab::properties;
use faultscope_lab::schema::{ArgumentKind, Setting};
use faultscope_sim::{ParseCommandError, Payload, Status};

use crate::prelude::*;

const UNTIL_US: u64 = 4_000_000;
/// One number for each of three servers. Only a lab knows the extremes of its lists, so its own tests try those.
const LISTS: &str = "1_2_3";

fn has_chinese(text: &str) -> bool {
    text.chars().any(|ch| matches!(ch, '\u{3400}'..='\u{4dbf}' | '\u{4e00}'..='\u{9fff}'))
}

fn assert_translated(text: LocalizedText, context: &str) {
    let (en, zh) = (text.get(Lang::En), text.get(Lang::Zh));
    assert!(!en.trim().is_empty() && !has_chinese(en), "{context}: {en:?}");
    assert!(zh == en || has_chinese(zh), "{context}: {zh:?}");
}

fn is_id(word: &str) -> bool {
    !word.is_empty()
        && word.bytes().all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-')
}

pub fn labs_and_variants_are_translated(lab: &'static Lab) {
    let mut ids = BTreeSet::new();
    for variant in variants(lab) {
        let name = qualified_name(lab, variant);
        let info = variant.info();
        assert!(is_id(lab.id) && is_id(info.id) && ids.insert(name.clone()), "{name}");
        for text in [lab.title, lab.description, lab.broken_by, info.title, info.description] {
            assert_translated(text, &name);
        }
        if let Correctness::Naive { flaw, .. } = info.correctness {
            assert_translated(flaw, &name);
        }
        info.assumptions.other.iter().for_each(|&text| assert_translated(text, &name));
        variant.setting_constraints().iter().for_each(|rule| assert_translated(rule.description, &name));
        variant.command_constraints().iter().for_each(|rule| assert_translated(rule.description, &name));
    }
    assert_eq!(open_link(lab, lab.preview_spec).expect("the preview should open").lab().id, lab.id);
}

pub fn properties_rules_and_kinds_are_explained(lab: &'static Lab) {
    for variant in variants(lab) {
        let name = qualified_name(lab, variant);
        let settings = Settings::defaults(&variant.settings());
        for property in properties(variant, &settings) {
            let strings = lab.property(property.id);
            let strings = strings.unwrap_or_else(|| panic!("{name}: {} has no strings", property.id));
            for text in [strings.title, strings.description].into_iter().chain(strings.evidence) {
                assert_translated(text, property.id);
            }
        }
        let kinds: BTreeSet<&str> = lab.kinds.iter().map(|kind| kind.name).collect();
        assert_eq!(kinds.len(), lab.kinds.len(), "{name}: duplicate message kind");
        assert!(lab.kinds.iter().all(|kind| (1..=8).contains(&kind.color_index) && !kind.short.is_empty()));
        for rule in lab.rules {
            assert_translated(rule.description, rule.id);
            assert!(!rule.source.is_empty(), "{name}: rule {} has no source", rule.id);
        }
    }
}

pub fn settings_parse_defaults_and_reject_garbage(lab: &'static Lab) {
    for variant in variants(lab) {
        let name = qualified_name(lab, variant);
        let mut keys = BTreeSet::new();
        for setting in variant.settings() {
            assert!(keys.insert(setting.key), "{name}: duplicate setting {}", setting.key);
            assert_translated(setting.title, setting.key);
            assert_translated(setting.help, setting.key);
            let default = setting.default_value();
            assert_eq!(setting.parse(&default.to_string()), Some(default), "{name}: {}", setting.key);
            let is_free_text = matches!(setting.kind, SettingKind::FreeText { .. });
            assert_eq!(setting.parse("no such value").is_some(), is_free_text, "{name}: {}", setting.key);
            assert_extremes_run(lab, variant, &setting);
        }
    }
}

/// Asserts that a run starts with each extreme value of a setting.
fn assert_extremes_run(lab: &'static Lab, variant: &dyn Variant, setting: &Setting) {
    let values = match setting.kind {
        SettingKind::Number { min, max, .. } => vec![min.to_string(), max.to_string()],
        SettingKind::Range { min, max, .. } => vec![format!("{min}-{min}"), format!("{max}-{max}")],
        SettingKind::Choice { options } => options.iter().map(|(word, _)| (*word).to_owned()).collect(),
        SettingKind::Rules { ids } => {
            ids.iter().map(|id| (*id).to_owned()).chain((!ids.is_empty()).then(|| ids.join("+"))).collect()
        }
        SettingKind::Lists => vec![LISTS.to_owned()],
        SettingKind::Code => ["solution", "js"].map(str::to_owned).into(),
        SettingKind::FreeText { max_words, .. } => {
            vec!["-".to_owned(), Vec::from_iter((0..max_words).map(|index| format!("a{index}"))).join("+")]
        }
    };
    let limits = maximized_limits(variant, setting);
    for value in values {
        let spec = format!("{}:{};{}={value}{limits}", lab.id, variant.info().id, setting.key);
        let mut spec: RunSpec = spec.parse().unwrap_or_else(|error| panic!("{spec}: {error:?}"));
        spec.manual = true;
        let mut session = Session::open(lab, &spec).unwrap_or_else(|error| panic!("{spec}: {error:?}"));
        assert!(session.step_forward(), "{spec}: no node boots");
    }
}

/// Returns overrides that maximise every setting which transitively limits this one. Lists are limited by the
/// variant's first lists, which define its servers.
fn maximized_limits(variant: &dyn Variant, setting: &Setting) -> String {
    let schema = variant.settings();
    let mut limits = String::new();
    if setting.kind == SettingKind::Lists {
        let first = schema.iter().find(|other| other.kind == SettingKind::Lists);
        limits.extend(first.filter(|it| it.key != setting.key).map(|it| format!(";{}={LISTS}", it.key)));
    }
    let mut next = setting.limit;
    while let Some(limit) = schema.iter().find(|other| next == Some(other.key)) {
        let SettingKind::Number { max, .. } = limit.kind else {
            panic!("{} is not a numeric setting", limit.key)
        };
        limits += &format!(";{}={max}", limit.key);
        next = limit.limit;
    }
    limits
}

pub fn every_declared_command_parses(lab: &'static Lab) {
    for variant in variants(lab) {
        let name = qualified_name(lab, variant);
        let cluster = variant.cluster_spec(&Settings::defaults(&variant.settings()));
        let parse = |tokens: &[String]| {
            let tokens: Vec<&str> = tokens.iter().map(String::as_str).collect();
            cluster.factory.parse_command(&tokens)
        };
        let mut meanings = BTreeMap::new();
        for command in variant.commands() {
            assert_translated(command.title, command.name);
            let mut tokens = vec![command.name.to_owned()];
            for argument in command.arguments {
                assert_translated(argument.title, argument.name);
                tokens.push(example_values(argument.kind)[0].clone());
            }
            let body = parse(&tokens).unwrap_or_else(|error| panic!("{name} {tokens:?}: {error:?}"));
            assert!(!body.name().is_empty());
            let first = *meanings.entry(body.value().to_string()).or_insert(command.name);
            assert_eq!(first, command.name, "{name}: two commands parse to the same value");
            for (index, argument) in command.arguments.iter().enumerate() {
                for example in example_values(argument.kind) {
                    let mut tokens = tokens.clone();
                    tokens[index + 1] = example;
                    assert!(parse(&tokens).is_ok(), "{name} {tokens:?}: {:?}", parse(&tokens));
                }
                let mut wrong = tokens.clone();
                wrong[index + 1] = "?".to_owned();
                assert!(matches!(parse(&wrong), Err(ParseCommandError::Argument { .. })), "{name} {wrong:?}");
            }
            tokens.push("more".to_owned());
            assert!(matches!(parse(&tokens), Err(ParseCommandError::Argument { .. })), "{name} {tokens:?}");
        }
        let unknown = parse(&["no-such-command".to_owned()]);
        assert!(unknown.is_err(), "{name} accepts an unknown command");
    }
}

/// Returns valid values for an argument, starting with the UI's default.
pub(super) fn example_values(kind: ArgumentKind) -> Vec<String> {
    match kind {
        ArgumentKind::Number { min, max, default } => {
            vec![default.to_string(), min.to_string(), max.to_string()]
        }
        ArgumentKind::Choice(options) => options.iter().map(|&option| option.to_owned()).collect(),
        ArgumentKind::Server | ArgumentKind::Role(_) => vec!["n1".to_owned()],
    }
}

/// Field names that traces reserve, so labs must not use them.
const TRACE_FIELDS: [&str; 5] = ["step", "at_us", "node", "event", "status"];

pub fn states_messages_and_notes_are_described(lab: &'static Lab) {
    for variant in variants(lab) {
        for seed in 4..=5 {
            let text = trial(lab, variant, seed, UNTIL_US).spec();
            let mut session = Session::open(lab, &text).unwrap_or_else(|error| panic!("{text}: {error:?}"));
            session.play_ahead(UNTIL_US, 100_000);
            let (last, text) = (session.len(), text.to_string());
            session.run().replay(1, last, |sim_state, step| {
                let context = format!("{text};t{}", step.number);
                for sent in &step.sent {
                    check_message(lab, variant, &sent.body, &context);
                }
                if let Some(timer) = step.timer {
                    let has_label = lab.timers.iter().any(|(known, _)| *known == timer);
                    assert!(has_label, "{context}: the timer {timer} has no label");
                }
                for note in &step.notes {
                    check_note(lab, variant, note, &context);
                }
                if let (StepKind::Command | StepKind::Reply, Some(body)) = (step.kind, &step.body) {
                    for lang in Lang::ALL {
                        assert!(
                            !variant.describe_command(body, lang.into()).trim().is_empty(),
                            "{context}: {body:?}"
                        );
                    }
                }
                for lang in Lang::ALL {
                    let description = session.describe_step(step, lang);
                    assert!(
                        !description.trim().is_empty() && !description.contains(['{', '}']),
                        "{context}: {description:?}"
                    );
                }
                // Building states is expensive, so check only every seventh step and crashes.
                if step.number % 7 == 0 || step.kind == StepKind::Crash {
                    for node in sim_state.world.nodes() {
                        let state = variant.state(node);
                        // A crashed node has no state if its protocol persists nothing.
                        let is_down = node.status == Status::Down;
                        assert!(is_down || !state.is_empty(), "{context}: {} has no state", node.id);
                        assert!(
                            TRACE_FIELDS.iter().all(|field| !state.contains_key(*field)),
                            "{context}: {state:?}"
                        );
                        state.values().for_each(|value| assert_no_floats(value, &context));
                    }
                }
                let epoch = variant.timeline_epoch(&sim_state.world);
                assert!(epoch == 0 || !variant.epoch_label(epoch).is_empty(), "{context}");
            });
        }
    }
}

fn check_message(lab: &Lab, variant: &dyn Variant, body: &Payload, context: &str) {
    assert!(lab.message_kind(body.name()).is_some(), "{context}: the message {} has no kind", body.name());
    for verbose in [false, true] {
        assert!(
            !variant.describe_message(body, verbose, Lang::En.into()).trim().is_empty(),
            "{context}: {body:?}"
        );
    }
    let value = body.value();
    assert_no_floats(&value, context);
    // A message's name must equal its serde variant name.
    let named =
        value.as_str().or_else(|| value.as_object().and_then(|map| map.keys().next()).map(String::as_str));
    assert_eq!(named, Some(body.name()), "{context}");
}

fn check_note(lab: &Lab, variant: &dyn Variant, note: &Payload, context: &str) {
    assert!(!note.name().is_empty(), "{context}: {note:?}");
    let (en, zh) =
        (variant.describe_note(note, Lang::En.into()), variant.describe_note(note, Lang::Zh.into()));
    assert!(!en.trim().is_empty() && !has_chinese(&en), "{context}: {note:?}: {en:?}");
    assert!(has_chinese(&zh), "{context}: {note:?}: {zh:?}");
    assert!(!en.contains(['{', '}']) && !zh.contains(['{', '}']), "{context}: {en:?} {zh:?}");
    for rule in note.rules() {
        assert!(lab.rule(rule).is_some(), "{context}: no rule is called {rule:?}");
    }
    assert_no_floats(&note.value(), context);
}

/// Asserts that a value contains no floats, which could differ between platforms.
fn assert_no_floats(value: &Value, context: &str) {
    match value {
        Value::Number(number) => assert!(!number.is_f64(), "{context}: {number} is a float"),
        Value::Array(list) => list.iter().for_each(|inner| assert_no_floats(inner, context)),
        Value::Object(map) => map.values().for_each(|inner| assert_no_floats(inner, context)),
        Value::Null | Value::Bool(_) | Value::String(_) => {}
    }
}
