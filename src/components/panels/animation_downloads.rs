//! The row that downloads an animation as a GIF, a video or an SVG, with its progress.

use std::pin::pin;

use faultscope_controller::view::panels::downloads::{
    EncodedFormat, ExportFormat, ExportOptions, generate, lesson_svg,
};
use faultscope_export::Timeline;
use faultscope_framework::render::spacetime::TimeWindow;
use faultscope_lesson::Lesson;

use super::animation_files::{Export, encode_gif, encode_video};
use crate::platform::slices::Job;
use crate::platform::{canvas_reads, files};
use crate::prelude::*;
use crate::state::preferences;

/// What an animation shows.
#[derive(Clone, PartialEq)]
pub(super) enum Subject {
    /// A time window of a run, which is `None` while its fields are invalid.
    Run(SessionHandle, Option<TimeWindow>),
    Lesson(Box<Lesson>),
}

/// Properties of [`AnimationDownloads`].
#[derive(Clone, PartialEq, Properties)]
pub(super) struct AnimationDownloadsProps {
    /// The name of the group of buttons, and what the animation shows.
    pub labels: (LocalizedText, LocalizedText),
    /// The `data-export` value of the SVG's button.
    pub svg_id: &'static str,
    /// The SVG's file name. The other files differ in their extension.
    pub svg_name: String,
    pub subject: Subject,
    /// The address that the animation gives.
    pub site_url: Option<String>,
    pub lang: Lang,
}

#[derive(Clone, Copy, PartialEq)]
enum Format {
    Encoded(EncodedFormat),
    Svg,
}

/// A button for each format. During an export, its button cancels it.
#[component]
pub(super) fn AnimationDownloads(props: &AnimationDownloadsProps) -> Html {
    let lang = props.lang;
    // The format that is being exported, and the progress in percent once that is known.
    let running = use_state_eq(|| None::<(Format, Option<u32>)>);
    let error_text = use_state(|| None::<String>);
    let latest_job = use_mut_ref(Job::default);
    {
        // Cancel the export when the sheet closes.
        let latest_job = latest_job.clone();
        use_effect_with((), move |()| move || latest_job.borrow().cancel());
    }
    let button = |format: Format| {
        let is_running = running.is_some_and(|(other, _)| other == format);
        let onclick = callback!(
            [props, latest_job, running = running.setter(), error_text = error_text.setter()],
            move |_: MouseEvent| {
                let job = Job::default();
                latest_job.replace(job.clone()).cancel();
                running.set((!is_running).then_some((format, None)));
                error_text.set(None);
                if is_running {
                    return;
                }
                let props = props.clone();
                let running = running.clone();
                let error_text = error_text.clone();
                let on_percent =
                    callback!([running], move |percent: u32| running.set(Some((format, Some(percent)))));
                spawn_local(async move {
                    let export = Export { job, on_percent };
                    let error = match format {
                        Format::Encoded(format) => save_encoded(&props, format, &export).await,
                        Format::Svg => export.job.run(pin!(save_svg(&props))).await.and_then(Result::err),
                    };
                    if !export.job.is_cancelled() {
                        running.set(None);
                        error_text.set(error);
                    }
                });
            }
        );
        let (label, format_id, export_id) = match format {
            Format::Encoded(format) => (format.label().get(lang), Some(format.id()), None),
            Format::Svg => ("SVG", None, Some(props.svg_id)),
        };
        html! {
            <button type="button" class="btn" data-format={format_id} data-export={export_id} {onclick}
                disabled={running.is_some() && !is_running}>
                { if is_running { strings::EXPORT_CANCEL.get(lang) } else { label } }
            </button>
        }
    };
    let (name, help) = props.labels;
    html! {
        <div class="animation-downloads">
            <div role="group" aria-label={name.get(lang)}>
                { for EncodedFormat::ALL.map(Format::Encoded).map(button) }
                { button(Format::Svg) }
            </div>
            if let Some((_, percent)) = *running {
                <progress max="100" value={percent.map(|it| it.to_string())} aria-label={name.get(lang)} />
            } else {
                <span class="help">{ help.get(lang) }</span>
            }
            <p class="error-text" role="alert">{ (*error_text).clone() }</p>
        </div>
    }
}

/// Returns a copy of the run, which may play on during the export, and the window.
fn copy_run(
    handle: &SessionHandle,
    window: Option<TimeWindow>,
    lang: Lang,
) -> Result<(Session, TimeWindow), String> {
    let window = window.ok_or_else(|| strings::SPAN_INVALID.get(lang).to_owned())?;
    Ok((handle.read().fork(), window))
}

/// Generates and downloads the SVG, or returns a localised error. It yields between steps.
async fn save_svg(props: &AnimationDownloadsProps) -> Result<(), String> {
    let (lang, site_url) = (props.lang, props.site_url.as_deref());
    let theme = preferences::resolve_theme(preferences::theme());
    let text = match &props.subject {
        Subject::Run(handle, window) => {
            let (session, window) = copy_run(handle, *window, lang)?;
            generate(&session, ExportFormat::Animation, ExportOptions { window, lang, theme }, site_url)
                .await?
                .text
        }
        Subject::Lesson(lesson) => lesson_svg(lesson, lang, theme, site_url).await?,
    };
    files::download_text(&props.svg_name, ExportFormat::Animation.file_info().2, &text)
        .map_err(|_| strings::DOWNLOAD_BLOCKED.get(lang).to_owned())
}

/// Returns the timeline for a format, or a localised error. It yields between steps.
async fn plan(props: &AnimationDownloadsProps, format: EncodedFormat) -> Result<Timeline, String> {
    let (lang, site_url) = (props.lang, props.site_url.as_deref());
    match &props.subject {
        Subject::Run(handle, window) => {
            let (session, window) = copy_run(handle, *window, lang)?;
            Ok(format.plan_run(&session, window, lang, site_url).await)
        }
        Subject::Lesson(lesson) => format.plan_lesson(lesson, lang, site_url).await,
    }
}

/// Encodes and downloads the animation. Returns the error to show, if there is one.
async fn save_encoded(
    props: &AnimationDownloadsProps,
    format: EncodedFormat,
    export: &Export,
) -> Option<String> {
    if !canvas_reads::are_faithful() {
        return Some(strings::CANVAS_SCRAMBLED.get(props.lang).to_owned());
    }
    let timeline = match export.job.run(pin!(plan(props, format))).await? {
        Ok(timeline) => timeline,
        Err(message) => return Some(message),
    };
    let theme = preferences::resolve_theme(preferences::theme());
    let file = match format {
        EncodedFormat::Gif => encode_gif(timeline, theme, export).await,
        EncodedFormat::Video => encode_video(timeline, theme, export).await,
    };
    match file {
        Ok(_) if export.job.is_cancelled() => None,
        Ok(file) => files::download_blob(&EncodedFormat::file_name(&props.svg_name, &file.type_()), &file)
            .err()
            .map(|_| strings::DOWNLOAD_BLOCKED.get(props.lang).to_owned()),
        Err(failure) => failure.message(props.lang),
    }
}
