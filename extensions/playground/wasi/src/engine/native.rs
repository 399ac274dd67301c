//! Chooses the native engine for a module.
//!
//! Wasmtime takes longer to compile a Go program than most commands take to interpret it. Instances therefore start on
//! Wasmi while another thread compiles, and then move to Wasmtime by means of a snapshot.

#[cfg(feature = "wasmtime")]
mod compiled;
pub mod config;
mod interpreted;

#[cfg(feature = "wasmtime")]
use std::sync::{Arc, OnceLock};

use super::Machine;
use crate::{EngineError, ModuleError};

pub(crate) fn is_valid(bytes: &[u8]) -> bool {
    wasmi::Module::validate(&wasmi::Engine::default(), bytes).is_ok()
}

/// An instrumented module, prepared for the engines that can run it.
#[derive(Clone)]
pub(crate) struct Code {
    interpreted: wasmi::Module,
    /// Whether the program is suspended by re-entry. If not, the engine must keep its call stack.
    is_reentrant: bool,
    #[cfg(feature = "wasmtime")]
    choice: config::Choice,
    /// Set if and when Wasmtime has compiled the module.
    #[cfg(feature = "wasmtime")]
    pub(crate) compiled: Arc<OnceLock<wasmtime::Module>>,
}

impl Code {
    pub(crate) async fn compile(bytes: Vec<u8>, is_reentrant: bool) -> Result<Self, ModuleError> {
        let code = Self::interpreted(&bytes, is_reentrant)?;
        #[cfg(feature = "wasmtime")]
        let code = code.with_engine(config::Choice::from_environment().map_err(EngineError)?, bytes)?;
        Ok(code)
    }

    /// Prepares the module for Wasmi only.
    pub(crate) fn interpreted(bytes: &[u8], is_reentrant: bool) -> Result<Self, EngineError> {
        Ok(Self {
            interpreted: config::wasmi_module(bytes).map_err(EngineError::new)?,
            is_reentrant,
            #[cfg(feature = "wasmtime")]
            choice: config::Choice::Automatic,
            #[cfg(feature = "wasmtime")]
            compiled: Arc::default(),
        })
    }

    /// Starts compiling, if Wasmtime may run the program. Waits for the result only if Wasmtime is required.
    #[cfg(feature = "wasmtime")]
    pub(crate) fn with_engine(self, choice: config::Choice, bytes: Vec<u8>) -> Result<Self, EngineError> {
        let compiled = Arc::clone(&self.compiled);
        let compile = move || config::wasmtime_module(&bytes).map(|module| _ = compiled.set(module));
        match choice {
            config::Choice::Wasmtime if self.is_reentrant => compile().map_err(EngineError::new)?,
            // If the thread cannot start or compiling fails, the program stays on Wasmi.
            config::Choice::Automatic if self.is_reentrant => _ = std::thread::Builder::new().spawn(compile),
            _ => {}
        }
        Ok(Self { choice, ..self })
    }

    /// Returns `true` if there is machine code for new instances.
    pub(crate) fn is_compiled(&self) -> bool {
        cfg_select! {
            feature = "wasmtime" => self.compiled.get().is_some(),
            _ => false,
        }
    }

    pub(crate) fn instantiate(&self, global_count: usize) -> Result<Box<dyn Machine>, EngineError> {
        let interpreted = || interpreted::instantiate(&self.interpreted, global_count, self.is_reentrant);
        #[cfg(feature = "wasmtime")]
        if let Some(module) = self.compiled.get() {
            return self.choice.select(|| compiled::instantiate(module, global_count), interpreted);
        }
        interpreted()
    }
}
