//! Maps colour tokens to colours for the light and dark themes.
//!
//! `static/css/tokens.css` has the same table for the page, and a test compares the two. Tests also check the
//! WCAG 2.2 contrast of text and marks on every diagram and panel background.

use crate::color_token::{epoch_tint, wrap_kind};
use crate::{ColorToken, FontFamily};

/// A colour theme.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Theme {
    /// Dark on a light background.
    #[default]
    Light,
    /// Light on a dark background.
    Dark,
}

/// An RGBA colour with eight bits per channel.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Color {
    /// Red, 0 to 255.
    pub red: u8,
    /// Green, 0 to 255.
    pub green: u8,
    /// Blue, 0 to 255.
    pub blue: u8,
    /// Opacity, 255 is opaque.
    pub alpha: u8,
}

/// Returns a token's colour as `#RRGGBB` or `#RRGGBBAA`. It does not allocate, as canvas rendering calls it
/// thousands of times.
#[must_use]
pub fn hex(color_token: ColorToken, theme: Theme) -> &'static str {
    let row = &PALETTE[palette_index(color_token)];
    match theme {
        Theme::Light => row.light,
        Theme::Dark => row.dark,
    }
}

/// Returns a token's colour.
#[must_use]
pub fn color(color_token: ColorToken, theme: Theme) -> Color {
    let digits = hex(color_token, theme).as_bytes();
    let pair = |at: usize| match (digits.get(at), digits.get(at + 1)) {
        (Some(high), Some(low)) => hex_digit(*high) * 16 + hex_digit(*low),
        _ => 255,
    };
    Color { red: pair(1), green: pair(3), blue: pair(5), alpha: pair(7) }
}

/// Returns a token's custom property in `static/css/tokens.css`, such as `--kind-1`.
#[must_use]
pub fn css_variable(color_token: ColorToken) -> &'static str {
    PALETTE[palette_index(color_token)].css_variable
}

/// Returns every token in the palette, including kinds and epochs 1 to 8.
pub fn all_tokens() -> impl Iterator<Item = ColorToken> {
    PALETTE.iter().map(|row| row.color_token)
}

/// Returns the CSS declarations of the font and colour variables that `markup` uses, for a file that lacks the page's
/// style sheet.
#[must_use]
pub fn define_variables(markup: &str, theme: Theme) -> String {
    let fonts = [FontFamily::Sans, FontFamily::Serif, FontFamily::Mono]
        .map(|family| (family.css_variable(), family.css_font_stack()));
    let colors = all_tokens().map(|token| (css_variable(token), hex(token, theme)));
    let names: Vec<_> = markup.split("var(").skip(1).filter_map(|rest| rest.split(')').next()).collect();
    let used = fonts.into_iter().chain(colors).filter(|(name, _)| names.contains(name));
    used.map(|(name, value)| [name, ":", value, ";"].concat()).collect()
}

/// Returns the WCAG 2.2 contrast ratio of two opaque colours, from 1 (none) to 21 (black on white).
#[must_use]
pub fn contrast(one: Color, other: Color) -> f64 {
    let (one, other) = (luminance(one), luminance(other));
    (one.max(other) + 0.05) / (one.min(other) + 0.05)
}

/// Returns the WCAG 2.2 relative luminance, from 0 (black) to 1 (white).
fn luminance(color: Color) -> f64 {
    0.2126 * linear(color.red) + 0.7152 * linear(color.green) + 0.0722 * linear(color.blue)
}

/// Converts an sRGB channel to linear light.
fn linear(channel: u8) -> f64 {
    let fraction = f64::from(channel) / 255.0;
    if fraction <= 0.040_45 { fraction / 12.92 } else { ((fraction + 0.055) / 1.055).powf(2.4) }
}

/// Decodes an upper-case hexadecimal digit.
const fn hex_digit(digit: u8) -> u8 {
    match digit {
        b'0'..=b'9' => digit - b'0',
        b'A'..=b'F' => digit - b'A' + 10,
        _ => 0,
    }
}

