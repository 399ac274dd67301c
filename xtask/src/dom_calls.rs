//! Routes the app's changes to the document through `static/js/translation.js`.
//!
//! Replacing the browser's own methods instead would also intercept a translator that runs in the page.

use anyhow::{Result, ensure};

/// Each way in which Yew changes a node's children or text, as wasm-bindgen writes it, and its replacement.
const CALLS: [(&str, &str); 3] = [
    (".insertBefore(", ".appInsertBefore("),
    (".removeChild(", ".appRemoveChild("),
    (".nodeValue = ", ".appNodeValue = "),
];

/// Rewrites the calls in wasm-bindgen's script. Fails if one is missing, since Yew or wasm-bindgen has then changed.
pub(crate) fn redirect(script: &str) -> Result<String> {
    let mut script = script.to_owned();
    for (call, replacement) in CALLS {
        ensure!(script.contains(call), "the app script lacks `{call}`; update static/js/translation.js");
        script = script.replace(call, replacement);
    }
    Ok(script)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_call_must_be_present() {
        let script = "a.insertBefore(b, c); a.removeChild(b); b.nodeValue = d;";
        assert_eq!(
            redirect(script).unwrap(),
            "a.appInsertBefore(b, c); a.appRemoveChild(b); b.appNodeValue = d;"
        );
        assert!(redirect(&script.replace("nodeValue", "data")).is_err());
    }
}
