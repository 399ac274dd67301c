//! The state of *Your case*: the last good setup, and the text that the user is typing.
//!
//! In *Your case*, the user enters a case of their own, such as the logs of five Raft servers, and gets an answer about it. A
//! lab has one [`Editor`] for each kind of case. The editor opens a [`Setup`], which is always valid: editing a field returns
//! either a new setup or the reason why the text is refused.
//!
//! [`SetupForm`] keeps what was typed in each field as a *draft*, so that a field neither loses refused text nor is reformatted
//! during typing. Fields depend on each other, so after each accepted edit the other drafts are tried again. For example, text
//! that names a sixth server is refused at first, and accepted once another field has added that server.
//!
//! The form also appears in documents, as a `setup` *block* that shows only the fields that its author names.

mod address;
mod unused;

use faultscope_framework::run::names::{parse_spec, resolve_arguments};
use faultscope_lab::Lab;
use faultscope_lab::i18n::{Lang, unknown_name_message};
use faultscope_lab::open_error::OpenError;
use faultscope_lesson::block::SetupBlock;
use faultscope_practice::setup::{
    Drawing, Edit, Editor, Field, LINK_PREFIX, Panel, Setup, SetupResult, finish, words,
};
use faultscope_practice::{Text, text};
use faultscope_sim::RunSpec;

pub use self::address::Address;
use self::address::{Effect, Entry, Trail};
use self::unused::UnusedParts;
use crate::puzzle::STEPS_PARAM;
use crate::strings;

/// What a `setup` line names in order to show no field.
const NO_FIELDS: &str = "none";

/// What ends the fragment of a block that hides its answer.
const HIDDEN_ANSWER_SUFFIX: &str = " ?";

/// Returns the fragment that opens a `setup` block, as its author wrote it or at the address of a reader's `saved_state`. A
/// space, which no link has, precedes the keys of its fields.
pub fn block_fragment(block: &SetupBlock, saved_state: Option<&str>) -> String {
    let link = saved_state.map_or_else(|| format!("{LINK_PREFIX}{}", block.link), str::to_owned);
    format!("{link} {}{}", block.fields, if block.hides_answer { HIDDEN_ANSWER_SUFFIX } else { "" })
}

/// Returns the id of the lab in a setup's fragment, given without its `#`.
///
/// # Errors
/// Returns a message if no lab with setups has that id.
pub fn lab_id(fragment: &str) -> Result<&'static str, Text> {
    let id = fragment.trim_start_matches(LINK_PREFIX).split([':', '/', ';', '&']).next().unwrap_or_default();
    let labs = faultscope_catalogue::SETUP_LABS;
    labs.iter()
        .copied()
        .find(|known| *known == id)
        .ok_or_else(|| text!(strings::SETUP_UNKNOWN_LAB, labs = labs.to_vec()))
}

/// Text or a choice that stays in its field as it was entered, and why it was refused, if it was.
struct Draft {
    edit: Edit,
    error: Option<Text>,
    /// The field's own value when the text was last accepted.
    accepted_value: String,
}

