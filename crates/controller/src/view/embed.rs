//! The preferences that an embedding page may set.

use faultscope_framework::lab::i18n::Lang;

use crate::intent::{Intent, ThemeChoice};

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
    fn host_can_set_only_theme_and_language() {
        assert_eq!(parse_host_message("dark"), Some(Intent::Theme(ThemeChoice::Dark)));
        assert_eq!(parse_host_message("zh-CN"), Some(Intent::Lang(Lang::Zh)));
        assert_eq!(parse_host_message("raft:basic"), None);
    }
}
