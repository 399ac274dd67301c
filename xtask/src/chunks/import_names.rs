//! Replaces wasm-bindgen's hashed import names by counters, which saves 6 KB after compression.
//!
//! A name such as `__wbg_get_4687d8d8c2017d52` keeps its length, so no offset in the module changes. Chunks import
//! only from the main module, and so never contain these names.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use anyhow::Result;
use fs_err as fs;

use crate::site::APP_NAME;

const PREFIX: &str = "__wbg_";
const HASH_DIGITS: usize = 16;

/// Renames the imports in the site's main module and in its script.
pub(super) fn replace_hashes(site: &Path) -> Result<()> {
    let (wasm, script) = (site.join(format!("{APP_NAME}_bg.wasm")), site.join(format!("{APP_NAME}.js")));
    let source = fs::read_to_string(&script)?;
    let names = numbered_names(&source);
    fs::write(&wasm, rename(fs::read(&wasm)?, &names))?;
    Ok(fs::write(&script, rename(source.clone().into_bytes(), &names))?)
}

/// Returns each hashed name in the script, and its replacement.
fn numbered_names(script: &str) -> Vec<(&str, String)> {
    let words = script.split(|ch: char| !ch.is_ascii_alphanumeric() && ch != '_');
    let names: BTreeSet<&str> = words.filter(|word| word.starts_with(PREFIX)).collect();
    let mut counts = BTreeMap::new();
    let mut numbered = Vec::new();
    for name in names {
        if let Some((_, hash)) = name.rsplit_once('_')
            && hash.len() == HASH_DIGITS
            && hash.bytes().all(|digit| digit.is_ascii_hexdigit())
        {
            let count: &mut usize = counts.entry(name.len()).or_default();
            numbered.push((name, format!("_{count:0digits$}", digits = name.len() - 1)));
            *count += 1;
        }
    }
    numbered
}

fn rename(mut bytes: Vec<u8>, names: &[(&str, String)]) -> Vec<u8> {
    for start in 0..bytes.len() {
        if bytes[start..].starts_with(PREFIX.as_bytes())
            && let Some((_, new)) = names.iter().find(|(old, _)| bytes[start..].starts_with(old.as_bytes()))
        {
            bytes[start..start + new.len()].copy_from_slice(new.as_bytes());
        }
    }
    bytes
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn overloads_get_distinct_names_and_other_words_stay() {
        let script =
            "__wbg_get_ffffffffffffffff: __wbg_get_aaaaaaaaaaaaaaaa(__wbg_init, __wbg_get_ffffffffffffffff)";
        let renamed = rename(script.into(), &numbered_names(script));
        assert_eq!(
            String::from_utf8(renamed).unwrap(),
            "_0000000000000000000000001: _0000000000000000000000000(__wbg_init, _0000000000000000000000001)"
        );
    }
}