/// An open editor.
pub struct SetupForm {
    /// The lab.
    pub lab: &'static Lab,
    /// The kind of case.
    pub editor: &'static Editor,
    /// The last good setup.
    pub setup: Box<dyn Setup>,
    /// Its answer and its controls.
    pub panel: Panel,
    /// Why the latest tap was refused, if it was.
    pub refusal: Option<Text>,
    /// Whether a block shows only the case, until the reader asks for the answer.
    pub is_answer_hidden: bool,
    drafts: Vec<Draft>,
    /// The setup's own [mistake](Setup::mistake).
    mistake: Option<(&'static str, Text)>,
    /// The parts of the opened link on which the answer does not depend.
    unused: UnusedParts,
    /// The keys of the fields that a block shows, or `None` on the full page.
    block_keys: Option<Vec<&'static str>>,
    /// How the form came to be as it is.
    trail: Trail,
}

impl SetupForm {
    /// Opens a fragment, given without its `#`, whose [lab](lab_id) has loaded. The answer may be
    /// [pending](Setup::is_pending).
    ///
    /// # Errors
    /// Returns a message if it names no editor, or its run spec or one of its entries is invalid.
    pub fn open(lab: &'static Lab, fragment: &str) -> Result<Self, Text> {
        // The fragment is `setup:LINK[/EDITOR][&ENTRY…][ FIELDS][ ?]`, and only a block has the last two parts.
        let is_answer_hidden = fragment.ends_with(HIDDEN_ANSWER_SUFFIX);
        let fragment = fragment.strip_suffix(HIDDEN_ANSWER_SUFFIX).unwrap_or(fragment);
        let (fragment, block_fields) = match fragment.split_once(' ') {
            Some((fragment, fields)) => (fragment, Some(fields)),
            None => (fragment, None),
        };
        let (start, entries) = fragment.split_once('&').unwrap_or((fragment, ""));
        let link = start.trim_start_matches(LINK_PREFIX);
        let (link, editor_id) = link.split_once('/').unwrap_or((link, ""));
        let editor = find_editor(lab, editor_id)?;
        let spec = parse_link(lab, link)?;
        let setup = (editor.open)(lab, &spec)?;
        let panel = setup.panel();
        let mut form = Self {
            lab,
            editor,
            panel,
            mistake: setup.mistake(),
            unused: UnusedParts::find(lab, editor, &spec, &*setup),
            setup,
            refusal: None,
            is_answer_hidden,
            drafts: Vec::new(),
            block_keys: None,
            trail: Trail::new(start),
        };
        form.note_case();
        form.replay(entries)?;
        if let Some(fields) = block_fields {
            // The full page only remarks on an unused part of its link. In a block it is an error, since the author can remove it.
            if let Some(key) = form.unused.first() {
                return Err(text!(strings::SETUP_IGNORED, key));
            }
            form.block_keys = Some(form.read_keys(fields)?);
        }
        Ok(form)
    }

    /// Reads the fields that a `setup` line names. By default, a block shows the first.
    fn read_keys(&self, fields: &str) -> Result<Vec<&'static str>, Text> {
        let mut known: Vec<&'static str> = self.panel.fields.iter().map(|field| field.key).collect();
        known.push(NO_FIELDS);
        let fields = if fields.is_empty() { known[0] } else { fields };
        let mut keys = Vec::new();
        for word in words(fields) {
            let Some(key) = known.iter().find(|key| **key == word) else {
                let message = |lang| unknown_name_message(strings::SETUP_UNKNOWN_FIELD, word, &known, lang);
                return Err(Text::from_fn(&message));
            };
            keys.push(*key);
        }
        Ok(keys)
    }

    /// Returns whether the form is that of a block rather than the full page.
    pub const fn is_block(&self) -> bool {
        self.block_keys.is_some()
    }

    /// Draws the case at least `width` pixels wide, with its answer unless that is hidden.
    pub fn draw(&self, lang: Lang, width: f64) -> Drawing {
        if self.is_answer_hidden {
            self.setup.draw_question(lang, width)
        } else {
            self.setup.draw(lang, width)
        }
    }

    /// Returns the fields to show.
    pub fn fields(&self) -> impl Iterator<Item = &Field> {
        self.panel
            .fields
            .iter()
            .filter(|field| self.block_keys.as_ref().is_none_or(|keys| keys.contains(&field.key)))
    }

    /// Takes over the text that another editor of the lab refused, such as addresses in place of positions.
    pub fn adopt_refused_text(&mut self, other: &Self) {
        if self.lab.id != other.lab.id || self.editor.id == other.editor.id {
            return;
        }
        for draft in other.drafts.iter().filter(|draft| draft.error.is_some()) {
            if self.panel.fields.iter().any(|field| field.key == draft.edit.key) {
                self.enter(draft.edit.clone());
            }
        }
    }

    /// Returns the fragment that opens the case in *Step by step*, if it is a run.
    pub fn steps_link(&self) -> Option<String> {
        Some(RunSpec { panels: vec![STEPS_PARAM.to_owned()], ..self.setup.start()? }.to_string())
    }

    /// Returns the fragment that opens a run spec in this editor.
    pub fn link_with(&self, spec: &str) -> String {
        format!("{LINK_PREFIX}{}", faultscope_catalogue::editor_link(self.lab.id, self.editor, spec))
    }

    /// Returns the fragment of one of the lab's editors.
    pub fn link_to(&self, editor: &Editor) -> String {
        format!("{LINK_PREFIX}{}/{}", self.lab.id, editor.id)
    }

