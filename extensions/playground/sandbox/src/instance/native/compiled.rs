//! Runs the QuickJS module as machine code, which Wasmtime generates.

use std::sync::LazyLock;

use faultscope_wasi::engines::wasmtime_module;
use wasmtime::{Func, Memory, Module, Store, TypedFunc};

use crate::instance::{EXPORT_NAMES, Export, Trap};

static MODULE: LazyLock<Result<Module, Trap>> =
    LazyLock::new(|| wasmtime_module(faultscope_quickjs::MODULE).map_err(|_| Trap));

/// An exported function, by its numbers of parameters and results. A typed call avoids checking them every time.
enum Function {
    Nullary(TypedFunc<(), ()>),
    Getter(TypedFunc<(), i32>),
    Setter(TypedFunc<i32, ()>),
    Unary(TypedFunc<i32, i32>),
    Binary(TypedFunc<(i32, i32), i32>),
    Quaternary(TypedFunc<(i32, i32, i32, i32), i32>),
}

impl Function {
    fn new(function: Func, store: &Store<()>) -> Result<Self, Trap> {
        let signature = function.ty(store);
        let typed = match (signature.params().len(), signature.results().len()) {
            (0, 0) => function.typed(store).map(Self::Nullary),
            (0, _) => function.typed(store).map(Self::Getter),
            (1, 0) => function.typed(store).map(Self::Setter),
            (1, _) => function.typed(store).map(Self::Unary),
            (2, _) => function.typed(store).map(Self::Binary),
            _ => function.typed(store).map(Self::Quaternary),
        };
        typed.map_err(|_| Trap)
    }
}

/// An instance with its own memory.
pub(crate) struct Instance {
    store: Store<()>,
    memory: Memory,
    /// The exported functions, indexed by [`Export`].
    functions: Vec<Function>,
}

impl Instance {
    pub(crate) fn new() -> Result<Self, Trap> {
        let module = MODULE.as_ref().map_err(|trap| *trap)?;
        let mut store = Store::new(module.engine(), ());
        let instance = wasmtime::Instance::new(&mut store, module, &[]).map_err(|_| Trap)?;
        let memory = instance.get_memory(&mut store, "memory").ok_or(Trap)?;
        let function = |name: &&str| Function::new(instance.get_func(&mut store, name).ok_or(Trap)?, &store);
        let functions = EXPORT_NAMES.iter().map(function).collect::<Result<_, _>>()?;
        Ok(Self { store, memory, functions })
    }

    /// Calls a function and returns its result, or 0 if it has none.
    pub(crate) fn call(&mut self, export: Export, arguments: &[i32]) -> Result<i32, Trap> {
        let store = &mut self.store;
        let result = match (&self.functions[export as usize], arguments) {
            (Function::Nullary(function), []) => function.call(store, ()).map(|()| 0),
            (Function::Getter(function), []) => function.call(store, ()),
            (Function::Setter(function), &[a]) => function.call(store, a).map(|()| 0),
            (Function::Unary(function), &[a]) => function.call(store, a),
            (Function::Binary(function), &[a, b]) => function.call(store, (a, b)),
            (Function::Quaternary(function), &[a, b, c, d]) => function.call(store, (a, b, c, d)),
            _ => return Err(Trap),
        };
        result.map_err(|_| Trap)
    }

    pub(crate) fn read(&self, address: u32, len: u32) -> Result<Vec<u8>, Trap> {
        let rest = self.memory.data(&self.store).get(address as usize..).ok_or(Trap)?;
        rest.get(..len as usize).map(<[u8]>::to_vec).ok_or(Trap)
    }

    pub(crate) fn write(&mut self, address: u32, bytes: &[u8]) -> Result<(), Trap> {
        self.memory.write(&mut self.store, address as usize, bytes).map_err(|_| Trap)
    }
}
