//! Tests with small modules, on every native engine.

mod loading;
mod running;

use std::pin::pin;
use std::task::{Context, Poll, Waker};

use crate::engine::Code;
use crate::{Module, ModuleError};

/// Returns the text of a module with Go's structure that executes `step` whenever it wakes.
fn go(step: &str) -> String {
    include_str!("tests/go.wat").replace("(;STEP;)", step)
}

fn ready<T>(future: impl Future<Output = T>) -> T {
    match pin!(future).poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(value) => value,
        Poll::Pending => panic!("loading is synchronous natively"),
    }
}

fn load_on_wasmi(bytes: &[u8]) -> Result<Module, ModuleError> {
    ready(Module::load_with(bytes, async |bytes, is_go| Ok(Code::interpreted(&bytes, is_go)?)))
}

/// Loads a module on Wasmi and, if it is available, on Wasmtime.
fn load_on_each_engine(text: &str) -> Vec<Module> {
    let bytes = wat::parse_str(text).unwrap();
    vec![
        load_on_wasmi(&bytes).unwrap(),
        #[cfg(feature = "wasmtime")]
        ready(Module::load_with(&bytes, async |bytes, is_go| {
            Ok(Code::interpreted(&bytes, is_go)?.with_engine(crate::engines::Choice::Wasmtime, bytes)?)
        }))
        .unwrap(),
    ]
}
