//! Traces the line on which the depths of a grid are zero, by the marching squares algorithm.
//!
//! Think of each sample as a square cell. The line passes wherever an inside cell, with a positive depth, has an outside
//! neighbour. The trace walks along these cell edges, with the inside on its right, until it is back at its start. Each
//! edge yields one point, which is interpolated between the two samples so that the line has no steps.

use faultscope_scene::{Point, Segment, edge_distance};

use super::grid::Grid;

/// A point of the contour is left out if it is this close to the line from the last corner to the next point, in pixels.
const TOLERANCE: f64 = 0.15;

/// The line around the samples with a positive depth.
pub(super) struct Contour<'a> {
    pub(super) grid: &'a Grid,
    /// The depth of each sample. The outermost must be outside, so that every inside sample has all its neighbours.
    pub(super) depths: &'a [f64],
}

/// A side of a cell, and the direction of the neighbour there.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Side {
    Left,
    Top,
    Right,
    Bottom,
}

impl Side {
    const fn clockwise(self) -> Self {
        match self {
            Self::Left => Self::Top,
            Self::Top => Self::Right,
            Self::Right => Self::Bottom,
            Self::Bottom => Self::Left,
        }
    }

    const fn counterclockwise(self) -> Self {
        match self {
            Self::Left => Self::Bottom,
            Self::Top => Self::Left,
            Self::Right => Self::Top,
            Self::Bottom => Self::Right,
        }
    }
}

/// A side of an inside cell whose neighbour on that side is outside.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Edge {
    /// The sample of the inside cell.
    sample: usize,
    side: Side,
}

impl Contour<'_> {
    /// Returns a closed polyline for each piece of the area, and for each hole.
    pub(super) fn trace(&self) -> Vec<Segment> {
        let mut segments = Vec::new();
        // Every loop includes the left side of some cell, so it is enough to look for those.
        let mut is_left_side_traced = vec![false; self.depths.len()];
        for sample in 1..self.depths.len() {
            if !is_left_side_traced[sample] && self.is_inside(sample) && !self.is_inside(sample - 1) {
                self.trace_loop(Edge { sample, side: Side::Left }, &mut is_left_side_traced, &mut segments);
            }
        }
        segments
    }

    /// Adds the loop through `start` to `segments`, and records the left sides that it passes.
    fn trace_loop(&self, start: Edge, is_left_side_traced: &mut [bool], segments: &mut Vec<Segment>) {
        let mut last_corner = self.zero_crossing(start);
        segments.push(Segment::Move(last_corner));
        let mut edge = self.next_edge(start);
        while edge != start {
            if edge.side == Side::Left {
                is_left_side_traced[edge.sample] = true;
            }
            let next_edge = self.next_edge(edge);
            let point = self.zero_crossing(edge);
            let next_point = self.zero_crossing(next_edge);
            let is_corner = edge_distance(last_corner, next_point, point) > TOLERANCE;
            if is_corner {
                segments.push(Segment::Line(point));
                last_corner = point;
            }
            edge = next_edge;
        }
        segments.push(Segment::Close);
    }

    /// Returns the edge that follows `edge`. On the left side of cell `S`, for example, the walk heads upwards:
    ///
    /// ```text
    /// D A    If A (ahead) is outside, it turns right, onto the top of S.
    /// . S    If A and D (diagonal) are inside, it turns left, onto the bottom of D.
    ///        If only A is inside, it goes straight on, along the left side of A.
    /// ```
    fn next_edge(&self, edge: Edge) -> Edge {
        let heading = edge.side.clockwise();
        let ahead = self.neighbor(edge.sample, heading);
        if !self.is_inside(ahead) {
            return Edge { sample: edge.sample, side: heading };
        }
        let diagonal = self.neighbor(ahead, edge.side);
        if self.is_inside(diagonal) {
            Edge { sample: diagonal, side: edge.side.counterclockwise() }
        } else {
            Edge { sample: ahead, side: edge.side }
        }
    }

    /// Returns the point between the two samples of `edge` at which the depth is zero.
    fn zero_crossing(&self, edge: Edge) -> Point {
        let inner = edge.sample;
        let outer = self.neighbor(inner, edge.side);
        let fraction = self.depths[inner] / (self.depths[inner] - self.depths[outer]);
        self.grid.point(inner).lerp(self.grid.point(outer), fraction)
    }

    fn is_inside(&self, sample: usize) -> bool {
        self.depths[sample] > 0.0
    }

    const fn neighbor(&self, sample: usize, side: Side) -> usize {
        match side {
            Side::Left => sample - 1,
            Side::Top => sample - self.grid.columns,
            Side::Right => sample + 1,
            Side::Bottom => sample + self.grid.columns,
        }
    }
}
