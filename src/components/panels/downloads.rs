//! Download buttons for each export format of a run.

use std::io;

use faultscope_framework::lab::appearance::{RenderOptions, ScreenClass};
use faultscope_framework::lab::i18n::{Lang, LocalizedText};
use faultscope_framework::lab::units::format_scaled;
use faultscope_framework::render::export::AnimationOptions;
use faultscope_framework::render::spacetime::TimeWindow;
use faultscope_framework::render::{export, spacetime};
use faultscope_framework::run::lesson::Lesson;
use faultscope_framework::run::session::Session;
use faultscope_framework::run::step_range::StepRange;
use faultscope_scene::Theme;
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::spawn_local;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::PanelProps;
use crate::components::icons::{Icon, icon};
use crate::platform::{files, host};
use crate::state::preferences;
use crate::strings;

/// The width and height of an exported diagram, in pixels.
const DIAGRAM_SIZE: (f64, f64) = (760.0, 520.0);
/// The width of an exported space-time diagram, in pixels.
const SPACETIME_WIDTH: f64 = 1104.0;

/// A downloadable format.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ExportFormat {
    Run,
    Svg,
    Png,
    Spacetime,
    Animation,
    Events,
    States,
    History,
    Shiviz,
    Mermaid,
}

impl ExportFormat {
    const ALL: [Self; 10] = [
        Self::Run,
        Self::Svg,
        Self::Png,
        Self::Spacetime,
        Self::Animation,
        Self::Events,
        Self::States,
        Self::History,
        Self::Shiviz,
        Self::Mermaid,
    ];

    /// Returns the file name suffix, extension and media type.
    const fn file_info(self) -> (&'static str, &'static str, &'static str) {
        match self {
            Self::Run => ("run", "run", "text/plain"),
            Self::Svg => ("picture", "svg", "image/svg+xml"),
            Self::Png => ("picture-2x", "png", "image/png"),
            Self::Spacetime => ("spacetime", "svg", "image/svg+xml"),
            Self::Animation => ("animation", "svg", "image/svg+xml"),
            Self::Events => ("events", "jsonl", "application/x-ndjson"),
            Self::States => ("states", "jsonl", "application/x-ndjson"),
            Self::History => ("history", "jsonl", "application/x-ndjson"),
            Self::Shiviz => ("shiviz", "log", "text/plain"),
            Self::Mermaid => ("sequence", "mmd", "text/plain"),
        }
    }

    /// Returns the title and help text.
    const fn labels(self) -> (LocalizedText, LocalizedText) {
        match self {
            Self::Run => (strings::FILE_RUN, strings::FILE_RUN_HELP),
            Self::Svg => (strings::FILE_PICTURE, strings::FILE_PICTURE_HELP),
            Self::Png => (strings::FILE_PNG, strings::FILE_PNG_HELP),
            Self::Spacetime => (strings::FILE_SPACETIME, strings::FILE_SPACETIME_HELP),
            Self::Animation => (strings::FILE_ANIMATION, strings::FILE_ANIMATION_HELP),
            Self::Events => (strings::FILE_EVENTS, strings::FILE_EVENTS_HELP),
            Self::States => (strings::FILE_STATES, strings::FILE_STATES_HELP),
            Self::History => (strings::FILE_HISTORY, strings::FILE_HISTORY_HELP),
            Self::Shiviz => (strings::FILE_SHIVIZ, strings::FILE_SHIVIZ_HELP),
            Self::Mermaid => (strings::FILE_MERMAID, strings::FILE_MERMAID_HELP),
        }
    }

    /// Returns a file name such as `raft-basic-s42-events.jsonl`.
    fn file_name(self, session: &Session) -> String {
        let (suffix, extension, _) = self.file_info();
        let (lab, variant) = (session.lab().id, session.variant().info().id);
        format!("{lab}-{variant}-s{}-{suffix}.{extension}", session.seed())
    }
}

/// An export's content, with a warning if it was truncated.
struct ExportOutput {
    text: String,
    warning: Option<String>,
}

/// The time window, language and theme of an export.
#[derive(Clone, Copy, Debug, PartialEq)]
struct ExportOptions {
    window: TimeWindow,
    lang: Lang,
    theme: Theme,
}

