//! Reorders the bytes of a WebAssembly module so that it compresses better. `static/js/chunk-loader.js` reverses this.
//!
//! Opcodes, local indices, memory offsets and constants have different statistics, but alternate in the code section.
//! Giving each kind its own stream saves about 15% of the code after gzip, and 10% after Brotli. This is known as
//! split-stream encoding (Lucco, "Split-stream dictionary program compression", PLDI 2000).
//!
//! The code is not parsed. Every byte that is not an operand is taken for an opcode, and the decoder does the same, so
//! function headers and rare instructions only cost some compression.
//!
//! The size before each function does not compress, so a terminator replaces it, which saves another 1.5%.
//!
//! A packed module starts with the length of the original and of each part, as little-endian `u32`s. The parts follow: the
//! streams, then the bytes before the functions, then those after them.

use anyhow::Result;

use super::sections;

/// The kinds of bytes in the code section, in the order of their streams.
#[derive(Clone, Copy)]
enum Stream {
    Opcodes,
    Labels,
    LocalReads,
    LocalWrites,
    LoadOffsets,
    StoreOffsets,
    Constants,
    WideConstants,
}

const STREAM_COUNT: usize = Stream::WideConstants as usize + 1;

/// The highest opcode for which [`operands`] is not empty.
const LAST_OPCODE: u8 = 0x42;

/// In the stream of opcodes, ends a function.
const TERMINATOR: u8 = 0xfe;
/// In the stream of opcodes, precedes a byte that has neither operands nor a special meaning.
const ESCAPE: u8 = 0xfd;

/// Returns the stream of each LEB128 operand of an instruction. Those that nearby opcodes predict stay with them.
fn operands(opcode: u8) -> &'static [Stream] {
    match opcode {
        // block, loop, if, call, global.get, global.set
        0x02..=0x04 | 0x10 | 0x23 | 0x24 => &[Stream::Opcodes],
        // br, br_if
        0x0c | 0x0d => &[Stream::Labels],
        // call_indirect
        0x11 => &[Stream::Opcodes, Stream::Opcodes],
        // local.get
        0x20 => &[Stream::LocalReads],
        // local.set, local.tee
        0x21 | 0x22 => &[Stream::LocalWrites],
        // Loads and stores have an alignment and an offset.
        0x28..=0x35 => &[Stream::Opcodes, Stream::LoadOffsets],
        0x36..=0x3e => &[Stream::Opcodes, Stream::StoreOffsets],
        // i32.const
        0x41 => &[Stream::Constants],
        // i64.const
        LAST_OPCODE => &[Stream::WideConstants],
        _ => &[],
    }
}

/// Returns the JavaScript constants that the decoder needs.
pub(super) fn decoder_constants() -> String {
    let streams = |opcode| operands(opcode).iter().map(|&stream| stream as u8).collect();
    let table: Vec<Vec<u8>> = (0..=LAST_OPCODE).map(streams).collect();
    format!(
        "const STREAM_COUNT = {STREAM_COUNT}, OPERAND_STREAMS = {table:?}, \
         TERMINATOR = {TERMINATOR}, ESCAPE = {ESCAPE};\n"
    )
}

/// Packs a module. Fails if it is malformed or has no code section.
pub(super) fn pack(wasm: &[u8]) -> Result<Vec<u8>> {
    let (code, bodies) = sections::function_bodies(wasm)?;
    let mut streams: [Vec<u8>; STREAM_COUNT] = Default::default();
    for body in bodies {
        split_body(body, &mut streams);
    }
    let mut parts: Vec<&[u8]> = streams.iter().map(Vec::as_slice).collect();
    parts.extend([&wasm[..code.start], &wasm[code.end..]]);
    let mut packed = u32::try_from(wasm.len())?.to_le_bytes().to_vec();
    for part in &parts {
        packed.extend(u32::try_from(part.len())?.to_le_bytes());
    }
    packed.extend(parts.concat());
    Ok(packed)
}

fn split_body(mut body: &[u8], streams: &mut [Vec<u8>; STREAM_COUNT]) {
    while let Some((&opcode, rest)) = body.split_first() {
        body = rest;
        // A body's last byte is `end`, so a false opcode can lack an operand, but never has part of one.
        let found = operands(opcode).iter().zip(rest.split_inclusive(|byte| byte & 0x80 == 0));
        if matches!(opcode, TERMINATOR | ESCAPE) || found.clone().count() < operands(opcode).len() {
            streams[Stream::Opcodes as usize].extend([ESCAPE, opcode]);
            continue;
        }
        streams[Stream::Opcodes as usize].push(opcode);
        for (&stream, operand) in found {
            streams[stream as usize].extend(operand);
            body = &body[operand.len()..];
        }
    }
    streams[Stream::Opcodes as usize].push(TERMINATOR);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn separates_operands_from_opcodes() {
        // The size, local.get 7, i32.load with offset 128, a reserved byte, a load that lacks an operand, and end.
        let code = [9, 0x20, 7, 0x28, 2, 0x80, 1, TERMINATOR, 0x28, 0x0b];
        let (before, after) = (b"\0asm\x01\0\0\0\x0a\x0b\x01", [11, 1, 0]);
        let packed = pack(&[before.as_slice(), &code, &after].concat()).unwrap();
        let lengths = [24, 9, 0, 1, 0, 2, 0, 0, 0, 11, 3].map(u32::to_le_bytes).concat();
        let streams = [0x20, 0x28, 2, ESCAPE, TERMINATOR, ESCAPE, 0x28, 0x0b, TERMINATOR, 7, 0x80, 1];
        assert_eq!(packed, [lengths.as_slice(), &streams, before, &after].concat());
        assert!(pack(before).is_err() && pack(&before[..8]).is_err());
    }
}
