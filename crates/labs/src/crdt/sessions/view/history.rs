//! What the diagram remembers: each client's latest read with its anomaly, and the latest note.

use faultscope_framework::lab::prelude::*;
use faultscope_protocol::crdt::sessions::{Guarantee, Note, Sessions, Versions};

use crate::crdt::sessions::properties::Past;
use crate::crdt::sessions::{Step, World, query, strings};

#[derive(Clone, Default)]
pub(in crate::crdt) struct Recent {
    written: Past,
    read: Past,
    /// The latest versions that any replica has applied.
    pub(super) newest: Versions,
    /// The verdict on each client's latest read, whether or not its guarantee allows the anomaly.
    pub(super) verdicts: [Option<(LocalizedText, Tint)>; 3],
    /// The guarantee of the latest read, which a command may have chosen.
    pub(super) guarantee: Option<Guarantee>,
    pub(super) note: Option<(NodeId, Note)>,
}

impl Recent {
    fn judge(&self, index: usize, versions: Versions) -> (LocalizedText, Tint) {
        if !versions.covers(self.written.sessions[index]) {
            (strings::MISSES_OWN_WRITE, Tint::Danger)
        } else if !versions.covers(self.read.sessions[index]) {
            (strings::WENT_BACKWARDS, Tint::Danger)
        } else if self.written.missing_from(versions).or(self.read.missing_from(versions)).is_some() {
            (strings::NOT_A_PREFIX, Tint::Danger)
        } else if !versions.covers(self.newest) {
            (strings::STALE, Tint::Warn)
        } else {
            (strings::CURRENT, Tint::Ok)
        }
    }
}

impl History<Sessions> for Recent {
    fn record(&mut self, _: World<'_>, step: Step<'_>) {
        let Some(id) = step.node else { return };
        for note in step.notes() {
            match *note {
                Note::Applied { versions } => self.newest.merge(versions),
                Note::ReadDone { versions, .. } => {
                    self.verdicts[query::index(id)] = Some(self.judge(query::index(id), versions));
                }
                Note::ReadStarted { guarantee } => self.guarantee = Some(guarantee),
                _ => {}
            }
            self.written.record(Guarantee::Own, id, note);
            self.read.record(Guarantee::Monotonic, id, note);
            self.note = Some((id, *note));
        }
    }
}
