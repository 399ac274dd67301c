//! Instruments the body of a function.
//!
//! A Go program has a million instructions, and few of them change. They are therefore skipped rather than decoded,
//! and copied in ranges. Only instructions that every engine supports are accepted, and none that changes the table.

use std::ops::Range;

use wasm_encoder::{BlockType, Encode, InstructionSink, ValType};
use wasmparser::{BinaryReader, FunctionBody};

use crate::BYTES_PER_FUEL;
use crate::ModuleError::{self, Invalid, UnsupportedFeature};

pub(super) const END: u8 = 0x0b;
pub(super) const I32_CONST: u8 = 0x41;

/// The estimated size of an engine's stack frame, apart from the locals.
const FRAME_BYTES: u32 = 32;
const LOCAL_BYTES: u32 = 8;
/// The limit on a function's locals in the WebAssembly JavaScript API.
const MAX_LOCALS: u32 = 50_000;

/// An instruction that instrumentation changes.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Instruction {
    Loop,
    Call(u32),
    CallIndirect,
    MemorySize,
    MemoryGrow,
    /// `memory.copy` or `memory.fill`.
    Bulk,
}

/// The indices of what instrumentation adds to a module.
pub(super) struct Additions {
    /// The global with the remaining fuel.
    pub(super) fuel: u32,
    /// The global with the remaining stack space, in bytes.
    pub(super) stack: u32,
    /// The function that replaces `memory.size`.
    pub(super) memory_size: u32,
    /// The function that replaces `memory.grow`.
    pub(super) memory_grow: u32,
}

/// Returns the new index of a function. The host's function precedes them all.
pub(super) fn shifted(function: u32) -> u32 {
    function.saturating_add(1)
}

/// A scanned function body.
pub(super) struct Body<'a> {
    bytes: &'a [u8],
    declaration_count: u32,
    /// The position of the declarations of locals. The instructions follow them.
    declarations: Range<usize>,
    /// The number of parameters and other locals.
    local_count: u32,
    instructions: Vec<(Instruction, Range<usize>)>,
    /// Whether a store or `global.set` precedes the first of `instructions`.
    pub(super) starts_with_write: bool,
}

impl<'a> Body<'a> {
    pub(super) fn scan(body: &FunctionBody<'a>, parameter_count: u32) -> Result<Self, ModuleError> {
        let bytes = body.as_bytes();
        let mut reader = BinaryReader::new(bytes, 0);
        let declaration_count = reader.read_var_u32()?;
        let start = reader.current_position();
        let mut local_count = parameter_count;
        for _ in 0..declaration_count {
            local_count = local_count.saturating_add(reader.read_var_u32()?);
            skip_type(&mut reader)?;
        }
        if local_count > MAX_LOCALS {
            return Err(Invalid);
        }
        let declarations = start..reader.current_position();
        let (mut instructions, mut starts_with_write) = (Vec::new(), false);
        while !reader.eof() {
            let start = reader.current_position();
            starts_with_write |= matches!(bytes[start], 0x24 | 0x36..=0x3e) && instructions.is_empty();
            if let Some(instruction) = read_instruction(&mut reader)? {
                instructions.push((instruction, start..reader.current_position()));
            }
        }
        Ok(Self { bytes, declaration_count, declarations, local_count, instructions, starts_with_write })
    }

    pub(super) fn instructions(&self) -> impl Iterator<Item = Instruction> {
        self.instructions.iter().map(|(instruction, _)| *instruction)
    }

    /// Returns the instrumented body.
    ///
    /// Each loop iteration costs one unit of fuel, as does entering a function that calls others. Such a function also
    /// keeps the remaining stack space in a local, and passes it to each callee, so returning needs no code.
    pub(super) fn instrument(&self, added: &Additions) -> Vec<u8> {
        let (stack, length) = (self.local_count, self.local_count + 1);
        let mut out = Vec::with_capacity(self.bytes.len() * 2);
        (self.declaration_count + 1).encode(&mut out);
        out.extend_from_slice(&self.bytes[self.declarations.clone()]);
        2_u32.encode(&mut out);
        ValType::I32.encode(&mut out);
        if self.instructions().any(|it| matches!(it, Instruction::Call(_) | Instruction::CallIndirect)) {
            let code = &mut InstructionSink::new(&mut out);
            charge(code, added.fuel, 1);
            charge(code, added.stack, FRAME_BYTES + LOCAL_BYTES * self.local_count);
            code.global_get(added.stack).local_set(stack);
        }
        let mut copied = self.declarations.end;
        for (instruction, range) in &self.instructions {
            // The new code follows, precedes or replaces the instruction.
            let replaced = match instruction {
                Instruction::Loop => range.end..range.end,
                Instruction::CallIndirect | Instruction::Bulk => range.start..range.start,
                _ => range.clone(),
            };
            out.extend_from_slice(&self.bytes[copied..replaced.start]);
            copied = replaced.end;
            let code = &mut InstructionSink::new(&mut out);
            match *instruction {
                Instruction::Loop => charge(code, added.fuel, 1),
                Instruction::Call(callee) => {
                    _ = code.local_get(stack).global_set(added.stack).call(shifted(callee));
                }
                Instruction::CallIndirect => _ = code.local_get(stack).global_set(added.stack),
                Instruction::MemorySize => _ = code.call(added.memory_size),
                Instruction::MemoryGrow => _ = code.call(added.memory_grow),
                Instruction::Bulk => {
                    charge_local(code.local_tee(length), added.fuel, length, BYTES_PER_FUEL.ilog2());
                }
            }
        }
        out.extend_from_slice(&self.bytes[copied..]);
        out
    }
}

