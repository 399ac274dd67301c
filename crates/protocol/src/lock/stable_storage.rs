//! Persistent state for each role.

use serde::Serialize;

use super::resource::Resource;
use super::store::Store;
use crate::coordination;

/// The state that survives a crash, by role. Mutexes persist nothing, and clients at most their incarnation.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Stable {
    /// A new or wiped disk.
    #[default]
    Blank,
    /// The durable state of the resource that the lock protects.
    Resource(Resource),
    /// A store's last persisted lock key, token counter and replication state.
    Store(Store),
    /// The durable state of a coordination server, or a client's boot count.
    Service(coordination::Stable),
}

impl Stable {
    // Nodes never change role. Should a disk belong to another role anyway, treat it as blank.

    pub(super) fn into_resource(self) -> Resource {
        if let Self::Resource(resource) = self { resource } else { Resource::default() }
    }

    pub(super) fn into_store(self) -> Option<Store> {
        if let Self::Store(store) = self { Some(store) } else { None }
    }

    pub(super) fn into_service(self) -> coordination::Stable {
        if let Self::Service(service) = self { service } else { coordination::Stable::default() }
    }
}
