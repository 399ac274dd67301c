//! Interpolates between the true frames of a diagram, so that the changes made by a step move instead of jumping.
//!
//! [`Motion`] is given every frame in turn. It pairs each mark with its predecessor, and draws the mark part of the
//! way from there. Marks without a counterpart enter or leave according to their [`MarkRole`]. Whatever changes
//! without a step follows virtual time, and is drawn as it is, unless it is a message's pill that jumps. A text is
//! only ever shown with a true content.
//!
//! Causes come before effects. While a datum or vote travels to its place, the changes that came with it wait. So do
//! the messages that a vote has caused, but only while the cursor stands still, so that no part of a flight is hidden.
//!
//! Marks are paired by the `Identity` that widgets give them, or else by their look and position. A movement takes 0.45
//! s. The caller passes the elapsed real time, or none to get the true frame. The controller passes none after a pause
//! or a seek, and under reduced motion. Hit testing always uses the true frame.

mod entrances;
mod matching;
mod pills;
#[cfg(test)]
mod tests;
mod track;

use std::borrow::Cow;

use faultscope_scene::{HitTarget, Layer, Mark, MarkRole, Point, Rect, Scene, Shape};

use self::entrances::{Journey, MessagePart};
use self::matching::Pairing;
use self::pills::PillTrack;
use self::track::{Change, Track};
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
    /// The marks of the latest frame and those that are leaving, in paint order.
    tracks: Vec<Track>,
    messages: Vec<MessagePart>,
    pills: Vec<PillTrack>,
    journeys: Vec<Journey>,
    /// The messages that wait for a vote to reach its seat, with the time until it does in durations of a movement.
    withheld_messages: Vec<(HitTarget, f64)>,
    /// The cursor and the viewport of the latest frame, unless it was too large.
    latest: Option<(CursorPosition, Rect)>,
}