    /// Returns the text that a field shows, and its error, if it has one.
    pub fn content<'a>(&'a self, field: &'a Field) -> (&'a str, Option<&'a Text>) {
        let text = self.draft(field.key).map_or(&field.value, |draft| &draft.edit.text);
        let error = self.marked_field().filter(|(key, _)| *key == field.key);
        (text, error.map(|(_, reason)| reason))
    }

    fn field(&self, key: &str) -> Option<&Field> {
        self.panel.fields.iter().find(|field| field.key == key)
    }

    fn draft(&self, key: &str) -> Option<&Draft> {
        self.drafts.iter().find(|draft| draft.edit.key == key)
    }

    /// Returns the key and the error of the one field that is marked as wrong, if any.
    ///
    /// A malformed field comes before any other that was refused. The others were checked against its last good value, and may
    /// well be valid once it is corrected.
    fn marked_field(&self) -> Option<(&'static str, &Text)> {
        let mut first_refused = None;
        for field in &self.panel.fields {
            let Some(Draft { edit, error: Some(reason), .. }) = self.draft(field.key) else { continue };
            if self.setup.check_grammar(edit).is_err() {
                return Some((edit.key, reason));
            }
            if first_refused.is_none() {
                first_refused = Some((edit.key, reason));
            }
        }
        first_refused.or(self.mistake.as_ref().map(|(key, reason)| (*key, reason)))
    }

    /// Returns the sentences that stand beside the answer. They are [outdated](Self::is_outdated) whenever the answer is.
    pub fn remarks(&self) -> Vec<Text> {
        let mut remarks = if self.is_answer_hidden { Vec::new() } else { self.setup.remarks() };
        remarks.extend(self.unused.remarks(self.lab));
        remarks.extend(self.reading_remarks());
        remarks
    }

    /// Says what was understood of the fields that the user has typed in, and which other values count.
    fn reading_remarks(&self) -> Vec<Text> {
        let (typed, others): (Vec<&Field>, Vec<&Field>) =
            self.fields().partition(|field| self.draft(field.key).is_some());
        let Some(readings) = joined_readings(&typed) else { return Vec::new() };
        let mut remarks = vec![text!(strings::SETUP_READING, readings)];
        // A student who types a case over the example may not notice that the other fields still count.
        if let Some(readings) = joined_readings(&others) {
            remarks.push(text!(strings::SETUP_ALSO_USED, readings));
        }
        remarks
    }

    /// Returns the answer or, while that [is outdated](Self::is_outdated), a request to correct the input.
    pub fn heading(&self, lang: Lang) -> &str {
        if self.is_outdated() { strings::SETUP_CORRECT.get(lang) } else { self.panel.answer.get(lang) }
    }

    /// Returns whether a field has an error, so that the answer is not about what has been typed.
    pub fn is_outdated(&self) -> bool {
        self.marked_field().is_some()
    }

    /// Applies the new content of a field. Whatever has been typed in the others still applies, or is marked.
    pub fn enter(&mut self, edit: Edit) {
        self.drafts.retain(|draft| draft.edit.key != edit.key);
        self.drafts.push(Draft { edit: edit.clone(), error: None, accepted_value: String::new() });
        self.refusal = None;
        let mut effect = Effect::Refused;
        if self.apply_draft(self.drafts.len() - 1) {
            self.apply_other_drafts();
            effect = if self.mistake.is_some() { Effect::Mistaken } else { Effect::Answered };
        }
        self.trail.push(Entry::Typed(edit), effect);
    }

    /// Applies the edit of a target in the picture, which replaces the text of any field that it changes.
    pub fn tap(&mut self, edit: &Edit) {
        match edited(&*self.setup, edit) {
            Ok(setup) => {
                self.trail.push(Entry::Tapped(edit.clone()), Effect::Answered);
                self.set_setup(setup);
                self.refusal = None;
                let panel = &self.panel;
                self.drafts.retain(|draft| draft.error.is_some() || !draft.is_overwritten(panel));
                self.apply_other_drafts();
            }
            // The reason may quote a value that the marked field no longer shows.
            Err(_) if self.is_outdated() => self.refusal = Some(text!(strings::SETUP_OTHER_ERROR)),
            Err(reason) => self.refusal = Some(reason),
        }
    }

    /// Works on a [pending](Setup::is_pending) answer, and returns whether it is now complete.
    pub fn resume(&mut self) -> bool {
        if self.setup.is_pending() {
            if let Err(reason) = self.setup.resume() {
                self.refusal = Some(reason);
            }
            self.panel = self.setup.panel();
        }
        !self.setup.is_pending()
    }

    /// Completes a pending answer at once.
    ///
    /// # Errors
    /// Returns a sentence if the case cannot be simulated.
    pub fn finish(self) -> Result<Self, Text> {
        let setup = finish(self.setup)?;
        Ok(Self { panel: setup.panel(), setup, ..self })
    }

    fn set_setup(&mut self, setup: Box<dyn Setup>) {
        self.panel = setup.panel();
        self.mistake = setup.mistake();
        self.setup = setup;
        self.note_case();
    }

    /// Applies the draft at `index`, and returns whether it was accepted.
    fn apply_draft(&mut self, index: usize) -> bool {
        let error = match edited(&*self.setup, &self.drafts[index].edit) {
            Ok(setup) => {
                self.set_setup(setup);
                None
            }
            Err(reason) => Some(reason),
        };
        let draft = &mut self.drafts[index];
        if let Some(field) = self.panel.fields.iter().find(|field| field.key == draft.edit.key) {
            draft.accepted_value.clone_from(&field.value);
        }
        draft.error = error;
        draft.error.is_none()
    }

    /// Applies each text again that was refused, or that another field has overwritten. A menu shows its new option instead.
    fn apply_other_drafts(&mut self) {
        let panel = &self.panel;
        self.drafts.retain(|draft| {
            let is_overwritten_choice =
                draft.error.is_none() && draft.is_menu(panel) && draft.is_overwritten(panel);
            !is_overwritten_choice
        });
        // A later text may in turn make an earlier one valid.
        for _ in 0..self.drafts.len() {
            let mut has_changed = false;
            for index in 0..self.drafts.len() {
                let draft = &self.drafts[index];
                if draft.error.is_some() || draft.is_overwritten(&self.panel) {
                    has_changed |= self.apply_draft(index);
                }
            }
            if !has_changed {
                break;
            }
        }
    }
}

