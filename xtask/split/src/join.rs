//! Merges WebAssembly fragments that are loaded together into one module.
//!
//! Splitting yields one fragment for each set of chunks that share code: over 700 with sixteen labs, and a
//! browser takes as long to instantiate a tiny module as a large one. A fragment has the program's types,
//! imports its memory, table and globals from the main module, and calls external functions through the table
//! via its own *shims*. Merged fragments call each other directly, share their shims, and keep only the
//! types that they use.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::convert::Infallible;

use anyhow::{Context, Result, bail};
use wasm_encoder::reencode::{self, Reencode, RoundtripReencoder};
use wasm_encoder::{
    CodeSection, ConstExpr, DataSection, ElementSection, Elements, FunctionSection, ImportSection, Module,
    TypeSection,
};
use wasmparser::{
    DataKind, ElementItems, ElementKind, FunctionBody, Import, Operator, Parser, Payload, TypeRef,
    TypeSectionReader,
};

/// Number of function indices that encode in one byte. They go to the functions with the most call sites.
const ONE_BYTE_INDICES: usize = 128;

/// The concatenated contents of all fragments.
#[derive(Default)]
struct Fragments<'a> {
    types: Option<TypeSectionReader<'a>>,
    imports: Vec<Import<'a>>,
    functions: Vec<Function<'a>>,
    /// For each fragment, the index of its first function and the new index of each of its globals.
    fragments: Vec<(usize, Vec<u32>)>,
    /// Function indices by table slot.
    table: BTreeMap<i32, usize>,
    data: DataSection,
}

struct Function<'a> {
    fragment: usize,
    signature: u32,
    body: FunctionBody<'a>,
}

/// Merges fragments into one module that initialises the same memory and table entries. Fails if a fragment
/// has an unsupported section or import.
pub(crate) fn join(modules: &[Vec<u8>]) -> Result<Vec<u8>> {
    let mut fragments = Fragments::default();
    for module in modules {
        fragments.read(module)?;
    }
    fragments.write()
}

impl<'a> Fragments<'a> {
    fn read(&mut self, module: &'a [u8]) -> Result<()> {
        let (fragment, first) = (self.fragments.len(), self.functions.len());
        let (mut globals, mut signatures) = (Vec::new(), Vec::new());
        for payload in Parser::new(0).parse_all(module) {
            match payload? {
                Payload::TypeSection(types) => {
                    if self.types.get_or_insert(types.clone()).count() != types.count() {
                        bail!("fragments have different type sections");
                    }
                }
                Payload::ImportSection(imports) => {
                    for import in imports.into_imports() {
                        globals.extend(self.import(import?)?);
                    }
                }
                Payload::FunctionSection(section) => {
                    signatures = section.into_iter().collect::<wasmparser::Result<_>>()?;
                }
                Payload::CodeSectionEntry(body) => {
                    let signature = signatures[self.functions.len() - first];
                    self.functions.push(Function { fragment, signature, body });
                }
                Payload::ElementSection(elements) => {
                    for element in elements {
                        let element = element?;
                        let (ElementKind::Active { offset_expr, .. }, ElementItems::Functions(indices)) =
                            (element.kind, element.items)
                        else {
                            bail!("unsupported element segment in a fragment");
                        };
                        let Operator::I32Const { value } = offset_expr.get_operators_reader().read()? else {
                            bail!("non-constant table offset in a fragment");
                        };
                        for (slot, number) in (value..).zip(indices) {
                            self.table.insert(slot, first + number? as usize);
                        }
                    }
                }
                Payload::DataSection(segments) => {
                    for segment in segments {
                        let segment = segment?;
                        if matches!(segment.kind, DataKind::Passive) {
                            bail!("unsupported passive data segment in a fragment");
                        } else if !segment.data.is_empty() {
                            RoundtripReencoder.parse_data(&mut self.data, segment)?;
                        }
                    }
                }
                Payload::ExportSection(exports) if exports.count() == 0 => {}
                Payload::Version { .. }
                | Payload::DataCountSection { .. }
                | Payload::CodeSectionStart { .. }
                | Payload::CustomSection(_)
                | Payload::End(_) => {}
                other => bail!("unexpected section in a fragment: {other:?}"),
            }
        }
        self.fragments.push((first, globals));
        Ok(())
    }

