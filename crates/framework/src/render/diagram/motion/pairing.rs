//! Finds what two consecutive frames have in common: objects with one identity, and marks that have not changed.
//!
//! At first, every old mark is to fade out and every new one is *unexplained*. Then these are paired:
//!
//! 1. Marks that have the same identity and look the same. They simply stay.
//! 2. Objects with the same key. If one has changed its place, it moves there.
//! 3. Marks that look the same, although their identities differ. They stay too.
//!
//! The new marks that are still unexplained then make an entrance, and the old ones that are *left over* depart.

use faultscope_core::collections::VecMap;
use faultscope_scene::{HitTarget, Mark, Shape, Style};

use super::object::TrackedFrame;
use super::track::{Change, FadeIn, Track};

/// What becomes of a mark of the previous frame.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Fate {
    /// It is unchanged, and is the new track with this index.
    Stays(usize),
    /// It fades out.
    Fades,
    /// It disappears without fading, when the changes of its step are shown.
    GivesWay,
    /// It disappears now, because its object is drawn elsewhere.
    Vanishes,
}

/// The correspondence between an old frame and a new one.
pub(super) struct Pairing {
    /// The fate of each old track.
    pub(super) fates: Vec<Fate>,
    /// Whether each new track was there before, or is part of an object that moves.
    pub(super) is_explained: Vec<bool>,
    /// Whether each old object is also in the new frame.
    pub(super) is_kept: Vec<bool>,
    /// Whether each new object has yet to make its entrance.
    pub(super) is_new: Vec<bool>,
}

/// What two marks must share in order to be paired.
#[derive(Clone, Copy)]
enum Likeness {
    IdentityAndLook,
    LookOnly,
}

/// Returns whether two marks are painted alike, apart from their dimming.
fn look_alike(one: &Mark, other: &Mark) -> bool {
    one.layer == other.layer
        && one.shape == other.shape
        && Style { dimming: other.style.dimming, ..one.style } == other.style
}

/// Returns whether `mark` may continue a track of the `old` frame, provided that they look alike.
fn may_pair(old: &TrackedFrame, old_track: &Track, mark: &Mark, likeness: Likeness) -> bool {
    match likeness {
        Likeness::IdentityAndLook => {
            old_track.mark.identity == mark.identity && old_track.mark.hit_target == mark.hit_target
        }
        Likeness::LookOnly => {
            // A reply often takes the place of its request, but is another message.
            let is_message = matches!(mark.hit_target, HitTarget::Message(_));
            !is_message && old_track.object.is_none_or(|object| !old.objects[object].is_displaced())
        }
    }
}

impl Pairing {
    /// Pairs the objects and the unchanged marks that have the same identity, and starts the objects' movements.
    pub(super) fn by_identity(old: &TrackedFrame, new: &mut TrackedFrame, change: Change) -> Self {
        let mut pairing = Self {
            fates: vec![Fate::Fades; old.tracks.len()],
            is_explained: vec![false; new.tracks.len()],
            is_kept: vec![false; old.objects.len()],
            is_new: vec![true; new.objects.len()],
        };
        pairing.add_unchanged(old, new, Likeness::IdentityAndLook);
        let moved = pairing.pair_objects(old, new, change);
        pairing.replace_marks_of_objects(old, new, &moved);
        pairing
    }

    /// Continues each old object as the new one with its key. Returns the new index of each old object, if it moves.
    fn pair_objects(
        &mut self,
        old: &TrackedFrame,
        new: &mut TrackedFrame,
        change: Change,
    ) -> Vec<Option<usize>> {
        let mut old_by_key: VecMap<u32, usize> = VecMap::new();
        for (index, object) in old.objects.iter().enumerate() {
            old_by_key.insert(object.key, index);
        }
        let mut moved = vec![None; old.objects.len()];
        for (index, object) in new.objects.iter_mut().enumerate() {
            let Some(&before) = old_by_key.get(&object.key) else { continue };
            if object.can_follow(&old.objects[before]) {
                // An object moves as one piece, so it stays if any of its marks is unchanged.
                let may_move = self.is_new[index];
                self.is_kept[before] = true;
                self.is_new[index] = false;
                let is_moving = object.continue_from(&old.objects[before], change, may_move);
                moved[before] = is_moving.then_some(index);
            }
        }
        moved
    }

