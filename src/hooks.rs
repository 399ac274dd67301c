//! The ways in which an extension adds to the page. [`crate::extensions`] lists those that are built.

use faultscope_controller::intent::ErasedValue;
use faultscope_store::ProgressFile;
use web_sys::File;

use crate::page_context::{PageRenderer, SharedRun};
use crate::platform::lazy_code::LazyCode;
use crate::prelude::*;

/// A page with a chunk of its own, which interprets its URL fragment and sets the document's title.
pub(crate) struct LazyPage {
    /// The start of each fragment that leads to it, without the `#`.
    pub(crate) prefixes: &'static [&'static str],
    pub(crate) code: LazyCode<PageRenderer>,
}

/// A dialog above any page, which [`Intent::Dialog`] opens.
pub(crate) struct LazyDialog {
    pub(crate) id: &'static str,
    pub(crate) code: LazyCode<DialogRenderer>,
}

/// Renders a dialog whose chunk has loaded.
pub(crate) type DialogRenderer = fn(DialogProps) -> Html;

/// Properties of a [`LazyDialog`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct DialogProps {
    /// What it shows, as a type that the extension defines.
    pub(crate) input: ErasedValue,
    pub(crate) lang: Lang,
    /// Whether to show only its picture, in place, instead of a dialog.
    pub(crate) is_inline: bool,
    /// Receives the intent that closes the dialog.
    pub(crate) on_intent: Callback<Intent>,
}

/// Returns the intent that opens a chosen or dropped file, given its first bytes, or `None` if it is of another kind.
pub(crate) type FileImporter = fn(&File, &[u8]) -> Option<Intent>;

/// Reads a file other than a progress file as stored work and a sentence on whose it is, or says why it cannot. Returns `None` if
/// it is of another kind.
pub(crate) type WorkReader = fn(&[u8], Lang) -> Option<Result<(ProgressFile, String), String>>;

/// What lets the user write or load the program that a lab's servers run.
pub(crate) trait ProgramSupport: Sync {
    /// Returns whether a link names a compiled program that is not loaded yet.
    fn is_missing(&self, link: &str) -> bool;

    /// Renders the card that loads a program, and then opens its run.
    fn card(&self, props: ProgramCardProps) -> Html;
}

/// A program to load. Nothing is requested while both fields are `None`.
#[derive(Clone, Default, PartialEq)]
pub(crate) struct ProgramRequest {
    /// The link that cannot open without the program.
    pub(crate) link: Option<String>,
    /// The `File` that the user has chosen or dropped.
    pub(crate) file: Option<ErasedValue>,
}

/// Properties of the card that loads a program.
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct ProgramCardProps {
    pub(crate) request: ProgramRequest,
    /// The displayed run, if any.
    pub(crate) run: Option<SharedRun>,
    pub(crate) lang: Lang,
    /// Receives intents that affect the whole application.
    pub(crate) on_intent: Callback<Intent>,
    pub(crate) dismiss: Callback<()>,
}

/// A place in the core's markup to which an extension can add.
#[derive(Clone, Copy)]
pub(crate) enum Slot<'a> {
    /// The sections of the page `#programmers`.
    ProgrammersPage(&'a Callback<Intent>),
    /// The list of the kinds of file that *Share* can open.
    OpenFile(&'a Callback<Intent>),
    /// Below the verdict on the property with this id, which checks a history of operations.
    Verdict(&'a SessionHandle, &'static str, &'a Callback<Intent>),
    /// The links below a practice question.
    PracticeLinks,
    /// The link on the error card of a file that is no run, and starts with this text.
    UnknownFile(&'a str),
}

/// Returns what an extension adds to a slot, if anything.
pub(crate) type SlotFiller = fn(Slot<'_>, Lang) -> Option<Html>;
