//! Minimal editing of WebAssembly sections: removing custom sections, adding an export and finding the code.

use std::ops::Range;

use anyhow::{Context, Result, ensure};

const HEADER_BYTES: usize = 8;
/// ID of custom sections, such as names, relocations and producers.
const CUSTOM_SECTION: u8 = 0;
const EXPORT_SECTION: u8 = 7;
const CODE_SECTION: u8 = 10;

/// The export name under which chunks and their loader expect the function table.
const TABLE_EXPORT: &[u8] = b"__indirect_function_table";

/// Returns the module without custom sections and with its function table exported.
pub(super) fn strip_and_export_table(wasm: &[u8]) -> Result<Vec<u8>> {
    rewrite_sections(wasm, |section, content| {
        if section != EXPORT_SECTION
            || content.windows(TABLE_EXPORT.len()).any(|window| window == TABLE_EXPORT)
        {
            return Ok(content.to_vec());
        }
        let (count, start) = decode_leb128(content, 0)?;
        let mut out = encode_leb128(count + 1);
        out.extend(&content[start..]);
        out.extend(encode_leb128(TABLE_EXPORT.len()));
        out.extend(TABLE_EXPORT);
        // Export kind 1 (table), index 0.
        out.extend([1, 0]);
        Ok(out)
    })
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

fn rewrite_sections(wasm: &[u8], transform: impl Fn(u8, &[u8]) -> Result<Vec<u8>>) -> Result<Vec<u8>> {
    let mut out = wasm.get(..HEADER_BYTES).context(MALFORMED)?.to_vec();
    for (section, range) in list_sections(wasm)? {
        if section != CUSTOM_SECTION {
            let content = transform(section, &wasm[range])?;
            out.push(section);
            out.extend(encode_leb128(content.len()));
            out.extend(content);
        }
    }
    Ok(out)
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
        (offset, shift) = (offset + 1, shift + 7);
        if byte & 0x80 == 0 {
            return Ok((number, offset));
        }
    }
}

fn encode_leb128(mut number: usize) -> Vec<u8> {
    let mut out = Vec::new();
    while number > 0x7f {
        out.push((number & 0x7f) as u8 | 0x80);
        number >>= 7;
    }
    out.push(number as u8);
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
