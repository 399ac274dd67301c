//! Writes pictures as a looping GIF.
//!
//! A frame holds only the rectangle that has changed, and within it only the changed pixels; the others are
//! transparent. Each frame has its own palette. A general quantiser would shift the colours of fills, and a moving
//! object would then leave a trail, so here fills are exact and only antialiased edges are approximated.

use faultscope_core::collections::{self, VecMap};
use futures_lite::future::{block_on, yield_now};

use super::AnimationError;

/// The duration of a GIF's frames, in milliseconds. The format counts in hundredths of a second.
pub const GIF_FRAME_MS: u32 = 80;
/// The palette index of a pixel that has not changed.
const TRANSPARENT: u8 = 0;
/// The number of entries that a palette can have.
const MAX_COLORS: usize = 256;
/// The difference in a channel, out of 255, up to which an edge takes a colour that the palette already has. Fewer
/// colours compress better.
const EDGE_TOLERANCE: u8 = 12;
/// The number of pixels that are handled without yielding.
const PIXELS_PER_YIELD: usize = 2_048;

/// Red, green, blue and alpha.
type Pixel = [u8; 4];

/// A GIF that is being written.
pub struct GifEncoder {
    encoder: gif::Encoder<Vec<u8>>,
    width: usize,
    height: usize,
    /// The latest picture, or nothing before the first.
    previous: Vec<Pixel>,
    /// The latest frame, which is written when its duration is known.
    pending: Option<gif::Frame<'static>>,
    /// The duration of all pictures, in milliseconds.
    elapsed_ms: u64,
    /// The duration of the written frames, in centiseconds.
    written_cs: u64,
}

impl From<gif::EncodingError> for AnimationError {
    fn from(error: gif::EncodingError) -> Self {
        Self::Encoding(error.to_string())
    }
}

impl GifEncoder {
    /// Starts a file with the given width and height in pixels.
    ///
    /// # Errors
    /// Returns [`AnimationError::Encoding`] unless each is from 1 to 65,535.
    pub fn new((width, height): (u32, u32)) -> Result<Self, AnimationError> {
        let (Ok(columns @ 1..), Ok(rows @ 1..)) = (u16::try_from(width), u16::try_from(height)) else {
            return Err(AnimationError::Encoding(format!("a GIF cannot have {width}x{height} pixels")));
        };
        let mut encoder = gif::Encoder::new(Vec::new(), columns, rows, &[])?;
        encoder.set_repeat(gif::Repeat::Infinite)?;
        let (width, height) = (usize::from(columns), usize::from(rows));
        Ok(Self { encoder, width, height, previous: Vec::new(), pending: None, elapsed_ms: 0, written_cs: 0 })
    }

    /// Adds an opaque picture, given row by row with four bytes for each pixel. If it equals the previous one, that
    /// stays longer instead.
    ///
    /// # Errors
    /// Returns [`AnimationError::Encoding`] if the picture does not have the file's size.
    pub fn add(&mut self, rgba: &[u8], duration_ms: u32) -> Result<(), AnimationError> {
        block_on(self.add_async(rgba, duration_ms))
    }

    /// Like [`GifEncoder::add`], but yields between parts of the picture.
    ///
    /// # Errors
    /// See [`GifEncoder::add`].
    pub async fn add_async(&mut self, rgba: &[u8], duration_ms: u32) -> Result<(), AnimationError> {
        let (pixels, _) = rgba.as_chunks::<4>();
        if pixels.len() != self.width * self.height {
            return Err(gif::EncodingError::FrameBufferTooSmallForDimensions.into());
        }
        if let Some(frame) = self.changed_part(pixels).await {
            self.write_pending()?;
            self.pending = Some(frame);
            pixels.clone_into(&mut self.previous);
        }
        self.elapsed_ms += u64::from(duration_ms);
        Ok(())
    }

    /// Returns the file.
    ///
    /// # Errors
    /// Returns [`AnimationError::Encoding`] if memory runs out.
    pub fn finish(mut self) -> Result<Vec<u8>, AnimationError> {
        self.write_pending()?;
        Ok(self.encoder.into_inner()?)
    }

    fn write_pending(&mut self) -> Result<(), AnimationError> {
        let Some(frame) = self.pending.take() else { return Ok(()) };
        // Rounding the end time rather than the duration keeps errors from adding up.
        let end_cs = self.elapsed_ms / 10;
        let delay = u16::try_from(end_cs - self.written_cs).unwrap_or(u16::MAX);
        self.written_cs = end_cs;
        Ok(self.encoder.write_frame(&gif::Frame { delay, ..frame })?)
    }

    /// Returns the frame that turns the previous picture into `pixels`, or `None` if they are equal.
    async fn changed_part(&self, pixels: &[Pixel]) -> Option<gif::Frame<'static>> {
        let (mut changed, mut left, mut right) = (Vec::new(), self.width, 0);
        for start in (0..pixels.len()).step_by(self.width) {
            let row = start..start + self.width;
            if self.previous.get(row.clone()) != pixels.get(row.clone()) {
                for at in row.filter(|&at| self.previous.get(at) != pixels.get(at)) {
                    left = left.min(at - start);
                    right = right.max(at - start);
                    changed.push(at);
                }
            }
            yield_now().await;
        }
        let top = changed.first()? / self.width;
        let (width, height) = (right + 1 - left, changed.last()? / self.width + 1 - top);
        let (palette, indices) = choose_palette(pixels, self.width, &changed).await;
        let mut buffer = vec![TRANSPARENT; width * height];
        for batch in changed.chunks(PIXELS_PER_YIELD) {
            for &at in batch {
                let (x, y) = (at % self.width - left, at / self.width - top);
                buffer[y * width + x] = indices[&u32::from_le_bytes(pixels[at])];
            }
            yield_now().await;
        }
        Some(gif::Frame {
            left: left as u16,
            top: top as u16,
            width: width as u16,
            height: height as u16,
            dispose: gif::DisposalMethod::Keep,
            transparent: (!self.previous.is_empty()).then_some(TRANSPARENT),
            palette: Some(palette),
            buffer: buffer.into(),
            ..gif::Frame::default()
        })
    }
}

