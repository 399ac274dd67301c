//! The parts of the page's controls and panels that depend on the lab, checked for every lab.
//!
//! The browser tests check on a sample of labs that the controls and panels are connected to this logic.

use std::collections::{BTreeMap, BTreeSet};

use faultscope_controller::highlight::{Highlight, ResolvedHighlight};
use faultscope_controller::session_handle::SessionHandle;
use faultscope_controller::url::HistoryEntry;
use faultscope_controller::view::diagram::geometry::{center_of, target_at};
use faultscope_controller::view::panels::settings::{RawInput, format_value};
use faultscope_controller::view::timeline::marks::{self, MarkKind};
use faultscope_controller::view::timeline::scale::Scale;
use faultscope_framework::render::diagram::render;
use faultscope_framework::run::comparison::ComparisonSpec;
use faultscope_framework::run::session::Breakpoint;
use faultscope_lab::Variant;
use faultscope_lab::appearance::RenderOptions;
use faultscope_lab::schema::{Setting, SettingKind, SettingValue, Settings};
use faultscope_scene::{HitTarget, Scene};
use faultscope_sim::{RunSpec, StepKind};

use crate::prelude::*;

/// Returns the desktop diagram at the cursor.
fn scene(session: &Session) -> Scene {
    let (width, height, now_us) = (760.0, 520.0, session.now_us());
    render(session, &RenderOptions { width, height, now_us, is_paused: true, ..RenderOptions::default() })
}

/// A value of any setting with lists: one number for each of three servers.
const LISTS: &str = "1_2_3";

/// Returns inputs to a setting's control that are close to its value, each with the value that it means.
fn nearby_inputs(setting: &Setting, value: SettingValue) -> Vec<(RawInput, SettingValue)> {
    let shown = |number| format_value(number, setting.unit);
    let parsed = |text: &str| setting.parse(text).unwrap();
    match (setting.kind, value) {
        (SettingKind::Number { min, max, .. }, SettingValue::Number(number)) => {
            [number + 1, number.saturating_sub(1), min, max]
                .into_iter()
                .filter(|number| (min..=max).contains(number))
                .map(|number| (RawInput::Number(shown(number)), SettingValue::Number(number)))
                .collect()
        }
        (SettingKind::Range { min, max, .. }, SettingValue::Range(low, high)) => {
            [(low, high + 1), (low + 1, high), (min, max)]
                .into_iter()
                .filter(|&(low, high)| min <= low && low <= high && high <= max)
                .map(|(low, high)| (RawInput::Range(shown(low), shown(high)), SettingValue::Range(low, high)))
                .collect()
        }
        (SettingKind::Choice { options }, _) => {
            options.iter().map(|&(key, _)| (RawInput::Choice(key), parsed(key))).collect()
        }
        (SettingKind::Rules { ids }, _) => {
            ids.iter().map(|&id| (RawInput::Rules(id.to_owned()), parsed(id))).collect()
        }
        (SettingKind::FreeText { .. }, _) => vec![(RawInput::FreeText("zebra".to_owned()), parsed("zebra"))],
        // A setup's page sends its lists already encoded.
        (SettingKind::Lists, _) => vec![(RawInput::Choice(LISTS), parsed(LISTS))],
        (kind, _) => panic!("{}: no control edits {value:?} as {kind:?}", setting.key),
    }
}

/// Changes a setting through its control, and checks that the link keeps the new value.
fn check_setting(start: &Session, setting: &Setting) {
    let (link, key) = (start.spec_without_cursor(), setting.key);
    let mut page = Page::new(
        SessionHandle::new(start.fork()),
        HistoryEntry::new(start),
        None,
        Environment::default(),
        faultscope_catalogue::narrator_text,
    );
    let initial = page.session().settings().get(key).unwrap();
    if !matches!(setting.kind, SettingKind::FreeText { .. }) {
        let url = page.url();
        page.send(Intent::Setting(key, "much".to_owned()));
        assert!(
            page.controller.state.notice().is_some() && page.url() == url,
            "{link}: {key} accepts any text"
        );
    }
    let mut inputs = nearby_inputs(setting, initial);
    inputs.retain(|(_, value)| *value != initial);
    // The variant may reject a value because of its other settings, but not all values.
    let accepted = inputs.iter().find(|(input, _)| {
        page.send(Intent::Setting(key, input.to_spec_value(setting).unwrap()));
        page.history_len() == 2
    });
    assert!(accepted.is_some() || inputs.is_empty(), "{link}: {key} cannot be changed");
    page.reload();
    let expected = accepted.map_or(initial, |(_, value)| *value);
    assert_eq!(page.session().settings().get(key), Some(expected), "{link}: {key}");
}

/// Returns the default of a numeric setting, or 2 if that is more.
fn raised_default(variant: &dyn Variant, key: &str) -> u64 {
    match Settings::defaults(&variant.settings()).get(key) {
        Some(SettingValue::Number(number)) => number.max(2),
        other => panic!("{key} should be a number, not {other:?}"),
    }
}

