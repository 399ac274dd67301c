//! Download buttons for each export format of a run.

use std::pin::pin;

use faultscope_controller::view::panels::downloads::{
    ExportFormat, ExportOptions, LessonFormat, generate, parse_window,
};
use faultscope_controller::view::panels::share;
use faultscope_framework::render::spacetime::TimeWindow;
use faultscope_lab::units::format_scaled;
use faultscope_lesson::Lesson;

use super::PanelProps;
use super::animation_downloads::{AnimationDownloads, Subject};
use crate::components::icons::icon;
use crate::platform::slices::Job;
use crate::platform::{canvas_reads, files};
use crate::prelude::*;
use crate::state::preferences;

/// The list of exports and the fields for their time window.
#[component]
pub(super) fn Downloads(props: &PanelProps) -> Html {
    let lang = props.lang;
    let default_window = share::default_window(&props.handle.read());
    let from = use_state(|| format_scaled(default_window.from_us, 3));
    let until = use_state(|| format_scaled(default_window.until_us, 3));
    let error_text = use_state(|| None::<String>);
    let window = parse_window(&from, &until);
    let running = use_state_eq(|| None::<ExportFormat>);
    let job = use_memo((), |()| Job::default());
    // Cancel the exports when the sheet closes.
    let closing_job = job.clone();
    use_effect_with((), move |()| move || closing_job.cancel());
    let save = callback!(
        [handle = props.handle.clone(), job, running = running.setter(), error_text = error_text.setter()],
        move |export: ExportFormat| {
            // The run may play on during the export.
            let session = handle.read().fork();
            let (job, running, error_text) = (job.clone(), running.clone(), error_text.clone());
            running.set(Some(export));
            spawn_local(async move {
                let saved = download(&session, export, window, lang, &job).await;
                running.set(None);
                error_text.set(saved.err());
            });
        }
    );
    let item = |export: ExportFormat| match export {
        ExportFormat::Animation => animation_row(&props.handle, window, lang),
        _ => row(export, *running == Some(export), &save, lang),
    };
    let window_error = window.is_none().then(|| strings::SPAN_INVALID.get(lang).to_owned());
    html! {
        <section class="downloads" aria-labelledby="downloads">
            <h3 class="label" id="downloads">{ strings::EXPORT.get(lang) }</h3>
            if props.handle.read().settings().needs_file() {
                <p class="note">{ strings::EXPORT_BINARY_NOTE.get(lang) }</p>
            }
            { for ExportFormat::MAIN.map(item) }
            <div class="setting">
                <span class="name">{ strings::SPAN.get(lang) }</span>
                <div class="control">
                    { time_field("span-from", strings::SPAN_FROM.get(lang), &from, &error_text) }
                    { time_field("span-until", strings::SPAN_UNTIL.get(lang), &until, &error_text) }
                </div>
                <p class="help" id="span-help">{ strings::SPAN_HELP.get(lang) }</p>
            </div>
            <p class="error-text" role="alert">{ window_error.or_else(|| (*error_text).clone()) }</p>
            <details class="more more-exports">
                <summary>{ strings::MORE_EXPORTS.get(lang) }</summary>
                { for ExportFormat::FOLDED.map(item) }
            </details>
        </section>
    }
}

/// Properties of [`LessonDownloads`].
#[derive(Clone, PartialEq, Properties)]
pub(super) struct LessonDownloadsProps {
    pub lesson: Lesson,
    /// The lesson's text, if it is offered as a file.
    pub source: Option<String>,
    pub lang: Lang,
}

