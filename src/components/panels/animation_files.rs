//! Paints an animation's pictures on a canvas of their own, and encodes them as a GIF or a video.
//!
//! The work is done in slices, so the page stays responsive. No frame waits for a timer or a repaint, which
//! browsers delay in a hidden tab.

use std::pin::Pin;

use faultscope_catalogue::ChunkLoadError;
use faultscope_export::{AnimationError, GifEncoder, Timeline};
use js_sys::{Array, Uint8Array};
use wasm_bindgen::prelude::*;
use wasm_split_helpers::wasm_split;
use web_sys::{Blob, BlobPropertyBag, CanvasRenderingContext2d, HtmlCanvasElement};

use crate::components::error_card::LoadFailure;
use crate::components::painter::Painter;
use crate::platform::canvas_reads::PixelSource;
use crate::platform::slices::Job;
use crate::prelude::*;

/// The pixels of a video for each pixel of the diagram. It also makes the size even, as H.264 requires.
const VIDEO_SCALE: u32 = 2;

#[wasm_bindgen]
extern "C" {
    /// An encoder defined by `static/js/video-encoder.js`.
    type VideoEncoder;
    #[wasm_bindgen(js_namespace = faultscopeHost, catch, js_name = createVideoEncoder)]
    async fn create_video_encoder(canvas: &HtmlCanvasElement, frame_ms: u32) -> Result<JsValue, JsValue>;
    #[wasm_bindgen(method, catch, js_name = addFrame)]
    async fn add_frame(this: &VideoEncoder) -> Result<JsValue, JsValue>;
    #[wasm_bindgen(method, catch)]
    async fn finish(this: &VideoEncoder) -> Result<JsValue, JsValue>;
    #[wasm_bindgen(method, catch)]
    async fn close(this: &VideoEncoder) -> Result<JsValue, JsValue>;
}

/// The reason why no file was made.
pub(super) enum Failure {
    Cancelled,
    /// The encoder could not be downloaded.
    NotLoaded(LoadFailure),
    /// The browser cannot encode video.
    NoVideoCodec,
    Animation(AnimationError),
}

impl From<AnimationError> for Failure {
    fn from(error: AnimationError) -> Self {
        Self::Animation(error)
    }
}

impl From<JsValue> for Failure {
    fn from(error: JsValue) -> Self {
        let message = js_sys::Reflect::get(&error, &"message".into()).ok().and_then(|it| it.as_string());
        Self::Animation(AnimationError::Encoding(message.or_else(|| error.as_string()).unwrap_or_default()))
    }
}

impl Failure {
    /// Returns the message to show, unless the user cancelled.
    pub(super) fn message(&self, lang: Lang) -> Option<String> {
        match self {
            Self::Cancelled => None,
            Self::NotLoaded(LoadFailure::Network) => Some(strings::ENCODER_NOT_LOADED.get(lang).to_owned()),
            Self::NotLoaded(failure) => Some(failure.message().get(lang).to_owned()),
            Self::NoVideoCodec => Some(strings::NO_VIDEO_CODEC.get(lang).to_owned()),
            Self::Animation(error) => Some(error.message(lang)),
        }
    }
}

/// The connection between an export and the controls that started it.
pub(super) struct Export {
    pub job: Job,
    /// Receives the progress, from 0 to 100.
    pub on_percent: Callback<u32>,
}

impl Export {
    /// Lets the page handle its events.
    async fn pause(&self) -> Result<(), Failure> {
        if !self.job.is_cancelled() {
            host::next_task().await;
        }
        if self.job.is_cancelled() { Err(Failure::Cancelled) } else { Ok(()) }
    }

    /// Reports that `done` of `total` frames are encoded, and pauses.
    async fn report(&self, done: u32, total: u32) -> Result<(), Failure> {
        if !self.job.is_cancelled() {
            self.on_percent.emit(done * 100 / total);
        }
        self.pause().await
    }
}

/// The methods of [`GifEncoder`]. They are called only through this trait, so that they stay in their chunk.
trait GifWriter {
    fn add<'a>(&'a mut self, rgba: &'a [u8], duration_ms: u32) -> Adding<'a>;

    fn finish(self: Box<Self>) -> Result<Vec<u8>, AnimationError>;
}

type Adding<'a> = Pin<Box<dyn Future<Output = Result<(), AnimationError>> + 'a>>;

