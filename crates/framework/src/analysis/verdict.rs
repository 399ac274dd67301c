//! The final verdict on a property, shared by the page and the CLI.
//!
//! An *eventually* property is evaluated under a fairness assumption: no fault is active
//! ([`World::active_faults`] is empty; message loss in the settings counts as a permanent fault), and there
//! has been neither an intervention nor progress for [`liveness_timeout_us`]. During that time messages are delivered, timers
//! fire and every node runs. If the assumption does not hold, the verdict is inconclusive and states why.
//!
//! # Rules for monitors and verdicts
//!
//! - An event is dated when it takes effect, not when another node learns of it. For a replicated service, that is when
//!   a majority of disks hold it, including writes that survived a crash.
//! - A monitor of durable state reads it whenever `Step::changes_disk` is set, whatever the kind of step.
//! - A safety monitor judges work when it ends. A copy in flight, or a record that a consumer still has, is not lost.
//! - An invariant whose premise never held is inconclusive.
//! - An earlier *met* does not cover later work. While that is stalled but not overdue, the verdict is inconclusive.
//! - A monitor that exceeds its limit, such as the linearizability checker, never counts as passing.
//! - Faults and settings outside a variant's assumptions are reported with its verdicts.
//! - The goal of breaking a naive variant needs a violation or an unmet liveness property, within the variant's
//!   assumptions, in a run that the closest correct variant withstands. A `Referee` applies the last two conditions, in
//!   the page as in `faultscope grade`.

use faultscope_lab::i18n::{LocalizedText, Wording, fill};
use faultscope_lab::obligation::{stalled_since_us, waiting_since_us};
use faultscope_lab::request_liveness::{self, StallReason};
use faultscope_lab::schema::Settings;
use faultscope_lab::units::format_duration;
use faultscope_lab::{Lab, Variant, liveness_timeout_us};
use faultscope_sim::{
    ActiveFault, Evidence, FaultKind, MonitorStatus, Property, PropertyKind, SimState, World,
};

use crate::run::session::Session;
use crate::strings;

/// The verdict on a property at the end of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PropertyVerdict {
    /// An *always* property was exercised and never violated.
    Held,
    /// An *eventually* property has held since this step, or a *sometimes* property was first witnessed at
    /// it.
    Reached {
        /// The step at which the property became true.
        step: u64,
        /// The step's time, in microseconds.
        at_us: u64,
        /// The evidence for a *sometimes* property.
        evidence: Evidence,
    },
    /// An *always* property was violated.
    Violated {
        /// The violating step.
        step: u64,
        /// The step's time, in microseconds.
        at_us: u64,
        /// The evidence of the violation.
        evidence: Evidence,
    },
    /// An *eventually* property is unmet although the world was healed for long enough.
    Unmet {
        /// The time without intervention in microseconds, or `None` if no events remain.
        quiet_us: Option<u64>,
    },
    /// An *eventually* property may yet be met, or the property was never exercised.
    Inconclusive(InconclusiveReason),
    /// A *sometimes* property was never witnessed.
    Unseen,
    /// The checker exceeded its limit.
    GaveUp {
        /// The step at which the checker gave up.
        step: u64,
        /// The step's time, in microseconds.
        at_us: u64,
        /// The number of states examined.
        states: u32,
    },
}

/// The result for one property in a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PropertyResult {
    /// The property's id.
    pub id: &'static str,
    /// Whether the property must hold always, eventually or sometimes.
    pub mode: PropertyKind,
    /// Whether the variant claims the property. A naive variant's claims may be false.
    pub is_claimed: bool,
    /// The verdict at the end of the run.
    pub verdict: PropertyVerdict,
    /// The number of times that the property's premise held.
    pub premises: u64,
    /// The reason why a liveness property is not met, if it is known.
    pub stall_reason: Option<StallReason>,
}

