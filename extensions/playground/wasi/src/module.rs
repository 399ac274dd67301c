//! Loads a program: identifies, validates, instruments and compiles it.

mod code;
mod go;
mod identify;
mod instrument;
mod sections;

use std::sync::Arc;

use crate::ModuleError;
use crate::engine::{self, Code};
use crate::image::Image;
use sections::Sections;

/// A program that is ready to run. Clones share the code.
#[derive(Clone)]
pub struct Module {
    pub(crate) code: Code,
    /// The memory of a new instance.
    pub(crate) image: Arc<Image>,
    /// The number of exported globals: the two counters and the program's mutable globals.
    pub(crate) global_count: usize,
    is_go: bool,
}

impl Module {
    /// Loads the contents of a `.wasm` file. Natively, the future is ready at once.
    ///
    /// # Errors
    /// Returns a [`ModuleError`] that says what the file is, if it cannot be run.
    pub async fn load(bytes: &[u8]) -> Result<Self, ModuleError> {
        Self::load_with(bytes, Code::compile).await
    }

    /// Loads a file. `compile` is given the instrumented module and whether it can be suspended by re-entry.
    pub(crate) async fn load_with(
        bytes: &[u8],
        compile: impl AsyncFnOnce(Vec<u8>, bool) -> Result<Code, ModuleError>,
    ) -> Result<Self, ModuleError> {
        let is_go = identify::language(bytes)? == identify::Language::Go;
        let sections = Sections::read(bytes)?;
        let instrumented = instrument::instrument(&sections, is_go)?;
        // A valid module cannot refer to the globals, locals and functions that instrumentation adds. This check
        // comes last because the others give more specific errors.
        if !engine::is_valid(bytes) {
            return Err(ModuleError::Invalid);
        }
        Ok(Self {
            code: compile(instrumented, is_go).await?,
            global_count: engine::COUNTERS + sections.mutable_globals.len(),
            image: Arc::new(sections.image),
            is_go,
        })
    }

    /// Returns `true` if the standard Go compiler built the program, in which case it supports snapshots.
    pub(crate) fn is_go(&self) -> bool {
        self.is_go
    }
}
