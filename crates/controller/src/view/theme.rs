//! The stored names of the theme preferences, and the colours of pictures in forced-colours mode.
//!
//! Forced colours replace only the neutral colours and the accent, and the browser recolours nothing. The pages opt out of Dark
//! Reader, which cannot recolour a canvas.

use faultscope_scene::ColorToken;

use crate::intent::ThemeChoice;

/// Parses a theme's name. Any unknown name follows the system.
pub fn parse_theme(name: &str) -> ThemeChoice {
    match name {
        "light" => ThemeChoice::Light,
        "dark" => ThemeChoice::Dark,
        _ => ThemeChoice::System,
    }
}

/// Returns a theme's name.
pub fn theme_name(theme: ThemeChoice) -> &'static str {
    match theme {
        ThemeChoice::System => "system",
        ThemeChoice::Light => "light",
        ThemeChoice::Dark => "dark",
    }
}

/// Returns the CSS system colour that replaces a token in forced-colours mode. `static/css/tokens.css` has the same table.
///
/// The background, text, lines and accent are the reader's. The few system colours cannot tell eight owners or terms apart, so every
/// other token keeps its colour in the theme that matches the reader's background.
pub const fn system_color(token: ColorToken) -> Option<&'static str> {
    match token {
        ColorToken::Paper | ColorToken::Sheet | ColorToken::OnKey => Some("Canvas"),
        ColorToken::Ink | ColorToken::InkSoft | ColorToken::Quiet | ColorToken::Control | ColorToken::Key => {
            Some("CanvasText")
        }
        ColorToken::Hair | ColorToken::Rule | ColorToken::Link | ColorToken::Dot | ColorToken::Hatch => {
            Some("GrayText")
        }
        ColorToken::Accent => Some("Highlight"),
        ColorToken::OnAccent => Some("HighlightText"),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn theme_names_round_trip() {
        for theme in [ThemeChoice::System, ThemeChoice::Light, ThemeChoice::Dark] {
            assert_eq!(parse_theme(theme_name(theme)), theme);
        }
        assert_eq!(parse_theme("<script>"), ThemeChoice::System);
    }
}
