//! Runs the QuickJS module on the Wasmi interpreter.

use std::sync::LazyLock;

use faultscope_wasi::engines::wasmi_module;
use wasmi::{Func, Memory, Module, Store, Val};

use crate::instance::{EXPORT_NAMES, Export, Trap};

static MODULE: LazyLock<Result<Module, Trap>> =
    LazyLock::new(|| wasmi_module(faultscope_quickjs::MODULE).map_err(|_| Trap));

/// An instance with its own memory.
pub(crate) struct Instance {
    store: Store<()>,
    memory: Memory,
    /// Each exported function and its number of results, indexed by [`Export`].
    functions: Vec<(Func, usize)>,
}

impl Instance {
    pub(crate) fn new() -> Result<Self, Trap> {
        let module = MODULE.as_ref().map_err(|trap| *trap)?;
        let mut store = Store::new(module.engine(), ());
        let instance = wasmi::Instance::new(&mut store, module, &[]).map_err(|_| Trap)?;
        let memory = instance.get_memory(&store, "memory").ok_or(Trap)?;
        let function = |name: &&str| {
            let function = instance.get_func(&store, name).ok_or(Trap)?;
            Ok((function, function.ty(&store).results().len()))
        };
        let functions = EXPORT_NAMES.iter().map(function).collect::<Result<_, _>>()?;
        Ok(Self { store, memory, functions })
    }

    /// Calls a function and returns its result, or 0 if it has none.
    pub(crate) fn call(&mut self, export: Export, arguments: &[i32]) -> Result<i32, Trap> {
        let (function, result_count) = self.functions[export as usize];
        let arguments: Vec<Val> = arguments.iter().copied().map(Val::I32).collect();
        let mut result = [Val::I32(0)];
        function.call(&mut self.store, &arguments, &mut result[..result_count]).map_err(|_| Trap)?;
        result[0].i32().ok_or(Trap)
    }

    pub(crate) fn read(&self, address: u32, len: u32) -> Result<Vec<u8>, Trap> {
        let rest = self.memory.data(&self.store).get(address as usize..).ok_or(Trap)?;
        rest.get(..len as usize).map(<[u8]>::to_vec).ok_or(Trap)
    }

    pub(crate) fn write(&mut self, address: u32, bytes: &[u8]) -> Result<(), Trap> {
        self.memory.write(&mut self.store, address as usize, bytes).map_err(|_| Trap)
    }
}
