//! Runs a Go program on the browser's WebAssembly engine.

use std::cell::RefCell;
use std::mem;
use std::rc::Rc;

use js_sys::{Function, Object, RangeError, Reflect, Uint8Array, WebAssembly};
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;

use super::{HOST, MEMORY, Machine, RUN, missing_export};
use crate::host::{Host, Memory};
use crate::{EngineError, ModuleError, PAGE_BYTES, State};

/// The largest module that Chromium instantiates synchronously on the main thread.
const MAX_CODE_BYTES: usize = 8 << 20;
/// The reply that makes the module trap. An exception would skip the epilogues of Rust functions, and leak their stack.
const STOP: i32 = -1;

#[wasm_bindgen]
extern "C" {
    /// A `WebAssembly.Memory`. The binding in `js_sys` does not catch a failure to grow.
    type GrowableMemory;

    #[wasm_bindgen(method, catch)]
    fn grow(this: &GrowableMemory, pages: u32) -> Result<u32, JsValue>;

    #[wasm_bindgen(method, getter)]
    fn buffer(this: &GrowableMemory) -> JsValue;
}

pub(crate) fn is_valid(bytes: &[u8]) -> bool {
    WebAssembly::validate(&Uint8Array::from(bytes)).unwrap_or(false)
}

fn engine_error(error: JsValue) -> EngineError {
    EngineError(error.unchecked_into::<Object>().to_string().into())
}

/// An instrumented module that the browser has compiled.
#[derive(Clone)]
pub(crate) struct Code(WebAssembly::Module);

impl Code {
    pub(crate) async fn compile(bytes: Vec<u8>, is_reentrant: bool) -> Result<Self, ModuleError> {
        if !is_reentrant {
            return Err(ModuleError::NotGo);
        }
        if bytes.len() > MAX_CODE_BYTES {
            return Err(ModuleError::TooLargeForBrowser);
        }
        let module = JsFuture::from(WebAssembly::compile(&Uint8Array::from(bytes.as_slice())));
        Ok(Self(module.await.map_err(engine_error)?.unchecked_into()))
    }

    /// Returns `true`: there is always machine code for new instances.
    pub(crate) fn is_compiled(&self) -> bool {
        true
    }

    pub(crate) fn instantiate(&self, global_count: usize) -> Result<Box<dyn Machine>, EngineError> {
        let context = Rc::new(RefCell::new(Context::default()));
        let shared = Rc::clone(&context);
        let import = Import::new(move |call, a, b, c, d| {
            let Context { host, memory } = &mut *shared.borrow_mut();
            memory.as_mut().and_then(|memory| host.call(memory, call, [a, b, c, d])).unwrap_or(STOP)
        });
        let imports = named_host(&named_host(import.as_ref())?.into())?;
        let exports = WebAssembly::Instance::new(&self.0, &imports).map_err(engine_error)?.exports();
        let export = |name: &str| Reflect::get(&exports, &name.into()).map_err(|_| missing_export());
        let memory: GrowableMemory = export(MEMORY)?.unchecked_into();
        let memory = View(Rc::new((RefCell::new(Uint8Array::new(&memory.buffer())), memory)));
        context.borrow_mut().memory = Some(memory.clone());
        let globals = (0..global_count).map(|index| export(&index.to_string()).map(JsCast::unchecked_into));
        let globals = globals.collect::<Result<_, _>>()?;
        Ok(Box::new(Browser {
            context,
            memory,
            run: export(RUN)?.unchecked_into(),
            globals,
            _import: import,
        }))
    }
}

/// Returns an object whose only property is [`HOST`].
fn named_host(value: &JsValue) -> Result<Object, EngineError> {
    let object = Object::new();
    Reflect::set(&object, &HOST.into(), value).map_err(engine_error)?;
    Ok(object)
}

type Import = Closure<dyn Fn(u32, u32, u32, u32, u32) -> i32>;

/// What the host's function needs during a run.
#[derive(Default)]
struct Context {
    host: Host,
    memory: Option<View>,
}

struct Browser {
    context: Rc<RefCell<Context>>,
    memory: View,
    run: Function,
    globals: Vec<WebAssembly::Global>,
    _import: Import,
}

impl Machine for Browser {
    fn memory(&mut self) -> Box<dyn Memory + '_> {
        Box::new(self.memory.clone())
    }

    fn run(&mut self, host: &mut Host, entry: i32) -> State {
        // The context stays borrowed if the browser's stack overflows within the host's function.
        let mut swap = || self.context.try_borrow_mut().map(|mut context| mem::swap(host, &mut context.host));
        let result = swap().map(|()| self.run.call1(&JsValue::UNDEFINED, &entry.into()));
        match swap().and(result) {
            Ok(Ok(_)) => State::Exited(0),
            Ok(Err(error)) if !error.is_instance_of::<RangeError>() => State::Trapped,
            _ => State::StackOverflow,
        }
    }

    fn global(&mut self, index: usize) -> i64 {
        let value = self.globals[index].value();
        let number = value.as_f64().map(|number| number as i64);
        number.or_else(|| value.try_into().ok()).expect("only integer globals are exported")
    }

    fn set_global(&mut self, index: usize, value: i64) {
        let global = &self.globals[index];
        let is_i32 = global.value().as_f64().is_some();
        global.set_value(&if is_i32 { (value as i32).into() } else { value.into() });
    }
}

/// A memory and an array of its bytes. Only the host grows the memory, so the array stays valid between calls.
#[derive(Clone)]
struct View(Rc<(RefCell<Uint8Array>, GrowableMemory)>);

impl View {
    fn range(&self, address: u32, len: usize) -> Uint8Array {
        let (array, _) = &*self.0;
        array.borrow().subarray(address, address + len as u32)
    }
}

impl Memory for View {
    fn read(&self, address: u32, buffer: &mut [u8]) {
        self.range(address, buffer.len()).copy_to(buffer);
    }

    fn write(&mut self, address: u32, bytes: &[u8]) {
        self.range(address, bytes.len()).copy_from(bytes);
    }

    fn reserve(&mut self, page_count: u32) -> Result<(), EngineError> {
        let (array, memory) = &*self.0;
        let missing = page_count.saturating_sub(array.borrow().length() / PAGE_BYTES);
        if missing > 0 {
            memory.grow(missing).map_err(engine_error)?;
            array.replace(Uint8Array::new(&memory.buffer()));
        }
        Ok(())
    }
}
