//! Finds the parts of a canvas that differ from the previous picture, so that only those are painted again.
//!
//! Most of a frame's script time would otherwise go into calls that paint the same texts and boxes in the same places.
//!
//! The canvas is divided into 32 × 32 tiles, so that a set of tiles is one `u32` per row. [`Damage::update`] compares the new
//! list of marks with the old one, like a diff of two texts. Each mark that was added or removed *damages* the tiles that it
//! touches; a message that has moved counts as both. The painter then clears the damaged tiles, and paints only the marks that
//! [touch](Damage::touches) one of them.

use std::f64::consts::TAU;

use faultscope_scene::{ArcSweep, Mark, Rect, Scene, Shape, arc_sweep, unit_vector};

/// The number of tiles along each side of the canvas.
const TILES: usize = u32::BITS as usize;
/// The number of marks above which comparing them costs more than it saves.
const MAX_MARKS: usize = 1_200;
/// The number of old marks among which an unchanged one is sought.
const MAX_LOOKAHEAD: usize = 32;
/// The distance beyond its bounds up to which a mark may colour pixels, with its halo and antialiasing, in scene units.
const MARGIN: f64 = 4.0;

/// A rectangle of tiles.
#[derive(Clone, Copy)]
struct Tiles {
    first_row: usize,
    last_row: usize,
    /// One bit for each column.
    columns: u32,
}

/// A mark of a picture, and the tiles that it touches.
struct PaintedMark {
    mark: Mark,
    tiles: Tiles,
}

/// The size of a canvas in scene units, and its resolution.
#[derive(Clone, Copy, Default, PartialEq)]
struct Canvas {
    width: f64,
    height: f64,
    /// The number of device pixels per scene unit.
    scale: f64,
}

/// The picture on a canvas, and the tiles in which it differs from the one before.
#[derive(Default)]
pub struct Damage {
    /// The marks in paint order. It is empty if they are unknown.
    marks: Vec<PaintedMark>,
    canvas: Canvas,
    /// One bit for each damaged tile of each row. The lowest bit is the leftmost tile.
    rows: [u32; TILES],
}

impl Damage {
    /// Forgets the picture, so that the next one is painted in full.
    pub fn forget(&mut self) {
        self.marks.clear();
    }

    /// Takes the next picture, which has `scale` device pixels per scene unit. Returns the disjoint rectangles to
    /// paint again, in scene units and along the edges of device pixels, or `None` if that is the whole canvas.
    pub fn update(&mut self, scene: &Scene, scale: f64) -> Option<Vec<Rect>> {
        let old_marks = std::mem::take(&mut self.marks);
        self.rows = [0; TILES];
        if scene.len() > MAX_MARKS {
            return None;
        }
        let canvas = Canvas { width: scene.width, height: scene.height, scale };
        if canvas != self.canvas {
            self.canvas = canvas;
            return None;
        }
        let is_old_picture_known = !old_marks.is_empty();
        self.compare(old_marks, scene);
        is_old_picture_known.then(|| self.rectangles())
    }

    /// Records the marks of `scene`, and damages the tiles in which they differ from `old_marks`.
    ///
    /// Marks are matched only in their paint order, so a tile that is not damaged has the same marks on top of each other.
    fn compare(&mut self, old_marks: Vec<PaintedMark>, scene: &Scene) {
        let mut unmatched = old_marks.into_iter();
        self.marks.reserve(scene.len());
        for mark in scene.marks() {
            let is_same = |old: &PaintedMark| old.mark.shape == mark.shape && old.mark.style == mark.style;
            if let Some(removed_count) = unmatched.as_slice().iter().take(MAX_LOOKAHEAD).position(is_same) {
                // The mark is unchanged, and the old marks before it are gone.
                for removed in unmatched.by_ref().take(removed_count) {
                    self.add(removed.tiles);
                }
                self.marks.extend(unmatched.next());
                continue;
            }
            let tiles = self.tiles_of(mark);
            if let Some(ends) = unmatched.as_slice().first().and_then(|old| moved_ends(&old.mark, mark)) {
                // The mark replaces the next old one, which is the same arc with another length.
                unmatched.next();
                for bounds in ends.into_iter().flatten() {
                    self.add(self.tiles_around(bounds));
                }
            } else {
                self.add(tiles);
            }
            self.marks.push(PaintedMark { mark: mark.clone(), tiles });
        }
        for removed in unmatched {
            self.add(removed.tiles);
        }
    }

