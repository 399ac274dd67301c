//! Runs a Go program as machine code, which Wasmtime generates.

use std::mem;

use wasmtime::{AsContextMut, Caller, Error, Func, Global, Instance, Module, Store, Trap, TypedFunc, Val};

use crate::engine::{MEMORY, Machine, RUN, missing_export};
use crate::host::{Host, Memory};
use crate::{EngineError, State};

/// What the host's function needs during a run.
#[derive(Default)]
struct Context {
    host: Host,
    memory: Option<wasmtime::Memory>,
}

struct Compiled {
    store: Store<Context>,
    memory: wasmtime::Memory,
    run: TypedFunc<i32, ()>,
    globals: Vec<Global>,
}

pub(super) fn instantiate(module: &Module, global_count: usize) -> Result<Box<dyn Machine>, EngineError> {
    let mut store = Store::new(module.engine(), Context::default());
    let imports = [Func::wrap(&mut store, call_host).into()];
    let instance = Instance::new(&mut store, module, &imports).map_err(EngineError::new)?;
    let memory = instance.get_memory(&mut store, MEMORY).ok_or_else(missing_export)?;
    store.data_mut().memory = Some(memory);
    let run = instance.get_typed_func(&mut store, RUN).map_err(EngineError::new)?;
    let globals = (0..global_count).map(|index| instance.get_global(&mut store, &index.to_string()));
    let globals = globals.collect::<Option<_>>().ok_or_else(missing_export)?;
    Ok(Box::new(Compiled { store, memory, run, globals }))
}

fn call_host(mut caller: Caller<Context>, call: u32, a: u32, b: u32, c: u32, d: u32) -> Result<i32, Error> {
    let mut context = mem::take(caller.data_mut());
    let reply = context
        .memory
        .and_then(|memory| context.host.call(&mut View(&mut caller, memory), call, [a, b, c, d]));
    *caller.data_mut() = context;
    reply.ok_or_else(|| Error::msg("stopped by the host"))
}

impl Machine for Compiled {
    fn memory(&mut self) -> Box<dyn Memory + '_> {
        Box::new(View(&mut self.store, self.memory))
    }

    fn run(&mut self, host: &mut Host, entry: i32) -> State {
        mem::swap(host, &mut self.store.data_mut().host);
        let result = self.run.call(&mut self.store, entry);
        mem::swap(host, &mut self.store.data_mut().host);
        match result {
            Ok(()) => State::Exited(0),
            Err(error) if error.downcast_ref() == Some(&Trap::StackOverflow) => State::StackOverflow,
            _ => State::Trapped,
        }
    }

    fn global(&mut self, index: usize) -> i64 {
        let value = self.globals[index].get(&mut self.store);
        value.i32().map(i64::from).or(value.i64()).expect("only integer globals are exported")
    }

    fn set_global(&mut self, index: usize, value: i64) {
        let value = match self.globals[index].get(&mut self.store) {
            Val::I32(_) => Val::I32(value as i32),
            _ => Val::I64(value),
        };
        self.globals[index].set(&mut self.store, value).expect("only mutable integer globals are exported");
    }
}

/// A memory and the store that owns it.
struct View<S>(S, wasmtime::Memory);

impl<S: AsContextMut<Data = Context>> Memory for View<S> {
    fn read(&self, address: u32, buffer: &mut [u8]) {
        buffer.copy_from_slice(&self.1.data(&self.0)[address as usize..][..buffer.len()]);
    }

    fn write(&mut self, address: u32, bytes: &[u8]) {
        self.1.data_mut(&mut self.0)[address as usize..][..bytes.len()].copy_from_slice(bytes);
    }

    fn reserve(&mut self, page_count: u32) -> Result<(), EngineError> {
        let missing = u64::from(page_count).saturating_sub(self.1.size(&self.0));
        self.1.grow(&mut self.0, missing).map(drop).map_err(EngineError::new)
    }
}
