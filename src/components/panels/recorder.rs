//! The lesson recorder: the author plays a run and adds captions, and gets a lesson without writing its syntax.
//!
//! Each lab has one draft, which is stored on the device after every change.

use faultscope_controller::url;
use faultscope_framework::run::lesson_link;
use faultscope_lesson::{Caption, Draft, Lesson};
use faultscope_store::{Document, Version};

use super::PanelProps;
use super::copy_field::CopyField;
use super::downloads::LessonDownloads;
use super::share::fenced_block;
use crate::components::earlier_versions::earlier_versions;
use crate::components::icons::icon;
use crate::platform::styles;
use crate::prelude::*;
use crate::state::kinds::{RECORDING, UNDATED_RECORDINGS};
use crate::state::work;

/// The maximum number of nodes that have a field for their name.
const MAX_NAMED_NODES: usize = 16;

/// Returns a lab's stored draft, as JSON, with its earlier versions.
fn stored_versions(lab: &str) -> Document {
    let mut document = work::read(&RECORDING, &format!(".{lab}"));
    for (_, draft) in work::read(&UNDATED_RECORDINGS, "").0.into_iter().filter(|(id, _)| id == lab) {
        document.insert(Version { saved_ms: 0, text: draft.to_string() });
    }
    document
}

/// A handle for editing one lab's stored draft.
#[derive(Clone)]
struct Editor {
    lab: &'static str,
    /// The draft as it was before the latest deletion, kept for undo until the next edit.
    before_deletion: UseStateHandle<Option<Draft>>,
}

impl Editor {
    fn draft(&self) -> Draft {
        let document = stored_versions(self.lab);
        document.text().and_then(|json| serde_json::from_str(json).ok()).unwrap_or_default()
    }

    /// Changes and stores the draft, and re-renders the recorder.
    fn edit(&self, change: &mut dyn FnMut(&mut Draft)) {
        let mut draft = self.draft();
        let before = draft.clone();
        change(&mut draft);
        // Strings and integers always serialise.
        let [base, json] = [&before, &draft].map(|it| serde_json::to_string(it).unwrap_or_default());
        work::edit(&RECORDING, &format!(".{}", self.lab), |it| it.edit(&base, json, work::now_ms()));
        self.before_deletion.set((draft.captions.len() < before.captions.len()).then_some(before));
    }

    fn on_restore(&self) -> Callback<String> {
        callback!([editor = self.clone()], move |json| {
            work::edit(&RECORDING, &format!(".{}", editor.lab), |it| it.replace(json, work::now_ms()));
            editor.before_deletion.set(None);
        })
    }

    fn on_click(&self, change: impl Fn(&mut Draft) + 'static) -> Callback<MouseEvent> {
        callback!([editor = self.clone()], move |_| editor.edit(&mut |draft| change(draft)))
    }

    fn on_input(&self, change: impl Fn(&mut Draft, &str) + 'static) -> Callback<InputEvent> {
        callback!([editor = self.clone()], move |event: InputEvent| {
            let value = field_value(&event);
            editor.edit(&mut |draft| change(draft, &value));
        })
    }
}

/// The recorder, which takes the place of the lesson panel.
#[component]
pub(crate) fn Recorder(props: &PanelProps) -> Html {
    styles::adopt("recorder", include_str!("../../../static/css/recorder.css"));
    work::use_changes();
    let session = props.handle.read();
    let lang = props.lang;
    let editor = Editor { lab: session.lab().id, before_deletion: use_state(|| None) };
    let draft = editor.draft();
    let container = use_node_ref();
    let added = use_mut_ref(|| None::<usize>);
    {
        let container = container.clone();
        let added = added.clone();
        use_effect_with(draft.captions.len(), move |_| {
            if let Some(container) = container.cast::<Element>() {
                let selector = added.take().map(|index| format!("li:nth-child({}) textarea", index + 1));
                focus::set_within(&container, selector.as_deref().unwrap_or("h2"));
            }
        });
    }
    {
        // A link stores the cursor's step but not its exact time, so a reload may leave it before the last
        // caption. Seek to that caption, so that new actions come after it.
        let last_us = draft.captions.last().map(|caption| caption.at_us);
        let resume_us =
            last_us.filter(|&at_us| session.now_us() < at_us && draft.diverging_run(&session).is_none());
        let on_intent = props.on_intent.clone();
        use_effect_with((), move |()| {
            resume_us.into_iter().for_each(|at_us| on_intent.emit(Intent::SeekTime(at_us)));
        });
    }
    {
        let names = draft.node_names();
        let on_intent = props.on_intent.clone();
        use_effect_with((names != session.custom_names()).then_some(names), move |names| {
            names.iter().for_each(|names| on_intent.emit(Intent::NodeNames(names.clone())));
        });
    }
    let add_caption = {
        let handle = props.handle.clone();
        let on_intent = props.on_intent.clone();
        editor.on_click(move |draft| {
            added.replace(Some(draft.add_caption(&handle.read())));
            on_intent.emit(Intent::Pause);
        })
    };
    let emit = |intent: Intent| props.on_intent.reform(move |_: MouseEvent| intent.clone());
    let text = draft.lesson_text();
    let saved = work::risk().is_none().then_some(strings::DRAFT_SAVED);
    let note = if draft.captions.is_empty() { Some(strings::RECORDER_HELP) } else { saved };
    html! {
        <section class="lesson recorder" ref={container} aria-label={strings::RECORD_LESSON.get(lang)}>
            <div class="recorder-header">
                <h2 tabindex="-1">{ strings::RECORD_LESSON.get(lang) }</h2>
                <button type="button" class="leave" onclick={emit(Intent::Record(false))}>{ strings::CLOSE.get(lang) }</button>
            </div>
            <p class="note">{ note.map(|note| note.get(lang)) }</p>
            { earlier_versions(stored_versions(editor.lab).earlier(), lang, &editor.on_restore()) }
            if let Some(run) = draft.diverging_run(&session) {
                <p class="note diverging">
                    { strings::RUN_DIFFERS.get(lang) }{ " " }
                    <button type="button" class="leave" onclick={emit(Intent::Open(run.to_owned()))}>{ strings::OPEN_RECORDED_RUN.get(lang) }</button>
                </p>
            }
            <ol class="captions">
                { for draft.captions.iter().enumerate().map(|(index, caption)| caption_row(index, caption, &editor, props)) }
            </ol>
            if let Some(before) = (*editor.before_deletion).clone() {
                <button type="button" class="leave undo-deletion" onclick={editor.on_click(move |draft| *draft = before.clone())}>{ strings::UNDO_DELETION.get(lang) }</button>
            }
            { title_and_names(&draft, &session, &editor, lang) }
            if let Some(text) = &text { { exports(text, lang) } }
            if !draft.captions.is_empty() {
                <button type="button" class="leave discard" onclick={editor.on_click(|draft| *draft = Draft::default())}>{ strings::DISCARD_DRAFT.get(lang) }</button>
            }
            <div class="recorder-actions">
                <button type="button" class="btn primary add-caption" onclick={add_caption}>{ icon(Icon::Plus) }<span>{ strings::ADD_CAPTION.get(lang) }</span></button>
                <button type="button" class="btn preview-lesson" disabled={text.is_none()} onclick={emit(Intent::PreviewLesson(text.clone().unwrap_or_default()))}>
                    { icon(Icon::Play) }<span>{ strings::PREVIEW.get(lang) }</span>
                </button>
            </div>
        </section>
    }
}