/// Generates an export, or returns a localised error.
fn generate(session: &Session, export: ExportFormat, options: ExportOptions) -> Result<ExportOutput, String> {
    let ExportOptions { window, lang, theme } = options;
    let mut warning = None;
    let text = match export {
        ExportFormat::Run => export::run_file(session),
        // The browser rasterises the PNG from the same SVG.
        ExportFormat::Svg | ExportFormat::Png => {
            let frame = RenderOptions { now_us: session.now_us(), is_paused: true, ..diagram_frame(lang) };
            export::diagram_svg(session, &frame, theme)
        }
        ExportFormat::Spacetime => {
            let frame = spacetime::SpacetimeOptions {
                width: SPACETIME_WIDTH,
                lang,
                playhead_us: Some(session.now_us()),
                cone_step: None,
            };
            export::spacetime(session, window, &frame, theme).map_err(|error| error.message(lang))?
        }
        ExportFormat::Animation => {
            export::animation(session, &AnimationOptions::new(window), &diagram_frame(lang), theme)
                .map_err(|error| error.message(lang))?
        }
        ExportFormat::Events => write_to_string(|out| export::events(session, session.len(), out))?,
        ExportFormat::States => write_to_string(|out| export::states(session, session.len(), out))?,
        ExportFormat::History => write_to_string(|out| export::history(session, session.len(), out))?,
        ExportFormat::Shiviz => write_to_string(|out| export::shiviz(session, session.len(), lang, out))?,
        ExportFormat::Mermaid => write_to_string(|out| {
            let span = StepRange::from_times(session, window.from_us, window.until_us);
            let written = export::mermaid(session, span, lang, out)?;
            warning = (written < span.last).then(|| export::mermaid_ending(written, span.last, lang));
            Ok(())
        })?,
    };
    Ok(ExportOutput { text, warning })
}

fn diagram_frame(lang: Lang) -> RenderOptions {
    let (width, height) = DIAGRAM_SIZE;
    RenderOptions { width, height, class: ScreenClass::Desktop, lang, ..RenderOptions::default() }
}

/// Collects a writer's output in a string. Only invalid UTF-8 should make this fail.
fn write_to_string(write: impl FnOnce(&mut dyn io::Write) -> io::Result<()>) -> Result<String, String> {
    let mut bytes = Vec::new();
    write(&mut bytes).map_err(|error| error.to_string())?;
    String::from_utf8(bytes).map_err(|error| error.to_string())
}

/// Parses two times in milliseconds. Returns `None` unless both are valid and increasing.
fn parse_window(from_ms: &str, until_ms: &str) -> Option<TimeWindow> {
    let micros = |text: &str| -> Option<u64> {
        let ms: f64 = text.trim().parse().ok()?;
        ((0.0..=1e12).contains(&ms)).then_some((ms * 1000.0).round() as u64)
    };
    let (from_us, until_us) = (micros(from_ms)?, micros(until_ms)?);
    (from_us < until_us).then_some(TimeWindow { from_us, until_us })
}

/// The list of exports and the fields for their time window.
#[component]
pub(super) fn Downloads(props: &PanelProps) -> Html {
    let lang = props.lang;
    let default_window = TimeWindow::around_cursor(&props.handle.read());
    let from = use_state(|| format_scaled(default_window.from_us, 3));
    let until = use_state(|| format_scaled(default_window.until_us, 3));
    let error_text = use_state(|| None::<String>);
    let window = parse_window(&from, &until);
    let save = {
        let (handle, error_text) = (props.handle.clone(), error_text.setter());
        Callback::from(move |export: ExportFormat| {
            let session = handle.read();
            match export {
                ExportFormat::Png => download_png(&session, lang, error_text.clone()),
                _ => error_text.set(download(&session, export, window, lang).err()),
            }
        })
    };
    let window_error = window.is_none().then(|| strings::SPAN_INVALID.get(lang).to_owned());
    html! {
        <section class="downloads" aria-labelledby="downloads">
            <h3 class="label" id="downloads">{ strings::EXPORT.get(lang) }</h3>
            <div class="setting">
                <span class="name">{ strings::SPAN.get(lang) }</span>
                <div class="control">
                    { time_field("span-from", strings::SPAN_FROM.get(lang), &from, &error_text) }
                    { time_field("span-until", strings::SPAN_UNTIL.get(lang), &until, &error_text) }
                </div>
                <p class="help" id="span-help">{ strings::SPAN_HELP.get(lang) }</p>
            </div>
            <p class="error-text" role="alert">{ window_error.or_else(|| (*error_text).clone()) }</p>
            <ul>{ for ExportFormat::ALL.map(|export| row(export, &save, lang)) }</ul>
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

/// Download buttons for a lesson's file and its animation.
#[component]
pub(super) fn LessonDownloads(props: &LessonDownloadsProps) -> Html {
    let error_text = use_state(|| None::<String>);
    let lang = props.lang;
    let button = |label: LocalizedText, extension: &'static str| {
        let (props, error_text) = (props.clone(), error_text.setter());
        let onclick =
            Callback::from(move |_: MouseEvent| error_text.set(download_lesson(&props, extension).err()));
        html! {
            <button type="button" class="btn" data-lesson-export={extension} {onclick}>
                { icon(Icon::File) }<span>{ label.get(lang) }</span>
            </button>
        }
    };
    html! {
        <div class="lesson-downloads">
            <div class="btn-row">
                if props.source.is_some() { { button(strings::FILE_LESSON, "lesson") } }
                { button(strings::FILE_LESSON_ANIMATION, "svg") }
            </div>
            <p class="error-text" role="alert">{ (*error_text).clone() }</p>
        </div>
    }
}

fn download_lesson(props: &LessonDownloadsProps, extension: &str) -> Result<(), String> {
    let LessonDownloadsProps { lesson, source, lang } = props;
    let (media_type, text) = match source.clone().filter(|_| extension == "lesson") {
        Some(source) => ("text/plain", source),
        None => {
            let lab =
                faultscope_labs::catalogue::lab_of(&lesson.run).map_err(|error| error.message(*lang))?;
            let theme = preferences::resolve_theme(preferences::theme());
            let svg = export::lesson_animation(lab, lesson, &diagram_frame(*lang), theme);
            ("image/svg+xml", svg.map_err(|error| error.message(*lang))?)
        }
    };
    files::download_text(&format!("{}-{}.{extension}", lesson.run.lab, lesson.id), media_type, &text)
        .map_err(|_| strings::DOWNLOAD_BLOCKED.get(*lang).to_owned())
}

/// Generates and downloads an export. An `Err` may also be a warning about a file that was saved.
fn download(
    session: &Session,
    export: ExportFormat,
    window: Option<TimeWindow>,
    lang: Lang,
) -> Result<(), String> {
    let window = window.unwrap_or_else(|| TimeWindow::around_cursor(session));
    let theme = preferences::resolve_theme(preferences::theme());
    let output = generate(session, export, ExportOptions { window, lang, theme })?;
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
    let (name, output) =
        (ExportFormat::Png.file_name(session), generate(session, ExportFormat::Png, options));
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
        <li>
            <button type="button" class="btn" data-export={suffix} {onclick} aria-describedby={help_id.clone()}>
                { icon(Icon::File) }<span>{ name.get(lang) }</span>
            </button>
            <span class="help" id={help_id}>{ help.get(lang) }</span>
        </li>
    }
}