impl Draft {
    /// Returns whether the field is a menu, rather than a text field.
    fn is_menu(&self, panel: &Panel) -> bool {
        panel.fields.iter().any(|field| field.key == self.edit.key && field.notation().is_none())
    }

    /// Returns whether the field's value has changed since the text was accepted.
    fn is_overwritten(&self, panel: &Panel) -> bool {
        panel.fields.iter().any(|field| field.key == self.edit.key && field.value != self.accepted_value)
    }
}

/// Returns the lab's editor with this id, or its first if the id is empty.
fn find_editor(lab: &Lab, id: &str) -> Result<&'static Editor, Text> {
    let editors = faultscope_catalogue::editors(lab.id);
    editors.iter().find(|editor| id.is_empty() || editor.id == id).ok_or_else(|| {
        let known: Vec<&str> = editors.iter().map(|editor| editor.id).collect();
        Text::from_fn(&|lang| unknown_name_message(strings::SETUP_UNKNOWN_EDITOR, id, &known, lang))
    })
}

/// Parses a run spec. The lab's id alone stands for its first variant.
fn parse_link(lab: &'static Lab, link: &str) -> Result<RunSpec, Text> {
    if link == lab.id {
        return Ok(RunSpec::new(lab.id, lab.variants[0].info().id));
    }
    match parse_spec(link, &[]).map_err(OpenError::Syntax) {
        Ok(spec) => Ok(resolve_arguments(lab, &spec, &[])),
        Err(error) => Err(Text::from_fn(&|lang| error.message(lang))),
    }
}

/// Says in one phrase what was understood of `fields`, unless all are empty or menus.
fn joined_readings(fields: &[&Field]) -> Option<Text> {
    let readings = fields.iter().filter_map(|field| Some(field.notation()?.reading.clone()));
    readings
        .filter(|reading| !reading.en.is_empty())
        .reduce(|readings, next| text!(strings::SETUP_NEXT_READING, readings, next))
}

/// Applies an edit or, if that is refused, the same with ASCII for the full-width forms that Chinese input methods type.
/// Accepted text stays as it is, since it may be hashed.
fn edited(setup: &dyn Setup, edit: &Edit) -> SetupResult {
    setup.edit(edit).or_else(|error| {
        let text: String = edit.text.chars().map(full_width_to_ascii).collect();
        if text == edit.text { Err(error) } else { setup.edit(&Edit { key: edit.key, text }) }
    })
}

/// Converts a character such as `，` or `１` to its ASCII form. Unicode has those in ASCII's order, at a fixed offset.
fn full_width_to_ascii(ch: char) -> char {
    match ch {
        '\u{ff01}'..='\u{ff5e}' => char::from_u32(u32::from(ch) - 0xfee0).unwrap_or(ch),
        _ => ch,
    }
}