fn caption_row(index: usize, caption: &Caption, editor: &Editor, props: &PanelProps) -> Html {
    let lang = props.lang;
    let at_us = caption.at_us;
    let label = fill!(strings::CAPTION_AT, lang, number = index + 1, time = format_time(at_us));
    let oninput = editor.on_input(move |draft, value| {
        draft.captions.get_mut(index).into_iter().for_each(|caption| value.clone_into(&mut caption.text));
    });
    html! {
        <li>
            <button type="button" class="leave" onclick={props.on_intent.reform(move |_: MouseEvent| Intent::SeekTime(at_us))}>{ label.clone() }</button>
            <button type="button" class="close" onclick={editor.on_click(move |draft| draft.remove_caption(index))}
                aria-label={strings::DELETE_CAPTION.get(lang)} title={strings::DELETE_CAPTION.get(lang)}>{ icon(Icon::Close) }</button>
            <textarea class="field" rows="2" value={caption.text.clone()} {oninput} aria-label={label} placeholder={strings::CAPTION_PLACEHOLDER.get(lang)} />
        </li>
    }
}

fn title_and_names(draft: &Draft, session: &Session, editor: &Editor, lang: Lang) -> Html {
    let field = |label: String, value: String, placeholder: String, oninput: Callback<InputEvent>| {
        html! { <label><span>{ label }</span><input class="field" type="text" {value} {placeholder} {oninput} /></label> }
    };
    let name = |node: &faultscope_sim::Node| {
        let id = node.id.to_string();
        let value = draft.names.iter().find(|(known, _)| *known == id).map(|(_, name)| name.clone());
        let oninput = editor.on_input(move |draft, value| {
            draft.names.retain(|(known, _)| *known != id);
            draft.names.push((id.clone(), value.to_owned()));
        });
        field(
            session.display_id(node.id),
            value.unwrap_or_default(),
            session.node_name(node.id, lang),
            oninput,
        )
    };
    let on_title = editor.on_input(|draft, value| value.clone_into(&mut draft.title));
    html! {
        <details class="more names">
            <summary>{ strings::TITLE_AND_NAMES.get(lang) }</summary>
            { field(strings::LESSON_TITLE.get(lang).to_owned(), draft.title.clone(), session.lab().title.get(lang).to_owned(), on_title) }
            { for session.world().nodes().take(MAX_NAMED_NODES).map(name) }
        </details>
    }
}

fn exports(text: &str, lang: Lang) -> Html {
    let lesson = match Lesson::parse(text) {
        Ok(lesson) => lesson,
        Err(error) => return html! { <p class="error-text" role="alert">{ error.message(lang) }</p> },
    };
    let link = route::base_url() + &url::fragment(&lesson_link::join(&lesson.run.to_string(), text));
    html! {
        <>
            <CopyField id="lesson-block" title={strings::MARKDOWN_BLOCK} help={strings::MARKDOWN_BLOCK_HELP} text={fenced_block(text)} {lang} />
            <CopyField id="lesson-link" title={strings::LINK} help={strings::LESSON_LINK_HELP} text={link} {lang} />
            <LessonDownloads {lesson} source={text.to_owned()} {lang} />
        </>
    }
}
