//! Request liveness: every client command eventually gets a reply. Checked in every lab that has clients.
//!
//! A closed-loop client always has a request outstanding, so a request is overdue only once it exceeds the
//! variant's liveness timeout. Requests pending at a node when it crashes are abandoned.
//!
//! The property's id is `answered`. Only an `unfair` variant, such as a lock without a queue, does not claim it. A
//! request's deadline restarts whenever an older request is answered.

use std::fmt::Display;

use faultscope_core::NodeId;
use faultscope_sim::{
    Evidence, FnMonitor, Observation, Property, PropertyId, PropertyKind, Status, Step, StepKind, World,
};

use crate::i18n::{LocalizedText, Wording};
use crate::schema::Settings;
use crate::strings;
use crate::units::format_duration;
use crate::{Lab, PropertyStrings, Variant, liveness_timeout_us};

/// The property's id.
pub const ANSWERED: PropertyId = PropertyId::unchecked("answered");

/// The property's strings. Labs do not list them among their own.
pub const STRINGS: PropertyStrings = PropertyStrings {
    id: ANSWERED.as_str(),
    title: strings::LIVENESS_TITLE,
    description: strings::LIVENESS_DESCRIPTION,
    evidence: None,
};

/// The reason why a request has no reply, as a localisable message.
///
/// A lab creates it from the struct that a `stall` block of its catalogue generates.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StallReason {
    template: LocalizedText,
    values: Evidence,
}

impl StallReason {
    /// Creates a reason from a lowercase template without a full stop, such as `{node} is down`, without checking
    /// that `values` match its placeholders.
    pub fn unchecked(template: LocalizedText, values: &[(&'static str, &dyn Display)]) -> Self {
        Self { template, values: Evidence::unchecked(values) }
    }

    /// Describes what a liveness property is still waiting for, given the values of its text's placeholders.
    pub fn missing(lab: &Lab, property: &Property, values: Evidence) -> Option<Self> {
        Some(Self { template: lab.property(property.id)?.evidence?, values })
    }

    /// Formats the reason.
    pub fn describe<'a>(&self, wording: impl Into<Wording<'a>>) -> String {
        wording.into().fill_evidence(self.template, &self.values)
    }
}

/// Creates the property, or returns `None` if the variant has no client commands. Also returns `None` if its
/// clients time out, because a timeout would count as a reply.
pub fn property(variant: &dyn Variant, settings: &Settings) -> Option<Property> {
    let has_clients = variant.commands().iter().any(|command| command.target.is_client())
        && !variant.info().traits.monitors_requests;
    let timeout_us = liveness_timeout_us(variant, settings);
    let deadline = RequestDeadline { timeout_us, deadline_us: u64::MAX };
    has_clients
        .then(|| Property::new(ANSWERED, PropertyKind::Eventually, FnMonitor::boxed(deadline, observe)))
}

/// The deadline of the oldest pending request, or `u64::MAX` if there is none.
#[derive(Clone, Hash)]
struct RequestDeadline {
    timeout_us: u64,
    deadline_us: u64,
}

fn observe(deadline: &mut RequestDeadline, world: &World, step: &Step) -> Observation {
    if matches!(step.kind, StepKind::Command | StepKind::Reply | StepKind::Crash) {
        let requested_us = oldest_request(world).map(|(_, requested_us)| requested_us);
        deadline.deadline_us =
            requested_us.map_or(u64::MAX, |requested_us| requested_us.saturating_add(deadline.timeout_us));
    }
    if step.at_us >= deadline.deadline_us {
        return Observation::Pending;
    }
    if step.kind == StepKind::Reply { Observation::Held } else { Observation::NotApplicable }
}

/// Returns the node with the oldest pending request and the time since which it has been the oldest, in microseconds.
///
/// A request may be queued behind older ones, so a reply to one of those counts as progress. There are only finitely
/// many, so a request that is never answered still becomes overdue.
pub fn oldest_request(world: &World) -> Option<(NodeId, u64)> {
    world.live_commands().next().map(|request| (request.node, request.progress_us))
}

/// Explains why requests are stalled, preferring the variant's reason to a generic one.
pub fn stall_reason(variant: &dyn Variant, settings: &Settings, world: &World) -> Option<StallReason> {
    variant.stall_reason(world, settings).or_else(|| {
        let (id, requested_us) = oldest_request(world)?;
        let node = world.node(id)?;
        let others = || world.servers().filter(|server| server.id != id && server.status != Status::Absent);
        let cannot_receive =
            others().count() > 0 && others().all(|server| world.is_partitioned(server.id, id));
        let cannot_send = others().count() > 0 && others().all(|server| world.is_partitioned(id, server.id));
        Some(if node.status == Status::Paused {
            StallReason::unchecked(strings::LIVENESS_CALLER_PAUSED, &[("node", &id)])
        } else if cannot_receive || cannot_send {
            StallReason::unchecked(strings::LIVENESS_CALLER_ISOLATED, &[("node", &id)])
        } else if others().all(|server| server.status != Status::Up) && others().count() > 0 {
            StallReason::unchecked(strings::LIVENESS_NO_SERVER, &[])
        } else {
            let waited = format_duration(world.now_us().saturating_sub(requested_us));
            StallReason::unchecked(strings::LIVENESS_WAITING, &[("node", &id), ("time", &waited)])
        })
    })
}
