//! Finds the functions through which a suspended Go program is re-entered.
//!
//! Go keeps its stacks in linear memory, and a dispatch loop (`wasm_pc_f_loop`) calls whichever function is on top.
//! The engine's stack can therefore be discarded when an import blocks. To resume, the host calls the import's
//! wrapper, which reads the same arguments from Go's stack, and then the loop.
//!
//! These are internals of Go's runtime, known to hold in Go 1.21 and 1.26, so each is checked.

use super::code::{Body, Instruction};
use super::sections::Sections;
use crate::host::Call;

/// The functions that resume a Go program, by their original indices.
pub(super) struct Reentry {
    /// The wrapper of each call that can block.
    pub(super) wrappers: Vec<(Call, u32)>,
    pub(super) dispatch_loop: u32,
}

impl Reentry {
    /// Returns `None` if the runtime does not have the expected structure.
    pub(super) fn find(sections: &Sections, bodies: &[Body]) -> Option<Self> {
        let mut wrappers = vec![(Call::Poll, wrapper(sections, bodies, Call::Poll)?)];
        // A read blocks only if the program undoes the runtime's choice of non-blocking input.
        wrappers.extend(wrapper(sections, bodies, Call::Read).map(|function| (Call::Read, function)));
        Some(Self { wrappers, dispatch_loop: dispatch_loop(sections, bodies)? })
    }
}

/// Returns the only function that makes `call`, provided that calling it again repeats nothing else.
fn wrapper(sections: &Sections, bodies: &[Body], call: Call) -> Option<u32> {
    let is_import = |function: &u32| sections.imports.get(*function as usize) == Some(&call);
    let is_call = |instruction| matches!(instruction, Instruction::Call(callee) if is_import(&callee));
    let functions = (sections.imports.len() as u32..).zip(bodies);
    let mut callers = functions.filter(|(_, body)| body.instructions().any(is_call));
    let (function, body) = callers.next()?;
    let is_only_caller = callers.next().is_none()
        && !sections.elements.iter().any(|(_, entries)| entries.iter().any(is_import));
    let is_repeatable = body.instructions().count() == 1 && !body.starts_with_write;
    (is_only_caller && is_repeatable && sections.signature(function).ok()? == "i:i").then_some(function)
}

/// Returns the last function that `_start` calls, provided that it has a loop and then an indirect call.
fn dispatch_loop(sections: &Sections, bodies: &[Body]) -> Option<u32> {
    let body = |function: u32| bodies.get((function as usize).checked_sub(sections.imports.len())?);
    let Instruction::Call(function) = body(sections.start)?.instructions().last()? else { return None };
    let mut in_loop = body(function)?.instructions().skip_while(|&it| it != Instruction::Loop);
    let dispatches = in_loop.any(|it| it == Instruction::CallIndirect);
    (dispatches && sections.signature(function).ok()? == ":").then_some(function)
}
