//! Brotli compression with the settings that static hosts use for precompressed files.

use std::io::{self, Write};

const QUALITY: u32 = 11;
const WINDOW_BITS: u32 = 22;
const BUFFER_BYTES: usize = 1 << 16;

/// Compresses `content` at maximum quality.
///
/// # Errors
/// Returns any error of the encoder.
pub fn compress_brotli(content: &[u8]) -> io::Result<Vec<u8>> {
    let mut encoder = brotli::CompressorWriter::new(Vec::new(), BUFFER_BYTES, QUALITY, WINDOW_BITS);
    encoder.write_all(content)?;
    Ok(encoder.into_inner())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn round_trips() {
        let text = "p{}".repeat(100);
        let compressed = compress_brotli(text.as_bytes()).unwrap();
        assert_eq!(io::read_to_string(brotli::Decompressor::new(&compressed[..], 4096)).unwrap(), text);
    }
}
