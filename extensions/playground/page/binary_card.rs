//! The card that loads a program, from the user's file or from storage, and then opens its run.

use faultscope_catalogue::{self as catalogue, CODING_LAB_ID};
use faultscope_editor::binary::{self, missing_binary};
use faultscope_editor::program_file::{encode_binary, first_run, replace_program, run_for_file};
use faultscope_lab::i18n::LocalizedString;
use js_sys::Uint8Array;
use wasm_bindgen_futures::JsFuture;
use web_sys::File;

use super::binary_picker::binary_picker;
use super::binary_store;
use crate::components::error_card::LoadFailure;
use crate::hooks::ProgramCardProps;
use crate::prelude::*;

/// A file that is ready to run.
pub(crate) struct Loaded {
    lab: &'static Lab,
    /// The value of the code setting.
    code: String,
    /// The digest of a binary, or an empty string for JavaScript.
    digest: String,
}

/// What the card shows.
pub(crate) enum Status {
    Loading,
    /// The link's file is not in storage.
    Missing,
    Failed(LocalizedString),
    /// The card stays only if the file is not the link's, or if its challenge is unknown.
    Loaded(Loaded),
}

/// The card.
pub(crate) struct BinaryCard {
    element: NodeRef,
    status: Status,
    /// The digest of the binary that the link is waiting for.
    expected: Option<String>,
    /// The name of the user's file, or an empty string if there is none.
    name: String,
    /// The sequence number of the latest load. The results of earlier ones are ignored.
    number: u32,
}

impl Component for BinaryCard {
    type Message = (u32, Status);
    type Properties = ProgramCardProps;

    fn create(ctx: &Context<Self>) -> Self {
        let element = NodeRef::default();
        let mut card =
            Self { element, status: Status::Loading, expected: None, name: String::new(), number: 0 };
        card.start(ctx, users_file(ctx.props()));
        card
    }

    fn changed(&mut self, ctx: &Context<Self>, old: &ProgramCardProps) -> bool {
        if ctx.props().request != old.request {
            self.start(ctx, users_file(ctx.props()));
        }
        true
    }

    fn update(&mut self, ctx: &Context<Self>, (number, status): (u32, Status)) -> bool {
        if number != self.number {
            return false;
        }
        let ProgramCardProps { request, run, on_intent, .. } = ctx.props();
        let next = match (&status, &request.link) {
            (Status::Loaded(_), Some(link)) => match missing_binary(link) {
                None => Some(link.clone()),
                // A comparison can name a second binary.
                other if other != self.expected => {
                    self.start(ctx, None);
                    return true;
                }
                Some(_) => None,
            },
            (Status::Loaded(Loaded { lab, code, .. }), None) => {
                run_for_file(lab, run.as_ref().map(|run| run.0.spec()).as_deref(), &self.name, code)
            }
            _ => None,
        };
        match next {
            Some(link) => on_intent.emit(Intent::Open(link)),
            None => self.status = status,
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let ProgramCardProps { request, lang, on_intent, dismiss, .. } = ctx.props();
        let lang = *lang;
        let (state, title, text) = self.describe(lang);
        let open = |label: &'static str, link: String| {
            let onclick = on_intent.reform(move |_: MouseEvent| Intent::Open(link.clone()));
            html! { <button type="button" class="btn" {onclick}>{ label }</button> }
        };
        let picker = binary_picker("btn primary", strings::BINARY_CHOOSE.get(lang), on_intent);
        let actions = match (&self.status, &request.link) {
            (Status::Loading, _) => html! { <progress aria-label={title.get(lang)} /> },
            (Status::Missing | Status::Failed(_), _) => picker,
            (Status::Loaded(Loaded { lab, code, .. }), Some(link)) => {
                let other = replace_program(lab, link, code)
                    .map(|run| open(strings::BINARY_RUN_OTHER.get(lang), run));
                html! { <>{ picker }{ other }</> }
            }
            (Status::Loaded(Loaded { lab, code, .. }), None) => {
                let challenges = lab.variants.iter().map(|variant| variant.info());
                challenges.map(|info| open(info.title.get(lang), first_run(lab, info.id, code))).collect()
            }
        };
        html! {
            <div class="binary-card" data-state={state} ref={self.element.clone()}>
                <div role="alert"><b>{ fill!(title, lang, name = self.name) }</b><p>{ text }</p></div>
                <div class="binary-actions">
                    { actions }
                    // An embed has nothing to show in place of its run.
                    if !host::is_embedded() || ctx.props().run.is_some() {
                        <button type="button" class="btn" onclick={dismiss.reform(|_: MouseEvent| ())}>{ strings::CLOSE.get(lang) }</button>
                    }
                </div>
            </div>
        }
    }

