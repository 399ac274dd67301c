//! Writes the code editor, which only the playground loads.

use std::path::Path;

use anyhow::Result;
use faultscope_npm::CODEMIRROR;
use faultscope_site_shared::paths::INTERPRETER_FILE;
use fs_err as fs;

use crate::workspace;

pub(crate) const EDITOR_SCRIPT_FILE: &str = "code-editor.js";
pub(crate) const EDITOR_STYLE_FILE: &str = "code-editor.css";
/// The playground's files, which `index.html` names in meta tags.
pub(crate) const FILES: [&str; 3] = [INTERPRETER_FILE, EDITOR_SCRIPT_FILE, EDITOR_STYLE_FILE];

/// Writes the editor's bundled script and style sheet into `site`.
pub(super) fn write(site: &Path) -> Result<()> {
    let library = CODEMIRROR.ensure_installed()?;
    let concatenate = |names: &[&str], own: &[&str]| -> Result<String> {
        let own =
            own.iter().map(|name| workspace::root().join("extensions/playground/page/static").join(name));
        let paths = names.iter().map(|name| library.join(name)).chain(own);
        Ok(paths.map(fs::read_to_string).collect::<Result<Vec<_>, _>>()?.join("\n"))
    };
    let scripts = ["codemirror.js", "javascript.js", "comment.js", "matchbrackets.js"];
    fs::write(site.join(EDITOR_SCRIPT_FILE), concatenate(&scripts, &["code-editor.js", "binary-store.js"])?)?;
    fs::write(site.join(EDITOR_STYLE_FILE), concatenate(&["codemirror.css"], &["code-editor.css"])?)?;
    Ok(())
}
