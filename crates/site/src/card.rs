//! Renders the social cards, the pictures in the previews of shared links, for each lab and language.
//!
//! A missing font must not fail the site's build. The Chinese card is then replaced by the English one, and the English
//! one by a card without text. Each replacement is reported as a warning.

use std::collections::BTreeSet;
use std::fmt::Write;
use std::path::Path;
use std::sync::LazyLock;

use anyhow::{Context, Result};
use faultscope_framework::render::diagram;
use faultscope_framework::run::session::Session;
use faultscope_framework::run::{comparison, end_time};
use faultscope_lab::Lab;
use faultscope_lab::i18n::{Lang, LocalizedText};
use faultscope_raster::{RasterError, Rasterizer};
use faultscope_scene::{
    ColorToken, HitTarget, Layer, Pen, Point, Rect, Scene, Shape, Style, SvgOptions, TextStyle, Theme, svg,
};
use faultscope_sim::Action;
use fs_err as fs;
use rayon::prelude::*;

use crate::cache::Cache;
use crate::labs::{self, SiteLab};
use crate::metadata::{CARD, card_path};
use crate::pictures::paused_options;
use crate::strings;

/// The width of the panel with the title, to the left of the diagram.
const PANEL_WIDTH_PX: f64 = 400.0;
const MARGIN_PX: f64 = 32.0;
/// The size for which the diagram is laid out. It is then enlarged, since cards are shown at half their size or less.
const DIAGRAM_SIZE: (f64, f64) = (640.0, 490.0);
const DIAGRAM_SCALE: f64 = 1.2;
const TITLE_SIZE_PX: f32 = 48.0;
const TITLE_LINE_HEIGHT_PX: f64 = 62.0;

/// The lab whose diagram the site's own card shows: two leaders, on either side of a partition.
const SITE_CARD_LAB: &str = "election";

/// Returns each card's path in the site and its PNG file, and prints a warning for each font that is missing.
pub(crate) fn render_all(labs: &[&SiteLab], cache: &Cache) -> Result<Vec<(String, Vec<u8>)>> {
    let site_lab = labs::find(labs, SITE_CARD_LAB).context("the lab on the site's card does not exist")?;
    let mut subjects: Vec<_> = labs.iter().map(|&lab| (Some(lab.id), lab, lab.title)).collect();
    subjects.push((None, site_lab, strings::SITE_CARD_TITLE));
    let name_of = |id: Option<&'static str>| id.unwrap_or("site");
    let notices = subjects.par_iter().map(|&(id, lab, title)| {
        let (entry, folder) = (format!("{}/stamp", name_of(id)), cache.path("cards", name_of(id)));
        let notices = cache.get("cards", &entry, lab.id, || write_files(lab.definition, title, &folder))?;
        if !notices.is_empty() {
            // The font may be installed by the next build.
            cache.remove("cards", &entry)?;
        }
        Ok(notices)
    });
    // Notices that differ only in their example of a missing character ask for the same font.
    let (notices, mut fonts) = (notices.collect::<Result<String>>()?, BTreeSet::new());
    for notice in notices.lines() {
        if fonts.insert((notice.split(',').next(), notice.rsplit(';').next())) {
            eprintln!("warning: social cards: {notice}");
        }
    }
    let mut cards = Vec::new();
    for (id, ..) in subjects {
        for lang in Lang::ALL {
            cards.push((
                card_path(id, lang),
                fs::read(cache.path("cards", name_of(id)).join(file_name(lang)))?,
            ));
        }
    }
    Ok(cards)
}

fn file_name(lang: Lang) -> String {
    format!("{}.png", lang.code())
}

