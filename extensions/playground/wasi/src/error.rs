//! The reasons why a file cannot be run.

/// The error returned when a file is not a program that this host can run.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ModuleError {
    /// An executable for the named system: `Linux` (ELF), `macOS` (Mach-O) or `Windows` (PE).
    #[error("the file is an executable for {0}")]
    NativeExecutable(&'static str),
    /// Text, such as the program's source.
    #[error("the file is text")]
    SourceText,
    /// Any other file without WebAssembly's header, including an empty one.
    #[error("the file is not WebAssembly")]
    NotWebAssembly,
    /// A truncated or invalid module.
    #[error("the module is truncated or invalid")]
    Invalid,
    /// A file of more than [`MAX_MODULE_BYTES`](crate::MAX_MODULE_BYTES).
    #[error("the file is too large")]
    TooLarge,
    /// A module that starts with more than [`MAX_MEMORY_BYTES`](crate::MAX_MEMORY_BYTES), or with a huge table.
    #[error("the module needs too much memory")]
    TooMuchMemory,
    /// A component, as built for `wasm32-wasip2`.
    #[error("the file is a WebAssembly component")]
    Component,
    /// A Go program that was built with `GOOS=js`.
    #[error("the module was built with GOOS=js")]
    GoJs,
    /// A module for another environment, such as `wasm32-unknown-unknown`.
    #[error("the module was not built for WASI")]
    NotWasi,
    /// A library, which has no `_start` function: a WASI reactor, or the archive of a Go package other than `main`.
    #[error("the module has no `_start` function")]
    NoStart,
    /// An import, as `module.name`, that WASI preview 1 does not define with that type.
    #[error("the module imports `{0}`")]
    UnknownImport(String),
    /// A module with shared memory or atomic instructions, or one that spawns threads.
    #[error("the module uses threads")]
    Threads,
    /// A Python interpreter.
    #[error("the module is a Python interpreter")]
    Python,
    /// A module that uses the named WebAssembly feature, such as `simd`. Go and Rust use none of them by default.
    #[error("the module uses the WebAssembly feature `{0}`")]
    UnsupportedFeature(&'static str),
    /// A Go program whose runtime cannot be suspended in the way that this host relies on.
    #[error("the Go runtime has an unexpected structure")]
    UnexpectedGoRuntime,
    /// In a browser, a program that the standard Go compiler did not build. It can run natively.
    #[error("only Go programs run in a browser")]
    NotGo,
    /// In a browser, a program with more than 8 MiB of code. It can run natively.
    #[error("the module is too large for a browser")]
    TooLargeForBrowser,
    /// The engine rejected a valid module.
    #[error(transparent)]
    Engine(#[from] EngineError),
}

impl From<wasmparser::BinaryReaderError> for ModuleError {
    fn from(_: wasmparser::BinaryReaderError) -> Self {
        Self::Invalid
    }
}

/// A failure of the WebAssembly engine, with its message. The usual cause is that the system is short of memory.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the WebAssembly engine failed: {0}")]
pub struct EngineError(pub String);

impl EngineError {
    pub(crate) fn new(cause: impl ToString) -> Self {
        Self(cause.to_string())
    }
}
