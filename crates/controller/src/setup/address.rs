//! The address of a form: an editor's link, followed by the *entries* that a fresh page makes in that editor.
//!
//! ```text
//! setup:raft:basic;r1;s1;logs=1.1.2_1.1_1&show=by-entry&tap.candidate=2
//! setup:ring/servers&servers=9.YTox...
//! ```
//!
//! An entry is the text of a field, a tap, the user's spelling of a value that the link has, or the key of a
//! field whose text the user has not typed. Any text but a single word is [encoded](lesson_link::encode).
//!
//! An editor's own link need not hold everything, and no editor has to say what it omits. Instead, an address is opened in a
//! second form before it is given out, and is used only if that shows the same. The first one tried is the shortest: the
//! editor's link with the fields that differ from it. The second repeats what the user did.

use faultscope_framework::run::lesson_link;
use faultscope_framework::run::link::MAX_LINK_BYTES;
use faultscope_lab::i18n::{Lang, excerpt};
use faultscope_practice::setup::{Edit, Field, Setup};
use faultscope_practice::{Text, text};
use faultscope_sim::RunSpec;

use super::{Draft, SetupForm, edited};
use crate::strings;

/// What precedes the key of a tap.
const TAP_PREFIX: &str = "tap.";
/// What precedes the key of a field whose value is only spelled differently.
const SPELLING_PREFIX: &str = "as.";
/// The key of an entry that names a field which was filled in for the user.
const UNTYPED_KEY: &str = "untyped";
/// The most entries that an address may have. Each solves the case again.
const MAX_ENTRIES: usize = 200;
/// The width at which pictures are compared and taps are looked up, in pixels.
const PICTURE_WIDTH_PX: f64 = 880.0;

/// The address of a form.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Address {
    /// The fragment, without its `#`.
    pub fragment: String,
    /// Whether it shows the same as the form. It does not if, for example, the text is too long.
    pub is_faithful: bool,
    /// If it omits any text, what [`SetupForm::restore`] needs besides.
    pub unlinked_text: Option<String>,
}

/// One input of the user's.
#[derive(Clone)]
pub(super) enum Entry {
    Typed(Edit),
    Tapped(Edit),
    /// A text that means what its field already holds.
    Spelled(Edit),
    /// The key of a field that keeps its value, but no longer counts as typed.
    Untyped(&'static str),
}

/// How much of the form an entry has replaced, from the least to the most.
#[derive(Clone, Copy, PartialEq, PartialOrd)]
pub(super) enum Effect {
    /// Only its field's text.
    Refused,
    /// The case too, but not the picture.
    Mistaken,
    Answered,
}

/// How a form came to be as it is.
pub(super) struct Trail {
    /// The fragment with which it was opened, without any entries.
    start: String,
    /// The entries since then. A text replaces those just before it in the same field, unless they had more effect.
    entries: Vec<(Entry, Effect)>,
    /// The latest run spec that the editor has given for its case.
    spec: Option<RunSpec>,
    /// The latest case without a mistake. Its picture stays while a field is marked.
    valid: Case,
}

/// What an editor tells of its case.
#[derive(Default, PartialEq)]
struct Case {
    spec: Option<RunSpec>,
    /// The value of each field and, unless that is a menu, what was understood of it.
    values: Vec<(Edit, Option<Text>)>,
    selection: Option<Edit>,
}

impl Trail {
    pub(super) fn new(start: &str) -> Self {
        Self { start: start.to_owned(), entries: Vec::new(), spec: None, valid: Case::default() }
    }

    pub(super) fn push(&mut self, entry: Entry, effect: Effect) {
        while let (Entry::Typed(new), Some((Entry::Typed(last), last_effect))) = (&entry, self.entries.last())
            && new.key == last.key
            && *last_effect <= effect
        {
            self.entries.pop();
        }
        self.entries.push((entry, effect));
    }

