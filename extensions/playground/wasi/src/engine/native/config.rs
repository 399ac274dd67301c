//! The choice and configuration of the native engines, which the JavaScript sandbox shares.

/// The limits of Wasmi's call stack. QuickJS and Go reach their own limits before these.
const WASMI_CALL_DEPTH: usize = 50_000;
const WASMI_STACK_BYTES: usize = 64 << 20;

/// The part of the calling thread's stack that Wasmtime may use. It fits in the 2 MiB that Rust gives a new thread,
/// and QuickJS and Go reach their own limits before this.
#[cfg(feature = "wasmtime")]
const WASMTIME_STACK_BYTES: usize = 1536 << 10;

/// The engine to use if the `wasmtime` feature is enabled. Without it, there is only Wasmi.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Choice {
    /// Wasmtime if it works, and otherwise Wasmi. A system may forbid executable memory, or limit the address space.
    Automatic,
    /// The interpreter.
    Wasmi,
    /// The compiler.
    Wasmtime,
}

impl Choice {
    /// Reads the environment variable `FAULTSCOPE_ENGINE`, which may be `wasmi` or `wasmtime`.
    /// If it is unset or empty, the choice is automatic.
    ///
    /// # Errors
    /// Returns a message for the user if the variable has another value, or names an engine that this build lacks.
    pub fn from_environment() -> Result<Self, String> {
        let value = std::env::var_os("FAULTSCOPE_ENGINE").unwrap_or_default();
        match value.to_str() {
            Some("") => Ok(Self::Automatic),
            Some("wasmi") => Ok(Self::Wasmi),
            Some("wasmtime") if cfg!(feature = "wasmtime") => Ok(Self::Wasmtime),
            Some("wasmtime") => Err(
                "FAULTSCOPE_ENGINE is wasmtime, which this build lacks: install with `--features wasmtime`, or unset the variable"
                    .to_owned(),
            ),
            _ => Err(format!(
                "unknown engine {value:?} in the environment variable FAULTSCOPE_ENGINE: set it to wasmi or wasmtime, or unset it"
            )),
        }
    }

    /// Creates something on the chosen engine.
    ///
    /// # Errors
    /// Returns the error of the last engine that was tried.
    pub fn select<T, E>(
        self,
        wasmtime: impl FnOnce() -> Result<T, E>,
        wasmi: impl FnOnce() -> Result<T, E>,
    ) -> Result<T, E> {
        match self {
            Self::Automatic => wasmtime().or_else(|_| wasmi()),
            Self::Wasmi => wasmi(),
            Self::Wasmtime => wasmtime(),
        }
    }
}

/// Prepares a module for Wasmi.
///
/// # Errors
/// Fails if the module is invalid.
pub fn wasmi_module(bytes: &[u8]) -> Result<wasmi::Module, wasmi::Error> {
    let mut config = wasmi::Config::default();
    config.set_max_recursion_depth(WASMI_CALL_DEPTH).set_max_stack_height(WASMI_STACK_BYTES);
    wasmi::Module::new(&wasmi::Engine::new(&config), bytes)
}

/// Compiles a module with Wasmtime. That takes seconds, so the code is kept in the user's cache directory, if that is
/// writable.
///
/// # Errors
/// Fails if the module is invalid, or if Wasmtime does not work on this system.
#[cfg(feature = "wasmtime")]
pub fn wasmtime_module(bytes: &[u8]) -> wasmtime::Result<wasmtime::Module> {
    let mut config = wasmtime::Config::new();
    config.max_wasm_stack(WASMTIME_STACK_BYTES).wasm_backtrace_max_frames(None).generate_address_map(false);
    config.cache(wasmtime::Cache::new(wasmtime::CacheConfig::new()).ok());
    wasmtime::Module::new(&wasmtime::Engine::new(&config)?, bytes)
}