/// A token's CSS variable and its colour in each theme.
struct PaletteEntry {
    color_token: ColorToken,
    css_variable: &'static str,
    light: &'static str,
    dark: &'static str,
}

const fn entry(
    color_token: ColorToken,
    css_variable: &'static str,
    light: &'static str,
    dark: &'static str,
) -> PaletteEntry {
    PaletteEntry { color_token, css_variable, light, dark }
}

/// The palette index of the first of eight kinds.
const FIRST_KIND: usize = 18;
/// The palette index of the first of eight epoch fills.
const FIRST_EPOCH: usize = 26;
/// The palette index of the first of eight epoch label colours.
const FIRST_EPOCH_INK: usize = 34;
/// The palette index of the first of eight owner outlines.
const FIRST_OWNER: usize = 48;
/// The palette index of the first of eight owner fills.
const FIRST_OWNER_FILL: usize = 56;

/// Returns a token's palette index. Epoch 0 has no entry and uses the inset background with faint but legible
/// text.
fn palette_index(color_token: ColorToken) -> usize {
    match color_token {
        ColorToken::Paper => 0,
        ColorToken::Sheet => 1,
        ColorToken::Sunk => 2,
        ColorToken::Ink => 3,
        ColorToken::InkSoft => 4,
        ColorToken::Quiet => 5,
        ColorToken::Hair => 6,
        ColorToken::Rule => 7,
        ColorToken::Control => 8,
        ColorToken::Accent => 9,
        ColorToken::OnAccent => 10,
        ColorToken::Wash => 11,
        ColorToken::WashStrong => 12,
        ColorToken::Danger => 13,
        ColorToken::DangerWash => 14,
        ColorToken::Ok => 15,
        ColorToken::Warn => 16,
        ColorToken::WarnWash => 17,
        ColorToken::Kind(kind) => FIRST_KIND + usize::from(wrap_kind(kind)) - 1,
        ColorToken::Epoch(epoch) => epoch_tint(epoch)
            .map_or(palette_index(ColorToken::Sunk), |tint| FIRST_EPOCH + usize::from(tint) - 1),
        ColorToken::EpochInk(epoch) => epoch_tint(epoch)
            .map_or(palette_index(ColorToken::Quiet), |tint| FIRST_EPOCH_INK + usize::from(tint) - 1),
        ColorToken::NodeDown => 42,
        ColorToken::Hatch => 43,
        ColorToken::Link => 44,
        ColorToken::Dot => 45,
        ColorToken::Key => 46,
        ColorToken::OnKey => 47,
        ColorToken::Owner(owner) => FIRST_OWNER + usize::from(wrap_kind(owner)) - 1,
        ColorToken::OwnerFill(owner) => FIRST_OWNER_FILL + usize::from(wrap_kind(owner)) - 1,
        ColorToken::OkFill => 64,
        ColorToken::WarnFill => 65,
        ColorToken::DangerFill => 66,
    }
}