/// Chooses the colours for the pixels at `changed`, in a picture with rows of `width`. Returns three bytes for each
/// entry of the palette, and the entry for each pixel value.
async fn choose_palette(pixels: &[Pixel], width: usize, changed: &[usize]) -> (Vec<u8>, VecMap<u32, u8>) {
    // For each pixel value: whether it belongs to a fill, and how often it occurs.
    let mut uses: VecMap<u32, (bool, u32)> = VecMap::new();
    for batch in changed.chunks(PIXELS_PER_YIELD) {
        for &at in batch {
            let (is_fill, count) = uses.entry(u32::from_le_bytes(pixels[at])).or_default();
            let neighbors = [at.wrapping_sub(width), at.wrapping_sub(1), at + 1, at + width];
            *is_fill = *is_fill
                || neighbors.iter().filter(|&&other| pixels.get(other) == pixels.get(at)).count() >= 3;
            *count += 1;
        }
        yield_now().await;
    }
    let mut uses: Vec<_> = uses.into_iter().collect();
    collections::sort_by(&mut uses, |one, other| other.1.cmp(&one.1));
    let (mut palette, mut indices) = (vec![[0; 3]], VecMap::new());
    for (value, (is_fill, _)) in uses {
        let [red, green, blue, _] = value.to_le_bytes();
        let distance = |entry: &[u8; 3]| {
            entry[0].abs_diff(red).max(entry[1].abs_diff(green)).max(entry[2].abs_diff(blue))
        };
        // The first entry is the transparent one.
        let nearest = palette.iter().map(distance).enumerate().skip(1).min_by_key(|&(_, distance)| distance);
        let index = match nearest {
            Some((index, distance))
                if palette.len() == MAX_COLORS || (!is_fill && distance <= EDGE_TOLERANCE) =>
            {
                index
            }
            _ => {
                palette.push([red, green, blue]);
                palette.len() - 1
            }
        };
        indices.insert(value, index as u8);
        yield_now().await;
    }
    (palette.into_flattened(), indices)
}

#[cfg(test)]
mod tests {
    use super::*;

    const SIDE: usize = 32;
    const PAPER: Pixel = [255, 254, 251, 255];

    /// Encodes square pictures that last `duration_ms` each, and returns the decoded frames as RGBA.
    fn round_trip(pictures: &[&[Pixel]], duration_ms: u32) -> Vec<gif::Frame<'static>> {
        let mut encoder = GifEncoder::new((SIDE as u32, SIDE as u32)).expect("the size should be valid");
        for picture in pictures {
            encoder.add(picture.as_flattened(), duration_ms).expect("the picture should fit");
        }
        let file = encoder.finish().expect("the file should be written");
        let mut options = gif::DecodeOptions::new();
        options.set_color_output(gif::ColorOutput::RGBA);
        let decoder = options.read_info(file.as_slice()).expect("the header should be valid");
        assert_eq!(decoder.repeat(), gif::Repeat::Infinite);
        decoder.into_iter().map(|frame| frame.expect("the frame should be valid")).collect()
    }

    #[test]
    fn only_changes_are_written_and_equal_pictures_are_merged() {
        let blank = [PAPER; SIDE * SIDE];
        let (mut dotted, dot) = (blank, [11, 100, 115, 255]);
        (dotted[2 * SIDE + 5], dotted[3 * SIDE + 7]) = (dot, dot);
        let frames = round_trip(&[&blank, &blank, &dotted, &blank], 85);
        let outline =
            |frame: &gif::Frame<'_>| (frame.left, frame.top, frame.width, frame.height, frame.delay);
        let outlines: Vec<_> = frames.iter().map(outline).collect();
        assert_eq!(outlines, [(0, 0, 32, 32, 17), (5, 2, 3, 2, 8), (5, 2, 3, 2, 9)]);
        assert_eq!(*frames[0].buffer, *blank.as_flattened());
        assert_eq!(*frames[1].buffer, *[dot, [0; 4], [0; 4], [0; 4], [0; 4], dot].as_flattened());
    }

    #[test]
    fn fills_are_exact_and_edges_are_close_among_many_colors() {
        let pixel = |at: usize| match at / SIDE {
            0..4 => PAPER,
            4..8 => [254, 254, 251, 255],
            _ => [at as u8, (at / 4) as u8, 0, 255],
        };
        let picture: Vec<Pixel> = (0..SIDE * SIDE).map(pixel).collect();
        let (decoded, original) = (round_trip(&[&picture], 80).remove(0).buffer, picture.as_flattened());
        assert_eq!(decoded[..8 * SIDE * 4], original[..8 * SIDE * 4]);
        assert!(decoded.iter().zip(original).all(|(one, other)| one.abs_diff(*other) <= EDGE_TOLERANCE));
    }

    #[test]
    fn impossible_sizes_are_errors() {
        assert!(GifEncoder::new((0, 10)).is_err() && GifEncoder::new((10, 70_000)).is_err());
        assert!(GifEncoder::new((2, 2)).unwrap().add(&PAPER, 80).is_err());
    }
}