/// Download buttons for a lesson's file and animation.
#[component]
pub(super) fn LessonDownloads(props: &LessonDownloadsProps) -> Html {
    let error_text = use_state(|| None::<String>);
    let lang = props.lang;
    let source = LessonFormat::Source;
    let save_source = callback!([props, error_text = error_text.setter()], move |_: MouseEvent| {
        let text = props.source.as_deref().unwrap_or_default();
        let saved = files::download_text(&source.file_name(&props.lesson), source.file_info().1, text);
        error_text.set(saved.err().map(|_| strings::DOWNLOAD_BLOCKED.get(lang).to_owned()));
    });
    let svg = LessonFormat::Animation;
    html! {
        <div class="lesson-downloads">
            if props.source.is_some() {
                <div class="btn-row">
                    <button type="button" class="btn" data-export={source.file_info().0} onclick={save_source}>
                        { icon(Icon::File) }<span>{ source.label().get(lang) }</span>
                    </button>
                </div>
            }
            <AnimationDownloads labels={(svg.label(), strings::LESSON_ANIMATION_HELP)} svg_id={svg.file_info().0}
                svg_name={svg.file_name(&props.lesson)} subject={Subject::Lesson(Box::new(props.lesson.clone()))} site_url={site_url()} {lang} />
            <p class="error-text" role="alert">{ (*error_text).clone() }</p>
        </div>
    }
}

/// Returns the address that exports give. The path of a local file is private, and of no use to others.
pub(super) fn site_url() -> Option<String> {
    Some(route::base_url()).filter(|url| url.starts_with("http"))
}

/// Generates and downloads an export, unless `job` is cancelled. An `Err` may also be a warning about a file that was saved.
async fn download(
    session: &Session,
    export: ExportFormat,
    window: Option<TimeWindow>,
    lang: Lang,
    job: &Job,
) -> Result<(), String> {
    if export == ExportFormat::Png && !canvas_reads::are_faithful() {
        return Err(strings::CANVAS_SCRAMBLED.get(lang).to_owned());
    }
    let window = window.unwrap_or_else(|| share::default_window(session));
    let options = ExportOptions { window, lang, theme: preferences::resolve_theme(preferences::theme()) };
    let site_url = site_url();
    let Some(output) = job.run(pin!(generate(session, export, options, site_url.as_deref()))).await else {
        return Ok(());
    };
    let (output, name) = (output?, export.file_name(session));
    let saved = if export == ExportFormat::Png {
        let png = host::svg_to_png(&output.text).await;
        png.and_then(|blob| files::download_blob(&name, blob.unchecked_ref()))
    } else {
        files::download_text(&name, export.file_info().2, &output.text)
    };
    saved.map_err(|_| strings::DOWNLOAD_BLOCKED.get(lang).to_owned())?;
    output.warning.map_or(Ok(()), Err)
}

fn row(export: ExportFormat, is_running: bool, save: &Callback<ExportFormat>, lang: Lang) -> Html {
    let (name, help) = export.labels();
    let (suffix, ..) = export.file_info();
    let onclick = save.reform(move |_: MouseEvent| export);
    let help_id = format!("save-{suffix}-help");
    html! {
        <div class="export">
            <button type="button" class="btn" data-export={suffix} {onclick} aria-describedby={help_id.clone()}
                aria-busy={is_running.then_some("true")}>
                { icon(Icon::File) }<span>{ name.get(lang) }</span>
            </button>
            <span class="help" id={help_id}>{ help.get(lang) }</span>
        </div>
    }
}

fn animation_row(handle: &SessionHandle, window: Option<TimeWindow>, lang: Lang) -> Html {
    let svg = ExportFormat::Animation;
    html! {
        <div class="export">
            <AnimationDownloads labels={svg.labels()} svg_id={svg.file_info().0} svg_name={svg.file_name(&handle.read())}
                subject={Subject::Run(handle.clone(), window)} site_url={site_url()} {lang} />
        </div>
    }
}

fn time_field(
    id: &'static str,
    label: &'static str,
    value: &UseStateHandle<String>,
    error_text: &UseStateHandle<Option<String>>,
) -> Html {
    let oninput =
        callback!([setter = value.setter(), error_text = error_text.setter()], move |event: InputEvent| {
            setter.set(field_value(&event));
            error_text.set(None);
        });
    html! {
        <label class="span-end" for={id}>
            <span>{ label }</span>
            <input class="field code" {id} type="text" inputmode="decimal" autocomplete="off"
                value={(**value).clone()} {oninput} aria-describedby="span-help" />
        </label>
    }
}