    /// Adds an import unless it is a duplicate. Returns its new index if it is a global.
    fn import(&mut self, import: Import<'a>) -> Result<Option<u32>> {
        if !matches!(import.ty, TypeRef::Global(_) | TypeRef::Memory(_) | TypeRef::Table(_)) {
            bail!("unsupported import in a fragment: {}", import.name);
        }
        if self.imports.iter().all(|existing| existing.name != import.name) {
            self.imports.push(import);
        }
        let globals = self.imports.iter().filter(|existing| matches!(existing.ty, TypeRef::Global(_)));
        Ok((0..).zip(globals).find(|(_, existing)| existing.name == import.name).map(|(number, _)| number))
    }

    /// Maps each function to the one that callers should use. A shim maps to its target if that is in this
    /// module, and otherwise to the first shim for the same slot.
    fn call_targets(&self) -> Result<Vec<usize>> {
        let mut by_slot = self.table.clone();
        let resolve = |(index, function): (usize, &Function<'_>)| {
            Ok(function.shim_slot()?.map_or(index, |slot| *by_slot.entry(slot).or_insert(index)))
        };
        self.functions.iter().enumerate().map(resolve).collect()
    }

    /// Returns the indices of the retained functions, in output order.
    fn order(&self, call_targets: &[usize]) -> Result<Vec<usize>> {
        let mut calls: BTreeMap<usize, u32> = call_targets.iter().map(|&index| (index, 0)).collect();
        for function in &self.functions {
            for operator in function.body.get_operators_reader()? {
                if let Operator::Call { function_index } = operator? {
                    *calls
                        .entry(call_targets[self.fragments[function.fragment].0 + function_index as usize])
                        .or_default() += 1;
                }
            }
        }
        let mut order: Vec<usize> = calls.keys().copied().collect();
        order.sort_by_key(|index| Reverse(calls[index]));
        // Sorting each group by content puts similar functions within reach of gzip's 32 KB window.
        let (hot, cold) = order.split_at_mut(calls.len().min(ONE_BYTE_INDICES));
        for group in [hot, cold] {
            group.sort_by_key(|&index| self.functions[index].body.as_bytes());
        }
        Ok(order)
    }

    /// Returns the program's types with the given indices, in that order.
    fn type_section(&self, indices: &[u32]) -> Result<TypeSection> {
        let types = self.types.clone().context("no fragments to merge")?.into_iter_err_on_gc_types();
        let types = types.collect::<wasmparser::Result<Vec<_>>>()?;
        let mut section = TypeSection::new();
        for &index in indices {
            section.ty().func_type(&RoundtripReencoder.func_type(types[index as usize].clone())?);
        }
        Ok(section)
    }

    fn write(&self) -> Result<Vec<u8>> {
        let call_targets = self.call_targets()?;
        let order = self.order(&call_targets)?;
        let new_index: BTreeMap<usize, u32> = order.iter().copied().zip(0..).collect();
        let indices: Vec<u32> = call_targets.iter().map(|index| new_index[index]).collect();

        let (mut used_types, mut imports) = (Vec::new(), ImportSection::new());
        for import in &self.imports {
            imports.import(import.module, import.name, RoundtripReencoder.entity_type(import.ty)?);
        }
        let (mut signatures, mut code) = (FunctionSection::new(), CodeSection::new());
        for function in order.iter().map(|&index| &self.functions[index]) {
            let (first, globals) = &self.fragments[function.fragment];
            let mut map = IndexMap { functions: &indices[*first..], globals, used_types: &mut used_types };
            signatures.function(map.type_index(function.signature)?);
            map.parse_function_body(&mut code, function.body.clone())?;
        }
        let mut elements = ElementSection::new();
        let table: Vec<(i32, u32)> =
            self.table.iter().map(|(&slot, &index)| (slot, indices[index])).collect();
        for segment in table.chunk_by(|one, next| one.0 + 1 == next.0) {
            let functions = Elements::Functions(segment.iter().map(|&(_, number)| number).collect());
            elements.active(None, &ConstExpr::i32_const(segment[0].0), functions);
        }
        let mut module = Module::new();
        module
            .section(&self.type_section(&used_types)?)
            .section(&imports)
            .section(&signatures)
            .section(&elements)
            .section(&code)
            .section(&self.data);
        Ok(module.finish())
    }
}

impl Function<'_> {
    /// Returns the table slot that this function calls, if it only forwards its arguments.
    fn shim_slot(&self) -> Result<Option<i32>> {
        let mut operators = self.body.get_operators_reader()?;
        let mut arguments = 0;
        let slot = loop {
            match operators.read()? {
                Operator::LocalGet { local_index } if local_index == arguments => arguments += 1,
                Operator::I32Const { value } => break value,
                _ => return Ok(None),
            }
        };
        let calls = matches!(operators.read()?, Operator::CallIndirect { type_index, .. } if type_index == self.signature);
        Ok((calls && matches!(operators.read()?, Operator::End)).then_some(slot))
    }
}

