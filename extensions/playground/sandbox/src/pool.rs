//! One thread's cache of live nodes, and of the results that binaries have produced.
//!
//! Each live node has a WebAssembly memory. Chromium allows about 120 of those in a page and its workers together, so
//! the pool stays little larger than one cluster unless two runs are open.
//!
//! The results of recent binary processes are kept even if no run refers to them, so seeking across a restart executes
//! nothing. A fork replays each server whose inputs change, from its last start.

use std::sync::Arc;

use crate::entry::{Entry, LiveNode, Start};
use crate::runtime::Runtime;
use crate::{binary, nodejs, script};

/// The lowest limit on live nodes, which lets a small cluster keep those of several branches.
const MIN_CAPACITY: usize = 20;
/// The number of live nodes beyond the cluster's size from which those that no run uses are recycled.
const SPARE_NODES: usize = 3;
/// The limits on the retired entries: their number, and the memory of those that no run uses.
const MAX_RETIRED: usize = 512;
const MAX_RETIRED_BYTES: usize = 64 << 20;

pub(crate) struct Pool {
    /// The number of runs that can take turns without replaying.
    run_count: usize,
    /// The live nodes and the entries that they have reached, least recently used first.
    live: Vec<(Arc<Entry>, Box<dyn LiveNode>)>,
    /// The last entries of binaries whose live nodes were recycled, oldest first. A run forgets a process when it
    /// crashes, and a binary is too slow to execute again when the user seeks to before then.
    retired: Vec<Arc<Entry>>,
}

fn is_unused(entry: &Arc<Entry>) -> bool {
    Arc::strong_count(entry) == 1
}

impl Pool {
    pub(crate) const fn for_runs(run_count: usize) -> Self {
        Self { run_count, live: Vec::new(), retired: Vec::new() }
    }

    /// Finds an earlier boot that equals `boot`, and with it the results that followed.
    ///
    /// A script shares results only with its clones, so that opening a run again tests its determinism.
    pub(crate) fn find_root(&self, boot: &Entry) -> Option<Arc<Entry>> {
        let program = &boot.start.program;
        let is_shared =
            |start: &Start| program.is_binary() || Arc::ptr_eq(&start.program.text, &program.text);
        let known = self.live.iter().map(|(entry, _)| entry).chain(&self.retired);
        let similar = known.filter(|entry| is_shared(&entry.start) && entry.start == boot.start);
        let mut roots = similar.filter_map(|entry| entry.ancestors().last());
        roots.find(|root| root.clock == boot.clock && root.input == boot.input).cloned()
    }

    /// Removes a live node and replays inputs until it reaches `target`. Without a target, its state is arbitrary.
    pub(crate) fn take(&mut self, start: &Start, target: Option<&Arc<Entry>>) -> Option<Box<dyn LiveNode>> {
        let mut missing = Vec::new();
        let mut position = None;
        for entry in target.into_iter().flat_map(Entry::ancestors) {
            position = self.live.iter().position(|(reached, _)| Arc::ptr_eq(reached, entry));
            if position.is_some() {
                break;
            }
            missing.push(entry);
        }
        let mut node = match position {
            Some(position) => self.live.remove(position).1,
            None => self.allocate(start)?,
        };
        for entry in missing.into_iter().rev() {
            // A replay can fail where the original did not if the system is short of memory.
            if node.execute(entry).failure.is_some() && entry.failure.is_none() {
                return None;
            }
        }
        Some(node)
    }

    /// Adds a live node that has reached `entry`.
    pub(crate) fn put(&mut self, entry: &Arc<Entry>, node: Box<dyn LiveNode>) {
        self.live.push((entry.clone(), node));
    }

    /// Returns a recycled or new node that can boot the program.
    fn allocate(&mut self, start: &Start) -> Option<Box<dyn LiveNode>> {
        let (count, cluster_size) = (self.live.len(), start.node_ids.len());
        let unused = self.live.iter().position(|(entry, _)| is_unused(entry));
        let is_full = count >= MIN_CAPACITY.max(self.run_count * cluster_size);
        let victim = match is_full {
            true => unused.or(Some(0)),
            false => unused.filter(|_| count >= cluster_size + SPARE_NODES),
        };
        let instantiate = || match start.program.runtime {
            None => binary::instantiate(&start.program.text),
            Some(Runtime::Handlers) => script::instantiate(),
            Some(Runtime::NodeJs) => nodejs::instantiate(),
        };
        let node = victim.and_then(|position| self.recycle(position, start)).or_else(instantiate);
        // If the browser has no memory left, replaying is slow but still correct.
        node.or_else(|| (0..self.live.len()).find_map(|_| self.recycle(0, start)))
    }

    /// Removes a live node, and returns it if it can boot the program.
    fn recycle(&mut self, position: usize, start: &Start) -> Option<Box<dyn LiveNode>> {
        let (entry, node) = self.live.remove(position);
        let (old, new) = (&entry.start.program, &start.program);
        let fits = if old.is_binary() { old == new } else { old.runtime == new.runtime };
        if old.is_binary() {
            self.retire(entry);
        }
        fits.then_some(node)
    }

    fn retire(&mut self, entry: Arc<Entry>) {
        if self.retired.len() == MAX_RETIRED {
            self.retired.remove(0);
        }
        self.retired.push(entry);
        let mut bytes = 0_usize;
        for index in (0..self.retired.len()).rev() {
            let entry = &self.retired[index];
            if is_unused(entry) {
                bytes = bytes.saturating_add(entry.retained_bytes - entry.start.retained_bytes);
                if bytes > MAX_RETIRED_BYTES {
                    self.retired.remove(index);
                }
            }
        }
    }
}
