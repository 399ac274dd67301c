//! Reads a user's program from a file: JavaScript, or a binary.

use faultscope_editor::binary;
use faultscope_framework::run::session::NodeRoles;
use faultscope_lab::code_setting;
use faultscope_sim::ScheduledAction;

use crate::input::{decode_utf8, read_bytes};
use crate::prelude::*;

/// The extensions of files that are never JavaScript. Loading source code as a binary says how to build it.
const OTHER_EXTENSIONS: [&str; 9] = ["wasm", "go", "rs", "py", "rb", "java", "clj", "c", "cpp"];

pub(crate) fn is_javascript(path: &Path, bytes: &[u8]) -> bool {
    match path.extension().unwrap_or_default().to_ascii_lowercase().to_str() {
        _ if bytes.starts_with(b"\0asm") => false,
        Some(extension) if binary::is_script(&format!(".{extension}")) => true,
        Some(extension) if OTHER_EXTENSIONS.contains(&extension) => false,
        _ => !bytes.contains(&0),
    }
}

pub(crate) fn encode_source(source: &str, lang: Lang) -> Result<String, String> {
    binary::encode_script(source).map_err(|error| error.message(lang))
}

/// Makes the file of `--node` the program of a run. If the run names a binary, the file must be that one.
pub(crate) fn set_node(spec: &mut RunSpec, file: &str) -> Result<(), CliError> {
    let file_error = |reason: String| CliError::Input(format!("{file}: {reason}"));
    // An unknown lab or variant is reported when the run is opened.
    let variant = faultscope_catalogue::lab(&spec.lab).and_then(|lab| lab.variant(&spec.variant));
    if variant.is_some_and(|variant| variant.coding_task().is_none()) {
        return Err(file_error(format!(
            "{} runs a built-in protocol; only the playground runs a program",
            spec.lab
        )));
    }
    let bytes = read_bytes(file, binary::MAX_BYTES as u64).map_err(|error| file_error(error.to_string()))?;
    if let Some(digest) = code_setting::binary_of(spec) {
        // The run is unchanged, so it keeps its fingerprint.
        let advice =
            "To run another program under the same faults, add --set code=starter, which --node replaces.";
        return binary::load_blocking(bytes, Some(digest))
            .map(drop)
            .map_err(|error| file_error(format!("{error} {advice}")));
    }
    let value = match is_javascript(Path::new(file), &bytes) {
        true => encode_source(&decode_utf8(file, bytes)?, Lang::En),
        false => load_binary(bytes, Lang::En),
    };
    code_setting::set(spec, value.map_err(file_error)?);
    Ok(())
}

pub(crate) fn load_binary(bytes: Vec<u8>, lang: Lang) -> Result<String, String> {
    let digest = binary::load_blocking(bytes, None).map_err(|error| error.message(lang))?;
    Ok(code_setting::encode_binary(&digest))
}

/// Rejects overrides that would move an action of the `original` run to another kind of node.
pub(crate) fn check_action_targets(
    mut original: RunSpec,
    spec: &RunSpec,
    has_node: bool,
) -> Result<(), CliError> {
    let Some(lab) = faultscope_catalogue::lab(&spec.lab) else { return Ok(()) };
    let program = |spec: &RunSpec| spec.settings.iter().find(|(key, _)| key == code_setting::KEY).cloned();
    // A run spec without a program, as `check` prints it, describes a run of the program in `--node`.
    if has_node && program(&original).is_none() {
        original.settings.extend(program(spec));
    }
    let (before, after) = (NodeRoles::of_run(lab, &original), NodeRoles::of_run(lab, spec));
    for ScheduledAction { action, .. } in &spec.actions {
        // A node that no longer exists is reported when the run is opened.
        let Some(node) = before.changed_node(&after, action).filter(|&node| after.contains(node)) else {
            continue;
        };
        let [was, is] = [&before, &after].map(|roles| roles.name(node));
        return Err(CliError::Input(format!(
            "{action}: {node} is {} in the given run, but {} with these options; remove that action, or write the \
             options into the run spec",
            was.unwrap_or("not a service"),
            is.unwrap_or("not a service"),
        )));
    }
    Ok(())
}
