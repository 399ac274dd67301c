//! Tests the labs' ids, and the limits of their settings.

use faultscope_catalogue::LABS;
use faultscope_conformance::prelude::*;
use faultscope_lab::schema::Setting;

#[test]
fn lab_ids_are_unique() {
    let ids = BTreeSet::from_iter(faultscope_catalogue::all_labs().map(|lab| lab.id));
    assert_eq!(ids.len(), faultscope_catalogue::all_labs().count());
}

/// A value above its limit, such as a quorum larger than the cluster, is rejected with both names. A default
/// is clamped instead.
#[test]
fn setting_above_its_limit_is_rejected() {
    let mut count = 0;
    let number = |setting: &Setting| match setting.kind {
        SettingKind::Number { min, max, .. } => (min, max),
        _ => panic!("{} is not a numeric setting", setting.key),
    };
    for (lab, variant) in LABS.iter().flat_map(|lab| variants(lab).map(move |variant| (lab, variant))) {
        let (schema, context) = (variant.settings(), format!("{}:{}", lab.id, variant.info().id));
        for setting in &schema {
            let Some(limit) = schema.iter().find(|other| setting.limit == Some(other.key)) else { continue };
            let ((_, max), (min_limit, _)) = (number(setting), number(limit));
            let limited = format!("{}={min_limit}", limit.key);
            let error =
                faultscope_catalogue::open(&format!("{context};{}={max};{limited}", setting.key)).err();
            let message =
                error.unwrap_or_else(|| panic!("{context}: {}={max}", setting.key)).message(Lang::En);
            assert!(message.contains(setting.key) && message.contains(&limited), "{context}: {message}");
            let session = faultscope_catalogue::open(&format!("{context};{limited}"))
                .expect("the run spec should open");
            let value = session.settings().get(setting.key);
            assert!(
                matches!(value, Some(SettingValue::Number(value)) if value <= min_limit),
                "{context}: {}",
                setting.key
            );
            count += 1;
        }
    }
    assert!(count > 10, "{count}");
}
