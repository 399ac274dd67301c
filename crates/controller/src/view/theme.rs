//! The stored names of the theme preferences.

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
