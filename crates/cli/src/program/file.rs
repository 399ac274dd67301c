//! Reads a user's program from a file: JavaScript, or a binary.

use faultscope_catalogue::binary;
use faultscope_framework::run::link;
use faultscope_lab::code_setting;
use faultscope_lesson::import;

use crate::input::{decode_utf8, read_bytes};
use crate::prelude::*;
use crate::strings;

/// The extensions of files that are never JavaScript. Loading source code as a binary says how to build it.
const OTHER_EXTENSIONS: [&str; 9] = ["wasm", "go", "rs", "py", "rb", "java", "clj", "c", "cpp"];

fn is_javascript(path: &Path, bytes: &[u8]) -> bool {
    match path.extension().unwrap_or_default().to_ascii_lowercase().to_str() {
        _ if bytes.starts_with(b"\0asm") => false,
        Some(extension) if binary::is_script(&format!(".{extension}")) => true,
        Some(extension) if OTHER_EXTENSIONS.contains(&extension) => false,
        _ => !bytes.contains(&0),
    }
}

fn encode_source(source: &str, lang: Lang) -> Result<String, String> {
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

fn load_binary(bytes: Vec<u8>, lang: Lang) -> Result<String, String> {
    let digest = binary::load_blocking(bytes, None).map_err(|error| error.message(lang))?;
    Ok(code_setting::encode_binary(&digest))
}

/// What a file that was submitted for grading contains.
pub(crate) enum Submitted {
    /// A program, as the value of the `code` setting.
    Program(String),
    /// A link without a program that can be graded, and the reason.
    Refused(String),
}

/// Reads a file with a program, or with a link that carries one.
pub(crate) fn read_submission(path: &Path, lang: Lang) -> Result<Submitted, String> {
    let bytes = read_bytes(path, binary::MAX_BYTES as u64).map_err(|error| error.to_string())?;
    if !is_javascript(path, &bytes) {
        return load_binary(bytes, lang).map(Submitted::Program);
    }
    import::check_size(bytes.len() as u64).map_err(|error| error.message(lang))?;
    let text = String::from_utf8(bytes).map_err(|error| error.to_string())?;
    let Some(linked) = import::spec_from_text(&text).ok().and_then(|text| link::decode_link(&text).ok())
    else {
        return encode_source(&text, lang).map(Submitted::Program);
    };
    // Only the program is taken from a link, so that its settings cannot make the task easier. A digest is refused even
    // if its binary is loaded, because that would be another student's.
    let reason =
        code_setting::binary_of(&linked).map_or(strings::PROGRAM_NOT_OWN, |_| strings::PROGRAM_ONLY_NAMED);
    let value = linked.settings.into_iter().find(|(key, _)| key == code_setting::KEY);
    match value.and_then(|(_, value)| code_setting::decode(&value)) {
        Some(source) => encode_source(&source, lang).map(Submitted::Program),
        None => Ok(Submitted::Refused(reason.get(lang).to_owned())),
    }
}
