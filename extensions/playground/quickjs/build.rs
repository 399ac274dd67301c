//! Downloads QuickJS and instruments it. `src/lib.rs` describes the result.

use std::env;
use std::path::PathBuf;

use anyhow::{Context, Result};
use walrus::ValType::I32;
use walrus::ir::{
    BinaryOp, Call, GlobalGet, Instr, InstrSeqId, LoadKind, MemArg, StoreKind, UnaryOp, Value, Visitor,
    dfs_in_order,
};
use walrus::{
    ConstExpr, ExportItem, FunctionBuilder, FunctionId, GlobalId, ImportKind, InstrSeqBuilder, LocalFunction,
    LocalId, MemoryId, Module, ValType,
};

/// The package's exports that are kept.
const EXPORTS: [&str; 23] = [
    "_initialize",
    "memory",
    "qjs_call",
    "qjs_eval",
    "qjs_execute_pending_job",
    "qjs_free_cstring",
    "qjs_free_value",
    "qjs_get_exception",
    "qjs_get_prop_string",
    "qjs_get_string",
    "qjs_init",
    "qjs_is_exception",
    "qjs_is_job_pending",
    "qjs_new_string",
    "qjs_promise_result",
    "qjs_promise_state",
    "qjs_set_interrupt_handler",
    "qjs_set_max_stack_size",
    "qjs_set_memory_limit",
    "qjs_set_promise_rejection_handler",
    "strlen",
    "wasm_free",
    "wasm_malloc",
];

/// The extra fuel that lets QuickJS detect exhaustion and unwind before the module traps. QuickJS polls its
/// interrupt handler only every 10,000 calls and jumps.
const RESERVE_FUEL: i32 = 2_000_000;
/// The base-2 logarithm of the bytes that a bulk memory operation handles per unit of fuel.
const BULK_BYTES_LOG2: i32 = 6;
/// The limit on memory, in pages of 64 KiB.
const MAX_PAGES: i32 = 512;
/// The limit on nested calls of functions by themselves. QuickJS measures only the stack in the module's memory, of
/// which some functions use little. They would otherwise reach the engine's own limit, which differs between engines.
const MAX_RECURSION_DEPTH: i32 = 2_000;

fn main() -> Result<()> {
    println!("cargo::rerun-if-changed=build.rs");
    let mut module = Module::from_file(faultscope_npm::QUICKJS.ensure_installed()?.join("quickjs.wasm"))?;
    let memory = module.get_memory_id()?;
    let stack_pointer = exported_global(&module, "__stack_pointer")?;
    let unused = module.exports.iter().filter(|export| !EXPORTS.contains(&export.name.as_str()));
    for id in unused.map(walrus::Export::id).collect::<Vec<_>>() {
        module.exports.delete(id);
    }
    let initial_pages = i32::try_from(module.memories.get(memory).initial)?;
    let mut add_global =
        |value| module.globals.add_local(I32, true, false, ConstExpr::Value(Value::I32(value)));
    let globals = Globals {
        fuel: add_global(i32::MAX),
        pages: add_global(initial_pages),
        scratch: add_global(0),
        depth: add_global(0),
        rejections: add_global(0),
    };
    let originals: Vec<FunctionId> = module.funcs.iter_local().map(|(id, _)| id).collect();
    let grow = add_grow(&mut module, memory, globals);
    for id in originals {
        instrument(module.funcs.get_mut(id).kind.unwrap_local_mut(), id, globals, grow);
    }
    replace_imports(&mut module, globals)?;
    add_exports(&mut module, globals, stack_pointer, grow)?;
    walrus::passes::gc::run(&mut module);
    module.emit_wasm_file(
        PathBuf::from(env::var_os("OUT_DIR").context("OUT_DIR is not set")?).join("quickjs.wasm"),
    )
}

