//! Chooses the native WebAssembly engine: Wasmtime if the `wasmtime` feature is enabled and it works on this system,
//! and otherwise Wasmi. The module meters itself, so both give the same results.

#[cfg(feature = "wasmtime")]
mod compiled;
mod interpreted;

#[cfg(feature = "wasmtime")]
pub(crate) use either::Instance;
#[cfg(not(feature = "wasmtime"))]
pub(crate) use interpreted::Instance;

#[cfg(feature = "wasmtime")]
mod either {
    use faultscope_wasi::engines::Choice;

    use super::{compiled, interpreted};
    use crate::instance::{Export, Trap};

    /// An instance on either engine.
    pub(crate) enum Instance {
        Compiled(Box<compiled::Instance>),
        Interpreted(Box<interpreted::Instance>),
    }

    impl Instance {
        pub(crate) fn new() -> Result<Self, Trap> {
            let compiled = || compiled::Instance::new().map(Box::new).map(Self::Compiled);
            let interpreted = || interpreted::Instance::new().map(Box::new).map(Self::Interpreted);
            // A trap has no message, so the CLI reports an invalid choice before it runs anything.
            Choice::from_environment().map_err(|_| Trap)?.select(compiled, interpreted)
        }

        /// Calls a function and returns its result, or 0 if it has none.
        pub(crate) fn call(&mut self, export: Export, arguments: &[i32]) -> Result<i32, Trap> {
            match self {
                Self::Compiled(instance) => instance.call(export, arguments),
                Self::Interpreted(instance) => instance.call(export, arguments),
            }
        }

        pub(crate) fn read(&self, address: u32, len: u32) -> Result<Vec<u8>, Trap> {
            match self {
                Self::Compiled(instance) => instance.read(address, len),
                Self::Interpreted(instance) => instance.read(address, len),
            }
        }

        pub(crate) fn write(&mut self, address: u32, bytes: &[u8]) -> Result<(), Trap> {
            match self {
                Self::Compiled(instance) => instance.write(address, bytes),
                Self::Interpreted(instance) => instance.write(address, bytes),
            }
        }
    }
}
