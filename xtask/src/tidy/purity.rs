//! Checks that protocol code is deterministic: no system clock, ambient randomness or platform-dependent
//! state. `clippy.toml` forbids hash maps and reading the clock in all crates.

use super::Finding;
use super::tokens::{Token, TokenKind, starts_with_pattern};
use super::tree::SourceTree;

/// The path prefixes of protocol code.
const PURE_PATHS: [&str; 5] = [
    "crates/core/src/",
    "crates/protocol/src/",
    "extensions/playground/lab/src/protocol/client.rs",
    "extensions/playground/lab/src/protocol/mod.rs",
    "extensions/playground/lab/src/protocol/server.rs",
];

/// Identifiers that are forbidden in protocol code, each with a hint.
const FORBIDDEN_NAMES: [(&str, &str); 7] = [
    ("rand", "get randomness from `Effects`"),
    ("getrandom", "get randomness from `Effects`"),
    ("RandomState", "hashing is nondeterministic"),
    ("f32", "floats differ between platforms: use integers"),
    ("f64", "floats differ between platforms: use integers"),
    ("thread", "state machines are single-threaded"),
    ("SystemRng", "get randomness from `Effects`"),
];

/// Returns the paths that this check is configured with.
pub(super) fn configured_paths() -> Vec<String> {
    PURE_PATHS.map(str::to_owned).into()
}

/// Finds clocks, random number generators, floats, threads and pointer-sized fields.
pub(crate) fn check(tree: &SourceTree) -> Vec<Finding> {
    let mut findings = Vec::new();
    for file in PURE_PATHS.iter().flat_map(|path| tree.rust_files_in(path)) {
        let tokens = file.non_test_tokens();
        findings.extend(forbidden_names(file.path, tokens));
        findings.extend(pointer_width_fields(file.path, tokens));
    }
    findings
}

fn forbidden_names(path: &str, tokens: &[Token]) -> Vec<Finding> {
    let mut findings = Vec::new();
    for (index, token) in tokens.iter().enumerate() {
        if starts_with_pattern(&tokens[index..], "std : : time") {
            findings.push(Finding::new(
                path,
                token.line,
                "`std::time` in protocol code: get the time from `Effects`",
            ));
        }
        let forbidden = FORBIDDEN_NAMES.iter().find(|(name, _)| token.is(name));
        if let Some((name, hint)) = forbidden {
            findings.push(Finding::new(path, token.line, format!("`{name}` in protocol code: {hint}")));
        }
    }
    findings
}

/// Finds `usize` and `isize` in struct and enum definitions.
fn pointer_width_fields(path: &str, tokens: &[Token]) -> Vec<Finding> {
    let mut findings = Vec::new();
    let starts = (0..tokens.len()).filter(|index| tokens[*index].is("struct") || tokens[*index].is("enum"));
    for start in starts {
        for token in type_definition(&tokens[start..]) {
            if token.is("usize") || token.is("isize") {
                let message = "pointer-sized fields differ on wasm32: use u32 or u64";
                findings.push(Finding::new(path, token.line, message));
            }
        }
    }
    findings
}

/// Returns the leading type definition, up to its closing brace or semicolon.
fn type_definition(tokens: &[Token]) -> &[Token] {
    let mut depth = 0_usize;
    for (index, token) in tokens.iter().enumerate() {
        match token.kind {
            TokenKind::Punct('{' | '(') => depth += 1,
            TokenKind::Punct('}' | ')') => depth = depth.saturating_sub(1),
            _ => {}
        }
        let closed = token.is("}") || token.is(";");
        if depth == 0 && closed {
            return &tokens[..index];
        }
    }
    tokens
}

#[cfg(test)]
mod tests {
    use super::*;

    fn flagged_lines(text: &str) -> Vec<usize> {
        check(&SourceTree::from_files(&[("crates/protocol/src/raft.rs", text)]))
            .iter()
            .map(|finding| finding.line)
            .collect()
    }

    #[test]
    fn detects_forbidden_names() {
        for (name, _) in FORBIDDEN_NAMES {
            assert_eq!(flagged_lines(&format!("//! x\nfn f() {{ {name} }}")), [2], "{name}");
        }
        assert_eq!(flagged_lines("use std::time::Duration;"), [1]);
    }

    #[test]
    fn ignores_comments_tests_and_other_crates() {
        assert_eq!(flagged_lines("/// Like an f64, but exact.\nfn f() { \"thread\" }"), [0; 0]);
        assert_eq!(flagged_lines("#[cfg(test)]\nmod tests { use std::thread; }"), [0; 0]);
        assert!(
            check(&SourceTree::from_files(&[("crates/cli/src/main.rs", "std::time::Instant")])).is_empty()
        );
    }

    #[test]
    fn detects_pointer_sized_fields() {
        assert_eq!(flagged_lines("struct A {\n a: u64,\n b: Vec<usize>,\n}"), [3]);
        assert_eq!(flagged_lines("enum A { B, C {\n d: isize },\n E(usize) }"), [2, 3]);
        assert_eq!(flagged_lines("struct A(u8,\n usize);"), [2]);
        assert_eq!(flagged_lines("struct A; fn f(n: usize) -> usize { n }"), [0; 0]);
        assert_eq!(flagged_lines("struct A<T>(T) where T: B; fn f(n: usize) {}"), [0; 0]);
        assert_eq!(flagged_lines("struct A { b: u8 } fn f(n: usize) {}"), [0; 0]);
    }
}