/// The variables that are added to the module.
#[derive(Clone, Copy)]
struct Globals {
    /// The remaining fuel, including the reserve.
    fuel: GlobalId,
    /// The memory size in pages that is reported to the module. The actual memory never shrinks.
    pages: GlobalId,
    scratch: GlobalId,
    /// The number of active calls that functions have made to themselves.
    depth: GlobalId,
    /// The address of the first record in a list of unhandled rejections, latest first, or 0.
    rejections: GlobalId,
}

/// The fields of a rejection's record: the address of the next record or 0, the address of the promise's object,
/// and the handle of the reason.
const NEXT: MemArg = MemArg { align: 4, offset: 0 };
const PROMISE: MemArg = MemArg { align: 4, offset: 4 };
const REASON: MemArg = MemArg { align: 4, offset: 8 };
const RECORD_BYTES: i32 = 12;
/// The part of a JavaScript value that holds the address of an object.
const OBJECT: MemArg = MemArg { align: 4, offset: 0 };
const LOAD: LoadKind = LoadKind::I32 { atomic: false };
const STORE: StoreKind = StoreKind::I32 { atomic: false };

fn exported_global(module: &Module, name: &str) -> Result<GlobalId> {
    let global = module.exports.iter().find_map(|export| match export.item {
        ExportItem::Global(global) if export.name == name => Some(global),
        _ => None,
    });
    global.with_context(|| format!("the module does not export {name}"))
}

fn trap(body: &mut InstrSeqBuilder<'_>) {
    body.unreachable();
}

fn add_function(
    module: &mut Module,
    (params, results): (&[ValType], &[ValType]),
    build: impl FnOnce(&mut InstrSeqBuilder<'_>, &[LocalId]),
) -> FunctionId {
    let mut function = FunctionBuilder::new(&mut module.types, params, results);
    let arguments: Vec<LocalId> = params.iter().map(|param| module.locals.add(*param)).collect();
    build(&mut function.func_body(), &arguments);
    function.finish(arguments, &mut module.funcs)
}

/// Adds the replacement for `memory.grow`, which reuses pages that an earlier use of the instance allocated.
fn add_grow(module: &mut Module, memory: MemoryId, Globals { pages, .. }: Globals) -> FunctionId {
    add_function(module, (&[I32], &[I32]), |body, arguments| {
        let added = arguments[0];
        let fail = |body: &mut InstrSeqBuilder<'_>| {
            body.i32_const(-1).return_();
        };
        body.local_get(added).i32_const(MAX_PAGES).global_get(pages).binop(BinaryOp::I32Sub);
        body.binop(BinaryOp::I32GtU).if_else(None, fail, |_| {});
        body.global_get(pages).local_get(added).binop(BinaryOp::I32Add).local_tee(added);
        let grow = |body: &mut InstrSeqBuilder<'_>| {
            body.local_get(added).memory_size(memory).binop(BinaryOp::I32Sub).memory_grow(memory);
            body.i32_const(0).binop(BinaryOp::I32LtS).if_else(None, fail, |_| {});
        };
        body.memory_size(memory).binop(BinaryOp::I32GtU).if_else(None, grow, |_| {});
        body.global_get(pages).local_get(added).global_set(pages);
    })
}

/// The instruction sequences of a function, and those that are the bodies of loops.
#[derive(Default)]
struct Sequences {
    all: Vec<InstrSeqId>,
    loops: Vec<InstrSeqId>,
}

impl Visitor<'_> for Sequences {
    fn start_instr_seq(&mut self, sequence: &walrus::ir::InstrSeq) {
        self.all.push(sequence.id());
    }

    fn visit_loop(&mut self, instruction: &walrus::ir::Loop) {
        self.loops.push(instruction.seq);
    }
}

