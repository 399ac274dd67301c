//! Joins pieces that come together into one module.
//!
//! The cut makes a module for each set of parts that share something: over 700 with sixteen labs, and a browser takes as
//! long to start the smallest as a large one. A piece has the program's types, takes memory, table and globals from the
//! main part, and calls what lies elsewhere through the table, by a *shim* of its own. Joined, pieces call each other
//! directly, and share their shims.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::convert::Infallible;

use wasm_encoder::reencode::{self, Reencode, RoundtripReencoder};
use wasm_encoder::{
    CodeSection, ConstExpr, DataSection, ElementSection, Elements, FunctionSection, ImportSection, Module,
    TypeSection,
};
use wasmparser::{
    DataKind, ElementItems, ElementKind, FunctionBody, Import, Operator, Parser, Payload, TypeRef,
    TypeSectionReader,
};

use crate::Result;

/// So many functions have a number of one byte: those that are called most often get them.
const SHORT_NUMBERS: usize = 128;

/// All pieces, one behind the other.
#[derive(Default)]
struct Pieces<'a> {
    types: Option<TypeSectionReader<'a>>,
    imports: Vec<Import<'a>>,
    functions: Vec<Function<'a>>,
    /// For each piece, the place of its first function, and the new number of each of its globals.
    pieces: Vec<(usize, Vec<u32>)>,
    /// The places of functions, by where they stand in the table.
    table: BTreeMap<i32, usize>,
    data: DataSection,
}

struct Function<'a> {
    piece: usize,
    signature: u32,
    body: FunctionBody<'a>,
}

/// One module that does to memory and table what all these do. An error says what a piece has that none was expected to.
pub(crate) fn join(modules: &[Vec<u8>]) -> Result<Vec<u8>> {
    let mut pieces = Pieces::default();
    for module in modules {
        pieces.read(module)?;
    }
    pieces.write()
}

