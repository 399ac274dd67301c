//! One node's live JavaScript interpreter, driven through the C API of QuickJS.

mod nodejs;

use std::sync::OnceLock;

use self::nodejs::NodeJsApi;
use crate::effect::{Failure, FailureKind};
use crate::instance::{Export, Instance, Trap};
use crate::limits::MAX_LOG_LENGTH;
use crate::runtime::Runtime;

/// The file name under which a program is compiled, as it appears in stack traces.
const FILE_NAME: &str = "node.js";
const MAX_HEAP_BYTES: i32 = 16 << 20;
/// The stack limit. It is small enough for QuickJS to report an overflow before a browser's own stack runs out.
/// A Chromium worker has the smallest, which recursion through built-in functions exhausts from a limit of about 130 KiB.
const MAX_STACK_BYTES: i32 = 112 << 10;
/// The end of the module's stack, where its data and heap begin.
const STACK_TOP: u32 = 1 << 20;
const PAGE_BYTES: u32 = 1 << 16;
/// The fuel for describing an exception, which may run the program's `toString`.
const DESCRIPTION_FUEL: i32 = 1_000_000;
/// Flags of `JS_Eval`.
const EVAL_SCRIPT: i32 = 0;
const EVAL_MODULE: i32 = 1;
/// Values of `JSPromiseStateEnum`.
const PROMISE_PENDING: i32 = 0;
const PROMISE_REJECTED: i32 = 2;

/// The address of a JavaScript value.
type Handle = i32;

/// The functions that a [`Runtime`] returns. That for Node.js lacks `inspect`.
#[derive(Clone, Copy)]
struct RuntimeApi {
    configure: Handle,
    start: Handle,
    dispatch: Handle,
    flush: Handle,
    describe: Handle,
    inspect: Handle,
    /// The address of a buffer for a call's argument list.
    arguments: i32,
}

/// The memory of an interpreter that has evaluated a runtime. Copying it is much faster than doing that again.
struct MemorySnapshot {
    pages: i32,
    bytes: Vec<u8>,
    api: RuntimeApi,
    nodejs: Option<NodeJsApi>,
}

/// The snapshot of each [`Runtime`].
static IMAGES: [OnceLock<MemorySnapshot>; 2] = [const { OnceLock::new() }; 2];

/// The reason why a call into JavaScript did not return a value.
enum Abort {
    Exception(Handle),
    Trap,
}

impl From<Trap> for Abort {
    fn from(_: Trap) -> Self {
        Self::Trap
    }
}

/// The result of running a handler.
pub(crate) struct Execution {
    /// The result of `flush`. After a failure, it has what preceded that, as far as it can be recovered.
    pub(crate) output: String,
    /// The fuel left, which is negative if it ran out.
    pub(crate) fuel: i32,
    pub(crate) failure: Option<Failure>,
}

/// An interpreter that runs at most one node.
pub(crate) struct Interpreter {
    instance: Instance,
    image: &'static MemorySnapshot,
}

impl Interpreter {
    pub(crate) fn new(runtime: Runtime) -> Result<Self, Trap> {
        let mut instance = Instance::new()?;
        let image = match IMAGES[runtime as usize].get() {
            Some(image) => image,
            None => {
                let image = create_image(&mut instance, runtime).map_err(|_| Trap)?;
                IMAGES[runtime as usize].get_or_init(|| image)
            }
        };
        Ok(Self { instance, image })
    }

    /// Discards all state, and starts the program `source`. `config` is the JSON that `configure` expects.
    pub(crate) fn boot(&mut self, source: &str, config: &str, fuel: i32) -> Execution {
        let MemorySnapshot { pages, bytes, api, nodejs } = self.image;
        self.execute(fuel, |instance| {
            instance.call(Export::Rewind, &[*pages])?;
            instance.write(STACK_TOP, bytes)?;
            call_with_text(instance, api, api.configure, config)?;
            if let Some(nodejs) = nodejs {
                return nodejs.start(instance, api, source);
            }
            let promise = eval(instance, source, FILE_NAME, EVAL_MODULE)?;
            run_jobs(instance)?;
            let namespace = instance.call(Export::PromiseResult, &[promise])?;
            match instance.call(Export::PromiseState, &[promise])? {
                PROMISE_REJECTED => Err(Abort::Exception(namespace)),
                PROMISE_PENDING => call_with_text(instance, api, api.start, ""),
                _ => call(instance, api, api.start, namespace).map(drop),
            }
        })
    }

