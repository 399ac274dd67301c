//! Lets JavaScript wait in the middle of a call, on engines that cannot suspend WebAssembly.
//!
//! As in Binaryen's Asyncify, each active function saves its locals and returns. Called again, it restores them and
//! jumps to the call that it was making. Only *copies* of a few functions do this, so other programs are no slower.
//! An original never calls a copy. A call stack with an original in it therefore ends in the original `host_call`,
//! which refuses to suspend.
//!
//! The locals are pushed on the stack in the module's memory, above the suspended frames. To QuickJS, the host's calls
//! during a suspension look as if `host_call` had made them.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Context, Result, bail};
use walrus::ValType::{F32, F64, I32, I64};
use walrus::ir::{
    BinaryOp, Block, Br, BrIf, BrTable, Call, IfElse, Instr, InstrSeqId, InstrSeqType, LoadKind, Loop,
    MemArg, StoreKind, UnaryOp, Value, Visitor, dfs_in_order,
};
use walrus::{
    ConstExpr, ElementItems, ElementKind, FunctionBuilder, FunctionId, FunctionKind, GlobalId,
    InstrSeqBuilder, LocalFunction, LocalId, Module, ModuleLocals, TypeId, ValType,
};
use wasmparser::{FuncValidatorAllocations, OperatorsReader, Parser, ValidPayload, Validator};

use crate::{LOAD, STORE, add_function};

/// The indices of the functions to copy. After a change of the package, run `call-paths.mjs` to list them again.
const FUNCTIONS: &[usize] = &[
    63, 93, 137, 142, 162, 188, 189, 191, 254, 409, 414, 417, 424, 425, 427, 435, 437, 441, 556, 557, 559,
    632, 698, 700, 726, 745, 746, 752, 753, 759, 823, 829, 894, 1127, 1134, 1256, 1272, 1286, 1287, 1289,
    1316, 1532, 1541, 1542, 1544, 1616,
];
const ENTRY_POINTS: [&str; 3] = ["qjs_call", "qjs_eval", "qjs_execute_pending_job"];
const SLOT_BYTES: usize = 8;
const STACK_ALIGNMENT_BYTES: usize = 16;

/// What all copies share.
struct Plan {
    /// The copy of each function.
    copies: BTreeMap<FunctionId, FunctionId>,
    /// The replacement for an indirect call of each type that a copy has.
    dispatchers: BTreeMap<TypeId, FunctionId>,
    /// The types of the innermost block's operands before each instruction, top first, by its offset in the file.
    operands: BTreeMap<usize, Vec<ValType>>,
    is_suspended: GlobalId,
    stack_pointer: GlobalId,
}

/// Adds the copies and their exports to `module`, which has just been parsed from `bytes`.
pub(crate) fn add(
    module: &mut Module,
    bytes: &[u8],
    is_suspended: GlobalId,
    stack_pointer: GlobalId,
) -> Result<()> {
    let ids = module.funcs.iter_local().map(|(id, _)| id);
    let originals: Vec<_> = ids.filter(|id| FUNCTIONS.contains(&id.index())).collect();
    let mut copies = BTreeMap::from([define_host_call(module, is_suspended)?]);
    // The copies call each other, so all get an id before any gets a body.
    copies.extend(originals.iter().map(|id| (*id, add_function(module, (&[], &[]), |_, _| {}))));
    let dispatchers = add_dispatchers(module, &copies)?;
    let plan = Plan { copies, dispatchers, operands: operand_types(bytes)?, is_suspended, stack_pointer };
    for id in originals {
        module.funcs.get_mut(plan.copies[&id]).kind = FunctionKind::Local(copy_function(module, id, &plan)?);
    }
    for name in ENTRY_POINTS {
        let copy = plan.copies.get(&module.exports.get_func(name)?);
        let copy = copy.context("FUNCTIONS is out of date: run call-paths.mjs")?;
        module.exports.add(&format!("{name}_suspendable"), *copy);
    }
    let create = module.exports.get_func("qjs_new_host_function")?;
    let create_unnamed = add_function(module, (&[], &[I32]), |body, _| {
        body.i32_const(0).i32_const(0).i32_const(0).call(create);
    });
    module.exports.add("new_suspend_function", create_unnamed);
    Ok(())
}

