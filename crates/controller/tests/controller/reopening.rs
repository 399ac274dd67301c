//! A run that is repeated with another variant, setting or seed keeps the actions that still apply.

use faultscope_lab::open_error::OpenError;
use faultscope_lesson::narrator::reopen::{open_lenient, with_seed, with_setting, with_variant};
use faultscope_sim::RunSpec;

use crate::prelude::*;

fn sessions() -> impl Iterator<Item = Session> {
    LABS.iter().map(|lab| {
        let spec = format!("{}:{}", lab.id, lab.variants[0].info().id);
        let mut session = faultscope_catalogue::open(&spec).unwrap();
        session.seek_time(300_000);
        session.apply_action(Action::Crash { node: NodeId::server(1), keep: 0 }).unwrap();
        session
    })
}

#[test]
fn changing_variant_keeps_applicable_actions() {
    for session in sessions() {
        for variant in session.lab().variants {
            let reopened = with_variant(&session, variant.info().id, None).unwrap();
            assert_eq!(reopened.session.variant().info().id, variant.info().id);
            assert_eq!(reopened.session.seed(), session.seed());
            let actions = reopened.session.run().actions().len();
            assert_eq!(actions + reopened.omitted.len(), 1, "{:?}", reopened.omitted);
        }
    }
}

#[test]
fn opening_settings_do_not_spoil_a_variant() {
    let session = faultscope_catalogue::open(faultscope_catalogue::lab("quorum").unwrap().opening).unwrap();
    let settings =
        |id: &str| with_variant(&session, id, None).unwrap().session.spec_without_cursor().settings;
    assert_eq!(settings("abd"), session.spec_without_cursor().settings);
    assert!(settings("weak").is_empty());
}

#[test]
fn opening_settings_do_not_hide_a_flaw() {
    let session = faultscope_catalogue::open(faultscope_catalogue::lab("ring").unwrap().opening).unwrap();
    for (variant, flaw) in [("next-points", "distinct-replicas"), ("unmixed", "within-bound")] {
        let mut flawed = with_variant(&session, variant, None).unwrap().session;
        flawed.seek_time(100_000);
        assert!(flawed.state().properties.iter().any(|it| it.id == flaw && it.is_violated()), "{variant}");
    }
}

#[test]
fn opening_exceptions_name_variants_and_settings_of_the_opening() {
    for lab in faultscope_catalogue::all_labs() {
        let settings = lab.opening.parse::<RunSpec>().unwrap().settings;
        for (variant, keys) in lab.opening_exceptions {
            assert!(lab.variant(variant).is_some(), "{variant}");
            assert!(keys.iter().all(|key| settings.iter().any(|(known, _)| known == key)), "{variant}");
        }
    }
}

#[test]
fn setting_is_applied_or_rejected() {
    for session in sessions() {
        let reopened = with_setting(&session, "loss_ppm", "1000").unwrap();
        assert_eq!(reopened.session.settings().read(faultscope_lab::schema::engine::LOSS_PPM), 1_000);
        assert_eq!(reopened.session.run().actions(), session.run().actions());
        assert!(matches!(with_setting(&session, "loss_ppm", "lots"), Err(OpenError::BadSetting(..))));
        assert!(matches!(with_setting(&session, "no_such", "1"), Err(OpenError::UnknownSetting(..))));
    }
}

#[test]
fn actions_on_missing_nodes_are_omitted_and_reported() {
    for session in sessions() {
        let last = session.world().servers().len() as u16;
        let mut spec = session.spec_without_cursor();
        spec.actions[0].action = Action::Pause(NodeId::server(last + 7));
        let reopened = open_lenient(session.lab(), spec, None).unwrap();
        assert!(reopened.omitted.iter().all(|part| part.ends_with(&format!("pause.n{}", last + 7))));
        assert_eq!(reopened.omitted.len(), 1);
    }
}

#[test]
fn changing_seed_keeps_actions() {
    for session in sessions() {
        let other = with_seed(&session, 77).unwrap().session;
        assert_eq!((other.seed(), other.run().actions().len()), (77, 1));
    }
}
