//! Turns SVG into pixels, with the fonts installed on this computer.
//!
//! Text is never left out or drawn as boxes: a character that no font has is an error.

use std::sync::OnceLock;

use resvg::tiny_skia::{Pixmap, Transform};
use resvg::usvg::fontdb::{Database, FaceInfo, Family, ID, Query, Weight};
use resvg::usvg::{Font, FontData, FontFamily, FontKey, FontResolver, Options, Resolvers, Tree};
use skrifa::FontRef;
use skrifa::charmap::Charmap;

/// Free fonts with the character widths of Arial, for which diagrams are laid out.
const ARIAL_SUBSTITUTES: [&str; 3] = ["Liberation Sans", "Arimo", "Nimbus Sans"];
/// Common fonts to try after those that the SVG names, and before all others.
const LAST_RESORTS: [&str; 4] = ["Arial", "DejaVu Sans", "Noto Sans CJK SC", "Microsoft YaHei"];

/// The reason why an SVG cannot be rasterised.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum RasterError {
    /// No installed font has this character.
    #[error("no installed font has the character “{0}”; install {font}", font = font_to_install(*.0))]
    MissingFont(char),
    /// The SVG is malformed, or has no area.
    #[error("cannot draw the picture: {0}")]
    Invalid(String),
}

/// Names a free font that has a character.
const fn font_to_install(character: char) -> &'static str {
    match character {
        '\u{2E80}'..='\u{9FFF}' | '\u{FF00}'..='\u{FFEF}' => {
            "Noto Sans CJK SC (on Debian and Ubuntu, the package fonts-noto-cjk)"
        }
        '\0'..='\u{FF}' => "Liberation Sans (on Debian and Ubuntu, the package fonts-liberation)",
        '\u{100}'..='\u{2BFF}' => "DejaVu Sans (on Debian and Ubuntu, the package fonts-dejavu-core)",
        _ => "the Noto fonts (on Debian and Ubuntu, the package fonts-noto)",
    }
}

/// Draws SVG with a set of fonts. Finding the fonts is slow, so use one rasteriser for all pictures.
pub struct Rasterizer {
    database: Database,
    /// Each face, with its file once that is needed. A [`FontKey`] is an index into this list.
    faces: Vec<(ID, OnceLock<Option<FontData>>)>,
}

impl Rasterizer {
    /// Finds the installed fonts.
    pub fn with_installed_fonts() -> Self {
        let mut database = Database::new();
        database.load_system_fonts();
        Self::new(database)
    }

    fn new(database: Database) -> Self {
        let faces = database.faces().map(|face| (face.id, OnceLock::new())).collect();
        Self { database, faces }
    }

    /// Draws `svg` at its own size, rounded up to whole pixels.
    ///
    /// # Errors
    /// Returns [`RasterError`] if the SVG is invalid or needs a font that is not installed.
    pub fn draw(&self, svg: &str) -> Result<Pixmap, RasterError> {
        let fonts = FontSelection { rasterizer: self, missing: OnceLock::new() };
        let tree =
            Tree::from_str(svg, &Options::default(), &Resolvers { font: &fonts, ..Resolvers::default() })
                .map_err(|error| RasterError::Invalid(error.to_string()))?;
        if let Some(&character) = fonts.missing.get() {
            return Err(RasterError::MissingFont(character));
        }
        let (width, height) = (tree.size().width().ceil() as u32, tree.size().height().ceil() as u32);
        let mut pixels = Pixmap::new(width, height)
            .ok_or_else(|| RasterError::Invalid(format!("its size is {width}x{height}")))?;
        resvg::render(&tree, Transform::identity(), &mut pixels.as_mut());
        Ok(pixels)
    }

    /// Draws `svg` as a PNG file.
    ///
    /// # Errors
    /// Fails like [`Rasterizer::draw`].
    pub fn png(&self, svg: &str) -> Result<Vec<u8>, RasterError> {
        self.draw(svg)?.encode_png().map_err(|error| RasterError::Invalid(error.to_string()))
    }

    /// Returns the first face that has `character`, from the families of `font` if possible.
    fn find(&self, font: &Font, character: char, excluded: &[FontKey]) -> Option<FontKey> {
        let mut families = Vec::new();
        for family in font.families() {
            families.push(match family {
                FontFamily::Named(name) => Family::Name(name),
                FontFamily::Serif => Family::Serif,
                FontFamily::Monospace => Family::Monospace,
                FontFamily::SansSerif | FontFamily::Cursive | FontFamily::Fantasy => Family::SansSerif,
            });
            if families.last() == Some(&Family::Name("Arial")) {
                families.extend(ARIAL_SUBSTITUTES.map(Family::Name));
            }
        }
        families.extend(LAST_RESORTS.map(Family::Name));
        let others = self.database.faces().filter_map(family_of);
        families.into_iter().chain(others).find_map(|family| {
            let (weight, stretch, style) =
                (Weight(font.weight()), font.stretch().into(), font.style().into());
            let id = self.database.query(&Query { families: &[family], weight, stretch, style })?;
            let key = FontKey(self.faces.iter().position(|face| face.0 == id)? as u64);
            (!excluded.contains(&key) && self.has_character(id, character)).then_some(key)
        })
    }

    fn has_character(&self, id: ID, character: char) -> bool {
        let glyph = |data: &[u8], index| Charmap::new(&FontRef::from_index(data, index).ok()?).map(character);
        self.database.with_face_data(id, glyph).flatten().is_some()
    }
}

fn family_of(face: &FaceInfo) -> Option<Family<'_>> {
    face.families.first().map(|(name, _)| Family::Name(name))
}

/// Selects the fonts of one picture, and records the first character for which there is none.
struct FontSelection<'a> {
    rasterizer: &'a Rasterizer,
    missing: OnceLock<char>,
}

impl FontResolver for FontSelection<'_> {
    fn select_font(&self, font: &Font) -> Option<FontKey> {
        self.select_fallback('a', font, &[])
    }

    fn select_fallback(&self, character: char, font: &Font, used: &[FontKey]) -> Option<FontKey> {
        let key = self.rasterizer.find(font, character, used);
        if key.is_none() {
            self.missing.get_or_init(|| character);
        }
        key
    }

    fn load(&self, key: FontKey) -> Option<FontData> {
        let (id, file) = self.rasterizer.faces.get(key.0 as usize)?;
        let copy = |data: &[u8], index| FontData::new(data.to_vec(), index);
        file.get_or_init(|| self.rasterizer.database.with_face_data(*id, copy)).clone()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn draw_without_fonts(content: &str) -> Result<Pixmap, RasterError> {
        let svg = format!(r#"<svg xmlns="http://www.w3.org/2000/svg" width="3" height="2">{content}</svg>"#);
        Rasterizer::new(Database::new()).draw(&svg)
    }

    #[test]
    fn shapes_need_no_fonts() {
        let pixels = draw_without_fonts(r##"<rect width="3" height="2" fill="#102030"/>"##).unwrap();
        assert_eq!(pixels.data(), [0x10, 0x20, 0x30, 0xFF].repeat(6));
    }

    #[test]
    fn text_without_a_font_is_an_error_that_names_one() {
        let error = draw_without_fonts("<text>Leader</text>").unwrap_err().to_string();
        assert!(error.contains("install Liberation Sans"), "{error}");
        for character in ['领', '。', '，'] {
            assert!(RasterError::MissingFont(character).to_string().contains("install Noto Sans CJK SC"));
        }
    }
}
