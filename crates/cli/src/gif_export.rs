//! Draws an animation's pictures, several at a time, and writes them as a GIF.

use faultscope_export::{AnimationError, GifEncoder, Picture, Timeline};
use faultscope_raster::Rasterizer;
use faultscope_scene::{SvgOptions, Theme, svg};
use rayon::prelude::*;

use crate::error::CliError;
use crate::progress;

/// The number of pictures that are drawn in parallel. At the largest size, each takes 64 MB.
const BATCH_PICTURES: usize = 8;

/// Returns the GIF file of a timeline.
pub(crate) fn encode(mut timeline: Timeline, theme: Theme) -> Result<Vec<u8>, CliError> {
    let to_error = |error: AnimationError| CliError::Input(error.to_string());
    let rasterizer = Rasterizer::with_installed_fonts();
    let draw = |picture: &Picture| rasterizer.draw(&svg(&picture.scene, theme, &SvgOptions::default()));
    let mut encoder = GifEncoder::new(timeline.size()).map_err(to_error)?;
    let bar = progress::bar(u64::from(timeline.remaining_frames()), "encoding");
    while timeline.remaining_frames() > 0 {
        let batch: Vec<Picture> = timeline.by_ref().take(BATCH_PICTURES).collect();
        let drawn: Vec<_> = batch.par_iter().map(draw).collect();
        for (picture, pixels) in batch.iter().zip(drawn) {
            encoder.add(pixels?.data(), picture.frames * timeline.frame_ms()).map_err(to_error)?;
            bar.inc(u64::from(picture.frames));
        }
    }
    bar.finish_and_clear();
    encoder.finish().map_err(to_error)
}
