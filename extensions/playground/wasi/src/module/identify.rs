//! Recognises what kind of file was given, so that the usual mistakes get a specific error.

use wasmparser::{Import, Parser, Payload, TypeRef};

use crate::host::WASI_MODULE;
use crate::{MAX_MODULE_BYTES, ModuleError};

/// Strings in CPython, Pyodide and MicroPython.
const PYTHON_MARKERS: [&str; 2] = ["Traceback (most recent call last)", "Py_Initialize"];

/// The language of a program, as far as it matters to the host.
#[derive(PartialEq)]
pub(super) enum Language {
    /// Go, built by the standard compiler. TinyGo has a different runtime.
    Go,
    Other,
}

/// Returns the language of a single-threaded WASI command, or an error for any other file.
pub(super) fn language(bytes: &[u8]) -> Result<Language, ModuleError> {
    check_header(bytes)?;
    let mut traits = Traits::default();
    for payload in Parser::new(0).parse_all(bytes) {
        traits.read(payload?)?;
    }
    match traits {
        Traits { imports_go_js: true, .. } => Err(ModuleError::GoJs),
        Traits { is_go: false, .. } if PYTHON_MARKERS.iter().any(|marker| contains(bytes, marker)) => {
            Err(ModuleError::Python)
        }
        Traits { uses_threads: true, .. } => Err(ModuleError::Threads),
        Traits { has_start: false, uses_wasi: false, .. } => Err(ModuleError::NotWasi),
        Traits { has_start: false, .. } => Err(ModuleError::NoStart),
        Traits { is_go: true, .. } => Ok(Language::Go),
        Traits { is_go: false, .. } => Ok(Language::Other),
    }
}

fn check_header(bytes: &[u8]) -> Result<(), ModuleError> {
    Err(match bytes {
        [0x7f, b'E', b'L', b'F', ..] => ModuleError::NativeExecutable("Linux"),
        [0xce | 0xcf, 0xfa, 0xed, 0xfe, ..] | [0xca, 0xfe, 0xba, 0xbe, 0, 0, 0, 1..=8, ..] => {
            ModuleError::NativeExecutable("macOS")
        }
        [b'M', b'Z', ..] => ModuleError::NativeExecutable("Windows"),
        _ if bytes.starts_with(b"!<arch>") => ModuleError::NoStart,
        _ if bytes.len() > MAX_MODULE_BYTES => ModuleError::TooLarge,
        [0, b'a', b's', b'm', _, _, 1, 0, ..] => ModuleError::Component,
        [0, b'a', b's', b'm', ..] => return Ok(()),
        [_, ..] if !bytes.contains(&0) && str::from_utf8(bytes).is_ok() => ModuleError::SourceText,
        _ => ModuleError::NotWebAssembly,
    })
}

/// What a module's sections reveal about how it was built.
#[derive(Default)]
struct Traits {
    is_go: bool,
    imports_go_js: bool,
    uses_wasi: bool,
    uses_threads: bool,
    has_start: bool,
}

impl Traits {
    fn read(&mut self, payload: Payload) -> Result<(), ModuleError> {
        match payload {
            // `-ldflags=-buildid=` removes the first of these sections.
            Payload::CustomSection(section) => {
                self.is_go |= section.name() == "go:buildid"
                    || section.name() == "producers" && contains(section.data(), "Go cmd/compile");
            }
            Payload::ImportSection(imports) => {
                for import in imports.into_imports() {
                    let Import { module, name, ty } = import?;
                    self.imports_go_js |= matches!(module, "go" | "gojs");
                    self.uses_wasi |= module == WASI_MODULE;
                    self.uses_threads |=
                        name == "thread-spawn" || matches!(ty, TypeRef::Memory(memory) if memory.shared);
                }
            }
            Payload::MemorySection(memories) => {
                for memory in memories {
                    self.uses_threads |= memory?.shared;
                }
            }
            Payload::ExportSection(exports) => {
                for export in exports {
                    let name = export?.name;
                    self.has_start |= name == "_start";
                    self.uses_wasi |= name == "_initialize";
                }
            }
            _ => {}
        }
        Ok(())
    }
}

fn contains(bytes: &[u8], text: &str) -> bool {
    let text = text.as_bytes();
    bytes.windows(text.len()).any(|window| window[0] == text[0] && window == text)
}
