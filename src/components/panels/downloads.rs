//! Download buttons for each export format of a run.

use faultscope_controller::view::panels::downloads::{
    EncodedFormat, ExportFormat, ExportOptions, LessonFormat, generate, parse_window,
};
use faultscope_controller::view::panels::share;
use faultscope_framework::render::spacetime::TimeWindow;
use faultscope_lab::units::format_scaled;
use faultscope_lesson::Lesson;

use super::PanelProps;
use super::animation_downloads::AnimationDownloads;
use crate::components::icons::icon;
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
    let save = {
        let handle = props.handle.clone();
        let error_text = error_text.setter();
        Callback::from(move |export: ExportFormat| {
            let session = handle.read();
            match export {
                ExportFormat::Png if !canvas_reads::are_faithful() => {
                    error_text.set(Some(strings::CANVAS_SCRAMBLED.get(lang).to_owned()));
                }
                ExportFormat::Png => download_png(&session, lang, error_text.clone()),
                _ => error_text.set(download(&session, export, window, lang).err()),
            }
        })
    };
    let item = |export: ExportFormat| match export {
        ExportFormat::Animation => animation_row(&props.handle, window, lang),
        _ => row(export, &save, lang),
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
        error_text.set(download_lesson(&props, source).err());
    });
    let svg = LessonFormat::Animation;
    let save_svg = callback!([props], move |(): ()| download_lesson(&props, svg));
    let plan = callback!([props], move |format: EncodedFormat| format.plan_lesson(
        &props.lesson,
        lang,
        site_url().as_deref()
    ));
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
                svg_name={svg.file_name(&props.lesson)} {save_svg} {plan} {lang} />
            <p class="error-text" role="alert">{ (*error_text).clone() }</p>
        </div>
    }
}

/// Returns the address that exports give. The path of a local file is private, and of no use to others.
pub(super) fn site_url() -> Option<String> {
    Some(route::base_url()).filter(|url| url.starts_with("http"))
}

fn download_lesson(props: &LessonDownloadsProps, format: LessonFormat) -> Result<(), String> {
    let LessonDownloadsProps { lesson, source, lang } = props;
    let theme = preferences::resolve_theme(preferences::theme());
    let text = format.generate(
        lesson,
        source.as_deref().unwrap_or_default(),
        *lang,
        theme,
        site_url().as_deref(),
    )?;
    files::download_text(&format.file_name(lesson), format.file_info().1, &text)
        .map_err(|_| strings::DOWNLOAD_BLOCKED.get(*lang).to_owned())
}

/// Generates and downloads an export. An `Err` may also be a warning about a file that was saved.
fn download(
    session: &Session,
    export: ExportFormat,
    window: Option<TimeWindow>,
    lang: Lang,
) -> Result<(), String> {
    let window = window.unwrap_or_else(|| share::default_window(session));
    let theme = preferences::resolve_theme(preferences::theme());
    let output = generate(session, export, ExportOptions { window, lang, theme }, site_url().as_deref())?;
    let (_, _, media_type) = export.file_info();
    files::download_text(&export.file_name(session), media_type, &output.text)
        .map_err(|_| strings::DOWNLOAD_BLOCKED.get(lang).to_owned())?;
    output.warning.map_or(Ok(()), Err)
}

/// Rasterises the diagram asynchronously and downloads it.
fn download_png(session: &Session, lang: Lang, error_text: UseStateSetter<Option<String>>) {
    let options = ExportOptions {
        window: TimeWindow::around_cursor(session),
        lang,
        theme: preferences::resolve_theme(preferences::theme()),
    };
    let name = ExportFormat::Png.file_name(session);
    let output = generate(session, ExportFormat::Png, options, site_url().as_deref());
    spawn_local(async move {
        let saved = match output {
            Ok(output) => match host::svg_to_png(&output.text).await {
                Ok(blob) => files::download_blob(&name, blob.unchecked_ref()),
                Err(error) => Err(error),
            }
            .map_err(|_| strings::DOWNLOAD_BLOCKED.get(lang).to_owned()),
            Err(reason) => Err(reason),
        };
        error_text.set(saved.err());
    });
}

fn row(export: ExportFormat, save: &Callback<ExportFormat>, lang: Lang) -> Html {
    let (name, help) = export.labels();
    let (suffix, ..) = export.file_info();
    let onclick = save.reform(move |_: MouseEvent| export);
    let help_id = format!("save-{suffix}-help");
    html! {
        <div class="export">
            <button type="button" class="btn" data-export={suffix} {onclick} aria-describedby={help_id.clone()}>
                { icon(Icon::File) }<span>{ name.get(lang) }</span>
            </button>
            <span class="help" id={help_id}>{ help.get(lang) }</span>
        </div>
    }
}

fn animation_row(handle: &SessionHandle, window: Option<TimeWindow>, lang: Lang) -> Html {
    let svg = ExportFormat::Animation;
    let save_svg = callback!([handle], move |(): ()| download(&handle.read(), svg, window, lang));
    let plan = callback!([handle], move |format: EncodedFormat| {
        let window = window.ok_or_else(|| strings::SPAN_INVALID.get(lang).to_owned())?;
        Ok::<_, String>(format.plan_run(&handle.read(), window, lang, site_url().as_deref()))
    });
    let svg_name = svg.file_name(&handle.read());
    html! {
        <div class="export"><AnimationDownloads labels={svg.labels()} svg_id={svg.file_info().0} {svg_name} {save_svg} {plan} {lang} /></div>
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
