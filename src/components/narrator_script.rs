//! Fetches a lab's narrator, without which a figure's block can be neither read nor written.

use faultscope_controller::narrator::script_path;
use faultscope_lab::i18n::LocalizedString;
use faultscope_lesson::narrator::Script;

use crate::prelude::*;

/// Fetches and parses the script of the lab with this id.
///
/// # Errors
/// Returns a message if the file is unavailable or invalid.
pub(crate) async fn fetch_script(lab: &str) -> Result<Script, LocalizedString> {
    let path = script_path(lab);
    let file = host::fetch_text(&path).await.ok().and_then(|file| file.as_string());
    let file =
        file.ok_or_else(|| LocalizedString::from_fn(&|lang| strings::NETWORK_ERROR.get(lang).to_owned()))?;
    Script::parse(&file)
        .map_err(|error| LocalizedString::from_fn(&|lang| format!("{path}: {}", error.message(lang))))
}
