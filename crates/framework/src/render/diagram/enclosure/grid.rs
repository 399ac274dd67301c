//! A square grid of sample points. A sample is known by its index, which counts row by row from the top left.

use faultscope_scene::{Point, Rect};

use crate::render::diagram::footprint::Footprint;

/// The smallest distance between two samples, in pixels.
const MIN_PITCH: f64 = 4.0;
/// The number of samples beyond which they lie further apart, which bounds the frame time.
const MAX_SAMPLES: f64 = 8_000.0;

/// The positions of the samples.
pub(super) struct Grid {
    /// The position of the first sample.
    origin: Point,
    /// The distance between two neighbouring samples, in pixels.
    pub(super) pitch: f64,
    pub(super) columns: usize,
    rows: usize,
}

impl Grid {
    /// Creates a grid that covers `bounds`. Its outermost rows and columns lie outside them.
    pub(super) fn covering(bounds: Rect) -> Self {
        let pitch = (bounds.area() / MAX_SAMPLES).sqrt().max(MIN_PITCH);
        // One sample makes up for rounding down, and two more lie beyond the ends.
        let samples_along = |length: f64| (length / pitch) as usize + 3;
        Self {
            origin: bounds.inflated(pitch / 2.0).at(0.0, 0.0),
            pitch,
            columns: samples_along(bounds.width),
            rows: samples_along(bounds.height),
        }
    }

    pub(super) const fn sample_count(&self) -> usize {
        self.columns * self.rows
    }

    /// Returns the position of a sample.
    pub(super) fn point(&self, sample: usize) -> Point {
        let column = sample % self.columns;
        let row = sample / self.columns;
        self.origin + Point::new(column as f64, row as f64) * self.pitch
    }

    pub(super) fn nearest_sample(&self, point: Point) -> usize {
        let (column, row) = self.nearest_column_and_row(point);
        row * self.columns + column
    }

    fn nearest_column_and_row(&self, point: Point) -> (usize, usize) {
        let nearest = |offset: f64, count: usize| ((offset / self.pitch + 0.5) as usize).min(count - 1);
        let offset = point - self.origin;
        (nearest(offset.x, self.columns), nearest(offset.y, self.rows))
    }

    /// Returns the distance from each sample to the nearest footprint, in pixels, but at most `max_distance`.
    pub(super) fn distances_to(&self, footprints: &[Footprint], max_distance: f64) -> Vec<f64> {
        let mut distances = vec![max_distance; self.sample_count()];
        for footprint in footprints {
            let surroundings = footprint.bounds().inflated(max_distance);
            let (left, top) = self.nearest_column_and_row(surroundings.at(0.0, 0.0));
            let (right, bottom) = self.nearest_column_and_row(surroundings.at(1.0, 1.0));
            for row in top..=bottom {
                for column in left..=right {
                    let sample = row * self.columns + column;
                    distances[sample] = distances[sample].min(footprint.distance(self.point(sample)));
                }
            }
        }
        distances
    }
}
