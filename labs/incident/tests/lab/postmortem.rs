//! Tests that the postmortem agrees with the run's trace, and appears only when an incident is over.

use std::collections::BTreeSet;

use faultscope_conformance::testing::{LAPTOP_SCREEN, Page, body_of, observe, render_options, step_notes};
use faultscope_lab::i18n::Lang;
use faultscope_lab::units::format_duration;
use faultscope_lesson::Player;
use faultscope_protocol::incident::{Note, Reply};
use faultscope_scene::out_of_view;
use faultscope_sim::StepKind;
use lab_incident::LAB;

const UNTIL_US: u64 = 5_000_000;

/// Opens the postmortem at the end of a run.
fn open_postmortem(spec: &str, until_us: u64) -> Page {
    let mut page = Page::open(&LAB, spec, until_us, LAPTOP_SCREEN);
    page.tap("Postmortem", 0);
    page
}

/// The expected values come from the times of the actions, of the alert and of the replies to customers.
#[test]
fn postmortem_agrees_with_the_trace() {
    let person = "healer=person;stocks=1;@500000crash.n4";
    let mut distinct = BTreeSet::new();
    for (fields, moves) in [
        (format!("{person};@1500000do.c2.drain.n4"), &["n4 crashes", "On call: drain n4"][..]),
        (
            format!("{person};@1500000do.c2.restart.n4;@2500000do.c2.drain.n4"),
            &["n4 crashes", "On call: restart n4", "On call: drain n4"],
        ),
        (format!("{person};@600000do.c2.drain.n4"), &["n4 crashes", "On call: drain n4"]),
        ("stocks=1;@500000do.n4.hang".into(), &["n4 hangs"]),
        ("@500000crash.n3".into(), &["n3 crashes"]),
        ("@500000crash.n1;@1500000restart.n1".into(), &["Balancer crashes", "Balancer restarts"]),
    ] {
        let spec = format!("incident:whole;r1;s1;{fields}");
        let (mut moves_us, mut alerts_us, mut sold_us, mut failed_us) = (vec![], vec![], vec![], vec![]);
        observe(&LAB, &spec, UNTIL_US, |_, step| match body_of(step, StepKind::Reply) {
            Some(Reply::Bought) => sold_us.push(step.at_us),
            Some(Reply::Failed | Reply::Unanswered) => failed_us.push(step.at_us),
            _ if step.action.is_some() => moves_us.push(step.at_us),
            _ if step_notes(step).any(|note| matches!(note, Note::Alerted { .. })) => {
                alerts_us.push(step.at_us);
            }
            _ => {}
        });
        let recovered_us = failed_us.last().and_then(|last_us| sold_us.iter().find(|at_us| *at_us > last_us));
        let since_fault = |at_us: &u64| format_duration(at_us - moves_us[0]);
        let mut expected = vec![
            ["Time to detect".into(), alerts_us.first().map_or("no alert".into(), since_fault)],
            ["Time to recover".into(), recovered_us.map_or("no outage".into(), since_fault)],
            ["Failed purchases".into(), failed_us.len().to_string()],
        ];
        expected.extend(moves_us.iter().zip(moves).map(|(at_us, text)| [since_fault(at_us), (*text).into()]));
        expected
            .extend(failed_us.first().map(|at_us| [since_fault(at_us), "Purchases start to fail".into()]));
        expected.extend(recovered_us.map(|at_us| [since_fault(at_us), "Purchases succeed again".into()]));
        let texts = open_postmortem(&spec, UNTIL_US).texts();
        for pair in &expected {
            assert!(texts.windows(2).any(|shown| shown == pair), "{spec}: no {pair:?} in {texts:?}");
        }
        assert!(distinct.insert(expected), "{spec}");
    }
}

/// The crash of the spare host n8 is harmless, so it starts no incident.
#[test]
fn next_incident_closes_the_postmortem_and_is_compared_with_it() {
    let spec = "incident:whole;r1;s1;stocks=1;@200000crash.n8;@500000crash.n4;@3500000crash.n3";
    assert!(Page::open(&LAB, spec, 1_000_000, LAPTOP_SCREEN).hotspots().is_empty());
    let mut page = open_postmortem(spec, 3_400_000);
    assert!(page.shows("incident 1") && !page.shows("n8 crashes"), "{:?}", page.texts());
    let failed = page.texts().into_iter().skip_while(|text| text != "Failed purchases").nth(1);
    page.play(3_000_000);
    page.tap("Postmortem", 0);
    assert!(page.shows("incident 2") && page.shows(&format!("was {}", failed.unwrap_or_default())));
    page.tap("Close", 0);
    assert!(page.shows("Replicas ready"));
}

#[test]
fn long_timeline_keeps_its_ends_at_every_size() {
    let restarts = (0..30).map(|index| format!(";@{}do.c4.restart.n4", 1_300_000 + index * 1_000));
    let restarts = restarts.collect::<Vec<_>>().concat();
    let spec = format!(
        "incident:whole;r1;s1;healer=person;stocks=1;clients=3;@500000crash.n4{restarts};@1500000restart.n4"
    );
    let mut page = open_postmortem(&spec, 3_500_000);
    for size in [LAPTOP_SCREEN, (656.0, 330.0), (344.0, 454.0), (344.0, 320.0)] {
        for lang in [Lang::Zh, Lang::En] {
            page.options.width = size.0;
            page.options.height = size.1;
            page.options.lang = lang;
            assert!(page.scene().hidden_texts == 0 && out_of_view(&page.scene()).is_empty(), "{size:?}");
        }
        assert!(!page.shows("…"), "{size:?}: {:?}", page.texts());
        for text in ["n4 crashes", "Purchases succeed again", "events not shown"] {
            assert!(page.shows(text), "{size:?}: {:?}", page.texts());
        }
    }
}

#[test]
fn on_call_fault_is_named_only_after_the_dashboard() {
    for (day, fault) in [
        ("monday", "n7 hangs"),
        ("tuesday", "n4 halts"),
        ("wednesday", "deploy version 2"),
        ("thursday", "n6 blocks Balancer"),
        ("friday", "n4 blocks Monitor"),
    ] {
        let lesson = super::on_call_lesson(day);
        let (mut session, mut player) = Player::new(&LAB, &lesson).expect("the lesson's run should open");
        while player.next(&mut session).expect("the lesson step should play") {}
        let solved = player.solved_session(&session).expect("the solution should play");
        let mut page = Page { options: render_options(&solved, LAPTOP_SCREEN), session: solved };
        page.tap("Postmortem", 0);
        assert!(page.shows(fault), "{day}: {:?}", page.texts());
        page.options.is_dashboard = true;
        assert!(!page.shows(fault) && page.hotspots().is_empty(), "{day}");
    }
}