/// Emits code that subtracts `amount` from the global `counter`, and traps if that becomes negative.
fn charge(code: &mut InstructionSink, counter: u32, amount: u32) {
    code.global_get(counter).i32_const(amount as i32);
    trap_if_negative(code.i32_sub().global_set(counter).global_get(counter));
}

/// Like [`charge`], for the value of a local shifted right by `shift` bits.
pub(super) fn charge_local(code: &mut InstructionSink, counter: u32, local: u32, shift: u32) {
    code.global_get(counter).local_get(local).i32_const(shift as i32).i32_shr_u();
    trap_if_negative(code.i32_sub().global_set(counter).global_get(counter));
}

/// Emits code that pops a value, and traps if it is negative.
pub(super) fn trap_if_negative(code: &mut InstructionSink) {
    code.i32_const(0).i32_lt_s().if_(BlockType::Empty).unreachable().end();
}

/// Reads an instruction (WebAssembly Core Specification, section 5.4), and returns it unless it stays as it is.
fn read_instruction(reader: &mut BinaryReader) -> Result<Option<Instruction>, ModuleError> {
    let (index_count, instruction) = match reader.read_u8()? {
        // Control, parametric and numeric instructions without immediates.
        0x00 | 0x01 | 0x05 | END | 0x0f | 0x1a | 0x1b | 0x45..=0xc4 => return Ok(None),
        // `block` and `if`.
        0x02 | 0x04 => (0, skip_type(reader).map(|()| None)?),
        0x03 => (0, skip_type(reader).map(|()| Some(Instruction::Loop))?),
        // Branches, and accesses to locals and globals.
        0x0c | 0x0d | 0x20..=0x24 => (1, None),
        // `br_table`.
        0x0e => (reader.read_var_u32()?.saturating_add(1), None),
        0x10 => (0, Some(Instruction::Call(reader.read_var_u32()?))),
        0x11 => (2, Some(Instruction::CallIndirect)),
        // Loads and stores. A flag in the alignment announces a memory index.
        0x28..=0x3e if reader.read_var_u32()? < 1 << 6 => (1, None),
        0x28..=0x3e => return Err(UnsupportedFeature("multi-memory")),
        0x3f => (1, Some(Instruction::MemorySize)),
        0x40 => (1, Some(Instruction::MemoryGrow)),
        // Constants.
        I32_CONST | 0x42 => (0, reader.read_var_i64().map(|_| None)?),
        0x43 => (0, reader.read_f32().map(|_| None)?),
        0x44 => (0, reader.read_f64().map(|_| None)?),
        0xfc => match reader.read_var_u32()? {
            // Saturating conversions.
            0..=7 => (0, None),
            8 | 9 => return Err(UnsupportedFeature("passive-data")),
            10 => (2, Some(Instruction::Bulk)),
            11 => (1, Some(Instruction::Bulk)),
            12..=17 => return Err(UnsupportedFeature("reference-types")),
            19..=22 => return Err(UnsupportedFeature("wide-arithmetic")),
            _ => return Err(Invalid),
        },
        0x06..=0x0a | 0x18 | 0x19 | 0x1f => return Err(UnsupportedFeature("exceptions")),
        0x12 | 0x13 => return Err(UnsupportedFeature("tail-call")),
        0x14 | 0x15 | 0x1c | 0x25 | 0x26 | 0xd0..=0xd6 | 0xfb => {
            return Err(UnsupportedFeature("reference-types"));
        }
        0xfd => return Err(UnsupportedFeature("simd")),
        0xfe => return Err(ModuleError::Threads),
        _ => return Err(Invalid),
    };
    for _ in 0..index_count {
        reader.read_var_u32()?;
    }
    Ok(instruction)
}

/// Skips the type of a block or a local.
fn skip_type(reader: &mut BinaryReader) -> Result<(), ModuleError> {
    match reader.read_var_s33()? {
        // No type, one of the four number types, or a type index.
        -64 | -4.. => Ok(()),
        -5 => Err(UnsupportedFeature("simd")),
        _ => Err(UnsupportedFeature("reference-types")),
    }
}