/// The palette. Adjacent epochs also differ in lightness, and kinds of the same shape are distinguishable
/// with any colour vision deficiency.
static PALETTE: [PaletteEntry; 67] = [
    entry(ColorToken::Paper, "--paper", "#F7F5F0", "#15171B"),
    entry(ColorToken::Sheet, "--sheet", "#FFFEFB", "#0F1114"),
    entry(ColorToken::Sunk, "--sunk", "#EFECE4", "#1D2025"),
    entry(ColorToken::Ink, "--ink", "#1B1D20", "#ECE9E2"),
    entry(ColorToken::InkSoft, "--ink-2", "#494D52", "#BDBBB5"),
    entry(ColorToken::Quiet, "--quiet", "#63676C", "#95969A"),
    entry(ColorToken::Hair, "--hair", "#E0DCD3", "#282B30"),
    entry(ColorToken::Rule, "--rule", "#BDB8AC", "#42464C"),
    entry(ColorToken::Control, "--control", "#858176", "#6E7278"),
    entry(ColorToken::Accent, "--accent", "#0B6473", "#6CC7D3"),
    entry(ColorToken::OnAccent, "--on-accent", "#FFFEFB", "#0F1114"),
    entry(ColorToken::Wash, "--wash", "#0B647314", "#6CC7D318"),
    entry(ColorToken::WashStrong, "--wash-2", "#0B647326", "#6CC7D32B"),
    entry(ColorToken::Danger, "--danger", "#B80F2E", "#FF7580"),
    entry(ColorToken::DangerWash, "--danger-wash", "#B80F2E12", "#FF758018"),
    entry(ColorToken::Ok, "--ok", "#22693F", "#6CC08B"),
    entry(ColorToken::Warn, "--warn", "#8A5A00", "#E0B15A"),
    entry(ColorToken::WarnWash, "--warn-wash", "#8A5A001F", "#E0B15A1F"),
    entry(ColorToken::Kind(1), "--kind-1", "#1F5FB8", "#5E9BEF"),
    entry(ColorToken::Kind(2), "--kind-2", "#D4700A", "#F08F2E"),
    entry(ColorToken::Kind(3), "--kind-3", "#1E6A3C", "#3F9A62"),
    entry(ColorToken::Kind(4), "--kind-4", "#C2559B", "#F2B3DA"),
    entry(ColorToken::Kind(5), "--kind-5", "#8A6D00", "#E3CB55"),
    entry(ColorToken::Kind(6), "--kind-6", "#5B3FA0", "#9C7FE6"),
    entry(ColorToken::Kind(7), "--kind-7", "#5C6B7A", "#A9B5C2"),
    entry(ColorToken::Kind(8), "--kind-8", "#7A3E1D", "#B9764B"),
    entry(ColorToken::Epoch(1), "--epoch-1", "#DCEBFF", "#1A3453"),
    entry(ColorToken::Epoch(2), "--epoch-2", "#B6E8BF", "#255030"),
    entry(ColorToken::Epoch(3), "--epoch-3", "#FFDFF0", "#4A243A"),
    entry(ColorToken::Epoch(4), "--epoch-4", "#FBDC9E", "#57410E"),
    entry(ColorToken::Epoch(5), "--epoch-5", "#EBE6FE", "#352B50"),
    entry(ColorToken::Epoch(6), "--epoch-6", "#FFCEAD", "#623A1C"),
    entry(ColorToken::Epoch(7), "--epoch-7", "#C8F3F8", "#003B40"),
    entry(ColorToken::Epoch(8), "--epoch-8", "#D2E1A9", "#404A1A"),
    entry(ColorToken::EpochInk(1), "--epoch-1-ink", "#2B5C97", "#92C1FD"),
    entry(ColorToken::EpochInk(2), "--epoch-2-ink", "#206B38", "#8ED09C"),
    entry(ColorToken::EpochInk(3), "--epoch-3-ink", "#853E69", "#EDA4CC"),
    entry(ColorToken::EpochInk(4), "--epoch-4-ink", "#A34700", "#DBB970"),
    entry(ColorToken::EpochInk(5), "--epoch-5-ink", "#604C91", "#C2B1F8"),
    entry(ColorToken::EpochInk(6), "--epoch-6-ink", "#88470D", "#F0AD7F"),
    entry(ColorToken::EpochInk(7), "--epoch-7-ink", "#016770", "#65D0DC"),
    entry(ColorToken::EpochInk(8), "--epoch-8-ink", "#536304", "#B5C87D"),
    entry(ColorToken::NodeDown, "--node-down", "#EFECE4", "#1D2025"),
    entry(ColorToken::Hatch, "--hatch", "#8F8A7F", "#6E7278"),
    entry(ColorToken::Link, "--link", "#E4E0D7", "#2A2D33"),
    entry(ColorToken::Dot, "--dot", "#8F8B81", "#6B6F76"),
    entry(ColorToken::Key, "--key", "#1B1D20", "#ECE9E2"),
    entry(ColorToken::OnKey, "--on-key", "#FFFEFB", "#0F1114"),
    entry(ColorToken::Owner(1), "--owner-1", "#3D5F9F", "#4F83E7"),
    entry(ColorToken::Owner(2), "--owner-2", "#DD7907", "#E79F1A"),
    entry(ColorToken::Owner(3), "--owner-3", "#0B8C6F", "#54CD9F"),
    entry(ColorToken::Owner(4), "--owner-4", "#BA74AB", "#D25D97"),
    entry(ColorToken::Owner(5), "--owner-5", "#683D26", "#946B3A"),
    entry(ColorToken::Owner(6), "--owner-6", "#1698EC", "#A8E1FD"),
    entry(ColorToken::Owner(7), "--owner-7", "#786A01", "#EFE151"),
    entry(ColorToken::Owner(8), "--owner-8", "#493688", "#B4A5F2"),
    entry(ColorToken::OwnerFill(1), "--owner-1-fill", "#D8DEE9", "#21314F"),
    entry(ColorToken::OwnerFill(2), "--owner-2-fill", "#F8E3CA", "#4B3916"),
    entry(ColorToken::OwnerFill(3), "--owner-3-fill", "#CEE7DF", "#22463B"),
    entry(ColorToken::OwnerFill(4), "--owner-4-fill", "#F1E2EB", "#462639"),
    entry(ColorToken::OwnerFill(5), "--owner-5-fill", "#E1D7D0", "#342A1F"),
    entry(ColorToken::OwnerFill(6), "--owner-6-fill", "#D0EAF8", "#3A4B55"),
    entry(ColorToken::OwnerFill(7), "--owner-7-fill", "#E4E0C9", "#4E4B25"),
    entry(ColorToken::OwnerFill(8), "--owner-8-fill", "#DBD6E4", "#3D3A52"),
    entry(ColorToken::OkFill, "--ok-fill", "#E4ECE4", "#1E2D27"),
    entry(ColorToken::WarnFill, "--warn-fill", "#F1EADD", "#302B1F"),
    entry(ColorToken::DangerFill, "--danger-fill", "#F6E1E2", "#352125"),
];