    /// Returns the fragment that repeats the trail, unless that is too long for a link.
    fn fragment(&self, setup: &dyn Setup) -> Option<String> {
        let mut fragment = self.start.clone();
        for (entry, _) in &self.entries {
            let (prefix, key, text) = match entry {
                Entry::Typed(edit) => ("", edit.key, edit.text.as_str()),
                Entry::Tapped(edit) => (TAP_PREFIX, edit.key, edit.text.as_str()),
                Entry::Spelled(edit) => (SPELLING_PREFIX, edit.key, edit.text.as_str()),
                Entry::Untyped(field) => ("", UNTYPED_KEY, *field),
            };
            let text = setup.linked_text(text);
            let text = if is_word(&text) { text } else { lesson_link::encode(&text) };
            fragment += &format!("&{prefix}{key}={text}");
        }
        (self.entries.len() <= MAX_ENTRIES && fragment.len() <= MAX_LINK_BYTES).then_some(fragment)
    }
}

/// Returns whether a text is written as it is. An encoded one has a dot.
fn is_word(text: &str) -> bool {
    text.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-')
}

fn reading(field: &Field) -> Option<Text> {
    Some(field.notation()?.reading.clone())
}

impl SetupForm {
    /// Returns the address at which a fresh page shows the same fields, picture and answer. This solves the case again, so
    /// call it once the user has stopped typing.
    pub fn address(&self) -> Address {
        let start = match &self.trail.spec {
            Some(spec) => self.link_with(&spec.to_string()),
            None => self.link_to(self.editor),
        };
        let shortest = self.rebuilt_from(&start).and_then(|other| other.trail.fragment(&*self.setup));
        let mut found = None;
        for fragment in shortest.into_iter().chain(self.trail.fragment(&*self.setup)) {
            let Some(fresh) = Self::open(self.lab, &fragment).ok().filter(|it| self.looks_like(it)) else {
                continue;
            };
            if fresh.typed_texts() == self.typed_texts() {
                found = Some(fragment);
                break;
            }
            // The case matters more than its spelling.
            found.get_or_insert(fragment);
        }
        match found {
            Some(fragment) => {
                let mut texts = self.panel.fields.iter().map(|field| self.content(field).0);
                let is_reduced = texts.any(|text| self.setup.linked_text(text) != text);
                Address {
                    fragment,
                    is_faithful: true,
                    unlinked_text: is_reduced.then(|| self.unlinked_text()),
                }
            }
            None => {
                Address { fragment: start, is_faithful: false, unlinked_text: Some(self.unlinked_text()) }
            }
        }
    }

    /// Returns the fragment of [`Self::address`].
    pub fn link(&self) -> String {
        self.address().fragment
    }

    /// Returns whether the user has typed or tapped anything.
    pub const fn is_changed(&self) -> bool {
        !self.trail.entries.is_empty()
    }

    /// Returns the content of each field, and the selection: its key, a tab and the text, ended by a NUL.
    fn unlinked_text(&self) -> String {
        let mut saved = String::new();
        for field in &self.panel.fields {
            saved.extend([field.key, "\t", self.content(field).0, "\0"]);
        }
        if let Some(Edit { key, text }) = self.setup.selection() {
            saved.extend([key, "\t", text.as_str(), "\0"]);
        }
        saved
    }

    /// Enters an [`Address::unlinked_text`]. Skips unknown fields, which may come from another build.
    pub fn restore(&mut self, saved: &str) {
        for (key, text) in saved.split('\0').filter_map(|field| field.split_once('\t')) {
            if let Some(field) = self.panel.fields.iter().find(|it| it.key == key && it.value != text) {
                self.enter(Edit { key: field.key, text: text.to_owned() });
            } else if let Some(selection) = self.setup.selection().filter(|it| it.key == key) {
                self.tap(&Edit { key: selection.key, text: text.to_owned() });
            }
        }
    }

    /// Makes the entries of an address, which are separated by `&`.
    pub(super) fn replay(&mut self, entries: &str) -> Result<(), Text> {
        for (index, entry) in entries.split_terminator('&').enumerate() {
            match self.read_entry(entry).filter(|_| index < MAX_ENTRIES) {
                Some(Entry::Typed(edit)) => self.enter(edit),
                Some(Entry::Tapped(edit)) => self.tap(&edit),
                Some(Entry::Spelled(edit)) => self.spell(edit),
                Some(Entry::Untyped(key)) => self.untype(key),
                None => return Err(text!(strings::SETUP_BAD_ENTRY, entry = excerpt(entry))),
            }
        }
        Ok(())
    }

    /// Parses an entry, unless it is damaged, or is none that the user could make now.
    fn read_entry(&self, entry: &str) -> Option<Entry> {
        let (key, text) = entry.split_once('=')?;
        let text = if is_word(text) { text.to_owned() } else { lesson_link::decode(text)? };
        if key == UNTYPED_KEY {
            let draft = self.draft(&text).filter(|draft| draft.error.is_none())?;
            return Some(Entry::Untyped(draft.edit.key));
        }
        if let Some(key) = key.strip_prefix(SPELLING_PREFIX) {
            let edit = Edit { key: self.field(key)?.key, text };
            return self.is_spelling(&edit).then_some(Entry::Spelled(edit));
        }
        let Some(key) = key.strip_prefix(TAP_PREFIX) else {
            return Some(Entry::Typed(Edit { key: self.field(key)?.key, text }));
        };
        // A picture may have no target for what is selected, such as a server that is down.
        if let Some(selection) = self.setup.selection().filter(|selection| selection.key == key) {
            let edit = Edit { key: selection.key, text };
            let is_possible = self.setup.edit(&edit).is_ok_and(|it| it.selection().as_ref() == Some(&edit));
            return is_possible.then_some(Entry::Tapped(edit));
        }
        let mut edits =
            self.setup.draw(Lang::En, PICTURE_WIDTH_PX).targets.into_iter().map(|target| target.edit);
        edits.find(|edit| edit.key == key && edit.text == text).map(Entry::Tapped)
    }

    /// Returns whether `edit` is accepted, and understood as what its field holds.
    fn is_spelling(&self, edit: &Edit) -> bool {
        let Some(held) = self.field(edit.key).and_then(reading) else { return false };
        let is_same = |field: &Field| field.key == edit.key && reading(field).as_ref() == Some(&held);
        edited(&*self.setup, edit).is_ok_and(|setup| setup.panel().fields.iter().any(is_same))
    }

