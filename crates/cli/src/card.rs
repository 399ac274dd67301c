//! `faultscope card`: renders a lab's social card, the picture in the preview of a shared link, in each language.
//!
//! A missing font must not fail the site's build. The Chinese card is then replaced by the English one, and the English
//! one by a card without text. Each replacement is reported in a line of the output.

use faultscope_framework::render::diagram;
use faultscope_framework::run::comparison;
use faultscope_lab::appearance::RenderOptions;
use faultscope_scene::{
    ColorToken, HitTarget, Layer, Pen, Point, Rect, Scene, Shape, Style, SvgOptions, TextStyle, Theme, svg,
};
use faultscope_sim::Action;

use crate::prelude::*;
use crate::raster::{RasterError, Rasterizer};
use crate::run::{end_time_us, render_options};
use crate::strings;

/// The card in pixels, at the size that Open Graph's consumers recommend.
const CARD: Rect = Rect::new(0.0, 0.0, 1200.0, 630.0);
/// The width of the panel with the title, to the left of the diagram.
const PANEL_WIDTH_PX: f64 = 400.0;
const MARGIN_PX: f64 = 32.0;
/// The size for which the diagram is laid out. It is then enlarged, since cards are shown at half their size or less.
const DIAGRAM_SIZE: (u32, u32) = (640, 490);
const DIAGRAM_SCALE: f64 = 1.2;
const TITLE_SIZE_PX: f32 = 48.0;
const TITLE_LINE_HEIGHT_PX: f64 = 62.0;

/// Writes `en.png` and `zh.png` into `folder`. The site's card has a title of its own.
pub(crate) fn execute(
    id: &str,
    folder: &Path,
    is_for_site: bool,
    out: &mut dyn Write,
) -> Result<CliOutcome, CliError> {
    let lab = faultscope_catalogue::lab(id).ok_or_else(|| faultscope_catalogue::unknown_lab_error(id))?;
    let session = open_moment(lab)?;
    let title = |lang| if is_for_site { strings::SITE_CARD_TITLE.get(lang) } else { lab.title.get(lang) };
    let cards = [Lang::En, Lang::Zh].map(|lang| compose(&session, title(lang), lang));
    let rasterizer = Rasterizer::with_installed_fonts();
    let [english, chinese] = rasterize(cards, &|svg| rasterizer.png(svg), out)?;
    std::fs::write(folder.join("en.png"), english)?;
    std::fs::write(folder.join("zh.png"), chinese)?;
    Ok(CliOutcome::Passed)
}

/// Opens the lab's preview at its cursor. Without one, it opens at the last moment before a fault is repaired, which
/// shows the fault's full effect, or else at the end.
fn open_moment(lab: &Lab) -> Result<Session, CliError> {
    let (spec, _) = comparison::parse_link(lab.preview_spec)?;
    let mut session = faultscope_catalogue::open_spec(&spec)?;
    if spec.cursor.is_none() {
        let mut actions = spec.actions.iter();
        let repair =
            actions.find(|it| matches!(it.action, Action::Restart(_) | Action::Resume(_) | Action::Heal));
        let end_us = end_time_us(&spec, None)?;
        session.advance(repair.map_or(end_us, |repair| repair.time.at_us.saturating_sub(1)), u64::MAX);
    }
    Ok(session)
}

fn compose(session: &Session, title: &str, lang: Lang) -> Scene {
    let options = RenderOptions {
        now_us: session.now_us(),
        is_paused: true,
        ..render_options(Some(DIAGRAM_SIZE), lang)
    };
    let mut card = diagram::render(session, &options);
    let center = Point::new(f64::midpoint(PANEL_WIDTH_PX, CARD.width), CARD.center().y);
    let offset = center - card.viewport().center() * DIAGRAM_SCALE;
    card.marks_mut().for_each(|mark| mark.transform(DIAGRAM_SCALE, offset));
    (card.width, card.height) = (CARD.width, CARD.height);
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
fn rasterize(
    [mut english, chinese]: [Scene; 2],
    to_png: &dyn Fn(&str) -> Result<Vec<u8>, RasterError>,
    out: &mut dyn Write,
) -> Result<[Vec<u8>; 2], CliError> {
    let draw = |card: &Scene, lang: Lang| {
        to_png(&svg(card, Theme::Light, &SvgOptions { language: lang.tag(), ..SvgOptions::default() }))
    };
    let english = match draw(&english, Lang::En) {
        Err(error @ RasterError::MissingFont(_)) => {
            writeln!(out, "an English card has no text, because {error}")?;
            english.retain(&|mark| !matches!(mark.shape, Shape::Text(_)));
            draw(&english, Lang::En)?
        }
        result => result?,
    };
    let chinese = match draw(&chinese, Lang::Zh) {
        Err(error @ RasterError::MissingFont(_)) => {
            writeln!(out, "a Chinese card is a copy of the English one, because {error}")?;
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
    fn missing_font_replaces_a_card_and_is_reported() {
        let session = open_moment(LABS[0]).unwrap();
        let cards = [compose(&session, "Title", Lang::En), compose(&session, "题", Lang::Zh)];
        // The stand-in for the rasteriser lacks a font for any SVG that contains `lacking`, and returns the others.
        let render = |lacking: &str| {
            let to_png = |svg: &str| {
                if svg.contains(lacking) { Err(RasterError::MissingFont('题')) } else { Ok(svg.into()) }
            };
            let mut out = Vec::new();
            let files = rasterize(cards.clone(), &to_png, &mut out).unwrap();
            (files.map(|file| String::from_utf8(file).unwrap()), String::from_utf8(out).unwrap())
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