impl PropertyResult {
    /// Evaluates a property for a run that ended at `end_us` in the given state. `is_over` means that no
    /// actions remain scheduled.
    pub fn new(
        (lab, variant, settings): (&Lab, &dyn Variant, &Settings),
        property: &Property,
        state: &SimState,
        end_us: u64,
        is_over: bool,
    ) -> Self {
        let mut verdict = evaluate(property, state, end_us, is_over, liveness_timeout_us(variant, settings));
        // Message loss may legitimately stall a variant whose fault model excludes it.
        let tolerates_loss = variant.info().assumptions.faults.contains(&FaultKind::Loss);
        if matches!(verdict, PropertyVerdict::Unmet { .. })
            && !tolerates_loss
            && !state.world.active_faults().is_empty()
        {
            verdict = PropertyVerdict::Inconclusive(InconclusiveReason::FaultActive(ActiveFault::Lossy));
        }
        let is_pending = matches!(verdict, PropertyVerdict::Unmet { .. } | PropertyVerdict::Inconclusive(_))
            && verdict != PropertyVerdict::Inconclusive(InconclusiveReason::NoRequests);
        let is_stalled = property.id == request_liveness::STRINGS.id && is_pending;
        Self {
            id: property.id,
            mode: property.kind,
            is_claimed: variant.claims(property.id),
            stall_reason: match is_stalled {
                true => request_liveness::stall_reason(variant, settings, &state.world),
                // Only monitors of requests track their obligation. Any other text describes the final verdict.
                false if variant.info().traits.monitors_requests => property
                    .obligation()
                    .filter(|_| is_pending)
                    .and_then(|it| StallReason::missing(lab, property, it)),
                false => StallReason::missing(lab, property, Evidence::default())
                    .filter(|_| matches!(verdict, PropertyVerdict::Unmet { .. })),
            },
            verdict,
            premises: property.premise_count,
        }
    }

    /// Explains a verdict that has no evidence of its own.
    pub fn reason<'a>(&self, wording: impl Into<Wording<'a>>) -> Option<String> {
        explain_verdict(&self.verdict, self.stall_reason.as_ref(), wording.into())
    }

    /// Returns whether a safety property was violated or a liveness property is unmet.
    pub const fn is_violated(&self) -> bool {
        self.verdict.is_violated()
    }

    /// Returns the evidence of a violation or witness. *Eventually* properties have none.
    pub fn reportable_evidence(&self) -> Option<&Evidence> {
        self.verdict.evidence().filter(|_| self.mode != PropertyKind::Eventually)
    }
}

/// The reason why a verdict is inconclusive.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum InconclusiveReason {
    /// Scheduling is manual, so fairness cannot be assumed.
    ManualSchedule,
    /// A fault is still active.
    FaultActive(ActiveFault),
    /// Too little time has passed since the last intervention or progress.
    TooSoon {
        /// The time without intervention, in microseconds.
        quiet_us: u64,
        /// The time required, in microseconds.
        needed_us: u64,
    },
    /// The premise of an *always* property never held, or an *eventually* property was never requested.
    Vacuous,
    /// No command was issued.
    NoRequests,
    /// Every unanswered request was abandoned when its node crashed.
    RequestsAbandoned,
}

impl PropertyVerdict {
    /// Returns whether a safety property was violated or a liveness property is unmet.
    pub const fn is_violated(&self) -> bool {
        matches!(self, Self::Violated { .. } | Self::Unmet { .. })
    }

    /// Returns whether the property was exercised but the run could not decide it. Unlike a property that was
    /// never exercised, this may hide a violation.
    pub const fn is_undecided(&self) -> bool {
        use InconclusiveReason::{FaultActive, ManualSchedule, TooSoon};
        matches!(
            self,
            Self::GaveUp { .. } | Self::Inconclusive(FaultActive(_) | ManualSchedule | TooSoon { .. })
        )
    }

    /// Returns whether the run demonstrates the property. Undecided verdicts do not.
    pub const fn is_satisfied(&self) -> bool {
        matches!(self, Self::Held | Self::Reached { .. })
    }

    /// Returns the step and time that the verdict refers to.
    pub const fn step_and_time(&self) -> Option<(u64, u64)> {
        match self {
            Self::Reached { step, at_us, .. }
            | Self::Violated { step, at_us, .. }
            | Self::GaveUp { step, at_us, .. } => Some((*step, *at_us)),
            Self::Held | Self::Unmet { .. } | Self::Inconclusive(_) | Self::Unseen => None,
        }
    }

    /// Returns the evidence of a violation or witness.
    pub const fn evidence(&self) -> Option<&Evidence> {
        match self {
            Self::Reached { evidence, .. } | Self::Violated { evidence, .. } => Some(evidence),
            _ => None,
        }
    }

