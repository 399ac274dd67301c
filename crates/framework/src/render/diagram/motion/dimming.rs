//! Dims and lights marks gradually when the focus changes.
//!
//! The focus selects marks by their node and their parts, so this needs no identities, and includes exact marks.

use faultscope_core::collections::VecMap;
use faultscope_scene::{HitTarget, Layer, Mark, Scene, Shape};

use super::track::FADE;

/// What the marks have in common that are dimmed together: a hit target, groups, a layer, and whether they are text.
type Class = (HitTarget, u32, Layer, bool);

/// How far each class of marks is dimmed in the true frame and in the picture, from 0 to 1.
#[derive(Default)]
pub(super) struct Dimming(VecMap<Class, (f32, f32)>);

fn class_of(mark: &Mark) -> Class {
    (mark.hit_target, mark.groups, mark.layer, matches!(mark.shape, Shape::Text(_)))
}

impl Dimming {
    /// Returns the dimming of `scene`, at rest.
    pub(super) fn of(scene: &Scene) -> Self {
        let (mut levels, mut previous) = (VecMap::new(), None);
        for mark in scene.marks() {
            let class = class_of(mark);
            if previous.replace(class) != Some(class) {
                levels.entry(class).or_insert((mark.style.dimming, mark.style.dimming));
            }
        }
        Self(levels)
    }

    /// Takes over from the previous frame, which was `elapsed` durations of a movement ago.
    pub(super) fn continue_from(&mut self, old: &Self, elapsed: f64) {
        let limit = (elapsed / FADE) as f32;
        for (class, (_, shown)) in &mut self.0 {
            if let Some(&(old_target, old_shown)) = old.0.get(class) {
                *shown = old_target.max(old_shown - limit).min(old_shown + limit);
            }
        }
    }

    pub(super) fn is_changing(&self) -> bool {
        self.0.values().any(|(target, shown)| target != shown)
    }

    /// Gives a mark the dimming with which it is drawn now.
    pub(super) fn apply(&self, mark: &mut Mark) {
        if let Some(&(target, shown)) = self.0.get(&class_of(mark))
            && target == mark.style.dimming
        {
            mark.style.dimming = shown;
        }
    }
}
