//! The safety monitors. They read notes that only loyal nodes emit.

use faultscope_lab::prelude::*;
use faultscope_protocol::byzantine::pbft::{Note, PbftNode, Proposal, Request, Sale};

use super::strings::digest;
use super::{Step, World};
use crate::strings::{evidence, property};

/// The number of sequence numbers remembered on each side of a replica's position: twice the longest log.
const REMEMBERED_SEQUENCES: u64 = 32;

/// The first replica to execute each sequence number, and the request that it executed.
type Executions = VecMap<u64, (NodeId, Option<Request>)>;

pub(super) fn all() -> Vec<Property> {
    vec![
        property::SAME_ORDER.always(Executions::new(), same_order),
        property::VALID_RESULT.always(VecSet::new(), valid_result),
    ]
}

fn same_order(executions: &mut Executions, world: World<'_>, step: Step<'_>) -> Observation {
    Observation::most_severe(step.notes().map(|note| {
        let (&Note::Executed { proposal: Proposal { sequence, request, .. }, .. }, Some(node)) =
            (note, step.node)
        else {
            return Observation::NotApplicable;
        };
        let (other, expected) = *executions.entry(sequence).or_insert((node, request));
        if request != expected {
            let (request, expected) = (&digest(request), &digest(expected));
            return Observation::violated(evidence::SameOrder {
                sequence: &sequence,
                node: &node,
                request,
                other: &other,
                expected,
            });
        }
        if sequence.is_multiple_of(REMEMBERED_SEQUENCES) {
            forget_distant(executions, world);
        }
        Observation::Held
    }))
}

/// Keeps what is near a replica's position, in memory or on disk. One that is further behind skips to a checkpoint.
fn forget_distant(executions: &mut Executions, world: World<'_>) {
    let states = world.servers().flat_map(|node| [node.machine(), node.durable().and_then(Option::as_ref)]);
    let executed = |state: Option<&PbftNode>| {
        state.and_then(PbftNode::replica).map_or(0, |replica| replica.service.executed)
    };
    let positions: Vec<_> = states.map(executed).collect();
    executions.retain(|sequence, _| {
        positions.iter().any(|&position| sequence.abs_diff(position) <= REMEMBERED_SEQUENCES)
    });
}

/// Checks each accepted result against `sales`, those of loyal replicas for each client's latest request.
fn valid_result(sales: &mut VecSet<Sale>, _: World<'_>, step: Step<'_>) -> Observation {
    Observation::most_severe(step.notes().map(|note| match *note {
        Note::Executed { proposal: Proposal { request: Some(request), .. }, ticket: Some(ticket) } => {
            sales.retain(|sale| sale.request.client != request.client || sale.request >= request);
            sales.insert(Sale { request, ticket });
            Observation::NotApplicable
        }
        Note::Accepted(sale) if sales.contains(&sale) => Observation::Held,
        Note::Accepted(Sale { request, ticket }) => {
            Observation::violated(evidence::ValidResult { client: &request.client, ticket: &ticket })
        }
        _ => Observation::NotApplicable,
    }))
}