    /// Returns the name used in traces.
    pub const fn name(&self, mode: PropertyKind) -> &'static str {
        match self {
            Self::Held => "held",
            Self::Reached { .. } if matches!(mode, PropertyKind::Sometimes) => "seen",
            Self::Reached { .. } => "met",
            Self::Violated { .. } => "violated",
            Self::Unmet { .. } => "unmet",
            Self::Inconclusive(_) => "inconclusive",
            Self::Unseen => "unseen",
            Self::GaveUp { .. } => "gave_up",
        }
    }

    /// Returns the display label.
    pub const fn title(&self, mode: PropertyKind) -> LocalizedText {
        match self {
            Self::Held => strings::VERDICT_HELD,
            Self::Reached { .. } if matches!(mode, PropertyKind::Sometimes) => strings::VERDICT_SEEN,
            Self::Reached { .. } => strings::VERDICT_MET,
            Self::Violated { .. } => strings::VERDICT_VIOLATED,
            Self::Unmet { .. } => strings::VERDICT_UNMET,
            Self::Inconclusive(_) => strings::VERDICT_INCONCLUSIVE,
            Self::Unseen => strings::VERDICT_UNSEEN,
            Self::GaveUp { .. } => strings::VERDICT_GAVE_UP,
        }
    }

    /// Explains an unmet, inconclusive or undecided verdict.
    pub fn reason(&self, wording: Wording<'_>) -> Option<String> {
        let lang = wording.lang;
        Some(match self {
            Self::Unmet { quiet_us: Some(quiet_us) } => {
                fill!(strings::REASON_STABLE, lang, time = format_duration(*quiet_us))
            }
            Self::Unmet { quiet_us: None } => strings::REASON_QUIESCENT.get(lang).to_owned(),
            Self::Inconclusive(reason) => reason.describe(wording),
            Self::GaveUp { states: 0, .. } => strings::REASON_STALE_REPLY.get(lang).to_owned(),
            Self::GaveUp { states, .. } => {
                fill!(strings::REASON_STATE_LIMIT, lang, count = states)
            }
            _ => return None,
        })
    }
}

impl InconclusiveReason {
    /// Describes the reason in one sentence.
    pub fn describe(self, wording: Wording<'_>) -> String {
        let lang = wording.lang;
        match self {
            Self::ManualSchedule => strings::REASON_MANUAL.get(lang).to_owned(),
            Self::FaultActive(fault) => describe_active_fault(fault, wording),
            Self::TooSoon { quiet_us, needed_us } => fill!(
                strings::REASON_TOO_SOON,
                lang,
                quiet = format_duration(quiet_us),
                needed = format_duration(needed_us)
            ),
            Self::Vacuous => strings::REASON_VACUOUS.get(lang).to_owned(),
            Self::NoRequests => strings::REASON_NO_COMMANDS.get(lang).to_owned(),
            Self::RequestsAbandoned => strings::REASON_CALLER_CRASHED.get(lang).to_owned(),
        }
    }
}

/// Explains a verdict, starting with the stall reason if there is one.
pub fn explain_verdict(
    verdict: &PropertyVerdict,
    cause: Option<&StallReason>,
    wording: Wording<'_>,
) -> Option<String> {
    let reason = verdict.reason(wording);
    let Some(cause) = cause.map(|cause| cause.describe(wording)) else { return reason };
    let both = |reason: String| fill!(strings::REASON_WITH_CAUSE, wording.lang, cause, reason);
    Some(reason.map_or_else(|| cause.clone(), both))
}

fn describe_active_fault(fault: ActiveFault, wording: Wording<'_>) -> String {
    let (text, node) = match fault {
        ActiveFault::Partition(_) => (strings::REASON_PARTITION, None),
        ActiveFault::Network => (strings::REASON_NETWORK, None),
        ActiveFault::Link { from, .. } => (strings::REASON_LINK, Some(from)),
        ActiveFault::Held(name) => (strings::REASON_HELD, Some(name.from)),
        ActiveFault::Down(node) => (strings::REASON_DOWN, Some(node)),
        ActiveFault::Paused(node) => (strings::REASON_PAUSED, Some(node)),
        ActiveFault::Disk(node) => (strings::REASON_DISK, Some(node)),
        ActiveFault::Clock(node) => (strings::REASON_CLOCK, Some(node)),
        ActiveFault::Processor(node) => (strings::REASON_PROCESSOR, Some(node)),
        ActiveFault::Lossy => (strings::REASON_LOSSY, None),
    };
    let node = node.map(|node| node.to_string()).unwrap_or_default();
    fill!(text, wording, node)
}

/// Returns the verdict on `property` at the session's last simulated step.
pub fn for_session(session: &Session, property: &Property) -> PropertyVerdict {
    evaluate_property(session, property).verdict
}

/// Returns the full result for `property` at the session's last simulated step.
pub fn evaluate_property(session: &Session, property: &Property) -> PropertyResult {
    let is_over = !session.run().has_pending_action();
    let context = (session.lab(), session.variant(), session.settings());
    PropertyResult::new(context, property, session.run().head(), session.end_us(), is_over)
}

/// Computes the verdict for a run that ended at `end_us` in the given state. `is_over` means that no actions
/// remain scheduled, and `needed_us` is the liveness timeout.
pub fn evaluate(
    property: &Property,
    state: &SimState,
    end_us: u64,
    is_over: bool,
    needed_us: u64,
) -> PropertyVerdict {
    let reported = evaluate_status(property, state, end_us, is_over, needed_us);
    let may_hide_work = property.kind == PropertyKind::Eventually
        && matches!(
            reported,
            PropertyVerdict::Reached { .. } | PropertyVerdict::Inconclusive(InconclusiveReason::Vacuous)
        );
    let stalled_us = may_hide_work.then(|| stalled_since_us(property, &state.world, end_us, needed_us));
    // The work may be waiting for the user's next command, so the run does not count as over.
    stalled_us
        .flatten()
        .map_or(reported, |since_us| evaluate_pending(&state.world, since_us, end_us, false, needed_us))
}

