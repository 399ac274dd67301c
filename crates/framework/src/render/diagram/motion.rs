//! Interpolates between the true frames of a diagram, so that the changes made by a step move instead of jumping.
//!
//! [`Motion`] is given every frame in turn. Only identity connects one frame with the next:
//!
//! - An *object* is a node, a widget, or the marks that share a name. If the next frame has it in another place, it
//!   moves there as one piece, and shows that frame's marks on the way.
//! - Any other mark never moves. It stays if it is unchanged, and otherwise fades out while its successor fades in.
//!   A text replaces another at once.
//! - Whatever changes without a step follows virtual time, and is drawn as it is, unless it is a message's token that
//!   jumps. A token that arrives shrinks into its recipient, unless its datum goes on to its place.
//! - The caption of a message keeps its place for as long as it can.
//! - A message with a name is a card that waits on a board. It comes out of its sender, and leaves into its recipient.
//!
//! Causes come before effects. While a datum or vote travels to its place, the changes that came with it wait. So do
//! the messages that a vote has caused, but only while the cursor stands still, so that no part of a flight is hidden.
//!
//! Playback may also [dim](Motion::emphasize) messages that stop, and the nodes around a deciding event.
//!
//! The caller passes the elapsed real time, or none to get the true frame. The controller passes none after a pause
//! or a seek, and under reduced motion. Hit testing always uses the true frame.

mod captions;
mod departures;
mod dimming;
mod emphasis;
mod entrances;
mod object;
mod overprinting;
mod pairing;
mod sweep;
#[cfg(test)]
mod tests;
mod tokens;
mod track;

use std::borrow::Cow;

use faultscope_scene::{HitTarget, Identity, Layer, Mark, MarkRole, Rect, Scene, digest};

use self::captions::CaptionTrack;
use self::departures::Departures;
use self::dimming::Dimming;
use self::emphasis::ShownEmphasis;
use self::entrances::{Journey, MessagePart};
use self::object::{Object, TrackedFrame};
use self::overprinting::Precedence;
use self::pairing::Pairing;
use self::sweep::Sweep;
use self::tokens::{Absorption, TokenTrack};
use self::track::{Change, Track};
use crate::run::pacing::Emphasis;
use crate::run::session::CursorPosition;

/// The duration of a movement, in microseconds of real time.
pub const MOVEMENT_US: u64 = 450_000;
/// The longest real time from a step until the picture is at rest, in microseconds: a journey, and then its effects.
pub const SETTLING_US: u64 = 2 * MOVEMENT_US;
/// The real time by which each step hastens earlier movements, so that the picture keeps up with fast playback.
const HASTE_PER_STEP_US: u64 = 6_000;
/// The number of marks, apart from exact ones, above which a scene is not interpolated.
const MAX_TRACKS: usize = 900;

/// The movements under way in one diagram.
#[derive(Default)]
pub struct Motion {
    /// The latest frame. Its tracks include the marks that are leaving.
    frame: TrackedFrame,
    messages: Vec<MessagePart>,
    tokens: Vec<TokenTrack>,
    captions: Vec<CaptionTrack>,
    absorptions: Vec<Absorption>,
    dimming: Dimming,
    emphasis: ShownEmphasis,
    journeys: Vec<Journey>,
    /// The messages that wait for a vote to reach its seat, with the time until it does in durations of a movement.
    withheld_messages: Vec<(HitTarget, f64)>,
    /// The cursor and the viewport of the latest frame, unless it was too large.
    latest: Option<(CursorPosition, Rect)>,
}

impl Motion {
    /// Sets what the following pictures dim and withhold.
    pub fn emphasize(&mut self, emphasis: Emphasis) -> &mut Self {
        self.emphasis.wanted = emphasis;
        self
    }

