//! Dims and lights marks gradually when the focus changes.
//!
//! The focus selects marks by their node and their parts, so this needs no identities, and includes exact marks.

use faultscope_core::collections::VecMap;
use faultscope_scene::{HitTarget, Layer, Mark, Scene, Shape};

use super::track::FADE;

/// What the marks have in common that are dimmed together.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Class {
    hit_target: HitTarget,
    groups: u32,
    layer: Layer,
    is_text: bool,
}

/// How far a class of marks is dimmed, from 0 to 1.
#[derive(Clone, Copy)]
struct Level {
    /// In the true frame.
    target: f32,
    /// In the picture.
    shown: f32,
}

/// The dimming of each class of marks.
#[derive(Default)]
pub(super) struct Dimming(VecMap<Class, Level>);

fn class_of(mark: &Mark) -> Class {
    Class {
        hit_target: mark.hit_target,
        groups: mark.groups,
        layer: mark.layer,
        is_text: matches!(mark.shape, Shape::Text(_)),
    }
}

impl Dimming {
    /// Returns the dimming of `scene`, at rest.
    pub(super) fn of(scene: &Scene) -> Self {
        let mut levels = VecMap::new();
        let mut previous = None;
        for mark in scene.marks() {
            let class = class_of(mark);
            // Consecutive marks often have one class, which then needs no second lookup.
            if previous.replace(class) != Some(class) {
                levels
                    .entry(class)
                    .or_insert(Level { target: mark.style.dimming, shown: mark.style.dimming });
            }
        }
        Self(levels)
    }

    /// Takes over from the previous frame, which was `elapsed` durations of a movement ago.
    pub(super) fn continue_from(&mut self, old: &Self, elapsed: f64) {
        let limit = (elapsed / FADE) as f32;
        for (class, level) in &mut self.0 {
            if let Some(before) = old.0.get(class) {
                level.shown = before.target.max(before.shown - limit).min(before.shown + limit);
            }
        }
    }

    pub(super) fn is_changing(&self) -> bool {
        self.0.values().any(|level| level.target != level.shown)
    }

    /// Gives a mark the dimming with which it is drawn now.
    pub(super) fn apply(&self, mark: &mut Mark) {
        if let Some(&Level { target, shown }) = self.0.get(&class_of(mark))
            && target == mark.style.dimming
        {
            mark.style.dimming = shown;
        }
    }
}