impl Motion {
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
        let mut old = std::mem::replace(&mut self.tracks, Track::all_of(scene));
        let mut arrived = std::mem::replace(&mut self.messages, MessagePart::all_of(scene));
        let old_pills = std::mem::replace(&mut self.pills, PillTrack::all_of(scene));
        let (Some((before, _)), Some(elapsed_us)) = (previous, elapsed_us) else {
            self.journeys.clear();
            self.withheld_messages.clear();
            return Cow::Borrowed(scene);
        };
        let steps = position.step - before.step;
        let aged_us = elapsed_us.saturating_add(steps.saturating_mul(HASTE_PER_STEP_US));
        let elapsed = aged_us as f64 / MOVEMENT_US as f64;
        old.retain_mut(|track| track.age(elapsed));
        for pill in &mut self.pills {
            pill.continue_from(&old_pills, position.now_us - before.now_us, elapsed);
        }
        let goes_on = |remaining: &mut f64| {
            *remaining -= elapsed;
            *remaining > 0.0
        };
        self.journeys.retain_mut(|journey| goes_on(&mut journey.remaining));
        self.withheld_messages.retain_mut(|(_, remaining)| position == before && goes_on(remaining));
        let mut sent = Vec::new();
        for part in &self.messages {
            if !arrived.iter().any(|other| other.message == part.message) {
                sent.push((part.message, part.sender));
            }
        }
        arrived.retain(|part| !self.messages.iter().any(|other| other.message == part.message));
        let change = match steps {
            0 if position.now_us == before.now_us => Change::Redraw,
            0 => Change::Time,
            _ => Change::Step,
        };
        self.continue_from(old, &arrived, change);
        for (message, sender) in sent {
            let vote = self.journeys.iter().rfind(|journey| journey.is_vote && journey.owner == sender);
            self.withheld_messages.extend(vote.map(|vote| (message, vote.remaining)));
        }
        if self.is_moving() { Cow::Owned(self.compose(scene)) } else { Cow::Borrowed(scene) }
    }

    /// Returns whether the latest picture differs from its true frame.
    pub fn is_moving(&self) -> bool {
        !self.withheld_messages.is_empty()
            || self.tracks.iter().any(Track::is_moving)
            || self.pills.iter().any(PillTrack::is_moving)
    }

    /// Connects the new tracks with those of the previous frame.
    fn continue_from(&mut self, old: Vec<Track>, arrived: &[MessagePart], change: Change) {
        let mut pairing = Pairing::by_identity(&old, &self.tracks);
        let earlier_journeys = self.journeys.len();
        if change == Change::Step {
            self.journeys.extend(entrances::start_journeys(&mut self.tracks, &old, &mut pairing, arrived));
        }
        pairing.add_by_appearance(&old, &self.tracks);
        // A node's changes wait for all that is on its way to it. Shared marks wait for what set out in the same frame.
        let wait_of = |track: &Track| {
            let target = track.mark.hit_target;
            let is_shared = !matches!(target, HitTarget::Node(_));
            let mut wait = 0.0_f64;
            for (index, journey) in self.journeys.iter().enumerate().filter(|_| change == Change::Step) {
                if journey.owner == target || is_shared && index >= earlier_journeys {
                    wait = wait.max(journey.remaining);
                }
            }
            wait
        };
        if change == Change::Step {
            entrances::start_in_place(&mut self.tracks, &old, &mut pairing);
            for (track, _) in self.tracks.iter_mut().zip(&pairing.is_explained).filter(|(_, is)| !**is) {
                track.hold(None, wait_of(track));
            }
        }
        let arriving = self.tracks.iter().filter(|track| track.part == 0 && track.is_traveling());
        let destinations: Vec<Rect> = arriving.map(|track| track.mark.bounds()).collect();
        // A leaving mark is painted directly above the mark that preceded it.
        let (mut leaving, mut order) = (Vec::new(), 0);
        for (index, mut track) in old.into_iter().enumerate() {
            let wait = wait_of(&track);
            if let Some(successor) = pairing.successors[index] {
                order = self.tracks[successor].order + 1;
                self.tracks[successor].continue_from(track, change, wait);
                continue;
            }
            let is_drawn = track.is_leaving()
                || change == Change::Step && {
                    let is_replaced = pairing.is_replaced[index];
                    let is_plain = track.mark.identity.role == MarkRole::Plain;
                    track.lingers = destinations.iter().any(|body| body.intersects(track.mark.bounds()));
                    // Neither a datum that has set out nor the placeholder at its destination waits for it.
                    track.leave(
                        is_replaced,
                        if is_plain || !is_replaced && !track.lingers { wait } else { 0.0 },
                    )
                };
            if is_drawn {
                track.order = order;
                leaving.push(track);
            }
        }
        for track in leaving.into_iter().take(MAX_TRACKS) {
            let is_below = |other: &Track| (other.order, !other.is_leaving()) <= (track.order, false);
            self.tracks.insert(self.tracks.partition_point(is_below), track);
        }
    }

    /// Returns the picture: the exact marks of `scene`, and the others where they are now.
    fn compose(&self, scene: &Scene) -> Scene {
        let mut picture = Scene::new(scene.width, scene.height, scene.label.clone());
        let hidden = self.overprinted_texts(scene);
        let mut tracks = self.tracks.iter().zip(hidden).peekable();
        let mut body_offset = (HitTarget::None, Point::default());
        for (order, mark) in scene.marks().enumerate() {
            while let Some((track, is_hidden)) = tracks.next_if(|(track, _)| track.order <= order) {
                if track.mark.hit_target != body_offset.0 && !track.is_leaving() {
                    body_offset = (track.mark.hit_target, track.offset());
                }
                if !is_hidden {
                    track.paint(&mut picture);
                }
            }
            if is_exact(mark)
                && !self.withheld_messages.iter().any(|(message, _)| *message == mark.hit_target)
            {
                let mut mark = mark.clone();
                // A timer arc stays with its node, whose body is painted just before it.
                if mark.layer == Layer::Nodes && mark.hit_target == body_offset.0 {
                    mark.transform(1.0, body_offset.1);
                }
                self.pills.iter().for_each(|pill| pill.displace(&mut mark, order));
                picture.push(mark);
            }
        }
        tracks.filter(|(_, is_hidden)| !is_hidden).for_each(|(track, _)| track.paint(&mut picture));
        picture
    }

    /// Returns, for each track, whether it is a text that would be printed over another. Texts in their true places
    /// have priority over moving ones, and those over leaving ones. A travelling datum covers what it passes.
    fn overprinted_texts(&self, scene: &Scene) -> Vec<bool> {
        let text_box = |shape: &Shape| match shape {
            Shape::Text(text) => Some(text.bounds().inflated(-0.25)),
            _ => None,
        };
        let rank = |track: &Track| {
            if track.is_leaving() { 2 } else { u8::from(track.is_displaced() || track.is_held()) }
        };
        let mut hidden = vec![false; self.tracks.len()];
        let is_text = |track: &Track| matches!(track.mark.shape, Shape::Text(_));
        if !self.tracks.iter().any(|track| is_text(track) && rank(track) > 0) {
            return hidden;
        }
        let mut taken: Vec<Rect> =
            scene.marks().filter(|mark| is_exact(mark)).filter_map(|mark| text_box(&mark.shape)).collect();
        for level in 0..3 {
            for (track, is_hidden) in self.tracks.iter().zip(&mut hidden) {
                let is_due = is_text(track) && rank(track) == level && !track.is_withheld();
                let Some(bounds) = is_due.then(|| text_box(&track.shown_shape())).flatten() else { continue };
                *is_hidden =
                    level > 0 && !track.is_traveling() && taken.iter().any(|other| other.intersects(bounds));
                taken.extend((!*is_hidden).then_some(bounds));
            }
        }
        hidden
    }
}

/// Returns whether a mark is drawn as it is in the true frame, without a track.
fn is_exact(mark: &Mark) -> bool {
    matches!(mark.hit_target, HitTarget::Message(_))
        || matches!(mark.identity.role, MarkRole::Exact | MarkRole::Message(..))
}
