//! The latest edits of each replica, for the captions and the merge preview.

use faultscope_protocol::crdt::{Command, Note, Replica, Tag};
use faultscope_sim::History;

use crate::{Step, World};

/// The number of edits that are kept for each replica.
const MAX_EDITS: u32 = 12;

/// Recent edits, the oldest first.
#[derive(Clone, Default)]
pub(crate) struct Edits(pub(super) Vec<(Tag, Command)>);

impl History<Replica> for Edits {
    fn record(&mut self, _: World<'_>, step: Step<'_>) {
        for note in step.notes() {
            if let Note::Edited { operation, .. } = note {
                // The upper bound drops the edits of a replica that has since lost its disk.
                let Tag { replica, sequence } = operation.tag;
                let recent = sequence.saturating_sub(MAX_EDITS - 1)..sequence;
                self.0.retain(|(tag, _)| tag.replica != replica || recent.contains(&tag.sequence));
                self.0.push((operation.tag, operation.command));
            }
        }
    }
}
