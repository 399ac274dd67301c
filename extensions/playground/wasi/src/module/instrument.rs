//! Builds the module that engines run, whose interface is described in [`crate::engine`].
//!
//! Each WASI import becomes a stub that calls the host's one function. So do `memory.size` and `memory.grow`, because
//! restoring a snapshot must shrink the memory, which engines cannot do. The host also writes the initial data.

use wasm_encoder::{
    BlockType, CodeSection, Encode, EntityType, ExportKind, ExportSection, Function, FunctionSection,
    GlobalType, ImportSection, InstructionSink, MemorySection, MemoryType, RawSection, RefType, SectionId,
    TableSection, TableType, ValType,
};
use wasmparser::{BinaryReader, FuncType};

use super::code::{Additions, Body, charge_local, shifted, trap_if_negative};
use super::go::Reentry;
use super::sections::Sections;
use crate::engine::{COUNTERS, HOST, MEMORY, RETRY, RUN, START};
use crate::host::{ARGUMENT_COUNT, Call, RESULT_BITS};
use crate::{MAX_PAGES, ModuleError};

/// The estimated stack space that a Go program may use. It is reached before the limit of any engine, so all stop at
/// the same call. Other programs run on one engine only, whose limit is deterministic.
const GO_STACK_BYTES: i32 = 320 << 10;

/// The numbers of `i32` parameters and results of the host's function, `memory.size`, `memory.grow` and [`RUN`].
const ADDED_TYPES: [(usize, usize); 4] = [(1 + ARGUMENT_COUNT, 1), (0, 1), (1, 1), (1, 0)];
const FUNCTION_TYPE_TAG: u8 = 0x60;
const HOST_FUNCTION: u32 = 0;

/// Returns the encoded module.
pub(super) fn instrument(sections: &Sections, is_go: bool) -> Result<Vec<u8>, ModuleError> {
    let first_type = sections.types.len() as u32;
    let first_function = shifted(sections.functions.len() as u32);
    let added = Additions {
        fuel: sections.global_count,
        stack: sections.global_count + 1,
        memory_size: first_function,
        memory_grow: first_function + 1,
    };
    let mut functions = FunctionSection::new();
    for ty in sections.functions.iter().copied().chain(first_type + 1..first_type + ADDED_TYPES.len() as u32)
    {
        functions.function(ty);
    }
    let table = TableType {
        element_type: RefType::FUNCREF,
        table64: false,
        minimum: sections.table_entries,
        maximum: Some(sections.table_entries),
        shared: false,
    };
    let memory = MemoryType {
        minimum: sections.image.page_count().into(),
        maximum: Some(MAX_PAGES.into()),
        memory64: false,
        shared: false,
        page_size_log2: None,
    };
    let mut module = wasm_encoder::Module::new();
    module
        .section(&RawSection { id: SectionId::Type.into(), data: &types(sections)? })
        .section(ImportSection::new().import(HOST, HOST, EntityType::Function(first_type)))
        .section(&functions)
        .section(TableSection::new().table(table))
        .section(MemorySection::new().memory(memory))
        .section(&RawSection { id: SectionId::Global.into(), data: &globals(sections)? })
        .section(exports(sections, &added).export(RUN, ExportKind::Func, first_function + 2))
        .section(&RawSection { id: SectionId::Element.into(), data: &elements(sections) })
        .section(&code(sections, &added, is_go)?);
    Ok(module.finish())
}

/// Copies an encoded section, to which the caller appends `count` items.
fn extended(section: &[u8], count: usize) -> Result<Vec<u8>, ModuleError> {
    let mut reader = BinaryReader::new(section, 0);
    let mut out = Vec::new();
    (reader.read_var_u32()? as usize + count).encode(&mut out);
    out.extend_from_slice(&section[reader.current_position()..]);
    Ok(out)
}

fn types(sections: &Sections) -> Result<Vec<u8>, ModuleError> {
    let mut out = extended(sections.type_section, ADDED_TYPES.len())?;
    for (parameters, results) in ADDED_TYPES {
        out.push(FUNCTION_TYPE_TAG);
        vec![ValType::I32; parameters].encode(&mut out);
        vec![ValType::I32; results].encode(&mut out);
    }
    Ok(out)
}

