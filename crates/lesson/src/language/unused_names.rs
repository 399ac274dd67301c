//! Rejects a message type, note or timer that only a lab's other variants have. A claim that it never occurs could not fail.

use faultscope_core::Shape;
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::{LocalizedString, fill};
use faultscope_lab::{Lab, Variant};

use crate::{LessonErrorKind, strings};

/// Returns whether messages of this shape can have the type `name`.
fn has_type(messages: Shape, name: &str) -> bool {
    match messages {
        Shape::OneOf(shapes) => shapes.iter().any(|shape| has_type(*shape, name)),
        Shape::Named(names, _) => names.contains(&name),
        _ => true,
    }
}

fn is_used(lab: &Lab, variant: &dyn Variant, name: &str) -> bool {
    // The variants of a lab may run different protocols.
    let is_foreign_message = !variant.info().traits.is_untested
        && lab.kinds.iter().any(|kind| kind.name == name)
        && variant.bodies().is_some_and(|[messages, ..]| !has_type(*messages, name));
    !is_foreign_message && !variant.unused_names().contains(&name)
}

/// Checks a name that the lab is known to have. The web build lacks the facts, and accepts any.
pub(crate) fn check(session: &Session, name: &str) -> Result<(), LessonErrorKind> {
    let lab = session.lab();
    let variant = session.variant();
    if cfg!(target_family = "wasm") || is_used(lab, variant, name) {
        return Ok(());
    }
    let users = lab.variants.iter().filter(|other| is_used(lab, **other, name));
    let known = users.map(|other| other.info().id).collect::<Vec<_>>().join(", ");
    let describe = |lang| fill!(strings::LESSON_UNUSED_NAME, lang, variant = variant.info().id, name, known);
    Err(LessonErrorKind::InvalidValue(LocalizedString::from_fn(&describe)))
}
