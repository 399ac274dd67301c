//! Checks that `static/tokens.css` matches the Rust palette and font stacks.

use std::collections::BTreeMap;

use faultscope_scene::{FontFamily, Theme, theme};

const TOKENS: &str = include_str!("../../../../static/tokens.css");

/// Returns the style sheet without comments.
fn declarations() -> String {
    let mut parts = TOKENS.split("/*");
    let mut plain = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let (_, after) = part.split_once("*/").expect("unterminated comment in tokens.css");
        plain.push_str(after);
    }
    plain
}

/// Returns the custom properties in the block for `selector`, which must occur exactly once.
fn block<'a>(sheet: &'a str, selector: &str) -> BTreeMap<&'a str, &'a str> {
    let found: Vec<_> = sheet.split(selector).skip(1).collect();
    let [after] = found[..] else { panic!("{selector} occurs {} times in tokens.css", found.len()) };
    let (body, _) = after.split_once('}').expect("unterminated block in tokens.css");
    body.split(';')
        .filter_map(|declaration| declaration.split_once(':'))
        .map(|(name, value)| (name.trim(), value.trim()))
        .filter(|(name, _)| name.starts_with("--"))
        .collect()
}

fn check_theme(selector: &str, theme: Theme) {
    let sheet = declarations();
    let found = block(&sheet, selector);
    let expected: BTreeMap<_, _> = theme::all_tokens()
        .map(|color_token| (theme::css_variable(color_token), theme::hex(color_token, theme)))
        .collect();
    assert_eq!(found, expected, "{selector}");
    assert_eq!(expected.len(), 48, "every colour token should have its own CSS variable");
}

#[test]
fn light_colors_match_css() {
    check_theme(":root,\n[data-theme=\"light\"] {", Theme::Light);
}

#[test]
fn dark_colors_match_css_under_both_selectors() {
    check_theme(":root:not([data-theme=\"light\"]) {", Theme::Dark);
    check_theme("\n[data-theme=\"dark\"] {", Theme::Dark);
}

#[test]
fn font_stacks_match_css() {
    let sheet = declarations();
    let base = block(&sheet, "\n:root {");
    for family in [FontFamily::Sans, FontFamily::Serif, FontFamily::Mono] {
        assert_eq!(base.get(family.css_variable()), Some(&family.css_font_stack()), "{family:?}");
    }
}
