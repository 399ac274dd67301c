//! Decompresses histories, which are often stored with gzip.

use std::io::{self, Read};

use flate2::bufread::MultiGzDecoder;

/// Returns the contents of a file, decompressed if it is in the gzip format (RFC 1952). If the file or its contents
/// exceed `max_bytes`, so does the result, which is then incomplete.
///
/// # Errors
/// Returns an error if the compressed data is damaged or truncated.
pub fn decompress(file: Vec<u8>, max_bytes: u64) -> io::Result<Vec<u8>> {
    if !file.starts_with(b"\x1f\x8b") || file.len() as u64 > max_bytes {
        return Ok(file);
    }
    let mut contents = Vec::new();
    MultiGzDecoder::new(&file[..]).take(max_bytes.saturating_add(1)).read_to_end(&mut contents)?;
    Ok(contents)
}
