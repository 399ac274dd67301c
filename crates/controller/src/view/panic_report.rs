//! The text of the panic screen.

/// Strips the build machine's directories from a source path.
pub fn relative_path(path: &str) -> &str {
    let from = path.rfind("crates/").or_else(|| path.rfind("src/")).unwrap_or(0);
    path.get(from..).unwrap_or(path)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn panic_location_omits_build_directory() {
        assert_eq!(relative_path("/elsewhere/faultscope/crates/sim/src/run.rs"), "crates/sim/src/run.rs");
        assert_eq!(relative_path("/somewhere/faultscope/src/app.rs"), "src/app.rs");
        assert_eq!(relative_path("src/app.rs"), "src/app.rs");
        assert_eq!(relative_path("app.rs"), "app.rs");
    }
}