fn time_field(
    id: &'static str,
    label: &'static str,
    value: &UseStateHandle<String>,
    error_text: &UseStateHandle<Option<String>>,
) -> Html {
    let (setter, error_text) = (value.setter(), error_text.setter());
    let oninput = Callback::from(move |event: InputEvent| {
        if let Some(input) = event.target_dyn_into::<HtmlInputElement>() {
            setter.set(input.value());
            error_text.set(None);
        }
    });
    html! {
        <label class="span-end" for={id}>
            <span>{ label }</span>
            <input class="field code" {id} type="text" inputmode="decimal" autocomplete="off"
                value={(**value).clone()} {oninput} aria-describedby="span-help" />
        </label>
    }
}

#[cfg(test)]
mod tests {
    use faultscope_labs::LABS;

    use super::*;

    #[test]
    fn window_requires_valid_increasing_times() {
        assert_eq!(parse_window("0", "1.5"), Some(TimeWindow { from_us: 0, until_us: 1_500 }));
        assert_eq!(parse_window(" 12 ", "13"), Some(TimeWindow { from_us: 12_000, until_us: 13_000 }));
        for (from, until) in
            [("", "1"), ("2", "1"), ("1", "1"), ("-1", "3"), ("x", "3"), ("0", "1e300"), ("NaN", "4")]
        {
            assert_eq!(parse_window(from, until), None, "{from} to {until}");
        }
        assert_eq!(
            parse_window(&format_scaled(153_200, 3), &format_scaled(400_000, 3)).map(|window| window.from_us),
            Some(153_200)
        );
    }

    #[test]
    fn every_lab_exports_in_every_format() {
        for lab in LABS {
            let text = format!("{}:{};r1;s7;t40", lab.id, lab.variants[0].info().id);
            let session = faultscope_labs::open(&text).unwrap();
            let window = TimeWindow::around_cursor(&session);
            for export in ExportFormat::ALL {
                let output =
                    generate(&session, export, ExportOptions { window, lang: Lang::En, theme: Theme::Light })
                        .unwrap_or_else(|error| panic!("{} {export:?}: {error}", lab.id));
                let start = match export {
                    ExportFormat::Run => text.as_str(),
                    ExportFormat::Svg
                    | ExportFormat::Png
                    | ExportFormat::Spacetime
                    | ExportFormat::Animation => "<svg ",
                    ExportFormat::Events | ExportFormat::States => "{",
                    ExportFormat::History => "",
                    ExportFormat::Shiviz => export::SHIVIZ_EXPRESSION,
                    ExportFormat::Mermaid => "sequenceDiagram\n",
                };
                assert!(output.text.starts_with(start), "{} {export:?}", lab.id);
                assert!(export.file_name(&session).starts_with(&format!("{}-", lab.id)));
            }
        }
    }
}
