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
    let plain = answer.text.spans.iter().filter(|(role, _)| *role == Role::Plain);
    let mut quoted: Vec<Number> = plain.flat_map(|(_, text)| numbers(text)).collect();
    quoted.retain(|number| !number.is_small_count());
    if quoted.is_empty() {
        return Vec::new();
    }
    let shown = numbers(&shown_texts(remarks, made, session, lang).join(" "));
    quoted.retain(|number| shown.iter().all(|it| it.digits != number.digits));
    quoted.into_iter().map(|it| it.digits).collect()
}

/// Returns the texts in which a reader can find a number: those of a phone's picture, of the move and of the controls.
fn shown_texts(remarks: &[Remark], made: Option<&MoveKind>, session: &Session, lang: Lang) -> Vec<String> {
    let (width, height) = PHONE_SIZE;
    let options = RenderOptions { width, height, lang, now_us: session.now_us(), ..RenderOptions::default() };
    let scene = diagram::render(session, &options);
    let mut shown = Vec::new();
    for mark in scene.marks() {
        if let Shape::Text(text) = &mark.shape {
            shown.push(text.content.to_string());
        }
    }
    let general_moves = remarks.iter().filter(|it| it.kind == RemarkKind::Move && it.line.is_none());
    shown.extend(general_moves.map(Remark::text));
    if let Some(MoveKind::Actions(actions, _)) = made {
        shown.extend(actions.iter().map(|it| session.describe_move_in(session.world(), &it.action, lang)));
    }
    for setting in session.schema() {
        let is_changed = matches!(made, Some(MoveKind::Change(key, _)) if *key == setting.key);
        if (is_changed || quoted_setting::has_control(setting.key, session))
            && let Some(value) = session.settings().get(setting.key)
            && let Some(text) = general::describe_value(setting, value, lang)
        {
            shown.push(text);
        }
    }
    shown
}

/// A number in a text.
struct Number {
    /// The number without its thousands separators.
    digits: String,
    /// Whether a sentence has joined a unit to it.
    has_unit: bool,
}

impl Number {
    /// Returns whether a reader can check it by counting things in the picture.
    fn is_small_count(&self) -> bool {
        !self.has_unit && matches!(self.digits.parse::<u8>(), Ok(0..=MAX_COUNTED))
    }
}

fn numbers(text: &str) -> Vec<Number> {
    let mut numbers = Vec::new();
    for part in text.split_inclusive(|ch: char| !ch.is_ascii_digit() && ch != '.' && ch != ',') {
        let digits = part.trim_matches(|ch: char| !ch.is_ascii_digit()).replace(',', "");
        if !digits.is_empty() {
            numbers.push(Number { digits, has_unit: part.ends_with(['\u{a0}', '%']) });
        }
    }
    numbers
}