    /// Takes the true frame at `position`, and returns the picture to paint.
    ///
    /// `elapsed_us` is the real time since the previous frame. If it is `None`, as after a pause or a seek and under
    /// reduced motion, all movements end and the picture is `scene` itself. So it is if the cursor has moved
    /// backwards, the size has changed or the scene is very large.
    pub fn advance<'a>(
        &mut self,
        scene: &'a Scene,
        position: CursorPosition,
        elapsed_us: Option<u64>,
    ) -> Cow<'a, Scene> {
        if scene.marks().filter(|mark| !is_exact(mark)).count() > MAX_TRACKS {
            *self = Self::default();
            return Cow::Borrowed(scene);
        }
        let previous = self.latest.replace((position, scene.viewport())).filter(|(before, viewport)| {
            *viewport == scene.viewport() && before.step <= position.step && before.now_us <= position.now_us
        });
        let mut old = std::mem::replace(&mut self.frame, TrackedFrame::of(scene, &is_exact));
        let old_messages = std::mem::replace(&mut self.messages, MessagePart::all_of(scene));
        let old_tokens = std::mem::replace(&mut self.tokens, TokenTrack::all_of(scene));
        let old_captions = std::mem::replace(&mut self.captions, CaptionTrack::all_of(scene));
        let old_dimming = std::mem::replace(&mut self.dimming, Dimming::of(scene));
        let (Some((before, _)), Some(elapsed_us)) = (previous, elapsed_us) else {
            self.journeys.clear();
            self.absorptions.clear();
            self.withheld_messages.clear();
            self.emphasis = ShownEmphasis::default();
            return Cow::Borrowed(scene);
        };
        let steps = position.step - before.step;
        let aged_us = elapsed_us.saturating_add(steps.saturating_mul(HASTE_PER_STEP_US));
        let elapsed = aged_us as f64 / MOVEMENT_US as f64;
        old.age(elapsed);
        self.dimming.continue_from(&old_dimming, elapsed);
        self.emphasis.age(elapsed);
        for token in &mut self.tokens {
            token.continue_from(&old_tokens, position.now_us - before.now_us, elapsed);
        }
        for caption in &mut self.captions {
            caption.continue_from(&old_captions, scene, position == before, elapsed);
        }
        self.journeys.retain_mut(|journey| {
            journey.remaining -= elapsed;
            journey.remaining > 0.0
        });
        if position == before {
            self.withheld_messages.retain_mut(|(_, remaining)| {
                *remaining -= elapsed;
                *remaining > 0.0
            });
        } else {
            self.withheld_messages.clear();
        }
        let arrived = self.arrivals(&old_messages, scene);
        let change = match steps {
            0 if position.now_us == before.now_us => Change::Redraw,
            0 => Change::Time,
            _ => Change::Step,
        };
        let earlier_journeys = self.journeys.len();
        self.continue_from(old, &arrived, change);
        if change == Change::Step {
            self.absorb(&old_tokens, &arrived, earlier_journeys);
        }
        self.absorptions.retain_mut(|absorption| absorption.age(elapsed));
        self.withhold_messages_after_votes(&old_messages);
        if self.is_moving() { Cow::Owned(self.compose(scene)) } else { Cow::Borrowed(scene) }
    }

    /// Returns whether the latest picture differs from its true frame.
    pub fn is_moving(&self) -> bool {
        !self.withheld_messages.is_empty()
            || self.frame.objects.iter().any(Object::is_displaced)
            || self.frame.tracks.iter().any(Track::is_fading)
            || self.tokens.iter().any(TokenTrack::is_moving)
            || self.captions.iter().any(CaptionTrack::is_displaced)
            || !self.absorptions.is_empty()
            || self.dimming.is_changing()
            || self.emphasis.is_active()
    }

    /// Returns those of `old_messages` that are no longer in flight, and were not dropped.
    fn arrivals(&self, old_messages: &[MessagePart], scene: &Scene) -> Vec<MessagePart> {
        let is_in_flight =
            |part: &MessagePart| self.messages.iter().any(|other| other.message == part.message);
        let is_dropped = |part: &MessagePart| {
            let marker = dropped_marker(part.message);
            scene.marks().any(|mark| mark.identity == marker)
        };
        old_messages.iter().filter(|part| !is_in_flight(part) && !is_dropped(part)).copied().collect()
    }

    /// Hides each new message until the latest vote for its sender has reached its seat.
    fn withhold_messages_after_votes(&mut self, old_messages: &[MessagePart]) {
        for part in &self.messages {
            if old_messages.iter().any(|other| other.message == part.message) {
                continue;
            }
            let vote = self.journeys.iter().rfind(|journey| journey.is_vote && journey.owner == part.sender);
            if let Some(vote) = vote {
                self.withheld_messages.push((part.message, vote.remaining));
            }
        }
    }

    /// Starts to absorb the tokens that have `arrived`, except where a journey after the first `earlier_journeys`
    /// continues them.
    fn absorb(&mut self, old_tokens: &[TokenTrack], arrived: &[MessagePart], earlier_journeys: usize) {
        for token in old_tokens {
            let Some(part) = arrived.iter().find(|part| part.message == token.message()) else { continue };
            let continues = |journey: &Journey| [part.recipient, HitTarget::None].contains(&journey.owner);
            if !self.journeys[earlier_journeys..].iter().any(continues)
                && let Some(absorption) = token.absorb()
            {
                self.absorptions.push(absorption);
            }
        }
    }

    /// Connects the latest frame with the previous one.
    fn continue_from(&mut self, old: TrackedFrame, arrived: &[MessagePart], change: Change) {
        let new = &mut self.frame;
        let mut pairing = Pairing::by_identity(&old, new, change);
        let earlier_journeys = self.journeys.len();
        if change == Change::Step {
            self.journeys.extend(entrances::start_journeys(new, &old, &mut pairing, arrived));
            entrances::start_crossings(new, &old, &mut pairing);
        }
        let arriving = new.objects.iter().filter(|object| object.is_arriving());
        let destinations: Vec<Rect> = arriving.map(|object| object.body.bounds()).collect();
        pairing.add_indistinguishable(&old, new);
        let sweeps = Sweep::all_of(new, &pairing);
        // A node's changes wait for all that is on its way to it. Shared marks wait for what set out in the same frame.
        let wait_of = |mark: &Mark| {
            let target = mark.hit_target;
            let is_shared = !matches!(target, HitTarget::Node(_));
            let mut wait = sweeps.iter().map(|sweep| sweep.time_to_reach(mark)).fold(0.0, f64::max);
            if change == Change::Step {
                for (index, journey) in self.journeys.iter().enumerate() {
                    if journey.owner == target || (is_shared && index >= earlier_journeys) {
                        wait = wait.max(journey.remaining);
                    }
                }
            }
            wait
        };
        if change == Change::Time {
            for (track, is_explained) in new.tracks.iter_mut().zip(&pairing.is_explained) {
                track.follows_time = !*is_explained;
            }
        } else {
            entrances::start_in_place(new, &old, &mut pairing, &wait_of);
        }
        let departures = Departures {
            old_objects: &old.objects,
            new,
            pairing: &pairing,
            arrived,
            destinations: &destinations,
            wait_of: &wait_of,
        };
        let leaving = departures.start(old.tracks, change);
        for track in leaving.into_iter().take(MAX_TRACKS) {
            let is_below = |other: &Track| {
                other.order < track.order || (other.order == track.order && other.is_leaving())
            };
            new.tracks.insert(new.tracks.partition_point(is_below), track);
        }
    }

    /// Returns the picture: the exact marks of `scene`, and the others as they are now.
    fn compose(&self, scene: &Scene) -> Scene {
        let TrackedFrame { tracks, objects } = &self.frame;
        let moving_nodes: Vec<&Object> =
            objects.iter().filter(|object| object.is_node() && object.is_displaced()).collect();
        let mut marks = Vec::with_capacity(scene.len());
        let mut raised = Vec::new();
        let mut tracks = tracks.iter().peekable();
        // The last round has no mark of the scene, and adds the leaving marks that are painted above all others.
        for (order, mark) in scene.marks().map(Some).chain([None]).enumerate() {
            while let Some(track) = tracks.next_if(|track| track.order <= order) {
                let Some(mut mark) = track.shown() else { continue };
                self.dimming.apply(&mut mark);
                match track.object.map(|object| &objects[object]).filter(|object| object.is_displaced()) {
                    Some(object) => {
                        object.displace(&mut mark, track.is_body);
                        if object.is_raised() {
                            raised.push((Mark { layer: Layer::Labels, ..mark }, Precedence::Moving));
                        } else {
                            marks.push((mark, Precedence::Moving));
                        }
                    }
                    None if track.is_leaving() => marks.push((mark, Precedence::Leaving)),
                    None => marks.push((mark, Precedence::InPlace)),
                }
            }
            let Some(mark) = mark.filter(|mark| is_exact(mark)) else { continue };
            if self.emphasis.withholds(mark)
                || self.withheld_messages.iter().any(|(message, _)| *message == mark.hit_target)
            {
                continue;
            }
            let mut shown = mark.clone();
            // A timer arc stays with its node.
            if let Some(node) = moving_nodes.iter().find(|node| node.carries(mark)) {
                node.displace(&mut shown, false);
            }
            for token in &self.tokens {
                token.displace(&mut shown, order);
            }
            for caption in &self.captions {
                caption.displace(&mut shown);
            }
            self.dimming.apply(&mut shown);
            let precedence = if shown.shape == mark.shape { Precedence::InPlace } else { Precedence::Moving };
            marks.push((shown, precedence));
        }
        marks.append(&mut raised);
        for (mark, _) in &mut marks {
            self.emphasis.apply(mark);
        }
        marks.extend(self.absorptions.iter().map(|absorption| (absorption.shown(), Precedence::Leaving)));
        let mut picture = Scene::new(scene.width, scene.height, scene.label.clone());
        overprinting::paint_legibly(marks, &mut picture);
        picture
    }
}

/// Returns whether a mark is drawn as it is in the true frame, without a track.
fn is_exact(mark: &Mark) -> bool {
    match mark.identity.role {
        MarkRole::Exact => true,
        MarkRole::Message(..) => mark.identity.name == 0,
        _ => matches!(mark.hit_target, HitTarget::Message(_)),
    }
}

/// Returns the identity of a mark which says that a message was dropped and not delivered.
pub(super) fn dropped_marker(message: HitTarget) -> Identity {
    Identity { datum: digest(message), ..Identity::EXACT }
}
