//! A clip's scrubber: a native slider over a track that is divided into beats.

use faultscope_controller::view::embed::ClipSpan;
use web_sys::HtmlInputElement;

use crate::prelude::*;

/// The elements that follow the cursor in every frame, outside Yew.
#[derive(Default)]
pub(crate) struct Scrubber {
    slider: NodeRef,
    played: NodeRef,
    /// The width of a device pixel when the slider last moved, in percent of its length.
    pixel_percent: Cell<f64>,
}

impl Scrubber {
    /// Renders the scrubber. `divisions` are the positions at which beats start, in percent.
    pub(crate) fn view(
        &self,
        span: ClipSpan,
        divisions: &[u64],
        now_us: u64,
        lang: Lang,
        on_intent: &Callback<Intent>,
    ) -> Html {
        let oninput = on_intent.reform(move |event: InputEvent| {
            Intent::SeekClip(
                span.time_us(event.target_unchecked_into::<HtmlInputElement>().value_as_number()),
            )
        });
        let gap = |percent: &u64| html! { <rect class="gap" x={format!("{percent}%")} width="4" height="4" transform="translate(-2)" /> };
        html! {
            <div class="scrubber">
                <svg aria-hidden="true">
                    <rect width="100%" height="4" />
                    <rect class="played" height="4" ref={self.played.clone()} />
                    { for divisions.iter().map(gap) }
                </svg>
                <input type="range" step="any" ref={self.slider.clone()} {oninput}
                    aria-label={strings::CLIP_POSITION.get(lang)} aria-valuetext={format_time(now_us)} />
            </div>
        }
    }

    /// Moves the slider to a position in percent, if it is shown.
    ///
    /// Each move costs a style recalculation, a layout and a repaint, and browsers draw the thumb at whole device
    /// pixels. During playback, shorter moves are therefore skipped.
    pub(crate) fn update(&self, percent: f64, is_playing: bool) {
        if let (Some(slider), Some(played)) =
            (self.slider.cast::<HtmlInputElement>(), self.played.cast::<Element>())
            && (!is_playing || (percent - slider.value_as_number()).abs() >= self.pixel_percent.get())
        {
            let pixels = f64::from(slider.client_width()) * gloo::utils::window().device_pixel_ratio();
            self.pixel_percent.set(if pixels > 0.0 { 100.0 / pixels } else { 0.0 });
            slider.set_value_as_number(percent);
            // Setting an attribute with a valid name cannot fail.
            let _ = played.set_attribute("width", &format!("{}%", format_length(percent)));
        }
    }
}