/// Writes `en.png` and `zh.png` into `folder`, and returns a line for each card that was replaced.
fn write_files(lab: &Lab, title: LocalizedText, folder: &Path) -> Result<String> {
    static RASTERIZER: LazyLock<Rasterizer> = LazyLock::new(Rasterizer::with_installed_fonts);
    let (session, mut notices) = (open_moment(lab)?, String::new());
    let cards = Lang::ALL.map(|lang| compose(&session, title.get(lang), lang));
    let files = rasterize(cards, &|svg| RASTERIZER.png(svg), &mut notices)?;
    fs::create_dir_all(folder)?;
    for (lang, png) in Lang::ALL.into_iter().zip(files) {
        fs::write(folder.join(file_name(lang)), png)?;
    }
    Ok(notices)
}

/// Opens the lab's preview at its cursor. Without one, it opens at the last moment before a fault is repaired, which
/// shows the fault's full effect, or else at the end.
fn open_moment(lab: &Lab) -> Result<Session> {
    let (spec, _) = comparison::parse_link(lab.preview_spec)?;
    let mut session = faultscope_catalogue::open_spec(&spec)?;
    if spec.cursor.is_none() {
        let mut actions = spec.actions.iter();
        let repair =
            actions.find(|it| matches!(it.action, Action::Restart(_) | Action::Resume(_) | Action::Heal));
        let end_us = end_time::default_us(&session, &spec);
        session.advance(repair.map_or(end_us, |repair| repair.time.at_us.saturating_sub(1)), u64::MAX);
    }
    Ok(session)
}

fn compose(session: &Session, title: &str, lang: Lang) -> Scene {
    let mut card = diagram::render(session, &paused_options(session, DIAGRAM_SIZE, lang));
    let center = Point::new(f64::midpoint(PANEL_WIDTH_PX, CARD.width), CARD.center().y);
    let offset = center - card.viewport().center() * DIAGRAM_SCALE;
    card.marks_mut().for_each(|mark| mark.transform(DIAGRAM_SCALE, offset));
    card.width = CARD.width;
    card.height = CARD.height;
    let mut pen = card.pen(Layer::Selection, HitTarget::None);
    pen.rect(Rect { width: PANEL_WIDTH_PX, ..CARD }, 0.0, Style::fill(ColorToken::Ink));
    draw_brand(&mut pen, Point::new(MARGIN_PX, 2.0 * MARGIN_PX));
    let style =
        if lang == Lang::En { TextStyle::serif(TITLE_SIZE_PX) } else { TextStyle::sans(TITLE_SIZE_PX) };
    let lines = title_lines(title, style);
    let mut y = CARD.center().y - TITLE_LINE_HEIGHT_PX * (lines.len() as f64 / 2.0 - 0.75);
    for line in lines {
        pen.text(Point::new(MARGIN_PX, y), line, style, Style::fill(ColorToken::Paper));
        y += TITLE_LINE_HEIGHT_PX;
    }
    card
}

/// Draws the logo of `static/icons/icon.svg` and the site's name. `left` is the middle of their left edge.
fn draw_brand(pen: &mut Pen<'_>, left: Point) {
    let crack = [(20.0, -20.0), (20.0, -5.0), (14.0, 1.0), (24.0, 6.0), (20.0, 11.0), (20.0, 20.0)];
    let (paper, danger) = (Style::fill(ColorToken::Paper), Style::stroke(ColorToken::Danger, 4.5));
    pen.circle(left + Point::new(20.0, 0.0), 20.0, paper)
        .polyline(&crack.map(|(x, y)| left + Point::new(x, y)), false, danger)
        .text(left + Point::new(54.0, 11.0), "Faultscope", TextStyle::serif(34.0), paper);
}

/// Breaks a title into lines. One always ends after a dash, since a compound would not fit in a wide fallback font.
fn title_lines(title: &str, style: TextStyle) -> Vec<String> {
    title.split_inclusive('–').flat_map(|part| wrap_evenly(part, style)).collect()
}

