//! The text of the panic screen.

/// Strips the build machine's directories from a source path.
pub fn relative_path(path: &str) -> &str {
    let top_folders = ["crates/", "extensions/", "labs/"];
    let top_folder = top_folders.iter().filter_map(|folder| path.rfind(folder)).max();
    let from = top_folder.or_else(|| path.rfind("src/")).unwrap_or(0);
    path.get(from..).unwrap_or(path)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn panic_location_omits_build_directory() {
        assert_eq!(relative_path("/elsewhere/faultscope/crates/sim/src/run.rs"), "crates/sim/src/run.rs");
        assert_eq!(relative_path("/somewhere/faultscope/src/app.rs"), "src/app.rs");
        assert_eq!(relative_path("/elsewhere/faultscope/labs/raft/src/lib.rs"), "labs/raft/src/lib.rs");
        assert_eq!(
            relative_path("src/../extensions/histories/page/mod.rs"),
            "extensions/histories/page/mod.rs"
        );
        assert_eq!(relative_path("src/app.rs"), "src/app.rs");
        assert_eq!(relative_path("app.rs"), "app.rs");
    }
}