    fn rendered(&mut self, _: &Context<Self>, is_first: bool) {
        // The file may have been dropped far down the home page.
        if let Some(element) = self.element.cast::<Element>().filter(|_| is_first && !host::is_embedded()) {
            element.scroll_into_view_with_bool(false);
        }
    }
}

impl BinaryCard {
    /// Starts loading `file`, or else the link's binary from storage.
    fn start(&mut self, ctx: &Context<Self>, file: Option<File>) {
        self.number += 1;
        self.status = Status::Loading;
        self.name = file.as_ref().map(File::name).unwrap_or_default();
        self.expected = ctx.props().request.link.as_deref().and_then(missing_binary);
        let number = self.number;
        let expected = self.expected.clone().unwrap_or_default();
        ctx.link().send_future(async move {
            let file = if file.is_some() { file } else { binary_store::find(&expected).await };
            let Some(file) = file else { return (number, Status::Missing) };
            (number, load(&file, expected.is_empty()).await.map_or_else(Status::Failed, Status::Loaded))
        });
    }

    /// Returns the name of the state, the title and the explanation.
    fn describe(&self, lang: Lang) -> (&'static str, LocalizedText, String) {
        let expected = ("expected", self.expected.as_deref().unwrap_or_default());
        match &self.status {
            Status::Loading => {
                ("loading", strings::BINARY_LOADING, strings::BINARY_PRIVATE.get(lang).to_owned())
            }
            Status::Missing => {
                ("missing", strings::BINARY_MISSING, strings::BINARY_MISSING_HELP.fill(lang, &[expected]))
            }
            Status::Failed(reason) => ("failed", strings::BINARY_FAILED, reason.get(lang).to_owned()),
            Status::Loaded(Loaded { digest, .. }) if self.expected.is_some() => {
                let text = strings::BINARY_DIFFERENT_HELP.fill(lang, &[expected, ("actual", digest)]);
                ("different", strings::BINARY_DIFFERENT, text)
            }
            Status::Loaded(_) => ("challenge", strings::BINARY_WHICH_CHALLENGE, String::new()),
        }
    }
}

fn users_file(props: &ProgramCardProps) -> Option<File> {
    props.request.file.as_ref()?.0.downcast_ref::<File>().cloned()
}

/// Compiles and keeps a binary, or reads JavaScript, and loads the lab that runs it.
async fn load(file: &File, allows_script: bool) -> Result<Loaded, LocalizedString> {
    let error = |text: LocalizedText| LocalizedString::from_fn(&|lang| text.get(lang).to_owned());
    let unreadable = |_| error(strings::BINARY_UNREADABLE);
    // One byte more than the limit is enough for the loader to refuse the file.
    let start = file.slice_with_i32_and_i32(0, binary::MAX_BYTES as i32 + 1).map_err(unreadable)?;
    let buffer = JsFuture::from(start.array_buffer()).await.map_err(unreadable)?;
    let bytes = Uint8Array::new(&buffer).to_vec();
    let refused = |error: binary::BinaryError| LocalizedString::from_fn(&|lang| error.message(lang));
    let (code, digest) = if allows_script && binary::is_script(&file.name()) {
        (binary::encode_script(&String::from_utf8_lossy(&bytes)).map_err(refused)?, String::new())
    } else {
        let digest = binary::load(bytes, None).await.map_err(refused)?;
        binary_store::keep(&digest, &file.name(), &buffer).await;
        (encode_binary(&digest), digest)
    };
    // Opening the run loads its challenge.
    let lab = catalogue::load_lab(CODING_LAB_ID).await.ok().flatten();
    Ok(Loaded { lab: lab.ok_or_else(|| error(LoadFailure::last().message()))?, code, digest })
}