/// Computes the verdict from what the monitor has reported, with the arguments of [`evaluate`].
fn evaluate_status(
    property: &Property,
    state: &SimState,
    end_us: u64,
    is_over: bool,
    needed_us: u64,
) -> PropertyVerdict {
    match (property.kind, &property.status) {
        (_, MonitorStatus::LimitExceeded { step, at_us, states }) => {
            PropertyVerdict::GaveUp { step: *step, at_us: *at_us, states: *states }
        }
        (PropertyKind::Always, MonitorStatus::Triggered { step, at_us, evidence }) => {
            PropertyVerdict::Violated { step: *step, at_us: *at_us, evidence: evidence.clone() }
        }
        (_, MonitorStatus::Triggered { step, at_us, evidence }) => {
            PropertyVerdict::Reached { step: *step, at_us: *at_us, evidence: evidence.clone() }
        }
        (_, MonitorStatus::Undecided | MonitorStatus::Satisfied { .. })
            if property.id == request_liveness::STRINGS.id =>
        {
            evaluate_request_liveness(property, &state.world, end_us, is_over, needed_us)
        }
        (_, MonitorStatus::Satisfied { step, at_us }) => {
            PropertyVerdict::Reached { step: *step, at_us: *at_us, evidence: Evidence::default() }
        }
        (PropertyKind::Always, MonitorStatus::Undecided) if property.premise_count == 0 => {
            PropertyVerdict::Inconclusive(InconclusiveReason::Vacuous)
        }
        (PropertyKind::Always, MonitorStatus::Undecided) => PropertyVerdict::Held,
        (PropertyKind::Sometimes, MonitorStatus::Undecided) => PropertyVerdict::Unseen,
        (PropertyKind::Eventually, MonitorStatus::Undecided) => {
            match waiting_since_us(property, &state.world, needed_us) {
                Some(since_us) => evaluate_pending(&state.world, since_us, end_us, is_over, needed_us),
                None => PropertyVerdict::Inconclusive(InconclusiveReason::Vacuous),
            }
        }
    }
}

/// Evaluates request liveness. Requests younger than the timeout do not count against it.
fn evaluate_request_liveness(
    property: &Property,
    world: &World,
    end_us: u64,
    is_over: bool,
    needed_us: u64,
) -> PropertyVerdict {
    let requested_us = request_liveness::oldest_request(world).map(|(_, requested_us)| requested_us);
    let is_overdue =
        requested_us.is_some_and(|requested_us| end_us.saturating_sub(requested_us) >= needed_us);
    match (requested_us, property.status.step_and_time()) {
        (_, Some((step, at_us))) if !is_overdue => {
            PropertyVerdict::Reached { step, at_us, evidence: Evidence::default() }
        }
        (Some(requested_us), _) => evaluate_pending(world, requested_us, end_us, is_over, needed_us),
        (None, _) if world.pending_commands().next().is_some() => {
            PropertyVerdict::Inconclusive(InconclusiveReason::RequestsAbandoned)
        }
        (None, _) => PropertyVerdict::Inconclusive(InconclusiveReason::NoRequests),
    }
}

/// Evaluates a pending *eventually* property that was requested at `requested_us`.
fn evaluate_pending(
    world: &World,
    requested_us: u64,
    end_us: u64,
    is_over: bool,
    needed_us: u64,
) -> PropertyVerdict {
    if world.is_manual() {
        return PropertyVerdict::Inconclusive(InconclusiveReason::ManualSchedule);
    }
    match world.active_faults().first() {
        None => {}
        // No message remains that could be lost or delivered.
        Some(ActiveFault::Lossy) if is_over && world.is_quiescent() => {
            return PropertyVerdict::Unmet { quiet_us: None };
        }
        Some(fault) => return PropertyVerdict::Inconclusive(InconclusiveReason::FaultActive(*fault)),
    }
    let quiet_us = end_us.saturating_sub(world.last_intervention_us().max(requested_us));
    if quiet_us >= needed_us {
        return PropertyVerdict::Unmet { quiet_us: Some(quiet_us) };
    }
    if is_over && world.is_quiescent() {
        return PropertyVerdict::Unmet { quiet_us: None };
    }
    PropertyVerdict::Inconclusive(InconclusiveReason::TooSoon { quiet_us, needed_us })
}