#[test]
#[ignore = "slow"]
fn every_setting_is_validated_and_stored_in_the_url() {
    for lab in LABS.iter().filter(|lab| is_swept(lab.id)) {
        let mut checked = Vec::new();
        for variant in lab.variants {
            let link = format!("{}:{};r1;s7", lab.id, variant.info().id);
            let mut starts: BTreeMap<String, Page> = BTreeMap::new();
            for setting in variant.settings() {
                if !checked.contains(&setting) {
                    // A setting that another one limits needs room to grow.
                    let room = setting.limit.map(|key| format!(";{key}={}", raised_default(*variant, key)));
                    // The first lists define the servers, to which any others refer.
                    let servers = (variant.settings().into_iter())
                        .find(|first| first.kind == SettingKind::Lists)
                        .filter(|first| first.kind == setting.kind && first.key != setting.key)
                        .map(|first| format!(";{}={LISTS}", first.key));
                    let link = format!("{link}{}", room.or(servers).unwrap_or_default());
                    let start = starts.entry(link).or_insert_with_key(|link| Page::open(link));
                    check_setting(&start.session(), &setting);
                    checked.push(setting);
                }
            }
        }
    }
}

#[test]
fn every_variant_can_be_chosen() {
    for lab in LABS {
        let mut page = Page::open(&link_at(lab, 20));
        // In reverse order, choosing the initial variant is also a change.
        for id in lab.variants.iter().rev().map(|variant| variant.info().id) {
            page.send(Intent::Variant(id));
            assert_eq!(page.session().variant().info().id, id, "{}", lab.id);
            assert!(page.url().starts_with(&format!("{}:{id};r1;s7", lab.id)), "{}", page.url());
        }
    }
}

#[test]
#[ignore = "slow"]
fn every_variant_can_be_compared() {
    for lab in LABS.iter().filter(|lab| is_swept(lab.id)) {
        let mut page = Page::open(&link_at(lab, 150));
        for id in lab.variants[1..].iter().map(|variant| variant.info().id) {
            page.send(Intent::Compare(Some(ComparisonSpec::Variant(id.to_owned()))));
            page.settle();
            assert!(page.url().ends_with(&format!("&vs={id}")), "{}", page.url());

            let first = page.session();
            let spec = RunSpec { variant: id.to_owned(), ..first.spec_without_cursor() };
            let mut expected = faultscope_catalogue::open_spec(&spec).unwrap();
            expected.play_ahead(first.now_us(), u64::MAX);
            expected.follow(&first, first.divergence_step(&expected), u64::MAX);
            let comparison = page.controller.state.comparison().unwrap();
            assert_eq!(comparison.handle.read().spec_at_cursor(), expected.spec_at_cursor());
            let [name, other] = comparison.summary(&first, Lang::En).names;
            assert_ne!(name, other, "{spec}");
        }
    }
}

#[test]
fn stepping_forward_and_back_restores_the_diagram() {
    for lab in LABS {
        let mut page = Page::open(&link_at(lab, 100));
        let entry = |step: u64| *page.session().run().index().get(step as usize).unwrap();
        // Delivering a message after time has passed changes any diagram.
        let is_visible =
            |&step: &u64| entry(step).kind == StepKind::Deliver && entry(step).at_us > entry(step - 1).at_us;
        let step = (40..100).find(is_visible).unwrap();
        page.send(Intent::SeekStep(step));
        let before = page.diagram();
        page.key("ArrowRight");
        assert!(page.session().step() == step + 1 && page.diagram() != before, "{}", lab.id);
        page.key("ArrowLeft");
        assert!(page.session().step() == step && page.diagram() == before, "{}", lab.id);
    }
}

#[test]
fn runs_to_the_next_message_and_decision() {
    for lab in LABS {
        let run_to = |breakpoint| {
            let mut page = Page::open_in(&link_at(lab, 1), None, reduced_motion());
            page.send(Intent::RunTo(breakpoint));
            page.settle();
            let entry = *page.session().run().index().get(page.session().step() as usize - 1).unwrap();
            (page, entry)
        };
        assert_eq!(run_to(Breakpoint::Message).1.kind, StepKind::Deliver, "{}", lab.id);
        let (page, entry) = run_to(Breakpoint::Decision);
        let marks = marks::marks(&page.session(), &Scale::new(page.session().end_us(), 0.0, 900.0), Lang::En);
        assert!(
            entry.has_decision() && marks.iter().any(|mark| mark.kind == MarkKind::Decision),
            "{}",
            lab.id
        );
    }
}

