//! Keeps the captions of messages steady. The true place of one changes when a text near its sender comes or goes.
//!
//! While time passes, a caption stays where it is. It glides to its true place only if a text needs its room, or the
//! picture comes to rest.

use faultscope_scene::{Mark, Point, Scene, Shape};

use super::track::smoothstep;
use crate::render::diagram::captions::is_caption;

/// One caption in the latest frame.
pub(super) struct CaptionTrack {
    /// The caption in its true place.
    mark: Mark,
    /// The vector from there to where it stays, or from where it has set out.
    lag: Point,
    /// The progress of its glide from 0 to 1, once that has begun.
    progress: Option<f64>,
}

impl CaptionTrack {
    /// Returns the tracks of the captions in `scene`, in their true places.
    pub(super) fn all_of(scene: &Scene) -> Vec<Self> {
        let captions = scene.marks().filter(|mark| is_caption(mark));
        captions.map(|mark| Self { mark: mark.clone(), lag: Point::default(), progress: None }).collect()
    }

    /// Takes over from the previous frame, which was `elapsed` durations of a movement ago.
    pub(super) fn continue_from(&mut self, old: &[Self], scene: &Scene, is_at_rest: bool, elapsed: f64) {
        let Some(old) = old.iter().find(|old| old.mark.identity == self.mark.identity) else { return };
        let shift = old.mark.bounds().center() - self.mark.bounds().center();
        if shift == Point::default() {
            self.lag = old.lag;
            self.progress = old.progress;
        } else {
            self.lag = shift + old.offset();
        }
        if self.progress.is_some() || (self.is_displaced() && (is_at_rest || self.covers_text(scene))) {
            self.progress = Some(self.progress.unwrap_or(0.0) + elapsed);
        }
        if self.progress.is_some_and(|progress| progress >= 1.0) {
            self.lag = Point::default();
            self.progress = None;
        }
    }

    pub(super) fn is_displaced(&self) -> bool {
        self.lag != Point::default()
    }

    /// Moves a mark of the scene to where it is drawn now, if it is this caption.
    pub(super) fn displace(&self, mark: &mut Mark) {
        if self.is_displaced() && mark.identity == self.mark.identity {
            mark.transform(1.0, self.offset());
        }
    }

    fn covers_text(&self, scene: &Scene) -> bool {
        let mut shown = self.mark.clone();
        self.displace(&mut shown);
        let bounds = shown.bounds();
        scene.marks().any(|mark| {
            matches!(mark.shape, Shape::Text(_))
                && !mark.is_token()
                && mark.identity != self.mark.identity
                && mark.bounds().intersects(bounds)
        })
    }

    /// Returns the vector from the true place to where the caption is drawn now.
    fn offset(&self) -> Point {
        self.lag * smoothstep(1.0 - self.progress.unwrap_or(0.0))
    }
}
