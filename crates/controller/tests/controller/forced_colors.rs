//! Checks the contrast of each text in every lab's diagrams against what lies under it, in the colours that a reader may force.

use std::collections::BTreeSet;

use faultscope_controller::view::theme::system_color;
use faultscope_lab::control::ControlKind;
use faultscope_scene::theme::{self, Color};
use faultscope_scene::{ColorToken, HitTarget, Mark, Point, Scene, Shape, Style, Theme};

use crate::prelude::*;
use crate::screen::{DESKTOP, PHONE};

/// The contrast that WCAG 2.2 AA requires of text, and of text from [`LARGE_TEXT_SIZE`].
const MIN_CONTRAST: (f64, f64) = (4.5, 3.0);
const LARGE_TEXT_SIZE: f32 = 24.0;
/// The difference below which two computed contrasts are equal.
const ROUNDING_ERROR: f64 = 1e-9;
/// The number of pictures that are checked after a move, and the frames between them.
const PICTURES: (u32, u32) = (6, 40);

/// A reader's colours.
struct Palette {
    name: &'static str,
    theme: Theme,
    /// The RGBA values of [`SYSTEM_COLORS`].
    colors: [u32; 5],
}

const SYSTEM_COLORS: [&str; 5] = ["Canvas", "CanvasText", "GrayText", "Highlight", "HighlightText"];

/// The palettes that Chromium emulates, and two whose backgrounds are not pure and whose text is not black.
const PALETTES: [Palette; 4] = [
    Palette {
        name: "white",
        theme: Theme::Light,
        colors: [0xFFFF_FFFF, 0x0000_00FF, 0x6000_00FF, 0x0500_49CC, 0xFFFF_FFFF],
    },
    Palette {
        name: "black",
        theme: Theme::Dark,
        colors: [0x0000_00FF, 0xFFFF_FFFF, 0x3FF2_3FFF, 0x00E6_FFCC, 0x0000_00FF],
    },
    Palette {
        name: "cream",
        theme: Theme::Light,
        colors: [0xFFFA_EFFF, 0x3D3D_3DFF, 0x6767_67FF, 0x9039_09FF, 0xFFF5_E3FF],
    },
    Palette {
        name: "charcoal",
        theme: Theme::Dark,
        colors: [0x2020_20FF, 0xFFFF_FFFF, 0xA6A6_A6FF, 0x8EE3_F0FF, 0x263B_50FF],
    },
];

impl Palette {
    fn color(&self, token: ColorToken) -> Color {
        let Some(name) = system_color(token) else { return theme::color(token, self.theme) };
        let index = SYSTEM_COLORS.iter().position(|it| *it == name).unwrap();
        let [red, green, blue, alpha] = self.colors[index].to_be_bytes();
        Color { red, green, blue, alpha }
    }

    /// Returns the factor by which a background that is nearer to grey than the theme's lowers the contrast of every hue.
    fn background_loss(&self) -> f64 {
        let [ink, sheet] = [ColorToken::Ink, ColorToken::Sheet].map(|token| theme::color(token, self.theme));
        (theme::contrast(ink, sheet) / theme::contrast(ink, self.color(ColorToken::Sheet))).max(1.0)
    }
}

/// One colour that is painted at a point.
#[derive(Clone, Copy)]
struct Coat {
    token: ColorToken,
    opacity: f32,
}

/// Returns the colour that results from painting coats on the diagram's background.
fn blend(coats: &[Coat], color: &dyn Fn(ColorToken) -> Color) -> Color {
    coats.iter().fold(color(ColorToken::Sheet), |below, coat| {
        let above = color(coat.token);
        let share = coat.opacity * f32::from(above.alpha) / 255.0;
        let mix = |above, below| (f32::from(above) * share + f32::from(below) * (1.0 - share)).round() as u8;
        Color {
            red: mix(above.red, below.red),
            green: mix(above.green, below.green),
            blue: mix(above.blue, below.blue),
            alpha: u8::MAX,
        }
    })
}

/// Returns the contrast of the last coat with those under it.
fn contrast(coats: &[Coat], color: &dyn Fn(ColorToken) -> Color) -> f64 {
    theme::contrast(blend(coats, color), blend(&coats[..coats.len() - 1], color))
}

fn is_filled_at(mark: &Mark, point: Point) -> bool {
    let Some(fill) = mark.style.fill else { return false };
    if matches!(mark.shape, Shape::Text(_) | Shape::Glyph { .. }) || !mark.bounds().contains(point) {
        return false;
    }
    let mut alone = Scene::default();
    alone.pen(mark.layer, HitTarget::Key(0)).shape(mark.shape.clone(), Style::fill(fill));
    alone.hit_test(point, 0.0).is_some()
}

