//! Instruments the body of a function.
//!
//! A Go program has a million instructions, and few of them change. The others are copied in ranges rather than
//! encoded again. Only instructions that every engine supports are accepted, and none that changes the table.

use std::ops::Range;

use wasm_encoder::{BlockType, Encode, InstructionSink, ValType};
use wasmparser::{BinaryReader, FunctionBody, Operator};

use crate::BYTES_PER_FUEL;
use crate::ModuleError::{self, Invalid, UnsupportedFeature};

/// The first byte of a vector instruction. The parser is built without them, and would call the module invalid.
const SIMD_PREFIX: u8 = 0xfd;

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
        // This copy's positions are indices into `bytes`.
        let body = FunctionBody::new(BinaryReader::new(bytes, 0));
        let locals = body.get_locals_reader()?;
        let (declaration_count, start) = (locals.get_count(), locals.original_position() as usize);
        let mut local_count = parameter_count;
        for declaration in locals {
            local_count = local_count.saturating_add(declaration?.0);
        }
        if local_count > MAX_LOCALS {
            return Err(Invalid);
        }
        let mut reader = body.get_operators_reader()?;
        let declarations = start..reader.original_position() as usize;
        let (mut instructions, mut starts_with_write) = (Vec::new(), false);
        while !reader.eof() {
            let start = reader.original_position() as usize;
            if bytes[start] == SIMD_PREFIX {
                return Err(UnsupportedFeature("simd"));
            }
            let operator = reader.read()?;
            starts_with_write |= instructions.is_empty() && is_write(&operator);
            if let Some(instruction) = classify(&operator)? {
                instructions.push((instruction, start..reader.original_position() as usize));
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

/// Returns the instruction unless it stays as it is, or an error if it is not supported.
fn classify(operator: &Operator) -> Result<Option<Instruction>, ModuleError> {
    Ok(Some(match *operator {
        Operator::Loop { .. } => Instruction::Loop,
        Operator::Call { function_index } => Instruction::Call(function_index),
        Operator::CallIndirect { .. } => Instruction::CallIndirect,
        Operator::MemorySize { .. } => Instruction::MemorySize,
        Operator::MemoryGrow { .. } => Instruction::MemoryGrow,
        Operator::MemoryCopy { .. } | Operator::MemoryFill { .. } => Instruction::Bulk,
        _ => return check_proposal(operator).map(|()| None),
    }))
}

/// Returns an error unless the operator belongs to a proposal that is supported.
fn check_proposal(operator: &Operator) -> Result<(), ModuleError> {
    macro_rules! verdict {
        (mvp) => {
            Ok(())
        };
        (sign_extension) => {
            Ok(())
        };
        (saturating_float_to_int) => {
            Ok(())
        };
        (threads) => {
            Err(ModuleError::Threads)
        };
        // The other operators of this proposal have been classified.
        (bulk_memory) => {
            Err(UnsupportedFeature("passive_segments"))
        };
        ($proposal:ident) => {
            Err(UnsupportedFeature(stringify!($proposal)))
        };
    }
    macro_rules! match_operator {
        ($(@$proposal:ident $name:ident $({ $($fields:tt)* })? => $visit:ident ($($arity:tt)*))*) => {
            match operator {
                $(Operator::$name { .. } => verdict!($proposal),)*
                _ => Err(Invalid),
            }
        };
    }
    wasmparser::for_each_operator!(match_operator)
}

fn is_write(operator: &Operator) -> bool {
    use Operator::*;
    matches!(
        operator,
        GlobalSet { .. }
            | I32Store { .. }
            | I32Store8 { .. }
            | I32Store16 { .. }
            | I64Store { .. }
            | I64Store8 { .. }
            | I64Store16 { .. }
            | I64Store32 { .. }
            | F32Store { .. }
            | F64Store { .. }
    )
}