impl GifWriter for GifEncoder {
    fn add<'a>(&'a mut self, rgba: &'a [u8], duration_ms: u32) -> Adding<'a> {
        Box::pin(self.add_async(rgba, duration_ms))
    }

    fn finish(self: Box<Self>) -> Result<Vec<u8>, AnimationError> {
        Self::finish(*self)
    }
}

#[wasm_split(gif, fallible)]
fn load_gif_chunk(size: (u32, u32)) -> Result<Result<Box<dyn GifWriter>, AnimationError>, ChunkLoadError> {
    Ok(GifEncoder::new(size).map(|encoder| Box::new(encoder) as Box<dyn GifWriter>))
}

/// Encodes a timeline as a GIF.
pub(super) async fn encode_gif(timeline: Timeline, theme: Theme, export: &Export) -> Result<Blob, Failure> {
    let ((width, height), frame_ms) = (timeline.size(), timeline.frame_ms());
    let mut encoder =
        load_gif_chunk((width, height)).await.map_err(|_| Failure::NotLoaded(LoadFailure::last()))??;
    // A canvas in the graphics card's memory is slow to read.
    let context = create_canvas(width, height, r#"{"willReadFrequently":true}"#)?.1;
    let mut painter = Painter::new(context.clone());
    let source = context.unchecked_into::<PixelSource>();
    let mut done = 0;
    let total = timeline.remaining_frames();
    export.pause().await?;
    for picture in timeline {
        painter.paint_for_export(&picture.scene, theme, 1.0)?;
        export.pause().await?;
        let pixels = source.read(0, 0, width, height)?.data();
        export.pause().await?;
        export
            .job
            .run(encoder.add(&pixels, picture.frames * frame_ms).as_mut())
            .await
            .ok_or(Failure::Cancelled)??;
        done += picture.frames;
        export.report(done, total).await?;
    }
    let parts = Array::of1(&Uint8Array::from(encoder.finish()?.as_slice()));
    let options = BlobPropertyBag::new();
    options.set_type("image/gif");
    Ok(Blob::new_with_u8_array_sequence_and_options(&parts, &options)?)
}

/// Encodes a timeline as MP4, or as WebM if the browser cannot encode H.264.
pub(super) async fn encode_video(timeline: Timeline, theme: Theme, export: &Export) -> Result<Blob, Failure> {
    host::load_video_encoder().await.map_err(|_| Failure::NotLoaded(LoadFailure::last()))?;
    let (width, height) = timeline.size();
    let (canvas, context) = create_canvas(width * VIDEO_SCALE, height * VIDEO_SCALE, "{}")?;
    let encoder = create_video_encoder(&canvas, timeline.frame_ms()).await?;
    if encoder.is_null() {
        return Err(Failure::NoVideoCodec);
    }
    let encoder: VideoEncoder = encoder.unchecked_into();
    let file = write_video(timeline, Painter::new(context), &encoder, theme, export).await;
    // A browser has only a few encoders, so release this one after a failure too.
    let closed = encoder.close().await;
    let file = file?;
    closed?;
    Ok(file)
}

async fn write_video(
    timeline: Timeline,
    mut painter: Painter,
    encoder: &VideoEncoder,
    theme: Theme,
    export: &Export,
) -> Result<Blob, Failure> {
    let mut done = 0;
    let total = timeline.remaining_frames();
    for picture in timeline {
        painter.paint_for_export(&picture.scene, theme, f64::from(VIDEO_SCALE))?;
        export.pause().await?;
        for _ in 0..picture.frames {
            encoder.add_frame().await?;
            done += 1;
            export.report(done, total).await?;
        }
    }
    Ok(encoder.finish().await?.unchecked_into())
}

/// Creates a canvas outside the document, and its context with the options that `json` gives.
fn create_canvas(
    width: u32,
    height: u32,
    json: &str,
) -> Result<(HtmlCanvasElement, CanvasRenderingContext2d), JsValue> {
    let canvas: HtmlCanvasElement = gloo::utils::document().create_element("canvas")?.unchecked_into();
    canvas.set_width(width);
    canvas.set_height(height);
    let context = canvas.get_context_with_context_options("2d", &js_sys::JSON::parse(json)?)?;
    Ok((canvas, context.ok_or("no 2d canvas")?.unchecked_into()))
}
