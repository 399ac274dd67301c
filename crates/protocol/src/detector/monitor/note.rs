//! Trace notes of the monitoring protocol and the rules that they cite.

use faultscope_core::{CitedRules, NodeId, cite};
use serde::Serialize;

use super::Rule;
use super::message::AlertKind;

/// An event reported by a monitoring node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[expect(missing_docs, reason = "the lab's strings describe each field")]
pub enum Note {
    /// A target started or resumed responding to scrapes.
    Answers { target: NodeId },
    /// A target stopped responding to scrapes.
    Silent { target: NodeId },
    /// A removed target was marked stale.
    WentStale { target: NodeId },
    /// A target's last sample left the lookback window.
    Forgotten { target: NodeId },
    /// An alert started firing.
    Fires { cause: AlertKind, target: NodeId },
    /// The monitor identified a root cause.
    Blames { target: NodeId },
    /// The notifier's dead man's switch fired because the monitor is silent.
    NobodyWatches,
    /// The notifier resolved alerts that were not refreshed.
    TakenForOver,
    /// The on-call engineer received a page with this many alerts.
    Told { alarms: u32 },
}

impl faultscope_core::Note for Note {
    fn name(&self) -> &'static str {
        match self {
            Self::Answers { .. } => "answers",
            Self::Silent { .. } => "silent",
            Self::WentStale { .. } => "went stale",
            Self::Forgotten { .. } => "forgotten",
            Self::Fires { .. } => "fires",
            Self::Blames { .. } => "blames",
            Self::NobodyWatches => "nobody watches",
            Self::TakenForOver => "taken for over",
            Self::Told { .. } => "told",
        }
    }

    fn rules(&self) -> CitedRules {
        match self {
            Self::Answers { .. } | Self::Silent { .. } => cite![Rule::Scrape],
            Self::WentStale { .. } => cite![Rule::Stale],
            Self::Forgotten { .. } => cite![Rule::Lookback],
            Self::Fires { cause: AlertKind::Restart, .. } => cite![Rule::Event],
            Self::Fires { .. } => cite![Rule::Hold],
            Self::Blames { .. } => cite![Rule::Blame, Rule::TraceCalls],
            Self::NobodyWatches => cite![Rule::DeadMansSwitch],
            Self::TakenForOver => cite![Rule::Resolve, Rule::DeadMansSwitch],
            Self::Told { .. } => cite![Rule::Group],
        }
    }

    fn is_decision(&self) -> bool {
        !matches!(self, Self::Silent { .. } | Self::TakenForOver)
    }
}
