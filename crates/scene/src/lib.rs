//! A renderer-independent 2D scene: an ordered, layered list of marks.
//!
//! The crate depends only on the standard library. It measures text without a browser, has no notion of
//! protocols or time, and defines all colours in `theme.rs`.
//!
//! A lab builds a [`Scene`] for one instant of a run. The web app paints it on a canvas, and [`svg()`]
//! serialises it for golden tests, embed posters and exports. Both render the same marks, so they agree.
//!
//! ```
//! use faultscope_scene::{ColorToken, HitTarget, Layer, Point, Scene, Style, SvgOptions, TextStyle, Theme, svg};
//!
//! let mut scene = Scene::new(200.0, 120.0, "One server");
//! let center = Point::new(100.0, 60.0);
//! scene
//!     .pen(Layer::Nodes, HitTarget::Node(1))
//!     .circle(center, 34.0, Style::fill(ColorToken::Epoch(2)).with_stroke(ColorToken::EpochInk(2), 1.5))
//!     .text(center, "n1", TextStyle::sans(17.0).bold().middle(), Style::fill(ColorToken::EpochInk(2)));
//!
//! assert_eq!(scene.hit_test(Point::new(110.0, 70.0), 22.0), Some(HitTarget::Node(1)));
//! assert!(svg(&scene, Theme::Light, &SvgOptions::default()).starts_with("<svg"));
//! ```
//!
//! Lengths are CSS pixels, y grows downwards, and angles are *turns* clockwise from 12 o'clock (0.25 is 3
//! o'clock).

mod check;
mod collision;
mod color_token;
mod formula;
mod geometry;
mod hit;
mod icon;
mod identity;
mod interpolate;
mod mark;
mod measure;
mod rect_layout;
mod scene;
mod script;
mod svg;
mod text;
pub mod theme;
mod transform;

pub use check::{out_of_view, overlaps};
pub use color_token::ColorToken;
pub use formula::formulas;
pub use geometry::{Point, Rect, Segment, unit_vector};
pub use icon::{Icon, IconPaint, IconPart};
pub use identity::{Identity, MarkRole, digest};
pub use mark::{
    ArcSweep, HALO_WIDTH, HATCH_PITCH, HATCH_WIDTH, HitTarget, Layer, Mark, Shape, Style, arc_sweep,
};
pub use measure::{edge_distance, flatten};
pub use scene::{Pen, Scene};
pub use svg::{SvgOptions, SvgParts, format_length, push_escaped, svg, svg_parts};
pub use text::{Anchor, FontFamily, Text, TextStyle, Weight, text_bounds, text_width};
pub use theme::Theme;