/// Describes each text whose contrast a palette lowers to less than the minimum.
fn illegible_texts(scene: &Scene) -> Vec<String> {
    let mut problems = Vec::new();
    for (index, mark) in scene.marks().enumerate() {
        let (Shape::Text(text), Some(ink)) = (&mark.shape, mark.style.fill) else { continue };
        let under = scene.marks().take(index).filter(|it| is_filled_at(it, mark.bounds().center()));
        let mut coats: Vec<Coat> = under
            .flat_map(|it| it.style.passes())
            .map(|style| Coat { token: style.fill.unwrap(), opacity: style.opacity })
            .collect();
        let opacity = mark.style.opacity;
        coats.extend(mark.style.halo.map(|token| Coat { token, opacity }));
        let fill = coats.last().map_or(ColorToken::Sheet, |coat| coat.token);
        coats.push(Coat { token: ink, opacity });
        let required = if text.text_style.size >= LARGE_TEXT_SIZE { MIN_CONTRAST.1 } else { MIN_CONTRAST.0 };
        for palette in &PALETTES {
            let usual = contrast(&coats, &|token| theme::color(token, palette.theme));
            let forced = contrast(&coats, &|token| palette.color(token));
            if forced < required.min(usual) / palette.background_loss() - ROUNDING_ERROR {
                problems
                    .push(format!("{ink:?} on {fill:?} in {}: {forced:.1}, not {usual:.1}", palette.name));
            }
        }
    }
    problems
}

/// Returns the illegible texts of a variant in *Play*, at its start and after each of its buttons and a crash.
fn problems_in_play(link: &str, size: (f64, f64)) -> Vec<String> {
    let start = Screen::open(link, size, Lang::En);
    let session = start.page.session();
    let controls = session.variant().controls(session.world(), session.settings());
    let buttons = (0..controls.len()).filter(|&index| matches!(controls[index].kind, ControlKind::Button(_)));
    let crash = session.world().nodes().next().map(|node| Intent::Act(Action::crash(node.id)));
    let mut problems = illegible_texts(&start.surface.scene);
    for intent in buttons.map(Intent::Press).chain(crash) {
        let mut screen = Screen::open(link, size, Lang::En);
        screen.page.send(intent);
        for _ in 0..PICTURES.0 {
            for _ in 0..PICTURES.1 {
                screen.page.frame();
            }
            screen.paint();
            problems.extend(illegible_texts(&screen.surface.scene));
        }
    }
    problems
}

/// Returns the illegible texts at the end of each step of a lab's lessons, which dim parts of the picture, and at the start of its puzzles.
fn problems_in_lessons(lab: &Lab) -> Vec<String> {
    let mut problems = Vec::new();
    for lesson in lessons_of(lab) {
        for step in 0..lesson.steps.len() {
            let page = Page::open_in(&lesson_link(&lesson, step), None, reduced_motion());
            problems.extend(illegible_texts(&Screen::new(page, DESKTOP).surface.scene));
        }
    }
    for puzzle in lab.puzzles {
        let page = Page::open_in(lab.id, Some(puzzle.id), reduced_motion());
        assert!(page.controller.state.has_puzzle(), "{}/{} should open", lab.id, puzzle.id);
        problems.extend(illegible_texts(&Screen::new(page, DESKTOP).surface.scene));
    }
    problems
}

#[test]
#[ignore = "slow"]
fn every_text_is_legible_in_forced_colors() {
    let mut problems = BTreeSet::new();
    for lab in LABS {
        let mut found = problems_in_lessons(lab);
        for variant in lab.variants {
            for size in [DESKTOP, PHONE] {
                found.extend(problems_in_play(&format!("{}:{}", lab.id, variant.info().id), size));
            }
        }
        problems.extend(found.iter().map(|problem| format!("{}: {problem}\n", lab.id)));
    }
    assert!(problems.is_empty(), "\n{}", problems.into_iter().collect::<String>());
}

#[test]
fn page_and_canvas_force_the_same_colors() {
    let css = include_str!("../../../../static/css/tokens.css");
    let (_, forced) = css.split_once("@media (forced-colors: active)").unwrap();
    let declarations = forced.lines().filter_map(|line| line.trim().strip_suffix(';')?.split_once(": "));
    let declared: BTreeSet<_> = declarations.filter(|(name, _)| name.starts_with("--")).collect();
    let painted =
        theme::all_tokens().filter_map(|token| Some((theme::css_variable(token), system_color(token)?)));
    assert_eq!(declared, painted.collect());
}
