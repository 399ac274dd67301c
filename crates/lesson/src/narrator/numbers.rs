//! Finds the numbers in a large sentence that its reader cannot check.

use faultscope_framework::render::diagram;
use faultscope_framework::run::move_log::MoveKind;
use faultscope_framework::run::session::Session;
use faultscope_lab::appearance::RenderOptions;
use faultscope_lab::i18n::Lang;
use faultscope_scene::Shape;

use super::{Remark, RemarkKind, general, quoted_setting};
use crate::language::sentence::Role;

/// The size of the picture in *Play* on a phone, in pixels.
const PHONE_SIZE: (f64, f64) = (390.0, 400.0);
/// The greatest number of things that a reader is expected to count in the picture.
const MAX_COUNTED: u8 = 12;

/// Returns the numbers in `answer` that are no small counts, cannot be tapped, are shown neither in a phone's picture nor
/// on a control, and are no part of the move `made`.
pub(super) fn unverifiable(
    answer: &Remark,
    remarks: &[Remark],
    made: Option<&MoveKind>,
    session: &Session,
    lang: Lang,
) -> Vec<String> {
    let plain = answer.text.0.iter().filter(|(role, _)| *role == Role::Plain);
    let mut quoted = Vec::from_iter(plain.flat_map(|(_, text)| numbers(text)));
    quoted.retain(|(number, has_unit)| *has_unit || !matches!(number.parse::<u8>(), Ok(0..=MAX_COUNTED)));
    if quoted.is_empty() {
        return Vec::new();
    }
    let ((width, height), now_us) = (PHONE_SIZE, session.now_us());
    let scene =
        diagram::render(session, &RenderOptions { width, height, lang, now_us, ..RenderOptions::default() });
    let mut shown = Vec::from_iter(scene.marks().filter_map(|mark| match &mark.shape {
        Shape::Text(text) => Some(text.content.to_string()),
        _ => None,
    }));
    shown.extend(
        remarks.iter().filter(|it| it.kind == RemarkKind::Move && it.line.is_none()).map(Remark::text),
    );
    if let Some(MoveKind::Actions(actions, _)) = made {
        shown.extend(actions.iter().map(|it| session.describe_move_in(session.world(), &it.action, lang)));
    }
    for setting in session.schema() {
        let is_changed = matches!(made, Some(MoveKind::Change(key, _)) if *key == setting.key);
        if is_changed || quoted_setting::has_control(setting.key, session) {
            shown.extend(
                session.settings().get(setting.key).and_then(|it| general::describe_value(setting, it, lang)),
            );
        }
    }
    let shown = numbers(&shown.join(" "));
    quoted.into_iter().map(|it| it.0).filter(|number| shown.iter().all(|it| it.0 != *number)).collect()
}

/// Returns each number without its thousands separators, and whether a sentence has joined a unit to it.
fn numbers(text: &str) -> Vec<(String, bool)> {
    let parts = text.split_inclusive(|ch: char| !ch.is_ascii_digit() && ch != '.' && ch != ',');
    let number = |part: &str| part.trim_matches(|ch: char| !ch.is_ascii_digit()).replace(',', "");
    parts.map(|part| (number(part), part.ends_with(['\u{a0}', '%']))).filter(|it| !it.0.is_empty()).collect()
}
