//! Trace notes of the monitoring protocol and the rules that they cite.

use faultscope_core::{NodeId, cite};
use serde::Serialize;

use super::Rule;
use super::message::AlertKind;

/// An event reported by a monitoring node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Note)]
#[expect(missing_docs, reason = "the lab's strings describe each field")]
pub enum Note {
    /// A target started or resumed responding to scrapes.
    #[note(decision, cites(Scrape))]
    Answers { target: NodeId },
    /// A target stopped responding to scrapes.
    #[note(cites(Scrape))]
    Silent { target: NodeId },
    /// A removed target was marked stale.
    #[note(decision, cites(Stale))]
    WentStale { target: NodeId },
    /// A target's last sample left the lookback window.
    #[note(decision, cites(Lookback))]
    Forgotten { target: NodeId },
    /// An alert started firing.
    #[note(decision)]
    #[note(cites = if *cause == AlertKind::Restart { cite![Rule::Event] } else { cite![Rule::Hold] })]
    Fires { cause: AlertKind, target: NodeId },
    /// The monitor identified a root cause.
    #[note(decision, cites(Blame, TraceCalls))]
    Blames { target: NodeId },
    /// The notifier's dead man's switch fired because the monitor is silent.
    #[note(decision, cites(DeadMansSwitch))]
    NobodyWatches,
    /// The notifier resolved alerts that were not refreshed.
    #[note(cites(Resolve, DeadMansSwitch))]
    TakenForOver,
    /// The on-call engineer received a page with this many alerts.
    #[note(decision, cites(Group))]
    Told { alarms: u32 },
}
