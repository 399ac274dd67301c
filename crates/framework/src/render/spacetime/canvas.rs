//! The coordinate system that the parts of a space-time diagram share.

use faultscope_core::NodeId;
use faultscope_lab::Lab;
use faultscope_scene::{Rect, Scene};
use faultscope_sim::NetworkPartition;

use super::lanes::{LanePlacement, total_height};
use super::model::MessageArrow;
use super::{TimeWindow, x_within};

/// The scene and coordinate system of a diagram being drawn.
pub(super) struct Canvas<'a> {
    pub(super) scene: Scene,
    pub(super) window: TimeWindow,
    /// The end of the collected data, in microseconds.
    pub(super) until_us: u64,
    pub(super) lab: &'static Lab,
    pub(super) rows: &'a [LanePlacement],
    pub(super) partitions: &'a [(NetworkPartition, Option<u64>)],
    pub(super) left: f64,
    pub(super) right: f64,
    pub(super) top: f64,
}

impl Canvas<'_> {
    /// Maps a virtual time to an x coordinate, extrapolating outside the window.
    pub(super) fn x(&self, at_us: u64) -> f64 {
        x_within(self.window, (self.left, self.right), at_us)
    }

    /// Returns the lane that contains node `id`.
    pub(super) fn row(&self, id: NodeId) -> Option<&LanePlacement> {
        self.rows.iter().find(|placement| placement.row.nodes.contains(&id))
    }

    /// Returns the y coordinate of a node's centre line.
    pub(super) fn lane_y(&self, id: NodeId) -> Option<f64> {
        Some(self.top + self.row(id)?.middle())
    }

    /// Returns the area covered by the lanes.
    pub(super) fn area(&self) -> Rect {
        Rect::new(self.left, self.top, self.right - self.left, total_height(self.rows))
    }

    pub(super) fn message_color(&self, arrow: &MessageArrow) -> u8 {
        self.lab.message_kind(arrow.body.name()).map_or(7, |kind| kind.color_index)
    }

    /// Returns the y coordinate of a partition's line between two lanes.
    pub(super) fn partition_y(&self, partition: u32, (from, to): (f64, f64)) -> Option<f64> {
        let (partition, _) = self.partitions.iter().find(|(known, _)| known.id == partition)?;
        let low = from.min(to);
        let high = from.max(to);
        self.partition_boundaries(partition).into_iter().find(|&y| low < y && y < high)
    }

    /// Returns the boundaries between adjacent lanes that a partition separates.
    pub(super) fn partition_boundaries(&self, partition: &NetworkPartition) -> Vec<f64> {
        let separates = |upper: &LanePlacement, lower: &LanePlacement| {
            let (Some(&one), Some(&other)) = (upper.row.nodes.last(), lower.row.nodes.first()) else {
                return false;
            };
            partition.blocks(one, other) || partition.blocks(other, one)
        };
        let borders = self.rows.windows(2).filter(|pair| separates(&pair[0], &pair[1]));
        borders.map(|pair| self.top + pair[1].top).collect()
    }
}
