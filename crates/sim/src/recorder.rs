//! History that is derived from a run for display, such as recent heartbeat arrivals.
//!
//! A recorder is part of every snapshot, so seeking restores it. It never affects the execution, the
//! fingerprint or the search.

use std::any::Any;
use std::marker::PhantomData;

use faultscope_core::Protocol;

use crate::typed_view::{TypedStep, TypedWorld};
use crate::world::{Step, World};

/// The size assumed for a history that owns heap memory.
const MAX_HISTORY_BYTES: usize = 8 << 10;

/// A summary of the steps so far in a run of the protocol `P`. Use `()` for none.
///
/// It is cloned on every seek and into every snapshot, so it must stay within about 8 KB however long the run.
pub trait History<P: Protocol>: Clone + Default + Send + Sync + 'static {
    /// Updates the history with a step and the world after it.
    fn record(&mut self, world: TypedWorld<'_, P>, step: TypedStep<'_, P>);
}

impl<P: Protocol> History<P> for () {
    fn record(&mut self, _: TypedWorld<'_, P>, _: TypedStep<'_, P>) {}
}

/// A type-erased [`History`].
pub trait Recorder: Send + Sync {
    /// Updates the history with a step and the world after it.
    fn record(&mut self, world: &World, step: &Step);
    /// Returns the history.
    fn history(&self) -> &dyn Any;
    /// Estimates the size of a clone, in bytes.
    fn estimated_bytes(&self) -> usize;
    /// Clones the recorder.
    fn clone_box(&self) -> Box<dyn Recorder>;
}

impl Clone for Box<dyn Recorder> {
    fn clone(&self) -> Self {
        self.clone_box()
    }
}

/// The recorder of the history `H`.
pub struct TypedRecorder<H, P>(H, PhantomData<fn() -> P>);

impl<H: History<P>, P: Protocol> TypedRecorder<H, P> {
    /// Creates a recorder with an empty history, or returns `None` if `H` holds no data.
    pub fn boxed() -> Option<Box<dyn Recorder>> {
        if size_of::<H>() == 0 { None } else { Some(Box::new(Self(H::default(), PhantomData))) }
    }
}

impl<H: History<P>, P: Protocol> Recorder for TypedRecorder<H, P> {
    fn record(&mut self, world: &World, step: &Step) {
        self.0.record(world.into(), step.into());
    }

    fn history(&self) -> &dyn Any {
        &self.0
    }

    fn estimated_bytes(&self) -> usize {
        if std::mem::needs_drop::<H>() { MAX_HISTORY_BYTES } else { size_of::<H>() }
    }

    fn clone_box(&self) -> Box<dyn Recorder> {
        Box::new(Self(self.0.clone(), PhantomData))
    }
}