#[cfg(test)]
mod tests {
    use super::*;

    const THEMES: [Theme; 2] = [Theme::Light, Theme::Dark];
    const BACKGROUNDS: [ColorToken; 3] = [ColorToken::Paper, ColorToken::Sheet, ColorToken::Sunk];

    /// Composites `over` onto an opaque background.
    fn blend(over: Color, background: Color) -> Color {
        let mix = |top: u8, below: u8| {
            let alpha = u32::from(over.alpha);
            ((u32::from(top) * alpha + u32::from(below) * (255 - alpha) + 127) / 255) as u8
        };
        Color {
            red: mix(over.red, background.red),
            green: mix(over.green, background.green),
            blue: mix(over.blue, background.blue),
            alpha: 255,
        }
    }

    fn check_contrast(foreground: ColorToken, background: ColorToken, min_ratio: f64) {
        for theme in THEMES {
            let ratio = contrast(color(foreground, theme), color(background, theme));
            assert!(
                ratio >= min_ratio,
                "{foreground:?} on {background:?} in {theme:?}: {ratio:.2} < {min_ratio}"
            );
        }
    }

    #[test]
    fn palette_index_matches_palette_order() {
        for (index, row) in PALETTE.iter().enumerate() {
            assert_eq!(palette_index(row.color_token), index, "{:?}", row.color_token);
        }
        assert_eq!(color(ColorToken::Epoch(0), Theme::Dark), color(ColorToken::Sunk, Theme::Dark));
        assert_eq!(color(ColorToken::Epoch(9), Theme::Light), color(ColorToken::Epoch(1), Theme::Light));
        assert_eq!(css_variable(ColorToken::Kind(0)), "--kind-8");
    }