fn globals(sections: &Sections) -> Result<Vec<u8>, ModuleError> {
    let mut out = extended(sections.global_section, COUNTERS)?;
    for _ in 0..COUNTERS {
        GlobalType { val_type: ValType::I32, mutable: true, shared: false }.encode(&mut out);
        InstructionSink::new(&mut out).i32_const(0).end();
    }
    Ok(out)
}

fn exports(sections: &Sections, added: &Additions) -> ExportSection {
    let mut exports = ExportSection::new();
    exports.export(MEMORY, ExportKind::Memory, 0);
    for (number, &global) in [added.fuel, added.stack].iter().chain(&sections.mutable_globals).enumerate() {
        exports.export(&number.to_string(), ExportKind::Global, global);
    }
    exports
}

fn elements(sections: &Sections) -> Vec<u8> {
    const ACTIVE_SEGMENT_TAG: u8 = 0;
    let mut out = Vec::new();
    sections.elements.len().encode(&mut out);
    for (offset, functions) in &sections.elements {
        out.push(ACTIVE_SEGMENT_TAG);
        InstructionSink::new(&mut out).i32_const(*offset as i32).end();
        functions.iter().copied().map(shifted).collect::<Vec<_>>().encode(&mut out);
    }
    out
}

fn code(sections: &Sections, added: &Additions, is_go: bool) -> Result<CodeSection, ModuleError> {
    use wasmparser::ValType::I32;
    let mut code = CodeSection::new();
    for (function, &call) in (0..).zip(&sections.imports) {
        code.function(&stub(call, sections.function_type(function)?, added));
    }
    let mut bodies = Vec::new();
    for (function, body) in (code.len()..).zip(&sections.bodies) {
        let body = Body::scan(body, sections.function_type(function)?.params().len() as u32)?;
        code.raw(&body.instrument(added));
        bodies.push(body);
    }
    let reentry = is_go.then(|| Reentry::find(sections, &bodies).ok_or(ModuleError::UnexpectedGoRuntime));
    // Growing by no pages returns the size.
    code.function(&stub(Call::Grow, &FuncType::new([], [I32]), added));
    code.function(&stub(Call::Grow, &FuncType::new([I32], [I32]), added));
    code.function(&run(sections.start, reentry.transpose()?, added));
    Ok(code)
}

/// Returns a function that passes its first `i32` parameters to the host, and pays for the host's work.
fn stub(call: Call, ty: &FuncType, added: &Additions) -> Function {
    let reply = ty.params().len() as u32;
    let mut function = Function::new([(1, ValType::I32)]);
    let code = &mut function.instructions();
    code.loop_(BlockType::Empty).i32_const(call as i32);
    let mut parameters = (0..).zip(ty.params()).filter(|(_, ty)| **ty == wasmparser::ValType::I32);
    for _ in 0..ARGUMENT_COUNT {
        match parameters.next() {
            Some((local, _)) => code.local_get(local),
            None => code.i32_const(0),
        };
    }
    code.call(HOST_FUNCTION).local_tee(reply).i32_const(RETRY).i32_eq().br_if(0).end();
    trap_if_negative(code.local_get(reply));
    charge_local(code, added.fuel, reply, RESULT_BITS);
    if !ty.results().is_empty() {
        code.local_get(reply).i32_const((1 << RESULT_BITS) - 1).i32_and();
    }
    code.end();
    function
}

/// Returns the function that is exported as [`RUN`].
fn run(start: u32, reentry: Option<Reentry>, added: &Additions) -> Function {
    let stack_bytes = if reentry.is_some() { GO_STACK_BYTES } else { i32::MAX };
    let mut function = Function::new([]);
    let code = &mut function.instructions();
    code.i32_const(stack_bytes).global_set(added.stack);
    code.local_get(0).i32_const(START).i32_eq().if_(BlockType::Empty).call(shifted(start)).return_().end();
    if let Some(Reentry { wrappers, dispatch_loop }) = reentry {
        for (call, wrapper) in wrappers {
            code.local_get(0).i32_const(call as i32).i32_eq().if_(BlockType::Empty);
            code.i32_const(0).call(shifted(wrapper)).drop().call(shifted(dispatch_loop)).return_().end();
        }
    }
    code.unreachable().end();
    function
}
