//! An instance of the QuickJS module, on the WebAssembly engine of the platform.

#[cfg(not(target_family = "wasm"))]
mod native;
#[cfg(target_family = "wasm")]
mod web;

#[cfg(not(target_family = "wasm"))]
pub(crate) use native::Instance;
#[cfg(target_family = "wasm")]
pub(crate) use web::{Instance, custom_section};

/// The error returned when the interpreter cannot be downloaded.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("failed to load the JavaScript interpreter")]
pub struct LoadError;

/// Loads the interpreter. On the web, this must complete before any program runs. Native builds include it.
///
/// # Errors
/// Returns [`LoadError`] if the download fails. The call can be retried.
pub async fn load() -> Result<(), LoadError> {
    #[cfg(target_family = "wasm")]
    web::load().await?;
    Ok(())
}

/// A WebAssembly trap. The instance must be rewound before it is used again.
#[derive(Clone, Copy, Debug, thiserror::Error)]
#[error("the WebAssembly module trapped")]
pub(crate) struct Trap;

macro_rules! exports {
    ($($variant:ident = $name:literal,)*) => {
        /// A function that the module exports. See the `faultscope-quickjs` crate.
        #[derive(Clone, Copy)]
        pub(crate) enum Export {
            $($variant),*
        }

        /// The name of each [`Export`], in order.
        const EXPORT_NAMES: &[&str] = &[$($name),*];
    };
}

exports! {
    Call = "qjs_call",
    DropRejection = "drop_rejection",
    EnableInterrupts = "qjs_set_interrupt_handler",
    Eval = "qjs_eval",
    Free = "wasm_free",
    FreeString = "qjs_free_cstring",
    FreeValue = "qjs_free_value",
    GetFuel = "get_fuel",
    GetPages = "get_pages",
    GetProperty = "qjs_get_prop_string",
    GetRejection = "get_rejection",
    InitializeLibc = "_initialize",
    InitializeRuntime = "qjs_init",
    IsException = "qjs_is_exception",
    IsJobPending = "qjs_is_job_pending",
    Malloc = "wasm_malloc",
    NewString = "qjs_new_string",
    PromiseResult = "qjs_promise_result",
    PromiseState = "qjs_promise_state",
    Rewind = "rewind",
    RunJob = "qjs_execute_pending_job",
    SetFuel = "set_fuel",
    SetMemoryLimit = "qjs_set_memory_limit",
    SetStackLimit = "qjs_set_max_stack_size",
    StringLength = "strlen",
    TakeException = "qjs_get_exception",
    ToString = "qjs_get_string",
    TrackRejections = "qjs_set_promise_rejection_handler",
}
