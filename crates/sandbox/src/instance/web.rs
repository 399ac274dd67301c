//! Runs the QuickJS module on the browser's WebAssembly engine.

use std::cell::RefCell;

use js_sys::{Array, Function, Reflect, Uint8Array, WebAssembly};
use wasm_bindgen::prelude::*;

use super::{EXPORT_NAMES, Export, LoadError, Trap};

#[wasm_bindgen]
extern "C" {
    /// Downloads and compiles the module. Defined by `static/js/host.js` and `static/js/worker.js`.
    #[wasm_bindgen(js_namespace = faultscopeHost, catch, js_name = loadInterpreter)]
    async fn load_interpreter() -> Result<JsValue, JsValue>;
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
    /// The exported functions, indexed by [`Export`].
    functions: Vec<Function>,
}

impl Instance {
    pub(crate) fn new() -> Result<Self, Trap> {
        let module = MODULE.with_borrow(Clone::clone).ok_or(Trap)?;
        let exports =
            WebAssembly::Instance::new(&module, &js_sys::Object::new()).map_err(|_| Trap)?.exports();
        let export = |name: &str| Reflect::get(&exports, &name.into()).map_err(|_| Trap);
        let functions = EXPORT_NAMES.iter().map(|name| export(name).map(JsCast::unchecked_into));
        Ok(Self {
            memory: export("memory")?.unchecked_into(),
            functions: functions.collect::<Result<_, _>>()?,
        })
    }

    /// Calls a function and returns its result, or 0 if it has none.
    pub(crate) fn call(&mut self, export: Export, arguments: &[i32]) -> Result<i32, Trap> {
        let function = &self.functions[export as usize];
        let result = match *arguments {
            [] => function.call0(&JsValue::UNDEFINED),
            [argument] => function.call1(&JsValue::UNDEFINED, &argument.into()),
            _ => function.apply(
                &JsValue::UNDEFINED,
                &arguments.iter().map(|&it| JsValue::from(it)).collect::<Array>(),
            ),
        };
        Ok(result.map_err(|_| Trap)?.as_f64().unwrap_or_default() as i32)
    }

    pub(crate) fn read(&self, address: u32, len: u32) -> Result<Vec<u8>, Trap> {
        Ok(self.view(address, len)?.to_vec())
    }

    pub(crate) fn write(&mut self, address: u32, bytes: &[u8]) -> Result<(), Trap> {
        self.view(address, bytes.len() as u32)?.copy_from(bytes);
        Ok(())
    }

    fn view(&self, address: u32, len: u32) -> Result<Uint8Array, Trap> {
        let view = Uint8Array::new(&self.memory.buffer()).subarray(address, address.saturating_add(len));
        if view.length() == len { Ok(view) } else { Err(Trap) }
    }
}
