//! Detects a browser that hides what a canvas holds, as Firefox does with `privacy.resistFingerprinting`.

use wasm_bindgen::Clamped;
use wasm_bindgen::prelude::*;
use web_sys::{CanvasRenderingContext2d, HtmlCanvasElement};

#[wasm_bindgen]
extern "C" {
    /// A canvas context whose pixels are read.
    pub(crate) type PixelSource;
    /// The pixels of a rectangle.
    pub(crate) type Pixels;
    /// Reads a rectangle.
    #[wasm_bindgen(method, catch, js_name = getImageData)]
    pub(crate) fn read(
        this: &PixelSource,
        x: u32,
        y: u32,
        width: u32,
        height: u32,
    ) -> Result<Pixels, JsValue>;
    /// Returns each pixel's red, green, blue and alpha.
    #[wasm_bindgen(method, getter)]
    pub(crate) fn data(this: &Pixels) -> Clamped<Vec<u8>>;
}

/// The colour that is painted and read back, in CSS and as bytes.
const KNOWN_COLOR: (&str, [u8; 4]) = ("#2070c0", [0x20, 0x70, 0xc0, 0xff]);
const SIDE_PX: u32 = 4;
/// The largest accepted error of a channel. Milder protections change its lowest bits, which nobody sees.
const TOLERANCE: u8 = 8;

/// Returns whether a canvas reads back as it was painted. If not, a picture made from one is noise or blank.
pub(crate) fn are_faithful() -> bool {
    read_known_color().is_ok_and(|bytes| {
        let expected = KNOWN_COLOR.1.iter().cycle();
        bytes.iter().zip(expected).all(|(actual, expected)| actual.abs_diff(*expected) <= TOLERANCE)
    })
}

fn read_known_color() -> Result<Vec<u8>, JsValue> {
    let canvas: HtmlCanvasElement = gloo::utils::document().create_element("canvas")?.unchecked_into();
    let context: CanvasRenderingContext2d = canvas.get_context("2d")?.ok_or(JsValue::NULL)?.unchecked_into();
    context.set_fill_style_str(KNOWN_COLOR.0);
    context.fill_rect(0.0, 0.0, f64::from(SIDE_PX), f64::from(SIDE_PX));
    Ok(context.unchecked_into::<PixelSource>().read(0, 0, SIDE_PX, SIDE_PX)?.data().0)
}