    /// Passes an event to the program. `event` is the text that `dispatch` expects.
    pub(crate) fn dispatch(&mut self, event: &str, fuel: i32) -> Execution {
        let api = &self.image.api;
        self.execute(fuel, |instance| call_with_text(instance, api, api.dispatch, event))
    }

    /// Returns `node.state` as JSON, unless that fails or needs more than `fuel`. This allocates, and may run a
    /// proxy's traps, so later handlers may use a different amount of fuel.
    pub(crate) fn inspect(&mut self, fuel: i32) -> Option<String> {
        let api = &self.image.api;
        self.instance.call(Export::SetFuel, &[fuel]).ok()?;
        call_for_text(&mut self.instance, api, api.inspect, api.inspect).ok()
    }

    fn execute(&mut self, fuel: i32, run: impl FnOnce(&mut Instance) -> Result<(), Abort>) -> Execution {
        let (instance, api) = (&mut self.instance, &self.image.api);
        let result = instance.call(Export::SetFuel, &[fuel]).map_err(Abort::from).and_then(|_| {
            run(instance)?;
            match self.image.nodejs {
                Some(nodejs) => nodejs.run_event_loop(instance, api)?,
                None => run_jobs(instance)?,
            }
            match instance.call(Export::GetRejection, &[])? {
                0 => call_for_text(instance, api, api.flush, api.flush),
                reason => Err(Abort::Exception(reason)),
            }
        });
        let fuel = instance.call(Export::GetFuel, &[]).unwrap_or(0);
        match result {
            Ok(output) => Execution { output, fuel, failure: None },
            Err(Abort::Trap) => {
                Execution { output: String::new(), fuel, failure: Some(FailureKind::Internal.into()) }
            }
            Err(Abort::Exception(exception)) => {
                let mut call = |function, argument| {
                    instance.call(Export::SetFuel, &[DESCRIPTION_FUEL])?;
                    // Raise the limit, because the heap may be full.
                    instance.call(Export::SetMemoryLimit, &[2 * MAX_HEAP_BYTES])?;
                    call_for_text(instance, api, function, argument)
                };
                let description = call(api.describe, exception);
                let failure = description.map_or(FailureKind::Internal.into(), |it| exception_failure(&it));
                let output = call(api.flush, api.flush).unwrap_or_default();
                Execution { output, fuel, failure: Some(failure) }
            }
        }
    }
}

fn create_image(instance: &mut Instance, runtime: Runtime) -> Result<MemorySnapshot, Abort> {
    #[cfg(not(target_family = "wasm"))]
    let source = runtime.source();
    #[cfg(target_family = "wasm")]
    let source = &crate::instance::custom_section(runtime.section_name())?;
    instance.call(Export::InitializeLibc, &[])?;
    instance.call(Export::InitializeRuntime, &[])?;
    instance.call(Export::SetMemoryLimit, &[MAX_HEAP_BYTES])?;
    instance.call(Export::SetStackLimit, &[MAX_STACK_BYTES])?;
    instance.call(Export::EnableInterrupts, &[1])?;
    instance.call(Export::TrackRejections, &[1])?;
    let exports = eval(instance, source, "runtime", EVAL_SCRIPT)?;
    let arguments = instance.call(Export::Malloc, &[4])?;
    let mut function = |name| property(instance, exports, name);
    let api = RuntimeApi {
        configure: function("configure")?,
        start: function("start")?,
        dispatch: function("dispatch")?,
        flush: function("flush")?,
        describe: function("describe")?,
        inspect: function("inspect")?,
        arguments,
    };
    let nodejs = (runtime == Runtime::NodeJs).then(|| NodeJsApi::new(instance, &api, exports)).transpose()?;
    let pages = instance.call(Export::GetPages, &[])?;
    let bytes = instance.read(STACK_TOP, pages as u32 * PAGE_BYTES - STACK_TOP)?;
    Ok(MemorySnapshot { pages, bytes, api, nodejs })
}