/// Rewrites a function to consume fuel in loops and bulk memory operations, to limit its recursion, and to use the
/// rewindable memory size.
fn instrument(function: &mut LocalFunction, own_id: FunctionId, globals: Globals, grow: FunctionId) {
    let Globals { fuel, pages, scratch, depth, .. } = globals;
    let mut sequences = Sequences::default();
    dfs_in_order(&mut sequences, function, function.entry_block());
    for id in sequences.all {
        let mut body = function.builder_mut().instr_seq(id);
        let instructions = std::mem::take(body.instrs_mut());
        if sequences.loops.contains(&id) {
            body.global_get(fuel).i32_const(1).binop(BinaryOp::I32Sub).global_set(fuel);
            body.global_get(fuel).i32_const(0).binop(BinaryOp::I32LtS).if_else(None, trap, |_| {});
        }
        for (instruction, _) in instructions {
            match instruction {
                Instr::MemorySize(_) => body.instr(GlobalGet { global: pages }),
                Instr::MemoryGrow(_) => body.instr(Call { func: grow }),
                Instr::Call(Call { func }) if func == own_id => {
                    body.global_get(depth).i32_const(1).binop(BinaryOp::I32Add).global_set(depth);
                    body.global_get(depth).i32_const(MAX_RECURSION_DEPTH).binop(BinaryOp::I32GtS);
                    body.if_else(None, trap, |_| {}).call(func);
                    body.global_get(depth).i32_const(1).binop(BinaryOp::I32Sub).global_set(depth)
                }
                // The length is on top of the stack.
                Instr::MemoryCopy(_) | Instr::MemoryFill(_) => {
                    body.global_set(scratch).global_get(fuel).global_get(scratch);
                    body.i32_const(BULK_BYTES_LOG2).binop(BinaryOp::I32ShrU).binop(BinaryOp::I32Sub);
                    body.global_set(fuel).global_get(scratch).instr(instruction)
                }
                _ => body.instr(instruction),
            };
        }
    }
}

/// Adds a function that takes a promise's object and the handle of its reason, and lists the rejection.
fn add_record_rejection(module: &mut Module, Globals { rejections, .. }: Globals) -> Result<FunctionId> {
    let (memory, malloc) = (module.get_memory_id()?, module.exports.get_func("wasm_malloc")?);
    let record = module.locals.add(I32);
    Ok(add_function(module, (&[I32, I32], &[]), |body, arguments| {
        body.i32_const(RECORD_BYTES).call(malloc).local_tee(record).if_else(None, |_| {}, trap);
        body.local_get(record).global_get(rejections).store(memory, STORE, NEXT);
        body.local_get(record).local_get(arguments[0]).store(memory, STORE, PROMISE);
        body.local_get(record).local_get(arguments[1]).store(memory, STORE, REASON);
        body.local_get(record).global_set(rejections);
    }))
}

/// Adds a function that takes a promise's object, and removes its rejection from the list. An older record may name
/// a freed promise with the same address, so the search stops at the first match.
fn add_forget_rejection(
    module: &mut Module,
    Globals { fuel, rejections, .. }: Globals,
) -> Result<FunctionId> {
    let memory = module.get_memory_id()?;
    let (free, free_value) =
        (module.exports.get_func("wasm_free")?, module.exports.get_func("qjs_free_value")?);
    let (record, previous) = (module.locals.add(I32), module.locals.add(I32));
    Ok(add_function(module, (&[I32], &[]), |body, arguments| {
        let stop = |body: &mut InstrSeqBuilder<'_>| {
            body.return_();
        };
        body.global_get(rejections).local_set(record).loop_(None, |body| {
            let search = body.id();
            let advance = |body: &mut InstrSeqBuilder<'_>| {
                body.global_get(fuel).i32_const(1).binop(BinaryOp::I32Sub).global_set(fuel);
                body.local_get(record)
                    .local_tee(previous)
                    .load(memory, LOAD, NEXT)
                    .local_set(record)
                    .br(search);
            };
            body.local_get(record).unop(UnaryOp::I32Eqz).if_else(None, stop, |_| {});
            body.local_get(record).load(memory, LOAD, PROMISE).local_get(arguments[0]);
            body.binop(BinaryOp::I32Ne).if_else(None, advance, |_| {});
        });
        let unlink = |body: &mut InstrSeqBuilder<'_>| {
            body.local_get(previous).local_get(record).load(memory, LOAD, NEXT).store(memory, STORE, NEXT);
        };
        let unlink_first = |body: &mut InstrSeqBuilder<'_>| {
            body.local_get(record).load(memory, LOAD, NEXT).global_set(rejections);
        };
        body.local_get(previous).if_else(None, unlink, unlink_first);
        body.local_get(record).load(memory, LOAD, REASON).call(free_value).local_get(record).call(free);
    }))
}