    /// Returns whether the mark with this index in the latest picture has to be painted.
    pub fn touches(&self, index: usize) -> bool {
        let Some(PaintedMark { tiles, .. }) = self.marks.get(index) else { return true };
        self.rows[tiles.first_row..=tiles.last_row].iter().any(|row| row & tiles.columns != 0)
    }

    /// Marks tiles as damaged.
    fn add(&mut self, tiles: Tiles) {
        for row in &mut self.rows[tiles.first_row..=tiles.last_row] {
            *row |= tiles.columns;
        }
    }

    /// Returns the width and height of a tile in scene units, which are whole numbers of device pixels.
    fn tile_size(&self) -> (f64, f64) {
        let Canvas { width, height, scale } = self.canvas;
        let side = |length: f64| (length * scale / TILES as f64).ceil() / scale;
        (side(width), side(height))
    }

    fn tiles_of(&self, mark: &Mark) -> Tiles {
        // The bounds of an icon are those of a typical one.
        let overhang = if let Shape::Glyph { size, .. } = mark.shape { size / 4.0 } else { 0.0 };
        self.tiles_around(mark.bounds().inflated(overhang))
    }

    fn tiles_around(&self, bounds: Rect) -> Tiles {
        let bounds = bounds.inflated(MARGIN);
        let (tile_width, tile_height) = self.tile_size();
        let index = |position: f64, tile_side: f64| ((position / tile_side) as usize).min(TILES - 1);
        let first_row = index(bounds.y, tile_height);
        let last_row = index(bounds.bottom(), tile_height).max(first_row);
        let from_first_column = u32::MAX << index(bounds.x, tile_width);
        let up_to_last_column = u32::MAX >> (TILES - 1 - index(bounds.right(), tile_width));
        Tiles { first_row, last_row, columns: from_first_column & up_to_last_column }
    }

    /// Covers the damaged tiles with few rectangles.
    ///
    /// Each starts as the leftmost run of uncovered tiles in the topmost row that has any, and grows downwards for as long as
    /// the next row has the same tiles uncovered.
    fn rectangles(&self) -> Vec<Rect> {
        let (tile_width, tile_height) = self.tile_size();
        let mut uncovered = self.rows;
        let mut rectangles = Vec::new();
        for top in 0..TILES {
            while uncovered[top] != 0 {
                let left = uncovered[top].trailing_zeros();
                let column_count = (uncovered[top] >> left).trailing_ones();
                let columns = (u32::MAX >> (u32::BITS - column_count)) << left;
                let mut height = 0.0;
                for row in uncovered[top..].iter_mut().take_while(|row| **row & columns == columns) {
                    *row &= !columns;
                    height += tile_height;
                }
                let x = f64::from(left) * tile_width;
                let y = top as f64 * tile_height;
                rectangles.push(Rect::new(x, y, f64::from(column_count) * tile_width, height));
            }
        }
        rectangles
    }
}

