//! Runs a program on the Wasmi interpreter, which can also suspend a call.

use std::mem;

use wasmi::{
    AsContextMut, Caller, Error, Func, Global, Instance, Module, Store, TrapCode, TypedFunc,
    TypedResumableCall, TypedResumableCallHostTrap, Val,
};

use crate::engine::{MEMORY, Machine, RETRY, RUN, missing_export};
use crate::host::{Host, Memory};
use crate::{EngineError, State};

/// What the host's function needs during a run.
#[derive(Default)]
struct Context {
    host: Host,
    memory: Option<wasmi::Memory>,
}

struct Interpreted {
    store: Store<Context>,
    memory: wasmi::Memory,
    run: TypedFunc<i32, ()>,
    globals: Vec<Global>,
    is_reentrant: bool,
    /// The call stack of a blocked program that cannot be re-entered.
    suspended: Option<TypedResumableCallHostTrap<()>>,
}

pub(super) fn instantiate(
    module: &Module,
    global_count: usize,
    is_reentrant: bool,
) -> Result<Box<dyn Machine>, EngineError> {
    let mut store = Store::new(module.engine(), Context::default());
    let imports = [Func::wrap(&mut store, call_host).into()];
    let instance = Instance::new(&mut store, module, &imports).map_err(EngineError::new)?;
    let memory = instance.get_memory(&store, MEMORY).ok_or_else(missing_export)?;
    store.data_mut().memory = Some(memory);
    let run = instance.get_typed_func(&store, RUN).map_err(EngineError::new)?;
    let globals = (0..global_count).map(|index| instance.get_global(&store, &index.to_string()));
    let globals = globals.collect::<Option<_>>().ok_or_else(missing_export)?;
    Ok(Box::new(Interpreted { store, memory, run, globals, is_reentrant, suspended: None }))
}

fn call_host(mut caller: Caller<Context>, call: u32, a: u32, b: u32, c: u32, d: u32) -> Result<i32, Error> {
    let mut context = mem::take(caller.data_mut());
    let reply = context
        .memory
        .and_then(|memory| context.host.call(&mut View(&mut caller, memory), call, [a, b, c, d]));
    *caller.data_mut() = context;
    reply.ok_or_else(|| Error::new("stopped by the host"))
}

impl Machine for Interpreted {
    fn memory(&mut self) -> Box<dyn Memory + '_> {
        Box::new(View(&mut self.store, self.memory))
    }

    fn run(&mut self, host: &mut Host, entry: i32) -> State {
        mem::swap(host, &mut self.store.data_mut().host);
        let result = match self.suspended.take() {
            Some(call) => call.resume(&mut self.store, &[Val::I32(RETRY)]),
            None => self.run.call_resumable(&mut self.store, entry),
        };
        mem::swap(host, &mut self.store.data_mut().host);
        match result {
            Ok(TypedResumableCall::Finished(())) => State::Exited(0),
            Ok(TypedResumableCall::HostTrap(call)) if !self.is_reentrant => {
                self.suspended = Some(call);
                State::Trapped
            }
            Err(error) if error.as_trap_code() == Some(TrapCode::StackOverflow) => State::StackOverflow,
            _ => State::Trapped,
        }
    }

    fn global(&mut self, index: usize) -> i64 {
        let value = self.globals[index].get(&self.store);
        value.i32().map(i64::from).or(value.i64()).expect("only integer globals are exported")
    }

    fn set_global(&mut self, index: usize, value: i64) {
        let value = match self.globals[index].get(&self.store) {
            Val::I32(_) => Val::I32(value as i32),
            _ => Val::I64(value),
        };
        self.globals[index].set(&mut self.store, value).expect("only mutable integer globals are exported");
    }
}

/// A memory and the store that owns it.
struct View<S>(S, wasmi::Memory);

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