/// Defines every import. Those that would reach the host return 0 and do nothing.
fn replace_imports(module: &mut Module, globals: Globals) -> Result<()> {
    let (memory, free) = (module.get_memory_id()?, module.exports.get_func("qjs_free_value")?);
    let (record, forget) = (add_record_rejection(module, globals)?, add_forget_rejection(module, globals)?);
    let drop_rejection = add_function(module, (&[], &[]), |body, _| {
        body.global_get(globals.rejections).load(memory, LOAD, PROMISE).call(forget);
    });
    module.exports.add("drop_rejection", drop_rejection);
    let functions = module.imports.iter().filter_map(|import| match import.kind {
        ImportKind::Function(id) => Some((id, import.name.clone())),
        _ => None,
    });
    for (id, name) in functions.collect::<Vec<_>>() {
        let has_result = !module.types.results(module.funcs.get(id).ty()).is_empty();
        module.replace_imported_func(id, |(body, arguments)| match (name.as_str(), &arguments[..]) {
            ("host_interrupt", []) => {
                body.global_get(globals.fuel).i32_const(RESERVE_FUEL).binop(BinaryOp::I32LtS);
            }
            // The callee owns both values.
            ("host_promise_rejection", &[promise, reason, is_handled]) => {
                let handled = |body: &mut InstrSeqBuilder<'_>| {
                    body.local_get(promise).load(memory, LOAD, OBJECT).call(forget);
                    body.local_get(reason).call(free);
                };
                let unhandled = |body: &mut InstrSeqBuilder<'_>| {
                    body.local_get(promise).load(memory, LOAD, OBJECT).local_get(reason).call(record);
                };
                body.local_get(is_handled).if_else(None, handled, unhandled).local_get(promise).call(free);
            }
            _ if has_result => {
                body.i32_const(0);
            }
            _ => {}
        })?;
    }
    Ok(())
}

fn add_exports(
    module: &mut Module,
    globals: Globals,
    stack_pointer: GlobalId,
    grow: FunctionId,
) -> Result<()> {
    let Globals { fuel, pages, depth, rejections, .. } = globals;
    let memory = module.get_memory_id()?;
    let walrus::GlobalKind::Local(ConstExpr::Value(stack_top)) = module.globals.get(stack_pointer).kind
    else {
        anyhow::bail!("the stack pointer has no constant initial value");
    };
    let mut export = |name, signature, build: &dyn Fn(&mut InstrSeqBuilder<'_>, &[LocalId])| {
        let function = add_function(module, signature, build);
        module.exports.add(name, function);
    };
    let (setter, getter) = ((&[I32][..], &[][..]), (&[][..], &[I32][..]));
    export("set_fuel", setter, &|body, arguments| {
        body.local_get(arguments[0]).i32_const(RESERVE_FUEL).binop(BinaryOp::I32Add).global_set(fuel);
    });
    export("get_fuel", getter, &|body, _| {
        body.global_get(fuel).i32_const(RESERVE_FUEL).binop(BinaryOp::I32Sub);
    });
    export("get_pages", getter, &|body, _| {
        body.global_get(pages);
    });
    export("rewind", setter, &|body, arguments| {
        body.const_(stack_top).global_set(stack_pointer);
        for global in [pages, depth, rejections] {
            body.i32_const(0).global_set(global);
        }
        body.local_get(arguments[0]).call(grow).drop();
    });
    export("get_rejection", getter, &|body, _| {
        body.global_get(rejections)
            .load(memory, LOAD, REASON)
            .i32_const(0)
            .global_get(rejections)
            .select(None);
    });
    Ok(())
}