    /// Decides which old marks go without fading. An object that has `moved` shows its new marks at once, as far as its
    /// body has appeared.
    fn replace_marks_of_objects(
        &mut self,
        old: &TrackedFrame,
        new: &mut TrackedFrame,
        moved: &[Option<usize>],
    ) {
        // How far the body of each moving object had appeared, by its new index.
        let mut fade_ins: Vec<Option<FadeIn>> = vec![None; new.objects.len()];
        for (track, fate) in old.tracks.iter().zip(&mut self.fates) {
            let moved_to = track.object.and_then(|object| moved[object]);
            if track.is_body
                && let Some(object) = moved_to
            {
                fade_ins[object] = Some(track.fade_in);
            }
            if *fate != Fate::Fades {
                continue;
            }
            let is_text = matches!(track.mark.shape, Shape::Text(_));
            if moved_to.is_some() {
                *fate = Fate::Vanishes;
            } else if is_text && track.object.is_none_or(|object| self.is_kept[object]) {
                // A text such as "Leader" must go as soon as it is false. Only the label of a leaving object fades.
                *fate = Fate::GivesWay;
            }
        }
        for (track, is_explained) in new.tracks.iter_mut().zip(&mut self.is_explained) {
            if !*is_explained
                && let Some(object) = track.object
                && let Some(fade_in) = fade_ins[object]
            {
                track.fade_in = fade_in;
                *is_explained = true;
            }
        }
    }

    /// Lets the marks stay whose identity has changed, but that look as they did in the same place.
    pub(super) fn add_indistinguishable(&mut self, old: &TrackedFrame, new: &mut TrackedFrame) {
        self.add_unchanged(old, new, Likeness::LookOnly);
    }

    /// Records that the new object at `index` has started its movement, and so needs no entrance.
    pub(super) fn explain(&mut self, new: &TrackedFrame, index: usize) {
        self.is_new[index] = false;
        for (track, is_explained) in new.tracks.iter().zip(&mut self.is_explained) {
            *is_explained |= track.object == Some(index);
        }
    }

    /// Keeps the old object at `index` from fading out, because a new one continues it.
    pub(super) fn remove_at_once(&mut self, old: &TrackedFrame, index: usize) {
        for (track, fate) in old.tracks.iter().zip(&mut self.fates) {
            if track.object == Some(index) && *fate == Fate::Fades {
                *fate = Fate::Vanishes;
            }
        }
    }

    /// Returns whether the old track at `index` was in the previous true frame, and is about to leave.
    pub(super) fn is_left_over(&self, old: &TrackedFrame, index: usize) -> bool {
        matches!(self.fates[index], Fate::Fades | Fate::GivesWay) && !old.tracks[index].is_leaving()
    }

    /// Pairs each unexplained new track with a left-over one that looks the same.
    fn add_unchanged(&mut self, old: &TrackedFrame, new: &mut TrackedFrame, likeness: Likeness) {
        // Most marks keep their order, so the search starts after the latest match.
        let mut next = 0;
        for (index, track) in new.tracks.iter_mut().enumerate() {
            if self.is_explained[index] {
                continue;
            }
            let is_same = |&before: &usize| {
                let old_track = &old.tracks[before];
                may_pair(old, old_track, &track.mark, likeness)
                    && self.is_left_over(old, before)
                    && look_alike(&old_track.mark, &track.mark)
            };
            let Some(before) = (next..old.tracks.len()).chain(0..next).find(is_same) else { continue };
            next = before + 1;
            self.fates[before] = Fate::Stays(index);
            self.is_explained[index] = true;
            track.fade_in = old.tracks[before].fade_in;
            track.follows_time = old.tracks[before].follows_time;
            if let Some(object) = track.object {
                self.is_new[object] = false;
            }
        }
    }
}