/// Breaks a text into the fewest lines that fit the panel, and then into the narrowest ones.
fn wrap_evenly(text: &str, style: TextStyle) -> Vec<String> {
    let widths = (4_u8..).map(|ems| f64::from(ems) * f64::from(style.size));
    let widths = widths.take_while(|width| *width <= PANEL_WIDTH_PX - 2.0 * MARGIN_PX);
    widths.map(|width| style.wrap(text, width)).min_by_key(Vec::len).unwrap_or_default()
}

/// Converts the English and the Chinese card with `to_png`, which takes SVG, and replaces any that lacks a font.
/// Each replacement adds a line to `notices`.
fn rasterize(
    [mut english, chinese]: [Scene; 2],
    to_png: &dyn Fn(&str) -> Result<Vec<u8>, RasterError>,
    notices: &mut String,
) -> Result<[Vec<u8>; 2]> {
    let draw = |card: &Scene, lang: Lang| {
        to_png(&svg(card, Theme::Light, &SvgOptions { language: lang.tag(), ..SvgOptions::default() }))
    };
    let english = match draw(&english, Lang::En) {
        Err(error @ RasterError::MissingFont(_)) => {
            writeln!(notices, "an English card has no text, because {error}")?;
            english.retain(&|mark| !matches!(mark.shape, Shape::Text(_)));
            draw(&english, Lang::En)?
        }
        result => result?,
    };
    let chinese = match draw(&chinese, Lang::Zh) {
        Err(error @ RasterError::MissingFont(_)) => {
            writeln!(notices, "a Chinese card is a copy of the English one, because {error}")?;
            english.clone()
        }
        result => result?,
    };
    Ok([english, chinese])
}

#[cfg(test)]
mod tests {
    use faultscope_catalogue::LABS;

    use super::*;

    #[test]
    fn every_title_fits_the_panel() {
        for (lab, lang) in LABS.iter().flat_map(|lab| Lang::ALL.map(|lang| (lab, lang))) {
            let style = TextStyle::serif(TITLE_SIZE_PX);
            for line in title_lines(lab.title.get(lang), style) {
                assert!(MARGIN_PX + style.width_of(line.trim_end()) < PANEL_WIDTH_PX, "{line}");
            }
        }
    }

    #[test]
    fn cards_have_the_size_that_pages_declare() {
        let (folder, lab) = (tempfile::tempdir().unwrap(), faultscope_catalogue::lab("raft").unwrap());
        // There are notices if this computer lacks a font.
        write_files(lab, lab.title, folder.path()).unwrap();
        for name in ["en.png", "zh.png"] {
            let png = fs::read(folder.path().join(name)).unwrap();
            assert_eq!(png[12..24], [*b"IHDR", 1200_u32.to_be_bytes(), 630_u32.to_be_bytes()].concat());
        }
    }

    #[test]
    fn missing_font_replaces_a_card_and_is_reported() {
        let session = open_moment(faultscope_catalogue::lab("raft").unwrap()).unwrap();
        let cards = [compose(&session, "Title", Lang::En), compose(&session, "题", Lang::Zh)];
        // The stand-in for the rasteriser lacks a font for any SVG that contains `lacking`, and returns the others.
        let render = |lacking: &str| {
            let to_png = |svg: &str| {
                if svg.contains(lacking) { Err(RasterError::MissingFont('题')) } else { Ok(svg.into()) }
            };
            let mut notices = String::new();
            let files = rasterize(cards.clone(), &to_png, &mut notices).unwrap();
            (files.map(|file| String::from_utf8(file).unwrap()), notices)
        };
        let ([english, chinese], notices) = render("\0");
        assert!(english.contains(">Title<") && chinese.contains(">题<") && notices.is_empty());
        let (files, notices) = render("题");
        assert!(files.iter().all(|file| *file == english) && notices.contains("Noto Sans CJK"), "{notices}");
        let ([english, chinese], notices) = render("<text");
        assert!(
            english == chinese && english.contains("<circle") && notices.lines().count() == 2,
            "{notices}"
        );
    }
}
