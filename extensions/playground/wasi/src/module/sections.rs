//! Reads the sections of a module, and checks its imports and limits.
//!
//! The module has not been validated yet, so any index may be out of range.

use std::ops::Range;

use wasmparser::{
    ConstExpr, Data, DataKind, Element, ElementItems, ElementKind, ExternalKind, FuncType, FunctionBody,
    Global, Import, MemoryType, Operator, Parser, Payload, RefType, Table, TableInit, TypeRef, ValType,
};

use crate::ModuleError::{self, Invalid, UnsupportedFeature};
use crate::host::{Call, WASI_MODULE};
use crate::image::Image;
use crate::{MAX_PAGES, PAGE_BYTES};

/// The limit on the table, which has an entry for each function of a Go program.
const MAX_TABLE_ENTRIES: u64 = 1 << 20;

/// The parts of a module that the instrumented one is built from.
#[derive(Default)]
pub(super) struct Sections<'a> {
    pub(super) types: Vec<FuncType>,
    /// The encoded type section.
    pub(super) type_section: &'a [u8],
    pub(super) imports: Vec<Call>,
    /// The type index of each function, starting with the imports.
    pub(super) functions: Vec<u32>,
    pub(super) bodies: Vec<FunctionBody<'a>>,
    /// The index of `_start`.
    pub(super) start: u32,
    pub(super) table_entries: u64,
    /// The offset and the functions of each element segment.
    pub(super) elements: Vec<(u32, Vec<u32>)>,
    /// The encoded global section.
    pub(super) global_section: &'a [u8],
    pub(super) global_count: u32,
    pub(super) mutable_globals: Vec<u32>,
    /// The initial memory.
    pub(super) image: Image,
}

impl<'a> Sections<'a> {
    pub(super) fn read(bytes: &'a [u8]) -> Result<Self, ModuleError> {
        let empty = &[0];
        let mut sections = Self { type_section: empty, global_section: empty, ..Self::default() };
        for payload in Parser::new(0).parse_all(bytes) {
            sections.add(payload?, bytes)?;
        }
        if sections.signature(sections.start)? == ":" { Ok(sections) } else { Err(ModuleError::NoStart) }
    }

    pub(super) fn function_type(&self, function: u32) -> Result<&FuncType, ModuleError> {
        self.functions.get(function as usize).and_then(|&index| self.types.get(index as usize)).ok_or(Invalid)
    }

    /// Returns a function's type as `parameters:results`, with `i` for `i32` and `I` for `i64`.
    pub(super) fn signature(&self, function: u32) -> Result<String, ModuleError> {
        let letter = |value: &ValType| match value {
            ValType::I32 => 'i',
            ValType::I64 => 'I',
            _ => '?',
        };
        let ty = self.function_type(function)?;
        Ok(ty.params().iter().map(letter).chain([':']).chain(ty.results().iter().map(letter)).collect())
    }

    fn add(&mut self, payload: Payload<'a>, bytes: &'a [u8]) -> Result<(), ModuleError> {
        match payload {
            Payload::TypeSection(types) => {
                self.type_section = section(bytes, types.range());
                self.types = types.into_iter_err_on_gc_types().collect::<Result<_, _>>()?;
            }
            Payload::ImportSection(imports) => {
                imports.into_imports().try_for_each(|it| self.add_import(it?))?;
            }
            Payload::FunctionSection(functions) => {
                for function in functions {
                    self.functions.push(function?);
                }
            }
            Payload::TableSection(tables) if tables.count() > 1 => {
                return Err(UnsupportedFeature("reference_types"));
            }
            Payload::TableSection(tables) => tables.into_iter().try_for_each(|it| self.add_table(it?))?,
            Payload::MemorySection(memories) if memories.count() > 1 => {
                return Err(UnsupportedFeature("multi_memory"));
            }
            Payload::MemorySection(memories) => {
                memories.into_iter().try_for_each(|it| self.add_memory(it?))?;
            }
            Payload::GlobalSection(globals) => {
                self.global_section = section(bytes, globals.range());
                globals.into_iter().try_for_each(|it| self.add_global(it?))?;
            }
            Payload::ExportSection(exports) => {
                let mut functions = exports.into_iter().flatten().filter(|it| it.kind == ExternalKind::Func);
                self.start = functions.find(|it| it.name == "_start").ok_or(ModuleError::NoStart)?.index;
            }
            Payload::ElementSection(elements) => {
                elements.into_iter().try_for_each(|it| self.add_element(it?))?;
            }
            Payload::CodeSectionEntry(body) => self.bodies.push(body),
            Payload::DataSection(segments) => segments.into_iter().try_for_each(|it| self.add_data(it?))?,
            Payload::StartSection { .. } => return Err(UnsupportedFeature("start_section")),
            Payload::TagSection(_) => return Err(UnsupportedFeature("exceptions")),
            _ => {}
        }
        Ok(())
    }

