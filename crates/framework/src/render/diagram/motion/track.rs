//! One mark of a true frame, and how far it has faded in or out. All times are in durations of a movement.

use faultscope_scene::{Mark, MarkRole, Point, Shape};

/// The distance above its place at which a coin enters and leaves, in pixels.
pub(super) const COIN_RISE: f64 = 30.0;
/// The time that fading takes. It is shorter than a movement, so that a mark can be read while it moves.
pub(super) const FADE: f64 = 0.5;

/// What happened between two frames.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Change {
    /// The cursor stood still.
    Redraw,
    /// Only virtual time passed.
    Time,
    /// The run took at least one step.
    Step,
}

/// How far a mark has appeared. The default is a mark that is fully there.
#[derive(Clone, Copy, Default)]
pub(super) struct FadeIn {
    /// The time until it starts to appear.
    pub(super) delay: f64,
    /// The time from then until it has its full opacity.
    pub(super) remaining: f64,
}

/// A mark with its fading.
pub(super) struct Track {
    /// The mark as it is in the true frame, or where it was last drawn if it is leaving.
    pub(super) mark: Mark,
    /// The index of the mark in its scene or, if it is leaving, of the mark before which it is painted.
    pub(super) order: usize,
    /// The index of the object with which the mark moves. A leaving mark has none.
    pub(super) object: Option<usize>,
    /// Whether the mark is the first of its object.
    pub(super) is_body: bool,
    pub(super) fade_in: FadeIn,
    /// The time since the mark began to leave, which is negative while it waits to.
    leaving_for: Option<f64>,
    /// The time that leaving takes.
    leaving_duration: f64,
    /// The vector by which it moves while it leaves.
    pub(super) exit: Point,
    /// Whether the mark changed when only time last passed.
    pub(super) follows_time: bool,
}

/// Starts and ends gently.
pub(super) fn smoothstep(progress: f64) -> f64 {
    progress * progress * (3.0 - 2.0 * progress)
}

/// Starts at speed and ends gently.
pub(super) fn ease_out(progress: f64) -> f64 {
    progress * (2.0 - progress)
}

impl Track {
    /// Creates the track of a mark that is at rest, and belongs to no object yet.
    pub(super) fn new(mark: Mark, order: usize) -> Self {
        Self {
            exit: Point::new(0.0, if mark.identity.role == MarkRole::Coin { -COIN_RISE } else { 0.0 }),
            mark,
            order,
            object: None,
            is_body: false,
            fade_in: FadeIn::default(),
            leaving_for: None,
            leaving_duration: 0.0,
            follows_time: false,
        }
    }

    /// Lets time pass. Returns whether the mark is still to be drawn.
    pub(super) fn age(&mut self, elapsed: f64) -> bool {
        let FadeIn { delay, remaining } = self.fade_in;
        self.fade_in.delay = (delay - elapsed).max(0.0);
        self.fade_in.remaining = (remaining - (elapsed - delay).max(0.0)).max(0.0);
        self.leaving_for = self.leaving_for.map(|time| time + elapsed);
        self.leaving_for.is_none_or(|time| time < self.leaving_duration)
    }

    pub(super) fn is_fading(&self) -> bool {
        self.fade_in.delay > 0.0 || self.fade_in.remaining > 0.0 || self.is_leaving()
    }

    pub(super) const fn is_leaving(&self) -> bool {
        self.leaving_for.is_some()
    }

    /// Makes the mark fade out within `duration`, after `wait`. Returns whether it is still to be drawn.
    pub(super) fn leave(&mut self, wait: f64, duration: f64) -> bool {
        self.leaving_for = Some(-wait);
        self.leaving_duration = duration;
        if self.fade_in.delay > 0.0 {
            // A mark that is out of date before it has appeared is only shown if there will be time to see it.
            return self.fade_in.delay < wait;
        }
        wait + duration > 0.0
    }

    /// Returns the mark as far as it has faded, unless it cannot be seen.
    pub(super) fn shown(&self) -> Option<Mark> {
        // Halfway through a cross-fade, both marks have 75% opacity. At 50%, the background would show through.
        let mut opacity = ease_out(1.0 - self.fade_in.remaining / FADE);
        let mut mark = self.mark.clone();
        if let Some(time) = self.leaving_for.filter(|&time| time > 0.0) {
            let progress = time / self.leaving_duration;
            match (mark.identity.role, &mut mark.shape) {
                // A bar shrinks to its left end instead of fading.
                (MarkRole::Extent, Shape::Rect { rect, .. }) => rect.width *= 1.0 - smoothstep(progress),
                _ => opacity *= 1.0 - progress * progress,
            }
            if self.exit != Point::default() {
                mark.transform(1.0, self.exit * smoothstep(progress));
            }
        }
        mark.style = mark.style.faded(opacity as f32);
        (self.fade_in.delay <= 0.0 && opacity > 0.0).then_some(mark)
    }
}