/// Returns `host_call`, which answers `false`, and its copy, which suspends and answers `true` once it is resumed.
fn define_host_call(module: &mut Module, is_suspended: GlobalId) -> Result<(FunctionId, FunctionId)> {
    let get_false = module.exports.get_func("qjs_get_false")?;
    let get_true = module.exports.get_func("qjs_get_true")?;
    let original = module.imports.get_func("env", "host_call")?;
    module.replace_imported_func(original, |(body, _)| {
        body.call(get_false);
    })?;
    let copy = add_function(module, (&[I32; 5], &[I32]), |body, _| {
        let exit = body.id();
        body.global_get(is_suspended).unop(UnaryOp::I32Eqz).global_set(is_suspended);
        body.i32_const(0).global_get(is_suspended).br_if(exit).drop().call(get_true);
    });
    Ok((original, copy))
}

/// Adds functions that act as `call_indirect` does, but prefer the callee's copy.
fn add_dispatchers(
    module: &mut Module,
    copies: &BTreeMap<FunctionId, FunctionId>,
) -> Result<BTreeMap<TypeId, FunctionId>> {
    let element = module.elements.iter().next().context("the module has no function table")?;
    let (
        &ElementKind::Active { table, offset: ConstExpr::Value(Value::I32(start)) },
        ElementItems::Functions(items),
    ) = (&element.kind, &element.items)
    else {
        bail!("the function table is not constant");
    };
    let mut callees = BTreeMap::<_, Vec<_>>::new();
    for (index, id) in (start..).zip(items).filter(|(_, id)| copies.contains_key(id)) {
        callees.entry(module.funcs.get(*id).ty()).or_default().push((index, copies[id]));
    }
    let mut dispatchers = BTreeMap::new();
    for (ty, callees) in callees {
        let (params, results) =
            ([module.types.params(ty), &[I32]].concat(), module.types.results(ty).to_vec());
        let dispatcher = add_function(module, (&params, &results), |body, arguments| {
            let last = arguments.len() - 1;
            for (index, copy) in callees {
                let call = |body: &mut InstrSeqBuilder<'_>| {
                    push_locals(body, &arguments[..last]);
                    body.call(copy).return_();
                };
                body.local_get(arguments[last]).i32_const(index).binop(BinaryOp::I32Eq);
                body.if_else(None, call, |_| {});
            }
            push_locals(body, arguments);
            body.call_indirect(ty, table);
        });
        dispatchers.insert(ty, dispatcher);
    }
    Ok(dispatchers)
}

fn push_locals(body: &mut InstrSeqBuilder<'_>, locals: &[LocalId]) {
    for local in locals {
        body.local_get(*local);
    }
}

/// Computes [`Plan::operands`], which walrus does not record.
fn operand_types(bytes: &[u8]) -> Result<BTreeMap<usize, Vec<ValType>>> {
    let (mut validator, mut operands) = (Validator::new(), BTreeMap::new());
    for payload in Parser::new(0).parse_all(bytes) {
        let ValidPayload::Func(function, body) = validator.payload(&payload?)? else { continue };
        if !FUNCTIONS.contains(&(function.index as usize)) {
            continue;
        }
        let mut function = function.into_validator(FuncValidatorAllocations::default());
        let mut reader = body.get_binary_reader();
        function.read_locals(&mut reader)?;
        for operator in OperatorsReader::new(reader).into_iter_with_offsets() {
            let (operator, offset) = operator?;
            let block = function.get_control_frame(0).context("an instruction is outside any block")?;
            let depths = 0..function.operand_stack_height() as usize - block.height;
            let types = depths.map(|depth| match function.get_operand_type(depth).flatten() {
                Some(wasmparser::ValType::I32) => Ok(I32),
                Some(wasmparser::ValType::I64) => Ok(I64),
                Some(wasmparser::ValType::F32) => Ok(F32),
                Some(wasmparser::ValType::F64) => Ok(F64),
                other => bail!("cannot save an operand of type {other:?}"),
            });
            operands.insert(offset, types.collect::<Result<_>>()?);
            function.op(offset, &operator)?;
        }
    }
    Ok(operands)
}

