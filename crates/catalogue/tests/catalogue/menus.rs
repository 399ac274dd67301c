//! Tests of the variants and settings that menus omit.

use faultscope_catalogue::all_labs;
use faultscope_conformance::open_at_start;
use faultscope_framework::run::session::Session;

use crate::lab_of;

fn open(spec: &str) -> Session {
    open_at_start(lab_of(spec), spec).expect(spec)
}

#[test]
fn listed_variants_and_settings_exist() {
    for lab in all_labs() {
        let omitted = lab.variants.len() - lab.menu_variants(None).count();
        assert_eq!(omitted, lab.hidden_variants.len(), "{}: {:?}", lab.id, lab.hidden_variants);
        let settings = Vec::from_iter(lab.variants.iter().flat_map(|variant| variant.settings()));
        for key in lab.hidden_settings.iter().chain(lab.main_settings) {
            assert!(settings.iter().any(|setting| setting.key == *key), "{}: {key}", lab.id);
        }
    }
}

#[test]
fn a_hidden_variant_is_offered_only_in_its_own_run() {
    let offers = |spec: &str, id: &str| open(spec).menu_variants().any(|variant| variant.info().id == id);
    assert!(offers("ring:ring", "mod-n") && !offers("ring:ring", "unmixed"));
    assert!(offers("ring:unmixed", "unmixed") && !offers("ring:unmixed", "by-position"));
}

#[test]
fn a_hidden_setting_is_offered_only_in_a_run_that_changes_it() {
    let offers = |spec: &str, key: &str| open(spec).menu_settings().any(|setting| setting.key == key);
    assert!(offers("raft:check-quorum", "servers") && !offers("raft:check-quorum", "newer_term"));
    assert!(offers("raft:check-quorum;newer_term=restarts", "newer_term"));
}