fn property(instance: &mut Instance, object: Handle, name: &str) -> Result<Handle, Trap> {
    let name = allocate(instance, name)?;
    instance.call(Export::GetProperty, &[object, name])
}

/// Copies `text` to the module's heap as a C string.
fn allocate(instance: &mut Instance, text: &str) -> Result<i32, Trap> {
    let address = instance.call(Export::Malloc, &[text.len() as i32 + 1])?;
    if address == 0 {
        return Err(Trap);
    }
    instance.write(address as u32, &[text.as_bytes(), &[0]].concat())?;
    Ok(address)
}

fn check(instance: &mut Instance, result: Handle) -> Result<Handle, Abort> {
    match instance.call(Export::IsException, &[result])? {
        0 => Ok(result),
        _ => Err(Abort::Exception(instance.call(Export::TakeException, &[])?)),
    }
}

fn eval(instance: &mut Instance, source: &str, file_name: &str, flags: i32) -> Result<Handle, Abort> {
    let (address, file_name) = (allocate(instance, source)?, allocate(instance, file_name)?);
    let result = instance.call(Export::Eval, &[address, source.len() as i32, file_name, flags])?;
    instance.call(Export::Free, &[address])?;
    check(instance, result)
}

fn run_jobs(instance: &mut Instance) -> Result<(), Abort> {
    while instance.call(Export::IsJobPending, &[])? != 0 {
        if instance.call(Export::RunJob, &[])? < 0 {
            return Err(Abort::Exception(instance.call(Export::TakeException, &[])?));
        }
    }
    Ok(())
}

fn call(
    instance: &mut Instance,
    api: &RuntimeApi,
    function: Handle,
    argument: Handle,
) -> Result<Handle, Abort> {
    instance.write(api.arguments as u32, &argument.to_le_bytes())?;
    // The runtime's functions ignore `this`.
    let result = instance.call(Export::Call, &[function, function, 1, api.arguments])?;
    check(instance, result)
}

fn call_with_text(
    instance: &mut Instance,
    api: &RuntimeApi,
    function: Handle,
    text: &str,
) -> Result<(), Abort> {
    let address = allocate(instance, text)?;
    let argument = instance.call(Export::NewString, &[address, text.len() as i32])?;
    instance.call(Export::Free, &[address])?;
    let argument = check(instance, argument)?;
    let result = call(instance, api, function, argument)?;
    for value in [argument, result] {
        instance.call(Export::FreeValue, &[value])?;
    }
    Ok(())
}

fn call_for_text(
    instance: &mut Instance,
    api: &RuntimeApi,
    function: Handle,
    argument: Handle,
) -> Result<String, Abort> {
    let result = call(instance, api, function, argument)?;
    let address = instance.call(Export::ToString, &[result])?;
    if address == 0 {
        return Err(Abort::Exception(instance.call(Export::TakeException, &[])?));
    }
    let len = instance.call(Export::StringLength, &[address])?;
    let bytes = instance.read(address as u32, len as u32)?;
    instance.call(Export::FreeString, &[address])?;
    instance.call(Export::FreeValue, &[result])?;
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}

/// Creates a failure from an exception's text, followed by its stack trace. The message is shortened, and its control
/// characters are replaced.
fn exception_failure(description: &str) -> Failure {
    let (message, stack) = description.split_once('\n').unwrap_or((description, ""));
    let position = stack.split_once(FILE_NAME).and_then(|(_, rest)| rest.split([':', ')', '\n']).nth(1));
    let printable = message.chars().take(MAX_LOG_LENGTH).map(|ch| if ch < ' ' { ' ' } else { ch });
    let kind = match message {
        "InternalError: out of memory" => FailureKind::OutOfMemory,
        _ => FailureKind::Exception(printable.collect()),
    };
    Failure { kind, line: position.and_then(|line| line.parse().ok()) }
}