    fn add_import(&mut self, Import { module, name, ty }: Import) -> Result<(), ModuleError> {
        let unknown = || ModuleError::UnknownImport(format!("{module:.80}.{name:.80}"));
        let (WASI_MODULE, TypeRef::Func(index)) = (module, ty) else { return Err(unknown()) };
        self.functions.push(index);
        let signature = self.signature(self.imports.len() as u32)?;
        self.imports.push(Call::of_import(name, &signature).ok_or_else(unknown)?);
        Ok(())
    }

    fn add_table(&mut self, Table { ty, init }: Table) -> Result<(), ModuleError> {
        if ty.element_type != RefType::FUNCREF || !matches!(init, TableInit::RefNull) {
            return Err(UnsupportedFeature("reference_types"));
        }
        self.table_entries = ty.initial;
        if ty.initial > MAX_TABLE_ENTRIES { Err(ModuleError::TooMuchMemory) } else { Ok(()) }
    }

    fn add_memory(&mut self, memory: MemoryType) -> Result<(), ModuleError> {
        if memory.memory64 {
            return Err(UnsupportedFeature("memory64"));
        }
        if memory.initial > MAX_PAGES.into() {
            return Err(ModuleError::TooMuchMemory);
        }
        self.image = Image::zeroed(memory.initial as u32);
        Ok(())
    }

    fn add_global(&mut self, Global { ty, .. }: Global) -> Result<(), ModuleError> {
        match (ty.content_type, ty.mutable) {
            (ValType::I32 | ValType::I64, true) => self.mutable_globals.push(self.global_count),
            (ValType::I32 | ValType::I64 | ValType::F32 | ValType::F64, false) => {}
            _ => return Err(UnsupportedFeature("non_integer_globals")),
        }
        self.global_count += 1;
        Ok(())
    }

    fn add_element(&mut self, element: Element) -> Result<(), ModuleError> {
        let (ElementKind::Active { offset_expr, .. }, ElementItems::Functions(functions)) =
            (element.kind, element.items)
        else {
            return Err(UnsupportedFeature("reference_types"));
        };
        let offset = segment_offset(&offset_expr, functions.count().into(), self.table_entries)?;
        self.elements.push((offset, functions.into_iter().collect::<Result<_, _>>()?));
        Ok(())
    }

    fn add_data(&mut self, Data { kind, data, .. }: Data) -> Result<(), ModuleError> {
        let DataKind::Active { offset_expr, .. } = kind else {
            return Err(UnsupportedFeature("passive_segments"));
        };
        let size = self.image.page_count() * PAGE_BYTES;
        self.image.write(segment_offset(&offset_expr, data.len() as u64, size.into())?, data);
        Ok(())
    }
}

/// Returns the part of a module that its parser has reported as a section.
fn section(bytes: &[u8], range: Range<u64>) -> &[u8] {
    &bytes[range.start as usize..range.end as usize]
}

/// Evaluates the offset of a segment of `len` items, which must fit in a table or memory of `size` items.
fn segment_offset(expression: &ConstExpr, len: u64, size: u64) -> Result<u32, ModuleError> {
    let mut reader = expression.get_operators_reader();
    let (Operator::I32Const { value }, Operator::End) = (reader.read()?, reader.read()?) else {
        return Err(UnsupportedFeature("extended_const"));
    };
    let offset = value as u32;
    if u64::from(offset) + len <= size { Ok(offset) } else { Err(Invalid) }
}