    #[test]
    fn every_value_is_six_or_eight_upper_case_digits() {
        for value in PALETTE.iter().flat_map(|row| [row.light, row.dark]) {
            let digits = value.strip_prefix('#').unwrap_or_default();
            assert!(matches!(digits.len(), 6 | 8), "{value}");
            assert!(
                digits.bytes().all(|digit| digit.is_ascii_digit() || (b'A'..=b'F').contains(&digit)),
                "{value}"
            );
        }
        let wash = Color { red: 0x0B, green: 0x64, blue: 0x73, alpha: 0x14 };
        assert_eq!(color(ColorToken::Wash, Theme::Light), wash);
    }

    #[test]
    fn contrast_matches_wcag() {
        let gray = |level| Color { red: level, green: level, blue: level, alpha: 255 };
        assert!((contrast(gray(0), gray(255)) - 21.0).abs() < 1e-9);
        assert!(
            (contrast(gray(0x77), gray(255)) - 4.48).abs() < 0.005,
            "the guidelines' well-known near miss"
        );
        assert_eq!(blend(Color { alpha: 128, ..gray(0) }, gray(255)), gray(127));
    }

    #[test]
    fn text_has_contrast_on_every_background() {
        let tokens = [
            ColorToken::Ink,
            ColorToken::InkSoft,
            ColorToken::Quiet,
            ColorToken::Accent,
            ColorToken::Danger,
            ColorToken::Ok,
            ColorToken::Warn,
        ];
        for background in BACKGROUNDS {
            for color_token in tokens.into_iter().chain((0..=8).map(ColorToken::EpochInk)) {
                check_contrast(color_token, background, 4.5);
            }
        }
        for owner in 1..=8 {
            check_contrast(ColorToken::Owner(owner), ColorToken::Sheet, 3.0);
            check_contrast(ColorToken::Ink, ColorToken::OwnerFill(owner), 7.0);
        }
        check_contrast(ColorToken::Ok, ColorToken::OkFill, 4.5);
        check_contrast(ColorToken::Warn, ColorToken::WarnFill, 4.5);
        check_contrast(ColorToken::Danger, ColorToken::DangerFill, 4.5);
        check_contrast(ColorToken::OnAccent, ColorToken::Accent, 4.5);
        check_contrast(ColorToken::OnKey, ColorToken::Key, 4.5);
        for epoch in 0..=8 {
            check_contrast(ColorToken::EpochInk(epoch), ColorToken::Epoch(epoch), 4.5);
            check_contrast(ColorToken::Ink, ColorToken::Epoch(epoch), 4.5);
        }
    }

    #[test]
    fn text_has_contrast_on_tints() {
        let pairs = [
            (ColorToken::Ink, ColorToken::WashStrong),
            (ColorToken::Danger, ColorToken::DangerWash),
            (ColorToken::Warn, ColorToken::WarnWash),
        ];
        for theme in THEMES {
            for (color_token, wash) in pairs {
                let background = blend(color(wash, theme), color(ColorToken::Sheet, theme));
                let ratio = contrast(color(color_token, theme), background);
                assert!(ratio >= 4.5, "{color_token:?} on {wash:?} in {theme:?}: {ratio:.2}");
            }
        }
    }

    #[test]
    fn marks_have_contrast_on_every_background() {
        for background in BACKGROUNDS {
            for color_token in [
                ColorToken::Control,
                ColorToken::Accent,
                ColorToken::Danger,
                ColorToken::Ok,
                ColorToken::Warn,
            ] {
                check_contrast(color_token, background, 3.0);
            }
        }
        // Kind colours appear on the diagram and in legends on the page, never on inset backgrounds.
        for kind in 1..=8 {
            check_contrast(ColorToken::Kind(kind), ColorToken::Sheet, 3.0);
            check_contrast(ColorToken::Kind(kind), ColorToken::Paper, 3.0);
        }
        check_contrast(ColorToken::Dot, ColorToken::Sheet, 3.0);
        check_contrast(ColorToken::Hatch, ColorToken::Sheet, 3.0);
    }
}
