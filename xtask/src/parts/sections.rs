//! The sections of a WebAssembly program: enough of the format to leave some out and to add to one.

use crate::console::Result;

const HEAD: usize = 8;
/// The number of sections that hold notes: names, relocations, producers.
const NOTES: u8 = 0;
const EXPORTS: u8 = 7;

/// Under this name the splitter's parts, and what brings them, look for the table of functions.
const TABLE: &[u8] = b"__indirect_function_table";

/// The program without notes, and with its table of functions among what it exports.
pub(super) fn finished(program: &[u8]) -> Result<Vec<u8>> {
    rewritten(program, |section, content| {
        if section != EXPORTS || content.windows(TABLE.len()).any(|window| window == TABLE) {
            return Ok(content.to_vec());
        }
        let (count, start) = read(content, 0)?;
        let mut out = written(count + 1);
        out.extend(&content[start..]);
        out.extend(written(TABLE.len()));
        out.extend(TABLE);
        // A table; the first.
        out.extend([1, 0]);
        Ok(out)
    })
}

fn rewritten(program: &[u8], change: impl Fn(u8, &[u8]) -> Result<Vec<u8>>) -> Result<Vec<u8>> {
    let mut out = program.get(..HEAD).ok_or(BROKEN)?.to_vec();
    let mut at = HEAD;
    while let Some(&section) = program.get(at) {
        let (size, start) = read(program, at + 1)?;
        let content = program.get(start..start + size).ok_or(BROKEN)?;
        if section != NOTES {
            let content = change(section, content)?;
            out.push(section);
            out.extend(written(content.len()));
            out.extend(content);
        }
        at = start + size;
    }
    Ok(out)
}

const BROKEN: &str = "the program is no whole WebAssembly";

/// A number and where it ends: seven bits a byte, the lowest first.
fn read(bytes: &[u8], mut at: usize) -> Result<(usize, usize)> {
    let (mut number, mut shift) = (0, 0);
    loop {
        let byte = *bytes.get(at).filter(|_| shift < 32).ok_or(BROKEN)?;
        number |= usize::from(byte & 0x7f) << shift;
        (at, shift) = (at + 1, shift + 7);
        if byte & 0x80 == 0 {
            return Ok((number, at));
        }
    }
}

fn written(mut number: usize) -> Vec<u8> {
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
    fn numbers_are_read_as_they_are_written() {
        for number in [0, 1, 127, 128, 300, 1 << 20] {
            let bytes = written(number);
            assert_eq!(read(&bytes, 0), Ok((number, bytes.len())));
        }
        assert!(read(&[0x80], 0).is_err() && read(&[0x80; 9], 0).is_err());
    }

    #[test]
    fn notes_go_and_the_table_comes() {
        let program =
            [b"\0asm\x01\0\0\0".as_slice(), &[0, 2, 1, b'n', EXPORTS, 5, 1, 1, b'f', 0, 0]].concat();
        let whole = finished(&program).unwrap();
        assert_eq!(whole[HEAD..HEAD + 7], [EXPORTS, 33, 2, 1, b'f', 0, 0]);
        assert!(whole.ends_with(b"__indirect_function_table\x01\0"));
        assert_eq!(finished(&whole).unwrap(), whole);
        assert!(finished(&program[..11]).is_err());
    }
}