/// Returns how to load and store a type, and its zero.
fn describe_type(ty: ValType) -> Result<(LoadKind, StoreKind, Value)> {
    Ok(match ty {
        I32 => (LOAD, STORE, Value::I32(0)),
        I64 => (LoadKind::I64 { atomic: false }, StoreKind::I64 { atomic: false }, Value::I64(0)),
        F32 => (LoadKind::F32, StoreKind::F32, Value::F32(0.0)),
        F64 => (LoadKind::F64, StoreKind::F64, Value::F64(0.0)),
        _ => bail!("cannot save a local of type {ty}"),
    })
}

struct UsedLocals(BTreeSet<LocalId>);

impl Visitor<'_> for UsedLocals {
    fn visit_local_id(&mut self, local: &LocalId) {
        self.0.insert(*local);
    }
}

/// Builds `if is_suspended { restore }; unwind: { return body }; save`.
fn copy_function(module: &mut Module, id: FunctionId, plan: &Plan) -> Result<LocalFunction> {
    let (memory, stack) = (module.get_memory_id()?, plan.stack_pointer);
    let original = module.funcs.get(id).kind.unwrap_local();
    let ty = module.types.get(original.ty()).clone();
    let mut builder = FunctionBuilder::new(&mut module.types, ty.params(), ty.results());
    let [restore, start, unwind] = [(); 3].map(|()| builder.dangling_instr_seq(None).id());
    let site = module.locals.add(I32);
    let mut copier = Copier {
        plan,
        original,
        builder: &mut builder,
        locals: &mut module.locals,
        labels: BTreeMap::new(),
        spills: BTreeMap::new(),
        site,
        next_site: 1,
        unwind,
    };
    let seq =
        copier.copy_sequence(original.entry_block(), ty.results().first().copied().into(), 0, Vec::new());
    let mut used = UsedLocals(copier.spills.into_values().chain([site]).collect());
    dfs_in_order(&mut used, original, original.entry_block());
    let frame_bytes = i32::try_from((used.0.len() * SLOT_BYTES).next_multiple_of(STACK_ALIGNMENT_BYTES))?;

    builder.instr_seq(unwind).instr(Block { seq }).return_();
    let mut body = builder.func_body();
    body.global_get(plan.is_suspended).instr(IfElse { consequent: restore, alternative: start });
    body.instr(Block { seq: unwind });
    body.global_get(stack).i32_const(frame_bytes).binop(BinaryOp::I32Sub).global_set(stack);
    for (offset, local) in (0..).step_by(SLOT_BYTES).zip(used.0) {
        let (load, store, _) = describe_type(module.locals.get(local).ty())?;
        let slot = MemArg { align: 4, offset };
        body.global_get(stack).local_get(local).store(memory, store, slot);
        body.instr_seq(restore).global_get(stack).load(memory, load, slot).local_set(local);
    }
    body.instr_seq(restore)
        .global_get(stack)
        .i32_const(frame_bytes)
        .binop(BinaryOp::I32Add)
        .global_set(stack);
    for result in ty.results() {
        body.const_(describe_type(*result)?.2);
    }
    Ok(builder.local_func(original.args.clone()))
}

/// A block whose end leads to the sites from `first_site` on.
#[derive(Clone, Copy)]
struct Jump {
    first_site: i32,
    block: InstrSeqId,
}

/// Copies one function's body. A *site* is a call that may suspend. The sites are numbered in order, from 1.
struct Copier<'a> {
    plan: &'a Plan,
    original: &'a LocalFunction,
    builder: &'a mut FunctionBuilder,
    locals: &'a mut ModuleLocals,
    /// The copy of each sequence.
    labels: BTreeMap<InstrSeqId, InstrSeqId>,
    /// The locals that hold operands, by their position and type.
    spills: BTreeMap<(usize, ValType), LocalId>,
    /// The site that is being left or returned to, or else 0.
    site: LocalId,
    next_site: i32,
    unwind: InstrSeqId,
}

