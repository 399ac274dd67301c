//! The row that downloads an animation as a GIF, a video or an SVG, with its progress.

use faultscope_controller::view::panels::downloads::EncodedFormat;
use faultscope_export::Timeline;

use super::animation_files::{Job, encode_gif, encode_video};
use crate::platform::{canvas_reads, files};
use crate::prelude::*;
use crate::state::preferences;

/// Properties of [`AnimationDownloads`].
#[derive(Clone, PartialEq, Properties)]
pub(super) struct AnimationDownloadsProps {
    /// The name of the group of buttons, and what the animation shows.
    pub labels: (LocalizedText, LocalizedText),
    /// The `data-export` value of the SVG's button.
    pub svg_id: &'static str,
    /// The SVG's file name. The other files differ in their extension.
    pub svg_name: String,
    /// Downloads the SVG, or returns a localised error.
    pub save_svg: Callback<(), Result<(), String>>,
    /// Returns the timeline for a format, or a localised error.
    pub plan: Callback<EncodedFormat, Result<Timeline, String>>,
    pub lang: Lang,
}

/// A button for each format. During an export, its button cancels it.
#[component]
pub(super) fn AnimationDownloads(props: &AnimationDownloadsProps) -> Html {
    let lang = props.lang;
    let running = use_state_eq(|| None::<(EncodedFormat, u32)>);
    let error_text = use_state(|| None::<String>);
    let cancel_flag = use_mut_ref(|| Rc::new(Cell::new(false)));
    {
        // Cancel the export when the sheet closes.
        let cancel_flag = cancel_flag.clone();
        use_effect_with((), move |()| move || cancel_flag.borrow().set(true));
    }
    let button = |format: EncodedFormat| {
        let is_running = running.is_some_and(|(other, _)| other == format);
        let onclick = callback!(
            [props, cancel_flag, running = running.setter(), error_text = error_text.setter()],
            move |_: MouseEvent| {
                let is_cancelled = Rc::new(Cell::new(false));
                cancel_flag.replace(is_cancelled.clone()).set(true);
                running.set((!is_running).then_some((format, 0)));
                error_text.set(None);
                if is_running {
                    return;
                }
                let props = props.clone();
                let running = running.clone();
                let error_text = error_text.clone();
                let on_percent =
                    callback!([running], move |percent: u32| running.set(Some((format, percent))));
                spawn_local(async move {
                    let job = Job { is_cancelled, on_percent };
                    let error = save(&props, format, &job).await;
                    if !job.is_cancelled.get() {
                        running.set(None);
                        error_text.set(error);
                    }
                });
            }
        );
        let label = if is_running { strings::EXPORT_CANCEL } else { format.label() };
        html! {
            <button type="button" class="btn" data-format={format.id()} {onclick} disabled={running.is_some() && !is_running}>
                { label.get(lang) }
            </button>
        }
    };
    let save_svg =
        callback!([save = props.save_svg.clone(), error_text = error_text.setter()], move |_: MouseEvent| {
            error_text.set(save.emit(()).err());
        });
    let (name, help) = props.labels;
    html! {
        <div class="animation-downloads">
            <div role="group" aria-label={name.get(lang)}>
                { for EncodedFormat::ALL.map(button) }
                <button type="button" class="btn" data-export={props.svg_id} onclick={save_svg} disabled={running.is_some()}>
                    { "SVG" }
                </button>
            </div>
            if let Some((_, percent)) = *running {
                <progress max="100" value={percent.to_string()} aria-label={name.get(lang)} />
            } else {
                <span class="help">{ help.get(lang) }</span>
            }
            <p class="error-text" role="alert">{ (*error_text).clone() }</p>
        </div>
    }
}

/// Encodes and downloads the animation. Returns the error to show, if there is one.
async fn save(props: &AnimationDownloadsProps, format: EncodedFormat, job: &Job) -> Option<String> {
    if !canvas_reads::are_faithful() {
        return Some(strings::CANVAS_SCRAMBLED.get(props.lang).to_owned());
    }
    let timeline = match props.plan.emit(format) {
        Ok(timeline) => timeline,
        Err(message) => return Some(message),
    };
    let theme = preferences::resolve_theme(preferences::theme());
    let file = match format {
        EncodedFormat::Gif => encode_gif(timeline, theme, job).await,
        EncodedFormat::Video => encode_video(timeline, theme, job).await,
    };
    match file {
        Ok(_) if job.is_cancelled.get() => None,
        Ok(file) => files::download_blob(&EncodedFormat::file_name(&props.svg_name, &file.type_()), &file)
            .err()
            .map(|_| strings::DOWNLOAD_BLOCKED.get(props.lang).to_owned()),
        Err(failure) => failure.message(props.lang),
    }
}
