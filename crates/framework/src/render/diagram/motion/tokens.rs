//! Follows the tokens of messages from frame to frame. One that jumps, as when a held message is released, glides to
//! its new place. One that arrives shrinks into its recipient.
//!
//! A token has jumped if it is far from where its speed so far would have taken it. It is then drawn at an offset from
//! its true place, its *lag*, which shrinks to nothing within one movement.

use faultscope_scene::{HitTarget, Identity, Mark, Point, Scene, Shape};

use super::track::smoothstep;

/// The distance from its expected place beyond which a token has jumped, in pixels.
const MIN_JUMP: f64 = 12.0;
/// The time in which a token is absorbed, in durations of a movement.
const ABSORPTION: f64 = 1.0 / 3.0;

/// The token of one message in the latest frame.
pub(super) struct TokenTrack {
    /// The token's first mark.
    body: Mark,
    /// The index of that mark in the scene.
    order: usize,
    /// Whether a later token is a duplicate of this one, and so has the same id.
    has_duplicate: bool,
    /// The speed in pixels per microsecond of virtual time, once it is known.
    velocity: Option<Point>,
    /// The vector from its true place to where it was drawn at its latest jump.
    lag: Point,
    /// The time until it has caught up, in durations of a movement.
    remaining: f64,
}

/// The body of a token that has arrived.
pub(super) struct Absorption {
    body: Mark,
    /// The vector by which it moves on while it shrinks.
    exit: Point,
    /// The progress from 0 to 1.
    progress: f64,
}

impl TokenTrack {
    /// Returns the tracks of the tokens in `scene`, at rest. Dots have none.
    pub(super) fn all_of(scene: &Scene) -> Vec<Self> {
        let mut tokens: Vec<Self> = Vec::new();
        for (order, mark) in scene.marks().enumerate().filter(|(_, mark)| mark.is_token()) {
            let Shape::Rect { rect, .. } = mark.shape else { continue };
            match tokens.last_mut().filter(|last| last.message() == mark.hit_target) {
                // A payload lies within its token's body.
                Some(last) => last.has_duplicate |= !last.body.bounds().contains(rect.center()),
                None => tokens.push(Self {
                    body: mark.clone(),
                    order,
                    has_duplicate: false,
                    velocity: None,
                    lag: Point::default(),
                    remaining: 0.0,
                }),
            }
        }
        tokens
    }

    pub(super) const fn message(&self) -> HitTarget {
        self.body.hit_target
    }

    fn center(&self) -> Point {
        self.body.bounds().center()
    }

    /// Takes over from the previous frame, which was `virtual_us` of virtual time and `elapsed` durations of a
    /// movement ago.
    pub(super) fn continue_from(&mut self, old: &[Self], virtual_us: u64, elapsed: f64) {
        let Some(old) = old.iter().find(|old| old.message() == self.message()) else { return };
        if old.has_duplicate && !self.has_duplicate {
            // This may be the other copy.
            return;
        }
        self.velocity = old.velocity;
        self.lag = old.lag;
        self.remaining = (old.remaining - elapsed).max(0.0);
        let moved = self.center() - old.center();
        let jump = moved - old.velocity.unwrap_or_default() * virtual_us as f64;
        if (old.velocity.is_some() || virtual_us == 0) && jump.length() > MIN_JUMP {
            self.lag = self.offset() - jump;
            self.velocity = None;
            self.remaining = 1.0;
        } else if virtual_us > 0 {
            self.velocity = Some(moved * (1.0 / virtual_us as f64));
        }
        if self.is_moving() {
            self.limit_lag(old.offset() - moved);
        }
    }

    /// Keeps the token between its true place and where it was last drawn, which is `to_last_drawn` from there. An
    /// unnoticed jump spoils the estimate of the speed, and the token could otherwise be drawn moving backwards.
    fn limit_lag(&mut self, to_last_drawn: Point) {
        let limit = to_last_drawn * (1.0 / smoothstep(self.remaining));
        let between_zero_and = |limit: f64, lag: f64| lag.max(limit.min(0.0)).min(limit.max(0.0));
        self.lag = Point::new(between_zero_and(limit.x, self.lag.x), between_zero_and(limit.y, self.lag.y));
    }

    pub(super) fn is_moving(&self) -> bool {
        self.remaining > 0.0
    }

    /// Moves the mark at index `order` of the scene to where it is drawn now, if it is part of this token.
    pub(super) fn displace(&self, mark: &mut Mark, order: usize) {
        if self.is_moving() && mark.hit_target == self.message() && order >= self.order {
            mark.transform(1.0, self.offset());
        }
    }

    /// Starts to absorb the token, which goes on in its direction by its own width. Returns `None` if it stood still.
    pub(super) fn absorb(&self) -> Option<Absorption> {
        let velocity = self.velocity.filter(|velocity| velocity.length() > 0.0)?;
        let mut body = Mark { hit_target: HitTarget::None, identity: Identity::EXACT, ..self.body.clone() };
        body.transform(1.0, self.offset());
        let exit = velocity * (body.shape.bounds().width / velocity.length());
        Some(Absorption { body, exit, progress: 0.0 })
    }

    /// Returns the vector from the true place to where the token is drawn now.
    fn offset(&self) -> Point {
        self.lag * smoothstep(self.remaining)
    }
}

impl Absorption {
    /// Lets `elapsed` durations of a movement pass. Returns whether anything is left of the token.
    pub(super) fn age(&mut self, elapsed: f64) -> bool {
        self.progress += elapsed / ABSORPTION;
        self.progress < 1.0
    }

    /// Returns what is left of the token.
    pub(super) fn shown(&self) -> Mark {
        let center = self.body.bounds().center();
        let scale = 1.0 - self.progress;
        let mut mark = self.body.clone();
        mark.transform(scale, center + self.exit * self.progress - center * scale);
        mark
    }
}
