//! Applies playback's [`Emphasis`] to the picture: it dims some messages, hides others, and puts a *spotlight* on the node
//! of a deciding event by dimming all other nodes.
//!
//! Messages are dimmed at once and recover gradually. The spotlight fades both in and out.

use faultscope_core::NodeId;
use faultscope_scene::{HitTarget, Mark};

use super::track::FADE;
use crate::render::diagram::marks::owner_of;
use crate::run::pacing::Emphasis;

/// The opacity of a token during a deciding event. It may have stopped on the lit node's texts, which must show through.
const STOPPED_TOKEN_OPACITY: f32 = 0.3;

/// The emphasis that is wanted, and how far the picture has followed it. Dimming is from 0 to 1.
#[derive(Default)]
pub(super) struct ShownEmphasis {
    pub(super) wanted: Emphasis,
    /// The dimming of messages, by id.
    messages: Vec<(u64, f32)>,
    /// The node that is lit or was last, with the dimming of all others.
    spotlight: Option<(NodeId, f32)>,
}

impl ShownEmphasis {
    /// Lets `elapsed` durations of a movement pass.
    pub(super) fn age(&mut self, elapsed: f64) {
        let change = (elapsed / FADE) as f32;
        self.messages.retain_mut(|(_, dimming)| {
            *dimming -= change;
            *dimming > 0.0
        });
        for &(id, wanted) in &self.wanted.dimmed_messages {
            match self.messages.iter_mut().find(|(other, _)| *other == id) {
                Some((_, dimming)) => *dimming = dimming.max(wanted),
                None => self.messages.push((id, wanted)),
            }
        }
        self.spotlight = match (self.wanted.lit_node, self.spotlight) {
            (Some(node), shown) => {
                Some((node, (shown.map_or(0.0, |(_, dimming)| dimming) + change).min(1.0)))
            }
            (None, Some((node, dimming))) if dimming > change => Some((node, dimming - change)),
            (None, _) => None,
        };
    }

    /// Returns whether the picture differs from the true frame.
    pub(super) fn is_active(&self) -> bool {
        !self.messages.is_empty() || self.spotlight.is_some() || !self.wanted.withheld_messages.is_empty()
    }

    pub(super) fn withholds(&self, mark: &Mark) -> bool {
        matches!(mark.hit_target, HitTarget::Message(id) if self.wanted.withheld_messages.contains(&id))
    }

    pub(super) fn apply(&self, mark: &mut Mark) {
        let dimming = match (mark.hit_target, self.spotlight) {
            (HitTarget::Message(id), _) => {
                self.messages.iter().find(|(other, _)| *other == id).map_or(0.0, |&(_, dimming)| dimming)
            }
            (_, Some((lit, dimming))) if owner_of(mark).is_some_and(|owner| owner != lit) => dimming,
            _ => 0.0,
        };
        mark.style.dimming = mark.style.dimming.max(dimming);
        if let (HitTarget::Message(_), Some((_, spotlight))) = (mark.hit_target, self.spotlight) {
            mark.style.opacity *= 1.0 - (1.0 - STOPPED_TOKEN_OPACITY) * dimming.min(spotlight);
        }
    }
}
