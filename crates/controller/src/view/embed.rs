//! The short forms that an embedding page may use: lab ids and preferences.

use faultscope_framework::lab::i18n::Lang;
use faultscope_labs::catalogue::all_summaries;

use crate::intent::{Intent, ThemeChoice};

/// Expands a bare lab id, ignoring case and trailing punctuation, to the spec of its first variant. Returns
/// any other text unchanged.
pub fn expand_lab_id(text: String) -> String {
    let lab_id = text.trim_end_matches(['.', ')', '。', '）']);
    let summary = all_summaries().find(|lab| lab.id.eq_ignore_ascii_case(lab_id));
    summary.map_or(text, |lab| format!("{}:{}", lab.id, lab.default_variant))
}

/// Returns the intent for the name of a theme or language, or `None` for any other text.
pub fn parse_host_message(message: &str) -> Option<Intent> {
    match message {
        "light" => Some(Intent::Theme(ThemeChoice::Light)),
        "dark" => Some(Intent::Theme(ThemeChoice::Dark)),
        "system" => Some(Intent::Theme(ThemeChoice::System)),
        "en" => Some(Intent::Lang(Lang::En)),
        "zh-CN" => Some(Intent::Lang(Lang::Zh)),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bare_lab_id_expands_to_run_spec() {
        for lab in all_summaries() {
            let run = expand_lab_id(lab.id.to_owned());
            assert!(faultscope_labs::open(&run).is_ok(), "{run}");
            assert_eq!(expand_lab_id(run.clone()), run, "a full run spec should be unchanged");
        }
        assert_eq!(expand_lab_id("nowhere".to_owned()), "nowhere");
    }

    #[test]
    fn host_can_set_only_theme_and_language() {
        assert_eq!(parse_host_message("dark"), Some(Intent::Theme(ThemeChoice::Dark)));
        assert_eq!(parse_host_message("zh-CN"), Some(Intent::Lang(Lang::Zh)));
        assert_eq!(parse_host_message("raft:basic"), None);
    }
}
