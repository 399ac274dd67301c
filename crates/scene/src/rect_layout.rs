//! Layout by cutting rectangles. Every result lies within the original and has no negative size, so content
//! that stays within its own rectangle cannot overlap other content.

use crate::{Point, Rect};

impl Rect {
    /// Removes up to `height` pixels from the top and returns them.
    pub fn take_top(&mut self, height: f64) -> Self {
        let taken = Self { height: height.min(self.height).max(0.0), ..*self };
        self.y += taken.height;
        self.height -= taken.height;
        taken
    }

    /// Removes up to `height` pixels from the bottom and returns them.
    pub fn take_bottom(&mut self, height: f64) -> Self {
        let height = height.min(self.height).max(0.0);
        self.height -= height;
        Self { y: self.bottom(), height, ..*self }
    }

    /// Removes up to `width` pixels from the left and returns them.
    pub fn take_left(&mut self, width: f64) -> Self {
        let taken = Self { width: width.min(self.width).max(0.0), ..*self };
        self.x += taken.width;
        self.width -= taken.width;
        taken
    }

    /// Removes up to `width` pixels from the right and returns them.
    pub fn take_right(&mut self, width: f64) -> Self {
        let width = width.min(self.width).max(0.0);
        self.width -= width;
        Self { x: self.right(), width, ..*self }
    }

    /// Returns a centred rectangle of at most the given size.
    #[must_use]
    pub fn centered(self, width: f64, height: f64) -> Self {
        Self::from_center(self.center(), width.min(self.width).max(0.0), height.min(self.height).max(0.0))
    }

    /// Shrinks the rectangle by `x` pixels on the left and right, and `y` at the top and bottom. A negative length
    /// has no effect; see [`Self::inflated`].
    #[must_use]
    pub fn inset(self, x: f64, y: f64) -> Self {
        self.centered(self.width - 2.0 * x, self.height - 2.0 * y)
    }

    /// Returns column `index` of `count` equal columns. The gap shrinks to at most a third of the pitch.
    #[must_use]
    pub fn column(self, index: usize, count: usize, gap: f64) -> Self {
        let (offset, width) = divide(self.width, index, count, gap);
        Self { x: self.x + offset, width, ..self }
    }

    /// Returns row `index` of `count` equal rows. The gap shrinks to at most a third of the pitch.
    #[must_use]
    pub fn row(self, index: usize, count: usize, gap: f64) -> Self {
        let (offset, height) = divide(self.height, index, count, gap);
        Self { y: self.y + offset, height, ..self }
    }

    /// Returns the point at the fractions `x` of the width and `y` of the height.
    #[must_use]
    pub fn at(self, x: f64, y: f64) -> Point {
        Point::new(self.x + x * self.width, self.y + y * self.height)
    }

    /// Moves the rectangle as little as possible into `bounds`. If it is larger, it is aligned top left.
    #[must_use]
    pub fn moved_into(self, bounds: Self) -> Self {
        let x = self.x.min(bounds.right() - self.width).max(bounds.x);
        Self { x, y: self.y.min(bounds.bottom() - self.height).max(bounds.y), ..self }
    }
}

/// Returns the offset and length of one of `count` equal parts of `length`.
fn divide(length: f64, index: usize, count: usize, gap: f64) -> (f64, f64) {
    let count = count.max(1) as f64;
    let gap = gap.min(length / count / 3.0);
    let pitch = (length + gap) / count;
    (index as f64 * pitch, pitch - gap)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parts_stay_within_the_original() {
        let mut rect = Rect::new(10.0, 20.0, 100.0, 50.0);
        assert_eq!(rect.column(1, 2, 10.0), Rect::new(65.0, 20.0, 45.0, 50.0));
        assert_eq!(rect.row(0, 2, 99.0).intersection(rect.row(1, 2, 99.0)), None);
        assert_eq!(rect.inset(80.0, 5.0), Rect::new(60.0, 25.0, 0.0, 40.0));
        assert_eq!(rect.take_left(30.0), Rect::new(10.0, 20.0, 30.0, 50.0));
        assert_eq!(rect.take_bottom(80.0), Rect::new(40.0, 20.0, 70.0, 50.0));
        assert_eq!(rect.take_top(5.0), Rect::new(40.0, 20.0, 70.0, 0.0));
    }
}
