//! Runs the QuickJS module on the browser's WebAssembly engine.

use std::cell::RefCell;

use js_sys::{Reflect, Uint8Array, WebAssembly};
use wasm_bindgen::prelude::*;

use super::{EXPORT_NAMES, Export, LoadError, Trap};

#[wasm_bindgen]
extern "C" {
    /// Downloads and compiles the module. Defined by `static/js/host.js` and `static/js/worker.js`.
    #[wasm_bindgen(js_namespace = faultscopeHost, catch, js_name = loadInterpreter)]
    async fn load_interpreter() -> Result<JsValue, JsValue>;

    /// An exported function. Each event takes about twenty calls, so this binding passes plain numbers, where that of
    /// `js_sys` allocates a handle for each.
    type ExportedFunction;

    /// The function ignores `receiver` and any surplus arguments.
    #[wasm_bindgen(method, catch)]
    fn call(this: &ExportedFunction, receiver: i32, a: i32, b: i32, c: i32, d: i32) -> Result<i32, JsValue>;
}

thread_local! {
    static MODULE: RefCell<Option<WebAssembly::Module>> = const { RefCell::new(None) };
}

pub(super) async fn load() -> Result<(), LoadError> {
    MODULE.set(Some(load_interpreter().await.map_err(|_| LoadError)?.unchecked_into()));
    Ok(())
}

/// Returns the text in a custom section of the module.
pub(crate) fn custom_section(name: &str) -> Result<String, Trap> {
    let module = MODULE.with_borrow(Clone::clone).ok_or(Trap)?;
    let section = WebAssembly::Module::custom_sections(&module, name).get(0);
    String::from_utf8(Uint8Array::new(&section).to_vec()).ok().filter(|text| !text.is_empty()).ok_or(Trap)
}

/// An instance with its own memory.
pub(crate) struct Instance {
    memory: WebAssembly::Memory,
    /// A view of the whole memory. It becomes empty when the memory grows.
    bytes: Uint8Array,
    /// The exported functions, indexed by [`Export`].
    functions: Vec<ExportedFunction>,
}

impl Instance {
    pub(crate) fn new() -> Result<Self, Trap> {
        let module = MODULE.with_borrow(Clone::clone).ok_or(Trap)?;
        let exports =
            WebAssembly::Instance::new(&module, &js_sys::Object::new()).map_err(|_| Trap)?.exports();
        let export = |name: &str| Reflect::get(&exports, &name.into()).map_err(|_| Trap);
        let functions = EXPORT_NAMES.iter().map(|name| export(name).map(JsCast::unchecked_into));
        let memory: WebAssembly::Memory = export("memory")?.unchecked_into();
        Ok(Self {
            bytes: Uint8Array::new(&memory.buffer()),
            memory,
            functions: functions.collect::<Result<_, _>>()?,
        })
    }

    /// Calls a function with at most four arguments, and returns its result, or 0 if it has none.
    pub(crate) fn call(&mut self, export: Export, arguments: &[i32]) -> Result<i32, Trap> {
        let at = |index: usize| arguments.get(index).copied().unwrap_or(0);
        self.functions[export as usize].call(0, at(0), at(1), at(2), at(3)).map_err(|_| Trap)
    }

    pub(crate) fn read(&mut self, address: u32, len: u32) -> Result<Vec<u8>, Trap> {
        Ok(self.view(address, len)?.to_vec())
    }

    pub(crate) fn write(&mut self, address: u32, bytes: &[u8]) -> Result<(), Trap> {
        self.view(address, bytes.len() as u32)?.copy_from(bytes);
        Ok(())
    }

    fn view(&mut self, address: u32, len: u32) -> Result<Uint8Array, Trap> {
        if self.bytes.length() == 0 {
            self.bytes = Uint8Array::new(&self.memory.buffer());
        }
        let view = self.bytes.subarray(address, address.saturating_add(len));
        if view.length() == len { Ok(view) } else { Err(Trap) }
    }
}
