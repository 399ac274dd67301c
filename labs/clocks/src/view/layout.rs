//! The positions of timelines and events.
//!
//! Events keep their order in time, but are spaced by the size of their timestamps, so neither a burst nor a pause
//! hides any. An offset is a distance in pixels along the timelines.

use faultscope_lab::prelude::*;
use faultscope_protocol::clocks::logical::{Timestamp, Vector, process_index};

use super::history::Entry;
use super::stamp::{scalar, vector_width};

/// An entry in view, and its offset.
pub(super) type Placed<'a> = (&'a Entry, f64);

pub(super) struct Layout<'a> {
    pub(super) area: Rect,
    /// Whether time runs downwards instead of to the right.
    pub(super) is_vertical: bool,
    /// Whether there is space for large events, with labels on either side.
    pub(super) is_spacious: bool,
    pub(super) processes: usize,
    /// The length of a timeline.
    pub(super) length: f64,
    /// The extent across all timelines.
    pub(super) breadth: f64,
    /// The latest entries that fit, the oldest first.
    pub(super) entries: Vec<Placed<'a>>,
    /// The offset from which a timeline stands for the present.
    pub(super) present: f64,
    /// The time at offset zero.
    start_us: u64,
}

impl<'a> Layout<'a> {
    pub(super) fn new(area: Rect, is_vertical: bool, processes: usize, entries: &'a [Entry]) -> Self {
        let (length, breadth) =
            if is_vertical { (area.height, area.width) } else { (area.width, area.height) };
        let is_spacious = !is_vertical && breadth >= 105.0 * processes as f64;
        let mut layout = Self {
            area,
            is_vertical,
            is_spacious,
            processes,
            length,
            breadth,
            entries: Vec::new(),
            present: 0.0,
            start_us: 0,
        };
        layout.place(entries);
        layout
    }

    fn place(&mut self, entries: &'a [Entry]) {
        let width = |entry: &Entry| {
            let timestamp = entry.event.timestamp;
            timestamp.vector().map_or(0.0, vector_width).max(self.marker_width(timestamp)) + 12.0
        };
        // The least distances between events of one process, the ends of a message, and any two events.
        let (pitch, flight, step) = if self.is_vertical {
            (28.0, 16.0, 6.0)
        } else {
            (entries.iter().map(width).fold(72.0, f64::max), 50.0, 26.0)
        };
        for entry in entries {
            let after = |&(other, offset): &Placed<'_>| match other.event.process == entry.event.process {
                true => offset + pitch,
                false if other.is_send_of(&entry.event) => offset + flight,
                false => offset + step,
            };
            let offset = self.entries.iter().map(after).fold(0.6 * pitch, f64::max);
            self.entries.push((entry, offset));
        }
        let Some(&(_, last)) = self.entries.last() else { return };
        let end = self.length - if self.is_vertical { 48.0 } else { 1.5 * pitch };
        let scale = (end / last).clamp(1.0, 1.6);
        for (entry, offset) in &mut self.entries {
            *offset = *offset * scale - (last - end).max(0.0);
            if *offset < pitch / 2.0 {
                self.start_us = entry.at_us;
            }
        }
        self.entries.retain(|&(_, offset)| offset >= pitch / 2.0);
        self.present = (last * scale).min(end) + 16.0;
    }

    /// Returns the entries in view that were not rejected.
    pub(super) fn events(&self) -> impl DoubleEndedIterator<Item = Placed<'a>> {
        self.entries.iter().copied().filter(|(entry, _)| entry.rejection.is_none())
    }

    pub(super) fn process_ids(&self) -> impl Iterator<Item = NodeId> {
        (1..=self.processes as u16).map(NodeId::server)
    }

    pub(super) fn point(&self, offset: f64, across: f64) -> Point {
        self.area.at(0.0, 0.0)
            + if self.is_vertical { Point::new(across, offset) } else { Point::new(offset, across) }
    }

    /// Returns the point at `offset` on the timeline of `process`.
    pub(super) fn on_line(&self, process: NodeId, offset: f64) -> Point {
        let margins = match (self.is_vertical, self.is_spacious) {
            (true, _) => (self.lane_width() / 2.0, self.lane_width() / 2.0),
            (false, true) => (94.0, 54.0),
            (false, false) => (58.0, 30.0),
        };
        // `point` turns the lanes if time runs downwards.
        let lanes = Lanes::arrows(Rect::new(0.0, 0.0, self.length, self.breadth), self.processes, margins);
        self.point(offset, lanes.lane(process_index(process)).y)
    }

    pub(super) fn lane_width(&self) -> f64 {
        self.breadth / self.processes as f64
    }

    /// Returns the offset at which the next event is expected.
    pub(super) fn next_offset(&self) -> f64 {
        self.present + if self.is_vertical { 14.0 } else { 54.0 }
    }

    /// Returns the time at an offset, or `None` unless it lies strictly between two entries or before the first.
    pub(super) fn time_us(&self, offset: f64) -> Option<u64> {
        let before = self.entries.iter().rfind(|placed| placed.1 <= offset);
        let (from_us, from) = before.map_or((self.start_us, 0.0), |&(entry, at)| (entry.at_us, at));
        let &(next, to) = self.entries.iter().find(|placed| placed.1 > offset)?;
        let span_us = next.at_us.checked_sub(from_us + 2)?;
        Some(from_us + 1 + (span_us as f64 * (offset - from) / (to - from)) as u64)
    }

    /// Returns whether a label fits between an event and the next timeline.
    pub(super) fn has_labels(&self) -> bool {
        !self.is_vertical && self.lane_width() >= 65.0
    }

    /// Returns the vector to draw on the timeline itself, where there is no space for both kinds of timestamp.
    pub(super) fn inline_vector(&self, timestamp: Timestamp) -> Option<Vector> {
        timestamp.vector().filter(|&vector| {
            if self.is_vertical { vector_width(vector) <= self.lane_width() } else { !self.has_labels() }
        })
    }

    fn marker_width(&self, timestamp: Timestamp) -> f64 {
        let text_width = || font::TITLE.width_of(&scalar(timestamp).to_string()) + 10.0;
        let width = self.inline_vector(timestamp).map_or_else(text_width, vector_width);
        if self.is_vertical { width.min(self.lane_width()) } else { width }
    }

    /// Returns the bounds of an event.
    pub(super) fn marker(&self, (entry, offset): Placed<'_>) -> Rect {
        let size = if self.is_spacious { 30.0 } else { 21.0 };
        let width = if entry.rejection.is_some() { 64.0 } else { self.marker_width(entry.event.timestamp) };
        Rect::from_center(self.on_line(entry.event.process, offset), width.max(size), size)
            .moved_into(self.area)
    }
}