    /// Shows a [spelling](Self::is_spelling) in its field, as if the user had typed it, and leaves the case as it is.
    fn spell(&mut self, edit: Edit) {
        let accepted_value = self.field(edit.key).map(|field| field.value.clone()).unwrap_or_default();
        self.drafts.retain(|draft| draft.edit.key != edit.key);
        self.drafts.push(Draft { edit: edit.clone(), error: None, accepted_value });
        self.trail.push(Entry::Spelled(edit), Effect::Refused);
    }

    /// Forgets that the accepted text of a field was typed.
    fn untype(&mut self, key: &'static str) {
        self.drafts.retain(|draft| draft.edit.key != key);
        self.trail.push(Entry::Untyped(key), Effect::Refused);
    }

    /// Remembers the case, unless it has a mistake.
    pub(super) fn note_case(&mut self) {
        if self.mistake.is_none() {
            self.trail.valid = self.case();
            self.trail.spec = self.trail.valid.spec.clone().or(self.trail.spec.take());
        }
    }

    fn case(&self) -> Case {
        let value = |field: &Field| (Edit { key: field.key, text: field.value.clone() }, reading(field));
        let values = self.panel.fields.iter().map(value).collect();
        Case { spec: self.setup.link_spec(), values, selection: self.setup.selection() }
    }

    /// Opens the editor's link `start`, and enters only what differs from this form.
    fn rebuilt_from(&self, start: &str) -> Option<Self> {
        let mut other = Self::open(self.lab, start).ok()?;
        other.adopt(&self.trail.valid);
        other.adopt(&self.case());
        for edit in self.refused_edits() {
            other.enter(edit.clone());
        }
        for field in self.panel.fields.iter().filter(|field| field.notation().is_some()) {
            if self.draft(field.key).is_none() && other.draft(field.key).is_some_and(|it| it.error.is_none())
            {
                other.untype(field.key);
            }
        }
        for Draft { edit, .. } in self.drafts.iter().filter(|draft| draft.error.is_none()) {
            let linked = Edit { key: edit.key, text: self.setup.linked_text(&edit.text) };
            let is_entered = other.draft(edit.key).is_some_and(|draft| draft.edit == *edit);
            if !is_entered && other.is_spelling(&linked) {
                other.spell(linked);
            }
        }
        Some(other)
    }

    /// Makes the entries in which `case` differs.
    fn adopt(&mut self, case: &Case) {
        // An entry may add a field, or change one that came before it.
        for (edit, understood) in case.values.iter().chain(&case.values) {
            let Some(field) = self.field(edit.key) else { continue };
            let is_entered = self.draft(edit.key).is_some_and(|draft| draft.edit == *edit);
            // A run spec may hold a text in other words, and a search may have yet to fill one in.
            let is_in_spec = understood.is_some()
                && case.spec.is_some()
                && self.setup.link_spec() == case.spec
                && (self.setup.is_pending() || reading(field) == *understood);
            if field.value != edit.text && !is_entered && !is_in_spec {
                self.enter(edit.clone());
            }
        }
        if let Some(selection) = case.selection.as_ref().filter(|_| self.setup.selection() != case.selection)
        {
            self.tap(selection);
        }
    }

    /// Returns what has been typed in each text field, as far as a link may hold it.
    fn typed_texts(&self) -> Vec<Option<String>> {
        let fields = self.panel.fields.iter().filter(|field| field.notation().is_some());
        fields.map(|field| Some(self.setup.linked_text(&self.draft(field.key)?.edit.text))).collect()
    }

    /// Returns the refused texts of the fields, in the order of those.
    fn refused_edits(&self) -> Vec<&Edit> {
        let drafts = self.panel.fields.iter().filter_map(|field| self.draft(field.key));
        drafts.filter(|draft| draft.error.is_some()).map(|draft| &draft.edit).collect()
    }

    /// Returns whether two forms show the same case, errors, answer and picture. A search can take seconds, so an answer that
    /// is pending in either is not compared.
    fn looks_like(&self, other: &Self) -> bool {
        let [one, two] = [self, other].map(|form| {
            let mut case = form.case();
            let is_determined = case.spec.is_some();
            case.values.retain(|(_, reading)| reading.is_none() || !is_determined);
            for (edit, _) in &mut case.values {
                edit.text = form.setup.linked_text(&edit.text);
            }
            let refused =
                form.refused_edits().into_iter().map(|it| (it.key, form.setup.linked_text(&it.text)));
            (case, Vec::from_iter(refused), form.marked_field())
        });
        let shown = |form: &Self| {
            let drawing = form.setup.draw(Lang::En, PICTURE_WIDTH_PX);
            let readings = Vec::from_iter(form.panel.fields.iter().map(reading));
            (
                form.panel.answer.clone(),
                form.panel.play.clone(),
                form.setup.remarks(),
                readings,
                drawing.scene,
            )
        };
        one == two && (self.setup.is_pending() || other.setup.is_pending() || shown(self) == shown(other))
    }
}
