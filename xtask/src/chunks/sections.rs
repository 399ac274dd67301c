//! Minimal editing of WebAssembly sections: removing custom sections, adding an export and finding the code.

use std::ops::Range;

use anyhow::{Context, Result, ensure};
use wasm_encoder::{Encode, ExportKind, Module, RawSection, SectionId};

const HEADER_BYTES: usize = Module::HEADER.len();
/// ID of custom sections, such as names, relocations and producers.
const CUSTOM_SECTION: u8 = SectionId::Custom as u8;
const EXPORT_SECTION: u8 = SectionId::Export as u8;
const CODE_SECTION: u8 = SectionId::Code as u8;

/// The export name under which chunks and their loader expect the function table.
const TABLE_EXPORT: &[u8] = b"__indirect_function_table";

/// Returns the module without custom sections and with its function table exported.
pub(super) fn strip_and_export_table(wasm: &[u8]) -> Result<Vec<u8>> {
    ensure!(wasm.starts_with(&Module::HEADER), MALFORMED);
    let mut module = Module::new();
    for (id, range) in list_sections(wasm)? {
        let data = &wasm[range];
        match id {
            CUSTOM_SECTION => continue,
            EXPORT_SECTION => module.section(&RawSection { id, data: &with_table_export(data)? }),
            _ => module.section(&RawSection { id, data }),
        };
    }
    Ok(module.finish())
}

/// Returns the content of an export section with the first table among its entries.
fn with_table_export(exports: &[u8]) -> Result<Vec<u8>> {
    if exports.windows(TABLE_EXPORT.len()).any(|window| window == TABLE_EXPORT) {
        return Ok(exports.to_vec());
    }
    let (count, start) = decode_leb128(exports, 0)?;
    let mut out = encode_leb128(count + 1);
    out.extend(&exports[start..]);
    TABLE_EXPORT.encode(&mut out);
    ExportKind::Table.encode(&mut out);
    0_u32.encode(&mut out);
    Ok(out)
}

/// Returns the position of the code section's entries, and the function body in each. Fails if a body's size is
/// padded, because it could then not be restored from the body.
pub(super) fn function_bodies(wasm: &[u8]) -> Result<(Range<usize>, Vec<&[u8]>)> {
    let code = list_sections(wasm)?.into_iter().find(|(section, _)| *section == CODE_SECTION);
    let (count, first) = decode_leb128(wasm, code.context("the WebAssembly module has no code")?.1.start)?;
    let (mut bodies, mut offset) = (Vec::new(), first);
    for _ in 0..count {
        let (size, start) = decode_leb128(wasm, offset)?;
        ensure!(wasm[offset..start] == encode_leb128(size), "the function size at byte {offset} is padded");
        offset = start + size;
        bodies.push(wasm.get(start..offset).context(MALFORMED)?);
    }
    Ok((first..offset, bodies))
}

/// Returns the ID of each section and the position of its content.
fn list_sections(wasm: &[u8]) -> Result<Vec<(u8, Range<usize>)>> {
    let (mut sections, mut offset) = (Vec::new(), HEADER_BYTES);
    while let Some(&section) = wasm.get(offset) {
        let (size, start) = decode_leb128(wasm, offset + 1)?;
        offset = start + size;
        ensure!(offset <= wasm.len(), MALFORMED);
        sections.push((section, start..offset));
    }
    Ok(sections)
}

const MALFORMED: &str = "truncated or malformed WebAssembly module";

/// Decodes an unsigned LEB128 integer. Returns it and the offset of the next byte.
fn decode_leb128(bytes: &[u8], mut offset: usize) -> Result<(usize, usize)> {
    let (mut number, mut shift) = (0, 0);
    loop {
        let byte = *bytes.get(offset).filter(|_| shift < 32).context(MALFORMED)?;
        number |= usize::from(byte & 0x7f) << shift;
        offset += 1;
        shift += 7;
        if byte & 0x80 == 0 {
            return Ok((number, offset));
        }
    }
}

fn encode_leb128(number: usize) -> Vec<u8> {
    let mut out = Vec::new();
    number.encode(&mut out);
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn leb128_round_trips() {
        for number in [0, 1, 127, 128, 300, 1 << 20] {
            let bytes = encode_leb128(number);
            assert_eq!(decode_leb128(&bytes, 0).unwrap(), (number, bytes.len()));
        }
        assert!(decode_leb128(&[0x80], 0).is_err() && decode_leb128(&[0x80; 9], 0).is_err());
    }

    #[test]
    fn strips_custom_sections_and_exports_table() {
        let wasm =
            [b"\0asm\x01\0\0\0".as_slice(), &[0, 2, 1, b'n', EXPORT_SECTION, 5, 1, 1, b'f', 0, 0]].concat();
        let stripped = strip_and_export_table(&wasm).unwrap();
        assert_eq!(stripped[HEADER_BYTES..HEADER_BYTES + 7], [EXPORT_SECTION, 33, 2, 1, b'f', 0, 0]);
        assert!(stripped.ends_with(b"__indirect_function_table\x01\0"));
        assert_eq!(strip_and_export_table(&stripped).unwrap(), stripped);
        assert!(strip_and_export_table(&wasm[..11]).is_err());
    }
}
