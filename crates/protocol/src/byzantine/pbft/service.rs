//! The replicated service, which sells numbered tickets in the order of the requests.

use std::fmt;

use faultscope_core::collections::VecMap;
use faultscope_core::{NodeId, Shaped};
use serde::Serialize;

/// A signed request for the next ticket. It also serves as its own digest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
pub struct Request {
    /// The buyer.
    pub client: NodeId,
    /// The number of the request among the client's, from 1.
    pub timestamp: u64,
}

impl fmt::Display for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.client, self.timestamp)
    }
}

/// The result of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
pub struct Sale {
    /// The request.
    pub request: Request,
    /// The ticket's number, from 1.
    pub ticket: u64,
}

/// The state of the service. It also serves as its own digest.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
pub struct Service {
    /// The last sequence number executed, or 0.
    pub executed: u64,
    /// The number of tickets sold.
    pub sold: u64,
    /// The latest result of each client.
    pub last_sales: VecMap<NodeId, Sale>,
}

impl Service {
    /// Returns the client's latest result, if it is that of `request` or of a later one.
    pub(super) fn result(&self, request: Request) -> Option<Sale> {
        self.last_sales
            .get(&request.client)
            .copied()
            .filter(|sale| sale.request.timestamp >= request.timestamp)
    }

    /// Executes the next sequence number. A null or repeated request sells nothing.
    pub(super) fn execute(&mut self, request: Option<Request>) -> Option<Sale> {
        self.executed += 1;
        let request = request.filter(|&request| self.result(request).is_none())?;
        self.sold += 1;
        let sale = Sale { request, ticket: self.sold };
        self.last_sales.insert(request.client, sale);
        Some(sale)
    }
}
