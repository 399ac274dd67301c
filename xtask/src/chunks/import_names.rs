//! Replaces the hashes in wasm-bindgen's import names, such as `__wbg_href_abc902beb29d526e`, with serial numbers.
//!
//! The hashes do not compress, and each is in both the script and the module. The numbers are as long as the hashes, so no
//! length in the module changes.

use std::collections::BTreeMap;

/// The number of hexadecimal digits in a hash.
const HASH_DIGITS: usize = 16;

/// Renames the imports in the text of a script and in the module that it instantiates.
pub(super) fn renumber(script: &mut [u8], module: &mut [u8]) {
    let mut numbers: BTreeMap<Vec<u8>, String> = BTreeMap::new();
    let words = script.split(|byte| !byte.is_ascii_alphanumeric() && *byte != b'_');
    for word in words.filter(|word| word.starts_with(b"__wbg_")) {
        let suffix = word.rsplit(|byte| *byte == b'_').next().unwrap_or_default();
        if suffix.len() == HASH_DIGITS && suffix.iter().all(u8::is_ascii_hexdigit) {
            let next = format!("{:0HASH_DIGITS$}", numbers.len());
            numbers.entry(suffix.to_vec()).or_insert(next);
        }
    }
    for bytes in [script, module] {
        for end in HASH_DIGITS + 1..=bytes.len() {
            let start = end - HASH_DIGITS;
            if bytes[start - 1] == b'_'
                && let Some(number) = numbers.get(&bytes[start..end])
            {
                bytes[start..end].copy_from_slice(number.as_bytes());
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn script_and_module_get_the_same_names() {
        let mut script = *b"{ __wbg_new_abc902beb29d526e: f, __wbg_new_fb13ed9fe991b5f4: g, __wbg_init, h_c4083658cccb641b }";
        let mut module = *b"\x1a__wbg_new_fb13ed9fe991b5f4\0h_c4083658cccb641b\x1a__wbg_new_abc902beb29d526e";
        renumber(&mut script, &mut module);
        assert_eq!(
            &script,
            b"{ __wbg_new_0000000000000000: f, __wbg_new_0000000000000001: g, __wbg_init, h_c4083658cccb641b }"
        );
        assert_eq!(
            &module,
            b"\x1a__wbg_new_0000000000000001\0h_c4083658cccb641b\x1a__wbg_new_0000000000000000"
        );
    }
}