#[test]
fn runs_to_each_rule_that_fires_and_back() {
    for lab in LABS.iter().filter(|lab| !lab.rules.is_empty()) {
        let mut session = faultscope_catalogue::open(&link_at(lab, 0)).unwrap();
        session.play_ahead(u64::MAX, 4_000);
        let mut first_steps = BTreeMap::new();
        session.run().replay(1, session.len(), |_, step| {
            for rule in step.notes.iter().flat_map(faultscope_sim::Payload::rules) {
                first_steps.entry(*rule).or_insert(step.number);
            }
        });
        assert!(!first_steps.is_empty(), "{}: no rule fired", lab.id);
        let mut page = Page::open_in(&link_at(lab, 0), None, reduced_motion());
        for (rule, step) in first_steps {
            assert!(lab.rules.iter().any(|listed| listed.id == rule), "{}: {rule} is not listed", lab.id);
            page.send(Intent::SeekStep(0));
            page.send(Intent::RunTo(Breakpoint::Rule(rule)));
            page.settle();
            assert_eq!(page.session().step(), step, "{}: {rule}", lab.id);
            page.send(Intent::StepForward);
            page.send(Intent::RewindTo(Breakpoint::Rule(rule)));
            assert_eq!(page.session().step(), step, "{}: back to {rule}", lab.id);
        }
    }
}

#[test]
#[ignore = "slow"]
fn inspector_steps_by_node_and_marks_the_changed_fields() {
    for lab in LABS.iter().filter(|lab| is_swept(lab.id)) {
        let mut page = Page::open(&link_at(lab, 150));
        let nodes: Vec<_> = page.session().world().nodes().map(|node| node.id).collect();
        let mut worlds = vec![page.session().run().state_after(0).world];
        page.session().run().replay_world(150, |world, _| worlds.push(world.clone()));
        let mut changes = 0;
        for node in nodes {
            let is_at_node = |&step: &u64| {
                page.session().run().index().get(step as usize - 1).unwrap().node() == Some(node)
            };
            let steps: Vec<u64> = (1..150).filter(is_at_node).collect();
            page.send(Intent::SeekStep(150));
            page.input(Input::Tap(Selection::Node(node)));
            for &step in steps.iter().rev() {
                page.key(",");
                let session = page.session();
                assert_eq!(session.step(), step, "{}: {node}", lab.id);
                let before = worlds[step as usize - 1].node(node).map(|node| session.variant().state(node));
                for field in session.inspect(node).unwrap().fields {
                    let old = before.as_ref().and_then(|state| state.get(&field.key));
                    let expected = old.filter(|old| **old != field.value);
                    assert_eq!(field.previous.as_ref(), expected, "{};t{step}: {}", lab.id, field.key);
                    changes += usize::from(expected.is_some());
                }
            }
            if let Some(&second) = steps.get(1) {
                page.key(".");
                page.settle();
                assert_eq!(page.session().step(), second, "{}: {node}", lab.id);
            }
        }
        assert!(changes > 0, "{}: no field changed", lab.id);
    }
}

/// Returns a message that a click on its centre selects.
fn clickable_message(session: &Session) -> Option<u64> {
    let scene = scene(session);
    session.world().messages_in_flight().map(|message| message.id).find(|&id| {
        let target = HitTarget::Message(id);
        center_of(&scene, target).is_some_and(|at| target_at(&scene, at, false) == target)
    })
}

#[test]
fn message_in_flight_can_be_clicked_and_dropped() {
    for lab in LABS {
        let mut page = Page::open(&link_at(lab, 20));
        let id = (0..200).find_map(|_| {
            page.key("ArrowRight");
            clickable_message(&page.session())
        });
        let id = id.unwrap_or_else(|| panic!("{}: no message can be clicked within 200 steps", lab.id));
        let is_in_flight = |page: &Page| page.session().world().message_in_flight(id).is_some();
        page.input(Input::Tap(Selection::Message(id)));
        page.key("d");
        assert!(page.url().contains("drop.") && !is_in_flight(&page), "{}", page.url());
        page.key("u");
        assert!(!page.url().contains("drop.") && is_in_flight(&page), "{}", page.url());
    }
}

#[test]
fn legend_knows_every_sent_message_and_highlights_it() {
    for lab in LABS {
        let mut session = faultscope_catalogue::open(&link_at(lab, 60)).unwrap();
        let color =
            |name: &str| lab.message_kind(name).unwrap_or_else(|| panic!("{}: {name}", lab.id)).color_index;
        let colors: BTreeSet<u8> =
            session.statistics().kinds.iter().map(|kind| color(kind.stats.name)).collect();
        assert!(!colors.is_empty(), "{}: the legend is empty", lab.id);
        let id = (0..200).find_map(|_| session.step_forward().then(|| clickable_message(&session))?);
        let id = id.unwrap_or_else(|| panic!("{}: no message is drawn within 200 steps", lab.id));
        let highlight =
            Highlight::MessageKind(color(session.world().message_in_flight(id).unwrap().body.name()));
        let mut scene = scene(&session);
        let plain_marks = scene.marks().count();
        ResolvedHighlight::resolve(highlight, &session).outline(&mut scene, &session);
        assert!(scene.marks().count() > plain_marks, "{}: nothing is outlined", lab.id);
    }
}