impl Copier<'_> {
    /// Returns the function to call instead, if the instruction is a site.
    fn callee(&self, instruction: &Instr) -> Option<FunctionId> {
        match instruction {
            Instr::Call(Call { func }) => self.plan.copies.get(func).copied(),
            Instr::CallIndirect(call) => self.plan.dispatchers.get(&call.ty).copied(),
            _ => None,
        }
    }

    fn count_sites(&self, instruction: &Instr) -> i32 {
        let count = |id| self.original.block(id).iter().map(|(it, _)| self.count_sites(it)).sum::<i32>();
        match *instruction {
            Instr::Block(Block { seq }) | Instr::Loop(Loop { seq }) => count(seq),
            Instr::IfElse(IfElse { consequent, alternative }) => count(consequent) + count(alternative),
            _ => self.callee(instruction).is_some().into(),
        }
    }

    /// Copies a sequence. The enclosing ones have `spilled` operands in locals, and leave `jumps` to it, last first.
    fn copy_sequence(
        &mut self,
        id: InstrSeqId,
        ty: InstrSeqType,
        spilled: usize,
        mut jumps: Vec<Jump>,
    ) -> InstrSeqId {
        let (instructions, copy) = (self.original.block(id), self.builder.dangling_instr_seq(ty).id());
        self.labels.insert(id, copy);
        let (mut own_jumps, mut first_site) = (BTreeMap::new(), self.next_site);
        for (index, (instruction, _)) in instructions.iter().enumerate() {
            let count = self.count_sites(instruction);
            if count > 0 && index > 0 {
                own_jumps
                    .insert(index, Jump { first_site, block: self.builder.dangling_instr_seq(None).id() });
            }
            first_site += count;
        }
        jumps.extend(own_jumps.values().rev());
        // A `switch` is hundreds of nested blocks. Leaving the jumps to the innermost costs one test for all of them.
        if !jumps.is_empty() && !matches!(instructions.first(), Some((Instr::Block(_), _))) {
            let resume = |body: &mut InstrSeqBuilder<'_>| {
                for Jump { first_site, block } in std::mem::take(&mut jumps) {
                    body.local_get(self.site).i32_const(first_site).binop(BinaryOp::I32GeU).br_if(block);
                }
            };
            self.builder.instr_seq(copy).local_get(self.site).if_else(None, resume, |_| {});
        }
        for (index, (instruction, location)) in instructions.iter().enumerate() {
            let mut spilled = spilled;
            if let Some(jump) = own_jumps.get(&index) {
                let operands = &self.plan.operands[&(location.data() as usize)];
                self.enclose(copy, jump.block, operands, spilled);
                spilled += operands.len();
            }
            self.copy_instruction(copy, instruction.clone(), spilled, std::mem::take(&mut jumps));
        }
        copy
    }

    /// Moves what `sequence` has so far into `block`. Its operands pass through locals, so that it can be skipped.
    fn enclose(&mut self, sequence: InstrSeqId, block: InstrSeqId, operands: &[ValType], spilled: usize) {
        let mut body = self.builder.instr_seq(sequence);
        let mut spills = Vec::new();
        for (position, &ty) in (spilled..).zip(operands) {
            let local = *self.spills.entry((position, ty)).or_insert_with(|| self.locals.add(ty));
            body.local_set(local);
            spills.insert(0, local);
        }
        let skipped = std::mem::take(body.instrs_mut());
        *body.instr_seq(block).instrs_mut() = skipped;
        push_locals(body.instr(Block { seq: block }), &spills);
    }

    fn copy_instruction(
        &mut self,
        sequence: InstrSeqId,
        mut instruction: Instr,
        spilled: usize,
        jumps: Vec<Jump>,
    ) {
        if let Some(callee) = self.callee(&instruction) {
            let mut body = self.builder.instr_seq(sequence);
            body.call(callee).global_get(self.plan.is_suspended).i32_const(self.next_site);
            body.binop(BinaryOp::I32Mul).local_tee(self.site).br_if(self.unwind);
            self.next_site += 1;
            return;
        }
        let mut copy = |id, jumps| self.copy_sequence(id, self.original.block(id).ty, spilled, jumps);
        match &mut instruction {
            Instr::Block(Block { seq }) | Instr::Loop(Loop { seq }) => *seq = copy(*seq, jumps),
            Instr::IfElse(IfElse { consequent, alternative }) => {
                *consequent = copy(*consequent, Vec::new());
                *alternative = copy(*alternative, Vec::new());
            }
            Instr::Br(Br { block }) | Instr::BrIf(BrIf { block }) => *block = self.labels[block],
            Instr::BrTable(BrTable { blocks, default }) => {
                for block in blocks.iter_mut().chain([default]) {
                    *block = self.labels[block];
                }
            }
            _ => {}
        }
        self.builder.instr_seq(sequence).instr(instruction);
    }
}