/// The mapping from one fragment's function, global and type indices to those of the merged module.
struct IndexMap<'a> {
    functions: &'a [u32],
    globals: &'a [u32],
    /// The original indices of the merged module's types, in order of first use.
    used_types: &'a mut Vec<u32>,
}

impl Reencode for IndexMap<'_> {
    type Error = Infallible;

    fn function_index(&mut self, function: u32) -> Result<u32, reencode::Error> {
        Ok(self.functions[function as usize])
    }

    fn type_index(&mut self, original: u32) -> Result<u32, reencode::Error> {
        let index = self.used_types.iter().position(|&used| used == original).unwrap_or_else(|| {
            self.used_types.push(original);
            self.used_types.len() - 1
        });
        Ok(index as u32)
    }

    fn global_index(&mut self, global: u32) -> Result<u32, reencode::Error> {
        Ok(self.globals[global as usize])
    }
}

#[cfg(test)]
mod tests {
    use wasm_encoder::{GlobalType, MemoryType, RefType, TableType, ValType};

    use super::*;

    /// Builds a fragment with one byte of data and two functions: a shim for `callee_slot`, and a function in
    /// `slot` that reads an imported global and calls the shim.
    fn fragment(global: &str, slot: i32, callee_slot: i32) -> Vec<u8> {
        let mut types = TypeSection::new();
        types.ty().function([ValType::I64], []);
        types.ty().function([], []);
        let table = TableType {
            element_type: RefType::FUNCREF,
            table64: false,
            minimum: 10,
            maximum: None,
            shared: false,
        };
        let memory =
            MemoryType { minimum: 1, maximum: None, memory64: false, shared: false, page_size_log2: None };
        let mut imports = ImportSection::new();
        imports.import("main", "table", table).import("main", "memory", memory);
        imports.import("main", global, GlobalType { val_type: ValType::I32, mutable: true, shared: false });
        let (mut shim, mut caller) = (wasm_encoder::Function::new([]), wasm_encoder::Function::new([]));
        shim.instructions().i32_const(callee_slot).call_indirect(0, 1).end();
        caller.instructions().global_get(0).drop().call(0).end();
        let offset = ConstExpr::i32_const(slot);
        let mut module = Module::new();
        module
            .section(&types)
            .section(&imports)
            .section(FunctionSection::new().function(1).function(1))
            .section(ElementSection::new().active(None, &offset, Elements::Functions(vec![1].into())))
            .section(CodeSection::new().function(&shim).function(&caller))
            .section(DataSection::new().active(0, &offset, [42]));
        module.finish()
    }

    #[test]
    fn merged_module_is_valid_and_keeps_calls_globals_and_data() {
        let module = join(&[fragment("a", 1, 2), fragment("b", 2, 9), fragment("a", 5, 9)]).unwrap();
        wasmparser::validate(&module).unwrap();
        let mut merged = Fragments::default();
        merged.read(&module).unwrap();
        let global_and_callee = |slot: i32| {
            let operators = merged.functions[merged.table[&slot]].body.get_operators_reader().unwrap();
            match operators.into_iter().map(Result::unwrap).collect::<Vec<_>>()[..] {
                [Operator::GlobalGet { global_index }, _, Operator::Call { function_index }, _] => {
                    (global_index, function_index as usize)
                }
                _ => panic!("slot {slot} holds the wrong function"),
            }
        };
        let shim =
            merged.functions.iter().position(|function| function.shim_slot().unwrap() == Some(9)).unwrap();
        assert_eq!(global_and_callee(1), (0, merged.table[&2]), "internal calls should be direct");
        assert_eq!(
            [2, 5].map(global_and_callee),
            [(1, shim), (0, shim)],
            "external calls should share a shim"
        );
        assert_eq!((merged.functions.len(), merged.imports.len(), merged.data.len()), (4, 4, 3));
        assert_eq!(merged.types.unwrap().count(), 1, "the unused type should be removed");
    }

    #[test]
    fn rejects_missing_and_truncated_fragments() {
        assert!(join(&[]).is_err());
        assert!(join(&[fragment("a", 1, 2)[..20].to_vec()]).is_err());
    }
}
