//! Compresses stdin to stdout with the Brotli settings that static hosts use for precompressed files.

use std::io::{self, Read, Write};

const QUALITY: u32 = 11;
const WINDOW_BITS: u32 = 22;
const BUFFER_BYTES: usize = 1 << 16;

fn main() -> io::Result<()> {
    let mut content = Vec::new();
    io::stdin().read_to_end(&mut content)?;
    let mut encoder = brotli::CompressorWriter::new(Vec::new(), BUFFER_BYTES, QUALITY, WINDOW_BITS);
    encoder.write_all(&content)?;
    let mut stdout = io::stdout();
    stdout.write_all(&encoder.into_inner())?;
    stdout.flush()
}
