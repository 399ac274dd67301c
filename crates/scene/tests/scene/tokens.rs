//! Checks that `static/css/tokens.css` matches the Rust palette and font stacks.
//!
//! `UPDATE_GOLDEN=1 cargo test -p faultscope-scene tokens` generates its colours from `theme.rs`.

use std::collections::BTreeMap;
use std::fs;

use faultscope_scene::{ColorToken, FontFamily, Theme, theme};

const PATH: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../static/css/tokens.css");

/// The text that opens each CSS block of colours, and the theme that the block defines.
const COLOR_BLOCKS: [(&str, Theme); 3] = [
    (":root,\n[data-theme=\"light\"] {", Theme::Light),
    (":root:not([data-theme=\"light\"]) {", Theme::Dark),
    ("\n[data-theme=\"dark\"] {", Theme::Dark),
];

/// Returns the style sheet without comments.
fn declarations(css: &str) -> String {
    let mut parts = css.split("/*");
    let mut plain = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let (_, after) = part.split_once("*/").expect("unterminated comment in tokens.css");
        plain.push_str(after);
    }
    plain
}

/// Returns the custom properties in the block for `selector`, which must occur exactly once. The white space
/// that the formatter puts after commas is removed.
fn block<'a>(sheet: &'a str, selector: &str) -> BTreeMap<&'a str, String> {
    let found: Vec<_> = sheet.split(selector).skip(1).collect();
    let [after] = found[..] else { panic!("{selector} occurs {} times in tokens.css", found.len()) };
    let (body, _) = after.split_once('}').expect("unterminated block in tokens.css");
    body.split(';')
        .filter_map(|declaration| declaration.split_once(':'))
        .map(|(name, value)| (name.trim(), value.split(',').map(str::trim).collect::<Vec<_>>().join(",")))
        .filter(|(name, _)| name.starts_with("--"))
        .collect()
}

/// Returns a token's colour as the CSS formatter writes it.
fn css_color(token: ColorToken, theme: Theme) -> String {
    theme::hex(token, theme).to_ascii_lowercase()
}

fn check_theme(sheet: &str, selector: &str, theme: Theme) {
    let found = block(sheet, selector);
    let expected: BTreeMap<_, _> = theme::all_tokens()
        .map(|color_token| (theme::css_variable(color_token), css_color(color_token, theme)))
        .collect();
    assert_eq!(found, expected, "{selector}");
    assert_eq!(expected.len(), 67, "every colour token should have its own CSS variable");
}

/// Writes a theme's colours into the block for `selector`, keeping its comments and appending new tokens.
fn write_colors(css: &mut String, selector: &str, theme: Theme) {
    let start = css.find(selector).expect("the selector should occur in tokens.css");
    for token in theme::all_tokens() {
        let (body, _) = css[start..].split_once('}').expect("unterminated block in tokens.css");
        let name = format!("{}:", theme::css_variable(token));
        let declaration = format!("{name} {}", css_color(token, theme));
        if let Some(offset) = body.find(&name) {
            let len = body[offset..].find(';').expect("unterminated declaration in tokens.css");
            css.replace_range(start + offset..start + offset + len, &declaration);
        } else {
            let end = start + body.trim_end().len();
            css.insert_str(end, &format!("\n  {declaration};"));
        }
    }
}

#[test]
fn colors_and_font_stacks_match_css() {
    let mut css = fs::read_to_string(PATH).unwrap().replace("\r\n", "\n");
    if std::env::var_os("UPDATE_GOLDEN").is_some() {
        for (selector, theme) in COLOR_BLOCKS {
            write_colors(&mut css, selector, theme);
        }
        fs::write(PATH, &css).unwrap();
    }
    let sheet = declarations(&css);
    for (selector, theme) in COLOR_BLOCKS {
        check_theme(&sheet, selector, theme);
    }
    let base = block(&sheet, "\n:root {");
    for family in [FontFamily::Sans, FontFamily::Serif, FontFamily::Mono] {
        assert_eq!(base[family.css_variable()], family.css_font_stack(), "{family:?}");
    }
}
