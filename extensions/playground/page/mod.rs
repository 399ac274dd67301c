//! What the playground adds to the page: the editor, and the card that loads a program from a file.

mod binary_card;
mod binary_picker;
mod binary_store;
mod code_panel;

use faultscope_catalogue::{CODING_LAB, ChunkLoadError};
use faultscope_controller::intent::ErasedValue;
use faultscope_editor::binary;
use faultscope_editor::worker::ProgramService;
use wasm_split_helpers::wasm_split;
use web_sys::File;

use self::binary_card::BinaryCard;
use self::code_panel::CodePanel;
pub(super) use self::code_panel::{OWN_RUNS, PROGRAM};
#[cfg_attr(not(feature = "assignments"), expect(unused_imports))]
pub(super) use self::code_panel::{claim_editor_text, keep_program, set_draft_owner};
use crate::components::chunk_loader::ChunkLoader;
use crate::hooks::{ProgramCardProps, ProgramSupport, Slot};
use crate::page_context::PanelRenderer;
use crate::platform::lazy_code::{LazyCode, Load};
use crate::prelude::*;

pub(super) const EXAMPLE_COMMAND: &str = "faultscope check playground --variant echo --node echo.js";

pub(super) static WORKER_SERVICE: ProgramService =
    ProgramService { read_binary: |digest| Box::pin(binary_store::read(digest)) };

pub(super) static EDITOR: LazyCode<PanelRenderer> =
    LazyCode::new(|| Box::pin(async { Ok(load_editor().await?.0) }));

static CARD: LazyCode<CardRenderer> = LazyCode::new(|| Box::pin(async { Ok(load_editor().await?.1) }));

type CardRenderer = fn(ProgramCardProps) -> Html;

/// Loads the editor's script, which also keeps the user's files, and then the chunk.
async fn load_editor() -> Result<(PanelRenderer, CardRenderer), ChunkLoadError> {
    host::load_editor().await.map_err(|_| ChunkLoadError)?;
    load_editor_chunk().await
}

#[wasm_split(editor, fallible)]
fn load_editor_chunk() -> Result<(PanelRenderer, CardRenderer), ChunkLoadError> {
    Ok((|panel| html! { <CodePanel ..panel /> }, |props| html! { <BinaryCard ..props /> }))
}

pub(super) struct ProgramFiles;

impl ProgramSupport for ProgramFiles {
    fn is_missing(&self, link: &str) -> bool {
        binary::missing_binary(link).is_some()
    }

    fn card(&self, props: ProgramCardProps) -> Html {
        let code: &dyn Load = &CARD;
        let lang = props.lang;
        let on_intent = props.on_intent.clone();
        let content = Some(Callback::from(move |()| CARD.get().map(|render| render(props.clone()))));
        html! { <ChunkLoader {code} {lang} {on_intent} {content} /> }
    }
}

pub(super) fn import_file(file: &File, start: &[u8]) -> Option<Intent> {
    let is_program = binary::is_binary(&file.name(), start) || binary::is_script(&file.name());
    is_program.then(|| Intent::OpenProgram(ErasedValue(Rc::new(file.clone()))))
}

pub(super) fn fill_slot(slot: Slot<'_>, lang: Lang) -> Option<Html> {
    let Slot::ProgrammersPage(_) = slot else { return None };
    let lab = CODING_LAB.as_ref()?;
    Some(html! {
        <section>
            <h2>{ lab.title.get(lang) }</h2>
            <p>{ strings::OWN_CODE_HELP.get(lang) }</p>
            <a class="btn primary" href={format!("#{}", lab.id)}>{ strings::OWN_CODE_OPEN.get(lang) }</a>
        </section>
    })
}
