//! The checker of the `unique-ids` workload.

use faultscope_core::collections::PersistentMap;

/// The ids generated so far, each with its source `S`, such as a server or an operation.
#[derive(Clone, Debug, Hash)]
pub struct IdChecker<S> {
    sources: PersistentMap<String, S>,
}

impl<S> Default for IdChecker<S> {
    fn default() -> Self {
        Self { sources: PersistentMap::new() }
    }
}

impl<S: Copy> IdChecker<S> {
    /// Records an id, in a printed form that is the same for equal ids. If it is a duplicate, returns its first source.
    pub fn record(&mut self, id: &str, source: S) -> Option<S> {
        self.sources.get(id).copied().or_else(|| self.sources.insert(id.to_owned(), source))
    }
}
