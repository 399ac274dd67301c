//! The generator's only list of extensions.

/// Whether the app has the pages of assignments, to which the static pages may then link.
pub(crate) const HAS_ASSIGNMENTS: bool = cfg!(feature = "assignments");

/// Returns the path and the contents of each file that an extension adds to the site.
pub(crate) fn files() -> Vec<(&'static str, Vec<u8>)> {
    vec![
        #[cfg(feature = "playground")]
        (faultscope_site_shared::paths::INTERPRETER_FILE, faultscope_sandbox::web_module()),
        #[cfg(feature = "playground")]
        (faultscope_site_shared::paths::BUILDER_FILE, lab_playground::raft_builder_source().into_bytes()),
    ]
}