impl<'a> Pieces<'a> {
    fn read(&mut self, module: &'a [u8]) -> Result<()> {
        let (piece, first) = (self.pieces.len(), self.functions.len());
        let (mut globals, mut signatures) = (Vec::new(), Vec::new());
        for payload in Parser::new(0).parse_all(module) {
            match payload? {
                Payload::TypeSection(types) => {
                    if self.types.get_or_insert(types.clone()).count() != types.count() {
                        return Err("two pieces have different types".into());
                    }
                }
                Payload::ImportSection(imports) => {
                    for import in imports.into_imports() {
                        globals.extend(self.import(import?)?);
                    }
                }
                Payload::FunctionSection(section) => {
                    signatures = section.into_iter().collect::<wasmparser::Result<_>>()?
                }
                Payload::CodeSectionEntry(body) => {
                    let signature = signatures[self.functions.len() - first];
                    self.functions.push(Function { piece, signature, body });
                }
                Payload::ElementSection(elements) => {
                    for element in elements {
                        let element = element?;
                        let (ElementKind::Active { offset_expr, .. }, ElementItems::Functions(numbers)) =
                            (element.kind, element.items)
                        else {
                            return Err("a piece fills the table in an unknown way".into());
                        };
                        let Operator::I32Const { value } = offset_expr.get_operators_reader().read()? else {
                            return Err("a piece has no fixed place in the table".into());
                        };
                        for (slot, number) in (value..).zip(numbers) {
                            self.table.insert(slot, first + number? as usize);
                        }
                    }
                }
                Payload::DataSection(segments) => {
                    for segment in segments {
                        let segment = segment?;
                        if matches!(segment.kind, DataKind::Passive) {
                            return Err("a piece has data without a place".into());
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
                other => return Err(format!("a piece has {other:?}").into()),
            }
        }
        self.pieces.push((first, globals));
        Ok(())
    }

    /// Takes in an import; returns its new number, if it is a global.
    fn import(&mut self, import: Import<'a>) -> Result<Option<u32>> {
        if !matches!(import.ty, TypeRef::Global(_) | TypeRef::Memory(_) | TypeRef::Table(_)) {
            return Err(format!("a piece imports {}", import.name).into());
        }
        if self.imports.iter().all(|known| known.name != import.name) {
            self.imports.push(import);
        }
        let globals = self.imports.iter().filter(|known| matches!(known.ty, TypeRef::Global(_)));
        Ok((0..).zip(globals).find(|(_, known)| known.name == import.name).map(|(number, _)| number))
    }

    /// For each function, the place of the one that is called instead: for a shim what it leads to, or the first of its like.
    fn stand_ins(&self) -> Result<Vec<usize>> {
        let mut by_slot = self.table.clone();
        let stand_in = |(place, function): (usize, &Function<'_>)| {
            Ok(function.slot_of_shim()?.map_or(place, |slot| *by_slot.entry(slot).or_insert(place)))
        };
        self.functions.iter().enumerate().map(stand_in).collect()
    }

    /// The places of the functions that stay, in their new order.
    fn order(&self, stand_ins: &[usize]) -> Result<Vec<usize>> {
        let mut calls: BTreeMap<usize, u32> = stand_ins.iter().map(|&place| (place, 0)).collect();
        for function in &self.functions {
            for operator in function.body.get_operators_reader()? {
                if let Operator::Call { function_index } = operator? {
                    *calls
                        .entry(stand_ins[self.pieces[function.piece].0 + function_index as usize])
                        .or_default() += 1;
                }
            }
        }
        let mut order: Vec<usize> = calls.keys().copied().collect();
        order.sort_by_key(|place| Reverse(calls[place]));
        // Neighbours of old are alike, and pack better side by side.
        let (often, seldom) = order.split_at_mut(calls.len().min(SHORT_NUMBERS));
        often.sort_unstable();
        seldom.sort_unstable();
        Ok(order)
    }

    fn write(&self) -> Result<Vec<u8>> {
        let stand_ins = self.stand_ins()?;
        let order = self.order(&stand_ins)?;
        let number_of: BTreeMap<usize, u32> = order.iter().copied().zip(0..).collect();
        let numbers: Vec<u32> = stand_ins.iter().map(|place| number_of[place]).collect();

        let (mut types, mut imports) = (TypeSection::new(), ImportSection::new());
        RoundtripReencoder.parse_type_section(&mut types, self.types.clone().ok_or("there is no piece")?)?;
        for import in &self.imports {
            imports.import(import.module, import.name, RoundtripReencoder.entity_type(import.ty)?);
        }
        let (mut signatures, mut code) = (FunctionSection::new(), CodeSection::new());
        for function in order.iter().map(|&place| &self.functions[place]) {
            let (first, globals) = &self.pieces[function.piece];
            signatures.function(function.signature);
            Renumbered { functions: &numbers[*first..], globals }
                .parse_function_body(&mut code, function.body.clone())?;
        }
        let mut elements = ElementSection::new();
        let table: Vec<(i32, u32)> =
            self.table.iter().map(|(&slot, &place)| (slot, numbers[place])).collect();
        for stretch in table.chunk_by(|one, next| one.0 + 1 == next.0) {
            let functions = Elements::Functions(stretch.iter().map(|&(_, number)| number).collect());
            elements.active(None, &ConstExpr::i32_const(stretch[0].0), functions);
        }
        let mut module = Module::new();
        module
            .section(&types)
            .section(&imports)
            .section(&signatures)
            .section(&elements)
            .section(&code)
            .section(&self.data);
        Ok(module.finish())
    }
}

impl Function<'_> {
    /// The place in the table that it calls, if it does nothing but hand its arguments on to that.
    fn slot_of_shim(&self) -> Result<Option<i32>> {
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

/// The new numbers of what a piece names.
struct Renumbered<'a> {
    functions: &'a [u32],
    globals: &'a [u32],
}

impl Reencode for Renumbered<'_> {
    type Error = Infallible;

    fn function_index(&mut self, function: u32) -> std::result::Result<u32, reencode::Error> {
        Ok(self.functions[function as usize])
    }

    fn global_index(&mut self, global: u32) -> std::result::Result<u32, reencode::Error> {
        Ok(self.globals[global as usize])
    }
}
