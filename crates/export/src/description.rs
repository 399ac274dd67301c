//! Describes a still in words, for screen readers.

use faultscope_framework::phrases;
use faultscope_framework::render::diagram;
use faultscope_framework::run::session::Session;
use faultscope_lab::appearance::RenderOptions;
use faultscope_lab::i18n::format_list;
use faultscope_scene::{HitTarget, MarkRole, Scene, Shape};

use crate::strings;

/// Describes a still by its text view, followed by the labels of the messages in `scene`.
pub fn describe_still(session: &Session, scene: &Scene, options: RenderOptions) -> String {
    let (lang, mut messages) = (options.lang, Vec::new());
    for mark in scene.marks() {
        if let (HitTarget::Message(_), Shape::Text(text)) = (mark.hit_target, &mark.shape)
            && mark.identity.role != MarkRole::MessageSymbol
        {
            messages.push(text.content.to_string());
        }
    }
    messages.dedup();
    let view = diagram::TextView::new(session, options);
    let mut lines = Vec::from_iter(view.nodes.values().cloned().chain(view.shared));
    if !messages.is_empty() {
        lines.push(strings::STILL_MESSAGES.fill(lang, &[("messages", &format_list(&messages, lang))]));
    }
    lines.join(phrases::CLAUSE_SEPARATOR.get(lang))
}
