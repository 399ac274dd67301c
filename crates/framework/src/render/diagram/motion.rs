//! Animates a diagram, so that the changes made by a step move instead of jumping.
//!
//! The renderer draws *true frames*, each exact for one instant of the run. If a step adds an entry to a log, one true
//! frame lacks the entry and the next has it. [`Motion`] is given every true frame in turn, and returns the *picture* to
//! paint instead, in which the entry takes a moment to slide in. For each frame, it
//!
//! 1. wraps each mark in a [`track`], which records its fading, and groups the tracks into [objects](object);
//! 2. finds what the frame has in common with the previous one ([`pairing`]);
//! 3. starts the [`entrances`] of what is new, and the [`departures`] of what has gone;
//! 4. composes the picture from the marks as they are now.
//!
//! *Exact* marks, such as messages in flight, have no tracks. Times are in durations of a movement, so 1 means
//! [`MOVEMENT_US`] of real time. Only the [`Identity`] of its marks connects one frame with the next:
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
//! Causes come before effects. While a datum or vote travels to its place, on a *journey*, the changes that came with it
//! wait. So do the messages that a vote has caused, but only while the cursor stands still, so that no part of a flight
//! is hidden.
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

/// What [`Motion`] knew about the frame before the latest.
struct PreviousFrame {
    frame: TrackedFrame,
    messages: Vec<MessagePart>,
    tokens: Vec<TokenTrack>,
    captions: Vec<CaptionTrack>,
    dimming: Dimming,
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
        let before = self.replace_position(position, scene.viewport());
        let old = self.replace_frame(scene);
        let (Some(before), Some(elapsed_us)) = (before, elapsed_us) else {
            self.journeys.clear();
            self.absorptions.clear();
            self.withheld_messages.clear();
            self.emphasis = ShownEmphasis::default();
            return Cow::Borrowed(scene);
        };
        self.animate(old, scene, before, position, elapsed_us);
        if self.is_moving() { Cow::Owned(self.compose(scene)) } else { Cow::Borrowed(scene) }
    }

    /// Records the cursor and the viewport of a new frame. Returns the previous cursor, if the new frame can be animated
    /// from there: the size is the same, and the cursor has not moved backwards.
    fn replace_position(&mut self, position: CursorPosition, viewport: Rect) -> Option<CursorPosition> {
        let (before, old_viewport) = self.latest.replace((position, viewport))?;
        let is_forwards = before.step <= position.step && before.now_us <= position.now_us;
        (old_viewport == viewport && is_forwards).then_some(before)
    }

    /// Makes `scene` the latest frame, with everything at rest, and returns the previous one.
    fn replace_frame(&mut self, scene: &Scene) -> PreviousFrame {
        PreviousFrame {
            frame: std::mem::replace(&mut self.frame, TrackedFrame::of(scene, &is_exact)),
            messages: std::mem::replace(&mut self.messages, MessagePart::all_of(scene)),
            tokens: std::mem::replace(&mut self.tokens, TokenTrack::all_of(scene)),
            captions: std::mem::replace(&mut self.captions, CaptionTrack::all_of(scene)),
            dimming: std::mem::replace(&mut self.dimming, Dimming::of(scene)),
        }
    }

    /// Continues the movements of the `old` frame in the latest one, and starts those that its changes need. The cursor
    /// has moved from `before` to `position` in `elapsed_us` of real time.
    fn animate(
        &mut self,
        mut old: PreviousFrame,
        scene: &Scene,
        before: CursorPosition,
        position: CursorPosition,
        elapsed_us: u64,
    ) {
        let steps = position.step - before.step;
        let virtual_us = position.now_us - before.now_us;
        let is_cursor_still = position == before;
        let hastened_us = elapsed_us.saturating_add(steps.saturating_mul(HASTE_PER_STEP_US));
        let elapsed = hastened_us as f64 / MOVEMENT_US as f64;

        old.frame.age(elapsed);
        self.dimming.continue_from(&old.dimming, elapsed);
        self.emphasis.age(elapsed);
        for token in &mut self.tokens {
            token.continue_from(&old.tokens, virtual_us, elapsed);
        }
        for caption in &mut self.captions {
            caption.continue_from(&old.captions, scene, is_cursor_still, elapsed);
        }
        self.age_journeys(elapsed, is_cursor_still);

        let arrived = self.arrivals(&old.messages, scene);
        let change = match steps {
            0 if virtual_us == 0 => Change::Redraw,
            0 => Change::Time,
            _ => Change::Step,
        };
        let earlier_journeys = self.journeys.len();
        self.continue_from(old.frame, &arrived, change);
        if change == Change::Step {
            self.absorb(&old.tokens, &arrived, earlier_journeys);
        }
        self.absorptions.retain_mut(|absorption| absorption.age(elapsed));
        self.withhold_messages_after_votes(&old.messages);
    }

    /// Lets time pass for the journeys, and for the messages that wait for them.
    fn age_journeys(&mut self, elapsed: f64, is_cursor_still: bool) {
        self.journeys.retain_mut(|journey| {
            journey.remaining -= elapsed;
            journey.remaining > 0.0
        });
        if is_cursor_still {
            self.withheld_messages.retain_mut(|(_, remaining)| {
                *remaining -= elapsed;
                *remaining > 0.0
            });
        } else {
            self.withheld_messages.clear();
        }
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

    /// Lets the tokens that have `arrived` shrink into their recipients. A token whose datum has just set out on a journey
    /// is left out. `earlier_journeys` is the number of journeys that began before this frame.
    fn absorb(&mut self, old_tokens: &[TokenTrack], arrived: &[MessagePart], earlier_journeys: usize) {
        for token in old_tokens {
            let Some(part) = arrived.iter().find(|part| part.message == token.message()) else { continue };
            // A datum goes on either to the recipient, or to shared data, which has no owner.
            let continues = |journey: &Journey| [part.recipient, HitTarget::None].contains(&journey.owner);
            if !self.journeys[earlier_journeys..].iter().any(continues)
                && let Some(absorption) = token.absorb()
            {
                self.absorptions.push(absorption);
            }
        }
    }

    /// Pairs the latest frame with the previous one, and starts the entrances and departures of what differs.
    ///
    /// Each stage takes marks out of `pairing` as it explains them, so the most specific explanation comes first: a datum
    /// that a message has brought, then one that crosses to another node, then a mark that only looks like an old one.
    /// What is still unexplained appears in place, or departs.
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
        let wait_of = |mark: &Mark| {
            let for_sweeps = sweeps.iter().map(|sweep| sweep.time_to_reach(mark)).fold(0.0, f64::max);
            if change == Change::Step {
                for_sweeps.max(wait_for_journeys(mark, &self.journeys, earlier_journeys))
            } else {
                for_sweeps
            }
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
            new.insert_leaving(track);
        }
    }

    /// Returns the picture: the exact marks of `scene`, and the others as they are now.
    fn compose(&self, scene: &Scene) -> Scene {
        let moving_nodes: Vec<&Object> =
            self.frame.objects.iter().filter(|object| object.is_node() && object.is_displaced()).collect();
        let mut marks = Vec::with_capacity(scene.len());
        // The marks that pass over others, and so are painted after them.
        let mut raised = Vec::new();
        // The tracks and the exact marks are merged in paint order.
        let mut tracks = self.frame.tracks.iter().peekable();
        for (order, mark) in scene.marks().enumerate() {
            while let Some(track) = tracks.next_if(|track| track.order <= order) {
                self.add_tracked_mark(track, &mut marks, &mut raised);
            }
            if is_exact(mark) && !self.withholds(mark) {
                marks.push(self.shown_exact_mark(mark, order, &moving_nodes));
            }
        }
        // These are leaving, and were painted above all that the scene still has.
        for track in tracks {
            self.add_tracked_mark(track, &mut marks, &mut raised);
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

    /// Adds the mark of `track` as it is drawn now: to `raised` if it passes over others, and otherwise to `marks`.
    fn add_tracked_mark(
        &self,
        track: &Track,
        marks: &mut Vec<(Mark, Precedence)>,
        raised: &mut Vec<(Mark, Precedence)>,
    ) {
        let Some(mut mark) = track.shown() else { return };
        self.dimming.apply(&mut mark);
        match track.object.map(|index| &self.frame.objects[index]) {
            Some(object) if object.is_displaced() => {
                object.displace(&mut mark, track.is_body);
                if object.is_raised() {
                    raised.push((Mark { layer: Layer::Labels, ..mark }, Precedence::Moving));
                } else {
                    marks.push((mark, Precedence::Moving));
                }
            }
            _ if track.is_leaving() => marks.push((mark, Precedence::Leaving)),
            _ => marks.push((mark, Precedence::InPlace)),
        }
    }

    /// Returns whether a mark belongs to a message that is not to be shown yet.
    fn withholds(&self, mark: &Mark) -> bool {
        self.emphasis.withholds(mark)
            || self.withheld_messages.iter().any(|(message, _)| *message == mark.hit_target)
    }

    /// Returns the exact mark at index `order` of the scene as it is drawn now.
    fn shown_exact_mark(&self, mark: &Mark, order: usize, moving_nodes: &[&Object]) -> (Mark, Precedence) {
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
        (shown, precedence)
    }
}

/// Returns the time for which a change of `mark` waits for `journeys`, of which the first `earlier_journeys` began before
/// this frame. A node's changes wait for all that is on its way to it. Shared marks wait for what has just set out.
fn wait_for_journeys(mark: &Mark, journeys: &[Journey], earlier_journeys: usize) -> f64 {
    let is_shared = !matches!(mark.hit_target, HitTarget::Node(_));
    let mut wait = 0.0_f64;
    for (index, journey) in journeys.iter().enumerate() {
        if journey.owner == mark.hit_target || (is_shared && index >= earlier_journeys) {
            wait = wait.max(journey.remaining);
        }
    }
    wait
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