/// Returns the bounds of the stretch by which each end of a solid arc has moved, if nothing else has changed.
///
/// A timer's arc surrounds a node and changes in every frame. Its whole bounds would include the node's texts.
fn moved_ends(before: &Mark, after: &Mark) -> Option<[Option<Rect>; 2]> {
    let Shape::Arc { center, radius, start, sweep } = after.shape else { return None };
    let Shape::Arc { center: old_center, radius: old_radius, start: old_start, sweep: old_sweep } =
        before.shape
    else {
        return None;
    };
    let is_partial = |sweep: f64| arc_sweep(sweep) == ArcSweep::Part(sweep);
    let is_alike = center == old_center && radius == old_radius && before.style == after.style;
    if !is_alike || after.style.dash.is_some() || !is_partial(sweep) || !is_partial(old_sweep) {
        return None;
    }
    let stretch = |from: f64, to: f64| {
        if from == to {
            return None;
        }
        // Angles are in turns. No point of the stretch is further from its middle than half its length.
        let length = (to - from).abs() * TAU * radius;
        let side = length + 2.0 * f64::from(after.style.width);
        let middle = center + unit_vector(from.midpoint(to)) * radius;
        Some(Rect::from_center(middle, side, side))
    };
    Some([stretch(old_start, start), stretch(old_start + old_sweep, start + sweep)])
}

#[cfg(test)]
mod tests {
    use faultscope_scene::{ColorToken, HitTarget, Layer, Point, Style};

    use super::*;

    /// Returns a picture with a disc at each x coordinate.
    fn discs(places: &[f64]) -> Scene {
        let mut scene = Scene::new(640.0, 320.0, "");
        for &x in places {
            scene.pen(Layer::Nodes, HitTarget::None).circle(
                Point::new(x, 55.0),
                5.0,
                Style::fill(ColorToken::Ink),
            );
        }
        scene
    }

    fn after(places: &[f64]) -> Damage {
        let mut damage = Damage::default();
        for _ in 0..2 {
            assert_eq!(damage.update(&discs(places), 1.0), None);
        }
        damage
    }

    #[test]
    fn only_the_old_and_new_places_of_changed_marks_are_painted() {
        let tile = |x| Rect::new(x, 40.0, 20.0, 30.0);
        let mut damage = after(&[10.0, 110.0, 111.0, 630.0]);
        assert_eq!(damage.update(&discs(&[10.0, 110.0, 111.0, 630.0]), 1.0), Some(Vec::new()));
        assert_eq!(
            damage.update(&discs(&[10.0, 210.0, 111.0, 630.0]), 1.0),
            Some(vec![tile(100.0), tile(200.0)])
        );
        assert_eq!([0, 1, 2, 3].map(|index| damage.touches(index)), [false, true, true, false]);
        assert_eq!(damage.update(&discs(&[10.0, 210.0, 111.0]), 1.0), Some(vec![tile(620.0)]));
    }

    #[test]
    fn only_the_moving_end_of_an_arc_is_painted() {
        let timer = |sweep| {
            let mut scene = discs(&[110.0]);
            let style = Style::stroke(ColorToken::Ink, 2.0);
            scene.pen(Layer::Nodes, HitTarget::None).arc(Point::new(110.0, 55.0), 40.0, 0.0, sweep, style);
            scene
        };
        let mut damage = after(&[]);
        damage.update(&timer(0.252), 1.0);
        assert_eq!(damage.update(&timer(0.248), 1.0), Some(vec![Rect::new(140.0, 40.0, 20.0, 30.0)]));
        assert_eq!([0, 1].map(|index| damage.touches(index)), [false, true]);
    }

    #[test]
    fn a_change_of_paint_order_is_painted() {
        assert_ne!(after(&[110.0, 112.0]).update(&discs(&[112.0, 110.0]), 1.0), Some(Vec::new()));
    }

    #[test]
    fn an_unknown_or_rescaled_picture_is_painted_in_full() {
        let mut forgotten = after(&[10.0]);
        forgotten.forget();
        for (mut damage, scale) in [(forgotten, 1.0), (after(&[10.0]), 2.0)] {
            assert_eq!(damage.update(&discs(&[10.0]), scale), None);
            assert!(damage.touches(0));
        }
    }
}
